//! Tests how the shard treats old command versions. Only this folder's tests may name a version by
//! its number.

mod conversion;
mod sources;

use bailiwick_shard::{CommandVersion, Feature};

/// The command version of the first release.
pub const FIRST_RELEASE: CommandVersion = CommandVersion(7);

/// Returns the newest command version that lacks a feature.
pub fn version_before(feature: Feature) -> CommandVersion {
    CommandVersion(feature.version().0 - 1)
}

/// A released feature that moved to another version would make this build apply old logs
/// differently from the builds that wrote them.
#[test]
fn released_features_keep_their_versions() {
    let versions: Vec<u16> = Feature::ALL
        .iter()
        .map(|feature| feature.version().0)
        .collect();
    assert!(versions.is_sorted(), "{versions:?}");
    assert_eq!(versions.last(), Some(&CommandVersion::NEWEST.0));
    let counts: Vec<usize> = versions.chunk_by(PartialEq::eq).map(<[u16]>::len).collect();
    assert_eq!(
        counts[..22],
        [
            1, 1, 9, 2, 3, 5, 1, 12, 6, 4, 1, 1, 2, 5, 12, 6, 17, 8, 4, 5, 8, 9
        ]
    );
}

//! Says what a cluster can do, given its command version. This crate does not depend on the shard,
//! which has the table of features.

use bailiwick_api::cluster::VersionsInForce;

/// Returns whether the vaults let later reviewers decide on older records.
pub(crate) fn has_later_reviewers(versions: &VersionsInForce) -> bool {
    versions.commands >= 17
}

use bailiwick_release_checks::checks::{FoldedCheckpoint, ReleaseLogged};
use bailiwick_release_checks::{ApprovableRelease, JurisdictionTrust, LogFollower};
use bailiwick_types::Timestamp;

fn release_not_cosigned(
    approvable: &ApprovableRelease,
    folded: &FoldedCheckpoint,
    follower: &LogFollower,
    trust: &JurisdictionTrust,
    now: Timestamp,
) {
    let _ = ReleaseLogged::verify(approvable, folded, follower, trust, now); //~ E0308
}

fn main() {}

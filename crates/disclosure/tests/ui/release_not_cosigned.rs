use bailiwick_disclosure::checks::{FoldedCheckpoint, ReleaseLogged};
use bailiwick_disclosure::{ApprovableRelease, JurisdictionTrust, LogFollower};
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

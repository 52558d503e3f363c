use bailiwick_disclosure::checks::{FoldedCheckpoint, ReleaseLogged};
use bailiwick_disclosure::{Approvable, JurisdictionTrust, LogFollower};
use bailiwick_types::Timestamp;

fn release_not_cosigned(
    approvable: &Approvable,
    folded: &FoldedCheckpoint,
    follower: &LogFollower,
    trust: &JurisdictionTrust,
    now: Timestamp,
) {
    let _ = ReleaseLogged::verify(approvable, folded, follower, trust, now); //~ E0308
}

fn main() {}

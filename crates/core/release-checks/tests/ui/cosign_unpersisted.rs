use bailiwick_release_checks::{LogFollower, MemberKeys, PersistedFollower};
use bailiwick_types::Timestamp;

fn cosign(follower: LogFollower, keys: &MemberKeys, now: Timestamp) {
    let _ = follower.cosign(keys, now); //~ E0599
    let _ = PersistedFollower(follower); //~ E0423
}

fn main() {}

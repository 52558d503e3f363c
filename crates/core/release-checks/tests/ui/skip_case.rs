use bailiwick_release_checks::checks::*;
use bailiwick_release_checks::{JurisdictionTrust, LogFollower, PolicyCopies, Seat};
use bailiwick_types::Timestamp;

fn skip_case(
    policies: &PolicyCopies,
    trust: &JurisdictionTrust,
    follower: &LogFollower,
    request: &LoggedRequest,
    quorum: &QuorumCertificate,
    seat: Seat,
    now: Timestamp,
) {
    let _ = PolicyPassed::verify(policies, trust, follower, request, quorum, seat, now); //~ E0308
}

fn main() {}

//! The names, keys and committees from which the tests of the crates without I/O build their
//! fixtures.

use bailiwick_envelope::SigningKey;
use bailiwick_envelope::certificate::{
    Committee, Member, TrustedCommittee, TrustedMember, TrustedReviewer,
};
use bailiwick_types::{Jurisdiction, Name, Slot};
use rand_core::Rng;

/// Parses a name.
pub fn name(text: &str) -> Name {
    text.parse().expect("a valid name")
}

/// Returns the slot with this number.
pub fn slot(number: u8) -> Slot {
    Slot::new(number).expect("a slot from 1 to 7")
}

/// Returns France, the jurisdiction that most tests use.
pub fn france() -> Jurisdiction {
    "FR".parse().expect("an assigned code")
}

/// Makes a signing key from the next 32 bytes of a generator.
pub fn signing_key(rng: &mut impl Rng) -> SigningKey {
    let mut seed = [0; 32];
    rng.fill_bytes(&mut seed);
    SigningKey::from_bytes(&seed)
}

/// Returns the part of a trust file that trusts a committee, with the first reviewer of each
/// member.
pub fn trusted(committee: &Committee) -> TrustedCommittee {
    let member = |member: &Member| TrustedMember {
        slot: member.slot,
        name: member.name.clone(),
        organisation: member.organisation.clone(),
        identity: member.identity,
        reviewers: vec![TrustedReviewer {
            person: name("person"),
            key: member.reviewers[0],
        }],
    };
    TrustedCommittee {
        needed: committee.threshold.needed(),
        members: committee.members.iter().map(member).collect(),
    }
}

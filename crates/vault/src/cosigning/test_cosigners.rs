//! Committees of 2 of 3 that cosign in tests.

use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_tlog::{Checkpoint, cosign};
use bailiwick_types::{Role, Slot, Threshold, Timestamp};

use super::cosigners::Cosigners;

pub(crate) fn key(number: u8) -> SigningKey {
    SigningKey::from_bytes(&[number; 32])
}

pub(crate) fn slot(number: u8) -> Slot {
    Slot::new(number).expect("a slot")
}

fn member_key(role: Role, number: u8) -> SigningKey {
    key(role.code() * 10 + number)
}

/// The members of both committees, each in the slot of its number.
pub(crate) fn cosigners() -> Cosigners {
    let mut cosigners = Cosigners::default();
    for role in Role::ALL {
        let threshold = Threshold::new(2, 3).expect("2-of-3");
        cosigners.thresholds.insert(role, threshold);
        for number in 1..=3 {
            let name = format!("{role}-{number}").parse().expect("a name");
            let identity = IdentityKey::of(&member_key(role, number));
            let place = (role, slot(number));
            cosigners.members.insert(place, (name, identity));
        }
    }
    cosigners
}

/// A member's cosignature as it sends it.
pub(super) fn line(role: Role, number: u8, checkpoint: &Checkpoint, at: Timestamp) -> String {
    let name = format!("{role}-{number}");
    cosign(&name, &member_key(role, number), checkpoint, at.seconds())
        .expect("signs")
        .to_line()
}

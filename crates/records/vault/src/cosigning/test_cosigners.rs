//! Two 2-of-3 committees that cosign checkpoints in tests.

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

/// Returns both committees, with members 1 to 3 in the slots of the same numbers.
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

/// Returns a member's cosignature, as the line of text that it would send.
pub(super) fn line(role: Role, number: u8, checkpoint: &Checkpoint, at: Timestamp) -> String {
    let name = format!("{role}-{number}");
    cosign(&name, &member_key(role, number), checkpoint, at.seconds())
        .expect("signs")
        .to_line()
}

//! A test fixture: two committees of three members, of which two must act.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use bailiwick_envelope::certificate::{
    CertificateBody, Committee, KeyCertificate, Member, MemberSignature, Period,
};
use bailiwick_envelope::{EncapsulationKey, IdentityKey, SUITE, SigningKey};
use bailiwick_types::{Name, Role, Slot, Threshold, Timestamp};

pub(crate) fn name(text: &str) -> Name {
    text.parse().unwrap()
}

pub(crate) fn slot(number: u8) -> Slot {
    Slot::new(number).unwrap()
}

pub(crate) fn threshold() -> Threshold {
    Threshold::new(2, 3).unwrap()
}

pub(crate) fn key(seed: u8) -> SigningKey {
    SigningKey::from_bytes(&[seed; 32])
}

fn seed(role: Role, slot: Slot) -> u8 {
    role.code() * 8 + slot.number()
}

pub(crate) fn member_key(role: Role, slot: Slot) -> SigningKey {
    key(seed(role, slot))
}

pub(crate) fn reviewer_key(role: Role, slot: Slot) -> SigningKey {
    key(seed(role, slot) + 100)
}

pub(crate) fn member(slot: Slot, seed: u8) -> Member {
    let receiving = |seed| EncapsulationKey::new(&[seed; 1216]).unwrap();
    Member {
        slot,
        organisation: name(&format!("organisation-{seed}")),
        name: name(&format!("member-{seed}")),
        identity: IdentityKey::of(&key(seed)),
        reviewers: vec![IdentityKey::of(&key(seed + 100))],
        documents: receiving(seed),
        periods: vec![receiving(seed + 100)],
    }
}

pub(crate) fn body() -> CertificateBody {
    let committee = |role| Committee {
        threshold: threshold(),
        members: threshold()
            .slots()
            .map(|slot| member(slot, seed(role, slot)))
            .collect(),
    };
    let period = Period {
        not_before: Timestamp(0),
        not_after: Timestamp(10),
        erase_by: Timestamp(20),
    };

    CertificateBody {
        suite: SUITE,
        jurisdiction: "FR".parse().unwrap(),
        not_before: period.not_before,
        not_after: period.not_after,
        periods: vec![period],
        workflow: committee(Role::Workflow),
        legal_review: committee(Role::LegalReview),
    }
}

/// Returns the certificate with every member's signature.
pub(crate) fn certificate() -> KeyCertificate {
    let body = body();
    let sign = |(role, member): (Role, &Member)| MemberSignature {
        role,
        slot: member.slot,
        signature: body.sign(&member_key(role, member.slot)),
    };
    let signatures = body.members().map(sign).collect();
    KeyCertificate { body, signatures }
}

//! The signed messages with which approvers announce and attest the destruction of a key period's
//! keys, and the rules for when to destroy them (docs/explanation/cryptography.md section 11).
//!
//! ```text
//! intent      = kid, R, m, erase_by, Sig(m, "erase", kid, R, m, erase_by)      logged first
//! attestation = kid, R, m, Sig(m, "erased", kid, R, m)                          after the destruction
//! ```
//! A period counts as *shredded* only when all n slots of one committee have attested, including
//! every approver that ever held one of those slots. With only n - t + 1 attestations, its records
//! are unreadable provided that none of those approvers lied.

#[cfg(feature = "full")]
use std::collections::BTreeSet;

use bailiwick_types::{Digest, HoldId, KeyId, Role, Slot, SlotMask, Threshold, Timestamp};
use serde::{Deserialize, Serialize};

use crate::hold::CapsuleStatement;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::roster::Roster;
use crate::tags::SignatureTag;
use crate::{canonical_fields, canonical_serde};

/// An approver's signed announcement that it is about to destroy a period's keys. It is logged
/// before the destruction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EraseIntent {
    /// The period.
    pub kid: KeyId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The time at which the keys were due, according to the certificate.
    pub erase_by: Timestamp,
    /// The approver's signature, `Sig(m, "erase", kid, R, m, erase_by)`.
    pub signature: Signature,
}

impl EraseIntent {
    /// Signs an intent.
    pub fn sign(kid: KeyId, role: Role, slot: Slot, erase_by: Timestamp, key: &SigningKey) -> Self {
        let mut intent = Self {
            kid,
            role,
            slot,
            erase_by,
            signature: Signature::MISSING,
        };
        intent.signature = sign(key, SignatureTag::EraseIntent, |e| intent.signed(e));
        intent
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this intent.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        member.verify(
            SignatureTag::EraseIntent,
            |e| self.signed(e),
            &self.signature,
        )
    }
}

/// An approver's signed statement that it has destroyed a period's private key, and the key that
/// wrapped it on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErasureAttestation {
    /// The period.
    pub kid: KeyId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The approver's signature, `Sig(m, "erased", kid, R, m)`.
    pub signature: Signature,
}

impl ErasureAttestation {
    /// Signs an attestation.
    ///
    /// # Security
    /// Call this only after the destruction is durable.
    pub fn sign(kid: KeyId, role: Role, slot: Slot, key: &SigningKey) -> Self {
        let mut attestation = Self {
            kid,
            role,
            slot,
            signature: Signature::MISSING,
        };
        attestation.signature = sign(key, SignatureTag::Erased, |e| attestation.signed(e));
        attestation
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this attestation.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        member.verify(SignatureTag::Erased, |e| self.signed(e), &self.signature)
    }
}

canonical_fields!(EraseIntent as "erase": kid, role, slot, erase_by | signature);
canonical_fields!(ErasureAttestation as "erased": kid, role, slot | signature);

canonical_serde!(EraseIntent, ErasureAttestation);

/// A message about a period's keys that an approver asks the vaults to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ErasureStep {
    /// The approver is about to destroy the keys.
    Intent(EraseIntent),
    /// The approver has destroyed the keys.
    Erased(ErasureAttestation),
    /// The approver keeps capsules of a hold's records in the period, so those records no longer
    /// need the keys.
    Kept(CapsuleStatement),
}

impl ErasureStep {
    /// Returns the key period.
    pub fn kid(&self) -> KeyId {
        match self {
            Self::Intent(intent) => intent.kid,
            Self::Erased(attestation) => attestation.kid,
            Self::Kept(statement) => statement.kid,
        }
    }

    /// Returns the approver's committee and slot.
    pub fn seat(&self) -> (Role, Slot) {
        match self {
            Self::Intent(intent) => (intent.role, intent.slot),
            Self::Erased(attestation) => (attestation.role, attestation.slot),
            Self::Kept(statement) => (statement.role, statement.slot),
        }
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this step.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        match self {
            Self::Intent(intent) => intent.verify(member),
            Self::Erased(attestation) => attestation.verify(member),
            Self::Kept(statement) => statement.verify(member),
        }
    }
}

/// The assurance that the attestations give about whether a key period's records can still be
/// opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShredState {
    /// Enough approvers of both committees may still have the period's keys.
    Readable,
    /// At least n - t + 1 slots of this committee have attested, so the records are unreadable
    /// unless one of them lied.
    UnreadableIfNobodyLied(Role),
    /// Every approver of this committee that ever had a key of the period has attested.
    Shredded(Role),
}

/// The attestations of one committee for a key period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleErasure {
    /// The committee.
    pub role: Role,
    /// The committee's threshold.
    pub threshold: Threshold,
    /// The slots in which every current and former approver has attested.
    pub attested: SlotMask,
    /// The slots in which a current or former approver has not attested, and so may still have
    /// keys.
    pub missing: SlotMask,
}

/// The evidence that a key period's keys are destroyed, as `key audit` reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShredStatus {
    /// The period.
    pub kid: KeyId,
    /// The conclusion that the attestations allow.
    pub state: ShredState,
    /// The attestations of the workflow committee, then of the legal-review committee.
    pub roles: [RoleErasure; 2],
}

/// Evaluates the logged attestations of a key period. Returns `None` if the period is not in the
/// roster's certificate. Attestations that are invalid, repeated or for another period are ignored
/// without an error, because they are unverified input.
///
/// # Security
/// A slot counts as attested only when *every* approver that ever held it has attested. An approver
/// that was removed before the destruction still has its keys.
#[cfg(feature = "full")]
pub fn shred_status(
    roster: &Roster,
    kid: KeyId,
    attestations: &[ErasureAttestation],
) -> Option<ShredStatus> {
    roster.certificate().period_of(&kid)?;
    let mut attested: BTreeSet<(Role, Slot, IdentityKey)> = BTreeSet::new();
    for attestation in attestations
        .iter()
        .filter(|attestation| attestation.kid == kid)
    {
        let role = attestation.role;
        let slot = attestation.slot;
        let signer = roster
            .occupants(role, slot)
            .find(|member| attestation.verify(&member.identity).is_ok());
        attested.extend(signer.map(|member| (role, slot, member.identity)));
    }

    let erasure_for = |role: Role| {
        let threshold = roster.certificate().body().committee(role).threshold;
        let all_of = |slot: &Slot| {
            roster
                .occupants(role, *slot)
                .all(|member| attested.contains(&(role, *slot, member.identity)))
        };
        let (attested, missing): (Vec<Slot>, Vec<Slot>) = threshold.slots().partition(all_of);

        RoleErasure {
            role,
            threshold,
            attested: attested.into_iter().collect(),
            missing: missing.into_iter().collect(),
        }
    };

    let roles = Role::ALL.map(erasure_for);
    Some(ShredStatus {
        kid,
        state: shred_state(&roles),
        roles,
    })
}

#[cfg(feature = "full")]
fn shred_state(roles: &[RoleErasure; 2]) -> ShredState {
    if let Some(intact_role) = roles.iter().find(|role| role.missing.count() == 0) {
        return ShredState::Shredded(intact_role.role);
    }
    let broken = |role: &&RoleErasure| {
        let threshold = role.threshold;
        role.attested.count() > threshold.members() - threshold.needed()
    };
    match roles.iter().find(broken) {
        Some(role) => ShredState::UnreadableIfNobodyLied(role.role),
        None => ShredState::Readable,
    }
}

/// The approvers that keep capsules of an active hold's records in one key period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoldCoverage {
    /// The hold.
    pub hold: HoldId,
    /// The slots that have signed a statement about their capsules, for workflow and then for legal
    /// review.
    pub kept: [SlotMask; 2],
}

impl HoldCoverage {
    /// Finds the approvers whose signed statement covers exactly the hold's records in a period:
    /// `count` records with the Merkle root `root`. Only a slot's latest holder counts.
    pub fn of(
        hold: HoldId,
        kid: KeyId,
        (count, root): (u32, Digest),
        statements: &[CapsuleStatement],
        roster: &Roster,
    ) -> Self {
        let mut kept = [SlotMask::default(); 2];
        for statement in statements {
            let summary = (
                statement.hold,
                statement.kid,
                statement.count,
                statement.root,
            );

            let signed = roster
                .occupants(statement.role, statement.slot)
                .last()
                .is_some_and(|member| statement.verify(&member.identity).is_ok());
            if signed && summary == (hold, kid, count, root) {
                let of_role = &mut kept[usize::from(statement.role == Role::LegalReview)];
                *of_role = of_role.with(statement.slot);
            }
        }

        Self { hold, kept }
    }
}

/// A shortfall of capsules for a hold, which delays destroying a period's keys or raises an alarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CapsulesMissing {
    /// The hold.
    pub hold: HoldId,
    /// The committee that has too few capsules.
    pub role: Role,
    /// The number of its approvers that keep capsules.
    pub kept: u8,
    /// The number of approvers that should keep capsules to be safe: one more than the committee's
    /// quorum, but at most its size.
    pub wanted: u8,
    /// The number of approvers whose capsules are needed to open the held records, which is the
    /// committee's quorum.
    pub needed: u8,
}

/// The decision whether an approver destroys a period's keys now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EraseDecision {
    /// The keys are not due.
    NotDue {
        /// The time at which the keys are due.
        erase_by: Timestamp,
    },
    /// Destroy the keys.
    Erase,
    /// Wait for capsules until the grace period ends.
    WaitForCapsules {
        /// The end of the grace period.
        until: Timestamp,
        /// The hold and committee that lack capsules.
        missing: CapsulesMissing,
    },
    /// Destroy the keys and raise an alarm, because only a bare quorum of a committee has capsules
    /// of the held records.
    EraseWithAlarm(CapsulesMissing),
    /// Keep the keys and raise an alarm, because destroying them would make held records
    /// unreadable.
    WaitWithAlarm(CapsulesMissing),
}

impl EraseDecision {
    /// Returns whether the keys are to be destroyed now.
    pub fn erases(&self) -> bool {
        matches!(self, Self::Erase | Self::EraseWithAlarm(_))
    }
}

/// Decides whether to destroy a period's keys, given the capsules of its held records.
///
/// The destruction waits up to `grace` for min(n, t + 1) approvers of each committee to have
/// capsules. After that it proceeds with an alarm if t have them. With fewer than t, it keeps
/// waiting and raises an alarm.
///
/// `holds` are the active holds with records in the period. An ended hold protects nothing.
pub fn decide_erasure(
    thresholds: [Threshold; 2],
    erase_by: Timestamp,
    now: Timestamp,
    grace: std::time::Duration,
    holds: &[HoldCoverage],
) -> EraseDecision {
    if now < erase_by {
        return EraseDecision::NotDue { erase_by };
    }

    let missing = |hold: &HoldCoverage| {
        Role::ALL
            .into_iter()
            .zip(thresholds)
            .zip(hold.kept)
            .map(|((role, threshold), kept)| CapsulesMissing {
                hold: hold.hold,
                role,
                kept: threshold
                    .slots()
                    .filter(|slot| kept.contains(*slot))
                    .count() as u8,
                wanted: threshold.members().min(threshold.needed() + 1),
                needed: threshold.needed(),
            })
            .collect::<Vec<_>>()
    };

    let all: Vec<CapsulesMissing> = holds.iter().flat_map(missing).collect();
    let until = erase_by.plus(grace);
    if let Some(missing) = all.iter().find(|role| role.kept < role.needed) {
        return if now < until {
            let missing = *missing;
            EraseDecision::WaitForCapsules { until, missing }
        } else {
            EraseDecision::WaitWithAlarm(*missing)
        };
    }

    match all.iter().find(|role| role.kept < role.wanted) {
        None => EraseDecision::Erase,
        Some(missing) if now < until => EraseDecision::WaitForCapsules {
            until,
            missing: *missing,
        },
        Some(missing) => EraseDecision::EraseWithAlarm(*missing),
    }
}

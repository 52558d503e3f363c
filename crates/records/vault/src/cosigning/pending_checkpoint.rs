//! A checkpoint that the leader has signed, and that is collecting the cosignatures of approvers
//! and witnesses.
//!
//! No reader relies on this vault's checks. Approvers check the leaves themselves, and every reader
//! verifies the signatures against its own trust file. A well-formed signature is therefore passed
//! on at once, and verified here later.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_tlog::cosignature::claimed_time;
use bailiwick_tlog::{
    Checkpoint, NoteSignature, NoteVerifier, SignedCheckpoint, sign_checkpoint, verify_cosignature,
};
use bailiwick_types::{Name, Role, Slot, Timestamp};

use super::cosigners::Cosigners;

/// Why a cosignature is rejected. The approver is at fault.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(super) enum CosignError {
    /// The signer is not a member of the jurisdiction's committees.
    #[error("{role} slot {slot} is not a cosigner of this log")]
    NotACosigner {
        /// The signer's committee.
        role: Role,
        /// The slot.
        slot: Slot,
    },
    /// The text is not a signature line.
    #[error("malformed cosignature line")]
    MalformedLine,
    /// The signature is by another key, or for another checkpoint.
    #[error(
        "invalid cosignature of {role} slot {slot}: made with another key or for another checkpoint"
    )]
    InvalidSignature {
        /// The signer's committee.
        role: Role,
        /// The slot.
        slot: Slot,
    },
    /// The signature's date is out of range. With such a date, readers would treat the checkpoint
    /// as stale.
    #[error("the cosignature of {role} slot {slot} is dated {time}: check that member's clock")]
    WrongTime {
        /// The signer's committee.
        role: Role,
        /// The slot.
        slot: Slot,
        /// The date in the signature.
        time: Timestamp,
    },
}

/// A checkpoint that is collecting cosignatures.
#[derive(Clone, Debug)]
pub(crate) struct PendingCheckpoint {
    /// The checkpoint with only the verified signatures.
    verified: SignedCheckpoint,
    /// The checkpoint with all signatures, including the unverified ones.
    signed: SignedCheckpoint,
    /// The approvers whose signatures count towards the quorum.
    signers: BTreeSet<(Role, Slot)>,
    /// Signatures that are not verified yet, with the keys that they claim.
    unverified: BTreeMap<(Role, Slot), (NoteVerifier, NoteSignature)>,
}

impl PendingCheckpoint {
    /// Signs a checkpoint with this vault's key for checkpoints.
    ///
    /// # Errors
    /// Fails if the name, key or origin is not allowed in the checkpoint's text format.
    pub(crate) fn sign(
        name: &Name,
        key: &SigningKey,
        checkpoint: Checkpoint,
    ) -> Result<Self, bailiwick_tlog::SignError> {
        let signature = sign_checkpoint(name.as_str(), key, &checkpoint)?;
        let signed = SignedCheckpoint::new(checkpoint, signature)?;
        Ok(Self {
            verified: signed.clone(),
            signed,
            signers: BTreeSet::new(),
            unverified: BTreeMap::new(),
        })
    }

    /// Returns the checkpoint's size.
    pub(super) fn size(&self) -> u64 {
        self.signed.checkpoint().size
    }

    /// Returns the checkpoint with only the signatures that this vault has verified.
    pub(super) fn verified(&self) -> &SignedCheckpoint {
        &self.verified
    }

    /// Adds an outside witness's signature. Returns whether it is valid.
    pub(super) fn add_witness_signature(
        &mut self,
        witness: &NoteVerifier,
        signature: NoteSignature,
    ) -> bool {
        let line = signature.clone();
        add_verified(&mut self.verified, witness, signature)
            && self.signed.add_signature(line).is_ok()
    }

    /// Returns the checkpoint as text, with all signatures so far. It is for readers that verify
    /// each signature themselves.
    pub(crate) fn note(&self) -> String {
        self.signed.to_text()
    }

    /// Adds an approver's cosignature if it is well formed and its date is in `times`. A second one
    /// from the same approver is ignored. The signature itself is checked later by
    /// [`Self::verify`], because that takes several times as long and approvers are waiting.
    ///
    /// # Errors
    /// [`CosignError`] if the format, name, key or date is wrong.
    pub(super) fn add_cosignature(
        &mut self,
        cosigners: &Cosigners,
        role: Role,
        slot: Slot,
        line: &str,
        times: &RangeInclusive<Timestamp>,
    ) -> Result<(), CosignError> {
        let (name, key) = cosigners
            .members
            .get(&(role, slot))
            .ok_or(CosignError::NotACosigner { role, slot })?;
        let signature = NoteSignature::parse(line).map_err(|_| CosignError::MalformedLine)?;
        let wrong = CosignError::InvalidSignature { role, slot };
        if self.signers.contains(&(role, slot)) {
            return Ok(());
        }

        let verifier = cosigner(name, key).ok_or(wrong.clone())?;
        let time = claimed_time(&signature)
            .filter(|_| signature.claims(&verifier))
            .map(Timestamp::from_seconds)
            .ok_or(wrong.clone())?;
        if !times.contains(&time) {
            return Err(CosignError::WrongTime { role, slot, time });
        }

        self.signed
            .add_signature(signature.clone())
            .map_err(|_| wrong)?;
        self.signers.insert((role, slot));
        self.unverified.insert((role, slot), (verifier, signature));
        Ok(())
    }

    /// Verifies the signatures that have only been counted so far. Removes the invalid ones, and
    /// returns their signers.
    pub(super) fn verify(&mut self) -> Vec<(Role, Slot)> {
        let mut forgers = Vec::new();
        for (seat, (key, line)) in std::mem::take(&mut self.unverified) {
            if !add_verified(&mut self.verified, &key, line) {
                self.signers.remove(&seat);
                forgers.push(seat);
            }
        }
        if !forgers.is_empty() {
            self.signed = self.verified.clone();
        }
        forgers
    }

    /// Returns whether a quorum, and more than half, of each committee has cosigned.
    pub(super) fn is_complete(&self, cosigners: &Cosigners) -> bool {
        Role::ALL.into_iter().all(|role| {
            let have = self
                .signers
                .iter()
                .filter(|(signer, _)| *signer == role)
                .count();
            cosigners.quorum(role).is_some_and(|needed| have >= needed)
        })
    }
}

/// Adds a cosignature to a checkpoint if the signature is valid, and returns whether it is.
fn add_verified(note: &mut SignedCheckpoint, key: &NoteVerifier, line: NoteSignature) -> bool {
    let mut joined = note.clone();
    let holds = joined.add_signature(line).is_ok() && verify_cosignature(key, &joined).is_ok();
    if holds {
        *note = joined;
    }
    holds
}

/// Returns the verifier for an approver's cosignatures, or `None` if its name or key is invalid.
pub(super) fn cosigner(name: &Name, key: &IdentityKey) -> Option<NoteVerifier> {
    let key = ed25519_dalek::VerifyingKey::from_bytes(&key.0).ok()?;
    NoteVerifier::cosigner(name.as_str(), key).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cosigning::test_cosigners::{self, cosigners, key, slot};

    fn line(role: Role, number: u8, checkpoint: &Checkpoint) -> String {
        test_cosigners::line(role, number, checkpoint, Timestamp::from_seconds(7))
    }

    fn times() -> RangeInclusive<Timestamp> {
        Timestamp::from_seconds(5)..=Timestamp::from_seconds(9)
    }

    #[test]
    fn complete_at_two_of_each_role_and_not_before() {
        let cosigners = cosigners();
        let checkpoint = Checkpoint::new("bailiwick/FR", 3, [9; 32]).expect("valid");
        let name = "vault-1".parse().expect("a name");
        let mut pending =
            PendingCheckpoint::sign(&name, &key(1), checkpoint.clone()).expect("signs");
        for (role, number) in [
            (Role::Workflow, 1),
            (Role::Workflow, 1),
            (Role::Workflow, 2),
        ] {
            let line = line(role, number, &checkpoint);
            pending
                .add_cosignature(&cosigners, role, slot(number), &line, &times())
                .expect("joins");
            assert!(!pending.is_complete(&cosigners));
        }

        for number in 1..=2 {
            assert!(!pending.is_complete(&cosigners));
            let line = line(Role::LegalReview, number, &checkpoint);
            pending
                .add_cosignature(&cosigners, Role::LegalReview, slot(number), &line, &times())
                .expect("joins");
        }

        assert!(pending.is_complete(&cosigners));
    }

    #[test]
    fn another_members_cosignature_is_not_joined_and_another_checkpoints_does_not_stay() {
        let cosigners = cosigners();
        let checkpoint = Checkpoint::new("bailiwick/FR", 3, [9; 32]).expect("valid");
        let other = Checkpoint::new("bailiwick/FR", 3, [8; 32]).expect("valid");
        let name = "vault-1".parse().expect("a name");
        let mut pending =
            PendingCheckpoint::sign(&name, &key(1), checkpoint.clone()).expect("signs");

        let (role, wrong) = (Role::Workflow, |slot| CosignError::InvalidSignature {
            role: Role::Workflow,
            slot,
        });
        let stolen = line(role, 2, &checkpoint);
        assert_eq!(
            pending.add_cosignature(&cosigners, role, slot(1), &stolen, &times()),
            Err(wrong(slot(1)))
        );
        assert_eq!(
            pending.add_cosignature(&cosigners, role, slot(1), "x", &times()),
            Err(CosignError::MalformedLine)
        );

        let bare = pending.note();
        let forked = line(role, 1, &other);
        let joined = pending.add_cosignature(&cosigners, role, slot(1), &forked, &times());
        assert_eq!(joined, Ok(()), "it looks right");
        assert_ne!(pending.note(), bare);
        assert_eq!(pending.verified().to_text(), bare);
        assert_eq!(pending.verify(), [(role, slot(1))]);
        assert_eq!(pending.note(), bare);

        let own = line(role, 1, &checkpoint);
        let joined = pending.add_cosignature(&cosigners, role, slot(1), &own, &times());
        assert_eq!(joined, Ok(()), "its place is free");
        assert!(pending.verify().is_empty());
        assert!(pending.note().contains(&own));
        assert_eq!(pending.verified().to_text(), pending.note());
    }
}

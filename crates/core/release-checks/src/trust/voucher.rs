//! Checks that a checkpoint of the audit log comes from one of the jurisdiction's voting vaults,
//! and collects evidence of forks (docs/explanation/cryptography.md section 13).
//!
//! The approver's trust file lists each voter with its own signing key. Any vault can extend a copy
//! of a log, so an approver accepts new leaves only with a checkpoint that a voter has signed and
//! sent itself.

use bailiwick_tlog::SignedCheckpoint;
use bailiwick_types::Name;

use crate::continuation::ExpectedLogStart;
use crate::follower::FollowError;
use crate::trust::JurisdictionTrust;

/// A checkpoint that a voting vault has signed and sent itself. Only [`VouchedCheckpoint::verify`]
/// creates this type, and a follower accepts no other checkpoint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VouchedCheckpoint {
    signed: SignedCheckpoint,
    expected_start: ExpectedLogStart,
}

impl VouchedCheckpoint {
    /// Verifies that `sender`, the vault at the other end of an authenticated connection, is a
    /// voter in the trust file and has signed the checkpoint. A checkpoint that another vault
    /// relays proves nothing about the leaves that come with it.
    ///
    /// # Errors
    /// Returns [`FollowError::UnknownVoter`] or [`FollowError::NotSigned`]. The sender is at fault,
    /// unless the trust file is out of date.
    pub fn verify(
        signed: SignedCheckpoint,
        trust: &JurisdictionTrust,
        sender: &Name,
    ) -> Result<Self, FollowError> {
        let sender = || sender.clone();
        let voter = trust
            .voters()
            .iter()
            .find(|voter| voter.name() == sender().as_str())
            .ok_or_else(|| FollowError::UnknownVoter { sender: sender() })?;
        match signed.verify_by(voter) {
            Ok(()) => Ok(Self {
                signed,
                expected_start: ExpectedLogStart::from_trust(trust),
            }),
            Err(_) => Err(FollowError::NotSigned { sender: sender() }),
        }
    }

    /// Returns the signed checkpoint.
    pub fn signed(&self) -> &SignedCheckpoint {
        &self.signed
    }

    /// Returns how the log must begin, according to the trust file.
    pub(crate) fn beginning(&self) -> &ExpectedLogStart {
        &self.expected_start
    }
}

/// Evidence of a fork: two checkpoints of one log that contradict each other. Each is signed by a
/// voting vault, so operators and third parties can verify them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ForkEvidence {
    /// The checkpoint that a vault offered, which does not follow from the approver's log.
    pub offered: SignedCheckpoint,
    /// The last checkpoint that the approver had accepted, if any.
    pub folded: Option<SignedCheckpoint>,
    /// Further checkpoints with the same size as one of these two, but a different root. See
    /// [`ForkEvidence::add`].
    pub others: Vec<SignedCheckpoint>,
}

impl ForkEvidence {
    /// Extracts the evidence from an error, if the error is a fork.
    pub fn from_error(error: &FollowError) -> Option<Self> {
        let FollowError::Fork {
            offered,
            remembered,
        } = error
        else {
            return None;
        };
        Some(Self {
            offered: offered.as_ref().clone(),
            folded: remembered.as_deref().cloned(),
            others: Vec::new(),
        })
    }

    /// Adds a voter's checkpoint if it has the same size as one of the two but a different root,
    /// and so proves the fork by itself. Checkpoints of different sizes cannot be compared without
    /// the leaves.
    pub fn add(&mut self, other: SignedCheckpoint) {
        let excludes = |earlier: &SignedCheckpoint| {
            let earlier = earlier.checkpoint();
            let other = other.checkpoint();
            let is_comparable = (&earlier.origin, earlier.size) == (&other.origin, other.size);
            is_comparable && earlier.root != other.root
        };
        if excludes(&self.offered) || self.folded.as_ref().is_some_and(excludes) {
            self.others.push(other);
        }
    }

    /// Formats the signed checkpoints as text, each under a heading line that says what it is.
    pub fn to_text(&self) -> String {
        let folded = match &self.folded {
            Some(folded) => folded.to_text(),
            None => "none\n".to_owned(),
        };
        let offered = self.offered.to_text();
        let others: String = self
            .others
            .iter()
            .map(SignedCheckpoint::to_text)
            .map(|note| format!("== of the same size, by a voter\n{note}"))
            .collect();
        format!("== offered, does not follow\n{offered}== folded before\n{folded}{others}")
    }
}

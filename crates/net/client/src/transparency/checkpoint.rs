//! Verifies cosigned checkpoints against the caller's trust file, and leaves against those
//! checkpoints (docs/explanation/cryptography.md section 13).

use std::time::Duration;

use bailiwick_envelope::certificate::TrustedMember;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_tlog::{
    NoteVerifier, SignedCheckpoint, leaf_hash, verify_cosignature, verify_inclusion,
};
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::{Digest, Role, Timestamp};

use crate::trust::JurisdictionTrust;

/// The reason that a checkpoint or a proof is rejected. Either the vault is at fault or the trust
/// file is wrong.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CheckpointError {
    /// The log has no cosigned checkpoint yet.
    #[error("there is no cosigned checkpoint yet")]
    Missing,
    /// The checkpoint's signed text does not parse.
    #[error("malformed checkpoint")]
    Note,
    /// The checkpoint belongs to another log.
    #[error("the checkpoint belongs to another log than the one in the trust file")]
    OtherOrigin,
    /// Too few approvers of one committee have cosigned the checkpoint recently.
    #[error("only {have} of {need} {role} members have cosigned the checkpoint recently")]
    TooFew {
        /// The role.
        role: Role,
        /// The number of valid, fresh cosignatures.
        have: usize,
        /// The number required.
        need: usize,
    },
    /// The leaf is not in the log.
    #[error("the inclusion proof of leaf {0} does not verify")]
    Inclusion(u64),
}

impl CheckpointError {
    /// Returns whether a retry may succeed shortly. A new leader has no cosigned checkpoint until
    /// the approvers have connected to it.
    pub fn may_pass_later(&self) -> bool {
        matches!(self, Self::Missing | Self::TooFew { .. })
    }
}

fn cosigner(member: &TrustedMember) -> Option<NoteVerifier> {
    let key = ed25519_dalek::VerifyingKey::from_bytes(&member.identity.0).ok()?;
    NoteVerifier::cosigner(member.name.as_str(), key).ok()
}

/// How long to wait for a cosigned checkpoint.
pub(crate) const PATIENCE: Duration = Duration::from_secs(10);
/// How often to ask again while waiting for a cosigned checkpoint.
pub(crate) const LOOK: Duration = Duration::from_millis(50);

/// A checkpoint that a quorum, and more than half, of each committee in the caller's trust file
/// have cosigned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VerifiedCheckpoint {
    size: u64,
    root: [u8; 32],
    cosigned_at: Timestamp,
    note: String,
}

impl VerifiedCheckpoint {
    /// Verifies a signed note. Only cosignatures that are at most `age` old at `now` count.
    ///
    /// # Errors
    /// [`CheckpointError`].
    pub fn verify(
        note: Option<&str>,
        trust: &JurisdictionTrust,
        now: Timestamp,
        age: Duration,
    ) -> Result<Self, CheckpointError> {
        let note = note.ok_or(CheckpointError::Missing)?;
        let signed = SignedCheckpoint::parse(note).map_err(|_| CheckpointError::Note)?;
        if signed.checkpoint().origin != trust.origin {
            return Err(CheckpointError::OtherOrigin);
        }

        let mut cosigned_at = now;
        for role in Role::ALL {
            let committee = trust.roster.committee(role);
            let times: Vec<Timestamp> = committee
                .members
                .iter()
                .filter_map(|member| {
                    verify_cosignature(&cosigner(member)?, &signed)
                        .ok()
                        .map(Timestamp::from_seconds)
                })
                .filter(|time| now.since(*time) <= age && *time <= now.plus(STAMP_LEAD))
                .collect();

            let majority = committee.members.len() / 2 + 1;
            let need = majority.max(usize::from(committee.needed)).max(2);
            if times.len() < need {
                return Err(CheckpointError::TooFew {
                    role,
                    have: times.len(),
                    need,
                });
            }

            cosigned_at = times.into_iter().fold(cosigned_at, Timestamp::min);
        }

        let checkpoint = signed.checkpoint();
        Ok(Self {
            size: checkpoint.size,
            root: checkpoint.root,
            cosigned_at,
            note: note.to_owned(),
        })
    }

    /// Verifies a note of any age. The result proves that leaves were in the log, but not that the
    /// checkpoint is the latest.
    ///
    /// # Errors
    /// [`CheckpointError`].
    pub fn verify_past(note: &str, trust: &JurisdictionTrust) -> Result<Self, CheckpointError> {
        Self::verify(Some(note), trust, crate::now(), Duration::MAX)
    }

    /// Returns the checkpoint as signed text, with its cosignatures.
    pub fn note(&self) -> &str {
        &self.note
    }

    /// Returns the checkpoint as signed text, keeping only the cosignatures of approvers in the
    /// trust file, in committee order.
    ///
    /// # Errors
    /// [`CheckpointError::Note`] when it has none.
    pub fn bare_note(&self, trust: &JurisdictionTrust) -> Result<String, CheckpointError> {
        let signed = SignedCheckpoint::parse(&self.note).map_err(|_| CheckpointError::Note)?;
        let keys: Vec<NoteVerifier> = Role::ALL
            .into_iter()
            .flat_map(|role| &trust.roster.committee(role).members)
            .filter_map(cosigner)
            .collect();
        let bare = signed.signed_by(&keys).ok_or(CheckpointError::Note)?;
        Ok(bare.to_text())
    }

    /// Returns the number of leaves in the log at this checkpoint.
    pub fn size(&self) -> u64 {
        self.size
    }

    /// Returns the Merkle root.
    pub fn root(&self) -> Digest {
        Digest(self.root)
    }

    /// Returns the time of the oldest cosignature that was counted.
    pub fn cosigned_at(&self) -> Timestamp {
        self.cosigned_at
    }

    /// Verifies a proof that `leaf` is at `index` in this checkpoint's tree.
    ///
    /// # Errors
    /// [`CheckpointError::Inclusion`].
    pub fn includes(
        &self,
        leaf: &OpenedLeaf,
        index: u64,
        proof: &[Digest],
    ) -> Result<(), CheckpointError> {
        let proof: Vec<[u8; 32]> = proof.iter().map(|digest| digest.0).collect();
        verify_inclusion(
            &leaf_hash(&leaf.data()),
            index,
            self.size,
            &self.root,
            &proof,
        )
        .map_err(|_| CheckpointError::Inclusion(index))
    }
}

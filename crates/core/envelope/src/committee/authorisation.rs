//! The signature that an operator or a service puts on a command that destroys or unlocks data
//! (docs/explanation/cryptography.md section 17). Every replica verifies it against the
//! [`Root`](crate::signers::Root).
//!
//! ```text
//! authorisation = Sig(signer, "command", origin, shard, signed_at, nonce, action)
//! ```
//! A signature is valid in one group of one log, for [`VALID_FOR`], and only once.

use std::time::Duration;

use bailiwick_types::{Digest, Minute, Name, RequestId, ShardId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use crate::encoding::Encoder;
use crate::ending::Ending;
use crate::enrolment::Enrolment;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::rank::EventTime;
use crate::residency::Residency;
use crate::tags::SignatureTag;
use crate::theft::Theft;

/// The largest difference between the time of signing and the log time at which a command applies.
pub const VALID_FOR: Duration = Duration::from_mins(10);

/// The content of a command that needs a signature.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Action {
    /// Recalls or withdraws a request.
    Recall {
        /// The id of the request.
        request: RequestId,
        /// The reason, for the log.
        reason: String,
    },
    /// Ends a freeze.
    Unfreeze,
    /// Enrols a service or a person.
    Enrol(Enrolment),
    /// Proposes the change of the policy or register that has this id.
    Propose(Digest),
    /// Confirms the proposed change of the policy or register that has this id.
    Confirm(Digest),
    /// Consents to the deletion of a group with all its data.
    DeleteGroup,
    /// Erases a subject's records at the subject's request.
    Erase(SubjectPseudonym),
    /// Erases the records of an account that was deleted in this minute.
    DeleteAccount(SubjectPseudonym, Minute),
    /// Records, for each subject, the minute in which their phone number stopped being in use.
    EndNumbers(Vec<(SubjectPseudonym, Minute)>),
    /// Records endings of phone numbers, which come from this backend.
    ReportEndings(Option<Name>, Vec<Ending>),
    /// Erases the records of an account that was deleted at this time.
    DeleteAccountAt {
        /// The backend that reported the deletion.
        backend: Option<Name>,
        /// The account's pseudonym.
        subject: SubjectPseudonym,
        /// The time of the deletion.
        at: EventTime,
        /// Whether stored records with a later time are erased too.
        covers_stored: bool,
    },
    /// Declares that a backend or an edge has been stolen.
    DeclareTheft(Theft),
    /// Raises the number of partitions to this one.
    Grow(u16),
    /// Stores endings from this backend that are over the budget, or that refused numbers imply.
    KeepEndings(Option<Name>, Vec<Ending>),
    /// Accepts the unconfirmed endings that had arrived by this log time.
    AcceptEndings(Timestamp),
    /// Agrees to these regions, this number of replicas, and retirement if they say so.
    ChangeResidency(Residency),
    /// Declares that an earlier cluster's records since this time are lost, or that none are.
    DeclareLoss(Option<Timestamp>),
}

impl Action {
    pub(crate) fn encode_fields(&self, e: &mut Encoder) {
        match self {
            Self::Recall { request, reason } => e.text("recall").bytes(&request.0).text(reason),
            Self::Unfreeze => e.text("unfreeze"),
            Self::Enrol(enrolment) => {
                encode_enrolment(e.text("enrol").text(enrolment.name().as_str()), enrolment)
            }
            Self::Propose(change) => e.text("propose").digest(change),
            Self::Confirm(change) => e.text("confirm").digest(change),
            Self::DeclareTheft(theft) => theft.encode(e),
            Self::ChangeResidency(rules) => rules.encode(e),
            Self::DeclareLoss(Some(since)) => e.text("lost").u64(since.0),
            Self::DeclareLoss(None) => e.text("not-lost"),
            Self::Grow(count) => e.text("grow").u16(*count),
            Self::DeleteGroup => e.text("delete-group"),
            Self::Erase(subject) => e.text("erase").bytes(&subject.0),
            Self::DeleteAccount(subject, last) => {
                e.text("delete-account").bytes(&subject.0).u32(last.0)
            }
            Self::ReportEndings(backend, endings) => e
                .text("report-endings")
                .text(backend.as_ref().map_or("", Name::as_str))
                .list(|e| endings.iter().for_each(|ending| ending.encode(e))),
            Self::KeepEndings(backend, endings) => e
                .text("keep-endings")
                .text(backend.as_ref().map_or("", Name::as_str))
                .list(|e| endings.iter().for_each(|ending| ending.encode(e))),
            Self::AcceptEndings(until) => e.text("accept-endings").u64(until.0),
            Self::DeleteAccountAt {
                backend,
                subject,
                at,
                covers_stored,
            } => e
                .text("delete-account-at")
                .text(backend.as_ref().map_or("", Name::as_str))
                .bytes(&subject.0)
                .u32(at.minute.0)
                .bytes(at.rank.as_bytes())
                .u8(u8::from(*covers_stored)),
            Self::EndNumbers(endings) => e.text("end-numbers").list(|e| {
                for (subject, minute) in endings {
                    e.bytes(&subject.0).u32(minute.0);
                }
            }),
        };
    }
}

fn encode_enrolment<'a>(e: &'a mut Encoder, enrolment: &Enrolment) -> &'a mut Encoder {
    match enrolment {
        Enrolment::Edge { key, .. } => e.u8(1).bytes(&key.0),
        Enrolment::Intake { .. } => e.u8(2),
        Enrolment::Recipient {
            key, certificate, ..
        } => e.u8(3).bytes(key.as_bytes()).digest(certificate),
        Enrolment::Panel { seat, key, .. } => e.u8(4).u8(seat.number()).bytes(&key.0),
        Enrolment::PanelPasskey { seat, key, .. } => e.u8(5).u8(seat.number()).bytes(&key.0),
    }
}

/// A signature on an [`Action`]. The action and the group are not stored in it, because the
/// verifier takes them from the command and from its own state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Authorisation {
    /// The time of signing.
    pub signed_at: Timestamp,
    /// Random bytes, which let a signer repeat an action on purpose.
    pub nonce: [u8; 16],
    /// The signer's key. The root says to whom it belongs.
    pub key: IdentityKey,
    /// The signature.
    pub signature: Signature,
}

impl Authorisation {
    /// Signs an action for a group, which is given by its log's origin and its shard.
    pub fn sign(
        group: (&str, ShardId),
        action: &Action,
        signed_at: Timestamp,
        nonce: [u8; 16],
        key: &SigningKey,
    ) -> Self {
        let mut signed = Self {
            signed_at,
            nonce,
            key: IdentityKey::of(key),
            signature: Signature::MISSING,
        };
        signed.signature = sign(key, SignatureTag::Command, |e| {
            signed.encode_fields(e, group.0, group.1, action);
        });
        signed
    }

    /// Verifies that the named key signed this action for this group.
    ///
    /// # Errors
    /// [`SignatureError`] when it did not.
    pub fn verify(&self, group: (&str, ShardId), action: &Action) -> Result<(), SignatureError> {
        let fill = |e: &mut Encoder| self.encode_fields(e, group.0, group.1, action);
        self.key
            .verify(SignatureTag::Command, fill, &self.signature)
    }

    fn encode_fields(&self, encoder: &mut Encoder, origin: &str, shard: ShardId, action: &Action) {
        encoder
            .text(origin)
            .text(shard.jurisdiction.as_str())
            .u16(shard.partition)
            .u64(self.signed_at.0)
            .bytes(&self.nonce);
        action.encode_fields(encoder);
    }
}

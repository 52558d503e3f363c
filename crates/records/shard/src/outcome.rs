//! The result of applying a command to a shard, which is either a typed success or a rejection that
//! changed nothing.

use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::ending::{EndingReceipt, WaitingEnding};
use bailiwick_envelope::numbers::EndingOutcome;
use bailiwick_envelope::selection::Selection;
use bailiwick_types::RequestState;
use bailiwick_types::codec::{self, CodecError};
use bailiwick_types::{CertificateId, Digest, RequestId, SelectionId, SessionId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::rejection::Rejection;

/// The result of applying a command to a shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// The command succeeded and has no data to return. Examples are genesis, enrolments, policy
    /// changes, freezes, answers to sessions, approvers' refusals, and key offers other than the
    /// last.
    Accepted,
    /// A draft of a key certificate was created, and waits for the approvers' keys.
    Drafted {
        /// The draft's id, which the approvers name in their offers.
        draft: Digest,
    },
    /// The last approver has offered its keys, so the certificate is assembled and waits for
    /// signatures.
    BodyBuilt {
        /// The id of the new certificate.
        certificate: CertificateId,
    },
    /// The last approver has signed, so the key certificate is valid and logged.
    CertificateValid {
        /// The id of the certificate.
        certificate: CertificateId,
        /// The index of the certificate's leaf in the audit log.
        leaf_index: u64,
    },
    /// An edge's session was opened.
    SessionOpened {
        /// The id of the session.
        sid: SessionId,
    },
    /// A block's records are stored.
    BlockStored(BlockStored),
    /// A request was logged with its selection.
    RequestLogged {
        /// The id of the request.
        request: RequestId,
        /// The id of the request's selection, which is now fixed.
        selection: SelectionId,
        /// The number of selected records.
        count: u32,
        /// The request's first state: `Triage` if it has an order's ticket, `InReview` if it has
        /// none, or `NoData` if no records match.
        state: RequestState,
    },
    /// A reviewer's decision was logged.
    Decided {
        /// The index of the decision's leaf in the audit log.
        leaf_index: u64,
        /// The request's state afterwards.
        state: RequestState,
    },
    /// An approver's release was logged.
    ReleaseLogged {
        /// The index of the release's leaf in the audit log.
        leaf_index: u64,
        /// The request's state afterwards.
        state: RequestState,
    },
    /// An event of a request was logged, such as an assessment, a statement, a recall or the
    /// delivery.
    StateChanged {
        /// The index of the event's leaf in the audit log.
        leaf_index: u64,
        /// The request's state afterwards.
        state: RequestState,
    },
    /// The command was rejected for this reason, and changed nothing.
    Rejected(Rejection),
    /// A partition has fixed and logged its part of a request's selection.
    PartFrozen {
        /// The summary of the records that the partition selected.
        selection: Selection,
        /// The index of the part's leaf in this partition's log.
        leaf_index: u64,
    },
    /// A change of policy or register was proposed, and waits for a second person's confirmation.
    ChangeProposed {
        /// The id of the change.
        change: Digest,
        /// The time at which the proposal expires unless it is confirmed.
        confirm_before: Timestamp,
    },
    /// A second person confirmed a proposed change of policy or register.
    ChangeConfirmed {
        /// The time at which the change takes effect.
        takes_effect_at: Timestamp,
    },
    /// A hold was entered, decided on, linked or cancelled.
    HoldChanged {
        /// The hold's phase afterwards.
        phase: PreservationPhase,
        /// The time from which the hold no longer protects any records.
        until: Timestamp,
    },
    /// One step of a background task, such as the retention sweep, has finished.
    Swept {
        /// The number of records or rows that this step deleted.
        deleted: u32,
        /// Whether another step may have work to do right away.
        more: bool,
    },
    /// A subject's request for erasure was processed. These are the fields of the receipt, except
    /// for the subject.
    SubjectErased {
        /// The log time of the erasure.
        at: Timestamp,
        /// The number of records erased.
        erased: u32,
        /// The number of records kept because a hold or a request needs them.
        held: u32,
        /// The number of records kept because the policy's minimum retention has not passed.
        owed: u32,
        /// The receipt's salt.
        salt: [u8; 32],
        /// Whether repeating the command would erase more records.
        more: bool,
    },
    /// A change of the approvers in a key certificate was logged.
    RosterChanged {
        /// The time at which the change takes effect.
        takes_effect_at: Timestamp,
    },
    /// The result for each phone number that the command asked to end, in the same order.
    NumbersEnded(Vec<EndingOutcome>),
    /// An account's deletion was recorded. The outcome is the same whether or not the account has
    /// records, and whether or not a hold keeps them.
    AccountDeleted {
        /// The time until which the policy's minimum retention may keep records, if it does.
        kept_until: Option<Timestamp>,
    },
    /// One receipt for each reported ending, in the same order.
    EndingsRecorded(Vec<EndingReceipt>),
    /// One entry for each kept ending, in the same order. Only that of an earlier record can have a
    /// value.
    EndingsKept(Vec<Option<WaitingEnding>>),
    /// The result for each block of a list, in the same order. A rejected block changed nothing.
    BlocksStored(Vec<Result<BlockStored, Rejection>>),
}

impl Outcome {
    /// Encodes the outcome in the form that [`crate::apply()`] returns.
    pub fn to_bytes(&self) -> Vec<u8> {
        codec::encode(self).expect("an outcome is under 256 KiB, far below the codec's limit")
    }

    /// Decodes an outcome.
    ///
    /// # Errors
    /// [`CodecError`] if the bytes are not a valid outcome.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, CodecError> {
        codec::decode(bytes)
    }
}

/// The result of storing a block of records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlockStored {
    /// The indices within the block, in ascending order, of the records that were dropped because
    /// their id was already stored. All other records were stored. An index has the [`CONFLICT`]
    /// bit set if the id belongs to a different record, and the [`ERASED`] bit if the record was
    /// dropped because it is from before its subject's erasure.
    pub duplicates: Vec<u16>,
}

/// The bit that is set in a dropped record's index if its id belongs to a different record. Indices
/// are below 4,096, so the bit is free.
pub const CONFLICT: u16 = 1 << 15;
/// The bit that is set in a dropped record's index if the record is from before its subject's
/// erasure.
pub const ERASED: u16 = 1 << 14;
/// The bits of a dropped record's index that are not flags.
pub(crate) const INDEX_BITS: u16 = !(CONFLICT | ERASED);

impl BlockStored {
    /// Splits the indices of the dropped records into true duplicates, and conflicts whose id
    /// belongs to a different record. A record of an erased subject is in both lists, so that an
    /// edge of an earlier release refuses it as a conflict.
    pub fn split(self) -> (Vec<u16>, Vec<u16>) {
        let without = |flags: u16| -> Vec<u16> {
            self.duplicates
                .iter()
                .filter(|index| *index & !INDEX_BITS != flags)
                .map(|index| index & INDEX_BITS)
                .collect()
        };
        (without(CONFLICT), without(0))
    }
}

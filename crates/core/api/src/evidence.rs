//! Messages for checking and releasing a request's records. Approvers read the selected records
//! without their ciphertext, and submit their shares. Recipients read the shares and the
//! ciphertext.

use bailiwick_envelope::index::{IndexedSubject, ShownSubject};
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::release::{ReleaseIntent, SealedPartial};
use bailiwick_types::{HoldId, KeyId, RequestId, Role, SelectionId, ShardId, Slot};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::evidence::{
    CiphertextRecord, Ciphertexts, Evidence, EvidenceBlock, EvidenceRecord,
};

/// The maximum number of records in one page.
pub const PAGE_RECORDS: u32 = 1024;

/// The arguments of `Procedure::ReadEvidence`, which returns a page of a selection's records as
/// [`Evidence`]. Partitions other than the home group are read with [`crate::partition::ReadPart`].
/// `Procedure::ReadFrozen` takes the same arguments, but any node of any group answers it from its
/// own replica.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadEvidence {
    /// The shard that is asked.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The index of the first record to return, within this shard's part of the selection.
    pub from: u32,
    /// The maximum number of records to return, up to [`PAGE_RECORDS`].
    pub limit: u32,
}

/// The arguments of `Procedure::ReadHeld`, which returns a hold's records from a key period whose
/// keys are due for destruction. The reply is [`Evidence`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadHeld {
    /// The home shard.
    pub shard: ShardId,
    /// The hold.
    pub hold: HoldId,
    /// The key period.
    pub kid: KeyId,
    /// The zero-based index of the first record to return.
    pub from: u32,
    /// The maximum number of records to return, up to [`PAGE_RECORDS`].
    pub limit: u32,
}

/// The arguments of `Procedure::ConfirmSelection`, which asks a node for a request's selection. Any
/// node of the group answers from its own replica, with a [`FrozenSelection`]. Current approvers
/// use [`CompareReplica`] instead.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ConfirmSelection {
    /// The shard, which may be the home group or another partition.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
}

/// The selection that a node has fixed for a request.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct FrozenSelection {
    /// The selection's id, or `None` if the node's replica has not reached that point yet.
    pub selection: Option<SelectionId>,
}

/// The arguments of `Procedure::CompareReplica`, which reads a node's own selection and checkpoint
/// so that the caller can compare them with the leader's. Any node of the group answers from its
/// own replica, with an [`OwnReplica`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct CompareReplica {
    /// The shard, which may be the home group or another partition.
    pub shard: ShardId,
    /// The request whose selection to return, if any.
    pub request: Option<RequestId>,
    /// The log size at which to return a checkpoint of the node's own log, or 0 for no checkpoint.
    pub size: u64,
}

/// A selection and a checkpoint from a node's own replica.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OwnReplica {
    /// The id of the request's selection, or `None` if the replica has not reached that point yet.
    pub selection: Option<SelectionId>,
    /// The checkpoint as a note signed by this node alone, or `None` if its log is shorter than the
    /// requested size.
    pub checkpoint: Option<String>,
}

/// The arguments of `Procedure::ReadPeriodIndex`. It looks up subjects in key periods' indexes,
/// which are logged summaries of the records that each subject has in a period. The reply is
/// [`IndexPage`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReadPeriodIndex {
    /// The home shard.
    pub shard: ShardId,
    /// The request that asks about the subjects.
    pub request: RequestId,
    /// The log size that the proofs of any erasures must refer to.
    pub size: u64,
    /// The subjects to look up, each with a key period and a kind. At most [`PAGE_RECORDS`].
    pub subjects: Vec<IndexedSubject>,
}

/// One page of the subjects that were looked up in key periods' indexes, with proofs. It starts
/// with the first requested subject, and covers at least one.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct IndexPage {
    /// The entries of as many subjects as fit in a message, in the requested order.
    pub shown: Vec<ShownSubject>,
}

/// The arguments of `Procedure::AppendRelease`, which logs an approver's answer to an approved
/// request. The reply is [`MemberAnswered`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AppendRelease {
    /// The home shard.
    pub shard: ShardId,
    /// The approver's answer.
    pub answer: MemberAnswer,
}

/// A member's answer to an approved request.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum MemberAnswer {
    /// The approver is about to release its shares.
    Release(ReleaseIntent),
    /// The approver refuses to release its shares.
    Refuse {
        /// The request.
        request: RequestId,
        /// The member's role.
        role: Role,
        /// The member's slot.
        slot: Slot,
        /// Which check failed, in words.
        reason: String,
    },
    /// The approver refuses to release its shares, and has signed the reason. Vaults of earlier
    /// releases do not support this variant.
    RefuseSigned(Box<SignedRefusal>),
}

/// The reply after an approver's answer has been logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberAnswered {
    /// The release leaf's index; none for a refusal.
    pub leaf_index: Option<u64>,
}

/// The arguments of `Procedure::PutPartial`, by which an approver hands over its shares, encrypted
/// to the recipient. The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PutPartial {
    /// The home shard.
    pub shard: ShardId,
    /// The sealed partial.
    pub partial: SealedPartial,
}

/// The arguments of `Procedure::ReadPartials`, which returns a request's [`Partials`]. It waits up
/// to `wait_ms` until the node has more than `known` partials.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadPartials {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The number of partials to skip, in the order in which they arrived at this node.
    pub known: u32,
    /// How long to wait, at most 30,000 ms.
    pub wait_ms: u32,
}

/// Sealed partials in the order of their arrival.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Partials {
    /// The partials, as many as fit in a message.
    pub partials: Vec<SealedPartial>,
    /// The total number of partials that the node has for the request.
    pub held: u32,
}

/// The arguments of `Procedure::ReadWholeRecords`, which returns the selected records as
/// [`Ciphertexts`]. Each shard that has one of the request's subjects stores a part of the
/// selection, and must be asked separately.
pub type ReadCiphertext = ReadEvidence;

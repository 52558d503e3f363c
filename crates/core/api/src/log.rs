//! Messages for reading, publishing and continuing a jurisdiction's transparency log.

use bailiwick_envelope::certificate::MemberSignature;
use bailiwick_envelope::continuation::Continuation;
use bailiwick_types::{ShardId, Timestamp};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::evidence::ProvenLeaf;

/// The arguments of `Procedure::ReadLog`, which returns leaves with their proofs as a [`LogPage`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadLog {
    /// The home shard.
    pub shard: ShardId,
    /// The index of the first leaf to return.
    pub from: u64,
    /// The maximum number of leaves to return, up to 1,000.
    pub limit: u32,
}

/// The arguments of `Procedure::SignContinuation`, by which an approver agrees that the audit log
/// continues under a new name (origin). The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SignContinuation {
    /// The home shard.
    pub shard: ShardId,
    /// The statement that the audit log continues under a new origin, as the approver's trust file
    /// has it.
    pub continuation: Continuation,
    /// The member's signature.
    pub signature: MemberSignature,
}

/// The arguments of `Procedure::ReadPublication`, which asks for the checkpoint to publish at the
/// end of a publication period. The reply is [`Publication`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadPublication {
    /// The home shard.
    pub shard: ShardId,
    /// The time at which the period ended.
    pub end: Timestamp,
    /// The log is padded to a multiple of this many leaves.
    pub step: u16,
}

/// The checkpoint to publish at the end of one of the regular intervals at which the audit log is
/// published.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Publication {
    /// The checkpoint as a signed note, or `None` until both committees have cosigned it.
    pub note: Option<String>,
}

/// A page of audit log leaves with their contents, and with their inclusion proofs under the latest
/// cosigned checkpoint.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LogPage {
    /// The latest cosigned checkpoint as a signed note; none before the first.
    pub checkpoint: Option<String>,
    /// The leaves below the checkpoint's size, ascending from `from`.
    pub leaves: Vec<ProvenLeaf>,
}

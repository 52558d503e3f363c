//! Messages about a jurisdiction's partitions (docs/decisions/0008-partitions.md). They pass
//! between the leaders of the home group and of another partition, and from a partition to an
//! approver.

use bailiwick_envelope::certificate::KeyCertificate;
use bailiwick_envelope::partition::{HomeState, KeptScope, PartitionRoot};
use bailiwick_envelope::proposal::PolicyStatement;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::selection::Selection;
use bailiwick_types::{Category, CertificateId, Digest, KeyId, Name, RequestId, ShardId};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::evidence::PartPage;

/// The arguments of `Operation::FreezePart`, which makes a partition freeze its part of a request's
/// selection. The reply is [`FrozenPart`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FreezePart {
    /// The partition.
    pub shard: ShardId,
    /// The request.
    pub request: DisclosureRequest,
    /// The size of the partition's log as last recorded in the home group's log.
    pub known: u64,
}

/// A partition's part of a selection.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FrozenPart {
    /// The part.
    pub selection: Selection,
    /// The index of the part's leaf in the partition's log.
    pub leaf_index: u64,
    /// The key periods of the part's records.
    pub kids: Vec<KeyId>,
    /// The current size and root of the partition's log, if it has grown beyond `known`.
    pub root: Option<PartitionRoot>,
}

/// The arguments of `Operation::ReadPartInputs`, which reads the PRF inputs of a part's records.
/// The reply is [`PartInputs`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadPartInputs {
    /// The partition.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The index within the part of the first record to return.
    pub from: u32,
}

/// A page of a part's record inputs, in order. An empty page marks the end.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PartInputs {
    /// Up to 32,768 inputs, each with its record's category.
    pub inputs: Vec<(Digest, Category)>,
}

/// The arguments of `Operation::MirrorHome`, by which the home group copies state to another
/// partition. The reply is [`Mirrored`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MirrorHome {
    /// The partition.
    pub shard: ShardId,
    /// The state to copy.
    pub what: Mirror,
    /// The size of the partition's log as last recorded in the home group's log.
    pub known: u64,
}

/// State or an instruction that a partition receives from its home group.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Mirror {
    /// The enrolled services, and whether the jurisdiction is frozen.
    Settings(HomeState),
    /// A valid certificate.
    Certificate(Box<KeyCertificate>),
    /// The scopes of holds and requests, whose records the partition must not delete.
    Keep(Vec<KeptScope>),
    /// The partition has received every scope that it must keep, and may delete other records that
    /// are due.
    Delete {
        /// The size of the home group's log at the time when this was true.
        leaves: u64,
        /// The policy in force.
        policy: PolicyStatement,
    },
    /// This key period can no longer be opened and is not needed, so the partition drops its
    /// records and session headers.
    End(KeyId),
    /// The partition freezes its part of a request's selection, leaving out key periods that too
    /// few members could open. Vaults below command version 6 do not support this.
    Freeze {
        /// The request.
        request: Box<DisclosureRequest>,
        /// The key periods to leave out.
        spent: Vec<KeyId>,
    },
}

/// A partition's state after `Operation::MirrorHome`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Mirrored {
    /// The certificates that the partition knows.
    pub certificates: Vec<CertificateId>,
    /// The current size and root of the partition's log, if it has grown beyond `known`.
    pub root: Option<PartitionRoot>,
}

/// The arguments of `Operation::CheckRelease`, which asks whether a request's ciphertext may be
/// handed to a recipient. If so, the reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CheckRelease {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The recipient that asks for the ciphertext.
    pub recipient: Name,
}

/// The arguments of `Operation::CheckNotified`, which asks the home group's leader whether a
/// partition has been told of every active hold. If so, the reply is [`crate::cluster::Accepted`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct CheckNotified {
    /// The partition, which is not the home group.
    pub shard: ShardId,
}

/// The arguments of `Operation::ReadPart`, which reads a part's records with their proofs. The
/// reply is [`PartPage`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadPart {
    /// The partition, which is not the home group.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The index within the part of the first record to return.
    pub from: u32,
    /// The maximum number of records to return, up to 512.
    pub limit: u32,
    /// The size of the partition's log that the proofs must refer to.
    pub size: u64,
}

//! Messages about a jurisdiction's partitions (docs/decisions/0008-partitions.md). They pass
//! between the leaders of the home group and of another partition, and from a partition to an
//! approver.

use bailiwick_envelope::certificate::KeyCertificate;
use bailiwick_envelope::extensions::RequestExtensions;
use bailiwick_envelope::partition::{HomeState, KeptScope, PartitionRoot};
use bailiwick_envelope::proposal::PolicyStatement;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::selection::Selection;
use bailiwick_types::{Category, CertificateId, Digest, KeyId, Name, RequestId, ShardId};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::evidence::PartPage;

/// The arguments of `Procedure::FreezePart`, which makes a partition fix the list of its own
/// records that match a request. The reply is [`FrozenPart`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FreezePart {
    /// The partition.
    pub shard: ShardId,
    /// The request.
    pub request: DisclosureRequest,
    /// The size of the partition's log as last recorded in the home group's log.
    pub known: u64,
}

/// The arguments that `Procedure::FreezeExtendedPart` takes in addition to [`FreezePart`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PartRules {
    /// The key periods to leave out, as in [`Mirror::Freeze`].
    pub spent: Vec<KeyId>,
    /// The request's extensions, which have its carry rules.
    pub extensions: RequestExtensions,
}

impl PartRules {
    /// Creates the arguments.
    pub fn new(spent: Vec<KeyId>, extensions: RequestExtensions) -> Self {
        Self { spent, extensions }
    }
}

/// The records that one partition contributes to a request's selection.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FrozenPart {
    /// The partition's own records that match the request.
    pub selection: Selection,
    /// The index of the leaf in the partition's log that records its contribution to the selection.
    pub leaf_index: u64,
    /// The key periods of the records that the partition selected.
    pub kids: Vec<KeyId>,
    /// The current size and Merkle root of the partition's log, if it has grown beyond the size
    /// that the caller gave as `known`.
    pub root: Option<PartitionRoot>,
}

/// The arguments of `Procedure::ReadPartInputs`. For each record that a partition selected for a
/// request, it reads the input from which approvers compute their shares of the record's key. The
/// reply is [`PartInputs`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadPartInputs {
    /// The partition.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The index of the first record to return, among the records that this partition selected.
    pub from: u32,
}

/// A page of the inputs from which approvers compute their shares, one for each record that a
/// partition selected, in order. An empty page marks the end.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PartInputs {
    /// Up to 32,768 inputs, each with its record's category.
    pub inputs: Vec<(Digest, Category)>,
}

/// The arguments of `Procedure::MirrorHome`, by which the home group copies state to another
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
    /// Tells a partition that it now knows the scope of every hold and request whose records it
    /// must keep. It may delete all other records that are due.
    Delete {
        /// The size of the home group's log at the time when the partition knew of every hold and
        /// request.
        leaves: u64,
        /// The policy in force.
        policy: PolicyStatement,
    },
    /// Tells a partition to drop a key period's records and session headers, because the records
    /// can no longer be opened and are not needed.
    End(KeyId),
    /// Tells a partition to fix the list of its own records that match a request. It leaves out key
    /// periods whose keys too few approvers still have. Vaults below command version 6 do not
    /// support this.
    Freeze {
        /// The request.
        request: Box<DisclosureRequest>,
        /// The key periods to leave out.
        spent: Vec<KeyId>,
    },
}

/// A partition's state after `Procedure::MirrorHome`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Mirrored {
    /// The certificates that the partition knows.
    pub certificates: Vec<CertificateId>,
    /// The current size and Merkle root of the partition's log, if it has grown beyond the size
    /// that the caller gave as `known`.
    pub root: Option<PartitionRoot>,
}

/// The arguments of `Procedure::CheckRelease`, which asks whether a request's ciphertext may be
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

/// The arguments of `Procedure::CheckNotified`, which asks the home group's leader whether a
/// partition has been told of every active hold. If so, the reply is [`crate::cluster::Accepted`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct CheckNotified {
    /// The partition, which is not the home group.
    pub shard: ShardId,
}

/// The arguments of `Procedure::ReadPart`, which reads the records that one partition selected for
/// a request, with their proofs. The reply is [`PartPage`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadPart {
    /// The partition, which is not the home group.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The index of the first record to return, among the records that this partition selected.
    pub from: u32,
    /// The maximum number of records to return, up to 512.
    pub limit: u32,
    /// The size of the partition's log that the proofs must refer to.
    pub size: u64,
}

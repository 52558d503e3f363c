//! Messages about the placement of groups: starting a node, transferring leadership, mending a
//! replica, and checking a data folder.

use bailiwick_types::{Digest, Name, NodeId, Region, ShardId};
use serde::{Deserialize, Serialize};

/// The arguments of `Procedure::BeginNode`, by which a node reports the disk that it starts with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeginNode {
    /// The id of the calling node.
    pub node: NodeId,
    /// The random id that the node generated when its disk was blank.
    pub disk: Digest,
}

/// The arguments of `Procedure::TransferGroup`, which makes a group's leader hand over to another
/// voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TransferGroup {
    /// The shard; none for the directory.
    pub shard: Option<ShardId>,
    /// The new leader. `None` chooses the voter with the longest log.
    pub to: Option<NodeId>,
}

/// The reply to `Procedure::TransferGroup`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transferred {
    /// The new leader.
    pub leader: NodeId,
}

/// The arguments of `Procedure::MendReplica`, which tells the called vault what to do after its
/// replica was found to differ from the group's other replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MendReplica {
    /// The shard; none for the directory.
    pub shard: Option<ShardId>,
    /// Whether to keep this replica's content or to replace it with the leader's.
    pub mend: Mend,
}

/// A way to resolve a replica's divergence from the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mend {
    /// Declares that this replica is correct, and that replicas which differ from it are wrong.
    Choose,
    /// Replaces this replica's content with the leader's. Data that only this replica had is lost.
    Rebuild,
}

/// The reply to `Procedure::CheckPlacement`, which takes no arguments. It describes the content of
/// a vault's data folder, and lists files with data that must not be on this vault. Snapshots that
/// the vault keeps outside that folder appear only if they have such data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FolderReport {
    /// The node.
    pub node: NodeId,
    /// The node's id, as it appears in the name of its certificate.
    pub name: Name,
    /// The node's region.
    pub region: Region,
    /// The number of files that were read.
    pub files: u64,
    /// The total size of those files in bytes.
    pub bytes: u64,
    /// The shards that have any data in the folder, in order.
    pub shards: Vec<ShardId>,
    /// Files with content that must not be on this node.
    pub violations: Vec<Violation>,
    /// Content that could not be inspected, with the reason. The file that contains it is itself
    /// correctly placed.
    pub unread: Vec<Violation>,
}

/// A problem with one file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// The file's path relative to the data folder, or the full path of a snapshot that is kept
    /// elsewhere.
    pub file: String,
    /// A description of the problem.
    pub reason: String,
}

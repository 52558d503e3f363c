//! What a group is, who takes part in it, and how it is doing.

use std::fmt;

use bailiwick_types::{GroupId, NodeId, ShardId};
use serde::{Deserialize, Serialize};

/// Which state machine a group replicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum GroupKind {
    /// The cluster's directory.
    Directory,
    /// One partition of a jurisdiction.
    Shard(ShardId),
}

/// The group's name for people: `directory`, or a shard such as `FR/0`.
impl fmt::Display for GroupKind {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Directory => formatter.write_str("directory"),
            Self::Shard(shard) => fmt::Display::fmt(shard, formatter),
        }
    }
}

/// A group as the directory describes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupSpec {
    /// The group's number; never reused.
    pub id: GroupId,
    /// Which state machine.
    pub kind: GroupKind,
    /// The voters that a blank group begins with; none when the group has begun elsewhere. Afterwards its own log says who
    /// votes.
    pub voters: Vec<NodeId>,
    /// The learners that a blank group begins with.
    pub learners: Vec<NodeId>,
}

impl GroupSpec {
    /// Who takes part from the beginning.
    pub(crate) fn founders(&self) -> impl Iterator<Item = NodeId> {
        self.voters.iter().chain(&self.learners).copied()
    }
}

/// A group's leader as this node knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leader {
    /// The leader's number.
    pub id: NodeId,
    /// Its address; empty when this node knows no address for it.
    pub address: String,
}

/// How far a member is behind, in log entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lag {
    /// The member.
    pub node: NodeId,
    /// Whether it votes.
    pub voter: bool,
    /// Entries that it has not acknowledged; known on the leader only.
    pub entries: Option<u64>,
}

/// How a group is doing on this node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupStatus {
    /// The group.
    pub id: GroupId,
    /// Which state machine.
    pub kind: GroupKind,
    /// The leader, if it can do its work as far as this node can tell: a quorum answers it, and its followers hear it.
    pub leader: Option<NodeId>,
    /// The current term.
    pub term: u64,
    /// Index of the last entry in this node's log.
    pub last_log: u64,
    /// Index of the last committed entry that this node knows of.
    pub committed: u64,
    /// Index of the last applied entry.
    pub applied: u64,
    /// Entries that the group has committed and this node has not applied, as far as its leader has told.
    pub behind: u64,
    /// Index of the last entry that a snapshot on this node covers.
    pub snapshot: u64,
    /// Index of the last entry that is no longer in the log.
    pub purged: u64,
    /// The members; on the leader with what they lack.
    pub members: Vec<Lag>,
    /// Size of the record store's file in bytes.
    pub store_bytes: u64,
    /// False once the group has stopped here with an error.
    pub running: bool,
}

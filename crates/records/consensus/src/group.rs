//! Types that describe a Raft group: its kind, its members, and its status on this node.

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
    /// The kind of state machine that the group replicates.
    pub kind: GroupKind,
    /// The initial voters of a new group, or empty if the group already exists elsewhere. After the
    /// start, the group's own log determines the voters.
    pub voters: Vec<NodeId>,
    /// The initial learners (non-voting members) of a new group.
    pub learners: Vec<NodeId>,
}

impl GroupSpec {
    /// Returns the group's initial voters and learners.
    pub(crate) fn founders(&self) -> impl Iterator<Item = NodeId> {
        self.voters.iter().chain(&self.learners).copied()
    }

    /// Returns whether the maker may create the group although its files are damaged. Other voters
    /// must be able to show that the group has no data, and the directory is opened with its
    /// initial voters even after it has begun.
    pub(crate) fn can_be_created_again(&self) -> bool {
        self.id != GroupId::DIRECTORY && self.voters.len() > 1
    }
}

/// A group's leader as this node knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leader {
    /// The leader's node id.
    pub id: NodeId,
    /// The leader's network address, or an empty string if this node does not know it.
    pub address: String,
}

/// How far a member is behind, in log entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lag {
    /// The member's node id.
    pub node: NodeId,
    /// Whether the member is a voter rather than a learner.
    pub voter: bool,
    /// The number of log entries that the member has not acknowledged. Known only on the leader.
    pub entries: Option<u64>,
}

/// The status of a Raft group on this node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupStatus {
    /// The group.
    pub id: GroupId,
    /// The kind of state machine that the group replicates.
    pub kind: GroupKind,
    /// The leader, provided that it seems to work: a majority answers it or, on a follower, this
    /// node has heard from it recently.
    pub leader: Option<NodeId>,
    /// The current term.
    pub term: u64,
    /// Index of the last entry in this node's log.
    pub last_log: u64,
    /// Index of the last committed entry that this node knows of.
    pub committed: u64,
    /// Index of the last applied entry.
    pub applied: u64,
    /// The number of entries that the leader has reported as committed but this node has not
    /// applied.
    pub behind: u64,
    /// Index of the last entry that a snapshot on this node covers.
    pub snapshot: u64,
    /// Index of the last entry that is no longer in the log.
    pub purged: u64,
    /// The group's members. On the leader, each comes with the number of entries that it lacks.
    pub members: Vec<Lag>,
    /// Size of the record store's file in bytes.
    pub store_bytes: u64,
    /// False once the group has stopped here with an error.
    pub running: bool,
}

/// Returns the path of the folder with a group's files.
pub(crate) fn group_directory(id: GroupId) -> String {
    format!("groups/{id}")
}

//! The errors of a [`crate::Host`]'s operations. Each says whether the outcome is known.

use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;

use crate::group::Leader;

/// Formats an error and its chain of causes on one line. The root cause, such as a full disk, comes
/// last.
pub(crate) fn with_causes(error: &(dyn std::error::Error + 'static)) -> String {
    std::iter::successors(error.source(), |cause| cause.source())
        .fold(error.to_string(), |text, cause| format!("{text}: {cause}"))
}

/// Why a host or a group did not start.
#[derive(Debug, thiserror::Error)]
pub enum HostError {
    /// This node's disk failed while opening the write-ahead log, a record store or a snapshot.
    #[error("this node's storage failed: {0}")]
    Storage(String),
    /// The timings in the operator's configuration contradict each other.
    #[error("invalid Raft timings: {0}")]
    Timings(String),
    /// The group may not be placed on a node of this region.
    #[error("group {0} is not allowed on this node")]
    Placement(GroupId),
    /// This node already runs the group with a different state machine.
    #[error("group {0} is already running here with another state machine")]
    KindChanged(GroupId),
    /// The group was on this node before, and a vault of an older release would mistake the node
    /// for that former member.
    #[error("group {0} was on this node before and can return once every vault runs this release")]
    CannotRejoin(GroupId),
    /// The write-ahead log has lost entries of the group, and two other voters have not sent them
    /// yet.
    #[error("group {0} waits for the other voters to send entries that its damaged log has lost")]
    LacksEntries(GroupId),
    /// The group stopped with a fatal error.
    #[error("group {0} stopped: {1}")]
    Stopped(GroupId, String),
    /// The host is shutting down.
    #[error("the host is shutting down")]
    ShuttingDown,
}

impl HostError {
    /// Wraps a failure of this node's disk, including its causes.
    pub(crate) fn storage(error: impl std::error::Error + 'static) -> Self {
        Self::Storage(with_causes(&error))
    }
}

/// Why a proposed command did not return an outcome.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// This node does not lead the group. Nothing was appended.
    #[error("this node does not lead the group")]
    NotLeader {
        /// The current leader, if known.
        leader: Option<Leader>,
    },
    /// A temporary condition lasted until the deadline. The command was definitely not appended,
    /// and can be retried on this node.
    #[error("the command was not accepted; try again")]
    Retry,
    /// The command may or may not be applied. Retry it with the same idempotency key.
    #[error("the outcome is unknown")]
    Unknown,
    /// This node has no such group.
    #[error("this node has no group {0}")]
    NoSuchGroup(GroupId),
    /// Too many proposals are under way in the group, or its disks have no space for the command.
    /// Nothing was appended.
    #[error("too many proposals in progress, or too little disk space")]
    Overloaded,
    /// The command is longer than [`crate::Host::COMMAND_BYTES`].
    #[error("command too large: {length} bytes")]
    TooLarge {
        /// The command's length in bytes.
        length: usize,
    },
    /// This replica was found to be damaged, or to differ from others, at this log index. Nothing
    /// was appended.
    #[error("this replica differs from others at entry {0}")]
    Differs(u64),
    /// The host is shutting down. Nothing was appended.
    #[error("the host is shutting down")]
    ShuttingDown,
}

/// Why a read was not served.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// This node does not lead the group.
    #[error("this node does not lead the group")]
    NotLeader {
        /// The current leader, if known.
        leader: Option<Leader>,
    },
    /// This replica was found to be damaged, or to differ from others, at this log index.
    #[error("this replica differs from others at entry {0}")]
    Differs(u64),
    /// A majority did not confirm this node's leadership before the deadline. Try again.
    #[error("no quorum confirmed the leadership in time")]
    Unconfirmed,
    /// This node has no such group.
    #[error("this node has no group {0}")]
    NoSuchGroup(GroupId),
    /// The host is shutting down.
    #[error("the host is shutting down")]
    ShuttingDown,
}

/// Why a change of leadership or membership, or a snapshot, did not happen.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AdministerError {
    /// This node does not lead the group.
    #[error("this node does not lead the group")]
    NotLeader {
        /// The current leader, if known.
        leader: Option<Leader>,
    },
    /// This node has no such group.
    #[error("this node has no group {0}")]
    NoSuchGroup(GroupId),
    /// The node is not a voter of the group, or is not a peer in this cluster.
    #[error("node {0} is not a voter of the group, or not part of this cluster")]
    UnknownNode(NodeId),
    /// Another change of the membership is under way.
    #[error("another membership change is in progress")]
    InProgress,
    /// The change of the group's members or leader is not allowed, for example because it would
    /// leave no voter.
    #[error("refused: {0}")]
    Refused(String),
    /// The operation did not finish before its deadline, but may still take effect.
    #[error("timed out; the change may still take effect")]
    Unknown,
    /// The host is shutting down.
    #[error("the host is shutting down")]
    ShuttingDown,
}

/// Why a call to another vault failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AskError {
    /// The other vault refused the call. The bytes are its encoded refusal.
    #[error("refused")]
    Refused(Bytes),
    /// The other vault does not know the operation, and did nothing.
    #[error("the operation is not served")]
    NotServed,
    /// No answer arrived, so the call may or may not have been carried out.
    #[error("no answer: {0}")]
    NoAnswer(String),
}

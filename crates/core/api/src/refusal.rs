//! The errors that a vault node returns to its callers.

use bailiwick_types::{NodeId, RejectionCode, ShardId};
use serde::{Deserialize, Serialize};

/// The reason that a vault node refused a call. It is sent as the payload of the refusal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// This node does not lead the group, and did nothing. Call the leader instead.
    #[error("this node does not lead the group")]
    NotLeader {
        /// The leader's id and address, when known.
        leader: Option<(NodeId, String)>,
    },
    /// The shard does not exist in the cluster, or has no replica on this node.
    #[error("this node has no shard {0}")]
    NoSuchShard(ShardId),
    /// The message does not have the operation's format. This is a bug in the caller.
    #[error("malformed message: {0}")]
    Malformed(String),
    /// The state machine rejected the command, or the node did before proposing it. `message` names
    /// the field and the reason.
    #[error("{message}")]
    Rejected {
        /// The code for programs to match on.
        code: RejectionCode,
        /// An explanation for people.
        message: String,
    },
    /// The node is overloaded, and did nothing. Try again later.
    #[error("the node is overloaded, so nothing was done; try again later")]
    Overloaded,
    /// The group has no leader that can commit just now, or no second voter confirms the leader's
    /// answer. Nothing was done.
    #[error(
        "the group has no leader that can commit now, or no second vault confirms its answer, so \
         nothing was done; try again later"
    )]
    Unavailable,
    /// The outcome is unknown: send the same command with the same key again.
    #[error("the outcome is unknown; send the same command again")]
    Unknown,
    /// The requested item does not exist.
    #[error("{0} does not exist")]
    NotFound(String),
    /// The node's disk failed.
    #[error("the node could not read or write its disk")]
    Store,
}

impl Refusal {
    /// Returns whether the same call may succeed if it is retried later or on another node.
    pub fn is_transient(&self) -> bool {
        match self {
            Self::NotLeader { .. } | Self::Overloaded | Self::Unavailable | Self::Unknown => true,
            Self::NoSuchShard(_)
            | Self::Malformed(_)
            | Self::Rejected { .. }
            | Self::NotFound(_)
            | Self::Store => false,
        }
    }
}

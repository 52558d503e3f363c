//! The messages with which an approver finds out whether the audit log covered a block of records
//! before a given time (docs/explanation/cryptography.md section 14). The approver verifies both
//! replies.

use bailiwick_types::{SessionId, ShardId, Timestamp};
use serde::{Deserialize, Serialize};

/// The arguments of `Procedure::ReadBlocksRoot`, which returns the last leaf up to a time that has
/// the root of a partition's blocks, with its inclusion proof.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReadBlocksRoot {
    /// The partition that has the blocks. The call goes to its home group.
    pub partition: ShardId,
    /// The latest log time that the leaf may have.
    pub until: Timestamp,
    /// The size of the home group's log that the proof must refer to.
    pub size: u64,
}

impl ReadBlocksRoot {
    /// Creates the message.
    pub fn new(partition: ShardId, until: Timestamp, size: u64) -> Self {
        Self {
            partition,
            until,
            size,
        }
    }
}

/// The arguments of `Procedure::ProveBlock`, which returns a block's inclusion proof, unless the
/// block is not among the first `size` leaves of its tree.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ProveBlock {
    /// The group that has the block.
    pub shard: ShardId,
    /// The block's session.
    pub sid: SessionId,
    /// The block's number within the session.
    pub block: u16,
    /// The size of the tree that the proof must refer to.
    pub size: u64,
}

impl ProveBlock {
    /// Creates the message.
    pub fn new(shard: ShardId, sid: SessionId, block: u16, size: u64) -> Self {
        Self {
            shard,
            sid,
            block,
            size,
        }
    }
}

//! The messages with which an edge stores blocks of sealed records.
//!
//! One [`AppendBlocks`] has an edge's blocks for one group, and becomes one Raft entry. The calls
//! for several groups of one vault can share a message, which opens a stream of
//! `Procedure::AppendRecords`:
//!
//! ```text
//! header   a list of encoded AppendBlocks, at most SHARED_CALLS
//! replies  one SharedReply for each, as soon as its group has answered, in any order
//! ```

#[cfg(feature = "full")]
use bailiwick_envelope::numbers::NumberTag;
#[cfg(feature = "full")]
use bailiwick_envelope::rank::Rank;
use bailiwick_types::ShardId;
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::Refusal;
use crate::session::RecordsStored;

/// The maximum number of calls that share one message. It equals the number of calls that may run
/// on one connection.
pub const SHARED_CALLS: usize = 256;
/// The maximum total size of the calls that share a message. Larger ones gain nothing from sharing.
pub const SHARED_BYTES: usize = 1 << 20;

/// The arguments of `Procedure::AppendBlocks`. The reply has one [`BlockResult`] for each block, in
/// order. `B` is the type of the byte strings, so that a vault can read them in place.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AppendBlocks<B = Bytes> {
    /// The shard.
    pub shard: ShardId,
    /// Up to [`ENTRY_BLOCKS`](bailiwick_types::limits::ENTRY_BLOCKS) blocks. They should belong to
    /// different sessions, because a shard recognises only a session's last block when a call is
    /// repeated.
    pub blocks: Vec<TaggedBlock<B>>,
}

impl AppendBlocks {
    /// Creates the arguments.
    pub fn new(shard: ShardId, blocks: Vec<TaggedBlock>) -> Self {
        Self { shard, blocks }
    }
}

/// A sealed block with the tags of its records, which are in the records' order.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TaggedBlock<B = Bytes> {
    /// The encoded block, with its manifest and signature.
    pub wire: B,
    /// The keyed tag of each record's content, four bytes each, or zeros if the edge has none. If
    /// a record's id is already stored, the tag shows whether it is the same record.
    pub contents: B,
    /// The four bytes of each record's [`NumberTag`], or none at all.
    pub numbers: B,
    /// The [`Rank::BYTES`] bytes of each record's rank, or none at all.
    pub ranks: B,
}

#[cfg(feature = "full")]
impl TaggedBlock {
    /// Creates a tagged block. `numbers` and `ranks` have one item for each record, or are empty.
    pub fn new(wire: Bytes, contents: Bytes, numbers: &[NumberTag], ranks: &[Rank]) -> Self {
        let numbers: Vec<[u8; 4]> = numbers.iter().map(|tag| tag.0).collect();
        let mut rank_bytes = vec![0; ranks.len() * Rank::BYTES];
        let (places, _) = rank_bytes.as_chunks_mut::<{ Rank::BYTES }>();
        for (place, rank) in places.iter_mut().zip(ranks) {
            // `Rank::NONE` has no bytes, and is sent as zeros.
            let bytes = rank.as_bytes();
            place[..bytes.len()].copy_from_slice(bytes);
        }
        Self {
            wire,
            contents,
            numbers: numbers.into_flattened().into(),
            ranks: rank_bytes.into(),
        }
    }
}

/// The result for one block. A refused block has no effect on the other blocks of its call.
pub type BlockResult = Result<RecordsStored, Refusal>;

/// The answer to one of the calls that share a message: the call's index in the message, and its
/// encoded reply or encoded [`Refusal`].
pub type SharedReply = (u16, Result<Bytes, Bytes>);

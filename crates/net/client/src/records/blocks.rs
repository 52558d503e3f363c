//! Sends an edge's sealed blocks to their group, in as few calls as possible.

use bailiwick_api::blocks::{AppendBlocks, TaggedBlock};
use bailiwick_api::session::RecordsStored;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::Rank;
use bailiwick_types::limits::{ENTRY_BLOCKS, MESSAGE_BYTES};
use bailiwick_types::{Name, ShardId};
use bytes::Bytes;
use futures::future::join_all;

use crate::cluster::{CallFailure, Cluster, SendError};

/// The maximum total size of the blocks in one call. It leaves room for the Raft entry's framing.
const LIST_BYTES: usize = MESSAGE_BYTES / 4 * 3;

/// The name of the vault that has acknowledged a block and its reply, or the failure.
type AppendResult = Result<(Name, RecordsStored), SendError>;

/// A block as it is sent. A retry sends the same bytes.
#[derive(Clone)]
pub(crate) struct BlockBytes {
    /// The encoded block.
    pub(crate) wire: Bytes,
    /// The content tags of the block's records.
    pub(crate) contents: Bytes,
    /// The tags by which vaults tell whether an account's phone number has changed. Empty if the
    /// block has no phone numbers.
    pub(crate) numbers: Vec<NumberTag>,
    /// The ranks by which vaults order an account's events within a minute. Empty if the records
    /// have none.
    pub(crate) ranks: Vec<Rank>,
}

impl BlockBytes {
    fn tagged(&self) -> TaggedBlock {
        let wire = self.wire.clone();
        let contents = self.contents.clone();
        TaggedBlock::new(wire, contents, &self.numbers, &self.ranks)
    }

    fn length(&self) -> usize {
        let tags = size_of_val(&self.numbers[..]) + size_of_val(&self.ranks[..]);
        self.wire.len() + self.contents.len() + tags
    }
}

/// Sends blocks of different sessions to their shard's leader, and returns one result for each.
/// They become one Raft entry, unless they are too large for that.
pub(crate) async fn append_blocks(
    cluster: &Cluster,
    shard: ShardId,
    blocks: &[BlockBytes],
) -> Vec<AppendResult> {
    let calls = lists(blocks).map(|list| append_list(cluster, shard, list));
    join_all(calls).await.into_iter().flatten().collect()
}

/// Works like [`append_blocks`], for one block.
pub(crate) async fn append_block(
    cluster: &Cluster,
    shard: ShardId,
    block: &BlockBytes,
) -> AppendResult {
    let mut results = append_blocks(cluster, shard, std::slice::from_ref(block)).await;
    results.pop().expect("each block has a result")
}

/// Divides blocks into as few lists as fit into a call each.
fn lists(mut blocks: &[BlockBytes]) -> impl Iterator<Item = &[BlockBytes]> {
    std::iter::from_fn(move || {
        let mut bytes = 0;
        let fitting = blocks.iter().take(ENTRY_BLOCKS).take_while(|block| {
            bytes += block.length();
            bytes <= LIST_BYTES
        });
        let (list, rest) = blocks.split_at_checked(fitting.count().max(1))?;
        blocks = rest;
        Some(list)
    })
}

async fn append_list(cluster: &Cluster, shard: ShardId, list: &[BlockBytes]) -> Vec<AppendResult> {
    let message = AppendBlocks::new(shard, list.iter().map(BlockBytes::tagged).collect());
    match cluster.append_blocks(&message).await {
        Ok((vault, results)) => results
            .into_iter()
            .map(|result| match result {
                Ok(stored) => Ok((vault.clone(), stored)),
                Err(refusal) => Err(SendError::Failed(CallFailure::Refused(refusal))),
            })
            .collect(),
        Err(error) => vec![Err(error); list.len()],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_fits_into_one_entry() {
        let lengths = |sizes: &[usize]| -> Vec<usize> {
            let block = |size: &usize| BlockBytes {
                wire: vec![0; *size].into(),
                contents: Bytes::new(),
                numbers: Vec::new(),
                ranks: Vec::new(),
            };
            let blocks: Vec<BlockBytes> = sizes.iter().map(block).collect();
            lists(&blocks).map(<[BlockBytes]>::len).collect()
        };
        assert!(lengths(&[]).is_empty());
        assert_eq!(lengths(&[100; ENTRY_BLOCKS + 1]), [ENTRY_BLOCKS, 1]);
        let half = LIST_BYTES / 2;
        assert_eq!(lengths(&[half, half, 1, LIST_BYTES + 1, 1]), [2, 1, 1, 1]);
    }
}

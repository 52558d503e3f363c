//! An edge's calls, with their fallbacks. Vaults of earlier releases take one block in a call, by
//! one of five operations, of which each later one accepts more.

use std::time::Duration;

use bailiwick_api::blocks::{AppendBlocks, TaggedBlock};
use bailiwick_api::numbers::{AppendNumbers, AppendRanked};
use bailiwick_api::session::{AppendBlock, AppendRecords, ReadRetention, RecordsStored};
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::rank::Rank;
use bailiwick_types::limits::{ENTRY_BLOCKS, MESSAGE_BYTES};
use bailiwick_types::{Name, RejectionCode, ShardId};
use bytes::Bytes;
use futures::future::join_all;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::calls::{self, Call};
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
    /// Whether any record has a search token, the keyed hash by which a search finds it. Older
    /// append operations do not accept such records.
    pub(crate) has_tokens: bool,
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
/// They become one Raft entry, unless they are too large for that or a vault is too old.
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
        Err(SendError::TooOld(_)) => {
            join_all(list.iter().map(|block| append_alone(cluster, shard, block))).await
        }
        Err(error) => vec![Err(error); list.len()],
    }
}

/// Sends a block to vaults of an earlier release, with its tags and ranks if they support them.
async fn append_alone(cluster: &Cluster, shard: ShardId, block: &BlockBytes) -> AppendResult {
    let tagged = || AppendNumbers {
        shard,
        block: block.wire.clone(),
        contents: block.contents.clone(),
        numbers: block.numbers.clone(),
    };
    if !block.ranks.is_empty() {
        let message = AppendRanked::new(tagged(), block.ranks.clone());
        match send(cluster, shard, calls::APPEND_RANKED, &message).await {
            Err(SendError::TooOld(_)) => {}
            result => return result,
        }
    }

    if !block.numbers.is_empty() {
        match send(cluster, shard, calls::APPEND_NUMBERS, &tagged()).await {
            Err(SendError::TooOld(_)) => {}
            result => return result,
        }
    }

    let message = AppendRecords {
        shard,
        block: block.wire.clone(),
        contents: block.contents.clone(),
    };
    if block.has_tokens {
        return send(cluster, shard, calls::APPEND_SEARCHABLE, &message).await;
    }

    match send(cluster, shard, calls::APPEND_RECORDS, &message).await {
        Err(SendError::TooOld(_)) => {}
        result => return result,
    }

    let message = AppendBlock {
        shard,
        block: message.block,
    };
    let (vault, stored) = send(cluster, shard, calls::APPEND_BLOCK, &message).await?;
    let stored = RecordsStored {
        duplicates: stored.duplicates,
        conflicts: Vec::new(),
    };
    Ok((vault, stored))
}

async fn send<Request: Serialize, Reply: DeserializeOwned>(
    cluster: &Cluster,
    shard: ShardId,
    call: Call<Request, Reply>,
    message: &Request,
) -> Result<(Name, Reply), SendError> {
    cluster
        .ask_with_name(shard, call, message, Duration::ZERO)
        .await
        .map_err(|failure| SendError::new(call, failure))
}

/// Returns whether a block was refused because some vault is too old for its content.
pub(crate) fn is_unsupported(error: &SendError) -> bool {
    matches!(error, SendError::TooOld(_))
        || error.rejection_code() == Some(&RejectionCode::UpgradeFirst)
}

/// Reads how long a jurisdiction keeps records. If a vault is too old to say, returns `last_known`.
pub(crate) async fn read_retention(
    cluster: &Cluster,
    shard: ShardId,
    last_known: Option<RetentionTerms>,
) -> Result<Option<RetentionTerms>, CallFailure> {
    match cluster
        .send(shard, calls::READ_RETENTION, &ReadRetention { shard })
        .await
    {
        Err(SendError::TooOld(_)) => Ok(last_known),
        terms => Ok(terms?),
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
                has_tokens: false,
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

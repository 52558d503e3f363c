//! Fallbacks for an edge's calls. Five operations store a block, and each later one accepts more.

use std::time::Duration;

use bailiwick_api::numbers::{AppendNumbers, AppendRanked, NumberTag, Rank};
use bailiwick_api::session::{AppendBlock, AppendRecords, ReadRetention, RecordsStored};
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_types::{Name, RejectionCode, ShardId};
use bytes::Bytes;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::calls::{self, Call};
use crate::cluster::{CallFailure, Cluster, SendError};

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
    /// The ranks by which vaults order an account's events within a minute. Empty if the records have
    /// none.
    pub(crate) ranks: Vec<Rank>,
    /// Whether any record has a search token, the keyed hash by which a search finds it. Older
    /// append operations do not accept such records.
    pub(crate) has_tokens: bool,
}

/// Sends a block to its shard's leader, and also returns that vault's name. The tags and ranks are
/// included if the vaults support them.
pub(crate) async fn append_block(
    cluster: &Cluster,
    shard: ShardId,
    block: &BlockBytes,
) -> Result<(Name, RecordsStored), SendError> {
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

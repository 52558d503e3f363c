//! Stores the blocks of sealed records that edges send. The reply lists the records that were
//! duplicates. The operations for a single block serve edges of earlier releases, and all edges
//! until every vault has been upgraded.

use bailiwick_api::Refusal;
use bailiwick_api::blocks::{AppendBlocks, BlockResult};
use bailiwick_api::session::{
    AppendBlock, AppendRecords, AppendSearchable, BlockStored, ReadRetention, ReadSearchSupport,
    RecordsStored, SearchSupport,
};
use bailiwick_client::calls;
use bailiwick_envelope::block::SealedBlock;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_shard::{CommandBody, Feature, ListedBlock, Outcome, query};
use bailiwick_types::ShardId;
use bailiwick_types::limits::ENTRY_BLOCKS;

use crate::Vault;
use crate::proposals::{CallContext, shard_rejection, unexpected_outcome};
use crate::queries::read_inline;

impl Vault {
    /// Stores a list of blocks as one Raft entry. `message` points into the call's payload.
    pub(crate) async fn append_blocks(
        &self,
        call: &CallContext<'_>,
        message: AppendBlocks<&[u8]>,
    ) -> Result<Vec<BlockResult>, Refusal> {
        self.versions
            .serve(Feature::BlockLists.version(), calls::APPEND_BLOCKS)?;
        if !(1..=ENTRY_BLOCKS).contains(&message.blocks.len()) {
            let reason = format!("a call must have 1 to {ENTRY_BLOCKS} blocks");
            return Err(Refusal::Malformed(reason));
        }

        let listed = message.blocks.iter().map(|block| ListedBlock {
            wire: call.payload.slice_ref(block.wire),
            contents: call.payload.slice_ref(block.contents),
            numbers: call.payload.slice_ref(block.numbers),
            ranks: call.payload.slice_ref(block.ranks),
        });
        let body = CommandBody::AppendBlocks(listed.collect());

        match self.propose(call, message.shard, body).await? {
            Outcome::BlocksStored(results) => Ok(results
                .into_iter()
                .zip(&message.blocks)
                .map(|(result, block)| match result {
                    Ok(stored) => Ok(self.count_stored(block.wire, stored)),
                    Err(rejection) => Err(shard_rejection(&rejection)),
                })
                .collect()),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    pub(crate) async fn append_block(
        &self,
        call: &CallContext<'_>,
        message: AppendBlock,
    ) -> Result<BlockStored, Refusal> {
        let body = CommandBody::AppendBlock {
            block: message.block.clone(),
        };
        let stored = self
            .append(call, message.shard, &message.block, body)
            .await?;
        // An edge that uses this older operation does not know about conflicts, so report them as
        // duplicates.
        let mut duplicates = [stored.duplicates, stored.conflicts].concat();
        duplicates.sort_unstable();
        duplicates.dedup();
        Ok(BlockStored { duplicates })
    }

    pub(crate) async fn append_records(
        &self,
        call: &CallContext<'_>,
        message: AppendRecords,
    ) -> Result<RecordsStored, Refusal> {
        let shard = message.shard;
        let block = message.block;
        let body = if self
            .versions
            .all_vaults_support(Feature::ContentTags.version())
        {
            CommandBody::AppendRecords {
                block: block.clone(),
                contents: message.contents,
            }
        } else {
            CommandBody::AppendBlock {
                block: block.clone(),
            }
        };

        self.append(call, shard, &block, body).await
    }

    /// Stores a block whose records have search tokens, the values by which a search finds a phone
    /// number or IP address. Refuses while some vault is too old to read the tokens. Edges check
    /// that before they seal any ([`Self::read_search_support`]), and support never goes away once
    /// all vaults have it.
    pub(crate) async fn append_searchable(
        &self,
        call: &CallContext<'_>,
        message: AppendSearchable,
    ) -> Result<RecordsStored, Refusal> {
        let shard = message.shard;
        let block = message.block;
        self.versions
            .serve(Feature::Searches.version(), calls::APPEND_SEARCHABLE)?;
        let body = CommandBody::AppendSearchable {
            block: block.clone(),
            contents: message.contents,
        };
        self.append(call, shard, &block, body).await
    }

    /// Tells an edge whether to give records search tokens, the values by which a search finds a
    /// phone number or IP address. That needs all vaults to be able to search this jurisdiction.
    pub(crate) async fn read_search_support(
        &self,
        message: ReadSearchSupport,
    ) -> Result<SearchSupport, Refusal> {
        let needed = match self.partitions(message.shard).await? {
            1 => Feature::Searches.version(),
            _ => Feature::PartitionedSearches.version(),
        };
        let is_supported = self.versions.all_vaults_support(needed);
        Ok(SearchSupport { is_supported })
    }

    /// Tells an edge whether its searchable records may have details.
    pub(crate) async fn read_detail_support(
        &self,
        message: ReadSearchSupport,
    ) -> Result<SearchSupport, Refusal> {
        let is_supported = self.turn_on(message.shard, Feature::RecordDetails).await?;
        Ok(SearchSupport { is_supported })
    }

    /// Has a group adopt a feature's version if all vaults support it, and returns whether they do.
    /// A new group would otherwise adopt it only after its first events.
    pub(crate) async fn turn_on(&self, shard: ShardId, feature: Feature) -> Result<bool, Refusal> {
        let store = self.leader_view(shard).await?;
        let adopted = read_inline(|| query::adopted_version(&store))?;
        drop(store);
        let needed = feature.version();
        let is_supported = adopted >= needed || self.versions.all_vaults_support(needed);
        if is_supported && adopted < needed {
            self.propose_own(shard, CommandBody::Adopt(needed)).await?;
        }
        Ok(is_supported)
    }

    /// Returns the jurisdiction's retention terms, so that an edge can refuse records that are
    /// already due.
    pub(crate) async fn read_retention(
        &self,
        message: ReadRetention,
    ) -> Result<Option<RetentionTerms>, Refusal> {
        let store = self.leader_view(message.shard).await?;
        let policy = read_inline(|| query::policy(&store))?;
        Ok(policy.and_then(|policy| policy.terms.retention))
    }

    /// Returns the shard's log time, so that an edge whose clock is behind it can open a session.
    pub(crate) async fn read_log_time(
        &self,
        shard: ShardId,
    ) -> Result<bailiwick_types::Timestamp, Refusal> {
        // Only the leader is sure to have applied the latest command.
        self.leader_view(shard).await?;
        Ok(self.host.log_time(self.group(shard)?))
    }

    pub(super) async fn append(
        &self,
        call: &CallContext<'_>,
        shard: ShardId,
        block: &[u8],
        body: CommandBody,
    ) -> Result<RecordsStored, Refusal> {
        match self.propose(call, shard, body).await? {
            Outcome::BlockStored(stored) => Ok(self.count_stored(block, stored)),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    /// Adds a block's new records to the metrics, and returns the reply for it.
    fn count_stored(&self, block: &[u8], stored: bailiwick_shard::BlockStored) -> RecordsStored {
        let count = SealedBlock::count_of(block);
        let new = usize::from(count).saturating_sub(stored.duplicates.len());
        self.metrics.stored(new as u64);
        let (duplicates, conflicts) = stored.split();
        RecordsStored {
            duplicates,
            conflicts,
        }
    }
}

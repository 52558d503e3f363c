//! Stores the blocks of sealed records that edges send. The reply lists the records that were
//! duplicates.

use bailiwick_api::Refusal;
use bailiwick_api::blocks::{AppendBlocks, BlockResult};
use bailiwick_api::session::{ReadRetention, ReadSearchSupport, RecordsStored, SearchSupport};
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

    /// Makes a group accept records with details, and tells the edge that it does.
    pub(crate) async fn read_detail_support(
        &self,
        message: ReadSearchSupport,
    ) -> Result<SearchSupport, Refusal> {
        self.turn_on(message.shard, Feature::RecordDetails).await?;
        Ok(SearchSupport { is_supported: true })
    }

    /// Has a group adopt a feature's version, unless it has done so. A new group would otherwise
    /// adopt it only after its first events.
    pub(crate) async fn turn_on(&self, shard: ShardId, feature: Feature) -> Result<(), Refusal> {
        let store = self.leader_view(shard).await?;
        let adopted = read_inline(|| query::adopted_version(&store))?;
        drop(store);
        if !feature.is_in(adopted) {
            self.propose_own(shard, CommandBody::Adopt(feature.version()))
                .await?;
        }
        Ok(())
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

//! Serves the data with which approvers check a request's selection: its records with their proofs,
//! the entries for its subjects in the log's indexes, and the proofs of when a block was stored.

use bailiwick_api::Refusal;
use bailiwick_api::coverage::{ProveBlock, ReadBlocksRoot};
use bailiwick_api::evidence::{IndexPage, PAGE_RECORDS, ReadEvidence, ReadPeriodIndex};
use bailiwick_daemon::packed_evidence::PackedEvidence;
use bailiwick_envelope::coverage::BlockProof;
use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_shard::query;
use bailiwick_types::{Identity, RejectionCode, ShardId};

use crate::Vault;
use crate::queries::{read_blocking, read_inline, read_records};

impl Vault {
    pub(crate) async fn read_evidence(
        &self,
        peer: &Identity,
        read: ReadEvidence,
    ) -> Result<PackedEvidence, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        let limit = read.limit.min(PAGE_RECORDS);
        let missing = Refusal::NotFound(format!("request {}", read.request));
        let store = self.leader_view(read.shard).await?;
        let Some(count) = read_inline(|| query::selected(&store, read.request))? else {
            return Err(missing);
        };
        read_records(count.min(limit), move || {
            let page = query::evidence(&store, read.request, read.from, limit)?;
            Ok(page.map(PackedEvidence::from))
        })
        .await?
        .ok_or(missing)
    }

    pub(crate) async fn read_blocks_root(
        &self,
        peer: &Identity,
        read: ReadBlocksRoot,
    ) -> Result<Option<ProvenLeaf>, Refusal> {
        let home = ShardId::home(read.partition.jurisdiction);
        self.check_enrolled(peer, home).await?;
        let store = self.leader_view(home).await?;
        let partition = read.partition.partition;
        read_blocking(move || query::blocks_root(&store, partition, read.until, read.size)).await
    }

    pub(crate) async fn prove_block(
        &self,
        peer: &Identity,
        read: ProveBlock,
    ) -> Result<Option<BlockProof>, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        let store = self.leader_view(read.shard).await?;
        read_inline(|| query::prove_block(&store, &read.sid, read.block, read.size))
    }

    /// Returns the entries for a request's subjects from the log's indexes of key periods.
    pub(crate) async fn read_period_index(
        &self,
        peer: &Identity,
        read: ReadPeriodIndex,
    ) -> Result<IndexPage, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        let request = read.request;
        let store = self.leader_view(read.shard).await?;
        let shown = move || {
            let subjects: Vec<_> = read
                .subjects
                .iter()
                .take(PAGE_RECORDS as usize)
                .copied()
                .collect();
            query::indexed(&store, request, &subjects, read.size)
        };

        let shown = read_blocking(shown).await?;
        let missing = || Refusal::Rejected {
            code: RejectionCode::IndexNotShown,
            message: format!(
                "cannot show what the log's index has about the subjects of request {request}"
            ),
        };
        Ok(IndexPage {
            shown: shown.ok_or_else(missing)?,
        })
    }
}

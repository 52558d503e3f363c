//! Handles the calls about retractions of wrong records, and copies those to the other partitions.

use std::collections::BTreeSet;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::index::IndexedRecord;
use bailiwick_envelope::retraction::{Retraction, RetractionState};
use bailiwick_shard::{CommandBody, Feature, RetractionStep, query};
use bailiwick_types::{Digest, Identity, ShardId, SubjectPseudonym, Timestamp};

use crate::Vault;
use crate::calls::COPY_RETRACTION;
use crate::proposals::CallContext;

impl Vault {
    /// Enters a retraction with its accounts' pseudonyms. Only the count uses them, and they are
    /// not stored. The clerk learns the count only from a logged entry.
    pub(crate) async fn enter_named_retraction(
        &self,
        call: &CallContext<'_>,
        (shard, retraction, subjects): (ShardId, Retraction, BTreeSet<SubjectPseudonym>),
    ) -> Result<RetractionState, Refusal> {
        self.check_enrolled(call.peer, shard).await?;
        self.open_report_period(shard).await;

        let id = retraction.id();
        let size = self
            .measure_everywhere(shard, &retraction, subjects)
            .await?;
        let body = CommandBody::EnterRetraction(Box::new(retraction), size);

        self.propose(call, shard, body).await?;
        self.read_retraction(shard, id).await
    }

    /// Records a reviewer's decision, and returns once every partition follows it.
    pub(crate) async fn decide_retraction(
        &self,
        call: &CallContext<'_>,
        (shard, decision): (ShardId, SignedHoldDecision),
    ) -> Result<RetractionState, Refusal> {
        self.check_enrolled(call.peer, shard).await?;

        let id = Digest(decision.statement.hold.0);

        // While a vault runs 1.7.0, the group would reject a dated undoing too, but could not say
        // which vault to upgrade.
        if decision.statement.until != Timestamp(0) {
            self.versions.check(Feature::DatedUndoings.version())?;
        }

        let step = RetractionStep::Decide(Box::new(decision));
        self.propose(call, shard, CommandBody::Retraction(step))
            .await?;

        let state = self.read_retraction(shard, id).await?;
        for partition in 1..self.partitions(shard).await? {
            let to = ShardId { partition, ..shard };
            if let Err(refusal) = self.send_retraction(to, &state).await {
                tracing::warn!(shard = %to, retraction = %id, %refusal, "a partition does not follow a retraction yet");
                return Err(Refusal::Unknown);
            }
        }

        Ok(state)
    }

    pub(super) async fn read_retraction(
        &self,
        shard: ShardId,
        id: Digest,
    ) -> Result<RetractionState, Refusal> {
        self.query(shard, move |store| query::retraction(store, id))
            .await?
            .ok_or_else(|| Refusal::NotFound(format!("retraction {id}")))
    }

    pub(crate) async fn read_retractions(
        &self,
        peer: &Identity,
        (shard, after): (ShardId, Option<Digest>),
    ) -> Result<Vec<RetractionState>, Refusal> {
        self.check_enrolled(peer, shard).await?;
        self.query(shard, move |store| query::retractions(store, after))
            .await
    }

    /// Shows an approver when these indexed records were stored.
    pub(crate) async fn read_record_blocks(
        &self,
        peer: &Identity,
        (shard, records): (ShardId, Vec<IndexedRecord>),
    ) -> Result<Evidence, Refusal> {
        self.check_enrolled(peer, shard).await?;
        self.query(shard, move |store| {
            query::record_blocks(store, shard, &records)
        })
        .await
    }

    /// Brings a partition's retractions up to date.
    pub(crate) async fn mirror_retractions(&self, shard: ShardId) -> Result<(), Refusal> {
        let home = ShardId::home(shard.jurisdiction);
        let mut after = None;
        loop {
            let page = self
                .query(home, move |store| query::retractions(store, after))
                .await?;
            for state in &page {
                match self.send_retraction(shard, state).await {
                    // Its reviewers may have left before this partition was added.
                    Err(refusal @ Refusal::Rejected { .. }) => {
                        tracing::warn!(%shard, retraction = %state.retraction.id(), %refusal, "a partition does not accept a retraction");
                    }
                    sent => sent?,
                }
            }

            let Some(last) = page.last() else {
                return Ok(());
            };
            after = Some(last.retraction.id());
        }
    }

    async fn send_retraction(
        &self,
        shard: ShardId,
        state: &RetractionState,
    ) -> Result<(), Refusal> {
        if state.effective_at.is_some() {
            let Accepted = self
                .call_group(shard, COPY_RETRACTION, &(shard, state.clone()))
                .await?;
        }
        Ok(())
    }

    pub(crate) async fn copy_retraction(
        &self,
        peer: &Identity,
        (shard, state): (ShardId, RetractionState),
    ) -> Result<Accepted, Refusal> {
        self.check_region(peer, shard.jurisdiction)?;
        self.check_home(peer, shard.jurisdiction)?;
        let id = state.retraction.id();
        let known = self
            .query(shard, move |store| query::retraction(store, id))
            .await?;
        if known.is_none_or(|known| known.phase != state.phase) {
            let step = RetractionStep::Copy(Box::new(state));
            self.propose_own(shard, CommandBody::Retraction(step))
                .await?;
        }
        Ok(Accepted)
    }
}

//! Handles the calls about retractions of wrong records, and copies those to the other partitions.

use std::collections::BTreeSet;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_client::calls;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::index::IndexedRecord;
use bailiwick_envelope::retraction::{
    Retraction, RetractionAction, RetractionPhase, RetractionState,
};
use bailiwick_shard::{CommandBody, Feature, RetractionStep, query};
use bailiwick_types::{Digest, Identity, ShardId, SubjectPseudonym};

use crate::Vault;
use crate::calls::COPY_RETRACTION;
use crate::proposals::CallContext;

impl Vault {
    pub(crate) async fn enter_retraction(
        &self,
        call: &CallContext<'_>,
        (shard, retraction): (ShardId, Retraction),
    ) -> Result<RetractionState, Refusal> {
        self.versions
            .serve(Feature::Retractions.version(), calls::ENTER_RETRACTION)?;
        self.count_and_enter(call, shard, retraction, BTreeSet::new())
            .await
    }

    /// Enters a retraction with its accounts' pseudonyms. Only the count uses them, and they are
    /// not stored.
    pub(crate) async fn enter_named_retraction(
        &self,
        call: &CallContext<'_>,
        (shard, retraction, subjects): (ShardId, Retraction, BTreeSet<SubjectPseudonym>),
    ) -> Result<RetractionState, Refusal> {
        let needed = Feature::RetractionSizes.version();
        self.versions.serve(needed, calls::ENTER_NAMED_RETRACTION)?;
        self.count_and_enter(call, shard, retraction, subjects)
            .await
    }

    /// Counts a retraction's records and enters it. The clerk learns the count only from a logged
    /// entry.
    async fn count_and_enter(
        &self,
        call: &CallContext<'_>,
        shard: ShardId,
        retraction: Retraction,
        subjects: BTreeSet<SubjectPseudonym>,
    ) -> Result<RetractionState, Refusal> {
        self.check_enrolled(call.peer, shard).await?;
        self.open_report_period(shard).await;

        let id = retraction.id();
        let needed = Feature::RetractionSizes.version();
        let body = if self.versions.all_vaults_support(needed) {
            let size = self
                .measure_everywhere(shard, &retraction, subjects)
                .await?;
            CommandBody::EnterRetraction(Box::new(retraction), size)
        } else {
            let count = self.count_everywhere(shard, &retraction).await?;
            CommandBody::Retraction(RetractionStep::Enter(Box::new(retraction), count))
        };

        self.propose(call, shard, body).await?;
        self.read_retraction(shard, id).await
    }

    /// Records a reviewer's decision, and returns once every partition follows it.
    pub(crate) async fn decide_retraction(
        &self,
        call: &CallContext<'_>,
        (shard, decision): (ShardId, SignedHoldDecision),
    ) -> Result<RetractionState, Refusal> {
        self.versions
            .serve(Feature::Retractions.version(), calls::DECIDE_RETRACTION)?;
        self.check_enrolled(call.peer, shard).await?;

        let id = Digest(decision.statement.hold.0);

        // The group would reject a late undoing too, but could not say which vault to upgrade.
        let known = self
            .query(shard, move |store| query::retraction(store, id))
            .await?;
        if let Some(state) = known
            && state.phase == RetractionPhase::Final
            && state.retraction.action_of(&decision) == Some(RetractionAction::Undo)
        {
            self.versions.check(Feature::LateUndoing.version())?;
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

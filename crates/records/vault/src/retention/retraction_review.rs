//! Asks every partition how much a retraction covers, and whether holds or requests protect that.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_daemon::clock;
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::retraction::{RecordFilter, Retraction, RetractionPhase};
use bailiwick_envelope::retraction_review::{Protection, RetractionReview, RetractionSize};
use bailiwick_shard::query::{self, COUNTING_EFFORT, ProtectedLines};
use bailiwick_types::{Digest, Identity, ShardId, SubjectPseudonym};
use futures::future::try_join_all;
use tokio::time::timeout;

use crate::Vault;
use crate::calls::{FIND_PROTECTION, MEASURE_RETRACTION};

/// How long the partitions have to compare the holds. It is shorter than a caller's attempt, so
/// that reviewers get the size even if a partition is down.
const PROTECTION_TIMEOUT: Duration = Duration::from_secs(3);

impl Vault {
    /// Returns a retraction's size. A reviewer of its jurisdiction also learns what protects its
    /// records. She asks through her approver, or signs the retraction's enquiry.
    pub(crate) async fn review_retraction(
        &self,
        peer: &Identity,
        (shard, id, enquiry): (ShardId, Digest, Option<SignedHoldDecision>),
    ) -> Result<RetractionReview, Refusal> {
        self.check_enrolled(peer, shard).await?;
        if shard.partition > 0 {
            let reason = "only the home group answers this call".to_owned();
            return Err(Refusal::Malformed(reason));
        }

        let state = self.read_retraction(shard, id).await?;
        let mut review = RetractionReview::default();
        review.size = self
            .query(shard, move |store| query::retraction_size(store, id))
            .await?;

        // An approver is enrolled only in the jurisdictions in which it has a seat.
        let is_approver = peer.role.committee().is_some();
        if !is_approver && !self.is_reviewer(shard, &state.retraction, enquiry).await? {
            return Ok(review);
        }

        // An earlier release has stored no size. A new count can show that a hold keeps records
        // from being deleted, so it too is only for reviewers.
        if review.size.is_none() {
            let mut size = self
                .measure_everywhere(shard, &state.retraction, BTreeSet::new())
                .await?;
            let may_be_deleted = state.phase == RetractionPhase::Final || state.was_undone_late();
            if may_be_deleted {
                size.records = RetractionSize::from(state.count).records;
            }
            review.size = Some(size);
        }

        let asked = self.protection_everywhere(shard, &state.retraction);
        review.protection = Some(match timeout(PROTECTION_TIMEOUT, asked).await {
            Ok(Ok(protection)) => protection,
            _ => Protection::UNCHECKED,
        });
        Ok(review)
    }

    async fn is_reviewer(
        &self,
        home: ShardId,
        retraction: &Retraction,
        enquiry: Option<SignedHoldDecision>,
    ) -> Result<bool, Refusal> {
        let Some(enquiry) = enquiry else {
            return Ok(false);
        };
        let retraction = retraction.clone();
        self.query(home, move |store| {
            query::is_reviewers_enquiry(store, &retraction, &enquiry, clock::now())
        })
        .await
    }

    /// Returns the groups of a jurisdiction other than its home group.
    async fn further_partitions(&self, home: ShardId) -> Result<Vec<ShardId>, Refusal> {
        let partitions = 1..self.partitions(home).await?;
        Ok(partitions
            .map(|partition| ShardId { partition, ..home })
            .collect())
    }

    /// Adds up a retraction's size in all partitions. `subjects` are its accounts' pseudonyms, if
    /// those are known.
    pub(super) async fn measure_everywhere(
        &self,
        home: ShardId,
        retraction: &Retraction,
        subjects: BTreeSet<SubjectPseudonym>,
    ) -> Result<RetractionSize, Refusal> {
        let others = self.further_partitions(home).await?.into_iter().map(|to| {
            let message = (to, retraction.clone(), subjects.clone());
            async move { self.call_group(to, MEASURE_RETRACTION, &message).await }
        });
        let own = self.measure_here(home, retraction.clone(), subjects.clone());

        let (own, others) = tokio::try_join!(own, try_join_all(others))?;
        Ok(others.into_iter().fold(own, RetractionSize::plus))
    }

    async fn measure_here(
        &self,
        shard: ShardId,
        retraction: Retraction,
        subjects: BTreeSet<SubjectPseudonym>,
    ) -> Result<RetractionSize, Refusal> {
        self.query(shard, move |store| {
            query::measure_retraction(store, &retraction, &subjects, COUNTING_EFFORT)
        })
        .await
    }

    pub(crate) async fn measure_retraction(
        &self,
        peer: &Identity,
        (shard, retraction, subjects): (ShardId, Retraction, BTreeSet<SubjectPseudonym>),
    ) -> Result<RetractionSize, Refusal> {
        self.check_region(peer, shard.jurisdiction)?;
        self.check_home(peer, shard.jurisdiction)?;
        self.measure_here(shard, retraction, subjects).await
    }

    async fn protection_everywhere(
        &self,
        home: ShardId,
        retraction: &Retraction,
    ) -> Result<Protection, Refusal> {
        let asked = retraction.clone();
        let lines = self
            .query(home, move |store| {
                ProtectedLines::read(store, &asked, clock::now())
            })
            .await?;

        let filter = &retraction.filter;
        let others = self.further_partitions(home).await?.into_iter().map(|to| {
            let message = (to, filter.clone(), lines.clone());
            async move { self.call_group(to, FIND_PROTECTION, &message).await }
        });
        let own = self.protection_here(home, filter.clone(), lines.clone());

        let (own, others) = tokio::try_join!(own, try_join_all(others))?;
        Ok(others.into_iter().fold(own, Protection::plus))
    }

    async fn protection_here(
        &self,
        shard: ShardId,
        filter: RecordFilter,
        lines: ProtectedLines,
    ) -> Result<Protection, Refusal> {
        self.query(shard, move |store| {
            lines.compare(store, &filter, COUNTING_EFFORT)
        })
        .await
    }

    pub(crate) async fn find_protection(
        &self,
        peer: &Identity,
        (shard, filter, lines): (ShardId, RecordFilter, ProtectedLines),
    ) -> Result<Protection, Refusal> {
        self.check_region(peer, shard.jurisdiction)?;
        self.check_home(peer, shard.jurisdiction)?;
        self.protection_here(shard, filter, lines).await
    }
}

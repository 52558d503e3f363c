//! Compares the list that a request's leader has logged with the log's indexes of key periods
//! (docs/decisions/0019-index-of-a-period.md).

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::evidence::{IndexPage, ReadPeriodIndex};
use bailiwick_disclosure::checks::{
    FoldedCheckpoint, IndexRefusal, IndexVerifier, IndexedSelection, LoggedRequest, VerifiedLabels,
};
use bailiwick_service::clock;
use bailiwick_transport::Operation;
use bailiwick_types::RequestId;
use tokio::time::Instant;

use super::checks::{StepError, refused};
use super::releases::Due;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::JurisdictionFollower;

/// How long a leader may not show yet what an index has: it may have ended just now, or this member may not have folded
/// an erasure.
const SHOWING: Duration = Duration::from_secs(60);

impl JurisdictionFollower {
    /// Has the leader show what the indexes have of the request's subjects: everything must be on the list.
    pub(super) async fn indexed(
        &mut self,
        link: &Link,
        checkpoint: &FoldedCheckpoint,
        (request, labels): (&LoggedRequest, &VerifiedLabels),
        due: &mut Due,
    ) -> Result<IndexedSelection, StepError> {
        let log = (checkpoint, self.log.follower());
        let own = (&self.trust, &self.policies);
        let verifier = IndexVerifier::new(log, request, labels, own, clock::now());
        let (mut verifier, request) = (verifier.map_err(refused)?, request.id());
        loop {
            let subjects = verifier.next_subjects();
            let Some(first) = subjects.first().copied() else {
                return self.or_alarm(request, verifier.finish());
            };
            let read = ReadPeriodIndex {
                shard: self.shard,
                request,
                size: checkpoint.size(),
                subjects,
            };
            let page: Result<IndexPage, LinkError> =
                link.call(Operation::ReadPeriodIndex, &read).await;
            let compared = match page {
                Ok(page) => verifier.page(&page.shown),
                Err(LinkError::Refused(refusal @ Refusal::Rejected { .. })) => {
                    let since = *due.fetched.unindexed_since.get_or_insert_with(Instant::now);
                    if since.elapsed() < SHOWING {
                        tracing::debug!(shard = %self.shard, %request, %refusal, "not shown yet");
                        return Err(StepError::Behind);
                    }
                    Err(IndexRefusal::NotShown(first.kid))
                }
                Err(error) => return Err(error.into()),
            };
            self.or_alarm(request, compared)?;
        }
    }

    /// Whatever is not as an index has it was lost, or is hidden.
    fn or_alarm<T>(
        &self,
        request: RequestId,
        compared: Result<T, IndexRefusal>,
    ) -> Result<T, StepError> {
        if let Err(refusal) = &compared {
            tracing::error!(shard = %self.shard, %request, %refusal, "alarm: the frozen list of records does not match the log's index");
            self.approver.metrics.contradicted.inc();
        }
        compared.map_err(refused)
    }
}

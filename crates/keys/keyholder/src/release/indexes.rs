//! Compares a request's logged selection with the indexes of key periods in the audit log, to
//! detect omitted records (docs/decisions/0019-index-of-a-period.md).

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::evidence::{IndexPage, ReadPeriodIndex};
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_release_checks::checks::{
    FoldedCheckpoint, IndexRefusal, IndexVerifier, IndexedSelection, LoggedRequest, VerifiedLabels,
};
use bailiwick_types::RequestId;
use tokio::time::Instant;

use super::checks::{StepError, refusal_error};
use super::evidence::evidence_page;
use super::releases::{ReleaseToCheck, Releases};
use crate::follow::connections::LinkError;
use crate::follow::leader_connection::LeaderConnection;

/// How long the leader may refuse to show an index before that counts as a failure. The index may
/// have just expired, or this approver may not have folded an erasure yet.
const SHOWING: Duration = Duration::from_mins(1);

impl Releases {
    /// Fetches the index entries for the request's subjects from the leader, and checks that the
    /// selection contains all of them.
    pub(super) async fn check_against_indexes(
        &self,
        connection: &LeaderConnection<'_>,
        checkpoint: &FoldedCheckpoint,
        request: &LoggedRequest,
        labels: &VerifiedLabels,
        due: &mut ReleaseToCheck,
    ) -> Result<IndexedSelection, StepError> {
        let log = (checkpoint, connection.log());
        let own_sources = (&self.member.trust, &self.member.policies);
        let mut verifier = IndexVerifier::new(log, request, labels, own_sources, clock::now())
            .map_err(refusal_error)?;

        let request = request.id();
        loop {
            let subjects = verifier.next_subjects();
            let Some(first) = subjects.first().copied() else {
                break;
            };

            let read = ReadPeriodIndex {
                shard: self.member.shard,
                request,
                size: checkpoint.size(),
                subjects,
            };
            let page: Result<IndexPage, LinkError> =
                connection.link.call(calls::READ_PERIOD_INDEX, &read).await;

            let compared = match page {
                Ok(page) => verifier.verify_page(&page.shown),
                Err(LinkError::Refused(refusal @ Refusal::Rejected { .. })) => {
                    let since = *due.fetched.unindexed_since.get_or_insert_with(Instant::now);
                    if since.elapsed() < SHOWING {
                        tracing::debug!(shard = %self.member.shard, %request, %refusal, "not shown yet");
                        return Err(StepError::Behind);
                    }
                    Err(IndexRefusal::NotShown(first.kid))
                }
                Err(error) => return Err(error.into()),
            };

            self.or_alarm(request, compared)?;
        }

        loop {
            let read = (self.member.shard, verifier.next_retracted());
            if read.1.is_empty() {
                return self.or_alarm(request, verifier.finish());
            }

            let page = connection
                .link
                .call(calls::READ_RECORD_BLOCKS, &read)
                .await?;
            let proven = verifier.verify_retracted(&evidence_page(page), &self.member.trust);
            self.or_alarm(request, proven)?;
        }
    }

    /// Raises an alarm if the comparison failed, because a record that is indexed but not selected
    /// has been lost or is being hidden.
    fn or_alarm<T>(
        &self,
        request: RequestId,
        compared: Result<T, IndexRefusal>,
    ) -> Result<T, StepError> {
        if let Err(refusal) = &compared {
            tracing::error!(shard = %self.member.shard, %request, %refusal, "alarm: the frozen list of records does not match the log's index");
            self.member.approver.metrics.contradicted.inc();
        }
        compared.map_err(refusal_error)
    }
}

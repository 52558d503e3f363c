//! Compares a request's logged selection with those that the other voters have fixed.

use std::collections::BTreeMap;

use bailiwick_api::evidence::{CompareReplica, OwnReplica};
use bailiwick_release_checks::LogFollower;
use bailiwick_release_checks::checks::{
    ConfirmedSelection, ListedRecords, LoggedRequest, VerifiedLabels, VoterAnswer,
};
use bailiwick_types::{Name, RequestId};
use futures::future::join_all;
use tokio_util::task::AbortOnDropHandle;

use super::checks::{StepError, refusal_error};
use super::inputs::{InputProgress, first_page};
use super::releases::{Release, ReleaseToCheck, Releases};
use crate::follow::jurisdiction_follower::FollowerError;
use crate::follow::leader_connection::LeaderConnection;

/// The maximum number of requests whose selections are compared at the same time. The largest
/// selections take 10 MB each.
const COMPARISONS: usize = 16;

/// A background task that compares the voters' selections for a request with the logged one. It
/// finishes when every voter with a different selection has shown it or has timed out.
pub(crate) type PendingComparison = AbortOnDropHandle<Vec<VoterAnswer>>;

impl Releases {
    /// Asks the voters of a partition other than the home group which selection they fixed for a
    /// request.
    async fn ask_fixed_selections(
        &self,
        follower: &LogFollower,
        except: &Name,
        query: CompareReplica,
    ) -> Vec<VoterAnswer> {
        let replies = self
            .member
            .voters
            .ask_replicas(&self.member.approver, &self.member.trust, except, &query)
            .await;
        self.extract_fixed_selections(follower, replies, query.shard.partition)
    }

    /// Extracts the selections from the voters' answers, and compares the voters' logs with the
    /// followed log.
    pub(super) fn extract_fixed_selections(
        &self,
        follower: &LogFollower,
        replies: Vec<(Name, OwnReplica)>,
        partition: u16,
    ) -> Vec<VoterAnswer> {
        self.member.compare_logs(follower, &replies);
        let to_answer = |(voter, replica): (Name, OwnReplica)| {
            Some(VoterAnswer {
                voter,
                partition,
                selection: replica.selection?,
                omitted: None,
            })
        };
        replies.into_iter().filter_map(to_answer).collect()
    }

    /// Confirms the logged selection with the voters other than the leader. Each must have fixed
    /// the same selection, or one that shows no record missing from the logged selection.
    ///
    /// # Errors
    /// [`StepError::Behind`] until each voter with a different selection has shown it or has timed
    /// out.
    pub(super) async fn confirm_selection(
        &mut self,
        connection: &LeaderConnection<'_>,
        home: &[VoterAnswer],
        request: &LoggedRequest,
        labels: &VerifiedLabels,
        due: &mut ReleaseToCheck,
    ) -> Result<ConfirmedSelection, StepError> {
        let answers = match due.fetched.comparison.take() {
            Some(comparison) => comparison.await.map_err(|_| FollowerError::Ended)?,
            None => {
                self.matching_voter_answers(connection.log(), home, request, labels, due)
                    .await?
            }
        };

        let confirmed = ConfirmedSelection::verify(
            labels,
            &answers,
            connection.link.node_name(),
            &self.member.trust,
        );
        if confirmed.is_err() {
            // No event on the log's stream signals that a voter would now answer, so retry on a
            // timer.
            self.is_waiting_for_peers = true;
            due.fetched.inputs = InputProgress::Unasked;
        }

        confirmed.map_err(refusal_error)
    }

    /// Returns the voters' answers if they all match the logged selection. Otherwise starts a
    /// background task that reads the differing selections, so that cosigning continues meanwhile.
    async fn matching_voter_answers(
        &self,
        follower: &LogFollower,
        home: &[VoterAnswer],
        request: &LoggedRequest,
        labels: &VerifiedLabels,
        due: &mut ReleaseToCheck,
    ) -> Result<Vec<VoterAnswer>, StepError> {
        let other_partitions =
            labels
                .parts()
                .iter()
                .filter(|part| part.0 > 0)
                .map(|(partition, _)| {
                    let query = CompareReplica {
                        shard: self.member.partition_shard(*partition),
                        request: Some(request.id()),
                        size: 0,
                    };
                    self.ask_fixed_selections(follower, &self.member.approver.config.name, query)
                });

        let other_partitions = join_all(other_partitions).await.into_iter().flatten();
        let answers: Vec<VoterAnswer> = home.iter().cloned().chain(other_partitions).collect();
        let Some(other) = answers
            .iter()
            .find(|answer| differs_from_logged(answer, labels))
        else {
            return Ok(answers);
        };

        if due.note_dispute() {
            let voter = &other.voter;
            let partition = other.partition;
            tracing::error!(shard = %self.member.shard, request = %request.id(), partition, %voter, "alarm: voters have frozen different lists of records");
            self.member.approver.metrics.contradicted.inc();
        }

        if has_room(&self.states) {
            due.fetched.comparison = Some(self.compare_lists(follower, answers, request, labels));
        }

        Err(StepError::Behind)
    }

    /// Spawns a task that concurrently reads the selection of every voter that differs from the
    /// logged one.
    fn compare_lists(
        &self,
        follower: &LogFollower,
        answers: Vec<VoterAnswer>,
        request: &LoggedRequest,
        labels: &VerifiedLabels,
    ) -> PendingComparison {
        let policies = &self.member.policies;
        let with_logged_list = |answer: VoterAnswer| {
            let part = (labels, answer.partition);
            let listed = if differs_from_logged(&answer, labels) {
                ListedRecords::new(part, request, follower, &self.member.trust, policies)
            } else {
                None
            };

            let first = first_page(self.member.partition_shard(answer.partition), request.id());
            (answer, first, listed)
        };

        let answers: Vec<_> = answers.into_iter().map(with_logged_list).collect();
        let approver = self.member.approver.clone();
        let voters = self.member.voters.clone();
        let trust = self.member.trust.clone();

        AbortOnDropHandle::new(tokio::spawn(async move {
            let voters = &*voters;
            let approver = &*approver;
            let trust = &trust;
            let comparisons =
                answers
                    .into_iter()
                    .map(|(mut answer, first, mut listed)| async move {
                        if let Some(listed) = &mut listed {
                            answer.omitted = voters
                                .find_omitted_record(approver, trust, &answer.voter, first, listed)
                                .await;
                        }
                        answer
                    });
            join_all(comparisons).await
        }))
    }
}

/// Returns whether a comparison of selections can be started for another request. Finished
/// comparisons do not count towards the limit, because their release may have to wait for the next
/// day's budget.
pub(super) fn has_room(releases: &BTreeMap<RequestId, Release>) -> bool {
    let unfinished = releases
        .values()
        .filter_map(Release::fetched)
        .filter_map(|fetched| fetched.comparison.as_ref())
        .filter(|comparison| !comparison.is_finished())
        .count();
    unfinished < COMPARISONS
}

/// Returns whether a voter fixed a different selection than the logged one.
fn differs_from_logged(answer: &VoterAnswer, labels: &VerifiedLabels) -> bool {
    !labels
        .parts()
        .contains(&(answer.partition, answer.selection))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::releases::FetchedData;

    /// A voter that disputes many requests while the budget is used up must not block other
    /// releases.
    #[tokio::test]
    async fn finished_comparisons_do_not_count_towards_the_limit() {
        let compare = |number: u8, is_shown: bool| {
            let comparison = tokio::spawn(async move {
                if !is_shown {
                    std::future::pending::<()>().await;
                }
                Vec::new()
            });
            let fetched = FetchedData {
                comparison: Some(AbortOnDropHandle::new(comparison)),
                ..FetchedData::default()
            };
            (RequestId([number; 32]), Release::Foreseen(fetched))
        };

        let is_finished = |release: &Release| {
            release
                .fetched()
                .and_then(|fetched| fetched.comparison.as_ref())
                .is_some_and(|comparison| comparison.is_finished())
        };

        let all = 0..COMPARISONS as u8;
        let mut releases: BTreeMap<_, _> = all.clone().map(|index| compare(index, true)).collect();
        while !releases.values().all(is_finished) {
            tokio::task::yield_now().await;
        }

        assert!(has_room(&releases));
        releases.extend(all.map(|index| compare(index, false)));
        assert!(!has_room(&releases));
    }
}

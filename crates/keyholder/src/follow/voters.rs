//! Cross-checks the leader against the group's other voters, over a direct connection to each. The
//! approver asks them which selection they fixed ("froze") for a request, and which holds they
//! found in a key period that is due.
//!
//! The voters' addresses are merged from all seeds, so a lying seed cannot hide a voter that
//! another seed names. Each voter's identity is checked against its TLS certificate.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_api::erasure::ConfirmClosing;
use bailiwick_api::evidence::{CompareReplica, OwnReplica, ReadEvidence};
use bailiwick_calls::calls::{self, Call};
use bailiwick_disclosure::JurisdictionTrust;
use bailiwick_disclosure::checks::{
    ClosingAnswer, ConfirmedSelection, ListComparison, ListedRecords, LoggedRequest, OmittedRecord,
    VerifiedLabels, VoterAnswer,
};
use bailiwick_envelope::closing::ClosedPeriod;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_types::{Name, RequestId, ShardId};
use futures::StreamExt;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;
use tokio_util::task::AbortOnDropHandle;

use super::connections::Link;
use super::jurisdiction_follower::{FollowerError, JurisdictionFollower};
use crate::Approver;
use crate::release::checks::{StepError, refusal_error};
use crate::release::evidence::evidence_page;
use crate::release::inputs::{InputProgress, first_page};
use crate::release::releases::{Release, ReleaseToCheck};

/// The timeout for a voter's answer.
const PATIENCE: Duration = Duration::from_secs(1);
/// How long to cache the addresses of a group's voters, and to remember that a voter timed out.
const REMEMBERED: Duration = Duration::from_secs(60);
/// The delay before asking a voter again for a page of its selection, after it failed to answer.
const AGAIN: Duration = Duration::from_millis(500);
/// The maximum number of requests whose selections are compared at the same time. The largest
/// selections take 10 MB each.
const COMPARISONS: usize = 16;

/// The addresses of each voter, as reported by the vaults named in the configuration.
pub(crate) type VoterAddresses = BTreeMap<Name, BTreeSet<String>>;

/// A background task that compares the voters' selections for a request with the logged one. It
/// finishes when every voter with a different selection has shown it or has timed out.
pub(crate) type PendingComparison = AbortOnDropHandle<Vec<VoterAnswer>>;

/// A client for asking the voters of groups, which caches their addresses.
#[derive(Default)]
pub(crate) struct Voters(Mutex<VoterCache>);

#[derive(Default)]
struct VoterCache {
    places: BTreeMap<ShardId, (Instant, VoterAddresses)>,
    /// The voters that recently timed out. They are still asked, but their answers are not waited
    /// for.
    silent: BTreeMap<Name, Instant>,
}

impl Voters {
    /// Asks every voter except `except` about its own replica. The excluded voter's answer is
    /// already known or does not count. All voters are asked at once and waited for, because the
    /// first to answer may be the ones that lie.
    pub(crate) async fn ask_replicas(
        &self,
        approver: &Approver,
        trust: &JurisdictionTrust,
        except: &Name,
        query: &CompareReplica,
    ) -> Vec<(Name, OwnReplica)> {
        let places = self
            .trusted_voter_addresses(approver, trust, except, query.shard)
            .await;
        let mut awaited = self.responsive_voters(&places);
        let mut calls: FuturesUnordered<_> = places
            .iter()
            .map(|(voter, addresses)| async move {
                let answer = ask_voter(approver, voter, addresses, calls::COMPARE_REPLICA, query);
                (voter, tokio::time::timeout(PATIENCE, answer).await)
            })
            .collect();
        // The approver follows only the home group's log, so for any other partition two voters
        // must agree.
        let least = if query.shard.partition == 0 { 1 } else { 2 };
        let mut answers = Vec::new();
        while !awaited.is_empty() || answers.len() < least {
            let Some((voter, answer)) = calls.next().await else {
                break;
            };
            awaited.remove(voter);
            self.note_silence(voter, answer.is_err());
            match answer {
                Ok(Some(replica)) => answers.push((voter.clone(), replica)),
                _ => tracing::debug!(shard = %query.shard, %voter, "no answer from a voter"),
            }
        }
        if answers.len() < least {
            self.lock_cache().places.remove(&query.shard);
        }
        answers
    }

    /// Asks the voters other than `leader` which holds and open requests they found to still need a
    /// due key period. Returns the first answer of the home group, or the first two of another
    /// partition. The voters are asked in random order, so that two colluding voters cannot predict
    /// which approver will detect them.
    pub(crate) async fn ask_closing(
        &self,
        approver: &Approver,
        trust: &JurisdictionTrust,
        leader: &Name,
        message: ConfirmClosing,
    ) -> Vec<ClosingAnswer> {
        let shard = message.shard;
        let places = self
            .trusted_voter_addresses(approver, trust, leader, shard)
            .await;
        let mut places: Vec<_> = places.iter().collect();
        bailiwick_random::shuffle(&mut places);
        let wanted = if shard.partition == 0 { 1 } else { 2 };
        let mut answers = Vec::new();
        for (voter, addresses) in places {
            let answer = tokio::time::timeout(
                PATIENCE,
                ask_voter(approver, voter, addresses, calls::CONFIRM_CLOSING, &message),
            )
            .await;
            let closing: ClosedPeriod = match answer {
                Ok(Some(closing)) => closing,
                _ => continue,
            };
            if let Some(closed) = closing.closed {
                let voter = voter.clone();
                let intents = closing.intents;
                answers.push(ClosingAnswer {
                    voter,
                    closed,
                    intents,
                });
            }
            if answers.len() == wanted {
                return answers;
            }
        }
        tracing::debug!(%shard, "too few voters confirmed what they found in a period");
        self.lock_cache().places.remove(&shard);
        answers
    }

    /// Reads a voter's differing selection, starting at the page `first`, and returns a record that
    /// the logged selection omits, if there is one. A voter that does not answer is asked again
    /// until the comparison times out.
    async fn find_omitted_record(
        &self,
        approver: &Approver,
        trust: &JurisdictionTrust,
        voter: &Name,
        first: ReadEvidence,
        listed: &mut ListedRecords,
    ) -> Option<OmittedRecord> {
        let own_name = &approver.config.name;
        let started_at = Instant::now();
        loop {
            let from = listed.next_index();
            let read = ReadEvidence { from, ..first };
            let places = self
                .trusted_voter_addresses(approver, trust, own_name, read.shard)
                .await;
            let evidence: Option<Evidence> = match places.get_key_value(voter) {
                Some((voter, addresses)) => {
                    ask_voter(approver, voter, addresses, calls::READ_FROZEN, &read).await
                }
                None => None,
            };
            let page = evidence.map(evidence_page);
            match listed.compare(page.as_ref(), started_at.elapsed()) {
                ListComparison::Omitted(record) => return Some(record),
                ListComparison::Complete => return None,
                ListComparison::TimedOut => {
                    tracing::error!(
                        shard = %read.shard,
                        request = %read.request,
                        %voter,
                        "alarm: a voter froze a different list of records but does not show it; \
                         the majority's list counts"
                    );
                    return None;
                }
                ListComparison::Unfinished if page.is_none() => {
                    self.lock_cache().places.remove(&read.shard);
                    tokio::time::sleep(AGAIN).await;
                }
                ListComparison::Unfinished => {}
            }
        }
    }

    /// Returns the addresses of the shard's voters that are in the trust file, except `except`.
    async fn trusted_voter_addresses(
        &self,
        approver: &Approver,
        trust: &JurisdictionTrust,
        except: &Name,
        shard: ShardId,
    ) -> VoterAddresses {
        let fresh = self
            .lock_cache()
            .places
            .get(&shard)
            .cloned()
            .filter(|(fetched_at, _)| fetched_at.elapsed() < REMEMBERED);
        let mut places = match fresh {
            Some((_, places)) => places,
            None => {
                let places = approver.vaults.voter_addresses(shard).await;
                let cache_entry = (Instant::now(), places.clone());
                self.lock_cache().places.insert(shard, cache_entry);
                places
            }
        };
        let is_trusted = |name: &Name| trust.voters().iter().any(|v| v.name() == name.as_str());
        places.retain(|name, _| name != except && is_trusted(name));
        places
    }

    /// Returns the voters to wait for: those that have not timed out recently.
    fn responsive_voters(&self, places: &VoterAddresses) -> BTreeSet<Name> {
        let mut cache = self.lock_cache();
        cache
            .silent
            .retain(|_, silent_since| silent_since.elapsed() < REMEMBERED);
        places
            .keys()
            .filter(|name| !cache.silent.contains_key(*name))
            .cloned()
            .collect()
    }

    fn note_silence(&self, voter: &Name, is_silent: bool) {
        let mut cache = self.lock_cache();
        if is_silent {
            cache.silent.insert(voter.clone(), Instant::now())
        } else {
            cache.silent.remove(voter)
        };
    }

    fn lock_cache(&self) -> MutexGuard<'_, VoterCache> {
        self.0
            .lock()
            .expect("nothing panics while it holds the places")
    }
}

/// Calls a voter at all its known addresses, and returns the first answer. An address at which a
/// different vault answers is skipped.
async fn ask_voter<Message: Serialize, Reply: DeserializeOwned>(
    approver: &Approver,
    voter: &Name,
    addresses: &BTreeSet<String>,
    call: Call<Message, Reply>,
    message: &Message,
) -> Option<Reply> {
    let mut calls: FuturesUnordered<_> = addresses
        .iter()
        .map(|address| async move {
            let link = approver.vaults.to_node(address).await.ok()?;
            if link.node_name() != voter {
                return None;
            }
            link.call(call, message).await.ok()
        })
        .collect();
    while let Some(answer) = calls.next().await {
        if answer.is_some() {
            return answer;
        }
    }
    None
}

impl JurisdictionFollower {
    /// Asks the voters of a partition other than the home group which selection they fixed for a
    /// request.
    async fn ask_fixed_selections(&self, except: &Name, query: CompareReplica) -> Vec<VoterAnswer> {
        let replies = self
            .voters
            .ask_replicas(&self.approver, &self.trust, except, &query)
            .await;
        self.extract_fixed_selections(replies, query.shard.partition)
    }

    /// Extracts the selections from the voters' answers, and compares the voters' logs with the
    /// followed log.
    pub(crate) fn extract_fixed_selections(
        &self,
        replies: Vec<(Name, OwnReplica)>,
        partition: u16,
    ) -> Vec<VoterAnswer> {
        self.compare_logs(&replies);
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
    pub(crate) async fn confirm_selection(
        &mut self,
        link: &Link,
        home: &[VoterAnswer],
        request: &LoggedRequest,
        labels: &VerifiedLabels,
        due: &mut ReleaseToCheck,
    ) -> Result<ConfirmedSelection, StepError> {
        let answers = match due.fetched.comparison.take() {
            Some(comparison) => comparison.await.map_err(|_| FollowerError::Ended)?,
            None => {
                self.matching_voter_answers(home, request, labels, due)
                    .await?
            }
        };
        let confirmed = ConfirmedSelection::verify(labels, &answers, link.node_name(), &self.trust);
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
                        shard: self.partition_shard(*partition),
                        request: Some(request.id()),
                        size: 0,
                    };
                    self.ask_fixed_selections(&self.approver.config.name, query)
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
            tracing::error!(shard = %self.shard, request = %request.id(), partition, %voter, "alarm: voters have frozen different lists of records");
            self.approver.metrics.contradicted.inc();
        }
        if has_room(&self.releases) {
            due.fetched.comparison = Some(self.compare_lists(answers, request, labels));
        }
        Err(StepError::Behind)
    }

    /// Spawns a task that concurrently reads the selection of every voter that differs from the
    /// logged one.
    fn compare_lists(
        &self,
        answers: Vec<VoterAnswer>,
        request: &LoggedRequest,
        labels: &VerifiedLabels,
    ) -> PendingComparison {
        let follower = self.log.follower();
        let policies = &self.policies;
        let with_logged_list = |answer: VoterAnswer| {
            let part = (labels, answer.partition);
            let listed = if differs_from_logged(&answer, labels) {
                ListedRecords::new(part, request, follower, &self.trust, policies)
            } else {
                None
            };
            let first = first_page(self.partition_shard(answer.partition), request.id());
            (answer, first, listed)
        };
        let answers: Vec<_> = answers.into_iter().map(with_logged_list).collect();
        let approver = self.approver.clone();
        let voters = self.voters.clone();
        let trust = self.trust.clone();
        AbortOnDropHandle::new(tokio::spawn(async move {
            let voters = &*voters;
            let (approver, trust) = (&*approver, &trust);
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

    /// Returns the shard id of one of the jurisdiction's partitions.
    pub(crate) fn partition_shard(&self, partition: u16) -> ShardId {
        ShardId {
            jurisdiction: self.shard.jurisdiction,
            partition,
        }
    }
}

/// Returns whether a comparison of selections can be started for another request. Finished
/// comparisons do not count towards the limit, because their release may have to wait for the next
/// day's budget.
pub(crate) fn has_room(releases: &BTreeMap<RequestId, Release>) -> bool {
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

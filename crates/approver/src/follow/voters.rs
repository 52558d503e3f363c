//! Asks voters other than the leader for what they froze of a request, or found of a period whose keys are
//! due, each over a connection of its own.
//!
//! Where they listen the seeds say, all of them together: one that lies hides nobody whom another one names. That a
//! node is the voter it is taken for its certificate says.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_api::erasure::{ClosedPeriod, ConfirmClosing};
use bailiwick_api::evidence::{CompareReplica, Evidence, OwnReplica, ReadEvidence};
use bailiwick_disclosure::JurisdictionTrust;
use bailiwick_disclosure::checks::{
    ClosingAnswer, ConfirmedSelection, ListComparison, ListedRecords, LoggedRequest, OmittedRecord,
    VerifiedLabels, VoterAnswer,
};
use bailiwick_transport::Operation;
use bailiwick_types::{Name, RequestId, ShardId};
use futures::StreamExt;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use rand::seq::SliceRandom;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;
use tokio_util::task::AbortOnDropHandle;

use super::connections::Link;
use super::jurisdiction_follower::{FollowerError, JurisdictionFollower};
use crate::Approver;
use crate::release::checks::{StepError, refused};
use crate::release::evidence::evidence_page;
use crate::release::inputs::{Inputs, first_page};
use crate::release::releases::{Due, Release};

/// Longest wait for a voter.
const PATIENCE: Duration = Duration::from_secs(1);
/// How long the places of a group's voters are remembered, and whose machine did not answer at all.
const REMEMBERED: Duration = Duration::from_secs(60);
/// Wait before a voter that did not answer is asked again for a page of its list.
const AGAIN: Duration = Duration::from_millis(500);
/// Most requests for which voters' lists are compared at once. The longest lists take 10 MB each.
const COMPARISONS: usize = 16;

/// Voters, each with the addresses that seeds give for it.
pub(crate) type VoterAddresses = BTreeMap<Name, BTreeSet<String>>;

/// What voters have frozen of a request, once all that froze another list than the logged one have shown it, or had the
/// time for it.
pub(crate) type PendingComparison = AbortOnDropHandle<Vec<VoterAnswer>>;

/// Where the voters of the groups listen.
#[derive(Default)]
pub(crate) struct Voters(Mutex<Known>);

#[derive(Default)]
struct Known {
    places: BTreeMap<ShardId, (Instant, VoterAddresses)>,
    /// Those that did not answer in time. They are asked, and nobody waits for them.
    silent: BTreeMap<Name, Instant>,
}

impl Voters {
    /// What the voters have themselves, without one of them: its answer is known, or does not count. All are asked at
    /// once and waited for, since the first to answer may be the ones that lie.
    pub(crate) async fn ask_replicas(
        &self,
        (approver, trust): (&Approver, &JurisdictionTrust),
        without: &Name,
        asked: &CompareReplica,
    ) -> Vec<(Name, OwnReplica)> {
        let places = self.places((approver, trust), without, asked.shard).await;
        let mut awaited = self.awaited(&places);
        let mut asking: FuturesUnordered<_> = places
            .iter()
            .map(|(voter, addresses)| async move {
                let answer = ask_voter(
                    approver,
                    (voter, addresses),
                    Operation::CompareReplica,
                    asked,
                );
                (voter, tokio::time::timeout(PATIENCE, answer).await)
            })
            .collect();
        // Of a further partition no log is followed: two must say the same.
        let least = if asked.shard.partition == 0 { 1 } else { 2 };
        let mut words = Vec::new();
        while !awaited.is_empty() || words.len() < least {
            let Some((voter, answer)) = asking.next().await else {
                break;
            };
            awaited.remove(voter);
            self.note_silence(voter, answer.is_err());
            match answer {
                Ok(Some(own)) => words.push((voter.clone(), own)),
                _ => tracing::debug!(shard = %asked.shard, %voter, "no answer from a voter"),
            }
        }
        if words.len() < least {
            self.known().places.remove(&asked.shard);
        }
        words
    }

    /// What another voter than `leader` has found of a period whose keys are due, if one answers. Whom this member
    /// asks first is chance, so that a pair of voters that lie together cannot know who will notice.
    pub(crate) async fn ask_closing(
        &self,
        approver: &Approver,
        trust: &JurisdictionTrust,
        leader: &Name,
        message: ConfirmClosing,
    ) -> Vec<ClosingAnswer> {
        let shard = message.shard;
        let places = self.places((approver, trust), leader, shard).await;
        let mut places: Vec<_> = places.iter().collect();
        places.shuffle(&mut rand::rng());
        for place in places {
            let answer = tokio::time::timeout(
                PATIENCE,
                ask_voter(approver, place, Operation::ConfirmClosing, &message),
            )
            .await;
            let found: ClosedPeriod = match answer {
                Ok(Some(found)) => found,
                _ => continue,
            };
            if let Some(closed) = found.closed {
                let (voter, intents) = (place.0.clone(), found.intents);
                return vec![ClosingAnswer {
                    voter,
                    closed,
                    intents,
                }];
            }
        }
        tracing::debug!(%shard, "no voter confirmed what it found in a period");
        self.known().places.remove(&shard);
        Vec::new()
    }

    /// Has a voter that froze another list show what the logged one lacks, from the `first` page of its own on. One that
    /// does not answer is asked again, until its time is over.
    async fn omitted(
        &self,
        believed: (&Approver, &JurisdictionTrust),
        (voter, first): (&Name, ReadEvidence),
        listed: &mut ListedRecords,
    ) -> Option<OmittedRecord> {
        let (nobody, begun) = (&believed.0.config.name, Instant::now());
        loop {
            let from = listed.next_index();
            let read = ReadEvidence { from, ..first };
            let places = self.places(believed, nobody, read.shard).await;
            let shown: Option<Evidence> = match places.get_key_value(voter) {
                Some(place) => ask_voter(believed.0, place, Operation::ReadFrozen, &read).await,
                None => None,
            };
            let page = shown.map(evidence_page);
            match listed.compare(page.as_ref(), begun.elapsed()) {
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
                    self.known().places.remove(&read.shard);
                    tokio::time::sleep(AGAIN).await;
                }
                ListComparison::Unfinished => {}
            }
        }
    }

    /// The voters that the trust file names, without one of them.
    async fn places(
        &self,
        (approver, trust): (&Approver, &JurisdictionTrust),
        without: &Name,
        shard: ShardId,
    ) -> VoterAddresses {
        let fresh = self
            .known()
            .places
            .get(&shard)
            .cloned()
            .filter(|(at, _)| at.elapsed() < REMEMBERED);
        let mut places = match fresh {
            Some((_, places)) => places,
            None => {
                let places = approver.vaults.voters(shard).await;
                let said = (Instant::now(), places.clone());
                self.known().places.insert(shard, said);
                places
            }
        };
        let is_trusted = |name: &Name| trust.voters().iter().any(|v| v.name() == name.as_str());
        places.retain(|name, _| name != without && is_trusted(name));
        places
    }

    /// Those that are waited for.
    fn awaited(&self, places: &VoterAddresses) -> BTreeSet<Name> {
        let mut known = self.known();
        known.silent.retain(|_, at| at.elapsed() < REMEMBERED);
        places
            .keys()
            .filter(|name| !known.silent.contains_key(*name))
            .cloned()
            .collect()
    }

    fn note_silence(&self, voter: &Name, is_silent: bool) {
        let mut known = self.known();
        match is_silent {
            true => known.silent.insert(voter.clone(), Instant::now()),
            false => known.silent.remove(voter),
        };
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.0
            .lock()
            .expect("nothing panics while it holds the places")
    }
}

/// What a voter answers, wherever it listens: at an address that is another node's nobody is heard.
async fn ask_voter<Message: Serialize, Reply: DeserializeOwned>(
    approver: &Approver,
    (voter, addresses): (&Name, &BTreeSet<String>),
    operation: Operation,
    message: &Message,
) -> Option<Reply> {
    let mut asking: FuturesUnordered<_> = addresses
        .iter()
        .map(|address| async move {
            let link = approver.vaults.to_node(address).await.ok()?;
            if link.node() != voter {
                return None;
            }
            link.call(operation, message).await.ok()
        })
        .collect();
    while let Some(answer) = asking.next().await {
        if answer.is_some() {
            return answer;
        }
    }
    None
}

impl JurisdictionFollower {
    /// What voters have frozen of a request, in a further partition.
    async fn frozen(&self, without: &Name, asked: CompareReplica) -> Vec<VoterAnswer> {
        let believed = (&*self.approver, &self.trust);
        let said = self.voters.ask_replicas(believed, without, &asked).await;
        self.frozen_by(said, asked.shard.partition)
    }

    /// The same by what they said. Their logs are compared with the one that is followed.
    pub(crate) fn frozen_by(
        &self,
        said: Vec<(Name, OwnReplica)>,
        partition: u16,
    ) -> Vec<VoterAnswer> {
        self.compare_logs(&said);
        let word = |(voter, own): (Name, OwnReplica)| {
            Some(VoterAnswer {
                voter,
                partition,
                selection: own.selection?,
                omitted: None,
            })
        };
        said.into_iter().filter_map(word).collect()
    }

    /// What voters other than the one whose log is followed have frozen is the same, or what differs is no record that
    /// the list lacks.
    ///
    /// # Errors
    /// [`StepError::Behind`] until each voter that froze another list has shown it, or had the time for it.
    pub(crate) async fn confirmed(
        &mut self,
        link: &Link,
        home: &[VoterAnswer],
        (request, labels): (&LoggedRequest, &VerifiedLabels),
        due: &mut Due,
    ) -> Result<ConfirmedSelection, StepError> {
        let words = match due.fetched.comparison.take() {
            Some(comparison) => comparison.await.map_err(|_| FollowerError::Ended)?,
            None => self.words(home, (request, labels), due).await?,
        };
        let confirmed = ConfirmedSelection::verify(labels, &words, link.node(), &self.trust);
        if confirmed.is_err() {
            // Nothing on the log's stream says when a voter answers, or another one.
            self.behind = true;
            due.fetched.inputs = Inputs::Unasked;
        }
        confirmed.map_err(refused)
    }

    /// What voters say, where all have frozen what is logged. Where one has not, its list is read in a task of its own, so
    /// that the log is cosigned meanwhile.
    async fn words(
        &self,
        home: &[VoterAnswer],
        (request, labels): (&LoggedRequest, &VerifiedLabels),
        due: &mut Due,
    ) -> Result<Vec<VoterAnswer>, StepError> {
        let further = labels
            .parts()
            .iter()
            .filter(|part| part.0 > 0)
            .map(|(partition, _)| {
                let asked = CompareReplica {
                    shard: self.shard_of(*partition),
                    request: Some(request.id()),
                    size: 0,
                };
                self.frozen(&self.approver.config.name, asked)
            });
        let further = join_all(further).await.into_iter().flatten();
        let words: Vec<VoterAnswer> = home.iter().cloned().chain(further).collect();
        let Some(other) = words.iter().find(|word| is_other(word, labels)) else {
            return Ok(words);
        };
        if due.note_dispute() {
            let (voter, partition) = (&other.voter, other.partition);
            tracing::error!(shard = %self.shard, request = %request.id(), partition, %voter, "alarm: voters have frozen different lists of records");
            self.approver.metrics.contradicted.inc();
        }
        if has_room(&self.releases) {
            due.fetched.comparison = Some(self.compare_lists(words, (request, labels)));
        }
        Err(StepError::Behind)
    }

    /// Has all voters that froze another list than the logged one show it, side by side.
    fn compare_lists(
        &self,
        words: Vec<VoterAnswer>,
        (request, labels): (&LoggedRequest, &VerifiedLabels),
    ) -> PendingComparison {
        let (follower, policies) = (self.log.follower(), &self.policies);
        let beside = |word: VoterAnswer| {
            let part = (labels, word.partition);
            let listed = match is_other(&word, labels) {
                true => ListedRecords::new(part, request, follower, &self.trust, policies),
                false => None,
            };
            let first = first_page(self.shard_of(word.partition), request.id());
            (word, first, listed)
        };
        let words: Vec<_> = words.into_iter().map(beside).collect();
        let (approver, voters) = (self.approver.clone(), self.voters.clone());
        let trust = self.trust.clone();
        AbortOnDropHandle::new(tokio::spawn(async move {
            let (voters, believed) = (&*voters, (&*approver, &trust));
            let shown = words
                .into_iter()
                .map(|(mut word, first, mut listed)| async move {
                    if let Some(listed) = &mut listed {
                        let of = (&word.voter, first);
                        word.omitted = voters.omitted(believed, of, listed).await;
                    }
                    word
                });
            join_all(shown).await
        }))
    }

    /// The shard of one of the jurisdiction's partitions.
    pub(crate) fn shard_of(&self, partition: u16) -> ShardId {
        ShardId {
            jurisdiction: self.shard.jurisdiction,
            partition,
        }
    }
}

/// Whether lists can be compared for one more request. What was compared waits for its release, perhaps until the next
/// day's budget: it takes nobody's place.
pub(crate) fn has_room(releases: &BTreeMap<RequestId, Release>) -> bool {
    let unfinished = releases
        .values()
        .filter_map(Release::fetched)
        .filter_map(|fetched| fetched.comparison.as_ref())
        .filter(|comparison| !comparison.is_finished())
        .count();
    unfinished < COMPARISONS
}

/// Whether a voter has frozen another list than the logged one.
fn is_other(word: &VoterAnswer, labels: &VerifiedLabels) -> bool {
    !labels.parts().contains(&(word.partition, word.selection))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::releases::Fetched;

    /// One voter that says otherwise of many requests, and a budget that is used up, stop nobody else's release.
    #[tokio::test]
    async fn only_lists_that_are_being_compared_take_a_place() {
        let compare = |number: u8, is_shown: bool| {
            let comparison = tokio::spawn(async move {
                if !is_shown {
                    std::future::pending::<()>().await;
                }
                Vec::new()
            });
            let fetched = Fetched {
                comparison: Some(AbortOnDropHandle::new(comparison)),
                ..Fetched::default()
            };
            (RequestId([number; 32]), Release::Foreseen(fetched))
        };
        let is_finished = |release: &Release| {
            release
                .fetched()
                .and_then(|it| it.comparison.as_ref())
                .is_some_and(|comparison| comparison.is_finished())
        };
        let all = 0..COMPARISONS as u8;
        let mut releases: BTreeMap<_, _> = all.clone().map(|at| compare(at, true)).collect();
        while !releases.values().all(is_finished) {
            tokio::task::yield_now().await;
        }
        assert!(has_room(&releases));
        releases.extend(all.map(|at| compare(at, false)));
        assert!(!has_room(&releases));
    }
}

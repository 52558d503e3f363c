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
use bailiwick_envelope::closing::ClosedPeriod;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_release_checks::JurisdictionTrust;
use bailiwick_release_checks::checks::{
    ClosingAnswer, ListComparison, ListedRecords, OmittedRecord,
};
use bailiwick_types::{Name, ShardId};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use crate::Approver;
use crate::release::evidence::evidence_page;

/// The timeout for a voter's answer.
const PATIENCE: Duration = Duration::from_secs(1);
/// How long to cache the addresses of a group's voters, and to remember that a voter timed out.
const REMEMBERED: Duration = Duration::from_mins(1);
/// The delay before asking a voter again for a page of its selection, after it failed to answer.
const AGAIN: Duration = Duration::from_millis(500);

/// The addresses of each voter, as reported by the vaults named in the configuration.
pub(crate) type VoterAddresses = BTreeMap<Name, BTreeSet<String>>;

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
    pub(crate) async fn find_omitted_record(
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

//! Stores the records of one call, in any number of groups.
//!
//! If a policy keeps phone numbers while they are in use, they go to the lane for lasting periods
//! (docs/explanation/cryptography.md section 16). A number that cannot be sealed there is not
//! stored at all, because under an ordinary period it would be lost with that period's keys.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::rank::Rank;
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::limits::BLOCK_RECORDS;
use bailiwick_types::{Category, ShardId, SubjectPseudonym};
use futures::future::{BoxFuture, join_all};
use tokio::sync::OwnedSemaphorePermit;
use tokio::sync::oneshot::Receiver;
use zeroize::Zeroizing;

use super::job::Job;
use super::{Appended, Sealed, Sealing, SealingError};
use crate::records::claim::{Claim, answered};

/// How long records may wait to be sealed. Opening a session can take over a minute, but backends
/// wait only 20 seconds for an edge, and must learn in time that nothing was stored.
const QUEUE_TIMEOUT: Duration = Duration::from_secs(15);

/// A record that is ready to be sealed, with the values that are stored beside it.
#[non_exhaustive]
pub struct PreparedRecord {
    /// The group that stores the record.
    pub shard: ShardId,
    /// The record.
    pub record: RecordToSeal,
    /// The number of the pseudonym key that its subject was derived with.
    pub pseudonym_version: u16,
    /// The rank ([`crate::normalise::RecordKey::rank_of`]). Without it, vaults cannot order an
    /// account's records, endings and deletions within a minute.
    pub rank: Rank,
    /// The pseudonym of the phone number or address (`bailiwick_threshold::Identifier`). It makes
    /// the record searchable, if the trust file enables search.
    pub identifier: Option<SubjectPseudonym>,
    /// The account id of a searchable record. It is sealed in the record, so that an answer can
    /// name the account that a search found, and a login can be matched by its port.
    pub account: Option<Zeroizing<String>>,
}

impl PreparedRecord {
    /// Creates a record that has no rank, and cannot be searched.
    pub fn new(shard: ShardId, record: RecordToSeal, pseudonym_version: u16) -> Self {
        Self {
            shard,
            record,
            pseudonym_version,
            rank: Rank::NONE,
            identifier: None,
            account: None,
        }
    }

    fn is_number(&self) -> bool {
        self.record.plaintext.category() == Category::Phone
    }
}

/// The kind of session that a record needs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SessionKind {
    Ordinary,
    Lasting,
    /// No vault has said yet how long phone numbers are kept.
    Unknown,
}

/// The records of a call that can share a block, with their indices in the call.
#[derive(Default)]
struct Part {
    places: Vec<usize>,
    records: Vec<PreparedRecord>,
}

/// Seals and stores records, each in the group among `groups` that it names. All groups must belong
/// to one cluster, and each takes up to 4,096 records of a call.
///
/// Returns one result for each record, in order. An error means that the record was not stored.
pub fn store(
    groups: Vec<&Sealing>,
    records: Vec<PreparedRecord>,
) -> BoxFuture<'_, Vec<Result<Appended, SealingError>>> {
    store_until(groups, records, |_| Box::pin(std::future::pending()))
}

/// Does the work of [`store`], but stops waiting for a group when the future that `abandoned`
/// returns for it completes. Its records are then withdrawn, or [`Sealed::Unknown`] if they are on
/// their way.
pub fn store_until<'a>(
    groups: Vec<&'a Sealing>,
    records: Vec<PreparedRecord>,
    abandoned: impl Fn(ShardId) -> BoxFuture<'a, ()> + Send + Sync + 'a,
) -> BoxFuture<'a, Vec<Result<Appended, SealingError>>> {
    Box::pin(async move {
        let groups: BTreeMap<ShardId, &Sealing> = groups
            .into_iter()
            .map(|group| (group.shard(), group))
            .collect();
        let mut results = vec![Ok(Appended::from(Sealed::Unknown)); records.len()];
        let mut jobs = Vec::new();

        let mut awaited = Vec::new();
        for ((shard, kind, _), part) in split(&groups, records, &abandoned).await {
            match admit(groups.get(&shard).copied(), kind, part.records.len()) {
                Ok((group, room)) => {
                    let is_lasting = kind == SessionKind::Lasting;
                    let (job, answer, claim) = Job::new(part.records, is_lasting, room);
                    jobs.push((group.inbox.clone(), job));
                    let outcome = outcome(answer, claim, abandoned(shard));
                    awaited.push(async move { (part.places, outcome.await) });
                }
                Err(error) => fill(&mut results, &part.places, Err(error)),
            }
        }

        if let Some(group) = groups.values().next() {
            group.gatherer.submit(jobs);
        }

        for (places, outcome) in join_all(awaited).await {
            fill(&mut results, &places, outcome);
        }

        results
    })
}

/// Waits for the results of a job's records. There are none if they are unknown.
async fn outcome(
    answer: Receiver<Result<Vec<Appended>, SealingError>>,
    claim: Claim,
    abandoned: BoxFuture<'_, ()>,
) -> Result<Vec<Appended>, SealingError> {
    let answer = tokio::select! {
        biased;
        answer = answered(answer, &claim, QUEUE_TIMEOUT) => Some(answer),
        () = abandoned => None,
    };
    let reason = match answer {
        Some(Ok(Some(outcome))) => return outcome,
        Some(Err(_)) => return Err(SealingError::Stopped),
        Some(Ok(None)) => format!("no session was free within {} s", QUEUE_TIMEOUT.as_secs()),
        None if claim.take() => "the vaults do not answer".to_owned(),
        None => return Ok(Vec::new()),
    };
    Err(SealingError::NoSession(reason))
}

/// Sorts a call's records by their group, kind of session and pseudonym key.
async fn split<'a>(
    groups: &BTreeMap<ShardId, &Sealing>,
    records: Vec<PreparedRecord>,
    abandoned: &(impl Fn(ShardId) -> BoxFuture<'a, ()> + Sync),
) -> BTreeMap<(ShardId, SessionKind, u16), Part> {
    let numbers = records.iter().filter(|record| record.is_number());
    let with_numbers: BTreeSet<ShardId> = numbers.map(|record| record.shard).collect();
    let mut questions = Vec::new();
    for shard in with_numbers {
        if let Some(group) = groups.get(&shard) {
            questions.push(session_for_numbers(group, abandoned(shard)));
        }
    }

    let for_numbers: BTreeMap<_, _> = join_all(questions).await.into_iter().collect();
    let mut parts = BTreeMap::<_, Part>::new();
    for (place, record) in records.into_iter().enumerate() {
        let kind = match for_numbers.get(&record.shard) {
            Some(kind) if record.is_number() => *kind,
            _ => SessionKind::Ordinary,
        };

        let key = (record.shard, kind, record.pseudonym_version);
        let part = parts.entry(key).or_default();
        part.places.push(place);
        part.records.push(record);
    }

    parts
}

async fn session_for_numbers(
    group: &Sealing,
    abandoned: BoxFuture<'_, ()>,
) -> (ShardId, SessionKind) {
    let answer = tokio::select! {
        biased;
        answer = group.retention.answer() => answer,
        () = abandoned => None,
    };
    let kind = match answer {
        Some(Some(terms)) if terms.keeps_numbers_in_use => SessionKind::Lasting,
        Some(_) => SessionKind::Ordinary,
        None => SessionKind::Unknown,
    };
    (group.shard(), kind)
}

/// Reserves room for `count` records in their group's queue.
fn admit(
    group: Option<&Sealing>,
    kind: SessionKind,
    count: usize,
) -> Result<(&Sealing, OwnedSemaphorePermit), SealingError> {
    let Some(group) = group else {
        let reason = "the edge has not learnt the cluster's groups yet";
        return Err(SealingError::NoSession(reason.to_owned()));
    };
    if count > BLOCK_RECORDS {
        let reason = "more records than a block can hold";
        return Err(SealingError::Record(reason.to_owned()));
    }
    if kind == SessionKind::Unknown {
        let reason = "no vault has said yet how long phone numbers are kept";
        return Err(SealingError::NoSession(reason.to_owned()));
    }
    let room = group.room.clone().try_acquire_many_owned(count as u32);
    Ok((group, room.map_err(|_| SealingError::Overloaded)?))
}

/// Enters the outcome of the records at `places`.
fn fill(
    results: &mut [Result<Appended, SealingError>],
    places: &[usize],
    outcome: Result<Vec<Appended>, SealingError>,
) {
    match outcome {
        Ok(appended) => {
            for (place, appended) in places.iter().zip(appended) {
                results[*place] = Ok(appended);
            }
        }
        Err(error) => {
            for place in places {
                results[*place] = Err(error.clone());
            }
        }
    }
}

//! Chooses the pseudonym key under which each event is stored (docs/explanation/cryptography.md
//! section 20).
//!
//! An address goes under the newest key that had started when it was seen. A phone number or an
//! ending stays with the account's earlier numbers, if it has any. Their history then remains in
//! one piece, and no ending links the old pseudonym to the new one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, RwLock};
use std::time::Duration;

use bailiwick_api::edge::{FieldError, FieldErrorCode};
use bailiwick_client::normalise::NormalisedEnding;
use bailiwick_client::pseudonym_keys::read_schedule;
use bailiwick_daemon::clock;
use bailiwick_daemon::current::Current;
use bailiwick_envelope::pseudonym_keys::{ScheduledKey, key_at};
use bailiwick_locks::{read_lock, write_lock};
use bailiwick_threshold::pseudonym;
use bailiwick_types::{Jurisdiction, Minute, Timestamp};
use futures::future::join_all;

use super::Edge;
use super::number_lookups::Topic;
use super::silence::Patience;

/// The pause between two rounds of questions.
const ASKED_EVERY: Duration = Duration::from_secs(10);
/// How long a batch waits for a missing answer, which leaves time to store its other records.
const LONGEST_WAIT: Duration = Duration::from_secs(8);
/// How long an answer of the vaults is used. A key starts 15 minutes after it is scheduled at the
/// earliest, which leaves ten minutes for clocks that are ahead.
const VALID_FOR: Duration = Duration::from_mins(5);

/// An event that is about to be stored.
#[derive(Clone, Copy)]
pub(super) struct Event<'a> {
    pub(super) custody: Jurisdiction,
    pub(super) account: &'a str,
    pub(super) at: Timestamp,
    /// Whether it is a phone number or an ending, and not an address.
    pub(super) is_number: bool,
}

impl<'a> Event<'a> {
    pub(super) fn of_ending(ending: &'a NormalisedEnding) -> Self {
        Self {
            custody: ending.custody,
            account: &ending.account,
            at: ending.at,
            is_number: true,
        }
    }
}

/// The numbers of the keys for one event.
#[derive(Clone, Copy)]
pub(super) struct KeyChoice {
    /// The newest key that had started at the event's time. A row's id depends on it, so a
    /// repeated row has the same id wherever it is stored.
    pub(super) newest: u16,
    /// The key under which the event is stored.
    pub(super) stored: u16,
}

impl KeyChoice {
    fn new(newest: u16) -> Self {
        Self {
            newest,
            stored: newest,
        }
    }
}

/// A jurisdiction's schedule, with the time at which the edge asked for it.
type Reading = (Timestamp, Arc<[ScheduledKey]>);

/// The vaults' last answer for each jurisdiction.
#[derive(Default)]
pub(super) struct Schedules(RwLock<BTreeMap<Jurisdiction, Reading>>);

impl Schedules {
    fn get(&self, jurisdiction: Jurisdiction) -> Option<Reading> {
        let known = read_lock(&self.0);
        known.get(&jurisdiction).cloned()
    }
}

/// Keeps the edge's schedules up to date.
pub(super) async fn follow(current: Arc<Current<Edge>>) {
    loop {
        let edge = current.get();
        let questions: Vec<_> = edge
            .custodies
            .keys()
            .map(|jurisdiction| edge.ask_for_schedule(*jurisdiction))
            .collect();
        join_all(questions).await;
        drop(edge);
        tokio::time::sleep(ASKED_EVERY).await;
    }
}

impl Edge {
    async fn ask_for_schedule(
        &self,
        jurisdiction: Jurisdiction,
    ) -> Result<Arc<[ScheduledKey]>, FieldError> {
        let asked_at = clock::now();
        let schedule: Arc<[ScheduledKey]> = read_schedule(&self.cluster, jurisdiction)
            .await
            .map_err(|failure| unreachable(jurisdiction, &failure))?
            .into();
        let mut known = write_lock(&self.schedules.0);
        known.insert(jurisdiction, (asked_at, schedule.clone()));
        Ok(schedule)
    }

    /// Returns a jurisdiction's schedule, unless the edge lacks a key that has started by `until`.
    ///
    /// An event that `ends_records`, such as a new number or a deletion, needs a recent answer,
    /// because it must reach every key in use. An address under an older key is still found by
    /// every order, so addresses need only some answer, and none while there is only one key.
    pub(super) async fn checked_schedule(
        &self,
        jurisdiction: Jurisdiction,
        until: Timestamp,
        ends_records: bool,
    ) -> Result<Arc<[ScheduledKey]>, FieldError> {
        let now = clock::now();
        let has_later_keys = self
            .custodies
            .get(&jurisdiction)
            .is_some_and(|served| served.pseudonym_key.count() > 1);
        let schedule = match self.schedules.get(jurisdiction) {
            Some((asked_at, known)) if !ends_records || now < asked_at.plus(VALID_FOR) => known,
            None if !ends_records && !has_later_keys => Arc::from([]),
            _ => tokio::time::timeout(LONGEST_WAIT, self.ask_for_schedule(jurisdiction))
                .await
                .map_err(|error| unreachable(jurisdiction, &error))??,
        };
        self.check_has_keys(jurisdiction, &schedule, until.max(now).minute())?;
        Ok(schedule)
    }

    fn check_has_keys(
        &self,
        jurisdiction: Jurisdiction,
        schedule: &[ScheduledKey],
        minute: Minute,
    ) -> Result<(), FieldError> {
        let served = self.custodies.get(&jurisdiction);
        let Some(number) =
            served.and_then(|served| served.pseudonym_key.first_missing(schedule, minute))
        else {
            return Ok(());
        };
        let message = format!(
            "this edge lacks pseudonym key {number} of {jurisdiction}: give it the provider's newest \
             bundle, and send this again"
        );
        Err(FieldError::new(
            "record",
            FieldErrorCode::NoSession,
            &message,
        ))
    }

    /// Returns the keys for each event, or the temporary reason that it cannot be stored.
    pub(super) async fn choose_keys(
        &self,
        events: &[Event<'_>],
        patience: &Patience<'_>,
    ) -> Vec<Result<KeyChoice, FieldError>> {
        // Addresses are a group of their own, so that they do not fail with a batch's numbers.
        let groups: BTreeSet<_> = events
            .iter()
            .map(|event| (event.custody, event.is_number))
            .collect();
        let questions: Vec<_> = groups
            .into_iter()
            .map(|(custody, is_number)| self.choose_keys_in(custody, is_number, events, patience))
            .collect();
        let mut chosen = vec![Ok(KeyChoice::new(1)); events.len()];
        for (index, number) in join_all(questions).await.into_iter().flatten() {
            chosen[index] = number;
        }
        chosen
    }

    /// Chooses the keys for one jurisdiction's numbers or addresses, each with its index in
    /// `events`.
    async fn choose_keys_in(
        &self,
        custody: Jurisdiction,
        is_number: bool,
        events: &[Event<'_>],
        patience: &Patience<'_>,
    ) -> Vec<(usize, Result<KeyChoice, FieldError>)> {
        let own: Vec<usize> = (0..events.len())
            .filter(|index| {
                (events[*index].custody, events[*index].is_number) == (custody, is_number)
            })
            .collect();
        let own_events: Vec<Event<'_>> = own.iter().map(|index| events[*index]).collect();
        let keys = patience
            .wait(custody, self.keys_for(custody, &own_events))
            .await;

        match keys.unwrap_or_else(|| Err(leaderless(custody))) {
            Ok(numbers) => own.into_iter().zip(numbers.into_iter().map(Ok)).collect(),
            Err(error) => own
                .into_iter()
                .map(|index| (index, Err(error.clone())))
                .collect(),
        }
    }

    async fn keys_for(
        &self,
        custody: Jurisdiction,
        events: &[Event<'_>],
    ) -> Result<Vec<KeyChoice>, FieldError> {
        let latest = events.iter().map(|event| event.at).max();
        let has_numbers = events.iter().any(|event| event.is_number);
        let schedule = self
            .checked_schedule(custody, latest.unwrap_or_default(), has_numbers)
            .await?;
        let mut numbers: Vec<KeyChoice> = events
            .iter()
            .map(|event| KeyChoice::new(key_at(&schedule, event.at.minute())))
            .collect();
        let Some(served) = self.custodies.get(&custody) else {
            return Ok(numbers);
        };

        let mut candidates = Vec::new();
        let mut places = Vec::new();
        for (index, event) in events.iter().enumerate() {
            if event.is_number && numbers[index].newest > 1 {
                let first = pseudonym(&served.pseudonym_key, event.account);
                for (number, subject) in
                    (1..=numbers[index].newest).zip(served.pseudonym_key.all_pseudonyms(first))
                {
                    candidates.push((index, number));
                    places.push((custody, subject));
                }
            }
        }

        let in_use = self
            .ask_about(Topic::InUse, &places)
            .await
            .map_err(|error| unreachable(custody, &error))?;

        // The candidates ascend, so the newest pseudonym with numbers wins.
        for ((index, number), is_in_use) in candidates.into_iter().zip(in_use) {
            if is_in_use {
                numbers[index].stored = number;
            }
        }

        Ok(numbers)
    }
}

/// Returns the temporary reason for not sending an event to a jurisdiction that has no leader.
fn leaderless(jurisdiction: Jurisdiction) -> FieldError {
    unreachable(jurisdiction, &"no vault leads a group for its records")
}

fn unreachable(jurisdiction: Jurisdiction, cause: &dyn std::fmt::Display) -> FieldError {
    let message = format!("the vaults of {jurisdiction} did not answer: {cause}");
    FieldError::new("record", FieldErrorCode::NoSession, &message)
}

//! Stores a call's admitted records. Each step works on the whole call, so that the hashes of many
//! records are computed together.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use axum::http::header::RETRY_AFTER;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use bailiwick_api::edge::{FieldError, FieldErrorCode, RecordResult, RecordStatus};
use bailiwick_client::normalise::format_record_id;
use bailiwick_client::sealing::{
    Appended, PreparedRecord, Sealed, Sealing, SealingError, store_until,
};
use bailiwick_daemon::clock;
use bailiwick_service::http::Problem;
use bailiwick_threshold::{RecordToSeal, identifier_pseudonyms, pseudonyms};
use bailiwick_types::{Category, Name, ShardId};
use futures::FutureExt;

use super::admission::{Admission, Admissions, ValidRecord};
use super::api::compute;
use super::key_choice::{Event, KeyChoice};
use super::metrics::AccountChange;
use super::propagation::Confirmation;
use super::silence::Patience;
use super::time_checks::status_after;
use super::{Custody, Edge};

/// The `Retry-After` value, in seconds, when the edge is overloaded.
const OVERLOADED_PAUSE: HeaderValue = HeaderValue::from_static("1");
/// The `Retry-After` value, in seconds, when the jurisdiction is frozen. It is longer because a
/// freeze lasts until an operator ends it.
const FROZEN_PAUSE: HeaderValue = HeaderValue::from_static("10");

/// A call whose records are ready to be sealed. Each `usize` is a record's index in the call.
#[derive(Default)]
struct PreparedCall {
    /// One result for each of the call's records. It is final only for those that are not stored.
    results: Vec<RecordResult>,
    records: Vec<PreparedRecord>,
    /// The index of each of `records`.
    places: Vec<usize>,
    /// The phone numbers that their accounts' other pseudonyms must hear of.
    confirmations: Vec<(usize, Confirmation)>,
}

/// A record whose pseudonym key has been chosen.
struct KeyedRecord<'a> {
    place: usize,
    valid: ValidRecord,
    served: &'a Custody,
    choice: KeyChoice,
}

impl KeyedRecord<'_> {
    fn category(&self) -> Category {
        self.valid.record.plaintext.category()
    }

    fn is_searched(&self) -> bool {
        self.served.search.contains(&self.category())
    }
}

impl Edge {
    /// Seals and stores a call's records, and returns one result for each, in order. The error is
    /// the HTTP response for a call that stored nothing.
    pub(super) async fn put(
        self: &Arc<Self>,
        backend: &Name,
        records: Vec<Admission>,
    ) -> Result<Vec<RecordResult>, Response> {
        let begun = Instant::now();
        let custodies = records
            .iter()
            .flatten()
            .map(|valid| valid.record.custody)
            .collect();

        let without_id = records
            .iter()
            .flatten()
            .filter(|valid| valid.lacks_id())
            .count();
        self.metrics.feeds.note_without_id(backend, without_id);

        let patience = Patience::new(self, custodies);
        let Admissions {
            records,
            too_old,
            former_endings,
        } = self.admit(backend, records, &patience).await;
        let events: Vec<Event<'_>> = records.iter().flatten().map(event).collect();
        let keys = self.choose_keys(&events, &patience).await;

        let edge = self.clone();
        let call = compute(records.len(), move || edge.prepare(records, keys)).await?;
        let mut changes = self.metrics.pending_changes();
        let now = clock::now();
        for (place, prepared) in call.places.iter().zip(&call.records) {
            let plaintext = &prepared.record.plaintext;
            if plaintext.category() == Category::Phone {
                changes.add(
                    *place,
                    AccountChange::for_number(plaintext.observed_at(), now),
                );
            }
        }

        let mut results = call.results;
        let abandoned = |shard: ShardId| patience.until_abandoned(shard.jurisdiction).boxed();
        let outcomes = store_until(self.groups_for(&call.records), call.records, abandoned).await;
        let mut has_stored = false;
        let mut overloaded = false;

        let mut frozen = false;
        for (place, outcome) in call.places.into_iter().zip(outcomes) {
            has_stored |= outcome.is_ok();
            overloaded |= matches!(outcome, Err(SealingError::Overloaded));
            frozen |= matches!(outcome, Err(SealingError::Frozen));
            if changes_nothing(&outcome) {
                changes.remove(place);
            }

            (results[place].status, results[place].error) = match outcome {
                Ok(appended) => appended_status(appended),
                Err(error) => sealing_failure(&error),
            };
        }

        let too_old: Vec<Event<'_>> = too_old.iter().map(event).collect();
        self.announce(backend, call.confirmations, &results, &too_old)
            .await;
        self.metrics.put(begun.elapsed());
        if overloaded {
            self.metrics.overloaded.inc();
        }

        // If nothing was stored for a temporary reason, tell the caller to retry the whole call.
        if !has_stored && overloaded {
            let text = "the cluster cannot keep up with the records that this edge is sending; \
                        nothing was stored: send the same call again later";
            return Err(unavailable("overloaded", text, OVERLOADED_PAUSE));
        }
        if !has_stored && frozen {
            let text = "the records' jurisdiction is frozen; nothing was stored: send the same \
                        call again later";
            return Err(unavailable("frozen", text, FROZEN_PAUSE));
        }

        self.metrics.records(&results);
        self.end_former_numbers(backend, former_endings, &mut results, patience)
            .await;
        Ok(results)
    }

    /// Returns the groups that store these records, as far as the edge has learnt of them.
    fn groups_for(&self, records: &[PreparedRecord]) -> Vec<&Sealing> {
        let shards: BTreeSet<ShardId> = records.iter().map(|record| record.shard).collect();
        let group = |shard: ShardId| {
            let served = self.custodies.get(&shard.jurisdiction)?;
            served.sealing.of(shard.partition)
        };
        shards.into_iter().filter_map(group).collect()
    }

    /// Pseudonymises a call's records, and computes the values that are stored beside them. `keys`
    /// has an entry for each admitted record.
    fn prepare(
        &self,
        records: Vec<Admission>,
        keys: Vec<Result<KeyChoice, FieldError>>,
    ) -> PreparedCall {
        let mut call = PreparedCall::default();
        let mut keyed = self.begin_results(records, keys, &mut call);
        self.identify_rows(&mut keyed);

        let subjects = pseudonyms(keyed.iter().map(|keyed| {
            let account = keyed.valid.record.account.as_str();
            (&keyed.served.pseudonym_key, account)
        }));
        let searched = keyed.iter().filter(|keyed| keyed.is_searched());
        let mut identifiers = identifier_pseudonyms(
            searched.map(|keyed| (&keyed.served.pseudonym_key, &keyed.valid.record.plaintext)),
        )
        .into_iter();

        call.records.reserve(keyed.len());
        call.places.reserve(keyed.len());

        for (keyed, first_pseudonym) in keyed.into_iter().zip(subjects) {
            let category = keyed.category();
            let is_searched = keyed.is_searched();
            let place = keyed.place;
            let served = keyed.served;
            let version = keyed.choice.stored;

            let subject = served
                .pseudonym_key
                .pseudonym_under(version, first_pseudonym);
            if category == Category::Phone {
                let stored = Some((subject, keyed.valid.record.id));
                for confirmation in self.confirmations_for_places(&event(&keyed.valid), stored) {
                    call.confirmations.push((place, confirmation));
                }
            }

            let record = keyed.valid.record;
            call.results[place].id = Some(format_record_id(&record.id));
            let minute = record.plaintext.observed_at().minute();
            let shard = served.sealing.shard_for(&subject, category, minute);
            let to_seal = RecordToSeal {
                record: record.id,
                subject,
                plaintext: record.plaintext,
            };
            let mut prepared = PreparedRecord::new(shard, to_seal, version);
            if is_searched {
                prepared.identifier = identifiers.next();
                prepared.account = Some(record.account);
            }

            call.places.push(place);
            call.records.push(prepared);
        }

        let events = call.records.iter().map(|prepared| &prepared.record);
        let ranks = self
            .record_key
            .ranks_of(events.map(|record| (record.subject, &record.plaintext)));
        for (prepared, rank) in call.records.iter_mut().zip(ranks) {
            prepared.rank = rank;
        }

        call
    }

    /// Starts the result of each record, and counts it. Returns the records that can be stored.
    fn begin_results(
        &self,
        records: Vec<Admission>,
        keys: Vec<Result<KeyChoice, FieldError>>,
        call: &mut PreparedCall,
    ) -> Vec<KeyedRecord<'_>> {
        let mut keyed = Vec::with_capacity(keys.len());
        let mut keys = keys.into_iter();
        call.results.reserve(records.len());

        for (place, admission) in records.into_iter().enumerate() {
            let valid = match admission {
                Ok(valid) => valid,
                Err(error) => {
                    if error.code == FieldErrorCode::Unplanned {
                        self.metrics.unplanned(RecordStatus::Refused);
                    }
                    call.results
                        .push(bare_result(status_after(&error), Some(error)));
                    continue;
                }
            };

            let record = &valid.record;
            if record.is_unplanned {
                self.metrics.unplanned(RecordStatus::Stored);
            }

            let mut result = RecordResult {
                custody: Some(record.custody),
                basis: Some(record.basis),
                territory: record.territory,
                ..bare_result(RecordStatus::Unknown, None)
            };

            match (self.custodies.get(&record.custody), keys.next()) {
                (Some(served), Some(Ok(choice))) => keyed.push(KeyedRecord {
                    place,
                    valid,
                    served,
                    choice,
                }),
                (Some(_), Some(Err(error))) => {
                    result.id = Some(format_record_id(&record.id));
                    result.error = Some(error);
                }
                // Normalisation chooses only served jurisdictions, and each record has a choice.
                _ => {}
            }

            call.results.push(result);
        }

        self.metrics.custody(&call.results);
        keyed
    }

    /// Gives each row of `POST /v1/numbers` its id.
    fn identify_rows(&self, records: &mut [KeyedRecord<'_>]) {
        for keyed in records.iter_mut().filter(|keyed| keyed.valid.is_row) {
            let record = &mut keyed.valid.record;
            let key = &keyed.served.pseudonym_key;
            let name = key.private_name(keyed.choice.newest, &record.account);
            let since = record.plaintext.observed_at();
            record.id = self.record_key.id_of_row(&name, record.custody, since);
        }
    }
}

fn event(valid: &ValidRecord) -> Event<'_> {
    let record = &valid.record;
    Event {
        custody: record.custody,
        account: &record.account,
        at: record.plaintext.observed_at(),
        is_number: record.plaintext.category() == Category::Phone,
    }
}

/// Returns a result that names no record and no jurisdiction.
pub(super) fn bare_result(status: RecordStatus, error: Option<FieldError>) -> RecordResult {
    RecordResult {
        id: None,
        status,
        custody: None,
        basis: None,
        territory: None,
        error,
    }
}

/// Returns whether a record was stored before, or certainly has not been stored.
fn changes_nothing(outcome: &Result<Appended, SealingError>) -> bool {
    match outcome {
        Ok(appended) => matches!(appended.sealed, Sealed::Duplicate),
        Err(error) => matches!(
            error,
            SealingError::Overloaded | SealingError::Frozen | SealingError::NoSession(_)
        ),
    }
}

/// Maps the vaults' answer about a record to its status and error.
fn appended_status(appended: Appended) -> (RecordStatus, Option<FieldError>) {
    match appended.sealed {
        Sealed::Stored => (RecordStatus::Stored, None),
        Sealed::Duplicate => (RecordStatus::Duplicate, None),
        Sealed::Conflict if appended.is_erased => (RecordStatus::Refused, Some(erased_error())),
        Sealed::Conflict => (RecordStatus::Refused, Some(conflict_error())),
        Sealed::Unknown => (RecordStatus::Unknown, None),
    }
}

/// Maps a sealing error to a record's status and error. A temporary failure gives `Unknown`, so
/// that the backend sends the record again.
fn sealing_failure(error: &SealingError) -> (RecordStatus, Option<FieldError>) {
    let (status, code) = match error {
        SealingError::Overloaded => (RecordStatus::Unknown, FieldErrorCode::Overloaded),
        SealingError::Frozen => (RecordStatus::Unknown, FieldErrorCode::Frozen),
        SealingError::NoSession(_) => (RecordStatus::Unknown, FieldErrorCode::NoSession),
        SealingError::Stopped => (RecordStatus::Unknown, FieldErrorCode::Stopping),
        SealingError::Refused(_) => (RecordStatus::Refused, FieldErrorCode::ShardRefused),
        SealingError::Record(_) => (RecordStatus::Refused, FieldErrorCode::NotSealable),
    };
    (
        status,
        Some(FieldError::new("record", code, &error.to_string())),
    )
}

pub(super) fn conflict_error() -> FieldError {
    let message = "another record has this id: give each record its own id";
    FieldError::new("id", FieldErrorCode::Conflict, message)
}

fn erased_error() -> FieldError {
    let message = "the account was deleted or erased at this time or later";
    FieldError::new("account", FieldErrorCode::ERASED, message)
}

/// Builds a 503 response, which says that nothing was stored and that the call may be retried after
/// `retry_after` seconds.
fn unavailable(code: &str, message: &str, retry_after: HeaderValue) -> Response {
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "body", code, message)
        .with(RETRY_AFTER, retry_after)
        .into_response()
}

#[cfg(test)]
mod tests;

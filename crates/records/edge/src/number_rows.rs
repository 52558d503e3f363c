//! Translates the rows of `POST /v1/numbers` into the events that the vaults know. They order
//! events by time, so the row with the latest `since` wins without anything being read.
//!
//! ```text
//! a number         a record, whose id is derived from the custody, the account and `since`
//! null             an ending that names no number
//! former_custody   one more such ending, in that jurisdiction
//! ```
//!
//! A row whose number or country is refused still says that the account's number has changed. Its
//! former custody gets the ending. In its own custody, the earlier number is only put in doubt,
//! because the refused one may be the same.
//!
//! # Security
//! A result must not show what is stored. It has no id, and it is the same for a new row, a
//! repeated one, and one from before its account's deletion. It would otherwise test a guess of
//! `since`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::response::Response;
use bailiwick_api::edge::{
    BackendRecord, CheckedRecord, EndingInput, FieldError, FieldErrorCode, PhoneInput,
    RecordResult, RecordStatus,
};
use bailiwick_api::number_rows::{NumberInput, NumberResult, NumberStatus, rival_numbers};
use bailiwick_client::normalise::written_value::is_placeholder;
use bailiwick_client::normalise::{NormalisedEnding, parse_numbers};
use bailiwick_daemon::clock;
use bailiwick_envelope::record::Plaintext;
use bailiwick_types::Name;

use super::Edge;
use super::admission::{Admission, dry_run_result};
use super::earlier_custody::combine;
use super::endings::{OverBudget, has_code};
use super::key_choice::Event;
use super::put::bare_result;
use super::refusals::is_temporary;
use super::silence::Patience;

/// The fields of records and endings that a row has under another name.
const RENAMED_FIELDS: [(&str, &str); 3] = [
    ("phone.number", "number"),
    ("phone.confirmed_at", "since"),
    ("ended_at", "since"),
];

/// The fields whose refusal does not stop a row from ending the account's earlier number.
const NUMBER_AND_COUNTRIES: [&str; 3] = ["phone.number", "residence", "former_custody"];

/// The events for a call's rows, each with its row's place in the call.
#[derive(Default)]
pub(super) struct Translation {
    /// The rows with a number, and the invalid ones.
    pub(super) records: Vec<(usize, Admission)>,
    /// A row's ending in its own custody comes before that in its former one.
    pub(super) endings: Vec<(usize, EndingInput)>,
    /// The refused rows that put the account's earlier number in doubt.
    pub(super) doubts: Vec<NormalisedEnding>,
}

impl Edge {
    /// Parses and validates the body of `POST /v1/numbers`. The error refuses the whole call.
    pub(super) fn translate_rows(
        &self,
        backend: &Name,
        body: &[u8],
    ) -> Result<Translation, FieldError> {
        let mut events = Translation::default();
        // The rows that say that a number has changed, without their numbers.
        let mut changes = BTreeMap::new();
        for (place, row) in parse_numbers(body)?.into_iter().enumerate() {
            let mut row = match row {
                Ok(row) => row,
                Err(error) => {
                    events.records.push((place, Err(error)));
                    continue;
                }
            };

            // An empty number is a fault of the sender's program, and must end nothing.
            let is_change = row.number.as_deref().is_none_or(|number| !is_blank(number));
            match row.number.take() {
                Some(number) => {
                    let record = self.row_record(backend, row.clone(), number);
                    events.records.push((place, record));
                }
                None => match self.row_endings(&row) {
                    Ok(endings) => {
                        let placed = endings.into_iter().map(|ending| (place, ending));
                        events.endings.extend(placed);
                    }
                    Err(error) => events.records.push((place, Err(error))),
                },
            }
            changes.extend(is_change.then_some((place, row)));
        }

        refuse_rivals(&mut events.records);
        for (place, record) in &events.records {
            if let (Err(error), Some(row)) = (record, changes.get(place))
                && NUMBER_AND_COUNTRIES.contains(&error.field.as_str())
            {
                let (doubt, ending) = self.effects_of_refused(row);
                events.doubts.extend(doubt);
                events.endings.extend(ending.map(|ending| (*place, ending)));
            }
        }

        Ok(events)
    }

    fn row_record(&self, backend: &Name, row: NumberInput, number: String) -> Admission {
        let mut record = BackendRecord::default();
        (record.account, record.residence) = (row.account, Some(row.residence));
        record.former_custody = row.former_custody;
        record.phone = Some(PhoneInput {
            number,
            confirmed_at: row.since,
        });
        let mut valid = self.validate(backend, &record.into(), clock::now())?;
        valid.is_row = true;
        Ok(valid)
    }

    /// Returns a refused row's doubt in its own custody, and its ending in a different former one,
    /// as far as those countries are valid.
    fn effects_of_refused(
        &self,
        row: &NumberInput,
    ) -> (Option<NormalisedEnding>, Option<EndingInput>) {
        let validate = |ending: &EndingInput| self.validate_ending(ending, clock::now()).ok();
        let own = validate(&ending_in(row, &row.residence));
        let own_custody = own.as_ref().map(|own| own.custody);
        let former = row
            .former_custody
            .as_deref()
            .map(|country| ending_in(row, country))
            .filter(|ending| {
                validate(ending).is_some_and(|valid| Some(valid.custody) != own_custody)
            });
        (own, former)
    }

    /// Returns the endings for a row without a number, if both of its countries are valid.
    fn row_endings(&self, row: &NumberInput) -> Result<Vec<EndingInput>, FieldError> {
        let countries = [
            ("residence", Some(&row.residence)),
            ("former_custody", row.former_custody.as_ref()),
        ];

        let mut endings = Vec::new();
        for (field, country) in countries {
            let Some(country) = country else { continue };
            let ending = ending_in(row, country);
            if let Some(error) = self.check_ending(Ok(ending.clone())).error
                && error.field == "residence"
            {
                return Err(FieldError::new(field, error.code, &error.message));
            }

            endings.push(ending);
        }

        Ok(endings)
    }

    /// Stores a call's rows, and returns one result for each, in order. The error is the HTTP
    /// response for a call that stored nothing.
    pub(super) async fn store_rows(
        self: &Arc<Self>,
        backend: &Name,
        events: Translation,
    ) -> Result<Vec<NumberResult>, Response> {
        let (places, records): (Vec<usize>, Vec<_>) = events.records.into_iter().unzip();
        let if_unavailable: Vec<_> = records.iter().map(unsent_result).collect();
        let doubts: Vec<Event<'_>> = events.doubts.iter().map(Event::of_ending).collect();
        self.announce(backend, Vec::new(), &[], &doubts).await;

        let stored = match self.put(backend, records).await {
            Ok(results) => results,
            Err(response) if events.endings.is_empty() => return Err(response),
            // A frozen jurisdiction must not hold up the endings in the others.
            Err(_) => if_unavailable,
        };

        let mut by_place: BTreeMap<_, _> = places.into_iter().zip(stored).collect();
        let (places, endings): (Vec<usize>, Vec<_>) = events
            .endings
            .into_iter()
            .map(|(place, ending)| (place, Ok(ending)))
            .unzip();
        let ended = self
            .end_numbers(Some(backend), endings, OverBudget::Accept)
            .await;

        for (place, result) in places.into_iter().zip(ended) {
            by_place
                .entry(place)
                .and_modify(|own| combine(own, result.clone()))
                .or_insert(result);
        }

        let mut results: Vec<_> = by_place.into_values().map(conceal).collect();
        let reply = results.iter().map(row_result).collect();

        // Under some policies a present number expires, and repeating its row must raise no alert.
        results.retain(|result| !has_code(result, FieldErrorCode::PAST_RETENTION));
        self.metrics.answered_each(backend, &results);
        self.metrics.changes_answered(backend, &results);
        Ok(reply)
    }

    /// Returns the results of a dry run, in order.
    pub(super) async fn check_rows(
        self: &Arc<Self>,
        backend: &Name,
        events: Translation,
    ) -> Vec<CheckedRecord> {
        let (places, records): (Vec<usize>, Vec<_>) = events.records.into_iter().unzip();
        let patience = Patience::new(self, BTreeSet::new());
        let admitted = self.admit(backend, records, &patience).await;
        let checked = admitted.records.into_iter().map(dry_run_result);
        let mut by_place: BTreeMap<_, _> = places.into_iter().zip(checked).collect();
        for (place, ending) in events.endings {
            let check = || self.check_ending(Ok(ending));
            by_place.entry(place).or_insert_with(check);
        }
        let rename = |checked: CheckedRecord| CheckedRecord {
            error: checked.error.map(with_row_fields),
            ..checked
        };
        by_place.into_values().map(rename).collect()
    }
}

fn is_blank(number: &str) -> bool {
    number.trim().is_empty() || is_placeholder(number, false)
}

/// Returns the ending of whichever number a row's account had in `country`.
fn ending_in(row: &NumberInput, country: &str) -> EndingInput {
    let mut ending = EndingInput::default();
    (ending.account, ending.ended_at) = (row.account.clone(), row.since.clone());
    ending.residence = Some(country.to_owned());
    ending
}

/// Refuses the rows that give one account different numbers with the same `since`. The vaults would
/// keep the first, and take the others for its repetitions.
fn refuse_rivals(records: &mut [(usize, Admission)]) {
    let mut by_instant = BTreeMap::<_, Vec<(usize, &str)>>::new();
    for (index, (_, admission)) in records.iter().enumerate() {
        if let Ok(valid) = admission
            && let Plaintext::Phone(phone) = &valid.record.plaintext
        {
            let instant = (valid.record.account.as_str(), phone.confirmed_at);
            let rows = by_instant.entry(instant).or_default();
            rows.push((index, phone.digits.as_str()));
        }
    }

    let rivals: Vec<usize> = by_instant
        .into_values()
        .filter(|rows| rows.iter().any(|(_, digits)| *digits != rows[0].1))
        .flatten()
        .map(|(index, _)| index)
        .collect();
    for index in rivals {
        records[index].1 = Err(rival_numbers("phone.number"));
    }
}

/// Returns the result of a row that the vaults did not take.
fn unsent_result(record: &Admission) -> RecordResult {
    match record {
        Ok(_) => bare_result(RecordStatus::Unknown, None),
        Err(error) => bare_result(RecordStatus::Refused, Some(error.clone())),
    }
}

/// Removes from an event's result all that depends on what is stored. Only the row itself can have
/// its id, so a conflict means that it is stored under another of the account's pseudonyms.
fn conceal(mut result: RecordResult) -> RecordResult {
    let is_known = result.status == RecordStatus::Duplicate
        || has_code(&result, FieldErrorCode::ERASED)
        || has_code(&result, FieldErrorCode::Conflict.as_str());
    if is_known {
        (result.status, result.error) = (RecordStatus::Stored, None);
    } else if result.error.as_ref().is_some_and(is_temporary) {
        result.status = RecordStatus::Unknown;
    }
    result.error = result.error.map(with_row_fields);
    result
}

fn row_result(result: &RecordResult) -> NumberResult {
    let status = match result.status {
        RecordStatus::Stored | RecordStatus::Duplicate => NumberStatus::Accepted,
        RecordStatus::Refused => NumberStatus::Refused,
        RecordStatus::Unknown => NumberStatus::Unknown,
    };
    let mut row = NumberResult::new(status, result.error.clone());
    (row.custody, row.basis) = (result.custody, result.basis);
    row
}

/// Gives an error the names of a row's fields. Its message lists any further faults with their
/// fields.
fn with_row_fields(mut error: FieldError) -> FieldError {
    for (name, in_row) in RENAMED_FIELDS {
        error.field = error.field.replace(name, in_row);
        error.message = error.message.replace(name, in_row);
    }
    error
}

#[cfg(test)]
mod tests {
    use RecordStatus::{Duplicate, Refused, Stored, Unknown};
    use serde_json::json;

    use super::*;

    #[test]
    fn a_result_shows_nothing_that_is_stored() {
        let shown = |status, code: Option<&str>| {
            let error = code.map(|code| FieldError::new("ended_at", code, "a reason"));
            let mut result = bare_result(status, error);
            result.id = Some("0bd4f521-4813-8952-712e-9584ef9db8e5".to_owned());
            json!(row_result(&conceal(result)))
        };
        for (status, code) in [
            (Stored, None),
            (Duplicate, None),
            (Refused, Some("erased")),
            (Refused, Some("conflict")),
        ] {
            assert_eq!(shown(status, code), json!({ "status": "accepted" }));
        }

        for (status, code, expected) in [
            (Refused, "future", "refused"),
            (Refused, "over_budget", "unknown"),
            (Refused, "shard_refused", "unknown"),
            (Unknown, "frozen", "unknown"),
        ] {
            let error = json!({ "field": "since", "code": code, "message": "a reason" });
            let expected = json!({ "status": expected, "error": error });
            assert_eq!(shown(status, Some(code)), expected);
        }
    }
}

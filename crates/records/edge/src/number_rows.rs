//! Translates the rows of `POST /v1/numbers` into the events that the vaults know. They order
//! events by time, so the row with the latest `since` wins without anything being read.
//!
//! ```text
//! a number         a concealed record, whose id is derived from the custody, the account and `since`
//! null             an ending that names no number
//! former_custody   one more such ending, in that jurisdiction
//! ```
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
use bailiwick_api::number_rows::{NumberInput, NumberResult, NumberStatus};
use bailiwick_client::normalise::parse_numbers;
use bailiwick_daemon::clock;
use bailiwick_types::Name;

use super::Edge;
use super::admission::{Admission, dry_run_result};
use super::earlier_custody::combine;
use super::endings::{OverBudget, has_code};
use super::put::bare_result;
use super::refusals::is_temporary;
use super::silence::Patience;

/// The fields of records and endings that a row has under another name.
const RENAMED_FIELDS: [(&str, &str); 3] = [
    ("phone.number", "number"),
    ("phone.confirmed_at", "since"),
    ("ended_at", "since"),
];

/// The events for a call's rows, each with its row's place in the call.
#[derive(Default)]
pub(super) struct Translation {
    /// The rows with a number, and the invalid ones.
    pub(super) records: Vec<(usize, Admission)>,
    /// A row's ending in its own custody comes before that in its former one.
    pub(super) endings: Vec<(usize, EndingInput)>,
}

impl Edge {
    /// Parses and validates the body of `POST /v1/numbers`. The error refuses the whole call.
    pub(super) fn translate_rows(
        &self,
        backend: &Name,
        body: &[u8],
    ) -> Result<Translation, FieldError> {
        let mut events = Translation::default();
        for (place, row) in parse_numbers(body)?.into_iter().enumerate() {
            match row {
                Ok(row) if row.number.is_none() => match self.row_endings(row) {
                    Ok(endings) => {
                        let placed = endings.into_iter().map(|ending| (place, ending));
                        events.endings.extend(placed);
                    }
                    Err(error) => events.records.push((place, Err(error))),
                },
                row => {
                    let record = row.and_then(|row| self.row_record(backend, row));
                    events.records.push((place, record));
                }
            }
        }

        Ok(events)
    }

    fn row_record(&self, backend: &Name, row: NumberInput) -> Admission {
        let mut record = BackendRecord::default();
        (record.account, record.residence) = (row.account, Some(row.residence));
        record.former_custody = row.former_custody;
        record.phone = row.number.map(|number| PhoneInput {
            number,
            confirmed_at: row.since,
        });
        let mut valid = self.validate(backend, &record.into(), clock::now())?;
        (valid.is_concealed, valid.is_row) = (true, true);
        Ok(valid)
    }

    /// Returns the endings for a row without a number. It checks both countries first, so that a
    /// row is never refused in part.
    fn row_endings(&self, row: NumberInput) -> Result<Vec<EndingInput>, FieldError> {
        let countries = [
            ("residence", Some(row.residence)),
            ("former_custody", row.former_custody),
        ];

        let mut endings = Vec::new();
        for (field, country) in countries.into_iter().filter(|(_, given)| given.is_some()) {
            let mut ending = EndingInput::default();
            (ending.account, ending.ended_at) = (row.account.clone(), row.since.clone());
            ending.residence = country;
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
    ) -> Result<Vec<CheckedRecord>, Response> {
        let (places, records): (Vec<usize>, Vec<_>) = events.records.into_iter().unzip();
        let patience = Patience::new(self, BTreeSet::new());
        let admitted = self.admit(backend, records, &patience).await?;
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
        Ok(by_place.into_values().map(rename).collect())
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

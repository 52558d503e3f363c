//! Lists each period of a phone number once, with its first and its last confirmation.
//!
//! A phone number has a stored record for each time that it was confirmed. `merge` folds those
//! into one entry, and [`separate`] takes the last one out again, so that a theft which is declared
//! later can mark it by its own time of storage.

use std::collections::BTreeMap;

use bailiwick_types::Timestamp;

use crate::record::AnswerRecord;
pub use crate::record::LastConfirmation;

impl AnswerRecord {
    /// Returns the record of the number's last confirmation, if that is not this record.
    pub(crate) fn last_record(&self) -> Option<Self> {
        let last = self.last_confirmation.clone()?;
        Some(Self {
            at: last.at,
            record: last.record,
            stored_from: last.stored_from,
            stored_until: last.stored_until,
            last_confirmation: None,
            ..self.clone()
        })
    }

    /// Returns the time of the number's last confirmation in the answer.
    pub(crate) fn last_confirmed_at(&self) -> &str {
        let last = self.last_confirmation.as_ref();
        last.map_or(&self.at, |last| &last.at)
    }
}

/// Turns the last confirmation of each entry of a package into a record of its own.
pub fn separate(records: Vec<AnswerRecord>) -> Vec<AnswerRecord> {
    let split = |record: AnswerRecord| {
        let last = record.last_record();
        let first = AnswerRecord {
            last_confirmation: None,
            ..record
        };
        [Some(first), last]
    };
    records.into_iter().flat_map(split).flatten().collect()
}

/// Keeps one entry for each period of a number. `records` must be sorted by time within an account.
pub(crate) fn merge(records: Vec<AnswerRecord>) -> Vec<AnswerRecord> {
    let mut merged: Vec<AnswerRecord> = Vec::new();
    let mut positions = BTreeMap::new();
    for mut record in records {
        if record.from.is_none() {
            merged.push(record);
            continue;
        }

        record
            .at_least_until
            .take_if(|_| record.elsewhere.confirmed_again.is_some());

        // Two periods have the same start if the number ended and came back within a minute. A
        // confirmation that may be forged must neither hide a genuine one nor pass for one.
        let period = (
            [&record.account, &record.value].map(String::clone),
            [&record.from, &record.until, &record.at_least_until].map(Option::clone),
            (record.account_deleted_at.clone(), record.suspect),
            [
                &record.elsewhere.confirmed_again,
                &record.elsewhere.unbroken_from,
            ]
            .map(Option::clone),
        );

        let position = *positions.entry(period).or_insert(merged.len());
        match merged.get_mut(position) {
            None => merged.push(record),
            Some(first) if first.at == record.at => {}
            Some(first) => {
                first.last_confirmation = Some(LastConfirmation {
                    at: record.at,
                    record: record.record,
                    stored_from: record.stored_from,
                    stored_until: record.stored_until,
                });
            }
        }
    }

    // A program that knows only the two older fields would otherwise read that no end was reported.
    for record in &mut merged {
        if record.from.is_some() && record.elsewhere.confirmed_again.is_some() {
            let last = Timestamp::parse_rfc3339(record.last_confirmed_at()).ok();
            record.at_least_until = last.map(|at| at.minute().to_string());
        }
    }

    merged
}

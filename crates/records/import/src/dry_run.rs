//! `record import --dry-run`: asks the edge what would happen to the rows of a file. Nothing is
//! stored.

use std::collections::BTreeMap;

use bailiwick_api::edge::{
    BATCH_RECORDS, CheckedRecord, EndingInput, FieldError, FieldErrorCode, PutRecords, RecordInput,
};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::failure::calls::edge_failure;
use bailiwick_types::Jurisdiction;
use serde::Serialize;

use super::edge_sink::{ending, endings};
use super::number_rows;
use super::source::{Line, Source};
use super::times::ShownOrder;
use super::transfer::{Places, Summary};

/// The number of rows to show as a sample.
const SHOWN: usize = 5;
/// The maximum number of ids to remember, which takes about 40 MB with their records. A file that
/// mistakenly uses user ids as record ids repeats one well before this limit.
const MAX_REMEMBERED_IDS: usize = 100_000;

/// A row as it would be stored.
#[derive(Debug, Serialize)]
pub struct Shown {
    /// The row's line.
    pub line: u64,
    /// The record with its jurisdiction and the basis for that choice, or the reason that it would
    /// be refused.
    #[serde(flatten)]
    pub checked: CheckedRecord,
    /// The row's contents, if it reports that an account no longer has its phone number. Such a row
    /// has no record.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ending: Option<EndingInput>,
}

/// The result of a dry run over a file.
#[derive(Debug, Default, Serialize)]
pub struct Checked {
    /// The number of records that would be stored, or are stored already.
    pub records: u64,
    /// The number of those records in each jurisdiction.
    pub places: Places,
    /// Rows that would be refused, and why.
    #[serde(flatten)]
    pub refused: Summary,
    /// The file's first rows, as a sample.
    pub first: Vec<Shown>,
    /// The order in which ambiguous dates are read, with the line that shows it.
    pub dates: Vec<ShownOrder>,
}

/// Asks the edge to check every row, without storing any.
///
/// # Errors
/// Returns [`Failure`] if the edge does not answer, or if the rest of the file cannot be read.
pub async fn check(edge: &EdgeClient, source: &mut Source) -> Result<Checked, Failure> {
    check_rows(edge, source, false).await
}

/// Asks the edge to validate every row of a file that lists accounts which no longer have their
/// phone numbers. Nothing is stored.
///
/// # Errors
/// As [`check`].
pub async fn check_endings(edge: &EdgeClient, source: &mut Source) -> Result<Checked, Failure> {
    check_rows(edge, source, true).await
}

async fn check_rows(
    edge: &EdgeClient,
    source: &mut Source,
    has_endings: bool,
) -> Result<Checked, Failure> {
    let mut checked = Checked::default();
    let mut ids = GivenIds::default();
    loop {
        let lines: Vec<Line> = source
            .by_ref()
            .take(BATCH_RECORDS)
            .collect::<Result<_, _>>()
            .map_err(|fault| {
                Failure::refused(
                    "could not check the whole file",
                    fault.to_string(),
                    fault.remedy,
                )
            })?;
        if lines.is_empty() {
            return Ok(checked);
        }

        let call = PutRecords {
            records: lines
                .iter()
                .filter_map(|line| line.record.as_ref().ok().cloned())
                .collect(),
        };
        let mut answers = if call.records.is_empty() {
            Vec::new()
        } else {
            let reply = if has_endings {
                edge.check_endings(&endings(call.records)).await
            } else if source.has_numbers() {
                edge.check_numbers(&number_rows::call(call.records)).await
            } else {
                edge.check(&call).await
            };
            reply.map_err(|error| edge_failure(&error))?.results
        }
        .into_iter();

        for line in lines {
            let is_ending = |row: &&RecordInput| {
                let is_empty = row
                    .phone
                    .as_ref()
                    .is_some_and(|phone| phone.number.is_empty());
                has_endings || (source.has_numbers() && is_empty)
            };

            let row = line.record.as_ref().ok().filter(is_ending).cloned();
            let answer = match &line.record {
                Ok(record) if record.id.is_some() && source.has_records() => {
                    answers.next().map(|answer| ids.check(answer))
                }
                Ok(_) => answers.next(),
                Err(error) => Some(refused_record(error.clone())),
            };

            // There is one answer for each record.
            if let Some(answer) = answer {
                if let (Ok(record), None) = (&line.record, &answer.error) {
                    checked.refused.fallback.add(answer.basis, record);
                }
                checked.add(line.number, answer, row.map(ending));
            }
        }
    }
}

fn refused_record(error: FieldError) -> CheckedRecord {
    CheckedRecord {
        record: None,
        custody: None,
        basis: None,
        territory: None,
        error: Some(error),
    }
}

/// The records that have explicit ids in the file, by jurisdiction and id. A dry run must find
/// repeated ids itself, because the edge does not remember the records that it only checks.
#[derive(Default)]
struct GivenIds(BTreeMap<(Option<Jurisdiction>, String), RecordInput>);

impl GivenIds {
    /// Refuses a record if an earlier, different record has the same id, as a real import would.
    fn check(&mut self, checked: CheckedRecord) -> CheckedRecord {
        let Some(mut record) = checked.record.clone() else {
            return checked;
        };

        let key = (checked.custody, record.id.take().unwrap_or_default());

        // The residence only decides the jurisdiction, so it is not part of the content to compare.
        record.residence = None;
        match self.0.get(&key) {
            Some(known) if *known != record => {
                let message =
                    "an earlier record of the file has this id: give each record its own, or none";
                refused_record(FieldError::new("id", FieldErrorCode::Conflict, message))
            }
            Some(_) => checked,
            None => {
                if self.0.len() < MAX_REMEMBERED_IDS {
                    self.0.insert(key, record);
                }
                checked
            }
        }
    }
}

impl Checked {
    fn add(&mut self, line: u64, checked: CheckedRecord, ending: Option<EndingInput>) {
        match &checked.error {
            Some(error) => self.refused.refuse(line, error),
            None => {
                self.records += 1;
                self.places.add(checked.custody);
            }
        }
        if self.first.len() < SHOWN {
            self.first.push(Shown {
                line,
                checked,
                ending,
            });
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    fn checked(id: &str, custody: &str, number: &str) -> CheckedRecord {
        let record = format!(
            r#"{{"id":"{id}","account":"a","phone":{{"number":"{number}","confirmed_at":"2026-12-21T08:00:00Z"}}}}"#
        );
        CheckedRecord {
            record: Some(serde_json::from_str(&record).unwrap()),
            custody: Some(custody.parse().unwrap()),
            basis: None,
            territory: None,
            error: None,
        }
    }

    /// Otherwise a dry run would find nothing wrong with a file in which the real import refuses
    /// most rows.
    #[test]
    fn an_id_names_one_record_of_a_file() {
        let mut ids = GivenIds::default();
        for (id, custody, number, is_refused) in [
            ("1", "FR", "+33199001201", false),
            ("1", "FR", "+33199001201", false),
            ("1", "FR", "+33199001202", true),
            ("1", "DE", "+33199001202", false),
            ("2", "FR", "+33199001202", false),
        ] {
            let error = ids.check(checked(id, custody, number)).error;
            assert_eq!(error.is_some(), is_refused, "{id} {custody} {number}");
        }
    }
}

//! `record import --dry-run`: asks the edge what would happen to the rows of a file. Nothing is
//! stored.

use std::collections::BTreeMap;

use bailiwick_api::edge::{
    BATCH_RECORDS, CheckedRecord, FieldError, FieldErrorCode, PutRecords, RecordInput,
};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_service::failure::Failure;
use bailiwick_service::failure::calls::edge_failure;
use bailiwick_types::Jurisdiction;
use serde::Serialize;

use super::source::{Line, Source};
use super::times::ShownOrder;
use super::transfer::{Places, Summary};

/// Rows that are shown.
const SHOWN: usize = 5;
/// Ids that are remembered, some 40 MB with their records. A file that gives the ids of its users repeats them sooner.
const IDS: usize = 100_000;

/// A row as it would be stored.
#[derive(Debug, Serialize)]
pub struct Shown {
    /// The row's line.
    pub line: u64,
    /// The record, its custody and what that follows from; or why it would be refused.
    #[serde(flatten)]
    pub checked: CheckedRecord,
}

/// What would happen to a file's records.
#[derive(Debug, Default, Serialize)]
pub struct Checked {
    /// Rows that would be stored, or are already.
    pub records: u64,
    /// Their jurisdictions.
    pub places: Places,
    /// Rows that would be refused, and why.
    #[serde(flatten)]
    pub refused: Summary,
    /// The first rows.
    pub first: Vec<Shown>,
    /// How dates are read that could be in either order, and why.
    pub dates: Vec<ShownOrder>,
}

/// Has the edge check every row.
///
/// # Errors
/// [`Failure`] when it does not answer, or the rest of the file cannot be read.
pub async fn check(edge: &EdgeClient, source: &mut Source) -> Result<Checked, Failure> {
    let (mut checked, mut ids) = (Checked::default(), GivenIds::default());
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
        let mut answers = match call.records.is_empty() {
            true => Vec::new(),
            false => {
                edge.check(&call)
                    .await
                    .map_err(|error| edge_failure(&error))?
                    .results
            }
        }
        .into_iter();
        for line in lines {
            let answer = match line.record {
                Ok(record) if record.id.is_some() => answers.next().map(|answer| ids.check(answer)),
                Ok(_) => answers.next(),
                Err(error) => Some(refused(error)),
            };
            // There is one answer for each record.
            if let Some(answer) = answer {
                checked.add(line.number, answer);
            }
        }
    }
}

fn refused(error: FieldError) -> CheckedRecord {
    CheckedRecord {
        record: None,
        custody: None,
        basis: None,
        territory: None,
        error: Some(error),
    }
}

/// The records whose ids the file gives, by jurisdiction and id. An edge that only checks records does not know which came before.
#[derive(Default)]
struct GivenIds(BTreeMap<(Option<Jurisdiction>, String), RecordInput>);

impl GivenIds {
    /// Refuses a record whose id an earlier one has, as the edge does when it stores them.
    fn check(&mut self, checked: CheckedRecord) -> CheckedRecord {
        let Some(mut record) = checked.record.clone() else {
            return checked;
        };
        let key = (checked.custody, record.id.take().unwrap_or_default());
        // It decides about the jurisdiction alone.
        record.residence = None;
        match self.0.get(&key) {
            Some(known) if *known != record => {
                let message =
                    "an earlier record of the file has this id: give each record its own, or none";
                refused(FieldError::new("id", FieldErrorCode::Conflict, message))
            }
            Some(_) => checked,
            None => {
                if self.0.len() < IDS {
                    self.0.insert(key, record);
                }
                checked
            }
        }
    }
}

impl Checked {
    fn add(&mut self, line: u64, checked: CheckedRecord) {
        match &checked.error {
            Some(error) => self.refused.refuse(line, error),
            None => {
                self.records += 1;
                self.places.add(checked.custody);
            }
        }
        if self.first.len() < SHOWN {
            self.first.push(Shown { line, checked });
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

    /// Otherwise a dry run finds nothing wrong with a file of which the import refuses most rows.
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

//! The second pass over a file, which sends its records in concurrent batches of 1,000. Each batch
//! is retried until every record has a definite answer, or until a timeout. The edge recognises a
//! repeated record by its id, so each must have one (see the module `salt`).
//!
//! If the edge has never accepted anything, it is probably the wrong one or not set up, so the
//! import gives up soon. Otherwise the import waits longer, because a freeze or a restore takes
//! minutes.
//!
//! HTTP is hidden behind [`Sink`], and the caller prints the results.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bailiwick_api::edge::{
    BATCH_RECORDS, FieldError, FieldErrorCode, RecordInput, RecordResult, RecordStatus,
};
use bailiwick_client::normalise::parse_instant;
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_daemon::terminal::note;
use bailiwick_types::{Jurisdiction, Timestamp};
use serde::Serialize;
use tokio::task::{JoinError, JoinSet};
use tokio::time::Instant;

use super::fallback::Fallback;
use super::fault::FileFault;
use super::journal::Journal;
use super::refused::{RefusedLine, RefusedRows};
use super::source::{Line, Source, Written};
use super::times::time_of;

/// How long a batch is repeated if the edge has never accepted a record.
pub const FIRST_PATIENCE: Duration = Duration::from_secs(12);
/// The first pause between two attempts; it doubles.
const PAUSE: Duration = Duration::from_millis(100);
/// The longest pause.
const PAUSE_CEILING: Duration = Duration::from_secs(3);

/// The maximum number of distinct refusal reasons that are counted. Only an edge that invents its
/// own reasons would reach it.
const REASONS: usize = 100;

/// The destination of an import's records.
pub trait Sink: Send + Sync + 'static {
    /// Stores at most 1,000 records, and returns one result for each, in order.
    ///
    /// # Errors
    /// Returns [`Failure`]. The import retries failures of the kinds `Unreachable` and `Unknown`.
    fn put(
        &self,
        records: Vec<RecordInput>,
    ) -> impl Future<Output = Result<Vec<RecordResult>, Failure>> + Send;
}

/// The concurrency and timeouts of an import.
#[derive(Clone, Copy, Debug)]
pub struct Pace {
    /// How many batches are sent at once.
    pub in_flight: usize,
    /// How long a batch is repeated if the edge has never accepted a record.
    pub first_patience: Duration,
    /// How long a batch is repeated if the edge has accepted records before.
    pub patience: Duration,
}

/// The outcome of an import.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Summary {
    /// The number of rows skipped because an interrupted import already had their answers.
    pub skipped: u64,
    /// The number of records that this run stored.
    pub stored: u64,
    /// The number of records that were already stored.
    pub duplicate: u64,
    /// The number of rows that were refused.
    pub refused: u64,
    /// The number of refused rows that are already past their retention time.
    pub past_retention: u64,
    /// The number of refused rows whose account has been deleted or erased since.
    pub erased: u64,
    /// The number of records whose outcome is unknown.
    pub unknown: u64,
    /// The jurisdictions of the records that were stored now or before.
    pub places: Places,
    /// The stored records that went to the edge's fallback jurisdiction.
    #[serde(flatten)]
    pub fallback: Fallback,
    /// Why rows were refused.
    pub reasons: Vec<Reason>,
    /// The earliest and the latest date of the rows that this run or an interrupted one has sent. Even
    /// a refused row can end a number.
    #[serde(skip)]
    pub dates: Option<(Timestamp, Timestamp)>,
    /// The former custodies that those rows name, as they are written.
    #[serde(skip)]
    pub former_custodies: BTreeSet<String>,
}

/// Returns whether a row was refused because its account has been deleted or erased.
fn is_erased(error: &FieldError) -> bool {
    error.code.as_str() == FieldErrorCode::ERASED
}

/// How many records each jurisdiction has.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Places(BTreeMap<String, u64>);

impl Places {
    /// Counts a record.
    pub fn add(&mut self, custody: Option<Jurisdiction>) {
        if let Some(custody) = custody {
            *self.0.entry(custody.to_string()).or_default() += 1;
        }
    }
}

impl fmt::Display for Places {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let places: Vec<String> = self
            .0
            .iter()
            .map(|(jurisdiction, count)| format!("{jurisdiction} {count}"))
            .collect();
        formatter.write_str(&places.join(", "))
    }
}

/// One reason for refusing rows, with the number of rows that it affected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Reason {
    /// The reason.
    #[serde(flatten)]
    pub error: FieldError,
    /// The number of rows refused for this reason.
    pub rows: u64,
    /// The line of the first such row.
    pub first_line: u64,
}

impl Summary {
    /// Returns the number of rows that got an answer in this run.
    pub fn answered(&self) -> u64 {
        self.stored + self.duplicate + self.refused + self.unknown
    }

    fn add(&mut self, batch: &BatchResults) {
        self.stored += batch.stored;
        self.duplicate += batch.duplicate;
        self.unknown += batch.unknown;
        self.fallback.merge(&batch.fallback);
        for (jurisdiction, count) in &batch.places.0 {
            *self.places.0.entry(jurisdiction.clone()).or_default() += count;
        }
        for line in &batch.refused {
            self.refuse(line.line, &line.error);
        }
    }

    /// Notes what a row can change. `has_numbers` says whether it states an account's number.
    fn note_row(&mut self, row: &mut RecordInput, has_numbers: bool) {
        if let Some(date) = time_of(row).and_then(|(_, text)| parse_instant(text).ok()) {
            let (first, last) = self.dates.unwrap_or((date, date));
            self.dates = Some((first.min(date), last.max(date)));
        }

        // A wrong column must not fill the memory, and nothing longer is a country's code.
        if has_numbers
            && let Some(country) = row.id.as_deref().map(str::trim)
            && country.len() == 2
        {
            self.former_custodies.insert(country.to_uppercase());
        }
    }

    /// Counts a refused row.
    pub fn refuse(&mut self, line: u64, error: &FieldError) {
        self.refused += 1;
        self.past_retention += u64::from(error.code.as_str() == FieldErrorCode::PAST_RETENTION);
        self.erased += u64::from(is_erased(error));
        let known = self
            .reasons
            .iter_mut()
            .find(|reason| reason.error == *error);
        if let Some(reason) = known {
            reason.rows += 1;
            reason.first_line = reason.first_line.min(line);
        } else if self.reasons.len() < REASONS {
            self.reasons.push(Reason {
                error: error.clone(),
                rows: 1,
                first_line: line,
            });
        }
    }
}

/// A batch that is being sent.
struct Batch {
    /// The batch's number, from 0.
    number: u64,
    /// The last line of the imported file whose rows are certainly all in this batch or earlier
    /// ones. It is the line before the batch's last row, because the next batch may start on that
    /// row's line.
    last: u64,
    /// The rows that have no definite answer yet.
    pending: Vec<PendingRow>,
    /// The results of the rows that have an answer.
    answered: BatchResults,
}

struct PendingRow {
    line: u64,
    record: RecordInput,
    written: Written,
}

#[derive(Default)]
struct BatchResults {
    stored: u64,
    duplicate: u64,
    refused: Vec<RefusedLine>,
    unknown: u64,
    places: Places,
    fallback: Fallback,
    /// The jurisdictions that the results name, also those of refused rows.
    jurisdictions: BTreeSet<Jurisdiction>,
}

/// Sends the rows of a file to the edge, except those that an interrupted import has already
/// finished. It stops early, without an error, after a batch whose outcome stays unknown.
///
/// # Errors
/// Returns [`Failure`] if the edge does not answer or refuses a whole batch, or if the progress
/// file cannot be written.
pub async fn transfer<S: Sink>(
    sink: Arc<S>,
    source: Source,
    (journal, refused): (&mut Journal, &mut RefusedRows),
    pace: Pace,
    watch: impl FnMut(&Summary),
) -> Result<Summary, Failure> {
    let result = send_due(sink, source, journal, refused, pace, watch).await;
    // Save the progress even after a failure, so that the next run continues from here.
    let saved = journal.save().map_err(|error| journal_failed(&error));
    let mut summary = result?;
    // Sort by line, because batches are answered in any order.
    summary.reasons.sort_by_key(|reason| reason.first_line);
    saved.map(|()| summary)
}

async fn send_due<S: Sink>(
    sink: Arc<S>,
    mut source: Source,
    journal: &mut Journal,
    refused: &mut RefusedRows,
    pace: Pace,
    mut watch: impl FnMut(&Summary),
) -> Result<Summary, Failure> {
    let mut summary = Summary::default();
    let mut batches = 0;
    let mut calls: JoinSet<Result<Batch, Failure>> = JoinSet::new();
    let edge = Arc::new(Edge {
        sink,
        pace,
        has_answered: AtomicBool::new(false),
        is_waiting: AtomicBool::new(false),
    });

    let mut ended = false;
    loop {
        while !ended && calls.len() < pace.in_flight {
            let lines = next_lines(&mut source, journal, &mut summary)
                .map_err(|fault| file_changed_failure(&fault))?;
            if lines.is_empty() {
                ended = true;
                break;
            }

            let batch = Batch::from_lines(batches, lines);
            batches += 1;
            calls.spawn(batch.send(Arc::clone(&edge)));
        }

        let Some(done) = calls.join_next().await else {
            break;
        };

        let mut batch = edge.finished(done)?;
        summary.add(&batch.answered);

        journal.add_jurisdictions(&batch.answered.jurisdictions);

        // A deleted account's rows cannot be corrected, and must not outlive it in a further file.
        let lines = batch.answered.refused.iter().map(|row| row.line).collect();
        batch.answered.refused.retain(|row| !is_erased(&row.error));
        let disk = |error| journal_failed(&error);
        refused.keep(&batch.answered.refused).map_err(disk)?;

        if batch.answered.unknown > 0 {
            ended = true;
        } else {
            journal
                .answer(batch.number, batch.last, lines)
                .map_err(disk)?;
        }

        watch(&summary);
    }

    Ok(summary)
}

/// Reads the next batch of rows to send. The batch is empty at the end of the file.
fn next_lines(
    source: &mut Source,
    journal: &Journal,
    summary: &mut Summary,
) -> Result<Vec<Line>, FileFault> {
    let mut lines = Vec::new();
    while lines.len() < BATCH_RECORDS {
        let Some(mut line) = source.next().transpose()? else {
            break;
        };
        if let Ok(row) = &mut line.record {
            summary.note_row(row, source.has_numbers());
        }

        if journal.is_due(line.number) {
            lines.push(line)
        } else {
            summary.skipped += 1
        }
    }
    Ok(lines)
}

/// Builds the failure for a fault in the second pass. The first pass found the file valid, so it
/// must have changed.
fn file_changed_failure(fault: &FileFault) -> Failure {
    let why = format!("the file has changed since it began: {fault}");
    Failure::new(
        FailureKind::Unknown,
        "the import stopped before all rows were sent",
        why,
        "run it again once the file no longer changes",
    )
}

/// The edge to which an import sends its rows, with the state that all concurrent batches share.
struct Edge<S> {
    sink: Arc<S>,
    pace: Pace,
    /// Whether the edge has ever given a definite answer for a record.
    has_answered: AtomicBool,
    /// Whether the user has been told that the import is waiting for the edge.
    is_waiting: AtomicBool,
}

impl<S> Edge<S> {
    fn patience(&self) -> Duration {
        if self.has_answered.load(Ordering::Relaxed) {
            self.pace.patience
        } else {
            self.pace.first_patience
        }
    }

    fn note_answer(&self) {
        self.has_answered.store(true, Ordering::Relaxed);
        if self.is_waiting.swap(false, Ordering::Relaxed) {
            note("the edge accepts records again");
        }
    }

    /// Returns the batch of a task that has ended.
    fn finished(&self, task: Result<Result<Batch, Failure>, JoinError>) -> Result<Batch, Failure> {
        task.map_err(|error| anyhow::anyhow!("a transfer task ended: {error}"))?
            .map_err(|failure| self.import_failure(failure))
    }

    /// Converts a batch's failure to the failure of the whole import. If the edge has already
    /// answered for some records, the outcome is `Unknown` whatever the cause, because the import
    /// must be run again.
    fn import_failure(&self, failure: Failure) -> Failure {
        if self.has_answered.load(Ordering::Relaxed) {
            Failure::new(
                FailureKind::Unknown,
                "the import stopped before all rows were sent",
                failure.why,
                "solve that, then run the same import again: it continues, and nothing is stored \
                 twice",
            )
        } else {
            failure
        }
    }

    fn announce_waiting(&self, failure: Option<&Failure>) {
        if !self.is_waiting.swap(true, Ordering::Relaxed) {
            let why = failure.map_or(
                "the edge has given no definite answer for some records",
                |failure| &failure.why,
            );
            note(&format!(
                "waiting for the edge; the import continues by itself: {why}"
            ));
        }
    }
}

/// Builds the failure for a progress file that cannot be written, which leaves it unknown which
/// rows have been imported.
pub fn journal_failed(error: &std::io::Error) -> Failure {
    Failure::new(
        FailureKind::Unknown,
        "cannot save the progress of the import",
        format!("disk error: {error}"),
        "free some space in the file's folder, then run the import again: nothing is stored twice",
    )
}

impl Batch {
    fn from_lines(number: u64, lines: Vec<Line>) -> Self {
        let mut batch = Self {
            number,
            last: lines.last().map_or(0, |line| line.number - 1),
            pending: Vec::new(),
            answered: BatchResults::default(),
        };

        for line in lines {
            match line.record {
                Ok(record) => {
                    batch.pending.push(PendingRow {
                        line: line.number,
                        record,
                        written: line.written,
                    });
                }
                Err(error) => {
                    batch.answered.refused.push(RefusedLine {
                        line: line.number,
                        error,
                        written: line.written,
                        time: None,
                    });
                }
            }
        }

        batch
    }

    async fn send<S: Sink>(mut self, edge: Arc<Edge<S>>) -> Result<Self, Failure> {
        let mut pause = PAUSE;
        let mut sent = false;
        let mut failure = None;
        let begun = Instant::now();
        while !self.pending.is_empty() {
            let records = self.pending.iter().map(|row| row.record.clone()).collect();
            match edge.sink.put(records).await {
                Ok(results) => {
                    sent = true;
                    let before = self.pending.len();
                    self.record_results(results)?;
                    if self.pending.len() < before {
                        edge.note_answer();
                    }
                }
                Err(error) if error.kind == FailureKind::Unknown => sent = true,
                Err(error) if error.kind == FailureKind::Unreachable => failure = Some(error),
                Err(error) => return Err(error),
            }

            if self.pending.is_empty() {
                break;
            }

            if begun.elapsed() >= edge.patience() {
                return match failure {
                    Some(failure) if !sent => Err(failure),
                    _ => {
                        self.answered.unknown = self.pending.len() as u64;
                        Ok(self)
                    }
                };
            }

            if pause == PAUSE_CEILING {
                edge.announce_waiting(failure.as_ref());
            }

            tokio::time::sleep(pause).await;
            pause = (2 * pause).min(PAUSE_CEILING);
        }

        Ok(self)
    }

    /// Records the rows that the edge has stored or refused. Rows whose outcome is unknown stay in
    /// the batch, to be sent again.
    fn record_results(&mut self, results: Vec<RecordResult>) -> Result<(), Failure> {
        if results.len() != self.pending.len() {
            return Err(Failure::refused(
                "unexpected answer from the edge",
                format!(
                    "{} results for {} records",
                    results.len(),
                    self.pending.len()
                ),
                "check that the edge runs the same version as this program",
            ));
        }

        for (mut row, result) in std::mem::take(&mut self.pending).into_iter().zip(results) {
            self.answered.jurisdictions.extend(result.custody);
            if matches!(
                result.status,
                RecordStatus::Stored | RecordStatus::Duplicate
            ) {
                self.answered.places.add(result.custody);
                self.answered.fallback.add(result.basis, &row.record);
            }

            match result.status {
                RecordStatus::Stored => self.answered.stored += 1,
                RecordStatus::Duplicate => self.answered.duplicate += 1,
                RecordStatus::Unknown => self.pending.push(row),
                RecordStatus::Refused => {
                    let unsaid = || FieldError::new("record", "refused", "no reason given");
                    self.answered.refused.push(RefusedLine {
                        line: row.line,
                        error: result.error.unwrap_or_else(unsaid),
                        written: row.written,
                        time: time_of(&mut row.record)
                            .map(|(field, time)| (field, std::mem::take(time))),
                    });
                }
            }
        }

        Ok(())
    }
}

#[cfg(test)]
#[path = "transfer_tests.rs"]
mod tests;

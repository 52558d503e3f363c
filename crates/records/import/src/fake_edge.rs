//! An edge for tests: it parses records like a real one, keeps them in memory, and
//! fails on request.

#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_api::edge::{FieldError, FieldErrorCode, RecordInput, RecordResult, RecordStatus};
use bailiwick_client::normalise::record_text::RecordText;
use bailiwick_client::normalise::{
    NormalisedRecord, RangePolicy, Rules, Unserved, format_record_id,
};
use bailiwick_client::sealing::random_record_id;
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_types::{RecordId, Timestamp};

use super::columns::Mapping;
use super::journal::Journal;
use super::refused::RefusedRows;
use super::salt;
use super::source::{Reading, Source};
use super::survey::survey;
use super::times::TimeOptions;
use super::transfer::{Pace, Sink, Summary, transfer};

/// A fake edge that stores records in memory.
pub(super) struct FakeEdge {
    pub(super) rules: Rules,
    /// The stored records in canonical form, each with its time.
    pub(super) stored: Mutex<BTreeMap<RecordId, (Timestamp, RecordInput)>>,
    pub(super) calls: AtomicU32,
    /// The number of calls after which the edge refuses all further calls.
    pub(super) stop_after: Option<u32>,
    pub(super) lose_first_answer: bool,
    pub(super) takes_nothing: std::ops::Range<u32>,
}

impl Default for FakeEdge {
    fn default() -> Self {
        let rules = Rules {
            ranges: RangePolicy {
                allow_documentation: true,
            },
            served: ["FR", "DE", "US"].map(|name| name.parse().unwrap()).into(),
            unknown: Some("US".parse().unwrap()),
            unserved: Unserved::Refuse,
            ..Rules::default()
        };

        Self {
            rules,
            stored: Mutex::default(),
            calls: AtomicU32::new(0),
            stop_after: None,
            lose_first_answer: false,
            takes_nothing: 0..0,
        }
    }
}

impl Sink for FakeEdge {
    async fn put(&self, records: Vec<RecordInput>) -> Result<Vec<RecordResult>, Failure> {
        let call = self.calls.fetch_add(1, Ordering::SeqCst);
        if self.stop_after.is_some_and(|calls| call >= calls) {
            return Err(Failure::refused("stopped", "by the test", "-"));
        }

        if self.takes_nothing.contains(&call) {
            return Err(Failure::new(
                FailureKind::Unreachable,
                "frozen",
                "by the test",
                "-",
            ));
        }

        let now = Timestamp::parse_rfc3339("2026-12-22T12:00:00Z").unwrap();
        let validate = |record: RecordInput| {
            let (id, mut record) = RecordText::from(record).validate(&self.rules, now)?;
            record.id = id.unwrap_or_else(random_record_id);
            Ok(record)
        };
        let results = records
            .into_iter()
            .map(|record| self.take(validate(record)))
            .collect();
        if self.lose_first_answer && call == 0 {
            Err(Failure::new(
                FailureKind::Unknown,
                "lost",
                "by the test",
                "-",
            ))
        } else {
            Ok(results)
        }
    }
}

impl FakeEdge {
    fn take(&self, record: Result<NormalisedRecord, FieldError>) -> RecordResult {
        let id = record
            .as_ref()
            .ok()
            .map(|record| format_record_id(&record.id));
        let (status, custody, error) = match record {
            Ok(record) => {
                let at = record.plaintext.observed_at();
                let custody = Some(record.custody);
                let mut stored = self.stored.lock().unwrap();
                match stored.get(&record.id) {
                    None => {
                        stored.insert(record.id, (at, record.to_input()));
                        (RecordStatus::Stored, custody, None)
                    }
                    Some((known_at, known))
                        if (*known_at, &known.account) == (at, &*record.account) =>
                    {
                        (RecordStatus::Duplicate, custody, None)
                    }
                    Some(_) => {
                        let error = FieldError::new(
                            "id",
                            FieldErrorCode::Conflict,
                            "another record has this id",
                        );
                        (RecordStatus::Refused, custody, Some(error))
                    }
                }
            }
            Err(error) => (RecordStatus::Refused, None, Some(error)),
        };

        RecordResult {
            id,
            status,
            custody,
            basis: None,
            territory: None,
            error,
        }
    }

    /// Returns the number of stored records.
    pub(super) fn count(&self) -> usize {
        self.stored.lock().unwrap().len()
    }
}

/// Imports a file into a cluster.
pub(super) async fn import_as(
    edge: &Arc<FakeEdge>,
    path: &Path,
    mapping: Mapping,
    cluster: &str,
) -> Result<Summary, Failure> {
    let reading = Reading {
        mapping,
        ..Reading::default()
    };
    run(edge, path, reading, cluster, &TimeOptions::default()).await
}

/// Imports a file with options about its times.
pub(super) async fn import_times(
    edge: &Arc<FakeEdge>,
    path: &Path,
    options: &TimeOptions,
) -> Result<Summary, Failure> {
    run(edge, path, Reading::default(), "a", options).await
}

/// Runs an import with the same steps as the `record import` command.
async fn run(
    edge: &Arc<FakeEdge>,
    path: &Path,
    mut reading: Reading,
    cluster: &str,
    options: &TimeOptions,
) -> Result<Summary, Failure> {
    let survey = survey(path, &reading, options)?;
    reading.rounding = survey.rounding;
    reading.times = Some(survey.times);

    let fresh = bailiwick_envelope::sha256(&random_record_id().0);
    let salt = salt::load_or_save(path, survey.digest, options.text(), fresh).unwrap();
    let source = Source::open_as(path, &reading)?.with_salt(salt);
    let mut journal = Journal::open(path, survey.digest, Some(cluster.to_owned()))
        .unwrap()
        .with_options(options.text());
    let mut refused = RefusedRows::begin(path, source.table(), &reading.mapping).unwrap();

    let pace = Pace {
        in_flight: 2,
        first_patience: Duration::from_secs(2),
        patience: Duration::from_hours(1),
    };

    let kept = (&mut journal, &mut refused);
    let summary = transfer(Arc::clone(edge), source, kept, pace, |_| {}).await?;
    if summary.unknown == 0 {
        journal.end().unwrap();
    }

    Ok(summary)
}

/// Imports a file with the default options.
pub(super) async fn import(edge: &Arc<FakeEdge>, path: &Path) -> Result<Summary, Failure> {
    import_as(edge, path, Mapping::default(), "a").await
}

//! Runs an import in the background of a test: one small file after another, through the code of
//! `record import`. It counts the records that the edge acknowledges, so that the test can check
//! that they exist.
//!
//! A test is divided into numbered chapters, and each chapter's records belong to a separate
//! account.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::intake::Intake;
use bailiwick_client::operator::Operator;
use bailiwick_commands::connect::edge;
use bailiwick_daemon::failure::FailureKind;
use bailiwick_devcluster::layout::{BACKEND, INTAKE, name};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_import::columns::Mapping;
use bailiwick_import::edge_sink::EdgeSink;
use bailiwick_import::journal::Journal;
use bailiwick_import::refused::RefusedRows;
use bailiwick_import::source::Source;
use bailiwick_import::survey::digest;
use bailiwick_import::transfer::{Pace, transfer};
use bailiwick_tests::http::get;
use bailiwick_tests::{PATIENCE, eventually, failed, ip};
use bailiwick_threshold::pseudonym;
use bailiwick_types::{Jurisdiction, Minute, Timestamp};
use serde_json::Value;
use tokio::sync::watch;
use tokio::task::JoinHandle;

use super::{ENDS, Story};

/// The number of records in one file.
const LINES: usize = 2;
/// The base pause between two files. It grows as a chapter gets longer.
const PAUSE: Duration = Duration::from_millis(100);
/// The import's retry settings. The pause stays short and does not grow, so that a test never waits
/// for a long back-off.
const PACE: Pace = Pace {
    in_flight: 1,
    first_patience: PAUSE,
    patience: PAUSE,
};
/// The limit for listing a chapter's records. It is more than five minutes of importing produce.
const LIST_LIMIT: u32 = 1000;

/// Returns whether the `known` records in the cluster match the `stored` ones that were
/// acknowledged.
///
/// One extra file is allowed. A file in flight at the end of a day may be sealed under both days'
/// keys if its response is lost, because duplicates are detected only within one day.
pub(super) fn are_all(known: usize, stored: usize) -> bool {
    (stored..=stored + LINES).contains(&known)
}

/// Returns the account to which a chapter's records belong.
pub(super) fn account(chapter: usize) -> String {
    format!("chapter-{chapter}")
}

/// The current chapter of a test, and the time with which all its records are dated.
#[derive(Clone)]
struct Chapter {
    number: usize,
    seen_at: Timestamp,
}

/// A background import that runs until it is ended, and counts the acknowledged records of each
/// chapter.
pub(super) struct Inflow {
    code: &'static str,
    age: Duration,
    chapter: watch::Sender<Option<Chapter>>,
    stored: watch::Receiver<Vec<usize>>,
    /// For each chapter, how many records were acknowledged before its day ended.
    in_time: Vec<usize>,
    task: JoinHandle<anyhow::Result<()>>,
}

impl Inflow {
    /// Starts importing records into the jurisdiction `code`, dated `age` before their chapter's
    /// start. Returns once the first record is stored.
    pub(super) async fn begin(
        story: &Story,
        code: &'static str,
        age: Duration,
    ) -> anyhow::Result<Self> {
        let profile = story.cluster.stage.profile(BACKEND).map_err(failed)?;
        let sink = Arc::new(EdgeSink::new(edge(&profile).map_err(failed)?));
        let first = Chapter {
            number: 0,
            seen_at: story.clocks.now().minus(age),
        };
        let (chapter, now) = watch::channel(Some(first));
        let (count, stored) = watch::channel(Vec::new());
        let mut inflow = Self {
            code,
            age,
            chapter,
            stored,
            in_time: Vec::new(),
            task: tokio::spawn(import_all(sink, code, now, count)),
        };
        inflow.goes_on(story, 0).await?;

        Ok(inflow)
    }

    /// Returns how many of a chapter's records have been acknowledged so far.
    pub(super) fn stored(&self, chapter: usize) -> usize {
        let stored = self.stored.borrow();
        stored.get(chapter).copied().unwrap_or(0)
    }

    /// Notes that the clocks are about to move to the next day. Until the next chapter starts,
    /// records still belong to this one, but may be sealed under either day's keys. A slower
    /// machine produces more of them.
    pub(super) fn day_ends(&mut self, chapter: usize) {
        self.in_time.resize(chapter + 1, 0);
        self.in_time[chapter] = self.stored(chapter);
    }

    /// Returns how many of a chapter's records may be sealed under the next day's keys.
    pub(super) fn late(&self, chapter: usize) -> usize {
        let in_time = self.in_time.get(chapter).copied().unwrap_or(0);
        self.stored(chapter) - in_time
    }

    /// Starts the chapter `number`, and waits until one of its records is stored.
    pub(super) async fn goes_on(&mut self, story: &Story, number: usize) -> anyhow::Result<()> {
        let seen_at = story.clocks.now().minus(self.age);
        self.chapter.send_replace(Some(Chapter { number, seen_at }));
        let has_begun = |stored: &Vec<usize>| stored.len() > number;
        let stored = self.stored.wait_for(has_begun);
        let goes_on = tokio::time::timeout(ENDS, stored)
            .await
            .with_context(|| format!("chapter {number}: no record is taken"))?
            .is_ok();
        if !goes_on {
            (&mut self.task).await??;
        }
        ensure!(goes_on, "the import has ceased");
        Ok(())
    }

    /// Checks that all acknowledged records of a finished chapter exist.
    pub(super) async fn is_there(&self, story: &Story, chapter: usize) -> anyhow::Result<()> {
        let known = story.known(self.code, chapter).await?;
        let stored = self.stored(chapter);
        ensure!(
            stored > 0 && are_all(known, stored),
            "chapter {chapter}: {known} of {stored} are there"
        );
        Ok(())
    }

    /// Stops the import after the current file.
    pub(super) async fn end(&mut self) -> anyhow::Result<()> {
        self.chapter.send_replace(None);
        (&mut self.task).await?
    }
}

async fn import_all(
    sink: Arc<EdgeSink>,
    code: &'static str,
    chapter: watch::Receiver<Option<Chapter>>,
    stored: watch::Sender<Vec<usize>>,
) -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let file = folder.path().join("records.ndjson");
    for port in (1024..).step_by(LINES) {
        let now = chapter.borrow().clone();
        let Some(now) = now else {
            break;
        };
        write(&file, code, &now, port)?;

        let is_stored = import(&sink, &file)
            .await
            .with_context(|| format!("records of chapter {}", now.number))?;
        if !is_stored {
            tokio::time::sleep(PAUSE).await;
            continue;
        }

        stored.send_modify(|stored| {
            stored.resize(stored.len().max(now.number + 1), 0);
            stored[now.number] += LINES;
        });

        let stored = stored.borrow()[now.number] as u32;
        tokio::time::sleep(PAUSE * (1 + stored / 100)).await;
    }

    Ok(())
}

/// Writes a file of new records. Each has a different port, so none is a duplicate.
fn write(file: &Path, code: &str, now: &Chapter, first_port: u32) -> anyhow::Result<()> {
    let seen_at = Timestamp::from_seconds(now.seen_at.seconds()).to_string();
    let mut lines = String::new();
    for port in (first_port..).take(LINES) {
        let record = ip(&account(now.number), code, "192.0.2.7", port, &seen_at);
        lines += &serde_json::to_string(&record)?;
        lines += "\n";
    }
    std::fs::write(file, lines)?;
    Ok(())
}

/// Imports a whole file, and retries while the edge is unavailable. Returns false if the edge
/// refuses the records because the clocks have jumped past their retention.
async fn import(sink: &Arc<EdgeSink>, file: &Path) -> anyhow::Result<bool> {
    let digest = digest(file)?;
    let until = Instant::now() + ENDS;
    loop {
        let mut journal = Journal::open(file, digest, None)?;
        let source = Source::open(file).map_err(failed)?;
        let mut refused = RefusedRows::begin(file, source.table(), &Mapping::default())?;
        let kept = (&mut journal, &mut refused);
        let moved = transfer(sink.clone(), source, kept, PACE, |_| {}).await;
        let why = match moved {
            Ok(summary) if summary.refused > 0 => {
                let mut codes = summary
                    .reasons
                    .iter()
                    .map(|reason| reason.error.code.as_str());
                ensure!(
                    codes.all(|code| code == "past_retention"),
                    "{:?}",
                    summary.reasons
                );
                return Ok(false);
            }
            Ok(summary) if summary.unknown == 0 => return Ok(true),
            Ok(_) => "the edge gives no definite answer".to_owned(),
            Err(failure) if failure.kind == FailureKind::Unreachable => failure.to_string(),
            Err(failure) => return Err(failed(failure)),
        };

        ensure!(Instant::now() < until, "not stored yet: {why}");
    }
}

impl Story {
    /// Moves all clocks forward to `to`, and waits until every process has noticed.
    pub(super) async fn pass(&self, operator: &Operator, to: Timestamp) -> anyhow::Result<()> {
        self.clocks.forward_to(to)?;
        for service in self.cluster.stage.layout.services() {
            let noticed = || async {
                let Ok((_, health)) = get(service.health, "/v1/sys/health").await else {
                    // The process is stopped, or is not listening yet.
                    return Ok(Some(()));
                };

                let health: Value = serde_json::from_str(&health)?;
                let clock = health["server_time_utc"].as_u64().context("a clock")?;

                // Allow for rounding, because the clocks are moved by whole seconds.
                Ok((clock + 1 >= to.seconds()).then_some(()))
            };
            eventually("a process to see its clock", PATIENCE, noticed)
                .await
                .context(service.name)?;
        }

        // Add a leaf to get a fresh checkpoint. No session can start under one that is more than a
        // day old, and an idle audit log is cosigned again only after some real time.
        let name = name(&format!("intake-of-{}", to.seconds()));
        operator.enrol(home(), Enrolment::Intake { name }).await?;
        Ok(())
    }

    /// Returns how many of a chapter's records the cluster lists.
    pub(super) async fn known(&self, code: &str, chapter: usize) -> anyhow::Result<usize> {
        let of: Jurisdiction = code.parse()?;
        let profile = self.cluster.stage.profile(INTAKE).map_err(failed)?;
        let key = pseudonym_key(&profile, of).map_err(failed)?;
        let subject = pseudonym(&key, &account(chapter));
        let intake = Intake::new(self.cluster.stage.cluster(INTAKE).map_err(failed)?);
        let from = Minute(0);
        let to = Minute(u32::MAX);
        let known = intake
            .look_up(of, subject, (from, to), LIST_LIMIT, None)
            .await?;
        ensure!(!known.more, "chapter {chapter} has more than {LIST_LIMIT}");
        Ok(known.labels.len())
    }
}

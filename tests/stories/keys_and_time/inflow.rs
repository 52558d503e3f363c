//! An import in the background of a story: small files one after the other, by what `record import` does. Whatever the
//! edge has acknowledged is counted, and must be there when the story looks for it.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::cluster::Enrolment;
use bailiwick_cli::commands::record::EdgeSink;
use bailiwick_cli::commands::record::import::columns::Mapping;
use bailiwick_cli::commands::record::import::journal::Journal;
use bailiwick_cli::commands::record::import::refused::RefusedRows;
use bailiwick_cli::commands::record::import::source::Source;
use bailiwick_cli::commands::record::import::survey::digest;
use bailiwick_cli::commands::record::import::transfer::{Pace, transfer};
use bailiwick_cli::commands::request::pseudonym_key;
use bailiwick_cli::connect::edge;
use bailiwick_cli::dev::layout::{BACKEND, INTAKE, name};
use bailiwick_cli::dev::stage::home;
use bailiwick_cli::failure::FailureKind;
use bailiwick_client::intake::Intake;
use bailiwick_client::operator::Operator;
use bailiwick_tests::http::get;
use bailiwick_tests::{PATIENCE, eventually, failed, ip};
use bailiwick_threshold::pseudonym;
use bailiwick_types::{Jurisdiction, Minute, Timestamp};
use serde_json::Value;
use tokio::sync::watch;
use tokio::task::JoinHandle;

use super::{ENDS, Story};

/// Records of one file.
const LINES: usize = 2;
/// Between two files; more of it as a chapter gets long.
const PAUSE: Duration = Duration::from_millis(100);
/// A file that the edge does not take is begun again soon, so that a story waits for no pause that has grown.
const PACE: Pace = Pace {
    in_flight: 1,
    first_patience: PAUSE,
    patience: PAUSE,
};
/// More than are imported in a chapter of five minutes.
const LISTED: u32 = 1000;

/// Whether so many records are all that were acknowledged. A file that was under way when a day ended may have been
/// sealed under both days' keys: its answer was lost, and a repeated record is known by its id within one day only.
pub(super) fn are_all(known: usize, stored: usize) -> bool {
    (stored..=stored + LINES).contains(&known)
}

/// The subject of a chapter's records.
pub(super) fn account(chapter: usize) -> String {
    format!("chapter-{chapter}")
}

/// The part of the story that has begun, and the instant at which all its records were seen.
#[derive(Clone)]
struct Chapter {
    number: usize,
    seen_at: Timestamp,
}

/// An import that goes on until it is ended, and how many records of each chapter were acknowledged.
pub(super) struct Inflow {
    code: &'static str,
    age: Duration,
    chapter: watch::Sender<Option<Chapter>>,
    stored: watch::Receiver<Vec<usize>>,
    /// How many of each chapter were acknowledged before its day ended.
    in_time: Vec<usize>,
    task: JoinHandle<anyhow::Result<()>>,
}

impl Inflow {
    /// Imports records of a jurisdiction that were seen so long before their chapter; the first one is stored when this
    /// returns.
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

    /// How many of a chapter were acknowledged so far.
    pub(super) fn stored(&self, chapter: usize) -> usize {
        let stored = self.stored.borrow();
        stored.get(chapter).copied().unwrap_or(0)
    }

    /// The clocks are about to move on to the next day. Until the next chapter begins, records are still of this one, and may
    /// be sealed under either day's keys: the more of them, the slower the machine.
    pub(super) fn day_ends(&mut self, chapter: usize) {
        self.in_time.resize(chapter + 1, 0);
        self.in_time[chapter] = self.stored(chapter);
    }

    /// How many of a chapter may be of the next day's keys.
    pub(super) fn late(&self, chapter: usize) -> usize {
        let in_time = self.in_time.get(chapter).copied().unwrap_or(0);
        self.stored(chapter) - in_time
    }

    /// From now on records are of this chapter; waits until one of them is stored.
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

    /// Whatever was acknowledged of a chapter that is over is there.
    pub(super) async fn is_there(&self, story: &Story, chapter: usize) -> anyhow::Result<()> {
        let known = story.known(self.code, chapter).await?;
        let stored = self.stored(chapter);
        ensure!(
            stored > 0 && are_all(known, stored),
            "chapter {chapter}: {known} of {stored} are there"
        );
        Ok(())
    }

    /// Ends with the file that is under way.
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

/// A file of records that no file before has had: each is of a port of its own.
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

/// Imports a file to its end, however often the edge is away meanwhile. Returns false if the clocks have jumped past the
/// records' retention, so that the edge refuses them.
async fn import(sink: &Arc<EdgeSink>, file: &Path) -> anyhow::Result<bool> {
    let digest = digest(file)?;
    let until = Instant::now() + ENDS;
    loop {
        let mut journal = Journal::open(file, digest, None)?;
        let source = Source::open(file).map_err(failed)?;
        let mut refused = RefusedRows::begin(file, source.table(), &Mapping::default())?;
        let kept = (&mut journal, &mut refused);
        let moved = transfer(sink.clone(), source, digest, kept, PACE, |_| {}).await;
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
    /// Moves all clocks on to an instant, and waits until every process has noticed.
    pub(super) async fn pass(&self, operator: &Operator, to: Timestamp) -> anyhow::Result<()> {
        self.clocks.forward_to(to)?;
        for service in self.cluster.stage.layout.services() {
            let noticed = || async {
                let Ok((_, health)) = get(service.health, "/v1/sys/health").await else {
                    // It is off, or does not listen yet.
                    return Ok(Some(()));
                };
                let health: Value = serde_json::from_str(&health)?;
                let clock = health["server_time_utc"].as_u64().context("a clock")?;
                // The clocks are moved by whole seconds.
                Ok((clock + 1 >= to.seconds()).then_some(()))
            };
            eventually("a process to see its clock", PATIENCE, noticed)
                .await
                .context(service.name)?;
        }
        // No session opens under a checkpoint that is over a day old, and a log that does not grow is cosigned anew
        // only after a while of true time.
        let name = name(&format!("intake-of-{}", to.seconds()));
        operator.enrol(home(), Enrolment::Intake { name }).await?;
        Ok(())
    }

    /// How many records of a chapter the cluster knows.
    pub(super) async fn known(&self, code: &str, chapter: usize) -> anyhow::Result<usize> {
        let of: Jurisdiction = code.parse()?;
        let profile = self.cluster.stage.profile(INTAKE).map_err(failed)?;
        let key = pseudonym_key(&profile, of).map_err(failed)?;
        let subject = pseudonym(&key, &account(chapter));
        let intake = Intake::new(self.cluster.stage.cluster(INTAKE).map_err(failed)?);
        let (from, to) = (Minute(0), Minute(u32::MAX));
        let known = intake
            .look_up(of, subject, (from, to), LISTED, None)
            .await?;
        ensure!(!known.more, "chapter {chapter} has more than {LISTED}");
        Ok(known.labels.len())
    }
}

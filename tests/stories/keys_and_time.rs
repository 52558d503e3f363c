//! Tests the timely destruction of keys, and changes of approvers and reviewers. The clocks of real
//! processes are moved past the ends of key periods and the delays of roster changes, while an
//! import runs. All people act through the command line, under the same clocks.

mod by_the_page;
mod committees;
mod five_years;
mod forty_days;
mod growth;
mod holds;
mod inflow;
mod late_recipient;
mod long_history;
mod lost_records;
mod many_sessions;
mod margin;
mod more_partitions;
mod old_numbers;
mod people;
mod quarter;
mod retention;
mod stores;

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_commands::setup::NodesFile;
use bailiwick_devcluster::ceremony::{create, enrol};
use bailiwick_devcluster::layout::{
    BACKEND, INTAKE, JURISDICTIONS, Layout, OPERATOR, usual_committee,
};
use bailiwick_devcluster::renewal::Renewal;
use bailiwick_devcluster::stage::home;
use bailiwick_policy::checklist::QUESTIONS;
use bailiwick_tests::clocks::Clocks;
use bailiwick_tests::unstated_retention::certify_first_keys;
use bailiwick_tests::{
    PATIENCE, Running, Size, blank_cluster_of, eventually, failed, files, offsets_of,
};
use bailiwick_types::Timestamp;
use serde_json::Value;

use inflow::Inflow;

/// The timeout for background work on a busy machine: the leader's periodic checks, and a few steps
/// by the approvers.
const ENDS: Duration = Duration::from_mins(2);
/// The approver whose disk is restored from a backup.
const RESTORED: &str = "workflow-1";
/// An approver of the other committee.
const OTHER: &str = "legal-3";
/// The approvers of both committees, when each has three.
const USUAL_MEMBERS: [&str; 6] = [
    "workflow-1",
    "workflow-2",
    "workflow-3",
    "legal-1",
    "legal-2",
    "legal-3",
];
/// The jurisdiction whose key lifetimes each test configures.
const FRANCE: &str = JURISDICTIONS[0].0;
const DAY: u64 = 86_400;
/// One day. Imported French records are dated this far back, so that no process sees them as in the
/// future.
const A_DAY: Duration = Duration::from_secs(DAY);
/// The time left before midnight in which the day's last chapter must store its first record.
const EVENING: Duration = Duration::from_secs(40);
/// How much of the current day must remain when a test starts, so that its setup happens on one
/// day.
const MIN_DAY_REMAINING: Duration = Duration::from_mins(5);

/// Waits until this test may run a cluster, and then for midnight if that is near.
async fn turn() {
    bailiwick_tests::places::take_one();
    let left = Duration::from_secs(DAY - bailiwick_client::now().seconds() % DAY);
    if left < MIN_DAY_REMAINING {
        tokio::time::sleep(left).await;
    }
}

/// A cluster, its movable clock, and the wrapper program that runs commands under that clock.
struct Story {
    cluster: Running,
    clocks: Clocks,
    program: String,
}

impl Story {
    /// Starts a cluster with French keys for four days. Each day's keys are destroyed `keep_days`
    /// days later.
    async fn begin(keep_days: u32) -> anyhow::Result<Self> {
        Self::prepared(Size::France, keep_days, |_| Ok(())).await
    }

    /// Starts a cluster as `begin` does, and lets `prepare` change its folder before anything runs.
    async fn prepared(
        size: Size,
        keep_days: u32,
        prepare: impl Fn(&Path) -> anyhow::Result<()>,
    ) -> anyhow::Result<Self> {
        turn().await;
        let (clocks, program) = Clocks::around(env!("CARGO_BIN_EXE_bailiwick-process"))?;
        let cluster = blank_cluster_of(size, usual_committee(), &program, &[], prepare).await?;
        create_france(&cluster).await?;
        let mut story = Self {
            cluster,
            clocks,
            program,
        };
        certify_first_keys(&story.cluster, 4, keep_days).await?;
        story.cluster.stage.set_up(|_| {}).await.map_err(failed)?;
        Ok(story)
    }

    /// Certifies French keys for four days, starting today.
    fn certify(&self) -> anyhow::Result<()> {
        self.done(OPERATOR, &["key", "certify", FRANCE, "--days", "4"])
            .map(drop)
    }

    /// Certifies French keys for `days` days, starting at `day`.
    fn certify_from(&self, day: Timestamp, days: u64) -> anyhow::Result<()> {
        let day = day.to_string();
        let (date, _) = day.split_once('T').context("a day")?;
        let days = days.to_string();
        let certify = ["key", "certify", FRANCE, "--from", date, "--days", &days];
        self.done(OPERATOR, &certify).map(drop)
    }

    /// Runs the program. Returns its output as JSON, or as a string if it is not JSON, or its error
    /// output if it fails.
    fn run(&self, arguments: &[&str]) -> anyhow::Result<Result<Value, String>> {
        let ran = Command::new(&self.program)
            .args(["--output", "json"])
            .args(arguments)
            .stdin(Stdio::null())
            .output()?;
        if !ran.status.success() {
            return Ok(Err(String::from_utf8(ran.stderr)?));
        }
        let text = String::from_utf8(ran.stdout)?;
        let value = serde_json::from_str(&text);
        Ok(Ok(value.unwrap_or(Value::String(text))))
    }

    fn ask(&self, who: &str, arguments: &[&str]) -> anyhow::Result<Result<Value, String>> {
        let profile = self.cluster.stage.layout.profile(who).display().to_string();
        self.run(&[&["--profile", &profile], arguments].concat())
    }

    fn done(&self, who: &str, arguments: &[&str]) -> anyhow::Result<Value> {
        self.ask(who, arguments)?
            .map_err(|failure| anyhow::anyhow!("{who} {arguments:?}: {failure}"))
    }

    /// Writes a file that answers every question of the reviewers' checklist, and returns its path.
    fn answers(&self) -> anyhow::Result<String> {
        let path = self.cluster.root().join("answers.txt");
        let answers = QUESTIONS.map(|question| format!("{question} looked at\n"));
        std::fs::write(&path, answers.concat())?;
        Ok(path.display().to_string())
    }

    /// Returns the time `minutes` ago according to the processes' clocks.
    fn ago(&self, minutes: u64) -> String {
        let at = self.clocks.now().minus(Duration::from_secs(60 * minutes));
        Timestamp::from_seconds(at.seconds()).to_string()
    }

    /// Stores an IP address record dated five minutes ago. Processes notice a moved clock one after
    /// another, so the outcome may be unknown. The command is then repeated as its error message
    /// instructs.
    fn put(&self, account: &str, address: &str) -> anyhow::Result<()> {
        let at = self.ago(5);
        let record = ["record", "put", "--account", account, "--residence", "FR"];
        let seen = ["--address", address, "--port", "4001", "--at", &at];
        let mut put: Vec<String> = [&record[..], &seen]
            .concat()
            .into_iter()
            .map(str::to_owned)
            .collect();

        let until = Instant::now() + PATIENCE;
        loop {
            let arguments: Vec<&str> = put.iter().map(String::as_str).collect();
            let Err(failure) = self.ask(BACKEND, &arguments)? else {
                return Ok(());
            };

            let (_, id) = failure
                .split_once("repeat the same command with --id ")
                .with_context(|| failure.clone())?;
            ensure!(Instant::now() < until, "{failure}");

            if !put.iter().any(|argument| argument == "--id") {
                let id = id.split_whitespace().next().context("an id")?;
                put.extend(["--id".to_owned(), id.to_owned()]);
            }

            std::thread::sleep(Duration::from_millis(500));
        }
    }

    /// Returns how many of an account's records the cluster lists.
    fn listed(&self, account: &str) -> anyhow::Result<usize> {
        let list = [
            "record",
            "list",
            "--subject",
            account,
            "--jurisdiction",
            "FR",
        ];
        let listed = self.done(INTAKE, &list)?;
        Ok(listed.as_array().context("a list")?.len())
    }

    /// Returns the destruction status of each key period whose keys are due.
    fn ends(&self) -> anyhow::Result<Vec<Value>> {
        let ends = self.done(OPERATOR, &["erase", "status", "--jurisdiction", "FR"])?;
        Ok(ends.as_array().context("a list")?.clone())
    }

    fn data(&self, member: &str) -> PathBuf {
        self.cluster.root().join(member).join("data")
    }

    /// Returns the state of the first French period's key on an approver's disk according to
    /// `key audit`, or that command's error.
    fn rests(&self, member: &str) -> anyhow::Result<Result<String, String>> {
        let data = self.data(member).display().to_string();
        let audit = self.run(&["key", "audit", "--data", &data])?;
        Ok(match audit {
            Err(complaint) => Err(complaint),
            Ok(audit) => {
                let french = audit["periods"]
                    .as_array()
                    .context("periods")?
                    .iter()
                    .find(|entry| entry["jurisdiction"] == "FR")
                    .context("a French period")?;
                Ok(text(french, "state")?)
            }
        })
    }
}

/// Issues TLS certificates that last longer than a quarter. The initial ones expire after sixty
/// days, so moving the clocks further would break all connections.
fn outlast_a_quarter(root: &Path) -> anyhow::Result<()> {
    let mut layout = Layout::open(root)?.context("a cluster's folder")?;
    let later = bailiwick_client::now().plus(60 * A_DAY);
    Renewal::begin(&layout, later)?.finish(&mut layout)
}

/// Returns the start of the day that contains `at`.
fn midnight(at: Timestamp) -> Timestamp {
    Timestamp::from_seconds(at.seconds() - at.seconds() % DAY)
}

/// Initialises a blank cluster, and creates a French jurisdiction that has no keys yet.
async fn create_france(cluster: &Running) -> anyhow::Result<()> {
    let operator = cluster.stage.operator().map_err(failed)?;
    let nodes = NodesFile::load(&cluster.root().join("nodes.toml")).map_err(failed)?;
    operator.initialise(nodes.nodes).await?;
    let reach = cluster.stage.cluster(OPERATOR).map_err(failed)?;
    let (jurisdiction, region, _) = JURISDICTIONS[0];
    let layout = &cluster.stage.layout;
    create(layout, &reach, &operator, jurisdiction, region)
        .await
        .map_err(failed)?;
    enrol(layout, &operator, home()).await.map_err(failed)
}

fn text(value: &Value, field: &str) -> anyhow::Result<String> {
    value[field]
        .as_str()
        .map(str::to_owned)
        .with_context(|| format!("{field} in {value}"))
}

/// Returns whether all approvers have destroyed a period's keys, and its records are deleted.
fn is_over(end: &Value) -> bool {
    let missing = end["missing"].as_array().map_or(1, Vec::len);
    missing == 0 && end["records_gone"].is_string()
}

fn copy(from: &Path, to: &Path) -> anyhow::Result<()> {
    for file in files(from)? {
        let copied = to.join(file.strip_prefix(from)?);
        std::fs::create_dir_all(copied.parent().context("a folder")?)?;
        std::fs::copy(&file, copied)?;
    }
    Ok(())
}

/// Reads the first key period's seed from an approver's disk. It follows the seed of the documents
/// key.
fn first_seed(folder: &Path) -> anyhow::Result<Vec<u8>> {
    // Drafts and the reserve also have files of seeds, but no certificate beside them.
    let mut certificates = files(&folder.join("FR"))?;
    certificates.retain(|file| file.extension().is_some_and(|kind| kind == "certificate"));
    ensure!(certificates.len() == 1, "{certificates:?}");
    let seeds = std::fs::read(certificates[0].with_extension("keys"))?;
    Ok(seeds.get(32..64).context("two seeds")?.to_vec())
}

fn is_anywhere(folder: &Path, seed: &[u8]) -> anyhow::Result<bool> {
    for file in files(folder)? {
        // A running process may create and delete files at any time.
        if !offsets_of(seed, &std::fs::read(&file).unwrap_or_default()).is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Checks that a day after a key period, all approvers destroy its keys automatically and its
/// records are deleted. Restoring an approver's old disk must not bring its key back.
async fn a_period_ends_on_time(story: &mut Story) -> anyhow::Result<()> {
    story.put("early", "192.0.2.1")?;
    ensure!(story.listed("early")? == 1 && story.ends()?.is_empty());
    let backup = tempfile::tempdir()?;
    story.cluster.stage.stop(RESTORED).map_err(failed)?;
    copy(&story.data(RESTORED), backup.path())?;

    let seed = first_seed(backup.path())?;
    story.cluster.stage.start_one(RESTORED).map_err(failed)?;
    story.cluster.ready(RESTORED).await?;
    ensure!(is_anywhere(&story.data(RESTORED), &seed)?);

    let log = story.cluster.root().join(format!("logs/{RESTORED}.log"));
    let warned = std::fs::read_to_string(log)?.contains("private keys are stored unencrypted");
    ensure!(warned, "{RESTORED} does not say that a copy has its keys");

    story.clocks.forward(48)?;
    let ended = eventually("the end of the first period", ENDS, || async {
        let ends = story.ends()?;
        Ok(ends.first().is_some_and(is_over).then_some(ends))
    })
    .await?;
    ensure!(
        ended.len() == 1,
        "the second day's keys are not due: {ended:?}"
    );
    ensure!(
        text(&ended[0], "state")?.starts_with("shredded"),
        "{ended:?}"
    );
    ensure!(story.listed("early")? == 0, "its records are gone");

    for member in [RESTORED, "workflow-2", OTHER] {
        ensure!(story.rests(member)? == Ok("erased".to_owned()), "{member}");
    }

    ensure!(
        !is_anywhere(story.cluster.root(), &seed)?,
        "no disk has the key"
    );

    story.cluster.stage.stop(RESTORED).map_err(failed)?;
    std::fs::remove_dir_all(story.data(RESTORED))?;
    copy(backup.path(), &story.data(RESTORED))?;

    let complaint = story.rests(RESTORED)?;
    ensure!(complaint.is_err(), "the backup has the key: {complaint:?}");
    story.cluster.stage.start_one(RESTORED).map_err(failed)?;
    eventually("the key to be destroyed again", ENDS, || async {
        Ok((story.rests(RESTORED)? == Ok("erased".to_owned())).then_some(()))
    })
    .await?;
    ensure!(!is_anywhere(story.cluster.root(), &seed)?, "not even now");
    Ok(())
}

/// Checks that records are stored without interruption across midnight, when the key period ends.
async fn nothing_is_lost_at_a_boundary(story: &Story, inflow: &mut Inflow) -> anyhow::Result<()> {
    let midnight = midnight(story.clocks.now()).plus(A_DAY);
    let operator = story.cluster.stage.operator().map_err(failed)?;
    story.pass(&operator, midnight.minus(EVENING)).await?;
    inflow.goes_on(story, 2).await?;
    inflow.is_there(story, 1).await?;
    let left = midnight.since(story.clocks.now());
    ensure!(!left.is_zero(), "the first record came after midnight");
    tokio::time::sleep(left).await;
    inflow.goes_on(story, 3).await?;
    inflow.end().await?;
    inflow.is_there(story, 2).await?;
    inflow.is_there(story, 3).await
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_end_on_time_and_no_record_is_lost_at_a_boundary() -> anyhow::Result<()> {
    let mut story = Story::begin(1).await?;
    let mut inflow = Inflow::begin(&story, FRANCE, A_DAY).await?;
    a_period_ends_on_time(&mut story).await.context("ends")?;
    story.cluster.ready(RESTORED).await?;
    inflow.goes_on(&story, 1).await?;
    nothing_is_lost_at_a_boundary(&story, &mut inflow)
        .await
        .context("boundary")
}

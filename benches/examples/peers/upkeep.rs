//! Measures what a day's upkeep costs a vault, as one jurisdiction grows: a restart, a status, a
//! full backup, a retention sweep and 50 erasures. No peer takes part.
//!
//! The bytes are those of the vaults' calls to read and write, so they include reads from the page
//! cache. A deletion is measured until every vault has logged that the records have left its files.

use std::fs;
use std::io::Write;
use std::ops::Range;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_benches::cluster::BenchCluster;
use bailiwick_benches::processor::seconds_with_descendants;
use bailiwick_benches::service::NODES;
use bailiwick_client::now;
use bailiwick_client::operator::Operator;
use bailiwick_daemon::terminal::note;
use bailiwick_devcluster::layout::JURISDICTIONS;
use bailiwick_service::backup_key;
use bailiwick_types::Timestamp;
use futures::future::try_join_all;
use tokio::time::sleep;

use crate::backend::Backend;
use crate::bailiwick::{configure_backups, prepare_policies};
use crate::events::{COUNTRIES, RETENTION, write_address};
use crate::machine::{describe_disk, describe_processor, disk_bytes, read_field};

/// One in this many records is due at the sweep, as in one hour of a key period of a week.
const DUE_ONE_IN: u64 = 200;
const ERASURES: u64 = 50;
/// The least number of records with which the erased accounts all differ.
pub(crate) const LEAST_RECORDS: u64 = DUE_ONE_IN * ERASURES;
const STATUS_CALLS: u32 = 100;
const BATCH: u64 = 1000;
const CLIENTS: u64 = 4;
/// The steps before the sweep may take 210 seconds, and a second for this many records.
const RECORDS_PER_SECOND: u64 = 6000;
/// A vault begins to read all its files a minute after its start.
const SCRUB_BEGUN: Duration = Duration::from_secs(65);
/// A vault removes deleted records from its files at most this often.
const ROUND_PERIOD: Duration = Duration::from_mins(5);
/// The vaults are idle if each reads and writes less than a megabyte in this time.
const QUIET: Duration = Duration::from_secs(10);
const PATIENCE: Duration = Duration::from_mins(30);

/// Measures a new cluster for each of `sizes`, and prints a Markdown table for it.
#[allow(clippy::print_stdout, reason = "a measurement prints its figures")]
pub(crate) async fn measure(program: &Path, folder: &Path, sizes: &[u64]) -> anyhow::Result<()> {
    println!("{}; {}", describe_processor(), describe_disk(folder));
    for &records in sizes {
        let codes = JURISDICTIONS.map(|(code, ..)| code);
        let prepare = |root: &Path| prepare_policies(root, &codes);
        let start = BenchCluster::start_from(program.to_owned(), folder, &codes, prepare);
        let mut upkeep = Upkeep {
            cluster: Box::pin(start).await.context("cannot start Bailiwick")?,
            records,
            rows: Vec::new(),
        };
        let record_bytes = Box::pin(upkeep.run()).await?;
        println!(
            "\n| {records} records of {record_bytes} bytes | Seconds | Processor seconds | MB read | MB written |"
        );

        println!("|---|---|---|---|---|");
        for (title, seconds, cost) in upkeep.rows {
            let read = cost.read / 1e6;
            let written = cost.written / 1e6;
            println!(
                "| {title} | {seconds:.1} | {:.2} | {read:.2} | {written:.2} |",
                cost.processor
            );
        }
    }

    Ok(())
}

/// The processor seconds and the bytes that a vault has used.
#[derive(Clone, Copy, Default)]
struct Cost {
    processor: f64,
    read: f64,
    written: f64,
}

impl Cost {
    fn of_process(process: u32) -> anyhow::Result<Self> {
        let path = format!("/proc/{process}/io");
        let bytes = |name: &str| -> anyhow::Result<f64> {
            let value = read_field(&path, name).with_context(|| format!("{path} has no {name}"))?;
            Ok(value.parse()?)
        };
        Ok(Self {
            processor: seconds_with_descendants(process),
            read: bytes("rchar")?,
            written: bytes("wchar")?,
        })
    }

    /// Returns this cost plus `factor` times the other.
    fn plus(self, factor: f64, other: Self) -> Self {
        Self {
            processor: self.processor + factor * other.processor,
            read: self.read + factor * other.read,
            written: self.written + factor * other.written,
        }
    }
}

/// A cluster under measurement.
struct Upkeep {
    cluster: BenchCluster,
    records: u64,
    /// Each step's title, elapsed seconds and cost.
    rows: Vec<(String, f64, Cost)>,
}

impl Upkeep {
    /// Runs all steps, and returns the bytes that a record takes on a vault after the merges.
    async fn run(&mut self) -> anyhow::Result<u64> {
        let groups = self.cluster.vault_data().join("groups");
        let empty_bytes = disk_bytes(&groups);
        let ahead = Duration::from_secs(210 + self.records / RECORDS_PER_SECOND);
        let due = now().plus(ahead).minute().end();
        note(&format!("Filling to {} records", self.records));

        let share = |client: u64| self.records * client / CLIENTS;
        let clients = (0..CLIENTS).map(|client| self.store(share(client)..share(client + 1), due));
        try_join_all(clients).await?;
        self.settle().await?;

        // The backups wait for their key, so that the first base can be measured by itself.
        configure_backups(self.cluster.root(), 10)?;
        self.restart().await?;
        sleep(SCRUB_BEGUN).await;
        self.settle().await?;

        let record_bytes = disk_bytes(&groups).saturating_sub(empty_bytes) / self.records;

        self.step("No work", NODES, async |_| {
            sleep(QUIET).await;
            Ok(())
        })
        .await?;
        self.step(
            &format!("{STATUS_CALLS} times a status"),
            NODES,
            Self::ask_status,
        )
        .await?;

        self.step("A full backup, on the leader", 1, Self::back_up)
            .await?;
        self.settle().await?;

        ensure!(
            now() < due,
            "this machine is too slow: the records were due before the sweep's turn"
        );

        sleep(due.since(now())).await;
        let swept = self.records.div_ceil(DUE_ONE_IN);
        let title = format!("Sweeping {swept} records");
        self.step(&title, NODES, async |upkeep| {
            upkeep.wait_until_gone(swept).await
        })
        .await?;
        note("Waiting until the vaults may rewrite their files again");
        sleep(ROUND_PERIOD).await;

        self.step(
            &format!("Erasing {ERASURES} accounts"),
            NODES,
            async |upkeep| {
                upkeep.erase().await?;
                upkeep.wait_until_gone(swept + ERASURES).await
            },
        )
        .await?;

        Ok(record_bytes)
    }

    /// Measures `work`, and divides the cost of all vaults by the number that take part in it.
    async fn step(
        &mut self,
        title: &str,
        vaults: usize,
        work: impl AsyncFnOnce(&Self) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        note(title);
        let before = self.total_cost()?;
        let started_at = Instant::now();
        let result = tokio::time::timeout(PATIENCE, Box::pin(work(self))).await;
        result.with_context(|| format!("{title}: timed out"))??;
        let used = self.total_cost()?.plus(-1.0, before);
        let cost = Cost::default().plus(1.0 / vaults as f64, used);
        self.rows
            .push((title.to_owned(), started_at.elapsed().as_secs_f64(), cost));
        Ok(())
    }

    fn total_cost(&self) -> anyhow::Result<Cost> {
        vaults().try_fold(Cost::default(), |total, vault| {
            Ok(total.plus(1.0, self.cost_of(&vault)?))
        })
    }

    fn cost_of(&self, vault: &str) -> anyhow::Result<Cost> {
        let process = self
            .cluster
            .processes()
            .into_iter()
            .find(|(name, _)| name == vault);
        Cost::of_process(
            process
                .with_context(|| format!("{vault} is not running"))?
                .1,
        )
    }

    /// Waits until the vaults have ended their merges, and their checks of the files and of the
    /// backup.
    async fn settle(&self) -> anyhow::Result<()> {
        let started_at = Instant::now();
        loop {
            let before = self.total_cost()?;
            sleep(QUIET).await;
            let used = self.total_cost()?.plus(-1.0, before);
            if used.read + used.written < NODES as f64 * 1e6 {
                return Ok(());
            }
            ensure!(
                started_at.elapsed() < PATIENCE,
                "the vaults do not become idle"
            );
        }
    }

    async fn connect(&self) -> anyhow::Result<Backend> {
        let (address, tls) = self.cluster.backend()?;
        Backend::connect(&address, &tls).await
    }

    /// Stores a record for each of these accounts. One in six is a phone number.
    async fn store(&self, accounts: Range<u64>, due: Timestamp) -> anyhow::Result<()> {
        let mut backend = self.connect().await?;
        let (residence, prefix) = COUNTRIES[0];
        for first in accounts.clone().step_by(BATCH as usize) {
            let end = accounts.end.min(first + BATCH);
            let times = [now(), due.minus(RETENTION)].map(|time| time.to_string());
            let mut lines = Vec::new();
            for number in first..end {
                write!(
                    lines,
                    r#"{{"account":"account-{number}","residence":"{residence}","#
                )?;

                if number % 6 == 1 {
                    let digits = 2_000_000 + number / 6 % 7_000_000;
                    write!(
                        lines,
                        r#""phone":{{"number":"{prefix}{digits}","confirmed_at":"#
                    )?;
                } else {
                    write_address(&mut lines, &mut rand::rng())?;
                }

                let time = &times[usize::from(number.is_multiple_of(DUE_ONE_IN))];
                writeln!(lines, r#""{time}"}}}}"#)?;
            }

            let answer = backend.ingest(lines).await?;
            ensure!(
                u64::from(answer.stored) == end - first,
                "the edge answered {answer:?}"
            );
        }

        Ok(())
    }

    /// Restarts one vault after the other, and measures each from its start until it is ready.
    async fn restart(&mut self) -> anyhow::Result<()> {
        let title = "A restart";
        note(title);
        let mut seconds = 0.0;
        let mut cost = Cost::default();
        for vault in vaults() {
            seconds += self.cluster.restart(&vault).await?.as_secs_f64() / NODES as f64;
            cost = cost.plus(1.0 / NODES as f64, self.cost_of(&vault)?);
        }
        self.rows.push((title.to_owned(), seconds, cost));
        Ok(())
    }

    async fn ask_status(&self) -> anyhow::Result<()> {
        let operator = Operator::new(self.cluster.as_operator()?);
        for _ in 0..STATUS_CALLS {
            for (_, status) in operator.status().await? {
                status?;
            }
        }
        Ok(())
    }

    async fn back_up(&self) -> anyhow::Result<()> {
        backup_key::generate(&self.cluster.root().join("backup.key"))?;
        let has_base = |vault: String| {
            !self
                .log_lines(&vault, "a base of the backup was written")
                .is_empty()
        };
        while !vaults().any(has_base) {
            sleep(Duration::from_millis(200)).await;
        }
        Ok(())
    }

    /// Deletes accounts that are spread evenly over the store, and whose records were not swept.
    async fn erase(&self) -> anyhow::Result<()> {
        let gap = self.records / LEAST_RECORDS * DUE_ONE_IN;
        let mut lines = Vec::new();
        let time = now();
        for number in (0..ERASURES).map(|index| index * gap + 1) {
            writeln!(
                lines,
                r#"{{"account":"account-{number}","deleted_at":"{time}"}}"#
            )?;
        }
        let answer = self.connect().await?.ingest(lines).await?;
        ensure!(answer.refused == 0, "the edge answered {answer:?}");
        Ok(())
    }

    /// Waits until every vault has removed `count` records from its files since its start.
    async fn wait_until_gone(&self, count: u64) -> anyhow::Result<()> {
        for vault in vaults() {
            loop {
                let lines = self.log_lines(
                    &vault,
                    "deleted records are gone from the log and the store",
                );
                let gone: Option<u64> = lines.iter().map(|line| logged_records(line)).sum();
                let gone = gone.context("a line of the log has no number of records")?;
                ensure!(
                    gone <= count,
                    "{vault} has deleted {gone} records instead of {count}"
                );

                if gone == count {
                    break;
                }

                sleep(Duration::from_millis(200)).await;
            }
        }

        Ok(())
    }

    /// Returns the lines of a vault's log that have this message, and are about the filled
    /// jurisdiction.
    fn log_lines(&self, vault: &str, message: &str) -> Vec<String> {
        fs::read_to_string(self.cluster.log_of(vault))
            .unwrap_or_default()
            .lines()
            .filter(|line| line.contains(message) && line.contains(COUNTRIES[0].0))
            .map(str::to_owned)
            .collect()
    }
}

fn vaults() -> impl Iterator<Item = String> {
    (1..=NODES).map(|number| format!("vault-{number}"))
}

/// Returns the field `records` of a line of the log, which may be text or JSON.
fn logged_records(line: &str) -> Option<u64> {
    let (_, rest) = line.rsplit_once("records")?;
    let mut numbers = rest.split(|letter: char| !letter.is_ascii_digit());
    numbers.find(|digits| !digits.is_empty())?.parse().ok()
}

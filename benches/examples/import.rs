//! Measures how the time and memory of `bailiwick record import` grow with the number of rows.
//! Files of 100,000 and 1,000,000 new rows are imported in turn into the development cluster, which
//! is a dozen processes on this machine.
//!
//! ```text
//! cargo run --release -p bailiwick-benches -F programs --example import [-- ROUNDS [ROWS]]
//! ```
//! A run takes about ten minutes, at most 20, and needs 10 GB in the temporary folder. `ROWS` is
//! the size of the smaller file. A missed goal is only printed, but a row that is not stored fails
//! the run.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitCode, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_benches::goal::median;
use bailiwick_benches::measured::measured_with;
use bailiwick_client::now;
use bailiwick_daemon::files::optional;
use bailiwick_devcluster::layout::{BACKEND, JURISDICTIONS};
use bailiwick_devcluster::ports::Ports;
use bailiwick_devcluster::stage::Stage;
use bailiwick_tests::failed;
use bailiwick_types::Timestamp;
use rand::RngExt;

/// The default number of rows in the smaller file. The larger file has ten times as many.
const ROWS: usize = 100_000;
/// How many times each file size is imported. The goals apply to the medians.
const ROUNDS: usize = 5;
/// The goal for the larger import's time, as a multiple of the smaller import's time.
const MAX_TIME_RATIO: f64 = 11.0;
/// The goal for the importer's peak memory, in megabytes.
const MEGABYTES: u64 = 64;
/// The timeout for all imports together.
const PATIENCE: Duration = Duration::from_mins(20);
/// How long to wait for a new cluster to adopt the newest command version that all its vaults
/// support.
const SETTLE: Duration = Duration::from_secs(20);
/// The pause after an import, so that its data is written from memory to disk and does not slow
/// down the next import.
const REST: Duration = Duration::from_secs(8);
/// How often to poll the importer's exit status and memory use.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// The number of accounts over which the rows are spread.
const ACCOUNTS: u32 = 200_000;
/// The time span over which the rows are spread.
const TIME_SPAN: Duration = Duration::from_hours(21 * 24);

fn main() -> ExitCode {
    measured_with(ROUNDS, measure)
}

async fn measure(rounds: usize) -> anyhow::Result<()> {
    let small: usize = std::env::args()
        .nth(2)
        .map(|rows| rows.parse())
        .transpose()?
        .unwrap_or(ROWS);

    let folder = tempfile::tempdir().context("make a folder")?;
    let port = (0..100)
        .map(|_| rand::random_range(10_000..30_000_u16))
        .find(|base| Ports::from_base(*base).check_free().is_ok())
        .context("no free ports on the loopback")?;

    let binary = std::env::current_exe().context("find this program")?;
    let data = Some(folder.path().join("cluster"));
    let mut stage = Stage::build(data, port, false, binary.clone()).map_err(failed)?;
    stage.start(&[]).await.map_err(failed)?;
    stage.set_up(|_| {}).await.map_err(failed)?;

    let importer = Importer {
        binary,
        profile: stage.layout.profile(BACKEND),
        folder: folder.path().to_owned(),
        until: Instant::now() + PATIENCE,
    };
    importer.import(small / 10).await?;
    tokio::time::sleep(SETTLE).await;

    let mut small_rates = Vec::new();
    let mut large_rates = Vec::new();
    let mut peak = 0;
    for _ in 0..rounds {
        for (rows, durations) in [(small, &mut small_rates), (10 * small, &mut large_rates)] {
            let (took, megabytes) = importer.import(rows).await?;
            println!("{rows} rows: {:.1} s, {megabytes} MB", took.as_secs_f64());
            durations.push(took.as_secs_f64());
            peak = peak.max(megabytes);
            tokio::time::sleep(REST).await;
        }
    }

    stage.end();
    let (small_rates, large_rates) = median(&small_rates)
        .zip(median(&large_rates))
        .context("nothing was measured")?;
    println!(
        "{} rows take {large_rates:.1} s and {small} take {small_rates:.1} s (medians of {rounds}): {:.1} times as long, at most {MAX_TIME_RATIO} are \
         wanted; the importer takes {peak} MB, at most {MEGABYTES} are wanted",
        10 * small,
        large_rates / small_rates,
    );

    Ok(())
}

/// Runs each import as a separate process, as a backend engineer would.
struct Importer {
    binary: PathBuf,
    profile: PathBuf,
    folder: PathBuf,
    until: Instant,
}

/// An import process that is killed on drop, so that it cannot outlive the measurement.
struct ImportProcess(Child);

impl Drop for ImportProcess {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Importer {
    /// Imports `rows` new rows. Returns the time taken and the peak memory in megabytes.
    async fn import(&self, rows: usize) -> anyhow::Result<(Duration, u64)> {
        let file = self.folder.join("rows.csv");
        let log = self.folder.join("import.log");
        write_rows(&file, rows).context("write the rows")?;

        // The salt of the last round's file would stop the import of other numbers under its name.
        optional(std::fs::remove_file(self.folder.join("rows.csv.salt")))?;

        let started_at = Instant::now();
        let process = Command::new(&self.binary)
            .arg("--profile")
            .arg(&self.profile)
            .args(["record", "import"])
            .arg(&file)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(File::create(&log)?)
            .spawn();
        let mut process = ImportProcess(process.context("start the import")?);

        let mut megabytes = 0;
        let status = loop {
            if let Some(status) = process.0.try_wait()? {
                break status;
            }

            let took = started_at.elapsed().as_secs();
            ensure!(
                Instant::now() < self.until,
                "{rows} rows are not imported after {took} s, and the time for all is over"
            );

            megabytes = megabytes.max(peak_megabytes(process.0.id()));
            tokio::time::sleep(POLL_INTERVAL).await;
        };

        let took = started_at.elapsed();
        let log_text = std::fs::read_to_string(&log).unwrap_or_default();
        ensure!(status.success(), "the import failed: {log_text}");
        Ok((took, megabytes))
    }
}

/// Returns a process's peak memory in megabytes, or 0 if the operating system does not report it.
fn peak_megabytes(process: u32) -> u64 {
    std::fs::read_to_string(format!("/proc/{process}/status"))
        .unwrap_or_default()
        .lines()
        .find_map(|line| line.strip_prefix("VmHWM:"))
        .and_then(|peak| peak.trim().strip_suffix(" kB")?.parse::<u64>().ok())
        .unwrap_or_default()
        .div_ceil(1000)
}

/// Writes a CSV file that resembles a messenger's database: many accounts in random order, with one
/// phone number for every three IP addresses.
fn write_rows(path: &Path, rows: usize) -> anyhow::Result<()> {
    let mut rng = rand::rng();
    let mut file = BufWriter::new(File::create(path)?);
    writeln!(
        file,
        "account,residence,phone,confirmed_at,address,port,seen_at"
    )?;

    let now = now();
    let jurisdiction = JURISDICTIONS[0].0;
    for row in 0..rows {
        let account = rng.random_range(0..ACCOUNTS);
        let ago = rng.random_range(0..TIME_SPAN.as_micros() as u64);
        let seen_at = Timestamp(now.0.saturating_sub(ago));
        write!(file, "user-{account},{jurisdiction},")?;

        if row % 4 == 0 {
            writeln!(file, "+336{:08},{seen_at},,,", 10_000_000 + account)?;
        } else {
            let address = std::net::Ipv4Addr::from(0x5000_0000 + rng.random_range(0..1 << 24));
            let port = rng.random_range(1024..=u16::MAX);
            writeln!(file, ",,{address},{port},{seen_at}")?;
        }
    }

    Ok(file.flush()?)
}

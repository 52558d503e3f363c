//! The interface through which the benchmark drives each of the compared systems.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_types::Timestamp;
use futures::future::LocalBoxFuture;

/// How long a system may take to start.
const START_TIMEOUT: Duration = Duration::from_mins(1);

/// The work of one round. Each client has its own connection, and makes one call at a time.
#[derive(Clone, Copy)]
pub(crate) struct Load {
    /// The number of records in a call.
    pub(crate) batch: usize,
    pub(crate) clients: usize,
    /// The number of calls that each client makes.
    pub(crate) calls: usize,
    /// The number of jurisdictions over which the accounts are spread.
    pub(crate) jurisdictions: usize,
    /// The minute in which the addresses reach the end of their retention, if they are not new.
    pub(crate) due_at: Option<Timestamp>,
}

impl Load {
    pub(crate) fn records(self) -> u64 {
        (self.batch * self.clients * self.calls) as u64
    }
}

/// The result of one round.
#[derive(Clone, Default)]
pub(crate) struct Sample {
    /// The number of records that the system reported as newly stored.
    pub(crate) stored: u64,
    /// The time of the round, without connecting.
    pub(crate) duration: Duration,
    /// The time that each call took.
    pub(crate) latencies: Vec<Duration>,
}

impl Sample {
    /// Adds the result of work that followed this one's.
    pub(crate) fn add(&mut self, other: Self) {
        self.stored += other.stored;
        self.duration += other.duration;
        self.latencies.extend(other.latencies);
    }

    /// Times a call that returns the number of records that it has stored.
    pub(crate) async fn time(
        &mut self,
        call: impl Future<Output = anyhow::Result<u64>>,
    ) -> anyhow::Result<()> {
        let started_at = Instant::now();
        self.stored += call.await?;
        self.latencies.push(started_at.elapsed());
        Ok(())
    }
}

/// The disk space that one node of a system uses.
pub(crate) struct Footprint {
    pub(crate) data_bytes: u64,
    /// The size of the write-ahead log.
    pub(crate) log_bytes: u64,
}

/// A running, replicated system. Dropping it stops its processes and deletes its data.
pub(crate) trait System {
    /// Returns the product's name and version.
    fn name(&self) -> String;

    /// Returns the role and id of each server process. Processes of one role are added up.
    fn processes(&self) -> Vec<(String, u32)>;

    /// Returns the number of records in the store.
    fn records(&self) -> u64;

    /// Returns whether the system takes part in the jobs `retention` and `growth`.
    fn grows(&self) -> bool {
        true
    }

    /// Generates and stores new records.
    fn store(&mut self, load: Load) -> LocalBoxFuture<'_, anyhow::Result<Sample>>;

    /// Returns once the system has begun to delete the addresses that are past their retention.
    fn begin_sweep(&mut self) -> LocalBoxFuture<'_, anyhow::Result<()>> {
        Box::pin(async { anyhow::bail!("this system has no retention") })
    }

    /// Returns the number of deleted records once that deletion has ended.
    fn swept_records(&mut self) -> LocalBoxFuture<'_, anyhow::Result<Option<u64>>> {
        Box::pin(async { anyhow::bail!("this system has no retention") })
    }

    /// Measures the disk space that the [`System::records`] take.
    fn footprint(&self) -> LocalBoxFuture<'_, anyhow::Result<Footprint>>;
}

/// Runs all clients at once. Each returns the result of its own calls.
pub(crate) async fn run_clients_timed(
    clients: impl Iterator<Item = impl Future<Output = anyhow::Result<Sample>>>,
) -> anyhow::Result<Sample> {
    let started_at = Instant::now();
    // Unlike `try_join_all`, this polls only the clients that have an answer.
    let clients: futures::stream::FuturesUnordered<_> = clients.collect();
    let samples: Vec<Sample> = futures::TryStreamExt::try_collect(clients).await?;
    let mut total = Sample {
        duration: started_at.elapsed(),
        ..Sample::default()
    };
    samples.into_iter().for_each(|sample| total.add(sample));
    Ok(total)
}

/// Repeats `attempt` until it succeeds, and returns its last error after a minute.
pub(crate) async fn retry_until_ok<T>(
    attempt: impl AsyncFn() -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let attempts = async {
        let started_at = Instant::now();
        loop {
            let result = attempt().await;
            if result.is_ok() || started_at.elapsed() > START_TIMEOUT {
                return result;
            }
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    };
    tokio::time::timeout(2 * START_TIMEOUT, attempts)
        .await
        .context("no answer")?
}

/// Runs a program to its end, and returns its output.
pub(crate) async fn run_for_output(command: std::process::Command) -> anyhow::Result<String> {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = tokio::process::Command::from(command)
        .kill_on_drop(true)
        .output()
        .await
        .with_context(|| format!("cannot run {program}"))?;
    ensure!(
        output.status.success(),
        "{program} failed: {}",
        String::from_utf8_lossy(&output.stderr).trim()
    );
    Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

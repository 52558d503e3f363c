//! Measures how many records per second reach the disks of a majority of vaults. Three vaults, six
//! approvers and an edge run as ten processes on the loopback interface, with mutual TLS
//! everywhere. Records are sent in two ways:
//!
//! - as blocks of 1,000 that were sealed before the timer starts, which measures replication alone;
//! - as the same blocks, sealed by this process while it sends them, as a backend with the SDK
//!   does.
//!
//! The example `peers` measures JSON through the edge process.
//!
//! The benchmark also prints how much of the rate remains when the vaults index all records too.
//!
//! The client runs on the same cores as the cluster, so every figure includes the client's work.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::evidence::{CompareReplica, OwnReplica};
use bailiwick_benches::blocks::Blocks;
use bailiwick_benches::cluster::{BenchCluster, Lanes, shard};
use bailiwick_benches::goal::{Goal, median};
use bailiwick_benches::processor::Reading;
use bailiwick_benches::records::{BATCH, to_seal};
use bailiwick_benches::service::serve_if_asked;
use bailiwick_benches::world::apply;
use bailiwick_client::now;
use bailiwick_client::sealing::{PreparedRecord, Sealed, Sealing, store};
use bailiwick_daemon::terminal;
use bailiwick_storage::{Disk, OsDisk, RecordStoreOptions};
use bailiwick_transport::Procedure;
use bailiwick_types::RequestId;
use criterion::measurement::WallTime;
use criterion::{BenchmarkGroup, Criterion, SamplingMode, Throughput};
use tokio::runtime::Runtime;

/// The number of blocks that each lane sends, one after the other, in one round.
const BLOCKS: usize = 5;
/// The number of vaults that store and index each record.
const VAULTS: f64 = 3.0;

fn main() -> ExitCode {
    if let Some(exit_code) = serve_if_asked() {
        return exit_code;
    }
    match measure() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            terminal::note(&format!("{error:#}"));
            ExitCode::FAILURE
        }
    }
}

fn measure() -> anyhow::Result<()> {
    let mut criterion = bailiwick_benches::criterion();
    let runtime = Runtime::new().context("start the runtime")?;
    let start = || {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR"));
        runtime.block_on(BenchCluster::start(folder))
    };

    // A store gets slower as it fills. So each goal is measured first on a fresh cluster.
    let cluster = start()?;
    let (put, cost) = measure_presealed_blocks(&mut criterion, &runtime, &cluster)?;
    measure_sealing_and_storing(&mut criterion, &runtime, &cluster)?;
    drop(cluster);

    let measurement = while_members_ask(&runtime, &start()?)?;
    criterion.final_summary();
    put.print();
    measurement.print();
    print_indexed(cost)
}

/// Returns a Criterion benchmark group in which each sample is one round.
fn benchmark_group<'a>(criterion: &'a mut Criterion, name: &str) -> BenchmarkGroup<'a, WallTime> {
    let mut group = criterion.benchmark_group(name);
    group.sampling_mode(SamplingMode::Flat);
    group.measurement_time(Duration::from_secs(4));
    group
}

/// The rounds of one measurement: the records per round, the time each round took, and the first
/// error, which Criterion has no way to pass on.
struct Rounds {
    title: String,
    records: usize,
    durations: Vec<Duration>,
    failed: Option<anyhow::Error>,
    before: Reading,
}

impl Rounds {
    fn new(title: String, blocks: usize) -> Self {
        let records = blocks * BATCH;
        Self {
            title,
            records,
            durations: Vec::new(),
            failed: None,
            before: Reading::take(),
        }
    }

    /// Runs and times `round` as often as Criterion asks.
    fn run(
        &mut self,
        group: &mut BenchmarkGroup<'_, WallTime>,
        mut round: impl FnMut() -> anyhow::Result<Duration>,
    ) {
        group.throughput(Throughput::Elements(self.records as u64));
        let title = self.title.clone();
        group.bench_function(title, |bencher| {
            bencher.iter_custom(|count| (0..count).map(|_| self.run_round(&mut round)).sum());
        });
    }

    fn run_round(&mut self, round: &mut impl FnMut() -> anyhow::Result<Duration>) -> Duration {
        match round() {
            Ok(took) => {
                self.durations.push(took);
                took
            }
            Err(error) => {
                self.failed.get_or_insert(error);
                // Criterion refuses a time of zero.
                Duration::from_secs(1)
            }
        }
    }

    /// Prints the processor time per record, and adds the rates to `goal`. Returns the microseconds
    /// of processor time that a record cost all vaults together, or the first error of any round.
    fn finish(self, goal: Option<&mut Goal>) -> anyhow::Result<f64> {
        if let Some(error) = self.failed {
            return Err(error);
        }
        let records = self.records * self.durations.len();
        let reading = Reading::take();
        reading.print_since(&self.before, &self.title, (records, "record"));
        if let Some(goal) = goal {
            self.durations
                .iter()
                .for_each(|took| goal.note(self.records, *took));
        }
        Ok(reading.since(&self.before, "vaults", records))
    }
}

fn measure_presealed_blocks(
    criterion: &mut Criterion,
    runtime: &Runtime,
    cluster: &BenchCluster,
) -> anyhow::Result<(Goal, f64)> {
    let mut cost = 0.0;
    let mut goal = Goal::new(
        "durable put of sealed blocks of 1,000, 3 nodes, 4 lanes",
        40_000.0,
    );

    let client = cluster.as_edge()?;
    let identity = cluster.sealing_identity()?;
    let mut group = benchmark_group(criterion, "put sealed blocks of 1,000 on 3 nodes");
    for count in [4, 1] {
        let mut lanes = runtime.block_on(Lanes::open(&client, &identity, count))?;
        let mut rounds = Rounds::new(format!("{count} under way"), count * BLOCKS);
        rounds.run(&mut group, || {
            let blocks = lanes.seal_ahead(BLOCKS)?;
            runtime.block_on(lanes.put(blocks))
        });

        let vaults = rounds.finish((count == 4).then_some(&mut goal))?;
        if count == 4 {
            cost = vaults;
        }
    }

    group.finish();
    Ok((goal, cost))
}

/// Prints the fraction of the write rate that remains when the vaults also index every record after
/// its key period has ended (docs/decisions/0019). The fraction is computed from processor time,
/// because indexing happens a day after writing.
fn print_indexed(cost: f64) -> anyhow::Result<()> {
    const INDEXED: u64 = 200;

    // A benchmark filter skipped the measurement of `cost`, or there is no `/proc`.
    if !cost.is_finite() || cost <= 0.0 {
        return Ok(());
    }

    let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).context("make a folder")?;
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder.path().to_owned()));
    let of_a_store = |round| {
        let mut blocks = Blocks::new();
        let store = blocks.store(
            &disk,
            &format!("{round}.redb"),
            &RecordStoreOptions::default(),
        );
        blocks.time(INDEXED, 1, |_, commands| {
            store
                .write(|tables| apply(tables, &commands[0]))
                .expect("the block is its session's next");
        });

        let before = Reading::take();
        blocks.index(&store);
        Reading::take().since(&before, "client", INDEXED as usize * BATCH)
    };

    let durations: Vec<f64> = (0..3).map(of_a_store).collect();
    let index = VAULTS * median(&durations).context("no store")?;
    println!(
        "goal: ingest with the index, of the rate without: {:.3}, at least 0.90 is wanted (a record costs the vaults {cost:.1} \
         us of processor, and its index {index:.1})",
        cost / (cost + index)
    );

    Ok(())
}

/// Measures how much the proof that a selection is complete slows down writing
/// (docs/decisions/0014).
///
/// Sealed blocks are sent while eight simulated approvers continuously ask the voters which
/// selection they fixed. The goal is 90 % of the rate without these queries. Rounds with and
/// without queries alternate, because a store gets slower as it fills.
fn while_members_ask(runtime: &Runtime, cluster: &BenchCluster) -> anyhow::Result<Goal> {
    const ASKING: usize = 8;
    let member = cluster.as_service("workflow-1")?;
    let query = CompareReplica {
        shard: shard(),
        request: Some(RequestId([9; 32])),
        size: 0,
    };

    // Check that the query succeeds. Otherwise the benchmark would measure nothing.
    let call = member.call(Some(shard()), Procedure::CompareReplica, &query);
    let _: OwnReplica = runtime.block_on(call)?;
    let client = cluster.as_edge()?;
    let identity = cluster.sealing_identity()?;
    let mut lanes = runtime.block_on(Lanes::open(&client, &identity, 4))?;
    let records = 4 * BLOCKS * BATCH;
    let mut baseline = Vec::new();

    let mut with_feature = Vec::new();
    for round in 0..40 {
        let is_asked = matches!(round % 4, 1 | 2);
        let blocks = lanes.seal_ahead(BLOCKS)?;
        let count = if is_asked { ASKING } else { 0 };

        let ask = |_| {
            let member = member.clone();
            runtime.spawn(async move {
                loop {
                    let _: Result<OwnReplica, _> = member
                        .call(Some(shard()), Procedure::CompareReplica, &query)
                        .await;
                }
            })
        };

        let askers: Vec<_> = (0..count).map(ask).collect();
        let took = runtime.block_on(lanes.put(blocks))?;
        askers.iter().for_each(tokio::task::JoinHandle::abort);

        if is_asked {
            with_feature.push(took)
        } else {
            baseline.push(records as f64 / took.as_secs_f64())
        }
    }

    let least = 0.9 * median(&baseline).context("no round")?;
    let mut goal = Goal::new("put while members ask voters what they froze", least);
    with_feature
        .into_iter()
        .for_each(|took| goal.note(records, took));
    Ok(goal)
}

fn measure_sealing_and_storing(
    criterion: &mut Criterion,
    runtime: &Runtime,
    cluster: &BenchCluster,
) -> anyhow::Result<()> {
    const CALLS: usize = 4 * BLOCKS;
    let client = cluster.as_edge()?;
    let identity = Arc::new(cluster.sealing_identity()?);
    let entered = runtime.enter();
    let sealing = Sealing::start(client, shard(), identity, 1);
    drop(entered);

    let mut group = benchmark_group(criterion, "seal and put 1,000 on 3 nodes");
    let mut rounds = Rounds::new(format!("{CALLS} calls"), CALLS);
    rounds.run(&mut group, || {
        let prepare = |record| PreparedRecord::new(shard(), record, 1);
        let jobs: Vec<Vec<_>> = (0..CALLS)
            .map(|_| to_seal(BATCH, now()).into_iter().map(prepare).collect())
            .collect();
        runtime.block_on(async {
            let started_at = Instant::now();
            let put = jobs.into_iter().map(|job| store(vec![&sealing], job));
            for result in futures::future::join_all(put).await.into_iter().flatten() {
                ensure!(result?.sealed == Sealed::Stored, "a record is not stored");
            }
            Ok(started_at.elapsed())
        })
    });

    rounds.finish(None)?;
    group.finish();
    Ok(())
}

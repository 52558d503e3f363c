//! Injects faults into real processes, one after another, while backends store records and some are
//! disclosed. It checks that no acknowledged write is ever lost, and that all replicas end up
//! identical.
//!
//! Linux namespaces give each vault its own simulated machine, with its own network and clock. One
//! vault also has a small disk. The namespaces and everything in them end with this process.
//!
//! By default the test injects each kind of fault once, for at most a minute. For a campaign of
//! twenty minutes:
//!
//! ```sh
//! BAILIWICK_CAMPAIGN_SECONDS=1200 cargo test -p bailiwick-tests --features tools campaign -- --nocapture
//! ```
//!
//! The order and the targets of the faults come from a seed, which is printed first.
//! `BAILIWICK_CAMPAIGN_SEED` repeats a run.
#![allow(clippy::print_stdout, reason = "the figures are for a reader")]

mod checks;
mod faults;
mod machines;
mod memory;
mod network;
mod people;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::JURISDICTIONS;
use bailiwick_devcluster::stage::{Stage, home};
use bailiwick_tests::eventually;
use bailiwick_tests::namespace::{is_isolated, run_isolated};
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};

use faults::Fault;
use machines::{MEMBERS, Machines};
use memory::Memory;
use people::{Over, Reader, Service};

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");
/// The environment variable for the campaign's duration. Without it, each kind of fault occurs
/// once, for at most [`SHORT`] in total.
const SECONDS: &str = "BAILIWICK_CAMPAIGN_SECONDS";
const SHORT: Duration = Duration::from_mins(1);
/// The environment variable for the seed, which repeats an earlier campaign's faults.
const SEED: &str = "BAILIWICK_CAMPAIGN_SEED";
/// The environment variable that selects faults: only kinds whose name contains one of its
/// comma-separated words are injected.
const FAULTS: &str = "BAILIWICK_CAMPAIGN_FAULTS";
/// The environment variable for the round-trip time between two vaults in milliseconds, with jitter
/// and 1 % loss. Without it, there is no added delay.
const ROUND_TRIP: &str = "BAILIWICK_CAMPAIGN_ROUND_TRIP_MS";
/// The number of backends that write to the measured jurisdiction. One more writes to another
/// jurisdiction on the same vaults.
const SERVICES: u64 = 2;
/// The time after a fault's repair within which records must be accepted again.
const RECOVERY_TIMEOUT: Duration = Duration::from_mins(1);

/// The campaign's settings.
struct Plan {
    seed: u64,
    lasts_ms: Range<u64>,
    /// The range of the pause between a recovery and the next fault.
    rest_ms: Range<u64>,
    /// The campaign's duration. `None` means one round of faults, for at most [`SHORT`].
    time: Option<Duration>,
    /// The comma-separated words that select kinds of faults. An empty string selects all.
    faults: String,
    round_trip_ms: Option<u64>,
}

/// How often a kind of fault was injected, and the longest pause in writes that it caused.
#[derive(Default)]
struct Figure {
    count: usize,
    longest: Duration,
}

fn number(variable: &str) -> anyhow::Result<Option<u64>> {
    let Ok(text) = std::env::var(variable) else {
        return Ok(None);
    };
    let number = text
        .parse()
        .with_context(|| format!("{variable}={text} is no number"))?;
    Ok(Some(number))
}

impl Plan {
    fn read() -> anyhow::Result<Self> {
        let seed = number(SEED)?.unwrap_or_else(|| rand::random_range(0..1_000_000));
        let time = number(SECONDS)?.map(Duration::from_secs);
        let (lasts_ms, rest_ms) = match time {
            Some(_) => (2_000..10_000, 500..4_000),
            None => (1_200..2_000, 100..300),
        };
        Ok(Self {
            seed,
            lasts_ms,
            rest_ms,
            time,
            faults: std::env::var(FAULTS).unwrap_or_default(),
            round_trip_ms: number(ROUND_TRIP)?,
        })
    }

    fn command(&self) -> String {
        let seconds = self
            .time
            .map(|time| format!("{SECONDS}={} ", time.as_secs()));
        let faults = (!self.faults.is_empty()).then(|| format!("{FAULTS}='{}' ", self.faults));
        let distance = self.round_trip_ms.map(|ms| format!("{ROUND_TRIP}={ms} "));
        let chosen = [seconds, faults, distance]
            .into_iter()
            .flatten()
            .collect::<String>();
        let seed = self.seed;
        format!(
            "{chosen}{SEED}={seed} cargo test -p bailiwick-tests --features tools campaign -- --nocapture"
        )
    }
}

#[test]
fn no_fault_loses_what_was_acknowledged() -> anyhow::Result<()> {
    if !is_isolated() {
        // Run alone, because the campaign limits how long records may wait after each fault.
        bailiwick_tests::places::take_all();
        return run_isolated();
    }
    let runtime = tokio::runtime::Runtime::new()?;
    runtime.block_on(campaign(&Plan::read()?))
}

async fn campaign(plan: &Plan) -> anyhow::Result<()> {
    println!("repeat with: {}", plan.command());
    let codes = [home(), JURISDICTIONS[1].0.parse()?];
    let begun = Instant::now();
    let (mut machines, people) = Machines::start(BINARY, plan.round_trip_ms).await?;
    println!(
        "{:6.1} s  the cluster is ready",
        begun.elapsed().as_secs_f64()
    );

    let memory = Arc::new(Memory::default());
    let over = Over::default();
    let mut tasks = Vec::new();
    for number in 0..=SERVICES {
        let jurisdiction = codes[usize::from(number == SERVICES)];
        tasks.push(Service::begin(
            number,
            jurisdiction,
            &people,
            &memory,
            &over,
        )?);
    }

    let reader = Reader::new(&people, &codes)?;
    tasks.push(tokio::spawn(reader.watch(
        home(),
        memory.clone(),
        over.clone(),
    )));
    tasks.push(people::audit(&people, &memory, &over)?);

    let begun = Instant::now();
    let strike = async {
        let struck = strike(plan, &mut machines, &people, &memory).await;
        over.store(true, Ordering::Relaxed);
        struck
    };
    let (figures, ()) = tokio::join!(strike, people::disclose(&people, &memory, &over));
    let figures = figures.with_context(|| plan.command())?;

    for task in tasks {
        task.await?;
    }

    checks::check(&people, &codes, &memory)
        .await
        .with_context(|| plan.command())?;
    report(&figures, &memory, begun.elapsed());

    let violations = memory.violations();
    ensure!(
        violations.is_empty(),
        "{violations:#?}\nrepeat with: {}",
        plan.command()
    );
    Ok(())
}

/// Injects faults one after another, each once the cluster has recovered from the previous one.
async fn strike(
    plan: &Plan,
    machines: &mut Machines,
    people: &Stage,
    memory: &Memory,
) -> anyhow::Result<BTreeMap<Fault, Figure>> {
    let mut rng = StdRng::seed_from_u64(plan.seed);
    let begun = Instant::now();
    let mut figures: BTreeMap<Fault, Figure> = BTreeMap::new();
    let is_chosen = |fault: &Fault| {
        plan.faults
            .split(',')
            .any(|word| fault.name().contains(word))
    };
    let mut kinds: Vec<Fault> = Fault::ALL.into_iter().filter(is_chosen).collect();
    ensure!(!kinds.is_empty(), "no fault is called {}", plan.faults);

    let mut calm_term = None;
    loop {
        kinds.shuffle(&mut rng);
        for fault in &kinds {
            let lasts = Duration::from_millis(rng.random_range(plan.lasts_ms.clone()));
            let leader = || async { Ok(people.leader().await.ok()) };
            let leader = eventually("a leader", RECOVERY_TIMEOUT, leader).await?;
            let before = term(people).await?;
            if plan.round_trip_ms.is_some() && calm_term.is_some_and(|calm| calm != before) {
                memory.violation(format!(
                    "an election without a fault, before {}",
                    fault.name()
                ));
            }

            let struck = fault
                .strike(machines, &leader, lasts, &mut rng)
                .await
                .with_context(|| fault.name())?;
            recover(machines, memory, struck.mended)
                .await
                .with_context(|| fault.name())?;

            let after = term(people).await?;
            if plan.round_trip_ms.is_some() && fault.spares_leader() && after != before {
                memory.violation(format!(
                    "{}: an election, although the leader was fine",
                    fault.name()
                ));
            }

            calm_term = Some(after);
            let since = if fault.leaves_quorum() {
                struck.begun
            } else {
                struck.mended
            };

            let pause = memory.longest_pause(home(), since);
            println!(
                "{:6.1} s  {} for {:.1} s, {leader} led: {:.1} s without a record",
                begun.elapsed().as_secs_f64(),
                fault.name(),
                (struck.mended - struck.begun).as_secs_f64(),
                pause.as_secs_f64()
            );

            if pause > fault.longest_pause() {
                memory.violation(format!("{}: no record for {pause:.1?}", fault.name()));
            }

            let figure = figures.entry(*fault).or_default();
            figure.count += 1;
            figure.longest = figure.longest.max(pause);

            let is_over = begun.elapsed() >= plan.time.unwrap_or(SHORT);
            if is_over {
                return Ok(figures);
            }

            tokio::time::sleep(Duration::from_millis(
                rng.random_range(plan.rest_ms.clone()),
            ))
            .await;
        }

        if plan.time.is_none() {
            return Ok(figures);
        }
    }
}

/// Returns the highest Raft term that any vault reports for the measured group.
async fn term(people: &Stage) -> anyhow::Result<u64> {
    let nodes = people
        .operator()
        .map_err(bailiwick_tests::failed)?
        .status()
        .await?;
    nodes
        .into_iter()
        .filter_map(|(_, status)| status.ok())
        .flat_map(|status| status.groups)
        .filter(|group| group.shard == Some(bailiwick_types::ShardId::home(home())))
        .map(|group| group.term)
        .max()
        .context("no vault tells its term")
}

/// Waits until a record has been accepted after the repair, and every vault of the group is ready.
async fn recover(machines: &Machines, memory: &Memory, mended: Instant) -> anyhow::Result<()> {
    let look = || async {
        let last = memory.last_answer(home());
        Ok(last.is_some_and(|last| last > mended).then_some(()))
    };
    eventually("a record to be taken", RECOVERY_TIMEOUT, look).await?;
    for name in MEMBERS {
        machines.ready(name).await?;
    }
    Ok(())
}

fn report(figures: &BTreeMap<Fault, Figure>, memory: &Memory, took: Duration) {
    println!("\n| fault | times | longest pause, s | counted from |\n|---|---|---|---|");
    for (fault, figure) in figures {
        let from = if fault.leaves_quorum() {
            "its begin"
        } else {
            "its end"
        };

        let name = fault.name();
        let seconds = figure.longest.as_secs_f64();
        println!("| {name} | {} | {seconds:.1} | {from} |", figure.count);
    }

    let (finished, interrupted) = memory.disclosures();
    println!(
        "\n{:.0} s: {} records acknowledged, {} disclosures finished and {interrupted} interrupted, {} leaves logged; violations {}",
        took.as_secs_f64(),
        memory.acknowledged(),
        finished.len(),
        memory.leaves(),
        memory.violations().len()
    );
}

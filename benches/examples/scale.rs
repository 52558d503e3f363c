//! Measures how three vault processes on one machine cope with hundreds of jurisdictions: the time
//! to create them, their processor and memory use when idle, and the rate of appending sealed
//! blocks to many groups at once compared with a single group. It also measures a vault's peak
//! memory, and how much it writes when each group gets one record every few seconds.
//!
//! ```text
//! cargo run --release -p bailiwick-benches -F programs --example scale [-- JURISDICTIONS]
//! ```
//! A run takes a few minutes. No approvers run, so that only replication is measured. The arguments
//! `.. -- 64 blocks` skip the idle measurement.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::blocks::AppendBlocks;
use bailiwick_benches::committee::{Committee, Lane};
use bailiwick_benches::measured::measured;
use bailiwick_benches::records::BATCH;
use bailiwick_benches::service::{NODES, configure, serve_if_asked};
use bailiwick_casework::profile::Profile;
use bailiwick_client::operator::Operator;
use bailiwick_client::{Cluster, now};
use bailiwick_commands::connect;
use bailiwick_commands::setup::NodesFile;
use bailiwick_devcluster::ceremony::wait_ready;
use bailiwick_devcluster::create::create;
use bailiwick_devcluster::layout::{JURISDICTIONS, Layout, OPERATOR, name};
use bailiwick_devcluster::ports::Ports;
use bailiwick_devcluster::supervise::Fleet;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_tests::schedule::assigned;
use bailiwick_tests::sealing::append_new;
use bailiwick_types::{Digest, Jurisdiction};

/// The number of jurisdictions that are created concurrently.
const LANES: usize = 8;
/// The pause between creating the jurisdictions and measuring the idle cluster.
const SETTLE: Duration = Duration::from_secs(15);
/// The duration of the idle measurement.
const IDLE: Duration = Duration::from_secs(30);
/// The number of groups that are written to at once, each with one block in flight. The single
/// group that they are compared with has the same total number of blocks in flight.
const ACTIVE: usize = 64;
/// How many times the single group and the many groups are measured. They alternate because the
/// machine's speed varies from minute to minute.
const ROUNDS: usize = 5;
/// The number of blocks of 1,000 records that each session appends in a round.
const BLOCKS: usize = 2;
/// In a trickle, each group gets this many records, with this pause before each.
const TRICKLE: (usize, Duration) = (20, Duration::from_secs(4));
/// The timeout for creating the jurisdictions.
const PATIENCE: Duration = Duration::from_mins(10);

fn main() -> ExitCode {
    if let Some(exit_code) = serve_if_asked() {
        return exit_code;
    }
    let count = std::env::args()
        .nth(1)
        .and_then(|count| count.parse().ok())
        .unwrap_or(250);
    let only_blocks = std::env::args()
        .nth(2)
        .is_some_and(|argument| argument == "blocks");
    measured(measure(count, only_blocks))
}

async fn measure(count: usize, only_blocks: bool) -> anyhow::Result<()> {
    let folder = tempfile::tempdir().context("make a folder")?;
    let port = (0..100)
        .map(|_| rand::random_range(10_000..30_000_u16))
        .find(|base| Ports::from_base(*base).check_free().is_ok())
        .context("no free ports on the loopback")?;
    let layout = create(&folder.path().join("cluster"), port, now())?;
    let fleet = start(&layout).await?;
    let mut profile = Profile::load(&layout.profile(OPERATOR))?;
    profile.seeds.truncate(NODES);

    let operator = Operator::new(connect::cluster(&profile)?);
    let mut nodes = NodesFile::load(&layout.root().join("nodes.toml"))?.nodes;
    nodes.truncate(NODES);
    operator.initialise(nodes).await.context("initialise")?;

    let jurisdictions = assigned(count);
    let started_at = Instant::now();
    create_all(&operator, &jurisdictions).await?;

    let answered = started_at.elapsed();
    all_serve(&operator, &jurisdictions).await?;
    println!(
        "{} jurisdictions on {NODES} nodes: created in {:.1} s (answered after {:.1} s), at most 60 s are wanted",
        jurisdictions.len(),
        started_at.elapsed().as_secs_f64(),
        answered.as_secs_f64(),
    );

    let terms = if only_blocks {
        sum_of_raft_terms(&operator).await?
    } else {
        tokio::time::sleep(SETTLE).await;
        let terms = sum_of_raft_terms(&operator).await?;
        print_leader_counts(&operator).await?;
        print_idle_usage().await?;
        terms
    };

    let committee = Committee::new(&layout, &profile)?;
    measure_block_rates(
        committee,
        &operator,
        &jurisdictions[..ACTIVE.min(jurisdictions.len())],
    )
    .await?;
    print_peak_memory()?;

    let elections = sum_of_raft_terms(&operator).await?.saturating_sub(terms);
    println!("elections at rest and under load: {elections}, none is wanted");
    drop(fleet);
    Ok(())
}

async fn start(layout: &Layout) -> anyhow::Result<Fleet> {
    configure(layout.root())?;
    let mut fleet = Fleet::new(&layout.logs())?;
    for number in 1..=NODES {
        let id = format!("vault-{number}");
        let service = layout.service_of(&id).context("a vault of the layout")?;
        fleet.start(&id, &service.arguments())?;
        wait_ready(&id, service.health, "/livez").await?;
    }
    Ok(fleet)
}

async fn create_all(operator: &Operator, jurisdictions: &[Jurisdiction]) -> anyhow::Result<()> {
    let lane = |jurisdictions: Vec<Jurisdiction>| async move {
        for jurisdiction in jurisdictions {
            let regions = vec![name(JURISDICTIONS[0].1)];
            operator
                .create_jurisdiction(jurisdiction, regions, 3, Digest([7; 32]))
                .await
                .with_context(|| format!("create {jurisdiction}"))?;
        }
        anyhow::Ok(())
    };
    let lanes = jurisdictions
        .chunks(jurisdictions.len().div_ceil(LANES).max(1))
        .map(|jurisdictions| lane(jurisdictions.to_vec()));
    futures::future::try_join_all(lanes).await?;
    Ok(())
}

/// Waits until every jurisdiction has acknowledged a command.
async fn all_serve(operator: &Operator, jurisdictions: &[Jurisdiction]) -> anyhow::Result<()> {
    let started_at = Instant::now();
    for (number, jurisdiction) in jurisdictions.iter().enumerate() {
        while enrol(operator, *jurisdiction, number).await.is_err() {
            ensure!(
                started_at.elapsed() < PATIENCE,
                "{jurisdiction} does not serve"
            );
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
    Ok(())
}

async fn enrol(
    operator: &Operator,
    jurisdiction: Jurisdiction,
    number: usize,
) -> anyhow::Result<()> {
    let name = name(&format!("intake-{number}"));
    Ok(operator
        .enrol(jurisdiction, Enrolment::Intake { name })
        .await?)
}

/// Returns the sum of the Raft terms of all groups. It grows by one with every election.
async fn sum_of_raft_terms(operator: &Operator) -> anyhow::Result<u64> {
    let mut terms = BTreeMap::new();
    for (_, status) in operator.status().await? {
        for group in status?.groups {
            let highest_term: &mut u64 = terms.entry(group.id).or_default();
            *highest_term = group.term.max(*highest_term);
        }
    }
    Ok(terms.values().sum())
}

/// Prints how many groups each vault leads. This affects its idle load, because a leader sends two
/// heartbeats for each one that a follower receives.
async fn print_leader_counts(operator: &Operator) -> anyhow::Result<()> {
    for (node, status) in operator.status().await? {
        let led = status?
            .groups
            .iter()
            .filter(|group| group.leader == Some(node.id))
            .count();
        println!("{} leads {led} groups", node.name);
    }
    Ok(())
}

/// Prints the processor and memory use of each vault while it gets no calls.
async fn print_idle_usage() -> anyhow::Result<()> {
    let nodes = child_process_ids()?;
    let before: Vec<f64> = nodes.iter().map(|node| processor_seconds(*node)).collect();
    tokio::time::sleep(IDLE).await;
    for (node, before) in nodes.into_iter().zip(before) {
        let share = (processor_seconds(node) - before) / IDLE.as_secs_f64() * 100.0;
        println!(
            "idle: process {node}: {share:.1} % of a core (at most 3 % are wanted), {:.0} MB resident (at most 200 MB), {} threads",
            read_field(&format!("{node}/status"), "VmRSS:") * 1024.0 / 1e6,
            read_field(&format!("{node}/status"), "Threads:"),
        );
    }
    Ok(())
}

fn print_peak_memory() -> anyhow::Result<()> {
    for node in child_process_ids()? {
        let megabytes = read_field(&format!("{node}/status"), "VmHWM:") * 1024.0 / 1e6;
        println!("under load: process {node}: at most {megabytes:.0} MB resident");
    }
    Ok(())
}

fn child_process_ids() -> anyhow::Result<Vec<u32>> {
    let own_id = std::process::id();
    let tasks = Path::new("/proc").join(own_id.to_string()).join("task");
    let mut children = Vec::new();
    for task in std::fs::read_dir(tasks)? {
        let text = std::fs::read_to_string(task?.path().join("children")).unwrap_or_default();
        children.extend(
            text.split_whitespace()
                .filter_map(|id| id.parse::<u32>().ok()),
        );
    }
    Ok(children)
}

/// Returns the seconds of user and system processor time that a process has used.
fn processor_seconds(process: u32) -> f64 {
    let text = std::fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
    let fields: Vec<f64> = text
        .rsplit_once(')')
        .map_or("", |(_, fields)| fields)
        .split_whitespace()
        .map(|field| field.parse().unwrap_or_default())
        .collect();
    fields
        .get(11..13)
        .map_or(0.0, |ticks| ticks.iter().sum::<f64>() / 100.0)
}

fn read_field(file: &str, field: &str) -> f64 {
    std::fs::read_to_string(format!("/proc/{file}"))
        .unwrap_or_default()
        .lines()
        .find_map(|line| line.strip_prefix(field))
        .and_then(|line| line.split_whitespace().next()?.parse().ok())
        .unwrap_or_default()
}

/// Measures the records per second that reach a majority's disks, alternately for a single group
/// and for all groups in `jurisdictions`, with the same number of blocks in flight. Each round
/// picks a different single group, so that its store is no larger than the others.
async fn measure_block_rates(
    mut committee: Committee,
    operator: &Operator,
    jurisdictions: &[Jurisdiction],
) -> anyhow::Result<()> {
    let mut certified = Vec::new();
    for jurisdiction in jurisdictions {
        let keys = committee
            .certify(operator, *jurisdiction)
            .await
            .with_context(|| format!("certify {jurisdiction}"))?;
        certified.push(keys);
    }

    let mut all = Vec::new();
    let mut ratios = Vec::new();
    for group in &certified {
        all.push(committee.open(group).await?);
    }

    print_trickle_writes(&mut all).await?;
    for group in certified.iter().cycle().take(ROUNDS) {
        let mut single_group = Vec::new();
        for _ in 0..all.len() {
            single_group.push(committee.open(group).await?);
        }

        let single_group_rate = append(&mut single_group, BLOCKS, BATCH).await?;
        let all_groups_rate = append(&mut all, BLOCKS, BATCH).await?;
        println!(
            "sealed blocks of 1,000, {} under way: one group {single_group_rate:.0} records/s, {} groups {all_groups_rate:.0}/s: {:.2}",
            all.len(),
            all.len(),
            all_groups_rate / single_group_rate
        );
        ratios.push(all_groups_rate / single_group_rate);
    }

    ratios.sort_by(f64::total_cmp);
    println!(
        "goal: {} groups take {:.2} of one group's rate (median of {ROUNDS}), at least 0.50 is wanted",
        all.len(),
        ratios[ratios.len() / 2]
    );
    Ok(())
}

/// Prints the bytes that a vault writes for each record, when every lane sends one now and then.
async fn print_trickle_writes(lanes: &mut [Lane]) -> anyhow::Result<()> {
    let (records, pause) = TRICKLE;

    // This counts the whole machine's writes. A process's own figure includes every cached page
    // that it touches, and such a page can have a megabyte.
    let written = || read_field("vmstat", "pgpgout") * 1024.0 / NODES as f64;
    rustix::fs::sync();

    let before = written();
    let gap = pause / lanes.len() as u32;
    for _ in 0..records {
        for lane in lanes.chunks_mut(1) {
            let (appended, ()) = tokio::join!(append(lane, 1, 1), tokio::time::sleep(gap));
            appended?;
        }
    }

    let kilobytes = (written() - before) / (records * lanes.len()) as f64 / 1e3;
    println!(
        "a trickle to {} groups: a vault writes {kilobytes:.0} kB for each record",
        lanes.len()
    );
    Ok(())
}

/// Appends blocks of `size` records in every lane, with the lanes in parallel. Returns records per
/// second.
async fn append(lanes: &mut [Lane], blocks: usize, size: usize) -> anyhow::Result<f64> {
    let sealed: anyhow::Result<Vec<_>> = lanes
        .iter_mut()
        .map(|lane| Ok((lane.edge(), lane.seal(blocks, size)?)))
        .collect();
    let started_at = Instant::now();

    let lane = |(edge, blocks): (Cluster, Vec<AppendBlocks>)| {
        tokio::spawn(async move {
            for block in blocks {
                append_new(&edge, &block).await?;
            }
            anyhow::Ok(())
        })
    };

    let under_way: Vec<_> = sealed?.into_iter().map(lane).collect();
    for lane in under_way {
        lane.await??;
    }

    let records = lanes.len() * blocks * size;
    Ok(records as f64 / started_at.elapsed().as_secs_f64())
}

//! Measures how fast due records are deleted, while new ones keep arriving.
//!
//! The records are IP records that are almost 30 days old, so that the prepared policy makes all of
//! them due shortly after the last one is stored. The time counts from just before the first
//! deletion until the leader has none of them left. The vaults remove the deleted rows from their
//! files in rounds that are five minutes apart, so the last round is not included.

use std::time::{Duration, Instant};

use anyhow::ensure;
use bailiwick_benches::processor::Reading;
use bailiwick_client::now;
use bailiwick_tests::prepared_cluster;
use bailiwick_tests::sealing::ActingEdge;
use bailiwick_types::SubjectPseudonym;

use crate::filling::{fill, login_record, scattered_id};
use crate::inflow::Inflow;
use crate::orders::prepare_policy;
use crate::{DAY, own_binary, run_timed_step, stored_record_count};

/// The lowest expected rate of storing, in records a second.
const STORED_PER_SECOND: u64 = 30_000;
/// The number of records per subject.
const SUBJECT_RECORDS: u64 = 10;
const PATIENCE: Duration = Duration::from_hours(1);
/// The leader looks for due records every ten seconds.
const START_WITHIN: Duration = Duration::from_secs(30);
/// How often to read the number of records.
const POLL_PERIOD: Duration = Duration::from_millis(100);

pub(crate) async fn measure(records: u64) -> anyhow::Result<()> {
    let binary = own_binary()?;
    let start = prepared_cluster(&binary, &[], prepare_policy);
    let cluster = run_timed_step("start a cluster", PATIENCE, start).await?;
    let ahead = Duration::from_secs(records / STORED_PER_SECOND + 60);
    let due = now().plus(ahead).minute().start();
    let seen_at = due.minus(30 * DAY);
    let subjects = records.div_ceil(SUBJECT_RECORDS);
    let record = move |number: u64| {
        let subject = SubjectPseudonym(scattered_id(number % subjects));
        login_record(number, scattered_id(number), subject, seen_at)
    };

    let edge = ActingEdge::of(&cluster, now()).await?;
    let label = format!("store {records} records");
    run_timed_step(&label, PATIENCE, fill(edge, records, record)).await?;
    ensure!(now() < due, "the records were due before all were stored");

    tokio::time::sleep(due.since(now())).await;
    let leader = cluster
        .stage
        .leader()
        .await
        .map_err(bailiwick_tests::failed)?;
    let health = cluster.health_port(&leader)?;
    let mut inflow = Inflow::begin(&cluster)?;
    let wait = async {
        loop {
            let start = (Instant::now(), Reading::take());
            tokio::time::sleep(POLL_PERIOD).await;
            if old_records_and_longest_pause(&mut inflow, health).await?.0 < records {
                return Ok(start);
            }
        }
    };

    let (started_at, before) =
        run_timed_step("wait for the first deletion", START_WITHIN, wait).await?;
    let watch = async {
        let mut longest_pause = Duration::ZERO;
        loop {
            let (left, pause) = old_records_and_longest_pause(&mut inflow, health).await?;
            longest_pause = longest_pause.max(pause);
            if left == 0 {
                return Ok(longest_pause);
            }
            tokio::time::sleep(POLL_PERIOD).await;
        }
    };

    let longest_pause = run_timed_step("delete them", PATIENCE, watch).await?;
    println!(
        "{:.0} records deleted a second; no new record waited longer than {:.2} s",
        records as f64 / started_at.elapsed().as_secs_f64(),
        longest_pause.as_secs_f64(),
    );
    Reading::take().print_since(&before, "deletion", (records as usize, "record"));

    Ok(())
}

/// Returns the number of old records in the vault that serves metrics on the port `health`, and the
/// longest wait of a new record since the last call. New records that are stored but not yet
/// acknowledged count as old ones, so the number is never too low.
async fn old_records_and_longest_pause(
    inflow: &mut Inflow,
    health: u16,
) -> anyhow::Result<(u64, Duration)> {
    let flow = inflow.take_statistics().await?;
    let left = stored_record_count(health)
        .await?
        .saturating_sub(flow.acknowledged);
    Ok((left, flow.longest_pause))
}

//! Tests that a disclosure cannot be seen in the growth of a published audit log. An observer polls
//! the checkpoints of two quiet jurisdictions, one of which has a disclosure. Seconds stand for the
//! hours or days of a real cluster.

use std::path::Path;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_tests::http::get;
use bailiwick_tests::{Running, Size, cluster_of, eventually, inside, ip, rewrite, window};
use bailiwick_tlog::SignedCheckpoint;

use super::BOTH_QUORUMS;

/// The publication period, long enough for a busy machine to publish within most periods.
const PERIOD_SECONDS: u32 = 5;
/// The default multiple to which a published log is padded.
const SIZE_STEP: u32 = 64;
/// The jurisdiction with the disclosure, and one without.
const LOGS: [&str; 2] = ["FR", "DE"];
/// The timeout for a log to grow, and for it to do so regularly.
const TIMEOUT: Duration = Duration::from_mins(2);

fn prepare(root: &Path) -> anyhow::Result<()> {
    for number in 1..=3 {
        let path = root.join(format!("vault-{number}/vault-{number}.toml"));
        rewrite(&path, |vault| {
            let public = vault["public"].as_table_mut().context("[public]")?;
            public.insert("period_seconds".to_owned(), PERIOD_SECONDS.into());
            public.insert("size_step".to_owned(), SIZE_STEP.into());
            Ok(())
        })?;
    }
    Ok(())
}

fn period() -> u64 {
    bailiwick_client::now().seconds() / u64::from(PERIOD_SECONDS)
}

/// Returns the size of a log's published checkpoint, or 0 if there is none yet.
async fn size(cluster: &Running, log: &str) -> anyhow::Result<u64> {
    let port = cluster.stage.layout.ports().vault_public(1);
    match get(port, &format!("/log/{log}/checkpoint")).await? {
        (200, note) => Ok(SignedCheckpoint::parse(&note)?.checkpoint().size),
        _ => Ok(0),
    }
}

/// A log's new size, and the period in which the observer first saw it.
#[derive(Clone, Copy, Debug)]
struct Sighting {
    period: u64,
    size: u64,
}

/// Waits until a log's published size differs from `known`.
async fn next_size(cluster: &Running, log: &str, known: u64) -> anyhow::Result<Sighting> {
    eventually(&format!("{log} to grow"), TIMEOUT, || async {
        let size = size(cluster, log).await?;
        let period = period();
        Ok((size != known).then_some(Sighting { period, size }))
    })
    .await
}

/// Waits until a log grows in two periods in a row, and returns the second publication. That one is
/// not a late publication of an earlier period, because a vault that is late skips a period.
async fn grows_regularly(cluster: &Running, log: &str) -> anyhow::Result<Sighting> {
    let until = Instant::now() + TIMEOUT;
    let mut last = next_size(cluster, log, size(cluster, log).await?).await?;
    loop {
        let seen = next_size(cluster, log, last.size).await?;
        if seen.period == last.period + 1 {
            return Ok(seen);
        }
        ensure!(
            Instant::now() < until,
            "{log} does not grow in every period"
        );
        last = seen;
    }
}

/// Checks that a log keeps growing by whole steps, and never by more than one for each period since
/// `start`. A busy machine may publish late, but never early. Returns two periods after the one
/// that is set in `disclosed`.
async fn watch(
    cluster: &Running,
    log: &str,
    start: Sighting,
    disclosed: &OnceLock<u64>,
) -> anyhow::Result<()> {
    let step = u64::from(SIZE_STEP);
    let mut last = start;
    while disclosed
        .get()
        .is_none_or(|period| last.period < period + 2)
    {
        let seen = next_size(cluster, log, last.size).await?;
        let most = start.size + step * (seen.period - start.period);
        ensure!(
            seen.size.is_multiple_of(step) && (last.size..=most).contains(&seen.size),
            "{log}: {seen:?} after {last:?}, since {start:?}"
        );
        last = seen;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_disclosure_changes_neither_size_nor_timing() -> anyhow::Result<()> {
    let binary = env!("CARGO_BIN_EXE_bailiwick-process");
    let cluster = cluster_of(Size::Europe, binary, prepare).await?;
    let record = ip("quiet", "FR", "192.0.2.78", 4078, &inside(window(), 2));
    cluster.put(vec![record]).await?;

    let [with, without] = LOGS;
    let starts = tokio::try_join!(
        grows_regularly(&cluster, with),
        grows_regularly(&cluster, without),
    )?;

    let disclosed = OnceLock::new();
    let disclose = async {
        let request = cluster.request("quiet", "quiet-1").await?.id;
        cluster.approve(request, &BOTH_QUORUMS).await?;
        ensure!(cluster.values(request).await? == ["192.0.2.78"]);
        disclosed.get_or_init(period);
        anyhow::Ok(())
    };
    tokio::try_join!(
        watch(&cluster, with, starts.0, &disclosed),
        watch(&cluster, without, starts.1, &disclosed),
        Box::pin(disclose),
    )?;

    Ok(())
}

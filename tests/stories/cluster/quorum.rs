//! Tests the loss of two of a group's three vaults. Within seconds, the third vault, the edge,
//! `status` and the metrics for alerts all report the outage. Jurisdictions in other regions keep
//! working.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_daemon::health::{HealthReport, HealthState};
use bailiwick_tests::joiner::{operated, refused};
use bailiwick_tests::{PATIENCE, Running, cluster, eventually, failed};

use super::binary;
use crate::benchmark;

/// The time within which the outage should be reported everywhere. It covers the vaults' timeout,
/// two checks by the edge, and a busy machine.
const GOAL: Duration = Duration::from_secs(25);
const FRENCH: [(&str, &str); 1] = [("jurisdiction", "FR")];

async fn health(cluster: &Running, name: &str) -> anyhow::Result<(u16, HealthReport)> {
    let (status, body) = cluster.get(name, "/v1/sys/health").await?;
    let report = serde_json::from_str(&body).with_context(|| format!("{status}: {body}"))?;
    Ok((status, report))
}

async fn figure(cluster: &Running, name: &str, metric: &str) -> anyhow::Result<Option<f64>> {
    Ok(cluster.scrape(name).await?.value(metric, &FRENCH))
}

/// Waits until a `status` command succeeds. It fails while any of its groups holds an election.
async fn status_is_good(cluster: &Running, command: &[&str]) -> anyhow::Result<()> {
    eventually("a good status", PATIENCE, || async {
        operated(cluster, binary(), command).await?;
        Ok(Some(()))
    })
    .await
}

fn names_france(lines: &[String]) -> bool {
    lines.iter().any(|line| line.starts_with("FR"))
}

#[tokio::test(flavor = "multi_thread")]
async fn lost_majority_is_reported_everywhere() -> anyhow::Result<()> {
    let mut cluster = cluster(binary(), &[]).await?;
    status_is_good(&cluster, &["status"]).await?;
    let leader = cluster.stage.leader().await.map_err(failed)?;
    let others: Vec<&str> = ["vault-1", "vault-2", "vault-3"]
        .into_iter()
        .filter(|name| *name != leader)
        .collect();
    ensure!(others.len() == 2, "{leader} leads France");

    let begun = Instant::now();
    for other in &others {
        cluster.stage.kill(other).map_err(failed)?;
    }

    eventually("the last vault to say so", PATIENCE, async || {
        let (status, report) = health(&cluster, &leader).await?;
        let says = status == 503 && report.standing == HealthState::NotReady;
        Ok((says && names_france(&report.missing)).then_some(()))
    })
    .await?;

    for metric in ["bailiwick_group_has_leader", "bailiwick_group_leading"] {
        let value = figure(&cluster, &leader, metric).await?;
        ensure!(value == Some(0.0), "{metric} is {value:?}");
    }

    // The edge reports itself as degraded but stays ready, because backends need it for other
    // jurisdictions.
    eventually("the edge to say so", PATIENCE, async || {
        let (status, report) = health(&cluster, "edge-1").await?;
        ensure!(status == 200 && !report.degraded.iter().any(|line| line.starts_with("US")));
        Ok(names_france(&report.degraded).then_some(()))
    })
    .await?;

    let value = figure(&cluster, "edge-1", "bailiwick_edge_has_leader").await?;
    ensure!(value == Some(0.0), "{value:?}");
    benchmark::report("the report of the outage", begun.elapsed(), GOAL)?;

    let why = refused(&cluster, binary(), &["status"]).await?;
    for word in ["FR/0", "2 of 3 voters do not answer", others[0], others[1]] {
        ensure!(why.contains(word), "{word} is not in {why}");
    }

    status_is_good(&cluster, &["status", "--jurisdiction", "US"]).await?;

    // Once both vaults are back, everything recovers.
    for other in &others {
        cluster.stage.start_one(other).map_err(failed)?;
    }

    for name in ["vault-1", "vault-2", "vault-3"] {
        cluster.ready(name).await?;
    }

    eventually("the edge to store everywhere", PATIENCE, async || {
        let (_, report) = health(&cluster, "edge-1").await?;
        Ok((report.missing.is_empty() && report.degraded.is_empty()).then_some(()))
    })
    .await?;
    status_is_good(&cluster, &["status"]).await
}

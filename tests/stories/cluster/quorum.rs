//! Two of three vaults end. The third, the edges, `status` and the metrics that alerts watch say within seconds that
//! nothing works there, and the jurisdictions elsewhere go on.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_node::health::{HealthReport, Standing};
use bailiwick_tests::joiner::{operated, refused};
use bailiwick_tests::{PATIENCE, Running, cluster, eventually, failed};

use super::binary;

/// Everybody has said so after this long: the vaults' patience, two looks of an edge, and a busy machine.
const SOON: Duration = Duration::from_secs(15);
const FRENCH: [(&str, &str); 1] = [("jurisdiction", "FR")];

async fn health(cluster: &Running, name: &str) -> anyhow::Result<(u16, HealthReport)> {
    let (status, body) = cluster.get(name, "/v1/sys/health").await?;
    let report = serde_json::from_str(&body).with_context(|| format!("{status}: {body}"))?;
    Ok((status, report))
}

async fn figure(cluster: &Running, name: &str, metric: &str) -> anyhow::Result<Option<f64>> {
    Ok(cluster.scrape(name).await?.value(metric, &FRENCH))
}

fn names_france(lines: &[String]) -> bool {
    lines.iter().any(|line| line.starts_with("FR"))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_majority_is_said_everywhere_within_seconds() -> anyhow::Result<()> {
    bailiwick_tests::places::take_all();
    let mut cluster = cluster(binary(), &[]).await?;
    operated(&cluster, binary(), &["status"]).await?;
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
    eventually("the last vault to say so", SOON, async || {
        let (status, report) = health(&cluster, &leader).await?;
        let says = status == 503 && report.standing == Standing::NotReady;
        Ok((says && names_france(&report.missing)).then_some(()))
    })
    .await?;
    for metric in ["bailiwick_group_has_leader", "bailiwick_group_leading"] {
        let value = figure(&cluster, &leader, metric).await?;
        ensure!(value == Some(0.0), "{metric} is {value:?}");
    }
    // The edge has other jurisdictions, whose callers need it.
    eventually("the edge to say so", SOON, async || {
        let (status, report) = health(&cluster, "edge-1").await?;
        ensure!(status == 200 && !report.degraded.iter().any(|line| line.starts_with("US")));
        Ok(names_france(&report.degraded).then_some(()))
    })
    .await?;
    let value = figure(&cluster, "edge-1", "bailiwick_edge_has_leader").await?;
    ensure!(value == Some(0.0), "{value:?}");
    let took = begun.elapsed();
    ensure!(took < SOON, "said after {took:?}");

    let why = refused(&cluster, binary(), &["status"]).await?;
    for word in ["FR/0", "2 of 3 voters do not answer", others[0], others[1]] {
        ensure!(why.contains(word), "{word} is not in {why}");
    }
    operated(&cluster, binary(), &["status", "--jurisdiction", "US"]).await?;

    // Both are back, and so is everything.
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
    operated(&cluster, binary(), &["status"]).await?;
    Ok(())
}

//! An approver comes back with a blank data folder. It attends and cosigns, and has no private keys: it says so, and
//! does not count as one of those that must act, until new keys are certified.

use std::time::Duration;

use anyhow::ensure;
use bailiwick_cli::dev::layout::VAULTS;
use bailiwick_node::health::HealthReport;
use bailiwick_tests::joiner::operated;
use bailiwick_tests::{PATIENCE, Running, cluster, eventually, failed};

use super::binary;

const LOST: &str = "workflow-2";
const EDGE: &str = "edge-1";
const WORKFLOW: [(&str, &str); 2] = [("jurisdiction", "FR"), ("role", "workflow")];
/// Who does not answer a session is waited for: 20 s, and the next look at it.
const SILENCE: Duration = Duration::from_secs(60);

/// What it says of France.
async fn missing(cluster: &Running) -> anyhow::Result<Option<String>> {
    let (_, body) = cluster.get(LOST, "/v1/sys/health").await?;
    let report: HealthReport = serde_json::from_str(&body)?;
    Ok(report
        .missing
        .into_iter()
        .find(|line| line.starts_with("FR")))
}

/// Waits until so many workflow approvers count in France. Its edge opens a session before, which each has to answer.
async fn count(cluster: &mut Running, expected: f64) -> anyhow::Result<()> {
    cluster.stage.stop(EDGE).map_err(failed)?;
    cluster.stage.start_one(EDGE).map_err(failed)?;
    eventually("approvers to count", SILENCE, async || {
        let mut attending = 0.0;
        for (number, _) in VAULTS {
            attending += cluster
                .scrape(&format!("vault-{number}"))
                .await?
                .value("bailiwick_attending_approvers", &WORKFLOW)
                .unwrap_or_default();
        }
        Ok((attending == expected).then_some(()))
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_approver_without_its_keys_is_not_ready_and_does_not_count() -> anyhow::Result<()> {
    let mut cluster = cluster(binary(), &[]).await?;
    count(&mut cluster, 3.0).await?;
    ensure!(missing(&cluster).await?.is_none());

    cluster.stage.kill(LOST).map_err(failed)?;
    std::fs::remove_dir_all(cluster.root().join(LOST).join("data"))?;
    cluster.stage.start_one(LOST).map_err(failed)?;
    eventually("the approver to miss its keys", PATIENCE, async || {
        let line = missing(&cluster).await?;
        Ok(line.filter(|line| line.contains("bailiwick key certify FR")))
    })
    .await?;
    count(&mut cluster, 2.0).await?;

    operated(&cluster, binary(), &["key", "certify", "FR"]).await?;
    eventually("the approver to have keys", PATIENCE, async || {
        Ok(missing(&cluster).await?.is_none().then_some(()))
    })
    .await?;
    count(&mut cluster, 3.0).await
}

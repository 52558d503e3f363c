//! Tests an approver that restarts with an empty data folder. It connects and cosigns, but has no
//! private keys. It must report that, and must not count towards the quorum until new keys are
//! certified.

use std::time::Duration;

use anyhow::ensure;
use bailiwick_daemon::health::HealthReport;
use bailiwick_tests::joiner::operated;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, french_cluster};

use super::binary;

const LOST: &str = "workflow-2";
const EDGE: &str = "edge-1";
const WORKFLOW: [(&str, &str); 2] = [("jurisdiction", "FR"), ("role", "workflow")];
/// The timeout for the count of approvers to change. A vault waits 20 s for an approver to answer a
/// session, and notices at its next check.
const SILENCE: Duration = Duration::from_mins(1);

/// Returns the line about France in the keyless approver's health report, if there is one.
async fn missing(cluster: &Running) -> anyhow::Result<Option<String>> {
    let (_, body) = cluster.get(LOST, "/v1/sys/health").await?;
    let report: HealthReport = serde_json::from_str(&body)?;
    Ok(report
        .missing
        .into_iter()
        .find(|line| line.starts_with("FR")))
}

/// Waits until the vaults count `expected` workflow approvers for France. The edge is restarted
/// first, so that it starts a session which each approver has to answer.
async fn count(cluster: &mut Running, expected: f64) -> anyhow::Result<()> {
    cluster.stage.stop(EDGE).map_err(failed)?;
    cluster.stage.start_one(EDGE).map_err(failed)?;
    eventually("approvers to count", SILENCE, async || {
        let mut attending = 0.0;
        for number in cluster.stage.layout.vaults() {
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
    let mut cluster = french_cluster(binary()).await?;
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

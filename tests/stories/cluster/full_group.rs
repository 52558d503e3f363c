//! Tests a group that reaches its limit of records. It accepts no more, and the edge reports why
//! and is not ready, while other jurisdictions keep working. Once records are deleted, the group
//! accepts new ones again.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::edge::{PutRecords, RecordInput, RecordStatus};
use bailiwick_commands::connect::edge;
use bailiwick_devcluster::layout::{BACKEND, INTAKE, VAULTS};
use bailiwick_tests::{Running, eventually, failed, inside, ip, prepared_cluster, rewrite, window};
use tokio::process::Command;

use super::binary;

const EDGE: &str = "edge-1";
const LIMIT: u32 = 5;
/// The lifetime of the edge's sessions. Sessions that are open when the group fills up last this
/// long.
const SESSION_SECONDS: u32 = 10;
/// The timeout for the edge to notice the full group. It covers the open sessions, those started in
/// advance, and a busy machine.
const FULL_GROUP_TIMEOUT: Duration = Duration::from_mins(1);
const WHY: &str = "is full (max_group_records is 5)";

fn lower_the_limit(root: &Path) -> anyhow::Result<()> {
    let set = |service: &str, key: &str, value: u32| {
        rewrite(&root.join(format!("{service}/{service}.toml")), |config| {
            config.insert(key.to_owned(), value.into());
            Ok(())
        })
    };
    for (number, _) in VAULTS {
        set(&format!("vault-{number}"), "max_group_records", LIMIT)?;
    }
    set(EDGE, "session_seconds", SESSION_SECONDS)
}

fn record(account: &str, residence: &str, number: u32) -> RecordInput {
    let at = inside(window(), 1);
    ip(account, residence, "192.0.2.8", 5000 + number, &at)
}

/// Waits until the edge reports that it is not ready, with Germany as the only reason.
async fn the_edge_says_so(cluster: &Running) -> anyhow::Result<()> {
    eventually("the edge not to be ready", FULL_GROUP_TIMEOUT, async || {
        let (status, said) = cluster.get(EDGE, "/readyz").await?;
        let is_about_germany = |line: &str| line.starts_with("DE: ") && line.contains(WHY);
        ensure!(
            status == 503 && said.lines().all(is_about_germany),
            "{said}"
        );
        Ok(Some(()))
    })
    .await
}

/// Checks that the edge serves other jurisdictions while the group stays full, even after a
/// restart.
async fn the_edge_serves_the_others(cluster: &mut Running) -> anyhow::Result<()> {
    cluster.stage.stop(EDGE).map_err(failed)?;
    cluster.stage.start_one(EDGE).map_err(failed)?;
    the_edge_says_so(cluster).await?;
    for path in ["/readyz", "/v1/sys/health"] {
        let (status, said) = cluster.get(EDGE, &format!("{path}?partialok=true")).await?;
        ensure!(status == 200 && said.contains(WHY), "{path}: {said}");
    }
    cluster.put(vec![record("neighbour", "FR", 0)]).await
}

/// Waits until the edge has no session left. Checks that the backend is then told to retry the
/// record later, instead of getting a permanent refusal.
async fn a_backend_hears_why(cluster: &Running) -> anyhow::Result<()> {
    let backend = edge(&cluster.stage.profile(BACKEND).map_err(failed)?).map_err(failed)?;
    let call = PutRecords {
        records: vec![record("resident", "DE", LIMIT)],
    };
    let result = eventually("a record not to be taken", FULL_GROUP_TIMEOUT, async || {
        let result = backend.put(&call).await?.results.pop();
        Ok(result.filter(|result| result.error.is_some()))
    })
    .await?;
    ensure!(result.status == RecordStatus::Unknown, "{result:?}");
    let error = result.error.context("a reason")?;
    ensure!(error.message.contains(WHY), "{error:?}");
    Ok(())
}

async fn erase(cluster: &Running, account: &str) -> anyhow::Result<()> {
    let erased = Command::new(binary())
        .arg("--profile")
        .arg(cluster.stage.layout.profile(INTAKE))
        .args(["erase", "request", "--yes", "--jurisdiction", "DE"])
        .args(["--subject", account])
        .output()
        .await?;
    ensure!(erased.status.success(), "{erased:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_group_takes_no_records_until_some_are_deleted() -> anyhow::Result<()> {
    let mut cluster = prepared_cluster(binary(), &[], lower_the_limit).await?;
    let records = (0..LIMIT).map(|number| record("resident", "DE", number));
    cluster.put(records.collect()).await?;
    the_edge_says_so(&cluster).await?;
    a_backend_hears_why(&cluster).await?;
    the_edge_serves_the_others(&mut cluster).await?;

    erase(&cluster, "resident").await?;
    cluster.ready(EDGE).await?;
    cluster.put(vec![record("newcomer", "DE", 0)]).await
}

//! Tests a group in which most vaults' clocks run half an hour ahead and are then corrected. The
//! log time stays ahead, but records are still stored and orders disclosed, even after a restart of
//! all vaults.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::VAULTS;
use bailiwick_tests::clocks::Clock;
use bailiwick_tests::joiner::operated;
use bailiwick_tests::{
    PATIENCE, Running, cluster, eventually, failed, inside, ip, window, write_script,
};

use super::binary;
use super::desk::vault;

/// How far two of the three vaults' clocks are ahead, in seconds. It is less than a request's
/// lifetime here.
const AHEAD: i64 = 1800;
/// It is less than the 60 days of the certificates, whose expiry would close the vaults'
/// connections.
const MONTHS_AHEAD: i64 = 55 * 86_400;
/// The timeout for the cluster to adjust: existing sessions must end, and new ones must start based
/// on the log time.
const BY_LOG_TIME: Duration = Duration::from_mins(1);

/// Starts a cluster, and returns it with the clock that two of its three French vaults share.
/// `folder` must outlive both.
pub(crate) async fn cluster_with_two_wrong_clocks(
    folder: &Path,
) -> anyhow::Result<(Running, Clock)> {
    let clock = Clock::new(folder.join("clock"))?;
    let program = folder.join("process");
    let own = binary();
    let moved = clock.environment();
    let text = format!(
        "#!/bin/sh\ncase \"$*\" in *vault-1*|*vault-2*) {moved} exec {own} \"$@\";; esac\nexec {own} \"$@\"\n"
    );
    write_script(&program, &text)?;
    let cluster = cluster(&program.display().to_string(), &[]).await?;
    Ok((cluster, clock))
}

/// Moves the leadership away from the third vault, whose correct clock would keep the log time
/// correct.
async fn lead_with_the_movable_clock(cluster: &Running) -> anyhow::Result<()> {
    if cluster.stage.leader().await.map_err(failed)? == vault(3) {
        let step_down = ["operator", "step-down", "--jurisdiction", "FR"];
        operated(cluster, binary(), &step_down).await?;
    }
    Ok(())
}

/// Moves the two vaults' clock almost two months ahead, and then corrects it. Afterwards, every new
/// request has already expired according to the log time, and France is frozen.
pub(crate) async fn jump_for_months(cluster: &Running, clock: &Clock) -> anyhow::Result<()> {
    lead_with_the_movable_clock(cluster).await?;
    clock.ahead(MONTHS_AHEAD)?;
    eventually("a log that is ahead", BY_LOG_TIME, || async {
        lead_with_the_movable_clock(cluster).await?;
        let ahead = log_time_ahead(cluster).await?;
        Ok((ahead > MONTHS_AHEAD as f64 / 2.0).then_some(()))
    })
    .await?;

    clock.ahead(0)?;
    let entered = cluster.request("early", "case-after-jump").await;
    let why = format!("{:#}", entered.err().context("a request was taken")?);
    ensure!(why.contains("by the log's time"), "{why}");

    // The leader has refused cosignatures because of their dates. Add a leaf, so that it asks for
    // them again at once instead of after a minute. The freeze has to stay: an unfreeze is dated by
    // the home group's time, and a partition whose time did not jump rejects it as too early.
    let freeze = ["operator", "freeze", "FR", "--reason", "clocks", "--yes"];
    operated(cluster, binary(), &freeze).await?;
    Ok(())
}

/// Returns the seconds by which the log time is ahead of the vault with the correct clock.
async fn log_time_ahead(cluster: &Running) -> anyhow::Result<f64> {
    cluster
        .scrape(&vault(3))
        .await?
        .value(
            "bailiwick_group_log_time_ahead_seconds",
            &[("jurisdiction", "FR")],
        )
        .context("the metric")
}

async fn wait_until_stored(
    cluster: &Running,
    account: &str,
    patience: Duration,
) -> anyhow::Result<()> {
    let at = inside(window(), 5);
    eventually("an acknowledged record", patience, || async {
        let put = cluster.put(vec![ip(account, "FR", "192.0.2.1", 1024, &at)]);
        Ok(put.await.ok())
    })
    .await
}

async fn disclosed(cluster: &Running, account: &str) -> anyhow::Result<()> {
    let request = cluster.request(account, &format!("case-{account}")).await?;
    let people = ["anna", "ben", "dora", "emil"];
    cluster.approve(request.id, &people).await?;
    let values = cluster.values(request.id).await?;
    ensure!(values.len() == 1, "{values:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn service_continues_while_log_time_is_ahead() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let (mut cluster, clock) = cluster_with_two_wrong_clocks(folder.path()).await?;
    wait_until_stored(&cluster, "before", PATIENCE).await?;

    clock.ahead(AHEAD)?;
    eventually("a log that is ahead", BY_LOG_TIME, || async {
        lead_with_the_movable_clock(&cluster).await?;
        wait_until_stored(&cluster, "meanwhile", BY_LOG_TIME).await?;
        let ahead = log_time_ahead(&cluster).await?;
        Ok((ahead > AHEAD as f64 / 2.0).then_some(()))
    })
    .await?;

    clock.ahead(0)?;
    wait_until_stored(&cluster, "after", PATIENCE).await?;
    disclosed(&cluster, "after").await?;

    for (number, _) in VAULTS {
        cluster.restart(&vault(number)).await?;
    }

    wait_until_stored(&cluster, "restarted", PATIENCE).await?;
    disclosed(&cluster, "restarted").await?;
    let ahead = log_time_ahead(&cluster).await?;
    ensure!(ahead > AHEAD as f64 / 2.0, "the log is {ahead} s ahead");
    Ok(())
}

//! Tests that an edge refuses a backend once two operators have declared it stolen.

use std::time::Duration;

use anyhow::{bail, ensure};
use bailiwick_devcluster::layout::{BACKEND, OPERATOR, SECOND_OPERATOR};
use bailiwick_tests::Running;
use bailiwick_tests::joiner::done_as;

use super::{BINARY, ingest};

/// Declares the cluster's only backend stolen, so no step that stores records can follow.
pub(super) async fn ends_the_backends_access(cluster: &Running) -> anyhow::Result<()> {
    let since = bailiwick_client::now()
        .minus(Duration::from_mins(1))
        .to_string();
    let command = |backend| {
        [
            "operator",
            "stolen",
            "DE",
            "--backend",
            backend,
            "--since",
            since.as_str(),
            "--yes",
        ]
    };

    let misspelt = done_as(cluster, BINARY, OPERATOR, &command("backed-1")).await;
    ensure!(misspelt.is_err(), "an unknown name was accepted");
    for (operator, state) in [
        (OPERATOR, "waiting"),
        (OPERATOR, "waiting"),
        (SECOND_OPERATOR, "declared"),
    ] {
        let (status, answer) = ingest(cluster, "{}").await?;
        ensure!(status == 422, "the backend is refused too early: {answer}");
        let output = done_as(cluster, BINARY, operator, &command(BACKEND)).await?;
        let printed = output["state"].as_str().unwrap_or_default();
        ensure!(printed.starts_with(state), "{operator}: {output}");
    }

    let status = done_as(cluster, BINARY, OPERATOR, &["status"]).await?;
    ensure!(status["thefts"][0]["name"] == BACKEND, "{status}");

    // Only DE has the declaration, so the other jurisdictions rely on the operators' signatures.
    for _ in 0..60 {
        if ingest(cluster, "{}").await?.0 == 403 {
            return auditors_see_the_theft(cluster).await;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }

    bail!("the edge still accepts the stolen backend")
}

/// Waits until a cosigned checkpoint covers a declaration's leaf.
async fn auditors_see_the_theft(cluster: &Running) -> anyhow::Result<()> {
    for _ in 0..30 {
        let leaves = done_as(cluster, BINARY, OPERATOR, &["log", "tail", "DE"]).await?;
        if leaves.to_string().contains(r#""kind":"theft""#) {
            return Ok(());
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    bail!("the log shows no theft")
}

//! Tests that an edge refuses a backend once two operators have declared it stolen.

use std::time::Duration;

use anyhow::{bail, ensure};
use bailiwick_cli::dev::layout::{BACKEND, OPERATOR, SECOND_OPERATOR};
use bailiwick_tests::Running;
use bailiwick_tests::joiner::done_as;

use super::{BINARY, ingest, login};

/// Declares the cluster's only backend stolen, so no step that stores records can follow.
pub(super) async fn ends_the_backends_access(cluster: &Running) -> anyhow::Result<()> {
    let since = bailiwick_client::now()
        .minus(Duration::from_secs(60))
        .to_string();
    let command = |code, backend| {
        [
            "operator",
            "stolen",
            code,
            "--backend",
            backend,
            "--since",
            since.as_str(),
            "--yes",
        ]
    };
    let misspelt = done_as(cluster, BINARY, OPERATOR, &command("DE", "backed-1")).await;
    ensure!(misspelt.is_err(), "an unknown name was accepted");
    for (operator, state) in [
        (OPERATOR, "waiting"),
        (OPERATOR, "waiting"),
        (SECOND_OPERATOR, "declared"),
    ] {
        let (status, answer) = ingest(cluster, "{}").await?;
        ensure!(status == 422, "the backend is refused too early: {answer}");
        let output = done_as(cluster, BINARY, operator, &command("DE", BACKEND)).await?;
        let printed = output["state"].as_str().unwrap_or_default();
        ensure!(printed.starts_with(state), "{operator}: {output}");
    }
    let status = done_as(cluster, BINARY, OPERATOR, &["status"]).await?;
    ensure!(status["thefts"][0]["name"] == BACKEND, "{status}");

    // This cluster's operators sign nothing, so a declaration counts only in its own jurisdiction.
    let now = bailiwick_client::now().to_string();
    let login_in = |code| login("after-the-theft", code, &now);
    wait_for_status(cluster, &login_in("DE"), 422).await?;
    let (status, answer) = ingest(cluster, &login_in("FR")).await?;
    ensure!(
        answer["stored"] == 1,
        "DE has stopped FR: {status} {answer}"
    );
    for code in ["FR", "US"] {
        for operator in [OPERATOR, SECOND_OPERATOR] {
            done_as(cluster, BINARY, operator, &command(code, BACKEND)).await?;
        }
    }
    wait_for_status(cluster, "{}", 403).await
}

/// Waits until the edge has learnt of a declaration, and answers `body` with `status`.
async fn wait_for_status(cluster: &Running, body: &str, status: u16) -> anyhow::Result<()> {
    for _ in 0..60 {
        if ingest(cluster, body).await?.0 == status {
            return Ok(());
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    bail!("the edge still accepts the stolen backend")
}

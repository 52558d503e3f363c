//! Tests an edge whose clock is behind or ahead, and one whose American vaults have a wrong clock.

use std::time::Duration;

use anyhow::ensure;
use bailiwick_client::now;
use bailiwick_devcluster::layout::BACKEND;
use bailiwick_tests::clocks::Clock;
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::joiner::operate;
use bailiwick_tests::{PATIENCE, Running, cluster, eventually, write_script};
use bailiwick_transport::ExpectedPeer;
use bailiwick_types::Timestamp;
use serde_json::{Value, json};

use super::binary;

const MINUTE: Duration = Duration::from_mins(1);
/// How long the German policy keeps addresses.
const RETENTION: Duration = Duration::from_hours(180 * 24);

#[tokio::test(flavor = "multi_thread")]
async fn an_edge_with_a_wrong_clock_loses_nothing() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let edge = Clock::new(folder.path().join("edge"))?;
    let abroad = Clock::new(folder.path().join("abroad"))?;
    let program = folder.path().join("process");
    let own = binary();
    let script = format!(
        "#!/bin/sh\ncase \"$*\" in\n*edge-1*) {} exec {own} \"$@\";;\n\
         *vault-[456]*) {} exec {own} \"$@\";;\nesac\nexec {own} \"$@\"\n",
        edge.environment(),
        abroad.environment()
    );
    write_script(&program, &script)?;

    let cluster = cluster(&program.display().to_string(), &[]).await?;

    let at = now().to_string();
    let ending = json!({"account": "b", "residence": "DE", "ended_at": at});
    let deletion = json!({"account": "c", "deleted_at": at});
    let undated = json!({"account": "d"});
    let fresh = login(now());
    let old = login(now().minus(RETENTION).plus(MINUTE * 15));
    let too_old = login(now().minus(RETENTION + MINUTE));

    // The calls follow the jump at once, as those that have waited for a paused machine do.
    edge.ahead(-600)?;
    expect(&cluster, "record", &fresh, 202, "clock").await?;

    for event in [&fresh, &ending, &deletion] {
        expect(&cluster, "ingest", event, 503, "clock").await?;
    }

    expect(&cluster, "deletions", &deletion, 503, "clock").await?;
    refuses_the_future(&cluster).await?;
    status_reports(&cluster, "DE", "behind").await?;

    edge.ahead(1800)?;
    expect(&cluster, "record", &old, 202, "clock").await?;
    expect(&cluster, "record", &too_old, 422, "past_retention").await?;
    expect(&cluster, "deletions", &undated, 503, "clock").await?;
    status_reports(&cluster, "DE", "ahead of").await?;

    edge.ahead(0)?;
    expect(&cluster, "deletions", &undated, 200, "accepted").await?;
    abroad.ahead(1800)?;
    status_reports(&cluster, "US", "behind").await?;
    ensure!(clock_problem(&cluster, "DE").await?.is_none());

    expect(&cluster, "record", &fresh, 201, "stored").await?;
    expect(&cluster, "record", &old, 201, "stored").await?;
    refuses_the_future(&cluster).await
}

fn login(at: Timestamp) -> Value {
    let ip = json!({"address": "192.0.2.5", "seen_at": at.to_string()});
    json!({"account": "a", "residence": "DE", "ip": ip})
}

/// Checks that events whose own times are wrong do not hold up a shipper.
async fn refuses_the_future(cluster: &Running) -> anyhow::Result<()> {
    let at = now().plus(MINUTE * 60).to_string();
    let ending = json!({"account": "b", "residence": "DE", "ended_at": at});
    let deletion = json!({"account": "c", "deleted_at": at});
    expect(cluster, "deletions", &deletion, 400, "future").await?;
    let events = json!([login(now().plus(MINUTE * 20)), ending, deletion]);
    expect(cluster, "ingest", &events, 422, "future").await
}

/// Makes one call, whose answer must have this status, and `word` as one of its strings.
async fn expect(
    cluster: &Running,
    route: &str,
    body: &Value,
    status: u16,
    word: &str,
) -> anyhow::Result<()> {
    let port = cluster.stage.layout.ports().edge();
    let mut client = HttpsClient::new(port, cluster.tls(BACKEND)?, ExpectedPeer::edge());
    let path = format!("/v1/{route}");
    let body = body.to_string();
    let (got, text) = client.send("POST", &path, body.as_bytes()).await?;
    ensure!(
        got == status && text.contains(&format!("\"{word}\"")),
        "{path} {body}: {got} {text}"
    );
    Ok(())
}

async fn status_reports(cluster: &Running, jurisdiction: &str, side: &str) -> anyhow::Result<()> {
    eventually("a problem with the clock", PATIENCE, || async {
        let line = clock_problem(cluster, jurisdiction).await?;
        Ok(line.is_some_and(|line| line.contains(side)).then_some(()))
    })
    .await
}

/// Returns the line about the edge's clock with which `status --check` fails.
async fn clock_problem(cluster: &Running, jurisdiction: &str) -> anyhow::Result<Option<String>> {
    let output = operate(cluster, binary(), &["status", "--check"]).await?;
    let start = format!("edge-1: {jurisdiction}: the edge's clock");
    let text = String::from_utf8_lossy(&output.stdout);
    let line = text.lines().find(|line| line.contains(&start));
    ensure!(line.is_none() || !output.status.success(), "{text}");
    Ok(line.map(str::to_owned))
}

//! Tests what a backend does over HTTP: the first call of docs/backends/connect.md, the answers of
//! `POST /v1/ingest`, and a real syslog-ng with the sample configuration.

mod concealed;
mod entries;
mod moves;
mod numbers;
mod syslog_ng;
mod theft;

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{BACKEND, INTAKE, OPERATOR, SECOND_OPERATOR};
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::joiner::done_as;
use bailiwick_tests::pages::{commands, page};
use bailiwick_tests::{Running, eventually, inside, prepared_cluster, rewrite, window};
use bailiwick_transport::ExpectedPeer;
use serde_json::{Value, json};

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");

#[tokio::test(flavor = "multi_thread")]
async fn a_backend_and_its_log_shipper_lose_no_record() -> anyhow::Result<()> {
    let mut cluster = prepared_cluster(BINARY, &[], refuse_other_countries).await?;
    first_call(&cluster).context("the first call")?;
    one_bad_line(&cluster).await.context("one bad line")?;
    dead_feed(&cluster).await.context("a dead feed")?;
    endings_and_deletions(&cluster)
        .await
        .context("endings and deletions")?;
    moves::only_a_named_former_custody_hears_of_a_number(&cluster)
        .await
        .context("a user who moves")?;

    entries::a_call_is_one_raft_entry(&cluster)
        .await
        .context("the Raft entries of a call")?;
    entries::groups_share_a_message(&cluster)
        .await
        .context("a message for several groups")?;
    number_as_account(&cluster)
        .await
        .context("a number as an account id")?;

    numbers::the_latest_row_wins(&cluster).await?;
    concealed::stored_values_cannot_be_tested(&mut cluster)
        .await
        .context("concealed values")?;
    syslog_ng::ships_through_faults(&mut cluster).await?;
    theft::ends_the_backends_access(&cluster)
        .await
        .context("a stolen backend")
}

/// Has the edge refuse the countries without a policy, which the tests of refused moves need.
fn refuse_other_countries(root: &Path) -> anyhow::Result<()> {
    rewrite(&root.join("edge-1/edge-1.toml"), |config| {
        config.insert("unserved".to_owned(), "refuse".into());
        Ok(())
    })
}

/// Posts a body to the route for shippers.
async fn ingest(cluster: &Running, body: &str) -> anyhow::Result<(u16, Value)> {
    let port = cluster.stage.layout.ports().edge();
    let mut client = HttpsClient::new(port, cluster.tls(BACKEND)?, ExpectedPeer::edge());
    let (status, text) = client.send("POST", "/v1/ingest", body.as_bytes()).await?;
    Ok((status, serde_json::from_str(&text).context(text.clone())?))
}

/// Writes a login as a backend's log has it.
fn login(account: &str, residence: &str, at: &str) -> String {
    let ip = json!({ "address": "192.0.2.5", "port": "40005", "seen_at": at });
    json!({ "account": account, "residence": residence, "ip": ip }).to_string()
}

fn with_id(record: &str, id: &str) -> String {
    record.replacen('{', &format!(r#"{{"id":"{id}","#), 1)
}

/// Runs a program in `folder`, and returns its output.
fn run(folder: &Path, program: &str, arguments: &[&str]) -> anyhow::Result<String> {
    let output = Command::new(program)
        .args(arguments)
        .current_dir(folder)
        .output()
        .with_context(|| format!("{program} is missing: run .ci/tools"))?;
    let wrong = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{program}: {wrong}");
    Ok(String::from_utf8(output.stdout)?)
}

/// Runs the guide's example for curl, and compares its answer with the guide's.
fn first_call(cluster: &Running) -> anyhow::Result<()> {
    let port = cluster.stage.layout.ports().edge();
    let page = page("docs/backends/connect.md")?
        .replace("127.0.0.1:7400", &format!("127.0.0.1:{port}"))
        .replace("bailiwick-dev/", "./");
    let root = cluster.root();
    let answer = run(root, "bash", &["-e", "-c", &commands(&page)])?;
    ensure!(
        page.contains(&format!("```text\n{answer}\n```")),
        "{answer}"
    );

    // Python verifies certificates in this way from version 3.13 on.
    let strict = [
        "verify",
        "-x509_strict",
        "-CAfile",
        "tls/authority.pem",
        "tls/edge-1.pem",
    ];
    run(root, "openssl", &strict).map(drop)
}

async fn one_bad_line(cluster: &Running) -> anyhow::Result<()> {
    let good = login("line-1", "DE", &inside(window(), 3));
    let good = with_id(&good, "0e3f5a1c-9d2b-4c6e-8f70-123456789abc");
    let bad = good.replacen('{', r#"{"host":"web-1","#, 1);
    let (status, answer) = ingest(cluster, &format!("{bad}\n{good}\n")).await?;
    ensure!(status == 200 && answer["stored"] == 1, "{answer}");

    let refusal = &answer["refusals"][0];
    ensure!(refusal["record"] == 1, "{answer}");
    ensure!(
        refusal["error"]["message"] == "unknown field host",
        "{answer}"
    );

    let (status, answer) = ingest(cluster, &format!("[{bad}]")).await?;
    ensure!(status == 422 && answer["refused"] == 1, "{answer}");
    let scrape = cluster.scrape("edge-1").await?;
    let counted = scrape.value(
        "bailiwick_edge_refusals_total",
        &[("code", "unknown_field")],
    );
    ensure!(counted == Some(2.0), "{counted:?}");

    // The route takes more than the 2 MiB of the others.
    let (status, answer) = ingest(cluster, &("\n".repeat(3 << 20) + &good)).await?;
    ensure!(status == 200 && answer["duplicate"] == 1, "{answer}");
    Ok(())
}

/// A proxy hides the clients' addresses, so every login is refused until that is corrected.
async fn dead_feed(cluster: &Running) -> anyhow::Result<()> {
    let good = login("line-2", "DE", &inside(window(), 3));
    let good = with_id(&good, "0e3f5a1c-9d2b-4c6e-8f70-123456789abd") + "\n";
    let hidden = good.replace("192.0.2.5", "10.0.0.1");
    let line =
        "edge-1: most recent records of backend-1 are refused (field ip.address, code private)";
    for (record, expected, is_dead) in [(hidden, 422, true), (good, 200, false)] {
        let (status, answer) = ingest(cluster, &record.repeat(2000)).await?;
        ensure!(status == expected, "{answer}");
        eventually("the edge's report", Duration::from_mins(1), || async {
            let shown = done_as(cluster, BINARY, OPERATOR, &["status"]).await?;
            ensure!(
                !shown["problems"].to_string().contains("are refused"),
                "{shown}"
            );
            Ok((shown["system"]["warnings"].to_string().contains(line) == is_dead).then_some(()))
        })
        .await?;
    }

    Ok(())
}

/// A shipper ends a number and deletes an account. Events that are seconds apart keep their order.
async fn endings_and_deletions(cluster: &Running) -> anyhow::Result<()> {
    let start = (bailiwick_client::now().seconds() / 60 - 10) * 60;
    let number = |second: u64| {
        let phone = json!({ "number": "+493023125010", "confirmed_at": start + second });
        json!({ "account": "leaver", "residence": "DE", "phone": phone })
    };

    let ending =
        |second: u64| json!({ "account": "leaver", "residence": "DE", "ended_at": start + second });
    let lines = format!("{}\n{}\n{}\n", ending(105), number(5), number(65));
    let (status, answer) = ingest(cluster, &lines).await?;
    ensure!(status == 200 && answer["stored"] == 3, "{answer}");

    let deletion = json!({ "account": "leaver", "deleted_at": start + 180 });
    let (status, answer) = ingest(cluster, &format!("{deletion}\n{}\n", ending(120))).await?;
    ensure!(status == 200 && answer["stored"] == 2, "{answer}");

    let (_, answer) = ingest(cluster, &number(150).to_string()).await?;
    ensure!(
        answer["refusals"][0]["error"]["code"] == "erased",
        "{answer}"
    );

    let (_, answer) = ingest(cluster, &number(181).to_string()).await?;
    ensure!(answer["stored"] == 1, "{answer}");

    // Endings over the daily budget are stored as unconfirmed, and do not hold up the shipper.
    let endings = (0..1_001).map(|index| {
        let account = format!("leaver-{index}");
        json!({ "account": account, "number": "+33639980050", "ended_at": start }).to_string()
    });
    let (status, answer) = ingest(cluster, &endings.collect::<Vec<_>>().join("\n")).await?;
    ensure!(status == 200 && answer["stored"] == 1_001, "{answer}");

    let show = ["operator", "endings", "FR"];
    let shown = done_as(cluster, BINARY, OPERATOR, &show).await?;
    ensure!(shown["unconfirmed"] == "1", "{shown}");

    let newest = shown["newest"].as_str().context("the time of arrival")?;
    let accept = [&show[..], &["--accept-until", newest, "--yes"]].concat();
    for (operator, state) in [(OPERATOR, "waiting"), (SECOND_OPERATOR, "accepted")] {
        let shown = done_as(cluster, BINARY, operator, &accept).await?;
        let printed = shown["state"].as_str().unwrap_or_default();
        ensure!(printed.starts_with(state), "{operator}: {shown}");
    }

    eventually("the confirmation", Duration::from_mins(1), || async {
        let shown = done_as(cluster, BINARY, OPERATOR, &show).await?;
        let leaves = done_as(cluster, BINARY, OPERATOR, &["log", "tail", "FR"]).await?;
        let logged = leaves.to_string().matches("accepts the endings").count();
        Ok((shown["unconfirmed"] == "0" && logged == 2).then_some(()))
    })
    .await
}

/// An account whose id is a phone number is stored, listed, and disclosed without a search.
async fn number_as_account(cluster: &Running) -> anyhow::Result<()> {
    let account = "+33612345678";
    let (status, answer) = ingest(cluster, &login(account, "FR", &inside(window(), 3))).await?;
    ensure!(status == 200, "{answer}");

    let listed = done_as(
        cluster,
        BINARY,
        INTAKE,
        &["record", "list", "--subject", account],
    )
    .await?;
    ensure!(listed[0]["kind"] == "ip", "{listed}");

    let request = cluster.request(account, "number-1").await?.id;
    cluster
        .approve(request, &["anna", "ben", "dora", "emil"])
        .await?;
    ensure!(cluster.values(request).await? == ["192.0.2.5"]);
    Ok(())
}

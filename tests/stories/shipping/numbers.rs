//! Tests `POST /v1/numbers` with the sample service, the library and an import.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::number_rows::{NumberInput, PutNumbers};
use bailiwick_devcluster::layout::{BACKEND, INTAKE, OPERATOR};
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::joiner::done_as;
use bailiwick_tests::pages::repository;
use bailiwick_tests::{Running, eventually, inside, window};
use bailiwick_transport::ExpectedPeer;
use serde_json::{Value, json};

use super::{BINARY, ingest, run};

pub(super) async fn the_latest_row_wins(cluster: &Running) -> anyhow::Result<()> {
    sample_service(cluster)
        .await
        .context("the sample service")?;
    repetitions(cluster).await.context("repeated rows")?;
    rivals(cluster)
        .await
        .context("two numbers of one instant")?;
    refused_move(cluster).await.context("a refused move")?;
    refusals(cluster).await.context("refused changes")
}

/// The service changes a number three times, and restores a backup that has the second number.
async fn sample_service(cluster: &Running) -> anyhow::Result<()> {
    let path = |name: &str| repository().join(name).display().to_string();
    let start = window().from.seconds() - 7200;
    let arguments = [
        "-B",
        &path("tests/stories/shipping/sample_service.py"),
        &path("deploy/clients"),
        &format!("https://127.0.0.1:{}", cluster.stage.layout.ports().edge()),
        &start.to_string(),
    ];
    run(cluster.root(), "python3", &arguments)?;

    let list = ["record", "list", "--subject", "table-1"];
    let listed = done_as(cluster, BINARY, INTAKE, &list).await?;
    ensure!(listed.as_array().map(Vec::len) == Some(4), "{listed}");

    let request = cluster.request("table-1", "table-1").await?.id;
    cluster
        .approve(request, &["anna", "ben", "dora", "emil"])
        .await?;

    let values = cluster.values(request).await?;
    ensure!(values == ["+33639980062"], "{values:?}");

    // The account that moved and gave up its number has an ending in both jurisdictions.
    for residence in ["US", "DE"] {
        let ending =
            json!({ "account": "table-2", "residence": residence, "ended_at": start + 600 });
        let (_, answer) = ingest(cluster, &ending.to_string()).await?;
        ensure!(answer["duplicate"] == 1, "{residence}: {answer}");
    }

    Ok(())
}

/// Returns the sum of one of the edge's counters.
async fn count(cluster: &Running, counter: &str) -> anyhow::Result<f64> {
    let samples = cluster.scrape("edge-1").await?.samples.into_iter();
    let wanted = format!("bailiwick_edge_{counter}_total");
    Ok(samples
        .filter_map(|(name, _, value)| (name == wanted).then_some(value))
        .sum())
}

async fn repetitions(cluster: &Running) -> anyhow::Result<()> {
    let since = inside(window(), 1);
    let deletion = json!({ "account": "row-3", "deleted_at": inside(window(), 2) });
    ingest(cluster, &deletion.to_string()).await?;

    let row = |account: &str, number: Option<&str>| {
        let number = number.map(str::to_owned);
        NumberInput::new(account.to_owned(), "DE".to_owned(), number, since.clone())
    };
    let number = Some("+493023125021");
    let mut rows = PutNumbers::new(vec![
        row("row-1", number),
        row("row-2", None),
        row("row-3", number),
    ]);

    let edge = cluster.edge_client()?;
    let before = count(cluster, "account_changes").await?;
    let without_id = count(cluster, "records_without_id").await?;
    let accepted = json!({ "status": "accepted", "custody": "DE", "basis": "residence" });
    let first = json!(edge.put_numbers(&rows).await?.results);
    ensure!(first == json!([accepted, accepted, accepted]), "{first}");
    ensure!(count(cluster, "account_changes").await? == before + 3.0);

    rows.numbers.pop();
    let again = json!(edge.put_numbers(&rows).await?.results);
    ensure!(again == json!([accepted, accepted]), "{again}");

    let file = cluster.root().join("numbers.csv");
    let text = format!(
        "account;residence;number;since\nrow-1;DE;+493023125021;{since}\nrow-2;DE;;{since}\n"
    );
    std::fs::write(&file, text)?;

    let file = file.display().to_string();
    let dry_run = ["record", "import", "--numbers", &file, "--dry-run"];
    let checked = done_as(cluster, BINARY, BACKEND, &dry_run).await?;
    ensure!(checked["records"] == 2, "{checked}");
    ensure!(
        checked["first"][1]["ending"]["account"] == "row-2",
        "{checked}"
    );

    let imported = done_as(cluster, BINARY, BACKEND, &dry_run[..4]).await?;
    ensure!(imported["stored"] == 2, "{imported}");
    ensure!(count(cluster, "account_changes").await? == before + 3.0);
    ensure!(count(cluster, "records_without_id").await? == without_id);
    Ok(())
}

/// The two rows are in different calls of the import.
async fn rivals(cluster: &Running) -> anyhow::Result<()> {
    let since = inside(window(), 1);
    let row = |last: u8| format!("row-5,DE,+49302312502{last},{since}\n");
    let others = format!("row-1,DE,+493023125021,{since}\n").repeat(1000);
    let text = format!(
        "account,residence,number,since\n{}{others}{}",
        row(2),
        row(3)
    );
    let file = cluster.root().join("rivals.csv");
    std::fs::write(&file, text)?;

    let import = ["record", "import", "--numbers", &file.display().to_string()];
    let imported = done_as(cluster, BINARY, BACKEND, &import).await;
    let said = imported.err().context("all rows are accepted")?.to_string();
    ensure!(
        said.contains("2 of 1002 rows refused") && said.contains("a different number"),
        "{said}"
    );
    Ok(())
}

/// The cluster does not serve the user's new country, but the former one still gets its ending.
async fn refused_move(cluster: &Running) -> anyhow::Result<()> {
    let since = inside(window(), 2);
    let number = Some("+34612345678".to_owned());
    let mut row = NumberInput::new("row-1".to_owned(), "ES".to_owned(), number, since.clone());
    row.former_custody = Some("DE".to_owned());
    let rows = PutNumbers::new(vec![row]);
    let results = json!(cluster.edge_client()?.put_numbers(&rows).await?.results);
    ensure!(results[0]["status"] == "refused", "{results}");
    ensure!(results[0]["error"]["code"] == "unserved", "{results}");

    let ending = json!({ "account": "row-1", "residence": "DE", "ended_at": since });
    let (_, answer) = ingest(cluster, &ending.to_string()).await?;
    ensure!(answer["duplicate"] == 1, "{answer}");
    Ok(())
}

/// Every route counts a refused change, and none counts a refused login.
async fn refusals(cluster: &Running) -> anyhow::Result<()> {
    let at = inside(window(), 1);
    let number = json!({ "account": "a", "phone": { "number": "110", "confirmed_at": at } });
    let login =
        json!({ "account": "a", "phone": null, "ip": { "address": "10.0.0.1", "seen_at": at } });
    let ending = json!({ "account": "a", "residence": "XY", "ended_at": at });
    let row = json!({ "account": "a", "residence": "DE", "number": "110", "since": at });
    let calls: [(&str, Value, f64); 8] = [
        ("record", login.clone(), 0.0),
        ("record", number.clone(), 1.0),
        ("records", json!({ "records": [login, number] }), 1.0),
        ("ingest", json!([login, number, ending]), 2.0),
        ("endings", json!({ "records": [ending] }), 1.0),
        ("deletions", json!({ "account": "" }), 1.0),
        ("numbers", json!({ "records": [row] }), 1.0),
        ("numbers", json!({ "numbers": [row] }), 1.0),
    ];

    let port = cluster.stage.layout.ports().edge();
    let mut client = HttpsClient::new(port, cluster.tls(BACKEND)?, ExpectedPeer::edge());
    for (route, body, expected) in calls {
        let before = count(cluster, "refused_changes").await?;
        let path = format!("/v1/{route}");
        let body = body.to_string();
        let (_, answer) = client.send("POST", &path, body.as_bytes()).await?;
        let counted = count(cluster, "refused_changes").await? - before;
        ensure!(counted == expected, "{route}: {counted} for {answer}");
    }

    let line = "a number, an ending or a deletion of backend-1 was refused (field number, code";
    eventually("the edge's report", Duration::from_mins(1), || async {
        let shown = done_as(cluster, BINARY, OPERATOR, &["status"]).await?;
        Ok(shown["system"]["warnings"]
            .to_string()
            .contains(line)
            .then_some(()))
    })
    .await
}

/// The caller has frozen the United States.
pub(super) async fn a_freeze_holds_up_no_other_ending(cluster: &Running) -> anyhow::Result<()> {
    let row = |residence: &str, number: Option<&str>| {
        let number = number.map(str::to_owned);
        let since = inside(window(), 6);
        NumberInput::new("row-4".to_owned(), residence.to_owned(), number, since)
    };
    let rows = vec![
        row("US", Some("+12025550143")),
        row("DE", None),
        row("DE", Some("110")),
    ];
    let results = cluster
        .edge_client()?
        .put_numbers(&PutNumbers::new(rows))
        .await?
        .results;

    let statuses: Vec<_> = results
        .iter()
        .map(|result| result.status.as_str())
        .collect();
    ensure!(
        statuses == ["unknown", "accepted", "refused"],
        "{results:?}"
    );
    Ok(())
}

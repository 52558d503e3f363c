//! Tests an order that names a phone number, entered through the intake desk. A search first finds
//! the number's subject, and a second request then asks for that subject's records.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_casework::entry::sign_order;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::console::example;
use bailiwick_devcluster::layout::{BACKEND, INTAKE, RECIPIENT};
use bailiwick_envelope::case::RequestView;
use bailiwick_tests::desk::start_desk;
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::pages::page;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, phone};
use bailiwick_transport::ExpectedPeer;
use bailiwick_types::{Jurisdiction, PeerRole, RequestId, RequestState, Timestamp};
use serde_json::{Value, json};

use super::answers::Desk;
use super::other_places::Clerk;

/// The jurisdiction that allows searches.
const SEARCHED: &str = "DE";
const NUMBER: &str = "+33612345622";
const OFFICER: &str = "officer-amtsgericht-berlin";

fn ago(minutes: u64) -> Timestamp {
    let now = bailiwick_client::now().seconds();
    Timestamp::from_seconds(now - 60 * minutes)
}

/// Returns a court's order for the phone records of the subject who has `NUMBER`.
fn order() -> anyhow::Result<String> {
    let mut order: Value = serde_json::from_str(&page("config/order.json")?)?;
    let until = ago(0).plus(Duration::from_hours(20 * 24));
    order["reference"] = json!("2026/79");
    order["issued_at"] = json!(ago(24 * 60).to_string());
    order["valid_from"] = order["issued_at"].clone();
    order["valid_until"] = json!(until.to_string());
    order["scope"] = json!({
        "subjects": [NUMBER], "kinds": ["phone"], "purpose": "identify",
        "from": ago(50).to_string(), "to": ago(0).to_string(),
    });
    Ok(order.to_string())
}

/// Returns a court's order for the user of an IP address, at a time of which there are no records.
fn order_without_records() -> anyhow::Result<String> {
    let mut order: Value = serde_json::from_str(&order()?)?;
    order["reference"] = json!("2026/81");
    order["scope"]["subjects"] = json!(["192.0.2.90"]);
    order["scope"]["from"] = json!(ago(3000).to_string());
    order["scope"]["to"] = json!(ago(2970).to_string());
    Ok(order.to_string())
}

/// Waits until the approvers have checked the order of the request that the desk returned, and
/// returns that request.
async fn checked(cluster: &Running, entered: &Value) -> anyhow::Result<RequestView> {
    let id: RequestId = entered["id"].as_str().context("an id")?.parse()?;
    let jurisdiction: Jurisdiction = SEARCHED.parse()?;
    let reach = cluster.stage.cluster(INTAKE).map_err(failed)?;
    eventually("the members' word", PATIENCE, || async {
        let view = read_request(&reach, jurisdiction, id).await?;
        ensure!(view.state == RequestState::InReview, "{:?}", view.case);
        Ok(Some(view))
    })
    .await
}

/// Runs the search and the following request. Before any reviewer is asked, the approvers verify
/// the search's proofs with their own keys.
pub(crate) async fn entered(cluster: &Running) -> anyhow::Result<()> {
    let at = ago(5).to_string();
    cluster
        .put(vec![phone("norah", SEARCHED, NUMBER, &at)])
        .await?;

    let key = read_signing_key(&cluster.stage.layout.key(OFFICER))?;
    let sign = |order: &str| sign_order(order, [7; 32], &key, bailiwick_client::now());
    let order = order()?;
    let package = json!(sign(&order)?);
    let enter = json!({
        "package": package, "recipient": RECIPIENT, "findings": page("config/findings.json")?,
    });

    let _desk = start_desk(cluster, env!("CARGO_BIN_EXE_bailiwick-process")).await?;
    let port = cluster.stage.layout.ports().desk();
    let expected = ExpectedPeer::role(PeerRole::Intake);
    let mut team = HttpsClient::new(port, cluster.tls(BACKEND)?, expected);
    let mut enter_search = enter.clone();
    enter_search["search"] = json!(true);

    let (status, entered) = team.json("POST", "/v1/requests/DE", &enter_search).await?;
    ensure!(status == 200, "{entered}");
    let search = checked(cluster, &entered).await?;

    let clerk = Clerk::new(cluster)?;
    Box::pin(clerk.waits_for_search(&order, &search)).await?;
    example::approve(&cluster.stage.layout, &search)
        .await
        .map_err(failed)?;

    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let id = search.id.to_string();
    let recipient = Desk { cluster, folder };
    let find = ["disclose", "search", &id, "--jurisdiction", SEARCHED];
    let out = ["--out", "found.json"];
    recipient
        .does(RECIPIENT, &[&find[..], &out].concat())
        .await?;

    let found = std::fs::read_to_string(folder.join("found.json"))?;

    let ask = json!({ "package": package, "found": [found] });
    let (status, told) = team.json("POST", "/v1/found/DE", &ask).await?;
    let result = &told["searched"][0];
    let people = result["people"].as_array().map(Vec::len);
    ensure!(
        status == 200 && result["subject"] == NUMBER && people == Some(1),
        "{told}"
    );

    let ask = json!({ "enter": enter, "found": [found] });
    let (status, entered) = team.json("POST", "/v1/found/DE/requests", &ask).await?;
    ensure!(status == 200 && entered["count"] == 1, "{entered}");

    let request = checked(cluster, &entered).await?;
    ensure!(request.id != search.id, "the search is another request");
    Box::pin(clerk.finds_other_part(&order, &search, &request)).await?;
    Box::pin(clerk.waits_for_approvers(&request)).await?;

    let without_records = order_without_records()?;
    enter_search["package"] = json!(sign(&without_records)?);
    let (status, entered) = team.json("POST", "/v1/requests/DE", &enter_search).await?;
    ensure!(status == 200 && entered["count"] == 0, "{entered}");
    Box::pin(clerk.relies_on_empty_search(&without_records)).await?;

    Box::pin(clerk.finds_records_abroad(cluster)).await
}

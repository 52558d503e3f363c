//! Tests two events in an account's life: the user moves to another jurisdiction, and the user asks
//! for their own data.

use anyhow::{Context, ensure};
use bailiwick_answer::order::Outline;
use bailiwick_api::account::DeletionInput;
use bailiwick_devcluster::layout::{BACKEND, INTAKE, RECIPIENT};
use bailiwick_tests::pages::page;
use bailiwick_tests::{Running, ip, phone};
use serde_json::{Value, json};

use super::day::COURT_OFFICER;
use super::numbers::day;
use super::search::order;
use super::team::Case;

const ENTER: &str =
    "order enter order-signed.json --recipient desk-1.card.toml --findings findings.json";

/// Opens a case's request in one jurisdiction, and returns these fields of each record.
async fn answer(
    case: &Case<'_>,
    number: &str,
    jurisdiction: &str,
    fields: &[&str],
) -> anyhow::Result<Value> {
    case.is_approved(jurisdiction).await?;
    let open = format!(
        "disclose open {number} --jurisdiction {jurisdiction} --out {jurisdiction}.jsonl --package {jurisdiction}"
    );
    case.types(RECIPIENT, &open).await?;

    let lines = case.text(&format!("{jurisdiction}.jsonl"))?;
    ensure!(
        case.answer(jurisdiction)?.len() == lines.lines().count(),
        "{lines}"
    );

    lines
        .lines()
        .map(|line| {
            let record: Value = serde_json::from_str(line)?;
            Ok(fields
                .iter()
                .map(|field| record[*field].clone())
                .collect::<Value>())
        })
        .collect()
}

/// Writes the outline of the answer to the whole order, and returns the jurisdictions whose
/// requests it lacks.
async fn missing_from_outline(
    case: &Case<'_>,
    request: &str,
    file: &str,
) -> anyhow::Result<Vec<String>> {
    let letter =
        format!("request letter {request} --order order-signed.json --whole-order --out {file}");
    case.types(INTAKE, &letter).await?;
    let outline: Outline = serde_json::from_str(&case.text(file)?)?;
    Ok(outline
        .missing()
        .map(|part| part.jurisdiction.to_string())
        .collect())
}

/// The user moves from Germany to France and keeps their number. The order is first entered only in
/// France, so its answer stays partial. The clerk then names no jurisdiction, and the order finds
/// the records in both.
pub(crate) async fn an_order_finds_a_user_who_moved(cluster: &Running) -> anyhow::Result<()> {
    let now = bailiwick_client::now();
    let [joined, from, moved, to] = [100, 30, 20, 10].map(|ago| day(now, ago).to_string());
    let number = "+4915112345641";
    let records = vec![
        phone("runa", "DE", number, &joined),
        phone("runa", "FR", number, &moved),
    ];
    cluster.put(records).await?;

    let mut order: Value = serde_json::from_str(&order("2026/130", "runa")?)?;
    order["scope"]["from"] = json!(from);
    order["scope"]["to"] = json!(to);

    let endings = format!("account,residence,ended_at\nruna,DE,{moved}\n");
    let files = [("order.json", order.to_string()), ("endings.csv", endings)];
    let case = Case::open(cluster, "2026/130", &files)?;
    case.types(BACKEND, "record import --endings endings.csv")
        .await?;
    case.signs(COURT_OFFICER, "order").await?;

    let entered = case
        .types(INTAKE, &format!("{ENTER} --jurisdiction FR"))
        .await?;
    let request = entered["request"].as_str().context("the request's id")?;
    let missing = missing_from_outline(&case, request, "partial.json").await?;
    ensure!(missing == ["DE"], "{missing:?}");

    let chosen = format!("{request} --jurisdiction FR");
    let missing = missing_from_outline(&case, &chosen, "chosen.json").await?;
    ensure!(missing.is_empty(), "{missing:?}");

    case.types(INTAKE, ENTER).await?;
    let missing = missing_from_outline(&case, request, "whole.json").await?;
    ensure!(missing.is_empty(), "{missing:?}");

    for (jurisdiction, expected) in [
        ("DE", json!([[number, joined, moved]])),
        ("FR", json!([[number, moved, null]])),
    ] {
        let shown = answer(&case, "2026/130", jurisdiction, &["value", "from", "until"]).await?;
        ensure!(shown == expected, "{jurisdiction}: {shown}");
    }

    Ok(())
}

/// The user deleted an earlier account with the same id, whose records a hold keeps. The answer has
/// only the new account's record, and nothing in it shows that there are others.
pub(crate) async fn a_user_gets_their_own_data(cluster: &Running) -> anyhow::Result<()> {
    let now = bailiwick_client::now();
    let at = |ago| day(now, ago).to_string();
    cluster
        .put(vec![
            phone("sara", "DE", "+4915112345642", &at(100)),
            ip("sara", "DE", "192.0.2.61", 40061, &at(10)),
            ip("sara", "DE", "192.0.2.62", 40062, &at(2)),
        ])
        .await?;

    let usual: Value = serde_json::from_str(&order("2026/131", "sara")?)?;
    let mut asked: Value = serde_json::from_str(&page("config/subject-access.json")?)?;
    for field in ["reference", "issued_at", "valid_from", "valid_until"] {
        asked[field] = usual[field].clone();
    }

    asked["scope"]["subjects"] = json!(["sara"]);
    asked["scope"]["from"] = json!(at(365));
    asked["scope"]["to"] = json!(at(0));

    let case = Case::open(cluster, "2026/131", &[("order.json", asked.to_string())])?;

    let place = "hold place --subject sara --jurisdiction DE --case report-9 --basis terms --yes";
    let placed = case.types(INTAKE, place).await?;
    let hold = placed["hold"].as_str().context("the hold's id")?;
    case.types(
        "anna",
        &format!("hold agree {hold} --jurisdiction DE --yes"),
    )
    .await?;

    let deletion = DeletionInput::new("sara", day(now, 5));
    let reply = cluster.edge_client()?.delete_account(&deletion).await?;
    ensure!(reply.error.is_none(), "{reply:?}");

    case.signs("officer-privacy-office", "order").await?;
    case.types(INTAKE, &format!("{ENTER} --jurisdiction DE"))
        .await?;

    let shown = answer(&case, "2026/131", "DE", &["index", "value"]).await?;
    ensure!(shown == json!([[0, "192.0.2.62"]]), "{shown}");
    let selected = case.selected("DE").await?;
    ensure!(
        selected == 3,
        "the hold keeps two more records, but {selected} were selected"
    );
    Ok(())
}

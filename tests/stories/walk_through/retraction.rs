//! Tests that a court gets the true number after a wrong import has spoilt its answer. People use
//! only what the commands have printed.

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{BACKEND, INTAKE, RECIPIENT};
use bailiwick_tests::Running;
use bailiwick_types::RequestState;
use serde_json::{Value, json};

use super::day::COURT_OFFICER;
use super::numbers::day;
use super::search::order;
use super::team::Case;

const REFERENCE: &str = "2026/301";
const ENTER: &str =
    "order enter order-signed.json --recipient desk-1.card.toml --findings findings.json";
const WRONG_NUMBER: &str = "+4915112345802";
const TRUE_NUMBER: &str = "+4915112345803";

pub(super) async fn ends_with_the_true_answer(cluster: &Running) -> anyhow::Result<()> {
    let now = bailiwick_client::now();
    let (earlier, later) = (day(now, 100), day(now, 50));
    let first_rows =
        format!("quirin,DE,+4915112345801,{earlier},\nyvonne,FR,+33612345801,{earlier},\n");
    import(cluster, &first_rows).await?;

    // The wrong file also moves a user, which ends her number in another jurisdiction.
    let wrong_rows = format!(
        "quirin,DE,{WRONG_NUMBER},{later},\nyvonne,DE,+4915112345804,{later},FR\nzeno,DE,,{later},\n"
    );
    let wrong = import(cluster, &wrong_rows).await?;
    ensure!(wrong["without_number"] == 1, "{wrong}");
    ensure!(wrong["selection_in"] == json!(["DE", "FR"]), "{wrong}");

    let mut current: Value = serde_json::from_str(&order(REFERENCE, "quirin")?)?;
    current["scope"] = json!({"subjects": ["quirin"], "kinds": ["phone"], "purpose": "identify"});
    let first = Case::open(cluster, REFERENCE, &[("order.json", current.to_string())])?;
    first.signs(COURT_OFFICER, "order").await?;
    let spoilt = answer(&first, WRONG_NUMBER).await?;

    let selection = wrong["selection"].as_str().context("no selection")?;
    let retraction = retract(cluster, selection, "DE").await?;
    retract(cluster, selection, "FR").await?;
    import(cluster, &format!("quirin,DE,{TRUE_NUMBER},{later},\n")).await?;

    let answers = format!("retraction answers {retraction} --jurisdiction DE");
    let listed = first.types(INTAKE, &answers).await?;
    ensure!(listed.to_string().contains(&spoilt), "{listed}");
    let letter = first
        .types(INTAKE, &format!("retraction letter {spoilt}"))
        .await?;
    ensure!(letter.to_string().contains(REFERENCE), "{letter}");

    // The court sends the very same file, and the clerk enters it like any other.
    let resent = [("order-signed.json", first.text("order-signed.json")?)];
    let second = Case::open(cluster, REFERENCE, &resent)?;
    let repetition = answer(&second, TRUE_NUMBER).await?;
    ensure!(repetition != spoilt);

    // Without a further retraction, the order is not answered a third time.
    let third = second.types(INTAKE, ENTER).await?;
    ensure!(third["request"] == repetition, "{third}");
    let forced = second.types(INTAKE, &format!("{ENTER} --again")).await?;
    let show = format!(
        "request show {}",
        forced["request"].as_str().context("no id")?
    );
    second
        .sees(INTAKE, &show, "state", RequestState::Refused.as_str())
        .await?;

    // The other user has her number again.
    let about_yvonne = [("order.json", order("2026/302", "yvonne")?)];
    let other = Case::open(cluster, "2026/302", &about_yvonne)?;
    other.signs(COURT_OFFICER, "order").await?;
    other.types(INTAKE, ENTER).await?;
    let selected = [other.selected("DE").await?, other.selected("FR").await?];
    ensure!(selected == [0, 1], "{selected:?}");
    Ok(())
}

/// Imports rows that state numbers, and returns the summary.
async fn import(cluster: &Running, rows: &str) -> anyhow::Result<Value> {
    let table = format!("account,residence,number,since,former_custody\n{rows}");
    let backend = Case::open(cluster, REFERENCE, &[("users.csv", table)])?;
    backend
        .types(BACKEND, "record import users.csv --numbers")
        .await
}

/// Takes the case's order to an answer that must have only `number`, and returns its request.
async fn answer(case: &Case<'_>, number: &str) -> anyhow::Result<String> {
    let entered = case.types(INTAKE, ENTER).await?;
    let request = entered["request"].as_str().context("no id")?;

    // The file number of a repeated order matches both of its requests, so people give the id.
    let show = format!("request show {request}");
    case.sees(INTAKE, &show, "state", RequestState::InReview.as_str())
        .await?;
    let approve = format!("review approve {request} --checklist answers.txt --yes");
    for reviewer in ["anna", "ben", "dora", "emil"] {
        case.types(reviewer, &approve).await?;
    }

    let open = format!("disclose open {request} --order order-signed.json --package answer");
    case.types(RECIPIENT, &open).await?;
    let records: Vec<Value> = serde_json::from_str(&case.text("answer/records.json")?)?;
    let values: Vec<_> = records.iter().map(|record| &record["value"]).collect();
    ensure!(values == [number], "{records:?}");
    Ok(request.to_owned())
}

/// Puts a retraction into effect, and returns its id.
async fn retract(cluster: &Running, selection: &str, jurisdiction: &str) -> anyhow::Result<String> {
    let office = Case::open(cluster, REFERENCE, &[])?;
    let enter =
        format!("retraction enter {selection} --reason shifted-rows --jurisdiction {jurisdiction}");
    let entered = office.types(INTAKE, &enter).await?;
    let id = entered["retraction"].as_str().context("no id")?;

    let agree = format!("retraction agree {id} --jurisdiction {jurisdiction} --yes");
    for reviewer in ["anna", "dora"] {
        office.types(reviewer, &agree).await?;
    }

    Ok(id.to_owned())
}

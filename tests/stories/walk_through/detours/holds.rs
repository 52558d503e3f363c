//! Tests the ways in which a hold ends or lasts longer. An erasure shows whether it still keeps the
//! account's records.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::edge::FieldErrorCode;
use bailiwick_devcluster::layout::INTAKE;
use bailiwick_tests::{Running, inside, ip, window};
use bailiwick_types::Timestamp;
use serde_json::{Value, json};

use super::{Case, EARLY, advised_command, advised_option, field, store_logins};

const PLACE: &str = "hold place --basis terms --case mod-7 --days 10 --jurisdiction DE --yes";

/// Stores an account's logins, and proposes a hold. Returns the arguments that name it.
async fn propose(cluster: &Running, case: &Case<'_>, account: &str) -> anyhow::Result<String> {
    store_logins(cluster, account, "DE").await?;
    let place = format!("{PLACE} --subject {account}");
    let hold = field(&case.types(INTAKE, &place).await?, "hold")?;
    Ok(format!("{hold} --jurisdiction DE --yes"))
}

/// Erases an account's records, and returns how many were erased and how many were kept.
async fn erase(case: &Case<'_>, account: &str, options: &str) -> anyhow::Result<Value> {
    let line = format!("erase request --subject {account} --yes {options}");
    let receipts = case.types(INTAKE, &line).await?;
    Ok(json!([receipts[0]["erased"], receipts[0]["kept"]]))
}

/// Nobody can start a hold that a reviewer has refused, or that the clerk has cancelled.
pub(super) async fn that_never_start(cluster: &Running) -> anyhow::Result<()> {
    let case = Case::with_detours(cluster, "holds that never start", &[])?;
    for (who, command, state) in [
        ("anna", "hold refuse", "rejected"),
        (INTAKE, "hold cancel", "cancelled"),
    ] {
        let account = format!("hold-{state}");
        let hold = propose(cluster, &case, &account).await?;
        let ended = case.types(who, &format!("{command} {hold}")).await?;
        ensure!(ended["state"] == state, "{ended}");

        let said = case.fails("dora", &format!("hold agree {hold}")).await?;
        ensure!(said.contains(&format!("the hold is {state}")), "{said}");

        // The profile names another jurisdiction, so the first erasure only says where to erase.
        let at_home = format!("erase request --subject {account} --yes");
        let said = String::from_utf8(case.output(INTAKE, &at_home).await?.stderr)?;
        let outcome = erase(&case, &account, &advised_option(&said, "--jurisdiction")?).await?;
        ensure!(outcome == json!([2, 0]), "{outcome}");
    }
    Ok(())
}

/// A hold in effect can be extended, and ends only when both committees have released it.
pub(super) async fn extended_and_released(cluster: &Running) -> anyhow::Result<()> {
    const ACCOUNT: &str = "hold-released";
    let case = Case::with_detours(cluster, "a released hold", &[])?;
    let hold = propose(cluster, &case, ACCOUNT).await?;
    let active = case.types("anna", &format!("hold agree {hold}")).await?;

    let extend = format!("hold extend {hold} --days 5");
    let extended = case.types("ben", &extend).await?;
    let before = Timestamp::parse_rfc3339(&field(&active, "until")?)?;
    let after = before.plus(Duration::from_hours(5 * 24));
    ensure!(extended["until"] == after.to_string(), "{extended}");

    // It is too late to refuse or cancel it, and both commands say what to do instead.
    let said = case.fails("emil", &format!("hold refuse {hold}")).await?;
    ensure!(said == case.fails(INTAKE, &format!("hold cancel {hold}")).await?);
    let release = format!("{} --yes", advised_command(&said)?);
    ensure!(release == format!("hold release {hold}"), "{said}");

    for reviewer in ["anna", "ben"] {
        case.types(reviewer, &release).await?;
    }
    let outcome = erase(&case, ACCOUNT, "--jurisdiction DE").await?;
    ensure!(outcome == json!([0, 2]), "one committee: {outcome}");

    let released = case.types("dora", &release).await?;
    ensure!(released["state"] == "released", "{released}");
    let outcome = erase(&case, ACCOUNT, "--jurisdiction DE").await?;
    ensure!(outcome[1] == 0, "{outcome}");
    Ok(())
}

/// An id that looks like a phone number, and has no records, counts only with the advised option.
pub(super) async fn an_id_like_a_number(cluster: &Running) -> anyhow::Result<()> {
    const ACCOUNT: &str = "+4915100000077";
    const OPTION: &str = "--accounts-as-written";
    let case = Case::with_detours(cluster, "an id like a number", &[])?;

    let place = format!("{PLACE} --subject {ACCOUNT}");
    ensure!(case.fails(INTAKE, &place).await?.contains(OPTION));
    let placed = case.types(INTAKE, &format!("{place} {OPTION}")).await?;
    ensure!(placed["state"] == "not-available", "{placed}");

    let erasure = format!("erase request --subject {ACCOUNT} --jurisdiction DE --yes");
    ensure!(case.fails(INTAKE, &erasure).await?.contains(OPTION));
    case.types(INTAKE, &format!("{erasure} {OPTION}")).await?;

    // The vaults now refuse that account's earlier logins.
    let login = ip(ACCOUNT, "DE", EARLY, 4201, &inside(window(), 2));
    let result = cluster.edge_client()?.put_one(&login).await?;
    let error = result.error.context("the login was stored")?;
    ensure!(error.code == FieldErrorCode::ERASED, "{error:?}");
    Ok(())
}

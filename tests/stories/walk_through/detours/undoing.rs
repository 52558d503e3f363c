//! Tests the two ways to stop a mistaken retraction, and what a court gets afterwards.

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{INTAKE, RECIPIENT};
use bailiwick_tests::{Running, window};
use serde_json::Value;

use super::{
    Case, EARLY, LATE, advised_command, advised_option, approve, enter, entered, field, values,
};

const ACCOUNT: &str = "retracted-by-mistake";

/// Enters a retraction of the account's records, and returns its id.
async fn retract(case: &Case<'_>, reason: &str) -> anyhow::Result<String> {
    std::fs::write(case.folder().join("accounts.txt"), ACCOUNT)?;
    let line = format!(
        "retraction enter --stored-from {} --stored-until {} --accounts accounts.txt \
         --jurisdiction DE --reason {reason}",
        window().from,
        bailiwick_client::now()
    );
    field(&case.types(INTAKE, &line).await?, "retraction")
}

/// Returns a retraction's line in the German list.
async fn listed(case: &Case<'_>, id: &str) -> anyhow::Result<Value> {
    let list = case
        .types(INTAKE, "retraction list --jurisdiction DE")
        .await?;
    let lines = list.as_array().context("a list")?;
    lines
        .iter()
        .find(|line| line["id"] == id)
        .cloned()
        .context(list)
}

/// Reviewers refuse one retraction, and undo another. Each time they first try the wrong command.
pub(crate) async fn of_a_retraction(cluster: &Running) -> anyhow::Result<()> {
    let case = entered(cluster, "2026/441", ACCOUNT).await?;
    let decide =
        |command: &str, id: &str| format!("{command} {} --jurisdiction DE --yes", &id[..8]);

    let refused = retract(&case, "first").await?;
    let said = case
        .fails("anna", &decide("retraction undo", &refused))
        .await?;
    let refuse = format!("{} --yes", advised_command(&said)?);
    ensure!(refuse == decide("retraction refuse", &refused), "{said}");
    case.types("anna", &refuse).await?;

    let line = listed(&case, &refused).await?;
    ensure!(
        line["state"] == "refused" && line["about"] == "first",
        "{line}"
    );
    let said = case
        .fails("dora", &decide("retraction agree", &refused))
        .await?;
    ensure!(said.contains("`refused`"), "{said}");

    // The refused retraction withholds nothing.
    case.is_approved("DE").await?;
    let open = "disclose open 2026/441 --no-acknowledgement --package";
    case.types(RECIPIENT, &format!("{open} first")).await?;
    ensure!(values(&case, "first")? == [EARLY, LATE]);

    let undone = retract(&case, "second").await?;
    for reviewer in ["anna", "dora"] {
        case.types(reviewer, &decide("retraction agree", &undone))
            .await?;
    }
    let said = case.fails(RECIPIENT, &format!("{open} second")).await?;
    let empty = enter(&case, &advised_option(&said, "--generation")?).await?;
    let show = format!("request show {empty}");
    approve(&case, &empty).await?;
    case.sees(INTAKE, &show, "state", "no-data").await?;

    let said = case
        .fails("ben", &decide("retraction refuse", &undone))
        .await?;
    let undo = format!("{} --yes", advised_command(&said)?);
    ensure!(undo == decide("retraction undo", &undone), "{said}");
    for (reviewer, state) in [("ben", "in-effect"), ("emil", "undone")] {
        case.types(reviewer, &undo).await?;
        ensure!(listed(&case, &undone).await?["state"] == state);
    }

    // A denial would now be false, and the advice leads to the records.
    let denial = format!("request letter {empty} --order order-signed.json");
    let said = case.fails(INTAKE, &denial).await?;
    let request = enter(&case, &advised_option(&said, "--generation")?).await?;
    approve(&case, &request).await?;
    let open = format!("disclose open {request} --package answer");
    case.types(RECIPIENT, &open).await?;
    ensure!(values(&case, "answer")? == [EARLY, LATE]);
    Ok(())
}

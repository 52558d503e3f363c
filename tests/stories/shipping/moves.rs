//! Tests that a jurisdiction hears nothing of another's phone numbers, unless the backend names it
//! as an account's former custody.

use anyhow::ensure;
use bailiwick_tests::Running;
use serde_json::{Value, json};

use super::ingest;

/// The operations with which an edge says or asks anything about an account.
const ABOUT_ACCOUNTS: [&str; 4] = ["append-", "find-", "report-endings", "keep-"];
/// An id with letters, so that the edge also asks about its other letter case.
const ACCOUNT: &str = "7c9e6679-7425-40de-944b-e07fc1f90ae7";

/// Returns how many calls about accounts the American vaults have received.
async fn american_calls(cluster: &Running) -> anyhow::Result<f64> {
    let mut count = 0.0;
    for vault in ["vault-4", "vault-5", "vault-6"] {
        for (name, labels, value) in cluster.scrape(vault).await?.samples {
            let operation = labels.get("operation").map_or("", String::as_str);
            let is_about_account = ABOUT_ACCOUNTS
                .iter()
                .any(|start| operation.starts_with(start));
            if name == "bailiwick_calls_total" && is_about_account {
                count += value;
            }
        }
    }
    Ok(count)
}

async fn store(cluster: &Running, event: &Value) -> anyhow::Result<()> {
    let (status, answer) = ingest(cluster, &event.to_string()).await?;
    ensure!(status == 200 && answer["stored"] == 1, "{event}: {answer}");
    Ok(())
}

pub(super) async fn only_a_named_former_custody_hears_of_a_number(
    cluster: &Running,
) -> anyhow::Result<()> {
    let start = bailiwick_client::now().seconds() - 3600;
    let number = |residence: &str, number: &str, minute: u64| {
        let phone = json!({ "number": number, "confirmed_at": start + minute * 60 });
        json!({ "account": ACCOUNT, "residence": residence, "phone": phone })
    };

    let ending = |residence: &str, minute: u64| json!({ "account": ACCOUNT, "residence": residence, "ended_at": start + minute * 60 });
    store(cluster, &number("US", "+12025550141", 0)).await?;
    let before = american_calls(cluster).await?;
    ensure!(before > 0.0, "the American number's calls were not counted");

    store(cluster, &number("DE", "+493023125011", 10)).await?;
    store(cluster, &number("DE", "+493023125012", 20)).await?;
    store(cluster, &ending("DE", 30)).await?;

    let after = american_calls(cluster).await?;
    ensure!(
        after == before,
        "{} calls reached the American vaults",
        after - before
    );

    // The former custody gets an ordinary ending, so the same ending is then a duplicate.
    let mut moved = number("DE", "+493023125013", 40);
    moved["former_custody"] = json!("US");
    store(cluster, &moved).await?;

    let (_, answer) = ingest(cluster, &ending("US", 40).to_string()).await?;
    ensure!(answer["duplicate"] == 1, "{answer}");

    moved["former_custody"] = json!("XY");
    let (status, answer) = ingest(cluster, &moved.to_string()).await?;
    let field = &answer["refusals"][0]["error"]["field"];
    ensure!(status == 422 && field == "former_custody", "{answer}");
    Ok(())
}

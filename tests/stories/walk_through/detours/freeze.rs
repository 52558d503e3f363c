//! Tests that commands name a freeze as their obstacle, and succeed once it has ended.

use anyhow::ensure;
use bailiwick_devcluster::layout::{BACKEND, INTAKE, OPERATOR, RECIPIENT};
use bailiwick_tests::{Running, inside, phone, window};
use bailiwick_types::RequestState;
use serde_json::Value;

use super::super::search::{SEARCH, order};
use super::{EARLY, LATE, entered, field, signed, values};

const NUMBER: &str = "+33612345643";

/// The freeze meets a released request, one that lacks its last approval, two searches and an import.
pub(super) async fn delays_every_answer(cluster: &Running) -> anyhow::Result<()> {
    let record = phone("frozen-3", "DE", NUMBER, &inside(window(), 5));
    cluster.put(vec![record]).await?;
    let released = entered(cluster, "2026/431", "frozen-1").await?;
    let pending = entered(cluster, "2026/432", "frozen-2").await?;
    let by_number: Value = serde_json::from_str(&order("2026/433", NUMBER)?)?;
    let search = signed(cluster, "2026/433", &by_number).await?;
    search.types(INTAKE, SEARCH).await?;

    pending.reaches("DE", RequestState::InReview).await?;
    pending.approve("DE", &["anna", "ben", "dora"]).await?;
    for case in [&released, &search] {
        case.is_approved("DE").await?;
        case.reaches("DE", RequestState::Disclosed).await?;
    }

    released
        .types(OPERATOR, "operator freeze DE --reason drill")
        .await?;
    pending.approve("DE", &["emil"]).await?;
    let open_released = "disclose open 2026/431 --package answer";
    let open_pending = "disclose open 2026/432 --package answer";
    let find = "disclose search 2026/433 --out found.json";
    for (case, line) in [
        (&released, open_released),
        (&pending, open_pending),
        (&search, find),
    ] {
        let said = case
            .fails(RECIPIENT, &format!("{line} --wait-seconds 1"))
            .await?;
        ensure!(said.contains("why: DE is frozen"), "{said}");
        ensure!(said.contains("try again after an operator"), "{said}");
    }

    let by_number: Value = serde_json::from_str(&order("2026/434", "+33612345644")?)?;
    let new_search = signed(cluster, "2026/434", &by_number).await?;
    let said = new_search.fails(INTAKE, SEARCH).await?;
    ensure!(
        said.contains("after an operator has ended the freeze"),
        "{said}"
    );

    let at = inside(window(), 3);
    let table = format!("account,residence,address,port,seen_at\nfrozen-4,DE,{EARLY},4201,{at}\n");
    std::fs::write(search.folder().join("logins.csv"), table)?;
    let said = search
        .fails(BACKEND, "record import logins.csv --patience 0")
        .await?;
    ensure!(said.contains("after the unfreeze"), "{said}");
    ensure!(!said.contains("waiting for the edge"), "{said}");

    released
        .types(OPERATOR, "operator unfreeze DE --reason over --yes")
        .await?;
    for (case, line) in [(&released, open_released), (&pending, open_pending)] {
        case.types(RECIPIENT, line).await?;
        ensure!(values(case, "answer")? == [EARLY, LATE], "{line}");
    }

    new_search.types(INTAKE, SEARCH).await?;
    let found = field(&search.types(RECIPIENT, find).await?, "phone")?;
    ensure!(found.contains("one account had this number"), "{found}");
    let imported = search.types(BACKEND, "record import logins.csv").await?;
    ensure!(imported["stored"] == 1, "{imported}");
    Ok(())
}

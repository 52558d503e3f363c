//! Tests a withdrawal that must reach two jurisdictions.

use anyhow::ensure;
use bailiwick_devcluster::layout::{INTAKE, RECIPIENT};
use bailiwick_tests::Running;

use super::{
    COURT_OFFICER, Case, EARLY, ENTERING, LATE, approve, field, order_for_logins, signed,
    store_logins, values,
};

const NUMBER: &str = "2026/408";

/// Enters a signed order in Germany and in France, and waits until both requests are in `state`.
async fn enter_in_both(case: &Case<'_>, order: &str, state: &str) -> anyhow::Result<Vec<String>> {
    let mut requests = Vec::new();
    for place in ["DE", "FR"] {
        let line = format!("order enter {order}-signed.json {ENTERING} --jurisdiction {place}");
        let request = field(&case.types(INTAKE, &line).await?, "request")?;
        let show = format!("request show {request}");
        case.sees(INTAKE, &show, "state", state).await?;
        requests.push(request);
    }
    Ok(requests)
}

/// A court withdraws an approved order with parts in two jurisdictions, and encloses a narrower
/// one. One command stops both parts for good, and people judge the second order.
pub(super) async fn a_narrower_order_is_enclosed(cluster: &Running) -> anyhow::Result<()> {
    store_logins(cluster, "witness", "DE").await?;
    store_logins(cluster, "suspect", "FR").await?;
    let wide = order_for_logins(NUMBER, &["suspect", "witness"])?;
    let case = signed(cluster, NUMBER, &wide).await?;
    let parts = enter_in_both(&case, "order", "in-review").await?;
    for request in &parts {
        approve(&case, request).await?;
        let show = format!("request show {request}");
        case.sees(INTAKE, &show, "state", "disclosed").await?;
    }

    let narrow = order_for_logins(NUMBER, &["suspect"])?;
    std::fs::write(case.folder().join("narrow.json"), narrow.to_string())?;
    case.signs(COURT_OFFICER, "narrow").await?;
    let withdraw = format!("request state {} withdrawn --yes", parts[0]);
    case.types("anna", &withdraw).await?;

    for request in &parts {
        let open = format!("disclose open {request} --package withdrawn");
        let said = case.fails(RECIPIENT, &open).await?;
        ensure!(said.contains("recalled"), "{said}");
    }

    let parts = enter_in_both(&case, "narrow", "escalated").await?;
    for request in &parts {
        for member in ["gina", "hugo"] {
            let clear = format!("panel clear {request} --checklist answers.txt --yes");
            case.types(member, &clear).await?;
        }
        approve(&case, request).await?;
    }
    let show = format!("request show {}", parts[0]);
    case.sees(INTAKE, &show, "state", "no-data").await?;

    let open = format!("disclose open {} --package answer", parts[1]);
    case.types(RECIPIENT, &open).await?;
    ensure!(values(&case, "answer")? == [EARLY, LATE]);

    enter_in_both(&case, "order", "refused").await.map(drop)
}

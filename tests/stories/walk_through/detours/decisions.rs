//! Tests the rarer decisions and statements about a request, and the reviewers' queue.

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{INTAKE, RECIPIENT};
use bailiwick_devcluster::people::CALLBACK_CONTACT;
use bailiwick_tests::{Running, inside, phone, window};
use bailiwick_types::RequestState;
use serde_json::json;

use super::super::arrivals::emergency;
use super::super::day::COURT_OFFICER;
use super::{
    Case, EARLY, ENTERING, LATE, advised_command, enter, entered, field, order_for_logins, signed,
    store_logins, values,
};

/// An objection takes the request to the rights panel, which can read its reason.
pub(super) async fn an_objection(cluster: &Running) -> anyhow::Result<()> {
    let case = entered(cluster, "2026/401", "objected").await?;
    case.reaches("DE", RequestState::InReview).await?;

    let escalate =
        "review escalate 2026/401 --code press_or_expression --reason 'a journalist' --yes";
    let after = case.types("anna", escalate).await?;
    ensure!(after["state"] == "escalated", "{after}");

    let shown = case.types("gina", "review show 2026/401").await?;
    let reasons = shown["why the panel"].to_string();
    let reason = "anna, has objected: it affects the freedom of the press";
    ensure!(reasons.contains(reason), "{shown}");

    let key = cluster.stage.layout.key("rights-panel");
    let read = format!("panel objections 2026/401 --key {}", key.display());
    let shown = case.types("gina", &read).await?;
    let objection = &shown["objections"][0];
    ensure!(objection["code"] == "press_or_expression", "{shown}");
    ensure!(
        field(objection, "answers")?.contains("a journalist"),
        "{shown}"
    );

    for member in ["gina", "hugo"] {
        let clear = "panel clear 2026/401 --checklist answers.txt --yes";
        case.types(member, clear).await?;
    }
    case.reaches("DE", RequestState::InReview).await?;

    // A request goes to the panel only once, so the next reviewer has to decide.
    let said = case.fails("ben", escalate).await?;
    ensure!(said.contains("`review refuse`"), "{said}");
    let refuse = "review refuse 2026/401 --code overbroad --yes";
    let after = case.types("ben", refuse).await?;
    ensure!(after["state"] == "refused", "{after}");
    Ok(())
}

/// After the panel has refused an order's lead, its French part is not entered.
pub(super) async fn a_refusal_stops_further_parts(cluster: &Running) -> anyhow::Result<()> {
    store_logins(cluster, "reporter", "FR").await?;
    let order = order_for_logins("2026/409", &["reporter"])?;
    let case = signed(cluster, "2026/409", &order).await?;
    enter(&case, "--jurisdiction DE").await?;
    case.reaches("DE", RequestState::InReview).await?;

    let object = "2026/409 --code press_or_expression --yes";
    case.types("anna", &format!("review escalate {object}"))
        .await?;
    for member in ["gina", "hugo"] {
        case.types(member, &format!("panel refuse {object}"))
            .await?;
    }
    case.reaches("DE", RequestState::Refused).await?;

    let in_france = format!("order enter order-signed.json {ENTERING} --jurisdiction FR");
    let said = case.fails(INTAKE, &in_france).await?;
    ensure!(
        said.contains("refused this order's request in DE"),
        "{said}"
    );
    Ok(())
}

/// A reviewer who has approved by mistake is told to take that back. It then no longer counts.
pub(super) async fn an_approval_is_taken_back(cluster: &Running) -> anyhow::Result<()> {
    let case = entered(cluster, "2026/402", "taken-back").await?;
    case.approve_by_passkey("DE").await?;

    let refuse = "review refuse 2026/402 --code overbroad --yes";
    let said = case.fails("anna", refuse).await?;
    let take_back = advised_command(&said)?.replace("REQUEST", "2026/402 --yes");
    ensure!(take_back == "review take-back 2026/402 --yes", "{said}");
    case.types("anna", &take_back).await?;

    case.approve("DE", &["ben", "dora", "emil"]).await?;
    let shown = case.types(INTAKE, "request show 2026/402").await?;
    ensure!(shown["state"] == "in-review", "{shown}");
    ensure!(shown["approved by"] == "workflow 2; legal-review 1, 2");

    let after = case.types("anna", refuse).await?;
    ensure!(after["state"] == "escalated", "{after}");
    Ok(())
}

/// A court withdraws one of two orders in a file, while the other is in review. That one goes to
/// the rights panel, and so does a denial in that file. The withdrawn order stays refused until two
/// people revoke its ending.
pub(super) async fn a_withdrawal_in_the_same_file(cluster: &Running) -> anyhow::Result<()> {
    store_logins(cluster, "still-wanted", "DE").await?;
    store_logins(cluster, "unwanted", "DE").await?;
    let order = order_for_logins("2026/407", &["still-wanted"])?;
    let case = signed(cluster, "2026/407", &order).await?;
    let first = enter(&case, "").await?;
    let show = format!("request show {first}");
    case.sees(INTAKE, &show, "state", "in-review").await?;

    let decide = format!("review approve {first} --checklist answers.txt --yes");
    for reviewer in ["anna", "ben", "dora"] {
        case.types(reviewer, &decide).await?;
    }

    let other = order_for_logins("2026/407", &["unwanted"])?;
    std::fs::write(case.folder().join("other.json"), other.to_string())?;
    case.signs(COURT_OFFICER, "other").await?;
    let line = format!("order enter other-signed.json {ENTERING}");
    let withdrawn = field(&case.types(INTAKE, &line).await?, "request")?;

    let mistyped = order_for_logins("2026/407", &["unwnated"])?;
    std::fs::write(case.folder().join("mistyped.json"), mistyped.to_string())?;
    case.signs(COURT_OFFICER, "mistyped").await?;
    let enter_mistyped = format!("order enter mistyped-signed.json {ENTERING}");

    let said = case.fails(INTAKE, "request show 2026/407").await?;
    ensure!(said.contains("the id of one of these requests"), "{said}");
    ensure!(said.contains(&withdrawn[..8]), "{said}");

    let said = case.fails(INTAKE, "request show 2026/4070").await?;
    let list = advised_command(&said)?.replace("CODE", "DE");
    let listed = case.types(INTAKE, &list).await?.to_string();
    ensure!(listed.contains(&withdrawn[..8]), "{listed}");

    let state = format!("request state {withdrawn} withdrawn --yes");
    case.types("anna", &state).await?;

    case.sees(INTAKE, &show, "state", "escalated").await?;
    for member in ["gina", "hugo"] {
        let clear = format!("panel clear {first} --checklist answers.txt --yes");
        case.types(member, &clear).await?;
    }
    case.sees(INTAKE, &show, "state", "in-review").await?;
    case.types("emil", &decide).await?;
    let open = format!("disclose open {first} --package answer");
    case.types(RECIPIENT, &open).await?;
    ensure!(values(&case, "answer")? == [EARLY, LATE]);

    let request = field(&case.types(INTAKE, &enter_mistyped).await?, "request")?;
    let show = format!("request show {request}");
    case.sees(INTAKE, &show, "state", "escalated").await?;
    let deny =
        format!("request letter {request} --order mistyped-signed.json --code data_not_held");
    let said = case.fails(INTAKE, &deny).await?;
    ensure!(said.contains("cannot be written yet"), "{said}");

    let revoke = format!("request state {withdrawn} reinstated --yes");
    for (person, state) in [("anna", "refused"), ("dora", "in-review")] {
        case.types(person, &revoke).await?;
        let again = field(&case.types(INTAKE, &line).await?, "request")?;
        let show = format!("request show {again}");
        case.sees(INTAKE, &show, "state", state).await?;
    }
    Ok(())
}

/// The approvers refuse an emergency that its authority denies on the telephone.
pub(super) async fn a_denied_emergency(cluster: &Running) -> anyhow::Result<()> {
    store_logins(cluster, "denied", "DE").await?;
    let mut order = order_for_logins("2026/403", &["denied"])?;
    order["priority"] = json!("emergency");
    order["threat"] = json!({"victim": "child", "statement": "taken an hour ago"});
    let case = signed(cluster, "2026/403", &order).await?;
    enter(&case, "").await?;
    case.reaches("DE", RequestState::Incomplete).await?;

    let call =
        format!("request state 2026/403 called-back --contact '{CALLBACK_CONTACT}' --denied --yes");
    case.types("anna", &call).await?;
    case.sees(INTAKE, "request show 2026/403", "refused", "authenticity")
        .await
}

/// Two people state that a court has validated the police's unsigned emergency on paper.
pub(super) async fn a_validation_on_paper(cluster: &Running) -> anyhow::Result<()> {
    let number = phone("on-paper", "DE", "+33612345641", &inside(window(), 5));
    cluster.put(vec![number]).await?;

    let files = [
        ("epoc.toml", emergency("2026/404", "on-paper")),
        ("epoc.pdf", "%PDF-1.7".to_owned()),
    ];
    let case = Case::with_detours(cluster, "2026/404", &files)?;
    let convert = "order convert epoc.toml --attachment epoc.pdf --out order.json";
    case.types(INTAKE, convert).await?;
    let enter = format!("order enter order.json {ENTERING} --attachment epoc.pdf");
    case.types(INTAKE, &enter).await?;
    case.reaches("DE", RequestState::Incomplete).await?;

    let state = |validator: &str, contact: &str| {
        format!(
            "request state 2026/404 validated --validator {validator} --contact '{contact}' --yes"
        )
    };
    for wrong in [
        state("amtsgericht-berlin", "+49 30 1234567"),
        state("tribunal-paris", CALLBACK_CONTACT),
    ] {
        let said = case.fails("anna", &wrong).await?;
        ensure!(said.contains("needs the registered contact"), "{said}");
    }

    let right = state("amtsgericht-berlin", CALLBACK_CONTACT);
    case.types("anna", &right).await?;
    let stated = field(&case.types("dora", &right).await?, "stated")?;
    ensure!(stated.matches("validated").count() == 2, "{stated}");

    // The order now counts as validated, so the vaults take no third statement.
    let said = case.fails("emil", &right).await?;
    ensure!(said.contains("could not submit the statement"), "{said}");
    Ok(())
}

/// Reads a reviewer's French queue one request at a time, and returns the requests of this test.
async fn queue(case: &Case<'_>, options: &str) -> anyhow::Result<Vec<String>> {
    let first = format!("review queue --jurisdiction FR --limit 1 {options}");
    let mut line = first.clone();
    let mut references = Vec::new();
    loop {
        let page = case.types("anna", &line).await?;
        let requests = page["requests"].as_array().context("requests")?;
        ensure!(requests.len() <= 1, "{page}");
        for request in requests {
            let reference = field(request, "reference")?;
            if reference.starts_with("queued-") {
                references.push(reference);
            }
        }

        let Some(next) = page["next"].as_str() else {
            return Ok(references);
        };
        let further = format!("{first} --after {next}");
        ensure!(further != line, "the queue repeats a page: {page}");
        line = further;
    }
}

/// The pages of the queue have each request once. A reviewer can hide those that she has decided,
/// and a clerk those that have ended.
pub(super) async fn the_queue_in_pages(cluster: &Running) -> anyhow::Result<()> {
    store_logins(cluster, "queued", "FR").await?;
    let decided = cluster.request("queued", "queued-1").await?.id;
    cluster.request("queued", "queued-2").await?;
    cluster.request("has-no-records", "queued-3").await?;
    cluster.approve(decided, &["anna"]).await?;

    let case = Case::with_detours(cluster, "the queue", &[])?;
    let all = queue(&case, "").await?;
    ensure!(all == ["queued-1", "queued-2"], "{all:?}");
    let own = queue(&case, "--mine").await?;
    ensure!(own == ["queued-2"], "{own:?}");

    for (options, has_ended) in [("", true), ("--open", false)] {
        let list = format!("request list --jurisdiction FR {options}");
        let listed = case.types(INTAKE, &list).await?.to_string();
        ensure!(listed.contains("queued-2"), "{listed}");
        ensure!(listed.contains("queued-3") == has_ended, "{listed}");
    }
    Ok(())
}

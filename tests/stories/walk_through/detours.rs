//! Tests the commands and options that clerks and reviewers need only after a mistake, or for an
//! unusual order. Where a refusal gives advice, people take their next command from it.

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::INTAKE;
use bailiwick_tests::{Running, inside, ip, window};
use futures::{FutureExt, StreamExt, TryStreamExt};
use serde_json::{Value, json};

use super::day::{CASES_AT_ONCE, COURT_OFFICER};
use super::search::order;
use super::team::Case;

mod decisions;
mod endings;
mod entering;
mod freeze;
mod holds;
mod packages;
mod signatures;
mod undoing;

pub(super) use undoing::of_a_retraction;

/// The options with which a clerk enters an order.
const ENTERING: &str = "--recipient desk-1.card.toml --findings findings.json";
/// The addresses of the two logins that [`store_logins`] gives an account.
const EARLY: &str = "192.0.2.201";
const LATE: &str = "192.0.2.202";

/// Runs all cases that leave later answers unchanged.
pub(super) async fn of_a_team(cluster: &Running) -> anyhow::Result<()> {
    futures::stream::iter([
        packages::an_unreadable_record(cluster).boxed_local(),
        packages::an_expired_certificate(cluster).boxed_local(),
        packages::one_language(cluster).boxed_local(),
        holds::that_never_start(cluster).boxed_local(),
        holds::extended_and_released(cluster).boxed_local(),
        holds::an_id_like_a_number(cluster).boxed_local(),
        decisions::an_objection(cluster).boxed_local(),
        decisions::a_refusal_stops_further_parts(cluster).boxed_local(),
        decisions::an_approval_is_taken_back(cluster).boxed_local(),
        decisions::a_withdrawal_in_the_same_file(cluster).boxed_local(),
        decisions::a_denied_emergency(cluster).boxed_local(),
        decisions::a_validation_on_paper(cluster).boxed_local(),
        decisions::the_queue_in_pages(cluster).boxed_local(),
        endings::a_narrower_order_is_enclosed(cluster).boxed_local(),
        entering::a_pdf_is_typed_in(cluster).boxed_local(),
        entering::a_narrower_request(cluster).boxed_local(),
        entering::again_after_a_wrong_denial(cluster).boxed_local(),
        entering::without_an_order(cluster).boxed_local(),
        entering::an_overbroad_order(cluster).boxed_local(),
        entering::no_last_address(cluster).boxed_local(),
        signatures::of_an_authority(cluster).boxed_local(),
        signatures::a_passkey_for_a_domain(cluster).boxed_local(),
    ])
    .buffer_unordered(CASES_AT_ONCE)
    .try_collect::<()>()
    .await?;

    Box::pin(freeze::delays_every_answer(cluster)).await
}

/// Stores a login near the start of the window, and one near its end.
async fn store_logins(cluster: &Running, account: &str, jurisdiction: &str) -> anyhow::Result<()> {
    let logins = [(EARLY, 2), (LATE, 40)].map(|(address, minute)| {
        let at = inside(window(), minute);
        ip(account, jurisdiction, address, 4201, &at)
    });
    cluster.put(logins.into()).await
}

/// Returns the German court's order for the logins of these accounts within the window.
fn order_for_logins(number: &str, accounts: &[&str]) -> anyhow::Result<Value> {
    let mut asked: Value = serde_json::from_str(&order(number, "")?)?;
    asked["scope"] = json!({
        "subjects": accounts, "kinds": ["ip"], "purpose": "identify",
        "from": window().from.to_string(), "to": window().to.to_string(),
    });
    Ok(asked)
}

/// Opens a case in whose folder the court's officer has written `order-signed.json`.
async fn signed<'a>(
    cluster: &'a Running,
    number: &'static str,
    order: &Value,
) -> anyhow::Result<Case<'a>> {
    let case = Case::with_detours(cluster, number, &[("order.json", order.to_string())])?;
    case.signs(COURT_OFFICER, "order").await?;
    Ok(case)
}

/// Enters a case's signed order with further `options`, and returns its request's id.
async fn enter(case: &Case<'_>, options: &str) -> anyhow::Result<String> {
    let line = format!("order enter order-signed.json {ENTERING} {options}");
    field(&case.types(INTAKE, &line).await?, "request")
}

/// Opens a case about the two logins of a new German account, and enters its order.
async fn entered<'a>(
    cluster: &'a Running,
    number: &'static str,
    account: &str,
) -> anyhow::Result<Case<'a>> {
    store_logins(cluster, account, "DE").await?;
    let case = signed(cluster, number, &order_for_logins(number, &[account])?).await?;
    enter(&case, "").await?;
    Ok(case)
}

/// Waits until a request is in review, and has a quorum of both committees approve it.
async fn approve(case: &Case<'_>, request: &str) -> anyhow::Result<()> {
    let show = format!("request show {request}");
    case.sees(INTAKE, &show, "state", "in-review").await?;

    let approve = format!("review approve {request} --checklist answers.txt --yes");
    for reviewer in ["anna", "ben", "dora", "emil"] {
        case.types(reviewer, &approve).await?;
    }
    Ok(())
}

/// Returns the values of the records in a package.
fn values(case: &Case<'_>, package: &str) -> anyhow::Result<Vec<String>> {
    let records = case.answer(package)?;
    Ok(records.into_iter().map(|[_, value]| value).collect())
}

fn field(shown: &Value, name: &str) -> anyhow::Result<String> {
    let text = shown[name].as_str();
    Ok(text.with_context(|| format!("{name}: {shown}"))?.to_owned())
}

/// Returns the first command that a message quotes, without the program's name.
fn advised_command(said: &str) -> anyhow::Result<&str> {
    let (_, rest) = said.split_once("`bailiwick ").context(said.to_owned())?;
    let (command, _) = rest.split_once('`').context(said.to_owned())?;
    Ok(command)
}

/// Returns a message's last `option`, with the word that follows it.
fn advised_option(said: &str, option: &str) -> anyhow::Result<String> {
    let (_, rest) = said.rsplit_once(option).context(said.to_owned())?;
    let value = rest.split(['\n', ' ', '`']).nth(1).unwrap_or_default();
    ensure!(!value.is_empty(), "{said}");
    Ok(format!("{option} {value}"))
}

//! Tests orders for phone numbers that users confirmed long before the order's time window,
//! orders without a window, and the correction of an order.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::request::FindNamed;
use bailiwick_client::calls;
use bailiwick_devcluster::layout::{BACKEND, INTAKE, RECIPIENT};
use bailiwick_tests::{Running, failed};
use bailiwick_types::{RequestState, ShardId, Timestamp};
use serde_json::{Value, json};

use super::day::COURT_OFFICER;
use super::search::order;
use super::team::Case;

const ENTER: &str =
    "order enter order-signed.json --recipient desk-1.card.toml --findings findings.json";

/// Returns the start of the day that is `ago` days before `now`.
pub(super) fn day(now: Timestamp, ago: u64) -> Timestamp {
    Timestamp::from_seconds((now.seconds() / 86_400 - ago) * 86_400)
}

/// Enters and approves the case's order, and returns the records of its answer.
async fn answer(case: &Case<'_>, number: &str) -> anyhow::Result<Vec<Value>> {
    answer_in(case, number, "").await
}

/// Works like [`answer`], and enters the order with further `options`.
async fn answer_in(case: &Case<'_>, number: &str, options: &str) -> anyhow::Result<Vec<Value>> {
    case.signs(COURT_OFFICER, "order").await?;
    case.types(INTAKE, &format!("{ENTER}{options}")).await?;
    case.is_approved("DE").await?;
    let open = format!("disclose open {number} --order order.json --package answer");
    case.types(RECIPIENT, &open).await?;
    Ok(serde_json::from_str(&case.text("answer/records.json")?)?)
}

/// The user changed numbers twice, and confirmed the second number three times. Only that number is
/// in the answer, between the two confirmations around the window. The edge refuses a number that the same file shows to have been replaced years
/// ago.
pub(crate) async fn a_number_from_before_the_window(cluster: &Running) -> anyhow::Result<()> {
    let now = bailiwick_client::now();
    let rows = [
        (1, 150),
        (2, 100),
        (2, 80),
        (2, 30),
        (3, 10),
        (4, 1000),
        (5, 900),
    ]
    .map(|(number, ago)| format!("nadia,DE,+491511234562{number},{}\n", day(now, ago)));
    let users = format!("account,residence,phone,confirmed_at\n{}", rows.concat());

    let mut order: Value = serde_json::from_str(&order("2026/120", "nadia")?)?;
    order["scope"]["from"] = json!(day(now, 50).to_string());
    order["scope"]["to"] = json!(day(now, 50).plus(Duration::from_hours(1)).to_string());

    let files = [("users.csv", users), ("order.json", order.to_string())];
    let case = Case::open(cluster, "2026/120", &files)?;

    for import in [
        "record import users.csv --dry-run",
        "record import users.csv",
    ] {
        let said = case
            .tries(BACKEND, import)
            .await?
            .err()
            .context("a row is too old")?;

        let reason =
            "line 7, phone.confirmed_at: past its retention: DE keeps a phone number for 180 days";
        ensure!(
            said.contains("1 of 7 rows refused") && said.contains(reason),
            "{said}"
        );
    }

    let records = answer(&case, "2026/120").await?;
    let shown: Vec<_> = records
        .iter()
        .map(|record| json!([record["value"], record["from"], record["at_least_until"]]))
        .collect();

    let expected = json!([
        "+4915112345622",
        day(now, 80).to_string(),
        day(now, 30).to_string()
    ]);
    ensure!(shown == [expected], "{records:?}");

    // The number was imported just now, and the answer must show that.
    let [from, until] = ["stored_from", "stored_until"]
        .map(|field| Timestamp::parse_rfc3339(records[0][field].as_str().unwrap_or_default()));
    let from = from?;
    let until = until?;
    let is_recent = now.since(from) < Duration::from_hours(2);
    ensure!(is_recent && now < until, "{records:?}");
    Ok(())
}

/// An order without a time window gets one user's current number, and nothing for the users
/// whose numbers have been ended. One of those is a UUID whose ending has the other letter case.
pub(crate) async fn the_current_number(cluster: &Running) -> anyhow::Result<()> {
    let now = bailiwick_client::now();
    let uuid = "0a1b2c3d-7dec-41d0-a765-00a0c91e6bf6";
    let rows = [
        ("olga", 1, 150),
        ("olga", 2, 100),
        ("piet", 3, 100),
        (uuid, 4, 100),
    ]
    .map(|(account, number, ago)| {
        format!("{account},DE,+491511234563{number},{}\n", day(now, ago))
    });
    let users = format!("account,residence,phone,confirmed_at\n{}", rows.concat());

    let endings = format!(
        "Account;Residence;Ended At\npiet;DE;{ended}\n{};DE;{ended}\n",
        uuid.to_uppercase(),
        ended = day(now, 20)
    );

    let mut order: Value = serde_json::from_str(&order("2026/121", "olga")?)?;
    order["scope"] =
        json!({"subjects": ["olga", "piet", uuid], "kinds": ["phone"], "purpose": "identify"});

    let files = [
        ("users.csv", users),
        ("endings.csv", endings),
        ("order.json", order.to_string()),
    ];
    let case = Case::open(cluster, "2026/121", &files)?;

    let end = "record import --endings endings.csv";

    // The dry run must end nothing, or the first real run would report a duplicate.
    let tried = case.types(BACKEND, &format!("{end} --dry-run")).await?;
    let first = &tried["first"][0];
    ensure!(
        tried["records"] == 2 && first["custody"] == "DE" && first["ending"]["account"] == "piet",
        "{tried}"
    );

    for outcome in ["stored", "duplicate"] {
        let summary = case.types(BACKEND, end).await?;
        ensure!(summary[outcome] == 2, "{summary}");
    }

    // The ending has arrived before its number.
    case.types(BACKEND, "record import users.csv").await?;

    let records = answer(&case, "2026/121").await?;
    let shown: Vec<_> = records
        .iter()
        .map(|record| json!([record["value"], record["from"], record["until"]]))
        .collect();
    ensure!(
        shown == [json!(["+4915112345632", day(now, 100).to_string(), null])],
        "{records:?}"
    );
    Ok(())
}

/// An order for the last address opens each user's newest minute before its time of issue. One user
/// has a newer address in France, so Germany opens none of hers. The other has one in the US, which
/// does not accept the order.
pub(crate) async fn the_last_address(cluster: &Running) -> anyhow::Result<()> {
    let now = bailiwick_client::now();
    let mut order: Value = serde_json::from_str(&order("2026/122", "quinn")?)?;
    let issued = Timestamp::parse_rfc3339(order["issued_at"].as_str().context("a date")?)?;
    let before = |hours: u64, seconds: u64| {
        issued
            .minute()
            .start()
            .minus(Duration::from_secs(hours * 3600 - seconds))
    };
    let rows = [
        ("quinn", "DE", 1, before(90, 0)),
        ("quinn", "DE", 2, before(50, 10)),
        ("quinn", "DE", 3, before(50, 40)),
        ("quinn", "DE", 4, now),
        ("quinn", "US", 7, before(30, 0)),
        ("rosa", "DE", 5, before(50, 0)),
        ("rosa", "FR", 6, before(40, 0)),
    ]
    .map(|(account, place, host, at)| format!("{account},{place},192.0.2.12{host},40001,{at}\n"));

    let logins = format!("account,residence,address,port,seen_at\n{}", rows.concat());
    order["scope"] = json!({
        "subjects": ["quinn", "rosa"], "kinds": ["ip"], "purpose": "identify", "last_address": true,
    });

    let files = [("logins.csv", logins), ("order.json", order.to_string())];
    let case = Case::open(cluster, "2026/122", &files)?;
    case.types(BACKEND, "record import logins.csv").await?;

    let records = answer_in(&case, "2026/122", " --jurisdiction DE").await?;
    let values: Vec<_> = records.iter().map(|record| &record["value"]).collect();
    ensure!(values == ["192.0.2.122", "192.0.2.123"], "{records:?}");

    order["issued_at"] = json!(before(60, 0).to_string());
    order["reference"] = json!("2026122");
    let case = Case::open(cluster, "2026/122", &[("order.json", order.to_string())])?;
    case.signs(COURT_OFFICER, "order").await?;

    let again = case
        .tries(INTAKE, &format!("{ENTER} --jurisdiction DE"))
        .await?;
    let said = again
        .err()
        .context("an earlier cut-off opens another minute")?;
    ensure!(said.contains("another minute"), "{said}");
    Ok(())
}

/// A mistyped order names strangers in two jurisdictions. Its correction stops both requests, but
/// not that of another order with the same file number.
pub(crate) async fn a_mended_typo(cluster: &Running) -> anyhow::Result<()> {
    let at = day(bailiwick_client::now(), 5);
    let rows = [
        ("sam", "DE", 1),
        ("sol", "FR", 2),
        ("sue", "DE", 3),
        ("sid", "DE", 4),
    ]
    .map(|(account, place, last)| format!("{account},{place},+491511234567{last},{at}\n"));
    let users = format!("account,residence,phone,confirmed_at\n{}", rows.concat());

    let mut mistyped: Value = serde_json::from_str(&order("2026/123", "sam")?)?;
    mistyped["scope"]["subjects"] = json!(["sam", "sol"]);
    let files = [
        ("users.csv", users),
        ("order.json", mistyped.to_string()),
        ("other.json", order("2026/123", "sue")?),
        ("mended.json", order("2026/123", "sid")?),
    ];
    let case = Case::open(cluster, "2026/123", &files)?;
    case.types(BACKEND, "record import users.csv").await?;

    for file in ["order", "other", "mended"] {
        case.signs(COURT_OFFICER, file).await?;
    }

    let entered = case.types(INTAKE, ENTER).await?;
    case.types(INTAKE, &ENTER.replace("order-", "other-"))
        .await?;

    let id = entered["request"].as_str().context("an id")?;
    let correct = ENTER.replace("enter order-", &format!("correct --replaces {id} mended-"));
    case.types(INTAKE, &correct).await?;

    let reach = cluster.stage.cluster(INTAKE).map_err(failed)?;
    for (place, expected) in [("DE", (1, 2)), ("FR", (1, 0))] {
        let shard = ShardId::home(place.parse()?);
        let name = "2026/123".to_owned();
        let list = reach
            .send(shard, calls::FIND_NAMED, &FindNamed { shard, name })
            .await?;
        let states = || list.requests.iter().map(|request| request.state);
        let withdrawn = states()
            .filter(|state| *state == RequestState::Withdrawn)
            .count();
        let open = states().filter(|state| state.is_open()).count();
        ensure!((withdrawn, open) == expected, "{place}: {list:?}");
    }

    Ok(())
}

//! Tests orders that name no account, but a phone number, or an IP address that two people have
//! used. Both committees decide twice: first on the search, and then on the request about the
//! subjects that it found.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::edge::RecordInput;
use bailiwick_api::evidence::Partials;
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::named::{RequestName, find_request};
use bailiwick_devcluster::layout::{INTAKE, RECIPIENT};
use bailiwick_tests::pages::page;
use bailiwick_tests::{Running, failed, ip, phone};
use bailiwick_threshold::{Identifier, PseudonymKey, pseudonym};
use bailiwick_transport::Procedure;
use bailiwick_types::{RequestState, ShardId, Timestamp};
use serde_json::{Value, json};

use super::arrivals::{SubjectIdentifier, certificate};
use super::day::{COURT_OFFICER, ENTER, OFFENCE};
use super::team::Case;

/// The jurisdiction that allows searches.
const SEARCHED: &str = "DE";
/// An IP address that `rosa` and `sven` used in the same hour.
const ADDRESS: &str = "192.0.2.77";
/// The phone numbers of `rosa` and `tilda`.
const NUMBERS: [&str; 2] = ["+33612345608", "+33612345610"];
/// The command with which a clerk enters a search.
pub(super) const SEARCH: &str = "request search --order order-signed.json --recipient desk-1.card.toml \
     --findings findings.json";

/// Returns the records that the searches find. The IP addresses are stored some time after they
/// were seen, as in an import.
pub(crate) fn records() -> Vec<RecordInput> {
    let at = Timestamp::from_seconds(ago(5).seconds()).to_string();
    let earlier = Timestamp::from_seconds(ago(40).seconds()).to_string();
    vec![
        phone("rosa", SEARCHED, NUMBERS[0], &at),
        ip("rosa", SEARCHED, ADDRESS, 4077, &earlier),
        phone("sven", SEARCHED, "+33612345609", &at),
        ip("sven", SEARCHED, ADDRESS, 4078, &at),
        phone("tilda", SEARCHED, NUMBERS[1], &at),
        // This record is later than the window of the order about her number, so another record
        // must show that the number is hers.
        phone("clara", SEARCHED, "+33612345601", &at),
        // Viktor had Clara's number earlier, and gave it up before that order's window.
        phone(
            "viktor",
            SEARCHED,
            "+33612345601",
            &ago(90 * 24 * 60).to_string(),
        ),
        phone(
            "viktor",
            SEARCHED,
            "+33612345611",
            &ago(60 * 24 * 60).to_string(),
        ),
    ]
}

/// Returns the pseudonym key of the jurisdiction that allows searches.
fn key(cluster: &Running) -> anyhow::Result<PseudonymKey> {
    let profile = cluster.stage.profile(INTAKE).map_err(failed)?;
    pseudonym_key(&profile, SEARCHED.parse()?).map_err(failed)
}

fn ago(minutes: u64) -> Timestamp {
    bailiwick_client::now().minus(Duration::from_secs(60 * minutes))
}

/// Returns a court's order for the phone number of `subject`, with a window that ends now.
pub(super) fn order(file_number: &str, subject: &str) -> anyhow::Result<String> {
    let mut order: Value = serde_json::from_str(&page("config/order.json")?)?;
    let issued = ago(24 * 60).to_string();
    let until = ago(0).plus(Duration::from_hours(20 * 24));
    order["reference"] = json!(file_number);
    order["issued_at"] = json!(issued);
    order["valid_from"] = json!(issued);
    order["valid_until"] = json!(until.to_string());
    order["scope"] = json!({
        "subjects": [subject], "kinds": ["phone"], "purpose": "identify",
        "from": ago(50).to_string(), "to": ago(0).to_string(),
    });
    Ok(order.to_string())
}

/// The clerk is told to run a search first, and the court then gets its answer. In a jurisdiction
/// whose policy allows no search, the order is refused.
pub(crate) async fn a_phone_number(cluster: &Running) -> anyhow::Result<()> {
    let epoc = certificate(
        "2026/102",
        &[SubjectIdentifier::Phone("33612345601")],
        false,
    );
    let case = Case::open(cluster, "2026/102", &[("epoc.xml", epoc)])?;
    let convert = format!("order convert epoc.xml --out order.json {OFFENCE}");
    case.types(INTAKE, &convert).await?;
    case.signs(COURT_OFFICER, "order").await?;

    let enter = format!("order enter order-signed.json {ENTER} epoc.xml");
    let said = case
        .tries(INTAKE, &enter)
        .await?
        .err()
        .context("nobody knows whose it is")?;
    ensure!(said.contains("bailiwick request search"), "{said}");

    let search = format!("{SEARCH} --attachment epoc.xml");
    let elsewhere = format!("{search} --jurisdiction FR");
    let said = case
        .tries(INTAKE, &elsewhere)
        .await?
        .err()
        .context("the French policy allows no search")?;

    let refused = "a phone number is not an account id (service_not_covered)";
    ensure!(said.contains(refused), "{said}");

    case.types(INTAKE, &search).await?;
    case.is_approved(SEARCHED).await?;
    let find = "disclose search 2026/102 --out found.json";
    let found = case.types(RECIPIENT, find).await?;
    let told = found["phone"].as_str().unwrap_or_default();
    ensure!(told.contains("2 accounts had this number"), "{found}");

    let text = case.text("found.json")?;
    ensure!(!text.contains("clara") && !text.contains("612345601"));

    let enter = format!("{enter} --found found.json");
    case.types(INTAKE, &enter).await?;
    case.is_approved(SEARCHED).await?;
    an_old_recipient_gets_no_shares(cluster, "2026/102").await?;

    // The court already has the number, and wants to know which account it belongs to.
    let list = "id,account\n1,rosa\n2,clara\n3,denis\n";
    std::fs::write(case.folder().join("list.csv"), list)?;

    let name = "request accounts 2026/102 --order epoc.xml --found found.json --among list.csv --out accounts.json";
    case.types(INTAKE, name).await?;
    let open = "disclose open 2026/102 --order epoc.xml --accounts accounts.json --package answer";
    case.types(RECIPIENT, open).await?;
    ensure!(case.answer("answer")? == [["clara", "+33612345601"].map(str::to_owned)]);

    let table = case.text("answer/records.csv")?;
    ensure!(table.contains(",'+33612345601,"), "{table}");
    Ok(())
}

/// Two people have used the address, but the order may concern only one. Without a port, the clerk
/// must choose that person before the order can be entered.
pub(crate) async fn an_address(cluster: &Running) -> anyhow::Result<()> {
    let order = order("2026/108", ADDRESS)?;
    let case = Case::open(cluster, "2026/108", &[("order.json", order)])?;
    case.signs(COURT_OFFICER, "order").await?;

    // The clerk has forgotten the findings, and repeats the command with them.
    let forgetful = SEARCH.replace(" --findings findings.json", "");
    case.types(INTAKE, &forgetful).await?;
    case.reaches(SEARCHED, RequestState::Incomplete).await?;
    case.types(INTAKE, SEARCH).await?;
    case.is_approved(SEARCHED).await?;

    let find = "disclose search 2026/108 --out found.json";
    let found = case.types(RECIPIENT, find).await?;
    let told = found["ip"].as_str().unwrap_or_default();
    ensure!(told.contains("2 accounts used this address"), "{found}");

    let enter = "order enter order-signed.json --found found.json --recipient desk-1.card.toml \
                 --findings findings.json";
    let said = case
        .tries(INTAKE, enter)
        .await?
        .err()
        .context("nobody has said who is meant")?;
    ensure!(said.contains("only one may be meant"), "{said}");

    let key = key(cluster)?;
    let [rosa, sven] = ["rosa", "sven"].map(|account| pseudonym(&key, account).to_string());
    let meant = format!("{enter} --person {}", &rosa[..8]);
    let both = format!("{meant} --person {}", &sven[..8]);
    let said = case
        .tries(INTAKE, &both)
        .await?
        .err()
        .context("the policy lets an address mean one person")?;
    ensure!(said.contains("insufficient_information"), "{said}");

    // With a port, the order means one of them or nobody, and the clerk has nothing to choose.
    let files = [
        ("order.json", case.text("order.json")?),
        ("found.json", case.text("found.json")?),
    ];
    let case = Case::open(cluster, "2026/108", &files)?;
    for (name, port) in [("other", 52002), ("order", 4078)] {
        let mut order: Value = serde_json::from_str(&case.text("order.json")?)?;
        order["scope"]["connections"] = json!([{"address": ADDRESS, "port": port}]);
        let name = format!("{name}-port");
        std::fs::write(
            case.folder().join(format!("{name}.json")),
            order.to_string(),
        )?;
        case.signs(COURT_OFFICER, &name).await?;
    }

    let with = |name: &str| enter.replace("order-signed", &format!("{name}-port-signed"));
    let said = case
        .tries(INTAKE, &with("other"))
        .await?
        .err()
        .context("nobody had that port")?;
    ensure!(said.contains("other ports"), "{said}");

    let letter = "request letter 2026/108 --order other-port.json --code data_not_held --found found.json --language en";
    let said = case
        .fails(INTAKE, &letter.replace("--found found.json", ""))
        .await?;
    ensure!(said.contains("the result of the order's search"), "{said}");
    let letter = case.types(INTAKE, letter).await?.to_string();
    ensure!(letter.contains("Others used this address"), "{letter}");

    case.types(INTAKE, &with("order")).await?;
    case.is_approved(SEARCHED).await?;
    an_old_recipient_gets_no_shares(cluster, "2026/108").await?;

    let open = "disclose open 2026/108 --out opened.json --package answer";
    case.types(RECIPIENT, open).await?;

    // The records name the account, and the answer shows the login that matched.
    let expected = [ADDRESS, "+33612345609"].map(|value| ["sven", value].map(str::to_owned));
    ensure!(
        case.answer("answer")? == expected,
        "{:?}",
        case.answer("answer")
    );

    for (records, again) in [("opened.json", "second"), ("answer/records.json", "third")] {
        let package = format!("disclose package 2026/108 --records {records} --out {again}");
        case.types(RECIPIENT, &package).await?;
        ensure!(case.answer(again)? == expected, "{records}");
    }

    Ok(())
}

/// Asks for a narrowed request's partials as the recipients of 7386823c and of release 1.1.0 do.
/// They have no other call for them, and give up if it is refused.
async fn an_old_recipient_gets_no_shares(cluster: &Running, case: &str) -> anyhow::Result<()> {
    let clerk = cluster.stage.cluster(INTAKE).map_err(failed)?;
    let name: RequestName = case.parse()?;
    let (jurisdiction, request) =
        find_request(&clerk, &name, Some(SEARCHED.parse()?), None).await?;
    let shard = ShardId::home(jurisdiction);

    // The message has the number of known partials, and the milliseconds to wait for more.
    let operation = Procedure::ReadPartials;
    let message = (shard, request, 0_u32, 1_000_u32);
    ensure!(operation.code() == 0x0703);

    let recipient = cluster.stage.cluster(RECIPIENT).map_err(failed)?;
    let reply: Result<Partials, _> = recipient
        .call_waiting(Some(shard), operation, &message, Duration::from_secs(1))
        .await;
    let refusal = reply.err().context("an old recipient was served")?;
    let said = refusal.to_string();
    ensure!(said.contains("this recipient is too old"), "{said}");
    Ok(())
}

/// A clerk presents one search's proof for another person's number. Every approver checks the proof
/// with its own keys and refuses. No reviewer is asked, and nothing is released.
pub(crate) async fn another_persons_proof(cluster: &Running) -> anyhow::Result<()> {
    let [rosa, tilda] = NUMBERS;
    let files = [
        ("order.json", order("2026/109", rosa)?),
        ("other.json", order("2026/109", tilda)?),
    ];
    let case = Case::open(cluster, "2026/109", &files)?;
    for order in ["order", "other"] {
        case.signs(COURT_OFFICER, order).await?;
    }

    case.types(INTAKE, SEARCH).await?;
    case.is_approved(SEARCHED).await?;
    let find = "disclose search 2026/109 --out found.json";
    case.types(RECIPIENT, find).await?;

    let key = key(cluster)?;
    let named = |number: &str| {
        let digits = number.trim_start_matches('+').to_owned();
        Identifier::Phone(digits).pseudonym(&key).to_string()
    };

    let forged = case.text("found.json")?;
    ensure!(forged.contains(&named(rosa)), "{forged}");
    let forged = forged.replace(&named(rosa), &named(tilda));
    std::fs::write(case.folder().join("forged.json"), forged)?;

    let enter = "order enter other-signed.json --found forged.json --recipient desk-1.card.toml \
                 --findings findings.json";
    case.types(INTAKE, enter).await?;
    case.reaches(SEARCHED, RequestState::Refused).await
}

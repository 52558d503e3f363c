//! Tests orders that the desk enters while another jurisdiction does not answer, or has records.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_answer::order::Outline;
use bailiwick_answer::pdf::text_of;
use bailiwick_casework::gate::Statement;
use bailiwick_casework::mail::note::MailNote;
use bailiwick_client::intake::read_request;
use bailiwick_devcluster::console::example;
use bailiwick_devcluster::layout::{BACKEND, INTAKE, RECIPIENT};
use bailiwick_envelope::case::RequestView;
use bailiwick_tests::desk::start_desk;
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::{Running, eventually, failed, ip, phone};
use bailiwick_transport::ExpectedPeer;
use bailiwick_types::{PeerRole, RequestId, RequestState};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};

use super::day::COURT_OFFICER;
use super::numbers::day;
use super::search::{SEARCH, order};
use super::team::{Case, PATIENCE};

const UNASKED: &str = "We could not ask our own systems in US";
const UNCHECKED: &str = "could not check whether it has lost, retracted or restored records";

/// A signed order about one account, which has arrived at the desk.
struct DeskCase<'a> {
    case: Case<'a>,
    desk: HttpsClient,
    arrival: String,
}

impl<'a> DeskCase<'a> {
    /// Brings an order for the account's last address.
    async fn open(
        cluster: &'a Running,
        number: &'static str,
        account: &str,
    ) -> anyhow::Result<Self> {
        let mut order: Value = serde_json::from_str(&order(number, account)?)?;
        order["scope"] = json!({
            "subjects": [account], "kinds": ["ip"], "purpose": "identify", "last_address": true,
        });
        Self::of_order(cluster, number, order.to_string()).await
    }

    async fn of_order(
        cluster: &'a Running,
        number: &'static str,
        order: String,
    ) -> anyhow::Result<Self> {
        let case = Case::open(cluster, number, &[("order.json", order)])?;
        case.signs(COURT_OFFICER, "order").await?;
        let port = cluster.stage.layout.ports().desk();
        let expected = ExpectedPeer::role(PeerRole::Intake);
        let mut desk = HttpsClient::new(port, cluster.tls(BACKEND)?, expected);
        let new = json!({"title": number, "files": [BASE64_STANDARD.encode(number)]});
        let (_, added) = desk.json("POST", "/v1/arrivals", &new).await?;
        let arrival = added["arrival"]
            .as_str()
            .with_context(|| added.to_string())?;
        Ok(Self {
            case,
            desk,
            arrival: arrival.to_owned(),
        })
    }

    async fn enter(&mut self, place: &str) -> anyhow::Result<Value> {
        self.post(&format!("/v1/requests/{place}?")).await
    }

    /// Sends the order to a path whose query lacks only the arrival.
    async fn post(&mut self, path: &str) -> anyhow::Result<Value> {
        let package: Value = serde_json::from_str(&self.case.text("order-signed.json")?)?;
        let findings = self.case.text("findings.json")?;
        let body = json!({"package": package, "recipient": "desk-1", "findings": findings});
        let path = format!("{path}arrival={}", self.arrival);
        Ok(self.desk.json("POST", &path, &body).await?.1)
    }

    /// Leaves these jurisdictions out, and has the desk repeat the failed look-ups in the others.
    async fn settle(&mut self, leave_out: &[&str]) -> anyhow::Result<()> {
        let path = format!("/v1/arrivals/{}/missing", self.arrival);
        let (_, reply) = self
            .desk
            .json("POST", &path, &json!({"leave_out": leave_out}))
            .await?;
        ensure!(reply == json!({}), "{reply}");
        Ok(())
    }

    /// Returns whether the answer is final, and checks that the desk writes the denial of `entered`
    /// only then.
    async fn is_final(&mut self, entered: &Value) -> anyhow::Result<bool> {
        let is_final = self.outline().await?.missing().count() == 0;
        let path = format!(
            "/v1/letters/DE/{}",
            entered["id"].as_str().context("an id")?
        );
        let (_, letter) = self
            .desk
            .json("POST", &path, &json!({"kind": "letter"}))
            .await?;
        ensure!(letter["text"].is_string() == is_final, "{letter}");
        Ok(is_final)
    }

    async fn outline(&mut self) -> anyhow::Result<Outline> {
        let path = format!("/v1/arrivals/{}/case?language=en", self.arrival);
        let (_, case) = self.desk.json("GET", &path, &Value::Null).await?;
        let outline = case["outline"].as_str().with_context(|| case.to_string())?;
        Ok(serde_json::from_str(outline)?)
    }
}

fn printed(outline: &Outline) -> Vec<u8> {
    Statement::from_outline(outline, &[]).into_bytes()
}

fn text(pdf: &[u8]) -> anyhow::Result<String> {
    Ok(text_of(pdf).context("a PDF")?.replace('\n', " "))
}

/// The letter names the US, whether or not Germany has an address.
pub(crate) async fn of_the_us(cluster: &Running, binary: &str) -> anyhow::Result<()> {
    let login = |account, place, days_ago| {
        let at = day(bailiwick_client::now(), days_ago).to_string();
        ip(account, place, "192.0.2.130", 40001, &at)
    };
    cluster
        .put(vec![
            login("sven", "DE", 4),
            login("tess", "US", 4),
            phone(
                "xaver",
                "DE",
                "+491713920195",
                &day(bailiwick_client::now(), 4).to_string(),
            ),
            phone(
                "uwe",
                "US",
                "+12025550190",
                &day(bailiwick_client::now(), 4).to_string(),
            ),
        ])
        .await?;

    // Only the US has vaults of its own to pause, so the desk is told that it accepts German
    // orders.
    let path = cluster.root().join("policies/US.toml");
    let policy = std::fs::read_to_string(&path)?
        .replace("authorities = [", "authorities = [\"amtsgericht-berlin\", ");
    std::fs::write(&path, policy.replace("forums = [", "forums = [\"DE\", "))?;

    // The clerk's commands ask this desk too.
    let path = cluster.root().join(format!("{INTAKE}/{INTAKE}.toml"));
    let config = std::fs::read_to_string(&path)?;
    let callers = format!("callers = [\"{INTAKE}\", ");
    std::fs::write(&path, config.replace("callers = [", &callers))?;

    let desk = start_desk(cluster, binary).await?;
    let profile = cluster.stage.layout.profile(INTAKE);
    let without_desk = std::fs::read_to_string(&profile)?;
    let port = cluster.stage.layout.ports().desk();
    let with_desk = format!("desk = \"https://127.0.0.1:{port}\"\n{without_desk}");
    std::fs::write(&profile, with_desk)?;

    let mut found = DeskCase::open(cluster, "2026/190", "sven").await?;
    let mut empty = DeskCase::open(cluster, "2026/191", "tess").await?;
    let mut unknown = DeskCase::of_order(cluster, "2026/192", order("2026/192", "vera")?).await?;
    let mut urgent: Value = serde_json::from_str(&order("2026/210", "wanda")?)?;
    urgent["priority"] = json!("emergency");
    urgent["threat"] = json!({"victim": "child", "statement": "missing since Monday"});

    let mut urgent = DeskCase::of_order(cluster, "2026/210", urgent.to_string()).await?;

    let paused = [
        cluster.pause("vault-4")?,
        cluster.pause("vault-5")?,
        cluster.pause("vault-6")?,
    ];

    let (emergency, first, second, third) = tokio::try_join!(
        urgent.enter("DE"),
        found.enter("DE"),
        empty.enter("DE"),
        unknown.enter("DE")
    )?;

    // The emergency's reply does not wait for the look-ups, and its answer is partial.
    let places = &emergency["records"];
    ensure!(places["unknown"] == json!(["FR", "US"]), "{places}");

    let warnings = emergency["warnings"].to_string();
    ensure!(warnings.contains(r#""jurisdiction":"US""#), "{warnings}");
    ensure!(urgent.outline().await?.missing().count() > 0);
    ensure!(
        third["warnings"].to_string().contains("part_missing"),
        "{third}"
    );
    ensure!(unknown.outline().await?.missing().count() == 1);
    ensure!(first["count"] == 1, "{first}");
    deny(cluster, &second["id"]).await?;
    deny(cluster, &third["id"]).await?;

    let empty = tokio::sync::Mutex::new(empty);
    let denial = eventually("the approvers to read the order", PATIENCE, || async {
        let letter = text(&printed(&empty.lock().await.outline().await?))?;
        ensure!(letter.contains("found no last address"), "{letter}");
        Ok(Some(letter))
    })
    .await?;
    ensure!(denial.contains(UNASKED), "{denial}");
    ensure!(denial.contains(UNCHECKED), "{denial}");

    drop(paused);

    // This desk has no console, and so no e-mails. One with a console sends this note by itself.
    let id = first["id"].as_str().context("an id")?;
    let note = MailNote {
        case_number: Some([1; 4]),
        ..MailNote::default()
    };
    let reach = cluster.stage.cluster(INTAKE).map_err(failed)?;
    note.send(&reach, "DE".parse()?, id.parse()?).await?;

    found.case.is_approved("DE").await?;
    let open = "disclose open 2026/190 --jurisdiction DE --order order.json --package answer --language en";

    // The recipient's profile names no desk, so only a caseworker's word lets the records open.
    let said = found.case.fails(RECIPIENT, open).await?;
    ensure!(said.contains("the profile names no desk"), "{said}");
    let check = "request state 2026/190 mailbox-checked --jurisdiction DE --yes";
    found.case.types("anna", check).await?;
    found.case.types(RECIPIENT, open).await?;

    let path = format!("/v1/requests/DE/{id}/history");
    let (_, history) = found.desk.json("GET", &path, &Value::Null).await?;
    let mut events = history["events"].as_array().into_iter().flatten();
    ensure!(
        events.any(|event| event["outcome"] == "mailbox-checked" && event["by"] == "anna"),
        "{history}"
    );

    let answer = text(&std::fs::read(
        found.case.folder().join("answer/answer.pdf"),
    )?)?;
    ensure!(
        answer.contains("192.0.2.130") && answer.contains(UNASKED),
        "{answer}"
    );

    // France turns out to have a newer address. The order may open one minute there too.
    cluster.put(vec![login("sven", "FR", 3)]).await?;
    found.post("/v1/preparations/FR?only=announce&").await?;
    ensure!(found.outline().await?.missing().count() == 1);

    let entered = found.enter("FR").await?;
    ensure!(entered["count"] == 1, "{entered}");
    ensure!(found.outline().await?.missing().count() == 0);

    tokio::task::block_in_place(|| crate::generated_clients::desk(cluster, binary, "xaver"))?;

    // The look-up of a number has no such note, so its answer is partial until the US has answered.
    ensure!(!unknown.is_final(&third).await?);
    unknown.settle(&[]).await?;
    ensure!(unknown.is_final(&third).await?);
    ensure!(!unknown.outline().await?.has_unchecked_retractions);

    with_records_abroad(cluster).await?;
    without_its_lead(cluster).await?;
    empty_requests_entered_again(cluster).await?;
    with_a_national_number(cluster).await?;

    // The desk supplies the order's text, and its silence holds the denial back.
    let deny = "request letter 2026/192 --language en";
    let letter = unknown.case.types(INTAKE, deny).await?.to_string();
    ensure!(letter.contains("vera"), "{letter}");
    drop(desk);
    let deny = format!("{deny} --order order-signed.json");
    let said = unknown.case.fails(INTAKE, &deny).await?;
    ensure!(said.contains("could not ask the desk"), "{said}");
    Ok(std::fs::write(&profile, without_desk)?)
}

/// The desk takes a number in national form, or an address with a port, for an account only if the
/// program insists.
async fn with_a_national_number(cluster: &Running) -> anyhow::Result<()> {
    let typed = order("2026/1980", "203.0.113.60, Port 43210")?;
    let mut case = DeskCase::of_order(cluster, "2026/1980", typed).await?;
    let refused = case.enter("DE").await?;
    ensure!(
        refused["error"]["field"] == "order.scope.subjects",
        "{refused}"
    );

    let typed = order("2026/198", "01713920033")?;
    let mut case = DeskCase::of_order(cluster, "2026/198", typed).await?;
    let refused = case.enter("DE").await?;
    ensure!(
        refused["error"]["field"] == "order.scope.subjects",
        "{refused}"
    );

    let package: Value = serde_json::from_str(&case.case.text("order-signed.json")?)?;
    let body = json!({"package": package, "recipient": "desk-1", "accounts_as_written": true});
    let path = format!("/v1/requests/DE?arrival={}", case.arrival);
    let (_, entered) = case.desk.json("POST", &path, &body).await?;
    ensure!(entered["id"].is_string(), "{entered}");
    Ok(())
}

/// The desk warns a program that enters a German order only in France, until it adds the lead.
async fn without_its_lead(cluster: &Running) -> anyhow::Result<()> {
    let mut case = DeskCase::of_order(cluster, "2026/197", order("2026/197", "vera")?).await?;
    for (place, expected) in [
        ("FR", json!("DE")),
        ("DE", json!(null)),
        ("FR", json!(null)),
    ] {
        let entered = case.enter(place).await?;
        ensure!(entered["id"].is_string(), "{entered}");
        let mut warnings = entered["warnings"].as_array().into_iter().flatten();
        let warning = warnings.find(|warning| warning["code"] == "lead_missing");
        let lead = warning.map_or(&Value::Null, |warning| &warning["jurisdiction"]);
        ensure!(*lead == expected, "{place}: {entered}");
    }
    Ok(())
}

/// A search without records can be repeated as its next generation. An empty request also names the
/// other letter case of a UUID that has records of another time, so that a refusal would last for
/// it.
async fn empty_requests_entered_again(cluster: &Running) -> anyhow::Result<()> {
    let mut search: Value = serde_json::from_str(&order("2026/194", "192.0.2.194")?)?;
    let from = day(bailiwick_client::now(), 75);
    search["scope"]["from"] = from.to_string().into();
    search["scope"]["to"] = from.plus(Duration::from_mins(30)).to_string().into();

    let case = Case::open(cluster, "2026/194", &[("order.json", search.to_string())])?;
    case.signs(COURT_OFFICER, "order").await?;
    for generation in 1..=2 {
        let line = format!("{SEARCH} --jurisdiction DE --generation {generation}");
        let entered = case.types(INTAKE, &line).await?;
        deny(cluster, &entered["request"]).await?;
        let id = entered["request"].as_str().context("an id")?.parse()?;
        ensure!(view(cluster, id).await?.request.generation == generation);
    }

    let account = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
    let at = day(bailiwick_client::now(), 4).to_string();
    let login = ip(account, "DE", "192.0.2.195", 40001, &at);
    cluster.put(vec![login]).await?;

    let unknown = account.replace('f', "a");
    for (number, account, subjects) in [("2026/195", account, 2), ("2026/196", &unknown, 1)] {
        let typed = order(number, &account.to_uppercase())?;
        let mut case = DeskCase::of_order(cluster, number, typed).await?;
        let entered = case.enter("DE").await?;
        let view = view(cluster, entered["id"].as_str().context("an id")?.parse()?).await?;
        ensure!((view.selection.count, view.request.subject_count()) == (0, subjects));
    }

    Ok(())
}

async fn view(cluster: &Running, id: RequestId) -> anyhow::Result<RequestView> {
    let reach = cluster.stage.cluster(INTAKE).map_err(failed)?;
    Ok(read_request(&reach, "DE".parse()?, id).await?)
}

/// Has both committees approve a German request, which must then end without records.
async fn deny(cluster: &Running, id: &Value) -> anyhow::Result<()> {
    let id: RequestId = id.as_str().context("an id")?.parse()?;
    let reaches = |state: RequestState| {
        eventually(state.as_str(), PATIENCE, move || async move {
            let view = view(cluster, id).await?;
            ensure!(view.state == state, "{}: {:?}", view.state, view.case);
            Ok(Some(view))
        })
    };

    let view = reaches(RequestState::InReview).await?;
    example::approve(&cluster.stage.layout, &view)
        .await
        .map_err(failed)?;
    reaches(RequestState::NoData).await.map(drop)
}

/// Neither the desk nor a command denies a number that the US has, unless that part is left out on
/// purpose.
async fn with_records_abroad(cluster: &Running) -> anyhow::Result<()> {
    let mut abroad = DeskCase::of_order(cluster, "2026/193", order("2026/193", "uwe")?).await?;
    let deny = "request letter --order order-signed.json --code data_not_held";
    let said = abroad.case.tries(INTAKE, deny).await?;
    ensure!(
        said.as_ref()
            .is_err_and(|why| why.contains("has not been entered") && !why.contains("in US")),
        "{said:?}"
    );

    let entered = abroad.enter("DE").await?;
    self::deny(cluster, &entered["id"]).await?;
    for command in [deny.to_owned(), format!("{deny} 2026/193")] {
        let said = abroad.case.tries(INTAKE, &command).await?;
        ensure!(
            said.as_ref()
                .is_err_and(|why| why.contains("records in US")),
            "{said:?}"
        );
    }

    let order = abroad.case.text("order.json")?;
    let stranger = order.replace("amtsgericht-berlin", "unknown-police");
    std::fs::write(abroad.case.folder().join("stranger.json"), stranger)?;

    for options in ["--code data_not_held", "--whole-order --out stranger.pdf"] {
        let command =
            format!("request letter 2026/193 --jurisdiction DE --order stranger.json {options}");
        let said = abroad.case.tries(INTAKE, &command).await?;
        ensure!(
            said.as_ref()
                .is_err_and(|why| why.contains("do not belong together")),
            "{said:?}"
        );
    }

    let for_germany = format!("{deny} 2026/193 --jurisdiction DE --language en --out part.txt");
    abroad.case.types(INTAKE, &for_germany).await?;
    let letter = abroad.case.text("part.txt")?;
    ensure!(letter.contains("part of your order"), "{letter}");
    ensure!(!abroad.is_final(&entered).await?);

    abroad.settle(&["US"]).await?;
    ensure!(abroad.is_final(&entered).await?);
    let whole = "request letter 2026/193 --order order-signed.json --whole-order --jurisdiction DE --language en";
    let signed = [("order-signed.json", abroad.case.text("order-signed.json")?)];
    let colleague = Case::open(cluster, "2026/193", &signed)?;
    colleague
        .types(INTAKE, &format!("{whole} --out part.pdf"))
        .await?;

    let by_command = std::fs::read(colleague.folder().join("part.pdf"))?;
    for letter in [by_command, printed(&abroad.outline().await?)] {
        let letter = text(&letter)?;
        ensure!(
            letter.contains("Partial answer") && letter.contains("only some of the jurisdictions"),
            "{letter}"
        );
    }

    Ok(())
}

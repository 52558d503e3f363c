//! Tests the intake desk's HTTP API as a case management system uses it: with a real cluster and
//! desk, mutual TLS, and decisions signed on the reviewers' devices. Also fuzzes the desk's and the
//! edge's APIs against their OpenAPI documents.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::edge::RecordInput;
use bailiwick_casework::entry::sign_order;
use bailiwick_client::case::Speaker;
use bailiwick_client::intake::{Intake, find_requests, list_requests, read_request};
use bailiwick_client::named::find_request;
use bailiwick_client::queue::{QueueAsk, review_queue};
use bailiwick_client::reviewer::Reviewer;
use bailiwick_commands::order::{EnterOptions, enter};
use bailiwick_devcluster::layout::{BACKEND, INTAKE};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::{Canonical, SigningKey};
use bailiwick_tests::desk::start_desk;
use bailiwick_tests::fuzz::Fuzzer;
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::pages::page;
use bailiwick_tests::queue::open_requests;
use bailiwick_tests::{PATIENCE, Running, cluster, eventually, failed, inside, ip, window};
use bailiwick_transport::ExpectedPeer;
use bailiwick_types::{Digest, Jurisdiction, PeerRole, RequestId};
use serde_json::{Value, json};

mod plans;

/// The default number of fuzzed calls per operation. `BAILIWICK_FUZZ` overrides it.
const CALLS: usize = 40;
const SEED: u64 = 20_261_218;
/// The default number of open requests when the queue is measured. `BAILIWICK_QUEUE` overrides it.
const OPEN: usize = 200;
/// How many times the queue is read.
const QUEUE_SAMPLES: usize = 21;
/// The goal for one page of the queue, however long the queue is. Without `BAILIWICK_QUEUE`
/// the goal is ten times as high, because test builds are unoptimised and test machines can be
/// slow.
const QUEUE_WITHIN: Duration = Duration::from_millis(100);

fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}

fn client(cluster: &Running, who: &str) -> anyhow::Result<HttpsClient> {
    let port = cluster.stage.layout.ports().desk();
    let expected = ExpectedPeer::role(PeerRole::Intake);
    Ok(HttpsClient::new(port, cluster.tls(who)?, expected))
}

/// Returns an authority's order about the subject whose records these tests store.
fn order() -> Value {
    let now = bailiwick_client::now();
    let day = Duration::from_hours(24);
    let asked = window();
    let until = now.plus(day).to_string();
    json!({
        "forum": "FR", "instrument": "requisition", "legal_basis": "CPP 60-1",
        "authority": "tribunal-paris", "officer": "officer-martin", "issuer": "investigating-judge",
        "reference": "case-7", "offence": {"code": "fraud", "label": "fraud by a gang", "maximum_years": 7},
        "case_type": "fraud", "subject_role": "suspect", "terms_violation": true, "priority": "routine",
        "issued_at": "2026-11-24T08:00:00Z", "valid_from": "2026-11-24T08:00:00Z",
        "valid_until": until, "documents": "00".repeat(32),
        "scope": {"subjects": ["asked"], "kinds": ["phone", "ip"], "purpose": "history",
            "from": asked.from.to_string(), "to": asked.to.to_string()}
    })
}

/// Signs an approval as `person` would on their own device. Returns it as a body for the desk's
/// API.
async fn signed(cluster: &Running, person: &str, id: RequestId) -> anyhow::Result<Value> {
    let view = cluster.view(id).await?;
    let profile = cluster.stage.profile(person).map_err(failed)?;
    let (section, key) = profile.reviewer().map_err(failed)?;
    let reach = cluster.stage.cluster(person).map_err(failed)?;
    let reviewer = Reviewer::new(reach, section.role, section.slot, key);
    let now = bailiwick_client::now();
    let approval = reviewer.sign(id, &view, Decision::Approve, "read", now)?;
    Ok(json!({ "signed": hex::encode(approval.to_bytes()) }))
}

fn error_of(body: &Value) -> (String, String) {
    let text = |name: &str| body["error"][name].as_str().unwrap_or_default().to_owned();
    (text("field"), text("code"))
}

/// Takes a request from the queue to approval over HTTPS. Each decision removes a slot from the
/// undecided ones. A tampered decision is refused, and a repeated one counts once.
async fn decisions(cluster: &Running, id: RequestId) -> anyhow::Result<()> {
    let mut team = client(cluster, BACKEND)?;
    let (status, queue) = team
        .json("GET", "/v1/queue?role=workflow&slot=1", &Value::Null)
        .await?;
    ensure!(
        status == 200 && queue["open"] == 1 && queue["overdue"] == 0,
        "{queue}"
    );

    let entry = &queue["requests"][0];
    ensure!(
        entry["id"] == json!(id) && entry["category"] == "traffic",
        "{entry}"
    );

    let six = entry["undecided"].as_array().context("seats")?.len();
    ensure!(six == 6, "{entry}");

    let path = format!("/v1/requests/FR/{id}");
    let decisions = format!("{path}/decisions");
    let anna = signed(cluster, "anna", id).await?;
    for _ in 0..2 {
        let (status, after) = team.json("POST", &decisions, &anna).await?;
        let count = after["decisions"].as_array().map(Vec::len);
        ensure!(status == 200 && count == Some(1), "{status}: {after}");
    }

    let text = anna["signed"].as_str().context("hexadecimal")?;
    let last = if text.ends_with('0') { "1" } else { "0" };
    let forged = json!({ "signed": format!("{}{last}", &text[..text.len() - 1]) });
    let (status, refused) = team.json("POST", &decisions, &forged).await?;
    let authentic = ("signed.signature".to_owned(), "authenticity".to_owned());
    ensure!(
        status == 422 && error_of(&refused) == authentic,
        "{refused}"
    );

    // A request that this slot has decided no longer appears in the slot's queue.
    let (_, queue) = team
        .json("GET", "/v1/queue?role=workflow&slot=1", &Value::Null)
        .await?;
    ensure!(
        queue["open"] == 1 && queue["requests"] == json!([]),
        "{queue}"
    );

    for person in ["ben", "dora", "emil"] {
        let body = signed(cluster, person, id).await?;
        let (status, after) = team.json("POST", &decisions, &body).await?;
        ensure!(status == 200, "{person}: {after}");
    }

    let watch = format!("{path}?unless=in-review");
    let (status, after) = team.json("GET", &watch, &Value::Null).await?;
    ensure!(status == 200 && after["state"] != "in-review", "{after}");
    ensure!(
        cluster.values(id).await? == ["192.0.2.7"],
        "the recipient opens it"
    );
    Ok(())
}

/// Checks that an order becomes a request, that entering it twice returns the same request, and
/// that narrowing it creates the next generation.
async fn entered(cluster: &Running) -> anyhow::Result<()> {
    let mut team = client(cluster, BACKEND)?;
    let mut body = json!({ "package": { "order": order().to_string() }, "recipient": "desk-1" });
    let (status, first) = team.json("POST", "/v1/requests/FR", &body).await?;
    ensure!(status == 200 && first["count"] == 1, "{status}: {first}");
    ensure!(
        first["entered_by"] == BACKEND,
        "in the caller's name, not the desk's: {first}"
    );

    let (_, again) = team.json("POST", "/v1/requests/FR", &body).await?;
    ensure!(
        again["id"] == first["id"] && again["entered_before"] == true,
        "{again}"
    );
    ensure!(again["warnings"] == first["warnings"], "{again}");

    let mut secret = order();
    secret["gag_until"] = secret["valid_until"].clone();
    let changed = json!({ "package": { "order": secret.to_string() }, "recipient": "desk-1" });
    let (_, kept) = team.json("POST", "/v1/requests/FR", &changed).await?;
    ensure!(
        kept["id"] == first["id"] && kept["warnings"][0]["code"] == "not_applied",
        "a dropped change must be reported: {kept}"
    );

    // Entering the same order in another jurisdiction reports the first request, because the desk
    // has both pseudonym keys.
    let (status, next) = team.json("POST", "/v1/requests/DE", &body).await?;
    let known = next["elsewhere"]["requests"]
        .as_array()
        .is_some_and(|found| found.iter().any(|request| request["id"] == first["id"]));
    ensure!(status == 200 && known, "{status}: {next}");

    body["generation"] = json!(2);
    body["kinds"] = json!(["ip"]);
    let (status, narrower) = team.json("POST", "/v1/requests/FR", &body).await?;
    ensure!(status == 200 && narrower["id"] != first["id"], "{narrower}");

    let path = format!("/v1/requests/FR/{}", first["id"].as_str().context("an id")?);
    let (_, first) = team.json("GET", &path, &Value::Null).await?;
    ensure!(
        first["state"] == "recalled",
        "its decisions are void: {first}"
    );

    body["subjects"] = json!(["somebody-else"]);
    let (status, refused) = team.json("POST", "/v1/requests/FR", &body).await?;
    let overbroad = ("order.subjects".to_owned(), "overbroad".to_owned());
    ensure!(
        status == 422 && error_of(&refused) == overbroad,
        "{refused}"
    );
    Ok(())
}

/// Checks that the person who entered a request cannot decide on it through the desk. The vault
/// knows that person by name, and the desk's callers by their keys. Also checks that a statement in
/// another person's name is refused.
async fn people_are_kept_apart(cluster: &Running) -> anyhow::Result<()> {
    let mut request = cluster.request("asked", "own").await?.request;
    request.entered_by = "anna".parse()?;
    let copies = cluster.seal(&mut request, &["asked".to_owned()]).await?;
    let id = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?)
        .submit(request, None, copies)
        .await?
        .id;
    let path = format!("/v1/requests/FR/{id}");

    let mut team = client(cluster, BACKEND)?;
    let own = signed(cluster, "anna", id).await?;
    let decisions = format!("{path}/decisions");
    let (status, refused) = team.json("POST", &decisions, &own).await?;
    let code = error_of(&refused).1;
    ensure!(status == 422 && code == "own_request", "{refused}");

    let (_, key) = cluster
        .stage
        .profile("anna")
        .map_err(failed)?
        .reviewer()
        .map_err(failed)?;

    let by = "ben".parse()?;
    let now = bailiwick_client::now();
    let forged = CaseStatement::sign(id, Stated::Withdrawn, by, now, &key);
    let body = json!({ "signed": hex::encode(forged.to_bytes()) });
    let statements = format!("{path}/statements");
    let (status, refused) = team.json("POST", &statements, &body).await?;
    let expected = ("signed.by".to_owned(), "authenticity".to_owned());
    ensure!(status == 422 && error_of(&refused) == expected, "{refused}");
    Ok(())
}

/// Enters an order signed by its officer, as a clerk does on the command line.
async fn enter_signed(
    cluster: &Running,
    order: &Value,
    jurisdictions: Vec<Jurisdiction>,
) -> anyhow::Result<()> {
    let key = SigningKey::from_bytes(&[9; 32]);
    let package = sign_order(&order.to_string(), [7; 32], &key, bailiwick_client::now())?;
    let file = cluster.root().join("signed-order.json");
    std::fs::write(&file, serde_json::to_string(&package)?)?;

    let options = EnterOptions {
        file,
        jurisdictions,
        recipient: cluster.stage.layout.recipient_card(),
        attachments: Vec::new(),
        findings: None,
        found: Vec::new(),
        people: Vec::new(),
        cap: None,
        generation: None,
        subjects: Vec::new(),
        kinds: Vec::new(),
        accounts_as_written: false,
        again: false,
        from: None,
        to: None,
    };
    let intake = cluster.stage.caller(INTAKE).map_err(failed)?;
    enter(&intake, &options).await.map_err(failed)
}

/// Checks that an order is entered in the jurisdiction that has the records, and that a "no data"
/// answer points to it. Also checks that a request can be found by the order's reference, and that
/// a phone number without its plus sign is not taken for an account id.
async fn entered_where_the_records_are(cluster: &Running) -> anyhow::Result<()> {
    let at = inside(window(), 4);
    let record = ip("abroad", "DE", "192.0.2.9", 4713, &at);
    cluster.put(vec![record]).await?;

    let mut order = order();
    order["reference"] = json!("case 2026/0815");
    order["scope"]["subjects"] = json!(["abroad"]);
    enter_signed(cluster, &order, Vec::new()).await?;

    let anna = cluster.stage.cluster("anna").map_err(failed)?;
    let typed = "CASE 2026-0815".parse()?;

    // France leads the order, so it has a request without records too.
    let lead = find_request(&anna, &typed, Some(home()), None).await?;
    let found = find_request(&anna, &typed, Some("DE".parse()?), None).await?;
    ensure!(found.0.as_str() == "DE" && found.1 != lead.1, "{found:?}");

    let id = found.1.into();
    let same = find_request(&anna, &id, None, Some(home())).await?;
    ensure!(same == found, "{same:?}");

    let digits = found.1.to_string()[..8].parse()?;
    let same = find_request(&anna, &digits, None, None).await?;
    ensure!(same == found, "{same:?}");

    let body = json!({ "package": { "order": order.to_string() }, "recipient": "desk-1" });
    let (_, told) = client(cluster, BACKEND)?
        .json("POST", "/v1/requests/FR", &body)
        .await?;
    let places = &told["records"]["found"];
    ensure!(told["count"] == 0 && *places == json!(["DE"]), "{told}");

    order["scope"]["subjects"] = json!(["442079460223"]);
    let why = enter_signed(cluster, &order, vec![home()])
        .await
        .err()
        .context("a number is no account")?;
    ensure!(
        why.to_string().contains("looks like a phone number"),
        "{why}"
    );

    order["scope"]["subjects"] = json!(["203.0.113.60, Port 43210"]);
    let why = enter_signed(cluster, &order, vec![home()])
        .await
        .err()
        .context("an address is no account")?;
    ensure!(why.to_string().contains("an IP address"), "{why}");
    Ok(())
}

/// Checks that a gag applies even if the order matches no records. The approvers still read the
/// order, and the user cannot be notified before the gag ends.
async fn a_secret_without_records(cluster: &Running) -> anyhow::Result<()> {
    let until = bailiwick_client::now().plus(Duration::from_hours(24));
    let mut order = order();
    order["reference"] = json!("case 2026/0816");
    order["gag_until"] = json!(until.to_string());
    order["scope"]["subjects"] = json!(["nobody-here"]);
    enter_signed(cluster, &order, vec![home()]).await?;

    let reach = cluster.stage.cluster(INTAKE).map_err(failed)?;
    let typed = "case 2026/0816".parse()?;
    let (code, id) = find_request(&reach, &typed, Some(home()), None).await?;
    eventually("the review", PATIENCE, || async {
        let view = read_request(&reach, code, id).await?;
        Ok((view.state.as_str() == "in-review").then_some(()))
    })
    .await?;
    cluster
        .approve(id, &["anna", "ben", "dora", "emil"])
        .await?;
    eventually("a member to read the order", PATIENCE, || async {
        let view = read_request(&reach, code, id).await?;
        ensure!(view.state.as_str() == "no-data", "{}", view.state);
        Ok(view.case.and_then(|case| case.secret_until()))
    })
    .await?;

    let anna = cluster.stage.caller("anna").map_err(failed)?;
    let key = anna.profile.statement_key().map_err(failed)?;
    let early = Speaker::new(anna.cluster, anna.profile.name, key)
        .state(code, id, Stated::NoticeSettled)
        .await
        .err()
        .context("the person would hear of it")?;
    ensure!(early.to_string().contains("secret until"), "{early}");
    Ok(())
}

/// Checks that an order for two jurisdictions becomes a request in each, linked by the order's
/// digest.
async fn linked(cluster: &Running) -> anyhow::Result<()> {
    let custodies = ["FR".parse()?, "DE".parse()?];
    let order = order();
    enter_signed(cluster, &order, custodies.to_vec()).await?;

    let reach = cluster.stage.cluster(INTAKE).map_err(failed)?;
    let mut orders = Vec::new();
    for custody in custodies {
        let last = list_requests(&reach, custody, None, 100, false)
            .await?
            .requests
            .last()
            .context("a request")?
            .id;
        let view = read_request(&reach, custody, last).await?;
        ensure!(view.request.jurisdiction == custody);
        orders.push(view.case.context("an order behind it")?.ticket.order);
    }

    ensure!(orders[0] == orders[1], "one order: {orders:?}");

    // A reviewer has no pseudonym key, but can still see where else the order was entered.
    let anna = cluster.stage.cluster("anna").map_err(failed)?;
    let found = find_requests(&anna, custodies[1], Vec::new(), Some(orders[0])).await?;
    ensure!(found.requests.len() == 1, "{found:?}");

    let path = format!("/v1/requests/DE/{}", found.requests[0].id);
    let (_, shown) = client(cluster, BACKEND)?
        .json("GET", &path, &Value::Null)
        .await?;
    ensure!(shown["case"]["order"] == json!(orders[0]), "{shown}");
    entered_again(cluster, &order, orders[0]).await
}

/// Checks that entering the same order again, on the command line or through the desk, returns the
/// existing request. A second request is created only on explicit demand.
async fn entered_again(cluster: &Running, order: &Value, signed: Digest) -> anyhow::Result<()> {
    let anna = cluster.stage.cluster("anna").map_err(failed)?;
    let known = async || find_requests(&anna, home(), Vec::new(), Some(signed)).await;
    enter_signed(cluster, order, vec![home()]).await?;

    let first = known().await?.requests;
    ensure!(first.len() == 1, "the clerk made a second one: {first:?}");
    let package = std::fs::read_to_string(cluster.root().join("signed-order.json"))?;
    let package: Value = serde_json::from_str(&package)?;
    let mut body = json!({ "package": package, "recipient": "desk-1" });
    let mut team = client(cluster, BACKEND)?;
    let (status, same) = team.json("POST", "/v1/requests/FR", &body).await?;
    ensure!(
        status == 200 && same["id"] == json!(first[0].id) && same["entered_by"] == INTAKE,
        "{same}"
    );

    body["again"] = json!(true);
    let (_, second) = team.json("POST", "/v1/requests/FR", &body).await?;
    ensure!(
        second["id"] != same["id"] && second["entered_before"] == false,
        "{second}"
    );
    ensure!(known().await?.requests.len() == 2);
    Ok(())
}

/// Checks that invalid orders are refused with a specific field and code, and that only configured
/// callers are served.
async fn refusals(cluster: &Running) -> anyhow::Result<()> {
    let mut team = client(cluster, BACKEND)?;
    let check = async |team: &mut HttpsClient, order: &Value| {
        let body = json!({ "order": order.to_string() });
        team.json("POST", "/v1/orders/check", &body).await
    };
    let (status, good) = check(&mut team, &order()).await?;
    ensure!(status == 200 && good["subjects"] == 1, "{good}");
    ensure!(
        !good.to_string().contains("asked"),
        "a summary names nobody: {good}"
    );

    let mut broad = order();
    broad["scope"]["subjects"] = json!(["*"]);
    let (status, refused) = check(&mut team, &broad).await?;
    let overbroad = ("order.scope.subjects".to_owned(), "overbroad".to_owned());
    ensure!(
        status == 422 && error_of(&refused) == overbroad,
        "{refused}"
    );

    let (status, refused) = client(cluster, INTAKE)?
        .json("GET", "/v1/policies", &Value::Null)
        .await?;
    ensure!(
        status == 403 && error_of(&refused).1 == "not_a_caller",
        "{refused}"
    );

    // A recipient may only ask about unread mail.
    let (status, refused) = client(cluster, "desk-1")?
        .json("GET", "/v1/policies", &Value::Null)
        .await?;
    ensure!(status == 403, "{refused}");

    let (status, refused) = client(cluster, "auditor-1")?
        .json("GET", "/v1/policies", &Value::Null)
        .await?;
    let role = ("certificate".to_owned(), "role".to_owned());
    ensure!(status == 403 && error_of(&refused) == role, "{refused}");
    Ok(())
}

/// Fuzzes both APIs. Every response must match the OpenAPI document, and none may have a 5xx
/// status.
async fn fuzz(cluster: &Running, id: RequestId) -> anyhow::Result<()> {
    let calls = std::env::var("BAILIWICK_FUZZ")
        .ok()
        .and_then(|number| number.parse().ok())
        .unwrap_or(CALLS);
    let decision = signed(cluster, "fay", id).await?;
    let known = BTreeMap::from([
        ("request", vec![json!(id)]),
        ("jurisdiction", vec![json!("FR"), json!("DE")]),
        ("order", vec![json!(order().to_string())]),
        ("recipient", vec![json!("desk-1")]),
        ("subjects", vec![json!(["asked"])]),
        ("signed", vec![decision["signed"].clone()]),
        ("after", vec![json!("1800000000000000-FR-1"), json!(id)]),
        // Use a state that the request does not have, because otherwise the call would wait for a
        // change.
        ("unless", vec![json!("refused")]),
        ("limit", vec![json!(1), json!(1000)]),
        (
            "phone",
            vec![json!({"number": "+33612345678", "confirmed_at": inside(window(), 1)})],
        ),
    ]);

    let edge = cluster.stage.layout.ports().edge();
    let of_edge = HttpsClient::new(edge, cluster.tls(BACKEND)?, ExpectedPeer::edge());

    // The desk's replies may have no field that the document lacks.
    let mut closed = bailiwick_desk::openapi();
    let schemas = closed["components"]["schemas"].as_object_mut();
    for schema in schemas.context("schemas")?.values_mut() {
        schema["additionalProperties"] = false.into();
    }

    for (service, document, mut client) in [
        ("desk", closed, client(cluster, BACKEND)?),
        ("edge", bailiwick_edge::openapi(), of_edge),
    ] {
        let mut fuzzer = Fuzzer::new(document, SEED, known.clone());
        let seen = fuzzer
            .run(&mut client, calls)
            .await
            .with_context(|| format!("{service}, seed {SEED}"))?;
        let done = seen.get(&200).copied().unwrap_or_default();
        let refused: usize = seen.range(400..500).map(|(_, count)| count).sum();
        ensure!(done > 0 && refused > 0, "{service}: {seen:?}");
    }

    Ok(())
}

/// Checks that the desk routes exactly the paths and methods of its OpenAPI document.
async fn routed(cluster: &Running) -> anyhow::Result<()> {
    let mut team = client(cluster, BACKEND)?;
    let document = bailiwick_desk::openapi();
    for (path, methods) in document["paths"].as_object().context("paths")? {
        let target = path
            .replace("{jurisdiction}", "FR")
            .replace("{request}", &"0a".repeat(32))
            .replace("{hold}", &"0a".repeat(32))
            .replace("{change}", &"0a".repeat(32));
        for method in ["get", "post", "put", "delete"] {
            let (status, body) = team.send(&method.to_uppercase(), &target, b"").await?;
            let body: Value = serde_json::from_str(&body).with_context(|| body.clone())?;
            let (field, _) = error_of(&body);
            ensure!(field != "path", "{path} is not routed");
            let listed = !methods[method].is_null();
            ensure!(listed == (status != 405), "{method} {path}: {status}");
        }
    }

    let (status, _) = team.send("GET", "/v1/nothing", b"").await?;
    ensure!(status == 404);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_response_team_works_with_the_desk() -> anyhow::Result<()> {
    let cluster = cluster(binary(), &[]).await?;
    let at = inside(window(), 3);
    cluster
        .put(vec![ip("asked", "FR", "192.0.2.7", 4711, &at)])
        .await?;

    let id = cluster.request("asked", "desk-1").await?.id;

    // The subject then moves. New records belong to Germany, and appear in no French request.
    cluster
        .put(vec![ip("asked", "DE", "192.0.2.8", 4712, &at)])
        .await?;

    let desk = start_desk(&cluster, binary()).await?;
    decisions(&cluster, id).await?;
    refusals(&cluster).await?;
    entered(&cluster).await?;
    people_are_kept_apart(&cluster).await?;
    linked(&cluster).await?;
    entered_where_the_records_are(&cluster).await?;
    a_secret_without_records(&cluster).await?;
    plans::a_period_is_halved(&cluster).await?;

    let _desk = plans::an_entry_survives_a_kill(&cluster, desk).await?;
    routed(&cluster).await?;
    let open = cluster.request("asked", "desk-2").await?.id;
    fuzz(&cluster, open).await?;

    // Read the queue of all jurisdictions, as `review queue` does. Use a new request, because the
    // fuzzer may have withdrawn the last one.
    let reach = cluster.stage.cluster("anna").map_err(failed)?;
    let waiting = cluster.request("asked", "desk-3").await?.id;
    let ask = QueueAsk {
        limit: 1000,
        ..QueueAsk::default()
    };
    let queue = review_queue(&reach, &ask).await?;
    ensure!(queue.missing.is_empty(), "{:?}", queue.missing);
    ensure!(
        queue.entries.iter().any(|entry| entry.id == waiting),
        "{queue:?}"
    );
    long_queue(&cluster).await?;
    long_to_do_list(&cluster).await
}

/// Checks that the desk knows the next step of more orders than the vaults select for it at once.
/// Germany's policy demands a signature, so these orders need a clerk. Those of [`long_queue`] need
/// only reviewers, and stay off the list.
async fn long_to_do_list(cluster: &Running) -> anyhow::Result<()> {
    let references: Vec<String> = (0..=OPEN).map(|at| format!("unsigned-{at:03}")).collect();
    let enter = async |references: &[String]| {
        let mut team = client(cluster, BACKEND)?;
        let mut order = order();
        for reference in references {
            order["reference"] = json!(reference);
            let body = json!({ "package": { "order": order.to_string() }, "recipient": "desk-1" });
            let (status, entered) = team.json("POST", "/v1/requests/DE", &body).await?;
            ensure!(status == 200, "{status}: {entered}");
        }
        anyhow::Ok(())
    };
    futures::future::try_join_all(references.chunks(OPEN / 8).map(enter)).await?;

    let (_, list) = client(cluster, BACKEND)?
        .json("GET", "/v1/todo", &Value::Null)
        .await?;
    let cases = list["cases"].as_array().context("a list")?;
    let duties: BTreeMap<&str, &Value> = cases
        .iter()
        .filter_map(|case| Some((case["reference"].as_str()?, &case["tasks"][0]["duty"])))
        .collect();

    ensure!(list["more"] == false, "the list is cut");
    ensure!(!duties.contains_key("queue-0"), "{duties:?}");
    for reference in &references {
        let duty = duties.get(reference.as_str());
        ensure!(
            duty == Some(&&json!("signature")),
            "{reference}: {duties:?}"
        );
    }
    Ok(())
}

/// Measures how long a page of the queue takes with many open requests, from both the cluster and
/// the desk.
#[allow(clippy::print_stdout, reason = "a measurement is to be seen")]
async fn long_queue(cluster: &Running) -> anyhow::Result<()> {
    let (many, within) = match std::env::var("BAILIWICK_QUEUE") {
        Ok(number) => (number.parse()?, QUEUE_WITHIN),
        Err(_) => (OPEN, QUEUE_WITHIN * 10),
    };
    open_requests(cluster, many).await?;

    let reach = cluster.stage.cluster("anna").map_err(failed)?;
    let ask = QueueAsk {
        jurisdictions: vec![home()],
        limit: 100,
        ..QueueAsk::default()
    };

    let mut team = client(cluster, BACKEND)?;
    let mut took = [Vec::new(), Vec::new()];
    for _ in 0..QUEUE_SAMPLES {
        let begun = Instant::now();
        let queue = review_queue(&reach, &ask).await?;
        took[0].push(begun.elapsed());
        ensure!(queue.open as usize >= many && queue.entries.len() == 100);

        let begun = Instant::now();
        let (status, page) = team
            .json("GET", "/v1/queue?limit=100", &Value::Null)
            .await?;
        took[1].push(begun.elapsed());
        ensure!(status == 200 && page["requests"].as_array().map(Vec::len) == Some(100));
    }

    for (whom, mut took) in ["the cluster", "the desk"].into_iter().zip(took) {
        took.sort();
        let median = took[QUEUE_SAMPLES / 2];
        let last = took[QUEUE_SAMPLES - 1];
        println!("{many} open requests, a page of 100 from {whom}: at most {last:?}");
        crate::benchmark::report("the median", median, within)?;
    }

    Ok(())
}

/// Every call that the pages on the HTTP APIs mention exists, and their JSON examples are valid
/// records. `bailiwick openapi` lists the remaining calls.
#[test]
fn api_page_mentions_only_existing_calls_and_fields() -> anyhow::Result<()> {
    let pages = [
        "reference/edge-api",
        "backends/connect",
        "backends/log-shippers",
        "backends/import",
        "reference/desk-api",
        "reference/http-errors",
    ];
    let page: String = pages
        .iter()
        .map(|name| page(&format!("docs/{name}.md")))
        .collect::<anyhow::Result<_>>()?;

    let documents = [bailiwick_edge::openapi(), bailiwick_desk::openapi()];
    let calls: Vec<(&str, &str)> = page
        .split('`')
        .filter_map(|code| code.split_once(' '))
        .filter(|(_, path)| path.starts_with("/v1/"))
        .collect();
    ensure!(!calls.is_empty(), "no call is found");

    for (method, path) in calls {
        let name = method.to_lowercase();
        let is_it = |document: &Value| !document["paths"][path][name.as_str()].is_null();
        ensure!(
            documents.iter().any(is_it),
            "the manual mentions {method} {path}, which does not exist"
        );
    }

    let (_, examples) = page.split_once("```json\n").context("examples")?;
    let (examples, _) = examples.split_once("\n```").context("their end")?;
    for example in examples.lines() {
        serde_json::from_str::<RecordInput>(example).with_context(|| example.to_owned())?;
    }

    Ok(())
}

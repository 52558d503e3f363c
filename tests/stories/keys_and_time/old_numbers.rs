//! Tests old phone numbers in a jurisdiction with several partitions. A search finds a number after
//! five years and a growth, and lasting keys are destroyed only when no partition needs them.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_casework::entry::sign_order;
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::certificates::{LiveCertificate, read_certificates};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{BACKEND, EDGE, INTAKE, OPERATOR, RECIPIENT};
use bailiwick_devcluster::people::officer;
use bailiwick_devcluster::policies::DRILLED as CODE;
use bailiwick_envelope::layout::Layout;
use bailiwick_storage::RecordStore;
use bailiwick_tests::clocks::Clocks;
use bailiwick_tests::http::get;
use bailiwick_tests::pages::page;
use bailiwick_tests::scrape::Scrape;
use bailiwick_tests::{Size, cluster_with_partitions_in, eventually, failed, phone};
use bailiwick_threshold::pseudonym;
use bailiwick_types::store::{ReadStore, Table};
use serde_json::{Value, json};

use super::five_years::{FIVE_YEARS, restart_after, rotate};
use super::holds::{approve, begin};
use super::many_sessions::{AT_ONCE, HEADERS, Stored, deal};
use super::{A_DAY, ENDS, Story, text};

const NUMBER: &str = "+4915120000001";
/// The addresses that the account uses before and after the growth.
const ADDRESSES: [&str; 2] = ["192.0.2.7", "192.0.2.8"];
/// The default number of further sessions to search, which fill more than a page of evidence.
/// `BAILIWICK_SESSIONS` overrides it.
const SESSIONS: usize = 300;
/// The first number for those sessions, which no real session of the story reaches.
const FIRST: u32 = 1_000_000;
/// The kinds of the tables that have a row for each session, and for each session with tokens.
const SESSION_ROWS: u16 = 20;
const TOKEN_SESSIONS: u16 = 58;

/// Stores the number for an account whose addresses go to the layout's last partition, and returns
/// the account.
async fn store_number(story: &Story, layout: Layout) -> anyhow::Result<String> {
    let profile = story.cluster.stage.profile(INTAKE).map_err(failed)?;
    let key = pseudonym_key(&profile, CODE.parse()?).map_err(failed)?;
    let account = (0..)
        .map(|number| format!("account-{number}"))
        .find(|account| {
            layout.of_subject(&pseudonym(&key, account)).last() == Some(layout.count() - 1)
        })
        .context("an account")?;
    let record = phone(&account, CODE, NUMBER, &story.ago(5));
    // A further partition gets the first key certificate a moment after the home group.
    eventually("the number", ENDS, || async {
        story.cluster.put(vec![record.clone()]).await.map(Some)
    })
    .await?;
    Ok(account)
}

/// Adds sessions to a store, with the rows of the only session that has a search token.
fn copy_session(records: &RecordStore, sessions: &[Stored]) -> anyhow::Result<()> {
    let view = records.read();
    let listed = view
        .tables()?
        .into_iter()
        .find(|table| table.kind == TOKEN_SESSIONS)
        .context("a period with tokens")?;
    let table = |kind| Table { kind, ..listed };

    let (key, tokens) = view
        .scan_prefix(listed, &[], 1)?
        .pop()
        .context("a session with tokens")?;
    let (prefix, original) = key.split_at(key.len() - 4);
    let row = view
        .get(table(SESSION_ROWS), original)?
        .context("its row")?;

    drop(view);
    for (part, begin) in sessions.chunks(AT_ONCE).zip((FIRST..).step_by(AT_ONCE)) {
        records.write_durably(|rows| {
            for ((sid, header), number) in part.iter().zip(begin..) {
                let number = number.to_be_bytes();
                rows.put(table(HEADERS), &number, header)?;

                // A session's row begins with its id.
                rows.put(
                    table(SESSION_ROWS),
                    &number,
                    &[&sid.0[..], &row[32..]].concat(),
                )?;
                rows.put(listed, &[prefix, &number[..]].concat(), &tokens)?;
            }

            Ok(())
        })?;
    }

    Ok(())
}

/// Writes lasting sessions directly to the vaults' disks, because an edge opens only one an hour.
async fn add_sessions(story: &mut Story, count: usize) -> anyhow::Result<()> {
    let stage = &story.cluster.stage;
    let trust = stage
        .profile(INTAKE)
        .map_err(failed)?
        .trust_file()
        .map_err(failed)?;

    let cluster = stage.cluster(INTAKE).map_err(failed)?;
    let now = story.clocks.now();
    let certificate = read_certificates(&cluster, &trust, CODE.parse()?, now)
        .await?
        .into_iter()
        .find(|certificate| certificate.body().is_lasting())
        .context("a lasting certificate")?;
    let live = LiveCertificate {
        certificate,
        period: 0,
    };
    let sessions = deal(
        &live,
        &read_signing_key(&stage.layout.key(EDGE))?,
        now,
        count,
    )?;
    story
        .change_stores(CODE, None, |records| copy_session(records, &sessions))
        .await
}

fn run(story: &Story, who: &str, line: &str) -> anyhow::Result<Value> {
    story.done(who, &line.split(' ').collect::<Vec<_>>())
}

/// Runs a command line until it succeeds, because the cluster needs a moment after a jump of the
/// clocks.
async fn repeat(story: &Story, who: &str, line: &str) -> anyhow::Result<Value> {
    eventually(line, ENDS, || async { run(story, who, line).map(Some) }).await
}

async fn store_address(story: &Story, account: &str, address: &str) -> anyhow::Result<()> {
    let at = story.ago(1);
    let id = format!("{:08x}-0000-4000-8000-000000000000", rand::random::<u32>());
    let put = format!(
        "record put --account {account} --residence {CODE} --address {address} --port 4001 --at {at} --id {id}"
    );
    repeat(story, BACKEND, &put).await.map(drop)
}

/// Runs a command that enters a request, and has both committees approve that. Returns the
/// request's id.
async fn enter_and_approve(story: &Story, line: &str) -> anyhow::Result<String> {
    let request = text(&repeat(story, INTAKE, line).await?, "request")?;
    eventually("the review", ENDS, || async {
        let shown = story.done(
            INTAKE,
            &["request", "show", &request, "--jurisdiction", CODE],
        )?;
        ensure!(shown["state"] == "in-review", "{shown}");
        Ok(Some(()))
    })
    .await?;
    approve(story, request.parse()?)?;
    Ok(request)
}

/// Answers a court's order about the user of this number or address. Returns the account and the
/// value of each disclosed record of the last 55 minutes.
async fn answer(story: &Story, target: &str) -> anyhow::Result<Vec<[String; 2]>> {
    let now = story.clocks.now();
    let mut order: Value = serde_json::from_str(&page("config/order.json")?)?;
    order["reference"] = json!(format!("2031/{}", target.len()));
    order["issued_at"] = json!(story.ago(1));
    order["valid_from"] = order["issued_at"].clone();
    order["valid_until"] = json!(now.plus(A_DAY * 20).to_string());
    order["scope"] = json!({
        "subjects": [target], "kinds": ["phone", "ip"], "purpose": "identify",
        "from": story.ago(55), "to": story.ago(0),
    });

    let layout = &story.cluster.stage.layout;
    let key = read_signing_key(&layout.key(officer(&text(&order, "authority")?).as_str()))?;
    let package = sign_order(&order.to_string(), rand::random(), &key, now)?;
    let folder = tempfile::tempdir()?;
    let files = folder.path().display();
    std::fs::write(format!("{files}/order"), serde_json::to_string(&package)?)?;
    std::fs::write(format!("{files}/findings"), page("config/findings.json")?)?;

    let card = layout.recipient_card();
    let options = format!(
        "--jurisdiction {CODE} --recipient {} --findings {files}/findings",
        card.display()
    );

    let search = format!("request search --order {files}/order {options}");
    let search = enter_and_approve(story, &search).await?;
    let find = format!(
        "disclose search {search} --jurisdiction {CODE} --out {files}/found --wait-seconds 600"
    );
    let found = run(story, RECIPIENT, &find)?;
    ensure!(!found.to_string().contains("searched"), "{found}");

    let enter = format!("order enter {files}/order --found {files}/found {options}");
    let request = enter_and_approve(story, &enter).await?;
    let open = format!("disclose open {request} --jurisdiction {CODE} --package {files}/answer");
    run(story, RECIPIENT, &open)?;

    let opened = std::fs::read_to_string(format!("{files}/answer/records.json"))?;
    let opened: Vec<Value> = serde_json::from_str(&opened)?;
    let mut records = Vec::new();
    for record in &opened {
        records.push([text(record, "account")?, text(record, "value")?]);
    }

    records.sort();
    Ok(records)
}

/// Returns an approver's processor time in seconds, and its memory in MB.
async fn usage(story: &Story) -> anyhow::Result<(f64, f64)> {
    let (_, metrics) = get(story.cluster.health_port("workflow-1")?, "/metrics").await?;
    let scrape = Scrape::parse(&metrics)?;
    let value = |name| scrape.value(name, &[]).context("a metric of the process");
    Ok((
        value("process_cpu_seconds_total")?,
        value("process_resident_memory_bytes")? / 1e6,
    ))
}

#[tokio::test(flavor = "multi_thread")]
#[allow(clippy::print_stdout, reason = "a measurement is to be seen")]
async fn a_search_finds_a_number_after_five_years_and_a_growth() -> anyhow::Result<()> {
    let sessions =
        std::env::var("BAILIWICK_SESSIONS").map_or(Ok(SESSIONS), |count| count.parse())?;
    let mut story = begin(|_| Ok(())).await?;
    let account = store_number(&story, Layout::new(1).grown_to(4).context("a growth")?).await?;
    add_sessions(&mut story, sessions).await?;

    restart_after(&mut story, FIVE_YEARS).await?;
    rotate(&story).await?;
    story.cluster.stage.start_one(EDGE).map_err(failed)?;
    store_address(&story, &account, ADDRESSES[0]).await?;

    let grow = format!("operator jurisdiction change {CODE} --partitions 4 --yes");
    repeat(&story, OPERATOR, &grow).await?;
    story
        .clocks
        .set(story.clocks.now().plus(Duration::from_mins(33)))?;

    // The edge has had no real time in which to hear of the growth.
    story.cluster.stage.stop(EDGE).map_err(failed)?;
    story.cluster.stage.start_one(EDGE).map_err(failed)?;
    store_address(&story, &account, ADDRESSES[1]).await?;

    let expected =
        [NUMBER, ADDRESSES[0], ADDRESSES[1]].map(|value| [account.clone(), value.to_owned()]);
    let begun = Instant::now();
    let (before, _) = usage(&story).await?;
    assert_eq!(answer(&story, NUMBER).await?, expected);

    let (after, memory) = usage(&story).await?;
    println!(
        "{sessions} sessions searched in {:.0?}: an approver took {:.1} s of processor time, and has {memory:.0} MB",
        begun.elapsed(),
        after - before
    );

    // Only the last of the new partitions has this address.
    assert_eq!(answer(&story, ADDRESSES[1]).await?, expected);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn lasting_keys_end_only_when_every_partition_is_empty() -> anyhow::Result<()> {
    super::turn().await;
    let (clocks, program) = Clocks::around(env!("CARGO_BIN_EXE_bailiwick-process"))?;
    let mut story = Story {
        cluster: cluster_with_partitions_in(Size::Europe, &program, 1, 2, |_| Ok(())).await?,
        clocks,
        program,
    };

    // The first lasting period has a number in the second partition only, and the next has none.
    let account = store_number(&story, Layout::new(2)).await?;
    restart_after(&mut story, 100).await?;
    rotate(&story).await?;
    restart_after(&mut story, 200).await?;
    rotate(&story).await?;

    // Nothing is destroyed for a day after the clocks have jumped.
    story.clocks.forward(24 * 200 + 25)?;
    eventually("the end of the empty period", ENDS * 2, || async {
        let ends = story.done(
            OPERATOR,
            &["erase", "status", "--jurisdiction", CODE, "--all"],
        )?;
        let lasting: Vec<bool> = ends
            .as_array()
            .context("a list")?
            .iter()
            .filter(|end| text(end, "erase_by").is_ok_and(|at| at.starts_with("9999")))
            .map(|end| text(end, "state").is_ok_and(|state| state.starts_with("shredded")))
            .collect();
        ensure!(lasting == [false, true, false], "{ends}");
        Ok(Some(()))
    })
    .await?;
    assert_eq!(
        answer(&story, NUMBER).await?,
        [[account, NUMBER.to_owned()]]
    );
    Ok(())
}

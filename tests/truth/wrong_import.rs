//! Imports files that give users the numbers and logins of others, and then retracts them. The
//! world knows nothing of these files, so any trace of them in an answer is a false statement.

use std::fs;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::cluster::Cluster;
use crate::generator::Story;
use crate::random::Random;
use crate::time::{DAY, MINUTE, Time, iso};
use crate::world::{Account, Place};

/// The sentences with which an answer says that it leaves out retracted records.
pub(crate) const NOTE: &str = "We have retracted some stored records of the requested kinds, because we \
    found them to be wrong. This answer leaves such records out. That does not mean that any of them \
    concerned your order. ";

/// The jurisdictions that get wrong records.
pub(crate) const PLACES: [Place; 2] = ["DE", "FR"];

const RECORDS_HEADING: &str = "account,residence,phone,confirmed_at,address,port,seen_at\n";
const ROWS_HEADING: &str = "account,residence,number,since,former_custody\n";

pub(crate) fn import_and_retract(cluster: &Cluster, story: &Story) -> Result<()> {
    let mut random = Random::new(story.seed.rotate_left(16));
    let numbers = wrong_numbers(story, &mut random);
    let logins = wrong_logins(story, &mut random);
    let records = [RECORDS_HEADING, &numbers, &logins].concat();
    fs::write(cluster.path("wrong.csv"), records)?;

    let imported = import(cluster, "wrong.csv")?;
    let retracted = retract_import(cluster, &imported)?;
    let stored = imported["stored"].as_u64().context("no count")?;
    ensure!(
        (1..=retracted).contains(&stored),
        "the reviewers saw only {retracted} records of {imported}"
    );

    let rows = [ROWS_HEADING, &wrong_changes(story, &mut random)].concat();
    fs::write(cluster.path("wrong-rows.csv"), rows)?;
    let imported = import(cluster, "wrong-rows.csv --numbers")?;
    retract_import(cluster, &imported).map(drop)
}

/// Returns the summary of an import. The edge refuses some rows as erased or too old, so the
/// command fails. A hold may keep those all the same.
fn import(cluster: &Cluster, arguments: &str) -> Result<Value> {
    let output = cluster.run("backend-1", &format!("record import {arguments}"))?;
    output.documents().pop().context(output.stderr)
}

/// Enters the options that an import has printed, in the jurisdictions that it has named. Returns
/// the number of records that the reviewers were shown.
fn retract_import(cluster: &Cluster, imported: &Value) -> Result<u64> {
    let selection = imported["selection"].as_str().context("no selection")?;
    let places: Vec<String> = serde_json::from_value(imported["selection_in"].clone())?;
    places
        .iter()
        .map(|place| retract(cluster, selection, place))
        .sum()
}

/// Has both committees retract a selection. Returns the number of records that they were shown.
fn retract(cluster: &Cluster, selection: &str, place: &str) -> Result<u64> {
    let run = |person, command: &str| -> Result<Value> {
        let command = format!("retraction {command} --jurisdiction {place}");
        let mut documents = cluster.run(person, &command)?.checked()?.documents();
        documents
            .pop()
            .with_context(|| format!("`{command}` printed nothing"))
    };

    let entered = run(
        "intake-1",
        &format!("enter {selection} --reason shifted-rows"),
    )?;
    let id = entered["retraction"].as_str().context("no id")?;
    for (reviewer, state) in [("anna", "waiting"), ("dora", "in-effect")] {
        let decided = run(reviewer, &format!("agree {id} --yes"))?;
        ensure!(decided["state"] == state, "after {reviewer}: {decided}");
    }

    let shown = entered["records"].as_str().unwrap_or_default();
    let count = shown.split(' ').find_map(|word| word.parse().ok());
    count.with_context(|| format!("no number of records in {entered}"))
}

/// Gives every user the numbers of two others, at times before, between and after the true ones.
fn wrong_numbers(story: &Story, random: &mut Random) -> String {
    let accounts = &story.world.accounts;
    let mut rows = String::new();
    for user in accounts {
        for _ in 0..2 {
            let other = random.pick(accounts);
            let number = &random.pick(&other.holdings).number;
            let at = wrong_time(story, user, random);
            let place = wrong_place(user, random);

            let is_true = user
                .holdings
                .iter()
                .any(|own| own.number == *number && own.confirmations.contains(&at));
            if !is_true {
                rows += &format!("{},{place},{number},{},,,\n", user.name, iso(at));
            }
        }
    }
    rows
}

/// States that every second user has moved abroad with a stranger's number, or has none any more.
fn wrong_changes(story: &Story, random: &mut Random) -> String {
    let accounts = &story.world.accounts;
    let mut rows = String::new();
    for user in accounts.iter().step_by(2) {
        let name = &user.name;
        let since = iso(wrong_time(story, user, random));
        let place = wrong_place(user, random);

        if random.percent(50) {
            let abroad = if place == "DE" { "FR" } else { "DE" };
            let stranger = random.pick(accounts);
            let number = &random.pick(&stranger.holdings).number;
            rows += &format!("{name},{abroad},{number},{since},{place}\n");
        } else {
            rows += &format!("{name},{place},,{since},\n");
        }
    }
    rows
}

fn wrong_time(story: &Story, user: &Account, random: &mut Random) -> Time {
    let now = story.world.now;
    let holding = random.pick(&user.holdings);
    let confirmed = *random.pick(&holding.confirmations);

    let at = match random.index(6) {
        0 => confirmed,
        1 => confirmed - random.between(1, 2 * MINUTE),
        2 => confirmed - random.between(1, 30 * DAY),
        3 => confirmed + random.between(1, 2 * MINUTE),
        4 => random.between(confirmed.min(now), now),
        _ => *random.pick(&story.moments),
    };
    at.min(now)
}

/// Returns the jurisdiction of the user's last number, and sometimes any.
fn wrong_place(user: &Account, random: &mut Random) -> Place {
    match user.holdings.last() {
        Some(last) if PLACES.contains(&last.place) && random.percent(80) => last.place,
        _ => PLACES[random.index(PLACES.len())],
    }
}

/// Gives the logins of each rush to other users.
fn wrong_logins(story: &Story, random: &mut Random) -> String {
    let world = &story.world;
    let mut rows = String::new();
    for login in story.rushes.iter().flat_map(|rush| rush.logins(world)) {
        // The held accounts are few, and the hardest.
        let user = if random.percent(20) {
            &world.accounts[*random.pick(&story.preserved)]
        } else {
            random.pick(&world.accounts)
        };
        let place = wrong_place(user, random);

        let is_true = user
            .logins
            .iter()
            .any(|own| (own.at, own.address) == (login.at, login.address));
        if !is_true {
            let name = user.spelling(true);
            let port = login.port.map(|port| port.to_string()).unwrap_or_default();
            let address = login.address;
            rows += &format!("{name},{place},,,{address},{port},{}\n", iso(login.at));
        }
    }
    rows
}

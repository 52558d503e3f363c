//! Imports a file that gives users the numbers and logins of others, and then retracts it. The
//! world knows nothing of this file, so any trace of it in an answer is a false statement.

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

const FILE: &str = "wrong.csv";
const HEADING: &str = "account,residence,phone,confirmed_at,address,port,seen_at\n";

pub(crate) fn import_and_retract(cluster: &Cluster, story: &Story) -> Result<()> {
    let mut random = Random::new(story.seed.rotate_left(16));
    let numbers = wrong_numbers(story, &mut random);
    let logins = wrong_logins(story, &mut random);
    fs::write(cluster.path(FILE), [HEADING, &numbers, &logins].concat())?;

    // The edge refuses some rows as erased or too old, so the import fails. A hold may keep those
    // all the same.
    let output = cluster.run("backend-1", &format!("record import {FILE}"))?;
    let imported = output.documents().pop().context(output.stderr)?;
    let selection = imported["selection"].as_str().context("no selection")?;
    let accepted = imported["accepted"].as_u64().context("no count")?;
    ensure!(accepted > 0, "no wrong row was stored: {imported}");

    let mut retracted = 0;
    for place in PLACES {
        retracted += retract(cluster, selection, place)?;
    }
    ensure!(
        retracted >= accepted,
        "the reviewers saw only {retracted} records of {imported}"
    );

    Ok(())
}

/// Has both committees retract a selection. Returns the number of records that they were shown.
fn retract(cluster: &Cluster, selection: &str, place: Place) -> Result<u64> {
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

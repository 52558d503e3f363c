//! Imports files that give users the numbers and logins of others, and then retracts them. The
//! world knows nothing of these files, so any trace of them in a later answer is a false statement.

use std::fs;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::cluster::Cluster;
use crate::generator::Story;
use crate::operator::JURISDICTIONS;
use crate::random::Random;
use crate::retraction::Retraction;
use crate::time::{DAY, MINUTE, Time, iso};
use crate::world::{Account, Place};

/// The jurisdictions that get wrong records.
const PLACES: [Place; 2] = ["DE", "FR"];
/// The number that one user gets for the very instant of their true one.
const SECOND_NUMBER: &str = "+491717000000";

const RECORDS_HEADING: &str = "account,residence,phone,confirmed_at,address,port,seen_at\n";
const ROWS_HEADING: &str = "account,residence,number,since,former_custody\n";

/// The summaries that the two imports have printed.
pub(crate) struct WrongImport {
    records: Value,
    rows: Value,
}

impl WrongImport {
    /// Imports both files. The account `doubled` then has two present numbers.
    pub(crate) fn run(cluster: &Cluster, story: &Story, doubled: usize) -> Result<Self> {
        let mut random = Random::new(story.seed.rotate_left(16));
        let numbers = wrong_numbers(story, &mut random);
        let second = second_number(&story.world.accounts[doubled])?;
        let logins = wrong_logins(story, &mut random);
        let records = [RECORDS_HEADING, &numbers, &second, &logins].concat();
        fs::write(cluster.path("wrong.csv"), records)?;

        let rows = [ROWS_HEADING, &wrong_changes(story, &mut random)].concat();
        fs::write(cluster.path("wrong-rows.csv"), rows)?;
        Ok(Self {
            records: import(cluster, "wrong.csv")?,
            rows: import(cluster, "wrong-rows.csv --numbers")?,
        })
    }

    pub(crate) fn retract(self, cluster: &Cluster) -> Result<Vec<Retraction>> {
        let mut retractions = retract_import(cluster, &self.records)?;
        let shown: u64 = retractions.iter().map(|made| made.records).sum();
        let stored = self.records["stored"].as_u64().context("no count")?;
        ensure!(
            (1..=shown).contains(&stored),
            "the reviewers saw only {shown} records of {}",
            self.records
        );

        retractions.extend(retract_import(cluster, &self.rows)?);
        Ok(retractions)
    }
}

/// Returns the summary of an import. The edge refuses some rows as erased or too old, so the
/// command fails. A hold may keep those all the same.
fn import(cluster: &Cluster, arguments: &str) -> Result<Value> {
    let output = cluster.run("backend-1", &format!("record import {arguments}"))?;
    output.documents().pop().context(output.stderr)
}

/// Enters the options that an import has printed, in the jurisdictions that it has named.
fn retract_import(cluster: &Cluster, imported: &Value) -> Result<Vec<Retraction>> {
    let selection = imported["selection"].as_str().context("no selection")?;
    let named: Vec<String> = serde_json::from_value(imported["selection_in"].clone())?;
    JURISDICTIONS
        .into_iter()
        .filter(|place| named.iter().any(|code| code == place))
        .map(|place| Retraction::make(cluster, place, selection))
        .collect()
}

fn second_number(user: &Account) -> Result<String> {
    let holding = user.current().context("the user has no number")?;
    let at = iso(holding.last_confirmation());
    Ok(format!(
        "{},{},{SECOND_NUMBER},{at},,,\n",
        user.name, holding.place
    ))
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

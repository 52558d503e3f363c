//! Imports a file that gives German users the numbers and logins of others, and then retracts it.
//! The world knows nothing of this file, so any trace of it in an answer is a false statement.

use std::fs;

use anyhow::{Context, Result, ensure};

use crate::cluster::Cluster;
use crate::generator::Story;
use crate::random::Random;
use crate::time::{DAY, MINUTE, iso};
use crate::world::Account;

/// The sentences with which an answer says that it leaves out retracted records.
pub(crate) const NOTE: &str = "We have retracted some stored records of the requested kinds, because we \
    found them to be wrong. This answer leaves such records out. That does not mean that any of them \
    concerned your order. ";

pub(crate) fn import_and_retract(cluster: &Cluster, story: &Story) -> Result<()> {
    let rows = wrong_rows(story);
    let heading = "account,residence,phone,confirmed_at,address,port,seen_at\n";
    fs::write(
        cluster.path("wrong.csv"),
        [heading, &rows.concat()].concat(),
    )?;

    let run = |person, command: &str| {
        let mut documents = cluster.run(person, command)?.checked()?.documents();
        documents
            .pop()
            .with_context(|| format!("`{command}` printed nothing"))
    };
    let imported = run("backend-1", "record import wrong.csv")?;
    let selection = imported["selection"].as_str().context("no selection")?;
    let command = format!("retraction enter {selection} --reason shifted-rows --jurisdiction DE");
    let entered = run("intake-1", &command)?;
    ensure!(
        entered["records"].as_str() == Some(&rows.len().to_string()),
        "{} rows were imported as {imported}, and retracted as {entered}",
        rows.len()
    );

    let id = entered["retraction"].as_str().context("no id")?;
    let command = format!("retraction agree {id} --jurisdiction DE --yes");
    for (reviewer, state) in [("anna", "waiting"), ("dora", "in-effect")] {
        let decided = run(reviewer, &command)?;
        ensure!(decided["state"] == state, "after {reviewer}: {decided}");
    }

    Ok(())
}

/// Gives each user in DE a neighbour's number, and some of them a stranger's logins.
fn wrong_rows(story: &Story) -> Vec<String> {
    let world = &story.world;
    let mut random = Random::new(story.seed.rotate_left(16));
    let is_at_home = |account: &&Account| {
        account.deletions.is_empty()
            && account.erased_until.max(account.erased_today) <= 0
            && account.holdings.iter().all(|holding| holding.place == "DE")
    };
    let users: Vec<_> = world
        .accounts
        .iter()
        .filter(is_at_home)
        .filter_map(|user| Some((user, user.current()?)))
        .collect();

    let mut rows = Vec::new();
    let neighbours = users.iter().cycle().skip(1);
    for ((user, own), (_, other)) in users.iter().zip(neighbours) {
        // An earlier date could make the true number old enough to be deleted at once.
        let at = (*random.pick(&story.moments))
            .max(world.now - 150 * DAY)
            .max(own.last_confirmation() + 2 * MINUTE);
        if at < world.now {
            rows.push(format!(
                "{},DE,{},{},,,\n",
                user.name,
                other.number,
                iso(at)
            ));
        }
    }

    for rush in &story.rushes {
        let recent = rush
            .logins(world)
            .filter(|it| it.at > world.now - 150 * DAY);
        for ((user, _), login) in users.iter().zip(recent) {
            if user.logins.iter().all(|own| own.at != login.at) {
                let port = login.port.map(|port| port.to_string()).unwrap_or_default();
                let name = user.spelling(true);
                let address = login.address;
                rows.push(format!("{name},DE,,,{address},{port},{}\n", iso(login.at)));
            }
        }
    }

    rows
}

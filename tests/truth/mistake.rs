//! Plays a clerk who mistypes a year and so retracts true records, and the reviewers who undo that.

use std::fs;

use anyhow::{Context, Result};

use crate::cluster::{Cluster, wait_for};
use crate::generator::Story;
use crate::retraction::{self, Retraction, WEEK};
use crate::time::{DAY, iso};
use crate::timeline::Stage;
use crate::world::Place;

/// Retracts records that were stored so far. A mistake that is undone in time covers all of DE. A
/// longer one covers less, so that the orders still find something: the logins of some weeks in one
/// jurisdiction, and the numbers of some accounts in the other.
pub(crate) fn make(cluster: &Cluster, story: &Story) -> Result<Vec<Retraction>> {
    let now = cluster.clock.now();
    let stored = format!(
        "--stored-from {} --stored-until {}",
        iso(now - 365 * DAY),
        iso(now)
    );
    if story.world.pause < WEEK {
        return Ok(vec![Retraction::make(cluster, "DE", &stored)?]);
    }

    let mut places = ["DE", "FR"];
    places.rotate_left(usize::from(story.seed % 2 == 1));
    Ok(vec![
        retract_logins(cluster, story, places[0], &stored)?,
        retract_numbers(cluster, story, places[1], &stored)?,
    ])
}

/// Retracts the logins around the first rush.
fn retract_logins(
    cluster: &Cluster,
    story: &Story,
    place: Place,
    stored: &str,
) -> Result<Retraction> {
    let rush = story.rushes[0].start;
    let from = iso(rush - 30 * DAY);
    let to = iso((rush + 30 * DAY).min(story.world.during(Stage::History).from));
    let options = format!("{stored} --kind ip --from {from} --to {to}");
    Retraction::make(cluster, place, &options)
}

/// Retracts the numbers of the held accounts, and of every second other one.
fn retract_numbers(
    cluster: &Cluster,
    story: &Story,
    place: Place,
    stored: &str,
) -> Result<Retraction> {
    let all = story.world.accounts.iter().enumerate();
    let accounts: Vec<String> = all
        .filter(|(index, account)| account.is_held || index.is_multiple_of(2))
        .map(|(_, account)| account.name.clone())
        .collect();
    fs::write(cluster.path("mistake.txt"), accounts.join("\n"))?;

    let options = format!("{stored} --kind phone --accounts mistake.txt");
    Ok(Retraction {
        accounts,
        ..Retraction::make(cluster, place, &options)?
    })
}

/// Undoes a mistake. After the seventh day, the vaults first begin to delete its records.
pub(crate) fn undo(cluster: &Cluster, mistake: &mut Retraction) -> Result<()> {
    if mistake.effective_at + WEEK < cluster.clock.now() {
        let show = format!("show {}", mistake.id);
        wait_for(|| {
            let shown = retraction::run(cluster, "intake-1", mistake.place, &show)?;
            Ok((shown["state"] == "final").then_some(()))
        })
        .with_context(|| format!("the deletion does not begin for {mistake:?}"))?;
    }

    mistake.undo(cluster)
}

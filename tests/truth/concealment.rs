//! Plays a provider who begins to conceal phone numbers after [`Stage::History`], and who upgrades
//! the backend for that as the manual says.

use std::fs;

use anyhow::Result;
use serde_json::Value;

use crate::cluster::Cluster;
use crate::collisions::Twins;
use crate::generator::{Event, Route, Story};
use crate::random::Random;
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, World};

/// Turns the setting on. It takes effect with the edge's next start.
pub(crate) fn turn_on(cluster: &Cluster, world: &mut World) -> Result<()> {
    let path = cluster.path("dev/edge-1/edge-1.toml");
    let mut config: toml::Table = fs::read_to_string(&path)?.parse()?;
    config.insert("conceal_numbers".into(), true.into());
    fs::write(&path, config.to_string())?;
    world.conceals_numbers = true;
    Ok(())
}

/// Returns whether the backend must not repeat an event, because the edge would not recognise it.
pub(crate) fn is_unrepeatable(world: &World, event: &Event) -> bool {
    world.conceals_numbers
        && event.stage == Stage::History
        && confirmed_number(event).is_some()
        && event.body["id"].is_null()
}

fn digits(number: &Value) -> Option<String> {
    number.as_str().map(|text| text.replace(' ', ""))
}

fn confirmed_number(event: &Event) -> Option<String> {
    digits(&event.body["phone"]["number"])
}

/// Gives ids to the numbers that will be concealed, and takes the digits out of the endings that
/// could meet one.
pub(crate) fn upgrade_backend(story: &mut Story, twins: &Twins) {
    let mut random = Random::new(!story.seed);
    for event in &mut story.events {
        if event.stage > Stage::History
            && confirmed_number(event).is_some()
            && event.body["id"].is_null()
        {
            event.body["id"] = random.uuid().into();
        }
    }

    let mut confirmations = story.events.clone();
    confirmations.retain(|event| confirmed_number(event).is_some());
    let accounts = &mut story.world.accounts;
    story.events.retain_mut(|event| {
        event.route != Route::Endings
            || upgrade_ending(event, &confirmations, &mut accounts[event.account])
    });

    for (index, account) in accounts.iter_mut().enumerate() {
        let is_tagged = |at| {
            let mut own = confirmations.iter().filter(|event| event.account == index);
            own.any(|event| (event.at, event.stage) == (at, Stage::History))
        };
        account.holdings = account
            .holdings
            .iter()
            .flat_map(|holding| divide(holding, is_tagged))
            .collect();

        let mut tagged = account.holdings.clone();
        tagged.retain(|holding| holding.is_tagged);
        for own in account.holdings.iter_mut().filter(|own| own.is_tagged) {
            own.has_tagged_twin = tagged.iter().any(|other| {
                own.place == other.place
                    && own.number != other.number
                    && twins.bits(&own.number) == twins.bits(&other.number)
            });
        }
    }
}

/// Makes an ending name the latest confirmation's id, or nothing. Returns whether it is still sent.
fn upgrade_ending(ending: &mut Event, confirmations: &[Event], account: &mut Account) -> bool {
    let at = ending.at;
    let mut earlier = confirmations.to_vec();
    earlier.retain(|event| event.account == ending.account && event.at < at);

    let is_after_change = account.is_after_change(at);
    let is_early = |event: &Event| event.stage == Stage::History;
    if is_after_change && !earlier.iter().all(is_early) {
        account.unmatched_reports.push(at);
    }
    let Some(number) = digits(&ending.body["number"]) else {
        return true;
    };

    let named = earlier
        .iter()
        .rfind(|event| confirmed_number(event).as_ref() == Some(&number));
    if is_early(ending) && named.is_none_or(is_early) && earlier.last().is_none_or(is_early) {
        return true;
    }

    let id = named.map_or(Value::Null, |event| event.body["id"].clone());
    let is_sent = !id.is_null() || !is_after_change;
    account.history.push((
        at,
        format!("(in place of the digits: id {id}, sent: {is_sent})"),
    ));
    if ending.body["residence"].is_null() {
        ending.body["residence"] = ending.ends_in.into();
    }

    ending.body["id"] = id;
    if let Some(fields) = ending.body.as_object_mut() {
        fields.retain(|name, value| name != "number" && !value.is_null());
    }

    is_sent
}

/// Divides a holding wherever the vaults cannot know that a confirmation repeats the one before it.
/// An answer may then state the parts alone, and each has its own retention.
fn divide(holding: &Holding, is_tagged: impl Fn(i64) -> bool) -> Vec<Holding> {
    let parts: Vec<&[i64]> = holding
        .confirmations
        .chunk_by(|a, b| is_tagged(*a) && is_tagged(*b))
        .collect();
    let part = |index: usize| Holding {
        confirmations: parts[index].to_vec(),
        end: parts
            .get(index + 1)
            .map_or(holding.end, |next| End::Between(next[0], next[0])),
        is_tagged: is_tagged(parts[index][0]),
        ..holding.clone()
    };
    (0..parts.len()).map(part).collect()
}

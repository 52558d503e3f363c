//! Adapts a story to vaults that cannot compare numbers or addresses. The backend names records by
//! their ids, as the manual says, and an answer may state each confirmation of a number alone.

use serde_json::Value;

use crate::generator::{Event, Route, Story};
use crate::random::Random;
use crate::world::{Account, End, Holding};

/// Gives every record an id, and takes the digits out of the endings that must end a number.
pub(crate) fn adapt(story: &mut Story) {
    let mut random = Random::new(!story.seed);
    for event in &mut story.events {
        if event.route == Route::Records && event.body["id"].is_null() {
            event.body["id"] = random.uuid().into();
        }
    }

    let records = story.events.clone();
    let accounts = &mut story.world.accounts;
    for event in &mut story.events {
        if event.route == Route::Endings {
            let account = &mut accounts[event.account];
            adapt_ending(event, &records, account);
        }
    }

    for account in accounts {
        account.holdings = account.holdings.iter().flat_map(divide).collect();
    }
}

fn digits(number: &Value) -> Option<String> {
    number.as_str().map(|text| text.replace(' ', ""))
}

/// Makes an ending name the id of its number's latest confirmation. The ending of a number that was
/// already replaced keeps its digits, and may put the next number in doubt.
fn adapt_ending(ending: &mut Event, records: &[Event], account: &mut Account) {
    let at = ending.at;
    if account.is_after_change(at) {
        account.unmatched_reports.push(at);
        return;
    }
    let Some(number) = digits(&ending.body["number"]) else {
        return;
    };

    let named = records.iter().rfind(|event| {
        (event.account == ending.account && event.at < at)
            && digits(&event.body["phone"]["number"]).as_ref() == Some(&number)
    });
    let id = named.map_or(Value::Null, |event| event.body["id"].clone());
    let text = format!("(in place of the digits: id {id})");
    account.history.push((at, text));
    if ending.body["residence"].is_null() {
        ending.body["residence"] = ending.ends_in.into();
    }

    ending.body["id"] = id;
    if let Some(fields) = ending.body.as_object_mut() {
        fields.retain(|name, value| name != "number" && !value.is_null());
    }
}

/// Divides a holding at each confirmation, because the vaults cannot know that it repeats the one
/// before it. Each part has its own retention.
fn divide(holding: &Holding) -> Vec<Holding> {
    let times = &holding.confirmations;
    let part = |index: usize| Holding {
        confirmations: vec![times[index]],
        end: times
            .get(index + 1)
            .map_or(holding.end, |next| End::Between(*next, *next)),
        ..holding.clone()
    };
    (0..times.len()).map(part).collect()
}

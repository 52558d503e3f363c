//! Finds the late endings that the vaults may be unable to match with a number, because the record
//! that they name is gone (docs/reference/selection.md, "An account under several pseudonyms").

use crate::generator::{Event, Route, Story};

/// Notes each ending of an already replaced number that names a record which the provider need not
/// have. That record was too old to store, or has been deleted. An answer may then say that the
/// ending may concern the account's next number.
pub(crate) fn note_endings_of_missing_records(story: &mut Story) {
    let unmatched: Vec<&Event> = story
        .events
        .iter()
        .filter(|event| event.route == Route::Endings)
        .filter(|ending| story.world.accounts[ending.account].is_after_change(ending.at))
        .filter(|ending| names_missing_record(story, ending))
        .collect();

    for ending in unmatched {
        let account = &mut story.world.accounts[ending.account];
        account.unmatched_reports.push(ending.at);
    }
}

fn names_missing_record(story: &Story, ending: &Event) -> bool {
    let id = &ending.body["id"];
    let named = story
        .events
        .iter()
        .find(|event| event.route == Route::Records && !id.is_null() && event.body["id"] == *id);

    let world = &story.world;
    let account = &world.accounts[ending.account];
    named.is_some_and(|named| {
        account.holdings.iter().all(|holding| {
            let kept = world.kept_confirmations(account, holding);
            !kept.contains(&named.at)
        })
    })
}

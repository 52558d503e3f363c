//! Finds the event under one of an account's pseudonyms that ends a number which has arrived under
//! another: the other letter case of a UUID, or another pseudonym key
//! (docs/explanation/cryptography.md section 15).
//!
//! Stored Raft logs also have commands that ask this about numbers of other jurisdictions.

use bailiwick_envelope::ending::{Ending, Successor};
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::EventTime;
use bailiwick_types::store::StoreError;

use super::history::History;
use super::reports::{self, Cause, LAST_MINUTE};
use super::{retracted_events, traces, unconfirmed};
use crate::administration::thefts;
use crate::compat::Feature;
use crate::daily_budget::spend_budget;
use crate::machine::Machine;
use crate::records::removal_budget::ENDINGS_A_DAY;
use crate::state::tables::ENDINGS;

/// The number of times a day that a group compares a stored number and its exact time with those of
/// another pseudonym. A stolen edge could otherwise test guesses without limit.
const COMPARISONS_A_DAY: u32 = ENDINGS_A_DAY;

/// Uses up one of the day's comparisons, and returns false if none is left.
pub(super) fn may_compare(machine: &mut Machine<'_>) -> Result<bool, StoreError> {
    spend_budget(machine, ENDINGS, b"compared", 1, COMPARISONS_A_DAY)
}

/// Returns the first confirmation or ending that ends the number with `tag`, which the subject has
/// `confirmed` elsewhere. Once the day's comparisons are used up, the result depends only on
/// minutes.
///
/// Records that a declared thief may have sent are skipped, because the edge stores the result as
/// an ending in its own name.
pub(super) fn find(
    machine: &mut Machine<'_>,
    history: &History,
    confirmed: &Ending,
    tag: NumberTag,
) -> Result<Option<Successor>, StoreError> {
    let at = confirmed.at;
    let declared = thefts::declared(machine.reader())?;
    let mut records = Vec::new();
    for record in history.since(at.minute) {
        if !thefts::is_suspect(machine.reader(), &declared, record.place())? {
            records.push(record);
        }
    }

    // An ending concerns only its own jurisdiction, because backends also send one when a user
    // moves.
    let mut endings = Vec::new();
    if confirmed.is_other_case {
        endings = reports::read(machine.reader(), &confirmed.subject, LAST_MINUTE)?;
        // An unconfirmed ending must not end the other number, so it counts like one whose tag
        // cannot be compared.
        for mut ending in unconfirmed::read(machine.reader(), &confirmed.subject, LAST_MINUTE)? {
            ending.cause = Cause::Number(NumberTag::NONE);
            endings.push(ending);
        }
    }

    // A concealed number has no tag, so only the note of its record shows which endings name it.
    let mut own_ids = Vec::new();
    if tag == NumberTag::NONE && machine.has(Feature::UntaggedEndings)? {
        own_ids.extend(endings.iter().filter_map(|row| match row.cause {
            Cause::EarlierRecord(id, _) if row.at == at => Some(id),
            _ => None,
        }));
    }

    // A confirmation counts even if it was too old to store, or has been deleted since.
    endings.retain(|ending| {
        let is_dropped = matches!(ending.cause, Cause::Refused(_) | Cause::DeletedRecord);
        (is_dropped || ending.is_backends_ending()) && at.minute <= ending.at.minute
    });

    let has_events = !records.is_empty() || !endings.is_empty();
    let may_compare = has_events && may_compare(machine)?;
    let is_later = |time: EventTime| at.minute < time.minute || (may_compare && time.is_after(at));
    let is_same = |other: NumberTag| {
        if may_compare {
            other.is_same_number(tag)
        } else {
            None
        }
    };
    let replacement = records
        .iter()
        .find(|next| is_later(next.time()))
        .map(|next| Successor::confirmation(next.time(), is_same(next.row().tag) == Some(false)));

    let endings = endings
        .iter()
        .filter(|ending| is_later(ending.at))
        .filter_map(|ending| {
            let concerns = match ending.cause {
                Cause::AnyNumber => Some(true),
                Cause::Record(id, _) if may_compare && own_ids.contains(&id) => Some(true),
                Cause::Number(named) | Cause::Record(_, Some(named)) => is_same(named),
                Cause::KeptUntil(_, Some(_)) if !may_compare => None,
                Cause::KeptUntil(..) => ending.cause.ends(tag, at.minute),
                Cause::DeletedRecord => return Some(Successor::confirmation(ending.at, false)),
                Cause::Refused(other) if is_same(other) != Some(true) => {
                    return Some(Successor::confirmation(ending.at, is_same(other).is_some()));
                }
                _ => Some(false),
            };

            (concerns != Some(false)).then(|| Successor::ending(ending.at, concerns.is_some()))
        });

    // A doubtful ending leaves the number in force, so any other event is preferred to it.
    let next = endings.chain(replacement).min_by_key(|event| {
        let is_doubtful = event.is_ending && !event.is_certain;
        (is_doubtful, event.minute, event.is_inside_minute)
    });
    let replied = next.map(|event| event.minute);
    traces::mark_passed_over(machine, confirmed, may_compare.then_some(tag), replied)?;
    retracted_events::mark(machine, confirmed, tag, replied)?;

    Ok(next)
}

//! Relates a subject's history to the phone records that the account has under earlier pseudonym
//! keys or in the other letter case (docs/explanation/cryptography.md section 20).
//!
//! ```text
//! earlier key   A                        arrives last, and ends at the second A with a lower bound
//! this key     (A)     A      ending     (A) is a note with the record's id, time and tag
//! ```
//! A note is a row among the endings that ends nothing. It gives a tag to the endings that name its
//! record, and tells a recipient where to look for a number's start.

use bailiwick_envelope::ending::WaitingEnding;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::theft::Sender;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RecordId, SubjectPseudonym};

use super::history::{Confirmation, History};
use super::reports::{self, Cause, LAST_MINUTE, Report};
use super::{NumberPeriod, free_rows, has_numbers, next_event, unconfirmed};
use crate::administration::thefts;
use crate::compat::Feature;
use crate::machine::Machine;

/// Stores the note of a record whose number has `tag`, unless the subject has no later event.
/// Returns the first unconfirmed ending of that number, which the record's own pseudonym must get
/// too.
pub(super) fn note(
    machine: &mut Machine<'_>,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    note: Report,
    tag: NumberTag,
) -> Result<Option<WaitingEnding>, StoreError> {
    if !has_numbers(machine.reader(), periods, subject)? {
        return Ok(None);
    }

    let at = note.at;
    let noted = note.cause;
    let history = History::read(machine.reader(), periods, subject, LAST_MINUTE)?;
    let next = history.since(at.minute).first().map(Confirmation::time);
    let mut known = reports::read(machine.reader(), subject, LAST_MINUTE)?;
    known.extend(unconfirmed::read(machine.reader(), subject, LAST_MINUTE)?);

    let is_later_ending = |row: &Report| row.is_backends_ending() && at.minute <= row.at.minute;
    let has_later_event = next.is_some() || known.iter().any(is_later_ending);

    // A repeated note keeps its sender and its time of arrival.
    if has_later_event
        && known.iter().all(|other| other.cause != note.cause)
        && free_rows::admit(machine, subject, &note)?
    {
        reports::store(machine, &history, subject, note)?;
    }

    // This read follows the note, which gives its tag to the endings that name the record.
    let mut waiting = unconfirmed::read(machine.reader(), subject, LAST_MINUTE)?;
    waiting.retain(|ending| {
        ending.is_backends_ending()
            && ending.at.is_after(at)
            && next.is_none_or(|next| !ending.at.is_after(next))
    });
    if waiting.is_empty() {
        return Ok(None);
    }

    let may_compare = next_event::may_compare(machine)?;
    let is_concealed = tag == NumberTag::NONE && machine.has(Feature::UntaggedEndings)?;
    let concerns = |ending: &Report| match ending.cause {
        Cause::AnyNumber => true,
        Cause::KeptUntil(until, None) => at.minute < until,
        Cause::Record(id, _) if is_concealed => {
            may_compare && noted == Cause::EarlierRecord(id, tag)
        }
        cause => may_compare && cause.ends(tag, at.minute) == Some(true),
    };

    let Some(ending) = waiting.into_iter().find(concerns) else {
        return Ok(None);
    };

    // The vaults refuse a stolen backend's name, and this ending is from before the theft.
    let backend = match ending.backend {
        Some(name) if thefts::is_stolen(machine.reader(), Sender::Backend, &name)? => None,
        backend => backend,
    };
    Ok(Some(WaitingEnding::new(ending.at, backend)))
}

/// Gives each of `endings` that names a noted record the tag of that record's number.
pub(super) fn add_tags(endings: &mut [Report], notes: &[Report]) {
    for ending in endings {
        if let Cause::Record(named, tag @ None) = &mut ending.cause {
            *tag = notes.iter().find_map(|note| match note.cause {
                Cause::EarlierRecord(id, tag) if id == *named => Some(tag),
                _ => None,
            });
        }
    }
}

/// Returns the id of the last noted record before the subject's `first` own one, if both have the
/// same number and nothing under this pseudonym may have ended it in between.
pub(super) fn repeated_by(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    first: &Confirmation,
) -> Result<Option<RecordId>, StoreError> {
    let mut events = reports::read(store, subject, first.minute)?;
    events.extend(unconfirmed::read(store, subject, first.minute)?);
    events.retain(|event| !event.at.is_after(first.time()));

    let notes = events
        .iter()
        .filter(|event| matches!(event.cause, Cause::EarlierRecord(..)));
    let Some(&Report {
        at,
        cause: Cause::EarlierRecord(id, tag),
        ..
    }) = reports::latest(notes)
    else {
        return Ok(None);
    };

    let is_unbroken = events
        .iter()
        .all(|event| at.is_after(event.at) || event.cause.ends(tag, at.minute) == Some(false));
    let is_same = tag.is_same_number(first.row().tag) == Some(true);
    Ok((is_same && is_unbroken).then_some(id))
}

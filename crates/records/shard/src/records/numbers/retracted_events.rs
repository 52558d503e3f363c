//! Marks the retracted events that would concern a number which has arrived under another of the
//! account's pseudonyms (docs/explanation/cryptography.md section 20).
//!
//! The edge is not told of such an event, so after an undoing the number would seem to be in force
//! for ever. A mark has the date and the time of arrival of its event. It is therefore retracted
//! for exactly as long, and afterwards leaves a trace.
//!
//! If it is the number that is retracted, its end is stored all the same.

use std::cmp::Reverse;

use bailiwick_envelope::ending::Ending;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_types::store::StoreError;
use bailiwick_types::{Category, Minute, SubjectPseudonym};

use super::history::History;
use super::reports::{self, Cause, LAST_MINUTE, Report};
use super::{NumberPeriod, earlier_records, free_rows, number_periods};
use crate::administration::thefts;
use crate::compat::Feature;
use crate::machine::Machine;
use crate::records::retracted::{Retracted, ids_in_effect};
use crate::state::rows::write;
use crate::state::tables::{NUMBER_REPORTS, UNCONFIRMED_REPORTS};

/// Marks the retracted events that follow the number with `tag`, which another pseudonym has
/// `confirmed`. `replied` is the minute of the event that the edge is told, and later ones need no
/// mark.
pub(super) fn mark(
    machine: &mut Machine<'_>,
    confirmed: &Ending,
    tag: NumberTag,
    replied: Option<Minute>,
) -> Result<(), StoreError> {
    if !confirmed.is_other_case
        || ids_in_effect(machine.reader())?.is_empty()
        || !machine.has(Feature::MarksOfRetractedEvents)?
    {
        return Ok(());
    }

    let mut marks = marks_of_endings(machine, confirmed, tag)?;
    marks.extend(marks_of_records(machine, confirmed, tag)?);
    marks.retain(|mark| replied.is_none_or(|replied| mark.at.minute < replied));
    // If there is no room for all marks, the note about that must have the latest lost one's time.
    marks.sort_by_key(|mark| Reverse(mark.at.minute));

    let subject = &confirmed.subject;
    let retracted = Retracted::read(machine.reader())?;
    // Each event needs its own mark, because a later retraction may cover only some of them.
    for mark in marks {
        let minute = mark.at.minute;
        let store = machine.reader();
        if !retracted.has_event(store, subject, Category::Phone, minute, mark.stored_at)? {
            continue;
        }

        // An ending that was sent again can already have a mark that counts.
        let key = mark.key(subject);
        if machine.reader().get(NUMBER_REPORTS, &key)?.is_some() {
            continue;
        }
        if !free_rows::admit(machine, subject, &mark)? {
            break;
        }
        write(machine.store, NUMBER_REPORTS, &key, &mark)?;
    }

    Ok(())
}

/// Returns the row to store for a `report` that ends no number now, but would end one after an
/// undoing.
///
/// # Security
/// Replies name refused numbers, and must not show that a hold keeps a retracted record. Such a
/// report therefore gets no row.
pub(super) fn end_after_undoing(
    machine: &Machine<'_>,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    report: &Report,
) -> Result<Option<Report>, StoreError> {
    let store = machine.reader();
    if matches!(report.cause, Cause::Refused(_))
        || ids_in_effect(store)?.is_empty()
        || !machine.has(Feature::EndsOfRetractedNumbers)?
    {
        return Ok(None);
    }

    let records =
        History::read_except(store, periods, subject, LAST_MINUTE, &Retracted::default())?;
    let mut history = History::of(store, records, &reports::read(store, subject, LAST_MINUTE)?)?;
    if !history.apply(store, report)? {
        return Ok(None);
    }

    let mut row = report.clone();
    if row.cause == Cause::Elsewhere(NumberTag::NONE) {
        row.cause = Cause::AfterRetracted;
    }
    Ok(Some(row))
}

/// Returns a mark for each later ending that may concern the number, whether or not it is
/// retracted.
fn marks_of_endings(
    machine: &Machine<'_>,
    confirmed: &Ending,
    tag: NumberTag,
) -> Result<Vec<Report>, StoreError> {
    let read = |table| reports::read_rows(machine.reader(), table, &confirmed.subject, LAST_MINUTE);
    let notes = read(NUMBER_REPORTS)?;
    let mut rows = [notes.clone(), read(UNCONFIRMED_REPORTS)?].concat();
    earlier_records::add_tags(&mut rows, &notes);

    let at = confirmed.at;
    let mut marks = Vec::new();
    for mut row in rows {
        let is_event = row.is_backends_ending() || matches!(row.cause, Cause::Refused(_));
        if is_event && row.at.is_after(at) && row.cause.ends(tag, at.minute) != Some(false) {
            row.cause = Cause::PassedOver(at.minute);
            marks.push(row);
        }
    }
    Ok(marks)
}

/// Returns a mark for each later phone record, whether or not it is retracted.
fn marks_of_records(
    machine: &Machine<'_>,
    confirmed: &Ending,
    tag: NumberTag,
) -> Result<Vec<Report>, StoreError> {
    let store = machine.reader();
    let periods = number_periods(store)?;
    let declared = thefts::declared(store)?;
    let none = Retracted::default();

    let mut marks = Vec::new();
    for record in History::read_except(store, &periods, &confirmed.subject, LAST_MINUTE, &none)? {
        if !record.time().is_after(confirmed.at)
            || thefts::is_suspect(store, &declared, record.place())?
        {
            continue;
        }
        let Some(stored_at) = none.stored_at(store, record.place())? else {
            continue;
        };

        let cause = match record.row().tag.is_same_number(tag) {
            Some(true) => Cause::WentOn(confirmed.at.minute, tag),
            _ => Cause::PassedOver(confirmed.at.minute),
        };
        let mut mark = Report::new(machine, None, record.time(), cause);
        mark.stored_at = stored_at;
        marks.push(mark);
    }
    Ok(marks)
}

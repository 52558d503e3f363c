//! Lists the facts about one pseudonym that can affect a number under another pseudonym of its
//! account (docs/explanation/cryptography.md section 20).
//!
//! Edges pass most events between an account's pseudonyms when they arrive. The look-up of an order
//! asks about all of those pseudonyms, so it can find the events that did not get across.

use bailiwick_envelope::ending::{Doubt, Ending, NumberTrace, TraceKind};
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Minute, SubjectPseudonym};

use super::history::{Confirmation, History};
use super::reports::{self, Cause, LAST_MINUTE, Report, Thieves};
use super::{NumberPeriod, free_rows, spans, unconfirmed};
use crate::compat::Feature;
use crate::machine::Machine;
use crate::records::origins::choose_confirmation;
use crate::records::retracted::Retracted;
use crate::state::rows::write;
use crate::state::tables::NUMBER_REPORTS;

/// Returns a subject's traces. Of its phone records, it leaves out the most reliable of each
/// minute.
pub(crate) fn of_subject(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
) -> Result<Vec<NumberTrace>, StoreError> {
    let trace = |minute, kind| NumberTrace::new(*subject, minute, kind);
    let history = History::read(store, periods, subject, LAST_MINUTE)?;
    let mut traces = Vec::new();
    for records in history.minutes() {
        let proven = choose_confirmation(store, records.iter().map(Confirmation::place))?;
        for record in records[..proven].iter().chain(&records[proven + 1..]) {
            let kind = record.id(store)?.map(TraceKind::Record);
            traces.extend(kind.map(|kind| trace(record.minute, kind)));
        }
    }

    let rows = read_both_tables(store, subject)?;
    let handovers = find_handovers(store, subject, &history, &rows)?;
    for minute in &handovers {
        traces.push(trace(*minute, TraceKind::Handover));
    }

    // Released recipients know no other trace that lets a span begin "or earlier".
    for minute in spans::resumed_after_doubt(store, periods, subject, &history)? {
        traces.push(trace(minute, TraceKind::Handover));
    }

    let thieves = Thieves::read(store)?;
    for row in &rows {
        let doubt = doubt_about(row, &thieves);

        let kind = match row.cause {
            Cause::Overflow => Some(TraceKind::Overflow),
            Cause::PassedOver(confirmed) => Some(TraceKind::EndingOfMinute(confirmed, doubt)),
            Cause::Record(id, known) if row.is_backends_ending() => {
                let tag = match known {
                    Some(_) => known,
                    None => history.tag_of_record(store, id, row.at.minute)?,
                };

                match tag {
                    None => Some(TraceKind::EndingOfRecord(id, doubt)),
                    Some(tag) => handover_before(&history, &handovers, row, tag)
                        .or_else(|| confirmed_unnoticed(&rows, row, tag))
                        .map(|minute| TraceKind::EndingOfMinute(minute, doubt)),
                }
            }
            _ => None,
        };

        traces.extend(kind.map(|kind| trace(row.at.minute, kind)));
    }

    Ok(traces)
}

/// Returns one trace for each minute in which a backend ended whichever number a subject had. Such
/// an ending can also concern a number that another jurisdiction keeps.
pub(crate) fn unnamed_endings(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
) -> Result<Vec<NumberTrace>, StoreError> {
    let thieves = Thieves::read(store)?;
    let mut endings = Vec::new();
    for row in read_both_tables(store, subject)? {
        if row.cause == Cause::AnyNumber
            && row.is_backends_ending()
            && !row.is_retracted(store, subject)?
        {
            endings.push((row.at.minute, doubt_about(&row, &thieves)));
        }
    }

    endings.sort();
    endings.dedup_by_key(|(minute, _)| *minute);
    let trace = |(minute, doubt)| {
        NumberTrace::new(*subject, minute, TraceKind::EndingOfMinute(minute, doubt))
    };
    Ok(endings.into_iter().map(trace).collect())
}

fn doubt_about(ending: &Report, thieves: &Thieves) -> Doubt {
    if thieves.may_have_sent(ending) {
        Doubt::Theft
    } else {
        Doubt::Unmatched
    }
}

/// Returns the minutes in which a subject's number may have passed to another pseudonym.
fn find_handovers(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    history: &History,
    rows: &[Report],
) -> Result<Vec<Minute>, StoreError> {
    let retracted = Retracted::read(store)?;
    let mut handovers = Vec::new();
    for row in rows {
        let next_minute = Minute(row.at.minute.0.saturating_add(1));
        let has_earlier_record = !history.last_before(next_minute).is_empty();
        let is_handover = match row.cause {
            Cause::Elsewhere(NumberTag::NONE) => true,
            // The arrival of an earlier record causes this row, which has the date of the later
            // one. A retraction of that earlier record therefore need not cover the row.
            Cause::Relayed(NumberTag::NONE) => {
                has_earlier_record
                    || !retracted.has_numbers_stored_at(store, subject, row.stored_at)?
            }
            Cause::AfterRetracted => has_earlier_record,
            _ => false,
        };

        if is_handover {
            handovers.push(row.at.minute);
        }
    }
    Ok(handovers)
}

/// Returns the minute in which the number with `tag` may have passed to another pseudonym, if it
/// was still there at the time of `ending`.
fn handover_before(
    history: &History,
    handovers: &[Minute],
    ending: &Report,
    tag: NumberTag,
) -> Option<Minute> {
    let minute = *handovers.iter().rfind(|at| **at <= ending.at.minute)?;
    let next = history.since(Minute(minute.0.saturating_add(1))).first();
    let is_back = next.is_some_and(|next| ending.at.is_after(next.time()));
    let last = history.tag_before(ending.at);
    let is_other = last.and_then(|last| last.is_same_number(tag)) == Some(false);
    (!is_back && !is_other).then_some(minute)
}

/// Returns the last minute in which another pseudonym confirmed the number with `tag`, without
/// being told that it went on here before `ending`.
fn confirmed_unnoticed(rows: &[Report], ending: &Report, tag: NumberTag) -> Option<Minute> {
    rows.iter()
        .filter(|row| row.at.minute <= ending.at.minute)
        .filter_map(|row| match row.cause {
            Cause::WentOn(confirmed, number) if number == tag => Some(confirmed),
            _ => None,
        })
        .max()
}

/// Marks the first ending that may concern a number which another pseudonym has `confirmed`, if it
/// is before the minute `replied` of the one event that the edge is told. `tag` is that number's
/// tag, unless the day's comparisons are used up.
pub(super) fn mark_passed_over(
    machine: &mut Machine<'_>,
    confirmed: &Ending,
    tag: Option<NumberTag>,
    replied: Option<Minute>,
) -> Result<(), StoreError> {
    if !confirmed.is_other_case || !machine.has(Feature::UnconfirmedEndings)? {
        return Ok(());
    }

    let subject = &confirmed.subject;
    let at = confirmed.at;
    let first = read_both_tables(machine.reader(), subject)?
        .into_iter()
        .filter(|ending| ending.is_backends_ending() && at.minute <= ending.at.minute)
        .filter(|ending| replied.is_none_or(|replied| ending.at.minute < replied))
        .filter(|ending| {
            tag.is_none_or(|tag| {
                ending.at.is_after(at) && ending.cause.ends(tag, at.minute) != Some(false)
            })
        })
        .min_by_key(|ending| ending.at.minute);

    // The mark keeps the ending's sender and time of arrival, so that a theft concerns both.
    if let Some(mut mark) = first {
        mark.cause = Cause::PassedOver(at.minute);
        if free_rows::admit(machine, subject, &mark)? {
            write(machine.store, NUMBER_REPORTS, &mark.key(subject), &mark)?;
        }
    }

    Ok(())
}

/// Reads all of a subject's endings, including the unconfirmed ones and those of thieves.
fn read_both_tables(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
) -> Result<Vec<Report>, StoreError> {
    let mut rows = reports::read_all(store, subject, LAST_MINUTE)?;
    rows.extend(unconfirmed::read_all(store, subject, LAST_MINUTE)?);
    Ok(rows)
}

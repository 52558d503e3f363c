//! Deletes the records of a retraction, once it has been in effect for seven days.
//!
//! Unlike an erasure, this leaves no tombstone, and ends no earlier phone number. Records that a
//! hold, an open request or the policy's minimum keeps are looked at again each day.
//!
//! An undoing replaces that pass by one that schedules the checks for former phone numbers again.
//! Those that came due in the meantime have not seen the retracted numbers and endings.

use std::collections::BTreeMap;

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::retraction::{RETRACTION_DELAY, RecordFilter, Retraction, RetractionState};
use bailiwick_envelope::schedule::DAY;
use bailiwick_types::limits::HEADER_CLOCK_SKEW;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Digest, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use super::guard::Guard;
use super::subject_erasure::note_open_requests;
use super::subject_records::known_terms;
use super::{RECHECK_HELD, RECORDS_PER_STEP, count_deleted, erase};
use crate::clock_jump::deletion_time;
use crate::compat::Feature;
use crate::keys::certificates;
use crate::keys::erasures::is_dropped;
use crate::machine::{Machine, Stop};
use crate::records::indexes;
use crate::records::numbers::{checks, ending_counts, number_periods, number_records};
use crate::records::removal_budget::Removal;
use crate::records::retracted::Retracted;
use crate::state::PAGE;
use crate::state::rows::{
    PlacedRecord, SessionRow, array, corrupt, decode_rows_by_id, parse, read_required, rows_after,
    rows_between, statistics, write,
};
use crate::state::tables::{Position, RETRACTION_PASSES, records, sessions, subject_key_parts};

/// A key period, and the key of the last record that was examined in it.
type Cursor = (u32, Vec<u8>);

/// The progress of a pass over a retraction's records.
#[derive(Default, Serialize, Deserialize)]
struct PassRow {
    due: Timestamp,
    after: Cursor,
    has_kept: bool,
}

/// Returns whether a session that expires at this time has no block from a filter's time.
pub(super) fn is_over_before(expires_at: Timestamp, filter: &RecordFilter) -> bool {
    expires_at.plus(HEADER_CLOCK_SKEW) < filter.stored_from
}

/// Returns whether a session that was opened at this time, and every later one, has no block from a
/// filter's time. Sessions are numbered by log time, from which a header's and a block's time may
/// differ.
pub(super) fn is_opened_after(opened_at: Timestamp, filter: &RecordFilter) -> bool {
    filter.stored_until.plus(HEADER_CLOCK_SKEW * 3) < opened_at
}

/// Examines up to [`RECORDS_PER_STEP`] records of the next key period that has any from the
/// retraction's time. Returns those that it covers, and the cursor behind them, or `None` at the
/// end.
fn next_batch(
    store: &dyn ReadStore,
    retraction: &Retraction,
    after: &Cursor,
) -> Result<Option<(Vec<PlacedRecord>, Cursor)>, StoreError> {
    let filter = &retraction.filter;
    let times = Retracted::default();
    for (period, _) in statistics(store)? {
        if period < after.0 || is_dropped(store, period)? {
            continue;
        }

        let table = records(period);
        let mut last = if period == after.0 {
            after.1.clone()
        } else {
            Vec::new()
        };

        let mut covered = Vec::new();
        let mut room = RECORDS_PER_STEP;

        // This key is shorter than a session's, so the scan starts just before the cursor's
        // session.
        let first_session = last.get(..3).unwrap_or_default().to_vec();
        for row in rows_between(store, sessions(period), first_session, None, PAGE) {
            let (number, row) = row?;
            let session: SessionRow = parse(sessions(period), &row)?;

            // This bound sorts after the key of every record in the session.
            let end = [&number[..], &[u8::MAX; 5]].concat();
            if end <= last || is_over_before(session.expires_at, filter) {
                continue;
            }
            if is_opened_after(session.opened_at, filter) || room == 0 {
                break;
            }

            let from = number.max(last.clone());
            for row in rows_between(store, table, from, Some(end), PAGE).take(room) {
                let (key, row) = row?;
                let record = SealedRecord::from_row(&row).map_err(|_| corrupt(table))?;
                let position = Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?;
                if let Some(at) = times.stored_at(store, (period, position))?
                    && retraction.covers(&record.subject, record.category, record.minute, at)
                {
                    covered.push((position, record));
                }

                last = key;
                room -= 1;
            }
        }

        if room < RECORDS_PER_STEP {
            return Ok(Some((covered, (period, last))));
        }
    }

    Ok(None)
}

/// Schedules the deletion of a retraction's records for seven days after `since`.
pub(crate) fn schedule(
    machine: &mut Machine<'_>,
    id: Digest,
    since: Timestamp,
) -> Result<(), StoreError> {
    let pass = PassRow {
        due: since.plus(RETRACTION_DELAY),
        ..PassRow::default()
    };
    write(machine.store, RETRACTION_PASSES, &id.0, &pass)
}

/// Stops the deletion of an undone retraction's records, and starts the pass for
/// [`recheck_numbers`] if it may have hidden the end of a number.
pub(crate) fn cancel(machine: &mut Machine<'_>, state: &RetractionState) -> Result<(), StoreError> {
    let id = state.retraction.id();
    if machine.has(Feature::LateUndoing)?
        && state.retraction.filter.kinds.contains(&Category::Phone)
        && checks::are_used(machine.reader())?
    {
        write(machine.store, RETRACTION_PASSES, &id.0, &PassRow::default())
    } else {
        machine.store.delete(RETRACTION_PASSES, &id.0)
    }
}

/// Examines the next phone records after an undoing. It schedules a check for each that was
/// retracted, or whose subject had a retracted ending.
pub(crate) fn recheck_numbers(
    machine: &mut Machine<'_>,
    retraction: &Retraction,
) -> Result<(), StoreError> {
    let id = retraction.id();
    let mut pass: PassRow = read_required(machine.reader(), RETRACTION_PASSES, &id.0)?;
    let periods = number_periods(machine.reader())?;
    let Some(period) = periods.iter().find(|period| pass.after.0 <= period.number) else {
        return machine.store.delete(RETRACTION_PASSES, &id.0);
    };
    if period.number != pass.after.0 {
        pass.after.1.clear();
    }

    let table = period.table();
    let rows = rows_after(machine.reader(), table, &pass.after.1, RECORDS_PER_STEP)?;
    let times = Retracted::default();
    for (key, _) in &rows {
        let (minute, kind) = subject_key_parts(key).ok_or_else(|| corrupt(table))?;
        let subject = SubjectPseudonym(array(table, &key[..16])?);
        if kind != Category::Phone || !retraction.names(&subject) {
            continue;
        }

        let store = machine.reader();
        let position = Position::from_key_tail(key).ok_or_else(|| corrupt(table))?;
        let place = (period.number, position);
        let stored_at = times.stored_at(store, place)?;
        if stored_at.is_some_and(|at| retraction.covers(&subject, kind, minute, at))
            || !ending_counts::selected_times(store, &subject, &retraction.filter)?.is_empty()
        {
            checks::schedule(machine, minute, place)?;
        }
    }

    pass.after = match rows.last() {
        Some((key, _)) => (period.number, key.clone()),
        None => (period.number + 1, Vec::new()),
    };
    write(machine.store, RETRACTION_PASSES, &id.0, &pass)
}

/// Returns a retraction whose pass is due at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn next_due(store: &dyn ReadStore, now: Timestamp) -> Result<Option<Digest>, StoreError> {
    let rows = store.scan_prefix(RETRACTION_PASSES, &[], usize::MAX)?;
    if rows.is_empty() || known_terms(store, now)?.is_err() {
        return Ok(None);
    }
    let now = deletion_time(store, now)?;
    let passes: Vec<(Digest, PassRow)> = decode_rows_by_id(RETRACTION_PASSES, &rows, Digest)?;
    Ok(passes
        .into_iter()
        .find(|(_, pass)| pass.due <= now)
        .map(|(id, _)| id))
}

/// Continues the pass over a retraction's records, and returns how many it deleted.
pub(crate) fn step(machine: &mut Machine<'_>, state: &RetractionState) -> Result<u32, Stop> {
    let retraction = &state.retraction;
    let terms = known_terms(machine.reader(), machine.stamp)??;
    note_open_requests(machine)?;

    let id = retraction.id();
    let now = machine.deletion_time();
    let mut pass: PassRow = read_required(machine.reader(), RETRACTION_PASSES, &id.0)?;
    let Some((covered, next)) = next_batch(machine.reader(), retraction, &pass.after)? else {
        if pass.has_kept {
            let again = PassRow {
                due: now.plus(RECHECK_HELD),
                ..PassRow::default()
            };
            write(machine.store, RETRACTION_PASSES, &id.0, &again)?;
        } else {
            machine.store.delete(RETRACTION_PASSES, &id.0)?;
        }

        return Ok(0);
    };

    let mut guard = Guard::new(machine.reader(), now);
    let mut gone = Vec::new();
    for (position, record) in covered {
        let days = terms.map_or(0, |terms| terms.of(record.category).min);

        // Where the minimum counts from a number's end, the retraction stands for that end.
        let counts_from_end = record.category == Category::Phone
            && terms.is_some_and(|terms| terms.keeps_numbers_in_use);
        let end = if counts_from_end {
            state.effective_at
        } else {
            None
        };
        let start = record.minute.start().max(end.unwrap_or_default());
        if now < start.plus(DAY * days) || guard.keeps(&record)? {
            pass.has_kept = true;
        } else {
            gone.push((position, record));
        }
    }

    let period = next.0;
    let room = Removal::Retraction.remaining(machine)? as usize;
    if gone.len() > room {
        gone.truncate(room);
        pass.due = now.plus(DAY);
    } else {
        pass.after = next;
    }

    // The count is at most `RECORDS_PER_STEP`, so it fits.
    let deleted = gone.len() as u32;
    if deleted > 0 {
        Removal::Retraction.charge(machine, deleted)?;
        delete(machine, period, &gone)?;
    }

    write(machine.store, RETRACTION_PASSES, &id.0, &pass)?;
    Ok(deleted)
}

/// Deletes records of one period. Its index stays valid, because the log names the entries that are
/// gone.
fn delete(machine: &mut Machine<'_>, period: u32, gone: &[PlacedRecord]) -> Result<(), StoreError> {
    let mut by_subject = BTreeMap::<SubjectPseudonym, Vec<PlacedRecord>>::new();
    for placed in gone {
        by_subject
            .entry(placed.1.subject)
            .or_default()
            .push(placed.clone());
    }

    let mut indexed = Vec::new();
    for (subject, own) in &by_subject {
        indexed.push(indexes::capture_entries(
            machine.reader(),
            subject,
            period,
            own,
        )?);
    }

    erase(machine, period, gone)?;
    let records = gone.len() as u64;
    count_deleted(machine, records)?;

    let kid = certificates::period(machine.reader(), period)?.kid;
    machine.log(LeafContent::Swept { kid, records })?;
    for (subject, entries) in by_subject.keys().zip(indexed) {
        indexes::log_tombstones(machine, subject, entries)?;
    }

    // A check for former numbers names one record of its account, which may be among the deleted
    // ones.
    if checks::are_used(machine.reader())? {
        let periods = number_periods(machine.reader())?;
        for subject in by_subject.keys() {
            if let Some(first) = number_records(machine.reader(), &periods, subject)?.first() {
                checks::schedule(machine, first.minute, (first.period, first.position))?;
            }
        }
    }

    Ok(())
}

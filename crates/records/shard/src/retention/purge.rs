//! Deletes the records that tombstones cover, in small steps that the leader proposes. The
//! tombstone is the authority for the deletion, so these steps need no signature.
//!
//! ```text
//! a tombstone is placed -> a pass over the subject's records deletes all that nothing keeps
//!   -> some are held:        the next pass is due in an hour
//!   -> the law keeps some:   the next pass is due in 30 days, or when the last duty ends
//! ```
//! The first pass also frees the ids of the records that stay. A backend could otherwise detect a
//! held record by sending another record with its id, which would be refused as a conflict.

use std::time::Duration;

use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RecordId, SubjectPseudonym, Timestamp};

use super::guard::Guard;
use super::subject_erasure::{ErasurePlan, carry_out, note_open_requests};
use super::subject_records::{Lifetimes, known_terms, list_records};
use super::{RECORDS_PER_STEP, late};
use crate::clock_jump::deletion_time;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::records::late_records::is_late;
use crate::records::numbers::reports;
use crate::records::purge_queue::{self, PassRow, RECHECK_HELD, key_parts};
use crate::state::rows::{parse, rows_after, statistics, write};
use crate::state::tables::{PURGES, record_ids, subject_key};

/// The maximum number of subjects in one step. Each costs one lookup in every key period.
const SUBJECTS_PER_STEP: usize = 64;
/// The longest delay before an erased subject's records are checked again, if the policy's minimum
/// retention still keeps them. That retention ends record by record, and every pass that deletes
/// some adds a leaf to the log.
const RECHECK_OWED: Duration = Duration::from_hours(30 * 24);

impl PassRow {
    /// Returns when to examine the erased subject's records again, or `None` if none is left.
    fn next_at(&self, now: Timestamp) -> Option<Timestamp> {
        let held = self.has_held.then(|| now.plus(RECHECK_HELD));
        let owed = self.owed_until.map(|end| end.min(now.plus(RECHECK_OWED)));
        held.into_iter().chain(owed).min()
    }
}

/// Returns whether erased subjects' records wait for deletion at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_due(store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
    let first = rows_after(store, PURGES, &[], 1)?;
    let Some((key, _)) = first.first() else {
        return Ok(false);
    };
    Ok(key_parts(key)?.0 <= deletion_time(store, now)? && known_terms(store, now)?.is_ok())
}

/// Continues deleting the records of erased subjects whose turn has come, until it has examined
/// [`RECORDS_PER_STEP`] records.
pub(crate) fn step(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let terms = known_terms(machine.reader(), machine.stamp)??;
    note_open_requests(machine)?;

    let now = machine.deletion_time();
    let mut room = RECORDS_PER_STEP;
    let mut deleted = 0;
    for (old_key, value) in rows_after(machine.reader(), PURGES, &[], SUBJECTS_PER_STEP)? {
        let (due, subject) = key_parts(&old_key)?;
        if due > now {
            break;
        }

        let mut pass: PassRow = parse(PURGES, &value)?;
        let awaited = late::review(machine, terms, &subject)?;
        let (plan, staying) = examine(machine, terms, subject, &mut pass, &mut room)?;
        for (period, id) in staying {
            machine.store.delete(record_ids(period), &id.0)?;
        }

        if plan.gone.iter().any(|(_, gone)| !gone.is_empty()) {
            deleted += carry_out(machine, subject, &plan)?.erased;
        }
        if plan.more {
            write(machine.store, PURGES, &old_key, &pass)?;
            break;
        }

        machine.store.delete(PURGES, &old_key)?;
        if let Some(next) = pass.next_at(now).into_iter().chain(awaited).min() {
            purge_queue::repeat(machine, &subject, next)?;
        } else {
            reports::forget(machine, &subject)?;
        }
    }

    let more = is_due(machine.reader(), machine.stamp)?;
    Ok(Outcome::Swept { deleted, more })
}

/// The key periods and ids of erased records that must stay for now.
type KeptRecords = Vec<(u32, RecordId)>;

/// Examines up to `room` further records of an erased subject, to find those that can be deleted
/// now.
fn examine(
    machine: &Machine<'_>,
    terms: Option<RetentionTerms>,
    subject: SubjectPseudonym,
    pass: &mut PassRow,
    room: &mut usize,
) -> Result<(ErasurePlan, KeptRecords), StoreError> {
    let store = machine.reader();
    let now = machine.deletion_time();
    let lifetimes = Lifetimes::read(store, terms, &subject)?;

    // The deletion has been taken back if its sender was declared stolen.
    let Some(last) = lifetimes.erased else {
        return Ok(Default::default());
    };

    let protected = Guard::new(store, now).lines_about(&subject)?;
    let mut plan = ErasurePlan::default();
    let mut staying = KeptRecords::new();
    for (period, _) in statistics(store)? {
        if period < pass.after.0 || plan.more {
            continue;
        }
        if period > pass.after.0 {
            pass.after = (period, Vec::new());
        }

        let mut gone = Vec::new();
        for record in list_records(
            store,
            subject,
            pass.after.0,
            pass.after.1.clone(),
            last.minute,
        ) {
            let record = record?;
            if *room == 0 {
                plan.more = true;
                break;
            }

            *room -= 1;
            pass.after.1 =
                subject_key(&subject, record.minute, record.category, record.position).to_vec();
            if record.time().is_after(last) {
                continue;
            }

            let owed_until = lifetimes.owed_until(&record);
            let covers = |line: &ScopeLine| line.covers(&subject, record.category, record.minute);
            if now < owed_until {
                plan.owed += 1;
                pass.owed_until = pass.owed_until.max(Some(owed_until));
            } else if protected.iter().any(covers) {
                plan.held += 1;
                pass.has_held = true;
            } else {
                gone.push(record.read(store)?);
                continue;
            }

            // A late record's id is in no index, and another record may have it there.
            if !pass.is_repeat && !is_late(store, period, record.position)? {
                staying.push((period, record.read(store)?.1.record));
            }
        }

        gone.sort_unstable_by_key(|(position, _)| *position);
        plan.gone.push((period, gone));
    }

    Ok((plan, staying))
}

//! Decides which records to store although they arrive after their subject's erasure: those that
//! the purge would keep, for a hold, an open request or the policy's minimum retention. A deletion
//! can therefore overtake an account's last records without losing them.
//!
//! The sender is told in either case that the record is erased. [`crate::records::late_records`]
//! keeps such records out of the counts.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::schedule::DAY;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, RecordId, SubjectPseudonym, Timestamp};

use super::guard::Guard;
use super::subject_erasure::note_open_requests;
use super::subject_records::{known_terms, list_records};
use crate::compat::Feature;
use crate::machine::Machine;
use crate::records::late_records::{self, LateRecord};
use crate::records::numbers::{number_periods, number_records, reports};
use crate::records::purge_queue::{self, RECHECK_HELD};
use crate::records::retracted::Retracted;
use crate::state::rows::{PeriodStatistics, PlacedRecord, statistics};
use crate::state::tables::subject_bound;

/// Returns the indices of the late records to store, and schedules their purge.
pub(crate) fn choose(
    machine: &mut Machine<'_>,
    late: &[LateRecord],
) -> Result<BTreeSet<u16>, StoreError> {
    let mut chosen = BTreeSet::new();
    if late.is_empty() || !machine.has(Feature::LateRecords)? {
        return Ok(chosen);
    }

    note_open_requests(machine)?;

    // One pass an hour serves all of a subject's late records of that hour.
    let now = machine.deletion_time();
    let into_hour = now.0 % Timestamp(0).plus(RECHECK_HELD).0;
    let due = Timestamp(now.0 - into_hour).plus(RECHECK_HELD);
    for kept in find_kept(machine, late)? {
        if !kept.ends_number || reports::spend_on_late_number(machine)? {
            purge_queue::repeat(machine, &kept.record.subject, due)?;
            chosen.insert(kept.record.index);
        }
    }

    Ok(chosen)
}

struct KeptRecord<'a> {
    record: &'a LateRecord,
    /// Whether the record may have a stored number deleted sooner.
    ends_number: bool,
}

/// Returns the late records that something keeps and that are not stored yet. In doubt, a record is
/// kept, and the next purge decides.
fn find_kept<'a>(
    machine: &Machine<'_>,
    late: &'a [LateRecord],
) -> Result<Vec<KeptRecord<'a>>, StoreError> {
    let store = machine.reader();
    let now = machine.deletion_time();
    let terms = known_terms(store, machine.stamp)?;
    let periods = statistics(store)?;
    let with_numbers = number_periods(store)?;
    let mut guard = Guard::new(store, now);
    let mut known_ids = BTreeMap::new();

    let mut kept = Vec::new();
    for record in late {
        let subject = record.subject;
        let category = record.category;
        let minute = record.time.minute;

        // The minute by which a number has ended. An ending can only make that earlier.
        let mut end = None;
        let mut ends_number = false;
        if category == Category::Phone {
            if !late_records::is_awaited(store, &subject, record.time)? {
                continue;
            }
            let phones = number_records(store, &with_numbers, &subject)?;
            let next = phones.iter().find(|phone| minute < phone.minute);
            end = next.map(|phone| phone.minute);
            ends_number = phones.first().is_some_and(|first| first.minute <= minute);
        }

        let scope = guard.scope_about(&subject)?;
        let is_covered = scope
            .iter()
            .any(|line| line.covers(&subject, category, minute));
        let is_carried = category == Category::Phone
            && scope.iter().any(|line| {
                has_numbers(line) && minute < line.from && end.is_none_or(|end| line.from <= end)
            });

        let is_owed = match terms {
            Ok(Some(terms)) if category == Category::Phone && terms.keeps_numbers_in_use => {
                let erased = late_records::awaited_until(store, &subject)?.map(|at| at.minute);
                let start = end.into_iter().chain(erased).min().unwrap_or(minute);
                now < owed_until(Some(terms), category, start)
            }
            Ok(terms) => now < owed_until(terms, category, minute),
            Err(_) => true,
        };

        if is_covered || is_carried || is_owed {
            let ids = match known_ids.entry((subject, minute)) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => entry.insert(stored_ids(store, &periods, subject, minute)?),
            };

            if ids.insert(record.id) {
                // A hold that covers a number keeps the one before it too.
                kept.push(KeptRecord {
                    record,
                    ends_number: ends_number && !is_covered,
                });
            }
        }
    }

    Ok(kept)
}

fn has_numbers(line: &ScopeLine) -> bool {
    line.categories.contains(&Category::Phone)
}

/// Returns the end of the minimum retention for a record whose retention counts from `start`.
fn owed_until(terms: Option<RetentionTerms>, category: Category, start: Minute) -> Timestamp {
    terms
        .map(|terms| terms.of(category).min)
        .filter(|days| *days > 0)
        .map_or(Timestamp(0), |days| start.start().plus(DAY * days))
}

/// Reads the ids of a subject's records of one minute, unless they are retracted. The index of ids
/// has none of an erased subject's.
fn stored_ids(
    store: &dyn ReadStore,
    periods: &[(u32, PeriodStatistics)],
    subject: SubjectPseudonym,
    minute: Minute,
) -> Result<BTreeSet<RecordId>, StoreError> {
    let retracted = Retracted::read(store)?;
    let mut ids = BTreeSet::new();
    for (period, statistics) in periods {
        if (statistics.first_minute..=statistics.last_minute).contains(&minute) {
            let from = subject_bound(&subject, minute).to_vec();
            for record in list_records(store, subject, *period, from, minute) {
                let record = record?;
                let place = (*period, record.position);
                if !retracted.has_record(store, &subject, record.category, minute, place)? {
                    ids.insert(record.read(store)?.1.record);
                }
            }
        }
    }
    Ok(ids)
}

/// Stops awaiting a subject's late numbers once nothing could keep one. Until then, it returns the
/// time at which to check again.
pub(super) fn review(
    machine: &mut Machine<'_>,
    terms: Option<RetentionTerms>,
    subject: &SubjectPseudonym,
) -> Result<Option<Timestamp>, StoreError> {
    let Some(erased) = late_records::awaited_until(machine.reader(), subject)? else {
        return Ok(None);
    };
    let now = machine.deletion_time();
    let owed_until = owed_until(terms, Category::Phone, erased.minute);
    if now < owed_until {
        return Ok(Some(owed_until));
    }

    let scope = Guard::new(machine.reader(), now).scope_about(subject)?;
    if scope.iter().any(has_numbers) {
        return Ok(Some(now.plus(RECHECK_HELD)));
    }
    late_records::stop_awaiting(machine, subject)?;
    Ok(None)
}

/// Keeps the times of the phone records that are about to be deleted, because each ends an earlier
/// number that is still awaited.
pub(super) fn keep_ends(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    gone: &[(u32, Vec<PlacedRecord>)],
) -> Result<(), StoreError> {
    let Some(erased) = late_records::awaited_until(machine.reader(), subject)? else {
        return Ok(());
    };

    let mut places = BTreeSet::new();
    for (period, records) in gone {
        let covered = records
            .iter()
            .filter(|(_, record)| record.minute <= erased.minute);
        places.extend(covered.map(|(position, _)| (*period, *position)));
    }

    let periods = number_periods(machine.reader())?;
    reports::keep_starts(machine, &periods, subject, &places)
}

//! Deletes phone numbers whose retention counts from their end (docs/explanation/cryptography.md
//! section 16).
//!
//! ```text
//! a scheduled check is due -> read the account's phone records
//!   -> delete the numbers that ended long enough ago, and old confirmations that only repeat one
//! ```
//! The first and the last confirmation of a number in use always stay. The first answers orders
//! about earlier times, and the last one those about the present.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::numbers::NumberEnd;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::schedule::DAY;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use super::cohorts::Allowance;
use super::guard::Guard;
use super::{RECHECK_HELD, backdated, count_deleted, erase};
use crate::compat::Feature;
use crate::keys::certificates;
use crate::machine::Machine;
use crate::records::indexes;
use crate::records::numbers::endings::{self, DeletedMinutes};
use crate::records::numbers::{
    NumberRecord, checks, number_periods, number_records, number_records_as_of, reports,
};
use crate::records::removal_budget::Removal;
use crate::state::rows::{PeriodStatistics, Place, PlacedRecord, corrupt, read, rows_after};
use crate::state::tables::{Position, STATISTICS, records};

/// The maximum number of accounts that one command checks. Each takes a lookup in every key period
/// that has phone records.
const ACCOUNTS_PER_STEP: usize = 1024;

/// Tells from which minute the retention of each of a subject's records counts.
#[derive(Default)]
pub(crate) struct Clock {
    /// For each phone record, when the account stopped using its number. The map is empty if the
    /// policy counts retention from a number's confirmation.
    ends: BTreeMap<Place, NumberEnd>,
    /// The minute of the next confirmation, for each record that only repeats its number.
    repeated: BTreeMap<Place, Minute>,
    counts_from_end: bool,
}

impl Clock {
    pub(crate) fn read(
        store: &dyn ReadStore,
        terms: &RetentionTerms,
        subject: &SubjectPseudonym,
    ) -> Result<Self, StoreError> {
        Self::read_as_of(store, terms, subject, Timestamp(u64::MAX))
    }

    /// Works like [`Self::read`], but ignores the endings that arrived after the log time
    /// `arrived`.
    pub(super) fn read_as_of(
        store: &dyn ReadStore,
        terms: &RetentionTerms,
        subject: &SubjectPseudonym,
        arrived: Timestamp,
    ) -> Result<Self, StoreError> {
        let mut clock = Self::default();
        if terms.keeps_numbers_in_use {
            clock.counts_from_end = true;
            for phone in number_records_as_of(store, &number_periods(store)?, subject, arrived)? {
                let place = (phone.period, phone.position);
                clock.ends.insert(place, phone.span.end);
                clock
                    .repeated
                    .extend(phone.repeated_at.map(|next| (place, next)));
            }
        }
        Ok(clock)
    }

    /// Returns whether a phone record's retention counts from an end that its account's history
    /// lacks.
    pub(crate) fn lacks(&self, place: Place) -> bool {
        self.counts_from_end && !self.ends.contains_key(&place)
    }

    /// Returns the minute from which `max_days` counts for a record of `minute`, or `None` if the
    /// record stays for as long as its number is in use.
    pub(crate) fn expiry_start(&self, place: Place, minute: Minute) -> Option<Minute> {
        let repeated = self.repeated.get(&place).copied();
        repeated.into_iter().chain(self.start(place, minute)).min()
    }

    /// Returns the minute from which the retention of a record of `minute` counts, or `None` if it
    /// is a phone number that is still in use.
    pub(crate) fn start(&self, place: Place, minute: Minute) -> Option<Minute> {
        self.ends
            .get(&place)
            .map_or(Some(minute), |end| end.minute())
    }
}

pub(super) fn record_at(
    store: &dyn ReadStore,
    (period, position): Place,
) -> Result<Option<SealedRecord>, StoreError> {
    let table = records(period);
    store
        .get(table, &position.key())?
        .map(|row| SealedRecord::from_row(&row).map_err(|_| corrupt(table)))
        .transpose()
}

/// The result of checking some accounts for phone records that are past their retention.
#[derive(Default)]
struct Findings {
    /// The records to delete, by key period.
    gone: BTreeMap<u32, Vec<PlacedRecord>>,
    /// Those of the records to delete whose number has ended.
    ended: DeletedMinutes,
    /// The records to delete that are in their number's first minute, by subject.
    starts: BTreeMap<SubjectPseudonym, BTreeSet<Place>>,
    /// The later checks for former phone numbers to schedule, each with its minute and the record
    /// that it names.
    again: Vec<(Minute, Place)>,
}

/// Checks the next accounts that are scheduled to have their former phone numbers deleted. Returns
/// how many records it deleted, or `None` if no check was due.
pub(super) fn check(
    machine: &mut Machine<'_>,
    terms: &RetentionTerms,
) -> Result<Option<u32>, StoreError> {
    let places = checks::take_due(machine, terms, ACCOUNTS_PER_STEP)?;
    if places.is_empty() {
        return Ok(None);
    }

    let mut allowance = Allowance::read(machine, Removal::FormerNumber)?;
    let findings = examine(machine, terms, places, &mut allowance)?;
    allowance.save(machine)?;

    if machine.has(Feature::UnconfirmedEndings)? {
        let periods = number_periods(machine.reader())?;
        for (subject, places) in &findings.starts {
            reports::keep_starts(machine, &periods, subject, places)?;
        }
    }

    let mut deleted = 0;
    for (period, mut gone) in findings.gone {
        gone.sort_unstable_by_key(|(position, _)| *position);
        deleted += delete(machine, period, &gone)?;
    }

    endings::after_deletion(machine, &findings.ended, |_| true)?;
    for (minute, place) in findings.again {
        checks::schedule(machine, minute, place)?;
    }

    Ok(Some(deleted))
}

fn examine(
    machine: &Machine<'_>,
    terms: &RetentionTerms,
    places: Vec<Place>,
    allowance: &mut Allowance,
) -> Result<Findings, StoreError> {
    let store = machine.reader();
    let mut subjects = BTreeSet::new();
    for place in places {
        subjects.extend(record_at(store, place)?.map(|record| record.subject));
    }

    let now = machine.deletion_time();
    let is_due = |minute: Minute| terms.due_at(Category::Phone, minute) <= now;

    // A check that is scheduled under this minute is due after `RECHECK_HELD`.
    let tomorrow = now.plus(RECHECK_HELD).minus(DAY * terms.phone.max).minute();
    let periods = number_periods(store)?;
    let mut guard = Guard::new(store, now);
    let has_order = machine.has(Feature::OrderedEvents)?;

    let mut findings = Findings::default();
    for subject in subjects {
        let history = number_records(store, &periods, &subject)?;

        // Records of ordinary key periods are lost when their keys are destroyed. So always keep a
        // phone number's first and last record in lasting periods, even if ordinary periods have
        // earlier or later ones.
        let mut outermost: BTreeMap<Minute, [Place; 2]> = BTreeMap::new();
        for phone in &history {
            if certificates::period(store, phone.period)?.is_lasting() {
                let place = (phone.period, phone.position);
                outermost.entry(phone.span.from).or_insert([place; 2])[1] = place;
            }
        }

        let ends = backdated::trusted_ends(store, &history)?;

        // Once a record waits for the budget, the later ones wait too. Its replacement would
        // otherwise be deleted first, and it would then look as if it had never been replaced.
        let mut is_over_budget = false;
        let mut is_paid = false;

        // The minute of the last record whose deletion is delayed, and the start of its retention.
        // Later records of that minute wait with it, because only they show that it has ended.
        let mut delayed: Option<(Minute, Minute)> = None;
        for phone in &history {
            let place = (phone.period, phone.position);
            let end = ends.get(&place).copied();
            let has_ended = end.is_some_and(is_due);
            let is_outermost = outermost
                .get(&phone.span.from)
                .is_some_and(|places| places.contains(&place));
            let is_spare = !is_outermost && phone.repeated_at.is_some_and(is_due);

            if !has_ended && !is_spare {
                // The phone number's end may have been recorded before this group began to schedule
                // checks for former numbers, so schedule one now.
                if phone.minute == phone.span.from {
                    findings.again.extend(end.map(|end| (end, place)));
                }
                continue;
            }

            let mut is_charged = false;
            if has_ended && let Some(end) = end {
                let mut start = backdated::retention_start(store, terms, phone, end)?;
                if let Some((_, earlier)) = delayed.filter(|(minute, _)| *minute == phone.minute) {
                    start = start.max(earlier);
                }
                if !is_due(start) {
                    delayed = has_order.then_some((phone.minute, start));
                    findings.again.push((start, place));
                    continue;
                }

                is_charged = backdated::needs_budget(store, phone)?;
            }

            let record = record_at(store, place)?.ok_or_else(|| corrupt(records(phone.period)))?;
            let is_kept = guard.keeps(&record)?;
            if is_charged && !is_kept && !is_paid && !is_over_budget {
                is_paid = allowance.take(machine, earliest_place(&history).unwrap_or(place))?;
                is_over_budget = !is_paid;
            }
            if is_over_budget || is_kept {
                findings.again.push((tomorrow, place));
                continue;
            }

            let placed = [(phone.position, record)];
            if has_ended {
                endings::note_deleted(store, &mut findings.ended, phone.period, &placed)?;
                if phone.minute == phone.span.from {
                    findings.starts.entry(subject).or_default().insert(place);
                }
            }

            findings
                .gone
                .entry(phone.period)
                .or_default()
                .extend(placed);
        }
    }

    Ok(findings)
}

/// Returns the place of the phone record that arrived first.
pub(super) fn earliest_place(history: &[NumberRecord]) -> Option<Place> {
    history
        .iter()
        .min_by_key(|phone| phone.position)
        .map(|phone| (phone.period, phone.position))
}

/// Deletes records of one period, which must be sorted by position, and logs their number.
fn delete(
    machine: &mut Machine<'_>,
    period: u32,
    gone: &[PlacedRecord],
) -> Result<u32, StoreError> {
    erase(machine, period, gone)?;
    indexes::drop_after_sweep(machine, period, gone)?;
    let records = gone.len() as u64;
    let kid = certificates::period(machine.reader(), period)?.kid;
    machine.log(LeafContent::Swept { kid, records })?;
    Ok(u32::try_from(records).unwrap_or(u32::MAX))
}

/// Deletes the next records of a period whose keys are destroyed, for as long as it has phone
/// records. Returns how many it deleted, or `None` once the period can be dropped as a whole.
///
/// # Security
/// A number in a lasting period may have been replaced or ended by one of these records. Dropping
/// them unseen would put that number back into force for ever.
pub(crate) fn clear(machine: &mut Machine<'_>, period: u32) -> Result<Option<u32>, StoreError> {
    let store = machine.reader();
    let statistics: Option<PeriodStatistics> = read(store, STATISTICS, &period.to_be_bytes())?;
    if !checks::are_used(store)? || statistics.is_none_or(|statistics| statistics.phones == 0) {
        return Ok(None);
    }

    let table = records(period);
    let gone = rows_after(store, table, &[], ACCOUNTS_PER_STEP)?
        .iter()
        .map(|(key, row)| {
            Position::from_key_tail(key)
                .zip(SealedRecord::from_row(row).ok())
                .ok_or_else(|| corrupt(table))
        })
        .collect::<Result<Vec<PlacedRecord>, StoreError>>()?;

    let periods = number_periods(store)?;
    let mut ended = DeletedMinutes::new();
    endings::note_deleted(store, &mut ended, period, &gone)?;

    for (subject, minutes) in &mut ended {
        for phone in number_records(store, &periods, subject)? {
            // Losing a record changes no other number's end if it only repeats a number in use, or
            // if another period has a record of the same minute.
            let repeats = phone.span.from < phone.minute && phone.span.end == NumberEnd::Open;
            if repeats || phone.period != period {
                minutes.remove(&phone.minute);
            }
        }
    }

    let deleted = delete(machine, period, &gone)?;
    count_deleted(machine, u64::from(deleted))?;
    endings::after_deletion(machine, &ended, |_| true)?;
    Ok(Some(deleted))
}

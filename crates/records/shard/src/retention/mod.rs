//! Deletes the records that are older than the policy allows, unless a hold or an open request
//! needs them. The leader proposes this sweep in small steps. The submodules erase records at a
//! subject's request, decide which records are protected, and handle retention in partitioned
//! jurisdictions.
//!
//! ```text
//! index new requests -> pick the period that is due -> examine up to RECORDS_PER_STEP records
//!   -> save the position -> at the period's end, log how many records were deleted
//! ```
//! A pass finds the due records in the period's [`sweep_queue`], and does not read the others.
//!
//! When a record is deleted, its leaf hash stays with its block's manifest, because the inclusion
//! proofs of its neighbours need it. A record's minute decides when it is due. The sweep cannot
//! drop whole key periods, because the phone numbers and IP addresses of one day are due at
//! different times. Every sweep checks the open requests, so a request protects its records even
//! without a hold.
//!
//! Phone numbers that stay while they are in use are not found by such passes: see [`numbers`].

pub(crate) mod account_deletions;
pub(crate) mod backdated;
mod batch;
mod cohorts;
pub(crate) mod guard;
pub(crate) mod late;
pub(crate) mod numbers;
pub(crate) mod partitioned;
pub(crate) mod purge;
pub(crate) mod retracted;
pub(crate) mod retraction_holds;
pub(crate) mod retraction_size;
pub(crate) mod subject_erasure;
pub(crate) mod subject_records;

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_envelope::block::{BorrowedRecord, LeafHasher};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Timestamp};
use serde::{Deserialize, Serialize};

use crate::cases::held_index::note_requests;
use crate::clock_jump::deletion_time;
use crate::keys::{certificates, erasures};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::records::numbers::{checks, endings};
use crate::records::reader::RecordReader;
use crate::records::retracted::reused_ids;
use crate::records::{indexes, late_records, sweep_queue, tokens};
use crate::state::rows::{
    PeriodStatistics, PlacedRecord, corrupt, read, read_numbered, statistics, write,
};
use crate::state::tables::{
    Position, STATISTICS, SWEEP, SWEPT, UNLOGGED, block_key, manifests, record_ids, records,
    subject_key, subjects,
};

use crate::administration::retention_terms::retention_terms;

/// The maximum number of records that one command examines. This is one full block, so that a step
/// of the sweep costs no more than a write.
const RECORDS_PER_STEP: usize = 4096;
/// The delay before records that are due but held are checked again.
const RECHECK_HELD: Duration = Duration::from_hours(24);
/// The minimum delay before a period is swept again because it has received old records since its
/// last sweep.
const RECHECK_GROWN: Duration = Duration::from_hours(1);
/// The minimum interval between two leaves that log deletions from one key period, whose records
/// may become due minute by minute.
const LOG_INTERVAL: Duration = Duration::from_hours(1);
/// A timestamp that is later than every real one.
const NEVER: Timestamp = Timestamp(u64::MAX);

/// The progress of the retention sweep.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct SweepRow {
    /// Requests up to this number have been added to the index that protects records from deletion.
    requests: u32,
    pass: Option<Pass>,
    /// The number of records deleted since the shard was created.
    deleted: u64,
}

/// The sweep's current pass through one key period.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Pass {
    period: u32,
    terms: RetentionTerms,
    after: Option<[u8; 8]>,
    next: Timestamp,
    held: u64,
}

/// The result of the last completed pass through a key period.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct SweptRow {
    terms: RetentionTerms,
    looked_at: Timestamp,
    /// The time at which the period's next record becomes due.
    next: Timestamp,
    records: u64,
    /// The number of records that were due but held.
    held: u64,
}

/// The status of retention in a shard.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RetentionView {
    /// The retention terms in force, if the policy has any.
    pub terms: Option<RetentionTerms>,
    /// The number of records deleted since the shard was created, by sweeps and at subjects'
    /// requests.
    pub deleted: u64,
    /// The number of records that are due but held, according to the last pass through each period.
    pub held: u64,
    /// The number of records in the periods that wait for a sweep.
    pub unswept: u64,
    /// The time since which the longest-waiting period has been due for a sweep.
    pub due_since: Option<Timestamp>,
    /// The number of key periods that were deleted after their keys were destroyed.
    pub shredded: u64,
}

/// Returns the time at which a period should be swept next.
fn next_sweep_at(
    terms: &RetentionTerms,
    statistics: &PeriodStatistics,
    swept: Option<&SweptRow>,
    has_grown: bool,
) -> Timestamp {
    if statistics.records == 0 {
        return NEVER;
    }
    let first = |category| terms.due_at(category, statistics.first_minute);
    let earliest = first(Category::Ip).min(first(Category::Phone));
    match swept {
        Some(swept) if swept.terms != *terms => earliest,
        Some(swept) if swept.records == statistics.records && !has_grown => swept.next,
        // Records that arrived after the last pass may be older than those that it saw.
        Some(swept) => swept
            .next
            .min(earliest.max(swept.looked_at.plus(RECHECK_GROWN))),
        None => earliest,
    }
}

/// The next sweep of one key period.
struct ScheduledSweep {
    due: Timestamp,
    period: u32,
    statistics: PeriodStatistics,
}

/// Returns the next sweep of every period with records. If numbers stay while they are in use,
/// lasting periods are left out.
fn sweep_schedule(
    store: &dyn ReadStore,
    terms: &RetentionTerms,
) -> Result<Vec<ScheduledSweep>, StoreError> {
    let mut schedule = Vec::new();
    for (period, statistics) in statistics(store)? {
        if terms.keeps_numbers_in_use && certificates::period(store, period)?.is_lasting() {
            continue;
        }
        let swept: Option<SweptRow> = read(store, SWEPT, &period.to_be_bytes())?;
        let has_grown = sweep_queue::load(store, period)?.is_some_and(|state| state.has_grown);
        let due = next_sweep_at(terms, &statistics, swept.as_ref(), has_grown);
        schedule.push(ScheduledSweep {
            due,
            period,
            statistics,
        });
    }
    Ok(schedule)
}

/// Returns the status of retention at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn view(store: &dyn ReadStore, now: Timestamp) -> Result<RetentionView, StoreError> {
    let row: SweepRow = read(store, SWEEP, &[])?.unwrap_or_default();
    let mut view = RetentionView {
        terms: retention_terms(store, now)?.ok(),
        deleted: row
            .deleted
            .saturating_sub(late_records::count_deleted(store)?),
        shredded: erasures::count_shredded(store)?,
        ..RetentionView::default()
    };

    for (_, swept) in read_numbered::<SweptRow>(store, SWEPT)? {
        view.held += swept.held;
    }

    let Some(terms) = view.terms else {
        return Ok(view);
    };

    let now = deletion_time(store, now)?;
    view.due_since = checks::due_since(store, &terms, now)?;
    for sweep in sweep_schedule(store, &terms)? {
        if sweep.due <= now {
            let late = late_records::count(store, sweep.period)?;
            view.unswept += sweep.statistics.records.saturating_sub(late.records);
            view.due_since = Some(
                view.due_since
                    .map_or(sweep.due, |since| since.min(sweep.due)),
            );
        }
    }

    Ok(view)
}

/// Returns the retention terms by which this group deletes records now, or rejects the command if
/// there are none.
fn check_terms(machine: &Machine<'_>) -> Result<RetentionTerms, Stop> {
    Ok(retention_terms(machine.reader(), machine.stamp)??)
}

/// Runs one step of the retention sweep.
pub(crate) fn sweep(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let terms = check_terms(machine)?;
    let mut row: SweepRow = read(machine.reader(), SWEEP, &[])?.unwrap_or_default();
    row.requests = note_requests(machine, row.requests)?;

    let checked = numbers::check(machine, &terms)?;
    let numbers_deleted = checked.unwrap_or(0);
    row.deleted += u64::from(numbers_deleted);
    if machine.store.get(UNLOGGED, &[])?.is_none() {
        write(machine.store, UNLOGGED, &[], &0u64)?;
    }

    let pass = match row.pass.take() {
        Some(pass) if pass.terms == terms => Some(pass),
        given_up => {
            if let Some(pass) = given_up {
                log_swept(machine, pass.period)?;
            }

            let pass = next_pass(machine, terms)?;
            if let Some(pass) = &pass {
                sweep_queue::begin_pass(machine, pass.period)?;
            }

            pass
        }
    };

    let Some(mut pass) = pass else {
        write(machine.store, SWEEP, &[], &row)?;
        return Ok(Outcome::Swept {
            deleted: numbers_deleted,
            more: checked.is_some(),
        });
    };

    let batch::BatchResult { mut gone, finished } = batch::examine(machine, &mut pass)?;
    if terms.keeps_numbers_in_use {
        leave_numbers_to_checks(machine, pass.period, &mut gone)?;
    }

    let mut numbers = endings::DeletedMinutes::new();
    endings::note_deleted(machine.reader(), &mut numbers, pass.period, &gone)?;
    erase(machine, pass.period, &gone)?;
    end_older_numbers(machine, &terms, &numbers)?;
    indexes::drop_after_sweep(machine, pass.period, &gone)?;

    // The count is at most `RECORDS_PER_STEP`, so it fits.
    let deleted = gone.len() as u32;
    row.deleted += u64::from(deleted);

    let unlogged = unlogged_deletions(machine)? + u64::from(deleted);
    write(machine.store, UNLOGGED, &[], &unlogged)?;
    if finished {
        if log_swept(machine, pass.period)? {
            let later = machine.deletion_time().plus(LOG_INTERVAL);
            pass.next = pass.next.max(later);
        }
        finish(machine, &pass)?;
    } else {
        row.pass = Some(pass);
    }

    write(machine.store, SWEEP, &[], &row)?;
    Ok(Outcome::Swept {
        deleted: deleted.saturating_add(numbers_deleted),
        more: true,
    })
}

/// Removes the phone records from `gone`, the records about to be deleted, and schedules a check of
/// their accounts instead. These numbers were confirmed long ago, but may still be in use.
fn leave_numbers_to_checks(
    machine: &mut Machine<'_>,
    period: u32,
    gone: &mut Vec<PlacedRecord>,
) -> Result<(), StoreError> {
    checks::begin(machine)?;
    for (position, record) in
        gone.extract_if(.., |(_, candidate)| candidate.category == Category::Phone)
    {
        checks::schedule(machine, record.minute, (period, position))?;
    }
    Ok(())
}

/// Marks an account's earlier phone numbers as ended, so that deleting these later records does not
/// make an earlier number look current again. An earlier number is itself due for deletion. Unless
/// a hold protects it, only the key periods that will be swept soon need to be read.
fn end_older_numbers(
    machine: &mut Machine<'_>,
    terms: &RetentionTerms,
    deleted: &endings::DeletedMinutes,
) -> Result<(), StoreError> {
    if deleted.is_empty() {
        return Ok(());
    }
    let soon = machine
        .deletion_time()
        .plus(LOG_INTERVAL.max(RECHECK_GROWN));
    let due: BTreeSet<u32> = sweep_schedule(machine.reader(), terms)?
        .into_iter()
        .filter(|sweep| sweep.due <= soon)
        .map(|sweep| sweep.period)
        .collect();
    endings::after_deletion(machine, deleted, |period| due.contains(&period))
}

/// Returns the number of records that the current pass has deleted and not logged yet.
fn unlogged_deletions(machine: &Machine<'_>) -> Result<u64, StoreError> {
    Ok(read(machine.reader(), UNLOGGED, &[])?.unwrap_or_default())
}

/// Logs how many records a finished pass deleted from a period, if it deleted any. Returns whether
/// it logged a leaf.
fn log_swept(machine: &mut Machine<'_>, period: u32) -> Result<bool, StoreError> {
    let records = unlogged_deletions(machine)?;
    if records == 0 {
        return Ok(false);
    }
    let kid = certificates::period(machine.reader(), period)?.kid;
    machine.log(LeafContent::Swept { kid, records })?;
    write(machine.store, UNLOGGED, &[], &0u64)?;
    Ok(true)
}

/// Resets the number of the last indexed request, because a log that continues under a new origin
/// numbers its requests from one again.
pub(crate) fn begin_anew(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let mut row: SweepRow = read(machine.reader(), SWEEP, &[])?.unwrap_or_default();
    row.requests = 0;
    write(machine.store, SWEEP, &[], &row)
}

/// Adds the records of a period that was dropped as a whole to the count of deleted records.
pub(crate) fn count_deleted(machine: &mut Machine<'_>, records: u64) -> Result<(), StoreError> {
    let mut row: SweepRow = read(machine.reader(), SWEEP, &[])?.unwrap_or_default();
    row.deleted += records;
    write(machine.store, SWEEP, &[], &row)
}

/// Starts a pass through the period that has waited longest for a sweep.
fn next_pass(machine: &Machine<'_>, terms: RetentionTerms) -> Result<Option<Pass>, StoreError> {
    let now = machine.deletion_time();
    let first = sweep_schedule(machine.reader(), &terms)?
        .into_iter()
        .filter(|sweep| sweep.due <= now)
        .min_by_key(|sweep| (sweep.due, sweep.period));
    Ok(first.map(|sweep| Pass {
        period: sweep.period,
        terms,
        after: None,
        next: NEVER,
        held: 0,
    }))
}

fn finish(machine: &mut Machine<'_>, pass: &Pass) -> Result<(), StoreError> {
    let key = pass.period.to_be_bytes();
    let statistics: Option<PeriodStatistics> = read(machine.reader(), STATISTICS, &key)?;
    let swept = SweptRow {
        terms: pass.terms,
        looked_at: machine.deletion_time(),
        next: pass.next,
        records: statistics.map_or(0, |statistics| statistics.records),
        held: pass.held,
    };
    write(machine.store, SWEPT, &key, &swept)
}

/// Deletes records of one period, which must be sorted by position.
fn erase(machine: &mut Machine<'_>, period: u32, gone: &[PlacedRecord]) -> Result<(), StoreError> {
    if gone.is_empty() {
        return Ok(());
    }

    let is_same_block =
        |(a, _): &PlacedRecord, (b, _): &PlacedRecord| (a.session, a.block) == (b.session, b.block);
    let late = late_records::unmark(machine, period, gone)?;
    let reused = reused_ids(machine.reader(), period, gone)?;

    for block in gone.chunk_by(is_same_block) {
        erase_in_block(machine, period, block, &late)?;
    }

    for (id, row) in reused {
        machine.store.put(record_ids(period), &id.0, &row)?;
    }

    tokens::erase(machine, period, gone)?;
    crate::records::numbers::erase(machine, period, gone)?;

    let count = gone.len() as u64;
    let is_phone = |(_, record): &&PlacedRecord| record.category == Category::Phone;
    let phones = gone.iter().filter(is_phone).count() as u64;

    let key = period.to_be_bytes();
    let mut statistics: PeriodStatistics =
        read(machine.reader(), STATISTICS, &key)?.ok_or_else(|| corrupt(STATISTICS))?;
    statistics.records = statistics.records.saturating_sub(count);
    statistics.phones = statistics.phones.saturating_sub(phones);
    machine.state.records = machine.state.records.saturating_sub(count);
    machine.state.phones = machine.state.phones.saturating_sub(phones);

    write(machine.store, STATISTICS, &key, &statistics)
}

/// Deletes records of one block, and stores their leaf hashes with its manifest. The records at the
/// positions in `late` have no row in the index of ids.
fn erase_in_block(
    machine: &mut Machine<'_>,
    period: u32,
    gone: &[PlacedRecord],
    late: &BTreeSet<Position>,
) -> Result<(), StoreError> {
    let Some((first, _)) = gone.first() else {
        return Ok(());
    };

    let mut reader = RecordReader::new(machine.reader(), machine.state.shard);
    let (manifest, place) = reader.block(period, *first)?;
    let mut manifest = manifest.clone();
    let mut hasher = LeafHasher::new(place);

    let mut row = Vec::new();
    for (position, record) in gone {
        row.clear();
        record.write_row(&mut row);
        let borrowed = BorrowedRecord::from_row(&row).map_err(|_| corrupt(records(period)))?;
        let leaf = hasher.leaf(position.index, &borrowed);
        manifest.dropped.push((position.index, leaf.into()));

        let minute = record.minute;
        let category = record.category;
        let index_key = subject_key(&record.subject, minute, category, *position);
        machine.store.delete(records(period), &position.key())?;
        machine.store.delete(subjects(period), &index_key)?;
        if !late.contains(position) {
            machine.store.delete(record_ids(period), &record.record.0)?;
        }
    }

    manifest.dropped.sort_unstable_by_key(|(index, _)| *index);
    let key = block_key(first.session, first.block);
    write(machine.store, manifests(period), &key, &manifest)
}

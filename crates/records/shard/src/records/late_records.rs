//! The bookkeeping for *late* records, which arrived after their subject's erasure and are stored
//! all the same. [`crate::retention::late`] decides which those are.
//!
//! # Security
//! A late record is stored only for a hold or a legal duty, so it must not show in any count. Its
//! period's statistics include it, because lookups rely on them. The shard's own counts leave it
//! out, and its mark says so when it is deleted. Its id is in no index.

use std::collections::BTreeSet;

use bailiwick_envelope::rank::EventTime;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, RecordId, SubjectPseudonym};
use serde::{Deserialize, Serialize};

use super::tombstones;
use crate::compat::Feature;
use crate::machine::Machine;
use crate::state::rows::{PlacedRecord, read, write};
use crate::state::tables::{AWAITED_NUMBERS, Position, late_marks};

/// A record of an incoming block that a tombstone covers.
pub(crate) struct LateRecord {
    /// The record's index in its block.
    pub(crate) index: u16,
    pub(crate) id: RecordId,
    pub(crate) subject: SubjectPseudonym,
    pub(crate) category: Category,
    pub(crate) time: EventTime,
}

/// Returns the indices of the late records that must be stored.
pub(crate) type Chooser = fn(&mut Machine<'_>, &[LateRecord]) -> Result<BTreeSet<u16>, StoreError>;

/// The numbers of late records in a key period.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct LateCount {
    pub(crate) records: u64,
    pub(crate) phones: u64,
}

/// Counts a period's late records.
pub(crate) fn count(store: &dyn ReadStore, period: u32) -> Result<LateCount, StoreError> {
    Ok(read(store, late_marks(period), &[])?.unwrap_or_default())
}

/// Counts the late records that have been deleted since the shard was created.
pub(crate) fn count_deleted(store: &dyn ReadStore) -> Result<u64, StoreError> {
    Ok(read(store, AWAITED_NUMBERS, &[])?.unwrap_or_default())
}

fn add_deleted(machine: &mut Machine<'_>, records: u64) -> Result<(), StoreError> {
    let deleted = count_deleted(machine.reader())? + records;
    write(machine.store, AWAITED_NUMBERS, &[], &deleted)
}

pub(crate) fn is_late(
    store: &dyn ReadStore,
    period: u32,
    position: Position,
) -> Result<bool, StoreError> {
    Ok(store.get(late_marks(period), &position.key())?.is_some())
}

/// Marks a record that has just been stored as late.
pub(crate) fn mark(
    machine: &mut Machine<'_>,
    period: u32,
    position: Position,
    category: Category,
) -> Result<(), StoreError> {
    let mut late = count(machine.reader(), period)?;
    late.records += 1;
    late.phones += u64::from(category == Category::Phone);
    let table = late_marks(period);
    machine.store.put(table, &position.key(), &[])?;
    write(machine.store, table, &[], &late)
}

/// Removes the marks of records that are about to be deleted, and returns the positions of the late
/// ones. It adds those to the shard's counts, from which the caller subtracts all of `gone`.
pub(crate) fn unmark(
    machine: &mut Machine<'_>,
    period: u32,
    gone: &[PlacedRecord],
) -> Result<BTreeSet<Position>, StoreError> {
    let mut late = count(machine.reader(), period)?;
    let mut positions = BTreeSet::new();
    if late.records == 0 {
        return Ok(positions);
    }

    for (position, record) in gone {
        if is_late(machine.reader(), period, *position)? {
            machine.store.delete(late_marks(period), &position.key())?;
            positions.insert(*position);
            let phones = u64::from(record.category == Category::Phone);
            late.records = late.records.saturating_sub(1);
            late.phones = late.phones.saturating_sub(phones);
            machine.state.records += 1;
            machine.state.phones += phones;
        }
    }

    add_deleted(machine, positions.len() as u64)?;
    write(machine.store, late_marks(period), &[], &late)?;
    Ok(positions)
}

/// Works like [`unmark`] for a period that is about to be dropped as a whole.
pub(crate) fn forget(machine: &mut Machine<'_>, period: u32) -> Result<(), StoreError> {
    let Some(late) = read::<LateCount>(machine.reader(), late_marks(period), &[])? else {
        return Ok(());
    };
    machine.state.records += late.records;
    machine.state.phones += late.phones;
    add_deleted(machine, late.records)?;
    machine.store.drop_table(late_marks(period))
}

/// The erased time for which a subject's late numbers are awaited.
///
/// A number is worth keeping only together with the event that ended it. For as long as this row
/// exists, the shard therefore keeps all endings of that time, and the times of the numbers that it
/// deletes or refuses.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct AwaitedRow {
    /// The tombstone of an earlier erasure, whose endings may be gone.
    after: Option<EventTime>,
    until: EventTime,
}

fn awaited(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
) -> Result<Option<AwaitedRow>, StoreError> {
    read(store, AWAITED_NUMBERS, &tombstones::key(subject))
}

/// Begins to await a subject's late numbers, if its tombstone has just moved on from `previous`.
pub(crate) fn await_numbers(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    previous: Option<EventTime>,
) -> Result<(), StoreError> {
    let moved = tombstones::read(machine.reader(), subject)?.filter(|now| Some(*now) != previous);
    if let Some(until) = moved
        && machine.has(Feature::LateRecords)?
    {
        let after = awaited(machine.reader(), subject)?
            .filter(|row| Some(row.until) == previous)
            .map_or(previous, |row| row.after);
        let key = tombstones::key(subject);
        let row = AwaitedRow { after, until };
        write(machine.store, AWAITED_NUMBERS, &key, &row)?;
    }
    Ok(())
}

/// Returns the time up to which a subject's late numbers are awaited, if they are.
pub(crate) fn awaited_until(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
) -> Result<Option<EventTime>, StoreError> {
    Ok(awaited(store, subject)?.map(|row| row.until))
}

/// Returns whether a subject's late numbers of the time `at` are awaited.
pub(crate) fn is_awaited(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    at: EventTime,
) -> Result<bool, StoreError> {
    Ok(awaited(store, subject)?.is_some_and(|row| {
        tombstones::covers(Some(row.until), at) && !tombstones::covers(row.after, at)
    }))
}

pub(crate) fn stop_awaiting(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
) -> Result<(), StoreError> {
    let key = tombstones::key(subject);
    machine.store.delete(AWAITED_NUMBERS, &key)
}

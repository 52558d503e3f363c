//! Lists a key period's records by age, so that the retention sweep reads little more than the due
//! ones.
//!
//! ```text
//! key    category u8 | hour's first minute u32 | position 8
//! value  a list of Run
//! ```
//! A block has one row for each kind of record, even if it is part of an import that spans years.
//! The row stands under the hour of its oldest record, and moves on as the sweep deletes them. A
//! sweep thus rewrites each block's manifest only once. The position only makes the key unique.
//!
//! A period that was stored without a queue has none until a sweep has read all its records once.
//! The same goes for a lasting period, which is normally never swept.
//!
//! # Security
//! A row has no subject, id or token, and no time more exact than the hour. It also lists the
//! records that were not stored or are erased, so it does not show which of them a hold has kept.

use std::collections::BTreeMap;

use bailiwick_envelope::block::BorrowedBlock;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute};
use serde::{Deserialize, Serialize};

use crate::compat::Feature;
use crate::machine::Machine;
use crate::state::rows::{PeriodStatistics, read, write};
use crate::state::tables::{Position, STATISTICS, SWEEP_QUEUES, sweep_queue};

/// The state of one key period's queue.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct QueueState {
    /// Whether the queue lists every record of the period. Only then are new blocks added to it.
    pub(crate) is_complete: bool,
    /// Whether a block has arrived since the last pass began.
    pub(crate) has_grown: bool,
    /// The key of the last row that this pass has examined.
    pub(crate) after: Vec<u8>,
}

/// Consecutive records of one block, of the same kind and hour. Both indices are included.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Run {
    pub(crate) hour: Minute,
    pub(crate) first: u16,
    pub(crate) last: u16,
}

/// Adds the record of `minute` that has this index in its block to the end of `runs`.
pub(crate) fn push(runs: &mut Vec<Run>, minute: Minute, index: u16) {
    let hour = Minute(minute.0 - minute.0 % 60);
    match runs.last_mut() {
        Some(run) if run.hour == hour && run.last + 1 == index => run.last = index,
        _ => runs.push(Run {
            hour,
            first: index,
            last: index,
        }),
    }
}

/// Returns the key for these runs of the block that contains `block`, or `None` if there are none.
pub(crate) fn key(category: Category, block: Position, runs: &[Run]) -> Option<Vec<u8>> {
    let Run { hour, first, .. } = runs.iter().min_by_key(|run| run.hour)?;
    let position = Position {
        index: *first,
        ..block
    };
    Some(
        [
            &[category.code()][..],
            &hour.0.to_be_bytes(),
            &position.key(),
        ]
        .concat(),
    )
}

/// A record as the queue knows it.
pub(crate) type Listed = (Position, Category, Minute);

/// Adds records to a period's queue. They must be sorted by position.
pub(crate) fn list(
    machine: &mut Machine<'_>,
    period: u32,
    records: impl IntoIterator<Item = Listed>,
) -> Result<(), StoreError> {
    let mut rows = BTreeMap::<_, Vec<Run>>::new();
    for (position, category, minute) in records {
        let block = Position {
            index: 0,
            ..position
        };
        push(
            rows.entry((category, block)).or_default(),
            minute,
            position.index,
        );
    }

    for ((category, block), runs) in rows {
        if let Some(key) = key(category, block, &runs) {
            write(machine.store, sweep_queue(period), &key, &runs)?;
        }
    }

    Ok(())
}

/// Adds a block to its period's queue, before its records are stored. An ordinary period's first
/// block begins the queue.
pub(crate) fn store(
    machine: &mut Machine<'_>,
    period: u32,
    session: u32,
    block: &BorrowedBlock<'_>,
    is_lasting: bool,
) -> Result<(), StoreError> {
    if !machine.has(Feature::SweepQueues)? {
        return Ok(());
    }

    let mut state = match load(machine.reader(), period)? {
        Some(state) => state,
        None if is_lasting || has_records(machine, period)? => return Ok(()),
        None => QueueState {
            is_complete: true,
            ..QueueState::default()
        },
    };
    if !std::mem::replace(&mut state.has_grown, true) {
        save(machine, period, &state)?;
    }
    if !state.is_complete {
        return Ok(());
    }

    let position = |index| Position {
        session,
        block: block.manifest.block,
        index,
    };
    let records = (0..)
        .zip(&block.records)
        .map(|(index, record)| (position(index), record.category, record.minute));
    list(machine, period, records)
}

fn has_records(machine: &Machine<'_>, period: u32) -> Result<bool, StoreError> {
    let row: Option<PeriodStatistics> = read(machine.reader(), STATISTICS, &period.to_be_bytes())?;
    Ok(row.is_some_and(|statistics| statistics.records > 0))
}

/// Prepares a period's queue for a new pass. That pass fills the queue anew unless it is complete.
pub(crate) fn begin_pass(machine: &mut Machine<'_>, period: u32) -> Result<(), StoreError> {
    if !machine.has(Feature::SweepQueues)? {
        return Ok(());
    }
    let state = QueueState {
        is_complete: load(machine.reader(), period)?.is_some_and(|state| state.is_complete),
        ..QueueState::default()
    };
    if !state.is_complete {
        machine.store.drop_table(sweep_queue(period))?;
    }
    save(machine, period, &state)
}

/// Deletes the queue of a period that is dropped as a whole.
pub(crate) fn forget(machine: &mut Machine<'_>, period: u32) -> Result<(), StoreError> {
    // Replicas compare a checksum of their writes, and stored logs replay without a write here.
    if load(machine.reader(), period)?.is_some() {
        machine.store.delete(SWEEP_QUEUES, &period.to_be_bytes())?;
        machine.store.drop_table(sweep_queue(period))?;
    }
    Ok(())
}

pub(crate) fn load(store: &dyn ReadStore, period: u32) -> Result<Option<QueueState>, StoreError> {
    read(store, SWEEP_QUEUES, &period.to_be_bytes())
}

pub(crate) fn save(
    machine: &mut Machine<'_>,
    period: u32,
    state: &QueueState,
) -> Result<(), StoreError> {
    write(machine.store, SWEEP_QUEUES, &period.to_be_bytes(), state)
}

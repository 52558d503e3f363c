//! How a jurisdiction is divided into partitions, as this group has stored it. The commands that
//! change the division are in [`crate::partitions`].

pub(crate) mod roots;

use std::time::Duration;

use bailiwick_envelope::block::BorrowedRecord;
use bailiwick_envelope::layout::{Layout, LayoutHistory};
use bailiwick_types::Timestamp;
use bailiwick_types::store::{ReadStore, StoreError};
use serde::{Deserialize, Serialize};

use crate::machine::{Machine, Stop};
use crate::rejection::PartitionRejection;
use crate::state::rows::read;
use crate::state::tables::PARTITIONING;

/// The key of the list of growths.
pub(crate) const GROWTHS: &[u8] = b"growths";

/// The key of [`crate::CopiedLayout::erasures_a_day`].
pub(crate) const BUDGET: &[u8] = b"budget";

/// How long a message from the home group outranks those that name a shorter log. A deposed
/// leader's call times out much sooner. Without a limit, one false size would block all later ones.
pub(crate) const OUTRANKS_FOR: Duration = Duration::from_mins(10);

/// A shard's partitioning state. There is no row if the jurisdiction has only one partition.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct PartitioningRow {
    /// The number of partitions with which the jurisdiction was created.
    pub(crate) count: u16,
    /// The size of the home group's log when its state was last copied.
    pub(crate) home_leaves: u64,
}

/// Returns the jurisdiction's first number of partitions and its growths, as this group knows them.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn layout_history(store: &dyn ReadStore) -> Result<LayoutHistory, StoreError> {
    let row: Option<PartitioningRow> = read(store, PARTITIONING, &[])?;
    Ok(match row {
        Some(row) => {
            let growths = read(store, PARTITIONING, GROWTHS)?.unwrap_or_default();
            LayoutHistory::new(row.count, growths)
        }
        None => LayoutHistory::new(1, Vec::new()),
    })
}

/// Returns the jurisdiction's latest layout, as this group knows it.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn layout(store: &dyn ReadStore) -> Result<Layout, StoreError> {
    Ok(layout_history(store)?.latest())
}

/// Returns whether the home group has all records of a key period that ends at `not_after`.
pub(crate) fn is_home_only(
    store: &dyn ReadStore,
    not_after: Timestamp,
) -> Result<bool, StoreError> {
    let history = layout_history(store)?;
    let earliest = history.growths.first();
    Ok(history.first == 1 && earliest.is_none_or(|growth| not_after <= growth.at))
}

/// Returns when a growth added this partition, or `None` if the jurisdiction has always had it.
pub(crate) fn added_at(machine: &Machine<'_>) -> Result<Option<Timestamp>, StoreError> {
    let history = layout_history(machine.reader())?;
    let growth = history.growth_of(machine.state.shard.partition);
    Ok(growth.map(|growth| growth.at))
}

/// Returns the daily budget for erasures that this partition got when it was added, or else 0.
pub(crate) fn inherited_budget(machine: &Machine<'_>) -> Result<u32, StoreError> {
    if machine.state.shard.partition == 0 {
        return Ok(0);
    }
    Ok(read(machine.reader(), PARTITIONING, BUDGET)?.unwrap_or_default())
}

/// Returns the number of partitions in the jurisdiction.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn count(store: &dyn ReadStore) -> Result<u16, StoreError> {
    Ok(layout(store)?.count())
}

/// Rejects a block that has a record whose subject belongs to another partition.
pub(crate) fn check_subjects(
    machine: &Machine<'_>,
    records: &[BorrowedRecord<'_>],
) -> Result<(), Stop> {
    let here = machine.state.shard.partition;
    let history = layout_history(machine.reader())?;
    if history.latest().count() == 1 {
        return Ok(());
    }

    let is_stray = |record: &BorrowedRecord<'_>| {
        !history
            .at_minute(record.minute)
            .of_kinds(&record.subject, &[record.category])
            .any(|partition| partition == here)
    };
    match records.iter().position(is_stray) {
        None => Ok(()),
        // A block has at most 4,096 records.
        Some(index) => Err(PartitionRejection::Subject {
            index: index as u16,
        }
        .into()),
    }
}

pub(crate) fn check_not_home(machine: &Machine<'_>) -> Result<PartitioningRow, Stop> {
    let row: Option<PartitioningRow> = read(machine.reader(), PARTITIONING, &[])?;
    match row {
        Some(row) if machine.state.shard.partition > 0 => Ok(row),
        _ => Err(PartitionRejection::NotFurther.into()),
    }
}

//! Raises the number of a jurisdiction's partitions (docs/decisions/0008-partitions.md).
//!
//! ```text
//! Grow        the home group logs the new number; later requests ask the new partitions too
//! CopyLayout  another partition learns of it; a new one accepts nothing before that
//! ```
//! A partition keeps accepting its subjects' addresses after they have moved on. No record is
//! therefore lost or missed if an edge or a partition hears of a growth late.

use bailiwick_envelope::layout::{Growth, Layout, LayoutHistory};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::proposal::Change;
use bailiwick_types::Timestamp;
use bailiwick_types::limits::HEADER_CLOCK_SKEW;
use bailiwick_types::store::{ReadStore, StoreError};

use crate::administration::changes::pending_changes;
use crate::administration::thefts;
use crate::adoption::adopt;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::{BUDGET, GROWTHS, PartitioningRow, layout_history};
use crate::payloads::CopiedLayout;
use crate::records::removal_budget::Removal;
use crate::rejection::PartitionRejection;
use crate::state::rows::{read, write};
use crate::state::tables::PARTITIONING;

/// The largest daily budget that a new partition inherits. A full group of addresses has as much.
const LARGEST_BUDGET: u32 = 200_000;

/// Returns the home group's message for the other partitions, if the jurisdiction has grown.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn layout_to_copy(store: &dyn ReadStore) -> Result<Option<CopiedLayout>, StoreError> {
    let history = layout_history(store)?;
    if history.growths.is_empty() {
        return Ok(None);
    }
    Ok(Some(CopiedLayout {
        history,
        thefts: thefts::declared(store)?,
        erasures_a_day: read(store, PARTITIONING, BUDGET)?.unwrap_or_default(),
    }))
}

/// Raises the number of partitions in the home group. `first_at` is the time of the same growth
/// before a restore undid it.
pub(crate) fn grow(
    machine: &mut Machine<'_>,
    count: u16,
    first_at: Option<Timestamp>,
) -> Result<Outcome, Stop> {
    let mut history = layout_history(machine.reader())?;
    if history.growths.iter().any(|growth| growth.count == count) {
        return Ok(Outcome::Accepted);
    }

    machine.check_not_frozen()?;
    let present = history.latest().count();
    if history.latest().grown_to(count).is_none() {
        return Err(PartitionRejection::Growth { present, count }.into());
    }

    // A single group has not kept the signatures that other partitions would demand for the policy.
    let has_pending_policy = pending_changes(machine.reader())?
        .iter()
        .any(|(_, row)| matches!(row.change, Change::Policy(_)));
    if present == 1 && has_pending_policy {
        return Err(PartitionRejection::PendingPolicy.into());
    }

    adopt(machine, Feature::Growth.version())?;
    let now = machine.stamp;
    let previous = history.growths.last().map(|growth| growth.at);
    let at = first_at.map_or(now, |at| at.max(previous.unwrap_or(at)).min(now));
    history.growths.push(Growth::new(count, at, now));
    save(machine, &history)?;

    let budget = Removal::Deletion.limit(machine)? / u32::from(count) * u32::from(history.first);
    write(machine.store, PARTITIONING, BUDGET, &budget)?;
    if present == 1 {
        machine.log(LeafContent::Partitions { count: 1 })?;
    }

    machine.log(LeafContent::Partitions { count })?;
    Ok(Outcome::Accepted)
}

/// Stores the layout in a further partition. The growths up to the one that added it decide its
/// subjects, and cannot change afterwards. Later ones do not affect them, so the message needs no
/// signature.
pub(crate) fn copy(machine: &mut Machine<'_>, copied: CopiedLayout) -> Result<Outcome, Stop> {
    let here = machine.state.shard.partition;
    if here == 0 {
        return Err(PartitionRejection::NotFurther.into());
    }

    let mut known = layout_history(machine.reader())?;
    let given = copied.history;
    let is_new = here >= known.latest().count();
    let own_count = known.growth_of(here).map_or(0, |growth| growth.count);
    known.growths.retain(|growth| growth.count <= own_count);

    let fits = if is_new {
        // A growth in the far future would make this partition refuse its addresses for good.
        let latest = machine.stamp.plus(HEADER_CLOCK_SKEW);
        given
            .growth_of(here)
            .is_some_and(|growth| growth.at <= latest)
    } else {
        let start = given
            .growths
            .iter()
            .take(known.growths.len())
            .copied()
            .collect();
        LayoutHistory::new(given.first, start).latest() == known.latest()
    };

    let is_ascending = given
        .growths
        .iter()
        .try_fold(Layout::new(given.first), |layout, growth| {
            layout.grown_to(growth.count)
        })
        .is_some_and(|layout| layout.has_grown() && layout.first() == given.first);
    if !fits || !is_ascending {
        let count = given.latest().count();
        return Err(PartitionRejection::Count { count }.into());
    }

    adopt(machine, Feature::Growth.version())?;
    if is_new {
        known.first = given.first;
        thefts::inherit(machine, copied.thefts)?;
        let budget = copied.erasures_a_day.min(LARGEST_BUDGET);
        write(machine.store, PARTITIONING, BUDGET, &budget)?;
    }

    let later = given.growths.into_iter().skip(known.growths.len());
    known.growths.extend(later);
    save(machine, &known)?;
    Ok(Outcome::Accepted)
}

/// Repeats the leaves about the number of partitions in a log that continues under a new origin.
pub(crate) fn log_all(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let history = layout_history(machine.reader())?;
    if history.latest().count() > 1 {
        let later = history.growths.iter().map(|growth| growth.count);
        for count in [history.first].into_iter().chain(later) {
            machine.log(LeafContent::Partitions { count })?;
        }
    }
    Ok(())
}

fn save(machine: &mut Machine<'_>, history: &LayoutHistory) -> Result<(), StoreError> {
    if machine.reader().get(PARTITIONING, &[])?.is_none() {
        let row = PartitioningRow {
            count: history.first,
            home_leaves: 0,
        };
        write(machine.store, PARTITIONING, &[], &row)?;
    }
    write(machine.store, PARTITIONING, GROWTHS, &history.growths)
}

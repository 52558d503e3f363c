//! Finds the records that match a request's scope. The resulting selection is fixed, so records
//! that are stored later need a new request.

use std::collections::BTreeSet;
use std::ops::Bound;

use bailiwick_envelope::extensions::CarryRules;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::selection::Selection;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, RequestId, ShardId, Timestamp};

use super::searches;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::period_end::SpentPeriods;
use crate::records::in_scope::{Positions, Search, SelectionEntry, read_entries};
use crate::records::last_address::last_address;
use crate::records::numbers::with_carried_under;
use crate::rejection::RequestRejection;
use crate::retention::backdated;
use crate::state::rows::statistics;
use crate::state::tables::{SELECTIONS, selection_key};

/// The records that a request's scope selects.
pub(crate) struct SelectedRecords {
    pub(crate) selection: Selection,
    /// The selected records, in selection order.
    pub(crate) entries: Vec<SelectionEntry>,
    /// The numbers of the selected records' key periods, in ascending order.
    pub(crate) periods: Vec<u32>,
    /// The partitions whose part is empty. This is filled only if the selection was joined from
    /// partitions' parts.
    pub(crate) empty: BTreeSet<u16>,
    /// Whether one of those partitions has records that a search had to skip.
    pub(crate) has_unsearchable_part: bool,
}

impl SelectedRecords {
    /// Builds a request's selection from its entries, which are in order and each come with their
    /// kind of record.
    pub(super) fn from_entries(rd: RequestId, entries: Vec<(SelectionEntry, Category)>) -> Self {
        let inputs = entries
            .iter()
            .map(|(entry, category)| (entry.input, *category));
        let periods: BTreeSet<u32> = entries.iter().map(|(entry, _)| entry.period).collect();
        Self {
            selection: Selection::of(rd, inputs),
            entries: entries.into_iter().map(|(entry, _)| entry).collect(),
            periods: periods.into_iter().collect(),
            empty: BTreeSet::new(),
            has_unsearchable_part: false,
        }
    }
}

/// Rejects a request that selects more records than its cap. Counting stops just above the highest
/// possible cap, so `found` fits in a `u32`.
pub(super) fn check_cap(request: &DisclosureRequest, found: usize) -> Result<(), RequestRejection> {
    let found = found as u32;
    let cap = request.cap;
    if found > cap {
        Err(RequestRejection::OverCap { found, cap })
    } else {
        Ok(())
    }
}

/// Finds the records in a request's scope. From `spent` key periods, it selects only the records
/// that enough approvers can still open. A search selects sessions instead of records, and none
/// from those periods.
///
/// # Errors
/// Rejects the request if it selects more than its cap.
pub(crate) fn find_records(
    machine: &Machine<'_>,
    rd: &RequestId,
    request: &DisclosureRequest,
    rules: &CarryRules,
    spent: &SpentPeriods,
) -> Result<SelectedRecords, Stop> {
    if request.purpose == Purpose::Search {
        return searches::find_sessions(machine, rd, request);
    }

    let store = machine.reader();
    let shard = machine.state.shard;
    // A login can arrive between intake's look-up and the request, which no approver would release.
    for line in request.last_address_lines() {
        if last_address(store, line)? > Some(line.from) && machine.has(Feature::LastAddress)? {
            return Err(RequestRejection::LaterAddress.into());
        }
    }

    let positions = find_positions(store, shard, request, rules, spent, machine.stamp)?;
    check_cap(request, positions.len())?;
    let entries = read_entries(store, shard, positions.into_values())?;
    Ok(SelectedRecords::from_entries(*rd, entries))
}

fn find_positions(
    store: &dyn ReadStore,
    shard: ShardId,
    request: &DisclosureRequest,
    rules: &CarryRules,
    spent: &SpentPeriods,
    stamp: Timestamp,
) -> Result<Positions, StoreError> {
    let mut search = Search::new(store, shard)?;
    for line in &request.scope {
        // An end that was stored after the order must not hide a number by its date either.
        if line.categories.contains(&Category::Phone) && rules.cutoff(&line.subject).is_none() {
            let withheld = backdated::withheld_numbers(store, &line.subject, stamp)?;
            search.withheld.extend(withheld);
        }
    }

    let scope = with_carried_under(store, &request.scope, rules)?;
    for (period, statistics) in statistics(store)? {
        for line in spent.get(&period).unwrap_or(&scope) {
            if search.is_full() {
                return Ok(search.positions);
            }
            let is_disjoint =
                statistics.last_minute < line.from || line.to <= statistics.first_minute;
            if !is_disjoint {
                search.select_line(period, line)?;
            }
        }
    }

    Ok(search.positions)
}

/// Reads up to `limit` entries of a request's selection, starting at index `from`.
pub(crate) fn entries(
    store: &dyn ReadStore,
    rd: &RequestId,
    from: u32,
    limit: u32,
) -> Result<Vec<SelectionEntry>, StoreError> {
    let begin = selection_key(rd, from);
    let end = selection_key(rd, u32::MAX);
    let keys = (Bound::Included(&begin[..]), Bound::Included(&end[..]));
    store
        .scan(SELECTIONS, keys, limit as usize)?
        .iter()
        .map(|(_, row)| SelectionEntry::from_row(row))
        .collect()
}

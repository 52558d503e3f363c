//! Finds the records that match a request's scope. The resulting selection is fixed, so records
//! that are stored later need a new request.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use bailiwick_envelope::extensions::CarryRules;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::selection::{RecordPosition, Selection};
use bailiwick_tlog::MerkleTree;
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Digest, RequestId, ShardId, Timestamp};

use super::searches;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::period_end::SpentPeriods;
use crate::records::last_address::last_address;
use crate::records::numbers::{with_carried_under, with_preserved};
use crate::records::reader::RecordReader;
use crate::rejection::RequestRejection;
use crate::retention::backdated;
use crate::state::rows::{SessionRow, corrupt, read_required, rows_between, statistics};
use crate::state::tables::{
    Position, SELECTIONS, selection_key, sessions, subject_bound, subject_key_parts, subjects,
};

/// The number of rows read at a time.
const PAGE: usize = 1024;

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

/// One record of a selection. In a search, it is one phone number or IP address in one session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SelectionEntry {
    pub(crate) period: u32,
    pub(crate) position: Position,
    pub(crate) input: Digest,
}

impl SelectionEntry {
    /// Encodes the entry as `period u32 | position 8 | x 32`, where `x` is the digest that
    /// identifies the record in the selection.
    pub(crate) fn to_row(self) -> Vec<u8> {
        let period = self.period.to_be_bytes();
        [&period[..], &self.position.key(), &self.input.0].concat()
    }

    pub(crate) fn from_row(row: &[u8]) -> Result<Self, StoreError> {
        let entry = || -> Option<Self> {
            let (head, input) = row.split_at_checked(12)?;
            let (period, position) = head.split_first_chunk::<4>()?;
            Some(Self {
                period: u32::from_be_bytes(*period),
                position: Position::from_key_tail(position)?,
                input: Digest(input.try_into().ok()?),
            })
        };
        entry().ok_or_else(|| corrupt(SELECTIONS))
    }
}

/// The key period and position of each record found, in selection order.
type Positions = BTreeMap<RecordPosition, (u32, Position)>;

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

/// Builds the selection entries for the records at these positions, each with its kind of record.
fn read_entries(
    store: &dyn ReadStore,
    shard: ShardId,
    positions: impl IntoIterator<Item = (u32, Position)>,
) -> Result<Vec<(SelectionEntry, Category)>, StoreError> {
    let mut reader = RecordReader::new(store, shard);
    let mut entries = Vec::new();
    for (period, position) in positions {
        let (record, place) = reader.read(period, position)?;
        let label = record.label(place, position.index);
        let entry = SelectionEntry {
            period,
            position,
            input: label.record_input(&record.alpha),
        };
        entries.push((entry, record.category));
    }
    Ok(entries)
}

/// Counts one period's records in a scope, and computes the Merkle root over their inputs in
/// selection order. The root is all zeros if there are more records than a selection may have.
pub(crate) fn records_in_period(
    store: &dyn ReadStore,
    shard: ShardId,
    period: u32,
    scope: &[ScopeLine],
) -> Result<(u32, Digest), StoreError> {
    let positions = positions_in_period(store, shard, period, scope)?;
    // The count is at most one more than a selection may have, so it fits.
    let count = positions.len() as u32;
    if count > SELECTION_RECORDS {
        return Ok((count, Digest::default()));
    }
    let inputs = read_entries(store, shard, positions)?
        .iter()
        .map(|(entry, _)| entry.input.0)
        .collect();
    Ok((count, Digest(MerkleTree::from_leaves(inputs).root())))
}

/// Returns the positions of one period's records in a scope, in selection order. It stops at one
/// more than a selection may have.
pub(crate) fn positions_in_period(
    store: &dyn ReadStore,
    shard: ShardId,
    period: u32,
    scope: &[ScopeLine],
) -> Result<Vec<(u32, Position)>, StoreError> {
    // Finding a subject's carried numbers reads every earlier period, so skip the subjects that
    // have no record in this one.
    let mut present = Vec::new();
    for line in scope {
        let first = store.scan_prefix(subjects(period), &line.subject.0, 1)?;
        if !first.is_empty() {
            present.push(line.clone());
        }
    }
    let mut search = Search::new(store, shard);
    for line in &with_preserved(store, &present)? {
        search.select_line(period, line)?;
    }
    Ok(search.positions.into_values().collect())
}

fn find_positions(
    store: &dyn ReadStore,
    shard: ShardId,
    request: &DisclosureRequest,
    rules: &CarryRules,
    spent: &SpentPeriods,
    stamp: Timestamp,
) -> Result<Positions, StoreError> {
    let mut search = Search::new(store, shard);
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
            let apart = statistics.last_minute < line.from || line.to <= statistics.first_minute;
            if !apart {
                search.select_line(period, line)?;
            }
        }
    }
    Ok(search.positions)
}

struct Search<'a> {
    store: &'a dyn ReadStore,
    shard: ShardId,
    sids: BTreeMap<(u32, u32), bailiwick_types::SessionId>,
    /// The key periods and positions of the records to leave out.
    withheld: BTreeSet<(u32, Position)>,
    positions: Positions,
}

impl<'a> Search<'a> {
    fn new(store: &'a dyn ReadStore, shard: ShardId) -> Self {
        Self {
            store,
            shard,
            sids: BTreeMap::new(),
            withheld: BTreeSet::new(),
            positions: Positions::new(),
        }
    }

    /// Returns whether more records were found than any request may select.
    fn is_full(&self) -> bool {
        self.positions.len() > SELECTION_RECORDS as usize
    }

    fn select_line(&mut self, period: u32, line: &ScopeLine) -> Result<(), StoreError> {
        let table = subjects(period);
        let [from, end] =
            [line.from, line.to].map(|minute| subject_bound(&line.subject, minute).to_vec());
        for row in rows_between(self.store, table, from, Some(end), PAGE) {
            self.select_record(period, line, &row?.0)?;
            if self.is_full() {
                break;
            }
        }
        Ok(())
    }

    fn select_record(
        &mut self,
        period: u32,
        line: &ScopeLine,
        key: &[u8],
    ) -> Result<(), StoreError> {
        let table = subjects(period);
        let (_, category) = subject_key_parts(key).ok_or_else(|| corrupt(table))?;
        if !line.categories.contains(&category) {
            return Ok(());
        }
        let position = Position::from_key_tail(key).ok_or_else(|| corrupt(table))?;
        if self.withheld.contains(&(period, position)) {
            return Ok(());
        }
        let session = (period, position.session);
        let sid = match self.sids.get(&session) {
            Some(sid) => *sid,
            None => {
                let key = position.session.to_be_bytes();
                let row: SessionRow = read_required(self.store, sessions(period), &key)?;
                self.sids.insert(session, row.sid);
                row.sid
            }
        };
        let place = RecordPosition {
            partition: self.shard.partition,
            sid,
            block: position.block,
            index: position.index,
        };
        self.positions.insert(place, (period, position));
        Ok(())
    }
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

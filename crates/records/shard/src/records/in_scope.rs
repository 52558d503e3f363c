//! Finds the records of a key period that match the scope of a request or a hold.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::search::SEARCH_BLOCK;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_tlog::MerkleTree;
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Digest, ShardId};

use super::numbers::with_preserved;
use super::reader::RecordReader;
use super::retracted::Retracted;
use crate::state::rows::{SessionRow, corrupt, read_required, rows_between};
use crate::state::tables::{
    Position, SELECTIONS, sessions, subject_bound, subject_key_parts, subjects,
};

/// The number of rows read at a time.
const PAGE: usize = 1024;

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

/// Returns the kind of record that an entry looks for, or `None` if it is not a search's entry.
pub(crate) fn searched_category(entry: &SelectionEntry) -> Option<Category> {
    let Position { block, index, .. } = entry.position;
    (block == SEARCH_BLOCK).then_some(Category::ALL[usize::from(index % 2)])
}

/// The key period and position of each record found, in selection order.
pub(crate) type Positions = BTreeMap<RecordPosition, (u32, Position)>;

/// Builds the selection entries for the records at these positions, each with its kind of record.
pub(crate) fn read_entries(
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

    let mut search = Search::new(store, shard)?;

    // A hold keeps retracted records too, because their retraction may be undone.
    search.retracted = Retracted::default();
    for line in &with_preserved(store, &present)? {
        search.select_line(period, line)?;
    }

    Ok(search.positions.into_values().collect())
}

pub(crate) struct Search<'a> {
    store: &'a dyn ReadStore,
    shard: ShardId,
    sids: BTreeMap<(u32, u32), bailiwick_types::SessionId>,
    /// The key periods and positions of the records to leave out.
    pub(crate) withheld: BTreeSet<(u32, Position)>,
    retracted: Retracted,
    pub(crate) positions: Positions,
}

impl<'a> Search<'a> {
    pub(crate) fn new(store: &'a dyn ReadStore, shard: ShardId) -> Result<Self, StoreError> {
        Ok(Self {
            store,
            shard,
            sids: BTreeMap::new(),
            withheld: BTreeSet::new(),
            retracted: Retracted::read(store)?,
            positions: Positions::new(),
        })
    }

    /// Returns whether more records were found than any request may select.
    pub(crate) fn is_full(&self) -> bool {
        self.positions.len() > SELECTION_RECORDS as usize
    }

    pub(crate) fn select_line(&mut self, period: u32, line: &ScopeLine) -> Result<(), StoreError> {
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
        let (minute, category) = subject_key_parts(key).ok_or_else(|| corrupt(table))?;
        if !line.categories.contains(&category) {
            return Ok(());
        }

        let position = Position::from_key_tail(key).ok_or_else(|| corrupt(table))?;
        let at = (period, position);
        if self.withheld.contains(&at)
            || self
                .retracted
                .has_record(self.store, &line.subject, category, minute, at)?
        {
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

//! Reads stored records by their positions, with the data of their blocks.

use std::collections::VecDeque;
use std::ops::Bound;

use bailiwick_envelope::block::{BlockPlace, SealedRecord};
use bailiwick_types::ShardId;
use bailiwick_types::store::{ReadStore, Row, StoreError};

use crate::period_end::is_dropped;
use crate::state::rows::{ManifestRow, SessionRow, corrupt, demand};
use crate::state::tables::{Position, block_key, manifests, records, sessions};

/// The number of records that a [`RecordReader`] reads at once when it is asked for consecutive ones.
const READ_AHEAD: usize = 64;

/// Reads records together with the data of their blocks. It caches the last block, because a
/// selection is ordered by block. It also reads ahead, because each single read fetches a whole page
/// from the store.
pub(crate) struct RecordReader<'a> {
    store: &'a dyn ReadStore,
    shard: ShardId,
    last: Option<(u32, u32, ManifestRow, BlockPlace)>,
    /// The key period and position that follow the last record that was asked for.
    next: Option<(u32, Position)>,
    /// The first rows from `next` on, or none.
    ahead: VecDeque<Row>,
}

impl<'a> RecordReader<'a> {
    pub(crate) fn new(store: &'a dyn ReadStore, shard: ShardId) -> Self {
        Self {
            store,
            shard,
            last: None,
            next: None,
            ahead: VecDeque::new(),
        }
    }

    /// Returns the stored row of a record, if it has one.
    fn row(&mut self, period: u32, position: Position) -> Result<Option<Vec<u8>>, StoreError> {
        let key = position.key();
        let index = position.index.checked_add(1);
        let next = index.map(|index| (period, Position { index, ..position }));
        if std::mem::replace(&mut self.next, next) != Some((period, position)) {
            self.ahead.clear();
            return self.store.get(records(period), &key);
        }
        if self.ahead.is_empty() {
            let keys = (Bound::Included(&key[..]), Bound::Unbounded);
            self.ahead = self.store.scan(records(period), keys, READ_AHEAD)?.into();
        }
        let row = self.ahead.pop_front_if(|(found, _)| found[..] == key[..]);
        Ok(row.map(|(_, row)| row))
    }

    /// Reads the record at a position, with the label fields that all records of its block share.
    pub(crate) fn read(
        &mut self,
        period: u32,
        position: Position,
    ) -> Result<(SealedRecord, &BlockPlace), StoreError> {
        self.find(period, position)?
            .ok_or_else(|| corrupt(records(period)))
    }

    /// Works like [`RecordReader::read`], but returns `None` if the record was erased after it was
    /// selected.
    pub(crate) fn find(
        &mut self,
        period: u32,
        position: Position,
    ) -> Result<Option<(SealedRecord, &BlockPlace)>, StoreError> {
        let table = records(period);
        let row = self.row(period, position)?;
        if row.is_none() && is_dropped(self.store, period)? {
            return Ok(None);
        }
        let (manifest, place) = self.block(period, position)?;
        let Some(row) = row else {
            let mut dropped = manifest.dropped.iter();
            return if dropped.any(|(index, _)| *index == position.index) {
                Ok(None)
            } else {
                Err(corrupt(table))
            };
        };
        let record = SealedRecord::from_row(&row).map_err(|_| corrupt(table))?;
        Ok(Some((record, place)))
    }

    /// Reads the manifest and the shared label fields of the block that contains a position.
    pub(crate) fn block(
        &mut self,
        period: u32,
        position: Position,
    ) -> Result<(&ManifestRow, &BlockPlace), StoreError> {
        let same = |(p, session, row, _): &(u32, u32, ManifestRow, BlockPlace)| {
            (*p, *session, row.manifest.block) == (period, position.session, position.block)
        };
        if !self.last.as_ref().is_some_and(same) {
            let key = block_key(position.session, position.block);
            let row: ManifestRow = demand(self.store, manifests(period), &key)?;
            let (sid, edge) = match self.last.take() {
                Some((known, session, _, place))
                    if (known, session) == (period, position.session) =>
                {
                    (place.sid, place.edge)
                }
                _ => {
                    let key = position.session.to_be_bytes();
                    let session: SessionRow = demand(self.store, sessions(period), &key)?;
                    (session.sid, session.edge)
                }
            };
            let place = BlockPlace {
                sid,
                block: position.block,
                jurisdiction: self.shard.jurisdiction,
                edge,
                pseudonym_version: row.pseudonym_version,
            };
            self.last = Some((period, position.session, row, place));
        }
        let last = self.last.as_ref().expect("set above when it was not there");
        Ok((&last.2, &last.3))
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::store::{MemoryStore, WriteStore};

    use super::*;

    /// Erased records leave gaps, which a row that was read ahead must not fill.
    #[test]
    fn reading_ahead_returns_the_rows_that_single_reads_do() {
        let at = |block, index| Position {
            session: 1,
            block,
            index,
        };
        let mut store = MemoryStore::default();
        for (block, index) in (0..200).flat_map(|index| [(0, index), (1, index)]) {
            if index % 7 != 3 {
                let key = at(block, index).key();
                store.put(records(1), &key, &key).expect("in memory");
            }
        }
        let shard = ShardId::home("FR".parse().expect("a state"));
        let mut reader = RecordReader::new(&store, shard);
        let asked = [(1, 0, 0..210), (1, 1, 5..9), (2, 1, 9..12), (1, 1, 2..150)];
        for (period, block, indexes) in asked {
            for position in indexes.map(|index| at(block, index)) {
                let single = store.get(records(period), &position.key());
                let row = reader.row(period, position).expect("in memory");
                assert_eq!(row, single.expect("in memory"), "{position:?}");
            }
        }
    }
}

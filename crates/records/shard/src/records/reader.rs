//! Reads stored records by their positions, with the data of their blocks.

use bailiwick_envelope::block::{BlockPlace, SealedRecord};
use bailiwick_types::ShardId;
use bailiwick_types::store::{ReadStore, Row, StoreError};

use super::blocks::CHUNK;
use crate::keys::erasures::is_dropped;
use crate::state::row_cache::{ReadAhead, RowCache};
use crate::state::rows::{ManifestRow, SessionRow, corrupt, parse, read_required};
use crate::state::tables::{Position, block_key, manifests, records, sessions};

/// The number of records that are read at once when consecutive ones are asked for.
const RECORDS_AHEAD: usize = 8 * CHUNK as usize;
/// The number of manifests that are read at once when consecutive small blocks are asked for.
const MANIFESTS_AHEAD: usize = 32;

/// Reads records together with the data of their blocks. It caches the last block, because a
/// selection is ordered by block, and reads ahead while the records follow each other.
pub(crate) struct RecordReader<'a> {
    store: &'a dyn ReadStore,
    shard: ShardId,
    last: Option<CachedBlock>,
    /// The key period and position of the last record that was asked for.
    previous: Option<(u32, Position)>,
    records: RowCache<'a, 8>,
    manifests: RowCache<'a, 6>,
}

/// The block that a [`RecordReader`] has read last.
struct CachedBlock {
    period: u32,
    session: u32,
    row: ManifestRow,
    place: BlockPlace,
}

impl<'a> RecordReader<'a> {
    pub(crate) fn new(store: &'a dyn ReadStore, shard: ShardId) -> Self {
        Self {
            store,
            shard,
            last: None,
            previous: None,
            records: RowCache::new(store),
            manifests: RowCache::new(store),
        }
    }

    /// Returns the stored rows of a block from the position `first` to the index `last`, which
    /// must be in the same chunk.
    pub(crate) fn rows(
        &mut self,
        period: u32,
        first: Position,
        last: u16,
    ) -> Result<&[Row], StoreError> {
        let last = Position {
            index: last,
            ..first
        };
        let follows = self
            .previous
            .replace((period, last))
            .is_some_and(|(known, previous)| known == period && self.may_follow(previous, first));

        let session_end = Position {
            session: first.session,
            block: u16::MAX,
            index: u16::MAX,
        };
        let ahead = follows.then(|| ReadAhead {
            until: session_end.key(),
            rows: RECORDS_AHEAD,
        });
        self.records
            .rows(records(period), first.key()..=last.key(), ahead)
    }

    /// Returns whether `next` is the position after `previous` in its block, or starts the next
    /// block when few records lie between them.
    fn may_follow(&self, previous: Position, next: Position) -> bool {
        let follows = if next.index == 0 {
            let is_near_end = self.last.as_ref().is_some_and(|last| {
                last.row.manifest.count.saturating_sub(previous.index) <= CHUNK
            });
            is_near_end && previous.block.checked_add(1) == Some(next.block)
        } else {
            (previous.block, previous.index) == (next.block, next.index - 1)
        };
        previous.session == next.session && follows
    }

    /// Reads the whole chunk that contains a position, so that the record and its proof together
    /// need only one read from the store.
    pub(crate) fn load_chunk(&mut self, period: u32, position: Position) -> Result<(), StoreError> {
        let first = Position {
            index: position.index - position.index % CHUNK,
            ..position
        };
        self.rows(period, first, first.index + (CHUNK - 1))?;
        Ok(())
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
        let rows = self.rows(period, position, position.index)?;
        let record = rows.first().map(|(_, row)| SealedRecord::from_row(row));
        if record.is_none() && is_dropped(self.store, period)? {
            return Ok(None);
        }

        let (manifest, place) = self.block(period, position)?;
        let Some(record) = record else {
            let was_dropped = manifest
                .dropped
                .iter()
                .any(|(index, _)| *index == position.index);
            return if was_dropped {
                Ok(None)
            } else {
                Err(corrupt(table))
            };
        };

        let record = record.map_err(|_| corrupt(table))?;
        Ok(Some((record, place)))
    }

    /// Reads the manifest and the shared label fields of the block that contains a position.
    pub(crate) fn block(
        &mut self,
        period: u32,
        position: Position,
    ) -> Result<(&ManifestRow, &BlockPlace), StoreError> {
        let is_cached = |last: &CachedBlock| {
            (last.period, last.session, last.row.manifest.block)
                == (period, position.session, position.block)
        };
        if !self.last.as_ref().is_some_and(is_cached) {
            let row = self.manifest(period, position)?;
            let (sid, edge) = match self.last.take() {
                Some(last) if (last.period, last.session) == (period, position.session) => {
                    (last.place.sid, last.place.edge)
                }
                _ => {
                    let key = position.session.to_be_bytes();
                    let session: SessionRow = read_required(self.store, sessions(period), &key)?;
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
            self.last = Some(CachedBlock {
                period,
                session: position.session,
                row,
                place,
            });
        }

        let last = self.last.as_ref().expect("set above when it was not there");
        Ok((&last.row, &last.place))
    }

    fn manifest(&mut self, period: u32, position: Position) -> Result<ManifestRow, StoreError> {
        let follows_small = self.last.as_ref().is_some_and(|last| {
            (last.period, last.session) == (period, position.session)
                && last.row.manifest.block.checked_add(1) == Some(position.block)
                && last.row.manifest.count <= CHUNK
        });
        let ahead = follows_small.then(|| ReadAhead {
            until: block_key(position.session, u16::MAX),
            rows: MANIFESTS_AHEAD,
        });

        let table = manifests(period);
        let key = block_key(position.session, position.block);
        let rows = self.manifests.rows(table, key..=key, ahead)?;
        let (_, row) = rows.first().ok_or_else(|| corrupt(table))?;
        parse(table, row)
    }
}

//! Consistent reads from the record store, which combine the recent writes in memory with the rows
//! on disk.
//!
//! A table's rows lie in up to four places. From newest to oldest, these are the layer that takes
//! new writes, the layer that a checkpoint is writing out, the table's runs, and the redb file. The
//! newest place that knows a key decides.

use std::collections::{BTreeSet, VecDeque};
use std::fmt;
use std::ops::Bound;
use std::sync::{Arc, RwLock, RwLockReadGuard, RwLockWriteGuard};

use bailiwick_locks::{read_lock, write_lock};
use bailiwick_types::store::{
    KeyRange, ReadStore, Row, StoreError, Table, WriteStore, is_empty_range,
};

use crate::damage::{FirstDamage, StoreFault};
use crate::key::is_after;
use crate::merge::{LookupResult, Merge, RowVersion, Source, Sources};
use crate::overlay::{Change, Layer};
use crate::record_store::Inner;
use crate::redb_tables::RedbSnapshot;
use crate::runs::{self, Catalogue};

/// The number of rows that a scan first reads from an in-memory layer. It doubles with each batch.
const FIRST_BATCH_ROWS: usize = 8;
/// The maximum number of rows that a scan reads from an in-memory layer at a time.
const MAX_BATCH_ROWS: usize = 1024;
/// The least number of keys that are looked up together. Fewer are faster one by one.
const MIN_KEYS_TOGETHER: usize = 8;
/// The maximum size in bytes of a key and its value together, so that offsets in a segment fit in
/// 32 bits. A row in a snapshot has at most 64 MiB.
const MAX_ROW_BYTES: usize = 1 << 30;

/// An in-memory layer of writes, shared between the views and the writer.
pub(crate) type SharedLayer = Arc<RwLock<Layer>>;

pub(crate) fn read_layer(layer: &SharedLayer) -> RwLockReadGuard<'_, Layer> {
    // Poisoning is harmless: a transaction that panics is rolled back.
    read_lock(layer)
}

/// The store's durable state as of one commit.
#[derive(Clone)]
pub(crate) struct Base {
    pub(crate) redb: Arc<RedbSnapshot>,
    pub(crate) catalogue: Arc<Catalogue>,
}

impl Base {
    /// Returns the place where damage in these files is noted.
    pub(crate) fn damage(&self) -> &FirstDamage {
        &self.redb.database().damage
    }
}

/// A consistent, read-only view of a record store, which later writes do not change. The files that
/// it reads stay on disk until it is dropped, with any rows that were deleted meanwhile.
pub struct StoreView {
    /// The sequence number of the last transaction that this view sees.
    pub(crate) sequence: u64,
    /// The in-memory layers, newest first.
    pub(crate) layers: Vec<SharedLayer>,
    pub(crate) base: Base,
    /// The store, which counts as shared while this view exists.
    pub(crate) _store: Arc<Inner>,
}

impl fmt::Debug for StoreView {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("StoreView")
    }
}

impl StoreView {
    /// Calls `take` with the key and value of each row in a range, in ascending order, until it
    /// returns `false`. Unlike a scan, this does not copy the rows.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    pub fn visit(
        &self,
        table: Table,
        keys: KeyRange<'_>,
        mut take: impl FnMut(&[u8], &[u8]) -> bool,
    ) -> Result<(), StoreError> {
        if is_empty_range(keys) {
            return Ok(());
        }
        let damage = self.base.damage();
        let mut rows = Merge::new(damage.note(self.row_sources(table, keys))?);
        while let Some((key, value)) = rows.row() {
            if is_after(key, keys.1) || value.is_some_and(|value| !take(key, value)) {
                break;
            }
            damage.note(rows.advance())?;
        }
        Ok(())
    }

    fn row_sources<'view>(
        &'view self,
        table: Table,
        keys: KeyRange<'view>,
    ) -> Result<Sources<'view>, StoreFault> {
        let mut sources: Sources<'view> = Vec::new();
        for layer in &self.layers {
            let status = read_layer(layer)
                .table_writes(table, self.sequence)
                .map(|(_, status)| status);
            let Some(status) = status else {
                continue;
            };

            sources.push(Box::new(LayerCursor::new(
                layer,
                table,
                self.sequence,
                keys,
            )));
            if status.was_dropped {
                return Ok(sources);
            }
        }

        sources.extend(runs::row_sources(self.base.catalogue.runs(table), keys)?);
        sources.extend(self.base.redb.row_sources(table, keys)?);
        Ok(sources)
    }

    fn has_table(&self, table: Table) -> bool {
        for layer in &self.layers {
            if let Some((_, status)) = read_layer(layer).table_writes(table, self.sequence) {
                return status.exists;
            }
        }
        self.base.redb.has_table(table)
    }

    fn last_row_from(&self, table: Table, from: Bound<&[u8]>) -> Result<Option<Row>, StoreError> {
        let mut last: Option<Row> = None;
        self.visit(table, (from, Bound::Unbounded), |key, value| {
            let row = last.get_or_insert_default();
            key.clone_into(&mut row.0);
            value.clone_into(&mut row.1);
            true
        })?;
        Ok(last)
    }
}

impl ReadStore for StoreView {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        for layer in &self.layers {
            let layer = read_layer(layer);
            let Some((writes, status)) = layer.table_writes(table, self.sequence) else {
                continue;
            };

            match writes.get(key, self.sequence, status) {
                Some(value) => return Ok(value),
                None if status.was_dropped => return Ok(None),
                None => {}
            }
        }

        let in_runs = runs::get(self.base.catalogue.runs(table), key);
        match self.base.damage().note(in_runs)? {
            Some(value) => Ok(value),
            None => Ok(self.base.redb.get(table, key)?),
        }
    }

    fn get_many(&self, table: Table, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>, StoreError> {
        if keys.len() < MIN_KEYS_TOGETHER {
            return keys.iter().map(|key| self.get(table, key)).collect();
        }

        let values =
            |results: Vec<LookupResult>| results.into_iter().map(Option::flatten).collect();
        let mut results: Vec<LookupResult> = keys.iter().map(|_| None).collect();
        for layer in &self.layers {
            let layer = read_layer(layer);
            if let Some((writes, status)) = layer.table_writes(table, self.sequence) {
                writes.get_many(keys, self.sequence, status, &mut results);
                if status.was_dropped {
                    return Ok(values(results));
                }
            }
        }

        let in_runs = runs::get_many(self.base.catalogue.runs(table), keys, &mut results);
        self.base.damage().note(in_runs)?;
        if self.base.redb.has_rows(table)? {
            for (key, result) in keys.iter().zip(&mut results) {
                if result.is_none() {
                    *result = Some(self.base.redb.get(table, key)?);
                }
            }
        }

        Ok(values(results))
    }

    fn scan(&self, table: Table, keys: KeyRange<'_>, limit: usize) -> Result<Vec<Row>, StoreError> {
        let mut rows = Vec::new();
        if limit > 0 {
            self.visit(table, keys, |key, value| {
                rows.push((key.to_vec(), value.to_vec()));
                rows.len() < limit
            })?;
        }
        Ok(rows)
    }

    /// Reads forwards from the greatest key on disk. If that row was deleted, it reads the whole
    /// table.
    fn last(&self, table: Table) -> Result<Option<Row>, StoreError> {
        let in_runs = runs::greatest_key(self.base.catalogue.runs(table)).map(<[u8]>::to_vec);
        let greatest = in_runs.max(self.base.redb.greatest_key(table)?);
        let from = Bound::Included(greatest.as_deref().unwrap_or_default());
        match self.last_row_from(table, from)? {
            None if greatest.is_some() => self.last_row_from(table, Bound::Unbounded),
            last => Ok(last),
        }
    }

    fn tables(&self) -> Result<Vec<Table>, StoreError> {
        let mut tables: BTreeSet<Table> = self.base.redb.tables().collect();
        for layer in &self.layers {
            tables.extend(
                read_layer(layer)
                    .touched_tables(self.sequence)
                    .map(|(table, ..)| table),
            );
        }
        tables.retain(|table| self.has_table(*table));
        Ok(tables.into_iter().collect())
    }
}

/// A write transaction. It writes straight into the newest layer, under a sequence number that no
/// other view sees yet. Dropping it before [`Transaction::commit`] undoes its writes.
pub(crate) struct Transaction {
    view: StoreView,
    is_kept: bool,
}

impl Transaction {
    /// Starts a transaction on a view of the store's latest state.
    pub(crate) fn new(mut view: StoreView) -> Self {
        view.sequence += 1;
        Self {
            view,
            is_kept: false,
        }
    }

    /// Ends the transaction successfully, and returns its sequence number.
    pub(crate) fn commit(mut self) -> u64 {
        self.is_kept = true;
        self.view.sequence
    }

    fn lock_newest_layer(&self) -> RwLockWriteGuard<'_, Layer> {
        write_lock(&self.view.layers[0])
    }

    fn push<'rows>(
        &self,
        rows: impl IntoIterator<Item = (Table, RowVersion<'rows>)>,
    ) -> Result<(), StoreError> {
        let mut layer = self.lock_newest_layer();
        for (table, (key, value)) in rows {
            if key.len() + value.map_or(0, <[u8]>::len) > MAX_ROW_BYTES {
                return Err(StoreError(format!(
                    "table {table}: a row is longer than 1 GiB"
                )));
            }
            layer.push(self.view.sequence, table, (key, value));
        }
        Ok(())
    }
}

impl Drop for Transaction {
    fn drop(&mut self) {
        if !self.is_kept {
            self.lock_newest_layer().roll_back(self.view.sequence);
        }
    }
}

impl ReadStore for Transaction {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        self.view.get(table, key)
    }

    fn get_many(&self, table: Table, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>, StoreError> {
        self.view.get_many(table, keys)
    }

    fn scan(&self, table: Table, keys: KeyRange<'_>, limit: usize) -> Result<Vec<Row>, StoreError> {
        self.view.scan(table, keys, limit)
    }

    fn last(&self, table: Table) -> Result<Option<Row>, StoreError> {
        self.view.last(table)
    }

    fn tables(&self) -> Result<Vec<Table>, StoreError> {
        self.view.tables()
    }
}

impl WriteStore for Transaction {
    fn put(&mut self, table: Table, key: &[u8], value: &[u8]) -> Result<(), StoreError> {
        self.push([(table, (key, Some(value)))])
    }

    fn put_many(&mut self, rows: &[(Table, &[u8], &[u8])]) -> Result<(), StoreError> {
        self.push(
            rows.iter()
                .map(|&(table, key, value)| (table, (key, Some(value)))),
        )
    }

    fn delete(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        if self.view.has_table(table) {
            self.push([(table, (key, None))])?;
        }
        Ok(())
    }

    fn drop_table(&mut self, table: Table) -> Result<(), StoreError> {
        self.lock_newest_layer()
            .drop_table(self.view.sequence, table);
        Ok(())
    }
}

/// A scan's position in an in-memory layer. It copies rows in batches, so that it does not keep the
/// writer waiting.
struct LayerCursor<'view> {
    layer: &'view SharedLayer,
    table: Table,
    sequence: u64,
    to: Bound<&'view [u8]>,
    batch: VecDeque<Change>,
    /// The size of the next batch, or 0 if the current one is the last.
    next_rows: usize,
}

impl<'view> LayerCursor<'view> {
    fn new(
        layer: &'view SharedLayer,
        table: Table,
        sequence: u64,
        (from, to): KeyRange<'view>,
    ) -> Self {
        let mut cursor = Self {
            layer,
            table,
            sequence,
            to,
            batch: VecDeque::new(),
            next_rows: FIRST_BATCH_ROWS,
        };
        cursor.refill(from);
        cursor
    }

    fn refill(&mut self, from: Bound<&[u8]>) {
        let rows = std::mem::take(&mut self.next_rows);
        if rows == 0 || is_empty_range((from, self.to)) {
            return;
        }
        let layer = read_layer(self.layer);
        if let Some((writes, status)) = layer.table_writes(self.table, self.sequence) {
            self.batch = writes
                .visible_changes((from, self.to), rows, self.sequence, status)
                .into();
        }
        if self.batch.len() == rows {
            self.next_rows = MAX_BATCH_ROWS.min(2 * rows);
        }
    }
}

impl Source for LayerCursor<'_> {
    fn row(&self) -> Option<RowVersion<'_>> {
        let (key, value) = self.batch.front()?;
        Some((key, value.as_deref()))
    }

    fn advance(&mut self) -> Result<(), StoreFault> {
        if let Some((key, _)) = self.batch.pop_front()
            && self.batch.is_empty()
        {
            self.refill(Bound::Excluded(&key[..]));
        }
        Ok(())
    }
}

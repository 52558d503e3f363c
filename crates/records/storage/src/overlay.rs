//! The in-memory layer of the record store, which holds the writes since the last checkpoint.
//!
//! A write only appends to its table's list, which also records where each transaction begins. A
//! view ignores later transactions. The list is indexed on demand: by a hash table when the table
//! is asked for a key, and by a B-tree when it is often scanned. Most tables of records are
//! neither, and are sorted just once, at the checkpoint. Nothing here is durable or touches a disk,
//! since the write-ahead log has the commands.

use std::collections::{BTreeMap, HashMap};
use std::hash::{BuildHasher, BuildHasherDefault, Hasher, RandomState};
use std::ops::Bound;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{LazyLock, Mutex, MutexGuard};

use bailiwick_locks::lock;
use bailiwick_types::store::{KeyRange, Table};

use crate::chunks::{Chunks, Place};
use crate::filter::KeyHash;
use crate::key::{Key, is_after, is_before, key_prefix_as_number};
use crate::merge::{LookupResult, RowVersion};

/// The number of rows that a checkpoint fetches from memory together.
const FETCHED_TOGETHER: usize = 128;
/// The number of scans for one subject that read all of a table's writes, before they are indexed.
/// Indexing costs about as much as this many scans.
const UNINDEXED_SCANS: u32 = 32;
/// The index that ends a chain of writes.
const NONE: u32 = u32::MAX;

/// A secret seed, because callers choose record ids and could otherwise make them collide.
static SEED: LazyLock<u64> = LazyLock::new(|| RandomState::new().hash_one(0));

/// A key with its new value, or with `None` if the row was deleted.
pub(crate) type Change = (Vec<u8>, Option<Vec<u8>>);

/// A row's [`key_prefix_as_number`] and place, by which a checkpoint sorts it.
type SortEntry = (u64, Place);

/// What a layer has done to a table, as one view sees it.
#[derive(Clone, Copy)]
pub(crate) struct TableStatus {
    pub(crate) exists: bool,
    /// Whether the layer dropped the table, which hides all older rows. The table may have been
    /// created again since.
    pub(crate) was_dropped: bool,
    /// The index of the first write after the last drop.
    first_write: u32,
}

/// The writes of consecutive transactions.
#[derive(Default)]
pub(crate) struct Layer {
    tables: BTreeMap<Table, TableWrites>,
}

/// One table's writes in a layer, oldest first.
#[derive(Default)]
pub(crate) struct TableWrites {
    chunks: Chunks,
    /// The sequence number of each transaction that has writes, and the index of its first one.
    starts: Vec<(u64, u32)>,
    /// The table's standing after each transaction that created or dropped it.
    history: Vec<(u64, TableStatus)>,
    indexes: Mutex<Indexes>,
    /// The size of `indexes` in bytes, which can be read without waiting for them.
    index_bytes: AtomicUsize,
}

/// Two indexes of a table's first writes. Each leads to the newest write of a key, and has a list
/// that leads from every write to the one before it.
#[derive(Default)]
struct Indexes {
    hashed: HashMap<u64, u32, BuildHasherDefault<IdentityHasher>>,
    same_hash: Vec<u32>,
    ordered: BTreeMap<Key, u32>,
    same_key: Vec<u32>,
    unindexed_scans: u32,
}

impl Indexes {
    /// Returns the approximate allocated memory in bytes.
    fn bytes(&self) -> usize {
        // A hash table has a control byte for each entry, and leaves an eighth of them empty. The
        // nodes of a B-tree are about two thirds full.
        self.hashed.capacity() * (size_of::<(u64, u32)>() + 1) * 8 / 7
            + self.ordered.len() * size_of::<(Key, u32)>() * 3 / 2
            + (self.same_hash.capacity() + self.same_key.capacity()) * size_of::<u32>()
    }
}

/// A hasher for keys that are already hashes.
#[derive(Default)]
struct IdentityHasher(u64);

impl Hasher for IdentityHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0 = key_prefix_as_number(bytes);
    }
}

impl Layer {
    /// Returns the memory in bytes that the rows and their indexes take, and that a checkpoint
    /// needs to sort the longest table.
    pub(crate) fn bytes(&self) -> usize {
        let counts = self.tables.values().map(|writes| writes.chunks.count());
        let sorting = counts.max().unwrap_or(0) as usize * size_of::<SortEntry>();
        sorting + self.tables.values().map(TableWrites::bytes).sum::<usize>()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.tables.is_empty()
    }

    /// Returns the writes to a table and its standing, unless the transactions up to `sequence` did
    /// not touch it.
    pub(crate) fn table_writes(
        &self,
        table: Table,
        sequence: u64,
    ) -> Option<(&TableWrites, TableStatus)> {
        let writes = self.tables.get(&table)?;
        Some((writes, writes.status_at(sequence)?))
    }

    /// Iterates over the tables that the transactions up to `sequence` touched.
    pub(crate) fn touched_tables(
        &self,
        sequence: u64,
    ) -> impl Iterator<Item = (Table, &TableWrites, TableStatus)> {
        self.tables
            .iter()
            .filter_map(move |(table, writes)| Some((*table, writes, writes.status_at(sequence)?)))
    }

    /// Adds a row or a deletion, after which the table exists. The key and the value together must
    /// be shorter than 4 GiB.
    pub(crate) fn push(&mut self, sequence: u64, table: Table, row: RowVersion<'_>) {
        let writes = self.tables.entry(table).or_default();
        let before = writes.history.last().map(|(_, status)| *status);
        if !before.is_some_and(|status| status.exists) {
            let status = TableStatus {
                exists: true,
                was_dropped: before.is_some(),
                first_write: writes.chunks.count(),
            };
            writes.history.push((sequence, status));
        }

        if writes
            .starts
            .last()
            .is_none_or(|(write_sequence, _)| *write_sequence != sequence)
        {
            writes.starts.push((sequence, writes.chunks.count()));
        }

        writes.chunks.push(row);
    }

    pub(crate) fn drop_table(&mut self, sequence: u64, table: Table) {
        let writes = self.tables.entry(table).or_default();
        let status = TableStatus {
            exists: false,
            was_dropped: true,
            first_write: writes.chunks.count(),
        };
        writes.history.push((sequence, status));
    }

    /// Undoes the last transaction, which has this sequence number.
    pub(crate) fn roll_back(&mut self, sequence: u64) {
        self.tables.retain(|_, table| {
            table
                .history
                .retain(|(write_sequence, _)| *write_sequence < sequence);
            if let Some((_, first)) = table
                .starts
                .pop_if(|(write_sequence, _)| *write_sequence == sequence)
            {
                table.chunks.truncate(first);
                table.indexes = Mutex::default();
                table.index_bytes = AtomicUsize::default();
            }
            !table.history.is_empty()
        });
    }
}

impl TableWrites {
    fn status_at(&self, sequence: u64) -> Option<TableStatus> {
        let seen = self
            .history
            .iter()
            .rfind(|(write_sequence, _)| *write_sequence <= sequence);
        seen.map(|(_, status)| *status)
    }

    fn bytes(&self) -> usize {
        self.chunks.bytes()
            + self.starts.capacity() * size_of::<(u64, u32)>()
            + self.index_bytes.load(Ordering::Relaxed)
    }

    fn row(&self, index: u32) -> RowVersion<'_> {
        self.chunks.row(self.chunks.place(index))
    }

    /// Iterates over the indexes and keys of all writes but the first `skipped`.
    fn keys_after(&self, skipped: usize) -> impl Iterator<Item = (u32, &[u8])> {
        let places = self.chunks.places(skipped as u32..self.chunks.count());
        places.map(|place| (place.index, self.chunks.row(place).0))
    }

    /// Returns the number of writes in the transactions up to `sequence`.
    fn visible_end(&self, sequence: u64) -> u32 {
        let later = self
            .starts
            .partition_point(|(write_sequence, _)| *write_sequence <= sequence);
        self.starts
            .get(later)
            .map_or(self.chunks.count(), |(_, first)| *first)
    }

    /// Follows a chain of writes from the `newest` backwards, and yields those that a view sees.
    fn visible_writes<'chain>(
        &'chain self,
        newest: u32,
        earlier: &'chain [u32],
        sequence: u64,
        status: TableStatus,
    ) -> impl Iterator<Item = u32> {
        let end = self.visible_end(sequence);
        std::iter::successors(Some(newest), move |index| {
            earlier.get(*index as usize).copied()
        })
        .take_while(move |index| *index != NONE && *index >= status.first_write)
        .filter(move |index| *index < end)
    }

    /// Returns the last write of a key that a view sees.
    pub(crate) fn get(&self, key: &[u8], sequence: u64, status: TableStatus) -> LookupResult {
        self.find(&self.updated_hash_index(), key, sequence, status)
    }

    /// Looks up those of `keys` whose entry in `results` is still `None`.
    pub(crate) fn get_many(
        &self,
        keys: &[&[u8]],
        sequence: u64,
        status: TableStatus,
        results: &mut [LookupResult],
    ) {
        let indexes = self.updated_hash_index();
        for (key, result) in keys.iter().zip(results) {
            if result.is_none() {
                *result = self.find(&indexes, key, sequence, status);
            }
        }
    }

    /// Adds the latest writes to the hash table, and returns the indexes.
    fn updated_hash_index(&self) -> MutexGuard<'_, Indexes> {
        let seed = *SEED;
        let mut indexes = lock(&self.indexes);
        for (index, key) in self.keys_after(indexes.same_hash.len()) {
            let hash = KeyHash::with_seed(seed, key);
            let earlier = indexes.hashed.insert(hash.0, index);
            indexes.same_hash.push(earlier.unwrap_or(NONE));
        }
        self.index_bytes.store(indexes.bytes(), Ordering::Relaxed);
        indexes
    }

    #[inline]
    fn find(
        &self,
        indexes: &Indexes,
        key: &[u8],
        sequence: u64,
        status: TableStatus,
    ) -> LookupResult {
        let newest = *indexes.hashed.get(&KeyHash::with_seed(*SEED, key).0)?;
        let index = self
            .visible_writes(newest, &indexes.same_hash, sequence, status)
            .find(|index| self.row(*index).0 == key)?;
        Some(self.row(index).1.map(<[u8]>::to_vec))
    }

    /// Returns the first `limit` changes that a view sees in a key range, which must not be empty.
    pub(crate) fn visible_changes(
        &self,
        keys: KeyRange<'_>,
        limit: usize,
        sequence: u64,
        status: TableStatus,
    ) -> Vec<Change> {
        let mut guard = lock(&self.indexes);
        let indexes = &mut *guard;
        let copy = |(key, value): RowVersion<'_>| (key.to_vec(), value.map(<[u8]>::to_vec));
        if indexes.unindexed_scans < UNINDEXED_SCANS
            && KeyHash::common_to_range(keys).is_some()
            && let Bound::Included(from) | Bound::Excluded(from) = keys.0
        {
            let head = key_prefix_as_number(from);
            indexes.unindexed_scans += 1;
            let mut latest = BTreeMap::new();
            let visible = status.first_write..self.visible_end(sequence);
            for place in self.chunks.places(visible) {
                let (key, value) = self.chunks.row(place);
                if key_prefix_as_number(key) == head
                    && !is_before(key, keys.0)
                    && !is_after(key, keys.1)
                {
                    latest.insert(key, value);
                }
            }

            return latest.into_iter().take(limit).map(copy).collect();
        }

        for (index, key) in self.keys_after(indexes.same_key.len()) {
            let earlier = indexes.ordered.insert(key.into(), index);
            indexes.same_key.push(earlier.unwrap_or(NONE));
        }

        self.index_bytes.store(indexes.bytes(), Ordering::Relaxed);
        let earlier = &indexes.same_key[..];
        indexes
            .ordered
            .range::<[u8], _>(keys)
            .filter_map(|(_, newest)| {
                self.visible_writes(*newest, earlier, sequence, status)
                    .next()
            })
            .take(limit)
            .map(|index| copy(self.row(index)))
            .collect()
    }

    /// Iterates in key order over the last write of each key since the table was last dropped.
    pub(crate) fn sorted_rows(&self, status: TableStatus) -> impl Iterator<Item = RowVersion<'_>> {
        let key = |place: Place| self.chunks.row(place).0;
        let mut order: Vec<SortEntry> = self
            .chunks
            .places(status.first_write..self.chunks.count())
            .map(|place| (key_prefix_as_number(key(place)), place))
            .collect();
        order.sort_unstable_by_key(|(head, _)| *head);

        for tied in order.chunk_by_mut(|first, next| first.0 == next.0) {
            tied.sort_unstable_by(|(_, first), (_, other)| {
                let by_key = key(*first).cmp(key(*other));
                by_key.then(other.index.cmp(&first.index))
            });
        }

        order.dedup_by(|older, newer| older.0 == newer.0 && key(older.1) == key(newer.1));
        (0..order.len()).map(move |position| {
            if position.is_multiple_of(FETCHED_TOGETHER) {
                let ahead = order[position..].iter().take(FETCHED_TOGETHER);
                prefetch_rows(ahead.map(|(_, place)| self.chunks.row(*place)));
            }
            self.chunks.row(order[position].1)
        })
    }
}

/// Reads the first and last byte of each row, to bring the rows into the processor's cache. Sorted
/// rows are scattered in memory, and in this short loop the processor waits for many at once.
fn prefetch_rows<'row>(rows: impl Iterator<Item = RowVersion<'row>>) {
    let ends = rows.map(|(key, value)| {
        let last = value.and_then(<[u8]>::last).or(key.last());
        key.first().unwrap_or(&0) ^ last.unwrap_or(&0)
    });
    std::hint::black_box(ends.fold(0, |all, byte| all ^ byte));
}

#[cfg(test)]
mod tests {
    use bailiwick_types::store::ALL_KEYS;

    use super::*;

    #[test]
    fn the_size_of_a_layer_includes_the_indexes_that_reads_have_built() {
        const ROWS: usize = 1000;
        let table = Table::new(1);
        let mut layer = Layer::default();
        (0..ROWS as u64).for_each(|key| layer.push(1, table, (&key.to_be_bytes(), None)));
        let (writes, status) = layer.table_writes(table, 1).expect("written");
        let unindexed = layer.bytes();
        assert!(unindexed >= ROWS * (8 + size_of::<SortEntry>()));
        assert_eq!(writes.get(&[0; 8], 1, status), Some(None));
        let hashed = layer.bytes();
        assert!(hashed >= unindexed + ROWS * 20);
        assert_eq!(writes.visible_changes(ALL_KEYS, 1, 1, status).len(), 1);
        assert!(layer.bytes() >= hashed + ROWS * size_of::<Key>());
    }
}

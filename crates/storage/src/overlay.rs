//! The in-memory layer of the record store, which holds the writes since the last checkpoint.
//!
//! A write only appends to its table's list, which also records where each transaction begins. A
//! view ignores later transactions. The list is indexed on demand: by a hash table when the table
//! is asked for a key, and by a B-tree when it is often scanned. Most tables of records are neither,
//! and are sorted just once, at the checkpoint. Nothing here is durable or touches a disk, since the
//! write-ahead log has the commands.

use std::collections::{BTreeMap, HashMap};
use std::hash::{BuildHasher, BuildHasherDefault, Hasher, RandomState};
use std::ops::Bound;
use std::sync::{LazyLock, Mutex, MutexGuard};

use bailiwick_types::store::{KeyRange, Table};

use crate::chunks::Chunks;
use crate::filter::KeyHash;
use crate::key::{Key, is_after, is_before, key_prefix_as_number};
use crate::lock::lock_ignoring_poison;
use crate::merge::{LookupResult, RowVersion};

/// The estimated memory per write in bytes, apart from its key and value.
const ROW_OVERHEAD: usize = size_of::<Write>() + 8;
/// The number of rows that a checkpoint fetches from memory together.
const FETCHED_TOGETHER: usize = 128;
/// The number of scans for one subject that read all of a table's writes, before they are indexed.
/// Indexing costs about as much as this many scans.
const UNINDEXED_SCANS: u32 = 32;
/// The value length that marks a deletion.
const DELETED: u32 = u32::MAX;
/// The index that ends a chain of writes.
const NONE: u32 = u32::MAX;

/// A secret seed, because callers choose record ids and could otherwise make them collide.
static SEED: LazyLock<u64> = LazyLock::new(|| RandomState::new().hash_one(0));

/// A key with its new value, or with `None` if the row was deleted.
pub(crate) type Change = (Vec<u8>, Option<Vec<u8>>);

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
    bytes: usize,
}

/// One table's writes in a layer, oldest first.
#[derive(Default)]
pub(crate) struct TableWrites {
    chunks: Chunks,
    writes: Vec<Write>,
    /// The sequence number of each transaction that has writes, and the index of its first one.
    starts: Vec<(u64, u32)>,
    /// The table's standing after each transaction that created or dropped it.
    history: Vec<(u64, TableStatus)>,
    indexes: Mutex<Indexes>,
}

struct Write {
    chunk: u32,
    offset: u32,
    key_bytes: u32,
    value_bytes: u32,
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
    /// Returns the approximate memory used by the rows, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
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
    pub(crate) fn push(&mut self, sequence: u64, table: Table, (key, value): RowVersion<'_>) {
        let writes = self.tables.entry(table).or_default();
        let before = writes.history.last().map(|(_, status)| *status);
        if !before.is_some_and(|status| status.exists) {
            let status = TableStatus {
                exists: true,
                was_dropped: before.is_some(),
                first_write: writes.writes.len() as u32,
            };
            writes.history.push((sequence, status));
        }
        if writes
            .starts
            .last()
            .is_none_or(|(write_sequence, _)| *write_sequence != sequence)
        {
            writes.starts.push((sequence, writes.writes.len() as u32));
            self.bytes += size_of::<(u64, u32)>();
        }
        let bytes = value.unwrap_or_default();
        let (chunk, offset) = writes.chunks.push(key, bytes);
        writes.writes.push(Write {
            chunk,
            offset,
            key_bytes: key.len() as u32,
            value_bytes: value.map_or(DELETED, |value| value.len() as u32),
        });
        self.bytes += key.len() + bytes.len() + ROW_OVERHEAD;
    }

    pub(crate) fn drop_table(&mut self, sequence: u64, table: Table) {
        let writes = self.tables.entry(table).or_default();
        let status = TableStatus {
            exists: false,
            was_dropped: true,
            first_write: writes.writes.len() as u32,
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
                table.writes.truncate(first as usize);
                table.indexes = Mutex::default();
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

    #[inline]
    fn row(&self, index: u32) -> RowVersion<'_> {
        let write = &self.writes[index as usize];
        let bytes = self.chunks.bytes_from(write.chunk, write.offset);
        let (key, rest) = bytes.split_at(write.key_bytes as usize);
        let value = (write.value_bytes != DELETED).then(|| &rest[..write.value_bytes as usize]);
        (key, value)
    }

    /// Returns the number of writes in the transactions up to `sequence`.
    fn visible_end(&self, sequence: u64) -> u32 {
        let later = self
            .starts
            .partition_point(|(write_sequence, _)| *write_sequence <= sequence);
        self.starts
            .get(later)
            .map_or(self.writes.len() as u32, |(_, first)| *first)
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
        let mut indexes = lock_ignoring_poison(&self.indexes);
        for index in indexes.same_hash.len() as u32..self.writes.len() as u32 {
            let hash = KeyHash::with_seed(seed, self.row(index).0);
            let earlier = indexes.hashed.insert(hash.0, index);
            indexes.same_hash.push(earlier.unwrap_or(NONE));
        }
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
        let mut guard = lock_ignoring_poison(&self.indexes);
        let indexes = &mut *guard;
        let copy = |(key, value): RowVersion<'_>| (key.to_vec(), value.map(<[u8]>::to_vec));
        if indexes.unindexed_scans < UNINDEXED_SCANS
            && KeyHash::common_to_range(keys).is_some()
            && let Bound::Included(from) | Bound::Excluded(from) = keys.0
        {
            let head = key_prefix_as_number(from);
            indexes.unindexed_scans += 1;
            let mut latest = BTreeMap::new();
            for index in status.first_write..self.visible_end(sequence) {
                let (key, value) = self.row(index);
                if key_prefix_as_number(key) == head
                    && !is_before(key, keys.0)
                    && !is_after(key, keys.1)
                {
                    latest.insert(key, value);
                }
            }
            return latest.into_iter().take(limit).map(copy).collect();
        }
        for index in indexes.same_key.len() as u32..self.writes.len() as u32 {
            let earlier = indexes.ordered.insert(self.row(index).0.into(), index);
            indexes.same_key.push(earlier.unwrap_or(NONE));
        }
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
        let key = |index: u32| self.row(index).0;
        let mut order: Vec<(u64, u32)> = (status.first_write..self.writes.len() as u32)
            .map(|index| (key_prefix_as_number(key(index)), index))
            .collect();
        order.sort_unstable_by_key(|(head, _)| *head);
        for tied in order.chunk_by_mut(|first, next| first.0 == next.0) {
            tied.sort_unstable_by(|first, other| {
                key(first.1).cmp(key(other.1)).then(other.1.cmp(&first.1))
            });
        }
        order.dedup_by(|older, newer| older.0 == newer.0 && key(older.1) == key(newer.1));
        (0..order.len())
            .step_by(FETCHED_TOGETHER)
            .flat_map(move |start| {
                let batch = order[start..].iter().take(FETCHED_TOGETHER);
                let rows: Vec<RowVersion<'_>> = batch.map(|(_, index)| self.row(*index)).collect();
                prefetch_rows(&rows);
                rows
            })
    }
}

/// Reads the first and last byte of each row, to bring the rows into the processor's cache. Sorted
/// rows are scattered in memory, and in this short loop the processor waits for many at once.
fn prefetch_rows(rows: &[RowVersion<'_>]) {
    let ends = rows.iter().map(|(key, value)| {
        let last = value.and_then(<[u8]>::last).or(key.last());
        key.first().unwrap_or(&0) ^ last.unwrap_or(&0)
    });
    std::hint::black_box(ends.fold(0, |all, byte| all ^ byte));
}

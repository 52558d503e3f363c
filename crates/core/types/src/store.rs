//! The ordered key-value store that the replicated state machines use.
//!
//! A shard is too large for memory, but its logic must be testable without a disk.
//! `bailiwick-shard` therefore reads and writes only through these traits. `bailiwick-storage`
//! implements them over a transaction of the record store. [`MemoryStore`] implements them over
//! ordered maps, for tests, for simulation, and for checking that a snapshot plus the log's tail
//! equals a full replay.
//!
//! A table may belong to a key period. Erasing the period drops its tables whole.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Bound;

use serde::{Deserialize, Serialize};

/// Identifies a table by its kind and its key period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Table {
    /// The number of the table's kind. The state machine's crate defines these numbers.
    pub kind: u16,
    /// The number of the table's key period within the shard, from 1. It is 0 for tables that
    /// belong to no period.
    pub period: u32,
}

impl Table {
    /// Returns the table of this kind that belongs to no period.
    pub const fn new(kind: u16) -> Self {
        Self { kind, period: 0 }
    }

    /// Returns the table of this kind that belongs to `period`.
    pub const fn of_period(kind: u16, period: u32) -> Self {
        Self { kind, period }
    }
}

impl fmt::Display for Table {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:05}.{:010}", self.kind, self.period)
    }
}

/// The store could not be read or written because of a disk failure. A process that gets this error
/// while applying a command stops.
#[derive(Debug, thiserror::Error)]
#[error("record store: {0}")]
pub struct StoreError(pub String);

/// A key and its value.
pub type Row = (Vec<u8>, Vec<u8>);

/// A range of keys, given by its lower and upper bound.
pub type KeyRange<'keys> = (Bound<&'keys [u8]>, Bound<&'keys [u8]>);

/// The range that contains every key.
pub const ALL_KEYS: KeyRange<'static> = (Bound::Unbounded, Bound::Unbounded);

/// Read access to one consistent state of the store.
pub trait ReadStore {
    /// Returns the value stored under `key`.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError>;

    /// Returns up to `limit` rows whose keys are in a range, in ascending order.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn scan(&self, table: Table, keys: KeyRange<'_>, limit: usize) -> Result<Vec<Row>, StoreError>;

    /// Returns the row with the greatest key in a table.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn last(&self, table: Table) -> Result<Option<Row>, StoreError>;

    /// Lists all existing tables in ascending order. A table that was never written is not listed,
    /// but one that was written and then emptied may be.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn tables(&self) -> Result<Vec<Table>, StoreError>;

    /// Returns the value stored under each of `keys`, in their order. A store on disk does this
    /// faster than a [`ReadStore::get`] for each key.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn get_many(&self, table: Table, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>, StoreError> {
        keys.iter().map(|key| self.get(table, key)).collect()
    }

    /// Returns up to `limit` rows whose keys begin with `prefix`, in ascending order.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn scan_prefix(
        &self,
        table: Table,
        prefix: &[u8],
        limit: usize,
    ) -> Result<Vec<Row>, StoreError> {
        let end = prefix_end(prefix);
        let to = end.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
        self.scan(table, (Bound::Included(prefix), to), limit)
    }
}

/// Write access within one transaction. Reads see the transaction's earlier writes.
pub trait WriteStore: ReadStore {
    /// Sets a key's value.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn put(&mut self, table: Table, key: &[u8], value: &[u8]) -> Result<(), StoreError>;

    /// Sets the values of several keys, as a [`WriteStore::put`] for each row in turn would. A
    /// store on disk does this faster.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn put_many(&mut self, rows: &[(Table, &[u8], &[u8])]) -> Result<(), StoreError> {
        rows.iter()
            .try_for_each(|(table, key, value)| self.put(*table, key, value))
    }

    /// Removes a key, if it exists.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn delete(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError>;

    /// Removes a table with all its rows, if it exists.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn drop_table(&mut self, table: Table) -> Result<(), StoreError>;
}

/// Returns whether the order of a range's bounds makes it empty. Ordered trees panic on such
/// ranges.
pub fn is_empty_range(keys: KeyRange<'_>) -> bool {
    match keys {
        (Bound::Unbounded, _) | (_, Bound::Unbounded) => false,
        (Bound::Included(from), Bound::Included(to)) => from > to,
        (
            Bound::Included(from) | Bound::Excluded(from),
            Bound::Included(to) | Bound::Excluded(to),
        ) => from >= to,
    }
}

/// Returns the smallest key that is greater than every key beginning with `prefix`, or `None` if
/// there is no such key.
pub fn prefix_end(prefix: &[u8]) -> Option<Vec<u8>> {
    let mut end = prefix.to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return Some(end);
        }
    }
    None
}

/// An in-memory store built on ordered maps. The disk store is tested against it as a model.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemoryStore {
    tables: BTreeMap<Table, BTreeMap<Vec<u8>, Vec<u8>>>,
}

impl ReadStore for MemoryStore {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        Ok(self
            .tables
            .get(&table)
            .and_then(|rows| rows.get(key))
            .cloned())
    }

    fn scan(&self, table: Table, keys: KeyRange<'_>, limit: usize) -> Result<Vec<Row>, StoreError> {
        if is_empty_range(keys) {
            return Ok(Vec::new());
        }
        let Some(rows) = self.tables.get(&table) else {
            return Ok(Vec::new());
        };
        Ok(rows
            .range::<[u8], _>(keys)
            .take(limit)
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect())
    }

    fn last(&self, table: Table) -> Result<Option<Row>, StoreError> {
        Ok(self
            .tables
            .get(&table)
            .and_then(|rows| rows.last_key_value())
            .map(|(key, value)| (key.clone(), value.clone())))
    }

    fn tables(&self) -> Result<Vec<Table>, StoreError> {
        Ok(self.tables.keys().copied().collect())
    }
}

impl WriteStore for MemoryStore {
    fn put(&mut self, table: Table, key: &[u8], value: &[u8]) -> Result<(), StoreError> {
        self.tables
            .entry(table)
            .or_default()
            .insert(key.to_vec(), value.to_vec());
        Ok(())
    }

    fn delete(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        if let Some(rows) = self.tables.get_mut(&table) {
            rows.remove(key);
        }
        Ok(())
    }

    fn drop_table(&mut self, table: Table) -> Result<(), StoreError> {
        self.tables.remove(&table);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prefix_scans_end_where_the_prefix_ends() {
        let table = Table::new(1);
        let mut store = MemoryStore::default();
        for key in [
            &[1, 255][..],
            &[1, 255, 0],
            &[2],
            &[255, 255],
            &[255, 255, 9],
        ] {
            store.put(table, key, b"v").expect("memory");
        }

        let keys = |prefix: &[u8]| -> Vec<Vec<u8>> {
            store
                .scan_prefix(table, prefix, 10)
                .expect("memory")
                .into_iter()
                .map(|(key, _)| key)
                .collect()
        };
        assert_eq!(keys(&[1, 255]), [vec![1, 255], vec![1, 255, 0]]);
        assert_eq!(keys(&[255, 255]).len(), 2);
        assert_eq!(keys(&[3]).len(), 0);
        assert_eq!(keys(&[]).len(), 5);
    }

    #[test]
    fn inverted_scans_are_empty() {
        let table = Table::new(1);
        let mut store = MemoryStore::default();
        store.put(table, b"b", b"v").expect("memory");

        let scan = |from, to| store.scan(table, (from, to), 9).expect("memory").len();
        assert_eq!(
            scan(Bound::Included(&b"c"[..]), Bound::Included(&b"a"[..])),
            0
        );
        assert_eq!(
            scan(Bound::Excluded(&b"b"[..]), Bound::Excluded(&b"b"[..])),
            0
        );
        assert_eq!(
            scan(Bound::Included(&b"b"[..]), Bound::Included(&b"b"[..])),
            1
        );
    }
}

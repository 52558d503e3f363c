//! Keeps the rows of the last read from a table, and can read ahead. Every read from the store
//! fetches and checks a whole page, which costs as much as copying dozens of rows.

use std::ops::{Bound, RangeInclusive};

use bailiwick_types::store::{ReadStore, Row, StoreError, Table};

use super::rows::array;

/// The keys from one to another, both included.
type Keys<const N: usize> = RangeInclusive<[u8; N]>;

/// How far a read goes beyond the keys that were asked for.
#[derive(Clone, Copy)]
pub(crate) struct ReadAhead<const N: usize> {
    /// The last key to read. It must not be before the keys that were asked for.
    pub(crate) until: [u8; N],
    /// The maximum number of rows. It must be at least the number of keys that were asked for.
    pub(crate) rows: usize,
}

/// A cache for tables whose keys have `N` bytes.
pub(crate) struct RowCache<'a, const N: usize> {
    store: &'a dyn ReadStore,
    /// The table and the range of keys of which `rows` has every row.
    known: Option<(Table, Keys<N>)>,
    rows: Vec<Row>,
}

impl<'a, const N: usize> RowCache<'a, N> {
    pub(crate) fn new(store: &'a dyn ReadStore) -> Self {
        Self {
            store,
            known: None,
            rows: Vec::new(),
        }
    }

    /// Returns the rows in a range of keys, in order. `ahead` applies only if they are not cached.
    pub(crate) fn rows(
        &mut self,
        table: Table,
        keys: Keys<N>,
        ahead: Option<ReadAhead<N>>,
    ) -> Result<&[Row], StoreError> {
        let (first, last) = keys.into_inner();
        let is_known = self.known.as_ref().is_some_and(|(known_table, known)| {
            *known_table == table && *known.start() <= first && last <= *known.end()
        });
        if !is_known {
            let asked = ReadAhead {
                until: last,
                rows: usize::MAX,
            };
            self.load(table, first, ahead.unwrap_or(asked))?;
        }
        let start = self.rows.partition_point(|(key, _)| key[..] < first[..]);
        let rows = &self.rows[start..];
        let within = rows.iter().take_while(|(key, _)| key[..] <= last[..]);
        Ok(&rows[..within.count()])
    }

    fn load(
        &mut self,
        table: Table,
        first: [u8; N],
        ahead: ReadAhead<N>,
    ) -> Result<(), StoreError> {
        let ReadAhead { until, rows: limit } = ahead;
        let rows = if first == until {
            // Unlike a scan, a lookup can use the store's filters.
            let value = self.store.get(table, &first)?;
            Vec::from_iter(value.map(|value| (first.to_vec(), value)))
        } else {
            let keys = (Bound::Included(&first[..]), Bound::Included(&until[..]));
            self.store.scan(table, keys, limit)?
        };

        let last = match rows.last() {
            Some((key, _)) if rows.len() == limit => array(table, key)?,
            _ => until,
        };
        self.known = Some((table, first..=last));
        self.rows = rows;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::store::{MemoryStore, WriteStore};

    use super::*;

    /// Erased records leave gaps, and a caller may go back or change the table at any time.
    #[test]
    fn cached_rows_are_those_of_the_store() {
        let tables = [Table::new(1), Table::new(2)];
        let mut store = MemoryStore::default();
        for (table, gap) in tables.into_iter().zip([7, 3]) {
            for key in (0..40_u8).filter(|key| key % gap != 2) {
                store.put(table, &[key], &[gap, key]).expect("in memory");
            }
        }

        let ahead = ReadAhead {
            until: [45],
            rows: 5,
        };

        let mut cache = RowCache::new(&store);
        for ahead in [None, Some(ahead)] {
            for (width, step) in [(0, 1), (0, 41), (3, 1), (3, 4), (2, 11)] {
                for turn in 0..200_usize {
                    let table = tables[turn / 70 % 2];
                    let first = [(turn * step % 42) as u8];
                    let last = [first[0] + width];
                    let keys = (Bound::Included(&first[..]), Bound::Included(&last[..]));
                    let stored = store.scan(table, keys, usize::MAX).expect("in memory");
                    let cached = cache.rows(table, first..=last, ahead).expect("in memory");
                    assert_eq!(cached, stored, "{first:?} to {last:?}");
                }
            }
        }
    }
}

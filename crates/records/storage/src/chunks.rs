//! Holds one table's rows in an in-memory layer, and reuses their memory after a checkpoint.
//!
//! Rows lie side by side in chunks. Neighbours with the same lengths share one description, so the
//! indexes of records are plain arrays, and a row costs only its own bytes.
//!
//! Commands are applied on changing threads, and the system's allocator keeps freed memory for each
//! thread separately. Without reuse, a busy vault would therefore hold several layers' worth of
//! memory, and would still get much of each new layer from the kernel page by page.

use std::ops::Range;
use std::sync::Mutex;

use bailiwick_locks::lock;

use crate::merge::RowVersion;

/// The usual size in bytes of an allocation that several rows share.
const CHUNK_BYTES: usize = 64 << 10;
/// The size in bytes of a table's first chunk. The following ones double in size.
const FIRST_CHUNK_BYTES: usize = 256;
/// The maximum number of unused chunks that the process keeps. They hold the rows of one
/// checkpoint.
const MAX_SPARE_CHUNKS: usize = 256;
/// The value length that marks a deletion.
const DELETED: u32 = u32::MAX;

/// The empty chunks of the usual size, which all stores of the process share.
static SPARE: Mutex<Vec<Vec<u8>>> = Mutex::new(Vec::new());

/// The rows of one table in a layer, numbered from 0 in the order of their writing.
#[derive(Default)]
pub(crate) struct Chunks {
    chunks: Vec<Vec<u8>>,
    series: Vec<Series>,
    count: u32,
    /// The total capacity of the chunks.
    chunk_bytes: usize,
}

/// Consecutive rows that lie side by side in one chunk, and have the same lengths. There is at
/// least one.
struct Series {
    /// The number of the first row, which begins at `offset`.
    first: u32,
    chunk: u32,
    offset: u32,
    key_bytes: u32,
    value_bytes: u32,
}

impl Series {
    /// Returns the bytes of the chunk that the row with this number occupies.
    #[inline]
    fn extent(&self, index: u32) -> Range<usize> {
        let value_bytes = match self.value_bytes {
            DELETED => 0,
            length => length,
        };
        let width = self.key_bytes as usize + value_bytes as usize;
        let start = self.offset as usize + (index - self.first) as usize * width;
        start..start + width
    }
}

/// A row's number, together with the series that has the row.
#[derive(Clone, Copy)]
pub(crate) struct Place {
    pub(crate) index: u32,
    series: u32,
}

impl Chunks {
    /// Returns the number of rows.
    pub(crate) fn count(&self) -> u32 {
        self.count
    }

    /// Returns the allocated memory in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.chunk_bytes + self.series.capacity() * size_of::<Series>()
    }

    /// Appends a row. The key and the value together must be shorter than 4 GiB.
    #[inline]
    pub(crate) fn push(&mut self, (key, value): RowVersion<'_>) {
        let bytes = value.unwrap_or_default();
        let length = key.len() + bytes.len();
        let last = self.chunks.last();
        if last.is_none_or(|chunk| chunk.capacity() - chunk.len() < length) {
            self.add_chunk(length);
        }

        let number = self.chunks.len() - 1;
        let chunk = &mut self.chunks[number];
        let own = Series {
            first: self.count,
            chunk: number as u32,
            offset: chunk.len() as u32,
            key_bytes: key.len() as u32,
            value_bytes: value.map_or(DELETED, |value| value.len() as u32),
        };
        let continues_last = self.series.last().is_some_and(|last| {
            (last.chunk, last.key_bytes, last.value_bytes)
                == (own.chunk, own.key_bytes, own.value_bytes)
                // Rows that were taken back leave a gap.
                && last.extent(own.first).start == chunk.len()
        });
        if !continues_last {
            self.series.push(own);
        }

        chunk.extend_from_slice(key);
        chunk.extend_from_slice(bytes);
        self.count += 1;
    }

    /// Takes back all but the first `count` rows. Their memory stays in use.
    pub(crate) fn truncate(&mut self, count: u32) {
        let kept = self.series.partition_point(|series| series.first < count);
        self.series.truncate(kept);
        self.count = count;
    }

    /// Returns the place of the row with this number.
    pub(crate) fn place(&self, index: u32) -> Place {
        let begun = self.series.partition_point(|series| series.first <= index);
        let series = begun.saturating_sub(1) as u32;
        Place { index, series }
    }

    /// Returns the places of the rows with these numbers, without searching for each.
    pub(crate) fn places(&self, indexes: Range<u32>) -> impl Iterator<Item = Place> {
        let mut series = self.place(indexes.start).series;
        indexes.map(move |index| {
            let next = self.series.get(series as usize + 1);
            series += u32::from(next.is_some_and(|next| next.first == index));
            Place { index, series }
        })
    }

    /// Returns the row at a place, which must have one.
    #[inline]
    pub(crate) fn row(&self, place: Place) -> RowVersion<'_> {
        let series = &self.series[place.series as usize];
        let bytes = &self.chunks[series.chunk as usize][series.extent(place.index)];
        let (key, value) = bytes.split_at(series.key_bytes as usize);
        (key, (series.value_bytes != DELETED).then_some(value))
    }

    /// Adds a chunk with room for at least `length` bytes.
    fn add_chunk(&mut self, length: usize) {
        let last = self.chunks.last();
        let doubled = last.map_or(FIRST_CHUNK_BYTES, |chunk| 2 * chunk.capacity());
        // A long row gets its own allocation, so that little of a shared one stays unused.
        let capacity = if length > CHUNK_BYTES / 8 {
            length
        } else {
            doubled.min(CHUNK_BYTES).max(length)
        };
        let spare = (capacity == CHUNK_BYTES).then(|| lock(&SPARE).pop());
        let chunk = spare.flatten();
        self.chunks
            .push(chunk.unwrap_or_else(|| Vec::with_capacity(capacity)));
        self.chunk_bytes += capacity;
    }
}

impl Drop for Chunks {
    fn drop(&mut self) {
        for mut chunk in self.chunks.drain(..) {
            if chunk.capacity() == CHUNK_BYTES {
                let mut spare = lock(&SPARE);
                if spare.len() < MAX_SPARE_CHUNKS {
                    chunk.clear();
                    spare.push(chunk);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::overlay::Change;

    #[test]
    fn chunks_are_reused_empty_and_only_a_few_are_kept() {
        const ROW_BYTES: usize = CHUNK_BYTES / 16;
        const ROWS: usize = 16 * (MAX_SPARE_CHUNKS + 8);
        for round in [1, 2] {
            let mut chunks = Chunks::default();
            let value = [round; ROW_BYTES - 1];
            (0..ROWS).for_each(|row| chunks.push((&[row as u8], Some(&value))));

            for place in chunks.places(0..ROWS as u32) {
                let key = [place.index as u8];
                assert_eq!(chunks.row(place), (&key[..], Some(&value[..])));
            }

            let used: usize = chunks.chunks.iter().map(Vec::len).sum();
            assert_eq!(used, ROWS * ROW_BYTES);
            drop(chunks);

            // Other tests of this process may take a few chunks meanwhile.
            assert!((1..=MAX_SPARE_CHUNKS).contains(&lock(&SPARE).len()));
        }
    }

    #[test]
    fn rows_of_one_size_cost_only_their_bytes() {
        const ROWS: usize = 50_000;
        let mut chunks = Chunks::default();
        (0..ROWS).for_each(|_| chunks.push((&[7; 24], Some(&[]))));
        assert!((24 * ROWS..26 * ROWS).contains(&chunks.bytes()));
    }

    proptest! {
        /// Each step adds a row, and may first take back the last few.
        #[test]
        fn rows_come_back_unless_they_were_taken_back(
            steps in prop::collection::vec(
                (
                    prop_oneof![8 => Just(0_usize), 1 => 1..4_usize],
                    prop::sample::select(vec![0_usize, 8, 8, 8]),
                    prop::sample::select(vec![None, Some(0_usize), Some(40), Some(40), Some(40)]),
                ),
                1..60,
            ),
        ) {
            let mut chunks = Chunks::default();
            let mut rows: Vec<Change> = Vec::new();
            for (byte, (taken_back, key_bytes, value_bytes)) in (0..).zip(steps) {
                rows.truncate(rows.len().saturating_sub(taken_back));
                chunks.truncate(rows.len() as u32);
                let row = (vec![byte; key_bytes], value_bytes.map(|length| vec![!byte; length]));
                chunks.push((&row.0, row.1.as_deref()));
                rows.push(row);
            }
            prop_assert_eq!(chunks.count() as usize, rows.len());
            for start in 0..chunks.count() {
                for place in chunks.places(start..chunks.count()) {
                    let (key, value) = &rows[place.index as usize];
                    prop_assert_eq!(chunks.row(place), (&key[..], value.as_deref()));
                }
            }
        }
    }
}

//! Allocates the memory for the rows of in-memory layers, and reuses it after a checkpoint.
//!
//! Commands are applied on changing threads, and the system's allocator keeps freed memory for each
//! thread separately. Without reuse, a busy vault would therefore hold several layers' worth of
//! memory, and would still get much of each new layer from the kernel page by page.

use std::sync::Mutex;

use crate::lock::lock_ignoring_poison;

/// The usual size in bytes of an allocation that several rows share.
const CHUNK_BYTES: usize = 256 << 10;
/// The size in bytes of a table's first chunk. The following ones double in size.
const FIRST_CHUNK_BYTES: usize = 256;
/// The maximum number of unused chunks that the process keeps. They hold the rows of one checkpoint.
const MAX_SPARE_CHUNKS: usize = 64;

/// The empty chunks of the usual size, which all stores of the process share.
static SPARE: Mutex<Vec<Vec<u8>>> = Mutex::new(Vec::new());

/// The keys and values of one table in a layer.
#[derive(Default)]
pub(crate) struct Chunks(Vec<Vec<u8>>);

impl Chunks {
    /// Appends a key and its value. Returns the number of their chunk, and their offset in it.
    #[inline]
    pub(crate) fn push(&mut self, key: &[u8], value: &[u8]) -> (u32, u32) {
        let length = key.len() + value.len();
        let last = self.0.last();
        if last.is_none_or(|chunk| chunk.capacity() - chunk.len() < length) {
            self.add_chunk(length);
        }
        let number = self.0.len() - 1;
        let chunk = &mut self.0[number];
        let offset = chunk.len();
        chunk.extend_from_slice(key);
        chunk.extend_from_slice(value);
        (number as u32, offset as u32)
    }

    /// Returns a chunk's bytes from an offset on.
    #[inline]
    pub(crate) fn bytes_from(&self, chunk: u32, offset: u32) -> &[u8] {
        &self.0[chunk as usize][offset as usize..]
    }

    /// Adds a chunk with room for at least `length` bytes.
    fn add_chunk(&mut self, length: usize) {
        let last = self.0.last();
        let doubled = last.map_or(FIRST_CHUNK_BYTES, |chunk| 2 * chunk.capacity());
        // A long row gets its own allocation, so that little of a shared one stays unused.
        let capacity = if length > CHUNK_BYTES / 8 {
            length
        } else {
            doubled.min(CHUNK_BYTES).max(length)
        };
        let spare = (capacity == CHUNK_BYTES).then(|| lock_ignoring_poison(&SPARE).pop());
        let chunk = spare.flatten();
        self.0
            .push(chunk.unwrap_or_else(|| Vec::with_capacity(capacity)));
    }
}

impl Drop for Chunks {
    fn drop(&mut self) {
        for mut chunk in self.0.drain(..) {
            if chunk.capacity() == CHUNK_BYTES {
                let mut spare = lock_ignoring_poison(&SPARE);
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
    use super::*;

    #[test]
    fn chunks_are_reused_empty_and_only_a_few_are_kept() {
        const ROW_BYTES: usize = CHUNK_BYTES / 16;
        const ROWS: usize = 16 * (MAX_SPARE_CHUNKS + 8);
        for round in [1, 2] {
            let mut chunks = Chunks::default();
            let value = [round; ROW_BYTES - 1];
            let places: Vec<_> = (0..ROWS)
                .map(|row| chunks.push(&[row as u8], &value))
                .collect();
            for (row, (chunk, offset)) in places.into_iter().enumerate() {
                let bytes = chunks.bytes_from(chunk, offset);
                assert_eq!((bytes[0], bytes[ROW_BYTES - 1]), (row as u8, round));
            }
            let used: usize = chunks.0.iter().map(Vec::len).sum();
            assert_eq!(used, ROWS * ROW_BYTES);
            drop(chunks);
            // Other tests of this process may take a few chunks meanwhile.
            assert!((1..=MAX_SPARE_CHUNKS).contains(&lock_ignoring_poison(&SPARE).len()));
        }
    }
}

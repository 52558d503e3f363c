//! Computes a digest of all rows that a group's state machine has written. Replicas compare it when
//! their running digests do not reach back far enough.
//!
//! ```text
//! SHA-256 over all rows in the order of tables and keys: kind 2 | period 4 | key length 4 | value length 4 | key | value
//! ```
//! The digest omits the rows that this crate stores next to the state machine's: the replica's
//! position in the log, its verdict and its running digest.

use std::io;
use std::ops::Bound;

use aws_lc_rs::digest::{Context, SHA256};
use bailiwick_storage::{RecordStore, Scrub, StoreView};
use bailiwick_types::Digest;
use bailiwick_types::store::{ReadStore, StoreError, Table};

use tokio::time::Instant;

use crate::repair::scrub::scrub_step;
use crate::storage::group_machine::{APPLIED_TABLE, run_blocking};

/// The number of bytes that are hashed between two pauses.
const PAGE_BYTES: usize = 2 << 20;
/// Each pause lasts this many times as long as the work before it. This limits hashing to a quarter
/// of one processor while the node has other work, however fast the disk is.
const PAUSE: u32 = 3;

/// Hashes all rows of a store view, one page at a time.
struct ContentReader {
    view: StoreView,
    /// The tables that remain to be read, in reverse order.
    tables: Vec<Table>,
    /// The last key read from the current table.
    after: Option<Vec<u8>>,
    /// The encoded rows of one page. Hashing them together is several times faster than field by
    /// field.
    page: Vec<u8>,
    context: Context,
}

impl ContentReader {
    fn new(view: StoreView) -> Result<Self, StoreError> {
        let mut tables = view.tables()?;
        tables.retain(|table| table.kind != APPLIED_TABLE.kind);
        tables.reverse();
        Ok(Self {
            view,
            tables,
            after: None,
            page: Vec::new(),
            context: Context::new(&SHA256),
        })
    }

    /// Hashes the next page of rows. Returns `false` when no table is left.
    fn hash_next_page(&mut self) -> Result<bool, StoreError> {
        let Some(table) = self.tables.last().copied() else {
            return Ok(false);
        };

        let after = self.after.take();
        let from = after.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
        self.page.clear();
        self.view
            .visit(table, (from, Bound::Unbounded), |key, value| {
                put_row(&mut self.page, table, key, value);
                let has_room = self.page.len() < PAGE_BYTES;
                if !has_room {
                    self.after = Some(key.to_vec());
                }
                has_room
            })?;

        self.context.update(&self.page);
        if self.after.is_none() {
            self.tables.pop();
        }

        Ok(true)
    }
}

fn put_row(page: &mut Vec<u8>, table: Table, key: &[u8], value: &[u8]) {
    page.extend_from_slice(&table.kind.to_le_bytes());
    page.extend_from_slice(&table.period.to_le_bytes());
    // The lengths fit in `u32`, because keys and values are shorter than a network message.
    page.extend_from_slice(&(key.len() as u32).to_le_bytes());
    page.extend_from_slice(&(value.len() as u32).to_le_bytes());
    page.extend_from_slice(key);
    page.extend_from_slice(value);
}

/// Computes the content digest of `view`. `writes` counts the writes of the whole node. While that
/// number grows, the work pauses so that clients are not slowed down.
pub(crate) async fn digest_contents(
    view: StoreView,
    writes: impl Fn() -> u64,
) -> io::Result<Digest> {
    let mut reading = ContentReader::new(view).map_err(io::Error::other)?;
    loop {
        let begun = Instant::now();
        let writes_before = writes();
        let (returned, is_more) = run_blocking(move || {
            let is_more = reading.hash_next_page();
            Ok((reading, is_more))
        })
        .await?;
        reading = returned;

        match is_more {
            Ok(true) => {}
            Ok(false) => break,
            Err(error) => return Err(io::Error::other(error)),
        }

        if writes() != writes_before {
            tokio::time::sleep(begun.elapsed() * PAUSE).await;
        }
    }

    let mut digest = Digest::default();
    digest.0.copy_from_slice(reading.context.finish().as_ref());
    Ok(digest)
}

/// Reads every byte of a store's files, including filters and other parts that no digest covers. It
/// pauses like [`digest_contents`].
pub(crate) async fn verify_files(store: &RecordStore, writes: impl Fn() -> u64) -> io::Result<()> {
    let mut scrub = Scrub::new(store);
    let mut damage: Option<String> = None;
    loop {
        let begun = Instant::now();
        let writes_before = writes();
        let step = scrub_step(scrub, store.clone()).await?;
        damage = damage.or_else(|| store.damage());
        match step {
            Some((rest, _)) => scrub = rest,
            None => return damage.map_or(Ok(()), |damage| Err(io::Error::other(damage))),
        }
        if writes() != writes_before {
            tokio::time::sleep(begun.elapsed() * PAUSE).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_storage::{Access, Layout, RecordStoreOptions, SimulatedDisk};

    use super::*;

    /// Replicas of different releases compare this digest, so its input must never change.
    #[tokio::test]
    async fn the_digest_covers_every_row_once_across_pages() {
        let disk = SimulatedDisk::new(1).shared();
        let store = RecordStore::open(&disk, "records.redb", &RecordStoreOptions::default())
            .expect("a new store");
        let value = vec![7; PAGE_BYTES / 2];
        let mut expected = Context::new(&SHA256);
        store
            .write(|rows| {
                for (kind, count) in [(1_u8, 4), (2, 3)] {
                    for key in 0..count {
                        rows.put(Table::of_period(kind.into(), 9), &[key], &value)?;
                        expected.update(&[kind, 0, 9, 0, 0, 0, 1, 0, 0, 0, 0, 0, 16, 0, key]);
                        expected.update(&value);
                    }
                }

                rows.put(APPLIED_TABLE, b"own", b"not hashed")
            })
            .expect("written");

        let digest = digest_contents(store.read(), || 0).await.expect("read");
        assert_eq!(digest.0, expected.finish().as_ref());
    }

    #[tokio::test]
    async fn a_damaged_file_gives_no_digest() {
        let disk = SimulatedDisk::new(1);
        let options = RecordStoreOptions::default();
        let store = RecordStore::open(&disk.shared(), "records.redb", &options).expect("a store");
        let layout = Layout::new(1, &[(1, Access::Ranges)]);
        store.use_files(&layout).expect("committed");
        store
            .write_durably(|rows| rows.put(Table::new(1), b"key", &[7; 1000]))
            .expect("written");
        digest_contents(store.read(), || 0).await.expect("a digest");
        verify_files(&store, || 0).await.expect("sound");
        assert!(disk.flip_bit("records.redb.00000001.rows", 500, 0));
        assert!(digest_contents(store.read(), || 0).await.is_err());
        assert!(store.is_damaged());
        assert!(verify_files(&store, || 0).await.is_err());
    }
}

//! Decides whether a snapshot fits on a disk. A vault ends when it cannot write its log, so a
//! snapshot must never take the last free space.

use std::ops::Bound;
use std::path::Path;

use bailiwick_service::disk_space::disk_space;
use bailiwick_types::store::{ReadStore, StoreError};

/// The space that even the smallest snapshot leaves free: two segments of the write-ahead log.
const RESERVE_BYTES: u64 = 32 << 20;
/// The bytes that a snapshot file adds to each row's key and value.
const ROW_HEADER_BYTES: usize = 14;
/// The number of rows that are measured at a time.
const PAGE_ROWS: usize = 256;

/// A snapshot does not fit on a disk.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("a snapshot of {bytes} bytes needs {needed} free bytes, but the disk has {free}")]
pub(crate) struct NoRoom {
    bytes: u64,
    needed: u64,
    free: u64,
}

/// Returns the free bytes of a folder's disk, or `None` if its file system does not report them.
pub(crate) fn free_bytes(folder: &Path) -> Option<u64> {
    let disk = disk_space(folder).ok()?;
    (disk.size > 0).then_some(disk.free)
}

/// Checks that a snapshot leaves room for the vault's other writes. That room grows with the
/// snapshot, because a large one takes longer to write.
pub(crate) fn check_room(bytes: u64, free: u64) -> Result<(), NoRoom> {
    let needed = bytes.saturating_add(bytes / 4 + RESERVE_BYTES);
    if free < needed {
        return Err(NoRoom {
            bytes,
            needed,
            free,
        });
    }
    Ok(())
}

/// Returns whether a disk has so much room that a store's rows need not be measured. A snapshot can
/// be larger than the store's files, which share the prefixes of keys and lack the newest rows.
pub(super) fn is_ample(store_bytes: u64, free: u64) -> bool {
    free / 4 >= store_bytes.saturating_add(256 << 20)
}

/// Returns the bytes that a store's rows take in a snapshot. It reads every row.
pub(super) fn measure(store: &dyn ReadStore) -> Result<u64, StoreError> {
    let mut bytes = 0;
    for table in store.tables()? {
        let mut rows = store.scan(table, (Bound::Unbounded, Bound::Unbounded), PAGE_ROWS)?;
        while let Some((last, _)) = rows.last() {
            for (key, value) in &rows {
                bytes += (ROW_HEADER_BYTES + key.len() + value.len()) as u64;
            }
            let rest = (Bound::Excluded(last.as_slice()), Bound::Unbounded);
            rows = store.scan(table, rest, PAGE_ROWS)?;
        }
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use bailiwick_storage::{OsDisk, write_snapshot};
    use bailiwick_types::store::{MemoryStore, Table, WriteStore};

    use super::*;

    const MIB: u64 = 1 << 20;

    #[test]
    fn a_snapshot_never_takes_the_last_free_space() {
        assert!(check_room(0, 31 * MIB).is_err());
        assert!(check_room(400 * MIB, 531 * MIB).is_err());
        assert_eq!(check_room(400 * MIB, 532 * MIB), Ok(()));
        assert!(check_room(u64::MAX, u64::MAX - 1).is_err());
        assert!(!is_ample(0, 1000 * MIB) && !is_ample(1000 * MIB, 4000 * MIB));
        assert!(is_ample(1000 * MIB, 6000 * MIB));
    }

    #[test]
    fn the_measured_size_is_that_of_the_file() {
        let mut store = MemoryStore::default();
        for row in 0..1000_u32 {
            let table = Table::of_period(7, row % 2);
            store.put(table, &row.to_be_bytes(), &[1; 50]).expect("put");
        }
        let folder = tempfile::tempdir().expect("a folder");
        let disk = OsDisk::new(folder.path().to_owned());
        let written = write_snapshot(&disk, "snapshot", b"", &store).expect("written");
        let measured = measure(&store).expect("measured");
        // The file also has a header, a frame and a trailer.
        assert_eq!(written.bytes - measured, 20 + 9 + 25);
    }
}

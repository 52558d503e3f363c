//! Decides whether a snapshot fits on a disk. A vault ends when it cannot write its log, so a
//! snapshot must never take the last free space.

use std::path::Path;

use bailiwick_daemon::disk_space::disk_space;

/// The space that even the smallest snapshot leaves free: two segments of the write-ahead log.
const RESERVE_BYTES: u64 = 32 << 20;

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

#[cfg(test)]
mod tests {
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
}

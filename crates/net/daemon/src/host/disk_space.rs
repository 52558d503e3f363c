//! Reads the size and free space of a service's disk. The values are never cached.

use std::path::Path;

/// The size and free space of a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskSpace {
    /// The disk's size in bytes.
    pub size: u64,
    /// The number of bytes that this process may still write.
    pub free: u64,
}

/// Returns the size and free space of the disk that contains `path`.
///
/// # Errors
/// Returns the operating system's error.
pub fn disk_space(path: &Path) -> std::io::Result<DiskSpace> {
    let disk = rustix::fs::statvfs(path)?;
    Ok(DiskSpace {
        size: disk.f_blocks.saturating_mul(disk.f_frsize),
        free: disk.f_bavail.saturating_mul(disk.f_frsize),
    })
}

/// The free space, in bytes, below which a disk counts as full. It is one segment of a vault's
/// write-ahead log.
const MIN_FREE_BYTES: u64 = 64 << 20;

/// Logs an error with advice if the disk is full when a service starts. Otherwise the operator
/// would only see a later write fail, perhaps with a library's obscure message.
pub(crate) fn warn_if_full(data: &Path) {
    if let Ok(disk) = disk_space(data)
        && disk.is_full()
    {
        tracing::error!(
            data = %data.display(), free_bytes = disk.free, size_bytes = disk.size,
            "the disk is full, and this service stops when it cannot write: enlarge the disk, or \
             remove files outside the data folder; delete nothing in the data folder"
        );
    }
}

/// Returns the line for a service's health report if the disk of its data folder is full.
pub fn fault(data: &Path) -> Option<String> {
    let line = "its disk is full: enlarge it, and delete nothing in the data folder";
    disk_space(data).ok()?.is_full().then(|| line.to_owned())
}

impl DiskSpace {
    /// Returns whether a service is about to run out of space. A small disk counts as full only
    /// when less than a sixteenth of it is free.
    fn is_full(self) -> bool {
        self.free < MIN_FREE_BYTES.min(self.size / 16)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_is_full_before_its_last_byte() {
        let full = |free, size| DiskSpace { size, free }.is_full();
        assert!(full(0, 100 << 30) && full(MIN_FREE_BYTES - 1, 100 << 30));
        assert!(!full(MIN_FREE_BYTES, 100 << 30));
        assert!(full(20 << 10, 64 << 20) && !full(32 << 20, 64 << 20));
    }
}

//! What the machine under a service says: the space of a disk. Read where it is asked, never kept.

use std::path::Path;

/// The space of a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskSpace {
    /// Its size in bytes.
    pub size: u64,
    /// What this process may still write, in bytes.
    pub free: u64,
}

/// The space of the disk under a path.
///
/// # Errors
/// The system's error when it cannot be asked.
pub fn disk_space(path: &Path) -> std::io::Result<DiskSpace> {
    let disk = rustix::fs::statvfs(path)?;
    Ok(DiskSpace {
        size: disk.f_blocks.saturating_mul(disk.f_frsize),
        free: disk.f_bavail.saturating_mul(disk.f_frsize),
    })
}

/// Free space in bytes with which no service goes on for long: a segment of a vault's write-ahead log.
const SCARCE: u64 = 64 << 20;

/// Says at a service's start that its disk is full, and what to do: the write that fails comes later, or
/// from a library that names it by its own words.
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

impl DiskSpace {
    /// Whether a service is about to fail for lack of room. A disk that is small as a whole is full when a
    /// sixteenth is left.
    fn is_full(self) -> bool {
        self.free < SCARCE.min(self.size / 16)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_is_full_before_its_last_byte() {
        let full = |free, size| DiskSpace { size, free }.is_full();
        assert!(full(0, 100 << 30) && full(SCARCE - 1, 100 << 30));
        assert!(!full(SCARCE, 100 << 30));
        assert!(full(20 << 10, 64 << 20) && !full(32 << 20, 64 << 20));
    }
}

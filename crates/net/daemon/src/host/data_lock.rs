//! Locks a node's data folder so that only one process uses it at a time. Two processes would both
//! append to the write-ahead log, and acknowledged data would be lost.
//!
//! The lock is an advisory lock of the operating system, so it is released however the process
//! ends. It does not stop programs that do not take it.

use std::fs::{File, OpenOptions, TryLockError};
use std::io;
use std::path::{Path, PathBuf};

const LOCK_FILE: &str = "lock";

/// The reason that the data folder could not be locked.
#[derive(Debug, thiserror::Error)]
pub enum DataLockError {
    /// Another process holds the lock.
    #[error("another process is using {}: a running node, or an offline command", .0.display())]
    Taken(PathBuf),
    /// The folder cannot be used.
    #[error("lock {}", path.display())]
    Io {
        /// The lock file.
        path: PathBuf,
        /// The operating system's error.
        source: io::Error,
    },
}

/// A locked data folder; unlocked when dropped.
#[derive(Debug)]
pub struct DataLock {
    file: File,
}

impl Drop for DataLock {
    /// Closing the file would not end the lock while a process that is just starting has a copy of
    /// it.
    fn drop(&mut self) {
        let _ = self.file.unlock();
    }
}

impl DataLock {
    /// Locks a folder without waiting, and creates the folder if it does not exist.
    ///
    /// # Errors
    /// Returns [`DataLockError::Taken`] if another process holds the lock.
    pub fn take(data: &Path) -> Result<Self, DataLockError> {
        let path = data.join(LOCK_FILE);
        let failed = |source| DataLockError::Io {
            path: path.clone(),
            source,
        };
        std::fs::create_dir_all(data).map_err(failed)?;

        let file = OpenOptions::new()
            .create(true)
            .truncate(false)
            .write(true)
            .open(&path)
            .map_err(failed)?;
        match file.try_lock() {
            Ok(()) => Ok(Self { file }),
            Err(TryLockError::WouldBlock) => Err(DataLockError::Taken(data.to_owned())),
            Err(TryLockError::Error(source)) => Err(failed(source)),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn a_folder_is_locked_once_and_free_again_afterwards() {
        let folder = tempfile::tempdir().expect("a folder");
        let data = folder.path().join("data");
        let first = DataLock::take(&data).expect("free");
        assert_matches!(DataLock::take(&data), Err(DataLockError::Taken(_)));
        let _inherited = first.file.try_clone().expect("a copy");
        drop(first);
        DataLock::take(&data).expect("free again");
    }
}

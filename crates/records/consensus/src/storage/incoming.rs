//! Keeps the files of a snapshot that is still arriving, so that an interrupted transfer can
//! resume.
//!
//! ```text
//! incoming-<id>.<turn>.part    a file of the sender's store that is being written
//! incoming-<id>                such a file, complete, verified and synced
//! from-<node>.snapshot[.part]  the rows that are not in such files
//! ```
//! These files may contain records that are erased later. Each transfer therefore removes the store
//! files that its sender no longer has, and all are removed if no transfer continues.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_storage::{DiskFile, FileEntry, FileList};
use tokio::sync::{Mutex, OwnedMutexGuard, watch};
use tokio::time::Instant;

use crate::storage::group_machine::{GroupMachine, run_blocking};

/// The start of the name of a store's file that a replica has received but not installed yet.
pub const INCOMING_PREFIX: &str = "incoming-";
/// The start of the name of a received snapshot file.
pub(crate) const ROWS_PREFIX: &str = "from-";

/// Lets one transfer at a time write a group's incoming files.
pub(crate) struct IncomingFiles {
    /// The number of the newest transfer.
    newest: watch::Sender<u64>,
    /// The time since which files may have been left behind, or `None` if there are none.
    left_since: Arc<Mutex<Option<Instant>>>,
}

impl Default for IncomingFiles {
    fn default() -> Self {
        Self {
            newest: watch::Sender::new(0),
            // An earlier process may have left files.
            left_since: Arc::new(Mutex::new(Some(Instant::now()))),
        }
    }
}

impl IncomingFiles {
    /// Keeps transfers from beginning while the result exists. Returns `None` if one is running.
    pub(crate) fn try_pause(&self) -> Option<OwnedMutexGuard<Option<Instant>>> {
        self.left_since.clone().try_lock_owned().ok()
    }

    /// Tells the running transfer to give way, and waits until it has.
    pub(crate) async fn begin(&self) -> Turn {
        let mut number = 0;
        self.newest.send_modify(|newest| {
            *newest += 1;
            number = *newest;
        });
        Turn {
            number,
            newest: self.newest.subscribe(),
            left_since: self.left_since.clone().lock_owned().await,
        }
    }
}

/// One transfer's exclusive right to the incoming files.
pub(crate) struct Turn {
    pub(crate) number: u64,
    newest: watch::Receiver<u64>,
    left_since: OwnedMutexGuard<Option<Instant>>,
}

impl Turn {
    /// Waits until a newer transfer has begun. A sender that has lost its connection may never end
    /// its own.
    pub(crate) async fn until_superseded(&mut self) {
        let number = self.number;
        // An error means that the group is gone, which ends the transfer too.
        let _ = self.newest.wait_for(|newest| *newest != number).await;
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        *self.left_since = Some(Instant::now());
    }
}

/// A store's file that is being received.
pub(crate) struct PartialFile {
    machine: GroupMachine,
    entry: FileEntry,
    path: String,
    file: Box<dyn DiskFile>,
    written: u64,
}

impl PartialFile {
    /// Creates the file for the transfer with the number `turn`. Blocks the thread.
    pub(crate) fn create(machine: GroupMachine, entry: FileEntry, turn: u64) -> io::Result<Self> {
        let path = format!("{}.{turn}.part", machine.incoming_path(&entry));
        Ok(Self {
            file: machine.disk().create(&path)?,
            machine,
            entry,
            path,
            written: 0,
        })
    }

    /// Returns whether all of the file's bytes have been written.
    pub(crate) fn is_complete(&self) -> bool {
        self.written == self.entry.length()
    }

    /// Appends the next bytes. Blocks the thread.
    pub(crate) fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        if bytes.len() as u64 > self.entry.length() - self.written {
            return Err(io::Error::other("a file is longer than announced"));
        }
        self.file.write_at(self.written, bytes)?;
        self.written += bytes.len() as u64;
        Ok(())
    }

    /// Verifies and syncs the file, and then gives it the name of a complete one. Blocks the
    /// thread.
    pub(crate) fn keep(self) -> io::Result<()> {
        let disk = self.machine.disk().as_ref();
        self.entry
            .check(disk, &self.path)
            .map_err(io::Error::other)?;
        self.file.sync_data()?;
        disk.rename(&self.path, &self.machine.incoming_path(&self.entry))
    }
}

fn incoming_name(entry: &FileEntry) -> String {
    format!("{INCOMING_PREFIX}{}", entry.id())
}

impl GroupMachine {
    /// Returns the path of a completely received file.
    pub(crate) fn incoming_path(&self, entry: &FileEntry) -> String {
        self.path(&incoming_name(entry))
    }

    /// Removes the received files that `list` does not name. Returns for each file of the list
    /// whether it is missing. Blocks the thread.
    pub(crate) fn missing_files(&self, list: &FileList) -> io::Result<Vec<bool>> {
        let names: Vec<String> = list.files.iter().map(incoming_name).collect();
        let listed: BTreeSet<&str> = names.iter().map(String::as_str).collect();
        let present =
            self.remove_files(|name| name.starts_with(INCOMING_PREFIX) && !listed.contains(name))?;
        Ok(names.iter().map(|name| !present.contains(name)).collect())
    }

    /// Removes all received files, if no transfer has run for `patience`.
    pub(crate) async fn remove_abandoned_files(&self, patience: Duration) -> io::Result<()> {
        let Some(mut left_since) = self.incoming().try_pause() else {
            return Ok(());
        };
        if left_since.is_some_and(|since| since.elapsed() >= patience) {
            let machine = self.clone();
            let is_received =
                |name: &str| name.starts_with(INCOMING_PREFIX) || name.starts_with(ROWS_PREFIX);
            run_blocking(move || machine.remove_files(is_received)).await?;
            *left_since = None;
        }
        Ok(())
    }

    /// Durably removes the group's files whose names match, and returns the other names.
    pub(crate) fn remove_files(
        &self,
        matches: impl Fn(&str) -> bool,
    ) -> io::Result<BTreeSet<String>> {
        let disk = self.disk();
        let (unwanted, others): (BTreeSet<String>, BTreeSet<String>) = disk
            .list(self.directory())?
            .into_iter()
            .partition(|name| matches(name));
        for name in &unwanted {
            disk.remove(&self.path(name))?;
        }
        if !unwanted.is_empty() {
            disk.sync_directory(self.directory())?;
        }
        Ok(others)
    }
}

//! Writes snapshots for backups: a file with one consistent state of a group, and its position in
//! the Raft log.
//!
//! These are separate from the snapshots sent to followers (`network`), and from those that allow
//! the log to be purged (`group_machine`). The file is in the group's directory, and is deleted
//! when its handle is dropped.

use std::io;
use std::sync::Arc;

use bailiwick_storage::{Disk, SnapshotReader, StoreView};
use bailiwick_types::{GroupId, NodeId, Timestamp};
use futures::future::BoxFuture;

use crate::consistency::replica_checks::write_content;
use crate::host::Host;
use crate::membership::member_id::MemberId;
use crate::raft::{SnapshotMeta, decode, encode, index_or_zero};
use crate::storage::group_machine::{AppliedState, run_blocking};
use crate::storage::view_file::ViewFile;

/// A snapshot's position in its group's Raft log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SnapshotPosition {
    /// The term of the last entry that the snapshot includes.
    pub term: u64,
    /// The index of the last entry that the snapshot includes.
    pub index: u64,
    /// The group's log time at the snapshot's last entry.
    pub log_time: Timestamp,
    /// The group's voters at the time of the snapshot, ordered by id.
    pub voters: Vec<NodeId>,
}

impl SnapshotPosition {
    /// Returns the position that a snapshot of this view of a group's store would have.
    ///
    /// # Errors
    /// Fails if the store cannot be read.
    pub fn of(view: &StoreView) -> io::Result<Self> {
        Ok(Self::from_applied(&AppliedState::load(view)?))
    }

    pub(crate) fn from_applied(applied: &AppliedState) -> Self {
        let mut voters: Vec<NodeId> = applied
            .membership
            .membership()
            .voter_ids()
            .map(|id| MemberId(id).node())
            .collect();
        voters.sort();
        voters.dedup();
        Self {
            term: applied.last.map_or(0, |last| last.leader_id.term),
            index: index_or_zero(applied.last),
            log_time: applied.log_time,
            voters,
        }
    }
}

/// Decodes the log position and membership from a snapshot file's header.
///
/// # Errors
/// Fails if the header has an unknown format.
pub(crate) fn snapshot_meta(reader: &SnapshotReader) -> io::Result<SnapshotMeta> {
    decode(reader.metadata())
}

/// Returns the term and index of a snapshot's last entry, according to the file's header.
///
/// # Errors
/// Fails if the header cannot be decoded, because it is damaged or was written by another version.
pub fn snapshot_log_id(reader: &SnapshotReader) -> io::Result<(u64, u64)> {
    let last = snapshot_meta(reader)?.last_log_id;
    Ok(last.map_or((0, 0), |last| (last.leader_id.term, last.index)))
}

/// Why a snapshot could not be saved. The cause is always on this node.
#[derive(Debug, thiserror::Error)]
pub enum SaveError {
    /// This node has no such group.
    #[error("this node has no group {0}")]
    NoSuchGroup(GroupId),
    /// The group has applied nothing.
    #[error("group {0} is empty")]
    Blank(GroupId),
    /// The disk failed.
    #[error("cannot write the snapshot of group {group}")]
    Storage {
        /// The group whose snapshot was being written.
        group: GroupId,
        /// The underlying I/O error.
        source: io::Error,
    },
}

/// A handle to a snapshot file on this node's disk. Dropping it deletes the file.
pub struct SavedSnapshot {
    position: SnapshotPosition,
    reader: SnapshotReader,
    /// The file's disk, or `None` if the snapshot is read from a view.
    disk: Option<Arc<dyn Disk>>,
    path: String,
}

bailiwick_types::debug_as!(SavedSnapshot as saved: "SavedSnapshot({})", saved.path);

impl Drop for SavedSnapshot {
    fn drop(&mut self) {
        // If this fails, the node removes the file at its next start.
        let _ = self.disk.as_ref().map(|disk| disk.remove(&self.path));
    }
}

impl SavedSnapshot {
    /// Returns a snapshot that needs no space on the disk, because it keeps `view` open instead.
    /// This call reads the whole view, and so does each pass over the snapshot. Reading fails once
    /// `is_wanted` returns `false`. Blocks the thread.
    ///
    /// # Errors
    /// Fails if the store cannot be read.
    pub fn without_file(
        view: Arc<StoreView>,
        is_wanted: impl Fn() -> bool + Send + Sync + 'static,
    ) -> io::Result<Self> {
        let applied = AppliedState::load(&*view)?;
        let file = ViewFile::measure(view, encode(&applied.meta())?, Box::new(is_wanted))?;
        let path = "the open view".to_owned();
        Ok(Self {
            position: SnapshotPosition::from_applied(&applied),
            reader: SnapshotReader::from_file(Box::new(file), &path).map_err(io::Error::other)?,
            disk: None,
            path,
        })
    }

    /// Returns the snapshot's position in the Raft log.
    pub fn position(&self) -> &SnapshotPosition {
        &self.position
    }

    /// Returns the reader of the snapshot's rows.
    pub fn reader(&self) -> &SnapshotReader {
        &self.reader
    }

    /// Returns the length of the snapshot file in bytes.
    pub fn length(&self) -> u64 {
        self.reader.length()
    }

    /// Reads up to `limit` bytes of the file from `offset`. Returns no bytes at the end of the
    /// file. Blocks the thread.
    ///
    /// # Errors
    /// Returns any I/O error from the disk.
    pub fn read(&self, offset: u64, limit: usize) -> io::Result<Vec<u8>> {
        self.reader
            .read_raw(offset, limit)
            .map_err(io::Error::other)
    }
}

impl Host {
    /// Writes a view of the group's store to a snapshot file. `name` distinguishes the files of
    /// concurrent snapshots.
    ///
    /// # Errors
    /// [`SaveError`].
    pub fn save_snapshot(
        &self,
        id: GroupId,
        view: StoreView,
        name: u64,
    ) -> BoxFuture<'_, Result<SavedSnapshot, SaveError>> {
        Box::pin(async move {
            let group = self.find_group(id).ok_or(SaveError::NoSuchGroup(id))?;
            let path = group.machine.path(&format!("saved-{name:016x}.snapshot"));
            run_blocking(move || save_view(group.machine.disk().clone(), path, &view))
                .await
                .map_err(|source| SaveError::Storage { group: id, source })?
                .ok_or(SaveError::Blank(id))
        })
    }
}

/// Writes a view to a snapshot file, or returns `None` if the group has applied nothing.
pub(crate) fn save_view(
    disk: Arc<dyn Disk>,
    path: String,
    view: &StoreView,
) -> io::Result<Option<SavedSnapshot>> {
    let applied = AppliedState::load(view)?;
    if applied.last.is_none() {
        return Ok(None);
    }
    write_content(&*disk, &path, &encode(&applied.meta())?, view)?;
    let reader = SnapshotReader::open(&*disk, &path).map_err(io::Error::other)?;
    Ok(Some(SavedSnapshot {
        position: SnapshotPosition::from_applied(&applied),
        reader,
        disk: Some(disk),
        path,
    }))
}

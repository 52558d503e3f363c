//! Brings a snapshot up to date without a node, by applying later Raft log entries to it in a
//! scratch folder. A restore uses this to turn an incremental backup into one snapshot.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use bailiwick_storage::{Disk, OsDisk, RecordStore, RecordStoreOptions, SnapshotReader, StoreView};
use bailiwick_types::store::StoreError;
use bytes::Bytes;

use crate::group::GroupKind;
use crate::raft::{encode, entry, malformed};
use crate::state_machine::{StateMachine, shard_machines};
use crate::storage::group_machine::{APPLIED_KEY, APPLIED_TABLE, AppliedState, apply_entry};
use crate::storage::saved::{SavedSnapshot, save_view};

/// A copy of a group's state, to which entries can be applied.
pub struct Replay {
    disk: Arc<dyn Disk>,
    store: RecordStore,
    machine: Arc<dyn StateMachine>,
}

bailiwick_types::debug_as!(Replay: "Replay");

impl Replay {
    /// Creates the state of a group that has applied nothing, in an empty folder. The caller
    /// deletes that folder afterwards. All methods block the thread.
    ///
    /// # Errors
    /// Returns any error of the disk.
    pub fn create(folder: PathBuf, kind: &GroupKind) -> io::Result<Self> {
        let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder));
        disk.create_directory("replay")?;
        let options = RecordStoreOptions::default();
        let store =
            RecordStore::open(&disk, "replay/records.redb", &options).map_err(io::Error::other)?;
        Ok(Self {
            disk,
            store,
            machine: shard_machines()(kind),
        })
    }

    /// Replaces the state with a snapshot.
    ///
    /// # Errors
    /// Fails if the snapshot is damaged, or the disk fails.
    pub fn load(&self, snapshot: &SnapshotReader) -> io::Result<()> {
        let loaded = snapshot.load_into(&self.store);
        loaded.map(drop).map_err(io::Error::other)
    }

    /// Applies encoded entries in one transaction, and skips those that the state includes already.
    ///
    /// # Errors
    /// Fails if an entry is malformed or missing, if it needs a newer release, or if the disk
    /// fails.
    pub fn apply(&self, records: &[Bytes]) -> io::Result<()> {
        let mut applied = AppliedState::load(&self.view())?;
        let mut entries = records.iter().map(entry).collect::<io::Result<Vec<_>>>()?;
        let next = applied.next_index();
        entries.retain(|entry| entry.log_id.index >= next);

        let mut numbered = entries.iter().zip(next..);
        if numbered.any(|(entry, index)| entry.log_id.index != index) {
            return Err(malformed("an entry is missing"));
        }

        let written = self.store.write(|rows| {
            for entry in &entries {
                applied.last = Some(entry.log_id);
                apply_entry(&mut applied, self.machine.as_ref(), rows, entry)?;
            }
            let row = encode(&applied).map_err(|error| StoreError(error.to_string()))?;
            rows.put(APPLIED_TABLE, APPLIED_KEY, &row)
        });
        written.map_err(io::Error::other)
    }

    /// Returns a view of the state.
    pub fn view(&self) -> StoreView {
        self.store.read()
    }

    /// Writes the state to a snapshot file in the folder.
    ///
    /// # Errors
    /// Fails if nothing has been applied, or the disk fails.
    pub fn save(&self) -> io::Result<SavedSnapshot> {
        let path = "replay/state.snapshot".to_owned();
        save_view(self.disk.clone(), path, &self.view())?
            .ok_or_else(|| malformed("the group is empty"))
    }
}

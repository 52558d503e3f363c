//! Salvages a damaged write-ahead log, and remembers that until the node is a member of all its
//! groups again.

use std::io;

use bailiwick_storage::wal::set_aside_files;
use bailiwick_storage::{Wal, WalError};
use bailiwick_types::GroupId;

use crate::error::{HostError, with_causes};
use crate::group::group_directory;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::options::HostOptions;
use crate::storage::group_machine::run_blocking;

/// Opens the node's log with `open`, or with `salvage` if it is damaged and the options allow that.
pub(crate) fn open_log<T>(
    options: &HostOptions,
    open: impl FnOnce() -> Result<T, WalError>,
    salvage: impl FnOnce() -> Result<T, WalError>,
) -> Result<T, HostError> {
    match open() {
        Err(error) if error.is_damage() && options.replaces_damaged_log => {
            let error = with_causes(&error);
            tracing::error!(
                error,
                "alarm: the write-ahead log is damaged; this node keeps the sound records, and asks the others for the rest"
            );
            salvage().map_err(HostError::storage)
        }
        opened => opened.map_err(HostError::storage),
    }
}

/// Returns whether the log was damaged, and not all groups have recovered from that.
pub(crate) fn has_damaged_log(options: &HostOptions) -> io::Result<bool> {
    Ok(!set_aside_files(&*options.disk, &options.wal)?.is_empty())
}

/// Returns whether a group's log lacks its first entries. The write-ahead log finds every other gap
/// itself, even if the file that tells of its damage is lost.
pub(crate) fn lacks_a_beginning(wal: &Wal) -> bool {
    let mut states = wal.groups().into_iter().map(|id| wal.group(id).state());
    states.any(|state| state.purged.is_none() && state.first.is_some_and(|first| first > 0))
}

/// Returns whether a damaged log may have lost all records of the group.
pub(crate) fn was_in_damaged_log(options: &HostOptions, group: GroupId) -> io::Result<bool> {
    Ok(options.disk.exists(&group_directory(group))? && has_damaged_log(options)?)
}

impl HostedGroup {
    /// Returns whether the group's membership names this replica under its current member id.
    pub(crate) fn is_listed(&self) -> bool {
        let mut members = self.raft.voter_ids().chain(self.raft.learner_ids());
        members.any(|member| member == self.member.0)
    }
}

impl Host {
    /// Removes the files that say that the log was damaged if every stored group has taken this
    /// node back, and returns whether it did.
    pub(super) async fn remove_damaged_log(&self) -> io::Result<bool> {
        let is_back = |id: &GroupId| self.find_group(*id).is_some_and(|group| group.is_listed());
        if !self.stored_groups()?.iter().all(is_back) {
            return Ok(false);
        }
        let options = self.options().clone();
        run_blocking(move || {
            for path in set_aside_files(&*options.disk, &options.wal)? {
                options.disk.remove(&path)?;
            }
            options.disk.sync_directory(&options.wal.directory)
        })
        .await?;
        tracing::info!("all groups have recovered from the damage of the write-ahead log");
        Ok(true)
    }
}

//! Erases deleted data from a replica's disk. After the state machine deletes a record, the Raft
//! log still has the command that added it, and the record store's file still has its old pages.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_types::{GroupId, NodeId};
use futures::future::BoxFuture;
use openraft::errors::Fatal;
use tokio::time::{Instant, sleep, timeout};

use crate::error::HostError;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::network::snapshot_sender::max_load_time;
use crate::raft::Types;
use crate::storage::group_machine::run_blocking;
use crate::storage::log_store::write_durably;

/// The timeout for building the snapshot and purging the log.
const PURGE_DEADLINE: Duration = Duration::from_mins(2);
/// How often to check whether the purge has finished, or members have caught up.
const CHECK_PERIOD: Duration = Duration::from_millis(50);
/// The size from which the entries that wait for a backup give way to an erasure on a small disk.
const BACKLOG_BYTES: usize = 1 << 20;

impl Host {
    /// Erases all applied entries of a group from this node's log, and rewrites its store file so
    /// that no deleted data remains. Returns `false` if the file was not rewritten, for example
    /// because it is too large for the disk's `free` bytes.
    ///
    /// A lagging member first gets [`crate::RaftTimings::keep_for_absent`] to catch up, and needs a
    /// snapshot after that. A member that is receiving a snapshot, or catching up from far behind,
    /// gets longer. Within the same time, the backup must take the entries, or it needs a new base.
    /// This copies all remaining data, so call it rarely.
    ///
    /// # Errors
    /// Returns a [`HostError`] if the disk fails, the group stops, or a step times out.
    pub fn forget_applied(&self, id: GroupId, free: u64) -> BoxFuture<'_, Result<bool, HostError>> {
        Box::pin(async move {
            let Some(group) = self.find_group(id) else {
                return Ok(false);
            };

            let upto = group.machine.applied_index();
            tokio::join!(
                self.wait_for_absent(&group, upto),
                self.wait_for_backup(&group, upto)
            );

            let stopped = |cause: String| HostError::Stopped(id, cause);
            if let Some(damage) = group.machine.store().damage() {
                return Err(HostError::Storage(damage));
            }

            timeout(PURGE_DEADLINE, purge_log(&group, upto))
                .await
                .map_err(|_| stopped(format!("timed out removing the log up to entry {upto}")))?
                .map_err(|error| stopped(error.to_string()))?;

            // The log ends the process if it cannot copy the entries that are still needed.
            let lacks_space =
                || self.options().reserve_bytes > 0 && free / 2 < self.log_statistics().live_bytes;
            if lacks_space() {
                self.purge_backup_entries().await;
            }
            if lacks_space() {
                let text = "the disk has too little free space to rewrite the log";
                return Err(HostError::Storage(text.to_owned()));
            }

            write_durably(|done| self.wal().forget_purged(done)).await?;

            // Rewrite one store at a time, and skip a group that was removed meanwhile, because
            // rewriting would recreate its files.
            let _one = self.lock_files().await;
            let hosted = self.find_group(id);
            if !hosted.is_some_and(|hosted| Arc::ptr_eq(&hosted, &group)) {
                return Ok(false);
            }

            let machine = group.machine.clone();
            let is_rewritten = run_blocking(move || machine.rewrite(free)).await;
            if group.former_store.exists() {
                let text = "the former store stays until a second voter confirms the snapshot";
                return Err(HostError::Storage(text.to_owned()));
            }

            is_rewritten.map_err(HostError::storage)
        })
    }

    /// Purges the logs of the groups whose backups are behind, which then need new bases.
    async fn purge_backup_entries(&self) {
        for group in self.all() {
            if self.kept_entry_bytes(group.id) > BACKLOG_BYTES && !group.machine.is_damaged() {
                let upto = group.machine.applied_index();
                // If this fails, the caller finds that the log is still too large.
                let _ = timeout(PURGE_DEADLINE, purge_log(&group, upto)).await;
            }
        }
    }

    /// Waits until the group's backup has entry `upto`, but no longer than for an absent member.
    async fn wait_for_backup(&self, group: &HostedGroup, upto: u64) {
        let deadline = Instant::now() + self.timings().keep_for_absent;
        while group
            .backup_mark
            .purge_limit()
            .is_some_and(|last| last < upto)
            && Instant::now() < deadline
            && !self.is_closed()
        {
            sleep(CHECK_PERIOD).await;
        }
    }

    /// Waits until every other member has reported that it applied entry `upto`, or until its time
    /// to catch up has run out.
    async fn wait_for_absent(&self, group: &HostedGroup, upto: u64) {
        let patience = self.timings().keep_for_absent;
        let deadline = Instant::now() + patience;
        let is_behind =
            |member: &NodeId| *member != self.node() && group.comparison.last(*member) < upto;

        // A replica that is being sent a snapshot gets longer to catch up. If the Raft log entries
        // after that snapshot were purged, it would need another one.
        let receivers = group.machine.snapshot_receivers();

        // Loading rows takes long, and any replica may be the leader by the time that a lagging
        // member is done. A transfer of files resumes from a recent state instead, and needs no old
        // entries.
        let loaded_by = if group.machine.store().uses_files() {
            deadline
        } else {
            deadline + max_load_time(group.machine.store_bytes())
        };

        let awaits_laggard = || {
            let applied = group.machine.applied_bytes();
            Instant::now() < loaded_by && group.laggards.purge_limit(applied).is_some()
        };
        while group.voters_and_members().1.iter().any(is_behind)
            && (Instant::now() < deadline || receivers.need(upto, patience) || awaits_laggard())
            && !self.is_closed()
        {
            sleep(CHECK_PERIOD).await;
        }
    }
}

/// Purges the group's Raft log up to the applied entry `upto`, and waits until that is done.
async fn purge_log(group: &HostedGroup, upto: u64) -> Result<(), Fatal<Types>> {
    group.snapshot_up_to(upto).await?;
    group.raft.trigger().purge_log(upto).await?;
    while group.status().purged < upto {
        sleep(CHECK_PERIOD).await;
    }
    Ok(())
}

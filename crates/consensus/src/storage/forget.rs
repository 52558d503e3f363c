//! Letting go of what a state machine has deleted: a replica's log still has the commands that brought
//! it, and the file of its record store the pages.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_types::{GroupId, NodeId};
use futures::future::BoxFuture;
use openraft::errors::Fatal;
use tokio::time::{Instant, sleep};

use crate::error::HostError;
use crate::group::GroupStatus;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::network::snapshot_sender::max_load_time;
use crate::raft::Types;
use crate::storage::group_machine::blocking;
use crate::storage::log_store::written;

/// How long a snapshot and a purge may take each.
const STEP_DEADLINE: Duration = Duration::from_secs(60);
/// How often it is looked whether they are done.
const CHECK_PERIOD: Duration = Duration::from_millis(50);

impl Host {
    /// Leaves no byte in this node's log of what the group has applied until now, nor in its store's file
    /// of what was deleted by then; false if that file is too large to be written anew, for instance for
    /// the disk's `free` bytes. A member that lacks something has [`crate::RaftTimings::keep_for_absent`] to catch
    /// up, and gets a snapshot after that; one that is getting a snapshot, or is catching up from far behind, has longer.
    /// Copies what is left: not to be called often.
    ///
    /// # Errors
    /// [`HostError`] when the disk fails, the group stops, or it takes too long.
    pub fn forget_applied(&self, id: GroupId, free: u64) -> BoxFuture<'_, Result<bool, HostError>> {
        Box::pin(async move {
            let Some(group) = self.hosted(id) else {
                return Ok(false);
            };
            let upto = group.machine.applied_index();
            self.wait_for_absent(&group, upto).await;
            let stopped = |error: Fatal<Types>| HostError::Stopped(id, error.to_string());
            let trigger = group.raft.trigger();
            trigger.snapshot().await.map_err(stopped)?;
            wait_for_index(&group, upto, |status| status.snapshot).await?;
            trigger.purge_log(upto).await.map_err(stopped)?;
            wait_for_index(&group, upto, |status| status.purged).await?;
            written(|done| self.wal().forget_purged(done)).await?;
            // One at a time, and of no group that was removed meanwhile: its files would come back.
            let _one = self.lock_files().await;
            let hosted = self.hosted(id);
            if !hosted.is_some_and(|hosted| Arc::ptr_eq(&hosted, &group)) {
                return Ok(false);
            }
            let machine = group.machine.clone();
            blocking(move || machine.rewrite(free))
                .await
                .map_err(HostError::storage)
        })
    }
}

impl Host {
    /// Waits until every other member has applied an entry, as far as this node has heard, or has had its time.
    async fn wait_for_absent(&self, group: &HostedGroup, upto: u64) {
        let patience = self.timings().keep_for_absent;
        let deadline = Instant::now() + patience;
        let is_behind =
            |member: &NodeId| *member != self.node() && group.comparison.last(*member) < upto;
        // A member that is being sent a snapshot gets longer: without the entries after it, it would need another.
        let receivers = group.machine.snapshot_receivers();
        // Every replica waits for a laggard, since any of them may lead by the time it has loaded its snapshot.
        let loaded_by = deadline + max_load_time(group.machine.store_bytes());
        let awaits_laggard = || {
            let applied = group.machine.applied_bytes();
            Instant::now() < loaded_by && group.laggards.purge_limit(applied).is_some()
        };
        while group.voters_and_members().1.iter().any(is_behind)
            && (Instant::now() < deadline || receivers.are_awaited(patience) || awaits_laggard())
            && !self.is_closed()
        {
            sleep(CHECK_PERIOD).await;
        }
    }
}

async fn wait_for_index(
    group: &HostedGroup,
    upto: u64,
    read: fn(&GroupStatus) -> u64,
) -> Result<(), HostError> {
    let wait = async {
        while read(&group.status()) < upto {
            sleep(CHECK_PERIOD).await;
        }
    };
    tokio::time::timeout(STEP_DEADLINE, wait)
        .await
        .map_err(|_| {
            HostError::Stopped(
                group.id,
                format!("timed out removing the log up to entry {upto}"),
            )
        })
}

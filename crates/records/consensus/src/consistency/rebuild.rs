//! Repairs diverged replicas. If there is no majority, an operator chooses the correct replica. The
//! operator then has each wrong replica replace its content with the leader's. A damaged replica
//! that cannot be mended takes the same way by itself.
//!
//! The content arrives as a Raft snapshot. The snapshot must be ahead of everything that the
//! replica has applied, and must reach the end of the replica's log. The replica's vote and
//! membership then stay as they are, and no acknowledged write ends up on fewer disks.
//!
//! The replica applies no entries during the rebuild. If it has applied its whole log, it accepts
//! one more entry, because the leader may need it for a majority. It refuses later entries, which
//! the snapshot would not cover. Data that only this replica had is lost, so the caller must save
//! it first.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_transport::Refusal;
use bailiwick_types::{GroupId, NodeId};
use futures::future::BoxFuture;
use openraft::async_runtime::WatchReceiver;
use tokio::time::{Instant, sleep};

use crate::consistency::agreement::Agreement;
use crate::consistency::exchange::DigestCall;
use crate::consistency::replica_checks::EntryHandling;
use crate::error::AdministerError;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::administer::{member, seats};
use crate::membership::member_id::MemberId;
use crate::network::client::Network;
use crate::network::snapshot_sender::{install_patience, send_snapshot};
use crate::network::wire::{refusal, refuse};
use crate::repair::ranges::Copies;
use crate::repair::tables::MendError;
use crate::storage::group_machine::run_blocking;
use crate::storage::incoming::INCOMING_PREFIX;

/// The minimum time to wait for the leader's snapshot.
const SNAPSHOT_DEADLINE: Duration = Duration::from_hours(1);
/// A group counts as idle if nothing has been written to it for this long.
const QUIET: Duration = Duration::from_secs(1);
/// How often to check whether the snapshot is available.
const SNAPSHOT_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// A guard that stops a replica from applying entries while its content is replaced. Dropping it
/// resumes applying, whether or not the rebuild succeeded.
struct RebuildGuard(Arc<HostedGroup>, Instant);

impl RebuildGuard {
    fn begin(group: &Arc<HostedGroup>) -> Self {
        group.machine.checks().set_entries(EntryHandling::Kept);
        Self(group.clone(), Instant::now())
    }

    /// Returns the Raft log index that the leader's snapshot must be ahead of to replace this
    /// diverged replica. Returns `None` if it is worth waiting briefly: in a busy group another
    /// entry is about to arrive, and a snapshot taken before it would not cover it.
    async fn above(&self) -> Option<u64> {
        let (committed, last) = self.0.log_ends().await;
        if last > committed {
            self.0.machine.checks().set_entries(EntryHandling::Refused);
            return Some(last - 1);
        }
        (self.1.elapsed() > QUIET).then_some(committed)
    }
}

impl Drop for RebuildGuard {
    fn drop(&mut self) {
        self.0.machine.checks().set_entries(EntryHandling::Applied);
    }
}

/// A guard that records that a rebuild snapshot is being sent to a member.
struct SendGuard(Arc<HostedGroup>, NodeId);

impl SendGuard {
    /// Records the transfer, or returns `None` if one to the same member is already in progress.
    fn begin(group: &Arc<HostedGroup>, to: NodeId) -> Option<Self> {
        let begins = group.rebuilding().insert(to);
        begins.then(|| Self(group.clone(), to))
    }
}

impl Drop for SendGuard {
    fn drop(&mut self) {
        self.0.rebuilding().remove(&self.1);
    }
}

impl Host {
    /// Declares this node's replica the correct one. It serves again, and replicas that differ from
    /// it stop serving until they have been rebuilt from it.
    ///
    /// # Errors
    /// Returns an [`AdministerError`], which is `Refused` if the replica does not differ from any
    /// other, or if the disk fails.
    pub fn choose_replica(&self, id: GroupId) -> BoxFuture<'_, Result<(), AdministerError>> {
        Box::pin(async move {
            let group = self.administrable_group(id)?;
            if group.machine.differs_at().is_none() {
                let text = "this replica differs from no other one; there is nothing to choose";
                return Err(AdministerError::Refused(text.to_owned()));
            }
            self.apply_agreement(&group, Agreement::Chosen)
                .await
                .map_err(|error| AdministerError::Refused(error.to_string()))
        })
    }

    /// Replaces the content of this node's replica with the leader's. Data that only this replica
    /// had is lost. A replica with damaged pages takes only their rows if it can, even if just one
    /// other voter has them.
    ///
    /// # Errors
    /// Returns an [`AdministerError`]. It is `Refused` if the replica is still serving, the copy
    /// does not fit, or no other replica leads, and `Unknown` if no snapshot arrived in time.
    pub fn rebuild_replica(&self, id: GroupId) -> BoxFuture<'_, Result<(), AdministerError>> {
        Box::pin(async move {
            let group = self.administrable_group(id)?;
            if group.machine.serves() {
                let text = "this replica differs from no other one; there is nothing to rebuild";
                return Err(AdministerError::Refused(text.to_owned()));
            }
            if group.machine.checks().agreement().serves()
                && let Err(error) = Box::pin(self.mend_store(&group, Copies::One, true)).await
            {
                tracing::info!(group = %group.kind, %error, "the damaged replica is not mended");
            }
            group.update_candidacy();
            self.rebuild(&group, None).await
        })
    }

    /// Replaces the content of a replica that does not serve with the leader's. If `source` names a
    /// node, no other leader's content will do.
    pub(crate) async fn rebuild(
        &self,
        group: &Arc<HostedGroup>,
        source: Option<NodeId>,
    ) -> Result<(), AdministerError> {
        let _one = group.rebuild_lock.lock().await;
        let generation = group.machine.checks().generation();
        if group.machine.serves() {
            return Ok(());
        }

        let room = self.check_room_for_copy(group).await;
        room.map_err(|error| AdministerError::Refused(error.to_string()))?;
        let rebuilding = RebuildGuard::begin(group);
        let deadline = Instant::now() + snapshot_patience(group.machine.store_bytes());

        // Tolerate a short time without a leader: a replica that was just chosen has yet to be
        // elected, and a busy leader may briefly lose its leadership.
        let patience = 4 * self.timings().election_max;
        let mut sent = Instant::now();
        let is_replaced = || group.machine.checks().generation() != generation;
        while !is_replaced() {
            // Once the snapshot has arrived, the log ends with it. A request for a later one would
            // replace the content again after the rebuild has returned.
            if let Some(above) = rebuilding.above().await
                && !group.machine.is_loading()
                && !is_replaced()
            {
                match self.ask_for_content(group, above, source).await {
                    Ok(()) => sent = Instant::now(),
                    Err(reason) if sent.elapsed() > patience => {
                        return Err(AdministerError::Refused(reason.to_owned()));
                    }
                    Err(_) => {}
                }
            }

            if Instant::now() >= deadline || self.is_closed() {
                return Err(AdministerError::Unknown);
            }

            sleep(SNAPSHOT_POLL_INTERVAL).await;
        }

        group.update_candidacy();
        tracing::info!(group = %group.kind, "this replica now has the leader's content");
        Ok(())
    }

    /// Fails if a copy of the whole store does not fit on the disk. The old files stay until the
    /// copy is complete, and it is about as large as they are.
    pub(crate) async fn check_room_for_copy(&self, group: &HostedGroup) -> Result<(), MendError> {
        let machine = group.machine.clone();
        let needed = run_blocking(move || {
            // The stand-in for a store that failed to open does not know its files.
            let names = machine.disk().list(machine.directory())?;
            let bytes_of = |prefix: &str| -> u64 {
                let names = names.iter().filter(|name| name.starts_with(prefix));
                let files = names.filter_map(|name| machine.disk().open(&machine.path(name)).ok());
                files.filter_map(|file| file.length().ok()).sum()
            };
            Ok(bytes_of("records.redb").saturating_sub(bytes_of(INCOMING_PREFIX)))
        })
        .await?;
        if self.has_room_for(needed) {
            return Ok(());
        }

        let mib = needed.div_ceil(1 << 20);
        Err(MendError::NoRoom { mib })
    }

    /// Asks the leader to send its content, unless it is already doing so. The request is repeated,
    /// because a transfer can fail and a new leader does not know about it.
    async fn ask_for_content(
        &self,
        group: &HostedGroup,
        above: u64,
        source: Option<NodeId>,
    ) -> Result<(), &'static str> {
        let leader = group
            .leader()
            .filter(|leader| *leader != self.node())
            .ok_or("no other replica leads the group")?;
        if source.is_some_and(|source| source != leader) {
            return Err("the leader has changed");
        }
        let call = DigestCall::Send(group.target(), above);
        self.ask_digests(leader, &call)
            .await
            .map(drop)
            .ok_or("the leader does not send its content; it differs too or runs an older release")
    }

    /// Starts sending member `to` a snapshot taken after log index `above`, unless a transfer to
    /// that member is already in progress.
    pub(crate) fn send_content(
        &self,
        group: &Arc<HostedGroup>,
        to: NodeId,
        above: u64,
    ) -> Result<(), Refusal> {
        if group.leader() != Some(self.node()) || !group.machine.serves() {
            return Err(refuse(
                refusal::DIFFERS,
                "this replica is not the leader, or differs from others",
            ));
        }

        let Some(sending) = SendGuard::begin(group, to) else {
            return Ok(());
        };

        let network = group.network.clone();
        let (group, to) = (group.clone(), member(&seats(group), to));
        tokio::spawn(async move {
            let sent = send(&group, &network, to, above).await;
            drop(sending);
            if let Err(error) = sent {
                tracing::warn!(group = %group.kind, to = %to.node(), error, "sending the content failed");
            } else {
                group.end_earlier_backups().await;
            }
        });

        Ok(())
    }
}

/// Returns how long a replica whose store has `bytes` bytes waits for the leader's snapshot. The
/// snapshot is about the same size, and must be written, sent and loaded.
fn snapshot_patience(bytes: u64) -> Duration {
    SNAPSHOT_DEADLINE.max(install_patience(bytes) * 3)
}

async fn send(
    group: &HostedGroup,
    network: &Network,
    to: MemberId,
    above: u64,
) -> Result<(), String> {
    group.note_activity();
    while group.machine.applied_index() <= above {
        group
            .raft
            .write_blank()
            .await
            .map_err(|error| error.to_string())?;
    }

    // Once any snapshot has been built, openraft returns the store's current state as the snapshot.
    group
        .raft
        .trigger()
        .snapshot()
        .await
        .map_err(|error| error.to_string())?;

    let snapshot = loop {
        let snapshot = group.raft.get_snapshot().await;
        match snapshot.map_err(|error| error.to_string())? {
            Some(snapshot) => break snapshot,
            None => sleep(SNAPSHOT_POLL_INTERVAL).await,
        }
    };

    let vote = group.raft.metrics().borrow_watched().vote;
    send_snapshot(network, to, vote, snapshot)
        .await
        .map(drop)
        .map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_replica_has_time_to_be_rebuilt() {
        assert_eq!(snapshot_patience(0), SNAPSHOT_DEADLINE);
        assert!(snapshot_patience(100 << 30) > 24 * SNAPSHOT_DEADLINE);
    }
}

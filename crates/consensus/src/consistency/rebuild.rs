//! Mending replicas that differ: an operator says which one is right where no majority does, and has the others take
//! its content.
//!
//! The content comes as a Raft snapshot of the leader, ahead of all that the replica has applied and no shorter than its log,
//! so that vote and membership stay as they are and nothing that was acknowledged lies on fewer disks. The replica applies no
//! entries meanwhile. It takes one more where it has applied all of its log, since the leader may need it for a majority,
//! and none after that: the snapshot would be too short. What only the replica had is gone then: whoever calls this has
//! saved it.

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

/// The leader's snapshot is waited for at least so long.
const SNAPSHOT_DEADLINE: Duration = Duration::from_secs(60 * 60);
/// A group in which nothing was written for so long is quiet.
const QUIET: Duration = Duration::from_secs(1);
/// How often it is looked whether it is there.
const LOOK: Duration = Duration::from_millis(100);

/// A replica whose content is being replaced. It applies entries again, however that ends.
struct Rebuilding(Arc<HostedGroup>, Instant);

impl Rebuilding {
    fn begin(group: &Arc<HostedGroup>) -> Self {
        group.machine.checks().set_entries(EntryHandling::Kept);
        Self(group.clone(), Instant::now())
    }

    /// The entry that the leader's snapshot has to be ahead of; `None` while a moment is worth waiting: whoever writes now
    /// brings the entry that is missing, and a snapshot from before it would be too short.
    async fn above(&self) -> Option<u64> {
        let (committed, last) = self.0.log_ends().await;
        if last > committed {
            self.0.machine.checks().set_entries(EntryHandling::Refused);
            return Some(last - 1);
        }
        (self.1.elapsed() > QUIET).then_some(committed)
    }
}

impl Drop for Rebuilding {
    fn drop(&mut self) {
        self.0.machine.checks().set_entries(EntryHandling::Applied);
    }
}

/// A snapshot on its way to a member whose content it is to replace.
struct Sending(Arc<HostedGroup>, NodeId);

impl Sending {
    /// `None` when there is one already.
    fn begin(group: &Arc<HostedGroup>, to: NodeId) -> Option<Self> {
        let begins = group.rebuilding().insert(to);
        begins.then(|| Self(group.clone(), to))
    }
}

impl Drop for Sending {
    fn drop(&mut self) {
        self.0.rebuilding().remove(&self.1);
    }
}

impl Host {
    /// Decides that this node's replica is the right one: it serves, and those that differ from it do not, until each has
    /// its content.
    ///
    /// # Errors
    /// [`AdministerError`]: `Refused` when it does not differ from any, or the disk fails.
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

    /// Replaces the content of this node's replica by the leader's. What only this one had is lost.
    ///
    /// # Errors
    /// [`AdministerError`]: `Refused` when the replica serves, or no other one leads; `Unknown` when no snapshot came.
    pub fn rebuild_replica(&self, id: GroupId) -> BoxFuture<'_, Result<(), AdministerError>> {
        Box::pin(async move {
            let group = self.administrable_group(id)?;
            let refused = |text: &str| Err(AdministerError::Refused(text.to_owned()));
            if group.machine.serves() {
                return refused(
                    "this replica differs from no other one; there is nothing to rebuild",
                );
            }
            let generation = group.machine.checks().generation();
            let rebuilding = Rebuilding::begin(&group);
            let deadline = Instant::now() + snapshot_patience(group.machine.store_bytes());
            // One that was chosen just now has yet to be elected, and a busy one may lose the lead for a moment.
            let patience = 4 * self.timings().election_max;
            let mut sent = Instant::now();
            while group.machine.checks().generation() == generation {
                if let Some(above) = rebuilding.above().await {
                    match self.ask_for_content(&group, above).await {
                        Ok(()) => sent = Instant::now(),
                        Err(reason) if sent.elapsed() > patience => return refused(reason),
                        Err(_) => {}
                    }
                }
                if Instant::now() >= deadline || self.is_closed() {
                    return Err(AdministerError::Unknown);
                }
                sleep(LOOK).await;
            }
            group.update_candidacy();
            tracing::info!(group = %group.kind, "this replica now has the leader's content");
            Ok(())
        })
    }

    /// Has the leader send its content, unless it is doing so: a snapshot may fail on the way, and the next leader knows of
    /// none.
    async fn ask_for_content(&self, group: &HostedGroup, above: u64) -> Result<(), &'static str> {
        let leader = group
            .leader()
            .filter(|leader| *leader != self.node())
            .ok_or("no other replica leads the group")?;
        let call = DigestCall::Send(group.target(), above);
        self.ask_digests(leader, &call)
            .await
            .map(drop)
            .ok_or("the leader does not send its content; it differs too or runs an older release")
    }

    /// Begins to send a member a snapshot from behind an entry, unless one is on its way.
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
        let Some(sending) = Sending::begin(group, to) else {
            return Ok(());
        };
        let network = Network::new(
            self.shared_links(),
            group.target(),
            group.known_members.clone(),
            group.machine.clone(),
            self.timings().election_min,
        );
        let (group, to) = (group.clone(), member(&seats(group), to));
        tokio::spawn(async move {
            let _sending = sending;
            if let Err(error) = send(&group, &network, to, above).await {
                tracing::warn!(group = %group.kind, to = %to.node(), error, "sending the content failed");
            }
        });
        Ok(())
    }
}

/// How long a replica waits for the leader's snapshot, which is about as long as its own store: it is written, sent and loaded.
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
    // What openraft hands out is the store as it is, once any snapshot was built.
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
            None => sleep(LOOK).await,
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

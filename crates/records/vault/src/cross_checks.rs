//! Answers questions from this vault's own replica about a request, the audit log, the closing of a
//! key period or an edge's session. Approvers and edges compare these answers with the leader's, to
//! detect a lying leader.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::erasure::ConfirmClosing;
use bailiwick_api::evidence::{
    CompareReplica, ConfirmSelection, FrozenSelection, OwnReplica, ReadEvidence,
};
use bailiwick_api::session::{ConfirmSession, HeldSession};
use bailiwick_client::{VaultRefusal, calls};
use bailiwick_consensus::GroupStatus;
use bailiwick_daemon::clock;
use bailiwick_envelope::closing::ClosedPeriod;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_shard::query;
use bailiwick_tlog::Checkpoint;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Identity, KeyId, NodeId, ShardId};
use futures::future::join_all;
use tokio::time::Instant;

use super::Vault;
use super::access::seats::check_any_seat;
use super::cosigning::pending_checkpoint::PendingCheckpoint;
use super::queries::read_blocking;
use super::records::sessions::has_quorum;

/// How long to wait for Raft entries that this vault has not applied yet. A follower is normally
/// one heartbeat behind.
const BEHIND: Duration = Duration::from_millis(500);

impl Vault {
    /// Returns the selection that this vault's own replica has fixed for a request, whether or not
    /// it is the leader. The caller must already know the request's id, and learns no more than a
    /// hash.
    pub(super) async fn confirm_selection(
        &self,
        asked: ConfirmSelection,
    ) -> Result<FrozenSelection, Refusal> {
        let request = asked.request;
        let frozen = move |store: &dyn ReadStore| query::frozen_selection(store, request);
        let selection = self.wait_for_local_replica(asked.shard, frozen).await?;
        Ok(FrozenSelection { selection })
    }

    /// Works like [`Self::confirm_selection`], and also returns a signed checkpoint of this vault's
    /// own log at the requested size. If the log is still shorter, it omits the checkpoint instead
    /// of waiting.
    pub(super) async fn compare_replica(
        &self,
        asked: CompareReplica,
    ) -> Result<OwnReplica, Refusal> {
        let CompareReplica { request, size, .. } = asked;
        let look = move |store: &dyn ReadStore| {
            let selection = match request {
                Some(request) => query::frozen_selection(store, request)?,
                None => None,
            };
            if request.is_some() && selection.is_none() {
                return Ok(None);
            }

            let root = match size {
                0 => None,
                size => query::log_root(store, size)?,
            };

            let origin = query::shard_info(store)?.map(|info| info.origin);
            Ok(Some((selection, origin.zip(root))))
        };

        let (selection, tree) = self
            .wait_for_local_replica(asked.shard, look)
            .await?
            .unwrap_or_default();

        let sign = |(origin, root): (String, _)| {
            let checkpoint = Checkpoint::new(&origin, size, root).ok()?;
            Some(
                PendingCheckpoint::sign(self.name(), &self.note_key, checkpoint)
                    .ok()?
                    .note(),
            )
        };

        Ok(OwnReplica {
            selection,
            checkpoint: tree.and_then(sign),
        })
    }

    /// Shows an approver a page of the selection that this vault's own replica has fixed. It can
    /// prove that the leader's selection omits a record.
    pub(super) async fn read_frozen(
        &self,
        peer: &Identity,
        read: ReadEvidence,
    ) -> Result<Evidence, Refusal> {
        let store = self.local_view(read.shard)?;
        let cosigning = self.cosigning(read.shard);
        let (seats, page) = read_blocking(move || {
            let seats = cosigning.seats.read(&store, clock::now())?;
            let page = query::frozen_evidence(&store, read.request, read.from, read.limit)?;
            Ok((seats, page))
        })
        .await?;
        check_any_seat(&seats, peer, read.shard)?;
        page.ok_or_else(|| Refusal::NotFound(format!("request {}", read.request)))
    }

    /// Returns the holds and requests that still needed a due key period, according to this vault's
    /// own replica. It first waits briefly for its audit log to be as long as the caller's.
    pub(super) async fn confirm_closing(
        &self,
        peer: &Identity,
        asked: ConfirmClosing,
    ) -> Result<ClosedPeriod, Refusal> {
        let ConfirmClosing { shard, kid, .. } = asked;
        self.check_resident(peer, shard.jurisdiction)?;
        let closing = self.read_own_closing(asked).await?;
        let is_closed_at_home = shard.partition == 0 && closing.closed.is_some();
        if is_closed_at_home && !self.may_close_in_partitions(shard, kid).await? {
            return Ok(ClosedPeriod::default());
        }
        Ok(closing)
    }

    /// Returns `false` for a lasting period, unless two voters of each further partition with phone
    /// numbers say that it is empty there. The home group's replicas cannot check that when they
    /// close it.
    pub(crate) async fn may_close_in_partitions(
        &self,
        home: ShardId,
        kid: KeyId,
    ) -> Result<bool, Refusal> {
        let store = self.local_view(home)?;
        let (is_lasting, layout) =
            read_blocking(move || Ok((query::is_lasting(&store, &kid)?, query::layout(&store)?)))
                .await?;
        if !is_lasting || layout.first() == 1 {
            return Ok(true);
        }
        let has_one_replica = self
            .local_directory()
            .and_then(|view| Some(view.jurisdiction(home.jurisdiction)?.replicas))
            == Some(1);
        let needed = if has_one_replica { 1 } else { 2 };
        let counts = (1..layout.first())
            .map(|partition| self.count_empty_replicas(ShardId { partition, ..home }, kid));
        Ok(join_all(counts).await.iter().all(|count| *count >= needed))
    }

    /// Counts a further partition's voters that have no records left in a lasting period.
    async fn count_empty_replicas(&self, shard: ShardId, kid: KeyId) -> usize {
        let voters: BTreeSet<_> = self
            .local_directory()
            .and_then(|view| Some(view.group_of(shard)?.voters.iter().copied().collect()))
            .unwrap_or_default();
        let replies = voters.into_iter().map(|voter| async move {
            let asked = ConfirmClosing {
                shard,
                kid,
                size: 0,
            };
            let reply = if voter == self.config.node {
                self.read_own_closing(asked).await
            } else {
                self.ask_node_within(voter, calls::CONFIRM_CLOSING, &asked, BEHIND)
                    .await?
            };

            reply.ok()?.closed
        });
        join_all(replies).await.iter().flatten().count()
    }

    async fn read_own_closing(&self, asked: ConfirmClosing) -> Result<ClosedPeriod, Refusal> {
        let closing = move |store: &dyn ReadStore| {
            if query::log_size(store)? < asked.size {
                Ok(None)
            } else {
                query::closing(store, &asked.kid)
            }
        };
        Ok(self
            .wait_for_local_replica(asked.shard, closing)
            .await?
            .unwrap_or_default())
    }

    /// Tells an edge whether this vault's own replica has a session or a block. If it does not, and
    /// the entry may still be on its way, refuses.
    pub(super) async fn confirm_session(
        &self,
        asked: ConfirmSession,
    ) -> Result<HeldSession, Refusal> {
        let sid = asked.sid;
        let block = asked.block;
        let held = move |store: &dyn ReadStore| -> Result<Option<HeldSession>, StoreError> {
            if let Some(block) = block {
                return Ok(query::manifest_hash(store, sid, block)?.map(HeldSession::Block));
            }
            Ok(has_quorum(store, sid)?.then_some(HeldSession::Open))
        };

        let status = || self.host.status_of(self.group(asked.shard).ok()?);
        let committed = status().map_or(u64::MAX, |group| group.applied + group.behind);
        if let Some(held) = self.wait_for_local_replica(asked.shard, held).await? {
            return Ok(held);
        }

        status()
            .filter(|group| is_current_voter(self.config.node, group, committed))
            .map(|_| HeldSession::Nothing)
            .ok_or(Refusal::Unavailable)
    }

    /// Runs `look` on this vault's own replica after each applied entry, until it finds a value or
    /// a short timeout expires.
    async fn wait_for_local_replica<T: Send + 'static>(
        &self,
        shard: ShardId,
        look: impl Fn(&dyn ReadStore) -> Result<Option<T>, StoreError> + Copy + Send + 'static,
    ) -> Result<Option<T>, Refusal> {
        let group = self
            .group(shard)
            .map_err(|_| VaultRefusal::GroupNotRunning(shard.to_string()))?;
        let mut applied = self.host.watch_applied(group).ok_or(Refusal::Unavailable)?;

        let until = Instant::now() + BEHIND;
        loop {
            applied.borrow_and_update();
            let store = self.local_view(shard)?;
            let found = read_blocking(move || look(&store)).await?;
            if found.is_some() {
                return Ok(found);
            }

            let changed = tokio::time::timeout_at(until, applied.changed()).await;
            if !matches!(changed, Ok(Ok(()))) {
                return Ok(None);
            }
        }
    }
}

/// Returns whether a replica votes, has a leader, and has applied the entry `committed`. Any other
/// replica may lack a block that the leader has stored, as a new vault does while it copies the
/// store.
fn is_current_voter(node: NodeId, group: &GroupStatus, committed: u64) -> bool {
    let mut voters = group.members.iter().filter(|member| member.voter);
    group.leader.is_some() && group.applied >= committed && voters.any(|voter| voter.node == node)
}

#[cfg(test)]
mod tests {
    use bailiwick_consensus::{GroupKind, Lag};
    use bailiwick_types::GroupId;

    use super::*;

    #[test]
    fn only_a_voter_that_has_caught_up_contradicts_its_leader() {
        let member = |node, voter| Lag {
            node: NodeId(node),
            voter,
            entries: None,
        };
        let mut group = GroupStatus {
            id: GroupId(1),
            kind: GroupKind::Directory,
            leader: Some(NodeId(1)),
            term: 1,
            last_log: 9,
            committed: 9,
            applied: 9,
            behind: 3,
            snapshot: 0,
            purged: 0,
            members: vec![member(1, true), member(2, true), member(3, false)],
            store_bytes: 0,
            running: true,
        };
        assert!(is_current_voter(NodeId(2), &group, 9));
        assert!(!is_current_voter(NodeId(2), &group, 10), "it is behind");
        assert!(!is_current_voter(NodeId(3), &group, 9), "a learner");
        assert!(!is_current_voter(NodeId(4), &group, 0), "a new vault");

        group.leader = None;
        assert!(!is_current_voter(NodeId(2), &group, 9));
    }
}

//! One group as this node runs it: opening its stores, starting openraft, and what is asked of it.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_storage::Wal;
use bailiwick_types::{GroupId, NodeId};
use openraft::async_runtime::WatchReceiver;
use openraft::raft::{TransferLeaderRequest, VoteRequest};
use openraft::{Config, SnapshotPolicy};
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinHandle;

use crate::clock::log_clock::LogClock;
use crate::consistency::comparison::Comparison;
use crate::error::HostError;
use crate::further_copies::FurtherCopies;
use crate::group::{GroupKind, GroupSpec, GroupStatus, Lag};
use crate::leadership::idle_groups::Activity;
use crate::locks::lock;
use crate::membership::member_id::{self, KnownMembers, MemberId};
use crate::network::client::Network;
use crate::network::links::Links;
use crate::network::wire::{APPEND_ENTRIES, Target};
use crate::options::{HostOptions, RaftTimings};
use crate::raft::{Raft, Vote, index_of};
use crate::storage::group_machine::{GroupMachine, MachineOptions, blocking};
use crate::storage::laggards::{Laggards, OwnProgress};
use crate::storage::log_store::LogStore;
use crate::storage::retention::Retention;

/// Proposals that may be under way in one group: above it callers hear `Overloaded`.
pub(crate) const PROPOSALS_UNDER_WAY: usize = 4096;
/// A lagging follower gets a snapshot when it lacks this many times the snapshot policy's entries.
const LAG_FACTOR: u64 = 2;

/// A group on this node.
pub(crate) struct HostedGroup {
    pub(crate) id: GroupId,
    pub(crate) kind: GroupKind,
    /// As whom this node takes part.
    pub(crate) member: MemberId,
    /// As whom the others do.
    pub(crate) known_members: Arc<KnownMembers>,
    pub(crate) raft: Raft,
    pub(crate) machine: GroupMachine,
    pub(crate) proposal_permits: Semaphore,
    pub(crate) clock: LogClock,
    pub(crate) further_copies: FurtherCopies,
    leadership: watch::Receiver<Option<NodeId>>,
    retention: Mutex<Retention>,
    keep_entries: u64,
    pub(crate) laggards: Laggards,
    pub(crate) activity: Activity,
    pub(crate) comparison: Comparison,
    /// To whom this node sends its content because theirs differs.
    rebuilding: Mutex<BTreeSet<NodeId>>,
    watcher: JoinHandle<()>,
}

impl Drop for HostedGroup {
    fn drop(&mut self) {
        self.watcher.abort();
    }
}

/// The directory of a group's files.
pub(crate) fn directory(id: GroupId) -> String {
    format!("groups/{id}")
}

/// openraft's configuration for these timings.
pub(crate) fn configuration(id: GroupId, timings: &RaftTimings) -> Result<Config, HostError> {
    let millis = |duration: Duration| u64::try_from(duration.as_millis()).unwrap_or(u64::MAX);
    let heartbeat = millis(timings.heartbeat);
    let election_min = millis(timings.election_min);
    // openraft: two heartbeats and a tick (a fifth of one) must fit into an election timeout.
    let suppress = heartbeat * 5 / 2 < election_min;
    // openraft discards the answer to a heartbeat that takes longer than its interval, so a short interval limits the
    // distance between nodes. It gets the longest one that fits, and `idle_groups` sends the heartbeats in between.
    let heartbeat_deadline = heartbeat.max(election_min.saturating_sub(heartbeat) / 5 * 4);
    let config = Config {
        cluster_name: format!("group {id}"),
        heartbeat_interval: heartbeat_deadline,
        heartbeat_min_interval: suppress.then_some(heartbeat),
        election_timeout_min: election_min,
        election_timeout_max: millis(timings.election_max),
        enable_pre_vote: Some(true),
        // A leader sends entries before its own disk has them. After a crash its log may end before theirs: leading
        // on in the same term, it would give ids that followers have already to other entries.
        enable_leader_restore: Some(false),
        max_payload_entries: APPEND_ENTRIES,
        replication_lag_threshold: timings.snapshot_entries.saturating_mul(LAG_FACTOR),
        snapshot_policy: SnapshotPolicy::LogsSinceLast(timings.snapshot_entries),
        // `retain` purges instead. openraft's own policy asserts that no purge to a later entry is pending, as one is
        // while deleted records leave the log.
        max_in_snapshot_log_to_keep: u64::MAX,
        purge_batch_size: 1,
        ..Config::default()
    };
    planted!(RestoredLeader => return Ok(Config { enable_leader_restore: Some(true), ..config }));
    config
        .validate()
        .map_err(|error| HostError::Timings(error.to_string()))
}

impl HostedGroup {
    /// Opens the stores and starts openraft.
    pub(crate) async fn start(
        options: &HostOptions,
        wal: &Wal,
        links: &Arc<Links>,
        spec: &GroupSpec,
    ) -> Result<Self, HostError> {
        let own_log = wal.group(spec.id);
        let mut known =
            member_id::in_log(&own_log.state(), options.node).map_err(HostError::storage)?;
        // Before its folder has a file again, by which it would look like a group that was never here.
        if known.is_none()
            && member_id::was_removed(&*options.disk, spec.id).map_err(HostError::storage)?
        {
            known = Some(member_id::assign(options, &own_log, spec, false).await?);
        }
        let config = Arc::new(configuration(spec.id, &options.timings)?);
        let last_stamp = Arc::new(AtomicU64::new(0));
        let machine_options = MachineOptions {
            disk: options.disk.clone(),
            directory: directory(spec.id),
            // The log names every group that was here before, opened or not.
            store: options.store_among(wal.groups().len()),
            machine: (options.machines)(&spec.kind),
            fatal: options.fatal.clone(),
            last_stamp: last_stamp.clone(),
            checkpoint_bytes: options.timings.checkpoint_bytes,
        };
        let machine = blocking(move || {
            let machine = GroupMachine::open(machine_options)?;
            machine.remove_leftovers()?;
            Ok(machine)
        })
        .await
        .map_err(HostError::storage)?;
        let member = match known {
            Some(member) => member,
            // A record store without a log is one whose log was lost.
            None => member_id::assign(options, &own_log, spec, !machine.has_applied()).await?,
        };
        let log = LogStore::new(
            own_log,
            machine.clone(),
            last_stamp.clone(),
            options.fatal.clone(),
        );
        let target = Target {
            group: spec.id,
            kind: spec.kind,
        };
        let patience = options.timings.election_min;
        let known_members = Arc::new(KnownMembers::default());
        let network = Network::new(
            links.clone(),
            target,
            known_members.clone(),
            machine.clone(),
            patience,
        );
        let raft = Raft::new(member.0, config, network, log, machine.clone())
            .await
            .map_err(|error| HostError::Stopped(spec.id, error.to_string()))?;
        let (leadership, watcher) = watch_leadership(&raft, spec.kind, member);
        let further_copies = FurtherCopies::watch(&raft, options.timings.copies_patience);
        let group = Self {
            id: spec.id,
            kind: spec.kind,
            member,
            known_members,
            raft,
            machine,
            proposal_permits: Semaphore::new(PROPOSALS_UNDER_WAY),
            clock: LogClock::new(last_stamp),
            further_copies,
            leadership,
            retention: Mutex::new(Retention::new(options.timings.keep_bytes)),
            keep_entries: options.timings.keep_entries,
            laggards: Laggards::new(options.timings.compare_period),
            activity: Activity::new(),
            comparison: Comparison::default(),
            rebuilding: Mutex::default(),
            watcher,
        };
        group.update_candidacy();
        Ok(group)
    }

    /// Lets the replica stand for election if it may answer for its group.
    pub(crate) fn update_candidacy(&self) {
        self.raft.runtime_config().elect(self.machine.serves());
    }

    pub(crate) fn rebuilding(&self) -> MutexGuard<'_, BTreeSet<NodeId>> {
        lock(&self.rebuilding)
    }

    /// Where this node's log ends: the last entry that it knows to be committed, and the last one. Zeros when the group has
    /// stopped.
    pub(crate) async fn log_ends(&self) -> (u64, u64) {
        self.raft
            .with_raft_state(move |state| {
                let (committed, last) = (state.local_committed(), state.log_ids.last());
                (index_of(committed.copied()), index_of(last.copied()))
            })
            .await
            .unwrap_or_default()
    }

    /// Which group a message about it is for.
    pub(crate) fn target(&self) -> Target {
        Target {
            group: self.id,
            kind: self.kind,
        }
    }

    /// The nodes that vote.
    pub(crate) fn voters(&self) -> BTreeSet<NodeId> {
        self.raft
            .voter_ids()
            .map(MemberId)
            .map(MemberId::node)
            .collect()
    }

    /// The leader as openraft names it, whether it does its work or not: see `leadership::acting_leader`.
    pub(crate) fn leader(&self) -> Option<NodeId> {
        *self.leadership.borrow()
    }

    pub(crate) fn watch_leadership(&self) -> watch::Receiver<Option<NodeId>> {
        self.leadership.clone()
    }

    /// Lets this node vote for another before the lease of a leader that has ended runs out. The same
    /// message ends it when a leader hands over; nothing else comes of it on other nodes than the
    /// one named.
    ///
    /// # Errors
    /// The group has stopped.
    pub(crate) async fn end_lease(&self, of: NodeId) -> Result<(), HostError> {
        let vote = self.raft.metrics().borrow_watched().vote;
        let leader = vote.leader_id.voted_for;
        if !vote.committed || MemberId(leader).node() != of {
            return Ok(());
        }
        let request = TransferLeaderRequest::new(vote, leader, None);
        self.raft
            .handle_transfer_leader(request)
            .await
            .map(drop)
            .map_err(|error| HostError::Stopped(self.id, error.to_string()))
    }

    /// Ends this node's lead, which was to be handed over to a member that did not take it: openraft writes nothing more
    /// then, and refuses to elect a node that leads. A vote for that member in the next term makes this node a follower that
    /// may stand again.
    pub(crate) async fn resign(&self, to: MemberId) {
        let request = self.raft.with_raft_state(move |state| {
            let next = Vote::new(state.vote_ref().leader_id.term + 1, to.0);
            VoteRequest {
                leadership_transfer: true,
                ..VoteRequest::new(next, state.log_ids.last().cloned())
            }
        });
        // A group that has stopped leads nothing.
        if let Ok(request) = request.await {
            let _ = self.raft.vote(request).await;
        }
    }

    /// Lets go of log that nobody needs once there is too much of it.
    pub(crate) async fn trim_log(&self) {
        let (snapshot, purge) =
            lock(&self.retention).tick(self.machine.applied_index(), self.machine.applied_bytes());
        // Both only ask; a stopped group has nothing to let go of.
        if snapshot {
            let _ = self.raft.trigger().snapshot().await;
        }
        if let Some(upto) = self.unneeded_log(purge) {
            let _ = self.raft.trigger().purge_log(upto).await;
        }
    }

    /// Notes which members are far behind, after a comparison that these nodes have answered.
    pub(crate) fn note_laggards(&self, answered: &[NodeId]) {
        let purged = index_of(self.raft.metrics().borrow_watched().purged);
        let applied = self.machine.applied_index();
        let own = OwnProgress {
            applied,
            recent: applied.saturating_sub(self.keep_entries).max(purged),
            applied_bytes: self.machine.applied_bytes(),
            store_bytes: self.machine.store_bytes(),
        };
        let (_, members) = self.voters_and_members();
        let progress = members
            .into_iter()
            .filter(|node| *node != self.member.node())
            .map(|node| {
                (
                    node,
                    answered.contains(&node).then(|| self.comparison.last(node)),
                )
            });
        self.laggards.note(progress, own);
    }

    /// Up to which entry the log may go now. `purge` is how far it is too large.
    fn unneeded_log(&self, purge: Option<u64>) -> Option<u64> {
        let metrics = self.raft.metrics().borrow_watched().clone();
        let (covered, purged) = (index_of(metrics.snapshot), index_of(metrics.purged));
        let recent = metrics
            .last_log_index
            .unwrap_or(0)
            .saturating_sub(self.keep_entries);
        let matched = |member: u64| {
            let replication = metrics.replication.as_ref()?;
            replication.get(&member).copied().map(index_of)
        };
        let applied = self.machine.applied_bytes();
        let receivers = self.machine.snapshot_receivers();
        let limits = [
            receivers.purge_limit(applied, recent, matched),
            self.laggards.purge_limit(applied),
        ];
        let surplus = covered.saturating_sub(self.keep_entries);
        let upto = purge.max((surplus > purged).then_some(surplus))?;
        let Some(limit) = limits.into_iter().flatten().min() else {
            return Some(upto);
        };
        if let Some(purge) = purge.filter(|purge| *purge > limit) {
            lock(&self.retention).postpone(purge);
        }
        (limit > purged).then_some(limit.min(upto))
    }

    /// How the group is doing, with the leader as openraft names it.
    pub(crate) fn status(&self) -> GroupStatus {
        let metrics = self.raft.metrics().borrow_watched().clone();
        let last_log = metrics.last_log_index.unwrap_or(0);
        let membership = metrics.membership_config.membership();
        let members = self
            .known_members
            .seats(membership)
            .into_iter()
            .map(|(node, seat)| {
                let matched = metrics
                    .replication
                    .as_ref()
                    .and_then(|replication| replication.get(&seat.member.0).copied())
                    .map(index_of);
                Lag {
                    node,
                    voter: seat.is_voter,
                    entries: matched.map(|matched| last_log.saturating_sub(matched)),
                }
            });
        let applied = index_of(metrics.last_applied);
        GroupStatus {
            id: self.id,
            kind: self.kind,
            leader: self.leader(),
            term: metrics.current_term,
            last_log,
            committed: index_of(metrics.local_committed),
            applied,
            behind: index_of(metrics.cluster_committed).saturating_sub(applied),
            snapshot: index_of(metrics.snapshot),
            purged: index_of(metrics.purged),
            members: members.collect(),
            store_bytes: self.machine.store_bytes(),
            running: metrics.running_state.is_ok(),
        }
    }
}

/// Tells of every change of the leader; the task ends with the group.
fn watch_leadership(
    raft: &Raft,
    group: GroupKind,
    own: MemberId,
) -> (watch::Receiver<Option<NodeId>>, JoinHandle<()>) {
    // Whoever this node was before leads nothing.
    let node = move |leader: Option<u64>| {
        let leader = MemberId(leader?);
        (leader == own || leader.node() != own.node()).then_some(leader.node())
    };
    let mut metrics = raft.server_metrics();
    let current = node(metrics.borrow_watched().current_leader);
    let (sender, receiver) = watch::channel(current);
    let task = tokio::spawn(async move {
        while metrics.changed().await.is_ok() {
            let leader = node(metrics.borrow_watched().current_leader);
            let is_new =
                sender.send_if_modified(|known| std::mem::replace(known, leader) != leader);
            if is_new && leader == Some(own.node()) {
                tracing::info!(%group, "this node now leads the group");
            }
        }
    });
    (receiver, task)
}

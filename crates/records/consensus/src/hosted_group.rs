//! Runs one Raft group on this node: opens its stores, starts openraft, trims its log and reports
//! its status.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_storage::Wal;
use bailiwick_types::{GroupId, NodeId};
use openraft::async_runtime::WatchReceiver;
use openraft::errors::Fatal;
use openraft::raft::{TransferLeaderRequest, VoteRequest};
use openraft::{Config, SnapshotPolicy};
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};

use crate::clock::log_clock::LogClock;
use crate::consistency::comparison::Comparison;
use crate::error::HostError;
use crate::further_copies::FurtherCopies;
use crate::group::{GroupKind, GroupSpec, GroupStatus, Lag, group_directory};
use crate::leadership::idle_groups::Activity;
use crate::membership::member_id::{self, KnownMembers, MemberId};
use crate::network::client::Network;
use crate::network::links::Links;
use crate::network::wire::{APPEND_ENTRIES, Target};
use crate::options::{HostOptions, RaftTimings};
use crate::raft::{Raft, Types, Vote, index_or_zero};
use crate::repair::former_store::FormerStore;
use crate::repair::inquiry::{Inquirer, Inquiry, LossReports, NO_MEMBER, Question};
use crate::repair::lost_entries::LostEntries;
use crate::repair::memory::DAMAGE_NOTE;
use crate::repair::refused_leader::Refusals;
use crate::repair::store::LogEnds;
use crate::repair::watch::RepairState;
use crate::space::MemberSpace;
use crate::storage::backup_entries::BackupMark;
use crate::storage::group_machine::{GroupMachine, MachineOptions, run_blocking};
use crate::storage::laggards::{Laggards, OwnProgress};
use crate::storage::log_store::LogStore;
use crate::storage::memory_budget::RowBudget;
use crate::storage::retention::Retention;

/// The maximum number of proposals in progress in one group. Further callers get `Overloaded`.
pub(crate) const PROPOSALS_UNDER_WAY: usize = 4096;
/// A lagging follower is sent a snapshot when the number of Raft log entries that it lacks reaches
/// this multiple of the number of entries between two snapshots.
const LAG_FACTOR: u64 = 2;
/// How long to wait for a requested snapshot before requesting it again.
const SNAPSHOT_RETRY_PERIOD: Duration = Duration::from_millis(200);

/// This node's running replica of one Raft group.
pub(crate) struct HostedGroup {
    pub(crate) id: GroupId,
    pub(crate) kind: GroupKind,
    /// The member id under which this node takes part in the group.
    pub(crate) member: MemberId,
    /// The member ids that the other nodes have reported for themselves.
    pub(crate) known_members: Arc<KnownMembers>,
    pub(crate) raft: Raft,
    pub(crate) network: Network,
    pub(crate) machine: GroupMachine,
    pub(crate) proposal_permits: Semaphore,
    pub(crate) clock: LogClock,
    pub(crate) further_copies: FurtherCopies,
    leadership: watch::Receiver<Option<NodeId>>,
    retention: Mutex<Retention>,
    keep_entries: u64,
    pub(crate) laggards: Laggards,
    pub(crate) backup_mark: BackupMark,
    pub(crate) activity: Activity,
    pub(crate) comparison: Comparison,
    pub(crate) repair: RepairState,
    pub(crate) inquiry: Arc<Inquiry>,
    pub(crate) lost_entries: LostEntries,
    pub(crate) refusals: Refusals,
    pub(crate) former_store: FormerStore,
    pub(crate) member_space: MemberSpace,
    /// Whether the group's folder has the file [`DAMAGE_NOTE`].
    has_damage_note: AtomicBool,
    /// When the group was last seen to have a leader.
    last_led: Mutex<Instant>,
    /// [`RaftTimings::patience`].
    patience: Duration,
    /// Lets one caller at a time have this replica's content replaced.
    pub(crate) rebuild_lock: tokio::sync::Mutex<()>,
    /// The nodes with diverged replicas to which this node is currently sending its content.
    rebuilding: Mutex<BTreeSet<NodeId>>,
    watcher: JoinHandle<()>,
    inquirer: JoinHandle<()>,
}

impl Drop for HostedGroup {
    fn drop(&mut self) {
        self.network.close();
        self.watcher.abort();
        self.inquirer.abort();
    }
}

/// Builds openraft's configuration from `timings`.
pub(crate) fn configuration(id: GroupId, timings: &RaftTimings) -> Result<Config, HostError> {
    let millis = |duration: Duration| u64::try_from(duration.as_millis()).unwrap_or(u64::MAX);
    let heartbeat = millis(timings.heartbeat);
    let election_min = millis(timings.election_min);

    // A heartbeat may be left out only if the next one still comes well within an election timeout.
    let suppress = heartbeat * 5 / 2 < election_min;

    // openraft uses the interval as the deadline of a heartbeat, so a short interval limits the
    // distance between nodes. It gets the longest one that fits, and `idle_groups` sends the
    // heartbeats in between.
    let heartbeat_deadline = heartbeat.max(election_min.saturating_sub(heartbeat) / 5 * 4);
    let config = Config {
        cluster_name: format!("group {id}"),
        heartbeat_interval: heartbeat_deadline,
        heartbeat_min_interval: suppress.then_some(heartbeat),
        election_timeout_min: election_min,
        election_timeout_max: millis(timings.election_max),
        enable_pre_vote: Some(true),
        // A former leader would otherwise stand for election as soon as it starts, even if its
        // replica is damaged or has not checked its log yet.
        enable_leader_restore: Some(false),
        max_payload_entries: APPEND_ENTRIES,
        replication_lag_threshold: timings.snapshot_entries.saturating_mul(LAG_FACTOR),
        snapshot_policy: SnapshotPolicy::LogsSinceLast(timings.snapshot_entries),
        // `trim_log` purges the log instead, because it knows which entries lagging members need.
        max_in_snapshot_log_to_keep: u64::MAX,
        purge_batch_size: 1,
        ..Config::default()
    };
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
        reports: &Arc<LossReports>,
        row_budget: &Arc<RowBudget>,
        spec: &GroupSpec,
    ) -> Result<Self, HostError> {
        let own_log = wal.group(spec.id);
        let mut known =
            member_id::in_log(&own_log.state(), options.node).map_err(HostError::storage)?;
        if known.is_none() {
            known = member_id::assign_before_files(options, &own_log, spec).await?;
        }

        let config = Arc::new(Config {
            // `update_candidacy` decides this.
            enable_elect: false,
            ..configuration(spec.id, &options.timings)?
        });

        let last_stamp = Arc::new(AtomicU64::new(0));
        let reading = own_log.clone();
        let log_ends = run_blocking(move || LogEnds::read(&reading)).await;
        let machine_options = MachineOptions {
            log: log_ends.map_err(HostError::storage)?,
            group: spec.id,
            disk: options.disk.clone(),
            directory: group_directory(spec.id),
            // The write-ahead log lists every group stored here, even those not opened yet.
            store: options.store_among(wal.groups().len()),
            machine: (options.machines)(&spec.kind),
            fatal: options.fatal.clone(),
            last_stamp: last_stamp.clone(),
            checkpoint_bytes: options.timings.checkpoint_bytes,
        };

        let (machine, former_store, has_damage_note) = run_blocking(move || {
            let machine = GroupMachine::open(machine_options)?;
            machine.remove_leftovers()?;
            let former_store = FormerStore::open(&machine)?;
            let has_note = machine.disk().exists(&machine.path(DAMAGE_NOTE))?;
            Ok((machine, former_store, has_note))
        })
        .await
        .map_err(HostError::storage)?;
        let row_bytes = options.row_bytes_among(wal.groups().len());
        tracing::debug!(row_bytes, "the memory for the new rows of all groups");
        row_budget.set_limit(row_bytes);
        machine.join_budget(row_budget);

        let member = match known {
            Some(member) => member,
            // If the record store has data but there is no log, the log was lost.
            None => {
                let is_new = !machine.has_applied() && !machine.is_damaged();
                member_id::assign(options, &own_log, spec, is_new).await?
            }
        };

        let is_blank = member_id::is_blank(&own_log.state());
        let inquiry = Arc::new(Inquiry::new(reports, is_blank, &options.timings));
        let log = LogStore::new(
            own_log.clone(),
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
            inquiry.clone(),
            machine.clone(),
            patience,
        );

        let raft = Raft::new(member.0, config, network.clone(), log, machine.clone())
            .await
            .map_err(|error| HostError::Stopped(spec.id, error.to_string()))?;
        network.acknowledgements.set_raft(Some(raft.clone()));

        let (leadership, watcher) = watch_leadership(&raft, spec.kind, member);
        let further_copies = FurtherCopies::watch(
            &raft,
            leadership.clone(),
            options.node,
            options.timings.copies_patience,
        );

        let inquirer = Inquirer {
            inquiry: inquiry.clone(),
            reports: reports.clone(),
            question: Question {
                target,
                asker: member,
            },
            raft: raft.clone(),
            log: own_log,
            machine: machine.clone(),
            links: links.clone(),
            timings: options.timings.clone(),
        };

        let group = Self {
            id: spec.id,
            kind: spec.kind,
            backup_mark: BackupMark::new(options.backup_bytes > 0, &machine),
            member,
            known_members,
            raft,
            network,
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
            repair: RepairState::default(),
            inquiry,
            lost_entries: LostEntries::default(),
            refusals: Refusals::default(),
            former_store,
            member_space: MemberSpace::default(),
            has_damage_note: AtomicBool::new(has_damage_note),
            last_led: Mutex::new(Instant::now()),
            patience: options.timings.patience(),
            rebuild_lock: tokio::sync::Mutex::new(()),
            rebuilding: Mutex::default(),
            watcher,
            inquirer: tokio::spawn(inquirer.run()),
        };
        group.update_candidacy();

        Ok(group)
    }

    pub(crate) fn has_damage_note(&self) -> bool {
        self.has_damage_note.load(Ordering::Acquire)
    }

    pub(crate) fn set_damage_note(&self, exists: bool) {
        self.has_damage_note.store(exists, Ordering::Release);
    }

    /// Returns whether the other replicas have had time for an election, and have found no leader.
    fn lacks_leader(&self) -> bool {
        let mut last_led = lock(&self.last_led);
        if self
            .since_contact()
            .is_some_and(|since| since < self.patience)
        {
            *last_led = Instant::now();
        }
        last_led.elapsed() >= self.patience
    }

    /// Allows the replica to stand for election while it may serve its group. A replica with a
    /// damaged store stands as a last resort: its log may be the longest, and then no other can
    /// win. As the leader it serves nothing, but sends its entries and hands over.
    pub(crate) fn update_candidacy(&self) {
        let is_last_resort = self.lacks_leader() && self.machine.checks().agreement().serves();
        let may_lead = (self.machine.serves() || is_last_resort)
            && self.inquiry.admits_candidacy()
            && !self.refusals.abstains();
        let switches = self.raft.runtime_config();
        // Setting the switch wakes the group, even if it is idle.
        if switches.is_elect_enabled() != may_lead {
            switches.elect(may_lead);
        }
    }

    /// Returns whether the replica cannot pass its entries on as a leader. It is no voter if it has
    /// lost the list of members with its store, or has had to take a new member id.
    pub(crate) fn cannot_lead(&self) -> bool {
        self.refusals.abstains() || !self.raft.voter_ids().any(|voter| voter == self.member.0)
    }

    /// Waits until the replica has applied enough of its entries to accept more.
    pub(crate) async fn wait_for_room(&self) {
        self.machine.backlog().wait_for_room(&self.raft).await;
    }

    pub(crate) fn rebuilding(&self) -> MutexGuard<'_, BTreeSet<NodeId>> {
        lock(&self.rebuilding)
    }

    /// Returns the index of the last entry known to be committed, and the index of the last entry
    /// in this node's log. Returns zeros if the group has stopped.
    pub(crate) async fn log_ends(&self) -> (u64, u64) {
        self.raft
            .with_raft_state(move |state| {
                let committed = state.local_committed();
                let last = state.log_ids.last();
                (
                    index_or_zero(committed.copied()),
                    index_or_zero(last.copied()),
                )
            })
            .await
            .unwrap_or_default()
    }

    /// Returns the `Target` that addresses this group in messages to other nodes.
    pub(crate) fn target(&self) -> Target {
        Target {
            group: self.id,
            kind: self.kind,
        }
    }

    /// Returns the nodes that vote in this group.
    pub(crate) fn voters(&self) -> BTreeSet<NodeId> {
        self.raft
            .voter_ids()
            .map(MemberId)
            .map(MemberId::node)
            .collect()
    }

    /// Returns the leader according to openraft, even if that leader is not working. See
    /// `leadership::acting_leader`.
    pub(crate) fn leader(&self) -> Option<NodeId> {
        *self.leadership.borrow()
    }

    pub(crate) fn watch_leadership(&self) -> watch::Receiver<Option<NodeId>> {
        self.leadership.clone()
    }

    /// Ends the lease of the dead leader `of` on this node, so that this node can vote for another
    /// without waiting. It uses the message for a leadership transfer, which has no other effect on
    /// nodes that it does not name.
    ///
    /// # Errors
    /// Fails if the group has stopped.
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

    /// Steps down after a leadership transfer that member `to` did not complete, unless a term
    /// after that of `from` has begun. openraft ends such a transfer by standing for election,
    /// which a replica that does not serve must not do. Voting for `to` makes this node a follower
    /// instead.
    pub(crate) async fn resign(&self, from: Vote, to: MemberId) {
        let request = self.raft.with_raft_state(move |state| {
            let next = Vote::new(from.leader_id.term + 1, to.0);
            (*state.vote_ref() == from).then(|| VoteRequest {
                leadership_transfer_from: Some(from),
                ..VoteRequest::new(next, state.log_ids.last().cloned())
            })
        });
        // A stopped group has no leadership to give up.
        if let Ok(Some(request)) = request.await {
            let _ = self.raft.vote(request).await;
        }
    }

    /// Builds a snapshot that covers the applied entry `index`, and waits for it.
    ///
    /// openraft ignores a request while it is building another snapshot, and that one may end
    /// before `index`. The request is therefore repeated until it has had its effect.
    pub(crate) async fn snapshot_up_to(&self, index: u64) -> Result<(), Fatal<Types>> {
        let mut metrics = self.raft.metrics();
        loop {
            self.raft.trigger().snapshot().await?;
            let covered = async {
                while index_or_zero(metrics.borrow_watched().snapshot) < index {
                    metrics.changed().await.map_err(|_| Fatal::Stopped)?;
                }
                Ok(())
            };
            if let Ok(result) = timeout(SNAPSHOT_RETRY_PERIOD, covered).await {
                return result;
            }
        }
    }

    /// Triggers a snapshot when the Raft log has grown too large, and purges entries that are no
    /// longer needed.
    pub(crate) async fn trim_log(&self) {
        // The store has none of the entries that a damaged replica has skipped.
        if self.machine.is_damaged() {
            return;
        }

        let applied = self.machine.applied_index();
        let everywhere = self
            .raft
            .voter_ids()
            .chain(self.raft.learner_ids())
            .filter(|member| *member != self.member.0)
            .map(|member| self.comparison.last(MemberId(member).node()))
            .fold(applied, u64::min);
        let (snapshot, purge) =
            lock(&self.retention).tick(applied, self.machine.applied_bytes(), everywhere);

        // Both triggers fail only if the group has stopped, and then there is nothing to trim.
        if snapshot {
            let _ = self.raft.trigger().snapshot().await;
        }
        if let Some(upto) = self.unneeded_log(purge) {
            let _ = self.raft.trigger().purge_log(upto).await;
        }
    }

    /// Updates the list of members that lag far behind, after a round of digest comparison in which
    /// the nodes in `answered` replied.
    pub(crate) fn note_laggards(&self, answered: &[NodeId]) {
        let purged = index_or_zero(self.raft.metrics().borrow_watched().purged);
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

    /// Returns the index up to which the log can be purged now, while keeping the entries that
    /// lagging members and the backup still need. `purge` is the index that the log's size limit
    /// calls for.
    fn unneeded_log(&self, purge: Option<u64>) -> Option<u64> {
        let metrics = self.raft.metrics().borrow_watched().clone();
        let covered = index_or_zero(metrics.snapshot);
        let purged = index_or_zero(metrics.purged);
        let recent = metrics
            .last_log_index
            .unwrap_or(0)
            .saturating_sub(self.keep_entries);

        let matched = |member: u64| {
            let replication = metrics.replication.as_ref()?;
            replication.get(&member).copied().map(index_or_zero)
        };
        let applied = self.machine.applied_bytes();
        let receivers = self.machine.snapshot_receivers();
        let limits = [
            receivers.purge_limit(applied, recent, matched),
            self.laggards.purge_limit(applied),
            self.backup_mark.purge_limit(),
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

    /// Returns the group's status, with the leader according to openraft.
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
                    .map(index_or_zero);

                Lag {
                    node,
                    voter: seat.is_voter,
                    entries: matched.map(|matched| last_log.saturating_sub(matched)),
                }
            });

        let applied = index_or_zero(metrics.last_applied);
        GroupStatus {
            id: self.id,
            kind: self.kind,
            leader: self.leader(),
            term: metrics.current_term,
            last_log,
            committed: index_or_zero(metrics.local_committed),
            applied,
            behind: index_or_zero(metrics.cluster_committed).saturating_sub(applied),
            snapshot: index_or_zero(metrics.snapshot),
            purged: index_or_zero(metrics.purged),
            members: members.collect(),
            store_bytes: self.machine.store_bytes(),
            running: metrics.running_state.is_ok(),
        }
    }
}

/// Spawns a task that publishes every change of the group's leader. The task ends with the group.
fn watch_leadership(
    raft: &Raft,
    group: GroupKind,
    own: MemberId,
) -> (watch::Receiver<Option<NodeId>>, JoinHandle<()>) {
    // If the leader is an old Raft id of this node, from before it rejoined the group, report no
    // leader.
    let node = move |leader: Option<u64>| {
        let leader = MemberId(leader.filter(|leader| *leader != NO_MEMBER)?);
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

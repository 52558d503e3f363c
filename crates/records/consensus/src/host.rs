//! The `Host`, which opens, runs and removes all Raft groups of one vault.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, RwLock, Weak};
use std::time::Duration;

use bailiwick_locks::{lock, read_lock, write_lock};
use bailiwick_storage::{Disk, StoreView, UNFINISHED, Wal, WalStatistics};
use bailiwick_transport::{CallError, Pool, PoolOptions, Procedure};
use bailiwick_types::{GroupId, Identity, NodeId, Timestamp, VaultNode};
use bytes::Bytes;
use futures::future::BoxFuture;
use openraft::EmptyNode;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout_at};

use crate::clock::confirmed_clock::ConfirmedClock;
use crate::error::{AskError, HostError, ReadError};
use crate::group::{GroupKind, GroupSpec, GroupStatus, Leader, group_directory};
use crate::hosted_group::{HostedGroup, configuration};
use crate::leadership::failure_detector::LeaderFailureDetector;
use crate::membership::member_id::{self, MemberId};
use crate::network::links::{LinkError, Links};
use crate::options::{HostOptions, RaftTimings};
use crate::raft::{LogId, decode};
use crate::repair::inquiry::LossReports;
use crate::repair::log::open_log;
use crate::repair::watch::DiskHealth;
use crate::space::{self, DiskSpace};
use crate::storage::group_machine::run_blocking;
use crate::storage::log_store::write_durably;
use crate::storage::memory_budget::{RowBudget, limit_filters};

/// How often the groups' stores are made durable and their logs trimmed.
const MAINTENANCE_PERIOD: Duration = Duration::from_millis(500);
/// How long shutdown waits for tasks that are still reading a group's store.
const SHUTDOWN_DEADLINE: Duration = Duration::from_secs(2);
/// How often shutdown checks whether background tasks have finished reading a group's store.
const SHUTDOWN_POLL: Duration = Duration::from_millis(5);

/// Runs all Raft groups of one node, over one shared write-ahead log and shared connections.
pub struct Host {
    options: HostOptions,
    wal: Wal,
    links: Arc<Links>,
    failure_detector: LeaderFailureDetector,
    confirmed_clock: ConfirmedClock,
    disk_health: DiskHealth,
    disk_space: DiskSpace,
    loss_reports: Arc<LossReports>,
    row_budget: Arc<RowBudget>,
    groups: RwLock<BTreeMap<GroupId, Arc<HostedGroup>>>,
    /// The members of each group according to the directory. They are accepted in addition to the
    /// members that the group's own log names.
    listed: RwLock<BTreeMap<GroupId, BTreeSet<NodeId>>>,
    /// Ensures that only one group is opened or removed at a time.
    files_lock: tokio::sync::Mutex<()>,
    closed: AtomicBool,
    tasks: Mutex<Vec<JoinHandle<()>>>,
    myself: Weak<Self>,
}

impl std::fmt::Debug for Host {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter
            .debug_struct("Host")
            .field("node", &self.options.node)
            .finish_non_exhaustive()
    }
}

impl Host {
    /// The maximum size of a command in bytes: the maximum message size, less room for framing.
    pub const COMMAND_BYTES: usize = bailiwick_types::limits::MESSAGE_BYTES - (64 << 10);

    /// Opens the node's write-ahead log. Blocks while it reads the log; must be called within a
    /// tokio runtime.
    ///
    /// # Errors
    /// [`HostError`] when the log cannot be opened or the timings contradict each other.
    pub fn start(options: HostOptions) -> Result<Arc<Self>, HostError> {
        prepare_disk(&options)?;
        let wal = open_log(
            &options,
            || Wal::open(options.disk.clone(), options.wal.clone()),
            || Wal::salvage(options.disk.clone(), options.wal.clone()),
        )?;
        let pool = Pool::new(options.tls.clone(), pool_options(&options));
        Ok(Self::over(options, wal, Links::new(pool)))
    }

    /// Builds a host from an open write-ahead log and links to the other nodes, and starts its
    /// background tasks.
    pub(crate) fn over(options: HostOptions, wal: Wal, links: Links) -> Arc<Self> {
        let host = Arc::new_cyclic(|myself| Self {
            disk_health: DiskHealth::new(&options, &wal),
            disk_space: DiskSpace::new(&options),
            loss_reports: Arc::new(LossReports::new(wal.clone())),
            row_budget: RowBudget::new(options.row_bytes),
            options,
            wal,
            links: Arc::new(links),
            failure_detector: LeaderFailureDetector::default(),
            confirmed_clock: ConfirmedClock::default(),
            groups: RwLock::default(),
            listed: RwLock::default(),
            files_lock: tokio::sync::Mutex::new(()),
            closed: AtomicBool::new(false),
            tasks: Mutex::default(),
            myself: myself.clone(),
        });
        host.load_regions();

        let maintenance = tokio::spawn(maintain(host.myself.clone()));
        let idle = tokio::spawn(crate::leadership::idle_groups::watch(
            host.myself.clone(),
            host.timings().heartbeat,
        ));

        let compare = tokio::spawn(crate::consistency::exchange::watch(host.myself.clone()));
        let repair = tokio::spawn(crate::repair::watch::watch(host.myself.clone()));
        let scrub = tokio::spawn(crate::repair::scrub::watch(host.myself.clone()));
        let notes = tokio::spawn(crate::repair::memory::save(host.myself.clone()));
        let losses = tokio::spawn(crate::repair::memory::report(host.myself.clone()));
        let mut tasks = vec![maintenance, idle, compare, repair, scrub, notes, losses];
        tasks.push(tokio::spawn(limit_filters(host.myself.clone())));
        if host.options.reserve_bytes > 0 {
            tasks.push(tokio::spawn(space::measure(host.myself.clone())));
            tasks.push(tokio::spawn(space::announce(host.myself.clone())));
        }

        *lock(&host.tasks) = tasks;
        host
    }

    pub(crate) fn shared(&self) -> Arc<Self> {
        // The caller holds a reference, so the `Arc` is still alive.
        self.myself.upgrade().expect("a host is always in its Arc")
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.options.clock.now()
    }

    pub(crate) fn options(&self) -> &HostOptions {
        &self.options
    }

    pub(crate) fn disk_health(&self) -> &DiskHealth {
        &self.disk_health
    }

    pub(crate) fn disk_space(&self) -> &DiskSpace {
        &self.disk_space
    }

    pub(crate) fn loss_reports(&self) -> &LossReports {
        &self.loss_reports
    }

    pub(crate) fn timings(&self) -> &RaftTimings {
        &self.options.timings
    }

    pub(crate) fn placed_here(&self, kind: &GroupKind) -> bool {
        (self.options.placement)(kind)
    }

    /// Lets one caller at a time open, remove or rewrite a group's files.
    pub(crate) async fn lock_files(&self) -> tokio::sync::MutexGuard<'_, ()> {
        self.files_lock.lock().await
    }

    pub(crate) fn find_group(&self, id: GroupId) -> Option<Arc<HostedGroup>> {
        read_lock(&self.groups).get(&id).cloned()
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.closed.load(Ordering::Acquire)
    }

    pub(crate) fn wal(&self) -> &Wal {
        &self.wal
    }

    pub(crate) fn links(&self) -> &Links {
        &self.links
    }

    pub(crate) fn confirmed_clock(&self) -> &ConfirmedClock {
        &self.confirmed_clock
    }

    pub(crate) fn failure_detector(&self) -> &LeaderFailureDetector {
        &self.failure_detector
    }

    /// Returns the groups that `node` leads, as far as this node knows.
    pub(crate) fn led_by(&self, node: NodeId) -> Vec<Arc<HostedGroup>> {
        let mut groups = self.all();
        groups.retain(|group| group.leader() == Some(node));
        groups
    }

    pub(crate) fn leader_with_address(&self, node: NodeId) -> Leader {
        self.links.leader(node)
    }

    pub(crate) fn all(&self) -> Vec<Arc<HostedGroup>> {
        read_lock(&self.groups).values().cloned().collect()
    }

    /// Returns this node's id.
    pub fn node(&self) -> NodeId {
        self.options.node
    }

    /// Replaces the list of the cluster's vaults, which includes this node. Vaults listed in
    /// [`HostOptions::severed`] are ignored. Must be called within a tokio runtime.
    pub fn set_peers(&self, mut peers: Vec<VaultNode>) {
        peers.retain(|peer| !self.options.severed.contains(&peer.id));
        let others: BTreeMap<NodeId, String> = peers
            .iter()
            .filter(|peer| peer.id != self.options.node)
            .map(|peer| (peer.id, peer.address.clone()))
            .collect();
        self.links.set_peers(peers);
        if !self.is_closed() {
            self.failure_detector.watch(&self.myself, &others);
        }
    }

    /// Replaces each group's member list with the directory's. A group accepts messages only from
    /// these nodes and from the members that its own log names. The directory group accepts all
    /// nodes.
    pub fn set_members(&self, members: BTreeMap<GroupId, BTreeSet<NodeId>>) {
        *write_lock(&self.listed) = members;
    }

    /// Returns whether the directory names a node as a member of a group. All nodes are in its own.
    pub(crate) fn is_listed(&self, node: NodeId, id: GroupId) -> bool {
        let listed = read_lock(&self.listed);
        id == GroupId::DIRECTORY || listed.get(&id).is_some_and(|nodes| nodes.contains(&node))
    }

    /// Returns whether `group` accepts messages from node `from`.
    pub(crate) fn is_member(&self, from: NodeId, group: &HostedGroup) -> bool {
        if group.id == GroupId::DIRECTORY {
            return true;
        }

        let listed = read_lock(&self.listed)
            .get(&group.id)
            .map(|nodes| nodes.contains(&from));
        if listed == Some(true) {
            return true;
        }

        let mut members = group
            .raft
            .voter_ids()
            .chain(group.raft.learner_ids())
            .map(|id| MemberId(id).node());
        match members.next() {
            // The group has no members yet. Accept any node, unless the directory lists the group.
            None => listed.is_none(),
            Some(first) => first == from || members.any(|member| member == from),
        }
    }

    /// Returns whether this node's write-ahead log has no entry or vote of the group, and no trace
    /// of earlier ones.
    pub fn is_blank(&self, id: GroupId) -> bool {
        member_id::is_blank(&self.wal.group(id).state())
    }

    /// Returns the index of the last entry of a group that this node knows to be committed, or 0.
    /// Works even if the group is not running here.
    ///
    /// # Errors
    /// Fails if the commit mark in the log cannot be decoded.
    pub fn known_committed(&self, id: GroupId) -> std::io::Result<u64> {
        let state = self.wal.group(id).state();
        let committed = state
            .committed
            .map(|mark| decode::<Option<LogId>>(&mark))
            .transpose()?
            .flatten();
        // An installed snapshot is committed too, and the log then starts after it.
        let purged = state.purged.map_or(0, |(index, _)| index);
        Ok(committed.map_or(purged, |last| last.index.max(purged)))
    }

    /// Returns the groups that have log entries or files on this node's disk, in ascending order.
    ///
    /// # Errors
    /// Fails if a directory cannot be listed.
    pub fn stored_groups(&self) -> std::io::Result<Vec<GroupId>> {
        let disk = &self.options.disk;
        let mut groups: BTreeSet<GroupId> = self.wal.groups().into_iter().collect();
        for name in disk.list_directories("groups")? {
            // A deleted group leaves an empty folder behind.
            if !disk.list(&format!("groups/{name}"))?.is_empty() {
                groups.extend(name.parse().ok().map(GroupId));
            }
        }
        Ok(groups.into_iter().collect())
    }

    /// Calls an operation on another vault and returns its answer. The deadline includes the time
    /// to connect.
    ///
    /// # Errors
    /// [`AskError`].
    pub fn ask(
        &self,
        to: NodeId,
        procedure: Procedure,
        payload: Bytes,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<Bytes, AskError>> {
        // Every vault has the directory, so this sets no limit.
        self.ask_member(GroupId::DIRECTORY, to, procedure, payload, deadline)
    }

    /// Works like [`Host::ask`], for a message with a group's data. It reaches only a vault in one
    /// of that group's regions.
    ///
    /// # Errors
    /// [`AskError`].
    pub fn ask_member(
        &self,
        group: GroupId,
        to: NodeId,
        procedure: Procedure,
        payload: Bytes,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<Bytes, AskError>> {
        Box::pin(async move {
            self.links
                .call(group, to, procedure, payload, deadline)
                .await
                .map_err(|error| match error {
                    LinkError::Call(CallError::Refused { message, .. }) => {
                        AskError::Refused(message)
                    }
                    LinkError::Call(CallError::NotServed) => AskError::NotServed,
                    other => AskError::NoAnswer(other.to_string()),
                })
        })
    }

    /// Returns the node id for an authenticated peer. Returns `None` if the peer is not a known
    /// vault, or if its certificate names a different region than the list of nodes does.
    pub fn peer_of(&self, identity: &Identity) -> Option<NodeId> {
        self.links.node_with_identity(identity)
    }

    /// Opens a group's stores and starts it, unless it is already running. A new group is
    /// initialised by exactly one of its voters, which is derived from the group's id.
    ///
    /// # Errors
    /// [`HostError`].
    pub fn ensure_group(&self, spec: GroupSpec) -> BoxFuture<'_, Result<(), HostError>> {
        self.open_group(spec, false)
    }

    /// Works like [`Host::ensure_group`] for a group that has begun, and never initialises it. The
    /// `voters` of `spec` are the initial voters that are still members.
    ///
    /// # Errors
    /// [`HostError`].
    pub fn join_group(&self, mut spec: GroupSpec) -> BoxFuture<'_, Result<(), HostError>> {
        let is_first_voter = std::mem::take(&mut spec.voters).contains(&self.node());
        self.open_group(spec, is_first_voter)
    }

    fn open_group(&self, spec: GroupSpec, is_late: bool) -> BoxFuture<'_, Result<(), HostError>> {
        Box::pin(async move {
            let _one = self.files_lock.lock().await;
            if self.is_closed() {
                return Err(HostError::ShuttingDown);
            }
            if !self.placed_here(&spec.kind) {
                return Err(HostError::Placement(spec.id));
            }

            let group = match self.find_group(spec.id) {
                Some(group) if group.kind != spec.kind => {
                    return Err(HostError::KindChanged(spec.id));
                }
                Some(group) => group,
                None => {
                    self.check_jurisdiction(&spec).await?;
                    Box::pin(self.restore_entries(&spec)).await?;
                    if is_late {
                        Box::pin(self.join_late(spec.id)).await?;
                    } else {
                        Box::pin(self.resume_creation(&spec)).await?;
                    }

                    let group = HostedGroup::start(
                        &self.options,
                        &self.wal,
                        &self.links,
                        &self.loss_reports,
                        &self.row_budget,
                        &spec,
                    );
                    let group = Arc::new(group.await?);
                    self.bind_jurisdiction(&group).await?;
                    self.refresh_regions(&group).await;
                    write_lock(&self.groups).insert(spec.id, group.clone());

                    group
                }
            };

            self.initialise(&group, &spec).await
        })
    }

    async fn initialise(
        &self,
        group: &Arc<HostedGroup>,
        spec: &GroupSpec,
    ) -> Result<(), HostError> {
        let stopped = |error: String| HostError::Stopped(spec.id, error);
        let maker = spec.id.maker(&spec.voters);
        let initialised = group.raft.is_initialized().await;

        // A node that rejoins under a new member id must not initialise the group, which already
        // exists.
        let makes = maker.map(MemberId::original) == Some(group.member);
        if !makes
            || (group.machine.is_damaged() && !spec.can_be_created_again())
            || initialised.map_err(|e| stopped(e.to_string()))?
        {
            return Ok(());
        }

        let voters: BTreeMap<u64, EmptyNode> = spec
            .voters
            .iter()
            .map(|node| (node.0, EmptyNode {}))
            .collect();
        match group.raft.initialize(voters).await {
            Ok(()) => {}
            // Another voter's log arrived first.
            Err(error) if error.api_error().is_some() => return Ok(()),
            Err(error) => return Err(stopped(error.to_string())),
        }

        if !spec.learners.is_empty() {
            let host = self.shared();
            let spec = spec.clone();
            tokio::spawn(async move { host.add_first_learners(spec).await });
        }

        Ok(())
    }

    /// Adds a new group's learners (non-voting replicas) if this node becomes its leader. Otherwise
    /// the directory's leader adds them later, when it sees that they are missing.
    async fn add_first_learners(&self, spec: GroupSpec) {
        for _ in 0..20 {
            sleep(self.timings().election_min).await;
            match self.find_group(spec.id).and_then(|group| group.leader()) {
                Some(leader) if leader == self.options.node => {}
                Some(_) => return,
                None => continue,
            }

            let change =
                self.change_membership(spec.id, spec.voters.clone(), spec.learners.clone());
            match change.await {
                Ok(()) => return,
                Err(error) => {
                    tracing::warn!(group = %spec.kind, %error, "the learners cannot be added yet")
                }
            }
        }
    }

    /// Stops a group and deletes its log and its files from this node.
    ///
    /// # Errors
    /// [`HostError`] when the disk fails.
    pub fn remove_group(&self, id: GroupId) -> BoxFuture<'_, Result<(), HostError>> {
        Box::pin(async move {
            let _one = self.files_lock.lock().await;
            let group = write_lock(&self.groups).remove(&id);
            if let Some(group) = group {
                // Ignore the error: a task that panicked has stopped too.
                let _ = group.raft.shutdown().await;

                // A transfer, a checkpoint or a merge could otherwise create files after the others
                // are gone.
                drop(group.machine.incoming().begin().await);

                let store = group.machine.store().clone();
                let abandoned = run_blocking(move || {
                    store.abandon();
                    Ok(())
                });
                abandoned.await.map_err(HostError::storage)?;
            }

            write_durably(|done| self.wal.group(id).remove(done)).await?;
            self.links.regions().forget(id);
            let disk = self.options.disk.clone();
            run_blocking(move || {
                let directory = group_directory(id);
                if disk.exists(&directory)? {
                    for name in disk.list(&directory)? {
                        disk.remove(&format!("{directory}/{name}"))?;
                    }
                    disk.sync_directory(&directory)?;
                }

                Ok(())
            })
            .await
            .map_err(HostError::storage)
        })
    }

    /// Returns a view of this node's replica, whether or not it leads. The data may be stale.
    ///
    /// The directory is returned even if its replica has diverged. It only guides this node, which
    /// asks the leader before it deletes anything.
    ///
    /// # Errors
    /// Returns [`ReadError::NoSuchGroup`], or [`ReadError::Differs`] if the replica has diverged
    /// from others or is damaged.
    pub fn read_local(&self, id: GroupId) -> Result<StoreView, ReadError> {
        let group = self.find_group(id).ok_or(ReadError::NoSuchGroup(id))?;
        if id != GroupId::DIRECTORY {
            group
                .machine
                .differs_at()
                .map_or(Ok(()), |index| Err(ReadError::Differs(index)))?;
        }
        Ok(group.machine.view())
    }

    /// Returns a view of this node's replica even if it has diverged. Use it for diagnosis, never
    /// to answer for the group.
    ///
    /// # Errors
    /// Returns [`ReadError::NoSuchGroup`], or [`ReadError::Differs`] if the replica is damaged.
    pub fn inspect(&self, id: GroupId) -> Result<StoreView, ReadError> {
        let group = self.find_group(id).ok_or(ReadError::NoSuchGroup(id))?;
        if group.machine.is_damaged() {
            return Err(ReadError::Differs(group.machine.applied_index()));
        }
        Ok(group.machine.view())
    }

    /// Returns the group's leader, provided that it seems to work. Returns `None` on a leader that
    /// no majority answers, and on a follower that has not heard from the leader for
    /// [`RaftTimings::patience`].
    pub fn leader(&self, id: GroupId) -> Option<Leader> {
        let leader = self.acting_leader(&*self.find_group(id)?)?;
        Some(self.links.leader(leader))
    }

    /// Returns whether this node is the group's leader, even if it has lost contact with the
    /// majority. This is for leader tasks that must continue once contact returns. Report
    /// [`Host::leader`] to clients instead.
    pub fn is_leader(&self, id: GroupId) -> bool {
        self.find_group(id)
            .is_some_and(|group| group.leader() == Some(self.options.node))
    }

    /// Returns whether the group has had no recent writes, so that this node has paused its timers.
    pub fn is_idle(&self, id: GroupId) -> bool {
        self.find_group(id).is_some_and(|group| group.is_idle())
    }

    /// Returns the status of all groups, ordered by id.
    pub fn group_status(&self) -> Vec<GroupStatus> {
        self.all()
            .into_iter()
            .map(|group| self.describe(&group))
            .collect()
    }

    /// Returns the status of one group, or `None` if this node does not host it.
    pub fn status_of(&self, id: GroupId) -> Option<GroupStatus> {
        self.find_group(id).map(|group| self.describe(&group))
    }

    fn describe(&self, group: &HostedGroup) -> GroupStatus {
        GroupStatus {
            leader: self.acting_leader(group),
            ..group.status()
        }
    }

    /// Returns the write-ahead log's counters.
    pub fn log_statistics(&self) -> WalStatistics {
        self.wal.statistics()
    }

    /// Subscribes to the index of the group's last applied entry. Returns `None` if this node does
    /// not host the group.
    pub fn watch_applied(&self, id: GroupId) -> Option<watch::Receiver<u64>> {
        Some(self.find_group(id)?.machine.watch_applied())
    }

    /// Works like [`Host::watch_applied`], for a task that need not wake for each block of records.
    /// It also misses snapshots and repairs.
    pub fn watch_applied_except_blocks(&self, id: GroupId) -> Option<watch::Receiver<()>> {
        Some(self.find_group(id)?.machine.watch_applied_except_blocks())
    }

    /// Subscribes to changes of the group's leader. Returns `None` if this node does not host the
    /// group.
    pub fn watch_leadership(&self, id: GroupId) -> Option<watch::Receiver<Option<NodeId>>> {
        Some(self.find_group(id)?.watch_leadership())
    }

    /// Returns the group's log time, which is the timestamp of its last applied command, or zero
    /// for an empty group.
    pub fn log_time(&self, id: GroupId) -> Timestamp {
        self.find_group(id)
            .map_or_else(Timestamp::default, |group| group.machine.log_time())
    }

    /// Returns the time with which this node would stamp a command of the group now. Unlike its own
    /// clock, that is never far ahead of most voters' clocks.
    pub fn confirmed_time(&self, id: GroupId) -> BoxFuture<'_, Option<Timestamp>> {
        Box::pin(async move {
            let group = self.find_group(id)?;
            Some(self.confirmed_now(&group).await)
        })
    }

    /// Returns whether the group's record store has been converted to segment files. Returns `None`
    /// if this node does not host the group or cannot read its store.
    pub fn is_store_converted(&self, id: GroupId) -> Option<bool> {
        self.find_group(id)?.machine.store().is_converted().ok()
    }

    /// Stops all groups, makes the record stores durable and closes the log.
    pub fn shutdown(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.closed.store(true, Ordering::Release);
            self.failure_detector.end();
            self.save_damage_notes().await;

            let _one = self.files_lock.lock().await;
            let tasks = std::mem::take(&mut *lock(&self.tasks));
            tasks.iter().for_each(JoinHandle::abort);

            let groups = std::mem::take(&mut *write_lock(&self.groups));
            let deadline = Instant::now() + SHUTDOWN_DEADLINE;
            for (id, group) in groups {
                // Ignore the error: a task that panicked has stopped too.
                let _ = group.raft.shutdown().await;
                let machine = group.machine.clone();
                drop(group);
                machine.store().stop_maintenance();
                machine.past_states().pause();

                let in_use = async {
                    while machine.is_shared() {
                        sleep(SHUTDOWN_POLL).await;
                    }
                };

                // Wait for readers, so that the store is fully closed before it is opened again.
                let _ = timeout_at(deadline, in_use).await;
                if let Err(error) = run_blocking(move || machine.checkpoint()).await {
                    tracing::error!(group = %id, %error, "checkpoint failed at shutdown");
                }
            }

            let wal = self.wal.clone();
            let closed = run_blocking(move || {
                wal.close();
                Ok(())
            });
            if let Err(error) = closed.await {
                tracing::error!(%error, "closing the write-ahead log failed");
            }
        })
    }
}

/// Checks the timings and makes the disk ready for the log and the groups' files.
pub(crate) fn prepare_disk(options: &HostOptions) -> Result<(), HostError> {
    configuration(GroupId::DIRECTORY, &options.timings)?;
    let disk = &*options.disk;
    if let Err(error) = space::adjust_spare_file(disk, options.reserve_bytes) {
        tracing::debug!(%error, "cannot adjust the spare file");
    }
    disk.create_directory("groups")
        .map_err(HostError::storage)?;
    // Remove half-written record stores now. A full disk may have killed the process that was
    // writing them, and their space is needed to start.
    remove_unfinished(disk).map_err(HostError::storage)
}

/// Returns the options for connecting to other nodes. Reconnects are fast, because a node that
/// comes back must hear from its leader within one election timeout.
fn pool_options(options: &HostOptions) -> PoolOptions {
    let mut pool = PoolOptions::default();
    pool.connect.hello = options.hello;
    pool.connect.hello.cluster = options.cluster;
    pool.connect.connect_timeout = options.timings.election_max;
    pool.backoff_ceiling = options.timings.heartbeat;
    pool
}

/// Removes record stores that were being written when the process ended.
fn remove_unfinished(disk: &dyn Disk) -> std::io::Result<()> {
    for group in disk.list_directories("groups")? {
        let directory = format!("groups/{group}");
        for name in disk.list(&directory)? {
            if name.ends_with(UNFINISHED) {
                disk.remove(&format!("{directory}/{name}"))?;
            }
        }
    }
    Ok(())
}

/// Periodically makes the groups' stores durable, trims their logs and removes replaced members,
/// until the host is dropped.
async fn maintain(host: Weak<Host>) {
    let mut log_bytes = 0;
    let mut written_at = Instant::now();
    loop {
        sleep(MAINTENANCE_PERIOD).await;
        let Some(host) = host.upgrade() else { return };
        let timings = host.timings();
        let written = host.log_statistics().bytes;
        if written != log_bytes {
            (log_bytes, written_at) = (written, Instant::now());
        } else if written_at.elapsed() >= timings.checkpoint_period {
            // A quiet group has no checkpoint soon. After a crash, its replica must still know
            // which entries were committed, to notice a leader that has lost them.
            host.wal.flush_commit_positions();
        }

        host.limit_backup_entries();
        for group in host.all() {
            if host.find_group(group.id).is_some() {
                host.refresh_regions(&group).await;
            }

            group.trim_log().await;
            host.remove_replaced_members(&group);
            let patience = 2 * timings.keep_for_absent;
            if let Err(error) = group.machine.remove_abandoned_files(patience).await {
                tracing::warn!(group = %group.kind, %error, "cannot remove the files of an unfinished snapshot");
            }

            if group.machine.checkpoint_due(timings) {
                let machine = group.machine.clone();
                if let Err(error) = run_blocking(move || machine.checkpoint()).await {
                    tracing::error!(group = %group.kind, %error, "checkpoint failed");
                }
            }

            group.machine.start_background_work();
        }
    }
}

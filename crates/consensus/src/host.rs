//! All groups of one node.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, RwLock, Weak};
use std::time::Duration;

use bailiwick_storage::{Disk, StoreView, UNFINISHED, Wal, WalStatistics};
use bailiwick_transport::{CallError, Operation, Pool, PoolOptions};
use bailiwick_types::{GroupId, Identity, NodeId, Timestamp, VaultNode};
use bytes::Bytes;
use futures::future::BoxFuture;
use openraft::EmptyNode;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout_at};

use crate::clock::confirmed_clock::ConfirmedClock;
use crate::error::{AskError, HostError, ReadError};
use crate::group::{GroupKind, GroupSpec, GroupStatus, Leader};
use crate::hosted_group::{HostedGroup, configuration, directory};
use crate::leadership::failure_detector::LeaderFailureDetector;
use crate::locks::{lock, read, write};
use crate::membership::member_id::{self, MemberId};
use crate::network::links::{LinkError, Links};
use crate::options::{HostOptions, RaftTimings};
use crate::raft::{LogId, decode};
use crate::storage::group_machine::blocking;
use crate::storage::log_store::written;

/// How often the groups' stores are made durable and their logs trimmed.
const MAINTENANCE_PERIOD: Duration = Duration::from_millis(500);
/// Longest wait at the end for tasks that still read a group's store.
const SHUTDOWN_DEADLINE: Duration = Duration::from_secs(2);
/// How often it is looked whether they do.
const SHUTDOWN_POLL: Duration = Duration::from_millis(5);

/// All Raft groups of one node.
pub struct Host {
    options: HostOptions,
    wal: Wal,
    links: Arc<Links>,
    failure_detector: LeaderFailureDetector,
    confirmed_clock: ConfirmedClock,
    groups: RwLock<BTreeMap<GroupId, Arc<HostedGroup>>>,
    /// Whom the directory lists as members of a group, beside those in the group's own log.
    listed: RwLock<BTreeMap<GroupId, BTreeSet<NodeId>>>,
    /// One group is opened or removed at a time.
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
    /// Longest command in bytes: a message between processes less its framing.
    pub const COMMAND_BYTES: usize = bailiwick_types::limits::MESSAGE_BYTES - (64 << 10);

    /// Opens the node's write-ahead log. Blocks while it reads the log; must be called within a tokio
    /// runtime.
    ///
    /// # Errors
    /// [`HostError`] when the log cannot be opened or the timings contradict each other.
    pub fn start(options: HostOptions) -> Result<Arc<Self>, HostError> {
        prepare(&options)?;
        let wal =
            Wal::open(options.disk.clone(), options.wal.clone()).map_err(HostError::storage)?;
        let pool = Pool::new(options.tls.clone(), pool_options(&options));
        Ok(Self::over(options, wal, Links::new(pool)))
    }

    /// A host over a log that is open and routes to the other nodes.
    pub(crate) fn over(options: HostOptions, wal: Wal, links: Links) -> Arc<Self> {
        let host = Arc::new_cyclic(|myself| Self {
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
        let maintenance = tokio::spawn(maintain(host.myself.clone()));
        let idle = tokio::spawn(crate::leadership::idle_groups::watch(
            host.myself.clone(),
            host.timings().heartbeat,
        ));
        let compare = tokio::spawn(crate::consistency::exchange::watch(host.myself.clone()));
        *lock(&host.tasks) = vec![maintenance, idle, compare];
        host
    }

    pub(crate) fn myself(&self) -> Arc<Self> {
        // Whoever calls a method holds it.
        self.myself.upgrade().expect("a host is always in its Arc")
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.options.clock.now()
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

    pub(crate) fn hosted(&self, id: GroupId) -> Option<Arc<HostedGroup>> {
        read(&self.groups).get(&id).cloned()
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

    /// The connections, for whoever outlives a call.
    pub(crate) fn shared_links(&self) -> Arc<Links> {
        self.links.clone()
    }

    pub(crate) fn failure_detector(&self) -> &LeaderFailureDetector {
        &self.failure_detector
    }

    /// The groups that the node leads, as far as this node knows.
    pub(crate) fn led_by(&self, node: NodeId) -> Vec<Arc<HostedGroup>> {
        let mut groups = self.all();
        groups.retain(|group| group.leader() == Some(node));
        groups
    }

    pub(crate) fn leader_of(&self, node: NodeId) -> Leader {
        self.links.leader(node)
    }

    pub(crate) fn all(&self) -> Vec<Arc<HostedGroup>> {
        read(&self.groups).values().cloned().collect()
    }

    /// This node's number.
    pub fn node(&self) -> NodeId {
        self.options.node
    }

    /// Replaces the list of vault nodes, this node included. Those that this node was told to be without
    /// ([`HostOptions::severed`]) are left out. Must be called within a tokio runtime.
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

    /// Replaces the list of each group's members as the directory has them. Only they, and the members
    /// that a group's own log names, are heard in the group. The directory's members are all nodes.
    pub fn set_members(&self, members: BTreeMap<GroupId, BTreeSet<NodeId>>) {
        *write(&self.listed) = members;
    }

    /// Whether a node may be heard in a group.
    pub(crate) fn is_member(&self, from: NodeId, group: &HostedGroup) -> bool {
        if group.id == GroupId::DIRECTORY {
            return true;
        }
        let listed = read(&self.listed)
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
            // A blank group that the directory says nothing of yet.
            None => listed.is_none(),
            Some(first) => first == from || members.any(|member| member == from),
        }
    }

    /// Whether this node's log has nothing of a group: no entry, no vote, no trace of earlier ones.
    pub fn is_blank(&self, id: GroupId) -> bool {
        member_id::is_blank(&self.wal.group(id).state())
    }

    /// The last entry of a group that this node knows to be committed, also of one that does not run here;
    /// 0 for none.
    ///
    /// # Errors
    /// When the log's marks are of an unknown form.
    pub fn known_committed(&self, id: GroupId) -> std::io::Result<u64> {
        let state = self.wal.group(id).state();
        let committed = state
            .committed
            .map(|mark| decode::<Option<LogId>>(&mark))
            .transpose()?
            .flatten();
        // A snapshot that was installed is committed as well; the log then begins behind it.
        let purged = state.purged.map_or(0, |(index, _)| index);
        Ok(committed.map_or(purged, |last| last.index.max(purged)))
    }

    /// The groups that have anything on this node's disk, in the log or as files, ascending.
    ///
    /// # Errors
    /// When the disk cannot be listed.
    pub fn stored_groups(&self) -> std::io::Result<Vec<GroupId>> {
        let disk = &self.options.disk;
        let mut groups: BTreeSet<GroupId> = self.wal.groups().into_iter().collect();
        for name in disk.list_directories("groups")? {
            // An empty folder is what a deleted group leaves.
            if !disk.list(&format!("groups/{name}"))?.is_empty() {
                groups.extend(name.parse().ok().map(GroupId));
            }
        }
        Ok(groups.into_iter().collect())
    }

    /// Asks another vault node; the deadline covers connecting too.
    ///
    /// # Errors
    /// [`AskError`].
    pub fn ask(
        &self,
        to: NodeId,
        operation: Operation,
        payload: Bytes,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<Bytes, AskError>> {
        Box::pin(async move {
            self.links
                .call(to, operation, payload, deadline)
                .await
                .map_err(|error| match error {
                    LinkError::Call(CallError::Refused { message, .. }) => {
                        AskError::Refused(message)
                    }
                    other => AskError::NoAnswer(other.to_string()),
                })
        })
    }

    /// The node that an authenticated vault is; `None` for everybody else, and for a vault whose
    /// certificate names another region than the list of nodes.
    pub fn peer_of(&self, identity: &Identity) -> Option<NodeId> {
        self.links.node_of(identity)
    }

    /// Opens the group's stores and starts it, unless it runs. A blank group is initialised by its
    /// lowest-numbered voter.
    ///
    /// # Errors
    /// [`HostError`].
    pub fn ensure_group(&self, spec: GroupSpec) -> BoxFuture<'_, Result<(), HostError>> {
        Box::pin(async move {
            let _one = self.files_lock.lock().await;
            if self.is_closed() {
                return Err(HostError::ShuttingDown);
            }
            if !self.placed_here(&spec.kind) {
                return Err(HostError::Placement(spec.id));
            }
            let group = match self.hosted(spec.id) {
                Some(group) if group.kind != spec.kind => {
                    return Err(HostError::KindChanged(spec.id));
                }
                Some(group) => group,
                None => {
                    let group =
                        HostedGroup::start(&self.options, &self.wal, &self.links, &spec).await?;
                    let group = Arc::new(group);
                    write(&self.groups).insert(spec.id, group.clone());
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
        // Who was here before does not make the group: it has begun.
        let makes = maker.map(MemberId::original) == Some(group.member);
        if !makes || initialised.map_err(|e| stopped(e.to_string()))? {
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
            let (host, spec) = (self.myself(), spec.clone());
            tokio::spawn(async move { host.add_first_learners(spec).await });
        }
        Ok(())
    }

    /// Adds a new group's learners if this node comes to lead it. The directory's reconciliation
    /// does it otherwise.
    async fn add_first_learners(&self, spec: GroupSpec) {
        for _ in 0..20 {
            sleep(self.timings().election_min).await;
            match self.hosted(spec.id).and_then(|group| group.leader()) {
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
            let group = write(&self.groups).remove(&id);
            if let Some(group) = group {
                // A task that panicked is gone as well.
                let _ = group.raft.shutdown().await;
            }
            written(|done| self.wal.group(id).remove(done)).await?;
            let disk = self.options.disk.clone();
            blocking(move || {
                let directory = directory(id);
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

    /// What this node has applied, on the leader or not: no guarantee of freshness. The directory is read as it is: its
    /// facts only steer this node, which asks the leader before it deletes anything.
    ///
    /// # Errors
    /// [`ReadError::NoSuchGroup`]; [`ReadError::Differs`] where others have applied something else.
    pub fn read_local(&self, id: GroupId) -> Result<StoreView, ReadError> {
        let group = self.hosted(id).ok_or(ReadError::NoSuchGroup(id))?;
        if id != GroupId::DIRECTORY {
            group
                .machine
                .differs_at()
                .map_or(Ok(()), |index| Err(ReadError::Differs(index)))?;
        }
        Ok(group.machine.view())
    }

    /// What this node has applied, right or wrong: to look into a replica, not to answer for its group.
    ///
    /// # Errors
    /// [`ReadError::NoSuchGroup`].
    pub fn inspect(&self, id: GroupId) -> Result<StoreView, ReadError> {
        let group = self.hosted(id).ok_or(ReadError::NoSuchGroup(id))?;
        Ok(group.machine.view())
    }

    /// The group's leader, if it can do its work as far as this node can tell. It is none while no quorum answers it,
    /// and none to a follower that has not heard it for [`RaftTimings::patience`].
    pub fn leader(&self, id: GroupId) -> Option<Leader> {
        let leader = self.acting_leader(&*self.hosted(id)?)?;
        Some(self.links.leader(leader))
    }

    /// Whether this node is the group's leader, with a quorum or without: for what must go on when the quorum is back.
    /// Others are told what [`Host::leader`] says.
    pub fn is_leader(&self, id: GroupId) -> bool {
        self.hosted(id)
            .is_some_and(|group| group.leader() == Some(self.options.node))
    }

    /// Whether nothing happens in the group, so that this node spends next to nothing on it.
    pub fn is_idle(&self, id: GroupId) -> bool {
        self.hosted(id).is_some_and(|group| group.is_idle())
    }

    /// The state of all groups, by id.
    pub fn group_status(&self) -> Vec<GroupStatus> {
        self.all()
            .into_iter()
            .map(|group| GroupStatus {
                leader: self.acting_leader(&group),
                ..group.status()
            })
            .collect()
    }

    /// What the write-ahead log counted.
    pub fn log_statistics(&self) -> WalStatistics {
        self.wal.statistics()
    }

    /// Tells the index that the group has applied; `None` when this node has no such group.
    pub fn watch_applied(&self, id: GroupId) -> Option<watch::Receiver<u64>> {
        Some(self.hosted(id)?.machine.watch_applied())
    }

    /// Tells who leads the group; `None` when this node has no such group.
    pub fn watch_leadership(&self, id: GroupId) -> Option<watch::Receiver<Option<NodeId>>> {
        Some(self.hosted(id)?.watch_leadership())
    }

    /// The stamp of the last applied command: the group's log time. Zero for an empty group.
    pub fn log_time(&self, id: GroupId) -> Timestamp {
        self.hosted(id)
            .map_or_else(Timestamp::default, |group| group.machine.log_time())
    }

    /// Stops all groups, makes the record stores durable and closes the log.
    pub fn shutdown(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.closed.store(true, Ordering::Release);
            self.failure_detector.end();
            let _one = self.files_lock.lock().await;
            let tasks = std::mem::take(&mut *lock(&self.tasks));
            tasks.iter().for_each(JoinHandle::abort);
            let groups = std::mem::take(&mut *write(&self.groups));
            let deadline = Instant::now() + SHUTDOWN_DEADLINE;
            for (id, group) in groups {
                // A task that panicked is gone as well.
                let _ = group.raft.shutdown().await;
                let machine = group.machine.clone();
                drop(group);
                let in_use = async {
                    while machine.is_shared() {
                        sleep(SHUTDOWN_POLL).await;
                    }
                };
                // Whoever opens the store next must not find it half closed.
                let _ = timeout_at(deadline, in_use).await;
                if let Err(error) = blocking(move || machine.checkpoint()).await {
                    tracing::error!(group = %id, %error, "checkpoint failed at shutdown");
                }
            }
            let wal = self.wal.clone();
            let closed = blocking(move || {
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
pub(crate) fn prepare(options: &HostOptions) -> Result<(), HostError> {
    configuration(GroupId::DIRECTORY, &options.timings)?;
    let disk = &*options.disk;
    disk.create_directory("groups")
        .map_err(HostError::storage)?;
    // A full disk may have ended the process that began them: their space is needed to start.
    remove_unfinished(disk).map_err(HostError::storage)
}

/// How the other nodes are dialled: a node that comes back must hear its leader within an election.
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

/// Makes stores durable and lets go of log, as long as the host lives.
async fn maintain(host: Weak<Host>) {
    loop {
        sleep(MAINTENANCE_PERIOD).await;
        let Some(host) = host.upgrade() else { return };
        for group in host.all() {
            group.trim_log().await;
            host.remove_replaced_members(&group);
            if group
                .machine
                .checkpoint_due(host.timings().checkpoint_period)
            {
                let machine = group.machine.clone();
                if let Err(error) = blocking(move || machine.checkpoint()).await {
                    tracing::error!(group = %group.kind, %error, "checkpoint failed");
                }
            }
        }
    }
}

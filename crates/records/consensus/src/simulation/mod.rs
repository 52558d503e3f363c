//! A deterministic simulation of several Raft groups that share nodes.
//!
//! It runs the real code of this crate, the storage crate and the shards' state machines, over
//! simulated disks, network, clocks and randomness. One number, the seed, determines every event:
//! power cuts on any node at any write, slow syncs, damaged files, and lost or late messages.
//! [`history`] checks
//! the main invariants. The simulation also checks that log ids are in order after every start,
//! that nodes restart, that groups accept commands again, and that all replicas catch up within a
//! minute. docs/explanation/reliability-tests.md explains how to run it.
//!
//! Every seed runs in its own process, because tokio seeds its randomness from a process-wide
//! counter.
#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "a test that cannot go on has failed, and a simulation tells what it did"
)]

mod chance;
mod clients;
pub(crate) mod damage;
mod delays;
mod directory;
mod distance;
mod environment;
mod faults;
mod growth;
mod handover;
mod history;
mod network;
mod node;
pub(crate) mod planted;
pub(crate) mod records;
mod run;
mod scattered_damage;
mod scenario;
mod trace;

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hasher};
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_shard::query;
use bailiwick_transport::TlsIdentity;
use bailiwick_types::{GroupId, NodeId, ShardId, Timestamp, VaultNode};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, timeout};

use self::chance::SeededRandom;
use self::directory::Entry;
use self::faults::FailedProcess;
use self::history::{History, Place};
use self::network::Network;
use self::node::{DiskLatency, End, Node};
use self::records::BEGINNING;
use self::scattered_damage::DamagedPlaces;
use crate::group::{GroupKind, GroupSpec};
use crate::options::{Clock, RaftTimings};

/// How long faults are injected, in simulated time.
const STORM: Duration = Duration::from_secs(5);
/// The same if all nodes are damaged, which needs segment files.
const LONG_STORM: Duration = Duration::from_secs(9);
/// Clients slow down once a run has lasted this much longer than its faults.
const FULL_SPEED: Duration = Duration::from_secs(2);
/// Their pauses then grow up to this factor.
const LONGEST_PAUSE_FACTOR: u32 = 20;
/// The time after the last fault within which all groups must have recovered.
const RECOVERY: Duration = Duration::from_mins(1);
/// How often to check whether the groups have started or recovered.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// How often to check whether a damaged disk has been repaired, which reads all its files.
const REPAIR_POLL_INTERVAL: Duration = Duration::from_secs(5);

/// A simulated Raft group and its initial voters.
#[derive(Clone, Debug)]
struct Group {
    id: GroupId,
    shard: ShardId,
    voters: Vec<NodeId>,
}

impl Group {
    /// Returns whether the group is a partition that is created during the faults.
    fn is_added(&self) -> bool {
        self.shard.partition > 0
    }

    fn spec(&self) -> GroupSpec {
        GroupSpec {
            id: self.id,
            kind: GroupKind::Shard(self.shard),
            voters: self.voters.clone(),
            learners: Vec::new(),
        }
    }
}

/// Counters for the report of one run.
#[derive(Clone, Copy, Debug, Default)]
struct Counts {
    acknowledged: u64,
    records: u64,
    reads: u64,
    kills: u64,
    power_cuts: u64,
    damaged_logs: u64,
    damaged_tables: u64,
    damaged_segments: u64,
    damaged_others: u64,
    reverted_disks: u64,
    compared_reads: u64,
    /// The times that an operator had to accept a single copy.
    operator_calls: u64,
    /// The groups that have recorded that they may have lost entries.
    declared_losses: u64,
    /// The groups among those that have really lost committed entries.
    real_losses: u64,
    /// The records that an added partition has acknowledged.
    added_records: u64,
}

/// The current phase of a simulation run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    /// The groups are starting, without faults.
    Beginning,
    /// Faults are being injected.
    Storm,
    /// Faults have stopped, and clients continue.
    Calm,
    /// Clients stop, and the replicas catch up.
    Over,
    /// The replicas have caught up, and their contents are compared.
    Whole,
}

/// The simulated cluster: its nodes, groups and network, with the parameters drawn from the seed.
struct Cluster {
    chance: Arc<SeededRandom>,
    history: Arc<History>,
    network: Arc<Network>,
    tls: Arc<TlsIdentity>,
    timings: RaftTimings,
    nodes: BTreeMap<NodeId, Arc<Node>>,
    groups: Vec<Group>,
    directory: Mutex<BTreeMap<GroupId, Entry>>,
    phase: watch::Sender<Phase>,
    failed: mpsc::UnboundedSender<FailedProcess>,
    counts: Mutex<Counts>,
    damaged_places: Mutex<DamagedPlaces>,
    /// Cloned for each command that a client is waiting for, so that its reference count shows
    /// whether any is pending.
    waiting: Arc<()>,
    begun: Instant,
    trace: Mutex<DefaultHasher>,
    is_told: bool,
    /// The range of pauses between two requests of a client.
    pauses: Range<Duration>,
    /// The range of pauses between two faults.
    quiet: Range<Duration>,
    /// The range of durations for which a node stays down.
    outages: Range<Duration>,
}

fn storm_length() -> Duration {
    if growth::is_on() {
        growth::STORM
    } else if damage::hits_all_nodes() {
        LONG_STORM
    } else {
        STORM
    }
}

fn ms(from: u64, to: u64) -> Range<Duration> {
    Duration::from_millis(from)..Duration::from_millis(to)
}

fn us(from: u64, to: u64) -> Range<Duration> {
    Duration::from_micros(from)..Duration::from_micros(to)
}

impl Cluster {
    /// Adds an event to the trace. Comparing the traces' digests shows whether two runs were
    /// identical.
    fn note(&self, event: impl FnOnce() -> String) {
        let event = format!("{:>10.6} {}", self.begun.elapsed().as_secs_f64(), event());
        lock(&self.trace).write(event.as_bytes());
        if self.is_told {
            println!("{event}");
        }
    }

    fn count(&self, count: impl FnOnce(&mut Counts)) {
        count(&mut lock(&self.counts));
    }

    fn is_stormy(&self) -> bool {
        *self.phase.borrow() == Phase::Storm
    }

    /// Draws the pause before a client's next request. It grows after the faults, so that a long
    /// wait for one group does not cost thousands of commands in the others.
    fn pause(&self) -> Duration {
        let calm = self
            .begun
            .elapsed()
            .saturating_sub(storm_length() + FULL_SPEED);
        let factor = (1 + calm.as_secs() as u32).min(LONGEST_PAUSE_FACTOR);
        self.chance.time(&self.pauses) * factor
    }

    fn is_over(&self) -> bool {
        *self.phase.borrow() >= Phase::Over
    }

    /// Returns whether a client is still waiting for an answer, in which case its command may yet
    /// enter a log.
    fn is_awaited(&self) -> bool {
        Arc::strong_count(&self.waiting) > 1
    }

    /// Returns the member lists that the directory gives every node, which say whose messages each
    /// group accepts.
    fn listed(&self) -> BTreeMap<GroupId, BTreeSet<NodeId>> {
        let directory = lock(&self.directory);
        directory
            .iter()
            .map(|(group, entry)| {
                let wanted = entry.voters.iter().copied();
                (
                    *group,
                    entry.members.iter().copied().chain(wanted).collect(),
                )
            })
            .collect()
    }

    /// Waits until all replicas have caught up.
    async fn until_caught_up(&self) {
        // This cannot fail, because the cluster itself holds the sender.
        let mut phase = self.phase.subscribe();
        let _ = phase.wait_for(|phase| *phase == Phase::Whole).await;
    }

    fn node(&self, id: NodeId) -> Option<Arc<Node>> {
        self.nodes.get(&id).cloned()
    }

    fn node_ids(&self) -> Vec<NodeId> {
        self.nodes.keys().copied().collect()
    }

    fn any_node(&self) -> Option<Arc<Node>> {
        self.node(*self.chance.pick(&self.node_ids())?)
    }

    fn peers(&self) -> Vec<VaultNode> {
        let peer = |id: &NodeId| VaultNode {
            id: *id,
            address: format!("node-{id}"),
            region: "eu".parse().unwrap(),
            name: format!("v{id}").parse().unwrap(),
        };
        self.nodes.keys().map(peer).collect()
    }

    /// Returns the simulated directory's entry for a group.
    fn entry(&self, group: &Group) -> Entry {
        lock(&self.directory)[&group.id].clone()
    }

    fn enter(&self, group: &Group, change: impl FnOnce(&mut Entry)) {
        lock(&self.directory).entry(group.id).and_modify(change);
    }

    fn groups_on_node(&self, node: NodeId) -> Vec<Group> {
        self.groups
            .iter()
            .filter(|group| self.entry(group).belongs_on(node))
            .cloned()
            .collect()
    }

    /// Returns the nodes that should have a replica of the group.
    fn members(&self, group: &Group) -> Vec<Arc<Node>> {
        self.entry(group)
            .voters
            .into_iter()
            .filter_map(|node| self.node(node))
            .collect()
    }

    /// Returns the timestamp that the group's next command will get, if the leader stays the same.
    fn log_time(&self, group: &Group) -> Timestamp {
        self.members(group)
            .into_iter()
            .find_map(|node| {
                let host = node.host().filter(|host| host.is_leader(group.id))?;
                Some(host.log_time(group.id).max(node.clock.now()))
            })
            .unwrap_or(BEGINNING)
    }

    /// Handles a fatal error of a node's process: schedules its end, and records a violation if its
    /// disk is healthy.
    fn gives_up(&self, node: &Arc<Node>, alive: watch::Receiver<bool>, reason: &str) {
        self.note(|| format!("node {} gives up: {reason}", node.id));
        if !node.disk.has_no_power() && !node.is_full() && !damage::is_victim(node.id) {
            let id = node.id;
            self.history
                .record_violation(format!("node {id} gives up with a healthy disk: {reason}"));
        }
        // The receiver lives as long as the simulation runs.
        let node = node.clone();
        let _ = self.failed.send(FailedProcess { node, alive });
    }

    fn end(&self, node: &Node, end: End) {
        self.note(|| format!("node {} ends: {end:?}", node.id));
        self.count(|counts| match end {
            End::Killed => counts.kills += 1,
            End::PowerCut | End::TornPowerCut => counts.power_cuts += 1,
        });
        node.end(self, end);
    }

    fn report(&self) -> run::Report {
        run::Report {
            violations: self.history.violations(),
            digest: lock(&self.trace).finish(),
            lasted: self.begun.elapsed(),
            counts: *lock(&self.counts),
        }
    }

    /// Returns whether the group has exactly its wanted members, and all of them have applied their
    /// whole logs up to the same index.
    fn has_caught_up(&self, group: &Group) -> bool {
        if !directory::is_settled(self, group) {
            return false;
        }

        let states: Option<Vec<u64>> = self
            .members(group)
            .into_iter()
            .map(|node| {
                let host = node.host()?;
                let status = host
                    .group_status()
                    .into_iter()
                    .find(|status| status.id == group.id)?;
                let is_settled = status.running
                    && status.last_log == status.applied
                    && host.replica_fault(group.id).is_none();
                is_settled.then_some(status.applied)
            })
            .collect();
        states.is_some_and(|states| states.windows(2).all(|pair| pair[0] == pair[1]))
    }

    /// Compares a group's replicas with each other and with the recorded history.
    fn compare(&self, group: &Group) {
        let mut is_loss_declared = false;
        for node in self.members(group) {
            let host = node.host().unwrap();
            let view = host.read_local(group.id).unwrap();
            let place = Place::read(&view).unwrap();
            let id = node.id.0;
            let shard = group.shard;
            self.history.check(id, shard, place);
            self.note(|| format!("node {id} has of {shard} {place:?}"));

            let applied = *host.watch_applied(group.id).unwrap().borrow();
            self.history.contents(id, shard, applied, &view).unwrap();
            if place.commands < self.history.known(shard) {
                let text = format!("node {id} lacks commands of {shard} that were acknowledged");
                self.history.record_violation(text);
            }

            is_loss_declared |= !query::losses(&view).unwrap().is_empty();
        }

        self.count(|counts| counts.declared_losses += u64::from(is_loss_declared));
        if is_loss_declared && !damage::is_on() {
            let text = format!("{} declares a loss, although no disk is bad", group.shard);
            self.history.record_violation(text);
        }
    }
}

impl Cluster {
    /// Creates the nodes and groups for a seed, without starting any node.
    fn new(seed: u64, timings: RaftTimings, is_told: bool) -> Arc<Self> {
        let chance = Arc::new(SeededRandom::new(seed));
        let network = Network::new(chance.clone());
        let latency = || DiskLatency {
            sync: match chance.within(0..3) {
                0 => us(50, 500),
                1 => us(500, 5000),
                _ => ms(5, 60),
            },
            answer: us(1, 300),
        };

        let count = 3 + chance.within(0..3).min(1);
        let nodes: BTreeMap<NodeId, Arc<Node>> = (1..=count)
            .map(|id| (NodeId(id), Node::new(id, seed << 8, latency())))
            .collect();
        let group = |(id, state, partition): (u32, &str, u16)| {
            let mut voters: Vec<NodeId> = nodes.keys().copied().collect();
            while voters.len() > 3 {
                voters.remove(chance.within(0..voters.len() as u64) as usize);
            }

            Group {
                id: GroupId(id),
                shard: ShardId {
                    partition,
                    ..ShardId::home(state.parse().unwrap())
                },
                voters,
            }
        };

        let added = growth::is_on().then_some((3, "FR", 1));
        let groups: Vec<Group> = [(1, "FR", 0), (2, "DE", 0)]
            .into_iter()
            .chain(added)
            .map(group)
            .collect();

        let entry = |group: &Group| Entry {
            voters: if group.is_added() {
                Vec::new()
            } else {
                group.voters.clone()
            },
            members: Default::default(),
            has_begun: false,
        };

        let directory = groups.iter().map(|group| (group.id, entry(group)));
        let (failed, failures) = mpsc::unbounded_channel();
        let cluster = Arc::new(Self {
            history: Arc::default(),
            network,
            tls: run::IDENTITY.clone(),
            timings,
            nodes,
            directory: Mutex::new(directory.collect()),
            groups,
            phase: watch::Sender::new(Phase::Beginning),
            failed,
            counts: Mutex::default(),
            damaged_places: Mutex::default(),
            waiting: Arc::default(),
            begun: Instant::now(),
            trace: Mutex::default(),
            is_told,
            pauses: ms(5, 400),
            quiet: ms(20, 2000),
            outages: ms(1, 2500),
            chance,
        });
        tokio::spawn(faults::end_failed_processes(cluster.clone(), failures));

        cluster
    }

    /// Starts all nodes, and returns whether every home group found a leader in time.
    async fn begin(self: &Arc<Self>) -> bool {
        for node in self.nodes.values() {
            faults::start(self, node).await;
        }
        let begun = async {
            for group in &self.groups {
                tokio::spawn(directory::steer(self.clone(), group.clone()));
                while !group.is_added() && !self.entry(group).has_begun {
                    sleep(POLL_INTERVAL).await;
                }
            }
        };
        timeout(RECOVERY, begun).await.is_ok()
    }
}

/// Runs the whole simulation for one seed, and returns its report.
async fn live(seed: u64, is_told: bool) -> run::Report {
    let mut timings = node::timings();

    // With these seeds, a quiet group's store stays far behind its log, as it does in production.
    if seed % 4 == 3 {
        timings.quiet_checkpoint_period *= 100;
    }

    let cluster = Cluster::new(seed, timings, is_told);
    tokio::spawn(trace::follow_replicas(cluster.clone()));
    if !cluster.begin().await {
        trace::describe_cluster(&cluster);
        let text = "a group does not begin though nothing is wrong".to_owned();
        cluster.history.record_violation(text);
        return cluster.report();
    }

    cluster.phase.send_replace(Phase::Storm);
    let storm = tokio::spawn(faults::go_wrong(cluster.clone()));
    if damage::hits_all_nodes() {
        tokio::spawn(scattered_damage::damage_all_nodes(cluster.clone()));
        tokio::spawn(scattered_damage::repeat_first_commands(cluster.clone()));
    } else if damage::is_on() {
        tokio::spawn(damage::damage_files(cluster.clone()));
    }

    let mut clients = Vec::new();
    for group in cluster.groups.clone() {
        let cluster = cluster.clone();
        clients.push(tokio::spawn(async move {
            let begun = if group.is_added() {
                growth::add_partition(&cluster, &group).await
            } else {
                clients::begin(&cluster, &group).await
            };

            let Some(kid) = begun else {
                return;
            };

            let write = |edge| clients::write(cluster.clone(), group.clone(), edge, kid);
            let [first, second] = records::EDGES.map(write);
            tokio::join!(
                first,
                second,
                clients::enrol(cluster.clone(), group.clone()),
                clients::read(cluster.clone(), group.clone()),
            );
        }));
    }

    sleep(storm_length()).await;
    cluster.phase.send_replace(Phase::Calm);
    cluster.note(|| "calm".to_owned());

    let _ = storm.await;
    calm_down(&cluster).await;
    for client in clients {
        if let Err(error) = client.await {
            cluster
                .history
                .record_violation(format!("a client failed: {error}"));
        }
    }

    if damage::hits_all_nodes() {
        scattered_damage::excuse_declared_loss(&cluster);
    }

    cluster.report()
}

/// Starts stopped nodes, and cancels pending power cuts. Also ends a process whose disk has lost
/// power without any log write noticing it.
async fn keep_nodes_running(cluster: &Arc<Cluster>) {
    for node in cluster.nodes.values() {
        match node.process() {
            Some(_) if node.disk.has_no_power() => cluster.end(node, End::PowerCut),
            Some(_) => node.disk.keep_power(),
            None => start_beside_others(cluster, node).await,
        }
    }
    sleep(POLL_INTERVAL).await;
}

/// Starts a node. A slow start may be waiting for a stopped node, so it does not hold up the
/// others.
async fn start_beside_others(cluster: &Arc<Cluster>, node: &Arc<Node>) {
    const SLOW_START: Duration = Duration::from_secs(10);
    let mut start = Box::pin(faults::start(cluster, node));
    if tokio::time::timeout(SLOW_START, &mut start).await.is_err() {
        let starts = cluster
            .nodes
            .values()
            .map(|other| faults::start(cluster, other));
        futures::future::join(start, futures::future::join_all(starts)).await;
    }
}

/// Waits until no command is pending, and all replicas have caught up and report no fault.
async fn catch_up(cluster: &Arc<Cluster>) {
    let has_caught_up = |group| cluster.has_caught_up(group);
    while cluster.is_awaited() || !cluster.groups.iter().all(has_caught_up) {
        keep_nodes_running(cluster).await;
    }
}

/// Restarts all nodes, and waits until every group accepts commands and all replicas are sound and
/// have caught up. Returns the problem if that takes too long.
async fn recover(cluster: &Arc<Cluster>) -> Option<&'static str> {
    let recovered = async {
        while cluster.nodes.values().any(|node| node.process().is_none()) {
            keep_nodes_running(cluster).await;
        }

        while growth::is_pending(cluster) {
            keep_nodes_running(cluster).await;
        }

        for group in &cluster.groups {
            let before = cluster.history.known(group.shard);
            while !cluster.is_over() && cluster.history.known(group.shard) <= before {
                keep_nodes_running(cluster).await;
            }
        }

        // Cancel power cuts that were scheduled during a node's start and have not happened yet.
        cluster
            .nodes
            .values()
            .for_each(|node| node.disk.keep_power());
        cluster.phase.send_replace(Phase::Over);
        catch_up(cluster).await;
    };

    // Damage that nothing reads stays until the node's own scrub finds it.
    let repaired = async {
        while let Err(damage) = damage::check_disks(cluster) {
            cluster.note(|| format!("not repaired yet: {damage}"));
            sleep(REPAIR_POLL_INTERVAL).await;
            catch_up(cluster).await;
        }
    };

    if timeout(RECOVERY, recovered).await.is_err() {
        Some("not whole")
    } else {
        let repaired = timeout(RECOVERY, repaired).await;
        repaired.is_err().then_some("not repaired")
    }
}

/// Lets the cluster recover, and checks that each group's replicas have the same content.
async fn calm_down(cluster: &Arc<Cluster>) {
    let mut problem = recover(cluster).await;

    // The first replica that an operator repairs may be one that another is waiting for.
    for _ in 0..2 {
        if problem.is_some()
            && damage::hits_all_nodes()
            && scattered_damage::call_operator(cluster).await
        {
            cluster.count(|counts| counts.operator_calls += 1);
            problem = recover(cluster).await;
        }
    }

    if let Some(problem) = problem {
        trace::describe_cluster(cluster);
        let text = format!("{problem} after {} s without a fault", RECOVERY.as_secs());
        cluster.history.record_violation(text);
        cluster.phase.send_replace(Phase::Whole);
        return;
    }

    cluster.phase.send_replace(Phase::Whole);
    for group in &cluster.groups {
        cluster.compare(group);
        growth::check_layout(cluster, group);
    }
}

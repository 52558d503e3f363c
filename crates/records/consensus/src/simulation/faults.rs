//! The faults that the simulation injects, such as crashes, partitions, full disks and wrong
//! clocks, and the recovery from each.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_types::{GroupId, NodeId};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::directory::{Entry, open};
use super::node::{DiskLatency, End, Node};
use super::{Cluster, Group, ms, us};
use crate::error::HostError;
use crate::host::Host;
use crate::raft::{LogId, entry};

/// The environment variable that makes replicas move between nodes more often, and move back
/// quickly.
pub(super) const MOVES: &str = "BAILIWICK_MOVES";
/// The maximum number of disk operations between scheduling a power cut and the cut itself.
const LAST_OPERATIONS: u64 = 12;
/// A scheduled power cut happens after this long even if the disk is idle.
const LATEST_CUT: Duration = Duration::from_millis(300);
/// The maximum number of bytes that a disk still accepts after it starts to fill up.
const LAST_BYTES: u64 = 64 << 10;
/// The maximum error, in either direction, of a slightly wrong clock.
const SLIGHTLY_WRONG: Duration = Duration::from_secs(2);
/// The maximum error, in either direction, of a badly wrong clock.
const QUITE_WRONG: Duration = Duration::from_hours(5);

/// A simulated process that has reported a fatal error and must be ended.
pub(super) struct FailedProcess {
    pub(super) node: Arc<Node>,
    pub(super) alive: watch::Receiver<bool>,
}

/// Starts a node and its groups. Failing to start is a violation, unless the disk has lost power,
/// is full, or has been damaged since the log was opened.
pub(super) async fn start(cluster: &Arc<Cluster>, node: &Arc<Node>) {
    if node.process().is_some() {
        return;
    }

    // Power may fail again while it starts.
    if cluster.is_stormy() && cluster.chance.one_in(6) {
        node.disk.fail_power_after(cluster.chance.within(0..30));
    }

    cluster.note(|| format!("node {} starts", node.id));
    let host = match node.start(cluster) {
        Ok(host) => host,
        Err(_) if node.disk.has_no_power() => {
            node.disk.crash_torn();
            return;
        }
        Err(_) if node.is_full() => return,
        Err(error) => {
            let text = format!("node {} does not start again: {error}", node.id);
            cluster.history.record_violation(text);
            return;
        }
    };

    for group in &cluster.groups {
        // A salvaged log may have outdated entries until its group has started.
        if !host.has_damaged_log() && !is_in_order(&host, group.id) {
            let text = format!(
                "node {} has an entry of an earlier term behind a later one in {}",
                node.id, group.shard
            );
            cluster.history.record_violation(text);
        }
    }

    for group in cluster.groups_on_node(node.id) {
        let Err(error) = open(&host, &group, &cluster.entry(&group)).await else {
            continue;
        };
        if !node.runs(&host) {
            return;
        }

        // The directory tries again.
        if matches!(error, HostError::LacksEntries(_)) {
            continue;
        }

        // A node that could not open one of its groups is useless, so restart it.
        let has_power = !node.disk.has_no_power();
        let is_damaged = |segment| {
            host.wal()
                .scrub(segment)
                .is_err_and(|error| error.is_damage())
        };
        if has_power && !node.is_full() && !host.wal().segments().into_iter().any(is_damaged) {
            let text = format!("node {} does not open {}: {error}", node.id, group.shard);
            cluster.history.record_violation(text);
        }

        let how = if has_power {
            End::Killed
        } else {
            End::PowerCut
        };
        return cluster.end(node, how);
    }
}

/// Returns whether the log ids of a group's entries in a node's log are in ascending order. This
/// checks that truncated entries do not come back.
fn is_in_order(host: &Host, group: GroupId) -> bool {
    let log = host.wal().group(group);
    let Some((first, last)) = log.state().first.zip(log.state().last) else {
        return true;
    };
    // The disk may fail during startup, so tolerate a read error.
    let records = log.read(first..last + 1, usize::MAX).unwrap_or_default();
    let ids: Vec<LogId> = records
        .iter()
        .filter_map(|record| entry(&record.payload).ok())
        .map(|entry| entry.log_id)
        .collect();
    ids.is_sorted()
}

/// Restarts a node after a random outage.
async fn come_back(cluster: Arc<Cluster>, node: Arc<Node>) {
    while node.process().is_none() {
        sleep(cluster.chance.time(&cluster.outages)).await;
        start(&cluster, &node).await;
    }
}

/// Ends a node's process, and restarts it after a random outage.
pub(super) fn end(cluster: &Arc<Cluster>, node: &Arc<Node>, end: End) {
    cluster.end(node, end);
    tokio::spawn(come_back(cluster.clone(), node.clone()));
}

/// Ends each process that reports a fatal error, as a real process would abort itself.
pub(super) async fn end_failed_processes(
    cluster: Arc<Cluster>,
    mut failed: mpsc::UnboundedReceiver<FailedProcess>,
) {
    while let Some(FailedProcess { node, alive }) = failed.recv().await {
        if !*alive.borrow() {
            // The process has already been ended by another fault.
            continue;
        }
        let how = if node.disk.has_no_power() {
            power_cut(&cluster)
        } else {
            End::Killed
        };
        end(&cluster, &node, how);
    }
}

fn power_cut(cluster: &Cluster) -> End {
    if cluster.chance.one_in(2) {
        End::PowerCut
    } else {
        End::TornPowerCut
    }
}

/// Cuts a node's power during one of its next disk operations.
async fn cut_power(cluster: Arc<Cluster>, node: Arc<Node>) {
    let last = cluster.chance.within(0..LAST_OPERATIONS);
    node.disk.fail_power_after(last);
    sleep(LATEST_CUT).await;
    if node.process().is_some() {
        end(&cluster, &node, power_cut(&cluster));
    }
}

/// Kills some nodes or cuts their power, all at once. Each restarts after its own random delay.
async fn end_some(cluster: Arc<Cluster>) {
    let is_cut = !cluster.chance.one_in(4);
    for id in cluster.chance.some(&cluster.node_ids()) {
        let Some(node) = cluster.node(id) else {
            continue;
        };
        match (is_cut, cluster.chance.one_in(2)) {
            (true, true) => drop(tokio::spawn(cut_power(cluster.clone(), node))),
            (true, false) => end(&cluster, &node, power_cut(&cluster)),
            (false, _) => end(&cluster, &node, End::Killed),
        }
    }
}

/// Partitions the network for a while, in one direction or in both.
async fn partition_network(cluster: Arc<Cluster>) {
    let ids = cluster.node_ids();
    let is_mutual = !cluster.chance.one_in(3);
    let apart = cluster.chance.some(&ids);
    let blocked: BTreeSet<(NodeId, NodeId)> = ids
        .iter()
        .flat_map(|from| ids.iter().map(|to| (*from, *to)))
        .filter(|(from, to)| {
            if is_mutual {
                apart.contains(from) != apart.contains(to)
            } else {
                apart.contains(from) && !apart.contains(to)
            }
        })
        .collect();
    cluster.note(|| format!("nobody hears: {blocked:?}"));

    cluster
        .network
        .change(|conditions| conditions.blocked = blocked);
    sleep(cluster.chance.time(&ms(100, 4000))).await;
    cluster
        .network
        .change(|conditions| conditions.blocked.clear());
}

/// Delays, reorders and drops messages for a while.
async fn disturb_messages(cluster: Arc<Cluster>) {
    let lost = cluster.chance.within(0..150);
    // Sometimes simulate a long distance instead of jitter, so that every message is late.
    let delay = if lost < 30 {
        ms(120, 180)
    } else {
        us(50, 200_000)
    };
    cluster.note(|| format!("{lost} of 1000 messages get lost, and the others take {delay:?}"));
    cluster.network.change(|conditions| {
        conditions.lost = lost;
        conditions.delay = delay;
    });
    sleep(cluster.chance.time(&ms(200, 4000))).await;
    cluster.network.calm();
}

/// Makes the disks of some nodes slow.
async fn slow_disks(cluster: Arc<Cluster>) {
    let slow = cluster.chance.some(&cluster.node_ids());
    cluster.note(|| format!("slow disks: {slow:?}"));
    for node in slow.into_iter().filter_map(|id| cluster.node(id)) {
        node.set_latency(DiskLatency {
            sync: ms(20, 400),
            answer: us(1, 50_000),
        });
    }
}

/// Makes one node's disk full for a while.
async fn fill_disk(cluster: Arc<Cluster>) {
    let Some(node) = cluster.any_node() else {
        return;
    };
    cluster.note(|| format!("the disk of node {} fills up", node.id));
    node.fill(cluster.chance.within(0..LAST_BYTES));
    sleep(cluster.chance.time(&ms(500, 4000))).await;
    node.empty();
}

/// Sets clocks wrong: either all of them slightly, or some of them by hours.
async fn shift_clocks(cluster: Arc<Cluster>) {
    let ids = cluster.node_ids();
    let is_slight = cluster.chance.one_in(3);
    let (most, wrong) = if is_slight {
        (SLIGHTLY_WRONG, ids)
    } else {
        (QUITE_WRONG, cluster.chance.some(&ids))
    };

    let most = most.as_micros() as u64;
    for node in wrong.into_iter().filter_map(|id| cluster.node(id)) {
        let ahead = cluster.chance.within(0..2 * most) as i64 - most as i64;
        cluster.note(|| {
            format!(
                "the clock of node {} is {} s ahead",
                node.id,
                ahead / 1_000_000
            )
        });
        node.clock.set(ahead);
    }
}

/// Performs a random administrative action: a leadership transfer, a snapshot, or a purge of a
/// node's log.
async fn administer(cluster: Arc<Cluster>, group: Group) {
    let Some(node) = cluster.chance.pick(&cluster.members(&group)).cloned() else {
        return;
    };
    let Some(host) = node.host() else { return };

    // Errors are ignored, because any of these may fail while faults are injected.
    match cluster.chance.within(0..3) {
        0 => {
            let leader = host
                .leader(group.id)
                .and_then(|leader| cluster.node(leader.id));
            if let Some(leader) = leader.and_then(|leader| leader.host()) {
                cluster.note(|| format!("{} is to be led by node {}", group.shard, node.id));
                let _ = leader.transfer_leader(group.id, node.id).await;
            }
        }
        1 => {
            cluster.note(|| format!("node {} makes a snapshot of {}", node.id, group.shard));
            let _ = host.snapshot(group.id).await;
        }
        _ => {
            cluster.note(|| format!("node {} forgets the log of {}", node.id, group.shard));
            let _ = host.forget_applied(group.id, u64::MAX).await;
        }
    }
}

/// Moves a replica to a node that has none, and often moves it back soon afterwards.
async fn move_replica(cluster: Arc<Cluster>, group: Group) {
    let Entry {
        voters: before,
        has_begun: true,
        ..
    } = cluster.entry(&group)
    else {
        return;
    };

    let others: Vec<NodeId> = cluster
        .node_ids()
        .into_iter()
        .filter(|id| !before.contains(id))
        .collect();
    let (Some(from), Some(to)) = (cluster.chance.pick(&before), cluster.chance.pick(&others))
    else {
        return;
    };
    cluster.note(|| format!("{} moves from node {from} to node {to}", group.shard));

    let mut after: Vec<NodeId> = before.iter().copied().filter(|id| id != from).collect();
    after.push(*to);
    after.sort();
    cluster.enter(&group, |entry| entry.voters = after);

    let hurries = std::env::var_os(MOVES).is_some();
    if hurries || cluster.chance.one_in(2) {
        let away = if hurries {
            ms(300, 1200)
        } else {
            ms(500, 4000)
        };
        sleep(cluster.chance.time(&away)).await;
        cluster.enter(&group, |entry| entry.voters = before);
    }
}

/// Injects random faults until the simulation's fault phase ends, then restores the network, clocks
/// and disks.
pub(super) async fn go_wrong(cluster: Arc<Cluster>) {
    // Extra weight for replica moves, in addition to the usual faults.
    let moves = if std::env::var_os(MOVES).is_some() {
        12
    } else {
        0
    };

    let mut faults = JoinSet::new();
    while cluster.is_stormy() {
        sleep(cluster.chance.time(&cluster.quiet)).await;
        match cluster.chance.within(0..19 + moves) {
            0..7 => faults.spawn(end_some(cluster.clone())),
            7 | 8 => faults.spawn(partition_network(cluster.clone())),
            9 => faults.spawn(disturb_messages(cluster.clone())),
            10 => faults.spawn(slow_disks(cluster.clone())),
            11 => faults.spawn(fill_disk(cluster.clone())),
            12 | 13 => faults.spawn(shift_clocks(cluster.clone())),
            14 | 15 | 19.. => match cluster.chance.pick(&cluster.groups) {
                Some(group) => faults.spawn(move_replica(cluster.clone(), group.clone())),
                None => continue,
            },
            _ => match cluster.chance.pick(&cluster.groups) {
                Some(group) => faults.spawn(administer(cluster.clone(), group.clone())),
                None => continue,
            },
        };
    }

    faults.abort_all();
    while faults.join_next().await.is_some() {}
    cluster.network.calm();

    for node in cluster.nodes.values() {
        node.clock.set(0);
        node.empty();
        node.set_latency(DiskLatency {
            sync: us(50, 2000),
            answer: us(1, 300),
        });
    }
}

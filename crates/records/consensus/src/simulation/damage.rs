//! Damages any file of one node: it flips bits, zeroes pages, undoes synced writes and deletes
//! files, while the node runs or just before it starts. It also takes the whole disk back in time.
//! [`super::scattered_damage`] damages all nodes instead.
//!
//! Two checks go with that. A read from the node must fail or give the rows of a sound replica, and
//! in the end a copy of its disk must have no damage. The copy is read so that the check cannot
//! tell the node about damage that its own scrub misses.

use std::error::Error;
use std::sync::{Arc, LazyLock};

use bailiwick_storage::{
    LogEnd, RecordStore, RecordStoreOptions, Scrub, SimulatedDisk, StoreView, Wal, WalOptions,
};
use bailiwick_types::NodeId;
use bailiwick_types::store::{ReadStore, Row, StoreError, Table};
use tokio::time::sleep;

use super::history::Place;
use super::node::{End, Node};
use super::{Cluster, faults, ms};
use crate::group::group_directory;
use crate::repair::store::LogEnds;
use crate::storage::group_machine::{APPLIED_TABLE, AppliedState};

/// The environment variable that switches damage on: `1` for one node, or [`ALL_NODES`].
pub(super) const DAMAGE: &str = "BAILIWICK_DAMAGE";
pub(super) const ALL_NODES: &str = "all";
/// The node whose disk is bad in every way.
pub(super) const VICTIM: NodeId = NodeId(2);
const PAGE_BYTES: usize = 4096;
/// The kind of damage that undoes a file's latest writes. There are four kinds, numbered from 0.
const LOST_WRITES: u64 = 1;

/// Returns whether this process simulates a bad disk.
pub(crate) fn is_on() -> bool {
    static IS_ON: LazyLock<bool> = LazyLock::new(|| std::env::var_os(DAMAGE).is_some());
    *IS_ON
}

/// Returns whether this process damages the disks of all nodes.
pub(super) fn hits_all_nodes() -> bool {
    std::env::var(DAMAGE).is_ok_and(|value| value == ALL_NODES)
}

/// Returns whether the node's disk is bad.
pub(super) fn is_victim(node: NodeId) -> bool {
    is_on() && (node == VICTIM || hits_all_nodes())
}

/// Damages one file after another until the faults end.
pub(super) async fn damage_files(cluster: Arc<Cluster>) {
    let node = cluster.node(VICTIM).unwrap();
    while cluster.is_stormy() {
        // A lost write matters most if one other node has the only further copy.
        let absent = cluster
            .any_node()
            .filter(|other| other.id != VICTIM && cluster.chance.one_in(5));
        if let Some(absent) = &absent {
            cluster.end(absent, End::Killed);
        }

        let earlier = node.disk.durable_copy();
        sleep(cluster.chance.time(&ms(200, 1500))).await;
        if cluster.chance.one_in(2) {
            compare_reads(&cluster, &node);
        }
        if !cluster.is_stormy() {
            return;
        }
        if let Some(absent) = absent {
            lose_writes_before_an_election(&cluster, &node, &absent, &earlier).await;
            continue;
        }

        if node.process().is_some() && cluster.chance.one_in(2) {
            let ends = [End::Killed, End::PowerCut, End::TornPowerCut];
            faults::end(&cluster, &node, *cluster.chance.pick(&ends).unwrap());
        }
        if let Some(path) = cluster.chance.pick(&node.disk.paths()) {
            damage_file(&cluster, &node, path, &earlier, cluster.chance.within(0..4));
        }
    }
}

/// Takes away the node's latest writes, and leaves it alone with a node that never had them.
async fn lose_writes_before_an_election(
    cluster: &Arc<Cluster>,
    node: &Arc<Node>,
    absent: &Arc<Node>,
    earlier: &SimulatedDisk,
) {
    let running = cluster.nodes.values();
    for other in running.filter(|other| other.process().is_some()) {
        cluster.end(other, End::Killed);
    }

    let paths = node.disk.paths();
    match paths.iter().rfind(|path| path.ends_with(".wal")) {
        Some(newest) if cluster.chance.one_in(2) => {
            if cluster.chance.one_in(2) {
                node.disk.crash();
            }
            damage_file(cluster, node, newest, earlier, LOST_WRITES);
        }
        _ => {
            cluster.note(|| format!("the disk of node {} goes back in time", node.id));
            cluster.count(|counts| counts.reverted_disks += 1);
            node.disk.revert_to(earlier);
        }
    }

    faults::start(cluster, node).await;
    faults::start(cluster, absent).await;
    sleep(cluster.chance.time(&ms(2000, 4000))).await;

    for other in cluster.nodes.values() {
        faults::start(cluster, other).await;
    }
}

pub(super) fn damage_file(
    cluster: &Cluster,
    node: &Node,
    path: &str,
    earlier: &SimulatedDisk,
    kind: u64,
) {
    let Some(content) = node.disk.content(path) else {
        return;
    };

    // Most bytes of a redb file are zeros that were never used.
    let used: Vec<usize> = (0..content.len())
        .step_by(61)
        .filter(|offset| content[*offset] != 0)
        .collect();
    let offset = cluster.chance.pick(&used).copied().unwrap_or(0);
    let what = match kind {
        0 => {
            node.disk.lose_file(path);
            "is lost"
        }
        LOST_WRITES => {
            let mut bytes = earlier.content(path).unwrap_or_default();
            bytes.resize(content.len(), 0);
            node.disk.overwrite(path, 0, &bytes);
            "loses its latest writes"
        }
        2 => {
            let start = offset / PAGE_BYTES * PAGE_BYTES;
            node.disk.overwrite(path, start, &[0; PAGE_BYTES]);
            "has a zeroed page"
        }
        _ => {
            node.disk.flip_bit(path, offset as u64, offset as u8);
            "has a flipped bit"
        }
    };

    cluster.note(|| format!("{path} of node {} {what} ({offset})", node.id));
    cluster.count(|counts| match path.rsplit('.').next() {
        Some("wal" | "end") => counts.damaged_logs += 1,
        Some("redb") => counts.damaged_tables += 1,
        Some("rows") => counts.damaged_segments += 1,
        _ => counts.damaged_others += 1,
    });
}

/// Reads all rows of the node's replicas, and compares them with a sound replica that has applied
/// the same commands.
pub(super) fn compare_reads(cluster: &Cluster, node: &Node) {
    for group in &cluster.groups {
        let read = |node: &Node| {
            let view = node.host()?.read_local(group.id).ok()?;
            Some((Place::read(&view).ok()?, view))
        };
        let Some((place, own)) = read(node) else {
            continue;
        };

        let sound = cluster
            .nodes
            .values()
            .filter(|other| other.id != node.id)
            .filter_map(|other| read(other))
            .find(|(other_place, _)| *other_place == place);
        let Some((Ok(own), Ok(sound))) = sound.map(|(_, sound)| (rows(&own), rows(&sound))) else {
            continue;
        };

        cluster.count(|counts| counts.compared_reads += 1);
        if own != sound {
            let text = format!("node {} returned wrong rows of {}", node.id, group.shard);
            cluster.history.record_violation(text);
        }
    }
}

/// Returns the rows that commands have written.
fn rows(view: &StoreView) -> Result<Vec<(Table, Row)>, StoreError> {
    let mut all = Vec::new();
    for table in view.tables()? {
        if table.kind != APPLIED_TABLE.kind {
            let rows = view.scan_prefix(table, &[], usize::MAX)?;
            all.extend(rows.into_iter().map(|row| (table, row)));
        }
    }
    Ok(all)
}

/// Opens and reads a copy of each bad disk, and returns the first damage that one has.
pub(super) fn check_disks(cluster: &Cluster) -> Result<(), String> {
    let mut victims = cluster.nodes.values().filter(|node| is_victim(node.id));
    victims.try_for_each(|node| {
        check_disk(cluster, node).map_err(|error| format!("node {}: {error}", node.id))
    })
}

fn check_disk(cluster: &Cluster, node: &Node) -> Result<(), Box<dyn Error + Send + Sync>> {
    let copy = node.disk.durable_copy();

    // The log does not sync its mark. A kernel writes it back soon, but the simulated disk never
    // does.
    let mark = node.disk.content("wal.end").unwrap_or_default();
    copy.overwrite("wal.end", 0, &mark);

    let disk = copy.shared();
    let (wal, _writer) = Wal::open_stepwise(disk.clone(), WalOptions::new(node.id))?;
    if wal.log_end() == LogEnd::Lost {
        return Err("the log has lost its end".into());
    }

    for group in cluster.groups_on_node(node.id) {
        let path = format!("{}/records.redb", group_directory(group.id));
        let store = RecordStore::open(&disk, &path, &RecordStoreOptions::default())?;
        store.check_files()?;

        let mut scrub = Scrub::new(&store);
        while scrub.step(&store)?.is_some() {}
        let applied = AppliedState::load(&store.read())?;
        if let Some(mismatch) = LogEnds::read(&wal.group(group.id))?.mismatch(applied.last) {
            return Err(format!("{path}: {mismatch}").into());
        }
    }

    Ok(())
}

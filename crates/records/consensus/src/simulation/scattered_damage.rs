//! Damages every node's disk in different places, and plays the operator when only one copy is
//! left.
//!
//! A row or an entry is damaged on at most one node, so the cluster must heal by itself. The disk
//! of [`VICTIM`] also goes back in time or loses whole files, often during a repair. That can leave
//! a row on one disk. The operator may act only after [`has_single_copy`] has counted that.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bailiwick_locks::lock;
use bailiwick_shard::{Feature, query};
use bailiwick_storage::{RecordStore, RecordStoreOptions, Scrub, SimulatedDisk, inspect_entries};
use bailiwick_types::NodeId;
use bailiwick_types::store::{ALL_KEYS, ReadStore, Table};
use tokio::time::{sleep, timeout};

use super::clients::carry_out;
use super::damage::{VICTIM, compare_reads, damage_file};
use super::node::{End, Node};
use super::{Cluster, Group, RECOVERY, faults, ms, records, trace};
use crate::storage::group_machine::AppliedState;

/// The store of the only group that has segment files.
const STORE: &str = "groups/1/records.redb";

type RowName = (Table, Vec<u8>);
/// The rows that can be read from each node's disk.
type StoredRows = BTreeMap<NodeId, BTreeSet<RowName>>;

/// The rows and the entries that have been damaged, each with the node on which that happened.
#[derive(Default)]
pub(super) struct DamagedPlaces {
    rows: BTreeMap<RowName, NodeId>,
    entries: BTreeMap<Vec<u8>, NodeId>,
}

/// Damages all nodes again and again, until the faults end.
pub(super) async fn damage_all_nodes(cluster: Arc<Cluster>) {
    let victim = cluster.node(VICTIM).unwrap();
    loop {
        let earlier = victim.disk.durable_copy();
        sleep(cluster.chance.time(&ms(500, 2500))).await;
        if !cluster.is_stormy() {
            return;
        }

        let hits_logs = cluster.chance.one_in(3);
        let ends_all = hits_logs && cluster.chance.one_in(2);
        let stores = cluster.nodes.values().filter(|_| !hits_logs);
        let stored: StoredRows = stores
            .filter_map(|node| Some((node.id, readable_on(&node.disk.durable_copy())?)))
            .collect();
        for node in cluster.nodes.values() {
            if node.process().is_some() && (ends_all || cluster.chance.one_in(6)) {
                faults::end(&cluster, node, End::Killed);
            }

            if hits_logs {
                damage_entry(&cluster, node);
            } else {
                damage_rows(&cluster, node, &stored);
            }
        }

        // The reads find the damage, and the repairs begin.
        if cluster.chance.one_in(2) {
            compare_reads(&cluster, &victim);
        }

        sleep(cluster.chance.time(&ms(50, 600))).await;
        match cluster.chance.within(0..8) {
            _ if !cluster.is_stormy() => return,
            0 | 1 => {
                faults::end(&cluster, &victim, End::Killed);
                cluster.note(|| format!("the disk of node {VICTIM} goes back in time"));
                cluster.count(|counts| counts.reverted_disks += 1);
                victim.disk.revert_to(&earlier);
            }
            2 => {
                if let Some(path) = cluster.chance.pick(&victim.disk.paths()) {
                    damage_any_file(&cluster, &victim, path, &earlier);
                }
            }
            _ => {}
        }
    }
}

/// Damages a file whether or not other disks have its content, and notes the rows that this hits.
fn damage_any_file(cluster: &Cluster, node: &Node, path: &str, earlier: &SimulatedDisk) {
    let readable = || readable_on(&node.disk.durable_copy());
    let before = path.ends_with(".rows").then(readable).flatten();
    damage_file(cluster, node, path, earlier, cluster.chance.within(0..4));
    if let Some(before) = before {
        let after = readable().unwrap_or_default();
        let mut places = lock(&cluster.damaged_places);
        for row in before.difference(&after) {
            places.rows.entry(row.clone()).or_insert(node.id);
        }
    }
}

/// Flips a bit in one of the last entries of a node's log that two other logs have too.
fn damage_entry(cluster: &Cluster, node: &Node) {
    let entries_of = |node: &Node| {
        let mut entries = Vec::new();
        for path in node
            .disk
            .paths()
            .iter()
            .filter(|path| path.ends_with(".wal"))
        {
            let bytes = node.disk.content(path).unwrap_or_default();
            inspect_entries(&bytes, |_, payload| {
                let offset = payload.as_ptr().addr() - bytes.as_ptr().addr();
                entries.push((payload.to_vec(), path.clone(), offset));
            });
        }

        entries
    };

    let others: Vec<BTreeSet<Vec<u8>>> = cluster
        .nodes
        .values()
        .filter(|other| other.id != node.id)
        .map(|other| {
            entries_of(other)
                .into_iter()
                .map(|(payload, ..)| payload)
                .collect()
        })
        .collect();

    let mut places = lock(&cluster.damaged_places);
    let mut entries = entries_of(node);
    entries.retain(|(payload, ..)| {
        let copies = others.iter().filter(|other| other.contains(payload));
        copies.count() >= 2 && !places.entries.contains_key(payload)
    });

    let last = &entries[entries.len().saturating_sub(30)..];
    let Some((payload, path, start)) = cluster.chance.pick(last) else {
        return;
    };

    let offset = *start as u64 + cluster.chance.within(0..payload.len() as u64);
    places.entries.insert(payload.clone(), node.id);
    node.disk.flip_bit(path, offset, offset as u8);
    cluster.note(|| format!("{path} of node {} has a flipped bit ({offset})", node.id));
    cluster.count(|counts| counts.damaged_logs += 1);
}

/// Damages one segment file of a node, if two other disks have all rows that this hits.
fn damage_rows(cluster: &Cluster, node: &Node, stored: &StoredRows) {
    let mut paths = node.disk.paths();
    paths.retain(|path| path.starts_with(STORE) && path.ends_with(".rows"));
    let Some(path) = cluster.chance.pick(&paths) else {
        return;
    };

    let length = node.disk.content(path).map_or(0, |bytes| bytes.len());
    let offset = cluster.chance.within(0..length as u64 + 1);
    let kind = cluster.chance.within(0..6);
    let damage = |disk: &SimulatedDisk| match kind {
        0 => disk.lose_file(path),
        1 => disk.overwrite(path, offset as usize, &[0; 512]),
        _ => {
            disk.flip_bit(path, offset, offset as u8);
        }
    };

    let copy = node.disk.durable_copy();
    let Some(before) = stored.get(&node.id) else {
        return;
    };

    damage(&copy);
    let after = readable_on(&copy).unwrap_or_default();
    let mut places = lock(&cluster.damaged_places);
    let is_scarce = |row: &RowName| {
        let is_damaged_elsewhere = places.rows.get(row).is_some_and(|other| *other != node.id);
        is_damaged_elsewhere || stored.values().filter(|rows| rows.contains(row)).count() < 3
    };
    if before.difference(&after).any(is_scarce) {
        return;
    }

    let lost = before.difference(&after);
    places.rows.extend(lost.map(|row| (row.clone(), node.id)));
    damage(&node.disk);

    let rows = before.len().saturating_sub(after.len());
    cluster.note(|| {
        format!(
            "{path} of node {} loses {rows} rows ({kind}, {offset})",
            node.id
        )
    });
    cluster.count(|counts| counts.damaged_segments += 1);
}

/// Returns the rows that can be read from a copy of a disk.
fn readable_on(disk: &SimulatedDisk) -> Option<BTreeSet<RowName>> {
    let store = RecordStore::open(&disk.shared(), STORE, &RecordStoreOptions::default()).ok()?;
    let mut scrub = Scrub::new(&store);
    while !matches!(scrub.step(&store), Ok(None)) {}
    readable_rows(&store)
}

/// Returns the rows that can be read from a store that knows all of its damage.
fn readable_rows(store: &RecordStore) -> Option<BTreeSet<RowName>> {
    let view = (!store.needs_replacement()).then(|| store.read())?;
    let mut names = BTreeSet::new();
    for table in view.tables().ok()? {
        let rows = view
            .salvage(table)
            .ok()?
            .view
            .scan(table, ALL_KEYS, usize::MAX);
        names.extend(rows.ok()?.into_iter().map(|(key, _)| (table, key)));
    }
    Some(names)
}

/// Returns whether a replica has lost a row that just one voter still has.
fn has_single_copy(cluster: &Cluster, group: &Group) -> bool {
    let hosts = cluster.nodes.values().filter_map(|node| node.host());
    let replicas: Vec<_> = hosts.filter_map(|host| host.find_group(group.id)).collect();
    let stores = || replicas.iter().map(|replica| replica.machine.store());

    // A repair asks only voters, so the leftover replica of a former member is no second copy.
    let furthest = replicas
        .iter()
        .filter(|replica| !replica.voters().is_empty())
        .max_by_key(|replica| replica.status().last_log);
    let voters = furthest.map(|replica| replica.voters()).unwrap_or_default();
    let readable: Vec<BTreeSet<RowName>> = replicas
        .iter()
        .filter(|replica| voters.contains(&replica.member.node()))
        .filter_map(|replica| readable_rows(replica.machine.store()))
        .collect();
    let is_single = |row: &RowName| readable.iter().filter(|rows| rows.contains(row)).count() == 1;

    for store in stores() {
        describe_gaps(cluster, store, &readable);
    }

    let is_lost_in = |store: &RecordStore, row: &RowName| {
        let (table, key) = row;
        store.read().salvage(*table).is_ok_and(|salvage| {
            salvage.gaps.iter().any(|gap| gap.contains(key))
                && salvage.view.get(*table, key).is_ok_and(|row| row.is_none())
        })
    };

    // Other rows may just be on their way to a second store.
    let places = lock(&cluster.damaged_places);
    let mut single = places.rows.keys().filter(|row| is_single(row));
    single.any(|row| stores().any(|store| is_lost_in(store, row)))
}

/// Adds a store's gaps to the trace, each with the number of rows that the `readable` stores have
/// in it.
fn describe_gaps(cluster: &Cluster, store: &RecordStore, readable: &[BTreeSet<RowName>]) {
    let view = store.read();
    let stored = AppliedState::load(&view).ok().and_then(|state| state.last);
    let salvages = store.damaged_tables().into_iter();
    for salvage in salvages.filter_map(|table| view.salvage(table).ok()) {
        for gap in salvage.gaps {
            let keys = (salvage.table, gap.start)..(salvage.table, gap.end);
            let in_gap = |rows: &BTreeSet<RowName>| rows.range(keys.clone()).count();
            let counts: Vec<usize> = readable.iter().map(in_gap).collect();
            let table = salvage.table;
            cluster.note(|| format!("the store at {stored:?} has a gap in {table}: {counts:?}"));
        }
    }
}

/// Sends a group's first commands again as soon as it has lost them, as a vault's leader does. A
/// shard cannot record a loss without them.
pub(super) async fn repeat_first_commands(cluster: Arc<Cluster>) {
    let shard = cluster.history.wait_for_loss().await;
    let group = cluster
        .groups
        .iter()
        .find(|group| group.shard == shard)
        .expect("the history names only the cluster's groups");

    let hosts = cluster.nodes.values().filter_map(|node| node.host());
    let has_lost_them = hosts
        .filter_map(|host| host.read_local(group.id).ok())
        .any(|view| {
            query::adopted_version(&view).is_ok_and(|version| !Feature::Losses.is_in(version))
        });
    if !has_lost_them {
        return;
    }

    for (what, body) in [
        ("repeated genesis", records::genesis(shard)),
        ("repeated adoption", records::adoption()),
    ] {
        // If this fails, the loss stays undeclared, and the seed fails.
        carry_out(&cluster, group, &records::command("system", what, body)).await;
    }
}

/// Accepts a loss of committed entries if a disk has gone back in time and the group has declared
/// the loss. An entry's other copy is lost too if its log had to be cut off at an earlier gap.
pub(super) fn excuse_declared_loss(cluster: &Cluster) {
    let is_declared = |shard| {
        let group = cluster.groups.iter().find(|group| group.shard == shard);
        let hosts = cluster.nodes.values().filter_map(|node| node.host());
        hosts
            .filter_map(|host| host.read_local(group?.id).ok())
            .any(|view| query::losses(&view).is_ok_and(|losses| !losses.is_empty()))
    };
    if lock(&cluster.counts).reverted_disks > 0 && cluster.history.excuse_loss(is_declared) {
        cluster.count(|counts| counts.real_losses += 1);
    }
}

/// Has damaged replicas accept a single copy, in those groups that have no second one. Returns
/// whether there was such a replica.
pub(super) async fn call_operator(cluster: &Arc<Cluster>) -> bool {
    let mut is_called = false;
    for group in &cluster.groups {
        let hosts = cluster.nodes.values().filter_map(|node| node.host());
        let damaged: Vec<_> = hosts.filter(|host| host.is_damaged(group.id)).collect();
        if damaged.is_empty() || !has_single_copy(cluster, group) {
            continue;
        }

        is_called = true;
        trace::describe_cluster(cluster);
        for host in damaged {
            let result = timeout(RECOVERY, host.rebuild_replica(group.id)).await;
            let node = host.node();
            cluster.note(|| {
                format!(
                    "the operator rebuilds {} on node {node}: {result:?}",
                    group.shard
                )
            });
        }
    }

    is_called
}

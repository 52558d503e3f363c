//! Tests that a new member gets a store's files as they are, and that an interrupted transfer
//! resumes or is cleaned up.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use crate::support::{Cluster, FileKeeper, GROUP, steady, until};
use bailiwick_consensus::{INCOMING_PREFIX, RaftTimings};
use bailiwick_types::NodeId;

const RECEIVER: u64 = 4;
const COMMANDS: u8 = 60;
const COMMAND_BYTES: usize = 100_000;
/// The size of all commands together.
const STORE_BYTES: u64 = COMMANDS as u64 * COMMAND_BYTES as u64;

/// Returns the total size of a node's files of the group whose names match.
fn bytes_in(cluster: &Cluster, node: u64, matches: impl Fn(&str) -> bool) -> u64 {
    std::fs::read_dir(cluster.data(node).join("groups/1"))
        .unwrap()
        .flatten()
        .filter(|file| matches(&file.file_name().to_string_lossy()))
        .filter_map(|file| Some(file.metadata().ok()?.len()))
        .sum()
}

fn received_bytes(cluster: &Cluster) -> u64 {
    bytes_in(cluster, RECEIVER, |name| {
        name.starts_with(INCOMING_PREFIX) && !name.ends_with(".part")
    })
}

/// Adds a member whose link stalls after two thirds of the store. Returns the cluster and its
/// leader.
async fn stalled(keep_for_absent: Duration) -> (Cluster, u64) {
    let timings = RaftTimings {
        keep_entries: 5,
        keep_for_absent,
        ..steady()
    };
    let mut cluster = Cluster::new(4, timings, false).await;
    cluster.machine = Arc::new(FileKeeper);
    cluster.start_voters().await;

    for number in 0..COMMANDS {
        cluster.propose(&vec![number; COMMAND_BYTES]).await;
    }

    let leader = cluster.leader().await;
    cluster.host(leader).snapshot(GROUP).await.unwrap();
    until("the purge", || {
        (cluster.status(leader).purged > 50).then_some(())
    })
    .await;

    let link = &cluster.links[&(leader, RECEIVER)];
    link.room.store(STORE_BYTES * 2 / 3, Ordering::SeqCst);
    cluster.start(RECEIVER).await;
    cluster.ensure(RECEIVER).await;
    cluster
        .host(leader)
        .change_membership(GROUP, cluster.spec().voters, vec![NodeId(RECEIVER)])
        .await
        .unwrap();

    until("half of the files", || {
        (received_bytes(&cluster) > STORE_BYTES / 2).then_some(())
    })
    .await;
    (cluster, leader)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_transfer_of_files_resumes_after_a_restart() {
    let (mut cluster, leader) = stalled(steady().keep_for_absent).await;
    let copied = bytes_in(&cluster, leader, |name| name.contains(".snapshot"));
    assert_eq!(copied, 0, "the leader makes no copy");

    cluster.stop(RECEIVER).await;
    let link = cluster.links[&(leader, RECEIVER)].clone();
    link.cut();

    // The link has no room to carry the first half again.
    link.room.store(STORE_BYTES * 2 / 3, Ordering::SeqCst);
    cluster.start(RECEIVER).await;
    cluster.ensure(RECEIVER).await;
    cluster.block(RECEIVER, false);
    cluster.propose_at(leader, b"afterwards").await;
    until("the receiver to catch up", || {
        (cluster.local_rows(RECEIVER).len() > usize::from(COMMANDS)).then_some(())
    })
    .await;
    assert!(cluster.local_rows(RECEIVER) == cluster.local_rows(leader));
    assert_eq!(received_bytes(&cluster), 0);
}

/// The files may contain records that are erased later.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_files_of_an_abandoned_transfer_are_removed() {
    let (cluster, leader) = stalled(Duration::from_millis(200)).await;
    cluster.links[&(leader, RECEIVER)].cut();
    until("the files to be removed", || {
        let left = bytes_in(&cluster, RECEIVER, |name| name.starts_with(INCOMING_PREFIX));
        (left == 0).then_some(())
    })
    .await;
}

/// Nothing would ever remove files that arrive after their group is gone.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removing_a_group_ends_its_transfer() {
    let (cluster, leader) = stalled(steady().keep_for_absent).await;
    cluster.host(RECEIVER).remove_group(GROUP).await.unwrap();
    let link = &cluster.links[&(leader, RECEIVER)];
    link.room.store(2 * STORE_BYTES, Ordering::SeqCst);
    cluster.block(RECEIVER, false);
    tokio::time::sleep(Duration::from_millis(500)).await;
    assert_eq!(bytes_in(&cluster, RECEIVER, |_| true), 0);
}

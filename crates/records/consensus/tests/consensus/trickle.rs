//! Tests that a quiet group writes little more than its log, and still survives a power cut.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_consensus::RaftTimings;
use bailiwick_storage::{Disk, SimulatedDisk, Wal, WalOptions};
use bailiwick_types::NodeId;

use crate::support::{Cluster, FileKeeper, GROUP, steady, until};

const COMMANDS: u64 = 10;

fn segment_files(disk: &SimulatedDisk) -> usize {
    let names = disk.list("groups/1").unwrap();
    names.iter().filter(|name| name.ends_with(".rows")).count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_trickled_command_costs_one_sync_and_no_checkpoint() {
    let timings = RaftTimings {
        checkpoint_period: Duration::from_millis(800),
        ..steady()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    cluster.machine = Arc::new(FileKeeper);
    cluster.disks = (1..=3).map(|id| (id, SimulatedDisk::new(id))).collect();
    cluster.start_voters().await;

    let disk = cluster.disks[&1].clone();
    cluster.propose(b"first").await;
    until("the first checkpoint, which does not wait", || {
        (segment_files(&disk) == 1).then_some(())
    })
    .await;
    cluster.host(1).snapshot(GROUP).await.unwrap();

    let before = disk.operations();
    for _ in 0..COMMANDS {
        cluster.propose(&[7; 600]).await;
        tokio::time::sleep(Duration::from_millis(250)).await;
    }

    assert_eq!(segment_files(&disk), 1);

    // A command takes a write, a sync and the end mark. A stall can add the same for its commit
    // position.
    let operations = disk.operations() - before;
    assert!(operations <= 6 * COMMANDS, "{operations}");

    // No later entry carries the last commit position to the disk.
    let last = cluster.status(cluster.leader().await).applied;
    let after_power_cut = until("the commit position on disk", || {
        let copy = disk.durable_copy();
        let wal = Wal::open(copy.shared(), WalOptions::new(NodeId(1))).unwrap();
        let committed = wal.group(GROUP).state().committed?;
        committed.ends_with(&last.to_le_bytes()).then_some(copy)
    })
    .await;

    for node in 1..=3 {
        cluster.stop(node).await;
    }

    cluster.disks.insert(1, after_power_cut);
    cluster.start(1).await;
    cluster.ensure(1).await;
    until("the replica to apply its log without a leader", || {
        (cluster.local_rows(1).len() as u64 == COMMANDS + 1).then_some(())
    })
    .await;
}

//! Tests that a sound replica does not give up its store on the word of a snapshot's sender.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_consensus::{FORMER_STORE, RaftTimings};
use bailiwick_storage::{Disk, OsDisk, RecordStore, RecordStoreOptions};
use bailiwick_types::NodeId;

use crate::support::chronicle::Chronicle;
use crate::support::{Cluster, GROUP, rows, steady, until};

const SENDER: u64 = 1;
const WITNESS: u64 = 2;
const RECEIVER: u64 = 3;

/// Starts a group whose receiver is stopped, has only the first command, and needs a snapshot. The
/// sender leads, and stores the command `forges` wrongly.
async fn cluster_with_laggard(forges: Option<&'static [u8]>) -> Cluster {
    let mut timings = RaftTimings {
        keep_for_absent: Duration::ZERO,
        inquiry_patience: Duration::ZERO,
        ..steady()
    };
    if forges.is_some() {
        // A comparison of digests would stop the forger first.
        timings.compare_period = Duration::from_hours(1);
    }

    let mut cluster = Cluster::new(3, timings, false).await;
    for node in 1..=3 {
        let forges = forges.filter(|_| node == SENDER);
        cluster.machine = Arc::new(Chronicle { forges });
        cluster.start(node).await;
    }

    for node in [1, 3, 2] {
        cluster.ensure(node).await;
    }

    cluster.propose(b"first").await;
    let leader = cluster.host(cluster.leader().await);
    leader.transfer_leader(GROUP, NodeId(SENDER)).await.unwrap();
    until("the receiver to have the command", || {
        (cluster.local_rows(RECEIVER).len() == 1).then_some(())
    })
    .await;
    cluster.stop(RECEIVER).await;
    cluster.propose(b"second").await;

    let sender = cluster.host(SENDER);
    sender.forget_applied(GROUP, u64::MAX).await.unwrap();
    cluster
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_old_store_stays_until_a_second_voter_confirms_the_snapshot() {
    let mut cluster = cluster_with_laggard(None).await;
    cluster.start(RECEIVER).await;
    cluster.part(RECEIVER, WITNESS, true);
    cluster.ensure(RECEIVER).await;
    until("the snapshot", || {
        (cluster.local_rows(RECEIVER).len() == 2).then_some(())
    })
    .await;

    // The sender has the same content, but the receiver does not hear the witness.
    until(
        "the receiver to compare its content with the sender",
        || {
            let comparison = cluster.host(RECEIVER).replica_comparison(GROUP)?;
            comparison.content?.digest?;
            (comparison.others.first()?.content == comparison.content).then_some(())
        },
    )
    .await;

    tokio::time::sleep(Duration::from_millis(500)).await;
    let former = format!("groups/1/{FORMER_STORE}");
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(cluster.data(RECEIVER)));
    let store = RecordStore::open(&disk, &former, &RecordStoreOptions::default()).unwrap();
    assert_eq!(rows(&store.read()), [b"first"]);

    drop(store);

    cluster.part(RECEIVER, WITNESS, false);
    until("the former store to be removed", || {
        let names = disk.list("groups/1").unwrap();
        (!names.iter().any(|name| name.starts_with(FORMER_STORE))).then_some(())
    })
    .await;
}

/// The first forgery contradicts the receiver's own history, and the second only the witness's.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_snapshot_with_a_forged_history_is_refused() {
    let refuse = async |forged: &'static [u8]| {
        let mut cluster = cluster_with_laggard(Some(forged)).await;
        if forged == b"first" {
            cluster.stop(WITNESS).await;
        }
        cluster.start(RECEIVER).await;
        cluster.ensure(RECEIVER).await;
        let received = cluster.data(RECEIVER).join("groups/1/from-1.snapshot");
        until("the snapshot", || received.exists().then_some(())).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(cluster.local_rows(RECEIVER), [b"first"]);
    };
    tokio::join!(refuse(b"first"), refuse(b"second"));
}

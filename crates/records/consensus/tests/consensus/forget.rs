//! Tests that deleted data is erased from the Raft log, and that a replica that was briefly down
//! can still catch up from the log.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::time::Duration;

use crate::support::{Cluster, GROUP, steady, until};
use bailiwick_consensus::RaftTimings;

/// Stops a replica, has the others erase their logs, and restarts it. Returns the index of the
/// snapshot that it then needed, or 0 if it needed none.
async fn snapshot_after_absence(keep_for_absent: Duration) -> u64 {
    let timings = RaftTimings {
        keep_for_absent,
        ..steady()
    };
    let mut cluster = Cluster::of_three(timings).await;
    let leader = cluster.leader().await;
    let away = (1..=3).find(|id| *id != leader).unwrap();
    cluster.propose(b"before").await;
    cluster.stop(away).await;

    for _ in 0..10 {
        cluster.propose(b"meanwhile").await;
    }

    let forgetting = [1, 2, 3]
        .into_iter()
        .filter(|id| *id != away)
        .map(|id| cluster.host(id).clone())
        .map(|host| tokio::spawn(async move { host.forget_applied(GROUP, u64::MAX).await }))
        .collect::<Vec<_>>();

    if keep_for_absent.is_zero() {
        until("the purge", || {
            (cluster.status(leader).purged >= 11).then_some(())
        })
        .await;
    } else {
        tokio::time::sleep(Duration::from_secs(2)).await;
    }

    cluster.start(away).await;
    cluster.ensure(away).await;
    until("what was missed", || {
        (cluster.local_rows(away).len() == 11).then_some(())
    })
    .await;

    for forgotten in forgetting {
        assert!(
            forgotten.await.unwrap().unwrap(),
            "the file was written anew"
        );
    }

    let purged = cluster.status(leader).purged;
    assert!(purged >= 11, "the log has gone to entry {purged}");

    // The status shows a snapshot only after a short delay.
    tokio::time::sleep(Duration::from_secs(1)).await;
    cluster.status(away).snapshot
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_that_was_away_for_a_moment_needs_no_snapshot() {
    let (awaited, not_awaited) = tokio::join!(
        snapshot_after_absence(Duration::from_mins(1)),
        snapshot_after_absence(Duration::ZERO)
    );
    assert_eq!(awaited, 0);
    assert_ne!(not_awaited, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_log_is_erased_although_an_older_snapshot_is_being_built() {
    let timings = RaftTimings {
        keep_for_absent: Duration::ZERO,
        ..steady()
    };
    let cluster = Cluster::of_three(timings).await;
    for round in 0..6 {
        // Making this command durable takes longer than committing the next one.
        cluster.propose(&vec![7; 500 << 10]).await;
        let host = cluster.host(cluster.leader().await);
        let newer = async {
            cluster.propose(b"meanwhile").await;
            if round % 2 == 0 {
                host.snapshot(GROUP).await.unwrap();
            } else {
                assert!(host.forget_applied(GROUP, u64::MAX).await.unwrap());
            }
        };
        let (older, ()) = tokio::join!(host.snapshot(GROUP), newer);
        older.unwrap();
    }
}

//! Tests that a member that is slow to load a snapshot needs only that one snapshot, despite leader
//! changes, restarts and broken connections.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use crate::support::slow_loader::SlowLoader;
use crate::support::{Cluster, GROUP, steady, until, within};
use bailiwick_consensus::RaftTimings;
use bailiwick_types::NodeId;
use tokio::time::sleep;

const RECEIVER: u64 = 4;
/// The number of commands written before the snapshot, and again while it is being loaded.
const COMMANDS: usize = 30;
/// Long enough for two checks of whether the log can be purged, which a host makes twice a second.
const PURGE_CHECKS: Duration = Duration::from_millis(1200);
/// The receiver counts as down after twelve silent periods, which must outlast a stall of the
/// machine.
const COMPARE_PERIOD: Duration = Duration::from_millis(500);

/// Three voters, and a learner that is in the middle of loading a snapshot.
struct LoadingCluster {
    cluster: Cluster,
    loader: Arc<SlowLoader>,
}

impl LoadingCluster {
    async fn begin(keep_for_absent: Duration) -> Self {
        let timings = RaftTimings {
            keep_entries: 5,
            keep_for_absent,
            compare_period: COMPARE_PERIOD,
            ..steady()
        };
        let mut cluster = Cluster::of_three(timings).await;

        // Make the store several megabytes large, because its size determines how long the receiver
        // is waited for.
        for _ in 0..COMMANDS {
            cluster.propose(&vec![7; 500 << 10]).await;
        }

        for voter in 1..=3 {
            until("the commands", || {
                (cluster.local_rows(voter).len() == COMMANDS).then_some(())
            })
            .await;
            cluster.host(voter).snapshot(GROUP).await.unwrap();
            until("the purge", || {
                (cluster.status(voter).purged > 20).then_some(())
            })
            .await;
        }

        let loader = Arc::new(SlowLoader::new(cluster.data(RECEIVER)));
        cluster.slow_loaders.insert(RECEIVER, loader.clone());
        cluster.start(RECEIVER).await;
        cluster.ensure(RECEIVER).await;
        cluster
            .host(cluster.leader_among(&[1, 2, 3]).await)
            .change_membership(GROUP, cluster.spec().voters, vec![NodeId(RECEIVER)])
            .await
            .unwrap();

        until("the loading", || loader.is_loading().then_some(())).await;

        // Give every voter time to learn that the receiver is lagging.
        sleep(COMPARE_PERIOD * 3).await;
        Self { cluster, loader }
    }

    async fn leader(&self) -> u64 {
        self.cluster.leader_among(&[1, 2, 3]).await
    }

    async fn follower(&self) -> u64 {
        self.leader().await % 3 + 1
    }

    /// Grows the log far beyond what is normally kept, and gives every voter the chance to purge
    /// it.
    async fn log_goes_on(&self) {
        for _ in 0..COMMANDS {
            let leader = self.leader().await;
            self.cluster.propose_at(leader, b"meanwhile").await;
        }
        for voter in 1..=3 {
            self.cluster.host(voter).snapshot(GROUP).await.unwrap();
        }
        sleep(PURGE_CHECKS).await;
    }

    async fn hand_over(&self, to: u64) {
        let leader = self.cluster.host(self.leader().await);
        leader.transfer_leader(GROUP, NodeId(to)).await.unwrap();
    }

    /// Lets the receiver finish loading and catch up. Returns the number of snapshots that it
    /// received.
    async fn finish(&self) -> usize {
        self.loader.finish();
        until("the receiver to catch up", || {
            (self.cluster.local_rows(RECEIVER).len() == 2 * COMMANDS).then_some(())
        })
        .await;
        self.loader.received()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_leader_goes_on_with_the_log() {
    let loading = LoadingCluster::begin(steady().keep_for_absent).await;
    loading.log_goes_on().await;
    loading.hand_over(loading.follower().await).await;
    sleep(PURGE_CHECKS).await;
    assert_eq!(loading.finish().await, 1);
    // Once the receiver has caught up, all voters purge their logs.
    for voter in 1..=3 {
        until("the purge", || {
            (loading.cluster.status(voter).purged > 45).then_some(())
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_that_was_restarted_still_has_the_log() {
    let mut loading = LoadingCluster::begin(steady().keep_for_absent).await;
    loading.log_goes_on().await;
    let restarted = loading.follower().await;
    loading.cluster.stop(restarted).await;

    // Delay the node's first digest comparison until after its first chance to purge.
    loading.cluster.timings.compare_period = PURGE_CHECKS;
    loading.cluster.start(restarted).await;
    loading.cluster.ensure(restarted).await;
    loading
        .cluster
        .host(restarted)
        .snapshot(GROUP)
        .await
        .unwrap();

    sleep(PURGE_CHECKS * 2).await;
    loading.hand_over(restarted).await;
    assert_eq!(loading.finish().await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deletion_waits_for_the_receiver_on_followers_too() {
    let loading = LoadingCluster::begin(Duration::ZERO).await;
    loading.log_goes_on().await;
    let follower = loading.follower().await;
    let host = loading.cluster.host(follower).clone();
    let forgetting = tokio::spawn(async move { host.forget_applied(GROUP, u64::MAX).await });
    sleep(PURGE_CHECKS).await;
    loading.hand_over(follower).await;
    assert_eq!(loading.finish().await, 1);
    within("the deletion", forgetting).await.unwrap().unwrap();
    assert!(loading.cluster.status(follower).purged >= 60);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_broken_connection_does_not_bring_a_second_snapshot() {
    let loading = LoadingCluster::begin(steady().keep_for_absent).await;
    loading.log_goes_on().await;
    loading.cluster.links[&(loading.leader().await, RECEIVER)].cut();
    // Wait long enough for a second snapshot to be written and sent.
    sleep(PURGE_CHECKS * 3).await;
    assert_eq!(loading.finish().await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_snapshot_is_accepted_while_another_is_loaded() {
    let loading = LoadingCluster::begin(steady().keep_for_absent).await;
    loading.log_goes_on().await;
    // The leader loses its connection and its poll is refused, so it gives up and starts a new
    // transfer.
    let allowed = &loading.cluster.nodes[&RECEIVER].allowed;
    allowed.store(false, Ordering::SeqCst);
    loading.cluster.links[&(loading.leader().await, RECEIVER)].cut();
    sleep(PURGE_CHECKS).await;
    allowed.store(true, Ordering::SeqCst);
    sleep(PURGE_CHECKS * 3).await;
    assert_eq!(loading.loader.received(), 1);
    loading.finish().await;
    assert!(loading.cluster.status(RECEIVER).running);
}

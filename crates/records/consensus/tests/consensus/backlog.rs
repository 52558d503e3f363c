//! Tests that a follower does not receive entries far ahead of those that it has applied.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

use bailiwick_consensus::StateMachine;
use bailiwick_types::Timestamp;
use bailiwick_types::store::{StoreError, WriteStore};

use crate::support::{Cluster, Keeper, steady, until};

/// A [`Keeper`] that applies nothing until the channel's sender is dropped.
struct StalledKeeper(Mutex<mpsc::Receiver<()>>);

impl StateMachine for StalledKeeper {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        self.0.lock().unwrap().recv().unwrap_err();
        Keeper.apply(store, stamp, command)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_that_cannot_apply_stops_receiving_and_catches_up_later() {
    let mut cluster = Cluster::of_three(steady()).await;
    let follower = cluster.leader().await % 3 + 1;
    cluster.stop(follower).await;

    let (resume, stalled) = mpsc::channel();
    cluster.machine = Arc::new(StalledKeeper(Mutex::new(stalled)));
    cluster.start(follower).await;
    cluster.ensure(follower).await;

    let command = vec![7; 1 << 20];
    for _ in 0..32 {
        cluster.propose(&command).await;
    }

    let received = || cluster.status(follower).last_log;
    until("a full backlog", || (received() >= 16).then_some(())).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert!(received() < 28, "{} entries", received());

    drop(resume);
    until("catching up", || {
        (cluster.local_rows(follower).len() == 32).then_some(())
    })
    .await;
}

//! Tests that an idle group keeps its leader, accepts a command, and still replaces a
//! leader that goes silent.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::time::Duration;

use crate::support::{Cluster, GROUP, steady, until};
use bailiwick_types::NodeId;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_at_rest_keeps_its_leader_wakes_and_replaces_a_silent_one() {
    let timings = steady();
    let cluster = Cluster::of_three(timings.clone()).await;
    let leader = cluster.leader().await;
    cluster.propose(b"before").await;

    let term = cluster.status(leader).term;
    until("all three to rest", || {
        (1..=3)
            .all(|id| cluster.host(id).is_idle(GROUP))
            .then_some(())
    })
    .await;

    // Wait for longer than two leases.
    tokio::time::sleep(timings.election_max * 2 + Duration::from_secs(1)).await;
    assert_eq!(cluster.status(leader).term, term, "no election");
    assert_eq!(cluster.propose(b"after").await, 1);
    assert_eq!(cluster.status(leader).term, term, "no election");

    until("all three to rest again", || {
        (1..=3)
            .all(|id| cluster.host(id).is_idle(GROUP))
            .then_some(())
    })
    .await;

    // Cut the leader off silently. No connection is refused, so only a timeout can detect it.
    cluster.block(leader, true);
    let others: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
    let new = until("another leader", || {
        let known = cluster.host(others[0]).leader(GROUP)?;
        (known.id != NodeId(leader)).then_some(known.id.0)
    })
    .await;
    assert_ne!(new, leader);
}

//! Tests that a leader whose process has ended is replaced, and that a live leader is not replaced
//! just because one node cannot reach it.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::time::Duration;

use crate::support::{Cluster, GROUP, number, reserve_port, steady, until};
use bailiwick_types::NodeId;

/// Starts three voters that connect directly, without test proxies, so that a closed port refuses
/// connections.
async fn direct() -> Cluster {
    let mut cluster = Cluster::new(3, steady(), true).await;
    cluster.start_voters().await;
    cluster
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_whose_process_ended_is_replaced() {
    let mut cluster = direct().await;
    let old = cluster.leader().await;
    for index in 0..10 {
        assert_eq!(cluster.propose(b"before").await, index);
    }
    cluster.stop(old).await;
    let new = cluster.leader().await;
    assert_ne!(new, old);
    let outcome = cluster.host(new).propose(GROUP, b"after"[..].into()).await;
    assert_eq!(number(&outcome.unwrap()), 10, "all ten are there");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_node_that_is_refused_by_a_living_leader_deposes_nobody() {
    let cluster = direct().await;
    let leader = cluster.leader().await;
    cluster.propose(b"before").await;

    let term = cluster.status(leader).term;

    // Give one follower a wrong address for the leader, at which connections are refused.
    let follower = leader % 3 + 1;
    let closed = reserve_port();
    let nobody = closed.local_addr().unwrap().to_string();
    let mut peers = cluster.peers(follower);
    peers
        .iter_mut()
        .find(|peer| peer.id == NodeId(leader))
        .unwrap()
        .address = nobody;

    cluster.host(follower).set_peers(peers);
    until("the follower's evidence", || {
        cluster.host(follower).leader(GROUP).is_none().then_some(())
    })
    .await;

    // During this time the follower asks for pre-votes.
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert_eq!(cluster.status(leader).term, term);
    assert!(cluster.host(leader).is_leader(GROUP));

    let other = follower % 3 + 1;
    let other = if other == leader {
        other % 3 + 1
    } else {
        other
    };

    assert_eq!(
        cluster.host(other).leader(GROUP).map(|known| known.id),
        Some(NodeId(leader)),
    );
    assert_eq!(
        cluster
            .host(leader)
            .propose(GROUP, b"after"[..].into())
            .await
            .map(|outcome| number(&outcome)),
        Ok(1)
    );
}

//! Tests that a leader is no longer reported once it has lost its majority, or once its followers
//! stop hearing it.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use crate::support::{Cluster, GROUP, quick, steady, until};
use bailiwick_consensus::GroupSpec;
use bailiwick_types::NodeId;

/// Returns the leader that a node reports to clients, to operators, and to the directory's leader.
fn told(cluster: &Cluster, id: u64) -> [Option<NodeId>; 3] {
    let host = cluster.host(id);
    [
        host.leader(GROUP).map(|leader| leader.id),
        cluster.status(id).leader,
        host.group_report(GROUP).map(|report| report.leader),
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_lost_its_quorum_says_so_and_goes_on_when_it_is_back() {
    let cluster = Cluster::of_three(steady()).await;
    let leader = cluster.leader().await;
    cluster.propose(b"before").await;
    assert_eq!(told(&cluster, leader), [Some(NodeId(leader)); 3]);

    // Cut the followers off silently. No connection is refused, so only a timeout can detect it.
    let others: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
    for other in &others {
        cluster.block(*other, true);
    }

    until("nobody to name a leader", || {
        (1..=3)
            .all(|id| told(&cluster, id) == [None; 3])
            .then_some(())
    })
    .await;
    assert!(cluster.host(leader).is_leader(GROUP), "it waits for them");

    for other in &others {
        cluster.block(*other, false);
    }

    assert_eq!(cluster.propose(b"after").await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_last_of_three_names_no_leader() {
    let mut cluster = Cluster::of_three(quick()).await;
    let leader = cluster.leader().await;
    let others: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
    cluster.stop(leader).await;
    cluster.stop(others[0]).await;
    let last = others[1];
    until("the last node to name nobody", || {
        (told(&cluster, last) == [None; 3]).then_some(())
    })
    .await;
    // The node does not start reporting a leader again later.
    tokio::time::sleep(quick().patience()).await;
    assert_eq!(told(&cluster, last), [None; 3]);
}

/// Only one of five nodes reaches all the others, and the leader reaches only that node. That node
/// must become the leader: no majority exists without it, and it cannot be elected while it hears
/// the old leader.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_only_node_that_reaches_a_majority_becomes_leader() {
    let mut cluster = Cluster::new(5, quick(), false).await;
    let spec = GroupSpec {
        voters: (1..=5).map(NodeId).collect(),
        ..cluster.spec()
    };

    for id in 1..=5 {
        cluster.start(id).await;
    }

    for id in 1..=5 {
        let host = cluster.host(id);
        host.ensure_group(spec.clone()).await.unwrap();
    }

    let leader = cluster.leader().await;
    let middle = leader % 5 + 1;
    for connected in 1..=5 {
        for other in connected + 1..=5 {
            cluster.part(connected, other, ![connected, other].contains(&middle));
        }
    }

    until("the one in the middle to lead", || {
        let known = told(&cluster, middle);
        (known == [Some(NodeId(middle)); 3]).then_some(())
    })
    .await;
}

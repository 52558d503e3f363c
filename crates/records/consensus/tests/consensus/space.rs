//! Tests that a group whose disks fill refuses records first, and that its nodes keep running.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::Arc;

use bailiwick_consensus::{ProposeError, Space};
use bailiwick_storage::SimulatedDisk;
use bytes::Bytes;

use crate::support::chronicle::{BLOCK, Chronicle};
use crate::support::{Cluster, GROUP, steady, until};

const MIB: u64 = 1 << 20;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn records_are_refused_first_and_only_without_a_majority_that_has_room() {
    let mut cluster = Cluster::new(3, steady(), false).await;
    cluster.machine = Arc::new(Chronicle::default());
    cluster.reserve_bytes = 16 * MIB;
    cluster.disks = (1..=3).map(|id| (id, SimulatedDisk::new(id))).collect();
    cluster.start_voters().await;

    let cluster = &cluster;
    let leave = async |node: u64, mib: u64, space: Space| {
        let disk = &cluster.disks[&node];
        disk.set_capacity(Some(disk.bytes() + mib * MIB));
        until("the node to notice", || {
            (cluster.host(node).space() == space).then_some(())
        })
        .await;
    };

    let refuses = async |leader: u64, space: Space, command: &'static [u8]| {
        let host = cluster.host(leader);
        until("the leader to notice", || {
            (host.group_space(GROUP) == Some(space)).then_some(())
        })
        .await;
        let outcome = host.propose(GROUP, Bytes::from_static(command)).await;
        assert_eq!(outcome, Err(ProposeError::Overloaded));
    };

    // A leader that lacks space hands over, and then leaves the records to the others.
    let first = cluster.leader().await;
    leave(first, 6, Space::Short).await;
    until("the leader to hand over", || {
        (!cluster.host(first).is_leader(GROUP)).then_some(())
    })
    .await;

    let leader = cluster.leader().await;
    let third = 6 - first - leader;
    assert_eq!(cluster.propose(BLOCK).await, 0);

    leave(third, 6, Space::Short).await;
    refuses(leader, Space::Short, BLOCK).await;
    assert_eq!(cluster.propose(b"order").await, 1);
    assert_eq!(
        cluster.status(first).leader.map(|node| node.0),
        Some(leader)
    );

    leave(first, 1, Space::Full).await;
    leave(third, 1, Space::Full).await;
    refuses(leader, Space::Full, b"order").await;

    for node in [first, third] {
        leave(node, 20, Space::Ample).await;
    }

    until("the group to have room again", || {
        (cluster.host(leader).group_space(GROUP) == Some(Space::Ample)).then_some(())
    })
    .await;
    assert_eq!(cluster.propose(BLOCK).await, 2);

    until("all replicas to catch up", || {
        (1..=3)
            .all(|node| cluster.local_rows(node).len() == 3)
            .then_some(())
    })
    .await;
}

//! Tests three Raft hosts over real mutual TLS: replication, failover, leadership transfer,
//! catching up, and the messages that a host refuses.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::assert_matches;

use crate::support;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use crate::support::{Cluster, GROUP, quick, rows, steady, until};
use bailiwick_consensus::{
    AdministerError, Clock, GroupSpec, HostError, ProposeError, RaftTimings, ReadError, Step,
    SystemClock,
};
use bailiwick_storage::SimulatedDisk;
use bailiwick_transport::Procedure;
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn proposals_are_read_back_and_followers_name_the_leader() {
    let cluster = Cluster::of_three(steady()).await;
    let leader = cluster.leader().await;
    for index in 0..20u64 {
        assert_eq!(
            cluster.propose(format!("command {index}").as_bytes()).await,
            index
        );
    }

    let view = cluster.host(leader).read(GROUP).await.unwrap();
    assert_eq!(rows(&view).len(), 20);
    assert_eq!(rows(&view)[7], b"command 7");

    let follower = (1..=3).find(|id| *id != leader).unwrap();
    let expected = cluster.address(follower, leader);
    let refused = cluster
        .host(follower)
        .propose(GROUP, Bytes::from_static(b"x"))
        .await;
    let Err(ProposeError::NotLeader {
        leader: Some(named),
    }) = refused
    else {
        panic!("{refused:?}");
    };

    assert_eq!((named.id, named.address), (NodeId(leader), expected));
    let refused = cluster.host(follower).read(GROUP).await.map(|_| ());
    assert_matches!(refused, Err(ReadError::NotLeader { leader: Some(_) }));

    until("followers", || {
        (cluster.local_rows(follower).len() == 20).then_some(())
    })
    .await;

    let unknown = cluster
        .host(leader)
        .propose(GroupId(77), Bytes::new())
        .await;
    assert_eq!(unknown, Err(ProposeError::NoSuchGroup(GroupId(77))));

    let long = Bytes::from(vec![0; bailiwick_consensus::Host::COMMAND_BYTES + 1]);
    let refused = cluster.host(leader).propose(GROUP, long).await;
    assert_matches!(refused, Err(ProposeError::TooLarge { .. }));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_the_leader_ends_another_leads_with_all_that_was_acknowledged() {
    let mut cluster = Cluster::of_three(steady()).await;
    let old = cluster.leader().await;
    for index in 0..30u64 {
        cluster.propose(&index.to_be_bytes()).await;
    }

    cluster.stop(old).await;
    let new = cluster.leader().await;
    let outcome = cluster
        .host(new)
        .propose(GROUP, Bytes::from_static(b"after"))
        .await;
    assert_ne!(new, old);
    assert_eq!(
        support::number(&outcome.unwrap()),
        30,
        "all thirty are there"
    );

    let view = cluster.host(new).read(GROUP).await.unwrap();
    let expected: Vec<Vec<u8>> = (0..30u64)
        .map(|index| index.to_be_bytes().to_vec())
        .collect();
    assert_eq!(rows(&view)[..30], expected);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leadership_is_handed_over_on_request() {
    let cluster = Cluster::of_three(steady()).await;
    let old = cluster.leader().await;
    cluster.propose(b"before").await;

    let to = old % 3 + 1;
    until("the next leader to have it", || {
        (cluster.local_rows(to).len() == 1).then_some(())
    })
    .await;

    let mut watched = cluster.host(old).watch_leadership(GROUP).unwrap();
    cluster
        .host(old)
        .transfer_leader(GROUP, NodeId(to))
        .await
        .unwrap();
    assert_eq!(*watched.borrow_and_update(), Some(NodeId(to)));
    assert_eq!(cluster.propose(b"after").await, 1);
    assert!(cluster.host(to).is_leader(GROUP));

    let again = cluster.host(old).transfer_leader(GROUP, NodeId(to)).await;
    assert_matches!(again, Err(AdministerError::NotLeader { .. }));

    let nobody = cluster.host(to).transfer_leader(GROUP, NodeId(4)).await;
    assert_eq!(nobody, Err(AdministerError::UnknownNode(NodeId(4))));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restarted_follower_has_what_it_had_and_catches_up() {
    let mut cluster = Cluster::of_three(quick()).await;
    let leader = cluster.leader().await;
    let follower = leader % 3 + 1;

    for index in 0..10u64 {
        cluster.propose(&index.to_be_bytes()).await;
    }

    until("the follower", || {
        (cluster.local_rows(follower).len() == 10).then_some(())
    })
    .await;
    cluster.stop(follower).await;

    for index in 10..25u64 {
        cluster.propose(&index.to_be_bytes()).await;
    }

    cluster.start(follower).await;
    cluster.ensure(follower).await;
    assert!(
        cluster.local_rows(follower).len() >= 10,
        "what it had survives its restart"
    );

    until("catching up", || {
        (cluster.local_rows(follower).len() == 25).then_some(())
    })
    .await;

    // Restart all three at once. Every acknowledged command must still be on their disks.
    for id in 1..=3 {
        cluster.stop(id).await;
    }

    for id in 1..=3 {
        cluster.start(id).await;
    }

    for id in 1..=3 {
        cluster.ensure(id).await;
    }

    assert_eq!(cluster.propose(b"again").await, 25);
}

/// A restarted leader must win a new term. Its disk may have lost entries that followers have from
/// the old term.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restarted_leader_stands_for_election() {
    let mut cluster = Cluster::new(1, quick(), false).await;
    let alone = GroupSpec {
        voters: vec![NodeId(1)],
        ..cluster.spec()
    };
    let mut terms = Vec::new();
    for _ in 0..3 {
        cluster.start(1).await;
        cluster.host(1).ensure_group(alone.clone()).await.unwrap();
        cluster.propose(b"command").await;
        terms.push(cluster.status(1).term);
        cluster.stop(1).await;
    }
    assert!(terms.is_sorted_by(|term, next| term < next), "{terms:?}");
}

/// Attack: a write is acknowledged before a majority has it on disk, as happened in NATS 2.12.1.
/// All nodes lose power right after an acknowledgement, and a random part of the unsynced data
/// survives.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_was_acknowledged_survives_a_power_cut_of_all_nodes() {
    let mut cluster = Cluster::new(3, quick(), false).await;
    cluster.disks = (1..=3).map(|id| (id, SimulatedDisk::new(id))).collect();
    let mut acknowledged = Vec::new();
    for _ in 0..3 {
        cluster.start_voters().await;
        for _ in 0..20 {
            let number = acknowledged.len() as u64;
            let command = number.to_be_bytes();
            assert_eq!(cluster.propose(&command).await, number, "none is missing");
            acknowledged.push(command.to_vec());
        }

        let view = cluster.host(cluster.leader().await).read(GROUP).await;
        assert_eq!(rows(&view.unwrap()), acknowledged);
        cluster.disks.values().for_each(SimulatedDisk::crash_torn);

        for id in 1..=3 {
            cluster.stop(id).await;
        }
    }
}

/// Attack: a disk without a battery loses its last synced write, which may have been one of only
/// two copies. So every member that keeps up must have a command when it is acknowledged.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn acknowledged_commands_reach_all_members_that_keep_up() {
    let timings = RaftTimings {
        copies_patience: Duration::from_mins(1),
        ..steady()
    };
    let cluster = Cluster::of_three(timings).await;
    let leader = cluster.leader().await;
    for index in 0..50u64 {
        cluster.propose(&index.to_be_bytes()).await;
        let status = cluster.status(leader);
        let lags: Vec<_> = status.members.iter().map(|lag| lag.entries).collect();
        assert_eq!(lags, [Some(0); 3], "after command {index}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_blank_learner_gets_a_snapshot_over_its_own_connection() {
    let timings = RaftTimings {
        keep_entries: 5,
        ..steady()
    };
    let mut cluster = Cluster::of_three(timings).await;
    let leader = cluster.leader().await;

    // Make the snapshot larger than one message, so that it is sent in chunks.
    let command = vec![7; 100 << 10];
    for _ in 0..60 {
        cluster.propose(&command).await;
    }

    cluster.host(leader).snapshot(GROUP).await.unwrap();
    let purged = until("the purge", || {
        Some(cluster.status(leader).purged).filter(|at| *at > 40)
    })
    .await;
    cluster.start(4).await;
    cluster.ensure(4).await;

    let voters = cluster.spec().voters;
    cluster
        .host(leader)
        .change_membership(GROUP, voters.clone(), vec![NodeId(4)])
        .await
        .unwrap();
    until("the learner", || {
        (cluster.local_rows(4).len() == 60).then_some(())
    })
    .await;

    // The purged entries can only have arrived in a snapshot. The status shows it a moment later.
    until("the snapshot in the status", || {
        (cluster.status(4).snapshot >= purged).then_some(())
    })
    .await;
    assert!(cluster.local_rows(4).iter().all(|row| *row == command));

    let connections = cluster.links[&(leader, 4)]
        .connections
        .load(Ordering::SeqCst);
    assert!(connections >= 2, "one for messages, one for snapshots");

    // The learner then follows the log, and keeps the snapshot's data across a restart.
    cluster.propose(b"after").await;
    until("the log", || {
        (cluster.local_rows(4).len() == 61).then_some(())
    })
    .await;
    cluster.stop(4).await;
    cluster.start(4).await;
    cluster.ensure(4).await;
    assert!(cluster.local_rows(4).len() >= 60);

    let members = cluster.status(leader).members;
    assert!(
        members
            .iter()
            .any(|member| member.node == NodeId(4) && !member.voter)
    );

    cluster
        .host(leader)
        .change_membership(GROUP, voters, Vec::new())
        .await
        .unwrap();
    until("three members", || {
        (cluster.status(leader).members.len() == 3).then_some(())
    })
    .await;
}

/// A lost node stays a member until it is replaced, and soon lacks purged entries. The leader must
/// not keep writing snapshots for it, which in a large group would occupy a processor core and the
/// disk.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_snapshot_is_written_for_a_member_that_is_down() {
    let timings = RaftTimings {
        keep_entries: 5,
        ..steady()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    cluster.disks = (1..=3).map(|id| (id, SimulatedDisk::new(id))).collect();
    cluster.start_voters().await;

    let leader = cluster.leader().await;
    let follower = leader % 3 + 1;
    cluster.stop(follower).await;

    for _ in 0..30 {
        cluster.propose(&[7; 100 << 10]).await;
    }

    cluster.host(leader).snapshot(GROUP).await.unwrap();
    until("the purge", || {
        (cluster.status(leader).purged > 20).then_some(())
    })
    .await;

    let disk = cluster.disks[&leader].shared();
    let written = || {
        let files = disk.list(&format!("groups/{GROUP}")).unwrap();
        files.iter().any(|name| name.starts_with("to-"))
    };

    let begin = Instant::now();
    while begin.elapsed() < Duration::from_secs(2) {
        assert!(!written(), "a snapshot for nobody");
        tokio::time::sleep(Duration::from_millis(1)).await;
    }

    cluster.start(follower).await;
    cluster.ensure(follower).await;
    until("the snapshot", || {
        (cluster.local_rows(follower).len() == 30).then_some(())
    })
    .await;
}

/// The log grows while a large snapshot is being sent. The entries after the snapshot must be kept,
/// or the receiver would need a second one.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn snapshot_receiver_catches_up_from_the_log() {
    let timings = RaftTimings {
        keep_entries: 5,
        ..steady()
    };
    let mut cluster = Cluster::of_three(timings).await;
    let leader = cluster.leader().await;

    for _ in 0..30 {
        cluster.propose(&[7; 100 << 10]).await;
    }

    cluster.host(leader).snapshot(GROUP).await.unwrap();
    until("the purge", || {
        (cluster.status(leader).purged > 20).then_some(())
    })
    .await;

    // Let only a third of the snapshot through.
    let link = cluster.links[&(leader, 4)].clone();
    link.room.store(1 << 20, Ordering::SeqCst);
    cluster.start(4).await;
    cluster.ensure(4).await;
    cluster
        .host(leader)
        .change_membership(GROUP, cluster.spec().voters, vec![NodeId(4)])
        .await
        .unwrap();

    until("the snapshot on its way", || {
        (link.room.load(Ordering::SeqCst) < 64 << 10).then_some(())
    })
    .await;

    let sent = cluster.status(leader).applied;
    for _ in 0..30 {
        cluster.propose_at(leader, b"meanwhile").await;
    }

    cluster.host(leader).snapshot(GROUP).await.unwrap();

    // The leader checks twice a second whether the log can be purged.
    tokio::time::sleep(Duration::from_millis(1200)).await;
    link.room.store(u64::MAX, Ordering::SeqCst);
    cluster.part(leader, 4, false);
    until("the learner", || {
        (cluster.local_rows(4).len() == 60).then_some(())
    })
    .await;

    let loaded = until("the snapshot in the status", || {
        Some(cluster.status(4).snapshot).filter(|at| *at > 20)
    })
    .await;
    assert!(loaded <= sent, "{loaded} is in a second snapshot");
}

/// A replica reports how far behind it is even before it has any entries, because the leader's
/// heartbeats carry the commit index.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_that_has_not_caught_up_says_so() {
    let mut cluster = Cluster::of_three(steady()).await;
    let leader = cluster.leader().await;
    cluster.propose(b"one").await;
    cluster.start(4).await;

    let there = GroupSpec {
        learners: vec![NodeId(4)],
        ..cluster.spec()
    };
    cluster.host(4).ensure_group(there).await.unwrap();
    assert_eq!(cluster.status(4).behind, 0, "nobody has told it anything");

    let follower = leader % 3 + 1;

    // Retry, because a leader's first heartbeats carry no commit index yet.
    for _ in 0..200 {
        let heartbeat = cluster.nodes[&follower].last_append.lock().unwrap().clone();
        if let Some(heartbeat) = heartbeat {
            let from = NodeId(leader);
            let operation = Procedure::RaftAppend;
            let told = cluster.host(4).handle_call(from, operation, heartbeat);
            assert!(told.await.is_ok());
        }

        if cluster.status(4).behind > 0 {
            break;
        }

        tokio::time::sleep(Duration::from_millis(20)).await;
    }

    assert!(cluster.status(4).behind > 0);
    until("a follower at rest", || {
        (cluster.status(follower).behind == 0).then_some(())
    })
    .await;
}

/// Attack: a deposed leader that was paused or cut off serves stale state.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deposed_leader_serves_no_linearizable_reads() {
    // The old leader waits for these deadlines.
    let timings = RaftTimings {
        propose_deadline: Duration::from_secs(10),
        read_deadline: Duration::from_secs(2),
        ..quick()
    };
    let cluster = Cluster::of_three(timings).await;
    let old = cluster.leader().await;

    cluster.propose(b"before").await;
    cluster.block(old, true);
    let others: Vec<u64> = (1..=3).filter(|id| *id != old).collect();
    let new = until("another leader", || {
        others
            .iter()
            .copied()
            .find(|id| cluster.host(*id).is_leader(GROUP))
    })
    .await;
    cluster
        .host(new)
        .propose(GROUP, Bytes::from_static(b"behind its back"))
        .await
        .unwrap();

    let read = cluster.host(old).read(GROUP).await.map(|view| rows(&view));
    assert_matches!(
        read,
        Err(ReadError::Unconfirmed | ReadError::NotLeader { .. })
    );

    let lost = cluster
        .host(old)
        .propose(GROUP, Bytes::from_static(b"lost"))
        .await;
    assert!(lost.is_err(), "{lost:?}");

    cluster.block(old, false);
    until("the old leader", || {
        let rows = cluster.local_rows(old);
        (rows == [b"before".to_vec(), b"behind its back".to_vec()]).then_some(())
    })
    .await;
}

/// Attack: a leader with a clock that runs ahead moves log time, and with it every expiry.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_clock_that_is_ahead_moves_no_time_and_costs_no_leader() {
    let mut cluster = Cluster::of_three(quick()).await;
    let wrong = cluster.leader().await;
    cluster.propose(b"right").await;

    let before = cluster.host(wrong).log_time(GROUP);
    let ahead = |cluster: &Cluster| cluster.nodes[&wrong].clock.0.store(3600, Ordering::SeqCst);
    ahead(&cluster);
    assert_eq!(cluster.propose_at(wrong, b"while it is wrong").await, 1);

    // A process that starts with a wrong clock has no earlier time to notice the jump by.
    cluster.stop(wrong).await;
    cluster.start(wrong).await;
    ahead(&cluster);
    cluster.ensure(wrong).await;

    let leader = cluster.leader().await;
    if leader != wrong {
        cluster
            .host(leader)
            .transfer_leader(GROUP, NodeId(wrong))
            .await
            .unwrap();
    }

    assert_eq!(cluster.propose_at(wrong, b"from the beginning").await, 2);
    let since = cluster.host(wrong).log_time(GROUP).since(before);
    assert!(since < Duration::from_mins(1), "it went on by {since:?}");
}

/// A node whose clock is behind the others still accepts the entries that they have committed, even
/// if its clock is the only correct one.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_late_clock_costs_its_node_nothing_and_the_others_no_leader() {
    let cluster = Cluster::of_three(steady()).await;
    let leader = cluster.leader().await;
    cluster.propose(b"before").await;
    let late = if leader == 1 { 2 } else { 1 };
    for (_, node) in cluster.nodes.iter().filter(|(id, _)| **id != late) {
        node.clock.0.store(60, Ordering::SeqCst);
    }
    cluster.propose(b"from the future").await;
    until("what it has to follow", || {
        let rows = cluster.local_rows(late);
        (rows == [b"before".to_vec(), b"from the future".to_vec()]).then_some(())
    })
    .await;
    assert!(cluster.host(leader).is_leader(GROUP));
}

/// Two of three clocks jump an hour ahead and are then corrected. Log time stands still, but the
/// group keeps working, even after a full restart and with any two of the three nodes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_log_that_is_an_hour_ahead_goes_on() {
    let mut cluster = Cluster::of_three(steady()).await;
    let leader = cluster.leader().await;
    cluster.propose(b"0").await;

    let right = leader % 3 + 1;
    for (_, node) in cluster.nodes.iter().filter(|(id, _)| **id != right) {
        node.clock.0.store(3600, Ordering::SeqCst);
    }

    cluster.propose(b"1").await;
    let ahead = cluster.host(leader).log_time(GROUP);
    assert!(ahead > SystemClock.now().plus(Duration::from_mins(50)));

    for node in cluster.nodes.values() {
        node.clock.0.store(0, Ordering::SeqCst);
    }

    assert_eq!(cluster.propose(b"2").await, 2);

    // Leave out each node once, so that both of the others are needed for a majority.
    cluster.timings = quick();
    for (number, missing) in (3..).zip(1..=3u64) {
        for id in 1..=3 {
            cluster.stop(id).await;
        }

        for id in (1..=3).filter(|id| *id != missing) {
            cluster.start(id).await;
        }

        for id in (1..=3).filter(|id| *id != missing) {
            cluster.ensure(id).await;
        }

        assert_eq!(cluster.propose(b"more").await, number);
        cluster.start(missing).await;
        cluster.ensure(missing).await;
        until("all replicas", || {
            let has_all = |id| cluster.local_rows(id).len() as u64 == number + 1;
            (1..=3).all(has_all).then_some(())
        })
        .await;
    }

    let since = cluster.host(1).log_time(GROUP).since(ahead);
    assert!(since < Duration::from_secs(1), "it went on by {since:?}");
}

/// Attack: a node of a region that the jurisdiction does not allow is made to hold its log.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_of_another_region_refuses_the_group_and_its_log() {
    let cluster = Cluster::of_three(steady()).await;
    let leader = cluster.leader().await;
    let follower = leader % 3 + 1;
    cluster.propose(b"allowed").await;
    until("the follower", || {
        (cluster.local_rows(follower).len() == 1).then_some(())
    })
    .await;

    cluster.nodes[&follower]
        .allowed
        .store(false, Ordering::SeqCst);

    let again = cluster.host(follower).ensure_group(cluster.spec()).await;
    assert_matches!(again, Err(HostError::Placement(GROUP)));

    // The change takes effect at once, even on the append stream that is already open.
    cluster.propose(b"not for there").await;
    tokio::time::sleep(Duration::from_millis(300)).await;
    assert_eq!(
        cluster.local_rows(follower).len(),
        1,
        "nothing arrives where it may not be"
    );

    cluster.nodes[&follower]
        .allowed
        .store(true, Ordering::SeqCst);
    until("the follower again", || {
        (cluster.local_rows(follower).len() == 2).then_some(())
    })
    .await;
}

/// Attack: a vault sends a message in another node's name, such as the leader's.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_in_another_nodes_name_is_refused() {
    let cluster = Cluster::of_three(steady()).await;
    let leader = cluster.leader().await;
    let follower = leader % 3 + 1;
    let other = follower % 3 + 1;
    let heartbeat = until("a heartbeat", || {
        cluster.nodes[&follower].last_append.lock().unwrap().clone()
    })
    .await;

    let host = cluster.host(follower);
    let forged = host
        .handle_call(NodeId(other), Procedure::RaftAppend, heartbeat.clone())
        .await;
    assert_eq!(forged.unwrap_err().code, 4);

    let genuine = host
        .handle_call(NodeId(leader), Procedure::RaftAppend, heartbeat)
        .await;
    assert!(genuine.is_ok(), "{genuine:?}");

    let garbage = host.handle_call(
        NodeId(leader),
        Procedure::RaftVote,
        Bytes::from_static(b"x"),
    );
    assert_eq!(garbage.await.unwrap_err().code, 1);

    let not_raft = host
        .handle_call(NodeId(leader), Procedure::Directory, Bytes::new())
        .await;
    assert_eq!(not_raft.unwrap_err().code, 7);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_group_leaves_nothing_and_the_rest_goes_on() {
    let mut cluster = Cluster::of_three(steady()).await;
    let leader = cluster.leader().await;
    cluster.propose(b"one").await;
    let gone = leader % 3 + 1;
    cluster.host(gone).remove_group(GROUP).await.unwrap();
    assert_matches!(
        cluster.host(gone).read_local(GROUP),
        Err(ReadError::NoSuchGroup(_))
    );
    let outcome = cluster
        .host(leader)
        .propose(GROUP, Bytes::from_static(b"two"))
        .await;
    assert!(outcome.is_ok(), "{outcome:?}");
    cluster.stop(gone).await;
}

/// Attack: a vault with a valid certificate asks for votes in a group that it is not a member of,
/// or sends it log entries.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_vault_that_is_no_member_is_not_heard_in_the_group() {
    let mut cluster = Cluster::of_three(steady()).await;
    let leader = cluster.leader().await;
    cluster.start(4).await;

    let follower = leader % 3 + 1;

    // Wait until the follower knows the members. Until then, a new group accepts any vault.
    until("the members", || {
        (cluster.status(follower).members.len() == 3).then_some(())
    })
    .await;

    let heartbeat = until("a heartbeat", || {
        cluster.nodes[&follower].last_append.lock().unwrap().clone()
    })
    .await;

    let host = cluster.host(follower);
    let ask = async || {
        let heartbeat = heartbeat.clone();
        let from = NodeId(4);
        let operation = Procedure::RaftAppend;
        host.handle_call(from, operation, heartbeat)
            .await
            .unwrap_err()
            .code
    };
    assert_eq!(ask().await, 9);

    // Once the directory lists the vault, it passes the membership check and fails only the check
    // of the sender's identity.
    let listed = [1, 2, 3, 4].map(NodeId).into();
    host.set_members([(GROUP, listed)].into());
    assert_eq!(ask().await, 4);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_step_is_taken_from_the_membership_that_was_seen_and_no_other() {
    let mut cluster = Cluster::of_three(steady()).await;
    cluster.propose(b"one").await;
    let leader = cluster.leader().await;
    cluster.start(4).await;
    cluster.ensure(4).await;

    let host = cluster.host(leader).clone();
    let seen = host.group_report(GROUP).unwrap();
    assert_eq!(seen.voters(), [1, 2, 3].map(NodeId));

    let add = Step::AddLearner(NodeId(4));
    host.take_step(GROUP, seen.membership, add).await.unwrap();
    let stale = Step::SetVoters(vec![NodeId(leader)]);
    let refused = host.take_step(GROUP, seen.membership, stale).await;
    assert_matches!(refused, Err(AdministerError::Refused(_)));

    let report = until("the learner to catch up", || {
        let report = host.group_report(GROUP)?;
        let member = *report.member(NodeId(4))?;
        (report.settled && member.trailing == Some(0)).then_some(report)
    })
    .await;

    let other = leader % 3 + 1;
    let mut voters = report.voters();
    voters.retain(|voter| voter.0 != other);
    voters.push(NodeId(4));
    voters.sort();
    cluster.stop(other).await;

    let swap = Step::SetVoters(voters.clone());
    host.take_step(GROUP, report.membership, swap)
        .await
        .unwrap();

    let report = host.group_report(GROUP).unwrap();
    assert_eq!(report.voters(), voters);
    assert_eq!(
        report.member(NodeId(other)).map(|member| member.voter),
        Some(false)
    );

    // A learner that lacks the present membership gets no vote, however few entries that is.
    let all = Step::SetVoters([1, 2, 3, 4].map(NodeId).into());
    let refused = host.take_step(GROUP, report.membership, all).await;
    assert!(refused.is_err_and(|error| error.to_string().contains("still copying")));
}

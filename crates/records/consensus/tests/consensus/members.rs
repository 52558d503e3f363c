//! Tests that a node that rejoins a group with an empty log is treated as a new member.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use crate::support;
use std::sync::atomic::Ordering;

use crate::support::{Cluster, GROUP, quick, rows, steady, until};
use bailiwick_consensus::{GroupSpec, Judge, MemberReport, Wanted, next_step};
use bailiwick_types::NodeId;
use bytes::Bytes;

fn nodes(ids: &[u64]) -> Vec<NodeId> {
    ids.iter().copied().map(NodeId).collect()
}

struct PromptJudge;

impl Judge for PromptJudge {
    fn answers(&self, member: &MemberReport) -> bool {
        member.silent_ms.is_some_and(|silent| silent < 1000)
    }

    fn keeps_up(&self, member: &MemberReport) -> bool {
        self.answers(member) && member.trailing == Some(0)
    }
}

/// Carries out membership steps, as the directory's leader would, until the group's only members
/// are these voters.
async fn settle(cluster: &Cluster, leader: u64, voters: &[u64]) {
    let voters = nodes(voters);
    let wanted = Wanted {
        voters: &voters,
        learners: &[],
    };

    let deadline = tokio::time::Instant::now() + std::time::Duration::from_secs(30);
    loop {
        let host = cluster.host(leader);
        if let Some(report) = host.group_report(GROUP) {
            let is_there = report.voters() == voters && report.members.len() == voters.len();
            if is_there
                && report
                    .members
                    .iter()
                    .all(|member| PromptJudge.keeps_up(member))
            {
                return;
            }

            if let Some(step) = next_step(&report, wanted, &PromptJudge) {
                // A step based on an outdated membership is refused. The next iteration sees the
                // new one.
                let _ = host.take_step(GROUP, report.membership, step).await;
            }
        }

        let now = tokio::time::Instant::now();
        assert!(now < deadline, "{:?}", host.group_report(GROUP));
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
}

/// Opens the already initialised group on a node.
async fn open(cluster: &Cluster, id: u64) {
    let begun = GroupSpec {
        voters: Vec::new(),
        ..cluster.spec()
    };
    cluster.host(id).ensure_group(begun).await.unwrap();
}

/// One of three voters is cut off while the other two acknowledge a record. Then one of those two
/// loses its log, and the other stops. The two running nodes must not form a majority, because
/// neither has the record.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_whose_log_is_gone_does_not_vote_away_what_it_acknowledged() {
    let mut cluster = Cluster::of_three(quick()).await;
    let leader = cluster.leader().await;
    let late = leader % 3 + 1;
    let wiped = (leader + 1) % 3 + 1;
    cluster.block(late, true);

    let acknowledged = Bytes::from_static(b"acknowledged");
    let proposed = cluster.host(leader).propose(GROUP, acknowledged).await;
    assert!(proposed.is_ok(), "{proposed:?}");

    cluster.host(wiped).remove_group(GROUP).await.unwrap();
    cluster.stop(leader).await;
    cluster.block(late, false);
    cluster.ensure(wiped).await;

    // Long enough for several elections.
    tokio::time::sleep(cluster.timings.election_max * 5).await;
    for id in [late, wiped] {
        assert!(!cluster.host(id).is_leader(GROUP), "node {id} leads");
    }

    // Once a majority with intact logs is up, the wiped node can become a voter again without an
    // operator.
    cluster.start(leader).await;
    cluster.ensure(leader).await;

    let now = cluster.leader_among(&[leader, late]).await;
    settle(&cluster, now, &[1, 2, 3]).await;
    let view = cluster.host(now).read(GROUP).await.unwrap();
    assert_eq!(rows(&view), [b"acknowledged".to_vec()]);

    cluster.stop(leader).await;
    let now = cluster.leader_among(&[late, wiped]).await;
    let more = cluster
        .host(now)
        .propose(GROUP, Bytes::from_static(b"more"));
    assert_eq!(support::number(&more.await.unwrap()), 1);
}

/// A node that was once the group's only voter leaves and rejoins. It then receives the log only up
/// to that old membership, and must not make itself the leader.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_membership_does_not_make_a_rejoined_node_leader() {
    let mut cluster = Cluster::new(3, steady(), false).await;
    cluster.start(1).await;
    cluster.start(2).await;

    // Only the node under test is quick to stand for election.
    cluster.timings = quick();
    cluster.start(3).await;

    let alone = GroupSpec {
        voters: nodes(&[3]),
        ..cluster.spec()
    };
    cluster.host(3).ensure_group(alone).await.unwrap();
    cluster.leader_among(&[3]).await;

    for number in 0..60u8 {
        let command = Bytes::from(vec![number; 100 << 10]);
        cluster.host(3).propose(GROUP, command).await.unwrap();
    }

    open(&cluster, 1).await;
    open(&cluster, 2).await;
    settle(&cluster, 3, &[1, 2, 3]).await;
    cluster
        .host(3)
        .transfer_leader(GROUP, NodeId(1))
        .await
        .unwrap();

    settle(&cluster, 1, &[1, 2]).await;
    cluster.host(3).remove_group(GROUP).await.unwrap();

    open(&cluster, 3).await;

    // The log is 6 MB long and is sent in messages of 1 MB. Let only the first part through.
    cluster.links[&(1, 3)].room.store(5 << 19, Ordering::SeqCst);
    let host = cluster.host(1);
    let report = host.group_report(GROUP).unwrap();
    let add = bailiwick_consensus::Step::AddLearner(NodeId(3));
    host.take_step(GROUP, report.membership, add).await.unwrap();
    until("the first part of the log", || {
        (!cluster.local_rows(3).is_empty()).then_some(())
    })
    .await;

    tokio::time::sleep(cluster.timings.election_max * 5).await;
    assert!(cluster.local_rows(3).len() < 60, "only a part has arrived");
    assert!(!cluster.host(3).is_leader(GROUP), "two leaders");
    cluster.propose_at(1, b"goes on").await;
}

/// A replica moves away and back twice while the group keeps working, with node restarts in
/// between.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_moves_away_and_back() {
    let mut cluster = Cluster::of_three(steady()).await;
    cluster.start(4).await;
    open(&cluster, 4).await;

    let mut leader = cluster.leader_among(&[1, 2, 3]).await;
    for round in 0..2u64 {
        for (voters, gone, back) in [([1, 2, 4], 3, 4), ([1, 2, 3], 4, 3)] {
            if cluster.host(back).watch_applied(GROUP).is_none() {
                open(&cluster, back).await;
            }

            if leader == gone {
                cluster
                    .host(gone)
                    .transfer_leader(GROUP, NodeId(1))
                    .await
                    .unwrap();
                leader = 1;
            }

            settle(&cluster, leader, &voters).await;
            cluster.host(gone).remove_group(GROUP).await.unwrap();
            cluster.propose_at(leader, &round.to_be_bytes()).await;
            cluster.stop(back).await;
            cluster.start(back).await;
            open(&cluster, back).await;
            leader = cluster.leader_among(&voters).await;
        }
    }

    let members: Vec<(NodeId, bool)> = cluster
        .status(leader)
        .members
        .iter()
        .map(|member| (member.node, member.voter))
        .collect();
    assert_eq!(
        members,
        [1, 2, 3].map(|id| (NodeId(id), true)),
        "by their numbers"
    );

    let view = cluster.host(leader).read(GROUP).await.unwrap();
    assert_eq!(rows(&view).len(), 4);
}

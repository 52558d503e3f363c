//! Simulation tests for groups whose nodes are far apart, using a vault's default timings.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_shard::CommandBody;
use bailiwick_types::NodeId;
use tokio::time::{Instant, sleep, timeout};

use super::run::simulate;
use super::{Cluster, Group, Phase, RECOVERY, clients, ms, records};
use crate::host::Host;
use crate::options::RaftTimings;

/// Starts a cluster whose round trips vary by a fifth around `round_trip_ms`, and which loses 1 %
/// of its messages.
async fn start(seed: u64, round_trip_ms: u64) -> (Arc<Cluster>, Group) {
    let timings = RaftTimings {
        heartbeat: Duration::from_millis(100),
        election_min: Duration::from_secs(1),
        election_max: Duration::from_secs(2),
        ..RaftTimings::default()
    };
    let cluster = Cluster::new(seed, timings, false);
    cluster.network.change(|conditions| {
        conditions.delay = ms(round_trip_ms * 4 / 10, round_trip_ms * 6 / 10);
        conditions.lost = 10;
    });
    assert!(cluster.begin().await, "the groups begin");

    cluster.phase.send_replace(Phase::Calm);
    let group = cluster.groups[0].clone();
    let begun = timeout(RECOVERY, clients::begin(&cluster, &group)).await;
    assert_matches!(begun, Ok(Some(_)), "the shard is set up");
    (cluster, group)
}

/// Returns the leader with the highest term, and that term.
fn leader(cluster: &Cluster, group: &Group) -> (Arc<Host>, u64) {
    cluster
        .members(group)
        .into_iter()
        .filter_map(|node| node.host())
        .filter_map(|host| Some((host.clone(), host.group_report(group.id)?.term)))
        .max_by_key(|(_, term)| *term)
        .expect("the group has a leader")
}

/// Commits one command through any node.
async fn write(cluster: &Arc<Cluster>, group: &Group, what: &str) {
    let name = "intake-0".parse().unwrap();
    let command = records::command("operator", what, CommandBody::EnrolIntake { name });
    let written = timeout(RECOVERY, clients::carry_out(cluster, group, &command)).await;
    assert_matches!(written, Ok(Some(_)), "{what} is committed");
}

#[test]
fn a_distant_leader_stays_and_serves() {
    for round_trip_ms in [80, 150, 300] {
        simulate(round_trip_ms, async move || {
            let (cluster, group) = start(round_trip_ms, round_trip_ms).await;
            let (host, term) = leader(&cluster, &group);
            for round in 0..4 {
                // The group falls idle, so only heartbeats keep the leader in office and confirm
                // the read.
                sleep(Duration::from_secs(15)).await;
                let read = host.read(group.id).await;
                assert!(read.is_ok(), "a read at {round_trip_ms} ms");
                write(&cluster, &group, &format!("write {round}")).await;
            }
            assert_eq!(leader(&cluster, &group).1, term, "at {round_trip_ms} ms");
        });
    }
}

#[test]
fn a_one_way_cut_replaces_the_leader_only_when_it_loses_its_quorum() {
    simulate(1, async || {
        let (cluster, group) = start(1, 300).await;
        let (host, term) = leader(&cluster, &group);
        let first = host.node();
        let others: Vec<NodeId> = group
            .voters
            .iter()
            .copied()
            .filter(|id| *id != first)
            .collect();

        // One follower no longer hears the leader. Its pre-votes reach all nodes, and must not
        // cause an election.
        cluster
            .network
            .change(|conditions| conditions.blocked = [(first, others[0])].into());
        sleep(Duration::from_secs(20)).await;
        write(&cluster, &group, "with one follower").await;
        assert_eq!(leader(&cluster, &group).1, term);

        // The leader hears both followers, but neither hears it. They must elect one of themselves.
        let mute = others.iter().map(|other| (first, *other)).collect();
        cluster
            .network
            .change(|conditions| conditions.blocked = mute);

        let cut = Instant::now();
        write(&cluster, &group, "under a new leader").await;
        assert_ne!(leader(&cluster, &group).0.node(), first);
        assert!(
            cut.elapsed() < Duration::from_secs(30),
            "{:?}",
            cut.elapsed()
        );
    });
}

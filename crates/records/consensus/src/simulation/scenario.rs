//! A simulated group without random faults, for tests that cause each event themselves.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_shard::CommandBody;
use bytes::Bytes;
use tokio::time::{sleep, timeout};

use super::node::{DiskLatency, Node};
use super::{Cluster, Group, Phase, RECOVERY, clients, ms, records, us};
use crate::options::RaftTimings;

/// A group of three voters, with the roles that they had when it started.
pub(super) struct Scenario {
    pub(super) cluster: Arc<Cluster>,
    pub(super) group: Group,
    pub(super) leader: Arc<Node>,
    pub(super) followers: [Arc<Node>; 2],
}

impl Scenario {
    /// Starts a cluster with fast disks, and sets up its first shard.
    pub(super) async fn start(timings: RaftTimings) -> Self {
        let cluster = Cluster::new(1, timings, false);
        for node in cluster.nodes.values() {
            node.set_latency(DiskLatency {
                sync: ms(1, 5),
                answer: us(1, 300),
            });
        }

        assert!(cluster.begin().await, "the groups begin");
        cluster.phase.send_replace(Phase::Calm);
        let group = cluster.groups[0].clone();
        let begun = timeout(RECOVERY, clients::begin(&cluster, &group)).await;
        assert_matches!(begun, Ok(Some(_)), "the shard is set up");

        // The followers learn what is committed, and their failure detectors connect.
        sleep(Duration::from_secs(1)).await;
        let mut voters = cluster.members(&group);
        voters.sort_by_key(|node| !node.host().unwrap().is_leader(group.id));

        Self {
            cluster,
            group,
            leader: voters[0].clone(),
            followers: [voters[1].clone(), voters[2].clone()],
        }
    }

    /// Commits a command through `node`, and returns its bytes.
    pub(super) async fn write(&self, node: &Node, what: &str) -> Bytes {
        let name = "intake-0".parse().unwrap();
        let command = records::command("operator", what, CommandBody::EnrolIntake { name });
        let host = node.host().unwrap();
        host.propose(self.group.id, command.clone())
            .await
            .expect(what);
        command
    }

    /// Drops all messages from and to `node`, without refusing any connection.
    pub(super) fn isolate(&self, node: &Node) {
        for other in self.cluster.node_ids() {
            let ways = [(node.id, other), (other, node.id)];
            self.cluster
                .network
                .change(|conditions| conditions.blocked.extend(ways));
        }
    }
}

/// Awaits `work`, and panics if it takes more than `limit` of simulated time.
pub(super) async fn within<T>(limit: Duration, work: impl Future<Output = T>) -> T {
    timeout(limit, work)
        .await
        .unwrap_or_else(|_| panic!("it takes more than {limit:?}"))
}

/// Waits until the condition holds.
pub(super) async fn until(holds: impl Fn() -> bool) {
    while !holds() {
        sleep(Duration::from_millis(10)).await;
    }
}

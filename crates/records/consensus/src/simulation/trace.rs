//! Describes the replicas in a run's trace, so that the trace of a failed seed explains the
//! failure.

use std::collections::BTreeMap;
use std::sync::Arc;

use bailiwick_types::GroupId;
use tokio::time::sleep;
use tracing_subscriber::EnvFilter;

use super::node::Node;
use super::{Cluster, POLL_INTERVAL};

/// Prints the log messages of all nodes between the run's events. `RUST_LOG` selects others.
pub(super) fn print_log_messages() {
    let filter = EnvFilter::try_from_default_env().unwrap_or_else(|_| "bailiwick=info".into());
    // An ended process shuts down without its disk.
    let filter = filter.add_directive("bailiwick_consensus::host=off".parse().unwrap());
    let format = tracing_subscriber::fmt().with_env_filter(filter);
    format
        .with_ansi(false)
        .with_target(false)
        .without_time()
        .init();
}

/// Returns the part of a replica's state that seldom changes, and its place in the log.
fn describe_replica(node: &Node, id: GroupId) -> Option<(String, String)> {
    let host = node.host()?;
    let replica = host.find_group(id)?;
    let status = replica.status();
    let voters: Vec<u64> = replica.raft.voter_ids().collect();
    let state = format!(
        "node {} in {}: member {:x}, voters {voters:x?}, term {}, leader {:?}, {}",
        node.id,
        replica.kind,
        replica.member.0,
        status.term,
        status.leader.map(|leader| leader.0),
        host.replica_fault(id).as_deref().unwrap_or("no fault"),
    );

    let place = format!(
        "purged {}, applied {}, last {}",
        status.purged, status.applied, status.last_log
    );
    Some((state, place))
}

/// Adds each change of a replica's state to the trace.
pub(super) async fn follow_replicas(cluster: Arc<Cluster>) {
    let mut noted = BTreeMap::new();
    loop {
        sleep(POLL_INTERVAL).await;
        for node in cluster.nodes.values() {
            for group in &cluster.groups {
                if let Some((state, place)) = describe_replica(node, group.id)
                    && noted.get(&(node.id, group.id)) != Some(&state)
                {
                    cluster.note(|| format!("{state}; {place}"));
                    noted.insert((node.id, group.id), state);
                }
            }
        }
    }
}

/// Adds the state of all replicas and of the directory to the trace.
pub(super) fn describe_cluster(cluster: &Cluster) {
    for group in &cluster.groups {
        cluster.note(|| format!("{}: {:?}", group.shard, cluster.entry(group)));
        let replicas = cluster.nodes.values();
        for (state, place) in replicas.filter_map(|node| describe_replica(node, group.id)) {
            cluster.note(|| format!("{state}; {place}"));
        }
    }
}

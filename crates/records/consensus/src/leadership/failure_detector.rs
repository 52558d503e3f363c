//! Detects that a leader's process has ended, so that it is replaced without waiting for an
//! election timeout.
//!
//! An election timeout has to guess whether a silent leader is slow or dead. A process that has
//! ended gives clear evidence: its connections break, and its address refuses new ones. Each node
//! checks this for itself. A node with this evidence ends the leader's lease locally and asks for
//! pre-votes, in an order that is the same on all nodes. Only voters with the same evidence grant
//! them. So a single node that cannot reach a live leader changes nothing, because the other nodes'
//! leases still hold. A machine that vanishes silently, or a suspended process, refuses no
//! connections and is left to the timeouts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, RwLock, Weak};
use std::time::Duration;

use bailiwick_locks::{lock, read_lock, write_lock};
use bailiwick_transport::ticks::until_tick;
use bailiwick_types::NodeId;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::MemberId;

/// How often the failure detector checks whether another node has become the leader of one of this
/// node's groups, and so needs watching.
const RECHECK_IDLE: Duration = Duration::from_millis(250);
/// How long the first candidate waits before it asks for votes, so that the other voters have
/// noticed the failure too.
const FIRST_CANDIDATE_DELAY: Duration = Duration::from_millis(5);
/// The extra delay for each further candidate, which avoids split votes. A vote takes two disk
/// syncs. The round-trip time to the failed node is added, as an estimate of the distance between
/// the candidates.
const CANDIDATE_STAGGER: Duration = Duration::from_millis(80);
/// The pause before a candidate that was not elected asks for votes again.
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// The maximum number of times that a candidate asks for votes. By then the normal election
/// timeouts have expired anyway.
const ATTEMPTS: usize = 10;

/// Tracks the leaders whose processes are known to have ended.
#[derive(Default)]
pub(crate) struct LeaderFailureDetector {
    failed: RwLock<BTreeSet<NodeId>>,
    watches: Mutex<BTreeMap<NodeId, Watch>>,
}

/// The background task that detects when another node's process ends. Dropping the `Watch` stops
/// it.
struct Watch {
    address: String,
    task: JoinHandle<()>,
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl LeaderFailureDetector {
    /// Sets the nodes, with their addresses, that are monitored for the end of their process. Stops
    /// monitoring all others.
    pub(crate) fn watch(&self, host: &Weak<Host>, nodes: &BTreeMap<NodeId, String>) {
        let mut watches = lock(&self.watches);
        watches.retain(|node, watch| nodes.get(node) == Some(&watch.address));
        for (node, address) in nodes {
            watches.entry(*node).or_insert_with(|| Watch {
                address: address.clone(),
                task: tokio::spawn(watch(host.clone(), *node)),
            });
        }
    }

    /// Stops watching all nodes.
    pub(crate) fn end(&self) {
        lock(&self.watches).clear();
    }

    /// Returns whether the latest check found that the node's process has ended.
    pub(crate) fn has_failed(&self, node: NodeId) -> bool {
        read_lock(&self.failed).contains(&node)
    }

    /// Records whether a connection attempt found that `node`'s process has ended. Returns `true`
    /// if the node has newly failed.
    fn record_probe(&self, node: NodeId, has_failed: bool) -> bool {
        if has_failed == self.has_failed(node) {
            return false;
        }
        let mut failed = write_lock(&self.failed);
        if has_failed {
            failed.insert(node)
        } else {
            failed.remove(&node);
            false
        }
    }
}

/// Monitors whether another node's process has ended, and starts elections in the groups that it
/// led. Runs for as long as the `Host` exists.
async fn watch(host: Weak<Host>, node: NodeId) {
    loop {
        let Some(host) = host.upgrade() else { return };
        let led = host.led_by(node);
        if led.is_empty() {
            host.failure_detector().record_probe(node, false);
            drop(host);
            sleep(until_tick(RECHECK_IDLE)).await;
            continue;
        }

        let timings = host.timings().clone();
        let dialled = Instant::now();
        let pause = match timeout(timings.election_min, host.links().reach(node)).await {
            Ok(Ok(closed)) => {
                host.failure_detector().record_probe(node, false);
                drop(host);
                closed.await;
                continue;
            }
            Ok(Err(error)) if error.is_refused() => {
                if host.failure_detector().record_probe(node, true) {
                    tracing::warn!(%node, groups = led.len(), "a leader's process has ended");
                    let stagger = CANDIDATE_STAGGER + dialled.elapsed();
                    for group in led {
                        let host = Arc::downgrade(&host);
                        tokio::spawn(stand_for_election(host, group, node, stagger));
                    }
                }

                timings.heartbeat
            }
            // The node is slow or cut off, which is no evidence that its process has ended.
            Ok(Err(_)) | Err(_) => timings.heartbeat / 4,
        };

        drop(host);
        sleep(pause).await;
    }
}

/// Stands for election in a group whose leader's process has ended, after a delay that depends on
/// this node's rank among the candidates.
async fn stand_for_election(
    host: Weak<Host>,
    group: Arc<HostedGroup>,
    failed: NodeId,
    stagger: Duration,
) {
    let Some(rank) = candidate_rank(&group, failed) else {
        return;
    };
    if group.end_lease(failed).await.is_err() {
        return;
    }

    sleep(FIRST_CANDIDATE_DELAY + stagger * rank).await;
    for _ in 0..ATTEMPTS {
        let Some(host) = host.upgrade() else { return };
        if group.leader() != Some(failed) || !host.failure_detector().has_failed(failed) {
            return;
        }
        if !group.machine.serves() {
            return;
        }

        drop(host);

        // This fails only if the group has stopped, and then there is no election to hold.
        if group.raft.trigger().elect(true).await.is_err() {
            return;
        }

        sleep(RETRY_PAUSE).await;
    }
}

/// Returns this node's position in the order of candidates, or `None` if it is not a voter. The
/// order differs between groups, so that a failed node's groups get different leaders.
fn candidate_rank(group: &HostedGroup, failed: NodeId) -> Option<u32> {
    let voters: BTreeSet<MemberId> = group.raft.voter_ids().map(MemberId).collect();
    let candidates: Vec<MemberId> = voters
        .into_iter()
        .filter(|voter| voter.node() != failed)
        .collect();
    let own = candidates.iter().position(|id| *id == group.member)?;
    let first = usize::try_from(group.id.0).unwrap_or(0) % candidates.len();
    let rank = (own + candidates.len() - first) % candidates.len();
    u32::try_from(rank).ok()
}

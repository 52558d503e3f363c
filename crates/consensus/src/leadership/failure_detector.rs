//! Watches the nodes that lead groups here, so that a process that has ended is replaced at once.
//!
//! Election timeouts answer the question whether a silent leader is slow or gone. A process that has
//! ended needs no guess: its connections break, and its address refuses the next dial. Each node looks
//! for itself. Whoever has this evidence ends the leader's lease on itself and, in an order that is the
//! same on all nodes, asks for pre-votes; only voters with the same evidence grant them. One node that
//! cannot reach a living leader therefore changes nothing: the others' leases hold. A host that vanishes
//! without a word, or a process that is suspended, refuses nothing and is left to the timeouts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, RwLock, Weak};
use std::time::Duration;

use bailiwick_types::NodeId;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::locks::{lock, read, write};
use crate::membership::member_id::MemberId;

/// A node that leads nothing here is looked at again after this long.
const RECHECK_IDLE: Duration = Duration::from_millis(250);
/// Before the first candidate asks: the others need the same evidence by then.
const FIRST_CANDIDATE_DELAY: Duration = Duration::from_millis(5);
/// Every further candidate waits this much longer, so that votes are not split. A vote is two syncs. The
/// round trip to the failed node is added, as an estimate of the distance between the candidates.
const CANDIDATE_STAGGER: Duration = Duration::from_millis(80);
/// Pause before a candidate that nobody heard asks again.
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// So often a candidate asks; then the timeouts have run out anyway.
const ATTEMPTS: usize = 10;

/// Which leaders are known to have ended.
#[derive(Default)]
pub(crate) struct LeaderFailureDetector {
    failed: RwLock<BTreeSet<NodeId>>,
    watches: Mutex<BTreeMap<NodeId, Watch>>,
}

/// The task that watches one node; it ends with the detector.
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
    /// Watches exactly these nodes, at these addresses, from now on.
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

    /// Stops watching.
    pub(crate) fn end(&self) {
        lock(&self.watches).clear();
    }

    /// Whether the node's process has ended, as far as this node could see just now.
    pub(crate) fn has_failed(&self, node: NodeId) -> bool {
        read(&self.failed).contains(&node)
    }

    /// Notes what was seen; true when a node has failed that had not before.
    fn note(&self, node: NodeId, has_failed: bool) -> bool {
        if has_failed == self.has_failed(node) {
            return false;
        }
        let mut failed = write(&self.failed);
        if has_failed {
            failed.insert(node)
        } else {
            failed.remove(&node);
            false
        }
    }
}

/// Watches one node for as long as the host lives.
async fn watch(host: Weak<Host>, node: NodeId) {
    loop {
        let Some(host) = host.upgrade() else { return };
        let led = host.led_by(node);
        if led.is_empty() {
            host.failure_detector().note(node, false);
            drop(host);
            sleep(RECHECK_IDLE).await;
            continue;
        }
        let timings = host.timings().clone();
        let dialled = Instant::now();
        let pause = match timeout(timings.election_min, host.links().reach(node)).await {
            Ok(Ok(closed)) => {
                host.failure_detector().note(node, false);
                drop(host);
                closed.await;
                continue;
            }
            Ok(Err(error)) if error.refused() => {
                if host.failure_detector().note(node, true) {
                    tracing::warn!(%node, groups = led.len(), "a leader's process has ended");
                    let stagger = CANDIDATE_STAGGER + dialled.elapsed();
                    for group in led {
                        let host = Arc::downgrade(&host);
                        tokio::spawn(stand_for_election(host, group, node, stagger));
                    }
                }
                timings.heartbeat
            }
            // Slow, or cut off: no evidence.
            Ok(Err(_)) | Err(_) => timings.heartbeat / 4,
        };
        drop(host);
        sleep(pause).await;
    }
}

/// Stands for election in a group whose leader has ended, when this node's rank comes up.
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
        // It only asks; a stopped group has no elections.
        if group.raft.trigger().elect(true).await.is_err() {
            return;
        }
        sleep(RETRY_PAUSE).await;
    }
}

/// This node's rank among the candidates; `None` when it does not vote. The order differs from
/// group to group, so that the groups of a failed node are shared out.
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

//! Simulated clients: edges, operators and readers. Each retries a command until it learns the
//! outcome, and records the answers so that they can be checked.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_shard::{CommandBody, Outcome, Rejection, query, rejection};
use bailiwick_types::{Digest, KeyId, NodeId, SessionId};
use bytes::Bytes;
use tokio::time::{sleep, timeout};

use super::history::Place;
use super::network::ended;
use super::records::{self, Edge, RECORDS};
use super::{Cluster, Group};
use crate::error::{ProposeError, ReadError};

/// How long a client waits for an answer. It is longer than the nodes' own deadlines.
const PATIENCE: Duration = Duration::from_secs(12);
/// The pause before a client resends a command.
const PAUSE: Duration = Duration::from_millis(20);
/// How many answers in 1,000 are lost on their way to the client.
const LOST_ANSWERS: u64 = 30;

/// A block that the vaults have acknowledged to an edge as stored.
struct AcknowledgedBlock {
    sid: SessionId,
    number: u16,
    manifest: Digest,
}

/// Sends a command until its outcome is known. Returns `None` if the simulation ends first.
pub(super) async fn carry_out(
    cluster: &Arc<Cluster>,
    group: &Group,
    command: &Bytes,
) -> Option<Outcome> {
    let mut leader: Option<NodeId> = None;
    while !cluster.is_over() {
        let node = leader
            .take()
            .and_then(|leader| cluster.node(leader))
            .or_else(|| cluster.any_node())?;
        let Some(process) = node.process() else {
            sleep(PAUSE).await;
            continue;
        };

        let _waits = cluster.waiting.clone();
        let propose = process.host.propose(group.id, command.clone());
        let answer = tokio::select! {
            biased;
            () = ended(process.alive.subscribe()) => continue,
            answer = timeout(PATIENCE, propose) => answer,
        };

        match answer {
            Ok(Ok(_)) if cluster.chance.permille(LOST_ANSWERS) => {}
            Ok(Ok(outcome)) => {
                cluster.history.acknowledged(group.shard, command);
                cluster.count(|counts| counts.acknowledged += 1);
                return Some(Outcome::from_bytes(&outcome).unwrap());
            }
            Ok(Err(ProposeError::NotLeader { leader: known })) => {
                leader = known.map(|leader| leader.id);
            }
            Ok(Err(_)) => {}
            Err(_) => {
                let waited = PATIENCE.as_secs();
                cluster
                    .history
                    .record_violation(format!("{} answered nothing for {waited} s", node.id));
                return None;
            }
        }

        sleep(PAUSE).await;
    }

    None
}

/// Sends the commands that prepare a shard to accept blocks, and returns the key id for edges.
/// Returns `None` if the simulation ends first.
pub(super) async fn begin(cluster: &Arc<Cluster>, group: &Group) -> Option<KeyId> {
    let (commands, kid) = records::setup_commands(group.shard);
    for command in commands {
        if let Outcome::Rejected(rejection) = carry_out(cluster, group, &command).await? {
            let shard = group.shard;
            let text = format!("{shard} rejected a command that begins it: {rejection}");
            cluster.history.record_violation(text);
            return None;
        }
    }
    Some(kid)
}

/// Simulates an edge that writes blocks continuously, and finally checks that the replicas have
/// every acknowledged block.
pub(super) async fn write(cluster: Arc<Cluster>, group: Group, edge: &'static str, kid: KeyId) {
    let mut edge = Edge::new(group.shard, edge, kid);
    let mut stored = Vec::new();
    let mut is_open = false;
    while !cluster.is_over() {
        sleep(cluster.pause()).await;
        if !is_open {
            let (command, _) = edge.open(cluster.log_time(&group));
            let outcome = carry_out(&cluster, &group, &command).await;
            is_open = matches!(outcome, Some(Outcome::SessionOpened { .. }));
            continue;
        }

        let Some(block) = edge.block() else { continue };
        let results = match carry_out(&cluster, &group, &block.command).await {
            None => break,
            Some(Outcome::BlocksStored(results)) => results,
            Some(Outcome::Rejected(rejection)) => vec![Err(rejection)],
            Some(_) => Vec::new(),
        };

        match &results[..] {
            [Ok(outcome)] if outcome.duplicates.is_empty() => {
                if group.is_added() {
                    cluster.count(|counts| counts.added_records += RECORDS);
                }

                stored.push(AcknowledgedBlock {
                    sid: block.sid,
                    number: block.number,
                    manifest: block.manifest,
                });
            }
            [
                Err(Rejection::Block(
                    rejection::BlockRejection::Expired { .. }
                    | rejection::BlockRejection::EdgeTime { .. },
                )),
            ] => is_open = false,
            other => {
                let shard = group.shard;
                let number = block.number;
                cluster.history.record_violation(format!(
                    "{shard} answered {other:?} to block {number}, whose predecessors it has"
                ));
                return;
            }
        }
    }

    cluster.until_caught_up().await;
    for node in cluster.members(&group) {
        let Some(view) = node.host().and_then(|host| host.read_local(group.id).ok()) else {
            continue;
        };

        for block in &stored {
            let found = query::manifest_hash(&view, block.sid, block.number).unwrap();
            if found != Some(block.manifest) {
                let shard = group.shard;
                let number = block.number;
                let node = node.id;
                cluster.history.record_violation(format!(
                    "block {number} of {shard} was acknowledged and is not on node {node}"
                ));
            }
        }
    }

    cluster.count(|counts| counts.records += stored.len() as u64 * RECORDS);
}

/// Simulates an operator who keeps enrolling and revoking intake services. Each change adds a leaf
/// to the audit log.
pub(super) async fn enrol(cluster: Arc<Cluster>, group: Group) {
    // Only a home group has an audit log.
    if group.is_added() {
        return;
    }

    for number in 0.. {
        sleep(cluster.pause() * 3).await;

        // Reuse a few names, because the number of enrolled services is limited.
        let service = format!("intake-{}", number % 7);
        let name = service.parse().unwrap();
        let body = match number / 7 % 2 {
            0 => CommandBody::EnrolIntake { name },
            _ => CommandBody::RevokeIntake { name },
        };

        let command = records::command("operator", &format!("{service} {number}"), body);
        match carry_out(&cluster, &group, &command).await {
            None => return,
            Some(Outcome::Accepted) => {}
            Some(other) => {
                let shard = group.shard;
                cluster.history.record_violation(format!(
                    "{shard} answered {other:?} to change {number} of its services"
                ));
                return;
            }
        }
    }
}

/// Simulates a client that sends linearizable reads to random nodes, and records the results.
pub(super) async fn read(cluster: Arc<Cluster>, group: Group) {
    let mut leader: Option<NodeId> = None;
    while !cluster.is_over() {
        sleep(cluster.pause()).await;
        let Some((node, process)) = leader
            .take()
            .and_then(|leader| cluster.node(leader))
            .or_else(|| cluster.any_node())
            .and_then(|node| Some((node.id, node.process()?)))
        else {
            continue;
        };

        let known = cluster.history.known(group.shard);
        let answer = tokio::select! {
            biased;
            () = ended(process.alive.subscribe()) => continue,
            answer = process.host.read(group.id) => answer,
        };
        match answer {
            Ok(view) => {
                // The node's disk may have lost power since the read.
                let Ok(place) = Place::read(&view) else {
                    continue;
                };
                cluster.history.read(node.0, group.shard, known, place);
                cluster.count(|counts| counts.reads += 1);
            }
            Err(ReadError::NotLeader { leader: known }) => leader = known.map(|leader| leader.id),
            Err(_) => {}
        }
    }
}

//! Downloads a group's snapshot from a voter. The download has its own connection, so it does not
//! delay other calls. This module does not verify the snapshot. The file describes itself, and the
//! caller that stores it must check it.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::ClusterDescription;
use bailiwick_api::log::{LogPage, ReadLog};
use bailiwick_api::snapshot::SaveSnapshot;
use bailiwick_transport::{
    CallError, ConnectOptions, Connection, ExpectedPeer, Procedure, StreamError, StreamReceiver,
    StreamSender,
};
use bailiwick_types::{Jurisdiction, NodeId, ShardId, codec};
use bytes::Bytes;
use futures::TryFutureExt;
use futures::future::BoxFuture;
use tokio::time::Instant;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// How long to keep trying voters until one starts to send.
const START_TIMEOUT: Duration = Duration::from_secs(20);
/// The pause between two attempts.
const PAUSE: Duration = Duration::from_millis(200);
/// How long to wait for the first byte. The node writes its whole snapshot before it sends any of
/// it.
const FIRST_BYTE_TIMEOUT: Duration = Duration::from_mins(10);
/// How long to wait between two messages.
const IDLE_TIMEOUT: Duration = Duration::from_mins(1);

/// The reason that a snapshot download failed.
#[derive(Debug, thiserror::Error)]
pub enum SnapshotFailure {
    /// No voter began to send.
    #[error(transparent)]
    Call(#[from] CallFailure),
    /// A node began to send and stopped.
    #[error("node at {address} stopped after {bytes} bytes: {reason}")]
    Interrupted {
        /// The node's address.
        address: String,
        /// Bytes received.
        bytes: u64,
        /// The cause of the interruption.
        reason: String,
    },
    /// Writing the snapshot to this machine's disk failed.
    #[error("cannot save the snapshot")]
    Keep(#[source] std::io::Error),
}

/// Reads a jurisdiction's latest cosigned checkpoint, without verifying it.
///
/// # Errors
/// [`CallFailure`], for instance when the group has no leader.
pub fn cosigned(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<Option<String>, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let from = 0;
    let limit = 0;
    let read = ReadLog { shard, from, limit };
    let asked = cluster.ask_shard(shard, calls::READ_LOG, &read);
    Box::pin(asked.map_ok(|page: LogPage| page.checkpoint))
}

/// Downloads a snapshot, passes its bytes to `keep` in order, and returns their number. The
/// snapshot comes from `node` if given. Otherwise the leader is tried first, then the other voters.
///
/// # Errors
/// Returns [`SnapshotFailure`]. The caller must then discard the bytes received so far.
pub async fn receive(
    cluster: &Cluster,
    asked: &SaveSnapshot,
    node: Option<NodeId>,
    mut keep: impl FnMut(&[u8]) -> std::io::Result<()>,
) -> Result<u64, SnapshotFailure> {
    let (address, _sender, mut receiver, first) = open_stream(cluster, asked, node).await?;
    let mut next = Some(first);
    let mut bytes = 0;
    while let Some(message) = next {
        bytes += message.len() as u64;
        keep(&message).map_err(SnapshotFailure::Keep)?;
        let interrupted = |reason: String| SnapshotFailure::Interrupted {
            address: address.clone(),
            bytes,
            reason,
        };
        next = tokio::time::timeout(IDLE_TIMEOUT, receiver.recv())
            .await
            .map_err(|_| interrupted("silence".to_owned()))?
            .map_err(|error| interrupted(error.to_string()))?;
    }

    Ok(bytes)
}

type OpenStream = (String, StreamSender, StreamReceiver, Bytes);

fn open_stream<'a>(
    cluster: &'a Cluster,
    asked: &'a SaveSnapshot,
    node: Option<NodeId>,
) -> BoxFuture<'a, Result<OpenStream, SnapshotFailure>> {
    Box::pin(async move {
        let operation = Procedure::SaveSnapshot;
        let header: Bytes = codec::encode(asked)
            .map_err(|_| CallFailure::Malformed(operation))?
            .into();
        let description = cluster.describe().await?;
        let addresses = candidates(&description, asked.shard, node)?;
        let until = Instant::now() + START_TIMEOUT;
        let mut attempt = 0;

        let mut named = None;
        loop {
            let next = addresses[attempt % addresses.len()].clone();
            let address: String = named.take().unwrap_or(next);
            attempt += 1;

            let last = match open(cluster, &address, header.clone()).await {
                Ok((sender, receiver, first)) => return Ok((address, sender, receiver, first)),
                Err(AttemptFailure::Refused(Refusal::NotLeader { leader })) => {
                    // Follow a redirect to the leader only if the caller did not choose a node.
                    named = leader
                        .map(|(_, address)| address)
                        .filter(|_| node.is_none());
                    format!("{address} is not the leader")
                }
                Err(AttemptFailure::Refused(refusal)) if !refusal.is_transient() => {
                    return Err(CallFailure::Refused(refusal).into());
                }
                Err(AttemptFailure::Refused(refusal)) => format!("{address}: {refusal}"),
                Err(AttemptFailure::NotAuthorised) => {
                    return Err(CallFailure::NotAuthorised(operation).into());
                }
                Err(AttemptFailure::Unreachable(reason)) => format!("{address}: {reason}"),
            };

            if Instant::now() + PAUSE >= until {
                let outcome_unknown = false;
                return Err(CallFailure::Deadline {
                    outcome_unknown,
                    last,
                }
                .into());
            }

            tokio::time::sleep(PAUSE).await;
        }
    })
}

/// Returns the addresses to try: only `node` if given, and otherwise the leader followed by the
/// other voters.
fn candidates(
    description: &ClusterDescription,
    shard: Option<ShardId>,
    node: Option<NodeId>,
) -> Result<Vec<String>, CallFailure> {
    let missing = |what: String| CallFailure::Refused(Refusal::NotFound(what));
    let address = |id: NodeId| description.node(id).map(|node| node.address.clone());
    if let Some(id) = node {
        let address = address(id).ok_or_else(|| missing(format!("node {id}")))?;
        return Ok(vec![address]);
    }

    let group = description.group(shard).ok_or_else(|| match shard {
        Some(shard) => CallFailure::Refused(Refusal::NoSuchShard(shard)),
        None => missing("the directory".to_owned()),
    })?;
    let leader = group.leader.and_then(address);

    let others = group
        .voters
        .iter()
        .filter(|id| Some(**id) != group.leader)
        .filter_map(|id| address(*id));
    let all: Vec<String> = leader.into_iter().chain(others).collect();
    if all.is_empty() {
        return Err(missing("a voter with an address".to_owned()));
    }

    Ok(all)
}

enum AttemptFailure {
    Refused(Refusal),
    NotAuthorised,
    Unreachable(String),
}

async fn open(
    cluster: &Cluster,
    address: &str,
    header: Bytes,
) -> Result<(StreamSender, StreamReceiver, Bytes), AttemptFailure> {
    let unreachable =
        |error: &dyn std::fmt::Display| AttemptFailure::Unreachable(error.to_string());
    let tls = cluster.tls();
    let options = ConnectOptions::default();
    let connection = Connection::connect(address, tls, ExpectedPeer::vault(), options)
        .await
        .map_err(|error| unreachable(&error))?;
    let (sender, mut receiver) = connection
        .open(Procedure::SaveSnapshot, header)
        .await
        .map_err(|error| unreachable(&error))?;
    let first = tokio::time::timeout(FIRST_BYTE_TIMEOUT, receiver.recv())
        .await
        .map_err(|_| unreachable(&"timed out waiting for the first byte"))?;

    match first {
        Ok(Some(first)) => Ok((sender, receiver, first)),
        Ok(None) => Err(unreachable(&"the answer was empty")),
        Err(StreamError::Refused(CallError::NotAuthorised)) => Err(AttemptFailure::NotAuthorised),
        Err(StreamError::Refused(CallError::Refused { message, .. })) => {
            match codec::decode(&message) {
                Ok(refusal) => Err(AttemptFailure::Refused(refusal)),
                Err(_) => Err(unreachable(&"malformed refusal")),
            }
        }
        Err(error) => Err(unreachable(&error)),
    }
}

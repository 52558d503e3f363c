//! Sends an edge's blocks, in one message for each vault.
//!
//! Each group's blocks are a call of their own, with its own retries. A call waits for one turn of
//! the scheduler, and then shares a message with the other calls for the same vault. That message
//! opens a stream, so that each reply comes as soon as its group has answered, and a stuck group
//! delays no other. A call without company is sent in the usual way.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

#[cfg(feature = "full")]
use bailiwick_api::blocks::{AppendBlocks, BlockResult};
use bailiwick_api::blocks::{SHARED_BYTES, SHARED_CALLS, SharedReply};
use bailiwick_transport::{CallError, Connection, Procedure, StreamError};
use bailiwick_types::{Name, codec};
use bytes::Bytes;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout_at};

#[cfg(feature = "full")]
use super::{CallFailure, Cluster, SendError, decode_reply};
use crate::lock;

/// The calls that are about to be sent.
#[derive(Default)]
pub(super) struct Outbox {
    /// The waiting calls, by the name of their vault.
    waiting: Mutex<BTreeMap<Name, Vec<WaitingCall>>>,
}

/// A call in the outbox. Dropping it tells its caller to send it alone.
struct WaitingCall {
    payload: Bytes,
    until: Instant,
    reply: oneshot::Sender<Result<Bytes, CallError>>,
}

#[cfg(feature = "full")]
impl Cluster {
    /// Sends blocks to their group's leader, and retries until the deadline. Returns that vault's
    /// name, and one result for each block.
    ///
    /// # Errors
    /// [`SendError`], if the call failed as a whole.
    #[doc(hidden)]
    pub async fn append_blocks(
        &self,
        message: &AppendBlocks,
    ) -> Result<(Name, Vec<BlockResult>), SendError> {
        self.call_with_blocks(message).await.map_err(SendError::new)
    }

    async fn call_with_blocks(
        &self,
        message: &AppendBlocks,
    ) -> Result<(Name, Vec<BlockResult>), CallFailure> {
        let procedure = Procedure::AppendBlocks;
        let payload =
            codec::encode_exact(message).map_err(|_| CallFailure::Malformed(procedure))?;
        let (vault, reply) = self
            .call_bytes(
                Some(message.shard),
                procedure,
                payload.into(),
                Duration::ZERO,
            )
            .await?;
        let results: Vec<BlockResult> = decode_reply(procedure, &reply)?;
        if results.len() != message.blocks.len() {
            return Err(CallFailure::Malformed(procedure));
        }

        Ok((vault, results))
    }
}

impl Outbox {
    /// Makes one attempt at a call of `Procedure::AppendBlocks`, like [`Connection::call`].
    pub(super) async fn call(
        &self,
        connection: &Connection,
        payload: Bytes,
        deadline: Duration,
    ) -> Result<Bytes, CallError> {
        let until = Instant::now() + deadline;
        let vault = &connection.peer().id;
        let (reply, answer) = oneshot::channel();
        let call = WaitingCall {
            payload: payload.clone(),
            until,
            reply,
        };
        lock(&self.waiting)
            .entry(vault.clone())
            .or_default()
            .push(call);

        tokio::task::yield_now().await;
        let waiting = lock(&self.waiting).remove(vault).unwrap_or_default();
        for calls in into_messages(waiting) {
            // The other callers must get their replies even if this one gives up.
            tokio::spawn(send_shared(connection.clone(), calls));
        }

        match timeout_at(until, answer).await {
            Ok(Ok(result)) => result,
            Ok(Err(_)) => {
                let left = until
                    .saturating_duration_since(Instant::now())
                    .max(Duration::from_millis(1));
                connection
                    .call(Procedure::AppendBlocks, payload, left)
                    .await
            }
            Err(_) => Err(CallError::Deadline),
        }
    }
}

/// Divides calls into messages of at least two, and drops the calls that are left over.
fn into_messages(waiting: Vec<WaitingCall>) -> Vec<Vec<WaitingCall>> {
    let mut messages: Vec<Vec<WaitingCall>> = Vec::new();
    let mut bytes = 0;
    for call in waiting.into_iter().filter(|call| !call.reply.is_closed()) {
        bytes += call.payload.len();
        match messages.last_mut() {
            Some(calls) if bytes <= SHARED_BYTES && calls.len() < SHARED_CALLS => calls.push(call),
            _ => {
                bytes = call.payload.len();
                messages.push(vec![call]);
            }
        }
    }
    messages.retain(|calls| calls.len() > 1);
    messages
}

/// Sends calls in one message, and gives each caller its reply or an error.
async fn send_shared(connection: Connection, calls: Vec<WaitingCall>) {
    let payloads: Vec<&Bytes> = calls.iter().map(|call| &call.payload).collect();
    let until = calls.iter().map(|call| call.until).max();
    let (Ok(header), Some(until)) = (codec::encode_exact(&payloads), until) else {
        return;
    };

    let mut calls: Vec<Option<WaitingCall>> = calls.into_iter().map(Some).collect();
    let error = match timeout_at(until, exchange(&connection, header.into(), &mut calls)).await {
        // Nothing has run, for example because the vault has too many streams.
        Ok(Err(error)) if !error.outcome_unknown() => return,
        Ok(Err(error)) => error,
        // A call that has no reply by the end of the stream may still have been carried out.
        Ok(Ok(())) => CallError::Closed,
        Err(_) => CallError::Deadline,
    };
    for call in calls.into_iter().flatten() {
        let _ = call.reply.send(Err(error.clone()));
    }
}

/// Opens the stream, and removes each call from `calls` when it has been answered.
async fn exchange(
    connection: &Connection,
    header: Bytes,
    calls: &mut [Option<WaitingCall>],
) -> Result<(), CallError> {
    let (mut sender, mut receiver) = connection.open(Procedure::AppendRecords, header).await?;
    // This fails if the vault has already ended the stream. The receiver then has the reason.
    let _: Result<(), StreamError> = sender.finish().await;
    while let Some(message) = receiver.recv().await? {
        let (index, result): SharedReply =
            codec::decode(&message).map_err(|_| CallError::Internal)?;
        if let Some(call) = calls.get_mut(usize::from(index)).and_then(Option::take) {
            // Clients do not read a refusal's code.
            let result = result.map_err(|message| CallError::Refused { code: 0, message });
            let _ = call.reply.send(result);
        }
    }
    Ok(())
}

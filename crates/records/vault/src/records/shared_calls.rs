//! Serves the message in which an edge sends its blocks for several groups: see
//! [`bailiwick_api::blocks`]. The calls in it run side by side, each as if it had come alone.

use std::sync::Arc;

use bailiwick_api::Refusal;
use bailiwick_api::blocks::{SHARED_BYTES, SHARED_CALLS, SharedReply};
use bailiwick_transport::{Handler, Procedure, StreamSender};
use bailiwick_types::{Identity, codec};
use bytes::Bytes;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use tokio::time::Instant;

use crate::messages::encode_message;

/// Passes each call in `header` to the handler, and sends each reply as soon as it is ready.
///
/// # Errors
/// Fails only if the header is malformed, and no call has then run. Edges rely on that.
pub(crate) async fn serve(
    handler: &impl Handler,
    peer: &Arc<Identity>,
    header: &Bytes,
    mut sender: StreamSender,
) -> Result<(), Refusal> {
    let payloads: Vec<&[u8]> =
        codec::decode_borrowed(header).map_err(|error| Refusal::Malformed(error.to_string()))?;
    let bytes: usize = payloads.iter().map(|payload| payload.len()).sum();
    if payloads.len() > SHARED_CALLS || bytes > SHARED_BYTES {
        let reason =
            format!("a message can have at most {SHARED_CALLS} calls and {SHARED_BYTES} bytes");
        return Err(Refusal::Malformed(reason));
    }

    let mut answers = FuturesUnordered::new();
    for (index, payload) in (0_u16..).zip(payloads) {
        let peer = peer.clone();
        let payload = header.slice_ref(payload);

        // A vault ignores this deadline. Each proposal has its own.
        let answer = handler.call(peer, Procedure::AppendBlocks, payload, Instant::now());
        answers.push(answer.map(move |answer| (index, answer)));
    }

    while let Some((index, answer)) = answers.next().await {
        let reply: SharedReply = (index, answer.map_err(|refusal| refusal.message));

        // The edge treats a call without a reply as one whose outcome is unknown.
        let Ok(reply) = encode_message(&reply) else {
            continue;
        };
        if sender.send(reply).await.is_err() {
            break;
        }
    }

    Ok(())
}

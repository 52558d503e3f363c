//! Streams between two ends in the same process, without a connection.
//!
//! They are for simulated networks, which decide how long each message takes and when a stream
//! breaks. The sender and receiver types, the flow control and the way a stream ends are the same
//! as on a real connection.

use std::collections::VecDeque;
use std::future::pending;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use crate::duplex::Link;
use crate::error::Refusal;
use crate::frame::{Frame, refusal_frame};
use crate::stream::{StreamReceiver, StreamSender, StreamState};
use crate::wire::{Outbound, QueuedFrame};

/// The id of the only stream on an in-memory link.
const STREAM: u64 = 1;

/// A callback that returns the next message's delay, or `None` to break the stream.
pub type Delay = Box<dyn FnMut() -> Option<Duration> + Send>;

/// Opens a stream to a handler in this process, and returns the caller's sender and receiver.
/// `there` delays the caller's messages and `back` the handler's. Messages in one direction keep
/// their order. The stream breaks when `broken` resolves. Must be called within a tokio runtime.
pub fn open_in_memory<H>(
    there: Delay,
    back: Delay,
    broken: BoxFuture<'static, ()>,
    handler: H,
) -> (StreamSender, StreamReceiver)
where
    H: FnOnce(StreamSender, StreamReceiver) -> BoxFuture<'static, Result<(), Refusal>>,
{
    let (from_caller, caller_frames) = Outbound::channel();
    let (from_callee, callee_frames) = Outbound::channel();
    let caller = Link::new(from_caller);
    let callee = Link::new(from_callee);

    // With an owner, the stream's sender and receiver abort the stream when they are dropped, as a
    // real client's do.
    let (near, sender, receiver) = StreamState::new(STREAM, &caller, Some(Arc::new(())));
    let (far, far_sender, far_receiver) = StreamState::new(STREAM, &callee, None);
    for (link, state) in [(&caller, near), (&callee, far.clone())] {
        link.add_stream(STREAM, state, 1)
            .expect("a new link takes its first stream");
    }

    let ends = [Arc::downgrade(&caller), Arc::downgrade(&callee)];
    let [near, far_end] = ends.clone();
    tokio::spawn(carry(caller_frames, there, [near.clone(), far_end.clone()]));
    tokio::spawn(carry(callee_frames, back, [far_end, near]));

    let handled = handler(far_sender, far_receiver);
    tokio::spawn(async move {
        let ended = tokio::select! {
            biased;
            () = far.given_up.cancelled() => Ok(()),
            () = broken => {
                ends.iter().filter_map(Weak::upgrade).for_each(|link| link.close());
                Ok(())
            }
            ended = handled => ended,
        };

        let frames = match ended {
            _ if far.given_up.is_cancelled() => Vec::new(),
            Ok(()) => far.closing_frames(),
            Err(refusal) => vec![refusal_frame(STREAM, &refusal)],
        };

        for frame in frames {
            // Sending fails if the stream is broken, and then there is no receiver to notify.
            let _ = callee.outbound.send(frame).await;
        }

        callee.forget_stream(STREAM);
    });

    (sender, receiver)
}

/// Delivers frames from the first of `ends` to the second, with delays, until the stream breaks or
/// all senders are dropped.
async fn carry(mut frames: mpsc::Receiver<QueuedFrame>, mut delay: Delay, ends: [Weak<Link>; 2]) {
    let mut under_way: VecDeque<(Instant, Frame)> = VecDeque::new();
    let mut is_open = true;
    while is_open || !under_way.is_empty() {
        let next = under_way.front().map(|(arrives, _)| *arrives);
        let arrival = async {
            match next {
                Some(next) => sleep_until(next).await,
                None => pending().await,
            }
        };

        tokio::select! {
            biased;
            () = arrival => {
                let arrived = under_way.pop_front().zip(ends[1].upgrade());
                if let Some(((_, frame), to)) = arrived
                    && to.stream_frame(frame).is_err()
                {
                    break;
                }
            }
            queued = frames.recv(), if is_open => match queued {
                None => is_open = false,
                Some(queued) => {
                    let Some(delay) = delay() else { break };
                    let arrives = Instant::now() + delay;
                    // A message never overtakes an earlier one.
                    let last = under_way.back().map_or(arrives, |(last, _)| *last);
                    under_way.push_back((arrives.max(last), queued.into_frame()));
                }
            },
        }
    }

    if is_open || !under_way.is_empty() {
        ends.iter()
            .filter_map(Weak::upgrade)
            .for_each(|link| link.close());
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::error::{CallError, StreamError};

    fn after(ms: u64) -> Delay {
        Box::new(move || Some(Duration::from_millis(ms)))
    }

    /// A handler that echoes each message, and answers the message "no" with a refusal.
    fn echo(
        mut sender: StreamSender,
        mut receiver: StreamReceiver,
    ) -> BoxFuture<'static, Result<(), Refusal>> {
        Box::pin(async move {
            while let Ok(Some(message)) = receiver.recv().await {
                if message == "no" {
                    return Err(Refusal::new(7, "no"));
                }
                // The caller may be gone.
                let _ = sender.send(message).await;
            }
            Ok(())
        })
    }

    #[tokio::test]
    async fn a_stream_in_memory_ends_as_one_on_a_connection_does() {
        let (mut sender, mut receiver) =
            open_in_memory(after(1), after(1), Box::pin(pending()), echo);
        for message in ["a", "b"] {
            sender
                .send(Bytes::from_static(message.as_bytes()))
                .await
                .expect("the stream is open");
        }

        assert_eq!(receiver.recv().await, Ok(Some(Bytes::from_static(b"a"))));
        assert_eq!(receiver.recv().await, Ok(Some(Bytes::from_static(b"b"))));
        sender.finish().await.expect("the stream is open");
        assert_eq!(receiver.recv().await, Ok(None));

        let (mut sender, mut receiver) =
            open_in_memory(after(1), after(1), Box::pin(pending()), echo);
        sender
            .send(Bytes::from_static(b"no"))
            .await
            .expect("the stream is open");

        let refused = CallError::Refused {
            code: 7,
            message: Bytes::from_static(b"no"),
        };
        assert_eq!(receiver.recv().await, Err(StreamError::Refused(refused)));
    }

    #[tokio::test]
    async fn a_broken_stream_fails_at_both_ends() {
        let breaks = Box::new(|| None);
        let (mut sender, mut receiver) =
            open_in_memory(breaks, after(1), Box::pin(pending()), echo);
        sender
            .send(Bytes::from_static(b"a"))
            .await
            .expect("it breaks under way");
        assert_eq!(receiver.recv().await, Err(StreamError::Closed));

        let broken = Box::pin(tokio::time::sleep(Duration::from_millis(1)));
        let (_sender, mut receiver) = open_in_memory(after(1), after(1), broken, echo);
        assert_eq!(receiver.recv().await, Err(StreamError::Closed));
    }
}

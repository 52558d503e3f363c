//! The sending and receiving halves of a stream: ordered messages with credit-based flow control,
//! so that a slow reader holds up only its own sender.
//!
//! A sender may send a whole message while it has any credit left, so at most
//! [`STREAM_WINDOW_BYTES`] plus one message are unread. On the client, dropping a half before its
//! direction has ended aborts the stream. On the server, the stream ends when the handler returns.

use std::sync::atomic::{AtomicBool, AtomicI64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock};

use bailiwick_locks::lock;
use bailiwick_types::limits::MESSAGE_BYTES;
use bytes::Bytes;
use tokio::sync::{Notify, mpsc};
use tokio_util::sync::CancellationToken;

use crate::duplex::Link;
use crate::error::StreamError;
use crate::frame::{Frame, Kind};
use crate::limits::{CREDIT_STEP_BYTES, MESSAGE_OVERHEAD_BYTES, STREAM_WINDOW_BYTES};

/// Returns the number of bytes that a message counts against its stream's flow-control window.
fn cost(message_bytes: usize) -> usize {
    message_bytes + MESSAGE_OVERHEAD_BYTES
}

fn signed(bytes: usize) -> i64 {
    i64::try_from(bytes).unwrap_or(i64::MAX)
}

enum Inbound {
    Message(Bytes),
    End,
    Failed(StreamError),
}

/// The state of one stream, shared by the connection's reader task and the stream's sender and
/// receiver.
pub(crate) struct StreamState {
    id: u64,
    link: Arc<Link>,
    inbound: Mutex<Option<mpsc::UnboundedSender<Inbound>>>,
    /// The number of received bytes that still count against the stream's flow-control window.
    unread: AtomicUsize,
    credit: AtomicI64,
    credit_came: Notify,
    failed: OnceLock<StreamError>,
    local_ended: AtomicBool,
    remote_ended: AtomicBool,
    /// Cancelled when the peer aborts the stream, or the stream fails.
    pub(crate) given_up: CancellationToken,
}

/// The error for a peer that sent more data on a stream than flow control allowed.
#[derive(Debug)]
pub(crate) struct CreditExceeded;

impl StreamState {
    /// Creates a stream's shared state, sender and receiver. On a client, `owner` keeps the
    /// connection open while the sender or the receiver exists. On a server it is `None`, and
    /// dropping either has no effect.
    pub(crate) fn new(
        id: u64,
        link: &Arc<Link>,
        owner: Option<Arc<dyn Send + Sync>>,
    ) -> (Arc<Self>, StreamSender, StreamReceiver) {
        let (inbound, queue) = mpsc::unbounded_channel();
        let state = Arc::new(Self {
            id,
            link: link.clone(),
            inbound: Mutex::new(Some(inbound)),
            unread: AtomicUsize::new(0),
            credit: AtomicI64::new(signed(STREAM_WINDOW_BYTES)),
            credit_came: Notify::new(),
            failed: OnceLock::new(),
            local_ended: AtomicBool::new(false),
            remote_ended: AtomicBool::new(false),
            given_up: CancellationToken::new(),
        });

        let sender = StreamSender {
            state: state.clone(),
            owner: owner.clone(),
        };
        let receiver = StreamReceiver {
            state: state.clone(),
            queue,
            uncredited: 0,
            outcome: None,
            owner,
        };
        (state, sender, receiver)
    }

    /// Queues a stream message from the peer, or fails if the peer has exceeded the flow-control
    /// window.
    pub(crate) fn data(&self, message: Bytes) -> Result<(), CreditExceeded> {
        let before = self.unread.fetch_add(cost(message.len()), Ordering::AcqRel);
        if before >= STREAM_WINDOW_BYTES {
            return Err(CreditExceeded);
        }
        self.push(Inbound::Message(message));
        Ok(())
    }

    /// Records that the peer has finished sending.
    pub(crate) fn end(&self) {
        self.remote_ended.store(true, Ordering::Release);
        self.push(Inbound::End);
        *lock(&self.inbound) = None;
        self.forget_if_over();
    }

    /// Allows this side to send `bytes` more on the stream, because the peer has read that much.
    /// The allowed total never exceeds the flow-control window.
    pub(crate) fn credit(&self, bytes: u32) {
        let window = signed(STREAM_WINDOW_BYTES);
        let add = i64::from(bytes);
        let _ = self
            .credit
            .try_update(Ordering::AcqRel, Ordering::Acquire, |credit| {
                Some(credit.saturating_add(add).min(window))
            });
        self.credit_came.notify_one();
    }

    /// Makes both the sender and the receiver of the stream fail with `error`.
    pub(crate) fn fail(&self, error: StreamError) {
        self.push(Inbound::Failed(error.clone()));
        *lock(&self.inbound) = None;
        // Only the first failure is reported.
        let _ = self.failed.set(error);
        self.credit_came.notify_one();
        self.given_up.cancel();
    }

    /// Returns the frames that the server must send to end the stream after its handler has
    /// returned.
    #[cfg(feature = "full")]
    pub(crate) fn closing_frames(&self) -> Vec<Frame> {
        let mut frames = Vec::new();
        if !self.local_ended.swap(true, Ordering::AcqRel) {
            frames.push(Frame::new(Kind::End, self.id, Bytes::new()));
        }
        if !self.remote_ended.load(Ordering::Acquire) {
            frames.push(Frame::new(Kind::Reset, self.id, Bytes::new()));
        }
        frames
    }

    fn push(&self, item: Inbound) {
        if let Some(inbound) = lock(&self.inbound).as_ref() {
            // If the stream's receiver has been dropped, the incoming message or event is
            // discarded.
            let _ = inbound.send(item);
        }
    }

    fn is_over(&self) -> bool {
        self.failed.get().is_some()
            || (self.local_ended.load(Ordering::Acquire)
                && self.remote_ended.load(Ordering::Acquire))
    }

    /// Removes the stream from a client's table once both directions have ended. On a server, the
    /// stream's task removes it.
    fn forget_if_over(&self) {
        if self.is_over() {
            self.link.forget_stream(self.id);
        }
    }

    fn give_up(&self) {
        if !self.is_over() {
            self.link
                .outbound
                .try_send(Frame::new(Kind::Reset, self.id, Bytes::new()));
            self.fail(StreamError::Finished);
        }
        self.link.forget_stream(self.id);
    }
}

/// The sending half of a stream.
pub struct StreamSender {
    state: Arc<StreamState>,
    owner: Option<Arc<dyn Send + Sync>>,
}

bailiwick_types::debug_as!(StreamSender as sender: "StreamSender({})", sender.state.id);

impl StreamSender {
    /// Sends one message of at most [`MESSAGE_BYTES`], waiting for credit and for room in the
    /// connection's queue. If this is cancelled, the message is not sent but its credit may be
    /// lost, so abandon the stream afterwards.
    ///
    /// # Errors
    /// Returns a [`StreamError`] if the stream has ended or failed, or the message is too long.
    pub async fn send(&mut self, message: Bytes) -> Result<(), StreamError> {
        self.send_message(message, Vec::new()).await
    }

    /// Works like [`StreamSender::send`], for a message that consists of these pieces. They are not
    /// copied together first.
    ///
    /// # Errors
    /// As [`StreamSender::send`].
    pub async fn send_pieces(&mut self, pieces: Vec<Bytes>) -> Result<(), StreamError> {
        self.send_message(Bytes::new(), pieces).await
    }

    async fn send_message(&mut self, start: Bytes, rest: Vec<Bytes>) -> Result<(), StreamError> {
        let length = start.len() + rest.iter().map(Bytes::len).sum::<usize>();
        if length > MESSAGE_BYTES {
            return Err(StreamError::TooLarge { length });
        }
        if self.state.local_ended.load(Ordering::Acquire) {
            return Err(StreamError::Finished);
        }

        loop {
            if let Some(error) = self.state.failed.get() {
                return Err(error.clone());
            }

            // No wakeup is lost between this check and the wait, because `Notify` stores a permit.
            if self.state.credit.load(Ordering::Acquire) > 0 {
                break;
            }

            self.state.credit_came.notified().await;
        }

        self.state
            .credit
            .fetch_sub(signed(cost(length)), Ordering::AcqRel);
        self.transmit(Kind::Data, start, rest).await
    }

    /// Finishes sending. The peer's receiver sees the end after the last message.
    ///
    /// # Errors
    /// Returns a [`StreamError`] if the stream has already failed.
    pub async fn finish(&mut self) -> Result<(), StreamError> {
        if let Some(error) = self.state.failed.get() {
            return Err(error.clone());
        }
        if self.state.local_ended.swap(true, Ordering::AcqRel) {
            return Ok(());
        }
        self.transmit(Kind::End, Bytes::new(), Vec::new()).await?;
        if self.owner.is_some() {
            self.state.forget_if_over();
        }
        Ok(())
    }

    async fn transmit(
        &self,
        kind: Kind,
        start: Bytes,
        rest: Vec<Bytes>,
    ) -> Result<(), StreamError> {
        self.state
            .link
            .outbound
            .send_with_pieces(Frame::new(kind, self.state.id, start), rest)
            .await
            .map_err(|_| StreamError::Closed)
    }
}

impl Drop for StreamSender {
    fn drop(&mut self) {
        if self.owner.is_some() && !self.state.local_ended.load(Ordering::Acquire) {
            self.state.give_up();
        }
    }
}

/// The receiving half of a stream.
pub struct StreamReceiver {
    state: Arc<StreamState>,
    queue: mpsc::UnboundedReceiver<Inbound>,
    uncredited: usize,
    outcome: Option<Result<(), StreamError>>,
    owner: Option<Arc<dyn Send + Sync>>,
}

bailiwick_types::debug_as!(StreamReceiver as receiver: "StreamReceiver({})", receiver.state.id);

impl StreamReceiver {
    /// Returns the next message in order, or `None` once the peer has finished sending. Calling
    /// this also returns the credit for earlier messages to the peer. It is cancel safe.
    ///
    /// # Errors
    /// Returns a [`StreamError`] if the stream was refused or aborted by the peer, or the
    /// connection closed. The messages received so far are then incomplete.
    pub async fn recv(&mut self) -> Result<Option<Bytes>, StreamError> {
        if let Some(outcome) = &self.outcome {
            return outcome.clone().map(|()| None);
        }
        if self.uncredited >= CREDIT_STEP_BYTES {
            self.return_credit().await;
        }

        let outcome = match self.queue.recv().await {
            Some(Inbound::Message(message)) => {
                self.uncredited += cost(message.len());
                return Ok(Some(message));
            }
            Some(Inbound::End) => Ok(()),
            Some(Inbound::Failed(error)) => Err(error),
            None => Err(StreamError::Closed),
        };
        self.outcome.insert(outcome).clone().map(|()| None)
    }

    async fn return_credit(&mut self) {
        // Free the bytes in the flow-control window before telling the peer, because the peer may
        // send more at once. If this is cancelled before the peer is told, undo it, so that the
        // bytes are neither lost nor freed twice.
        let bytes = self.uncredited;
        let state = self.state.clone();
        state.unread.fetch_sub(bytes, Ordering::AcqRel);
        let undo = Undo(|| {
            state.unread.fetch_add(bytes, Ordering::AcqRel);
        });
        let frame = Frame::credit(state.id, u32::try_from(bytes).unwrap_or(u32::MAX));
        // If the connection is closed, the receive queue reports it.
        let _ = state.link.outbound.send(frame).await;
        std::mem::forget(undo);
        self.uncredited = 0;
    }
}

struct Undo<F: FnMut()>(F);

impl<F: FnMut()> Drop for Undo<F> {
    fn drop(&mut self) {
        (self.0)();
    }
}

impl Drop for StreamReceiver {
    fn drop(&mut self) {
        if self.owner.is_some() && !self.state.remote_ended.load(Ordering::Acquire) {
            self.state.give_up();
        }
    }
}

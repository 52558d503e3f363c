//! Serves one authenticated connection: authorises its calls and streams, enforces deadlines, and
//! closes it at its maximum age.
//!
//! One task reads frames, and each call and stream runs in its own task, which ends with the
//! connection. Reading pauses while the limits on calls are reached. Streams above their limit are
//! refused instead, because a paused reader could not deliver the credit that running streams need
//! to finish.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_types::Identity;
use bailiwick_types::limits::MESSAGE_BYTES;
use bytes::Bytes;
use futures::FutureExt;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep, timeout_at};
use tokio_util::sync::CancellationToken;

use crate::authorisation::allowed;
use crate::counters::RefusalReason;
use crate::duplex::{AddStream, Link, StreamFrameError};
use crate::frame::{ErrorClass, Frame, FrameError, Kind, error_frame, refusal_frame};
use crate::limits::{
    CALL_BYTES_PER_CONNECTION, DEADLINE_CEILING, FRAME_BYTES, SNAPSHOT_AGE, SNAPSHOT_CHECK_PERIOD,
    STREAMS_PER_CONNECTION,
};
use crate::operation::{Procedure, RETIRED_CODES};
use crate::server::{Context, Place, Reader, Writer};
use crate::stream::StreamState;
use crate::validity::{NoLongerValid, Validity};
use crate::wire::{ReadError, WriterEnd, WriterTiming, spawn_writer};

/// The refusal of an operation that this process does not know or does not serve.
const NOT_SERVED: (RefusalReason, ErrorClass) = (RefusalReason::NotServed, ErrorClass::NotServed);

/// Serves a connection until it ends. Returns the reason if it was the server that closed it.
pub(crate) async fn run(
    context: Arc<Context>,
    place: Place,
    writer: Writer,
    mut reader: Reader,
) -> Option<RefusalReason> {
    let stop = context.stop.child_token();
    let timing = WriterTiming {
        keepalive: context
            .options
            .keepalive
            .min(context.options.idle_timeout / 3),
        stall: context.options.idle_timeout,
    };
    let (outbound, writer) = spawn_writer(writer, timing, stop.clone());
    let link = Link::new(outbound);

    let in_flight = context.options.calls_in_flight_per_connection.max(1);
    let session = Session {
        peer: place.peer.clone(),
        link: link.clone(),
        stop: stop.clone(),
        in_flight: Arc::new(Semaphore::new(in_flight)),
        call_bytes: Arc::new(Semaphore::new(CALL_BYTES_PER_CONNECTION)),
        snapshots: Arc::default(),
        context: context.clone(),
    };
    let reason = tokio::select! {
        reason = session.read(&mut reader) => reason,
        reason = session.age(&place.validity) => Some(reason),
        () = stop.cancelled() => None,
    };

    stop.cancel();
    link.close();
    match writer.await {
        Ok(WriterEnd::Stalled) => reason.or(Some(RefusalReason::WriteStalled)),
        _ => reason,
    }
}

struct Session {
    context: Arc<Context>,
    peer: Arc<Identity>,
    link: Arc<Link>,
    stop: CancellationToken,
    in_flight: Arc<Semaphore>,
    call_bytes: Arc<Semaphore>,
    /// Cloned by each stream that carries a snapshot, so that the reference count shows whether one
    /// is in progress.
    snapshots: Arc<()>,
}

/// The semaphore permits by which a running call counts against its connection's limits on calls
/// and bytes.
struct Permits {
    _call: OwnedSemaphorePermit,
    _bytes: OwnedSemaphorePermit,
}

impl Session {
    async fn read(&self, reader: &mut Reader) -> Option<RefusalReason> {
        let idle = self.context.options.idle_timeout;
        loop {
            let handled = match reader.next(FRAME_BYTES, idle).await {
                Ok(frame) => self.handle(frame).await,
                Err(ReadError::End | ReadError::Io(_)) => return None,
                Err(ReadError::Idle) => return Some(RefusalReason::Idle),
                Err(ReadError::Frame(error)) => Err(error.into()),
            };

            match handled {
                Ok(()) => {}
                Err(StreamFrameError::Credit) => return Some(RefusalReason::Credit),
                Err(StreamFrameError::Frame(error)) => {
                    tracing::debug!(peer = %self.peer, %error, "protocol error by the peer");
                    return Some(RefusalReason::Frame);
                }
            }
        }
    }

    /// Waits until the connection is too old, or its certificates are no longer valid. If the end
    /// is known in advance, the peer is first told to send no new calls on it.
    async fn age(&self, validity: &Validity) -> RefusalReason {
        let options = &self.context.options;
        let reason = tokio::select! {
            () = sleep(options.maximum_age) => RefusalReason::Age,
            () = validity.ending(options.age_grace) => RefusalReason::CertificateWithdrawn,
            invalidated = validity.invalidated() => return self.withdrawn(&invalidated),
        };
        self.link
            .outbound
            .try_send(Frame::new(Kind::Reset, 0, Bytes::new()));

        let rest = async {
            sleep(options.age_grace).await;
            if reason == RefusalReason::Age {
                self.snapshots_end().await;
            }
        };

        tokio::select! {
            () = rest => reason,
            invalidated = validity.invalidated() => self.withdrawn(&invalidated),
        }
    }

    /// Waits until no snapshot is being received, for at most `SNAPSHOT_AGE`. Loading a large
    /// group's snapshot takes hours, and an interrupted transfer has to start over.
    async fn snapshots_end(&self) {
        let until = Instant::now() + SNAPSHOT_AGE;
        while Arc::strong_count(&self.snapshots) > 1 && Instant::now() < until {
            sleep(SNAPSHOT_CHECK_PERIOD).await;
        }
    }

    fn withdrawn(&self, error: &NoLongerValid) -> RefusalReason {
        tracing::warn!(peer = %self.peer, error = error as &dyn std::error::Error, "connection closed");
        RefusalReason::CertificateWithdrawn
    }

    async fn handle(&self, frame: Frame) -> Result<(), StreamFrameError> {
        match (frame.kind, frame.stream) {
            (Kind::Credit, 0) => Ok(()),
            (_, 0) => Err(FrameError::Unexpected(frame.kind).into()),
            (Kind::Call, _) => {
                self.call(frame).await;
                Ok(())
            }
            (Kind::Open, _) => self.open(frame).await,
            (Kind::Data | Kind::End | Kind::Credit | Kind::Reset, _) => {
                self.link.stream_frame(frame)
            }
            (kind, _) => Err(FrameError::Unexpected(kind).into()),
        }
    }

    /// Checks that the operation exists, that the peer's role may call it, and that this process
    /// serves it. Every call and stream passes through here.
    fn authorise(&self, code: u16) -> Result<Procedure, (RefusalReason, ErrorClass)> {
        let operation = Procedure::from_code(code).ok_or(NOT_SERVED)?;
        let is_beyond_courier = self.peer.is_courier() && operation != Procedure::PublishBundle;
        if !allowed(self.peer.role, operation) || is_beyond_courier {
            return Err((RefusalReason::NotAuthorised, ErrorClass::NotAuthorised));
        }
        if operation.served_by() != self.context.role {
            return Err(NOT_SERVED);
        }
        Ok(operation)
    }

    async fn permits(&self, bytes: usize) -> Option<Permits> {
        let bytes = u32::try_from(bytes.clamp(1, CALL_BYTES_PER_CONNECTION)).ok()?;
        let call = self.in_flight.clone().acquire_owned().await.ok()?;
        let bytes = self
            .call_bytes
            .clone()
            .acquire_many_owned(bytes)
            .await
            .ok()?;
        Some(Permits {
            _call: call,
            _bytes: bytes,
        })
    }

    async fn call(&self, frame: Frame) {
        let arrived = Instant::now();
        let Some(permits) = self.permits(frame.payload.len()).await else {
            return;
        };

        let id = frame.stream;
        if RETIRED_CODES.contains(&frame.operation)
            && let Some(refusal) = self.context.handler.retired_refusal()
        {
            self.context.counters.count(RefusalReason::NotServed);
            let link = self.link.clone();
            return self.spawn(permits, async move {
                let _ = link.outbound.send(refusal_frame(id, &refusal)).await;
            });
        }

        let operation = match self.authorise(frame.operation) {
            Ok(_) if frame.deadline_ms == 0 => {
                Err((RefusalReason::NoDeadline, ErrorClass::NoDeadline))
            }
            other => other,
        };

        let operation = match operation {
            Ok(operation) => operation,
            Err(refused) => return self.answer_refusal(id, refused, permits),
        };

        let allowance = Duration::from_millis(frame.deadline_ms.into()).min(DEADLINE_CEILING);
        let deadline = arrived + allowance;
        let context = self.context.clone();
        let peer = self.peer.clone();
        let link = self.link.clone();
        self.spawn(permits, async move {
            context.counters.count_call();

            // Call the handler inside the future, so that a panic in its synchronous part is caught
            // too.
            let run = async {
                context
                    .handler
                    .call(peer, operation, frame.payload, deadline)
                    .await
            };
            let ended = timeout_at(deadline, AssertUnwindSafe(run).catch_unwind()).await;

            let answer = match ended {
                Ok(Ok(Ok(reply))) if reply.len() > MESSAGE_BYTES => {
                    error_frame(id, ErrorClass::ReplyTooLarge, 0)
                }
                Ok(Ok(Ok(reply))) => Frame::new(Kind::Reply, id, reply),
                Ok(Ok(Err(refusal))) => refusal_frame(id, &refusal),
                Ok(Err(_)) => {
                    context.counters.count(RefusalReason::HandlerFailed);
                    error_frame(id, ErrorClass::Internal, 0)
                }
                Err(_) => {
                    context.counters.count(RefusalReason::Deadline);
                    error_frame(id, ErrorClass::Deadline, 0)
                }
            };

            // If the connection has closed, the answer is simply dropped.
            let _ = link.outbound.send(answer).await;
        });
    }

    async fn open(&self, frame: Frame) -> Result<(), StreamFrameError> {
        let id = frame.stream;
        let authorised = self.authorise(frame.operation);
        let operation = match authorised {
            Ok(operation) => operation,
            Err(refused) => {
                if let Some(permits) = self.permits(0).await {
                    self.answer_refusal(id, refused, permits);
                }
                return Ok(());
            }
        };

        let (state, sender, receiver) = StreamState::new(id, &self.link, None);
        match self
            .link
            .add_stream(id, state.clone(), STREAMS_PER_CONNECTION)
        {
            Ok(()) => {}
            Err(AddStream::Reused) => return Err(FrameError::Reused(id).into()),
            Err(AddStream::Closed) => return Ok(()),
            Err(AddStream::Busy) => {
                if let Some(permits) = self.permits(0).await {
                    let refused = (RefusalReason::StreamsPerConnection, ErrorClass::Busy);
                    self.answer_refusal(id, refused, permits);
                }
                return Ok(());
            }
        }

        let context = self.context.clone();
        let peer = self.peer.clone();
        let link = self.link.clone();
        let snapshot = (operation == Procedure::RaftSnapshot).then(|| self.snapshots.clone());
        self.spawn(snapshot, async move {
            context.counters.count_call();
            let run = async {
                context
                    .handler
                    .stream(peer, operation, frame.payload, sender, receiver)
                    .await
            };
            let ended = tokio::select! {
                ended = AssertUnwindSafe(run).catch_unwind() => ended,
                () = state.given_up.cancelled() => Ok(Ok(())),
            };

            let frames = match ended {
                _ if state.given_up.is_cancelled() => Vec::new(),
                Ok(Ok(())) => state.closing_frames(),
                Ok(Err(refusal)) => vec![refusal_frame(id, &refusal)],
                Err(_) => {
                    context.counters.count(RefusalReason::HandlerFailed);
                    vec![error_frame(id, ErrorClass::Internal, 0)]
                }
            };
            for frame in frames {
                let _ = link.outbound.send(frame).await;
            }

            link.forget_stream(id);
        });

        Ok(())
    }

    fn answer_refusal(
        &self,
        id: u64,
        (reason, class): (RefusalReason, ErrorClass),
        permits: Permits,
    ) {
        self.context.refuse(reason, Some(&self.peer));
        let link = self.link.clone();
        self.spawn(permits, async move {
            let _ = link.outbound.send(error_frame(id, class, 0)).await;
        });
    }

    /// Spawns a task that is cancelled when the connection closes, and that holds `permits` until
    /// it ends.
    fn spawn<P: Send + 'static>(
        &self,
        permits: P,
        work: impl Future<Output = ()> + Send + 'static,
    ) {
        let stop = self.stop.clone();
        tokio::spawn(async move {
            tokio::select! {
                () = work => {}
                () = stop.cancelled() => {}
            }
            drop(permits);
        });
    }
}

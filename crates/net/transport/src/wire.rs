//! Reads and writes frames on one TLS connection, without interpreting them.
//!
//! A received frame gets a buffer of exactly its size, so a slice of it keeps no other frame in
//! memory. Outgoing payloads are encrypted straight from their senders' buffers.

use std::io::{self, IoSlice};
use std::sync::Arc;
use std::time::Duration;

use bytes::{BufMut, Bytes};
use rustls::ConnectionCommon;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::frame::{self, Frame, FrameError};
use crate::limits::{
    READ_BYTES, RESERVED_FRAME_BYTES, WRITE_BYTES, WRITE_QUEUE_BYTES, WRITE_QUEUE_FRAMES,
};
use crate::ticks::until_tick;

/// The byte stream underneath TLS: a TCP connection, or a stream through a relay.
pub(crate) trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Socket for T {}

/// Lets a connection move a block of records with one or two system calls. By itself, rustls reads
/// only 4 KiB at a time. Call this once the peer is authenticated, so that strangers cost no
/// memory.
pub(crate) fn enlarge_buffers<Side>(
    socket: &mut Box<dyn Socket>,
    session: &mut ConnectionCommon<Side>,
) {
    let unbuffered = std::mem::replace(socket, Box::new(tokio::io::empty()));
    *socket = Box::new(BufReader::with_capacity(READ_BYTES, unbuffered));
    session.set_buffer_limit(Some(WRITE_BYTES));
}

/// Why a frame could not be read.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ReadError {
    #[error("the peer closed the connection")]
    End,
    #[error("reading failed")]
    Io(#[source] io::Error),
    #[error("protocol error by the peer")]
    Frame(#[from] FrameError),
    #[error("no complete frame in time")]
    Idle,
}

/// A reader that splits a byte stream into frames.
pub(crate) struct FrameReader<R> {
    io: R,
    /// The current frame's length field, of which `length_bytes` have arrived.
    length: [u8; 4],
    length_bytes: usize,
    /// The bytes that have arrived after the length field.
    body: Vec<u8>,
}

impl<R: AsyncRead + Unpin> FrameReader<R> {
    pub(crate) fn new(io: R) -> Self {
        Self {
            io,
            length: [0; 4],
            length_bytes: 0,
            body: Vec::new(),
        }
    }

    /// Returns the next frame, which must arrive completely within `idle`. A peer that trickles a
    /// frame byte by byte thus counts as dead too. It is cancel safe.
    pub(crate) async fn next(&mut self, limit: usize, idle: Duration) -> Result<Frame, ReadError> {
        timeout(idle, self.read_frame(limit))
            .await
            .map_err(|_| ReadError::Idle)?
    }

    async fn read_frame(&mut self, limit: usize) -> Result<Frame, ReadError> {
        while self.length_bytes < self.length.len() {
            let missing = &mut self.length[self.length_bytes..];
            self.length_bytes += bytes_read(self.io.read(missing).await)?;
        }

        let length = frame::decode_length(self.length, limit)?;
        while self.body.len() < length {
            let arrived = self.body.len();
            let missing = length - arrived;
            if arrived == self.body.capacity() {
                let room = missing.min(arrived.max(RESERVED_FRAME_BYTES));
                self.body.reserve_exact(room);
            }

            let mut room = (&mut self.body).limit(missing);
            bytes_read(self.io.read_buf(&mut room).await)?;
        }

        self.length_bytes = 0;
        Ok(frame::decode_body(std::mem::take(&mut self.body).into())?)
    }
}

/// Returns the length of a read, or an error if the stream has ended.
fn bytes_read(result: io::Result<usize>) -> Result<usize, ReadError> {
    match result {
        Ok(0) => Err(ReadError::End),
        Ok(length) => Ok(length),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Err(ReadError::End),
        Err(error) => Err(ReadError::Io(error)),
    }
}

pub(crate) struct QueuedFrame {
    frame: Frame,
    /// Further pieces of the payload, which follow the frame's own.
    pieces: Vec<Bytes>,
    /// The frame's share of [`WRITE_QUEUE_BYTES`], which is released once the frame is written.
    room: Option<OwnedSemaphorePermit>,
}

impl QueuedFrame {
    fn new(frame: Frame, pieces: Vec<Bytes>) -> Self {
        Self {
            frame,
            pieces,
            room: None,
        }
    }

    fn piece_bytes(&self) -> usize {
        self.pieces.iter().map(Bytes::len).sum()
    }

    /// Returns the room that the frame needs in the queue.
    fn cost(&self) -> u32 {
        let bytes = self.frame.payload.len() + self.piece_bytes();
        u32::try_from(bytes.clamp(1, WRITE_QUEUE_BYTES)).unwrap_or(u32::MAX)
    }

    /// Returns the frame as the peer would receive it, and releases its room in the queue.
    #[cfg(feature = "full")]
    pub(crate) fn into_frame(mut self) -> Frame {
        if !self.pieces.is_empty() {
            self.pieces.insert(0, self.frame.payload);
            self.frame.payload = self.pieces.concat().into();
        }
        self.frame
    }
}

/// The queue of frames to a connection's writer task, limited in both frames and bytes.
#[derive(Clone)]
pub(crate) struct Outbound {
    queue: mpsc::Sender<QueuedFrame>,
    room: Arc<Semaphore>,
}

/// The error for a frame that was not queued because the connection has ended.
#[derive(Debug)]
pub(crate) struct LinkClosed;

impl Outbound {
    /// Creates an outgoing queue, and the receiver from which its frames are taken.
    pub(crate) fn channel() -> (Self, mpsc::Receiver<QueuedFrame>) {
        let (queue, frames) = mpsc::channel(WRITE_QUEUE_FRAMES);
        let room = Arc::new(Semaphore::new(WRITE_QUEUE_BYTES));
        (Self { queue, room }, frames)
    }

    /// Queues a frame, waiting for room. If this is cancelled, nothing is queued.
    pub(crate) async fn send(&self, frame: Frame) -> Result<(), LinkClosed> {
        self.send_with_pieces(frame, Vec::new()).await
    }

    /// Works like [`Outbound::send`], for a frame whose payload continues in `pieces`.
    pub(crate) async fn send_with_pieces(
        &self,
        frame: Frame,
        pieces: Vec<Bytes>,
    ) -> Result<(), LinkClosed> {
        let mut queued = QueuedFrame::new(frame, pieces);
        let room = self.room.clone().acquire_many_owned(queued.cost()).await;
        queued.room = Some(room.map_err(|_| LinkClosed)?);
        self.queue.send(queued).await.map_err(|_| LinkClosed)
    }

    /// Queues a frame only if there is room now, and returns whether it did. Use it for frames that
    /// the peer can do without.
    pub(crate) fn try_send(&self, frame: Frame) -> bool {
        let mut queued = QueuedFrame::new(frame, Vec::new());
        queued.room = self.room.clone().try_acquire_many_owned(queued.cost()).ok();
        queued.room.is_some() && self.queue.try_send(queued).is_ok()
    }
}

/// Why a connection's writer task ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WriterEnd {
    /// The writer was told to stop.
    Stopped,
    /// The peer stopped reading.
    Stalled,
    /// The socket failed.
    Failed,
}

/// The keepalive interval and the write timeout of a connection's writer.
#[derive(Clone, Copy)]
pub(crate) struct WriterTiming {
    /// A keepalive is written after at most this much silence.
    pub(crate) keepalive: Duration,
    /// One write that takes longer than this ends the connection.
    pub(crate) stall: Duration,
}

/// Starts a connection's writer task. When `stop` is cancelled, the task writes the queued frames
/// and ends. If the socket fails, the task cancels `stop` itself.
pub(crate) fn spawn_writer<W>(
    io: W,
    timing: WriterTiming,
    stop: CancellationToken,
) -> (Outbound, tokio::task::JoinHandle<WriterEnd>)
where
    W: AsyncWrite + Unpin + Send + 'static,
{
    let (outbound, frames) = Outbound::channel();
    let room = outbound.room.clone();
    let writer = tokio::spawn(async move {
        let end = Writer { io, timing }.run(frames, &stop).await;
        room.close();
        stop.cancel();
        end
    });
    (outbound, writer)
}

/// Yields once so that ready tasks can queue their frames, and adds those to the batch. The frames
/// then share one TLS record and one system call. A lone caller loses only one turn of the
/// scheduler.
async fn gather(frames: &mut mpsc::Receiver<QueuedFrame>, batch: &mut Vec<QueuedFrame>) {
    tokio::task::yield_now().await;
    while batch.len() < BATCH_FRAMES {
        match frames.try_recv() {
            Ok(queued) => batch.push(queued),
            Err(_) => return,
        }
    }
}

/// The maximum number of frames in one write.
const BATCH_FRAMES: usize = 256;

struct Writer<W> {
    io: W,
    timing: WriterTiming,
}

impl<W: AsyncWrite + Unpin> Writer<W> {
    async fn run(
        mut self,
        mut frames: mpsc::Receiver<QueuedFrame>,
        stop: &CancellationToken,
    ) -> WriterEnd {
        let mut batch = Vec::with_capacity(BATCH_FRAMES);
        let half = self.timing.keepalive / 2;
        loop {
            let received = tokio::select! {
                received = timeout(half + until_tick(half), frames.recv_many(&mut batch, BATCH_FRAMES)) => received,
                () = stop.cancelled() => return self.finish(frames, batch).await,
            };
            match received {
                Ok(0) => return self.finish(frames, batch).await,
                Ok(_) => gather(&mut frames, &mut batch).await,
                Err(_) => batch.push(QueuedFrame::new(Frame::credit(0, 0), Vec::new())),
            }

            // A writer that is blocked on a peer that does not read must still notice `stop`.
            let written = tokio::select! {
                written = self.write(&batch) => written,
                () = stop.cancelled() => return WriterEnd::Stopped,
            };
            if let Err(end) = written {
                return end;
            }

            batch.clear();
        }
    }

    /// Writes the queued frames and shuts the connection down, taking at most a second.
    async fn finish(
        mut self,
        mut frames: mpsc::Receiver<QueuedFrame>,
        mut batch: Vec<QueuedFrame>,
    ) -> WriterEnd {
        frames.close();
        while let Ok(queued) = frames.try_recv() {
            batch.push(queued);
        }
        let last = async {
            let _ = self.write(&batch).await;
            let _ = self.io.shutdown().await;
        };
        let _ = timeout(Duration::from_secs(1), last).await;
        WriterEnd::Stopped
    }

    async fn write(&mut self, batch: &[QueuedFrame]) -> Result<(), WriterEnd> {
        match timeout(self.timing.stall, self.write_batch(batch)).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) => Err(WriterEnd::Failed),
            Err(_) => Err(WriterEnd::Stalled),
        }
    }

    async fn write_batch(&mut self, batch: &[QueuedFrame]) -> io::Result<()> {
        let headers: Vec<_> = batch
            .iter()
            .map(|queued| queued.frame.header(queued.piece_bytes()))
            .collect();

        let mut slices = Vec::with_capacity(2 * batch.len());
        for (header, queued) in headers.iter().zip(batch) {
            slices.extend([IoSlice::new(header), IoSlice::new(&queued.frame.payload)]);
            slices.extend(queued.pieces.iter().map(|piece| IoSlice::new(piece)));
        }

        let mut unwritten = &mut slices[..];
        while !unwritten.is_empty() {
            match self.io.write_vectored(unwritten).await? {
                0 => return Err(io::ErrorKind::WriteZero.into()),
                written => IoSlice::advance_slices(&mut unwritten, written),
            }
        }

        self.io.flush().await
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use futures::FutureExt;
    use tokio::io::duplex;

    use super::*;
    use crate::frame::Kind;
    use crate::limits::{FRAME_BYTES, HEADER_BYTES};

    const PATIENCE: Duration = Duration::from_mins(1);

    fn data(payload: &[u8]) -> Frame {
        Frame::new(Kind::Data, 3, Bytes::copy_from_slice(payload))
    }

    /// The pipe is so narrow that every header and piece is cut, and each read is cancelled until
    /// its frame is complete.
    #[tokio::test]
    async fn pieces_arrive_as_one_payload_in_a_buffer_of_its_size() {
        let (near, far) = duplex(3);
        let timing = WriterTiming {
            keepalive: PATIENCE,
            stall: PATIENCE,
        };
        let (outbound, _writer) = spawn_writer(near, timing, CancellationToken::new());
        let pieces = ["", "in three ", "pieces", ""].map(Bytes::from).to_vec();
        let sent = outbound.send_with_pieces(data(b"a payload "), pieces).await;
        assert!(sent.is_ok() && outbound.try_send(data(b"")) && outbound.try_send(data(b"last")));

        let mut reader = FrameReader::new(far);
        for expected in ["a payload in three pieces", "", "last"] {
            let frame = loop {
                tokio::task::yield_now().await;
                if let Some(frame) = reader.next(FRAME_BYTES, PATIENCE).now_or_never() {
                    break frame.expect("a frame");
                }
            };
            assert_eq!(frame, data(expected.as_bytes()));

            let buffer = frame.payload.try_into_mut().expect("shared with no other");
            assert_eq!(buffer.capacity(), expected.len());
        }
    }

    #[tokio::test]
    async fn a_claimed_length_reserves_little_until_the_bytes_arrive() {
        let header = data(b"").header(FRAME_BYTES - HEADER_BYTES);
        for (arrived, reserved) in [(0, 1), (RESERVED_FRAME_BYTES, 2)] {
            let bytes = [&header[..], &vec![0; arrived]].concat();
            let mut reader = FrameReader::new(&bytes[..]);
            let read = reader.next(FRAME_BYTES, PATIENCE).await;
            assert_matches!(read, Err(ReadError::End));
            assert_eq!(reader.body.capacity(), reserved * RESERVED_FRAME_BYTES);
        }
    }
}

//! The client side of a connection, which carries many concurrent calls and streams over one TLS
//! connection.
//!
//! A writer task combines the frames of all callers into one write. A reader task delivers the
//! replies, and never waits for a caller, so a slow caller cannot hold up the others.

use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_types::Identity;
use bailiwick_types::limits::MESSAGE_BYTES;
use bytes::Bytes;
use futures::future::BoxFuture;
use tokio::io::{AsyncWriteExt, ReadHalf, WriteHalf, split};
use tokio::sync::oneshot;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_util::sync::{CancellationToken, DropGuard};

use crate::dial::dial;
use crate::duplex::{AddStream, Link};
use crate::error::{CallError, ConnectError, StreamError};
use crate::frame::{Frame, FrameError, Hello, Kind, call_error, split_error};
use crate::limits::{
    CALLS_WAITING, CERTIFICATE_NOTICE, FRAME_BYTES, HEADER_BYTES, HELLO_BYTES,
    STREAMS_PER_CONNECTION,
};
use crate::operation::Procedure;
use crate::peer::{ExpectedPeer, peer_identity};
use crate::relay;
use crate::stream::{StreamReceiver, StreamSender, StreamState};
use crate::tls::{ALPN_FRAMES, TlsIdentity, no_server_name};
use crate::validity::{NoLongerValid, PendingHandshake, Validity};
use crate::wire::{
    FrameReader, LinkClosed, ReadError, Socket, WriterTiming, enlarge_buffers, spawn_writer,
};

/// The timeouts and the hello message for a client connection.
#[derive(Debug, Clone)]
pub struct ConnectOptions {
    /// The deadline for opening the TCP connection, and again for TLS and hello. Default 5 s.
    pub connect_timeout: Duration,
    /// The hello that this side sends first, with its cluster and protocol versions.
    pub hello: Hello,
    /// A connection counts as dead if nothing arrives for this long. The default is 30 s, and the
    /// server sends a keepalive every second.
    pub idle_timeout: Duration,
    /// A keepalive is sent after at most this much silence. The default of 10 s is below the
    /// server's idle timeout.
    pub keepalive: Duration,
}

impl Default for ConnectOptions {
    fn default() -> Self {
        Self {
            connect_timeout: Duration::from_secs(5),
            hello: Hello::default(),
            idle_timeout: Duration::from_secs(30),
            keepalive: Duration::from_secs(10),
        }
    }
}

/// A connection to one server. Clones share it, and it closes when all clones, and the senders and
/// receivers of all its streams, have been dropped.
#[derive(Clone)]
pub struct Connection {
    shared: Arc<ConnectionState>,
    owner: Arc<DropGuard>,
}

bailiwick_types::debug_as!(Connection as connection: "Connection({})", connection.peer());

type Reply = Result<Bytes, CallError>;

struct ConnectionState {
    peer: Identity,
    hello: Hello,
    link: Arc<Link>,
    next: AtomicU64,
    calls: Mutex<Calls>,
    draining: AtomicBool,
    closed: CancellationToken,
}

struct Calls {
    open: bool,
    waiting: HashMap<u64, oneshot::Sender<Reply>>,
}

impl Connection {
    /// Connects to `address` with mutual TLS, and checks during the handshake that the peer is the
    /// expected one.
    ///
    /// # Errors
    /// Returns a [`ConnectError`] that says whether the cause was the network, a certificate or the
    /// peer's limits.
    pub fn connect<'a>(
        address: &'a str,
        tls: &'a Arc<TlsIdentity>,
        expect: ExpectedPeer,
        options: ConnectOptions,
    ) -> BoxFuture<'a, Result<Self, ConnectError>> {
        Self::connect_via(None, address, tls, expect, options)
    }

    /// Connects to `address` through the vault at the other end of this connection; see [`relay`].
    ///
    /// # Errors
    /// Fails like [`Connection::connect`]. If the relay refuses, or cannot reach the address
    /// either, the error is a failed handshake.
    pub fn relay_to<'a>(
        &'a self,
        address: &'a str,
        tls: &'a Arc<TlsIdentity>,
        expect: ExpectedPeer,
        options: ConnectOptions,
    ) -> BoxFuture<'a, Result<Self, ConnectError>> {
        Self::connect_via(Some(self), address, tls, expect, options)
    }

    fn connect_via<'a>(
        via: Option<&'a Self>,
        address: &'a str,
        tls: &'a Arc<TlsIdentity>,
        expect: ExpectedPeer,
        options: ConnectOptions,
    ) -> BoxFuture<'a, Result<Self, ConnectError>> {
        Box::pin(async move {
            let established = establish(via, address, tls, &expect, &options).await?;
            Ok(Self::start(established, &options))
        })
    }

    fn start(established: Handshake, options: &ConnectOptions) -> Self {
        let closed = CancellationToken::new();
        let stop = closed.child_token();
        let timing = WriterTiming {
            keepalive: options.keepalive,
            stall: options.idle_timeout,
        };
        let (outbound, _writer) = spawn_writer(established.writer, timing, stop.clone());
        let shared = Arc::new(ConnectionState {
            peer: established.peer,
            hello: established.hello,
            link: Link::new(outbound),
            next: AtomicU64::new(1),
            calls: Mutex::new(Calls {
                open: true,
                waiting: HashMap::new(),
            }),
            draining: AtomicBool::new(false),
            closed: closed.clone(),
        });
        tokio::spawn(shared.clone().read_until_closed(
            established.reader,
            established.validity,
            stop,
            options.idle_timeout,
        ));

        Self {
            shared,
            owner: Arc::new(closed.drop_guard()),
        }
    }

    /// Returns the server's authenticated identity.
    pub fn peer(&self) -> &Identity {
        &self.shared.peer
    }

    /// Returns the server's hello, with its cluster and the newest protocol version that both sides
    /// support.
    pub fn peer_hello(&self) -> &Hello {
        &self.shared.hello
    }

    /// Returns whether the connection can take no new calls, because it is closed or is being
    /// drained.
    pub fn is_closed(&self) -> bool {
        self.shared.draining.load(Ordering::Acquire) || self.shared.closed.is_cancelled()
    }

    /// Waits until the connection is closed.
    pub async fn closed(&self) {
        self.shared.closed.cancelled().await;
    }

    /// Closes the connection. Calls in progress fail with [`CallError::Closed`].
    pub fn close(&self) {
        self.shared.closed.cancel();
    }

    /// Calls an operation and returns the reply. `deadline` is measured from now and must not be
    /// zero. The server stops the handler at that time too.
    ///
    /// # Errors
    /// Returns a [`CallError`]. Check [`CallError::outcome_unknown`] before retrying.
    pub fn call(
        &self,
        procedure: Procedure,
        payload: Bytes,
        deadline: Duration,
    ) -> BoxFuture<'_, Reply> {
        Box::pin(async move {
            if payload.len() > MESSAGE_BYTES {
                return Err(CallError::TooLarge {
                    length: payload.len(),
                });
            }
            if deadline.is_zero() {
                return Err(CallError::NoDeadline);
            }
            if self.is_closed() {
                return Err(CallError::NotSent);
            }

            let milliseconds = deadline.as_millis().clamp(1, u128::from(u32::MAX));
            let frame = Frame {
                kind: Kind::Call,
                operation: procedure.code(),
                stream: self.shared.next.fetch_add(1, Ordering::Relaxed),
                deadline_ms: u32::try_from(milliseconds).unwrap_or(u32::MAX),
                payload,
            };
            let waiting = self.shared.register(frame.stream)?;
            let exchange = async {
                self.shared.link.outbound.send(frame).await?;
                waiting.reply().await
            };
            timeout(deadline, exchange)
                .await
                .unwrap_or(Err(CallError::Deadline))
        })
    }

    /// Opens a bidirectional stream. If the server refuses it, the receiver returns
    /// [`StreamError::Refused`].
    ///
    /// # Errors
    /// [`CallError::TooLarge`], [`CallError::NotSent`] or [`CallError::Busy`].
    pub fn open(
        &self,
        operation: Procedure,
        header: Bytes,
    ) -> BoxFuture<'_, Result<(StreamSender, StreamReceiver), CallError>> {
        Box::pin(async move {
            if header.len() > MESSAGE_BYTES {
                return Err(CallError::TooLarge {
                    length: header.len(),
                });
            }
            if self.is_closed() {
                return Err(CallError::NotSent);
            }

            let id = self.shared.next.fetch_add(1, Ordering::Relaxed);
            let owner: Arc<dyn Send + Sync> = self.owner.clone();
            let (state, sender, receiver) = StreamState::new(id, &self.shared.link, Some(owner));
            self.shared
                .link
                .add_stream(id, state, STREAMS_PER_CONNECTION)
                .map_err(|error| match error {
                    AddStream::Busy => CallError::Busy,
                    AddStream::Closed | AddStream::Reused => CallError::NotSent,
                })?;

            let mut frame = Frame::new(Kind::Open, id, header);
            frame.operation = operation.code();
            self.shared.link.outbound.send(frame).await?;
            Ok((sender, receiver))
        })
    }
}

/// A call that is waiting for its reply. Dropping it removes the call from the table of pending
/// calls.
struct PendingCall<'a> {
    shared: &'a ConnectionState,
    id: u64,
    reply: oneshot::Receiver<Reply>,
}

impl PendingCall<'_> {
    async fn reply(mut self) -> Reply {
        (&mut self.reply).await.unwrap_or(Err(CallError::Closed))
    }
}

impl Drop for PendingCall<'_> {
    fn drop(&mut self) {
        lock(&self.shared.calls).waiting.remove(&self.id);
    }
}

impl ConnectionState {
    fn register(&self, id: u64) -> Result<PendingCall<'_>, CallError> {
        let (sender, reply) = oneshot::channel();
        let mut calls = lock(&self.calls);
        if !calls.open {
            return Err(CallError::NotSent);
        }
        if calls.waiting.len() >= CALLS_WAITING {
            return Err(CallError::Busy);
        }
        calls.waiting.insert(id, sender);
        Ok(PendingCall {
            shared: self,
            id,
            reply,
        })
    }

    async fn read_until_closed(
        self: Arc<Self>,
        mut reader: Reader,
        validity: Validity,
        stop: CancellationToken,
        idle: Duration,
    ) {
        let reading = async {
            loop {
                let frame = reader.next(FRAME_BYTES, idle).await?;
                self.handle(frame)?;
            }
        };
        let ended: Result<(), ReadError> = tokio::select! {
            ended = reading => ended,
            () = stop.cancelled() => Ok(()),
            invalidated = self.invalidated(&validity) => {
                let error = &invalidated as &dyn std::error::Error;
                tracing::warn!(peer = %self.peer, error, "connection closed");
                Ok(())
            }
        };
        if let Err(error) = ended {
            tracing::debug!(peer = %self.peer, %error, "connection ended");
        }

        self.closed.cancel();
        let waiting = {
            let mut calls = lock(&self.calls);
            calls.open = false;
            std::mem::take(&mut calls.waiting)
        };

        // Dropping the senders makes the pending calls fail.
        drop(waiting);
        self.link.close();
    }

    /// Waits until the connection's certificates are no longer valid. Shortly before a known
    /// expiry, it marks the connection as draining, so that new calls use another.
    async fn invalidated(&self, validity: &Validity) -> NoLongerValid {
        tokio::select! {
            () = validity.ending(CERTIFICATE_NOTICE) => self.draining.store(true, Ordering::Release),
            invalidated = validity.invalidated() => return invalidated,
        }
        validity.invalidated().await
    }

    fn handle(&self, frame: Frame) -> Result<(), ReadError> {
        match (frame.kind, frame.stream) {
            (Kind::Credit, 0) => {}
            (Kind::Reset, 0) => self.draining.store(true, Ordering::Release),
            (Kind::Reply, id) => self.answer(id, Ok(frame.payload)),
            (Kind::Error, id) if self.link.stream(id).is_none() => {
                self.answer(id, Err(call_error(&frame.payload)?));
            }
            (Kind::Data | Kind::End | Kind::Credit | Kind::Reset | Kind::Error, _) => self
                .link
                .stream_frame(frame)
                .map_err(|_| FrameError::Unexpected(Kind::Data))?,
            (kind, _) => return Err(FrameError::Unexpected(kind).into()),
        }
        Ok(())
    }

    /// Delivers a reply to its caller, or drops it if the caller's deadline has passed.
    fn answer(&self, id: u64, reply: Reply) {
        let caller = lock(&self.calls).waiting.remove(&id);
        if let Some(caller) = caller {
            let _ = caller.send(reply);
        }
    }
}

type TlsSocket = TlsStream<Box<dyn Socket>>;
type Reader = FrameReader<ReadHalf<TlsSocket>>;

/// The result of a successful TLS handshake and hello exchange.
struct Handshake {
    peer: Identity,
    validity: Validity,
    hello: Hello,
    reader: Reader,
    writer: WriteHalf<TlsSocket>,
}

async fn establish(
    via: Option<&Connection>,
    address: &str,
    tls: &Arc<TlsIdentity>,
    expect: &ExpectedPeer,
    options: &ConnectOptions,
) -> Result<Handshake, ConnectError> {
    let timed_out = |_| ConnectError::Timeout {
        address: address.to_owned(),
    };
    let socket = timeout(options.connect_timeout, open_socket(via, address))
        .await
        .map_err(timed_out)?
        .map_err(|source| ConnectError::Unreachable {
            address: address.to_owned(),
            source,
        })?;
    let handshake = shake_hands(socket, address, tls, expect, options);
    timeout(options.connect_timeout, handshake)
        .await
        .map_err(timed_out)?
}

async fn open_socket(via: Option<&Connection>, address: &str) -> std::io::Result<Box<dyn Socket>> {
    Ok(match via {
        Some(via) => Box::new(relay::open(via, address).await?),
        None => Box::new(dial(address).await?),
    })
}

async fn shake_hands(
    socket: Box<dyn Socket>,
    address: &str,
    tls: &Arc<TlsIdentity>,
    expect: &ExpectedPeer,
    options: &ConnectOptions,
) -> Result<Handshake, ConnectError> {
    let handshake_failed = |source| ConnectError::Handshake {
        address: address.to_owned(),
        source,
    };
    let pending = PendingHandshake::new(tls);
    let connector = TlsConnector::from(tls.client_config_for(expect));
    let mut stream = connector
        .connect(no_server_name(), socket)
        .await
        .map_err(handshake_failed)?;
    let peer = established_peer(&stream).map_err(handshake_failed)?;

    if expect.check(&peer).is_err() {
        return Err(ConnectError::UnexpectedPeer {
            address: address.to_owned(),
            found: Box::new(peer),
        });
    }

    let certificates = stream.get_ref().1.peer_certificates().unwrap_or_default();
    let validity = pending.dialled(certificates);
    let (socket, session) = stream.get_mut();
    enlarge_buffers(socket, session);

    let (read, mut writer) = split(stream);
    let mut reader = FrameReader::new(read);
    let hello = exchange_hello(&mut reader, &mut writer, options, handshake_failed).await?;
    Ok(Handshake {
        peer,
        validity,
        hello,
        reader,
        writer,
    })
}

fn established_peer(stream: &TlsSocket) -> Result<Identity, std::io::Error> {
    let (_, session) = stream.get_ref();
    if session.alpn_protocol() != Some(ALPN_FRAMES) {
        return Err(std::io::Error::other(
            "the server does not speak this protocol",
        ));
    }
    peer_identity(session.peer_certificates().unwrap_or_default()).map_err(std::io::Error::other)
}

/// Sends this side's hello and reads the server's. In TLS 1.3 the client finishes its handshake
/// before the server checks its certificate, so a refused certificate shows up here as a failed
/// read.
async fn exchange_hello(
    reader: &mut Reader,
    writer: &mut WriteHalf<TlsSocket>,
    options: &ConnectOptions,
    failed: impl Fn(std::io::Error) -> ConnectError,
) -> Result<Hello, ConnectError> {
    let mut buffer = bytes::BytesMut::new();
    options.hello.frame().encode_whole(&mut buffer);
    writer.write_all(&buffer).await.map_err(&failed)?;
    writer.flush().await.map_err(&failed)?;

    let frame = reader
        .next(HEADER_BYTES + HELLO_BYTES, options.connect_timeout)
        .await
        .map_err(|error| match error {
            ReadError::Io(source) => failed(source),
            other => failed(std::io::Error::other(other)),
        })?;

    let malformed = |error: FrameError| failed(std::io::Error::other(error));
    let ours = options.hello;
    let other_protocol = |theirs| ConnectError::Protocol {
        ours: ours.protocol,
        oldest: ours.oldest,
        theirs,
    };

    let theirs = match frame.kind {
        Kind::Hello => Hello::decode(&frame).map_err(malformed)?,
        Kind::Error => {
            return Err(match split_error(&frame.payload).map_err(malformed)? {
                (9, theirs, _) => other_protocol(theirs),
                (10, ..) => ConnectError::Cluster,
                _ => ConnectError::Busy,
            });
        }
        kind => return Err(malformed(FrameError::Unexpected(kind))),
    };

    // The server must have chosen a version from the range that we offered.
    if !(ours.oldest..=ours.protocol).contains(&theirs.protocol) {
        return Err(other_protocol(theirs.protocol));
    }
    if !ours.same_cluster(&theirs) {
        return Err(ConnectError::Cluster);
    }

    Ok(theirs)
}

impl From<LinkClosed> for CallError {
    fn from(LinkClosed: LinkClosed) -> Self {
        Self::NotSent
    }
}

impl From<StreamError> for CallError {
    /// Converts a stream's error into a call's. Messages sent before the failure may have taken
    /// effect.
    fn from(error: StreamError) -> Self {
        match error {
            StreamError::Refused(error) => error,
            StreamError::Reset | StreamError::Closed => Self::Closed,
            StreamError::TooLarge { length } => Self::TooLarge { length },
            StreamError::Finished => Self::NotSent,
        }
    }
}

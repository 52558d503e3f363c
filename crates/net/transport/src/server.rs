//! Accepts connections, runs their handshakes and enforces the connection limits. `session` then
//! serves each connection.
//!
//! Each stage has its own limit, so that no peer can use up resources that others need: pending
//! handshakes, connections per peer, and connections in total. The oldest pending handshake is
//! dropped to make room, so idle sockets cannot lock others out.

use std::collections::{HashMap, VecDeque};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_types::{Identity, PeerRole};
use bytes::{Bytes, BytesMut};
use futures::future::BoxFuture;
use tokio::io::{AsyncWriteExt, split};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, timeout};
use tokio_rustls::server::TlsStream;
use tokio_util::sync::CancellationToken;

use crate::counters::{Counters, RefusalReason};
use crate::error::Refusal;
use crate::frame::{ErrorClass, Frame, FrameError, Hello, Kind, error_frame};
use crate::limits::{HEADER_BYTES, HELLO_BYTES};
use crate::list_exchange;
use crate::operation::Procedure;
use crate::session;
use crate::stream::{StreamReceiver, StreamSender};
use crate::tls::{ALPN_FRAMES, TlsIdentity};
use crate::validity::{PendingHandshake, Validity};
use crate::wire::{FrameReader, Socket, enlarge_buffers};

/// The application logic of a server. Its methods run only after the peer's role has been
/// authorised for the operation.
pub trait Handler: Send + Sync + 'static {
    /// Answers one call. The future may be dropped at any await point, when the deadline passes or
    /// the connection closes.
    fn call(
        &self,
        peer: Arc<Identity>,
        operation: Procedure,
        payload: Bytes,
        deadline: Instant,
    ) -> BoxFuture<'_, Result<Bytes, Refusal>>;

    /// Returns the refusal of a call whose operation no longer exists. Without one, the caller
    /// would conclude that this process is too old.
    fn retired_refusal(&self) -> Option<Refusal> {
        None
    }

    /// Serves one stream. Returning ends both directions. The future is dropped if the peer aborts
    /// the stream or the connection closes.
    fn stream(
        &self,
        peer: Arc<Identity>,
        operation: Procedure,
        header: Bytes,
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> BoxFuture<'_, Result<(), Refusal>>;
}

/// A server's timeouts and connection limits.
#[derive(Debug, Clone)]
pub struct ServerOptions {
    /// The server's cluster and protocol versions, for its hello.
    pub hello: Hello,
    /// The timeout for the TLS handshake and the hello together. The default is 5 s.
    pub handshake_timeout: Duration,
    /// A connection is closed if no complete frame arrives for this long, or if a write stalls for
    /// this long. The default is 30 s, and clients send a keepalive every 10 s.
    pub idle_timeout: Duration,
    /// A keepalive is sent after at most this much silence, and at least three times per idle
    /// timeout. The default is 1 s, because a peer that hears nothing for a few seconds may assume
    /// that this process is suspended or cut off.
    pub keepalive: Duration,
    /// The age at which a connection is closed, so that every peer must authenticate again. A
    /// connection that carries a snapshot stays open until the snapshot is done. The default is 1
    /// h.
    pub maximum_age: Duration,
    /// How long running calls may continue after the maximum age. The server also asks for no new
    /// calls this long before one of the connection's certificates expires. The default is 5 s.
    pub age_grace: Duration,
    /// The maximum number of pending handshakes. One more causes the oldest to be dropped. The
    /// default is 256.
    pub handshakes_pending: usize,
    /// The maximum number of connections from one identity. The default is 16.
    pub connections_per_peer: usize,
    /// The maximum total number of authenticated connections. The default is 1,024.
    pub connections_total: usize,
    /// The maximum number of calls running on one connection. Above it, the server stops reading
    /// from that connection. The default is 256.
    pub calls_in_flight_per_connection: usize,
}

impl Default for ServerOptions {
    fn default() -> Self {
        Self {
            hello: Hello::default(),
            handshake_timeout: Duration::from_secs(5),
            idle_timeout: Duration::from_secs(30),
            keepalive: Duration::from_secs(1),
            maximum_age: Duration::from_hours(1),
            age_grace: Duration::from_secs(5),
            handshakes_pending: 256,
            connections_per_peer: 16,
            connections_total: 1024,
            calls_in_flight_per_connection: 256,
        }
    }
}

/// The entry point for serving this crate's framed protocol on a TCP listener.
#[derive(Debug)]
pub struct Server;

/// A handle to a running server. Dropping it shuts the server down.
pub struct ServerHandle {
    local_address: SocketAddr,
    context: Arc<Context>,
}

bailiwick_types::debug_as!(ServerHandle as handle: "ServerHandle({})", handle.local_address);

impl ServerHandle {
    /// Returns the address that the server listens on.
    pub fn local_addr(&self) -> SocketAddr {
        self.local_address
    }

    /// Stops accepting and closes every connection.
    pub fn shutdown(&self) {
        self.context.stop.cancel();
    }

    /// Returns the identities of the currently connected peers.
    pub fn peers(&self) -> Vec<Identity> {
        lock(&self.context.open).by_peer.keys().cloned().collect()
    }

    /// Returns the server's counters of connections, calls and refusals.
    pub fn counters(&self) -> &Counters {
        &self.context.counters
    }
}

impl Drop for ServerHandle {
    fn drop(&mut self) {
        self.shutdown();
    }
}

/// The state that all connections of a server share.
pub(crate) struct Context {
    pub(crate) tls: Arc<TlsIdentity>,
    pub(crate) handler: Arc<dyn Handler>,
    pub(crate) options: ServerOptions,
    pub(crate) counters: Counters,
    pub(crate) role: PeerRole,
    pub(crate) stop: CancellationToken,
    open: Mutex<Open>,
    pending: Mutex<VecDeque<(u64, CancellationToken)>>,
}

#[derive(Default)]
struct Open {
    total: usize,
    by_peer: HashMap<Identity, usize>,
}

impl Server {
    /// Starts serving on `listener` in the background, until the handle is dropped or shut down.
    ///
    /// # Errors
    /// Fails if the listener's address cannot be read.
    pub fn serve(
        listener: TcpListener,
        tls: Arc<TlsIdentity>,
        handler: Arc<dyn Handler>,
        options: ServerOptions,
    ) -> std::io::Result<ServerHandle> {
        let context = Arc::new(Context {
            role: tls.identity().role,
            tls,
            handler,
            options,
            counters: Counters::default(),
            stop: CancellationToken::new(),
            open: Mutex::default(),
            pending: Mutex::default(),
        });

        let local_address = listener.local_addr()?;
        tokio::spawn(context.clone().accept(listener));
        Ok(ServerHandle {
            local_address,
            context,
        })
    }
}

impl Context {
    async fn accept(self: Arc<Self>, listener: TcpListener) {
        let mut number = 0_u64;
        loop {
            let accepted = tokio::select! {
                accepted = listener.accept() => accepted,
                () = self.stop.cancelled() => return,
            };
            let socket = match accepted {
                Ok((socket, _)) => socket,
                Err(error) => {
                    // The process may be out of file descriptors. The next accept would fail at
                    // once, so wait.
                    tracing::warn!(%error, "accept failed");
                    tokio::time::sleep(Duration::from_millis(20)).await;
                    continue;
                }
            };

            self.counters.count_accepted();
            number += 1;
            let give_way = self.enter_handshake(number);
            let context = self.clone();
            tokio::spawn(async move { context.connection(number, socket, give_way).await });
        }
    }

    fn enter_handshake(&self, number: u64) -> CancellationToken {
        let token = CancellationToken::new();
        let mut pending = lock(&self.pending);
        if pending.len() >= self.options.handshakes_pending.max(1)
            && let Some((_, oldest)) = pending.pop_front()
        {
            oldest.cancel();
            self.counters.count(RefusalReason::HandshakesPending);
        }
        pending.push_back((number, token.clone()));
        token
    }

    fn leave_handshake(&self, number: u64) {
        lock(&self.pending).retain(|(pending, _)| *pending != number);
    }

    async fn connection(
        self: Arc<Self>,
        number: u64,
        socket: TcpStream,
        give_way: CancellationToken,
    ) {
        let greeted = tokio::select! {
            greeted = timeout(self.options.handshake_timeout, self.greet(socket)) => {
                greeted.unwrap_or(Err(RefusalReason::HandshakeTimeout))
            }
            () = give_way.cancelled() => {
                // `enter_handshake` already counted this refusal when it dropped the handshake.
                return;
            }
            () = self.stop.cancelled() => return,
        };

        self.leave_handshake(number);
        match greeted {
            Ok(None) => {}
            Ok(Some((stream, reader, place))) => {
                let peer = place.peer.clone();
                if let Some(reason) = session::run(self.clone(), place, stream, reader).await {
                    self.refuse(reason, Some(&peer));
                }
            }
            Err(reason) => self.refuse(reason, None),
        }
    }

    pub(crate) fn refuse(&self, reason: RefusalReason, peer: Option<&Identity>) {
        self.counters.count(reason);
        let peer = peer.map(ToString::to_string);
        tracing::debug!(reason = reason.as_str(), peer, "refused");
    }

    /// Runs the TLS handshake, checks the connection limits, and exchanges hellos. Returns `None`
    /// if the peer came only to exchange revocation lists.
    async fn greet(
        self: &Arc<Self>,
        socket: TcpStream,
    ) -> Result<Option<ReadyConnection>, RefusalReason> {
        // Failing to set `TCP_NODELAY` only affects latency, so it is no reason to refuse.
        let _ = socket.set_nodelay(true);
        let pending = PendingHandshake::new(&self.tls);
        let socket: Box<dyn Socket> = Box::new(socket);
        let stream = list_exchange::accept(socket, &self.tls, self.tls.server_config())
            .await
            .map_err(|error| {
                tracing::debug!(%error, "handshake failed");
                RefusalReason::Handshake
            })?;
        let Some(mut stream) = stream else {
            return Ok(None);
        };

        let peer = Self::authenticate_peer(&stream, pending)?;
        let (socket, session) = stream.get_mut();
        enlarge_buffers(socket, session);

        let (read, mut write) = split(stream);
        let mut reader = FrameReader::new(read);
        match self.exchange_hellos(&mut reader, &mut write, peer).await {
            Ok(place) => Ok(Some((write, reader, place))),
            Err((reason, answer)) => {
                if let Some(frame) = answer {
                    // The peer may be gone; the refusal is counted anyway.
                    let _ = write_frame(&mut write, frame).await;
                }
                let _ = write.shutdown().await;
                Err(reason)
            }
        }
    }

    /// Exchanges hellos, and reserves the connection's place within the limits. On a refusal,
    /// returns the reason and possibly an error frame for the peer.
    async fn exchange_hellos(
        self: &Arc<Self>,
        reader: &mut Reader,
        write: &mut Writer,
        peer: Peer,
    ) -> Result<Place, (RefusalReason, Option<Frame>)> {
        let frame = reader
            .next(HEADER_BYTES + HELLO_BYTES, self.options.handshake_timeout)
            .await
            .map_err(|_| (RefusalReason::Hello, None))?;
        let theirs = match frame.kind {
            Kind::Hello => Hello::decode(&frame),
            kind => Err(FrameError::Unexpected(kind)),
        }
        .map_err(|_| (RefusalReason::Hello, None))?;

        let ours = self.options.hello;
        let refusal = |class| Some(error_frame(0, class, ours.protocol));
        let Some(protocol) = ours.common(&theirs) else {
            return Err((RefusalReason::Hello, refusal(ErrorClass::Protocol)));
        };
        if !ours.same_cluster(&theirs) {
            return Err((RefusalReason::Hello, refusal(ErrorClass::Cluster)));
        }

        let place = self
            .take_place(peer)
            .map_err(|reason| (reason, refusal(ErrorClass::Busy)))?;
        write_frame(write, Hello { protocol, ..ours }.frame())
            .await
            .map_err(|_| (RefusalReason::Hello, None))?;
        Ok(place)
    }

    fn authenticate_peer(
        stream: &TlsSocket,
        pending: PendingHandshake,
    ) -> Result<Peer, RefusalReason> {
        let (_, session) = stream.get_ref();
        if session.alpn_protocol() != Some(ALPN_FRAMES) {
            return Err(RefusalReason::Handshake);
        }
        let certificates = session.peer_certificates().unwrap_or_default();
        let identity =
            crate::peer::peer_identity(certificates).map_err(|_| RefusalReason::Handshake)?;
        Ok(Peer {
            identity: Arc::new(identity),
            validity: pending.accepted(certificates),
        })
    }

    fn take_place(self: &Arc<Self>, peer: Peer) -> Result<Place, RefusalReason> {
        let mut open = lock(&self.open);
        let of_peer = open.by_peer.get(&*peer.identity).copied().unwrap_or(0);
        if of_peer >= self.options.connections_per_peer {
            return Err(RefusalReason::ConnectionsPerPeer);
        }
        if open.total >= self.options.connections_total {
            return Err(RefusalReason::ConnectionsTotal);
        }

        open.total += 1;
        *open.by_peer.entry((*peer.identity).clone()).or_default() += 1;
        self.counters.opened();
        Ok(Place {
            context: self.clone(),
            peer: peer.identity,
            validity: peer.validity,
        })
    }
}

type TlsSocket = TlsStream<Box<dyn Socket>>;
pub(crate) type Writer = tokio::io::WriteHalf<TlsSocket>;
pub(crate) type Reader = FrameReader<tokio::io::ReadHalf<TlsSocket>>;
type ReadyConnection = (Writer, Reader, Place);

struct Peer {
    identity: Arc<Identity>,
    validity: Validity,
}

/// A connection's reservation within the per-peer and total limits. Dropping it frees the place.
pub(crate) struct Place {
    context: Arc<Context>,
    pub(crate) peer: Arc<Identity>,
    pub(crate) validity: Validity,
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut open = lock(&self.context.open);
        open.total -= 1;
        if let Some(count) = open.by_peer.get_mut(&*self.peer) {
            *count -= 1;
            if *count == 0 {
                open.by_peer.remove(&*self.peer);
            }
        }
        drop(open);
        self.context.counters.closed();
    }
}

async fn write_frame(write: &mut Writer, frame: Frame) -> std::io::Result<()> {
    let mut buffer = BytesMut::new();
    frame.encode_whole(&mut buffer);
    write.write_all(&buffer).await?;
    write.flush().await
}

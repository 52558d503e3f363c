//! Serves HTTPS with mutual authentication. The TLS handshake identifies the caller, and only roles
//! that are authorised for the service's operation are admitted. Other roles get status 403. Public
//! data can also be served over plain HTTP.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use bailiwick_transport::{
    Operation, PendingHandshake, TlsIdentity, Validity, allowed, list_exchange, peer_identity,
};
use bailiwick_types::Identity;
use hyper::body::Incoming;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;

use super::admission::{ConnectionSlot, accept_connections};
use super::route::forbidding_router;
use super::woken::poll_only_when_woken;

/// The maximum number of concurrent connections. `admission` describes what happens beyond it.
const CONNECTIONS: usize = 512;
/// The timeout for the TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// The timeout for receiving a request's headers.
const HEADER_TIMEOUT: Duration = Duration::from_secs(10);
/// An HTTP/2 peer that has been silent for this long is pinged, and has as long again to answer.
const PING: Duration = Duration::from_secs(20);
/// How long responses in progress may take when a connection is closed gracefully.
const LAST_ANSWERS: Duration = Duration::from_secs(10);
/// The age at which a connection is closed, so that every peer must authenticate again.
const MAX_CONNECTION_AGE: Duration = Duration::from_secs(60 * 60);

/// Serves HTTPS until `stop`, for peers whose role may call the operation `gate`.
pub async fn serve(
    listener: TcpListener,
    tls: Arc<TlsIdentity>,
    gate: Operation,
    router: Router,
    stop: CancellationToken,
) {
    let accept = |stream| {
        let tls = tls.clone();
        let router = router.clone();
        let stop = stop.clone();
        async move { serve_connection(stream, &tls, gate, router, stop).await }
    };
    accept_connections(listener, CONNECTIONS, &stop, accept).await;
}

/// Serves plain HTTP to any client until `stop`. Use it only for public data that readers can
/// verify themselves.
pub async fn serve_plain(listener: TcpListener, router: Router, stop: CancellationToken) {
    let accept = |stream: TcpStream| {
        let router = router.clone();
        let stop = stop.clone();
        async move {
            let _ = stream.set_nodelay(true);
            serve_router(stream, router, wait_for_max_age_or_stop(stop)).await;
        }
    };
    accept_connections(listener, CONNECTIONS, &stop, accept).await;
}

/// Resolves when a connection reaches its maximum age, or when `stop` is cancelled.
pub(super) async fn wait_for_max_age_or_stop(stop: CancellationToken) {
    let _ = tokio::time::timeout(MAX_CONNECTION_AGE, stop.cancelled()).await;
}

/// Serves a connection until the peer closes it or `ends` resolves.
pub async fn serve_router<Stream>(stream: Stream, router: Router, ends: impl Future<Output = ()>)
where
    Stream: AsyncRead + AsyncWrite + Unpin + 'static,
{
    let service = hyper::service::service_fn(move |request: hyper::Request<Incoming>| {
        router.clone().oneshot(request)
    });
    let ends = async {
        ends.await;
        CloseMode::Graceful
    };
    serve_http(stream, service, ends).await;
}

/// The way in which the server closes a connection.
enum CloseMode {
    /// Finish the responses in progress first.
    Graceful,
    /// Close at once, because the peer is no longer accepted.
    Immediate,
}

async fn serve_connection(
    stream: TcpStream,
    tls: &Arc<TlsIdentity>,
    gate: Operation,
    router: Router,
    stop: CancellationToken,
) {
    let _ = stream.set_nodelay(true);
    let pending = PendingHandshake::new(tls);
    let accepting = list_exchange::accept(stream, tls, tls.server_config_http());
    let Ok(Ok(accepted)) = tokio::time::timeout(HANDSHAKE_TIMEOUT, accepting).await else {
        tracing::debug!("a handshake failed");
        return;
    };
    let Some(stream) = accepted else { return };
    let certificates = stream.get_ref().1.peer_certificates().unwrap_or_default();
    let validity = pending.accepted(certificates);
    let (peer, router) = match peer_identity(certificates) {
        Ok(peer) if allowed(peer.role, gate) => (Arc::new(peer), router),
        Ok(peer) => {
            tracing::warn!(peer = %peer, operation = %gate, "refusing a caller whose role may not call this service");
            let router = forbidding_router(peer.role);
            (Arc::new(peer), router)
        }
        Err(error) => {
            tracing::warn!(%error, "refusing a caller whose certificate does not have exactly one name");
            return;
        }
    };
    tls.note_caller(&peer, certificates);
    let peer_copy = peer.clone();
    let service = hyper::service::service_fn(move |mut request: hyper::Request<Incoming>| {
        request
            .extensions_mut()
            .insert::<Arc<Identity>>(peer.clone());
        router.clone().oneshot(request)
    });
    let ends = async {
        tokio::select! {
            () = tokio::time::sleep(MAX_CONNECTION_AGE) => CloseMode::Graceful,
            () = validity.ending(LAST_ANSWERS) => CloseMode::Graceful,
            () = wait_until_peer_invalid(&validity, &peer_copy) => CloseMode::Immediate,
            () = stop.cancelled() => CloseMode::Graceful,
        }
    };
    serve_http(stream, service, ends).await;
}

/// Runs the HTTP protocol on a connection until the peer closes it or `ends` resolves.
async fn serve_http<Stream, Service>(
    stream: Stream,
    service: Service,
    ends: impl Future<Output = CloseMode>,
) where
    Stream: AsyncRead + AsyncWrite + Unpin + 'static,
    Service: hyper::service::Service<
            hyper::Request<Incoming>,
            Response = axum::response::Response,
            Error = Infallible,
        >,
    Service::Future: Send + 'static,
{
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(HEADER_TIMEOUT);
    builder
        .http2()
        .timer(TokioTimer::new())
        .keep_alive_interval(PING)
        .keep_alive_timeout(PING)
        .max_concurrent_streams(64);
    let place = ConnectionSlot::current();
    let service = hyper::service::service_fn(move |request: hyper::Request<Incoming>| {
        let under_way = place.as_ref().map(ConnectionSlot::begin_request);
        let answer = service.call(request);
        async move {
            let _under_way = under_way;
            answer.await
        }
    });
    let served = builder.serve_connection(TokioIo::new(stream), service);
    tokio::pin!(served);
    let ending = tokio::select! {
        _ = &mut served => return,
        ending = poll_only_when_woken(ends) => ending,
    };
    if matches!(ending, CloseMode::Graceful) {
        served.as_mut().graceful_shutdown();
        let _ = tokio::time::timeout(LAST_ANSWERS, served).await;
    }
}

/// Resolves when a certificate of the connection has expired, or its peer is no longer accepted.
async fn wait_until_peer_invalid(validity: &Validity, peer: &Identity) {
    let invalidated = validity.invalidated().await;
    tracing::warn!(%peer, error = &invalidated as &dyn std::error::Error, "connection closed");
}

#[cfg(test)]
#[path = "server_tests.rs"]
mod tests;

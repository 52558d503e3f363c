//! Serves HTTPS with mutual authentication. The TLS handshake identifies the caller, and only roles
//! that are authorised for the service's operation are admitted. Other roles get status 403. Public
//! data can also be served over plain HTTP.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use bailiwick_daemon::http::{
    CONNECTIONS, CloseMode, LAST_ANSWERS, MAX_CONNECTION_AGE, accept_connections, protocol,
    serve_http, wait_for_max_age_or_stop,
};
use bailiwick_transport::{
    PendingHandshake, Procedure, TlsIdentity, Validity, allowed, list_exchange, peer_identity,
};
use bailiwick_types::Identity;
use hyper::body::Incoming;
use hyper_util::rt::{TokioExecutor, TokioTimer};
use hyper_util::server::conn::auto;
use tokio::io::{AsyncRead, AsyncWrite, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;

use super::route::forbidding_router;

/// The timeout for the TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// The most that one system call reads from a socket. TLS alone would read 4 kB at a time.
const READ_BYTES: usize = 32 << 10;
/// An HTTP/2 peer that has been silent for this long is pinged, and has as long again to answer.
const PING: Duration = Duration::from_secs(20);

/// Serves HTTPS until `stop`, for peers whose role may call the operation `gate`.
pub async fn serve(
    listener: TcpListener,
    tls: Arc<TlsIdentity>,
    gate: Procedure,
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
    serve_http(both_protocols(), stream, service, ends).await;
}

async fn serve_connection(
    stream: TcpStream,
    tls: &Arc<TlsIdentity>,
    gate: Procedure,
    router: Router,
    stop: CancellationToken,
) {
    let _ = stream.set_nodelay(true);
    let pending = PendingHandshake::new(tls);
    let stream = BufReader::with_capacity(READ_BYTES, stream);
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
    serve_http(both_protocols(), stream, service, ends).await;
}

/// Returns the settings of HTTP/1.1 and HTTP/2.
fn both_protocols() -> auto::Builder<TokioExecutor> {
    let mut builder = protocol();
    builder
        .http2()
        .timer(TokioTimer::new())
        .keep_alive_interval(PING)
        .keep_alive_timeout(PING)
        .max_concurrent_streams(64);
    builder
}

/// Resolves when a certificate of the connection has expired, or its peer is no longer accepted.
async fn wait_until_peer_invalid(validity: &Validity, peer: &Identity) {
    let invalidated = validity.invalidated().await;
    tracing::warn!(%peer, error = &invalidated as &dyn std::error::Error, "connection closed");
}

#[cfg(test)]
#[path = "server_tests.rs"]
mod tests;

//! Runs the HTTP protocol on one connection, and closes the connection in time.

use std::convert::Infallible;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::header::{CONTENT_TYPE, HeaderValue};
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;

use super::admission::{ConnectionSlot, accept_connections};
use super::woken::poll_only_when_woken;

/// The maximum number of a TCP listener's connections. Beyond it, idle ones are closed.
pub const CONNECTIONS: usize = 512;
/// The timeout for receiving a request's headers.
const HEADER_TIMEOUT: Duration = Duration::from_secs(10);
/// How long responses in progress may take when a connection is closed gracefully.
pub const LAST_ANSWERS: Duration = Duration::from_secs(10);
/// The age at which a connection is closed, so that every peer must authenticate again.
pub const MAX_CONNECTION_AGE: Duration = Duration::from_hours(1);

/// A request whose body has not been read yet.
pub type Call = Request<Incoming>;
/// A response whose body is in memory.
pub type Reply = Response<Full<Bytes>>;

/// The way in which the server closes a connection.
pub enum CloseMode {
    /// Finish the responses in progress first.
    Graceful,
    /// Close at once, because the peer is no longer accepted.
    Immediate,
}

/// Builds a response with a body of the given type.
pub fn reply(status: StatusCode, content_type: &'static str, body: impl Into<Bytes>) -> Reply {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = status;
    let content_type = HeaderValue::from_static(content_type);
    response.headers_mut().insert(CONTENT_TYPE, content_type);
    response
}

/// Builds a response with plain text.
pub fn text_reply(status: StatusCode, text: impl Into<Bytes>) -> Reply {
    reply(status, "text/plain; charset=utf-8", text)
}

/// Answers the calls of any client with `handler`, until `stop`.
pub async fn serve_tcp<Handler, Answer>(
    listener: TcpListener,
    handler: Handler,
    stop: CancellationToken,
) where
    Handler: Fn(Call) -> Answer + Clone + Send + Sync + 'static,
    Answer: Future<Output = Reply> + Send + 'static,
{
    let accept = |stream: TcpStream| {
        let _ = stream.set_nodelay(true);
        serve_calls(stream, handler.clone(), stop.clone())
    };
    accept_connections(listener, CONNECTIONS, &stop, accept).await;
}

/// Answers a connection's calls with `handler`, until the connection is closed or too old, or
/// until `stop`.
pub async fn serve_calls<Stream, Handler, Answer>(
    stream: Stream,
    handler: Handler,
    stop: CancellationToken,
) where
    Stream: AsyncRead + AsyncWrite + Unpin + 'static,
    Handler: Fn(Call) -> Answer,
    Answer: Future<Output = Reply> + Send + 'static,
{
    let service = hyper::service::service_fn(move |call: Call| {
        let answer = handler(call);
        async move { Ok::<Reply, Infallible>(answer.await) }
    });
    let ends = async {
        wait_for_max_age_or_stop(stop).await;
        CloseMode::Graceful
    };
    serve_http(protocol(), stream, service, ends).await;
}

/// Resolves when a connection reaches its maximum age, or when `stop` is cancelled.
pub async fn wait_for_max_age_or_stop(stop: CancellationToken) {
    let _ = tokio::time::timeout(MAX_CONNECTION_AGE, stop.cancelled()).await;
}

/// Returns the settings of HTTP/1.1. The key holder is built without HTTP/2.
pub fn protocol() -> auto::Builder<TokioExecutor> {
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(HEADER_TIMEOUT);
    builder
}

/// Runs the HTTP protocol on a connection until the peer closes it or `ends` resolves.
pub async fn serve_http<Stream, Service, Body>(
    builder: auto::Builder<TokioExecutor>,
    stream: Stream,
    service: Service,
    ends: impl Future<Output = CloseMode>,
) where
    Stream: AsyncRead + AsyncWrite + Unpin + 'static,
    Service: hyper::service::Service<Call, Response = Response<Body>, Error = Infallible>,
    Service::Future: Send + 'static,
    Body: hyper::body::Body<Data = Bytes> + Send + 'static,
    Body::Error: std::error::Error + Send + Sync + 'static,
{
    let place = ConnectionSlot::current();
    let service = hyper::service::service_fn(move |request: Call| {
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

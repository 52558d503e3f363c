//! Accepts connections up to a limit, and makes room by closing idle ones.
//!
//! Without this, a client that opens many connections and sends nothing would use up the limit.
//! When the limit is reached, a new connection replaces the oldest one that has not sent a request
//! yet, or else one that has been idle for a long time. A connection with a request in progress is
//! never closed to make room.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use bailiwick_locks::lock;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use super::woken::poll_only_when_woken;

/// A connection that has sent no request after this long is closed. It covers the TLS handshake
/// too.
const FIRST_REQUEST: Duration = Duration::from_secs(15);
/// How long a new connection is safe from being closed to make room. It allows for a handshake and
/// a request from the other side of the world. A listener with a limit of 512 can therefore clear
/// 512 silent connections a second.
const NEW_GRACE: Duration = Duration::from_secs(1);
/// How long a connection is safe from being closed to make room after its last request.
const USED_GRACE: Duration = Duration::from_secs(30);
/// The pause before a full listener looks for room again, and after `accept` has failed.
const RETRY: Duration = Duration::from_millis(20);

tokio::task_local! {
    /// The activity of the connection that the current Tokio task serves. A full listener uses it
    /// to choose an idle connection to close.
    static PLACE: Arc<ConnectionSlot>;
}

/// A source of incoming connections, such as a TCP or Unix socket listener.
pub trait Listener {
    /// The type of an accepted connection.
    type Stream;

    /// Accepts the next connection.
    fn next(&self) -> impl Future<Output = io::Result<Self::Stream>> + Send;
}

impl Listener for TcpListener {
    type Stream = TcpStream;

    async fn next(&self) -> io::Result<TcpStream> {
        self.accept().await.map(|(stream, _)| stream)
    }
}

/// Accepts connections until `stop`, and serves each in its own task, with at most `limit` at once.
/// `serve` must answer through [`super::serve_http`], which records each request.
pub async fn accept_connections<Source: Listener, Served>(
    listener: Source,
    limit: usize,
    stop: &CancellationToken,
    serve: impl Fn(Source::Stream) -> Served,
) where
    Served: Future<Output = ()> + Send + 'static,
{
    accept_with_limit(listener, limit, FIRST_REQUEST, stop, serve).await;
}

/// Accepts connections, and closes each one that has sent no request within `first_request`.
async fn accept_with_limit<Source: Listener, Served>(
    listener: Source,
    limit: usize,
    first_request: Duration,
    stop: &CancellationToken,
    serve: impl Fn(Source::Stream) -> Served,
) where
    Served: Future<Output = ()> + Send + 'static,
{
    let mut places: Vec<Weak<ConnectionSlot>> = Vec::new();
    while let Some(accepted) = stop.run_until_cancelled(listener.next()).await {
        let Ok(stream) = accepted else {
            // The process has most likely run out of file descriptors, so wait for some to close.
            sleep(RETRY).await;
            continue;
        };

        while !make_room(&mut places, limit) {
            if stop.run_until_cancelled(sleep(RETRY)).await.is_none() {
                return;
            }
        }

        let place = Arc::new(ConnectionSlot::new());
        places.push(Arc::downgrade(&place));
        let served = PLACE.scope(place.clone(), serve(stream));
        tokio::spawn(async move {
            let dismissed = place
                .closed
                .run_until_cancelled(place.stays_silent(first_request));
            tokio::select! {
                () = served => {}
                _ = poll_only_when_woken(dismissed) => {}
            }
        });
    }
}

/// Returns whether there is room for one more connection, and closes an idle one to make room if
/// possible.
fn make_room(places: &mut Vec<Weak<ConnectionSlot>>, limit: usize) -> bool {
    if places.len() >= limit {
        places.retain(|place| place.strong_count() > 0);
    }
    if places.len() < limit {
        return true;
    }

    let now = Instant::now();
    let spare = places
        .iter()
        .enumerate()
        .filter_map(|(index, place)| Some((place.upgrade()?.spare_rank(now)?, index)))
        .min();
    let Some((_, index)) = spare else {
        return false;
    };
    if let Some(place) = places.swap_remove(index).upgrade() {
        place.closed.cancel();
    }

    true
}

/// The admission state of one connection: its usage, and a token that closes it.
pub(super) struct ConnectionSlot {
    usage: Mutex<Usage>,
    closed: CancellationToken,
}

struct Usage {
    was_used: bool,
    under_way: usize,
    idle_since: Instant,
}

impl ConnectionSlot {
    fn new() -> Self {
        Self {
            usage: Mutex::new(Usage {
                was_used: false,
                under_way: 0,
                idle_since: Instant::now(),
            }),
            closed: CancellationToken::new(),
        }
    }

    /// Returns the activity tracker of the connection that the current Tokio task serves.
    pub(super) fn current() -> Option<Arc<Self>> {
        PLACE.try_with(Arc::clone).ok()
    }

    /// Records the start of a request, which counts as in progress until the returned guard is
    /// dropped.
    pub(super) fn begin_request(self: &Arc<Self>) -> RequestGuard {
        let mut usage = self.lock_usage();
        usage.was_used = true;
        usage.under_way += 1;
        RequestGuard(self.clone())
    }

    fn lock_usage(&self) -> MutexGuard<'_, Usage> {
        lock(&self.usage)
    }

    /// Ranks a connection for being closed when the listener is full. The lowest rank is closed
    /// first, and `None` means that the connection must stay open.
    fn spare_rank(&self, now: Instant) -> Option<(bool, Instant)> {
        let usage = self.lock_usage();
        let grace = if usage.was_used {
            USED_GRACE
        } else {
            NEW_GRACE
        };
        (usage.under_way == 0 && usage.idle_since + grace <= now)
            .then_some((usage.was_used, usage.idle_since))
    }

    /// Resolves if the first request does not arrive in time, and otherwise never.
    async fn stays_silent(&self, patience: Duration) {
        sleep(patience).await;
        if self.lock_usage().was_used {
            std::future::pending::<()>().await;
        }
    }
}

/// A guard that keeps a connection from being closed to make room while a request is in progress.
pub(super) struct RequestGuard(Arc<ConnectionSlot>);

impl Drop for RequestGuard {
    fn drop(&mut self) {
        let mut usage = self.0.lock_usage();
        usage.under_way -= 1;
        usage.idle_since = Instant::now();
    }
}

#[cfg(test)]
mod tests {
    use std::net::SocketAddr;

    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::time::timeout;

    use super::*;
    use crate::http::{Call, StatusCode, serve_calls, text_reply};

    /// A timeout that only a failing test reaches.
    const PATIENCE: Duration = Duration::from_secs(12);
    /// The bytes that test connections send before they fall silent.
    const OPENINGS: [&[u8]; 3] = [
        b"",
        b"GET / HT",
        b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0",
    ];

    async fn listen(limit: usize, first_request: Duration) -> io::Result<SocketAddr> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let address = listener.local_addr()?;
        let handler = |call: Call| async move {
            if call.uri().path() != "/slow" {
                return text_reply(StatusCode::OK, "quick");
            }
            sleep(3 * NEW_GRACE).await;
            text_reply(StatusCode::OK, "slow")
        };

        tokio::spawn(async move {
            let serve = |stream: TcpStream| serve_calls(stream, handler, CancellationToken::new());
            accept_with_limit(
                listener,
                limit,
                first_request,
                &CancellationToken::new(),
                serve,
            )
            .await;
        });

        Ok(address)
    }

    async fn send(address: SocketAddr, bytes: &[u8]) -> io::Result<TcpStream> {
        let mut stream = TcpStream::connect(address).await?;
        stream.write_all(bytes).await?;
        Ok(stream)
    }

    /// Reads everything that arrives until the server closes the connection.
    async fn read_until_closed(mut stream: TcpStream) -> io::Result<Vec<u8>> {
        let mut rest = Vec::new();
        timeout(PATIENCE, stream.read_to_end(&mut rest)).await??;
        Ok(rest)
    }

    #[tokio::test]
    async fn silent_connections_make_way_and_a_request_under_way_does_not() -> io::Result<()> {
        let address = listen(8, 10 * PATIENCE).await?;
        let slow = send(address, b"GET /slow HTTP/1.0\r\n\r\n").await?;
        let mut silent = Vec::new();
        for opening in OPENINGS.iter().cycle().take(15) {
            silent.push(send(address, opening).await?);
        }
        let quick = send(address, b"GET / HTTP/1.0\r\n\r\n").await?;
        assert!(read_until_closed(quick).await?.ends_with(b"quick"));
        assert!(read_until_closed(slow).await?.ends_with(b"slow"));
        Ok(())
    }

    #[tokio::test]
    async fn a_silent_connection_is_closed_even_when_there_is_room() -> io::Result<()> {
        let address = listen(8, 3 * NEW_GRACE).await?;
        let mut silent = Vec::new();
        for opening in OPENINGS {
            silent.push(send(address, opening).await?);
        }
        for stream in silent {
            read_until_closed(stream).await?;
        }
        Ok(())
    }
}

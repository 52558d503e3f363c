//! Serves HTTP on a local port, only for the browser of the user who runs the program. Any user of
//! the machine can connect to such a port, and can read the URL that a browser was started with.
//! The server therefore asks the operating system which user owns each connection.

use std::net::{SocketAddr, SocketAddrV4};

use axum::Router;
use bailiwick_daemon::http::{accept_connections, wait_for_max_age_or_stop};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;

use super::server::serve_router;

/// The maximum number of concurrent connections. A browser opens about six.
const CONNECTIONS: usize = 32;
/// The kernel's list of IPv4 TCP connections, described in proc(5).
const TCP_CONNECTIONS_FILE: &str = "/proc/net/tcp";
/// The code in `/proc/net/tcp` for a connection that neither end has closed. In other states, that
/// file reports root as the owner regardless of who connected.
const ESTABLISHED: &str = "01";

/// Serves the current user for as long as the runtime lives, and closes other users' connections.
/// `listener` must have an IPv4 address.
pub fn serve_own_user(listener: TcpListener, router: Router) {
    serve_user(listener, router, rustix::process::geteuid().as_raw());
}

/// Serves only the user with this id.
fn serve_user(listener: TcpListener, router: Router, user: u32) {
    tokio::spawn(async move {
        let stop = CancellationToken::new();
        let serve = |stream: TcpStream| {
            let router = router.clone();
            let stop = stop.clone();
            async move {
                if peer_user_id(&stream) == Some(user) {
                    serve_router(stream, router, wait_for_max_age_or_stop(stop)).await;
                }
            }
        };
        accept_connections(listener, CONNECTIONS, &stop, serve).await;
    });
}

/// Returns the id of the user whose process opened this connection.
fn peer_user_id(stream: &TcpStream) -> Option<u32> {
    let ends = (stream.peer_addr().ok()?, stream.local_addr().ok()?);
    let (SocketAddr::V4(peer), SocketAddr::V4(local)) = ends else {
        return None;
    };
    let connections = std::fs::read_to_string(TCP_CONNECTIONS_FILE).ok()?;
    find_socket_owner(&connections, peer, local)
}

/// Finds the user who owns the socket at `from` that is connected to `to`, in the text of
/// `/proc/net/tcp`. The direction matters, because that file also lists the other end with its own
/// owner.
fn find_socket_owner(connections: &str, from: SocketAddrV4, to: SocketAddrV4) -> Option<u32> {
    let [from, to] = [from, to].map(format_like_proc);
    connections.lines().find_map(|line| {
        let fields: Vec<&str> = line.split_whitespace().collect();
        let [_, local, peer, state, _queues, _timer, _resent, user, ..] = fields[..] else {
            return None;
        };
        let is_it = local == from && peer == to && state == ESTABLISHED;
        is_it.then(|| user.parse().ok()).flatten()
    })
}

/// Formats an address as `/proc/net/tcp` does.
fn format_like_proc(address: SocketAddrV4) -> String {
    let ip = u32::from_ne_bytes(address.ip().octets());
    format!("{ip:08X}:{:04X}", address.port())
}

#[cfg(test)]
mod tests {
    use axum::routing::get;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    /// Serves a page for `user`, and returns the response that this process gets from it.
    async fn response_from_page_for(user: u32) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address");
        let router = Router::new().route("/", get(|| async { "decisions" }));
        serve_user(listener, router, user);
        let mut client = TcpStream::connect(address).await.expect("connects");
        let request = b"GET / HTTP/1.1\r\nhost: page\r\nconnection: close\r\n\r\n";
        let mut answer = String::new();
        // Either can fail on a connection that the server has closed.
        let _ = client.write_all(request).await;
        let _ = client.read_to_string(&mut answer).await;
        answer
    }

    #[tokio::test]
    async fn another_user_gets_no_answer() {
        let own_user = rustix::process::geteuid().as_raw();
        let answer = response_from_page_for(own_user).await;
        assert!(answer.ends_with("decisions"), "{answer}");
        assert_eq!(response_from_page_for(own_user.wrapping_add(1)).await, "");
    }

    #[tokio::test]
    async fn the_system_says_who_has_connected() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address");
        let (client, accepted) = tokio::join!(TcpStream::connect(address), listener.accept());
        let (_client, (stream, _)) = (client.expect("connects"), accepted.expect("a connection"));
        let own_user = rustix::process::geteuid().as_raw();
        assert_eq!(peer_user_id(&stream), Some(own_user));
    }

    /// Attack: another user of the machine has learnt the page's address and connects. They may
    /// also close the connection at once, so that the list reports root as its owner.
    #[test]
    fn a_connection_belongs_to_the_user_of_its_client_end() {
        let [browser, page, other, closed] = [40_000, 50_000, 60_000, 60_001]
            .map(|port| SocketAddrV4::new([127, 0, 0, 1].into(), port));
        let line = |from, to, state: &str, user: u32| {
            let from = format_like_proc(from);
            let to = format_like_proc(to);
            format!(
                "   1: {from} {to} {state} 00000000:00000000 00:00000000 00000000  {user}  0 7 1"
            )
        };

        let list = [
            "  sl  local_address rem_address   st tx_queue rx_queue".to_owned(),
            line(page, browser, "01", 1000),
            line(browser, page, "01", 1001),
            line(other, page, "01", 1000),
            line(closed, page, "05", 0),
        ]
        .join("\n");
        assert_eq!(find_socket_owner(&list, browser, page), Some(1001));
        assert_eq!(find_socket_owner(&list, other, page), Some(1000));
        assert_eq!(find_socket_owner(&list, other, browser), None);
        assert_eq!(find_socket_owner(&list, closed, page), None);
    }
}

//! Opens a TCP connection to a host name, trying all of its addresses.
//!
//! A name often has an IPv6 and an IPv4 address, and a firewall may drop the packets of one without
//! an answer. As in RFC 8305, attempts alternate between the two families and overlap, and the
//! first connection wins.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::net::{TcpStream, ToSocketAddrs, lookup_host};
use tokio::time::timeout;

/// The next address is tried when the earlier attempts have had no answer for this long (RFC 8305,
/// section 5).
const ATTEMPT_DELAY: Duration = Duration::from_millis(250);

/// Connects to `host:port`. The caller sets the deadline.
///
/// # Errors
/// When the name does not resolve, or every address fails.
pub async fn dial(address: impl ToSocketAddrs) -> io::Result<TcpStream> {
    let addresses = alternate_families(lookup_host(address).await?.collect());
    let socket = first_to_connect(addresses, TcpStream::connect).await?;
    socket.set_nodelay(true)?;
    Ok(socket)
}

/// Orders addresses so that IPv6 and IPv4 alternate. It keeps the resolver's order within each
/// family, and starts with the family that the resolver prefers.
fn alternate_families(addresses: Vec<SocketAddr>) -> Vec<SocketAddr> {
    let mut seen = [0_usize; 2];
    let mut ranked: Vec<(usize, SocketAddr)> = addresses
        .into_iter()
        .map(|address| {
            let rank = &mut seen[usize::from(address.is_ipv6())];
            *rank += 1;
            (*rank, address)
        })
        .collect();
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, address)| address).collect()
}

async fn first_to_connect<T, Attempt: Future<Output = io::Result<T>>>(
    addresses: Vec<SocketAddr>,
    connect: impl Fn(SocketAddr) -> Attempt,
) -> io::Result<T> {
    let mut waiting = addresses.into_iter();
    let mut attempts = FuturesUnordered::new();
    let mut failure = io::Error::other("the name has no address");
    loop {
        attempts.extend(waiting.next().map(&connect));
        match timeout(ATTEMPT_DELAY, attempts.next()).await {
            Ok(Some(Ok(connection))) => return Ok(connection),
            // Keep a refusal over other errors. It shows that the host is up but the process is
            // not.
            Ok(Some(Err(error))) if failure.kind() != io::ErrorKind::ConnectionRefused => {
                failure = error;
            }
            Ok(None) => return Err(failure),
            Ok(Some(Err(_))) | Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn addresses(list: &str) -> Vec<SocketAddr> {
        list.split(' ')
            .map(|address| address.parse().expect("an address"))
            .collect()
    }

    /// A fake connect function: port 1 drops packets, port 2 refuses, port 3 has no route, and
    /// every other port accepts.
    async fn connect(address: SocketAddr) -> io::Result<u16> {
        match address.port() {
            1 => std::future::pending().await,
            2 => Err(io::ErrorKind::ConnectionRefused.into()),
            3 => Err(io::ErrorKind::NetworkUnreachable.into()),
            port => Ok(port),
        }
    }

    #[test]
    fn families_alternate() {
        assert_eq!(
            alternate_families(addresses("[::1]:1 [::1]:2 [::1]:3 127.0.0.1:4")),
            addresses("[::1]:1 127.0.0.1:4 [::1]:2 [::1]:3")
        );
    }

    #[tokio::test]
    async fn an_address_that_drops_packets_does_not_hide_the_others() {
        let connecting = first_to_connect(addresses("[::1]:1 [::1]:2 127.0.0.1:4"), connect);
        let connected = timeout(Duration::from_secs(10), connecting).await;
        assert_eq!(connected.expect("in time").expect("connects"), 4);
    }

    #[tokio::test]
    async fn a_refusal_is_reported_before_other_errors() {
        for list in ["[::1]:3 127.0.0.1:2", "[::1]:2 127.0.0.1:3"] {
            let error = first_to_connect(addresses(list), connect).await;
            let kind = error.expect_err("no address accepts").kind();
            assert_eq!(kind, io::ErrorKind::ConnectionRefused, "{list}");
        }
    }
}

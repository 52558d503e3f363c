//! Lets two processes give each other their newer revocation lists.
//!
//! The exchange is a protocol of its own on a server's usual port, and the client selects it by
//! ALPN. Both sides verify each other's certificate as usual, except that they tolerate a list that
//! has expired. Such a list therefore never blocks its own replacement, and the connection can
//! carry nothing but lists.
//!
//! ```text
//! client -> server   the edition of its list of each authority
//! server -> client   its own editions, and its lists that are newer
//! client -> server   its lists that are newer
//! server -> client   its editions afterwards
//! ```
//!
//! Each message is a 32-bit length in big-endian order, followed by that many encoded bytes.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_types::{Identity, codec};
use bytes::BytesMut;
use rustls::ServerConfig;
use rustls::server::Acceptor;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::server::TlsStream;
use tokio_rustls::{LazyConfigAcceptor, TlsConnector, client};

use crate::dial::dial;
use crate::frame::Hello;
use crate::peer::{ExpectedPeer, peer_identity};
use crate::revocations::{Edition, List, to_pem};
use crate::tls::{Editions, TlsIdentity, no_server_name};

/// The ALPN protocol name of the exchange.
pub(crate) const ALPN_LISTS: &[u8] = b"bailiwick-lists/1";
/// The maximum size of a message.
const MESSAGE_BYTES: usize = 1 << 20;
/// The maximum size of the lists in a message, which leaves room for the editions. At about 40
/// bytes for each entry, they can revoke 20,000 certificates.
const LISTS_BYTES: usize = MESSAGE_BYTES - (128 << 10);
/// The maximum number of lists that are taken from one message, which bounds the number of
/// signatures that a peer can have checked.
const MESSAGE_LISTS: usize = 64;
/// The timeout for a whole exchange.
const TIMEOUT: Duration = Duration::from_secs(5);

/// The encoded lists in a message.
type Lists = Vec<Vec<u8>>;

/// Why an exchange of revocation lists did not leave a server with the caller's lists.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ExchangeError {
    /// The server cannot be reached, or one side refused the other's certificate.
    #[error("{0}")]
    Connection(#[from] io::Error),
    /// The server does not exchange lists.
    #[error("it runs an earlier release, or its configuration has no `tls.revocations`")]
    NotSupported,
    /// The server uses another list of this authority than the caller does, or none.
    #[error("it did not accept the list of {0}; check its log, and both clocks")]
    NotAccepted(String),
}

/// Exchanges revocation lists with the server at `address`. On success, the server has confirmed
/// that it uses the same lists as the caller.
///
/// # Errors
/// Returns an [`ExchangeError`] if it has not. The caller may still have received newer lists.
pub async fn exchange_lists(
    tls: &Arc<TlsIdentity>,
    address: &str,
    expected: &ExpectedPeer,
) -> Result<(), ExchangeError> {
    timeout(TIMEOUT, Box::pin(ask(tls, address, expected)))
        .await
        .map_err(io::Error::from)?
}

/// Returns the lists that the server at `address` uses, each as PEM, and gives it none. The caller
/// must verify their signatures.
///
/// # Errors
/// Returns an [`ExchangeError`] if the server does not send them.
pub async fn read_lists(
    tls: &Arc<TlsIdentity>,
    address: &str,
    expected: &ExpectedPeer,
) -> Result<Vec<String>, ExchangeError> {
    let reading = async {
        let (mut stream, _) = connect(tls, address, expected).await?;
        let without_lists: Editions = tls
            .editions()
            .into_keys()
            .map(|authority| (authority, Edition::default()))
            .collect();
        send(&mut stream, &without_lists).await?;

        let (_, lists): (Editions, Lists) = receive(&mut stream).await?;
        send(&mut stream, &Lists::new()).await?;
        let _: Editions = receive(&mut stream).await?;
        let lists = lists.iter().take(MESSAGE_LISTS);
        Ok(lists.map(|list| to_pem(list)).collect())
    };
    timeout(TIMEOUT, Box::pin(reading))
        .await
        .map_err(io::Error::from)?
}

async fn connect(
    tls: &Arc<TlsIdentity>,
    address: &str,
    expected: &ExpectedPeer,
) -> Result<(client::TlsStream<TcpStream>, Identity), ExchangeError> {
    let mut stream = TlsConnector::from(tls.client_config_lists_for(expected))
        .connect(no_server_name(), dial(address).await?)
        .await?;
    let session = stream.get_ref().1;
    let peer =
        peer_identity(session.peer_certificates().unwrap_or_default()).map_err(io::Error::other)?;

    if session.alpn_protocol() != Some(ALPN_LISTS) {
        // The server chose the framed protocol. Greet it before leaving, so that it does not count
        // a refused connection.
        let mut hello = BytesMut::new();
        Hello::default().frame().encode_whole(&mut hello);
        stream.write_all(&hello).await?;
        stream.flush().await?;
        stream.read_u8().await?;
        stream.shutdown().await?;
        return Err(ExchangeError::NotSupported);
    }

    Ok((stream, peer))
}

async fn ask(
    tls: &Arc<TlsIdentity>,
    address: &str,
    expected: &ExpectedPeer,
) -> Result<(), ExchangeError> {
    let (mut stream, peer) = connect(tls, address, expected).await?;
    send(&mut stream, &tls.editions()).await?;
    let (theirs, lists): (Editions, Lists) = receive(&mut stream).await?;
    adopt(tls, lists, &peer).await?;
    send(&mut stream, &newer_lists(tls, &theirs)).await?;
    let theirs: Editions = receive(&mut stream).await?;
    let refused = tls
        .kept_lists()
        .into_iter()
        .find(|list| theirs.get(&list.issuer) != Some(&list.edition));
    refused.map_or(Ok(()), |list| {
        Err(ExchangeError::NotAccepted(list.summary.issuer))
    })
}

/// Runs a server's TLS handshake with `config`. If the client only wants to exchange revocation
/// lists, this function answers it and returns `None`. The caller sets the deadline.
///
/// # Errors
/// Fails if the handshake or the exchange does.
pub async fn accept<Socket: AsyncRead + AsyncWrite + Unpin>(
    socket: Socket,
    tls: &Arc<TlsIdentity>,
    config: Arc<ServerConfig>,
) -> io::Result<Option<TlsStream<Socket>>> {
    Box::pin(async {
        let start = LazyConfigAcceptor::new(Acceptor::default(), socket).await?;
        let wants_lists = start
            .client_hello()
            .alpn()
            .is_some_and(|mut offered| offered.any(|name| name == ALPN_LISTS));
        if !(wants_lists && tls.checks_revocations()) {
            return start.into_stream(config).await.map(Some);
        }
        let mut stream = start.into_stream(tls.server_config_lists()).await?;
        answer(&mut stream, tls).await?;
        Ok(None)
    })
    .await
}

async fn answer(
    stream: &mut TlsStream<impl AsyncRead + AsyncWrite + Unpin>,
    tls: &Arc<TlsIdentity>,
) -> io::Result<()> {
    let certificates = stream.get_ref().1.peer_certificates().unwrap_or_default();
    let peer = peer_identity(certificates).map_err(io::Error::other)?;
    let theirs: Editions = receive(stream).await?;
    send(stream, &(tls.editions(), newer_lists(tls, &theirs))).await?;
    let lists = receive(stream).await?;
    adopt(tls, lists, &peer).await?;
    send(stream, &tls.editions()).await?;
    // The client has everything, and may have left already.
    let _ = stream.shutdown().await;
    Ok(())
}

/// Returns the kept lists that are newer than the peer's, for the authorities that it trusts.
fn newer_lists(tls: &TlsIdentity, theirs: &Editions) -> Lists {
    let lists = tls
        .kept_lists()
        .into_iter()
        .filter(|list| {
            theirs
                .get(&list.issuer)
                .is_some_and(|edition| *edition < list.edition)
        })
        .map(|list| list.encoded.to_vec());
    lists_that_fit(lists.collect())
}

/// Returns as many lists as fit into a message, the smallest first. One authority's oversized list
/// therefore cannot hold up the lists of the others.
fn lists_that_fit(mut lists: Lists) -> Lists {
    lists.sort_by_key(Vec::len);
    let mut bytes = 0;
    lists.retain(|list| {
        bytes += list.len();
        bytes <= LISTS_BYTES
    });
    lists
}

async fn adopt(tls: &Arc<TlsIdentity>, lists: Lists, peer: &Identity) -> io::Result<()> {
    if lists.is_empty() {
        return Ok(());
    }
    let tls = tls.clone();
    let peer = peer.clone();
    let adopting = tokio::task::spawn_blocking(move || {
        for encoded in lists.into_iter().take(MESSAGE_LISTS) {
            let list = List::parse(encoded.into()).ok_or("it is malformed");
            if let Err(reason) = list.and_then(|list| tls.adopt(list)) {
                tracing::warn!(%peer, reason, "refusing a revocation list");
            }
        }
    });
    adopting.await.map_err(io::Error::other)
}

async fn send(stream: &mut (impl AsyncWrite + Unpin), message: &impl Serialize) -> io::Result<()> {
    let bytes = codec::encode(message).map_err(io::Error::other)?;
    let length = u32::try_from(check_length(bytes.len())?).map_err(io::Error::other)?;
    stream
        .write_all(&[&length.to_be_bytes()[..], &bytes[..]].concat())
        .await?;
    stream.flush().await
}

async fn receive<T: DeserializeOwned>(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<T> {
    let mut bytes = vec![0; check_length(stream.read_u32().await? as usize)?];
    stream.read_exact(&mut bytes).await?;
    codec::decode(&bytes).map_err(io::Error::other)
}

fn check_length(length: usize) -> io::Result<usize> {
    if length > MESSAGE_BYTES {
        let reason = format!("the revocation lists are larger than {MESSAGE_BYTES} bytes");
        return Err(io::Error::other(reason));
    }
    Ok(length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_oversized_list_does_not_hold_up_the_others() {
        let small = vec![1; 500];
        for size in [LISTS_BYTES, MESSAGE_BYTES] {
            let sent = lists_that_fit(vec![vec![0; size], small.clone()]);
            assert_eq!(sent, std::slice::from_ref(&small));
        }
        assert_eq!(lists_that_fit(vec![vec![0; LISTS_BYTES]]).len(), 1);
    }
}

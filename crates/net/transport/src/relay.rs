//! Carries a connection to one vault through another, for a client that cannot reach the first
//! directly.
//!
//! The client opens an [`Procedure::Relay`] stream whose header is the address that it wants. The
//! relay connects there and copies bytes in both directions.
//!
//! # Security
//! TLS runs end to end inside the stream. The relay cannot read or change anything, and the vault
//! at the far end authenticates the client itself. The relay's handler decides which addresses may
//! be reached.

use std::io;

use bytes::{Bytes, BytesMut};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, DuplexStream, duplex, split};

use crate::connection::Connection;
use crate::limits::READ_BYTES;
use crate::operation::Procedure;
use crate::stream::{StreamReceiver, StreamSender};

/// Opens a byte stream to `address` through the vault at the other end of `relay`.
pub(crate) async fn open(relay: &Connection, address: &str) -> io::Result<DuplexStream> {
    let header = Bytes::copy_from_slice(address.as_bytes());
    let (sender, receiver) = relay
        .open(Procedure::Relay, header)
        .await
        .map_err(io::Error::other)?;
    let (near, far) = duplex(READ_BYTES);
    tokio::spawn(copy_both_ways(far, sender, receiver));
    Ok(near)
}

/// Copies bytes in both directions between a socket and a stream, until either ends or fails. No
/// error is returned, because the relayed connection notices the end by itself.
pub async fn copy_both_ways(
    socket: impl AsyncRead + AsyncWrite,
    mut sender: StreamSender,
    mut receiver: StreamReceiver,
) {
    let (mut reader, mut writer) = split(socket);
    let outward = async {
        let mut buffer = BytesMut::with_capacity(READ_BYTES);
        while reader
            .read_buf(&mut buffer)
            .await
            .is_ok_and(|read| read > 0)
            && sender.send(buffer.split().freeze()).await.is_ok()
        {
            buffer.reserve(READ_BYTES);
        }
    };

    let inward = async {
        while let Ok(Some(bytes)) = receiver.recv().await
            && writer.write_all(&bytes).await.is_ok()
        {}
    };

    tokio::select! {
        () = outward => {}
        () = inward => {}
    }
}

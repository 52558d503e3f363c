//! Encodes and decodes the messages of calls and streams.

use bailiwick_api::Refusal;
use bailiwick_types::codec;
use bytes::Bytes;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Decodes a message from a peer.
pub(crate) fn decode_message<T: DeserializeOwned>(message: &[u8]) -> Result<T, Refusal> {
    codec::decode(message).map_err(|error| Refusal::Malformed(error.to_string()))
}

/// Encodes a message for a peer.
pub(crate) fn encode_message<T: Serialize>(message: &T) -> Result<Bytes, Refusal> {
    codec::encode(message).map(Bytes::from).map_err(|error| {
        tracing::error!(%error, "cannot encode a message");
        Refusal::Store
    })
}

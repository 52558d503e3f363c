//! The errors of calls, streams and connection attempts. A call's error also says whether its
//! outcome is known.

use bailiwick_types::identity::Identity;
use bytes::Bytes;

/// A handler's refusal of a call or stream, which is sent to the caller unchanged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    /// The handler's code; this crate does not interpret it.
    pub code: u16,
    /// The handler's encoded reason, at most [`crate::limits::REFUSAL_BYTES`] bytes.
    pub message: Bytes,
}

impl Refusal {
    /// Creates a refusal from a code and an encoded reason.
    pub fn new(code: u16, message: impl Into<Bytes>) -> Self {
        let message = message.into();
        Self { code, message }
    }
}

/// Why a call did not return a reply.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    /// The server's handler refused the call, with its own code and message.
    #[error("the peer refused with code {code}")]
    Refused {
        /// The handler's code.
        code: u16,
        /// The handler's encoded reason.
        message: Bytes,
    },
    /// The caller's role may not call this operation. The handler did not run.
    #[error("this role may not call this operation")]
    NotAuthorised,
    /// The server does not know or does not serve this operation. The handler did not run.
    #[error("the peer does not serve this operation")]
    NotServed,
    /// The call had no deadline. The handler did not run.
    #[error("a call needs a deadline above zero")]
    NoDeadline,
    /// The deadline passed; the outcome is unknown.
    #[error("no answer in time; the outcome is unknown")]
    Deadline,
    /// The connection closed after the call was handed to it; the outcome is unknown.
    #[error("the connection closed; the outcome is unknown")]
    Closed,
    /// The connection was closed or closing before the call was sent; nothing ran.
    #[error("the connection is closed; nothing was sent")]
    NotSent,
    /// The payload exceeds the maximum message size. Nothing was sent.
    #[error("payload too large: {length} bytes")]
    TooLarge {
        /// The payload's length in bytes.
        length: usize,
    },
    /// The handler ran, but its reply exceeded the maximum message size.
    #[error("the answer was too large; the outcome is unknown")]
    ReplyTooLarge,
    /// The connection has too many open streams or pending calls. The handler did not run.
    #[error("too many calls or streams on this connection")]
    Busy,
    /// The server had an internal error, so the outcome is unknown.
    #[error("internal error at the peer; the outcome is unknown")]
    Internal,
}

impl CallError {
    /// Returns whether the operation may have taken effect. If so, retry it only with the same
    /// idempotency key.
    pub fn outcome_unknown(&self) -> bool {
        match self {
            Self::Deadline | Self::Closed | Self::ReplyTooLarge | Self::Internal => true,
            Self::Refused { .. }
            | Self::NotAuthorised
            | Self::NotServed
            | Self::NoDeadline
            | Self::NotSent
            | Self::TooLarge { .. }
            | Self::Busy => false,
        }
    }
}

/// Why a stream failed instead of ending normally.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StreamError {
    /// The handler ended the stream with a refusal, or the server refused to open it.
    #[error("the stream was refused")]
    Refused(#[source] CallError),
    /// The other side aborted the stream, so the data received may be incomplete.
    #[error("the peer aborted the stream")]
    Reset,
    /// The connection closed.
    #[error("the connection closed")]
    Closed,
    /// The message exceeds the maximum message size.
    #[error("message too large: {length} bytes")]
    TooLarge {
        /// The message's length in bytes.
        length: usize,
    },
    /// This side has already finished sending.
    #[error("this direction of the stream has ended")]
    Finished,
}

/// Why a connection could not be established.
#[derive(Debug, thiserror::Error)]
pub enum ConnectError {
    /// The TCP connection could not be opened.
    #[error("cannot reach {address}")]
    Unreachable {
        /// The address tried.
        address: String,
        /// The error from the operating system.
        #[source]
        source: std::io::Error,
    },
    /// The TLS handshake failed, because one side refused the other's certificate or the peer does
    /// not use TLS 1.3.
    #[error("TLS handshake with {address} failed")]
    Handshake {
        /// The address tried.
        address: String,
        /// The error from rustls.
        #[source]
        source: std::io::Error,
    },
    /// The peer's certificate has a different identity than the expected one.
    #[error("{address} identifies itself as {found}, which was not expected")]
    UnexpectedPeer {
        /// The address tried.
        address: String,
        /// The identity that the peer proved.
        found: Box<Identity>,
    },
    /// The peer supports no protocol version that this process does.
    #[error(
        "the peer uses protocol version {theirs}, but this process supports {oldest} to {ours}"
    )]
    Protocol {
        /// The newest version that this process speaks.
        ours: u16,
        /// The oldest version that this process speaks.
        oldest: u16,
        /// The peer's version.
        theirs: u16,
    },
    /// The peer belongs to another cluster.
    #[error("the peer belongs to another cluster")]
    Cluster,
    /// The peer is at its connection limit for this identity or in total.
    #[error("the peer does not accept more connections")]
    Busy,
    /// The connection was not established within the connect timeout.
    #[error("timed out connecting to {address}")]
    Timeout {
        /// The address tried.
        address: String,
    },
    /// Recent attempts failed, so the pool is waiting before it tries this address again.
    #[error("{reason}")]
    BackingOff {
        /// The number of consecutive failed attempts.
        failures: u32,
        /// Why the last attempt failed.
        reason: String,
    },
}

//! A server's metrics: accepted connections, and refusals by reason. Reasons are an enum, so no
//! metric label can contain personal data.

use std::sync::atomic::{AtomicU64, Ordering};

use bailiwick_types::worded_enum;

worded_enum! {
    /// Why a server refused a connection, a call or a stream.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum RefusalReason {
        /// Too many handshakes were pending, so the oldest was dropped.
        HandshakesPending => "handshakes-pending",
        /// The handshake did not finish in time.
        HandshakeTimeout => "handshake-timeout",
        /// The TLS handshake failed because of the certificate, TLS version or protocol name.
        Handshake => "handshake",
        /// The peer's first message (its hello) was malformed, or named another protocol version or
        /// cluster.
        Hello => "hello",
        /// The peer is at its own connection limit.
        ConnectionsPerPeer => "connections-per-peer",
        /// The server is at its total connection limit.
        ConnectionsTotal => "connections-total",
        /// The role may not call the operation.
        NotAuthorised => "not-authorised",
        /// The operation is unknown or not served by this process.
        NotServed => "not-served",
        /// A call without a deadline.
        NoDeadline => "no-deadline",
        /// A handler was stopped at its deadline.
        Deadline => "deadline",
        /// A stream would have exceeded the connection's limit on open streams.
        StreamsPerConnection => "streams-per-connection",
        /// A frame over the length limit, or one that breaks the protocol.
        Frame => "frame",
        /// The peer sent more data on a stream than flow control allowed.
        Credit => "credit",
        /// Nothing arrived for the idle timeout, or a begun frame did not finish within it.
        Idle => "idle",
        /// The peer stopped reading.
        WriteStalled => "write-stalled",
        /// The connection reached its maximum age.
        Age => "age",
        /// The peer's certificate expired or was revoked while connected.
        CertificateWithdrawn => "certificate-withdrawn",
        /// A handler panicked.
        HandlerFailed => "handler-failed",
    }
}

/// The counters of one server. All except [`Counters::open`] only increase.
#[derive(Debug, Default)]
pub struct Counters {
    accepted: AtomicU64,
    open: AtomicU64,
    calls: AtomicU64,
    refused: [AtomicU64; RefusalReason::ALL.len()],
}

impl Counters {
    /// Returns the number of TCP connections accepted.
    pub fn accepted(&self) -> u64 {
        self.accepted.load(Ordering::Relaxed)
    }

    /// Returns the number of authenticated connections that are currently open.
    pub fn open(&self) -> u64 {
        self.open.load(Ordering::Relaxed)
    }

    /// Returns the number of calls and streams passed to the handler.
    pub fn calls(&self) -> u64 {
        self.calls.load(Ordering::Relaxed)
    }

    /// Returns the number of refusals for `reason`.
    pub fn refused(&self, reason: RefusalReason) -> u64 {
        self.refused[reason as usize].load(Ordering::Relaxed)
    }

    #[cfg(feature = "full")]
    pub(crate) fn count(&self, reason: RefusalReason) {
        self.refused[reason as usize].fetch_add(1, Ordering::Relaxed);
    }

    #[cfg(feature = "full")]
    pub(crate) fn count_accepted(&self) {
        self.accepted.fetch_add(1, Ordering::Relaxed);
    }

    #[cfg(feature = "full")]
    pub(crate) fn count_call(&self) {
        self.calls.fetch_add(1, Ordering::Relaxed);
    }

    #[cfg(feature = "full")]
    pub(crate) fn opened(&self) {
        self.open.fetch_add(1, Ordering::Relaxed);
    }

    #[cfg(feature = "full")]
    pub(crate) fn closed(&self) {
        self.open.fetch_sub(1, Ordering::Relaxed);
    }
}

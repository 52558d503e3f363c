//! The size and time limits of a connection, and the memory use that follows from them.
//!
//! One authenticated connection can make a server hold at most:
//!
//! - 20 MiB of calls: [`CALL_BYTES_PER_CONNECTION`] plus one frame.
//! - 160 MiB of stream data, and only if the handlers do not read it: a window plus one message for
//!   each of [`STREAMS_PER_CONNECTION`] streams.
//! - 12 MiB of output: [`WRITE_QUEUE_BYTES`] plus one frame.

use std::time::Duration;

use bailiwick_types::limits::MESSAGE_BYTES;

/// The size of a frame's header after the length field: kind (1 byte), operation (2), stream (8)
/// and deadline (4).
pub const HEADER_BYTES: usize = 15;
/// The maximum size of a frame in bytes, not counting its length field.
pub const FRAME_BYTES: usize = HEADER_BYTES + MESSAGE_BYTES;
/// The maximum size of a hello's payload: protocol (2 bytes), a flag for the cluster (1), and the
/// cluster (16).
pub const HELLO_BYTES: usize = 19;
/// A stream's flow-control window: the number of bytes that may be sent but not yet read. A whole
/// message may be sent as long as the window is not full, so each stream buffers at most this plus
/// one message.
pub const STREAM_WINDOW_BYTES: usize = 1 << 20;
/// The number of bytes that each stream message counts against the flow-control window in addition
/// to its payload. This also limits empty messages, to 1 MiB / 64 = 16,384 unread ones.
pub const MESSAGE_OVERHEAD_BYTES: usize = 64;
/// A stream's receiver allows its sender more data each time it has read this many bytes, which is
/// a quarter of the flow-control window.
pub const CREDIT_STEP_BYTES: usize = STREAM_WINDOW_BYTES / 4;
/// The maximum number of streams that a peer may have open on one connection.
pub const STREAMS_PER_CONNECTION: usize = 32;
/// The maximum total payload in bytes of one connection's running calls. Above it, the server stops
/// reading from the connection.
pub const CALL_BYTES_PER_CONNECTION: usize = 4 * MESSAGE_BYTES;
/// The maximum total payload in bytes of the frames queued for a connection's writer.
pub const WRITE_QUEUE_BYTES: usize = 2 * MESSAGE_BYTES;
/// The maximum number of frames queued for a connection's writer.
pub const WRITE_QUEUE_FRAMES: usize = 1024;
/// The number of bytes requested in one read from the socket.
pub const READ_BYTES: usize = 64 << 10;
/// The number of encrypted bytes that may be collected for one write to the socket.
pub(crate) const WRITE_BYTES: usize = 256 << 10;
/// The most memory that is reserved for a frame before its bytes arrive. It holds about 1,900
/// records. The buffer of a longer frame doubles whenever it is full.
pub(crate) const RESERVED_FRAME_BYTES: usize = 512 << 10;
/// The longest deadline that a call may have. A longer one is reduced to this.
pub const DEADLINE_CEILING: Duration = Duration::from_mins(10);
/// The maximum number of calls awaiting replies on one client connection.
pub const CALLS_WAITING: usize = 4096;
/// The maximum size of a refusal's message in bytes.
pub const REFUSAL_BYTES: usize = 16 << 10;
/// The maximum number of connections in a pool. Closed ones are evicted first.
pub const POOL_CONNECTIONS: usize = 1024;
/// The maximum size in bytes of a certificate, key, certificate authority or revocation file.
pub const TLS_FILE_BYTES: u64 = 4 << 20;
/// How long a connection may stay open past its maximum age while it carries a snapshot. At one
/// megabyte per second, this is enough for a billion records. Its certificates are still checked
/// for expiry.
pub const SNAPSHOT_AGE: Duration = Duration::from_hours(5 * 24);
/// How often to check whether the snapshot that keeps an old connection open has finished.
pub const SNAPSHOT_CHECK_PERIOD: Duration = Duration::from_secs(1);
/// How often an open connection's certificates are checked for expiry.
pub const VALIDITY_CHECK_PERIOD: Duration = Duration::from_secs(30);
/// How long before a certificate expires a client stops sending new calls on that connection. It is
/// longer than the server's grace period, so that the client switches first.
pub const CERTIFICATE_NOTICE: Duration = Duration::from_secs(10);
/// How long a connection may stay open after a revocation list has expired. It equals the maximum
/// age of a server's connections.
pub const REVOCATIONS_OVERDUE: Duration = Duration::from_hours(1);
/// How long before a certificate or revocation list expires the process starts logging reminders to
/// renew it.
pub const EXPIRY_NOTICE: Duration = Duration::from_hours(7 * 24);
/// The interval between log messages that warn of an expiring certificate or revocation list.
pub const EXPIRY_REMINDER_PERIOD: Duration = Duration::from_hours(6);

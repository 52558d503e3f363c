//! The network layer between Bailiwick's processes: mutual TLS, peer identities and roles,
//! authorisation of operations, framing and deadlines.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! A [`Connection`] is one TLS 1.3 connection that carries many calls and streams. A [`Server`]
//! accepts connections, checks that the peer's role may call the operation before its [`Handler`]
//! runs, and limits all memory that a peer could make it hold. This crate does not interpret
//! payloads. Nor does it check for which jurisdictions a peer may act, which depends on the
//! replicated enrolment.
//!
//! Each certificate carries exactly one identity, as a URI name. To make revocations take effect,
//! the TLS configuration is replaced as a whole, and connections have a maximum age.

pub mod authorisation;
pub mod connection;
pub mod counters;
mod dial;
mod duplex;
pub mod error;
pub mod frame;
#[cfg(feature = "full")]
pub mod http;
#[cfg(feature = "full")]
pub mod in_memory;
pub mod limits;
pub mod list_exchange;
pub mod operation;
pub mod peer;
pub mod pool;
pub mod relay;
pub mod revocations;
#[cfg(feature = "full")]
pub mod server;
#[cfg(feature = "full")]
mod session;
pub mod stream;
pub mod ticks;
pub mod tls;
pub mod validity;
mod verifier;
mod wire;

pub use authorisation::allowed;
pub use connection::{ConnectOptions, Connection};
pub use counters::{Counters, RefusalReason};
pub use dial::dial;
pub use error::{CallError, ConnectError, Refusal, StreamError};
pub use frame::Hello;
#[cfg(feature = "full")]
pub use in_memory::open_in_memory;
pub use list_exchange::{ExchangeError, exchange_lists, read_lists};
pub use operation::Procedure;
pub use peer::{ExpectedPeer, IdentityError, peer_identity};
pub use pool::{Pool, PoolOptions, Purpose};
pub use revocations::RevocationList;
#[cfg(feature = "full")]
pub use server::{Handler, Server, ServerHandle, ServerOptions};
pub use stream::{StreamReceiver, StreamSender};
pub use tls::{AuthorityFamily, TlsError, TlsFiles, TlsIdentity};
pub use validity::{NoLongerValid, PendingHandshake, Validity};

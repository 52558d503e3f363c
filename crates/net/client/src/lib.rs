//! The client library for Bailiwick. Backends, edges, intake services, reviewers, recipients,
//! operators and auditors use it to talk to a cluster. It verifies the vaults' answers against the
//! caller's own trust file.
//!
//! Its Rust interface may change in any release.
//!
//! # Store a phone number
//! A backend needs only its client certificate and the address of an edge. It saves the time of
//! each change of an account's number, and can then send the same row again after any failure.
//!
//! A login goes to [`edge_http::EdgeClient::put`]. Give it a random id, and keep that for every
//! retry. Without an id, the edge stores each retry again.
//!
//! ```no_run
//! use std::time::Duration;
//!
//! use bailiwick_api::number_rows::{NumberInput, NumberStatus, PutNumbers};
//! use bailiwick_client::edge_http::EdgeClient;
//! use bailiwick_transport::{TlsFiles, TlsIdentity};
//!
//! # async fn example() -> Result<(), Box<dyn std::error::Error>> {
//! let files = TlsFiles {
//!     certificate: "tls/backend-1.pem".into(),
//!     key: "tls/backend-1.key".into(),
//!     authorities: "tls/authority.pem".into(),
//!     families: Vec::new(),
//!     revocations: None,
//! };
//! let identity = TlsIdentity::load(files, "bailiwick.example".parse()?)?;
//! let edge = EdgeClient::new("127.0.0.1:7400".to_owned(), identity, Duration::from_secs(30));
//!
//! let row = NumberInput::new(
//!     "account-4711".to_owned(),
//!     "DE".to_owned(),
//!     Some("+4915112345678".to_owned()),
//!     bailiwick_client::now().to_string(),
//! );
//! for result in edge.put_numbers(&PutNumbers::new(vec![row])).await?.results {
//!     match result.status {
//!         NumberStatus::Accepted => println!("kept in {:?}", result.custody),
//!         NumberStatus::Refused => println!("invalid: {:?}", result.error),
//!         _ => println!("send the same row again"),
//!     }
//! }
//! # Ok(())
//! # }
//! ```
//!
//! # Where to start
//! Every role but the backend talks to the vaults through a [`Cluster`], and checks their answers
//! against a [`TrustFile`].
//!
//! | To | Use |
//! |---|---|
//! | send records to an edge | [`edge_http`] |
//! | validate and encrypt records, as an edge does | [`normalise`], [`sealing`] |
//! | enter a request | [`intake`] |
//! | decide on a request | [`reviewer`] |
//! | open the records of an approved request | [`recipient`] |
//! | preserve or erase records | [`holds`], [`erasure`] |
//! | administer a cluster | [`operator`] |
//! | verify the audit log | [`auditor`], [`mirror`], [`receipt`] |
//! | make any other call to a vault | [`Cluster::send`], [`calls`] |
//!
//! # Futures
//! Functions that another crate awaits return a `BoxFuture`, as they do in the other crates
//! (command-line commands return a `LocalBoxFuture`). The reason is that `rustc` compiles the body
//! of an `async fn` again in each crate that polls it. Futures for the messages of a stream are not
//! boxed.
//!
//! The vault is in `bailiwick-vault`, the edge in `bailiwick-edge`, and the cryptographic
//! construction in `bailiwick-threshold`.

mod administration;
pub mod partitions;
mod records;
mod requests;
mod transparency;

pub use administration::{erasure, holds, operator, register, rosters, snapshot};
pub use bailiwick_calls::{
    calls, case_hash, cluster, holdings, now, pseudonym_keys, signing, trust,
};
pub use calls::VaultRefusal;
pub use cluster::{CallFailure, Cluster, ClusterOptions, SendError};
pub use records::{edge_http, leaders, normalise, retention, sealing};
pub use requests::{
    case, extensions, intake, large_files, named, numbers, office_queue, queue, recipient, related,
    reviewer, search, storage_times,
};
pub use transparency::history::Forked;
pub use transparency::{auditor, certificates, checkpoint, mirror, opened, receipt, web};
pub use trust::{JurisdictionTrust, TrustFile};

use std::sync::{Mutex, MutexGuard};

/// Locks a mutex, and panics if it is poisoned.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("nothing panics while it holds a lock")
}

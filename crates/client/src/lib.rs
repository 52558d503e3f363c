//! The SDK: what backend services, edges, intake, reviewers, recipients, operators and auditors do
//! from outside. Everything that a vault says is verified here against the caller's own trust file.
//!
//! Here as in other crates, functions that another crate awaits return a `BoxFuture` (commands a `LocalBoxFuture`): `rustc`
//! compiles the body of an `async fn` again in each crate that polls it. Messages of a stream are not boxed.
//!
//! Not here: the services themselves (`bailiwick-node`) and the construction
//! (`bailiwick-threshold`).

mod administration;
pub mod cluster;
pub mod partitions;
mod records;
mod requests;
mod transparency;
pub mod trust;

pub use administration::{erasure, holds, operator, register, rosters, snapshot};
pub use cluster::{CallFailure, Cluster, ClusterOptions};
pub use records::{edge_http, leaders, normalise, retention, sealing};
pub use requests::{
    case, holdings, intake, large_files, named, numbers, office_queue, queue, recipient, related,
    reviewer, search,
};
pub use transparency::history::Forked;
pub use transparency::{auditor, certificates, checkpoint, mirror, opened, receipt, web};
pub use trust::{JurisdictionTrust, TrustFile};

/// [`erasure`], [`holds`] and [`register`] under their name in earlier releases.
#[doc(hidden)]
pub mod keeping {
    pub use crate::erasure::*;
    pub use crate::holds::*;
    pub use crate::register::*;
}

use std::sync::{Mutex, MutexGuard};
use std::time::{SystemTime, UNIX_EPOCH};

use bailiwick_types::Timestamp;

/// The present, by this machine's clock.
pub fn now() -> Timestamp {
    let since = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default();
    Timestamp(u64::try_from(since.as_micros()).unwrap_or(u64::MAX))
}

/// What a mutex holds.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("nothing panics while it holds a lock")
}

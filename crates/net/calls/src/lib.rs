//! The connection to a cluster of vaults, and the calls that an approver shares with the client
//! library. It is a crate of its own so that the key holder does without the rest of that library.
//! Other programs use `bailiwick-client`, which re-exports what they need.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! cluster, calls   finding a group's leader, and the typed calls that it answers
//! proxy            a cluster whose calls another process makes
//! signing          the commands that need their sender's signature
//! trust            the parts of a trust file that a client reads
//! orders           reading a request, and the files that came with its order
//! partitions       which group has a subject's records
//! lookups          whether accounts have records; `holdings` asks every jurisdiction
//! ```

pub mod calls;
pub mod case_hash;
pub mod cluster;
pub mod holdings;
pub mod lookups;
pub mod orders;
pub mod partitions;
pub mod proxy;
pub mod pseudonym_keys;
#[cfg(feature = "full")]
pub mod signing;
#[cfg(feature = "full")]
pub mod trust;

pub use calls::VaultRefusal;
pub use cluster::{CallFailure, Cluster, ClusterOptions, SendError};
#[cfg(feature = "full")]
pub use trust::{JurisdictionTrust, TrustFile};

use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bailiwick_transport::Connection;
use bailiwick_types::Timestamp;

/// Returns the current time by this machine's clock.
pub fn now() -> Timestamp {
    let since = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default();
    Timestamp(u64::try_from(since.as_micros()).unwrap_or(u64::MAX))
}

/// Returns a connection to the vault at `address`, or `None` if there is none within `deadline`.
pub async fn connect(cluster: &Cluster, address: &str, deadline: Duration) -> Option<Connection> {
    cluster.connect(address, deadline).await.ok()
}

/// Locks a mutex, and panics if it is poisoned.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("nothing panics while it holds a lock")
}

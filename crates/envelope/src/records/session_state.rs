//! The state of a sealing session, as a shard computes it and as the API shows it.

use serde::{Deserialize, Serialize};

/// Where a session stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SessionState {
    /// Not committed.
    Unknown,
    /// Committed; the members have not all answered.
    Pending,
    /// At least min(n, t + 1) members of each role opened their parts.
    Confirmed,
    /// Exactly t members of a role opened theirs, for 10 s.
    Degraded,
    /// Fewer than t members of a role opened theirs, for 60 s: nothing may be sealed under it.
    Failed,
}

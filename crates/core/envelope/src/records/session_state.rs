//! The state of an edge's session, which says whether enough approvers have confirmed their keys
//! for the edge to seal records. Vaults compute it, and the API reports it.

use serde::{Deserialize, Serialize};

/// The progress of the approvers' acknowledgements of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SessionState {
    /// The vaults have not stored the session's header.
    Unknown,
    /// The header is stored, and not enough approvers have answered yet.
    Pending,
    /// At least min(n, t + 1) approvers of each committee have decrypted their parts, where t is
    /// the quorum and n the committee's size.
    Confirmed,
    /// After 10 seconds, a committee has only a bare quorum of approvers that have decrypted their
    /// parts. The edge may still seal.
    Degraded,
    /// After 60 seconds, less than a quorum of a committee has decrypted its parts. Nothing may be
    /// sealed in the session.
    Failed,
}

//! Rejections that arise while a log is continued under a new origin.

use bailiwick_types::{Role, Slot};
use serde::{Deserialize, Serialize};

reasons! {
    /// The reason that a command is rejected while a log waits to be continued, or that a member's
    /// signature on the continuation is rejected.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum ContinuationRejection {
        /// The shard accepts no other command until both committees have signed the continuation.
        #[error(
            "part of the cosigned log was lost: nothing is done until enough members of both \
             committees have agreed how it continues"
        )]
        Closed => ContinuationClosed,
        /// There is no valid certificate, and so no member who could sign a continuation.
        #[error("there is no valid key certificate here, so nobody can agree how the log continues")]
        NoCommittee => ContinuationNoCommittee,
        /// The log does not continue an older one, or the signed statement differs from the
        /// shard's.
        #[error("continuation: the trust file and the vaults disagree about how this log continues")]
        Other => ContinuationOther,
        /// A signature does not verify.
        #[error("{role} slot {slot} did not sign this continuation")]
        Signature { role: Role, slot: Slot } => ContinuationSignature,
    }
}

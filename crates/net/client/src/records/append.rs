//! Classifies the refusal of a sealed block by its effect on the block's records and session.

use bailiwick_api::Refusal;

use bailiwick_types::RejectionCode;

use crate::cluster::CallFailure;

/// The reason that a block was not acknowledged. The session is abandoned in every case, because
/// its next block would not follow the last stored block.
pub(crate) enum AppendFailure {
    /// The outcome is unknown, so the block may have been stored.
    Unknown,
    /// The block was not stored, because the jurisdiction is frozen.
    Frozen,
    /// The block was not stored, but the same records may be accepted later.
    Passing(String),
    /// The block was not stored because of a problem with its session. A new session can store the
    /// records.
    Session(String),
    /// The block was not stored, and its records will never be accepted unchanged.
    Final(String),
}

impl AppendFailure {
    pub(crate) fn from_failure(failure: CallFailure) -> Self {
        let reason = failure.to_string();
        match &failure {
            // A reply that does not decode may have been an acknowledgement.
            CallFailure::Deadline {
                outcome_unknown: true,
                ..
            }
            | CallFailure::Malformed(_)
            | CallFailure::Refused(Refusal::Store) => Self::Unknown,
            // A restarting node, or a group that is being restored, may not have the shard yet. If
            // this edge is not authorised, another edge may be.
            CallFailure::Deadline { .. }
            | CallFailure::NotAuthorised(_)
            | CallFailure::Refused(Refusal::NoSuchShard(_) | Refusal::NotFound(_)) => {
                Self::Passing(reason)
            }
            CallFailure::Refused(_) => match failure.rejection_code() {
                Some(RejectionCode::Frozen) => Self::Frozen,
                // These are problems of the edge or the shard, not of the records. Another edge may
                // store the records, or this edge may do so later.
                Some(
                    RejectionCode::UpgradeFirst
                    | RejectionCode::NotInitialised
                    | RejectionCode::BlockNotEnrolled
                    | RejectionCode::BlockFutureMinute
                    | RejectionCode::ContinuationClosed,
                ) => Self::Passing(reason),
                Some(
                    RejectionCode::BlockUnknownSession
                    | RejectionCode::BlockExpired
                    | RejectionCode::BlockOutOfOrder
                    | RejectionCode::BlockChain
                    | RejectionCode::BlockEdgeTime,
                ) => Self::Session(reason),
                _ => Self::Final(reason),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use bailiwick_transport::Procedure;

    /// A backend drops a record that is refused permanently, so only a problem with the records may
    /// cause that.
    #[test]
    fn failures_unrelated_to_the_records_are_not_final() {
        let operation = Procedure::AppendRecords;
        let unread = AppendFailure::from_failure(CallFailure::Malformed(operation));
        assert!(matches!(unread, AppendFailure::Unknown));
        let not_allowed = AppendFailure::from_failure(CallFailure::NotAuthorised(operation));
        assert!(matches!(not_allowed, AppendFailure::Passing(_)));
        // The leader's clock may be behind, and the block has other callers' records too.
        let early = AppendFailure::from_failure(CallFailure::Refused(Refusal::Rejected {
            code: RejectionCode::BlockFutureMinute,
            message: String::new(),
        }));
        assert!(matches!(early, AppendFailure::Passing(_)));
    }
}

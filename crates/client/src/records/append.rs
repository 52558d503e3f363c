//! Sending a sealed block to its shard, and what a refusal means for the block's session.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::numbers::{AppendNumbers, NumberTag};
use bailiwick_api::search::AppendSearchable;
use bailiwick_api::session::{AppendBlock, AppendRecords, BlockStored, RecordsStored};
use bailiwick_transport::Operation;
use bailiwick_types::{Name, RejectionCode, ShardId};
use bytes::Bytes;

use crate::cluster::{CallFailure, Cluster};

/// A block as it is sent. A retry sends the same bytes.
#[derive(Clone)]
pub(crate) struct BlockBytes {
    /// The wire form.
    pub(crate) wire: Bytes,
    /// The tags of its records' contents.
    pub(crate) contents: Bytes,
    /// The tags of its phone numbers; empty if it has none.
    pub(crate) numbers: Vec<NumberTag>,
    /// Whether a record has a search token, which only the newest command takes.
    pub(crate) has_tokens: bool,
}

/// Sends a block to its shard's leader, with the tags of its contents and numbers if the leader's build takes them.
pub(crate) async fn append(
    cluster: &Cluster,
    shard: ShardId,
    block: &BlockBytes,
) -> Result<(Name, RecordsStored), CallFailure> {
    let (wire, contents) = (block.wire.clone(), block.contents.clone());
    if !block.numbers.is_empty() {
        let message = AppendNumbers {
            shard,
            block: wire.clone(),
            contents: contents.clone(),
            numbers: block.numbers.clone(),
        };
        let sent = cluster
            .call_heard(
                Some(shard),
                Operation::AppendNumbers,
                &message,
                Duration::ZERO,
            )
            .await;
        if !matches!(&sent, Err(CallFailure::Refused(Refusal::NotFound(_)))) {
            return sent;
        }
    }
    if block.has_tokens {
        let message = AppendSearchable {
            shard,
            block: wire,
            contents,
        };
        let operation = Operation::AppendSearchable;
        return cluster
            .call_heard(Some(shard), operation, &message, Duration::ZERO)
            .await;
    }
    let message = AppendRecords {
        shard,
        block: wire,
        contents,
    };
    let operation = Operation::AppendRecords;
    let sent = cluster
        .call_heard(Some(shard), operation, &message, Duration::ZERO)
        .await;
    // What a vault of an earlier build does not know: nothing was done.
    if !matches!(&sent, Err(CallFailure::Refused(Refusal::NotFound(_)))) {
        return sent;
    }
    let message = AppendBlock {
        shard,
        block: block.wire.clone(),
    };
    let operation = Operation::AppendBlock;
    let (by, stored): (Name, BlockStored) = cluster
        .call_heard(Some(shard), operation, &message, Duration::ZERO)
        .await?;
    let stored = RecordsStored {
        duplicates: stored.duplicates,
        conflicts: Vec::new(),
    };
    Ok((by, stored))
}

/// Why a block was not stored. Its session is given up in every case: its next block would not
/// follow the last stored one.
pub(crate) enum Refused {
    /// It may have been stored.
    Unknown,
    /// Not stored: the jurisdiction is frozen.
    Frozen,
    /// Not stored; the same records may be later.
    Passing(String),
    /// Not stored for a reason that another session does not have.
    Session(String),
    /// Not stored, and never will be as they are.
    Final(String),
}

impl Refused {
    pub(crate) fn of(failure: CallFailure) -> Self {
        let reason = failure.to_string();
        match &failure {
            // An answer that does not decode may say that it was stored.
            CallFailure::Deadline {
                outcome_unknown: true,
                ..
            }
            | CallFailure::Malformed(_)
            | CallFailure::Refused(Refusal::Store) => Self::Unknown,
            // A node that comes back, or a group that is being restored, may not have the shard yet. What the edge may not
            // do, another one may.
            CallFailure::Deadline { .. }
            | CallFailure::NotAuthorised(_)
            | CallFailure::Refused(Refusal::NoSuchShard(_) | Refusal::NotFound(_)) => {
                Self::Passing(reason)
            }
            CallFailure::Refused(_) => match failure.rejection_code() {
                Some(RejectionCode::Frozen) => Self::Frozen,
                // The edge's or the shard's fault, and no record's: another edge may take them, or this one later.
                Some(
                    RejectionCode::UpgradeFirst
                    | RejectionCode::NotInitialised
                    | RejectionCode::BlockNotEnrolled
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

    /// Whoever sent a record that is refused for good drops it.
    #[test]
    fn what_says_nothing_of_the_records_does_not_refuse_them() {
        let operation = Operation::AppendRecords;
        let unread = Refused::of(CallFailure::Malformed(operation));
        assert!(matches!(unread, Refused::Unknown));
        let not_allowed = Refused::of(CallFailure::NotAuthorised(operation));
        assert!(matches!(not_allowed, Refused::Passing(_)));
    }
}

//! Messages about a user's own rights: deleting an account, and asking for its data.

use bailiwick_envelope::rank::EventTime;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::{
    Jurisdiction, Minute, Name, ShardId, SubjectPseudonym, Timestamp, worded_enum,
};
use serde::{Deserialize, Serialize};

use crate::desk::redacted_debug;
use crate::edge::{AccountId, FieldError, Instant};
use crate::schema::{enumerations, shapes};

shapes! {
    /// A statement that a user has deleted their account.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct DeletionInput {
        /// The subject's account id at the service.
        pub account: String as AccountId,
        /// When the account was deleted, RFC 3339 with an offset. Records up to this time are
        /// erased. Without it, all records that were stored before the call are erased, so set it
        /// if the id can be given to a new account before a repeated call arrives.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub deleted_at: Option<String> as Option<Instant>,
    }

    /// The outcome of deleting an account. It does not show whether the account had records.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct DeletionReply {
        /// One outcome for each jurisdiction of the cluster.
        pub jurisdictions: Vec<DeletionResult>,
        /// A summary of the problem, if some jurisdiction was not reached.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub error: Option<FieldError>,
    }

    /// The outcome of deleting an account in one jurisdiction.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct DeletionResult {
        /// The jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The outcome, which follows from the jurisdiction's policy alone.
        pub status: DeletionStatus,
        /// For the status `kept`, the time at which the last legal duty to keep a record ends.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub kept_until: Option<String> as Option<Instant>,
        /// For the status `not_reached`, the reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub error: Option<FieldError>,
    }
}

redacted_debug!(DeletionInput);

impl DeletionInput {
    /// Creates the statement that `account` was deleted at this time.
    pub fn new(account: impl Into<String>, deleted_at: Timestamp) -> Self {
        Self {
            account: account.into(),
            deleted_at: Some(deleted_at.to_string()),
        }
    }
}

impl DeletionReply {
    /// Creates the reply with these outcomes.
    pub fn new(jurisdictions: Vec<DeletionResult>, error: Option<FieldError>) -> Self {
        Self {
            jurisdictions,
            error,
        }
    }
}

impl DeletionResult {
    /// Creates a jurisdiction's result from its answer, which is the end of its legal duty to keep
    /// records, if it has one.
    pub fn new(jurisdiction: Jurisdiction, answer: Result<Option<Timestamp>, FieldError>) -> Self {
        let (status, kept_until, error) = match answer {
            Ok(None) => (DeletionStatus::Accepted, None, None),
            Ok(Some(until)) => (DeletionStatus::Kept, Some(until.to_string()), None),
            Err(error) => (DeletionStatus::NotReached, None, Some(error)),
        };
        Self {
            jurisdiction,
            status,
            kept_until,
            error,
        }
    }
}

worded_enum! {
    /// The status of an account's deletion in one jurisdiction.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    #[non_exhaustive]
    pub enum DeletionStatus {
        /// The deletion is recorded, and the policy requires no record to be kept.
        Accepted => "accepted",
        /// The deletion is recorded, and the policy requires records to be kept for some time.
        Kept => "kept",
        /// The deletion may not be recorded. Send it again.
        NotReached => "not_reached",
    }
}

enumerations! {
    DeletionStatus as "DeletionStatus": DeletionStatus::ALL;
}

/// The arguments of `Procedure::DeleteAccountAt`, by which an edge reports that a user has deleted
/// their account. The reply is the optional [`Timestamp`] until which the policy keeps records.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DeleteAccountAt {
    /// The shard that has the subject's records.
    pub shard: ShardId,
    /// The backend that reported the deletion.
    pub backend: Option<Name>,
    /// The account's pseudonym.
    pub subject: SubjectPseudonym,
    /// The time of the deletion.
    pub at: EventTime,
    /// Whether stored records with a later time are erased too.
    pub covers_stored: bool,
}

impl DeleteAccountAt {
    /// Creates the arguments.
    pub fn new(
        shard: ShardId,
        backend: Option<Name>,
        subject: SubjectPseudonym,
        at: EventTime,
        covers_stored: bool,
    ) -> Self {
        Self {
            shard,
            backend,
            subject,
            at,
            covers_stored,
        }
    }
}

/// The arguments of `Procedure::ReadAccountDeletions`. The reply has one [`AccountDeletions`] for
/// each of up to 1,024 released records.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReadAccountDeletions {
    /// The shard that has the records.
    pub shard: ShardId,
    /// The disclosure request in full, because only the home group stores it.
    pub request: DisclosureRequest,
    /// Each record's position.
    pub records: Vec<RecordPosition>,
}

impl ReadAccountDeletions {
    /// Creates the message.
    pub fn new(shard: ShardId, request: DisclosureRequest, records: Vec<RecordPosition>) -> Self {
        Self {
            shard,
            request,
            records,
        }
    }
}

/// The deletions of an account id between which a record lies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AccountDeletions {
    /// When an earlier account with the same id was deleted, unless that was before the request's
    /// window.
    pub earlier: Option<Minute>,
    /// When the record's own account was deleted.
    pub own: Option<Minute>,
}

impl AccountDeletions {
    /// Creates the reply for one record.
    pub fn new(earlier: Option<Minute>, own: Option<Minute>) -> Self {
        Self { earlier, own }
    }
}

/// The arguments of `Procedure::ReadKeptByPolicy`. For up to 1,024 released records, it asks
/// whether each would still be stored if no hold or request protected it from deletion. The reply
/// has one `bool` for each record.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReadKeptByPolicy {
    /// The shard that has the records.
    pub shard: ShardId,
    /// The disclosure request in full, because partitions other than the home group do not store
    /// it.
    pub request: DisclosureRequest,
    /// Each record's position.
    pub records: Vec<RecordPosition>,
}

impl ReadKeptByPolicy {
    /// Creates the message.
    pub fn new(shard: ShardId, request: DisclosureRequest, records: Vec<RecordPosition>) -> Self {
        Self {
            shard,
            request,
            records,
        }
    }
}

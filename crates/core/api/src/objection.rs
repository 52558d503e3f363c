//! Messages that carry the written reason for a reviewer's objection to the rights panel. The
//! vaults store it sealed to the panel's key, and cannot read it.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::Approval;
use bailiwick_types::{Name, RequestId, Role, ShardId, Slot};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::desk::redacted_debug;
use crate::schema::shapes;

/// The arguments of `Procedure::ReadObjection`, which identify an objection. The reply is the
/// sealed reason, or `None` if the vaults have none.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct OfObjection {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The objecting reviewer's committee.
    pub role: Role,
    /// The objecting reviewer's slot.
    pub slot: Slot,
}

impl OfObjection {
    /// Identifies the objection that a signed refusal makes.
    pub fn new(shard: ShardId, refusal: &Approval) -> Self {
        Self {
            shard,
            request: refusal.statement.request,
            role: refusal.statement.role,
            slot: refusal.statement.slot,
        }
    }
}

/// The arguments of `Procedure::SubmitObjection`, which stores the sealed reason for a logged
/// refusal. The reply is empty.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SubmitObjection {
    /// The objection.
    pub of: OfObjection,
    /// The key that signed the refusal.
    pub reviewer: IdentityKey,
    /// The sealed reason.
    pub sealed: Bytes,
}

impl SubmitObjection {
    /// Creates the message that stores `sealed` as the reason for a signed refusal.
    pub fn new(shard: ShardId, refusal: &Approval, sealed: Vec<u8>) -> Self {
        Self {
            of: OfObjection::new(shard, refusal),
            reviewer: refusal.reviewer,
            sealed: sealed.into(),
        }
    }
}

shapes! {
    /// The answers behind a reviewer's logged objection, which the approver seals to the rights
    /// panel.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct WrittenObjection {
        /// The checklist text whose digest the reviewer signed. It contains the written reason.
        pub answers: String,
    }

    /// The objections to a request, as the rights panel reads them.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct ObjectionList {
        /// The objections.
        pub objections: Vec<OpenedObjection>,
        /// The order's JSON, if an objection came with it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub order: Option<String>,
    }

    /// A reviewer's objection with its written reason.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct OpenedObjection {
        /// The objecting reviewer's committee.
        pub role: Role,
        /// The objecting reviewer's slot.
        pub slot: Slot,
        /// The reviewer's name, if the trust file lists the signing key.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub person: Option<Name>,
        /// The refusal's code.
        pub code: String,
        /// The checklist text that the reviewer signed, with the written reason. Absent if it was
        /// not sent, or cannot be opened.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub answers: Option<String>,
    }
}

redacted_debug!(WrittenObjection, ObjectionList, OpenedObjection);

impl WrittenObjection {
    /// Creates the message for a signed checklist text.
    pub fn new(answers: String) -> Self {
        Self { answers }
    }
}

impl OpenedObjection {
    /// Creates an objection whose author and reason are not known yet.
    pub fn new(role: Role, slot: Slot, code: &str) -> Self {
        Self {
            role,
            slot,
            person: None,
            code: code.to_owned(),
            answers: None,
        }
    }
}

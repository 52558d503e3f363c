//! The intake desk's JSON types for placing and reading holds.

use bailiwick_types::{Category, HoldId, Jurisdiction, Name, RequestId, Role, Slot};
use serde::{Deserialize, Serialize};

use super::redacted_debug;
use crate::moment::Moment;
use crate::schema::shapes;

shapes! {
    /// Selects a page of a jurisdiction's holds, ordered by id.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct HoldPart {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Begin after this hold.
        pub after: Option<HoldId>,
    }

    /// Identifies one hold.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct OfHold {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The hold.
        pub hold: HoldId,
    }

    /// The body that places a hold, which protects records from deletion for an authority or for a
    /// moderation case.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct PlaceHold {
        /// The ids of 1 to 256 accounts.
        pub subjects: Vec<String>,
        /// If set, the hold covers only these kinds of record.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub kinds: Option<Vec<Category>>,
        /// The law or the terms of service on which the hold is based.
        pub basis: String,
        /// The hold's duration in days, from 1 to 366. The policy may allow fewer.
        pub days: u32,
        /// The officer's signed ticket, as canonical bytes in hexadecimal. Give either this or
        /// `case`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub ticket: Option<String>,
        /// The reference of the platform's own case.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub case: Option<String>,
        /// Treat the subjects as account ids even if they look like phone numbers or IP addresses.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub accounts_as_written: Option<bool>,
    }

    /// A page of holds.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct HoldList {
        /// The holds.
        pub holds: Vec<HoldDetail>,
        /// Whether there are more.
        pub more: bool,
    }

    /// The current state of a hold.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct HoldDetail {
        /// The hold.
        pub id: HoldId,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The hold's phase; see docs/reference/legal-process.md.
        pub state: String,
        /// The authority that asked for the hold, or the desk if the case is the platform's own.
        pub authority: Name,
        /// The law or the terms of service on which the hold is based.
        pub basis: String,
        /// The person who entered the hold, and who therefore may not sign decisions about it.
        pub entered_by: Name,
        /// When the hold was received.
        pub received_at: Moment,
        /// The time at which the hold stops protecting records.
        pub until: Moment,
        /// The number of times that the hold was extended.
        pub extensions: u32,
        /// The number of people who must sign to place, extend or release the hold.
        pub persons: u8,
        /// The decisions that have been signed so far.
        pub signed: Vec<HoldSigned>,
        /// The request that the hold is linked to.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub request: Option<RequestId>,
        /// The hold's terms, from which a signing device computes the hold's id: canonical bytes,
        /// hexadecimal.
        pub to_sign: String,
    }

    /// A reviewer's signed decision about a hold.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct HoldSigned {
        /// The reviewer's committee.
        pub role: Role,
        /// The reviewer's slot.
        pub slot: Slot,
        /// The action that was signed: `places`, `extends` or `releases`.
        pub step: String,
        /// The hold's end time, as stated in the decision.
        pub until: Moment,
    }
}

// Accounts must not reach a log line through `{:?}`.
redacted_debug!(PlaceHold);

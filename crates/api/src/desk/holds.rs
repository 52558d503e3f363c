//! What the desk takes and shows of preservations.

use bailiwick_types::{Category, HoldId, Jurisdiction, Name, RequestId, Role, Slot};
use serde::{Deserialize, Serialize};

use super::redacted_debug;
use crate::moment::Moment;
use crate::schema::shapes;

shapes! {
    /// A page of a jurisdiction's holds, by id.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct HoldPart {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Begin after this hold.
        pub after: Option<HoldId>,
    }

    /// One hold.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct OfHold {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The hold.
        pub hold: HoldId,
    }

    /// Records that are to be kept from deletion: for an authority, or for a moderation case.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct PlaceHold {
        /// The accounts, 1 to 256.
        pub subjects: Vec<String>,
        /// Only these kinds of record.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub kinds: Option<Vec<Category>>,
        /// The law or the terms that it rests on.
        pub basis: String,
        /// How many days it lasts, 1 to 366; the policy may allow fewer.
        pub days: u32,
        /// The officer's signed ticket: canonical bytes, hexadecimal. This, or a `case`.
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

    /// A hold as it stands.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct HoldDetail {
        /// The hold.
        pub id: HoldId,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Where it stands; see docs/legal-process.md.
        pub state: String,
        /// The authority that asks, or the desk for a case of the platform's own.
        pub authority: Name,
        /// The law or the terms that it rests on.
        pub basis: String,
        /// Who entered it, and therefore may not sign for it.
        pub entered_by: Name,
        /// When it was received.
        pub received_at: Moment,
        /// First instant at which nothing is kept for it.
        pub until: Moment,
        /// How often it was extended.
        pub extensions: u32,
        /// How many persons must sign for a step.
        pub persons: u8,
        /// Who has signed for what.
        pub signed: Vec<HoldSigned>,
        /// The request that it is linked to.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub request: Option<RequestId>,
        /// What a device computes the hold's id from: canonical bytes, hexadecimal.
        pub to_sign: String,
    }

    /// A person's word about a hold.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct HoldSigned {
        /// The committee.
        pub role: Role,
        /// The slot.
        pub slot: Slot,
        /// `places`, `extends` or `releases`.
        pub step: String,
        /// The end that it names.
        pub until: Moment,
    }
}

// Accounts must not reach a log line through `{:?}`.
redacted_debug!(PlaceHold);

//! The intake desk's JSON types for the register of authorities, and for changes that need two
//! people.

use bailiwick_types::{Digest, Jurisdiction, Name};
use serde::{Deserialize, Serialize};

use crate::moment::Moment;
use crate::schema::shapes;

shapes! {
    /// Selects a page of a jurisdiction's register of authorities, ordered by name.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct RegisterPart {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Begin after this authority.
        pub after: Option<Name>,
    }

    /// A page of authorities.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct AuthorityList {
        /// The authorities.
        pub authorities: Vec<AuthorityDetail>,
        /// Whether there are more.
        pub more: bool,
    }

    /// An authority's entry in the register.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct AuthorityDetail {
        /// The authority's name.
        pub name: Name,
        /// The state that the authority belongs to.
        pub forum: Jurisdiction,
        /// The role in which the authority issues or validates orders.
        pub kind: String,
        /// The status of the authority's enrolment.
        pub state: String,
        /// The categories of data that the authority may order.
        pub competences: Vec<String>,
        /// The number of its officers that are enrolled.
        pub officers: u32,
        /// The digest of the entry. A change names this digest to replace the entry.
        pub digest: Digest,
        /// The person who proposed the entry.
        pub proposed_by: Name,
        /// The person who confirmed the entry.
        pub confirmed_by: Name,
        /// When the entry took effect.
        pub since: Moment,
    }

    /// A proposed change with its proposer's signed consent.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct ProposedChange {
        /// The change: canonical bytes, hexadecimal.
        pub change: String,
        /// The proposer's signed consent: canonical bytes, hexadecimal.
        pub signed: String,
    }

    /// Identifies one change.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct OfChange {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The change's id.
        pub change: Digest,
    }

    /// The result of proposing or confirming a change.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ChangeTaken {
        /// The change's id.
        pub change: Digest,
        /// When the change takes effect or, for a proposal, the deadline for another person to
        /// confirm it.
        pub due: Moment,
    }

    /// The policy in force, and the changes that have not taken effect yet.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ChangeList {
        /// Version of the policy in force.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub policy: Option<u32>,
        /// The changes.
        pub changes: Vec<ChangeDetail>,
    }

    /// A change that has not taken effect yet.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ChangeDetail {
        /// The change's id.
        pub id: Digest,
        /// The authority whose entry changes.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub authority: Option<Name>,
        /// The version of the policy that the change introduces.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub policy: Option<u32>,
        /// The person who proposed the change.
        pub proposed_by: Name,
        /// When the change was proposed.
        pub proposed_at: Moment,
        /// The person who confirmed the change, if it is confirmed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub confirmed_by: Option<Name>,
        /// When the change takes effect or, if it is unconfirmed, when the proposal expires.
        pub due: Moment,
        /// The change itself, from which a signing device computes its id: canonical bytes,
        /// hexadecimal.
        pub to_sign: String,
    }
}

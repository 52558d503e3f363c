//! The JSON messages that an approver and its reviewers' console exchange over a local socket.
//!
//! Orders contain personal data, so the types that carry an order hide their content from `Debug`.

use bailiwick_types::{Digest, Jurisdiction, Name, Role, Slot};
use serde::{Deserialize, Serialize};

use crate::desk::{AskedElsewhere, AuthorityTitle, RequestDetail, redacted_debug};
use crate::moment::Moment;
use crate::schema::shapes;

shapes! {
    /// A description of the approver whose reviewers use this console.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct SeatDetail {
        /// The approver's name.
        pub name: Name,
        /// The organisation that runs the approver.
        pub organisation: Name,
        /// The approver's committee.
        pub role: Role,
        /// The approver's slot in its committee.
        pub slot: Slot,
        /// The jurisdictions that the approver serves.
        pub jurisdictions: Vec<Jurisdiction>,
        /// The reviewers who decide for the approver, according to its own trust file.
        pub reviewers: Vec<SeatReviewer>,
    }

    /// A reviewer's key that may sign decisions for the approver.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct SeatReviewer {
        /// The jurisdiction in which the key is accepted.
        pub jurisdiction: Jurisdiction,
        /// The reviewer who owns the key.
        pub person: Name,
        /// A public key, or the hash of a passkey.
        pub key: Digest,
    }

    /// The display names of authorities, from the approver's own register.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct AuthorityTitles {
        /// The authorities that have a display name.
        #[serde(default)]
        pub authorities: Vec<AuthorityTitle>,
    }

    /// All data that the console shows a reviewer about one case.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    pub struct CaseFile {
        /// The request with its full history.
        pub request: RequestDetail,
        /// The order as the approver decrypted it. Absent if `order_fault` is set.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub order: Option<OrderSheet>,
        /// The reason that the approver cannot show the order at the moment.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub order_fault: Option<String>,
        /// The records that would be disclosed, counted by day.
        pub days: Vec<FoundDay>,
        /// Every objection, with its reason and author.
        pub objections: Vec<ObjectionDetail>,
        /// Earlier requests about the same subjects, or for the same order.
        pub earlier: Vec<AskedElsewhere>,
        /// The time until which the subject must not be informed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub secret_until: Option<Moment>,
        /// The actions that the signed-in reviewer can take now.
        pub now: Possible,
        /// The decision that this reviewer signed with a passkey, for as long as it can be taken
        /// back.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub own: Option<OwnDecision>,
        /// Whether this reviewer has taken a decision back. Making the same decision again then
        /// requires a key file.
        #[serde(default)]
        pub taken_back: bool,
    }

    /// A reviewer's own decision, which the reviewer can still take back.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct OwnDecision {
        /// `approve`, or the code of a refusal.
        pub decision: String,
        /// The time from which the approver counts the decision. Absent if it already counts.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub counts_from: Option<Moment>,
    }

    /// An order as one approver reads it, with the results of the approver's own policy checks.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    pub struct OrderSheet {
        /// The accounts that the request asks about.
        pub accounts: Vec<String>,
        /// SHA-256 of each file that came with the order.
        pub files: Vec<Digest>,
        /// The order's JSON as its authority wrote it. Absent if the request came without an order.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub text: Option<String>,
        /// The reason that the document is not the order behind this request. Absent if the two
        /// match.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub refusal: Option<String>,
        /// The results of the rules, for each of the one or two policies that apply.
        pub policies: Vec<PolicySheet>,
    }

    /// The result of checking a request against one policy.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PolicySheet {
        /// The jurisdiction that the policy belongs to.
        pub jurisdiction: Jurisdiction,
        /// The overall outcome and the rule that caused it, such as `escalate (R12)`.
        pub follows: String,
        /// Every rule's finding, in order.
        pub rules: Vec<RuleSheet>,
    }

    /// The result of checking a request against one rule of a policy.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct RuleSheet {
        /// The rule, such as `R12`.
        pub rule: String,
        /// The rule's requirement, in words.
        pub demand: String,
        /// `pass`, `fail`, `needs a human` or `not applicable`.
        pub outcome: String,
        /// The reason that the rule did not pass. Absent if it passed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub reason: Option<String>,
        /// The facts that the rule examined: counts, limits and digests.
        pub evidence: String,
    }

    /// The number of selected records on one UTC day.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct FoundDay {
        /// The start of the day.
        pub day: Moment,
        /// The number of IP address records.
        pub addresses: u32,
        /// The number of phone number records.
        pub phones: u32,
    }

    /// A reviewer's objection.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ObjectionDetail {
        /// The objecting reviewer's committee.
        pub role: Role,
        /// The objecting reviewer's slot.
        pub slot: Slot,
        /// The reviewer's name, if the approver's trust file lists the signing key.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub person: Option<Name>,
        /// The refusal's code.
        pub code: String,
        /// The time of the objection.
        pub at: Moment,
    }

    /// The actions that a reviewer can take on a case.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Possible {
        /// Whether the reviewer can approve the request.
        pub approve: bool,
        /// Whether the reviewer can refuse the request.
        pub refuse: bool,
        /// Whether a refusal goes to the rights panel first.
        pub panel: bool,
        /// The number of approvals that the reviewer's committee still has to give.
        pub needed: u8,
        /// The number of other slots in the committee that could still approve if this reviewer
        /// refused.
        pub left: u8,
        /// The reason that the reviewer can neither approve nor refuse: `decided`, `not-in-review`,
        /// `own-request`, `key-too-new`, `no-key` or `taken-back`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub obstacle: Option<String>,
    }

    /// A decision that a reviewer is about to sign, from which the approver prepares the statement.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct ToPrepare {
        /// `approve`, or the code of a refusal.
        pub decision: String,
        /// The digest of the answers to the checklist.
        pub checklist: Digest,
    }

    /// A decision's statement, prepared for signing with a passkey.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Prepared {
        /// The statement's canonical bytes, hexadecimal.
        pub statement: String,
        /// The WebAuthn challenge that the passkey signs.
        pub challenge: Digest,
    }
}

redacted_debug!(CaseFile, OrderSheet);

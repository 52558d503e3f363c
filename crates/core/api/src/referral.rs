//! What a desk tells the rights panel about the reasons for which it is asked.

use bailiwick_types::Name;
use serde::{Deserialize, Serialize};

use crate::cases::CaseEvent;
use crate::desk::redacted_debug;
use crate::moment::Moment;
use crate::objection::OpenedObjection;
use crate::schema::shapes;

shapes! {
    /// What only the rights panel reads about a request.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PanelFile {
        /// The reviewers' objections.
        pub objections: Vec<OpenedObjection>,
        /// The order's JSON, if an objection came with it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub order: Option<String>,
        /// Why the request is before the panel. Absent once the panel has decided.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub referral: Option<Referral>,
    }

    /// The reasons for which the rights panel is asked about a request. They say nothing about
    /// records, or about requests in other jurisdictions.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Referral {
        /// The reasons that the rules give, in the words of an approver's findings. A rule's
        /// number, such as `R12`, stands for a reason that is not known exactly.
        pub reasons: Vec<String>,
        /// The protected groups to which the clerk has found the person to belong, such as
        /// `journalist`.
        pub protected: Vec<String>,
        /// The alleged conduct, in the order's words.
        pub conduct: Option<String>,
        /// The earlier requests about the same people that this panel has refused.
        pub refusals: Vec<EarlierRefusal>,
        /// The requests in the same case whose order has ended.
        pub endings: Vec<EarlierEnding>,
        /// The reviewers' objections, the taking back of any, and the panel's votes so far.
        pub events: Vec<CaseEvent>,
        /// Whether the order or the clerk's findings could not be read, so that reasons may be
        /// missing.
        pub lacks_order: bool,
        /// Whether the vaults did not list all earlier requests, so that reasons may be missing.
        pub lacks_requests: bool,
    }

    /// A request in the same case, and the statement that has ended its order.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    pub struct EarlierEnding {
        /// When the request was entered.
        pub entered_at: Moment,
        /// What was stated, such as `withdrawn`.
        pub what: String,
        /// Who has stated it.
        pub by: Name,
        /// When it was stated.
        pub at: Moment,
    }

    /// A request that the rights panel has refused.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    pub struct EarlierRefusal {
        /// The authority that asked.
        pub authority: Name,
        /// The authority's case reference.
        pub reference: String,
        /// The time of the last vote against it.
        pub at: Moment,
        /// The code of each vote against it, without repetitions.
        pub codes: Vec<String>,
    }
}

redacted_debug!(PanelFile, Referral, EarlierEnding, EarlierRefusal);

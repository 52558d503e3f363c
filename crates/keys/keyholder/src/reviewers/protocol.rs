//! The messages between a console and its key holder.
//!
//! ```text
//! POST /key-holder/v1    bailiwick-person: NAME    bincode(Question)
//! 200                                              bincode(Result<Answer, Fault>)
//! ```
//!
//! Each question names the type of its answer. Any other path gets status 421, which tells a
//! console to answer that route itself. Variants may only be appended.

use std::collections::BTreeMap;

use bailiwick_api::Refusal;
use bailiwick_api::console::{
    FoundDay, ObjectionDetail, OrderSheet, OwnDecision, Possible, SeatDetail,
};
use bailiwick_api::desk::MatchedBy;
use bailiwick_calls::CallFailure;
use bailiwick_calls::proxy::ProxiedCall;
use bailiwick_daemon::http::{Denial, StatusCode};
use bailiwick_daemon::review::account_records::AccountRecords;
use bailiwick_daemon::review::links::LinkReport;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_types::{HoldId, Jurisdiction, Name, RequestId};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The path to which a console posts its questions.
pub const QUESTION_PATH: &str = "/key-holder/v1";

/// What a console asks for the person who has signed in.
#[derive(Serialize, Deserialize)]
pub enum Question {
    /// Who the approver is, and where the person reviews. The answer is a [`Json`] of
    /// [`SeatFacts`].
    Seat,
    /// The names of the authorities in the approver's registers. The answer is a list of ids with
    /// titles.
    Authorities,
    /// A request with its opened order. The answer is a [`Case`].
    Case(Jurisdiction, RequestId),
    /// A file of an order, by its number. The answer is a [`Json`] of an `OrderFile`.
    File(Jurisdiction, RequestId, u32),
    /// The decisions that the person can make. The answer is a [`Json`] of [`Possible`].
    Possible(Jurisdiction, RequestId),
    /// Seals the person's written objection to the rights panel. The answer is `()`.
    Objection(Jurisdiction, RequestId, String),
    /// How many accounts of a new hold have records. The answer is an `Option<u32>`.
    HoldRecords(Jurisdiction, HoldId),
    /// Passes a call on to the vaults. The answer is a `ProxiedReply`.
    Vault(ProxiedCall),
}

/// Why a question has no answer.
#[derive(Debug, Serialize, Deserialize)]
pub enum Fault {
    /// The key holder refuses it, or cannot answer it now.
    Denied(Denial),
    /// The vaults refused a call.
    Refused(Refusal),
}

impl From<Denial> for Fault {
    fn from(denial: Denial) -> Self {
        Self::Denied(denial)
    }
}

impl From<CallFailure> for Fault {
    fn from(failure: CallFailure) -> Self {
        let reason = failure.to_string();
        let (status, field, code) = match failure {
            CallFailure::Refused(refusal) => return Self::Refused(refusal),
            CallFailure::Deadline {
                outcome_unknown: true,
                ..
            } => (StatusCode::SERVICE_UNAVAILABLE, "call", "outcome_unknown"),
            CallFailure::Deadline { .. } => {
                (StatusCode::SERVICE_UNAVAILABLE, "call", "unreachable")
            }
            CallFailure::NotAuthorised(_) => (StatusCode::BAD_GATEWAY, "service", "not_authorised"),
            CallFailure::Malformed(_) => (StatusCode::BAD_GATEWAY, "service", "version"),
        };
        Self::Denied(Denial::new(status, field, code, &reason))
    }
}

/// An approver, as one person may see it.
#[derive(Serialize, Deserialize)]
pub struct SeatFacts {
    /// The approver's name, slot, jurisdictions and reviewers.
    pub detail: SeatDetail,
    /// The trust domain of the cluster.
    pub trust_domain: Name,
    /// The jurisdictions in which the person is one of the approver's reviewers.
    pub places: Vec<Place>,
}

/// The public parts of the approver's trust file for one jurisdiction.
#[derive(Serialize, Deserialize)]
pub struct Place {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The name of its audit log.
    pub origin: String,
    /// Both committees, with their reviewers.
    pub roster: TrustRoster,
    /// The members of the rights panel.
    pub panel: Vec<(IdentityKey, Name)>,
    /// For each forum, the longest window that its policy counts as identifying a user.
    pub identify_minutes: BTreeMap<Jurisdiction, u32>,
    /// The forums whose policies count the last address as traffic data.
    #[serde(default)]
    pub last_address_as_traffic: Vec<Jurisdiction>,
}

/// A request as the vaults show it, and what the key holder has found out about it.
pub type Case = (RequestView, Json<CaseFacts>);

/// The parts of a case's page that need the approver's keys or its copy of the log.
#[derive(Serialize, Deserialize)]
pub struct CaseFacts {
    /// The order with the findings of the rules, or the reason why it cannot be read.
    pub order: Result<OrderSheet, String>,
    /// How many accounts used each of the order's IP addresses, as intake states it.
    pub matches: Vec<MatchedBy>,
    /// The findings about each number and address.
    pub links: Vec<LinkReport>,
    /// Where each account has records.
    pub records: Vec<AccountRecords>,
    /// The number of selected records on each day.
    pub days: Vec<FoundDay>,
    /// The logged objections.
    pub objections: Vec<ObjectionDetail>,
    /// The decisions that the person can make.
    pub now: Possible,
    /// The person's decision, if it can still be taken back.
    pub own: Option<OwnDecision>,
    /// Whether the person has taken a decision back.
    pub taken_back: bool,
}

/// A value that travels as JSON text. The types of the console's routes leave out empty fields,
/// which bincode cannot do.
pub struct Json<T>(pub T);

impl<T: Serialize> Serialize for Json<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let text = serde_json::to_string(&self.0).map_err(serde::ser::Error::custom)?;
        serializer.serialize_str(&text)
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Json<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // The parser's own message could quote an order.
        serde_json::from_str(&String::deserialize(deserializer)?)
            .map(Self)
            .map_err(|_| serde::de::Error::custom("unexpected JSON"))
    }
}

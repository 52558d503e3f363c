//! The intake desk's HTTP API: what an authority's order becomes, what waits for people, and
//! what they decided on their own devices. JSON over mutual TLS; docs/api.md lists the calls.
//!
//! Signed objects travel as the hexadecimal digits of their canonical bytes: whoever signed them need
//! not trust the desk, and the desk can change none.

mod arrivals;
mod authorities;
mod found;
mod holds;
mod office;

use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Category, Digest, Jurisdiction, Name, RequestId, Role, Slot, worded_enum};
use serde::{Deserialize, Serialize};

use crate::moment::Moment;
use crate::queue::{QueueEntry, Seat};
use crate::request::RequestState;
use crate::schema::{enumerations, shapes};

pub use arrivals::{
    ARRIVAL_BODY_BYTES, ArrivalDetail, ArrivalList, ArrivalNotes, AuthorityCard, AuthorityCards,
    EnterIn, KeptOrder, NewArrival, OfArrival, OfArrivalFile, OfOrderFile, OrderFile, TypedField,
};
pub use authorities::{
    AuthorityDetail, AuthorityList, ChangeDetail, ChangeList, ChangeTaken, OfChange,
    ProposedChange, RegisterPart,
};
pub use found::{AskedFound, EnterFound, FoundBy, FoundPeople, PersonFound};
pub use holds::{HoldDetail, HoldList, HoldPart, HoldSigned, OfHold, PlaceHold};
pub use office::{
    AskedHoldings, AuthorityTitle, EnteredRequest, LetterKind, LetterPart, LetterText,
    OfficeDetail, SignerDetail, Task, TaskKind, TaskList,
};

/// Longest body: an order of 128 KiB as a JSON string, and what goes with it. That may be what proves whom it means, in
/// hexadecimal digits: for 64 people, vaults take 1 MiB of it, and others may have used the same address.
pub const DESK_BODY_BYTES: usize = 4 << 20;

shapes! {
    /// Nothing is asked for beside the path.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct Nothing {}

    /// Which part of the queue.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct QueuePart {
        /// Only this custody jurisdiction; all of them when absent.
        pub jurisdiction: Option<Jurisdiction>,
        /// Go on after an earlier page: its `next`.
        pub after: Option<String>,
        /// At most so many, 1 to 1,000; 100 when absent.
        pub limit: Option<u32>,
        /// Only what this committee's reviewers have to decide; with `slot`.
        pub role: Option<Role>,
        /// Only what the reviewer of this slot has not decided; with `role`.
        pub slot: Option<Slot>,
    }

    /// A page of what waits for people, the most urgent first.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct QueueReply {
        /// How many requests wait in all.
        pub open: u32,
        /// How many of them are overdue.
        pub overdue: u32,
        /// Where the next page begins; absent on the last one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub next: Option<String>,
        /// Jurisdictions that did not answer: what waits there is not in this page.
        pub missing: Vec<Jurisdiction>,
        /// The requests.
        pub requests: Vec<QueueEntry>,
    }

    /// One jurisdiction.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct OfJurisdiction {
        /// The jurisdiction.
        pub jurisdiction: Jurisdiction,
    }

    /// One request.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct OfRequest {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
    }

    /// One request, and what is known of it.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct WatchRequest {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// The state that the caller knows: the answer waits until it is another one, or for 20 s.
        pub unless: Option<RequestState>,
    }

    /// A page of a jurisdiction's requests, in the order in which they came.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct ListPart {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Begin after this request.
        pub after: Option<RequestId>,
        /// At most so many, 1 to 1,000; 100 when absent.
        pub limit: Option<u32>,
    }

    /// A page of requests.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ListReply {
        /// The requests.
        pub requests: Vec<ListedRequest>,
        /// Whether there are more.
        pub more: bool,
    }

    /// One line of a list.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ListedRequest {
        /// The request.
        pub id: RequestId,
        /// The state that issued the order.
        pub forum: Jurisdiction,
        /// The authority.
        pub authority: Name,
        /// Its case reference.
        pub reference: String,
        /// Where it stands.
        pub state: RequestState,
        /// How many records were found.
        pub count: u32,
        /// When it lapses.
        pub lapses: Moment,
    }

    /// An order as its authority sends it.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct OrderPackage {
        /// The order's JSON, byte for byte as its authority wrote it.
        pub order: String,
        /// The salt of the ticket's digest, by whoever signed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub salt: Option<Digest>,
        /// The officer's signed ticket: canonical bytes, hexadecimal. Without it the order is unverified.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub ticket: Option<String>,
        /// The signature of whoever validated the order: canonical bytes, hexadecimal.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub validation: Option<String>,
    }

    /// A request for what an order asks for, or for less.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct EnterRequest {
        /// The order.
        pub package: OrderPackage,
        /// SHA-256 of each file that came with it.
        #[serde(default)]
        pub attachments: Vec<Digest>,
        /// What intake found out (a JSON text; see docs/legal-process.md). What is left out, nobody looked at.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub findings: Option<String>,
        /// Who receives the values: one of the desk's cards.
        pub recipient: Name,
        /// Most records that may be disclosed; 100 when absent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub cap: Option<u32>,
        /// 1, and one more for each correction or narrowing: earlier decisions are void then.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub generation: Option<u32>,
        /// Fewer accounts than the order names.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub subjects: Option<Vec<String>>,
        /// Fewer kinds of record.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub kinds: Option<Vec<Category>>,
        /// A later begin of the window.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub from: Option<Moment>,
        /// An earlier end of it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub to: Option<Moment>,
        /// Enter a second request, although there is one for the same order.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub again: Option<bool>,
        /// Enter the search for whose the order's phone numbers and IP addresses are. It discloses nothing.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub search: Option<bool>,
    }

    /// What an order that could be read says. It names nobody.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct OrderSummary {
        /// The state that issued it.
        pub forum: Jurisdiction,
        /// The policy's name of the instrument.
        pub instrument: Name,
        /// The issuing authority.
        pub authority: Name,
        /// The officer who signed it.
        pub officer: Name,
        /// The authority's case reference.
        pub reference: String,
        /// The law that it cites.
        pub legal_basis: String,
        /// How urgent it is: `routine`, `high` or `emergency`.
        pub priority: String,
        /// How many accounts it names.
        pub subjects: u32,
        /// The kinds of record.
        pub kinds: Vec<Category>,
        /// What the values are for.
        pub purpose: Purpose,
        /// First instant of the window.
        pub from: Moment,
        /// First instant after it.
        pub to: Moment,
        /// First instant after the order's validity.
        pub valid_until: Moment,
        /// Whether the ticket is signed by the key that it names. Whose key that is, each approver's own
        /// register says.
        pub signed: bool,
        /// Where a search can find whose the order's phone numbers and IP addresses are. It comes before the order is entered.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub search: Vec<Jurisdiction>,
    }

    /// A request with everything that happened to it.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct RequestDetail {
        /// The request.
        pub id: RequestId,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Where it stands.
        pub state: RequestState,
        /// The state that issued the order.
        pub forum: Jurisdiction,
        /// The authority.
        pub authority: Name,
        /// Its case reference.
        pub reference: String,
        /// The law that the order cites.
        pub legal_basis: String,
        /// What the values are for.
        pub purpose: Purpose,
        /// 1, and one more for each correction or narrowing.
        pub generation: u32,
        /// How many records were found.
        pub count: u32,
        /// How many of them are phone numbers.
        pub phones: u32,
        /// Who receives them.
        pub recipient: Name,
        /// Who entered it, and therefore may not decide on it.
        pub entered_by: Name,
        /// When it was received.
        pub received_at: Moment,
        /// When it lapses. Until then its recipient can open the records.
        pub lapses: Moment,
        /// Who has to act for it to go on, in words.
        pub waits_for: Vec<String>,
        /// The decisions so far.
        pub decisions: Vec<DecisionDetail>,
        /// Members that released their part.
        pub released: Vec<Seat>,
        /// Members that did not, and why.
        pub not_released: Vec<MemberWords>,
        /// The code, when it was refused; see docs/legal-process.md.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub refusal: Option<String>,
        /// Members refused how it was entered, and not the order: enter it again. There is no letter to the authority.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub wrongly_entered: Option<bool>,
        /// The order behind it, when its officer signed one, and why it stands where it does.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub case: Option<CaseDetail>,
        /// What a reviewer's device computes its decision from.
        pub to_sign: ToSign,
        /// Who asked for the same accounts, or with the same order, in other jurisdictions; only in the answer to entering a request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub elsewhere: Option<Elsewhere>,
        /// Where the accounts have such records; only in the answer to entering a request that found none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub records: Option<RecordPlaces>,
        /// How the authority is called back, by the desk's own register; only in the desk's answer to reading a request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub contact: Option<String>,
        /// Whether it had been entered before; only in the answer to entering a request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub entered_before: Option<bool>,
        /// Whether the desk waits for somebody to mark the answer or the refusal as sent; only in its answer to reading a request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub unsent: Option<bool>,
    }

    /// In which jurisdictions accounts have records on the days (UTC) that the order names.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    pub struct RecordPlaces {
        /// Jurisdictions that have some: enter the order there, before anybody is told that there are none.
        pub found: Vec<Jurisdiction>,
        /// Jurisdictions that have none.
        pub empty: Vec<Jurisdiction>,
        /// Jurisdictions that nobody could look into.
        pub unknown: Vec<Jurisdiction>,
    }

    /// What is known of the order behind a request, and who said what about it.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct CaseDetail {
        /// The digest of the order: the same in every jurisdiction in which it is entered.
        pub order: Digest,
        /// The policy's name of the instrument.
        pub instrument: Name,
        /// The officer who sent it.
        pub officer: Name,
        /// How urgent it is: `routine`, `high` or `emergency`.
        pub priority: String,
        /// When the decision is due, once enough members have said so.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub due: Option<Moment>,
        /// Until when the order forbids telling the subject, if a member has read so in it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub secret_until: Option<Moment>,
        /// What each member's machine found.
        pub assessments: Vec<AssessmentDetail>,
        /// What people stated, in the order of the log.
        pub statements: Vec<StatementDetail>,
        /// What the rights panel decided.
        pub panel: Vec<PanelDetail>,
    }

    /// What a member's machine found when it evaluated the rules.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct AssessmentDetail {
        /// The committee.
        pub role: Role,
        /// The slot.
        pub slot: Slot,
        /// `review`, `escalate`, `hold-for-authority`, `incomplete` or `refuse`.
        pub disposition: String,
        /// The rule that it rests on, such as `R12`; absent when none stands against the request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub rule: Option<String>,
        /// What that rule demands.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub demand: Option<String>,
        /// The code of a refusal.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub code: Option<String>,
    }

    /// What a person stated about a case.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct StatementDetail {
        /// What, in one word, such as `called-back`.
        pub what: String,
        /// Who.
        pub by: Name,
        /// When, by the person's clock.
        pub at: Moment,
    }

    /// What a person of the rights panel decided.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PanelDetail {
        /// The seat.
        pub seat: Slot,
        /// `approve`, or the code of a refusal.
        pub decision: String,
    }

    /// Requests for the same accounts or of the same order in other jurisdictions, as far as the desk can recognise them: it needs
    /// their pseudonym keys.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Elsewhere {
        /// The latest ones, at most 16 of each jurisdiction.
        pub requests: Vec<AskedElsewhere>,
        /// Jurisdictions where nobody could look just now.
        pub missing: Vec<Jurisdiction>,
    }

    /// A request in another jurisdiction.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct AskedElsewhere {
        /// The request.
        pub id: RequestId,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The state that issued the order.
        pub forum: Jurisdiction,
        /// The authority.
        pub authority: Name,
        /// Its case reference.
        pub reference: String,
        /// Where it stands.
        pub state: RequestState,
    }

    /// A decision.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct DecisionDetail {
        /// The committee.
        pub role: Role,
        /// The slot.
        pub slot: Slot,
        /// `approve`, or the code of a refusal.
        pub decision: String,
        /// When, by the person's clock.
        pub decided_at: Moment,
    }

    /// What a member said.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct MemberWords {
        /// The committee.
        pub role: Role,
        /// The slot.
        pub slot: Slot,
        /// Its words.
        pub reason: String,
    }

    /// What a decision binds, as canonical bytes in hexadecimal. A device computes the request's id from
    /// the first and believes nothing that does not match it.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ToSign {
        /// The request.
        pub request: String,
        /// The frozen selection.
        pub selection: String,
        /// Every certificate and roster involved.
        pub rosters: Vec<String>,
    }

    /// Why a request is withdrawn.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct Withdrawal {
        /// The reason, 1 to 1,024 bytes; it is logged.
        pub reason: String,
    }

    /// Something that a person signed on their own device.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct SignedObject {
        /// Its canonical bytes, hexadecimal.
        pub signed: String,
    }

    /// All policies that the desk works with.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PolicyList {
        /// The policies, by jurisdiction.
        pub policies: Vec<PolicyLine>,
    }

    /// A jurisdiction's policy.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PolicyLine {
        /// The jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Its version.
        pub version: u32,
        /// The digest that every request pins.
        pub digest: Digest,
    }

    /// A policy with its text.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PolicyText {
        /// The jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Its version.
        pub version: u32,
        /// The digest that every request pins.
        pub digest: Digest,
        /// The file (TOML), byte for byte.
        pub text: String,
    }
}

worded_enum! {
    /// What a reminder is about.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum ReminderEvent {
        /// The decision is due within `hours`.
        DueSoon => "due-soon",
        /// The decision is overdue.
        Overdue => "overdue",
        /// The request has waited for `hours`.
        Waiting => "waiting",
    }
}

enumerations!(ReminderEvent: ReminderEvent::ALL;);

shapes! {
    /// What the desk posts to a webhook. It names no person and no case.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Reminder {
        /// The same for every attempt: a receiver that knows it has seen this reminder.
        pub id: Digest,
        /// What it is about.
        pub event: ReminderEvent,
        /// How many hours that means; 0 for what is overdue.
        pub hours: u32,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// Where it stands.
        pub state: RequestState,
        /// When the decision is due.
        pub due: Moment,
        /// Who has not decided yet.
        pub undecided: Vec<Seat>,
    }
}

impl EnterRequest {
    /// A request for all that an order asks for.
    pub fn new(package: OrderPackage, recipient: Name) -> Self {
        Self {
            package,
            attachments: Vec::new(),
            findings: None,
            recipient,
            cap: None,
            generation: None,
            subjects: None,
            kinds: None,
            from: None,
            to: None,
            again: None,
            search: None,
        }
    }
}

/// Names the type only: an order names people, and must not reach a log line through `{:?}`.
macro_rules! redacted_debug {
    ($($name:ident),+) => {$(
        bailiwick_types::debug_as!($name: "{} {{ .. }}", stringify!($name));
    )+};
}
pub(crate) use redacted_debug;
redacted_debug!(OrderPackage, EnterRequest);

//! The JSON types of the intake desk's HTTP API. Callers use it to enter an authority's order as a
//! request, to list the requests that wait for people, and to submit decisions that people signed
//! on their own devices. The API uses mutual TLS, and docs/reference/desk-api.md lists its calls.
//!
//! Signed objects are sent as their canonical bytes in hexadecimal. The desk cannot alter them, so
//! signers do not have to trust it.

#[cfg(feature = "full")]
mod arrivals;
#[cfg(feature = "full")]
mod authorities;
mod found;
#[cfg(feature = "full")]
mod holds;
#[cfg(feature = "full")]
mod office;
#[cfg(feature = "full")]
mod other_work;
#[cfg(feature = "full")]
mod retractions;
#[cfg(feature = "full")]
mod user_notices;

use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Category, Digest, Jurisdiction, Name, RequestId, Role, Slot, worded_enum};
use serde::{Deserialize, Serialize};

use crate::moment::Moment;
use crate::queue::{QueueEntry, Seat};
use crate::request::RequestState;
use crate::schema::{enumerations, shapes};

#[cfg(feature = "full")]
pub use arrivals::{
    ARRIVAL_BODY_BYTES, ArrivalDetail, ArrivalList, ArrivalNotes, ArrivalTime, Assignment,
    AuthorityCard, AuthorityCards, CardSearch, Handover, KeptOrder, NewArrival, OfArrival,
    OfArrivalFile, OfArrivalLetter, OfOrderFile, TypedField,
};
#[cfg(feature = "full")]
pub use authorities::{
    AuthorityDetail, AuthorityList, ChangeDetail, ChangeList, ChangeTaken, OfChange,
    ProposedChange, RegisterPart,
};
pub use found::{
    AskedFound, EnterFound, FoundBy, FoundPeople, MatchedBy, MatchedPeople, PersonFound,
};
#[cfg(feature = "full")]
pub use holds::{HoldDetail, HoldList, HoldPart, HoldSigned, OfHold, PlaceHold};
#[cfg(feature = "full")]
pub use office::{
    AskedHoldings, EnteredRequest, LetterKind, LetterPart, LetterText, OfficeDetail, SignerDetail,
    Task, TaskKind, TaskList,
};
#[cfg(feature = "full")]
pub use other_work::{
    AccountList, AuthorityRecord, ErasureReceipts, HoldCase, HoldCases, HoldLink, NamedAccounts,
    OfQuarter, Pending, PendingChange, QuarterReport, RegisterDetail, RegisterRange, ReportFile,
    SignedErasure,
};
#[cfg(feature = "full")]
pub use retractions::{CorrectionTask, OfRetraction, RetractionCase, RetractionProtection};
#[cfg(feature = "full")]
pub use user_notices::{
    CancelExtension, ConfirmNotice, ExtendSecrecy, NoticeCase, NoticeDelivery, NoticeStage,
    NoticeTask, NoticeText, OfUserNotice, SecrecyExtension, UserNotice, UserNotices,
};

/// The maximum size of an HTTP body. It allows for an order of 128 KiB as a JSON string, and for
/// the search results, in hexadecimal, that prove which subjects the order means. Vaults accept 1
/// MiB of such proof for 64 people, and the results may also list other users of the same address.
pub const DESK_BODY_BYTES: usize = 4 << 20;

shapes! {
    /// The parameters of a call that takes none.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct Nothing {}

    /// Selects what the description of a desk includes.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfficePart {
        /// Whether to list the titles of all authorities. The default is true.
        pub titles: Option<bool>,
    }

    /// Selects a page of the review queue.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct QueuePart {
        /// If set, list only this custody jurisdiction's requests.
        pub jurisdiction: Option<Jurisdiction>,
        /// The `next` value of the previous page.
        pub after: Option<String>,
        /// The maximum number of requests to return, from 1 to 1,000. The default is 100.
        pub limit: Option<u32>,
        /// If set, list only the requests that this committee's reviewers have to decide. Requires
        /// `slot`.
        pub role: Option<Role>,
        /// If set, list only the requests that this slot's reviewer has not decided. Requires
        /// `role`.
        pub slot: Option<Slot>,
    }

    /// A page of the requests that are waiting for people, most urgent first.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct QueueReply {
        /// The total number of waiting requests.
        pub open: u32,
        /// The number of waiting requests that are overdue.
        pub overdue: u32,
        /// The cursor for the next page. Absent on the last page.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub next: Option<String>,
        /// The jurisdictions that did not answer. Their requests are missing from this page.
        pub missing: Vec<Jurisdiction>,
        /// The requests.
        pub requests: Vec<QueueEntry>,
    }

    /// Identifies one jurisdiction.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct OfJurisdiction {
        /// The jurisdiction.
        pub jurisdiction: Jurisdiction,
    }

    /// Identifies one request.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct OfRequest {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
    }

    /// Identifies a request to read, and optionally waits for its state to change.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct WatchRequest {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// The state that the caller already knows. The reply is delayed until the state differs,
        /// for at most 20 seconds.
        pub unless: Option<RequestState>,
    }

    /// Selects a page of a jurisdiction's requests, in the order in which they were entered.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct ListPart {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Begin after this request.
        pub after: Option<RequestId>,
        /// The maximum number of requests to return, from 1 to 1,000. The default is 100.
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

    /// A summary of one request in a list.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ListedRequest {
        /// The request.
        pub id: RequestId,
        /// The state that issued the order.
        pub forum: Jurisdiction,
        /// The authority.
        pub authority: Name,
        /// The authority's case reference.
        pub reference: String,
        /// The request's state.
        pub state: RequestState,
        /// How many records were found.
        pub count: u32,
        /// The time at which the request lapses.
        pub lapses: Moment,
    }

    /// An order as its authority sends it.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct OrderPackage {
        /// The order as a JSON text with the schema `Order`. A signed one must stay byte for byte
        /// as it is.
        pub order: String,
        /// The salt of the order's digest in the ticket, chosen by the ticket's signer.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub salt: Option<Digest>,
        /// The officer's signed ticket: canonical bytes, hexadecimal. Without it the order is
        /// unverified.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub ticket: Option<String>,
        /// The signature of the authority that validated the order: canonical bytes, hexadecimal.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub validation: Option<String>,
    }

    /// The body that enters a request for an order. The request may ask for less than the order
    /// does.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct EnterRequest {
        /// The order.
        pub package: OrderPackage,
        /// SHA-256 of each file that came with the order. The default is the arrival's files that
        /// the order names in `documents`.
        #[serde(default)]
        pub attachments: Vec<Digest>,
        /// The facts that the clerk has checked, as a JSON text with the schema `Findings`. An
        /// omitted fact counts as not checked.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub findings: Option<String>,
        /// The name of the recipient of the records. The desk must have a card for it.
        pub recipient: Name,
        /// The maximum number of records that may be disclosed. The default is 100.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub cap: Option<u32>,
        /// The request's generation. It starts at 1 and increases with each correction or
        /// narrowing, which voids earlier decisions.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub generation: Option<u32>,
        /// Narrows the request to these accounts of the order.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub subjects: Option<Vec<String>>,
        /// Narrows the request to these kinds of record.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub kinds: Option<Vec<Category>>,
        /// Narrows the order's time window to start at this time.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub from: Option<Moment>,
        /// Narrows the order's time window to end at this time.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub to: Option<Moment>,
        /// Enter another request even if one already exists for the same order.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub again: Option<bool>,
        /// Enter a search for the subjects behind the order's phone numbers and IP addresses. A
        /// search discloses no records.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub search: Option<bool>,
        /// Accept an account id that looks like a phone number and has no records.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub accounts_as_written: Option<bool>,
    }

    /// A summary of a valid order. It does not identify any subject.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct OrderSummary {
        /// The state that issued the order.
        pub forum: Jurisdiction,
        /// The type of order, as the policy names it.
        pub instrument: Name,
        /// The issuing authority.
        pub authority: Name,
        /// The officer who signed the order.
        pub officer: Name,
        /// The authority's case reference.
        pub reference: String,
        /// The law that the order cites.
        pub legal_basis: String,
        /// The order's urgency: `routine`, `high` or `emergency`.
        pub priority: String,
        /// The number of accounts that the order names.
        pub subjects: u32,
        /// The kinds of record that the order asks for.
        pub kinds: Vec<Category>,
        /// The purpose for which the records are requested.
        pub purpose: Purpose,
        /// The start of the order's time window, inclusive.
        pub from: Moment,
        /// The end of the order's time window, exclusive.
        pub to: Moment,
        /// The time at which the order expires.
        pub valid_until: Moment,
        /// Whether the ticket has a valid signature by the key that it names. Each approver checks
        /// in its own register who owns that key.
        pub signed: bool,
        /// The jurisdictions in which a search can find the subjects behind the order's phone
        /// numbers and IP addresses. The search must be done before the order is entered.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub search: Vec<Jurisdiction>,
    }

    /// A request with its full history.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct RequestDetail {
        /// The request.
        pub id: RequestId,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request's state.
        pub state: RequestState,
        /// The state that issued the order.
        pub forum: Jurisdiction,
        /// The authority.
        pub authority: Name,
        /// The authority's case reference.
        pub reference: String,
        /// The law that the order cites.
        pub legal_basis: String,
        /// The purpose for which the records are requested.
        pub purpose: Purpose,
        /// The request's generation. It starts at 1 and increases with each correction or
        /// narrowing.
        pub generation: u32,
        /// How many records were found.
        pub count: u32,
        /// The number of found records that are phone numbers.
        pub phones: u32,
        /// The recipient of the records.
        pub recipient: Name,
        /// The person who entered the request, and who therefore may not decide on it.
        pub entered_by: Name,
        /// When the request was received.
        pub received_at: Moment,
        /// The time at which the request lapses. Its recipient can open the records until then.
        pub lapses: Moment,
        /// The parties that must act next, as text for people to read.
        pub waits_for: Vec<String>,
        /// The decisions so far.
        pub decisions: Vec<DecisionDetail>,
        /// The approvers that have released their shares.
        pub released: Vec<Seat>,
        /// The approvers that did not release their shares, each with its reason.
        pub not_released: Vec<MemberWords>,
        /// The refusal code, if the request was refused; see docs/reference/legal-process.md.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub refusal: Option<String>,
        /// Whether approvers refused the request because of a mistake in entering it, and not
        /// because of the order. The request must then be entered again, and there is no letter to
        /// the authority. A desk also sets this for an open request from its inbox that a change of
        /// policy has voided.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub wrongly_entered: Option<bool>,
        /// The order's details, assessments and statements, if its officer signed a ticket.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub case: Option<CaseDetail>,
        /// The data from which a reviewer's device computes the decision to sign.
        pub to_sign: ToSign,
        /// Requests in other jurisdictions for the same accounts or the same order. Present only in
        /// the reply to entering a request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub elsewhere: Option<Elsewhere>,
        /// The jurisdictions in which the accounts have matching records. Present only in the reply
        /// to entering a request that found none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub records: Option<RecordPlaces>,
        /// The authority's contact for a call-back, from the desk's own register. Present only in
        /// the desk's reply to reading a request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub contact: Option<String>,
        /// Whether the request had already been entered. Present only in the reply to entering a
        /// request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub entered_before: Option<bool>,
        /// True while the answer or refusal has yet to be marked as sent, and false afterwards.
        /// Present only when a desk that handles the reply reads the request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub unsent: Option<bool>,
        /// The time by which the authority must have its answer or refusal. Present only when a
        /// desk reads or searches for the request. Unlike `case.due`, it also exists for an order
        /// that is unsigned, or was refused at once.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub reply_due: Option<Moment>,
    }

    /// The jurisdictions in which an order's accounts have records on the UTC days that the order
    /// covers.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    pub struct RecordPlaces {
        /// The jurisdictions that have such records. Enter the order there before telling the
        /// authority that there are none.
        pub found: Vec<Jurisdiction>,
        /// The jurisdictions that have no such records.
        pub empty: Vec<Jurisdiction>,
        /// The jurisdictions that could not be checked.
        pub unknown: Vec<Jurisdiction>,
    }

    /// The details of the order behind a request, with the assessments and statements about it.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct CaseDetail {
        /// The digest of the order: the same in every jurisdiction in which it is entered.
        pub order: Digest,
        /// The type of order, as the policy names it.
        pub instrument: Name,
        /// The officer who sent the order.
        pub officer: Name,
        /// The order's urgency: `routine`, `high` or `emergency`.
        pub priority: String,
        /// The deadline for the decision, once enough approvers have reported it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub due: Option<Moment>,
        /// The time until which the order forbids informing the subject, if an approver found such
        /// a gag in the order.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub secret_until: Option<Moment>,
        /// Each approver's automatic assessment of the order.
        pub assessments: Vec<AssessmentDetail>,
        /// The statements that people have signed, in log order.
        pub statements: Vec<StatementDetail>,
        /// The decisions of the rights panel.
        pub panel: Vec<PanelDetail>,
    }

    /// The result of an approver's automatic check of an order against the policy.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct AssessmentDetail {
        /// The approver's committee.
        pub role: Role,
        /// The approver's slot.
        pub slot: Slot,
        /// `review`, `escalate`, `hold-for-authority`, `incomplete` or `refuse`.
        pub disposition: String,
        /// The rule that caused the disposition, such as `R12`. Absent if no rule stands against
        /// the request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub rule: Option<String>,
        /// That rule's requirement, in words.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub demand: Option<String>,
        /// The code of a refusal.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub code: Option<String>,
    }

    /// A statement that a person signed about a case.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct StatementDetail {
        /// The kind of statement, such as `called-back`.
        pub what: String,
        /// The person who signed the statement.
        pub by: Name,
        /// The time of the statement, by the signer's clock.
        pub at: Moment,
    }

    /// The decision of one member of the rights panel.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PanelDetail {
        /// The member's seat on the panel.
        pub seat: Slot,
        /// `approve`, or the code of a refusal.
        pub decision: String,
    }

    /// Requests in other jurisdictions for the same accounts or the same order. The desk can
    /// recognise accounts only in jurisdictions whose pseudonym keys it has.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Elsewhere {
        /// The latest such requests, at most 16 for each jurisdiction.
        pub requests: Vec<AskedElsewhere>,
        /// The jurisdictions that could not be checked at the moment.
        pub missing: Vec<Jurisdiction>,
    }

    /// One of the files that came with an order.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct OrderFile {
        /// The total number of files.
        pub count: u32,
        /// The file's contents in base64. Absent if the file is not kept, or if it differs from the
        /// file that the order names.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub contents: Option<String>,
    }

    /// An authority's display name.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct AuthorityTitle {
        /// The authority's id.
        pub authority: Name,
        /// The authority's name as people write it.
        pub title: String,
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
        /// The authority's case reference.
        pub reference: String,
        /// The request's state.
        pub state: RequestState,
    }

    /// A reviewer's decision on a request.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct DecisionDetail {
        /// The reviewer's committee.
        pub role: Role,
        /// The reviewer's slot.
        pub slot: Slot,
        /// `approve`, or the code of a refusal.
        pub decision: String,
        /// The time of the decision, by the reviewer's clock.
        pub decided_at: Moment,
    }

    /// An approver's reason for not releasing its shares.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct MemberWords {
        /// The approver's committee.
        pub role: Role,
        /// The approver's slot.
        pub slot: Slot,
        /// The reason, as the approver gave it.
        pub reason: String,
    }

    /// The objects that a reviewer's decision commits to, as canonical bytes in hexadecimal. A
    /// signing device computes the request's id from `request`, and trusts no data that does not
    /// match that id.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ToSign {
        /// The request.
        pub request: String,
        /// The frozen selection.
        pub selection: String,
        /// Every certificate and roster involved.
        pub rosters: Vec<String>,
    }

    /// The reason for withdrawing a request.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct Withdrawal {
        /// The reason, 1 to 1,024 bytes; it is logged.
        pub reason: String,
    }

    /// A decision or statement that a person signed on their own device.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct SignedObject {
        /// The signed object's canonical bytes, hexadecimal.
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
        /// The policy's version.
        pub version: u32,
        /// The policy's digest, which every request refers to.
        pub digest: Digest,
    }

    /// A policy with its text.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PolicyText {
        /// The jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The policy's version.
        pub version: u32,
        /// The policy's digest, which every request refers to.
        pub digest: Digest,
        /// The file (TOML), byte for byte.
        pub text: String,
    }
}

worded_enum! {
    /// The reason for a reminder.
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
    /// A reminder that the desk posts to a webhook. It contains no person's name and no case
    /// reference.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Reminder {
        /// The reminder's id. It is the same for every delivery attempt, so a receiver can discard
        /// duplicates.
        pub id: Digest,
        /// The reason for the reminder.
        pub event: ReminderEvent,
        /// The number of hours that the event refers to, or 0 for an overdue decision.
        pub hours: u32,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// The request's state.
        pub state: RequestState,
        /// When the decision is due.
        pub due: Moment,
        /// The slots whose reviewers have not decided yet.
        pub undecided: Vec<Seat>,
    }
}

impl EnterRequest {
    /// Creates a request for the order's full scope.
    pub fn new(package: OrderPackage, recipient: Name) -> Self {
        Self {
            package,
            attachments: Vec::new(),
            findings: None,
            recipient,
            accounts_as_written: None,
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

/// Implements a `Debug` that prints only the type's name. Orders contain personal data, which must
/// not reach a log line through `{:?}`.
macro_rules! redacted_debug {
    ($($name:ident),+) => {$(
        bailiwick_types::debug_as!($name: "{} {{ .. }}", stringify!($name));
    )+};
}
pub(crate) use redacted_debug;
redacted_debug!(OrderPackage, EnterRequest, OrderFile);

impl OrderFile {
    /// Creates the reply for one of `count` files.
    pub fn new(count: usize, contents: Option<String>) -> Self {
        let count = u32::try_from(count).unwrap_or(u32::MAX);
        Self { count, contents }
    }
}

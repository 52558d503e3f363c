//! A vault's view of a request's current state: the decisions and releases so far, the logged facts
//! about its order, and who must act next. The vault cannot decrypt the order itself.

mod compat;

use bailiwick_types::{Name, RequestId, RequestState, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::approval::{Approval, Decision, RefusalCode, RosterReference};
use crate::assessment::{Assessment, CaseTerms};
use crate::notice::NoticeTerms;
use crate::order::SealedDocument;
use crate::panel::PanelDecision;
use crate::request::DisclosureRequest;
use crate::selection::Selection;
use crate::statement::CaseStatement;
use crate::ticket::OrderTicket;

/// A request with its state and history, as a vault reports it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestView {
    /// The request.
    pub request: DisclosureRequest,
    /// The request's id.
    pub id: RequestId,
    /// The request's current state.
    pub state: RequestState,
    /// The log time at which the request was logged.
    pub logged_at: Timestamp,
    /// The frozen selection.
    pub selection: Selection,
    /// Every key certificate under which the selected records are sealed, each with the version of
    /// its membership.
    pub rosters: Vec<RosterReference>,
    /// The reviewers' decisions so far.
    pub decisions: Vec<Approval>,
    /// The logged releases, each with the approver's committee and slot, and its leaf's index.
    pub releases: Vec<(Role, Slot, u64)>,
    /// The approvers that refused to release, each with its reason.
    pub member_refusals: Vec<(Role, Slot, String)>,
    /// The refusal code, if the request was refused.
    pub refusal: Option<RefusalCode>,
    /// The facts about the request's order, if it came with a ticket.
    pub case: Option<CaseView>,
    /// The parties that must still act before the request can proceed.
    pub awaited: Vec<Awaited>,
}

/// The facts that a vault has about a request's order: its ticket, and the assessments, statements
/// and panel decisions on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseView {
    /// The order's ticket.
    pub ticket: OrderTicket,
    /// The deadlines and the rights panel's quorum, once enough approvers agree on them.
    pub terms: Option<CaseTerms>,
    /// Each approver's latest assessment.
    pub assessments: Vec<Assessment>,
    /// The statements about the request in log order, and then those about its whole order since
    /// its entry.
    pub statements: Vec<CaseStatement>,
    /// The rights panel's decisions.
    pub panel: Vec<PanelDecision>,
    /// The time by which the request must be decided.
    pub decide_by: Option<Timestamp>,
}

impl CaseView {
    /// Returns whether a reviewer's objection would send the request to the rights panel. Once the
    /// panel has cleared a request, further objections only count as refusals.
    pub fn has_panel(&self) -> bool {
        let needed = self.terms.map_or(0, |terms| terms.panel);
        let agrees = |decision: &&PanelDecision| decision.decision == Decision::Approve;
        let agreed = self.panel.iter().filter(agrees).count();
        needed > 0 && agreed < usize::from(needed.max(2))
    }

    /// Returns the first time at which the subject may be informed, taking the latest that any
    /// approver states. Returns `None` if no approver says that the order is secret.
    pub fn secret_until(&self) -> Option<Timestamp> {
        self.assessments
            .iter()
            .map(|assessment| assessment.notice.secret_until)
            .max()
            .filter(|until| *until > NoticeTerms::NEVER_SECRET)
    }
}

/// A request with its encrypted order, as a vault sends it to one approver.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderForMember {
    /// The request.
    pub request: DisclosureRequest,
    /// The order's ticket, or `None` if the request has none and so is not assessed.
    pub ticket: Option<OrderTicket>,
    /// The order's document, encrypted to this approver.
    pub sealed: SealedDocument,
    /// The log time of the request, which counts as the order's receipt.
    pub logged_at: Timestamp,
    /// The request's generation.
    pub generation: u32,
    /// The number of times that the approvers have been asked to assess the request. The approver
    /// returns it with its assessment.
    pub turn: u32,
}

/// An action that a request is waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Awaited {
    /// This approver must assess the request.
    Assessment(Role, Slot),
    /// The authority must correct the order by this time.
    Correction(Timestamp),
    /// A caseworker must notify the enforcing authority.
    Notification,
    /// The enforcing authority must clear the request, or its time to object must end at this time.
    EnforcingAuthority(Timestamp),
    /// This many more members of the rights panel must clear the request.
    Panel(u8),
    /// This many more reviewers of the committee must approve.
    Approvals(Role, u8),
    /// This many more approvers of the committee must release their shares.
    Releases(Role, u8),
    /// The recipient must acknowledge the delivery.
    Recipient,
    /// A competent authority must validate the emergency order by this time.
    Validation(Timestamp),
    /// The subject must be informed, or the order's secrecy must end.
    Notice,
    /// The order forbids informing the subject until this time. The notice is due afterwards.
    Secrecy(Timestamp),
    /// The issuing authority must inform the subject. The provider must not.
    AuthorityNotice,
}

/// The action that an incomplete request needs, and who must take it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Correction {
    /// The authority must sign the order.
    Signature,
    /// A person must call the authority back. The named person entered the request, and so may not
    /// make the call.
    CallBack(Name),
    /// The authority must correct the order, or another person must call it back.
    OrderOrCallBack,
    /// The authority must correct the order.
    Order,
    /// The named person, who entered the request, must sign that the typed order matches its
    /// original.
    Transcription(Name),
}

/// A step that a request is waiting for. Unlike [`Awaited`], it says which correction an incomplete
/// request needs, and it covers the steps that only a desk knows about.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PendingStep {
    /// The request needs this correction by this time.
    Correction(Correction, Timestamp),
    /// A second person must compare an order that found no records with its original.
    Comparison,
    /// Any other action. It is never [`Awaited::Correction`].
    Action(Awaited),
}

impl From<Awaited> for PendingStep {
    /// Assumes that a correction is one of the order itself.
    fn from(awaited: Awaited) -> Self {
        match awaited {
            Awaited::Correction(by) => Self::Correction(Correction::Order, by),
            action => Self::Action(action),
        }
    }
}

/// A request with the steps that it is waiting for. It succeeds [`RequestView`], which is released
/// and so cannot get further fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RequestProgress<'view> {
    /// The request, as a vault reports it.
    pub view: &'view RequestView,
    /// The steps, starting with those that block the request.
    pub steps: Vec<PendingStep>,
}

impl<'view> RequestProgress<'view> {
    /// Combines a request with its steps.
    pub fn new(view: &'view RequestView, steps: Vec<PendingStep>) -> Self {
        Self { view, steps }
    }
}

/// A reason for a recall that Bailiwick itself writes to the log. Logs keep these texts, so they
/// never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RecallReason {
    /// An emergency order was not validated before its deadline.
    NotValidated,
    /// A request of this later generation has replaced the request.
    Superseded(u32),
}

//! A vault's view of a request's current state: the decisions and releases so far, the logged facts
//! about its order, and who must act next. The vault cannot decrypt the order itself.

use std::fmt;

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
    /// The caseworkers' statements, in log order.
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

impl Awaited {
    /// Parses the `Display` text, which is the form in which services exchange these values.
    /// Returns `None` for any text that this release would not write.
    pub fn from_words(words: &str) -> Option<Self> {
        let parts = || words.split([' ', ';']);
        let by = parts()
            .find_map(|part| Timestamp::parse_rfc3339(part).ok())
            .unwrap_or_default();
        let role = parts()
            .find_map(|part| part.parse().ok())
            .unwrap_or(Role::Workflow);
        let number: u8 = parts()
            .find_map(|part| part.parse().ok())
            .unwrap_or_default();
        let slot = Slot::new(number).ok();
        [
            Self::Correction(by),
            Self::Notification,
            Self::EnforcingAuthority(by),
            Self::Panel(number),
            Self::Approvals(role, number),
            Self::Releases(role, number),
            Self::Recipient,
            Self::Validation(by),
            Self::Notice,
            Self::Secrecy(by),
            Self::AuthorityNotice,
        ]
        .into_iter()
        .chain(slot.map(|slot| Self::Assessment(role, slot)))
        .find(|candidate| candidate.to_string() == words)
    }
}

impl fmt::Display for Awaited {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Assessment(role, slot) => write!(formatter, "{role} {slot} to assess"),
            Self::Correction(by) => write!(formatter, "the authority to correct it by {by}"),
            Self::Notification => formatter.write_str("somebody to notify the enforcing authority"),
            Self::EnforcingAuthority(by) => {
                write!(formatter, "the enforcing authority, until {by}")
            }
            Self::Panel(more) => write!(formatter, "{more} of the rights panel"),
            Self::Approvals(role, more) => write!(formatter, "{more} {role} reviewers"),
            Self::Releases(role, more) => write!(formatter, "{more} {role} members to release"),
            Self::Recipient => formatter.write_str("the recipient"),
            Self::Validation(by) => write!(formatter, "the order's validation by {by}"),
            Self::Notice => formatter.write_str("notice to the subject"),
            Self::Secrecy(until) => write!(
                formatter,
                "the end of secrecy at {until}; nobody may tell the subject before"
            ),
            Self::AuthorityNotice => formatter.write_str(
                "the issuing authority to inform the subject; the provider must not do so",
            ),
        }
    }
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

impl Correction {
    /// Parses the text that describes a needed correction and its deadline.
    pub fn from_words(words: &str) -> Option<(Self, Timestamp)> {
        let (subject, by) = words.rsplit_once(" by ")?;
        let by = Timestamp::parse_rfc3339(by).ok()?;
        // Vaults of earlier releases end this sentence differently.
        if subject.starts_with("the authority to sign the order") {
            return Some((Self::Signature, by));
        }
        let entered_by = subject.split(' ').nth(3).and_then(|name| name.parse().ok());
        let clerk = subject.split(' ').next().and_then(|name| name.parse().ok());
        [Self::OrderOrCallBack, Self::Order]
            .into_iter()
            .chain(entered_by.map(Self::CallBack))
            .chain(clerk.map(Self::Transcription))
            .find(|candidate| candidate.to_string() == subject)
            .map(|candidate| (candidate, by))
    }
}

impl fmt::Display for Correction {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Signature => {
                formatter.write_str("the authority to sign the order; then enter the signed one")
            }
            Self::CallBack(entered_by) => write!(
                formatter,
                "somebody other than {entered_by} to call the authority back"
            ),
            Self::OrderOrCallBack => {
                formatter.write_str("the authority to correct it, or somebody else to call it back")
            }
            Self::Order => formatter.write_str("the authority to correct it"),
            Self::Transcription(clerk) => write!(formatter, "{clerk} to sign the transcription"),
        }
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

impl RecallReason {
    /// The text of [`Self::NotValidated`].
    pub const NOT_VALIDATED: &'static str = "not validated in time";
    const SUPERSEDED: &'static str = "superseded by generation ";

    /// Parses the reason of a recall. Returns `None` for any other text.
    pub fn from_words(words: &str) -> Option<Self> {
        match words.strip_prefix(Self::SUPERSEDED) {
            Some(generation) => generation.parse().ok().map(Self::Superseded),
            None => (words == Self::NOT_VALIDATED).then_some(Self::NotValidated),
        }
    }
}

impl fmt::Display for RecallReason {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotValidated => formatter.write_str(Self::NOT_VALIDATED),
            Self::Superseded(generation) => write!(formatter, "{}{generation}", Self::SUPERSEDED),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOON: Timestamp = Timestamp(1_800_000_000_000_000);

    #[test]
    fn awaited_round_trips_through_its_text() {
        let role = Role::LegalReview;
        let slot = Slot::new(2).expect("a slot");
        for awaited in [
            Awaited::Assessment(role, slot),
            Awaited::Approvals(role, 3),
            Awaited::Releases(role, 3),
            Awaited::Panel(2),
            Awaited::EnforcingAuthority(SOON),
            Awaited::Secrecy(SOON),
            Awaited::AuthorityNotice,
        ] {
            assert_eq!(Awaited::from_words(&awaited.to_string()), Some(awaited));
        }
        assert_eq!(Awaited::from_words("3 judges"), None);
    }

    #[test]
    fn correction_round_trips_through_its_text() {
        for lacking in [
            Correction::Signature,
            Correction::CallBack("anna".parse().expect("a name")),
            Correction::Transcription("anna".parse().expect("a name")),
            Correction::OrderOrCallBack,
            Correction::Order,
        ] {
            let words = format!("{lacking} by {SOON}");
            assert_eq!(Correction::from_words(&words), Some((lacking, SOON)));
        }
        let earlier =
            format!("the authority to sign the order, which nobody can approve without by {SOON}");
        assert_eq!(
            Correction::from_words(&earlier),
            Some((Correction::Signature, SOON))
        );
    }
}

//! A request as it stands: what everybody decided and released, what a vault knows of the order behind it, which it cannot
//! open, and who has to act next.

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

/// A request with everything that happened to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestView {
    /// The request.
    pub request: DisclosureRequest,
    /// Its id.
    pub id: RequestId,
    /// Where it stands.
    pub state: RequestState,
    /// When it was logged.
    pub logged_at: Timestamp,
    /// The frozen selection.
    pub selection: Selection,
    /// Every certificate and roster involved.
    pub rosters: Vec<RosterReference>,
    /// The decisions so far.
    pub decisions: Vec<Approval>,
    /// The logged releases: role, slot, leaf index.
    pub releases: Vec<(Role, Slot, u64)>,
    /// Members that refused to release, with their words.
    pub member_refusals: Vec<(Role, Slot, String)>,
    /// The code, when it was refused.
    pub refusal: Option<RefusalCode>,
    /// The order behind it, when it came with a ticket.
    pub case: Option<CaseView>,
    /// Who still has to act for it to go on.
    pub awaited: Vec<Awaited>,
}

/// What is known of the order behind a request, and who said what about it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseView {
    /// The order's ticket.
    pub ticket: OrderTicket,
    /// The clocks and the panel's quorum, once enough members state the same.
    pub terms: Option<CaseTerms>,
    /// Each member's latest assessment.
    pub assessments: Vec<Assessment>,
    /// What people stated, in the order of the log.
    pub statements: Vec<CaseStatement>,
    /// What the rights panel decided.
    pub panel: Vec<PanelDecision>,
    /// When the decision is due.
    pub decide_by: Option<Timestamp>,
}

impl CaseView {
    /// Whether an objection goes to the rights panel first. Once the panel has let a request continue, objections only count
    /// as such.
    pub fn has_panel(&self) -> bool {
        let asked = self.terms.map_or(0, |terms| terms.panel);
        let agrees = |one: &&PanelDecision| one.decision == Decision::Approve;
        let agreed = self.panel.iter().filter(agrees).count();
        asked > 0 && agreed < usize::from(asked.max(2))
    }

    /// First instant at which the subject may be told of it, by the member that names the latest one; `None` when no
    /// member says that the order forbids it.
    pub fn secret_until(&self) -> Option<Timestamp> {
        self.assessments
            .iter()
            .map(|said| said.notice.secret_until)
            .max()
            .filter(|until| *until > NoticeTerms::NEVER_SECRET)
    }
}

/// A request with the order behind it, for one member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderForMember {
    /// The request.
    pub request: DisclosureRequest,
    /// The order's ticket. `None`: it came without, and is not assessed.
    pub ticket: Option<OrderTicket>,
    /// The member's own copy of the order's document.
    pub sealed: SealedDocument,
    /// When the request was logged: its receipt.
    pub logged_at: Timestamp,
    /// The request's generation.
    pub generation: u32,
    /// Counts how often the members were asked to look; goes back with its assessment.
    pub turn: u32,
}

/// Somebody without whom a request does not go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Awaited {
    /// A member has to assess it.
    Assessment(Role, Slot),
    /// The authority has to correct the order, by then.
    Correction(Timestamp),
    /// Somebody has to notify the enforcing authority.
    Notification,
    /// The enforcing authority has to clear it, or its window to end, by then.
    EnforcingAuthority(Timestamp),
    /// So many more persons of the rights panel have to let it go on.
    Panel(u8),
    /// So many more reviewers of a role have to approve.
    Approvals(Role, u8),
    /// So many more members of a role have to release.
    Releases(Role, u8),
    /// The recipient has to acknowledge.
    Recipient,
    /// A competent authority has to validate the emergency order, by then.
    Validation(Timestamp),
    /// The subject has to be informed, or the gag to end.
    Notice,
    /// An order forbids telling the subject until then; notice is due afterwards.
    Secrecy(Timestamp),
    /// The issuing authority has to inform the subject. The provider must not.
    AuthorityNotice,
}

impl Awaited {
    /// Reads its words back, by which services tell each other; `None` where this release would write others.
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
        .find(|known| known.to_string() == words)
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

/// What an incomplete request lacks, and from whom.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Correction {
    /// The authority has to sign the order.
    Signature,
    /// Somebody has to call the authority back, but for this person, who entered the request.
    CallBack(Name),
    /// The authority has to correct the order, or somebody else to call it back.
    OrderOrCallBack,
    /// The authority has to correct the order.
    Order,
    /// This person, who entered the request, has to sign that the order says what its original says.
    Transcription(Name),
}

impl Correction {
    /// Reads back the words of what is lacking, and until when.
    pub fn from_words(words: &str) -> Option<(Self, Timestamp)> {
        let (what, by) = words.rsplit_once(" by ")?;
        let by = Timestamp::parse_rfc3339(by).ok()?;
        // Vaults of earlier releases go on in other words.
        if what.starts_with("the authority to sign the order") {
            return Some((Self::Signature, by));
        }
        let entered_by = what.split(' ').nth(3).and_then(|name| name.parse().ok());
        let clerk = what.split(' ').next().and_then(|name| name.parse().ok());
        [Self::OrderOrCallBack, Self::Order]
            .into_iter()
            .chain(entered_by.map(Self::CallBack))
            .chain(clerk.map(Self::Transcription))
            .find(|known| known.to_string() == what)
            .map(|known| (known, by))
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

#[cfg(test)]
mod tests {
    use super::*;

    const SOON: Timestamp = Timestamp(1_800_000_000_000_000);

    #[test]
    fn what_is_awaited_is_read_back_from_its_words() {
        let (role, slot) = (Role::LegalReview, Slot::new(2).expect("a slot"));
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
    fn what_is_lacking_is_read_back_from_its_words() {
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

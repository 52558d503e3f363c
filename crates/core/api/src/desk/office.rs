//! The intake desk's JSON types for clerks' work other than entering orders: their task list,
//! letters to authorities, and a preview of the records that an order would match.

use bailiwick_envelope::case::{Awaited, Correction, PendingStep};
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Category, Jurisdiction, Name, RequestId, Slot};
use serde::{Deserialize, Serialize};

use super::{AuthorityTitle, redacted_debug};
use crate::moment::Moment;
use crate::request::RequestState;
use crate::schema::{enumerations, shapes};

/// The kind of task that a person must carry out for a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TaskKind {
    /// Call the authority back, at the contact in the register.
    CallBack,
    /// Ask the authority to correct its order.
    Correction,
    /// Ask the authority for the order with its officer's signature.
    Signature,
    /// Notify the enforcing authority.
    Notification,
    /// Find out whether the enforcing authority objects.
    Clearance,
    /// Get a decision from the rights panel.
    Panel,
    /// Ask for the validation of an emergency order.
    Validation,
    /// Tell the authority that it will receive no data.
    Letter,
    /// Sign a confirmation that the transcribed order matches its original.
    Transcription,
}

impl TaskKind {
    /// Every kind, in declaration order.
    pub const ALL: [Self; 9] = [
        Self::CallBack,
        Self::Correction,
        Self::Signature,
        Self::Notification,
        Self::Clearance,
        Self::Panel,
        Self::Validation,
        Self::Letter,
        Self::Transcription,
    ];

    /// Returns the kind's name.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::CallBack => "call-back",
            Self::Correction => "correction",
            Self::Signature => "signature",
            Self::Notification => "notification",
            Self::Clearance => "clearance",
            Self::Panel => "panel",
            Self::Validation => "validation",
            Self::Letter => "letter",
            Self::Transcription => "transcription",
        }
    }

    /// Returns the kind with this name.
    pub fn from_word(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == word)
    }

    /// Returns the task that a step gives the desk's staff, and its deadline, if any. Returns
    /// `None` if approvers, reviewers or the recipient must act.
    pub fn for_step(step: &PendingStep) -> Option<(Self, Option<Moment>)> {
        let (kind, by) = match step {
            PendingStep::Correction(needed, by) => {
                let kind = match needed {
                    Correction::Signature => Self::Signature,
                    Correction::Transcription(_) => Self::Transcription,
                    Correction::CallBack(_) => Self::CallBack,
                    Correction::OrderOrCallBack | Correction::Order => Self::Correction,
                };
                (kind, Some(*by))
            }
            PendingStep::Action(Awaited::Notification) => (Self::Notification, None),
            PendingStep::Action(Awaited::EnforcingAuthority(by)) => (Self::Clearance, Some(*by)),
            PendingStep::Action(Awaited::Panel(_)) => (Self::Panel, None),
            PendingStep::Action(Awaited::Validation(by)) => (Self::Validation, Some(*by)),
            _ => return None,
        };

        Some((kind, by.map(Moment)))
    }
}

/// The kind of document to write to an authority.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LetterKind {
    /// A letter.
    Letter,
    /// The form of Annex III of Regulation (EU) 2023/1543, by which a European order is answered.
    AnnexIii,
}

enumerations! {
    TaskKind: TaskKind::ALL;
    LetterKind: [LetterKind::Letter, LetterKind::AnnexIii];
}

shapes! {
    /// The parts of a desk's configuration that clerks need to see.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct OfficeDetail {
        /// The desk's id.
        pub name: Name,
        /// The jurisdictions in which the desk enters requests.
        pub jurisdictions: Vec<Jurisdiction>,
        /// The recipients to which records can be released.
        pub recipients: Vec<Name>,
        /// The display names of authorities, from the desk's register.
        #[serde(default)]
        pub authorities: Vec<AuthorityTitle>,
    }

    /// The desk's most urgent tasks.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct TaskList {
        /// The tasks.
        pub tasks: Vec<Task>,
        /// Whether there are more tasks than are listed.
        pub more: bool,
        /// Whether the rights panel has more tasks than are listed.
        #[serde(default)]
        pub more_panel: bool,
        /// The jurisdictions that did not answer. Their tasks are missing from this list.
        pub missing: Vec<Jurisdiction>,
        /// Up to 100 requests that are in progress, whose records can be opened, or whose answer
        /// has not been marked as sent. Emergencies come first, followed by requests that wait for
        /// the desk's staff.
        #[serde(default)]
        pub entered: Vec<EnteredRequest>,
    }

    /// A request that is in progress, or whose records can be opened.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct EnteredRequest {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// The authority.
        pub authority: Name,
        /// The authority's case reference.
        pub reference: String,
        /// The request's state.
        pub state: RequestState,
        /// The time at which the request lapses. Its recipient can open the records until then.
        pub lapses: Moment,
        /// The purpose for which the records are requested. Earlier releases omit it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub purpose: Option<Purpose>,
        /// The legal deadline for the answer or the refusal. Earlier releases omit it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub due: Option<Moment>,
        /// Whether a life is in danger. Earlier releases omit it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub emergency: Option<bool>,
    }

    /// A task that a person must carry out for a request.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Task {
        /// The kind of task.
        pub kind: TaskKind,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// The state that issued the order.
        pub forum: Jurisdiction,
        /// The authority.
        pub authority: Name,
        /// The authority's case reference.
        pub reference: String,
        /// The task's deadline.
        pub due: Moment,
        /// Whether the deadline has passed.
        pub overdue: bool,
        /// Whether a life is in danger.
        pub emergency: bool,
        /// The authority's contact, taken from the desk's own register and never from the order.
        /// Absent if the task needs no call.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub contact: Option<String>,
    }

    /// The kinds of statement and decision that a person can sign with a passkey.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct SignerDetail {
        /// Always true. A console of release 1.7.0 offers no passkey signatures without it.
        pub ready: bool,
        /// The person's seat on the rights panel.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub seat: Option<Slot>,
        /// The kinds of statement that the person may sign, such as `called-back`.
        pub states: Vec<String>,
    }

    /// Selects the letter to draft, and its language.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct LetterPart {
        /// The kind of letter.
        pub kind: LetterKind,
        /// `en`, `fr` or `de`. The default is the language of the authority's state.
        pub language: Option<String>,
    }

    /// A draft letter to an authority. Its signer may edit it before sending it.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct LetterText {
        /// The letter's subject line.
        pub subject: String,
        /// The whole letter.
        pub text: String,
    }

    /// The scope of an order that has not been entered yet, used to check which records it would
    /// match.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct AskedHoldings {
        /// The ids of 1 to 256 accounts.
        pub accounts: Vec<String>,
        /// The kinds of record, at least one.
        pub kinds: Vec<Category>,
        /// The start of the time window, inclusive.
        pub from: Moment,
        /// The end of the time window, exclusive.
        pub to: Moment,
        /// The authority's case reference, which is recorded in the audit log.
        pub reference: String,
    }
}

redacted_debug!(AskedHoldings);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waiting_for_other_parties_is_not_a_desk_task() {
        for words in [
            "workflow 1 to assess",
            "2 workflow reviewers",
            "the recipient",
        ] {
            assert_eq!(TaskKind::awaited(words), None, "{words}");
        }
        let words = "the enforcing authority, until 2026-12-03T09:00:00Z";
        let (kind, due) = TaskKind::awaited(words).expect("a task");
        assert_eq!(kind, TaskKind::Clearance);
        assert_eq!(
            due.map(|due| due.to_string()).as_deref(),
            Some("2026-12-03T09:00:00Z")
        );
    }
}

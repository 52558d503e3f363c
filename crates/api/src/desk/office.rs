//! What people at the desk do beside entering orders: calls to make, letters to send, and a look at what an order would find.

use bailiwick_envelope::case::{Awaited, Correction};
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Category, Jurisdiction, Name, RequestId, Slot};
use serde::{Deserialize, Serialize};

use super::redacted_debug;
use crate::moment::Moment;
use crate::request::RequestState;
use crate::schema::{enumerations, shapes};

/// What somebody has to do about a request.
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
    /// Have the rights panel decide.
    Panel,
    /// Ask for the validation of an emergency order.
    Validation,
    /// Tell the authority that it gets nothing.
    Letter,
    /// Sign that the order says what its original says.
    Transcription,
}

impl TaskKind {
    /// The kinds that release 05093598 had. Programs rely on the length of this array, so later kinds are only in
    /// [`Self::all`].
    pub const ALL: [Self; 8] = [
        Self::CallBack,
        Self::Correction,
        Self::Signature,
        Self::Notification,
        Self::Clearance,
        Self::Panel,
        Self::Validation,
        Self::Letter,
    ];

    /// Returns every kind, in declaration order.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().chain([Self::Transcription])
    }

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
        Self::all().find(|kind| kind.as_str() == word)
    }

    /// What follows from one entry of `waits_for`, and until when it has to be done, if that is said there. `None` where
    /// members, reviewers or the recipient act next.
    pub fn awaited(waits_for: &str) -> Option<(Self, Option<Moment>)> {
        if let Some((lacking, by)) = Correction::from_words(waits_for) {
            let kind = match lacking {
                Correction::Signature => Self::Signature,
                Correction::Transcription(_) => Self::Transcription,
                Correction::CallBack(_) => Self::CallBack,
                Correction::OrderOrCallBack | Correction::Order => Self::Correction,
            };
            return Some((kind, Some(Moment(by))));
        }
        let (kind, by) = match Awaited::from_words(waits_for)? {
            Awaited::Notification => (Self::Notification, None),
            Awaited::EnforcingAuthority(by) => (Self::Clearance, Some(Moment(by))),
            Awaited::Panel(_) => (Self::Panel, None),
            Awaited::Validation(by) => (Self::Validation, Some(Moment(by))),
            _ => return None,
        };
        Some((kind, by))
    }
}

/// What is written to an authority.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LetterKind {
    /// A letter.
    Letter,
    /// The form of Annex III of Regulation (EU) 2023/1543, by which a European order is answered.
    AnnexIii,
}

enumerations! {
    TaskKind: TaskKind::all().collect::<Vec<_>>();
    LetterKind: [LetterKind::Letter, LetterKind::AnnexIii];
}

shapes! {
    /// What the desk works with.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct OfficeDetail {
        /// The desk's id.
        pub name: Name,
        /// The jurisdictions in which it enters requests.
        pub jurisdictions: Vec<Jurisdiction>,
        /// Who can receive the values.
        pub recipients: Vec<Name>,
        /// What the desk's register calls authorities.
        #[serde(default)]
        pub authorities: Vec<AuthorityTitle>,
    }

    /// What people call an authority.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct AuthorityTitle {
        /// Its id.
        pub authority: Name,
        /// Its name in words.
        pub title: String,
    }

    /// The most urgent of what has to be done.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct TaskList {
        /// The tasks.
        pub tasks: Vec<Task>,
        /// Whether there is more to do than is listed.
        pub more: bool,
        /// Whether more waits for the rights panel than is listed.
        #[serde(default)]
        pub more_panel: bool,
        /// Jurisdictions that did not answer: what has to be done there is not in this list.
        pub missing: Vec<Jurisdiction>,
        /// Requests that go on, whose records can be opened, or whose answer has not been marked as sent; at most 100.
        /// Emergencies come first, then those that wait for the desk's people.
        #[serde(default)]
        pub entered: Vec<EnteredRequest>,
    }

    /// A request that goes on, or whose records can be opened.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct EnteredRequest {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// The authority.
        pub authority: Name,
        /// Its case reference.
        pub reference: String,
        /// Where it stands.
        pub state: RequestState,
        /// When it lapses. Until then its recipient can open the records.
        pub lapses: Moment,
        /// What the values are for; earlier builds do not say it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub purpose: Option<Purpose>,
        /// The legal deadline for the answer or the refusal; earlier builds do not say it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub due: Option<Moment>,
        /// Whether a life is in danger; earlier builds do not say it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub emergency: Option<bool>,
    }

    /// Something to do about a request.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Task {
        /// What.
        pub kind: TaskKind,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// The state that issued the order.
        pub forum: Jurisdiction,
        /// The authority.
        pub authority: Name,
        /// Its case reference.
        pub reference: String,
        /// Until when.
        pub due: Moment,
        /// Whether that is over.
        pub overdue: bool,
        /// Whether a life is in danger.
        pub emergency: bool,
        /// How the authority is reached, by the desk's own register and never by the order; absent where nobody has to call it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub contact: Option<String>,
    }

    /// What a person can sign with a passkey about requests.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct SignerDetail {
        /// Whether every vault knows such signatures. Until then, people sign with their key files.
        pub ready: bool,
        /// The person's seat on the rights panel.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub seat: Option<Slot>,
        /// What the person can state, each in one word, such as `called-back`.
        pub states: Vec<String>,
    }

    /// Which letter, and in which language.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct LetterPart {
        /// Which.
        pub kind: LetterKind,
        /// `en`, `fr` or `de`; the language of the authority's state when absent.
        pub language: Option<String>,
    }

    /// A letter. Whoever signs it may change it first.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct LetterText {
        /// What it is about.
        pub subject: String,
        /// The whole letter.
        pub text: String,
    }

    /// What an order asks for, before it is entered.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct AskedHoldings {
        /// The accounts, 1 to 256.
        pub accounts: Vec<String>,
        /// The kinds of record, at least one.
        pub kinds: Vec<Category>,
        /// First instant of the window.
        pub from: Moment,
        /// First instant after it.
        pub to: Moment,
        /// The authority's case reference; the log names it.
        pub reference: String,
    }
}

redacted_debug!(AskedHoldings);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_others_do_is_no_task() {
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

//! The kinds of task, who carries each out, and how urgent it can be.

use bailiwick_api::desk::TaskKind;
use bailiwick_api::schema::{Described, Schemas, words};
use bailiwick_types::Role;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Declares an enum, and lists its values in the desk's OpenAPI document.
macro_rules! listed {
    (#[doc = $about:literal] $name:ident { $($(#[doc = $doc:literal])+ $value:ident,)+ }) => {
        #[doc = $about]
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(rename_all = "kebab-case")]
        pub enum $name {
            $($(#[doc = $doc])+ $value,)+
        }

        impl Described for $name {
            fn schema(_: &mut Schemas) -> Value {
                words(&[$(Self::$value),+])
            }
        }
    };
}

listed! {
    /// Something that must happen before a case is finished.
    Duty {
        /// A clerk reads an e-mail, or a message about the case. No records go out before that.
        ReadMessage,
        /// A clerk checks a case that was restored from a backup.
        CheckRestored,
        /// A clerk deals with an e-mail to the authority that could not be sent.
        MailFailed,
        /// A clerk decides whether an unknown sender's e-mail is an order.
        SortMail,
        /// A clerk enters the order.
        Enter,
        /// A clerk enters an order that asks only to preserve records.
        Preserve,
        /// A clerk tells the authority which records have been preserved.
        ConfirmHolds,
        /// A clerk opens the records.
        Open,
        /// A clerk has the search run, and enters the order for the subjects found.
        Find,
        /// A clerk sends the answer.
        Send,
        /// A clerk enters the order again, because the approvers refused how it was entered.
        EnterAgain,
        /// A clerk deals with a request that expired before its records were opened.
        Missed,
        /// A clerk answers a question that was left open when the order was entered.
        Findings,
        /// A second clerk compares the order of a request without records with its original.
        Compare,
        /// A second clerk calls the authority back.
        CallBack,
        /// A clerk asks the authority to correct its order.
        Correction,
        /// A clerk asks the authority for the order with its officer's signature.
        Signature,
        /// A clerk notifies the enforcing authority.
        Notification,
        /// A clerk finds out whether the enforcing authority objects.
        Clearance,
        /// The rights panel decides.
        Panel,
        /// A clerk asks for the validation of an emergency order.
        Validation,
        /// A clerk replies about a request that gives no records. Other requests of its order may
        /// give some.
        Letter,
        /// The clerk who typed the order signs that it matches its original.
        Transcription,
        /// The approvers check the order against the rules.
        Check,
        /// Reviewers of the workflow committee approve.
        ApproveWorkflow,
        /// Reviewers of the legal-review committee approve.
        ApproveLegal,
        /// The approvers release their shares.
        Release,
        /// The vaults wait to learn that the user has been informed.
        Notice,
        /// A clerk confirms the notice to the users.
        TellUsers,
        /// A clerk finds out why the backend has not delivered the notice.
        ChaseNotice,
        /// A clerk states that the users have been told.
        SettleNotice,
        /// A clerk gives the authority the passphrase of its answer. Programs are not shown this
        /// duty.
        GivePassphrase,
    }
}

listed! {
    /// How far a case has come. It is computed, and never stored.
    Phase {
        /// No clerk has said what the e-mail contains.
        Unread,
        /// The arrival is no order.
        Message,
        /// The order or its correction has yet to be entered.
        ToType,
        /// Some of the order's requests have yet to be entered.
        Entering,
        /// The order waits for checks, calls or decisions.
        Checking,
        /// Records have been released, and wait to be opened.
        Cleared,
        /// Only the answer, its passphrase or a confirmation remains.
        ToSend,
        /// The authority has its answer.
        Sent,
        /// The authority has withdrawn the order.
        Withdrawn,
        /// A clerk has closed the case without a request.
        Closed,
    }
}

listed! {
    /// How urgent a task is. The most urgent sorts first.
    Urgency {
        /// A life is in danger, according to a clerk or to a registered authority's verified
        /// e-mail.
        Emergency,
        /// An e-mail in a registered authority's name says so, but anybody could have sent it.
        Claimed,
        /// Only the deadline counts.
        Routine,
    }
}

/// The people or programs that carry out a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Actor {
    /// The desk's clerks, who share one list.
    Clerk,
    /// The rights panel.
    Panel,
    /// The reviewers of one committee.
    Reviewers(Role),
    /// The approvers.
    Servers,
    /// The provider as a whole. A desk turns such a duty into a clerk's task when its time has
    /// come.
    Provider,
}

impl From<TaskKind> for Duty {
    fn from(kind: TaskKind) -> Self {
        match kind {
            TaskKind::CallBack => Self::CallBack,
            TaskKind::Correction => Self::Correction,
            TaskKind::Signature => Self::Signature,
            TaskKind::Notification => Self::Notification,
            TaskKind::Clearance => Self::Clearance,
            TaskKind::Panel => Self::Panel,
            TaskKind::Validation => Self::Validation,
            TaskKind::Letter => Self::Letter,
            TaskKind::Transcription => Self::Transcription,
        }
    }
}

impl Duty {
    /// Returns the duty's name in `GET /v1/tasks`, which lists only some duties.
    pub fn kind(self) -> Option<TaskKind> {
        TaskKind::ALL
            .into_iter()
            .find(|kind| Self::from(*kind) == self)
    }

    /// Returns who carries the duty out.
    pub fn actor(self) -> Actor {
        match self {
            Self::Panel => Actor::Panel,
            Self::ApproveWorkflow => Actor::Reviewers(Role::Workflow),
            Self::ApproveLegal => Actor::Reviewers(Role::LegalReview),
            Self::Check | Self::Release => Actor::Servers,
            Self::Notice => Actor::Provider,
            _ => Actor::Clerk,
        }
    }

    /// Returns whether the duty is only to send the authority an answer or a letter.
    pub fn is_reply(self) -> bool {
        matches!(self, Self::Send | Self::Letter)
    }

    /// Returns whether the duty moves to another clerk when the case is handed over. The others
    /// need the clerk who entered the request, or a second person.
    pub fn can_be_assigned(self) -> bool {
        matches!(self.actor(), Actor::Clerk | Actor::Provider)
            && !matches!(self, Self::CallBack | Self::Transcription | Self::Compare)
    }

    /// Returns whether the duty is to contact the issuing authority.
    pub fn needs_contact(self) -> bool {
        matches!(
            self,
            Self::CallBack | Self::Correction | Self::Signature | Self::Validation | Self::Letter
        )
    }

    /// Orders the duties of one case. A reply waits for the work on the order's other parts, but
    /// not for another authority.
    pub(super) fn precedence(self) -> u8 {
        match self {
            Self::ReadMessage => 0,
            Self::CheckRestored => 1,
            Self::MailFailed => 2,
            Self::Send | Self::Letter | Self::GivePassphrase => 4,
            Self::Clearance | Self::Validation => 5,
            Self::TellUsers | Self::ChaseNotice | Self::SettleNotice => 6,
            _ if self.actor() == Actor::Clerk => 3,
            _ => 7,
        }
    }
}

//! A case's messages and the versions of its order, as a desk describes them to its console. A
//! message is an e-mail, or files that a clerk has uploaded.

use bailiwick_types::{Digest, HoldId, Jurisdiction, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use super::SentMail;
use super::changes::ChangeAnswer;

/// An arrival with the messages that belong to it.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Conversation {
    /// The arrival itself.
    pub own: Message,
    /// The later messages about it, oldest first.
    pub messages: Vec<Message>,
    /// The e-mails that the desk has sent about it.
    pub sent: Vec<SentMail>,
    /// The messages that have replaced the order, oldest first.
    pub corrections: Vec<OrderChange>,
    /// The authority's withdrawal of the order.
    pub withdrawal: Option<OrderChange>,
    /// The requests for earlier versions of the order.
    pub replaced: Vec<(Jurisdiction, RequestId)>,
    /// The holds that were entered for the order, oldest first.
    #[serde(default)]
    pub holds: Vec<EnteredHold>,
    /// Whether a corrected order has yet to be entered.
    pub awaits_entry: bool,
    /// Whether the vaults have yet to confirm that they have stopped a request.
    pub is_withdrawing: bool,
    /// Whether any version of the order has a request.
    pub is_entered: bool,
    /// The other cases that wait for a clerk's decision about the arrival.
    #[serde(default)]
    pub unread_in: Vec<Digest>,
    /// Whether an unread message about the arrival is damaged, and so is not among `messages`.
    #[serde(default)]
    pub has_damaged_message: bool,
    /// The oldest of the sender's open e-mails that no clerk has compared with the order.
    #[serde(default)]
    pub later: Vec<Message>,
    /// Whether the order was entered as an emergency.
    #[serde(default)]
    pub is_emergency: bool,
    /// The authority's reference for the order, once it has been typed.
    #[serde(default)]
    pub reference: String,
    /// The orders that this open change may be about. They include all that it holds back.
    #[serde(default)]
    pub earlier: Vec<EarlierCase>,
    /// How far the clerks have come with this arrival, if it is an e-mail.
    #[serde(default)]
    pub answer: Option<ChangeAnswer>,
    /// The value with which a clerk says that an e-mail is not about this version of the entered
    /// order.
    #[serde(default)]
    pub clearance: Option<Digest>,
    /// The subjects of the order, as they were entered or typed.
    #[serde(default)]
    pub subjects: String,
    /// The cases that this e-mail has corrected or withdrawn.
    #[serde(default)]
    pub changed: Vec<Digest>,
    /// The clerks' comments, oldest first.
    #[serde(default)]
    pub comments: Vec<Comment>,
    /// The clerks who have given an answer's passphrase, each with the time.
    #[serde(default)]
    pub passphrase_calls: Vec<(Name, Timestamp)>,
    /// Whether the desk has yet to enter some of the order's planned requests.
    #[serde(default)]
    pub is_entering: bool,
}

/// A clerk's remark on a case. It never leaves the desk.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comment {
    /// The clerk.
    pub by: Name,
    /// The time.
    pub at: Timestamp,
    /// The text.
    pub text: String,
}

/// A comment that a clerk adds.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewComment {
    /// The text.
    pub text: String,
}

/// A case that an e-mail of its authority could correct or withdraw.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct EarlierCase {
    /// The case.
    pub id: Digest,
    /// The order's reference, or its title until that has been typed.
    pub name: String,
    /// The time of the order's arrival.
    pub at: Timestamp,
    /// Whether the authority still waits for its answer.
    pub is_open: bool,
    /// Whether a clerk has confirmed that the e-mail does not change it.
    pub is_compared: bool,
    /// Whether the e-mail's text has the case's reference or number.
    #[serde(default)]
    pub is_named: bool,
    /// The JSON of each entered version of the order, oldest first.
    #[serde(default)]
    pub orders: Vec<String>,
    /// See [`Conversation::clearance`].
    #[serde(default)]
    pub clearance: Option<Digest>,
    /// See [`Conversation::subjects`].
    #[serde(default)]
    pub subjects: String,
}

/// An e-mail or an upload.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Message {
    /// The arrival that has its files.
    pub id: Digest,
    /// The sender and the subject.
    pub title: String,
    /// The time of arrival.
    pub at: Timestamp,
    /// Where it has been filed.
    pub state: MessageState,
    /// What is known about its sender.
    pub sender: SenderCheck,
    /// The sender's address.
    pub address: Option<String>,
    /// The registered authority that has verifiably sent it.
    pub authority: Option<Name>,
    /// The case that it belongs to or matches.
    pub case: Option<Digest>,
    /// Whether that authority calls it urgent.
    pub is_emergency: bool,
    /// Whether it reports that one of the desk's e-mails cannot be delivered.
    pub is_bounce: bool,
    /// Whether it is an automatic reply without an attachment, which holds no case back.
    #[serde(default)]
    pub is_auto_reply: bool,
    /// Whether it is an e-mail that no clerk has read.
    #[serde(default)]
    pub is_unexplained: bool,
    /// Whether it also has a case of its own.
    #[serde(default)]
    pub is_order: bool,
    /// Whether the case's records wait for it, if it is one of [`Conversation::later`].
    #[serde(default)]
    pub is_holding: bool,
    /// The latest comment on it.
    #[serde(default)]
    pub note: Option<String>,
    /// The orders that it has corrected or withdrawn, if it is one of [`Conversation::later`].
    #[serde(default)]
    pub changed: Vec<ChangedOrder>,
    /// The clerks' comments on it, if it is one of [`Conversation::messages`].
    #[serde(default)]
    pub comments: Vec<Comment>,
}

/// An order that an e-mail has corrected or withdrawn.
#[derive(Clone, Serialize, Deserialize)]
pub struct ChangedOrder {
    /// The case.
    pub id: Digest,
    /// See [`EarlierCase::name`].
    pub name: String,
    /// See [`Conversation::subjects`].
    pub subjects: String,
}

/// Where a message has been filed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum MessageState {
    /// It is an order, and has its own case.
    #[default]
    Order,
    /// It belongs to no case, and is not known to be an order.
    Unsorted,
    /// It matches a case, but is not known to come from that case's authority, or may be a new
    /// order.
    Suggested,
    /// It belongs to a case, and no clerk has read it.
    Unread,
    /// It belongs to a case, and a clerk has read it.
    Read,
    /// A clerk has discarded it, or has closed it without a request.
    Discarded,
}

/// What is known about the sender of a message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SenderCheck {
    /// The message did not come through the mail service.
    #[default]
    Uploaded,
    /// The mail server vouches for the address, and the register has it.
    Verified,
    /// Like `Verified`, but the order names another authority.
    OtherAuthority,
    /// The mail server vouches for the address, but it was not found in the register.
    Unregistered,
    /// The mail server could not check the address, because a DNS look-up failed.
    LookupFailed,
    /// The mail server does not vouch for the address.
    Unverified,
}

/// A correction or a withdrawal that a clerk has recorded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderChange {
    /// The message that says so. It is the case's own id if the authority has used another way.
    pub message: Digest,
    /// The clerk.
    pub by: Name,
    /// The time at which the clerk recorded it.
    pub at: Timestamp,
}

/// A hold that a clerk has entered for a case. Its present state is in the vaults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EnteredHold {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The hold.
    pub id: HoldId,
    /// The clerk.
    pub by: Name,
    /// The time at which the vaults logged it.
    pub at: Timestamp,
}

/// A clerk's decision about a message.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Filing {
    /// What to do.
    pub action: FilingAction,
    /// The id or the number of a case. The default is the one that the message belongs to.
    #[serde(default)]
    pub case: Option<String>,
    /// For [`FilingAction::Compare`], the open cases that the clerk was shown.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shown: Vec<Digest>,
    /// For [`FilingAction::Compare`], the cases that the message changes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changed: Vec<Digest>,
}

/// What a clerk can do with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FilingAction {
    /// Keep it in the case, as read. This also accepts a suggested one.
    Read,
    /// Take it out of the case.
    Dismiss,
    /// Put it into the case, because it contains no new order.
    Move,
    /// Give it a case of its own.
    NewOrder,
    /// Set it aside, until the desk deletes it.
    Discard,
    /// Undo a discard.
    Restore,
    /// Make it the case's order.
    Correct,
    /// Record that the authority has withdrawn the case's order.
    Withdraw,
    /// Start one more case with the same files, for a further order among them.
    FurtherOrder,
    /// Make it unread in the cases that it changes, and say that it is not about the others that
    /// were shown.
    Compare,
}

/// The result of a [`Filing`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct FilingResult {
    /// The case that the decision was about, if any.
    pub case: Option<Digest>,
}

impl SenderCheck {
    /// Returns whether a person who relies on the message should be warned.
    pub fn is_doubtful(self) -> bool {
        !matches!(self, Self::Uploaded | Self::Verified)
    }
}

impl Conversation {
    /// Returns the message that has the present version of the order.
    pub fn order(&self) -> &Message {
        self.corrections
            .last()
            .and_then(|last| {
                self.messages
                    .iter()
                    .find(|message| message.id == last.message)
            })
            .unwrap_or(&self.own)
    }
}

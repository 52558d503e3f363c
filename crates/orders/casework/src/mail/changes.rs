//! The one question that a clerk answers for each e-mail: is it a new order, a change to an order,
//! both, or neither?

use bailiwick_types::{Digest, Name, Timestamp};
use serde::{Deserialize, Serialize};

/// What an e-mail contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Content {
    /// A new order, and no change.
    NewOrder,
    /// A correction or a withdrawal, or something that may be one.
    Change,
    /// A new order and a change.
    Both,
    /// Neither of them.
    Neither,
}

/// How far the clerks have come with an e-mail.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ChangeAnswer {
    /// No clerk has answered yet.
    #[default]
    Open,
    /// The e-mail is closed, and changes no order.
    No,
    /// The e-mail may change an order. Its note is closed once a clerk is done with it.
    Yes(ChangeNote),
}

/// The clerks' summary of what an e-mail changes. The desk makes it from the e-mail's comments.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeNote {
    /// The change, with the references, dates and targets of the orders. The text only ever grows.
    pub text: String,
    /// The time at which the note was closed.
    pub closed_at: Option<Timestamp>,
    /// The clerk who agreed to close the note without an explanation, if the stored e-mail has one.
    pub given_up_by: Option<Name>,
}

/// Something that a clerk says about the changes in an e-mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "changes", rename_all = "kebab-case", deny_unknown_fields)]
pub enum ChangeStatement {
    /// Answers the question.
    Read {
        /// The answer.
        content: Content,
    },
    /// Says which orders an open e-mail is about.
    Mark {
        /// The cases that it may be about. The e-mail becomes unread in them.
        changed: Vec<Digest>,
        /// The [`clearance`](super::messages::Conversation::clearance) of each case that it is not
        /// about.
        cleared: Vec<Digest>,
    },
    /// Closes a change, because each order that it names has been corrected or withdrawn.
    Close {
        /// A comment, which is needed if no order was changed.
        note: String,
    },
}

impl ChangeAnswer {
    /// Returns the note of a Yes.
    pub fn note(&self) -> Option<&ChangeNote> {
        match self {
            Self::Yes(note) => Some(note),
            Self::Open | Self::No => None,
        }
    }

    /// Returns whether the answer is a Yes whose note has not been closed.
    pub fn has_open_note(&self) -> bool {
        self.note().is_some_and(|note| note.closed_at.is_none())
    }
}

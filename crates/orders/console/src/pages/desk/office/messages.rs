//! The parts of a case's page that concern its messages: the unread ones, those that may belong to
//! it, the sender of its order, and a correction or withdrawal. Each part is a template
//! `desk/messages_*.html`.

use bailiwick_casework::mail::messages::{
    ChangedOrder, Conversation, Message, MessageState, SenderCheck,
};
use bailiwick_types::{Digest, RequestId};

use super::changes;
use crate::page_error::PageError;
use crate::pages::case::facts::{Value, instant};
use crate::pages::desk::comments::CommentLine;
use crate::visit::Visit;
use crate::words::office::mail as w;
use crate::words::{case_page, todo};

/// What a case's page shows of its messages. The default shows nothing.
#[derive(Default)]
pub(in crate::pages::desk) struct Messages {
    pub(in crate::pages::desk) conversation: Conversation,
    pub(in crate::pages::desk) unread: Vec<MessageLine>,
    pub(in crate::pages::desk) suggested: Vec<MessageLine>,
    /// The sender's open e-mails, which must be compared with the order.
    pub(in crate::pages::desk) later: Vec<MessageLine>,
    /// The sentences about the order's present version, each after its CSS class.
    pub(in crate::pages::desk) notes: Vec<(&'static str, &'static str)>,
    /// The message that has the order, if that is an e-mail.
    pub(in crate::pages::desk) order: Option<MessageLine>,
    /// The arrival itself, unless the desk has not described it.
    pub(in crate::pages::desk) own: Option<MessageLine>,
    /// The task of the order's own e-mail, while that is open.
    pub(in crate::pages::desk) own_task: Option<&'static str>,
    pub(in crate::pages::desk) latest_comment: Option<CommentLine>,
}

/// One message, as a page shows it.
pub(in crate::pages::desk) struct MessageLine {
    /// The URL of the message's page.
    pub(in crate::pages::desk) link: String,
    /// The URL to which decisions about it are posted.
    pub(in crate::pages::desk) action: String,
    /// The URL that shows its files.
    pub(in crate::pages::desk) original: String,
    pub(in crate::pages::desk) title: String,
    pub(in crate::pages::desk) at: Value,
    /// The sender's address, or an empty string.
    pub(in crate::pages::desk) address: String,
    pub(in crate::pages::desk) sender: &'static str,
    pub(in crate::pages::desk) is_doubtful: bool,
    pub(in crate::pages::desk) is_emergency: bool,
    /// Whether it also has a case of its own.
    pub(in crate::pages::desk) is_order: bool,
    /// The latest comment on it.
    pub(in crate::pages::desk) note: Option<String>,
    /// The orders that it has corrected or withdrawn.
    pub(in crate::pages::desk) changed: Vec<ChangedOrder>,
}

impl MessageLine {
    pub(in crate::pages::desk) fn new(visit: &Visit, message: &Message) -> Self {
        let action = visit.console.address(&format!("/mail/{}", message.id));
        Self {
            link: match message.case {
                Some(case) => format!("{action}?case={case}"),
                None => action.clone(),
            },
            action,
            original: visit
                .console
                .address(&format!("/orders/{}/original", message.id)),
            title: message.title.clone(),
            at: instant(visit.language, message.at),
            address: message.address.clone().unwrap_or_default(),
            sender: visit.say(w::sender(message.sender)),
            is_doubtful: message.sender.is_doubtful(),
            is_emergency: message.is_emergency,
            is_order: message.is_order,
            note: message.note.clone(),
            changed: message.changed.clone(),
        }
    }
}

/// Reads the messages of the arrival `id`.
pub(super) async fn conversation(visit: &Visit, id: Digest) -> Result<Conversation, PageError> {
    visit.get(&format!("/v1/arrivals/{id}/messages")).await
}

impl Messages {
    /// Reads the messages of the case `id`. There are none if the desk does not find the case.
    pub(in crate::pages::desk) async fn read(visit: &Visit, id: Digest) -> Result<Self, PageError> {
        let conversation = match conversation(visit, id).await {
            Err(PageError::NotFound) => return Ok(Self::default()),
            conversation => conversation?,
        };

        let in_state = |state: MessageState| -> Vec<MessageLine> {
            conversation
                .messages
                .iter()
                .filter(|message| message.state == state)
                .filter(|message| !message.is_bounce && !message.is_auto_reply)
                .map(|message| MessageLine::new(visit, message))
                .collect()
        };

        let order = conversation.order();
        let notes = [
            (conversation.awaits_entry, "note", w::CORRECTED),
            (conversation.is_entering, "note", case_page::ENTERING),
            (conversation.is_withdrawing, "problem", w::STILL_STOPPING),
            (conversation.has_damaged_message, "problem", w::DAMAGED),
            (
                conversation.own.state != MessageState::Order,
                "note",
                w::NO_ORDER,
            ),
        ];

        let own_task = if changes::is_unread(&conversation) {
            Some(todo::READ_MAIL)
        } else {
            changes::is_open_change(&conversation).then_some(todo::FINISH_CHANGE)
        };

        Ok(Self {
            unread: in_state(MessageState::Unread),
            suggested: in_state(MessageState::Suggested),
            later: conversation
                .later
                .iter()
                .map(|message| MessageLine::new(visit, message))
                .collect(),
            notes: notes
                .into_iter()
                .filter(|(is_so, ..)| *is_so)
                .map(|(_, class, text)| (class, visit.say(text)))
                .collect(),
            order: (order.sender != SenderCheck::Uploaded).then(|| MessageLine::new(visit, order)),
            own: Some(MessageLine::new(visit, &conversation.own)),
            own_task: own_task.map(|task| visit.say(task)),
            latest_comment: conversation
                .comments
                .last()
                .map(|comment| CommentLine::new(visit, comment)),
            conversation,
        })
    }

    pub(in crate::pages::desk) fn is_withdrawn(&self) -> bool {
        self.conversation.withdrawal.is_some()
    }

    /// Returns the reference and the subjects of the order, as far as they are known.
    pub(in crate::pages::desk) fn order_summary(&self) -> Option<String> {
        let facts = [&self.conversation.reference, &self.conversation.subjects];
        let known: Vec<&str> = facts
            .into_iter()
            .map(String::as_str)
            .filter(|fact| !fact.is_empty())
            .collect();
        (!known.is_empty()).then(|| known.join(" · "))
    }

    /// Returns whether this order may really be a message about another case.
    pub(in crate::pages::desk) fn names_other_case(&self) -> bool {
        self.conversation.own.state == MessageState::Order
            && !self.conversation.unread_in.is_empty()
    }

    /// Returns whether the authority has withdrawn or replaced the order of a request.
    pub(super) fn has_lost_order(&self, request: RequestId) -> bool {
        self.is_withdrawn()
            || self
                .conversation
                .replaced
                .iter()
                .any(|(_, id)| *id == request)
    }
}

//! The buttons on a message's page.

use bailiwick_casework::mail::messages::{Conversation, Message, MessageState};
use bailiwick_types::Digest;

use super::changes;
use crate::visit::Visit;
use crate::words::Text;
use crate::words::office::mail as w;

/// A button with its explanation.
pub(super) struct Choice {
    /// The JSON name of a `FilingAction` or a `Content`.
    pub(super) action: &'static str,
    /// The case that it is about.
    pub(super) case: Option<Digest>,
    pub(super) button: &'static str,
    pub(super) hint: &'static str,
}

/// A button's action, text and explanation.
type Button = (&'static str, Text, Text);

const NEW_ORDER: Button = ("new-order", w::NEW_ORDER, w::NEW_ORDER_HINT);
const CHANGE: Button = ("change", w::CHANGE, w::CHANGE_HINT);
const BOTH: Button = ("both", w::BOTH, w::BOTH_HINT);
const NEITHER: Button = ("neither", w::NEITHER, w::NEITHER_HINT);
const READ: Button = ("read", w::MARK_READ, w::MARK_READ_HINT);
const CORRECT: Button = ("correct", w::CORRECT, w::CORRECT_HINT);
const WITHDRAW: Button = ("withdraw", w::WITHDRAW, w::WITHDRAW_HINT);
const WITHDRAW_OWN: Button = ("withdraw", w::WITHDRAW_OWN, w::WITHDRAW_HINT);
const TAKE: Button = ("new-order", w::TAKE, w::TAKE_HINT);
const FURTHER: Button = ("further-order", w::FURTHER, w::FURTHER_HINT);
const DISMISS: Button = ("dismiss", w::DISMISS, w::DISMISS_HINT);
const DISCARD: Button = ("discard", w::DISCARD, w::DISCARD_HINT);
const RESTORE: Button = ("restore", w::UNDO, w::UNDO_HINT);

impl Choice {
    fn new(visit: &Visit, button: Button, case: Option<Digest>) -> Self {
        let (action, text, hint) = button;
        Self {
            action,
            case,
            button: visit.say(text),
            hint: visit.say(hint),
        }
    }
}

/// Returns whether the page of `mail` only asks what it contains.
pub(super) fn is_asked(mail: &Conversation) -> bool {
    let is_unsorted = mail.answer.is_some() && mail.own.state == MessageState::Unsorted;
    changes::is_unread(mail) || (is_unsorted && !changes::is_open_change(mail))
}

/// Returns the answers that a clerk can give about the content of `mail`.
pub(super) fn contents(visit: &Visit, mail: &Conversation) -> Vec<Choice> {
    let buttons: &[Button] = match mail.answer {
        None => &[],
        Some(_) if is_asked(mail) => &[NEW_ORDER, CHANGE, BOTH, NEITHER],
        Some(_) => &[CHANGE, BOTH],
    };
    let choice = |button: &Button| Choice::new(visit, *button, None);
    buttons.iter().map(choice).collect()
}

/// A message, and the case that the decisions on its page are about.
pub(super) struct Subject<'a> {
    /// The message's own conversation.
    pub(super) mail: &'a Conversation,
    /// The case. It is `mail` if the message belongs to no other case.
    pub(super) case: &'a Conversation,
    /// The message as that case lists it, or else as it lists itself.
    pub(super) message: &'a Message,
}

/// The data for `desk/message_decisions.html`.
pub(super) struct Decisions {
    /// The question that the decisions answer.
    pub(super) question: String,
    /// The subjects of the order that they are about.
    pub(super) subjects: String,
    /// The decisions that fit the message.
    pub(super) choices: Vec<Choice>,
    /// The number that the form for a move suggests, if the message can be moved.
    pub(super) move_to: Option<String>,
    /// Whether the message is the case's own order, or has changed it already.
    pub(super) are_unlikely: bool,
}

impl Subject<'_> {
    /// Returns the id of the case, unless the message is neither about a case nor an order.
    pub(super) fn case_id(&self) -> Option<Digest> {
        (self.is_about_other_case() || changes::is_order(self.mail)).then_some(self.case.own.id)
    }

    fn is_about_other_case(&self) -> bool {
        self.case.own.id != self.mail.own.id
    }

    fn is_in_case(&self) -> bool {
        self.is_about_other_case() && self.message.case == Some(self.case.own.id)
    }

    /// Returns whether no request, correction or withdrawal rests on the message.
    fn is_free(&self) -> bool {
        let mut changes = self.case.corrections.iter().chain(&self.case.withdrawal);
        !self.mail.is_entered
            && (!self.is_about_other_case()
                || changes.all(|change| change.message != self.mail.own.id))
    }

    fn buttons(&self) -> Vec<Button> {
        let mail = self.mail;
        let state = self.message.state;
        let is_about_order = changes::is_order(self.case) && !self.message.is_bounce;
        let is_withdrawn = self.case.withdrawal.is_some();
        let is_unread = matches!(state, MessageState::Unread | MessageState::Suggested);
        let is_aside = mail.own.case.is_some() || mail.own.state == MessageState::Unsorted;
        let can_be_order = is_aside && !self.message.is_bounce && mail.changed.is_empty();
        let is_open = changes::is_open_change(mail);

        let withdraw = if self.is_about_other_case() {
            WITHDRAW
        } else {
            WITHDRAW_OWN
        };

        let is_present_order = !is_withdrawn && self.case.order().id == mail.own.id;
        let buttons = [
            (is_about_order && !is_withdrawn, withdraw),
            (is_about_order && !is_present_order, CORRECT),
            (self.is_in_case() && is_unread, READ),
            (can_be_order && self.is_free() && !is_open, TAKE),
            (
                is_about_order && !(is_open && self.is_about_other_case()),
                FURTHER,
            ),
            (self.is_in_case() && self.is_free(), DISMISS),
            (state == MessageState::Unsorted && !is_open, DISCARD),
            (state == MessageState::Discarded && !is_open, RESTORE),
        ];
        buttons
            .into_iter()
            .filter(|(is_offered, _)| *is_offered)
            .map(|(_, button)| button)
            .collect()
    }

    /// Returns the number that the form for a move suggests, if the message can be moved.
    fn move_to(&self) -> Option<String> {
        if changes::is_open_change(self.mail) {
            None
        } else if self.is_in_case() && self.message.case != self.mail.own.case {
            (!self.mail.is_entered).then(|| self.case.own.id.short())
        } else {
            self.is_free().then(String::new)
        }
    }

    pub(super) fn decisions(&self, visit: &Visit) -> Decisions {
        let id = self.case.own.id;
        let reference = &self.case.reference;
        let question = if !self.is_about_other_case() {
            visit.say(w::DECIDE).to_owned()
        } else if reference.is_empty() {
            w::decide_for(visit.language, &id.short())
        } else {
            w::decide_for(visit.language, &format!("{} ({reference})", id.short()))
        };

        let choice = |button| Choice::new(visit, button, self.case_id());
        Decisions {
            question,
            subjects: self.case.subjects.clone(),
            choices: self.buttons().into_iter().map(choice).collect(),
            move_to: self.move_to(),
            are_unlikely: self.case_id() == Some(self.mail.own.id)
                || self.mail.changed.contains(&id),
        }
    }
}

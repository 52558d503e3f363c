//! The reasons for which an event cannot happen.

use std::borrow::Cow;

/// The reason that [`apply`](crate::apply) has refused an event. Nothing has changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refused {
    /// The kind of reason.
    pub kind: RefusalKind,
    /// The field of the call that is at fault.
    pub field: &'static str,
    /// The word by which programs know the reason.
    pub code: &'static str,
    /// The reason in English.
    pub reason: Cow<'static, str>,
}

/// The kinds of reason for a refusal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefusalKind {
    /// The event is wrong in itself.
    Input,
    /// It names something that does not exist.
    Missing,
    /// It does not fit the present state.
    Conflict,
}

/// Declares refusals that conflict with the present state. The reason is also the constant's
/// documentation.
macro_rules! conflicts {
    ($($name:ident: $field:literal, $code:literal, $reason:literal;)+) => {
        impl Refused {
            $(#[doc = $reason] pub const $name: Self = Self::conflict($field, $code, $reason);)+
        }
    };
}

conflicts! {
    NO_CASE: "case", "no_case", "it is not the number of exactly one case";
    OWN_CASE: "case", "no_case", "it is the message's own number";
    NOT_IN_CASE: "case", "not_in_case", "the message is not in this case";
    ENTERED: "arrival", "message_in_use", "requests have been entered from the message";
    IN_USE: "arrival", "message_in_use", "a correction or a withdrawal rests on the message";
    SEVERAL_ORDERS: "case", "several_orders", "the case has several orders: state a withdrawal about each request whose order it means, or enter a correction as a new order";
    INBOX_FULL: "files", "inbox_full", "the inbox is full: ask the desk's operator to raise inbox_gib";
    NOT_ASKED: "changes", "not_asked", "it does not fit the e-mail's present answer";
    HAS_CHANGED: "changes", "has_changed", "the e-mail has corrected or withdrawn an order";
    NOTE_LENGTH: "note", "length", "it is too long";
    UNEXPLAINED: "note", "unexplained", "the e-mail has changed no order, so it needs an explanation";
    REPEATED: "id", "mailed_before", "this form has been sent before: see the case's page";
    BEING_SENT: "requests", "being_sent", "an e-mail that answers this request is being sent: see the case's page";
    ORDER_CHANGED: "file", "order_changed", "the authority has corrected or withdrawn the order: see the case's page";
    UNREAD: "file", "conflict", "an e-mail about this case is unread: see the case's page";
    UNCHECKED: "arrival", "restored", "the case was restored from a backup: a clerk must check it on the case's page";
    SECRET: "notice", "secret", "the order is still secret: nobody may tell its users";
    WITHDRAWN: "arrival", "order_changed", "the authority has withdrawn the order";
    NOT_UNSIGNED: "arrival", "not_unsigned", "no request of the order waits for another clerk's transcription";
}

impl Refused {
    /// The inbox does not have the case.
    pub const NO_ARRIVAL: Self = Self::missing("arrival", "the desk's inbox does not have it");

    /// Creates the refusal of an event that does not fit the present state.
    pub const fn conflict(field: &'static str, code: &'static str, reason: &'static str) -> Self {
        Self {
            kind: RefusalKind::Conflict,
            field,
            code,
            reason: Cow::Borrowed(reason),
        }
    }

    pub(crate) const fn missing(field: &'static str, reason: &'static str) -> Self {
        Self {
            kind: RefusalKind::Missing,
            field,
            code: "not_found",
            reason: Cow::Borrowed(reason),
        }
    }

    pub(crate) fn input(field: &'static str, code: &'static str, reason: &str) -> Self {
        Self {
            kind: RefusalKind::Input,
            field,
            code,
            reason: reason.to_owned().into(),
        }
    }
}

//! The translated texts for a case's correspondence by e-mail, and for the e-mails to be sorted.

use bailiwick_answer::Language;
use bailiwick_casework::mail::messages::{MessageState, SenderCheck};
use bailiwick_casework::mail::{Delivery, ItemKind, MailKind, SentMail};

pub(crate) use crate::texts::case_mail::*;
use crate::words::Text;

pub(crate) const OF_CASES: [Text; 2] = [OF_CASES_TITLE, OF_CASES_MEANING];
pub(crate) const OF_STRANGERS: [Text; 2] = [OF_STRANGERS_TITLE, OF_STRANGERS_MEANING];

pub(crate) fn item(kind: ItemKind) -> Text {
    match kind {
        ItemKind::Unknown => ITEM_UNKNOWN,
        ItemKind::Reply => ITEM_REPLY,
        ItemKind::Bounce => ITEM_BOUNCE,
        ItemKind::Failure => delivery(Delivery::Failed),
    }
}

pub(crate) fn state(state: MessageState) -> Text {
    match state {
        MessageState::Order => STATE_ORDER,
        MessageState::Unsorted => STATE_UNSORTED,
        MessageState::Suggested => STATE_SUGGESTED,
        MessageState::Unread => STATE_UNREAD,
        MessageState::Read => STATE_READ,
        MessageState::Discarded => STATE_DISCARDED,
    }
}

pub(crate) fn sender(check: SenderCheck) -> Text {
    match check {
        SenderCheck::Uploaded => SENDER_UPLOADED,
        SenderCheck::Verified => SENDER_VERIFIED,
        SenderCheck::OtherAuthority => SENDER_OTHER_AUTHORITY,
        SenderCheck::Unregistered => SENDER_UNREGISTERED,
        SenderCheck::LookupFailed => SENDER_LOOKUP_FAILED,
        SenderCheck::Unverified => SENDER_UNVERIFIED,
    }
}

pub(crate) fn sent(language: Language, kind: MailKind, address: &str) -> String {
    match kind {
        MailKind::Acknowledgement => sent_acknowledgement(language, address),
        MailKind::Letter => sent_letter(language, address),
        MailKind::AnswerForCertificate => sent_answer_for_certificate(language, address),
        MailKind::AnswerWithPassphrase => sent_answer_with_passphrase(language, address),
    }
}

/// Says how far an e-mail has got, with the mail system's reason if that has refused it.
pub(crate) fn progress(language: Language, sent: &SentMail) -> String {
    let state = language.of(delivery(sent.delivery));
    match &sent.refusal {
        Some(reason) => format!("{state} ({reason})"),
        None => state.to_owned(),
    }
}

fn delivery(delivery: Delivery) -> Text {
    match delivery {
        Delivery::Waiting => DELIVERY_WAITING,
        Delivery::Failed => DELIVERY_FAILED,
        Delivery::Sent => DELIVERY_SENT,
        Delivery::Bounced => DELIVERY_BOUNCED,
        Delivery::Confirmed => DELIVERY_CONFIRMED,
    }
}

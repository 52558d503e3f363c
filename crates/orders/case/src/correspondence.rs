//! The facts about a case's e-mails that are stored with it.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_casework::mail::messages::SenderCheck;
use bailiwick_casework::mail::{Delivery, MailKind, SentMail};
use bailiwick_types::{Digest, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::compat::Comparison;
use crate::filing::CaseLink;
use crate::reading::Reading;
use crate::versions::Versions;
use crate::{Case, RequestKey};

/// How long a clerk's e-mail may wait. A request can be recalled at any time, and that is checked
/// only when the clerk sends the answer.
pub const CLERKS_PATIENCE: Duration = Duration::from_mins(10);
/// How long an acknowledgement may wait.
const PATIENCE: Duration = Duration::from_hours(24);

/// An arrival's correspondence.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct MailRecord {
    /// The digest by which a second delivery is recognised, if the arrival came from the mail
    /// service.
    pub fingerprint: Option<Digest>,
    /// Whether the e-mail is kept apart from the orders, until a clerk takes it as one.
    pub is_aside: bool,
    /// Whether anybody could have sent the e-mail, and no clerk has taken it as an order.
    pub is_untrusted: bool,
    /// Whether the e-mail reports that one of the desk's e-mails cannot be delivered.
    pub is_bounce: bool,
    /// Whether the e-mail is an automatic reply without an attachment, or a report of a delay.
    pub is_auto_reply: bool,
    /// Whether it is a server's report about one of the desk's e-mails, which needs no clerk.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_report: bool,
    /// Whether the e-mail is the copy for a further order, or a clerk of release 1.3.0 has said
    /// what it is.
    pub is_explained: bool,
    /// What the clerks of releases 1.4.0 and 1.5.0 have said about the e-mail, until it has a
    /// `reading`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comparison: Option<Comparison>,
    /// The clerks' answers about this e-mail. It is `None` for uploaded files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reading: Option<Reading>,
    /// The arrival with which this order came, if a clerk has started a further case from that one.
    pub came_with: Option<Digest>,
    /// Whether the e-mail quotes the receipt code of an answer, which its sender has therefore
    /// opened.
    pub confirms_receipt: bool,
    /// The id by which replies to the e-mail are recognised.
    pub thread_id: Option<Digest>,
    /// The first words of the e-mail, which may name the reference of an order.
    pub words: String,
    /// The registered authority that has sent the e-mail, if the mail server vouches for that.
    pub sender: Option<Name>,
    /// The registered authorities that have the sender's address, which may be forged.
    pub authorities: Vec<Name>,
    /// The sender's address, which may be forged.
    pub address: Option<String>,
    /// The result of checking the sender on arrival. A stored e-mail may lack it.
    pub check: Option<SenderCheck>,
    /// Whether a registered authority calls the e-mail urgent.
    pub is_urgent: bool,
    /// The arrival to whose case the e-mail belongs.
    pub reply_to: Option<Digest>,
    /// Whether a clerk has moved the message into that case.
    pub is_moved: bool,
    /// The further cases and messages that the e-mail names.
    pub other_cases: Vec<CaseLink>,
    /// The cases out of which a clerk has taken the message.
    pub dismissed_from: BTreeSet<Digest>,
    /// The requests that entering the order has led to. An order can arrive twice, so they may be
    /// another case's.
    pub requests: BTreeSet<RequestId>,
    /// The corrections and the withdrawal of the order.
    pub versions: Versions,
    /// The clerks who have given a passphrase, each with the time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub passphrase_calls: Vec<(Name, Timestamp)>,
    /// The e-mails to the authority.
    pub dispatches: Vec<Dispatch>,
}

/// An e-mail to an authority. Its attachment is a file of the arrival until it has been sent.
#[derive(Clone, Serialize, Deserialize)]
pub struct Dispatch {
    /// The facts that the case's page shows.
    pub mail: SentMail,
    /// The subject.
    pub subject: String,
    /// The text.
    pub text: String,
    /// The `Message-ID` of the e-mail that it answers.
    pub in_reply_to: Option<String>,
    /// The SHA-256 of the receipt code inside an answer.
    pub receipt: Option<Digest>,
    /// The requests whose tasks the e-mail completes, and whether it is each one's reply.
    pub completes: Vec<(RequestKey, bool)>,
    /// Whether the e-mail is a letter which says that nothing was found.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_denial: bool,
    /// Whether a clerk has taken note that the e-mail has failed.
    pub is_noted: bool,
    /// Whether a clerk has yet to give the authority the answer's passphrase.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_call: bool,
}

impl Dispatch {
    /// Returns whether the mail system has yet to take the e-mail.
    pub fn is_waiting(&self) -> bool {
        self.mail.delivery == Delivery::Waiting
    }

    pub(crate) fn is_delivered(&self) -> bool {
        matches!(self.mail.delivery, Delivery::Sent | Delivery::Confirmed)
    }

    /// Returns the time after which the e-mail is no longer sent.
    pub fn expires_at(&self) -> Timestamp {
        self.mail.at.plus(match self.mail.kind {
            MailKind::Acknowledgement => PATIENCE,
            _ => CLERKS_PATIENCE,
        })
    }

    /// Returns whether the e-mail gives records or denies them.
    pub fn has_result(&self) -> bool {
        self.is_denial
            || matches!(
                self.mail.kind,
                MailKind::AnswerForCertificate | MailKind::AnswerWithPassphrase
            )
    }

    /// Returns whether the authority still needs the passphrase. A receipt shows that it has it.
    pub(crate) fn awaits_call(&self) -> bool {
        self.needs_call && matches!(self.mail.delivery, Delivery::Waiting | Delivery::Sent)
    }

    /// Returns whether a clerk's e-mail has failed, and no clerk has taken note of that.
    pub(crate) fn is_open_failure(&self) -> bool {
        self.mail.delivery == Delivery::Failed
            && self.mail.kind != MailKind::Acknowledgement
            && !self.is_noted
    }
}

impl MailRecord {
    /// Returns when the automatic acknowledgement, or else the first of the clerks' e-mails, was
    /// sent. An e-mail that failed or bounced does not count.
    pub fn first_sent(&self, is_automatic: bool) -> Option<Timestamp> {
        self.dispatches
            .iter()
            .filter(|dispatch| {
                dispatch.is_delivered()
                    && is_automatic == (dispatch.mail.kind == MailKind::Acknowledgement)
            })
            // A confirmation overwrites `changed_at`, but a clerk's e-mail never waits for long.
            .map(|dispatch| {
                if is_automatic {
                    dispatch.mail.changed_at
                } else {
                    dispatch.mail.at
                }
            })
            .min()
    }

    /// Returns whether the message could correct or withdraw an order.
    pub(crate) fn may_change_order(&self) -> bool {
        !self.is_bounce && !self.is_auto_reply
    }

    /// Returns the verified sender, unless several authorities share its address.
    pub fn sole_sender(&self) -> Option<Name> {
        if self.authorities.len() > 1 {
            return None;
        }
        self.sender.clone()
    }

    /// Returns the case in which the e-mail is filed, unless it has been taken as an order.
    pub(crate) fn home(&self) -> Option<Digest> {
        if self.is_aside { self.reply_to } else { None }
    }

    /// Returns whether a registered authority calls the e-mail urgent, and has really sent it.
    pub fn is_emergency(&self) -> bool {
        self.is_urgent && self.sender.is_some()
    }
}

impl Case {
    /// Returns whether the reply to `request` is on its way. An e-mail that has expired does not
    /// count, because only the mail service's next report makes it fail, and that may never come.
    pub(crate) fn is_sending(&self, request: RequestId, now: Timestamp) -> bool {
        self.mail
            .dispatches
            .iter()
            .filter(|dispatch| dispatch.is_waiting() && now < dispatch.expires_at())
            .flat_map(|dispatch| &dispatch.completes)
            .any(|((_, completed), _)| *completed == request)
    }

    /// Returns whether the arrival came from the mail service, which gives it a case number.
    pub fn is_mailed(&self) -> bool {
        self.mail.fingerprint.is_some()
    }

    /// Iterates over the clerks' e-mails whose failure nobody has taken note of.
    pub fn open_failures(&self) -> impl Iterator<Item = &SentMail> {
        self.mail
            .dispatches
            .iter()
            .filter(|dispatch| dispatch.is_open_failure())
            .map(|dispatch| &dispatch.mail)
    }
}

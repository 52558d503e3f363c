//! Reads what earlier desks stored only in a title, and brings the e-mails of release 1.5.0 and
//! earlier under the present rule.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_casework::mail::changes::ChangeAnswer;
use bailiwick_casework::mail::messages::Comment;
use bailiwick_casework::mail::service::words;
use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Timestamp};
use serde::{Deserialize, Serialize};

use crate::reading::{Reading, ReadingState, Sender, StandingOrder};
use crate::reference::has_reference;
use crate::{Case, Cases};

/// The mark in the title of an e-mail for whose sender the mail server does not vouch.
pub const UNVERIFIED: &str = "(unverified) ";

/// Returns an e-mail's title without the number that the desk has put before it.
pub(crate) fn subject_of_title(title: &str) -> &str {
    title.split_once("] ").map_or(title, |(_, subject)| subject)
}

/// Returns whether an e-mail's subject has the mark, which is all that earlier releases stored
/// about the mail server's check.
pub(crate) fn is_marked_unverified(subject: &str) -> bool {
    subject.starts_with(UNVERIFIED)
}

/// The statements about an e-mail that releases 1.4.0 and 1.5.0 stored.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Comparison {
    /// The cases for which a clerk has said whether the e-mail changes them. They count until it
    /// has a note.
    pub(crate) cases: BTreeSet<Digest>,
    /// Whether a clerk has confirmed that it changes none of the answered cases.
    pub(crate) is_confirmed: bool,
    /// The cases that this does not cover, because they were outside that clerk's jurisdictions.
    pub(crate) unseen: BTreeSet<Digest>,
    pub(crate) answer: ChangeAnswer,
    /// Whether the unanswered e-mail also holds back orders that arrive after it.
    pub(crate) holds_later_orders: bool,
    /// The clearances of the cases that the note is not about.
    pub(crate) cleared: BTreeSet<Digest>,
    /// The cases that the e-mail has corrected or withdrawn, each with the words of its reference.
    pub(crate) changed: BTreeMap<Digest, String>,
}

impl Comparison {
    /// Returns the comparison of an e-mail that an earlier release stored, if it held cases back
    /// there.
    fn from_mail(mail: &Case) -> Option<Self> {
        let was_waiting =
            !mail.mail.is_explained && mail.entries.is_empty() && mail.closed_at.is_none();
        let first = || Self {
            cases: mail.mail.dismissed_from.clone(),
            ..Self::default()
        };
        mail.mail
            .comparison
            .clone()
            .or_else(|| was_waiting.then(first))
    }

    /// Returns whether the e-mail, its note or an order that it has changed has the reference or
    /// the number of a case. An untyped order may turn out to have any reference.
    pub(crate) fn names(&self, mail: &Case, id: Digest, case: &Case) -> bool {
        let note = words(self.answer.note().map_or("", |note| note.text.as_str()));
        let names: Vec<String> = case.references().chain([id.short().to_string()]).collect();
        let mut texts = [&mail.mail.words, &note]
            .into_iter()
            .chain(self.changed.values());
        !case.has_typed_reference()
            || texts.any(|text| names.iter().any(|name| has_reference(text, name)))
    }

    /// Returns whether release 1.5.0 listed `mail` as one that may change the order of `case`.
    pub(crate) fn is_pending(&self, mail: &Case, order: &StandingOrder, case: &Case) -> bool {
        let id = order.id;
        let authorities: BTreeSet<Sender> = order
            .senders
            .iter()
            .filter(|sender| matches!(sender, Sender::Authority(_)))
            .cloned()
            .collect();

        if mail.mail.sender.is_none()
            || !mail.mail.may_change_order()
            || mail.mail.fingerprint == order.fingerprint
            || (!authorities.is_empty() && authorities.is_disjoint(&mail.counts_as()))
            || (self.is_confirmed && !self.unseen.contains(&id) && !case.is_unanswered())
        {
            return false;
        }

        match &self.answer {
            ChangeAnswer::No => false,
            ChangeAnswer::Open => {
                (self.holds_later_orders || mail.received_at >= order.received_at)
                    && !mail.is_in(id)
                    && !(self.cases.contains(&id) && case.has_typed_reference())
            }
            ChangeAnswer::Yes(note) => {
                let version = sha256(format!("{id}{}", case.entered_orders().concat()).as_bytes());
                let clearance = sha256(format!("{version} {}", note.text.len()).as_bytes());
                let is_newer = note.closed_at.is_some_and(|at| at < order.received_at);
                let is_cleared = order.clearance.is_some() && self.cleared.contains(&clearance);
                let is_decided =
                    mail.is_unread_in(id) || self.changed.contains_key(&id) || is_cleared;
                !is_decided && (!is_newer || self.names(mail, id, case))
            }
        }
    }
}

/// Returns an e-mail of an earlier release with its reading. It stays open if it has held back any
/// of the `orders`.
pub(crate) fn upgraded(
    cases: &Cases,
    orders: &[StandingOrder],
    mail: &Case,
    now: Timestamp,
) -> Case {
    let old = Comparison::from_mail(mail).unwrap_or(Comparison {
        answer: ChangeAnswer::No,
        ..Comparison::default()
    });
    let mut reading = Reading {
        spares_later_orders: !old.holds_later_orders,
        marked: mail
            .cases()
            .filter(|case| old.cases.contains(case))
            .collect(),
        changed: old.changed.keys().copied().collect(),
        given_up_by: old.answer.note().and_then(|note| note.given_up_by.clone()),
        done_at: old
            .answer
            .note()
            .and_then(|note| note.closed_at)
            .map(|_| now),
        ..Reading::default()
    };

    let senders = mail.counts_as();
    let mut is_holding = false;
    let mut names_emergency = false;
    let compared: &[StandingOrder] = if old.answer == ChangeAnswer::No {
        &[]
    } else {
        orders
    };
    for order in compared {
        let Some(case) = cases.get(order.id) else {
            continue;
        };

        if old.is_pending(mail, order, case) {
            // An order that is entered only now meets a closed note as a finished change.
            is_holding |= reading.done_at.is_none() || !case.entries.is_empty();
            names_emergency |= case.is_entered_emergency() && old.names(mail, order.id, case);
        } else if mail.mail.sender.is_some() && !order.senders.is_disjoint(&senders) {
            reading.cleared.extend(order.clearance);
        }
    }

    let is_verified = mail.mail.sender.is_some() && mail.mail.may_change_order();
    let is_untouched = mail.is_unsorted() || (mail.is_waiting() && mail.notes.typed.is_empty());
    reading.state = match &old.answer {
        ChangeAnswer::Yes(note) if is_holding || note.closed_at.is_none() => ReadingState::Change,
        ChangeAnswer::Open if names_emergency => ReadingState::Change,
        ChangeAnswer::Open if is_holding || (is_verified && !old.is_confirmed) => {
            ReadingState::Unread
        }
        ChangeAnswer::Open if is_untouched && !is_verified && mail.mail.may_change_order() => {
            ReadingState::Unread
        }
        _ => ReadingState::Closed,
    };

    if reading.state == ReadingState::Closed {
        reading.cleared.clear();
    }

    let mut upgraded = mail.clone();
    upgraded.mail.comparison = None;
    upgraded.mail.reading = Some(reading);
    if let Some(note) = old.answer.note()
        && let Ok(by) = "desk".parse()
    {
        upgraded.comments.push(Comment {
            by,
            at: mail.received_at,
            text: note.text.clone(),
        });
    }

    upgraded
}

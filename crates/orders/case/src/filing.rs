//! The rules for filing a message: where it stands, who has sent it, and how it moves between
//! cases.
//!
//! Every message is stored as a [`Case`] with its own id and files. It has a case of its own only
//! while it is an order.

use bailiwick_casework::mail::messages::{Message, MessageState, SenderCheck};
use bailiwick_types::{Digest, Name, Timestamp};
use serde::{Deserialize, Serialize};

use crate::Case;
use crate::compat::{is_marked_unverified, subject_of_title};
use crate::reading::ReadingState;
use crate::versions::Versions;

/// A further case that a message names. Each case needs its own decision.
#[derive(Clone, Serialize, Deserialize)]
pub struct CaseLink {
    /// The case.
    pub case: Digest,
    /// Whether a clerk has read the message for that case.
    pub is_read: bool,
}

impl CaseLink {
    /// Creates a link to a case in which the message is unread.
    pub fn unread(case: Digest) -> Self {
        Self {
            case,
            is_read: false,
        }
    }
}

/// The field by which an order names its authority.
#[derive(Deserialize)]
struct Issuer {
    authority: Name,
}

impl Case {
    /// Iterates over the cases that this message belongs to or matches.
    pub fn cases(&self) -> impl Iterator<Item = Digest> {
        let first = self.mail.home();
        let others = self.mail.other_cases.iter().map(|link| link.case);
        first.into_iter().chain(others)
    }

    /// Returns whether `number` is that of this case, whose id is `id`, or of one of its requests.
    pub(crate) fn has_number(&self, id: Digest, number: &str) -> bool {
        let requests = self.entries.iter().map(|entry| Digest(entry.request.0));
        requests.chain([id]).any(|id| id.short() == number)
    }

    pub(crate) fn is_in(&self, case: Digest) -> bool {
        self.cases().any(|own| own == case)
    }

    /// Returns whether this message may correct or withdraw the order of `case`, and no clerk has
    /// read it.
    pub(crate) fn is_unread_reply(&self, case: Digest) -> bool {
        self.mail.may_change_order() && self.is_unread_in(case)
    }

    /// Returns the cases in which this message waits to be read.
    pub fn unread_in(&self) -> Vec<Digest> {
        self.cases()
            .filter(|case| self.is_unread_reply(*case))
            .collect()
    }

    pub(crate) fn is_unread_in(&self, case: Digest) -> bool {
        (self.mail.reply_to == Some(case) && self.is_unsorted())
            || self
                .mail
                .other_cases
                .iter()
                .any(|link| link.case == case && !link.is_read)
    }

    /// Returns whether this is a message that a clerk has yet to sort.
    pub fn is_unsorted(&self) -> bool {
        self.mail.is_aside && self.entries.is_empty() && self.closed_at.is_none()
    }

    /// Returns whether this is a message that a clerk has set aside.
    pub fn is_discarded(&self) -> bool {
        self.mail.is_aside && self.mail.reply_to.is_none() && self.closed_at.is_some()
    }

    /// Returns the authority of the present order, as it was entered or typed.
    pub(crate) fn authority(&self) -> Option<Name> {
        let entered = self.current_entries().next_back();
        entered
            .and_then(|entry| serde_json::from_str::<Issuer>(&entry.order).ok())
            .map(|issuer| issuer.authority)
            .or_else(|| {
                self.typed("authority")
                    .filter(|id| *id != "not-listed")?
                    .parse()
                    .ok()
            })
    }

    /// Iterates over the registered authorities that have the sender's address.
    pub(crate) fn senders(&self) -> impl Iterator<Item = &Name> {
        self.mail.sender.iter().chain(&self.mail.authorities)
    }

    /// Returns whether this case's order names one of `authorities`, or came in the name of one.
    pub fn is_of(&self, authorities: &[Name]) -> bool {
        self.senders().any(|sender| authorities.contains(sender))
            || self
                .authority()
                .is_some_and(|own| authorities.contains(&own))
    }

    /// Returns what is known about the sender of this message, which is about `case`.
    pub(crate) fn sender_check(&self, case: &Self) -> SenderCheck {
        let is_other = |own: Name| self.senders().all(|sender| *sender != own);
        match self.mail.check {
            _ if !self.is_mailed() => SenderCheck::Uploaded,
            _ if self.mail.sender.is_some() && case.authority().is_some_and(is_other) => {
                SenderCheck::OtherAuthority
            }
            _ if self.mail.sender.is_some() => SenderCheck::Verified,
            Some(check) => check,
            None if is_marked_unverified(self.subject()) => SenderCheck::Unverified,
            None => SenderCheck::Unregistered,
        }
    }

    /// Returns the title without the number that the desk has put before that of an e-mail.
    pub fn subject(&self) -> &str {
        if self.is_mailed() {
            subject_of_title(&self.title)
        } else {
            &self.title
        }
    }

    /// Returns whether the authority of `case` has verifiably sent this message.
    pub(crate) fn is_from_authority_of(&self, case: &Self) -> bool {
        let senders: Vec<Name> = self.senders().cloned().collect();
        self.mail.sender.is_some() && case.is_of(&senders)
    }

    /// Returns where this message stands in `case`, whose id is `id`.
    pub(crate) fn state_in(&self, id: Digest, case: &Self) -> MessageState {
        let is_moved = self.mail.is_moved && self.mail.reply_to == Some(id);
        if !self.is_unread_in(id) {
            MessageState::Read
        } else if is_moved
            || self.mail.is_bounce
            || self.is_marked_for(id)
            || (self.mail.is_aside && self.is_from_authority_of(case))
        {
            MessageState::Unread
        } else {
            MessageState::Suggested
        }
    }

    /// Describes this message, whose id is `id`, as part of a case or on its own.
    pub(crate) fn describe(&self, id: Digest, case: Option<(Digest, &Self)>) -> Message {
        // A preservation is closed once its holds are placed.
        let is_closed = self.closed_at.is_some()
            && self.entries.is_empty()
            && (self.mail.is_aside || !self.notes.preservation);

        Message {
            id,
            title: self.subject().to_owned(),
            at: self.received_at,
            state: match case {
                Some((case_id, case)) => self.state_in(case_id, case),
                None if is_closed && !self.mail.versions.is_withdrawn() => MessageState::Discarded,
                None if self.mail.is_aside => MessageState::Unsorted,
                None => MessageState::Order,
            },
            sender: self.sender_check(case.map_or(self, |(_, case)| case)),
            address: self.mail.address.clone(),
            authority: self.mail.sender.clone(),
            case: case.map(|(id, _)| id),
            is_emergency: self.mail.is_emergency(),
            is_bounce: self.mail.is_bounce,
            is_auto_reply: self.mail.is_auto_reply,
            is_unexplained: self.is_unread(),
            is_order: !self.mail.is_aside,
            is_holding: false,
            note: None,
            changed: Vec::new(),
            comments: Vec::new(),
        }
    }

    /// Records that a clerk has read this message for `case`.
    pub(crate) fn mark_read(&mut self, case: Digest, now: Timestamp) {
        if self.mail.reply_to == Some(case) && self.is_unsorted() {
            self.closed_at = Some(now);
        }
        for link in &mut self.mail.other_cases {
            link.is_read |= link.case == case;
        }
    }

    /// Makes this message unread in `case`, unless it is already.
    pub(crate) fn keep_unread_in(&mut self, case: Digest) {
        if self.mail.is_aside && self.mail.reply_to == Some(case) {
            self.closed_at = None;
        }
        if !self.is_unread_in(case) {
            self.mail.other_cases.retain(|link| link.case != case);
            self.mail.other_cases.push(CaseLink::unread(case));
        }
    }

    /// Makes this message unread in `case`, so that only a decision about that case takes it out
    /// again.
    pub(crate) fn mark(&mut self, case: Digest) {
        self.keep_unread_in(case);
        if let Some(reading) = &mut self.mail.reading {
            reading.marked.insert(case);
        }
    }

    /// Takes this message out of `case`. It is then unsorted, because it may be an order of its
    /// own.
    pub(crate) fn take_out(&mut self, case: Digest) {
        self.mail.dismissed_from.insert(case);
        self.mail.other_cases.retain(|link| link.case != case);
        if self.mail.is_aside && self.mail.reply_to == Some(case) {
            self.mail.reply_to = None;
            self.closed_at = None;
        }
    }

    /// Takes this message out of the case that it belongs to. That says nothing about the case's
    /// order, so an unread message keeps holding it back.
    pub(crate) fn leave_case(&mut self) {
        let unread_in = self
            .mail
            .reply_to
            .filter(|case| self.is_unread_reply(*case));
        self.mail.reply_to = None;
        if let Some(case) = unread_in {
            self.keep_unread_in(case);
        }
    }

    /// Puts this message into `case`. It is unread there, unless a clerk has already said what it
    /// means for that order.
    pub(crate) fn move_into(&mut self, case: Digest, now: Timestamp) {
        let is_read = self.is_in(case) && !self.is_unread_in(case);

        // A correction or a withdrawal in its former case may rest on the message.
        if let Some(first) = self.mail.reply_to
            && self.is_in(case)
            && !self.is_unread_in(first)
        {
            self.mail.other_cases.push(CaseLink {
                case: first,
                is_read: true,
            });
        }

        self.leave_case();
        self.take_out(case);
        self.mail.reply_to = Some(case);
        self.mail.is_aside = true;
        self.mail.is_moved = true;
        self.mail.is_auto_reply = false;
        self.mail.versions = Versions::default();
        self.closed_at = is_read.then_some(now);
    }

    /// Makes this message follow the one that it is about, which has moved from `old` into `new`.
    pub(crate) fn follow(&mut self, old: Digest, new: Digest) {
        if self.mail.is_aside && self.mail.reply_to == Some(old) {
            let is_unread = self.is_unread_in(new);
            let is_read = self.closed_at.is_some();
            self.mail.other_cases.retain(|link| link.case != new);
            self.mail.reply_to = Some(new);
            if is_unread {
                self.keep_unread_in(new);
            }

            // It keeps its link to the moved message, which may become an order again.
            self.mail.other_cases.push(CaseLink { case: old, is_read });
        } else if !self.is_in(new) {
            self.mail.other_cases.push(CaseLink {
                case: new,
                is_read: !self.is_unread_in(old),
            });
        }
    }

    /// Gives this message a case of its own. Its deadline counts from its arrival.
    pub(crate) fn make_order(&mut self) {
        if self.mail.is_aside {
            self.leave_case();
            self.mail.is_aside = false;
            self.mail.is_untrusted = false;
            self.closed_at = None;
        }
    }

    pub(crate) fn discard(&mut self, now: Timestamp) {
        self.leave_case();
        self.mail.is_aside = true;
        self.mail.versions = Versions::default();
        self.closed_at = Some(now);
    }

    /// Undoes a discard, or the closing of an order without a request.
    pub(crate) fn restore(&mut self) {
        if self.entries.is_empty() && !self.mail.versions.is_withdrawn() {
            if self.is_discarded()
                && let Some(reading) = &mut self.mail.reading
                && reading.state == ReadingState::Closed
            {
                reading.state = ReadingState::Unread;
            }
            self.closed_at = None;
        }
    }
}

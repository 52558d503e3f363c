//! Makes each e-mail one arrival, and decides whether it is a new order, a reply to a case, or mail
//! from an unknown sender. Only a new order is on the clerks' list at once.

use std::io;
use std::time::Duration;

use bailiwick_answer::Language;
use bailiwick_casework::mail::service::{Incoming, thread_id};
use bailiwick_casework::mail::{Delivery, ItemKind, MailItem, MailKind, SentMail, addresses};
use bailiwick_policy::Register;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_types::{Digest, Timestamp};

use super::{Dispatch, MailRecord, Mailroom, State, lock};
use crate::case::Case;
use crate::texts::arrival as text;

/// The maximum number of open arrivals that anybody could have sent. They can take only half of the
/// 1,000 places for waiting arrivals.
pub(super) const MAX_UNTRUSTED: usize = 500;
/// Such arrivals can also take only one part in this many of the inbox's size.
const UNTRUSTED_SHARE: u64 = 4;
/// The maximum number of acknowledgements in an hour to one registered address, and to all other
/// addresses together.
const ACKNOWLEDGEMENTS: usize = 60;
/// The maximum number of acknowledgements in an hour to one address that is not registered.
pub(super) const STRANGERS_ACKNOWLEDGEMENTS: usize = 3;
const HOUR: Duration = Duration::from_secs(3600);

/// The inbox has no room for an e-mail, for this reason.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct NoRoom(pub(super) &'static str);

impl Mailroom {
    /// Stores an e-mail with its acknowledgement, unless the inbox has it already.
    pub(super) fn receive(
        &self,
        mail: &Incoming,
        files: &[Vec<u8>],
        register: &Register,
        now: Timestamp,
    ) -> io::Result<Result<(), NoRoom>> {
        let mut state = lock(&self.state);
        let fingerprint = Some(mail.fingerprint);
        if self
            .inbox
            .measure(|it| it.mail.fingerprint == fingerprint)
            .0
            > 0
        {
            return Ok(Ok(()));
        }
        let answered = self.join_case(mail, now)?;
        let reply_to = answered.or_else(|| self.find_quoted_case(mail));
        let address = mail.address.as_deref().unwrap_or_default();
        let authority = register.authorities().find(|entry| {
            entry.status == AuthorityStatus::Active
                && addresses(&entry.callback_contact).any(|it| it.eq_ignore_ascii_case(address))
        });
        let is_untrusted = authority.is_none() || !mail.is_authenticated;
        if is_untrusted && !self.has_room_for_untrusted(files) {
            let reason = "too much mail from unknown or unverified senders waits: have it sorted";
            return Ok(Err(NoRoom(reason)));
        }
        let sender = authority
            .filter(|_| mail.is_authenticated)
            .map(|entry| entry.name.clone());
        // Another sender gets the usual acknowledgement, and so cannot test whether a case exists.
        let is_follow_up = answered.is_some()
            || reply_to.is_some_and(|case| self.is_own_case(case, sender.as_ref()));
        let id = Digest(bailiwick_random::bytes());
        let received_at = mail.received_at.min(now);
        let is_acknowledged = mail.is_authenticated
            && !mail.is_automatic
            && !address.is_empty()
            && !is_follow_up
            && state.may_acknowledge(address, authority.is_some(), now);
        let language = authority.map_or(Language::English, |it| Language::of_state(it.forum));
        let record = MailRecord {
            fingerprint,
            is_aside: authority.is_none() || reply_to.is_some(),
            is_untrusted,
            is_bounce: mail.is_bounce && answered.is_some(),
            confirms_receipt: mail.receipts.iter().any(|code| {
                self.find_dispatch(|sent| sent.receipt == Some(*code))
                    .is_some()
            }),
            thread_id: mail.message_id.as_deref().map(thread_id),
            sender,
            is_urgent: mail.is_urgent && authority.is_some(),
            reply_to,
            dispatches: Vec::from_iter(
                is_acknowledged.then(|| acknowledgement(mail, id, received_at, language, now)),
            ),
        };
        if let Some(case) = reply_to.filter(|_| !record.is_bounce && !record.confirms_receipt) {
            self.stop_answers(case, now)?;
        }
        let warning = if mail.is_authenticated {
            ""
        } else {
            "(unverified) "
        };
        let title = format!("[{}] {warning}{}", id.short(), mail.title);
        if !self.inbox.add_mail(id, title, received_at, files, record)? {
            return Ok(Err(NoRoom("the inbox is full: raise inbox_gib")));
        }
        if is_acknowledged {
            let counted = (now, address.to_owned(), authority.is_some());
            state.acknowledged.push(counted);
        }
        Ok(Ok(()))
    }

    fn has_room_for_untrusted(&self, files: &[Vec<u8>]) -> bool {
        let (count, bytes) = self
            .inbox
            .measure(|it| it.mail.is_untrusted && (it.is_waiting() || it.is_unsorted()));
        let needed: usize = files.iter().map(Vec::len).sum();
        count < MAX_UNTRUSTED && bytes + needed as u64 <= self.inbox.max_bytes / UNTRUSTED_SHARE
    }

    /// Returns the e-mails that a clerk has yet to sort, and the failures, oldest first.
    pub(super) fn unsorted(&self) -> Vec<MailItem> {
        let mut items = self.items(Case::is_unsorted);
        for (id, arrival) in self.inbox.select(|it| it.open_failures().next().is_some()) {
            items.extend(arrival.open_failures().map(|failure| MailItem {
                arrival: id,
                kind: ItemKind::Failure,
                title: failure.to.clone(),
                at: failure.changed_at,
                case: Some((id, !arrival.entries.is_empty())),
                is_emergency: false,
            }));
        }
        items.sort_by_key(|item| item.at);
        items
    }

    pub(super) fn items(&self, is_wanted: impl Fn(&Case) -> bool) -> Vec<MailItem> {
        let case = |id: Digest| Some((id, !self.inbox.get(id)?.entries.is_empty()));
        let item = |(id, arrival): (Digest, Case)| MailItem {
            arrival: id,
            kind: match arrival.mail.reply_to {
                None => ItemKind::Unknown,
                Some(_) if arrival.mail.is_bounce => ItemKind::Bounce,
                Some(_) => ItemKind::Reply,
            },
            case: arrival.mail.reply_to.and_then(case),
            is_emergency: arrival.mail.is_emergency(),
            title: arrival.title,
            at: arrival.received_at,
        };
        self.inbox.select(is_wanted).into_iter().map(item).collect()
    }

    /// Takes an e-mail as a new order, or takes it or the arrival's failures off the list. A reply
    /// stays with its case, and the e-mail of an unknown sender is deleted to make room.
    pub(super) fn sort(&self, id: Digest, is_order: bool, now: Timestamp) -> io::Result<()> {
        let _state = lock(&self.state);
        let arrival = self.inbox.get(id).ok_or(io::ErrorKind::NotFound)?;
        if !is_order && arrival.is_unsorted() && arrival.mail.reply_to.is_none() {
            return self.inbox.remove(id);
        }
        self.inbox.update(id, |arrival| {
            if is_order && arrival.mail.is_aside {
                arrival.mail.is_aside = false;
                arrival.mail.is_untrusted = false;
                arrival.closed_at = None;
            } else if arrival.is_unsorted() {
                arrival.closed_at = Some(now);
            } else if !is_order {
                for dispatch in &mut arrival.mail.dispatches {
                    dispatch.is_noted |= dispatch.is_open_failure();
                }
            }
        })
    }
}

impl State {
    fn may_acknowledge(&mut self, address: &str, is_registered: bool, now: Timestamp) -> bool {
        self.acknowledged.retain(|(at, ..)| now < at.plus(HOUR));
        let recent = self.acknowledged.iter();
        let to_address = recent.clone().filter(|(_, to, _)| to == address).count();
        if is_registered {
            return to_address < ACKNOWLEDGEMENTS;
        }
        let to_strangers = recent.filter(|(.., is_registered)| !is_registered).count();
        to_address < STRANGERS_ACKNOWLEDGEMENTS && to_strangers < ACKNOWLEDGEMENTS
    }
}

/// Writes the acknowledgement of the arrival `id`. It quotes nothing that the sender wrote.
fn acknowledgement(
    mail: &Incoming,
    id: Digest,
    received_at: Timestamp,
    language: Language,
    now: Timestamp,
) -> Dispatch {
    let time = format!("{} UTC", received_at.to_string()[..16].replace('T', " "));
    let number = id.short();
    Dispatch {
        mail: SentMail {
            id: Digest(bailiwick_random::bytes()),
            kind: MailKind::Acknowledgement,
            to: mail.address.clone().unwrap_or_default(),
            by: None,
            at: now,
            delivery: Delivery::Waiting,
            changed_at: now,
        },
        subject: super::outgoing::subject(language, &number),
        text: text::acknowledgement(language, &time, &number),
        in_reply_to: mail.message_id.clone(),
        receipt: None,
        completes: Vec::new(),
        is_noted: false,
    }
}

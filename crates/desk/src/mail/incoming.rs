//! Makes each e-mail one arrival, and decides whether it is a new order, a reply to a case, or mail
//! from an unknown sender. Only a new order is on the clerks' list at once.

use std::io;
use std::time::Duration;

use bailiwick_answer::Language;
use bailiwick_casework::correspondence::language::mail_language;
use bailiwick_casework::gate::{Acknowledgement, Ask, Facts, say};
use bailiwick_casework::mail::messages::{FilingAction, OrderChange, SenderCheck};
use bailiwick_casework::mail::service::{Incoming, thread_id};
use bailiwick_casework::mail::{Delivery, ItemKind, MailItem, MailKind, SentMail, addresses};
use bailiwick_envelope::sha256;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_policy::{AuthorityEntry, Register};
use bailiwick_types::{Digest, Name, Timestamp};

use super::messages::Decision;
use super::{Mailroom, State, lock};
use crate::case::Case;
use crate::case::comparison::Comparison;
use crate::case::correspondence::{Dispatch, MailRecord};
use crate::case::filing::{CaseLink, FilingError};
use crate::compat::UNVERIFIED;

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
        let find = |fingerprint: Digest| {
            let is_same = |stored: &Case| stored.mail.fingerprint == Some(fingerprint);
            self.inbox.select(is_same).pop()
        };
        let twin = mail.other_fingerprint.and_then(find);
        if find(mail.fingerprint).is_some() || (mail.has_failed_lookup && twin.is_some()) {
            return Ok(Ok(()));
        }
        let address = mail.address.as_deref().unwrap_or_default();
        let entries: Vec<&AuthorityEntry> = register
            .authorities()
            .filter(|entry| {
                entry.status == AuthorityStatus::Active
                    && addresses(&entry.callback_contact)
                        .any(|own| own.eq_ignore_ascii_case(address))
            })
            .collect();
        let authorities: Vec<Name> = entries.iter().map(|entry| entry.name.clone()).collect();
        let is_registered = !authorities.is_empty();
        let check = match (mail.is_authenticated, is_registered) {
            (true, true) => SenderCheck::Verified,
            (true, false) => SenderCheck::Unregistered,
            (false, _) if mail.has_failed_lookup => SenderCheck::LookupFailed,
            (false, _) => SenderCheck::Unverified,
        };
        let is_verified = check == SenderCheck::Verified;
        let twin = twin.filter(|(_, twin)| mail.is_authenticated && twin.is_unchecked_copy(files));
        if !is_verified && twin.is_none() && !self.make_room_for_untrusted(files)? {
            let reason = "too much mail from unknown or unverified senders waits: have it sorted";
            return Ok(Err(NoRoom(reason)));
        }
        let answered = self.join_case(mail, now)?;
        let mut cases = self.find_cases(mail, answered);
        let is_own = |case: &Digest| {
            is_verified
                && self
                    .inbox
                    .get(*case)
                    .is_some_and(|case| case.is_of(&authorities))
        };
        cases.sort_by_cached_key(|case| !is_own(case));
        // Another sender gets the usual acknowledgement, and so cannot test whether a case exists.
        let is_follow_up = answered.is_some() || cases.iter().any(is_own);
        let mail_words = if is_verified { mail.words.as_str() } else { "" };
        let id = twin
            .as_ref()
            .map_or_else(|| Digest(bailiwick_random::bytes()), |(id, _)| *id);
        let named = self.find_by_reference(id, &authorities, mail_words, &cases);
        // A correction must not get a second case number.
        let numbered = named.is_empty().then_some(id);
        let received_at = mail.received_at.min(now);
        // The desk may have answered and deleted such an old e-mail. It may also be an order that was
        // found in the junk folder, so it is stored all the same.
        let may_be_forgotten = received_at.plus(self.kept) <= now;
        // Only a registered address is asked to confirm an e-mail, because any other may be a forger's victim.
        let is_acknowledged = (mail.is_authenticated || (mail.has_failed_lookup && is_registered))
            && !mail.is_automatic
            && !address.is_empty()
            && !is_follow_up
            && !may_be_forgotten
            && twin
                .as_ref()
                .is_none_or(|(_, twin)| twin.mail.dispatches.is_empty())
            && state.may_acknowledge(address, is_registered, now);
        let language = entries
            .first()
            .map_or(Language::English, |entry| mail_language(register, entry));
        let record = MailRecord {
            fingerprint: Some(mail.fingerprint),
            is_aside: !is_registered || !cases.is_empty(),
            is_untrusted: !is_verified,
            is_bounce: mail.is_bounce && answered.is_some(),
            is_auto_reply: mail.is_auto_reply,
            comparison: Some(Comparison {
                holds_later_orders: self.has_console,
                ..Comparison::default()
            }),
            confirms_receipt: mail.receipts.iter().any(|code| {
                self.find_dispatch(|sent| sent.receipt == Some(*code))
                    .is_some()
            }),
            thread_id: mail.message_id.as_deref().map(thread_id),
            words: mail_words.to_owned(),
            sender: authorities.first().filter(|_| is_verified).cloned(),
            authorities,
            address: mail.address.clone(),
            check: Some(check),
            is_urgent: mail.is_urgent && is_registered,
            reply_to: cases.first().copied(),
            other_cases: cases
                .iter()
                .skip(1)
                .chain(&named)
                .map(|case| CaseLink::unread(*case))
                .collect(),
            dispatches: Vec::from_iter(
                is_acknowledged
                    .then(|| acknowledgement(mail, numbered, received_at, language, now)),
            ),
            ..MailRecord::default()
        };
        let warning = if mail.is_authenticated {
            ""
        } else {
            UNVERIFIED
        };
        let title = format!("[{}] {warning}{}", id.short(), mail.title);
        for case in named.iter().filter(|_| record.may_change_order()) {
            self.stop_answers(*case, now)?;
        }
        if twin.is_some() {
            self.inbox
                .update(id, |twin| twin.adopt_check(title, record))?;
        } else {
            for case in cases.iter().filter(|_| record.may_change_order()) {
                self.stop_answers(*case, now)?;
            }
            if !self.inbox.add_mail(id, title, received_at, files, record)? {
                return Ok(Err(NoRoom("the inbox is full: raise inbox_gib")));
            }
        }
        if is_acknowledged {
            state
                .acknowledged
                .push((now, address.to_owned(), is_registered));
        }
        Ok(Ok(()))
    }

    /// Returns whether an e-mail that anybody could have sent fits. It deletes discarded ones to make
    /// room, the oldest first.
    fn make_room_for_untrusted(&self, files: &[Vec<u8>]) -> io::Result<bool> {
        let needed: usize = files.iter().map(Vec::len).sum();
        let fits = |bytes: u64| bytes + needed as u64 <= self.inbox.max_bytes / UNTRUSTED_SHARE;
        let is_open =
            |mail: &Case| mail.mail.is_untrusted && (mail.is_waiting() || mail.is_unsorted());
        let is_spare = |mail: &Case| {
            mail.mail.is_untrusted && mail.is_discarded() && mail.cases().next().is_none()
        };
        let (count, open_bytes) = self.inbox.measure(is_open);
        if count >= MAX_UNTRUSTED || !fits(open_bytes) {
            return Ok(false);
        }
        let mut spare = self
            .inbox
            .collect(|id, mail| is_spare(mail).then_some((mail.closed_at, id)));
        spare.sort_unstable();
        for (_, id) in spare {
            if fits(open_bytes + self.inbox.measure(is_spare).1) {
                break;
            }
            self.inbox.remove(id)?;
        }
        Ok(true)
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

    /// Returns the discarded e-mails that the desk still has, the latest first.
    pub(super) fn discarded(&self) -> Vec<MailItem> {
        let mut items = self.items(Case::is_discarded);
        items.sort_by_key(|item| std::cmp::Reverse(item.at));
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
    /// then counts as read, and any other e-mail as discarded.
    pub(super) fn sort(
        &self,
        change: OrderChange,
        is_order: bool,
    ) -> io::Result<Result<(), FilingError>> {
        let stored = self
            .inbox
            .get(change.message)
            .ok_or(io::ErrorKind::NotFound)?;
        let case = stored.mail.reply_to;
        let action = match case {
            _ if is_order => FilingAction::NewOrder,
            Some(_) if stored.is_unsorted() => FilingAction::Read,
            None if stored.is_unsorted() => FilingAction::Discard,
            _ => {
                let note_failures = |stored: &mut Case| {
                    for dispatch in &mut stored.mail.dispatches {
                        dispatch.is_noted |= dispatch.is_open_failure();
                    }
                };
                return self.inbox.update(change.message, note_failures).map(Ok);
            }
        };
        self.file(Decision {
            action,
            change,
            case,
            due: None,
        })
    }
}

impl Case {
    /// Returns whether the sender of this e-mail could not be checked, and `files` have the same
    /// attachments. The last file is the e-mail itself, whose headers differ with each delivery.
    fn is_unchecked_copy(&self, files: &[Vec<u8>]) -> bool {
        let attachments = files.iter().rev().skip(1).map(|file| sha256(file));
        self.mail.check == Some(SenderCheck::LookupFailed)
            && attachments.eq(self.files.iter().rev().skip(1).copied())
    }

    /// Takes over what the mail server has found out about a later delivery of this e-mail.
    fn adopt_check(&mut self, title: String, later: MailRecord) {
        self.title = title;
        self.notes.emergency |= later.is_emergency() && self.notes.typed.is_empty();
        self.mail.fingerprint = later.fingerprint;
        self.mail.is_untrusted &= later.is_untrusted;
        self.mail.is_auto_reply &= later.is_auto_reply;
        self.mail.sender = later.sender;
        self.mail.authorities = later.authorities;
        self.mail.check = later.check;
        self.mail.words = later.words;
        for link in later.other_cases {
            if !self.is_in(link.case) {
                self.mail.other_cases.push(link);
            }
        }
        self.mail.dispatches.extend(later.dispatches);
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

/// Writes an acknowledgement, with the number of `case` if there is one.
fn acknowledgement(
    mail: &Incoming,
    case: Option<Digest>,
    received_at: Timestamp,
    language: Language,
    now: Timestamp,
) -> Dispatch {
    let number = case.map(|id| id.short());
    let ask = Ask::Acknowledgement(Acknowledgement {
        received_at,
        number: number.as_deref(),
        is_authenticated: mail.is_authenticated,
        language,
    });
    let said = say(&Facts::default(), ask).expect("an acknowledgement needs no facts");
    let letter = said.into_letter();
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
        subject: match &number {
            Some(number) => super::outgoing::subject(language, number),
            None => letter.subject,
        },
        text: letter.text,
        in_reply_to: mail.message_id.clone(),
        receipt: None,
        completes: Vec::new(),
        is_denial: false,
        is_noted: false,
    }
}

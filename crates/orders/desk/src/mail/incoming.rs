//! Makes each e-mail one arrival, and decides whether it is a new order, a reply to a case, or mail
//! from an unknown sender. Only a new order is on the clerks' list at once.

use std::io;
use std::time::Duration;

use bailiwick_answer::Language;
use bailiwick_case::compat::UNVERIFIED;
use bailiwick_case::correspondence::{Dispatch, MailRecord};
use bailiwick_case::{Case, CaseLink, Cases, Change, Decision};
use bailiwick_casework::correspondence::language::mail_language;
use bailiwick_casework::gate::{Acknowledgement, Ask, Facts, say};
use bailiwick_casework::mail::messages::{FilingAction, SenderCheck};
use bailiwick_casework::mail::service::{Incoming, thread_id};
use bailiwick_casework::mail::{Delivery, ItemKind, MailItem, MailKind, SentMail, addresses};
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_policy::{AuthorityEntry, Register};
use bailiwick_types::{Digest, Name, Timestamp};

use super::{Mailroom, RecentAcknowledgement, State};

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
const HOUR: Duration = Duration::from_hours(1);

/// The inbox has no room for an e-mail, for this reason.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct NoRoom(pub(super) &'static str);

/// What the mail server and the register say about the sender of an e-mail.
struct Sender {
    check: SenderCheck,
    /// The active authorities that have its address.
    authorities: Vec<Name>,
    language: Language,
}

impl Sender {
    fn new(mail: &Incoming, register: &Register) -> Self {
        let address = mail.address.as_deref().unwrap_or_default();
        let entries: Vec<&AuthorityEntry> = register
            .authorities()
            .filter(|entry| {
                entry.status == AuthorityStatus::Active
                    && addresses(&entry.callback_contact)
                        .any(|own| own.eq_ignore_ascii_case(address))
            })
            .collect();

        Self {
            check: match (mail.is_authenticated, entries.is_empty()) {
                (true, false) => SenderCheck::Verified,
                (true, true) => SenderCheck::Unregistered,
                (false, _) if mail.has_failed_lookup => SenderCheck::LookupFailed,
                (false, _) => SenderCheck::Unverified,
            },
            authorities: entries.iter().map(|entry| entry.name.clone()).collect(),
            language: entries
                .first()
                .map_or(Language::English, |entry| mail_language(register, entry)),
        }
    }

    fn is_registered(&self) -> bool {
        !self.authorities.is_empty()
    }

    fn is_verified(&self) -> bool {
        self.check == SenderCheck::Verified
    }

    /// Returns the words of `mail` by whose references it can join a case.
    fn words<'a>(&self, mail: &'a Incoming) -> &'a str {
        if self.is_verified() { &mail.words } else { "" }
    }
}

/// What an e-mail has to do with the desk's cases.
struct Matches {
    /// The case of the desk's e-mail that it answers.
    answered: Option<Digest>,
    /// The cases that it matches, the most likely first.
    cases: Vec<Digest>,
    /// The further cases whose reference it names.
    named: Vec<Digest>,
    /// Whether its sender is known to be a party to one of `cases`.
    is_follow_up: bool,
    confirms_receipt: bool,
}

impl Matches {
    /// Looks for the cases of `mail`, which is to be stored as the arrival `id`.
    fn find(
        all: &Cases,
        id: Digest,
        mail: &Incoming,
        sender: &Sender,
        answered: Option<Digest>,
    ) -> Self {
        let is_own = |case: &Digest| {
            sender.is_verified()
                && all
                    .get(*case)
                    .is_some_and(|case| case.is_of(&sender.authorities))
        };

        let is_receipt = |code: &Digest| {
            all.find_dispatch(|sent| sent.receipt == Some(*code))
                .is_some()
        };
        let mut cases = all.find_cases(mail, answered);
        cases.sort_by_cached_key(|case| !is_own(case));

        Self {
            answered,
            named: all.find_by_reference(id, &sender.authorities, sender.words(mail), &cases),
            is_follow_up: answered.is_some() || cases.iter().any(is_own),
            confirms_receipt: mail.receipts.iter().any(is_receipt),
            cases,
        }
    }

    /// Returns the facts that are stored with `mail`. Anybody can make an e-mail look like a
    /// server's report, so it counts as one only if it answers one of the desk's e-mails.
    fn record(&self, mail: &Incoming, sender: &Sender) -> MailRecord {
        let is_report = mail.is_report && self.answered.is_some();
        let others = self.cases.iter().skip(1).chain(&self.named);
        MailRecord {
            fingerprint: Some(mail.fingerprint),
            is_aside: !sender.is_registered() || !self.cases.is_empty(),
            is_untrusted: !sender.is_verified(),
            is_bounce: mail.is_bounce && self.answered.is_some(),
            is_auto_reply: mail.is_auto_reply || is_report,
            is_report,
            confirms_receipt: self.confirms_receipt,
            thread_id: mail.message_id.as_deref().map(thread_id),
            words: mail.words.clone(),
            sender: if sender.is_verified() {
                sender.authorities.first().cloned()
            } else {
                None
            },
            authorities: sender.authorities.clone(),
            address: mail.address.clone(),
            check: Some(sender.check),
            is_urgent: mail.is_urgent && sender.is_registered(),
            reply_to: self.cases.first().copied(),
            other_cases: others.copied().map(CaseLink::unread).collect(),
            ..MailRecord::default()
        }
    }
}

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

        let sender = Sender::new(mail, register);
        let twin = twin.filter(|(_, twin)| mail.is_authenticated && is_unchecked_copy(twin, files));
        if !sender.is_verified() && twin.is_none() && !self.make_room_for_untrusted(files, now)? {
            let reason = "too much mail from unknown or unverified senders waits: have it sorted";
            return Ok(Err(NoRoom(reason)));
        }

        let id = twin
            .as_ref()
            .map_or_else(|| Digest(bailiwick_random::bytes()), |(id, _)| *id);
        let answered = self.join_case(mail, now)?;
        let matches = self
            .inbox
            .look(|cases| Matches::find(cases, id, mail, &sender, answered));

        let received_at = mail.received_at.min(now);

        // The desk may have answered and deleted such an old e-mail. It may also be an order that
        // was found in the junk folder, so it is stored all the same.
        let may_be_forgotten = received_at.plus(self.kept) <= now;
        let address = mail.address.as_deref().unwrap_or_default();
        let is_registered = sender.is_registered();

        // Only a registered address is asked to confirm an e-mail, because any other may be a
        // forger's victim. A stranger who quotes a case's number is acknowledged, and so cannot
        // test whether it exists.
        let is_acknowledged = (mail.is_authenticated || (mail.has_failed_lookup && is_registered))
            && !mail.is_automatic
            && !address.is_empty()
            && !matches.is_follow_up
            && !may_be_forgotten
            && twin
                .as_ref()
                .is_none_or(|(_, twin)| twin.mail.dispatches.is_empty())
            && state.may_acknowledge(address, is_registered, now);

        let mut record = matches.record(mail, &sender);
        if is_acknowledged {
            // A correction must not get a second case number.
            let numbered = matches.named.is_empty().then_some(id);
            record.dispatches.push(acknowledgement(
                mail,
                numbered,
                received_at,
                sender.language,
                now,
            ));
        }

        let warning = if mail.is_authenticated {
            ""
        } else {
            UNVERIFIED
        };

        let title = format!("[{}] {warning}{}", id.short(), mail.title);
        if twin.is_some() {
            self.inbox
                .change(id, Change::Redelivered(title, Box::new(record)), now)?;
        } else if !self.inbox.add_mail(id, title, received_at, files, record)? {
            return Ok(Err(NoRoom("the inbox is full: raise inbox_gib")));
        }

        if is_acknowledged {
            state.acknowledged.push(RecentAcknowledgement {
                at: now,
                address: address.to_owned(),
                is_registered,
            });
        }

        Ok(Ok(()))
    }

    /// Returns the case of the desk's e-mail that `mail` confirms or refers to, and records a
    /// confirmation or a bounce there. Only that e-mail's readers know its random id and its code.
    fn join_case(&self, mail: &Incoming, now: Timestamp) -> io::Result<Option<Digest>> {
        let confirmed = mail
            .receipts
            .iter()
            .filter_map(|code| self.find_dispatch(|sent| sent.receipt == Some(*code)));

        let mut case = None;
        for (case_id, dispatch) in confirmed {
            self.advance(case_id, dispatch.mail.id, Delivery::Confirmed, now)?;
            case = case.or(Some(case_id));
        }

        let referred = mail
            .references
            .iter()
            .find_map(|id| self.find_dispatch(|sent| sent.mail.id == *id));
        if mail.is_bounce
            && let Some((case_id, dispatch)) = &referred
        {
            self.advance(*case_id, dispatch.mail.id, Delivery::Bounced, now)?;
        }

        Ok(case.or(referred.map(|(case_id, _)| case_id)))
    }

    /// Returns whether an e-mail that anybody could have sent fits. It deletes discarded ones to
    /// make room, the oldest first, unless they can still hold an order back.
    fn make_room_for_untrusted(&self, files: &[Vec<u8>], now: Timestamp) -> io::Result<bool> {
        let needed: usize = files.iter().map(Vec::len).sum();
        let fits = |bytes: u64| bytes + needed as u64 <= self.inbox.max_bytes / UNTRUSTED_SHARE;
        let is_open = |mail: &Case| {
            let is_kept =
                mail.is_discarded() && mail.cases().next().is_none() && !mail.may_be_evicted();
            mail.mail.is_untrusted && (mail.is_waiting() || mail.is_unsorted() || is_kept)
        };

        let is_spare = Case::may_be_evicted;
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
            self.inbox.change(id, Change::Evicted, now)?;
        }

        Ok(true)
    }

    /// Returns the e-mails that a clerk has yet to sort, and the failures, oldest first.
    pub(super) fn unsorted(&self) -> Vec<MailItem> {
        let mut items = self.items(Case::is_unsorted);
        for (id, case) in self
            .inbox
            .select(|case| case.open_failures().next().is_some())
        {
            items.extend(case.open_failures().map(|failure| MailItem {
                arrival: id,
                kind: ItemKind::Failure,
                title: match &failure.refusal {
                    Some(reason) => format!("{}: {reason}", failure.to),
                    None => failure.to.clone(),
                },
                at: failure.changed_at,
                case: Some((id, !case.entries.is_empty())),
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
        let item = |(id, message): (Digest, Case)| MailItem {
            arrival: id,
            kind: match message.mail.reply_to {
                None => ItemKind::Unknown,
                Some(_) if message.mail.is_bounce => ItemKind::Bounce,
                Some(_) => ItemKind::Reply,
            },
            case: message.mail.reply_to.and_then(case),
            is_emergency: message.mail.is_emergency(),
            title: message.title,
            at: message.received_at,
        };
        self.inbox.select(is_wanted).into_iter().map(item).collect()
    }

    /// Takes an e-mail as a new order, or takes it or the arrival's failures off the list. A reply
    /// then counts as read, and any other e-mail as discarded.
    pub(super) fn sort(
        &self,
        id: Digest,
        is_order: bool,
        by: Name,
        now: Timestamp,
    ) -> io::Result<()> {
        let stored = self.inbox.get(id).ok_or(io::ErrorKind::NotFound)?;
        let case = stored.mail.reply_to;
        let action = match case {
            _ if is_order => FilingAction::NewOrder,
            Some(_) if stored.is_unsorted() => FilingAction::Read,
            None if stored.is_unsorted() => FilingAction::Discard,
            _ => return self.inbox.change(id, Change::FailuresNoted, now),
        };

        let decision = Decision {
            action,
            by,
            case,
            due: None,
            superseded: Vec::new(),
        };
        self.file(id, decision, now)
    }
}

/// Returns whether the sender of the `stored` e-mail could not be checked, and `files` have the
/// same attachments. The last file is the e-mail itself, whose headers differ with each delivery.
fn is_unchecked_copy(stored: &Case, files: &[Vec<u8>]) -> bool {
    let attachments = files.iter().rev().skip(1).map(|file| sha256(file));
    stored.mail.check == Some(SenderCheck::LookupFailed)
        && attachments.eq(stored.files.iter().rev().skip(1).copied())
}

impl State {
    fn may_acknowledge(&mut self, address: &str, is_registered: bool, now: Timestamp) -> bool {
        self.acknowledged.retain(|sent| now < sent.at.plus(HOUR));

        let to_address = self
            .acknowledged
            .iter()
            .filter(|sent| sent.address == address)
            .count();
        if is_registered {
            return to_address < ACKNOWLEDGEMENTS;
        }

        let to_strangers = self
            .acknowledged
            .iter()
            .filter(|sent| !sent.is_registered)
            .count();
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
            refusal: None,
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
        needs_call: false,
    }
}

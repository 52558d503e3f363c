//! Finds the case to which an e-mail belongs, and keeps that case's records from going out until a
//! clerk has read the e-mail.

use std::cmp::Reverse;
use std::io;

use bailiwick_casework::mail::service::Incoming;
use bailiwick_casework::mail::{Delivery, MailKind};
use bailiwick_types::{Digest, Timestamp};

use super::Mailroom;
use crate::case::correspondence::Dispatch;

impl Dispatch {
    /// Returns whether the e-mail gives records or denies them.
    pub(super) fn has_result(&self) -> bool {
        self.is_denial
            || matches!(
                self.mail.kind,
                MailKind::AnswerForCertificate | MailKind::AnswerWithPassphrase
            )
    }
}

impl Mailroom {
    /// Returns the case of the desk's e-mail that `mail` confirms or refers to, and records a
    /// confirmation or a bounce there. Only that e-mail's readers know its random id and its code.
    pub(super) fn join_case(&self, mail: &Incoming, now: Timestamp) -> io::Result<Option<Digest>> {
        let confirmed = mail
            .receipts
            .iter()
            .filter_map(|code| self.find_dispatch(|it| it.receipt == Some(*code)));
        let mut case = None;
        for (arrival, dispatch) in confirmed {
            self.advance(arrival, dispatch.mail.id, Delivery::Confirmed, now)?;
            case = case.or(Some(arrival));
        }
        let referred = mail
            .references
            .iter()
            .find_map(|id| self.find_dispatch(|it| it.mail.id == *id));
        if let Some((arrival, dispatch)) = referred.as_ref().filter(|_| mail.is_bounce) {
            self.advance(*arrival, dispatch.mail.id, Delivery::Bounced, now)?;
        }
        Ok(case.or(referred.map(|(arrival, _)| arrival)))
    }

    /// Returns the cases that `mail` is about, the most likely first: that of the desk's `answered`
    /// e-mail, those whose numbers it quotes, and those of its thread. A message that it refers to
    /// follows its case, because a clerk may yet make that message an order. The cases that such a
    /// message has corrected or withdrawn come last, wherever it has been filed.
    pub(super) fn find_cases(&self, mail: &Incoming, answered: Option<Digest>) -> Vec<Digest> {
        let mut matches = self.inbox.collect(|id, stored| {
            let mut numbers = mail.case_numbers.iter();
            let signs = [
                answered == Some(id),
                numbers.any(|number| stored.has_number(id, number)),
                stored
                    .mail
                    .thread_id
                    .is_some_and(|own| mail.thread.contains(&own)),
                // The authority was given one number for all orders of its e-mail.
                stored.mail.came_with.is_some_and(|first| {
                    answered == Some(first) || mail.case_numbers.contains(&first.short())
                }),
            ];
            let case = stored.mail.reply_to.filter(|_| stored.mail.is_aside);
            let rank = Reverse((signs, stored.received_at));
            signs
                .contains(&true)
                .then_some((rank, case, id, stored.is_discarded()))
        });
        matches.sort_unstable();
        let changed = self.inbox.collect(|id, case| {
            matches
                .iter()
                .flat_map(|(_, parent, message, _)| parent.iter().chain([message]))
                .any(|message| case.mail.versions.rests_on(*message))
                .then_some(id)
        });
        let mut cases = Vec::new();
        for case in matches
            .into_iter()
            .filter(|(.., is_discarded)| !is_discarded)
            .flat_map(|(_, case, id, _)| case.into_iter().chain([id]))
            .chain(changed)
            .flat_map(|id| self.cases_of_order(id))
        {
            if !cases.contains(&case) {
                cases.push(case);
            }
        }
        cases
    }

    /// Returns the cases that have the requests for the order of the arrival `id`, or else that arrival.
    /// An e-mail about a second copy of an order must hold back the records of the first.
    fn cases_of_order(&self, id: Digest) -> Vec<Digest> {
        let Some(stored) = self.inbox.get(id) else {
            return Vec::new();
        };
        let entered = stored.entries.iter().map(|entry| &entry.request);
        let mut cases: Vec<Digest> = entered
            .chain(&stored.mail.requests)
            .flat_map(|request| self.inbox.entered_from(*request))
            .collect();
        if cases.is_empty() || stored.is_waiting() {
            cases.push(id);
        }
        cases.sort_by_key(|case| *case != id);
        cases
    }

    /// Takes back a case's answers that the mail system has not taken yet.
    pub(super) fn stop_answers(&self, case: Digest, now: Timestamp) -> io::Result<()> {
        let dispatches = self.inbox.get(case).map(|case| case.mail.dispatches);
        for answer in dispatches
            .iter()
            .flatten()
            .filter(|dispatch| dispatch.has_result())
        {
            self.advance(case, answer.mail.id, Delivery::Failed, now)?;
        }
        Ok(())
    }

    /// Returns whether an unread e-mail keeps `dispatch` from being sent. One that confirms the receipt
    /// of an answer does not hold up a copy of that answer. After that confirmation, neither does an
    /// e-mail that does not match the case, because the authority already has the records.
    pub(super) fn is_held_back(&self, case: Digest, dispatch: &Dispatch) -> bool {
        let is_copy = dispatch.completes.is_empty();
        let (unread, _) = self.inbox.measure(|reply| {
            reply.is_unread_reply(case) && !(is_copy && reply.mail.confirms_receipt)
        });
        dispatch.has_result()
            && (unread > 0
                || self.inbox.has_damaged_message(case)
                || (self.inbox.waits_for_later_mail(case)
                    && !(is_copy && self.is_whole_answer_confirmed(case))))
    }

    fn is_whole_answer_confirmed(&self, case: Digest) -> bool {
        self.inbox.get(case).is_some_and(|case| {
            case.current_entries().all(|entry| {
                case.mail
                    .dispatches
                    .iter()
                    .filter(|sent| sent.mail.delivery == Delivery::Confirmed)
                    .flat_map(|sent| &sent.completes)
                    .any(|((_, request), _)| *request == entry.request)
            })
        })
    }
}

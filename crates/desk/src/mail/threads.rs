//! Finds the case to which an e-mail belongs, and keeps that case's records from going out until a
//! clerk has read the e-mail.

use std::io;

use bailiwick_casework::mail::service::Incoming;
use bailiwick_casework::mail::{Delivery, MailKind};
use bailiwick_policy::Order;
use bailiwick_types::{Digest, Name, Timestamp};

use super::{Dispatch, Mailroom};
use crate::case::Case;

impl Dispatch {
    fn has_records(&self) -> bool {
        matches!(
            self.mail.kind,
            MailKind::AnswerForCertificate | MailKind::AnswerWithPassphrase
        )
    }
}

impl Case {
    /// Returns whether this authority has sent the arrival, or has issued its order.
    fn is_from(&self, authority: &Name) -> bool {
        self.mail.sender.as_ref() == Some(authority)
            || self.entries.iter().any(|entry| {
                Order::parse(&entry.order).is_ok_and(|order| order.authority == *authority)
            })
    }
}

impl Mailroom {
    /// Returns the case of the desk's e-mail that `mail` confirms or refers to, and records a
    /// confirmation or a bounce there. Only that e-mail's readers know its random id and its code.
    pub(super) fn join_case(&self, mail: &Incoming, now: Timestamp) -> io::Result<Option<Digest>> {
        let confirmed = (mail.receipts.iter())
            .filter_map(|code| self.find_dispatch(|it| it.receipt == Some(*code)));
        let mut case = None;
        for (arrival, dispatch) in confirmed {
            self.advance(arrival, dispatch.mail.id, Delivery::Confirmed, now)?;
            case = case.or(Some(arrival));
        }
        let referred =
            (mail.references.iter()).find_map(|id| self.find_dispatch(|it| it.mail.id == *id));
        if let Some((arrival, dispatch)) = referred.as_ref().filter(|_| mail.is_bounce) {
            self.advance(*arrival, dispatch.mail.id, Delivery::Bounced, now)?;
        }
        Ok(case.or(referred.map(|(arrival, _)| arrival)))
    }

    /// Returns the case whose number `mail` quotes, or else the one whose e-mail it answers.
    pub(super) fn find_quoted_case(&self, mail: &Incoming) -> Option<Digest> {
        let is_quoted = |id: Digest| mail.case_numbers.contains(&id.short());
        let matches = self.inbox.collect(|id, arrival| {
            let has_number = is_quoted(id)
                || arrival
                    .entries
                    .iter()
                    .any(|entry| is_quoted(Digest(entry.request.0)));
            let is_answered = arrival
                .mail
                .thread_id
                .is_some_and(|own| mail.thread.contains(&own));
            let case = if arrival.mail.is_aside {
                arrival.mail.reply_to?
            } else {
                id
            };
            (has_number || is_answered).then_some(((has_number, arrival.received_at), case))
        });
        matches.into_iter().max().map(|(_, case)| case)
    }

    /// Returns whether `case` is that of the authority which has verifiably sent an e-mail.
    pub(super) fn is_own_case(&self, case: Digest, sender: Option<&Name>) -> bool {
        self.inbox
            .get(case)
            .zip(sender)
            .is_some_and(|(case, sender)| case.is_from(sender))
    }

    /// Takes back a case's answers that the mail system has not taken yet.
    pub(super) fn stop_answers(&self, case: Digest, now: Timestamp) -> io::Result<()> {
        let dispatches = self.inbox.get(case).map(|case| case.mail.dispatches);
        for answer in dispatches
            .iter()
            .flatten()
            .filter(|dispatch| dispatch.has_records())
        {
            self.advance(case, answer.mail.id, Delivery::Failed, now)?;
        }
        Ok(())
    }

    /// Returns whether an unread e-mail keeps `dispatch` from being sent. One that confirms the receipt
    /// of an answer does not hold up a copy of that answer.
    pub(super) fn is_held_back(&self, case: Digest, dispatch: &Dispatch) -> bool {
        let is_copy = dispatch.completes.is_empty();
        let (unread, _) = self.inbox.measure(|reply| {
            reply.is_unread_reply(case) && !(is_copy && reply.mail.confirms_receipt)
        });
        dispatch.has_records() && unread > 0
    }
}

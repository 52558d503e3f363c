//! Adds cases, and deletes them.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_types::{Digest, Timestamp};

use super::Work;
use crate::correspondence::MailRecord;
use crate::reading::{Reading, ReadingState};
use crate::{Case, Effect, PartChange, Refused, compat};

impl Work<'_> {
    pub(super) fn arrive(&mut self, id: Digest, mut case: Case) -> Result<(), Refused> {
        // An e-mail that calls itself urgent counts as an emergency until a clerk has saved its
        // form.
        case.notes.emergency = case.mail.is_emergency();

        let mail = &case.mail;
        // A bounce is often marked as an automatic reply too, but somebody must act on it.
        let is_no_task = mail.is_report || (mail.is_auto_reply && !mail.is_bounce);
        let needs_no_reading =
            mail.is_explained || is_no_task || (mail.is_bounce && mail.reply_to.is_some());
        case.mail.reading = case.is_mailed().then(|| Reading {
            state: if needs_no_reading {
                ReadingState::Closed
            } else {
                ReadingState::Unread
            },
            spares_later_orders: self.cases.is_unattended,
            ..Reading::default()
        });

        if is_no_task {
            for other in Vec::from_iter(case.cases()) {
                case.mark_read(other, self.now);
            }
            if case.mail.reply_to.is_none() {
                case.discard(self.now);
            }
        }

        for other in case.unread_in() {
            self.stop_answers(other)?;
        }

        self.save(id, case);
        Ok(())
    }

    /// Reopens an arrival. Until its order is entered, the earlier of the two dates counts.
    pub(super) fn upload_again(
        &mut self,
        id: Digest,
        received_at: Timestamp,
    ) -> Result<(), Refused> {
        self.update(id, |case| {
            case.leave_case();
            case.closed_at = None;
            case.mail.is_aside = false;
            if case.entries.is_empty() {
                case.received_at = case.received_at.min(received_at);
            }
        })
    }

    /// Takes over what the mail server has found out about a later delivery of an e-mail.
    pub(super) fn redeliver(
        &mut self,
        id: Digest,
        title: String,
        later: MailRecord,
    ) -> Result<(), Refused> {
        if later.may_change_order() {
            for link in &later.other_cases {
                self.stop_answers(link.case)?;
            }
        }

        self.update(id, |case| {
            case.title = title;
            case.notes.emergency |= later.is_emergency() && case.notes.typed.is_empty();
            case.mail.fingerprint = later.fingerprint;
            case.mail.is_untrusted &= later.is_untrusted;
            if case.mail.is_auto_reply && !later.is_auto_reply {
                // A forger's copy with that header must not bury the genuine e-mail.
                case.mail.is_auto_reply = false;
                case.restore();
                for other in Vec::from_iter(case.cases()) {
                    case.keep_unread_in(other);
                }
            }

            case.mail.sender = later.sender;
            case.mail.authorities = later.authorities;
            case.mail.check = later.check;
            case.mail.words = later.words;

            for link in later.other_cases {
                if !case.is_in(link.case) {
                    case.mail.other_cases.push(link);
                }
            }

            case.mail.dispatches.extend(later.dispatches);

            // It may have been closed only because it could hold nothing back.
            if case.reading_state() == Some(ReadingState::Closed) && !case.mail.is_auto_reply {
                case.set_reading_state(ReadingState::Unread);
            }
        })
    }

    pub(super) fn restore(
        &mut self,
        id: Digest,
        mut case: Case,
        taken_at: Timestamp,
        unread_in: &[Digest],
    ) -> Result<(), Refused> {
        // The desk may have learnt of the same requests from the vaults in the meantime.
        for (request, part) in std::mem::take(&mut case.parts) {
            self.change_part((part.jurisdiction, request), PartChange::Merged(part))?;
        }

        for other in unread_in {
            case.mark(*other);
        }

        case.hold_for_check(taken_at);

        // The order may have been withdrawn since the backup, so nothing is entered without a
        // clerk.
        let planned = case.plan.extract_if(.., |step| step.cancelled.is_none());
        case.mail
            .versions
            .missing
            .extend(planned.map(|step| step.part()));
        self.save(id, case);

        Ok(())
    }

    pub(super) fn upgrade(&mut self) {
        let cases = self.cases;
        let mut old = cases
            .iter()
            .filter(|(_, case)| case.is_mailed() && case.mail.reading.is_none())
            .peekable();
        if old.peek().is_none() {
            return;
        }
        let orders = cases.collect(|id, _| cases.standing_order(id));
        for (id, mail) in old {
            self.save(id, compat::upgraded(cases, &orders, mail, self.now));
        }
    }

    /// Deletes a case. Its parts are kept for the yearly sheet.
    pub(super) fn delete(&mut self, id: Digest) -> Result<(), Refused> {
        for (request, part) in self.get(id)?.parts.clone() {
            self.effects.push(Effect::SaveLone(
                (part.jurisdiction, request),
                Some(Box::new(part)),
            ));
        }
        self.effects.push(Effect::Delete(id));
        Ok(())
    }

    /// A reply is kept as long as its case, and a case until its replies have been read. A done
    /// change is kept while an authority waits for an order that it holds back. It is also kept
    /// until the arrivals that waited at its *Done* have been entered, and can be compared with it.
    pub(super) fn expire(&mut self, kept: Duration) -> Result<(), Refused> {
        let cases = self.cases;
        let now = self.now;
        self.forget_old_parts()?;

        let has_done_change = cases
            .iter()
            .any(|(_, case)| case.done_at().is_some() && case.has_expired(kept, now));
        let waiting = cases.iter().filter(|(_, case)| {
            has_done_change && (case.is_unanswered() || case.awaits_passphrase())
        });

        let mut holding = BTreeSet::new();
        for order in waiting.filter_map(|(id, _)| cases.standing_order(id)) {
            holding.extend(cases.overtaking(&order).map(|(id, _)| id));
        }

        let unentered = cases.collect(|_, case| {
            let may_be_order = case.is_waiting() || (case.is_unread() && case.entries.is_empty());
            may_be_order.then_some(case.received_at)
        });
        let waiting_since = unentered.into_iter().min();

        for (id, case) in cases.iter().filter(|(_, case)| case.has_expired(kept, now)) {
            if waiting_since.is_some_and(|since| case.done_at().is_some_and(|at| since <= at)) {
                continue;
            }

            let mut homes = case.cases().filter_map(|home| cases.get(home));
            let is_awaited =
                holding.contains(&id) || (cases.has_unread_message(id) && !case.mail.is_aside);
            if !is_awaited && homes.all(|home| home.mail.is_aside && home.has_expired(kept, now)) {
                self.delete(id)?;
            }
        }

        Ok(())
    }
}

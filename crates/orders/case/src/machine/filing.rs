//! Carries out a clerk's decision about a message. A case is changed before its message counts as
//! read.

use bailiwick_casework::mail::messages::FilingAction;
use bailiwick_types::Digest;

use super::Work;
use crate::reading::ReadingState;
use crate::{Case, Decision, Refused};

impl Work<'_> {
    pub(super) fn file(&mut self, id: Digest, decision: Decision) -> Result<(), Refused> {
        let action = decision.action;
        let case = decision.case.unwrap_or(id);
        let now = self.now;
        let is_change = matches!(action, FilingAction::Correct | FilingAction::Withdraw);
        let message = self.get(id)?.clone();
        let order = self.cases.standing_order(case);

        // An e-mail that holds the case back can be filed like one that matches it, and so can any
        // open change.
        let is_later = order.as_ref().is_some_and(|order| message.holds(order));
        let is_in = message.is_in(case) || is_later || (is_change && message.is_open_change());
        self.check_filing(id, &message, action, case, is_in)?;

        let is_read = message.is_in(case) && !message.is_unread_in(case);
        if is_change || (action == FilingAction::Move && !is_read) {
            self.stop_answers(case)?;
        }

        if is_change {
            self.change_order(id, case, decision)?;
        } else if action == FilingAction::Move {
            self.move_message(id, case)?;
        }

        let is_harmless = self.is_harmless(id) && action != FilingAction::Restore;
        self.update(id, |message| {
            match action {
                FilingAction::Read | FilingAction::Correct | FilingAction::Withdraw => {
                    if is_later && !is_change {
                        message.keep_unread_in(case);
                    }
                    message.mark_read(case, now);
                }
                FilingAction::Dismiss => message.take_out(case),
                FilingAction::NewOrder => message.make_order(),
                FilingAction::Discard => message.discard(now),
                FilingAction::Restore => message.restore(),
                FilingAction::Move | FilingAction::FurtherOrder | FilingAction::Compare => {}
            }

            let Some(reading) = &mut message.mail.reading else {
                return;
            };

            if is_change && case != id {
                reading.changed.insert(case);
            } else if is_harmless {
                reading.state = ReadingState::Closed;
            } else if matches!(action, FilingAction::Read | FilingAction::Dismiss) {
                reading
                    .cleared
                    .extend(order.and_then(|order| order.clearance));
            }
        })?;

        if is_change { self.go_on(case) } else { Ok(()) }
    }

    /// Corrects or withdraws the order of `case` because of the message `id`.
    fn change_order(
        &mut self,
        id: Digest,
        case: Digest,
        decision: Decision,
    ) -> Result<(), Refused> {
        if case != id {
            self.update(id, |message| {
                message.set_reading_state(ReadingState::Change);
                message.mark(case);
            })?;
        }

        let change = self.decided(id, decision.by);
        if decision.action == FilingAction::Withdraw {
            return self.update(case, |stored| stored.withdraw(change));
        }

        // A reply to the correction may already take it back, and a later change may outdate it.
        let message = self.get(id)?.clone();
        let versions = &self.get(case)?.mail.versions;
        let replies = self.cases.collect(|other, reply| {
            let may_change_correction =
                reply.is_unread_reply(id) || (other != id && message.mail.versions.rests_on(other));

            // A withdrawal may have overtaken the correction.
            let is_withdrawal = versions
                .withdrawal
                .as_ref()
                .is_some_and(|withdrawal| withdrawal.message == other && other != id);
            let outdates_correction = case != id
                && versions.rests_on(other)
                && (is_withdrawal || reply.received_at > message.received_at);
            (other != case
                && (outdates_correction || (may_change_correction && !reply.is_in(case))))
            .then_some(other)
        });

        for reply in replies {
            self.update(reply, |reply| reply.mark(case))?;
        }

        self.update(case, |stored| {
            stored.mail.versions.supersede(decision.superseded);
            stored.correct(case, &message, change, decision.due);
        })
    }

    /// Puts the message `id` into `case`, together with its own follow-ups.
    pub(super) fn move_message(&mut self, id: Digest, case: Digest) -> Result<(), Refused> {
        for other in self
            .cases
            .collect(|other, stored| stored.is_in(id).then_some(other))
        {
            self.update(other, |stored| {
                if other == case {
                    stored.take_out(id);
                } else {
                    stored.follow(id, case);
                }
            })?;
        }
        let now = self.now;
        self.update(id, |message| message.move_into(case, now))
    }

    /// Refuses to take the message `id` out of a case whose correction or withdrawal rests on it.
    pub(super) fn check_unused_in_home(&self, id: Digest) -> Result<(), Refused> {
        let home = self
            .get(id)?
            .mail
            .reply_to
            .and_then(|home| self.cases.get(home));
        if home.is_some_and(|home| home.mail.versions.rests_on(id)) {
            return Err(Refused::IN_USE);
        }
        Ok(())
    }

    fn check_filing(
        &self,
        id: Digest,
        message: &Case,
        action: FilingAction,
        case: Digest,
        is_in: bool,
    ) -> Result<(), Refused> {
        use FilingAction::{Correct, Discard, Dismiss, Move, NewOrder, Read, Withdraw};

        let target = self.cases.get(case);
        let is_order = target.is_some_and(|case| !case.mail.is_aside);
        match action {
            Read | Dismiss if !is_in => Err(Refused::NOT_IN_CASE),
            Correct | Withdraw | Move if !is_order => Err(Refused::NO_CASE),
            Correct | Withdraw if case != id && !is_in => Err(Refused::NOT_IN_CASE),
            Correct | Withdraw if target.is_some_and(Case::has_several_orders) => {
                Err(Refused::SEVERAL_ORDERS)
            }
            Move if case == id => Err(Refused::OWN_CASE),
            Move | Discard if !message.entries.is_empty() || !message.plan.is_empty() => {
                Err(Refused::ENTERED)
            }
            Move if message.is_in(case) => Ok(()),
            Dismiss if case != id && target.is_some_and(|case| case.mail.versions.rests_on(id)) => {
                Err(Refused::IN_USE)
            }
            Move | NewOrder | Discard => self.check_unused_in_home(id),
            _ => Ok(()),
        }
    }
}

//! Turns an event into effects. Each change of a case is a [`Effect::Save`] of its own, in an order
//! that keeps the records back if the desk crashes in between.
//!
//! ```text
//! arrival   files and e-mails that arrive, and cases that are deleted
//! reading   what clerks say about an e-mail
//! filing    what they do with a message
//! entry     the plan, the requests and the look-ups
//! sending   the e-mails to the authority
//! parts     what happens to one request
//! ```

mod arrival;
mod entry;
mod filing;
mod parts;
mod reading;
mod sending;

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_api::desk::Handover;
use bailiwick_casework::mail::messages::{Comment, OrderChange};
use bailiwick_types::{Digest, Name, RequestId, Timestamp};

use crate::findings::{Findings, Users};
use crate::lost::DisclosureCopy;
use crate::{Case, Cases, Change, Effect, Event, Refused};

/// The time for reviewers to agree to a hold, and for a clerk to confirm it.
const CONFIRMATION_TIME: Duration = Duration::from_hours(24);
const COMMENT_BYTES: usize = 4000;
/// The maximum number of comments on one case.
const COMMENTS: usize = 500;

/// Returns the name of the case's file with the call of a planned step.
pub fn planned_call(call: Digest) -> String {
    format!("plan-{call}")
}

/// Returns the name of the case's file with the call that has entered a request. It is kept until
/// the request is answered, so that a colleague can repeat it.
pub fn kept_call(request: RequestId) -> String {
    format!("call-{request}")
}

/// Returns the effects of an event. This is the only way in which a case changes.
///
/// # Errors
/// Refuses an event that cannot happen to the cases as they are.
pub fn apply(cases: &Cases, event: Event, now: Timestamp) -> Result<Vec<Effect>, Refused> {
    let mut work = Work {
        cases,
        changed: BTreeMap::new(),
        effects: Vec::new(),
        now,
    };
    match event {
        Event::Case(id, change) => work.change(id, change)?,
        Event::Part(request, change) => work.change_part(request, change)?,
        Event::Started => work.upgrade(),
        Event::Expired(kept) => work.expire(kept)?,
    }
    Ok(work.effects)
}

/// The effects of one event so far.
struct Work<'a> {
    /// The cases before the event.
    cases: &'a Cases,
    /// The cases that it has changed.
    changed: BTreeMap<Digest, Case>,
    effects: Vec<Effect>,
    now: Timestamp,
}

impl Work<'_> {
    fn get(&self, id: Digest) -> Result<&Case, Refused> {
        let case = self.changed.get(&id).or_else(|| self.cases.get(id));
        case.ok_or(Refused::NO_ARRIVAL)
    }

    fn save(&mut self, id: Digest, case: Case) {
        self.effects.push(Effect::Save(id, Box::new(case.clone())));
        self.changed.insert(id, case);
    }

    fn try_update(
        &mut self,
        id: Digest,
        change: impl FnOnce(&mut Case) -> Result<(), Refused>,
    ) -> Result<(), Refused> {
        let mut case = self.get(id)?.clone();
        change(&mut case)?;
        self.save(id, case);
        Ok(())
    }

    fn update(&mut self, id: Digest, change: impl FnOnce(&mut Case)) -> Result<(), Refused> {
        self.try_update(id, |case| {
            change(case);
            Ok(())
        })
    }

    /// Describes a decision that a person makes now, because of `message`.
    fn decided(&self, message: Digest, by: Name) -> OrderChange {
        OrderChange {
            message,
            by,
            at: self.now,
        }
    }

    fn change(&mut self, id: Digest, change: Change) -> Result<(), Refused> {
        let now = self.now;
        match change {
            Change::Arrived(case) => self.arrive(id, *case),
            Change::Uploaded(at) => self.upload_again(id, at),
            Change::Redelivered(title, mail) => self.redeliver(id, title, *mail),
            Change::Restored {
                case,
                taken_at,
                unread_in,
            } => self.restore(id, *case, taken_at, &unread_in),
            Change::Evicted if self.get(id)?.may_be_evicted() => self.delete(id),
            Change::Evicted => Err(Refused::IN_USE),
            Change::Stated(statement, by) => self.state(id, statement, by),
            Change::Compared { shown, changed } => self.compare(id, &shown, &changed),
            Change::Filed(decision) => self.file(id, decision),
            Change::Typed(notes) => self.update(id, |case| case.notes = notes),
            Change::Dated(at) => self.try_update(id, |case| case.correct_time(at, now)),
            Change::HandedOver(handover) => self.try_update(id, |case| case.hand_over(handover)),
            Change::Commented(text, by) => self.try_update(id, |case| case.comment(&text, by, now)),
            Change::Closed(by) => self.close(id, by),
            Change::Announced(jurisdiction, is_search) => self.update(id, |case| {
                case.mail.versions.missing.insert((jurisdiction, is_search));
            }),
            Change::Planned(steps) => self.plan(id, steps),
            Change::Submitted {
                call,
                period,
                is_too_large,
            } => self.submitted(id, call, period, is_too_large),
            Change::Abandoned(call, by) => self.abandon(id, call, by),
            Change::Traced(call, requests) => self.traced(id, call, &requests),
            Change::Entered(entry) => self.enter(id, *entry),
            Change::Retyped {
                outdated,
                by,
                only_in,
            } => self.retype(id, &outdated, by, only_in),
            Change::TakenOver {
                unsigned,
                by,
                steps,
            } => self.take_over(id, &unsigned, by, steps),
            Change::Stopped(request, was_answered) => self.stopped(id, request, was_answered),
            Change::LookedUp(request, findings) => self.looked_up(id, request, findings),
            Change::LeftOut {
                places,
                taken_back,
                by,
            } => self.leave_out(id, places, &taken_back, by),
            Change::Searched(summary) => self.update(id, |case| {
                case.searches
                    .retain(|known| known.request != summary.request);
                case.searches.push(summary);
            }),
            Change::Preserving => self.update(id, |case| {
                case.confirm_holds_by
                    .get_or_insert(now.plus(CONFIRMATION_TIME));
            }),
            Change::Preserved(hold) => self.update(id, |case| case.holds.push(hold)),
            Change::HoldsConfirmed => self.update(id, |case| case.confirm_holds_by = None),
            Change::Posted(dispatch) => self.post(id, *dispatch),
            Change::Delivered(mail, delivery) => self.advance(id, mail, delivery),
            Change::MailRefused(mail, reason) => self.note_refusal(id, mail, &reason),
            Change::FailuresNoted => self.update(id, Case::note_failures),
            Change::PassphraseGiven(by) => self.update(id, |case| case.note_passphrase(by, now)),
            Change::Reviewed(findings, copies) => self.review(id, findings, copies),
            Change::SecrecyExtended(asked, by) => {
                self.change_secrecy(id, |case| case.extend_secrecy(asked, by, now))
            }
            Change::ExtensionCancelled(index, by) => {
                self.change_secrecy(id, |case| case.cancel_extension(index, by))
            }
            Change::NoticeConfirmed(findings, users, by) => {
                self.confirm_notice(id, &findings, users, by)
            }
            Change::NoticeReported(notice, is_delivered) => {
                self.update(id, |case| case.note_delivery(notice, is_delivered))
            }
            Change::LostSettled => self.try_update(id, |case| case.settle_lost(now)),
            Change::Checked { basis, by } => {
                self.try_update(id, |case| case.note_check(basis, by, now))
            }
            Change::Tick => self.go_on(id),
        }
    }

    /// Most reviews find nothing new, and save nothing.
    fn review(
        &mut self,
        id: Digest,
        findings: Findings,
        copies: Vec<DisclosureCopy>,
    ) -> Result<(), Refused> {
        let known = self.get(id)?;
        let mut case = known.clone();
        let has_new_copy = case.notice.keep_copies(copies);
        case.note_findings(findings, self.now);
        if has_new_copy || (case.findings(), case.closed_at) != (known.findings(), known.closed_at)
        {
            self.save(id, case);
        }
        Ok(())
    }

    /// The case's other arrivals stop their notices, and have their secrecy worked out again.
    fn change_secrecy(
        &mut self,
        id: Digest,
        change: impl FnOnce(&mut Case) -> Result<(), Refused>,
    ) -> Result<(), Refused> {
        self.try_update(id, change)?;
        for (other, _) in self.cases.other_arrivals(id, |_| true) {
            self.update(other, |case| case.notice.reopen())?;
        }
        Ok(())
    }

    fn confirm_notice(
        &mut self,
        id: Digest,
        seen: &Findings,
        users: Users,
        by: Name,
    ) -> Result<(), Refused> {
        if self.get(id)?.findings() != Some(seen) {
            let reason = "the case has changed in the meantime: read it again";
            return Err(Refused::conflict("notice", "not_due", reason));
        }
        let now = self.now;
        self.try_update(id, |case| case.confirm_notice(id, users, by, now))
    }
}

impl Case {
    /// The approvers get the time of arrival with the first request.
    fn correct_time(&mut self, at: Timestamp, now: Timestamp) -> Result<(), Refused> {
        if at > now {
            return Err(Refused::input(
                "received_at",
                "future",
                "it is in the future",
            ));
        }
        if self.current_entries().next().is_some() {
            let reason = "the order has been entered, so its time of arrival is fixed";
            return Err(Refused::conflict("received_at", "conflict", reason));
        }
        self.set_received_at(at);
        Ok(())
    }

    /// Repeating a handover has no further effect.
    fn hand_over(&mut self, handover: Handover) -> Result<(), Refused> {
        if self.assignee != handover.from && self.assignee != handover.to {
            let reason = "a colleague has taken the case or handed it over in the meantime";
            return Err(Refused::conflict("from", "conflict", reason));
        }
        self.assignee = handover.to;
        Ok(())
    }

    /// A form that is sent twice adds one comment.
    fn comment(&mut self, text: &str, by: Name, at: Timestamp) -> Result<(), Refused> {
        let text = text.trim().to_owned();
        if !(1..=COMMENT_BYTES).contains(&text.len()) {
            return Err(Refused::input("text", "length", "outside 1 to 4,000 bytes"));
        }

        if self.comments.len() >= COMMENTS {
            return Err(Refused::conflict(
                "text",
                "length",
                "the case has 500 comments already",
            ));
        }

        let is_repeated = |last: &Comment| {
            (&last.by, &last.text) == (&by, &text) && at.since(last.at).as_secs() < 60
        };
        if !self.comments.last().is_some_and(is_repeated) {
            self.comments.push(Comment { by, at, text });
        }

        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_of_two_clerks_gets_a_case() {
        let name = |text: &str| text.parse::<Name>().ok();
        for (current, from, to, is_applied) in [
            ("", "", "mila", true),
            ("mila", "", "mila", true),
            ("mila", "", "noah", false),
            ("mila", "mila", "noah", true),
            ("noah", "mila", "", false),
            ("mila", "mila", "", true),
        ] {
            let mut handover = Handover::default();
            (handover.from, handover.to) = (name(from), name(to));
            let mut case = Case {
                assignee: name(current),
                ..Case::default()
            };
            assert_eq!(case.hand_over(handover).is_ok(), is_applied);
            assert_eq!(case.assignee, name(if is_applied { to } else { current }));
        }
    }
}

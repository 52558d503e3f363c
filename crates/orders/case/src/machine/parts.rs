//! Changes what is known about one request. Its part is stored with its case, or alone if it has
//! none.

use bailiwick_policy::Order;
use bailiwick_report::yearly::RequestFacts;
use bailiwick_types::{Digest, RequestId};

use super::{Work, kept_call};
use crate::correspondence::Dispatch;
use crate::part::Part;
use crate::{Case, Effect, EnteredOrder, PartChange, Refused, RequestKey};

impl Work<'_> {
    pub(super) fn change_part(
        &mut self,
        request: RequestKey,
        change: PartChange,
    ) -> Result<(), Refused> {
        let cases = self.cases;
        let now = self.now;
        if matches!(change, PartChange::Answered(_)) {
            for id in cases.entered_from(request.1) {
                self.update(id, |case| case.mail.versions.is_answered_by_hand = true)?;
                self.note_lost_requests(id)?;
            }
        }

        match &change {
            PartChange::TakenBack => self.reopen(request)?,
            PartChange::Settled | PartChange::Sent(_) | PartChange::Answered(_) => {
                let calls = self
                    .cases
                    .entered_from(request.1)
                    .map(|id| Effect::Discard(id, kept_call(request.1)));
                self.effects.extend(calls);
            }
            _ => {}
        }

        self.update_part(request, |part| match change {
            PartChange::Due => part.is_due = true,
            PartChange::Settled | PartChange::TakenBack => part.is_due = false,
            PartChange::Sent(by) | PartChange::Answered(by) => part.note_sent(&by, now),
            PartChange::Merged(other) => part.merge(&other),
            PartChange::Gathered => {}
            PartChange::TypedBy(program) => part.typed_by = Some(program),
            PartChange::Unasked(unasked) => part.unasked = unasked,
            PartChange::Corrected(at) => part.corrected_at = Some(at),
            PartChange::Reminded(id) => {
                part.reminders.insert(id);
            }
            PartChange::StillReminded(ids) => part.reminders.retain(|id| ids.contains(id)),
            PartChange::Booked { facts, order, case } => {
                part.facts = part.facts.take().or(facts);
                if let Some(facts) = &mut part.facts {
                    add_order(facts, order.as_deref());
                    if let Some((id, case)) = case.and_then(|id| Some((id, cases.get(id)?))) {
                        add_arrival(facts, id, case);
                    }
                }
            }
            PartChange::Listed(state, has_expired) => {
                let sent_at = part.sent_at();
                if let Some(facts) = &mut part.facts {
                    facts.set_state(state, has_expired);
                    facts.replied_at = facts.replied_at.or(sent_at);
                }
                part.forget_old(now);
            }
        })
    }

    /// Has the order entered again if `request` was the last one that could have answered it.
    fn reopen(&mut self, request: RequestKey) -> Result<(), Refused> {
        let cases = self.cases;
        for id in cases.entered_from(request.1) {
            self.update(id, |case| {
                case.mail.versions.taken_back.insert(request.1);
            })?;

            let case = self.get(id)?;
            let is_sent = |entry: &EnteredOrder| {
                cases
                    .part(entry.request)
                    .is_some_and(|part| part.sent.is_some())
            };

            if case.current_entries().any(is_sent)
                && (case.mail.versions.is_answered_by_hand
                    || case.mail.dispatches.iter().any(Dispatch::has_result))
            {
                self.note_lost_requests(id)?;
            }

            let case = self.get(id)?;
            let serves = |other: RequestId| {
                cases
                    .part(other)
                    .is_some_and(|part| part.sent.is_some() || (part.is_due && other != request.1))
            };
            if case
                .current_entries()
                .any(|entry| entry.request == request.1)
                && !case.current_entries().any(|entry| serves(entry.request))
                && !case.mail.versions.is_withdrawn()
                && case.holds.is_empty()
            {
                self.update(id, |case| case.mail.versions.is_reopened = true)?;
            }

            self.effects.push(Effect::Discard(id, kept_call(request.1)));
        }

        Ok(())
    }

    /// Records that the case `id` lacks the requests that were taken back.
    pub(super) fn note_lost_requests(&mut self, id: Digest) -> Result<(), Refused> {
        let lost = self.get(id)?.lost_requests();
        if lost.is_empty() {
            return Ok(());
        }
        self.update(id, |case| case.mail.versions.missing.extend(lost))
    }

    /// Returns a request's lone part, as this event has left it so far.
    fn lone(&self, request: RequestId) -> Option<Part> {
        let saved = self.effects.iter().rev().find_map(|effect| match effect {
            Effect::SaveLone(key, part) if key.1 == request => Some(part.as_deref()),
            _ => None,
        });
        saved
            .unwrap_or_else(|| self.cases.lone().get(&request))
            .cloned()
    }

    /// Changes a part. A lone one moves into its case if there is one now.
    pub(super) fn update_part(
        &mut self,
        request: RequestKey,
        change: impl FnOnce(&mut Part),
    ) -> Result<(), Refused> {
        let has_entry = |case: &Case| case.entries.iter().any(|entry| entry.request == request.1);
        let new_home = || {
            self.changed
                .iter()
                .find_map(|(id, case)| has_entry(case).then_some(*id))
        };
        let home = self.cases.home(request.1).or_else(new_home);
        let held = home.and_then(|id| self.get(id).ok()?.parts.get(&request.1).cloned());

        let lone = self.lone(request.1);
        let mut part = held
            .clone()
            .or_else(|| lone.clone())
            .unwrap_or_else(|| Part::new(request.0));
        if part.jurisdiction != request.0 {
            return Err(Refused::NO_ARRIVAL);
        }
        if let Some(lone) = &lone {
            part.merge(lone);
        }

        change(&mut part);

        // An empty part is not stored, and a part that has a case is no longer stored alone.
        let mut part = if part.is_empty() { None } else { Some(part) };
        if let Some(id) = home {
            let part = part.take();
            if part != held {
                self.update(id, |case| {
                    case.parts.remove(&request.1);
                    case.parts.extend(part.map(|part| (request.1, part)));
                })?;
            }
        }

        if part != lone {
            self.effects
                .push(Effect::SaveLone(request, part.map(Box::new)));
        }

        Ok(())
    }

    /// Forgets whatever the parts have kept for long enough.
    pub(super) fn forget_old_parts(&mut self) -> Result<(), Refused> {
        let cases = self.cases;
        let now = self.now;
        for (request, part) in cases.parts() {
            let mut kept = part.clone();
            kept.forget_old(now);
            if kept != *part {
                self.update_part((part.jurisdiction, *request), |part| part.forget_old(now))?;
            }
        }
        Ok(())
    }
}

fn add_order(facts: &mut RequestFacts, order: Option<&Order>) {
    if let Some(order) = order
        && facts.case_type.is_none()
    {
        facts.case_type = Some(order.case_type.to_string());
        facts.set_instrument(&order.instrument);
    }
}

/// If an order arrived twice, the first arrival counts. Its e-mails are read anew each time,
/// because one may have bounced.
fn add_arrival(facts: &mut RequestFacts, id: Digest, case: &Case) {
    facts.order_ids.insert(id);
    if facts
        .arrived_at
        .is_none_or(|known| case.received_at <= known)
    {
        facts.arrived_at = Some(case.received_at);
        facts.acknowledged_at = case.mail.first_sent(true);
        facts.written_at = case.mail.first_sent(false);
    }
}

//! Enters an order. The plan is saved before its first request is sent, and a step leaves it only
//! after the request has been recorded. An interrupted entry therefore goes on with the same calls.

use bailiwick_casework::entry_plan::Period;
use bailiwick_casework::standing::{Finding, Whereabouts};
use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Jurisdiction, Name, RequestId};

use super::{Work, planned_call};
use crate::plan::{Step, add_findings};
use crate::reading::ReadingState;
use crate::{Effect, EnteredOrder, Entry, PartChange, Refused, RequestKey};

impl Work<'_> {
    /// Adds the unfinished effects of the case `id`. A jurisdiction gets no new request while it
    /// may have an outdated one, because the vaults could give that one back with its approvals.
    pub(super) fn go_on(&mut self, id: Digest) -> Result<(), Refused> {
        let case = self.get(id)?;
        let versions = &case.mail.versions;
        let mut effects = Vec::new();
        for (request, change) in &versions.to_stop {
            let reason = if versions.retyped.contains(&request.1) {
                "the order was entered again with changes"
            } else if versions.taken_over.contains(&request.1) {
                "a colleague has taken the order over"
            } else if versions
                .corrections
                .iter()
                .any(|correction| correction.change == *change)
            {
                "the authority has corrected the order"
            } else if versions.is_withdrawn() {
                "the authority has withdrawn the order"
            } else {
                "its entry was cancelled"
            };

            effects.push(Effect::Stop(*request, reason, change.clone()));
        }

        let cancelled = || case.plan.iter().filter(|step| step.cancelled.is_some());
        effects.extend(cancelled().cloned().map(Effect::Trace));

        let is_free = |step: &&Step| {
            let stopping = versions.to_stop.iter().map(|(request, _)| request.0);
            cancelled()
                .map(|other| other.jurisdiction)
                .chain(stopping)
                .all(|jurisdiction| jurisdiction != step.jurisdiction)
        };
        effects.extend(case.planned().filter(is_free).cloned().map(Effect::Submit));
        self.effects.extend(effects);

        Ok(())
    }

    /// A step that is planned already goes on where it was, and so does a colleague's for the same
    /// text.
    pub(super) fn plan(&mut self, id: Digest, mut steps: Vec<Step>) -> Result<(), Refused> {
        if self.get(id)?.mail.versions.is_withdrawn() {
            return Err(Refused::WITHDRAWN);
        }

        let Some(change) = steps
            .first()
            .map(|step| self.decided(id, step.by.id.clone()))
        else {
            return Ok(());
        };

        self.update(id, |case| {
            let goes_on = |old: &Step| {
                steps
                    .iter()
                    .any(|new| new.is_like(old) || (new.order == old.order && new.by != old.by))
            };
            case.abandon_steps(&change, |old| !goes_on(old), &steps);
            steps.retain(|new| !case.planned().any(|old| old.part() == new.part()));

            case.plan.extend(steps);
        })?;

        self.go_on(id)
    }

    pub(super) fn submitted(
        &mut self,
        id: Digest,
        call: Digest,
        period: Option<Period>,
        is_too_large: bool,
    ) -> Result<(), Refused> {
        let is_sent = |step: &Step| {
            step.call == call && step.cancelled.is_none() && step.periods.first() == period.as_ref()
        };
        self.update(id, |case| {
            case.plan
                .retain_mut(|step| !is_sent(step) || step.advance(is_too_large))
        })?;
        self.discard_call(id, call)?;
        self.go_on(id)
    }

    pub(super) fn abandon(&mut self, id: Digest, call: Digest, by: Name) -> Result<(), Refused> {
        let change = self.decided(id, by);
        self.update(id, |case| {
            case.abandon_steps(&change, |step| step.call == call, &[]);
        })?;
        self.go_on(id)
    }

    /// Has the requests stopped that a cancelled step has created without the desk learning of it.
    pub(super) fn traced(
        &mut self,
        id: Digest,
        call: Digest,
        requests: &[RequestId],
    ) -> Result<(), Refused> {
        let cases = self.cases;
        let is_unknown = |request: &&RequestId| cases.entered_from(**request).next().is_none();
        self.update(id, |case| {
            for step in case
                .plan
                .extract_if(.., |step| step.call == call && step.cancelled.is_some())
            {
                let keys = requests
                    .iter()
                    .filter(is_unknown)
                    .map(|request| (step.jurisdiction, *request));
                case.mail
                    .versions
                    .to_stop
                    .extend(keys.filter_map(|key| Some((key, step.cancelled.clone()?))));
            }
        })?;
        self.discard_call(id, call)?;

        self.go_on(id)
    }

    fn discard_call(&mut self, id: Digest, call: Digest) -> Result<(), Refused> {
        if self.get(id)?.plan.iter().all(|step| step.call != call) {
            self.effects.push(Effect::Discard(id, planned_call(call)));
        }
        Ok(())
    }

    pub(super) fn enter(&mut self, id: Digest, entry: Entry) -> Result<(), Refused> {
        let request = entry.request;
        let now = self.now;
        let is_harmless = self.is_harmless(id);
        let by = entry
            .clerk
            .clone()
            .or_else(|| Some(self.get(id).ok()?.plan.first()?.by.id.clone()));
        let change = by.map(|by| self.decided(id, by));

        let text = entry
            .order
            .as_ref()
            .map(|order| sha256(order.order.as_bytes()));

        // The reply is due from the moment at which the case has the request.
        if !self.cases.is_unattended {
            self.change_part(request, PartChange::Due)?;
        }

        self.update(id, |case| {
            if case.entries.is_empty() && case.assignee.is_none() {
                case.assignee = entry.clerk;
            }
            if is_harmless {
                case.set_reading_state(ReadingState::Closed);
            }

            let is_current = case.mail.versions.count() == entry.corrections;

            // An older plan must not replace the text that has just been entered.
            if is_current && let Some((change, text)) = change.zip(text) {
                case.cancel_steps(&change, |step| step.order != text);
            }

            case.mail.requests.insert(request.1);
            let versions = &mut case.mail.versions;
            if entry.is_signed {
                versions.signed.insert(request.1);
            }
            versions.note_entry(entry.corrections, entry.order.as_ref().map(|_| request));
            if is_current && !case.notes.preservation {
                entry.places.add_to(request.0, &mut versions.whereabouts);
            }

            case.note_entry(entry.order, now);

            // The letter knows nothing of a request that was entered outside the case.
            if case.request_keys().contains(&request) {
                case.mail
                    .versions
                    .missing
                    .remove(&(request.0, entry.is_search));
            }
        })?;

        self.change_part(request, PartChange::Gathered)
    }

    /// Replaces the `outdated` requests. If the changed order is entered `only_in` one
    /// jurisdiction, the case waits for the others.
    pub(super) fn retype(
        &mut self,
        id: Digest,
        outdated: &[(RequestKey, bool)],
        by: Name,
        only_in: Option<Jurisdiction>,
    ) -> Result<(), Refused> {
        self.stop_answers(id)?;
        let change = self.decided(id, by);
        self.update(id, |case| {
            // The desk must not go on entering the earlier text by itself.
            let is_outdated =
                |entry: &&EnteredOrder| outdated.iter().any(|(key, _)| key.1 == entry.request);
            let texts: Vec<Digest> = case
                .entries
                .iter()
                .filter(is_outdated)
                .map(|entry| sha256(entry.order.as_bytes()))
                .collect();
            case.abandon_steps(&change, |step| texts.contains(&step.order), &[]);

            let versions = &mut case.mail.versions;
            for (key, was_search) in outdated {
                // Another call for the same entry may have come first.
                if !versions.replaced.insert(key.1) {
                    continue;
                }

                versions.retyped.insert(key.1);
                versions.whereabouts = Whereabouts::default();
                versions.to_stop.push((*key, change.clone()));
                case.searches.retain(|search| search.request != key.1);

                match only_in {
                    None => versions.missing.clear(),
                    Some(entered) if entered == key.0 => {}
                    Some(_) => {
                        versions.missing.insert((key.0, *was_search));
                    }
                }
            }

            let has_lost_all = case.current_entries().next().is_none();
            case.mail.versions.is_reopened |= has_lost_all;
        })?;

        self.go_on(id)
    }

    /// Only the clerk who has entered a request can sign its transcription, so a colleague needs a
    /// new one.
    pub(super) fn take_over(
        &mut self,
        id: Digest,
        unsigned: &[RequestKey],
        by: Name,
        steps: Vec<Step>,
    ) -> Result<(), Refused> {
        let case = self.get(id)?;
        let is_current =
            |key: &RequestKey| case.current_entries().any(|entry| entry.request == key.1);
        if unsigned.is_empty()
            || !unsigned.iter().all(is_current)
            || case.mail.versions.is_withdrawn()
        {
            return Err(Refused::NOT_UNSIGNED);
        }

        let change = self.decided(id, by.clone());
        self.update(id, |case| {
            // The replacement gives the case's calls other ids, so the steps of the absent clerk
            // cannot go on.
            case.abandon_steps(&change, |_| true, &steps);
            let versions = &mut case.mail.versions;
            for entry in case
                .entries
                .iter()
                .filter(|entry| unsigned.contains(&(entry.jurisdiction, entry.request)))
            {
                versions.replaced.insert(entry.request);
                versions.taken_over.insert(entry.request);
                versions
                    .to_stop
                    .push(((entry.jurisdiction, entry.request), change.clone()));
                versions
                    .missing
                    .insert((entry.jurisdiction, entry.is_search));
            }

            let has_lost_all = case.current_entries().next().is_none();
            case.mail.versions.is_reopened = has_lost_all;
            case.assignee = Some(by);
            case.plan.extend(steps);
        })?;

        self.go_on(id)
    }

    pub(super) fn stopped(
        &mut self,
        id: Digest,
        request: RequestKey,
        was_answered: bool,
    ) -> Result<(), Refused> {
        // A trace knows a lost request only by its reference, which several orders can share. If
        // it has found that of another order, then that order must be entered again.
        let case = self.get(id)?;
        let is_own =
            case.request_keys().contains(&request) || case.mail.requests.contains(&request.1);
        if is_own || was_answered {
            self.change_part(request, PartChange::Settled)?;
        } else {
            self.change_part(request, PartChange::TakenBack)?;
        }

        self.update(id, |case| {
            let versions = &mut case.mail.versions;
            versions.to_stop.retain(|(other, _)| *other != request);
            versions.has_answered_request |= was_answered;
        })?;
        self.go_on(id)
    }

    pub(super) fn looked_up(
        &mut self,
        id: Digest,
        request: RequestId,
        findings: Vec<(Jurisdiction, String, Finding)>,
    ) -> Result<(), Refused> {
        // The order may have been corrected in the meantime.
        if findings.is_empty() || self.get(id)?.mail.versions.is_replaced(request) {
            return Ok(());
        }
        self.update(id, |case| {
            add_findings(&mut case.mail.versions.whereabouts, findings)
        })
    }

    pub(super) fn leave_out(
        &mut self,
        id: Digest,
        left_out: Vec<Jurisdiction>,
        taken_back: &[Jurisdiction],
        by: Name,
    ) -> Result<(), Refused> {
        let change = self.decided(id, by);
        self.try_update(id, |case| {
            let missing = case.missing_parts();
            let is_known = |jurisdiction: &Jurisdiction| {
                case.mail
                    .versions
                    .whereabouts
                    .left_out
                    .contains(jurisdiction)
                    || missing
                        .iter()
                        .any(|part| part.jurisdiction == *jurisdiction)
                    || case
                        .planned()
                        .any(|step| step.jurisdiction == *jurisdiction)
                    || taken_back.contains(jurisdiction)
            };
            if let Some(jurisdiction) = left_out.iter().find(|jurisdiction| !is_known(jurisdiction))
            {
                let reason = format!("the order lacks no request in {jurisdiction}");
                return Err(Refused::input("leave_out", "not_missing", &reason));
            }

            case.cancel_steps(&change, |step| left_out.contains(&step.jurisdiction));
            let versions = &mut case.mail.versions;
            versions
                .missing
                .retain(|(jurisdiction, _)| !left_out.contains(jurisdiction));
            versions.whereabouts.left_out.extend(left_out);
            Ok(())
        })
    }

    /// An arrival that has requests is closed automatically when they are finished.
    pub(super) fn close(&mut self, id: Digest, by: Name) -> Result<(), Refused> {
        let change = self.decided(id, by);
        let is_harmless = self.is_harmless(id);
        self.update(id, |case| {
            if case.is_waiting() || case.mail.versions.is_reopened {
                case.closed_at = Some(change.at);
                case.mail.versions.end_wait();
                case.mail.versions.missing.clear();
                case.cancel_steps(&change, |_| true);
                if is_harmless {
                    case.set_reading_state(ReadingState::Closed);
                }
            }
        })
    }
}

//! Takes the e-mails to an authority, and records what becomes of them. A request counts as
//! answered only while its e-mail has been sent and has not bounced.

use bailiwick_casework::mail::{Delivery, MailKind};
use bailiwick_types::{Digest, Name, Timestamp};

use super::Work;
use crate::correspondence::Dispatch;
use crate::{Case, Effect, PartChange, Refused};

impl Work<'_> {
    pub(super) fn post(&mut self, id: Digest, mut dispatch: Dispatch) -> Result<(), Refused> {
        if self
            .cases
            .find_dispatch(|sent| sent.mail.id == dispatch.mail.id)
            .is_some()
        {
            return Err(Refused::REPEATED);
        }

        let case = self.get(id)?;
        if !case.entries.is_empty() && self.cases.unchecked_since(id).is_some() {
            return Err(Refused::UNCHECKED);
        }

        let versions = &case.mail.versions;
        if (dispatch.has_result() && (versions.is_withdrawn() || versions.awaits_entry()))
            || dispatch
                .completes
                .iter()
                .any(|((_, request), _)| versions.is_replaced(*request))
        {
            return Err(Refused::ORDER_CHANGED);
        }
        if self.cases.is_held_back(id, &dispatch) {
            return Err(Refused::UNREAD);
        }

        // A second answer would have another passphrase.
        if dispatch
            .completes
            .iter()
            .any(|((_, request), _)| case.is_sending(*request, self.now))
        {
            return Err(Refused::BEING_SENT);
        }

        dispatch.needs_call = dispatch.mail.kind == MailKind::AnswerWithPassphrase;
        self.update(id, |case| case.mail.dispatches.push(dispatch))
    }

    /// Takes back a case's answers that the mail system has not taken yet.
    pub(super) fn stop_answers(&mut self, id: Digest) -> Result<(), Refused> {
        let dispatches = self.get(id).map_or(&[][..], |case| &case.mail.dispatches);
        let answers: Vec<Digest> = dispatches
            .iter()
            .filter(|sent| sent.has_result())
            .map(|sent| sent.mail.id)
            .collect();

        for answer in answers {
            self.advance(id, answer, Delivery::Failed)?;
        }
        Ok(())
    }

    /// Records that a waiting e-mail has failed, with the mail system's reason.
    pub(super) fn note_refusal(
        &mut self,
        id: Digest,
        mail: Digest,
        reason: &str,
    ) -> Result<(), Refused> {
        self.update(id, |case| {
            for dispatch in &mut case.mail.dispatches {
                if dispatch.mail.id == mail && dispatch.is_waiting() {
                    dispatch.mail.refusal = Some(reason.to_owned());
                }
            }
        })?;
        self.advance(id, mail, Delivery::Failed)
    }

    /// Records that an e-mail has got as far as `delivery`, unless it has got further. The e-mail's
    /// own state is saved last, so that a crash leads to the same steps again.
    pub(super) fn advance(
        &mut self,
        id: Digest,
        mail: Digest,
        delivery: Delivery,
    ) -> Result<(), Refused> {
        let dispatches = self.get(id)?.mail.dispatches.iter().cloned();
        let (own, others): (Vec<Dispatch>, Vec<Dispatch>) =
            dispatches.partition(|sent| sent.mail.id == mail);
        let Some(own) = own.first().filter(|own| own.mail.delivery < delivery) else {
            return Ok(());
        };
        if delivery == Delivery::Sent && own.has_result() {
            self.note_lost_requests(id)?;
        }

        for (request, is_reply) in own.completes.iter().copied() {
            let is_answered_otherwise = others.iter().any(|other| {
                other.is_delivered() && other.completes.iter().any(|(key, _)| *key == request)
            });
            match delivery {
                Delivery::Sent | Delivery::Confirmed if !own.is_delivered() => {
                    let by = if is_reply { own.mail.by.clone() } else { None };
                    self.change_part(request, by.map_or(PartChange::Settled, PartChange::Sent))?;
                }
                Delivery::Bounced if !is_answered_otherwise => {
                    self.update_part(request, |part| part.note_bounce())?
                }
                _ => {}
            }
        }

        let now = self.now;
        self.update(id, |case| {
            for dispatch in case
                .mail
                .dispatches
                .iter_mut()
                .filter(|sent| sent.mail.id == mail)
            {
                dispatch.mail.delivery = delivery;
                dispatch.mail.changed_at = now;
            }
        })?;
        self.effects.push(Effect::Discard(id, mail.to_string()));

        Ok(())
    }
}

impl Case {
    pub(super) fn note_failures(&mut self) {
        for dispatch in &mut self.mail.dispatches {
            dispatch.is_noted |= dispatch.is_open_failure();
        }
    }

    pub(super) fn note_passphrase(&mut self, by: Name, now: Timestamp) {
        if self.mail.dispatches.iter().any(|sent| sent.needs_call) {
            self.mail.passphrase_calls.push((by, now));
        }
        for dispatch in &mut self.mail.dispatches {
            dispatch.needs_call = false;
        }
    }
}

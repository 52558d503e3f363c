//! Hands the waiting e-mails to the mail service, and reports what becomes of them.

use std::io;
use std::time::{Duration, Instant};

use bailiwick_answer::Language;
use bailiwick_case::Change;
use bailiwick_case::correspondence::Dispatch;
use bailiwick_casework::mail::Delivery;
use bailiwick_casework::mail::service::{Outcome, Outgoing, Report};
use bailiwick_locks::lock;
use bailiwick_types::{Digest, Timestamp};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::Mailroom;
use crate::texts::outgoing as text;

pub(super) const RETRY_AFTER: Duration = Duration::from_secs(30);

/// Returns the subject of every e-mail about a case.
pub(super) fn subject(language: Language, number: &str) -> String {
    let name = language.of(text::OUR_CASE);
    format!("{name} {number}")
}

impl Mailroom {
    /// Finds an e-mail to an authority, and returns it with the id of its case.
    pub(super) fn find_dispatch(
        &self,
        is_wanted: impl Fn(&Dispatch) -> bool,
    ) -> Option<(Digest, Dispatch)> {
        self.inbox.look(|cases| {
            let (case_id, dispatch) = cases.find_dispatch(is_wanted)?;
            Some((case_id, dispatch.clone()))
        })
    }

    /// Adds a clerk's e-mail to a case, unless it must not be sent.
    pub(super) fn post(&self, case_id: Digest, dispatch: Dispatch, file: &[u8]) -> io::Result<()> {
        let _state = lock(&self.state);
        let id = dispatch.mail.id;
        let now = dispatch.mail.at;

        // A repeated form is refused, and must not replace the attachment of the first.
        let is_new = self.find_dispatch(|known| known.mail.id == id).is_none();
        if is_new {
            self.inbox.write(case_id, &id.to_string(), file)?;
        }

        let posted = self
            .inbox
            .change(case_id, Change::Posted(Box::new(dispatch)), now);
        if is_new && posted.is_err() {
            self.inbox.remove_file(case_id, &id.to_string())?;
        }
        posted
    }

    /// Adds an announcement to one of the provider's own people. It replaces an unsent one with its
    /// subject.
    pub(crate) fn announce(&self, announcement: Outgoing) {
        let announcements = &mut lock(&self.state).announcements;
        announcements.retain(|unsent| {
            (&unsent.to, &unsent.subject) != (&announcement.to, &announcement.subject)
        });
        announcements.push(announcement);
    }

    /// Lets an e-mail wait, so that others can go first.
    pub(super) fn defer(&self, id: Digest, now: Timestamp) {
        lock(&self.state).retry_at.insert(id, now.plus(RETRY_AFTER));
    }

    /// Records the mail service's report, and returns the next e-mail to send. That e-mail keeps
    /// waiting until a report names it.
    pub(super) fn exchange(&self, report: Report, now: Timestamp) -> io::Result<Option<Outgoing>> {
        *lock(&self.last_report) = (Instant::now(), report.faults);
        let mut state = lock(&self.state);
        state.retry_at.retain(|_, at| now < *at);

        match report.attempt {
            None => {}
            Some((id, Outcome::Deferred)) => drop(state.retry_at.insert(id, now.plus(RETRY_AFTER))),
            Some((id, outcome)) => {
                state
                    .announcements
                    .retain(|announcement| announcement.id != id);

                if let Some((case_id, _)) = self.find_dispatch(|dispatch| dispatch.mail.id == id) {
                    let change = match (outcome, report.refusal) {
                        (Outcome::Accepted, _) => Change::Delivered(id, Delivery::Sent),
                        (_, Some(reason)) => Change::MailRefused(id, reason),
                        (_, None) => Change::Delivered(id, Delivery::Failed),
                    };
                    self.inbox.change(case_id, change, now)?;
                }
            }
        }

        while let Some((case_id, late)) =
            self.find_dispatch(|dispatch| dispatch.is_waiting() && dispatch.expires_at() <= now)
        {
            self.advance(case_id, late.mail.id, Delivery::Failed, now)?;
        }

        let is_due = |id: &Digest| !state.retry_at.contains_key(id);
        let announcement = state
            .announcements
            .iter()
            .find(|announcement| is_due(&announcement.id));

        let next = self.inbox.look(|cases| {
            cases
                .dispatches()
                .filter(|(case, dispatch)| {
                    dispatch.is_waiting()
                        && is_due(&dispatch.mail.id)
                        && !cases.is_held_back(*case, dispatch)
                })
                .min_by_key(|(_, dispatch)| dispatch.expires_at())
                .map(|(case, dispatch)| (case, dispatch.clone()))
        });
        if announcement.is_some() {
            return Ok(announcement.cloned());
        }
        let Some((case_id, Dispatch { mail, .. })) = &next else {
            return Ok(None);
        };

        let id = mail.id;
        let to = mail.to.clone();
        let attachment = match mail.kind.file_name() {
            None => None,
            Some(name) => match self.inbox.read(*case_id, &id.to_string()) {
                Ok(file) => Some((name.to_owned(), BASE64_STANDARD.encode(file))),
                Err(error) => {
                    tracing::warn!(%error, "cannot read the attachment of an e-mail");
                    return self
                        .advance(*case_id, id, Delivery::Failed, now)
                        .map(|()| None);
                }
            },
        };

        Ok(next.map(|(_, dispatch)| Outgoing {
            id,
            to,
            subject: dispatch.subject,
            text: dispatch.text,
            in_reply_to: dispatch.in_reply_to,
            attachment,
        }))
    }

    /// Records that an e-mail has got as far as `delivery`, unless it has got further.
    pub(super) fn advance(
        &self,
        case_id: Digest,
        id: Digest,
        delivery: Delivery,
        now: Timestamp,
    ) -> io::Result<()> {
        self.inbox
            .change(case_id, Change::Delivered(id, delivery), now)
    }
}

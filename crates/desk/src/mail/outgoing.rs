//! Keeps the e-mails that wait for the mail service, and records what becomes of them. A request
//! counts as answered only while its e-mail has been sent and has not bounced.

use std::io;
use std::time::{Duration, Instant};

use axum::http::StatusCode;
use bailiwick_answer::Language;
use bailiwick_casework::mail::service::{Outcome, Outgoing, Report};
use bailiwick_casework::mail::{Delivery, MailKind};
use bailiwick_service::http::Problem;
use bailiwick_types::{Digest, Timestamp};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::{Mailroom, lock};
use crate::case::correspondence::{Dispatch, MailRecord};
use crate::case::notice::unchecked;
use crate::part::Part;
use crate::texts::outgoing as text;

/// How long a clerk's e-mail may wait. A request can be recalled at any time, and that is checked
/// only when the clerk sends the answer.
pub(super) const CLERKS_PATIENCE: Duration = Duration::from_secs(10 * 60);
/// How long an acknowledgement may wait.
const PATIENCE: Duration = Duration::from_secs(24 * 3600);
pub(super) const RETRY_AFTER: Duration = Duration::from_secs(30);

/// The reason that the desk does not send a clerk's e-mail.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum NotPosted {
    /// The desk has an e-mail with the same id.
    Repeated,
    /// The e-mail gives or denies records, and no clerk has read a reply about its case.
    UnreadReply,
    /// The authority has corrected or withdrawn the order that the e-mail answers.
    OrderChanged,
    /// The case was restored from a backup, and no clerk has checked it.
    Unchecked,
}

impl From<NotPosted> for Problem {
    fn from(reason: NotPosted) -> Self {
        let (field, code, reason) = match reason {
            NotPosted::Unchecked => return unchecked(),
            NotPosted::Repeated => (
                "id",
                "mailed_before",
                "this form has been sent before: see the case's page",
            ),
            NotPosted::OrderChanged => (
                "file",
                "order_changed",
                "the authority has corrected or withdrawn the order: see the case's page",
            ),
            NotPosted::UnreadReply => (
                "file",
                "conflict",
                "an e-mail about this case is unread: see the case's page",
            ),
        };
        Self::new(StatusCode::CONFLICT, field, code, reason)
    }
}

/// Returns the subject of every e-mail about a case.
pub(super) fn subject(language: Language, number: &str) -> String {
    let name = language.of(text::OUR_CASE);
    format!("{name} {number}")
}

impl Dispatch {
    fn is_waiting(&self) -> bool {
        self.mail.delivery == Delivery::Waiting
    }

    fn is_delivered(&self) -> bool {
        matches!(self.mail.delivery, Delivery::Sent | Delivery::Confirmed)
    }

    fn expires_at(&self) -> Timestamp {
        self.mail.at.plus(match self.mail.kind {
            MailKind::Acknowledgement => PATIENCE,
            _ => CLERKS_PATIENCE,
        })
    }
}

impl MailRecord {
    /// Returns when the automatic acknowledgement, or else the first of the clerks' e-mails, was
    /// sent. An e-mail that failed or bounced does not count.
    pub(crate) fn first_sent(&self, is_automatic: bool) -> Option<Timestamp> {
        self.dispatches
            .iter()
            .filter(|it| {
                it.is_delivered() && is_automatic == (it.mail.kind == MailKind::Acknowledgement)
            })
            // A confirmation overwrites `changed_at`, but a clerk's e-mail never waits for long.
            .map(|it| {
                if is_automatic {
                    it.mail.changed_at
                } else {
                    it.mail.at
                }
            })
            .min()
    }
}

impl Mailroom {
    fn dispatches(&self, is_wanted: impl Fn(&Dispatch) -> bool) -> Vec<(Digest, Dispatch)> {
        self.inbox
            .select(|arrival| arrival.mail.dispatches.iter().any(&is_wanted))
            .into_iter()
            .flat_map(|(id, arrival)| arrival.mail.dispatches.into_iter().map(move |it| (id, it)))
            .filter(|(_, dispatch)| is_wanted(dispatch))
            .collect()
    }

    /// Returns an e-mail to an authority, after the id of its arrival.
    pub(super) fn find_dispatch(
        &self,
        is_wanted: impl Fn(&Dispatch) -> bool,
    ) -> Option<(Digest, Dispatch)> {
        self.dispatches(is_wanted).pop()
    }

    /// Adds a clerk's e-mail to an arrival, unless it must not be sent.
    pub(super) fn post(
        &self,
        arrival: Digest,
        dispatch: Dispatch,
        file: &[u8],
    ) -> io::Result<Result<(), NotPosted>> {
        let _state = lock(&self.state);
        let id = dispatch.mail.id;
        if self.find_dispatch(|it| it.mail.id == id).is_some() {
            return Ok(Err(NotPosted::Repeated));
        }
        let case = self.inbox.get(arrival).ok_or(io::ErrorKind::NotFound)?;
        if !case.entries.is_empty() && self.inbox.unchecked_since(arrival).is_some() {
            return Ok(Err(NotPosted::Unchecked));
        }
        let versions = &case.mail.versions;
        let mut answered = dispatch.completes.iter();
        if (dispatch.has_result() && (versions.is_withdrawn() || versions.awaits_entry()))
            || answered.any(|((_, request), _)| versions.is_replaced(*request))
        {
            return Ok(Err(NotPosted::OrderChanged));
        }
        if self.is_held_back(arrival, &dispatch) {
            return Ok(Err(NotPosted::UnreadReply));
        }
        self.inbox.write(arrival, &id.to_string(), file)?;
        self.inbox
            .update(arrival, |stored| stored.mail.dispatches.push(dispatch))?;
        Ok(Ok(()))
    }

    /// Adds an announcement to one of the provider's own people. It replaces an unsent one with its subject.
    pub(crate) fn announce(&self, announcement: Outgoing) {
        let announcements = &mut lock(&self.state).announcements;
        announcements
            .retain(|it| (&it.to, &it.subject) != (&announcement.to, &announcement.subject));
        announcements.push(announcement);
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
                if let Some((arrival, _)) = self.find_dispatch(|it| it.mail.id == id) {
                    let delivery = match outcome {
                        Outcome::Accepted => Delivery::Sent,
                        _ => Delivery::Failed,
                    };
                    self.advance(arrival, id, delivery, now)?;
                }
            }
        }
        for (arrival, late) in self.dispatches(|it| it.is_waiting() && it.expires_at() <= now) {
            self.advance(arrival, late.mail.id, Delivery::Failed, now)?;
        }
        let is_due = |id: &Digest| !state.retry_at.contains_key(id);
        let announcement = state
            .announcements
            .iter()
            .find(|announcement| is_due(&announcement.id));
        let next = self
            .dispatches(|it| it.is_waiting() && is_due(&it.mail.id))
            .into_iter()
            .filter(|(case, dispatch)| !self.is_held_back(*case, dispatch))
            .min_by_key(|(_, dispatch)| dispatch.expires_at());
        let Some((arrival, Dispatch { mail, .. })) =
            next.as_ref().filter(|_| announcement.is_none())
        else {
            return Ok(announcement.cloned());
        };
        let (id, to) = (mail.id, mail.to.clone());
        let attachment = match mail.kind.file_name() {
            None => None,
            Some(name) => match self.inbox.read(*arrival, &id.to_string()) {
                Ok(file) => Some((name.to_owned(), BASE64_STANDARD.encode(file))),
                Err(error) => {
                    tracing::warn!(%error, "cannot read the attachment of an e-mail");
                    return self
                        .advance(*arrival, id, Delivery::Failed, now)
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

    /// Records that an e-mail has got as far as `delivery`, unless it has got further. The e-mail's
    /// own state is written last, so that a crash leads to the same steps again.
    pub(super) fn advance(
        &self,
        arrival: Digest,
        id: Digest,
        delivery: Delivery,
        now: Timestamp,
    ) -> io::Result<()> {
        let stored = self.inbox.get(arrival).ok_or(io::ErrorKind::NotFound)?;
        let (own, others): (Vec<Dispatch>, Vec<Dispatch>) = stored
            .mail
            .dispatches
            .into_iter()
            .partition(|it| it.mail.id == id);
        let Some(own) = own.first().filter(|it| it.mail.delivery < delivery) else {
            return Ok(());
        };
        for (request, is_reply) in own.completes.iter().copied() {
            let is_answered_otherwise = others
                .iter()
                .any(|it| it.is_delivered() && it.completes.iter().any(|(key, _)| *key == request));
            match delivery {
                Delivery::Sent | Delivery::Confirmed if !own.is_delivered() => {
                    match own.mail.by.as_ref().filter(|_| is_reply) {
                        Some(by) => self.inbox.note_sent(request, by, now)?,
                        None => self.inbox.settle(request)?,
                    }
                }
                Delivery::Bounced if !is_answered_otherwise => {
                    self.inbox.update_part(request, Part::note_bounce)?;
                }
                _ => {}
            }
        }
        self.inbox.update(arrival, |stored| {
            for dispatch in stored
                .mail
                .dispatches
                .iter_mut()
                .filter(|it| it.mail.id == id)
            {
                dispatch.mail.delivery = delivery;
                dispatch.mail.changed_at = now;
            }
        })?;
        self.inbox.remove_file(arrival, &id.to_string())
    }
}

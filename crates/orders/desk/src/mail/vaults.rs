//! Tells the vaults what follows from a case's messages. It stops the requests of a corrected or
//! withdrawn order, and keeps the note to each open request's reviewers up to date. Both are
//! repeated until the vaults have answered, also after a restart.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use bailiwick_case::correspondence::Dispatch;
use bailiwick_case::{Cases, Change, Effect, Event, RequestKey};
use bailiwick_casework::mail::Delivery;
use bailiwick_casework::mail::note::MailNote;
use bailiwick_casework::same_case::is_ended;
use bailiwick_client::CallFailure;
use bailiwick_client::intake::{Intake, find_request};
use bailiwick_daemon::clock;
use bailiwick_service::http::Problem;
use bailiwick_types::{Digest, RequestState};
use tokio::time::timeout;

use crate::Desk;
use crate::access::attributed;
use crate::arrivals::no_such_arrival;

/// The pause between two passes, and the longer one after a pass in which the vaults have failed.
pub(crate) const PAUSE: Duration = Duration::from_secs(1);
pub(crate) const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(10);
/// How long the mail service is kept waiting for a vault.
const READ_TIMEOUT: Duration = Duration::from_secs(5);

impl Desk {
    /// Stops the requests that a change of the case `id` has left without an order.
    pub(crate) async fn stop_requests(&self, id: Digest) -> Result<(), Problem> {
        let effects =
            self.in_inbox(move |inbox| inbox.apply(Event::Case(id, Change::Tick), clock::now()));
        let mut outcome = Ok(());
        for effect in effects.await? {
            if let Effect::Stop(request, reason, change) = effect {
                let reason = attributed(reason, &change.by);
                let stopping = self.stop_request(id, request, &reason);
                outcome = outcome.and(Box::pin(stopping).await);
            }
        }
        outcome
    }

    async fn stop_request(&self, id: Digest, key: RequestKey, reason: &str) -> Result<(), Problem> {
        let (jurisdiction, request) = key;

        // Another call may stop and settle the request meanwhile, which must not look like an
        // answer.
        let was_due = self.inbox.is_due(key);
        let view = find_request(&self.cluster, jurisdiction, request).await?;
        let state = view.map(|view| view.state).filter(|state| !state.is_end());

        // Records that the authority already has cannot be taken back.
        let is_opened = matches!(state, Some(RequestState::Delivered | RequestState::Closed));
        let is_answered = is_opened && !was_due;
        if state.is_some() && !is_answered {
            let intake = Intake::new(self.cluster.clone());
            if let Err(failure) = intake.recall(jurisdiction, request, reason).await {
                // The background task and a clerk's call can both try, and the vaults refuse the
                // second.
                let view = find_request(&self.cluster, jurisdiction, request).await?;
                if view.is_some_and(|view| !view.state.is_end()) {
                    return Err(failure.into());
                }
            }
        }

        self.change(id, Change::Stopped(key, is_answered)).await
    }

    /// Refuses to enter `files` from the arrival `id`, unless they are the present version of its
    /// order and the requests for earlier ones have been stopped. Those could otherwise be reused
    /// with their approvals.
    pub(crate) async fn check_version(&self, id: Digest, files: &[Digest]) -> Result<(), Problem> {
        self.stop_requests(id).await?;
        let case = self.inbox.get(id).ok_or_else(no_such_arrival)?;
        let present = case.files_to_enter();
        let is_outdated =
            case.mail.versions.count() > 0 && !files.iter().all(|file| present.contains(file));
        let reason = if case.mail.versions.is_withdrawn() {
            "the authority has withdrawn the order"
        } else if is_outdated {
            "the order has been corrected, and these are the files of an earlier version"
        } else if case.mail.is_aside && case.mail.reply_to.is_some() {
            "it is a message in another case: use it as that case's order, or make it a new order"
        } else {
            return Ok(());
        };

        Err(Problem::new(
            StatusCode::CONFLICT,
            "arrival",
            "order_changed",
            reason,
        ))
    }

    /// Returns whether an e-mail may go to the mail system now. One with records or a denial is taken
    /// back if its order has ended elsewhere, such as on the command line. It waits while the vaults
    /// cannot be asked.
    pub(super) async fn may_send(&self, mail: Digest) -> Result<bool, Problem> {
        let is_result = |sent: &Dispatch| sent.mail.id == mail && sent.has_result();
        let Some((case, dispatch)) = self.mailroom.find_dispatch(is_result) else {
            return Ok(true);
        };

        // A copy of an answer completes no request.
        let mut requests: Vec<RequestKey> =
            dispatch.completes.iter().map(|(key, _)| *key).collect();
        if requests.is_empty()
            && let Some(case) = self.inbox.get(case)
        {
            let entries = case.current_entries();
            requests.extend(entries.map(|entry| (entry.jurisdiction, entry.request)));
        }

        for (place, request) in requests {
            let read = timeout(READ_TIMEOUT, find_request(&self.cluster, place, request));
            let Ok(Ok(view)) = read.await else {
                self.mailroom.defer(mail, clock::now());
                return Ok(false);
            };
            if view.is_some_and(|view| is_ended(&view, &[])) {
                self.change(case, Change::Delivered(mail, Delivery::Failed))
                    .await?;
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Sends a note. A refusal is final, because it means that the request takes no more.
    async fn send_mail_note(&self, key: RequestKey, note: MailNote) -> Result<(), CallFailure> {
        match note.send(&self.cluster, key.0, key.1).await {
            Err(CallFailure::Refused(_)) => Ok(()),
            outcome => outcome,
        }
    }
}

/// Runs for as long as the desk does.
pub(crate) async fn keep_informed(desk: Arc<Desk>) {
    // The note that the vaults have for each request, or `None` if that is not known. A new request
    // has an empty one.
    let mut sent: BTreeMap<RequestKey, Option<MailNote>> = BTreeMap::new();
    if desk.config.mail.is_some() {
        sent.extend(
            desk.inbox
                .look(Cases::mail_notes)
                .into_keys()
                .map(|key| (key, None)),
        );
    }

    loop {
        let notes = desk.inbox.look(Cases::mail_notes);
        sent.retain(|key, _| notes.contains_key(key));
        let mut silent = BTreeSet::new();
        for (key, note) in notes {
            let known = sent.entry(key).or_insert(Some(MailNote::default()));
            if *known != Some(note) && !silent.contains(&key.0) {
                *known = desk.send_mail_note(key, note).await.ok().map(|()| note);
                if known.is_none() {
                    silent.insert(key.0);
                }
            }
        }

        let mut has_failed = !silent.is_empty();
        let changed = desk
            .inbox
            .collect(|id, case| (!case.mail.versions.to_stop.is_empty()).then_some(id));
        for id in changed {
            has_failed |= desk.stop_requests(id).await.is_err();
        }

        tokio::time::sleep(if has_failed {
            PAUSE_AFTER_FAILURE
        } else {
            PAUSE
        })
        .await;
    }
}

//! Adds what only the desk knows to what the vaults say about a request.

use bailiwick_api::desk::RequestDetail;
use bailiwick_api::moment::Moment;
use bailiwick_api::queue::{QUEUE_PAGE, QueueEntry};
use bailiwick_case::RequestKey;
use bailiwick_casework::review::views;
use bailiwick_casework::tasks::{Actor, RequestStanding, request_tasks};
use bailiwick_client::CallFailure;
use bailiwick_client::office_queue::{Office, office_queue};
use bailiwick_client::queue::{QueueAsk, review_queue};
use bailiwick_envelope::case::RequestView;
use bailiwick_types::{Jurisdiction, Name, Timestamp};

use crate::Desk;

/// The maximum number of one jurisdiction's queued requests that the vaults select for the clerks,
/// most urgent first. The rights panel has a separate limit of the same size.
const MAX_TASKS: u32 = 200;

/// A request that may have tasks.
pub(crate) struct OpenRequest {
    pub(crate) standing: RequestStanding,
    pub(super) forum: Jurisdiction,
    pub(super) authority: Name,
    pub(super) reference: String,
    pub(super) received_at: Moment,
    /// The authority's contact in the desk's register.
    pub(super) contact: Option<String>,
    /// The whole request, if it has been read.
    pub(super) detail: Option<RequestDetail>,
}

impl OpenRequest {
    pub(crate) fn key(&self) -> RequestKey {
        (self.standing.of.jurisdiction, self.standing.of.request)
    }

    /// Returns whether the request's review waits for a clerk or for the rights panel.
    pub(super) fn needs_office(&self, now: Timestamp) -> bool {
        request_tasks(&self.standing, now).iter().any(|task| {
            task.step.is_some() && matches!(task.duty.actor(), Actor::Clerk | Actor::Panel)
        })
    }
}

impl Desk {
    /// Reads the queued requests that need the desk's staff, or that the desk has entered.
    pub(crate) async fn office_queue(&self) -> Result<Office, CallFailure> {
        let own = self.last_views.still_open(&self.inbox);
        office_queue(&self.cluster, MAX_TASKS, &own).await
    }

    /// Returns that queue, and the requests beyond it whose reply is due.
    pub(super) async fn office_requests(&self) -> Result<(Office, Vec<RequestView>), CallFailure> {
        let queue = self.office_queue().await?;
        let beyond = self
            .last_views
            .beyond(&self.cluster, &self.inbox, &queue.waiting)
            .await;
        Ok((queue, beyond))
    }

    /// Adds every queued request to `requests`. Returns whether every jurisdiction has answered.
    pub(crate) async fn read_whole_queue(
        &self,
        requests: &mut Vec<OpenRequest>,
    ) -> Result<bool, CallFailure> {
        let mut is_whole = true;
        let mut ask = QueueAsk {
            limit: QUEUE_PAGE,
            ..QueueAsk::default()
        };

        loop {
            let page = review_queue(&self.cluster, &ask).await?;
            is_whole &= page.missing.is_empty();
            requests.extend(page.entries.iter().map(|entry| self.queued_request(entry)));

            ask.after = page.next;
            if ask.after.is_none() {
                return Ok(is_whole);
            }
        }
    }

    pub(crate) fn queued_request(&self, entry: &QueueEntry) -> OpenRequest {
        OpenRequest {
            standing: RequestStanding {
                deadline: self.due_since_arrival(entry.jurisdiction, entry.id, entry.due.0),
                ..RequestStanding::from(entry)
            },
            forum: entry.forum,
            authority: entry.authority.clone(),
            reference: entry.reference.clone(),
            received_at: entry.received_at,
            contact: self.contact(entry.forum, &entry.authority),
            detail: None,
        }
    }

    /// Takes from a request only what sorting its case needs.
    pub(crate) fn open_request(&self, view: &RequestView) -> OpenRequest {
        let mut detail = views::unsignable(view);
        self.add_reply_facts(&mut detail);
        OpenRequest {
            standing: RequestStanding::from(&detail),
            forum: detail.forum,
            authority: detail.authority,
            reference: detail.reference,
            received_at: detail.received_at,
            contact: self.contact_to_call(view),
            detail: None,
        }
    }

    /// Keeps the whole request, for a page to show.
    pub(super) fn whole_request(&self, view: &RequestView) -> OpenRequest {
        let mut detail = views::unsignable(view);
        self.add_own_facts(&mut detail);
        self.mark_voided(view, &mut detail);
        OpenRequest {
            standing: RequestStanding::from(&detail),
            detail: Some(detail),
            ..self.open_request(view)
        }
    }
}

//! Keeps each part's line for the yearly sheet up to date. The inbox and the vaults delete their
//! other facts before that sheet is due.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::request::RequestSummary;
use bailiwick_case::{Event, PartChange};
use bailiwick_client::intake::{find_request, list_requests};
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::Order;
use bailiwick_report::yearly::RequestFacts;
use bailiwick_service::http::Problem;
use bailiwick_types::{Digest, Jurisdiction, RequestId, Timestamp};
use futures::future::try_join_all;

use super::Desk;
use super::inbox::Inbox;

/// The number of requests that are listed at a time.
const PAGE: u32 = 500;
/// The number of requests that are read from the vaults at the same time.
const PARALLEL_READS: usize = 16;
const REFRESH_EVERY: Duration = Duration::from_hours(1);

impl Inbox {
    /// Returns an answered request of the same case as `view` that was entered before `since`.
    pub(super) fn answered_before(
        &self,
        view: &RequestView,
        since: Timestamp,
    ) -> Option<RequestId> {
        let new = RequestFacts::new(view, since);
        self.collect_parts(|(_, request), part| {
            let facts = part.facts.as_ref()?;
            (facts.logged_at < since && facts.has_answered_case_of(&new)).then_some(request)
        })
        .pop()
    }

    /// Records a request that the desk has entered, and whether the desk must send its reply. A
    /// repeated entry does not change its order.
    pub(super) fn note_request(
        &self,
        view: &RequestView,
        order: Option<&Order>,
        arrival: Option<Digest>,
        is_due: bool,
        now: Timestamp,
    ) -> io::Result<()> {
        let request = (view.request.jurisdiction, view.id);
        if is_due {
            self.change_part(request, PartChange::Due)?;
        }
        let booked = PartChange::Booked {
            facts: Some(RequestFacts::new(view, now)),
            order: order.cloned().map(Box::new),
            case: arrival,
        };
        self.change_part(request, booked)
    }

    /// Records the state of the requests in `summaries`. `new` has those that lack a line.
    fn note_states(
        &self,
        summaries: &[RequestSummary],
        new: &[RequestView],
        now: Timestamp,
    ) -> io::Result<()> {
        for view in new {
            self.note_request(view, None, None, false, now)?;
        }
        for summary in summaries {
            let listed = PartChange::Listed(summary.state, summary.not_after <= now);
            self.apply(Event::Part((summary.jurisdiction, summary.id), listed), now)?;
        }
        Ok(())
    }

    /// Adds what the cases know about their requests: their orders, arrivals and e-mails.
    fn note_arrivals(&self) -> io::Result<()> {
        for (id, case) in self.select(|case| !case.entries.is_empty()) {
            for entry in &case.entries {
                let order = Order::parse(&entry.order).ok().map(Box::new);
                let booked = PartChange::Booked {
                    facts: None,
                    order,
                    case: Some(id),
                };
                self.change_part((entry.jurisdiction, entry.request), booked)?;
            }
        }
        Ok(())
    }
}

impl Desk {
    /// Updates the lines of a jurisdiction's requests, including those that were entered elsewhere.
    async fn refresh_lines(&self, jurisdiction: Jurisdiction) -> Result<(), Problem> {
        let mut after = None;
        loop {
            let page = list_requests(&self.cluster, jurisdiction, after, PAGE, false).await?;
            let mut unknown: Vec<RequestId> =
                page.requests.iter().map(|listed| listed.id).collect();
            after = unknown.last().copied();
            unknown.retain(|request| self.inbox.part((jurisdiction, *request)).facts.is_none());

            let mut new = Vec::new();
            for batch in unknown.chunks(PARALLEL_READS) {
                let reads: Vec<_> = batch
                    .iter()
                    .map(|request| find_request(&self.cluster, jurisdiction, *request))
                    .collect();
                new.extend(try_join_all(reads).await?.into_iter().flatten());
            }

            let summaries = page.requests;
            self.in_inbox(move |inbox| inbox.note_states(&summaries, &new, clock::now()))
                .await?;
            if !page.more || after.is_none() {
                return Ok(());
            }
        }
    }

    /// Brings all lines up to date from the vaults of `jurisdictions` and from the cases. If some
    /// vaults fail, it records everything else before it returns their error.
    pub(super) async fn refresh_book(&self, jurisdictions: &[Jurisdiction]) -> Result<(), Problem> {
        let mut outcome = Ok(());
        for jurisdiction in jurisdictions {
            outcome = outcome.and(self.refresh_lines(*jurisdiction).await);
        }
        self.in_inbox(Inbox::note_arrivals).await?;
        outcome
    }
}

/// Updates the lines for as long as the desk runs.
pub(super) async fn keep_book(desk: Arc<Desk>) {
    let jurisdictions: Vec<Jurisdiction> = desk.custodies.keys().copied().collect();
    loop {
        if desk.refresh_book(&jurisdictions).await.is_err() {
            tracing::info!(
                "the yearly figures are not up to date, and are updated again in an hour"
            );
        }
        tokio::time::sleep(REFRESH_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{RequestState, SubjectPseudonym};

    use super::*;

    #[test]
    fn an_answer_from_before_a_restore_is_found_by_its_case() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        let [entered, restored] = [1_800_000_000, 1_800_000_060].map(Timestamp::from_seconds);
        let inbox = crate::inbox::testing::open(data.path(), 1)?;
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        view.logged_at = entered;

        for (state, found) in [
            (RequestState::InReview, None),
            (RequestState::Delivered, Some(view.id)),
        ] {
            view.state = state;
            let data = tempfile::tempdir()?;
            let inbox = crate::inbox::testing::open(data.path(), 1)?;
            inbox.note_request(&view, None, None, false, entered)?;
            assert_eq!(inbox.answered_before(&view, restored), found);
        }

        inbox.note_request(&view, None, None, false, entered)?;
        let found = inbox.answered_before(&view, entered);
        assert_eq!(found, None, "the vaults have it");

        view.request.reference.push('1');
        assert_eq!(inbox.answered_before(&view, restored), None);
        Ok(())
    }
}

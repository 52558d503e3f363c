//! Finds released requests for this desk's recipients that were entered elsewhere, for example with
//! `bailiwick order enter`, so that the desk's clerks see them too. Vaults cannot list requests by
//! recipient. The desk therefore pages through each jurisdiction's list in repeated rounds, and
//! reads a request once its records are ready to open.
//!
//! Letters about requests that ended without data are left to the person who entered them. The scan
//! keeps no state on disk, and starts from the beginning after a restart.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_api::desk::EnteredRequest;
use bailiwick_api::queue::Urgency;
use bailiwick_api::request::RequestList;
use bailiwick_case::PartChange;
use bailiwick_client::intake::{list_requests, read_request};
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_locks::lock;
use bailiwick_types::{Jurisdiction, RequestId, RequestState, Timestamp};

use super::Desk;
use super::inbox::Inbox;

/// The number of requests fetched at a time while scanning all requests of a jurisdiction.
const PAGE: u32 = 500;
/// The pause between two pages while scanning a jurisdiction's requests. Scanning 10,000 requests
/// then takes less than a minute.
const PAUSE: Duration = Duration::from_secs(2);
/// How long a request stays listed after it lapsed without its records being opened.
const MISSED_FOR: Duration = Duration::from_hours(7 * 24);

/// The requests whose records are ready, as entries of the clerks' list. An entry is `None` if the
/// records are not for one of this desk's recipients.
type ReadyRequests = BTreeMap<RequestId, Option<EnteredRequest>>;

/// The progress, in each jurisdiction, of the scan for released requests that were not entered
/// through this desk.
#[derive(Default)]
pub(super) struct OthersRequests {
    scans: Mutex<BTreeMap<Jurisdiction, Scan>>,
}

/// The progress of the repeated scan through one jurisdiction's requests. If a request changes
/// after the scan has passed it, the next round finds the change.
#[derive(Default)]
struct Scan {
    /// All requests up to and including this one are finished, so each round of the scan through
    /// the jurisdiction's requests starts after it.
    finished_up_to: Option<RequestId>,
    /// The last request that was listed, after which the next page starts.
    last: Option<RequestId>,
    /// The requests with records ready to open that the current round of the scan has found.
    found: ReadyRequests,
    /// The requests with records ready to open that the previous round of the scan found, and that
    /// the current round has not reached yet.
    previous: ReadyRequests,
}

/// Returns whether a request will never need to be shown to the clerks again.
fn is_over(state: RequestState, lapses: Timestamp, now: Timestamp) -> bool {
    // A request that has lapsed by one vault's clock may still be released by another's.
    let may_open =
        state.is_open() || matches!(state, RequestState::Disclosed | RequestState::Lapsed);
    !may_open || now >= lapses.plus(MISSED_FOR)
}

/// Returns whether to show a request to the clerks, because its records are ready to open or were
/// recently left unopened.
fn is_shown(state: RequestState, lapses: Timestamp, now: Timestamp) -> bool {
    state == RequestState::Disclosed && !is_over(state, lapses, now)
}

/// Returns whether a request's records are ready for its recipient to open. Approvers send their
/// shares again on demand until the request lapses.
pub(super) fn records_wait(state: RequestState, lapses: Timestamp, now: Timestamp) -> bool {
    state == RequestState::Disclosed && now < lapses
}

impl Scan {
    /// Returns the requests in `page` that may need to be shown to the clerks, but whose recipient
    /// is not known yet.
    fn unread_requests(&self, page: &RequestList, now: Timestamp) -> Vec<RequestId> {
        page.requests
            .iter()
            .filter(|summary| is_shown(summary.state, summary.not_after, now))
            .map(|summary| summary.id)
            .filter(|id| !self.found.contains_key(id) && !self.previous.contains_key(id))
            .collect()
    }

    /// Advances the scan past a page, given the requests that were `read` from it. A request that
    /// could not be read is tried again in the next round.
    fn advance(&mut self, page: &RequestList, mut read: ReadyRequests, now: Timestamp) {
        for summary in &page.requests {
            let known = [&mut self.found, &mut self.previous, &mut read]
                .into_iter()
                .find_map(|requests| requests.remove(&summary.id));
            if let Some(known) = known
                && is_shown(summary.state, summary.not_after, now)
            {
                self.found.insert(summary.id, known);
            }
            if self.finished_up_to == self.last && is_over(summary.state, summary.not_after, now) {
                self.finished_up_to = Some(summary.id);
            }

            self.last = Some(summary.id);
        }

        if !page.more {
            // The scan has reached the end of the jurisdiction's requests. Drop those that only the
            // previous round saw, because the vaults have deleted them.
            self.previous = std::mem::take(&mut self.found);
            self.last = self.finished_up_to;
        }
    }

    /// Returns the requests whose records are ready for one of this desk's recipients.
    fn to_open(&self) -> impl Iterator<Item = &EnteredRequest> {
        self.found.values().chain(self.previous.values()).flatten()
    }
}

impl OthersRequests {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<Jurisdiction, Scan>> {
        lock(&self.scans)
    }

    /// Returns the requests whose records are ready for one of the desk's recipients. It leaves out
    /// those whose reply is due, which the desk already tracks more precisely.
    pub(super) fn to_open(&self, inbox: &Inbox) -> Vec<EnteredRequest> {
        self.lock()
            .values()
            .flat_map(Scan::to_open)
            .filter(|request| !inbox.is_due((request.jurisdiction, request.request)))
            .cloned()
            .collect()
    }
}

/// Scans a jurisdiction's requests for as long as the desk runs.
pub(super) async fn watch(desk: Arc<Desk>, jurisdiction: Jurisdiction) {
    loop {
        scan_next_page(&desk, jurisdiction).await;
        tokio::time::sleep(PAUSE).await;
    }
}

/// Fetches the next page of a jurisdiction's requests, and notes those whose records are ready for
/// this desk's recipients. If the vaults do not answer, the next call asks for the same page.
async fn scan_next_page(desk: &Desk, jurisdiction: Jurisdiction) {
    if desk.home_shard(jurisdiction).await.is_err() {
        return;
    }

    let cluster = &desk.cluster;
    let others = &desk.others;
    let now = clock::now();
    let last = others.lock().entry(jurisdiction).or_default().last;
    let Ok(page) = list_requests(cluster, jurisdiction, last, PAGE, false).await else {
        return;
    };

    let mut unread = others
        .lock()
        .entry(jurisdiction)
        .or_default()
        .unread_requests(&page, now);
    unread.retain(|request| !desk.inbox.is_due((jurisdiction, *request)));

    let mut read = ReadyRequests::new();
    for request in unread {
        if let Ok(view) = read_request(cluster, jurisdiction, request).await {
            let is_ours = desk.recipients.contains_key(&view.request.recipient.name);
            let waits = is_ours && view.state == RequestState::Disclosed;
            if waits && view.request.purpose != Purpose::Search {
                // This desk's clerks send the answer, so track the request until they have.
                if let Err(error) = desk
                    .inbox
                    .change_part((jurisdiction, request), PartChange::Due)
                {
                    tracing::error!(%error, "cannot list an answer as due");
                    continue;
                }
            }

            read.insert(request, waits.then(|| approved_line(&view)));
        }
    }

    let mut scans = others.lock();
    scans
        .entry(jurisdiction)
        .or_default()
        .advance(&page, read, now);
}

/// Converts a request that has left the review queue to a line of the desk's list of requests.
pub(crate) fn approved_line(view: &RequestView) -> EnteredRequest {
    let request = &view.request;
    let case = view.case.as_ref();
    let due = case.and_then(|case| case.decide_by);
    EnteredRequest {
        jurisdiction: request.jurisdiction,
        request: view.id,
        authority: request.authority.clone(),
        reference: request.reference.clone(),
        state: view.state,
        lapses: request.not_after.into(),
        purpose: Some(request.purpose),
        due: Some(
            due.map_or(request.not_after, |due| due.min(request.not_after))
                .into(),
        ),
        emergency: Some(case.is_some_and(|case| case.ticket.priority == Urgency::Emergency)),
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_api::request::RequestSummary;
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests::{in_review, request};

    use super::*;

    /// All test requests lapse after two hours.
    const LAPSES: Timestamp = Timestamp(7_200_000_000);
    const NOW: Timestamp = Timestamp(3_600_000_000);

    /// Builds a vault's list of `count` requests, of which every third is for another desk's
    /// recipient.
    fn vault(count: usize, state: RequestState) -> Vec<RequestSummary> {
        let request = request("DE");
        let summary = |number: usize| {
            let mut id = RequestId([0; 32]);
            id.0[..8].copy_from_slice(&(number as u64).to_be_bytes());
            RequestSummary {
                id,
                jurisdiction: request.jurisdiction,
                forum: request.forum,
                authority: request.authority.clone(),
                reference: number.to_string(),
                state,
                count: 1,
                not_after: LAPSES,
                workflow_approvals: Vec::new(),
                legal_approvals: Vec::new(),
            }
        };

        (0..count).map(summary).collect()
    }

    fn is_ours(summary: &RequestSummary) -> bool {
        summary
            .reference
            .parse::<usize>()
            .is_ok_and(|number| number % 3 != 0)
    }

    /// Simulates a vault's reply to `list_requests`. If `after` is unknown, the list starts from
    /// the beginning.
    fn page(vault: &[RequestSummary], after: Option<RequestId>) -> RequestList {
        let at = vault.iter().position(|summary| Some(summary.id) == after);
        let rest = &vault[at.map_or(0, |at| at + 1)..];
        let limit = rest.len().min(PAGE as usize);
        RequestList {
            requests: rest[..limit].to_vec(),
            more: rest.len() > limit,
        }
    }

    /// Scans the next page of the simulated vault's requests. Returns how many were listed, and how
    /// many had to be read in full.
    fn scan_next_page(seen: &mut Scan, vault: &[RequestSummary], now: Timestamp) -> [usize; 2] {
        let page = page(vault, seen.last);
        let unread = seen.unread_requests(&page, now);
        let view = in_review(request("DE"), Awaited::Recipient);
        let read = page
            .requests
            .iter()
            .filter(|summary| unread.contains(&summary.id))
            .map(|summary| {
                let entered = EnteredRequest {
                    request: summary.id,
                    ..approved_line(&view)
                };
                (summary.id, is_ours(summary).then_some(entered))
            })
            .collect();
        seen.advance(&page, read, now);

        [page.requests.len(), unread.len()]
    }

    /// Returns the requests that the clerks are shown, in the order of the vault's list.
    fn listed_ids(seen: &Scan) -> Vec<RequestId> {
        let mut told: Vec<RequestId> = seen.to_open().map(|request| request.request).collect();
        told.sort();
        told
    }

    fn waiting(vault: &[RequestSummary]) -> Vec<RequestId> {
        vault
            .iter()
            .filter(|summary| summary.state == RequestState::Disclosed && is_ours(summary))
            .map(|summary| summary.id)
            .collect()
    }

    /// The requests were entered on the command line, so without the scan the desk's clerks would
    /// never learn that their records are ready.
    #[test]
    fn however_many_records_wait_all_are_in_the_list() {
        let mut vault = vault(1200, RequestState::Disclosed);
        let mut seen = Scan::default();
        let looks = [(); 3].map(|()| scan_next_page(&mut seen, &vault, NOW));
        assert_eq!(looks, [[500, 500], [500, 500], [200, 200]]);
        assert_eq!(listed_ids(&seen), waiting(&vault));

        // Scanning the same requests a second time does not need to read any of them in full again.
        vault[7].state = RequestState::Delivered;
        vault.remove(8);

        let looks = [(); 3].map(|()| scan_next_page(&mut seen, &vault, NOW));
        assert_eq!(looks, [[500, 0], [500, 0], [199, 0]]);
        assert_eq!(listed_ids(&seen), waiting(&vault), "opened, or deleted");

        for _ in 0..3 {
            scan_next_page(&mut seen, &vault, LAPSES);
        }

        assert_eq!(
            listed_ids(&seen),
            waiting(&vault),
            "people see that it is late"
        );

        scan_next_page(&mut seen, &vault, LAPSES.plus(MISSED_FOR));
        assert!(seen.found.is_empty());
    }

    /// The released requests may come after thousands that are still in review.
    #[test]
    fn records_that_are_released_behind_the_last_page_are_found() {
        let mut vault = vault(1200, RequestState::InReview);
        let mut seen = Scan::default();
        scan_next_page(&mut seen, &vault, NOW);
        for released in [1, 400, 1100] {
            vault[released].state = RequestState::Disclosed;
        }
        for found in [0, 1, 3] {
            scan_next_page(&mut seen, &vault, NOW);
            assert_eq!(listed_ids(&seen).len(), found);
        }
        assert_eq!(listed_ids(&seen), waiting(&vault));
    }

    /// A vault keeps requests for more than a year after they end, so the desk's repeated scan of
    /// all requests must skip the finished ones.
    #[test]
    fn the_oldest_requests_are_listed_until_they_are_over() {
        let mut vault = vault(900, RequestState::Closed);
        vault[700].state = RequestState::Lapsed;
        let mut seen = Scan::default();
        for listed in [500, 400, 200, 200] {
            assert_eq!(scan_next_page(&mut seen, &vault, NOW), [listed, 0]);
        }
        // A new log starts without the old requests.
        vault.drain(..800);
        assert_eq!(scan_next_page(&mut seen, &vault, NOW), [100, 0]);
    }
}

//! Requests that were not entered through this desk, such as with `bailiwick order enter`, and whose records its recipients can
//! open: its people are told of them, too. No vault lists requests by their recipients. So the desk goes through each
//! jurisdiction's list again and again, a page at a time, and reads a request once its records wait.
//!
//! Not here: letters. Whoever enters a request elsewhere writes to its authority. Nothing is on the disk, so that a desk begins
//! anew after its start.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bailiwick_api::desk::EnteredRequest;
use bailiwick_api::request::{RequestList, RequestState};
use bailiwick_client::intake::{list_requests, read_request};
use bailiwick_envelope::request::Purpose;
use bailiwick_service::clock;
use bailiwick_types::{Jurisdiction, RequestId, Timestamp};

use super::Desk;
use super::letters_due::LettersDue;
use super::office::approved;

/// Requests of one page of a list.
const PAGE: u32 = 500;
/// Between two pages of a jurisdiction: a round through 10,000 requests takes less than a minute.
const PAUSE: Duration = Duration::from_secs(2);
/// For so long people see that nobody has opened a request's records in time.
const MISSED_FOR: Duration = Duration::from_secs(7 * 24 * 60 * 60);

/// Requests whose records wait, as the clerk's list has them; `None` where they wait for nobody here.
type Waiting = BTreeMap<RequestId, Option<EnteredRequest>>;

/// What the desk has seen.
#[derive(Default)]
pub(super) struct OthersRequests {
    seen: Mutex<BTreeMap<Jurisdiction, Seen>>,
}

/// The requests of one jurisdiction. What has changed behind a round's last page is found by the next round.
#[derive(Default)]
struct Seen {
    /// The oldest requests up to this one are over: rounds begin behind it.
    over: Option<RequestId>,
    /// The last one that was listed.
    last: Option<RequestId>,
    /// What this round has found.
    found: Waiting,
    /// What the round before has found, and this one has not come to.
    before: Waiting,
}

/// Whether nobody has to hear of a request's records any more, now or later.
fn is_over(state: RequestState, lapses: Timestamp, now: Timestamp) -> bool {
    // What has lapsed by one vault's clock may still be released by another's.
    let may_open =
        state.is_open() || matches!(state, RequestState::Disclosed | RequestState::Lapsed);
    !may_open || now >= lapses.plus(MISSED_FOR)
}

/// Whether a request's records wait for its recipient, or nobody has opened them in time.
fn is_told(state: RequestState, lapses: Timestamp, now: Timestamp) -> bool {
    state == RequestState::Disclosed && !is_over(state, lapses, now)
}

/// Whether a request's records wait for its recipient. Members release them as often as they are asked to, until it lapses.
pub(super) fn records_wait(state: RequestState, lapses: Timestamp, now: Timestamp) -> bool {
    state == RequestState::Disclosed && now < lapses
}

impl Seen {
    /// Those of a page that people are told of, and whose recipient is not known.
    fn unread(&self, page: &RequestList, now: Timestamp) -> Vec<RequestId> {
        page.requests
            .iter()
            .filter(|one| is_told(one.state, one.not_after, now))
            .map(|one| one.id)
            .filter(|id| !self.found.contains_key(id) && !self.before.contains_key(id))
            .collect()
    }

    /// Goes on behind a page, of which these were `read`. What could not be read is unknown to the next round, too.
    fn pass(&mut self, page: &RequestList, mut read: Waiting, now: Timestamp) {
        for one in &page.requests {
            let known = [&mut self.found, &mut self.before, &mut read]
                .into_iter()
                .find_map(|requests| requests.remove(&one.id))
                .filter(|_| is_told(one.state, one.not_after, now));
            if let Some(known) = known {
                self.found.insert(one.id, known);
            }
            if self.over == self.last && is_over(one.state, one.not_after, now) {
                self.over = Some(one.id);
            }
            self.last = Some(one.id);
        }
        if !page.more {
            // Vaults have deleted what this round has not come to.
            self.before = std::mem::take(&mut self.found);
            self.last = self.over;
        }
    }

    /// What waits for somebody here.
    fn to_open(&self) -> impl Iterator<Item = &EnteredRequest> {
        self.found.values().chain(self.before.values()).flatten()
    }
}

impl OthersRequests {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<Jurisdiction, Seen>> {
        self.seen.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Those whose records wait for one of the desk's recipients. What it does about its `own`, it knows better.
    pub(super) fn to_open(&self, own: &LettersDue) -> Vec<EnteredRequest> {
        self.lock()
            .values()
            .flat_map(Seen::to_open)
            .filter(|one| !own.has(one.jurisdiction, one.request))
            .cloned()
            .collect()
    }
}

/// Goes through the requests of a jurisdiction for as long as the desk runs.
pub(super) async fn watch(desk: Arc<Desk>, code: Jurisdiction) {
    loop {
        look(&desk, code).await;
        tokio::time::sleep(PAUSE).await;
    }
}

/// Looks at the next page. If nobody answers, it is asked for again.
async fn look(desk: &Desk, code: Jurisdiction) {
    if desk.home_shard(code).await.is_err() {
        return;
    }
    let (cluster, others, now) = (&desk.cluster, &desk.others, clock::now());
    let last = others.lock().entry(code).or_default().last;
    let Ok(page) = list_requests(cluster, code, last, PAGE, false).await else {
        return;
    };
    let mut unread = others.lock().entry(code).or_default().unread(&page, now);
    unread.retain(|request| !desk.letters.has(code, *request));
    let mut read = Waiting::new();
    for request in unread {
        if let Ok(view) = read_request(cluster, code, request).await {
            let is_ours = desk.recipients.contains_key(&view.request.recipient.name);
            let waits = is_ours && view.state == RequestState::Disclosed;
            if waits && view.request.purpose != Purpose::Search {
                // The desk's people send its answer.
                desk.letters.note(code, request);
            }
            read.insert(request, waits.then(|| approved(&view)));
        }
    }
    let mut seen = others.lock();
    seen.entry(code).or_default().pass(&page, read, now);
}

#[cfg(test)]
mod tests {
    use bailiwick_api::request::RequestSummary;
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests::{in_review, request};

    use super::*;

    /// All requests were entered for two hours.
    const LAPSES: Timestamp = Timestamp(7_200_000_000);
    const NOW: Timestamp = Timestamp(3_600_000_000);

    /// A vault with so many requests, of which every third is for another desk's recipient.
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

    fn is_ours(one: &RequestSummary) -> bool {
        one.reference
            .parse::<usize>()
            .is_ok_and(|number| number % 3 != 0)
    }

    /// What a vault answers to `list_requests`: an unknown request is followed by all of them.
    fn page(vault: &[RequestSummary], after: Option<RequestId>) -> RequestList {
        let at = vault.iter().position(|one| Some(one.id) == after);
        let rest = &vault[at.map_or(0, |at| at + 1)..];
        let limit = rest.len().min(PAGE as usize);
        RequestList {
            requests: rest[..limit].to_vec(),
            more: rest.len() > limit,
        }
    }

    /// Looks at the next page; says how many requests were listed, and how many were read.
    fn look(seen: &mut Seen, vault: &[RequestSummary], now: Timestamp) -> [usize; 2] {
        let page = page(vault, seen.last);
        let unread = seen.unread(&page, now);
        let view = in_review(request("DE"), Awaited::Recipient);
        let read = page
            .requests
            .iter()
            .filter(|one| unread.contains(&one.id))
            .map(|one| {
                let entered = EnteredRequest {
                    request: one.id,
                    ..approved(&view)
                };
                (one.id, is_ours(one).then_some(entered))
            })
            .collect();
        seen.pass(&page, read, now);
        [page.requests.len(), unread.len()]
    }

    /// What the clerk is told of, in the order of the vault's list.
    fn told(seen: &Seen) -> Vec<RequestId> {
        let mut told: Vec<RequestId> = seen.to_open().map(|one| one.request).collect();
        told.sort();
        told
    }

    fn waiting(vault: &[RequestSummary]) -> Vec<RequestId> {
        vault
            .iter()
            .filter(|one| one.state == RequestState::Disclosed && is_ours(one))
            .map(|one| one.id)
            .collect()
    }

    /// Another clerk has entered them at the command line, and nobody would hear of their answers.
    #[test]
    fn however_many_records_wait_all_are_in_the_list() {
        let mut vault = vault(1200, RequestState::Disclosed);
        let mut seen = Seen::default();
        let looks = [(); 3].map(|()| look(&mut seen, &vault, NOW));
        assert_eq!(looks, [[500, 500], [500, 500], [200, 200]]);
        assert_eq!(told(&seen), waiting(&vault));
        // The next round has nothing to read.
        vault[7].state = RequestState::Delivered;
        vault.remove(8);
        let looks = [(); 3].map(|()| look(&mut seen, &vault, NOW));
        assert_eq!(looks, [[500, 0], [500, 0], [199, 0]]);
        assert_eq!(told(&seen), waiting(&vault), "opened, or deleted");
        for _ in 0..3 {
            look(&mut seen, &vault, LAPSES);
        }
        assert_eq!(told(&seen), waiting(&vault), "people see that it is late");
        look(&mut seen, &vault, LAPSES.plus(MISSED_FOR));
        assert!(seen.found.is_empty());
    }

    /// Those before them wait for people, as thousands may.
    #[test]
    fn records_that_are_released_behind_the_last_page_are_found() {
        let mut vault = vault(1200, RequestState::InReview);
        let mut seen = Seen::default();
        look(&mut seen, &vault, NOW);
        for released in [1, 400, 1100] {
            vault[released].state = RequestState::Disclosed;
        }
        for found in [0, 1, 3] {
            look(&mut seen, &vault, NOW);
            assert_eq!(told(&seen).len(), found);
        }
        assert_eq!(told(&seen), waiting(&vault));
    }

    /// A vault keeps requests for more than a year after their end.
    #[test]
    fn the_oldest_requests_are_listed_until_they_are_over() {
        let mut vault = vault(900, RequestState::Closed);
        vault[700].state = RequestState::Lapsed;
        let mut seen = Seen::default();
        for listed in [500, 400, 200, 200] {
            assert_eq!(look(&mut seen, &vault, NOW), [listed, 0]);
        }
        // A new log begins without them.
        vault.drain(..800);
        assert_eq!(look(&mut seen, &vault, NOW), [100, 0]);
    }
}

//! The desk's HTTP handlers for the tasks of its cases. `bailiwick_case::phase` decides what those
//! are, and this module gathers the facts that it needs.
//!
//! ```text
//! open_request   the facts about a request, from the queue or from the request itself
//! standing       the cases, as far as a caller may see them
//! by_request     the same tasks in the form of `GET /v1/tasks`
//! ```

pub(super) mod by_request;
mod open_request;
mod standing;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::cases::REQUESTS_AT_ONCE;
use bailiwick_api::desk::{Nothing, OfArrival, OfRequest};
use bailiwick_case::RequestKey;
use bailiwick_casework::tasks::{CaseTasks, TodoList};
use bailiwick_client::intake::{find_request, read_request};
use bailiwick_client::office_queue::Office;
use bailiwick_daemon::clock;
use bailiwick_service::access::forbidden;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Timestamp};
use futures::future::join_all;

use super::Desk;
use super::arrivals::no_such_arrival;

pub(super) use open_request::OpenRequest;
pub(super) use standing::Viewer;
use standing::{Listing, Scope};

/// The number of requests that are read from the vaults at the same time.
const PARALLEL_READS: usize = 50;

impl Desk {
    fn listing<'a>(&'a self, viewer: &'a Viewer, now: Timestamp) -> Listing<'a> {
        Listing {
            inbox: &self.inbox,
            policies: self.policies.values().map(|file| &file.policy).collect(),
            notice_time: self.config.notice_time(),
            viewer,
            now,
        }
    }

    /// Lists the open cases that `viewer` may see, the most urgent first.
    pub(super) fn open_cases<'a>(
        &self,
        viewer: &Viewer,
        requests: impl IntoIterator<Item = &'a OpenRequest>,
    ) -> TodoList {
        let listing = self.listing(viewer, clock::now());
        TodoList::new(listing.cases(requests, Scope::Open))
    }

    /// Reads requests in full. It leaves out those that the vaults have deleted, and returns an
    /// error for each that they cannot supply at present.
    async fn read_in_full(
        &self,
        requests: &[RequestKey],
    ) -> Vec<(RequestKey, Result<OpenRequest, Problem>)> {
        let mut read = Vec::new();
        for batch in requests.chunks(PARALLEL_READS) {
            let reads: Vec<_> = batch
                .iter()
                .map(|request| find_request(&self.cluster, request.0, request.1))
                .collect();
            for (request, view) in batch.iter().zip(join_all(reads).await) {
                match view {
                    Ok(Some(view)) => {
                        self.last_views.note_end(&self.inbox, &view);
                        read.push((*request, Ok(self.whole_request(&view))));
                    }
                    Ok(None) => {}
                    Err(failure) => read.push((*request, Err(failure.into()))),
                }
            }
        }

        read
    }

    /// The vaults select only the most urgent requests for a desk. This adds the others, so that
    /// the next step of each is known. If that fails, `queue` says that it is cut.
    async fn add_rest_of_queue(
        &self,
        queue: &mut Office,
        requests: &mut BTreeMap<RequestKey, OpenRequest>,
    ) {
        queue.more |= queue.waiting.iter().any(|own| !requests.contains_key(own));
        if !queue.more && !queue.more_panel {
            return;
        }

        let mut queued = Vec::new();
        if self.read_whole_queue(&mut queued).await.unwrap_or(false) {
            queue.more = false;
            queue.more_panel = false;
        }

        let now = clock::now();
        for request in queued {
            if queue.waiting.contains(&request.key()) || request.needs_office(now) {
                requests.entry(request.key()).or_insert(request);
            }
        }
    }

    /// Reads the case `id` with all its requests that `viewer` may see.
    async fn whole_case(&self, viewer: &Viewer, id: Digest) -> Result<Option<CaseTasks>, Problem> {
        let case = self.inbox.get(id).ok_or_else(no_such_arrival)?;
        let mut keys = case.request_keys();
        keys.retain(|(jurisdiction, request)| {
            viewer.is_clerk_in(*jurisdiction) && !case.mail.versions.is_replaced(*request)
        });

        let mut requests = Vec::new();
        for (_, request) in self.read_in_full(&keys).await {
            requests.push(request?);
        }
        let listing = self.listing(viewer, clock::now());
        Ok(listing.cases(&requests, Scope::Case(id)).pop())
    }
}

/// Returns the requests of the first cases, which are the ones that a page can show.
fn first_requests(list: &TodoList) -> Vec<RequestKey> {
    let mut seen = BTreeSet::new();
    list.cases
        .iter()
        .flat_map(|case| &case.tasks)
        .filter_map(|task| task.request)
        .map(|key| (key.jurisdiction, key.request))
        .filter(|request| seen.insert(*request))
        .take(REQUESTS_AT_ONCE)
        .collect()
}

/// Sorts the cases by what the queue says about them, and then reads the first ones in full.
pub(super) async fn list(desk: Call<Desk>, _: Nothing) -> Result<TodoList, Problem> {
    let viewer = desk.viewer(&desk.caller)?;
    let (mut queue, beyond) = desk.office_requests().await?;
    let queued = queue.entries.iter().map(|entry| desk.queued_request(entry));
    let mut requests: BTreeMap<RequestKey, OpenRequest> = queued
        .chain(beyond.iter().map(|view| desk.open_request(view)))
        .map(|request| (request.key(), request))
        .collect();
    desk.add_rest_of_queue(&mut queue, &mut requests).await;

    let mut wanted = first_requests(&desk.open_cases(&viewer, requests.values()));

    let elsewhere = desk.others.to_open(&desk.inbox);
    wanted.extend(
        elsewhere
            .iter()
            .map(|line| (line.jurisdiction, line.request))
            .filter(|request| viewer.is_clerk_in(request.0))
            .take(REQUESTS_AT_ONCE),
    );

    let mut missing = BTreeSet::from_iter(queue.missing);
    for (key, read) in desk.read_in_full(&wanted).await {
        match read {
            Ok(request) => {
                requests.insert(key, request);
            }
            Err(_) => {
                missing.insert(key.0);
            }
        }
    }

    let is_unread = |request: &RequestKey| {
        !(requests.contains_key(request)
            || queue.waiting.contains(request)
            || missing.contains(&request.0))
    };
    let has_unread = desk.inbox.due_replies().iter().any(is_unread);
    let mut list = desk.open_cases(&viewer, requests.values());
    list.more = queue.more || has_unread || elsewhere.len() > REQUESTS_AT_ONCE;
    list.more_panel = queue.more_panel;
    list.missing = missing.into_iter().collect();

    Ok(list)
}

fn not_yours() -> Problem {
    forbidden("you are not a clerk in any jurisdiction of this case")
}

pub(super) async fn of_arrival(desk: Call<Desk>, asked: OfArrival) -> Result<CaseTasks, Problem> {
    let viewer = desk.viewer(&desk.caller)?;
    let case = desk.whole_case(&viewer, asked.arrival).await?;
    case.ok_or_else(not_yours)
}

/// A member of the rights panel gets only the request itself, and only the panel's task.
pub(super) async fn of_request(desk: Call<Desk>, asked: OfRequest) -> Result<CaseTasks, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let viewer = desk.viewer(&desk.caller)?;
    let arrival = desk.inbox.entered_from(asked.request).into_iter().next();
    if let Some(id) = arrival
        && viewer.is_clerk_in(asked.jurisdiction)
    {
        return desk.whole_case(&viewer, id).await?.ok_or_else(not_yours);
    }

    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    let request = desk.whole_request(&view);
    Ok(desk.listing(&viewer, clock::now()).lone_case(&request).case)
}

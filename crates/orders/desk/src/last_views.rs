//! Remembers the last known state of the requests whose reply is due, but which have left the
//! review queue. The vaults cannot list those, so the desk reads some of them each time. Nothing is
//! stored.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};

use bailiwick_case::{PartChange, RequestKey};
use bailiwick_client::Cluster;
use bailiwick_client::intake::find_request;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::Stated;
use bailiwick_locks::lock;
use bailiwick_types::RequestState;
use futures::future::join_all;

use super::inbox::Inbox;

/// The maximum number of requests that are read from the vaults at a time.
const READS_PER_REFRESH: usize = 64;

/// The requests as they were last read.
#[derive(Default)]
pub(super) struct LastViews(Mutex<BTreeMap<RequestKey, RequestView>>);

/// Returns whether the authority is owed a reply in this state. It is not if the request was
/// withdrawn, replaced or recalled.
fn is_owed(state: RequestState) -> bool {
    use RequestState::{Lapsed, NoData, Refused};
    !state.is_end() || matches!(state, Refused | NoData | Lapsed)
}

/// Returns whether a caseworker has stated that the request's order was withdrawn or annulled.
fn has_lost_order(view: &RequestView) -> bool {
    view.case
        .iter()
        .flat_map(|case| &case.statements)
        .any(|statement| matches!(statement.what, Stated::Withdrawn | Stated::Annulled))
}

impl LastViews {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<RequestKey, RequestView>> {
        lock(&self.0)
    }

    /// Returns the requests whose reply is due, and which are not known to have ended.
    pub(super) fn still_open(&self, inbox: &Inbox) -> BTreeSet<RequestKey> {
        let mut due = inbox.due_replies();
        let views = self.lock();
        due.retain(|request| views.get(request).is_none_or(|view| !view.state.is_end()));
        due
    }

    /// Chooses the requests to read again. Those that were never read come first, and the others
    /// are chosen at random.
    fn to_read(&self, inbox: &Inbox, queue: &BTreeSet<RequestKey>) -> Vec<RequestKey> {
        let mut open = Vec::from_iter(&self.still_open(inbox) - queue);
        let views = self.lock();
        open.sort_by_cached_key(|request| {
            (views.contains_key(request), bailiwick_random::number())
        });
        open.truncate(READS_PER_REFRESH);
        open
    }

    /// Refreshes and returns the requests whose reply is due, but which are not in the review
    /// `queue`. They either no longer need reviewers, or have ended.
    pub(super) async fn beyond(
        &self,
        cluster: &Cluster,
        inbox: &Inbox,
        queue: &BTreeSet<RequestKey>,
    ) -> Vec<RequestView> {
        let reads =
            self.to_read(inbox, queue)
                .into_iter()
                .map(|request| async move {
                    (request, find_request(cluster, request.0, request.1).await)
                });
        for (request, read) in join_all(reads).await {
            if let Ok(view) = read {
                self.note(inbox, request, view);
            }
        }

        let due = inbox.due_replies();
        let mut views = self.lock();
        views.retain(|request, _| due.contains(request) && !queue.contains(request));
        views.values().cloned().collect()
    }

    /// Records that a request which has just been read needs no reply, if that is so.
    pub(super) fn note_end(&self, inbox: &Inbox, view: &RequestView) {
        let request = (view.request.jurisdiction, view.id);
        if !is_owed(view.state) && inbox.is_due(request) {
            self.note(inbox, request, Some(view.clone()));
        }
    }

    /// `view` is `None` if the request ended so long ago that the vaults have deleted it.
    fn note(&self, inbox: &Inbox, request: RequestKey, view: Option<RequestView>) {
        let change = match view {
            Some(view) if is_owed(view.state) => {
                self.lock().insert(request, view);
                return;
            }
            Some(view) if !has_lost_order(&view) => PartChange::TakenBack,
            _ => PartChange::Settled,
        };
        if let Err(error) = inbox.change_part(request, change) {
            tracing::warn!(%error, "a request that needs no letter stays on the list");
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests::{in_review, request};

    use super::*;

    #[test]
    fn a_reply_stays_due_unless_its_request_is_taken_back() -> std::io::Result<()> {
        let data = tempfile::tempdir()?;
        let inbox = crate::inbox::testing::open(data.path(), 1)?;
        let mut view = in_review(request("DE"), Awaited::Recipient);
        let key = (view.request.jurisdiction, view.id);
        for (state, is_due, is_read_again) in [
            (RequestState::Approved, true, true),
            (RequestState::Disclosed, true, true),
            (RequestState::Delivered, true, true),
            (RequestState::Closed, true, true),
            (RequestState::Refused, true, false),
            (RequestState::NoData, true, false),
            (RequestState::Withdrawn, false, false),
            (RequestState::Recalled, false, false),
        ] {
            let views = LastViews::default();
            inbox.change_part(key, PartChange::Due)?;
            view.state = state;
            views.note(&inbox, key, Some(view.clone()));
            let next = views.to_read(&inbox, &BTreeSet::new());
            let found = (inbox.is_due(key), next == [key]);
            assert_eq!(found, (is_due, is_read_again), "{state}");
        }

        Ok(())
    }
}

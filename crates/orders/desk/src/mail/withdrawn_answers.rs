//! States in the audit log that an answered order has been withdrawn. Approvers would otherwise
//! accept that order again after a retraction.
//!
//! An order without an answer gets no statement, so that a false withdrawal can be taken back. That
//! depends on what the authority has been told, and never on whether there are records.

use std::collections::BTreeSet;
use std::sync::Arc;

use bailiwick_api::order::StateCase;
use bailiwick_case::{Case, RequestKey};
use bailiwick_casework::entered_before::requests_of_case;
use bailiwick_casework::same_case::{is_stated_withdrawn, may_share_order};
use bailiwick_client::intake::{find_request, read_request};
use bailiwick_client::{CallFailure, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::is_same_reference;
use bailiwick_types::{RequestState, ShardId, Timestamp};

use super::vaults::{PAUSE, PAUSE_AFTER_FAILURE};
use crate::Desk;

/// A withdrawn order whose requests have been stopped.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Withdrawal {
    /// When a clerk recorded it.
    at: Timestamp,
    requests: Vec<RequestKey>,
}

impl Withdrawal {
    fn of(case: &Case) -> Option<Self> {
        let versions = &case.mail.versions;
        let at = versions.withdrawal.as_ref()?.at;
        if !versions.to_stop.is_empty() {
            return None;
        }

        let requests = case
            .entries
            .iter()
            .map(|entry| (entry.jurisdiction, entry.request))
            .collect();
        Some(Self { at, requests })
    }
}

/// Runs for as long as the desk does. After a start it checks every withdrawn order once, which
/// includes those that desks up to 1.6.0 have recorded.
pub(crate) async fn keep_stating(desk: Arc<Desk>) {
    let mut finished = BTreeSet::new();
    loop {
        let mut pause = PAUSE;
        for withdrawal in desk.inbox.collect(|_, case| Withdrawal::of(case)) {
            if finished.contains(&withdrawal) {
                continue;
            }

            if let Err(failure) = Box::pin(desk.state_if_answered(&withdrawal)).await {
                tracing::warn!(%failure, "could not log the withdrawal of an order");
                pause = PAUSE_AFTER_FAILURE;
            } else {
                finished.insert(withdrawal);
            }
        }
        tokio::time::sleep(pause).await;
    }
}

impl Desk {
    /// States the withdrawal for all of the order's requests, if any part has been answered.
    async fn state_if_answered(&self, withdrawal: &Withdrawal) -> Result<(), CallFailure> {
        // A silent jurisdiction must not hold the others up.
        let mut outcome = Ok(());
        let mut views = Vec::new();
        for (jurisdiction, request) in &withdrawal.requests {
            match find_request(&self.cluster, *jurisdiction, *request).await {
                Ok(view) => views.extend(view),
                Err(failure) => outcome = Err(failure),
            }
        }

        if self.is_any_answered(&views).await? {
            for view in &views {
                outcome = outcome.and(self.state_withdrawal(view, withdrawal.at).await);
            }
        }
        outcome
    }

    /// Returns whether one of these requests has been answered, or repeats one that has.
    async fn is_any_answered(&self, views: &[RequestView]) -> Result<bool, CallFailure> {
        if views.iter().any(|view| self.has_sent_result(view)) {
            return Ok(true);
        }

        for view in views {
            let request = &view.request;
            let subjects = request.scope.iter().map(|line| line.subject).collect();
            for other in requests_of_case(&self.cluster, request, subjects).await? {
                let earlier = read_request(&self.cluster, request.jurisdiction, other.id).await?;
                if repeats(view, &earlier) && self.has_sent_result(&earlier) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Returns whether the authority has been sent a request's records or its denial.
    fn has_sent_result(&self, view: &RequestView) -> bool {
        let key = (view.request.jurisdiction, view.id);
        if self.inbox.sent(key).is_some() {
            return view.state == RequestState::NoData || !view.releases.is_empty();
        }

        // Records can also have left without the desk. The result of a search never does.
        matches!(view.state, RequestState::Delivered | RequestState::Closed)
            && view.request.purpose != Purpose::Search
            && !self.inbox.is_due(key)
    }

    /// The statement has the time `at` of the clerk's decision, so that it bars no order that the
    /// authority has issued since.
    async fn state_withdrawal(&self, view: &RequestView, at: Timestamp) -> Result<(), CallFailure> {
        if is_stated_withdrawn(view) {
            return Ok(());
        }

        let by = self.cluster.tls().identity().id.clone();
        let statement =
            CaseStatement::sign(view.id, Stated::Withdrawn, by, at, &self.statement_key);
        let shard = ShardId::home(view.request.jurisdiction);
        let message = StateCase { shard, statement };
        self.cluster
            .send(shard, calls::STATE_CASE, &message)
            .await?;
        Ok(())
    }
}

/// Returns whether `later` asks for the same records under the same file number. Only a repetition
/// of the same order does that without being a duplicate.
fn repeats(later: &RequestView, earlier: &RequestView) -> bool {
    // A search for a number ends at its entry.
    let is_search = later.request.purpose == Purpose::Search;
    let is_repeated = |line: &ScopeLine| {
        later.request.scope.iter().any(|other| {
            (other.subject, &other.categories, other.from)
                == (line.subject, &line.categories, line.from)
                && (is_search || other.to == line.to)
        })
    };

    earlier.logged_at < later.logged_at
        && may_share_order(later, earlier)
        && earlier.request.authority == later.request.authority
        && is_same_reference(&earlier.request.reference, &later.request.reference)
        && earlier.request.scope.iter().all(is_repeated)
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Minute, SubjectPseudonym, Timestamp};

    use super::*;

    #[test]
    fn another_order_with_the_same_file_number_is_no_repetition() {
        let earlier = view_about(&[SubjectPseudonym([1; 16])]);
        let is_repetition = |change: fn(&mut RequestView)| {
            let mut later = earlier.clone();
            later.logged_at = Timestamp(earlier.logged_at.0 + 1);
            change(&mut later);
            repeats(&later, &earlier)
        };

        assert!(is_repetition(|_| {}));
        assert!(!is_repetition(|view| view.request.reference.push('2')));
        assert!(!is_repetition(
            |view| view.request.scope[0].subject.0 = [2; 16]
        ));
        assert!(!is_repetition(|view| {
            view.request.scope[0].from = Minute(30);
            view.request.scope[0].to = Minute(90);
        }));
    }
}

//! Decides whether a withdrawal that was stated about one request may concern the order of another.
//!
//! # Security
//! The vaults have checked a statement's signer, but the approver does not. A withdrawal must still
//! count after its signer has left the trust file, and opens nothing without both quorums.

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::case::{EarlierFact, WithdrawnOrder};
use bailiwick_types::{RequestId, Timestamp};

use super::{EarlierRequest, EarlierRequests, has_same_order, is_overruled};
use crate::facts::LeafPlace;
use crate::follower::LogFollower;
use crate::order_history::CaseHistory;

impl EarlierRequest {
    /// Returns what the withdrawal of this request, which has the id `id`, means for `request`,
    /// whose order was issued at `issued_at`.
    pub(super) fn withdrawal(
        &self,
        follower: &LogFollower,
        id: RequestId,
        request: &DisclosureRequest,
        issued_at: Timestamp,
    ) -> Option<WithdrawnOrder> {
        // The very same order is no new one, even if it is dated ahead.
        if is_withdrawn(follower, id) && has_same_order(follower, id, request.id()) {
            return Some(WithdrawnOrder::Same);
        }

        let stated = withdrawal_since(follower, id, issued_at)?;
        if !self.may_be_of_case(request) {
            Some(WithdrawnOrder::Other)
        } else if entry(follower, request.id()).is_some_and(|own| own.index < stated.index) {
            Some(WithdrawnOrder::SimilarAfterEntry)
        } else {
            Some(WithdrawnOrder::Similar)
        }
    }
}

impl EarlierRequests {
    /// Returns the withdrawn requests that were logged after `place`, and may have the order of
    /// `request`. Returns `None` while one of the withdrawn requests is unread.
    pub(super) fn later_withdrawals(
        &self,
        follower: &LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
        issued_at: Timestamp,
    ) -> Option<Vec<EarlierFact>> {
        let mut related = Vec::new();
        for id in withdrawn_after(follower, place) {
            let later = match self.requests.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                later => later?,
            };

            let withdrawal = later.withdrawal(follower, id, request, issued_at);
            if withdrawal.is_some_and(|order| order != WithdrawnOrder::Other) {
                related.push(EarlierFact {
                    authority: later.authority.clone(),
                    reference: later.reference.clone(),
                    scope: later.scope.clone(),
                    documents: later.documents,
                    answered: false,
                    is_for_last_address: false,
                    may_be_repeated: false,
                    withdrawal,
                });
            }
        }

        Some(related)
    }

    /// Returns whether another order in the case of `request` was withdrawn between the entry and
    /// the recall of `recalled`. That stops even a release which has begun, and its order must then
    /// be entered again. It may not if its records were delivered, if it was annulled or objected
    /// to, or if it `lacks_validation`.
    pub(super) fn is_stopped_by_other_withdrawal(
        &self,
        follower: &LogFollower,
        recalled: RequestId,
        request: &DisclosureRequest,
        issued_at: Timestamp,
        lacks_validation: &dyn Fn(&CaseHistory) -> bool,
    ) -> bool {
        let history = follower.facts().request(recalled);
        let (Some(history), Some(case)) = (history, follower.order_history().case(recalled)) else {
            return false;
        };
        let (Some(entered), Some(recall)) = (history.logged(), history.recall()) else {
            return false;
        };
        if history.delivery().is_some() || is_overruled(case) || lacks_validation(case) {
            return false;
        }

        self.requests
            .iter()
            .filter(|(id, other)| **id != recalled && other.may_be_of_case(request))
            .filter_map(|(id, _)| withdrawal_since(follower, *id, issued_at))
            .any(|stated| (entered.index..recall.index).contains(&stated.index))
    }
}

/// Iterates over the requests that were logged after `place`, and whose order is withdrawn.
pub(super) fn withdrawn_after(
    follower: &LogFollower,
    place: LeafPlace,
) -> impl Iterator<Item = RequestId> {
    follower
        .facts()
        .requests()
        .filter(move |(_, history)| {
            let logged = history.logged();
            logged.is_some_and(|logged| place.index < logged.index)
        })
        .map(|(id, _)| *id)
        .filter(|id| is_withdrawn(follower, *id))
}

fn is_withdrawn(follower: &LogFollower, request: RequestId) -> bool {
    is_withdrawn_since(follower, request, Timestamp(0))
}

/// Returns whether [`withdrawal_since`] finds a withdrawal.
pub(super) fn is_withdrawn_since(
    follower: &LogFollower,
    request: RequestId,
    issued_at: Timestamp,
) -> bool {
    withdrawal_since(follower, request, issued_at).is_some()
}

/// Returns the leaf that states the withdrawal of a request's order, if that was at or after
/// `issued_at`. An order that was issued later is a new one, which the withdrawal cannot mean.
fn withdrawal_since(
    follower: &LogFollower,
    request: RequestId,
    issued_at: Timestamp,
) -> Option<LeafPlace> {
    let entered_at = entry(follower, request).map_or(Timestamp(0), |logged| logged.logged_at);

    // Only the first statement is logged, so a wrong clock must not date it before the entry.
    let case = follower.order_history().case(request);
    case.into_iter()
        .flat_map(CaseHistory::statements)
        .filter(|(statement, _)| statement.what == Stated::Withdrawn)
        .find(|(statement, place)| issued_at <= statement.at.min(place.logged_at).max(entered_at))
        .map(|(_, place)| *place)
}

fn entry(follower: &LogFollower, request: RequestId) -> Option<LeafPlace> {
    follower.facts().request(request)?.logged()
}

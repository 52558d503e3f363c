//! Decides which earlier requests an authority may repeat because a retraction has taken effect or
//! was undone since their entry. That depends neither on the retraction's accounts nor on any record.
//!
//! # Security
//! The log's markers of a retraction are not signed. A false one can therefore turn the refusal of a
//! duplicate into a finding for the reviewers. It cannot widen an order's scope or period.

use std::collections::BTreeSet;

use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_policy::is_same_reference;
use bailiwick_policy::law::Law;
use bailiwick_policy::order::OrderScope;
use bailiwick_types::{Minute, RequestId};

use super::{
    EarlierRequest, EarlierRequests, is_overruled, may_lack_validation, requests_logged_before,
};
use crate::facts::LeafPlace;
use crate::follower::LogFollower;

impl EarlierRequest {
    /// Returns whether `request` has the same authority and case, and one of the same subjects.
    fn is_repeated_by(&self, request: &DisclosureRequest) -> bool {
        let is_asked = |subject| request.scope.iter().any(|line| line.subject == subject);
        self.authority == request.authority
            && is_same_reference(&self.reference, &request.reference)
            && self.scope.iter().any(|line| is_asked(line.subject))
    }
}

impl EarlierRequests {
    /// Returns whether the request that was logged at `place` may repeat the request `earlier`. It may
    /// not if the order was annulled, objected to or withdrawn, or may have missed its validation.
    pub(super) fn may_be_repeated(
        &self,
        follower: &LogFollower,
        earlier: RequestId,
        place: LeafPlace,
        law: Option<&Law>,
    ) -> bool {
        let Some(retraction) = retraction_between(follower, earlier, place) else {
            return false;
        };
        let case = follower.order_history().case(earlier);
        if case.is_some_and(is_overruled) {
            return false;
        }

        let history = follower.facts().request(earlier);
        let Some(recall) = history.and_then(|history| history.recall()) else {
            return true;
        };
        if case.is_some_and(|case| may_lack_validation(case, recall, law)) {
            return false;
        }

        // The log does not show why a request was recalled. A recall counts as a withdrawal, unless
        // it follows a repetition, which replaces a request whose answer was withheld.
        place.index < recall.index || self.has_repetition(follower, earlier, retraction, recall)
    }

    /// Returns whether a request for the case and the scope of `earlier` was logged after the leaf
    /// `retraction` and before `recall`.
    fn has_repetition(
        &self,
        follower: &LogFollower,
        earlier: RequestId,
        retraction: u64,
        recall: LeafPlace,
    ) -> bool {
        let Some(earlier) = self.requests.get(&earlier) else {
            return false;
        };

        requests_logged_before(follower, recall)
            .filter_map(|(id, history)| Some((self.requests.get(&id)?, history?.logged()?)))
            .any(|(other, logged)| {
                retraction < logged.index
                    && other.authority == earlier.authority
                    && is_same_reference(&other.reference, &earlier.reference)
                    && other.scope == earlier.scope
            })
    }

    /// Returns the minutes for which the order of `request` has asked for the current phone number
    /// before a retraction. Returns `None` while a request from before a retraction is unread.
    pub(crate) fn minutes_before_retraction(
        &self,
        follower: &LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
        ordered: &OrderScope,
    ) -> Option<BTreeSet<Minute>> {
        let mut minutes = BTreeSet::new();
        if !ordered.is_current || request.purpose == Purpose::Search {
            return Some(minutes);
        }

        for (id, history) in requests_logged_before(follower, place) {
            if retraction_between(follower, id, place).is_none() {
                continue;
            }

            let earlier = match self.requests.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                earlier => earlier?,
            };
            if let Some(logged) = history.and_then(|history| history.logged())
                && earlier.is_repeated_by(request)
            {
                minutes.extend(ordered.current_minute(&earlier.scope, logged.logged_at));
            }
        }

        Some(minutes)
    }
}

/// Returns the index of the first leaf between the request `earlier` and `place` with which a
/// retraction took effect or was undone.
fn retraction_between(follower: &LogFollower, earlier: RequestId, place: LeafPlace) -> Option<u64> {
    let logged = follower.facts().request(earlier)?.logged()?;

    // Each signature has a marker, so most markers only repeat their retraction's phase.
    let mut in_effect = BTreeSet::new();
    for (index, marker) in follower.retraction_markers() {
        let has_changed = if marker.phase.hides_records() {
            in_effect.insert(marker.id)
        } else {
            in_effect.remove(&marker.id)
        };
        if has_changed && (logged.index..place.index).contains(index) {
            return Some(*index);
        }
    }

    None
}

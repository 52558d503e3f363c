//! Decides which earlier requests an authority may repeat because a retraction has taken effect or
//! was undone since their entry. That depends neither on the retraction's accounts nor on any
//! record. Also finds the minute that an order without a period keeps once it has been answered.
//!
//! # Security
//! The log's markers are not signed, so one counts only if a reviewer of each committee has signed
//! its step. A retraction takes effect once, and is undone at most once.

use std::collections::BTreeSet;

use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::retraction::RetractionPhase;
use bailiwick_policy::is_same_reference;
use bailiwick_policy::order::OrderScope;
use bailiwick_types::{Minute, RequestId, SubjectPseudonym};

use super::{EarlierRequest, EarlierRequests, has_same_order, requests_logged_before};
use crate::checks::SignedRetractions;
use crate::facts::{LeafPlace, RequestHistory};
use crate::follower::LogFollower;

impl EarlierRequest {
    /// Returns whether `request` has the same authority and case, and one of the same subjects.
    fn is_repeated_by(&self, request: &DisclosureRequest) -> bool {
        let is_asked = |subject| request.scope.iter().any(|line| line.subject == subject);
        self.is_of_case(request) && self.scope.iter().any(|line| is_asked(line.subject))
    }

    fn is_of_case(&self, request: &DisclosureRequest) -> bool {
        self.authority == request.authority
            && is_same_reference(&self.reference, &request.reference)
    }
}

impl EarlierRequests {
    /// Remembers retractions to which the reviewers have agreed, and those that they have undone.
    pub fn add_retractions(&mut self, signed: &SignedRetractions) {
        self.retractions.extend(signed.agreed_ids());
        self.undoings.extend(signed.undone_ids());
    }

    /// Returns the minutes for which the order of `request` has had the current phone number
    /// released or denied, or has had any result before a retraction. Returns `None` while such a
    /// request may be unread.
    ///
    /// A repeated search can find people who have no such request. The minutes are then those in
    /// which the order's searches for one of the `identifiers` were logged.
    pub(crate) fn answered_minutes(
        &self,
        follower: &LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
        ordered: &OrderScope,
        identifiers: &BTreeSet<SubjectPseudonym>,
    ) -> Option<BTreeSet<Minute>> {
        let mut minutes = BTreeSet::new();
        if !ordered.is_current || request.purpose == Purpose::Search {
            return Some(minutes);
        }

        let own_id = request.id();
        let mut searched = BTreeSet::new();
        for (id, history) in requests_logged_before(follower, place) {
            let is_answered = history.is_some_and(|history| is_released(history, place))
                && has_same_order(follower, id, own_id);
            let is_retracted = self.retraction_between(follower, id, place).is_some();
            if !is_answered && !is_retracted {
                continue;
            }

            let earlier = match self.requests.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                earlier => earlier?,
            };
            if let Some(history) = history
                && let Some(logged) = history.logged()
                && has_result(history, place)
            {
                let mut subjects = earlier.scope.iter().map(|line| line.subject);
                if earlier.is_repeated_by(request) {
                    minutes.extend(ordered.current_minute(&earlier.scope, logged.logged_at));
                } else if is_retracted
                    && self.is_search(id)
                    && earlier.forum == request.forum
                    && earlier.is_of_case(request)
                    && subjects.any(|subject| identifiers.contains(&subject))
                    && (ordered.from..ordered.to).contains(&logged.logged_at)
                {
                    searched.insert(logged.logged_at.minute());
                }
            }
        }

        if minutes.is_empty() {
            return Some(searched);
        }
        Some(minutes)
    }

    /// Returns the index of the first leaf between the request `earlier` and `place` with which a
    /// retraction took effect or was undone.
    pub(super) fn retraction_between(
        &self,
        follower: &LogFollower,
        earlier: RequestId,
        place: LeafPlace,
    ) -> Option<u64> {
        let logged = follower.facts().request(earlier)?.logged()?;

        // Each signature has a marker, so most markers only repeat their retraction's phase.
        let mut effective = BTreeSet::new();
        let mut undone = BTreeSet::new();
        for (index, marker) in follower.retraction_markers() {
            let signed = if marker.phase.hides_records() && effective.insert(marker.id) {
                &self.retractions
            } else if marker.phase == RetractionPhase::Undone && undone.insert(marker.id) {
                &self.undoings
            } else {
                continue;
            };
            if (logged.index..place.index).contains(index)
                && signed.iter().any(|id| marker.is_of(*id))
            {
                return Some(*index);
            }
        }

        None
    }
}

fn refused_at(history: &RequestHistory) -> Option<LeafPlace> {
    history.refusal().map(|(_, place)| place)
}

/// Returns whether, before `place`, an approver has released a request, or cleared its denial.
fn is_released(history: &RequestHistory, place: LeafPlace) -> bool {
    history
        .releases()
        .iter()
        .any(|release| release.place.index < place.index)
}

/// Returns whether, before `place`, a request was released, or had no records and was not stopped.
fn has_result(history: &RequestHistory, place: LeafPlace) -> bool {
    let is_ended = [refused_at(history), history.recall()]
        .into_iter()
        .flatten()
        .any(|end| end.index < place.index);
    is_released(history, place) || (history.has_selected_nothing() && !is_ended)
}

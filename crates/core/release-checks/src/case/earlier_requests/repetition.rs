//! Decides which earlier requests an authority may repeat because a retraction has taken effect or
//! was undone since their entry. That depends neither on the retraction's accounts nor on any
//! record. Also finds the one minute that an order without a period has for a subject.
//!
//! # Security
//! The log's markers are not signed, so one counts only if a reviewer of each committee has signed
//! its step. A retraction takes effect once, and is undone at most once.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::retraction::RetractionPhase;
use bailiwick_policy::order::OrderScope;
use bailiwick_policy::{KeptMinutes, is_same_reference};
use bailiwick_types::{Category, RequestId, SubjectPseudonym};

use super::{EarlierRequest, EarlierRequests, has_same_order, requests_logged_before};
use crate::checks::SignedRetractions;
use crate::facts::{LeafPlace, RequestHistory};
use crate::follower::LogFollower;

impl EarlierRequest {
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

    /// Returns the minutes to which earlier entries bind a `request` for the current phone number.
    /// These are the entries that have the same order, and are open or released, and those of its
    /// case that had a result before a retraction. Returns `None` while one may be unread.
    ///
    /// A repeated search can find people who have no such entry. They get the minute in which the
    /// order's first search for one of the `identifiers` was logged.
    ///
    /// # Security
    /// Anything can be entered as a request. A minute therefore counts only if the order allowed it
    /// at the log time of some entry.
    pub(crate) fn kept_minutes(
        &self,
        follower: &LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
        ordered: &OrderScope,
        identifiers: &BTreeSet<SubjectPseudonym>,
    ) -> Option<KeptMinutes> {
        if !ordered.is_current || request.purpose == Purpose::Search {
            return Some(KeptMinutes::default());
        }

        let own_id = request.id();
        let mut allowed = BTreeSet::new();
        let mut answered = BTreeMap::new();
        let mut open = BTreeMap::new();
        let mut searched = BTreeSet::new();
        for (id, history) in requests_logged_before(follower, place) {
            let Some((history, logged)) = history.zip(history.and_then(RequestHistory::logged))
            else {
                continue;
            };
            let is_same_order = has_same_order(follower, id, own_id);
            let is_retracted = self.retraction_between(follower, id, place).is_some();
            if !is_same_order && !is_retracted {
                continue;
            }

            let earlier = match self.requests.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                earlier => earlier?,
            };
            let had_result =
                is_retracted && has_result(history, place) && earlier.is_of_case(request);
            if self.is_search(id) {
                let mut subjects = earlier.scope.iter().map(|line| line.subject);
                let is_in_time = (ordered.from..ordered.to).contains(&logged.logged_at);
                if had_result && is_in_time && earlier.forum == request.forum {
                    allowed.insert(logged.logged_at.minute());
                    if subjects.any(|subject| identifiers.contains(&subject)) {
                        searched.insert(logged.logged_at.minute());
                    }
                }
                continue;
            }

            if had_result || is_same_order {
                allowed.extend(ordered.current_minutes(&earlier.scope, logged.logged_at));
            }
            if had_result || (is_same_order && is_released(history, place)) {
                answered.insert(logged.index, &earlier.scope);
            } else if is_same_order && !is_stopped(history, place) {
                open.insert(logged.index, &earlier.scope);
            }
        }

        // Intake may have copied the minute of an entry that has ended since, or that this request
        // replaces.
        let is_for_present = ordered.asks_for_present(&request.scope, place.logged_at);
        let copied = request
            .scope
            .iter()
            .filter(|line| !is_for_present && line.categories == [Category::Phone])
            .map(|line| line.from)
            .find(|minute| allowed.contains(minute));

        let [answered, open]: [Vec<_>; 2] = [answered, open].map(|entries| {
            let lines = entries.into_values().flatten();
            lines.filter(|line| allowed.contains(&line.from)).collect()
        });
        let otherwise = searched.first().copied().or(copied);
        Some(KeptMinutes::new(
            &request.scope,
            &answered,
            &open,
            otherwise,
        ))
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

/// Returns whether, before `place`, an approver has released a request, or cleared its denial.
fn is_released(history: &RequestHistory, place: LeafPlace) -> bool {
    history
        .releases()
        .iter()
        .any(|release| release.place.index < place.index)
}

/// Returns whether, before `place`, a request was refused or recalled, or has lapsed.
fn is_stopped(history: &RequestHistory, place: LeafPlace) -> bool {
    let refused_at = history.refusal().map(|(_, place)| place);
    [refused_at, history.recall()]
        .into_iter()
        .flatten()
        .any(|end| end.index < place.index)
}

/// Returns whether, before `place`, a request was released, or had no records and was not stopped.
fn has_result(history: &RequestHistory, place: LeafPlace) -> bool {
    is_released(history, place) || (history.has_selected_nothing() && !is_stopped(history, place))
}

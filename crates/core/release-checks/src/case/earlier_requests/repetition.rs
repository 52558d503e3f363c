//! Decides which earlier requests an authority may repeat because a retraction has taken effect or
//! was undone since their entry. That depends neither on the retraction's accounts nor on any
//! record. Also describes the requests that bind an order without a period to its minutes.
//!
//! # Security
//! The log's markers are not signed, so one counts only if a reviewer of each committee has signed
//! its step. A retraction takes effect once, and is undone at most once.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::retraction::RetractionPhase;
use bailiwick_policy::is_same_reference;
use bailiwick_policy::kept_minutes::{CaseEntry, Progress};
use bailiwick_types::RequestId;

use super::{EarlierRequest, EarlierRequests, has_same_order, requests_logged_before};
use crate::checks::SignedRetractions;
use crate::facts::{LeafPlace, RequestHistory};
use crate::follower::LogFollower;

impl EarlierRequest {
    /// Returns how far the request had come at `place`.
    ///
    /// # Security
    /// The log does not show a denial without a release. The vault's word counts only for a request
    /// that has selected no records, so a lie cannot have records of two minutes released.
    fn progress(&self, history: &RequestHistory, place: LeafPlace) -> Progress {
        let stops = [history.refusal().map(|(_, at)| at), history.recall()];
        let is_before = |leaf: &LeafPlace| leaf.index < place.index;
        let is_released = history
            .releases()
            .iter()
            .any(|release| is_before(&release.place));
        let has_ended_silently = stops == [None, None]
            && history.releases().is_empty()
            && (self.is_said_to_have_ended || self.not_after <= place.logged_at);

        if history.has_selected_nothing() && (is_released || has_ended_silently) {
            Progress::Denied
        } else if is_released {
            Progress::Released
        } else if stops.iter().flatten().any(is_before) {
            Progress::Stopped
        } else {
            Progress::Open
        }
    }

    fn is_of_case(&self, request: &DisclosureRequest) -> bool {
        self.forum == request.forum
            && self.authority == request.authority
            && is_same_reference(&self.reference, &request.reference)
    }
}

impl EarlierRequests {
    /// Remembers retractions to which the reviewers have agreed, and those that they have undone.
    pub fn add_retractions(&mut self, signed: &SignedRetractions) {
        self.retractions.extend(signed.agreed_ids());
        self.undoings.extend(signed.undone_ids());
    }

    /// Describes the requests before `place` that can fix the minutes of `request`, in the order of
    /// the log. Returns `None` while one may be unread.
    pub(crate) fn case_entries(
        &self,
        follower: &LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
    ) -> Option<Vec<CaseEntry<'_>>> {
        let own_id = request.id();
        let mut entries = BTreeMap::new();
        for (id, history) in requests_logged_before(follower, place) {
            let Some((history, logged)) = history.zip(history.and_then(RequestHistory::logged))
            else {
                continue;
            };
            let is_same_order = has_same_order(follower, id, own_id);
            let is_outdated = self.retraction_between(follower, id, place).is_some();
            if !is_same_order && !is_outdated {
                continue;
            }

            let earlier = match self.requests.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                earlier => earlier?,
            };
            if earlier.is_of_case(request) {
                let entry = CaseEntry {
                    scope: &earlier.scope,
                    logged_at: logged.logged_at,
                    is_search: self.is_search(id),
                    is_same_order,
                    progress: earlier.progress(history, place),
                    is_outdated,
                };
                entries.insert(logged.index, entry);
            }
        }
        Some(entries.into_values().collect())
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

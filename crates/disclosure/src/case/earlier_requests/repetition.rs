//! Decides which earlier requests an authority may repeat because a retraction has taken effect or
//! was undone since their entry. That depends neither on the retraction's accounts nor on any
//! record.
//!
//! # Security
//! The log's markers are not signed, so they count only for a retraction to which a reviewer of
//! each committee has agreed. Such a retraction takes effect once, and is undone at most once.

use std::collections::BTreeSet;

use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::is_same_reference;
use bailiwick_policy::order::OrderScope;
use bailiwick_types::{Minute, RequestId};

use super::{EarlierRequest, EarlierRequests, is_overruled, requests_logged_before};
use crate::checks::SignedRetractions;
use crate::facts::{LeafPlace, RequestHistory};
use crate::follower::LogFollower;
use crate::order_history::CaseHistory;

impl EarlierRequest {
    /// Returns whether `request` has the same authority and case, and one of the same subjects.
    fn is_repeated_by(&self, request: &DisclosureRequest) -> bool {
        let is_asked = |subject| request.scope.iter().any(|line| line.subject == subject);
        self.authority == request.authority
            && is_same_reference(&self.reference, &request.reference)
            && self.scope.iter().any(|line| is_asked(line.subject))
    }
}

/// One request for the case and the subjects of a repetition.
struct Entry<'a> {
    generation: u32,
    logged: LeafPlace,
    recall: Option<LeafPlace>,
    refusal: Option<LeafPlace>,
    case: Option<&'a CaseHistory>,
}

impl EarlierRequests {
    /// Remembers retractions to which the reviewers have agreed.
    pub fn add_retractions(&mut self, signed: &SignedRetractions) {
        self.retractions.extend(signed.ids());
    }

    /// Returns whether `request`, which was logged at `place`, may repeat the request `earlier`. It
    /// may not if that one or a later one was annulled, objected to or withdrawn. A request that
    /// `awaits_validation` may repeat only a validated emergency, because its deadline begins anew.
    pub(super) fn may_be_repeated(
        &self,
        follower: &LogFollower,
        earlier: RequestId,
        place: LeafPlace,
        request: &DisclosureRequest,
        awaits_validation: bool,
    ) -> bool {
        let Some(retraction) = self.retraction_between(follower, earlier, place) else {
            return false;
        };
        let case = follower.order_history().case(earlier);
        if awaits_validation && case.is_some_and(is_unvalidated_emergency) {
            return false;
        }

        let history = follower.facts().request(earlier);
        let Some(first) = history.and_then(RequestHistory::logged) else {
            return false;
        };
        let mut entries = self.entries_before(follower, place, request);
        entries.retain(|entry| first.index <= entry.logged.index);
        entries.push(Entry {
            generation: request.generation,
            logged: place,
            recall: None,
            refusal: None,
            case: None,
        });

        // The log does not show why a request was recalled. That counts as a withdrawal, unless a
        // later generation had been entered after the retraction, and had not been refused by then.
        let is_withdrawn = |entry: &Entry<'_>| {
            entry.recall.is_some_and(|recall| {
                !entries.iter().any(|later| {
                    entry.generation < later.generation
                        && retraction < later.logged.index
                        && later.logged.logged_at <= recall.logged_at
                        && later
                            .refusal
                            .is_none_or(|refusal| recall.index < refusal.index)
                })
            })
        };
        !entries
            .iter()
            .any(|entry| entry.case.is_some_and(is_stopped) || is_withdrawn(entry))
    }

    /// Lists the requests before `place` that have the case of `request` and one of its subjects.
    fn entries_before<'a>(
        &self,
        follower: &'a LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
    ) -> Vec<Entry<'a>> {
        let mut entries = Vec::new();
        for (id, history) in requests_logged_before(follower, place) {
            if let Some(other) = self.requests.get(&id)
                && other.is_repeated_by(request)
                && let Some(logged) = history.and_then(RequestHistory::logged)
            {
                entries.push(Entry {
                    generation: other.generation,
                    logged,
                    recall: history.and_then(RequestHistory::recall),
                    refusal: history.and_then(refused_at),
                    case: follower.order_history().case(id),
                });
            }
        }

        entries
    }

    /// Returns the minutes for which the order of `request` has asked for the current phone number
    /// before a retraction, and with a result. Returns `None` while such a request may be unread.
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
            if self.retraction_between(follower, id, place).is_none() {
                continue;
            }

            let earlier = match self.requests.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                earlier => earlier?,
            };
            if let Some(history) = history
                && let Some(logged) = history.logged()
                && has_result(history, place)
                && earlier.is_repeated_by(request)
            {
                minutes.extend(ordered.current_minute(&earlier.scope, logged.logged_at));
            }
        }

        Some(minutes)
    }

    /// Returns the index of the first leaf between the request `earlier` and `place` with which a
    /// retraction took effect or was undone.
    fn retraction_between(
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
            let has_changed = if marker.phase.hides_records() {
                effective.insert(marker.id)
            } else {
                effective.contains(&marker.id) && undone.insert(marker.id)
            };
            if has_changed
                && (logged.index..place.index).contains(index)
                && self.retractions.iter().any(|id| marker.is_of(*id))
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

/// Returns whether, before `place`, a request was released, or had no records and was not stopped.
fn has_result(history: &RequestHistory, place: LeafPlace) -> bool {
    let is_released = history
        .releases()
        .iter()
        .any(|release| release.place.index < place.index);
    let is_ended = [refused_at(history), history.recall()]
        .into_iter()
        .flatten()
        .any(|end| end.index < place.index);
    is_released || (history.has_selected_nothing() && !is_ended)
}

/// Returns whether an order was annulled, objected to or withdrawn.
fn is_stopped(case: &CaseHistory) -> bool {
    is_overruled(case) || has_statement(case, |stated| matches!(stated, Stated::Withdrawn))
}

fn is_unvalidated_emergency(case: &CaseHistory) -> bool {
    let priority = case.order().map(|(order, _)| order.ticket.priority);
    priority == Some(TicketPriority::Emergency)
        && !has_statement(case, |stated| matches!(stated, Stated::Validated(_)))
}

fn has_statement(case: &CaseHistory, is_wanted: fn(&Stated) -> bool) -> bool {
    case.statements()
        .iter()
        .any(|(statement, _)| is_wanted(&statement.what))
}

//! Finds the orders that have ended, and what that means for one request (rule R20). A statement
//! that an order was withdrawn, annulled or objected to ends it, and so does an overdue validation.
//! A recall or a later generation says nothing about an order.
//!
//! # Security
//! The vaults have checked who signed an ending, but the approver does not. An ending must still
//! count after its signer has left the trust file, and opens nothing. Its revocation can open
//! something, so the approver checks those signatures by its own trust file.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::case::Ending;
use bailiwick_threshold::PseudonymKey;
use bailiwick_threshold::pseudonym::case_hash;
use bailiwick_types::{Digest, RequestId, Timestamp};

use super::revocations::{CLOCK_SLACK, is_revoked};
use super::{EarlierRequest, EarlierRequests, has_same_order, requests_logged_before};
use crate::case::CaseSources;
use crate::facts::LeafPlace;
use crate::follower::LogFollower;
use crate::order_history::CaseHistory;

/// The endings in a jurisdiction's log, as they concern one request.
#[derive(Default)]
pub(crate) struct Endings {
    /// The other requests of the case whose order has ended since their entry, even if that was
    /// revoked.
    ended: BTreeSet<RequestId>,
    /// The other requests with an ending that is in force, and concerns the request.
    concerning: BTreeMap<RequestId, Ending>,
    /// The gravest ending in force that names the request's own order or case. The ended order may
    /// have no other request in this log.
    of_whole_orders: Option<Ending>,
    /// Where each of those endings stands in the log.
    places: Vec<LeafPlace>,
    /// The deadlines of earlier entries that may have the request's order, and lack a validation.
    validations_due: Vec<Timestamp>,
}

/// One reason for which the order of a request has ended.
struct OrderEnd {
    /// What it means for another request of that very order.
    for_own_order: Ending,
    /// The statement's leaf. An overdue validation has the index 0, and the time of its deadline.
    place: LeafPlace,
    /// An order that was issued after this time is a new one, which the ending cannot mean.
    dated: Timestamp,
}

impl Endings {
    /// Collects the endings for `request`, whose case has the hash `own_case`, and whose order was
    /// issued at `issued_at`. `validation_due` returns the deadline of an earlier entry, if neither
    /// that entry nor `request` has the validation that it needs.
    pub(crate) fn collect(
        sources: &CaseSources<'_>,
        request: &DisclosureRequest,
        own_case: Digest,
        issued_at: Timestamp,
        validation_due: impl Fn(&CaseHistory) -> Option<Timestamp>,
    ) -> Self {
        let follower = sources.follower;
        let own_id = request.id();
        let mut endings = Self::default();
        for (id, other) in &sources.earlier.requests {
            let Some(case) = follower.order_history().case(*id) else {
                continue;
            };
            let is_same_order = has_same_order(follower, *id, own_id);
            if *id == own_id || !(is_same_order || other.may_be_of_case(request)) {
                continue;
            }

            let due = validation_due(case);
            let entered_at = case.order().map(|(_, place)| place.logged_at);
            if is_same_order || Some(issued_at) <= entered_at {
                endings.validations_due.extend(due);
            }

            let overdue = due.filter(|due| *due <= follower.log_time());
            if overdue.is_some() {
                endings.ended.insert(*id);
            }
            endings.ended.extend(stopped_with(follower, *id, case));

            for end in stated_ends(sources, case).chain(overdue.map(OrderEnd::overdue)) {
                // The very same order is no new one, even if it is dated ahead.
                let ending = if is_same_order {
                    end.for_own_order
                } else if issued_at <= end.dated {
                    Ending::SameCase
                } else {
                    continue;
                };
                let gravest = endings.concerning.entry(*id).or_insert(ending);
                *gravest = ending.min(*gravest);
                endings.places.push(end.place);
            }
        }

        endings.add_whole_orders(sources, own_id, own_case, issued_at);
        endings
    }

    /// Adds the endings that name the order of the request `own_id`, or the hash of its case.
    fn add_whole_orders(
        &mut self,
        sources: &CaseSources<'_>,
        own_id: RequestId,
        own_case: Digest,
        issued_at: Timestamp,
    ) {
        let history = sources.follower.order_history();
        let own_order = history.case(own_id).and_then(CaseHistory::order_id);
        for (logged, place) in history.endings() {
            let statement = &logged.statement;
            let dated = statement.at.min(place.logged_at);
            let ending = match (Some(logged.order()) == own_order, &statement.what) {
                (_, what) if !what.ends_order() => continue,
                // The log that had the objection's request is gone, and so is its scope.
                (true, Stated::EnforcingObjected) => Ending::SameCase,
                (true, _) => Ending::SameOrder,
                (false, _) if logged.case == Some(own_case) && issued_at <= dated => {
                    Ending::SameCase
                }
                (false, _) => continue,
            };

            let is_objection = statement.what == Stated::EnforcingObjected;
            if is_objection || !is_revoked(sources, logged.order(), statement, *place) {
                self.of_whole_orders = self.of_whole_orders.into_iter().chain([ending]).min();
                self.places.push(*place);
            }
        }
    }

    /// Returns whether the order of another request in the case has ended since its entry. Its
    /// records may then never have reached the authority.
    pub(super) fn has_ended(&self, other: RequestId) -> bool {
        self.ended.contains(&other)
    }

    /// Returns what the ending of another request's order means for this request.
    pub(super) fn through(&self, other: RequestId) -> Option<Ending> {
        self.concerning.get(&other).copied()
    }

    /// Returns what the endings that name the request's own order or case mean for it.
    pub(super) fn of_whole_orders(&self) -> Option<Ending> {
        self.of_whole_orders
    }

    /// Returns the first deadline for a validation that was still running at `entered_at`, among
    /// the order's earlier entries. Entering an emergency again thus gains no time.
    pub(crate) fn validation_due_after(&self, entered_at: Timestamp) -> Option<Timestamp> {
        let deadlines = self.validations_due.iter().copied();
        deadlines.filter(|due| entered_at < *due).min()
    }

    /// Returns whether a decision was signed, and logged at `place`, after all endings that concern
    /// the request. A vault could keep a decision back until it has logged an ending.
    pub(crate) fn are_before(&self, place: LeafPlace, signed_at: Timestamp) -> bool {
        let latest = place.logged_at.min(signed_at.plus(CLOCK_SLACK));
        self.places
            .iter()
            .all(|end| end.index < place.index && end.logged_at <= latest)
    }
}

impl EarlierRequests {
    /// Returns the orders that may be in the case of the ended `order`, and may still be open. They
    /// were assessed without its ending, so the approver must look at them again. `case` is the hash
    /// that the ending has, with the key under which it was made.
    pub fn open_beside(
        &self,
        follower: &LogFollower,
        order: Digest,
        case: Option<(Digest, &PseudonymKey)>,
    ) -> Vec<RequestId> {
        let orders = follower.order_history();
        let ended: Vec<Option<&EarlierRequest>> = orders
            .requests_for(order)
            .map(|id| self.requests.get(&id))
            .collect();

        let may_be_of_case = |open: &EarlierRequest| {
            let has_hash = |(hash, key): (Digest, &PseudonymKey)| {
                hash == case_hash(key, &open.authority, &open.reference)
            };
            let is_beside =
                |ended: &EarlierRequest| open.has_case(&ended.authority, &ended.reference);
            case.is_some_and(has_hash) || ended.iter().any(|ended| ended.is_none_or(is_beside))
        };

        follower
            .facts()
            .requests()
            .filter(|(_, history)| {
                history.refusal().is_none()
                    && history.recall().is_none()
                    && !history.has_released_records()
            })
            .map(|(id, _)| *id)
            .filter(|id| orders.case(*id).and_then(CaseHistory::order_id).is_some())
            .filter(|id| !self.has_lapsed(*id, follower, follower.log_time()))
            .filter(|id| self.requests.get(id).is_none_or(may_be_of_case))
            .collect()
    }
}

impl OrderEnd {
    fn overdue(due: Timestamp) -> Self {
        Self {
            for_own_order: Ending::SameOrder,
            place: LeafPlace {
                index: 0,
                logged_at: due,
            },
            dated: due,
        }
    }
}

/// Iterates over the statements that have ended a request's order, even if they were revoked. They
/// name either the request or the whole order.
fn statements_that_end<'a>(
    follower: &'a LogFollower,
    case: &'a CaseHistory,
) -> impl Iterator<Item = (&'a CaseStatement, LeafPlace)> {
    // An objection is among the whole orders' endings only if its request is gone.
    let is_about_order = |ending: &OrderEnding| {
        Some(ending.order()) == case.order_id() && ending.statement.what.is_about_order()
    };
    let about_order = follower
        .order_history()
        .endings()
        .iter()
        .filter(move |(ending, _)| is_about_order(ending))
        .map(|(ending, place)| (&ending.statement, *place));

    case.statements()
        .iter()
        .map(|(statement, place)| (statement, *place))
        .chain(about_order)
        .filter(|(statement, _)| statement.what.ends_order())
}

/// Returns the requests for the order of the request `id` that were entered before its last ending.
fn stopped_with(follower: &LogFollower, id: RequestId, case: &CaseHistory) -> Vec<RequestId> {
    let places = statements_that_end(follower, case).map(|(_, place)| place);
    let Some(ending) = places.max_by_key(|place| place.index) else {
        return Vec::new();
    };
    requests_logged_before(follower, ending)
        .map(|(other, _)| other)
        .filter(|other| *other == id || has_same_order(follower, *other, id))
        .collect()
}

/// Iterates over the endings of a request's order that are in force.
///
/// A revocation leaves an objection to the rights panel, because its signers may have meant only a
/// withdrawal, and may not know of another state's objection.
fn stated_ends<'a>(
    sources: &'a CaseSources<'_>,
    case: &'a CaseHistory,
) -> impl Iterator<Item = OrderEnd> {
    statements_that_end(sources.follower, case).filter_map(move |(statement, place)| {
        let order = case.order_id();
        let is_revoked = order.is_some_and(|order| is_revoked(sources, order, statement, place));
        let for_own_order = match (&statement.what, is_revoked) {
            (Stated::EnforcingObjected, false) => Ending::Objection,
            (Stated::EnforcingObjected, true) => Ending::SameCase,
            (_, false) => Ending::SameOrder,
            (_, true) => return None,
        };

        // A signer's wrong clock must not date an ending before a request that it has stopped.
        let entered_at = case
            .order()
            .filter(|(_, entry)| entry.index < place.index)
            .map_or(Timestamp::default(), |(_, entry)| entry.logged_at);
        Some(OrderEnd {
            for_own_order,
            place,
            dated: statement.at.min(place.logged_at).max(entered_at),
        })
    })
}

/// Iterates over the requests that were logged after `place`, and whose order has ended.
pub(super) fn ended_after(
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
        .filter(|id| {
            let case = follower.order_history().case(*id);
            case.is_some_and(|case| statements_that_end(follower, case).next().is_some())
        })
}

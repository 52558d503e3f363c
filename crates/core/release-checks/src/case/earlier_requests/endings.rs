//! Finds the orders that have ended, and what that means for one request (rule R20). A statement
//! that an order was withdrawn, annulled or objected to ends it, and so does an overdue validation.
//! A recall or a later generation says nothing about an order.
//!
//! # Security
//! The vaults have checked who signed an ending, but the approver does not. An ending must still
//! count after its signer has left the trust file, and opens nothing. Its revocation can open
//! something, so the approver checks those signatures by its own trust file.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::case::Ending;
use bailiwick_policy::searchable;
use bailiwick_types::{RequestId, Role, Timestamp};

use super::{EarlierRequests, has_same_order, requests_logged_before};
use crate::case::CaseSources;
use crate::facts::LeafPlace;
use crate::follower::LogFollower;
use crate::order_history::CaseHistory;
use crate::trust::JurisdictionTrust;

/// The time within which the two statements of a revocation must be signed.
const REVOCATION_TIME: Duration = Duration::from_hours(72);
/// How far a signer's clock may be behind the log's.
const CLOCK_SLACK: Duration = Duration::from_mins(5);

/// The endings in a jurisdiction's log, as they concern one request.
#[derive(Default)]
pub(crate) struct Endings {
    /// The other requests of the case whose order has ended since their entry, even if that was
    /// revoked.
    ended: BTreeSet<RequestId>,
    /// The other requests with an ending that is in force, and concerns the request.
    concerning: BTreeMap<RequestId, Ending>,
    /// Where each of those endings stands in the log.
    places: Vec<LeafPlace>,
    /// The deadlines of earlier entries that may have the request's order, and lack a validation.
    validations_due: Vec<Timestamp>,
}

/// One reason for which the order of a request has ended.
struct OrderEnd {
    is_objection: bool,
    /// The statement's leaf. An overdue validation has the index 0, and the time of its deadline.
    place: LeafPlace,
    /// An order that was issued after this time is a new one, which the ending cannot mean.
    dated: Timestamp,
}

impl Endings {
    /// Collects the endings for `request`, whose order was issued at `issued_at`. `validation_due`
    /// returns the deadline of an earlier entry, if neither that entry nor `request` has the
    /// validation that it needs.
    pub(crate) fn collect(
        sources: &CaseSources<'_>,
        request: &DisclosureRequest,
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

            for end in stated_ends(case, sources.trust).chain(overdue.map(OrderEnd::overdue)) {
                // The very same order is no new one, even if it is dated ahead.
                let ending = match (is_same_order, end.is_objection) {
                    (true, false) => Ending::SameOrder,
                    (true, true) => Ending::Objection,
                    (false, _) if issued_at <= end.dated => Ending::SameCase,
                    (false, _) => continue,
                };
                let gravest = endings.concerning.entry(*id).or_insert(ending);
                *gravest = ending.min(*gravest);
                endings.places.push(end.place);
            }
        }

        endings
    }

    /// Returns whether the order of another request in the case has ended since its entry. Its
    /// records may then never have reached the authority.
    pub(super) fn has_ended(&self, other: RequestId) -> bool {
        self.ended.contains(&other)
    }

    /// Returns what the ending of another request's order means for this request.
    pub(super) fn of(&self, other: RequestId) -> Option<Ending> {
        self.concerning.get(&other).copied()
    }

    /// Returns the first deadline for a validation that was still running at `entered_at`, among
    /// the order's earlier entries. Entering an emergency again thus gains no time.
    pub(crate) fn validation_due_after(&self, entered_at: Timestamp) -> Option<Timestamp> {
        let deadlines = self.validations_due.iter().copied();
        deadlines.filter(|due| entered_at < *due).min()
    }

    /// Returns whether the leaf at `place` came after all endings that concern the request.
    pub(crate) fn are_before(&self, place: LeafPlace) -> bool {
        self.places
            .iter()
            .all(|end| end.index < place.index && end.logged_at <= place.logged_at)
    }
}

impl EarlierRequests {
    /// Returns the orders that may be in the case of the request `ended`, and may still be open.
    /// They were assessed without its ending, so the approver must look at them again.
    pub fn open_beside(&self, follower: &LogFollower, ended: RequestId) -> Vec<RequestId> {
        let authority = |id: RequestId| {
            let (order, _) = follower.order_history().case(id)?.order()?;
            Some(&order.ticket.authority)
        };
        let reference = |id: RequestId| Some(searchable(&self.requests.get(&id)?.reference));

        follower
            .facts()
            .requests()
            .filter(|(_, history)| {
                history.refusal().is_none()
                    && history.recall().is_none()
                    && !history.has_released_records()
            })
            .map(|(id, _)| *id)
            .filter(|id| authority(*id).is_some_and(|own| Some(own) == authority(ended)))
            .filter(|id| !self.has_lapsed(*id, follower, follower.log_time()))
            .filter(|id| {
                let known = reference(*id).zip(reference(ended));
                known.is_none_or(|(own, other)| own == other)
            })
            .collect()
    }
}

impl OrderEnd {
    fn overdue(due: Timestamp) -> Self {
        Self {
            is_objection: false,
            place: LeafPlace {
                index: 0,
                logged_at: due,
            },
            dated: due,
        }
    }
}

/// Returns the request `id` if an ending was stated about it, and the requests for the same order
/// that were entered before that.
fn stopped_with(follower: &LogFollower, id: RequestId, case: &CaseHistory) -> Vec<RequestId> {
    let mut statements = case.statements().iter();
    let Some((_, ending)) = statements.rfind(|(statement, _)| statement.what.ends_order()) else {
        return Vec::new();
    };
    requests_logged_before(follower, *ending)
        .map(|(other, _)| other)
        .filter(|other| *other == id || has_same_order(follower, *other, id))
        .collect()
}

/// Iterates over the statements that have ended a request's order, and have not been revoked.
fn stated_ends(case: &CaseHistory, trust: &JurisdictionTrust) -> impl Iterator<Item = OrderEnd> {
    // A signer's wrong clock must not date an ending before its request.
    let entered_at = case.order().map(|(_, place)| place.logged_at);
    case.statements()
        .iter()
        .filter(move |(statement, place)| {
            statement.what.ends_order() && !is_revoked(case, *place, trust)
        })
        .map(move |(statement, place)| OrderEnd {
            is_objection: statement.what == Stated::EnforcingObjected,
            place: *place,
            dated: statement
                .at
                .min(place.logged_at)
                .max(entered_at.unwrap_or_default()),
        })
}

/// Returns whether, after the leaf `ending`, a reviewer of the legal-review committee and another
/// reviewer or caseworker have stated that the order stands.
fn is_revoked(case: &CaseHistory, ending: LeafPlace, trust: &JurisdictionTrust) -> bool {
    let is_legal = |statement: &CaseStatement| trust.is_by_reviewer(Role::LegalReview, statement);
    let is_trusted = |statement: &CaseStatement| {
        is_legal(statement)
            || trust.is_by_reviewer(Role::Workflow, statement)
            || trust.is_by_caseworker(statement)
    };

    // A vault could log the revocation of an earlier ending again, or keep a signature for later.
    let is_fresh = |statement: &CaseStatement| {
        ending.logged_at <= statement.at.plus(CLOCK_SLACK)
            && !case
                .statements()
                .iter()
                .any(|(known, place)| place.index < ending.index && statement.repeats(known))
    };

    let revocations: Vec<&CaseStatement> = case
        .statements()
        .iter()
        .map(|(statement, _)| statement)
        .filter(|statement| {
            statement.what == Stated::Reinstated
                && is_fresh(statement)
                && is_trusted(statement)
                && statement.verify_in(trust.origin()).is_ok()
        })
        .collect();

    revocations
        .iter()
        .filter(|statement| is_legal(statement))
        .any(|legal| {
            revocations.iter().any(|other| {
                other.by != legal.by
                    && other.key != legal.key
                    && legal.at.max(other.at).since(legal.at.min(other.at)) <= REVOCATION_TIME
            })
        })
}

/// Iterates over the requests that were logged after `place`, and about which an ending was stated.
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
            case.into_iter()
                .flat_map(CaseHistory::statements)
                .any(|(statement, _)| statement.what.ends_order())
        })
}

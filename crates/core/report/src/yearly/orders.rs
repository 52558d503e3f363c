//! The facts that the yearly sheet needs about each request, and the grouping of requests into
//! orders. One order can become searches, corrections, and requests in several jurisdictions.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::sha256;
use bailiwick_envelope::ticket::{DRILL, SUBJECT_ACCESS};
use bailiwick_types::{Digest, Jurisdiction, Name, RequestState, Timestamp};
use serde::{Deserialize, Serialize};

/// An automatic acknowledgement within this time counts as immediate (Annex II, 1.2.2).
const IMMEDIATE: Duration = Duration::from_hours(1);
/// The longest time between two parts of an order that one command enters.
const ONE_ENTRY: Duration = Duration::from_mins(1);

/// The facts about one request. They name no user, authority or reference.
///
/// A desk stores them as JSON, so a new field needs a default.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RequestFacts {
    /// The jurisdiction that keeps the records.
    pub custody: Jurisdiction,
    /// The time at which the request was entered.
    pub logged_at: Timestamp,
    /// The time at which its order reached the provider, if that is known.
    pub arrived_at: Option<Timestamp>,
    /// The order's `case_type`, if it is known.
    pub case_type: Option<String>,
    /// The time at which the automatic acknowledgement was sent.
    pub acknowledged_at: Option<Timestamp>,
    /// The time at which a clerk first wrote to the authority about the order.
    pub written_at: Option<Timestamp>,
    /// The time at which the request's answer or refusal was sent.
    pub replied_at: Option<Timestamp>,
    /// Ids that only requests of the same order share, such as that of their arrival.
    pub order_ids: BTreeSet<Digest>,
    forum: Jurisdiction,
    /// The hash of the state, the authority and the reference. A case can have several orders.
    case: Digest,
    is_of_authority: bool,
    has_ticket: bool,
    /// Whether a clerk typed the order in. Each of its requests then has another digest.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_typed: bool,
    is_search: bool,
    is_correction: bool,
    /// Whether records may still be opened for the request.
    is_open: bool,
    /// Whether records were opened for the authority, even if the request was recalled later.
    was_delivered: bool,
}

impl RequestFacts {
    /// Takes the facts that a vault knows at `now`.
    pub fn new(view: &RequestView, now: Timestamp) -> Self {
        let request = &view.request;
        let ticket = view.case.as_ref().map(|case| &case.ticket);
        let case = format!(
            "{} {} {}",
            request.forum, request.authority, request.reference
        );
        let mut facts = Self {
            custody: request.jurisdiction,
            logged_at: view.logged_at,
            arrived_at: None,
            case_type: None,
            acknowledged_at: None,
            written_at: None,
            replied_at: None,
            order_ids: ticket.iter().map(|ticket| ticket.order).collect(),
            forum: request.forum,
            case: sha256(case.as_bytes()),
            is_of_authority: true,
            has_ticket: ticket.is_some(),
            is_typed: ticket.is_some_and(|ticket| ticket.signature.is_none()),
            is_search: request.purpose == Purpose::Search,
            is_correction: request.generation > 1,
            is_open: true,
            was_delivered: false,
        };
        if let Some(ticket) = ticket {
            facts.set_instrument(&ticket.instrument);
        }

        facts.set_state(view.state, request.not_after <= now);
        facts
    }

    /// Returns whether this request was answered, and has the custody, authority and reference of
    /// `other`.
    pub fn has_answered_case_of(&self, other: &Self) -> bool {
        (self.custody, self.case) == (other.custody, other.case)
            && (self.was_delivered || self.replied_at.is_some())
    }

    /// Records the order's instrument. The sheet leaves out drills, and users' own requests.
    pub fn set_instrument(&mut self, instrument: &Name) {
        self.is_of_authority = ![DRILL, SUBJECT_ACCESS].contains(&instrument.as_str());
    }

    /// Records the request's present state. `has_expired` says whether its `not_after` has passed.
    pub fn set_state(&mut self, state: RequestState, has_expired: bool) {
        self.is_open = !has_expired && (state.is_open() || state == RequestState::Disclosed);
        self.was_delivered |=
            !self.is_search && matches!(state, RequestState::Delivered | RequestState::Closed);
    }
}

/// An order, as its requests in the order of their entry. There is at least one.
pub(super) struct Order<'a>(Vec<&'a RequestFacts>);

impl Order<'_> {
    /// Returns the state that issued the order, unless no authority did. A correction prevails.
    pub(super) fn issuing_state(&self) -> Option<Jurisdiction> {
        let latest = self.0.last().filter(|facts| facts.is_of_authority)?;
        Some(latest.forum)
    }

    pub(super) fn case_type(&self) -> Option<&str> {
        let mut requests = self.0.iter().rev();
        requests.find_map(|facts| facts.case_type.as_deref())
    }

    /// Returns the order's arrival, or its entry if the arrival is not known.
    pub(super) fn received_at(&self) -> Timestamp {
        self.earliest(|facts| Some(facts.arrived_at.unwrap_or(facts.logged_at)))
            .unwrap_or_default()
    }

    /// Returns the time from the arrival until the authority first heard from the provider.
    pub(super) fn time_to_inform(&self) -> Option<Duration> {
        let arrived_at = self.arrived_at()?;
        let automatic = self
            .earliest(|facts| facts.acknowledged_at)
            .map(|at| at.since(arrived_at))
            .map(|time| {
                if time <= IMMEDIATE {
                    Duration::ZERO
                } else {
                    time
                }
            });

        let by_clerks = [
            self.earliest(|facts| facts.written_at),
            self.earliest(|facts| facts.replied_at),
        ];
        let by_clerks = by_clerks.into_iter().flatten();

        by_clerks
            .map(|at| at.since(arrived_at))
            .chain(automatic)
            .min()
    }

    /// Returns the time from the arrival until the last records were sent. There is none if the
    /// order has led to no records, or if more may follow.
    pub(super) fn time_to_answer(&self) -> Option<Duration> {
        if self.0.iter().any(|facts| facts.is_open && !facts.is_search) {
            return None;
        }
        let delivered = self.0.iter().filter(|facts| facts.was_delivered);
        let sent: Option<Vec<Timestamp>> = delivered.map(|facts| facts.replied_at).collect();
        Some(sent?.into_iter().max()?.since(self.arrived_at()?))
    }

    /// Returns the order's first arrival. That of a copy which came after the entry does not count.
    fn arrived_at(&self) -> Option<Timestamp> {
        self.earliest(|facts| facts.arrived_at)
            .filter(|at| *at == self.received_at())
    }

    fn earliest(&self, time: impl Fn(&RequestFacts) -> Option<Timestamp>) -> Option<Timestamp> {
        self.0.iter().filter_map(|facts| time(facts)).min()
    }
}

/// Groups requests into orders.
///
/// Requests that share one of their `order_ids` are one order. Any other request continues the
/// latest order of its case if it is a correction, has no id at all, is the signed version of an
/// unsigned order, or is a further part of a typed order without an arrival.
pub(super) fn group<'a>(requests: impl IntoIterator<Item = &'a RequestFacts>) -> Vec<Order<'a>> {
    let mut requests: Vec<&RequestFacts> = requests.into_iter().collect();
    requests.sort_by_key(|facts| facts.logged_at);

    // Each request points to an earlier one of its order, and the order's first to itself.
    let mut parents: Vec<usize> = (0..requests.len()).collect();
    let mut first_with_id: BTreeMap<Digest, usize> = BTreeMap::new();
    let mut latest_of_case: BTreeMap<Digest, usize> = BTreeMap::new();
    for (index, facts) in requests.iter().enumerate() {
        let mut related: Vec<usize> = facts
            .order_ids
            .iter()
            .map(|id| *first_with_id.entry(*id).or_insert(index))
            .filter(|earlier| *earlier != index)
            .collect();

        let latest = latest_of_case.insert(facts.case, index);
        if related.is_empty() {
            related.extend(latest.filter(|latest| continues(requests[*latest], facts)));
        }

        for earlier in related {
            let [theirs, own] = [earlier, index].map(|request| root(&mut parents, request));
            parents[theirs.max(own)] = theirs.min(own);
        }
    }

    let mut orders: BTreeMap<usize, Vec<&RequestFacts>> = BTreeMap::new();
    for (index, facts) in requests.into_iter().enumerate() {
        orders
            .entry(root(&mut parents, index))
            .or_default()
            .push(facts);
    }

    orders.into_values().map(Order).collect()
}

/// Returns whether two requests of one case belong to the same order, although they share no id.
fn continues(earlier: &RequestFacts, later: &RequestFacts) -> bool {
    let is_signed_version = later.has_ticket && !earlier.has_ticket && !earlier.was_delivered;
    let is_other_part = earlier.custody != later.custody
        && later.logged_at.since(earlier.logged_at) <= ONE_ENTRY
        && [earlier, later]
            .iter()
            .all(|facts| facts.is_typed && facts.arrived_at.is_none());
    is_other_part || later.is_correction || later.order_ids.is_empty() || is_signed_version
}

/// Returns the first request of an order, and shortens the path to it.
fn root(parents: &mut [usize], mut request: usize) -> usize {
    while parents[request] != request {
        parents[request] = parents[parents[request]];
        request = parents[request];
    }
    request
}

//! Chooses an order's lead: the jurisdiction in which it is entered whether or not it has records
//! there (docs/decisions/0036-lead-jurisdiction.md).
//!
//! # Security
//! Nothing here may depend on records or look-ups. The authority hears about the lead's request
//! before its order is cleared, and that request's jurisdiction must not learn of other parts.

use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Category, Jurisdiction};

use crate::order::Order;
use crate::origin::Origin;
use crate::policy::Policy;

/// The policies from which the lead of any order follows. Each method returns `None` only if no
/// jurisdiction is served.
///
/// A jurisdiction whose policy is missing counts as accepting the order. A caller who lacks a
/// policy may then wait for the wrong lead, but never takes a further part for the lead.
#[derive(Clone, Debug)]
pub struct Leads<'a> {
    policies: Vec<&'a Policy>,
    served: Vec<Jurisdiction>,
}

impl<'a> Leads<'a> {
    /// Takes the cluster's jurisdictions, and the policies of those and of the issuing states.
    pub fn new(policies: impl IntoIterator<Item = &'a Policy>, served: Vec<Jurisdiction>) -> Self {
        let policies = policies.into_iter().collect();
        Self { policies, served }
    }

    /// Returns the lead of a request, or of a search for identifiers of the `searched` kinds. It
    /// prefers a jurisdiction that allows the search, then one that accepts the order, then the
    /// authority's own state, and then the first code in the alphabet.
    pub fn of(&self, origin: Origin<'_>, searched: &[Category]) -> Option<Jurisdiction> {
        let refusing = origin.refusing(self.policies.iter().copied(), false);
        self.served.iter().copied().min_by_key(|place| {
            let policy = self.policies.iter().find(|it| it.jurisdiction() == *place);
            let may_search = policy.is_none_or(|policy| {
                searched.iter().all(|kind| {
                    policy.allows_search(*kind)
                        && policy.reach().accepts(origin.forum, origin.instrument)
                })
            });
            let is_refusing = refusing.contains(place);
            (!may_search, is_refusing, *place != origin.forum, *place)
        })
    }

    /// Returns the lead of the requests for an order's accounts.
    pub fn of_order(&self, order: &Order) -> Option<Jurisdiction> {
        self.of(Origin::of_order(order), &[])
    }

    /// Returns the lead of the searches for an order's phone numbers and IP addresses.
    pub fn of_search(&self, order: &Order) -> Option<Jurisdiction> {
        let kinds = order
            .scope
            .subjects
            .iter()
            .filter_map(|subject| Some(number_or_address(subject)?.0));
        self.of(Origin::of_order(order), &Vec::from_iter(kinds))
    }

    /// Returns the lead of a request's or a search's order, for a caller without the order's text.
    pub fn of_request(
        &self,
        request: &DisclosureRequest,
        ticket: Option<&OrderTicket>,
    ) -> Option<Jurisdiction> {
        let searched: Vec<Category> = request
            .scope
            .iter()
            .filter(|_| request.purpose == Purpose::Search)
            .flat_map(|line| line.categories.iter().copied())
            .collect();
        self.of(Origin::new(request, ticket), &searched)
    }

    /// Returns whether a request or a search was entered in its order's lead.
    pub fn is_lead(&self, view: &RequestView) -> bool {
        let ticket = view.case.as_ref().map(|case| &case.ticket);
        self.of_request(&view.request, ticket) == Some(view.request.jurisdiction)
    }
}

//! Decides which jurisdictions do not accept an order.
//!
//! # Security
//! A jurisdiction is out of reach only if its approvers are certain to refuse the order (rules R01,
//! R17 and R18). Otherwise a letter could deny an address that was never looked up.

use std::collections::BTreeSet;

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_types::{Jurisdiction, Name};

use crate::order::Order;
use crate::policy::Policy;
use crate::rule::RuleId;

/// The facts about an order that decide where it is accepted. An unknown fact excludes no
/// jurisdiction.
#[derive(Clone, Copy, Debug)]
pub struct Origin<'a> {
    /// The state that has issued the order.
    pub forum: Jurisdiction,
    /// The authority that has issued it.
    pub authority: Option<&'a Name>,
    /// Its instrument in that state's policy.
    pub instrument: Option<&'a Name>,
}

impl<'a> Origin<'a> {
    /// Returns the origin of a request's order.
    pub fn new(request: &'a DisclosureRequest, ticket: Option<&'a OrderTicket>) -> Self {
        Self {
            forum: request.forum,
            authority: Some(&request.authority),
            instrument: ticket.map(|ticket| &ticket.instrument),
        }
    }

    /// Returns the origin of an order.
    pub fn of_order(order: &'a Order) -> Self {
        Self {
            forum: order.forum,
            authority: Some(&order.authority),
            instrument: Some(&order.instrument),
        }
    }

    /// Returns the jurisdictions of those `policies` that do not accept the order for the last
    /// address.
    pub fn out_of_reach<'p>(
        self,
        policies: impl IntoIterator<Item = &'p Policy>,
    ) -> BTreeSet<Jurisdiction> {
        self.refusing(policies, true)
    }

    /// Works like [`Self::out_of_reach`], for any order.
    pub fn refusing<'p>(
        self,
        policies: impl IntoIterator<Item = &'p Policy>,
        is_for_last_address: bool,
    ) -> BTreeSet<Jurisdiction> {
        let policies: Vec<&Policy> = policies.into_iter().collect();
        let instrument = policies
            .iter()
            .copied()
            .find(|policy| policy.jurisdiction() == self.forum)
            .and_then(|forum| forum.law()?.instruments.get(self.instrument?));
        policies
            .into_iter()
            .filter(|policy| {
                !self.is_accepted_by(policy, is_for_last_address)
                    || instrument.is_some_and(|terms| !terms.reach.contains(&policy.jurisdiction()))
            })
            .map(Policy::jurisdiction)
            .collect()
    }

    fn is_accepted_by(self, custody: &Policy, is_for_last_address: bool) -> bool {
        let reach = custody.reach();
        let may_know_authority = reach.registered.contains_key(&self.forum)
            || self
                .authority
                .is_none_or(|name| reach.authorities.contains(name));
        let allows_kind = !is_for_last_address
            || custody.limits().last_address.is_some()
            || !custody.rules().contains(&RuleId::R17);
        reach.accepts(self.forum, self.instrument) && may_know_authority && allows_kind
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GERMAN: &str = include_str!("../../../../config/policies/EU.toml");

    #[test]
    fn a_jurisdiction_accepts_the_state_the_authority_the_instrument_and_the_kind() {
        let [authority, instrument] = ["amtsgericht-berlin", "european-production-order"]
            .map(|name| name.parse::<Name>().expect("a name"));
        let origin = Origin {
            forum: "DE".parse().expect("a state"),
            authority: Some(&authority),
            instrument: Some(&instrument),
        };

        for (place, (old, new), is_accepted) in [
            ("FR", ("", ""), true),
            ("US", ("", ""), false),
            ("FR", ("forums = [\"DE\"]", "forums = [\"FR\"]"), false),
            ("FR", ("amtsgericht-berlin", "tribunal-paris"), false),
            ("FR", ("\nlast_address =", "\n# last_address ="), false),
        ] {
            let abroad = GERMAN
                .replace(
                    "jurisdiction = \"DE\"",
                    &format!("jurisdiction = \"{place}\""),
                )
                .replace("\"limits.last_address\",", "")
                .replace(old, new);
            let policies =
                [GERMAN, abroad.as_str()].map(|text| Policy::parse(text).expect("a policy"));
            let expected = (!is_accepted).then(|| policies[1].jurisdiction());
            assert_eq!(
                origin.out_of_reach(&policies),
                BTreeSet::from_iter(expected),
                "{place} {new}"
            );
        }
    }
}

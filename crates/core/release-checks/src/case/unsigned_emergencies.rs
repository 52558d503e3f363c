//! Establishes the facts about an emergency order that no officer signed: how many such orders its
//! authority has sent that day, and whether it was validated on paper.

use std::collections::BTreeSet;

use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::{OrderTicket, OrderValidation};
use bailiwick_policy::emergency::{
    EmergencyEvidence, PAPER_VALIDATION_PEOPLE, called_contact, is_unsigned_emergency,
};
use bailiwick_policy::{AuthorityEntry, Order};
use bailiwick_types::Name;

use super::{CaseAssembly, CaseSources, contacts};
use crate::facts::utc_day;
use crate::order_history::CaseHistory;

impl CaseAssembly<'_> {
    /// Returns what the approver's copies of both policies accept in place of an officer's
    /// signature in an emergency.
    pub(super) fn emergency_evidence(&self, order: &Order) -> EmergencyEvidence {
        self.forum_policy(order)
            .zip(self.sources.policies.get(self.request.jurisdiction))
            .map(|(forum, custody)| {
                EmergencyEvidence::under_both(forum, custody, &order.instrument)
            })
            .unwrap_or_default()
    }

    /// Counts the authority's unsigned emergencies of the same day that it confirmed before this
    /// one.
    ///
    /// Only confirmed orders count, so that a forger cannot use up the authority's limit. They are
    /// ranked by their calls, because the calls can be made in another sequence than the entries. A
    /// search and the request that follows it have different tickets, so searches are counted
    /// apart.
    pub(super) fn unsigned_emergencies_today(&self, authority: &AuthorityEntry) -> u32 {
        if !is_unsigned_emergency(&self.case.ticket) {
            return 0;
        }

        let CaseSources {
            follower, earlier, ..
        } = *self.sources;
        let history = follower.order_history();
        let own_call = self.first_confirmation(self.logged, authority);
        let is_search = self.request.purpose == Purpose::Search;
        let orders: Vec<_> = history
            .requests()
            .filter_map(|request| {
                let case = history.case(*request)?;
                let (logged, place) = case.order()?;
                let is_alike = is_unsigned_emergency(&logged.ticket)
                    && logged.ticket.authority == authority.name
                    && logged.ticket.order != self.case.ticket.order
                    && utc_day(place.logged_at) == utc_day(self.place.logged_at)
                    && earlier.is_search(*request) == is_search;

                // An order from the log that this one continues has index 0, and has lost its
                // calls.
                let is_ahead = || {
                    place.index == 0
                        || self
                            .first_confirmation(case, authority)
                            .is_some_and(|call| own_call.is_none_or(|own| call < own))
                };
                (is_alike && is_ahead()).then_some((logged.ticket.order, *request))
            })
            .collect();
        earlier.count_claims(follower, &orders, self.request)
    }

    /// Returns the leaf index of the first call in which the authority confirmed a case's order.
    fn first_confirmation(&self, case: &CaseHistory, authority: &AuthorityEntry) -> Option<u64> {
        case.statements()
            .iter()
            .find(|(statement, _)| {
                let Stated::CalledBack { contact, confirmed } = &statement.what else {
                    return false;
                };
                *confirmed && contacts::names(authority, contact) && self.is_trusted(statement)
            })
            .map(|(_, place)| place.index)
    }

    /// Returns whether enough people have stated that `validator` validated the order afterwards on
    /// paper, and confirmed this at its registered contact.
    pub(super) fn is_validated_on_paper(&self, order: &Order, validator: &AuthorityEntry) -> bool {
        self.has_paper_validation(self.logged, &self.case.ticket, validator)
            && order.validator.is_none()
            && self.emergency_evidence(order).is_any()
    }

    /// Returns whether a case with this ticket has the statements of such a validation.
    pub(super) fn has_paper_validation(
        &self,
        case: &CaseHistory,
        ticket: &OrderTicket,
        validator: &AuthorityEntry,
    ) -> bool {
        let confirms = |validation: &OrderValidation| {
            validation.authority == validator.name
                && validation.order == ticket.order
                && called_contact(validation).is_some_and(|contact| validator.is_contact(&contact))
        };
        let people: BTreeSet<&Name> = self
            .valid_statements_of(case)
            .filter(|(statement, _)| match &statement.what {
                Stated::Validated(validation) => confirms(validation),
                _ => false,
            })
            .map(|(statement, _)| &statement.by)
            .collect();
        people.len() >= PAPER_VALIDATION_PEOPLE && is_unsigned_emergency(ticket)
    }
}

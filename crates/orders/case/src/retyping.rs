//! Treats an order that a clerk has changed after its entry like one that the authority has
//! corrected. The requests for its earlier text are stopped, and the answer leaves them out.

use bailiwick_casework::entry::Entered;
use bailiwick_casework::search::is_same_search;
use bailiwick_policy::{Order, is_same_reference};

use crate::{Case, RequestKey};

fn is_other_order(first: &Order, second: &Order) -> bool {
    first.authority != second.authority || !is_same_reference(&first.reference, &second.reference)
}

impl Case {
    /// Returns the requests that a new one for `order` replaces, each with whether it is a search.
    /// A search stays if it has looked for the same numbers and addresses, unless the new request
    /// is a search too. An officer's signature rules out a typing error, so an order with another
    /// reference stays if either of the two is signed.
    pub fn outdated_by(
        &self,
        order: &Order,
        is_search: bool,
        is_signed: bool,
    ) -> Vec<(RequestKey, bool)> {
        let mut outdated = Vec::new();
        for entry in self.current_entries() {
            let was_search = entry.is_search
                || self
                    .searches
                    .iter()
                    .any(|search| search.request == entry.request);

            let has_signature = is_signed || self.mail.versions.signed.contains(&entry.request);
            let stays = Order::parse(&entry.order).is_ok_and(|earlier| {
                earlier == *order
                    || (has_signature && is_other_order(&earlier, order))
                    || (was_search && !is_search && is_same_search(&earlier, order))
            });
            if !stays {
                outdated.push(((entry.jurisdiction, entry.request), was_search));
            }
        }

        outdated
    }

    /// Returns the generation of a request, if each replaced request about one of its subjects
    /// counts as an earlier one.
    pub fn generation_of(&self, entered: &Entered) -> u32 {
        let shares_subject = |order: Order| {
            order
                .scope
                .subjects
                .iter()
                .any(|subject| entered.document.accounts.contains(subject))
        };
        let earlier = self.entries.iter().filter(|entry| {
            entry.jurisdiction == entered.request.jurisdiction
                && !entry.is_search
                && self.mail.versions.is_replaced(entry.request)
                && Order::parse(&entry.order).is_ok_and(shares_subject)
        });
        u32::try_from(earlier.count() + 1).unwrap_or(u32::MAX)
    }

    /// Returns two counts that tell the version of a new request for `order` from all earlier ones.
    /// They are the same before and after it has replaced the outdated requests.
    pub fn version_of(&self, order: &Order, is_search: bool, is_signed: bool) -> (usize, usize) {
        let versions = &self.mail.versions;
        let retyped = versions.retyped.len()
            + versions.taken_over.len()
            + self.outdated_by(order, is_search, is_signed).len();
        (versions.count(), retyped)
    }

    /// Returns whether the case has requests for different orders. A withdrawal or a correction of
    /// the case would then also stop an order that stands.
    pub(crate) fn has_several_orders(&self) -> bool {
        let mut orders = self
            .standing_entries()
            .filter_map(|entry| Order::parse(&entry.order).ok());
        let first = orders.next();
        first.is_some_and(|first| orders.any(|other| is_other_order(&first, &other)))
    }

    /// Returns whether the case has a request for another order than `order`.
    pub fn has_other_order(&self, order: &Order) -> bool {
        self.current_entries().any(|entry| {
            Order::parse(&entry.order).is_ok_and(|other| is_other_order(&other, order))
        })
    }
}

//! Treats an order that a clerk has changed after its entry like one that the authority has corrected.
//! The requests for its earlier text are stopped, and the answer leaves them out.

use std::io;

use bailiwick_casework::entry::Entered;
use bailiwick_casework::mail::messages::OrderChange;
use bailiwick_casework::search::is_same_search;
use bailiwick_policy::{Order, is_same_reference};
use bailiwick_types::Jurisdiction;

use super::Mailroom;
use crate::case::{Case, RequestKey};
use crate::entry_reply::WarningLine;

/// A request for an earlier text of the order, and whether it is a search.
type Outdated = (RequestKey, bool);

fn is_other_order(first: &Order, second: &Order) -> bool {
    first.authority != second.authority || !is_same_reference(&first.reference, &second.reference)
}

impl Case {
    /// Returns the requests that a new one for `order` replaces. A search stays if it has looked for
    /// the same numbers and addresses, unless the new request is a search too. An officer's signature
    /// rules out a typing error, so an order with another reference stays if either of the two is signed.
    pub(crate) fn outdated_by(
        &self,
        order: &Order,
        is_search: bool,
        is_signed: bool,
    ) -> Vec<Outdated> {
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

    /// Returns the generation of a request, if each replaced request about one of its subjects counts as
    /// an earlier one.
    pub(crate) fn generation_of(&self, entered: &Entered) -> u32 {
        let shares_subject = |order: Order| {
            let mut subjects = order.scope.subjects.iter();
            subjects.any(|subject| entered.document.accounts.contains(subject))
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
    pub(crate) fn version_of(
        &self,
        order: &Order,
        is_search: bool,
        is_signed: bool,
    ) -> (usize, usize) {
        let versions = &self.mail.versions;
        let retyped = versions.retyped.len() + self.outdated_by(order, is_search, is_signed).len();
        (versions.count(), retyped)
    }

    /// Returns the warnings about the case's other requests for an entry of `order`. They depend only on
    /// what is stored, so a call that follows an announcement or a lost reply gets them too.
    pub(crate) fn entry_warnings(&self, order: &Order) -> Vec<WarningLine> {
        let retyped = self.mail.versions.retyped.iter();
        let is_shared = self.current_entries().any(|entry| {
            Order::parse(&entry.order).is_ok_and(|other| is_other_order(&other, order))
        });
        retyped
            .map(|request| WarningLine::replaces_request(*request))
            .chain(is_shared.then(WarningLine::shares_case))
            .collect()
    }
}

impl Mailroom {
    /// Replaces the `outdated` requests of the case that `change` names, and takes back its unsent answers.
    /// If the changed order is entered `only_in` one jurisdiction, the case waits for the others.
    pub(crate) fn retype(
        &self,
        outdated: &[Outdated],
        change: &OrderChange,
        only_in: Option<Jurisdiction>,
    ) -> io::Result<()> {
        self.stop_answers(change.message, change.at)?;
        self.inbox.update(change.message, |case| {
            let versions = &mut case.mail.versions;
            for (key, was_search) in outdated {
                let (place, request) = *key;
                // Another call for the same entry may have come first.
                if !versions.replaced.insert(request) {
                    continue;
                }
                versions.retyped.insert(request);
                versions.whereabouts = Default::default();
                versions.to_stop.push((*key, change.clone()));
                case.searches.retain(|search| search.request != request);
                match only_in {
                    None => versions.missing.clear(),
                    Some(entered) if entered == place => {}
                    Some(_) => versions.missing.extend([(place, *was_search)]),
                }
            }
        })
    }
}

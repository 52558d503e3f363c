//! Chooses the parts of an order that the report must not count.
//!
//! A note cannot be undone, so only a part that still counts can make another one a further part.
//! Otherwise two parts could be marked for each other after a policy has moved the lead, and nobody
//! would count the order.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_policy::Policy;
use bailiwick_policy::lead::Leads;
use bailiwick_types::{Category, Jurisdiction, Minute, RequestState, SubjectPseudonym, Timestamp};

use super::OrderPart;

/// A part that may belong to the order, with its vault's state.
pub(super) struct KnownPart {
    pub(super) part: OrderPart,
    /// Whether the report counts it. A further part and a corrected request do not count.
    pub(super) is_counted: bool,
}

impl KnownPart {
    fn request(&self) -> Option<&RequestView> {
        match &self.part {
            OrderPart::Request(view) => Some(view),
            OrderPart::Hold(_) => None,
        }
    }

    fn search(&self) -> Option<&RequestView> {
        self.request()
            .filter(|view| view.request.purpose == Purpose::Search)
    }

    fn request_for_accounts(&self) -> Option<&RequestView> {
        self.request()
            .filter(|view| view.request.purpose != Purpose::Search)
    }
}

/// The parts that share an authority and a file number. A court can use one file number for several
/// orders, and only a signature gives an order the same digest in each request.
pub(super) struct KnownParts<'a> {
    pub(super) parts: &'a [KnownPart],
    pub(super) policies: &'a [&'a Policy],
    /// Whether the order has a signature, so that all the parts are its own.
    pub(super) is_signed: bool,
    /// Whether the order names accounts as well as numbers or addresses. It then has requests that
    /// follow from none of its searches.
    pub(super) is_mixed: bool,
}

impl<'a> KnownParts<'a> {
    /// Returns the parts that count now, and must not.
    ///
    /// The searches are counted by their lead, together with their order's requests. The other
    /// requests, or the holds, have a lead of their own. Of an order that was divided into periods
    /// or by accounts, only the first request counts.
    pub(super) fn further(&self) -> Vec<&'a OrderPart> {
        let (with_search, mut others): (Vec<_>, Vec<_>) = self
            .parts
            .iter()
            .partition(|known| known.search().is_some() || self.has_search(known));
        others.retain(|known| known.is_counted);

        let mut further = self.further_with_search(&with_search);
        further.extend(self.further_among(&others, self.is_signed));
        further.into_iter().map(|known| &known.part).collect()
    }

    /// Chooses among the searches and their requests. In the lead, a request takes the place of a
    /// search that was released before it. Any other search counts by itself.
    fn further_with_search(&self, parts: &[&'a KnownPart]) -> Vec<&'a KnownPart> {
        let (searches, requests): (Vec<_>, Vec<_>) = parts
            .iter()
            .copied()
            .filter(|known| known.is_counted)
            .partition(|known| known.search().is_some());

        let lead = self.lead_among(&searches);
        let is_in_lead = |known: &KnownPart| Some(known.part.jurisdiction()) == lead;
        let (own_searches, mut further): (Vec<_>, Vec<_>) =
            searches.into_iter().partition(|known| is_in_lead(known));

        let latest_search_before = |view: &RequestView| {
            own_searches
                .iter()
                .filter_map(|known| known.search())
                .filter(|search| was_released(search) && search.logged_at <= view.logged_at)
                .map(|search| search.logged_at)
                .max()
        };

        // An order that is entered again has another search, and counts again.
        let mut by_search: BTreeMap<Timestamp, Vec<&KnownPart>> = BTreeMap::new();
        for known in requests {
            match known.request().and_then(latest_search_before) {
                Some(search) if is_in_lead(known) => {
                    by_search.entry(search).or_default().push(known)
                }
                _ => further.push(known),
            }
        }

        for requests in by_search.values() {
            further.extend(self.further_among(requests, self.is_signed || self.is_mixed));
        }
        further
    }

    /// Chooses among requests or holds that all count. `is_one_order` says that requests for
    /// different accounts belong to the same order.
    fn further_among(&self, parts: &[&'a KnownPart], is_one_order: bool) -> Vec<&'a KnownPart> {
        let lead = self.lead_among(parts);
        let continues_another = |view: &RequestView| {
            parts
                .iter()
                .filter_map(|known| known.request_for_accounts())
                .filter(|first| first.request.jurisdiction == view.request.jurisdiction)
                .filter(|first| first.logged_at < view.logged_at)
                .any(|first| {
                    self.is_other_period(&first.request, &view.request)
                        || (is_one_order
                            && subjects(&first.request).is_disjoint(&subjects(&view.request)))
                })
        };

        parts
            .iter()
            .copied()
            .filter(|known| {
                Some(known.part.jurisdiction()) != lead
                    || known.request_for_accounts().is_some_and(continues_another)
            })
            .collect()
    }

    /// Returns whether a request belongs to the order of one of the searches.
    fn has_search(&self, known: &KnownPart) -> bool {
        let Some(view) = known.request_for_accounts() else {
            return false;
        };

        self.parts
            .iter()
            .filter_map(KnownPart::search)
            .any(|search| {
                // Only its time ties an unsigned order's request to a search.
                let lifetime = search.request.not_after.since(search.logged_at);
                let is_near = search.logged_at < view.logged_at.plus(lifetime)
                    && view.logged_at < search.request.not_after;
                let has_led_to_it =
                    search.state.is_disclosed() && search.logged_at <= view.logged_at;

                self.is_signed || (is_near && (self.is_mixed || has_led_to_it))
            })
    }

    /// Returns whether two requests ask for separate periods of one order.
    fn is_other_period(&self, first: &DisclosureRequest, second: &DisclosureRequest) -> bool {
        let (Some((first_from, first_to)), Some((from, to))) = (period(first), period(second))
        else {
            return false;
        };

        (self.is_signed || first.not_after == second.not_after)
            && !first.asks_for_last_address()
            && !second.asks_for_last_address()
            && subjects(first) == subjects(second)
            && (first_to <= from || to <= first_from)
    }

    /// Returns the jurisdiction that would lead the order if there were only those of these
    /// `parts`. That is its real lead once it has been entered there.
    fn lead_among(&self, parts: &[&KnownPart]) -> Option<Jurisdiction> {
        let entered: BTreeSet<_> = parts
            .iter()
            .map(|known| known.part.jurisdiction())
            .collect();
        let leads = Leads::new(self.policies.iter().copied(), Vec::from_iter(entered));
        parts.first()?.part.lead(&leads)
    }
}

fn was_released(search: &RequestView) -> bool {
    search.state.is_disclosed() || search.state == RequestState::Recalled
}

/// Returns the first minute and the end of a request's windows. If it asks for IP addresses, only
/// their windows count, because each period may ask for the numbers of the whole order.
fn period(request: &DisclosureRequest) -> Option<(Minute, Minute)> {
    let has_addresses = |line: &&ScopeLine| line.categories.contains(&Category::Ip);
    let mut lines: Vec<&ScopeLine> = request.scope.iter().collect();
    if lines.iter().any(has_addresses) {
        lines.retain(has_addresses);
    }

    let from = lines.iter().map(|line| line.from).min()?;
    Some((from, lines.iter().map(|line| line.to).max()?))
}

fn subjects(request: &DisclosureRequest) -> BTreeSet<SubjectPseudonym> {
    request.scope.iter().map(|line| line.subject).collect()
}

#[cfg(test)]
mod tests {
    use Purpose::{Identify as Ask, Search};
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests;

    use super::*;

    /// A jurisdiction, a purpose, and the first of the part's sixty minutes.
    type Entry = (&'static str, Purpose, u32);

    /// Returns the parts of a German authority's order, which were logged in this sequence. All of
    /// them count, and the searches have been released.
    fn entered(entries: &[Entry]) -> Vec<KnownPart> {
        let part = |(time, &(jurisdiction, purpose, from)): (u64, &Entry)| {
            let mut request = requests::request(jurisdiction);
            request.forum = "DE".parse().expect("a state");
            request.purpose = purpose;
            request.not_after = Timestamp::from_seconds(100);
            request.scope = vec![ScopeLine {
                subject: SubjectPseudonym([1; 16]),
                categories: vec![Category::Ip],
                from: Minute(from),
                to: Minute(from + 60),
            }];

            let mut view = requests::in_review(request, Awaited::Correction(Timestamp(1)));
            view.logged_at = Timestamp::from_seconds(time);
            if purpose == Search {
                view.state = RequestState::Disclosed;
            }

            KnownPart {
                part: OrderPart::Request(Box::new(view)),
                is_counted: true,
            }
        };
        (0..).zip(entries).map(part).collect()
    }

    fn view(known: &mut KnownPart) -> &mut RequestView {
        match &mut known.part {
            OrderPart::Request(view) => view,
            OrderPart::Hold(_) => unreachable!("the tests have no holds"),
        }
    }

    fn unsigned(parts: &[KnownPart]) -> KnownParts<'_> {
        KnownParts {
            parts,
            policies: &[],
            is_signed: false,
            is_mixed: false,
        }
    }

    fn mixed(parts: &[KnownPart]) -> KnownParts<'_> {
        KnownParts {
            is_mixed: true,
            ..unsigned(parts)
        }
    }

    fn signed(parts: &[KnownPart]) -> KnownParts<'_> {
        KnownParts {
            is_signed: true,
            ..unsigned(parts)
        }
    }

    fn positions_of_further(order: &KnownParts<'_>) -> Vec<usize> {
        let further = order.further();
        let is_further = |index: &usize| {
            further
                .iter()
                .any(|part| std::ptr::eq(*part, &order.parts[*index].part))
        };
        (0..order.parts.len()).filter(is_further).collect()
    }

    #[test]
    fn the_lead_counts_an_order_and_otherwise_the_best_of_its_other_parts() {
        let cases: [(&[Entry], &[usize]); 9] = [
            (&[("FR", Ask, 0)], &[]),
            (&[("US", Ask, 0), ("FR", Ask, 0)], &[0]),
            (&[("BE", Ask, 0), ("DE", Ask, 0)], &[0]),
            (
                &[("FR", Search, 0), ("DE", Search, 0), ("FR", Ask, 0)],
                &[0, 2],
            ),
            (&[("FR", Search, 0), ("FR", Ask, 0), ("DE", Ask, 0)], &[2]),
            // An order for an account was followed by another order, for a number.
            (&[("DE", Ask, 0), ("FR", Search, 0)], &[]),
            // An order was divided into periods, or entered again.
            (
                &[("DE", Ask, 60), ("DE", Ask, 0), ("DE", Ask, 120)],
                &[1, 2],
            ),
            (&[("FR", Ask, 0), ("FR", Ask, 60), ("DE", Ask, 0)], &[0, 1]),
            (&[("DE", Ask, 0), ("DE", Ask, 0)], &[]),
        ];
        for (entries, expected) in cases {
            let found = positions_of_further(&unsigned(&entered(entries)));
            assert_eq!(found, expected, "{entries:?}");
        }
    }

    #[test]
    fn a_search_that_finds_records_only_abroad_counts_its_order_once() {
        let entries = [
            ("FR", Search, 0),
            ("DE", Search, 0),
            ("FR", Ask, 0),
            ("DE", Ask, 0),
        ];
        for (state, expected) in [
            (RequestState::Disclosed, &[0, 2][..]),
            (RequestState::Recalled, &[0, 2]),
            (RequestState::InReview, &[0, 2, 3]),
            (RequestState::NoData, &[0, 2, 3]),
            (RequestState::Refused, &[0, 2, 3]),
        ] {
            let mut parts = entered(&entries);
            view(&mut parts[1]).state = state;
            assert_eq!(
                positions_of_further(&unsigned(&parts)),
                expected,
                "{state:?}"
            );
        }
    }

    #[test]
    fn a_divided_order_for_numbers_counts_once() {
        let mut parts = entered(&[("DE", Ask, 0), ("DE", Ask, 60)]);
        for known in &mut parts {
            view(known).request.scope[0].categories = vec![Category::Phone];
        }
        assert_eq!(positions_of_further(&unsigned(&parts)), [1]);
    }

    #[test]
    fn an_order_for_an_account_and_a_number_counts_once_in_every_sequence() {
        let cases: [(&[Entry], &[usize]); 4] = [
            (&[("DE", Ask, 0), ("DE", Search, 0)], &[0]),
            (&[("DE", Ask, 0), ("FR", Search, 0)], &[0]),
            (&[("DE", Ask, 0), ("DE", Search, 0), ("DE", Ask, 0)], &[0]),
            // The first request has taken the place of the search.
            (&[("DE", Search, 0), ("DE", Ask, 0), ("DE", Ask, 0)], &[2]),
        ];
        for (entries, expected) in cases {
            let mut parts = entered(entries);
            for (number, known) in (0..).zip(&mut parts) {
                view(known).request.scope[0].subject = SubjectPseudonym([number; 16]);
            }

            for order in [mixed(&parts), signed(&parts)] {
                assert_eq!(positions_of_further(&order), expected, "{entries:?}");
            }
        }

        let mut parts = entered(&[("DE", Search, 0), ("DE", Ask, 0)]);
        view(&mut parts[0]).state = RequestState::NoData;
        assert_eq!(positions_of_further(&mixed(&parts)), [1]);
        assert_eq!(positions_of_further(&unsigned(&parts)), [0; 0]);
    }

    #[test]
    fn requests_for_other_accounts_are_other_orders_unless_one_signature_covers_them() {
        let mut parts = entered(&[("DE", Ask, 0), ("DE", Ask, 0)]);
        view(&mut parts[1]).request.scope[0].subject = SubjectPseudonym([2; 16]);

        assert_eq!(positions_of_further(&unsigned(&parts)), [0; 0]);
        assert_eq!(positions_of_further(&signed(&parts)), [1]);
    }

    #[test]
    fn a_lead_that_is_a_further_part_already_leaves_the_order_where_it_counts() {
        for purpose in [Ask, Search] {
            let mut parts = entered(&[("DE", purpose, 0), ("FR", purpose, 0), ("US", purpose, 0)]);
            parts[0].is_counted = false;
            assert_eq!(positions_of_further(&unsigned(&parts)), [2], "{purpose:?}");
        }
    }
}

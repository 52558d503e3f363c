//! Decides which jurisdiction counts an order for the public report, and tells the others that they
//! have only a further part (docs/decisions/0036-lead-jurisdiction.md).
//!
//! The desk and the commands call [`count_once`] after each entry. It looks at all the parts that
//! exist by then, so their sequence does not matter, and a repeated entry makes up for a failure.
//!
//! # Security
//! The jurisdiction that counts the order must not learn of parts elsewhere. It is sent a note
//! only about its own later periods, which does not depend on any other jurisdiction.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::hold::HoldView;
use bailiwick_client::holds::read_holds;
use bailiwick_client::intake::read_request;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_policy::Policy;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_policy::lead::Leads;
use bailiwick_policy::origin::Origin;
use bailiwick_service::calls::NOTE_REQUEST;
use bailiwick_types::{
    Category, Jurisdiction, Minute, RequestId, RequestState, ShardId, SubjectPseudonym,
};
use futures::future::{BoxFuture, join_all};
use tokio::time::timeout;

use crate::compat::knows_further_parts;
use crate::same_case::{may_share_order, others_of_case};

/// How long to wait for one jurisdiction.
const PATIENCE: Duration = Duration::from_secs(5);
/// The same for an emergency, whose next part may be waiting to be entered.
const EMERGENCY_PATIENCE: Duration = Duration::from_secs(2);

/// A part of an order, in one jurisdiction.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum OrderPart {
    /// A request or a search.
    Request(Box<RequestView>),
    /// A hold.
    Hold(Box<HoldView>),
}

/// The reason why the report may count an order more than once.
#[derive(Clone, Debug, thiserror::Error)]
#[error(
    "{jurisdiction} could not be asked for its part of this order, so the public report may count \
     the order twice. Enter it again once {jurisdiction} answers"
)]
#[non_exhaustive]
pub struct Unreached {
    /// A jurisdiction that has refused a call, or has not answered in time.
    pub jurisdiction: Jurisdiction,
}

impl OrderPart {
    fn jurisdiction(&self) -> Jurisdiction {
        match self {
            Self::Request(view) => view.request.jurisdiction,
            Self::Hold(view) => view.order.jurisdiction,
        }
    }

    fn ticket(&self) -> Option<&OrderTicket> {
        match self {
            Self::Request(view) => view.case.as_ref().map(|case| &case.ticket),
            Self::Hold(view) => hold_ticket(view),
        }
    }

    fn was_released(&self) -> bool {
        let Self::Request(view) = self else {
            return false;
        };
        view.state.is_disclosed() || view.state == RequestState::Recalled
    }

    fn is_search(&self) -> bool {
        matches!(self, Self::Request(view) if view.request.purpose == Purpose::Search)
    }

    /// Returns whether this part may decide about the `entered` one, and the other way round.
    ///
    /// A note cannot be undone. If the lead moved with a policy, each of two parts could be marked
    /// for the other, and nobody would count the order. A request that has expired may belong to an
    /// older order with the same file number.
    fn is_comparable(&self, entered: &Self, policies: &[&Policy]) -> bool {
        let (Self::Request(view), Self::Request(entered)) = (self, entered) else {
            return true;
        };
        let has_policy = |policy: &&Policy| policy.digest() == view.request.custody_policy;
        entered.logged_at < view.request.not_after && policies.iter().any(has_policy)
    }

    /// Returns whether the order has a signature, which gives it the same digest in each request.
    fn is_signed(&self) -> bool {
        self.ticket()
            .is_some_and(|ticket| ticket.signature.is_some())
    }

    /// Returns whether this request was entered for the same order while `search` was valid.
    /// Without a signature, only a released search shows that it is the same order.
    fn follows(&self, search: &Self) -> bool {
        let (Self::Request(view), Self::Request(search)) = (self, search) else {
            return false;
        };
        (search.state.is_disclosed() || self.is_signed())
            && (search.logged_at..search.request.not_after).contains(&view.logged_at)
    }

    /// Returns whether this request asks for another period of the order that `first` has begun in
    /// the same jurisdiction. A correction is none, because it takes over its original's count.
    fn is_later_period(&self, first: &Self) -> bool {
        let (Self::Request(view), Self::Request(first)) = (self, first) else {
            return false;
        };
        let requests = [&view.request, &first.request];
        let is_period = |request: &&DisclosureRequest| {
            request.generation == 1
                && request.purpose != Purpose::Search
                && !request.asks_for_last_address()
        };
        let [Some((from, to)), Some((first_from, first_to))] = requests.map(period) else {
            return false;
        };

        let is_same_order = self.is_signed() || view.request.not_after == first.request.not_after;

        is_same_order
            && first.logged_at < view.logged_at
            && first.request.jurisdiction == view.request.jurisdiction
            && requests.iter().all(is_period)
            && subjects(&view.request) == subjects(&first.request)
            && (first_to <= from || to <= first_from)
    }

    fn lead(&self, leads: &Leads<'_>) -> Option<Jurisdiction> {
        match self {
            Self::Request(view) => leads.of_request(&view.request, self.ticket()),
            Self::Hold(view) => {
                let ticket = hold_ticket(view)?;
                let origin = Origin {
                    forum: ticket.forum,
                    authority: Some(&ticket.authority),
                    instrument: Some(&ticket.instrument),
                };
                leads.of(origin, &[])
            }
        }
    }

    /// Returns the other parts of this one's order that `jurisdiction` has.
    async fn others_in(
        &self,
        cluster: &Cluster,
        jurisdiction: Jurisdiction,
    ) -> Result<Vec<Self>, CallFailure> {
        let mut parts = Vec::new();
        match self {
            Self::Request(view) => {
                for summary in others_of_case(cluster, jurisdiction, view).await?.requests {
                    let other = read_request(cluster, jurisdiction, summary.id).await?;
                    if may_share_order(view, &other) {
                        parts.push(Self::Request(Box::new(other)));
                    }
                }
            }
            Self::Hold(view) => {
                let order =
                    |view| hold_ticket(view).map(|ticket| (&ticket.authority, ticket.order));
                for other in &read_holds(cluster, jurisdiction).await? {
                    if other.id != view.id && order(other) == order(view) {
                        parts.push(Self::Hold(Box::new(other.clone())));
                    }
                }
            }
        }
        Ok(parts)
    }

    async fn mark_as_further(&self, cluster: &Cluster) -> Result<(), CallFailure> {
        let id = match self {
            Self::Request(view) => view.id,
            Self::Hold(view) => RequestId(view.id.0),
        };
        let shard = ShardId::home(self.jurisdiction());
        let message = (shard, id, IntakeNote::FurtherPart);
        cluster.send(shard, NOTE_REQUEST, &message).await?;
        Ok(())
    }
}

fn hold_ticket(view: &HoldView) -> Option<&OrderTicket> {
    match &view.origin {
        HoldOrigin::Authority(ticket) => Some(ticket),
        HoldOrigin::Moderation(_) => None,
    }
}

/// Makes the report count the order of a part that was just `entered` in only one of the caller's
/// `jurisdictions`. It does nothing while a vault runs a release that cannot do that.
///
/// # Errors
/// Returns [`Unreached`] after it has done what it could.
pub fn count_once<'a>(
    cluster: &'a Cluster,
    entered: &'a OrderPart,
    jurisdictions: Vec<Jurisdiction>,
    policies: Vec<&'a Policy>,
) -> BoxFuture<'a, Result<(), Unreached>> {
    Box::pin(async move {
        let own = entered.jurisdiction();
        let is_own_hold = matches!(entered, OrderPart::Hold(_)) && entered.ticket().is_none();
        if is_own_hold {
            return Ok(());
        }
        let patience = match entered.ticket().map(|ticket| ticket.priority) {
            Some(TicketPriority::Emergency) => EMERGENCY_PATIENCE,
            _ => PATIENCE,
        };

        // If the version cannot be read, the vaults' answers to the notes decide.
        let is_known = timeout(patience, knows_further_parts(cluster)).await;
        if matches!(is_known, Ok(Ok(false))) {
            return Ok(());
        }

        let mut parts = vec![entered.clone()];
        let mut result = Ok(());
        let lists = jurisdictions
            .iter()
            .map(|jurisdiction| timeout(patience, entered.others_in(cluster, *jurisdiction)));
        for (&jurisdiction, list) in jurisdictions.iter().zip(join_all(lists).await) {
            match list {
                Ok(Ok(others)) => parts.extend(others),
                // This jurisdiction's own search may be the part that counts.
                _ if jurisdiction == own => return Err(Unreached { jurisdiction }),
                _ => result = Err(Unreached { jurisdiction }),
            }
        }

        parts.retain(|part| part.is_comparable(entered, &policies));
        let parts = further_parts(&parts, &policies);
        let notes = parts
            .iter()
            .map(|part| timeout(patience, part.mark_as_further(cluster)));
        for (part, sent) in parts.iter().zip(join_all(notes).await) {
            if !matches!(sent, Ok(Ok(()))) {
                let jurisdiction = part.jurisdiction();
                result = Err(Unreached { jurisdiction });
            }
        }

        result
    })
}

/// Returns those of an order's `parts` that the report must not count.
///
/// The searches are counted by their lead, together with the requests that follow any of them.
/// The other requests, or the holds, have a lead of their own. Of an order that was divided into
/// periods, only the first one counts.
fn further_parts<'a>(parts: &'a [OrderPart], policies: &[&Policy]) -> Vec<&'a OrderPart> {
    let searches: Vec<&OrderPart> = parts.iter().filter(|part| part.is_search()).collect();
    let search_lead = lead_among(&searches, policies);
    let is_with_search =
        |part: &OrderPart| part.is_search() || searches.iter().any(|search| part.follows(search));

    // In the lead, a request takes the place of a released search. Any other search counts by
    // itself.
    let is_replaced = searches
        .iter()
        .any(|search| Some(search.jurisdiction()) == search_lead && search.was_released());

    let others: Vec<&OrderPart> = parts.iter().filter(|part| !is_with_search(part)).collect();
    let other_lead = lead_among(&others, policies);
    let is_further = |part: &&OrderPart| {
        let lead = match is_with_search(part) {
            true if !is_replaced && !part.is_search() => return true,
            true => search_lead,
            false => other_lead,
        };
        Some(part.jurisdiction()) != lead || parts.iter().any(|first| part.is_later_period(first))
    };
    parts.iter().filter(is_further).collect()
}

/// Returns the jurisdiction that would lead the order if there were only those of these `parts`.
/// That is its real lead once it has been entered there.
fn lead_among(parts: &[&OrderPart], policies: &[&Policy]) -> Option<Jurisdiction> {
    let entered: BTreeSet<_> = parts.iter().map(|part| part.jurisdiction()).collect();
    let leads = Leads::new(policies.iter().copied(), Vec::from_iter(entered));
    parts.first()?.lead(&leads)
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
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests;
    use bailiwick_types::Timestamp;

    use super::*;

    /// A jurisdiction, a purpose, and the first of the part's sixty minutes.
    type Entry = (&'static str, Purpose, u32);

    /// Returns a part of a German authority's order, which was logged at the time `number`. A
    /// search has been released.
    fn part(number: u64, &(jurisdiction, purpose, from): &Entry) -> OrderPart {
        let mut request = requests::request(jurisdiction);
        request.forum = "DE".parse().expect("a state");
        request.purpose = purpose;
        request.generation = 1;
        request.not_after = Timestamp(100);
        request.scope = vec![ScopeLine {
            subject: SubjectPseudonym([1; 16]),
            categories: vec![Category::Ip],
            from: Minute(from),
            to: Minute(from + 60),
        }];

        let mut view = requests::in_review(request, Awaited::Correction(Timestamp(1)));
        view.logged_at = Timestamp(number);
        if purpose == Purpose::Search {
            view.state = RequestState::Disclosed;
        }
        OrderPart::Request(Box::new(view))
    }

    fn in_order(entered: &[Entry]) -> Vec<OrderPart> {
        (0..)
            .zip(entered)
            .map(|(time, entry)| part(time, entry))
            .collect()
    }

    fn positions_of_further(parts: &[OrderPart]) -> Vec<usize> {
        let further = further_parts(parts, &[]);
        let is_further = |index: &usize| {
            further
                .iter()
                .any(|part| std::ptr::eq(*part, &parts[*index]))
        };
        (0..parts.len()).filter(is_further).collect()
    }

    #[test]
    fn the_lead_counts_an_order_and_otherwise_the_best_of_its_other_parts() {
        use Purpose::{Identify as Ask, Search};

        let cases: [(&[Entry], &[usize]); 9] = [
            (&[("FR", Ask, 0)], &[]),
            (&[("US", Ask, 0), ("FR", Ask, 0)], &[0]),
            (&[("BE", Ask, 0), ("DE", Ask, 0)], &[0]),
            (
                &[("FR", Search, 0), ("DE", Search, 0), ("FR", Ask, 0)],
                &[0, 2],
            ),
            (&[("FR", Search, 0), ("FR", Ask, 0), ("DE", Ask, 0)], &[2]),
            // A search does not stand for a request that was entered before it.
            (&[("DE", Ask, 0), ("FR", Search, 0)], &[]),
            // An order was divided into periods, or entered again.
            (
                &[("DE", Ask, 60), ("DE", Ask, 0), ("DE", Ask, 120)],
                &[1, 2],
            ),
            (&[("FR", Ask, 0), ("FR", Ask, 60), ("DE", Ask, 0)], &[0, 1]),
            (&[("DE", Ask, 0), ("DE", Ask, 0)], &[]),
        ];
        for (entered, expected) in cases {
            let found = positions_of_further(&in_order(entered));
            assert_eq!(found, expected, "{entered:?}");
        }
    }

    #[test]
    fn a_search_that_finds_records_only_abroad_counts_its_order_once() {
        let entries = [
            ("FR", Purpose::Search, 0),
            ("DE", Purpose::Search, 0),
            ("FR", Purpose::Identify, 0),
            ("DE", Purpose::Identify, 0),
        ];
        for (state, expected) in [
            (RequestState::Disclosed, &[0, 2][..]),
            (RequestState::Recalled, &[0, 2]),
            (RequestState::InReview, &[0, 2, 3]),
            (RequestState::NoData, &[0, 2, 3]),
            (RequestState::Refused, &[0, 2, 3]),
        ] {
            let mut parts = in_order(&entries);
            if let OrderPart::Request(search) = &mut parts[1] {
                search.state = state;
            }
            assert_eq!(positions_of_further(&parts), expected, "{state:?}");
        }
    }

    #[test]
    fn a_divided_order_for_numbers_counts_once() {
        let mut parts = in_order(&[("DE", Purpose::Identify, 0), ("DE", Purpose::Identify, 60)]);
        for part in &mut parts {
            if let OrderPart::Request(view) = part {
                view.request.scope[0].categories = vec![Category::Phone];
            }
        }
        assert_eq!(positions_of_further(&parts), [1]);
    }

    #[test]
    fn a_part_that_has_expired_or_has_another_policy_decides_nothing() {
        let policy = Policy::parse(crate::entry::tests::POLICY).expect("a policy");
        let entry = ("DE", Purpose::Identify, 0);
        let mut earlier = part(1, &entry);
        assert!(!earlier.is_comparable(&part(2, &entry), &[&policy]));

        if let OrderPart::Request(view) = &mut earlier {
            view.request.custody_policy = policy.digest();
        }
        assert!(earlier.is_comparable(&part(2, &entry), &[&policy]));
        assert!(!earlier.is_comparable(&part(100, &entry), &[&policy]));
    }
}

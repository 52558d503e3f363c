//! Decides which jurisdiction counts an order for the public report, and tells the others that they
//! have only a further part (docs/decisions/0036-lead-jurisdiction.md).
//!
//! The desk and the commands call [`count_once`] after each entry. It looks at all the parts that
//! exist by then, so their sequence does not matter, and a repeated entry makes up for a failure.
//!
//! # Security
//! The jurisdiction that counts the order is sent nothing. It must not learn of other parts.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::hold::HoldView;
use bailiwick_client::holds::read_holds;
use bailiwick_client::intake::read_request;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_policy::Policy;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_policy::lead::Leads;
use bailiwick_policy::origin::Origin;
use bailiwick_service::calls::NOTE_REQUEST;
use bailiwick_types::{Jurisdiction, RequestId, ShardId};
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

    fn is_search(&self) -> bool {
        matches!(self, Self::Request(view) if view.request.purpose == Purpose::Search)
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
        if is_own_hold || jurisdictions.iter().all(|other| *other == own) {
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

        let Some(counting) = counting_jurisdiction(&parts, policies) else {
            return result;
        };
        parts.retain(|part| part.jurisdiction() != counting);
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

/// Returns the jurisdiction that would lead the order if there were only those of its `parts`. That
/// is its real lead once it has been entered there. Searches go first, because a request follows
/// them only where somebody was found.
fn counting_jurisdiction(parts: &[OrderPart], policies: Vec<&Policy>) -> Option<Jurisdiction> {
    let has_search = parts.iter().any(OrderPart::is_search);
    let candidates: Vec<&OrderPart> = parts
        .iter()
        .filter(|part| part.is_search() == has_search)
        .collect();

    let entered: BTreeSet<_> = candidates.iter().map(|part| part.jurisdiction()).collect();
    let leads = Leads::new(policies, Vec::from_iter(entered));
    candidates.first()?.lead(&leads)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests;
    use bailiwick_types::Timestamp;

    use super::*;

    /// Returns a part of a German authority's order.
    fn part(jurisdiction: &str, purpose: Purpose) -> OrderPart {
        let mut request = requests::request(jurisdiction);
        request.forum = "DE".parse().expect("a state");
        request.purpose = purpose;
        let view = requests::in_review(request, Awaited::Correction(Timestamp(1)));
        OrderPart::Request(Box::new(view))
    }

    #[test]
    fn the_lead_counts_an_order_and_otherwise_the_best_of_its_other_parts() {
        use Purpose::{Identify, Search};

        for (entered, expected) in [
            (&[("FR", Identify)][..], "FR"),
            (&[("US", Identify), ("FR", Identify)], "FR"),
            (&[("BE", Identify), ("DE", Identify)], "DE"),
            (&[("FR", Search), ("DE", Search), ("FR", Identify)], "DE"),
            (&[("FR", Search), ("DE", Identify)], "FR"),
        ] {
            let mut parts: Vec<_> = entered
                .iter()
                .map(|&(code, kind)| part(code, kind))
                .collect();
            for _ in 0..parts.len() {
                parts.rotate_left(1);
                let counting = counting_jurisdiction(&parts, Vec::new());
                assert_eq!(counting, expected.parse().ok(), "{entered:?}");
            }
        }
    }
}

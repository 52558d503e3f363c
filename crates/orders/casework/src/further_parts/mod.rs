//! Decides which jurisdiction counts an order for the public report, and tells the others that they
//! have only a further part (docs/decisions/0036-lead-jurisdiction.md).
//!
//! The desk and the commands call [`count_once`] after each entry. It looks at all the parts that
//! exist by then, so their sequence does not matter, and a repeated entry makes up for a failure.
//!
//! # Security
//! The jurisdiction that counts the order must not learn of parts elsewhere. It is sent a note
//! only about its own further requests, which do not depend on records elsewhere.

mod choice;

use std::time::Duration;

use bailiwick_api::hold::HoldView;
use bailiwick_client::holds::read_holds;
use bailiwick_client::intake::read_request;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_policy::Policy;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_policy::lead::Leads;
use bailiwick_policy::order::OrderScope;
use bailiwick_policy::origin::Origin;
use bailiwick_service::calls::{NOTE_REQUEST, READ_COUNTED};
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Jurisdiction, RequestId, ShardId};
use futures::future::{BoxFuture, join_all};
use tokio::time::timeout;

use self::choice::{KnownPart, KnownParts};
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
pub struct SilentJurisdiction {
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

    /// Returns whether the order has a signature, which gives it the same digest in each request.
    fn is_signed(&self) -> bool {
        self.ticket()
            .is_some_and(|ticket| ticket.signature.is_some())
    }

    /// Returns the id under which the report counts this part. Requests and holds share those ids.
    fn counted_as(&self) -> RequestId {
        match self {
            Self::Request(view) => view.id,
            Self::Hold(view) => RequestId(view.id.0),
        }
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

    /// Returns the parts of this one's order that `jurisdiction` has, which may include this one.
    async fn parts_in(
        &self,
        cluster: &Cluster,
        jurisdiction: Jurisdiction,
    ) -> Result<Vec<KnownPart>, CallFailure> {
        let mut parts = self.others_in(cluster, jurisdiction).await?;
        // A part's own jurisdiction is asked even if there are no others, so it cannot tell.
        if jurisdiction == self.jurisdiction() {
            parts.push(self.clone());
        }

        let shard = ShardId::home(jurisdiction);
        let mut known = Vec::new();
        for part in parts {
            let question = (shard, part.counted_as());
            let is_counted = cluster.send(shard, READ_COUNTED, &question).await?;
            known.push(KnownPart { part, is_counted });
        }
        Ok(known)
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
                    // An expired request may belong to an older order with the same file number.
                    let is_current = self.is_signed() || view.logged_at < other.request.not_after;
                    if may_share_order(view, &other) && is_current {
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
        let shard = ShardId::home(self.jurisdiction());
        let message = (shard, self.counted_as(), IntakeNote::FurtherPart);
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

/// Returns whether an order names accounts as well as numbers or addresses.
fn is_mixed(ordered: &OrderScope) -> bool {
    let needs_search = |subject: &String| number_or_address(subject).is_some();
    ordered.subjects.iter().any(needs_search) && !ordered.subjects.iter().all(needs_search)
}

/// Makes the report count the order of a part that was just `entered` in only one of the caller's
/// `jurisdictions`. `ordered` is the scope of a request's whole order. This does nothing while a
/// vault runs a release that cannot count so.
///
/// # Errors
/// Returns [`SilentJurisdiction`] after it has done what it could.
pub fn count_once<'a>(
    cluster: &'a Cluster,
    entered: &'a OrderPart,
    ordered: Option<&'a OrderScope>,
    mut jurisdictions: Vec<Jurisdiction>,
    policies: Vec<&'a Policy>,
) -> BoxFuture<'a, Result<(), SilentJurisdiction>> {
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

        if !jurisdictions.contains(&own) {
            jurisdictions.push(own);
        }

        let mut parts = Vec::new();
        let mut result = Ok(());
        let lists = jurisdictions
            .iter()
            .map(|jurisdiction| timeout(patience, entered.parts_in(cluster, *jurisdiction)));
        for (&jurisdiction, list) in jurisdictions.iter().zip(join_all(lists).await) {
            match list {
                Ok(Ok(found)) => parts.extend(found),
                // This jurisdiction's own search may be the part that counts.
                _ if jurisdiction == own => return Err(SilentJurisdiction { jurisdiction }),
                _ => result = Err(SilentJurisdiction { jurisdiction }),
            }
        }

        let order = KnownParts {
            parts: &parts,
            policies: &policies,
            is_signed: entered.is_signed(),
            is_mixed: ordered.is_some_and(is_mixed),
        };
        let parts = order.further();
        let notes = parts
            .iter()
            .map(|part| timeout(patience, part.mark_as_further(cluster)));
        for (part, sent) in parts.iter().zip(join_all(notes).await) {
            if !matches!(sent, Ok(Ok(()))) {
                let jurisdiction = part.jurisdiction();
                result = Err(SilentJurisdiction { jurisdiction });
            }
        }

        result
    })
}

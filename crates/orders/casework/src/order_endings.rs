//! Takes an order's ending, or its revocation, to every jurisdiction that accepts the order. Those
//! with and without a request are told alike, so the way shows nothing about records.

use bailiwick_api::order::EndOrder;
use bailiwick_client::{CallFailure, Cluster, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_policy::origin::Origin;
use bailiwick_policy::{Order, Policy};
use bailiwick_threshold::PseudonymKey;
use bailiwick_threshold::pseudonym::case_hash;
use bailiwick_types::{Digest, Jurisdiction, Name, RequestId, ShardId};

/// What the sender of an ending must know about the order.
pub struct NamedOrder {
    id: Digest,
    forum: Jurisdiction,
    authority: Name,
    instrument: Name,
    reference: String,
}

impl NamedOrder {
    /// Names an order with this id, whether or not it has a request.
    pub fn new(id: Digest, order: Order) -> Self {
        Self {
            id,
            forum: order.forum,
            authority: order.authority,
            instrument: order.instrument,
            reference: order.reference,
        }
    }

    /// Names a request's order, if it has one.
    pub fn behind(view: &RequestView) -> Option<Self> {
        let ticket = &view.case.as_ref()?.ticket;
        Some(Self {
            id: ticket.order,
            forum: ticket.forum,
            authority: ticket.authority.clone(),
            instrument: ticket.instrument.clone(),
            reference: view.request.reference.clone(),
        })
    }

    /// Returns what a statement about the whole order has in place of a request's id.
    pub fn subject(&self) -> RequestId {
        OrderEnding::subject(self.id)
    }

    /// Returns those of `places` that may accept the order. One whose policy is not among
    /// `policies` may.
    pub fn accepting<'a>(
        &self,
        mut places: Vec<Jurisdiction>,
        policies: impl IntoIterator<Item = &'a Policy>,
    ) -> Vec<Jurisdiction> {
        let origin = Origin {
            forum: self.forum,
            authority: Some(&self.authority),
            instrument: Some(&self.instrument),
        };
        let refusing = origin.refusing(policies, false);
        places.retain(|place| !refusing.contains(place));
        places
    }

    /// Wraps a statement about the order for the jurisdiction whose pseudonym key is `key`.
    pub fn ending(&self, statement: CaseStatement, key: Option<&PseudonymKey>) -> OrderEnding {
        OrderEnding {
            statement,
            case: key.map(|key| case_hash(key, &self.authority, &self.reference)),
            clerk: None,
        }
    }
}

/// Logs an ending in one jurisdiction. Doing that again changes nothing.
///
/// # Errors
/// Returns [`CallFailure`] if the jurisdiction refuses the signer, or does not answer.
pub async fn log(
    cluster: &Cluster,
    place: Jurisdiction,
    ending: OrderEnding,
) -> Result<(), CallFailure> {
    let shard = ShardId::home(place);
    let message = EndOrder { shard, ending };
    Ok(cluster.send(shard, calls::END_ORDER, &message).await?)
}

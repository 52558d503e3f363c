//! Takes an order's ending, or its revocation, to every jurisdiction that accepts the order. Those
//! with and without a request are told alike, so the way shows nothing about records.

use bailiwick_api::order::EndOrder;
use bailiwick_client::{CallFailure, Cluster, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_policy::Policy;
use bailiwick_threshold::PseudonymKey;
use bailiwick_threshold::pseudonym::case_hash;
use bailiwick_types::{Jurisdiction, RequestId, ShardId};

use crate::same_case::refusing_places;

/// Returns what a statement about the whole order of `view` has in place of a request's id. Returns
/// `None` for a request without an order.
pub fn subject(view: &RequestView) -> Option<RequestId> {
    let case = view.case.as_ref()?;
    Some(OrderEnding::subject(case.ticket.order))
}

/// Returns the jurisdictions other than that of `view` that may accept its order. One whose policy
/// is not among `policies` may.
///
/// # Errors
/// Returns [`CallFailure`] if the cluster does not list its jurisdictions.
pub async fn other_places(
    cluster: &Cluster,
    policies: Vec<&Policy>,
    view: &RequestView,
) -> Result<Vec<Jurisdiction>, CallFailure> {
    let refusing = refusing_places(policies, view);
    let mut places = cluster.describe().await?.jurisdictions();
    places.retain(|place| *place != view.request.jurisdiction && !refusing.contains(place));
    Ok(places)
}

/// Wraps a statement about the order of `view` for the jurisdiction whose pseudonym key is `key`.
pub fn ending(
    statement: CaseStatement,
    view: &RequestView,
    key: Option<&PseudonymKey>,
) -> OrderEnding {
    let request = &view.request;
    OrderEnding {
        statement,
        case: key.map(|key| case_hash(key, &request.authority, &request.reference)),
        clerk: None,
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

//! Finds other requests about the same subjects or for the same order, because an authority that is
//! refused in one jurisdiction may try another. Pseudonyms differ between jurisdictions, so
//! requests in other jurisdictions can be matched only by their order.

use std::time::Duration;

use bailiwick_api::request::RequestSummary;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Jurisdiction, RequestState};
use futures::future::{BoxFuture, join_all};

use crate::cluster::{CallFailure, Cluster};
use crate::intake::find_requests;

/// How long to wait for another jurisdiction. The request can be shown without it.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(3);

/// The other requests that concern the same subjects or the same order as a given request.
#[derive(Clone, Debug, Default)]
pub struct RelatedRequests {
    /// The latest related requests of each jurisdiction.
    pub requests: Vec<RequestSummary>,
    /// The jurisdictions that did not answer, or that refused this caller.
    pub missing: Vec<Jurisdiction>,
}

/// Finds the requests that are related to `view`, in every jurisdiction of the cluster.
///
/// # Errors
/// Returns [`CallFailure`] if the list of jurisdictions cannot be read.
pub fn related_requests<'a>(
    cluster: &'a Cluster,
    view: &'a RequestView,
) -> BoxFuture<'a, Result<RelatedRequests, CallFailure>> {
    find_related(cluster, view, None)
}

/// Works like [`related_requests`] for the people who decide on `view`. Besides its own
/// jurisdiction, it asks only the authority's state. That state normally leads the order, and must
/// not learn whether the order has other parts.
///
/// # Errors
/// Returns [`CallFailure`] if the list of jurisdictions cannot be read.
pub fn related_for_review<'a>(
    cluster: &'a Cluster,
    view: &'a RequestView,
) -> BoxFuture<'a, Result<RelatedRequests, CallFailure>> {
    find_related(cluster, view, Some(view.request.forum))
}

/// Asks the request's own jurisdiction, and either the `only_other` one or all others.
fn find_related<'a>(
    cluster: &'a Cluster,
    view: &'a RequestView,
    only_other: Option<Jurisdiction>,
) -> BoxFuture<'a, Result<RelatedRequests, CallFailure>> {
    Box::pin(async move {
        let here = view.request.jurisdiction;
        let order = view.case.as_ref().map(|case| case.ticket.order);
        let jurisdictions = cluster.describe().await?.jurisdictions();
        let looks = jurisdictions
            .into_iter()
            .filter(|place| {
                *place == here || (order.is_some() && only_other.is_none_or(|only| only == *place))
            })
            .map(|jurisdiction| async move {
                let subjects = view
                    .request
                    .scope
                    .iter()
                    .filter(|_| jurisdiction == here)
                    .map(|line| line.subject)
                    .collect();
                let found = find_requests(cluster, jurisdiction, subjects, order);

                (
                    jurisdiction,
                    tokio::time::timeout(LOOKUP_TIMEOUT, found).await,
                )
            });

        let mut related = RelatedRequests::default();
        for (jurisdiction, found) in join_all(looks).await {
            match found {
                Ok(Ok(list)) => {
                    let others = list
                        .requests
                        .into_iter()
                        .filter(|other| other.id != view.id);
                    related.requests.extend(others);
                }
                _ => related.missing.push(jurisdiction),
            }
        }

        Ok(related)
    })
}

/// Returns whether an authority may have received records for a request, even if the request was
/// recalled afterwards. A search never gives an authority records.
pub fn was_answered(view: &RequestView) -> bool {
    let is_recalled = view.state == RequestState::Recalled && !view.releases.is_empty();
    view.request.purpose != Purpose::Search && (view.state.is_disclosed() || is_recalled)
}

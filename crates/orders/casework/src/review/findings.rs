//! Finds out, without reading the order, whether a reviewer must answer for how a request's
//! subjects were found. Only the reviewer's approver can show the findings themselves.

use bailiwick_client::extensions::read_extensions;
use bailiwick_client::intake::{find_request, find_requests};
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::extensions::RequestProperties;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::ShardId;

use crate::declared_thefts::{ask_partition, may_have_hidden};

/// Returns whether a request says that it has findings, or follows a search and was entered during
/// a theft of which intake could not know yet.
///
/// # Errors
/// [`CallFailure`] when the vaults do not answer, or withhold the request's extensions.
pub async fn has_findings(cluster: &Cluster, view: &RequestView) -> Result<bool, CallFailure> {
    let request = &view.request;
    let shown = read_extensions(cluster, request).await?;
    if RequestProperties::verify(request, shown.as_ref()).is_ok_and(|stated| stated.has_findings) {
        return Ok(true);
    }

    if request.purpose == Purpose::Search {
        return Ok(false);
    }
    let Some(case) = &view.case else {
        return Ok(false);
    };

    let jurisdiction = request.jurisdiction;
    let thefts = ask_partition(cluster, ShardId::home(jurisdiction)).await?;
    if !may_have_hidden(&thefts, view.logged_at) {
        return Ok(false);
    }

    let of_order =
        find_requests(cluster, jurisdiction, Vec::new(), Some(case.ticket.order)).await?;
    for other in of_order.requests {
        let other = find_request(cluster, jurisdiction, other.id).await?;
        if other.is_some_and(|other| other.request.purpose == Purpose::Search) {
            return Ok(true);
        }
    }

    Ok(false)
}

//! Resolves a request's name on the command line (its id, an id prefix or a case reference), and
//! reads the request.

use bailiwick_client::Cluster;
use bailiwick_client::intake::read_request;
use bailiwick_client::named::{RequestName, find_request};
use bailiwick_client::reviewer::ReviewError;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::review_failure;
use bailiwick_types::{Jurisdiction, RequestId};
use futures::future::LocalBoxFuture;

use crate::caller::Caller;

/// Resolves a request's name to its custody jurisdiction and id.
///
/// # Errors
/// [`Failure`] when the name matches no request or several.
pub fn locate<'a>(
    caller: &'a Caller,
    name: &'a RequestName,
    jurisdiction: Option<Jurisdiction>,
) -> LocalBoxFuture<'a, Result<(Jurisdiction, RequestId), Failure>> {
    Box::pin(async move {
        find_request(
            &caller.cluster,
            name,
            jurisdiction,
            caller.profile.jurisdiction,
        )
        .await
        .or_fail("could not find the request")
    })
}

/// Resolves a request's name, and reads the request.
///
/// # Errors
/// [`Failure`] when the name matches no request or several, or the cluster does not answer.
pub fn read_named<'a>(
    caller: &'a Caller,
    name: &'a RequestName,
    jurisdiction: Option<Jurisdiction>,
) -> LocalBoxFuture<'a, Result<RequestView, Failure>> {
    Box::pin(async move {
        let (jurisdiction, request) = locate(caller, name, jurisdiction).await?;
        read(&caller.cluster, jurisdiction, request).await
    })
}

/// Reads a request, and checks that its content matches its id.
///
/// # Errors
/// [`Failure`] when the request cannot be read, or the cluster returns a different one.
pub fn read(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> LocalBoxFuture<'_, Result<RequestView, Failure>> {
    Box::pin(async move {
        let view = read_request(cluster, jurisdiction, request)
            .await
            .or_fail("could not read the request")?;
        // Recompute the id from the content, so that a reviewer signs a decision on exactly the
        // request that is displayed.
        if (view.id, view.request.id()) == (request, request) {
            Ok(view)
        } else {
            Err(review_failure(&ReviewError::OtherRequest(request)))
        }
    })
}

//! Reads the order behind a request, and withdraws a request.

use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{KeptOrder, OfRequest, RequestDetail, Withdrawal};
use serde::Deserialize;

use crate::page_error::PageError;
use crate::visit::{CasePath, Fields, Visit};

/// Reads a request's order from the desk, which keeps only those that were entered through its
/// console.
pub(super) async fn kept_order(
    visit: &Visit,
    request_ref: &OfRequest,
) -> Result<Option<KeptOrder>, PageError> {
    match visit
        .get(&format!("{}/order", visit.upstream_path(request_ref)))
        .await
    {
        Err(PageError::NotFound) => Ok(None),
        // The rights panel may read only the orders that have come before it.
        Err(PageError::Refused { status, .. }) if status == StatusCode::FORBIDDEN => Ok(None),
        kept => kept.map(Some),
    }
}

/// The form with the reason for withdrawing a request.
#[derive(Deserialize)]
pub(crate) struct Reason {
    reason: String,
}

/// `POST /requests/{jurisdiction}/{request}/withdraw`: withdraws a request.
pub(crate) async fn withdraw(
    visit: Visit,
    CasePath(request_ref): CasePath,
    Fields(form): Fields<Reason>,
) -> Result<Response, PageError> {
    let path = format!("{}/withdrawal", visit.upstream_path(&request_ref));
    let withdrawal = Withdrawal {
        reason: form.reason,
    };
    let _: RequestDetail = visit.post(&path, &withdrawal).await?;
    let next = visit.console.address(&visit.path);
    Ok(Redirect::to(&next).into_response())
}

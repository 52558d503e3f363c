//! The check of a case that the desk has restored from its backup.

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::Nothing;
use bailiwick_api::moment::Moment;
use bailiwick_types::Digest;

use super::sheet::{Form, Part, Sheet};
use crate::moments;
use crate::page_error::PageError;
use crate::visit::{PathParameters, Visit};
use crate::words::office::mail as w;

/// Says that the case of the arrival `id` comes from the backup of `taken_at`, and asks for its
/// check.
pub(super) fn add_check(visit: &Visit, sheet: &mut Sheet, id: Digest, taken_at: Moment) {
    sheet.note(w::restored(
        visit.language,
        &moments::at(visit.language, taken_at.0),
    ));
    let action = format!("/orders/{id}/checked");
    let mut form = Form::new(visit, &action, Vec::new(), w::RESTORED_CHECKED);
    form.buttons[0].colour = "";
    sheet.add(Part::Form(form));
}

/// `POST /orders/{order}/checked`: lets the case's notices and answers go out again.
pub(super) async fn check(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    let _: Nothing = visit
        .post(&format!("/v1/arrivals/{id}/checked"), &Nothing {})
        .await?;
    let next = visit.console.address(&format!("/orders/{id}/case"));
    Ok(Redirect::to(&next).into_response())
}

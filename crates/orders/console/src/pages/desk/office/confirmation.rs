//! The page on which a clerk tells an authority which records are preserved, and until when.

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::Nothing;
use bailiwick_casework::gate::PlainBody;
use bailiwick_casework::holds::confirmation::Confirmation;
use bailiwick_casework::holds::coverage::{AskedCoverage, HoldCoverage};
use bailiwick_casework::mail::Stationery;
use bailiwick_types::Digest;

use super::sheet::{Form, Part, Sheet, link};
use super::waiting::{letter, letter_path};
use crate::page_error::PageError;
use crate::pages::desk::arrival;
use crate::pages::desk::letter::{EditorFields, as_mail};
use crate::pages::desk::preservation::{account_id, kinds};
use crate::texts::confirmation as w;
use crate::visit::{Fields, PathParameters, Visit, parse_field};
use crate::words::office::holds::SEE_HOLDS;
use crate::words::office::waiting::NO_ADDRESS;

/// `GET /orders/{order}/confirmation`: shows the draft of the letter, once no hold waits for
/// reviewers.
pub(super) async fn show(
    mut visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    let draft = arrival::load(&visit, id).await?;
    let status = draft.status();
    let order = visit.path.clone();
    let is_typed = draft.is_preservation() && draft.missing(&status).is_empty();
    let authority = match status.id("authority") {
        Some(authority) if is_typed => authority,
        _ => return Ok(Redirect::to(&visit.console.address(&order)).into_response()),
    };

    // The letter's form is posted below the path of its page.
    visit.path = format!("{order}/confirmation");
    let subjects = status.filled.texts("scope.subjects");
    let asked = AskedCoverage {
        authority: parse_field(authority)?,
        subjects: subjects.iter().map(|name| account_id(name)).collect(),
        kinds: kinds(&status.filled)?,
    };

    let path = format!("/v1/arrivals/{id}/coverage");
    let coverage: HoldCoverage = visit.post(&path, &asked).await?;
    let confirmation = Confirmation::of(subjects, &coverage);

    let mut sheet = Sheet::below(&visit, w::TITLE, &order);
    if confirmation.is_waiting {
        sheet.note(visit.say(w::WAITING));
        sheet.add(Part::Links(vec![link(
            &visit,
            "/holds",
            visit.say(SEE_HOLDS),
        )]));
        return Ok(sheet.show());
    }

    sheet.text(visit.say(w::INTRO));
    let doubtful = [confirmation.partly_protected, confirmation.unprotected].concat();
    if !doubtful.is_empty() {
        sheet.note(w::unprotected(visit.language, &doubtful.join(", ")));
    }

    let stationery: Stationery = visit.get(&letter_path(id, &status)).await?;
    if stationery.address.is_none() {
        sheet.note(visit.say(NO_ADDRESS));
    }

    let body = |_| PlainBody::Confirmation {
        subjects,
        kinds: &asked.kinds,
        coverage: &coverage,
    };
    let editor = letter(&visit, id, &draft, &stationery, body);
    sheet.add(Part::Letter(editor.map_err(|_| PageError::NotFound)?));

    let mut form = Form::new(&visit, &visit.path, Vec::new(), w::SENT);
    form.buttons[0].colour = "";
    sheet.add(Part::Form(form));
    Ok(sheet.show())
}

/// `POST /orders/{order}/confirmation`: records that the letter was sent, which ends the task.
pub(super) async fn mark_sent(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    let path = format!("/v1/arrivals/{id}/confirmation");
    let _: Nothing = visit.post(&path, &Nothing {}).await?;
    Ok(Redirect::to(&visit.console.address("/")).into_response())
}

/// `POST /orders/{order}/confirmation/mail`: has the desk e-mail the edited letter.
pub(super) async fn send(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(edited): Fields<EditorFields>,
) -> Result<Response, PageError> {
    let new = match as_mail(&visit, edited, Vec::new()).await? {
        Ok(new) => new,
        Err(warning) => return Ok(warning),
    };
    let path = letter_path(id, &arrival::load(&visit, id).await?.status());
    let _: Nothing = visit.post(&path, &new).await?;
    mark_sent(visit, PathParameters(id)).await
}

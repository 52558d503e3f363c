//! The clerks' comments on a case or an e-mail.

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::Nothing;
use bailiwick_casework::mail::messages::{Comment, NewComment};
use bailiwick_types::{Digest, Name};
use serde::Deserialize;

use crate::page_error::PageError;
use crate::pages::case::facts::{Value, instant};
use crate::visit::{Fields, PathParameters, Visit, own_path};

/// A comment, as a page shows it.
pub(super) struct CommentLine {
    pub(super) by: Name,
    pub(super) at: Value,
    pub(super) text: String,
}

impl CommentLine {
    pub(super) fn new(visit: &Visit, comment: &Comment) -> Self {
        Self {
            by: comment.by.clone(),
            at: instant(visit.language, comment.at),
            text: comment.text.clone(),
        }
    }
}

/// The data for `templates/desk/comment.html`.
pub(super) struct CommentForm {
    pub(super) action: String,
    /// The path of the page to return to.
    pub(super) back: String,
}

impl CommentForm {
    pub(super) fn new(visit: &Visit, id: Digest, back: String) -> Self {
        Self {
            action: visit.console.address(&format!("/orders/{id}/comments")),
            back,
        }
    }
}

/// The fields of a submitted [`CommentForm`].
#[derive(Deserialize)]
pub(super) struct CommentFields {
    text: String,
    back: Option<String>,
}

/// Returns the content of a text area, with plain line ends.
pub(super) fn typed_text(text: &str) -> String {
    text.trim().replace("\r\n", "\n")
}

/// `POST /orders/{order}/comments`: adds a comment.
pub(super) async fn add(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(form): Fields<CommentFields>,
) -> Result<Response, PageError> {
    let comment = NewComment {
        text: typed_text(&form.text),
    };
    let path = format!("/v1/arrivals/{id}/comments");
    let _: Nothing = visit.post(&path, &comment).await?;
    let back = form.back.unwrap_or_else(|| format!("/orders/{id}/case"));
    Ok(Redirect::to(&visit.console.address(own_path(&back))).into_response())
}

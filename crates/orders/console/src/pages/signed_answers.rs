//! Handles the checklist text behind a signed decision. The log has only its salted digest, so an
//! auditor needs the text itself, and the rights panel needs the reason for an objection in it.

use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use bailiwick_api::desk::{Nothing, OfRequest};
use bailiwick_api::objection::WrittenObjection;
use bailiwick_daemon::files;
use bailiwick_envelope::approval::checklist_digest;
use bailiwick_policy::checklist;

use super::case::questions::is_impersonal;
use super::sign::send;
use crate::page_error::PageError;
use crate::visit::{CasePath, Visit};

/// The folder, in the console's data folder, that has signed answers for auditors.
pub(super) const FOLDER: &str = "answers";

fn file_name(visit: &Visit, request_ref: &OfRequest, answers: &str) -> String {
    let digest = checklist_digest(answers).short();
    let request = &request_ref.request.to_string()[..16];
    format!(
        "{}-{request}-{}-{digest}.txt",
        request_ref.jurisdiction, visit.person
    )
}

/// Keeps the answers of a decision that was logged, so that the visitor can download them.
///
/// Answers without free text are also written to disk, so a routine approval can be audited even if
/// its reviewer keeps nothing. Notes and reasons may name people, and stay in memory.
pub(super) fn keep(visit: &Visit, request_ref: &OfRequest, answers: &str) {
    if answers.is_empty() {
        return;
    }
    visit
        .session
        .keep_signed(request_ref.request, answers.to_owned());
    if is_impersonal(answers) {
        let folder = visit.console.config.data.join(FOLDER);
        let path = folder.join(file_name(visit, request_ref, answers));
        let written = files::create_private_folder(&folder)
            .and_then(|()| files::replace(&path, answers.as_bytes()));
        if let Err(error) = written {
            tracing::warn!(%error, "cannot keep signed answers for auditors");
        }
    }
}

/// Keeps the answers of a decision that may have been logged, unless an earlier one has answers.
pub(super) fn keep_unconfirmed(visit: &Visit, request_ref: &OfRequest, answers: &str) {
    if visit.session.signed_answers(request_ref.request).is_none() {
        keep(visit, request_ref, answers);
    }
}

/// Undoes [`keep_unconfirmed`] for a decision that was rejected.
pub(super) fn discard(visit: &Visit, request_ref: &OfRequest, answers: &str) {
    visit.session.forget_signed(request_ref.request, answers);
    let folder = visit.console.config.data.join(FOLDER);
    if let Err(error) = std::fs::remove_file(folder.join(file_name(visit, request_ref, answers)))
        && error.kind() != std::io::ErrorKind::NotFound
    {
        tracing::warn!(%error, "cannot delete the answers of a rejected decision");
    }
}

/// Has the approver seal the reason for a logged objection to the rights panel. Does nothing if the
/// answers have no such reason.
pub(super) async fn send_reason(
    visit: &Visit,
    request_ref: &OfRequest,
    answers: String,
) -> Result<(), PageError> {
    if checklist::objection(&answers).is_empty() {
        return Ok(());
    }
    let path = format!("{}/objection", visit.upstream_path(request_ref));
    let sent: Result<Nothing, PageError> =
        send(visit, &path, &WrittenObjection::new(answers)).await;
    if let Err(PageError::Refused { error, .. }) = &sent {
        tracing::warn!(
            cause = error.basic.message,
            "the reason for an objection was not sent"
        );
    }
    sent.map(drop)
}

/// `GET ../answers`, below the URL of a case or a request: downloads the answers that the visitor
/// has signed.
pub(crate) async fn download(
    visit: Visit,
    CasePath(request_ref): CasePath,
) -> Result<Response, PageError> {
    let answers = visit
        .session
        .signed_answers(request_ref.request)
        .ok_or(PageError::NotFound)?;
    let name = file_name(&visit, &request_ref, &answers);
    let headers = [
        (CONTENT_TYPE, "text/plain; charset=utf-8".to_owned()),
        (
            CONTENT_DISPOSITION,
            format!("attachment; filename=\"{name}\""),
        ),
    ];
    Ok((headers, answers).into_response())
}

//! Seals the written reason for a reviewer's objection to the rights panel, together with the order.

use axum::http::StatusCode;
use bailiwick_api::desk::{Nothing, OfRequest};
use bailiwick_api::objection::WrittenObjection;
use bailiwick_casework::review::objection::{Objection, SendError, refusal_with};
use bailiwick_client::intake::read_request;
use bailiwick_service::http::{Call, Problem};

use super::Console;
use super::decisions::check_author;

/// The maximum size of a signed checklist text in bytes. It allows for 14 notes of 1,000 characters
/// and a reason of 4,000, at four bytes a character.
const ANSWERS_BYTES: usize = 128 << 10;

pub(super) async fn submit_objection(
    console: Call<Console>,
    params: OfRequest,
    body: WrittenObjection,
) -> Result<Nothing, Problem> {
    if body.answers.len() > ANSWERS_BYTES {
        return Err(Problem::input("answers", "length", "more than 128 KiB"));
    }
    let (trust, _) = console.trust_and_custody(params.jurisdiction)?;
    let view = read_request(&console.cluster, params.jurisdiction, params.request).await?;
    let refusal = refusal_with(&view, &body.answers)
        .ok_or_else(|| send_error_to_problem(SendError::NotLogged))?;
    let seat = (refusal.statement.role, refusal.statement.slot);
    check_author(
        seat,
        &refusal.reviewer,
        trust,
        console.seat(),
        &console.caller.id,
    )?;
    // The reason is worth sending even if this approver cannot open the order at the moment.
    let opened = console.fetch_order_document(trust, params).await.ok();
    let case = opened.as_ref().and_then(|(_, order)| order.case.as_ref());
    Objection::new(body.answers, case)
        .send(&console.cluster, &view, trust.panel_key())
        .await
        .map_err(send_error_to_problem)?;
    Ok(Nothing {})
}

fn send_error_to_problem(error: SendError) -> Problem {
    match error {
        SendError::Call(failure) => failure.into(),
        error => Problem::new(
            StatusCode::CONFLICT,
            "answers",
            "unsent",
            &error.to_string(),
        ),
    }
}

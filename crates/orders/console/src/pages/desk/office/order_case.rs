//! Reads the requests of an order, and provides the one letter that answers them all.

use axum::extract::Query;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::Language;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_answer::order::{Outline, Status};
use bailiwick_api::cases::OrderCase;
use bailiwick_api::desk::{Nothing, RequestDetail};
use bailiwick_api::packages::{AskedAnswer, OrderAnswer};
use bailiwick_casework::gate::{Statement, waits_for_mail};
use bailiwick_casework::standing::MissingChoice;
use bailiwick_policy::is_same_reference;
use bailiwick_types::{Digest, RequestState};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::Deserialize;

use super::messages::Messages;
use super::sheet::attachment;
use super::{case_mail, mailbox};
use crate::page_error::PageError;
use crate::visit::{Fields, PathParameters, Visit, parse_field};

/// The form field that names a request which the letter has answered.
pub(in crate::pages::desk) const PART: &str = "part";

pub(in crate::pages::desk) async fn read(
    visit: &Visit,
    id: Digest,
    language: Option<Language>,
) -> Result<(OrderCase, Outline), PageError> {
    let query = language.map_or_else(String::new, |language| format!("?language={language}"));
    let case: OrderCase = visit.get(&format!("/v1/arrivals/{id}/case{query}")).await?;
    let outline = serde_json::from_str(&case.outline).map_err(|_| PageError::Away)?;
    Ok((case, outline))
}

/// Returns whether the letter would answer several orders under the reference of one.
pub(in crate::pages::desk) fn mixes_orders(case: &OrderCase, outline: &Outline) -> bool {
    let is_answered = |detail: &&RequestDetail| {
        detail.state != RequestState::Withdrawn
            && detail.wrongly_entered != Some(true)
            && outline.parts.iter().any(|part| part.request == detail.id)
    };
    let mut requests = case.requests.iter().filter(is_answered);
    requests.next().is_some_and(|first| {
        requests.any(|other| {
            other.authority != first.authority
                || !is_same_reference(&other.reference, &first.reference)
        })
    })
}

/// Returns whether the letter refuses a part of a European order, which takes the form of Annex
/// III.
pub(in crate::pages::desk) fn needs_annex_iii(outline: &Outline, detail: &RequestDetail) -> bool {
    let instrument = detail.case.as_ref().map(|case| &case.instrument);
    detail.state == RequestState::Refused
        && detail.wrongly_entered != Some(true)
        && instrument.and_then(Certificate::of).is_some()
        && outline.parts.iter().any(|part| {
            part.request == detail.id
                && !part.is_unmentioned
                && matches!(part.status, Status::Refused(_))
        })
}

/// The query that selects the letter's language.
#[derive(Deserialize)]
pub(super) struct LetterQuery {
    /// Empty for the authority's own language.
    #[serde(default)]
    language: String,
}

/// Returns whether the order has a letter. A withdrawn one has a letter only if that has been sent
/// and no request was recalled, because the letter would misdescribe a stopped request.
pub(in crate::pages::desk) fn has_letter(case: &OrderCase, messages: &Messages) -> bool {
    let is_sent = |detail: &RequestDetail| detail.unsent == Some(false);
    let is_recalled = |detail: &RequestDetail| detail.state == RequestState::Recalled;

    !messages.is_withdrawn()
        || (case.requests.iter().any(is_sent) && !case.requests.iter().any(is_recalled))
}

/// `GET /orders/{order}/answer`: downloads the letter.
pub(super) async fn download(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Query(query): Query<LetterQuery>,
) -> Result<Response, PageError> {
    let language = Some(query.language.as_str())
        .filter(|code| !code.is_empty())
        .map(parse_field::<Language>)
        .transpose()?;
    let (case, outline) = read(&visit, id, language).await?;
    if mixes_orders(&case, &outline) {
        return Err(PageError::NotFound);
    }

    // The desk is asked about mail only if mail could hold this letter back.
    if waits_for_mail(&outline)
        && let Some(refusal) =
            mailbox::refuse_while_held_back(&visit, &case_mail::first_request(&case)?).await?
    {
        return Ok(refusal);
    }

    if !has_letter(&case, &Messages::read(&visit, id).await?) {
        return Err(PageError::NotFound);
    }

    let (name, kind, file) = letter(&visit, case, outline).await?;
    Ok(attachment(name, kind, file))
}

/// Returns the letter's file name, media type and content. The recipient's service prints it if it
/// has records to add.
pub(super) async fn letter(
    visit: &Visit,
    case: OrderCase,
    outline: Outline,
) -> Result<(&'static str, &'static str, Vec<u8>), PageError> {
    let has_records = outline.opened().next().is_some();
    let recipient = if has_records {
        visit.console.packages.as_ref()
    } else {
        None
    };
    let Some(recipient) = recipient else {
        let printed = tokio::task::spawn_blocking(move || {
            Statement::from_outline(&outline, &[]).into_bytes()
        });
        let file = printed.await.map_err(|_| PageError::Away)?;
        return Ok(("answer.pdf", "application/pdf", file));
    };

    let mut asked = AskedAnswer::default();
    asked.outline = case.outline;
    let answer: OrderAnswer = recipient.post(&visit.person, "/v1/answers", &asked).await?;
    let file = BASE64_STANDARD
        .decode(answer.file)
        .map_err(|_| PageError::Away)?;

    Ok(if answer.is_encrypted {
        ("answer.pdf.p7m", "application/pkcs7-mime", file)
    } else {
        ("answer.pdf", "application/pdf", file)
    })
}

/// `POST /orders/{order}/sent`: marks the parts that were ready when the page was shown as
/// answered.
pub(super) async fn mark_sent(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(form): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let (case, _) = read(&visit, id, None).await?;
    for detail in &case.requests {
        if form.contains(&(PART.to_owned(), detail.id.to_string())) {
            let path = format!("/v1/letters/{}/{}/sent", detail.jurisdiction, detail.id);
            match visit.post(&path, &Nothing {}).await {
                // A colleague may have marked the part in the meantime.
                Ok(Nothing {}) | Err(PageError::NotFound) => {}
                Err(page_error) => return Err(page_error),
            }
        }
    }
    let next = visit.console.address(&format!("/orders/{id}/case"));
    Ok(Redirect::to(&next).into_response())
}

/// `POST /orders/{order}/missing`: leaves a jurisdiction out of the answer, or repeats the failed
/// look-ups.
pub(super) async fn settle_missing(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(form): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let leave_out = form
        .iter()
        .filter(|(name, _)| name == "leave_out")
        .map(|(_, jurisdiction)| parse_field(jurisdiction))
        .collect::<Result<_, _>>()?;
    let path = format!("/v1/arrivals/{id}/missing");
    let _: Nothing = visit.post(&path, &MissingChoice { leave_out }).await?;
    let next = visit.console.address(&format!("/orders/{id}/case"));
    Ok(Redirect::to(&next).into_response())
}

//! The page on which a clerk uploads an authority's files, which become an arrival in the desk's
//! inbox.

use std::collections::BTreeMap;
use std::sync::Arc;

use askama::Template;
use axum::extract::Query;
use axum::extract::multipart::{Multipart, MultipartRejection};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{OfHold, OfRequest, RequestDetail};
use bailiwick_order_files::ReadError;
use bailiwick_types::{Jurisdiction, RequestId};
use serde::Deserialize;

use super::arrival;
use super::draft::{OrderDraft, ReplacedRequest};
use super::entry::typed_instant;
use super::find_order::{FOUND, read_found};
use super::order::TIME_IGNORED;
use super::upload::{is_form, receive};
use crate::page_error::PageError;
use crate::pages::{Shell, page};
use crate::visit::{Visit, parse_field};
use crate::words::errors::{self, Explanation};
use crate::words::{self, desk};

#[derive(Template)]
#[template(path = "desk/drop.html")]
struct DropPage {
    shell: Shell,
    text: &'static str,
    problem: Option<Explanation>,
    /// The advice to show if the file withdraws an earlier order.
    withdrawal: Option<&'static str>,
    replaced: Option<OfRequest>,
}

/// The query parameters that identify a request that the uploaded order will replace.
#[derive(Default, Deserialize)]
pub(crate) struct ReplacementQuery {
    jurisdiction: Option<Jurisdiction>,
    request: Option<RequestId>,
}

fn drop_page(visit: &Visit, replaced: Option<OfRequest>, problem: Option<Explanation>) -> DropPage {
    DropPage {
        shell: Shell::for_visit(visit, visit.say(desk::ORDERS)),
        text: match replaced {
            None => visit.say(desk::DROP),
            Some(_) => visit.say(desk::DROP_AGAIN),
        },
        problem,
        withdrawal: None,
        replaced,
    }
}

/// `GET /orders`: shows the upload form.
pub(crate) async fn show(visit: Visit, Query(replacing): Query<ReplacementQuery>) -> Response {
    let replaced = replacing
        .jurisdiction
        .zip(replacing.request)
        .map(|(jurisdiction, request)| OfRequest {
            jurisdiction,
            request,
        });
    page(&drop_page(&visit, replaced, None))
}

/// `POST /orders`: stores and parses the uploaded files, and leads to the order's page.
pub(crate) async fn read(
    visit: Visit,
    form: Result<Multipart, MultipartRejection>,
) -> Result<Response, PageError> {
    let sent = receive(form).await?;
    let replaced = replaced_request(&sent.fields)?;
    let unreadable = |problem: Explanation| {
        let shown = page(&drop_page(&visit, replaced, Some(problem)));
        Ok((StatusCode::UNPROCESSABLE_ENTITY, shown).into_response())
    };

    let (found, files): (Vec<_>, Vec<_>) = sent
        .files
        .into_iter()
        .partition(|file| is_form(file, FOUND));
    if files.is_empty() {
        return unreadable(errors::no_order(visit.language, !found.is_empty()));
    }

    let received_at = sent
        .fields
        .get("received_at")
        .filter(|at| !at.is_empty())
        .map(|at| typed_instant(at))
        .transpose()?;
    let id = match arrival::add(&visit, files, sent.name.unwrap_or_default(), received_at).await? {
        Ok(id) => id,
        Err(ReadError::Withdrawal { is_whole, .. }) => {
            return Ok(page(&DropPage {
                withdrawal: Some(if is_whole {
                    visit.say(words::arrival::WITHDRAWS_ORDER)
                } else {
                    visit.say(words::arrival::WITHDRAWS_TASKS)
                }),
                ..drop_page(&visit, None, None)
            }));
        }
        Err(error) => return unreadable(errors::explain_read_error(visit.language, &error)),
    };

    let mut draft = OrderDraft::clone(&*arrival::load(&visit, id).await?);
    draft.found = Arc::default();
    if let Some(Ok((order, _))) = draft.status().order {
        match found.iter().map(|file| read_found(file, &order)).collect() {
            Ok(found) => draft.found = Arc::new(found),
            Err(error) => return unreadable(errors::explain_read_error(visit.language, &error)),
        }
    }

    draft.follows = follows(&sent.fields)?;
    draft.replaces = match replaced {
        None => None,
        Some(request_ref) => Some(earlier(&visit, request_ref).await?),
    };

    let counted = draft
        .arrival
        .as_ref()
        .map(|arrival| arrival.received_at.0.minute());
    let is_time_ignored = received_at.is_some_and(|given| Some(given.0.minute()) != counted);
    visit.session.keep_order(id, draft);

    let mut next = visit.console.address(&format!("/orders/{id}"));
    if is_time_ignored {
        next = format!("{next}?{TIME_IGNORED}");
    }

    Ok(Redirect::to(&next).into_response())
}

fn replaced_request(fields: &BTreeMap<String, String>) -> Result<Option<OfRequest>, PageError> {
    let (Some(jurisdiction), Some(request)) = (fields.get("jurisdiction"), fields.get("request"))
    else {
        return Ok(None);
    };
    Ok(Some(OfRequest {
        jurisdiction: parse_field(jurisdiction)?,
        request: parse_field(request)?,
    }))
}

/// Returns the hold on whose page the files were uploaded, if any.
fn follows(fields: &BTreeMap<String, String>) -> Result<Option<OfHold>, PageError> {
    let (Some(jurisdiction), Some(hold)) = (fields.get("hold_jurisdiction"), fields.get("hold"))
    else {
        return Ok(None);
    };
    Ok(Some(OfHold {
        jurisdiction: parse_field(jurisdiction)?,
        hold: parse_field(hold)?,
    }))
}

/// Reads the details of the request that is to be replaced.
async fn earlier(visit: &Visit, request_ref: OfRequest) -> Result<ReplacedRequest, PageError> {
    let detail: RequestDetail = visit.read(&request_ref).await?;
    Ok(ReplacedRequest {
        is_voided: false,
        is_partial: false,
        request_ref,
        generation: detail.generation,
        reference: detail.reference,
    })
}

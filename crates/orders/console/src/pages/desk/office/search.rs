//! Has the recipient's service run an approved search for a phone number or an IP address, and
//! leads the clerk to the next step: the order about the people found, or a letter if there are
//! none.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::impossibility::Certificate;
use bailiwick_api::cases::SearchToNote;
use bailiwick_api::desk::{KeptOrder, Nothing, OfRequest};
use bailiwick_api::packages::SearchOutcome;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::{IntakeFindings, Order};
use bailiwick_types::Digest;

use super::erasure::languages;
use super::mailbox;
use super::sheet::{Form, Part, Sheet, link};
use crate::page_error::PageError;
use crate::pages::desk::draft::OrderDraft;
use crate::pages::desk::entry::accounts_of;
use crate::pages::desk::fields::{Choice, Field};
use crate::pages::desk::find_order::read_found;
use crate::pages::desk::order::{OrderSection, section};
use crate::pages::desk::{arrival, found, voided};
use crate::visit::{CasePath, Visit};
use crate::words::office::{forms, order_case, search as w};
use crate::words::{desk, layout};

/// `POST /requests/{jurisdiction}/{request}/search`: runs the search, or fetches its kept result.
/// It does the same for the order's approved searches in other jurisdictions, with which the result
/// is compared.
pub(in crate::pages::desk) async fn run(
    visit: Visit,
    CasePath(request_ref): CasePath,
) -> Result<Response, PageError> {
    visit.console.packages.as_ref().ok_or(PageError::NotFound)?;
    if let Some(refusal) = mailbox::refuse_while_held_back(&visit, &request_ref).await? {
        return Ok(refusal);
    }

    let kept: KeptOrder = visit
        .get(&format!("{}/order", visit.upstream_path(&request_ref)))
        .await?;
    let order = Order::parse(&kept.order).map_err(|_| PageError::Away)?;
    let mut draft = OrderDraft::clone(&*arrival::load(&visit, kept.arrival).await?);
    let order_path = format!("/orders/{}", kept.arrival);
    if !draft.is_served_by(&order) {
        return Ok(Redirect::to(&visit.console.address(&order_path)).into_response());
    }

    let is_preservation = draft.is_preservation();
    let own = fetch(&visit, request_ref, &order).await?;
    let mut has_more = own.has_more;
    let mut results = vec![(request_ref.jurisdiction, own.found.clone())];
    if !is_preservation {
        for other in others(&visit, request_ref, kept.arrival).await {
            // The desk names a search whose result is missing.
            if let Ok(search) = fetch(&visit, other, &order).await {
                results.push((other.jurisdiction, search.found));
                has_more |= search.has_more;
            }
        }
    }

    let mut note = SearchToNote::default();
    note.found = own.found;
    note.others = (results.len() > 1).then(|| {
        results[1..]
            .iter()
            .map(|(_, found)| found.clone())
            .collect()
    });

    let path = format!("/v1/arrivals/{}/searches", kept.arrival);
    match visit.post(&path, &note).await {
        // The draft keeps the results even if the desk does not find the arrival.
        Ok(Nothing {}) | Err(PageError::NotFound) => {}
        Err(page_error) => return Err(page_error),
    }

    let known = Arc::make_mut(&mut draft.found);
    known.retain(|(jurisdiction, _)| results.iter().all(|(fetched, _)| fetched != jurisdiction));
    known.extend(results);
    if !voided::follows_search(&visit, &draft).await? {
        draft.replaces.take_if(|earlier| earlier.is_voided);
        let findings = kept.findings.as_deref().map(IntakeFindings::parse);
        draft.findings = findings.and_then(Result::ok).unwrap_or_default();
    }

    let people = found::people(&visit, &draft).await?;
    visit.session.keep_order(kept.arrival, draft);

    let has_people = people.iter().any(found::SearchResults::has_people);
    let waits = if is_preservation {
        Vec::new()
    } else {
        found::waits(visit.language, &people)
    };

    let mut confirmation = None;
    if has_people && !has_more && !is_preservation && waits.is_empty() {
        // The order's own page reports any error.
        let section = Box::pin(section(&visit, kept.arrival, &[], "")).await;
        confirmation = section.ok().and_then(OrderSection::confirmation);
    }

    let (lines, fields) = confirmation.unzip();
    let mut sheet = Sheet::below(&visit, w::RESULT, &visit.path);
    for line in lines.unwrap_or_else(|| found::lines(visit.language, &people, is_preservation)) {
        sheet.text(line);
    }

    if has_more {
        sheet.note(visit.say(w::HAS_MORE));
    }

    if let Some(hidden) = fields {
        sheet.text(visit.say(w::SAME_FINDINGS));
        let form = Form::new(
            &visit,
            &format!("{order_path}/enter"),
            Vec::new(),
            desk::ENTER,
        );
        sheet.add(Part::Form(Form { hidden, ..form }));
    }

    if !waits.is_empty() {
        sheet.note(waits.join(" "));
    } else if has_people {
        sheet.add(Part::Links(vec![link(
            &visit,
            &order_path,
            visit.say(w::ENTER),
        )]));
    } else if !has_more {
        sheet.note(visit.say(w::NOBODY));
        if is_preservation || accounts_of(&order.scope.subjects).is_empty() {
            sheet.add(Part::Form(letter_form(&visit, &order)));
        } else {
            // The order's accounts have yet to be entered, and one letter answers both.
            let path = format!("/orders/{}?only=accounts", kept.arrival);
            sheet.add(Part::Links(vec![link(&visit, &path, visit.say(w::ENTER))]));
        }
    }

    if !is_preservation {
        let case = format!("/orders/{}/case", kept.arrival);
        let title = visit.say(order_case::TITLE);
        sheet.add(Part::Links(vec![link(&visit, &case, title)]));
    }

    Ok(sheet.show())
}

/// The result of a search in one jurisdiction.
struct FetchedSearch {
    found: String,
    /// Whether the result may be incomplete.
    has_more: bool,
}

/// Returns the result of a search as far as `order` needs it.
async fn fetch(
    visit: &Visit,
    request_ref: OfRequest,
    order: &Order,
) -> Result<FetchedSearch, PageError> {
    let recipient = visit.console.packages.as_ref().ok_or(PageError::NotFound)?;
    let path = format!(
        "/v1/searches/{}/{}",
        request_ref.jurisdiction, request_ref.request
    );
    let outcome: SearchOutcome = recipient.post(&visit.person, &path, &Nothing {}).await?;
    let (_, found) = read_found(outcome.found.as_bytes(), order).map_err(|_| PageError::Away)?;
    Ok(FetchedSearch {
        found,
        has_more: outcome.has_more,
    })
}

/// Returns the case's latest approved search in each jurisdiction other than that of `request_ref`.
async fn others(visit: &Visit, request_ref: OfRequest, arrival: Digest) -> Vec<OfRequest> {
    let case = visit.optional(super::order_case::read(visit, arrival, None).await);
    let latest: BTreeMap<_, _> = case
        .into_iter()
        .flat_map(|(case, _)| case.requests)
        .filter(|detail| detail.purpose == Purpose::Search && detail.state.is_disclosed())
        .filter(|detail| detail.jurisdiction != request_ref.jurisdiction)
        .map(|detail| (detail.jurisdiction, detail.id))
        .collect();
    latest
        .into_iter()
        .map(|(jurisdiction, request)| OfRequest {
            jurisdiction,
            request,
        })
        .collect()
}

/// Builds the form for the letter which tells the authority that the search found nobody.
fn letter_form(visit: &Visit, order: &Order) -> Form {
    let kind = if Certificate::of(&order.instrument).is_some() {
        "annex-iii"
    } else {
        "letter"
    };

    let options = languages().map(|(tag, name)| Choice::new(tag, name, false));
    let language = Field::chosen(
        "language",
        visit.say(layout::LANGUAGES),
        visit.say(w::LANGUAGE_HINT),
        options,
        false,
    );
    let mut form = Form::new(
        visit,
        &format!("{}/letter", visit.path),
        vec![language],
        forms::CONTINUE,
    );
    form.hidden = vec![
        ("kind", kind.to_owned()),
        ("nobody_found", true.to_string()),
    ];
    form.buttons[0].text = visit.say(desk::WRITE);

    form
}

//! Has the recipient's service run an approved search for a phone number or an IP address, and
//! leads the clerk to the next step: the order about the people found, or a letter if there are none.

use std::sync::Arc;

use axum::response::Response;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_api::cases::SearchToNote;
use bailiwick_api::desk::{KeptOrder, Nothing};
use bailiwick_api::packages::SearchOutcome;
use bailiwick_policy::Order;

use super::erasure::languages;
use super::mailbox;
use super::sheet::{Form, Part, Sheet, link};
use crate::page_error::PageError;
use crate::pages::desk::draft::OrderDraft;
use crate::pages::desk::entry::accounts_of;
use crate::pages::desk::fields::{Choice, Field};
use crate::pages::desk::find_order::read_found;
use crate::pages::desk::{arrival, found};
use crate::visit::{CasePath, Visit};
use crate::words::office::{forms, order_case, search as w};
use crate::words::{desk, layout};

/// `POST /requests/{jurisdiction}/{request}/search`: runs the search, or fetches its kept result.
pub(super) async fn run(visit: Visit, CasePath(of): CasePath) -> Result<Response, PageError> {
    let recipient = visit.console.packages.as_ref().ok_or(PageError::NotFound)?;
    if let Some(refusal) = mailbox::refuse_while_held_back(&visit, &of).await? {
        return Ok(refusal);
    }
    let kept: KeptOrder = visit
        .get(&format!("{}/order", visit.upstream_path(&of)))
        .await?;
    let order = Order::parse(&kept.order).map_err(|_| PageError::Away)?;
    let mut draft = OrderDraft::clone(&*arrival::load(&visit, kept.arrival).await?);
    let path = format!("/v1/searches/{}/{}", of.jurisdiction, of.request);
    let outcome: SearchOutcome = recipient.post(&visit.person, &path, &Nothing {}).await?;
    let result = read_found(outcome.found.as_bytes(), &order).map_err(|_| PageError::Away)?;
    let mut note = SearchToNote::default();
    note.found = result.1.clone();
    let path = format!("/v1/arrivals/{}/searches", kept.arrival);
    match visit.post(&path, &note).await {
        // A desk of an earlier release keeps no results.
        Ok(Nothing {}) | Err(PageError::NotFound) => {}
        Err(page_error) => return Err(page_error),
    }
    let results = Arc::make_mut(&mut draft.found);
    results.retain(|(jurisdiction, _)| *jurisdiction != of.jurisdiction);
    results.push(result);
    let people = found::people(&visit, &draft).await?;
    let is_preservation = draft.is_preservation();
    visit.session.keep_order(kept.arrival, draft);

    let mut sheet = Sheet::below(&visit, w::RESULT, &visit.path);
    for line in found::lines(visit.language, &people, is_preservation) {
        sheet.text(line);
    }
    if outcome.has_more {
        sheet.note(visit.say(w::HAS_MORE));
    }
    if people.iter().any(found::SearchResults::has_people) {
        sheet.add(Part::Links(vec![link(
            &visit,
            &format!("/orders/{}", kept.arrival),
            visit.say(w::ENTER),
        )]));
    } else if !outcome.has_more {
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

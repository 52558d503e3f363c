//! The page on which a clerk asks the authority about an order that has not been entered. The draft
//! follows from the order's text alone, and so says nothing about any records.

use axum::response::Response;
use bailiwick_answer::Language;
use bailiwick_answer::heading::BLANK;
use bailiwick_answer::questions::question;
use bailiwick_casework::gate::PlainBody;
use bailiwick_casework::mail::Stationery;
use bailiwick_policy::Order;
use bailiwick_policy::vocabulary::Extent;
use bailiwick_types::{Category, Digest};

use super::sheet::{Part, Sheet};
use super::waiting::{introduce_letter, letter, letter_path, send_from};
use crate::page_error::PageError;
use crate::pages::desk::draft::{DraftStatus, OrderDraft};
use crate::pages::desk::letter::EditorFields;
use crate::pages::desk::{arrival, rules};
use crate::texts::question as w;
use crate::visit::{Fields, PathParameters, Visit};

pub(in crate::pages::desk) fn asks_for_current_number(order: &Order) -> bool {
    order.scope.is_current && order.scope.kinds.contains(&Category::Phone)
}

/// Returns the questions about the fields that are missing, or that a rule refuses.
fn questions(
    visit: &Visit,
    draft: &OrderDraft,
    status: &DraftStatus,
    language: Language,
) -> Vec<&'static str> {
    // These stop the clerk before the later steps, whose fields are therefore still empty.
    if status.filled.extent() == Extent::Other {
        return vec![language.of(w::PERIOD)];
    }
    if status.targets.iter().any(|target| target.awaits_reading()) {
        return vec![language.of(w::DATE)];
    }

    let mut fields = Vec::new();
    if status.order.is_none() {
        fields.extend(draft.missing(status).iter().map(|gap| gap.field));
    }
    if let Ok(Some(trial)) = rules::try_rules(visit, draft, status, true) {
        fields.extend(trial.objections.iter().map(|objection| objection.field));
    }

    let about = |field| match field {
        "legal_basis" | "law" => question(8, language),
        "reference" => Some(language.of(w::REFERENCE)),
        "offence.label" => Some(language.of(w::OFFENCE)),
        "offence.maximum_years" => question(10, language),
        "subject_role" => question(13, language),
        "scope.from" | "scope.to" => question(15, language),
        _ => None,
    };

    let mut questions: Vec<&str> = fields.into_iter().filter_map(about).collect();
    questions.dedup();
    if !questions.is_empty() {
        return questions;
    }

    if status.whole().is_some_and(asks_for_current_number) {
        vec![language.of(w::EARLIER_NUMBERS)]
    } else {
        vec![BLANK]
    }
}

/// `GET /orders/{order}/question`: shows the draft of the letter.
pub(super) async fn show(
    mut visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    let draft = arrival::load(&visit, id).await?;
    let status = draft.status();
    let order = visit.path.clone();
    // The letter's form is posted below the path of its page.
    visit.path = format!("{order}/question");
    let stationery: Stationery = visit.get(&letter_path(id, &status)).await?;
    let mut sheet = Sheet::below(&visit, w::TITLE, &order);
    sheet.text(visit.say(w::INTRO));
    introduce_letter(&visit, &mut sheet, &stationery);
    let body = |language| PlainBody::Questions(questions(&visit, &draft, &status, language));
    let editor = letter(&visit, id, &draft, &stationery, body);
    sheet.add(Part::Letter(editor.map_err(|_| PageError::NotFound)?));
    Ok(sheet.show())
}

/// `POST /orders/{order}/question/mail`: has the desk e-mail the edited letter.
pub(super) async fn send(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(edited): Fields<EditorFields>,
) -> Result<Response, PageError> {
    send_from(visit, id, edited, "question").await
}

//! The form with which a clerk enters a hold for one of the provider's own moderation cases.

use axum::response::Response;
use bailiwick_api::desk::PlaceHold;
use bailiwick_types::account;

use super::sheet::{Form, FormInput, Part, Sheet};
use crate::page_error::PageError;
use crate::pages::desk::entered::entered_page;
use crate::pages::desk::preservation::{DAYS_FROM_PLAN, place_everywhere};
use crate::visit::{Fields, Visit};
use crate::words::arrival;
use crate::words::office::{forms, holds as w};

/// The maximum number of accounts in a hold.
const ACCOUNTS: usize = 256;

fn show_form(visit: &Visit, typed: &FormInput) -> Response {
    let mut sheet = Sheet::below(visit, w::FOR_MODERATION, "/holds");
    let fields = vec![
        typed.list(visit, "accounts", [w::ACCOUNTS, w::ACCOUNTS_HINT]),
        typed.field(visit, "case", [w::MODERATION, w::CASE_HINT]),
        typed.field(visit, "basis", [w::OWN_BASIS, w::OWN_BASIS_HINT]),
    ];
    sheet.add(Part::Form(Form::new(
        visit,
        "/moderation",
        fields,
        forms::CONTINUE,
    )));
    sheet.show()
}

/// `GET /moderation`: shows the form.
pub(super) async fn show(visit: Visit) -> Response {
    show_form(&visit, &FormInput::default())
}

/// `POST /moderation`: enters the hold in each jurisdiction whose policy allows holds.
pub(super) async fn enter(
    visit: Visit,
    Fields(values): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let mut typed = FormInput::new(values);
    let subjects: Vec<String> = typed
        .lines("accounts")
        .into_iter()
        .map(str::to_owned)
        .collect();
    if !(1..=ACCOUNTS).contains(&subjects.len())
        || subjects
            .iter()
            .any(|subject| account::stored(subject).is_err())
    {
        typed.reject("accounts", w::ACCOUNTS_ERROR);
    }

    let given = |text: String| (!text.is_empty()).then_some(text);
    let case = typed.check("case", w::CASE_ERROR, given);
    let basis = typed.check("basis", w::BASIS_ERROR, given);
    let basis = match basis {
        Some(basis) if typed.is_valid() => basis,
        _ => return Ok(show_form(&visit, &typed)),
    };

    let hold = PlaceHold {
        subjects,
        kinds: None,
        basis,
        days: DAYS_FROM_PLAN,
        ticket: None,
        case,
        accounts_as_written: None,
    };
    let placement = place_everywhere(&visit, hold).await?;

    let title = if placement.is_accepted {
        arrival::PRESERVED
    } else {
        arrival::NOT_PRESERVED
    };
    Ok(entered_page(&visit, visit.say(title), placement.results))
}

//! The answer on a case's page: what its letter will say, the form that e-mails it, and its files
//! for a clerk who sends it in another way.

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::order::{Outcome, Status, outcomes};
use bailiwick_api::desk::{OfRequest, RequestDetail};
use bailiwick_api::packages::{PackageLine, ToOpen};
use bailiwick_casework::standing::Standing;
use bailiwick_types::RequestId;

use super::order_case::{self, PART};
use super::parts::{WholeCase, has_outcome};
use crate::moments;
use crate::page_error::PageError;
use crate::pages::case::facts::Value;
use crate::pages::desk::office::case_mail;
use crate::pages::desk::packages;
use crate::pages::desk::request::kept_order;
use crate::pages::desk::sheet::{Form, Link, Part, Row, Sheet, SheetParts, link};
use crate::visit::{CasePath, Fields, PathParameters, Visit};
use crate::words::office::{mail, order_case as w, search};
use crate::words::{case_page, desk};

/// The languages in which the letter can be downloaded, besides the authority's own.
const LANGUAGES: [(&str, &str); 3] = [("en", "English"), ("fr", "Français"), ("de", "Deutsch")];

/// The data for `templates/desk/case_answer.html`.
pub(super) struct Answer {
    /// What the letter will say, and the form that e-mails it.
    pub(super) summary: SheetParts,
    /// The downloads, and the form that marks the answer as sent.
    pub(super) by_hand: SheetParts,
    pub(super) can_mail: bool,
    /// The requests that the letter would settle.
    pub(super) ready: Vec<RequestId>,
}

impl Answer {
    /// Returns `None` if the case has neither a letter nor opened records.
    pub(super) async fn read(
        visit: &Visit,
        requests: &[RequestDetail],
        whole: Option<&WholeCase>,
    ) -> Option<Self> {
        let mut kept = Vec::new();
        if visit.is_clerk() && requests.iter().any(|detail| detail.state.is_disclosed()) {
            kept = packages::kept(visit).await;
            kept.retain(|line| requests.iter().any(|detail| detail.id == line.request));
        }
        if whole.is_none() && kept.is_empty() {
            return None;
        }

        let mut summary = Sheet::new(visit, case_page::ANSWER);
        let mut by_hand = Sheet::new(visit, case_page::ANSWER);
        let is_mixed =
            whole.is_some_and(|whole| order_case::mixes_orders(&whole.case, &whole.outline));
        if is_mixed {
            summary.note(visit.say(mail::SHARES_CASE));
        }

        let whole = if is_mixed { None } else { whole };
        let rows = || {
            whole
                .iter()
                .flat_map(|whole| &whole.rows)
                .filter(|row| row.is_ready)
        };

        // A letter about an unmentioned part alone would show that it exists.
        let is_due = rows().any(|row| !row.is_unmentioned);
        let settled: Vec<RequestId> = rows().map(|row| row.request_ref.request).collect();
        let ready = if is_due { settled.clone() } else { Vec::new() };
        if kept.iter().any(|line| line.has_escapes == Some(true)) {
            summary.note(visit.say(desk::HAS_ESCAPES));
        }
        if let Some(whole) = whole {
            add_summary(visit, &mut summary, whole, &ready);
            add_letter(visit, &mut by_hand, whole);
        }

        add_packages(visit, &mut by_hand, &kept, requests.len() > 1);
        if let Some(whole) = whole
            && (is_due || (whole.has_sent() && !settled.is_empty()))
        {
            by_hand.text(visit.say(desk::SENT_HINT));
            let action = format!("/orders/{}/sent", whole.id);
            let mut form = Form::new(visit, &action, Vec::new(), desk::SENT);
            form.hidden = part_fields(&settled);
            form.buttons[0].colour = "";
            by_hand.add(Part::Form(form));
        }

        Some(Self {
            can_mail: summary.last_form().is_some(),
            summary: summary.into_parts(),
            by_hand: by_hand.into_parts(),
            ready,
        })
    }
}

fn part_fields(requests: &[RequestId]) -> Vec<(&'static str, String)> {
    requests.iter().map(|id| (PART, id.to_string())).collect()
}

fn add_summary(visit: &Visit, sheet: &mut Sheet, whole: &WholeCase, ready: &[RequestId]) {
    if !ready.is_empty() {
        let [name, meaning] = if whole.is_partial() {
            w::OPEN
        } else {
            w::READY
        };
        sheet.text(format!("{}. {}", visit.say(name), visit.say(meaning)));
    }

    add_targets(visit, sheet, whole);
    if has_outcome(&whole.outline, &Outcome::NotSearched) {
        sheet.note(visit.say(w::NOT_ENTERED));
        let path = format!("/orders/{}?only=accounts", whole.id);
        let enter = link(visit, &path, visit.say(search::ENTER));
        sheet.add(Part::Links(vec![enter]));
    }

    if whole
        .case
        .requests
        .iter()
        .any(|detail| order_case::needs_annex_iii(&whole.outline, detail))
    {
        sheet.text(visit.say(w::ANNEX_III));
    }

    if let Some(mail) = &whole.mail
        && (!ready.is_empty() || whole.has_sent())
        && !whole.is_sending()
    {
        case_mail::add_form(visit, sheet, &whole.case, mail, &part_fields(ready));
    }
}

fn add_targets(visit: &Visit, sheet: &mut Sheet, whole: &WholeCase) {
    let language = visit.language;

    // The console has not read the opened records, so it cannot say whether a target has some.
    let label = |outcome: &Outcome| match outcome {
        Outcome::NotEnclosed => visit.say(w::OPENED),
        _ => outcome.label(language),
    };
    let rows = whole
        .outline
        .targets
        .iter()
        .zip(outcomes(&whole.outline, &[]))
        .map(|(target, said)| Row {
            first: Link::plain(target.label(language)),
            values: vec![Value::from(
                said.iter().map(label).collect::<Vec<_>>().join("; "),
            )],
        });
    sheet.table(visit, &[w::TARGET, w::TARGETS], rows.collect());
}

fn add_letter(visit: &Visit, sheet: &mut Sheet, whole: &WholeCase) {
    let path = format!("/orders/{}/answer", whole.id);
    let title = if has_outcome(&whole.outline, &Outcome::Open) {
        w::DOWNLOAD_PARTIAL
    } else {
        w::DOWNLOAD
    };
    let translated =
        LANGUAGES.map(|(tag, name)| link(visit, &format!("{path}?language={tag}"), name));
    let mut links = vec![link(visit, &path, visit.say(title))];
    links.extend(translated);
    sheet.add(Part::Downloads(links));
}

fn add_packages(visit: &Visit, sheet: &mut Sheet, kept: &[PackageLine], has_parts: bool) {
    for line in kept {
        let path = format!("/packages/{}", line.request);
        let file = link(visit, &path, packages::name(&line.request));
        sheet.add(Part::Downloads(vec![file]));
        let until = moments::at(visit.language, line.kept_until.0);
        sheet.text(case_page::package(visit.language, &until));
        if let Some(certificate) = &line.encrypted_to {
            sheet.text(format!("{} {certificate}", visit.say(desk::ENCRYPTED_TO)));
        }
    }
    if has_parts && !kept.is_empty() {
        sheet.note(visit.say(w::ONLY_A_PART));
    }
}

/// Builds the form that opens the records of one part and e-mails the answer. Returns `None` unless
/// those records are all that the answer lacks, and it can be e-mailed.
pub(super) fn sending_form(
    visit: &Visit,
    request_ref: &OfRequest,
    whole: &WholeCase,
) -> Option<SheetParts> {
    let mut parts = whole.outline.parts.iter();
    let mut others = whole
        .rows
        .iter()
        .filter(|row| row.request_ref != *request_ref);
    if parts.any(|part| part.status == Status::Open && part.request != request_ref.request)
        || others.any(|row| row.has_work())
        || whole.is_sending()
        || has_outcome(&whole.outline, &Outcome::NotSearched)
        || order_case::mixes_orders(&whole.case, &whole.outline)
    {
        return None;
    }

    let settled: Vec<RequestId> = whole
        .rows
        .iter()
        .filter(|row| row.is_ready || row.request_ref == *request_ref)
        .map(|row| row.request_ref.request)
        .collect();

    let mut sheet = Sheet::new(visit, case_page::ANSWER);
    let mail = whole.mail.as_ref()?;
    case_mail::add_form(visit, &mut sheet, &whole.case, mail, &part_fields(&settled));

    let form = sheet.last_form()?;
    form.action = format!(
        "{}/send",
        visit.case_link(request_ref.jurisdiction, request_ref.request)
    );
    form.buttons[0].text = visit.say(case_page::OPEN_AND_SEND);
    Some(sheet.into_parts())
}

/// `POST /requests/{jurisdiction}/{request}/send`: opens a request's records, and e-mails the
/// answer. If the answer then turns out to be partial or to need a look, it only returns to the
/// case.
pub(in crate::pages::desk) async fn open_and_send(
    visit: Visit,
    CasePath(request_ref): CasePath,
    form: Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let kept = kept_order(&visit, &request_ref).await?;
    let id = kept.ok_or(PageError::NotFound)?.arrival;
    let asked = ToOpen {
        jurisdiction: request_ref.jurisdiction,
        request: request_ref.request,
        order: None,
        accounts: None,
        certificate: None,
    };

    let opened = match packages::try_open(&visit, &asked).await? {
        Ok(list) => list.packages,
        Err(refusal) => return Ok(refusal),
    };

    let (_, outline) = order_case::read(&visit, id, None).await?;
    let is_complete = outline
        .opened()
        .any(|part| part.request == request_ref.request)
        && Standing::of_outline(&outline, false).is_final()
        && !has_outcome(&outline, &Outcome::NotSearched);
    let needs_look = opened
        .iter()
        .any(|line| line.request == request_ref.request && line.has_escapes == Some(true));
    if !is_complete || needs_look {
        return Ok(Redirect::to(&visit.console.address(&visit.path)).into_response());
    }

    Box::pin(case_mail::send(visit, PathParameters(id), form)).await
}

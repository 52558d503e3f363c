//! The page of an order's case. It shows every request of the order with its next step, and provides the one letter that
//! answers the order.

use axum::extract::Query;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::Language;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_answer::order::{Outcome, Outline, Status, outcomes, print};
use bailiwick_api::cases::OrderCase;
use bailiwick_api::desk::{Nothing, RequestDetail, TaskKind};
use bailiwick_api::packages::{AskedAnswer, OrderAnswer};
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Digest, RequestState};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::Deserialize;

use super::erasure::languages;
use super::sheet::{Form, Link, Part, Row, Sheet, attachment, link};
use super::{case_mail, mailbox};
use crate::page_error::PageError;
use crate::pages::case::facts::Value;
use crate::pages::cases::case_number;
use crate::pages::desk::assignment;
use crate::pages::desk::fields::{Choice, Field};
use crate::pages::standing::{Duty, Reader, RequestStatus};
use crate::visit::{Fields, PathParameters, Visit, parse_field};
use crate::words::office::{order_case as w, search};
use crate::words::{Text, arrival, cases, desk, layout, queue};

/// The form field that names a request which the letter has answered.
pub(super) const PART: &str = "part";

pub(super) async fn read(
    visit: &Visit,
    id: Digest,
    language: Option<Language>,
) -> Result<(OrderCase, Outline), PageError> {
    let query = language.map_or_else(String::new, |language| format!("?language={language}"));
    let case: OrderCase = visit.get(&format!("/v1/arrivals/{id}/case{query}")).await?;
    let outline = serde_json::from_str(&case.outline).map_err(|_| PageError::Away)?;
    Ok((case, outline))
}

fn cell(text: impl Into<String>) -> Value {
    Value::from(text.into())
}

/// Returns whether all that remains to be done for a request is to send the letter.
fn awaits_letter(outline: &Outline, detail: &RequestDetail, status: &RequestStatus) -> bool {
    let names_nobody = outline.parts.iter().any(|part| {
        part.request == detail.id
            && matches!(&part.status, Status::Searched(report) if !report.matches.values().any(|it| it.names_somebody()))
    });
    // A request without records has ended, but the letter calls it open until the approvers have read the order.
    let is_unread = detail.state == RequestState::NoData
        && (outline.parts.iter())
            .any(|part| part.request == detail.id && part.status == Status::Open);
    status.asks(Duty::Send)
        || (status.asks(Duty::Task(TaskKind::Letter)) && !is_unread)
        || (status.asks(Duty::Find) && names_nobody)
}

/// Returns whether a request found no records, and no second person has seen its targets.
fn awaits_comparison(outline: &Outline, detail: &RequestDetail) -> bool {
    outline.parts.iter().any(|part| {
        part.request == detail.id
            && matches!(part.status, Status::NoData { .. })
            && !part.is_compared
    })
}

/// Returns whether the letter refuses a part of a European order, which takes the form of Annex III.
pub(super) fn needs_annex_iii(outline: &Outline, detail: &RequestDetail) -> bool {
    let instrument = detail.case.as_ref().map(|case| &case.instrument);
    detail.state == RequestState::Refused
        && detail.wrongly_entered != Some(true)
        && instrument.and_then(Certificate::of).is_some()
        && outline
            .parts
            .iter()
            .any(|part| part.request == detail.id && matches!(part.status, Status::Refused(_)))
}

/// Builds the row of a request. `task` takes the place of its own next step.
fn part_row(
    visit: &Visit,
    detail: &RequestDetail,
    status: &RequestStatus,
    task: Option<Text>,
) -> Row {
    let kind = match detail.purpose {
        Purpose::Search => w::search_in,
        _ => w::records_in,
    };
    let name = kind(visit.language, detail.jurisdiction.as_str());
    let comparison = status.steps.iter().find(|step| step.duty == Duty::Compare);
    let step = comparison.or(status.steps.first());
    let task = task.map_or_else(|| step.map_or("", |step| step.name), |task| visit.say(task));
    Row {
        first: Link {
            url: visit.case_link(detail.jurisdiction, detail.id),
            text: format!("{name} ({})", case_number(detail.id)),
        },
        values: vec![
            cell(status.state.name),
            cell(task),
            cell(step.map_or("", |step| step.in_charge.as_str())),
            cell(status.due.as_ref().map_or("", |due| due.left.as_str())),
        ],
    }
}

/// `GET /orders/{order}/case`: shows the case.
pub(super) async fn show(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    let (case, outline) = read(&visit, id, None).await?;
    let language = visit.language;
    let outcomes = outcomes(&outline, &[]);
    let has = |wanted: Outcome| outcomes.iter().any(|said| said.contains(&wanted));
    let is_partial = has(Outcome::Open);

    let mut sheet = Sheet::below(&visit, w::TITLE, "/");
    let authority = outline.heading.authority.lines().next().unwrap_or_default();
    sheet.heading = format!("{authority}, {}", outline.heading.reference);
    let (colour, [name, meaning]) = if is_partial {
        ("open", w::OPEN)
    } else {
        ("yes", w::READY)
    };
    let reader = Reader::new(&visit, None);
    let mut rows = Vec::new();
    let mut ready = Vec::new();
    let assignee = assignment::read(&visit, id)
        .await?
        .and_then(|it| it.assignee);
    for detail in &case.requests {
        let mut status = RequestStatus::new(&reader, detail);
        assignment::assign_steps(&mut status, assignee.as_ref());
        let is_uncompared = is_partial && awaits_comparison(&outline, detail);
        let is_ready = !is_uncompared && awaits_letter(&outline, detail, &status);
        let task = if is_uncompared {
            Some(arrival::COMPARE)
        } else {
            is_ready.then_some(desk::SEND_ANSWER)
        };
        rows.push(part_row(&visit, detail, &status, task));
        ready.extend(is_ready.then(|| (PART, detail.id.to_string())));
    }
    let is_sent = !is_partial && case.requests.iter().all(|it| it.unsent != Some(true));
    let is_sent = is_sent && case.requests.iter().any(|it| it.unsent == Some(false));
    sheet.add(Part::State {
        colour,
        name: visit.say(if is_sent { cases::ANSWER_SENT } else { name }),
        meaning: visit.say(meaning),
    });
    mailbox::add_obstacles(&visit, &mut sheet, &case_mail::first_request(&case)?).await?;
    sheet.subheading(visit.say(w::PARTS));
    let columns = [
        w::PART,
        cases::STATE,
        cases::NEXT_STEP,
        cases::IN_CHARGE,
        queue::DUE,
    ];
    sheet.table(&visit, &columns, rows);

    sheet.subheading(visit.say(w::TARGETS));
    // The console has not read the opened records, so it cannot say whether a target has some.
    let label = |outcome: &Outcome| match outcome {
        Outcome::AnsweredSeparately => visit.say(w::OPENED),
        _ => outcome.label(language),
    };
    let rows = outline
        .targets
        .iter()
        .zip(&outcomes)
        .map(|(target, said)| Row {
            first: Link::plain(target.label(language)),
            values: vec![cell(said.iter().map(label).collect::<Vec<_>>().join("; "))],
        });
    sheet.table(&visit, &[w::TARGET, w::RESULT], rows.collect());
    if has(Outcome::NotSearched) {
        sheet.note(visit.say(w::NOT_ENTERED));
        let path = format!("/orders/{id}?only=accounts");
        sheet.add(Part::Links(vec![link(
            &visit,
            &path,
            visit.say(search::ENTER),
        )]));
    }

    sheet.subheading(visit.say(desk::ANSWER));
    if case
        .requests
        .iter()
        .any(|detail| needs_annex_iii(&outline, detail))
    {
        sheet.text(visit.say(w::ANNEX_III));
    }
    let options = languages().map(|(tag, name)| Choice::new(tag, name, false));
    let (title, hint) = (
        visit.say(layout::LANGUAGES),
        visit.say(search::LANGUAGE_HINT),
    );
    let fields = vec![Field::chosen("language", title, hint, options, false)];
    let button = if is_partial {
        w::DOWNLOAD_PARTIAL
    } else {
        w::DOWNLOAD
    };
    sheet.add(Part::Form(Form {
        method: "get",
        ..Form::new(&visit, &format!("/orders/{id}/answer"), fields, button)
    }));
    if !ready.is_empty() {
        sheet.text(visit.say(desk::SENT_HINT));
        let mut form = Form::new(
            &visit,
            &format!("/orders/{id}/sent"),
            Vec::new(),
            desk::SENT,
        );
        form.hidden.clone_from(&ready);
        form.buttons[0].colour = "";
        sheet.add(Part::Form(form));
    }
    if let Some(mail) = case_mail::read(&visit, &case).await? {
        if !ready.is_empty() || case.requests.iter().any(|it| it.unsent == Some(false)) {
            case_mail::add_form(&visit, &mut sheet, &case, &mail, &ready);
        }
        case_mail::add_table(&visit, &mut sheet, &mail);
    }
    let notice = super::user_notice::path(id);
    let notice = link(&visit, &notice, visit.say(cases::NOTICE_TASK));
    sheet.add(Part::Links(vec![notice]));
    Ok(sheet.show())
}

/// The query that selects the letter's language.
#[derive(Deserialize)]
pub(super) struct LetterQuery {
    /// Empty for the authority's own language.
    #[serde(default)]
    language: String,
}

/// `GET /orders/{order}/answer`: downloads the letter.
pub(super) async fn download(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Query(query): Query<LetterQuery>,
) -> Result<Response, PageError> {
    let language = Some(query.language.as_str()).filter(|code| !code.is_empty());
    let language = language.map(parse_field::<Language>).transpose()?;
    let (case, outline) = read(&visit, id, language).await?;
    if outline.opened().next().is_some()
        && let Some(refusal) =
            mailbox::refuse_while_held_back(&visit, &case_mail::first_request(&case)?).await?
    {
        return Ok(refusal);
    }
    let (name, kind, file) = letter(&visit, case, outline).await?;
    Ok(attachment(name, kind, file))
}

/// Returns the letter's file name, media type and content. The recipient's service prints it if it has records to add.
pub(super) async fn letter(
    visit: &Visit,
    case: OrderCase,
    outline: Outline,
) -> Result<(&'static str, &'static str, Vec<u8>), PageError> {
    let has_records = outline.opened().next().is_some();
    let Some(recipient) = visit.console.packages.as_ref().filter(|_| has_records) else {
        let printed = tokio::task::spawn_blocking(move || print(&outline, &[]).bytes);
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

/// `POST /orders/{order}/sent`: marks the parts that were ready when the page was shown as answered.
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

//! The page with the e-mails that are not known to be orders: replies to cases, e-mails that could
//! not be delivered, and those of unknown senders.

use askama::Template;
use axum::extract::Query;
use axum::extract::rejection::QueryRejection;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{Nothing, OfRequest};
use bailiwick_casework::mail::{ItemKind, MailItem, Mailbox, Sorting};
use bailiwick_types::Digest;
use serde::Deserialize;

use super::messages::Messages;
use super::restored;
use super::sheet::{Part, Sheet, link};
use crate::page_error::PageError;
use crate::pages::case::facts::{Value, instant};
use crate::pages::desk::request::kept_order;
use crate::pages::{Shell, page};
use crate::visit::{Fields, Visit};
use crate::words::office::mail as w;
use crate::words::{self, Text};

/// The number of e-mails with which each of the two lists begins.
const ROWS: usize = 40;
/// The same for the discarded e-mails.
const DISCARDED_ROWS: usize = 200;

#[derive(Template)]
#[template(path = "desk/mailbox.html")]
struct MailboxPage {
    shell: Shell,
    faults: Vec<String>,
    lists: Vec<List>,
    discarded: Vec<Row>,
    has_more_discarded: bool,
}

struct List {
    heading: &'static str,
    hint: &'static str,
    /// The text of the button that takes an e-mail off the list.
    dismiss: &'static str,
    rows: Vec<Row>,
    is_cut: bool,
}

struct Row {
    /// A number that is unique on the page.
    number: usize,
    arrival: Digest,
    link: String,
    title: String,
    kind: &'static str,
    at: Value,
    /// The URL of the case to which the e-mail belongs.
    case: Option<String>,
    can_be_order: bool,
    /// Whether the e-mail can leave the list unopened. A reply to a case cannot.
    can_dismiss: bool,
}

fn row(visit: &Visit, number: usize, item: &MailItem, is_discarded: bool) -> Row {
    let case = item.case.map(|(id, is_entered)| {
        let page = if is_entered { "/case" } else { "" };
        visit.console.address(&format!("/orders/{id}{page}"))
    });
    let failed_case = if item.kind == ItemKind::Failure {
        case.clone()
    } else {
        None
    };
    let id = item.arrival;
    let path = match item.kind {
        ItemKind::Unknown if !is_discarded => format!("/orders/{id}"),
        _ => format!("/mail/{id}"),
    };

    Row {
        number,
        arrival: id,
        link: failed_case.unwrap_or_else(|| visit.console.address(&path)),
        title: item.title.clone(),
        kind: visit.say(w::item(item.kind)),
        at: instant(visit.language, item.at),
        case,
        can_be_order: item.kind == ItemKind::Unknown,
        can_dismiss: item.kind != ItemKind::Reply,
    }
}

/// The query that asks for the whole lists.
#[derive(Deserialize)]
pub(super) struct MailboxQuery {
    #[serde(default)]
    all: bool,
}

/// `GET /mail`: lists the e-mails to be sorted.
pub(super) async fn show(
    visit: Visit,
    asked: Result<Query<MailboxQuery>, QueryRejection>,
) -> Result<Response, PageError> {
    let Query(asked) = asked.map_err(|_| PageError::Malformed)?;
    let [rows, discarded_rows] = if asked.all {
        [usize::MAX; 2]
    } else {
        [ROWS, DISCARDED_ROWS]
    };

    let mailbox: Mailbox = visit.get("/v1/mail").await?;
    let (strangers, of_cases): (Vec<_>, Vec<_>) = mailbox
        .items
        .iter()
        .enumerate()
        .partition(|(_, item)| item.kind == ItemKind::Unknown);

    let list = |items: Vec<(usize, &MailItem)>, [heading, hint]: [Text; 2], dismiss: Text| List {
        heading: visit.say(heading),
        hint: visit.say(hint),
        dismiss: visit.say(dismiss),
        is_cut: items.len() > rows,
        rows: items
            .into_iter()
            .take(rows)
            .map(|(number, item)| row(&visit, number, item, false))
            .collect(),
    };

    let mut lists = vec![
        list(of_cases, w::OF_CASES, w::NOTED),
        list(strangers, w::OF_STRANGERS, w::DISCARD),
    ];
    lists.retain(|list| !list.rows.is_empty());

    Ok(page(&MailboxPage {
        shell: Shell::in_section(&visit, visit.say(w::TITLE), "/"),
        discarded: mailbox
            .discarded
            .iter()
            .take(discarded_rows)
            .zip(mailbox.items.len()..)
            .map(|(item, number)| row(&visit, number, item, true))
            .collect(),
        has_more_discarded: mailbox.discarded.len() > discarded_rows,
        faults: mailbox.faults,
        lists,
    }))
}

/// The form with which a clerk sorts an e-mail.
#[derive(Deserialize)]
pub(super) struct SortForm {
    arrival: Digest,
    is_order: bool,
}

/// `POST /mail`: takes an e-mail as a new order, or takes it off the list.
pub(super) async fn sort(
    visit: Visit,
    Fields(SortForm { arrival, is_order }): Fields<SortForm>,
) -> Result<Response, PageError> {
    let path = format!("/v1/mail/{arrival}");
    let _: Nothing = visit.post(&path, &Sorting { is_order }).await?;
    let next = if is_order {
        format!("/orders/{arrival}")
    } else {
        "/mail".to_owned()
    };
    Ok(Redirect::to(&visit.console.address(&next)).into_response())
}

/// Returns whether a request's records are held back, and adds the check that a restored case
/// needs. The case's page shows its unread messages itself.
pub(in crate::pages::desk) async fn add_obstacles(
    visit: &Visit,
    sheet: &mut Sheet,
    request_ref: &OfRequest,
) -> Result<bool, PageError> {
    let Some(kept) = kept_order(visit, request_ref).await? else {
        return Ok(false);
    };
    let has_unread = kept.has_unread_mail == Some(true);
    if let Some(taken_at) = kept.restored_from {
        restored::add_check(visit, sheet, kept.arrival, taken_at);
    }
    Ok(has_unread || kept.restored_from.is_some())
}

/// Returns the page that a clerk gets in place of a request's records while they are held back.
pub(in crate::pages::desk) async fn refuse_while_held_back(
    visit: &Visit,
    request_ref: &OfRequest,
) -> Result<Option<Response>, PageError> {
    let Some(kept) = kept_order(visit, request_ref).await? else {
        return Ok(None);
    };

    let reason = if kept.has_unread_mail == Some(true) {
        Some(w::UNREAD)
    } else {
        let messages = Messages::read(visit, kept.arrival).await?;
        messages
            .has_lost_order(request_ref.request)
            .then_some(w::ORDER_CHANGED)
    };

    let case = format!("/orders/{}/case", kept.arrival);
    let mut sheet = Sheet::below(visit, w::HELD_BACK, &case);
    if let Some(reason) = reason {
        sheet.note(visit.say(reason));
        sheet.add(Part::Links(vec![link(visit, &case, visit.say(w::TO_CASE))]));
    }
    if let Some(taken_at) = kept.restored_from {
        restored::add_check(visit, &mut sheet, kept.arrival, taken_at);
    }

    let is_held_back = reason.is_some() || kept.restored_from.is_some();
    Ok(is_held_back.then(|| (StatusCode::CONFLICT, sheet.show()).into_response()))
}

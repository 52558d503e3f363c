//! The page with the e-mails that are not known to be orders: replies to cases, e-mails that could
//! not be delivered, and those of unknown senders.

use askama::Template;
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

/// The maximum number of e-mails in each of the two lists.
const ROWS: usize = 40;
/// The maximum number of discarded e-mails that are listed. The search finds the others.
const DISCARDED_ROWS: usize = 200;

#[derive(Template)]
#[template(path = "desk/mailbox.html")]
struct MailboxPage {
    shell: Shell,
    faults: Vec<String>,
    lists: Vec<List>,
    discarded: Vec<Row>,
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
    /// The URL behind the title. A stranger's e-mail only has to be read, and is sorted in its row.
    title_link: String,
    title: String,
    kind: &'static str,
    at: Value,
    /// The URL of the case to which the e-mail belongs.
    case: Option<String>,
    can_be_order: bool,
    /// Whether the e-mail can leave the list unopened. A reply to a case cannot.
    can_dismiss: bool,
}

fn row(visit: &Visit, number: usize, item: &MailItem) -> Row {
    let case = item.case.map(|(id, is_entered)| {
        let page = if is_entered { "/case" } else { "" };
        visit.console.address(&format!("/orders/{id}{page}"))
    });
    let failed_case = case.clone().filter(|_| item.kind == ItemKind::Failure);
    let id = item.arrival;
    let link = failed_case.unwrap_or_else(|| visit.console.address(&format!("/mail/{id}")));

    Row {
        number,
        arrival: id,
        title_link: match item.kind {
            ItemKind::Unknown => visit.console.address(&format!("/orders/{id}/original")),
            _ => link.clone(),
        },
        link,
        title: item.title.clone(),
        kind: visit.say(w::item(item.kind)),
        at: instant(visit.language, item.at),
        case,
        can_be_order: item.kind == ItemKind::Unknown,
        can_dismiss: item.kind != ItemKind::Reply,
    }
}

/// `GET /mail`: lists the e-mails to be sorted.
pub(super) async fn show(visit: Visit) -> Result<Response, PageError> {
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
        is_cut: items.len() > ROWS,
        rows: items
            .into_iter()
            .take(ROWS)
            .map(|(number, item)| row(&visit, number, item))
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
            .take(DISCARDED_ROWS)
            .zip(mailbox.items.len()..)
            .map(|(item, number)| row(&visit, number, item))
            .collect(),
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
    of: &OfRequest,
) -> Result<bool, PageError> {
    let Some(kept) = kept_order(visit, of).await? else {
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
    of: &OfRequest,
) -> Result<Option<Response>, PageError> {
    let Some(kept) = kept_order(visit, of).await? else {
        return Ok(None);
    };

    let reason = if kept.has_unread_mail == Some(true) {
        Some(w::UNREAD)
    } else {
        let messages = Messages::read(visit, kept.arrival).await?;
        messages
            .has_lost_order(of.request)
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

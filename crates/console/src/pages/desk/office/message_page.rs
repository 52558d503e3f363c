//! The page of one message. It shows the message as it was sent, next to everything that a clerk can
//! decide about it. Opening the page decides nothing.

use askama::Template;
use axum::extract::Query;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_casework::mail::messages::{Filing, FilingAction, FilingResult, MessageState};
use bailiwick_types::Digest;
use serde::Deserialize;

use super::messages::{MessageLine, conversation};
use crate::page_error::PageError;
use crate::pages::{Shell, page};
use crate::visit::{Fields, PathParameters, Visit};
use crate::words::office::mail as w;
use crate::words::{self, Text};

#[derive(Template)]
#[template(path = "desk/message.html")]
struct MessagePage {
    /// Its `here` is the URL below which the message's files are.
    shell: Shell,
    message: MessageLine,
    state: &'static str,
    /// The case that the message is in, or its own if it is an order.
    case: Option<Digest>,
    /// The decisions, the most likely first.
    choices: Vec<Choice>,
    can_move: bool,
}

/// A button with its explanation.
struct Choice {
    /// The JSON name of the [`FilingAction`].
    action: &'static str,
    button: &'static str,
    hint: &'static str,
}

/// The query that selects one of the cases that a message names.
#[derive(Deserialize)]
pub(super) struct CaseQuery {
    case: Option<Digest>,
}

/// `GET /mail/{message}`: shows a message.
pub(super) async fn show(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Query(query): Query<CaseQuery>,
) -> Result<Response, PageError> {
    let own = conversation(&visit, id).await?;
    let other = match query.case.or(own.own.case) {
        Some(case) => Some(conversation(&visit, case).await?),
        None => None,
    };
    let (case, message) = other
        .as_ref()
        .and_then(|case| {
            let mut messages = case.messages.iter().chain(&case.later);
            Some((case, messages.find(|message| message.id == id)?))
        })
        .unwrap_or((&own, &own.own));
    let state = message.state;
    let is_in_case = message.case.is_some();
    let is_order = state == MessageState::Order;
    let is_about_order =
        (is_in_case && !message.is_bounce && case.own.state == MessageState::Order) || is_order;
    let is_withdrawn = case.withdrawal.is_some();
    let mut changes = case.corrections.iter().chain(&case.withdrawal);
    let is_free = !own.is_entered && (is_order || changes.all(|change| change.message != id));
    let is_aside = is_in_case || state == MessageState::Unsorted;
    let choices: [(bool, &'static str, [Text; 2]); 8] = [
        (
            matches!(state, MessageState::Unread | MessageState::Suggested),
            "read",
            [w::MARK_READ, w::MARK_READ_HINT],
        ),
        (
            is_about_order && (is_withdrawn || case.order().id != id),
            "correct",
            [w::CORRECT, w::CORRECT_HINT],
        ),
        (
            is_about_order && !is_withdrawn,
            "withdraw",
            [w::WITHDRAW, w::WITHDRAW_HINT],
        ),
        (
            (is_aside || message.is_unexplained) && is_free && !message.is_bounce,
            "new-order",
            [w::TAKE, w::TAKE_HINT],
        ),
        (
            is_about_order,
            "further-order",
            [w::FURTHER, w::FURTHER_HINT],
        ),
        (
            is_in_case && is_free,
            "dismiss",
            [w::DISMISS, w::DISMISS_HINT],
        ),
        (
            state == MessageState::Unsorted,
            "discard",
            [w::DISCARD, w::DISCARD_HINT],
        ),
        (
            state == MessageState::Discarded,
            "restore",
            [w::UNDO, w::UNDO_HINT],
        ),
    ];
    Ok(page(&MessagePage {
        shell: Shell {
            here: visit.console.address(&format!("/orders/{id}")),
            ..Shell::in_section(&visit, visit.say(w::MESSAGE), "/")
        },
        message: MessageLine::new(&visit, message),
        state: visit.say(w::state(state)),
        case: message.case.or(is_order.then_some(id)),
        choices: choices
            .into_iter()
            .filter(|(is_offered, ..)| *is_offered)
            .map(|(_, action, [button, hint])| Choice {
                action,
                button: visit.say(button),
                hint: visit.say(hint),
            })
            .collect(),
        can_move: is_free,
    }))
}

/// `POST /mail/{message}`: carries out a decision, and leads to the page on which the work goes on.
/// That is the case in the query, if there is one.
pub(super) async fn file(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Query(query): Query<CaseQuery>,
    Fields(filing): Fields<Filing>,
) -> Result<Response, PageError> {
    let path = format!("/v1/arrivals/{id}/filing");
    let FilingResult { case } = visit.post(&path, &filing).await?;
    let case = case.unwrap_or(id);
    let next = match filing.action {
        FilingAction::NewOrder => match query.case {
            Some(case) => format!("/orders/{case}/case"),
            None => format!("/orders/{id}"),
        },
        FilingAction::Correct | FilingAction::FurtherOrder => format!("/orders/{case}"),
        FilingAction::Move | FilingAction::Restore => format!("/mail/{id}"),
        FilingAction::Discard => "/mail".to_owned(),
        FilingAction::Read | FilingAction::Dismiss | FilingAction::Withdraw => {
            format!("/orders/{case}/case")
        }
    };
    Ok(Redirect::to(&visit.console.address(&next)).into_response())
}

//! The page of one message. It shows the message as it was sent, next to everything that a clerk can
//! decide about it. Opening the page decides nothing.

use askama::Template;
use axum::extract::Query;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_casework::mail::changes::ChangeAnswer;
use bailiwick_casework::mail::messages::{
    Conversation, Filing, FilingAction, FilingResult, MessageState,
};
use bailiwick_types::Digest;
use serde::Deserialize;

use super::changes::{self, Changes};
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
    /// Whether the message is shown as the order of its case. It then rarely needs a decision.
    is_order: bool,
    /// The case that the message is in, or its own if it is an order.
    case: Option<Digest>,
    /// The case from which the clerk has come, or else `case`.
    back: Option<Digest>,
    changes: Option<Changes>,
    /// The other cases in which the message is unread.
    unread_in: Vec<Digest>,
    /// The question that the decisions answer.
    question: String,
    /// The decisions, the most likely first.
    choices: Vec<Choice>,
    /// The number that the form for a move suggests, if the message can be moved.
    move_to: Option<String>,
}

/// A button with its explanation.
struct Choice {
    /// The JSON name of the [`FilingAction`].
    action: &'static str,
    button: String,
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
    let asked = match query.case {
        Some(case) => Some(conversation(&visit, case).await?),
        None => None,
    };
    let home = match own.own.case.filter(|case| Some(*case) != query.case) {
        Some(case) => Some(conversation(&visit, case).await?),
        None => None,
    };
    let (case, message) = asked
        .iter()
        .chain(&home)
        .find_map(|case| {
            let mut messages = case.messages.iter();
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
    let is_aside = own.own.case.is_some() || own.own.state == MessageState::Unsorted;
    let withdrawal = if is_order {
        w::WITHDRAW_OWN
    } else {
        w::WITHDRAW
    };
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
            [withdrawal, w::WITHDRAW_HINT],
        ),
        (
            is_aside && is_free && !message.is_bounce,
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
    // These decisions take a follow-up off all lists, so their buttons also rule out a new order.
    let is_follow_up = is_in_case && message.case == own.own.case;
    let label = |action, button| match action {
        "read" | "correct" | "withdraw" if is_follow_up => {
            w::without_order(visit.language, visit.say(button))
        }
        _ => visit.say(button).to_owned(),
    };
    let own_case = message.case.or(is_order.then_some(id));
    let suggested = message.case.filter(|_| !is_follow_up && !own.is_entered);
    let unread_in = own.unread_in.iter().copied();
    Ok(page(&MessagePage {
        shell: Shell {
            here: visit.console.address(&format!("/orders/{id}")),
            ..Shell::in_section(&visit, visit.say(w::MESSAGE), "/")
        },
        message: MessageLine::new(&visit, message),
        state: visit.say(w::state(state)),
        is_order,
        case: own_case,
        back: query.case.or(own_case),
        changes: Changes::new(&visit, &own, query.case.or(own_case)),
        unread_in: unread_in
            .filter(|case| Some(*case) != message.case)
            .collect(),
        question: match message.case {
            Some(id) if case.reference.is_empty() => w::decide_for(visit.language, &id.short()),
            Some(id) => w::decide_for(
                visit.language,
                &format!("{} ({})", id.short(), case.reference),
            ),
            None => visit.say(w::DECIDE).to_owned(),
        },
        choices: choices
            .into_iter()
            .filter(|(is_offered, ..)| *is_offered)
            .map(|(_, action, [button, hint])| Choice {
                action,
                button: label(action, button),
                hint: visit.say(hint),
            })
            .collect(),
        move_to: suggested
            .map(|case| case.short())
            .or_else(|| is_free.then(String::new)),
    }))
}

fn parse_filing(fields: &[(String, String)]) -> Option<Filing> {
    let values = |wanted: &'static str| {
        let named = fields.iter().filter(move |(name, _)| name == wanted);
        named.map(|(_, value)| value.as_str())
    };
    let action = serde_json::from_value(values("action").next()?.into()).ok()?;
    (action != FilingAction::Compare).then(|| Filing {
        action,
        case: values("case").next().map(str::to_owned),
        shown: Vec::new(),
        changed: Vec::new(),
    })
}

/// Returns the path of the page that asks the next question about a message, if one is left.
fn next_question(mail: &Conversation, action: FilingAction, case: Digest) -> Option<String> {
    let is_listed = matches!(mail.own.state, MessageState::Order | MessageState::Unsorted);
    let is_change = matches!(action, FilingAction::Correct | FilingAction::Withdraw);
    // A correction or a withdrawal stays listed until the clerk says that it contains no new order.
    let may_be_order = is_change && is_listed && !mail.is_entered && mail.own.id != case;
    let is_unsettled = changes::is_asked(mail) || (is_change && changes::has_open_note(mail));
    let same_case = (may_be_order || is_unsettled).then_some(case);
    let next = mail.unread_in.first().copied().or(same_case)?;
    Some(changes::page_of(mail.own.id, Some(next)))
}

/// `POST /mail/{message}`: carries out a decision, and leads to the page on which the work goes on.
pub(super) async fn file(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Query(query): Query<CaseQuery>,
    Fields(fields): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    if let Some(statement) = changes::parse(&fields)? {
        let next = changes::state(&visit, id, query.case, &statement).await?;
        return Ok(Redirect::to(&visit.console.address(&next)).into_response());
    }
    let filing = parse_filing(&fields).ok_or(PageError::Malformed)?;
    let path = format!("/v1/arrivals/{id}/filing");
    let FilingResult { case } = visit.post(&path, &filing).await?;
    let case = case.or(query.case).unwrap_or(id);
    let question = next_question(&conversation(&visit, id).await?, filing.action, case);
    let next = match (filing.action, question) {
        (FilingAction::NewOrder, _) => format!("/orders/{id}"),
        (FilingAction::FurtherOrder, _) | (FilingAction::Correct, None) => {
            format!("/orders/{case}")
        }
        (FilingAction::Restore, _) => format!("/mail/{id}"),
        (FilingAction::Discard, _) => "/mail".to_owned(),
        (_, Some(question)) => question,
        (_, None) => format!("/orders/{case}/case"),
    };
    Ok(Redirect::to(&visit.console.address(&next)).into_response())
}

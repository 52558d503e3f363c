//! The page of one message. It shows the message as it was sent, next to what a clerk can decide
//! about it now. Opening the page decides nothing.

use askama::Template;
use axum::extract::Query;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_casework::mail::messages::{
    Conversation, Filing, FilingAction, FilingResult, MessageState,
};
use bailiwick_types::Digest;
use serde::Deserialize;

use super::changes::{self, OpenChange};
use super::decisions::{self, Choice, Decisions, Subject};
use super::messages::{MessageLine, conversation};
use super::sheet::FormInput;
use crate::page_error::PageError;
use crate::pages::desk::comments::{CommentForm, CommentLine};
use crate::pages::{Shell, page};
use crate::visit::{Fields, PathParameters, Visit};
use crate::words;
use crate::words::office::mail as w;

#[derive(Template)]
#[template(path = "desk/message.html")]
struct MessagePage {
    /// Its `here` is the URL below which the message's files are.
    shell: Shell,
    message: MessageLine,
    state: &'static str,
    /// The URL to which the page's decisions are posted.
    action: String,
    /// The case from which the clerk has come.
    from: Option<Digest>,
    /// The case from which the clerk has come, or else the one that the message belongs to.
    back: Option<Digest>,
    /// Whether the message is among the unsorted or the discarded e-mails.
    is_stranger: bool,
    /// Whether the page only asks what the e-mail contains.
    is_asked: bool,
    /// The answers to that question.
    contents: Vec<Choice>,
    change: Option<OpenChange>,
    decisions: Decisions,
    /// The cases in which the message is unread, and which the page does not show otherwise.
    unread_in: Vec<Digest>,
    comments: Vec<CommentLine>,
    comment: Option<CommentForm>,
}

impl MessagePage {
    fn new(visit: &Visit, subject: &Subject<'_>, query: &CaseQuery) -> Self {
        let mail = subject.mail;
        let from = query.case;
        let id = subject.mail.own.id;
        let is_asked = decisions::is_asked(mail);
        let change = OpenChange::new(visit, mail, &query.q);
        let is_shown = |case: &Digest| {
            is_asked
                || subject.case_id() == Some(*case)
                || mail.earlier.iter().any(|listed| listed.id == *case)
        };

        let line = |comment| CommentLine::new(visit, comment);
        let state = match subject.message.state {
            _ if changes::is_unread(mail) => w::STATE_UNREAD,
            _ if change.is_some() => w::OPEN_CHANGE,
            state => w::state(state),
        };

        let is_aside = [MessageState::Unsorted, MessageState::Discarded].contains(&mail.own.state);
        let unread_in = mail.unread_in.iter().copied();
        Self {
            shell: Shell {
                here: visit.console.address(&format!("/orders/{id}")),
                ..Shell::in_section(visit, visit.say(w::MESSAGE), "/")
            },
            message: MessageLine::new(visit, subject.message),
            state: visit.say(state),
            action: visit.console.address(&changes::page_of(id, from)),
            from,
            back: from
                .or(subject.case_id())
                .filter(|case| *case != id || !replaces_case(mail)),
            is_stranger: is_aside && change.is_none(),
            is_asked,
            contents: decisions::contents(visit, mail),
            change,
            decisions: subject.decisions(visit),
            unread_in: unread_in.filter(|case| !is_shown(case)).collect(),
            comments: mail.comments.iter().map(line).collect(),
            comment: Some(CommentForm::new(visit, id, changes::page_of(id, None))),
        }
    }

    fn is_open_change(&self) -> bool {
        self.change.is_some()
    }
}

/// The query that selects one of the cases that a message may be about.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct CaseQuery {
    case: Option<Digest>,
    /// The words that narrow the list of an open change.
    q: String,
}

/// `GET /mail/{message}`: shows a message.
pub(super) async fn show(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Query(query): Query<CaseQuery>,
) -> Result<Response, PageError> {
    let mail = conversation(&visit, id).await?;
    Ok(page(&build(&visit, &mail, &query).await?))
}

/// Returns whether an arrival is a message that is not known to be an order, and so has no case's
/// page.
fn replaces_case(mail: &Conversation) -> bool {
    let is_filed = mail.own.case.is_some();
    // An order that was closed without a request has this state too.
    let is_discarded = mail.own.state == MessageState::Discarded && !mail.own.is_order;

    is_filed
        || is_discarded
        || mail.own.state == MessageState::Unsorted
        || (changes::is_unread(mail) && !mail.is_entered)
        || (changes::is_open_change(mail) && !changes::is_order(mail))
}

/// Returns the page of the e-mail `id`, if that is shown in the place of its case.
pub(in crate::pages::desk) async fn in_place_of_case(
    visit: &Visit,
    id: Digest,
) -> Result<Option<Response>, PageError> {
    match conversation(visit, id).await {
        Ok(mail) if replaces_case(&mail) => {
            let shown = build(visit, &mail, &CaseQuery::default()).await?;
            Ok(Some(page(&shown)))
        }
        Ok(_) | Err(PageError::NotFound) => Ok(None),
        Err(page_error) => Err(page_error),
    }
}

/// Builds the page of a message.
async fn build(
    visit: &Visit,
    mail: &Conversation,
    query: &CaseQuery,
) -> Result<MessagePage, PageError> {
    let id = mail.own.id;
    let from = query.case;
    let home = mail.own.case.filter(|case| Some(*case) != from);
    for case in from.into_iter().chain(home).filter(|case| *case != id) {
        let case = conversation(visit, case).await?;
        let listed = case.messages.iter().find(|message| message.id == id);

        // An open change can correct or withdraw a case that does not list it.
        if listed.is_some() || changes::is_open_change(mail) {
            let subject = Subject {
                mail,
                case: &case,
                message: listed.unwrap_or(&mail.own),
            };
            return Ok(MessagePage::new(visit, &subject, query));
        }
    }

    let subject = Subject {
        mail,
        case: mail,
        message: &mail.own,
    };
    Ok(MessagePage::new(visit, &subject, query))
}

fn parse_filing(form: &FormInput) -> Option<Filing> {
    let action = serde_json::from_value(form.text("action").into()).ok()?;
    (action != FilingAction::Compare).then(|| Filing {
        action,
        case: Some(form.text("case")).filter(|case| !case.is_empty()),
        shown: Vec::new(),
        changed: Vec::new(),
    })
}

/// Returns the path of the page on which the work goes on after a decision about `mail` and `case`.
fn after_filing(mail: &Conversation, action: FilingAction, case: Digest) -> String {
    let id = mail.own.id;
    let is_listed = matches!(mail.own.state, MessageState::Order | MessageState::Unsorted);

    // An upload that has changed an order stays listed until the clerk moves it into the case.
    let may_be_order = mail.answer.is_none() && is_listed && !mail.is_entered && id != case;
    let stays = may_be_order || changes::is_open_change(mail);
    match (action, mail.unread_in.first()) {
        (FilingAction::NewOrder, _) => format!("/orders/{id}"),
        (FilingAction::FurtherOrder, _) => format!("/orders/{case}"),
        (FilingAction::Restore, _) => changes::page_of(id, None),
        (FilingAction::Discard, _) => "/mail".to_owned(),
        (_, Some(next)) => changes::page_of(id, Some(*next)),
        (FilingAction::Correct | FilingAction::Withdraw, None) if stays => {
            changes::page_of(id, Some(case))
        }
        (FilingAction::Correct, None) => format!("/orders/{case}"),
        (_, None) => format!("/orders/{case}/case"),
    }
}

/// `POST /mail/{message}`: carries out a decision, and leads to the page on which the work goes on.
pub(super) async fn file(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Query(query): Query<CaseQuery>,
    Fields(fields): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let form = FormInput::new(fields);
    let mail = conversation(&visit, id).await?;
    if changes::releases_unseen_order(&form, &mail) {
        let mut shown = build(&visit, &mail, &query).await?;
        if let Some(change) = &mut shown.change {
            change.refused_reason = Some(form.text("changes-note"));
        }
        return Ok((StatusCode::CONFLICT, page(&shown)).into_response());
    }

    let next = if let Some(statement) = changes::parse(&form, &mail)? {
        let back = query.case.filter(|case| *case != id);
        changes::state(&visit, id, back, &statement).await?
    } else {
        let filing = parse_filing(&form).ok_or(PageError::Malformed)?;
        let path = format!("/v1/arrivals/{id}/filing");
        let FilingResult { case } = visit.post(&path, &filing).await?;
        let case = case.or(query.case).unwrap_or(id);
        after_filing(&conversation(&visit, id).await?, filing.action, case)
    };
    Ok(Redirect::to(&visit.console.address(&next)).into_response())
}

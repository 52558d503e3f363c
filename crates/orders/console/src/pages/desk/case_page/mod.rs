//! The one page of a case at an intake desk. It shows the state, then the one thing to do next,
//! then the history in order of time. Everything else is folded away.
//!
//! ```text
//! /orders/<id>              the case, with the order's form until the order is entered
//! /orders/<id>/case         the case, with the forms of its most urgent part
//! /requests/<state>/<id>    the case, with the forms of that part
//! ```
//!
//! A *part* is one request of the case. A request that was entered on the command line is a case
//! with one part. Members of the rights panel see only the part that is before them.

mod answer;
mod answers_given;
mod errands;
mod head;
mod history;
mod leads;
mod listed;
mod next;
mod part;
mod parts;
mod steps;
#[cfg(test)]
mod tests;

use std::time::{Duration, Instant};

use askama::Template;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use bailiwick_api::desk::{Assignment, KeptOrder, OfRequest, RequestDetail};
use bailiwick_casework::tasks::{CaseTasks, Duty};
use bailiwick_types::{Digest, RequestState};

pub(super) use answer::open_and_send;
pub(super) use head::OrderHead;
pub(in crate::pages) use listed::note_mail;

use super::assignment::{self, AssignmentForm};
use super::comments::CommentForm;
use super::entered::{EntryResult, entered_page};
use super::office::messages::Messages;
use super::office::{mailbox, message_page, order_case};
use super::order::{self, OrderSection};
use super::request::kept_order;
use super::sheet::{Link, Sheet, SheetParts};
use crate::page_error::PageError;
use crate::pages::case::OpenInput;
use crate::pages::{Shell, page};
use crate::visit::{CasePath, PathParameters, Visit};
use crate::words::{self, case, cases};
use answer::Answer;
use errands::Errand;
use head::CaseHead;
use history::Entry;
use next::Next;
use part::{PartView, ShownRequest};
use parts::{MissingStep, PartRow, WholeCase};

/// How long the page after entering an order waits for the approvers' automatic check, which
/// decides the clerk's next step.
const CHECK_WAIT: Duration = Duration::from_secs(5);
const CHECK_INTERVAL: Duration = Duration::from_millis(250);

#[derive(Template)]
#[template(path = "desk/case.html")]
struct CasePage {
    /// Its `here` is the URL of the part whose forms are shown, or else of the order.
    shell: Shell,
    head: CaseHead,
    entered: Option<EntryOutcome>,
    messages: Messages,
    /// The other reasons for which the case is held back, each with its remedy.
    alerts: SheetParts,
    assignment: Option<AssignmentForm>,
    /// The order's form. It is the next step if there is no `part`, and is folded away otherwise.
    order: Option<OrderSection>,
    part: Option<PartView>,
    /// The step that enters the missing requests, if that is the next one.
    missing: Option<MissingStep>,
    next: Next,
    errands: Vec<Errand>,
    /// The tasks that are done elsewhere.
    leads: Vec<Link>,
    /// The table of parts, unless the page shows the only one.
    parts: Vec<PartRow>,
    /// The answer, if sending it is not the next step.
    answer: Option<Answer>,
    history: Vec<Entry>,
    comment: Option<CommentForm>,
    has_original: bool,
}

impl CasePage {
    /// Returns whether the case is held back or lacks a request, so that its other steps must wait.
    fn must_wait(&self) -> bool {
        self.next == Next::Obstacle || self.missing.is_some()
    }

    /// Returns whether the visitor comes from the page that compares the typed order with its
    /// original.
    fn has_just_compared(&self) -> bool {
        self.entered.iter().any(|entered| !entered.is_takeover)
    }
}

/// What the desk keeps about the case of a request, besides its parts.
#[derive(Default)]
struct DeskFacts {
    /// The case, if the visitor may work on it.
    id: Option<Digest>,
    messages: Messages,
    assignment: Option<Assignment>,
    tasks: Option<CaseTasks>,
    /// Whether the desk refuses to give out the request's records.
    is_held_back: bool,
}

impl DeskFacts {
    /// Reads the facts other than the tasks, and adds the reasons for which the case is held back
    /// to `alerts`.
    async fn read(
        visit: &Visit,
        request_ref: &OfRequest,
        kept: Option<&KeptOrder>,
        alerts: &mut Sheet,
    ) -> Result<Self, PageError> {
        let Some(kept) = kept else {
            return Ok(Self::default());
        };

        if !visit.is_clerk() {
            if kept.has_unread_mail == Some(true) {
                alerts.note(visit.say(words::office::mail::UNREAD));
            }
            return Ok(Self::default());
        }

        Ok(Self {
            id: Some(kept.arrival),
            messages: Messages::read(visit, kept.arrival).await?,
            is_held_back: mailbox::add_obstacles(visit, alerts, request_ref).await?,
            assignment: assignment::read(visit, kept.arrival).await?,
            tasks: None,
        })
    }

    fn passphrase(&self, visit: &Visit, whole: Option<&WholeCase>) -> Option<Errand> {
        Errand::passphrase(visit, self.id?, self.tasks.as_ref()?, whole)
    }

    fn takeover(&self, visit: &Visit, requests: &[RequestDetail]) -> Option<Errand> {
        if self.messages.is_withdrawn() {
            return None;
        }
        Errand::takeover(visit, self.id?, self.tasks.as_ref(), requests)
    }

    /// A damaged message holds a case back, although it is no task of a clerk.
    fn has_obstacle(&self) -> bool {
        match &self.tasks {
            Some(case) => {
                next::has_obstacle(case) || self.messages.conversation.has_damaged_message
            }
            None => self.is_held_back,
        }
    }
}

fn comment_form(visit: &Visit, messages: &Messages) -> Option<CommentForm> {
    let id = messages.conversation.own.id;
    let form = || CommentForm::new(visit, id, format!("/orders/{id}/case"));
    messages.own.is_some().then(form)
}

/// What became of an order that the visitor has just entered.
pub(super) struct EntryOutcome {
    pub(super) title: &'static str,
    pub(super) results: Vec<EntryResult>,
    /// Whether the visitor has entered it in a colleague's place, and so has not seen its form.
    pub(super) is_takeover: bool,
}

/// `GET /orders/{order}/case`: shows a case.
pub(super) async fn show(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    if let Some(page) = Box::pin(message_page::in_place_of_case(&visit, id)).await? {
        return Ok(page);
    }
    let shown = match WholeCase::read(&visit, id).await? {
        Some(whole) => Box::pin(at_next_part(&visit, whole)).await?,
        None => {
            let section = Box::pin(order::section(&visit, id, &[], "")).await?;
            Box::pin(at_order(&visit, id, section, None)).await?
        }
    };
    Ok(page(&shown))
}

/// `GET /requests/{jurisdiction}/{request}`: shows the case of a request.
pub(super) async fn show_request(
    visit: Visit,
    CasePath(request_ref): CasePath,
) -> Result<Response, PageError> {
    let detail = visit.read(&request_ref).await?;
    Ok(page(
        &Box::pin(at_part(&visit, request_ref, detail, None, None)).await?,
    ))
}

/// Shows the case again, with the input marked that a panel member has yet to give.
pub(super) async fn incomplete(
    visit: &Visit,
    request_ref: OfRequest,
    detail: RequestDetail,
    open: &OpenInput,
) -> Result<Response, PageError> {
    let shown = page(&Box::pin(at_part(visit, request_ref, detail, None, Some(open))).await?);
    Ok((StatusCode::UNPROCESSABLE_ENTITY, shown).into_response())
}

/// Shows the case of the arrival `id` with its order's form.
pub(super) async fn with_order(
    visit: &Visit,
    id: Digest,
    mut section: OrderSection,
) -> Result<Response, PageError> {
    let whole = match WholeCase::read(visit, id).await {
        // The order can be read and typed while a jurisdiction's vaults are away.
        Err(PageError::Away | PageError::Refused { .. }) => None,
        whole => whole?,
    };

    let is_folded = whole.as_ref().is_some_and(|whole| {
        let goes_on =
            section.has_found && !parts::has_followed_searches(&whole.case, &whole.outline);
        !section.head.is_changed && !goes_on && !whole.needs_entry()
    });
    if is_folded || whole.as_ref().is_some_and(WholeCase::has_sent) {
        section.note_entered(visit);
    }

    let shown = match whole {
        Some(whole) if is_folded => CasePage {
            order: Some(section),
            ..Box::pin(at_next_part(visit, whole)).await?
        },
        whole => Box::pin(at_order(visit, id, section, whole)).await?,
    };
    Ok(page(&shown))
}

/// Shows the case after its order was entered. If the case cannot be read, it shows only the
/// results.
pub(super) async fn after_entry(visit: &Visit, id: Digest, entered: EntryOutcome) -> Response {
    match Box::pin(after_check(visit, id)).await {
        Ok(shown) => page(&CasePage {
            entered: Some(entered),
            ..shown
        }),
        Err(_) => entered_page(visit, entered.title, entered.results),
    }
}

async fn after_check(visit: &Visit, id: Digest) -> Result<CasePage, PageError> {
    let end = Instant::now() + CHECK_WAIT;
    loop {
        let whole = WholeCase::read(visit, id)
            .await?
            .ok_or(PageError::NotFound)?;
        let is_checked = whole
            .case
            .requests
            .iter()
            .all(|detail| detail.state != RequestState::Triage);
        if is_checked || Instant::now() >= end {
            return at_next_part(visit, whole).await;
        }
        tokio::time::sleep(CHECK_INTERVAL).await;
    }
}

/// Builds the page on which the next step is to type or enter the order.
async fn at_order(
    visit: &Visit,
    id: Digest,
    section: OrderSection,
    whole: Option<WholeCase>,
) -> Result<CasePage, PageError> {
    let mut alerts = Sheet::new(visit, case::TITLE);
    let assignment = assignment::read(visit, id).await?;
    let messages = Messages::read(visit, id).await?;
    let history = if let Some(whole) = &whole {
        mailbox::add_obstacles(visit, &mut alerts, &whole.next_part()?).await?;
        history::of_case(visit, &whole.case.requests, &messages).await
    } else if messages.conversation.replaced.is_empty() {
        history::of_arrival(visit, &section.head, &messages)
    } else {
        history::of_case(visit, &[], &messages).await
    };

    let mut head = CaseHead::of_order(visit, id, &section.head, whole.as_ref());
    let tasks = tasks_of(visit, id, whole.as_ref()).await;
    if let Some(tasks) = &tasks {
        head.note_phase(visit, tasks, whole.as_ref(), false);
        if whole.is_none() {
            head.note_closing(&section.head, tasks);
        }
    }
    head.note_changes(visit, &messages);

    let leads = tasks
        .as_ref()
        .map_or_else(Vec::new, |tasks| leads::links(visit, tasks, None));
    Ok(CasePage {
        shell: Shell::in_section(visit, visit.say(case::TITLE), "/cases"),
        head,
        entered: None,
        alerts: alerts.into_parts(),
        assignment: assignment.map(|assignment| AssignmentForm::new(visit, id, assignment)),
        part: None,
        missing: None,
        next: if leads.is_empty() {
            Next::Entry
        } else {
            Next::Lead
        },
        errands: Vec::from_iter(
            tasks
                .as_ref()
                .and_then(|tasks| Errand::passphrase(visit, id, tasks, whole.as_ref())),
        ),
        comment: comment_form(visit, &messages),
        leads,
        parts: whole.map_or_else(Vec::new, |whole| whole.rows),
        answer: None,
        history,
        has_original: section.head.has_original,
        order: (!messages.is_withdrawn()).then_some(section),
        messages,
    })
}

/// Returns the tasks of the case `id`. `whole` has them, if it has been read.
async fn tasks_of(visit: &Visit, id: Digest, whole: Option<&WholeCase>) -> Option<CaseTasks> {
    match whole {
        Some(whole) => whole.tasks.clone(),
        None => next::read_tasks(visit, id).await,
    }
}

async fn at_next_part(visit: &Visit, whole: WholeCase) -> Result<CasePage, PageError> {
    let request_ref = whole.next_part()?;
    let detail = visit.read(&request_ref).await?;
    Box::pin(at_part(visit, request_ref, detail, Some(whole), None)).await
}

/// Builds the page with the forms of one part. `whole` is its case, if that has been read already.
async fn at_part(
    visit: &Visit,
    request_ref: OfRequest,
    detail: RequestDetail,
    mut whole: Option<WholeCase>,
    open: Option<&OpenInput>,
) -> Result<CasePage, PageError> {
    let kept = kept_order(visit, &request_ref).await?;
    let mut alerts = Sheet::new(visit, case::TITLE);
    let mut facts = DeskFacts::read(visit, &request_ref, kept.as_ref(), &mut alerts).await?;
    if let Some(id) = facts.id {
        if whole.is_none() {
            // Work on this part can go on while another part's vaults are away.
            whole = WholeCase::read(visit, id).await.unwrap_or_else(|_| {
                alerts.note(visit.say(cases::INCOMPLETE_LOOK));
                None
            });
        }
        facts.tasks = tasks_of(visit, id, whole.as_ref()).await;
    }
    if let Some(whole) = &mut whole
        && facts.is_held_back
    {
        whole.note_held_back(visit);
    }
    if whole.as_ref().is_some_and(WholeCase::is_sending) {
        alerts.note(visit.say(words::office::mail::BEING_SENT));
    }

    let assignee = facts
        .assignment
        .as_ref()
        .and_then(|taken| taken.assignee.as_ref());
    let tasks = facts.tasks.as_ref();
    let request = ShownRequest::read(visit, request_ref, detail, kept, tasks, assignee).await?;
    let requests = with_other_parts(request.detail(), whole.as_ref());

    let history = history::of_case(visit, &requests, &facts.messages).await;
    let mut head = CaseHead::of_part(visit, &request, whole.as_ref());
    if let Some(tasks) = tasks {
        head.note_phase(visit, tasks, whole.as_ref(), facts.is_held_back);
    }
    head.note_changes(visit, &facts.messages);

    let answerable = whole
        .as_ref()
        .filter(|whole| order_case::has_letter(&whole.case, &facts.messages));
    let mut answer = Answer::read(visit, &requests, answerable).await;
    let has_original = request.has_original();
    let mut part = PartView::new(visit, request, open).await;
    part.add_answer(visit, &request_ref, &mut answer);
    if facts.is_held_back {
        part.steps.retain(|step| step.duty != Duty::Open);
    }

    let mut missing = None;
    if let Some(whole) = &whole
        && !facts.has_obstacle()
    {
        part.lead_to_order(visit, whole);
        if !part.leads_to_order {
            missing = whole.missing_step(visit);
        }
        part.offer_sending(visit, &request_ref, whole);
    }

    let errands: Vec<Errand> = facts
        .passphrase(visit, whole.as_ref())
        .into_iter()
        .chain(facts.takeover(visit, &requests))
        .collect();
    let mut leads = tasks.map_or_else(Vec::new, |tasks| {
        leads::links(visit, tasks, Some(request_ref))
    });
    leads.extend(Box::pin(leads::correction(visit, &requests)).await);

    let next = match tasks.and_then(|tasks| next::first_task(tasks, request_ref, &part)) {
        _ if facts.has_obstacle() => Next::Obstacle,
        _ if missing.is_some() => Next::Entry,
        Some(next) => next,
        None if !part.steps.is_empty() => Next::Part,
        None if !errands.is_empty() => Next::Errand,
        None if !leads.is_empty() => Next::Lead,
        None => Next::Nothing,
    };

    Ok(CasePage {
        shell: Shell {
            here: visit.case_link(request_ref.jurisdiction, request_ref.request),
            ..Shell::in_section(visit, visit.say(case::TITLE), "/cases")
        },
        head,
        entered: None,
        alerts: alerts.into_parts(),
        assignment: facts
            .id
            .zip(facts.assignment)
            .map(|(id, assignment)| AssignmentForm::new(visit, id, assignment)),
        order: None,
        part: Some(part),
        missing,
        next,
        errands,
        leads,
        parts: match whole {
            Some(whole) if requests.len() > 1 => whole.rows,
            _ => Vec::new(),
        },
        answer,
        history,
        has_original,
        comment: comment_form(visit, &facts.messages),
        messages: facts.messages,
    })
}

/// Returns all requests of a case, and also `shown` if it is for an earlier version of the order.
fn with_other_parts(shown: &RequestDetail, whole: Option<&WholeCase>) -> Vec<RequestDetail> {
    let mut requests = whole.map_or_else(Vec::new, |whole| whole.case.requests.clone());
    if whole.is_none_or(|whole| !whole.has(shown.id)) {
        requests.insert(0, shown.clone());
    }
    requests
}

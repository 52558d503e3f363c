//! The to-do list of an intake desk's console. It has one row for each case, sorted by urgency and
//! then by deadline. Below it are the cases in progress that need nothing from a clerk.

mod filter;
pub(super) mod overview;
#[cfg(test)]
mod overview_tests;
mod rows;
pub(super) mod unanswered;

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use axum::extract::Query;
use axum::extract::rejection::QueryRejection;
use axum::response::Response;
use bailiwick_api::desk::OfRequest;
use bailiwick_casework::mail::Mailbox;
use bailiwick_casework::tasks::{Duty, TodoList};
use bailiwick_types::{Jurisdiction, RequestId};

pub(super) use filter::has_words;
pub(super) use rows::task_link;

use super::assignment::BarredClerks;
use super::office::reminders::reminders;
use super::packages;
use super::signer::signer;
use crate::page_error::PageError;
use crate::pages::paging::Paging;
use crate::pages::{Shell, jurisdiction_sentence, page};
use crate::visit::Visit;
use crate::words::{self, cases, desk, queue, todo};
use filter::{Filter, TaskQuery, View};
use rows::{Lister, Row, Seats};
use unanswered::{OrderRow, UnansweredOrder};

/// The number of rows on one page.
const ROWS: usize = 200;
/// The maximum number of cases in progress below the to-do list. The list of cases has them all.
const IN_PROGRESS: usize = 25;

#[derive(Template)]
#[template(path = "desk/tasks.html")]
struct TasksPage {
    shell: Shell,
    is_panel: bool,
    words: String,
    views: Vec<View>,
    /// Whether a search or a filter hides some tasks.
    is_narrowed: bool,
    /// Notices that the to-do list is incomplete.
    notes: Vec<String>,
    /// Whether the desk has a mail service.
    has_mail: bool,
    is_mail_failing: bool,
    empty: &'static str,
    counts: String,
    rows: Vec<Row>,
    paging: Paging,
    /// The unanswered orders that wait for others, and the caption of their table.
    orders: Vec<OrderRow>,
    order_counts: String,
}

/// `GET /`: shows the to-do list.
pub(crate) async fn show(
    visit: Visit,
    asked: Result<Query<TaskQuery>, QueryRejection>,
) -> Result<Response, PageError> {
    let Query(asked) = asked.map_err(|_| PageError::Malformed)?;
    let is_panel = asked.show == "panel";
    let list: TodoList = visit.get("/v1/todo").await?;

    let (reminders, incomplete) = if is_panel {
        (Vec::new(), None)
    } else {
        reminders(&visit).await
    };

    let mut mailbox = None;
    if visit.is_clerk() && !is_panel {
        mailbox = visit.optional(visit.get::<Mailbox>("/v1/mail").await);
    }

    let kept = match asked.filter {
        Filter::Answers => packages::kept(&visit).await,
        _ => Vec::new(),
    };

    let lister = Lister {
        visit: &visit,
        seats: seats(&visit, &list).await,
        barred: BarredClerks::for_list(&visit, &list).await,
        is_panel,
    };
    let mut rows = lister.rows(&list, &kept);
    rows.extend(
        reminders
            .into_iter()
            .map(|reminder| lister.reminder_row(reminder)),
    );

    rows.sort_by_key(|row| row.rank);
    rows.retain(|row| asked.finds(&row.searched));
    let views = asked.views(&visit, &rows);
    rows.retain(|row| asked.filter.includes(row));

    let overdue = rows
        .iter()
        .filter(|row| Filter::Overdue.includes(row))
        .count();
    let more = if is_panel { list.more_panel } else { list.more };
    let link = |after: &str| format!("{}{}", visit.console.address("/"), asked.page(after));
    let paging = Paging::new(rows.len(), ROWS, &asked.after, link);
    let is_cut = more || (paging.previous.is_none() && paging.next.is_some());
    let is_narrowed = asked.filter != Filter::All || !asked.q.trim().is_empty();
    let (orders, order_counts) = waiting_for_others(&lister, &list, &asked);

    Ok(page(&TasksPage {
        shell: if is_panel {
            Shell::in_section(&visit, visit.say(desk::PANEL), "/?show=panel")
        } else {
            Shell::for_visit(&visit, visit.say(desk::TASKS))
        },
        is_panel,
        words: asked.q.trim().to_owned(),
        views,
        is_narrowed,
        notes: jurisdiction_sentence(visit.language, &list.missing, queue::missing)
            .into_iter()
            .chain(incomplete)
            .chain(is_cut.then(|| visit.say(desk::MORE).to_owned()))
            .collect(),
        has_mail: mailbox.is_some(),
        is_mail_failing: mailbox.is_some_and(|mailbox| !mailbox.faults.is_empty()),
        empty: visit.say(match (is_narrowed, is_panel) {
            (true, _) => todo::NONE_FOUND,
            (false, true) => desk::NO_PANEL,
            (false, false) => desk::NO_TASKS,
        }),
        counts: desk::counts(visit.language, rows.len(), overdue),
        rows: rows.drain(paging.rows.clone()).collect(),
        paging,
        orders,
        order_counts,
    }))
}

/// Returns the most pressing unanswered orders that have no task on the list, and their table's
/// caption.
fn waiting_for_others(
    lister: &Lister<'_>,
    list: &TodoList,
    asked: &TaskQuery,
) -> (Vec<OrderRow>, String) {
    let visit = lister.visit;
    if asked.filter != Filter::All || !visit.is_clerk() || lister.is_panel {
        return (Vec::new(), String::new());
    }
    let mut waiting = UnansweredOrder::search(visit, list, &asked.q);
    waiting.retain(|order| lister.steps(order.case).is_empty());
    waiting.sort_by_key(|order| (order.case.urgency, order.due));
    let shown = &waiting[..waiting.len().min(IN_PROGRESS)];
    let counts = cases::page_range(visit.language, 0, shown.len() as u32, waiting.len() as u32);
    (shown.iter().map(|order| order.row(visit)).collect(), counts)
}

/// Returns the most urgent request other than `decided` on which the visitor can decide for the
/// rights panel.
pub(in crate::pages) async fn next_for_panel(
    visit: &Visit,
    decided: RequestId,
) -> Result<Option<OfRequest>, PageError> {
    let list: TodoList = visit.get("/v1/todo").await?;
    let lister = Lister {
        visit,
        seats: seats(visit, &list).await,
        barred: BarredClerks::default(),
        is_panel: true,
    };
    Ok(list
        .cases
        .iter()
        .flat_map(|case| lister.steps(case))
        .filter(|(task, step)| {
            step.is_yours
                && task
                    .request
                    .is_some_and(|request_ref| request_ref.request != decided)
        })
        .min_by_key(|(task, _)| task.rank())
        .and_then(|(task, _)| task.request))
}

/// Returns the request and the URL of the clerk's next task after a signature for `signed`. Tasks
/// of the same case come first. Returns `None` unless that task is on another request or enters an
/// order.
pub(in crate::pages) async fn next_for_clerk(
    visit: &Visit,
    signed: RequestId,
) -> Option<(Option<RequestId>, String)> {
    let list: TodoList = visit.get("/v1/todo").await.ok()?;
    let lister = Lister {
        visit,
        seats: Seats::new(),
        barred: BarredClerks::for_list(visit, &list).await,
        is_panel: false,
    };

    let mut tasks = Vec::new();
    for case in &list.cases {
        let is_other = case.requests.iter().all(|detail| detail.id != signed);
        for (task, step) in lister.steps(case) {
            let request = task.request.map(|request_ref| request_ref.request);
            let is_ready = match task.duty {
                // These last until an authority replies.
                Duty::Clearance | Duty::Validation | Duty::Correction | Duty::Signature => false,
                // The approvers may not have seen the signature yet.
                Duty::Transcription | Duty::CallBack => request != Some(signed),
                _ => true,
            };

            if is_ready && lister.is_mine(case, &step) {
                let (urgency, due) = task.rank();
                let is_own_reply = !is_other && task.duty.is_reply();
                let rank = (urgency, is_other, is_own_reply, due);
                tasks.push((rank, case, task, request));
            }
        }
    }

    let (_, case, task, request) = tasks.into_iter().min_by_key(|(rank, ..)| *rank)?;
    let enters = matches!(task.duty, Duty::Enter | Duty::Preserve);
    request
        .map_or(enters, |id| id != signed)
        .then(|| (request, task_link(visit, case, task)))
}

/// Returns the user's seat on each rights panel for which a request waits. After a failure,
/// the to-do list is still shown.
async fn seats(visit: &Visit, list: &TodoList) -> Seats {
    let jurisdictions: BTreeSet<Jurisdiction> = list
        .cases
        .iter()
        .flat_map(|case| &case.tasks)
        .filter(|task| task.duty == Duty::Panel)
        .filter_map(|task| Some(task.request?.jurisdiction))
        .collect();

    let mut seats = BTreeMap::new();
    for jurisdiction in jurisdictions {
        let own = visit.optional(signer(visit, jurisdiction).await);
        if let Some(seat) = own.and_then(|own| own.seat) {
            seats.insert(jurisdiction, seat);
        }
    }

    seats
}

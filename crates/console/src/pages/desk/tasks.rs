//! The task list of an intake desk's console, with the most urgent tasks first: calls, letters,
//! notifications, records to open, and requests that wait for the rights panel. Below it are the
//! requests in progress that need nothing from the clerk.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use axum::extract::Query;
use axum::response::Response;
use bailiwick_api::cases::{REQUESTS_AT_ONCE, ReadRequests, WantedRequests};
use bailiwick_api::desk::{
    ArrivalDetail, ArrivalList, OfRequest, RequestDetail, TaskKind, TaskList,
};
use bailiwick_service::clock;
use bailiwick_types::{Jurisdiction, RequestId, Slot, Timestamp};
use serde::Deserialize;

use super::assignment::assign_steps;
use super::office::reminders::{Reminder, reminders};
use super::signer::signer;
use crate::moments;
use crate::page_error::PageError;
use crate::pages::cases::{CaseRow, add_row, order_link};
use crate::pages::standing::{Duty, NextStep, Reader, RequestStatus};
use crate::pages::{Shell, jurisdiction_sentence, page};
use crate::visit::Visit;
use crate::words::{self, arrival, cases, desk, queue};

/// The maximum number of entries that the clerks' to-do list shows. Further ones appear as these
/// are done.
const ROWS: usize = 200;
/// The maximum number of requests in progress below the to-do list. The list of cases has them all.
const IN_PROGRESS: usize = 25;

/// The query parameters that select a task list.
#[derive(Default, Deserialize)]
pub(crate) struct Part {
    /// `panel` for the rights panel's list. Any other value selects the clerks' list.
    #[serde(default)]
    show: String,
}

#[derive(Template)]
#[template(path = "desk/tasks.html")]
struct TasksPage {
    shell: Shell,
    /// Notices that the to-do list is incomplete.
    notes: Vec<String>,
    hint: Option<&'static str>,
    empty: &'static str,
    counts: String,
    /// Whether any entry of the to-do list has a contact to call.
    has_contacts: bool,
    rows: Vec<Row>,
    /// The requests in progress.
    cases: Vec<CaseRow>,
}

/// One row of the to-do list of clerks or of the rights panel.
pub(super) struct Row {
    pub(super) link: String,
    pub(super) authority: String,
    pub(super) reference: String,
    /// The request's jurisdiction, or `None` for an order with no request or with several.
    pub(super) jurisdiction: Option<Jurisdiction>,
    pub(super) task: &'static str,
    /// Whether the task is only to send an answer or a letter.
    is_reply: bool,
    pub(super) in_charge: String,
    pub(super) contact: String,
    pub(super) left: String,
    pub(super) due: String,
    pub(super) instant: Timestamp,
    pub(super) is_overdue: bool,
    pub(super) is_emergency: bool,
}

/// `GET /`: shows the task list.
pub(crate) async fn show(visit: Visit, Query(part): Query<Part>) -> Result<Response, PageError> {
    let list: TaskList = visit.get("/v1/tasks").await?;
    let is_panel = part.show == "panel";
    let (wanted, is_cut) = requests_to_read(&list, is_panel);
    let read: ReadRequests = visit.post("/v1/cases/read", &wanted).await?;
    let seats = seats(&visit, &list).await;

    let mut rows: Vec<Row> = Vec::new();
    let mut cases = Vec::new();
    for detail in &read.requests {
        let reader = Reader::new(&visit, seats.get(&detail.jurisdiction).copied());
        let mut standing = RequestStatus::new(&reader, detail);
        let assigned = read.assigned.iter().find(|it| it.request == detail.id);
        let assignee = assigned.map(|it| &it.assignee);
        assign_steps(&mut standing, assignee);
        let listed = rows.len();
        rows.extend(
            standing
                .steps
                .iter()
                .filter(|step| {
                    if is_panel {
                        step.duty.is_panel()
                    } else {
                        step.is_yours
                    }
                })
                .map(|step| row(&visit, &list, detail, step, standing.is_emergency)),
        );
        let order = order_link(&visit, &read.parts, detail.id).filter(|_| !is_panel);
        if let Some(link) = &order {
            for row in &mut rows[listed..] {
                row.link.clone_from(link);
                row.jurisdiction = None;
            }
        }
        let is_entered =
            visit.is_clerk() && list.entered.iter().any(|entry| entry.request == detail.id);
        if rows.len() == listed && is_entered && !is_panel && cases.len() < IN_PROGRESS {
            let mut row = CaseRow::new(&visit, detail, standing);
            row.clerk = assignee.unwrap_or(&detail.entered_by).to_string();
            add_row(&mut cases, row, order);
        }
    }
    // An order with several requests has one row: its most urgent task, unless that is only a letter about one part.
    rows.sort_by_key(|row| (row.is_reply, row.instant));
    let mut orders = BTreeSet::new();
    rows.retain(|row| row.jurisdiction.is_some() || orders.insert(row.link.clone()));
    cases.retain(|case| !orders.contains(&case.link));
    if !is_panel && visit.is_clerk() {
        let inbox: ArrivalList = visit.get("/v1/arrivals").await?;
        let arrivals = inbox.arrivals.iter();
        rows.extend(arrivals.map(|waiting| to_enter(&visit, waiting, clock::now())));
        if let Some(unsorted) = super::office::mailbox::as_one_arrival(&visit).await {
            rows.push(Row {
                link: visit.console.address("/mail"),
                task: visit.say(words::office::mail::SORT),
                ..to_enter(&visit, &unsorted, clock::now())
            });
        }
    }
    let (reminders, incomplete) = if is_panel {
        (Vec::new(), None)
    } else {
        reminders(&visit).await
    };
    rows.extend(
        reminders
            .into_iter()
            .map(|reminder| reminder_row(&visit, reminder, clock::now())),
    );
    rows.sort_by_key(|row| (!row.is_emergency, row.instant));

    let overdue = rows.iter().filter(|row| row.is_overdue).count();
    let more = if is_panel { list.more_panel } else { list.more };
    let is_cut = more || is_cut || rows.len() > ROWS;
    Ok(page(&TasksPage {
        shell: if is_panel {
            Shell::in_section(&visit, visit.say(desk::PANEL), "/?show=panel")
        } else {
            Shell::for_visit(&visit, visit.say(desk::TASKS))
        },
        notes: jurisdiction_sentence(
            visit.language,
            &missing(&list, &wanted, &read),
            queue::missing,
        )
        .into_iter()
        .chain(incomplete)
        .chain(is_cut.then(|| visit.say(desk::MORE).to_owned()))
        .collect(),
        hint: is_panel.then_some(visit.say(desk::PANEL_HINT)),
        empty: if is_panel {
            visit.say(desk::NO_PANEL)
        } else {
            visit.say(desk::NO_TASKS)
        },
        counts: desk::counts(visit.language, rows.len(), overdue),
        has_contacts: rows.iter().any(|row| !row.contact.is_empty()),
        rows: rows.into_iter().take(ROWS).collect(),
        cases,
    }))
}

/// Returns the most urgent request other than `decided` on which the visitor can decide for the
/// rights panel.
pub(in crate::pages) async fn next_for_panel(
    visit: &Visit,
    decided: RequestId,
) -> Result<Option<OfRequest>, PageError> {
    let list: TaskList = visit.get("/v1/tasks").await?;
    let (wanted, _) = requests_to_read(&list, true);
    let read: ReadRequests = visit.post("/v1/cases/read", &wanted).await?;
    let seats = seats(visit, &list).await;
    let urgency = |detail: &RequestDetail| {
        let reader = Reader::new(visit, seats.get(&detail.jurisdiction).copied());
        let standing = RequestStatus::new(&reader, detail);
        let step = standing
            .steps
            .iter()
            .find(|step| step.duty == Duty::Decide)?;
        let due = step.due.as_ref().map_or(detail.lapses.0, |due| due.instant);
        Some((!standing.is_emergency, due))
    };
    Ok(read
        .requests
        .iter()
        .filter(|detail| detail.id != decided)
        .filter_map(|detail| Some((urgency(detail)?, detail)))
        .min_by_key(|(urgency, _)| *urgency)
        .map(|(_, detail)| OfRequest {
            jurisdiction: detail.jurisdiction,
            request: detail.id,
        }))
}

/// Chooses the requests to read for the clerks' or the panel's list, and returns whether there were
/// too many.
fn requests_to_read(list: &TaskList, is_panel: bool) -> (WantedRequests, bool) {
    let entered = list
        .entered
        .iter()
        .filter(|_| !is_panel)
        .map(|entry| (entry.jurisdiction, entry.request));
    let tasks = list
        .tasks
        .iter()
        .filter(|task| !is_panel || task.kind == TaskKind::Panel)
        .map(|task| (task.jurisdiction, task.request));
    let mut seen = BTreeSet::new();
    let mut wanted = WantedRequests::default();
    wanted
        .requests
        .extend(entered.chain(tasks).filter(|key| seen.insert(*key)).map(
            |(jurisdiction, request)| OfRequest {
                jurisdiction,
                request,
            },
        ));
    let is_cut = wanted.requests.len() > REQUESTS_AT_ONCE;
    wanted.requests.truncate(REQUESTS_AT_ONCE);
    (wanted, is_cut)
}

/// Returns the jurisdictions that did not answer, or of which a request could not be read.
fn missing(list: &TaskList, wanted: &WantedRequests, read: &ReadRequests) -> Vec<Jurisdiction> {
    let jurisdictions: BTreeSet<Jurisdiction> = wanted
        .requests
        .iter()
        .filter(|of| read.requests.iter().all(|detail| detail.id != of.request))
        .map(|of| of.jurisdiction)
        .chain(list.missing.iter().copied())
        .collect();
    jurisdictions.into_iter().collect()
}

/// Returns the user's seat on each rights panel for which a request waits. Failures are ignored, so
/// that the to-do list is still shown.
async fn seats(visit: &Visit, list: &TaskList) -> BTreeMap<Jurisdiction, Slot> {
    let jurisdictions: BTreeSet<Jurisdiction> = list
        .tasks
        .iter()
        .filter(|task| task.kind == TaskKind::Panel)
        .map(|task| task.jurisdiction)
        .collect();
    let mut seats = BTreeMap::new();
    for jurisdiction in jurisdictions {
        if let Some(seat) = signer(visit, jurisdiction)
            .await
            .ok()
            .and_then(|own| own.seat)
        {
            seats.insert(jurisdiction, seat);
        }
    }
    seats
}

fn row(
    visit: &Visit,
    list: &TaskList,
    detail: &RequestDetail,
    step: &NextStep,
    is_emergency: bool,
) -> Row {
    let now = clock::now();
    let due = step.due.as_ref().map_or(detail.lapses.0, |due| due.instant);
    Row {
        link: visit.case_link(detail.jurisdiction, detail.id),
        authority: visit.console.authority(&detail.authority),
        reference: detail.reference.clone(),
        jurisdiction: Some(detail.jurisdiction),
        task: step.name,
        is_reply: step.duty.is_reply(),
        in_charge: step.in_charge.clone(),
        contact: list
            .tasks
            .iter()
            .find(|task| task.request == detail.id && Duty::Task(task.kind) == step.duty)
            .and_then(|task| task.contact.clone())
            .unwrap_or_default(),
        left: moments::time_left(visit.language, due, now),
        due: moments::at(visit.language, due),
        instant: due,
        is_overdue: due <= now,
        is_emergency,
    }
}

/// Builds the row for a hold, a notice to users, or a change to the register.
fn reminder_row(visit: &Visit, reminder: Reminder, now: Timestamp) -> Row {
    let due = reminder.due;
    Row {
        link: reminder.link,
        authority: reminder.authority,
        reference: reminder.reference,
        jurisdiction: Some(reminder.jurisdiction),
        task: reminder.task,
        is_reply: false,
        in_charge: reminder.in_charge,
        contact: String::new(),
        left: moments::time_left(visit.language, due, now),
        due: moments::at(visit.language, due),
        instant: due,
        is_overdue: due <= now,
        is_emergency: false,
    }
}

/// Builds the row for an arrival that has yet to be entered.
fn to_enter(visit: &Visit, arrival: &ArrivalDetail, now: Timestamp) -> Row {
    let language = visit.language;
    let due = arrival.due.0;
    Row {
        link: visit
            .console
            .address(&format!("/orders/{}", arrival.arrival)),
        authority: arrival.title.clone(),
        reference: moments::at(language, arrival.received_at.0),
        jurisdiction: None,
        task: if arrival.notes.preservation {
            language.of(arrival::TO_PRESERVE)
        } else {
            language.of(arrival::TO_ENTER)
        },
        is_reply: false,
        in_charge: (arrival.assignee.as_ref()).map_or_else(
            || language.of(cases::ANY_CLERK).to_owned(),
            ToString::to_string,
        ),
        contact: String::new(),
        left: moments::time_left(language, due, now),
        due: moments::at(language, due),
        instant: due,
        is_overdue: due <= now,
        is_emergency: arrival.notes.emergency,
    }
}

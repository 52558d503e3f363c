//! Shows which clerk is in charge of a case, and lets clerks take the case or hand it over.

use std::collections::BTreeSet;
use std::time::Duration;

use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{Assignment, Handover};
use bailiwick_casework::tasks::{Duty, TodoList};
use bailiwick_service::access::{AccessRole, ROLES_PATH};
use bailiwick_types::{Digest, Name};
use serde::Deserialize;
use tokio::time::{Instant, timeout_at};

use crate::page_error::PageError;
use crate::pages::standing::{NextStep, RequestStatus, uses_records};
use crate::visit::{Fields, PathParameters, Visit, own_path, parse_field};
use crate::words::team;

/// How long a page waits for the recipient to say who may have records.
const RECIPIENT_WAIT: Duration = Duration::from_secs(2);

/// The data for `templates/desk/assignment.html`.
pub(super) struct AssignmentForm {
    pub(super) sentence: String,
    pub(super) action: String,
    /// The path of the page to return to.
    pub(super) back: String,
    /// The clerk who is in charge, or an empty string.
    pub(super) assignee: String,
    /// The visitor's name, if they can take the case.
    pub(super) taker: Option<Name>,
    /// Whether the case can go to a colleague, or back to any clerk.
    pub(super) can_hand_over: bool,
    /// The other clerks who can get the case.
    pub(super) colleagues: Vec<Name>,
}

impl AssignmentForm {
    /// Builds the form for the case of the arrival `id`.
    pub(super) fn new(visit: &Visit, id: Digest, assignment: Assignment) -> Self {
        let assignee = assignment.assignee.as_ref();
        let (own, colleagues): (Vec<_>, Vec<_>) = assignment
            .clerks
            .iter()
            .filter(|clerk| Some(*clerk) != assignee)
            .cloned()
            .partition(|clerk| *clerk == visit.person);

        Self {
            sentence: match assignee {
                None => visit.say(team::NOT_TAKEN).to_owned(),
                Some(clerk) if *clerk == visit.person => visit.say(team::TAKEN_BY_YOU).to_owned(),
                Some(clerk) => team::taken_by(visit.language, clerk.as_str()),
            },
            action: visit.console.address(&format!("/orders/{id}/hand-over")),
            back: visit.path.clone(),
            assignee: assignee.map(ToString::to_string).unwrap_or_default(),
            taker: own.into_iter().next(),
            can_hand_over: assignee.is_some() || !colleagues.is_empty(),
            colleagues,
        }
    }
}

fn path(id: Digest) -> String {
    format!("/v1/arrivals/{id}/assignment")
}

/// Reads who is in charge of an arrival's case. Returns `None` if the desk finds none.
pub(super) async fn read(visit: &Visit, id: Digest) -> Result<Option<Assignment>, PageError> {
    match visit.get(&path(id)).await {
        Err(PageError::NotFound) => Ok(None),
        assignment => assignment.map(Some),
    }
}

/// The clerks whom the recipient does not let have records. The desk does not know them, so a case
/// can be theirs, and its work on the records must then fall to their colleagues.
#[derive(Default)]
pub(super) struct BarredClerks(BTreeSet<Name>);

impl BarredClerks {
    /// Asks the recipient about the visitor, and about the clerks who have work on records.
    pub(super) async fn for_list(visit: &Visit, list: &TodoList) -> Self {
        let mut clerks = BTreeSet::new();
        for case in &list.cases {
            if case.tasks.iter().any(|task| uses_records(task.duty)) {
                clerks.insert(&visit.person);
                clerks.extend(&case.assignee);
            }
        }
        Self::among(visit, clerks).await
    }

    /// Bars nobody unless the recipient says so in time.
    async fn among(visit: &Visit, clerks: BTreeSet<&Name>) -> Self {
        let mut barred = Self::default();
        let Some(recipient) = &visit.console.packages else {
            return barred;
        };

        let end = Instant::now() + RECIPIENT_WAIT;
        for clerk in clerks {
            let roles = recipient.get::<Vec<AccessRole>>(clerk, ROLES_PATH);
            let is_barred = match timeout_at(end, roles).await {
                Ok(Ok(roles)) => !roles.contains(&AccessRole::AnswerClerk),
                Ok(Err(error)) => error.status() == StatusCode::FORBIDDEN,
                Err(_) => break,
            };
            if is_barred {
                barred.0.insert(clerk.clone());
            }
        }
        barred
    }

    /// Returns whether the recipient keeps `clerk` from carrying out `duty`.
    pub(super) fn bars(&self, clerk: &Name, duty: Duty) -> bool {
        uses_records(duty) && self.0.contains(clerk)
    }

    /// Puts `assignee` in charge of a step, unless that clerk cannot take it.
    pub(super) fn assign(&self, visit: &Visit, step: &mut NextStep, assignee: Option<&Name>) {
        step.assign(assignee);
        if self.bars(assignee.unwrap_or(&visit.person), step.duty) {
            step.in_charge = visit.say(team::ANY_ANSWER_CLERK).to_owned();
        }

        // The other steps can be done outside the console, and any clerk may mark them as done.
        if step.duty == Duty::Open && self.bars(&visit.person, step.duty) {
            step.can_take = false;
        }
    }
}

/// Gives `assignee` the steps of a request that would otherwise fall to the clerk who entered it.
pub(super) async fn assign_steps(
    visit: &Visit,
    status: &mut RequestStatus,
    assignee: Option<&Name>,
) {
    let mut clerks = BTreeSet::new();
    if visit.is_clerk() && status.steps.iter().any(|step| uses_records(step.duty)) {
        clerks.insert(&visit.person);
        clerks.extend(assignee);
    }

    let barred = BarredClerks::among(visit, clerks).await;
    for step in &mut status.steps {
        barred.assign(visit, step, assignee);
    }
}

/// The form that hands a case over. An empty name stands for any clerk.
#[derive(Deserialize)]
pub(crate) struct HandoverForm {
    from: String,
    to: String,
    back: String,
}

/// `POST /orders/{order}/hand-over`: gives a case to a clerk, or leaves it to any clerk.
pub(crate) async fn hand_over(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(form): Fields<HandoverForm>,
) -> Result<Response, PageError> {
    let clerk = |name: &str| {
        (!name.is_empty())
            .then(|| parse_field::<Name>(name))
            .transpose()
    };
    let mut handover = Handover::default();
    handover.from = clerk(&form.from)?;
    handover.to = clerk(&form.to)?;
    let _: Assignment = visit.post(&path(id), &handover).await?;
    Ok(Redirect::to(&visit.console.address(own_path(&form.back))).into_response())
}

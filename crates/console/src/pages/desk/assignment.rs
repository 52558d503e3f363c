//! Shows which clerk is in charge of a case, and lets clerks take the case or hand it over.

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{Assignment, Handover};
use bailiwick_types::{Digest, Name};
use serde::Deserialize;

use crate::page_error::PageError;
use crate::pages::standing::RequestStatus;
use crate::visit::{Fields, PathParameters, Visit, own_path, parse_field};
use crate::words::team;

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

/// Reads who is in charge of an arrival's case. Returns `None` if the desk runs an earlier release.
pub(super) async fn read(visit: &Visit, id: Digest) -> Result<Option<Assignment>, PageError> {
    match visit.get(&path(id)).await {
        Err(PageError::NotFound) => Ok(None),
        assignment => assignment.map(Some),
    }
}

/// Gives `assignee` the steps of a request that would otherwise fall to the clerk who entered it.
pub(super) fn assign_steps(status: &mut RequestStatus, assignee: Option<&Name>) {
    for step in &mut status.steps {
        step.assign(assignee);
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

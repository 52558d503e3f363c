//! Finds the section of a case's page that has the next step. The tasks and their order come from
//! the desk's `bailiwick_case::phase`, so the page agrees with the to-do list.

use bailiwick_api::desk::OfRequest;
use bailiwick_casework::tasks::{CaseTask, CaseTasks, Duty};
use bailiwick_types::Digest;

use super::part::PartView;
use crate::visit::Visit;

/// The section that has the next step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Next {
    /// The messages to read, or the check of a restored case.
    Obstacle,
    /// The order's form, or the step that enters the missing requests.
    Entry,
    /// The first step of the shown part.
    Part,
    /// The first errand.
    Errand,
    /// The first link to a task that is done elsewhere.
    Lead,
    /// The visitor has nothing to do.
    Nothing,
}

/// Reads the tasks of the case `id`. The desk cannot list them while the vaults of one part are
/// away, and the page then shows the steps of its own part.
pub(super) async fn read_tasks(visit: &Visit, id: Digest) -> Option<CaseTasks> {
    visit.optional(visit.get(&format!("/v1/arrivals/{id}/tasks")).await)
}

/// Returns whether a message or a check comes before all other work. The order's own e-mail does
/// not.
pub(super) fn has_obstacle(case: &CaseTasks) -> bool {
    case.tasks.iter().any(|task| match task.duty {
        Duty::ReadMessage => task.message != case.arrival,
        duty => duty == Duty::CheckRestored,
    })
}

/// Returns whether a clerk has an answer or a letter to send.
pub(super) fn has_reply(case: &CaseTasks) -> bool {
    case.tasks.iter().any(|task| task.duty.is_reply())
}

/// Returns the section of the first task that the visitor can do in the shown part, or in the whole
/// case. The tasks of other parts do not count, because the visitor may have chosen this one.
pub(super) fn first_task(
    case: &CaseTasks,
    request_ref: OfRequest,
    part: &PartView,
) -> Option<Next> {
    let is_offered = |task: &CaseTask| {
        task.request == Some(request_ref) && part.steps.iter().any(|step| step.duty == task.duty)
    };

    case.tasks.iter().find_map(|task| match task.duty {
        Duty::ReadMessage | Duty::CheckRestored | Duty::SortMail => None,
        Duty::GivePassphrase => Some(Next::Errand),
        Duty::Enter if part.leads_to_order => Some(Next::Part),
        _ if task.request.is_none() => Some(Next::Lead),
        _ => is_offered(task).then_some(Next::Part),
    })
}

//! Gives a case's row in the list of all cases the state that its page shows. The vaults, whose
//! requests the list has, know nothing of the authority's e-mails.

use bailiwick_casework::tasks::Phase;
use bailiwick_types::Digest;

use super::head::{held_back_badge, phase_badge};
use super::next::{has_obstacle, has_reply, read_tasks};
use crate::pages::standing::{NextStep, Reader, RequestStatus, uses_records};
use crate::visit::Visit;

/// Replaces a request's state and steps if its case `id` is withdrawn or held back, and its steps
/// if its reply is being sent. To keep the list fast, it asks the desk only if the request has
/// ended or promises records.
pub(in crate::pages) async fn note_mail(
    visit: &Visit,
    id: Digest,
    status: &mut RequestStatus,
    has_ended: bool,
) {
    let promises_records = status.steps.iter().any(|step| uses_records(step.duty));
    if !has_ended && !promises_records {
        return;
    }
    let Some(case) = read_tasks(visit, id).await else {
        return;
    };

    if case.phase == Some(Phase::Withdrawn) {
        status.state = phase_badge(visit, Phase::Withdrawn, false);
        status.due = None;
    } else if has_obstacle(&case) && case.tasks.iter().any(|task| uses_records(task.duty)) {
        status.state = held_back_badge(visit);
    } else if has_reply(&case) || status.steps.iter().all(|step| !step.duty.is_reply()) {
        return;
    }

    let reader = Reader::new(visit, None);
    let describe = |task| NextStep::new(&reader, task, None);
    status.steps = case.tasks.iter().map(describe).collect();
}

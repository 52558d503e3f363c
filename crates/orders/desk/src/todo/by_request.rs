//! The desk's HTTP handler that lists the tasks by request, for programs that do not know of cases.

use bailiwick_api::desk::{EnteredRequest, Nothing, Task, TaskKind, TaskList};
use bailiwick_api::moment::Moment;
use bailiwick_api::queue::{QueueEntry, Urgency};
use bailiwick_casework::tasks::{CaseTask, Duty, request_tasks};
use bailiwick_daemon::clock;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{RequestState, Timestamp};

use super::OpenRequest;
use crate::Desk;
use crate::others_requests::approved_line;

/// The maximum number of requests in progress that are listed.
const MAX_LISTED_REQUESTS: usize = 100;

/// Returns a request's tasks that this list has a kind for.
fn tasks_of(request: &OpenRequest, now: Timestamp) -> Vec<Task> {
    let standing = &request.standing;
    let convert = |task: CaseTask| {
        let kind = match task.duty {
            Duty::EnterAgain => TaskKind::Letter,
            Duty::Findings => TaskKind::Correction,
            duty => duty.kind()?,
        };

        let due = task.due?;
        Some(Task {
            kind,
            jurisdiction: standing.of.jurisdiction,
            request: standing.of.request,
            forum: request.forum,
            authority: request.authority.clone(),
            reference: request.reference.clone(),
            due,
            overdue: due.0 <= now,
            emergency: standing.is_emergency,
            contact: if Duty::from(kind).needs_contact() {
                request.contact.clone()
            } else {
                None
            },
        })
    };

    request_tasks(standing, now)
        .into_iter()
        .filter_map(convert)
        .collect()
}

/// Converts an entry of the review queue to a line of the desk's list of requests.
fn queued_line(entry: &QueueEntry) -> EnteredRequest {
    EnteredRequest {
        jurisdiction: entry.jurisdiction,
        request: entry.id,
        authority: entry.authority.clone(),
        reference: entry.reference.clone(),
        state: entry.state,
        lapses: entry.lapses,
        purpose: Some(entry.purpose),
        due: Some(entry.due),
        emergency: Some(entry.priority == Some(Urgency::Emergency)),
    }
}

pub(crate) async fn list(desk: Call<Desk>, _: Nothing) -> Result<TaskList, Problem> {
    let now = clock::now();
    let viewer = desk.viewer(&desk.caller)?;
    let (queue, beyond) = desk.office_requests().await?;
    let (ended, approved): (Vec<_>, Vec<_>) = beyond.iter().partition(|view| view.state.is_end());
    let queued = queue.entries.iter().map(|entry| desk.queued_request(entry));
    let mut tasks: Vec<Task> = queued
        .chain(ended.into_iter().map(|view| desk.open_request(view)))
        .flat_map(|request| tasks_of(&request, now))
        .filter(|task| {
            viewer.is_clerk_in(task.jurisdiction)
                || (task.kind == TaskKind::Panel && viewer.on_panel.covers(task.jurisdiction))
        })
        .collect();
    tasks.sort_by_key(|task| (!task.emergency, task.due));

    let mut entered: Vec<EnteredRequest> = queue
        .entries
        .iter()
        .filter(|entry| desk.inbox.is_due((entry.jurisdiction, entry.id)))
        .map(queued_line)
        .chain(approved.into_iter().map(approved_line))
        .chain(desk.others.to_open(&desk.inbox))
        .filter(|request| viewer.is_clerk_in(request.jurisdiction))
        .collect();

    for request in &mut entered {
        let since_arrival = |due: Moment| {
            desk.due_since_arrival(request.jurisdiction, request.request, due.0)
                .into()
        };
        request.due = request.due.map(since_arrival);
    }

    let is_cut = shorten(&mut entered, now);
    Ok(TaskList {
        tasks,
        more: queue.more || is_cut,
        more_panel: queue.more_panel,
        missing: queue.missing,
        entered,
    })
}

/// Sorts the requests by urgency, and truncates the list. Emergencies come first, then requests
/// whose records or answers are waiting. Requests whose records were not opened in time come last.
/// Returns whether any waiting request was cut off.
fn shorten(entered: &mut Vec<EnteredRequest>, now: Timestamp) -> bool {
    let is_missed = |request: &EnteredRequest| {
        request.state == RequestState::Disclosed && request.lapses.0 <= now
    };
    let waits = |request: &EnteredRequest| request.state.is_disclosed() && !is_missed(request);
    entered.sort_by_key(|request| {
        let due = request.due.unwrap_or(request.lapses);
        (
            request.emergency != Some(true),
            is_missed(request),
            !waits(request),
            due,
        )
    });

    let more = entered.get(MAX_LISTED_REQUESTS).is_some_and(waits);
    entered.truncate(MAX_LISTED_REQUESTS);
    more
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use bailiwick_envelope::case::{Awaited, RequestView};
    use bailiwick_envelope::request::DisclosureRequest;
    use bailiwick_policy::next_step::progress;
    use bailiwick_shard::office_queue::due_at_office;
    use bailiwick_testkit::requests::{in_review, request};
    use bailiwick_types::{Role, Slot};

    use super::*;

    const SOON: Timestamp = Timestamp(1_800_000_000_000_000);

    /// Builds an unsigned request that is waiting for `awaited`.
    fn waiting(awaited: Awaited) -> RequestView {
        let request = DisclosureRequest {
            not_after: SOON,
            ..request("DE")
        };
        in_review(request, awaited)
    }

    #[test]
    fn records_that_nobody_has_opened_in_time_hide_no_others() {
        let entered = |state, lapses: Timestamp| EnteredRequest {
            state,
            lapses: lapses.into(),
            ..approved_line(&waiting(Awaited::Recipient))
        };

        let hour = Duration::from_hours(1);
        let [late, ready] =
            [SOON, SOON.plus(hour)].map(|lapses| entered(RequestState::Disclosed, lapses));
        let approved = entered(RequestState::Approved, SOON);
        let mut list = vec![late.clone(); MAX_LISTED_REQUESTS];
        list.extend([approved.clone(), ready.clone()]);
        assert!(!shorten(&mut list, SOON), "those are late");
        assert_eq!(list[..3], [ready.clone(), approved, late]);

        list.extend(vec![ready; MAX_LISTED_REQUESTS]);
        assert!(shorten(&mut list, SOON), "another one waits");
        assert_eq!(list.len(), MAX_LISTED_REQUESTS);

        let emergency = EnteredRequest {
            emergency: Some(true),
            ..entered(RequestState::Delivered, SOON.plus(hour))
        };
        list.push(emergency.clone());
        shorten(&mut list, SOON);
        assert_eq!(list[0], emergency);
    }

    /// Vaults use separate code to choose the requests to list. This test fails if that code or the
    /// desk's tasks change without the other.
    #[test]
    fn vaults_list_exactly_the_requests_that_have_a_task() {
        let role = Role::Workflow;
        let slot = Slot::new(1).expect("a slot");
        for (awaited, kind) in [
            (Awaited::Correction(SOON), Some(TaskKind::Signature)),
            (Awaited::Notification, Some(TaskKind::Notification)),
            (Awaited::EnforcingAuthority(SOON), Some(TaskKind::Clearance)),
            (Awaited::Panel(2), Some(TaskKind::Panel)),
            (Awaited::Validation(SOON), Some(TaskKind::Validation)),
            (Awaited::Assessment(role, slot), None),
            (Awaited::Approvals(role, 2), None),
            (Awaited::Recipient, None),
            (Awaited::AuthorityNotice, None),
        ] {
            let task = TaskKind::for_step(&progress(&waiting(awaited)).steps[0]);
            assert_eq!(task.map(|(kind, _)| kind), kind, "{awaited:?}");
            let has_own_deadline = matches!(
                awaited,
                Awaited::Correction(_) | Awaited::EnforcingAuthority(_) | Awaited::Validation(_)
            );

            let due = task.and_then(|(_, due)| due);
            assert_eq!(due, has_own_deadline.then_some(SOON.into()), "{awaited:?}");
            let is_listed = due_at_office(&awaited, SOON).is_some();
            assert_eq!(is_listed, kind.is_some(), "{awaited:?}");
        }
    }
}

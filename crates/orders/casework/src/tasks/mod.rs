//! Lists what remains to be done in a case, by whom and by when. The to-do list, the case's page,
//! the reminders and the notices to staff all use this one result, so they cannot contradict each
//! other. Nothing here uses a clock, a disk or the network.

mod duty;
mod list;
mod request;
#[cfg(test)]
mod tests;

use std::time::Duration;

use bailiwick_api::desk::NoticeStage;
use bailiwick_types::{Digest, RequestId, Timestamp};

pub use duty::{Actor, Duty, Phase, Urgency};
pub use list::{CaseTask, CaseTasks, TodoList};
pub use request::{RequestStanding, open_rules, request_tasks};

/// The time for dealing with an e-mail about a case that has no deadline any more.
const MAIL_TIME: Duration = Duration::from_hours(24);
/// The time for reading an e-mail. Any e-mail may be an emergency order, which has eight hours.
pub const READING_TIME: Duration = Duration::from_hours(4);
/// The maximum number of its sender's open e-mails that are listed for a case.
pub const LISTED_MAILS: usize = 20;

/// The facts from which a case's tasks follow.
#[derive(Clone, Debug, Default)]
pub struct CaseStanding {
    /// The order, if a clerk has yet to enter it.
    pub unentered: Option<UnenteredOrder>,
    /// The requests that were entered.
    pub requests: Vec<RequestStanding>,
    /// The searches that have been run, and have left nothing to enter.
    pub empty_searches: Vec<RequestId>,
    /// The messages about the case that no clerk has read.
    pub unread: Vec<UnreadMessage>,
    /// The time at which an e-mail to the authority failed, until a clerk has taken note of that.
    pub mail_failed_at: Option<Timestamp>,
    /// Whether the case was restored from a backup, and no clerk has checked it since.
    pub is_unchecked: bool,
    /// The time by which a preservation must be confirmed to its authority, until it has been.
    pub confirm_holds_by: Option<Timestamp>,
    /// How far the notice to the users has come, and when it is due, if one is owed.
    pub notice: Option<(NoticeStage, Timestamp)>,
}

/// An order that has arrived, and has no request yet.
#[derive(Clone, Copy, Debug)]
pub struct UnenteredOrder {
    /// [`Duty::Enter`], [`Duty::Preserve`], or [`Duty::SortMail`] if it may not be an order at all.
    pub duty: Duty,
    /// How urgent the order is.
    pub urgency: Urgency,
    /// The legal deadline.
    pub due: Timestamp,
}

/// A message that may correct or withdraw an order.
#[derive(Clone, Copy, Debug)]
pub struct UnreadMessage {
    /// The message's id.
    pub id: Digest,
    /// The time at which it arrived.
    pub received_at: Timestamp,
    /// How urgent its sender says it is.
    pub urgency: Urgency,
}

impl CaseStanding {
    /// Returns the urgency and the legal deadline of the most pressing thing that the authority
    /// waits for.
    pub fn deadline(&self, now: Timestamp) -> Option<(Urgency, Timestamp)> {
        self.requests
            .iter()
            .filter(|request| request.is_awaited(now))
            .map(|request| (request.urgency(), request.deadline))
            .chain(self.unentered.map(|order| (order.urgency, order.due)))
            .min()
    }

    /// Lists a request's tasks. A search that has found nobody needs only the answer, and leaves
    /// even that to any other request for which the authority waits.
    fn tasks_of(&self, request: &RequestStanding, now: Timestamp) -> Vec<CaseTask> {
        let is_empty = |part: &RequestStanding| self.empty_searches.contains(&part.of.request);
        let goes_on = |part: &RequestStanding| !is_empty(part) && part.is_awaited(now);
        let mut tasks = request_tasks(request, now);
        tasks.retain_mut(|task| {
            if task.duty != Duty::Find || !is_empty(request) {
                return true;
            }
            task.duty = Duty::Send;
            !self.requests.iter().any(goes_on)
        });
        tasks
    }
}

/// Lists a case's tasks. The first is the one thing to do next: an unread message if there is one,
/// and otherwise a clerk's task before anybody else's.
pub fn case_tasks(case: &CaseStanding, now: Timestamp) -> Vec<CaseTask> {
    let deadline = case.deadline(now);
    let urgency = deadline.map_or(Urgency::Routine, |(urgency, _)| urgency);
    let due = deadline.map(|(_, due)| due);
    let unread = case.unread.iter().map(|message| {
        let read_by = message.received_at.plus(READING_TIME);
        let due = due.map_or(read_by, |due| due.min(read_by));
        CaseTask {
            message: Some(message.id),
            ..CaseTask::new(Duty::ReadMessage, urgency.min(message.urgency), Some(due))
        }
    });

    let check = case
        .is_unchecked
        .then(|| CaseTask::new(Duty::CheckRestored, urgency, due));
    let failure = case
        .mail_failed_at
        .map(|at| CaseTask::new(Duty::MailFailed, urgency, due.or(Some(at.plus(MAIL_TIME)))));

    let entry = case
        .unentered
        .map(|order| CaseTask::new(order.duty, order.urgency, Some(order.due)));
    let confirmation = case
        .confirm_holds_by
        .map(|by| CaseTask::new(Duty::ConfirmHolds, urgency, Some(by)));

    let of_requests = case
        .requests
        .iter()
        .flat_map(|request| case.tasks_of(request, now));
    let notice = case
        .notice
        .and_then(|(stage, due)| notice_task(stage, due, now));
    let mut tasks: Vec<CaseTask> = unread
        .chain(check)
        .chain(failure)
        .chain(entry)
        .chain(confirmation)
        .chain(of_requests)
        .chain(notice)
        .collect();
    tasks.sort_by_key(|task| (task.duty.precedence(), task.rank()));

    tasks
}

/// A notice that waits for the backend needs a clerk only once it is overdue.
fn notice_task(stage: NoticeStage, due: Timestamp, now: Timestamp) -> Option<CaseTask> {
    let duty = match stage {
        NoticeStage::Due => Duty::TellUsers,
        NoticeStage::Confirmed if due <= now => Duty::ChaseNotice,
        NoticeStage::Reported => Duty::SettleNotice,
        _ => return None,
    };
    Some(CaseTask::new(duty, Urgency::Routine, Some(due)))
}

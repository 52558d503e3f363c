//! Works out where a case stands. Lists, tasks, deadlines, totals and the facts for the gate all
//! come from here.

use std::time::Duration;

use bailiwick_casework::standing::{Cause, MissingPart};
use bailiwick_casework::tasks::{
    CaseStanding, CaseTask, Duty, LISTED_MAILS, Phase, READING_TIME, RequestStanding,
    UnenteredOrder, UnreadMessage, Urgency, case_tasks,
};
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::{Order, Policy};
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Digest, RequestId, RequestState, Timestamp};

use crate::deadline::due_of;
use crate::{Case, Cases};

/// What the desk has seen outside its cases.
#[derive(Clone, Copy, Default)]
pub struct Seen<'a> {
    /// The case's requests, as far as the vaults have shown them and the reader may see them.
    pub requests: &'a [RequestStanding],
    /// The policies, which set the deadlines.
    pub policies: &'a [&'a Policy],
    /// The time allowed for telling users, if the reader may know of their notice.
    pub notice_time: Option<Duration>,
    /// Whether another arrival of the order was restored from a backup, and has not been checked.
    pub is_unchecked: bool,
    /// For whom the tasks are listed.
    pub reader: Reader,
}

/// The readers of a case's tasks.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Reader {
    /// A person, or the desk itself.
    #[default]
    Person,
    /// A program. It waits until no task remains, so it gets none that does not hold its order up.
    Program,
}

/// Where a case stands.
pub struct CaseState {
    /// How far it has come.
    pub phase: Phase,
    /// What remains to be done. The first task is the next one.
    pub tasks: Vec<CaseTask>,
    /// The legal deadline, for as long as the authority waits.
    pub due: Option<Timestamp>,
    /// The requests that the order needs, and lacks.
    pub missing: Vec<MissingPart>,
    /// Whether a message keeps its records from being opened, sent or denied.
    pub is_held_back: bool,
}

impl CaseState {
    /// Returns whether the case belongs on the to-do list. The vaults' wait for a notice can last
    /// for years, and does not count.
    pub fn is_open(&self) -> bool {
        self.due.is_some() || self.tasks.iter().any(|task| task.duty != Duty::Notice)
    }
}

/// Returns where the case `id` stands, if there is such a case.
pub fn phase(cases: &Cases, id: Digest, seen: &Seen<'_>, now: Timestamp) -> Option<CaseState> {
    let case = cases.get(id)?;
    let standing = standing(cases, id, case, seen, now);
    let legal = || due_of(case, seen.policies.iter().copied());
    let deadline = standing.deadline(now);
    let urgency = deadline.map_or(Urgency::Routine, |(urgency, _)| urgency);

    // An order stays listed even if the vaults have not shown its requests.
    let due = deadline
        .map(|(_, due)| due)
        .or_else(|| case.is_unanswered().then(legal));

    let mut tasks = case_tasks(&standing, now);
    if case.awaits_passphrase() && seen.reader == Reader::Person {
        let urgency = if case.is_entered_emergency() {
            Urgency::Emergency
        } else {
            urgency
        };

        // The authority cannot read its answer yet, so the notice to the users comes later.
        let position = tasks.iter().position(|task| {
            use Duty::{ChaseNotice, Notice, SettleNotice, TellUsers};
            matches!(task.duty, Notice | TellUsers | ChaseNotice | SettleNotice)
        });
        let task = CaseTask::new(Duty::GivePassphrase, urgency, Some(legal()));
        tasks.insert(position.unwrap_or(tasks.len()), task);
    }

    if uses_records(&tasks, &standing) {
        let later = cases
            .later_mail(id, LISTED_MAILS)
            .into_iter()
            .map(|(mail, _)| reading_task(mail, urgency, due));
        tasks.splice(standing.unread.len()..standing.unread.len(), later);
    }

    add_own_reading(cases, id, case, seen, &mut tasks);

    let mut missing = case.missing_parts();
    for step in case.planned() {
        if missing
            .iter()
            .all(|part| (part.jurisdiction, part.is_search) != step.part())
        {
            missing.push(MissingPart {
                jurisdiction: step.jurisdiction,
                is_search: step.is_search,
                cause: Cause::Announced,
            });
        }
    }

    let phase = case_phase(cases, case, &tasks, due);
    if seen.reader == Reader::Program && lacks_no_request(case) {
        // Only a person can decide what follows once the order's requests have been taken back.
        tasks.retain(|task| !matches!(task.duty, Duty::Enter | Duty::Preserve));
    }

    // A program keeps these tasks, because it would otherwise take the order for answered.
    if seen.reader == Reader::Person {
        tasks.retain(|task| !is_being_sent(case, task, now));
    }

    Some(CaseState {
        phase,
        tasks,
        due,
        missing,
        is_held_back: cases.is_held_by_mail(id),
    })
}

/// Returns whether a waiting e-mail will complete a task.
fn is_being_sent(case: &Case, task: &CaseTask, now: Timestamp) -> bool {
    (task.duty.is_reply() || task.duty == Duty::Find)
        && task
            .request
            .is_some_and(|request_ref| case.is_sending(request_ref.request, now))
}

/// Returns whether every request that the present order needs has been entered, whatever became of
/// it.
fn lacks_no_request(case: &Case) -> bool {
    case.current_entries().next().is_some()
        && !case.is_waiting()
        && !case.is_partly_entered()
        && case.planned().next().is_none()
}

/// Returns where a request stands that has no case.
pub fn phase_of_request(request: &RequestStanding, now: Timestamp) -> CaseState {
    let standing = CaseStanding {
        requests: vec![request.clone()],
        ..CaseStanding::default()
    };
    let tasks = case_tasks(&standing, now);
    let due = standing.deadline(now).map(|(_, due)| due);
    CaseState {
        phase: entered_phase(&tasks, due),
        tasks,
        due,
        missing: Vec::new(),
        is_held_back: false,
    }
}

fn case_phase(cases: &Cases, case: &Case, tasks: &[CaseTask], due: Option<Timestamp>) -> Phase {
    let has_requests = case.current_entries().next().is_some();
    if case.mail.versions.is_withdrawn() {
        Phase::Withdrawn
    } else if case.is_unread() && case.entries.is_empty() && !cases.is_unattended {
        Phase::Unread
    } else if case.mail.is_aside && case.entries.is_empty() {
        Phase::Message
    } else if case.planned().next().is_some()
        || (case.is_partly_entered() && !case.mail.versions.is_reopened)
    {
        Phase::Entering
    } else if tasks
        .iter()
        .any(|task| matches!(task.duty, Duty::Enter | Duty::Preserve))
    {
        Phase::ToType
    } else if has_requests || case.confirm_holds_by.is_some() || !case.holds.is_empty() {
        entered_phase(tasks, due)
    } else {
        Phase::Closed
    }
}

fn entered_phase(tasks: &[CaseTask], due: Option<Timestamp>) -> Phase {
    let has = |wanted: &[Duty]| tasks.iter().any(|task| wanted.contains(&task.duty));
    let is_in_review = |task: &CaseTask| task.step.is_some() && task.duty != Duty::Notice;

    if has(&[Duty::Open, Duty::Find]) {
        Phase::Cleared
    } else if due.is_some() && tasks.iter().any(is_in_review) {
        // One part's answer may be ready, but more than sending remains.
        Phase::Checking
    } else if has(&[
        Duty::Send,
        Duty::Letter,
        Duty::GivePassphrase,
        Duty::ConfirmHolds,
    ]) {
        Phase::ToSend
    } else if due.is_some() {
        Phase::Checking
    } else {
        Phase::Sent
    }
}

fn reading_task(message: Digest, urgency: Urgency, due: Option<Timestamp>) -> CaseTask {
    CaseTask {
        message: Some(message),
        ..CaseTask::new(Duty::ReadMessage, urgency, due)
    }
}

/// Returns whether the next work is to use or to deny the records.
fn uses_records(tasks: &[CaseTask], standing: &CaseStanding) -> bool {
    let denies = standing
        .requests
        .iter()
        .any(|request| request.state == RequestState::NoData);
    tasks.iter().any(|task| {
        matches!(
            task.duty,
            Duty::Find | Duty::Open | Duty::Send | Duty::GivePassphrase
        ) || (denies && task.duty == Duty::Letter)
    })
}

/// Adds the task of an open e-mail. A change can stay open for days, so the work on its own order
/// comes first.
fn add_own_reading(
    cases: &Cases,
    id: Digest,
    case: &Case,
    seen: &Seen<'_>,
    tasks: &mut Vec<CaseTask>,
) {
    let read_by = case.received_at.plus(READING_TIME);
    if let Some(task) = tasks.iter_mut().find(|task| task.duty == Duty::SortMail) {
        task.due = task.due.min(Some(read_by.into()));
    } else if case.is_open_change() {
        // A clerk who is unsure calls an e-mail a change, so it may still be an emergency order.
        tasks.push(reading_task(id, urgency_of(case), Some(read_by)));
    } else if case.is_unread()
        && !cases.is_unattended
        && !is_task_of_other_case(cases, case)
        && (seen.reader == Reader::Person || case.entries.is_empty())
    {
        tasks.insert(0, reading_task(id, urgency_of(case), Some(read_by)));
    }
}

/// An unread reply is a task of the case that it is about, unless that case is missing.
fn is_task_of_other_case(cases: &Cases, message: &Case) -> bool {
    let has_row = |case: &Case| !case.mail.is_aside || case.mail.reply_to.is_none();
    message.mail.reply_to.is_some()
        && message
            .unread_in()
            .iter()
            .any(|id| cases.get(*id).is_some_and(has_row))
}

/// Returns how urgent an arrival is. Once a clerk has typed the order, its e-mail's word no longer
/// counts.
fn urgency_of(case: &Case) -> Urgency {
    if case.notes.emergency {
        Urgency::Emergency
    } else if case.mail.is_urgent && case.mail.sender.is_none() && case.notes.typed.is_empty() {
        Urgency::Claimed
    } else {
        Urgency::Routine
    }
}

fn standing(
    cases: &Cases,
    id: Digest,
    case: &Case,
    seen: &Seen<'_>,
    now: Timestamp,
) -> CaseStanding {
    // The vaults may not have stopped the requests of a corrected or withdrawn order yet.
    let versions = &case.mail.versions;
    let mut requests = seen.requests.to_vec();
    requests
        .retain(|request| !versions.is_withdrawn() && !versions.is_replaced(request.of.request));

    // The follow-ups of a message in a case are tasks of that case.
    let has_row = !case.mail.is_aside || case.mail.reply_to.is_none();
    let mut unread: Vec<UnreadMessage> = Vec::new();
    if has_row {
        unread.extend(
            cases
                .unread_messages(id)
                .map(|(id, message)| UnreadMessage {
                    id,
                    received_at: message.received_at,
                    urgency: if message.mail.is_emergency() {
                        Urgency::Emergency
                    } else {
                        urgency_of(message)
                    },
                }),
        );
    }
    unread.sort_by_key(|message| message.received_at);

    let is_over = case.closed_at.is_some() && seen.requests.is_empty();
    let notice_due = seen.notice_time.and_then(|time| case.notice_due(time, now));
    CaseStanding {
        unentered: entry_duty(cases, case, &requests).map(|duty| UnenteredOrder {
            duty,
            urgency: urgency_of(case),
            due: due_of(case, seen.policies.iter().copied()),
        }),
        requests,
        empty_searches: empty_searches(case, seen.requests),
        unread,
        mail_failed_at: case.open_failures().map(|mail| mail.changed_at).max(),
        is_unchecked: seen.is_unchecked
            || (case.restored_from.is_some() && !case.entries.is_empty() && !is_over),
        confirm_holds_by: case.confirm_holds_by,
        notice: notice_due.map(|due| (case.notice_stage(now), due)),
    }
}

fn entry_duty(cases: &Cases, case: &Case, requests: &[RequestStanding]) -> Option<Duty> {
    // The desk may not have recorded yet that the requests have ended.
    let is_taken_back = |(_, id)| {
        requests.iter().any(|request| {
            request.of.request == id
                && matches!(
                    request.state,
                    RequestState::Withdrawn | RequestState::Recalled
                )
        })
    };

    let has_lost_all = case.due_requests().next().is_some()
        && case.due_requests().all(is_taken_back)
        && case.parts.values().all(|part| part.sent.is_none());
    if case.needs_entry() || has_lost_all {
        return Some(if case.notes.preservation {
            Duty::Preserve
        } else {
            Duty::Enter
        });
    }

    let is_loose =
        case.is_unsorted() && !case.is_open_change() && !is_task_of_other_case(cases, case);
    is_loose.then_some(Duty::SortMail)
}

/// Returns the searches that have found nobody, and so need only the answer. Returns none while the
/// order also names accounts that have no request yet.
fn empty_searches(case: &Case, requests: &[RequestStanding]) -> Vec<RequestId> {
    let names_accounts = || {
        let order = case
            .entries
            .last()
            .and_then(|entry| Order::parse(&entry.order).ok());
        let mut subjects = order.iter().flat_map(|order| &order.scope.subjects);
        subjects.any(|subject| number_or_address(subject).is_none())
    };

    let has_only_searches = !requests.is_empty()
        && requests
            .iter()
            .all(|request| request.purpose == Purpose::Search);

    case.searches
        .iter()
        .filter(|search| search.is_empty() && !(has_only_searches && names_accounts()))
        .map(|search| search.request)
        .collect()
}

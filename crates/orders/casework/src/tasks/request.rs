//! Lists the tasks of one request.

use bailiwick_api::desk::{OfRequest, RequestDetail, TaskKind};
use bailiwick_api::queue::QueueEntry;
use bailiwick_envelope::case::{Awaited, PendingStep};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::RuleId;
use bailiwick_types::{RequestState, Role, Timestamp};

use super::{CaseTask, Duty, Urgency};

/// The facts from which a request's tasks follow.
#[derive(Clone, Debug)]
pub struct RequestStanding {
    /// The request.
    pub of: OfRequest,
    /// Its state.
    pub state: RequestState,
    /// Its purpose.
    pub purpose: Purpose,
    /// The legal deadline.
    pub deadline: Timestamp,
    /// The time until which its records can be opened.
    pub lapses: Timestamp,
    /// Whether a life is in danger.
    pub is_emergency: bool,
    /// The steps for which the vaults wait.
    pub steps: Vec<PendingStep>,
    /// Whether its reply has yet to be sent, if a desk knows that.
    pub unsent: Option<bool>,
    /// Whether the approvers refused how it was entered, and not its order, or will do so.
    pub is_wrongly_entered: bool,
    /// Whether the approvers lack a clerk's finding, so that the authority has nothing to correct.
    pub lacks_findings: bool,
}

impl From<&RequestDetail> for RequestStanding {
    fn from(detail: &RequestDetail) -> Self {
        let case = detail.case.as_ref();
        Self {
            of: OfRequest {
                jurisdiction: detail.jurisdiction,
                request: detail.id,
            },
            state: detail.state,
            purpose: detail.purpose,
            deadline: detail
                .reply_due
                .or(case.and_then(|case| case.due))
                .map_or(detail.lapses, |due| due.min(detail.lapses))
                .0,
            lapses: detail.lapses.0,
            is_emergency: case
                .is_some_and(|case| case.priority == TicketPriority::Emergency.as_str()),
            steps: detail.steps(),
            unsent: detail.unsent,
            is_wrongly_entered: detail.wrongly_entered == Some(true),
            lacks_findings: open_rules(detail).any(|rule| rule.finding().is_some()),
        }
    }
}

impl From<&QueueEntry> for RequestStanding {
    fn from(entry: &QueueEntry) -> Self {
        Self {
            of: OfRequest {
                jurisdiction: entry.jurisdiction,
                request: entry.id,
            },
            state: entry.state,
            purpose: entry.purpose,
            deadline: entry.due.0,
            lapses: entry.lapses.0,
            is_emergency: entry.priority == Some(TicketPriority::Emergency),
            steps: entry.steps(),
            unsent: None,
            is_wrongly_entered: false,
            lacks_findings: false,
        }
    }
}

impl RequestStanding {
    /// Returns whether the records were released, but not opened before the request expired.
    pub fn is_missed(&self, now: Timestamp) -> bool {
        self.state == RequestState::Disclosed && self.lapses <= now
    }

    /// Returns whether the authority is known to wait for an answer.
    pub fn is_awaited(&self, now: Timestamp) -> bool {
        self.state.is_open() || self.duty_after_review(now).is_some()
    }

    pub(super) fn urgency(&self) -> Urgency {
        if self.is_emergency {
            Urgency::Emergency
        } else {
            Urgency::Routine
        }
    }

    /// Returns the work that remains after the request was released or has ended.
    fn duty_after_review(&self, now: Timestamp) -> Option<Duty> {
        let is_search = self.purpose == Purpose::Search;
        let is_unsent = self.unsent == Some(true);
        match self.state {
            _ if self.is_missed(now) => is_unsent.then_some(Duty::Missed),
            RequestState::Disclosed if is_search => Some(Duty::Find),
            RequestState::Disclosed => Some(Duty::Open),
            _ if !is_unsent => None,
            RequestState::Delivered | RequestState::Closed if is_search => Some(Duty::Find),
            RequestState::Delivered | RequestState::Closed => Some(Duty::Send),
            RequestState::Refused | RequestState::NoData if self.is_wrongly_entered => {
                Some(Duty::EnterAgain)
            }
            RequestState::Refused | RequestState::NoData | RequestState::Lapsed => {
                Some(Duty::Letter)
            }
            _ => None,
        }
    }

    /// Creates a task. `by` is the deadline of the step, if that has its own.
    fn task(&self, duty: Duty, by: Option<Timestamp>) -> CaseTask {
        let (urgency, due) = match duty {
            // The provider's own deadline does not shorten another authority's time.
            Duty::Clearance | Duty::Validation => (self.urgency(), by),
            Duty::Notice => (Urgency::Routine, None),
            _ => {
                let due = by.map_or(self.deadline, |by| by.min(self.deadline));
                (self.urgency(), Some(due))
            }
        };
        CaseTask {
            request: Some(self.of),
            ..CaseTask::new(duty, urgency, due)
        }
    }

    fn task_for(&self, step: &PendingStep) -> Option<CaseTask> {
        let mut task = match (TaskKind::for_step(step), step) {
            (Some((TaskKind::Correction, by)), _) if self.lacks_findings => {
                self.task(Duty::Findings, by.map(|by| by.0))
            }
            (Some((kind, by)), _) => self.task(kind.into(), by.map(|by| by.0)),
            (_, PendingStep::Comparison) if self.unsent != Some(false) => {
                self.task(Duty::Compare, None)
            }
            (_, PendingStep::Action(Awaited::Assessment(..))) => self.task(Duty::Check, None),
            (_, PendingStep::Action(Awaited::Approvals(role, more))) => {
                let duty = match role {
                    Role::Workflow => Duty::ApproveWorkflow,
                    Role::LegalReview => Duty::ApproveLegal,
                };

                CaseTask {
                    approvals: Some(*more),
                    ..self.task(duty, None)
                }
            }
            (_, PendingStep::Action(Awaited::Releases(..))) => self.task(Duty::Release, None),
            (_, PendingStep::Action(Awaited::Notice)) => self.task(Duty::Notice, None),
            _ => return None,
        };

        task.step = Some(step.clone());
        Some(task)
    }
}

/// Lists a request's tasks, with each duty at most once. The first is the one to do next.
pub fn request_tasks(request: &RequestStanding, now: Timestamp) -> Vec<CaseTask> {
    if request.is_wrongly_entered && !request.state.is_end() {
        return vec![request.task(Duty::EnterAgain, None)];
    }

    let after_review = request.duty_after_review(now);
    let mut tasks = Vec::from_iter(after_review.map(|duty| request.task(duty, None)));
    for step in &request.steps {
        if let Some(task) = request.task_for(step)
            && tasks.iter().all(|known| known.duty != task.duty)
        {
            tasks.push(task);
        }
    }

    tasks.sort_by_key(|task| task.duty.precedence());
    tasks
}

/// Returns the rules under which approvers found the request incomplete.
pub fn open_rules(detail: &RequestDetail) -> impl Iterator<Item = RuleId> {
    detail
        .case
        .iter()
        .flat_map(|case| &case.assessments)
        .filter(|said| said.disposition == "incomplete")
        .filter_map(|said| said.rule.as_ref()?.parse::<RuleId>().ok())
}

//! Describes where a request stands for one reader: its label, its deadline, and its tasks with the
//! people who must do them. `bailiwick_casework::tasks` decides what the tasks are.

use bailiwick_answer::Language;
use bailiwick_api::desk::RequestDetail;
use bailiwick_api::queue::QueueEntry;
use bailiwick_casework::tasks::{Actor, CaseTask, CaseTasks, Duty, RequestStanding, request_tasks};
use bailiwick_daemon::clock;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::case::{Awaited, PendingStep};
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Name, RequestState, Slot, Timestamp};

use crate::moments;
use crate::texts::confirmation;
use crate::visit::Visit;
use crate::words::desk::tables;
use crate::words::office::{mail, user_notice};
use crate::words::{arrival, case, cases, codes, desk, rules, todo};

/// The person who reads a page, and the time at which they read it.
#[derive(Clone, Copy)]
pub(crate) struct Reader<'a> {
    language: Language,
    person: &'a Name,
    is_clerk: bool,
    /// Whether this console can have records opened.
    has_answers: bool,
    /// The person's seat on the rights panel of the request's jurisdiction.
    seat: Option<Slot>,
    now: Timestamp,
}

impl<'a> Reader<'a> {
    pub(crate) fn new(visit: &'a Visit, seat: Option<Slot>) -> Self {
        Self {
            language: visit.language,
            person: &visit.person,
            is_clerk: visit.is_clerk() && visit.console.config.serves == crate::Serves::Desk,
            has_answers: visit.console.packages.is_some(),
            seat,
            now: clock::now(),
        }
    }
}

/// The facts from which a request's status follows.
pub(crate) struct RequestFacts<'a> {
    standing: RequestStanding,
    count: u32,
    /// The whole request. An entry of the reviewers' queue lacks it.
    whole: Option<&'a RequestDetail>,
}

impl<'a> From<&'a RequestDetail> for RequestFacts<'a> {
    fn from(detail: &'a RequestDetail) -> Self {
        Self {
            standing: detail.into(),
            count: detail.count,
            whole: Some(detail),
        }
    }
}

impl<'a> From<&'a QueueEntry> for RequestFacts<'a> {
    fn from(entry: &'a QueueEntry) -> Self {
        Self {
            standing: entry.into(),
            count: entry.count,
            whole: None,
        }
    }
}

/// A task, described for one reader.
pub(crate) struct NextStep {
    pub(crate) duty: Duty,
    pub(crate) name: &'static str,
    /// The person or body that must act.
    pub(crate) in_charge: String,
    pub(crate) due: Option<Deadline>,
    /// Whether the step is on the reader's to-do list. All clerks share one list.
    pub(crate) is_yours: bool,
    /// Whether the reader can take the step. Only the clerk who entered a request can sign its
    /// transcription, and only a different person can check it with the authority or the original.
    pub(crate) can_take: bool,
    /// Whether the reader has decided for the rights panel, and its other members have not.
    pub(crate) has_decided: bool,
    /// The request's own step from which this one comes, if any.
    pub(crate) awaited: Option<PendingStep>,
}

impl NextStep {
    /// `request` is the request that the task is about, if the reader has all of it.
    pub(crate) fn new(
        reader: &Reader<'_>,
        task: &CaseTask,
        request: Option<&RequestDetail>,
    ) -> Self {
        let language = reader.language;
        let duty = task.duty;
        let has_entered = request.is_some_and(|request| request.entered_by == *reader.person);
        let may_decide = duty == Duty::Panel && request.is_some() && !has_entered;
        let seat = if may_decide { reader.seat } else { None };
        let has_decided = request
            .and_then(|request| request.case.as_ref())
            .is_some_and(|case| {
                case.panel
                    .iter()
                    .any(|decision| Some(decision.seat) == seat)
            });

        let is_yours = match duty {
            Duty::Panel => seat.is_some() && !has_decided,
            Duty::Open => reader.is_clerk && reader.has_answers,
            _ => reader.is_clerk && duty.actor() == Actor::Clerk,
        };

        // The recipient opens the records or runs the search outside this console.
        let recipient = request.map(|request| request.recipient.to_string());
        let is_recipients = !is_yours && matches!(duty, Duty::Open | Duty::Find);
        Self {
            duty,
            name: match seat {
                Some(_) => tables::panel_task(language, has_decided),
                None if is_recipients => language.of(cases::RECIPIENT_TASK),
                None => duty_name(language, duty),
            },
            in_charge: match recipient {
                Some(recipient) if is_recipients => recipient,
                _ if is_yours && duty == Duty::Panel => reader.person.to_string(),
                _ => in_charge(language, task, request),
            },
            due: task
                .due
                .map(|due| Deadline::new(language, due.0, reader.now)),
            is_yours,
            can_take: is_yours
                && match duty {
                    Duty::Transcription => has_entered,
                    Duty::CallBack | Duty::Compare => !has_entered,
                    _ => true,
                },
            has_decided,
            awaited: task.step.clone(),
        }
    }

    /// Gives `assignee` the step, if it would otherwise fall to the clerk who entered the request.
    pub(crate) fn assign(&mut self, assignee: Option<&Name>) {
        let is_recipients = !self.is_yours && matches!(self.duty, Duty::Open | Duty::Find);
        if let Some(assignee) = assignee
            && self.duty.can_be_assigned()
            && !is_recipients
        {
            self.in_charge = assignee.to_string();
        }
    }
}

/// Returns whether a duty needs the records. It then needs the recipient, and must wait while they
/// are held back.
pub(crate) fn uses_records(duty: Duty) -> bool {
    matches!(duty, Duty::Find | Duty::Open | Duty::Send)
}

pub(crate) fn duty_name(language: Language, duty: Duty) -> &'static str {
    language.of(match duty {
        Duty::ReadMessage => todo::READ_MESSAGE,
        Duty::CheckRestored => todo::CHECK_RESTORED,
        Duty::MailFailed => todo::MAIL_FAILED,
        Duty::SortMail => mail::SORT,
        Duty::Enter => arrival::TO_ENTER,
        Duty::Preserve => arrival::TO_PRESERVE,
        Duty::ConfirmHolds => confirmation::TITLE,
        Duty::Open => desk::OPEN_ANSWER,
        Duty::Find => desk::FIND,
        Duty::Send => desk::SEND_ANSWER,
        Duty::GivePassphrase => mail::CALL,
        Duty::EnterAgain => desk::ENTER_AGAIN,
        Duty::Missed => cases::MISSED_TASK,
        Duty::Findings => desk::FINDINGS,
        Duty::Compare => arrival::COMPARE,
        Duty::Check => cases::CHECK_TASK,
        Duty::ApproveWorkflow | Duty::ApproveLegal => cases::APPROVE_TASK,
        Duty::Release => cases::RELEASE_TASK,
        Duty::Notice => cases::NOTICE_TASK,
        Duty::TellUsers => user_notice::TELL,
        Duty::ChaseNotice => user_notice::CHASE,
        Duty::SettleNotice => user_notice::SETTLE,
        Duty::CallBack
        | Duty::Correction
        | Duty::Signature
        | Duty::Notification
        | Duty::Clearance
        | Duty::Panel
        | Duty::Validation
        | Duty::Letter
        | Duty::Transcription => {
            return duty.kind().map_or("", |kind| tables::task(language, kind));
        }
    })
}

fn in_charge(language: Language, task: &CaseTask, request: Option<&RequestDetail>) -> String {
    match (task.duty.actor(), request) {
        (Actor::Panel, _) => language.of(desk::PANEL).to_owned(),
        (Actor::Servers, _) => language.of(cases::SERVERS).to_owned(),
        (Actor::Reviewers(role), _) => {
            let more = task.approvals.unwrap_or_default();
            let needed = case::needed(language, codes::committee(language, role), more);
            needed.trim_end_matches('.').to_owned()
        }
        (_, None) => language.of(cases::ANY_CLERK).to_owned(),
        (_, Some(request)) if matches!(task.duty, Duty::CallBack | Duty::Compare) => {
            cases::colleague_of(language, request.entered_by.as_str())
        }
        (_, Some(request)) => request.entered_by.to_string(),
    }
}

/// A deadline, formatted for display.
#[derive(Clone)]
pub(crate) struct Deadline {
    pub(crate) instant: Timestamp,
    pub(crate) text: String,
    pub(crate) left: String,
    pub(crate) is_overdue: bool,
}

impl Deadline {
    pub(crate) fn new(language: Language, instant: Timestamp, now: Timestamp) -> Self {
        Self {
            instant,
            text: moments::at(language, instant),
            left: moments::time_left(language, instant, now),
            is_overdue: instant <= now,
        }
    }
}

/// Where a request stands, for one reader.
pub(crate) struct RequestStatus {
    pub(crate) state: codes::State,
    /// A sentence with the reason for a refusal.
    pub(crate) reason: Option<String>,
    pub(crate) is_emergency: bool,
    /// Whether the request has been stopped, or was not opened in time.
    has_failed: bool,
    /// The legal deadline, for as long as the authority is known to wait for an answer.
    pub(crate) due: Option<Deadline>,
    /// The words that precede the deadline.
    pub(crate) due_label: &'static str,
    /// The next steps, the reader's own first.
    pub(crate) steps: Vec<NextStep>,
}

impl RequestStatus {
    pub(crate) fn new<'a>(reader: &Reader<'_>, request: impl Into<RequestFacts<'a>>) -> Self {
        let detail: &RequestFacts<'a> = &request.into();
        let language = reader.language;
        let standing = &detail.standing;
        let mut steps: Vec<NextStep> = request_tasks(standing, reader.now)
            .iter()
            .map(|task| NextStep::new(reader, task, detail.whole))
            .collect();
        steps.sort_by_key(|step| !step.is_yours);

        let refusal = match detail.whole {
            Some(whole) if shown_state(detail) == RequestState::Refused => {
                rules::refusal_of_request(language, whole)
            }
            _ => None,
        };

        Self {
            state: label(reader, detail),
            reason: refusal.map(|reason| cases::refusal_reason(language, &reason)),
            is_emergency: standing.is_emergency,
            has_failed: standing.is_missed(reader.now) || is_failure(shown_state(detail)),
            due: standing
                .is_awaited(reader.now)
                .then(|| Deadline::new(language, standing.deadline, reader.now)),
            due_label: if standing.state.is_pending() {
                language.of(case::DUE)
            } else {
                language.of(desk::ANSWER_DUE)
            },
            steps,
        }
    }

    /// Describes a request with the steps that the desk lists for it in its `case`. Those differ
    /// from its own if the order has been changed, or if another part sends the answer.
    pub(crate) fn in_case(
        reader: &Reader<'_>,
        detail: &RequestDetail,
        case: Option<&CaseTasks>,
    ) -> Self {
        let alone = Self::new(reader, detail);
        let Some(case) = case else {
            return alone;
        };

        // The desk does not send the step of the vaults from which a task comes.
        let describe = |task: &CaseTask| {
            let same = alone.steps.iter().find(|step| step.duty == task.duty);
            NextStep {
                awaited: same.and_then(|step| step.awaited.clone()),
                ..NextStep::new(reader, task, Some(detail))
            }
        };
        let mut steps: Vec<NextStep> = case
            .tasks
            .iter()
            .filter(|task| {
                task.request
                    .is_some_and(|request_ref| request_ref.request == detail.id)
            })
            .map(describe)
            .collect();
        steps.sort_by_key(|step| !step.is_yours);

        Self { steps, ..alone }
    }

    /// Returns whether one of the reader's own steps is `duty`.
    pub(crate) fn asks(&self, duty: Duty) -> bool {
        self.steps
            .iter()
            .any(|step| step.is_yours && step.duty == duty)
    }

    /// Returns the CSS class of a banner that confirms an action. It is green only if the request
    /// has not failed.
    pub(crate) fn banner(&self) -> &'static str {
        if self.has_failed {
            "done neutral"
        } else {
            "done"
        }
    }
}

fn is_failure(state: RequestState) -> bool {
    use RequestState::{Failed, Lapsed, Recalled, Refused, Withdrawn};
    matches!(state, Refused | Recalled | Lapsed | Withdrawn | Failed)
}

/// Returns whether a request was refused although no approver, reviewer or panel member has refused
/// its order.
fn is_refused_by_vaults(detail: &RequestDetail) -> bool {
    let code = Some(RefusalCode::InsufficientInformation.as_str());
    let reviews = detail.decisions.iter().map(|said| Some(&*said.decision));
    let mut decisions = reviews.chain(detail.case.iter().flat_map(|case| {
        let rules = case.assessments.iter().map(|said| said.code.as_deref());
        rules.chain(case.panel.iter().map(|vote| Some(&*vote.decision)))
    }));
    detail.refusal.as_deref() == code && decisions.all(|decision| decision != code)
}

/// Returns the state whose name is displayed. The vaults refuse a search that can examine no
/// records, but that is not a refusal of the order.
fn shown_state(detail: &RequestFacts<'_>) -> RequestState {
    match (detail.standing.purpose, detail.standing.state) {
        (Purpose::Search, RequestState::Refused)
            if detail.count == 0 && detail.whole.is_none_or(is_refused_by_vaults) =>
        {
            RequestState::NoData
        }
        // The case is not closed for the desk until its answer has been sent.
        (_, RequestState::Closed) if detail.standing.unsent == Some(true) => {
            RequestState::Delivered
        }
        // The vaults keep this state while the approvers check a new statement.
        (_, RequestState::Incomplete) if detail.standing.steps.iter().any(is_check) => {
            RequestState::Triage
        }
        (_, state) => state,
    }
}

fn is_check(step: &PendingStep) -> bool {
    matches!(step, PendingStep::Action(Awaited::Assessment(..)))
}

fn label(reader: &Reader<'_>, detail: &RequestFacts<'_>) -> codes::State {
    let state = shown_state(detail);
    let standing = &detail.standing;
    let is_sent = standing.unsent == Some(false) && standing.purpose != Purpose::Search;
    let (name, meaning, colour) = match state {
        _ if standing.is_missed(reader.now) => (
            reader.language.of(cases::MISSED),
            reader.language.of(cases::MISSED_MEANING),
            "no",
        ),
        _ if standing.is_wrongly_entered && !state.is_end() => (
            reader.language.of(cases::VOIDED),
            reader.language.of(cases::VOIDED_MEANING),
            "open",
        ),
        RequestState::Refused if standing.is_wrongly_entered => (
            reader.language.of(cases::WRONGLY_ENTERED),
            reader.language.of(cases::WRONGLY_ENTERED_MEANING),
            "no",
        ),
        RequestState::Delivered if is_sent => (
            reader.language.of(cases::ANSWER_SENT),
            reader.language.of(cases::ANSWER_SENT_MEANING),
            "yes",
        ),
        _ => return codes::state_of(reader.language, standing.purpose, state),
    };

    codes::State {
        name,
        meaning,
        colour,
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::case::Correction;
    use bailiwick_types::Role;

    use super::*;
    use crate::testing::{name, request};

    fn clerk(person: &Name, now: Timestamp) -> Reader<'_> {
        Reader {
            language: Language::English,
            person,
            is_clerk: true,
            has_answers: true,
            seat: None,
            now,
        }
    }

    /// Returns the label and a clerk's own steps for a request in a state.
    fn label_and_steps(
        state: RequestState,
        unsent: Option<bool>,
        is_late: bool,
    ) -> (&'static str, Vec<Duty>) {
        let detail = RequestDetail {
            state,
            unsent,
            waits_for: Vec::new(),
            ..request()
        };
        let now = if is_late {
            detail.lapses
        } else {
            detail.received_at
        };

        let standing = RequestStatus::new(&clerk(&name("mila"), now.0), &detail);
        let has_work = state.is_open() || !standing.steps.is_empty();
        assert_eq!(standing.due.is_some(), has_work, "{state}: the deadline");

        let own = standing.steps.iter().filter(|step| step.is_yours);
        (standing.state.name, own.map(|step| step.duty).collect())
    }

    #[test]
    fn a_label_says_only_what_has_happened() {
        use RequestState::{Closed, Delivered, Disclosed, Refused, Releasing};

        let letter = Duty::Letter;
        for (state, unsent, is_late, label, duty) in [
            (Releasing, Some(true), false, "Being released", None),
            (
                Disclosed,
                Some(true),
                false,
                "Ready to open",
                Some(Duty::Open),
            ),
            (
                Disclosed,
                Some(true),
                true,
                "Not opened in time",
                Some(Duty::Missed),
            ),
            (Disclosed, Some(false), true, "Not opened in time", None),
            (
                Delivered,
                Some(true),
                false,
                "Records opened",
                Some(Duty::Send),
            ),
            (Delivered, None, false, "Records opened", None),
            (Delivered, Some(false), true, "Answer sent", None),
            (
                Closed,
                Some(true),
                false,
                "Records opened",
                Some(Duty::Send),
            ),
            (Closed, Some(false), false, "Closed", None),
            (Refused, Some(true), false, "Refused", Some(letter)),
            (Refused, Some(false), false, "Refused", None),
        ] {
            let expected = (label, Vec::from_iter(duty));
            assert_eq!(
                label_and_steps(state, unsent, is_late),
                expected,
                "{state} {unsent:?}"
            );
        }
    }

    #[test]
    fn an_unsent_reply_has_one_task_in_every_final_state() {
        for state in RequestState::ALL {
            let needs_reply = !state.is_open()
                && !matches!(state, RequestState::Withdrawn | RequestState::Recalled);
            for is_late in [false, true] {
                let (_, duties) = label_and_steps(state, Some(true), is_late);
                assert_eq!(duties.len(), usize::from(needs_reply), "{state}");
                let (_, duties) = label_and_steps(state, Some(false), true);
                assert_eq!(duties, [], "{state}");
            }
        }
    }

    #[test]
    fn a_call_back_is_for_a_colleague_and_due_with_the_request() {
        let detail = RequestDetail {
            state: RequestState::Incomplete,
            waits_for: bailiwick_api::compat::waits_for(&[PendingStep::Correction(
                Correction::CallBack(name("clerk-1")),
                Timestamp::parse_rfc3339("2026-12-20T09:00:00Z").expect("a time"),
            )]),
            ..request()
        };
        let standing = RequestStatus::new(&clerk(&name("mila"), detail.received_at.0), &detail);
        let step = &standing.steps[0];
        assert_eq!(step.in_charge, "A colleague of clerk-1");
        let due = step.due.as_ref().map(|due| due.text.as_str());
        assert_eq!(due, Some("3 Dec 2026, 09:00 UTC"));
    }

    #[test]
    fn a_request_is_not_called_incomplete_while_a_new_statement_is_checked() {
        let mut detail = RequestDetail {
            state: RequestState::Incomplete,
            ..request()
        };
        let slot = Slot::new(1).expect("a slot");
        detail.set_steps(&[Awaited::Assessment(Role::Workflow, slot).into()]);
        let standing = RequestStatus::new(&clerk(&name("mila"), detail.received_at.0), &detail);
        assert_eq!(standing.state.name, "Being checked");
    }

    #[test]
    fn a_refusal_without_agreed_terms_is_due_when_the_desk_says() {
        let plain = request();
        let detail = RequestDetail {
            state: RequestState::Refused,
            unsent: Some(true),
            reply_due: plain.case.as_ref().and_then(|case| case.due),
            case: None,
            ..plain
        };
        let standing = RequestStatus::new(&clerk(&name("mila"), detail.received_at.0), &detail);
        for due in [&standing.due, &standing.steps[0].due] {
            let due = due.as_ref().map(|due| due.text.as_str());
            assert_eq!(due, Some("3 Dec 2026, 09:00 UTC"));
        }
    }
}

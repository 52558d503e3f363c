//! Works out where a request stands: its label, its deadline, and the next steps with the people
//! who must take them. The to-do list, the reviewers' queue, the list of cases and the case pages
//! all show this one result, so they cannot contradict each other.

use bailiwick_answer::Language;
use bailiwick_api::desk::{RequestDetail, TaskKind};
use bailiwick_api::queue::QueueEntry;
use bailiwick_envelope::case::{Awaited, PendingStep};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::RuleId;
use bailiwick_service::clock;
use bailiwick_types::{Name, RequestState, Role, Slot, Timestamp};

use crate::moments;
use crate::visit::Visit;
use crate::words::desk::tables;
use crate::words::{arrival, case, cases, codes, desk, rules};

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

/// The facts from which a request's standing follows.
pub(crate) struct RequestFacts<'a> {
    state: RequestState,
    purpose: Purpose,
    count: u32,
    /// The legal deadline.
    deadline: Timestamp,
    lapses: Timestamp,
    is_emergency: bool,
    steps: Vec<PendingStep>,
    unsent: Option<bool>,
    is_wrongly_entered: bool,
    /// The whole request. An entry of the reviewers' queue lacks it.
    whole: Option<&'a RequestDetail>,
}

impl<'a> From<&'a RequestDetail> for RequestFacts<'a> {
    fn from(detail: &'a RequestDetail) -> Self {
        let case = detail.case.as_ref();
        Self {
            state: detail.state,
            purpose: detail.purpose,
            count: detail.count,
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
            whole: Some(detail),
        }
    }
}

impl<'a> From<&'a QueueEntry> for RequestFacts<'a> {
    fn from(entry: &'a QueueEntry) -> Self {
        Self {
            state: entry.state,
            purpose: entry.purpose,
            count: entry.count,
            deadline: entry.due.0,
            lapses: entry.lapses.0,
            is_emergency: entry.priority == Some(TicketPriority::Emergency),
            steps: entry.steps(),
            unsent: None,
            is_wrongly_entered: false,
            whole: None,
        }
    }
}

/// Something that must happen before a request is finished.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Duty {
    /// A clerk opens the records.
    Open,
    /// A clerk has the search run, and enters the order for the subjects found.
    Find,
    /// A clerk sends the answer.
    Send,
    /// A clerk enters the order again, because the approvers refused how it was entered.
    EnterAgain,
    /// A clerk deals with a request that expired before its records were opened.
    Missed,
    /// A clerk answers a question that was left open when the order was entered.
    Findings,
    /// A second clerk compares the order of a request without records with its original.
    Compare,
    /// A call, letter or notification, or a decision of the rights panel that is not the reader's.
    Task(TaskKind),
    /// The reader decides for the rights panel.
    Decide,
    /// The reader has decided for the rights panel, and its other members have not.
    Decided,
    /// The approvers check the order against the rules.
    Check,
    /// This many more reviewers of a committee approve.
    Approve(Role, u8),
    /// The approvers release their shares.
    Release,
    /// The recipient opens the records or runs the search, outside this console.
    Recipient,
    /// The provider informs the user.
    Notice,
}

impl Duty {
    /// Returns whether the request waits for the rights panel.
    pub(crate) fn is_panel(self) -> bool {
        matches!(
            self,
            Self::Task(TaskKind::Panel) | Self::Decide | Self::Decided
        )
    }

    /// Returns whether the duty moves to another clerk when the case is handed over. The clerk who
    /// entered a request must still sign its transcription.
    pub(crate) fn can_be_assigned(self) -> bool {
        match self {
            Self::Task(TaskKind::Panel | TaskKind::CallBack | TaskKind::Transcription)
            | Self::Compare
            | Self::Decide
            | Self::Decided
            | Self::Check
            | Self::Approve(..)
            | Self::Release
            | Self::Recipient => false,
            Self::Open
            | Self::Find
            | Self::Send
            | Self::EnterAgain
            | Self::Missed
            | Self::Findings
            | Self::Task(_)
            | Self::Notice => true,
        }
    }

    /// Returns whether the duty is only to send the authority an answer or a letter.
    pub(crate) fn is_reply(self) -> bool {
        matches!(self, Self::Send | Self::Task(TaskKind::Letter))
    }

    fn name(self, language: Language) -> &'static str {
        match self {
            Self::Open => language.of(desk::OPEN_ANSWER),
            Self::Find => language.of(desk::FIND),
            Self::Send => language.of(desk::SEND_ANSWER),
            Self::EnterAgain => language.of(desk::ENTER_AGAIN),
            Self::Missed => language.of(cases::MISSED_TASK),
            Self::Findings => language.of(desk::FINDINGS),
            Self::Compare => language.of(arrival::COMPARE),
            Self::Task(kind) => tables::task(language, kind),
            Self::Decide => tables::panel_task(language, false),
            Self::Decided => tables::panel_task(language, true),
            Self::Check => language.of(cases::CHECK_TASK),
            Self::Approve(..) => language.of(cases::APPROVE_TASK),
            Self::Release => language.of(cases::RELEASE_TASK),
            Self::Recipient => language.of(cases::RECIPIENT_TASK),
            Self::Notice => language.of(cases::NOTICE_TASK),
        }
    }
}

/// One of a request's next steps.
pub(crate) struct NextStep {
    pub(crate) duty: Duty,
    pub(crate) name: &'static str,
    /// The person or body that must act.
    pub(crate) in_charge: String,
    pub(crate) due: Option<Deadline>,
    /// Whether the step is on the reader's to-do list.
    pub(crate) is_yours: bool,
    /// The request's own step from which this one comes, if any.
    pub(crate) awaited: Option<PendingStep>,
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
        let deadline = detail.deadline;
        let remaining = duty_after_review(reader, detail);
        let is_waiting = detail.state.is_open() || remaining.is_some();
        let after_review = remaining.map(|duty| (duty, None, None));
        let awaited = detail.steps.iter().filter_map(|step| {
            let (duty, by) = awaited_duty(reader, detail, step)?;
            Some((duty, by, Some(step)))
        });
        let mut steps: Vec<NextStep> = Vec::new();
        for (duty, by, step) in after_review.into_iter().chain(awaited) {
            if steps.iter().any(|known| known.duty == duty) {
                continue;
            }
            let due = match duty {
                // The provider's own deadline does not shorten another authority's time.
                Duty::Task(TaskKind::Clearance | TaskKind::Validation) => by,
                Duty::Notice => None,
                _ => Some(by.map_or(deadline, |by| by.min(deadline))),
            };
            steps.push(NextStep {
                duty,
                name: duty.name(language),
                in_charge: in_charge(reader, detail, duty),
                due: due.map(|due| Deadline::new(language, due, reader.now)),
                is_yours: is_yours(reader, duty),
                awaited: step.cloned(),
            });
        }
        steps.sort_by_key(|step| !step.is_yours);
        Self {
            state: label(reader, detail),
            reason: detail
                .whole
                .filter(|_| shown_state(detail) == RequestState::Refused)
                .and_then(|whole| rules::refusal_of_request(language, whole))
                .map(|reason| cases::refusal_reason(language, reason)),
            is_emergency: detail.is_emergency,
            due: is_waiting.then(|| Deadline::new(language, deadline, reader.now)),
            due_label: if detail.state.is_pending() {
                language.of(case::DUE)
            } else {
                language.of(desk::ANSWER_DUE)
            },
            steps,
        }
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
        match self.state.colour {
            "no" => "done neutral",
            _ => "done",
        }
    }
}

/// Returns whether a request's records were released, but not opened before it expired.
fn is_missed(detail: &RequestFacts<'_>, now: Timestamp) -> bool {
    detail.state == RequestState::Disclosed && detail.lapses <= now
}

/// Returns the state whose name is displayed. The vaults refuse a search that can examine no
/// records, but that is not a refusal of the order.
fn shown_state(detail: &RequestFacts<'_>) -> RequestState {
    match (detail.purpose, detail.state) {
        (Purpose::Search, RequestState::Refused) if detail.count == 0 => RequestState::NoData,
        // The case is not closed for the desk until its answer has been sent.
        (_, RequestState::Closed) if detail.unsent == Some(true) => RequestState::Delivered,
        (_, state) => state,
    }
}

fn label(reader: &Reader<'_>, detail: &RequestFacts<'_>) -> codes::State {
    let state = shown_state(detail);
    let is_sent = detail.unsent == Some(false) && detail.purpose != Purpose::Search;
    let (name, meaning, colour) = match state {
        _ if is_missed(detail, reader.now) => (
            reader.language.of(cases::MISSED),
            reader.language.of(cases::MISSED_MEANING),
            "no",
        ),
        RequestState::Refused if detail.is_wrongly_entered => (
            reader.language.of(cases::WRONGLY_ENTERED),
            reader.language.of(cases::WRONGLY_ENTERED_MEANING),
            "no",
        ),
        RequestState::Delivered if is_sent => (
            reader.language.of(cases::ANSWER_SENT),
            reader.language.of(cases::ANSWER_SENT_MEANING),
            "yes",
        ),
        _ => return codes::state_of(reader.language, detail.purpose, state),
    };
    codes::State {
        name,
        meaning,
        colour,
    }
}

/// Returns the work that remains on a request after it was released or has ended.
fn duty_after_review(reader: &Reader<'_>, detail: &RequestFacts<'_>) -> Option<Duty> {
    let is_search = detail.purpose == Purpose::Search;
    let is_unsent = detail.unsent == Some(true);
    match detail.state {
        _ if is_missed(detail, reader.now) => is_unsent.then_some(Duty::Missed),
        RequestState::Disclosed if reader.is_clerk && is_search => Some(Duty::Find),
        RequestState::Disclosed if reader.is_clerk && reader.has_answers => Some(Duty::Open),
        RequestState::Disclosed => Some(Duty::Recipient),
        _ if !is_unsent => None,
        RequestState::Delivered | RequestState::Closed if is_search => Some(Duty::Find),
        RequestState::Delivered | RequestState::Closed => Some(Duty::Send),
        RequestState::Refused if detail.is_wrongly_entered => Some(Duty::EnterAgain),
        RequestState::Refused | RequestState::NoData | RequestState::Lapsed => {
            Some(Duty::Task(TaskKind::Letter))
        }
        _ => None,
    }
}

/// Translates one of a request's steps into a duty and its own deadline.
fn awaited_duty(
    reader: &Reader<'_>,
    detail: &RequestFacts<'_>,
    step: &PendingStep,
) -> Option<(Duty, Option<Timestamp>)> {
    if *step == PendingStep::Comparison {
        return (detail.unsent != Some(false)).then_some((Duty::Compare, None));
    }
    if let Some((kind, by)) = TaskKind::for_step(step) {
        let whole = detail.whole;
        let seat = reader
            .seat
            .filter(|_| whole.is_some_and(|whole| whole.entered_by != *reader.person));
        let duty = match (kind, seat) {
            (TaskKind::Correction, _)
                if whole
                    .into_iter()
                    .flat_map(open_rules)
                    .any(|rule| rule.finding().is_some()) =>
            {
                Duty::Findings
            }
            (TaskKind::Panel, Some(seat)) => {
                let mut decided = whole
                    .iter()
                    .flat_map(|whole| &whole.case)
                    .flat_map(|case| &case.panel);
                if decided.any(|decision| decision.seat == seat) {
                    Duty::Decided
                } else {
                    Duty::Decide
                }
            }
            _ => Duty::Task(kind),
        };
        return Some((duty, by.map(|by| by.0)));
    }
    let PendingStep::Action(action) = *step else {
        return None;
    };
    let duty = match action {
        Awaited::Assessment(..) => Duty::Check,
        Awaited::Approvals(role, more) => Duty::Approve(role, more),
        Awaited::Releases(..) => Duty::Release,
        Awaited::Notice => Duty::Notice,
        _ => return None,
    };
    Some((duty, None))
}

/// Returns the rules under which approvers found the request incomplete.
pub(crate) fn open_rules(detail: &RequestDetail) -> impl Iterator<Item = RuleId> {
    detail
        .case
        .iter()
        .flat_map(|case| &case.assessments)
        .filter(|said| said.disposition == "incomplete")
        .filter_map(|said| said.rule.as_ref()?.parse::<RuleId>().ok())
}

/// Returns whether a duty is on the reader's to-do list. All clerks share one list.
fn is_yours(reader: &Reader<'_>, duty: Duty) -> bool {
    match duty {
        Duty::Decide => true,
        Duty::Task(TaskKind::Panel) => false,
        Duty::Open
        | Duty::Find
        | Duty::Send
        | Duty::EnterAgain
        | Duty::Missed
        | Duty::Findings
        | Duty::Compare
        | Duty::Task(_) => reader.is_clerk,
        Duty::Decided
        | Duty::Check
        | Duty::Approve(..)
        | Duty::Release
        | Duty::Recipient
        | Duty::Notice => false,
    }
}

fn in_charge(reader: &Reader<'_>, detail: &RequestFacts<'_>, duty: Duty) -> String {
    let language = reader.language;
    match (duty, detail.whole) {
        (Duty::Task(TaskKind::Panel) | Duty::Decided, _) => language.of(desk::PANEL).to_owned(),
        (Duty::Decide, _) => reader.person.to_string(),
        (Duty::Check | Duty::Release, _) => language.of(cases::SERVERS).to_owned(),
        (Duty::Approve(role, more), _) => {
            let needed = case::needed(language, codes::committee(language, role), more);
            needed.trim_end_matches('.').to_owned()
        }
        (_, None) => language.of(cases::ANY_CLERK).to_owned(),
        (Duty::Task(TaskKind::CallBack) | Duty::Compare, Some(whole)) => {
            cases::colleague_of(language, whole.entered_by.as_str())
        }
        (Duty::Recipient, Some(whole)) => whole.recipient.to_string(),
        (_, Some(whole)) => whole.entered_by.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::case::Correction;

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
        let letter = Duty::Task(TaskKind::Letter);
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

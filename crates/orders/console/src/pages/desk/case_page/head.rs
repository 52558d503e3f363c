//! Builds the top of a case's page: its name, its one number, its state and its deadline.

use bailiwick_api::desk::ArrivalDetail;
use bailiwick_casework::tasks::{CaseTasks, Duty, Phase};
use bailiwick_daemon::clock;
use bailiwick_types::Digest;

use super::part::ShownRequest;
use super::parts::WholeCase;
use crate::pages::case::facts::{Value, instant};
use crate::pages::cases::case_number;
use crate::pages::desk::fields::local;
use crate::pages::desk::office::messages::Messages;
use crate::pages::sign::confirmation_texts;
use crate::pages::standing::{Deadline, uses_records};
use crate::session::PreviousCase;
use crate::visit::Visit;
use crate::words::Text;
use crate::words::codes::State;
use crate::words::{case_page as w, cases, office, queue};

/// What the order's form tells the page around it.
pub(in crate::pages::desk) struct OrderHead {
    pub(in crate::pages::desk) title: String,
    pub(in crate::pages::desk) arrival: Option<ArrivalDetail>,
    pub(in crate::pages::desk) is_emergency: bool,
    /// The end of the order's validity, if that is before the deadline.
    pub(in crate::pages::desk) expires: Option<Value>,
    pub(in crate::pages::desk) has_original: bool,
    /// Whether the form has something that the order's requests lack, such as a correction or the
    /// result of a search.
    pub(in crate::pages::desk) is_changed: bool,
}

/// The data for the top of `templates/desk/case.html`.
pub(super) struct CaseHead {
    /// The heading and text of the confirmation that is shown after the visitor has signed.
    pub(super) logged: Option<[&'static str; 2]>,
    /// The case for which the visitor has just signed, if this one opened after it.
    pub(super) previous: Option<PreviousCase>,
    pub(super) title: String,
    pub(super) number: String,
    pub(super) state: State,
    /// Whether that is the state of the case's only request, which says more than its phase.
    is_state_of_request: bool,
    /// Whether the order or the shown request has ended without records.
    pub(super) is_stopped: bool,
    /// A sentence with the reason for a refusal.
    pub(super) reason: Option<String>,
    pub(super) emergency: Option<&'static str>,
    pub(super) arrived: Option<Value>,
    pub(super) due: Option<Deadline>,
    /// The end of the order's validity, if that is before the deadline.
    pub(super) expires: Option<String>,
    /// The clerk who entered the request, if nobody can take the case.
    pub(super) clerk: Option<String>,
    /// The time of arrival as the value of a form field, if it can still be corrected.
    pub(super) correctable_time: Option<String>,
    /// Whether the case is a preservation whose confirmation can be sent again.
    pub(super) can_confirm_holds: bool,
}

fn badge(visit: &Visit, name: Text, meaning: Option<Text>, colour: &'static str) -> State {
    State {
        name: visit.say(name),
        meaning: meaning.map_or("", |meaning| visit.say(meaning)),
        colour,
    }
}

/// Describes a case's phase. `has_sent` says whether an answer has left, because a case can also
/// end without one.
pub(super) fn phase_badge(visit: &Visit, phase: Phase, has_sent: bool) -> State {
    match phase {
        Phase::Unread | Phase::ToType => badge(visit, w::RECEIVED, None, "open"),
        Phase::Cleared => badge(visit, w::RELEASED, Some(w::RELEASED_MEANING), "yes"),
        Phase::ToSend => badge(visit, w::TO_SEND, Some(w::TO_SEND_MEANING), "yes"),
        Phase::Sent if has_sent => {
            badge(visit, cases::ANSWER_SENT, Some(w::ANSWERED_MEANING), "yes")
        }
        Phase::Sent | Phase::Message | Phase::Closed => {
            badge(visit, cases::CLOSED_ARRIVAL, None, "")
        }
        Phase::Withdrawn => badge(
            visit,
            office::mail::STATE_WITHDRAWN,
            Some(office::mail::WITHDRAWN),
            "no",
        ),
        Phase::Entering | Phase::Checking => in_progress(visit),
    }
}

pub(super) fn held_back_badge(visit: &Visit) -> State {
    badge(visit, w::HELD_BACK, None, "open")
}

/// This is also true of a case whose phase the desk cannot tell at the moment.
fn in_progress(visit: &Visit) -> State {
    badge(visit, cases::OPEN, None, "open")
}

impl CaseHead {
    pub(super) fn of_order(
        visit: &Visit,
        id: Digest,
        order: &OrderHead,
        whole: Option<&WholeCase>,
    ) -> Self {
        let language = visit.language;
        let arrival = order.arrival.as_ref();
        Self {
            logged: None,
            previous: visit.session.previous(None),
            title: order.title.clone(),
            number: id.short(),
            state: match whole {
                Some(_) => in_progress(visit),
                None => phase_badge(visit, Phase::ToType, false),
            },
            is_state_of_request: false,
            is_stopped: false,
            reason: None,
            emergency: order.is_emergency.then(|| visit.say(queue::EMERGENCY)),
            arrived: arrival.map(|arrival| instant(language, arrival.received_at.0)),
            due: arrival.map(|arrival| Deadline::new(language, arrival.due.0, clock::now())),
            expires: order.expires.as_ref().map(|at| at.text.clone()),
            clerk: None,
            can_confirm_holds: false,
            correctable_time: arrival
                .filter(|arrival| arrival.entered_order.is_none())
                .map(|arrival| local(&arrival.received_at.0.to_string())),
        }
    }

    /// A corrected order keeps the arrival of its first version. A withdrawn order has no deadline,
    /// whatever became of its requests.
    pub(super) fn note_changes(&mut self, visit: &Visit, messages: &Messages) {
        if !messages.conversation.corrections.is_empty() {
            self.arrived = Some(instant(visit.language, messages.conversation.own.at));
        }
        if messages.is_withdrawn() {
            self.state = phase_badge(visit, Phase::Withdrawn, false);
            self.is_stopped = true;
            self.due = None;
            self.reason = None;
            self.correctable_time = None;
        }
    }

    /// Takes the state from the desk's phase. No state promises records while they are held back.
    pub(super) fn note_phase(
        &mut self,
        visit: &Visit,
        case: &CaseTasks,
        whole: Option<&WholeCase>,
        is_held_back: bool,
    ) {
        if is_held_back && case.tasks.iter().any(|task| uses_records(task.duty)) {
            self.state = held_back_badge(visit);
        } else if let Some(phase) = case.phase
            && !self.is_state_of_request
        {
            self.state = phase_badge(visit, phase, whole.is_some_and(WholeCase::has_sent));
        }
    }

    /// Removes the deadline of a case without requests that no longer waits to be entered.
    pub(super) fn note_closing(&mut self, order: &OrderHead, case: &CaseTasks) {
        let has = |duty| case.tasks.iter().any(|task| task.duty == duty);
        if has(Duty::Enter) || has(Duty::Preserve) || has(Duty::SortMail) {
            return;
        }
        let is_preservation = order
            .arrival
            .iter()
            .any(|arrival| arrival.notes.preservation);
        self.can_confirm_holds = is_preservation && !has(Duty::ConfirmHolds);
        self.due = None;
    }

    /// A case with one part has that part's state.
    pub(super) fn of_part(
        visit: &Visit,
        request: &ShownRequest,
        whole: Option<&WholeCase>,
    ) -> Self {
        let detail = request.detail();
        let status = &request.status;
        let several =
            whole.filter(|whole| whole.has_other_than(detail.id) || whole.lacks_request());
        let arrived = whole.map_or(detail.received_at.0, |whole| {
            whole.outline.heading.received_at
        });

        let authority = visit.console.authority(&detail.authority);

        // The vaults call every typed order incomplete until two people have vouched for it.
        let mut state = status.state;
        let duties = || status.steps.iter().map(|step| step.duty);
        let is_vouching = |duty| matches!(duty, Duty::Transcription | Duty::CallBack);
        if duties().next().is_some() && duties().all(is_vouching) {
            state.name = visit.say(cases::OPEN);
            state.meaning = visit.say(w::UNCONFIRMED);
        }

        Self {
            logged: confirmation_texts(visit, detail.id),
            previous: visit.session.previous(detail.id),
            title: format!("{authority}, {}", detail.reference),
            number: request
                .arrival
                .map_or_else(|| case_number(detail.id), |id| id.short()),
            state: several.map_or(state, |_| in_progress(visit)),
            is_state_of_request: several.is_none(),
            is_stopped: detail.state.is_end() && !detail.state.is_disclosed(),
            reason: match several {
                Some(_) => None,
                None => status.reason.clone(),
            },
            emergency: status.is_emergency.then(|| visit.say(queue::EMERGENCY)),
            arrived: Some(instant(visit.language, arrived)),
            due: several.map_or_else(|| status.due.clone(), WholeCase::due),
            expires: None,
            clerk: whole.is_none().then(|| detail.entered_by.to_string()),
            can_confirm_holds: false,
            correctable_time: None,
        }
    }
}

//! Builds the top of a case's page: its name, its one number, its state and its deadline.

use bailiwick_api::desk::ArrivalDetail;
use bailiwick_casework::tasks::{CaseTasks, Duty};
use bailiwick_daemon::clock;
use bailiwick_types::Digest;

use super::part::ShownRequest;
use super::parts::WholeCase;
use crate::pages::case::facts::{Value, instant};
use crate::pages::cases::case_number;
use crate::pages::desk::fields::local;
use crate::pages::desk::office::messages::Messages;
use crate::pages::sign::confirmation_texts;
use crate::pages::standing::Deadline;
use crate::session::PreviousCase;
use crate::visit::Visit;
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

impl CaseHead {
    pub(super) fn of_order(
        visit: &Visit,
        id: Digest,
        order: &OrderHead,
        whole: Option<&WholeCase>,
    ) -> Self {
        let language = visit.language;
        let arrival = order.arrival.as_ref();
        let received = State {
            name: visit.say(w::RECEIVED),
            meaning: "",
            colour: "open",
        };

        Self {
            logged: None,
            previous: visit.session.previous(None),
            title: order.title.clone(),
            number: id.short(),
            state: whole.map_or(received, |whole| whole.state(visit)),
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
            self.state = State {
                name: visit.say(office::mail::STATE_WITHDRAWN),
                meaning: visit.say(office::mail::WITHDRAWN),
                colour: "no",
            };
            (self.due, self.reason, self.correctable_time) = (None, None, None);
        }
    }

    /// Replaces a state that promises records, while the case is held back.
    pub(super) fn note_hold(&mut self, visit: &Visit) {
        if self.state.colour == "yes" && self.due.is_some() {
            self.state = State {
                name: visit.say(w::HELD_BACK),
                meaning: "",
                colour: "open",
            };
        }
    }

    /// Corrects the state of a case without requests that no longer waits to be entered.
    pub(super) fn note_closing(&mut self, visit: &Visit, order: &OrderHead, case: &CaseTasks) {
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
        (self.state.name, self.state.colour) = if has(Duty::ConfirmHolds) {
            (visit.say(cases::OPEN), "open")
        } else {
            (visit.say(cases::CLOSED_ARRIVAL), "")
        };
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
            (state.name, state.meaning) = (visit.say(cases::OPEN), visit.say(w::UNCONFIRMED));
        }

        Self {
            logged: confirmation_texts(visit, detail.id),
            previous: visit.session.previous(detail.id),
            title: format!("{authority}, {}", detail.reference),
            number: request
                .arrival
                .map_or_else(|| case_number(detail.id), |id| id.short()),
            state: several.map_or(state, |whole| whole.state(visit)),
            reason: status.reason.clone().filter(|_| several.is_none()),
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

//! Adds the instructions and forms to the next steps of a request, such as a call-back.

use bailiwick_answer::Language;
use bailiwick_api::desk::{OfRequest, RequestDetail, SignerDetail, TaskKind};
use bailiwick_casework::tasks::Duty;
use bailiwick_envelope::case::PendingStep;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_types::RequestState;

use super::answer::Answer;
use crate::moments;
use crate::pages::desk::call_back::{self, CallNotes};
use crate::pages::desk::sheet::SheetParts;
use crate::pages::desk::statement::{self, StateForm, facts_of, state_form};
use crate::pages::desk::voided::is_voided;
use crate::pages::sign::SignatureOffer;
use crate::pages::standing::{Deadline, NextStep};
use crate::visit::Visit;
use crate::words::desk::facts::Fact;
use crate::words::desk::tables;
use crate::words::office::search;
use crate::words::{arrival, cases, desk};

/// The data for `templates/desk/case_step.html`.
pub(super) struct Step {
    pub(super) duty: Duty,
    pub(super) task: &'static str,
    pub(super) in_charge: String,
    pub(super) due: Option<Deadline>,
    pub(super) how: String,
    /// Whether the person must read the order for this step.
    pub(super) shows_order: bool,
    /// The statement that a passkey can sign at once.
    pub(super) signing: Option<SignatureOffer>,
    /// The form with which the visitor states that the step is done.
    pub(super) stating: Option<StateForm>,
    pub(super) call: CallNotes,
    /// An explanation of why the step needs the command line, and the commands to run.
    pub(super) commands: Option<(&'static str, Vec<String>)>,
    /// Whether the clerk must afterwards upload the order again, with the file of search results.
    pub(super) takes_found: bool,
    /// The text of the button that runs the search, if the console can do that.
    pub(super) search_button: Option<&'static str>,
    /// Whether the step enters a voided request again.
    pub(super) renews: bool,
    /// Whether the step opens the records.
    pub(super) opens: bool,
    /// Whether older records may need a list of accounts before they are opened.
    pub(super) needs_list: bool,
    /// The form that opens the records and sends the answer.
    pub(super) sending: Option<SheetParts>,
    pub(super) answer: Option<Answer>,
    pub(super) has_letter: bool,
    /// The text of the button that takes the step off the to-do list.
    pub(super) mark: Option<&'static str>,
}

impl Step {
    fn new(next: &NextStep) -> Self {
        Self {
            duty: next.duty,
            task: next.name,
            in_charge: next.in_charge.clone(),
            due: next.due.clone(),
            how: String::new(),
            shows_order: false,
            signing: None,
            stating: None,
            call: CallNotes::default(),
            commands: None,
            takes_found: false,
            search_button: None,
            renews: false,
            opens: false,
            needs_list: false,
            sending: None,
            answer: None,
            has_letter: false,
            mark: None,
        }
    }

    pub(super) fn signs_transcription(&self) -> bool {
        self.duty == Duty::Transcription && self.signing.is_some()
    }

    /// Says how to run an approved search on the command line, and then enter the order for the
    /// subjects found.
    fn find_by_command(&mut self, language: Language, detail: &RequestDetail) {
        let arguments = format!("{} --jurisdiction {}", detail.id, detail.jurisdiction);
        let command = format!("bailiwick disclose search {arguments} --out found.json");
        // A search can be run only once.
        let is_made = is_used(detail);
        let hint = if is_made {
            desk::FOUND_HINT
        } else {
            desk::FIND_HINT
        };
        self.how = language.of(hint).to_owned();
        self.commands = (!is_made).then(|| (language.of(desk::BY_RECIPIENT), vec![command]));
        self.takes_found = true;
    }
}

fn is_used(detail: &RequestDetail) -> bool {
    matches!(detail.state, RequestState::Delivered | RequestState::Closed)
}

/// What decides the forms of a request's steps.
pub(super) struct StepContext<'a> {
    pub(super) visit: &'a Visit,
    pub(super) request_ref: OfRequest,
    pub(super) detail: &'a RequestDetail,
    pub(super) signer: &'a SignerDetail,
    /// Whether the page shows the rights panel's decision form.
    pub(super) decides: bool,
    pub(super) can_search: bool,
    /// Whether the desk keeps the order.
    pub(super) has_order: bool,
    pub(super) has_letter: bool,
    pub(super) needs_list: bool,
}

impl StepContext<'_> {
    /// Builds a step that the visitor waits for.
    pub(super) fn others_step(&self, next: &NextStep) -> Step {
        let language = self.visit.language;
        let mut step = Step::new(next);
        if next.has_decided {
            step.how = tables::panel_how(language, true).to_owned();
        } else if next.duty == Duty::Panel {
            self.add_task(&mut step, TaskKind::Panel, None);
        } else if next.duty == Duty::Release && self.detail.state != RequestState::Failed {
            step.how = self.visit.say(desk::RELEASE_HINT).to_owned();
        }
        step
    }

    /// Builds a step that the visitor can take.
    pub(super) async fn own_step(&self, next: &NextStep) -> Step {
        let visit = self.visit;
        let detail = self.detail;
        let language = visit.language;
        let mut step = Step::new(next);

        let how = |text| language.of(text).to_owned();
        match next.duty {
            Duty::Panel => {
                step.how = tables::panel_how(language, false).to_owned();
                if !self.decides {
                    step.commands = self.commands(TaskKind::Panel);
                }
                step.shows_order = true;
            }
            Duty::Open => {
                step.how = cases::how_to_open(language, &moments::at(language, detail.lapses.0));
                step.opens = true;
                step.needs_list = self.needs_list;
            }
            Duty::Find if self.can_search => {
                let [button, hint] = if is_used(detail) {
                    [search::SHOW, search::SHOW_HINT]
                } else {
                    [search::RUN, search::RUN_HINT]
                };
                step.how = how(hint);
                step.search_button = Some(language.of(button));
            }
            Duty::Find => step.find_by_command(language, detail),
            Duty::Send => {
                step.how = how(desk::SEND_ANSWER_HINT);
                // The clerk can still open the result of a search that has found nobody.
                if detail.purpose == Purpose::Search && self.can_search {
                    step.search_button = Some(language.of(search::SHOW));
                }
            }
            Duty::EnterAgain if self.has_order && is_voided(detail) => {
                step.how = how(desk::VOIDED_HINT);
                step.renews = true;
            }
            Duty::EnterAgain => step.how = how(desk::ENTER_AGAIN_HINT),
            Duty::Missed => step.how = how(cases::MISSED_HINT),
            Duty::Compare => {
                step.how = how(arrival::COMPARE_HINT);
                step.stating = state_form(visit, detail, self.signer, &[Fact::Compared]);
                step.shows_order = true;
            }
            Duty::Findings => step.how = how(desk::FINDINGS_HINT),
            duty => {
                if let Some(kind) = duty.kind() {
                    self.add_task(&mut step, kind, next.awaited.as_ref());
                }
            }
        }

        step.mark = match next.duty {
            Duty::Send | Duty::Letter => Some(visit.say(desk::SENT)),
            Duty::EnterAgain if !detail.state.is_end() => None,
            Duty::EnterAgain | Duty::Missed => Some(visit.say(desk::DONE)),
            Duty::Find if detail.state != RequestState::Disclosed => Some(visit.say(desk::DONE)),
            _ => None,
        };

        if let Some(form) = &mut step.stating
            && let Some(contact) = form.contact.clone()
        {
            step.call = call_back::notes(visit, &self.request_ref).await;
            let is_usual =
                step.call.is_made || (next.duty == Duty::CallBack && !step.call.is_denied);
            form.is_offered = is_usual && !contact.is_empty();

            if form.is_offered {
                step.signing = Some(statement::offer_here(
                    visit,
                    self.request_ref,
                    detail,
                    Some(&contact),
                ));
            }
        }

        step
    }

    /// Adds the instructions for a call, letter or notification. `awaited` is the request's step
    /// that asks for it.
    fn add_task(&self, step: &mut Step, kind: TaskKind, awaited: Option<&PendingStep>) {
        let visit = self.visit;
        let detail = self.detail;
        let calls = matches!(
            kind,
            TaskKind::CallBack | TaskKind::Correction | TaskKind::Signature
        );
        let contact = if calls {
            detail.contact.as_deref()
        } else {
            None
        };
        let call = contact.map(|contact| desk::call(visit.language, contact));

        // A seal proves who sent an order, but only the clerk has typed that it is an emergency.
        let is_emergency = detail
            .case
            .iter()
            .any(|case| case.priority == TicketPriority::Emergency.as_str());
        let threat = (is_emergency && kind == TaskKind::CallBack)
            .then(|| visit.say(arrival::ASK_ABOUT_THREAT));
        let how = tables::how(visit.language, kind);
        let sentences: Vec<&str> = [call.as_deref(), Some(how), threat]
            .into_iter()
            .flatten()
            .collect();
        step.how = sentences.join(" ");

        step.stating = state_form(visit, detail, self.signer, facts_of(kind, awaited));
        step.commands = match step.stating {
            Some(_) => None,
            None => self.commands(kind),
        };
        step.shows_order = calls || kind == TaskKind::Transcription;
        step.has_letter =
            self.has_letter && matches!(kind, TaskKind::Letter | TaskKind::Correction);

        if kind == TaskKind::Transcription && step.stating.is_some() {
            step.signing = Some(statement::offer_here(visit, self.request_ref, detail, None));
        }
    }

    /// Returns the commands with which a person signs the result of a task with a key file, after a
    /// sentence that says why they are needed.
    fn commands(&self, kind: TaskKind) -> Option<(&'static str, Vec<String>)> {
        let arguments = format!(
            "{} --jurisdiction {}",
            self.request_ref.request, self.request_ref.jurisdiction
        );
        let why = if self.signer.ready {
            desk::BY_FILE
        } else {
            desk::BY_FILE_YET
        };
        let commands = tables::commands(kind, &arguments);
        (!commands.is_empty()).then_some((self.visit.say(why), commands))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::request;

    /// Running the search again would fail, and its result file already exists.
    #[test]
    fn completed_search_shows_no_command() {
        for (state, is_made) in [
            (RequestState::Disclosed, false),
            (RequestState::Delivered, true),
        ] {
            let mut step = Step::new(&NextStep {
                duty: Duty::Find,
                name: "",
                in_charge: String::new(),
                due: None,
                is_yours: true,
                can_take: true,
                has_decided: false,
                awaited: None,
            });
            step.find_by_command(Language::English, &RequestDetail { state, ..request() });
            assert_eq!(step.commands.is_none(), is_made, "{state}");
            assert!(step.takes_found);
        }
    }
}

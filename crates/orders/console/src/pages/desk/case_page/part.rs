//! The part of a case whose forms the page shows: its steps, its order, and what else a clerk or a
//! member of the rights panel can do with it.

use std::collections::BTreeSet;

use bailiwick_answer::Language;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_answer::questions::question;
use bailiwick_api::console::{CaseFile, OrderSheet, Possible};
use bailiwick_api::desk::{KeptOrder, OfRequest, RequestDetail, SignerDetail};
use bailiwick_casework::tasks::{CaseTasks, Duty, open_rules};
use bailiwick_envelope::order::attachments_digest;
use bailiwick_policy::Order;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Digest, Name, RequestState};

use super::answer::{Answer, sending_form};
use super::answers_given;
use super::parts::WholeCase;
use super::steps::{Step, StepContext};
use crate::page_error::PageError;
use crate::pages::case::facts::{Section, order, sections};
use crate::pages::case::head::summary;
use crate::pages::case::{Form, OpenInput};
use crate::pages::cases::case_number;
use crate::pages::desk::assignment::assign_steps;
use crate::pages::desk::objections::{self, ForPanel, Objection};
use crate::pages::desk::office::user_notice;
use crate::pages::desk::panel::{panel_form, signed_answers};
use crate::pages::desk::rules::{self, RuleObjection};
use crate::pages::desk::signer::signer;
use crate::pages::desk::statement::{StateForm, facts_in, state_form};
use crate::pages::standing::{Reader, RequestStatus};
use crate::visit::Visit;
use crate::words::desk;

/// A request, with everything that the desk tells the visitor about it.
pub(super) struct ShownRequest {
    request_ref: OfRequest,
    file: CaseFile,
    /// The arrival from which it was entered, unless that happened on the command line.
    pub(super) arrival: Option<Digest>,
    pub(super) status: RequestStatus,
    /// The JSON of the findings that were entered with it.
    findings: Option<String>,
    signer: SignerDetail,
    for_panel: ForPanel,
}

impl ShownRequest {
    pub(super) async fn read(
        visit: &Visit,
        request_ref: OfRequest,
        detail: RequestDetail,
        kept: Option<KeptOrder>,
        case: Option<&CaseTasks>,
        assignee: Option<&Name>,
    ) -> Result<Self, PageError> {
        let signer = signer(visit, request_ref.jurisdiction).await?;
        let mut status = RequestStatus::in_case(&Reader::new(visit, signer.seat), &detail, case);
        assign_steps(visit, &mut status, assignee).await;

        let mut file = as_case(detail);
        file.order = kept.as_ref().and_then(|kept| {
            Some(OrderSheet {
                accounts: Order::parse(&kept.order).ok()?.scope.subjects,
                files: Vec::new(),
                text: Some(kept.order.clone()),
                refusal: None,
                policies: Vec::new(),
            })
        });

        Ok(Self {
            for_panel: objections::read(visit, &request_ref, &mut file).await?,
            arrival: kept.as_ref().map(|kept| kept.arrival),
            findings: kept.and_then(|kept| kept.findings),
            request_ref,
            file,
            status,
            signer,
        })
    }

    pub(super) fn detail(&self) -> &RequestDetail {
        &self.file.request
    }

    pub(super) fn has_original(&self) -> bool {
        order(&self.file).is_some_and(|order| order.documents != attachments_digest(&[]))
    }

    /// Returns whether a clerk can write a letter about the request.
    fn has_letter(&self) -> bool {
        let detail = self.detail();
        match detail.state {
            _ if detail.wrongly_entered == Some(true) => false,
            RequestState::NoData => !self.status.asks(Duty::Compare),
            RequestState::Refused | RequestState::Lapsed => true,
            RequestState::Incomplete => authority_can_complete(detail),
            _ => false,
        }
    }
}

/// The display data of a part.
pub(super) struct PartView {
    /// The steps that the visitor can take, the most pressing first.
    pub(super) steps: Vec<Step>,
    /// Whether the first step enters the order for the people whom a search has found.
    pub(super) leads_to_order: bool,
    /// The steps of other people.
    pub(super) waiting: Vec<Step>,
    /// The reasons that approvers gave, if so many refuse to release that the request has failed.
    pub(super) not_released: Option<BTreeSet<String>>,
    /// The rules that the approvers cited against the order.
    pub(super) failed: Vec<RuleObjection>,
    /// The order in words, if the visitor may read it.
    pub(super) summary: Option<String>,
    pub(super) sections: Vec<Section>,
    /// The jurisdiction and the digits by which reviewers and commands name the request.
    pub(super) request: String,
    /// Why the rights panel is asked, if the visitor sits on it.
    pub(super) referral: Vec<String>,
    /// The reviewers' objections, if the visitor sits on the rights panel.
    pub(super) objections: Vec<Objection>,
    /// The decision form, if the visitor can decide for the rights panel.
    pub(super) panel: Option<Form>,
    /// The checklist answers that the panel member has signed.
    pub(super) signed_answers: Option<String>,
    /// The URL at which the order can be uploaded again, if the visitor can replace or withdraw the
    /// request.
    pub(super) replace: Option<String>,
    /// The URL of the page about the notice to the users.
    pub(super) user_notice: Option<String>,
    /// Whether a letter can be written although no step asks for one.
    pub(super) has_spare_letter: bool,
    pub(super) is_european: bool,
    /// The form for statements that the visitor can sign although no step asks for them.
    pub(super) stating: Option<StateForm>,
}

impl PartView {
    pub(super) async fn new(
        visit: &Visit,
        request: ShownRequest,
        open: Option<&OpenInput>,
    ) -> Self {
        let request_ref = request.request_ref;
        let file = &request.file;
        let detail = request.detail();
        let is_clerk = visit.is_clerk();
        let panel = panel_form(visit, detail, &request.signer, open);
        let context = StepContext {
            visit,
            request_ref,
            detail,
            signer: &request.signer,
            decides: panel.is_some(),
            can_search: visit.console.packages.is_some() && file.order.is_some(),
            has_order: file.order.is_some(),
            has_letter: is_clerk && request.has_letter(),
            needs_list: file.order.as_ref().is_none_or(|order| {
                order
                    .accounts
                    .iter()
                    .any(|subject| number_or_address(subject).is_some())
            }),
        };

        let mut steps: Vec<Step> = Vec::new();
        let mut waiting: Vec<Step> = Vec::new();
        for next in &request.status.steps {
            if next.can_take {
                steps.push(context.own_step(next).await);
            } else {
                waiting.push(context.others_step(next));
            }
        }

        // The desk sorts the tasks for clerks, but only the first step shows the panel's form.
        steps.sort_by_key(|step| step.duty != Duty::Panel);
        let replace = format!(
            "/orders?jurisdiction={}&request={}",
            request_ref.jurisdiction, request_ref.request
        );

        let instrument = detail.case.as_ref().map(|case| &case.instrument);
        let authority = visit.console.authority(&detail.authority);
        let given = if request.status.asks(Duty::Transcription) {
            order(file).map(|order| {
                answers_given::section(visit.language, &order, request.findings.as_deref())
            })
        } else {
            None
        };

        Self {
            not_released: (detail.state == RequestState::Failed).then(|| {
                detail
                    .not_released
                    .iter()
                    .map(|said| said.reason.clone())
                    .collect()
            }),
            failed: rules::explain_cited_rules(visit, file).await,
            summary: order(file)
                .map(|order| summary(visit.language, &authority, detail.purpose, &order)),
            sections: sections(visit, file)
                .into_iter()
                .filter(|section| section.id != "whom" || file.order.is_some())
                .chain(given)
                .collect(),
            request: format!(
                "{} · {}",
                case_number(request_ref.request),
                request_ref.jurisdiction
            ),
            signed_answers: signed_answers(visit, detail, &request.signer),
            replace: (is_clerk && detail.state.is_open()).then(|| visit.console.address(&replace)),
            user_notice: match request.arrival {
                Some(id) if is_clerk => Some(visit.console.address(&user_notice::path(id))),
                _ => None,
            },
            has_spare_letter: context.has_letter && steps.iter().all(|step| !step.has_letter),
            is_european: instrument.is_some_and(|name| Certificate::of(name).is_some()),
            stating: state_form(visit, detail, &request.signer, &facts_in(detail)),
            panel,
            steps,
            leads_to_order: false,
            waiting,
            referral: request.for_panel.reasons,
            objections: request.for_panel.objections,
        }
    }

    /// Moves the answer into the step that sends it, if this part has that step.
    pub(super) fn add_answer(
        &mut self,
        visit: &Visit,
        request_ref: &OfRequest,
        answer: &mut Option<Answer>,
    ) {
        let is_ready = answer
            .iter()
            .any(|answer| answer.ready.contains(&request_ref.request));
        let sends = |step: &&mut Step| match step.duty {
            Duty::Send => true,
            Duty::Letter | Duty::Find => is_ready,
            _ => false,
        };

        if let Some(step) = self.steps.iter_mut().find(sends) {
            step.answer = answer.take();
            let has_siblings = step.answer.iter().any(|answer| answer.ready.len() > 1);
            if is_ready && (has_siblings || step.duty == Duty::Find) {
                step.task = visit.say(desk::SEND_ANSWER);
            }
            if is_ready {
                step.mark = None;
                step.how.clear();
            }
        }
    }

    /// Lets a search that has been run lead on to the order, if that has yet to be entered.
    pub(super) fn lead_to_order(&mut self, visit: &Visit, whole: &WholeCase) {
        let has_run = |step: &&mut Step| step.duty == Duty::Find && step.mark.is_some();
        if let Some(step) = self.steps.first_mut().filter(has_run)
            && super::parts::awaits_entry(&whole.outline)
        {
            step.task = visit.say(crate::words::office::search::ENTER);
            self.leads_to_order = true;
        }
    }

    /// Lets the step that opens the records also send the answer, if nothing else is left to do.
    pub(super) fn offer_sending(
        &mut self,
        visit: &Visit,
        request_ref: &OfRequest,
        whole: &WholeCase,
    ) {
        if let [step] = &mut self.steps[..]
            && step.duty == Duty::Open
            && !step.needs_list
        {
            step.sending = sending_form(visit, request_ref, whole);
        }
    }

    /// Returns whether the next step shows the order, because the visitor must read it.
    pub(super) fn is_order_shown(&self) -> bool {
        self.steps.first().is_some_and(|step| step.shows_order)
    }
}

/// Wraps a request in the `CaseFile` that the reviewers' pages use. The fields that only an
/// approver knows are left empty.
pub(super) fn as_case(request: RequestDetail) -> CaseFile {
    let secret_until = request.case.as_ref().and_then(|case| case.secret_until);
    CaseFile {
        request,
        order: None,
        order_fault: None,
        days: Vec::new(),
        objections: Vec::new(),
        earlier: Vec::new(),
        secret_until,
        now: Possible::default(),
        own: None,
        taken_back: false,
    }
}

/// Returns whether the authority can supply missing information, so that a letter can ask for it.
fn authority_can_complete(detail: &RequestDetail) -> bool {
    open_rules(detail).any(|rule| question(rule as u8, Language::English).is_some())
}

#[cfg(test)]
mod tests {
    use bailiwick_api::desk::AssessmentDetail;
    use bailiwick_types::{Role, Slot};

    use super::*;
    use crate::testing::request;

    /// The provider must make a call-back itself, so no letter asks the authority for one.
    #[test]
    fn a_letter_asks_for_what_the_authority_can_add() {
        for (rule, is_letter) in [("R09", true), ("R21", false), ("R11", false)] {
            let mut detail = request();
            let case = detail.case.as_mut().expect("it came with its order");
            case.assessments.push(AssessmentDetail {
                role: Role::Workflow,
                slot: Slot::new(1).expect("a slot"),
                disposition: "incomplete".to_owned(),
                rule: Some(rule.to_owned()),
                demand: None,
                code: None,
            });
            assert_eq!(authority_can_complete(&detail), is_letter, "{rule}");
        }
    }
}

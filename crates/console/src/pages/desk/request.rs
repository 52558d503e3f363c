//! The page of a request in an intake desk's console. It shows the request's state and history, the
//! next steps, and who must take them.

use askama::Template;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::Language;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_answer::questions::question;
use bailiwick_api::console::{CaseFile, OrderSheet, Possible};
use bailiwick_api::desk::{
    KeptOrder, OfRequest, RequestDetail, SignerDetail, TaskKind, Withdrawal,
};
use bailiwick_envelope::case::PendingStep;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::Order;
use bailiwick_types::RequestState;
use bailiwick_types::account::number_or_address;
use serde::Deserialize;

use super::assignment::{self, AssignmentForm};
use super::call_back::{self, CallNotes};
use super::objections::{self, Objection};
use super::panel::{panel_form, signed_answers};
use super::rules::{self, RuleObjection};
use super::signer::signer;
use super::statement::{StateForm, facts_in, facts_of, state_form};
use crate::moments;
use crate::page_error::PageError;
use crate::pages::case::facts::{Section, order, sections};
use crate::pages::case::head::Head;
use crate::pages::case::timeline::{Event, timeline};
use crate::pages::case::{Form, OpenInput};
use crate::pages::standing::{Deadline, Duty, NextStep, open_rules};
use crate::pages::{Shell, page};
use crate::visit::{CasePath, Fields, Visit};
use crate::words::desk::facts::Fact;
use crate::words::desk::tables;
use crate::words::office::{accounts, search};
use crate::words::{self, case, cases, desk};

#[derive(Template)]
#[template(path = "desk/request.html")]
struct RequestPage {
    shell: Shell,
    head: Head,
    assignment: Option<AssignmentForm>,
    /// The visitor's own next steps, and those of other people, each under its heading.
    steps: Vec<(&'static str, Vec<Step>)>,
    has_own_step: bool,
    has_unread_mail: bool,
    /// The rules that the approvers cited against the order.
    failed: Vec<RuleObjection>,
    sections: Vec<Section>,
    has_original: bool,
    events: Vec<Event>,
    /// The reviewers' objections, if the visitor sits on the rights panel.
    objections: Vec<Objection>,
    /// The decision form, if the visitor can decide for the rights panel.
    panel: Option<Form>,
    /// The checklist answers that the panel member has signed.
    signed_answers: Option<String>,
    /// The URL at which the order can be uploaded again, to replace the request.
    replace: String,
    /// The URL of the page with all requests of the order, if the desk has the order.
    whole_case: Option<String>,
    /// The URL of the page about the notice to the users, if the desk has the order and it is released or secret.
    user_notice: Option<String>,
    has_answer: bool,
    /// The text of the link to the page that takes a list of accounts for older records, unless the order names only accounts.
    name_accounts: Option<&'static str>,
    has_letter: bool,
    /// Whether a person can record that the authority has been answered.
    can_mark_sent: bool,
    /// The name of a task that needs no reply to the authority, and can be marked as done.
    to_mark_done: Option<&'static str>,
    is_european: bool,
    /// Whether the visitor can withdraw or replace the request.
    is_open: bool,
    /// The form for statements about the request that the user can sign although none of the listed
    /// next steps asks for them.
    stating: Option<StateForm>,
}

/// Something that a person must do before a request can proceed, such as a call-back, as shown on
/// the request's page.
#[derive(Default)]
struct Step {
    task: &'static str,
    in_charge: String,
    due: Option<Deadline>,
    how: String,
    /// The form with which the user signs a statement that this step towards answering the request,
    /// such as a call-back, is done.
    stating: Option<StateForm>,
    call: CallNotes,
    /// An explanation of why this step towards answering the request needs the command line, and
    /// the commands to run.
    commands: Option<(&'static str, Vec<String>)>,
    /// Whether the clerk must afterwards upload the order again, together with the file of search
    /// results.
    takes_found: bool,
    /// The text of the button that runs the search, if the console can do that.
    search_button: Option<&'static str>,
}

/// `GET /requests/{jurisdiction}/{request}`: shows a request.
pub(crate) async fn show(visit: Visit, CasePath(of): CasePath) -> Result<Response, PageError> {
    let detail: RequestDetail = visit.read(&of).await?;
    let signer = signer(&visit, of.jurisdiction).await?;
    Ok(page(
        &request_page(&visit, &of, detail, &signer, None).await?,
    ))
}

/// Shows the request's page again, with the input marked that a panel member has yet to give.
pub(super) async fn incomplete(
    visit: &Visit,
    of: &OfRequest,
    detail: RequestDetail,
    signer: &SignerDetail,
    open: &OpenInput,
) -> Result<Response, PageError> {
    let shown = page(&request_page(visit, of, detail, signer, Some(open)).await?);
    Ok((StatusCode::UNPROCESSABLE_ENTITY, shown).into_response())
}

/// Reads a request's order from the desk, which keeps only those that were entered through its console.
pub(super) async fn kept_order(
    visit: &Visit,
    of: &OfRequest,
) -> Result<Option<KeptOrder>, PageError> {
    match visit
        .get(&format!("{}/order", visit.upstream_path(of)))
        .await
    {
        Err(PageError::NotFound) => Ok(None),
        // The rights panel may read only the orders that have come before it.
        Err(PageError::Refused { status, .. }) if status == StatusCode::FORBIDDEN => Ok(None),
        kept => kept.map(Some),
    }
}

/// Combines a request with its order, if the desk has that.
async fn with_order(
    visit: &Visit,
    of: &OfRequest,
    detail: RequestDetail,
) -> Result<(CaseFile, Option<KeptOrder>), PageError> {
    let mut file = as_case(detail);
    let Some(kept) = kept_order(visit, of).await? else {
        return Ok((file, None));
    };
    file.order = Order::parse(&kept.order).ok().map(|order| OrderSheet {
        accounts: order.scope.subjects,
        files: Vec::new(),
        text: Some(kept.order.clone()),
        refusal: None,
        policies: Vec::new(),
    });
    Ok((file, Some(kept)))
}

async fn request_page(
    visit: &Visit,
    of: &OfRequest,
    detail: RequestDetail,
    signer: &SignerDetail,
    open: Option<&OpenInput>,
) -> Result<RequestPage, PageError> {
    let (mut file, kept) = with_order(visit, of, detail).await?;
    let arrival = kept.as_ref().map(|kept| kept.arrival);
    let has_unread_mail = kept.is_some_and(|kept| kept.has_unread_mail == Some(true));
    let objections = objections::read(visit, of, &mut file).await?;
    let events = timeline(visit, of, &file).await;
    let failed = rules::explain_cited_rules(visit, &file).await;

    let detail = &file.request;
    let state = detail.state;
    let instrument = detail.case.as_ref().map(|case| &case.instrument);
    let replace = format!(
        "/orders?jurisdiction={}&request={}",
        of.jurisdiction, of.request
    );
    let is_clerk = visit.is_clerk();
    let mut head = Head::new(visit, &file, signer.seat);
    let assignment = match arrival.filter(|_| is_clerk) {
        Some(id) => assignment::read(visit, id).await?.map(|it| (id, it)),
        None => None,
    };
    let assignee = assignment.as_ref().and_then(|(_, it)| it.assignee.as_ref());
    assignment::assign_steps(&mut head.standing, assignee);
    head.clerk = assignee.unwrap_or(&detail.entered_by).to_string();
    let standing = &head.standing;
    let panel = panel_form(visit, detail, signer, open);
    let can_search = visit.console.packages.is_some() && file.order.is_some();
    let needs_list = file
        .order
        .iter()
        .flat_map(|order| &order.accounts)
        .any(|subject| number_or_address(subject).is_some());
    let steps = |are_yours: bool| -> Vec<Step> {
        let chosen = standing.steps.iter();
        chosen
            .filter(|next| next.is_yours == are_yours)
            .map(|next| step(visit, detail, signer, next, panel.is_some(), can_search))
            .collect()
    };
    let steps = vec![
        (
            visit.say(desk::NEXT),
            with_call(visit, of, steps(true)).await,
        ),
        (visit.say(cases::WAITING), steps(false)),
    ];
    let needs_no_reply = |next: &&NextStep| match next.duty {
        Duty::EnterAgain | Duty::Missed => true,
        Duty::Find => state != RequestState::Disclosed,
        _ => false,
    };
    let to_mark_done = standing
        .steps
        .iter()
        .filter(|next| next.is_yours)
        .find(needs_no_reply)
        .map(|next| next.name);
    Ok(RequestPage {
        shell: Shell::for_visit(visit, visit.say(case::TITLE)),
        has_own_step: standing.steps.iter().any(|next| next.is_yours),
        assignment: assignment.map(|(id, it)| AssignmentForm::new(visit, id, it)),
        has_unread_mail,
        to_mark_done,
        steps,
        failed,
        has_original: order(&file).is_some_and(|order| order.documents != attachments_digest(&[])),
        sections: sections(visit, &file)
            .into_iter()
            .filter(|section| section.id != "whom" || file.order.is_some())
            .collect(),
        events,
        objections,
        panel,
        signed_answers: signed_answers(visit, detail, signer),
        replace: visit.console.address(&replace),
        whole_case: arrival
            .filter(|_| is_clerk)
            .map(|id| visit.console.address(&format!("/orders/{id}/case"))),
        user_notice: arrival
            .filter(|_| is_clerk && (!detail.released.is_empty() || file.secret_until.is_some()))
            .map(|id| visit.console.address(&format!("/orders/{id}/notice"))),
        has_answer: standing.asks(Duty::Open),
        name_accounts: (needs_list || file.order.is_none()).then(|| visit.say(accounts::LINK)),
        has_letter: match state {
            _ if !is_clerk => false,
            RequestState::Refused => detail.wrongly_entered != Some(true),
            RequestState::NoData => !standing.asks(Duty::Compare),
            RequestState::Lapsed => true,
            RequestState::Incomplete => authority_can_complete(detail),
            _ => false,
        },
        can_mark_sent: standing.asks(Duty::Send) || standing.asks(Duty::Task(TaskKind::Letter)),
        is_european: instrument.is_some_and(|name| Certificate::of(name).is_some()),
        is_open: is_clerk && state.is_open(),
        stating: state_form(visit, detail, signer, &facts_in(detail)),
        head,
    })
}

/// Tells a visitor who can make the call-back which other requests it covers.
async fn with_call(visit: &Visit, of: &OfRequest, mut steps: Vec<Step>) -> Vec<Step> {
    for step in &mut steps {
        if (step.stating.as_ref()).is_some_and(|form| form.contact.is_some()) {
            step.call = call_back::notes(visit, of).await;
        }
    }
    steps
}

/// Wraps a request in the `CaseFile` that the reviewers' pages use. The fields that only an
/// approver knows are left empty.
fn as_case(request: RequestDetail) -> CaseFile {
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

/// Adds the instructions and forms to one of a request's next steps. `decides` is true if the page
/// already shows the user the rights panel's decision form.
fn step(
    visit: &Visit,
    detail: &RequestDetail,
    signer: &SignerDetail,
    next: &NextStep,
    decides: bool,
    can_search: bool,
) -> Step {
    let language = visit.language;
    let told = |how: &str| Step {
        how: how.to_owned(),
        ..Step::default()
    };
    let instructions = match next.duty {
        Duty::Task(TaskKind::Panel) => to_do(visit, detail, signer, TaskKind::Panel, None),
        Duty::Decided => told(tables::panel_how(language, true)),
        _ if !next.is_yours => Step::default(),
        Duty::Decide => Step {
            commands: commands(visit, detail, signer, TaskKind::Panel).filter(|_| !decides),
            ..told(tables::panel_how(language, false))
        },
        Duty::Task(kind) => to_do(visit, detail, signer, kind, next.awaited.as_ref()),
        Duty::Open => told(&cases::how_to_open(
            language,
            &moments::at(language, detail.lapses.0),
        )),
        Duty::Find if can_search => to_search(language, detail),
        Duty::Find => to_find(language, detail),
        Duty::Send => told(language.of(desk::SEND_ANSWER_HINT)),
        Duty::EnterAgain => told(language.of(desk::ENTER_AGAIN_HINT)),
        Duty::Missed => told(language.of(cases::MISSED_HINT)),
        Duty::Compare => Step {
            stating: state_form(visit, detail, signer, &[Fact::Compared]),
            ..told(language.of(words::arrival::COMPARE_HINT))
        },
        Duty::Findings => told(language.of(desk::FINDINGS_HINT)),
        Duty::Check | Duty::Approve(..) | Duty::Release | Duty::Recipient | Duty::Notice => {
            Step::default()
        }
    };
    Step {
        task: next.name,
        in_charge: next.in_charge.clone(),
        due: next.due.clone(),
        ..instructions
    }
}

/// Builds the step with the button that has the recipient's service run an approved search.
fn to_search(language: Language, detail: &RequestDetail) -> Step {
    let [button, how] = match detail.state {
        RequestState::Delivered | RequestState::Closed => [search::SHOW, search::SHOW_HINT],
        _ => [search::RUN, search::RUN_HINT],
    };
    Step {
        how: language.of(how).to_owned(),
        search_button: Some(language.of(button)),
        ..Step::default()
    }
}

/// Builds the instructions on a request's page for running an approved search, and then entering
/// the order for the subjects found.
fn to_find(language: Language, detail: &RequestDetail) -> Step {
    let of = format!("{} --jurisdiction {}", detail.id, detail.jurisdiction);
    let command = format!("bailiwick disclose search {of} --out found.json");
    // A search can be run only once.
    let is_made = matches!(detail.state, RequestState::Delivered | RequestState::Closed);
    let hint = if is_made {
        language.of(desk::FOUND_HINT)
    } else {
        language.of(desk::FIND_HINT)
    };
    Step {
        how: hint.to_owned(),
        commands: (!is_made).then(|| (language.of(desk::BY_RECIPIENT), vec![command])),
        takes_found: true,
        ..Step::default()
    }
}

/// Returns whether the authority can supply missing information, so that a letter can ask for it.
fn authority_can_complete(detail: &RequestDetail) -> bool {
    open_rules(detail).any(|rule| question(rule as u8, Language::English).is_some())
}

/// Builds the instructions for a call, letter or notification. `awaited` is the request's step
/// that asks for it.
fn to_do(
    visit: &Visit,
    detail: &RequestDetail,
    signer: &SignerDetail,
    kind: TaskKind,
    awaited: Option<&PendingStep>,
) -> Step {
    let calls = matches!(
        kind,
        TaskKind::CallBack | TaskKind::Correction | TaskKind::Signature
    );
    let contact = detail.contact.as_deref().filter(|_| calls);
    let how = tables::how(visit.language, kind);
    let stating = state_form(visit, detail, signer, facts_of(kind, awaited));
    // Only the clerk who entered the request can sign its transcription, and only a different
    // person can make the call-back.
    let is_own = detail.entered_by == visit.person;
    let is_for_others = match kind {
        TaskKind::Transcription => !is_own,
        TaskKind::CallBack => is_own,
        _ => false,
    };
    // A seal proves who sent an order, but only the clerk has typed that it is an emergency.
    let is_emergency =
        (detail.case.iter()).any(|case| case.priority == TicketPriority::Emergency.as_str());
    let threat = (is_emergency && kind == TaskKind::CallBack)
        .then(|| visit.say(words::arrival::ASK_ABOUT_THREAT));
    let call = contact.map(|contact| desk::call(visit.language, contact));
    let sentences: Vec<&str> = [call.as_deref(), Some(how), threat]
        .into_iter()
        .flatten()
        .collect();
    Step {
        how: sentences.join(" "),
        commands: commands(visit, detail, signer, kind)
            .filter(|_| stating.is_none() && !is_for_others),
        stating,
        ..Step::default()
    }
}

/// Returns the commands with which a person signs the result of a task with a key file, after a
/// sentence that says why they are needed.
fn commands(
    visit: &Visit,
    detail: &RequestDetail,
    signer: &SignerDetail,
    kind: TaskKind,
) -> Option<(&'static str, Vec<String>)> {
    let of = format!("{} --jurisdiction {}", detail.id, detail.jurisdiction);
    let why = if signer.ready {
        visit.say(desk::BY_FILE)
    } else {
        visit.say(desk::BY_FILE_YET)
    };
    let commands = tables::commands(kind, &of);
    (!commands.is_empty()).then_some((why, commands))
}

/// The form with the reason for withdrawing a request.
#[derive(Deserialize)]
pub(crate) struct Reason {
    reason: String,
}

/// `POST /requests/{jurisdiction}/{request}/withdraw`: withdraws a request.
pub(crate) async fn withdraw(
    visit: Visit,
    CasePath(of): CasePath,
    Fields(form): Fields<Reason>,
) -> Result<Response, PageError> {
    let path = format!("{}/withdrawal", visit.upstream_path(&of));
    let withdrawal = Withdrawal {
        reason: form.reason,
    };
    let _: RequestDetail = visit.post(&path, &withdrawal).await?;
    let next = visit.console.address(&visit.path);
    Ok(Redirect::to(&next).into_response())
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

    /// Running the search again would fail, and its result file already exists.
    #[test]
    fn completed_search_shows_no_command() {
        for (state, is_made) in [
            (RequestState::Disclosed, false),
            (RequestState::Delivered, true),
        ] {
            let detail = RequestDetail { state, ..request() };
            let step = to_find(Language::English, &detail);
            assert_eq!(step.commands.is_none(), is_made, "{state}");
            assert!(step.takes_found);
        }
    }
}

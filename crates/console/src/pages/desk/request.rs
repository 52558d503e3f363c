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
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::{Order, RuleId};
use bailiwick_service::clock;
use bailiwick_types::RequestState;
use serde::Deserialize;

use super::duty::Duty;
use super::objections::{self, Objection};
use super::panel::{has_decided, panel_form, signed_answers};
use super::signer::signer;
use super::statement::{StateForm, facts_in, facts_of, state_form};
use crate::pages::case::facts::{Section, Value, instant, order, sections};
use crate::pages::case::findings::{Event, events, needed};
use crate::pages::case::{Due, Form, Open, due, is_emergency};
use crate::pages::sign::logged;
use crate::pages::{Shell, page};
use crate::trouble::Trouble;
use crate::visit::{Fields, OfCase, Visit};
use crate::words::desk::tables;
use crate::words::{codes, words};

#[derive(Template)]
#[template(path = "desk/request.html")]
struct RequestPage {
    shell: Shell,
    /// The heading and text of the confirmation that is shown after the visitor has signed.
    logged: Option<[&'static str; 2]>,
    authority: String,
    reference: String,
    state: codes::State,
    is_emergency: bool,
    due: Option<Due>,
    steps: Vec<Step>,
    needed: Vec<String>,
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
    has_answer: bool,
    has_letter: bool,
    /// Whether a person can record that the authority has been answered.
    can_mark_sent: bool,
    /// Whether the approvers refused the request because of how it was entered, rather than because
    /// of the order.
    is_wrongly_entered: bool,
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
    by: Option<Value>,
    how: String,
    /// The form with which the user signs a statement that this step towards answering the request,
    /// such as a call-back, is done.
    stating: Option<StateForm>,
    /// An explanation of why this step towards answering the request needs the command line, and
    /// the commands to run.
    commands: Option<(&'static str, Vec<String>)>,
    /// Whether the clerk must afterwards upload the order again, together with the file of search
    /// results.
    takes_found: bool,
}

/// `GET /requests/{jurisdiction}/{request}`: shows a request.
pub(crate) async fn show(visit: Visit, OfCase(of): OfCase) -> Result<Response, Trouble> {
    let detail: RequestDetail = visit.read(&of).await?;
    let signer = signer(&visit, of.jurisdiction).await?;
    let mut file = with_order(&visit, &of, detail).await?;
    Ok(page(&RequestPage {
        objections: objections::read(&visit, &of, &mut file).await?,
        ..request_page(&visit, &of, file, &signer, None)
    }))
}

/// Shows the request's page again, with the input marked that a panel member has yet to give.
pub(super) async fn incomplete(
    visit: &Visit,
    of: &OfRequest,
    detail: RequestDetail,
    signer: &SignerDetail,
    open: &Open,
) -> Result<Response, Trouble> {
    let mut file = with_order(visit, of, detail).await?;
    let shown = page(&RequestPage {
        objections: objections::read(visit, of, &mut file).await?,
        ..request_page(visit, of, file, signer, Some(open))
    });
    Ok((StatusCode::UNPROCESSABLE_ENTITY, shown).into_response())
}

/// Combines a request with its order, if the desk has it. The desk keeps only the orders that were
/// entered through its console.
async fn with_order(
    visit: &Visit,
    of: &OfRequest,
    detail: RequestDetail,
) -> Result<CaseFile, Trouble> {
    let mut file = as_case(detail);
    let path = format!("{}/order", visit.upstream_path(of));
    let kept: KeptOrder = match visit.get(&path).await {
        Err(Trouble::NotFound) => return Ok(file),
        // The rights panel may read only the orders that have come before it.
        Err(Trouble::Refused { status, .. }) if status == StatusCode::FORBIDDEN => return Ok(file),
        kept => kept?,
    };
    file.order = Order::parse(&kept.order).ok().map(|order| OrderSheet {
        accounts: order.scope.subjects,
        files: Vec::new(),
        text: Some(kept.order),
        refusal: None,
        policies: Vec::new(),
    });
    Ok(file)
}

fn request_page(
    visit: &Visit,
    of: &OfRequest,
    file: CaseFile,
    signer: &SignerDetail,
    open: Option<&Open>,
) -> RequestPage {
    let language = visit.language;
    let state = file.request.state;
    let detail = &file.request;
    let instrument = detail.case.as_ref().map(|case| &case.instrument);
    let replace = format!(
        "/orders?jurisdiction={}&request={}",
        of.jurisdiction, of.request
    );
    let can_open = matches!(
        state,
        RequestState::Approved | RequestState::Releasing | RequestState::Disclosed
    );
    let is_search = detail.purpose == Purpose::Search;
    let is_clerk = visit.is_clerk();
    let has_answer = is_clerk && can_open && !is_search && visit.console.packages.is_some();
    let is_wrongly_entered = detail.wrongly_entered == Some(true);
    let can_be_opened = state == RequestState::Disclosed && clock::now() < detail.lapses.0;
    let can_mark_sent = is_clerk
        && detail.unsent == Some(true)
        && !state.is_open()
        && !can_be_opened
        && !is_wrongly_entered;
    let duty = match Duty::of_request(visit, detail) {
        // While the approvers are still releasing their shares, the request's page already tells
        // the clerk to open the records or run the search.
        None if has_answer => Some(Duty::Open),
        None if is_clerk && can_open && is_search => Some(Duty::Find),
        duty => duty,
    };
    let panel = panel_form(visit, detail, signer, open);
    RequestPage {
        shell: Shell::of(visit, words(language).desk.tasks),
        logged: logged(visit, of.request),
        authority: visit.console.authority(&detail.authority),
        reference: detail.reference.clone(),
        state: codes::state_of(language, detail.purpose, labelled_state(detail)),
        is_emergency: is_emergency(&file),
        due: due(language, &file),
        can_mark_sent,
        steps: duty
            .map(|duty| step_of(language, duty, detail))
            .into_iter()
            .chain(steps(visit, detail, signer, panel.is_some()))
            .collect(),
        needed: needed(language, &file),
        has_original: order(&file).is_some_and(|order| order.documents != attachments_digest(&[])),
        sections: sections(language, &file)
            .into_iter()
            .filter(|section| section.id != "whom" || file.order.is_some())
            .collect(),
        events: events(language, &file),
        objections: Vec::new(),
        panel,
        signed_answers: signed_answers(visit, detail, signer),
        replace: visit.console.address(&replace),
        has_answer,
        has_letter: match state {
            _ if !is_clerk => false,
            RequestState::Refused => !is_wrongly_entered,
            RequestState::NoData | RequestState::Lapsed => true,
            RequestState::Incomplete => is_asked(detail),
            _ => false,
        },
        is_wrongly_entered: is_clerk && is_wrongly_entered,
        is_european: instrument.is_some_and(|name| Certificate::of(name).is_some()),
        is_open: is_clerk && state.is_open(),
        stating: state_form(visit, detail, signer, &facts_in(detail)),
    }
}

/// Returns the request state whose name is displayed for a request. A search that the vaults
/// refused because there were no records that it could examine is displayed as not searched.
fn labelled_state(detail: &RequestDetail) -> RequestState {
    if detail.purpose == Purpose::Search
        && detail.state == RequestState::Refused
        && detail.count == 0
    {
        RequestState::NoData
    } else {
        detail.state
    }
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

/// Builds the instructions on a request's page for what the clerk must do next.
fn step_of(language: Language, duty: Duty, detail: &RequestDetail) -> Step {
    let w = &words(language).desk;
    let how = match duty {
        Duty::Open => return to_open(language, detail),
        Duty::Find => return to_find(language, detail),
        Duty::Send => w.send_answer_hint,
        Duty::Letter => tables::how(language, TaskKind::Letter),
        Duty::EnterAgain => w.enter_again_hint,
    };
    Step {
        task: duty.name(language),
        how: how.to_owned(),
        ..Step::default()
    }
}

/// Builds the instructions on a request's page for opening its records. Approvers may still be
/// releasing their shares, and release none after the request expires.
fn to_open(language: Language, detail: &RequestDetail) -> Step {
    let is_ready = detail.state == RequestState::Disclosed;
    Step {
        task: Duty::Open.name(language),
        by: Some(instant(language, detail.lapses.0)),
        how: tables::how_to_open(language, is_ready).to_owned(),
        ..Step::default()
    }
}

/// Builds the instructions on a request's page for running an approved search, and then entering
/// the order for the subjects found.
fn to_find(language: Language, detail: &RequestDetail) -> Step {
    let w = &words(language).desk;
    let of = format!("{} --jurisdiction {}", detail.id, detail.jurisdiction);
    let command = format!("bailiwick disclose search {of} --out found.json");
    // A search can be run only once.
    let is_made = matches!(detail.state, RequestState::Delivered | RequestState::Closed);
    let hint = if is_made { w.found_hint } else { w.find_hint };
    Step {
        task: Duty::Find.name(language),
        by: (!is_made).then(|| instant(language, detail.lapses.0)),
        how: hint.to_owned(),
        commands: (!is_made).then(|| (w.by_recipient, vec![command])),
        takes_found: true,
        ..Step::default()
    }
}

/// Returns the rules under which approvers found the request incomplete.
fn open_rules(detail: &RequestDetail) -> impl Iterator<Item = RuleId> {
    detail
        .case
        .iter()
        .flat_map(|case| &case.assessments)
        .filter(|said| said.disposition == "incomplete")
        .filter_map(|said| said.rule.as_ref()?.parse::<RuleId>().ok())
}

/// Returns whether the authority can supply missing information, so that a letter can ask for it.
fn is_asked(detail: &RequestDetail) -> bool {
    open_rules(detail).any(|rule| question(rule as u8, Language::English).is_some())
}

/// Returns whether the request is incomplete because the clerk left a finding unanswered. The
/// authority then has nothing to correct.
fn lacks_findings(detail: &RequestDetail) -> bool {
    detail.state == RequestState::Incomplete
        && open_rules(detail).any(|rule| rule.finding().is_some())
}

/// Lists what people outside the committees must do before a request can proceed. `decides` is true
/// if the page already shows the user the rights panel's decision form.
fn steps(visit: &Visit, detail: &RequestDetail, signer: &SignerDetail, decides: bool) -> Vec<Step> {
    let language = visit.language;
    let w = &words(visit.language).desk;
    let of = format!("{} --jurisdiction {}", detail.id, detail.jurisdiction);
    let contact = detail.contact.as_deref();
    let by_command = if signer.ready {
        w.by_file
    } else {
        w.by_file_yet
    };
    let step = |waits_for: &String| {
        let (kind, by) = TaskKind::awaited(waits_for)?;
        if kind == TaskKind::Correction && lacks_findings(detail) {
            return Some(Step {
                task: w.findings,
                by: by.map(|by| instant(language, by.0)),
                how: w.findings_hint.to_owned(),
                ..Step::default()
            });
        }
        let calls = matches!(
            kind,
            TaskKind::CallBack | TaskKind::Correction | TaskKind::Signature
        );
        let call = contact.filter(|_| calls).map(w.call);
        let how = tables::how(language, kind);
        let stating = state_form(visit, detail, signer, facts_of(kind, waits_for));
        let commands = tables::commands(kind, &of);
        if kind == TaskKind::Panel
            && let Some(is_done) = has_decided(visit, detail, signer)
        {
            return Some(Step {
                task: tables::panel_task(language, is_done),
                by: by.map(|by| instant(language, by.0)),
                how: tables::panel_how(language, is_done).to_owned(),
                commands: (!is_done && !decides).then_some((by_command, commands)),
                ..Step::default()
            });
        }
        // Only the clerk who entered the request can sign its transcription, and only a different
        // person can make the call-back.
        let is_own = detail.entered_by == visit.person;
        let is_for_others = match kind {
            TaskKind::Transcription => !is_own,
            TaskKind::CallBack => is_own,
            _ => false,
        };
        let needs_no_command = stating.is_some() || is_for_others;
        Some(Step {
            task: tables::task(language, kind),
            by: by.map(|by| instant(language, by.0)),
            how: match call {
                Some(call) => format!("{call} {how}"),
                None => how.to_owned(),
            },
            stating,
            commands: (!needs_no_command && !commands.is_empty()).then_some((by_command, commands)),
            takes_found: false,
        })
    };
    detail.waits_for.iter().filter_map(step).collect()
}

/// The form with the reason for withdrawing a request.
#[derive(Deserialize)]
pub(crate) struct Reason {
    reason: String,
}

/// `POST /requests/{jurisdiction}/{request}/withdraw`: withdraws a request.
pub(crate) async fn withdraw(
    visit: Visit,
    OfCase(of): OfCase,
    Fields(form): Fields<Reason>,
) -> Result<Response, Trouble> {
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
            assert_eq!(is_asked(&detail), is_letter, "{rule}");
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

//! Signs a statement with a passkey. The page describes the statement in one sentence and asks for
//! the signature, which the console then forwards to its approver or intake desk.
//!
//! The user has only this page's word for the content that is signed. To verify it, they read the
//! audit log on another device. Other modules decide which statements may be signed, and describe
//! them.

use std::time::Duration;

use askama::Template;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{OfRequest, RequestDetail, SignedObject};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::passkey::Assertion;
use bailiwick_envelope::second_look::{SecondLook, SecondLookStatement};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_types::{Digest, Name, RequestId};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::desk::{next_for_clerk, next_for_panel, next_in_call};
use super::queue::next_for_reviewer;
use super::{Shell, page, signed_answers};
use crate::ceremony::{PasskeyForm, PasskeyUse, SignedForm};
use crate::page_error::PageError;
use crate::session::{PreviousCase, SignedAction};
use crate::visit::{CasePath, Fields, Visit};
use crate::words::{self, case, decide, desk, team};

/// The maximum number of attempts to send a signed statement (`TIMES`), and the delay between
/// attempts (`RETRY_DELAY`).
pub(super) const TIMES: u8 = 3;
const RETRY_DELAY: Duration = Duration::from_millis(if cfg!(test) { 1 } else { 1000 });

/// A statement that a user can sign in the console.
pub(super) enum Statement {
    Decision(ApprovalStatement),
    /// The taking back of an earlier decision.
    SecondLook(SecondLookStatement),
    /// A decision of the rights panel, not yet signed.
    Panel(PanelDecision),
    /// A statement of fact about a request, not yet signed.
    Case(CaseStatement),
}

impl Statement {
    fn action(&self) -> SignedAction {
        match self {
            Self::Decision(_) => SignedAction::Decided,
            Self::SecondLook(_) => SignedAction::TakenBack,
            Self::Panel(unsigned) => match unsigned.decision {
                Decision::Approve => SignedAction::ClearedForPanel,
                Decision::Refuse(_) => SignedAction::RefusedForPanel,
            },
            Self::Case(unsigned) => match unsigned.what {
                Stated::CalledBack { .. } => SignedAction::CalledBack,
                Stated::Transcribed => SignedAction::Transcribed,
                _ => SignedAction::Stated,
            },
        }
    }

    fn challenge(&self) -> Digest {
        match self {
            Self::Decision(statement) => statement.challenge(),
            Self::SecondLook(statement) => statement.challenge(),
            Self::Panel(unsigned) => unsigned.challenge(),
            Self::Case(unsigned) => unsigned.challenge(),
        }
    }

    fn signed(self, assertion: Assertion) -> SignedObject {
        let bytes = match self {
            Self::Decision(statement) => Approval::by_passkey(statement, assertion).to_bytes(),
            Self::SecondLook(statement) => SecondLook::by_passkey(statement, assertion).to_bytes(),
            Self::Panel(unsigned) => PanelDecision::by_passkey(unsigned, assertion).to_bytes(),
            Self::Case(unsigned) => CaseStatement::by_passkey(unsigned, assertion).to_bytes(),
        };
        let signed = hex::encode(bytes);
        SignedObject { signed }
    }
}

/// A statement that is waiting for a user's signature.
pub(crate) struct PendingStatement {
    person: Name,
    request_ref: OfRequest,
    statement: Statement,
    /// The checklist text whose digest is in the statement, or an empty string.
    answers: String,
}

/// A signed statement, kept so that it can be sent again.
pub(crate) struct SignedStatement {
    person: Name,
    request_ref: OfRequest,
    action: SignedAction,
    object: SignedObject,
    answers: String,
}

/// A statement that was logged. Sending its form again leads to the same confirmation.
#[derive(Clone)]
pub(crate) struct LoggedStatement {
    person: Name,
    request_ref: OfRequest,
    action: SignedAction,
}

#[derive(Template)]
#[template(path = "decide.html")]
struct SignPage {
    shell: Shell,
    shown: SigningPrompt,
    ticket: String,
    asked: PasskeyForm,
    button: &'static str,
}

/// The texts of the page that asks for a signature.
pub(super) struct SigningPrompt {
    pub(super) title: &'static str,
    pub(super) sentence: String,
    pub(super) consequences: Vec<String>,
    pub(super) answers: String,
}

/// A statement that a page offers to sign.
pub(super) struct SignatureOffer {
    pub(super) shown: SigningPrompt,
    pub(super) ticket: String,
    pub(super) asked: PasskeyForm,
}

/// Keeps `statement` until the visitor signs it, and returns what a page needs to ask for that.
pub(super) fn offer(
    visit: &Visit,
    request_ref: OfRequest,
    shown: SigningPrompt,
    statement: Statement,
) -> SignatureOffer {
    let console = &visit.console;
    let person = &visit.person;
    SignatureOffer {
        asked: console.ask_passkey(Some(person), PasskeyUse::Decide, &statement.challenge()),
        ticket: console.prepared.keep(PendingStatement {
            person: person.clone(),
            request_ref,
            statement,
            answers: shown.answers.clone(),
        }),
        shown,
    }
}

/// Renders the page that asks for a passkey signature of `statement`.
pub(super) fn to_sign(
    visit: &Visit,
    request_ref: OfRequest,
    shown: SigningPrompt,
    statement: Statement,
) -> Response {
    let SignatureOffer {
        shown,
        ticket,
        asked,
    } = offer(visit, request_ref, shown, statement);
    page(&SignPage {
        shell: Shell::for_visit(visit, shown.title),
        shown,
        asked,
        ticket,
        button: visit.say(decide::SIGN),
    })
}

/// The form with a passkey's signature, and the token under which the console stored the statement
/// to be signed.
#[derive(Deserialize)]
pub(crate) struct SignatureForm {
    ticket: String,
    #[serde(flatten)]
    signed: SignedForm,
}

/// `POST ../decide`, below the URL of a case or a request: verifies the signature, and submits the
/// signed statement.
pub(crate) async fn decide(
    visit: Visit,
    CasePath(request_ref): CasePath,
    Fields(form): Fields<SignatureForm>,
) -> Result<Response, PageError> {
    if let Some(confirmation) = confirm_again(&visit, request_ref, &form.ticket) {
        return Ok(confirmation);
    }

    let console = &visit.console;
    let PendingStatement {
        statement, answers, ..
    } = console
        .prepared
        .take(&form.ticket)
        .filter(|waiting| waiting.person == visit.person && waiting.request_ref == request_ref)
        .ok_or(PageError::Expired)?;

    let (person, assertion) = console.assertion(PasskeyUse::Decide, &form.signed)?;
    if person != visit.person {
        return Err(PageError::UnknownPasskey);
    }

    assertion
        .verify(&statement.challenge())
        .map_err(PageError::NotVerified)?;

    let signed = SignedStatement {
        person,
        request_ref,
        action: statement.action(),
        object: statement.signed(assertion),
        answers,
    };
    submit(&visit, signed, form.ticket).await
}

/// The form that resends a signed statement whose delivery was not confirmed. It has the token
/// under which the console stored the statement.
#[derive(Deserialize)]
pub(crate) struct ResendForm {
    ticket: String,
}

/// `POST ../again`, below the URL of a case or a request: resends the same signed bytes. Signing
/// again would create a second decision.
pub(crate) async fn again(
    visit: Visit,
    CasePath(request_ref): CasePath,
    Fields(form): Fields<ResendForm>,
) -> Result<Response, PageError> {
    if let Some(confirmation) = confirm_again(&visit, request_ref, &form.ticket) {
        return Ok(confirmation);
    }

    let signed = visit
        .console
        .signed
        .take(&form.ticket)
        .filter(|signed| signed.person == visit.person && signed.request_ref == request_ref)
        .ok_or(PageError::Expired)?;
    submit(&visit, signed, form.ticket).await
}

/// Leads to the confirmation of a statement that the form with this token has already logged.
fn confirm_again(visit: &Visit, request_ref: OfRequest, ticket: &str) -> Option<Response> {
    let logged = visit
        .console
        .logged
        .get(ticket)
        .filter(|logged| logged.person == visit.person && logged.request_ref == request_ref)?;
    visit.session.note_done(request_ref.request, logged.action);
    Some(Redirect::to(&visit.console.address(&visit.path)).into_response())
}

/// Returns the last segment of the API path at the approver or intake desk to which this kind of
/// statement is sent.
pub(super) fn path_of(action: SignedAction) -> &'static str {
    match action {
        SignedAction::Decided | SignedAction::ObjectedWithoutReason => "decisions",
        SignedAction::TakenBack => "second-look",
        SignedAction::ClearedForPanel | SignedAction::RefusedForPanel => "panel-decisions",
        SignedAction::Stated | SignedAction::Transcribed | SignedAction::CalledBack => "statements",
    }
}

/// Returns the heading and text that confirm a statement that the visitor has just signed for
/// `request`, if any.
pub(super) fn confirmation_texts(visit: &Visit, request: RequestId) -> Option<[&'static str; 2]> {
    Some(match visit.session.just_done(request)? {
        SignedAction::Decided | SignedAction::RefusedForPanel => {
            [visit.say(case::LOGGED), visit.say(case::LOGGED_HINT)]
        }
        SignedAction::ObjectedWithoutReason => [
            visit.say(case::REASON_UNSENT),
            visit.say(case::REASON_UNSENT_HINT),
        ],
        SignedAction::TakenBack => [
            visit.say(case::TAKEN_BACK),
            visit.say(case::TAKEN_BACK_HINT),
        ],
        SignedAction::ClearedForPanel => {
            [visit.say(case::LOGGED), visit.say(desk::PANEL_LOOK_AGAIN)]
        }
        SignedAction::Stated | SignedAction::Transcribed | SignedAction::CalledBack => {
            [visit.say(desk::STATED), visit.say(desk::STATED_HINT)]
        }
    })
}

/// Submits a signed statement, which came with the form that has the token `ticket`.
async fn submit(
    visit: &Visit,
    signed: SignedStatement,
    ticket: String,
) -> Result<Response, PageError> {
    let console = &visit.console;
    let request_ref = signed.request_ref;
    let path = format!(
        "{}/{}",
        visit.upstream_path(&request_ref),
        path_of(signed.action)
    );

    let in_call = match signed.action {
        SignedAction::CalledBack => next_in_call(visit, &request_ref).await,
        _ => None,
    };

    let sent: Result<RequestDetail, PageError> = send(visit, &path, &signed.object).await;
    if sent.as_ref().is_err_and(is_transient) {
        signed_answers::keep_unconfirmed(visit, &request_ref, &signed.answers);
        return Err(PageError::Unconfirmed {
            action: console.address(&format!("{}/again", visit.path)),
            ticket: console.signed.keep(signed),
        });
    }

    let detail =
        sent.inspect_err(|_| signed_answers::discard(visit, &request_ref, &signed.answers))?;
    signed_answers::keep(visit, &request_ref, &signed.answers);
    let action = signed_answers::send_reason(visit, &request_ref, signed.answers)
        .await
        .map_or(SignedAction::ObjectedWithoutReason, |()| signed.action);
    visit.session.note_done(request_ref.request, action);
    let logged = LoggedStatement {
        person: signed.person,
        request_ref,
        action,
    };
    console.logged.keep_as(ticket, logged);

    let here = console.address(&visit.path);
    let page_of = |next: OfRequest| {
        (
            Some(next.request),
            visit.case_link(next.jurisdiction, next.request),
        )
    };

    let next = match in_call {
        Some((next, sentence)) => Some((page_of(next), [desk::STATED, sentence])),
        None if matches!(action, SignedAction::Transcribed | SignedAction::CalledBack) => {
            let next = next_for_clerk(visit, request_ref.request).await;
            next.map(|next| (next, [desk::STATED, team::NEXT_TASK]))
        }
        None => next_case(visit, request_ref.request, action)
            .await
            .map(|next| (page_of(next), [team::PREVIOUS_LOGGED, team::NEXT_IS_OPEN])),
    };

    let Some(((request, link), texts)) = next else {
        return Ok(Redirect::to(&here).into_response());
    };

    let authority = console.authority(&detail.authority);
    let previous = PreviousCase {
        texts: texts.map(|text| visit.say(text)),
        link: here,
        title: format!("{authority}, {}", detail.reference),
    };
    visit.session.note_previous(request, previous);

    Ok(Redirect::to(&link).into_response())
}

/// Returns the case to open after a decision. The decision is logged, so a failure to find the next
/// case only leaves the visitor on the decided one.
async fn next_case(visit: &Visit, decided: RequestId, action: SignedAction) -> Option<OfRequest> {
    match action {
        SignedAction::Decided => next_for_reviewer(visit, decided).await.ok()?,
        SignedAction::ClearedForPanel | SignedAction::RefusedForPanel => {
            next_for_panel(visit, decided).await.ok()?
        }
        SignedAction::ObjectedWithoutReason
        | SignedAction::TakenBack
        | SignedAction::Stated
        | SignedAction::Transcribed
        | SignedAction::CalledBack => None,
    }
}

/// Posts `body` to the service behind the console, and tries again after a transient failure.
pub(super) async fn send<B: Serialize, R: DeserializeOwned>(
    visit: &Visit,
    path: &str,
    body: &B,
) -> Result<R, PageError> {
    for _ in 1..TIMES {
        match visit.post(path, body).await {
            Err(page_error) if is_transient(&page_error) => {}
            sent => return sent,
        }
        tokio::time::sleep(RETRY_DELAY).await;
    }
    visit.post(path, body).await
}

/// Returns whether a failure is transient: the statement may have arrived, or a retry may succeed.
fn is_transient(page_error: &PageError) -> bool {
    match page_error {
        PageError::Away => true,
        PageError::Refused { status, .. } => status.is_server_error(),
        _ => false,
    }
}

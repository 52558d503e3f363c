//! The page on which a reviewer checks which decisions were signed in their name.
//!
//! It is served not by a console but by `bailiwick review look`, on a device that has the
//! reviewer's key file. That command reads and verifies the audit log, and does the signing. The
//! page only displays the command's results.
//!
//! ```text
//! browser --loopback--> page ------ Call -----> the command --> vaults
//!                            <-- DecisionList --
//! ```

use std::sync::Arc;

use askama::Template;
use axum::Router;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use bailiwick_answer::Language;
use bailiwick_casework::display_name::display_name;
use bailiwick_daemon::clock;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::second_look::LookAction;
use bailiwick_types::{Jurisdiction, RequestState, Timestamp};
use serde::Deserialize;
use tokio::sync::{mpsc, oneshot};

use super::case::facts::{Value, instant};
use super::decide::describe_decision;
use super::{Shell, page};
use crate::moments;
use crate::page_error::PageError;
use crate::site::Site;
use crate::tickets::secret;
use crate::visit::{Fields, language};
use crate::words::decide::DecisionSummary;
use crate::words::{self, capitalised, case, codes, second_look};

/// A call from the page to the `review look` command.
pub enum Call {
    /// Asks for the decisions to display.
    Show(oneshot::Sender<DecisionList>),
    /// Asks to sign a second look at the decision with this [id](LoggedDecision::id).
    Sign(String, LookAction, oneshot::Sender<()>),
}

/// The command's answer to a request for the decisions to display.
pub struct DecisionList {
    /// The reviewer's decisions, newest first.
    pub decisions: Vec<LoggedDecision>,
    /// Whether the vaults have accepted a second look since the last call.
    pub is_sent: bool,
    /// The failures and warnings since the last call, in English.
    pub problems: Vec<String>,
}

/// A decision signed in the reviewer's name, as an audit log records it.
#[derive(Clone, Debug)]
pub struct LoggedDecision {
    /// The jurisdiction whose audit log has the decision.
    pub jurisdiction: Jurisdiction,
    /// The time at which the decision was logged.
    pub logged_at: Timestamp,
    /// The signed decision.
    pub approval: Approval,
    /// The request whose hash was signed, or the reason why it cannot be shown.
    pub about: Result<RequestView, String>,
    /// Whether the decision counts, is still waiting, or was taken back.
    pub standing: DecisionStatus,
}

impl LoggedDecision {
    /// Returns the id by which forms refer to the decision. It combines the jurisdiction with the
    /// hash of the signed statement, because another log could contain a copy.
    pub fn id(&self) -> String {
        let signed = self.approval.statement.challenge();
        format!("{}-{signed}", self.jurisdiction)
    }
}

/// The status of a logged decision, which determines whether it counts and whether it can be taken
/// back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecisionStatus {
    /// The decision was signed with a key file, and is final.
    Final,
    /// The decision was signed with a passkey, and the reviewer has taken it back.
    TakenBack,
    /// The decision was signed with a passkey, and approvers will not count it before this time.
    CountsFrom(Timestamp),
    /// The decision was signed with a passkey, and the reviewer has confirmed it.
    Confirmed,
    /// The decision was signed with a passkey, and counts without further waiting.
    ByPasskey,
}

/// The state that the page's handlers share.
struct SecondLook {
    site: Arc<Site>,
    calls: mpsc::Sender<Call>,
}

impl SecondLook {
    async fn call<T>(&self, call: impl FnOnce(oneshot::Sender<T>) -> Call) -> Result<T, PageError> {
        let (answer, answered) = oneshot::channel();
        // If `bailiwick review look` has stopped taking calls from the page, the call is dropped
        // with its reply channel, so waiting for the reply reports the error.
        let _ = self.calls.send(call(answer)).await;
        answered.await.map_err(|_| PageError::Ended)
    }
}

/// Returns the secret URL and the router of the second-look page. `origin` is where the page is
/// served, such as `http://127.0.0.1:40000`.
pub fn pages(origin: &str, calls: mpsc::Sender<Call>) -> (String, Router) {
    let site = Site::new(origin, &format!("/{}", secret()));
    let shared = SecondLook {
        site: site.clone(),
        calls,
    };
    let own: Router = Router::new()
        .route("/", get(show).post(sign))
        .with_state(Arc::new(shared));
    (
        format!("{origin}{}", site.base),
        site.router(site.with_shared(own)),
    )
}

#[derive(Template)]
#[template(path = "second_look.html")]
struct SecondLookPage {
    shell: Shell,
    is_sent: bool,
    problems: Vec<String>,
    rows: Vec<Row>,
}

/// A decision, formatted for display.
struct Row {
    /// The id by which forms refer to the decision.
    id: String,
    sentence: String,
    logged_at: Value,
    standing: &'static str,
    /// The time from which the decision will count, and the time left until then.
    counts_from: Option<(Value, String)>,
    /// The jurisdiction and request id, in the form that the command line uses.
    request: String,
    can_take_back: bool,
    can_confirm: bool,
}

async fn show(
    State(shared): State<Arc<SecondLook>>,
    headers: HeaderMap,
) -> Result<Response, PageError> {
    let shown = shared.call(Call::Show).await?;
    let language = language(&headers);
    let now = clock::now();
    let as_row = |decision| row(language, decision, now);
    Ok(page(&SecondLookPage {
        shell: Shell::outside(&shared.site, language, language.of(second_look::TITLE)),
        rows: shown.decisions.iter().map(as_row).collect(),
        is_sent: shown.is_sent,
        problems: shown.problems,
    }))
}

/// The form that is submitted when the reviewer confirms a decision or takes it back.
#[derive(Deserialize)]
struct LookForm {
    decision: String,
    action: String,
}

async fn sign(
    State(shared): State<Arc<SecondLook>>,
    Fields(clicked): Fields<LookForm>,
) -> Result<Response, PageError> {
    let action = match clicked.action.as_str() {
        "confirm" => LookAction::Confirm,
        "take-back" => LookAction::TakeBack,
        _ => return Err(PageError::Malformed),
    };
    shared
        .call(|done| Call::Sign(clicked.decision, action, done))
        .await?;
    Ok(Redirect::to(&shared.site.address("/")).into_response())
}

fn row(language: Language, decided: &LoggedDecision, now: Timestamp) -> Row {
    let statement = &decided.approval.statement;
    let view = decided.about.as_ref().ok();
    let allowed = allowed_actions(decided.standing, view.map(|view| view.state));

    let (standing, counts_from) = match decided.standing {
        DecisionStatus::Final => (language.of(second_look::BY_KEY_FILE), None),
        DecisionStatus::TakenBack => (language.of(case::TAKEN_BACK), None),
        DecisionStatus::CountsFrom(at) => (language.of(case::COUNTS_FROM), Some(at)),
        DecisionStatus::Confirmed => (language.of(second_look::CONFIRMED), None),
        DecisionStatus::ByPasskey => (language.of(second_look::BY_PASSKEY), None),
    };

    let request = statement.request.to_string();
    Row {
        id: decided.id(),
        sentence: describe_in_sentence(language, statement.decision, view),
        logged_at: instant(language, decided.logged_at),
        standing,
        can_take_back: allowed.can_take_back,
        can_confirm: allowed.can_confirm,
        counts_from: counts_from
            .map(|at| (instant(language, at), moments::time_left(language, at, now))),
        request: format!("{} {}", decided.jurisdiction, &request[..8]),
    }
}

struct AllowedActions {
    can_take_back: bool,
    can_confirm: bool,
}

/// Returns whether a decision can be taken back, and whether it can be confirmed. `state` is the
/// request's state according to a vault, if the vault returned the request.
///
/// A request that is not shown cannot be confirmed. Taking back ignores `state`, so that a vault
/// cannot prevent it.
fn allowed_actions(standing: DecisionStatus, state: Option<RequestState>) -> AllowedActions {
    let is_settled = matches!(standing, DecisionStatus::Final | DecisionStatus::TakenBack);
    let waits = matches!(standing, DecisionStatus::CountsFrom(_));
    let is_open = state.is_some_and(RequestState::is_open);
    AllowedActions {
        can_take_back: !is_settled,
        can_confirm: waits && is_open,
    }
}

/// Describes a decision in the same sentence that an honest console shows before signing.
fn describe_in_sentence(
    language: Language,
    decision: Decision,
    view: Option<&RequestView>,
) -> String {
    let Some(RequestView {
        request, selection, ..
    }) = view
    else {
        let word = match decision {
            Decision::Approve => language.of(case::APPROVED).to_owned(),
            Decision::Refuse(code) => case::refused(language, codes::refusal_of(language, code)),
        };

        return format!(
            "{}. {}",
            capitalised(&word),
            language.of(second_look::NOT_SHOWN)
        );
    };

    let records = case::records_to_approve(language, selection.count, selection.phones);
    let asked = DecisionSummary {
        authority: &display_name(&request.authority, None),
        reference: &request.reference,
        recipient: request.recipient.name.as_str(),
        records: &records,
        accounts: request.subject_count(),
    };
    describe_decision(language, decision, request.purpose, &asked)
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use axum::http::Request;
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::approval::ApprovalStatement;
    use bailiwick_types::{Digest, RequestId, Role, SelectionId, Slot};
    use tower::ServiceExt;

    use super::*;

    const ORIGIN: &str = "http://127.0.0.1:40000";

    #[test]
    fn same_decision_in_two_logs_gets_distinct_ids() {
        let statement = ApprovalStatement {
            request: RequestId([1; 32]),
            selection: SelectionId([2; 32]),
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            rosters: Vec::new(),
            decision: Decision::Approve,
            checklist: Digest([3; 32]),
            decided_at: Timestamp(0),
        };
        let logged = LoggedDecision {
            jurisdiction: "DE".parse().expect("a code"),
            logged_at: Timestamp(0),
            approval: Approval::sign(statement, &SigningKey::from_bytes(&[1; 32])),
            about: Err("no vault answers".to_owned()),
            standing: DecisionStatus::ByPasskey,
        };

        let copy = LoggedDecision {
            jurisdiction: "FR".parse().expect("a code"),
            ..logged.clone()
        };
        let [row, other] =
            [logged, copy].map(|decision| row(Language::English, &decision, Timestamp(0)));
        assert!(row.sentence.starts_with("Approved. "), "{}", row.sentence);
        assert_ne!(row.id, other.id);
    }

    /// Attack: a vault claims that a request has ended, to keep the reviewer from taking back a
    /// decision that a console had signed.
    #[test]
    fn the_log_says_what_can_be_taken_back() {
        let waits = DecisionStatus::CountsFrom(Timestamp(1));
        let open = RequestState::InReview;
        let ended = RequestState::Refused;
        for (standing, state, expected) in [
            (waits, Some(open), (true, true)),
            (waits, Some(ended), (true, false)),
            (waits, None, (true, false)),
            (DecisionStatus::ByPasskey, Some(open), (true, false)),
            (DecisionStatus::TakenBack, Some(open), (false, false)),
            (DecisionStatus::Final, Some(open), (false, false)),
        ] {
            let allowed = allowed_actions(standing, state);
            assert_eq!(
                (allowed.can_take_back, allowed.can_confirm),
                expected,
                "{standing:?} {state:?}"
            );
        }
    }

    /// Attack: another site makes the browser submit the form, or another program submits it
    /// without knowing the secret URL.
    #[tokio::test]
    async fn only_the_page_itself_has_something_signed() {
        let (calls, mut called) = mpsc::channel(1);
        let (address, router) = pages(ORIGIN, calls);
        let signed = tokio::spawn(async move {
            let mut signed = Vec::new();
            while let Some(Call::Sign(_, action, done)) = called.recv().await {
                signed.push(action);
                let _ = done.send(());
            }
            signed
        });

        let own = address.strip_prefix(ORIGIN).expect("a path");
        for (path, site, status) in [
            (own, "cross-site", 403),
            ("/", "same-origin", 404),
            (own, "same-origin", 303),
        ] {
            let form = "decision=DE-00&action=take-back";
            let request = Request::post(path)
                .header("host", "127.0.0.1:40000")
                .header("sec-fetch-site", site)
                .header("content-type", "application/x-www-form-urlencoded")
                .body(Body::from(form))
                .expect("a request");
            let answer = router.clone().oneshot(request).await.expect("an answer");
            assert_eq!(answer.status(), status, "{path} {site}");
        }

        drop(router);
        assert_eq!(signed.await.expect("it ends"), [LookAction::TakeBack]);
    }

    #[tokio::test]
    async fn an_expired_page_says_how_to_start_again() {
        let (calls, called) = mpsc::channel(1);
        let (address, router) = pages(ORIGIN, calls);
        drop(called);
        let request = Request::get(address.strip_prefix(ORIGIN).expect("a path"))
            .header("host", "127.0.0.1:40000")
            .body(Body::empty())
            .expect("a request");
        let answer = router.oneshot(request).await.expect("an answer");
        assert_eq!(answer.status(), 410);
        let body = axum::body::to_bytes(answer.into_body(), usize::MAX)
            .await
            .expect("a page");
        let text = String::from_utf8_lossy(&body);
        assert!(text.contains("Close this tab"), "{text}");
    }
}

//! A mock intake desk for the console's tests. It parses orders like the real desk, but only
//! records them instead of entering them.

use std::sync::{Arc, Mutex};

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use bailiwick_api::desk::{
    AskedFound, AskedHoldings, AssessmentDetail, EnterFound, EnterRequest, FoundBy, FoundPeople,
    HoldDetail, LetterPart, LetterText, Nothing, OfJurisdiction, OfRequest, OfficeDetail,
    OrderPackage, PanelDetail, PersonFound, PlaceHold, PolicyText, RequestDetail, SignedObject,
    SignerDetail, ToSign, Withdrawal,
};
use bailiwick_api::edge::{ErrorBody, FieldError};
use bailiwick_api::objection::OpenedObjection;
use bailiwick_api::packages::{PackageLine, PackageList, ToOpen};
use bailiwick_api::referral::{PanelFile, Referral};
use bailiwick_casework::call_back::CallPlan;
use bailiwick_casework::entry::read_package;
use bailiwick_casework::entry_plan::{EntryPlan, PlannedRequest};
use bailiwick_casework::found::FoundFile;
use bailiwick_casework::lookup::{LookupReply, Spellings};
use bailiwick_casework::order_summary;
use bailiwick_casework::tasks::{CaseStanding, CaseTasks, Duty, TodoList, UnenteredOrder, Urgency};
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_policy::Policy;
use bailiwick_service::http::{ApiError, ApiErrorBody, Problem};
use bailiwick_types::account::number_or_address;
use bailiwick_types::{HoldId, Jurisdiction, RequestId, RequestState, Role, Slot};
use serde_json::{Value, json};

use super::approver::{germany, history, moment, request};
use super::inbox::Inbox;
use super::name;

const POLICY: &str = include_str!("../../../../../config/policies/EU.toml");

/// The accounts that have no records. All others have some in Germany.
const WITHOUT_RECORDS: [&str; 4] = [
    "misspelt",
    "Misspelt",
    "@Alice:example.org",
    "f81d4fae-7dec-11d0-a765-00a0c91e6bf6",
];

/// A request whose records are ready to be opened.
const DISCLOSED: RequestId = RequestId([2; 32]);

/// A request that waits for the rights panel.
const ESCALATED: RequestId = RequestId([3; 32]);

/// A search for the user of a phone number.
const SEARCHED: RequestId = RequestId([4; 32]);
/// An emergency whose records have been opened, and whose answer has not been sent.
pub(crate) const OPENED: RequestId = RequestId([0x77; 32]);

/// A request that the approvers returned as incomplete because the clerk left a finding unanswered.
const UNANSWERED: RequestId = RequestId([5; 32]);

/// A request that the approvers refused because of how it was entered.
const WRONGLY_ENTERED: RequestId = RequestId([6; 32]);

/// A refused request whose letter has not been sent.
const REFUSED: RequestId = RequestId([8; 32]);

/// A request that waits for reviewers.
const IN_REVIEW: RequestId = RequestId([9; 32]);

/// A mock desk with a fixed set of requests. The default request is incomplete.
#[derive(Default)]
pub(crate) struct Desk {
    /// Further cases on the to-do list.
    pub(crate) listed: Mutex<Vec<CaseTasks>>,
    /// A to-do list that takes the place of the whole usual one.
    pub(crate) todo: Mutex<Option<TodoList>>,
    /// The desk's inbox of arrivals.
    pub(crate) inbox: Arc<Inbox>,
    /// A request that takes the place of the fixed one with its id.
    pub(crate) changed: Mutex<Option<RequestDetail>>,
    /// Every hold that was placed.
    pub(crate) holds: Mutex<Vec<PlaceHold>>,
    /// The code with which holds are refused, if any.
    pub(crate) hold_refusal: Mutex<Option<&'static str>>,
    /// The lines of TOML that say which evidence the policy's instrument accepts.
    pub(crate) accepts: Mutex<&'static str>,
    /// The number of records that an order matches in Germany.
    pub(crate) matches: Mutex<u32>,
    /// Every plan that has passed its checks.
    pub(crate) plans: Mutex<Vec<EntryPlan>>,
    /// The reply to every plan, if the mock is not to work it out.
    pub(crate) plan_reply: Mutex<Option<Value>>,
    /// Every order that was entered.
    pub(crate) entered: Mutex<Vec<(Jurisdiction, EnterRequest)>>,
    /// Every order that was entered for the subjects found by a search.
    pub(crate) found: Mutex<Vec<EnterFound>>,
    /// The case reference of every account lookup.
    pub(crate) looked: Mutex<Vec<String>>,
    /// A jurisdiction that answers no lookup.
    pub(crate) silent: Mutex<Option<Jurisdiction>>,
    /// Every request whose records were asked for, with the files for its answer.
    pub(crate) opened: Mutex<Vec<ToOpen>>,
    /// The signing rights of every user, or `None` to simulate an earlier release that does not
    /// report them.
    pub(crate) signer: Mutex<Option<SignerDetail>>,
    /// The plan of every call-back.
    pub(crate) call: Mutex<CallPlan>,
    /// Whether that plan cannot be read.
    pub(crate) is_call_silent: Mutex<bool>,
    /// Every statement that was submitted.
    pub(crate) statements: Mutex<Vec<CaseStatement>>,
    /// Whether it takes a statement without confirming it.
    pub(crate) drops_confirmations: Mutex<bool>,
    /// Why the rights panel is asked.
    pub(crate) referral: Mutex<Option<Referral>>,
    /// Every decision of the rights panel.
    pub(crate) decisions: Mutex<Vec<PanelDecision>>,
}

impl Desk {
    pub(super) fn router(self: &Arc<Self>) -> Router {
        let of = "/v1/requests/{jurisdiction}/{request}";
        Router::new()
            .route("/v1/office", get(|| async { Json(office()) }))
            .route("/v1/todo", get(todo))
            .route("/v1/policies/{jurisdiction}", get(policy))
            .route("/v1/orders/check", post(check))
            .route("/v1/holds/{jurisdiction}", post(hold))
            .route("/v1/holdings/{jurisdiction}", post(look))
            .route("/v1/arrivals/{arrival}/entry", post(enter_plan))
            .route("/v1/found/{jurisdiction}", post(found))
            .route(of, get(read))
            .route(&format!("{of}/history"), get(|| async { Json(history()) }))
            .route(&format!("{of}/call"), get(call))
            .route(&format!("{of}/withdrawal"), post(withdraw))
            .route(&format!("{of}/objections"), get(objections))
            .route(&format!("{of}/statements"), post(state))
            .route(&format!("{of}/panel-decisions"), post(decide))
            .route("/v1/signers/{jurisdiction}", get(signer))
            .route("/v1/letters/{jurisdiction}/{request}", post(letter))
            .route("/v1/letters/{jurisdiction}/{request}/sent", post(sent))
            .route("/v1/packages", get(packages).post(open))
            .route("/v1/packages/{request}", get(|| async { "PK" }))
            .with_state(self.clone())
            .merge(self.inbox.router())
    }
}

fn office() -> OfficeDetail {
    OfficeDetail {
        name: name("intake-1"),
        jurisdictions: vec!["FR".parse().expect("a state"), germany()],
        recipients: vec![name("desk-1")],
        authorities: Vec::new(),
    }
}

/// Lists each of the fixed requests and each arrival as a case.
async fn todo(State(desk): State<Arc<Desk>>) -> Json<TodoList> {
    if let Some(list) = desk.todo.lock().expect("unpoisoned").clone() {
        return Json(list);
    }

    let mut cases = desk.listed.lock().expect("unpoisoned").clone();
    let incomplete = RequestId([1; 32]);
    for request in [
        incomplete,
        DISCLOSED,
        ESCALATED,
        SEARCHED,
        OPENED,
        WRONGLY_ENTERED,
        REFUSED,
        IN_REVIEW,
    ] {
        let of = OfRequest {
            jurisdiction: germany(),
            request,
        };
        let Json(detail) = read(State(desk.clone()), Path(of)).await;
        let standing = CaseStanding {
            requests: vec![(&detail).into()],
            ..CaseStanding::default()
        };

        let mut case = CaseTasks::new(detail.received_at);
        case.set_tasks(&standing, clock::now());
        for task in &mut case.tasks {
            task.contact.clone_from(&detail.contact);
        }

        case.number = hex::encode(&request.0[..4]);
        case.authority = Some(detail.authority.clone());
        case.reference.clone_from(&detail.reference);
        case.requests.push(detail);
        cases.push(case);
    }

    for (arrival, _) in desk.inbox.arrivals.lock().expect("unpoisoned").iter() {
        let unentered = UnenteredOrder {
            duty: if arrival.notes.preservation {
                Duty::Preserve
            } else {
                Duty::Enter
            },
            urgency: if arrival.notes.emergency {
                Urgency::Emergency
            } else {
                Urgency::Routine
            },
            due: arrival.due.0,
        };

        let standing = CaseStanding {
            unentered: Some(unentered),
            ..CaseStanding::default()
        };
        let mut case = CaseTasks::new(arrival.received_at);
        case.set_tasks(&standing, clock::now());
        case.arrival = Some(arrival.arrival);
        case.number = arrival.arrival.short();
        case.title.clone_from(&arrival.title);
        case.assignee.clone_from(&arrival.assignee);
        cases.push(case);
    }

    Json(TodoList {
        more: true,
        missing: vec!["FR".parse().expect("a state")],
        ..TodoList::new(cases)
    })
}

async fn policy(State(desk): State<Arc<Desk>>, Path(of): Path<OfJurisdiction>) -> Response {
    let accepts = desk.accepts.lock().expect("unpoisoned");
    let text = POLICY.replacen("accepts_call_backs = true", &accepts, 1);
    let policy = Policy::parse(&text).expect("a shipped policy");
    if of.jurisdiction != germany() {
        return StatusCode::NOT_FOUND.into_response();
    }
    let text = PolicyText {
        jurisdiction: germany(),
        version: policy.version(),
        digest: policy.digest(),
        text,
    };
    Json(text).into_response()
}

async fn check(Json(package): Json<OrderPackage>) -> Response {
    match read_package(&package) {
        Ok((order, signed)) => {
            let mut summary = order_summary(&order, signed);
            if order
                .scope
                .subjects
                .iter()
                .any(|subject| number_or_address(subject).is_some())
            {
                summary.search.push(germany());
            }
            Json(summary).into_response()
        }
        Err(refusal) => Problem::from(refusal).into_response(),
    }
}

async fn hold(State(desk): State<Arc<Desk>>, Json(ask): Json<PlaceHold>) -> Response {
    if let Some(code) = *desk.hold_refusal.lock().expect("unpoisoned") {
        let error = FieldError::new("request", code, "refused");
        return (StatusCode::CONFLICT, Json(ErrorBody { error })).into_response();
    }

    let detail = HoldDetail {
        id: HoldId([7; 32]),
        jurisdiction: germany(),
        state: "received".to_owned(),
        authority: name("amtsgericht-berlin"),
        basis: ask.basis.clone(),
        entered_by: name("ada"),
        received_at: moment("2026-12-03T09:00:00Z"),
        until: moment("2027-02-01T09:00:00Z"),
        extensions: 0,
        persons: 1,
        signed: Vec::new(),
        request: None,
        to_sign: String::new(),
    };
    desk.holds.lock().expect("unpoisoned").push(ask);

    Json(detail).into_response()
}

async fn look(
    State(desk): State<Arc<Desk>>,
    Path(of): Path<OfJurisdiction>,
    Json(asked): Json<AskedHoldings>,
) -> Json<LookupReply> {
    desk.looked
        .lock()
        .expect("unpoisoned")
        .push(asked.reference);
    if *desk.silent.lock().expect("unpoisoned") == Some(of.jurisdiction) {
        return Json(LookupReply::unknown(of.jurisdiction));
    }
    let spellings = Spellings::new(&asked.accounts).expect("accounts");
    let found = spellings
        .ids()
        .enumerate()
        .filter(|(_, id)| of.jurisdiction == germany() && !WITHOUT_RECORDS.contains(id))
        .map(|(index, _)| index)
        .collect();
    Json(spellings.reply(of.jurisdiction, &found))
}

/// Enters each request of a plan, in one piece.
async fn enter_plan(State(desk): State<Arc<Desk>>, Json(plan): Json<EntryPlan>) -> Response {
    let is_served =
        |request: &PlannedRequest| office().jurisdictions.contains(&request.jurisdiction);
    if !plan.requests.iter().all(is_served) {
        return Problem::input("jurisdiction", "not_served", "no key").into_response();
    }

    desk.plans.lock().expect("unpoisoned").push(plan.clone());
    if let Some(reply) = desk.plan_reply.lock().expect("unpoisoned").clone() {
        return Json(reply).into_response();
    }

    let item = |planned: PlannedRequest| {
        let jurisdiction = planned.jurisdiction;
        match enter(&desk, planned) {
            Ok(detail) => json!({"jurisdiction": jurisdiction, "entered": detail}),
            Err(error) => {
                json!({"jurisdiction": jurisdiction, "status": 409, "problem": ApiErrorBody { error }})
            }
        }
    };

    let requests: Vec<Value> = plan.requests.into_iter().map(item).collect();
    Json(json!({"requests": requests})).into_response()
}

fn enter(desk: &Desk, planned: PlannedRequest) -> Result<RequestDetail, ApiError> {
    let Some(ask) = planned.request else {
        let found = planned.found.expect("it has one of the two");
        desk.found.lock().expect("unpoisoned").push(found);
        return Ok(RequestDetail {
            entered_by: name("ada"),
            ..request()
        });
    };

    let found = *desk.matches.lock().expect("unpoisoned");
    let cap = ask.cap.unwrap_or(100);

    // In France, simulate that another clerk entered the order first.
    let is_own = planned.jurisdiction == germany();
    if is_own && found > cap {
        let message = format!("the scope selects {found} records, more than the cap of {cap}");
        let mut error = ApiError::from(FieldError::new("request", "request-over-cap", &message));
        error.matched = Some(found);
        return Err(error);
    }

    let mut entered = desk.entered.lock().expect("unpoisoned");
    let is_known = entered
        .iter()
        .any(|(jurisdiction, _)| *jurisdiction == planned.jurisdiction);
    entered.push((planned.jurisdiction, ask));

    Ok(RequestDetail {
        entered_by: name(if is_own { "ada" } else { "clerk-1" }),
        entered_before: Some(is_known || !is_own),
        ..request()
    })
}

/// Interprets a search result file. The mock has no pseudonym keys, so it assumes that the first
/// search is for the order's first subject.
async fn found(Json(asked): Json<AskedFound>) -> Json<FoundPeople> {
    let (order, _) = read_package(&asked.package).expect("an order");
    let file = FoundFile::parse(&asked.found[0]).expect("a file");
    let people = file.searched[0].people.iter().map(|person| PersonFound {
        person: person.subject.to_string(),
        records: person.records as u32,
        first: moment(&person.first),
        last: moment(&person.last),
    });
    let searched = vec![FoundBy {
        subject: order.scope.subjects[0].clone(),
        people: people.collect(),
    }];
    Json(FoundPeople { searched })
}

async fn read(State(desk): State<Arc<Desk>>, Path(of): Path<OfRequest>) -> Json<RequestDetail> {
    let changed = desk.changed.lock().expect("unpoisoned").clone();
    if let Some(changed) = changed.filter(|detail| detail.id == of.request) {
        return Json(changed);
    }

    Json(match of.request {
        DISCLOSED => disclosed(),
        ESCALATED => escalated(&desk),
        UNANSWERED => unanswered(),
        OPENED => {
            let mut opened = request();
            opened.id = OPENED;
            opened.waits_for.clear();
            opened.state = RequestState::Delivered;
            opened.unsent = Some(true);

            let case = opened.case.as_mut().expect("it came with its order");
            case.priority = "emergency".to_owned();
            case.due = Some(moment("2026-12-04T17:00:00Z"));
            opened
        }
        SEARCHED => RequestDetail {
            id: SEARCHED,
            purpose: Purpose::Search,
            ..disclosed()
        },
        REFUSED => RequestDetail {
            id: REFUSED,
            state: RequestState::Refused,
            waits_for: Vec::new(),
            unsent: Some(true),
            ..request()
        },
        WRONGLY_ENTERED => RequestDetail {
            id: WRONGLY_ENTERED,
            state: RequestState::Refused,
            wrongly_entered: Some(true),
            waits_for: Vec::new(),
            unsent: Some(true),
            ..request()
        },
        VOIDED => RequestDetail {
            id: VOIDED,
            lapses: clock::now().plus(std::time::Duration::from_hours(1)).into(),
            wrongly_entered: Some(true),
            unsent: Some(true),
            ..request()
        },
        IN_REVIEW => RequestDetail {
            id: IN_REVIEW,
            ..request()
        },
        id => RequestDetail { id, ..incomplete() },
    })
}

/// A request that is in review under an earlier policy.
pub(crate) const VOIDED: RequestId = RequestId([28; 32]);

fn disclosed() -> RequestDetail {
    RequestDetail {
        id: DISCLOSED,
        state: RequestState::Disclosed,
        waits_for: vec!["the recipient".to_owned()],
        lapses: moment("2099-12-23T09:00:00Z"),
        ..request()
    }
}

fn incomplete() -> RequestDetail {
    RequestDetail {
        state: RequestState::Incomplete,
        waits_for: vec![
            "somebody other than clerk-1 to call the authority back by 2026-12-03T09:00:00Z"
                .to_owned(),
        ],
        contact: Some("+49 30 1234567".to_owned()),
        ..request()
    }
}

fn unanswered() -> RequestDetail {
    let mut detail = RequestDetail {
        id: UNANSWERED,
        waits_for: vec!["the authority to correct it by 2026-12-03T09:00:00Z".to_owned()],
        ..incomplete()
    };
    let case = detail.case.as_mut().expect("it came with its order");
    case.assessments.push(AssessmentDetail {
        role: Role::Workflow,
        slot: Slot::new(1).expect("a slot"),
        disposition: "incomplete".to_owned(),
        rule: Some("R11".to_owned()),
        demand: None,
        code: None,
    });
    detail
}

fn escalated(desk: &Desk) -> RequestDetail {
    let selection = Selection::of(ESCALATED, []);
    let mut case = request().case.expect("it came with its order");
    case.assessments.push(AssessmentDetail {
        role: Role::Workflow,
        slot: Slot::new(1).expect("a slot"),
        disposition: "escalate".to_owned(),
        rule: Some("R20".to_owned()),
        demand: None,
        code: None,
    });

    let decisions = desk.decisions.lock().expect("unpoisoned");
    case.panel
        .extend(decisions.iter().map(|decided| PanelDetail {
            seat: decided.seat,
            decision: "approve".to_owned(),
        }));

    RequestDetail {
        case: Some(case),
        id: ESCALATED,
        state: RequestState::Escalated,
        waits_for: vec!["2 of the rights panel".to_owned()],
        to_sign: ToSign {
            selection: hex::encode(selection.to_bytes()),
            ..request().to_sign
        },
        ..request()
    }
}

async fn objections(State(desk): State<Arc<Desk>>) -> Json<PanelFile> {
    let mut objection =
        OpenedObjection::new(Role::Workflow, Slot::new(2).expect("a slot"), "overbroad");
    objection.person = Some(name("ben"));
    objection.answers = Some(format!(
        "Is the order authentic? no: no seal\nObjection: {}\n",
        super::OBJECTION
    ));
    Json(PanelFile {
        objections: vec![objection],
        order: Some(include_str!("../../../../../config/order.json").to_owned()),
        referral: desk.referral.lock().expect("unpoisoned").clone(),
    })
}

async fn call(State(desk): State<Arc<Desk>>) -> Response {
    if *desk.is_call_silent.lock().expect("unpoisoned") {
        return StatusCode::SERVICE_UNAVAILABLE.into_response();
    }
    Json(desk.call.lock().expect("unpoisoned").clone()).into_response()
}

async fn signer(State(desk): State<Arc<Desk>>) -> Response {
    let signer = desk.signer.lock().expect("unpoisoned").clone();
    let none = || StatusCode::NOT_FOUND.into_response();
    signer.map_or_else(none, |signer| Json(signer).into_response())
}

async fn state(State(desk): State<Arc<Desk>>, Json(sent): Json<SignedObject>) -> Response {
    let signed = hex::decode(sent.signed).expect("hexadecimal");
    let statement = CaseStatement::from_bytes(&signed).expect("a statement");
    desk.statements.lock().expect("unpoisoned").push(statement);

    if *desk.drops_confirmations.lock().expect("unpoisoned") {
        return StatusCode::SERVICE_UNAVAILABLE.into_response();
    }
    Json(request()).into_response()
}

async fn decide(
    State(desk): State<Arc<Desk>>,
    Json(sent): Json<SignedObject>,
) -> Json<RequestDetail> {
    let signed = hex::decode(sent.signed).expect("hexadecimal");
    let decision = PanelDecision::from_bytes(&signed).expect("a decision");
    desk.decisions.lock().expect("unpoisoned").push(decision);
    Json(request())
}

async fn withdraw(Path(_): Path<OfRequest>, Json(_): Json<Withdrawal>) -> Json<RequestDetail> {
    Json(request())
}

async fn letter(Path(_): Path<OfRequest>, Json(part): Json<LetterPart>) -> Json<LetterText> {
    let language = part.language.unwrap_or_default();
    Json(LetterText {
        subject: "Questions".to_owned(),
        text: format!("Dear Sir or Madam, [{language}]"),
    })
}

async fn sent(Path(_): Path<OfRequest>, Json(_): Json<Nothing>) -> StatusCode {
    StatusCode::NOT_FOUND
}

async fn packages() -> Json<PackageList> {
    Json(PackageList {
        packages: vec![PackageLine {
            request: OPENED,
            reference: "2026/4711".to_owned(),
            made_at: moment("2026-12-03T09:00:00Z"),
            kept_until: moment("2026-12-10T09:00:00Z"),
            encrypted_to: Some("CN=Registry".to_owned()),
            has_escapes: Some(true),
        }],
    })
}

async fn open(State(desk): State<Arc<Desk>>, Json(asked): Json<ToOpen>) -> Json<PackageList> {
    desk.opened.lock().expect("unpoisoned").push(asked);
    packages().await
}

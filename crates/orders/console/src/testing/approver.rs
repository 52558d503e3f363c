//! A mock approver for the console's tests. It serves a queue and one fully populated case, and
//! records the decisions that it receives.

use std::sync::{Arc, Mutex};

use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use bailiwick_api::cases::{CaseEvent, CaseHistory, CaseList, CaseSearch, StateTotal};
use bailiwick_api::console::{
    AuthorityTitles, CaseFile, FoundDay, ObjectionDetail, OrderSheet, PolicySheet, Possible,
    Prepared, RuleSheet, SeatDetail, ToPrepare,
};
use bailiwick_api::desk::{
    AskedElsewhere, AuthorityTitle, CaseDetail, DecisionDetail, Nothing, OfRequest, QueueReply,
    RequestDetail, SignedObject, StatementDetail, ToSign,
};
use bailiwick_api::edge::{ErrorBody, FieldError};
use bailiwick_api::moment::Moment;
use bailiwick_api::objection::WrittenObjection;
use bailiwick_api::queue::{LegalCategory, Needed, QueueEntry, Seat, Urgency};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision};
use bailiwick_envelope::case::Awaited;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_policy::{Reason, RuleId};
use bailiwick_types::{
    Digest, Jurisdiction, RequestId, RequestState, Role, SelectionId, Slot, Timestamp,
};

use super::name;

/// The mock approver's data, and the statements that it has received.
pub(crate) struct Approver {
    pub(crate) queue: Mutex<QueueReply>,
    pub(crate) case: Mutex<CaseFile>,
    /// Fields that are set in the reply about the case.
    pub(crate) fields: Mutex<Vec<(&'static str, serde_json::Value)>>,
    /// The history of every case.
    pub(crate) history: Mutex<CaseHistory>,
    /// The display titles of authorities.
    pub(crate) titles: Mutex<Vec<AuthorityTitle>>,
    /// All decisions received.
    pub(crate) decisions: Mutex<Vec<Approval>>,
    /// The signed texts of all objections received, or `None` if there is no key to seal them to.
    pub(crate) objections: Mutex<Option<Vec<String>>>,
    /// All searches received.
    pub(crate) searches: Mutex<Vec<CaseSearch>>,
    /// The result of the next search, in place of the usual one.
    pub(crate) found: Mutex<Option<CaseList>>,
    /// All second looks received.
    pub(crate) looks: Mutex<Vec<SecondLook>>,
    /// Whether it rejects decisions, because the slot has decided.
    pub(crate) has_decided: Mutex<bool>,
    /// The number of upcoming submissions that fail with an unknown outcome.
    pub(crate) silent: Mutex<u8>,
}

impl Approver {
    pub(super) fn new() -> Self {
        Self {
            queue: Mutex::new(queue(3)),
            case: Mutex::new(case_file()),
            fields: Mutex::default(),
            history: Mutex::new(history()),
            titles: Mutex::default(),
            decisions: Mutex::default(),
            objections: Mutex::new(Some(Vec::new())),
            searches: Mutex::default(),
            found: Mutex::default(),
            looks: Mutex::default(),
            has_decided: Mutex::default(),
            silent: Mutex::default(),
        }
    }

    pub(super) fn router(self: &Arc<Self>) -> Router {
        let case = "/v1/cases/{jurisdiction}/{request}";
        Router::new()
            .route("/v1/seat", get(|| async { Json(seat()) }))
            .route("/v1/authorities", get(show_titles))
            .route("/v1/queue", get(show_queue))
            .route(case, get(show_case))
            .route("/v1/cases", get(search))
            .route(&format!("{case}/history"), get(show_history))
            .route(&format!("{case}/prepared"), post(prepare))
            .route(&format!("{case}/decisions"), post(decide))
            .route(&format!("{case}/objection"), post(object))
            .route(
                &format!("{case}/second-look"),
                get(prepare_look).post(look_again),
            )
            .with_state(self.clone())
    }
}

async fn show_titles(State(approver): State<Arc<Approver>>) -> Json<AuthorityTitles> {
    let authorities = approver.titles.lock().expect("unpoisoned").clone();
    Json(AuthorityTitles { authorities })
}

async fn show_history(State(approver): State<Arc<Approver>>) -> Json<CaseHistory> {
    Json(approver.history.lock().expect("unpoisoned").clone())
}

async fn show_queue(State(approver): State<Arc<Approver>>) -> Json<QueueReply> {
    Json(approver.queue.lock().expect("unpoisoned").clone())
}

async fn show_case(State(approver): State<Arc<Approver>>) -> Json<serde_json::Value> {
    let mut reply = serde_json::json!(*approver.case.lock().expect("unpoisoned"));
    for (name, value) in approver.fields.lock().expect("unpoisoned").clone() {
        reply[name] = value;
    }
    Json(reply)
}

/// Answers every search with the second page of 20,000 cases, which has one answered case.
async fn search(
    State(approver): State<Arc<Approver>>,
    Query(asked): Query<CaseSearch>,
) -> Json<CaseList> {
    approver.searches.lock().expect("unpoisoned").push(asked);
    if let Some(list) = approver.found.lock().expect("unpoisoned").take() {
        return Json(list);
    }

    let mut list = CaseList::default();
    list.requests.push(RequestDetail {
        state: RequestState::Delivered,
        unsent: Some(false),
        waits_for: Vec::new(),
        ..request()
    });
    list.totals = vec![StateTotal::new(RequestState::Delivered, 20_000)];
    list.total = 20_000;
    list.offset = 50;
    list.previous = Some("9-cd".to_owned());
    list.next = Some("7-ab".to_owned());
    Json(list)
}

/// Builds the history of a request to which a reviewer objected, and which a clerk then withdrew.
pub(crate) fn history() -> CaseHistory {
    let event = |what: &str, by: Option<&str>, outcome: &str, seat: Option<u8>| {
        let mut event = CaseEvent::new(moment("2026-11-24T09:00:00Z").0, what, by.map(name));
        event.outcome = Some(outcome.to_owned());
        event.role = seat.map(|_| Role::Workflow);
        event.slot = seat.map(slot);
        event
    };

    let mut stopped = event("stopped", Some("intake-1"), "", None);
    stopped.note = Some("entered twice [by mila]".to_owned());
    let mut history = CaseHistory::default();
    history.events = vec![
        event("entered", Some("clerk-1"), "", None),
        event("assessed", None, "review", Some(1)),
        event("assessed", None, "review", Some(2)),
        event("decided", Some("ben"), "overbroad", Some(2)),
        stopped,
    ];

    history
}

fn statement(request: RequestId, decision: Decision, checklist: Digest) -> ApprovalStatement {
    ApprovalStatement {
        request,
        selection: SelectionId([2; 32]),
        role: Role::Workflow,
        slot: slot(1),
        rosters: Vec::new(),
        decision,
        checklist,
        decided_at: Timestamp(3),
    }
}

async fn prepare(Path(of): Path<OfRequest>, Json(asked): Json<ToPrepare>) -> Json<Prepared> {
    let decision = Decision::from_word(&asked.decision).expect("a decision");
    let statement = statement(of.request, decision, asked.checklist);
    Json(Prepared {
        statement: hex::encode(statement.to_bytes()),
        challenge: statement.challenge(),
    })
}

async fn decide(State(approver): State<Arc<Approver>>, Json(sent): Json<SignedObject>) -> Response {
    if *approver.has_decided.lock().expect("unpoisoned") {
        let error = FieldError::new("call", "conflict", "the slot has decided");
        return (StatusCode::CONFLICT, Json(ErrorBody { error })).into_response();
    }

    let approval = hex::decode(sent.signed).expect("hexadecimal");
    let approval = Approval::from_bytes(&approval).expect("a decision");
    approver
        .decisions
        .lock()
        .expect("unpoisoned")
        .push(approval);
    taken(&approver)
}

async fn object(
    State(approver): State<Arc<Approver>>,
    Json(sent): Json<WrittenObjection>,
) -> Response {
    let mut objections = approver.objections.lock().expect("unpoisoned");
    let Some(received) = objections.as_mut() else {
        let error = FieldError::new("answers", "unsent", "the trust file has no panel_key");
        return (StatusCode::CONFLICT, Json(ErrorBody { error })).into_response();
    };
    received.push(sent.answers);
    Json(Nothing {}).into_response()
}

async fn prepare_look(Path(of): Path<OfRequest>) -> Json<Prepared> {
    let decided = statement(of.request, Decision::Approve, Digest([7; 32]));
    let statement = SecondLookStatement {
        request: of.request,
        role: decided.role,
        slot: decided.slot,
        decision: decided.challenge(),
        action: LookAction::TakeBack,
        at: Timestamp(4),
    };
    Json(Prepared {
        statement: hex::encode(statement.to_bytes()),
        challenge: statement.challenge(),
    })
}

async fn look_again(
    State(approver): State<Arc<Approver>>,
    Json(sent): Json<SignedObject>,
) -> Response {
    let look = hex::decode(sent.signed).expect("hexadecimal");
    let look = SecondLook::from_bytes(&look).expect("a second look");
    approver.looks.lock().expect("unpoisoned").push(look);
    taken(&approver)
}

/// Returns the response to a submission, or a simulated failure while `silent` is above 0.
fn taken(approver: &Approver) -> Response {
    let mut silent = approver.silent.lock().expect("unpoisoned");
    if *silent > 0 {
        *silent -= 1;
        let error = FieldError::new("call", "outcome_unknown", "nobody answered");
        return (StatusCode::SERVICE_UNAVAILABLE, Json(ErrorBody { error })).into_response();
    }
    Json(case_file().request).into_response()
}

fn slot(number: u8) -> Slot {
    Slot::new(number).expect("a slot")
}

pub(crate) fn moment(text: &str) -> Moment {
    Moment(Timestamp::parse_rfc3339(text).expect("an instant"))
}

pub(crate) fn germany() -> Jurisdiction {
    "DE".parse().expect("a state")
}

fn seat() -> SeatDetail {
    SeatDetail {
        name: name("workflow-1"),
        organisation: name("disclosure-office"),
        role: Role::Workflow,
        slot: slot(1),
        jurisdictions: vec![germany()],
        reviewers: Vec::new(),
    }
}

/// Builds a queue of `count` cases. The first is an emergency, and the second is overdue.
pub(crate) fn queue(count: u8) -> QueueReply {
    let own = Seat {
        role: Role::Workflow,
        slot: slot(1),
    };
    let entry = |at: u8| QueueEntry {
        id: RequestId([at; 32]),
        jurisdiction: germany(),
        number: at.into(),
        state: RequestState::InReview,
        forum: germany(),
        authority: name("amtsgericht-berlin"),
        reference: format!("2026/{at}"),
        purpose: Purpose::History,
        category: LegalCategory::Traffic,
        ip_minutes: 60,
        count: 14,
        received_at: moment("2026-11-23T09:00:00Z"),
        due: moment(if at == 2 {
            "2020-12-03T09:00:00Z"
        } else {
            "2099-12-03T09:00:00Z"
        }),
        lapses: moment("2099-12-23T09:00:00Z"),
        overdue: at == 2,
        priority: Some(if at == 1 {
            Urgency::Emergency
        } else {
            Urgency::Routine
        }),
        waits_for: vec![Awaited::Approvals(Role::Workflow, 2).to_string()],
        needed: vec![Needed {
            role: Role::Workflow,
            approvals: 2,
        }],
        undecided: vec![own],
    };

    QueueReply {
        open: count.into(),
        overdue: 1,
        next: Some("1796288400000000-DE-3".to_owned()),
        missing: vec!["FR".parse().expect("a state")],
        requests: (1..=count).map(entry).collect(),
    }
}

/// Builds a case in which every section has content.
fn case_file() -> CaseFile {
    CaseFile {
        request: request(),
        order: Some(OrderSheet {
            accounts: vec!["account-4711".to_owned()],
            files: vec![Digest([4; 32])],
            text: Some(include_str!("../../../../../config/order.json").to_owned()),
            refusal: None,
            policies: vec![PolicySheet {
                jurisdiction: germany(),
                follows: "escalate (R12)".to_owned(),
                rules: RuleId::ALL.into_iter().map(rule).collect(),
            }],
        }),
        order_fault: None,
        days: vec![FoundDay {
            day: moment("2026-11-20T00:00:00Z"),
            addresses: 12,
            phones: 2,
        }],
        objections: vec![ObjectionDetail {
            role: Role::Workflow,
            slot: slot(2),
            person: Some(name("ben")),
            code: "overbroad".to_owned(),
            at: moment("2026-11-24T09:00:00Z"),
        }],
        earlier: vec![AskedElsewhere {
            id: RequestId([9; 32]),
            jurisdiction: "FR".parse().expect("a state"),
            forum: germany(),
            authority: name("amtsgericht-berlin"),
            reference: "2026/4711".to_owned(),
            state: RequestState::Refused,
        }],
        secret_until: Some(moment("2027-01-23T09:00:00Z")),
        now: Possible {
            approve: true,
            refuse: true,
            panel: true,
            needed: 2,
            left: 1,
            obstacle: None,
        },
        own: None,
        taken_back: false,
    }
}

fn rule(rule: RuleId) -> RuleSheet {
    let needs_human = rule == RuleId::R12;
    RuleSheet {
        rule: rule.to_string(),
        demand: rule.demand().to_owned(),
        outcome: if needs_human { "needs a human" } else { "pass" }.to_owned(),
        reason: needs_human.then(|| Reason::SpeechOffence.to_string()),
        evidence: "1 of 256".to_owned(),
    }
}

pub(crate) fn request() -> RequestDetail {
    RequestDetail {
        id: RequestId([1; 32]),
        jurisdiction: germany(),
        state: RequestState::InReview,
        forum: germany(),
        authority: name("amtsgericht-berlin"),
        reference: "2026/4711".to_owned(),
        legal_basis: "Regulation (EU) 2023/1543".to_owned(),
        purpose: Purpose::History,
        generation: 1,
        count: 14,
        phones: 2,
        recipient: name("desk-1"),
        entered_by: name("clerk-1"),
        received_at: moment("2026-11-23T09:00:00Z"),
        lapses: moment("2026-12-23T09:00:00Z"),
        waits_for: vec!["2 workflow reviewers".to_owned()],
        decisions: vec![DecisionDetail {
            role: Role::Workflow,
            slot: slot(2),
            decision: "overbroad".to_owned(),
            decided_at: moment("2026-11-24T09:00:00Z"),
        }],
        released: Vec::new(),
        not_released: Vec::new(),
        refusal: None,
        wrongly_entered: None,
        case: Some(CaseDetail {
            order: Digest([5; 32]),
            instrument: name("european-production-order"),
            officer: name("officer-1"),
            priority: "routine".to_owned(),
            due: Some(moment("2026-12-03T09:00:00Z")),
            secret_until: Some(moment("2027-01-23T09:00:00Z")),
            assessments: Vec::new(),
            statements: vec![StatementDetail {
                what: "notified".to_owned(),
                by: name("cleo"),
                at: moment("2026-11-24T08:00:00Z"),
            }],
            panel: Vec::new(),
        }),
        to_sign: ToSign {
            request: String::new(),
            selection: String::new(),
            rosters: Vec::new(),
        },
        elsewhere: None,
        records: None,
        contact: None,
        entered_before: None,
        unsent: None,
        reply_due: None,
    }
}

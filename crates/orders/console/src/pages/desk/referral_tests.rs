//! Tests that the rights panel's page begins with every reason for which the panel is asked.

use std::sync::Arc;

use bailiwick_api::cases::CaseEvent;
use bailiwick_api::referral::Referral;
use bailiwick_casework::review::referral::{EnteredOrder, explain};
use bailiwick_envelope::approval::{Decision, DecisionSignature, RefusalCode};
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms};
use bailiwick_envelope::case::{CaseView, RequestView};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_policy::{IntakeFindings, Order, Policy};
use bailiwick_service::access::AccessRole;
use bailiwick_testkit::views::view_about;
use bailiwick_types::{Digest, RequestState, Role, Slot, SubjectPseudonym, Timestamp};

use crate::testing::desk::Desk;
use crate::testing::{CASE, World, name};

const ORDER: &str = include_str!("../../../../../../config/order.json");
const POLICY: &str = include_str!("../../../../../../config/policies/EU.toml");
const JOURNALIST: &str = r#"{"conflict": "none", "protected": ["journalist"]}"#;
const NOBODY: &str = r#"{"conflict": "none", "protected": []}"#;

fn slot(number: u8) -> Slot {
    Slot::new(number).expect("a slot")
}

/// Builds a request about `subject` that an approver has sent to the panel under `rule`.
fn escalated(subject: u8, rule: u8) -> RequestView {
    let mut view = view_about(&[SubjectPseudonym([subject; 16])]);
    let terms = CaseTerms {
        panel: 2,
        ..CaseTerms::default()
    };
    let assessment = Assessment {
        request: view.id,
        role: Role::Workflow,
        slot: slot(1),
        disposition: AssessedDisposition::Escalate { rule },
        findings: Digest([0; 32]),
        terms,
        quorum: Default::default(),
        notice: Default::default(),
        at: view.logged_at,
        signature: Signature([0; 64]),
    };

    view.state = RequestState::Escalated;
    view.case = Some(CaseView {
        ticket: OrderTicket {
            forum: view.request.forum,
            instrument: name("order"),
            authority: view.request.authority.clone(),
            officer: name("officer"),
            order: Digest([1; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        },
        terms: Some(terms),
        assessments: vec![assessment],
        statements: Vec::new(),
        panel: Vec::new(),
        decide_by: None,
    });
    view
}

/// Ends a request in `state` after these votes of the panel.
fn decided(mut view: RequestView, state: RequestState, votes: &[Decision]) -> RequestView {
    let vote = |(seat, decision): (u8, &Decision)| PanelDecision {
        request: view.id,
        selection: view.selection.id(),
        seat: slot(seat),
        decision: *decision,
        checklist: Digest([0; 32]),
        at: view.logged_at,
        key: IdentityKey([0; 32]),
        signature: DecisionSignature::MISSING,
    };
    let votes = (1..).zip(votes).map(vote).collect();
    view.case.as_mut().expect("an order").panel = votes;
    view.state = state;
    view
}

/// Explains a request whose order was entered at the desk with these findings.
fn at_desk(view: &RequestView, order: &str, findings: &str, others: &[RequestView]) -> Referral {
    let entered = EnteredOrder {
        order: &Order::parse(order).expect("an order"),
        findings: &IntakeFindings::parse(findings).expect("findings"),
        policies: &[&Policy::parse(POLICY).expect("a policy")],
        withdrawn_at: None,
    };
    explain(view, Some(entered), others, &[])
}

/// Returns the reasons that a person in `role` reads between the page's heading and its dates.
async fn reasons_for(role: AccessRole, referral: Referral) -> Vec<String> {
    let desk = Arc::new(Desk::default());
    *desk.referral.lock().expect("unpoisoned") = Some(referral);
    let world = World::at(&desk);
    world.give_roles(&[role]);

    let path = format!("/requests/DE/{}", "03".repeat(32));
    let page = world.get(&path, &world.cookie()).await.text;
    let (top, _) = page.split_once("id=\"deadline\"").expect("the dates");
    let section = top.split_once("id=\"referral\"").unwrap_or_default().1;
    let items = section.split("<li>").skip(1);
    items
        .filter_map(|item| Some(item.split_once("</li>")?.0.to_owned()))
        .collect()
}

async fn reasons(referral: Referral) -> Vec<String> {
    reasons_for(AccessRole::Panel, referral).await
}

#[tokio::test]
async fn the_panel_reads_its_refusal_when_an_order_returns_without_its_finding() {
    let first = escalated(1, 25);
    let referral = at_desk(&first, ORDER, JOURNALIST, &[]);
    assert!(
        reasons_for(AccessRole::Clerk, referral.clone())
            .await
            .is_empty()
    );
    assert_eq!(
        reasons(referral).await,
        [
            "The clerk has found that the person is specially protected: A journalist, or their source."
        ]
    );

    let votes = [
        RefusalCode::PressOrExpression,
        RefusalCode::InsufficientInformation,
    ]
    .map(Decision::Refuse);
    let refused = decided(first, RequestState::Refused, &votes);
    let reference = refused.request.reference.clone();

    // Neither a refusal about somebody else nor a vote that the panel overruled is named.
    let overruled = [votes[0], Decision::Approve, Decision::Approve];
    let others = [
        decided(escalated(2, 25), RequestState::Refused, &votes),
        decided(escalated(1, 25), RequestState::Lapsed, &overruled),
        refused,
    ];
    let again = reasons(at_desk(&escalated(1, 25), ORDER, NOBODY, &others)).await;
    let [reason] = &again[..] else {
        panic!("{again:?}");
    };
    for text in [
        "The panel refused an earlier request about this person on 23 Dec 2026",
        &reference,
        "it affects the freedom of the press or of expression",
        "more information is needed",
    ] {
        assert!(reason.contains(text), "{text}: {reason}");
    }
}

#[tokio::test]
async fn the_first_rule_does_not_hide_the_other_reasons() {
    let order = ORDER.replace(r#""code": "fraud""#, r#""code": "defamation""#);
    let mut withdrawn = decided(escalated(2, 12), RequestState::Withdrawn, &[]);
    let at = Order::parse(&order).expect("an order").issued_at;
    let statement = CaseStatement::unsigned(withdrawn.id, Stated::Withdrawn, name("mila"), at);
    withdrawn.case.as_mut().expect("an order").statements = vec![statement];

    let referral = at_desk(&escalated(1, 12), &order, JOURNALIST, &[withdrawn]);
    let read = reasons(referral).await;
    assert_eq!(read.len(), 3, "{read:?}");
    for (reason, text) in read.iter().zip([
        "A journalist",
        "concerns speech or is political. The order describes it as “sold goods",
        "An order in the same case was withdrawn",
    ]) {
        assert!(reason.contains(text), "{text}: {reason}");
    }
    for text in [
        "About the order that was entered on 23 Dec 2026",
        "mila states that the authority has withdrawn the order",
    ] {
        assert!(read[2].contains(text), "{text}: {read:?}");
    }
}

#[tokio::test]
async fn the_panel_learns_of_a_withdrawn_order_that_was_never_entered() {
    let order = ORDER.replace(r#""code": "fraud""#, r#""code": "defamation""#);
    let order = Order::parse(&order).expect("an order");
    let before_issue = Timestamp(order.issued_at.0 - 1);
    for (withdrawn_at, is_reason) in [(order.issued_at, true), (before_issue, false)] {
        let entered = EnteredOrder {
            order: &order,
            findings: &IntakeFindings::parse(NOBODY).expect("findings"),
            policies: &[&Policy::parse(POLICY).expect("a policy")],
            withdrawn_at: Some(withdrawn_at),
        };
        let referral = explain(&escalated(1, 12), Some(entered), &[], &[]);
        let read = reasons(referral).await.concat();
        assert_eq!(read.contains("was withdrawn"), is_reason, "{read}");
    }
}

#[tokio::test]
async fn without_the_order_the_page_says_that_reasons_may_be_missing() {
    let read = reasons(explain(&escalated(1, 12), None, &[], &[])).await;
    assert_eq!(read.len(), 2, "{read:?}");
    assert!(
        read[0].starts_with("The offence concerns speech"),
        "{read:?}"
    );
    assert!(read[1].contains("there may be further reasons"), "{read:?}");
}

/// Builds a history in which `fay` objects, `gina` votes to refuse, and `fay` takes her objection
/// back. `emil` takes back an approval.
fn disputed() -> Vec<CaseEvent> {
    let event = |(what, by, seat, outcome): (&str, &str, u8, Option<&str>)| {
        let mut event = CaseEvent::new(Timestamp(9), what, Some(name(by)));
        event.role = (what != "panel-decided").then_some(Role::Workflow);
        event.slot = Some(slot(seat));
        event.outcome = outcome.map(str::to_owned);
        event
    };
    Vec::from(
        [
            ("decided", "emil", 1, Some("approve")),
            ("decided", "fay", 2, Some("overbroad")),
            ("panel-decided", "gina", 1, Some("political_offence")),
            ("taken-back", "emil", 1, None),
            ("taken-back", "fay", 2, None),
        ]
        .map(event),
    )
}

#[tokio::test]
async fn the_panel_learns_why_it_decides_after_an_objection_was_taken_back() {
    let mut view = escalated(1, 12);
    view.case.as_mut().expect("an order").assessments.clear();
    let referral = Referral {
        lacks_order: false,
        ..explain(&view, None, &[], &disputed())
    };

    let read = reasons(referral).await;
    assert_eq!(read.len(), 3, "{read:?}");
    assert_eq!(
        read[0],
        "A reviewer, fay, has objected: it asks for too much."
    );
    assert!(read[1].ends_with("the offence is political."), "{read:?}");
    assert_eq!(read[2], "fay has taken that objection back.");
}

#[tokio::test]
async fn a_reviewer_sees_the_objection_and_the_votes_before_any_question() {
    let world = World::new();
    world.approver.history.lock().expect("unpoisoned").events = disputed();
    let page = world.get(CASE, &world.cookie()).await.text;
    let (top, _) = page.split_once("data-answers").expect("a form");
    let (_, disputes) = top.split_once("id=\"disputes\"").expect("a section");

    for text in [
        "fay",
        "it asks for too much",
        "gina",
        "the offence is political",
    ] {
        assert!(disputes.contains(text), "{text}: {disputes}");
    }
    assert!(
        !disputes.contains("emil") && !top.contains("<details"),
        "{top}"
    );
}

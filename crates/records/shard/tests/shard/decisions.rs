//! Tests reviewers' decisions, and how they add up to the committees' quorums.

use std::assert_matches;

use bailiwick_envelope::SigningKey;
use bailiwick_envelope::approval::{Approval, Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::rejection::DecisionRejection;
use bailiwick_shard::{CommandBody, Outcome, Rejection, query};
use bailiwick_types::{Digest, RequestId, RequestState, Role};

use crate::orders::ticket;
use crate::world::*;

fn rejected(outcome: Outcome) -> Rejection {
    match outcome {
        Outcome::Rejected(rejection) => rejection,
        other => panic!("not rejected: {other:?}"),
    }
}

fn in_review() -> (World, RequestId) {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 4);
    world.append(&mut session, records);
    let id = world.submitted(1, 1);
    (world, id)
}

#[test]
fn both_roles_must_reach_their_threshold() {
    let (mut world, id) = in_review();
    for number in 1..=3 {
        world.decide(id, Role::Workflow, number, Decision::Approve);
        assert_eq!(world.view(id).state, RequestState::InReview);
    }

    world.decide(id, Role::LegalReview, 2, Decision::Approve);
    assert_eq!(world.view(id).state, RequestState::InReview);
    world.decide(id, Role::LegalReview, 3, Decision::Approve);
    assert_eq!(world.view(id).state, RequestState::Approved);

    // A late approval is accepted, so that its approver may release too. A late refusal is
    // rejected, because only a recall stops an approved request.
    let refuse = Decision::Refuse(RefusalCode::Overbroad);
    let state = RequestState::Approved;
    let late = rejected(world.decide(id, Role::LegalReview, 1, refuse));
    assert_eq!(late, DecisionRejection::NotInReview { state }.into());

    let late = world.decide(id, Role::LegalReview, 1, Decision::Approve);
    assert_matches!(late, Outcome::Decided { .. });
    let role = Role::LegalReview;
    let waiting = query::awaiting_release(&world.store, role, slot(1), world.now, 9).unwrap();
    assert_eq!(waiting, [id]);
}

#[test]
fn a_request_is_refused_for_good_when_approval_is_impossible() {
    let (mut world, id) = in_review();
    world.decide(
        id,
        Role::LegalReview,
        1,
        Decision::Refuse(RefusalCode::Overbroad),
    );
    assert_eq!(world.view(id).state, RequestState::InReview);

    world.decide(
        id,
        Role::LegalReview,
        2,
        Decision::Refuse(RefusalCode::PoliticalOffence),
    );

    let view = world.view(id);
    assert_eq!(view.state, RequestState::Refused);
    assert_eq!(view.refusal, Some(RefusalCode::PoliticalOffence));

    let state = RequestState::Refused;
    let late = rejected(world.decide(id, Role::Workflow, 1, Decision::Approve));
    assert_eq!(late, DecisionRejection::NotInReview { state }.into());

    let last = query::leaves(&world.store, query::log_size(&world.store).unwrap() - 1, 1).unwrap();
    assert_eq!(last[0].content.kind().as_str(), "refusal");
}

/// Builds the command that stores a sealed reason for the objection of a legal-review slot.
pub(crate) fn reason(request: RequestId, number: u8, sealed: &[u8]) -> CommandBody {
    CommandBody::KeepObjection {
        request,
        seat: (Role::LegalReview, slot(number)),
        sealed: sealed.to_vec().into(),
    }
}

#[test]
fn only_the_objecting_reviewer_stores_the_reason() {
    let (mut world, id) = in_review();
    let role = Role::LegalReview;
    let person = |number: u8| format!("person-{role}-{number}");
    let refuse = Decision::Refuse(RefusalCode::Overbroad);
    world.decide(id, role, 1, refuse);
    world.decide(id, role, 2, Decision::Approve);
    let stored = world.by(&person(1), reason(id, 1, b"sealed"));
    assert_eq!(stored, Outcome::Accepted);
    rejected(world.by(&person(2), reason(id, 1, b"another's")));
    rejected(world.by(&person(2), reason(id, 2, b"an approval's")));
    rejected(world.by(&person(1), reason(id, 1, &vec![0; (1 << 20) + 1])));
    world.decide(id, role, 3, refuse);
    rejected(world.by(&person(3), reason(id, 3, b"after the end")));
    let read = |number| query::sealed_objection(&world.store, id, (role, slot(number))).unwrap();
    assert_eq!([1, 2, 3].map(read), [Some(b"sealed".to_vec()), None, None]);
}

/// Attack: an unsigned order is entered without a ticket, and reviewers are talked into approving
/// it.
#[test]
fn without_an_order_nothing_is_approved_where_the_policy_judges_orders() {
    let mut world = World::governed();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 4);
    world.append(&mut session, records);
    world.by("vault-1", CommandBody::OpenReportPeriod);

    let id = world.submitted(1, 1);
    for (role, number) in [(Role::Workflow, 1), (Role::LegalReview, 2)] {
        let refused = rejected(world.decide(id, role, number, Decision::Approve));
        assert_eq!(refused, DecisionRejection::NoOrder.into());
    }

    assert!(world.view(id).decisions.is_empty());
    let signed = world.enter(1, Some(ticket(TicketPriority::Routine)), |request| {
        request.reference = "signed".to_owned();
    });
    world.assess_all(signed, AssessedDisposition::Review);
    world.approve(signed);
    assert_eq!(world.view(signed).state, RequestState::Approved);

    // The request without a ticket can still be refused, which ends it.
    for number in 1..=2 {
        let refuse = Decision::Refuse(RefusalCode::Authenticity);
        world.decide(id, Role::LegalReview, number, refuse);
    }

    assert_eq!(world.view(id).state, RequestState::Refused);
}

/// Attack (vault #19214): the person who entered a request approves it, using a real reviewer's
/// key.
#[test]
fn requester_cannot_approve_their_own_request() {
    let (mut world, id) = in_review();
    let statement = world.statement(id, Role::Workflow, 1);
    let approval = Approval::sign(statement, &reviewer(Role::Workflow, slot(1)));
    let refused = rejected(world.by("intake-1", decide(approval)));
    assert_eq!(
        refused,
        DecisionRejection::OwnRequest(name("intake-1")).into()
    );
    assert!(world.view(id).decisions.is_empty());
}

/// Attack: an approval given before the scope was narrowed is used for the narrowed request.
#[test]
fn approval_for_generation_one_is_void_after_narrowing() {
    let (mut world, first) = in_review();
    world.approve(first);
    let old = world.view(first).decisions[0].clone();
    let mut narrowed = world.request(1, 1);
    narrowed.generation = 2;
    narrowed.scope[0].categories.pop();
    narrowed.salt = [77; 32];

    let Outcome::RequestLogged {
        request: second, ..
    } = world.submit(&narrowed)
    else {
        panic!("logged");
    };

    assert_eq!(world.view(first).state, RequestState::Recalled);
    assert_eq!(world.view(second).state, RequestState::InReview);
    assert!(world.view(second).decisions.is_empty());

    let mut moved = old.clone();
    moved.statement.request = second;
    let by = "person-workflow-1";
    let refused = rejected(world.by(by, decide(moved.clone())));
    assert_eq!(refused, DecisionRejection::Selection.into());

    moved.statement.selection = world.view(second).selection.id();
    let refused = rejected(world.by(by, decide(moved)));
    assert_eq!(refused, DecisionRejection::Signature.into());

    // The old approval is still valid only for the first request, which can no longer be released.
    world.by(by, decide(old));
    assert!(world.view(second).decisions.is_empty());
    assert_eq!(
        rejected(world.release(first, Role::Workflow, 1))
            .code()
            .as_str(),
        "release-not-approved"
    );
}

/// Attack: a slot tries to have its approval counted twice, by repeating it or by sending a
/// different one.
#[test]
fn same_slot_counted_once() {
    let (mut world, id) = in_review();
    let first = world.decide(id, Role::Workflow, 1, Decision::Approve);
    assert_eq!(
        world.decide(id, Role::Workflow, 1, Decision::Approve),
        first
    );

    world.wait(1);
    let role = Role::Workflow;
    let slot = slot(1);
    let again = rejected(world.decide(id, role, 1, Decision::Approve));
    assert_eq!(again, DecisionRejection::SlotDecided { role, slot }.into());

    for number in 1..=2 {
        world.decide(id, Role::LegalReview, number, Decision::Approve);
    }

    let view = world.view(id);
    assert_eq!(
        (view.state, view.decisions.len()),
        (RequestState::InReview, 3)
    );
}

/// Attack: one person decides in two slots, with two keys.
#[test]
fn same_person_decides_once() {
    let (mut world, id) = in_review();
    world.decide(id, Role::Workflow, 1, Decision::Approve);
    let statement = world.statement(id, Role::LegalReview, 1);
    let approval = Approval::sign(statement, &reviewer(Role::LegalReview, slot(1)));
    let refused = rejected(world.by("person-workflow-1", decide(approval)));
    assert_eq!(refused.code().as_str(), "decision-same-person");
}

/// Attack: a decision is signed with a stranger's key, with an approver's own identity key, or by
/// another slot's reviewer.
#[test]
fn decision_by_a_key_that_is_no_reviewer_is_refused() {
    let (mut world, id) = in_review();
    let role = Role::Workflow;
    let first_slot = slot(1);
    for key in [
        SigningKey::from_bytes(&[123; 32]),
        identity(role, first_slot),
        reviewer(role, slot(2)),
        reviewer(Role::LegalReview, first_slot),
    ] {
        let approval = Approval::sign(world.statement(id, role, 1), &key);
        let refused = rejected(world.by("somebody", decide(approval)));
        assert_eq!(
            refused,
            DecisionRejection::NotReviewer {
                role,
                slot: first_slot
            }
            .into()
        );
    }

    let honest = Approval::sign(world.statement(id, role, 1), &reviewer(role, first_slot));
    let mut forged = honest.clone();
    forged.statement.checklist = Digest([0; 32]);

    let refused = rejected(world.by("somebody", decide(forged)));
    assert_eq!(refused, DecisionRejection::Signature.into());
    assert_matches!(
        world.by("somebody", decide(honest)),
        Outcome::Decided { .. }
    );
}

#[test]
fn a_decision_names_the_selection_and_the_rosters_involved() {
    let (mut world, id) = in_review();
    let role = Role::Workflow;
    let key = reviewer(Role::Workflow, slot(1));
    let mut statement = world.statement(id, role, 1);
    statement.rosters[0].roster = 1;
    let refused = rejected(world.by("somebody", decide(Approval::sign(statement, &key))));
    assert_eq!(refused, DecisionRejection::Rosters.into());
    let mut statement = world.statement(id, role, 1);
    statement.rosters.clear();
    let refused = rejected(world.by("somebody", decide(Approval::sign(statement, &key))));
    assert_eq!(refused, DecisionRejection::Rosters.into());
    let mut statement = world.statement(id, role, 1);
    statement.selection.0[0] ^= 1;
    let refused = rejected(world.by("somebody", decide(Approval::sign(statement, &key))));
    assert_eq!(refused, DecisionRejection::Selection.into());
}

#[test]
fn a_lapsed_request_takes_no_decision() {
    let (mut world, id) = in_review();
    world.wait(24 * 3600);
    let state = RequestState::Lapsed;
    assert_eq!(world.view(id).state, state);
    let refused = rejected(world.decide(id, Role::Workflow, 1, Decision::Approve));
    assert_eq!(refused, DecisionRejection::NotInReview { state }.into());
}

/// A selection with records under two key certificates needs a quorum in each, and every decision
/// must name both.
#[test]
fn every_certificate_involved_is_named_and_counted() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 4);
    world.append(&mut session, records);
    world.wait(60);
    world.certificate();

    let mut session = world.open("edge-1", 2);
    let records = world.records_of(1, 4);
    world.append(&mut session, records);

    let id = world.submitted(1, 1);
    let view = world.view(id);
    assert_eq!((view.rosters.len(), view.selection.count), (2, 8));

    let quorum = query::release_quorum(&world.store, id).unwrap().unwrap();
    assert_eq!((quorum.periods, quorum.members), (2, [2, 2]));
    let mut statement = world.statement(id, Role::Workflow, 1);
    statement.rosters.pop();

    let key = reviewer(Role::Workflow, slot(1));
    let refused = rejected(world.by("somebody", decide(Approval::sign(statement, &key))));
    assert_eq!(refused, DecisionRejection::Rosters.into());

    world.approve(id);
    assert_eq!(world.view(id).state, RequestState::Approved);
}

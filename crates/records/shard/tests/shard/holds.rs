//! Tests holds: who may ask for one, who must agree to it, and how it ends.

use std::assert_matches;

use bailiwick_envelope::change::PreservationPhase as Phase;
use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldOrder, HoldStatement};
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_shard::rejection::HoldRejection;
use bailiwick_shard::{CommandBody, Entry, Outcome, Rejection, query};
use bailiwick_types::{Digest, HoldId, Role, Timestamp};

use crate::changes::{change, enrolment, entry};
use crate::world::*;

/// Builds a hold on a subject's records around the current time, which the intake service places on
/// its own initiative.
pub fn order(world: &World, subject_number: u8, salt: u8) -> HoldOrder {
    let request = world.request(subject_number, salt);
    HoldOrder {
        jurisdiction: jurisdiction(),
        scope: request.scope,
        authority: name("intake-1"),
        basis: "a confirmed violation of the terms".to_owned(),
        entered_by: name("intake-1"),
        placed_at: world.now,
        expires_at: world.now.plus(DAY * 60),
        salt: [salt; 32],
    }
}

pub fn place(world: &mut World, order: &HoldOrder) -> Outcome {
    let origin = HoldOrigin::Moderation("case 4711".to_owned());
    let order = Box::new(order.clone());
    world.by(
        "intake-1",
        CommandBody::Enter(Entry::Hold { order, origin }),
    )
}

pub fn decide(
    world: &mut World,
    hold: HoldId,
    action: HoldAction,
    until: Timestamp,
    (role, number): (Role, u8),
) -> Outcome {
    let statement = HoldStatement {
        hold,
        action,
        until,
        root: Digest::default(),
    };
    let decision = HoldDecision::sign(statement, role, slot(number), &reviewer(role, slot(number)));
    let by = format!("person-{role}-{number}");
    world.by(&by, CommandBody::DecideHold { decision })
}

/// Has one reviewer of each committee sign a step of a hold.
pub fn agree(world: &mut World, hold: HoldId, action: HoldAction, until: Timestamp) -> Outcome {
    decide(world, hold, action, until, (Role::Workflow, 1));
    decide(world, hold, action, until, (Role::LegalReview, 2))
}

fn refused(outcome: Outcome) -> HoldRejection {
    match outcome {
        Outcome::Rejected(Rejection::Hold(rejection)) => rejection,
        other => panic!("{other:?}"),
    }
}

pub fn stands(phase: Phase, until: Timestamp) -> Outcome {
    Outcome::HoldChanged { phase, until }
}

#[test]
fn a_hold_stands_with_its_own_quorum_is_extended_once_and_expires() {
    let mut world = World::governed();
    let order = order(&world, 1, 1);
    let hold = order.id();
    let until = order.expires_at;
    assert_eq!(place(&mut world, &order), stands(Phase::Received, until));

    let first = (Role::Workflow, 1);
    assert_eq!(
        decide(&mut world, hold, HoldAction::Place, until, first),
        stands(Phase::Received, until)
    );

    // Repeating the same reviewer's decision does not count twice.
    assert_eq!(
        decide(&mut world, hold, HoldAction::Place, until, first),
        stands(Phase::Received, until)
    );

    let second = (Role::Workflow, 2);
    assert_eq!(
        decide(&mut world, hold, HoldAction::Place, until, second),
        stands(Phase::Active, until)
    );

    let further = until.plus(DAY * 30);
    let too_far = decide(
        &mut world,
        hold,
        HoldAction::Extend,
        further.plus(DAY),
        first,
    );
    assert_eq!(refused(too_far), HoldRejection::Until);
    assert_eq!(
        agree(&mut world, hold, HoldAction::Extend, further),
        stands(Phase::Extended, further)
    );

    // The query for expiring holds sees the new end time.
    let ending = |end| query::holds_ending(&world.store, end).unwrap();
    assert_eq!((ending(further), ending(further.plus(DAY))), (0, 1));

    let again = decide(
        &mut world,
        hold,
        HoldAction::Extend,
        further.plus(DAY),
        first,
    );
    assert_eq!(refused(again), HoldRejection::Extensions { allowed: 1 });

    world.now = further;
    let late = decide(&mut world, hold, HoldAction::Release, further, first);
    assert_eq!(
        refused(late),
        HoldRejection::Phase {
            phase: Phase::Expired
        }
    );
    assert!(query::must_settle(&world.store, world.now).unwrap());

    world.by("vault-1", CommandBody::Settle);
    assert!(!query::must_settle(&world.store, world.now).unwrap());
    assert_eq!(
        query::hold(&world.store, hold).unwrap().unwrap().phase,
        Phase::Expired
    );
    assert_eq!(query::open_holds(&world.store).unwrap(), 0);
}

#[test]
fn a_hold_is_released_by_its_quorum_and_linked_to_a_request() {
    let mut world = World::governed();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 9);
    world.append(&mut session, records);

    let order = order(&world, 1, 1);
    let hold = order.id();
    let until = order.expires_at;
    place(&mut world, &order);

    let request = world.submitted(1, 1);
    let link = CommandBody::LinkHold { hold, request };
    let early = refused(world.by("intake-1", link.clone()));
    assert_eq!(
        early,
        HoldRejection::Phase {
            phase: Phase::Received
        }
    );

    agree(&mut world, hold, HoldAction::Place, until);
    assert_eq!(world.by("intake-1", link), stands(Phase::Linked, until));
    let now = world.now;
    for slot in [1, 2] {
        let alone = decide(
            &mut world,
            hold,
            HoldAction::Release,
            now,
            (Role::Workflow, slot),
        );
        assert_eq!(alone, stands(Phase::Linked, until), "one committee alone");
    }

    assert_eq!(
        agree(&mut world, hold, HoldAction::Release, now),
        stands(Phase::Released, now)
    );
}

#[test]
fn a_hold_is_refused_by_its_quorum_and_not_available_where_there_is_nothing() {
    let mut world = World::governed();
    world.by("vault-1", CommandBody::OpenReportPeriod);
    let nothing = order(&world, 1, 1);
    let now = world.now;
    assert_eq!(
        place(&mut world, &nothing),
        stands(Phase::NotAvailable, now)
    );

    let late = decide(
        &mut world,
        nothing.id(),
        HoldAction::Place,
        now,
        (Role::Workflow, 1),
    );

    let phase = Phase::NotAvailable;
    assert_eq!(refused(late), HoldRejection::Phase { phase });

    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 2);
    world.append(&mut session, records);

    let asked = order(&world, 1, 2);
    let hold = asked.id();
    let until = asked.expires_at;
    assert_eq!(place(&mut world, &asked), stands(Phase::Received, until));

    let first = (Role::Workflow, 1);
    let alone = decide(&mut world, hold, HoldAction::Refuse, until, first);
    assert_eq!(alone, stands(Phase::Received, until));

    let both = decide(&mut world, hold, HoldAction::Place, until, first);
    let person = name("person-workflow-1");
    assert_eq!(refused(both), HoldRejection::SamePerson(person));

    let second = decide(
        &mut world,
        hold,
        HoldAction::Refuse,
        until,
        (Role::LegalReview, 1),
    );
    assert_eq!(second, stands(Phase::Rejected, now));
    assert_eq!(query::open_holds(&world.store).unwrap(), 0);
}

/// Attack: an intake service links a hold to a request that lasts a year, to prolong the hold
/// without the reviewers' agreement.
#[test]
fn a_link_is_no_way_round_the_extensions() {
    let mut world = World::governed();
    let order = order(&world, 1, 1);
    let hold = order.id();
    place(&mut world, &order);
    agree(&mut world, hold, HoldAction::Place, order.expires_at);
    let mut asked = world.request(1, 1);
    asked.not_after = world.now.plus(DAY * 365);
    world.submit(&asked);
    let request = asked.id();
    let linked = world.by("intake-1", CommandBody::LinkHold { hold, request });
    let longest = world.now.plus(DAY * 90);
    assert_eq!(linked, stands(Phase::Linked, longest));
}

#[test]
fn a_forged_hold_order_is_refused() {
    let mut world = World::governed();
    let court = entry("tribunal-paris", "martin");
    let enrolled = enrolment(&world, &court);
    world.now = change(&mut world, &enrolled);
    assert_eq!(world.by("vault-1", CommandBody::Settle), Outcome::Accepted);

    let mut order = order(&world, 1, 1);
    order.authority = court.name.clone();
    let signed = |officer: &str, world: &World| {
        let ticket = OrderTicket {
            forum: jurisdiction(),
            instrument: name("preservation"),
            authority: court.name.clone(),
            officer: name("martin"),
            order: Digest([8; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        };
        HoldOrigin::Authority(Box::new(ticket.sign(&edge_key(officer), world.now)))
    };

    let ask = |world: &mut World, order: &HoldOrder, origin| {
        let order = Box::new(order.clone());
        world.by(
            "intake-1",
            CommandBody::Enter(Entry::Hold { order, origin }),
        )
    };

    let forged = signed("somebody", &world);
    let forged = refused(ask(&mut world, &order, forged));
    assert_matches!(forged, HoldRejection::Authority { .. }, "{forged}");

    let claimed = refused(place(&mut world, &order));
    assert_matches!(claimed, HoldRejection::Authority { .. }, "{claimed}");

    let true_one = signed("martin", &world);
    let taken = ask(&mut world, &order, true_one.clone());
    assert_eq!(taken, stands(Phase::Received, order.expires_at));

    order.salt = [2; 32];
    assert_eq!(
        refused(ask(&mut world, &order, true_one)),
        HoldRejection::Replayed
    );

    // An unsigned order is accepted only once the shard has adopted a version that allows it.
    let HoldOrigin::Authority(mut ticket) = signed("martin", &world) else {
        panic!("an authority asks");
    };
    (ticket.order, ticket.signature) = (Digest([9; 32]), None);

    let unsigned = HoldOrigin::Authority(ticket);
    let early = refused(ask(&mut world, &order, unsigned.clone()));
    assert_matches!(early, HoldRejection::Authority { .. }, "{early}");

    world.adopt();
    let taken = ask(&mut world, &order, unsigned);
    assert!(!matches!(taken, Outcome::Rejected(_)), "{taken:?}");
}

#[test]
fn nobody_holds_alone_and_a_policy_without_terms_allows_no_hold() {
    let mut world = World::ready();
    let order = order(&world, 1, 1);
    assert_eq!(refused(place(&mut world, &order)), HoldRejection::NoTerms);

    let mut world = World::governed();
    place(&mut world, &order);
    let statement = HoldStatement {
        hold: order.id(),
        action: HoldAction::Place,
        until: order.expires_at,
        root: Digest::default(),
    };

    let role = Role::Workflow;
    let decision = HoldDecision::sign(statement, role, slot(1), &reviewer(role, slot(1)));
    let own = world.by("intake-1", CommandBody::DecideHold { decision });
    assert_eq!(refused(own), HoldRejection::SamePerson(name("intake-1")));

    let stranger = HoldDecision::sign(statement, role, slot(2), &reviewer(role, slot(1)));
    let body = CommandBody::DecideHold { decision: stranger };
    let slot = slot(2);
    assert_eq!(
        refused(world.by("anna", body)),
        HoldRejection::NotReviewer { role, slot }
    );

    let hold = order.id();
    let taken_back = world.by("intake-1", CommandBody::CancelHold { hold });
    assert_eq!(taken_back, stands(Phase::Cancelled, world.now));
}

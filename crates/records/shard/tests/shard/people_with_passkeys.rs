//! Tests passkeys for the rights panel's decisions and for statements by an intake service's staff.
//! Replicas reject an assertion with any wrong field, and earlier builds are never sent one.

use std::assert_matches;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::rejection::{CaseRejection, EnrolmentRejection};
use bailiwick_shard::{CommandBody, Feature, Outcome, Rejection, query};
use bailiwick_types::{RequestId, RequestState};

use crate::orders::*;
use crate::passkeys::signer::{answer, passkey, wrong_signatures};
use crate::world::*;

/// The name and seat of the panel member who has a passkey as well as a key file.
const MEMBER: (&str, u8) = ("panel-1", 1);
/// A clerk who is not enrolled, and acts through an enrolled intake service.
const CLERK: &str = "mila";
const SERVICE: &str = "intake-2";

fn enrol(person: &str, seat: u8) -> CommandBody {
    CommandBody::EnrolPanelPasskey {
        name: name(person),
        seat: slot(seat),
        key: passkey().identity(),
    }
}

/// Builds a request that the approvers have escalated to the rights panel.
fn escalated() -> (World, RequestId) {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.seat_panel();
    let enrolled = world.by("operator", enrol(MEMBER.0, MEMBER.1));
    assert_eq!(enrolled, Outcome::Accepted);
    world.assess_all(id, Says::Escalate { rule: 12 });
    (world, id)
}

/// Builds the panel member's decision, signed with the passkey.
fn decided(world: &World, id: RequestId, decision: Decision) -> PanelDecision {
    let unsigned = world.panel_decision(id, MEMBER.1, decision);
    let signature = answer(unsigned.challenge());
    PanelDecision::by_passkey(unsigned, signature)
}

/// Builds a statement by the clerk, signed with the same passkey.
fn stated(world: &World, id: RequestId, what: Stated) -> CaseStatement {
    let unsigned = CaseStatement::unsigned(id, what, name(CLERK), world.now);
    let signature = answer(unsigned.challenge());
    CaseStatement::by_passkey(unsigned, signature)
}

fn hand_on(statement: &CaseStatement, service: Option<&str>) -> CommandBody {
    CommandBody::StateByPasskey {
        statement: Box::new(statement.clone()),
        service: service.map(name),
    }
}

fn rejected(why: impl Into<Rejection>) -> Outcome {
    Outcome::Rejected(why.into())
}

/// Builds a history for `any_command` with a panel decision and a statement that are signed by
/// passkey.
pub fn signed() -> World {
    let (mut world, id) = escalated();
    let decision = decided(&world, id, Decision::Approve);
    world.by(MEMBER.0, CommandBody::decide_panel(decision));
    let statement = stated(&world, id, Stated::Notified);
    world.by(CLERK, hand_on(&statement, Some(SERVICE)));
    world
}

#[test]
fn the_panel_decides_with_a_passkey() {
    let (mut world, id) = escalated();
    let decision = decided(&world, id, Decision::Approve);
    let body = CommandBody::decide_panel(decision.clone());
    assert_eq!(body.version(), Feature::PasskeyStatements.version());

    // Nodes of earlier builds cannot decode this decision, and reject it in the old command
    // variant.
    let unread = CommandBody::DecidePanel {
        decision: Box::new(decision),
    };
    assert_eq!(world.by(MEMBER.0, unread), rejected(Rejection::Malformed));

    let first = world.by(MEMBER.0, body.clone());
    assert_matches!(first, Outcome::StateChanged { .. });
    assert_eq!(world.by(MEMBER.0, body), first, "a retry");

    // The key file belongs to the same person, so it cannot make a second decision.
    let seat = slot(MEMBER.1);
    let refusal = Decision::Refuse(RefusalCode::PressOrExpression);
    let again = Box::new(world.panel_decision(id, MEMBER.1, refusal));
    let outcome = world.by(MEMBER.0, CommandBody::DecidePanel { decision: again });
    assert_eq!(outcome, rejected(CaseRejection::SeatDecided { seat }));

    let state = world.panel(id, 2, Decision::Approve);
    assert_eq!(state, RequestState::InReview);
}

/// Earlier builds reject these commands before they read the shard's state. This build must
/// too, because replicas compare their outcomes.
#[test]
fn what_earlier_builds_cannot_read_is_malformed_in_every_shard() {
    let (world, id) = escalated();
    let decision = Box::new(decided(&world, id, Decision::Approve));
    let statement = Box::new(stated(&world, id, Stated::Notified));
    for unread in [
        CommandBody::DecidePanel { decision },
        CommandBody::StateCase {
            statement: statement.clone(),
        },
        CommandBody::Vouch { statement },
    ] {
        let outcome = World::blank().by(CLERK, unread);
        assert_eq!(outcome, rejected(Rejection::Malformed));
    }
}

#[test]
fn a_panels_decision_with_a_wrong_field_is_rejected() {
    let (mut world, id) = escalated();
    let honest = decided(&world, id, Decision::Approve);
    let by = || name(MEMBER.0);
    for (what, signature) in wrong_signatures(honest.challenge()) {
        let decision = Box::new(PanelDecision {
            signature,
            ..honest.clone()
        });
        let outcome = world.by(MEMBER.0, CommandBody::DecidePanelByPasskey { decision });
        assert_eq!(outcome, rejected(CaseRejection::Signature(by())), "{what}");
    }

    let mut other = honest;
    other.seat = slot(2);
    let outcome = world.by(MEMBER.0, CommandBody::decide_panel(other));
    assert_eq!(outcome, rejected(CaseRejection::Person(by())));
    assert_eq!(world.view(id).state, RequestState::Escalated);
}

#[test]
fn both_keys_of_a_person_are_for_one_seat() {
    let (mut world, id) = escalated();
    for (person, seat, owner, taken) in [
        (MEMBER.0, 4, MEMBER.0, MEMBER.1),
        ("panel-2", MEMBER.1, MEMBER.0, MEMBER.1),
    ] {
        let person = enrol(person, seat);
        let seat = slot(taken);
        let refused = EnrolmentRejection::Seat {
            person: name(owner),
            seat,
        };
        assert_eq!(world.by("operator", person), rejected(refused));
    }

    let revoked = || CommandBody::RevokePanel {
        name: name(MEMBER.0),
    };
    assert_eq!(world.by("operator", revoked()), Outcome::Accepted);

    let decision = decided(&world, id, Decision::Approve);
    let outcome = world.by(MEMBER.0, CommandBody::decide_panel(decision));
    let nobody = rejected(CaseRejection::Person(name(MEMBER.0)));
    assert_eq!(outcome, nobody, "the passkey has left, too");

    let unknown = rejected(EnrolmentRejection::Unknown(name(MEMBER.0)));
    assert_eq!(world.by("operator", revoked()), unknown);

    // A panel member without a key file can decide with the passkey alone.
    let enrolled = world.by("operator", enrol(MEMBER.0, MEMBER.1));
    assert_eq!(enrolled, Outcome::Accepted);

    let decision = decided(&world, id, Decision::Approve);
    let outcome = world.by(MEMBER.0, CommandBody::decide_panel(decision));
    assert_matches!(outcome, Outcome::StateChanged { .. });
}

#[test]
fn a_clerk_states_something_through_the_intake_service() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    let statement = stated(&world, id, Stated::Notified);
    let body = hand_on(&statement, Some(SERVICE));
    assert_eq!(body.version(), Feature::PasskeyStatements.version());

    for unread in [
        CommandBody::StateCase {
            statement: Box::new(statement.clone()),
        },
        CommandBody::Vouch {
            statement: Box::new(statement.clone()),
        },
    ] {
        assert_eq!(world.by(CLERK, unread), rejected(Rejection::Malformed));
    }

    // The statement is rejected without a service, or through an unknown one, because the clerk is
    // not enrolled.
    for service in [None, Some("intake-9")] {
        let outcome = world.by(CLERK, hand_on(&statement, service));
        assert_eq!(outcome, rejected(CaseRejection::Person(name(CLERK))));
    }

    let first = world.by(CLERK, body);
    assert_matches!(first, Outcome::StateChanged { .. });
    let leaves = query::log_size(&world.store).unwrap();

    // The same statement with a different signature counts as a repeat.
    let again = CaseStatement::by_passkey(statement.clone(), answer(statement.challenge()));
    assert_ne!(again, statement);
    assert_eq!(world.by(CLERK, hand_on(&again, Some(SERVICE))), first);
    assert_eq!(query::log_size(&world.store).unwrap(), leaves);
}

#[test]
fn a_statement_with_a_wrong_field_is_rejected() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    let honest = stated(&world, id, Stated::Withdrawn);
    let mut wrong: Vec<(&str, CaseStatement)> = wrong_signatures(honest.challenge())
        .into_iter()
        .map(|(what, signature)| {
            let statement = CaseStatement {
                signature,
                ..honest.clone()
            };
            (what, statement)
        })
        .collect();

    let mut other = honest.clone();
    other.what = Stated::Notified;
    wrong.push(("words", other));

    for (what, statement) in wrong {
        let outcome = world.by(CLERK, hand_on(&statement, Some(SERVICE)));
        let refused = CaseRejection::Signature(name(CLERK));
        assert_eq!(outcome, rejected(refused), "{what}");
    }

    // Another person cannot send the clerk's statement either.
    let outcome = world.by("otto", hand_on(&honest, Some(SERVICE)));
    let refused = CaseRejection::Signature(name("otto"));
    assert_eq!(outcome, rejected(refused));
    assert_eq!(world.view(id).state, RequestState::Triage);
}

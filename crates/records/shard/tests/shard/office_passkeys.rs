//! Tests passkeys for decisions about holds and for changes of the register. A person with both a
//! key file and a passkey still counts once.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::change::PreservationPhase as Phase;
use bailiwick_envelope::consent::{ChangeStep, PasskeyConsent};
use bailiwick_envelope::hold::{HoldAction, HoldOrder, HoldStatement, SignedHoldDecision};
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::signers::{Grant, Right};
use bailiwick_shard::rejection::{ChangeRejection, HoldRejection, SignerRejection};
use bailiwick_shard::{CommandBody, Feature, Outcome, Rejection, query};
use bailiwick_types::{Digest, RejectionCode, Role};

use crate::changes::{enrolment, entry};
use crate::holds::{decide, order, place, stands};
use crate::passkeys::signer::{answer, passkey, wrong_signatures};
use crate::signed::{grant, trust};
use crate::world::*;

const REVIEWER: &str = "anna";
const MEMBER: &str = "panel-1";

fn rejected(why: impl Into<Rejection>) -> Outcome {
    Outcome::Rejected(why.into())
}

/// Builds a hold that waits for two people. The first workflow slot's reviewer also has a passkey.
fn waiting() -> (World, HoldOrder) {
    let mut world = World::governed();
    world.wait(60);
    let body = CommandBody::CallForKeys(plan(world.now));
    let Outcome::Drafted { draft } = world.by("operator", body) else {
        panic!("a draft");
    };

    for (role, at) in members() {
        let mut member = world.offer(draft, role, at).member;
        if (role, at.number()) == (Role::Workflow, 1) {
            member.reviewers.push(passkey().identity());
        }
        let offer = KeyOffer::sign(draft, role, member, &identity(role, at));
        world.by("member", CommandBody::OfferKeys { offer });
    }

    let body = query::drafts(&world.store)
        .unwrap()
        .pop()
        .unwrap()
        .body
        .unwrap();
    for (role, at) in members() {
        world.sign(&body, role, at);
    }

    crate::retention::write(&mut world, &[1], 1);
    world.catch_up();
    let keys = [
        IdentityKey::of(&reviewer(Role::Workflow, slot(1))),
        passkey().identity(),
    ];
    let grants = keys.map(|key| Grant::new(Right::Reviewer, name(REVIEWER), key));
    trust(&mut world, BTreeSet::from(grants));

    let order = order(&world, 1, 1);
    assert_eq!(
        place(&mut world, &order),
        stands(Phase::Received, order.expires_at)
    );

    world.adopt();
    (world, order)
}

fn agreement(order: &HoldOrder) -> SignedHoldDecision {
    let statement = HoldStatement {
        hold: order.id(),
        action: HoldAction::Place,
        until: order.expires_at,
        root: Digest::default(),
    };
    let unsigned = SignedHoldDecision::unsigned(statement, Role::Workflow, slot(1));
    let signature = answer(unsigned.challenge());
    unsigned.by_passkey(signature)
}

fn by_passkey(world: &mut World, decision: SignedHoldDecision) -> Outcome {
    world.by(
        "member",
        CommandBody::DecideHoldByPasskey(Box::new(decision)),
    )
}

/// Builds histories for `any_command`.
pub fn histories() -> [World; 2] {
    let (mut held, order) = waiting();
    by_passkey(&mut held, agreement(&order));
    let mut changed = with_panel();
    let change = enrolment(&changed, &entry("tribunal-lyon", "officer-roux"));
    let body = consent(&changed, &change, ChangeStep::Propose);
    changed.by("intake-1", body);
    [held, changed]
}

#[test]
fn a_passkey_agrees_to_a_hold_and_its_owner_counts_once() {
    let (mut world, order) = waiting();
    let until = order.expires_at;
    let agreed = agreement(&order);
    let body = CommandBody::DecideHoldByPasskey(Box::new(agreed.clone()));
    assert_eq!(body.version(), Feature::OfficePasskeys.version());

    for (fault, signature) in wrong_signatures(agreed.challenge()) {
        let mut wrong = agreed.clone();
        wrong.signature = signature;
        let outcome = by_passkey(&mut world, wrong);
        assert_matches!(outcome, Outcome::Rejected(_), "{fault}: {outcome:?}");
    }

    assert_eq!(
        by_passkey(&mut world, agreed),
        stands(Phase::Received, until)
    );

    let (urgent, _) = query::urgent_holds(&world.store, 8).unwrap();
    assert_eq!(urgent[0].1.decisions[0].by, name(REVIEWER));

    let twice = decide(
        &mut world,
        order.id(),
        HoldAction::Place,
        until,
        (Role::Workflow, 1),
    );
    assert_eq!(
        twice,
        rejected(HoldRejection::SamePerson(name("person-workflow-1")))
    );

    let second = decide(
        &mut world,
        order.id(),
        HoldAction::Place,
        until,
        (Role::LegalReview, 1),
    );
    assert_eq!(second, stands(Phase::Active, until));

    // Other partitions verify the decisions themselves, so they need the passkey's signature too.
    let proof = query::signed_hold(&world.store, order.id(), world.now)
        .unwrap()
        .unwrap();
    assert_eq!(
        proof
            .decisions
            .iter()
            .filter(|signed| signed.verify().is_ok())
            .count(),
        2
    );
}

#[test]
fn a_key_files_decision_about_a_hold_is_not_repeated_with_a_passkey() {
    let (mut world, order) = waiting();
    decide(
        &mut world,
        order.id(),
        HoldAction::Place,
        order.expires_at,
        (Role::Workflow, 1),
    );
    let twice = by_passkey(&mut world, agreement(&order));
    assert_eq!(twice, rejected(HoldRejection::SamePerson(name(REVIEWER))));
}

/// Builds a jurisdiction in which one member of the rights panel has a passkey.
fn with_panel() -> World {
    let mut world = World::governed();
    world.seat_panel();
    let key = passkey().identity();
    let body = CommandBody::EnrolPanelPasskey {
        name: name(MEMBER),
        seat: slot(1),
        key,
    };
    assert_eq!(world.by("operator", body), Outcome::Accepted);

    world.catch_up();
    let grants = [
        Grant::new(Right::Panel, name(MEMBER), key),
        grant(Right::Panel, MEMBER),
    ];
    trust(&mut world, BTreeSet::from(grants));
    world.adopt();

    world
}

fn consent(world: &World, change: &Change, step: ChangeStep) -> CommandBody {
    let unsigned = PasskeyConsent::unsigned(jurisdiction(), change.id(), step, world.now);
    let signature = answer(unsigned.challenge());
    CommandBody::ChangeByPasskey {
        change: (step == ChangeStep::Propose).then(|| Box::new(change.clone())),
        consent: Box::new(unsigned.by_passkey(signature)),
    }
}

#[test]
fn a_passkey_changes_the_register_only_with_a_second_person() {
    let mut world = with_panel();
    let change = enrolment(&world, &entry("tribunal-lyon", "officer-roux"));
    let proposal = consent(&world, &change, ChangeStep::Propose);
    let proposed = world.by("intake-1", proposal.clone());
    assert_matches!(proposed, Outcome::ChangeProposed { .. });
    assert_eq!(
        world.by("intake-2", proposal),
        rejected(SignerRejection::Used)
    );

    let own = consent(&world, &change, ChangeStep::Confirm);
    assert_eq!(
        world.by("intake-1", own),
        rejected(ChangeRejection::SamePerson(name(MEMBER)))
    );

    let other = enrolment(&world, &entry("tribunal-nice", "officer-blanc"));
    crate::changes::propose(&mut world, "operator-1", &other);
    let confirmation = consent(&world, &other, ChangeStep::Confirm);
    let confirmed = world.by("intake-1", confirmation);
    assert_matches!(confirmed, Outcome::ChangeConfirmed { .. });

    // A passkey that the trust files no longer list changes nothing, although it is still enrolled.
    trust(&mut world, BTreeSet::from([grant(Right::Panel, MEMBER)]));
    let late = consent(&world, &change, ChangeStep::Propose);
    let Outcome::Rejected(why) = world.by("intake-1", late) else {
        panic!("it is accepted");
    };
    assert_eq!(why.code(), RejectionCode::SignerUnknown);
}

#[test]
fn a_passkey_changes_no_policy() {
    let mut world = with_panel();
    let change = Change::Policy(policy(2, 31));
    let proposal = consent(&world, &change, ChangeStep::Propose);
    assert_eq!(
        world.by("intake-1", proposal),
        rejected(SignerRejection::Invalid)
    );
    crate::changes::propose(&mut world, "operator-1", &change);
    let confirmation = consent(&world, &change, ChangeStep::Confirm);
    assert_eq!(
        world.by("intake-1", confirmation),
        rejected(SignerRejection::Invalid)
    );
}

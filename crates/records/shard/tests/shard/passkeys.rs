//! Tests reviewers' decisions by passkey. A passkey decides for its reviewer's slot as a key file
//! does, and replicas reject an assertion with any wrong field. The reviewer can take a second
//! look, and take the decision back.

#[path = "../../../../core/envelope/tests/passkeys/signer.rs"]
pub mod signer;

use std::assert_matches;

use bailiwick_envelope::approval::{Approval, Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::signers::{Grant, Right};
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_shard::rejection::DecisionRejection;
use bailiwick_shard::{CommandBody, CommandVersion, Feature, Outcome, Rejection, query};
use bailiwick_types::{Digest, RequestId, RequestState, Role};
use signer::{passkey, second_passkey, wrong_decisions};

use crate::compat::version_before;
use crate::orders::ticket;
use crate::world::*;

/// The committee and slot for which the passkey decides.
const SEAT: (Role, u8) = (Role::Workflow, 1);
const PERSON: &str = "person-workflow-1";

/// Builds a request in review, whose records were sealed under a certificate that lists both test
/// passkeys.
fn in_review() -> (World, RequestId) {
    let mut world = World::ready();
    world.wait(60);
    let body = CommandBody::CallForKeys(plan(world.now));
    let Outcome::Drafted { draft } = world.by("operator", body) else {
        panic!("a draft");
    };

    for (role, at) in members() {
        let mut member = world.offer(draft, role, at).member;
        if (role, at.number()) == SEAT {
            let passkeys = [passkey(), second_passkey()];
            member
                .reviewers
                .extend(passkeys.map(|signer| signer.identity()));
        }

        let offer = KeyOffer::sign(draft, role, member, &identity(role, at));
        world.by("member", CommandBody::OfferKeys { offer });
    }

    let body = query::drafts(&world.store)
        .unwrap()
        .pop()
        .and_then(|draft| draft.body)
        .unwrap();
    for (role, at) in members() {
        world.sign(&body, role, at);
    }

    assert_eq!(world.newest_certificate().certificate.body, body);
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 4);
    world.append(&mut session, records);

    let id = world.submitted(1, 1);
    (world, id)
}

#[test]
fn a_passkey_decides_for_its_slot() {
    let (mut world, id) = in_review();
    let statement = world.statement(id, SEAT.0, SEAT.1);
    let approval = signer::decide(&statement);

    // Nodes of earlier builds cannot decode this decision, so they must be upgraded first. They
    // reject it in the old command variant, and so must this build.
    assert_eq!(
        decide(approval.clone()).version(),
        Feature::PasskeyDecisions.version()
    );

    let unread = CommandBody::Decide {
        approval: Box::new(approval.clone()),
    };
    let refused = Outcome::Rejected(Rejection::Malformed);
    assert_eq!(world.by(PERSON, unread), refused);

    let first = world.by(PERSON, decide(approval.clone()));
    assert_matches!(first, Outcome::Decided { .. });
    assert_eq!(world.by(PERSON, decide(approval)), first, "a retry");

    // A passkey's signature differs each time, so signing again counts as a second decision and not
    // as a retry.
    let role = SEAT.0;
    let slot = slot(SEAT.1);
    let again = world.by(PERSON, decide(signer::decide(&statement)));
    let decided = DecisionRejection::SlotDecided { role, slot };
    assert_eq!(again, Outcome::Rejected(decided.into()));

    world.decide(id, Role::Workflow, 2, Decision::Approve);
    for number in 1..=2 {
        world.decide(id, Role::LegalReview, number, Decision::Approve);
    }

    assert_eq!(world.view(id).state, RequestState::Approved);
}

/// Earlier command versions reject this spelling, and must still do so in a replay.
#[test]
fn a_newer_passkey_counts_once_the_shard_has_adopted_it() {
    let (mut world, id) = in_review();
    let statement = world.statement(id, SEAT.0, SEAT.1);
    let answer = signer::Answer {
        further: r#","crossOrigin":null"#,
        ..signer::Answer::to(&statement)
    };
    let body = decide(Approval::by_passkey(statement, answer.sign(passkey())));
    assert_eq!(body.version(), Feature::NewerPasskeys.version());
    let early = world.by(PERSON, body.clone());
    assert_eq!(early, Outcome::Rejected(Rejection::Malformed));
    world.adopt();
    let outcome = world.by(PERSON, body);
    assert_matches!(outcome, Outcome::Decided { .. });
}

#[test]
fn a_decision_with_a_wrong_field_is_rejected() {
    let (mut world, id) = in_review();
    let statement = world.statement(id, SEAT.0, SEAT.1);
    for (what, approval) in wrong_decisions(&statement) {
        let outcome = world.by(PERSON, decide(approval));
        let rejected = Outcome::Rejected(DecisionRejection::Signature.into());
        assert_eq!(outcome, rejected, "{what}");
    }
    // The passkey cannot decide for another slot either.
    let role = SEAT.0;
    let slot = slot(2);
    let other = signer::decide(&world.statement(id, role, 2));
    let stranger = DecisionRejection::NotReviewer { role, slot };
    let outcome = world.by(PERSON, decide(other));
    assert_eq!(outcome, Outcome::Rejected(stranger.into()));
    assert!(world.view(id).decisions.is_empty());
}

/// Builds a request that both committees have approved, with one approval signed by the passkey.
fn approved() -> (World, RequestId, Approval) {
    let (mut world, id) = in_review();
    let approval = signer::decide(&world.statement(id, SEAT.0, SEAT.1));
    world.by(PERSON, decide(approval.clone()));
    world.decide(id, Role::Workflow, 2, Decision::Approve);
    for number in 1..=2 {
        world.decide(id, Role::LegalReview, number, Decision::Approve);
    }
    assert_eq!(world.view(id).state, RequestState::Approved);
    (world, id, approval)
}

/// Builds a second look at a decision, signed with a key file.
fn by_file(world: &World, decision: &Approval, action: LookAction, key: &SigningKey) -> SecondLook {
    let statement = SecondLookStatement::about(decision, action, world.now);
    SecondLook::sign(statement, key)
}

fn own_key() -> SigningKey {
    reviewer(SEAT.0, slot(SEAT.1))
}

fn look(world: &mut World, look: SecondLook) -> Outcome {
    world.by(PERSON, CommandBody::LookAgain(Box::new(look)))
}

fn refused(why: DecisionRejection) -> Outcome {
    Outcome::Rejected(why.into())
}

/// Builds a history for `any_command` in which an approval is confirmed and then taken back.
pub fn reconsidered() -> World {
    let (mut world, _, approval) = approved();
    for action in [LookAction::Confirm, LookAction::TakeBack] {
        let again = by_file(&world, &approval, action, &own_key());
        look(&mut world, again);
    }
    world
}

/// Members ignore a second look by another person, so the shard must not drop the decision either.
#[test]
fn a_colleague_cannot_take_a_decision_back() {
    for (owner, is_taken_back) in [("colleague", false), ("ada", true)] {
        let (mut world, id, approval) = approved();
        let grants = [
            Grant::new(Right::Reviewer, name("ada"), approval.reviewer),
            Grant::new(Right::Reviewer, name(owner), IdentityKey::of(&own_key())),
        ];
        crate::signed::trust(&mut world, grants.into());
        let back = by_file(&world, &approval, LookAction::TakeBack, &own_key());
        let outcome = look(&mut world, back);
        let is_open = world.view(id).state == RequestState::InReview;
        assert_eq!(is_open, is_taken_back, "{outcome:?}");
    }
}

#[test]
fn an_approval_that_is_taken_back_counts_no_more() {
    let (mut world, id, approval) = approved();
    world.release(id, Role::Workflow, 2);
    assert_eq!(world.view(id).state, RequestState::Releasing);

    let back = by_file(&world, &approval, LookAction::TakeBack, &own_key());
    let body = CommandBody::LookAgain(Box::new(back.clone()));
    assert_eq!(body.version(), Feature::PasskeyDecisions.version());

    let taken = look(&mut world, back.clone());
    let state = RequestState::InReview;
    assert_matches!(taken, Outcome::StateChanged { state: now, .. } if now == state);

    let view = world.view(id);
    assert_eq!((view.decisions.len(), view.releases.len()), (3, 0));

    // A retry, or the same second look signed again, returns the first outcome.
    assert_eq!(look(&mut world, back), taken);
    let again = signer::look_again(&approval, LookAction::TakeBack);
    assert_eq!(look(&mut world, again), taken);

    // A malicious page may still have the signed approval, and perhaps others like it. None may be
    // used again.
    let mut other = approval.statement.clone();
    other.checklist = Digest([9; 32]);

    for kept in [approval, signer::decide(&other)] {
        let outcome = world.by(PERSON, decide(kept));
        assert_eq!(outcome, refused(DecisionRejection::TakenBack));
    }

    world.decide(id, SEAT.0, SEAT.1, Decision::Approve);
    assert_eq!(world.view(id).state, RequestState::Approved);

    // The approvers must log their releases again.
    for role in Role::ALL {
        for number in 1..=2 {
            world.release(id, role, number);
        }
    }

    let view = world.view(id);
    assert_eq!(
        (view.state, view.releases.len()),
        (RequestState::Disclosed, 4)
    );
}

/// Attack: a page has two passkeys sign one statement, and sends the second decision after the
/// first was taken back. That decision could never be taken back if the identical second look
/// counted as a retry.
/// Builds a request that is with the rights panel, because of an objection that can be taken back.
fn objected(version: CommandVersion) -> (World, RequestId, SecondLook) {
    let (mut world, _) = in_review();
    world.seat_panel();
    let id = world.enter(1, Some(ticket(TicketPriority::Routine)), |request| {
        request.reference = "2026/2".to_owned();
    });
    world.adopt_version(version);
    world.assess_all(id, AssessedDisposition::Review);

    let mut statement = world.statement(id, SEAT.0, SEAT.1);
    statement.decision = Decision::Refuse(RefusalCode::Overbroad);
    let objection = signer::decide(&statement);
    world.by(PERSON, decide(objection.clone()));
    assert_eq!(world.view(id).state, RequestState::Escalated);

    let back = by_file(&world, &objection, LookAction::TakeBack, &own_key());
    (world, id, back)
}

#[test]
fn a_vote_to_refuse_outlasts_an_objection_that_is_taken_back() {
    use RequestState::{Escalated, InReview, Refused};

    let refusal = Decision::Refuse(RefusalCode::PressOrExpression);
    let lasting = Feature::LastingVotes.version();
    for (version, vote, state) in [
        (lasting, refusal, Escalated),
        (lasting, Decision::Approve, InReview),
        (version_before(Feature::LastingVotes), refusal, InReview),
    ] {
        let (mut world, id, back) = objected(version);
        world.panel(id, 1, vote);
        look(&mut world, back);
        let view = world.view(id);
        assert_eq!((view.state, view.decisions.len()), (state, 0), "{vote:?}");
    }

    // The panel can then decide either way.
    let (mut world, id, back) = objected(lasting);
    world.panel(id, 1, refusal);
    look(&mut world, back);
    assert_eq!(world.panel(id, 2, Decision::Approve), Escalated);
    assert_eq!(world.clone().panel(id, 3, refusal), Refused);
    assert_eq!(world.panel(id, 3, Decision::Approve), InReview);
}

#[test]
fn one_statement_of_two_passkeys_is_taken_back_twice() {
    let (mut world, id, approval) = approved();
    let back = by_file(&world, &approval, LookAction::TakeBack, &own_key());
    let first = look(&mut world, back.clone());
    let second = signer::decide_by_second(&approval.statement);
    world.by(PERSON, decide(second.clone()));
    assert_eq!(world.view(id).state, RequestState::Approved);
    let again = look(&mut world, back.clone());
    assert_ne!(again, first);
    assert_eq!(world.view(id).state, RequestState::InReview);
    assert_eq!(look(&mut world, back), again, "a retry");
    let outcome = world.by(PERSON, decide(second));
    assert_eq!(outcome, refused(DecisionRejection::TakenBack));
    world.decide(id, SEAT.0, SEAT.1, Decision::Approve);
    assert_eq!(world.view(id).state, RequestState::Approved);
}

#[test]
fn a_refusal_is_taken_back_by_the_passkey_itself() {
    let (mut world, id) = in_review();
    let mut statement = world.statement(id, SEAT.0, SEAT.1);
    statement.decision = Decision::Refuse(RefusalCode::Overbroad);

    let refusal = signer::decide(&statement);
    world.by(PERSON, decide(refusal.clone()));
    let confirmed = by_file(&world, &refusal, LookAction::Confirm, &own_key());
    let outcome = look(&mut world, confirmed);
    assert_eq!(outcome, refused(DecisionRejection::Confirmation));

    look(
        &mut world,
        signer::look_again(&refusal, LookAction::TakeBack),
    );
    assert!(world.view(id).decisions.is_empty());

    let outcome = world.by(PERSON, decide(refusal));
    assert_eq!(outcome, refused(DecisionRejection::TakenBack));
    statement.decision = Decision::Approve;

    let outcome = world.by(PERSON, decide(signer::decide(&statement)));
    assert_matches!(outcome, Outcome::Decided { .. });
}

#[test]
fn only_its_slots_reviewers_look_at_a_decision_again() {
    let (mut world, id, approval) = approved();
    let other = reviewer(SEAT.0, slot(2));
    let theirs = by_file(&world, &approval, LookAction::TakeBack, &other);
    let role = SEAT.0;
    let slot = slot(SEAT.1);
    let stranger = DecisionRejection::NotReviewer { role, slot };
    assert_eq!(look(&mut world, theirs), refused(stranger));

    let mut forged = by_file(&world, &approval, LookAction::Confirm, &own_key());
    forged.statement.action = LookAction::TakeBack;
    let outcome = look(&mut world, forged);
    assert_eq!(outcome, refused(DecisionRejection::Signature));

    // A passkey cannot confirm, because the page that obtained its approval could obtain that too.
    let same = signer::look_again(&approval, LookAction::Confirm);
    let outcome = look(&mut world, same);
    assert_eq!(outcome, refused(DecisionRejection::Confirmation));

    // A decision by key file cannot be taken back, because the reviewer read it on the device that
    // signed it.
    let decisions = world.view(id).decisions;
    let read = decisions
        .iter()
        .find(|look_by| look_by.reviewer == IdentityKey::of(&other));
    let again = by_file(&world, read.unwrap(), LookAction::TakeBack, &other);
    assert_eq!(look(&mut world, again), refused(DecisionRejection::Unknown));

    for role in Role::ALL {
        for number in 1..=2 {
            world.release(id, role, number);
        }
    }

    let late = by_file(&world, &approval, LookAction::TakeBack, &own_key());
    let state = RequestState::Disclosed;
    assert_eq!(
        look(&mut world, late),
        refused(DecisionRejection::NotInReview { state })
    );
}

#[test]
fn a_confirmation_is_logged_once() {
    let (mut world, id, approval) = approved();
    let confirmed = by_file(&world, &approval, LookAction::Confirm, &own_key());
    let first = look(&mut world, confirmed);
    let last = query::log_size(&world.store).unwrap() - 1;
    let leaves = query::leaves(&world.store, last, 1).unwrap();
    assert_eq!(leaves[0].content.kind().as_str(), "second-look");
    world.wait(5);
    let again = by_file(&world, &approval, LookAction::Confirm, &own_key());
    assert_eq!(look(&mut world, again), first);
    assert_eq!(query::log_size(&world.store).unwrap(), last + 1);
    assert_eq!(world.view(id).state, RequestState::Approved);
    assert_eq!(world.view(id).decisions.len(), 4);
}

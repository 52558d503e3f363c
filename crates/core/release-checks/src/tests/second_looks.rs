//! Tests that an approval by passkey counts only after its reviewer has had time to check it, and
//! that a decision which was taken back no longer counts.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::approval::{Approval, Decision, RefusalCode};
use bailiwick_envelope::certificate::TrustedReviewer;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_types::{Digest, Role};

use super::quorum::{check_quorum, too_few};
use super::signer::{self, passkey, second_passkey};
use super::world::{Case, NOON, World, name, seat, signing_key};
use crate::checks::{QuorumRefusal, ReleaseLoggedRefusal};
use crate::refusal::ReleaseRefusal;
use crate::trust::Seat;

/// The default wait after a signature by passkey, when the trust file sets none.
const WAIT: Duration = Duration::from_mins(10);

/// Returns the seat whose reviewer signs with the passkey.
fn passkey_seat() -> Seat {
    seat(Role::Workflow, 1)
}

/// Returns the key of a second reviewer for the same seat.
fn deputy_key() -> SigningKey {
    signing_key("deputy")
}

/// Returns a request that needs one more approval from the workflow committee. The reviewer of slot
/// 1 also has a passkey.
fn case_awaiting_approval() -> (World, Case) {
    let mut world = World::new();
    let reviewer = |person, key| TrustedReviewer { person, key };
    let person = world.member(passkey_seat()).person.clone();
    let reviewers = &mut world.trust.roster.workflow.members[0].reviewers;
    reviewers.push(reviewer(person, passkey().identity()));
    for key in [IdentityKey::of(&deputy_key()), second_passkey().identity()] {
        reviewers.push(reviewer(name("deputy"), key));
    }
    world.certify_again();
    let case = world.submit(&world.request(1));
    for role in Role::ALL {
        world.approve(&case, seat(role, 2));
    }
    world.approve(&case, seat(Role::LegalReview, 1));
    (world, case)
}

/// Returns a request whose last approval was signed with the passkey at noon.
fn approved_case() -> (World, Case, Approval) {
    let (mut world, case) = case_awaiting_approval();
    let approval = signer::decide(&world.statement(&case, passkey_seat()));
    log_decision(&mut world, &approval);
    (world, case, approval)
}

fn log_decision(world: &mut World, decision: &Approval) {
    world.log_leaf(LeafContent::Decision(Box::new(decision.clone())));
}

fn log_look(world: &mut World, look: SecondLook) {
    world.log_leaf(LeafContent::SecondLook(Box::new(look)));
}

fn waiting_refusal() -> QuorumRefusal {
    let until = NOON.plus(WAIT);
    QuorumRefusal::Waits { until }
}

/// Attack: a web page shows one decision but has another signed, and the records are released
/// before this is noticed.
#[test]
fn release_waits_for_the_second_look() {
    let (mut world, case, _) = approved_case();
    // Approvers whose own reviewers signed with a key file wait too.
    for member_seat in [
        passkey_seat(),
        seat(Role::Workflow, 2),
        seat(Role::LegalReview, 1),
    ] {
        let refused = world.release_refusal(&case, member_seat);
        assert_eq!(refused, ReleaseRefusal::Quorum(waiting_refusal()));
        assert!(refused.may_pass_later());
    }
    world.now = NOON.plus(WAIT - Duration::from_micros(1));
    assert_eq!(check_quorum(&mut world, &case), Err(waiting_refusal()));
    world.now = NOON.plus(WAIT);
    assert!(world.run_checks(&case, passkey_seat()).is_ok());
}

/// The other approvals may be enough for a quorum. The approver whose reviewer may have been
/// deceived must still wait before it releases its own shares.
#[test]
fn a_member_waits_for_its_own_reviewer_though_others_suffice() {
    let (mut world, case, _) = approved_case();
    world.approve(&case, seat(Role::Workflow, 3));
    assert!(world.run_checks(&case, seat(Role::Workflow, 2)).is_ok());
    let refused = world.release_refusal(&case, passkey_seat());
    assert_matches!(refused, ReleaseRefusal::OwnReviewer(_));
    assert!(refused.may_pass_later());
    world.now = NOON.plus(WAIT);
    assert!(world.run_checks(&case, passkey_seat()).is_ok());
}

/// Attack: the page that obtained the approval also obtains a confirmation, by the same passkey or
/// from another person.
#[test]
fn only_the_persons_key_file_confirms() {
    let (mut world, case, approval) = approved_case();
    let [person, other] = [passkey_seat(), seat(Role::Workflow, 2)]
        .map(|member_seat| world.member(member_seat).reviewer.clone());
    let statement = SecondLookStatement::about(&approval, LookAction::Confirm, NOON);
    let mut forged = SecondLook::sign(statement, &other);
    forged.reviewer = IdentityKey::of(&person);

    for look in [
        signer::look_again(&approval, LookAction::Confirm),
        SecondLook::sign(statement, &other),
        SecondLook::sign(statement, &deputy_key()),
        forged,
    ] {
        log_look(&mut world, look);
        assert_eq!(check_quorum(&mut world, &case), Err(waiting_refusal()));
    }

    log_look(&mut world, SecondLook::sign(statement, &person));
    assert_eq!(check_quorum(&mut world, &case), Ok(()));
}

/// Attack: a vault logs an approval again after it was taken back, or the page submits a second
/// approval that it obtained along with the first.
#[test]
fn an_approval_that_is_taken_back_counts_no_more() {
    let (mut world, case, approval) = approved_case();
    let take_back = signer::look_again(&approval, LookAction::TakeBack);
    log_look(&mut world, take_back);
    let mut other = approval.statement.clone();
    other.checklist = Digest([9; 32]);
    log_decision(&mut world, &approval);
    log_decision(&mut world, &signer::decide(&other));
    world.now = NOON.plus(WAIT * 2);
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 1));
    world.approve(&case, passkey_seat());
    assert_eq!(check_quorum(&mut world, &case), Ok(()));
}

#[test]
fn nobody_takes_back_what_others_decided() {
    let (mut world, case, approval) = approved_case();
    world.now = NOON.plus(WAIT);
    let statement = SecondLookStatement::about(&approval, LookAction::TakeBack, NOON);
    log_look(&mut world, SecondLook::sign(statement, &deputy_key()));
    // A decision that was signed with a key file cannot be taken back either.
    let seat = seat(Role::LegalReview, 1);
    let key = world.member(seat).reviewer.clone();
    let read = Approval::sign(world.statement(&case, seat), &key);
    log_decision(&mut world, &read);
    let statement = SecondLookStatement::about(&read, LookAction::TakeBack, NOON);
    log_look(&mut world, SecondLook::sign(statement, &key));
    assert_eq!(check_quorum(&mut world, &case), Ok(()));
}

/// Attack: another reviewer of the slot signs the same statement first, so that taking it back
/// would only affect that reviewer's decision.
#[test]
fn one_statement_of_two_persons_is_taken_back_by_both() {
    let (mut world, case) = case_awaiting_approval();
    let statement = world.statement(&case, passkey_seat());
    let approval = signer::decide(&statement);
    for decision in [signer::decide_by_second(&statement), approval.clone()] {
        log_decision(&mut world, &decision);
    }
    let person = world.member(passkey_seat()).reviewer.clone();
    for key in [deputy_key(), person] {
        let statement = SecondLookStatement::about(&approval, LookAction::TakeBack, NOON);
        log_look(&mut world, SecondLook::sign(statement, &key));
    }
    world.now = NOON.plus(WAIT);
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 1));
}

/// Attack: a page makes the person who entered a request approve it, so that every approver refuses
/// the request.
#[test]
fn a_requesters_approval_stands_in_the_way_until_it_is_taken_back() {
    let (mut world, _) = case_awaiting_approval();
    let mut request = world.request(2);
    request.entered_by = world.member(passkey_seat()).person.clone();

    let case = world.submit(&request);
    for role in Role::ALL {
        world.approve(&case, seat(role, 2));
        world.approve(&case, seat(role, 3));
    }

    let approval = signer::decide(&world.statement(&case, passkey_seat()));
    log_decision(&mut world, &approval);
    let refused = QuorumRefusal::Requester(passkey_seat());
    assert_eq!(check_quorum(&mut world, &case), Err(refused));

    log_look(
        &mut world,
        signer::look_again(&approval, LookAction::TakeBack),
    );
    assert_eq!(check_quorum(&mut world, &case), Ok(()));
}

/// A refusal counts at once, and stops counting when it is taken back.
#[test]
fn a_refusal_is_taken_back() {
    let (mut world, case) = case_awaiting_approval();
    let mut statement = world.statement(&case, passkey_seat());
    statement.decision = Decision::Refuse(RefusalCode::Overbroad);
    let refusal = signer::decide(&statement);
    log_decision(&mut world, &refusal);
    world.approve(&case, passkey_seat());
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 1));
    let take_back = signer::look_again(&refusal, LookAction::TakeBack);
    log_look(&mut world, take_back);
    assert_eq!(check_quorum(&mut world, &case), Ok(()));
}

#[test]
fn a_quorum_is_complete_only_after_the_leaf_that_takes_a_decision_back() {
    let (mut world, case, approval) = approved_case();
    world.approve(&case, seat(Role::Workflow, 3));
    let take_back = signer::look_again(&approval, LookAction::TakeBack);
    log_look(&mut world, take_back);

    let checkpoint = world.folded_checkpoint();
    let quorum = world.verify_quorum(checkpoint, &case).unwrap();
    assert_eq!(quorum.complete_at(), checkpoint.size());
}

/// An approver checks again between logging its intent and computing its shares. If a decision was
/// taken back, the earlier intent does not count for approvals that come later.
#[test]
fn approval_taken_back_after_the_intent_stops_the_release() {
    let (mut world, case, approval) = approved_case();
    world.now = NOON.plus(WAIT);
    let approvable = world.approvable(&case, passkey_seat()).unwrap();
    world.log_leaf(LeafContent::Release(*approvable.intent()));
    assert!(world.release_logged(&approvable).is_ok());

    let take_back = signer::look_again(&approval, LookAction::TakeBack);
    log_look(&mut world, take_back);
    let outdated = ReleaseRefusal::Logged(ReleaseLoggedRefusal::Outdated);
    assert_eq!(world.release_logged(&approvable).unwrap_err(), outdated);

    world.approve(&case, passkey_seat());
    let approvable = world.approvable(&case, passkey_seat()).unwrap();
    let refused = world.release_logged(&approvable).unwrap_err();
    let is_missing = matches!(
        refused,
        ReleaseRefusal::Logged(ReleaseLoggedRefusal::NotLogged { .. })
    );
    assert!(is_missing, "{refused}");
    assert!(world.release_order(approvable).is_ok());
}

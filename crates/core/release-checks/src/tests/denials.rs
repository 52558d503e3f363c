//! Tests an approver's checks of a denial: they are those of a release, apart from the records.

use std::assert_matches;

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::Role;

use super::world::{Case, World, seat};
use crate::checks::{NotFrozen, OwnReviewerApproved, PolicyPassed, PolicyRefusal, QuorumRefusal};
use crate::refusal::ReleaseRefusal;
use crate::release::MismatchError;
use crate::release::denial::{ClearedDenial, DenialChecks};
use crate::release_state::{ReleaseAction, ReleaseEvent, ReleaseState};
use crate::trust::Seat;

fn own_seat() -> Seat {
    seat(Role::Workflow, 1)
}

fn submit_empty(world: &mut World, number: u8) -> Case {
    let request = world.request(number);
    let mut case = world.find(&request);
    case.selection.count = 0;
    world.submit_case(&case);
    case
}

fn clear(world: &mut World, case: &Case) -> Result<ClearedDenial, ReleaseRefusal> {
    let checkpoint = world.folded_checkpoint();
    let request = world.logged_request(checkpoint, &case.request)?;
    let quorum = world.verify_quorum(checkpoint, case)?;
    let not_frozen = NotFrozen::verify(&checkpoint, &world.follower)?;
    let own_reviewer = OwnReviewerApproved::verify(&quorum, own_seat())?;
    let (_, known_case) = world.assemble_case(case, own_seat())?;
    let policy = PolicyPassed::verify(
        &world.policies,
        &world.trust,
        &world.follower,
        &request,
        &quorum,
        &known_case,
        world.now,
    )?;

    let checks = DenialChecks {
        request: &request,
        quorum: &quorum,
        not_frozen: &not_frozen,
        own_reviewer: &own_reviewer,
        policy: &policy,
    };
    Ok(ClearedDenial::new(checks, &world.member(own_seat()).keys)?)
}

fn is_over_budget(refusal: &ReleaseRefusal) -> bool {
    matches!(
        refusal,
        ReleaseRefusal::Policy(PolicyRefusal::OrderBudget { used: 1, .. })
    )
}

#[test]
fn a_denial_needs_the_approvals_of_both_committees() {
    let mut world = World::new();
    let case = submit_empty(&mut world, 1);
    assert_matches!(
        clear(&mut world, &case),
        Err(ReleaseRefusal::Quorum(QuorumRefusal::TooFew { .. }))
    );

    world.approve_by_quorums(&case);
    let denial = clear(&mut world, &case).unwrap();
    assert_eq!(denial.intent().count, 0);
    assert!(!denial.is_logged(&world.follower));

    world.log_leaf(LeafContent::Release(*denial.intent()));
    world.folded_checkpoint();
    assert!(denial.is_logged(&world.follower));
    let history = world.follower.facts().request(case.request.id()).unwrap();
    assert!(!history.has_released_records() && !history.is_undelivered(own_seat()));
}

#[test]
fn a_request_with_records_is_never_denied() {
    let mut world = World::new();
    let case = world.approved_case();
    let mismatch = MismatchError { check: "selection" };
    assert_eq!(clear(&mut world, &case).err(), Some(mismatch.into()));
}

#[test]
fn denials_and_releases_share_the_daily_budget() {
    let mut world = World::new();
    world.trust.budget.orders.requests_per_authority_day = 1;
    let first = submit_empty(&mut world, 1);
    let second = submit_empty(&mut world, 2);
    let with_records = world.submit(&world.request(3));
    for case in [&first, &second, &with_records] {
        world.approve_by_quorums(case);
    }

    // The first denial counts as soon as it is posted.
    let denial = clear(&mut world, &first).unwrap();
    let intent = *denial.intent();
    let passed = ReleaseEvent::Denied(Box::new(denial));
    let (state, action) = ReleaseState::<()>::default().apply_event(passed);
    assert_matches!(action, Some(ReleaseAction::PostIntent));

    let release = world.approvable(&with_records, own_seat()).unwrap();
    let checked = release.policy().check_budget_with_posted(
        state.iter().filter_map(ReleaseState::posted),
        &world.trust,
        &world.follower,
        release.quorum(),
        world.now,
    );
    assert!(is_over_budget(&checked.unwrap_err().into()));

    world.log_leaf(LeafContent::Release(intent));
    assert!(is_over_budget(&clear(&mut world, &second).unwrap_err()));
    assert!(is_over_budget(
        &world.release_refusal(&with_records, own_seat())
    ));
}

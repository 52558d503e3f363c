//! Tests which requests without an order count against an authority's daily budgets.

use std::collections::BTreeMap;

use bailiwick_envelope::schedule::DAY;
use bailiwick_types::Role;
use bailiwick_types::limits::STAMP_LEAD;

use super::world::{Case, NOON, World, name, seat};
use crate::checks::PolicyRefusal;
use crate::checks::policy::{BudgetInputs, check_budget};
use crate::refusal::ReleaseRefusal;
use crate::trust::Seat;

fn own_seat() -> Seat {
    seat(Role::Workflow, 1)
}

/// Returns the refusal when a budget of one is used up.
fn used_up(what: &'static str) -> PolicyRefusal {
    PolicyRefusal::OrderBudget {
        what,
        used: 1,
        more: 1,
        budget: 1,
    }
}

/// Releases one request, and returns a second approved request of the same authority.
fn second_request(world: &mut World) -> Case {
    let first = world.approved_case();
    let approvable = world.approvable(&first, own_seat()).unwrap();
    drop(world.release_order(approvable).unwrap());

    let second = world.submit(&world.request(2));
    world.approve_by_quorums(&second);
    second
}

#[test]
fn an_authoritys_subjects_are_counted_until_the_day_ends() {
    let mut world = World::new();
    let second = second_request(&mut world);
    world.trust.budget.orders.subjects_per_authority_day = 2;
    assert_eq!(world.approvable(&second, own_seat()).err(), None);

    world.trust.budget.orders.subjects_per_authority_day = 1;
    let full = ReleaseRefusal::Policy(used_up("subjects of the authority"));
    assert_eq!(world.release_refusal(&second, own_seat()), full);

    world.now = NOON.plus(DAY / 2 + STAMP_LEAD);
    assert_eq!(world.approvable(&second, own_seat()).err(), None);
}

#[test]
fn only_releases_before_its_own_leaf_count_against_a_release() {
    let mut world = World::new();
    let second = second_request(&mut world);
    let approvable = world.approvable(&second, own_seat()).unwrap();
    world.trust.budget.orders.requests_per_authority_day = 1;

    let asker = approvable.policy().asker();
    let (first, _) = asker.others[0];
    let full = Err(used_up("orders of the authority"));
    for (before, expected) in [(first.leaf, Ok(())), (first.leaf + 1, full)] {
        let spending = BudgetInputs {
            seat: own_seat(),
            asker,
            before,
            posted: &BTreeMap::new(),
        };
        let quorum = approvable.quorum();
        let checked = check_budget(&world.trust, &world.follower, quorum, spending, NOON);
        assert_eq!(checked, expected);
    }
}

#[test]
fn a_request_without_an_order_needs_no_officers_budget() {
    let mut world = World::new();
    world.trust.budget.orders.requests_per_officer_day = 0;
    world.trust.budget.orders.subjects_per_officer_day = 0;

    let case = world.approved_case();
    assert_eq!(world.approvable(&case, own_seat()).err(), None);
}

#[test]
fn a_posted_release_counts_only_against_its_own_authority() {
    let mut world = World::new();
    world.trust.budget.orders.requests_per_authority_day = 1;
    world.use_policy(|policy| {
        policy.replace(
            "\"tribunal-paris\"",
            "\"parquet-paris\", \"tribunal-paris\"",
        )
    });
    let case = world.approved_case();
    let late = world.approvable(&case, own_seat()).unwrap();

    let full = Err(used_up("orders of the authority"));
    for (authority, expected) in [("parquet-paris", Ok(())), ("tribunal-paris", full)] {
        let mut request = world.request(2);
        request.authority = name(authority);
        let other = world.submit(&request);
        world.approve_by_quorums(&other);
        let posted = world.approvable(&other, own_seat()).unwrap();

        let checked = late.policy().check_budget_with_posted(
            std::iter::once((posted.policy(), posted.intent().count)),
            &world.trust,
            &world.follower,
            late.quorum(),
            world.now,
        );
        assert_eq!(checked, expected, "{authority}");
    }
}

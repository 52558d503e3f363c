//! Tests complete releases, and the events that can still stop a release after its approval.

use std::assert_matches;
use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_envelope::Canonical as _;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_threshold::{SelectedRecord, open_partial, open_records};
use bailiwick_types::limits::{PARTIAL_CHUNK_RECORDS, STAMP_LEAD};
use bailiwick_types::{Digest, Role};
use rand::SeedableRng as _;
use rand::rngs::StdRng;

use super::world::{Case, NOON, World, name, seat};
use crate::checks::{
    FrozenRefusal, PolicyRefusal, ReleaseLoggedRefusal, RequestRefusal, SelectionRefusal,
};
use crate::earlier_requests::EarlierRequests;
use crate::refusal::ReleaseRefusal;
use crate::release::{ApprovableRelease, MismatchError, ReleaseError, ReleaseOrder};

const W1: (Role, u8) = (Role::Workflow, 1);
/// The time from `NOON` until midnight.
const MIDNIGHT: Duration = Duration::from_hours(12);

fn selected_records(world: &World, case: &Case) -> Vec<SelectedRecord> {
    let kid = world.certificate.kid(0).unwrap();
    let ciphertexts: BTreeMap<_, _> = world
        .blocks
        .iter()
        .flat_map(|block| &block.records)
        .map(|row| (row.record, &row.ciphertext))
        .collect();

    case.pages
        .iter()
        .flat_map(|page| &page.records)
        .map(|record| SelectedRecord {
            index: record.index,
            label: record.label.clone(),
            alpha: record.alpha,
            ciphertext: ciphertexts[&record.label.record].clone(),
            kid,
        })
        .collect()
}

/// Has two approvers of each committee release, and the recipient open the selection. Returns the
/// number of records opened.
fn release_and_open(world: &mut World, case: &Case) -> usize {
    let mut partials = Vec::new();
    for role in Role::ALL {
        for slot in [1, 2] {
            let seat = seat(role, slot);
            let approvable = world.approvable(case, seat).unwrap();
            let order = world.release_order(approvable).unwrap();
            let member = world.members.iter().find(|m| m.seat == seat).unwrap();
            let sealed = order.execute(&member.keys, &mut world.rng).unwrap();
            for partial in &sealed {
                let identity = member.keys.identity();
                partials.push(open_partial(&world.recipient, partial, &identity).unwrap());
            }
        }
    }

    let kid = world.certificate.kid(0).unwrap();
    let certificates = BTreeMap::from([(kid, &world.certificate)]);
    let records = selected_records(world, case);
    let request = case.request.id();
    let opening =
        open_records(&certificates, request, &case.selection, &records, &partials).unwrap();
    assert!(opening.unopened.is_empty() && opening.contradicted.is_empty());
    opening.records.len()
}

#[test]
fn a_lawful_request_is_released_and_opens() {
    let mut world = World::new();
    let case = world.approved_case();
    assert_eq!(case.selection.count, 3);
    assert_eq!(release_and_open(&mut world, &case), 3);
}

/// A selection that spans several pages and blocks is released in chunks, which are numbered within
/// the key period.
#[test]
fn a_large_selection_comes_in_chunks() {
    let mut world = World::without_records();
    let minute = NOON.minute().0 - 60;
    for _ in 0..2 {
        let records: Vec<_> = (0..700).map(|_| (1, 1, minute)).collect();
        world.write(&records);
    }

    let case = world.approved_case();
    let seat = seat(Role::Workflow, 1);
    let approvable = world.approvable(&case, seat).unwrap();
    let order = world.release_order(approvable).unwrap();
    let member = world.members.iter().find(|m| m.seat == seat).unwrap();
    let sealed = order.execute(&member.keys, &mut world.rng).unwrap();
    assert_eq!(
        sealed.iter().map(|p| p.place.chunk).collect::<Vec<_>>(),
        [0, 1]
    );

    let identity = member.keys.identity();
    let open =
        |position: usize| open_partial(&world.recipient, &sealed[position], &identity).unwrap();
    let first = open(0);
    let second = open(1);
    assert_eq!(first.body().records.len(), PARTIAL_CHUNK_RECORDS);
    assert_eq!(second.body().records.len(), 1400 - PARTIAL_CHUNK_RECORDS);
    assert_eq!(
        second.body().records[0].index as usize,
        PARTIAL_CHUNK_RECORDS
    );
    assert_eq!(release_and_open(&mut world, &case), 1400);
}

/// After a restart, an approver can make the same release again, to the same recipient.
#[test]
fn a_release_can_be_repeated_after_a_restart() {
    let mut world = World::new();
    let case = world.approved_case();
    let seat = seat(W1.0, W1.1);
    let approvable = world.approvable(&case, seat).unwrap();
    drop(world.release_order(approvable).unwrap());
    let again = world.approvable(&case, seat).unwrap();
    let logged = world.release_logged(&again).unwrap();
    assert_eq!(logged.leaf_index() as usize, world.leaves.len() - 1);
}

/// While others cosign the release leaf, the approver prepares its first partial without computing
/// any shares. It does so once, and only after the leaf is logged.
#[test]
fn a_partial_is_begun_before_there_are_values() {
    let mut world = World::new();
    let case = world.approved_case();
    let seat = seat(W1.0, W1.1);
    let mut approvable = world.approvable(&case, seat).unwrap();
    let begin = |approvable: &mut ApprovableRelease, world: &mut World| {
        approvable.begin_partial(&world.follower, &mut world.rng)
    };
    assert!(!begin(&mut approvable, &mut world), "there is no leaf");

    world.log_leaf(LeafContent::Release(*approvable.intent()));
    let logged = world.release_logged(&approvable).unwrap();
    assert!(begin(&mut approvable, &mut world));
    assert!(!begin(&mut approvable, &mut world), "it is begun");

    let order = ReleaseOrder::new(approvable, logged).unwrap();
    let keys = &world.member(seat).keys;
    let [mut rng, unasked] = [1, 1].map(StdRng::seed_from_u64);
    let sealed = order.execute(keys, &mut rng).unwrap();
    assert_eq!(rng, unasked, "nothing was left to encapsulate");
    assert_eq!(sealed.len(), 1);
    assert!(open_partial(&world.recipient, &sealed[0], &keys.identity()).is_ok());
}

/// Attack: an approved request is released although it was recalled, either before or after the
/// release leaf.
#[test]
fn recalled_request_not_released() {
    let recall = |case: &Case| LeafContent::Recall {
        request: case.request.id(),
        reason: "annulled".to_owned(),
        by: name("judge"),
    };

    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    let case = world.approved_case();
    let approvable = world.approvable(&case, seat).unwrap();
    world.log_leaf(LeafContent::Release(*approvable.intent()));
    world.log_leaf(recall(&case));

    let refusal = world.release_logged(&approvable).unwrap_err();
    let late = ReleaseLoggedRefusal::Request(RequestRefusal::Recalled {
        index: world.leaves.len() as u64 - 1,
    });
    assert_eq!(refusal, ReleaseRefusal::Logged(late));

    let refusal = world.release_refusal(&case, seat);
    assert_matches!(
        refusal,
        ReleaseRefusal::Request(RequestRefusal::Recalled { .. })
    );
}

/// A recall counts even if it lies beyond the checkpoint in use, so a vault gains nothing by
/// showing an older checkpoint.
#[test]
fn a_recall_beyond_the_checkpoint_counts() {
    let mut world = World::new();
    let case = world.approved_case();
    let checkpoint = world.checkpoint();
    world.log_leaf(LeafContent::Recall {
        request: case.request.id(),
        reason: "annulled".to_owned(),
        by: name("judge"),
    });

    world.sync();
    let refusal = world
        .logged_request(&checkpoint, &case.request)
        .unwrap_err();
    assert_matches!(
        refusal,
        ReleaseRefusal::Request(RequestRefusal::Recalled { .. })
    );
}

/// A freeze forbids a release both before and after the release leaf is logged, until an unfreeze
/// ends it.
#[test]
fn frozen_jurisdiction_releases_nothing() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    let case = world.approved_case();
    let approvable = world.approvable(&case, seat).unwrap();
    world.log_leaf(LeafContent::Release(*approvable.intent()));

    let freeze = LeafContent::Freeze {
        reason: "alarm".to_owned(),
        by: name("operator"),
    };
    world.log_leaf(freeze);

    let late = world.release_logged(&approvable).unwrap_err();
    assert_matches!(
        late,
        ReleaseRefusal::Logged(ReleaseLoggedRefusal::Frozen(FrozenRefusal::Frozen { .. }))
    );
    assert_matches!(
        world.release_refusal(&case, seat),
        ReleaseRefusal::Frozen(_)
    );

    world.log_leaf(LeafContent::Unfreeze {
        by: name("operator"),
    });
    assert!(world.release_logged(&approvable).is_ok());
}

/// An approver computes no shares until its own release leaf is logged. Another approver's leaf is
/// not enough.
#[test]
fn nothing_is_released_before_the_own_leaf_is_logged() {
    let member_seat = seat(W1.0, W1.1);
    let mut world = World::new();
    let case = world.approved_case();
    let approvable = world.approvable(&case, member_seat).unwrap();
    let unlogged = world.release_logged(&approvable).unwrap_err();
    assert_matches!(
        unlogged,
        ReleaseRefusal::Logged(ReleaseLoggedRefusal::NotLogged { .. })
    );
    let other = world.approvable(&case, seat(Role::Workflow, 2)).unwrap();
    world.log_leaf(LeafContent::Release(*other.intent()));
    assert!(world.release_logged(&approvable).is_err());
}

/// Attack: an intent that was logged before the quorum was complete is replayed after it.
#[test]
fn a_leaf_before_the_quorum_does_not_count() {
    let seat = seat(W1.0, W1.1);
    let mut other = World::new();
    let case = other.approved_case();
    let intent = *other.approvable(&case, seat).unwrap().intent();

    let mut world = World::new();
    let case = world.submit(&world.request(1));
    world.log_leaf(LeafContent::Release(intent));
    world.approve_by_quorums(&case);

    let approvable = world.approvable(&case, seat).unwrap();
    assert_eq!(*approvable.intent(), intent);
    let refusal = world.release_logged(&approvable).unwrap_err();
    assert_matches!(
        refusal,
        ReleaseRefusal::Logged(ReleaseLoggedRefusal::NotLogged { .. })
    );
}

/// Attack: the same scope is requested again for another recipient. The approvals do not apply to
/// that request, and an approver that has logged a release to one recipient makes none to another.
#[test]
fn rerelease_other_recipient_refused() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    let case = world.approved_case();
    let approvable = world.approvable(&case, seat).unwrap();
    drop(world.release_order(approvable).unwrap());

    let mut request = case.request.clone();
    let thief = bailiwick_threshold::DecapsulationKey::from_bytes(&[66; 32]);
    request.recipient.key = thief.encapsulation_key();

    let other = world.submit(&request);
    let refusal = world.release_refusal(&other, seat);
    assert_eq!(refusal, ReleaseRefusal::Request(RequestRefusal::Recipient));

    // The approvals do not transfer even if the trust file lists the other recipient.
    world.trust.recipients[0].key = thief.encapsulation_key();
    assert_matches!(
        world.release_refusal(&other, seat),
        ReleaseRefusal::Quorum(_)
    );

    // The log has a release of the first request in the approver's name, but to another recipient.
    let mut world = World::new();
    let case = world.approved_case();
    let approvable = world.approvable(&case, seat).unwrap();
    let forged = ReleaseIntent {
        recipient: Digest([1; 32]),
        ..*approvable.intent()
    };
    world.log_leaf(LeafContent::Release(forged));
    world.log_leaf(LeafContent::Release(*approvable.intent()));

    let refusal = world.release_logged(&approvable).unwrap_err();
    assert_matches!(
        refusal,
        ReleaseRefusal::Logged(ReleaseLoggedRefusal::OtherRelease { .. })
    );
}

/// Attack: the recipient's key is swapped between approval and release, while its name and
/// certificate stay the same.
#[test]
fn recipient_key_swapped_refused() {
    let mut world = World::new();
    let mut swapped = world.approved_case();
    let thief = bailiwick_threshold::DecapsulationKey::from_bytes(&[66; 32]);
    swapped.request.recipient.key = thief.encapsulation_key();
    let seat = seat(W1.0, W1.1);
    // The change makes it a different request, which is neither logged nor approved.
    let refusal = world.release_refusal(&swapped, seat);
    assert_matches!(
        refusal,
        ReleaseRefusal::Request(RequestRefusal::NotIncluded { .. })
    );
    // If a colluding vault logs that request, its key still does not match the trust file.
    world.submit_case(&swapped);
    let refusal = world.release_refusal(&swapped, seat);
    assert_eq!(refusal, ReleaseRefusal::Request(RequestRefusal::Recipient));
}

/// A recipient is refused if the trust file does not allow it to receive for the requesting
/// authority.
#[test]
fn recipient_of_another_authority_refused() {
    let mut world = World::new();
    let case = world.approved_case();
    world.trust.recipients[0].authorities.clear();
    let refusal = world.release_refusal(&case, seat(W1.0, W1.1));
    assert_eq!(
        refusal,
        ReleaseRefusal::Request(RequestRefusal::RecipientAuthority)
    );
}

fn mismatch_refusal(check: &'static str) -> ReleaseRefusal {
    MismatchError { check }.into()
}

/// Attack: results of checks for two different requests are combined.
#[test]
fn checks_of_two_requests_do_not_go_together() {
    let mut world = World::new();
    let first = world.approved_case();
    let second = world.submit(&world.request(2));
    world.approve_by_quorums(&second);

    let seat = seat(W1.0, W1.1);
    let keys = |world: &World| world.members.iter().position(|m| m.seat == seat).unwrap();
    let a = world.run_checks(&first, seat).unwrap();
    let b = world.run_checks(&second, seat).unwrap();
    let mixed = crate::Checks {
        quorum: b.quorum,
        ..a
    };

    let member = &world.members[keys(&world)].keys;
    let error = crate::ApprovableRelease::new(mixed, member).unwrap_err();
    assert_eq!(error, mismatch_refusal("quorum"));

    let mixed = crate::Checks {
        policy: world.run_checks(&first, seat).unwrap().policy,
        ..world.run_checks(&second, seat).unwrap()
    };
    let member = &world.members[keys(&world)].keys;
    let error = crate::ApprovableRelease::new(mixed, member).unwrap_err();
    assert_eq!(error, mismatch_refusal("policy"));
}

/// A member cannot release in another member's place.
#[test]
fn another_members_keys_do_not_fit() {
    let mut world = World::new();
    let case = world.approved_case();
    let checks = world.run_checks(&case, seat(W1.0, W1.1)).unwrap();
    let other = &world.member(seat(Role::LegalReview, 1)).keys;
    let error = crate::ApprovableRelease::new(checks, other).unwrap_err();
    assert_eq!(error, mismatch_refusal("own reviewer"));
}

/// An approver whose own reviewer did not approve releases nothing, even if the others did.
#[test]
fn a_member_without_its_own_reviewers_approval_refuses() {
    let mut world = World::new();
    let case = world.approved_case();
    let seat = seat(Role::Workflow, 3);
    assert_matches!(
        world.release_refusal(&case, seat),
        ReleaseRefusal::OwnReviewer(_)
    );
}

/// The budget is counted from the member's own leaves.
#[test]
fn budgets_per_request_and_day_hold() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    let case = world.approved_case();
    world.trust.budget.records_per_request = 2;

    let refusal = world.release_refusal(&case, seat);
    let expected = PolicyRefusal::RequestBudget {
        count: 3,
        budget: 2,
    };
    assert_eq!(refusal, ReleaseRefusal::Policy(expected));

    let mut world = World::new();
    world.trust.budget.records_per_day = 5;
    let case = world.approved_case();
    let approvable = world.approvable(&case, seat).unwrap();
    drop(world.release_order(approvable).unwrap());

    // Releasing the same request again does not count twice.
    assert!(world.approvable(&case, seat).is_ok());
    let second = world.submit(&world.request(2));
    world.approve_by_quorums(&second);

    let expected = PolicyRefusal::DayBudget {
        used: 3,
        count: 3,
        budget: 5,
    };
    let full = ReleaseRefusal::Policy(expected);
    assert_eq!(world.release_refusal(&second, seat), full);

    // The next day's budget applies once no leader could still date a leaf on the previous day.
    world.now = world.now.plus(MIDNIGHT);
    assert_eq!(world.release_refusal(&second, seat), full);

    world.now = world.now.plus(STAMP_LEAD);
    assert!(world.approvable(&second, seat).is_ok());
}

/// A release that is posted in a day's first seconds may be dated on the day before, so it counts
/// against both days' budgets.
#[test]
fn release_posted_just_after_midnight_counts_on_both_days() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    world.trust.budget.records_per_day = 8;

    let first = world.approved_case();
    let approvable = world.approvable(&first, seat).unwrap();
    drop(world.release_order(approvable).unwrap());

    let [second, third] = [2, 3].map(|salt| {
        let case = world.submit(&world.request(salt));
        world.approve_by_quorums(&case);
        case
    });

    let midnight = world.now.plus(MIDNIGHT);
    world.now = midnight;
    let posted = world.approvable(&second, seat).unwrap();
    let late = world.approvable(&third, seat).unwrap();
    let beside = |now| {
        let posted = std::iter::once((posted.policy(), posted.intent().count));
        late.policy().check_budget_with_posted(
            posted,
            &world.trust,
            &world.follower,
            late.quorum(),
            now,
        )
    };

    let full = PolicyRefusal::DayBudget {
        used: 6,
        count: 3,
        budget: 8,
    };
    assert_eq!(beside(midnight), Err(full));
    assert_eq!(beside(midnight.plus(STAMP_LEAD)), Ok(()));
}

/// Two requests are approved at once, and the day's budget has room for only one. The second waits
/// while the first one's leaf is being logged. If both were posted because the approver restarted
/// between them, the first is still released.
#[test]
fn a_full_day_delays_an_order_and_stops_no_other() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    world.trust.budget.records_per_day = 5;

    let first = world.approved_case();
    let second = world.submit(&world.request(2));
    world.approve_by_quorums(&second);

    let posted = world.approvable(&first, seat).unwrap();
    let late = world.approvable(&second, seat).unwrap();
    let beside = |world: &World, other: &crate::ApprovableRelease| {
        let posted = std::iter::once((other.policy(), other.intent().count));
        late.policy().check_budget_with_posted(
            posted,
            &world.trust,
            &world.follower,
            late.quorum(),
            world.now,
        )
    };

    let full = PolicyRefusal::DayBudget {
        used: 3,
        count: 3,
        budget: 5,
    };
    assert_eq!(beside(&world, &posted), Err(full.clone()));
    assert_eq!(beside(&world, &late), Ok(()), "it is no other one");

    world.log_leaf(LeafContent::Release(*posted.intent()));
    world.log_leaf(LeafContent::Release(*late.intent()));
    assert!(world.release_logged(&posted).is_ok());

    let refused = ReleaseLoggedRefusal::Budget(full.clone());
    assert_eq!(
        world.release_logged(&late).unwrap_err(),
        ReleaseRefusal::Logged(refused)
    );
    assert!(world.approvable(&first, seat).is_ok(), "checked once more");
    assert_eq!(
        world.release_refusal(&second, seat),
        ReleaseRefusal::Policy(full)
    );

    let mut world = World::new();
    world.trust.budget.orders.requests_per_authority_day = 1;
    let refused = beside(&world, &posted);
    assert_matches!(refused, Err(PolicyRefusal::OrderBudget { used: 1, .. }));
}

/// Attack: many small requests are made in an authority's name, all without an order whose ticket
/// could be counted.
#[test]
fn authority_budget_counts_requests_without_orders() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    world.trust.budget.orders.requests_per_authority_day = 1;

    let first = world.approved_case();
    let approvable = world.approvable(&first, seat).unwrap();
    drop(world.release_order(approvable).unwrap());

    let second = world.submit(&world.request(2));
    world.approve_by_quorums(&second);
    let refused = ReleaseRefusal::Policy(PolicyRefusal::OrderBudget {
        what: "orders of the authority",
        used: 1,
        more: 1,
        budget: 1,
    });

    // No vault has shown the first request, so it counts until it is known to belong to another
    // authority.
    assert_eq!(world.release_refusal(&second, seat), refused);

    let unread = |world: &World, case: &Case| {
        let follower = &world.follower;
        let request = case.request.id();
        world.earlier.unread_releases(follower, seat, request)
    };
    assert_eq!(unread(&world, &second), [first.request.id()]);

    world.earlier.add(&first.request);
    assert_eq!(world.release_refusal(&second, seat), refused);
    let mut other = second.request.clone();
    other.authority = name("parquet-paris");

    let asker = world
        .earlier
        .asking_authority(&world.follower, seat, &other);
    assert!(asker.others.is_empty());

    // After a restart days later, the approver reads the requests that count on the day of its
    // existing release leaf.
    world.earlier = EarlierRequests::default();
    world.now = world.now.plus(4 * MIDNIGHT);
    world.log_leaf(LeafContent::Unfreeze {
        by: name("operator"),
    });
    world.sync();
    assert_eq!(unread(&world, &first), [first.request.id()]);
    assert!(unread(&world, &second).is_empty());
}

/// Attack: a leader freezes its timestamps, so that every release leaf falls on a past day and none
/// counts against the current one. The past day's budget applies too.
#[test]
fn a_log_whose_time_stands_still_gives_no_second_budget() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    world.trust.budget.records_per_day = 5;

    let first = world.approved_case();
    let second = world.submit(&world.request(2));
    world.approve_by_quorums(&second);

    let stamp = world.now;
    let tomorrow = stamp.plus(MIDNIGHT + STAMP_LEAD);
    let release = |world: &mut World, case| {
        world.now = tomorrow;
        let approvable = world.approvable(case, seat).unwrap();
        world.now = stamp;
        world.log_leaf(LeafContent::Release(*approvable.intent()));
        world.now = tomorrow;
        world.release_logged(&approvable).map(drop)
    };
    assert_eq!(release(&mut world, &first), Ok(()));

    let expected = PolicyRefusal::DayBudget {
        used: 3,
        count: 3,
        budget: 5,
    };
    assert_eq!(
        release(&mut world, &second),
        Err(ReleaseRefusal::Logged(ReleaseLoggedRefusal::Budget(
            expected
        )))
    );
}

/// A destroyed period key releases nothing, even if the session's part was decrypted earlier. No
/// partial is made.
#[test]
fn erased_key_releases_nothing() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    let case = world.approved_case();
    let approvable = world.approvable(&case, seat).unwrap();
    let order = world.release_order(approvable).unwrap();
    let kid = world.certificate.kid(0).unwrap();
    let member = world.members.iter_mut().find(|m| m.seat == seat).unwrap();
    assert!(member.keys.erase(super::world::france(), kid));
    let error = order.execute(&member.keys, &mut world.rng).unwrap_err();
    assert_eq!(error, ReleaseError::NoKey(kid));
}

/// An approver that has lost its keys logs no release, because the leaf would count towards the
/// quorum without providing shares.
#[test]
fn member_without_the_key_logs_no_release() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    let case = world.approved_case();
    let kid = world.certificate.kid(0).unwrap();
    let member = world.members.iter_mut().find(|m| m.seat == seat).unwrap();
    assert!(member.keys.erase(super::world::france(), kid));
    let refusal = world.release_refusal(&case, seat);
    assert_eq!(refusal, ReleaseRefusal::Release(ReleaseError::NoKey(kid)));
    assert!(!refusal.may_pass_later(), "it is said, and logged");
}

/// An empty selection is refused, and so is one over the request's cap.
#[test]
fn empty_and_oversize_selections_refused() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    let mut request = world.request(1);
    request.scope[0].subject = super::world::subject(9);

    let request = world.with_document(request);
    let case = world.submit(&request);
    world.approve_by_quorums(&case);

    let refusal = world.release_refusal(&case, seat);
    assert_eq!(refusal, ReleaseRefusal::Selection(SelectionRefusal::Empty));

    let mut world = World::new();
    let mut request = world.request(1);
    request.cap = 2;

    let case = world.submit(&request);
    world.approve_by_quorums(&case);
    assert_matches!(
        world.release_refusal(&case, seat),
        ReleaseRefusal::Policy(_)
    );
}

/// An expired request is refused by the approver's clock, or by log time if that clock is behind.
#[test]
fn expired_request_refused() {
    let seat = seat(W1.0, W1.1);
    let mut world = World::new();
    let case = world.approved_case();
    world.now = case.request.not_after;
    let expired = ReleaseRefusal::Request(RequestRefusal::Expired);
    assert_eq!(world.release_refusal(&case, seat), expired);
    world.log_leaf(LeafContent::Unfreeze {
        by: name("operator"),
    });
    world.sync();
    world.now = NOON;
    assert_eq!(world.release_refusal(&case, seat), expired);
}

/// A refusal is signed, and can be verified by itself.
#[test]
fn refusals_are_signed() {
    let mut world = World::new();
    let case = world.submit(&world.request(1));
    let seat = seat(W1.0, W1.1);
    let refusal = world.release_refusal(&case, seat);
    assert_eq!(refusal.check(), "quorum");
    assert!(refusal.may_pass_later());
    let keys = &world.member(seat).keys;
    let signed = keys.refuse(case.request.id(), seat, &refusal, world.now);
    assert_eq!(signed.verify(&keys.identity()), Ok(()));
    let read = SignedRefusal::from_bytes(&signed.to_bytes()).unwrap();
    assert_eq!(read, signed);
    let mut forged = signed;
    forged.check = "policy".to_owned();
    assert!(forged.verify(&keys.identity()).is_err());
}

//! Tests how an audit log continues under a new origin after it was restored with fewer leaves than
//! were cosigned. A quorum of both committees must sign the continuation. Earlier releases still
//! count against budgets, but earlier requests are void.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::continuation::{
    Continuation, LogBefore, SignedContinuation, TreeHead, next_origin,
};
use bailiwick_envelope::departed_members::FormerMember;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::roster::Departure;
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::{Digest, Role};

use super::world::{NOON, ORIGIN, World, france, name, seat, signing_key};
use crate::checks::{FrozenRefusal, PolicyRefusal, RequestRefusal};
use crate::continuation::{AcceptedContinuation, ContinuationRefusal};
use crate::follower::{FollowError, LogFollower};
use crate::refusal::ReleaseRefusal;
use crate::trust::Seat;

fn tree_head(world: &World, size: usize) -> TreeHead {
    let checkpoint = world.leader_checkpoint(&world.leaves[..size]);
    TreeHead {
        leaves: size as u64,
        root: Digest(checkpoint.checkpoint().root),
    }
}

/// Updates the trust file to say that the whole log was cosigned, but only `kept_leaves` leaves
/// were restored.
fn announce_continuation(world: &mut World, kept_leaves: usize) -> Continuation {
    let before = LogBefore {
        origin: ORIGIN.to_owned(),
        reason: "a fire".to_owned(),
        cosigned: tree_head(world, world.leaves.len()),
        kept: tree_head(world, kept_leaves),
    };
    world.trust.origin = next_origin(ORIGIN);
    world.trust.continues = Some(before);
    world.trust.continuation().unwrap()
}

fn accept_continuation(world: &World) -> Result<AcceptedContinuation, ContinuationRefusal> {
    AcceptedContinuation::verify(&world.trust, &world.follower)
}

fn continuation_signed_by(world: &World, seats: &[Seat]) -> SignedContinuation {
    let accepted = accept_continuation(world).unwrap();
    let signed = seats.iter().map(|member_seat| {
        let keys = &world.member(*member_seat).keys;
        keys.sign_continuation(&world.trust, &accepted).unwrap()
    });
    SignedContinuation {
        continuation: accepted.continuation().clone(),
        signatures: signed.collect(),
    }
}

/// Starts the new log, and makes the approver follow it.
fn start_continued_log(world: &mut World, signed: SignedContinuation) {
    world.follower = accept_continuation(world).unwrap().follower().clone();
    world.leaves.clear();
    let origin = world.trust.origin.clone();
    world.log_leaf(LeafContent::Genesis { origin });
    world.log_leaf(LeafContent::Continuation(Box::new(signed)));
    let certificate = world.certificate.id();
    world.log_leaf(LeafContent::Certificate { certificate });
}

fn quorum_seats() -> [Seat; 4] {
    [
        seat(Role::Workflow, 1),
        seat(Role::Workflow, 2),
        seat(Role::LegalReview, 2),
        seat(Role::LegalReview, 3),
    ]
}

#[test]
fn continued_log_keeps_budgets_and_voids_requests() {
    let seat = seat(Role::Workflow, 1);
    let mut world = World::new();
    world.trust.budget.records_per_day = 5;

    let released = world.approved_case();
    let approvable = world.approvable(&released, seat).unwrap();
    drop(world.release_order(approvable).unwrap());

    let open = world.submit(&world.request(2));
    world.approve_by_quorums(&open);
    world.sync();

    let is_undelivered = |world: &World| {
        let history = world.follower.facts().request(released.request.id());
        history.unwrap().is_undelivered(seat)
    };
    assert!(is_undelivered(&world));

    continue_log(&mut world, 3);
    for void in [&open, &released] {
        let refusal = world.release_refusal(void, seat);
        let not_there = RequestRefusal::NotIncluded { size: 3 };
        assert_eq!(refusal, ReleaseRefusal::Request(not_there));
    }

    assert!(!is_undelivered(&world), "nobody can ask for it here");

    // The old log's releases count against a new request's budget, so it can be released only on
    // the next day.
    let again = world.submit(&world.request(3));
    world.approve_by_quorums(&again);

    let expected = PolicyRefusal::DayBudget {
        used: 3,
        count: 3,
        budget: 5,
    };
    assert_eq!(
        world.release_refusal(&again, seat),
        ReleaseRefusal::Policy(expected)
    );

    // A release leaf of the old log does not count as logged in the new one, even for an identical
    // intent.
    let anew = world.submit(&released.request.clone());
    world.approve_by_quorums(&anew);

    let approvable = world.approvable(&anew, seat).unwrap();
    let refusal = world.release_logged(&approvable).expect_err("not logged");
    assert_matches!(refusal, ReleaseRefusal::Logged(_));

    world.now = NOON.plus(Duration::from_hours(12) + STAMP_LEAD);
    assert!(world.approvable(&again, seat).is_ok());
}

/// Cuts the log to its first leaves, and continues it under a new origin.
pub(super) fn continue_log(world: &mut World, kept_leaves: usize) {
    announce_continuation(world, kept_leaves);
    let signed = continuation_signed_by(world, &quorum_seats());
    start_continued_log(world, signed);
}

#[test]
fn a_freeze_goes_on_until_it_is_ended() {
    let seat = seat(Role::Workflow, 1);
    let mut world = World::new();
    world.log_leaf(LeafContent::Freeze {
        reason: "a doubt".to_owned(),
        by: name("operator"),
    });
    world.sync();
    continue_log(&mut world, 2);

    let case = world.submit(&world.request(3));
    world.approve_by_quorums(&case);
    let frozen = FrozenRefusal::Frozen { index: 2 };
    assert_eq!(
        world.release_refusal(&case, seat),
        ReleaseRefusal::Frozen(frozen)
    );

    world.log_leaf(LeafContent::Unfreeze {
        by: name("operator"),
    });
    assert!(world.approvable(&case, seat).is_ok());
}

/// Attack: vaults that were rolled back start a new log without a quorum of each committee.
#[test]
fn continuation_needs_a_quorum_of_both_committees() {
    let mut world = World::new();
    world.approved_case();
    world.sync();
    announce_continuation(&mut world, 3);

    let whole = continuation_signed_by(&world, &quorum_seats());
    let [first, second, third, fourth] = quorum_seats();
    let mut otherwise = whole.clone();
    otherwise.continuation.before.reason = "another".to_owned();

    let bad = [
        continuation_signed_by(&world, &[first, second]),
        continuation_signed_by(&world, &[third, fourth]),
        continuation_signed_by(&world, &[first, second, third]),
        continuation_signed_by(&world, &[first, second, third, third]),
        otherwise,
    ];

    let refused = |world: &World| {
        let signed = world.leader_checkpoint(&world.leaves);
        let vouched = world.verify_leader_checkpoint(&signed);
        let advanced = world.follower.advance(&world.leaves, &vouched, world.now);
        assert_eq!(advanced, Err(FollowError::Continuation { index: 1 }));
    };

    let before = world.follower.clone();
    for signed in bad {
        start_continued_log(&mut world, signed);
        refused(&world);
        world.follower = before.clone();
    }

    // A new log without a continuation leaf is refused too.
    start_continued_log(&mut world, whole.clone());
    world.leaves.remove(1);
    refused(&world);

    // An approver whose trust file does not mention the continuation refuses it.
    world.follower = before.clone();
    start_continued_log(&mut world, whole);
    world.trust.continues = None;
    refused(&world);
    world.follower = before;

    let refusal = accept_continuation(&world).expect_err("not told");
    assert_matches!(refusal, ContinuationRefusal::NotTold { .. });
}

/// Gives workflow slot 1, which is among the signers of [`quorum_seats`], to a successor.
fn replace_first_signer(world: &mut World, departure: Departure) {
    let member = &mut world.trust.roster.workflow.members[0];
    world.trust.former.push(FormerMember {
        role: Role::Workflow,
        slot: member.slot,
        name: member.name.clone(),
        organisation: member.organisation.clone(),
        identity: member.identity,
        reviewers: member.reviewers.clone(),
        departure,
    });
    member.identity = IdentityKey::of(&signing_key("successor"));
}

/// Returns whether a member accepts the new log, after it has followed the old one as `before`.
fn follows_new_log(world: &World, before: &LogFollower) -> bool {
    let accepted = AcceptedContinuation::verify(&world.trust, before).unwrap();
    let vouched = world.verify_leader_checkpoint(&world.leader_checkpoint(&world.leaves));
    match accepted
        .follower()
        .advance(&world.leaves, &vouched, world.now)
    {
        Ok(_) => true,
        Err(FollowError::Continuation { index: 1 }) => false,
        Err(other) => panic!("another error: {other}"),
    }
}

/// A successor follows the log whatever became of its signers. A member that leaves the old log
/// does not count a key that may be in an attacker's hands.
#[test]
fn a_former_members_signature_stays_valid_but_a_stolen_key_starts_no_log() {
    for (departure, starts_a_log) in [
        (Departure::Lost, true),
        (Departure::Retired, true),
        (Departure::RemovedForCause, false),
        (Departure::Stolen, false),
    ] {
        let mut world = World::new();
        world.sync();
        announce_continuation(&mut world, 2);

        let signed = continuation_signed_by(&world, &quorum_seats());
        let member = world.follower.clone();
        let successor = LogFollower::new(world.trust.origin());
        start_continued_log(&mut world, signed);
        replace_first_signer(&mut world, departure);

        // A reviewer who left earlier has an entry with the same approver's key.
        let earlier = FormerMember {
            departure: Departure::Retired,
            ..world.trust.former[0].clone()
        };
        world.trust.former.insert(0, earlier);
        assert!(follows_new_log(&world, &successor), "{departure:?}");
        assert_eq!(
            follows_new_log(&world, &member),
            starts_a_log,
            "{departure:?}"
        );

        world.trust.former.clear();
        assert!(!follows_new_log(&world, &successor), "the key is unknown");
    }
}

/// Attack: the leader sends the first leaf alone, and the continuation only after the member has
/// restarted, so that the member checks it as leniently as a successor does.
#[test]
fn a_member_that_leaves_the_old_log_needs_the_continuation_with_the_first_leaf() {
    let mut world = World::new();
    world.sync();
    announce_continuation(&mut world, 2);
    let signed = continuation_signed_by(&world, &quorum_seats());
    let member = world.follower.clone();
    start_continued_log(&mut world, signed);
    assert!(follows_new_log(&world, &member));
    world.leaves.truncate(1);
    assert!(!follows_new_log(&world, &member));
}

#[test]
fn a_continuation_outlasts_a_higher_quorum_and_counts_each_slot_once() {
    let mut world = World::new();
    world.sync();
    let continuation = announce_continuation(&mut world, 2);
    let mut signed = continuation_signed_by(&world, &quorum_seats());
    let member = world.follower.clone();
    let successor = LogFollower::new(world.trust.origin());
    start_continued_log(&mut world, signed.clone());
    world.trust.roster.workflow.needed = 3;
    assert!(follows_new_log(&world, &successor));
    assert!(!follows_new_log(&world, &member));

    replace_first_signer(&mut world, Departure::Retired);
    let slot = signed.signatures[0].slot;
    signed.signatures[1] = continuation.sign(Role::Workflow, slot, &signing_key("successor"));

    let refused = signed.verify_past(world.trust.roster(), world.trust.former());
    assert_eq!(refused.unwrap_err().have, 1);
}

/// An approver refuses a continuation that understates how much was lost, or that describes a
/// different log than it has followed.
#[test]
fn a_member_signs_only_what_its_own_log_allows() {
    let mut world = World::new();
    world.approved_case();
    world.sync();

    let continuation = announce_continuation(&mut world, 3);
    assert_eq!(continuation.jurisdiction, france());
    assert!(accept_continuation(&world).is_ok());

    let folded = world.follower.size();
    let change = |world: &mut World, change: fn(&mut LogBefore)| {
        world.trust.continues = Some(continuation.before.clone());
        change(world.trust.continues.as_mut().unwrap());
        accept_continuation(world).expect_err("refused")
    };
    let refusal = change(&mut world, |before| before.cosigned.leaves -= 1);

    let expected = ContinuationRefusal::More {
        origin: ORIGIN.to_owned(),
        folded,
        told: folded - 1,
    };
    assert_eq!(refusal, expected);

    let refusal = change(&mut world, |before| before.cosigned.root = Digest([1; 32]));
    assert_matches!(refusal, ContinuationRefusal::Fork { .. });
    let refusal = change(&mut world, |before| before.origin.push('x'));
    assert_matches!(refusal, ContinuationRefusal::NotTold { .. });
}

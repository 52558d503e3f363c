//! Tests the closing of key periods. Keys are destroyed only when two vaults agree, are kept for
//! the holds and requests that the log names, and still become due after many years.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::Signature;
use bailiwick_envelope::closing::{HeldInPeriod, PeriodClosed};
use bailiwick_envelope::erasure::ErasureAttestation;
use bailiwick_envelope::hold::CapsuleStatement;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_types::limits::{CERTIFICATE_PERIODS, LIVE_CERTIFICATES};
use bailiwick_types::{Digest, HoldId, KeyId, Role};

use super::world::{NOON, World, france, name, seat};
use crate::checks::{
    ClosingAnswer, ClosingRefusal, CommitteesCheckpoint, ConfirmedClosing, LabelRefusal,
    ReleaseLoggedRefusal,
};
use crate::erasure::ErasureAction;
use crate::key_lifecycle::KeyLifecycle;
use crate::refusal::ReleaseRefusal;
use crate::trust::Seat;

const DAY: Duration = Duration::from_hours(24);

/// Returns the closing of a period whose keys are still needed by the holds or requests in
/// `hold_ids`.
fn period_closing(kid: KeyId, hold_ids: &[[u8; 32]]) -> PeriodClosed {
    let holds = hold_ids.iter().map(|id| HeldInPeriod {
        hold: HoldId(*id),
        count: 3,
        root: Digest::default(),
    });
    PeriodClosed {
        kid,
        holds: holds.collect(),
        others: 0,
    }
}

fn key_lifecycle(world: &World, seat: Seat) -> KeyLifecycle {
    let mut lifecycle = KeyLifecycle::for_member(world.member(seat).keys.identity());
    for leaf in &world.leaves {
        lifecycle.fold(leaf);
    }
    lifecycle
}

fn closing_answer(voter: &str, closed: &PeriodClosed, intents: &[Seat]) -> ClosingAnswer {
    ClosingAnswer {
        voter: name(voter),
        closed: closed.clone(),
        intents: intents
            .iter()
            .map(|member_seat| (member_seat.role, member_seat.slot))
            .collect(),
    }
}

/// Attack: the vault that an approver follows shows a forked log in which no hold needs a period's
/// keys. The keys would be gone before the fork is noticed, so a second vault must agree.
#[test]
fn one_lying_voter_destroys_no_key() {
    let mut world = World::without_records();
    let seat = seat(Role::Workflow, 1);
    let kid = world.certificate.kid(0).unwrap();
    let logged_closing = period_closing(kid, &[]);
    let other_closing = period_closing(kid, &[[1; 32]]);
    let before = CommitteesCheckpoint::from(&world.checkpoint());
    world.log_leaf(LeafContent::PeriodClosed(logged_closing.clone()));

    let checkpoint = CommitteesCheckpoint::from(&world.checkpoint());
    let lifecycle = key_lifecycle(&world, seat);
    let leader = name("vault-1");
    let trust = world.trust.clone();
    let confirm = |answers: &[ClosingAnswer]| {
        ConfirmedClosing::verify(
            &checkpoint,
            &lifecycle,
            (kid, seat),
            answers,
            &leader,
            &trust,
        )
    };

    let confirmed = 1;
    let needed = 2;
    let alone = Err(ClosingRefusal::TooFew { confirmed, needed });
    assert_eq!(confirm(&[]), alone);
    assert_eq!(
        confirm(&[closing_answer("vault-1", &logged_closing, &[])]),
        alone
    );
    assert_eq!(
        confirm(&[closing_answer("vault-9", &logged_closing, &[])]),
        alone,
        "no voter"
    );

    let voter = name("vault-2");
    let contradicted = Err(ClosingRefusal::Contradicted { voter });
    assert_eq!(
        confirm(&[closing_answer("vault-2", &other_closing, &[])]),
        contradicted
    );

    let same = [closing_answer("vault-2", &logged_closing, &[])];
    let early = ConfirmedClosing::verify(&before, &lifecycle, (kid, seat), &same, &leader, &trust);
    assert_eq!(early, Err(ClosingRefusal::NotLogged(kid)), "not cosigned");

    let confirmed = confirm(&same).unwrap();

    // One vault cannot claim either that a further partition has no numbers left.
    for (second, is_empty) in [("vault-1", false), ("vault-9", false), ("vault-2", true)] {
        let answers = ["vault-1", second].map(|voter| closing_answer(voter, &logged_closing, &[]));
        let checked = confirmed.check_partition_is_empty(&answers, &trust);
        assert_eq!(checked.is_ok(), is_empty, "{second}");
    }

    let erase_by = world.certificate.body().periods[0].erase_by;
    let when = (DAY, erase_by);
    let next = |world: &World, confirmed: &ConfirmedClosing, lifecycle: &KeyLifecycle| {
        let keys = &world.member(seat).keys;
        let next = keys.next_erasure(&world.certificate, confirmed, lifecycle, &world.trust, when);
        next.unwrap()
    };
    let ErasureAction::Announce(intent) = next(&world, &confirmed, &lifecycle) else {
        panic!("nothing needs the keys");
    };

    // The approver's own intent in the followed log is not enough either. The second vault must
    // have it too.
    world.log_leaf(LeafContent::EraseIntent(intent));

    let checkpoint = CommitteesCheckpoint::from(&world.checkpoint());
    let announced = key_lifecycle(&world, seat);
    let confirm = |intents: &[Seat]| {
        let answers = [closing_answer("vault-2", &logged_closing, intents)];
        ConfirmedClosing::verify(
            &checkpoint,
            &announced,
            (kid, seat),
            &answers,
            &leader,
            &trust,
        )
    };

    assert_eq!(confirm(&[]), contradicted);
    let confirmed = confirm(&[seat]).unwrap();
    assert_eq!(next(&world, &confirmed, &announced), ErasureAction::Destroy);

    let index = world.members.iter().position(|m| m.seat == seat).unwrap();
    assert!(world.members[index].keys.erase(france(), kid));
    let last = next(&world, &confirmed, &announced);
    assert_matches!(last, ErasureAction::Attest(_));
}

/// Keys that are due can still be used while the log names a hold or request that needs them. That
/// ends when the log closes the period without it, or when the approver announces their
/// destruction.
#[test]
fn held_records_are_released_after_their_keys_are_due() {
    let mut world = World::new();
    let seat = seat(Role::Workflow, 1);
    let kid = world.certificate.kid(0).unwrap();
    world.now = world.certificate.body().periods[0].erase_by.plus(DAY);

    let mut request = world.request(1);
    request.not_after = world.now.plus(DAY);
    let case = world.submit(&request);
    world.approve_by_quorums(&case);

    let refused = world.release_refusal(&case, seat);
    let due = matches!(refused, ReleaseRefusal::Labels(LabelRefusal::EraseBy(_)));
    assert!(due, "{refused}");

    let naming_request = period_closing(kid, &[request.id().0]);
    world.log_leaf(LeafContent::PeriodClosed(naming_request));
    let approvable = world.approvable(&case, seat).unwrap();
    world.release_order(approvable).unwrap();

    let lifecycle = key_lifecycle(&world, seat);
    assert!(lifecycle.kept_periods(world.now).contains(&kid));

    let approvable = world.approvable(&case, seat).unwrap();
    world.log_leaf(LeafContent::PeriodClosed(period_closing(kid, &[])));
    let refused = world.release_order(approvable).unwrap_err();
    let over = ReleaseRefusal::Logged(ReleaseLoggedRefusal::EraseBy);
    assert_eq!(refused, over);

    world.log_leaf(LeafContent::PeriodClosed(period_closing(
        kid,
        &[request.id().0],
    )));

    let intent = world
        .member(seat)
        .keys
        .erase_intent(&world.certificate, kid, &world.trust);
    world.log_leaf(LeafContent::EraseIntent(intent.unwrap()));

    let lifecycle = key_lifecycle(&world, seat);
    assert!(
        !lifecycle.kept_periods(world.now).contains(&kid),
        "said to be destroyed"
    );
}

/// A newly closed period becomes due however many were closed before. An attested period is
/// forgotten, and closing it again does not bring it back.
#[test]
fn periods_are_due_after_many_years() {
    let world = World::without_records();
    let seat = seat(Role::Workflow, 1);
    let own_kid = world.certificate.kid(0).unwrap();
    let mut lifecycle = key_lifecycle(&world, seat);
    let mut fold = |content: LeafContent| {
        lifecycle.fold(&OpenedLeaf::new(NOON, content, &[3; 32], 0));
        lifecycle
            .due_periods()
            .map(|closed| closed.kid)
            .collect::<Vec<_>>()
    };

    let most = (LIVE_CERTIFICATES * CERTIFICATE_PERIODS) as u64;
    let others = (0..most).map(|number| {
        let kid = KeyId(bailiwick_envelope::sha256(&number.to_be_bytes()).0);
        fold(LeafContent::PeriodClosed(period_closing(kid, &[]))).len()
    });
    assert_eq!(others.last(), Some(most as usize));

    let due = fold(LeafContent::PeriodClosed(period_closing(own_kid, &[])));
    assert!(due.contains(&own_kid) && due.len() == most as usize);

    let key = world.member(seat).keys.signing_key();
    let attested = ErasureAttestation::sign(own_kid, seat.role, seat.slot, key);
    assert!(!fold(LeafContent::Erased(attested)).contains(&own_kid));

    let repeated = fold(LeafContent::PeriodClosed(period_closing(own_kid, &[])));
    assert!(!repeated.contains(&own_kid));
}

/// An approver may stop after storing capsules but before logging that it has them. Such capsules
/// are useless once its keys are destroyed. Capsules that it has logged are kept.
#[test]
fn capsules_that_were_never_stated_are_orphans() {
    let seat = seat(Role::Workflow, 1);
    let hold = HoldId([1; 32]);
    for is_stated in [false, true] {
        let mut world = World::without_records();
        let kid = world.certificate.kid(0).unwrap();
        let key = world.member(seat).keys.signing_key().clone();
        world.log_leaf(LeafContent::PeriodClosed(period_closing(kid, &[hold.0])));

        if is_stated {
            let unsigned = CapsuleStatement {
                hold,
                kid,
                role: seat.role,
                slot: seat.slot,
                count: 3,
                root: Digest::default(),
                signature: Signature([0; 64]),
            };
            let statement = CapsuleStatement::sign(unsigned, &key);
            world.log_leaf(LeafContent::Capsules(statement));
        }

        let is_orphan = |world: &World| key_lifecycle(world, seat).is_orphan(kid, hold);
        assert!(!is_orphan(&world), "the period's keys are there");
        let attested = ErasureAttestation::sign(kid, seat.role, seat.slot, &key);
        world.log_leaf(LeafContent::Erased(attested));
        assert_eq!(is_orphan(&world), !is_stated);

        // A dishonest leader closes the period without the hold, and logs the attestation again.
        world.log_leaf(LeafContent::PeriodClosed(period_closing(kid, &[])));
        world.log_leaf(LeafContent::Erased(attested));
        assert_eq!(is_orphan(&world), !is_stated);

        // The approver's statement also carries over to a log that continues this one.
        let next = key_lifecycle(&world, seat)
            .for_continued_log()
            .for_continued_log();
        assert_eq!(next.capsules().has_own_capsules(kid, hold), is_stated);
    }
}

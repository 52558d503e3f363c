//! Tests that an approver makes capsules of held records only from the audit log and a trusted
//! edge's signatures, and that it can release from them.

use std::assert_matches;
use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::change::{PreservationChange, PreservationPhase};
use bailiwick_envelope::closing::{HeldInPeriod, PeriodClosed};
use bailiwick_envelope::erasure::{EraseIntent, HoldCoverage, decide_erasure};
use bailiwick_envelope::hold::{
    CapsulePlace, HoldAction, HoldDecision, HoldOrder, HoldQuorum, HoldStatement,
};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::roster::Roster;
use bailiwick_threshold::{HoldKey, open_capsule};
use bailiwick_tlog::MerkleTree;
use bailiwick_types::{Digest, HoldId, KeyId, Minute, Role, SlotMask, Timestamp};

use super::retractions::agreed;
use super::succession::replace_member;
use super::world::{Case, NOON, World, france, name, seat, subject};
use crate::capsules::KeptCapsules;
use crate::checks::{ReleaseLoggedRefusal, SignedRetractions};
use crate::held::{HeldRecords, HeldRefusal, LoggedHold};
use crate::key_lifecycle::KeyLifecycle;
use crate::release::{ApprovableRelease, ReleaseError, StoredMaterial};

const DAY: Duration = Duration::from_hours(24);

fn key_lifecycle(world: &World) -> KeyLifecycle {
    let mut lifecycle = KeyLifecycle::for_member(world.members[0].keys.identity());
    for leaf in &world.leaves {
        lifecycle.fold(leaf);
    }
    lifecycle
}

fn quorum() -> HoldQuorum {
    HoldQuorum::new(1, 1).unwrap()
}

fn order(world: &World) -> HoldOrder {
    HoldOrder {
        jurisdiction: france(),
        scope: world.request(1).scope,
        authority: name("tribunal-paris"),
        basis: "CPP 60-2".to_owned(),
        entered_by: name("clerk"),
        placed_at: NOON,
        expires_at: NOON.plus(DAY * 60),
        salt: [2; 32],
    }
}

fn root(case: &Case) -> Digest {
    let inputs = case
        .pages
        .iter()
        .flat_map(|page| &page.records)
        .map(|record| record.label.record_input(&record.alpha).0);
    Digest(MerkleTree::from_leaves(inputs.collect()).root())
}

/// Logs a hold decision by the reviewer of slot 1 in each committee.
fn log_hold_decisions(world: &mut World, statement: HoldStatement) {
    for role in Role::ALL {
        let seat = seat(role, 1);
        let decision = {
            let key = &world.member(seat).reviewer;
            HoldDecision::sign(statement, seat.role, seat.slot, key)
        };
        world.log_leaf(LeafContent::HoldDecision(decision));
    }
}

/// Logs a hold on all of subject 1's records, and returns its id and an honest vault's evidence for
/// them.
fn place_hold(world: &mut World) -> (HoldId, Case) {
    let order = order(world);
    place_hold_by_order(world, order)
}

fn place_hold_by_order(world: &mut World, order: HoldOrder) -> (HoldId, Case) {
    let case = world.find(&world.request(1));
    let statement = HoldStatement {
        hold: order.id(),
        action: HoldAction::Place,
        until: order.expires_at,
        root: root(&case),
    };
    world.log_leaf(LeafContent::Hold(Box::new(order)));
    log_hold_decisions(world, statement);
    (statement.hold, case)
}

fn verify_logged_hold(
    world: &mut World,
    id: HoldId,
    root: Digest,
) -> Result<LoggedHold, HeldRefusal> {
    let checkpoint = world.checkpoint();
    let lifecycle = key_lifecycle(world);
    let trust = &world.trust;
    LoggedHold::verify(
        &checkpoint,
        &lifecycle,
        trust,
        quorum(),
        (id, root),
        world.now,
    )
}

/// Returns the summary of the hold's records that the log has when it closes the period.
fn held_summary(world: &World, hold: HoldId) -> HeldInPeriod {
    HeldInPeriod {
        hold,
        count: 3,
        root: root(&world.find(&world.request(1))),
    }
}

fn verify_held_records(
    world: &World,
    logged: &LoggedHold,
    case: &Case,
) -> Result<HeldRecords, HeldRefusal> {
    let certificates: &[VerifiedCertificate] = std::slice::from_ref(&world.certificate);
    let closed = (
        world.certificate.kid(0).unwrap(),
        &held_summary(world, logged.hold().id()),
    );
    HeldRecords::verify(
        logged,
        &world.trust,
        certificates,
        closed,
        &case.pages,
        &[],
        &SignedRetractions::default(),
    )
}

/// Approvers make capsules and state that they have them, after which the period's keys may be
/// destroyed. Each capsule can be decrypted for its own approver and record.
#[test]
fn members_keep_capsules_and_the_period_may_end() {
    let mut world = World::new();
    let (id, case) = place_hold(&mut world);
    let logged = verify_logged_hold(&mut world, id, root(&case)).unwrap();
    let held_records = verify_held_records(&world, &logged, &case).unwrap();
    let kid = world.certificate.kid(0).unwrap();
    assert_eq!(held_records.periods(), [kid]);

    let threshold = world.certificate.body().workflow.threshold;
    let mut statements = Vec::new();
    let dealt = BTreeMap::new();
    for member_seat in [1, 2, 3].map(|slot| seat(Role::Workflow, slot)) {
        let key = HoldKey::generate(&mut world.rng);
        let keys = &world.member(member_seat).keys;
        let mut period_capsules = keys
            .make_capsules(
                &logged,
                &held_records,
                &world.trust,
                &key,
                &dealt,
                world.now,
            )
            .unwrap();

        let of_period = period_capsules.pop().unwrap();
        assert!(period_capsules.is_empty() && of_period.kid == kid);
        assert_eq!(of_period.capsules.len(), 3);

        for capsule in &of_period.capsules {
            let place = CapsulePlace { ..capsule.place };
            assert_eq!(
                (place.hold, place.role, place.slot),
                (id, member_seat.role, member_seat.slot)
            );
            assert!(open_capsule(&key, &place, capsule, threshold, 0).is_ok());
        }

        statements.push(
            of_period
                .store_and_attest(keys, |_| Ok::<(), ()>(()))
                .unwrap(),
        );
    }

    let roster = Roster::new(world.certificate.clone());
    let summary = (3, root(&case));
    let coverage = HoldCoverage::of(id, kid, summary, &statements, &roster);
    assert_eq!(coverage.kept, [SlotMask(0b111), SlotMask(0)]);

    let erase_by = world.certificate.body().periods[0].erase_by;
    let decide = |coverage| {
        decide_erasure(
            [threshold; 2],
            erase_by,
            erase_by.plus(DAY),
            DAY,
            &[coverage],
        )
        .erases()
    };

    assert!(!decide(coverage), "legal review keeps none yet");
    let both = HoldCoverage {
        kept: [SlotMask(0b111); 2],
        ..coverage
    };
    assert!(decide(both));

    // If storing the capsules fails, no statement is signed that would allow destroying the keys.
    let keys = &world.members[0].keys;
    let key = HoldKey::from_bytes(&[1; 32]);
    let period_capsules = keys.make_capsules(
        &logged,
        &held_records,
        &world.trust,
        &key,
        &dealt,
        world.now,
    );
    assert_eq!(
        period_capsules
            .unwrap()
            .pop()
            .unwrap()
            .store_and_attest(keys, |_| Err(7)),
        Err(7)
    );
}

/// A successor makes capsules of records that were sealed before it joined, from re-supplied parts.
/// Otherwise the period's keys could not be destroyed.
#[test]
fn a_successor_keeps_capsules_of_old_records() {
    let mut world = World::new();
    let parts = replace_member(&mut world)
        .into_iter()
        .map(|(sid, part)| (sid, Some(part)))
        .collect();

    let (id, case) = place_hold(&mut world);
    let logged = verify_logged_hold(&mut world, id, root(&case)).unwrap();
    let held_records = verify_held_records(&world, &logged, &case).unwrap();
    let seat = seat(Role::Workflow, 3);
    let keys = &world.member(seat).keys;
    let key = HoldKey::from_bytes(&[1; 32]);
    let make = |parts: &BTreeMap<_, _>| {
        keys.make_capsules(&logged, &held_records, &world.trust, &key, parts, world.now)
    };
    let refused = make(&BTreeMap::new()).unwrap_err();
    assert_matches!(refused, HeldRefusal::Capsule(_), "{refused}");

    let period_capsules = make(&parts).unwrap().pop().unwrap();
    assert_eq!(period_capsules.capsules.len(), 3);
    let threshold = world.certificate.body().workflow.threshold;
    for capsule in &period_capsules.capsules {
        assert_eq!(capsule.place.slot, seat.slot);
        assert!(open_capsule(&key, &capsule.place, capsule, threshold, 0).is_ok());
    }
}

/// Attack: a vault asks for capsules of a hold that is not logged, not approved, ended, or not
/// covered by the checkpoint, so that shares are computed without authorisation.
#[test]
fn a_hold_is_taken_from_the_log_only() {
    let mut world = World::new();
    let (id, case) = place_hold(&mut world);
    let root = root(&case);
    let other = HoldId([9; 32]);
    let refused = verify_logged_hold(&mut world, other, root).unwrap_err();
    assert_eq!(refused, HeldRefusal::NotLogged(other));

    let mut elsewhere = root;
    elsewhere.0[0] ^= 1;
    let refused = verify_logged_hold(&mut world, id, elsewhere).unwrap_err();
    assert_matches!(refused, HeldRefusal::Hold(_));

    let checkpoint = world.checkpoint();
    let behind = KeyLifecycle::default();
    let trust = &world.trust;
    let now = world.now;
    let stale = LoggedHold::verify(&checkpoint, &behind, trust, quorum(), (id, root), now);
    assert_eq!(stale.unwrap_err(), HeldRefusal::Checkpoint);

    let more = HoldQuorum::new(2, 1).unwrap();
    let life_now = key_lifecycle(&world);
    let few = LoggedHold::verify(&checkpoint, &life_now, trust, more, (id, root), now);
    assert_matches!(few, Err(HeldRefusal::Hold(_)));

    let mut undecided = World::new();
    let order = order(&undecided);
    let id_of_undecided = order.id();
    undecided.log_leaf(LeafContent::Hold(Box::new(order)));

    let refused = verify_logged_hold(&mut undecided, id_of_undecided, root).unwrap_err();
    assert_matches!(refused, HeldRefusal::Hold(_));

    assert!(verify_logged_hold(&mut world, id, root).is_ok());
    let release = HoldStatement {
        hold: id,
        action: HoldAction::Release,
        until: world.now,
        root,
    };
    log_hold_decisions(&mut world, release);

    let refused = verify_logged_hold(&mut world, id, root).unwrap_err();
    assert_eq!(refused, HeldRefusal::Ended(id));
}

/// Attack: a vault sends records other than the hold's: too many, too few, another subject's,
/// altered ones, or ones from an untrusted edge. No capsule is made.
#[test]
fn only_the_holds_own_records_get_capsules() {
    let mut world = World::new();
    let (id, case) = place_hold(&mut world);
    let logged = verify_logged_hold(&mut world, id, root(&case)).unwrap();
    assert!(verify_held_records(&world, &logged, &case).is_ok());

    let changed = |change: &dyn Fn(&mut Case)| {
        let mut case = case.clone();
        change(&mut case);
        verify_held_records(&world, &logged, &case)
            .map(|_| ())
            .unwrap_err()
    };

    let fewer = changed(&|case| drop(case.pages[0].records.pop()));
    assert_eq!(fewer, HeldRefusal::OtherRecords);
    let twice = changed(&|case| {
        let last = case.pages[0].records[2].clone();
        case.pages[0].records.push(last);
    });
    assert_eq!(twice, HeldRefusal::Order(3));

    let tampered = changed(&|case| case.pages[0].records[1].alpha.0[0] ^= 1);
    assert_matches!(tampered, HeldRefusal::NotWritten { index: 1, .. });
    let relabelled = changed(&|case| case.pages[0].records[0].label.subject = subject(2));
    assert_eq!(relabelled, HeldRefusal::OutOfHold(0));

    let unsent = changed(&|case| case.pages[0].blocks.clear());
    assert_eq!(unsent, HeldRefusal::NoBlock(0));
    let forged = changed(&|case| case.pages[0].blocks[0].signature.0[0] ^= 1);
    assert_matches!(forged, HeldRefusal::Manifest { .. });

    let stranger = changed(&|case| case.pages[0].sessions[0].body.edge = name("edge-9"));
    assert_matches!(stranger, HeldRefusal::UnknownEdge(_));
    let long = changed(&|case| {
        let block = case.pages[0].blocks[0].clone();
        case.pages[0].blocks.resize(1025, block);
    });
    assert_eq!(long, HeldRefusal::Page(1025));

    let certificates = std::slice::from_ref(&world.certificate);
    let other = KeyId([7; 32]);
    let records = held_summary(&world, id);
    let elsewhere = HeldRecords::verify(
        &logged,
        &world.trust,
        certificates,
        (other, &records),
        &case.pages,
        &[],
        &SignedRetractions::default(),
    );
    assert_matches!(elsewhere, Err(HeldRefusal::OtherPeriod(_)));

    let more = world.case_selecting(&world.request(1), |_| true);
    let refused = verify_held_records(&world, &logged, &more)
        .map(|_| ())
        .unwrap_err();
    assert_matches!(refused, HeldRefusal::OutOfHold(_));
}

/// After the keys are destroyed, an approved request for held records is answered from capsules.
/// Without capsules it is refused.
#[test]
fn held_records_are_released_without_keys() {
    let mut world = World::new();
    let (id, case) = place_hold(&mut world);
    let seat = seat(Role::Workflow, 1);
    let kid = world.certificate.kid(0).unwrap();
    let logged = verify_logged_hold(&mut world, id, root(&case)).unwrap();
    let held_records = verify_held_records(&world, &logged, &case).unwrap();

    let closed = PeriodClosed {
        kid,
        holds: vec![held_summary(&world, id)],
        others: 0,
    };

    let key = HoldKey::from_bytes(&[1; 32]);
    let mut stored = Vec::new();
    for member in &world.members {
        let trust = &world.trust;
        let now = world.now;
        let dealt = BTreeMap::new();
        let period_capsules = member
            .keys
            .make_capsules(&logged, &held_records, trust, &key, &dealt, now)
            .unwrap()
            .pop()
            .unwrap();
        let capsules = period_capsules.capsules.clone();

        let statement = period_capsules
            .store_and_attest(&member.keys, |_| Ok::<(), ()>(()))
            .unwrap();
        stored.push((member.seat, capsules, statement));
    }

    world.now = world.certificate.body().periods[0].erase_by.plus(DAY);
    world.log_leaf(LeafContent::Preservation(PreservationChange {
        preservation: id,
        phase: PreservationPhase::Active,
        until: NOON.plus(DAY * 60),
        request: None,
    }));
    world.log_leaf(LeafContent::PeriodClosed(closed.clone()));

    let erases = |world: &World| {
        let decision =
            key_lifecycle(world).decide_erasure(&world.certificate, &closed, DAY * 5, world.now);
        decision.unwrap().erases()
    };
    assert!(!erases(&world), "nobody keeps capsules yet");

    for (_, _, statement) in &stored {
        world.log_leaf(LeafContent::Capsules(*statement));
    }

    assert!(erases(&world));

    let mut request = world.request(1);
    request.not_after = world.now.plus(DAY);
    let case = world.submit(&request);
    world.approve_by_quorums(&case);

    for member in &mut world.members {
        assert!(member.keys.erase(france(), kid));
    }

    let no_key = ReleaseError::NoKey(kid);
    let refusal_without_capsules = world.release_refusal(&case, seat);
    assert_eq!(
        refusal_without_capsules,
        no_key.clone().into(),
        "no release is logged"
    );

    let release = |world: &mut World, capsules: KeptCapsules| {
        let parts = BTreeMap::new();
        let material = StoredMaterial { parts, capsules };
        let checks = world.run_checks(&case, seat).unwrap();
        let approvable =
            ApprovableRelease::with_stored_material(checks, material, &world.member(seat).keys)
                .unwrap();
        let order = world.release_order(approvable).unwrap();
        let member = world.members.iter().find(|member| member.seat == seat);
        order.execute(&member.unwrap().keys, &mut world.rng)
    };

    for (member_seat, capsules, _) in stored {
        let mut read = KeptCapsules::default();
        read.add(id, HoldKey::from_bytes(&key.to_bytes()), capsules);
        let released = release(&mut world, read).map(|partials| partials.len());

        // Another approver's capsules cannot be used.
        let expected = if member_seat == seat {
            Ok(1)
        } else {
            Err(no_key.clone())
        };
        assert_eq!(released, expected);
    }
}

/// Two holds cover the same records, whose keys are destroyed. Shares computed from one hold's
/// capsules are not sent after that hold ends, even though the approver still has the other hold's
/// capsules.
#[test]
fn shares_from_capsules_are_not_sent_after_the_hold_ends() {
    let mut world = World::new();
    let seat = seat(Role::Workflow, 1);
    let kid = world.certificate.kid(0).unwrap();
    let identity = world.member(seat).keys.identity();
    world.follower = world.follower.clone().with_member(identity);

    let mut period_capsules = BTreeMap::new();
    for salt in [2, 3] {
        let order = HoldOrder {
            salt: [salt; 32],
            ..order(&world)
        };
        let (id, case) = place_hold_by_order(&mut world, order);
        let logged = verify_logged_hold(&mut world, id, root(&case)).unwrap();
        let held_records = verify_held_records(&world, &logged, &case).unwrap();
        let key = HoldKey::from_bytes(&[1; 32]);

        let keys = &world.member(seat).keys;
        let trust = &world.trust;
        let dealt = BTreeMap::new();
        let capsules = keys.make_capsules(&logged, &held_records, trust, &key, &dealt, world.now);
        period_capsules.insert(id, capsules.unwrap().pop().unwrap());
    }

    let holds: Vec<HoldId> = period_capsules.keys().copied().collect();
    let change = |preservation, phase| {
        LeafContent::Preservation(PreservationChange {
            preservation,
            phase,
            until: NOON.plus(DAY * 60),
            request: None,
        })
    };

    world.now = world.certificate.body().periods[0].erase_by.plus(DAY);
    for id in &holds {
        world.log_leaf(change(*id, PreservationPhase::Active));
    }

    world.log_leaf(LeafContent::PeriodClosed(PeriodClosed {
        kid,
        holds: holds.iter().map(|id| held_summary(&world, *id)).collect(),
        others: 0,
    }));

    let mut capsules = KeptCapsules::default();
    for (id, period_capsules) in period_capsules {
        capsules.add(
            id,
            HoldKey::from_bytes(&[1; 32]),
            period_capsules.capsules.clone(),
        );

        let keys = &world.member(seat).keys;
        let statement = period_capsules
            .store_and_attest(keys, |_| Ok::<(), ()>(()))
            .unwrap();
        world.log_leaf(LeafContent::Capsules(statement));
    }

    let key = world.member(seat).keys.signing_key();
    let erased = EraseIntent::sign(kid, seat.role, seat.slot, world.now, key);
    world.log_leaf(LeafContent::EraseIntent(erased));

    let member = world.members.iter_mut().find(|member| member.seat == seat);
    assert!(member.unwrap().keys.erase(france(), kid));

    let mut request = world.request(1);
    request.not_after = world.now.plus(DAY);
    let case = world.submit(&request);
    world.approve_by_quorums(&case);

    let parts = BTreeMap::new();
    let material = StoredMaterial { parts, capsules };
    let checks = world.run_checks(&case, seat).unwrap();
    let approvable =
        ApprovableRelease::with_stored_material(checks, material, &world.member(seat).keys)
            .unwrap();
    let order = world.release_order(approvable).unwrap();
    let member = world.members.iter().find(|member| member.seat == seat);
    let sealed = order
        .seal(&member.unwrap().keys, &mut world.rng, world.now)
        .unwrap();
    let used: Vec<bool> = holds
        .iter()
        .map(|id| sealed.uses_capsules((*id, kid)))
        .collect();
    assert_eq!(used, [true, false], "the first that has a record's capsule");

    let sent = |world: &World| {
        let partials = sealed.partials(&world.follower, world.now);
        partials.map(<[_]>::len)
    };
    assert_eq!(sent(&world), Ok(1));

    world.log_leaf(change(holds[0], PreservationPhase::Released));
    world.sync();
    assert!(
        world
            .follower
            .key_lifecycle()
            .kept_periods(world.now)
            .contains(&kid)
    );
    assert_eq!(sent(&world), Err(ReleaseLoggedRefusal::Outdated));
}

/// However many holds have existed, approvers still track new and active ones. Otherwise the keys
/// of their records would be kept too long.
#[test]
fn holds_are_known_after_many_years() {
    const MOST: u32 = 65_536;
    let mut lifecycle = KeyLifecycle::default();
    let order = order(&World::without_records());
    let fold = |lifecycle: &mut KeyLifecycle, at: Timestamp, content: LeafContent| {
        lifecycle.fold(&OpenedLeaf::new(at, content, &[3; 32], 0));
    };
    let place = |lifecycle: &mut KeyLifecycle, number: u32, placed_at: Timestamp| {
        let mut next = HoldOrder {
            placed_at,
            expires_at: placed_at.plus(DAY),
            ..order.clone()
        };
        next.salt[..4].copy_from_slice(&number.to_be_bytes());

        let id = next.id();
        fold(lifecycle, placed_at, LeafContent::Hold(Box::new(next)));
        lifecycle.hold(id).is_some().then_some(id)
    };

    // A leaf that is not about keys leaves nothing to save.
    fold(&mut lifecycle, NOON, LeafContent::Partitions { count: 2 });
    assert!(lifecycle.is_empty());

    let extended = place(&mut lifecycle, 0, NOON).unwrap();
    assert!(!lifecycle.is_empty());

    let change = PreservationChange {
        preservation: extended,
        phase: PreservationPhase::Extended,
        until: NOON.plus(DAY * 60),
        request: None,
    };
    fold(&mut lifecycle, NOON, LeafContent::Preservation(change));
    assert!((1..MOST).all(|number| place(&mut lifecycle, number, NOON).is_some()));
    assert_eq!(
        place(&mut lifecycle, MOST, NOON),
        None,
        "the others are open"
    );

    let next = place(&mut lifecycle, MOST, NOON.plus(DAY));
    assert!(next.is_some(), "they have ended");
    assert!(lifecycle.hold(extended).is_some(), "it stands");
}

/// The subject's number and its first address are both from before the hold's window. Only the
/// number was still in force.
#[test]
fn the_number_in_force_gets_a_capsule_but_no_earlier_address() {
    for (has_address, refusal) in [(false, None), (true, Some(HeldRefusal::OutOfHold(1)))] {
        let mut world = World::new();
        let mut order = order(&world);
        order.scope[0].from.0 = NOON.minute().0 - 58;

        let case = world.case_selecting(&world.request(1), |label| {
            label.subject == subject(1) && (has_address || (label.block, label.index) != (0, 1))
        });
        let statement = HoldStatement {
            hold: order.id(),
            action: HoldAction::Place,
            until: order.expires_at,
            root: root(&case),
        };

        world.log_leaf(LeafContent::Hold(Box::new(order)));
        log_hold_decisions(&mut world, statement);
        let logged = verify_logged_hold(&mut world, statement.hold, statement.root).unwrap();
        let summary = HeldInPeriod {
            hold: statement.hold,
            count: case.selection.count,
            root: statement.root,
        };
        let closed = (world.certificate.kid(0).unwrap(), &summary);

        let certificates = std::slice::from_ref(&world.certificate);
        let held_records = HeldRecords::verify(
            &logged,
            &world.trust,
            certificates,
            closed,
            &case.pages,
            &[],
            &SignedRetractions::default(),
        );
        assert_eq!(held_records.as_ref().err(), refusal.as_ref());

        if let Ok(held_records) = held_records {
            let key = HoldKey::generate(&mut world.rng);
            let keys = &world.member(seat(Role::Workflow, 1)).keys;
            let period_capsules = keys.make_capsules(
                &logged,
                &held_records,
                &world.trust,
                &key,
                &BTreeMap::new(),
                world.now,
            );
            assert_eq!(period_capsules.unwrap()[0].capsules.len(), 2);
        }
    }
}

/// Attack: the leader lists a replaced phone number next to the one in force, so that it outlives
/// its keys.
#[test]
fn a_hold_keeps_earlier_numbers_of_one_minute_only() {
    let [replaced, in_force] = [9000, 5000].map(|ago| NOON.minute().0 - ago);
    for (minutes, expected) in [
        (&[in_force][..], Ok(())),
        (&[replaced, in_force], Err(HeldRefusal::OutOfHold(1))),
    ] {
        let mut world = World::without_records();
        world.write(&[(1, 0, replaced), (1, 0, in_force)]);
        let (id, placed) = place_hold(&mut world);
        let logged = verify_logged_hold(&mut world, id, root(&placed)).unwrap();
        let is_listed = |label: &Label| minutes.contains(&label.minute.0);
        let listed = world.case_selecting(&world.request(1), is_listed);
        let summary = HeldInPeriod {
            hold: id,
            count: minutes.len() as u32,
            root: root(&listed),
        };

        let certificates = std::slice::from_ref(&world.certificate);
        let closed = (world.certificate.kid(0).unwrap(), &summary);
        let held_records = HeldRecords::verify(
            &logged,
            &world.trust,
            certificates,
            closed,
            &listed.pages,
            &[],
            &SignedRetractions::default(),
        );
        assert_eq!(held_records.map(drop), expected, "{minutes:?}");

        // A retracted number replaces none, and still gets a capsule.
        let later = agreed(&world, |it| it.filter.from = Minute(NOON.minute().0 - 5000));
        let trust = &world.trust;
        let pages = &listed.pages;
        let signed = SignedRetractions::verify(vec![later], trust);
        let both = HeldRecords::verify(&logged, trust, certificates, closed, pages, &[], &signed);
        assert_eq!(both.map(drop), Ok(()), "{minutes:?}");
    }
}

//! Tests retention. In any order of events, due records are deleted and held ones stay. The
//! remaining records of a block must still have valid inclusion proofs.

use std::assert_matches;
use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_envelope::assessment::{AssessedDisposition, Assessment};
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::preservation::ErasureReceipt;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::vocabulary::IssuerKind;
use bailiwick_shard::rejection::{HoldRejection, RetentionRejection};
use bailiwick_shard::{CommandBody, CommandVersion, Feature, Outcome, Rejection, query};
use bailiwick_tlog::verify_inclusion;
use bailiwick_types::store::{MemoryStore, ReadStore};
use bailiwick_types::{HoldId, Minute, RequestId, RequestState, Role, Timestamp};
use proptest::prelude::*;

use crate::backups::check_backup;
use crate::changes;
use crate::compat::version_before;
use crate::holds::{agree, order, place};
use crate::orders::{stock_among, stocked, ticket};
use crate::world::*;

/// Counts a subject's stored records.
pub fn kept(world: &World, subject_number: u8) -> usize {
    let all = (Minute(0), Minute(u32::MAX));
    let page = query::labels(&world.store, subject(subject_number), all.0, all.1, 1000).unwrap();
    page.labels.len()
}

/// Runs the sweep until it has no work left, and returns the number of deleted records.
pub fn sweep(world: &mut World) -> u32 {
    let mut gone = 0;
    loop {
        match world.by("vault-1", CommandBody::SweepAndLog) {
            Outcome::Swept { deleted, more } => {
                gone += deleted;
                if !more {
                    return gone;
                }
            }
            other => panic!("{other:?}"),
        }
    }
}

pub fn write(world: &mut World, subjects: &[u8], nonce: u8) {
    let mut session = world.open("edge-1", nonce);
    let records = subjects
        .iter()
        .flat_map(|number| world.records_of(*number, 6))
        .collect();
    world.append(&mut session, records);
}

/// Verifies the inclusion proof of each of a request's records against its manifest, and returns
/// their number.
fn check_proofs(world: &World, id: RequestId) -> usize {
    let page = query::evidence(&world.store, id, 0, 100).unwrap().unwrap();
    for record in &page.records {
        let place = (record.label.sid, record.label.block);
        let manifest = page
            .blocks
            .iter()
            .map(|block| &block.manifest)
            .find(|manifest| (manifest.sid, manifest.block) == place)
            .unwrap();

        let leaf = record
            .label
            .manifest_leaf(&record.alpha, &record.ciphertext_hash);
        let proof: Vec<[u8; 32]> = record.proof.iter().map(|hash| hash.0).collect();
        let index = u64::from(record.label.index);
        let count = u64::from(manifest.count);
        verify_inclusion(&leaf.0, index, count, &manifest.root.0, &proof).unwrap();
    }

    page.records.len()
}

#[test]
fn due_records_go_in_steps_and_their_neighbours_stay_proven() {
    let mut world = World::governed();
    write(&mut world, &[1, 2, 3], 1);
    let hold = order(&world, 2, 1);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);

    let asked = world.submitted(1, 1);
    assert_eq!(sweep(&mut world), 0);

    // Two thirds of the records are IP addresses, which are due after a year. Phone numbers are due
    // after two.
    world.now = START.plus(DAY * 366);

    let due = query::retention(&world.store, world.now).unwrap();
    assert_eq!((due.unswept, due.due_since.is_some()), (18, true));

    // The hold and the request ended long ago, so they no longer protect any records.
    assert_eq!(sweep(&mut world), 12);
    assert_eq!(
        (kept(&world, 1), kept(&world, 2), kept(&world, 3)),
        (2, 2, 2)
    );
    assert_eq!(
        check_proofs(&world, asked),
        2,
        "what is left of an old selection is proven"
    );

    let info = query::shard_info(&world.store).unwrap().unwrap();
    assert_eq!((info.records, info.phones), (6, 6));
    let standing = query::retention(&world.store, world.now).unwrap();
    assert_eq!(
        (standing.deleted, standing.unswept, standing.held),
        (12, 0, 0)
    );

    world.now = START.plus(DAY * 731);
    assert_eq!((sweep(&mut world), kept(&world, 1)), (6, 0));
    assert_eq!(
        query::retention(&world.store, Timestamp(u64::MAX))
            .unwrap()
            .unswept,
        0
    );
}

/// Each pass through a key period logs how many records it deleted. A period gets at most one such
/// leaf per hour, although its records become due minute by minute.
#[test]
fn the_log_says_what_was_swept() {
    let swept = |world: &World| -> Vec<u64> {
        let size = query::log_size(&world.store).unwrap();
        query::leaves(&world.store, 0, size as usize)
            .unwrap()
            .into_iter()
            .filter_map(|leaf| match leaf.content {
                LeafContent::Swept { records, .. } => Some(records),
                _ => None,
            })
            .collect()
    };

    let mut world = World::governed();
    let first = world.now.minute().start();
    write(&mut world, &[1], 1);
    world.wait(60);
    write(&mut world, &[2], 2);
    world.now = first.plus(DAY * 365);
    assert_eq!((sweep(&mut world), swept(&world)), (4, vec![4]));

    world.wait(60);
    assert_eq!(sweep(&mut world), 0, "due, and the hour is not over");
    world.wait(3540);
    assert_eq!((sweep(&mut world), swept(&world)), (4, vec![4, 4]));
}

/// Most voters' clocks jump a year ahead. For one day of log time, this must not delete any record
/// or end any hold. An operator who corrects the clocks within that day loses nothing.
#[test]
fn a_jump_of_the_clocks_destroys_nothing_for_a_day() {
    let mut world = World::governed();
    write(&mut world, &[1, 2], 1);
    let hold = order(&world, 2, 1);
    let id = hold.id();
    let until = hold.expires_at;
    place(&mut world, &hold);
    agree(&mut world, id, HoldAction::Place, until);

    let mut older = world.clone();
    world.adopt();
    world.jumps = true;
    world.wait(3600);

    let before = world.now;
    let later = before.plus(DAY * 366);
    let stands = |world: &World| {
        let due = query::must_settle(&world.store, world.now).unwrap();
        let phase = query::hold(&world.store, id).unwrap().unwrap().phase;
        !due && phase == PreservationPhase::Active
    };

    let retention = |world: &World| query::retention(&world.store, world.now).unwrap();
    world.now = later;
    assert_eq!(retention(&world).due_since, None, "as the leader sees it");

    world.by("vault-1", CommandBody::Settle);
    assert_eq!((sweep(&mut world), stands(&world)), (0, true));

    // After the clocks are corrected, the log time stands still, and the hold can be released or
    // extended as before.
    let mut mended = world.clone();
    mended.now = before.plus(DAY * 2);
    assert_eq!((sweep(&mut mended), stands(&mended)), (0, true));

    let extended = until.plus(DAY * 30);
    let extends = agree(&mut mended, id, HoldAction::Extend, extended);
    let phase = PreservationPhase::Extended;
    let until = extended;
    assert_eq!(extends, Outcome::HoldChanged { phase, until });

    world.now = later.plus(DAY).minus(Duration::from_secs(1));
    assert_eq!((sweep(&mut world), stands(&world)), (0, true));
    world.wait(1);
    assert!(retention(&world).due_since.is_some() && !stands(&world));
    assert_eq!(sweep(&mut world), 8, "a day has passed");

    older.now = later;
    assert_eq!(sweep(&mut older), 8, "as builds without ClockJumps");
}

/// After the clocks are corrected, the log time stays a year ahead of them, so a new hold's dates
/// look a year old. It must be accepted all the same.
#[test]
fn a_hold_is_placed_after_a_jump_of_the_clocks() {
    let placed_under = |version| {
        let mut world = World::governed();
        write(&mut world, &[1], 1);
        world.adopt_version(version);
        world.jumps = true;

        let before = world.now;
        world.now = before.plus(DAY * 366);
        world.by("vault-1", CommandBody::Settle);
        world.now = before.plus(DAY * 2);

        let hold = order(&world, 1, 1);
        (place(&mut world, &hold), hold, world)
    };

    let (_, hold, mut world) = placed_under(CommandVersion::NEWEST);
    let phase = PreservationPhase::Active;
    let until = hold.expires_at;
    let agreed = agree(&mut world, hold.id(), HoldAction::Place, until);
    assert_eq!(agreed, Outcome::HoldChanged { phase, until });

    let (outcome, ..) = placed_under(version_before(Feature::HoldsAfterClockJump));
    assert_eq!(outcome, Outcome::Rejected(HoldRejection::PlacedAt.into()));
}

/// According to the clocks that jumped, an open request has expired. The shard does not act on that
/// for a day.
#[test]
fn a_jump_of_the_clocks_ends_no_request_for_a_day() {
    let mut world = World::blank();
    world.genesis();
    world.by("operator", CommandBody::StatePolicy(policy(1, 365)));

    let mut world = stock_among(world, &[("judge", IssuerKind::Judge)]);
    world.adopt();
    world.jumps = true;

    let ticket = ticket(TicketPriority::Routine);
    let id = world.enter(1, Some(ticket), |_| ());
    let later = world.now.plus(DAY * 500);
    world.now = later;
    assert_eq!(
        query::is_timer_due(&world.store, later).unwrap(),
        Some(false)
    );

    world.by("vault-1", CommandBody::PassTime);
    world.now = later.plus(DAY).minus(Duration::from_secs(1));
    world.by("vault-1", CommandBody::PassTime);
    assert_eq!(sweep(&mut world), 0);

    world.wait(1);
    assert_eq!(
        query::is_timer_due(&world.store, world.now).unwrap(),
        Some(true)
    );

    world.by("vault-1", CommandBody::PassTime);
    assert_eq!(world.view(id).state, RequestState::Lapsed);
    assert_eq!(sweep(&mut world), 3, "a day has passed");
}

/// A policy may allow ten years to validate an emergency order, which is longer than the shard
/// keeps the request.
#[test]
fn a_forgotten_request_leaves_no_timer() {
    let mut world = stocked();
    world.adopt();
    let id = world.enter(1, Some(ticket(TicketPriority::Emergency)), |_| ());
    for (role, number) in Role::ALL
        .into_iter()
        .flat_map(|role| [(role, 1), (role, 2)])
    {
        let mut assessment = world.assessment(id, role, number, AssessedDisposition::Review);
        assessment.terms.validate_within_s = 10 * 366 * 24 * 3600;
        let assessment = Assessment::sign(assessment, &identity(role, slot(number)));
        let turn = world.turn(id);
        world.by("member", CommandBody::Assess { assessment, turn });
    }

    world.approve(id);
    world.disclose(id);

    // Waiting also applies the `Forget` commands that a leader would propose in the meantime.
    world.wait(11 * 366 * 24 * 3600);
    world.by("vault-1", CommandBody::Forget);
    assert!(
        query::request(&world.store, id, world.now)
            .unwrap()
            .is_none()
    );
    assert_eq!(query::next_timer(&world.store).unwrap(), None);

    let passed = world.by("vault-1", CommandBody::PassTime);
    assert_eq!(passed, Outcome::Accepted);
}

/// A secrecy order may last for years. The request is kept so that the notice to its subjects can
/// be stated afterwards, and is deleted only then.
#[test]
fn a_request_is_kept_until_its_users_are_told() {
    let mut world = stocked();
    world.adopt();
    let enter = |world: &mut World, reference: &str| {
        let ticket = Some(ticket(TicketPriority::Routine));
        let id = world.enter(1, ticket, |request| {
            request.reference = reference.to_owned()
        });
        world.assess_all(id, AssessedDisposition::Review);
        id
    };

    let secret = enter(&mut world, "secret");
    let refused = enter(&mut world, "refused");
    world.approve(secret);
    world.disclose(secret);

    let years = |world: &mut World, count: u32| {
        for _ in 0..count * 12 {
            world.now = world.now.plus(DAY * 31);
            world.by("vault-1", CommandBody::Forget);
        }
    };

    let is_known = |world: &World, id| {
        let known = query::request(&world.store, id, world.now);
        known.unwrap().is_some()
    };
    years(&mut world, 5);
    assert!(is_known(&world, secret) && !is_known(&world, refused));

    world.stated(secret, "intake-2", Stated::NoticeSettled);
    years(&mut world, 1);
    assert!(!is_known(&world, secret));
}

/// The leader of a quiet cluster keeps the log time advancing. A cluster that was down for a
/// weekend does not pause deletion either.
#[test]
fn quiet_days_are_no_jump() {
    let mut world = World::governed();
    write(&mut world, &[1], 1);
    world.adopt();
    for _ in 0..731 {
        assert!(!query::must_forget(&world.store, world.now).unwrap());
        world.wait(12 * 3600);
        assert!(query::must_forget(&world.store, world.now).unwrap());
        world.by("vault-1", CommandBody::Forget);
    }
    assert_eq!(sweep(&mut world), 4);
    world.jumps = true;
    world.now = START.plus(DAY * 728);
    world.by("vault-1", CommandBody::Forget);
    world.wait(71 * 3600);
    assert_eq!(sweep(&mut world), 2, "due since some hours");
}

#[test]
fn what_is_held_or_asked_for_is_never_swept() {
    let mut world = World::governed();
    write(&mut world, &[1, 2, 3], 1);
    world.now = START.plus(DAY * 364);

    let mut hold = order(&world, 2, 1);
    hold.scope[0].from = Minute(0);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);

    let mut request = world.request(1, 1);
    request.scope[0].from = Minute(0);
    request.not_after = world.now.plus(DAY * 10);
    assert_matches!(world.submit(&request), Outcome::RequestLogged { .. });

    world.now = START.plus(DAY * 366);
    assert_eq!(sweep(&mut world), 4, "only the third subject's");
    assert_eq!(query::retention(&world.store, world.now).unwrap().held, 8);
    assert_eq!(check_proofs(&world, request.id()), 6);

    let now = world.now;
    agree(&mut world, hold.id(), HoldAction::Release, now);
    let reason = "withdrawn".to_owned();
    let recall = CommandBody::RecallRequest {
        request: request.id(),
        reason,
    };
    world.by("intake-1", recall);
    world.now = world.now.plus(DAY);
    assert_eq!(sweep(&mut world), 8, "a day after nothing held them");
}

#[test]
fn a_subject_is_answered_with_a_receipt_and_a_reason() {
    let mut world = World::governed();
    write(&mut world, &[1, 2], 1);
    let shard = world.shard;
    let erase = |subject_number| CommandBody::EraseSubject {
        shard,
        subject: subject(subject_number),
    };
    let answer = world.by("intake-1", erase(1));
    assert_matches!(
        answer,
        Outcome::SubjectErased {
            erased: 0,
            owed: 6,
            held: 0,
            ..
        }
    );

    world.now = START.plus(DAY * 31);
    let mut hold = order(&world, 2, 1);
    hold.scope[0].from = Minute(0);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);

    let held = world.by("intake-1", erase(2));
    assert_matches!(
        held,
        Outcome::SubjectErased {
            erased: 0,
            held: 6,
            ..
        }
    );

    let Outcome::SubjectErased {
        at,
        erased,
        held,
        owed,
        salt,
        more,
    } = world.by("intake-1", erase(1))
    else {
        panic!("answered");
    };

    assert_eq!(
        (erased, held, owed, more, kept(&world, 1)),
        (6, 0, 0, false, 0)
    );

    let jurisdiction = jurisdiction();
    let subject = subject(1);
    let receipt = ErasureReceipt {
        jurisdiction,
        subject,
        at,
        erased,
        held,
        owed,
        salt,
    };

    let last = query::log_size(&world.store).unwrap() - 1;
    let leaf = query::leaves(&world.store, last, 1).unwrap().remove(0);
    let LeafContent::SubjectErasure(logged) = leaf.content else {
        panic!("{leaf:?}");
    };

    assert_eq!(
        (logged.receipt, logged.records, logged.refused),
        (receipt.digest(), 6, false)
    );
}

#[test]
fn nothing_is_deleted_without_terms_while_frozen_or_in_partitions() {
    let sweep = |world: &mut World| world.by("vault-1", CommandBody::SweepAndLog);
    let refused = |rejection: RetentionRejection| Outcome::Rejected(rejection.into());
    assert_eq!(
        sweep(&mut World::ready()),
        refused(RetentionRejection::NoTerms)
    );
    assert_eq!(
        sweep(&mut World::partitioned(2)),
        refused(RetentionRejection::Partitioned)
    );
    let mut world = World::governed();
    let reason = "an incident".to_owned();
    world.by("operator", CommandBody::Freeze { reason });
    assert_eq!(sweep(&mut world), Outcome::Rejected(Rejection::Frozen));
}

/// The test's own model of the holds: each hold's subject and end time.
struct Holds(BTreeMap<HoldId, (u8, Timestamp)>);

impl Holds {
    fn protects(&self, subject_number: u8, now: Timestamp) -> bool {
        self.0
            .values()
            .any(|(subject, until)| *subject == subject_number && now < *until)
    }
}

fn event(world: &mut World, holds: &mut Holds, (kind, a, b): (u8, u8, u8)) {
    let subject_number = 1 + a % 4;
    match kind {
        // Each session needs its own nonce. The first session used 255.
        0 => {
            let written = world.records / 6;
            write(world, &[subject_number], written as u8);
        }
        1 | 2 => {
            let mut order = order(world, subject_number, b);
            order.scope[0].from = Minute(0);
            place(world, &order);

            let agreed = agree(world, order.id(), HoldAction::Place, order.expires_at);
            if matches!(agreed, Outcome::HoldChanged { .. }) {
                holds
                    .0
                    .insert(order.id(), (subject_number, order.expires_at));
            }
        }
        3 => {
            let place = usize::from(a) % holds.0.len().max(1);
            let chosen = holds.0.iter().nth(place).map(|(id, hold)| (*id, *hold));
            if let Some((id, (subject, until))) = chosen {
                let extended = until.plus(DAY * 30);
                let (action, until) = match b % 2 {
                    0 => (HoldAction::Release, world.now),
                    _ => (HoldAction::Extend, extended),
                };
                if matches!(agree(world, id, action, until), Outcome::HoldChanged { .. }) {
                    holds.0.insert(id, (subject, until));
                }
            }
        }
        4 => {
            let shard = world.shard;
            let subject = subject(subject_number);
            world.by("intake-1", CommandBody::EraseSubject { shard, subject });
        }
        5 => drop(world.by("vault-1", CommandBody::Settle)),
        6 => world.wait(u64::from(a) * 86_400),
        7 => {
            let version = 2 + u32::from(b);
            let next =
                bailiwick_envelope::proposal::Change::Policy(policy(version, 31 + u32::from(a)));
            changes::propose(world, "operator-1", &next);
            changes::confirm(world, "operator-2", &next);
        }
        _ => drop(world.by("vault-1", CommandBody::SweepAndLog)),
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

    /// A held record is never deleted, and a second replica ends up with the same rows.
    #[test]
    fn a_held_record_is_never_deleted_whatever_the_order_of_events(
        events in proptest::collection::vec((0..14u8, any::<u8>(), any::<u8>()), 1..60),
    ) {
        let mut world = World::governed();
        write(&mut world, &[1, 2, 3, 4], 255);
        let mut holds = Holds(BTreeMap::new());
        for event_of in events {
            let before: Vec<usize> = (1..=4).map(|number| kept(&world, number)).collect();
            // Stop writing when the first key period ends, because sessions need keys for their
            // day.
            if event_of.0 == 0 && world.now > START.plus(DAY / 2) {
                continue;
            }
            event(&mut world, &mut holds, event_of);
            for (number, before) in (1..=4).zip(before) {
                if holds.protects(number, world.now) {
                    prop_assert!(kept(&world, number) >= before, "{event_of:?} took held records");
                }
            }
        }
        let mut replica = MemoryStore::default();
        for (stamp, command) in &world.history {
            bailiwick_shard::apply(&mut replica, *stamp, command).unwrap();
        }
        prop_assert_eq!(replica.tables().unwrap(), world.store.tables().unwrap());
        check_backup(&replica);
        prop_assert_eq!(replica, world.store);
    }
}

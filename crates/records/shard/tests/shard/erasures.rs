//! Tests the erasure of a key period. No approver destroys keys early, on another's behalf, or
//! while they are still needed. Once the keys are gone, all of the period's data is deleted.

use std::assert_matches;

use bailiwick_envelope::acknowledgement::Verdict;
use bailiwick_envelope::change::PreservationPhase as Phase;
use bailiwick_envelope::closing::{HeldInPeriod, PeriodClosed};
use bailiwick_envelope::erasure::{EraseIntent, ErasureAttestation, ErasureStep};
use bailiwick_envelope::hold::{CapsuleStatement, HoldAction, HoldOrder};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::{IdentityKey, Signature, SigningKey};
use bailiwick_shard::rejection::{
    CertificateRejection, ErasureRejection, RetentionRejection, SessionRejection,
};
use bailiwick_shard::{CommandBody, Feature, Outcome, Rejection, query};
use bailiwick_types::limits::LIVE_CERTIFICATES;
use bailiwick_types::store::{MemoryStore, ReadStore, Table, WriteStore};
use bailiwick_types::{HoldId, KeyId, Role, Slot, Timestamp, codec};

use crate::compat::version_before;
use crate::cost::CountingStore;
use crate::deletions::waiting_hold;
use crate::holds::{agree, order, place, stands};
use crate::partitions::{COUNT, subject_in};
use crate::replay::run;
use crate::retention::{kept, write};
use crate::world::*;

/// Returns the first key period's id, and the time at which its keys are due.
pub fn first_period(world: &World) -> (KeyId, Timestamp) {
    let (periods, _) = query::erasures(&world.store, 0).unwrap();
    (periods[0].kid, periods[0].erase_by)
}

/// Applies the commands that a leader would propose to close and delete key periods, until none is
/// left. Returns their number.
pub fn settle(world: &mut World) -> usize {
    world.catch_up();
    if query::must_settle(&world.store, world.now).unwrap() {
        world.by("vault-1", CommandBody::Settle);
    }
    for steps in 0.. {
        let Some(body) = query::next_erasure(&world.store, world.now).unwrap() else {
            return steps;
        };
        let outcome = world.by("vault-1", body);
        assert_matches!(outcome, Outcome::Swept { .. });
        assert!(steps < 100, "the leader proposes for ever");
    }
    unreachable!("a leader that has nothing to do returns")
}

fn intent(
    kid: KeyId,
    erase_by: Timestamp,
    role: Role,
    number: u8,
    key: &SigningKey,
) -> CommandBody {
    let intent = EraseIntent::sign(kid, role, slot(number), erase_by, key);
    let step = ErasureStep::Intent(intent);
    CommandBody::RecordErasure { step }
}

fn attest(kid: KeyId, role: Role, number: u8) -> CommandBody {
    let key = identity(role, slot(number));
    let step = ErasureStep::Erased(ErasureAttestation::sign(kid, role, slot(number), &key));
    CommandBody::RecordErasure { step }
}

/// Builds the command in which an approver states that it keeps capsules of these held records.
pub fn keep(kid: KeyId, held: &HeldInPeriod, role: Role, number: u8) -> CommandBody {
    let unsigned = CapsuleStatement {
        hold: held.hold,
        kid,
        role,
        slot: slot(number),
        count: held.count,
        root: held.root,
        signature: Signature([0; 64]),
    };
    let key = identity(role, slot(number));
    let step = ErasureStep::Kept(CapsuleStatement::sign(unsigned, &key));
    CommandBody::RecordErasure { step }
}

fn refused(outcome: Outcome) -> ErasureRejection {
    match outcome {
        Outcome::Rejected(Rejection::Erasure(rejection)) => rejection,
        other => panic!("{other:?}"),
    }
}

/// Logs an approver's intent to destroy its keys of a period, and then its attestation that it has.
pub fn erase(world: &mut World, (kid, erase_by): (KeyId, Timestamp), role: Role, number: u8) {
    let key = identity(role, slot(number));
    let said = intent(kid, erase_by, role, number, &key);
    assert_eq!(world.by("member", said), Outcome::Accepted);
    assert_eq!(
        world.by("member", attest(kid, role, number)),
        Outcome::Accepted
    );
}

pub fn closings(world: &World) -> Vec<PeriodClosed> {
    let size = query::log_size(&world.store).unwrap();
    query::leaves(&world.store, 0, size as usize)
        .unwrap()
        .into_iter()
        .filter_map(|leaf| match leaf.content {
            LeafContent::PeriodClosed(closed) => Some(closed),
            _ => None,
        })
        .collect()
}

#[test]
fn a_period_goes_with_the_keys_of_one_whole_role() {
    let mut world = World::governed();
    let (kid, erase_by) = first_period(&world);
    write(&mut world, &[1, 2], 1);

    let asked = world.submitted(1, 1);
    let sid = query::evidence(&world.store, asked, 0, 1)
        .unwrap()
        .unwrap()
        .records[0]
        .label
        .sid;

    let key = identity(Role::Workflow, slot(1));
    let early = world.by("vault-1", CommandBody::ClosePeriod { kid });
    assert_eq!(refused(early), ErasureRejection::NotDue { erase_by });

    let next = query::next_erasure(&world.store, world.now).unwrap();
    assert!(next.is_none(), "{next:?}");

    world.now = erase_by;
    let early = world.by("member", intent(kid, erase_by, Role::Workflow, 1, &key));
    assert_eq!(refused(early), ErasureRejection::NotClosed);
    assert_eq!(settle(&mut world), 1);

    let held = PeriodClosed {
        kid,
        holds: Vec::new(),
        others: 0,
    };
    assert_eq!(closings(&world), [held]);
    assert_eq!(
        query::overdue_keys(&world.store, world.now).unwrap().keys,
        6
    );

    // An approver cannot sign for another slot, or attest to a destruction that it has not
    // announced.
    let role = Role::Workflow;
    let number = slot(1);
    let forged = world.by(
        "member",
        intent(kid, erase_by, Role::Workflow, 1, &identity(role, slot(2))),
    );
    assert_eq!(
        refused(forged),
        ErasureRejection::Signature { role, slot: number }
    );

    let unannounced = world.by("member", attest(kid, role, 1));
    assert_eq!(
        refused(unannounced),
        ErasureRejection::NoIntent { role, slot: number }
    );

    erase(&mut world, (kid, erase_by), Role::Workflow, 1);
    erase(&mut world, (kid, erase_by), Role::LegalReview, 1);
    erase(&mut world, (kid, erase_by), Role::LegalReview, 2);

    let soon = world.by("vault-1", CommandBody::ShredPeriod { kid });
    assert_eq!(refused(soon), ErasureRejection::KeysRemain);
    assert_eq!((settle(&mut world), kept(&world, 1)), (0, 6));

    // Once the last approver of one committee has attested, the period is unreadable and the shard
    // deletes it.
    erase(&mut world, (kid, erase_by), Role::LegalReview, 3);
    assert!(settle(&mut world) >= 2);
    assert_eq!((kept(&world, 1), kept(&world, 2)), (0, 0));

    let size = query::log_size(&world.store).unwrap();
    let last = query::leaves(&world.store, size - 1, 1).unwrap().remove(0);
    assert_eq!(last.content, LeafContent::Shredded { kid, records: 12 });

    let of_period = |table: &Table| table.period == 1;
    let tables = world.store.tables().unwrap();
    assert!(!tables.iter().any(of_period), "{tables:?}");
    assert_eq!(query::session(&world.store, sid, world.now).unwrap(), None);

    let page = query::evidence(&world.store, asked, 0, 10)
        .unwrap()
        .unwrap();
    assert!(page.records.is_empty(), "an old selection has nothing left");

    let late = world.answer(sid, Role::Workflow, 1, Verdict::Ok);
    let unknown = Rejection::from(SessionRejection::Unknown(sid));
    assert_eq!(late, Outcome::Rejected(unknown));

    let info = query::shard_info(&world.store).unwrap().unwrap();
    assert_eq!((info.records, info.phones), (0, 0));
    let view = &query::erasures(&world.store, 0).unwrap().0[0];
    assert_eq!((view.attested.len(), view.shredded), (4, Some(world.now)));

    let debt = query::overdue_keys(&world.store, world.now).unwrap();
    assert_eq!(
        debt.keys, 0,
        "two members are gone for good, and it matters no more"
    );

    let mut replica = MemoryStore::default();
    run(&mut replica, &world.history);
    assert_eq!(replica, world.store);
}

/// The log lists a hold with its records in the period, so that no approver destroys keys that it
/// needs. When the hold ends, a new leaf tells the approvers, and only then are the records
/// deleted.
#[test]
fn closing_lists_a_hold_until_it_ends() {
    let mut world = World::governed();
    let (kid, erase_by) = first_period(&world);
    write(&mut world, &[1, 2], 1);

    let mut hold = order(&world, 2, 1);
    hold.scope[0].from = bailiwick_types::Minute(0);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    world.now = erase_by;
    assert_eq!(settle(&mut world), 1);

    let named = closings(&world).remove(0);
    assert_eq!((named.holds.len(), named.others), (1, 0));
    assert_eq!((named.holds[0].hold, named.holds[0].count), (hold.id(), 6));

    // Once enough approvers keep capsules, they may destroy their keys. The records stay until the
    // hold ends.
    let held = named.holds[0];
    let key = identity(Role::Workflow, slot(1));
    let early = world.by("member", intent(kid, erase_by, Role::Workflow, 1, &key));
    assert_eq!(refused(early), ErasureRejection::Held(hold.id()));

    let other = HeldInPeriod { count: 5, ..held };
    assert_eq!(
        keep(kid, &other, Role::Workflow, 1).version(),
        Feature::Capsules.version()
    );

    let wrong = world.by("member", keep(kid, &other, Role::Workflow, 1));
    assert_eq!(refused(wrong), ErasureRejection::OtherRecords(hold.id()));
    for role in Role::ALL {
        let early = world.by("member", intent(kid, erase_by, Role::Workflow, 1, &key));
        assert_eq!(refused(early), ErasureRejection::Held(hold.id()));
        for number in [1, 2, 2] {
            let kept = world.by("member", keep(kid, &held, role, number));
            assert_eq!(kept, Outcome::Accepted);
        }
    }

    let indices = query::held_evidence(&world.store, (hold.id(), kid), 4, 10)
        .unwrap()
        .unwrap()
        .records
        .into_iter();
    assert_eq!(
        indices.map(|record| record.index).collect::<Vec<_>>(),
        [4, 5]
    );

    for number in 1..=3 {
        erase(&mut world, (kid, erase_by), Role::Workflow, number);
    }

    settle(&mut world);
    assert_eq!(kept(&world, 2), 6);
    assert_eq!(settle(&mut world), 0, "looked at again a day later");

    world.now = hold.expires_at;
    assert!(settle(&mut world) > 2);
    assert!(closings(&world).last().unwrap().holds.is_empty());
    assert_eq!(kept(&world, 2), 0);
}

/// An open request protects a period's keys like a hold does, but only until it ends.
#[test]
fn an_open_request_is_named_until_it_is_over() {
    let mut world = World::governed();
    let (_, erase_by) = first_period(&world);
    write(&mut world, &[1, 2], 1);

    let mut asked = world.request(1, 1);
    asked.not_after = erase_by.plus(DAY / 2);
    world.submit(&asked);
    world.now = erase_by;
    assert_eq!(settle(&mut world), 1);

    let held: Vec<[u8; 32]> = closings(&world)
        .remove(0)
        .holds
        .iter()
        .map(|held| held.hold.0)
        .collect();
    assert_eq!(held, [asked.id().0]);

    world.now = asked.not_after;
    assert_eq!(settle(&mut world), 1);
    assert!(closings(&world).last().unwrap().holds.is_empty());
}

/// Attack: one hold becomes active during the search for holds, at an id that the search has
/// already passed, and another after the search. The log must list both before any approver may
/// destroy its keys.
#[test]
fn a_hold_that_begins_late_is_named_too() {
    let mut world = World::governed();
    let (kid, erase_by) = first_period(&world);
    write(&mut world, &[2], 1);

    let mut orders: Vec<HoldOrder> = (1..=70)
        .map(|salt| {
            let mut hold = order(&world, 2, salt);
            hold.scope[0].from = bailiwick_types::Minute(0);
            hold
        })
        .collect();
    orders.sort_by_key(HoldOrder::id);

    for hold in &orders {
        place(&mut world, hold);
    }

    world.now = erase_by;
    let looked = world.by("vault-1", CommandBody::ClosePeriod { kid });
    let deleted = 0;
    let more = true;
    assert_eq!(looked, Outcome::Swept { deleted, more });

    let named = |world: &World| {
        let closed = closings(world).pop().unwrap();
        closed
            .holds
            .iter()
            .map(|held| held.hold)
            .collect::<Vec<_>>()
    };

    let [first, second, ..] = &orders[..] else {
        panic!("70 holds");
    };
    agree(&mut world, first.id(), HoldAction::Place, first.expires_at);
    settle(&mut world);
    assert_eq!(named(&world), [first.id()]);

    agree(
        &mut world,
        second.id(),
        HoldAction::Place,
        second.expires_at,
    );

    let key = identity(Role::Workflow, slot(1));
    let said = intent(kid, erase_by, Role::Workflow, 1, &key);
    let early = world.by("member", said);
    assert_eq!(refused(early), ErasureRejection::NotClosed);

    settle(&mut world);
    assert_eq!(named(&world), [first.id(), second.id()]);
}

/// Records that two approvers of each committee keep capsules for these holds of the first period.
/// The row is written directly to the store, because a thousand commands would each rewrite it.
fn have_capsules(world: &mut World, holds: &[HeldInPeriod]) {
    const CAPSULES: Table = Table::new(97);
    type Sitting = (Role, Slot, IdentityKey);
    let mut capsules: Vec<(HeldInPeriod, Sitting)> = Vec::new();
    for (role, at) in members().into_iter().filter(|(_, at)| at.number() <= 2) {
        let member = (role, at, IdentityKey::of(&identity(role, at)));
        capsules.extend(holds.iter().map(|held| (*held, member)));
    }
    let row = codec::encode(&(capsules, Vec::<Sitting>::new())).unwrap();
    let period = 1_u32.to_be_bytes();
    world.store.put(CAPSULES, &period, &row).unwrap();
}

/// Checks the limit in docs/reference/limits.md: a leaf lists at most 256 holds, and approvers make
/// no capsules for a hold that it omits.
#[test]
fn keys_stay_while_more_than_256_holds_need_them() {
    let mut world = World::governed();
    world.adopt();
    let (kid, erase_by) = first_period(&world);
    write(&mut world, &[2], 1);

    let mut hold = order(&world, 2, 1);
    let mut ids = Vec::new();
    for number in 0..257_u16 {
        hold.salt[..2].copy_from_slice(&number.to_be_bytes());
        place(&mut world, &hold);
        agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
        ids.push(hold.id());
    }

    ids.sort_unstable();
    let closed = |world: &World| -> PeriodClosed {
        let found = query::closing(&world.store, &kid).unwrap().unwrap();
        found.closed.unwrap()
    };
    world.now = erase_by;
    settle(&mut world);

    let named = closed(&world);
    assert_eq!((named.holds.len(), named.others), (256, 1));

    // Capsules for all the listed holds are not enough to let the keys go.
    have_capsules(&mut world, &named.holds);
    let key = identity(Role::Workflow, slot(1));
    let said = || intent(kid, erase_by, Role::Workflow, 1, &key);
    let unnamed = ErasureRejection::Held(HoldId([0; 32]));
    assert_eq!(refused(world.by("member", said())), unnamed);
    assert!(unnamed.to_string().starts_with("more holds and requests"));

    // When another hold ends, the next leaf has room for the last one, which then gets its
    // capsules.
    agree(&mut world, ids[0], HoldAction::Release, erase_by);
    settle(&mut world);

    let named = closed(&world);
    assert_eq!((named.holds.len(), named.others), (256, 0));
    let last = ErasureRejection::Held(ids[256]);
    assert_eq!(refused(world.by("member", said())), last);

    have_capsules(&mut world, &named.holds);
    erase(&mut world, (kid, erase_by), Role::Workflow, 1);
    assert_eq!(kept(&world, 2), 6);
}

/// Enters a request for all of a subject's records, and returns how many it selects.
pub fn found(world: &mut World, subject_number: u8, salt: u8) -> u32 {
    let mut request = world.request(subject_number, salt);
    request.scope[0].from = bailiwick_types::Minute(0);
    match world.submit(&request) {
        Outcome::RequestLogged { count, .. } => count,
        other => panic!("{other:?}"),
    }
}

/// Builds a shard in which each subject has six records in a period whose keys are due, and six in
/// the current period.
fn due_and_new(subjects: &[u8]) -> (World, (KeyId, Timestamp)) {
    let mut world = World::governed();
    let due = first_period(&world);
    write(&mut world, subjects, 1);
    world.now = due.1;
    world.certificate();
    write(&mut world, subjects, 2);
    (world, due)
}

/// A request that arrives after a period is closed, but before its records are deleted, selects
/// none of them. Approvers would otherwise refuse the whole request, because the log does not list
/// those records as held.
#[test]
fn a_late_request_gets_nothing_that_members_refuse() {
    let (mut world, due) = due_and_new(&[1]);
    let mut older = world.clone();
    world.adopt();

    // If the request arrives before the period is closed, the closing leaf lists it and the keys
    // stay.
    let mut early = world.clone();
    assert_eq!(found(&mut early, 1, 1), 12);

    settle(&mut early);
    assert_eq!(closings(&early).remove(0).holds.len(), 1);
    assert_eq!(found(&mut early, 1, 2), 12, "as long as that one is open");

    settle(&mut world);
    assert_eq!(found(&mut world, 1, 1), 6);
    settle(&mut older);
    assert_eq!(
        found(&mut older, 1, 1),
        12,
        "as builds without SpentPeriods"
    );

    // A late hold preserves the remaining keys, which helps only if two of the three approvers
    // still have theirs.
    erase(&mut world, due, Role::Workflow, 1);

    let mut gone = world.clone();
    erase(&mut gone, due, Role::Workflow, 2);
    for (world, expected) in [(&mut world, 12), (&mut gone, 6)] {
        let mut hold = order(world, 1, 1);
        hold.scope[0].from = bailiwick_types::Minute(0);
        place(world, &hold);
        agree(world, hold.id(), HoldAction::Place, hold.expires_at);
        assert_eq!(found(world, 1, 3), expected, "while it is looked for");
        settle(world);
        assert_eq!(found(world, 1, 4), expected);
    }
}

/// After the keys are destroyed, a request gets only the records that a hold's capsules can open,
/// and only until that hold ends. A request that arrives before the destruction keeps the keys
/// alive.
#[test]
fn a_late_request_gets_what_capsules_open() {
    let (mut world, due) = due_and_new(&[2, 3]);
    world.adopt();
    world.by("vault-1", CommandBody::OpenReportPeriod);

    let mut hold = order(&world, 2, 1);
    hold.scope[0].from = bailiwick_types::Minute(0);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);

    settle(&mut world);
    let held = closings(&world).remove(0).holds[0];
    for role in Role::ALL {
        for number in [1, 2] {
            world.by("member", keep(due.0, &held, role, number));
        }
    }

    let mut early = world.clone();
    assert_eq!(found(&mut early, 3, 1), 12);
    settle(&mut early);

    let key = identity(Role::Workflow, slot(1));
    let said = intent(due.0, due.1, Role::Workflow, 1, &key);
    let needed = refused(early.by("member", said));
    assert_matches!(needed, ErasureRejection::Held(_));

    for number in 1..=3 {
        erase(&mut world, due, Role::Workflow, number);
    }

    assert_eq!(found(&mut world, 3, 1), 6);
    assert_eq!(found(&mut world, 2, 2), 12);
    let now = world.now;

    // Without the keys, approvers can no longer make capsules for another hold.
    let gone = stands(Phase::NotAvailable, now);
    let late_hold = hold_on_due_records(&world, due.1);
    assert_eq!(place(&mut world, &late_hold), gone);

    agree(&mut world, hold.id(), HoldAction::Release, now);
    assert_eq!(found(&mut world, 2, 3), 6);
}

/// Builds a hold on subject 2 that covers only the records from before `erase_by`.
fn hold_on_due_records(world: &World, erase_by: Timestamp) -> HoldOrder {
    let mut hold = order(world, 2, 3);
    hold.scope[0].from = bailiwick_types::Minute(0);
    hold.scope[0].to = bailiwick_types::Minute(erase_by.minute().0 - 1);
    hold
}

#[test]
fn a_hold_whose_keys_went_while_it_waited_for_the_upgrade_is_not_available() {
    let (mut world, due) = due_and_new(&[2]);
    world.adopt_version(version_before(Feature::WaitingHolds));
    world.by("vault-1", CommandBody::OpenReportPeriod);
    let hold = hold_on_due_records(&world, due.1);
    let until = hold.expires_at;
    assert_eq!(place(&mut world, &hold), stands(Phase::Received, until));

    settle(&mut world);
    for number in 1..=3 {
        erase(&mut world, due, Role::Workflow, number);
    }

    world.adopt();
    let agreed = agree(&mut world, hold.id(), HoldAction::Place, until);
    assert_eq!(agreed, stands(Phase::NotAvailable, world.now));
}

/// Approvers make no capsules for a hold until reviewers have agreed, so it needs the keys.
#[test]
fn a_waiting_hold_keeps_a_periods_keys() {
    let (mut world, due) = due_and_new(&[2]);
    world.adopt();
    settle(&mut world);
    let hold = waiting_hold(&mut world, 2);
    settle(&mut world);

    let key = identity(Role::Workflow, slot(1));
    let said = intent(due.0, due.1, Role::Workflow, 1, &key);
    let needed = refused(world.by("member", said));
    assert_eq!(needed, ErasureRejection::Held(hold.id()));

    let mut cancelled = world.clone();
    cancelled.by("intake-1", CommandBody::CancelHold { hold: hold.id() });
    settle(&mut cancelled);
    erase(&mut cancelled, due, Role::Workflow, 1);

    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    settle(&mut world);
    let closed = closings(&world).into_iter().rfind(|list| list.kid == due.0);
    let held = closed.unwrap().holds[0];
    for role in Role::ALL {
        for number in [1, 2] {
            world.by("member", keep(due.0, &held, role, number));
        }
    }
    for number in 1..=3 {
        erase(&mut world, due, Role::Workflow, number);
    }
    assert_eq!(found(&mut world, 2, 1), 12);
}

/// The last request that kept a period's keys has ended, but the leader has not closed the period
/// again. A new request still gets the records, because the next closing leaf will list it.
#[test]
fn a_request_before_the_next_closing_gets_due_records() {
    let (mut world, (kid, _)) = due_and_new(&[1]);
    world.adopt();
    let first = world.request(1, 1);
    assert_eq!(found(&mut world, 1, 1), 12);
    settle(&mut world);
    world.now = first.not_after;
    assert_eq!(found(&mut world, 1, 2), 12);
    settle(&mut world);
    let last = closings(&world)
        .into_iter()
        .rfind(|closed| closed.kid == kid);
    assert_eq!(last.unwrap().holds.len(), 1);
}

/// In a frozen jurisdiction, no approver may start to destroy keys. Reviewers may still agree to a
/// hold, and the next search finds it.
#[test]
fn a_frozen_shard_destroys_nothing() {
    let mut world = World::governed();
    let (kid, erase_by) = first_period(&world);
    write(&mut world, &[2], 1);

    let mut hold = order(&world, 2, 1);
    hold.scope[0].from = bailiwick_types::Minute(0);
    place(&mut world, &hold);
    world.now = erase_by;
    settle(&mut world);

    let reason = "an incident".to_owned();
    world.by("operator-1", CommandBody::Freeze { reason });
    let key = identity(Role::Workflow, slot(1));
    let said = intent(kid, erase_by, Role::Workflow, 1, &key);
    let frozen = Outcome::Rejected(Rejection::Frozen);
    assert_eq!(world.by("member", said), frozen);

    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    let looked = world.by("vault-1", CommandBody::ClosePeriod { kid });
    assert_eq!(looked, frozen);

    world.by("operator-1", CommandBody::Unfreeze);
    settle(&mut world);
    assert_eq!(closings(&world).pop().unwrap().holds.len(), 1);
}

/// In a partitioned jurisdiction, each group deletes its own part of a period. The home group does
/// so once a whole committee has attested, and the other partitions when the home group tells them
/// to.
#[test]
fn a_period_ends_in_every_partition() {
    let mut home = World::partitioned(COUNT);
    let mut further = World::further(&home, 1);
    let (kid, erase_by) = first_period(&home);
    write(&mut home, &[subject_in(0)], 1);
    write(&mut further, &[subject_in(1)], 1);
    (home.now, further.now) = (erase_by, erase_by);
    assert_eq!(settle(&mut home), 1);

    let end = || CommandBody::EndPeriod { kid };
    assert_eq!(end().version(), Feature::PartitionedPeriodEnds.version());
    let soon = home.by("vault-1", end());
    assert_eq!(refused(soon), ErasureRejection::KeysRemain);

    for number in 1..=3 {
        erase(&mut home, (kid, erase_by), Role::Workflow, number);
    }

    // `ShredPeriod` is still rejected in a partitioned jurisdiction, as in earlier builds.
    let older = home.by("vault-1", CommandBody::ShredPeriod { kid });
    let partitioned = Rejection::from(RetentionRejection::Partitioned);
    assert_eq!(older, Outcome::Rejected(partitioned));
    assert!(!query::is_dropped(&home.store, &kid).unwrap());
    assert!(settle(&mut home) >= 2);
    assert!(query::is_dropped(&home.store, &kid).unwrap());
    assert_eq!(kept(&home, subject_in(0)), 0);

    let ended = &query::erasures(&home.store, 0).unwrap().0[0];
    assert_eq!(ended.shredded, Some(home.now));

    assert_eq!(
        (settle(&mut further), kept(&further, subject_in(1))),
        (0, 6)
    );

    let deleted = 6;
    let more = true;
    let told = further.by("vault-1", end());
    assert_eq!(told, Outcome::Swept { deleted, more });
    assert!(settle(&mut further) >= 1, "it goes on by itself");

    let of_period = |table: &Table| table.period == 1;
    let tables = further.store.tables().unwrap();
    assert!(!tables.iter().any(of_period), "{tables:?}");

    let again = further.by("vault-1", end());
    let deleted = 0;
    let more = false;
    assert_eq!(again, Outcome::Swept { deleted, more });
}

/// A partition cannot see the home group's log, so it is told which spent periods to leave out of
/// its part. It ignores that claim for periods whose keys are not due.
#[test]
fn a_partitions_part_has_nothing_that_members_refuse() {
    let mut home = World::partitioned(COUNT);
    let mut further = World::further(&home, 1);
    let (kid, erase_by) = first_period(&home);
    write(&mut further, &[subject_in(1)], 1);

    let mut frozen = |now: Timestamp, salt: u8, spent: &[KeyId]| {
        further.now = now;
        let mut request = further.request(subject_in(1), salt);
        request.scope[0].from = bailiwick_types::Minute(0);

        let request = Box::new(request);
        let spent = spent.to_vec();
        let body = CommandBody::FreezeLivePart { request, spent };
        assert_eq!(body.version(), Feature::SpentPeriods.version());

        match further.by("vault-1", body) {
            Outcome::PartFrozen { selection, .. } => selection.count,
            other => panic!("{other:?}"),
        }
    };

    assert_eq!(frozen(START, 1, &[kid]), 6);
    let spent = |home: &World| query::spent_periods(&home.store, home.now).unwrap();
    home.now = erase_by;
    assert!(spent(&home).is_empty(), "due, and not closed");

    settle(&mut home);
    assert_eq!(spent(&home), [kid]);
    assert_eq!(frozen(erase_by, 2, &[]), 6);
    assert_eq!(frozen(erase_by, 3, &spent(&home)), 0);
}

/// A partition that does not answer delays the home group's last step for a period. The records of
/// later periods are deleted all the same, and the leader can list the periods that it must pass
/// on.
#[test]
fn no_period_waits_for_an_earlier_ones_last_step() {
    let mut home = World::partitioned(COUNT);
    home.now = START.plus(DAY * 32);
    settle(&mut home);

    let (periods, _) = query::erasures(&home.store, 0).unwrap();
    for period in &periods {
        for number in 1..=3 {
            let due = (period.kid, period.erase_by);
            erase(&mut home, due, Role::LegalReview, number);
        }
    }

    let kids: Vec<KeyId> = periods.iter().map(|period| period.kid).collect();
    assert_eq!(kids.len(), 2);
    for (gone, kid) in kids.iter().enumerate() {
        let dropped = query::dropped_periods(&home.store).unwrap();
        assert_eq!(dropped, kids[..gone]);
        let next = query::next_erasure(&home.store, home.now).unwrap();
        assert_matches!(&next, Some(CommandBody::EndPeriod { kid: next }) if next == kid);
        home.by("vault-1", next.unwrap());
    }

    assert_eq!(query::dropped_periods(&home.store).unwrap(), kids);
    assert_eq!(settle(&mut home), 2, "the last steps");
    let left = query::dropped_periods(&home.store).unwrap();
    assert!(left.is_empty(), "{left:?}");
}

/// Fully erased certificates must make room for new ones in a partitioned jurisdiction too, because
/// no record can be sealed without a certificate.
#[test]
fn ended_certificates_make_room_among_partitions() {
    let mut home = World::partitioned(COUNT);
    home.now = START.plus(DAY * 2);
    for _ in 1..LIVE_CERTIFICATES {
        home.certificate();
    }

    let call = CommandBody::CallForKeys(plan(home.now));

    // The limit on live certificates is the one in docs/reference/limits.md.
    let full = Rejection::from(CertificateRejection::TooManyLive { limit: 64 });
    assert_eq!(home.by("operator", call.clone()), Outcome::Rejected(full));

    home.now = START.plus(DAY * 32);
    assert_eq!(settle(&mut home), 2, "only the first one's periods are due");
    let (periods, _) = query::erasures(&home.store, 0).unwrap();
    for period in &periods[..2] {
        for number in 1..=3 {
            let due = (period.kid, period.erase_by);
            erase(&mut home, due, Role::LegalReview, number);
        }
    }

    settle(&mut home);
    let called = home.by("operator", call);
    assert_matches!(called, Outcome::Drafted { .. });
}

/// Runs the same scenarios with `LivePeriods` adopted, where a period's holders are tracked as
/// holds and requests begin and end.
#[test]
fn periods_end_alike_with_the_index_of_live_periods() {
    let stories: [fn(); 10] = [
        a_period_goes_with_the_keys_of_one_whole_role,
        closing_lists_a_hold_until_it_ends,
        an_open_request_is_named_until_it_is_over,
        a_late_request_gets_what_capsules_open,
        a_request_before_the_next_closing_gets_due_records,
        a_frozen_shard_destroys_nothing,
        a_period_ends_in_every_partition,
        a_partitions_part_has_nothing_that_members_refuse,
        no_period_waits_for_an_earlier_ones_last_step,
        ended_certificates_make_room_among_partitions,
    ];
    for story in stories {
        adopted(story);
    }
}

/// Applies a command, and returns the number of rows that it read.
fn rows_read(world: &mut World, body: CommandBody) -> usize {
    let command = world.command("vault-1", body);
    let mut store = CountingStore {
        inner: std::mem::take(&mut world.store),
        ..CountingStore::default()
    };
    bailiwick_shard::apply(&mut store, world.now, &command).unwrap();
    let read = store.rows.get() + store.gets.get();
    world.store = store.inner;
    read
}

/// Holds begin and end all the time. Each must cost only a check of that hold, and not a new search
/// of the period. Holds that ended long ago must cost nothing.
#[test]
fn a_new_hold_does_not_rescan_the_period() {
    let mut world = World::governed();
    world.adopt();
    let (kid, erase_by) = first_period(&world);
    write(&mut world, &[2, 3], 1);

    let hold_of = |world: &mut World, salt: u8, lasts: bool| {
        let mut hold = order(world, 2 + salt % 2, salt);
        hold.scope[0].from = bailiwick_types::Minute(0);
        place(world, &hold);
        agree(world, hold.id(), HoldAction::Place, hold.expires_at);
        if !lasts {
            let now = world.now;
            agree(world, hold.id(), HoldAction::Release, now);
        }

        hold.id()
    };

    let first = hold_of(&mut world, 0, true);
    for salt in 1..100 {
        hold_of(&mut world, salt, false);
    }

    world.now = erase_by;
    world.catch_up();
    let close = || CommandBody::ClosePeriod { kid };
    let whole = rows_read(&mut world, close());
    assert!(whole < 60, "{whole} rows for one hold that stands");

    let named = closings(&world).pop().unwrap();
    assert_eq!((named.holds.len(), named.holds[0].hold), (1, first));

    let second = hold_of(&mut world, 101, true);
    let key = identity(Role::Workflow, slot(1));
    let early = world.by("member", intent(kid, erase_by, Role::Workflow, 1, &key));
    assert_eq!(refused(early), ErasureRejection::NotClosed);

    let for_one_hold = rows_read(&mut world, close());
    assert!(for_one_hold < 60, "{for_one_hold} rows for one more");
    let named = closings(&world).pop().unwrap();
    let mut expected = [first, second];
    expected.sort_unstable();
    assert_eq!(
        named.holds.iter().map(|held| held.hold).collect::<Vec<_>>(),
        expected
    );
}

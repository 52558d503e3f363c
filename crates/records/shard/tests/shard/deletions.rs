//! Tests the deletion of accounts: that it reveals no hold, that its records go when nothing keeps
//! them and never come back, and that it needs a signature and stays within a budget.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::authorisation::Authorisation;
use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::hold::{HoldAction, HoldOrder};
use bailiwick_envelope::numbers::EndingOutcome;
use bailiwick_envelope::signers::{Grant, Right, SignerRoster, Signers};
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_shard::outcome::ERASED;
use bailiwick_shard::rejection::{RetentionRejection, SignerRejection};
use bailiwick_shard::{BlockStored, CommandBody, ERASURES_A_DAY, Outcome, Proof, Rejection, query};
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use crate::holds::{agree, order, place};
use crate::kept::{allow, keep, whole};
use crate::numbers::{confirm, end};
use crate::partitions::{COUNT, second_subject_in, subject_in};
use crate::retention::kept;
use crate::world::*;

const ORIGIN: &str = "bailiwick.example/FR";

/// Returns a shard whose policy requires records to be kept for 30 days.
pub fn governed() -> World {
    let mut world = World::governed();
    world.adopt();
    world
}

/// Stores six records of a subject that are `days` days old, and returns them.
pub fn store(world: &mut World, number: u8, days: u32) -> Vec<SealedRecord> {
    let minute = world.now.minus(DAY * days).minute();
    let records: Vec<_> = (0..6).map(|_| world.record(number, minute)).collect();
    assert_eq!(send(world, records.clone()), [0u16; 0]);
    records
}

/// Sends records in a new session, and returns the flagged indices of those that were dropped.
pub fn send(world: &mut World, records: Vec<SealedRecord>) -> Vec<u16> {
    let mut session = world.open("edge-1", world.history.len() as u8);
    world.append(&mut session, records)
}

fn deletion(world: &World, subject: SubjectPseudonym) -> CommandBody {
    CommandBody::DeleteAccount {
        shard: world.shard,
        subject,
        last: world.now.minute(),
    }
}

pub fn delete(world: &mut World, number: u8) -> Outcome {
    world.by("edge-1", deletion(world, subject(number)))
}

/// Proposes steps for as long as a leader would, and returns the number of deleted records.
pub fn purge(world: &mut World) -> u32 {
    let mut gone = 0;
    world.catch_up();
    while query::must_purge(&world.store, world.now).unwrap() {
        match world.by("vault-1", CommandBody::PurgeErased) {
            Outcome::Swept { deleted, .. } => gone += deleted,
            other => panic!("{other:?}"),
        }
    }
    gone
}

/// Enters a hold on all of a subject's records, to which no reviewer has agreed yet.
pub fn waiting_hold(world: &mut World, number: u8) -> HoldOrder {
    let mut hold = order(world, number, number);
    hold.scope[0].from = Minute(0);
    place(world, &hold);
    hold
}

/// Places a hold on all of a subject's records, and returns its end.
fn hold(world: &mut World, number: u8) -> Timestamp {
    let hold = waiting_hold(world, number);
    agree(world, hold.id(), HoldAction::Place, hold.expires_at);
    hold.expires_at
}

/// A backend does everything that it can do, with a hold on the account, with a waiting one, and
/// without any.
#[test]
fn a_backend_cannot_tell_whether_a_deleted_account_is_held() {
    let observe = |is_held: bool, is_agreed: bool| {
        let mut world = governed();
        let records = store(&mut world, 1, 40);
        if is_agreed {
            hold(&mut world, 1);
        } else if is_held {
            waiting_hold(&mut world, 1);
        }

        let first = delete(&mut world, 1);
        assert_eq!(kept(&world, 1), 6, "the call itself deletes nothing");
        purge(&mut world);
        assert_eq!(kept(&world, 1), if is_held { 6 } else { 0 });

        let replayed = send(&mut world, records.clone());
        let with_old_id = SealedRecord {
            record: records[0].record,
            ..world.record(2, world.now.minute())
        };
        let reused = send(&mut world, vec![with_old_id]);
        let yesterday = world.now.minus(DAY).minute();
        let ended = end(&mut world, &[yesterday]);
        (first, replayed, reused, ended, delete(&mut world, 1))
    };

    let seen = observe(false, false);
    assert_eq!(observe(true, true), seen);
    assert_eq!(observe(true, false), seen);
    let kept_until = Some(START.minute().end().plus(DAY * 30));
    assert_eq!(seen.0, Outcome::AccountDeleted { kept_until });
    assert_eq!(seen.3, [EndingOutcome::NoNumber]);
    assert_eq!(delete(&mut governed(), 1), seen.0, "without any records");
}

#[test]
fn records_of_a_deleted_account_go_when_the_duty_or_the_hold_ends() {
    let mut world = governed();
    store(&mut world, 1, 40);
    store(&mut world, 1, 10);
    store(&mut world, 2, 40);
    store(&mut world, 3, 40);

    let until = hold(&mut world, 2);
    delete(&mut world, 1);
    delete(&mut world, 2);

    let left = |world: &mut World| {
        purge(world);
        [1, 2, 3].map(|number| kept(world, number))
    };
    assert_eq!(left(&mut world), [6, 6, 6]);

    world.now = START.plus(DAY * 19);
    assert_eq!(left(&mut world), [6, 6, 6]);
    world.now = START.plus(DAY * 20);
    assert_eq!(left(&mut world), [0, 6, 6]);

    world.now = until.minus(DAY / 1440);
    assert_eq!(left(&mut world), [0, 6, 6]);
    world.wait(3600);
    assert_eq!(left(&mut world), [0, 0, 6]);
    assert!(!query::must_purge(&world.store, world.now.plus(DAY * 2)).unwrap());
}

/// The policy has no retention, and the account has more records than one step deletes.
#[test]
fn erased_records_stay_out_and_a_new_account_gets_in() {
    let by_backend = |world: &mut World| {
        assert_eq!(
            delete(world, 1),
            Outcome::AccountDeleted { kept_until: None }
        );
    };

    let by_clerk = |world: &mut World| {
        let body = CommandBody::EraseSubject {
            shard: world.shard,
            subject: subject(1),
        };
        let outcome = world.by("intake-1", body);
        assert_matches!(outcome, Outcome::SubjectErased { erased: 4096, .. });
    };

    for erase in [by_backend as fn(&mut World), by_clerk] {
        let mut world = World::ready();
        world.adopt();
        let old = store(&mut world, 1, 1);
        let many = world.records_of(1, 4096);
        send(&mut world, many);
        erase(&mut world);
        world.wait(60);

        let late = world.record(1, START.minute());
        let new = world.record(1, world.now.minute());
        let of_another = world.record(2, START.minute());
        let duplicates = send(&mut world, vec![old[0].clone(), new, late, of_another]);
        assert_eq!(duplicates, [ERASED, ERASED | 2]);
        assert_eq!(BlockStored { duplicates }.split(), (vec![0, 2], vec![0, 2]));

        world.wait(3600);
        purge(&mut world);
        assert_eq!((kept(&world, 1), kept(&world, 2)), (1, 1));
    }
}

#[test]
fn deleting_an_account_ends_its_number() {
    let current = |world: &World| {
        let mut world = world.clone();
        world.wait(120);
        let mut request = world.request(1, 1);
        request.scope[0].from = world.now.minute();
        request.scope[0].categories = vec![Category::Phone];

        match world.submit(&request) {
            Outcome::RequestLogged { count, .. } => count,
            other => panic!("{other:?}"),
        }
    };

    let mut world = governed();
    confirm(&mut world, &[(1, 10)]);
    assert_eq!(current(&world), 1);

    delete(&mut world, 1);
    purge(&mut world);
    assert_eq!((kept(&world, 1), current(&world)), (1, 0));
}

#[test]
fn a_partition_deletes_an_account_but_keeps_what_the_home_group_holds() {
    let mut world = World::further(&World::partitioned(COUNT), 1);
    world.adopt();
    let held = subject_in(1);
    let free = second_subject_in(1);
    store(&mut world, held, 40);
    store(&mut world, free, 40);

    let unaware = Outcome::Rejected(RetentionRejection::Partitioned.into());
    assert_eq!(delete(&mut world, free), unaware);
    let scope = whole(&world, 7, &[held]);
    keep(&mut world, scope);
    allow(&mut world, 10, 365);
    assert_eq!(delete(&mut world, held), delete(&mut world, free));
    assert_eq!((purge(&mut world), kept(&world, held)), (6, 6));

    world.now = START.plus(DAY * 3);
    assert_eq!(purge(&mut world), 0, "the permission to delete has lapsed");
    allow(&mut world, 11, 365);
    assert_eq!((purge(&mut world), kept(&world, held)), (6, 0));
}

#[test]
fn deletions_of_accounts_with_records_have_a_daily_budget() {
    let mut world = governed();
    let account = |number: u32| {
        let mut bytes = [0xee; 16];
        bytes[..4].copy_from_slice(&number.to_be_bytes());
        SubjectPseudonym(bytes)
    };

    let mut records = world.records_of(1, ERASURES_A_DAY as usize + 1);
    for (number, record) in (0..).zip(&mut records) {
        record.subject = account(number);
    }

    send(&mut world, records);

    // These records are past their retention, so only the hold keeps them.
    store(&mut world, 1, 800);
    hold(&mut world, 1);

    let is_accepted =
        |world: &mut World, subject| match world.by("edge-1", deletion(world, subject)) {
            Outcome::AccountDeleted { .. } => true,
            Outcome::Rejected(Rejection::ErasuresSpent) => false,
            other => panic!("{other:?}"),
        };
    assert!((0..ERASURES_A_DAY).all(|number| is_accepted(&mut world, account(number))));

    let last = account(ERASURES_A_DAY);
    assert!(!is_accepted(&mut world, last));
    for free in [account(0), subject(1), subject(9)] {
        assert!(is_accepted(&mut world, free));
    }

    let shard = world.shard;
    let by_clerk = world.clone().by(
        "intake-1",
        CommandBody::EraseSubject {
            shard,
            subject: last,
        },
    );
    assert_matches!(by_clerk, Outcome::SubjectErased { .. });

    world.now = world.now.plus(DAY);
    assert!(is_accepted(&mut world, last));
}

/// Has every approver list an operator, the intake service and the edge as signers.
fn require_signatures(world: &mut World) {
    let grants: BTreeSet<Grant> = [
        (Right::Operator, "operator"),
        (Right::Intake, "intake-1"),
        (Right::Edge, "edge-1"),
    ]
    .map(|(right, who)| Grant::new(right, name(who), IdentityKey::of(&edge_key(who))))
    .into();

    for (role, slot) in members() {
        let signers = Signers::new(grants.clone(), 1);
        let key = identity(role, slot);
        let roster = SignerRoster::sign(
            (jurisdiction(), ORIGIN),
            (role, slot),
            world.now,
            signers,
            &key,
        );
        let outcome = world.by("member", CommandBody::PublishSigners(Box::new(roster)));
        assert_eq!(outcome, Outcome::Accepted);
    }
}

#[test]
fn a_leader_cannot_erase_or_end_a_number_on_its_own_word() {
    let mut start = governed();
    store(&mut start, 1, 40);
    require_signatures(&mut start);

    let shard = start.shard;
    let last = start.now.minute();
    let commands = |subject| {
        let endings = vec![(subject, last)];
        [
            ("intake-1", CommandBody::EraseSubject { shard, subject }),
            (
                "edge-1",
                CommandBody::DeleteAccount {
                    shard,
                    subject,
                    last,
                },
            ),
            ("edge-1", CommandBody::EndNumbers { shard, endings }),
        ]
    };

    let proof = |origin: &str, body: &CommandBody, key: &SigningKey| {
        let (action, _) = body.action().expect("it needs a signature");
        let signed = Authorisation::sign((origin, shard), &action, START, [1; 16], key);
        Some(Proof::Signature(signed))
    };
    for ((by, body), (_, about_another)) in
        commands(subject(1)).into_iter().zip(commands(subject(2)))
    {
        let mut world = start.clone();
        let key = edge_key(by);
        for wrong in [
            None,
            proof(ORIGIN, &body, &edge_key("vault-1")),
            proof(ORIGIN, &body, &edge_key("operator")),
            proof("another.example/FR", &body, &key),
            proof(ORIGIN, &about_another, &key),
        ] {
            let outcome = world.by(by, body.clone().with_proof(wrong));
            assert_matches!(outcome, Outcome::Rejected(Rejection::Signer(_)));
            assert!(world.store == start.store, "{body:?} changed the store");
        }

        world.by("vault-1", CommandBody::PurgeErased);
        assert_eq!(kept(&world, 1), 6);

        let signed = body.clone().with_proof(proof(ORIGIN, &body, &key));
        let outcome = world.by(by, signed.clone());
        assert!(!matches!(outcome, Outcome::Rejected(_)), "{outcome:?}");
        assert_eq!(
            world.by(by, signed),
            Outcome::Rejected(SignerRejection::Used.into())
        );
    }
}

/// The hold keeps records that are past their retention, and records that were erased.
#[test]
fn a_users_own_answer_has_no_record_that_only_a_hold_keeps() {
    let ages = |world: &World| -> BTreeSet<u32> {
        let mut world = world.clone();
        let mut request = world.request(1, 1);
        request.scope[0].from = Minute(0);
        world.submit(&request);

        let page = query::evidence(&world.store, request.id(), 0, 100)
            .unwrap()
            .unwrap();
        let places: Vec<_> = page
            .records
            .iter()
            .map(|listed| listed.label.position(0))
            .collect();
        assert_eq!(places.len(), 18);

        let shown = query::kept_by_policy(&world.store, &request, &places, world.now);
        page.records
            .iter()
            .zip(shown.unwrap().unwrap())
            .filter(|(_, is_shown)| *is_shown)
            .map(|(listed, _)| (START.minute().0 - listed.label.minute.0) / 1440)
            .collect()
    };

    let mut world = governed();
    for days in [800, 40, 10] {
        store(&mut world, 1, days);
    }

    hold(&mut world, 1);
    assert_eq!(ages(&world), [10, 40].into());
    delete(&mut world, 1);
    purge(&mut world);
    assert_eq!(ages(&world), [10].into(), "the law keeps these for 30 days");
}

/// The law keeps the records of both deleted accounts, so one request selects those of three users.
#[test]
fn a_recipient_learns_between_which_deletions_of_an_id_a_record_lies() {
    let mut world = governed();
    let start = world.now;
    let days_ago = |days: u32| start.minus(DAY * days).minute();
    for (stored, deleted) in [(10, Some(8)), (6, Some(4)), (2, None)] {
        store(&mut world, 1, stored);
        if let Some(last) = deleted.map(days_ago) {
            let shard = world.shard;
            let subject = subject(1);
            let body = CommandBody::DeleteAccount {
                shard,
                subject,
                last,
            };
            world.by("edge-1", body);
        }
    }

    let mut request = world.request(1, 1);
    request.scope[0].from = Minute(0);
    world.submit(&request);

    let page = query::evidence(&world.store, request.id(), 0, 100);
    let records = page.unwrap().unwrap().records;
    let places = Vec::from_iter(records.iter().map(|listed| listed.label.position(0)));
    let around = |request| {
        let found = query::account_deletions(&world.store, request, &places).unwrap();
        let minutes = records.iter().map(|listed| listed.label.minute);
        Vec::from_iter(minutes.zip(found).collect::<BTreeSet<_>>())
    };

    let [first, second] = [8, 4].map(|days| Some(days_ago(days)));
    let users = [
        (days_ago(10), (None, first)),
        (days_ago(6), (first, second)),
        (days_ago(2), (second, None)),
    ];
    assert_eq!(around(&request), users);

    let mut recent = request.clone();
    recent.scope[0].from = days_ago(3);
    assert_eq!(around(&recent)[2].1, (None, None), "before the window");

    let mut foreign = request.clone();
    foreign.scope[0].subject = subject(2);
    assert!(
        around(&foreign)
            .iter()
            .all(|(_, found)| *found == (None, None))
    );

    // A clerk's erasure hides neither these deletions, nor an earlier one that arrives after it.
    let shard = world.shard;
    let subject = subject(1);
    let last = days_ago(1);
    world.by("intake-1", CommandBody::EraseSubject { shard, subject });
    world.by(
        "edge-1",
        CommandBody::DeleteAccount {
            shard,
            subject,
            last,
        },
    );
    assert_eq!(
        query::subject_deletions(&world.store, &[subject, foreign.scope[0].subject]).unwrap(),
        [8, 4, 1].map(|days| (subject, days_ago(days)))
    );

    let mut found = query::account_deletions(&world.store, &request, &places).unwrap();
    found.sort();
    found.dedup();
    assert_eq!(
        found,
        [(None, first), (first, second), (second, Some(last))]
    );
}

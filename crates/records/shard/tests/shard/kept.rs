//! Tests retention in a partitioned jurisdiction. A partition deletes records only with a recent
//! permission from the home group, and never those that it was told to keep.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::partition::KeptScope;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_shard::rejection::RetentionRejection;
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_types::store::MemoryStore;
use bailiwick_types::{Digest, Minute};

use crate::holds;
use crate::partitions::{COUNT, second_subject_in, subject_in};
use crate::retention::{kept, sweep, write};
use crate::world::*;

fn refused(rejection: RetentionRejection) -> Outcome {
    Outcome::Rejected(rejection.into())
}

/// Builds a protected scope that covers all records of these subjects.
pub fn whole(world: &World, id: u8, subjects: &[u8]) -> KeptScope {
    let line = world.request(1, 1).scope.remove(0);
    let line = |number: &u8| ScopeLine {
        subject: subject(*number),
        from: Minute(0),
        ..line.clone()
    };
    let id = Digest([id; 32]);
    let scope = subjects.iter().map(line).collect();
    KeptScope { id, scope }
}

pub fn keep(world: &mut World, kept: KeptScope) {
    let shard = world.shard;
    let kept = vec![kept];
    let outcome = world.by("vault-1", CommandBody::KeepRecords { shard, kept });
    assert_eq!(outcome, Outcome::Accepted);
}

pub fn allow(world: &mut World, leaves: u64, max_days: u32) {
    let shard = world.shard;
    let policy = policy(1, max_days);
    let body = CommandBody::AllowDeletion {
        shard,
        leaves,
        policy,
    };
    assert_eq!(world.by("vault-1", body), Outcome::Accepted);
}

#[test]
fn a_partition_deletes_only_with_recent_permission() {
    let home = World::partitioned(COUNT);
    let mut world = World::further(&home, 1);
    let asked = subject_in(1);
    let due = second_subject_in(1);
    write(&mut world, &[asked, due], 1);
    world.now = START.plus(DAY * 366);

    let silent = refused(RetentionRejection::Partitioned);
    assert_eq!(world.by("vault-1", CommandBody::SweepAndLog), silent);
    let stands = whole(&world, 7, &[subject_in(0), asked]);
    keep(&mut world, stands.clone());
    assert_eq!(world.by("vault-1", CommandBody::SweepAndLog), silent);

    allow(&mut world, 10, 365);

    // This outdated permission must be ignored. Under its policy, the phone numbers would be due
    // too.
    allow(&mut world, 9, 100);
    assert_eq!(sweep(&mut world), 4);
    assert_eq!((kept(&world, asked), kept(&world, due)), (6, 2));

    let view = query::retention(&world.store, world.now).unwrap();
    assert_eq!((view.deleted, view.held), (4, 4));

    world.now = world.now.plus(Duration::from_hours(13));
    assert_eq!(world.by("vault-1", CommandBody::SweepAndLog), silent);

    // The records stay protected if the instruction is repeated, and lose that protection two days
    // after the last one.
    keep(&mut world, stands);
    world.now = world.now.plus(Duration::from_hours(47));
    allow(&mut world, 11, 365);
    assert_eq!((sweep(&mut world), kept(&world, asked)), (0, 6));

    world.now = world.now.plus(DAY * 2);
    allow(&mut world, 11, 365);
    assert_eq!((sweep(&mut world), kept(&world, asked)), (4, 2));

    let mut replica = MemoryStore::default();
    for (stamp, command) in &world.history {
        bailiwick_shard::apply(&mut replica, *stamp, command).unwrap();
    }

    assert_eq!(replica, world.store);
}

#[test]
fn a_subject_is_answered_by_the_partition_that_has_its_records() {
    let home = World::partitioned(COUNT);
    let mut world = World::further(&home, 1);
    write(&mut world, &[subject_in(1)], 1);
    world.now = START.plus(DAY * 31);

    let shard = world.shard;
    let erase = |number| CommandBody::EraseSubject {
        shard,
        subject: subject(number),
    };
    allow(&mut world, 10, 365);

    let elsewhere = world.by("intake-1", erase(subject_in(2)));
    assert_eq!(elsewhere, refused(RetentionRejection::OtherPartition));
    let stands = whole(&world, 7, &[subject_in(1)]);
    keep(&mut world, stands);

    let held = world.by("intake-1", erase(subject_in(1)));
    assert_matches!(
        held,
        Outcome::SubjectErased {
            erased: 0,
            held: 6,
            ..
        }
    );

    world.now = world.now.plus(DAY * 3);
    allow(&mut world, 10, 365);
    let gone = world.by("intake-1", erase(subject_in(1)));
    assert_matches!(
        gone,
        Outcome::SubjectErased {
            erased: 6,
            held: 0,
            ..
        }
    );

    let last = query::log_size(&world.store).unwrap() - 1;
    let leaf = query::leaves(&world.store, last, 1).unwrap().remove(0);
    assert_eq!(leaf.content.kind().as_str(), "subject-erasure");
}

/// The home group's leader can list the scopes of all open holds and requests, page by page.
#[test]
fn a_home_group_names_everything_that_keeps_records() {
    let mut world = World::governed();
    write(&mut world, &[1, 2], 1);
    let held = holds::order(&world, 1, 1);
    let waiting = holds::order(&world, 2, 2);
    holds::place(&mut world, &held);
    holds::place(&mut world, &waiting);
    holds::agree(&mut world, held.id(), HoldAction::Place, held.expires_at);

    let requests = [1, 2, 1].map(|number| {
        world.wait(1);
        world.submitted(number, number + world.history.len() as u8)
    });
    let reason = "withdrawn".to_owned();
    let request = requests[1];
    world.by("intake-1", CommandBody::RecallRequest { request, reason });

    let mut after = None;
    let mut named = Vec::new();
    loop {
        let (kept, next) = query::kept_by_holds(&world.store, after, 1, world.now).unwrap();
        named.extend(kept);
        match next {
            Some(_) => after = next,
            None => break,
        }
    }

    let named = Vec::from_iter(named.into_iter().map(|kept| (kept.id.0, kept.scope)));
    let mut expected = [held, waiting].map(|hold| (hold.id().0, hold.scope));
    expected.sort();
    assert_eq!(named, expected);

    let mut after = 0;
    let mut named = Vec::new();
    loop {
        let (kept, next) = query::kept_by_requests(&world.store, after, 2, world.now).unwrap();
        named.extend(kept.into_iter().map(|scope| scope.id.0));
        match next {
            Some(next) => after = next,
            None => break,
        }
    }

    assert_eq!(named, [requests[0].0, requests[2].0]);
}

//! Tests that a shard remembers the times for which it may have lost writes.

use bailiwick_envelope::loss::Loss;
use bailiwick_shard::{CommandBody, Outcome, query, record_loss};
use bailiwick_types::{Role, Timestamp};

use crate::continuation;
use crate::world::*;

fn losses(world: &World) -> Vec<Loss> {
    query::losses(&world.store).unwrap()
}

fn recover(world: &mut World, from: Timestamp) {
    let outcome = world.by("operator", CommandBody::RecordLoss { from });
    assert_eq!(outcome, Outcome::Accepted);
}

fn resume(world: &mut World) -> Timestamp {
    world.wait(60);
    let case = "2026/1".to_owned();
    let outcome = world.by("intake-1", CommandBody::LogLookups { case, accounts: 1 });
    assert_eq!(outcome, Outcome::Accepted);
    world.now
}

#[test]
fn a_loss_lasts_until_the_next_accepted_command() {
    let mut world = World::ready();
    world.adopt();
    assert_eq!(losses(&world), []);

    record_loss(&mut world.store, START).unwrap();

    // A second restore before the group has resumed does not shorten the loss.
    world.wait(60);
    let later = world.now;
    recover(&mut world, later);

    let reason = String::new();
    let outcome = world.by("operator", CommandBody::Freeze { reason });
    assert!(matches!(outcome, Outcome::Rejected(_)));
    assert_eq!(losses(&world), [Loss::new(START, None)]);

    let first = Loss::new(START, Some(resume(&mut world)));
    let from = resume(&mut world);
    assert_eq!(losses(&world), [first]);

    recover(&mut world, from);
    let second = Loss::new(from, Some(resume(&mut world)));
    assert_eq!(losses(&world), [first, second]);
}

#[test]
fn a_loss_outlasts_the_end_of_the_audit_log() {
    let mut world = World::ready();
    world.adopt();
    recover(&mut world, START);
    let statement = continuation::ended(&mut world, "a fire");
    assert_eq!(losses(&world), [Loss::new(START, None)]);
    world.wait(60);
    for role in Role::ALL {
        for number in 1..=2 {
            continuation::sign(&mut world, &statement, role, number);
        }
    }
    assert_eq!(losses(&world), [Loss::new(START, Some(world.now))]);
}

#[test]
fn a_loss_stays_open_until_every_replica_would_end_it() {
    let mut world = World::blank();
    recover(&mut world, Timestamp(0));
    world.genesis();
    assert_eq!(losses(&world), [Loss::new(Timestamp(0), None)]);
    world.wait(60);
    world.adopt();
    assert_eq!(losses(&world), [Loss::new(Timestamp(0), Some(world.now))]);
}

#[test]
fn the_oldest_of_many_losses_are_joined_and_not_dropped() {
    let mut world = World::ready();
    world.adopt();
    let mut ends = vec![START];
    for _ in 0..66 {
        let from = world.now;
        recover(&mut world, from);
        ends.push(resume(&mut world));
    }
    let losses = losses(&world);
    assert_eq!(losses.len(), 64);
    assert_eq!(losses[0], Loss::new(START, Some(ends[3])));
}

//! Tests that a sweep from a period's queue deletes the same records as one that reads the whole
//! period, and that it reads little else.

use std::assert_matches;
use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::proposal::Change;
use bailiwick_shard::{CommandBody, Feature, Outcome, query};
use bailiwick_types::store::{ReadStore, Row, Table};
use bailiwick_types::{Category, Minute, Timestamp};
use proptest::prelude::*;

use crate::backups::check_backup;
use crate::changes;
use crate::compat::version_before;
use crate::cost::CountingStore;
use crate::holds::{agree, order, place};
use crate::world::*;

const HOUR: Duration = Duration::from_hours(1);
const RECORDS: Table = Table::of_period(24, 1);
const QUEUE: Table = Table::of_period(211, 1);

/// Returns a shard of the last release whose sweep read whole periods.
fn without_queues() -> World {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::SweepQueues));
    world
}

fn with_queues() -> World {
    let mut world = World::governed();
    world.adopt();
    world
}

fn rows(world: &World, table: Table) -> Vec<Row> {
    world.store.scan_prefix(table, &[], usize::MAX).unwrap()
}

/// Stores a block whose records become due the given numbers of minutes after [`START`]. They
/// belong to the subjects 1 to 4 in turn, and every third is a phone number.
fn import(world: &mut World, nonce: u8, due: impl IntoIterator<Item = u32>) {
    let mut session = world.open("edge-1", nonce);
    let record = |(due, number): (u32, u8)| {
        let mut record = world.record(number, Minute(0));
        let days = if record.category == Category::Ip {
            365
        } else {
            730
        };
        record.minute = Minute(START.minute().0 + due - days * 24 * 60);
        record
    };
    let records = due.into_iter().zip((1..=4).cycle()).map(record).collect();
    world.append(&mut session, records);
}

/// Runs one step of the sweep, and returns how many records it deleted and how many it read.
fn step(world: &mut World) -> (usize, usize) {
    world.catch_up();
    let command = world.command("vault-1", CommandBody::SweepAndLog);
    let mut store = CountingStore {
        inner: std::mem::take(&mut world.store),
        ..CountingStore::default()
    };
    let outcome = bailiwick_shard::apply(&mut store, world.now, &command).unwrap();
    let read = store.records.get();
    world.store = store.inner;
    match Outcome::from_bytes(&outcome).unwrap() {
        Outcome::Swept { deleted, .. } => (deleted as usize, read),
        other => panic!("{other:?}"),
    }
}

/// Sweeps for as long as a leader would, and returns the sums of the steps' figures.
fn lead(world: &mut World) -> (usize, usize) {
    let mut deleted = 0;
    let mut read = 0;
    world.catch_up();
    while query::retention(&world.store, world.now)
        .unwrap()
        .due_since
        .is_some()
    {
        let figures = step(world);
        deleted += figures.0;
        read += figures.1;
    }
    (deleted, read)
}

fn logged_sweeps(world: &World) -> Vec<u64> {
    let size = query::log_size(&world.store).unwrap();
    let leaves = query::leaves(&world.store, 0, size as usize).unwrap();
    leaves
        .into_iter()
        .filter_map(|leaf| match leaf.content {
            LeafContent::Swept { records, .. } => Some(records),
            _ => None,
        })
        .collect()
}

/// Three blocks of 3,000 records are spread over 100 hours, in no order. The second shard has
/// stored them before its upgrade, so its first sweep reads them all, in steps that end inside of
/// blocks.
#[test]
fn after_an_import_each_hour_reads_little_more_than_its_due_records() {
    let mut worlds = [without_queues(), without_queues(), with_queues()];
    for world in &mut worlds {
        for block in 0..3 {
            let due = (0..3000).map(|index| (index * 2711 + u32::from(block)) % 6000);
            import(world, block, due);
        }
    }

    assert_eq!(
        rows(&worlds[2], QUEUE).len(),
        6,
        "one for each block and kind"
    );

    worlds[1].adopt();
    for turn in 1..=12 {
        let [old, upgraded, new] = worlds.each_mut().map(|world| {
            world.wait(31 * 60);
            lead(world)
        });
        assert_eq!([upgraded.0, new.0], [old.0; 2], "turn {turn}");
        assert_eq!(old.0 > 0, turn % 2 == 1, "a period is swept once an hour");
        assert_eq!(old.1 > 8000, old.0 > 0);

        // An hour has about 90 records. Those of the current hour are read before they are due.
        let limit = new.0 + 120;
        assert!(new.1 <= limit, "turn {turn}: {new:?}");
        assert_eq!(upgraded.1 <= limit, turn > 1, "turn {turn}: {upgraded:?}");
    }

    let [old, upgraded, new] = &mut worlds;
    for world in [upgraded, new] {
        assert_eq!(rows(world, RECORDS), rows(old, RECORDS));
        assert_eq!(logged_sweeps(world), logged_sweeps(old));
        world.wait(100 * 3600);
        assert_eq!(lead(world).0, rows(old, RECORDS).len());
        assert_eq!(rows(world, QUEUE), []);
    }

    assert_eq!(rows(old, QUEUE), []);
}

/// A record that is already due arrives between two steps of a pass, in a place that the pass has
/// left behind. The pass reads the queue, or fills it, or began before the upgrade.
#[test]
fn a_block_that_arrives_during_a_pass_is_swept_within_an_hour() {
    for adopts_at in 0..3 {
        let mut world = without_queues();
        let adopt = |world: &mut World, stage: u8| {
            if stage == adopts_at {
                world.adopt();
            }
        };
        adopt(&mut world, 0);

        let mut first = world.open("edge-1", 9);
        import(&mut world, 1, (0..4096).map(|_| 0));
        import(&mut world, 2, (0..1000).map(|_| 0));
        import(&mut world, 3, [100_000]);
        adopt(&mut world, 1);

        let (deleted, _) = step(&mut world);
        adopt(&mut world, 2);
        let mut late = Vec::from([1; 3].map(|_| world.record(1, START.minus(DAY * 800).minute())));
        late.retain(|record| record.category == Category::Phone);
        world.append(&mut first, late);
        assert_eq!(deleted + lead(&mut world).0, 5096, "{adopts_at}");

        if adopts_at == 2 {
            // This pass ends by the earlier rules, which notice only the next block.
            import(&mut world, 4, [100_000]);
        }

        world.wait(3600);
        assert_eq!(lead(&mut world).0, 1, "{adopts_at}");
        let left = rows(&world, RECORDS).len();
        world.wait(100_000 * 60);
        assert_eq!((lead(&mut world).0, rows(&world, QUEUE).len()), (left, 0));
    }
}

/// The number of the period's records is the same as at the last pass, but one of them is new and
/// due.
#[test]
fn an_erasure_does_not_hide_an_old_record_from_the_sweep() {
    let mut world = with_queues();
    import(&mut world, 1, [0, 100_000, 100_000]);
    assert_eq!(lead(&mut world).0, 1);
    let shard = world.shard;
    let subject = subject(2);
    world.by("intake-1", CommandBody::EraseSubject { shard, subject });
    import(&mut world, 2, [0]);
    assert_eq!(rows(&world, RECORDS).len(), 2);
    world.wait(3600);
    assert_eq!(lead(&mut world).0, 1);
}

/// The queue is the same whether a subject's records were erased, or a hold has kept them.
#[test]
fn the_queue_shows_neither_an_erasure_nor_a_hold() {
    let mut world = with_queues();
    import(&mut world, 1, (0..40).map(|index| 1000 + index * 7));
    let before = rows(&world, QUEUE);
    hold_first_subject(&mut world, 1);
    for subject in [subject(1), subject(2)] {
        let shard = world.shard;
        world.by("intake-1", CommandBody::EraseSubject { shard, subject });
    }
    assert_eq!(rows(&world, RECORDS).len(), 30);
    assert_eq!(rows(&world, QUEUE), before);
    world.wait(2000 * 60);
    assert_eq!(lead(&mut world).0, 20);
    assert_eq!(query::retention(&world.store, world.now).unwrap().held, 10);
}

/// Holds all records of subject 1, and returns when the hold ends.
fn hold_first_subject(world: &mut World, salt: u8) -> Timestamp {
    let mut hold = order(world, 1, salt);
    hold.scope[0].from = Minute(0);
    place(world, &hold);
    let agreed = agree(world, hold.id(), HoldAction::Place, hold.expires_at);
    assert_matches!(agreed, Outcome::HoldChanged { .. });
    hold.expires_at
}

fn stored(world: &World) -> BTreeMap<Vec<u8>, SealedRecord> {
    rows(world, RECORDS)
        .into_iter()
        .map(|(key, row)| (key, SealedRecord::from_row(&row).unwrap()))
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

    /// No record is deleted before it is due or while it is held. None stays for more than an hour
    /// after it has arrived and is due, or for more than a day after its hold.
    #[test]
    fn records_go_when_they_are_due_whatever_the_order_of_events(
        before_upgrade in proptest::collection::vec(0..3000_u32, 0..30),
        events in proptest::collection::vec((0..9_u8, any::<u8>()), 1..40),
    ) {
        let mut world = without_queues();
        if !before_upgrade.is_empty() {
            import(&mut world, 255, before_upgrade);
        }
        world.adopt();
        let (mut arrived, mut held_until) = (START, Timestamp(0));
        for (number, (kind, value)) in (0_u8..).zip(events) {
            let wide = u32::from(value);
            match kind {
                // Sessions need the keys of the first period.
                0..3 if world.now < START.plus(DAY / 2) => {
                    import(&mut world, number, (0..=wide % 20).map(|index| (index + 1) * wide * wide % 3000));
                    arrived = world.now;
                }
                3 if world.now < START.plus(DAY / 2) => held_until = hold_first_subject(&mut world, number),
                4 => {
                    let (shard, subject) = (world.shard, subject(1 + value % 4));
                    world.by("intake-1", CommandBody::EraseSubject { shard, subject });
                }
                5 => {
                    let next = Change::Policy(policy(2 + u32::from(number), 364 + wide % 3));
                    changes::propose(&mut world, "operator-1", &next);
                    changes::confirm(&mut world, "operator-2", &next);
                }
                6 if value > 200 => world.wait(u64::from(value - 200) * 2 * 86_400),
                _ => world.wait(u64::from(value) * 60),
            }
            world.by("vault-1", CommandBody::Settle);
            let before = stored(&world);
            lead(&mut world);
            let after = stored(&world);
            let terms = query::retention(&world.store, world.now).unwrap().terms.unwrap();
            for (key, record) in before {
                let due = terms.due_at(record.category, record.minute);
                let held_until = if record.subject == subject(1) { held_until } else { Timestamp(0) };
                if after.contains_key(&key) {
                    let latest = due.max(arrived).plus(HOUR).max(held_until.plus(DAY));
                    prop_assert!(world.now < latest, "event {number} left a record that was due at {due}");
                } else {
                    prop_assert!(due.max(held_until) <= world.now, "event {number} deleted a record early");
                }
            }
        }
        check_backup(&world.store);
    }
}

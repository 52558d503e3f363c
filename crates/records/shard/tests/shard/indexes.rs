//! Tests the record index of an ended key period. It must account for every selection that the
//! shard fixes, regardless of what happens to the records later.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::index::{BucketEntry, IndexedSubject, PeriodIndex, ShownRecord};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::retraction::RetractionAction;
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_types::codec::{self, DECODE_LIMIT};
use bailiwick_types::store::{MemoryStore, ReadStore, Table, WriteStore};
use bailiwick_types::{Category, Digest, Minute, RequestId, Role, Timestamp};
use proptest::prelude::*;

use crate::backups::check_backup;
use crate::changes;
use crate::erasures::{erase, first_period, settle};
use crate::replay::run;
use crate::retention::{sweep, write};
use crate::retractions::{act, delete_after, retract};
use crate::world::*;

fn step(world: &mut World) -> bool {
    let due = query::must_index(&world.store, world.now).unwrap();
    match world.by("vault-1", CommandBody::IndexPeriods) {
        Outcome::Swept { deleted: 0, more } => {
            assert_eq!(more, due, "the leader proposes what there is to do");
            more
        }
        other => panic!("{other:?}"),
    }
}

/// Builds all pending indexes, and returns the number of commands that this took.
fn index(world: &mut World) -> usize {
    (0..100).take_while(|_| step(world)).count()
}

fn leaves(world: &World) -> Vec<OpenedLeaf> {
    let size = query::log_size(&world.store).unwrap();
    let mut leaves = Vec::new();
    while (leaves.len() as u64) < size {
        leaves.extend(query::leaves(&world.store, leaves.len() as u64, 1000).unwrap());
    }
    leaves
}

fn indexes(world: &World) -> Vec<PeriodIndex> {
    leaves(world)
        .into_iter()
        .filter_map(|leaf| match leaf.content {
            LeafContent::PeriodIndex(index) => Some(index),
            _ => None,
        })
        .collect()
}

/// Enters a request for all of a subject's records, and returns its id with the selected records.
fn ask(world: &mut World, number: u8, salt: u8) -> (RequestId, BTreeSet<(Minute, u16, u16)>) {
    let mut request = world.request(number, salt);
    request.scope[0].from = Minute(0);
    let (policy, _) = query::shard_info(&world.store)
        .unwrap()
        .unwrap()
        .policy
        .unwrap();
    (request.forum_policy, request.custody_policy) = (policy, policy);

    let id = match world.submit(&request) {
        Outcome::RequestLogged { request, .. } => request,
        other => panic!("{other:?}"),
    };

    let page = query::evidence(&world.store, id, 0, 1000).unwrap();
    let records = page
        .unwrap()
        .records
        .into_iter()
        .map(|record| record.label)
        .map(|label| (label.minute, label.block, label.index));
    (id, records.collect())
}

/// Checks a new selection against all logged indexes, as approvers do. Returns how many of the
/// subject's records the indexes have, and how many of those were erased.
fn compare(world: &mut World, number: u8, salt: u8) -> (usize, usize) {
    let indexes = indexes(world);
    let (id, got) = ask(world, number, salt);
    let size = query::log_size(&world.store).unwrap();
    let mut known = 0;
    let mut gone = 0;

    let root = query::log_root(&world.store, size).unwrap().unwrap();
    for index in indexes.iter().filter(|index| world.now < index.until) {
        let asked = index.subject(subject(number));
        let shown = query::indexed(&world.store, id, &[asked], size)
            .unwrap()
            .expect("shown until something is due")
            .remove(0);
        assert!(
            shown
                .erasures
                .iter()
                .all(|item| item.is_logged((size, &root)))
        );

        let erased: BTreeSet<_> = shown
            .erasures
            .iter()
            .flat_map(|item| &item.entries)
            .collect();
        for record in shown.verify(&asked, index).expect("what the log has") {
            known += 1;
            match record {
                ShownRecord::Kept(item) => {
                    assert!(got.contains(&(item.minute, item.block, item.index)));
                }
                ShownRecord::Erased(entry) => {
                    assert!(erased.contains(entry));
                    gone += 1;
                }
            }
        }
    }

    (known, gone)
}

/// The number of seconds until the first period can be indexed.
const ENDED: u64 = 24 * 3600;

#[test]
fn an_ended_period_gets_an_index_of_each_kind() {
    let mut world = World::governed();
    write(&mut world, &[1, 2, 3], 1);
    assert_eq!(index(&mut world), 0, "the period lasts");

    world.wait(ENDED);
    assert_eq!(index(&mut world), 1);
    let (kid, erase_by) = first_period(&world);
    let built = indexes(&world);
    let said = built
        .iter()
        .map(|index| (index.kid, index.category, index.records));

    let expected = [(kid, Category::Phone, 6), (kid, Category::Ip, 12)];
    assert_eq!(said.collect::<Vec<_>>(), expected);
    assert!(built.iter().all(|index| index.until == erase_by));
    assert_eq!(compare(&mut world, 1, 1), (6, 0));
    assert_eq!(compare(&mut world, 9, 2), (0, 0));
    assert_eq!(index(&mut world), 0, "once");

    // Approvers are shown nothing about subjects that the request does not name, or about indexes
    // that do not exist.
    let (id, _) = ask(&mut world, 1, 3);
    let asked = |number, kid| IndexedSubject {
        kid,
        category: Category::Ip,
        subject: subject(number),
    };

    let size = query::log_size(&world.store).unwrap();
    let show = |asked| query::indexed(&world.store, id, &[asked], size).unwrap();
    assert!(show(asked(1, kid)).is_some());
    assert_eq!(show(asked(2, kid)), None);

    let other = bailiwick_types::KeyId([9; 32]);
    assert_eq!(show(asked(1, other)), None);
}

/// Builds an index with many buckets in several steps. Between the steps, two subjects have their
/// records erased: one whose bucket is already built, and one whose bucket is not.
#[test]
fn records_that_are_erased_while_an_index_is_built_are_explained() {
    let mut world = World::governed();
    let mut session = world.open("edge-1", 1);
    let minute = world.now.minute();
    for _ in 0..7 {
        let records = (0..4096_u16)
            .map(|at| world.record(at as u8, minute))
            .collect();
        world.append(&mut session, records);
    }

    world.now = START.plus(DAY * 30).plus(DAY / 2);
    assert!(step(&mut world));
    let shard = world.shard;
    let mut erased = 0;
    for number in [3, 250] {
        let subject = subject(number);
        match world.by("intake-1", CommandBody::EraseSubject { shard, subject }) {
            Outcome::SubjectErased { erased: gone, .. } => erased += gone,
            other => panic!("{other:?}"),
        }
    }

    assert!(erased > 100, "{erased}");
    assert_eq!(index(&mut world), 1);
    assert!(indexes(&world).iter().all(|index| index.depth == 9));

    // The count includes the erased records.
    let records: u64 = indexes(&world).iter().map(|index| index.records).sum();
    assert_eq!(records, 7 * 4096);

    for number in [3, 250] {
        assert_eq!(compare(&mut world, number, number), (112, 112), "{number}");
    }

    for number in [0, 2, 4, 249, 255] {
        assert_eq!(compare(&mut world, number, number), (112, 0), "{number}");
    }
}

/// A subject with far more records than the others hides only its own bucket.
#[test]
fn a_crowded_bucket_is_not_shown() {
    let mut world = World::governed();
    let mut session = world.open("edge-1", 1);
    let minute = world.now.minute();
    for number in [7, 7, 7, 7, 200] {
        let records = (0..4096).map(|_| world.record(number, minute)).collect();
        world.append(&mut session, records);
    }

    let few = (0..6).map(|_| world.record(90, minute)).collect();
    world.append(&mut session, few);
    world.wait(ENDED);
    index(&mut world);
    assert_eq!(compare(&mut world, 90, 1), (6, 0));

    let indexed: u64 = indexes(&world).iter().map(|index| index.records).sum();
    assert_eq!(indexed, 4096 + 6);
    let built = indexes(&world);
    let mut request = world.request(7, 9);
    request.scope[0].from = Minute(0);
    request.cap = 100_000;
    world.submit(&request);

    let size = query::log_size(&world.store).unwrap();
    for index in built {
        let asked = index.subject(subject(7));
        let shown = query::indexed(&world.store, request.id(), &[asked], size)
            .unwrap()
            .unwrap()
            .remove(0);
        assert_eq!(shown.bucket, [BucketEntry::CROWDED]);
        assert_eq!(shown.verify(&asked, &index), Ok(&[][..]));
    }
}

/// The day's budget ends the deletion within the crowded account, which thus loses its crowd.
#[test]
fn an_index_explains_what_a_retraction_has_deleted_before_its_late_undoing() {
    let mut world = World::governed();
    world.adopt();
    let mut session = world.open("edge-1", 1);
    let minute = world.now.minute();
    for (number, count) in [(90, 6), (7, 4096), (7, 4096), (7, 4096), (7, 4096), (90, 3)] {
        let records = (0..count).map(|_| world.record(number, minute)).collect();
        world.append(&mut session, records);
    }
    let retraction = retract(&mut world, START);
    world.wait(ENDED);
    index(&mut world);

    // The policy keeps records for at least 30 days.
    world.now = START.plus(DAY * 30 + DAY / 8);
    assert_eq!(delete_after(&mut world, 0), 10_000);
    act(&mut world, &retraction, RetractionAction::Undo, &Role::ALL);
    assert_eq!(compare(&mut world, 90, 1), (9, 6));

    let mut request = world.request(7, 9);
    request.scope[0].from = Minute(0);
    request.cap = 100_000;
    let outcome = world.submit(&request);
    assert_matches!(outcome, Outcome::RequestLogged { count: 6390, .. });

    let size = query::log_size(&world.store).unwrap();
    for index in indexes(&world) {
        let asked = index.subject(subject(7));
        let shown = query::indexed(&world.store, request.id(), &[asked], size).unwrap();
        assert_eq!(shown.unwrap()[0].verify(&asked, &index), Ok(&[][..]));
    }
    check_backup(&world.store);
}

/// Encodes a subject's row that has so many entries that no erasure fits in it:
/// `count u64 | entries | 0 u64`.
fn nearly_full_row() -> Vec<u8> {
    let entry = codec::encode(&Digest([7; 32])).unwrap();
    // Both counts take 16 bytes, and an erasure of four records takes over 190.
    let count = (DECODE_LIMIT - 80) / entry.len();
    let mut row = codec::encode(&(count as u64)).unwrap();
    row.extend_from_slice(&entry.repeat(count));
    row.extend_from_slice(&[0; 8]);
    row
}

/// A committed command must not fail on an oversized row, or every replica would stop at every
/// start. The row is written directly to the store, because filling it would take a quarter of a
/// million records.
#[test]
fn an_erasure_that_overfills_its_row_is_applied_and_hides_its_bucket() {
    const ERASED_ADDRESSES: Table = Table::of_period(45, 1);
    let mut world = World::governed();
    write(&mut world, &[1], 1);
    world.wait(ENDED);
    assert_eq!(index(&mut world), 1);

    let built = indexes(&world);
    let of = |category: Category| {
        built
            .iter()
            .find(|built_index| built_index.category == category)
            .unwrap()
    };
    let addresses = of(Category::Ip);

    let phones = of(Category::Phone);
    let shard = world.shard;
    let subject = subject(1);
    let bucket = addresses.bucket_of(&subject).to_be_bytes();
    let key = [&bucket[..], &addresses.subject(subject).owner().0[..]].concat();
    let full = nearly_full_row();
    world.store.put(ERASED_ADDRESSES, &key, &full).unwrap();

    // The policy keeps records for at least 30 days.
    world.now = START.plus(DAY * 30 + DAY / 8);
    let outcome = world.by("intake-1", CommandBody::EraseSubject { shard, subject });
    assert_matches!(outcome, Outcome::SubjectErased { erased: 6, .. });

    let row = world.store.get(ERASED_ADDRESSES, &key).unwrap().unwrap();
    assert_eq!(row.len(), 16, "no entries and no erasures");

    // The index of phone numbers has its own row, and can still account for the erased records.
    let (id, _) = ask(&mut world, 1, 1);
    let size = query::log_size(&world.store).unwrap();
    let is_shown = |index: &PeriodIndex| {
        query::indexed(&world.store, id, &[index.subject(subject)], size)
            .unwrap()
            .is_some()
    };
    assert_eq!((is_shown(addresses), is_shown(phones)), (false, true));
}

/// An index is dropped as soon as a sweep deletes one of its records, and is not built again. Its
/// remaining rows are deleted with its period.
#[test]
fn an_index_is_over_when_its_records_are_due() {
    let mut world = World::governed();
    write(&mut world, &[1, 2], 1);
    world.wait(ENDED);
    assert_eq!(index(&mut world), 1);

    // From now on IP addresses are kept for 30 days instead of a year, phone numbers for 60.
    let effect = changes::change(&mut world, &Change::Policy(policy(2, 30)));
    world.now = effect;
    world.by("vault-1", CommandBody::Settle);

    let due = first_period(&world);
    world.now = START.plus(DAY * 30).plus(std::time::Duration::from_mins(2));
    assert!(world.now < due.1);
    assert_eq!(sweep(&mut world), 8);

    let (id, _) = ask(&mut world, 1, 1);
    let size = query::log_size(&world.store).unwrap();
    let show = |category| {
        let asked = IndexedSubject {
            kid: due.0,
            category,
            subject: subject(1),
        };
        query::indexed(&world.store, id, &[asked], size)
            .unwrap()
            .is_some()
    };

    assert_eq!((show(Category::Ip), show(Category::Phone)), (false, true));
    assert_eq!(index(&mut world), 0);

    world.now = due.1.plus(DAY * 2);
    settle(&mut world);
    for number in 1..=3 {
        erase(&mut world, due, bailiwick_types::Role::Workflow, number);
    }

    settle(&mut world);
    let tables = world.store.tables().unwrap();
    assert!(!tables.iter().any(|table| table.period == 1), "{tables:?}");
}

/// Applies one random event: a wait of up to 255 times `unit` seconds, an erasure, a sweep or a
/// step of indexing.
fn event(world: &mut World, unit: u64, (kind, a, b): (u8, u8, u8)) {
    let number = 1 + a % 4;
    match kind {
        0 | 1 => world.wait(u64::from(b) * unit),
        2 => {
            let shard = world.shard;
            let subject = subject(number);
            world.by("intake-1", CommandBody::EraseSubject { shard, subject });
        }
        3 => drop(world.by("vault-1", CommandBody::SweepAndLog)),
        _ => drop(step(world)),
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

    /// An honest selection never appears incomplete, and a second replica ends up with the same
    /// rows.
    #[test]
    fn an_honest_list_passes_whatever_the_order_of_events(
        is_erasable in any::<bool>(),
        events in proptest::collection::vec((0..7u8, any::<u8>(), any::<u8>()), 1..40),
    ) {
        let mut world = World::governed();
        write(&mut world, &[1, 2, 3, 4], 1);
        world.wait(3600);
        write(&mut world, &[1, 2], 2);
        if is_erasable {
            // No records can be erased before this time, because the policy keeps them for at least
            // 30 days.
            world.now = START.plus(DAY * 30 + DAY / 8);
        }
        let unit = if is_erasable { 60 } else { 3600 };
        for event_of in events {
            event(&mut world, unit, event_of);
        }
        let before: Timestamp = world.now;
        for number in 1..=4 {
            compare(&mut world, number, number);
        }
        prop_assert_eq!(world.now, before);
        let mut replica = MemoryStore::default();
        run(&mut replica, &world.history);
        check_backup(&replica);
        prop_assert_eq!(replica, world.store);
    }
}

//! Tests the limits from docs/reference/limits.md that a shard enforces. Exceeding one must give a
//! rejection with a clear message. State that would take thousands of commands to build is written
//! directly to the store.

use std::assert_matches;

use bailiwick_shard::rejection::{ChangeRejection, HoldRejection, RequestRejection};
use bailiwick_shard::{AuthorityRow, CommandBody, Feature, Outcome, Rejection};
use bailiwick_types::store::{ReadStore, Table, WriteStore};
use bailiwick_types::{ClusterId, Digest, Name, ShardId, Timestamp, codec};
use serde::{Deserialize, Serialize};

use crate::changes::{enrolment, entry, propose};
use crate::compat::version_before;
use crate::holds::{order, place};
use crate::world::*;

const STATE: Table = Table::new(1);
const ORDERS: Table = Table::new(34);
const AUTHORITIES: Table = Table::new(71);
const HOLD_ENDS: Table = Table::new(74);

/// A copy of the layout of the shard's state row.
#[derive(Serialize, Deserialize)]
struct StateRow {
    cluster: ClusterId,
    shard: ShardId,
    origin: String,
    policy: Option<(Digest, u32)>,
    frozen: Option<(String, Name)>,
    last_stamp: Timestamp,
    records: u64,
    phones: u64,
    sessions: u32,
    requests: u32,
    open_requests: u32,
    leaves: u64,
    certificates: u32,
    periods: u32,
    remembered: (u64, u64),
}

fn have_open(world: &mut World, requests: u32) {
    let row = world.store.get(STATE, &[]).unwrap().expect("a shard");
    let mut state: StateRow = codec::decode(&row).unwrap();
    state.open_requests = requests;
    let row = codec::encode(&state).unwrap();
    world.store.put(STATE, &[], &row).unwrap();
}

#[test]
fn a_jurisdiction_has_at_most_20_000_open_requests() {
    const LIMIT: u32 = 20_000;
    let mut world = World::ready();
    have_open(&mut world, LIMIT - 1);

    let last = world.request(1, 1);
    let outcome = world.submit(&last);
    assert_matches!(outcome, Outcome::RequestLogged { .. });

    have_open(&mut world, LIMIT);
    let one_more = world.request(1, 2);
    let refused = RequestRejection::TooManyOpen { limit: LIMIT };
    assert_eq!(
        world.submit(&one_more),
        Outcome::Rejected(Rejection::Request(refused))
    );
}

#[test]
fn at_most_4_096_requests_share_a_reference() {
    const LIMIT: usize = 4_096;
    let is_logged = |outcome| matches!(outcome, Outcome::RequestLogged { .. });
    let mut world = World::ready();
    let first = world.request(1, 1);
    assert!(is_logged(world.submit(&first)));

    let (mut key, id) = world.store.last(ORDERS).unwrap().expect("its case");
    for number in 2..LIMIT as u32 {
        key[32..].copy_from_slice(&(u32::MAX - number).to_be_bytes());
        world.store.put(ORDERS, &key, &id).unwrap();
    }

    let mut older = world.clone();
    world.adopt();
    older.adopt_version(version_before(Feature::ReferenceLimit));

    let last = world.request(2, 1);
    let one_more = world.request(3, 1);
    assert!(is_logged(world.submit(&last)));

    let refused = RequestRejection::TooManyWithReference { limit: LIMIT };
    assert_eq!(
        world.submit(&one_more),
        Outcome::Rejected(Rejection::Request(refused))
    );
    assert!(is_logged(world.submit(&last)), "the same one again");

    let of_another_case = world.request(3, 2);
    assert!(is_logged(world.submit(&of_another_case)));
    assert!(is_logged(older.submit(&last)) && is_logged(older.submit(&one_more)));
}

#[test]
fn a_jurisdiction_has_at_most_10_000_open_holds() {
    const LIMIT: usize = 10_000;
    let mut world = World::governed();
    for number in 1..LIMIT {
        // These placeholder holds end at the latest possible time, so they never expire.
        let mut key = [u8::MAX; 40];
        key[32..].copy_from_slice(&number.to_be_bytes());
        world.store.put(HOLD_ENDS, &key, &[]).unwrap();
    }

    let last = order(&world, 1, 1);
    let outcome = place(&mut world, &last);
    assert_matches!(outcome, Outcome::HoldChanged { .. });

    let one_more = order(&world, 1, 2);
    let refused = HoldRejection::TooMany { limit: LIMIT };
    assert_eq!(
        place(&mut world, &one_more),
        Outcome::Rejected(Rejection::Hold(refused))
    );
}

/// With `--nocapture`, this test prints how long the check of a change takes in a full register.
#[test]
#[allow(clippy::print_stdout, reason = "it reports a measurement")]
fn a_jurisdiction_has_at_most_65_536_authorities() {
    let earlier = version_before(Feature::LargeRegisters);
    for (version, limit) in [
        (earlier, 4_096),
        (Feature::LargeRegisters.version(), 65_536),
    ] {
        let mut world = World::governed();
        world.adopt_version(version);
        let mut row = AuthorityRow {
            entry: entry("court", "clara"),
            callback: None,
            proposed_by: name("operator-1"),
            confirmed_by: name("operator-2"),
            since: world.now,
        };

        let mut add = |world: &mut World, number: usize| {
            row.entry.name = name(&format!("court-{number}"));
            let key = row.entry.name.as_str().as_bytes();
            let stored = codec::encode(&row).unwrap();
            world.store.put(AUTHORITIES, key, &stored).unwrap();
            row.entry.keys.clear();
            row.entry.officers.clear();
        };

        // The first row has the keys, and is the last by name.
        for number in [9_999_999].into_iter().chain(2..limit) {
            add(&mut world, number);
        }

        let refusal = |world: &mut World, authority: &str, officer: &str| {
            let change = enrolment(world, &entry(authority, officer));
            match propose(world, "operator-1", &change) {
                Outcome::Rejected(Rejection::Change(ChangeRejection::Entry { reason })) => reason,
                Outcome::ChangeProposed { .. } => String::new(),
                other => panic!("{other:?}"),
            }
        };

        let start = std::time::Instant::now();
        assert_eq!(refusal(&mut world, "last", "clemens"), "");
        println!("{limit} authorities: {:?}", start.elapsed());
        assert!(refusal(&mut world, "thief", "clara").contains("appears twice"));

        add(&mut world, 1);
        assert!(refusal(&mut world, "one-more", "carl").contains("more than a register may have"));
        assert_eq!(refusal(&mut world, "court-7", "carl"), "");
    }
}

#[test]
fn at_most_256_small_changes_wait() {
    let earlier = version_before(Feature::LargeRegisters);
    let newest = Feature::LargeRegisters.version();
    for (version, officers, limit) in [(earlier, 1, 32), (newest, 1, 256), (newest, 256, 32)] {
        let mut world = World::governed();
        world.adopt_version(version);
        let mut new = entry("court", "clara");
        let first = new.officers.remove(0);
        for number in 0..officers {
            let mut officer = first.clone();
            officer.name = name(&format!("{number:064}"));
            officer.key.0[0] = number as u8;
            new.officers.push(officer);
        }

        for number in 0..=limit {
            new.name = name(&format!("court-{number}"));
            let change = enrolment(&world, &new);
            let outcome = propose(&mut world, "operator-1", &change);
            let full = Outcome::Rejected(Rejection::Change(ChangeRejection::TooMany { limit }));
            assert_eq!(outcome == full, number == limit, "{number}: {outcome:?}");
        }
    }
}

#[test]
fn a_reason_has_1_to_1024_bytes() {
    let mut world = World::ready();
    let mut freeze = |bytes| {
        let reason = "x".repeat(bytes);
        world.by("operator", CommandBody::Freeze { reason })
    };

    for bytes in [0, 1025] {
        let Outcome::Rejected(rejection) = freeze(bytes) else {
            panic!("{bytes} bytes were accepted");
        };
        assert_eq!(rejection.to_string(), "reason: must have 1 to 1024 bytes");
    }

    assert_eq!(freeze(1024), Outcome::Accepted);
}

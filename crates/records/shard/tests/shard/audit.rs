//! Tests the one-pass audit of a snapshot: it reports the shard's facts correctly, and detects
//! missing rows.

use bailiwick_shard::audit::{AuditError, RowId, ShardAudit, ShardFacts, row_id};
use bailiwick_shard::query;
use bailiwick_types::Digest;
use bailiwick_types::store::{ALL_KEYS, ReadStore, Table};

use crate::holds::{order, place};
use crate::world::World;

type Rows = Vec<(Table, Vec<u8>, Vec<u8>)>;

fn rows(world: &World) -> Rows {
    let mut rows = Rows::new();
    for table in world.store.tables().unwrap() {
        let all = world.store.scan(table, ALL_KEYS, usize::MAX);
        rows.extend(
            all.unwrap()
                .into_iter()
                .map(|(key, value)| (table, key, value)),
        );
    }
    rows
}

fn audit(rows: &Rows, size: u64) -> Result<ShardFacts, AuditError> {
    let mut audit = ShardAudit::new(size);
    for (table, key, value) in rows {
        audit.take(*table, key, value)?;
    }
    audit.finish()
}

fn story() -> World {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 4);
    world.append(&mut session, records);
    let id = world.submitted(1, 1);
    world.approve(id);
    world
}

#[test]
fn the_facts_are_those_of_the_store() {
    let world = story();
    let info = query::shard_info(&world.store).unwrap().unwrap();
    for size in 0..=info.leaves + 1 {
        let facts = audit(&rows(&world), size).unwrap();
        assert_eq!(
            facts.root_then,
            query::log_root(&world.store, size).unwrap()
        );
        assert_eq!(
            Some(facts.root),
            query::log_root(&world.store, info.leaves).unwrap()
        );
        assert_eq!((facts.cluster, facts.shard), (info.cluster, info.shard));
        assert_eq!((facts.leaves, facts.records), (info.leaves, 4));
        assert_eq!(facts.origin, info.origin);

        let approvers = bailiwick_shard::rosters::approver_count(&world.store).unwrap();
        assert_eq!((facts.approvers, approvers), (6, 6));
    }
}

#[test]
fn a_missing_leaf_and_a_missing_state_show() {
    let whole = rows(&story());
    let mut gaps = 0;
    for at in 0..whole.len() {
        let mut less = whole.clone();
        less.remove(at);
        match audit(&less, 0) {
            Err(AuditError::Gap { .. } | AuditError::Leaves { .. }) => gaps += 1,
            Err(AuditError::NoState) | Ok(_) => {}
            Err(other) => panic!("{other}"),
        }
    }
    let leaves = audit(&whole, 0).unwrap().leaves;
    assert_eq!(gaps, leaves, "every leaf's absence shows");
    let stateless: Rows = whole.into_iter().filter(|row| row.0.kind != 1).collect();
    assert_eq!(audit(&stateless, 0), Err(AuditError::NoState));
}

#[test]
fn each_record_request_and_hold_has_exactly_one_row_with_its_id() {
    let mut world = World::governed();
    world.adopt();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 2);
    world.append(&mut session, records.clone());

    let request = world.submitted(1, 1);
    let hold = order(&world, 1, 2);
    place(&mut world, &hold);

    let ids: Vec<_> = rows(&world)
        .iter()
        .filter_map(|(table, key, _)| row_id(*table, key))
        .collect();
    let expected = [
        RowId::Record(records[0].record),
        RowId::Record(records[1].record),
        RowId::Request(Digest(request.0)),
        RowId::Hold(Digest(hold.id().0)),
    ];
    assert_eq!(ids.len(), expected.len(), "{ids:?}");
    assert!(expected.iter().all(|id| ids.contains(id)), "{ids:?}");
}

//! Tests that a shard's head tells its own later states from forked ones.

use bailiwick_shard::history::{Fit, Head, TABLES};
use bailiwick_shard::{CommandBody, Outcome};
use bailiwick_types::store::{ReadStore, WriteStore};

use crate::world::*;

/// Compares the second shard with the head of the first, from the declared tables alone.
fn fit(earlier: &World, later: &World) -> Fit {
    let mut store = later.store.clone();
    for table in store.tables().unwrap() {
        if !TABLES.contains(&table) {
            store.drop_table(table).unwrap();
        }
    }
    Head::read(&earlier.store).unwrap().compare(&store).unwrap()
}

#[test]
fn a_fork_shows_in_the_log_or_in_the_blocks() {
    let mut common = World::ready();
    common.adopt();
    common.by("vault-1", CommandBody::CountBlocks);

    let session = common.open("edge-1", 1);
    let with_block = |subject| {
        let mut world = common.clone();
        let records = world.records_of(subject, 1);
        world.append(&mut session.clone(), records);
        world
    };

    let with_leaf = |number: u8| {
        let mut world = common.clone();
        let case = format!("2026/{number}");
        let outcome = world.by("intake-1", CommandBody::LogLookups { case, accounts: 1 });
        assert_eq!(outcome, Outcome::Accepted);
        world
    };

    for (first, second) in [(with_block(1), with_block(2)), (with_leaf(1), with_leaf(2))] {
        assert_eq!(fit(&common, &first), Fit::Continues);
        assert_eq!(fit(&first, &first), Fit::Continues);
        assert_eq!(fit(&first, &common), Fit::Shorter);
        assert_eq!(fit(&first, &second), Fit::Contradicts);
    }

    let mut restarted = common.clone();
    let reason = "restored".to_owned();
    let outcome = restarted.by("operator", CommandBody::BeginAnew { reason });
    assert_eq!(outcome, Outcome::Accepted);
    assert_eq!(fit(&common, &restarted), Fit::Continues);
    assert_eq!(fit(&restarted, &common), Fit::Shorter);
    assert_eq!(fit(&with_block(1), &restarted), Fit::Shorter);
    assert_eq!(fit(&World::blank(), &common), Fit::Continues);
    assert_eq!(fit(&common, &World::blank()), Fit::Shorter);
}

//! Tests the audit log: every step is a leaf, and its proofs verify.

use bailiwick_envelope::leaf::LeafKind;
use bailiwick_shard::tiles::log_tile;
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_tlog::tiles::{TILE_WIDTH, bundle_entries};
use bailiwick_tlog::{Tile, TileKind, leaf_hash, verify_consistency, verify_inclusion};
use bailiwick_types::store::{Table, WriteStore};

use crate::world::*;

const LEAVES: Table = Table::new(40);

#[test]
fn every_leaf_is_proven_and_every_size_extends_the_smaller_ones() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 4);
    world.append(&mut session, records);

    let id = world.submitted(1, 1);
    world.approve(id);
    let size = query::log_size(&world.store).unwrap();
    let leaves = query::leaves(&world.store, 0, 1000).unwrap();
    assert_eq!(leaves.len() as u64, size);

    let kinds: Vec<_> = leaves
        .iter()
        .map(|leaf| leaf.content.kind().as_str())
        .collect();
    let expected = [
        "genesis",
        "enrolment",
        "enrolment",
        "enrolment",
        "enrolment",
        "certificate",
        "request",
        "selection",
        "decision",
        "decision",
        "decision",
        "decision",
    ];
    assert_eq!(kinds, expected);

    let root = query::log_root(&world.store, size).unwrap().unwrap();
    for (index, leaf) in (0..).zip(&leaves) {
        let proof = query::prove_inclusion(&world.store, index, size)
            .unwrap()
            .unwrap();
        verify_inclusion(&leaf_hash(&leaf.data()), index, size, &root, &proof).unwrap();
    }

    for old in 1..=size {
        let old_root = query::log_root(&world.store, old).unwrap().unwrap();
        let proof = query::prove_consistency(&world.store, old, size)
            .unwrap()
            .unwrap();
        verify_consistency(old, &old_root, size, &root, &proof).unwrap();
    }

    assert_eq!(query::log_root(&world.store, size + 1).unwrap(), None);
    assert_eq!(
        query::prove_inclusion(&world.store, size, size).unwrap(),
        None
    );
    assert_eq!(
        query::prove_consistency(&world.store, size + 1, size).unwrap(),
        None
    );
}

/// A replica that lacks a block has a different log from the next request on, whichever subject
/// that request is about. Blocks are counted only after the `CountBlocks` command.
#[test]
fn replicas_that_differ_in_a_block_have_different_logs() {
    let mut world = World::ready();
    assert!(!query::counts_blocks(&world.store).unwrap());
    for _ in 0..2 {
        let begun = world.by("vault-1", CommandBody::CountBlocks);
        assert_eq!(begun, Outcome::Accepted);
    }

    let mut session = world.open("edge-1", 1);
    let of_one = world.records_of(1, 4);
    world.append(&mut session, of_one);

    let mut lacking = world.store.clone();
    let of_another = world.records_of(2, 1);
    world.append(&mut session, of_another);

    let request = world.request(1, 1);
    let command = world.command("intake-1", world.entering(request.clone()));
    bailiwick_shard::apply(&mut lacking, world.now, &command).unwrap();
    world.apply(command);

    let size = query::log_size(&world.store).unwrap();
    assert_eq!(query::log_size(&lacking).unwrap(), size);
    let frozen = [&world.store, &lacking].map(|store| {
        let selection = query::frozen_selection(store, request.id()).unwrap();
        (selection.unwrap(), query::log_root(store, size).unwrap())
    });
    assert_eq!(frozen[0].0, frozen[1].0, "the request is about the first");
    assert_ne!(frozen[0].1, frozen[1].1);

    // No new `Stored` leaf is logged if no block has arrived since the last one.
    world.submitted(1, 2);
    let kinds: Vec<LeafKind> = query::leaves(&world.store, size - 3, 1000)
        .unwrap()
        .iter()
        .map(|leaf| leaf.content.kind())
        .collect();
    let [stored, request, selection] = [LeafKind::Stored, LeafKind::Request, LeafKind::Selection];
    assert_eq!(kinds, [stored, request, selection, request, selection]);
}

#[test]
fn tiles_have_the_leaves_and_hashes_of_the_log_and_end_with_it() {
    let mut world = World::ready();
    let size = TILE_WIDTH + 3;
    while query::log_size(&world.store).unwrap() < size {
        let reason = "a drill".to_owned();
        world.by("operator", CommandBody::Freeze { reason });
        if query::log_size(&world.store).unwrap() < size {
            world.by("operator", CommandBody::Unfreeze);
        }
    }

    let read = |tile| log_tile(&world.store, tile).unwrap();
    for (index, width) in [(0, TILE_WIDTH), (0, 5), (1, 3)] {
        let leaves = query::leaves(&world.store, index * TILE_WIDTH, width as usize).unwrap();
        let data = Vec::from_iter(leaves.iter().map(|leaf| leaf.data()));
        let entries = Tile::new(TileKind::Entries, index, width).unwrap();
        let bundle = read(entries).unwrap();
        assert_eq!(bundle_entries(entries, &bundle).unwrap(), data);

        let hashes = Tile::new(TileKind::Hashes { level: 0 }, index, width).unwrap();
        let expected = data.iter().flat_map(|data| leaf_hash(data));
        assert_eq!(read(hashes), Some(expected.collect()));
    }

    let top = |width| Tile::new(TileKind::Hashes { level: 1 }, 0, width).unwrap();
    let root = query::log_root(&world.store, TILE_WIDTH).unwrap().unwrap();
    assert_eq!(read(top(1)), Some(root.to_vec()));
    assert_eq!(read(top(2)), None);
    assert_eq!(read(Tile::new(TileKind::Entries, 1, 4).unwrap()), None);
}

#[test]
fn a_tile_with_a_damaged_or_missing_leaf_is_an_error() {
    let mut store = World::ready().store;
    let size = query::log_size(&store).unwrap();
    let tile = Tile::new(TileKind::Entries, 0, size).unwrap();
    let key = 2u64.to_be_bytes();

    store.put(LEAVES, &key, b"no leaf").unwrap();
    let damaged = format!("table {LEAVES}: a row is missing or does not decode");
    assert_eq!(log_tile(&store, tile).unwrap_err().0, damaged);

    store.delete(LEAVES, &key).unwrap();
    let missing = format!("log: leaves of {tile} are missing");
    assert_eq!(log_tile(&store, tile).unwrap_err().0, missing);
}

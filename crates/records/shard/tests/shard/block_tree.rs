//! Tests the proofs that the audit log covered a block by a given time.

use bailiwick_envelope::coverage::BlocksRoot;
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_types::{Digest, SessionId, Timestamp};

use crate::partitions::{Trio, subject_in};
use crate::world::*;

/// A block's session, number and the hash of its manifest.
type Block = (SessionId, u16, Digest);

fn store_block(world: &mut World, session: &mut Session, subject: u8) -> Block {
    let number = session.next;
    let records = world.records_of(subject, 1);
    world.append(session, records);
    (session.sid, number, session.previous)
}

/// Returns whether the log of `home` had a root by `until` under which `group` proves the block.
fn is_covered(home: &World, group: &World, (sid, block, hash): Block, until: Timestamp) -> bool {
    let partition = group.shard.partition;
    let size = query::log_size(&home.store).unwrap();
    let Some(proven) = query::blocks_root(&home.store, partition, until, size).unwrap() else {
        return false;
    };
    assert!(proven.leaf.logged_at <= until);
    let root = BlocksRoot::in_leaf(&proven.leaf.content, partition).unwrap();
    let proof = query::prove_block(&group.store, &sid, block, root.size).unwrap();
    proof.is_some_and(|proof| {
        assert!(!root.covers(&Digest::default(), &proof));
        root.covers(&hash, &proof)
    })
}

fn maintain(world: &mut World) {
    for _ in 0..2 {
        if query::must_cover_blocks(&world.store, world.now).unwrap() {
            let outcome = world.by("vault-1", CommandBody::CountBlocks);
            assert_eq!(outcome, Outcome::Accepted);
        }
    }
    assert!(!query::must_cover_blocks(&world.store, world.now).unwrap());
}

#[test]
fn the_log_covers_old_and_new_blocks_within_ten_minutes_and_never_earlier() {
    let mut world = World::ready();
    world.by("vault-1", CommandBody::CountBlocks);
    let mut session = world.open("edge-1", 1);
    let old = store_block(&mut world, &mut session, 1);
    world.adopt();

    let new = store_block(&mut world, &mut session, 1);
    maintain(&mut world);
    assert!(!is_covered(&world, &world, new, world.now));

    world.wait(10 * 60);
    maintain(&mut world);
    let issued_at = world.now;
    world.wait(1);

    let mut session = world.open("edge-1", 2);
    let planted = store_block(&mut world, &mut session, 2);
    world.submitted(2, 1);

    for (block, is_earlier) in [(old, true), (new, true), (planted, false)] {
        assert_eq!(is_covered(&world, &world, block, issued_at), is_earlier);
        assert!(is_covered(&world, &world, block, world.now));
    }

    let beyond = query::prove_block(&world.store, &new.0, new.1, 4).unwrap();
    assert!(beyond.is_none(), "the tree has each block once");
}

#[test]
fn another_partitions_block_is_covered_once_the_home_log_has_its_root() {
    let mut trio = Trio::new();
    let mut session = trio.groups[1].open("edge-1", 1);
    let first = store_block(&mut trio.groups[1], &mut session, subject_in(1));
    let request = trio.request(&[1]);
    let parted = trio.parted(&request, &[1]);
    trio.submit(&parted);
    let second = store_block(&mut trio.groups[1], &mut session, subject_in(1));
    let [home, partition, _] = &trio.groups;
    assert!(is_covered(home, partition, first, home.now));
    assert!(!is_covered(home, partition, second, home.now));
    assert!(!is_covered(home, partition, first, Timestamp(0)));
}

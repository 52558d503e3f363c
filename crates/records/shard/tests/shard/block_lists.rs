//! Tests the command that stores several blocks in one Raft entry.

use std::assert_matches;

use bailiwick_envelope::block::SealedBlock;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::rank::Rank;
use bailiwick_shard::ownership::{CommandOwner, owner_of_command};
use bailiwick_shard::rejection::BlockRejection;
use bailiwick_shard::{
    BlockStored, CONTENT_BYTES, Command, CommandBody, Feature, ListedBlock, Outcome, Rejection,
    query,
};
use bailiwick_types::limits::ENTRY_BLOCKS;

use crate::cost::CountingStore;
use crate::world::*;

const TAG: NumberTag = NumberTag([1, 0, 5, 6]);
const RANK: [u8; Rank::BYTES] = [3; Rank::BYTES];

fn listed(block: &SealedBlock) -> ListedBlock {
    let count = block.records.len();
    ListedBlock {
        wire: block.to_wire().into(),
        contents: vec![7; count * CONTENT_BYTES].into(),
        numbers: TAG.0.repeat(count).into(),
        ranks: RANK.repeat(count).into(),
    }
}

/// Returns the earlier command that has the same content as [`listed`].
fn alone(block: &SealedBlock) -> CommandBody {
    let count = block.records.len();
    CommandBody::AppendRanked {
        block: block.to_wire().into(),
        contents: vec![7; count * CONTENT_BYTES].into(),
        numbers: vec![TAG; count],
        ranks: vec![Rank::from_bytes(&RANK); count],
    }
}

fn list(blocks: &[SealedBlock]) -> CommandBody {
    CommandBody::AppendBlocks(blocks.iter().map(listed).collect())
}

fn results(world: &mut World, body: CommandBody) -> Vec<Result<BlockStored, Rejection>> {
    match world.by("edge-1", body) {
        Outcome::BlocksStored(results) => results,
        other => panic!("{other:?}"),
    }
}

/// Opens `count` sessions, and seals a block of three records in each.
fn first_blocks(world: &mut World, subject_number: u8, count: u8) -> Vec<SealedBlock> {
    let seal = |nonce| {
        let session = world.open("edge-1", nonce);
        let records = world.records_of(subject_number, 3);
        session.block(world.now, records)
    };
    (1..=count).map(seal).collect()
}

fn adopted_world() -> World {
    let mut world = World::ready();
    world.adopt();
    world
}

fn stored_records(world: &World) -> u64 {
    query::shard_info(&world.store).unwrap().unwrap().records
}

pub fn history() -> World {
    let mut world = adopted_world();
    let blocks = first_blocks(&mut world, 1, 2);
    results(&mut world, list(&blocks));
    world
}

#[test]
fn a_list_writes_the_same_rows_as_its_blocks_one_by_one() {
    let mut world = adopted_world();
    let mut blocks = first_blocks(&mut world, 1, 2);

    // The last block repeats a record of the first.
    let mut records = world.records_of(1, 1);
    records.push(blocks[0].records[1].clone());
    blocks.push(world.open("edge-1", 3).block(world.now, records));

    let mut singly = world.clone();
    for block in &blocks {
        singly.by("edge-1", alone(block));
    }

    assert_eq!(list(&blocks).version(), Feature::BlockLists.version());
    let expected = [vec![], vec![], vec![1]].map(|duplicates| Ok(BlockStored { duplicates }));
    assert_eq!(results(&mut world, list(&blocks)), expected);
    assert_eq!(stored_records(&world), 7);
    assert_eq!(world.store, singly.store);

    // The reply was lost, so the edge sends the same list again.
    assert_eq!(results(&mut world, list(&blocks)), expected);
    assert_eq!(world.store, singly.store);
}

#[test]
fn a_rejected_block_changes_nothing_and_does_not_fail_its_neighbours() {
    let mut world = adopted_world();
    let mut blocks = first_blocks(&mut world, 1, 5);
    let mut expected = world.clone();
    results(&mut expected, list(&[blocks[1].clone(), blocks[4].clone()]));

    blocks[0].signature = blocks[1].signature;
    blocks[2].records[0].ciphertext[0] ^= 1;
    let mut sent: Vec<ListedBlock> = blocks.iter().map(listed).collect();
    sent[3].ranks = vec![3; 3 * Rank::BYTES + 1].into();

    let mixed = results(&mut world, CommandBody::AppendBlocks(sent));
    assert_matches!(
        mixed[..],
        [
            Err(Rejection::Block(BlockRejection::Signature)),
            Ok(_),
            Err(Rejection::Block(BlockRejection::Root)),
            Err(Rejection::Block(BlockRejection::Malformed { .. })),
            Ok(_),
        ],
        "{mixed:?}"
    );
    assert_eq!(world.store, expected.store);

    // A list without an acceptable block does not even move the log time.
    world.wait(1);
    assert!(results(&mut world, list(&blocks[..1]))[0].is_err());
    assert_eq!(world.store, expected.store);
}

#[test]
fn an_empty_or_overlong_list_is_malformed() {
    let mut world = adopted_world();
    let block = first_blocks(&mut world, 1, 1).remove(0);
    for count in [0, ENTRY_BLOCKS + 1] {
        let outcome = world.by("edge-1", list(&vec![block.clone(); count]));
        assert_eq!(outcome, Outcome::Rejected(Rejection::Malformed));
    }
    assert_eq!(stored_records(&world), 0);
    let most = results(&mut world, list(&vec![block; ENTRY_BLOCKS]));
    assert_eq!((most.len(), stored_records(&world)), (ENTRY_BLOCKS, 3));
}

#[test]
fn a_further_partition_logs_each_block_of_a_list() {
    let home = World::partitioned(2);
    let mut world = World::further(&home, 1);
    let number = (1..).find(|number| partition_of(&subject(*number), 2) == 1);
    let blocks = first_blocks(&mut world, number.unwrap(), 2);
    let before = query::log_size(&world.store).unwrap();
    assert!(results(&mut world, list(&blocks)).iter().all(Result::is_ok));
    assert_eq!(query::log_size(&world.store).unwrap(), before + 2);
}

/// The check of a data folder must find every session, and a vault that lacks space must recognise
/// the command as new records.
#[test]
fn readers_of_the_log_see_the_blocks_of_a_list() {
    let mut world = adopted_world();
    let blocks = first_blocks(&mut world, 1, 2);
    let command = world.command("edge-1", list(&blocks));
    let sessions = blocks.iter().map(|block| block.manifest.sid).collect();
    assert_eq!(owner_of_command(&command), CommandOwner::Blocks(sessions));
    assert!(Command::has_blocks(&command));
    assert!(Command::has_blocks(
        &world.command("edge-1", alone(&blocks[0]))
    ));
    assert!(!Command::has_blocks(
        &world.command("vault-1", CommandBody::PassTime)
    ));
}

#[test]
fn a_list_reads_the_shards_state_and_version_once() {
    let mut world = adopted_world();
    let blocks = first_blocks(&mut world, 1, 2);
    let mut reads = |bodies: Vec<CommandBody>| {
        let mut store = CountingStore {
            inner: world.store.clone(),
            ..CountingStore::default()
        };
        for body in bodies {
            let command = world.command("edge-1", body);
            bailiwick_shard::apply(&mut store, world.now, &command).unwrap();
        }

        store.gets.get()
    };

    let singly = reads(blocks.iter().map(alone).collect());

    // The third row that is read only once is the open loss.
    assert_eq!(reads(vec![list(&blocks)]), singly - 3);
}

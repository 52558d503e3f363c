//! Measures what the repair of one page transfers, in a store that a shard's real commands have
//! filled.
#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    reason = "a test that cannot go on has failed, and a measurement prints its result"
)]

use std::path::Path;
use std::sync::Arc;

use bailiwick_shard::{BlockStored, Outcome};
use bailiwick_storage::{Disk, OsDisk, RecordStore, RecordStoreOptions, Scrub};
use bailiwick_types::{GroupId, ShardId, SubjectPseudonym};
use bytes::Bytes;

use crate::consistency::exchange::DigestCall;
use crate::group::GroupKind;
use crate::network::wire::Target;
use crate::raft::{encode, log_id};
use crate::repair::ranges::{RangeAnswer, RangeQuestion};
use crate::simulation::records::{BEGINNING, EDGES, Edge, setup_commands};
use crate::state_machine::shard_layout;

/// The environment variable with the number of records.
const RECORDS: &str = "BAILIWICK_RECORDS";
const DEFAULT_RECORDS: u64 = 5000;
/// The number of records from which a repair must transfer less than 1 % of the store.
const MILLION: u64 = 1_000_000;
const BLOCK_RECORDS: u64 = 1000;
/// The number of records in the last checkpoint. A page of so small a run covers the most keys.
const LAST_RECORDS: u64 = 300;
const GROUP: GroupId = GroupId(1);

fn shard() -> ShardId {
    ShardId::home("FR".parse().unwrap())
}

fn open(folder: &Path) -> (Arc<dyn Disk>, RecordStore) {
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder.to_owned()));
    disk.create_directory("store").unwrap();
    let store = RecordStore::open(&disk, "store/records.redb", &RecordStoreOptions::default());
    (disk, store.unwrap())
}

/// Stores `count` addresses of 65,536 accounts, with checkpoints and merges as on a vault.
fn fill(store: &RecordStore, count: u64) {
    let apply = |command: Bytes| {
        let outcome = store.write(|rows| bailiwick_shard::apply(rows, BEGINNING, &command));
        Outcome::from_bytes(&outcome.unwrap()).unwrap()
    };
    store.use_files(&shard_layout(GROUP)).unwrap();

    let (commands, kid) = setup_commands(shard());
    let mut edge = Edge::new(shard(), EDGES[0], kid);
    for command in commands.into_iter().chain([edge.open(BEGINNING).0]) {
        apply(command);
    }

    let mut append = |records| {
        let block = edge.block_with(records, |id| {
            SubjectPseudonym(std::array::from_fn(|byte| id.0[30 + byte % 2]))
        });
        let outcome = apply(block.unwrap().command);
        assert_eq!(
            outcome,
            Outcome::BlocksStored(vec![Ok(BlockStored::default())])
        );
    };

    let mut left = count - LAST_RECORDS;
    while left > 0 {
        append(left.min(BLOCK_RECORDS));
        left = left.saturating_sub(BLOCK_RECORDS);
        if left == 0 || store.needs_checkpoint() {
            store.checkpoint().unwrap();
            while store.maintain().unwrap() {}
        }
    }

    append(LAST_RECORDS);
    store.checkpoint().unwrap();
}

/// Repairs a damaged store, and returns how many bytes the repair exchanged with one voter.
fn mend(damaged: &RecordStore, sound: &RecordStore) -> usize {
    let mut scrub = Scrub::new(damaged);
    while !matches!(scrub.step(damaged), Ok(None)) {}
    let table = damaged.damaged_tables()[0];
    let salvage = damaged.read().salvage(table).unwrap();
    let question = RangeQuestion::new(&salvage.view, table, salvage.gaps[0].clone()).unwrap();
    assert_eq!(salvage.gaps, std::slice::from_ref(&question.keys));

    let answer_of = |store: &RecordStore| {
        let own = store.read().salvage(table).unwrap();
        question.answer(&own, None).unwrap()
    };
    let answer = answer_of(sound);
    let reply = encode(&answer).unwrap();

    let RangeAnswer::Rows(rows) = answer else {
        panic!("{answer:?}");
    };

    let version = question.compare(&salvage.view, rows).unwrap().unwrap();
    damaged.mend(&salvage, &version.corrections).unwrap();
    assert!(damaged.clear_damage());
    assert!(encode(&answer_of(damaged)).unwrap() == reply);

    let target = Target {
        group: GROUP,
        kind: GroupKind::Shard(shard()),
    };
    let call = encode(&DigestCall::Range(target, log_id(1, 1), question));
    call.unwrap().len() + reply.len()
}

/// Changes a bit in one page of each segment file in turn.
#[test]
fn one_page_costs_under_a_hundredth_of_a_million_records() {
    let count = std::env::var(RECORDS).map_or(DEFAULT_RECORDS, |count| count.parse().unwrap());
    let folders = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let [first, second] = folders.each_ref().map(|folder| folder.path());
    fill(&open(first).1, count);

    let (disk, damaged) = open(first);
    let mut names = disk.list("store").unwrap();
    std::fs::create_dir(second.join("store")).unwrap();

    for name in &names {
        let [from, to] = [first, second].map(|folder| folder.join("store").join(name));
        std::fs::copy(from, to).unwrap();
    }

    let (_, sound) = open(second);
    let store_bytes = sound.file_bytes().unwrap();
    names.retain(|name| name.ends_with(".rows"));

    let mut costs = Vec::new();
    for name in &names {
        let file = disk.open(&format!("store/{name}")).unwrap();

        // The pages come before the filter and the index.
        let offset = file.length().unwrap() / 3;
        let mut byte = [0];
        file.read_at(offset, &mut byte).unwrap();
        file.write_at(offset, &[byte[0] ^ 1]).unwrap();

        // A repair asks both other voters.
        costs.push(2 * mend(&damaged, &sound) as u64);
    }

    costs.sort_unstable();
    let median = costs[costs.len() / 2];
    let most = costs[costs.len() - 1];
    println!(
        "{count} records, {store_bytes} bytes, {} files: median {median} bytes, at most {most}",
        costs.len()
    );
    assert!(100 * most < store_bytes * MILLION / count.min(MILLION));
}

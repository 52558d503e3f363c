//! Measures the work that a single vault does for a block it has received: applying it to the
//! shard's state, both in a record store on disk and in ordered maps in memory, and appending it to
//! the write-ahead log.
//!
//! It also measures the cost of two things that a home group authenticates in its audit log: which
//! blocks it has stored, and which records each subject had at the end of a key period.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc;
use std::time::Instant;

use bailiwick_benches::blocks::Blocks;
use bailiwick_benches::goal::median;
use bailiwick_benches::records::BATCH;
use bailiwick_benches::world::apply;
use bailiwick_shard::CommandBody;
use bailiwick_storage::{Disk, LogRecord, OsDisk, RecordStoreOptions, Wal, WalOptions};
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;
use criterion::{Criterion, Throughput};

/// The size in bytes of a block of 1,000 records from `bailiwick_benches::records`.
const BLOCK_BYTES: usize = 161_000;
/// The number of turns in which the stores with and without block authentication are compared.
const TURNS: usize = 15;
/// The number of blocks that each store applies in a turn.
const BLOCKS: u64 = 20;

fn main() {
    let mut criterion = bailiwick_benches::criterion();
    let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR"))
        .expect("the target folder can be written");
    measure_applying(&mut criterion, folder.path());
    measure_log_appends(&mut criterion, folder.path());
    measure_authentication(folder.path());
    criterion.final_summary();
}

fn measure_applying(criterion: &mut Criterion, folder: &Path) {
    let mut group = criterion.benchmark_group("apply a block of 1,000");
    group.throughput(Throughput::Elements(BATCH as u64));
    let mut blocks = Blocks::new();
    group.bench_function("maps in memory", |bencher| {
        bencher.iter_custom(|rounds| {
            blocks.time(rounds, 1, |world, commands| {
                apply(&mut world.store, &commands[0]).expect("the block is its session's next");
            })
        });
    });

    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder.to_owned()));
    let default = RecordStoreOptions::default().overlay_bytes;
    for (name, at_once, overlay_bytes) in [
        ("record store on disk", 1, default),
        ("record store, 8 blocks a transaction", 8, default),
        ("record store, every block into the file at once", 1, 0),
    ] {
        let mut blocks = Blocks::new();
        let path = format!("{at_once}-{overlay_bytes}.redb");
        let options = RecordStoreOptions {
            overlay_bytes,
            ..RecordStoreOptions::default()
        };
        let store = blocks.store(&disk, &path, &options);
        group.throughput(Throughput::Elements((BATCH * at_once) as u64));

        group.bench_function(name, |bencher| {
            bencher.iter_custom(|rounds| {
                let writing = blocks.time(rounds, at_once, |_, commands| {
                    store
                        .write(|tables| {
                            commands
                                .iter()
                                .try_for_each(|command| apply(tables, command).map(|_| ()))
                        })
                        .expect("the blocks are their session's next");
                });

                // Data that is still only in memory has yet to be written to the file, so count
                // that too.
                let started_at = Instant::now();
                store.checkpoint().expect("the disk is well");
                while store.maintain().expect("the disk is well") {}
                writing + started_at.elapsed()
            });
        });
    }

    group.finish();
}

/// Compares the rate of applying blocks with and without authenticating them in the audit log. Then
/// times the indexing of the store that authenticates them.
fn measure_authentication(folder: &Path) {
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder.to_owned()));
    let mut stores = [false, true].map(|authenticates| {
        let mut blocks = Blocks::new();
        if authenticates {
            blocks.world.take("vault-1", CommandBody::CountBlocks);
        }
        let path = format!("authenticates-{authenticates}.redb");
        let store = blocks.store(&disk, &path, &RecordStoreOptions::default());
        (blocks, store)
    });

    let mut ratios = Vec::new();
    let mut writing = 0.0;
    for _ in 0..TURNS {
        let [baseline, with_feature] = stores.each_mut().map(|(blocks, store)| {
            let took = blocks.time(BLOCKS, 1, |_, commands| {
                store
                    .write(|tables| apply(tables, &commands[0]))
                    .expect("the block is its session's next");
            });
            took.as_secs_f64()
        });
        ratios.push(baseline / with_feature);
        writing += with_feature;
    }

    let median_ratio = median(&ratios).expect("there are rounds");
    println!(
        "rate of applying blocks that the log authenticates, of the rate without: median {median_ratio:.3} of {TURNS} turns"
    );

    let [_, (blocks, store)] = &mut stores;
    let indexing = blocks.index(store).as_secs_f64();
    println!(
        "the index of {} records takes {:.1} % of the time in which they were applied; `--bench cluster` holds it against all \
         that a vault does for them",
        TURNS as u64 * BLOCKS * BATCH as u64,
        100.0 * indexing / writing,
    );
}

/// Measures appends to the write-ahead log until they are on disk: one block at a time, and four
/// blocks of one group at a time, which share a sync.
fn measure_log_appends(criterion: &mut Criterion, folder: &Path) {
    let mut group = criterion.benchmark_group("log append until synced");
    for (name, bytes, under_way) in [
        ("200 B, 64 under way", 200, 64),
        ("a block of 1,000, 1 under way", BLOCK_BYTES, 1),
        ("a block of 1,000, 4 under way", BLOCK_BYTES, 4),
    ] {
        group.throughput(Throughput::Bytes(bytes as u64));
        let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder.to_owned()));
        let directory = format!("log-{bytes}-{under_way}");
        let options = WalOptions {
            directory,
            ..WalOptions::new(NodeId(1))
        };
        let wal = Wal::open(disk, options).expect("a new log opens");

        let payload = Bytes::from(vec![7; bytes]);
        let mut index = 0;
        group.bench_function(name, |bencher| {
            bencher.iter_custom(|rounds| {
                let started_at = Instant::now();
                append(&wal, &payload, &mut index, rounds, under_way);
                started_at.elapsed()
            });
        });
    }

    group.finish();
}

fn append(wal: &Wal, payload: &Bytes, index: &mut u64, count: u64, under_way: u64) {
    let group = wal.group(GroupId(1));
    let (sender, receiver) = mpsc::channel();
    let mut append = || {
        let sender = sender.clone();
        let record = LogRecord {
            index: *index,
            payload: payload.clone(),
        };
        *index += 1;

        let done = Box::new(move |result: Result<(), _>| {
            result.expect("the disk is well");
            // The send cannot fail, because the benchmark waits for every answer.
            let _ = sender.send(());
        });
        group.append(vec![record], done);
    };

    let first = count.min(under_way);
    (0..first).for_each(|_| append());
    for _ in 0..count - first {
        receiver.recv().expect("answered");
        append();
    }

    (0..first).for_each(|_| receiver.recv().expect("answered"));
}

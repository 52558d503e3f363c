//! Measures one record store by itself, with rows like those of IP records: the processor time to
//! store and to delete them, their size on disk, the memory, and the time to erase one account.
//!
//! ```text
//! cargo run --release -p bailiwick-benches -F programs --example record_store [-- RECORDS]
//! ```
//! It stores ten million records by default, which need 5 GB in the temporary folder. All work runs
//! on one thread, including checkpoints and merges. It needs Linux.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::ops::{Bound, Range};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_consensus::shard_layout;
use bailiwick_storage::{Disk, OsDisk, RecordStore, RecordStoreOptions};
use bailiwick_types::GroupId;
use bailiwick_types::store::{ReadStore, StoreError, Table, WriteStore};
use rustix::time::{ClockId, clock_gettime};

const RECORDS: Table = Table::of_period(24, 1);
const SUBJECTS: Table = Table::of_period(25, 1);
const IDS: Table = Table::of_period(26, 1);
const BLOCK_RECORDS: u64 = 1000;
/// The number of sessions that take turns to send blocks.
const SESSIONS: u64 = 4;
const ACCOUNTS: u64 = 1_000_000;
/// The number of records that a step of the retention sweep deletes.
const SWEPT_RECORDS: usize = 4096;

fn scattered_id(number: u64) -> [u8; 16] {
    let odd = 0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835;
    (u128::from(number) + 1).wrapping_mul(odd).to_be_bytes()
}

fn subject_key(row: &[u8], position: &[u8]) -> [u8; 29] {
    let mut key = [2; 29];
    key[..20].copy_from_slice(&row[17..37]);
    key[21..].copy_from_slice(position);
    key
}

fn add(rows: &mut dyn WriteStore, number: u64) -> Result<(), StoreError> {
    let block = number / BLOCK_RECORDS;
    let position =
        ((block % SESSIONS) << 32) | ((block / SESSIONS) << 16) | (number % BLOCK_RECORDS);
    let position = position.to_be_bytes();
    let id = scattered_id(number);
    let mut row = [7; 165];
    row[1..17].copy_from_slice(&id);
    row[17..33].copy_from_slice(&scattered_id(!(number % ACCOUNTS)));

    if rows.get(IDS, &id)?.is_some() {
        return Err(StoreError(format!("record {number} is already stored")));
    }

    let mut place = [3; 12];
    place[..8].copy_from_slice(&position);
    rows.put(RECORDS, &position, &row)?;
    rows.put(SUBJECTS, &subject_key(&row, &position), &[])?;
    rows.put(IDS, &id, &place)
}

fn delete(rows: &mut dyn WriteStore, position: &[u8], row: &[u8]) -> Result<(), StoreError> {
    rows.delete(RECORDS, position)?;
    rows.delete(SUBJECTS, &subject_key(row, position))?;
    rows.delete(IDS, &row[1..17])
}

/// Does what a vault does in the background.
fn keep_up(store: &RecordStore) -> Result<(), StoreError> {
    if store.needs_checkpoint() {
        store.checkpoint()?;
        while store.maintain()? {}
    }
    Ok(())
}

fn fill(store: &RecordStore, numbers: Range<u64>) -> Result<(), StoreError> {
    for first in numbers.clone().step_by(BLOCK_RECORDS as usize) {
        let mut block = first..numbers.end.min(first + BLOCK_RECORDS);
        store.write(|rows| block.try_for_each(|number| add(rows, number)))?;
        keep_up(store)?;
    }
    store.checkpoint()
}

/// Deletes all records in steps, removes them from the files, and returns their number.
fn delete_all_records(store: &RecordStore) -> Result<u64, StoreError> {
    let mut deleted = 0;
    let mut after = Vec::new();
    loop {
        let keys = (Bound::Excluded(&after[..]), Bound::Unbounded);
        let due = store.read().scan(RECORDS, keys, SWEPT_RECORDS)?;
        let Some((last, _)) = due.last() else {
            break;
        };
        after.clone_from(last);
        deleted += due.len() as u64;
        store.write(|rows| due.iter().try_for_each(|(key, row)| delete(rows, key, row)))?;
        keep_up(store)?;
    }

    store.checkpoint()?;
    store.rewrite()?;
    Ok(deleted)
}

fn erase_account(store: &RecordStore) -> Result<u64, StoreError> {
    let erased = store.write_durably(|rows| {
        let subject_rows = rows.scan_prefix(SUBJECTS, &scattered_id(!1), usize::MAX)?;
        for (key, _) in &subject_rows {
            if let Some(row) = rows.get(RECORDS, &key[21..])? {
                delete(rows, &key[21..], &row)?;
            }
        }
        Ok(subject_rows.len() as u64)
    })?;
    store.rewrite()?;
    Ok(erased)
}

/// Runs `work`, and returns its result and its processor time in microseconds.
fn with_processor_time<T>(
    work: impl FnOnce() -> Result<T, StoreError>,
) -> anyhow::Result<(T, f64)> {
    let now = || Duration::try_from(clock_gettime(ClockId::ProcessCPUTime));
    let before = now()?;
    let value = work()?;
    Ok((value, (now()? - before).as_secs_f64() * 1e6))
}

fn peak_memory() -> anyhow::Result<String> {
    let status = std::fs::read_to_string("/proc/self/status")?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    Ok(peak.context("no peak memory")?.trim().to_owned())
}

fn main() -> anyhow::Result<()> {
    let argument = std::env::args().nth(1);
    let total: u64 = argument.map_or(Ok(10_000_000), |text| text.parse())?;
    let folder = tempfile::tempdir()?;
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder.path().to_owned()));
    let options = RecordStoreOptions {
        cache_bytes: 16 << 20,
        ..RecordStoreOptions::default()
    };
    let store = RecordStore::open(&disk, "records.redb", &options)?;
    store.use_files(&shard_layout(GroupId(1)))?;

    let mut stored = 0;
    for end in [total / 100, total / 10, total / 2, total] {
        let ((), time) = with_processor_time(|| fill(&store, stored..end))?;
        println!(
            "storing up to {end}: {:.2} µs a record, {} bytes a record, peak memory {}",
            time / (end - stored) as f64,
            store.file_bytes()? / end.max(1),
            peak_memory()?,
        );
        stored = end;
    }

    let (erased, time) = with_processor_time(|| erase_account(&store))?;
    println!(
        "erasing an account's {erased} records: {:.1} ms",
        time / 1e3
    );

    let (deleted, time) = with_processor_time(|| delete_all_records(&store))?;
    ensure!(erased + deleted == total && !store.has_files());
    println!(
        "deleting all: {:.2} µs a record, peak memory {}",
        time / deleted as f64,
        peak_memory()?,
    );

    Ok(())
}

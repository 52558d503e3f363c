//! Tests that the Raft logs of earlier releases give the same outcomes and rows in this build. If
//! they did not, replicas would diverge during an upgrade.
//!
//! The logs are in `tests/fixtures/released/logs`, and the README there says how each was made.
//! They are never recorded again: a failure here means that a change needs a new command version.

mod recording;

use std::collections::BTreeSet;
use std::path::Path;

use aws_lc_rs::digest::{Context, SHA256};
use bailiwick_shard::Outcome;
use bailiwick_shard::directory::{self, DirectoryOutcome};
use bailiwick_types::store::{MemoryStore, ReadStore, Row, Table};
use bailiwick_types::{Timestamp, codec};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::replay::dump;

/// One group's Raft log from its first command, with the results that it must have. A fixture file
/// is a list of these.
#[derive(Serialize, Deserialize)]
struct Log {
    name: String,
    machine: Machine,
    /// The number of entries that the log has in common with the previous one in its file. They
    /// come before `entries`, and are stored only once.
    shared_entries: usize,
    entries: Vec<Entry>,
    /// The tables that have rows after the last entry.
    tables: BTreeSet<TableSummary>,
}

#[derive(Clone, Serialize, Deserialize)]
struct Entry {
    /// The log time at which the command was applied.
    stamp: Timestamp,
    command: Bytes,
    outcome: Bytes,
}

/// The state machine that a log belongs to.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum Machine {
    Shard,
    Directory,
}

impl Machine {
    fn apply(self, store: &mut MemoryStore, stamp: Timestamp, command: &[u8]) -> Bytes {
        let outcome = match self {
            Self::Shard => bailiwick_shard::apply(store, stamp, command),
            Self::Directory => directory::apply(store, stamp, command),
        };
        outcome.unwrap().into()
    }

    fn describe_outcome(self, outcome: &[u8]) -> String {
        match self {
            Self::Shard => format!("{:?}", Outcome::from_bytes(outcome)),
            Self::Directory => format!("{:?}", DirectoryOutcome::from_bytes(outcome)),
        }
    }
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct TableSummary {
    table: Table,
    rows: u32,
    /// The first bytes of the SHA-256 of all keys and values, each preceded by its length.
    digest: [u8; 8],
}

fn summarise_table(table: Table, rows: &[Row]) -> TableSummary {
    let mut context = Context::new(&SHA256);
    for field in rows.iter().flat_map(|(key, value)| [key, value]) {
        context.update(&(field.len() as u64).to_le_bytes());
        context.update(field);
    }
    TableSummary {
        table,
        rows: rows.len().try_into().unwrap(),
        digest: *context.finish().as_ref().first_chunk().unwrap(),
    }
}

fn summarise_tables(store: &dyn ReadStore) -> BTreeSet<TableSummary> {
    dump(store)
        .iter()
        .map(|(table, rows)| summarise_table(*table, rows))
        .collect()
}

/// Applies all of a log's `entries` to an empty store, and describes the first result that differs
/// from the recorded one.
fn first_difference(log: &Log, entries: &[Entry]) -> Option<String> {
    let mut store = MemoryStore::default();
    for (index, entry) in entries.iter().enumerate() {
        let outcome = log.machine.apply(&mut store, entry.stamp, &entry.command);
        if outcome != entry.outcome {
            return Some(format!(
                "command {index} gives {}, but gave {}",
                log.machine.describe_outcome(&outcome),
                log.machine.describe_outcome(&entry.outcome),
            ));
        }
    }

    let tables = summarise_tables(&store);
    let different_tables: BTreeSet<Table> = tables
        .symmetric_difference(&log.tables)
        .map(|summary| summary.table)
        .collect();
    (!different_tables.is_empty()).then(|| format!("the rows differ in {different_tables:?}"))
}

/// Replays every log in a release's folder.
fn assert_same_results(release: &str) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../../tests/fixtures/released/logs")
        .join(release);
    let mut differences = Vec::new();

    let mut replayed_commands = 0;
    for file in std::fs::read_dir(folder).unwrap() {
        let path = file.unwrap().path();
        let logs: Vec<Log> = codec::decode_file(&std::fs::read(&path).unwrap()).unwrap();
        let mut entries = Vec::new();
        for log in logs {
            entries.truncate(log.shared_entries);
            entries.extend_from_slice(&log.entries);
            replayed_commands += entries.len();
            if let Some(difference) = first_difference(&log, &entries) {
                let file_name = path.file_name().unwrap().display();
                differences.push(format!("{file_name}, {}: {difference}", log.name));
            }
        }
    }

    assert!(replayed_commands > 0, "{release} has no log");
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn the_logs_of_8ef5708_give_the_same_results() {
    assert_same_results("8ef5708");
}

#[test]
fn the_logs_of_05093598_give_the_same_results() {
    assert_same_results("05093598");
}

#[test]
fn the_logs_of_7386823c_give_the_same_results() {
    assert_same_results("7386823c");
}

#[test]
fn the_logs_of_a9c62c2a_give_the_same_results() {
    assert_same_results("a9c62c2a");
}

#[test]
fn the_logs_of_70d12863_give_the_same_results() {
    assert_same_results("70d12863");
}

#[test]
fn the_logs_of_d93d504d_give_the_same_results() {
    assert_same_results("d93d504d");
}

#[test]
fn the_logs_of_9fb254cf_give_the_same_results() {
    assert_same_results("9fb254cf");
}

#[test]
fn the_logs_of_b9bd521f_give_the_same_results() {
    assert_same_results("b9bd521f");
}

#[test]
fn the_logs_of_7ac9827b_give_the_same_results() {
    assert_same_results("7ac9827b");
}

#[test]
fn the_logs_of_79d911d51_give_the_same_results() {
    if let Some(data_folder) = std::env::var_os("BAILIWICK_TESTS_RECORD_LOGS") {
        recording::record_vault(Path::new(&data_folder));
    }
    assert_same_results("79d911d51");
}

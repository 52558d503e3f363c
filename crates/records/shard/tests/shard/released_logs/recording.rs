//! Turns the files of a cleanly stopped vault into fixtures. The record formats are described in
//! `raft.rs` and `group_machine.rs` of `bailiwick-consensus`.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use bailiwick_storage::{Disk, OsDisk, RecordStore, RecordStoreOptions, inspect_entries};
use bailiwick_types::store::{MemoryStore, Table};
use bailiwick_types::{GroupId, Timestamp, codec};

use super::{Entry, Log, Machine, summarise_tables};

/// The table in which Raft keeps its own position. The state machines never see it.
const RAFT_TABLE: Table = Table::new(u16::MAX);
/// The kind of a Raft record that has a command.
const PROPOSAL: u8 = 1;

/// A group's Raft records by their index.
type Records = BTreeMap<u64, Vec<u8>>;

/// Writes `group-N.raft` into a vault's data folder for each group whose log is complete. The rows
/// are the vault's own. A vault stores no outcomes of blocks or rejections, so the outcomes come
/// from this build.
pub fn record_vault(data_folder: &Path) {
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(data_folder.to_owned()));
    for (group, records) in read_records(&data_folder.join("wal")) {
        if !records.keys().copied().eq(0..records.len() as u64) {
            continue;
        }

        let path = format!("groups/{}/records.redb", group.0);
        let store = RecordStore::open(&disk, &path, &RecordStoreOptions::default()).unwrap();
        let mut tables = summarise_tables(&store.read());
        tables.retain(|summary| summary.table != RAFT_TABLE);

        let machine = match group.0 {
            0 => Machine::Directory,
            _ => Machine::Shard,
        };

        let log = Log {
            name: format!("group {}", group.0),
            machine,
            shared_entries: 0,
            entries: apply_records(machine, &records),
            tables,
        };
        let file = data_folder.join(format!("group-{}.raft", group.0));
        std::fs::write(file, codec::encode_file(&vec![log]).unwrap()).unwrap();
    }
}

/// Reads a write-ahead log. A later record replaces an earlier one with the same index.
fn read_records(wal_folder: &Path) -> BTreeMap<GroupId, Records> {
    let mut segments: Vec<_> = std::fs::read_dir(wal_folder)
        .unwrap()
        .map(|file| file.unwrap().path())
        .collect();
    segments.sort();
    let mut groups = BTreeMap::<GroupId, Records>::new();
    for segment in segments {
        inspect_entries(&std::fs::read(segment).unwrap(), |group, record| {
            let index = u64_at(record, 10);
            let records = groups.entry(group).or_default();
            records.insert(index, record.to_vec());
        })
        .unwrap();
    }
    groups
}

fn apply_records(machine: Machine, records: &Records) -> Vec<Entry> {
    let mut store = MemoryStore::default();
    let mut stamp = Timestamp::default();
    let mut entries = Vec::new();
    for record in records.values().filter(|record| record[1] == PROPOSAL) {
        // Proposals may enter the log out of order, but the log time never runs backwards.
        stamp = stamp.max(Timestamp(u64_at(record, 18)));
        let command = &record[26..];
        entries.push(Entry {
            stamp,
            command: command.to_vec().into(),
            outcome: machine.apply(&mut store, stamp, command),
        });
    }
    entries
}

fn u64_at(bytes: &[u8], offset: usize) -> u64 {
    u64::from_le_bytes(*bytes[offset..].first_chunk().unwrap())
}

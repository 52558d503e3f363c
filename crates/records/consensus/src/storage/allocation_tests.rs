//! Limits the memory that a follower allocates for a record, which is the same on every machine.
//!
//! The count covers the buffer of the leader's message, its decoding, the write-ahead log with its
//! writer, the shard's checks and rows, the running digest, and the checkpoint that writes the
//! segment files. It does not cover TLS, openraft's own tasks, later merges or backups.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::Arc;

use bailiwick_shard::query::shard_info;
use bailiwick_storage::{Disk, LogWriter, OsDisk, RecordStoreOptions, Wal, WalOptions};
use bailiwick_types::{GroupId, NodeId, ShardId, SubjectPseudonym};
use bytes::Bytes;
use openraft::EntryPayload;
use openraft::raft::AppendEntriesRequest;
use openraft::storage::{IOFlushed, RaftLogReader, RaftLogStorage, RaftStateMachine};

use crate::group::GroupKind;
use crate::network::wire::{decode_append, encode_append};
use crate::raft::{Entry, Proposal, Vote, log_id};
use crate::simulation::records::{BEGINNING, EDGES, Edge, setup_commands};
use crate::state_machine::shard_machines;
use crate::storage::group_machine::{GroupMachine, MachineOptions};
use crate::storage::log_store::LogStore;

/// One group's share of a call of 1,000 records for three jurisdictions.
const BLOCK_RECORDS: u64 = 333;
/// The number of blocks between two checkpoints. Their rows take about 8 MiB.
const BLOCKS: u64 = 72;

/// The storage of a follower, all of whose work runs on the calling thread.
struct Follower {
    log: LogStore,
    writer: LogWriter,
    machine: GroupMachine,
}

impl Follower {
    fn open(disk: Arc<dyn Disk>, shard: ShardId) -> Self {
        let group = GroupId(1);
        let fatal: crate::Fatal = Arc::new(|reason| panic!("{reason}"));
        let (wal, writer) = Wal::open_stepwise(disk.clone(), WalOptions::new(NodeId(1))).unwrap();
        let machine = GroupMachine::open(MachineOptions {
            group,
            disk,
            directory: "groups/1".to_owned(),
            log: Default::default(),
            store: RecordStoreOptions::default(),
            machine: shard_machines()(&GroupKind::Shard(shard)),
            fatal: fatal.clone(),
            last_stamp: Arc::default(),
            checkpoint_bytes: u64::MAX,
        })
        .unwrap();

        let log = LogStore::new(wal.group(group), machine.clone(), Arc::default(), fatal);
        Self {
            log,
            writer,
            machine,
        }
    }

    /// Receives, logs and applies the leader's messages, and then makes the store durable.
    async fn follow(&mut self, messages: &[Vec<u8>]) {
        for message in messages {
            let request = decode_append(Bytes::copy_from_slice(message)).unwrap();
            let index = request.entries[0].log_id.index;
            let appended = self.log.append(request.entries, IOFlushed::noop());
            appended.await.unwrap();
            self.writer.write().unwrap().answer();
            let entries = self.log.try_get_log_entries(index..=index).await.unwrap();
            let items = entries.into_iter().map(|entry| Ok((entry, None)));
            let applied = self.machine.apply(futures::stream::iter(items));
            applied.await.unwrap();
        }
        self.machine.checkpoint().unwrap();
    }
}

/// Returns the message in which a leader sends one command.
fn message(index: u64, command: Bytes) -> Vec<u8> {
    let request = AppendEntriesRequest {
        vote: Vote::new_committed(1, 2),
        prev_log_id: index.checked_sub(1).map(|before| log_id(1, before)),
        leader_commit: None,
        entries: vec![Entry {
            log_id: log_id(1, index),
            payload: EntryPayload::Normal(Proposal::new(BEGINNING, command)),
        }],
    };
    encode_append(&request).unwrap().concat()
}

#[test]
fn a_follower_allocates_at_most_1_kb_for_a_record() {
    let shard = ShardId::home("DE".parse().unwrap());
    let (mut commands, kid) = setup_commands(shard);
    let mut edge = Edge::new(shard, EDGES[0], kid).with_details();
    commands.push(edge.open(BEGINNING).0);

    for _ in 0..2 * BLOCKS {
        let block = edge.block_with(BLOCK_RECORDS, |id| {
            SubjectPseudonym(*id.0.last_chunk().unwrap())
        });
        commands.push(block.unwrap().command);
    }

    let messages: Vec<Vec<u8>> = (0..)
        .zip(commands)
        .map(|(index, command)| message(index, command))
        .collect();
    let (earlier, measured) = messages.split_at(messages.len() - BLOCKS as usize);

    let directory = tempfile::tempdir().unwrap();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()
        .unwrap();

    let mut follower = Follower::open(Arc::new(OsDisk::new(directory.path().into())), shard);

    // The first checkpoint leaves files in which ids are looked up, and memory that new rows reuse.
    runtime.block_on(follower.follow(earlier));
    let allocated = allocation_counter::measure(|| runtime.block_on(follower.follow(measured)));

    let records = BLOCKS * BLOCK_RECORDS;
    let info = shard_info(&follower.machine.view()).unwrap().unwrap();
    assert_eq!(info.records, 2 * records);
    assert!(follower.machine.store().has_files());
    assert!(measured[0].len() as u64 > 267 * BLOCK_RECORDS);

    let bytes = allocated.bytes_total / records;
    assert!(bytes <= 1000, "{bytes} bytes for a record");
    assert!(allocated.count_total <= records, "{allocated:?}");
}

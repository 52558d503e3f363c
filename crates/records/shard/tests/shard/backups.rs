//! Checks that a shard's state can be backed up and restored. Every generated history ends with
//! [`check_backup`], which uses the vault's own verification.

use std::assert_matches;
use std::sync::LazyLock;

use bailiwick_consensus::{GroupKind, Replay};
use bailiwick_shard::{CommandBody, query};
use bailiwick_storage::{
    BackupEncoder, RecordStore, RecordStoreOptions, SimulatedDisk, SnapshotReader, write_snapshot,
};
use bailiwick_types::store::{MemoryStore, ReadStore, Table, WriteStore};
use bailiwick_types::{ClusterId, Digest, GroupId, NodeId};
use bailiwick_vault::backup::{SnapshotHeader, VerifyError, verify};
use tempfile::NamedTempFile;

use crate::replay::{dump, restore};
use crate::world::*;
use crate::{continuation, late_records};

/// The table of the audit log's leaves.
const LEAVES: Table = Table::new(40);

/// The metadata of a group's snapshot after a blank entry with the term and index 0.
static METADATA: LazyLock<Vec<u8>> = LazyLock::new(|| {
    let folder = tempfile::tempdir().unwrap();
    let replay = Replay::create(folder.path().to_owned(), &GroupKind::Directory).unwrap();
    let blank_entry = [&[1, 0][..], &[0; 16]].concat();
    replay.apply(&[blank_entry.into()]).unwrap();
    replay.save().unwrap().reader().metadata().to_vec()
});

/// Returns the header that a vault writes for this state, or `None` if the shard has not begun.
fn header(store: &dyn ReadStore) -> Option<SnapshotHeader> {
    let info = query::shard_info(store).unwrap()?;
    Some(SnapshotHeader {
        program: env!("CARGO_PKG_VERSION").to_owned(),
        cluster: info.cluster,
        trust_domain: name("bailiwick.example"),
        group: GroupId(1),
        jurisdiction: Some(info.shard.jurisdiction),
        partition: info.shard.partition,
        allowed_regions: Vec::new(),
        node: NodeId(1),
        taken_at: START.to_string(),
        linearizable: true,
        term: 0,
        index: 0,
        log_time: info.last_stamp,
        records: info.records,
        leaves: info.leaves,
        root: Digest(query::log_root(store, info.leaves).unwrap().unwrap()),
        checkpoint: None,
    })
}

/// Writes a snapshot file, verifies it as a vault does, and opens its rows.
fn save(store: &dyn ReadStore, header: &SnapshotHeader) -> Result<SnapshotReader, VerifyError> {
    let disk = SimulatedDisk::new(0);
    write_snapshot(&disk, "snapshot", &METADATA, store).unwrap();
    let reader = SnapshotReader::open(&disk, "snapshot").unwrap();
    let rows = reader.read_raw(0, reader.length() as usize).unwrap();

    let header = serde_json::to_vec(header).unwrap();
    let (mut encoder, start) = BackupEncoder::begin(&header, reader.length()).unwrap();
    encoder.pass(&rows);
    let file = NamedTempFile::new().unwrap();
    std::fs::write(&file, [&start[..], &rows, &encoder.finish()].concat()).unwrap();
    Ok(verify(file.path())?.file.snapshot()?)
}

/// Checks that a snapshot of `store` passes the verification, and restores to the same rows.
#[track_caller]
pub fn check_backup(store: &MemoryStore) {
    // A vault writes no snapshot of a shard that has not begun.
    if header(store).is_some() {
        assert!(dump(&restored(store)) == dump(store), "the rows differ");
    }
}

/// Backs a shard up, and returns the rows that a vault restores from that file.
#[track_caller]
pub fn restored(store: &MemoryStore) -> MemoryStore {
    let header = header(store).unwrap();
    let snapshot = match save(store, &header) {
        Ok(snapshot) => snapshot,
        Err(error) => panic!("the snapshot is refused: {error}"),
    };

    let disk = SimulatedDisk::new(0).shared();
    let restored = RecordStore::open(&disk, "records", &RecordStoreOptions::default()).unwrap();
    snapshot.load_into(&restored).unwrap();
    restore(&dump(&restored.read()))
}

#[test]
fn a_header_does_not_show_whether_a_late_record_was_kept() {
    let [with, without] = [true, false].map(|is_held| {
        let world = late_records::history(is_held);
        check_backup(&world.store);
        header(&world.store).unwrap().records
    });
    assert_eq!(with, without);
}

#[test]
fn a_wrong_counter_is_accepted_but_no_wrong_log() {
    let store = late_records::history(true).store;
    let right = header(&store).unwrap();
    let refusal = |change: &dyn Fn(&mut SnapshotHeader)| {
        let mut header = right.clone();
        change(&mut header);
        match save(&store, &header) {
            Ok(_) => None,
            Err(VerifyError::Contradiction { field, .. }) => Some(field),
            Err(other) => panic!("{other}"),
        }
    };

    assert_eq!(refusal(&|header| header.records = 0), None);
    assert_eq!(refusal(&|header| header.records += 7), None);

    assert_eq!(refusal(&|header| header.root.0[0] ^= 1), Some("root"));
    assert_eq!(refusal(&|header| header.leaves -= 1), Some("leaves"));
    assert_eq!(refusal(&|header| header.index += 1), Some("index"));
    assert_eq!(refusal(&|header| header.partition = 1), Some("shard"));
    let other = ClusterId([7; 16]);
    assert_eq!(refusal(&|header| header.cluster = other), Some("cluster"));
}

#[test]
fn a_log_that_waits_for_a_new_origin_is_saved_only_with_all_its_old_leaves() {
    let mut world = World::ready();
    world.by("vault-1", CommandBody::OpenReportPeriod);
    continuation::ended(&mut world, "a fire");
    check_backup(&world.store);

    let header = header(&world.store).unwrap();
    let (last, _) = world.store.last(LEAVES).unwrap().unwrap();
    world.store.delete(LEAVES, &last).unwrap();
    let refused = save(&world.store, &header).err();
    assert_matches!(refused, Some(VerifyError::Rows { .. }));
}

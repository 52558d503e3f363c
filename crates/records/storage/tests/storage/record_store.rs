//! Tests the record store against `MemoryStore` as a model, under power cuts, and with snapshots.

use std::assert_matches;
use std::collections::BTreeSet;
use std::ops::Bound;
use std::sync::Arc;

use bailiwick_storage::simulated_disk::Operation;
use bailiwick_storage::{
    Access, Disk, Layout, OsDisk, RecordStore, RecordStoreOptions, SimulatedDisk, SnapshotError,
    SnapshotReader, SnapshotReceiver, write_snapshot, write_snapshot_of,
};
use bailiwick_types::store::{
    ALL_KEYS, MemoryStore, ReadStore, Row, StoreError, Table, WriteStore,
};
use proptest::prelude::*;

const PATH: &str = "records.redb";

fn open(disk: &SimulatedDisk) -> RecordStore {
    RecordStore::open(&disk.shared(), PATH, &RecordStoreOptions::default()).expect("opens")
}

/// Returns a layout with tiny segment files for the tables of these kinds.
fn layout(kinds: &[u16]) -> Layout {
    let kinds: Vec<_> = kinds.iter().map(|kind| (*kind, Access::Lookups)).collect();
    Layout::new(1, &kinds).with_file_bytes(1024)
}

fn put(store: &RecordStore, table: Table, key: &[u8], value: &[u8]) {
    store
        .write(|rows| rows.put(table, key, value))
        .expect("written");
}

fn all_rows(view: &dyn ReadStore) -> Vec<(Table, Vec<Row>)> {
    view.tables()
        .expect("tables")
        .into_iter()
        .map(|table| {
            let rows = view.scan(table, ALL_KEYS, usize::MAX);
            (table, rows.expect("rows"))
        })
        .filter(|(_, rows)| !rows.is_empty())
        .collect()
}

#[derive(Clone, Debug)]
enum Change {
    Put(Table, Vec<u8>, Vec<u8>),
    Delete(Table, Vec<u8>),
    Drop(Table),
}

fn any_table() -> impl Strategy<Value = Table> {
    (1..3_u16, 0..3_u32).prop_map(|(kind, period)| Table { kind, period })
}

/// Generates a key. Half of them belong to one subject, because scans for a subject take their own
/// path.
fn key() -> impl Strategy<Value = Vec<u8>> {
    let end = prop::collection::vec(prop_oneof![Just(0), Just(1), Just(255)], 0..4);
    (prop_oneof![Just(0), Just(16)], end).prop_map(|(start, end)| [vec![1; start], end].concat())
}

fn any_change() -> impl Strategy<Value = Change> {
    let value = prop::collection::vec(any::<u8>(), 0..300);
    prop_oneof![
        8 => (any_table(), key(), value).prop_map(|(table, key, value)| Change::Put(table, key, value)),
        3 => (any_table(), key()).prop_map(|(table, key)| Change::Delete(table, key)),
        1 => any_table().prop_map(Change::Drop),
    ]
}

fn any_bound() -> impl Strategy<Value = Bound<Vec<u8>>> {
    prop_oneof![
        key().prop_map(Bound::Included),
        key().prop_map(Bound::Excluded),
        Just(Bound::Unbounded)
    ]
}

fn apply(store: &mut dyn WriteStore, changes: &[Change]) -> Result<(), StoreError> {
    for change in changes {
        match change {
            Change::Put(table, key, value) => store.put(*table, key, value)?,
            Change::Delete(table, key) => store.delete(*table, key)?,
            Change::Drop(table) => store.drop_table(*table)?,
        }
    }
    Ok(())
}

fn borrow_bound(bound: &Bound<Vec<u8>>) -> Bound<&[u8]> {
    bound.as_ref().map(|key| &key[..])
}

type Probe = (Table, Bound<Vec<u8>>, Bound<Vec<u8>>);

/// Asserts that the real store and the model answer every kind of query alike.
fn compare(real: &dyn ReadStore, model: &dyn ReadStore, probes: &[Probe]) {
    assert_eq!(all_rows(real), all_rows(model));
    assert_eq!(
        real.tables().expect("tables"),
        model.tables().expect("tables")
    );

    let keys: Vec<&[u8]> = probes
        .iter()
        .flat_map(|(_, from, to)| [from, to])
        .map(|bound| match bound {
            Bound::Included(key) | Bound::Excluded(key) => &key[..],
            Bound::Unbounded => &[],
        })
        .collect();

    for (table, from, to) in probes {
        let get_many = |store: &dyn ReadStore| store.get_many(*table, &keys).expect("values");
        assert_eq!(get_many(real), get_many(model), "{table}");
        let from = borrow_bound(from);
        let to = borrow_bound(to);
        let scan = |store: &dyn ReadStore| store.scan(*table, (from, to), 3).expect("scan");
        assert_eq!(scan(real), scan(model), "{table} {from:?} {to:?}");
        assert_eq!(
            real.last(*table).expect("last"),
            model.last(*table).expect("last")
        );

        if let Bound::Included(key) = from {
            assert_eq!(
                real.get(*table, key).expect("get"),
                model.get(*table, key).expect("get")
            );
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 60, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn record_store_answers_as_the_memory_store(
        transactions in prop::collection::vec(
            (prop::collection::vec(any_change(), 0..30), any::<bool>(), any::<bool>()),
            1..8,
        ),
        probes in prop::collection::vec((any_table(), any_bound(), any_bound()), 10),
        overlay_bytes in prop_oneof![Just(0), Just(3_000), Just(64 << 20)],
        files_from in 0..4_usize,
    ) {
        let disk = SimulatedDisk::new(0);
        let options = RecordStoreOptions { overlay_bytes, ..RecordStoreOptions::default() };
        let store = RecordStore::open(&disk.shared(), PATH, &options).expect("opens");
        let mut model = MemoryStore::default();
        let mut views = Vec::new();
        for (number, (changes, commits, checkpoints)) in transactions.into_iter().enumerate() {
            if number == files_from {
                store.use_files(&layout(&[1])).expect("durable");
            }
            views.push((store.read(), model.clone()));
            let mut changed = model.clone();
            apply(&mut changed, &changes).expect("memory");
            let result = store.write(|rows| {
                apply(rows, &changes)?;
                compare(&*rows as &dyn ReadStore, &changed, &probes);
                commits.then_some(()).ok_or_else(|| StoreError("given up".to_owned()))
            });
            prop_assert_eq!(result.is_ok(), commits);
            if commits {
                model = changed;
            }
            compare(&store.read(), &model, &probes);
            if checkpoints {
                store.checkpoint().expect("durable");
                compare(&store.read(), &model, &probes);
                match changes.len() % 4 {
                    0 => store.rewrite().expect("rewritten"),
                    1 => while store.maintain().expect("maintained") {},
                    _ => {}
                }
                compare(&store.read(), &model, &probes);
            }
            // A view keeps its original state, despite later writes, checkpoints and dropped
            // versions.
            for (view, seen) in &views {
                compare(view, seen, &probes);
            }
            if changes.len() % 3 == 0 {
                views.remove(0);
            }
        }
        store.checkpoint().expect("durable");
        drop((views, store));
        disk.crash();
        compare(&open(&disk).read(), &model, &probes);
    }
}

/// A scan that spans several batches must skip rows that are in the file but deleted in memory.
#[test]
fn long_scans_pass_over_what_was_deleted() {
    let store = open(&SimulatedDisk::new(0));
    let table = Table::new(1);
    let key = |row: u32| row.to_be_bytes();
    store
        .write(|rows| (0..3_000).try_for_each(|row| rows.put(table, &key(row), b"old")))
        .expect("written");
    store.checkpoint().expect("durable");
    store
        .write(|rows| {
            (0..3_000)
                .filter(|row| row % 5 != 0)
                .try_for_each(|row| rows.delete(table, &key(row)))?;
            (2_000..2_500).try_for_each(|row| rows.put(table, &key(row), b"new"))?;
            rows.delete(table, &key(2_995))
        })
        .expect("written");

    let view = store.read();
    let scanned = view.scan(table, ALL_KEYS, 700);
    let expected: Vec<Row> = (0..3_000)
        .filter_map(|row: u32| match row {
            2_000..2_500 => Some((key(row).to_vec(), b"new".to_vec())),
            _ if row.is_multiple_of(5) => Some((key(row).to_vec(), b"old".to_vec())),
            _ => None,
        })
        .collect();
    assert_eq!(scanned.expect("rows"), expected[..700]);

    let last = view.last(table).expect("last").expect("a row");
    assert_eq!(last.0, key(2_990));
}

/// A guard that tells the other threads to stop, even if this thread panics.
struct StopGuard<'done>(&'done std::sync::atomic::AtomicBool);

impl Drop for StopGuard<'_> {
    fn drop(&mut self) {
        self.0.store(true, std::sync::atomic::Ordering::Relaxed);
    }
}

/// Readers must see whole transactions while other threads write, run checkpoints and merge. Rows
/// are added, deleted and added again on top of a layer that is being flushed.
#[test]
fn views_are_whole_while_checkpoints_run() {
    const WINDOW: u64 = 5;
    let store = open(&SimulatedDisk::new(0));
    store.use_files(&layout(&[1, 3])).expect("durable");

    let rows = Table::new(1);
    let count = Table::of_period(2, 1);
    let writes = 2_000_u64;
    let is_done = std::sync::atomic::AtomicBool::new(false);
    let ended = || is_done.load(std::sync::atomic::Ordering::Relaxed);

    let look = || {
        let view = store.read();
        let counted = view.get(count, b"count").expect("get");
        let Some(counted) = counted else { return 0 };
        let last = u64::from_be_bytes(counted[..].try_into().expect("8 bytes"));
        let keys: Vec<Vec<u8>> = view
            .scan(rows, ALL_KEYS, usize::MAX)
            .expect("rows")
            .into_iter()
            .map(|row| row.0)
            .collect();

        let expected = (last.saturating_sub(WINDOW - 1).max(1)..=last).map(u64::to_be_bytes);
        assert_eq!(keys, expected.map(Vec::from).collect::<Vec<_>>());
        let greatest = view.last(rows).expect("last").map(|row| row.0);
        assert_eq!(greatest, Some(last.to_be_bytes().to_vec()));

        // Every third transaction drops this table, and the next one recreates it.
        let anew = view.tables().expect("tables").contains(&Table::new(3));
        assert_eq!(anew, last % 3 != 0);
        last
    };

    std::thread::scope(|scope| {
        let end = StopGuard(&is_done);
        let checkpoints = scope.spawn(|| {
            while !ended() {
                store.checkpoint().expect("durable");
            }
        });

        let maintenance = scope.spawn(|| {
            while !ended() {
                store.maintain().expect("maintained");
                store.rewrite().expect("rewritten");
            }
        });

        let reader = scope.spawn(|| {
            let mut before = 0;
            while !ended() {
                let seen = look();
                assert!(seen >= before, "{seen} after {before}");
                before = seen;
            }
        });

        for value in 1..=writes {
            store
                .write(|tables| {
                    tables.put(rows, &value.to_be_bytes(), b"row")?;
                    if value > WINDOW {
                        tables.delete(rows, &(value - WINDOW).to_be_bytes())?;
                    }

                    match value % 3 {
                        0 => tables.drop_table(Table::new(3))?,
                        _ => tables.put(Table::new(3), b"a", b"b")?,
                    }

                    tables.put(count, b"count", &value.to_be_bytes())
                })
                .expect("written");
            assert_eq!(look(), value);
        }

        drop(end);
        checkpoints.join().expect("checkpoints");
        maintenance.join().expect("maintenance");
        reader.join().expect("reader");
    });
    assert_eq!(look(), writes);
}

/// A failed checkpoint loses nothing. Its rows can still be read, and the next checkpoint includes
/// them.
#[test]
fn failed_checkpoint_is_made_up_for_by_the_next() {
    let disk = SimulatedDisk::new(1);
    let store = open(&disk);
    let table = Table::new(1);
    put(&store, table, b"a", b"1");
    disk.fail_nth(Operation::Write, 1, std::io::ErrorKind::StorageFull);
    assert!(store.checkpoint().is_err());

    put(&store, table, b"b", b"2");
    let rows = all_rows(&store.read());
    assert_eq!(rows[0].1.len(), 2, "{rows:?}");

    match store.checkpoint() {
        Ok(()) => {}
        // The store refuses all writes after a failed commit. That is fine, since the process must
        // end then.
        Err(error) => {
            assert!(error.to_string().contains("an earlier commit"), "{error}");
            return;
        }
    }

    drop(store);
    disk.crash();
    assert_eq!(all_rows(&open(&disk).read()), rows);
}

/// Derives a key from `row`, such that consecutive rows get scattered keys.
fn scattered_key(row: u64) -> [u8; 8] {
    row.wrapping_mul(0x9e37_79b9_7f4a_7c15).to_be_bytes()
}

/// After a power cut at any point, the store has the state of some checkpoint, and at least of the
/// last one that succeeded. Purging the log relies on this.
#[test]
fn crash_at_every_write_keeps_the_last_checkpoint() {
    let table = Table::new(1);
    let workload = |disk: &SimulatedDisk| -> Result<u64, StoreError> {
        let mut checkpointed = 0;
        let run = (|| {
            let store = RecordStore::open(&disk.shared(), PATH, &RecordStoreOptions::default())?;
            for value in 1..=12_u64 {
                store.write(|rows| {
                    rows.put(table, b"applied", &value.to_be_bytes())?;
                    rows.put(table, &scattered_key(value), &[9; 2_000])
                })?;
                if value % 3 == 0 {
                    store.checkpoint()?;
                    checkpointed = value;
                }
                if value % 5 == 0 {
                    store.rewrite()?;
                }
            }

            Ok::<(), StoreError>(())
        })();

        // The injected disk failure is expected. Only the progress until then matters.
        let _ = run;
        Ok(checkpointed)
    };

    let disk = SimulatedDisk::new(0);
    assert_eq!(workload(&disk).expect("runs"), 12);
    let operations = disk.operations();
    for count in 0..operations {
        for torn in [false, true] {
            let disk = SimulatedDisk::new(count);
            disk.fail_power_after(count);
            let checkpointed = workload(&disk).expect("runs");

            if torn {
                disk.crash_torn()
            } else {
                disk.crash()
            }

            let store = RecordStore::open(&disk.shared(), PATH, &RecordStoreOptions::default());
            let Ok(store) = store else {
                panic!("does not open after {count} of {operations}, torn {torn}: {store:?}");
            };

            let view = store.read();
            let applied = view
                .get(table, b"applied")
                .expect("get")
                .map_or(0, |bytes| {
                    u64::from_be_bytes(bytes[..].try_into().expect("8 bytes"))
                });
            assert!(
                applied >= checkpointed && applied % 3 == 0,
                "{applied} after {checkpointed}"
            );

            let rows = view.scan(table, ALL_KEYS, 99).expect("rows").len();
            assert_eq!(rows as u64, if applied == 0 { 0 } else { applied + 1 });
        }
    }
}

#[test]
fn failed_checkpoint_is_an_error() {
    let disk = SimulatedDisk::new(1);
    let store = open(&disk);
    put(&store, Table::new(1), b"a", b"1");
    disk.fail_nth(Operation::Sync, 1, std::io::ErrorKind::Other);
    assert!(store.checkpoint().is_err());
}

/// After a rewrite, the file must contain no trace of a deleted row anywhere.
#[test]
fn nothing_of_a_deleted_row_is_left_in_a_rewritten_file() {
    let disk = SimulatedDisk::new(3);
    let store = open(&disk);
    let table = Table::new(1);
    let mark = [0xa1, 0xb2, 0xc3, 0xd4];
    let value = |row: u32| [mark, row.to_be_bytes()].concat();
    for row in 0..3_000_u32 {
        put(&store, table, &scattered_key(row.into()), &value(row));
        if row.is_multiple_of(100) {
            store.checkpoint().expect("durable");
        }
    }

    let is_deleted = |row: &u32| row.is_multiple_of(7);
    for row in (0..3_000).filter(is_deleted) {
        store
            .write(|rows| rows.delete(table, &scattered_key(row.into())))
            .expect("deleted");
    }

    store.checkpoint().expect("durable");
    store.rewrite().expect("rewritten");
    let content = disk.content(PATH).expect("file");
    let rows_on_disk: BTreeSet<u32> = content
        .windows(8)
        .filter(|window| window.starts_with(&mark))
        .map(|window| u32::from_be_bytes([window[4], window[5], window[6], window[7]]))
        .collect();
    let left: Vec<&u32> = rows_on_disk.iter().filter(|row| is_deleted(row)).collect();
    assert!(left.is_empty(), "{left:?}");
    assert_eq!(
        rows_on_disk.len(),
        (0..3_000).filter(|row| !is_deleted(row)).count()
    );
}

/// A rewrite that hits a full disk loses only the new file. If the new file's name cannot be
/// synced, all later checkpoints must fail, because a power cut would lose them.
#[test]
fn rewriting_that_fails_loses_nothing() {
    let table = Table::new(1);
    let disk = SimulatedDisk::new(4);
    let store = open(&disk);
    put(&store, table, b"a", b"1");
    store.checkpoint().expect("durable");
    disk.fail_nth(Operation::Write, 1, std::io::ErrorKind::StorageFull);
    assert!(store.rewrite().is_err());
    assert_eq!(disk.paths(), [PATH]);

    put(&store, table, b"b", b"2");
    store.checkpoint().expect("durable");
    disk.fail_nth(Operation::SyncDirectory, 1, std::io::ErrorKind::Other);
    assert!(store.rewrite().is_err());

    put(&store, table, b"c", b"3");
    assert!(store.checkpoint().is_err());
    drop(store);
    disk.crash();
    assert_eq!(all_rows(&open(&disk).read())[0].1.len(), 2);
}

#[test]
fn rewriting_gives_space_back_and_leaves_views_alone() {
    let directory = tempfile::tempdir().expect("directory");
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(directory.path().to_owned()));
    let store = RecordStore::open(&disk, PATH, &RecordStoreOptions::default()).expect("opens");
    let kept_table = Table::of_period(1, 1);

    let erased = Table::of_period(1, 2);
    for row in 0..4_000_u32 {
        put(&store, erased, &row.to_be_bytes(), &[1; 1_000]);
    }

    put(&store, kept_table, b"a", b"1");
    store.checkpoint().expect("durable");
    store
        .write(|rows| rows.drop_table(erased))
        .expect("dropped");
    store.checkpoint().expect("durable");

    let before = store.file_bytes().expect("bytes");
    let view = store.read();
    put(&store, kept_table, b"b", b"2");
    store.rewrite().expect("rewritten");

    let after = store.file_bytes().expect("bytes");
    assert!(after * 2 < before, "{before} to {after}");
    let row = |key: &[u8], value: &[u8]| (key.to_vec(), value.to_vec());
    assert_eq!(all_rows(&view), [(kept_table, vec![row(b"a", b"1")])]);

    let both = [(kept_table, vec![row(b"a", b"1"), row(b"b", b"2")])];
    assert_eq!(all_rows(&store.read()), both);
    store.checkpoint().expect("durable");
    drop((view, store));

    let store = RecordStore::open(&disk, PATH, &RecordStoreOptions::default()).expect("opens");
    assert_eq!(all_rows(&store.read()), both);
}

fn filled_store(disk: &SimulatedDisk) -> RecordStore {
    let store = open(disk);
    store
        .write(|rows| {
            for row in 0..700_u32 {
                rows.put(Table::new(1), &row.to_be_bytes(), &[row as u8; 100])?;
            }
            rows.put(Table::of_period(2, 7), b"large", &vec![5; 3 << 20])?;
            rows.put(Table::of_period(2, 8), b"", b"")
        })
        .expect("written");
    store
}

#[test]
fn snapshot_brings_all_rows_and_replaces_what_was_there() {
    let disk = SimulatedDisk::new(2);
    let store = filled_store(&disk);
    let view = store.read();
    put(&store, Table::new(1), b"later", b"not in the snapshot");

    let info = write_snapshot(&disk, "snapshot", b"meta", &view).expect("written");
    assert_eq!((info.rows, info.chunks), (702, 4));
    disk.crash();
    assert!(!disk.exists("snapshot.part").expect("disk"));

    let other = SimulatedDisk::new(3);
    let target = open(&other);
    put(&target, Table::new(9), b"old", b"row");

    let reader = SnapshotReader::open(&disk, "snapshot").expect("opens");
    assert_eq!(
        (reader.metadata(), reader.length()),
        (&b"meta"[..], info.bytes)
    );

    // Transfer the file in chunks, as over the network. It gets its name only once it is complete.
    let mut receiver = SnapshotReceiver::create(other.shared(), "received").expect("created");
    loop {
        let piece = reader.read_raw(receiver.received(), 100_000).expect("read");
        if piece.is_empty() {
            break;
        }
        receiver.write(&piece).expect("written");
    }

    assert!(!other.exists("received").expect("disk"));
    assert_eq!(receiver.finish().expect("whole"), info);
    let received = SnapshotReader::open(&other, "received").expect("opens");
    let old_view = target.read();
    assert_eq!(received.load_into(&target).expect("loaded"), info);
    assert_eq!(
        all_rows(&old_view).len(),
        1,
        "who reads keeps what he began with"
    );

    drop((old_view, target));
    other.crash();
    let view_again = open(&other).read();

    // The source crashed without a checkpoint, but its snapshot was durable.
    assert_eq!(
        all_rows(&view_again)
            .iter()
            .map(|(_, rows)| rows.len())
            .sum::<usize>(),
        702
    );
    assert_eq!(
        view_again
            .get(Table::of_period(2, 7), b"large")
            .expect("get"),
        Some(vec![5; 3 << 20])
    );

    let part = [Table::of_period(2, 8)];
    let view = filled_store(&SimulatedDisk::new(4)).read();
    let info = write_snapshot_of(&disk, "part", b"", &view, &part).expect("written");
    assert_eq!(info.rows, 1);
}

#[test]
fn damaged_snapshot_is_refused_and_changes_nothing() {
    let disk = SimulatedDisk::new(5);
    let source = open(&disk);
    for row in 0..5_u8 {
        put(&source, Table::new(1), &[row], &[row; 9]);
    }

    let view = source.read();
    let info = write_snapshot(&disk, "snapshot", b"meta", &view).expect("written");
    let target = open(&SimulatedDisk::new(6));
    put(&target, Table::new(9), b"old", b"row");

    let before = all_rows(&target.read());
    let load =
        || SnapshotReader::open(&disk, "snapshot").and_then(|reader| reader.load_into(&target));
    for offset in 0..info.bytes {
        disk.flip_bit("snapshot", offset, (offset % 8) as u8);
        match load().expect_err("damaged") {
            SnapshotError::Damaged {
                file,
                offset: reported_offset,
                ..
            } => {
                assert!(
                    file == "snapshot" && reported_offset <= offset,
                    "{offset} named as {reported_offset}"
                );
            }
            SnapshotError::UnsupportedVersion { .. } => assert!((8..12).contains(&offset)),
            other => panic!("{offset}: {other}"),
        }

        disk.flip_bit("snapshot", offset, (offset % 8) as u8);
    }

    let whole = disk.content("snapshot").expect("file");
    for length in (0..whole.len()).chain([whole.len() + 1]) {
        let file = disk.open("snapshot").expect("file");
        file.set_length(length as u64).expect("cut");
        assert_matches!(
            load(),
            Err(SnapshotError::Damaged { .. }),
            "cut to {length}"
        );

        file.write_at(0, &whole).expect("restored");
        file.set_length(whole.len() as u64).expect("restored");
    }

    assert_eq!(all_rows(&target.read()), before);
    assert_eq!(load().expect("whole again").rows, 5);
}

#[test]
fn unfinished_snapshot_leaves_the_old_one() {
    let view = MemoryStore::default();
    let disk = SimulatedDisk::new(7);
    write_snapshot(&disk, "snapshot", b"old", &view).expect("written");
    let operations = disk.operations();
    for count in 0..operations {
        let disk = SimulatedDisk::new(count);
        write_snapshot(&disk, "snapshot", b"old", &view).expect("written");
        disk.fail_power_after(count);
        write_snapshot(&disk, "snapshot", b"new", &view).expect_err("cut");
        disk.crash_torn();
        let reader = SnapshotReader::open(&disk, "snapshot").expect("one of the two");
        reader.check().expect("whole");
        assert!([&b"old"[..], b"new"].contains(&reader.metadata()));
    }
}

/// The file has to grow before the commit begins, and redb then refuses all further writes.
#[test]
fn a_store_that_a_full_disk_has_stopped_says_so() {
    let disk = SimulatedDisk::new(1);
    let store = open(&disk);
    for key in 0..64 {
        put(&store, Table::new(1), &[key], &vec![key; 64 << 10]);
    }
    assert!(!store.has_failed_commit());
    disk.set_capacity(Some(disk.bytes()));
    assert!(store.checkpoint().is_err());
    disk.set_capacity(None);
    assert!(store.checkpoint().is_err());
    assert!(store.has_failed_commit());
}

//! Tests what the segment files cost, and how damaged, missing and unfinished ones are handled. The
//! crate's own simulation compares them with a model.

use bailiwick_storage::{
    Access, Disk, Layout, RecordStore, RecordStoreOptions, SimulatedDisk, is_segment_of,
    segment_owner,
};
use bailiwick_types::store::{ALL_KEYS, ReadStore, StoreError, Table};

pub(crate) const PATH: &str = "records.redb";
pub(crate) const RECORDS: Table = Table::of_period(24, 1);
const SUBJECTS: Table = Table::of_period(25, 1);
const IDS: Table = Table::of_period(26, 1);
const KINDS: [(u16, Access); 3] = [
    (24, Access::Ranges),
    (25, Access::Lookups),
    (26, Access::Lookups),
];

pub(crate) fn open(disk: &SimulatedDisk) -> RecordStore {
    RecordStore::open(&disk.shared(), PATH, &RecordStoreOptions::default()).expect("opens")
}

pub(crate) fn with_files(disk: &SimulatedDisk, file_bytes: u32) -> RecordStore {
    let store = open(disk);
    let layout = Layout::new(7, &KINDS).with_file_bytes(file_bytes);
    store.use_files(&layout).expect("durable");
    store
}

/// Derives 16 scattered bytes from a number.
fn scattered_id(number: u64) -> [u8; 16] {
    u128::from(number)
        .wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835)
        .to_be_bytes()
}

fn subject(record: u64) -> [u8; 16] {
    scattered_id(!record)
}

/// Returns the three rows of an IP record, as a shard writes them. Two sessions take turns.
pub(crate) fn record_rows(record: u64) -> [(Table, Vec<u8>, Vec<u8>); 3] {
    let position = (((record / 100 % 2) << 32) | record).to_be_bytes();
    let id = scattered_id(record);
    let subject = subject(record);
    let row = [&[2][..], &id, &subject, &[7; 132]].concat();
    [
        (RECORDS, position.to_vec(), row),
        (
            SUBJECTS,
            [&subject[..], &[1; 5], &position].concat(),
            Vec::new(),
        ),
        (IDS, id.to_vec(), [&position[..], &[3; 4]].concat()),
    ]
}

pub(crate) fn add(store: &RecordStore, records: std::ops::Range<u64>) {
    let written = store.write_durably(|rows| {
        let mut all = records.flat_map(record_rows);
        all.try_for_each(|(table, key, value)| rows.put(table, &key, &value))
    });
    written.expect("written");
}

pub(crate) fn erase(store: &RecordStore, record: u64) {
    let deleted = store.write_durably(|rows| {
        record_rows(record)
            .into_iter()
            .try_for_each(|(table, key, _)| rows.delete(table, &key))
    });
    deleted.expect("deleted");
    store.rewrite().expect("rewritten");
}

pub(crate) fn finish_maintenance(store: &RecordStore) {
    while store.maintain().expect("maintained") {}
}

pub(crate) fn segment_paths(disk: &SimulatedDisk) -> Vec<String> {
    let mut paths = disk.paths();
    paths.retain(|path| is_segment_of(PATH, path));
    paths
}

/// Returns whether any file has the end of a record's subject or id. A page may omit their start.
pub(crate) fn is_on_disk(disk: &SimulatedDisk, record: u64) -> bool {
    let marks = [subject(record), scattered_id(record)];
    disk.paths().iter().any(|path| {
        let bytes = disk.content(path).expect("a file");
        let mut windows = bytes.windows(8);
        windows.any(|window| {
            marks
                .iter()
                .any(|mark| window[0] == mark[8] && mark.ends_with(window))
        })
    })
}

/// Fills a store with 16,000 records in 16 checkpoints.
fn filled_store(disk: &SimulatedDisk) -> RecordStore {
    let store = with_files(disk, 256 << 10);
    for checkpoint in 0..16 {
        add(&store, checkpoint * 1000..(checkpoint + 1) * 1000);
        finish_maintenance(&store);
    }
    store
}

#[test]
fn a_record_takes_under_250_bytes_and_a_new_id_hardly_a_read() {
    let disk = SimulatedDisk::new(0);
    let store = filled_store(&disk);
    let length = |path: &String| disk.content(path).expect("a file").len();
    let bytes: usize = segment_paths(&disk).iter().map(length).sum();
    assert!((200..235).contains(&(bytes / 16_000)), "{bytes}");

    let view = store.read();
    let before = disk.reads();
    for record in 16_000..20_000 {
        assert_eq!(view.get(IDS, &scattered_id(record)).expect("get"), None);
    }

    assert!(disk.reads() - before < 100, "{}", disk.reads() - before);

    let before = disk.reads();
    for record in 16_000..20_000 {
        let rows = view.scan_prefix(SUBJECTS, &subject(record), 9);
        assert_eq!(rows.expect("scan"), []);
    }

    assert!(disk.reads() - before < 100, "{}", disk.reads() - before);

    // Merging has left few runs, and a scan without a filter reads one page of each.
    let scan = || {
        view.scan_prefix(SUBJECTS, &subject(5)[..15], 9)
            .expect("scan")
    };
    assert_eq!(scan().len(), 1);

    let before = disk.reads();
    scan();
    assert!(disk.reads() - before < 10, "{}", disk.reads() - before);
}

#[test]
fn only_the_filters_that_are_in_use_stay_in_memory() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 256 << 10);
    add(&store, 0..1600);

    let look_up = |table, key: &[u8]| {
        let rows = store.read().scan_prefix(table, key, 9);
        assert_eq!(rows.expect("scan").len(), 1);
    };
    look_up(IDS, &scattered_id(5));
    look_up(SUBJECTS, &subject(5));
    store.drop_idle_filters();
    assert_eq!(store.filter_bytes(), 2 * 3200);

    let absent = store.read().get(IDS, &scattered_id(5000));
    assert_eq!(absent.expect("get"), None);
    store.drop_idle_filters();
    assert_eq!(store.filter_bytes(), 3200, "only the ids were asked");

    store.drop_idle_filters();
    assert_eq!(store.filter_bytes(), 0);
    look_up(SUBJECTS, &subject(5));
}

#[test]
fn ids_that_are_looked_up_together_find_their_newest_rows() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 16 << 10);
    add(&store, 0..2000);
    add(&store, 2000..2100);

    let change = |record, value: Option<&[u8]>| {
        let id = scattered_id(record);
        let written = store.write(|rows| match value {
            Some(value) => rows.put(IDS, &id, value),
            None => rows.delete(IDS, &id),
        });
        written.expect("written");
    };
    change(1, None);
    change(2, Some(b"in a run"));
    store.checkpoint().expect("durable");
    change(3, None);
    change(4, Some(b"in memory"));

    let look_up = |records: std::ops::Range<u64>| {
        let ids: Vec<[u8; 16]> = records.map(scattered_id).collect();
        let keys: Vec<&[u8]> = ids.iter().map(|id| &id[..]).collect();
        store.read().get_many(IDS, &keys).expect("values")
    };

    let expected = (0..2200).map(|record| match record {
        1 | 3 | 2100.. => None,
        2 => Some(b"in a run".to_vec()),
        4 => Some(b"in memory".to_vec()),
        _ => Some(record_rows(record)[2].2.clone()),
    });
    assert_eq!(look_up(0..2200), Vec::from_iter(expected));

    let before = disk.reads();
    assert_eq!(look_up(3000..7000), vec![None; 4000]);
    assert!(disk.reads() - before < 100, "{}", disk.reads() - before);
}

#[test]
fn merging_does_not_copy_the_records_of_long_sessions() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 256 << 10);
    add(&store, 0..1000);

    let [(_, _, row), ..] = record_rows(0);
    let holder = || {
        segment_paths(&disk).into_iter().find(|path| {
            let bytes = disk.content(path).expect("a file");
            bytes.windows(row.len()).any(|window| window == row)
        })
    };
    let first = holder().expect("a file has the record");

    for checkpoint in 1..12 {
        add(&store, checkpoint * 1000..(checkpoint + 1) * 1000);
        finish_maintenance(&store);
    }

    assert_eq!(holder(), Some(first));
}

#[test]
fn erasing_a_record_changes_only_its_pages_and_waits_for_views() {
    let disk = SimulatedDisk::new(0);
    let store = filled_store(&disk);
    let before = segment_paths(&disk);
    assert!(is_on_disk(&disk, 777));

    erase(&store, 777);
    assert!(!is_on_disk(&disk, 777));
    assert_eq!(segment_paths(&disk), before, "no file is written anew");

    let view = store.read();
    erase(&store, 778);
    for (table, key, value) in record_rows(778) {
        assert_eq!(view.get(table, &key).expect("get"), Some(value));
        assert_eq!(store.read().get(table, &key).expect("get"), None);
    }

    finish_maintenance(&store);
    assert!(is_on_disk(&disk, 778) && store.needs_maintenance());

    // Another replica does not get the bytes that wait here.
    let pinned = store.pin().expect("pinned");
    let other = SimulatedDisk::new(1);
    for file in &pinned.files().files {
        let bytes = pinned.read(file, 0, usize::MAX).expect("read");
        let copy = other.create(&file.id()).expect("created");
        copy.write_at(0, &bytes).expect("written");
        file.check(&other, &file.id()).expect("whole");
    }

    assert!(!is_on_disk(&other, 778) && is_on_disk(&other, 779));

    drop(view);
    finish_maintenance(&store);
    assert!(!is_on_disk(&disk, 778) && !store.needs_maintenance());

    let left = store.read().scan(RECORDS, ALL_KEYS, usize::MAX);
    assert_eq!(left.expect("rows").len(), 15_998);
}

/// One row in 100 is enough to affect most pages of an index.
#[test]
fn purging_many_scattered_rows_reads_their_table_once() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 8 << 20);
    add(&store, 0..45_000);

    let delete = |records: &mut dyn Iterator<Item = u64>| {
        let ids: Vec<_> = records.map(scattered_id).collect();
        let deleted =
            store.write_durably(|rows| ids.iter().try_for_each(|id| rows.delete(IDS, id)));
        deleted.expect("deleted");
        let before = disk.reads();
        store.rewrite().expect("rewritten");
        disk.reads() - before
    };

    let one_in_100 = delete(&mut (0..45_000).step_by(100));
    let one_in_10 = delete(&mut (1..45_000).step_by(10));
    assert!(one_in_100 <= one_in_10 + 5, "{one_in_100} {one_in_10}");

    let left = store.read().scan(IDS, ALL_KEYS, usize::MAX).expect("rows");
    assert_eq!(left.len(), 45_000 - 450 - 4500);
}

#[test]
fn adjacent_rows_are_purged_although_their_table_has_no_room_for_a_copy() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 8 << 20);
    let mut ids: Vec<_> = (0..100_000).map(scattered_id).collect();
    ids.sort_unstable();
    let written =
        store.write_durably(|rows| ids.iter().try_for_each(|id| rows.put(IDS, id, &[3; 12])));
    written.expect("written");
    let deleted =
        store.write_durably(|rows| ids[500..900].iter().try_for_each(|id| rows.delete(IDS, id)));
    deleted.expect("deleted");
    disk.set_capacity(Some(disk.bytes() + 3_900_000));
    store.rewrite().expect("rewritten");
    let left = store.read().scan(IDS, ALL_KEYS, usize::MAX).expect("rows");
    assert_eq!(left.len(), 99_600);
}

#[test]
fn the_size_of_a_store_is_known_without_opening_a_file() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 8192);
    add(&store, 0..500);
    erase(&store, 77);
    let before = disk.opens();
    assert_eq!(store.file_bytes().expect("bytes"), disk.bytes());
    assert_eq!(disk.opens() - before, 0);
}

#[test]
fn a_restart_writes_and_syncs_no_more_with_many_files() {
    let [few, many] = [200, 2000].map(|records| {
        let disk = SimulatedDisk::new(0);
        add(&with_files(&disk, 8192), 0..records);
        let before = disk.operations();
        let store = open(&disk);
        finish_maintenance(&store);
        (segment_paths(&disk).len(), disk.operations() - before)
    });
    assert!(many.0 > 5 * few.0 && many.1 == few.1, "{few:?} {many:?}");
}

/// An unfinished erasure leaves copies of rows at a file's end.
#[test]
fn the_end_of_an_unfinished_erasure_does_not_keep_an_erased_row() {
    for is_cut_without_sync in [false, true] {
        let disk = SimulatedDisk::new(0);
        add(&with_files(&disk, 256 << 10), 0..1000);
        let [(_, _, row), ..] = record_rows(77);
        let has_row = |path: &String| {
            let bytes = disk.content(path).expect("a file");
            bytes.windows(row.len()).any(|window| window == row)
        };
        let path = segment_paths(&disk).into_iter().find(has_row);
        let file = disk.open(&path.expect("a file")).expect("opens");
        let length = file.length().expect("a length");
        file.write_at(length + 50_000, &row).expect("written");
        file.sync_data().expect("synced");

        if is_cut_without_sync {
            file.set_length(length).expect("cut");
        }

        let store = open(&disk);
        finish_maintenance(&store);
        assert_eq!(file.length().expect("a length"), length);

        erase(&store, 77);
        assert!(!is_on_disk(&disk.durable_copy(), 77));
    }
}

#[test]
fn dropping_tables_removes_their_files() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 8192);
    add(&store, 0..500);
    assert!(segment_paths(&disk).len() > 10);
    let dropped = store.write_durably(|rows| {
        [RECORDS, SUBJECTS, IDS]
            .into_iter()
            .try_for_each(|table| rows.drop_table(table))
    });
    dropped.expect("dropped");
    finish_maintenance(&store);
    assert_eq!(disk.paths(), [PATH]);
}

#[test]
fn an_old_store_is_converted_and_gives_its_space_back() {
    let disk = SimulatedDisk::new(0);
    let store = open(&disk);
    add(&store, 0..8000);
    finish_maintenance(&store);
    assert_eq!(disk.paths(), [PATH]);

    let before = store.file_bytes().expect("bytes");
    assert!(!store.is_converted().expect("read"), "not started");
    drop(store);

    let store = with_files(&disk, 256 << 10);
    assert!(!store.is_converted().expect("read"), "not finished");
    finish_maintenance(&store);
    assert!(store.is_converted().expect("read"));

    let after = store.file_bytes().expect("bytes");
    assert!(after < before, "{before} to {after}");
    let pinned = store.pin().expect("pinned");
    for (table, key, value) in (0..8000).step_by(97).flat_map(record_rows) {
        assert_eq!(store.read().get(table, &key).expect("get"), Some(value));
        assert_eq!(pinned.rows().get(table, &key).expect("get"), None);
    }
}

/// Checkpoints wait while the redb file is copied, which would take long with the records in it.
#[test]
fn a_rewrite_converts_before_it_copies() {
    let disk = SimulatedDisk::new(0);
    add(&open(&disk), 0..100);
    let store = with_files(&disk, 8192);
    store.rewrite().expect("rewritten");
    let pinned = store.pin().expect("pinned");
    assert_eq!(pinned.rows().last(RECORDS).expect("last"), None);
    let rows = store.read().scan(RECORDS, ALL_KEYS, usize::MAX);
    assert_eq!(rows.expect("rows").len(), 100);
}

#[test]
fn background_work_leaves_half_of_the_free_space() {
    let disk = SimulatedDisk::new(0);
    let store = open(&disk);
    add(&store, 0..8000);
    drop(store);

    let store = with_files(&disk, 256 << 10);
    disk.set_capacity(Some(disk.bytes() + 1_900_000));
    let error = (0..9)
        .find_map(|_| store.maintain().err())
        .expect("refused");
    assert!(error.0.contains("too little free space"), "{error}");

    add(&store, 8000..8010);
    disk.set_capacity(None);
    while store.needs_maintenance() {
        finish_maintenance(&store);
    }

    let rows = store.read().scan(RECORDS, ALL_KEYS, usize::MAX);
    assert_eq!(rows.expect("rows").len(), 8010);
    let pinned = store.pin().expect("pinned");
    assert_eq!(pinned.rows().last(RECORDS).expect("last"), None);
}

#[test]
fn every_damaged_byte_of_a_segment_is_an_error_and_never_a_wrong_row() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 8192);
    let rows: Vec<_> = (0..30)
        .map(|record| record_rows(record)[2].clone())
        .collect();
    let written = store.write_durably(|store| {
        rows.iter()
            .try_for_each(|(table, key, value)| store.put(*table, key, value))
    });
    written.expect("written");

    let entry = store.pin().expect("pinned").files().files[0].clone();
    drop(store);
    let [path] = &segment_paths(&disk)[..] else {
        panic!("one file");
    };
    assert_eq!(segment_owner(&disk, path).expect("a segment"), Some(7));

    let read_all = || -> Result<(), StoreError> {
        let view = open(&disk).read();
        for (table, key, value) in &rows {
            assert_eq!(view.get(*table, key)?.as_ref(), Some(value));
        }
        Ok(())
    };

    // The header's 16 bytes hold no row.
    for offset in 16..entry.length() {
        disk.flip_bit(path, offset, offset as u8);
        assert!(entry.check(&disk, path).is_err(), "{offset}");
        if offset % 23 == 0 {
            let error = read_all().expect_err("damaged");
            assert!(
                error.0.starts_with(&format!("{path} is damaged")),
                "{error}"
            );
        }

        disk.flip_bit(path, offset, offset as u8);
    }

    read_all().expect("whole again");

    disk.flip_bit(path, 8, 2);
    let error = entry.check(&disk, path).expect_err("newer");
    assert!(error.0.contains("has format version 7"), "{error}");

    let file = disk.open(path).expect("opens");
    file.set_length(entry.length() - 1).expect("cut");
    let error = open(&disk).check_files().expect_err("cut off");
    assert!(error.0.contains("cut off"), "{error}");

    disk.remove(path).expect("removed");
    let error = open(&disk).check_files().expect_err("missing");
    assert!(error.0.contains(path.as_str()), "{error}");
}

/// A checkpoint can race with the removal of its group. It must not leave records behind.
#[test]
fn an_abandoned_store_writes_no_file() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 8192);
    store.abandon();
    add(&store, 0..10);
    assert!(!store.maintain().expect("nothing to do"));
    assert!(store.rewrite().is_err());
    assert_eq!(disk.paths(), [PATH]);
}

//! Tests what an erasure writes if it may patch an index, and what other replicas and earlier
//! releases see of a patch. The crate's own simulation cuts the power during such erasures.

use bailiwick_storage::{
    Corrections, Disk, FileEntry, FileList, RecordStore, Scrub, SimulatedDisk,
};
use bailiwick_types::codec;
use bailiwick_types::store::{ALL_KEYS, ReadStore, Row, StoreError};

use crate::segments::{
    PATH, RECORDS, add, erase, finish_maintenance, is_on_disk, open, record_rows, segment_paths,
    with_files,
};

/// Returns a store with 1,000 records, from which two were erased with patches.
fn patched_store(disk: &SimulatedDisk) -> RecordStore {
    let store = with_files(disk, 64 << 10);
    store.allow_patches();
    add(&store, 0..1000);
    erase(&store, 5);
    erase(&store, 55);
    assert!(has_format_4(disk));
    store
}

/// Returns whether the redb file has the table that releases up to 1.5.0 refuse.
fn has_format_4(disk: &SimulatedDisk) -> bool {
    let name = b"patches, which has format version 4";
    let bytes = disk.content(PATH).expect("a file");
    bytes.windows(name.len()).any(|window| window == name)
}

fn try_all_rows(store: &RecordStore) -> Result<Vec<Vec<Row>>, StoreError> {
    let view = store.read();
    view.tables()?
        .into_iter()
        .map(|table| view.scan(table, ALL_KEYS, usize::MAX))
        .collect()
}

fn all_rows(store: &RecordStore) -> Vec<Vec<Row>> {
    try_all_rows(store).expect("rows")
}

/// Opens a store on `disk`, and gives it the files that are there under their ids.
fn install(disk: &SimulatedDisk, list: &FileList) -> RecordStore {
    let store = open(disk);
    let replaced = store.replace(list, FileEntry::id, |_| Ok::<(), StoreError>(()));
    replaced.expect("replaced");
    store
}

#[test]
fn an_erasure_writes_about_one_page_to_each_file() {
    let disk = SimulatedDisk::new(0);
    add(&with_files(&disk, 8 << 20), 0..45_000);
    let [plain, patched] = [false, true].map(|allows_patches| {
        let disk = disk.durable_copy();
        let store = open(&disk);
        if allows_patches {
            store.allow_patches();
        }

        let segment_bytes = || {
            let lengths = segment_paths(&disk)
                .into_iter()
                .map(|path| disk.open(&path)?.length());
            lengths.sum::<std::io::Result<u64>>().expect("lengths")
        };
        let before = (segment_bytes(), disk.written_bytes());

        for record in (7..45_000).step_by(4500) {
            erase(&store, record);
        }

        assert_eq!(has_format_4(&disk), allows_patches);
        let growth = (segment_bytes() - before.0) / 10;
        let written = (disk.written_bytes() - before.1) / 10;
        (growth, written)
    });

    // A record is in three files. A few of the erased rows begin a page, and need a new index.
    let is_cheaper = plain.0 > 2 * patched.0 && plain.1 > patched.1;
    assert!(is_cheaper && patched.0 < 3 * 6000, "{plain:?} {patched:?}");
}

#[test]
fn a_patch_stays_short() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 8 << 20);
    store.allow_patches();

    let written = store.write_durably(|rows| {
        (0..4000_u64).try_for_each(|row| rows.put(RECORDS, &row.to_be_bytes(), &[7; 1100]))
    });
    written.expect("written");

    // Each page has four rows, and loses its second.
    let erase_pages = |pages: std::ops::Range<u64>| {
        let mut keys = pages.map(|page| (4 * page + 1).to_be_bytes());
        let deleted =
            store.write_durably(|rows| keys.try_for_each(|key| rows.delete(RECORDS, &key)));
        deleted.expect("deleted");
        store.rewrite().expect("rewritten");
        has_format_4(&disk)
    };

    let files = segment_paths(&disk);
    assert!(erase_pages(0..64));
    assert!(!erase_pages(64..65), "the 65th page needs a new index");
    assert!(erase_pages(65..66));
    assert_eq!(segment_paths(&disk), files);
}

#[test]
fn a_patched_store_opens_and_erases_without_the_permission() {
    let disk = SimulatedDisk::new(0);
    let rows = all_rows(&patched_store(&disk));
    disk.crash();
    let store = open(&disk);
    assert_eq!(all_rows(&store), rows);
    assert!(!is_on_disk(&disk, 5) && !is_on_disk(&disk, 55) && is_on_disk(&disk, 6));
    erase(&store, 6);
    assert!(!is_on_disk(&disk, 6) && !has_format_4(&disk));
}

#[test]
fn a_view_keeps_its_patch_until_it_ends() {
    let disk = SimulatedDisk::new(0);
    patched_store(&disk);

    // The view has not opened any file when the erasures happen.
    let store = open(&disk);
    store.allow_patches();

    let view = store.read();

    // The second of these begins a page, so the patch's base is retired too.
    for record in [6, 0] {
        erase(&store, record);
    }

    for (table, key, value) in [6, 0].into_iter().flat_map(record_rows) {
        assert_eq!(view.get(table, &key).expect("get"), Some(value));
    }

    drop(view);
    finish_maintenance(&store);
    assert!(!is_on_disk(&disk, 6));
}

#[test]
fn another_replica_gets_files_without_patches() {
    let disk = SimulatedDisk::new(0);
    let store = patched_store(&disk);
    let pinned = store.pin().expect("pinned");
    assert_ne!(*pinned.files(), pinned.local_files());

    let sent = codec::encode_file(pinned.files()).expect("encoded");
    let list: FileList = codec::decode_file(&sent).expect("decoded");
    assert_eq!(list, *pinned.files());

    // The shorter chunks also begin and end inside the index.
    for chunk in [97, 1 << 20] {
        let other = SimulatedDisk::new(1);
        for file in &list.files {
            let copy = other.create(&file.id()).expect("created");
            for offset in (0..file.length()).step_by(chunk) {
                let bytes = pinned.read(file, offset, chunk).expect("read");
                copy.write_at(offset, &bytes).expect("written");
            }
            file.check(&other, &file.id()).expect("whole");
        }

        let copy = install(&other, &list);
        assert_eq!(all_rows(&copy), all_rows(&store));
        assert!(!has_format_4(&other) && !is_on_disk(&other, 5));
    }
}

/// A replica keeps its former store in this way.
#[test]
fn a_store_can_be_made_of_links_to_patched_files() {
    let disk = SimulatedDisk::new(0);
    let store = patched_store(&disk);
    let pinned = store.pin().expect("pinned");
    let list = pinned.local_files();
    let other = disk.durable_copy();
    for file in &list.files {
        let path = pinned.path(file).expect("a path");
        other.rename(&path, &file.id()).expect("renamed");
    }
    other.remove(PATH).expect("removed");
    drop(install(&other, &list));
    assert_eq!(all_rows(&open(&other)), all_rows(&store));
    assert!(has_format_4(&other));
}

#[test]
fn damage_to_a_patch_or_its_base_is_found() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 64 << 10);
    store.allow_patches();
    add(&store, 0..90);

    let path = &segment_paths(&disk)[0];
    let length = || disk.content(path).expect("a file").len() as u64;
    let base_end = length();
    erase(&store, 5);
    drop(store);
    assert!(has_format_4(&disk) && length() > base_end);

    // These ranges cover the end of the base, and the patch of one page.
    for offset in (base_end - 50..base_end).chain(length() - 44..length()) {
        let damaged = disk.durable_copy();
        damaged.flip_bit(path, offset, offset as u8);
        let error = try_all_rows(&open(&damaged)).expect_err("damaged");
        assert!(
            error.0.starts_with(&format!("{path} is damaged")),
            "{error}"
        );

        let store = open(&damaged);
        let mut scrub = Scrub::new(&store);
        while let Ok(Some(_)) = scrub.step(&store) {}
        assert_eq!(store.damaged_tables(), [RECORDS], "{offset}");
    }
}

#[test]
fn a_damaged_page_of_a_patch_is_mended() {
    let disk = SimulatedDisk::new(0);
    let store = with_files(&disk, 64 << 10);
    store.allow_patches();
    add(&store, 0..90);

    let path = &segment_paths(&disk)[0];
    let new_page = disk.content(path).expect("a file").len() as u64;
    erase(&store, 5);
    assert!(has_format_4(&disk) && disk.flip_bit(path, new_page, 0));
    assert!(try_all_rows(&store).is_err());

    let salvage = store.read().salvage(RECORDS).expect("salvaged");
    let is_lost = |key: &Vec<u8>| salvage.gaps.iter().any(|gap| gap.contains(key));
    let corrections: Corrections = (0..90)
        .filter(|record| *record != 5)
        .map(|record| record_rows(record)[0].clone())
        .filter(|(_, key, _)| is_lost(key))
        .map(|(_, key, value)| (key, Some(value)))
        .collect();
    assert!(corrections.len() < 20 && salvage.matches_lost_pages(&corrections));

    store.mend(&salvage, &corrections).expect("mended");
    assert!(store.clear_damage());
    assert_eq!(all_rows(&store)[0].len(), 89);
}

//! Tests that damage in any file is an error and never a wrong row, and that it can be repaired.

use std::assert_matches;

use bailiwick_storage::wal::{LogEnd, set_aside_files};
use bailiwick_storage::{
    Access, Corrections, FileList, Layout, RecordStore, RecordStoreOptions, Scrub, SimulatedDisk,
    StoreFault, Wal, is_damage,
};
use bailiwick_types::GroupId;
use bailiwick_types::store::{ALL_KEYS, ReadStore, Row, StoreError, Table};

use crate::common;

const PATH: &str = "records.redb";
const SMALL: Table = Table::new(1);
const LARGE: Table = Table::new(2);
/// Without a cache, every read reaches the disk.
const UNCACHED: RecordStoreOptions = RecordStoreOptions {
    cache_bytes: 0,
    overlay_bytes: 1 << 20,
};

fn open(disk: &SimulatedDisk) -> Result<RecordStore, StoreError> {
    RecordStore::open(&disk.shared(), PATH, &UNCACHED)
}

fn rows() -> Vec<Row> {
    (0..60).map(|key| (vec![key; 20], vec![!key; 90])).collect()
}

/// Returns a store that has [`rows`] both in its redb file and in segment files with filters.
fn filled(disk: &SimulatedDisk) -> RecordStore {
    let store = open(disk).expect("opens");
    let layout = Layout::new(1, &[(LARGE.kind, Access::Lookups)]).with_file_bytes(4096);
    store.use_files(&layout).expect("durable");
    let written = store.write_durably(|store| {
        rows().iter().try_for_each(|(key, value)| {
            store.put(SMALL, key, value)?;
            store.put(LARGE, key, value)
        })
    });
    written.expect("written");
    store
}

fn read_all(store: &RecordStore) -> Result<[Vec<Row>; 2], StoreError> {
    let scan = |table| store.read().scan(table, ALL_KEYS, usize::MAX);
    Ok([scan(SMALL)?, scan(LARGE)?])
}

fn scrub(store: &RecordStore) -> Result<(), StoreError> {
    let mut scrub = Scrub::new(store);
    while scrub.step(store)?.is_some() {}
    Ok(())
}

/// Returns the offsets of every `step`th byte of a file that is not zero.
fn used_offsets(disk: &SimulatedDisk, path: &str, step: usize) -> Vec<u64> {
    let bytes = (0..).zip(disk.content(path).expect("a file"));
    let used = bytes.filter(|(_, byte)| *byte != 0);
    used.map(|(offset, _)| offset).step_by(step).collect()
}

#[test]
fn a_changed_bit_of_a_closed_redb_file_is_damage_or_harmless() {
    let sound = SimulatedDisk::new(0);
    drop(filled(&sound));
    let mut found = 0;
    for offset in used_offsets(&sound, PATH, 199) {
        let disk = SimulatedDisk::new(0);
        drop(filled(&disk));
        disk.flip_bit(PATH, offset, offset as u8);

        let is_damage = match RecordStore::try_open(&disk.shared(), PATH, &UNCACHED) {
            Err(fault) => matches!(fault, StoreFault::Damaged(_)),
            Ok(store) => match read_all(&store) {
                Ok(read) => {
                    assert_eq!(read, [rows(), rows()], "{offset}");
                    continue;
                }
                Err(_) => store.is_damaged(),
            },
        };
        assert!(is_damage, "{offset}");
        found += 1;
    }

    assert!(found > 20, "{found}");
}

#[test]
fn a_store_that_was_cut_off_is_damaged() {
    for length in [100, 4096, 8192] {
        let disk = SimulatedDisk::new(0);
        drop(filled(&disk));
        let file = disk.shared().open(PATH).expect("a file");
        file.set_length(length).expect("cut off");
        let fault = RecordStore::try_open(&disk.shared(), PATH, &UNCACHED).expect_err("too short");
        assert_matches!(fault, StoreFault::Damaged(_), "{length}: {fault}");
    }
}

#[test]
fn a_changed_bit_of_an_open_store_is_never_read_and_a_scrub_finds_it() {
    let sound = SimulatedDisk::new(0);
    let store = filled(&sound);
    scrub(&store).expect("sound");

    let mut failed_reads = 0;
    for path in sound.paths() {
        for offset in used_offsets(&sound, &path, 331) {
            let disk = SimulatedDisk::new(0);
            let store = filled(&disk);
            disk.flip_bit(&path, offset, offset as u8);

            match read_all(&store) {
                Ok(read) => assert_eq!(read, [rows(), rows()], "{path} {offset}"),
                Err(_) => {
                    assert!(store.is_damaged(), "{path} {offset}");
                    failed_reads += 1;
                }
            }

            let error = scrub(&store).expect_err("damaged");
            assert!(is_damage(&error) && error.0.contains(&path), "{error}");
            assert!(store.pin().is_err(), "damage is not sent on");
        }

        let disk = SimulatedDisk::new(0);
        let store = filled(&disk);
        disk.lose_file(&path);
        assert!(scrub(&store).is_err() && store.is_damaged(), "{path}");
    }

    assert!(failed_reads > 20, "{failed_reads}");
}

#[test]
fn a_damaged_store_keeps_its_files_until_it_is_replaced() {
    let replace = |store: &RecordStore| {
        store.replace(
            &FileList::default(),
            |_| String::new(),
            |put| put(SMALL, b"new", b"row"),
        )
    };

    let replaced = [vec![(b"new".to_vec(), b"row".to_vec())], Vec::new()];
    for operations in 0.. {
        let disk = SimulatedDisk::new(operations);
        drop(filled(&disk));
        disk.overwrite(PATH, 0, &[0; 4096]);

        let damage = open(&disk).expect_err("damaged").0;
        let store = RecordStore::open_damaged(&disk.shared(), PATH, &UNCACHED, &damage)
            .expect("a stand-in");
        let paths = disk.paths();
        assert!(store.maintain().is_err() && store.rewrite().is_err());
        assert_eq!((store.damage(), disk.paths()), (Some(damage), paths));

        disk.fail_power_after(operations);
        let is_done = replace(&store).is_ok();
        assert_eq!(store.is_damaged(), !is_done);

        disk.crash_torn();
        match open(&disk) {
            Ok(store) => assert_eq!(read_all(&store).expect("sound"), replaced),
            Err(error) => assert!(!is_done && is_damage(&error), "{error}"),
        }

        if is_done {
            let store = open(&disk).expect("sound");
            while store.maintain().expect("tidied") {}
            assert_eq!(disk.paths(), [PATH]);
            return;
        }
    }
}

#[test]
fn a_store_that_its_owner_marks_as_damaged_stays_so_until_it_is_replaced() {
    let disk = SimulatedDisk::new(0);
    let store = filled(&disk);
    store.mark_damaged("commits were lost");

    let damage = store.damage().expect("marked");
    assert!(damage.contains("commits were lost"), "{damage}");
    assert!(store.needs_replacement() && !store.clear_damage());
    assert!(store.pin().is_err() && store.maintain().is_err());

    let replaced = store.replace(
        &FileList::default(),
        |_| String::new(),
        |put| put(SMALL, b"new", b"row"),
    );
    replaced.expect("replaced");
    assert_eq!(store.damage(), None);

    let new = vec![(b"new".to_vec(), b"row".to_vec())];
    assert_eq!(read_all(&store).expect("sound"), [new, Vec::new()]);
}

#[test]
fn a_table_is_mended_from_the_rows_of_its_lost_pages_alone() {
    let erased = vec![30; 20];
    let mut expected = rows();
    expected.retain(|(key, _)| *key != erased);

    let prepare = |disk: &SimulatedDisk| {
        let store = filled(disk);
        let deleted = store.write_durably(|store| store.delete(LARGE, &erased));
        deleted.expect("written");
    };

    let sound = SimulatedDisk::new(0);
    prepare(&sound);
    let mut power_cuts = 0..;
    let mut fetched = Vec::new();
    for path in sound.paths().iter().filter(|path| path.ends_with(".rows")) {
        let offsets = used_offsets(&sound, path, 97).into_iter();
        for offset in offsets.map(Some).chain([Some(17), None]) {
            let disk = SimulatedDisk::new(0);
            prepare(&disk);
            match offset {
                Some(offset) => assert!(disk.flip_bit(path, offset, 0)),
                None => {
                    disk.lose_file(path);
                }
            }

            let mut mend = |power_cut: Option<u64>| {
                let store = open(&disk).expect("opens");
                if scrub(&store).is_ok() {
                    return;
                }

                assert!(!store.needs_replacement() && !store.clear_damage());
                assert_eq!(store.damaged_tables(), [LARGE]);
                let salvage = store.read().salvage(LARGE).expect("salvaged");
                let left = salvage
                    .view
                    .scan(LARGE, ALL_KEYS, usize::MAX)
                    .expect("readable");
                let lost = expected.iter().filter(|row| !left.contains(row));

                let revived = left.iter().filter(|row| !expected.contains(row));
                let corrections: Corrections = lost
                    .map(|(key, value)| (key.clone(), Some(value.clone())))
                    .chain(revived.map(|(key, _)| (key.clone(), None)))
                    .collect();

                let is_in_gap = |key: &Vec<u8>| salvage.gaps.iter().any(|gap| gap.contains(key));
                assert!(corrections.keys().all(is_in_gap), "{path} {offset:?}");

                // The erased row is outdated, and nobody has it any more.
                let had_erased_row = is_in_gap(&erased) && !corrections.contains_key(&erased);
                assert_eq!(salvage.matches_lost_pages(&corrections), !had_erased_row);

                let mut fewer = corrections.clone();
                assert!(fewer.pop_last().is_none() || !salvage.matches_lost_pages(&fewer));

                // Only the number of rows shows a row that lies outside the lost pages.
                assert_eq!(salvage.fits_lost_pages(&corrections), Ok(!had_erased_row));
                let mut more = corrections.clone();
                more.insert(vec![u8::MAX], Some(Vec::new()));
                assert_eq!(salvage.fits_lost_pages(&more), Ok(false));

                fetched.push(corrections.len());
                if let Some(operations) = power_cut {
                    disk.fail_power_after(operations);
                }

                let is_mended = store.mend(&salvage, &corrections).is_ok();
                assert!(is_mended || power_cut.is_some());
                assert_eq!(store.clear_damage(), is_mended);
            };

            mend(power_cuts.next().map(|count| count % 20));
            disk.crash_torn();
            mend(None);
            disk.crash();

            let store = open(&disk).expect("opens");
            scrub(&store).expect("sound");
            assert_eq!(read_all(&store).expect("sound")[1], expected);
        }
    }

    assert!(fetched.contains(&0) && fetched.contains(&1), "{fetched:?}");
}

#[test]
fn a_salvaged_log_keeps_all_sound_records_and_knows_whether_it_may_have_lost_an_end() {
    const SEGMENT: &str = "wal/0000000000000001.wal";
    let idle = GroupId(2);
    let busy = GroupId(1);
    let write = |disk: &SimulatedDisk| {
        let wal = common::open(disk, 800).expect("opens");
        let vote = |done| wal.group(busy).save_vote(common::vote(1), done);
        common::call_and_wait(vote).expect("written");
        common::append(&wal.group(idle), 0..1, 1).expect("written");

        for index in 0..12 {
            common::append(&wal.group(busy), index..index + 1, 1).expect("written");
        }

        wal
    };

    let sound = SimulatedDisk::new(0);
    write(&sound).close();
    let length = sound.content(SEGMENT).expect("a segment").len() as u64;
    let mut gaps = 0;
    for offset in (0..length).step_by(3) {
        let disk = SimulatedDisk::new(offset);
        let wal = write(&disk);
        disk.flip_bit(SEGMENT, offset, offset as u8 % 8);
        assert!(wal.scrub(1).expect_err("damaged").is_damage());

        wal.close();
        assert!(common::open(&disk, 800).expect_err("damaged").is_damage());

        let salvage = || Wal::salvage(disk.shared(), common::options(800));
        disk.fail_power_after(offset % 40);
        drop(salvage());
        disk.crash_torn();

        let wal = common::open(&disk, 800)
            .or_else(|_| salvage())
            .expect("salvaged");
        let log = wal.group(busy);
        let has_ends = log.state().vote.is_some() && wal.group(idle).state().last.is_some();
        assert_eq!(wal.log_end() == LogEnd::Lost, !has_ends, "{offset}");

        let mut missing = common::records(1, 0..12, 1);
        missing.retain(|record| {
            let read = log.read(record.index..record.index + 1, 1);
            read.expect("readable").is_empty()
        });
        assert!(missing.len() <= 1, "{offset}");

        for record in missing {
            common::call_and_wait(|done| log.fill(record, done)).expect("filled");
            gaps += 1;
        }

        wal.close();
        let wal = common::open(&disk, 800).expect("sound");
        let entries = wal.group(busy).read(0..12, usize::MAX);
        assert_eq!(entries.expect("readable"), common::records(1, 0..12, 1));

        let marks = set_aside_files(&disk, &common::options(800));
        assert_eq!(marks.expect("listed").len(), 1);
    }

    assert!(gaps > 50, "{gaps}");
}

#[test]
fn a_log_knows_whether_it_has_lost_its_end() {
    const SEGMENT: &str = "wal/0000000000000001.wal";
    let disk = SimulatedDisk::new(1);
    let open = || common::open(&disk, 1 << 20).expect("opens");
    let append = |wal: &Wal, index| {
        common::append(&wal.group(GroupId(1)), index..index + 1, 1).expect("written");
    };

    let wal = open();
    append(&wal, 0);
    assert_eq!(wal.log_end(), LogEnd::Intact, "new");

    wal.close();
    disk.crash();
    let wal = open();
    assert_eq!(wal.log_end(), LogEnd::Intact, "closed before the power cut");

    append(&wal, 1);
    disk.kill_process();
    assert_eq!(open().log_end(), LogEnd::Intact, "killed");

    // The mark costs no sync, so a power cut leaves a doubt, which a restart does not remove.
    let wal = open();
    let operations = disk.operations();
    append(&wal, 2);
    assert_eq!(disk.operations() - operations, 3, "two writes and a sync");

    disk.crash();
    assert_eq!(open().log_end(), LogEnd::Uncertain);
    let wal = open();
    assert_eq!(wal.log_end(), LogEnd::Uncertain);

    wal.set_log_end(LogEnd::Intact).expect("saved");

    // The last batch disappears without a trace in its segment.
    append(&wal, 3);
    let earlier = disk.content(SEGMENT).expect("a segment");
    append(&wal, 4);
    disk.kill_process();

    let length = disk.content(SEGMENT).expect("a segment").len();
    disk.overwrite(SEGMENT, 0, &[earlier, vec![0; length]].concat());
    for _ in 0..2 {
        let wal = open();
        assert_eq!(wal.group(GroupId(1)).state().last, Some(3));
        assert_eq!(wal.log_end(), LogEnd::Lost);
    }

    disk.flip_bit("wal.end", 3, 0);
    assert_eq!(open().log_end(), LogEnd::Uncertain, "the mark is damaged");
    disk.lose_file(SEGMENT);
    assert_eq!(open().log_end(), LogEnd::Lost, "the only segment is gone");
}

/// An earlier release neither reads nor writes the mark, and a power cut can tear it.
#[test]
fn a_missing_torn_or_stale_mark_is_a_doubt_and_never_a_loss() {
    let disk = SimulatedDisk::new(3);
    let open = || common::open(&disk, 1024).expect("opens");
    let judge_after_power_cut = || {
        disk.crash();
        let wal = open();
        let end = wal.log_end();
        wal.set_log_end(LogEnd::Intact).expect("saved");
        end
    };

    open().close();
    assert_eq!(judge_after_power_cut(), LogEnd::Intact, "an empty log");

    common::append(&open().group(GroupId(1)), 0..1, 1).expect("written");
    let stale = disk.content("wal.end").expect("a mark");
    for index in 1..40 {
        common::append(&open().group(GroupId(1)), index..index + 1, 1).expect("written");
    }

    let current = disk.content("wal.end").expect("a mark");
    for cut in 0..current.len() {
        let torn = [&current[..cut], &stale[cut..]].concat();
        disk.overwrite("wal.end", 0, &torn);
        let doubt = if torn == current {
            LogEnd::Intact
        } else {
            LogEnd::Uncertain
        };
        assert_eq!(judge_after_power_cut(), doubt, "{cut} new bytes");
    }

    disk.lose_file("wal.end");
    assert_eq!(judge_after_power_cut(), LogEnd::Uncertain, "no mark");
    assert_eq!(open().group(GroupId(1)).state().last, Some(39));
}

#[test]
fn a_running_log_replaces_a_segment_that_has_lost_its_name() {
    let disk = SimulatedDisk::new(2);
    let wal = common::open(&disk, 1 << 20).expect("opens");
    common::append(&wal.group(GroupId(1)), 0..5, 1).expect("written");
    disk.lose_file("wal/0000000000000001.wal");
    assert!(wal.scrub(1).expect_err("missing").is_damage());
    common::call_and_wait(|on_done| wal.forget_purged(on_done)).expect("written anew");
    wal.close();
    let wal = common::open(&disk, 1 << 20).expect("opens");
    assert_eq!(wal.log_end(), LogEnd::Intact);
    assert_eq!(wal.group(GroupId(1)).state().last, Some(4));
}

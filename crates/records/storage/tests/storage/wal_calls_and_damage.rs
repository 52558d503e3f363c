//! Tests the write-ahead log's calls, and its handling of segments that are torn, damaged or belong
//! to another node.

use std::assert_matches;
use std::sync::mpsc;

use crate::common::{append, call_and_wait, open, payload, records, vote};
use bailiwick_storage::simulated_disk::Operation;
use bailiwick_storage::wal::Damage;
use bailiwick_storage::{Completion, LogRecord, SimulatedDisk, Wal, WalError, WalOptions};
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;

#[test]
fn failed_write_and_full_disk_latch_the_log_closed() {
    for full in [false, true] {
        let disk = SimulatedDisk::new(3);
        let wal = open(&disk, 1 << 20).expect("new");
        let log = wal.group(GroupId(1));
        append(&log, 0..3, 1).expect("appended");

        if full {
            disk.set_capacity(Some(300));
        } else {
            disk.fail_nth(Operation::Write, 1, std::io::ErrorKind::Other);
        }

        assert!(append(&log, 3..5, 1).is_err());
        disk.set_capacity(None);
        assert!(wal.failed() && append(&log, 5..6, 1).is_err());

        wal.close();
        disk.crash();
        let wal = open(&disk, 1 << 20).expect("reopened");
        assert_eq!(wal.group(GroupId(1)).state().last, Some(2));
    }
}

#[test]
fn many_callers_share_one_sync() {
    let disk = SimulatedDisk::new(13);
    let wal = open(&disk, 1 << 20).expect("new");
    let (sender, receiver) = mpsc::channel();

    // The first callback holds the writer until all others have queued.
    let (release, blocker) = mpsc::channel::<()>();
    let first: Completion = Box::new(move |_| blocker.recv().expect("released"));
    wal.group(GroupId(100)).append(records(100, 0..1, 1), first);

    while wal.statistics().syncs == 0 {
        std::thread::yield_now();
    }

    for group in 0..50 {
        let sender = sender.clone();
        let on_done: Completion = Box::new(move |result| sender.send(result).expect("test waits"));
        wal.group(GroupId(group))
            .append(records(group, 0..1, 1), on_done);
    }

    release.send(()).expect("writer waits");
    for _ in 0..50 {
        receiver.recv().expect("answered").expect("appended");
    }

    assert_eq!(wal.statistics().syncs, 2);
    assert_eq!(wal.statistics().records, 51);
}

#[test]
fn appended_entries_can_be_read_at_once_within_the_byte_limit() {
    let disk = SimulatedDisk::new(14);
    let wal = open(&disk, 1 << 20).expect("new");
    let log = wal.group(GroupId(1));
    log.append(records(1, 10..20, 1), Box::new(|_| {}));
    assert_eq!(log.state().last, Some(19));
    assert_eq!(
        log.read(0..15, usize::MAX).expect("read"),
        records(1, 10..15, 1)
    );
    assert_eq!(log.read(12..20, 0).expect("read"), records(1, 12..13, 1));
    assert_eq!(
        log.last_record().expect("read"),
        records(1, 19..20, 1).pop()
    );

    let refused = append(&log, 25..26, 1).expect_err("a gap");
    assert_matches!(
        refused,
        WalError::NotConsecutive {
            expected: 20,
            found: 25,
            ..
        }
    );

    let huge = LogRecord {
        index: 20,
        payload: Bytes::from(vec![0; (32 << 20) + 1]),
    };
    let refused = call_and_wait(|on_done| log.append(vec![huge], on_done)).expect_err("too large");
    assert!(matches!(refused, WalError::TooLarge { .. }) && !wal.failed());
    assert_eq!(log.state().last, Some(19));

    wal.close();
    let closed = append(&log, 20..21, 1).expect_err("closed");
    assert_matches!(closed, WalError::Closed);
}

/// An entry that is corrupted on disk while the node runs must not be sent to other nodes.
#[test]
fn rotten_entry_is_not_served() {
    let disk = SimulatedDisk::new(15);
    let wal = open(&disk, 1 << 20).expect("new");
    let log = wal.group(GroupId(1));
    append(&log, 0..20, 1).expect("appended");
    assert!(log.read(0..1, 1).is_ok());
    disk.flip_bit("wal/0000000000000001.wal", 32 + 21 + 30, 0);
    let error = log
        .read(0..1, 1)
        .expect_err("the cache holds only the newest entries");
    assert_matches!(error, WalError::Damaged { offset: 53, .. });
}

#[test]
fn panicking_callback_does_not_block_other_callers() {
    let disk = SimulatedDisk::new(16);
    let wal = open(&disk, 1 << 20).expect("new");
    let log = wal.group(GroupId(1));
    log.save_vote(vote(1), Box::new(|_| panic!("a caller's fault")));
    append(&log, 0..3, 1).expect("the next caller is answered");
    assert!(!wal.failed());
}

#[test]
fn segments_of_another_node_are_refused() {
    let disk = SimulatedDisk::new(9);
    open(&disk, 1 << 20).expect("new").close();
    let other = WalOptions::new(NodeId(4));
    let error = Wal::open(disk.shared(), other).expect_err("another node's");
    let expected = NodeId(4);
    let other_node = NodeId(3);
    assert_matches!(error, WalError::WrongNode { expected: e, found: f, .. } if (e, f) == (expected, other_node));
}

#[test]
fn damage_or_a_hole_in_an_older_segment_refuses_to_start() {
    let build = || {
        let disk = SimulatedDisk::new(7);
        let wal = open(&disk, 300).expect("new");
        for index in 0..9 {
            append(&wal.group(GroupId(1)), index..index + 1, 1).expect("appended");
        }

        wal.close();
        assert!(disk.paths().len() >= 3);
        disk
    };

    let last_byte = |disk: &SimulatedDisk, path: &str| disk.content(path).expect("file").len() - 1;
    let disk = build();
    let path = "wal/0000000000000002.wal";
    disk.flip_bit(path, last_byte(&disk, path) as u64, 0);

    let error = open(&disk, 300).expect_err("damaged");
    assert_matches!(&error, WalError::Damaged { file, .. } if file == path, "{error}");

    // If a segment is cut at a batch boundary, the rest is valid. Only the batch numbers reveal the
    // loss.
    let disk = build();
    let file = bailiwick_storage::Disk::open(&disk, path).expect("file");
    file.set_length(32).expect("cut");

    let error = open(&disk, 300).expect_err("cut");
    assert_matches!(
        &error,
        WalError::Damaged {
            reason: Damage::Batch,
            ..
        },
        "{error}"
    );

    for missing_file in ["wal/0000000000000001.wal", path] {
        let disk = build();
        bailiwick_storage::Disk::remove(&disk, missing_file).expect("removed");
        let error = open(&disk, 300).expect_err("a segment is missing");
        assert_matches!(&error, WalError::MissingSegment { file } if file == missing_file, "{error}");
    }
}

#[test]
fn torn_tail_of_the_last_segment_is_cut_and_the_log_goes_on() {
    let disk = SimulatedDisk::new(8);
    let wal = open(&disk, 1 << 20).expect("new");
    append(&wal.group(GroupId(1)), 0..3, 1).expect("appended");
    append(&wal.group(GroupId(1)), 3..4, 1).expect("appended");
    wal.close();

    let path = "wal/0000000000000001.wal";
    let full = disk.content(path).expect("file");
    let last_batch = full.len() - 42 - payload(1, 3, 1).len();
    for cut in last_batch..full.len() {
        let file = bailiwick_storage::Disk::create(&disk, path).expect("file");
        file.write_at(0, &full[..cut]).expect("written");
        let wal = open(&disk, 1 << 20).unwrap_or_else(|error| panic!("cut at {cut}: {error}"));
        let log = wal.group(GroupId(1));
        assert_eq!(log.state().last, Some(2), "cut at {cut}");

        append(&log, 3..5, 2).expect("goes on");
        wal.close();
        let wal = open(&disk, 1 << 20).expect("reopened");
        assert_eq!(wal.group(GroupId(1)).state().last, Some(4));
    }
}

/// Attack: bit errors on a minority of nodes spread to all, as happened in NATS 2.12.1. A node with
/// a damaged log must not start.
#[test]
fn damage_in_the_middle_refuses_to_start_and_names_file_and_offset() {
    let disk = SimulatedDisk::new(6);
    let wal = open(&disk, 1 << 20).expect("new");
    for index in 0..4 {
        append(&wal.group(GroupId(1)), index..index + 1, 1).expect("appended");
    }

    wal.close();
    let path = "wal/0000000000000001.wal";
    let length = disk.content(path).expect("the segment").len() as u64;

    // Only the last batch can be torn, so a flipped bit anywhere before it is damage.
    let last_batch = 21 + 21 + payload(1, 3, 1).len() as u64;
    for offset in 0..length - last_batch {
        assert!(disk.flip_bit(path, offset, (offset % 8) as u8));
        match open(&disk, 1 << 20) {
            Err(WalError::Damaged {
                file,
                offset: reported_offset,
                reason,
            }) => {
                assert_eq!(file, path);
                assert!(
                    reported_offset <= offset,
                    "{reported_offset} is not behind {offset}"
                );

                let expected = if offset < 32 {
                    Damage::Header
                } else {
                    Damage::FollowedByRecords
                };
                assert_eq!(reason, expected, "offset {offset}");
            }
            other => panic!("offset {offset}: {other:?}"),
        }

        disk.flip_bit(path, offset, (offset % 8) as u8);
    }

    assert!(open(&disk, 1 << 20).is_ok());
}

/// A sector that reads as zeros looks like a torn write, but is damage if a later batch follows.
#[test]
fn lost_sector_before_a_later_batch_refuses_to_start() {
    let disk = SimulatedDisk::new(17);
    let wal = open(&disk, 1 << 20).expect("new");
    append(&wal.group(GroupId(1)), 0..30, 1).expect("one batch over several sectors");
    append(&wal.group(GroupId(1)), 30..31, 1).expect("a later batch");
    wal.close();
    let path = "wal/0000000000000001.wal";
    let file = bailiwick_storage::Disk::open(&disk, path).expect("file");
    file.write_at(512, &[0; 512]).expect("lost");
    let error = open(&disk, 1 << 20).expect_err("entries that were acknowledged are gone");
    let reason = Damage::FollowedByRecords;
    assert_matches!(&error, WalError::Damaged { reason: r, .. } if *r == reason, "{error}");
}

#[test]
fn committed_rides_along_and_never_ahead_of_its_entries() {
    let disk = SimulatedDisk::new(12);
    let wal = open(&disk, 1 << 20).expect("new");
    let log = wal.group(GroupId(1));
    append(&log, 0..2, 1).expect("appended");
    let before = wal.statistics().syncs;
    log.save_committed(vote(1));
    assert_eq!(log.state().committed, Some(vote(1)));
    assert_eq!(wal.statistics().syncs, before, "no sync of its own");
    append(&wal.group(GroupId(2)), 0..1, 1).expect("another group's batch");
    disk.crash();
    let wal = open(&disk, 1 << 20).expect("reopened");
    assert_eq!(wal.group(GroupId(1)).state().committed, Some(vote(1)));
}

/// Purged entries may share a segment with live ones. After `forget_purged`, no segment contains a
/// byte of them.
#[test]
fn purged_entries_are_forgotten_and_the_others_stay() {
    let disk = SimulatedDisk::new(21);
    let wal = open(&disk, 1 << 20).expect("new");
    let log = wal.group(GroupId(1));
    let other = wal.group(GroupId(2));
    append(&other, 0..2, 1).expect("appended");
    append(&log, 0..5, 1).expect("appended");

    let marker = Bytes::from_static(b"marker");
    call_and_wait(|on_done| log.purge(2, marker, on_done)).expect("purged");
    let on_disk = |wanted: &[u8]| {
        let names = bailiwick_storage::Disk::list(&disk, "wal").expect("listed");
        names.iter().any(|name| {
            let content = disk.content(&format!("wal/{name}")).expect("a file");
            content.windows(wanted.len()).any(|bytes| bytes == wanted)
        })
    };
    assert!(on_disk(&payload(1, 2, 1)), "a purge alone leaves the bytes");

    call_and_wait(|on_done| wal.forget_purged(on_done)).expect("forgotten");
    assert!((0..3).all(|index| !on_disk(&payload(1, index, 1))));
    assert!(on_disk(&payload(1, 3, 1)) && on_disk(&payload(2, 0, 1)));

    wal.close();
    disk.crash();
    let wal = open(&disk, 1 << 20).expect("reopened");
    let state = wal.group(GroupId(1)).state();
    assert_eq!((state.first, state.last), (Some(3), Some(4)));

    let read = wal.group(GroupId(2)).read(0..2, usize::MAX).expect("read");
    assert_eq!(read, records(2, 0..2, 1));
}

/// Earlier releases refuse zeros at the end of any segment but the newest.
#[test]
fn small_batches_overwrite_zeros_that_only_the_newest_segment_has() {
    let disk = SimulatedDisk::new(22);
    let options = WalOptions {
        segment_bytes: 2000,
        ..WalOptions::new(NodeId(3))
    };
    let wal = Wal::open(disk.shared(), options.clone()).expect("new");
    let log = wal.group(GroupId(1));

    let content = |number: u8| {
        let path = format!("wal/000000000000000{number}.wal");
        disk.durable_content(&path).expect("a segment")
    };
    for index in 0..10 {
        append(&log, index..index + 1, 1).expect("appended");
        assert_eq!(content(1).len(), 2000, "the file does not grow");
    }

    append(&log, 10..20, 1).expect("appended to a second segment");
    assert!(content(1).ends_with(&payload(1, 9, 1)));
    assert!(content(2).ends_with(&[0; 500]));

    disk.crash();
    let wal = Wal::open(disk.shared(), options).expect("reopened");
    let log = wal.group(GroupId(1));
    assert_eq!(log.read_cached(0..20, usize::MAX), None);
    assert_eq!(
        log.read(0..20, usize::MAX).expect("read"),
        records(1, 0..20, 1)
    );

    append(&log, 20..21, 1).expect("appended");
    assert_eq!(log.read_cached(20..21, 0), Some(records(1, 20..21, 1)));
    wal.close();
    assert!(content(2).ends_with(&payload(1, 20, 1)));
}

//! Tests the write-ahead log under power cuts: after every single disk operation, and with several
//! random patterns of torn writes.

use std::assert_matches;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use crate::common::{append, call_and_wait, open, payload, vote};
use bailiwick_storage::simulated_disk::Operation;
use bailiwick_storage::{Completion, LogRecord, SimulatedDisk, Wal, WalError};
use bailiwick_types::GroupId;
use bytes::Bytes;

/// The expected state of one group's log: each entry's term, the vote and the purged index.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Model {
    entries: BTreeMap<u64, u64>,
    vote: u64,
    purged: Option<u64>,
}

type Models = BTreeMap<u32, Model>;

fn read_models(wal: &Wal) -> Models {
    let mut models = Models::new();
    for group in wal.groups() {
        let log = wal.group(group);
        let state = log.state();
        let all = log
            .read(0..u64::MAX, usize::MAX)
            .expect("all entries can be read");

        let term = |record: &LogRecord| {
            let text = String::from_utf8(record.payload.to_vec()).expect("text");
            let term: u64 = text
                .split('-')
                .nth(7)
                .expect("term")
                .parse()
                .expect("number");
            assert_eq!(
                record.payload,
                payload(group.0, record.index, term),
                "bytes as written"
            );
            term
        };

        let model = Model {
            entries: all
                .iter()
                .map(|record| (record.index, term(record)))
                .collect(),
            vote: state.vote.map_or(0, |vote| {
                u64::from_be_bytes(vote[..].try_into().expect("8"))
            }),
            purged: state.purged.map(|(upto, marker)| {
                assert_eq!(marker, vote(upto), "the marker is the one of the purge");
                upto
            }),
        };
        assert_eq!(state.first, model.entries.keys().next().copied());
        assert_eq!(state.last, model.entries.keys().next_back().copied());

        if model != Model::default() {
            models.insert(group.0, model);
        }
    }

    models
}

/// Runs every kind of call on three groups until the disk fails. Returns the expected state after
/// each acknowledged step, followed by that of the step that failed.
fn run_workload(disk: &SimulatedDisk) -> Vec<Models> {
    let mut states = vec![Models::new()];
    let Ok(wal) = open(disk, 700) else {
        return states;
    };

    let log = |group: u32| wal.group(GroupId(group));
    for step in 0..60_u64 {
        let group = (step % 3) as u32 + 1;
        let mut models = states.last().expect("never empty").clone();
        let model = models.entry(group).or_default();
        let last = model.entries.keys().next_back().copied().or(model.purged);
        let next = last.map_or(0, |last| last + 1);

        let round = step / 3;
        let result = match round % 7 {
            0 => {
                model.vote = step + 1;
                call_and_wait(|on_done| log(group).save_vote(vote(step + 1), on_done))
            }
            3 if round > 3 && next > 2 => {
                let keep = next - 2;
                model.entries.retain(|index, _| *index <= keep);
                call_and_wait(|on_done| log(group).truncate_after(Some(keep), on_done))
            }
            5 if group != 1 && next > 2 => {
                let upto = next - 2;
                model.entries.retain(|index, _| *index > upto);
                model.purged = Some(upto);
                call_and_wait(|on_done| log(group).purge(upto, vote(upto), on_done))
            }
            6 if group == 3 && round > 6 => {
                models.remove(&3);
                call_and_wait(|on_done| log(3).remove(on_done))
            }
            _ => {
                model
                    .entries
                    .extend((next..next + 3).map(|index| (index, step)));
                append(&log(group), next..next + 3, step)
            }
        };

        models.retain(|_, model| *model != Model::default());
        let failed = result.is_err();
        states.push(models);
        if failed {
            return states;
        }
    }

    // No step failed, so repeat the last state in place of the failed step's.
    let last = states.last().expect("never empty").clone();
    states.push(last);
    states
}

/// Attack: writes are acknowledged before they are on disk, or votes are forgotten (NATS 2.12.1,
/// robustmq #2039). The power fails after each disk operation in turn. The log must have every
/// acknowledged step, and at most part of the next.
#[test]
fn crash_at_every_write_keeps_what_was_acknowledged() {
    let disk = SimulatedDisk::new(0);
    run_workload(&disk);
    let operations = disk.operations();
    assert!(
        operations > 150,
        "the workload rolls, rewrites and deletes segments: {operations}"
    );

    for count in 0..=operations {
        for torn in [0, 1, 2, 3] {
            let disk = SimulatedDisk::new(count * 31 + torn);
            disk.fail_power_after(count);
            let states = run_workload(&disk);

            if torn == 0 {
                disk.crash()
            } else {
                disk.crash_torn()
            }

            check_recovered(
                &disk,
                &states,
                &format!("power cut after {count}, tear {torn}"),
            );

            // Crash again, to check that the writes made by recovery are safe too.
            disk.crash_torn();
            check_recovered(
                &disk,
                &states,
                &format!("second cut after {count}, tear {torn}"),
            );
        }
    }
}

fn check_recovered(disk: &SimulatedDisk, states: &[Models], case: &str) {
    let wal = open(disk, 700).unwrap_or_else(|error| panic!("{case}: {error}"));
    let recovered = read_models(&wal);
    let under_way = states.last().expect("never empty");
    let acknowledged = &states[states.len().saturating_sub(2)];
    if recovered == *acknowledged || recovered == *under_way {
        return;
    }

    // A partial append may survive, so the entries may be a prefix of those being written.
    for (group, model) in &recovered {
        let before = acknowledged.get(group).cloned().unwrap_or_default();
        let after = under_way.get(group).cloned().unwrap_or_default();
        let is_between = model.vote == before.vote
            && model.purged == before.purged
            && before
                .entries
                .iter()
                .all(|(index, term)| model.entries.get(index) == Some(term))
            && model
                .entries
                .iter()
                .all(|(index, term)| after.entries.get(index) == Some(term));
        assert!(
            is_between,
            "{case}: group {group} is {model:?}, not {before:?} .. {after:?}"
        );
    }

    let groups = |models: &Models| models.keys().copied().collect::<Vec<_>>();
    let allowed = [groups(acknowledged), groups(under_way)];
    assert!(
        allowed.contains(&groups(&recovered)),
        "{case}: groups {:?}",
        groups(&recovered)
    );
}

/// Attack: a node votes twice because its first vote was not synced (robustmq #2039).
#[test]
fn vote_is_synced_before_it_is_answered() {
    let disk = SimulatedDisk::new(1);
    let wal = open(&disk, 1 << 20).expect("new");
    let seen = Arc::new(Mutex::new(Vec::new()));
    for term in 1..20_u64 {
        let disk = disk.clone();
        let seen = Arc::clone(&seen);
        let ballot = Bytes::from(format!("vote-of-term-{term};"));
        let expected = ballot.clone();
        call_and_wait(|on_done| {
            let check: Completion = Box::new(move |result| {
                let durable = disk
                    .durable_content("wal/0000000000000001.wal")
                    .unwrap_or_default();
                let is_durable = durable
                    .windows(expected.len())
                    .any(|window| window == &expected[..]);
                seen.lock().expect("lock").push(is_durable);
                on_done(result);
            });
            wal.group(GroupId(1)).save_vote(ballot, check);
        })
        .expect("saved");
    }

    assert_eq!(*seen.lock().expect("lock"), vec![true; 19]);
}

/// Attack: a failed fsync is retried and "succeeds" (rostam #94).
#[test]
fn failed_fsync_latches_the_log_closed() {
    let disk = SimulatedDisk::new(2);
    let wal = open(&disk, 1 << 20).expect("new");
    let log = wal.group(GroupId(1));
    append(&log, 0..3, 1).expect("appended");
    disk.fail_nth(Operation::Sync, 1, std::io::ErrorKind::Other);

    let error = append(&log, 3..5, 1).expect_err("the sync failed");
    assert_matches!(
        error,
        WalError::Io {
            operation: "syncing",
            ..
        }
    );
    assert!(wal.failed());

    let before = disk.operations();
    assert!(append(&log, 5..6, 1).is_err());
    assert!(call_and_wait(|done| log.save_vote(vote(9), done)).is_err());
    assert!(call_and_wait(|done| log.purge(1, vote(1), done)).is_err());
    assert!(call_and_wait(|done| log.truncate_after(None, done)).is_err());
    assert!(call_and_wait(|done| log.remove(done)).is_err());
    assert_eq!(disk.operations(), before, "nothing is tried again");

    wal.close();

    // The kernel still shows the data that it failed to write. The next process reads it, and must
    // write it again before treating it as durable.
    disk.kill_process();

    let wal = open(&disk, 1 << 20).expect("the file reads well");
    let last = wal.group(GroupId(1)).state().last.expect("entries");
    disk.crash();

    let wal = open(&disk, 1 << 20).expect("reopened");
    assert_eq!(wal.group(GroupId(1)).state().last, Some(last));
}

/// Attack: a truncation is not synced (tsoracle #260, hiqlite-wal #361). The test crashes between
/// the truncation and the next append.
#[test]
fn truncation_survives_a_kill_before_the_next_append() {
    let disk = SimulatedDisk::new(4);
    let wal = open(&disk, 1 << 20).expect("new");
    append(&wal.group(GroupId(1)), 0..10, 1).expect("appended");
    call_and_wait(|on_done| wal.group(GroupId(1)).truncate_after(Some(4), on_done))
        .expect("truncated");
    disk.crash();

    let wal = open(&disk, 1 << 20).expect("reopened");
    let log = wal.group(GroupId(1));
    assert_eq!(log.state().last, Some(4));

    append(&log, 5..7, 2).expect("the new leader's entries follow");
    disk.crash();
    let wal = open(&disk, 1 << 20).expect("reopened");
    let entries = read_models(&wal)[&1].entries.clone();
    assert_eq!(
        entries.into_iter().collect::<Vec<_>>()[4..],
        [(4, 1), (5, 2), (6, 2)]
    );
}

/// Attack: a purge is not synced, or a later truncation loses its position (hiqlite-wal).
#[test]
fn purge_survives_a_kill_and_a_truncation() {
    let disk = SimulatedDisk::new(5);
    let wal = open(&disk, 400).expect("new");
    for index in 0..10 {
        append(&wal.group(GroupId(1)), index * 3..index * 3 + 3, 1).expect("appended");
    }

    call_and_wait(|on_done| wal.group(GroupId(1)).purge(20, vote(20), on_done)).expect("purged");
    disk.crash();
    let wal = open(&disk, 400).expect("reopened");
    let log = wal.group(GroupId(1));
    assert_eq!(log.state().purged, Some((20, vote(20))));
    assert_eq!((log.state().first, log.state().last), (Some(21), Some(29)));

    call_and_wait(|on_done| log.truncate_after(None, on_done)).expect("truncated");
    let refused = append(&log, 0..1, 2).expect_err("the purged entries are not coming back");
    assert_matches!(
        refused,
        WalError::NotConsecutive {
            expected: 21,
            found: 0,
            ..
        }
    );

    call_and_wait(|on_done| log.purge(50, vote(50), on_done))
        .expect("a snapshot goes beyond the log");
    append(&log, 51..52, 2).expect("follows the snapshot");
    disk.crash();

    let wal = open(&disk, 400).expect("reopened");
    assert_eq!(wal.group(GroupId(1)).state().purged, Some((50, vote(50))));
    assert_eq!(wal.group(GroupId(1)).state().first, Some(51));
}

/// A quiet group's old entries must not prevent the deletion of segments that busy groups have
/// filled.
#[test]
fn lagging_group_is_rewritten_forward_so_that_old_segments_go() {
    let disk = SimulatedDisk::new(10);
    let wal = open(&disk, 2_000).expect("new");
    let slow = wal.group(GroupId(1));
    let busy = wal.group(GroupId(2));
    append(&slow, 5..8, 1).expect("appended");
    call_and_wait(|on_done| slow.save_vote(vote(7), on_done)).expect("saved");
    call_and_wait(|on_done| slow.purge(5, vote(5), on_done)).expect("purged");

    for index in 0..300 {
        append(&busy, index..index + 1, 1).expect("appended");
        if index > 3 {
            call_and_wait(|on_done| busy.purge(index - 3, vote(index - 3), on_done))
                .expect("purged");
        }
    }

    let statistics = wal.statistics();
    assert!(
        statistics.moved_records > 0 && statistics.deleted_segments > 5,
        "{statistics:?}"
    );
    assert!(statistics.segment_bytes < 10_000, "{statistics:?}");

    wal.close();
    disk.crash();
    let wal = open(&disk, 2_000).expect("reopened");
    let slow = &read_models(&wal)[&1];
    assert_eq!(slow.entries.keys().copied().collect::<Vec<_>>(), [6, 7]);
    assert_eq!((slow.vote, slow.purged), (7, Some(5)));
    assert_eq!(wal.group(GroupId(2)).state().last, Some(299));
}

/// The log mixes the data of several jurisdictions, so none of a group's bytes may remain when it
/// leaves the node.
#[test]
fn group_removal_leaves_no_bytes_of_it() {
    let disk = SimulatedDisk::new(11);
    let wal = open(&disk, 1_000).expect("new");
    for index in 0..12 {
        append(&wal.group(GroupId(1)), index..index + 1, 1).expect("appended");
        append(&wal.group(GroupId(2)), index..index + 1, 1).expect("appended");
    }

    let holds = |needle: &str| {
        disk.paths()
            .into_iter()
            .filter_map(|path| disk.content(&path))
            .filter(|file| file.windows(needle.len()).any(|w| w == needle.as_bytes()))
            .count()
    };
    assert!(holds("entry-of-group-1-") > 1 && holds("entry-of-group-2-") > 1);

    call_and_wait(|on_done| wal.group(GroupId(1)).remove(on_done)).expect("removed");
    assert_eq!(holds("entry-of-group-1-"), 0);
    assert_eq!(wal.groups(), [GroupId(2)]);
    assert_eq!(wal.group(GroupId(1)).state(), Default::default());

    disk.crash();
    let wal = open(&disk, 1_000).expect("reopened");
    assert_eq!(wal.groups(), [GroupId(2)]);
    assert_eq!(read_models(&wal)[&2].entries.len(), 12);
    append(&wal.group(GroupId(1)), 40..41, 1).expect("a group that comes back begins anew");
}

/// After a crash during a removal, either the whole group is still there, or the next start
/// finishes the removal.
#[test]
fn removal_that_a_crash_cut_short_is_finished_at_the_next_start() {
    let mut finished_at_start = 0;
    for count in 0..200 {
        let disk = SimulatedDisk::new(count);
        let wal = open(&disk, 1_000).expect("new");
        for index in 0..8 {
            append(&wal.group(GroupId(1)), index..index + 1, 1).expect("appended");
            append(&wal.group(GroupId(2)), index..index + 1, 1).expect("appended");
        }

        disk.fail_power_after(count);
        let removed = call_and_wait(|on_done| wal.group(GroupId(1)).remove(on_done)).is_ok();
        disk.crash();

        let wal = open(&disk, 1_000).expect("reopened");
        let files = disk
            .paths()
            .into_iter()
            .filter_map(|path| disk.content(&path));

        let needle = b"entry-of-group-1-";
        let holds = |file: &Vec<u8>| file.windows(needle.len()).any(|window| window == needle);
        let left = files.filter(holds).count();
        let models = read_models(&wal);
        assert_eq!(models[&2].entries.len(), 8, "power cut after {count}");

        if models.contains_key(&1) {
            assert!(
                !removed && models[&1].entries.len() == 8,
                "power cut after {count}"
            );
        } else {
            assert_eq!(left, 0, "power cut after {count}");
            finished_at_start += u32::from(!removed);
        }

        if removed {
            break;
        }
    }

    assert!(finished_at_start > 3, "{finished_at_start}");
}

//! Tests the log store and the state machine against openraft's test suite, and against a model of
//! the acknowledged writes on disks that lose power.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::collections::BTreeMap;
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

use bailiwick_storage::simulated_disk::Operation;
use bailiwick_storage::{
    Access, Disk, Layout, OsDisk, RecordStoreOptions, SimulatedDisk, Wal, WalOptions,
};
use bailiwick_types::store::{ReadStore, StoreError, Table, WriteStore};
use bailiwick_types::{GroupId, NodeId, Timestamp};
use bytes::Bytes;
use futures::FutureExt;
use openraft::storage::{
    RaftLogReader, RaftLogStorage, RaftLogStorageExt, RaftSnapshotBuilder, RaftStateMachine,
};
use openraft::testing::log::{StoreBuilder, Suite};
use openraft::{EntryPayload, StorageError};
use tokio::sync::Notify;

use crate::raft::{Entry, Proposal, Types, Vote, log_id};
use crate::state_machine::StateMachine;
use crate::storage::group_machine::{GroupMachine, MachineOptions};
use crate::storage::incoming::PartialFile;
use crate::storage::log_store::LogStore;
use crate::storage::memory_budget::RowBudget;

const ROWS: Table = Table::new(1);

/// A state machine that stores each command under a sequence number, and returns that number.
struct Keeper;

impl StateMachine for Keeper {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        let number = store.last(ROWS)?.map_or(0, |(key, _)| {
            u64::from_be_bytes(key.try_into().unwrap()) + 1
        });
        let mut value = stamp.micros().to_be_bytes().to_vec();
        value.extend_from_slice(command);
        store.put(ROWS, &number.to_be_bytes(), &value)?;
        Ok(number.to_be_bytes().to_vec())
    }
}

struct OpenGroup {
    wal: Wal,
    log: LogStore,
    machine: GroupMachine,
    failed: Arc<AtomicBool>,
    /// The reason that was passed to the fatal hook.
    reason: Arc<Mutex<String>>,
}

fn open(disk: Arc<dyn Disk>) -> io::Result<OpenGroup> {
    let failed = Arc::new(AtomicBool::new(false));
    let reason = Arc::new(Mutex::new(String::new()));
    let hook = failed.clone();
    let told = reason.clone();
    let fatal: crate::Fatal = Arc::new(move |reason| {
        *told.lock().unwrap() = reason.to_owned();
        hook.store(true, Ordering::SeqCst);
    });

    let mut options = WalOptions::new(NodeId(1));
    options.segment_bytes = 16 << 10;
    options.retained_bytes = 64 << 10;

    let wal = Wal::open(disk.clone(), options).map_err(io::Error::other)?;
    let last_stamp = Arc::new(AtomicU64::new(0));
    let machine = GroupMachine::open(MachineOptions {
        group: GroupId(1),
        disk,
        directory: "groups/7".to_owned(),
        log: Default::default(),
        store: RecordStoreOptions {
            cache_bytes: 1 << 20,
            ..RecordStoreOptions::default()
        },
        machine: Arc::new(Keeper),
        fatal: fatal.clone(),
        last_stamp: last_stamp.clone(),
        checkpoint_bytes: u64::MAX,
    })?;

    let log = LogStore::new(wal.group(GroupId(7)), machine.clone(), last_stamp, fatal);
    Ok(OpenGroup {
        wal,
        log,
        machine,
        failed,
        reason,
    })
}

struct Builder {
    directory: tempfile::TempDir,
    built: AtomicU64,
}

impl StoreBuilder<Types, LogStore, GroupMachine, Wal> for Builder {
    async fn build(&self) -> Result<(Wal, LogStore, GroupMachine), StorageError<Types>> {
        let number = self.built.fetch_add(1, Ordering::Relaxed);
        let disk = Arc::new(OsDisk::new(self.directory.path().join(number.to_string())));
        let opened = open(disk).expect("a temporary directory");
        Ok((opened.wal, opened.log.unguarded(), opened.machine))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn openraft_suite_passes() {
    let builder = Builder {
        directory: tempfile::tempdir().unwrap(),
        built: AtomicU64::new(0),
    };
    Suite::test_all(builder).await.unwrap();
}

fn proposal(term: u64, index: u64, salt: u64) -> Entry {
    let length = usize::try_from(salt % 700).unwrap();
    let mut command = vec![u8::try_from(salt % 251).unwrap(); length];
    command.extend_from_slice(&salt.to_be_bytes());
    Entry {
        log_id: log_id(term, index),
        payload: EntryPayload::Normal(Proposal::new(Timestamp(1000 + index), Bytes::from(command))),
    }
}

/// The writes that were acknowledged before the power failed, and so must survive.
#[derive(Default, Debug)]
struct AcknowledgedWrites {
    entries: BTreeMap<u64, Entry>,
    vote: Option<Vote>,
    purged: u64,
}

/// A small deterministic random number generator.
struct Random(u64);

impl Random {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % bound
    }
}

async fn apply(machine: &mut GroupMachine, entries: Vec<Entry>) -> io::Result<()> {
    let items = entries.into_iter().map(|entry| Ok((entry, None)));
    machine.apply(futures::stream::iter(items)).await
}

/// Performs random log and store operations, as openraft would, until the power fails. Records the
/// acknowledged ones in `known`.
async fn work(
    opened: &mut OpenGroup,
    random: &mut Random,
    known: &mut AcknowledgedWrites,
) -> io::Result<()> {
    let mut term = known.vote.map_or(1, |vote| vote.leader_id.term + 1);
    let mut next = opened
        .log
        .get_log_state()
        .await?
        .last_log_id
        .map_or(0, |last| last.index + 1);

    let mut applied = opened
        .machine
        .applied_state()
        .await?
        .0
        .map_or(0, |last| last.index + 1);
    for _ in 0..60 {
        match random.below(10) {
            0 => {
                term += 1;
                let vote = Vote::new(term, 1);
                opened.log.save_vote(&vote).await?;
                known.vote = Some(vote);
            }
            1 if next > applied => {
                // Never truncate applied entries, because they are committed.
                let keep = applied + random.below(next - applied);

                // The entries may disappear as soon as the truncation is requested.
                known.entries.retain(|index, _| *index < keep);
                opened
                    .log
                    .truncate_after(keep.checked_sub(1).map(|index| log_id(term, index)))
                    .await?;
                next = keep;
            }
            2 => {
                let machine = opened.machine.clone();
                crate::storage::group_machine::run_blocking(move || machine.checkpoint()).await?;
            }
            3 if applied > 4 => {
                let upto = applied - 3;
                let id = opened.log.try_get_log_entries(upto..=upto).await?;
                if let Some(entry) = id.first() {
                    known.purged = upto;
                    opened.log.purge(entry.log_id).await?;
                }
            }
            4 | 5 if next > applied => {
                let upto = applied + 1 + random.below(next - applied);
                let entries = opened.log.try_get_log_entries(applied..upto).await?;
                apply(&mut opened.machine, entries).await?;
                applied = upto;
            }
            _ => {
                let count = 1 + random.below(4);
                let batch: Vec<Entry> = (next..next + count)
                    .map(|index| proposal(term, index, random.below(1 << 30)))
                    .collect();
                opened
                    .log
                    .blocking_append(batch.clone())
                    .await
                    .map_err(io::Error::other)?;

                known
                    .entries
                    .extend(batch.into_iter().map(|entry| (entry.log_id.index, entry)));
                next += count;
            }
        }
    }

    Ok(())
}

/// Checks after a power cut that every acknowledged write survived, and that replaying the log
/// brings the store up to date.
async fn check(opened: &mut OpenGroup, known: &AcknowledgedWrites) {
    let vote = opened.log.read_vote().await.unwrap();
    assert!(
        vote >= known.vote,
        "vote {vote:?} below the acknowledged {:?}",
        known.vote
    );

    let state = opened.log.get_log_state().await.unwrap();
    let from = state
        .last_purged_log_id
        .map(|id| id.index)
        .map_or(0, |index| index + 1);
    let entries = opened
        .log
        .try_get_log_entries(from..u64::MAX)
        .await
        .unwrap();
    let found: BTreeMap<u64, &Entry> = entries
        .iter()
        .map(|entry| (entry.log_id.index, entry))
        .collect();

    for (index, entry) in known.entries.range(from..) {
        assert_eq!(found.get(index), Some(&entry), "acknowledged entry {index}");
    }

    let (applied, _) = opened.machine.applied_state().await.unwrap();
    let applied = applied.map_or(0, |last| last.index + 1);
    assert!(
        applied >= from,
        "the log was purged to {from} and the store has only {applied}"
    );

    apply(
        &mut opened.machine,
        entries
            .iter()
            .filter(|entry| entry.log_id.index >= applied)
            .cloned()
            .collect(),
    )
    .await
    .unwrap();

    let rows = opened
        .machine
        .view()
        .scan_prefix(ROWS, &[], usize::MAX)
        .unwrap();
    for (index, entry) in &known.entries {
        let EntryPayload::Normal(proposal) = &entry.payload else {
            continue;
        };
        let (key, value) = &rows[usize::try_from(*index).unwrap()];
        assert_eq!(key[..], index.to_be_bytes());
        assert_eq!(&value[8..], &proposal.command[..], "applied entry {index}");
    }
}

/// Cuts the power repeatedly at random points, with torn writes too. No acknowledged write is lost,
/// a vote never goes back, and the log is never purged ahead of the store.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn acknowledged_survives_power_cuts() {
    for seed in 0..24 {
        let disk = SimulatedDisk::new(seed);
        let mut random = Random(seed + 1);
        let mut known = AcknowledgedWrites::default();
        for _ in 0..4 {
            let mut opened = open(disk.shared()).expect("opens after a power cut");
            check(&mut opened, &known).await;

            // Unacknowledged entries may have survived. From now on they must be kept too.
            let from = known.purged;
            let entries = opened
                .log
                .try_get_log_entries(from..u64::MAX)
                .await
                .unwrap();
            known
                .entries
                .extend(entries.into_iter().map(|entry| (entry.log_id.index, entry)));

            disk.fail_power_after(5 + random.below(150));

            // An error here is the expected power cut.
            let _ = work(&mut opened, &mut random, &mut known).await;
            drop(opened);

            if random.below(2) == 0 {
                disk.crash();
            } else {
                disk.crash_torn();
            }
        }

        let mut opened = open(disk.shared()).expect("opens after a power cut");
        check(&mut opened, &known).await;
    }
}

/// A failed sync must end the process, and must not be reported as flushed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_sync_calls_the_fatal_hook() {
    let disk = SimulatedDisk::new(1);
    let mut opened = open(disk.shared()).unwrap();
    opened
        .log
        .blocking_append([proposal(1, 0, 3)])
        .await
        .unwrap();
    assert!(!opened.failed.load(Ordering::SeqCst));
    disk.fail_nth(Operation::Sync, 1, io::ErrorKind::Other);
    let appended = opened.log.blocking_append([proposal(1, 1, 4)]).await;
    assert!(appended.is_err());
    assert!(opened.failed.load(Ordering::SeqCst));
    assert!(opened.log.save_vote(&Vote::new(9, 1)).await.is_err());
}

/// The fatal error's message must say that the disk is full, not just which write failed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_disk_is_named() {
    let disk = SimulatedDisk::new(1);
    let mut opened = open(disk.shared()).unwrap();
    disk.set_capacity(Some(0));
    let appended = opened.log.blocking_append([proposal(1, 0, 3)]).await;
    assert!(appended.is_err());
    let reason = opened.reason.lock().unwrap().clone();
    assert!(reason.contains("disk is full"), "{reason}");
}

/// A purge may remove only entries that are durable in the store, whatever the caller asks for.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn purge_waits_for_the_store() {
    let disk = SimulatedDisk::new(1);
    let mut opened = open(disk.shared()).unwrap();
    let entries: Vec<Entry> = (0..4).map(|index| proposal(1, index, index)).collect();
    opened.log.blocking_append(entries.clone()).await.unwrap();
    apply(&mut opened.machine, entries[..3].to_vec())
        .await
        .unwrap();
    opened.log.purge(log_id(1, 2)).await.unwrap();
    assert!(
        opened.log.purge(log_id(1, 3)).await.is_err(),
        "entry 3 is not applied"
    );

    drop(opened);
    disk.crash();
    let mut opened = open(disk.shared()).unwrap();
    assert_eq!(
        opened.machine.applied_state().await.unwrap().0,
        Some(log_id(1, 2))
    );
}

fn open_machine(machine: impl StateMachine) -> GroupMachine {
    open_machine_with_memory(machine, 64 << 10)
}

fn open_machine_with_memory(machine: impl StateMachine, overlay_bytes: usize) -> GroupMachine {
    GroupMachine::open(MachineOptions {
        group: GroupId(1),
        disk: SimulatedDisk::new(1).shared(),
        directory: "groups/7".to_owned(),
        log: Default::default(),
        store: RecordStoreOptions {
            cache_bytes: 1 << 20,
            overlay_bytes,
        },
        machine: Arc::new(machine),
        fatal: Arc::new(|_| {}),
        last_stamp: Arc::new(AtomicU64::new(0)),
        checkpoint_bytes: u64::MAX,
    })
    .unwrap()
}

/// No host runs here, so only applying the entries can start the checkpoints.
#[tokio::test]
async fn a_store_with_enough_rows_in_memory_is_made_durable_at_once() {
    let mut machine = open_machine(Keeper);

    // A kept state would count as a view of the store.
    machine.past_states().pause();

    // Each round adds about 20 KiB, and a checkpoint is due at 32 KiB.
    for round in 0..4 {
        let entries = (1..=28).map(|index| proposal(1, 28 * round + index, 690));
        apply(&mut machine, entries.collect()).await.unwrap();
        while machine.is_shared() {
            tokio::task::yield_now().await;
        }

        let has_changes = machine.checkpoint_due(&crate::RaftTimings {
            checkpoint_period: Duration::ZERO,
            quiet_checkpoint_period: Duration::ZERO,
            ..Default::default()
        });
        assert_eq!(has_changes, round % 2 == 0, "round {round}");
    }
}

#[tokio::test]
async fn large_changes_wait_for_a_checkpoint_while_the_log_keeps_their_entries() {
    let mut machine = open_machine_with_memory(Keeper, 16 << 20);
    let layout = Layout::new(1, &[(ROWS.kind, Access::Ranges)]);
    machine.store().use_files(&layout).unwrap();
    apply(&mut machine, vec![proposal(1, 1, 10)]).await.unwrap();
    machine.checkpoint().unwrap();

    let timings = crate::RaftTimings {
        checkpoint_period: Duration::ZERO,
        keep_entries: 20,
        ..Default::default()
    };
    for index in 2..14 {
        let command = Bytes::from(vec![7; 256 << 10]);
        let entry = Entry {
            log_id: log_id(1, index),
            payload: EntryPayload::Normal(Proposal::new(Timestamp(1000 + index), command)),
        };
        apply(&mut machine, vec![entry]).await.unwrap();
        assert_eq!(machine.checkpoint_due(&timings), index >= 12, "{index}");
    }
}

#[tokio::test]
async fn the_group_with_the_most_rows_frees_the_nodes_memory() {
    let budget = RowBudget::new(45 << 10);
    let [mut large, mut small] = [(); 2].map(|()| open_machine(Keeper));
    for machine in [&large, &small] {
        machine.past_states().pause();
        machine.join_budget(&budget);
    }

    let entries =
        |indexes: std::ops::Range<u64>| indexes.map(|index| proposal(1, index, 690)).collect();
    let settle = async |machine: &GroupMachine| {
        while machine.is_shared() {
            tokio::task::yield_now().await;
        }
        machine.store().row_bytes()
    };

    // Each entry adds about 750 bytes. Neither store reaches its own limit of 32 KiB.
    apply(&mut large, entries(1..29)).await.unwrap();
    apply(&mut small, entries(1..3)).await.unwrap();
    assert!(settle(&large).await > 20_000);

    apply(&mut small, entries(3..17)).await.unwrap();
    assert_eq!(settle(&large).await, 0);
    assert!(settle(&small).await > 10_000);

    // The background checkpoint has no chance to run between these calls.
    let budget = RowBudget::new(10 << 10);
    let mut alone = open_machine(Keeper);
    alone.join_budget(&budget);
    apply(&mut alone, entries(1..21)).await.unwrap();
    apply(&mut alone, entries(21..22)).await.unwrap();
    assert!(alone.store().row_bytes() < 5000, "the write has waited");
}

/// Installing a snapshot does not read its files again, so damage must be found when they arrive.
#[test]
fn a_received_file_is_kept_only_if_it_is_undamaged() {
    let sender = open_machine(Keeper);
    let layout = Layout::new(1, &[(ROWS.kind, Access::Ranges)]);
    sender.store().use_files(&layout).unwrap();

    let put = |rows: &mut dyn WriteStore| rows.put(ROWS, b"key", &[7; 1000]);
    sender.store().write(put).unwrap();
    let pinned = sender.store().pin().unwrap();
    let entry = &pinned.files().files[0];
    let intact = pinned.read(entry, 0, 1 << 20).unwrap();
    let receiver = open_machine(Keeper);
    let receive = |bytes: &[u8]| -> io::Result<()> {
        let mut file = PartialFile::create(receiver.clone(), entry.clone(), 1)?;
        file.write(bytes)?;
        file.keep()
    };

    let mut damaged = intact.clone();
    damaged[500] ^= 1;
    assert!(receive(&damaged).is_err());
    assert!(receive(&[&intact[..], b"more"].concat()).is_err());
    assert_eq!(receiver.missing_files(pinned.files()).unwrap(), [true]);

    receive(&intact).unwrap();
    assert_eq!(receiver.missing_files(pinned.files()).unwrap(), [false]);

    // A transfer whose sender no longer has the file removes it.
    receiver.missing_files(&Default::default()).unwrap();
    assert_eq!(receiver.missing_files(pinned.files()).unwrap(), [true]);
}

/// A small command can take seconds to apply. Other tasks must keep running meanwhile, even with a
/// single worker thread.
#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn other_tasks_go_on_while_a_small_command_is_applied() {
    struct SlowMachine {
        begun: Arc<Notify>,
        end: Mutex<mpsc::Receiver<()>>,
    }

    impl StateMachine for SlowMachine {
        fn apply(
            &self,
            _store: &mut dyn WriteStore,
            _stamp: Timestamp,
            _command: &[u8],
        ) -> Result<Vec<u8>, StoreError> {
            self.begun.notify_one();
            let ended = self.end.lock().unwrap();
            ended
                .recv_timeout(Duration::from_mins(1))
                .map_err(|error| StoreError(error.to_string()))?;
            Ok(Vec::new())
        }
    }

    let (begun, (sender, end)) = (Arc::new(Notify::new()), mpsc::channel());
    let mut machine = open_machine(SlowMachine {
        begun: begun.clone(),
        end: Mutex::new(end),
    });

    let other = tokio::spawn(async move {
        begun.notified().await;
        sender.send(())
    });
    let entries = vec![proposal(1, 1, 3)];
    tokio::spawn(async move { apply(&mut machine, entries).now_or_never() })
        .await
        .unwrap()
        .expect("it waits for no task")
        .unwrap();
    other.await.unwrap().unwrap();
}

/// Log time never goes back, even if two proposals reach the log in the other order.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn log_time_never_goes_back() {
    let seen = Arc::new(Mutex::new(Vec::new()));
    struct Times(Arc<Mutex<Vec<Timestamp>>>);
    impl StateMachine for Times {
        fn apply(
            &self,
            _store: &mut dyn WriteStore,
            stamp: Timestamp,
            _command: &[u8],
        ) -> Result<Vec<u8>, StoreError> {
            self.0.lock().unwrap().push(stamp);
            Ok(Vec::new())
        }
    }

    let mut machine = open_machine(Times(seen.clone()));
    let stamped = |index, stamp| Entry {
        log_id: log_id(1, index),
        payload: EntryPayload::Normal(Proposal::new(Timestamp(stamp), Bytes::new())),
    };
    let entries = vec![stamped(1, 1005), stamped(2, 1003), stamped(3, 1009)];
    apply(&mut machine, entries).await.unwrap();
    assert_eq!(
        *seen.lock().unwrap(),
        [Timestamp(1005), Timestamp(1005), Timestamp(1009)]
    );
    assert_eq!(machine.log_time(), Timestamp(1009));
}

/// Installing a snapshot is atomic. After a power cut the store has either its old content or the
/// whole snapshot.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_installed_snapshot_survives_power_cuts() {
    let sender = SimulatedDisk::new(1);
    let mut leader = open(sender.shared()).unwrap();
    let entries: Vec<Entry> = (0..40).map(|index| proposal(2, index, index)).collect();
    apply(&mut leader.machine, entries).await.unwrap();

    let mut builder = leader.machine.get_snapshot_builder().await;
    let meta = builder.build_snapshot().await.unwrap().meta;
    let mut before = 0;
    let mut after = 0;
    for operations in 0..60 {
        let disk = SimulatedDisk::new(operations);
        let mut follower = open(disk.shared()).unwrap();
        apply(&mut follower.machine, vec![proposal(1, 0, 9)])
            .await
            .unwrap();
        follower.machine.checkpoint().unwrap();

        let snapshot = leader
            .machine
            .get_current_snapshot()
            .await
            .unwrap()
            .unwrap();
        disk.fail_power_after(operations);

        let installed = follower
            .machine
            .install_snapshot(&meta, snapshot.snapshot)
            .await;
        drop(follower);
        disk.crash_torn();

        let mut follower = open(disk.shared()).unwrap();
        let (applied, _) = follower.machine.applied_state().await.unwrap();
        let rows = follower
            .machine
            .view()
            .scan_prefix(ROWS, &[], usize::MAX)
            .unwrap()
            .len();

        if applied == meta.last_log_id {
            assert_eq!(rows, 40);
            after += 1;
        } else {
            assert!(installed.is_err(), "what was installed is gone");
            assert_eq!((applied, rows), (Some(log_id(1, 0)), 1));
            before += 1;
        }
    }

    assert!(
        before > 0 && after > 0,
        "{before} cuts before, {after} after"
    );
}

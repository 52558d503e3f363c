//! Implements openraft's state machine interface on top of one group's record store.
//!
//! Each batch of entries is applied in one transaction without a sync, because the write-ahead log
//! already makes the entries durable. The same transaction writes the applied index, the membership
//! and the log time to [`APPLIED_TABLE`]. A snapshot is just a view of the store. When openraft
//! builds one so that it can purge the log, the store is only made durable. A snapshot file is
//! written only when a follower needs it.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, Weak};
use std::time::Instant;

use bailiwick_locks::lock;
use bailiwick_storage::{
    Disk, FileEntry, FileList, GroupLog, RecordStore, RecordStoreOptions, SnapshotReader, StoreView,
};
use bailiwick_types::store::{ReadStore, StoreError, Table, WriteStore};
use bailiwick_types::{GroupId, NodeId, Timestamp};
use bytes::Bytes;
use futures::{Stream, StreamExt};
use openraft::storage::{
    ApplyResponder, EntryResponder, RaftSnapshotBuilder, RaftStateMachine, Snapshot,
};
use openraft::{EntryPayload, OptionalSend};
use serde::{Deserialize, Serialize};
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::watch;

use crate::consistency::replica_checks::{Checks, write_content};
use crate::consistency::running_digest::{Hashing, RunningDigest};
use crate::measure::Recorders;
use crate::membership::member_id::MemberId;
use crate::options::{Fatal, RaftTimings};
use crate::raft::{
    Entry, LogId, Outcome, SnapshotMeta, StoredMembership, Types, decode, encode, index_or_zero,
    record_length,
};
use crate::repair::past_states::{PastStates, read_entries};
use crate::repair::store::{LogEnds, open_store};
use crate::state_machine::StateMachine;
use crate::storage::background::BackgroundWork;
use crate::storage::backlog::Backlog;
use crate::storage::incoming::{IncomingFiles, Turn};
use crate::storage::memory_budget::{RowBudget, RowShare};
use crate::storage::snapshot_receivers::SnapshotReceivers;

/// The table for this crate's own rows in every group's record store. The state machines number
/// their tables from 0 upwards.
pub(crate) const APPLIED_TABLE: Table = Table::new(u16::MAX);
pub(crate) const APPLIED_KEY: &[u8] = b"applied";
/// The format version of the row under [`APPLIED_KEY`], which stands for all rows of the store.
/// Changing any row's format requires a new version, and a store with an unknown version fails to
/// open.
const APPLIED_VERSION: u8 = 1;
/// The maximum number of entries applied in one transaction.
const BATCH_ENTRIES: usize = 1024;
/// The maximum size in bytes of the commands in one transaction: four full blocks.
const BATCH_BYTES: usize = 4 << 20;
/// The maximum number of cheap Raft log entries that are applied directly on the async runtime in
/// one batch. It is enough for the decisions, or the releases, of both committees.
const MAX_BRIEF_ENTRIES: usize = 16;
/// The maximum size in bytes of such a batch: a few blocks of 100 records.
const MAX_BRIEF_BYTES: usize = 96 << 10;

/// The size in bytes of new commands or rows below which a group counts as quiet.
const QUIET_BYTES: usize = 1 << 20;

/// The size of the largest store without segment files that is rewritten while the group is
/// running. Copying it takes about a second.
const MAX_REWRITE_BYTES: u64 = 256 << 20;

/// The last applied entry, with the membership and log time at that point. It is stored in the
/// transaction that applies the entries.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AppliedState {
    version: u8,
    pub(crate) last: Option<LogId>,
    pub(crate) membership: Arc<StoredMembership>,
    pub(crate) log_time: Timestamp,
}

impl Default for AppliedState {
    fn default() -> Self {
        Self {
            version: APPLIED_VERSION,
            last: None,
            membership: Arc::default(),
            log_time: Timestamp::default(),
        }
    }
}

impl AppliedState {
    /// Reads the last applied Raft log position from a store, or returns the default if the store
    /// is empty.
    pub(crate) fn load(view: &dyn ReadStore) -> io::Result<Self> {
        let Some(row) = view
            .get(APPLIED_TABLE, APPLIED_KEY)
            .map_err(io::Error::other)?
        else {
            return Ok(Self::default());
        };
        let applied: Self = decode(&row)?;
        if applied.version == APPLIED_VERSION {
            Ok(applied)
        } else {
            Err(crate::raft::malformed("unknown record store version"))
        }
    }

    /// Returns the index of the first entry that has not been applied.
    pub(crate) fn next_index(&self) -> u64 {
        self.last.map_or(0, |last| last.index + 1)
    }

    pub(crate) fn meta(&self) -> SnapshotMeta {
        SnapshotMeta {
            last_log_id: self.last,
            last_membership: (*self.membership).clone(),
        }
    }
}

/// The content of a snapshot, as passed between openraft, the network and the store.
pub(crate) enum SnapshotData {
    /// A consistent view of this node's store.
    View(StoreView),
    /// A snapshot that was received and verified.
    Received {
        /// The path of the snapshot file with the rows that are not in `files`.
        rows: String,
        /// The files of the sender's store, which are at their [`GroupMachine::incoming_path`].
        files: FileList,
        /// Keeps other transfers away from these files until they are installed.
        turn: Turn,
    },
}

/// The settings and hooks needed to open a `GroupMachine`.
pub(crate) struct MachineOptions {
    pub(crate) group: GroupId,
    pub(crate) disk: Arc<dyn Disk>,
    /// The group's directory on the disk.
    pub(crate) directory: String,
    pub(crate) store: RecordStoreOptions,
    /// The ends of the group's log, which the store must fit.
    pub(crate) log: LogEnds,
    pub(crate) machine: Arc<dyn StateMachine>,
    pub(crate) fatal: Fatal,
    /// The latest timestamp seen in the group, which is raised as entries are applied.
    pub(crate) last_stamp: Arc<AtomicU64>,
    /// Bytes of commands after which the store is made durable.
    pub(crate) checkpoint_bytes: u64,
}

struct Inner {
    options: MachineOptions,
    store: RecordStore,
    background: BackgroundWork,
    applied: Mutex<AppliedState>,
    /// Held while entries are applied or skipped, or a snapshot is installed.
    applying: Mutex<()>,
    applied_index: watch::Sender<u64>,
    /// Signals that an entry was applied that is not a block of records.
    applied_other: watch::Sender<()>,
    /// The index of the first entry that the store could lose in a power cut.
    durable_before: AtomicU64,
    /// The size in bytes of the Raft log entries applied since the store was last flushed to disk.
    bytes_since: AtomicU64,
    /// Bytes of entries applied since the start.
    bytes: AtomicU64,
    checkpointing: Mutex<Instant>,
    /// Whether [`GroupMachine::start_checkpoint`] has started a checkpoint that has not ended.
    has_checkpoint_task: AtomicBool,
    /// Whether a snapshot has been built or installed, so that there is one to return to openraft.
    snapshotted: AtomicBool,
    /// Whether a snapshot is being loaded.
    loading: AtomicBool,
    recorders: Recorders,
    checks: Checks,
    receivers: SnapshotReceivers,
    incoming: IncomingFiles,
    /// The store's part of the node's memory for rows.
    row_share: OnceLock<RowShare>,
    backlog: Backlog,
    past_states: PastStates,
}

/// One group's record store together with the state machine that writes to it. Clones share the
/// same store.
#[derive(Clone)]
pub(crate) struct GroupMachine(Arc<Inner>);

/// A reference to a [`GroupMachine`] that does not keep its store open.
pub(super) struct WeakMachine(Weak<Inner>);

impl WeakMachine {
    pub(super) fn is_open(&self) -> bool {
        self.0.strong_count() > 0
    }

    pub(super) fn upgrade(&self) -> Option<GroupMachine> {
        self.0.upgrade().map(GroupMachine)
    }
}

impl GroupMachine {
    /// Returns whether another clone of this machine, or a view of its store, exists.
    pub(crate) fn is_shared(&self) -> bool {
        Arc::strong_count(&self.0) > 1 || self.0.store.is_shared()
    }

    /// Opens the group's record store. Blocks the thread.
    pub(crate) fn open(options: MachineOptions) -> io::Result<Self> {
        options.disk.create_directory(&options.directory)?;
        let (store, applied) = open_store(&options)?;
        let view = store.read();
        let index = index_or_zero(applied.last);
        let before = applied.next_index();
        let checks = Checks::load(&view, before)?;
        drop(view);
        options
            .last_stamp
            .fetch_max(applied.log_time.micros(), Ordering::Relaxed);

        Ok(Self(Arc::new(Inner {
            options,
            store,
            background: BackgroundWork::default(),
            applied: Mutex::new(applied),
            applying: Mutex::default(),
            applied_index: watch::Sender::new(index),
            applied_other: watch::Sender::new(()),
            durable_before: AtomicU64::new(before),
            bytes_since: AtomicU64::new(0),
            bytes: AtomicU64::new(0),
            checkpointing: Mutex::new(Instant::now()),
            has_checkpoint_task: AtomicBool::new(false),
            snapshotted: AtomicBool::new(false),
            loading: AtomicBool::new(false),
            recorders: Recorders::default(),
            checks,
            receivers: SnapshotReceivers::default(),
            incoming: IncomingFiles::default(),
            row_share: OnceLock::new(),
            backlog: Backlog::default(),
            past_states: PastStates::default(),
        })))
    }

    fn applied(&self) -> MutexGuard<'_, AppliedState> {
        lock(&self.0.applied)
    }

    /// Returns the index of the last applied entry, or 0 if there is none.
    pub(crate) fn applied_index(&self) -> u64 {
        *self.0.applied_index.borrow()
    }

    /// Returns the last applied entry, and the log time at that entry.
    pub(crate) fn position(&self) -> (Option<LogId>, Timestamp) {
        let applied = self.applied();
        (applied.last, applied.log_time)
    }

    /// Returns whether a node is a voter as of the last applied entry.
    pub(crate) fn has_applied_voter(&self, node: NodeId) -> bool {
        let membership = self.applied().membership.clone();
        let mut voters = membership.voter_ids();
        voters.any(|voter| MemberId(voter).node() == node)
    }

    pub(crate) fn state_machine(&self) -> &Arc<dyn StateMachine> {
        &self.0.options.machine
    }

    /// Returns the size in bytes of the applied entries whose rows are not on disk yet.
    pub(crate) fn unflushed_bytes(&self) -> u64 {
        self.0.bytes_since.load(Ordering::Relaxed)
    }

    /// Returns whether any entry has ever been applied to the store.
    pub(crate) fn has_applied(&self) -> bool {
        self.applied().last.is_some()
    }

    /// Returns whether the store's files are damaged. The replica then skips entries, and neither
    /// its store nor the outcomes of its commands may be used.
    pub(crate) fn is_damaged(&self) -> bool {
        self.0.store.is_damaged()
    }

    /// Returns whether a snapshot is being loaded into the store.
    pub(crate) fn is_loading(&self) -> bool {
        self.0.loading.load(Ordering::Acquire)
    }

    pub(crate) fn watch_applied(&self) -> watch::Receiver<u64> {
        self.0.applied_index.subscribe()
    }

    pub(crate) fn watch_applied_except_blocks(&self) -> watch::Receiver<()> {
        self.0.applied_other.subscribe()
    }

    /// Returns the total size in bytes of the entries applied since the store was opened.
    pub(crate) fn applied_bytes(&self) -> u64 {
        self.0.bytes.load(Ordering::Relaxed)
    }

    /// Returns the counters behind the group's metrics.
    pub(crate) fn recorders(&self) -> &Recorders {
        &self.0.recorders
    }

    /// Returns the state used to compare this replica with the others.
    pub(crate) fn checks(&self) -> &Checks {
        &self.0.checks
    }

    /// Returns the members to which this node is sending, or has just sent, a snapshot.
    pub(crate) fn snapshot_receivers(&self) -> &SnapshotReceivers {
        &self.0.receivers
    }

    /// Returns the state of the snapshots that this node receives.
    pub(crate) fn incoming(&self) -> &IncomingFiles {
        &self.0.incoming
    }

    /// Makes the store's rows count towards the node's budget.
    pub(crate) fn join_budget(&self, budget: &Arc<RowBudget>) {
        let join = || budget.join(WeakMachine(Arc::downgrade(&self.0)));
        self.0.row_share.get_or_init(join);
    }

    /// Returns the memory of the store's rows, as the node's budget knows it.
    pub(super) fn counted_row_bytes(&self) -> usize {
        self.0.row_share.get().map_or(0, RowShare::bytes)
    }

    /// Updates the node's budget. A damaged store cannot free its rows, so they do not count.
    fn count_rows(&self) {
        if let Some(share) = self.0.row_share.get() {
            let store = &self.0.store;
            share.set_bytes(if store.is_damaged() {
                0
            } else {
                store.row_bytes()
            });
        }
    }

    /// Returns the sizes of the entries that are in the log but not applied yet.
    pub(crate) fn backlog(&self) -> &Backlog {
        &self.0.backlog
    }

    /// Returns the earlier states that are kept for the repair of other replicas.
    pub(crate) fn past_states(&self) -> &PastStates {
        &self.0.past_states
    }

    /// Returns a view once no batch is being applied. A damaged store then stays at that entry
    /// until it is repaired. Blocks the thread.
    pub(crate) fn view_between_entries(&self) -> StoreView {
        let _applying = lock(&self.0.applying);
        self.view()
    }

    /// Returns the record store, for writing rows that do not come from applied entries.
    pub(crate) fn store(&self) -> &RecordStore {
        &self.0.store
    }

    /// Deletes temporary snapshot files left by an earlier process. Blocks the thread.
    pub(crate) fn remove_leftovers(&self) -> io::Result<()> {
        for name in self.disk().list(&self.0.options.directory)? {
            if name.contains(".snapshot") {
                self.disk().remove(&self.path(&name))?;
            }
        }
        Ok(())
    }

    /// Returns the timestamp of the last applied command.
    pub(crate) fn log_time(&self) -> Timestamp {
        self.applied().log_time
    }

    pub(crate) fn view(&self) -> StoreView {
        self.0.store.read()
    }

    pub(crate) fn store_bytes(&self) -> u64 {
        self.0.store.file_bytes().unwrap_or(0)
    }

    pub(crate) fn disk(&self) -> &Arc<dyn Disk> {
        &self.0.options.disk
    }

    /// Returns the path of the group's directory.
    pub(crate) fn directory(&self) -> &str {
        &self.0.options.directory
    }

    /// Returns the path of the file `name` in the group's directory.
    pub(crate) fn path(&self, name: &str) -> String {
        format!("{}/{name}", self.0.options.directory)
    }

    /// Reports a disk failure to the fatal hook, and converts it into an error for openraft.
    fn failed(&self, error: &StoreError) -> io::Error {
        let text = error.to_string();
        (self.0.options.fatal)(&text);
        io::Error::other(text)
    }

    /// Makes everything applied so far durable, unless the store is damaged. Blocks.
    pub(crate) fn checkpoint(&self) -> io::Result<()> {
        let result = self.write_checkpoint();
        self.count_rows();
        result
    }

    fn write_checkpoint(&self) -> io::Result<()> {
        let wanted = self.applied().next_index();

        // Only one flush to disk runs at a time. A caller that had to wait skips its own flush if
        // the other covered its entries, even though more were applied meanwhile.
        let mut last = lock(&self.0.checkpointing);

        // Read this before checking for damage, so that it counts no skipped entry.
        let before = self.applied().next_index();
        if self.0.durable_before.load(Ordering::Acquire) >= wanted || self.is_damaged() {
            return Ok(());
        }

        self.0.bytes_since.store(0, Ordering::Relaxed);
        self.keep_past_state();
        match self
            .follow_layout()
            .and_then(|()| self.0.store.checkpoint())
        {
            Ok(()) => {}
            Err(_) if self.is_damaged() => return Ok(()),
            Err(error) => return Err(self.failed(&error)),
        }

        self.0.durable_before.fetch_max(before, Ordering::AcqRel);
        *last = Instant::now();
        Ok(())
    }

    /// Starts a checkpoint if this store, or the whole node, has enough rows in memory. By the
    /// host's next periodic check, there could be twice as many.
    fn checkpoint_if_full(&self) {
        self.count_rows();
        let share = self.0.row_share.get();
        if self.0.store.needs_checkpoint() {
            self.start_checkpoint();
        } else if let Some(largest) = share.and_then(RowShare::group_to_checkpoint) {
            largest.start_checkpoint();
        }
    }

    /// Waits for a checkpoint if the node has no memory left for this group's rows.
    async fn make_room(&self) -> io::Result<()> {
        if self.0.row_share.get().is_some_and(RowShare::must_wait) {
            let machine = self.clone();
            run_blocking(move || machine.checkpoint()).await?;
        }
        Ok(())
    }

    /// Starts a checkpoint in the background, unless one is running there.
    fn start_checkpoint(&self) {
        if self.0.has_checkpoint_task.swap(true, Ordering::AcqRel) {
            return;
        }
        let machine = self.clone();
        tokio::spawn(run_blocking(move || {
            // A failure has been reported to the fatal hook.
            let result = machine.checkpoint();
            machine
                .0
                .has_checkpoint_task
                .store(false, Ordering::Release);
            result
        }));
    }

    /// Makes the store use segment files and patches as soon as the state machine allows them.
    fn follow_layout(&self) -> Result<(), StoreError> {
        let options = &self.0.options;
        if options.machine.allows_patches(&self.view())? {
            self.0.store.allow_patches();
        }
        let layout = options.machine.layout(&self.view(), options.group)?;
        layout.map_or(Ok(()), |layout| self.0.store.use_files(&layout))
    }

    /// Starts the store's background work, if it has any.
    pub(crate) fn start_background_work(&self) {
        self.0.background.start(&self.0.store);
    }

    /// Returns the latest error of the store's background work, if that keeps failing.
    pub(crate) fn background_failure(&self) -> Option<String> {
        self.0.background.lasting_failure()
    }

    /// Removes all deleted data from the store's files. A store without segment files has to be
    /// copied whole for that, so this returns `false` if it exceeds `MAX_REWRITE_BYTES` or half of
    /// the disk's `free` bytes. Blocks the thread.
    pub(crate) fn rewrite(&self, free: u64) -> io::Result<bool> {
        self.checkpoint()?;
        if !self.0.store.uses_files() && self.store_bytes() > MAX_REWRITE_BYTES.min(free / 2) {
            return Ok(false);
        }
        // Earlier states would keep the deleted rows on the disk.
        self.0.past_states.pause();
        let rewritten = self.0.store.rewrite();
        self.0.past_states.resume();
        rewritten.map_err(io::Error::other)?;
        Ok(true)
    }

    /// Returns whether the store should be made durable: it has changes, and they are large or have
    /// waited long enough. A checkpoint writes and syncs a file for each table, however few rows
    /// are new.
    pub(crate) fn checkpoint_due(&self, timings: &RaftTimings) -> bool {
        let bytes = self.0.bytes_since.load(Ordering::Relaxed);
        let changed = self.0.durable_before.load(Ordering::Acquire) < self.applied().next_index();
        let full = bytes >= self.0.options.checkpoint_bytes || self.0.store.needs_checkpoint();
        // If the lock is taken, the store is being flushed to disk right now.
        let age = self.0.checkpointing.try_lock().map(|last| last.elapsed());
        let is_old = |age| {
            age >= timings.checkpoint_period
                && (age >= timings.quiet_checkpoint_period || !self.can_wait(timings.keep_entries))
        };
        changed && (full || age.is_ok_and(is_old))
    }

    /// Returns whether the changes since the last checkpoint can wait in the write-ahead log. A
    /// change of members cannot, because the repair of a damaged log reads them from the store. A
    /// store without segment files is cheap to write, and only a checkpoint makes it use them.
    ///
    /// A busy group may wait for only half of the `kept_entries` that its log keeps, because a
    /// voter replays them from its previous checkpoint to repair another replica.
    fn can_wait(&self, kept_entries: u64) -> bool {
        let durable_before = self.0.durable_before.load(Ordering::Acquire);
        let members_changed_at = index_or_zero(*self.applied().membership.log_id());
        let is_quiet =
            self.unflushed_bytes() < QUIET_BYTES as u64 && self.counted_row_bytes() < QUIET_BYTES;
        (is_quiet || self.applied_index() < durable_before + kept_entries / 2)
            && members_changed_at < durable_before
            && self.0.store.has_files()
    }

    /// Ensures that all Raft log entries up to `index` are durable in the store, flushing it to
    /// disk if needed.
    pub(crate) async fn ensure_durable(&self, index: u64) -> io::Result<()> {
        if self.0.durable_before.load(Ordering::Acquire) <= index {
            let machine = self.clone();
            run_blocking(move || machine.checkpoint()).await?;
        }
        // A damaged store then has to be replaced, and the next start sees that it is behind.
        if self.0.durable_before.load(Ordering::Acquire) <= index && !self.is_damaged() {
            return Err(io::Error::other(
                "the log cannot be purged ahead of the record store",
            ));
        }
        Ok(())
    }

    /// Applies entries in one transaction. Blocks.
    fn apply_batch(&self, entries: &[Entry]) -> io::Result<Vec<Outcome>> {
        let _applying = lock(&self.0.applying);
        if self.is_damaged() {
            return Ok(self.skip_batch(entries));
        }

        let begun = Instant::now();
        let mut applied = self.applied().clone();
        let outcomes = match self.write_entries(&mut applied, entries) {
            Ok(outcomes) => outcomes,
            Err(_) if self.is_damaged() => return Ok(self.skip_batch(entries)),
            Err(error) => return Err(self.failed(&error)),
        };

        self.set_applied(applied);
        self.hand_over_view();
        let machine = self.state_machine();
        let is_block = |entry: &Entry| matches!(&entry.payload, EntryPayload::Normal(proposal) if machine.is_block(&proposal.command));
        if !entries.iter().all(is_block) {
            self.0.applied_other.send_replace(());
        }

        self.0.recorders.apply.record(begun.elapsed());
        Ok(outcomes)
    }

    /// Applies the entries that a damaged replica has skipped, until one needs a damaged page. If
    /// it `may_resume`, the replica serves again once it has caught up and no damage is left.
    /// Returns `false` if the log no longer has the entries. Blocks the thread.
    pub(crate) fn apply_skipped(&self, log: &GroupLog, may_resume: bool) -> io::Result<bool> {
        let mut batch_entries = BATCH_ENTRIES as u64;
        loop {
            let _applying = lock(&self.0.applying);
            if !self.is_damaged() {
                return Ok(true);
            }

            self.keep_past_state();
            let mut stored = AppliedState::load(&self.view())?;
            let (next, end) = (stored.next_index(), self.applied().next_index());
            if next >= end {
                if may_resume && self.0.store.damaged_tables().is_empty() {
                    // Proposals that were skipped must see this before they see a sound store.
                    self.0.checks.begin_generation(next);
                    self.set_applied(stored);
                    self.0.store.clear_damage();
                }
                return Ok(true);
            }

            let entries = read_entries(log, next, end.min(next + batch_entries))?;
            if entries.is_empty() {
                return Ok(false);
            }

            match self.write_entries(&mut stored, &entries) {
                Ok(_) => {}
                // Come as close as possible to the entry that fails.
                Err(_) if entries.len() > 1 => batch_entries = entries.len() as u64 / 2,
                Err(_) if !self.0.store.damaged_tables().is_empty() => return Ok(true),
                Err(error) => return Err(io::Error::other(error)),
            }
        }
    }

    /// Writes the effects of entries to the store, which must be at `applied`, in one transaction.
    fn write_entries(
        &self,
        applied: &mut AppliedState,
        entries: &[Entry],
    ) -> Result<Vec<Outcome>, StoreError> {
        let digest = self.0.checks.running();
        let machine = &self.0.options.machine;
        let mut bytes = 0;
        let (outcomes, digest) = self.0.store.write(|store| {
            let mut digest = match digest {
                Some(digest) => digest,
                None => RunningDigest::begin(store, applied.next_index())?,
            };

            let mut outcomes = Vec::with_capacity(entries.len());
            for entry in entries {
                if applied
                    .last
                    .is_some_and(|last| last.index >= entry.log_id.index)
                {
                    return Err(StoreError(format!(
                        "entry {} is out of order",
                        entry.log_id
                    )));
                }

                applied.last = Some(entry.log_id);
                bytes += record_length(entry);
                planted!(SkippedApply => if self.applied_bytes() == 0 && outcomes.is_empty() && entry.log_id.index > 1 {
                    outcomes.push(Outcome::default());
                    continue;
                });

                let hashing = Hashing::of(entry, || machine.allows_hashed_pieces(store))?;
                outcomes.push(digest.apply_with(store, entry, hashing, |store| {
                    apply_entry(applied, machine.as_ref(), store, entry)
                })?);
            }

            let row = encode(&*applied).map_err(|error| StoreError(error.to_string()))?;
            planted!(RepeatedApply => {
                let row = encode(&*self.applied()).map_err(|error| StoreError(error.to_string()))?;
                store.put(APPLIED_TABLE, APPLIED_KEY, &row)?;
                return Ok((outcomes, digest));
            });
            store.put(APPLIED_TABLE, APPLIED_KEY, &row)?;
            digest.save(store)?;

            Ok((outcomes, digest))
        })?;

        self.0
            .bytes_since
            .fetch_add(bytes as u64, Ordering::Relaxed);
        self.0.bytes.fetch_add(bytes as u64, Ordering::Relaxed);
        self.0.checks.set_running(Some(digest));
        Ok(outcomes)
    }

    /// Moves past entries without applying them. openraft would stop the group after an error, and
    /// the other replicas may need this one's vote.
    fn skip_batch(&self, entries: &[Entry]) -> Vec<Outcome> {
        let mut applied = self.applied().clone();
        for entry in entries {
            applied.last = Some(entry.log_id);
            if let EntryPayload::Membership(membership) = &entry.payload {
                applied.membership =
                    StoredMembership::new(Some(entry.log_id), membership.clone()).into();
            }
        }
        self.set_applied(applied);
        self.hand_over_view();
        entries.iter().map(|_| Outcome::default()).collect()
    }

    fn set_applied(&self, applied: AppliedState) {
        let index = index_or_zero(applied.last);
        self.0
            .options
            .last_stamp
            .fetch_max(applied.log_time.micros(), Ordering::Relaxed);
        *self.applied() = applied;
        self.0.applied_index.send_replace(index);
    }

    /// Returns whether applying a batch is cheaper than waking another thread. That requires a few
    /// brief commands, and a store that is not near the level at which writes wait for the disk.
    fn is_brief(&self, entries: &[Entry]) -> bool {
        let options = &self.0.options;
        let is_brief = |entry: &Entry| match &entry.payload {
            EntryPayload::Blank | EntryPayload::Membership(_) => true,
            EntryPayload::Normal(proposal) => options.machine.is_brief(&proposal.command),
        };
        entries.len() <= MAX_BRIEF_ENTRIES
            && entries.iter().map(record_length).sum::<usize>() <= MAX_BRIEF_BYTES
            && self.0.bytes_since.load(Ordering::Relaxed) < options.checkpoint_bytes
            && !self.0.store.needs_checkpoint()
            && entries.iter().all(is_brief)
    }

    /// Returns whether an entry is a small block of records.
    pub(crate) fn is_small_block(&self, entry: &Entry) -> bool {
        let machine = &self.0.options.machine;
        matches!(&entry.payload, EntryPayload::Normal(proposal) if machine.is_small_block(&proposal.command))
    }

    fn apply_and_respond(
        &self,
        entries: &[Entry],
        responders: Vec<Option<ApplyResponder<Types>>>,
    ) -> io::Result<()> {
        let outcomes = in_place(self.is_brief(entries), || self.apply_batch(entries))?
            .into_iter()
            .zip(responders);
        for (outcome, responder) in outcomes {
            if let Some(responder) = responder {
                responder.send(outcome);
            }
        }
        self.checkpoint_if_full();
        Ok(())
    }

    /// Replaces the store's content with a snapshot. Blocks the thread.
    fn install(&self, meta: &SnapshotMeta, data: SnapshotData) -> io::Result<()> {
        let disk = self.disk().as_ref();
        let (path, files, _turn) = match data {
            SnapshotData::Received { rows, files, turn } => (rows, files, Some(turn)),
            SnapshotData::View(view) => {
                let path = self.path("copied.snapshot");
                write_content(disk, &path, &encode(meta)?, &view)?;
                (path, FileList::default(), None)
            }
        };

        // The file was verified when it arrived, so a failure is one of this node's disk.
        let reader = SnapshotReader::open(disk, &path)
            .map_err(|error| self.failed(&StoreError(error.to_string())))?;
        if decode::<SnapshotMeta>(reader.metadata())? != *meta {
            return Err(crate::raft::malformed(
                "the snapshot's log position differs from the announced one",
            ));
        }

        let _applying = lock(&self.0.applying);

        // The earlier states may be wrong, and the log will not continue them.
        self.0.past_states.pause();
        self.0.past_states.resume();

        let path_of = |entry: &FileEntry| self.incoming_path(entry);
        let replaced = self
            .0
            .store
            .replace(&files, path_of, |put| reader.for_each_row(put));
        replaced.map_err(|error| {
            (self.0.options.fatal)(&error.to_string());
            io::Error::other(error)
        })?;

        let applied = AppliedState::load(&self.view())?;
        if applied.meta() != *meta {
            return Err(crate::raft::malformed(
                "the snapshot's log position differs from the one in its header",
            ));
        }

        self.0
            .durable_before
            .store(applied.next_index(), Ordering::Release);
        self.begin_checks(applied.next_index())?;
        self.set_applied(applied);
        self.hand_over_view();
        self.0.snapshotted.store(true, Ordering::Release);

        // The store now has the data. If removing the file fails, the next start removes it.
        let _ = disk.remove(&path);
        Ok(())
    }
}

pub(crate) fn apply_entry(
    applied: &mut AppliedState,
    machine: &dyn StateMachine,
    store: &mut dyn WriteStore,
    entry: &Entry,
) -> Result<Outcome, StoreError> {
    match &entry.payload {
        EntryPayload::Blank => Ok(Outcome::default()),
        EntryPayload::Membership(membership) => {
            applied.membership =
                StoredMembership::new(Some(entry.log_id), membership.clone()).into();
            Ok(Outcome::default())
        }
        EntryPayload::Normal(proposal) => {
            // Concurrent proposals may enter the log in a different order than they were stamped.
            applied.log_time = applied.log_time.max(proposal.stamp);
            let outcome = machine.apply(store, applied.log_time, &proposal.command)?;
            Ok(Outcome(Bytes::from(outcome)))
        }
    }
}

/// Returns whether the tokio runtime is single-threaded, as it is in the deterministic simulation.
fn has_one_thread() -> bool {
    Handle::current().runtime_flavor() == RuntimeFlavor::CurrentThread
}

/// Runs blocking work on tokio's blocking pool, or inline on a single-threaded runtime.
pub(crate) async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    if has_one_thread() {
        // Let ready tasks run first, as they would if the work were on another thread.
        tokio::task::yield_now().await;
        return work();
    }
    tokio::task::spawn_blocking(work)
        .await
        .map_err(io::Error::other)?
}

/// Runs `work` on the current thread. Unless `is_brief` says that it is cheap, tokio first moves
/// this worker's other tasks to another thread.
fn in_place<T>(is_brief: bool, work: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
    let work = AssertUnwindSafe(|| {
        if is_brief || has_one_thread() {
            work()
        } else {
            tokio::task::block_in_place(work)
        }
    });
    // Turn a panic into an error, because openraft would not notice its own task panicking.
    catch_unwind(work).unwrap_or_else(|_| Err(io::Error::other("the state machine panicked")))
}

/// Builds an openraft snapshot by making the store durable up to the point at which the snapshot
/// was requested.
pub(crate) struct SnapshotBuilder {
    machine: GroupMachine,
    applied: AppliedState,
    view: Option<StoreView>,
}

impl RaftSnapshotBuilder<Types> for SnapshotBuilder {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(
        &mut self,
    ) -> io::Result<openraft::alias::SnapshotOf<Types, SnapshotData>> {
        let machine = self.machine.clone();
        run_blocking(move || {
            planted!(EarlyPurge => return Ok(()));
            machine.checkpoint()
        })
        .await?;
        self.machine.0.snapshotted.store(true, Ordering::Release);
        let view = match self.view.take() {
            Some(view) => view,
            None => return Err(io::Error::other("this snapshot was built already")),
        };
        Ok(Snapshot {
            meta: self.applied.meta(),
            snapshot: SnapshotData::View(view),
        })
    }
}

impl RaftStateMachine<Types> for GroupMachine {
    type SnapshotData = SnapshotData;
    type SnapshotBuilder = SnapshotBuilder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        let applied = self.applied();
        Ok((applied.last, (*applied.membership).clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = Result<EntryResponder<Types>, io::Error>> + Unpin + OptionalSend,
    {
        let mut batch = Vec::new();
        let mut responders = Vec::new();
        let mut bytes = 0;
        while let Some(next) = entries.next().await {
            let (entry, responder) = next?;
            bytes += record_length(&entry);
            let stops = self.0.checks.stops_at(entry.log_id.index);
            batch.push(entry);
            responders.push(responder);

            if batch.len() >= BATCH_ENTRIES || bytes >= BATCH_BYTES || stops {
                self.make_room().await?;
                self.apply_and_respond(&batch, std::mem::take(&mut responders))?;
                batch.clear();
                bytes = 0;
            }
        }

        if batch.is_empty() {
            return Ok(());
        }

        self.make_room().await?;
        self.apply_and_respond(&batch, responders)
    }

    async fn try_create_snapshot_builder(&mut self, _force: bool) -> Option<SnapshotBuilder> {
        Some(self.get_snapshot_builder().await)
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotBuilder {
        SnapshotBuilder {
            machine: self.clone(),
            applied: self.applied().clone(),
            view: Some(self.view()),
        }
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: SnapshotData,
    ) -> io::Result<()> {
        let machine = self.clone();
        let meta = meta.clone();
        self.0.loading.store(true, Ordering::Release);
        let installed = run_blocking(move || machine.install(&meta, snapshot)).await;
        self.0.loading.store(false, Ordering::Release);
        installed
    }

    async fn get_current_snapshot(
        &mut self,
    ) -> io::Result<Option<openraft::alias::SnapshotOf<Types, SnapshotData>>> {
        if !self.0.snapshotted.load(Ordering::Acquire) {
            return Ok(None);
        }
        // This never runs concurrently with `apply`, so the view matches the applied position
        // exactly. It may be newer than the snapshot that openraft knows of, which only helps the
        // follower.
        let view = self.view();
        Ok(Some(Snapshot {
            meta: self.applied().meta(),
            snapshot: SnapshotData::View(view),
        }))
    }
}

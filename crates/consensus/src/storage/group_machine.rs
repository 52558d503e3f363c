//! openraft's state machine over one group's record store.
//!
//! A batch of entries is one transaction without a sync; the write-ahead log makes it durable. The
//! applied index, the membership and the log time are a row of the same transaction, in the table
//! [`APPLIED_TABLE`]. A snapshot is a view of the store: openraft's own snapshots (which let the log be
//! purged) only make the store durable, and a file is written when a follower needs one.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use bailiwick_storage::{
    Disk, PIECE_ROWS, RecordStore, RecordStoreOptions, SnapshotReader, StoreView,
};
use bailiwick_types::Timestamp;
use bailiwick_types::store::{ReadStore, StoreError, Table, WriteStore};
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
use crate::consistency::running_digest::RunningDigest;
use crate::locks::lock;
use crate::measure::Recorders;
use crate::options::Fatal;
use crate::raft::{
    Entry, LogId, Outcome, SnapshotMeta, StoredMembership, Types, decode, encode, index_of,
    record_length,
};
use crate::state_machine::StateMachine;
use crate::storage::snapshot_receivers::SnapshotReceivers;

/// The table of this crate in every group's record store; the state machines name theirs from 0 up.
pub(crate) const APPLIED_TABLE: Table = Table::new(u16::MAX);
pub(crate) const APPLIED_KEY: &[u8] = b"applied";
/// Version of the row under [`APPLIED_KEY`], and with it of all rows of the store: a change of any
/// row's form is a new version, and an unknown one does not open.
const APPLIED_VERSION: u8 = 1;
/// Most entries of one transaction.
const BATCH_ENTRIES: usize = 1024;
/// Most bytes of commands of one transaction: four full blocks.
const BATCH_BYTES: usize = 4 << 20;
/// Most entries that are applied without another thread: the decisions, or the releases, of both committees.
const FEW_ENTRIES: usize = 16;

/// Largest file that is written anew while the group works: about a second's worth of copying.
const REWRITTEN_BYTES: u64 = 256 << 20;

/// What the store has applied; a row of the same transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Applied {
    version: u8,
    pub(crate) last: Option<LogId>,
    pub(crate) membership: StoredMembership,
    pub(crate) log_time: Timestamp,
}

impl Default for Applied {
    fn default() -> Self {
        Self {
            version: APPLIED_VERSION,
            last: None,
            membership: StoredMembership::default(),
            log_time: Timestamp::default(),
        }
    }
}

impl Applied {
    /// What a store says; the default for a blank one.
    pub(crate) fn of(view: &dyn ReadStore) -> io::Result<Self> {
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

    /// Index of the first entry that is not applied.
    pub(crate) fn next_index(&self) -> u64 {
        self.last.map_or(0, |last| last.index + 1)
    }

    pub(crate) fn meta(&self) -> SnapshotMeta {
        SnapshotMeta {
            last_log_id: self.last,
            last_membership: self.membership.clone(),
        }
    }
}

/// A snapshot under way between openraft and the network or the store.
pub(crate) enum SnapshotData {
    /// A consistent view of this node's store.
    View(StoreView),
    /// A received and checked file on this node's disk.
    File(String),
}

/// What opens a group's record store.
pub(crate) struct MachineOptions {
    pub(crate) disk: Arc<dyn Disk>,
    /// The group's directory on the disk.
    pub(crate) directory: String,
    pub(crate) store: RecordStoreOptions,
    pub(crate) machine: Arc<dyn StateMachine>,
    pub(crate) fatal: Fatal,
    /// Raised with every applied stamp.
    pub(crate) last_stamp: Arc<AtomicU64>,
    /// Bytes of commands after which the store is made durable.
    pub(crate) checkpoint_bytes: u64,
}

struct Inner {
    options: MachineOptions,
    store: RecordStore,
    applied: Mutex<Applied>,
    applied_index: watch::Sender<u64>,
    /// Index of the first entry that a power cut may take from the store.
    durable_before: AtomicU64,
    /// Bytes of entries applied since the last checkpoint.
    bytes_since: AtomicU64,
    /// Bytes of entries applied since the start.
    bytes: AtomicU64,
    checkpointing: Mutex<Instant>,
    /// Whether openraft may ask for a snapshot: one was built or installed.
    snapshotted: AtomicBool,
    /// Whether a snapshot is being loaded.
    loading: AtomicBool,
    recorders: Recorders,
    checks: Checks,
    receivers: SnapshotReceivers,
}

/// One group's record store with the state machine that writes it. A clone is the same one.
#[derive(Clone)]
pub(crate) struct GroupMachine(Arc<Inner>);

impl GroupMachine {
    /// Whether anybody else has this machine, or a view of its store.
    pub(crate) fn is_shared(&self) -> bool {
        Arc::strong_count(&self.0) > 1 || self.0.store.is_shared()
    }

    /// Opens the store. Blocks.
    pub(crate) fn open(options: MachineOptions) -> io::Result<Self> {
        options.disk.create_directory(&options.directory)?;
        let path = format!("{}/records.redb", options.directory);
        let store =
            RecordStore::open(&options.disk, &path, &options.store).map_err(io::Error::other)?;
        let view = store.read();
        let applied = Applied::of(&view)?;
        let index = index_of(applied.last);
        let before = applied.next_index();
        let checks = Checks::of(&view, before)?;
        drop(view);
        options
            .last_stamp
            .fetch_max(applied.log_time.micros(), Ordering::Relaxed);
        Ok(Self(Arc::new(Inner {
            options,
            store,
            applied: Mutex::new(applied),
            applied_index: watch::Sender::new(index),
            durable_before: AtomicU64::new(before),
            bytes_since: AtomicU64::new(0),
            bytes: AtomicU64::new(0),
            checkpointing: Mutex::new(Instant::now()),
            snapshotted: AtomicBool::new(false),
            loading: AtomicBool::new(false),
            recorders: Recorders::default(),
            checks,
            receivers: SnapshotReceivers::default(),
        })))
    }

    fn applied(&self) -> MutexGuard<'_, Applied> {
        lock(&self.0.applied)
    }

    /// Index of the last applied entry; 0 for none.
    pub(crate) fn applied_index(&self) -> u64 {
        *self.0.applied_index.borrow()
    }

    /// Whether the store has anything of the group.
    pub(crate) fn has_applied(&self) -> bool {
        self.applied().last.is_some()
    }

    /// Whether a snapshot is being loaded.
    pub(crate) fn is_loading(&self) -> bool {
        self.0.loading.load(Ordering::Acquire)
    }

    pub(crate) fn watch_applied(&self) -> watch::Receiver<u64> {
        self.0.applied_index.subscribe()
    }

    /// Bytes of entries applied since the start.
    pub(crate) fn applied_bytes(&self) -> u64 {
        self.0.bytes.load(Ordering::Relaxed)
    }

    /// What the group measures of itself.
    pub(crate) fn recorders(&self) -> &Recorders {
        &self.0.recorders
    }

    /// How the replica is compared with others.
    pub(crate) fn checks(&self) -> &Checks {
        &self.0.checks
    }

    /// Who gets snapshots from this node.
    pub(crate) fn snapshot_receivers(&self) -> &SnapshotReceivers {
        &self.0.receivers
    }

    /// The store, for rows beside those of applied entries.
    pub(crate) fn store(&self) -> &RecordStore {
        &self.0.store
    }

    /// Removes what snapshots left behind when the process ended. Blocks.
    pub(crate) fn remove_leftovers(&self) -> io::Result<()> {
        for name in self.disk().list(&self.0.options.directory)? {
            if name.contains(".snapshot") {
                self.disk().remove(&self.path(&name))?;
            }
        }
        Ok(())
    }

    /// The stamp of the last applied command.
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

    /// A path in the group's directory.
    pub(crate) fn path(&self, name: &str) -> String {
        format!("{}/{name}", self.0.options.directory)
    }

    /// Reports a failed disk and turns the failure into openraft's.
    fn failed(&self, error: &StoreError) -> io::Error {
        let text = error.to_string();
        (self.0.options.fatal)(&text);
        io::Error::other(text)
    }

    /// Makes everything applied so far durable. Blocks.
    pub(crate) fn checkpoint(&self) -> io::Result<()> {
        let wanted = self.applied().next_index();
        // One at a time. Whoever waited for another finds the work done, though more was applied meanwhile.
        let mut last = lock(&self.0.checkpointing);
        if self.0.durable_before.load(Ordering::Acquire) >= wanted {
            return Ok(());
        }
        let before = self.applied().next_index();
        self.0.bytes_since.store(0, Ordering::Relaxed);
        let splits = self.0.options.machine.splits_tables(&self.view());
        if splits.map_err(|error| self.failed(&error))? {
            self.0.store.split_tables(PIECE_ROWS);
        }
        self.0
            .store
            .checkpoint()
            .map_err(|error| self.failed(&error))?;
        self.0.durable_before.fetch_max(before, Ordering::AcqRel);
        *last = Instant::now();
        Ok(())
    }

    /// Leaves nothing in the store's file of what was deleted, when the file is small enough for it to be
    /// quick, and for half of the disk's free bytes; false for a larger one, whose unused pages are
    /// overwritten as they are used again. Blocks.
    pub(crate) fn rewrite(&self, free: u64) -> io::Result<bool> {
        self.checkpoint()?;
        if self.store_bytes() > REWRITTEN_BYTES.min(free / 2) {
            return Ok(false);
        }
        self.0.store.rewrite().map_err(io::Error::other)?;
        Ok(true)
    }

    /// Whether enough was applied, or long enough ago, to make it durable.
    pub(crate) fn checkpoint_due(&self, period: Duration) -> bool {
        let changed = self.0.durable_before.load(Ordering::Acquire) < self.applied().next_index();
        let full = self.0.bytes_since.load(Ordering::Relaxed) >= self.0.options.checkpoint_bytes;
        // Held means that a checkpoint runs right now.
        let old = self
            .0
            .checkpointing
            .try_lock()
            .is_ok_and(|last| last.elapsed() >= period);
        changed && (full || old)
    }

    /// Makes sure that the store survives a power cut with everything up to an index.
    pub(crate) async fn ensure_durable(&self, index: u64) -> io::Result<()> {
        if self.0.durable_before.load(Ordering::Acquire) <= index {
            let machine = self.clone();
            blocking(move || machine.checkpoint()).await?;
        }
        if self.0.durable_before.load(Ordering::Acquire) <= index {
            return Err(io::Error::other(
                "the log cannot be purged ahead of the record store",
            ));
        }
        Ok(())
    }

    /// Applies entries in one transaction. Blocks.
    fn apply_batch(&self, entries: &[Entry]) -> io::Result<Vec<Outcome>> {
        let begun = Instant::now();
        let mut applied = self.applied().clone();
        let digest = self.0.checks.running();
        let machine = &self.0.options.machine;
        let mut bytes = 0;
        let result = self.0.store.write(|store| {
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
                outcomes.push(digest.apply_with(store, entry, |store| {
                    apply_entry(&mut applied, machine.as_ref(), store, entry)
                })?);
            }
            let row = encode(&applied).map_err(|error| StoreError(error.to_string()))?;
            planted!(RepeatedApply => {
                let row = encode(&*self.applied()).map_err(|error| StoreError(error.to_string()))?;
                store.put(APPLIED_TABLE, APPLIED_KEY, &row)?;
                return Ok((outcomes, digest));
            });
            store.put(APPLIED_TABLE, APPLIED_KEY, &row)?;
            digest.save(store)?;
            Ok((outcomes, digest))
        });
        let (outcomes, digest) = result.map_err(|error| self.failed(&error))?;
        self.0
            .bytes_since
            .fetch_add(bytes as u64, Ordering::Relaxed);
        self.0.bytes.fetch_add(bytes as u64, Ordering::Relaxed);
        self.0.checks.set_running(Some(digest));
        self.set_applied(applied);
        self.hand_over_view();
        self.0.recorders.apply.record(begun.elapsed());
        Ok(outcomes)
    }

    fn set_applied(&self, applied: Applied) {
        let index = index_of(applied.last);
        self.0
            .options
            .last_stamp
            .fetch_max(applied.log_time.micros(), Ordering::Relaxed);
        *self.applied() = applied;
        self.0.applied_index.send_replace(index);
    }

    /// Whether a batch takes less time than another thread to wake up: a few brief commands, and no store that is about
    /// to be full, when a write waits for the disk.
    fn is_brief(&self, entries: &[Entry]) -> bool {
        let options = &self.0.options;
        let is_brief = |entry: &Entry| match &entry.payload {
            EntryPayload::Blank | EntryPayload::Membership(_) => true,
            EntryPayload::Normal(proposal) => options.machine.is_brief(&proposal.command),
        };
        entries.len() <= FEW_ENTRIES
            && self.0.bytes_since.load(Ordering::Relaxed) < options.checkpoint_bytes
            && entries.iter().all(is_brief)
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
        Ok(())
    }

    /// Replaces the store by a snapshot. Blocks.
    fn install(&self, meta: &SnapshotMeta, data: SnapshotData) -> io::Result<()> {
        let disk = self.disk().as_ref();
        let path = match data {
            SnapshotData::File(path) => path,
            SnapshotData::View(view) => {
                let path = self.path("copied.snapshot");
                write_content(disk, &path, &encode(meta)?, &view)?;
                path
            }
        };
        let reader = SnapshotReader::open(disk, &path).map_err(io::Error::other)?;
        if decode::<SnapshotMeta>(reader.metadata())? != *meta {
            return Err(crate::raft::malformed(
                "the snapshot's log position differs from the announced one",
            ));
        }
        reader.load_into(&self.0.store).map_err(|error| {
            (self.0.options.fatal)(&error.to_string());
            io::Error::other(error)
        })?;
        let applied = Applied::of(&self.view())?;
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
        // It is in the store now; a leftover is removed at the next start.
        let _ = disk.remove(&path);
        Ok(())
    }
}

pub(crate) fn apply_entry(
    applied: &mut Applied,
    machine: &dyn StateMachine,
    store: &mut dyn WriteStore,
    entry: &Entry,
) -> Result<Outcome, StoreError> {
    match &entry.payload {
        EntryPayload::Blank => Ok(Outcome::default()),
        EntryPayload::Membership(membership) => {
            applied.membership = StoredMembership::new(Some(entry.log_id), membership.clone());
            Ok(Outcome::default())
        }
        EntryPayload::Normal(proposal) => {
            // Two proposals under way may reach the log in the other order than they were stamped.
            applied.log_time = applied.log_time.max(proposal.stamp);
            let outcome = machine.apply(store, applied.log_time, &proposal.command)?;
            Ok(Outcome(Bytes::from(outcome)))
        }
    }
}

/// Whether this runtime has one thread for everything, as that of a simulation, in which all that happens has an order.
fn has_one_thread() -> bool {
    Handle::current().runtime_flavor() == RuntimeFlavor::CurrentThread
}

/// Runs what blocks off the async workers; on the only thread there is if others cannot go on anyway.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    if has_one_thread() {
        // Whoever is ready goes first, as beside another thread.
        tokio::task::yield_now().await;
        return work();
    }
    tokio::task::spawn_blocking(work)
        .await
        .map_err(io::Error::other)?
}

/// Applies commands on this thread. Unless that is brief, another one goes on with this worker's other tasks.
fn in_place<T>(is_brief: bool, work: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
    let work = AssertUnwindSafe(|| match is_brief || has_one_thread() {
        true => work(),
        false => tokio::task::block_in_place(work),
    });
    // openraft has to hear of a failure, and would not of its own task's panic.
    catch_unwind(work).unwrap_or_else(|_| Err(io::Error::other("the state machine panicked")))
}

/// Makes the store durable up to where it stood when it was asked for.
pub(crate) struct SnapshotBuilder {
    machine: GroupMachine,
    applied: Applied,
    view: Option<StoreView>,
}

impl RaftSnapshotBuilder<Types> for SnapshotBuilder {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(
        &mut self,
    ) -> io::Result<openraft::alias::SnapshotOf<Types, SnapshotData>> {
        let machine = self.machine.clone();
        blocking(move || {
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
        Ok((applied.last, applied.membership.clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = Result<EntryResponder<Types>, io::Error>> + Unpin + OptionalSend,
    {
        let (mut batch, mut responders, mut bytes) = (Vec::new(), Vec::new(), 0);
        while let Some(next) = entries.next().await {
            let (entry, responder) = next?;
            bytes += record_length(&entry);
            let stops = self.0.checks.stops_at(entry.log_id.index);
            batch.push(entry);
            responders.push(responder);
            if batch.len() >= BATCH_ENTRIES || bytes >= BATCH_BYTES || stops {
                self.apply_and_respond(&batch, std::mem::take(&mut responders))?;
                batch.clear();
                bytes = 0;
            }
        }
        if batch.is_empty() {
            return Ok(());
        }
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
        let (machine, meta) = (self.clone(), meta.clone());
        self.0.loading.store(true, Ordering::Release);
        let installed = blocking(move || machine.install(&meta, snapshot)).await;
        self.0.loading.store(false, Ordering::Release);
        installed
    }

    async fn get_current_snapshot(
        &mut self,
    ) -> io::Result<Option<openraft::alias::SnapshotOf<Types, SnapshotData>>> {
        if !self.0.snapshotted.load(Ordering::Acquire) {
            return Ok(None);
        }
        // Called in turn with `apply`, so that the view is of exactly what was applied. It may be
        // newer than the snapshot that openraft knows of, which serves a follower all the better.
        let view = self.view();
        Ok(Some(Snapshot {
            meta: self.applied().meta(),
            snapshot: SnapshotData::View(view),
        }))
    }
}

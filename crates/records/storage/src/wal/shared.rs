//! The write-ahead log's in-memory state as callers see it, and the queue to the writer thread.
//!
//! Every call updates this state and joins the queue under one lock, so the writer puts changes on
//! disk in the order in which callers see them. Payloads stay in memory until they are on disk, and
//! afterwards for as long as the cache has room.

use std::collections::{BTreeMap, VecDeque};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread::ThreadId;
use std::time::Instant;

use bailiwick_locks::lock;
use bailiwick_types::GroupId;
use bytes::Bytes;
use tokio::sync::Notify;

use super::durable::{DurableRecords, Location};
use super::error::WalError;
use super::format::{Kind, RECORD_HEADER_BYTES};
use super::statistics::WalStatistics;
use super::{Completion, GroupState};
use crate::disk::DiskFile;

/// The maximum number of bytes queued for the writer: 64 batches of 4 MiB. Above it, callers block.
pub(super) const MAXIMUM_QUEUED_BYTES: usize = 256 << 20;

/// A record that is queued to be written.
pub(super) struct PendingRecord {
    pub(super) group: GroupId,
    pub(super) kind: Kind,
    pub(super) index: u64,
    pub(super) payload: Bytes,
    /// A unique number that distinguishes an entry from a later one with the same index.
    pub(super) serial: u64,
    /// The previous location of an entry that is being copied out of an old segment file, so that
    /// the file can be deleted.
    pub(super) moved_from: Option<Location>,
}

impl PendingRecord {
    pub(super) fn new(group: GroupId, kind: Kind, index: u64, payload: Bytes) -> Self {
        Self {
            group,
            kind,
            index,
            payload,
            serial: 0,
            moved_from: None,
        }
    }
}

/// The records that one call has queued, and its completion callback.
#[derive(Default)]
pub(super) struct Command {
    pub(super) records: Vec<PendingRecord>,
    pub(super) on_done: Option<Completion>,
}

impl Command {
    /// Calls the completion callback. A panic in it is caught, so that the other callers are still
    /// notified.
    pub(super) fn complete(self, result: Result<(), WalError>) {
        let Some(on_done) = self.on_done else { return };
        if catch_unwind(AssertUnwindSafe(|| on_done(result))).is_err() {
            tracing::error!("a callback of the write-ahead log panicked");
        }
    }

    pub(super) fn encoded_bytes(&self) -> usize {
        self.records
            .iter()
            .map(|record| record.payload.len())
            .map(|length| RECORD_HEADER_BYTES + length)
            .sum()
    }
}

/// One log entry in the in-memory state. The default stands for one that a salvaged log has lost.
#[derive(Default)]
pub(super) struct Slot {
    pub(super) serial: u64,
    /// The payload, which is in memory until it is on disk, and afterwards while it is cached.
    pub(super) payload: Option<Bytes>,
    pub(super) payload_bytes: usize,
    /// The entry's location on disk, once its batch is synced.
    pub(super) location: Option<Location>,
}

/// One group's log in the in-memory state, including changes that are not yet on disk.
#[derive(Default)]
pub(super) struct Group {
    /// The Raft log index of the group's first entry.
    pub(super) first: u64,
    pub(super) slots: VecDeque<Slot>,
    pub(super) purged: Option<(u64, Bytes)>,
    pub(super) vote: Option<Bytes>,
    pub(super) committed: Option<Bytes>,
}

impl Group {
    pub(super) fn slot(&self, index: u64) -> Option<&Slot> {
        let index = index.checked_sub(self.first)?;
        self.slots.get(usize::try_from(index).ok()?)
    }

    pub(super) fn slot_mut(&mut self, index: u64) -> Option<&mut Slot> {
        let index = index.checked_sub(self.first)?;
        self.slots.get_mut(usize::try_from(index).ok()?)
    }

    /// Returns the index after the last entry.
    pub(super) fn end_index(&self) -> u64 {
        self.first.saturating_add(self.slots.len() as u64)
    }

    /// Returns the index that the next appended entry must have, or `None` if any index is allowed.
    pub(super) fn next_index(&self) -> Option<u64> {
        if self.slots.is_empty() {
            self.purged.as_ref().map(|(upto, _)| upto.saturating_add(1))
        } else {
            Some(self.end_index())
        }
    }

    /// Drops the entries from `index` on.
    pub(super) fn truncate_from(&mut self, index: u64) {
        let kept_entries = index.saturating_sub(self.first);
        self.slots
            .truncate(usize::try_from(kept_entries).unwrap_or(usize::MAX));
    }

    /// Drops the entries up to and including `upto`.
    pub(super) fn purge(&mut self, upto: u64) {
        while self.first <= upto && self.slots.pop_front().is_some() {
            self.first += 1;
        }
    }

    pub(super) fn state(&self) -> GroupState {
        let holds = !self.slots.is_empty();
        GroupState {
            first: holds.then_some(self.first),
            last: holds.then(|| self.end_index() - 1),
            purged: self.purged.clone(),
            vote: self.vote.clone(),
            committed: self.committed.clone(),
        }
    }
}

/// Tracks the payloads that are kept in memory after being written, oldest first.
#[derive(Default)]
pub(super) struct Cache {
    limit: usize,
    bytes: usize,
    order: VecDeque<(GroupId, u64, u64, usize)>,
}

/// The log's mutable state, which one lock protects.
#[derive(Default)]
pub(super) struct State {
    pub(super) groups: BTreeMap<GroupId, Group>,
    pub(super) queue: VecDeque<Command>,
    pub(super) queued_bytes: usize,
    /// Commit positions that are waiting to be written with the next batch.
    pub(super) committed: BTreeMap<GroupId, Bytes>,
    /// The first failure. Once it is set, the log stays closed.
    pub(super) failed: Option<WalError>,
    pub(super) closing: bool,
    /// The time at which the disk was given the batch that it has not synced yet.
    pub(super) writing_since: Option<Instant>,
    /// Whether the writer thread is waiting for work. Waking it is a system call even if it is not.
    is_writer_asleep: bool,
    pub(super) next_serial: u64,
    pub(super) cache: Cache,
    pub(super) segments: BTreeMap<u64, Arc<dyn DiskFile>>,
    pub(super) statistics: WalStatistics,
}

/// The log's state, and the signals with which callers and the writer wait for each other.
pub(super) struct SharedState {
    state: Mutex<State>,
    /// Wakes the writer thread when there is work.
    work: Condvar,
    /// Wakes a `LogWriter`, which has no thread, when there is work.
    pub(super) queued: Notify,
    /// Wakes callers that are waiting for room in the queue.
    space: Condvar,
    pub(super) writer: OnceLock<ThreadId>,
}

impl SharedState {
    pub(super) fn new(
        durable: &DurableRecords,
        cache_bytes: usize,
        segments: BTreeMap<u64, Arc<dyn DiskFile>>,
    ) -> Self {
        let state = State {
            groups: groups_on_disk(durable),
            next_serial: 1,
            cache: Cache {
                limit: cache_bytes,
                ..Cache::default()
            },
            segments,
            ..State::default()
        };

        Self {
            state: Mutex::new(state),
            work: Condvar::new(),
            queued: Notify::new(),
            space: Condvar::new(),
            writer: OnceLock::new(),
        }
    }

    /// Locks the state, ignoring poisoning. Each change is a single step, so a panic cannot leave
    /// one half done.
    pub(super) fn lock(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// Applies `change` to the state and queues the records that it returns. If it fails, calls
    /// `on_done` with the error at once.
    pub(super) fn submit(
        &self,
        group: GroupId,
        on_done: Completion,
        change: impl FnOnce(&mut State) -> Result<Vec<PendingRecord>, WalError>,
    ) {
        let mut state = self.lock();

        // A callback may submit from the writer thread, which must not wait for itself.
        let is_writer = self.writer.get() == Some(&std::thread::current().id());
        while state.queued_bytes > MAXIMUM_QUEUED_BYTES && state.check_open().is_ok() && !is_writer
        {
            state = self
                .space
                .wait(state)
                .unwrap_or_else(PoisonError::into_inner);
        }

        let records = state.check_open().and_then(|()| {
            let changes = change(&mut state)?;
            let riding = state.take_committed(group);
            Ok(riding.into_iter().chain(changes).collect::<Vec<_>>())
        });
        match records {
            Ok(records) => {
                let command = Command {
                    records,
                    on_done: Some(on_done),
                };
                state.queued_bytes += command.encoded_bytes();
                state.queue.push_back(command);

                let wakes = std::mem::take(&mut state.is_writer_asleep);
                drop(state);
                if wakes {
                    self.work.notify_one();
                }

                self.queued.notify_one();
            }
            Err(error) => {
                drop(state);
                on_done(Err(error));
            }
        }
    }

    /// Takes queued commands up to about `limit` bytes. If the queue is empty, blocks if `wait` is
    /// set and returns an empty batch otherwise. Returns `None` once the log is closing and nothing
    /// is left.
    pub(super) fn next_batch(&self, limit: usize, wait: bool) -> Option<Vec<Command>> {
        let mut state = self.lock();
        while state.queue.is_empty() {
            if state.closing {
                return state
                    .take_final_commit_command()
                    .map(|command| vec![command]);
            }
            if !wait {
                return Some(Vec::new());
            }

            state.is_writer_asleep = true;
            state = self
                .work
                .wait(state)
                .unwrap_or_else(PoisonError::into_inner);
        }

        let was_full = state.queued_bytes > MAXIMUM_QUEUED_BYTES;
        let mut batch = Vec::new();
        let mut bytes = 0;
        while bytes < limit
            && let Some(command) = state.queue.pop_front()
        {
            bytes += command.encoded_bytes();
            batch.push(command);
        }

        state.queued_bytes = state.queued_bytes.saturating_sub(bytes);
        if state.queue.is_empty() {
            batch.extend(state.take_final_commit_command());
        }

        drop(state);
        if was_full {
            self.space.notify_all();
        }

        Some(batch)
    }

    /// Closes the log for good after a failure, and fails all waiting and queued calls with
    /// `error`.
    pub(super) fn fail_permanently(&self, error: &WalError, waiting: Vec<Command>) {
        let mut state = self.lock();
        state.failed.get_or_insert_with(|| error.clone());
        let queued = std::mem::take(&mut state.queue);
        state.queued_bytes = 0;
        drop(state);
        self.space.notify_all();
        for command in waiting.into_iter().chain(queued) {
            command.complete(Err(error.clone()));
        }
    }

    /// Tells the writer to stop once it has written everything that is queued.
    pub(super) fn close(&self) {
        self.lock().closing = true;
        self.work.notify_all();
        self.queued.notify_one();
        self.space.notify_all();
    }
}

impl State {
    pub(super) fn check_open(&self) -> Result<(), WalError> {
        match &self.failed {
            Some(error) => Err(error.clone()),
            None if self.closing => Err(WalError::Closed),
            None => Ok(()),
        }
    }

    fn take_committed(&mut self, group: GroupId) -> Option<PendingRecord> {
        let committed = self.committed.remove(&group)?;
        Some(PendingRecord::new(group, Kind::Committed, 0, committed))
    }

    /// Takes all waiting commit positions as one command. Called only when the queue is empty,
    /// because a position must not reach the disk before the entries that it covers.
    fn take_final_commit_command(&mut self) -> Option<Command> {
        let committed = std::mem::take(&mut self.committed);
        if committed.is_empty() {
            return None;
        }
        let records = committed
            .into_iter()
            .map(|(group, committed)| PendingRecord::new(group, Kind::Committed, 0, committed))
            .collect();
        Some(Command {
            records,
            on_done: None,
        })
    }

    /// Records an entry's location on disk, and hands its payload over to the cache.
    pub(super) fn entry_is_on_disk(&mut self, entry: &PendingRecord, location: Location) {
        let Some(slot) = self
            .groups
            .get_mut(&entry.group)
            .and_then(|group| group.slot_mut(entry.index))
        else {
            return;
        };

        if let Some(old) = entry.moved_from {
            if slot.location == Some(old) {
                slot.location = Some(location);
            }
        } else if slot.serial == entry.serial {
            slot.location = Some(location);
            let bytes = slot.payload_bytes;
            let cache_entry = (entry.group, entry.index, entry.serial, bytes);
            self.cache.order.push_back(cache_entry);
            self.cache.bytes += bytes;
            self.shrink_cache();
        }
    }

    fn shrink_cache(&mut self) {
        while self.cache.bytes > self.cache.limit
            && let Some((group, index, serial, bytes)) = self.cache.order.pop_front()
        {
            self.cache.bytes -= bytes;
            let group = self.groups.get_mut(&group);
            if let Some(slot) = group.and_then(|group| group.slot_mut(index))
                && slot.serial == serial
            {
                slot.payload = None;
            }
        }
    }
}

/// Builds the in-memory state of all groups from the result of recovery.
fn groups_on_disk(durable: &DurableRecords) -> BTreeMap<GroupId, Group> {
    let mut groups = BTreeMap::new();
    for (id, on_disk) in &durable.groups {
        let first = on_disk.entries.keys().next().copied().unwrap_or(0);
        let end = on_disk
            .entries
            .keys()
            .next_back()
            .map_or(0, |last| last + 1);
        let slots = (first..end).map(|index| match on_disk.entries.get(&index) {
            Some(location) => Slot {
                payload_bytes: (location.length as usize).saturating_sub(RECORD_HEADER_BYTES),
                location: Some(*location),
                ..Slot::default()
            },
            None => Slot::default(),
        });

        let group = Group {
            first,
            slots: slots.collect(),
            purged: on_disk
                .purged
                .as_ref()
                .map(|(upto, marker, _)| (*upto, marker.clone())),
            vote: on_disk.vote.as_ref().map(|(vote, _)| vote.clone()),
            committed: on_disk
                .committed
                .as_ref()
                .map(|(committed, _)| committed.clone()),
        };
        groups.insert(*id, group);
    }

    groups
}

//! The node's write-ahead log, shared by all its Raft groups.
//!
//! One thread takes everything that the groups have queued, writes it with one write and one
//! `fdatasync`, and then notifies all callers. The next batch accumulates during the sync, and a
//! busy log waits 150 µs for more. Votes, truncations and purges are synced like entries. The log
//! knows nothing about Raft terms or the meaning of payloads.
//!
//! A call's effect is visible to readers at once, and its `done` callback reports when it is on
//! disk. After the first disk failure, every call fails with that error and the process should end.
//! `wal/format.rs` describes the format, `wal/recovery.rs` the handling of torn writes, and
//! `wal/end_mark.rs` how the loss of synced writes is noticed.

mod durable;
mod end_mark;
mod error;
mod format;
mod inspect;
mod recovery;
mod repair;
mod salvage;
mod shared;
mod statistics;
mod stepwise;
mod writer;

use std::fmt;
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;

use crate::disk::{Disk, DiskFile};
use durable::Location;
use end_mark::EndMark;
use format::Kind;
use recovery::RecoveredLog;
use shared::{PendingRecord, SharedState, Slot, State};
use writer::Writer;

pub use end_mark::LogEnd;
pub use error::{Damage, WalError};
pub use format::MAXIMUM_PAYLOAD_BYTES;
pub use inspect::{SegmentContents, inspect_entries};
pub use repair::{SET_ASIDE, set_aside_files};
pub use statistics::{SYNC_LATENCY_BOUNDS_US, WalStatistics};
pub use stepwise::{LogWriter, WrittenBatch};

/// A group id that no real group has. Removing a group rewrites the write-ahead log, so removing
/// this one erases purged entries from disk and nothing else.
const NO_GROUP: GroupId = GroupId(u32::MAX);

/// A callback that is called once, when a write is durable or has failed. It runs on the log's
/// thread, or on the caller's if the call is refused. It must not block, because all of the node's
/// writes wait for it.
pub type Completion = Box<dyn FnOnce(Result<(), WalError>) + Send>;

/// The location and size limits of a write-ahead log.
#[derive(Clone, Debug)]
pub struct WalOptions {
    /// The node that owns the log. Segment files of another node are refused.
    pub node: NodeId,
    /// The directory for the segment files, which is created if needed.
    pub directory: String,
    /// The size in bytes at which a new segment file is started. A single larger batch makes a
    /// larger segment.
    pub segment_bytes: u64,
    /// The number of payload bytes kept in memory after they are on disk, for replication.
    pub cache_bytes: usize,
    /// The total size in bytes of the segment files above which entries that are still needed are
    /// copied from old segments to the newest, so that the old ones can be deleted. This happens
    /// only if at most half of all bytes are still needed.
    pub retained_bytes: u64,
    /// The number of zeros that are written after a small batch that makes the file grow. The next
    /// batches overwrite them, and their syncs take half as long because the file's size is
    /// unchanged.
    pub reserve_bytes: u64,
}

impl WalOptions {
    /// Returns the defaults: 16 MiB segments in `wal`, an 8 MiB cache, copying forward above
    /// 32 MiB, and a reserve of 1 MiB.
    pub fn new(node: NodeId) -> Self {
        Self {
            node,
            directory: "wal".to_owned(),
            segment_bytes: 16 << 20,
            cache_bytes: 8 << 20,
            retained_bytes: 32 << 20,
            reserve_bytes: 1 << 20,
        }
    }
}

/// One entry of a group's log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogRecord {
    /// The entry's index, which is one more than the previous entry's.
    pub index: u64,
    /// The entry's content, at most [`MAXIMUM_PAYLOAD_BYTES`] long.
    pub payload: Bytes,
}

/// A summary of one group's entries and metadata in the write-ahead log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupState {
    /// The index of the first entry; `None` when there is none.
    pub first: Option<u64>,
    /// The index of the last entry; `None` when there is none.
    pub last: Option<u64>,
    /// The last purged index, with the marker that the caller supplied for that purge.
    pub purged: Option<(u64, Bytes)>,
    /// The vote that was saved last.
    pub vote: Option<Bytes>,
    /// The most recently saved commit position. After a crash it may be an older one.
    pub committed: Option<Bytes>,
}

/// A handle to a node's write-ahead log. Clones share the same log, which closes when the last
/// handle is dropped.
#[derive(Clone)]
pub struct Wal {
    owner: Arc<ThreadOwner>,
}

impl fmt::Debug for Wal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Wal")
    }
}

impl Wal {
    /// Opens or creates a node's log, and starts its writer thread. Blocks while it reads all
    /// segments.
    ///
    /// # Errors
    /// Returns [`WalError::Damaged`], [`WalError::MissingSegment`], [`WalError::WrongNode`] or
    /// [`WalError::UnsupportedVersion`], naming the file, if the node must not start with this log.
    /// Returns [`WalError::Io`] if the disk fails.
    pub fn open(disk: Arc<dyn Disk>, options: WalOptions) -> Result<Self, WalError> {
        let recovered = recovery::recover(&*disk, &options)?;
        let (writer, owner) = Self::resume(disk, options, recovered)?;
        Self::with_thread(writer, owner)
    }

    /// Works like [`Wal::open`] for a damaged log. It keeps all sound records, and writes them
    /// anew. The groups' logs may then have gaps, and [`set_aside_files`] lists a file.
    ///
    /// # Errors
    /// As [`Wal::open`], except for damage.
    pub fn salvage(disk: Arc<dyn Disk>, options: WalOptions) -> Result<Self, WalError> {
        let recovered = salvage::salvage(&*disk, &options)?;
        let (writer, owner) = Self::resume(disk, options, recovered)?;
        Self::with_thread(writer, owner)
    }

    fn with_thread(writer: Writer, mut owner: ThreadOwner) -> Result<Self, WalError> {
        let for_thread = Arc::clone(&owner.shared);
        let thread = std::thread::Builder::new()
            .name("wal".to_owned())
            .spawn(move || writer.run(&for_thread))
            .map_err(|error| WalError::io("starting the thread for", &owner.directory, error))?;
        // This cannot fail, because the log has only this one thread.
        let _ = owner.shared.writer.set(thread.thread().id());
        owner.thread = Mutex::new(Some(thread));
        let owner = Arc::new(owner);
        Ok(Self { owner })
    }

    /// Opens the log without a thread: nothing reaches the disk until the [`LogWriter`] is told to
    /// write.
    ///
    /// # Errors
    /// As [`Wal::open`].
    pub fn open_stepwise(
        disk: Arc<dyn Disk>,
        options: WalOptions,
    ) -> Result<(Self, LogWriter), WalError> {
        let recovered = recovery::recover(&*disk, &options)?;
        let (writer, owner) = Self::resume(disk, options, recovered)?;
        Ok(Self::without_thread(writer, owner))
    }

    /// Works like [`Wal::open_stepwise`] for a damaged log.
    ///
    /// # Errors
    /// As [`Wal::salvage`].
    pub fn salvage_stepwise(
        disk: Arc<dyn Disk>,
        options: WalOptions,
    ) -> Result<(Self, LogWriter), WalError> {
        let recovered = salvage::salvage(&*disk, &options)?;
        let (writer, owner) = Self::resume(disk, options, recovered)?;
        Ok(Self::without_thread(writer, owner))
    }

    fn without_thread(writer: Writer, owner: ThreadOwner) -> (Self, LogWriter) {
        let writer = LogWriter::new(writer, Arc::clone(&owner.shared));
        let owner = Arc::new(owner);
        (Self { owner }, writer)
    }

    fn resume(
        disk: Arc<dyn Disk>,
        options: WalOptions,
        recovered: RecoveredLog,
    ) -> Result<(Writer, ThreadOwner), WalError> {
        let is_new = recovered.last_batch == 0;
        let end = recovery::end_of(&recovered.segments);
        let end_mark = Arc::new(EndMark::open(
            &*disk,
            &options,
            end,
            is_new,
            recovered.has_lost_end,
        )?);

        let directory = options.directory.clone();
        let cache_bytes = options.cache_bytes;
        let mut writer = Writer::new(Arc::clone(&disk), options, recovered, Arc::clone(&end_mark));
        let shared = Arc::new(writer.initial_shared_state(cache_bytes));
        writer.prepare(&shared)?;

        let owner = ThreadOwner {
            shared,
            disk,
            directory,
            end_mark,
            thread: Mutex::default(),
        };
        Ok((writer, owner))
    }

    /// Returns a handle to one group's log, which may still be empty.
    pub fn group(&self, group: GroupId) -> GroupLog {
        GroupLog {
            owner: Arc::clone(&self.owner),
            group,
        }
    }

    /// Erases all groups' purged entries from the disk. Like removing a group, this copies all live
    /// records, and other calls wait for it.
    pub fn forget_purged(&self, on_done: Completion) {
        self.group(NO_GROUP).remove(on_done);
    }

    /// Starts writing the commit positions that wait for a later batch, if there are any.
    pub fn flush_commit_positions(&self) {
        let has_waiting = !self.owner.shared.lock().committed.is_empty();
        if has_waiting {
            // A failure closes the log, which the next write reports.
            self.group(NO_GROUP).flush(Box::new(drop));
        }
    }

    /// Returns the groups that have any data in the log, in ascending order.
    pub fn groups(&self) -> Vec<GroupId> {
        self.owner.shared.lock().groups.keys().copied().collect()
    }

    /// Returns the log's counters since it was opened.
    pub fn statistics(&self) -> WalStatistics {
        self.owner.shared.lock().statistics.clone()
    }

    /// Returns how long the disk has taken so far for the batch that is being written, if any.
    pub fn waiting_time(&self) -> Option<Duration> {
        let since = self.owner.shared.lock().writing_since;
        since.map(|since| since.elapsed())
    }

    /// Returns whether a disk failure has closed the log for good, in which case the process should
    /// end.
    pub fn failed(&self) -> bool {
        self.owner.shared.lock().failed.is_some()
    }

    /// Writes everything that is queued, and ends the thread. Later calls fail with
    /// [`WalError::Closed`].
    pub fn close(self) {
        self.owner.close();
    }
}

/// A handle to one group's part of the write-ahead log. Clones share the same log.
#[derive(Clone)]
pub struct GroupLog {
    owner: Arc<ThreadOwner>,
    group: GroupId,
}

impl fmt::Debug for GroupLog {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "GroupLog({})", self.group)
    }
}

impl GroupLog {
    /// Returns the id of the group that this log belongs to.
    pub fn group(&self) -> GroupId {
        self.group
    }

    /// Appends entries, which can be read as soon as this returns. Indexes must be consecutive,
    /// except that a group without entries or a purge marker may start at any index. Blocks while
    /// more than 256 MiB are queued.
    ///
    /// `on_done` gets [`WalError::NotConsecutive`] or [`WalError::TooLarge`] if nothing was
    /// appended. After a disk error, it is unknown which entries are on disk.
    pub fn append(&self, records: Vec<LogRecord>, on_done: Completion) {
        let group = self.group;
        self.submit(on_done, |state| state.append(group, records));
    }

    /// Calls `on_done` once everything that was queued earlier is durable.
    pub fn flush(&self, on_done: Completion) {
        self.submit(on_done, |_| Ok(Vec::new()));
    }

    /// Saves the group's vote.
    pub fn save_vote(&self, vote: Bytes, on_done: Completion) {
        let group = self.group;
        self.submit(on_done, |state| {
            check_length(group, vote.len())?;
            state.groups.entry(group).or_default().vote = Some(vote.clone());
            Ok(vec![PendingRecord::new(group, Kind::Vote, 0, vote)])
        });
    }

    /// Records the group's commit position, without a sync of its own. It is written with a later
    /// batch, never before the entries that were queued earlier. It is ignored if the log has
    /// failed.
    pub fn save_committed(&self, committed: Bytes) {
        let mut state = self.owner.shared.lock();
        if state.check_open().is_ok() && check_length(self.group, committed.len()).is_ok() {
            state.groups.entry(self.group).or_default().committed = Some(committed.clone());
            state.committed.insert(self.group, committed);
        }
    }

    /// Removes the entries after index `last`, or all entries if `last` is `None`.
    pub fn truncate_after(&self, last: Option<u64>, on_done: Completion) {
        let group = self.group;
        let from = last.map_or(0, |last| last.saturating_add(1));
        self.submit(on_done, |state| {
            state.groups.entry(group).or_default().truncate_from(from);
            Ok(vec![PendingRecord::new(
                group,
                Kind::Truncate,
                from,
                Bytes::new(),
            )])
        });
    }

    /// Removes the entries up to and including `upto`, which need not exist. If no entry is left,
    /// the next one must have index `upto + 1`. [`GroupLog::state`] returns `marker` from then on.
    /// A purge below an earlier one changes nothing. The caller must not leave a gap between `upto`
    /// and the first remaining entry.
    pub fn purge(&self, upto: u64, marker: Bytes, on_done: Completion) {
        let group = self.group;
        self.submit(on_done, |state| {
            check_length(group, marker.len())?;
            let log = state.groups.entry(group).or_default();
            if log
                .purged
                .as_ref()
                .is_some_and(|(purged, _)| *purged > upto)
            {
                return Ok(Vec::new());
            }
            log.purge(upto);
            log.purged = Some((upto, marker.clone()));
            Ok(vec![PendingRecord::new(group, Kind::Purge, upto, marker)])
        });
    }

    /// Removes all of the group's data, because it is leaving this node. When `on_done` is called,
    /// no segment contains a byte of it. This copies all other groups' live records, and other
    /// calls wait for it.
    pub fn remove(&self, on_done: Completion) {
        let group = self.group;
        self.submit(on_done, |state| {
            state.groups.remove(&group);
            state.committed.remove(&group);
            Ok(vec![PendingRecord::new(
                group,
                Kind::Remove,
                0,
                Bytes::new(),
            )])
        });
    }

    /// Returns the group's range of entries, vote, commit position and purge marker.
    pub fn state(&self) -> GroupState {
        let state = self.owner.shared.lock();
        let group = state.groups.get(&self.group);
        group.map(|group| group.state()).unwrap_or_default()
    }

    /// Returns the total payload bytes of the entries with indexes in `range`.
    pub fn payload_bytes(&self, range: Range<u64>) -> usize {
        let state = self.owner.shared.lock();
        let Some(group) = state.groups.get(&self.group) else {
            return 0;
        };
        (range.start.max(group.first)..range.end.min(group.end_index()))
            .filter_map(|index| group.slot(index))
            .map(|slot| slot.payload_bytes)
            .sum()
    }

    /// Returns the group's last entry, if it has any.
    ///
    /// # Errors
    /// As [`GroupLog::read`].
    pub fn last_record(&self) -> Result<Option<LogRecord>, WalError> {
        match self.state().last {
            Some(last) => Ok(self.read(last..last.saturating_add(1), 1)?.pop()),
            None => Ok(None),
        }
    }

    /// Returns the entries with indexes in `range`, in order, up to about `max_bytes` of payload
    /// but at least one if there is any. May block, because uncached entries are read from disk.
    ///
    /// # Errors
    /// Returns [`WalError::Io`] if the disk fails, or [`WalError::Damaged`] if the bytes on disk
    /// are not those that were written.
    pub fn read(&self, range: Range<u64>, max_bytes: usize) -> Result<Vec<LogRecord>, WalError> {
        let mut records = Vec::new();
        for (index, source) in self.locate_entries(range, max_bytes) {
            let payload = match source {
                Source::Memory(payload) => payload,
                Source::Disk(file, location) => {
                    let path = segment_path(&self.owner.directory, location.segment);
                    read_entry(&*file, &path, self.group, index, location)?
                }
            };
            records.push(LogRecord { index, payload });
        }
        Ok(records)
    }

    /// Works like [`GroupLog::read`], but never blocks. Returns `None` if one of the entries is not
    /// in memory.
    pub fn read_cached(&self, range: Range<u64>, max_bytes: usize) -> Option<Vec<LogRecord>> {
        self.locate_entries(range, max_bytes)
            .into_iter()
            .map(|(index, source)| match source {
                Source::Memory(payload) => Some(LogRecord { index, payload }),
                Source::Disk(..) => None,
            })
            .collect()
    }

    /// Locates the entries in `range`, in memory or on disk. The returned file handles stay
    /// readable after the lock is released, even if their segments are deleted.
    fn locate_entries(&self, range: Range<u64>, max_bytes: usize) -> Vec<(u64, Source)> {
        let state = self.owner.shared.lock();
        let mut sources = Vec::new();
        let Some(group) = state.groups.get(&self.group) else {
            return sources;
        };

        let mut bytes = 0;
        for index in range.start.max(group.first)..range.end.min(group.end_index()) {
            let Some(slot) = group.slot(index) else { break };
            let source = match (&slot.payload, slot.location) {
                (Some(payload), _) => Source::Memory(payload.clone()),
                (None, Some(location)) => match state.segments.get(&location.segment) {
                    Some(file) => Source::Disk(Arc::clone(file), location),
                    None => break,
                },
                (None, None) => break,
            };

            bytes += slot.payload_bytes;
            if bytes > max_bytes && !sources.is_empty() {
                break;
            }

            sources.push((index, source));
        }

        sources
    }

    fn submit(
        &self,
        on_done: Completion,
        change: impl FnOnce(&mut State) -> Result<Vec<PendingRecord>, WalError>,
    ) {
        self.owner.shared.submit(self.group, on_done, change);
    }
}

/// The location of an entry's payload: in memory, or in a segment file.
enum Source {
    Memory(Bytes),
    Disk(Arc<dyn DiskFile>, Location),
}

impl State {
    /// Appends entries to the in-memory state and returns the records to write, or refuses all of
    /// them.
    fn append(
        &mut self,
        group: GroupId,
        records: Vec<LogRecord>,
    ) -> Result<Vec<PendingRecord>, WalError> {
        let mut next = self.groups.get(&group).and_then(|log| log.next_index());
        for record in &records {
            check_length(group, record.payload.len())?;
            let expected = next.unwrap_or(record.index);
            let index = record.index;
            if index != expected || index == u64::MAX {
                return Err(WalError::NotConsecutive {
                    group,
                    expected,
                    found: index,
                });
            }

            next = Some(index + 1);
        }

        let log = self.groups.entry(group).or_default();
        if let (true, Some(first)) = (log.slots.is_empty(), records.first()) {
            log.first = first.index;
        }

        let mut pending = Vec::with_capacity(records.len());
        for LogRecord { index, payload } in records {
            log.slots.push_back(Slot {
                serial: self.next_serial,
                payload_bytes: payload.len(),
                payload: Some(payload.clone()),
                location: None,
            });

            let mut record = PendingRecord::new(group, Kind::Entry, index, payload);
            record.serial = self.next_serial;
            self.next_serial += 1;
            pending.push(record);
        }

        Ok(pending)
    }
}

/// Owns the writer thread, and ends it when the last handle to the log is dropped.
struct ThreadOwner {
    shared: Arc<SharedState>,
    disk: Arc<dyn Disk>,
    directory: String,
    end_mark: Arc<EndMark>,
    thread: Mutex<Option<JoinHandle<()>>>,
}

impl ThreadOwner {
    fn close(&self) {
        self.shared.close();
        let thread = lock(&self.thread).take();
        // A callback on the writer thread may drop the last handle, and a thread cannot join
        // itself.
        if let Some(thread) = thread
            && thread.thread().id() != std::thread::current().id()
        {
            // If the thread panicked, it has already closed the log and failed all waiting calls.
            let _ = thread.join();
        }
    }
}

impl Drop for ThreadOwner {
    fn drop(&mut self) {
        self.close();
    }
}

fn segment_path(directory: &str, sequence: u64) -> String {
    format!("{directory}/{sequence:016x}.wal")
}

fn check_length(group: GroupId, length: usize) -> Result<(), WalError> {
    if length > MAXIMUM_PAYLOAD_BYTES {
        return Err(WalError::TooLarge {
            group,
            length,
            limit: MAXIMUM_PAYLOAD_BYTES,
        });
    }
    Ok(())
}

/// Reads one entry from a segment, and verifies its checksum, group and index.
fn read_entry(
    file: &dyn DiskFile,
    path: &str,
    group: GroupId,
    index: u64,
    location: Location,
) -> Result<Bytes, WalError> {
    let mut bytes = vec![0; location.length as usize];
    file.read_at(location.offset, &mut bytes)
        .map_err(|error| WalError::io("reading", path, error))?;
    let valid = format::decode_record(&bytes).is_some_and(|record| {
        let is_entry = matches!(record.kind, Kind::Entry | Kind::Moved);
        is_entry && record.group == group && record.index == index
    });
    if !valid {
        return Err(WalError::Damaged {
            file: path.to_owned(),
            offset: location.offset,
            reason: Damage::Record,
        });
    }
    Ok(Bytes::from(bytes).slice(format::RECORD_HEADER_BYTES..))
}

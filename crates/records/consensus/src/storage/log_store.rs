//! Implements openraft's log storage interface on top of one group's part of the node's write-ahead
//! log.
//!
//! The write-ahead log does the ordering and syncing, and this file only translates. A failed sync
//! is reported to the host's fatal hook before openraft learns of it. Acknowledged entries may have
//! been lost, so the process must end and check its log at the next start.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, Range, RangeBounds};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bailiwick_storage::{Completion, GroupLog, LogRecord, WalError};
use futures::Stream;
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::{EntryPayload, OptionalSend};
use tokio::sync::oneshot;

use crate::error::{HostError, with_causes};
use crate::membership::member_id::{next_vote_record, read_vote};
use crate::options::Fatal;
use crate::raft::{Entry, LogId, Types, Vote, decode, encode, entry, malformed, record};
use crate::repair::inquiry::NO_MEMBER;
use crate::storage::group_machine::{GroupMachine, run_blocking};

/// The maximum size in bytes of the entries returned by one read for replication, unless a single
/// entry is larger.
pub(crate) const READ_BYTES: usize = 1 << 20;
/// The maximum size in bytes of one read of entries that are to be applied: a few full blocks.
const APPLY_BYTES: usize = 4 << 20;

/// Starts a write to the write-ahead log, and waits until it is durable.
pub(crate) async fn write_durably(begin: impl FnOnce(Completion)) -> Result<(), HostError> {
    let (sender, receiver) = oneshot::channel();
    begin(Box::new(move |result| {
        // The waiting task may have been cancelled. The write takes effect regardless.
        let _ = sender.send(result);
    }));
    receiver
        .await
        .unwrap_or(Err(WalError::Closed))
        .map_err(HostError::storage)
}

/// One group's Raft log, in the form that openraft uses.
#[derive(Clone)]
pub(crate) struct LogStore {
    log: GroupLog,
    /// The group's record store. Entries may be purged only once they are durable there.
    machine: GroupMachine,
    /// The latest timestamp in the log, from which this node continues log time if it becomes the
    /// leader.
    last_stamp: Arc<AtomicU64>,
    fatal: Fatal,
    /// Whether a purge waits for the record store, and all entries to be applied must exist. It is
    /// off in openraft's test suite, which has no record store and reads past the log's end.
    guarded: bool,
}

impl LogStore {
    pub(crate) fn new(
        log: GroupLog,
        machine: GroupMachine,
        last_stamp: Arc<AtomicU64>,
        fatal: Fatal,
    ) -> Self {
        Self {
            log,
            machine,
            last_stamp,
            fatal,
            guarded: true,
        }
    }

    #[cfg(test)]
    pub(crate) fn unguarded(mut self) -> Self {
        self.guarded = false;
        self
    }

    /// Builds a completion callback that passes a write's result to `then`, and first calls the
    /// fatal hook if the write failed.
    fn done(&self, then: impl FnOnce(io::Result<()>) + Send + 'static) -> Completion {
        let fatal = self.fatal.clone();
        Box::new(move |result: Result<(), WalError>| {
            // A log that was closed cleanly has lost nothing, so that error is not fatal.
            if let Err(error) = &result
                && !matches!(error, WalError::Closed)
            {
                fatal(&format!("write-ahead log: {}", with_causes(error)));
            }
            then(result.map_err(io::Error::other));
        })
    }

    /// Runs a write and waits until it is durable.
    async fn durably(&self, write: impl FnOnce(&GroupLog, Completion)) -> io::Result<()> {
        let (sender, receiver) = oneshot::channel();
        write(
            &self.log,
            self.done(move |result| {
                // The waiting task may have been cancelled. The write takes effect regardless.
                let _ = sender.send(result);
            }),
        );
        receiver
            .await
            .map_err(|_| io::Error::other("the write-ahead log is closed"))?
    }

    /// Reads entries from `range`, up to `max_bytes` in total, but always at least one if there is
    /// any.
    async fn read(&self, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<Entry>> {
        if range.is_empty() {
            return Ok(Vec::new());
        }

        // Reading from the disk must not block an async worker.
        let records = match self.log.read_cached(range.clone(), max_bytes) {
            Some(records) => records,
            None => {
                let log = self.log.clone();
                let read = run_blocking(move || Ok(log.read(range, max_bytes))).await?;
                read.map_err(|error| {
                    // Only the next start can salvage a damaged log.
                    if error.is_damage() {
                        (self.fatal)(&format!("write-ahead log: {}", with_causes(&error)));
                    }
                    io::Error::other(error)
                })?
            }
        };

        records
            .iter()
            .map(|record| entry(&record.payload))
            .collect()
    }

    /// Recomputes `last_stamp` as the latest timestamp among the applied entries and the log
    /// entries after them.
    async fn learn_stamps(&self) -> io::Result<()> {
        let state = self.log.state();
        let start = self.machine.applied_index().max(state.first.unwrap_or(0));
        let mut range = start..state.last.map_or(0, |last| last.saturating_add(1));
        let mut greatest = 0;
        while !range.is_empty() {
            let entries = self.read(range.clone(), APPLY_BYTES).await?;
            let Some(last) = entries.last() else { break };
            range.start = last.log_id.index + 1;

            let stamps = entries.iter().map(|entry| match &entry.payload {
                EntryPayload::Normal(proposal) => proposal.stamp.micros(),
                EntryPayload::Blank | EntryPayload::Membership(_) => 0,
            });
            greatest = stamps.fold(greatest, u64::max);
        }

        // Read the store's log time last, so that an entry applied in the meantime still counts.
        let greatest = greatest.max(self.machine.log_time().micros());
        self.last_stamp.store(greatest, Ordering::Relaxed);
        Ok(())
    }

    fn to_range(range: &impl RangeBounds<u64>) -> Range<u64> {
        let start = match range.start_bound() {
            Bound::Included(start) => *start,
            Bound::Excluded(start) => start.saturating_add(1),
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(end) => end.saturating_add(1),
            Bound::Excluded(end) => *end,
            Bound::Unbounded => u64::MAX,
        };
        start..end
    }

    fn last_purged(&self) -> io::Result<Option<LogId>> {
        match self.log.state().purged {
            Some((_, marker)) => decode(&marker).map(Some),
            None => Ok(None),
        }
    }
}

impl RaftLogReader<Types> for LogStore {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<Entry>> {
        let mut range = Self::to_range(&range);
        let state = self.log.state();
        range.start = range.start.max(state.first.unwrap_or(range.start));
        range.end = range
            .end
            .min(state.last.map_or(0, |last| last.saturating_add(1)));

        // No size limit is needed: openraft calls this only for single entries, and for 64 entries
        // at a restart.
        let mut entries: Vec<Entry> = Vec::new();
        while !range.is_empty() {
            let more = self.read(range.clone(), READ_BYTES).await?;
            let Some(last) = more.last() else { break };
            range.start = last.log_id.index + 1;
            entries.extend(more);
        }

        Ok(entries)
    }

    async fn entries_stream<R>(
        &mut self,
        range: R,
    ) -> impl Stream<Item = io::Result<Entry>> + OptionalSend
    where
        R: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        let mut range = Self::to_range(&range);

        // openraft counts the whole range as applied, so a missing entry must be an error.
        if !self.guarded {
            range.end = range.end.min(
                self.log
                    .state()
                    .last
                    .map_or(0, |last| last.saturating_add(1)),
            );
        }

        let state = (self.clone(), range);
        let chunks = futures::stream::try_unfold(state, |(store, range)| async move {
            if range.is_empty() {
                return Ok(None);
            }

            let entries = store.read(range.clone(), APPLY_BYTES).await?;
            let Some(last) = entries.last() else {
                return Err(malformed("an entry is missing from the log"));
            };

            let rest = last.log_id.index + 1..range.end;
            let entries = futures::stream::iter(entries.into_iter().map(Ok));
            Ok(Some((entries, (store, rest))))
        });
        Box::pin(futures::TryStreamExt::try_flatten(chunks))
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        planted!(ForgottenVote => return Ok(None));
        let vote = self.log.state().vote.map(|record| read_vote(&record));
        Ok(vote.transpose()?.map(|(mut vote, _)| {
            // A crash can interrupt a handover, whose term may get a real leader.
            vote.committed &= vote.leader_id.voted_for != NO_MEMBER;
            vote
        }))
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        self.read(start..end, READ_BYTES).await
    }
}

impl RaftLogStorage<Types> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        let last_purged_log_id = self.last_purged()?;
        let last = self
            .log
            .last_record()
            .map_err(io::Error::other)?
            .map(|record| entry(&record.payload))
            .transpose()?;
        self.learn_stamps().await?;
        Ok(LogState {
            last_purged_log_id,
            last_log_id: last.map(|entry| entry.log_id).or(last_purged_log_id),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let vote = next_vote_record(&self.log.state(), vote)?;
        planted!(UnsyncedVote => {
            self.log.save_vote(vote, Box::new(drop));
            return Ok(());
        });
        self.durably(|log, done| log.save_vote(vote, done)).await
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        // The commit index is written with the next synced batch. If it is lost, a restarted node
        // just applies fewer entries until it hears from a leader.
        self.log.save_committed(encode(&committed)?);
        Ok(())
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        planted!(EagerCommit => return Ok(self.get_log_state().await?.last_log_id));
        let state = self.log.state();
        let hint: Option<LogId> = state.committed.map_or(Ok(None), |hint| decode(&hint))?;
        // openraft applies entries up to the hint at once, but a damaged log may have lost them.
        let end = state.last.or(state.purged.map(|(upto, _)| upto));
        Ok(hint.filter(|hint| Some(hint.index) <= end))
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut records = Vec::new();
        for entry in entries {
            if let EntryPayload::Normal(proposal) = &entry.payload {
                self.last_stamp
                    .fetch_max(proposal.stamp.micros(), Ordering::Relaxed);
            }

            records.push(LogRecord {
                index: entry.log_id.index,
                payload: record(&entry)?,
            });
        }

        self.machine.backlog().add(&records);
        planted!(EarlyAnswer => {
            self.log.append(records, Box::new(drop));
            callback.io_completed(Ok(()));
            return Ok(());
        });
        self.log
            .append(records, self.done(|result| callback.io_completed(result)));

        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let last = last.map(|last| last.index);
        self.durably(|log, done| log.truncate_after(last, done))
            .await?;
        // The timestamps of the truncated entries no longer count towards log time.
        self.learn_stamps().await
    }

    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        planted!(EarlyPurge => self.guarded = false);
        // After a crash the record store is rebuilt from the log, so purge only entries that are
        // durable in the store.
        if self.guarded {
            self.machine.ensure_durable(upto.index).await?;
        }
        let marker = encode(&upto)?;
        self.durably(|log, done| log.purge(upto.index, marker, done))
            .await
    }
}

//! Keeps a replica's most recently applied entries in memory, for incremental backups. The Raft log
//! cannot serve that purpose, because it is purged as soon as all members have applied an entry.
//! Nothing is kept until a caller sets a limit.

use std::collections::VecDeque;
use std::sync::Mutex;
use std::time::Duration;

use bailiwick_types::{GroupId, Timestamp};
use bytes::Bytes;
use futures::future::BoxFuture;
use tokio::time::Instant;

use crate::host::Host;
use crate::locks::lock;
use crate::raft::{Entry, record};

/// The memory that an entry takes in addition to its record.
const ENTRY_OVERHEAD_BYTES: usize = 96;

struct KeptEntry {
    term: u64,
    index: u64,
    applied_at: Instant,
    record: Bytes,
}

/// Applied entries with consecutive indexes.
#[derive(Default)]
struct Window {
    entries: VecDeque<KeptEntry>,
    /// The term and index of the entry before the first one, if it was in this window.
    dropped: Option<(u64, u64)>,
    bytes: usize,
    limit_bytes: usize,
    /// The number of snapshots that the replica had installed when it applied the entries.
    generation: u64,
}

impl Window {
    fn push(&mut self, entry: &Entry) {
        let index = entry.log_id.index;
        let last = self.entries.back().map(|last| last.index);
        let last = last.or(self.dropped.map(|(_, index)| index));
        if last.is_some_and(|last| last + 1 != index) {
            self.clear();
        }
        // An entry that cannot be encoded leaves a gap, which the next one finds.
        let Ok(record) = record(entry) else { return };
        self.bytes += record.len() + ENTRY_OVERHEAD_BYTES;
        self.entries.push_back(KeptEntry {
            term: entry.log_id.leader_id.term,
            index,
            applied_at: Instant::now(),
            record,
        });
        self.trim(|_| false);
    }

    fn clear(&mut self) {
        self.entries.clear();
        self.dropped = None;
        self.bytes = 0;
    }

    /// Drops the oldest entries while the window is too large or `is_unwanted` returns `true`.
    fn trim(&mut self, is_unwanted: impl Fn(&KeptEntry) -> bool) {
        while let Some(first) = self.entries.front()
            && (self.bytes > self.limit_bytes || is_unwanted(first))
        {
            self.bytes -= first.record.len() + ENTRY_OVERHEAD_BYTES;
            self.dropped = Some((first.term, first.index));
            self.entries.pop_front();
        }
    }

    fn has_seen(&self, term: u64, index: u64) -> bool {
        let is_it = |entry: &KeptEntry| (entry.term, entry.index) == (term, index);
        self.dropped == Some((term, index)) || self.entries.iter().any(is_it)
    }

    fn between(&self, after: u64, last: u64) -> Option<Vec<Bytes>> {
        let records: Vec<Bytes> = self
            .entries
            .iter()
            .filter(|entry| after < entry.index && entry.index <= last)
            .map(|entry| entry.record.clone())
            .collect();
        (records.len() as u64 == last.checked_sub(after)?).then_some(records)
    }
}

/// The entries that one replica has applied most recently.
#[derive(Default)]
pub(crate) struct RecentEntries(Mutex<Window>);

impl RecentEntries {
    /// Adds committed entries. Call it before they are applied, so that no view of the store is
    /// ahead of the window.
    pub(crate) fn push(&self, generation: u64, entries: &[Entry]) {
        self.with(generation, |window| {
            if window.limit_bytes > 0 {
                entries.iter().for_each(|entry| window.push(entry));
            }
        });
    }

    fn with<T>(&self, generation: u64, work: impl FnOnce(&mut Window) -> T) -> T {
        let mut window = lock(&self.0);
        // A snapshot may have replaced the data because these entries were wrong.
        if generation > window.generation {
            window.generation = generation;
            window.clear();
        }
        work(&mut window)
    }
}

impl Host {
    fn with_window<T>(&self, id: GroupId, work: impl FnOnce(&mut Window) -> T) -> Option<T> {
        let group = self.find_group(id)?;
        let generation = group.machine.checks().generation();
        Some(group.machine.recent_entries().with(generation, work))
    }

    /// Makes a replica keep up to `limit_bytes` of the entries that it applies, and drops those that
    /// are older than `age`.
    pub fn keep_entries(&self, id: GroupId, limit_bytes: usize, age: Duration) {
        self.with_window(id, |window| {
            window.limit_bytes = limit_bytes;
            window.trim(|entry| entry.applied_at.elapsed() > age);
        });
    }

    /// Drops the kept entries up to and including index `last`.
    pub fn release_entries(&self, id: GroupId, last: u64) {
        self.with_window(id, |window| window.trim(|entry| entry.index <= last));
    }

    /// Returns the memory that a replica's kept entries take.
    pub fn kept_entry_bytes(&self, id: GroupId) -> usize {
        self.with_window(id, |window| window.bytes).unwrap_or(0)
    }

    /// Returns whether this process has applied the entry, and has kept all later ones. It is
    /// `false` for an entry whose effects came from a snapshot or a restore.
    pub fn keeps_entries_after(&self, id: GroupId, term: u64, index: u64) -> bool {
        self.with_window(id, |window| window.has_seen(term, index)) == Some(true)
    }

    /// Returns the encoded entries after index `after`, up to and including index `last`. Returns
    /// `None` unless all of them were kept.
    pub fn kept_entries(&self, id: GroupId, after: u64, last: u64) -> Option<Vec<Bytes>> {
        self.with_window(id, |window| window.between(after, last))?
    }

    /// Returns the time with which this node would stamp a command of the group now. Unlike its own
    /// clock, that is never far ahead of most voters' clocks.
    pub fn confirmed_time(&self, id: GroupId) -> BoxFuture<'_, Option<Timestamp>> {
        Box::pin(async move {
            let group = self.find_group(id)?;
            Some(self.confirmed_now(&group).await)
        })
    }
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;

    use super::*;
    use crate::raft::log_id;

    #[test]
    fn a_window_never_returns_entries_with_a_gap() {
        let recent = RecentEntries::default();
        let push = |generation, index| {
            let entry = Entry {
                log_id: log_id(2, index),
                payload: EntryPayload::Blank,
            };
            recent.push(generation, &[entry]);
        };
        let count = |after, last| Some(lock(&recent.0).between(after, last)?.len());
        let has_seen = |term, index| lock(&recent.0).has_seen(term, index);
        push(0, 1);
        assert_eq!((count(0, 1), count(1, 1)), (None, Some(0)), "no limit yet");

        // The limit has room for three entries.
        lock(&recent.0).limit_bytes = 3 * (18 + ENTRY_OVERHEAD_BYTES);
        (2..=6).for_each(|index| push(0, index));
        assert_eq!((count(3, 6), count(3, 5)), (Some(3), Some(2)));
        assert_eq!((count(2, 6), count(3, 7), count(6, 5)), (None, None, None));
        assert!(has_seen(2, 3) && has_seen(2, 6) && !has_seen(2, 2) && !has_seen(1, 6));

        // The replica skips an entry, and later installs a snapshot.
        push(0, 8);
        assert!(count(7, 8) == Some(1) && !has_seen(2, 6) && !has_seen(2, 7));
        push(1, 9);
        assert!(count(8, 9) == Some(1) && count(7, 9).is_none() && !has_seen(2, 8));
    }
}

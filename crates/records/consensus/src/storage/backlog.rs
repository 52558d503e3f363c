//! Keeps a replica from accepting entries much faster than it applies them.
//!
//! openraft loads committed entries into memory before it applies them, and limits only their
//! number. A follower that catches up on full blocks would otherwise hold more than a gigabyte of
//! them, and so would a leader whose store has stalled. The limit does not count appends that wait
//! in openraft's queue.

use std::collections::VecDeque;
use std::sync::Mutex;

use bailiwick_locks::lock;
use bailiwick_storage::LogRecord;
use openraft::async_runtime::WatchReceiver;

use crate::raft::{Raft, index_or_zero};

/// The size of the unapplied entries at which a replica waits before it accepts more.
const LIMIT_BYTES: usize = 16 << 20;

/// The last index and the size of each append that a replica has not applied yet, oldest first.
#[derive(Default)]
pub(crate) struct Backlog(Mutex<VecDeque<(u64, usize)>>);

impl Backlog {
    /// Counts the entries of an append. They replace any earlier ones from the same index on.
    pub(crate) fn add(&self, entries: &[LogRecord]) {
        let Some((first, last)) = entries.first().zip(entries.last()) else {
            return;
        };
        let mut appends = lock(&self.0);
        let kept = appends.partition_point(|(index, _)| *index < first.index);
        appends.truncate(kept);
        appends.push_back((
            last.index,
            entries.iter().map(|entry| entry.payload.len()).sum(),
        ));
    }

    /// Waits until the replica may accept more entries, or the group has stopped.
    pub(crate) async fn wait_for_room(&self, raft: &Raft) {
        let mut metrics = raft.metrics();
        loop {
            let has_room = {
                let seen = metrics.borrow_watched();
                self.has_room(
                    index_or_zero(seen.last_applied),
                    index_or_zero(seen.local_committed),
                )
            };
            if has_room || metrics.changed().await.is_err() {
                return;
            }
        }
    }

    /// A replica with nothing to apply always has room, because a commit may need the next append.
    fn has_room(&self, applied: u64, committed: u64) -> bool {
        let mut appends = lock(&self.0);
        let done = appends.partition_point(|(index, _)| *index <= applied);
        appends.drain(..done);
        applied >= committed || appends.iter().map(|(_, bytes)| bytes).sum::<usize>() < LIMIT_BYTES
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_entries_that_wait_to_be_applied_fill_the_backlog() {
        let backlog = Backlog::default();
        let add_half = |index| {
            let payload = vec![0; LIMIT_BYTES / 2].into();
            backlog.add(&[LogRecord { index, payload }]);
        };
        [9, 5, 5].into_iter().for_each(add_half);
        assert!(backlog.has_room(4, 5), "replaced entries do not count");
        add_half(6);
        assert!(!backlog.has_room(4, 5));
        assert!(backlog.has_room(4, 4), "nothing can be applied");
        assert!(backlog.has_room(5, 6));
    }
}

//! Saves the message that only tells a follower of a commit, while blocks follow each other
//! closely.
//!
//! After each commit, openraft sends every follower an append without entries. That doubles the
//! messages and wake-ups of a small block. The next append carries the same news, so the empty one
//! waits for it briefly and is then dropped. No acknowledgement depends on an empty append, and the
//! leader's heartbeats take another path.

use std::pin::Pin;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FusedStream;
use openraft::raft::AppendEntriesRequest;
use tokio::time::{Instant, Sleep, sleep};

use crate::raft::Types;

/// The longest time for which the news of a commit is held back.
const DELAY: Duration = Duration::from_millis(5);

/// Holds back the empty appends to one follower.
pub(super) struct EmptyAppends {
    /// The time at which a waiting append is sent. It is set again only after it has passed,
    /// because setting a timer for each block would wake the runtime's timer thread.
    due: Pin<Box<Sleep>>,
}

impl EmptyAppends {
    pub(super) fn new() -> Self {
        Self {
            due: Box::pin(sleep(Duration::ZERO)),
        }
    }

    /// Returns `request` if it has entries. Otherwise returns the first append with entries that
    /// `input` yields in time, or else the latest empty one.
    pub(super) async fn merge(
        &mut self,
        mut request: AppendEntriesRequest<Types>,
        input: &mut (impl FusedStream<Item = AppendEntriesRequest<Types>> + Unpin),
    ) -> AppendEntriesRequest<Types> {
        if request.entries.is_empty() && self.due.deadline() <= Instant::now() {
            self.due.as_mut().reset(Instant::now() + DELAY);
        }
        while request.entries.is_empty() {
            tokio::select! {
                biased;
                next = input.next() => match next {
                    Some(next) => request = next,
                    None => break,
                },
                () = &mut self.due => break,
            }
        }
        request
    }
}

#[cfg(test)]
mod tests {
    use futures::stream;
    use openraft::EntryPayload;

    use super::*;
    use crate::raft::{Entry, Vote, log_id};

    fn append(committed: u64, entries: u64) -> AppendEntriesRequest<Types> {
        let blank = |number| Entry {
            log_id: log_id(1, 10 + number),
            payload: EntryPayload::Blank,
        };
        AppendEntriesRequest {
            vote: Vote::new_committed(1, 1),
            prev_log_id: Some(log_id(1, 9)),
            entries: (0..entries).map(blank).collect(),
            leader_commit: Some(log_id(1, committed)),
        }
    }

    /// Returns the commit index and the number of entries of the append that is sent for `first`.
    async fn sent(
        first: AppendEntriesRequest<Types>,
        later: Vec<AppendEntriesRequest<Types>>,
    ) -> (Option<u64>, usize) {
        let mut input = stream::iter(later).chain(stream::pending()).fuse();
        let sent = EmptyAppends::new().merge(first, &mut input).await;
        (sent.leader_commit.map(|id| id.index), sent.entries.len())
    }

    #[tokio::test]
    async fn only_an_empty_append_is_replaced_by_the_next() {
        let next = || vec![append(8, 0), append(9, 2), append(9, 3)];
        assert_eq!(sent(append(7, 0), next()).await, (Some(9), 2));
        assert_eq!(sent(append(7, 1), next()).await, (Some(7), 1));
        assert_eq!(sent(append(7, 0), vec![append(8, 0)]).await, (Some(8), 0));
    }
}

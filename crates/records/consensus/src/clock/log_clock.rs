//! Tracks a group's log time on one node, and refuses a leader whose timestamps are too far ahead.
//!
//! Log time never runs backwards, and all replicas use it to decide which data has expired, so a
//! single wrong clock must not move it ahead. A leader normally stamps entries no later than most
//! voters' clocks (see `confirmed_clock`). If it stamps one too far ahead anyway, its followers
//! refuse the entry and elect another leader.
//!
//! If the log is *already* ahead, because most clocks were wrong, the group keeps working.
//! Followers accept entries that do not advance log time any further, entries from earlier terms,
//! and entries that a majority has committed. Log time then stands still until the clocks catch up.
//!
//! A follower takes the leader's word that an entry is committed, as it does for snapshots. This
//! module protects against wrong clocks, not against a leader that lies.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use bailiwick_locks::lock;
use bailiwick_types::{NodeId, Timestamp};
use openraft::EntryPayload;
use openraft::raft::AppendEntriesRequest;
use tokio::time::{Duration, Instant};

use crate::raft::Types;

/// How long a follower refuses a leader whose timestamp is too far ahead. If enough voters are up,
/// they elect another leader within this time. Otherwise the entry is accepted, because a group
/// with a wrong time is better than a group that does not work.
const REFUSED_FOR: Duration = Duration::from_secs(10);

/// The group's log time on this node.
pub(crate) struct LogClock {
    /// The latest timestamp in this node's Raft log and store, in microseconds.
    reached: Arc<AtomicU64>,
    distrusted: Mutex<Option<DistrustedLeader>>,
}

/// A leader that stamped an entry too far ahead of this node's clock.
#[derive(Clone, Copy, Debug)]
struct DistrustedLeader {
    node: NodeId,
    term: u64,
    index: u64,
    stamp: Timestamp,
    since: Instant,
}

impl DistrustedLeader {
    fn is_over(&self, at: Instant) -> bool {
        at.saturating_duration_since(self.since) >= REFUSED_FOR
    }
}

impl LogClock {
    pub(crate) fn new(reached: Arc<AtomicU64>) -> Self {
        Self {
            reached,
            distrusted: Mutex::new(None),
        }
    }

    fn reached(&self) -> Timestamp {
        Timestamp(self.reached.load(Ordering::Relaxed))
    }

    /// Returns the timestamp for a new proposal: `now`, or the log time if that is later. The
    /// timestamp advances log time only once it is in the log, so a refused proposal has no effect.
    pub(crate) fn stamp(&self, now: Timestamp) -> Timestamp {
        self.reached().max(now)
    }

    /// Checks the timestamps in a leader's append request. `latest` is the latest timestamp that
    /// this node's clock allows.
    ///
    /// Once a leader is refused, all its requests in that term are refused, even heartbeats, so
    /// that another node can be elected. This ends when the entry is committed anyway, when this
    /// node's clock catches up, or when `REFUSED_FOR` has passed without a new leader.
    ///
    /// # Errors
    /// Returns the timestamp that is too far ahead.
    pub(crate) fn check(
        &self,
        from: NodeId,
        request: &AppendEntriesRequest<Types>,
        latest: Timestamp,
        at: Instant,
    ) -> Result<(), Timestamp> {
        let term = request.vote.leader_id.term;
        let committed = request.leader_commit.map(|last| last.index);
        let mut distrusted = lock(&self.distrusted);
        let mut reached = self.reached();
        for entry in &request.entries {
            let EntryPayload::Normal(proposal) = &entry.payload else {
                continue;
            };

            let id = entry.log_id;
            let stamp = proposal.stamp;
            let known = distrusted.filter(|known| (known.term, known.index) == (term, id.index));
            let is_fact = id.leader_id.term < term || committed >= Some(id.index);
            if is_fact || known.is_some_and(|known| known.is_over(at)) {
                reached = reached.max(stamp);
            } else if stamp > latest.max(reached) {
                if known.is_none() {
                    tracing::error!(
                        leader = %from,
                        %stamp,
                        "refusing entries with times too far ahead: the leader's clock or this \
                         node's is wrong"
                    );
                    *distrusted = Some(DistrustedLeader {
                        node: from,
                        term,
                        index: id.index,
                        stamp,
                        since: at,
                    });
                }

                break;
            }
        }

        // Advance log time now, because the next append may arrive before this one is written.
        self.reached.fetch_max(reached.micros(), Ordering::Relaxed);
        let refused = distrusted.filter(|refused| {
            refused.term == term
                && refused.stamp > latest.max(reached)
                && committed < Some(refused.index)
                && !refused.is_over(at)
        });
        refused.map_or(Ok(()), |refused| Err(refused.stamp))
    }

    /// Returns whether `node` was recently refused as a leader for a timestamp that is still too
    /// far ahead. Its log still has that entry, so it would send it again if it were elected.
    pub(crate) fn distrusts_candidate(&self, node: NodeId, latest: Timestamp, at: Instant) -> bool {
        let latest = latest.max(self.reached());
        let distrusted = *lock(&self.distrusted);
        distrusted
            .is_some_and(|known| known.node == node && known.stamp > latest && !known.is_over(at))
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::raft::{Entry, Proposal, Vote, log_id};

    /// Builds an append request from a leader in term 3, with one entry of `term` for each of
    /// `stamps`, starting at index 10.
    fn append(term: u64, stamps: &[u64], committed: u64) -> AppendEntriesRequest<Types> {
        let entry = |(index, stamp): (u64, &u64)| Entry {
            log_id: log_id(term, index),
            payload: EntryPayload::Normal(Proposal::new(Timestamp(*stamp), Bytes::new())),
        };
        AppendEntriesRequest {
            vote: Vote::new_committed(3, 1),
            prev_log_id: Some(log_id(term, 9)),
            entries: (10..).zip(stamps).map(entry).collect(),
            leader_commit: Some(log_id(term, committed)),
        }
    }

    #[test]
    fn future_stamps_are_refused_unless_committed() {
        let clock = LogClock::new(Arc::new(AtomicU64::new(50)));
        let leader = NodeId(1);
        let latest = Timestamp(100);
        let at = Instant::now();
        let check = |stamps: &[u64], committed| {
            clock.check(leader, &append(3, stamps, committed), latest, at)
        };
        assert_eq!(check(&[60, 100], 9), Ok(()));
        assert_eq!(check(&[90, 900], 9), Err(Timestamp(900)));
        assert_eq!(check(&[], 9), Err(Timestamp(900)), "nor its heartbeats");
        assert!(clock.distrusts_candidate(leader, latest, at));
        assert_eq!(
            clock.stamp(Timestamp(70)),
            Timestamp(70),
            "it left no trace"
        );
        assert_eq!(clock.stamp(Timestamp(20)), Timestamp(50));

        // Once the other voters have committed the entry, it is accepted, and so are later entries
        // with the same timestamp.
        assert_eq!(check(&[], 11), Ok(()));
        assert_eq!(check(&[90, 900, 900], 11), Ok(()));
        assert_eq!(
            clock.stamp(Timestamp(200)),
            Timestamp(900),
            "time stands still"
        );
        assert!(!clock.distrusts_candidate(leader, latest, at));
        assert_eq!(check(&[900], 9), Ok(()));
        assert_eq!(check(&[901], 9), Err(Timestamp(901)), "no step further");
        assert_eq!(
            clock.check(leader, &append(3, &[901], 9), Timestamp(901), at),
            Ok(())
        );
    }

    /// One of three voters is dead and the leader's clock was wrong. No other leader can be
    /// elected, so the third voter must eventually follow this one.
    #[test]
    fn a_leader_that_nobody_can_replace_is_followed_after_a_while() {
        let clock = LogClock::new(Arc::new(AtomicU64::new(50)));
        let leader = NodeId(1);
        let latest = Timestamp(100);
        let begun = Instant::now();
        let check = |term, stamps: &[u64], after| {
            clock.check(leader, &append(term, stamps, 9), latest, begun + after)
        };
        assert_eq!(check(3, &[900], Duration::ZERO), Err(Timestamp(900)));
        assert_eq!(check(3, &[900], REFUSED_FOR / 2), Err(Timestamp(900)));
        let at = begun + REFUSED_FOR;
        assert!(!clock.distrusts_candidate(leader, latest, at));
        assert_eq!(check(3, &[900], REFUSED_FOR), Ok(()));
        assert_eq!(check(2, &[901], REFUSED_FOR), Ok(()), "of an earlier term");
    }
}

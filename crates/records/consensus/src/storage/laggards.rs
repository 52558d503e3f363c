//! Tracks *laggards*: members that are reachable, but lack more entries than the Raft log normally
//! keeps. Every replica keeps its log until they have caught up.
//!
//! Such a member is loading a snapshot, or soon will be. That takes hours for a large group, and
//! any voter may be the leader by then. A new leader without the entries behind that snapshot would
//! have to send another one.
//!
//! The log is not kept for a member that is down, and never beyond the size of the group's store:
//! at that point a new snapshot is cheaper to send.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_types::NodeId;
use tokio::time::Instant;

/// A member counts as down when it has missed this many consecutive rounds of digest comparison.
const SILENT_PERIODS: u32 = 12;

/// The progress of this node's own replica, against which other members are measured.
#[derive(Clone, Copy)]
pub(crate) struct OwnProgress {
    /// The index of the last applied entry.
    pub(crate) applied: u64,
    /// The index of the oldest entry that the Raft log normally keeps. If a replica has not applied
    /// it, the log is kept longer for that replica.
    pub(crate) recent: u64,
    /// The total size in bytes of the entries applied so far.
    pub(crate) applied_bytes: u64,
    /// The size of the record store in bytes.
    pub(crate) store_bytes: u64,
}

struct Laggard {
    /// The index of the last entry that the member has applied.
    applied: u64,
    /// This node's last applied Raft log index when the lagging replica last answered. That replica
    /// counts as caught up only when it reaches this index, because a purge by size or after a
    /// deletion may keep far fewer entries than usual.
    caught_up_at: u64,
    heard: Instant,
    /// The value of this node's applied-bytes counter at which it stops keeping the log for the
    /// member.
    kept_until_bytes: u64,
}

/// The members of a group that are far behind.
pub(crate) struct Laggards {
    /// A member that has been silent for this long counts as down.
    down_after: Duration,
    /// The replicas that are far behind. It is `None` until the other replicas have been asked for
    /// their progress once, so that a restarted node does not purge Raft log entries that it was
    /// keeping for them.
    known: Mutex<Option<BTreeMap<NodeId, Laggard>>>,
}

impl Laggards {
    pub(crate) fn new(compare_period: Duration) -> Self {
        Self {
            down_after: compare_period * SILENT_PERIODS,
            known: Mutex::new(None),
        }
    }

    /// Updates the set of replicas that are far behind, after the periodic exchange of digests.
    /// `members` lists each other replica with its last applied index, or `None` if it did not
    /// answer.
    pub(crate) fn note(
        &self,
        members: impl IntoIterator<Item = (NodeId, Option<u64>)>,
        own: OwnProgress,
    ) {
        let mut known = lock(&self.known);

        // A replica that does not answer the first exchange of digests may be far behind and merely
        // slow, so assume that it needs the whole Raft log.
        let assumed = known.is_none().then_some(0);
        let laggards = known.get_or_insert_default();

        let limit = own.applied_bytes.saturating_add(own.store_bytes);
        for (node, applied) in members {
            let Some(applied) = applied.or(assumed) else {
                continue;
            };

            let (threshold, kept_until_bytes) = laggards
                .remove(&node)
                .map_or((own.recent, limit), |earlier| {
                    (earlier.caught_up_at, earlier.kept_until_bytes)
                });
            if applied < threshold {
                let laggard = Laggard {
                    applied,
                    caught_up_at: own.applied,
                    heard: Instant::now(),
                    kept_until_bytes,
                };
                laggards.insert(node, laggard);
            }
        }
    }

    /// Returns the last Raft log index that may be purged, or `None` if no lagging replica needs
    /// the log. First gives up on lagging replicas that are down, or for which too many bytes have
    /// been kept.
    pub(crate) fn purge_limit(&self, applied_bytes: u64) -> Option<u64> {
        let mut known = lock(&self.known);
        let Some(laggards) = known.as_mut() else {
            return Some(0);
        };
        laggards.retain(|_, laggard| {
            laggard.heard.elapsed() < self.down_after && applied_bytes < laggard.kept_until_bytes
        });
        laggards.values().map(|laggard| laggard.applied).min()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PERIOD: Duration = Duration::from_secs(5);

    /// Returns the progress of a replica that has applied 1,000 entries, normally keeps 100 of
    /// them, and has a store of 5,000 bytes.
    fn own(applied_bytes: u64) -> OwnProgress {
        OwnProgress {
            applied: 1000,
            recent: 900,
            applied_bytes,
            store_bytes: 5000,
        }
    }

    /// Returns the purge limit after one member has given these answers, one per round of
    /// comparison.
    fn limit_after(answers: &[Option<u64>]) -> Option<u64> {
        let laggards = Laggards::new(PERIOD);
        for answer in answers {
            laggards.note([(NodeId(4), *answer)], own(0));
        }
        laggards.purge_limit(0)
    }

    #[test]
    fn nothing_is_purged_before_the_others_have_answered() {
        assert_eq!(limit_after(&[]), Some(0));
        assert_eq!(limit_after(&[None, None]), Some(0));
        assert_eq!(limit_after(&[None, Some(1000)]), None);
    }

    #[test]
    fn a_member_that_is_a_little_behind_or_goes_down_is_no_laggard() {
        assert_eq!(limit_after(&[Some(900), Some(950), None]), None);
    }

    #[test]
    fn the_log_is_kept_until_a_laggard_has_all_of_it() {
        assert_eq!(limit_after(&[Some(899), None]), Some(899));
        assert_eq!(limit_after(&[Some(0), Some(999)]), Some(999));
        assert_eq!(limit_after(&[Some(0), Some(1000)]), None);
    }

    #[test]
    fn the_slowest_member_decides() {
        let laggards = Laggards::new(PERIOD);
        laggards.note([(NodeId(2), Some(700)), (NodeId(4), Some(30))], own(0));
        assert_eq!(laggards.purge_limit(0), Some(30));
    }

    #[test]
    fn no_more_log_is_kept_than_the_store_has_bytes() {
        let laggards = Laggards::new(PERIOD);
        laggards.note([(NodeId(4), Some(0))], own(100));
        laggards.note([(NodeId(4), Some(0))], own(5099));
        assert_eq!(laggards.purge_limit(5099), Some(0));
        assert_eq!(laggards.purge_limit(5100), None);
    }

    #[test]
    fn no_log_is_kept_for_a_laggard_that_is_down() {
        let period = Duration::from_millis(1);
        let laggards = Laggards::new(period);
        laggards.note([(NodeId(4), Some(0))], own(0));
        std::thread::sleep(period * SILENT_PERIODS);
        laggards.note([(NodeId(4), None)], own(0));
        assert_eq!(laggards.purge_limit(0), None);
    }
}

//! Members that answer, but lack more than the log usually keeps: every replica keeps its log until they have caught up.
//!
//! Such a member is loading a snapshot, or soon will be. That takes hours for a large group, and any voter may be the leader
//! by then. A new leader without the entries behind that snapshot would have to send another one.
//!
//! The log is not kept for a member that is down, and never beyond the size of the group's store: at that point another
//! snapshot is less to send.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use bailiwick_types::NodeId;
use tokio::time::Instant;

use crate::locks::lock;

/// A member counts as down when it has missed this many comparisons.
const MISSED_COMPARISONS: u32 = 12;

/// How far this node's own replica has come.
#[derive(Clone, Copy)]
pub(crate) struct OwnProgress {
    /// A member that has applied this entry has caught up.
    pub(crate) recent: u64,
    /// Bytes of all applied entries.
    pub(crate) applied_bytes: u64,
    /// Size of the store.
    pub(crate) store_bytes: u64,
}

struct Laggard {
    /// The last entry that it has applied.
    applied: u64,
    heard: Instant,
    /// Its log is given up once this node has applied this many bytes.
    kept_until: u64,
}

/// The members of a group that are far behind.
pub(crate) struct Laggards {
    /// A member that is silent for this long is down.
    silence: Duration,
    /// `None` until the others have been asked once: a node that has just started must not purge what it was keeping.
    known: Mutex<Option<BTreeMap<NodeId, Laggard>>>,
}

impl Laggards {
    pub(crate) fn new(compare_period: Duration) -> Self {
        Self {
            silence: compare_period * MISSED_COMPARISONS,
            known: Mutex::new(None),
        }
    }

    /// Notes the result of a comparison: the members that answered, each with the last entry that it has applied.
    pub(crate) fn note(&self, answers: impl IntoIterator<Item = (NodeId, u64)>, own: OwnProgress) {
        let mut known = lock(&self.known);
        let laggards = known.get_or_insert_default();
        for (node, applied) in answers {
            let earlier = laggards.remove(&node);
            if applied >= own.recent {
                continue;
            }
            let limit = own.applied_bytes.saturating_add(own.store_bytes);
            let laggard = Laggard {
                applied,
                heard: Instant::now(),
                kept_until: earlier.map_or(limit, |earlier| earlier.kept_until),
            };
            laggards.insert(node, laggard);
        }
    }

    /// The last entry that may be purged; `None` when nobody needs the log.
    pub(crate) fn needed_behind(&self, applied_bytes: u64) -> Option<u64> {
        let mut known = lock(&self.known);
        let Some(laggards) = known.as_mut() else {
            return Some(0);
        };
        laggards.retain(|_, laggard| {
            laggard.heard.elapsed() < self.silence && applied_bytes < laggard.kept_until
        });
        laggards.values().map(|laggard| laggard.applied).min()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PERIOD: Duration = Duration::from_secs(5);

    /// A replica with a store of 5,000 bytes, whose last entries begin at 900.
    fn own(applied_bytes: u64) -> OwnProgress {
        OwnProgress {
            recent: 900,
            applied_bytes,
            store_bytes: 5000,
        }
    }

    #[test]
    fn nothing_is_purged_before_the_others_were_asked() {
        let laggards = Laggards::new(PERIOD);
        assert_eq!(laggards.needed_behind(0), Some(0));
        laggards.note([], own(0));
        assert_eq!(laggards.needed_behind(0), None);
    }

    #[test]
    fn the_log_is_purged_as_the_slowest_member_catches_up() {
        let laggards = Laggards::new(PERIOD);
        laggards.note([(NodeId(2), 700), (NodeId(4), 0)], own(0));
        assert_eq!(laggards.needed_behind(0), Some(0));
        laggards.note([(NodeId(4), 899)], own(0));
        assert_eq!(laggards.needed_behind(0), Some(700));
        laggards.note([(NodeId(2), 900), (NodeId(4), 950)], own(0));
        assert_eq!(laggards.needed_behind(0), None);
    }

    #[test]
    fn no_more_log_is_kept_than_the_store_has_bytes() {
        let laggards = Laggards::new(PERIOD);
        laggards.note([(NodeId(4), 0)], own(100));
        laggards.note([(NodeId(4), 0)], own(5099));
        assert_eq!(laggards.needed_behind(5099), Some(0));
        assert_eq!(laggards.needed_behind(5100), None);
    }

    #[tokio::test(start_paused = true)]
    async fn no_log_is_kept_for_a_member_that_is_down() {
        let laggards = Laggards::new(PERIOD);
        laggards.note([(NodeId(4), 0)], own(0));
        tokio::time::advance(Duration::from_secs(59)).await;
        assert_eq!(laggards.needed_behind(0), Some(0));
        tokio::time::advance(Duration::from_secs(1)).await;
        assert_eq!(laggards.needed_behind(0), None);
    }
}

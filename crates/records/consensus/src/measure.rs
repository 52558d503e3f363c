//! Per-group metrics: how long committing and applying take, and when the leader or the majority
//! was last heard. They are plain lock-free counters, which the node exports under its own metric
//! names.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use bailiwick_types::GroupId;

use crate::group::GroupKind;
use crate::host::Host;
use crate::hosted_group::HostedGroup;

/// The upper bounds of the latency histogram's buckets, in microseconds. The last bucket is
/// unbounded. There are few buckets, because a node keeps histograms for every group.
pub const LATENCY_BOUNDS_US: [u64; 9] = [
    1_000,
    5_000,
    10_000,
    25_000,
    50_000,
    100_000,
    500_000,
    2_000_000,
    u64::MAX,
];

/// A histogram of how long an operation took.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Latencies {
    /// Time spent in total, in microseconds.
    pub total_us: u64,
    /// The number of samples in each bucket. A bucket holds the samples above the previous bound of
    /// [`LATENCY_BOUNDS_US`], up to and including its own.
    pub counts: [u64; LATENCY_BOUNDS_US.len()],
}

/// A latency histogram that many threads can update.
#[derive(Debug, Default)]
pub(crate) struct LatencyRecorder {
    total_us: AtomicU64,
    counts: [AtomicU64; LATENCY_BOUNDS_US.len()],
}

impl LatencyRecorder {
    /// Adds one sample to the histogram.
    pub(crate) fn record(&self, took: Duration) {
        let us = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        let bucket = LATENCY_BOUNDS_US
            .iter()
            .position(|bound| us <= *bound)
            .unwrap_or(LATENCY_BOUNDS_US.len() - 1);
        self.counts[bucket].fetch_add(1, Ordering::Relaxed);
        self.total_us.fetch_add(us, Ordering::Relaxed);
    }

    fn latencies(&self) -> Latencies {
        Latencies {
            total_us: self.total_us.load(Ordering::Relaxed),
            counts: std::array::from_fn(|bucket| self.counts[bucket].load(Ordering::Relaxed)),
        }
    }
}

/// The live counters behind one group's metrics.
#[derive(Debug)]
pub(crate) struct Recorders {
    begun: Instant,
    /// The time from a proposal to its outcome, measured on the leader.
    pub(crate) commit: LatencyRecorder,
    /// The duration of each transaction that applies entries.
    pub(crate) apply: LatencyRecorder,
    /// When the leader was last heard, in milliseconds after `begun`; 0 for never.
    heard_ms: AtomicU64,
}

impl Default for Recorders {
    fn default() -> Self {
        Self {
            begun: Instant::now(),
            commit: LatencyRecorder::default(),
            apply: LatencyRecorder::default(),
            heard_ms: AtomicU64::new(0),
        }
    }
}

impl Recorders {
    fn since_begun_ms(&self) -> u64 {
        u64::try_from(self.begun.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// Notes that the leader was heard just now.
    pub(crate) fn note_leader_contact(&self) {
        let now = self.since_begun_ms().max(1);
        self.heard_ms.store(now, Ordering::Relaxed);
    }

    /// Returns the time since the leader was last heard, or `None` if it never was.
    pub(crate) fn since_heard(&self) -> Option<Duration> {
        let heard = self.heard_ms.load(Ordering::Relaxed);
        let elapsed = self.since_begun_ms().saturating_sub(heard);
        (heard > 0).then_some(Duration::from_millis(elapsed))
    }
}

/// A group's metrics on this node, since the group was opened here.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupMeasures {
    /// The group.
    pub id: GroupId,
    /// The kind of state machine that the group replicates.
    pub kind: GroupKind,
    /// The time from a proposal to its outcome, which covers replication, the majority's disk syncs
    /// and applying. Measured only on the leader.
    pub commit: Latencies,
    /// The duration of each transaction that applies entries.
    pub apply: Latencies,
    /// The time since a majority last answered (on the leader), or since the leader was last heard
    /// (on a follower). It is zero in an idle group whose lease is still valid, and `None` if there
    /// has been no contact.
    pub last_contact: Option<Duration>,
}

impl Host {
    /// Returns the metrics of all groups, ordered by id.
    pub fn group_measures(&self) -> Vec<GroupMeasures> {
        let groups = self.all();
        groups.iter().map(|group| self.measures(group)).collect()
    }

    fn measures(&self, group: &HostedGroup) -> GroupMeasures {
        let recorders = group.machine.recorders();
        let lease = self.timings().election_max;
        let last_contact = group
            .since_contact()
            .map(|since| contact_delay(since, group.is_idle(), lease));
        GroupMeasures {
            id: group.id,
            kind: group.kind,
            commit: recorders.commit.latencies(),
            apply: recorders.apply.latencies(),
            last_contact,
        }
    }
}

/// Returns the time since the last contact, as it should be reported. An idle group deliberately
/// has only one contact per lease, so a shorter gap is reported as zero.
fn contact_delay(since: Duration, is_idle: bool, lease: Duration) -> Duration {
    if is_idle && since < lease {
        return Duration::ZERO;
    }
    since
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_latency_falls_into_the_bucket_of_its_bound() {
        let recorder = LatencyRecorder::default();
        for us in [0, 1_000, 1_001, 3_000_000] {
            recorder.record(Duration::from_micros(us));
        }
        let latencies = recorder.latencies();
        assert_eq!(latencies.counts, [2, 1, 0, 0, 0, 0, 0, 0, 1]);
        assert_eq!(latencies.total_us, 3_002_001);
    }

    #[test]
    fn a_group_at_rest_is_late_only_after_its_lease() {
        let [soon, lease, late] = [700, 900, 950].map(Duration::from_millis);
        assert_eq!(contact_delay(soon, true, lease), Duration::ZERO);
        assert_eq!(contact_delay(soon, false, lease), soon);
        assert_eq!(contact_delay(late, true, lease), late);
    }

    #[test]
    fn a_leader_never_heard_is_no_contact() {
        let recorders = Recorders::default();
        assert_eq!(recorders.since_heard(), None);
        recorders.note_leader_contact();
        assert!(
            recorders
                .since_heard()
                .is_some_and(|since| since < Duration::from_secs(5))
        );
    }
}

//! Chooses the time that an edge writes into its sessions and blocks. This is the edge's own clock,
//! unless the shard's log time is ahead of it.
//!
//! Log time never runs backwards. If most vaults' clocks were once ahead, it stands still until the
//! real time catches up, and the shard validates sessions against it. When the shard refuses a
//! session for that reason, the edge asks for the log time and adopts it.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bailiwick_types::{RejectionCode, ShardId, Timestamp};

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// How far the log time may be ahead of the edge's clock and still be adopted. The time decides a
/// session's key period. Without a limit, a lying vault could get records sealed under a later
/// period, whose keys are destroyed later.
const MAX_LOG_TIME_LEAD: Duration = Duration::from_hours(24);

/// The latest log time that a shard has reported, in microseconds.
#[derive(Debug, Default)]
pub(crate) struct LogTime(AtomicU64);

impl LogTime {
    /// Returns the later of the edge's clock and the shard's reported log time.
    pub(crate) fn now(&self) -> Timestamp {
        crate::now().max(Timestamp(self.0.load(Ordering::Relaxed)))
    }

    /// Reads and adopts the log time, if the shard refused a session because of its times.
    pub(crate) async fn learn(&self, failure: &CallFailure, cluster: &Cluster, shard: ShardId) {
        if failure.rejection_code() != Some(&RejectionCode::SessionTimes) {
            return;
        }
        // If this call fails, the next session is refused too, and the edge asks again.
        if let Ok(time) = cluster.ask_shard(shard, calls::READ_LOG_TIME, &shard).await {
            self.adopt(time);
        }
    }

    fn adopt(&self, time: Timestamp) {
        if time <= crate::now().plus(MAX_LOG_TIME_LEAD) {
            self.0.fetch_max(time.micros(), Ordering::Relaxed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_that_is_ahead_is_followed_for_a_day_at_most() {
        let log_time = LogTime::default();
        let report = |ahead: u64| {
            let stamp = crate::now().plus(Duration::from_secs(ahead));
            log_time.adopt(stamp);
            stamp
        };
        report(2 * 86_400);
        assert!(log_time.now() < crate::now().plus(Duration::from_mins(1)));
        let stamp = report(3600);
        assert_eq!(log_time.now(), stamp);
        report(60);
        assert_eq!(log_time.now(), stamp, "it never runs back");
    }
}

//! Backups of groups: streamed to an operator, or written on a schedule and verified after writing.
//!
//! A snapshot is one consistent state of one group. The leader has everything that was acknowledged; another voter
//! has what it knew of, which is what is left when no leader is. The file's form is `backup::header` around
//! `bailiwick-storage`'s backup file.

mod capture;
pub(super) mod folder;
mod schedule;

use std::sync::atomic::AtomicU64;

use bailiwick_service::exposition::{measured, registered};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::{Registry, Unit};
use tokio::sync::Semaphore;

use super::metrics::groups::GroupLabels;

/// Snapshots written or streamed at once: each takes the disk's bandwidth and a copy of the group.
const MAX_CONCURRENT: usize = 1;

/// What a vault node needs to write snapshots, and what it counts of them.
pub(super) struct Snapshots {
    permits: Semaphore,
    number: AtomicU64,
    last_success: Family<GroupLabels, Gauge>,
    size: Family<GroupLabels, Gauge>,
    failures: Family<GroupLabels, Counter>,
    streamed: Counter,
}

impl Snapshots {
    /// Registers the metrics.
    pub(super) fn register(registry: &mut Registry) -> Self {
        let own = registry.sub_registry_with_prefix("bailiwick");
        Self {
            permits: Semaphore::new(MAX_CONCURRENT),
            number: AtomicU64::new(0),
            last_success: measured(
                own,
                "snapshot_last_success_timestamp",
                Unit::Seconds,
                "When this node last wrote and verified a scheduled snapshot of the group (Unix \
                 time)",
            ),
            size: measured(
                own,
                "snapshot_size",
                Unit::Bytes,
                "Size of the last scheduled snapshot's file",
            ),
            failures: registered(
                own,
                "snapshot_failures",
                "Scheduled snapshots that were not written or not verified",
            ),
            streamed: registered(own, "snapshots_streamed", "Snapshots streamed to operators"),
        }
    }
}

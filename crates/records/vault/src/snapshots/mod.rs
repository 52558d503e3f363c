//! Makes snapshots of groups. They are either streamed to an operator, or written on a schedule and
//! then verified.
//!
//! A snapshot is one consistent state of one group. The leader's snapshot has every acknowledged
//! write. Another voter's has only the writes that it knew of, which is the best available when
//! there is no leader. The file is `bailiwick-storage`'s backup format, with the header from
//! `backup::header`.

pub(super) mod capture;
mod downloads;
pub(super) mod file;
pub(super) mod folder;
mod progress;
pub(super) mod schedule;
pub(super) mod space;
mod temporary;

use std::sync::atomic::AtomicU64;

use bailiwick_daemon::exposition::{measured, registered};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::{Registry, Unit};
use tokio::sync::Semaphore;

use crate::group_labels::GroupLabels;
use downloads::Downloads;
use progress::Progress;

/// The maximum number of snapshots written or streamed at once. Each uses the disk's bandwidth, and
/// space for a copy of the group.
const MAX_CONCURRENT: usize = 1;

/// A vault's shared state for writing snapshots, and its snapshot metrics.
pub(super) struct Snapshots {
    pub(super) permits: Semaphore,
    number: AtomicU64,
    progress: Progress,
    downloads: Downloads,
    size: Family<GroupLabels, Gauge>,
    streamed: Counter,
}

impl Snapshots {
    /// Registers the metrics.
    pub(super) fn register(registry: &mut Registry) -> Self {
        let own = registry.sub_registry_with_prefix("bailiwick");
        Self {
            permits: Semaphore::new(MAX_CONCURRENT),
            number: AtomicU64::new(0),
            progress: Progress::default(),
            downloads: Downloads::default(),
            size: measured(
                own,
                "snapshot_size",
                Unit::Bytes,
                "Size of the last scheduled snapshot's file",
            ),
            streamed: registered(own, "snapshots_streamed", "Snapshots streamed to operators"),
        }
    }
}

//! Counters of the write-ahead log, for metrics.

use std::time::Duration;

/// The upper bounds of the sync latency histogram's buckets, in microseconds. The last bucket is
/// unbounded.
pub const SYNC_LATENCY_BOUNDS_US: [u64; 13] = [
    100,
    200,
    500,
    1_000,
    2_000,
    5_000,
    10_000,
    20_000,
    50_000,
    100_000,
    200_000,
    500_000,
    u64::MAX,
];

/// The write-ahead log's activity since it was opened, and its current size.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WalStatistics {
    /// Batches synced, each with one write and one `fdatasync`.
    pub syncs: u64,
    /// The number of write-ahead log records written, not counting the marker at the start of each
    /// batch.
    pub records: u64,
    /// Bytes written, record headers included.
    pub bytes: u64,
    /// Time spent in `fdatasync`, in microseconds.
    pub sync_total_us: u64,
    /// The number of syncs in each latency bucket. A bucket holds the syncs above the previous
    /// bound of [`SYNC_LATENCY_BOUNDS_US`], up to and including its own.
    pub sync_latency: [u64; SYNC_LATENCY_BOUNDS_US.len()],
    /// Records copied forward so that old segments could be deleted.
    pub moved_records: u64,
    /// Segments deleted.
    pub deleted_segments: u64,
    /// Segments on disk now.
    pub segments: u64,
    /// Bytes of all segments on disk now.
    pub segment_bytes: u64,
    /// The part of those bytes that is still needed, and that writing the log anew would copy.
    pub live_bytes: u64,
}

impl WalStatistics {
    pub(super) fn record_sync(&mut self, took: Duration) {
        let us = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        self.syncs += 1;
        self.sync_total_us = self.sync_total_us.saturating_add(us);
        let bucket = SYNC_LATENCY_BOUNDS_US.iter().position(|bound| us <= *bound);
        self.sync_latency[bucket.unwrap_or(SYNC_LATENCY_BOUNDS_US.len() - 1)] += 1;
    }
}

//! The shard's storage layout: its tables and their keys, its rows, the outcomes of recent
//! commands, and the time that governs deletion.

pub(crate) mod idempotency;
pub(crate) mod row_cache;
pub(crate) mod rows;
pub(crate) mod tables;

/// The maximum number of requests, labels or leaves in one page, regardless of the caller's limit.
pub(crate) const PAGE: usize = 1024;
/// The maximum number of holds, authorities or key periods in one page, regardless of the caller's
/// limit.
pub(crate) const SHORT_PAGE: usize = 256;

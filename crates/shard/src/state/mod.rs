//! The shard's storage layout: its tables and their keys, its rows, the outcomes of recent
//! commands, and the time that governs deletion.

pub(crate) mod clock_jump;
pub(crate) mod idempotency;
pub(crate) mod row_cache;
pub(crate) mod rows;
pub(crate) mod tables;

//! A vault's storage on disk: the write-ahead log, the record store, snapshots and backups.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! - [`disk`]: the trait for file access. [`OsDisk`] is the real disk, and [`SimulatedDisk`] loses
//!   unsynced writes for tests.
//! - [`wal`]: one write-ahead log per node, shared by all its Raft groups, with one `fdatasync` per
//!   batch of writes.
//! - [`record_store`]: the state produced by applied commands. Each group has one redb file for
//!   its small tables and segment files for its large ones, and keeps the changes since its last
//!   checkpoint in memory.
//! - [`snapshot`]: all rows of a record store in one file with checksums.
//! - [`backup`]: a snapshot with a readable header and an overall digest, for storing elsewhere.
//!
//! This crate knows nothing about Raft, keys or records, and treats payloads as bytes.
//! docs/internals/lessons.md describes the pitfalls that other systems ran into.

#[macro_use]
mod planted;

pub mod backup;
mod chunks;
mod compat;
mod damage;
pub mod disk;
mod filter;
mod key;
mod merge;
mod overlay;
mod pieces;
pub mod record_store;
mod redb_backend;
mod redb_tables;
mod runs;
pub mod simulated_disk;
pub mod snapshot;
mod store_view;
pub mod wal;

pub use backup::{BackupEncoder, BackupError, BackupFile};
pub use compat::is_damage;
pub use damage::StoreFault;
pub use disk::{Disk, DiskFile, OsDisk};
pub use record_store::{
    Corrections, DurableState, FileEntry, FileList, PinnedStore, RecordStore, RecordStoreOptions,
    Salvage, Scrub, StoreView, UNFINISHED,
};
pub use runs::{Access, Layout, is_segment_of, segment_owner};
pub use simulated_disk::SimulatedDisk;
pub use snapshot::{
    SnapshotError, SnapshotInfo, SnapshotReader, SnapshotReceiver, write_snapshot,
    write_snapshot_of,
};
pub use wal::{
    Completion, GroupLog, GroupState, LogEnd, LogRecord, LogWriter, SYNC_LATENCY_BOUNDS_US,
    SegmentContents, Wal, WalError, WalOptions, WalStatistics, WrittenBatch, inspect_entries,
};

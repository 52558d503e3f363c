//! Continuous backups: each group's leader writes them to a folder or a bucket, and the restore
//! reads them back. docs/decisions/0031-incremental-backups.md gives the reasons for the design.
//!
//! An *increment* has the Raft log entries that were applied since the one before. A *base* is a
//! snapshot file. A *chain* is a series of increments without a gap, with the bases that were taken
//! while it grew. Its *reach* is the last moment whose acknowledged writes it can restore.
//!
//! ```text
//! target      the folder or bucket
//! name        the names of bases and increments, and the choice of those that reach furthest
//! receipt     what a vault records about each object, so that it can check it later
//! objects     encrypts a base or an increment in parts, and decrypts it
//! increment   the content of an increment
//! chain       the end of the chain to which a leader adds
//! inspection  compares the objects that a restore would use with their receipts
//! progress    the state of each group's backup, for the metrics and `bailiwick status`
//! writer      writes increments and bases while this vault leads
//! checker     inspects the backups while this vault leads
//! expiry      deletes old objects from a folder
//! catalog     the objects that a restore may use, and their regions
//! retrieval   turns a backup into snapshot files
//! ```

mod catalog;
#[cfg(test)]
mod catalog_tests;
mod chain;
mod checker;
mod expiry;
mod increment;
mod inspection;
#[cfg(test)]
mod inspection_tests;
mod name;
mod objects;
mod progress;
mod receipt;
mod retrieval;
pub mod target;
#[cfg(test)]
mod tests;
mod writer;

use std::time::Duration;

pub(crate) use progress::Progress;
pub use retrieval::{Retrieval, Scope, Source};

/// The folder in which a restore works, inside the vault's data folder.
pub const WORK_FOLDER: &str = "restore.work";
/// The size of the entries of all groups that the write-ahead log keeps for the backup. It also
/// bounds the time for which an erasure holds up the log, because that copies all entries.
pub(crate) const WAITING_BYTES: usize = 256 << 20;
/// The time between two checks for due work.
const TICK: Duration = Duration::from_secs(1);
/// The time by which a backup may be behind before it needs an operator.
const MAX_BEHIND_SECONDS: u64 = 5 * 60;
/// The time by which an object's date may be ahead of a correct clock.
const MAX_LEAD_SECONDS: u64 = 5 * 60;
const DAY_SECONDS: u64 = 86_400;

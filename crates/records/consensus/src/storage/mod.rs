//! A group's data on this node's disk: its Raft log, its record store and its snapshots.
//! `bailiwick-storage` defines the file formats.

#[cfg(test)]
mod allocation_tests;
mod background;
pub(crate) mod backlog;
pub(crate) mod backup_entries;
pub(crate) mod forget;
pub(crate) mod group_machine;
pub(crate) mod incoming;
pub(crate) mod laggards;
pub(crate) mod log_store;
pub(crate) mod memory_budget;
pub mod offline;
pub(crate) mod replay;
pub(crate) mod retention;
pub(crate) mod saved;
pub(crate) mod snapshot_receivers;
#[cfg(test)]
mod tests;
mod view_file;

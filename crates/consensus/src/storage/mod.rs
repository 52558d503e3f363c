//! A group's data on this node's disk: its log, its record store, and snapshots of it. What bytes are on disk is
//! `bailiwick-storage`'s business.

pub(crate) mod forget;
pub(crate) mod group_machine;
pub(crate) mod laggards;
pub(crate) mod log_store;
pub mod offline;
pub(crate) mod retention;
pub(crate) mod saved;
pub(crate) mod snapshot_receivers;
#[cfg(test)]
mod tests;

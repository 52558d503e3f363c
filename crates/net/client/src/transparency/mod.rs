//! Reads and verifies a jurisdiction's transparency log: checkpoints, key certificates, receipts,
//! and a local copy of the log.

pub mod auditor;
pub mod certificates;
pub mod checkpoint;
pub(crate) mod history;
pub mod mirror;
pub mod opened;
pub mod receipt;
pub mod web;

//! The write path, used by backends and edges: validating records, sealing them, and storing them
//! in the cluster.

pub(crate) mod append;
pub(crate) mod blocks;
pub(crate) mod claim;
pub(crate) mod detail_support;
pub mod edge_http;
mod findings;
pub(crate) mod high_water;
pub mod leaders;
pub(crate) mod log_time;
pub mod normalise;
pub mod retention;
pub mod sealing;
pub(crate) mod unconfirmed;

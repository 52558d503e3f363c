//! A cluster as its directory describes it: the nodes, the Raft groups and the jurisdictions, and
//! the rules that place replicas on nodes.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! The directory stores these types and sends them to clients, so their fields cannot change. The
//! state machine that applies the directory's commands is in `bailiwick-shard`.

mod nodes;
pub mod placement;
mod view;

pub use nodes::{Autopilot, DiskId, NodeStanding};
pub use view::{ClusterView, GroupEntry, JurisdictionEntry, JurisdictionState};

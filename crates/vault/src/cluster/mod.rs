//! The cluster as this node takes part in it: joining, the directory, versions of commands, and readiness.

mod differing_replicas;
mod directory;
pub(super) mod joining;
mod peers;
mod readiness;
pub(super) mod relay;
pub(super) mod services;
mod status;
pub(super) mod versions;

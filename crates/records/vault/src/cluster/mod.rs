//! A vault's membership in the cluster: joining it, using the directory, agreeing on command
//! versions, and reporting readiness.

mod differing_replicas;
pub(crate) mod directory;
pub(crate) mod disk_file;
pub(super) mod health;
mod joining;
mod peers;
pub(super) mod pressure;
mod readiness;
pub(super) mod relay;
pub(super) mod services;
mod status;
mod survey;
pub(super) mod versions;

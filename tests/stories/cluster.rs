//! Tests of operating a cluster of real processes. Vaults join, drain, are replaced and leave while
//! records arrive. Leaders are killed or suspended, jurisdictions are frozen, and disks are lost
//! and restored. Data must never end up in a region that its jurisdiction does not allow.

mod backup;
pub(crate) mod desk;
#[cfg(feature = "tools")]
mod edge_clock;
mod failover;
mod followed;
mod freeze;
mod freeze_import;
mod full_group;
mod keyless;
mod members;
mod mixed;
#[cfg(feature = "tools")]
mod new_origin;
mod placement;
mod quorum;
mod restore_import;
#[cfg(feature = "tools")]
mod retire;
mod rolling;
#[cfg(feature = "tools")]
mod wrong_clocks;

/// Returns the path of the test package's own program.
fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}

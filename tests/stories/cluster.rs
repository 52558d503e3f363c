//! A cluster as an operator runs it, on real processes: nodes join, drain, are replaced and leave while
//! records come in, leaders end or sleep, jurisdictions freeze, disks are lost and restored; and nothing is
//! anywhere where its jurisdiction does not allow it.

mod backup;
mod desk;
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
mod retire;
mod rolling;
#[cfg(feature = "tools")]
mod wrong_clocks;

/// The test package's own program.
fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}

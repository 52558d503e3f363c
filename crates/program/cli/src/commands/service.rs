//! `bailiwick vault|approver|edge|desk|witness`: runs a service until it is told to stop.

use bailiwick_commands::serving::{ServiceOptions, load, run};
use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::failure::Failure;
use bailiwick_desk::DeskConfig;
use bailiwick_edge::config::EdgeConfig;
use bailiwick_service::config::VaultConfig;
use bailiwick_types::Role;
use bailiwick_vault::VaultOptions;
use bailiwick_witness::WitnessConfig;

/// Runs a vault node.
///
/// # Errors
/// [`Failure`] when its configuration or the node itself fails.
pub fn vault(options: &ServiceOptions) -> Result<(), Failure> {
    vault_with(options, VaultOptions::default())
}

/// Runs a vault node with options for tests; the shipped program never calls this.
///
/// # Errors
/// [`Failure`] when its configuration or the node itself fails.
pub fn vault_with(options: &ServiceOptions, build: VaultOptions) -> Result<(), Failure> {
    let config = load(options, VaultConfig::load)?;
    let regions = options.config.with_extension("regions");
    keeping_owner(&config.data.clone(), || {
        run("vault", options, |stop| {
            bailiwick_vault::run_with_regions(config, Some(regions), build, stop)
        })
    })
}

/// Runs an approver.
///
/// # Errors
/// [`Failure`] when its configuration or the approver itself fails, or `--role` contradicts it.
pub fn approver(options: &ServiceOptions, role: Option<Role>) -> Result<(), Failure> {
    let stop = options.exit_with_parent;
    bailiwick_keyholder::program::serve(&options.config, role, stop, bailiwick_review_routes::run)
}

/// Runs an edge.
///
/// # Errors
/// [`Failure`] when its configuration or the edge itself fails.
pub fn edge(options: &ServiceOptions) -> Result<(), Failure> {
    let config = load(options, EdgeConfig::load)?;
    keeping_owner(&config.data.clone(), || {
        run("edge", options, |stop| bailiwick_edge::run(config, stop))
    })
}

/// Runs an intake desk.
///
/// # Errors
/// [`Failure`] when its configuration or the desk itself fails.
pub fn desk(options: &ServiceOptions) -> Result<(), Failure> {
    let config = load(options, DeskConfig::load)?;
    keeping_owner(&config.data.clone(), || {
        run("desk", options, |stop| bailiwick_desk::run(config, stop))
    })
}

/// Runs an outside witness.
///
/// # Errors
/// [`Failure`] when its configuration or the witness itself fails.
pub fn witness(options: &ServiceOptions) -> Result<(), Failure> {
    let config = load(options, WitnessConfig::load)?;
    keeping_owner(&config.data.clone(), || {
        run("witness", options, |stop| {
            bailiwick_witness::run(config, stop)
        })
    })
}

//! Loads a service's configuration, and runs the service until it is told to stop.

use std::path::{Path, PathBuf};

use bailiwick_daemon::config::ConfigError;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::runtime::{load_config, run_service, shutdown_token};
use bailiwick_keyholder::program::check_exit;
use clap::Args;
use futures::future::BoxFuture;
use tokio_util::sync::CancellationToken;

/// Options of a service.
#[derive(Clone, Debug, Args)]
pub struct ServiceOptions {
    /// The service's configuration (TOML; see config/).
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// Stop when standard input closes, for a process that must not outlive its parent.
    #[arg(long, hide = true)]
    pub exit_with_parent: bool,
}

/// Loads a service's configuration with `read`, and turns an error into a usage failure.
pub fn load<Config>(
    options: &ServiceOptions,
    read: fn(&Path) -> Result<Config, ConfigError>,
) -> Result<Config, Failure> {
    load_config(&options.config, read)
}

/// Runs a service until it is told to stop.
pub fn run(
    what: &str,
    options: &ServiceOptions,
    start: impl FnOnce(CancellationToken) -> BoxFuture<'static, anyhow::Result<()>>,
) -> Result<(), Failure> {
    let stop = options.exit_with_parent;
    let service = async move { check_exit(what, start(shutdown_token(stop)).await) };
    run_service(&options.config, service)
}

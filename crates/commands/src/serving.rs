//! Loads a service's configuration, and runs the service until it is told to stop.

use std::path::{Path, PathBuf};

use bailiwick_approver::wrapping::KeystoreError;
use bailiwick_service::config::ConfigError;
use bailiwick_service::failure::{Failure, FailureKind, WithRemedy};
use bailiwick_service::joined::MemberFolder;
use bailiwick_service::lifecycle::supervise;
use bailiwick_service::watcher;
use clap::Args;
use futures::future::BoxFuture;
use tokio_util::sync::CancellationToken;

use crate::runtime::{block_on, shutdown_token};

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
    read(&options.config).or_usage(
        format!("cannot run with {}", options.config.display()),
        "correct the named key or file; `bailiwick config check` checks it without running",
    )
}

/// Runs a service until it is told to stop.
pub fn run(
    what: &str,
    options: &ServiceOptions,
    start: impl FnOnce(CancellationToken) -> BoxFuture<'static, anyhow::Result<()>>,
) -> Result<(), Failure> {
    if let Some(member) = MemberFolder::from_config(&options.config)? {
        watcher::set_member(member);
    }
    let stop = options.exit_with_parent;
    let service = async move { check_exit(what, start(shutdown_token(stop)).await) };
    block_on(supervise(Some(options.config.clone()), service))
}

/// Converts the result of a service that has exited into a command's result.
///
/// # Errors
/// Returns the service's error in the standard three-line format.
pub fn check_exit<E: Into<anyhow::Error>>(
    what: &str,
    result: Result<(), E>,
) -> Result<(), Failure> {
    result.map_err(|error| {
        let error: anyhow::Error = error.into();
        let kind = if KeystoreError::concerns_pin(&error) {
            FailureKind::Pin
        } else {
            FailureKind::Refused
        };
        Failure::new(
            kind,
            format!("the {what} has stopped"),
            format!("{error:#}"),
            "read the log lines before this one; docs/operators/service-stops.md lists the causes",
        )
    })
}

//! Starts the async runtime for commands, and listens for the signals that stop a service.
//!
//! SIGTERM and SIGINT shut a service down gracefully. With `--exit-with-parent`, so does the end of
//! standard input, which is how a child process learns that its parent has exited without needing a
//! special system call.

use std::future::Future;
use std::io::Read;
use std::path::Path;

use futures::future::LocalBoxFuture;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

use crate::config::ConfigError;
use crate::failure::{Failure, WithRemedy};
use crate::joined::MemberFolder;
use crate::lifecycle::supervise;
use crate::watcher;

/// The target of these log lines, which operators' queries name.
const TARGET: &str = "bailiwick_cli::runtime";

/// Loads a service's configuration with `read`.
///
/// # Errors
/// Returns a usage [`Failure`] that names the file.
pub fn load_config<Config>(
    path: &Path,
    read: fn(&Path) -> Result<Config, ConfigError>,
) -> Result<Config, Failure> {
    read(path).or_usage(
        format!("cannot run with {}", path.display()),
        "correct the named key or file; `bailiwick config check` checks it without running",
    )
}

/// Runs the service whose configuration is at `config`, on a new runtime.
///
/// # Errors
/// Returns the service's own failure, or one about the machine's folder.
pub fn run_service(
    config: &Path,
    service: impl Future<Output = Result<(), Failure>>,
) -> Result<(), Failure> {
    if let Some(member) = MemberFolder::from_config(config)? {
        watcher::set_member(member);
        crate::joined::restart::note_start(config)?;
    }
    block_on(supervise(Some(config.to_owned()), service))
}

/// Runs a future to completion on a new runtime.
///
/// # Errors
/// Returns the future's own error, or a [`Failure`] when the runtime cannot be started.
pub fn block_on<T>(future: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()
        .map_err(|error| anyhow::anyhow!("cannot start the runtime: {error}"))?;
    // Box the future, so that the runtime's loop is not compiled again for each command's future
    // type.
    let future: LocalBoxFuture<'_, _> = Box::pin(future);
    runtime.block_on(future)
}

/// Returns a token that is cancelled when the service is told to stop.
pub fn shutdown_token(exit_with_parent: bool) -> CancellationToken {
    let token = CancellationToken::new();
    let told = token.clone();
    tokio::spawn(async move {
        shutdown_signal(exit_with_parent).await;
        told.cancel();
    });
    token
}

/// Waits until the service is told to stop.
pub async fn shutdown_signal(exit_with_parent: bool) {
    let parent = async {
        if exit_with_parent {
            parent_ended().await;
        } else {
            std::future::pending::<()>().await;
        }
    };

    let signals = async {
        let (Ok(mut terminate), Ok(mut interrupt)) = (
            signal(SignalKind::terminate()),
            signal(SignalKind::interrupt()),
        ) else {
            tracing::error!(target: TARGET, "cannot listen for signals; only SIGKILL will end this process");
            return std::future::pending::<()>().await;
        };

        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
    };

    tokio::select! {
        () = parent => tracing::info!(target: TARGET, "the parent process has ended; stopping"),
        () = signals => tracing::info!(target: TARGET, "received a signal to stop"),
    }
}

/// Waits until standard input closes. The blocking read runs on its own thread, so that it cannot
/// keep the runtime from shutting down.
async fn parent_ended() {
    let (sender, receiver) = tokio::sync::oneshot::channel();
    std::thread::spawn(move || {
        let mut buffer = [0; 64];
        let mut input = std::io::stdin().lock();
        while matches!(input.read(&mut buffer), Ok(read) if read > 0) {}
        let _ = sender.send(());
    });
    let _ = receiver.await;
}

//! The runtime that commands run on, and the signals that stop it.
//!
//! SIGTERM, SIGINT, and with `--exit-with-parent` the end of standard input, stop a service in
//! order. Standard input tells a process without any system call that its parent has ended: see
//! `dev::supervise`.

use std::future::Future;
use std::io::Read;

use bailiwick_service::failure::Failure;
use futures::future::LocalBoxFuture;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// Runs a future to its end on a new runtime.
///
/// # Errors
/// The future's, or [`Failure`] when the runtime cannot be started.
pub fn block_on<T>(future: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()
        .map_err(|error| anyhow::anyhow!("cannot start the runtime: {error}"))?;
    // Boxed, so that the runtime's loop is compiled once and not around each command.
    let future: LocalBoxFuture<'_, _> = Box::pin(future);
    runtime.block_on(future)
}

/// A token that is cancelled when the service is told to stop.
pub fn shutdown_token(exit_with_parent: bool) -> CancellationToken {
    let token = CancellationToken::new();
    let told = token.clone();
    tokio::spawn(async move {
        shutdown_signal(exit_with_parent).await;
        told.cancel();
    });
    token
}

/// Ends when the service is told to stop.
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
            tracing::error!("cannot listen for signals; only SIGKILL will end this process");
            return std::future::pending::<()>().await;
        };
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
    };
    tokio::select! {
        () = parent => tracing::info!("the parent process has ended; stopping"),
        () = signals => tracing::info!("received a signal to stop"),
    }
}

/// Waits in a separate thread: a blocking read must not keep the runtime from shutting down.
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

//! How a service's process reacts to a panic and to SIGHUP.
//!
//! A task that panics would otherwise end alone, and leave a process that looks healthy but no
//! longer does part of its work. Ending the process lets the service manager restart it. Only a
//! program's `main` path calls this module's [`supervise`], because a panic hook applies to the
//! whole process.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use serde::Deserialize;
use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::config::{self, LogSection};
use crate::telemetry;

/// Runs a service. Until it returns, a panic on any thread ends the process, and SIGHUP reloads the
/// log filter from the `[log]` section of `config`.
pub async fn supervise<T>(config: Option<PathBuf>, service: impl Future<Output = T>) -> T {
    let running = Arc::new(AtomicBool::new(true));
    end_on_panic(running.clone());
    let mut hangups = Hangups::listen();
    tokio::spawn(async move {
        loop {
            hangups.next().await;
            if let Some(config) = &config {
                reload_log_filter(config);
            }
        }
    });

    let result = service.await;

    // Tasks can panic while the runtime shuts down under them. That must not turn a clean stop into
    // a crash.
    running.store(false, Ordering::Release);
    telemetry::flush_log();
    result
}

fn end_on_panic(running: Arc<AtomicBool>) {
    let print = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        if !running.load(Ordering::Acquire) {
            return;
        }
        if telemetry::is_logging() {
            tracing::error!(%panic, "a task panicked; this process ends");
        } else {
            print(panic);
        }
        abort();
    }));
}

/// Ends the process at once, after its last log lines.
pub fn abort() -> ! {
    telemetry::flush_log();
    std::process::abort()
}

fn reload_log_filter(path: &Path) {
    #[derive(Deserialize)]
    struct LogOnlyConfig {
        #[serde(default)]
        log: LogSection,
    }

    let reloaded = config::parse::<LogOnlyConfig>(path)
        .map_err(anyhow::Error::from)
        .and_then(|(LogOnlyConfig { log }, _)| telemetry::set_filter(&log).map(|()| log.filter));
    match reloaded {
        Ok(filter) => tracing::info!(filter, "received SIGHUP; log filter reloaded"),
        Err(error) => {
            let error = format!("{error:#}");
            tracing::error!(
                error,
                "cannot reload the log filter; the old one stays in use"
            );
        }
    }
}

/// The SIGHUP signals that this process receives. Every listener gets each of them.
#[derive(Debug)]
pub struct Hangups(Option<Signal>);

impl Hangups {
    /// Starts to listen. From then on SIGHUP no longer ends the process.
    pub fn listen() -> Self {
        let listening = signal(SignalKind::hangup())
            .inspect_err(|error| tracing::error!(%error, "cannot listen for SIGHUP"));
        Self(listening.ok())
    }

    /// Waits for the next signal.
    pub async fn next(&mut self) {
        if let Some(signal) = &mut self.0
            && signal.recv().await.is_some()
        {
            return;
        }
        std::future::pending().await
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;
    use std::process::Command;

    use super::*;

    /// The test runs itself again in a child process, which this variable marks.
    const CHILD: &str = "BAILIWICK_PANICKING_CHILD";

    #[tokio::test]
    async fn a_panic_in_a_background_task_is_logged_and_ends_the_process() -> anyhow::Result<()> {
        if std::env::var_os(CHILD).is_some() {
            return supervise(None, async {
                crate::service::begin(&LogSection::default())?;
                let _ = tokio::spawn(async { panic!("on purpose") }).await;
                Ok(())
            })
            .await;
        }

        let child = Command::new(std::env::current_exe()?)
            .args(["a_panic_in_a_background_task", "--nocapture"])
            .env(CHILD, "1")
            .output()?;
        let log = String::from_utf8_lossy(&child.stderr);
        assert_eq!(child.status.signal(), Some(6), "SIGABRT: {log}");
        assert!(
            log.contains("a task panicked") && log.contains("on purpose"),
            "{log}"
        );
        Ok(())
    }
}

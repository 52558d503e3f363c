//! Tells an approver or a desk whether its console is running, because a console has no health
//! listener and no connection to the vaults.
//!
//! The service listens on a second socket beside the console's. Every few seconds, the console
//! connects, and writes a decimal number: the end of its certificate in seconds since 1970 if that
//! is near, and otherwise nothing. A console is expected only once it has been heard, so a service
//! without a console reports none as missing.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use bailiwick_locks::lock;
use bailiwick_types::Timestamp;
use tokio::io::AsyncReadExt;
use tokio::net::UnixStream;
use tokio_util::sync::CancellationToken;

use crate::http::local::{ConsoleSection, serve_socket};

/// How often a console sends its heartbeat.
pub const HEARTBEAT_PERIOD: Duration = Duration::from_secs(5);
/// A console counts as down after this long without a heartbeat.
const SILENCE: Duration = Duration::from_mins(1);
/// The empty file in the service's data folder that says that a console has been heard.
const MARKER: &str = "console-heard";

/// What a service knows about its console.
#[derive(Debug, Default)]
pub struct ConsoleWatch(Mutex<ConsoleState>);

#[derive(Debug, Default)]
struct ConsoleState {
    /// The reason that the service cannot answer its console.
    fault: Option<String>,
    /// The time of the last heartbeat, or that of the start if an earlier run has heard one.
    heard_at: Option<Instant>,
    certificate_end: Option<Timestamp>,
}

impl ConsoleWatch {
    /// Listens for heartbeats until `stop`. `data` is the service's data folder.
    ///
    /// # Errors
    /// Returns an error if the socket cannot be created.
    pub fn listen(
        self: &Arc<Self>,
        section: &ConsoleSection,
        data: &Path,
        stop: CancellationToken,
    ) -> io::Result<()> {
        let watch = self.clone();
        let marker = data.join(MARKER);
        self.lock().heard_at = marker.exists().then(Instant::now);
        let section = ConsoleSection {
            socket: heartbeat_socket(&section.socket),
            user: section.user,
        };
        let serve = move |stream| watch.clone().receive(stream, marker.clone());
        serve_socket(&section, stop, serve).map(drop)
    }

    async fn receive(self: Arc<Self>, stream: UnixStream, marker: PathBuf) {
        let mut text = String::new();
        // Twelve digits of seconds fit a `Timestamp`.
        if stream.take(12).read_to_string(&mut text).await.is_err() {
            return;
        }
        if !marker.exists() {
            // If this fails, the next heartbeat tries again.
            let _ = std::fs::write(marker, "");
        }
        let mut state = self.lock();
        state.heard_at = Some(Instant::now());
        state.certificate_end = text.parse().ok().map(Timestamp::from_seconds);
    }

    /// Logs and remembers why the service cannot answer its console.
    pub fn fail(&self, fault: String) {
        tracing::error!("{fault}");
        self.lock().fault = Some(fault);
    }

    /// Returns the line for the service's health report, if the console needs an operator.
    pub fn fault(&self, now: Instant) -> Option<String> {
        let state = self.lock();
        if state.fault.is_some() {
            return state.fault.clone();
        }
        if now.saturating_duration_since(state.heard_at?) > SILENCE {
            return Some("its console is down: start bailiwick-console.service".to_owned());
        }
        let end = state.certificate_end?;
        Some(format!("its console's certificate ends at {end}: renew it"))
    }

    fn lock(&self) -> MutexGuard<'_, ConsoleState> {
        lock(&self.0)
    }
}

fn heartbeat_socket(socket: &Path) -> PathBuf {
    socket.with_added_extension("alive")
}

/// Sends one heartbeat to the service that listens on `socket`. `certificate_end` is given only if
/// the certificate should have been renewed by now.
///
/// # Errors
/// Fails if the service is down.
#[cfg(feature = "full")]
pub async fn send_heartbeat(socket: &Path, certificate_end: Option<Timestamp>) -> io::Result<()> {
    use tokio::io::AsyncWriteExt;

    let address = crate::http::local::address(&heartbeat_socket(socket))?;
    let mut stream = UnixStream::connect(address.path()).await?;
    let text = certificate_end.map(|end| end.seconds().to_string());
    stream.write_all(text.unwrap_or_default().as_bytes()).await
}

#[cfg(test)]
mod tests {
    use super::*;

    fn start(folder: &Path, stop: &CancellationToken) -> Arc<ConsoleWatch> {
        let section = ConsoleSection {
            socket: folder.join("console.sock"),
            user: None,
        };
        let watch = Arc::<ConsoleWatch>::default();
        let listening = watch.listen(&section, folder, stop.clone());
        listening.expect("it listens");
        watch
    }

    async fn beat(watch: &ConsoleWatch, folder: &Path, certificate_end: Option<Timestamp>) {
        let before = watch.lock().heard_at;
        let socket = folder.join("console.sock");
        let sent = send_heartbeat(&socket, certificate_end).await;
        sent.expect("the heartbeat is sent");
        let heard = async {
            while watch.lock().heard_at == before {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        };
        let heard = tokio::time::timeout(SILENCE, heard).await;
        heard.expect("the heartbeat is heard");
    }

    #[tokio::test]
    async fn a_console_is_missed_once_it_has_been_heard_and_also_after_a_restart() {
        let folder = tempfile::tempdir().expect("a folder");
        let stop = CancellationToken::new();
        let _stopped = stop.clone().drop_guard();
        let later = || Instant::now() + 2 * SILENCE;
        let watch = start(folder.path(), &stop);
        assert_eq!(watch.fault(later()), None, "it may be of release 1.5.0");

        beat(&watch, folder.path(), None).await;
        for watch in [watch, start(folder.path(), &stop)] {
            let heard_at = watch.lock().heard_at.expect("a console is expected");
            assert_eq!(watch.fault(heard_at + SILENCE), None);
            let fault = watch.fault(later()).expect("it is missed");
            assert!(fault.starts_with("its console is down"), "{fault}");
        }
    }

    #[tokio::test]
    async fn a_certificate_that_ends_is_named_until_it_is_renewed() {
        let folder = tempfile::tempdir().expect("a folder");
        let stop = CancellationToken::new();
        let _stopped = stop.clone().drop_guard();
        let watch = start(folder.path(), &stop);
        let now = Instant::now();
        let end = Timestamp::from_seconds(1_800_000_000);
        beat(&watch, folder.path(), Some(end)).await;
        let fault = watch.fault(now).expect("it is named");
        assert!(fault.contains("certificate ends at 2027-01-15"), "{fault}");
        beat(&watch, folder.path(), None).await;
        assert_eq!(watch.fault(now), None);
    }
}

//! Notices that a running approver's wrapping key is lost, and lets root give it a new one while
//! the master key is still in memory (`bailiwick key rescue`).
//!
//! # Security
//! A rescue gives every private key to the holder of the new wrapping key. The approver therefore
//! acts only on a request in a file that root has written within the last minute, and only if that
//! request and its own configuration name the same key. No socket or signal starts a rescue.

use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_daemon::current::Current;
use bailiwick_daemon::files;
use bailiwick_daemon::joined::POLL_INTERVAL;
use serde::{Deserialize, Serialize};
use tokio::task::spawn_blocking;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::{MasterSource, Wrapping};
use crate::Approver;
use crate::config::ApproverConfig;

/// The time after which a request is ignored, so that a forgotten one does nothing.
pub const REQUEST_LIFETIME: Duration = Duration::from_mins(1);
/// The file in the data folder that holds the last request's id and, after a space, any error.
pub const REPLY_FILE: &str = "rescue-reply";
const ROOT: u32 = 0;
const LOST: &str = "its wrapping key no longer opens its keys on disk, so a restart would lose them: \
                    put that key back, or run `bailiwick key rescue` as root on its machine";

/// Root's request to wrap the keys under another key. It is stored as JSON.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RescueRequest {
    /// A random number, which the reply repeats.
    pub id: u32,
    /// The key that root has seen in the approver's configuration.
    pub wrapping: MasterSource,
}

impl RescueRequest {
    /// Returns the path of the request to the approver with this configuration file.
    pub fn path(config: &Path) -> PathBuf {
        config.with_added_extension("rescue")
    }

    /// Reads a request, if it is recent and only `owner` can have written it.
    pub(super) fn read(path: &Path, owner: u32) -> Option<Self> {
        let file = File::open(path).ok()?;
        let metadata = file.metadata().ok()?;
        let is_trusted = metadata.uid() == owner && metadata.mode() & 0o022 == 0;
        let is_recent = metadata.modified().ok()?.elapsed().ok()? < REQUEST_LIFETIME;
        (is_trusted && is_recent).then(|| serde_json::from_reader(file).ok())?
    }

    /// Makes the folder open with the requested key, unless it already does.
    pub(super) fn execute(
        &self,
        data: &Path,
        running: &Wrapping,
        configured: &MasterSource,
    ) -> anyhow::Result<()> {
        ensure!(
            self.wrapping == *configured,
            "the approver's configuration names another key than the request: {configured:?}"
        );
        if reopen(data, running, configured).is_err() {
            running.hand_over(data, configured)?;
        }
        Ok(())
    }
}

/// Opens the folder as the next start would, and checks that this gives every running master key.
pub(super) fn reopen(
    data: &Path,
    running: &Wrapping,
    source: &MasterSource,
) -> anyhow::Result<Wrapping> {
    let fresh = Wrapping::reopen(data, source)?;
    let is_kept = |key| fresh.masters().any(|other| other == key);
    let is_same = running.masters().all(is_kept);
    ensure!(is_same, "the file `wrapping` was replaced");
    Ok(fresh)
}

/// Answers root's requests until `stop` is cancelled.
pub(crate) async fn serve(current: Arc<Current<Approver>>, stop: CancellationToken) {
    let mut answered = None;
    while let Some(()) = stop.run_until_cancelled(sleep(POLL_INTERVAL)).await {
        let approver = current.get();
        let id = spawn_blocking(move || approver.answer_request(answered)).await;
        answered = id.ok().flatten().or(answered);
    }
}

impl Approver {
    /// Reads the configuration and the wrapping key afresh, as the next start would. Returns `None`
    /// if the keys are not wrapped. A failure is logged, and shown by the health check. It blocks.
    pub(crate) fn reopen_wrapping(&self) -> anyhow::Result<Option<Wrapping>> {
        let Some(running) = &self.keystore.wrapping else {
            return Ok(None);
        };
        let fresh = self
            .configured_source()
            .and_then(|source| reopen(&self.config.data, running, &source));
        let is_lost = &self.keystore.is_wrapping_lost;
        is_lost.store(fresh.is_err(), Ordering::Relaxed);
        fresh
            .inspect_err(|error| tracing::error!(error = format!("{error:#}"), "alarm: {LOST}"))
            .map(Some)
    }

    /// Returns the health check's line about a lost wrapping key. Only the log has the paths.
    pub(crate) fn wrapping_fault(&self) -> Option<String> {
        let is_lost = self.keystore.is_wrapping_lost.load(Ordering::Relaxed);
        is_lost.then(|| LOST.to_owned())
    }

    /// Returns the key that the configuration file names now, or named at the start if the file is
    /// unusable.
    fn configured_source(&self) -> anyhow::Result<MasterSource> {
        let load = |file| ApproverConfig::load(&std::path::absolute(file).ok()?).ok();
        let on_disk = self.config.file.as_ref().and_then(load);
        let source = on_disk.as_ref().unwrap_or(&self.config).wrapping.clone();
        source.context("the configuration has no `wrapping`")
    }

    /// Executes root's request unless it is the `answered` one, and returns its id.
    fn answer_request(&self, answered: Option<u32>) -> Option<u32> {
        let path = RescueRequest::path(self.config.file.as_ref()?);
        let request = RescueRequest::read(&path, ROOT).filter(|new| Some(new.id) != answered)?;
        let data = &self.config.data;
        let outcome = self.configured_source().and_then(|configured| {
            let running = self
                .keystore
                .wrapping
                .as_ref()
                .context("the approver was started without `wrapping`")?;
            request.execute(data, running, &configured)?;
            self.disk_check.repeat();

            self.reopen_wrapping()
        });

        let error = outcome.err().map(|error| format!("{error:#}"));
        tracing::warn!(key = ?request.wrapping, error, "root has asked to wrap the keys under this key");
        let reply = format!("{} {}", request.id, error.unwrap_or_default());
        if let Err(error) = files::replace(&data.join(REPLY_FILE), reply.as_bytes()) {
            tracing::error!(%error, "cannot reply to `bailiwick key rescue`");
        }

        Some(request.id)
    }
}

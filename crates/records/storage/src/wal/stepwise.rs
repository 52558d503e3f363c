//! A writer for the write-ahead log that has no thread. Its owner decides when a batch reaches the
//! disk, and when the waiting callers are notified.
//!
//! It is meant for simulations, which control time and the order of all events. It uses the same
//! code to write as the writer thread.

use std::sync::Arc;

use super::error::WalError;
use super::shared::{Command, SharedState};
use super::writer::{BATCH_BYTES, Writer};

/// Writes a log's batches one at a time, on request. Dropping it fails all waiting calls.
pub struct LogWriter {
    writer: Writer,
    shared: Arc<SharedState>,
}

/// Calls whose records are on disk, but whose callbacks have not run yet.
pub struct WrittenBatch(Vec<Command>);

impl WrittenBatch {
    /// Returns whether the batch contained no calls.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Runs the callbacks, reporting success.
    pub fn answer(self) {
        self.0
            .into_iter()
            .for_each(|command| command.complete(Ok(())));
    }
}

impl LogWriter {
    pub(super) fn new(writer: Writer, shared: Arc<SharedState>) -> Self {
        Self { writer, shared }
    }

    /// Waits until new work has been queued since the last call.
    pub async fn queued(&self) {
        self.shared.queued.notified().await;
    }

    /// Writes and syncs one batch of queued records. Returns `None` once the log is closed or its
    /// disk has failed.
    pub fn write(&mut self) -> Option<WrittenBatch> {
        let batch = self.shared.next_batch(BATCH_BYTES, false)?;
        match self.writer.commit(&self.shared, batch) {
            Ok(written) => Some(WrittenBatch(written)),
            Err((error, batch)) => {
                self.shared.fail_permanently(&error, batch);
                None
            }
        }
    }

    /// Runs one step of segment cleanup, as the thread does between batches. Returns whether there
    /// is more to do, or `None` if the disk has failed.
    pub fn maintain(&mut self) -> Option<bool> {
        let maintained = self.writer.maintain(&self.shared);
        maintained
            .inspect_err(|error| self.shared.fail_permanently(error, Vec::new()))
            .ok()
    }
}

impl Drop for LogWriter {
    fn drop(&mut self) {
        self.shared
            .fail_permanently(&WalError::WriterStopped, Vec::new());
    }
}

//! Runs a record store's background work, such as merging its files, apart from its checkpoints. A
//! merge can take seconds, and checkpoints must not wait for it.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bailiwick_storage::RecordStore;

use crate::storage::group_machine::run_blocking;

/// The pause after the work has failed, for example because the disk is nearly full.
const RETRY_DELAY: Duration = Duration::from_secs(10);

/// Whether a task is doing one store's background work.
#[derive(Default)]
pub(crate) struct BackgroundWork(Arc<AtomicBool>);

impl BackgroundWork {
    /// Starts a task if the store has work and no task is running. The task ends with the work.
    pub(crate) fn start(&self, store: &RecordStore) {
        if !store.needs_maintenance() || self.0.swap(true, Ordering::AcqRel) {
            return;
        }
        let is_running = Arc::clone(&self.0);
        let store = store.clone();
        tokio::spawn(async move {
            let work = run_blocking(move || {
                while store.maintain().map_err(io::Error::other)? {}
                Ok(())
            });
            if let Err(error) = work.await {
                tracing::error!(%error, "maintaining a record store failed");
                tokio::time::sleep(RETRY_DELAY).await;
            }
            is_running.store(false, Ordering::Release);
        });
    }
}

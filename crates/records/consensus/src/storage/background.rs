//! Runs a record store's background work, such as merging its files, apart from its checkpoints. A
//! merge can take seconds, and checkpoints must not wait for it.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_storage::RecordStore;
use tokio::time::Instant;

use crate::storage::group_machine::run_blocking;

/// The pause after the work has failed, for example because the disk is nearly full.
const RETRY_DELAY: Duration = Duration::from_secs(10);
/// A series of failures has ended if there was none for this long.
const SERIES_GAP: Duration = Duration::from_secs(30);
/// The number of failures in a series from which the work counts as failing.
const LASTING_FAILURES: u32 = 3;

/// The state of one store's background work.
#[derive(Default)]
pub(crate) struct BackgroundWork {
    is_running: Arc<AtomicBool>,
    failures: Arc<Mutex<Option<FailureSeries>>>,
}

struct FailureSeries {
    count: u32,
    last_at: Instant,
    last_error: String,
}

impl FailureSeries {
    fn is_recent(&self) -> bool {
        self.last_at.elapsed() < SERIES_GAP
    }
}

impl BackgroundWork {
    /// Returns the latest error if the work has failed several times in a row.
    pub(crate) fn lasting_failure(&self) -> Option<String> {
        lock(&self.failures)
            .as_ref()
            .filter(|series| series.is_recent() && series.count >= LASTING_FAILURES)
            .map(|series| series.last_error.clone())
    }

    /// Starts a task if the store has work and no task is running. The task ends with the work.
    pub(crate) fn start(&self, store: &RecordStore) {
        if !store.needs_maintenance() || self.is_running.swap(true, Ordering::AcqRel) {
            return;
        }

        let is_running = Arc::clone(&self.is_running);
        let failures = Arc::clone(&self.failures);
        let store = store.clone();
        tokio::spawn(async move {
            let work = run_blocking(move || {
                while store.maintain().map_err(io::Error::other)? {}
                Ok(())
            });
            if let Err(error) = work.await {
                tracing::error!(%error, "maintaining a record store failed");
                let earlier = lock(&failures).take().filter(FailureSeries::is_recent);
                *lock(&failures) = Some(FailureSeries {
                    count: earlier.map_or(0, |series| series.count).saturating_add(1),
                    last_at: Instant::now(),
                    last_error: error.to_string(),
                });
                tokio::time::sleep(RETRY_DELAY).await;
            }

            is_running.store(false, Ordering::Release);
        });
    }
}

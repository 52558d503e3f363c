//! Simulates a machine that is ten times slower, by stopping a process for nine tenths of the time.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use bailiwick_tests::signal;

/// The factor by which the process is slowed down.
pub(crate) const SLOWER: u32 = 10;
/// How long the process runs between two stops.
const TURN: Duration = Duration::from_millis(10);

/// A guard that slows a process down. Dropping it restores the full speed.
pub(crate) struct SlowdownGuard {
    is_over: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl SlowdownGuard {
    pub(crate) fn begin(process: u32) -> Self {
        let is_over = Arc::new(AtomicBool::new(false));
        let over = is_over.clone();
        let thread = thread::spawn(move || {
            while !over.load(Ordering::Relaxed) && run_and_rest(process).is_ok() {}
            // An error means that the process has exited, and then it needs no signal.
            let _ = signal("-CONT", process);
        });
        Self {
            is_over,
            thread: Some(thread),
        }
    }
}

impl Drop for SlowdownGuard {
    fn drop(&mut self) {
        self.is_over.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            // The thread does not panic, so there is no error to report.
            let _ = thread.join();
        }
    }
}

fn run_and_rest(process: u32) -> anyhow::Result<()> {
    let started_at = Instant::now();
    signal("-CONT", process)?;
    thread::sleep(TURN);
    signal("-STOP", process)?;
    thread::sleep(started_at.elapsed() * (SLOWER - 1));
    Ok(())
}

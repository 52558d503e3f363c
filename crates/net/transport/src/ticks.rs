//! Lets a process's periodic tasks wake together. Waking a thread costs more than most of them do.

use std::sync::LazyLock;
use std::time::Duration;

use tokio::time::Instant;

/// Returns the time until the next multiple of `period` since the first call, at most `period`.
pub fn until_tick(period: Duration) -> Duration {
    static START: LazyLock<Instant> = LazyLock::new(Instant::now);
    let passed = START.elapsed().as_nanos() % period.as_nanos().max(1);
    period - Duration::from_nanos(passed as u64)
}

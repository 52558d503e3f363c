//! The process's wall clock. Pure crates take `now` as an argument; only services call this.

use std::time::{SystemTime, UNIX_EPOCH};

use bailiwick_types::Timestamp;

/// Returns the current time by this machine's clock, or the Unix epoch if the clock is before 1970.
pub fn now() -> Timestamp {
    at(SystemTime::now())
}

/// Converts a system time, such as a file's modification time, to a timestamp.
pub fn at(time: SystemTime) -> Timestamp {
    let since = time.duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp(u64::try_from(since.as_micros()).unwrap_or(u64::MAX))
}

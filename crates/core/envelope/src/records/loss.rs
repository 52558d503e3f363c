//! The time for which a restore or a recovery may have lost a group's writes (docs/backup.md).
//!
//! A loss is a span of the time of *storage*. A backend can send an event years late, so the lost
//! records, endings and deletions can have any earlier date.

use std::time::Duration;

use bailiwick_types::Timestamp;
use serde::{Deserialize, Serialize};

/// How far a record's minute may be ahead of the log time, because the backends' clocks differ.
pub const MINUTE_LEAD: Duration = Duration::from_mins(10);

/// A span of log time whose writes a group may have lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Loss {
    /// The last log time that the surviving state is known to cover.
    pub from: Timestamp,
    /// The log time at which the group resumed its work, or `None` if it has not recorded that yet.
    pub until: Option<Timestamp>,
}

impl Loss {
    /// Creates a loss.
    pub fn new(from: Timestamp, until: Option<Timestamp>) -> Self {
        Self { from, until }
    }

    /// Returns whether the loss can have changed a result that was fixed at `asked_at`, and that
    /// depends only on events dated `earliest` or later.
    pub fn affects(&self, earliest: Timestamp, asked_at: Timestamp) -> bool {
        // Log time stands still after it has jumped ahead, so `until` can equal `from`.
        let is_asked_later = self.from < asked_at || self.until == Some(asked_at);
        let may_be_dated = |until: Timestamp| earliest <= until.plus(MINUTE_LEAD);
        is_asked_later && self.until.is_none_or(may_be_dated)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loss_affects_later_questions_about_any_date_up_to_its_end() {
        let at = |minute: u64| Timestamp::from_seconds(minute * 60);
        for (until, earliest, asked_at, is_affected) in [
            (Some(200), 150, 300, true),
            // A late record, and one from a backend whose clock is ahead.
            (Some(200), 0, 300, true),
            (Some(200), 210, 300, true),
            (Some(200), 211, 300, false),
            // The result was fixed before the loss.
            (Some(200), 0, 100, false),
            (Some(100), 0, 100, true),
            (None, 900, 300, true),
        ] {
            let loss = Loss::new(at(100), until.map(at));
            let found = loss.affects(at(earliest), at(asked_at));
            assert_eq!(found, is_affected, "{loss:?} {earliest} {asked_at}");
        }
    }
}

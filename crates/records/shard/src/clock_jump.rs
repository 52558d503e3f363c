//! The deletion time, which decides when records are deleted and holds end. It equals the log time,
//! except for one day after the log time jumps. Without this pause, a majority of voters whose
//! clocks ran months ahead would delete months of records before an operator could notice.
//!
//! ```text
//! log time       ... 3 May | 9 Sep (a jump) ... 10 Sep       10 Sep and later
//! deletion time  ... 3 May | 3 May          ...  4 May       as the log's
//! ```
//! A cluster that was down for more than [`JUMP`] also waits for a day. This applies from
//! [`Feature::ClockJumps`] on.

use std::time::Duration;

use bailiwick_types::Timestamp;
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};
use serde::{Deserialize, Serialize};

use crate::compat::{Feature, has_feature};
use crate::state::rows::{ShardState, read, write};
use crate::state::tables::{CLOCK_JUMP, STATE};

/// A step in log time longer than this is a jump. An outage of a weekend and a day is not.
const JUMP: Duration = Duration::from_hours(72);
/// How long the deletion of records and the expiry of holds ignore a jump of the log time by more
/// than three days.
const PAUSE: Duration = Duration::from_hours(24);
/// After this long without a command, the leader advances the log time. Otherwise a few quiet days
/// would look like a jump.
pub(crate) const QUIET: Duration = Duration::from_hours(12);

/// The last jump of the log's time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ClockJump {
    /// The time by which records were being deleted just before the log time jumped ahead.
    before: Timestamp,
    /// The log time just after the jump.
    at: Timestamp,
}

impl ClockJump {
    /// Returns the latest jump as of log time `now`. This is a new one if the step from `last` to
    /// `now` is itself a jump.
    pub(crate) fn at(
        store: &dyn ReadStore,
        last: Timestamp,
        now: Timestamp,
    ) -> Result<Option<Self>, StoreError> {
        if !has_feature(store, Feature::ClockJumps)? {
            return Ok(None);
        }
        let known: Option<Self> = read(store, CLOCK_JUMP, &[])?;
        let is_jump = last > Timestamp(0) && Self::is_jump(last, now);
        Ok(if is_jump {
            Some(Self {
                before: known.map_or(last, |known| known.deletion_time(last)),
                at: now,
            })
        } else {
            known
        })
    }

    /// Returns whether the step from `last` to `now` is a jump. This reads no row, and is usually
    /// all that appending a block needs.
    pub(crate) fn is_jump(last: Timestamp, now: Timestamp) -> bool {
        now.since(last) > JUMP
    }

    pub(crate) fn deletion_time(&self, now: Timestamp) -> Timestamp {
        let since = now.since(self.at);
        if since < PAUSE {
            self.before.plus(since)
        } else {
            now
        }
    }

    /// Stores the jump if the current command caused it.
    pub(crate) fn save_if_new(
        self,
        store: &mut dyn WriteStore,
        now: Timestamp,
    ) -> Result<(), StoreError> {
        if self.at == now {
            write(store, CLOCK_JUMP, &[], &self)
        } else {
            Ok(())
        }
    }
}

/// Returns the time by which a command stamped `now` would delete records and end holds. It is the
/// log time, except that it lags behind for a day after the log time jumps ahead.
pub(crate) fn deletion_time(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Timestamp, StoreError> {
    let state: Option<ShardState> = read(store, STATE, &[])?;
    let last = state.map_or(Timestamp(0), |state| state.last_stamp);
    let now = now.max(last);
    let jump = ClockJump::at(store, last, now)?;
    Ok(jump.map_or(now, |jump| jump.deletion_time(now)))
}

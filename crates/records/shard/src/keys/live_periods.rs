//! The index of live key periods, which are those that still have any data. Periodic work reads
//! this index instead of all periods, because with daily keys there are a thousand ended ones after
//! three years.
//!
//! ```text
//! open -> closing -> closed -> unreadable -> dropped -> forgotten here
//! ```
//! The index exists once the shard has adopted
//! [`Feature::LivePeriods`](crate::Feature::LivePeriods). [`crate::period_end`] moves a period
//! through these stages.

use bailiwick_envelope::schedule::LASTING;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{KeyId, Timestamp};
use serde::{Deserialize, Serialize};

use super::erasures;
use crate::machine::Machine;
use crate::state::rows::{PeriodRow, read, read_numbered, write};
use crate::state::tables::{LIVE_PERIODS, PERIODS};

/// The stage that a period has reached on its way to erasure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Stage {
    /// The scan for holds and requests that need the key period's records has not started, or must
    /// start again.
    Open,
    /// The shard is scanning for holds and requests that need the key period's records.
    Closing,
    /// The log lists the holds and requests that need the period's records.
    Closed,
    /// The period is closed, and all members of one role have destroyed their keys.
    Unreadable,
    /// The period's records are gone, and its sessions are being removed.
    Dropped,
}

/// The frequently read fields of a live period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LivePeriod {
    pub(crate) kid: KeyId,
    /// The time from which the period's keys may no longer seal.
    pub(crate) not_after: Timestamp,
    pub(crate) erase_by: Timestamp,
    pub(crate) stage: Stage,
    /// The number of holds and requests that needed the key period's records when the shard last
    /// checked.
    pub(crate) held: u32,
    /// The earliest time at which a request that needs the key period's records may expire.
    pub(crate) again: Timestamp,
}

impl LivePeriod {
    /// Returns whether the period's keys stay while any of its phone numbers is stored.
    pub(crate) fn is_lasting(&self) -> bool {
        self.erase_by == LASTING
    }

    /// Returns whether the log does not yet list the holds and requests that need the period's
    /// records.
    pub(crate) fn is_unclosed(&self) -> bool {
        matches!(self.stage, Stage::Open | Stage::Closing)
    }

    fn new(period: &PeriodRow) -> Self {
        Self {
            kid: period.kid,
            not_after: period.not_after,
            erase_by: period.erase_by,
            stage: Stage::Open,
            held: 0,
            again: Timestamp(u64::MAX),
        }
    }
}

/// Returns every live period with its number, in order.
pub(crate) fn all(store: &dyn ReadStore) -> Result<Vec<(u32, LivePeriod)>, StoreError> {
    read_numbered(store, LIVE_PERIODS)
}

/// Reads a live period. Returns `None` if the period has ended or the index does not exist yet.
pub(crate) fn load(store: &dyn ReadStore, number: u32) -> Result<Option<LivePeriod>, StoreError> {
    read(store, LIVE_PERIODS, &number.to_be_bytes())
}

pub(crate) fn save(
    machine: &mut Machine<'_>,
    number: u32,
    live: &LivePeriod,
) -> Result<(), StoreError> {
    write(machine.store, LIVE_PERIODS, &number.to_be_bytes(), live)
}

/// Puts a key period in the `Open` stage, either because it is new or because the scan for holds
/// and requests that need it must start again.
pub(crate) fn open(
    machine: &mut Machine<'_>,
    number: u32,
    period: &PeriodRow,
) -> Result<(), StoreError> {
    save(machine, number, &LivePeriod::new(period))
}

/// Removes a period that has no data left.
pub(crate) fn end(machine: &mut Machine<'_>, number: u32) -> Result<(), StoreError> {
    machine.store.delete(LIVE_PERIODS, &number.to_be_bytes())
}

/// Builds the index of live key periods, which lists every period whose data is not all deleted
/// yet.
pub(crate) fn begin(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    for (number, period) in read_numbered(machine.reader(), PERIODS)? {
        if erasures::has_ended(machine.reader(), number)? {
            continue;
        }
        let mut live = LivePeriod::new(&period);
        if erasures::is_dropped(machine.reader(), number)? {
            live.stage = Stage::Dropped;
        }
        save(machine, number, &live)?;
    }
    Ok(())
}

//! Daily limits on how often a service may look up accounts or answer authorities, and on how many
//! phone numbers may be ended and subjects erased.

use bailiwick_types::Timestamp;
use bailiwick_types::store::{StoreError, Table};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::rows::{read, write};

const DAY_SECONDS: u64 = 24 * 60 * 60;

/// The amount of a budget that was used on the last day with any use.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct SpentRow {
    /// The day, counted from 1 January 1970.
    day: u64,
    count: u32,
}

/// Charges `times` to the caller's budget for the current day of log time. Returns false, and
/// charges nothing, if that would exceed `limit`.
pub(crate) fn spend(
    machine: &mut Machine<'_>,
    table: Table,
    times: u32,
    limit: u32,
) -> Result<bool, StoreError> {
    let by = machine.by.clone();
    spend_budget(machine, table, by.as_str().as_bytes(), times, limit)
}

/// Charges `times` to the daily budget that is stored under `key`. Returns false, and charges
/// nothing, if that would exceed `limit`.
pub(crate) fn spend_budget(
    machine: &mut Machine<'_>,
    table: Table,
    key: &[u8],
    times: u32,
    limit: u32,
) -> Result<bool, StoreError> {
    let day = today(machine);
    let count = spent_today(machine, table, key)?.saturating_add(times);
    if count > limit {
        return Ok(false);
    }
    write(machine.store, table, key, &SpentRow { day, count })?;
    Ok(true)
}

/// Returns how much is left today of the budget of `limit` that is stored under `key`.
pub(crate) fn remaining(
    machine: &Machine<'_>,
    table: Table,
    key: &[u8],
    limit: u32,
) -> Result<u32, StoreError> {
    Ok(limit.saturating_sub(spent_today(machine, table, key)?))
}

/// Returns the current day of log time, counted from 1 January 1970.
pub(crate) fn today(machine: &Machine<'_>) -> u64 {
    day_number(machine.stamp)
}

/// Returns the day of `time`, counted from 1 January 1970.
pub(crate) fn day_number(time: Timestamp) -> u64 {
    time.seconds() / DAY_SECONDS
}

fn spent_today(machine: &Machine<'_>, table: Table, key: &[u8]) -> Result<u32, StoreError> {
    let row: Option<SpentRow> = read(machine.reader(), table, key)?;
    Ok(row
        .filter(|row| row.day == today(machine))
        .map_or(0, |row| row.count))
}

//! What one service may do in a day: look up accounts, make answers, end phone numbers.

use bailiwick_types::store::{StoreError, Table};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::rows::{read, write};

const DAY_SECONDS: u64 = 24 * 60 * 60;

/// How often somebody has done something on the last day that they did, or about how many.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct SpentRow {
    /// Since 1970.
    day: u64,
    count: u32,
}

/// Counts what whoever proposes the command does in a day, by log time; false, and not counted, above the limit.
pub(crate) fn spend(
    machine: &mut Machine<'_>,
    table: Table,
    times: u32,
    limit: u32,
) -> Result<bool, StoreError> {
    let by = machine.by.clone();
    spend_of(machine, (table, by.as_str().as_bytes()), times, limit)
}

/// The same for the budget that is kept under this key.
pub(crate) fn spend_of(
    machine: &mut Machine<'_>,
    (table, key): (Table, &[u8]),
    times: u32,
    limit: u32,
) -> Result<bool, StoreError> {
    let day = machine.stamp.seconds() / DAY_SECONDS;
    let known: SpentRow = read(machine.reader(), table, key)?.unwrap_or_default();
    let count = match known.day == day {
        true => known.count.saturating_add(times),
        false => times,
    };
    if count > limit {
        return Ok(false);
    }
    write(machine.store, table, key, &SpentRow { day, count })?;
    Ok(true)
}

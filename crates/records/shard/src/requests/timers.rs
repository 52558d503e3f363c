//! Applies the changes to requests that time alone causes. When the earliest timer is due, the
//! leader proposes a command, and every replica decides by that command's stamp. After a clock
//! jump, timers wait for a day as deletion does, because a request that has ended no longer
//! protects its records.

use std::ops::Bound;

use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RequestId, Timestamp};

use super::recall;
use super::triage::advance;
use super::triage_row::{self, pass_time};
use crate::clock_jump;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::requests;
use crate::state::rows::{RequestRow, array, corrupt, read_required};
use crate::state::tables::{CASES, REQUESTS, TIMERS, timer_key};

/// The maximum number of requests that one command changes. With a leaf for each, this takes well
/// under a second.
const REQUESTS_PER_STEP: usize = 256;

/// Advances the requests whose timers are due. Any beyond the limit wait for the next command.
pub(crate) fn fire_due_timers(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    let now = machine.deletion_time();
    let later = timer_key(Timestamp(now.0.saturating_add(1)), 0);
    let keys = (Bound::Unbounded, Bound::Excluded(&later[..]));
    for (_, rd) in machine.store.scan(TIMERS, keys, REQUESTS_PER_STEP)? {
        let mut row: RequestRow = read_required(machine.reader(), REQUESTS, &rd)?;
        let id = RequestId(array(TIMERS, &rd)?);
        let mut case = triage_row::load(machine.reader(), &id)?.ok_or_else(|| corrupt(CASES))?;
        match pass_time(&mut row, &mut case, now) {
            // The request's own `not_after` already implies that it has lapsed, so no leaf is
            // needed.
            None if case.ticket.is_none() => row.state = row.state_at(now),
            Some(reason) => {
                recall::log(machine, id, reason)?;
            }
            None => advance(machine, &mut row, &mut case)?,
        }

        requests::save_with(machine, &row, case)?;
    }

    Ok(Outcome::Accepted)
}

/// Returns the time at which the shard's earliest timer is due.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn next_timer(store: &dyn ReadStore) -> Result<Option<Timestamp>, StoreError> {
    let first = store.scan_prefix(TIMERS, &[], 1)?;
    first
        .first()
        .map(|(key, _)| decode_due_time(key))
        .transpose()
}

/// Returns whether the shard's earliest timer is due at `now`, or `None` if there are no timers.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_due(store: &dyn ReadStore, now: Timestamp) -> Result<Option<bool>, StoreError> {
    let Some(next) = next_timer(store)? else {
        return Ok(None);
    };
    Ok(Some(next <= clock_jump::deletion_time(store, now)?))
}

fn decode_due_time(key: &[u8]) -> Result<Timestamp, StoreError> {
    let due = key.first_chunk::<8>().ok_or_else(|| corrupt(TIMERS))?;
    Ok(Timestamp(u64::from_be_bytes(*due)))
}

//! The schedule on which accounts are checked for phone numbers that have ended
//! (docs/explanation/cryptography.md section 16).
//!
//! A number ends when the next one is confirmed, or when its end is recorded. Each such event adds
//! a row under its minute, and the retention sweep takes the row once the retention has passed
//! since then. Numbers that are still in use therefore cost no recurring work. A row names a record
//! and not its subject, so it reveals nothing about an account that was erased.

use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, Timestamp};

use crate::machine::Machine;
use crate::state::rows::{Place, array, corrupt, parse, rows_after, write};
use crate::state::tables::{NUMBER_CHECKS, Position};

/// The checks that delete an account's former phone numbers are scheduled at multiples of this many
/// minutes. Deletions are thus logged in batches, and the log does not show when each number ended.
const BATCH_MINUTES: u32 = 60;

/// Returns whether this group schedules checks for phone numbers that accounts no longer have. It
/// starts doing so when it first keeps a number because the number is still in use.
pub(crate) fn are_used(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(store.get(NUMBER_CHECKS, &[])?.is_some())
}

/// Makes this group schedule checks for phone numbers that accounts no longer have, from now on.
pub(crate) fn begin(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    machine.store.put(NUMBER_CHECKS, &[], &[])
}

/// Schedules a check for former phone numbers of a record's account, for when the retention has
/// passed since `minute`.
pub(crate) fn schedule(
    machine: &mut Machine<'_>,
    minute: Minute,
    (period, position): Place,
) -> Result<(), StoreError> {
    let batch = minute
        .0
        .div_ceil(BATCH_MINUTES)
        .saturating_mul(BATCH_MINUTES);
    let key = [
        &batch.to_be_bytes()[..],
        &period.to_be_bytes(),
        &position.key(),
    ]
    .concat();
    write(machine.store, NUMBER_CHECKS, &key, &machine.stamp)
}

fn due_at(terms: &RetentionTerms, key: &[u8]) -> Result<Timestamp, StoreError> {
    let minute = key.first_chunk().ok_or_else(|| corrupt(NUMBER_CHECKS))?;
    Ok(terms.due_at(Category::Phone, Minute(u32::from_be_bytes(*minute))))
}

/// Returns the time since which the earliest scheduled check for former phone numbers has been
/// waiting, if it is due at `now`.
pub(crate) fn due_since(
    store: &dyn ReadStore,
    terms: &RetentionTerms,
    now: Timestamp,
) -> Result<Option<Timestamp>, StoreError> {
    let Some((key, value)) = rows_after(store, NUMBER_CHECKS, &[], 1)?.pop() else {
        return Ok(None);
    };
    let due = due_at(terms, &key)?;
    // The check of a number from years ago is not late when that number has just been imported.
    let scheduled_at: Timestamp = parse(NUMBER_CHECKS, &value)?;
    Ok((due <= now).then(|| due.max(scheduled_at).min(now)))
}

/// Removes up to `limit` scheduled checks for former phone numbers that are due, and returns the
/// key period and position of the record that each names.
pub(crate) fn take_due(
    machine: &mut Machine<'_>,
    terms: &RetentionTerms,
    limit: usize,
) -> Result<Vec<Place>, StoreError> {
    let now = machine.deletion_time();
    let mut places = Vec::new();
    for (key, _) in rows_after(machine.reader(), NUMBER_CHECKS, &[], limit)? {
        if now < due_at(terms, &key)? {
            break;
        }
        let period = key.get(4..8).ok_or_else(|| corrupt(NUMBER_CHECKS))?;
        let position = Position::from_key_tail(&key).ok_or_else(|| corrupt(NUMBER_CHECKS))?;
        places.push((u32::from_be_bytes(array(NUMBER_CHECKS, period)?), position));
        machine.store.delete(NUMBER_CHECKS, &key)?;
    }
    Ok(places)
}

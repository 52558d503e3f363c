//! Schedules the later pseudonym keys (docs/explanation/cryptography.md section 20). The vaults
//! never get a key. They only decide when each one starts, and refuse scopes that lack one.
//!
//! The invariant is that no open hold, and no request at its entry, covers a minute in which a key
//! that it does not name is in use.

use bailiwick_envelope::pseudonym_keys::{KEYS, NOTICE, ScheduledKey, key_at, last_minute};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::Minute;
use bailiwick_types::store::{ReadStore, StoreError};

use super::root::agreed_later_keys;
use crate::cases::hold_rows;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::rejection::Rejection;
use crate::state::rows::{read, write};
use crate::state::tables::PSEUDONYM_KEYS;

/// Returns the later keys that have been scheduled, in the order of their numbers.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn schedule(store: &dyn ReadStore) -> Result<Vec<ScheduledKey>, StoreError> {
    Ok(read(store, PSEUDONYM_KEYS, &[])?.unwrap_or_default())
}

/// Schedules the later keys on which the approvers newly agree. A key stays even if they drop it,
/// because records may have been stored under it.
pub(crate) fn follow_root(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    if machine.state.shard.partition != 0 || !machine.has(Feature::PseudonymKeys)? {
        return Ok(());
    }

    let mut agreed = agreed_later_keys(machine)?;
    agreed.sort();
    let mut keys = schedule(machine.reader())?;
    let known = keys.len();

    // Later keys are numbered from 2, and are scheduled without gaps. Each is added with the latest
    // possible start, because `bring_forward` only moves a start to an earlier minute.
    for key in agreed {
        if usize::from(key.number) == keys.len() + 2 && key.number <= KEYS {
            keys.push(ScheduledKey::new(key, Minute(u32::MAX)));
        }
    }

    if keys.len() == known {
        return Ok(());
    }

    write(machine.store, PSEUDONYM_KEYS, &[], &keys)?;
    bring_forward(machine)
}

/// Moves the start of each waiting key to the earliest minute that the open holds allow.
pub(crate) fn bring_forward(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let mut keys = schedule(machine.reader())?;
    let mut earliest = Minute(machine.stamp.plus(NOTICE).minute().0.saturating_add(1));
    let may_move = |entry: &ScheduledKey| entry.starts > earliest.max(entry.key.not_before);
    if !keys.iter().any(may_move) {
        return Ok(());
    }

    let mut covered = Vec::new();
    for id in hold_rows::open(machine.reader())? {
        if let Some(hold) = hold_rows::load(machine.reader(), id)? {
            let end = Minute(last_minute(&hold.order.scope).0.saturating_add(1));
            covered.push((hold.order.pseudonym_keys(), end));
        }
    }

    for entry in &mut keys {
        let allowed = covered
            .iter()
            .filter(|(named, _)| *named < entry.key.number)
            .map(|(_, end)| *end)
            .fold(earliest.max(entry.key.not_before), Minute::max);
        entry.starts = entry.starts.min(allowed);
        earliest = earliest.max(entry.starts);
    }

    write(machine.store, PSEUDONYM_KEYS, &[], &keys)
}

/// Rejects a scope that names its subjects under only `named` keys, if its windows need more.
pub(crate) fn check_scope(
    machine: &Machine<'_>,
    scope: &[ScopeLine],
    named: u16,
) -> Result<(), Stop> {
    let number = key_at(&schedule(machine.reader())?, last_minute(scope));
    if named < number {
        return Err(Rejection::PseudonymKeyMissing { number }.into());
    }
    Ok(())
}

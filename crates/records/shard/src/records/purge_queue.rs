//! The queue of erased subjects whose records [`crate::retention::purge`] has yet to delete.

use std::time::Duration;

use bailiwick_types::store::StoreError;
use bailiwick_types::{SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::rows::{array, corrupt, write};
use crate::state::tables::PURGES;

/// The delay before held records are checked again.
pub(crate) const RECHECK_HELD: Duration = Duration::from_hours(1);

/// The progress of a pass over one subject's records.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct PassRow {
    /// Whether an earlier pass over the erased subject's records has already removed their ids from
    /// the index that detects duplicates.
    pub(crate) is_repeat: bool,
    /// The key period and the key of the last record that the pass has examined.
    pub(crate) after: (u32, Vec<u8>),
    /// Whether the pass has found a held record.
    pub(crate) has_held: bool,
    /// The latest time until which the policy's minimum retention keeps one of the records examined
    /// so far.
    pub(crate) owed_until: Option<Timestamp>,
}

fn key(due: Timestamp, subject: &SubjectPseudonym) -> Vec<u8> {
    [&due.0.to_be_bytes()[..], &subject.0].concat()
}

pub(crate) fn key_parts(key: &[u8]) -> Result<(Timestamp, SubjectPseudonym), StoreError> {
    let (due, subject) = key.split_first_chunk().ok_or_else(|| corrupt(PURGES))?;
    let subject = SubjectPseudonym(array(PURGES, subject)?);
    Ok((Timestamp(u64::from_be_bytes(*due)), subject))
}

/// Schedules the first attempt to delete the records of a subject that was just marked as erased.
pub(crate) fn schedule(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    delay: Duration,
) -> Result<(), StoreError> {
    let key = key(machine.deletion_time().plus(delay), subject);
    write(machine.store, PURGES, &key, &PassRow::default())
}

/// Schedules a further pass over an erased subject's records.
pub(crate) fn repeat(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    due: Timestamp,
) -> Result<(), StoreError> {
    let repeat = PassRow {
        is_repeat: true,
        ..PassRow::default()
    };
    // A newer erasure of this subject may be scheduled for the same time, and its row must not be
    // replaced.
    let key = key(due, subject);
    if machine.store.get(PURGES, &key)?.is_none() {
        write(machine.store, PURGES, &key, &repeat)?;
    }
    Ok(())
}

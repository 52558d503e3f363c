//! Remembers up to which minute a subject's records were erased, so that an import or a replay
//! cannot store them again. Later records are accepted, because they belong to a new account with
//! the same id.
//!
//! A tombstone is kept for ever, because a phone number that is still in use can have any age. Its
//! key is a hash of the subject's pseudonym, which is itself keyed. The table therefore lists no
//! pseudonyms, and testing an account id against it needs the pseudonym key.

use std::time::Duration;

use bailiwick_envelope::block::BorrowedRecord;
use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Minute, SubjectPseudonym};

use super::purge;
use crate::machine::Machine;
use crate::state::rows::{parse, read, write};
use crate::state::tables::TOMBSTONES;

fn key(subject: &SubjectPseudonym) -> [u8; 32] {
    let digest = hash(HashTag::Salt, |e| {
        e.bytes(&subject.0).text("erased subject");
    });
    digest.0
}

/// Returns the last minute whose records of this subject were erased.
pub(crate) fn last_erased(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
) -> Result<Option<Minute>, StoreError> {
    read(store, TOMBSTONES, &key(subject))
}

/// Marks a subject's records up to and including the minute `last` as erased, and schedules their
/// deletion after `delay`. It does nothing if the subject's tombstone already covers that minute.
pub(super) fn place(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    last: Minute,
    delay: Duration,
) -> Result<(), StoreError> {
    if last_erased(machine.reader(), subject)? >= Some(last) {
        return Ok(());
    }
    write(machine.store, TOMBSTONES, &key(subject), &last)?;
    if latest_erased_minute(machine.reader())? < Some(last) {
        write(machine.store, TOMBSTONES, &[], &last)?;
    }
    purge::schedule(machine, subject, delay)
}

/// Returns the latest minute up to which any subject's records were erased.
fn latest_erased_minute(store: &dyn ReadStore) -> Result<Option<Minute>, StoreError> {
    read(store, TOMBSTONES, &[])
}

/// Returns for each record of a block whether it is from before its subject's erasure, and so must
/// not be stored. Records that are newer than every erasure need no lookup.
pub(crate) fn covered_records(
    store: &dyn ReadStore,
    block: &[BorrowedRecord<'_>],
) -> Result<Vec<bool>, StoreError> {
    let latest = latest_erased_minute(store)?;
    let asked: Vec<(usize, [u8; 32])> = (0..)
        .zip(block)
        .filter(|(_, record)| Some(record.minute) <= latest)
        .map(|(at, record)| (at, key(&record.subject)))
        .collect();
    let keys: Vec<&[u8]> = asked.iter().map(|(_, key)| &key[..]).collect();
    let mut covered = vec![false; block.len()];
    for (&(at, _), row) in asked.iter().zip(store.get_many(TOMBSTONES, &keys)?) {
        if let Some(row) = row {
            covered[at] = block[at].minute <= parse::<Minute>(TOMBSTONES, &row)?;
        }
    }
    Ok(covered)
}

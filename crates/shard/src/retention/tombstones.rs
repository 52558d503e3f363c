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
use crate::state::rows::{read, write};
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
    if Tombstones::read(machine.reader())?.latest < Some(last) {
        write(machine.store, TOMBSTONES, &[], &last)?;
    }
    purge::schedule(machine, subject, delay)
}

/// Checks whether the records of one block are from before their subjects' erasure, and so must not
/// be stored.
pub(crate) struct Tombstones {
    /// The latest minute up to which any subject's records were erased. Newer records need no
    /// lookup.
    latest: Option<Minute>,
}

impl Tombstones {
    pub(crate) fn read(store: &dyn ReadStore) -> Result<Self, StoreError> {
        let latest = read(store, TOMBSTONES, &[])?;
        Ok(Self { latest })
    }

    /// Returns whether a record is from before its subject's erasure.
    pub(crate) fn cover(
        &self,
        store: &dyn ReadStore,
        record: &BorrowedRecord<'_>,
    ) -> Result<bool, StoreError> {
        let minute = Some(record.minute);
        Ok(minute <= self.latest && minute <= last_erased(store, &record.subject)?)
    }
}

//! Remembers up to which time a subject's records were erased, so that an import or a replay
//! cannot store them again. Later records are accepted, because they belong to a new account with
//! the same id.
//!
//! A tombstone is kept for ever, because a phone number that is still in use can have any age. Its
//! key is a hash of the subject's pseudonym, which is itself keyed. The table therefore lists no
//! pseudonyms, and testing an account id against it needs the pseudonym key.

use std::time::Duration;

use bailiwick_envelope::block::BorrowedRecord;
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Minute, Name, SubjectPseudonym, codec};

use super::{deletion_sources, purge_queue};
use crate::machine::Machine;
use crate::state::rows::{self, corrupt, parse, write};
use crate::state::tables::TOMBSTONES;

pub(super) fn key(subject: &SubjectPseudonym) -> [u8; 32] {
    let digest = hash(HashTag::Salt, |e| {
        e.bytes(&subject.0).text("erased subject");
    });
    digest.0
}

/// Decodes a tombstone: its minute, followed by its rank unless it covers the whole minute.
fn decode(row: &[u8]) -> Result<EventTime, StoreError> {
    let (minute, rank) = row
        .split_at_checked(size_of::<Minute>())
        .ok_or_else(|| corrupt(TOMBSTONES))?;
    Ok(EventTime::new(
        parse(TOMBSTONES, minute)?,
        Rank::from_bytes(rank),
    ))
}

/// Returns the time up to which a subject's records were erased.
pub(crate) fn read(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
) -> Result<Option<EventTime>, StoreError> {
    let key = key(subject);
    in_force(store, &key, store.get(TOMBSTONES, &key)?)
}

/// Returns the known times at which a backend deleted a subject's account, the earliest first.
pub(crate) fn deletions(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
) -> Result<Vec<EventTime>, StoreError> {
    read(store, subject)?.map_or(Ok(Vec::new()), |tombstone| {
        deletion_sources::times(store, &key(subject), tombstone)
    })
}

/// Decodes the tombstone under `key`, and takes back the deletions of stolen services.
fn in_force(
    store: &dyn ReadStore,
    key: &[u8],
    row: Option<Vec<u8>>,
) -> Result<Option<EventTime>, StoreError> {
    row.map_or(Ok(None), |row| {
        deletion_sources::in_force(store, key, decode(&row)?)
    })
}

/// The party that erases a subject's records.
#[derive(Clone, Copy)]
pub(crate) enum Source<'a> {
    Clerk,
    /// An edge, on behalf of this backend.
    Edge(Option<&'a Name>),
}

/// Returns whether a tombstone covers an event. It covers one of its own minute unless that event
/// is known to be later.
pub(crate) fn covers(tombstone: Option<EventTime>, event: EventTime) -> bool {
    tombstone.is_some_and(|tombstone| !event.is_after(tombstone))
}

/// Returns the tombstone that covers all that `tombstone` covers, and every record up to `last`.
pub(crate) fn extend(tombstone: Option<EventTime>, last: EventTime) -> EventTime {
    let Some(known) = tombstone else {
        return last;
    };
    match known.compare(last) {
        Some(order) if order.is_lt() => last,
        Some(_) => known,
        None => EventTime::new(last.minute, Rank::NONE),
    }
}

/// Marks a subject's records up to and including the time `last` as erased, and schedules their
/// deletion after `delay`. If the subject's tombstone already covers that time, only the time of a
/// deletion is noted.
pub(crate) fn place(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    last: EventTime,
    delay: Duration,
    source: Source<'_>,
) -> Result<(), StoreError> {
    let known = read(machine.reader(), subject)?;
    let at = last;
    let last = extend(known, last);
    if let Source::Edge(backend) = source
        && known == Some(last)
    {
        return deletion_sources::note_covered(machine, &key(subject), last, backend, at);
    }

    let is_made_final =
        matches!(source, Source::Clerk) && deletion_sources::forget(machine, &key(subject), known)?;
    if known == Some(last) && !is_made_final {
        return Ok(());
    }
    if let Source::Edge(backend) = source {
        deletion_sources::note(machine, &key(subject), backend, known)?;
    }

    let mut row = codec::encode(&last.minute).map_err(|_| corrupt(TOMBSTONES))?;
    row.extend(last.rank.as_bytes());
    machine.store.put(TOMBSTONES, &key(subject), &row)?;
    if latest_erased_minute(machine.reader())? < Some(last.minute) {
        write(machine.store, TOMBSTONES, &[], &last.minute)?;
    }

    purge_queue::schedule(machine, subject, delay)
}

/// Returns the latest minute up to which any subject's records were erased.
fn latest_erased_minute(store: &dyn ReadStore) -> Result<Option<Minute>, StoreError> {
    rows::read(store, TOMBSTONES, &[])
}

/// Returns for each record of a block whether it is from before its subject's erasure.
/// `ranks` has one rank for each record, or is empty. Records that are newer than
/// every erasure need no lookup.
pub(crate) fn covered_records(
    store: &dyn ReadStore,
    block: &[BorrowedRecord<'_>],
    ranks: &[Rank],
) -> Result<Vec<bool>, StoreError> {
    let latest = latest_erased_minute(store)?;
    let asked: Vec<(usize, [u8; 32])> = (0..)
        .zip(block)
        .filter(|(_, record)| Some(record.minute) <= latest)
        .map(|(at, record)| (at, key(&record.subject)))
        .collect();
    let keys: Vec<&[u8]> = asked.iter().map(|(_, key)| &key[..]).collect();
    let mut covered = vec![false; block.len()];
    for (&(at, key), row) in asked.iter().zip(store.get_many(TOMBSTONES, &keys)?) {
        let tombstone = in_force(store, &key, row)?;
        let rank = ranks.get(at).copied().unwrap_or_default();
        covered[at] = covers(tombstone, EventTime::new(block[at].minute, rank));
    }
    Ok(covered)
}

//! Whether a record is held back from deletion: by a hold that stands, or by a request that is not over.
//!
//! Requests need no hold of their own to be placed (rule R27): before anything is deleted, every
//! request up to then is noted here with its subjects, so that what it asks about is kept from its own
//! log entry on. The index may name what is over; what it names is looked at again each time.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::partition::KeptScope;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, HoldId, RequestId, SubjectPseudonym, Timestamp};

use crate::machine::Machine;
use crate::query::SHORT_PAGE;
use crate::records::numbers::with_preserved;
use crate::retention::partitioned;
use crate::state::clock_jump::deletion_time;
use crate::state::rows::{RequestRow, array, corrupt, demand, rows_after, rows_between, tail_u32};
use crate::state::tables::{HELD, REQUEST_NUMBERS, REQUESTS, held_key};
use crate::view::RequestState;
use crate::{holds, requests};

/// The index names a hold.
pub(crate) const BY_HOLD: u8 = 1;
/// The index names a request.
pub(crate) const BY_REQUEST: u8 = 2;
/// The index names what the home group told: in a jurisdiction of several partitions.
pub(crate) const BY_HOME: u8 = 3;
/// Requests noted at a time.
const PAGE: usize = 256;

/// First instant at which a request keeps nothing, whatever became of it.
pub(crate) fn request_until(row: &RequestRow) -> Timestamp {
    row.request.kept_until()
}

/// When time alone may next end what a request keeps.
pub(crate) fn request_end(row: &RequestRow) -> Timestamp {
    match row.state.is_open() {
        true => row.request.not_after,
        false => request_until(row),
    }
}

pub(crate) fn request_holds(row: &RequestRow, now: Timestamp) -> bool {
    let state = row.state_at(now);
    let waits = state.is_open() || state == RequestState::Disclosed;
    waits && now < request_until(row)
}

/// Notes all requests after the number `noted`, and returns the last one's.
pub(crate) fn note_requests(machine: &mut Machine<'_>, noted: u32) -> Result<u32, StoreError> {
    let mut from = noted.to_be_bytes().to_vec();
    loop {
        let rows = rows_after(machine.reader(), REQUEST_NUMBERS, &from, PAGE)?;
        let Some((last, _)) = rows.last() else {
            return tail_u32(REQUEST_NUMBERS, &from);
        };
        from = last.clone();
        for (_, rd) in rows {
            let row: RequestRow = demand(machine.reader(), REQUESTS, &rd)?;
            if !request_holds(&row, machine.deletion_time()) {
                continue;
            }
            for line in &row.request.scope {
                let key = held_key(&line.subject, BY_REQUEST, &row.request.id().0);
                machine.store.put(HELD, &key, &[])?;
            }
        }
    }
}

/// What requests keep at `now`, of at most `limit` after a number, and the last one's number if there are more.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn kept_by_requests(
    store: &dyn ReadStore,
    after: u32,
    limit: usize,
    now: Timestamp,
) -> Result<(Vec<KeptScope>, Option<u32>), StoreError> {
    let (now, limit) = (deletion_time(store, now)?, limit.clamp(1, SHORT_PAGE));
    let rows = rows_after(store, REQUEST_NUMBERS, &after.to_be_bytes(), limit)?;
    let last = rows
        .last()
        .filter(|_| rows.len() == limit)
        .map(|(key, _)| tail_u32(REQUEST_NUMBERS, key));
    let mut kept = Vec::new();
    for (_, rd) in &rows {
        let row: RequestRow = demand(store, REQUESTS, rd)?;
        if request_holds(&row, now) {
            let id = Digest(row.request.id().0);
            let scope = row.request.scope;
            kept.push(KeptScope { id, scope });
        }
    }
    Ok((kept, last.transpose()?))
}

/// Whether the index names a subject, even for a hold or a request that is over.
pub(crate) fn is_named(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
) -> Result<bool, StoreError> {
    Ok(!store.scan_prefix(HELD, &subject.0, 1)?.is_empty())
}

/// All subjects that the index names.
pub(crate) fn held_subjects(
    store: &dyn ReadStore,
) -> Result<BTreeSet<SubjectPseudonym>, StoreError> {
    rows_between(store, HELD, (Vec::new(), None), PAGE)
        .map(|row| {
            let (key, _) = row?;
            let subject = key.first_chunk().ok_or_else(|| corrupt(HELD))?;
            Ok(SubjectPseudonym(*subject))
        })
        .collect()
}

/// What the index names: by which of the three, and its id.
type Place = (u8, [u8; 32]);

/// Looks records up, and remembers what it has read of holds and requests.
pub(crate) struct Guard<'a> {
    store: &'a dyn ReadStore,
    now: Timestamp,
    /// The scope of what stands; nothing of what is over.
    known: BTreeMap<Place, Vec<ScopeLine>>,
    /// [`Guard::lines_about`] the subjects that the index names.
    about: BTreeMap<SubjectPseudonym, Vec<ScopeLine>>,
}

impl<'a> Guard<'a> {
    pub(crate) fn new(store: &'a dyn ReadStore, now: Timestamp) -> Self {
        Self {
            store,
            now,
            known: BTreeMap::new(),
            about: BTreeMap::new(),
        }
    }

    /// Whether anything stands against the deletion of a record.
    pub(crate) fn keeps(&mut self, record: &SealedRecord) -> Result<bool, StoreError> {
        let covers =
            |line: &ScopeLine| line.covers(&record.subject, record.category, record.minute);
        if let Some(lines) = self.about.get(&record.subject) {
            return Ok(lines.iter().any(covers));
        }
        let lines = self.lines_about(&record.subject)?;
        let is_kept = lines.iter().any(covers);
        if !lines.is_empty() {
            self.about.insert(record.subject, lines);
        }
        Ok(is_kept)
    }

    /// All that stands against the deletion of records of a subject, with the numbers that are carried into those windows.
    pub(crate) fn lines_about(
        &mut self,
        subject: &SubjectPseudonym,
    ) -> Result<Vec<ScopeLine>, StoreError> {
        let mut lines = Vec::new();
        for place in self.places(subject)? {
            let about = self.standing(place)?.iter();
            lines.extend(about.filter(|line| line.subject == *subject).cloned());
        }
        with_preserved(self.store, &lines)
    }

    /// What the index names for a subject.
    fn places(&self, subject: &SubjectPseudonym) -> Result<Vec<Place>, StoreError> {
        let place = |key: &[u8]| -> Result<Place, StoreError> {
            let (by, id) = key
                .get(16..)
                .and_then(<[u8]>::split_first)
                .ok_or_else(|| corrupt(HELD))?;
            Ok((*by, array(HELD, id)?))
        };
        self.store
            .scan_prefix(HELD, &subject.0, usize::MAX)?
            .iter()
            .map(|(key, _)| place(key))
            .collect()
    }

    /// The scope of what the index names, if it stands.
    fn standing(&mut self, place: Place) -> Result<&[ScopeLine], StoreError> {
        if !self.known.contains_key(&place) {
            let scope = self.scope(place)?;
            self.known.insert(place, scope);
        }
        Ok(&self.known[&place])
    }

    fn scope(&self, (by, id): Place) -> Result<Vec<ScopeLine>, StoreError> {
        if by == BY_HOLD {
            return Ok(holds::load(self.store, HoldId(id))?
                .filter(|hold| hold.holds_at(self.now))
                .map_or_else(Vec::new, |hold| hold.order.scope));
        }
        if by == BY_HOME {
            return partitioned::scope(self.store, &id, self.now);
        }
        Ok(requests::load(self.store, &RequestId(id))?
            .filter(|row| request_holds(row, self.now))
            .map_or_else(Vec::new, |row| row.request.scope))
    }
}

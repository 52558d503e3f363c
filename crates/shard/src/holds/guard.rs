//! Decides whether a record is protected from deletion by an active hold or by a request that has
//! not ended.
//!
//! A request protects its records without a separate hold (rule R27). Before any deletion, all
//! requests so far are added to the `HELD` index under their subjects, so their records are
//! protected from the moment they are logged. The index may list holds and requests that have
//! ended, so every lookup checks them again.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::partition::KeptScope;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ALL_KEYS, ReadStore, StoreError};
use bailiwick_types::{Digest, HoldId, RequestId, SubjectPseudonym, Timestamp};

use crate::clock_jump::deletion_time;
use crate::machine::Machine;
use crate::records::numbers::{with_carried_under, with_preserved};
use crate::requests::extensions::request_extensions;
use crate::retention::partitioned;
use crate::state::SHORT_PAGE;
use crate::state::rows::{
    RequestRow, array, corrupt, read_required, rows_after, rows_between, tail_u32,
};
use crate::state::tables::{HELD, REQUEST_NUMBERS, REQUESTS, held_key};
use crate::view::RequestState;
use crate::{holds, requests};

/// Marks a row of the `HELD` index that refers to a hold.
pub(crate) const BY_HOLD: u8 = 1;
/// Marks a row of the `HELD` index that refers to a request.
pub(crate) const BY_REQUEST: u8 = 2;
/// Marks a row of the `HELD` index that refers to a scope sent by the home group of a partitioned
/// jurisdiction.
pub(crate) const BY_HOME: u8 = 3;
/// The number of rows read at a time.
const PAGE: usize = 256;
/// The number of records after which a [`Guard`] tries to read the whole `HELD` index, instead of
/// looking up each further subject.
const LOOKUPS_BEFORE_READING: usize = 64;
/// The largest `HELD` index that a [`Guard`] reads as a whole. Reading this many rows costs less than
/// the lookups for one step of a sweep.
const WHOLE_INDEX_ROWS: usize = 8192;

/// Returns the time from which a request no longer protects its records, regardless of its state.
pub(crate) fn request_until(row: &RequestRow) -> Timestamp {
    row.request.kept_until()
}

/// Returns the next time at which a request may stop protecting its records merely because time has
/// passed.
pub(crate) fn request_end(row: &RequestRow) -> Timestamp {
    if row.state.is_open() {
        row.request.not_after
    } else {
        request_until(row)
    }
}

pub(crate) fn request_holds(row: &RequestRow, now: Timestamp) -> bool {
    let state = row.state_at(now);
    let waits = state.is_open() || state == RequestState::Disclosed;
    waits && now < request_until(row)
}

/// Adds the requests with numbers above `noted` to the `HELD` index, and returns the number of the
/// last request.
pub(crate) fn note_requests(machine: &mut Machine<'_>, noted: u32) -> Result<u32, StoreError> {
    let mut from = noted.to_be_bytes().to_vec();
    loop {
        let rows = rows_after(machine.reader(), REQUEST_NUMBERS, &from, PAGE)?;
        let Some((last, _)) = rows.last() else {
            return tail_u32(REQUEST_NUMBERS, &from);
        };
        from = last.clone();
        for (_, rd) in rows {
            let row: RequestRow = read_required(machine.reader(), REQUESTS, &rd)?;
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

/// Returns the scopes that are protected at `now` by up to `limit` requests whose numbers follow
/// `after`. If there may be more requests, it also returns the last number as a cursor.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn kept_by_requests(
    store: &dyn ReadStore,
    after: u32,
    limit: usize,
    now: Timestamp,
) -> Result<(Vec<KeptScope>, Option<u32>), StoreError> {
    let now = deletion_time(store, now)?;
    let limit = limit.clamp(1, SHORT_PAGE);
    let rows = rows_after(store, REQUEST_NUMBERS, &after.to_be_bytes(), limit)?;
    let last = rows
        .last()
        .filter(|_| rows.len() == limit)
        .map(|(key, _)| tail_u32(REQUEST_NUMBERS, key));
    let mut kept = Vec::new();
    for (_, rd) in &rows {
        let row: RequestRow = read_required(store, REQUESTS, rd)?;
        if request_holds(&row, now) {
            let id = Digest(row.request.id().0);
            let scope = row.request.scope;
            kept.push(KeptScope { id, scope });
        }
    }
    Ok((kept, last.transpose()?))
}

/// Returns whether the `HELD` index lists a subject, even if only for a hold or request that has
/// ended.
pub(crate) fn is_named(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
) -> Result<bool, StoreError> {
    Ok(!store.scan_prefix(HELD, &subject.0, 1)?.is_empty())
}

/// Returns all subjects that the `HELD` index lists.
pub(crate) fn held_subjects(
    store: &dyn ReadStore,
) -> Result<BTreeSet<SubjectPseudonym>, StoreError> {
    rows_between(store, HELD, Vec::new(), None, PAGE)
        .map(|row| decode_subject(&row?.0))
        .collect()
}

/// Returns all subjects that the `HELD` index lists, or `None` if it has more than
/// [`WHOLE_INDEX_ROWS`] rows.
fn all_named(store: &dyn ReadStore) -> Result<Option<BTreeSet<SubjectPseudonym>>, StoreError> {
    let rows = store.scan(HELD, ALL_KEYS, WHOLE_INDEX_ROWS + 1)?;
    (rows.len() <= WHOLE_INDEX_ROWS)
        .then(|| rows.iter().map(|(key, _)| decode_subject(key)).collect())
        .transpose()
}

fn decode_subject(key: &[u8]) -> Result<SubjectPseudonym, StoreError> {
    let subject = key.first_chunk().ok_or_else(|| corrupt(HELD))?;
    Ok(SubjectPseudonym(*subject))
}

/// An entry of the `HELD` index: its kind (`BY_HOLD`, `BY_REQUEST` or `BY_HOME`) and the id of the
/// hold or request.
type Place = (u8, [u8; 32]);

/// Checks whether records are protected from deletion, and caches the holds and requests that it
/// reads.
pub(crate) struct Guard<'a> {
    store: &'a dyn ReadStore,
    now: Timestamp,
    /// The scope of each hold and request read so far. It is empty for those that have ended.
    known: BTreeMap<Place, Vec<ScopeLine>>,
    /// Cached results of [`Guard::lines_about`], for subjects that have protected records.
    about: BTreeMap<SubjectPseudonym, Vec<ScopeLine>>,
    /// The number of records whose subjects were looked up in the index.
    lookups: usize,
    /// Every subject in the index, if the index was read as a whole.
    named: Option<BTreeSet<SubjectPseudonym>>,
}

impl<'a> Guard<'a> {
    pub(crate) fn new(store: &'a dyn ReadStore, now: Timestamp) -> Self {
        Self {
            store,
            now,
            known: BTreeMap::new(),
            about: BTreeMap::new(),
            lookups: 0,
            named: None,
        }
    }

    /// Returns whether a hold or request protects this record from deletion.
    pub(crate) fn keeps(&mut self, record: &SealedRecord) -> Result<bool, StoreError> {
        let covers =
            |line: &ScopeLine| line.covers(&record.subject, record.category, record.minute);
        if let Some(lines) = self.about.get(&record.subject) {
            return Ok(lines.iter().any(covers));
        }
        if let Some(named) = &self.named
            && !named.contains(&record.subject)
        {
            return Ok(false);
        }
        self.lookups += 1;
        if self.lookups == LOOKUPS_BEFORE_READING {
            self.named = all_named(self.store)?;
        }
        let lines = self.lines_about(&record.subject)?;
        let is_kept = lines.iter().any(covers);
        if !lines.is_empty() {
            self.about.insert(record.subject, lines);
        }
        Ok(is_kept)
    }

    /// Returns the subject's time windows and record kinds that holds and requests protect from
    /// deletion. The result also covers phone numbers that were confirmed before such a window and
    /// were still in use at its start.
    pub(crate) fn lines_about(
        &mut self,
        subject: &SubjectPseudonym,
    ) -> Result<Vec<ScopeLine>, StoreError> {
        let store = self.store;
        let mut lines = Vec::new();
        for place in self.index_entries(subject)? {
            let scope = self.active_scope(place)?.iter();
            let about: Vec<_> = scope
                .filter(|line| line.subject == *subject)
                .cloned()
                .collect();
            lines.extend(with_preserved(store, &about)?);
            // A request can also select a number that was replaced only after its order.
            if place.0 != BY_HOLD
                && let Some(list) = request_extensions(store, RequestId(place.1))?
            {
                lines.extend(with_carried_under(store, &about, &list.carry_rules())?);
            }
        }
        Ok(lines)
    }

    /// Returns the entries that the `HELD` index has for a subject.
    fn index_entries(&self, subject: &SubjectPseudonym) -> Result<Vec<Place>, StoreError> {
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

    /// Returns the scope of an index entry's hold or request, which is empty if that has ended.
    fn active_scope(&mut self, place: Place) -> Result<&[ScopeLine], StoreError> {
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

#[cfg(test)]
mod tests {
    use bailiwick_types::store::{MemoryStore, WriteStore};

    use super::*;

    /// A partial list would let a sweep delete the records of the subjects that it lacks.
    #[test]
    fn an_index_is_read_whole_or_not_at_all() {
        let mut store = MemoryStore::default();
        let subject = |number: usize| SubjectPseudonym((number as u128).to_be_bytes());
        let hold = |store: &mut MemoryStore, number| {
            let key = held_key(&subject(number), BY_HOLD, &[1; 32]);
            store.put(HELD, &key, &[]).expect("in memory");
        };
        (0..WHOLE_INDEX_ROWS).for_each(|number| hold(&mut store, number));
        let all = (0..WHOLE_INDEX_ROWS).map(subject).collect();
        assert_eq!(all_named(&store).expect("in memory"), Some(all));
        hold(&mut store, WHOLE_INDEX_ROWS);
        assert_eq!(all_named(&store).expect("in memory"), None);
    }
}

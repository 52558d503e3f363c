//! The `HELD` index, which lists holds and requests under their subjects.
//! [`crate::retention::guard`] uses it to decide whether a record is protected.

use std::collections::BTreeSet;

use bailiwick_types::SubjectPseudonym;
use bailiwick_types::store::{ALL_KEYS, ReadStore, StoreError};

use super::request_rows::request_holds;
use crate::machine::Machine;
use crate::state::rows::{RequestRow, corrupt, read_required, rows_after, rows_between, tail_u32};
use crate::state::tables::{HELD, REQUEST_NUMBERS, REQUESTS, held_key};

/// Marks a row of the `HELD` index that refers to a hold.
pub(crate) const BY_HOLD: u8 = 1;

/// Marks a row of the `HELD` index that refers to a request.
pub(crate) const BY_REQUEST: u8 = 2;

/// Marks a row of the `HELD` index that refers to a scope sent by the home group of a partitioned
/// jurisdiction.
pub(crate) const BY_HOME: u8 = 3;

/// The number of rows read at a time.
const PAGE: usize = 256;

/// The largest `HELD` index that a [`Guard`](crate::retention::guard::Guard) reads as a whole.
/// Reading this many rows costs less than the lookups for one step of a sweep.
const WHOLE_INDEX_ROWS: usize = 8192;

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

        for (_, request_id) in rows {
            let row: RequestRow = read_required(machine.reader(), REQUESTS, &request_id)?;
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
pub(crate) fn all_named(
    store: &dyn ReadStore,
) -> Result<Option<BTreeSet<SubjectPseudonym>>, StoreError> {
    let rows = store.scan(HELD, ALL_KEYS, WHOLE_INDEX_ROWS + 1)?;
    (rows.len() <= WHOLE_INDEX_ROWS)
        .then(|| rows.iter().map(|(key, _)| decode_subject(key)).collect())
        .transpose()
}

fn decode_subject(key: &[u8]) -> Result<SubjectPseudonym, StoreError> {
    let subject = key.first_chunk().ok_or_else(|| corrupt(HELD))?;
    Ok(SubjectPseudonym(*subject))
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

//! Proves in which minutes accounts confirmed phone numbers, and when records were stored.

use std::collections::BTreeSet;

use bailiwick_envelope::ending::NumberTrace;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_envelope::index::IndexedRecord;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Minute, ShardId, SubjectPseudonym};

use crate::records::numbers::{number_periods, number_records, traces};
use crate::records::origins::choose_confirmation;
use crate::records::sessions::locate_session;
use crate::requests::evidence::page;
use crate::state::PAGE;
use crate::state::tables::{Position, records};

/// Returns a page with the most reliable phone record of each subject and minute, in that order,
/// starting behind `after`. Each record has its edge's signed manifest and its inclusion proof, and
/// no ciphertext.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn confirmations(
    store: &dyn ReadStore,
    shard: ShardId,
    subjects: &[SubjectPseudonym],
    after: Option<(SubjectPseudonym, Minute)>,
) -> Result<Evidence, StoreError> {
    let periods = number_periods(store)?;
    let mut places = Vec::new();
    for subject in BTreeSet::from_iter(subjects) {
        let mut phones = number_records(store, &periods, subject)?;
        phones.retain(|record| after < Some((*subject, record.minute)));
        for minute in phones.chunk_by(|a, b| a.minute == b.minute) {
            let candidates = minute.iter().map(|record| (record.period, record.position));
            let proven = minute[choose_confirmation(store, candidates)?];
            places.push((proven.period, proven.position));
        }

        if places.len() >= PAGE {
            break;
        }
    }

    let mut evidence = page(store, shard, (0..).zip(places).take(PAGE))?;

    // The signed manifests are proof enough, and the headers are many times their size.
    evidence.sessions.clear();
    Ok(evidence)
}

/// Returns the session headers and signed manifests of as many of these records as fit in a page,
/// and nothing about the records themselves. They prove to an approver when the records were
/// stored.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn record_blocks(
    store: &dyn ReadStore,
    shard: ShardId,
    asked: &[IndexedRecord],
) -> Result<Evidence, StoreError> {
    let mut places = Vec::new();
    for record in asked.iter().take(PAGE) {
        let Some((period, session)) = locate_session(store, &record.sid)? else {
            continue;
        };

        let position = Position {
            session,
            block: record.block,
            index: record.index,
        };
        if store.get(records(period), &position.key())?.is_some() {
            places.push((period, position));
        }
    }

    let mut evidence = page(store, shard, (0..).zip(places))?;
    evidence.records.clear();
    Ok(evidence)
}

/// Returns the facts about these subjects that can affect a number under another pseudonym of the
/// same account. The records that [`confirmations`] returns are not repeated.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn number_traces(
    store: &dyn ReadStore,
    subjects: &[SubjectPseudonym],
) -> Result<Vec<NumberTrace>, StoreError> {
    let periods = number_periods(store)?;
    let mut found = Vec::new();
    for subject in BTreeSet::from_iter(subjects) {
        found.extend(traces::of_subject(store, &periods, subject)?);
    }
    Ok(found)
}

/// Returns the minutes in which a backend ended whichever number these subjects had, for an order
/// that is entered in another jurisdiction.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn unnamed_endings(
    store: &dyn ReadStore,
    subjects: &[SubjectPseudonym],
) -> Result<Vec<NumberTrace>, StoreError> {
    let mut found = Vec::new();
    for subject in BTreeSet::from_iter(subjects) {
        found.extend(traces::unnamed_endings(store, subject)?);
    }
    Ok(found)
}

//! Remembers which backend and edge moved a subject's tombstone, so that the deletions of a stolen
//! one can be taken back. Records that are already deleted stay deleted, but can be sent again.
//!
//! The same rows tell when an account id changed its user. The times of deletions that no longer
//! move the tombstone are in a second row.

use bailiwick_envelope::rank::EventTime;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, Timestamp};
use serde::{Deserialize, Serialize};

use crate::administration::thefts;
use crate::compat::Feature;
use crate::machine::Machine;
use crate::state::rows::{read, write};
use crate::state::tables::DELETION_SOURCES;

/// The number of deletions that are remembered for one subject. A further one is merged with the
/// last, so that a thief cannot push out the tombstone from before its first deletion.
const DELETIONS_PER_SUBJECT: usize = 8;

/// A deletion that moved a tombstone.
#[derive(Serialize, Deserialize)]
struct Deletion {
    /// The tombstone before the deletion.
    previous: Option<EventTime>,
    edge: Name,
    backend: Option<Name>,
    stored_at: Timestamp,
}

/// A deletion as a backend reported it.
#[derive(Serialize, Deserialize)]
struct Report {
    at: EventTime,
    edge: Name,
    backend: Option<Name>,
    stored_at: Timestamp,
}

/// Returns the key of the row with the deletions that the tombstone under `key` has passed.
fn covered_key(key: &[u8]) -> Vec<u8> {
    [key, b"covered"].concat()
}

/// Removes the latest deletions for as long as a stolen service sent them, and returns the earliest
/// of those.
fn take_back(deletions: &mut Vec<Deletion>, thefts: &[DeclaredTheft]) -> Option<Deletion> {
    let is_void = |deletion: &mut Deletion| {
        let backend = deletion.backend.as_ref();
        thefts::is_void(thefts, &deletion.edge, backend, deletion.stored_at)
    };
    std::iter::from_fn(|| deletions.pop_if(is_void)).last()
}

/// Returns the tombstone that is left of the `stored` one without the deletions of stolen services.
pub(crate) fn in_force(
    store: &dyn ReadStore,
    key: &[u8],
    stored: EventTime,
) -> Result<Option<EventTime>, StoreError> {
    let thefts = thefts::declared(store)?;
    if thefts.is_empty() {
        return Ok(Some(stored));
    }
    let mut deletions = read(store, DELETION_SOURCES, key)?.unwrap_or_default();
    Ok(take_back(&mut deletions, &thefts).map_or(Some(stored), |first| first.previous))
}

/// Returns the remembered deletions up to the tombstone `in_force`, by minute. Those of stolen
/// services are left out.
fn reports(
    store: &dyn ReadStore,
    key: &[u8],
    in_force: EventTime,
) -> Result<Vec<Report>, StoreError> {
    let thefts = thefts::declared(store)?;
    let mut deletions = read(store, DELETION_SOURCES, key)?.unwrap_or_default();
    take_back(&mut deletions, &thefts);

    let mut reports: Vec<Report> =
        read(store, DELETION_SOURCES, &covered_key(key))?.unwrap_or_default();

    // Each deletion remembers the time of the one before it.
    let mut time = Some(in_force);
    for deletion in deletions.into_iter().rev() {
        if let Some(at) = time {
            reports.push(Report {
                at,
                edge: deletion.edge,
                backend: deletion.backend,
                stored_at: deletion.stored_at,
            });
        }
        time = deletion.previous;
    }

    reports.retain(|report| {
        !thefts::is_void(
            &thefts,
            &report.edge,
            report.backend.as_ref(),
            report.stored_at,
        )
    });

    reports.sort_by_key(|report| report.at.minute);
    reports.dedup_by_key(|report| report.at);
    Ok(reports)
}

/// Returns the times of the remembered deletions up to the tombstone `in_force`, the earliest
/// first.
pub(crate) fn times(
    store: &dyn ReadStore,
    key: &[u8],
    in_force: EventTime,
) -> Result<Vec<EventTime>, StoreError> {
    let reports = reports(store, key, in_force)?;
    Ok(reports.iter().map(|report| report.at).collect())
}

/// Notes a deletion at a time that the tombstone `in_force` already covers. A hold can have kept
/// records from both sides of it.
pub(crate) fn note_covered(
    machine: &mut Machine<'_>,
    key: &[u8],
    in_force: EventTime,
    backend: Option<&Name>,
    at: EventTime,
) -> Result<(), StoreError> {
    let mut reports = reports(machine.reader(), key, in_force)?;
    if reports.iter().any(|known| known.at == at) {
        return Ok(());
    }
    reports.push(Report {
        at,
        edge: machine.by.clone(),
        backend: backend.cloned(),
        stored_at: machine.stamp,
    });
    keep_covered(machine, key, reports)
}

fn keep_covered(
    machine: &mut Machine<'_>,
    key: &[u8],
    mut reports: Vec<Report>,
) -> Result<(), StoreError> {
    if reports.is_empty() || !machine.has(Feature::DeletionTimes)? {
        return Ok(());
    }
    // A thief must not be able to push out the deletions that had arrived before its own.
    reports.sort_by_key(|report| report.stored_at);
    reports.truncate(2 * DELETIONS_PER_SUBJECT);
    write(machine.store, DELETION_SOURCES, &covered_key(key), &reports)
}

/// Notes that the calling edge has moved the tombstone under `key` on from `previous`.
pub(crate) fn note(
    machine: &mut Machine<'_>,
    key: &[u8],
    backend: Option<&Name>,
    mut previous: Option<EventTime>,
) -> Result<(), StoreError> {
    if !machine.has(Feature::DeclaredThefts)? {
        return Ok(());
    }

    let store = machine.reader();
    let mut deletions = read(store, DELETION_SOURCES, key)?.unwrap_or_default();
    take_back(&mut deletions, &thefts::declared(store)?);
    if deletions.len() >= DELETIONS_PER_SUBJECT {
        previous = deletions.pop().and_then(|last| last.previous);
    }

    deletions.push(Deletion {
        previous,
        edge: machine.by.clone(),
        backend: backend.cloned(),
        stored_at: machine.stamp,
    });
    write(machine.store, DELETION_SOURCES, key, &deletions)
}

/// Makes the tombstone under `key` final, and keeps the times of its deletions. Returns whether it
/// could be taken back until now.
pub(crate) fn forget(
    machine: &mut Machine<'_>,
    key: &[u8],
    in_force: Option<EventTime>,
) -> Result<bool, StoreError> {
    if let Some(tombstone) = in_force {
        let reports = reports(machine.reader(), key, tombstone)?;
        keep_covered(machine, key, reports)?;
    }
    let is_known = machine.store.get(DELETION_SOURCES, key)?.is_some();
    if is_known {
        machine.store.delete(DELETION_SOURCES, key)?;
    }
    Ok(is_known)
}

//! Remembers which backend and edge moved a subject's tombstone, so that the deletions of a stolen
//! one can be taken back. Records that are already deleted stay deleted, but can be sent again.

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
pub(super) fn in_force(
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

/// Returns the times of the remembered deletions that led to the tombstone `in_force`, the earliest
/// first. Those of stolen services are left out as far as they were taken back.
pub(super) fn times(
    store: &dyn ReadStore,
    key: &[u8],
    in_force: EventTime,
) -> Result<Vec<EventTime>, StoreError> {
    let mut deletions = read(store, DELETION_SOURCES, key)?.unwrap_or_default();
    take_back(&mut deletions, &thefts::declared(store)?);
    // Each deletion remembers the time of the one before it.
    let earlier = deletions.iter().skip(1).filter_map(|next| next.previous);
    let last = (!deletions.is_empty()).then_some(in_force);
    Ok(earlier.chain(last).collect())
}

/// Notes that the calling edge has moved the tombstone under `key` on from `previous`.
pub(super) fn note(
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

/// Makes the tombstone under `key` final. Returns whether it could be taken back until now.
pub(super) fn forget(machine: &mut Machine<'_>, key: &[u8]) -> Result<bool, StoreError> {
    let is_known = machine.store.get(DELETION_SOURCES, key)?.is_some();
    if is_known {
        machine.store.delete(DELETION_SOURCES, key)?;
    }
    Ok(is_known)
}

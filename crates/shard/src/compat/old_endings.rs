//! Lets a new group reject [`crate::CommandBody::EndNumbers`]. Such an ending deletes a number without
//! the delay of later commands, and a declared theft does not take it back.
//!
//! Only edges of release 1.0.0 need the command. A group that such an edge may be using keeps it.

use bailiwick_types::store::{ReadStore, StoreError};

use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::state::rows::{ShardState, read};
use crate::state::tables::{ADOPTED, STATE};

const REFUSED: &[u8] = b"no-end-numbers";

/// Returns whether the group rejects the command.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn are_refused(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(store.get(ADOPTED, REFUSED)?.is_some())
}

/// Returns whether the group still accepts the command, although no edge has ever opened a session in it.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn must_refuse(store: &dyn ReadStore) -> Result<bool, StoreError> {
    let state: Option<ShardState> = read(store, STATE, &[])?;
    Ok(state.is_some_and(|state| state.sessions == 0) && !are_refused(store)?)
}

pub(crate) fn refuse(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    machine.store.put(ADOPTED, REFUSED, &[])?;
    Ok(Outcome::Accepted)
}

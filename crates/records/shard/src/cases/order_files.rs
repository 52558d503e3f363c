//! The keys under which the parts of an order's files are stored, and the aliases among them.

use bailiwick_policy::intake_note::{Aliases, INTAKE_NOTE_FILE};
use bailiwick_types::RequestId;
use bailiwick_types::store::{ReadStore, StoreError};

use crate::state::rows::read;
use crate::state::tables::FILES;

/// The byte that follows the request's id in every key of this module. The numbers of small files
/// are all lower.
pub(crate) const PARTS_MARK: u8 = 0x80;

/// Builds the key of one part of a request's large file.
pub(crate) fn part_key(id: &RequestId, number: u8, part: u8) -> Vec<u8> {
    [&id.0[..], &[PARTS_MARK, number, part]].concat()
}

/// Returns the aliases that intake has stated for a request.
pub(crate) fn aliases(store: &dyn ReadStore, id: &RequestId) -> Result<Aliases, StoreError> {
    Ok(read(store, FILES, &part_key(id, INTAKE_NOTE_FILE, 0))?.unwrap_or_default())
}

//! Stores an order's large files, such as scans, which arrive in parts after their request.
//!
//! The parts follow the request's small files in the same table, so they are deleted together. A
//! vault cannot decrypt or check them. Approvers compare the whole file with the digest that the
//! order names.

use bailiwick_envelope::order::{
    ATTACHMENTS, CASE_NUMBER_PART, COVER_NOTE_FILE, FILE_PART_BYTES, FILE_PARTS_BYTES, FilePart,
};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, RequestId};

use super::triage::illegal_event;
use crate::administration::enrolment::{Kind, find};
use crate::cases::order_files::{PARTS_MARK, part_key};
use crate::cases::request_rows::{self, has_entered, request_until};
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{CaseRejection, RequestRejection};
use crate::state::rows::{read, write};
use crate::state::tables::FILES;

/// Returns one part of a request's cover note for its recipient. Returns `None` if there is no such
/// part, or the request names another recipient.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn cover_note_part(
    store: &dyn ReadStore,
    id: RequestId,
    recipient: &Name,
    part: u8,
) -> Result<Option<Vec<u8>>, StoreError> {
    match request_rows::load(store, &id)? {
        Some(row) if row.request.recipient.name == *recipient => {
            store.get(FILES, &part_key(&id, COVER_NOTE_FILE, part))
        }
        _ => Ok(None),
    }
}

/// Returns the case number that a desk has stored with a request. Returns `None` if there is none,
/// or `reader` is neither the request's recipient nor enrolled for intake.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn case_number_part(
    store: &dyn ReadStore,
    id: RequestId,
    reader: &Name,
) -> Result<Option<Vec<u8>>, StoreError> {
    let is_recipient =
        request_rows::load(store, &id)?.is_some_and(|row| row.request.recipient.name == *reader);
    if !is_recipient && find(store, Kind::Intake, reader)?.is_none() {
        return Ok(None);
    }
    store.get(FILES, &part_key(&id, 0, CASE_NUMBER_PART))
}

/// Stores a part of a file for an open request, if the caller entered that request. A part that is
/// sent again replaces the earlier one, because a restarted service encrypts the file afresh. An
/// ended request takes only its desk's note, and only long before its files are deleted.
pub(crate) fn store_part(
    machine: &mut Machine<'_>,
    id: RequestId,
    part: &FilePart,
) -> Result<Outcome, Stop> {
    let row = request_rows::load(machine.reader(), &id)?.ok_or(RequestRejection::Unknown(id))?;
    if !has_entered(
        machine.reader(),
        &id.0,
        &row.request.entered_by,
        &machine.by,
    )? {
        return Err(CaseRejection::Person(machine.by.clone()).into());
    }

    let state = row.state_at(machine.stamp);
    // A rule can refuse a request before its desk has sent the case number, and the note after it.
    let is_late_note = part.number == 0
        && part.part >= CASE_NUMBER_PART
        && machine.stamp < request_until(&row)
        && machine.has(Feature::LateCaseNumbers)?;
    if !state.is_open() && !is_late_note {
        return Err(illegal_event(state, "keep a file").into());
    }

    let key = part_key(&id, part.number, part.part);
    let total_key = [&id.0[..], &[PARTS_MARK]].concat();
    let replaced = machine
        .reader()
        .get(FILES, &key)?
        .map_or(0, |old| old.len());
    let before: u64 = read(machine.reader(), FILES, &total_key)?.unwrap_or(0);
    let total = before.saturating_sub(replaced as u64) + part.bytes.len() as u64;

    let fits =
        (1..=FILE_PART_BYTES).contains(&part.bytes.len()) && total <= FILE_PARTS_BYTES as u64;
    let is_known = usize::from(part.number) < ATTACHMENTS || part.number == COVER_NOTE_FILE;
    if !fits || !is_known {
        return Err(RequestRejection::Files.into());
    }

    machine.store.put(FILES, &key, &part.bytes)?;
    write(machine.store, FILES, &total_key, &total)?;
    Ok(Outcome::Accepted)
}

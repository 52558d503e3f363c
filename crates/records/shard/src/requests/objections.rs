//! Stores the written reasons for reviewers' objections, which are sealed to the rights panel.
//!
//! They are kept in the table of the order's files, so they are deleted with the order. A vault
//! cannot decrypt or check them. The panel compares each with the digest in the logged refusal.

use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::order::FILE_PART_BYTES;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RequestId, Role, Slot};

use super::triage::illegal_event;
use crate::cases::order_files::PARTS_MARK;
use crate::cases::request_rows;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{CaseRejection, RequestRejection};
use crate::state::tables::FILES;

/// The byte that follows the request's id in every key of this module.
const OBJECTIONS_MARK: u8 = PARTS_MARK + 1;

fn key(id: &RequestId, role: Role, slot: Slot) -> Vec<u8> {
    [&id.0[..], &[OBJECTIONS_MARK, role.code(), slot.number()]].concat()
}

/// Returns the sealed reason for a slot's objection to a request, if one was stored.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn sealed_objection(
    store: &dyn ReadStore,
    id: RequestId,
    (role, slot): (Role, Slot),
) -> Result<Option<Vec<u8>>, StoreError> {
    store.get(FILES, &key(&id, role, slot))
}

/// Stores the sealed reason for a slot's refusal of an open request, if the caller made that
/// refusal. A reason that is sent again replaces the earlier one.
pub(crate) fn store_objection(
    machine: &mut Machine<'_>,
    id: RequestId,
    role: Role,
    slot: Slot,
    sealed: &[u8],
) -> Result<Outcome, Stop> {
    let row = request_rows::load(machine.reader(), &id)?.ok_or(RequestRejection::Unknown(id))?;
    let has_objected = row.decisions.iter().any(|known| {
        let statement = &known.approval.statement;
        (statement.role, statement.slot) == (role, slot)
            && statement.decision != Decision::Approve
            && known.by == machine.by
    });
    if !has_objected {
        return Err(CaseRejection::Person(machine.by.clone()).into());
    }

    let state = row.state_at(machine.stamp);
    if !state.is_open() {
        return Err(illegal_event(state, "keep an objection").into());
    }
    if !(1..=FILE_PART_BYTES).contains(&sealed.len()) {
        return Err(RequestRejection::Files.into());
    }

    machine.store.put(FILES, &key(&id, role, slot), sealed)?;
    Ok(Outcome::Accepted)
}

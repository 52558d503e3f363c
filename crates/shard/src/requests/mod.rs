//! Requests for records, from their entry to the recipient's word that it has them (docs/cryptography.md section 7): here is
//! the one way in which a request's row is read and written; each step has a file.

pub(crate) mod awaited;
pub(crate) mod decisions;
pub(crate) mod delivery;
pub(crate) mod entry;
pub(crate) mod evidence;
pub(crate) mod file_parts;
pub mod office_queue;
pub mod queue;
pub(crate) mod recall;
pub(crate) mod releases;
pub(crate) mod search_gaps;
pub(crate) mod searches;
pub(crate) mod second_looks;
pub(crate) mod selection;
pub(crate) mod submission;
pub(crate) mod timers;
pub(crate) mod triage;
pub(crate) mod triage_people;
pub(crate) mod triage_row;
pub(crate) mod unanswered;

use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RequestId, Role, Slot, Timestamp};

use crate::machine::Machine;
use crate::period_end;
use crate::report::tally;
use crate::state::rows::{RequestRow, array, demand, read, write};
use crate::state::tables::{AWAITING, OPEN_REQUESTS, REQUESTS, member_key};
use crate::view::RequestState;

use triage_row::CaseRow;

/// Most requests open at once: the busiest day of the largest services is a few hundred. Their rows are a few KiB each.
pub(crate) const OPEN_REQUEST_LIMIT: u32 = 20_000;

/// A request's row.
pub(crate) fn load(
    store: &dyn ReadStore,
    rd: &RequestId,
) -> Result<Option<RequestRow>, StoreError> {
    read(store, REQUESTS, &rd.0)
}

/// A request's row as time left it at `now`, with the order behind it.
pub(crate) fn load_at(
    store: &dyn ReadStore,
    rd: &RequestId,
    now: Timestamp,
) -> Result<Option<(RequestRow, Option<CaseRow>)>, StoreError> {
    let Some(mut row) = load(store, rd)? else {
        return Ok(None);
    };
    let mut case = triage_row::load(store, rd)?;
    if let Some(case) = &mut case {
        triage_row::pass_time(&mut row, case, now);
    }
    Ok(Some((row, case)))
}

/// A request's row as time left it.
pub(crate) fn load_now(
    machine: &Machine<'_>,
    rd: &RequestId,
) -> Result<Option<RequestRow>, StoreError> {
    Ok(load_at(machine.reader(), rd, machine.stamp)?.map(|(row, _)| row))
}

/// Writes a request's row, and with it whether it is open and whom it waits for.
pub(crate) fn save(machine: &mut Machine<'_>, row: &RequestRow) -> Result<(), StoreError> {
    // The id is a hash of the whole request.
    let rd = &row.request.id();
    save_row(machine, rd, row)?;
    let case = triage_row::follow(machine, rd, row)?;
    queue::index(machine, rd, row, case.as_ref())?;
    tally::follow(machine, rd, row, case.as_ref())
}

/// The same, with the order behind it.
pub(crate) fn save_with(
    machine: &mut Machine<'_>,
    row: &RequestRow,
    case: CaseRow,
) -> Result<(), StoreError> {
    let rd = &row.request.id();
    save_row(machine, rd, row)?;
    let case = triage_row::save(machine, rd, row, case)?;
    queue::index(machine, rd, row, Some(&case))?;
    tally::follow(machine, rd, row, Some(&case))
}

fn save_row(machine: &mut Machine<'_>, rd: &RequestId, row: &RequestRow) -> Result<(), StoreError> {
    let number = row.number.to_be_bytes();
    write(machine.store, REQUESTS, &rd.0, row)?;
    let was_open = machine.store.get(OPEN_REQUESTS, &number)?.is_some();
    match (was_open, row.state.is_open()) {
        (false, true) => {
            machine.state.open_requests += 1;
            machine.store.put(OPEN_REQUESTS, &number, &rd.0)?;
        }
        (true, false) => {
            machine.state.open_requests -= 1;
            machine.store.delete(OPEN_REQUESTS, &number)?;
        }
        _ => {}
    }
    if !row.state.is_open() && row.state != RequestState::Disclosed {
        period_end::ends(machine, &rd.0)?;
    }
    let asks_again = tally::is_open(machine.reader())?;
    for (role, slot, waits) in members_asked(row, asks_again) {
        let key = member_key(&[], role, slot, &number);
        match waits {
            true => machine.store.put(AWAITING, &key, &rd.0)?,
            false => machine.store.delete(AWAITING, &key)?,
        }
    }
    Ok(())
}

/// Members whose reviewer approved, and whether the request waits for them. `asks_again`: for those who refused,
/// too. They are told of it once on each stream, so that a member whose people have mended what stood in the way
/// looks again when it is started anew.
fn members_asked(row: &RequestRow, asks_again: bool) -> Vec<(Role, Slot, bool)> {
    row.decisions
        .iter()
        .map(|decision| &decision.approval.statement)
        .filter(|statement| statement.decision == bailiwick_envelope::approval::Decision::Approve)
        .map(|statement| {
            let place = (statement.role, statement.slot);
            let released = row.releases.iter().any(|(r, s, _)| (*r, *s) == place);
            let refused = row
                .member_refusals
                .iter()
                .any(|r| (r.role, r.slot) == place);
            let answered = released || (refused && !asks_again);
            let waits = row.state.may_release() && !answered;
            (place.0, place.1, waits)
        })
        .collect()
}

/// At most `limit` approved requests that the member's own reviewer approved and that the member
/// has neither released nor refused; what wakes an approver.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn awaiting(
    store: &dyn ReadStore,
    role: Role,
    slot: Slot,
    now: Timestamp,
    limit: usize,
) -> Result<Vec<RequestId>, StoreError> {
    let mut waiting = Vec::new();
    let prefix = member_key(&[], role, slot, &[]);
    for (_, rd) in store.scan_prefix(AWAITING, &prefix, OPEN_REQUEST_LIMIT as usize)? {
        let row: RequestRow = demand(store, REQUESTS, &rd)?;
        if now < row.request.not_after {
            waiting.push(RequestId(array(AWAITING, &rd)?));
        }
        if waiting.len() == limit {
            break;
        }
    }
    Ok(waiting)
}

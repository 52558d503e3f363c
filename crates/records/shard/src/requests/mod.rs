//! The life of a request, from its entry to the recipient's acknowledgement
//! (docs/explanation/cryptography.md section 7). Each step has its own submodule. This module has
//! the functions through which they bring a request's row up to date and store it.

pub(crate) mod awaited;
pub(crate) mod decisions;
pub(crate) mod delivery;
mod empty;
mod endings;
pub(crate) mod entry;
pub(crate) mod evidence;
pub(crate) mod file_parts;
pub(crate) mod history;
pub(crate) mod intake_notes;
pub(crate) mod objections;
pub mod office_queue;
pub(crate) mod order_endings;
pub(crate) mod parts;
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
use bailiwick_types::{RequestId, RequestState, Role, Slot, Timestamp};

use crate::cases::request_rows::load;
use crate::machine::Machine;
use crate::period_end;
use crate::report::tally;
use crate::state::rows::{RequestRow, array, read_required, write};
use crate::state::tables::{AWAITING, OPEN_REQUESTS, REQUESTS, member_key};

use crate::cases::case_row::CaseRow;

/// The maximum number of open requests. The largest services get a few hundred on their busiest
/// day, and each row takes a few KiB.
pub(crate) const OPEN_REQUEST_LIMIT: u32 = 20_000;

/// Reads a request's row and its order's row, and applies to them any deadlines that have passed by
/// `now`.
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

/// Reads a request's row, and applies any deadlines that have passed by the command's log time.
pub(crate) fn load_now(
    machine: &Machine<'_>,
    rd: &RequestId,
) -> Result<Option<RequestRow>, StoreError> {
    Ok(load_at(machine.reader(), rd, machine.stamp)?.map(|(row, _)| row))
}

/// Stores a request's row, and updates the indexes of open requests and awaited parties, and the
/// report's counts.
pub(crate) fn save(machine: &mut Machine<'_>, row: &RequestRow) -> Result<(), StoreError> {
    // The id is a hash of the whole request.
    let rd = &row.request.id();
    save_row(machine, rd, row)?;
    let case = triage_row::update_indexes(machine, rd, row)?;
    queue::update_index(machine, rd, row, case.as_ref())?;
    tally::count_new_events(machine, rd, row, case.as_ref())
}

/// Stores a request's row together with its order's row, and updates the indexes and the report's
/// counts.
pub(crate) fn save_with(
    machine: &mut Machine<'_>,
    row: &RequestRow,
    case: CaseRow,
) -> Result<(), StoreError> {
    let rd = &row.request.id();
    save_row(machine, rd, row)?;
    let case = triage_row::save(machine, rd, row, case)?;
    queue::update_index(machine, rd, row, Some(&case))?;
    tally::count_new_events(machine, rd, row, Some(&case))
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
        period_end::holder_ends(machine, &rd.0)?;
    }

    let asks_again = tally::is_open(machine.reader())?;
    for member in members_asked(row, asks_again) {
        let key = member_key(&[], member.role, member.slot, &number);
        if member.is_awaited {
            machine.store.put(AWAITING, &key, &rd.0)?
        } else {
            machine.store.delete(AWAITING, &key)?
        }
    }

    Ok(())
}

/// An approver whose reviewer approved a request.
struct AskedMember {
    role: Role,
    slot: Slot,
    is_awaited: bool,
}

/// Returns the approvers whose reviewer approved a request, and whether the request still waits for
/// each one's release.
///
/// If `asks_again` is true, it also waits for approvers that have refused. They are notified once
/// per stream, so an approver checks the request again when it is restarted after its operators
/// have fixed the cause.
fn members_asked(row: &RequestRow, asks_again: bool) -> Vec<AskedMember> {
    row.decisions
        .iter()
        .map(|decision| &decision.approval.statement)
        .filter(|statement| statement.decision == bailiwick_envelope::approval::Decision::Approve)
        .map(|statement| {
            let seat = (statement.role, statement.slot);
            let released = row
                .releases
                .iter()
                .any(|(role, slot, _)| (*role, *slot) == seat);
            let refused = row
                .member_refusals
                .iter()
                .any(|refusal| (refusal.role, refusal.slot) == seat);
            let answered = released || (refused && !asks_again);
            AskedMember {
                role: statement.role,
                slot: statement.slot,
                is_awaited: row.state.may_release() && !answered,
            }
        })
        .collect()
}

/// Returns up to `limit` approved requests that wait for this approver's release, because its own
/// reviewer approved them and it has not released yet. The vault uses this to wake the approver.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn awaiting_release(
    store: &dyn ReadStore,
    role: Role,
    slot: Slot,
    now: Timestamp,
    limit: usize,
) -> Result<Vec<RequestId>, StoreError> {
    let mut waiting = Vec::new();
    let prefix = member_key(&[], role, slot, &[]);
    for (_, rd) in store.scan_prefix(AWAITING, &prefix, OPEN_REQUEST_LIMIT as usize)? {
        let row: RequestRow = read_required(store, REQUESTS, &rd)?;
        if now < row.request.not_after {
            waiting.push(RequestId(array(AWAITING, &rd)?));
        }
        if waiting.len() == limit {
            break;
        }
    }
    Ok(waiting)
}

//! Loads and stores a request's [`CaseRow`], applies its deadlines, and keeps its indexes up to
//! date.

use std::collections::BTreeSet;

use bailiwick_envelope::case::RecallReason;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, RequestId, Role, Slot, Timestamp};

use crate::cases::case_row::{AskedApprover, CaseRow, LoggedAssessment, reading_state};
use crate::compat::{Feature, has_feature};
use crate::machine::Machine;
use crate::state::PAGE;
use crate::state::rows::{RequestRow, array, parse, read, rows_between, write};
use crate::state::tables::{CASES, NOTICES, TIMERS, TRIAGE, member_key, timer_key};

/// Applies the deadlines that have passed by `now` to a request with a ticket, and returns the
/// reason if one of them ended it. A request without a ticket ends only at its `not_after`, which
/// every approver can read in the request itself.
pub(crate) fn pass_time(
    row: &mut RequestRow,
    case: &mut CaseRow,
    now: Timestamp,
) -> Option<&'static str> {
    case.ticket.as_ref()?;
    let expires_at = Some(row.request.not_after);
    let ends = [
        (expires_at, Event::Expired, "the request expired"),
        (
            case.validate_by(row),
            Event::NotValidated,
            RecallReason::NOT_VALIDATED,
        ),
        (
            case.correct_by(),
            Event::NotCorrected,
            "not corrected in time",
        ),
    ];

    let is_past = |at: Option<Timestamp>| at.is_some_and(|at| now >= at);
    for (at, event, reason) in ends {
        if is_past(at) && row.apply_event(event) {
            return Some(reason);
        }
    }

    if is_past(case.window_until()) && row.apply_event(Event::AuthorityWindowEnded) {
        case.clear_authority();
    }

    None
}

/// Reads the row of a request's order. Returns `None` if the request is unknown, or was logged
/// before the shard stored orders.
pub(crate) fn load(store: &dyn ReadStore, rd: &RequestId) -> Result<Option<CaseRow>, StoreError> {
    let mut case: Option<CaseRow> = read(store, CASES, &rd.0)?;
    if let Some(case) = case.as_mut().filter(|case| case.ticket.is_some()) {
        case.notice = read(store, NOTICES, &rd.0)?.unwrap_or_default();
        case.counts_from_arrival = has_feature(store, Feature::DeadlinesFromArrival)?;
    }
    Ok(case)
}

/// Stores the terms for informing the subject and the enforcing authority, as the approvers now
/// state them.
pub(crate) fn set_notice(
    machine: &mut Machine<'_>,
    row: &RequestRow,
    case: &mut CaseRow,
    notice: NoticeTerms,
) -> Result<(), StoreError> {
    case.notice = notice;
    if notice.notified_with_order {
        case.notified_at = case.notified_at.or(Some(row.logged_at));
    }
    write(machine.store, NOTICES, &row.request.id().0, &notice)
}

/// Updates the awaited assessments and the next timer after only the request's own row has changed.
/// Returns the order's row.
pub(crate) fn update_indexes(
    machine: &mut Machine<'_>,
    rd: &RequestId,
    row: &RequestRow,
) -> Result<Option<CaseRow>, StoreError> {
    match load(machine.reader(), rd)? {
        Some(case) if case.is_behind(machine.reader(), row)? => {
            save(machine, rd, row, case).map(Some)
        }
        case => Ok(case),
    }
}

/// Stores the order's row, and updates the index of awaited assessments and the request's next
/// timer. Returns the row as it was stored.
pub(crate) fn save(
    machine: &mut Machine<'_>,
    rd: &RequestId,
    row: &RequestRow,
    mut case: CaseRow,
) -> Result<CaseRow, StoreError> {
    if case.assessments.iter().any(LoggedAssessment::is_past)
        && !machine.has(Feature::SupersededAssessments)?
    {
        case.assessments.retain(|said| !said.is_past());
    }

    let number = row.number.to_be_bytes();
    let wanted = case.wanted_assessors(machine.reader(), reading_state(row))?;
    for AskedApprover { role, slot, .. } in
        case.asked.iter().filter(|asked| !wanted.contains(asked))
    {
        let key = member_key(&[], *role, *slot, &number);
        machine.store.delete(TRIAGE, &key)?;
    }

    for AskedApprover { role, slot, turn } in
        wanted.iter().filter(|asked| !case.asked.contains(asked))
    {
        let key = member_key(&[], *role, *slot, &number);
        let value = [&rd.0[..], &turn.to_be_bytes()].concat();
        machine.store.put(TRIAGE, &key, &value)?;
    }

    case.asked = wanted;
    let timer = case.next_timer(row);
    if timer != case.timer {
        if let Some(at) = case.timer {
            machine.store.delete(TIMERS, &timer_key(at, row.number))?;
        }
        if let Some(at) = timer {
            machine
                .store
                .put(TIMERS, &timer_key(at, row.number), &rd.0)?;
        }

        case.timer = timer;
    }

    write(machine.store, CASES, &rd.0, &case)?;
    Ok(case)
}

/// Deletes the order's row, its timer and its terms for informing the subject.
pub(crate) fn forget(
    machine: &mut Machine<'_>,
    rd: &RequestId,
    row: &RequestRow,
) -> Result<(), StoreError> {
    let Some(case) = load(machine.reader(), rd)? else {
        return Ok(());
    };
    if let Some(at) = case.timer {
        machine.store.delete(TIMERS, &timer_key(at, row.number))?;
    }
    super::intake_notes::forget_extensions(machine, &row.request)?;
    machine.store.delete(NOTICES, &rd.0)?;
    machine.store.delete(CASES, &rd.0)
}

/// Stops asking approvers to assess a request, because the copies of its order have been deleted.
pub(crate) fn ask_nobody(machine: &mut Machine<'_>, row: &RequestRow) -> Result<(), StoreError> {
    let case = load(machine.reader(), &row.request.id())?;
    for AskedApprover { role, slot, .. } in case.iter().flat_map(|case| &case.asked) {
        let key = member_key(&[], *role, *slot, &row.number.to_be_bytes());
        machine.store.delete(TRIAGE, &key)?;
    }
    Ok(())
}

/// Returns up to `limit` requests that an approver has to assess, oldest first and each with its
/// current round. The vault uses this to wake the approver.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn awaiting_assessment(
    store: &dyn ReadStore,
    role: Role,
    slot: Slot,
    limit: usize,
) -> Result<Vec<(RequestId, u32)>, StoreError> {
    let rows = store.scan_prefix(TRIAGE, &member_key(&[], role, slot, &[]), limit)?;
    let asked = |(_, value): &(Vec<u8>, Vec<u8>)| -> Result<_, StoreError> {
        let bytes: [u8; 36] = array(TRIAGE, value)?;
        let (rd, turn) = bytes.split_at(32);
        let turn = u32::from_be_bytes(array(TRIAGE, turn)?);
        Ok((RequestId(array(TRIAGE, rd)?), turn))
    };
    rows.iter().map(asked).collect()
}

/// Returns the ids of the requests whose ticket names the order with this id.
pub(crate) fn requests_of_order(
    store: &dyn ReadStore,
    order: Digest,
) -> Result<BTreeSet<RequestId>, StoreError> {
    let mut requests = BTreeSet::new();
    for row in rows_between(store, CASES, Vec::new(), None, PAGE) {
        let (id, case) = row?;
        let case: CaseRow = parse(CASES, &case)?;
        if case.ticket.is_some_and(|ticket| ticket.order == order) {
            requests.insert(RequestId(array(CASES, &id)?));
        }
    }
    Ok(requests)
}

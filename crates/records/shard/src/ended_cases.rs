//! Deletes the data of requests and holds that ended long ago. Copies of orders, selections and the
//! lists of subjects are personal data too, and would otherwise stay in every snapshot forever. The
//! audit log keeps its leaves.
//!
//! ```text
//! a request expires, and the recipient's time to fetch the records ends
//!   -> after 30 days    delete the copies of its order, and its selection
//!   -> after 400 days   delete the request and all data about its order, or up to ten years
//!                       later if its subjects still have to be informed of a disclosure
//! a hold ends
//!   -> after 400 days   delete the hold
//! ```
//! This needs [`Feature::CaseDeletion`]. Requests and holds from before the shard adopted it
//! are first scheduled for deletion, in batches.

use std::ops::Bound;

use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_types::limits::{CASES_KEPT, NOTICE_AWAITED, REQUEST_LIFETIME};
use bailiwick_types::store::{ReadStore, Row, StoreError, Table};
use bailiwick_types::{HoldId, RequestId, Timestamp};

use crate::cases::deletions::{
    BacklogProgress, COPIES_KEPT, DeletionKind, ForgettingRow, backlog_progress, request_logged,
    schedule_deletion,
};
use crate::cases::held_index::BY_REQUEST;
use crate::cases::request_rows::{self, request_until};
use crate::cases::{extensions, hold_rows};
use crate::clock_jump::{self, QUIET};
use crate::compat::{Feature, has_feature};
use crate::keys::live_periods;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::period_end;
use crate::requests::{self, triage_people, triage_row};
use crate::state::rows::{
    RequestRow, ShardState, array, corrupt, read, read_required, rows_after, tail_u32, write,
};
use crate::state::tables::{
    AWAITING, CASE_LEAVES, DOCUMENTS, ENTERED_FOR, FILES, FORGETTING, HELD, HOLD_OF_ORDER,
    HOLD_PASSKEYS, HOLDS, OLD_NONCES, ORDERS, OUTDATED, PART_SEARCHES, PARTS, REQUEST_NUMBERS,
    REQUESTS, SECOND_LOOKS, SELECTIONS, STATE, TALLIES, UNSEARCHABLE, held_key, member_key,
};

/// The maximum number of older requests or holds that one command schedules for deletion, and of
/// scheduled entries that it processes.
const NOTED_PER_STEP: usize = 256;
/// The approximate number of rows that one command deletes.
const ROWS_PER_STEP: usize = 4096;

/// Returns how many rows of long-ended requests and holds have been deleted so far.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn count(store: &dyn ReadStore) -> Result<u64, StoreError> {
    let row: Option<ForgettingRow> = read(store, FORGETTING, &[])?;
    Ok(row.map_or(0, |row| row.forgotten))
}

/// Returns whether the leader should propose [`crate::CommandBody::Forget`] at `now`. It should if
/// data is due for deletion, or if no command has advanced the log time for 12 hours.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_due(store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
    if !has_feature(store, Feature::CaseDeletion)? {
        return Ok(false);
    }

    let state: ShardState = read_required(store, STATE, &[])?;
    if now.since(state.last_stamp) >= QUIET {
        return Ok(true);
    }
    if state.frozen.is_some() {
        return Ok(false);
    }

    let due = clock_jump::deletion_time(store, now)?;
    Ok(backlog_progress(store)? != Some(BacklogProgress::All)
        || !due_deletions(store, due, 1)?.is_empty())
}

/// A row of the schedule of deletions.
struct ScheduledDeletion {
    key: Vec<u8>,
    kind: DeletionKind,
    /// The id of the hold or request.
    id: [u8; 32],
}

/// Returns up to `limit` scheduled deletions that are due at `now`, earliest first.
fn due_deletions(
    store: &dyn ReadStore,
    now: Timestamp,
    limit: usize,
) -> Result<Vec<ScheduledDeletion>, StoreError> {
    let end = now.0.saturating_add(1).to_be_bytes();
    let keys = (Bound::Unbounded, Bound::Excluded(&end[..]));
    let rows = store.scan(OUTDATED, keys, limit)?;
    let entry = |(key, _): (Vec<u8>, Vec<u8>)| {
        let (kind, id) = key
            .get(8..)
            .and_then(<[u8]>::split_first)
            .ok_or_else(|| corrupt(OUTDATED))?;
        let kind = DeletionKind::from_code(*kind).ok_or_else(|| corrupt(OUTDATED))?;
        let id = array(OUTDATED, id)?;
        Ok(ScheduledDeletion { key, kind, id })
    };
    rows.into_iter().map(entry).collect()
}

/// Runs one step of scheduling or deleting the data of ended requests and holds.
pub(crate) fn forget(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    let swept = |deleted: usize, more| Outcome::Swept {
        deleted: u32::try_from(deleted).unwrap_or(u32::MAX),
        more,
    };

    // In a frozen shard, this command only advances the log time.
    let row: Option<ForgettingRow> = read(machine.reader(), FORGETTING, &[])?;
    if machine.state.frozen.is_some() {
        return Ok(swept(0, false));
    }
    let Some(mut row) = row else {
        return Ok(swept(0, false));
    };

    if row.noted != BacklogProgress::All {
        row.noted = schedule_backlog(machine, row.noted)?;
        write(machine.store, FORGETTING, &[], &row)?;
        return Ok(swept(0, true));
    }

    if let Some(last) = row.old_nonces {
        let live = live_periods::all(machine.reader())?;
        if live.first().is_none_or(|(first, _)| *first > last) {
            machine.store.drop_table(OLD_NONCES)?;
            row.old_nonces = None;
            write(machine.store, FORGETTING, &[], &row)?;
        }
    }

    let due = due_deletions(machine.reader(), machine.deletion_time(), NOTED_PER_STEP)?;
    let mut deleted = 0;
    let mut more = due.len() == NOTED_PER_STEP;
    for ScheduledDeletion { key, kind, id } in due {
        let room = ROWS_PER_STEP.saturating_sub(deleted);
        let step = forget_one(machine, kind, &id, room)?;
        deleted += step.deleted;
        if !step.is_done {
            more = true;
            break;
        }

        machine.store.delete(OUTDATED, &key)?;
    }

    if deleted > 0 {
        row.forgotten += deleted as u64;
        write(machine.store, FORGETTING, &[], &row)?;
    }

    Ok(swept(deleted, more))
}

/// The result of one step of a scheduled deletion.
struct DeletionStep {
    /// The number of rows that count against the budget.
    deleted: usize,
    /// Whether the deletion can leave the schedule.
    is_done: bool,
}

impl DeletionStep {
    fn done(deleted: usize) -> Self {
        Self {
            deleted,
            is_done: true,
        }
    }

    fn unfinished(deleted: usize) -> Self {
        Self {
            deleted,
            is_done: false,
        }
    }
}

/// Carries out one scheduled deletion within a budget of `room` rows.
fn forget_one(
    machine: &mut Machine<'_>,
    kind: DeletionKind,
    id: &[u8; 32],
    room: usize,
) -> Result<DeletionStep, StoreError> {
    if room == 0 {
        return Ok(DeletionStep::unfinished(0));
    }

    match kind {
        DeletionKind::Request => return forget_request(machine, &RequestId(*id)),
        DeletionKind::Hold => return forget_hold(machine, &HoldId(*id)),
        DeletionKind::Copies | DeletionKind::Part => {}
    }

    let gone = delete_prefix(machine, SELECTIONS, id, room)?;
    if gone == room {
        return Ok(DeletionStep::unfinished(gone));
    }

    machine.store.delete(PARTS, id)?;
    if machine.store.get(PART_SEARCHES, id)?.is_some() {
        machine.store.delete(PART_SEARCHES, id)?;
    }

    if kind == DeletionKind::Copies {
        forget_copies(machine, &RequestId(*id))?;
    } else {
        extensions::forget(machine, &RequestId(*id))?;
    }

    Ok(DeletionStep::done(gone + 1))
}

fn delete_prefix(
    machine: &mut Machine<'_>,
    table: Table,
    prefix: &[u8],
    limit: usize,
) -> Result<usize, StoreError> {
    let rows = machine.reader().scan_prefix(table, prefix, limit)?;
    for (key, _) in &rows {
        machine.store.delete(table, key)?;
    }
    Ok(rows.len())
}

/// Deletes the copies and files of a request's order and the request's index rows, and schedules
/// the deletion of the request itself.
fn forget_copies(machine: &mut Machine<'_>, rd: &RequestId) -> Result<(), StoreError> {
    delete_prefix(machine, DOCUMENTS, &rd.0, usize::MAX)?;
    delete_prefix(machine, FILES, &rd.0, usize::MAX)?;
    let Some(mut row) = request_rows::load(machine.reader(), rd)? else {
        return Ok(());
    };

    // A request without a ticket may still be stored as open after its time is over, so store its
    // final state now.
    let state = row.state_at(machine.deletion_time());
    if state != row.state {
        row.state = state;
        requests::save(machine, &row)?;
    }

    forget_indexes(machine, &row)?;
    let due = request_until(&row).plus(CASES_KEPT);
    schedule_deletion(machine, due, DeletionKind::Request, &rd.0)
}

/// Deletes the index rows that find a request by its subjects and by the approvers that it waits
/// for.
fn forget_indexes(machine: &mut Machine<'_>, row: &RequestRow) -> Result<(), StoreError> {
    let rd = row.request.id();
    for line in &row.request.scope {
        let key = held_key(&line.subject, BY_REQUEST, &rd.0);
        machine.store.delete(HELD, &key)?;
    }
    for known in &row.decisions {
        let statement = &known.approval.statement;
        let number = row.number.to_be_bytes();
        let key = member_key(&[], statement.role, statement.slot, &number);
        machine.store.delete(AWAITING, &key)?;
    }
    triage_row::ask_nobody(machine, row)
}

fn forget_request(machine: &mut Machine<'_>, rd: &RequestId) -> Result<DeletionStep, StoreError> {
    let Some(row) = request_rows::load(machine.reader(), rd)? else {
        return Ok(DeletionStep::done(1));
    };

    let now = machine.deletion_time();
    let is_notice_owed = triage_people::is_notice_owed(machine.reader(), &row)?;
    let is_secret =
        requests::intake_notes::extended_until(machine.reader(), &row.request, now)?.is_some();
    if is_secret || (is_notice_owed && now < request_until(&row).plus(NOTICE_AWAITED)) {
        schedule_deletion(machine, now.plus(COPIES_KEPT), DeletionKind::Request, &rd.0)?;
        return Ok(DeletionStep::done(1));
    }

    // A statement that the subjects were informed may have added index rows since they were first
    // deleted.
    forget_indexes(machine, &row)?;

    let number = row.number.to_be_bytes();
    let order = [&request_rows::order_digest(&row.request)[..], &number].concat();
    machine.store.delete(ORDERS, &order)?;
    machine.store.delete(REQUEST_NUMBERS, &number)?;
    triage_row::forget(machine, rd, &row)?;
    delete_prefix(machine, SECOND_LOOKS, &rd.0, usize::MAX)?;
    delete_prefix(machine, UNSEARCHABLE, &rd.0, usize::MAX)?;
    delete_prefix(machine, CASE_LEAVES, &rd.0, usize::MAX)?;

    for table in [ENTERED_FOR, TALLIES, REQUESTS] {
        machine.store.delete(table, &rd.0)?;
    }

    Ok(DeletionStep::done(6))
}

fn forget_hold(machine: &mut Machine<'_>, id: &HoldId) -> Result<DeletionStep, StoreError> {
    let Some(row) = hold_rows::load(machine.reader(), *id)? else {
        return Ok(DeletionStep::done(1));
    };

    // An order that was signed this long ago can no longer place a hold, so its use need not be
    // remembered.
    if let HoldOrigin::Authority(ticket) = &row.origin {
        let order = &ticket.order.0;
        if machine.store.get(HOLD_OF_ORDER, order)?.as_deref() == Some(&id.0[..]) {
            machine.store.delete(HOLD_OF_ORDER, order)?;
        }
    }

    if machine.store.get(HOLD_PASSKEYS, &id.0)?.is_some() {
        machine.store.delete(HOLD_PASSKEYS, &id.0)?;
    }

    for table in [ENTERED_FOR, TALLIES, HOLDS] {
        machine.store.delete(table, &id.0)?;
    }

    Ok(DeletionStep::done(4))
}

/// Schedules the next batch of data that is older than [`Feature::CaseDeletion`], and returns the
/// new progress.
fn schedule_backlog(
    machine: &mut Machine<'_>,
    noted: BacklogProgress,
) -> Result<BacklogProgress, StoreError> {
    Ok(match noted {
        BacklogProgress::Requests(after) => match note_requests(machine, after)? {
            Some(last) => BacklogProgress::Requests(last),
            None => BacklogProgress::Holds(None),
        },
        BacklogProgress::Holds(after) => match note_holds(machine, after)? {
            Some(last) => BacklogProgress::Holds(Some(last)),
            None => BacklogProgress::Parts(None),
        },
        BacklogProgress::Parts(after) => match note_parts(machine, after)? {
            Some(last) => BacklogProgress::Parts(Some(last)),
            None if machine.has(Feature::ReadingEndedOrders)? => BacklogProgress::Asked(0),
            None => BacklogProgress::All,
        },
        BacklogProgress::Asked(after) => match ask_members(machine, after)? {
            Some(last) => BacklogProgress::Asked(last),
            None => BacklogProgress::All,
        },
        BacklogProgress::All => BacklogProgress::All,
    })
}

/// Asks the approvers to read the orders of the next batch of requests that ended before enough had
/// read them, if the copies still exist.
fn ask_members(machine: &mut Machine<'_>, after: u32) -> Result<Option<u32>, StoreError> {
    let after = after.to_be_bytes();
    let rows = rows_after(machine.reader(), REQUEST_NUMBERS, &after, NOTED_PER_STEP)?;
    for (_, rd) in &rows {
        let row: RequestRow = read_required(machine.reader(), REQUESTS, rd)?;
        let has_copies = machine.deletion_time() < request_until(&row).plus(COPIES_KEPT);
        if row.state.is_end() && has_copies {
            triage_row::update_indexes(machine, &row.request.id(), &row)?;
        }
    }
    last_number(&rows)
}

/// Returns the request number after which the next batch starts, or `None` if this batch was the
/// last.
fn last_number(rows: &[Row]) -> Result<Option<u32>, StoreError> {
    if rows.len() != NOTED_PER_STEP {
        return Ok(None);
    }
    rows.last()
        .map(|(key, _)| tail_u32(REQUEST_NUMBERS, key))
        .transpose()
}

fn note_requests(machine: &mut Machine<'_>, after: u32) -> Result<Option<u32>, StoreError> {
    let after = after.to_be_bytes();
    let rows = rows_after(machine.reader(), REQUEST_NUMBERS, &after, NOTED_PER_STEP)?;
    for (_, rd) in &rows {
        let row: RequestRow = read_required(machine.reader(), REQUESTS, rd)?;
        request_logged(machine, &row)?;
        period_end::request_begins(machine, &row)?;
    }
    last_number(&rows)
}

fn note_holds(
    machine: &mut Machine<'_>,
    after: Option<HoldId>,
) -> Result<Option<HoldId>, StoreError> {
    let (rows, more) = hold_rows::page(machine.reader(), after, NOTED_PER_STEP)?;
    for (id, row) in &rows {
        if hold_rows::has_ended(row) {
            schedule_deletion(
                machine,
                row.until.plus(CASES_KEPT),
                DeletionKind::Hold,
                &id.0,
            )?;
        }
    }

    if !more {
        return Ok(None);
    }
    Ok(rows.last().map(|(id, _)| *id))
}

/// Schedules the deletion of the next batch of older parts of selections. A part does not record
/// its request's end, so the latest possible end is assumed.
fn note_parts(
    machine: &mut Machine<'_>,
    after: Option<RequestId>,
) -> Result<Option<RequestId>, StoreError> {
    let after = after.as_ref().map_or(&[][..], |rd| &rd.0[..]);
    let rows = rows_after(machine.reader(), PARTS, after, NOTED_PER_STEP)?;
    let due = machine.stamp.plus(REQUEST_LIFETIME).plus(COPIES_KEPT);
    let mut last = None;
    for (rd, _) in &rows {
        let rd = array(PARTS, rd)?;
        schedule_deletion(machine, due, DeletionKind::Part, &rd)?;
        last = Some(RequestId(rd));
    }

    let more = rows.len() == NOTED_PER_STEP;
    Ok(if more { last } else { None })
}

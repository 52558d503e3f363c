//! The schedule by which [`crate::ended_cases`] deletes the data of ended requests and holds.

use std::time::Duration;

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_types::limits::CASES_KEPT;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use super::request_rows::request_until;
use crate::compat::Feature;
use crate::machine::Machine;
use crate::state::rows::{RequestRow, read, write};
use crate::state::tables::{FORGETTING, HOLDS, OUTDATED, PARTS, REQUEST_NUMBERS};

/// How long the copies of a request's order and its selection are kept after the request's end.
pub(crate) const COPIES_KEPT: Duration = Duration::from_hours(30 * 24);

/// The kind of data that is scheduled for deletion. The values are stored in keys, so they must not
/// change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum DeletionKind {
    /// A request's selection and the copies of its order.
    Copies = 1,
    /// A request with all its remaining rows.
    Request = 2,
    /// A hold that has ended.
    Hold = 3,
    /// A partition's part of a selection.
    Part = 4,
}

impl DeletionKind {
    pub(crate) fn from_code(code: u8) -> Option<Self> {
        [Self::Copies, Self::Request, Self::Hold, Self::Part]
            .into_iter()
            .find(|kind| *kind as u8 == code)
    }
}

/// The progress of scheduling the deletion of data that is older than [`Feature::CaseDeletion`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum BacklogProgress {
    /// The deletion of requests up to this number is scheduled.
    Requests(u32),
    /// The deletion of all requests, and of holds up to this id, is scheduled.
    Holds(Option<HoldId>),
    /// All requests and holds, and the partition's parts of selections up to this request, are
    /// scheduled.
    Parts(Option<RequestId>),
    /// All older data is scheduled.
    All,
    /// All older data is scheduled. In addition, for ended requests up to this number, approvers
    /// have been asked to read any orders that too few had read.
    Asked(u32),
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct ForgettingRow {
    pub(crate) noted: BacklogProgress,
    /// Key periods up to this number may have sessions whose nonces are in the `OLD_NONCES` table.
    pub(crate) old_nonces: Option<u32>,
    /// The number of rows deleted so far.
    pub(crate) forgotten: u64,
}

/// Builds the key of a scheduled deletion: `due u64 | kind u8 | hold or request id 32`.
fn key(due: Timestamp, kind: DeletionKind, id: &[u8; 32]) -> Vec<u8> {
    [&due.0.to_be_bytes()[..], &[kind as u8], id].concat()
}

pub(crate) fn schedule_deletion(
    machine: &mut Machine<'_>,
    due: Timestamp,
    kind: DeletionKind,
    id: &[u8; 32],
) -> Result<(), StoreError> {
    machine.store.put(OUTDATED, &key(due, kind, id), &[])
}

/// Turns on the deletion of ended requests and holds, when the shard adopts
/// [`Feature::CaseDeletion`].
pub(crate) fn begin(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let mut is_blank = true;
    for table in [REQUEST_NUMBERS, HOLDS, PARTS] {
        is_blank &= machine.store.last(table)?.is_none();
    }
    let row = ForgettingRow {
        noted: if is_blank {
            BacklogProgress::All
        } else {
            BacklogProgress::Requests(0)
        },
        old_nonces: Some(machine.state.periods),
        forgotten: 0,
    };
    write(machine.store, FORGETTING, &[], &row)
}

/// Starts a pass over the requests that have already ended, to ask approvers to read any orders
/// that too few have read. This runs when the shard adopts [`Feature::ReadingEndedOrders`].
pub(crate) fn begin_to_ask(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let row: Option<ForgettingRow> = read(machine.reader(), FORGETTING, &[])?;
    // If the deletion of older requests is still being scheduled, that process ends by asking the
    // approvers to read their orders anyway.
    if let Some(mut row) = row.filter(|row| row.noted == BacklogProgress::All) {
        row.noted = BacklogProgress::Asked(0);
        write(machine.store, FORGETTING, &[], &row)?;
    }
    Ok(())
}

/// Returns whether all requests and holds that are older than [`Feature::CaseDeletion`] have been
/// scheduled for deletion.
pub(crate) fn is_backlog_scheduled(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(matches!(
        backlog_progress(store)?,
        Some(BacklogProgress::All | BacklogProgress::Asked(_))
    ))
}

pub(crate) fn backlog_progress(
    store: &dyn ReadStore,
) -> Result<Option<BacklogProgress>, StoreError> {
    let row: Option<ForgettingRow> = read(store, FORGETTING, &[])?;
    Ok(row.map(|row| row.noted))
}

/// Schedules the deletion of a new request's selection and of the copies of its order.
pub(crate) fn request_logged(
    machine: &mut Machine<'_>,
    row: &RequestRow,
) -> Result<(), StoreError> {
    if !machine.has(Feature::CaseDeletion)? {
        return Ok(());
    }
    let due = request_until(row).plus(COPIES_KEPT);
    schedule_deletion(machine, due, DeletionKind::Copies, &row.request.id().0)
}

/// Schedules the deletion of a partition's part of a request's selection.
pub(crate) fn part_frozen(
    machine: &mut Machine<'_>,
    request: &DisclosureRequest,
) -> Result<(), StoreError> {
    if !machine.has(Feature::CaseDeletion)? {
        return Ok(());
    }
    let due = request.kept_until().plus(COPIES_KEPT);
    schedule_deletion(machine, due, DeletionKind::Part, &request.id().0)
}

/// Schedules the deletion of a hold that has just ended.
pub(crate) fn hold_ended(machine: &mut Machine<'_>, id: &HoldId) -> Result<(), StoreError> {
    if !machine.has(Feature::CaseDeletion)? {
        return Ok(());
    }
    let due = machine.stamp.plus(CASES_KEPT);
    schedule_deletion(machine, due, DeletionKind::Hold, &id.0)
}

//! Reads a stored request, and tells who entered it and for how long it protects its records.

use bailiwick_envelope::partition::KeptScope;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Name, RequestId, RequestState, Timestamp};

use crate::clock_jump::deletion_time;
use crate::state::SHORT_PAGE;
use crate::state::rows::{RequestRow, read, read_required, rows_after, tail_u32};
use crate::state::tables::{ENTERED_FOR, REQUEST_NUMBERS, REQUESTS};

/// Reads a request's row as it is stored.
pub(crate) fn load(
    store: &dyn ReadStore,
    request_id: &RequestId,
) -> Result<Option<RequestRow>, StoreError> {
    read(store, REQUESTS, &request_id.0)
}

/// Returns whether `name` entered a request or hold, or is the service that submitted it for
/// the person who did.
pub(crate) fn has_entered(
    store: &dyn ReadStore,
    id: &[u8; 32],
    entered_by: &Name,
    name: &Name,
) -> Result<bool, StoreError> {
    let is_service = store
        .get(ENTERED_FOR, id)?
        .is_some_and(|service| service == name.as_str().as_bytes());
    Ok(is_service || entered_by == name)
}

/// Computes `H("command", "order", forum, authority, reference)`, which identifies an order across
/// its generations.
pub(crate) fn order_digest(request: &DisclosureRequest) -> [u8; 32] {
    let digest = hash(HashTag::CommandKey, |e| {
        e.text("order")
            .text(request.forum.as_str())
            .text(request.authority.as_str())
            .text(&request.reference);
    });
    digest.0
}

/// Returns the time from which a request no longer protects its records, regardless of its state.
pub(crate) fn request_until(row: &RequestRow) -> Timestamp {
    row.request.kept_until()
}

/// Returns the next time at which a request may stop protecting its records merely because time has
/// passed.
pub(crate) fn request_end(row: &RequestRow) -> Timestamp {
    if row.state.is_open() {
        row.request.not_after
    } else {
        request_until(row)
    }
}

/// Returns whether a request protects its records from deletion at `now`.
pub(crate) fn request_holds(row: &RequestRow, now: Timestamp) -> bool {
    let state = row.state_at(now);
    let waits = state.is_open() || state == RequestState::Disclosed;
    waits && !row.is_empty() && now < request_until(row)
}

/// Returns the scopes that are protected at `now` by up to `limit` requests whose numbers follow
/// `after`. If there may be more requests, it also returns the last number as a cursor.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn kept_by_requests(
    store: &dyn ReadStore,
    after: u32,
    limit: usize,
    now: Timestamp,
) -> Result<(Vec<KeptScope>, Option<u32>), StoreError> {
    let now = deletion_time(store, now)?;
    let limit = limit.clamp(1, SHORT_PAGE);
    let rows = rows_after(store, REQUEST_NUMBERS, &after.to_be_bytes(), limit)?;
    let last = if rows.len() == limit {
        rows.last().map(|(key, _)| tail_u32(REQUEST_NUMBERS, key))
    } else {
        None
    };

    let mut kept = Vec::new();
    for (_, request_id) in &rows {
        let row: RequestRow = read_required(store, REQUESTS, request_id)?;
        if request_holds(&row, now) {
            let id = Digest(row.request.id().0);
            let scope = row.request.scope;
            kept.push(KeptScope { id, scope });
        }
    }

    Ok((kept, last.transpose()?))
}

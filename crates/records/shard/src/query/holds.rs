//! Queries for holds, their scopes, and the records that they cover.

use bailiwick_envelope::evidence::Evidence;
use bailiwick_envelope::partition::KeptScope;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, HoldId, KeyId, Timestamp};

use super::shard_info;
use crate::cases::hold_rows::{self, HoldRow};
use crate::clock_jump::deletion_time;
use crate::keys::certificates;
use crate::partitioning;
use crate::requests::evidence as pages;
use crate::state::SHORT_PAGE;

/// Returns up to `limit` holds whose ids follow `after`, in order, and whether there are more.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn holds(
    store: &dyn ReadStore,
    after: Option<HoldId>,
    limit: usize,
) -> Result<(Vec<(HoldId, HoldRow)>, bool), StoreError> {
    hold_rows::page(store, after, limit.clamp(1, SHORT_PAGE))
}

/// Returns up to `limit` holds that are active or waiting for agreement, and whether there are
/// more. Those with a decision outstanding come first, and then those that end soonest.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn urgent_holds(
    store: &dyn ReadStore,
    limit: usize,
) -> Result<(Vec<(HoldId, HoldRow)>, bool), StoreError> {
    let mut waiting = Vec::new();
    let mut others = Vec::new();
    let open = hold_rows::open(store)?;
    for id in &open {
        let Some(row) = hold_rows::load(store, *id)? else {
            continue;
        };

        let list = if row.awaits_decision() {
            &mut waiting
        } else {
            &mut others
        };
        if list.len() < limit {
            list.push((*id, row));
        }
    }

    waiting.append(&mut others);
    waiting.truncate(limit);
    Ok((waiting, open.len() > limit))
}

/// Returns the scopes that are protected at `now` by up to `limit` holds whose ids follow `after`.
/// If there are more holds, it also returns the last id as a cursor.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn kept_by_holds(
    store: &dyn ReadStore,
    after: Option<HoldId>,
    limit: usize,
    now: Timestamp,
) -> Result<(Vec<KeptScope>, Option<HoldId>), StoreError> {
    let now = deletion_time(store, now)?;
    let limit = limit.clamp(1, SHORT_PAGE);
    let mut open = hold_rows::open(store)?;
    open.retain(|id| after.is_none_or(|after| *id > after));
    open.sort_unstable();

    let last = if open.len() > limit {
        open.get(limit - 1).copied()
    } else {
        None
    };
    open.truncate(limit);

    let mut kept = Vec::new();
    for id in open {
        if let Some(row) = hold_rows::load(store, id)?
            && hold_rows::is_open(row.phase_at(now))
        {
            kept.push(KeptScope {
                id: Digest(id.0),
                scope: row.order.scope,
            });
        }
    }

    Ok((kept, last))
}

/// Returns a page of a hold's records in a key period, as evidence for approvers. The page starts
/// at `from` and has up to `limit` records, but no more than 1,024. Returns `None` if the hold or
/// period is unknown, or if other partitions may have records of the period.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn held_evidence(
    store: &dyn ReadStore,
    (hold, kid): (HoldId, KeyId),
    from: u32,
    limit: u32,
) -> Result<Option<Evidence>, StoreError> {
    let info = shard_info(store)?;
    let hold = hold_rows::load(store, hold)?;
    let period = certificates::find_period(store, &kid)?;
    let (Some(info), Some(hold), Some((period, row))) = (info, hold, period) else {
        return Ok(None);
    };
    if !partitioning::is_home_only(store, row.not_after)? {
        return Ok(None);
    }
    let scope = &hold.order.scope[..];
    pages::held_evidence(store, info.shard, period, scope, from, limit).map(Some)
}

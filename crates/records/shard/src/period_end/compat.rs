//! Ends key periods in a shard that has not adopted [`Feature::LivePeriods`]. Such a shard has no
//! index of live periods or of their holders, so it scans all periods, holds and requests that ever
//! existed. [`crate::period_end`] calls this code, and describes the steps.

use bailiwick_envelope::closing::HeldInPeriod;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, HoldId, KeyId, Timestamp};

use super::{RECHECK_AFTER, is_still_held, periods, starts_before, step_outcome};
use crate::cases::hold_rows;
use crate::cases::request_rows::request_holds;
use crate::compat::Feature;
use crate::compat::wire::CommandBody;
use crate::keys::certificates;
use crate::keys::compat::HolderScan;
use crate::keys::erasures::{ErasureRow, load, save};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::count;
use crate::records::in_scope::records_in_period;
use crate::state::rows::{
    PeriodRow, RequestRow, read_numbered, read_required, rows_after, tail_u32,
};
use crate::state::tables::{ERASURES, REQUEST_NUMBERS, REQUESTS};

/// The maximum number of holds that one command examines.
const HOLDS_PER_STEP: usize = 64;
/// The maximum number of requests that one command examines.
const REQUESTS_PER_STEP: usize = 512;

impl ErasureRow {
    /// Returns whether the holds must be scanned for records of the key period, for the first time
    /// or again. A new scan is needed if a hold from the last one has ended, or if that found more
    /// holds than a leaf can list.
    fn must_close(&self, store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
        let Some((at, closed)) = &self.closed else {
            return Ok(true);
        };
        if self.dropped.is_some() {
            return Ok(false);
        }
        if self.closing.is_some() || (closed.others > 0 && now.since(*at) >= RECHECK_AFTER) {
            return Ok(true);
        }
        for held in &closed.holds {
            if !is_still_held(store, held.hold, now)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Runs the next step of the scan of the active holds and then the open requests. The result is
/// logged, unless the log already has the same one.
pub(crate) fn close(
    machine: &mut Machine<'_>,
    kid: KeyId,
    number: u32,
    period: &PeriodRow,
    mut row: ErasureRow,
) -> Result<Outcome, Stop> {
    if !row.must_close(machine.reader(), machine.stamp)? {
        return Ok(step_outcome(0, false));
    }

    let mut closing = row.closing.take().unwrap_or_else(|| HolderScan::new(kid));
    let mut more = false;
    if closing.requests.is_none() {
        more = scan_holds(machine, number, period, &mut closing)?;
        if !more {
            closing.requests = Some(row.looked);
        }
    }
    if !more {
        more = scan_requests(machine, number, period, &mut closing, &mut row.looked)?;
    }

    if more {
        row.closing = Some(closing);
    } else {
        let mut found = closing.found;
        found.holds.sort_by_key(|held| held.hold);
        let known = row.closed.as_ref().map(|(_, closed)| closed);
        if known != Some(&found) {
            machine.log(LeafContent::PeriodClosed(found.clone()))?;
        }
        row.closed = Some((machine.stamp, found));
    }

    save(machine, number, &row)?;
    Ok(step_outcome(0, more))
}

/// Examines the next page of holds for records in the period, and returns whether there are more.
fn scan_holds(
    machine: &Machine<'_>,
    number: u32,
    period: &PeriodRow,
    closing: &mut HolderScan,
) -> Result<bool, StoreError> {
    let store = machine.reader();
    let (holds, more) = hold_rows::page(store, closing.after, HOLDS_PER_STEP)?;
    for (id, hold) in holds {
        closing.after = Some(id);
        if !hold.is_in_force(machine.stamp) {
            continue;
        }

        let scope = &hold.order.scope;
        if count(store)? > 1 {
            if starts_before(scope, period.not_after) {
                closing.add(holder_in_other_partition(id));
            }
            continue;
        }

        let (count, root) = records_in_period(store, machine.state.shard, number, scope)?;
        if count > 0 {
            closing.add(HeldInPeriod {
                hold: id,
                count,
                root,
            });
        }
    }

    Ok(more)
}

/// Examines the next page of requests, and returns whether there are more. `looked` advances for as
/// long as no request needs the period.
fn scan_requests(
    machine: &Machine<'_>,
    number: u32,
    period: &PeriodRow,
    closing: &mut HolderScan,
    looked: &mut u32,
) -> Result<bool, StoreError> {
    let store = machine.reader();
    let is_partitioned = count(machine.reader())? > 1;
    let after = closing.requests.unwrap_or_default().to_be_bytes();
    let rows = rows_after(store, REQUEST_NUMBERS, &after, REQUESTS_PER_STEP)?;
    for (key, rd) in &rows {
        let row: RequestRow = read_required(store, REQUESTS, rd)?;
        let request_number = tail_u32(REQUEST_NUMBERS, key)?;
        let previous = closing.requests.replace(request_number);

        let may_have_records = if is_partitioned {
            starts_before(&row.request.scope, period.not_after)
        } else {
            row.periods.contains(&number)
        };

        if may_have_records && request_holds(&row, machine.stamp) {
            let hold = HoldId(row.request.id().0);
            closing.add(if is_partitioned {
                holder_in_other_partition(hold)
            } else {
                // The root is zero because approvers keep no capsules for a request. They keep
                // their keys until it ends.
                HeldInPeriod {
                    hold,
                    count: row.selection.count,
                    root: Digest::default(),
                }
            });
        } else if previous == Some(*looked) {
            *looked = request_number;
        }
    }

    Ok(rows.len() == REQUESTS_PER_STEP)
}

fn holder_in_other_partition(hold: HoldId) -> HeldInPeriod {
    HeldInPeriod {
        hold,
        count: u32::MAX,
        root: Digest::default(),
    }
}

/// Restarts the scan of every period whose keys may still exist, because a scan in progress may
/// already have passed a new hold's id.
pub(crate) fn restart_scans(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    for (number, mut row) in read_numbered::<ErasureRow>(machine.reader(), ERASURES)? {
        let begun = row.closing.is_some() || row.closed.is_some();
        if !begun || row.dropped.is_some() {
            continue;
        }
        let period = certificates::period(machine.reader(), number)?;
        if !row.is_unreadable(&period) {
            row.closing = Some(HolderScan::new(period.kid));
            save(machine, number, &row)?;
        }
    }
    Ok(())
}

/// Makes the log list a new request as needing its key periods, where their lists of holds and
/// requests were already logged. The keys then stay until the request ends. This is needed because
/// approvers keep capsules only for holds.
pub(crate) fn rescan_for_request(
    machine: &mut Machine<'_>,
    periods: &[u32],
) -> Result<(), StoreError> {
    // With the index of live periods, `period_end::request_begins` does this instead.
    if !machine.has(Feature::SpentPeriods)? || machine.has(Feature::LivePeriods)? {
        return Ok(());
    }
    for number in periods {
        let mut row = load(machine.reader(), *number)?;
        // A scan of the requests that is in progress needs no restart, because it reaches the
        // newest request last.
        if row.closed.is_some() && row.closing.is_none() {
            let period = certificates::period(machine.reader(), *number)?;
            row.closing = Some(HolderScan::new(period.kid));
            save(machine, *number, &row)?;
        }
    }
    Ok(())
}

/// Whether an active hold or open request needs a record of a key period.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum PeriodNeed {
    Needed,
    Unneeded,
    /// More requests remain to be examined.
    Undecided,
}

/// Examines the period's holds and the next batch of requests.
pub(crate) fn find_need(
    machine: &Machine<'_>,
    number: u32,
    row: &mut ErasureRow,
) -> Result<PeriodNeed, StoreError> {
    let store = machine.reader();
    let now = machine.stamp;
    if let Some((_, closed)) = &row.closed {
        for held in &closed.holds {
            if is_still_held(store, held.hold, now)? {
                return Ok(PeriodNeed::Needed);
            }
        }

        if closed.others > 0 {
            return Ok(PeriodNeed::Needed);
        }
    }

    let looked = row.looked.to_be_bytes();
    let rows = rows_after(store, REQUEST_NUMBERS, &looked, REQUESTS_PER_STEP)?;
    for (key, rd) in &rows {
        let request: RequestRow = read_required(store, REQUESTS, rd)?;
        if request.periods.contains(&number) && request_holds(&request, now) {
            return Ok(PeriodNeed::Needed);
        }
        row.looked = tail_u32(REQUEST_NUMBERS, key)?;
    }

    Ok(if rows.len() == REQUESTS_PER_STEP {
        PeriodNeed::Undecided
    } else {
        PeriodNeed::Unneeded
    })
}

/// Returns the next command that closes or deletes a key period. `is_single_group` says that the
/// jurisdiction has only one group.
pub(crate) fn next_command(
    store: &dyn ReadStore,
    now: Timestamp,
    is_home: bool,
    is_single_group: bool,
) -> Result<Option<CommandBody>, StoreError> {
    let mut ending = None;
    let mut dropped = None;
    for (number, period) in periods(store)? {
        if now < period.erase_by {
            continue;
        }

        let row = load(store, number)?;
        let kid = period.kid;
        if is_home && row.must_close(store, now)? {
            return Ok(Some(CommandBody::ClosePeriod { kid }));
        }

        let may_shred = if is_home {
            row.is_unreadable(&period)
        } else {
            // Another partition only continues a deletion that the home group has started.
            row.dropped.is_some()
        };
        if row.shredded.is_some() || now < row.again || !may_shred {
            continue;
        }
        if is_single_group {
            return Ok(Some(CommandBody::ShredPeriod { kid }));
        }

        // A home group's last step for a period may wait for a partition that does not answer.
        // Closing later periods and deleting their records must not wait for that, so they take
        // priority.
        let next = match row.dropped {
            None => &mut ending,
            Some(_) => &mut dropped,
        };
        next.get_or_insert(CommandBody::EndPeriod { kid });
    }

    Ok(ending.or(dropped))
}

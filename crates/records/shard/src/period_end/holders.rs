//! Tracks the holders of each closed key period, which are the holds and requests that need its
//! records. The list is updated as holds and requests begin and end.
//!
//! ```text
//! first search   every open hold is queued in UNSEEN
//! later          a hold or request that begins or ends is queued for each period it concerns
//! ClosePeriod    examines the queue, updates HOLDERS, and logs a leaf once the queue is empty
//! ```
//! A change therefore costs only a check of the hold or request that changed, and never restarts a
//! search in progress. This needs [`Feature::LivePeriods`]. A shard without it uses
//! [`crate::period_end::compat`].

use bailiwick_envelope::closing::{HOLDS_OF_A_PERIOD, HeldInPeriod, PeriodClosed};
use bailiwick_envelope::hold::HoldOrder;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::schedule::LASTING_PERIOD;
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Digest, HoldId, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use super::{starts_before, step_outcome};
use crate::administration::changes::policy_terms;
use crate::cases::request_rows::{self, request_end, request_holds};
use crate::cases::{deletions, hold_rows};
use crate::compat::{Feature, has_feature};
use crate::keys::erasures::{ErasureRow, save};
use crate::keys::live_periods::{self, LivePeriod, Stage};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::{count, is_home_only};
use crate::records::in_scope::records_in_period;
use crate::state::rows::{PeriodRow, RequestRow, array, parse, write};
use crate::state::tables::{HOLDERS, UNSEEN};

/// The maximum number of holds and requests that one command examines.
const HOLDERS_PER_STEP: usize = 256;
/// A command examines no further hold or request once it has counted this many records, which is
/// two full blocks.
const RECORDS_PER_STEP: u32 = 8192;

/// A hold or request that needs records of a key period, with the count and Merkle root of those
/// records.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Holder {
    count: u32,
    root: Digest,
    /// The earliest time at which a request may expire. For a hold this is the maximum, because a
    /// command reports its end.
    until: Timestamp,
}

/// Builds a row's key: `period u32 | hold or request id 32`.
fn key(period: u32, id: &[u8; 32]) -> [u8; 36] {
    let mut key = [0; 36];
    key[..4].copy_from_slice(&period.to_be_bytes());
    key[4..].copy_from_slice(id);
    key
}

/// Returns whether the logged list of the holds and requests that need a key period may be out of
/// date, because the shard has not examined all of them yet.
pub(crate) fn is_behind(store: &dyn ReadStore, number: u32) -> Result<bool, StoreError> {
    let live = live_periods::load(store, number)?;
    Ok(live.is_some_and(|live| live.is_unclosed()) || has_unseen(store, number)?)
}

fn has_unseen(store: &dyn ReadStore, number: u32) -> Result<bool, StoreError> {
    let unseen = store.scan_prefix(UNSEEN, &number.to_be_bytes(), 1)?;
    Ok(!unseen.is_empty())
}

/// Returns whether the shard must list the holds and requests that need a key period whose keys are
/// due, for the first time or again.
pub(crate) fn must_close(
    store: &dyn ReadStore,
    number: u32,
    live: &LivePeriod,
    now: Timestamp,
) -> Result<bool, StoreError> {
    let is_due = match live.stage {
        Stage::Open | Stage::Closing => true,
        Stage::Closed | Stage::Unreadable => live.again <= now,
        Stage::Dropped => false,
    };
    Ok(is_due || has_unseen(store, number)?)
}

/// Returns whether a hold or request needs a key period's records, or might because the shard has
/// not examined all of them yet.
pub(super) fn is_held(store: &dyn ReadStore, number: u32) -> Result<bool, StoreError> {
    let holders = store.scan_prefix(HOLDERS, &number.to_be_bytes(), 1)?;
    Ok(!holders.is_empty() || is_behind(store, number)?)
}

fn queue_for_review(
    machine: &mut Machine<'_>,
    number: u32,
    id: &[u8; 32],
) -> Result<(), StoreError> {
    machine.store.put(UNSEEN, &key(number, id), &[])
}

/// Queues a new hold to be examined for every period that is closed or being closed, as long as
/// that period is still readable.
pub(crate) fn hold_begins(machine: &mut Machine<'_>, hold: &HoldId) -> Result<(), StoreError> {
    for (number, live) in live_periods::all(machine.reader())? {
        if matches!(live.stage, Stage::Closing | Stage::Closed) {
            queue_for_review(machine, number, &hold.0)?;
        }
    }
    Ok(())
}

/// Registers a new request with the periods that it has records in. For a period that is already
/// closed, the request is queued so that the log will list it.
pub(crate) fn request_begins(
    machine: &mut Machine<'_>,
    row: &RequestRow,
) -> Result<(), StoreError> {
    if !machine.has(Feature::LivePeriods)? || !request_holds(row, machine.deletion_time()) {
        return Ok(());
    }
    let id = row.request.id().0;
    for (number, live) in periods_for_request(machine.reader(), row)? {
        match live.stage {
            Stage::Open | Stage::Closing => {
                let holder = holder_of_request(machine.reader(), row)?;
                write(machine.store, HOLDERS, &key(number, &id), &holder)?;
            }
            Stage::Closed | Stage::Unreadable => queue_for_review(machine, number, &id)?,
            Stage::Dropped => {}
        }
    }
    Ok(())
}

/// Handles the end of a hold or request. For each key period where the log lists it as needing
/// records, it is queued to be examined again, so that a new leaf tells the approvers.
pub(crate) fn holder_ends(machine: &mut Machine<'_>, id: &[u8; 32]) -> Result<(), StoreError> {
    if !machine.has(Feature::LivePeriods)? {
        return Ok(());
    }
    for (number, live) in live_periods::all(machine.reader())? {
        let key = key(number, id);
        if machine.store.get(HOLDERS, &key)?.is_none() {
            continue;
        }
        if live.is_unclosed() {
            machine.store.delete(HOLDERS, &key)?
        } else {
            machine.store.put(UNSEEN, &key, &[])?
        }
    }
    Ok(())
}

/// Marks a closed period as unreadable, because all approvers of one committee have destroyed their
/// keys.
pub(super) fn become_unreadable(machine: &mut Machine<'_>, number: u32) -> Result<(), StoreError> {
    let Some(mut live) =
        live_periods::load(machine.reader(), number)?.filter(|live| live.stage == Stage::Closed)
    else {
        return Ok(());
    };
    live.stage = Stage::Unreadable;
    live_periods::save(machine, number, &live)
}

/// Restarts, for every key period, the scan for holds and requests that need its records. This runs
/// when the log continues under a new origin, because the new log has none of the old requests.
pub(super) fn begin_anew(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    machine.store.drop_table(HOLDERS)?;
    machine.store.drop_table(UNSEEN)?;
    for (number, mut live) in live_periods::all(machine.reader())? {
        live.stage = Stage::Open;
        live_periods::save(machine, number, &live)?;
    }
    Ok(())
}

/// Returns the live periods in which a request may have records.
fn periods_for_request(
    store: &dyn ReadStore,
    row: &RequestRow,
) -> Result<Vec<(u32, LivePeriod)>, StoreError> {
    let mut needed = Vec::new();
    for (number, live) in live_periods::all(store)? {
        if request_needs(store, row, number, live.not_after)? {
            needed.push((number, live));
        }
    }
    Ok(needed)
}

/// Returns whether a request may have records in a period that ends at `not_after`.
fn request_needs(
    store: &dyn ReadStore,
    row: &RequestRow,
    number: u32,
    not_after: Timestamp,
) -> Result<bool, StoreError> {
    let is_selected = row.periods.contains(&number);
    let is_search = row.request.purpose == Purpose::Search;
    if is_home_only(store, not_after)? || is_search || is_empty_when_closed(store, number)? {
        return Ok(is_selected);
    }
    // A request also selects the phone number in use at the start of its window, which may be
    // stored in a key period that ended earlier.
    Ok(starts_before(&row.request.scope, not_after)
        || (is_selected && has_feature(store, Feature::NumbersInUse)?))
}

/// Returns whether a period is closed only once no partition has records in it. Nothing needs its
/// keys then, even though the home group cannot see the other partitions.
fn is_empty_when_closed(store: &dyn ReadStore, number: u32) -> Result<bool, StoreError> {
    Ok(has_feature(store, Feature::PartitionedLastingKeys)?
        && live_periods::load(store, number)?.is_some_and(|live| live.is_lasting()))
}

/// Returns whether a hold may keep a phone number from before its windows in a period, in a
/// partition that the home group cannot see.
///
/// A false positive keeps the period's IP addresses readable too. The result is therefore false if
/// the keys were due before the hold was placed, or if numbers were already sealed under lasting
/// periods when this period began.
fn may_carry(
    store: &dyn ReadStore,
    order: &HoldOrder,
    period: &PeriodRow,
) -> Result<bool, StoreError> {
    let asks = |line: &ScopeLine| line.categories.contains(&Category::Phone);
    if !order.scope.iter().any(asks)
        || period.erase_by <= order.placed_at
        || !has_feature(store, Feature::NumbersInUse)?
    {
        return Ok(false);
    }
    let has_only_addresses = policy_terms(store)?.keeps_numbers_in_use()
        && live_periods::all(store)?.iter().any(|(_, live)| {
            live.is_lasting() && live.not_after.minus(LASTING_PERIOD) < period.not_before
        });
    Ok(!has_only_addresses)
}

/// Builds the entry which says that a request needs a key period's records. Its Merkle root is zero
/// because approvers keep no capsules for a request, and instead keep their keys until it ends.
fn holder_of_request(store: &dyn ReadStore, row: &RequestRow) -> Result<Holder, StoreError> {
    let partitioned = count(store)? > 1;
    Ok(Holder {
        count: if partitioned {
            u32::MAX
        } else {
            row.selection.count
        },
        root: Digest::default(),
        until: request_end(row),
    })
}

/// Examines the next batch of holds and requests that may need a key period's records. After the
/// last batch it logs the list of those that do, unless the log already has the same list.
pub(super) fn close(
    machine: &mut Machine<'_>,
    number: u32,
    period: &PeriodRow,
    row: ErasureRow,
) -> Result<Outcome, Stop> {
    let now = machine.deletion_time();
    let Some(mut live) = live_periods::load(machine.reader(), number)? else {
        return Ok(step_outcome(0, false));
    };

    // Requests that are older than the index must be indexed before a period can be closed.
    let are_requests_indexed = deletions::is_backlog_scheduled(machine.reader())?;
    if !are_requests_indexed || !must_close(machine.reader(), number, &live, now)? {
        return Ok(step_outcome(0, false));
    }
    if live.stage == Stage::Open || live.again <= now {
        note_ended_by_time(machine, number, now)?;
    }

    if live.stage == Stage::Open {
        for hold in hold_rows::open(machine.reader())? {
            queue_for_review(machine, number, &hold.0)?;
        }
        live.stage = Stage::Closing;
        live_periods::save(machine, number, &live)?;
    }

    if row.dropped.is_some() {
        // The records are already gone, so no hold or request needs their keys.
        for table in [HOLDERS, UNSEEN] {
            let rows = machine
                .reader()
                .scan_prefix(table, &number.to_be_bytes(), usize::MAX)?;
            for (key, _) in rows {
                machine.store.delete(table, &key)?;
            }
        }
    } else if examine_unseen(machine, number, period)? {
        return Ok(step_outcome(0, true));
    }

    finish(machine, number, period, row, live)?;
    Ok(step_outcome(0, false))
}

fn note_ended_by_time(
    machine: &mut Machine<'_>,
    number: u32,
    now: Timestamp,
) -> Result<(), StoreError> {
    let holders = machine
        .reader()
        .scan_prefix(HOLDERS, &number.to_be_bytes(), usize::MAX)?;
    for (key, value) in holders {
        if parse::<Holder>(HOLDERS, &value)?.until <= now {
            machine.store.put(UNSEEN, &key, &[])?;
        }
    }
    Ok(())
}

/// Examines the next batch of queued holds and requests, and returns whether there may be more.
fn examine_unseen(
    machine: &mut Machine<'_>,
    number: u32,
    period: &PeriodRow,
) -> Result<bool, StoreError> {
    let unseen = machine
        .reader()
        .scan_prefix(UNSEEN, &number.to_be_bytes(), HOLDERS_PER_STEP)?;
    let mut records = 0;
    for (key, _) in &unseen {
        if records >= RECORDS_PER_STEP {
            return Ok(true);
        }

        let id = array(UNSEEN, &key[4..])?;
        match find_holder(machine, number, period, id)? {
            Some(holder) => {
                records += holder.count.min(SELECTION_RECORDS);
                write(machine.store, HOLDERS, key, &holder)?;
            }
            None => machine.store.delete(HOLDERS, key)?,
        }

        machine.store.delete(UNSEEN, key)?;
    }

    Ok(unseen.len() == HOLDERS_PER_STEP)
}

/// Returns the count and Merkle root of the records that a hold or request needs from a key period,
/// or `None` if it has ended or needs none.
fn find_holder(
    machine: &Machine<'_>,
    number: u32,
    period: &PeriodRow,
    id: [u8; 32],
) -> Result<Option<Holder>, StoreError> {
    let store = machine.reader();
    let now = machine.deletion_time();
    if let Some(hold) = hold_rows::load(store, HoldId(id))? {
        return if hold.protects_at(store, now)? {
            holder_of_hold(machine, number, period, &hold.order)
        } else {
            Ok(None)
        };
    }

    let Some(row) =
        request_rows::load(store, &RequestId(id))?.filter(|row| request_holds(row, now))
    else {
        return Ok(None);
    };

    if !request_needs(store, &row, number, period.not_after)? {
        return Ok(None);
    }
    holder_of_request(store, &row).map(Some)
}

fn holder_of_hold(
    machine: &Machine<'_>,
    number: u32,
    period: &PeriodRow,
    order: &HoldOrder,
) -> Result<Option<Holder>, StoreError> {
    let store = machine.reader();
    let (count, root) = if is_home_only(store, period.not_after)?
        || is_empty_when_closed(store, number)?
    {
        records_in_period(store, machine.state.shard, number, &order.scope)?
    } else if starts_before(&order.scope, period.not_after) || may_carry(store, order, period)? {
        (u32::MAX, Digest::default())
    } else {
        return Ok(None);
    };
    let until = Timestamp(u64::MAX);
    Ok((count > 0).then_some(Holder { count, root, until }))
}

/// Logs the list of holds and requests that need a key period's records, if it has changed, and
/// updates the period's stage. This runs once all of them have been examined.
fn finish(
    machine: &mut Machine<'_>,
    number: u32,
    period: &PeriodRow,
    mut row: ErasureRow,
    mut live: LivePeriod,
) -> Result<(), StoreError> {
    let holders = machine
        .reader()
        .scan_prefix(HOLDERS, &number.to_be_bytes(), usize::MAX)?;
    let mut found = PeriodClosed {
        kid: period.kid,
        holds: Vec::new(),
        others: holders.len().saturating_sub(HOLDS_OF_A_PERIOD) as u32,
    };

    live.again = Timestamp(u64::MAX);
    for (key, value) in &holders {
        let holder: Holder = parse(HOLDERS, value)?;
        live.again = live.again.min(holder.until);
        if found.holds.len() < HOLDS_OF_A_PERIOD {
            found.holds.push(HeldInPeriod {
                hold: HoldId(array(HOLDERS, &key[4..])?),
                count: holder.count,
                root: holder.root,
            });
        }
    }

    let known = row.closed.as_ref().map(|(_, closed)| closed);
    if known != Some(&found) {
        machine.log(LeafContent::PeriodClosed(found.clone()))?;
    }

    row.closing = None;
    row.closed = Some((machine.stamp, found));
    save(machine, number, &row)?;
    if row.shredded.is_some() {
        return live_periods::end(machine, number);
    }

    live.held = holders.len() as u32;
    live.stage = match row.dropped {
        Some(_) => Stage::Dropped,
        None if row.is_unreadable(period) => Stage::Unreadable,
        None => Stage::Closed,
    };
    live_periods::save(machine, number, &live)
}

//! Determines which key periods are spent. A period is spent if its keys are due and too few
//! approvers can still open all its records. A new request selects from such a period only the
//! records that capsules can open.
//!
//! An approver permanently refuses a whole request if it has an overdue record that the log does
//! not list as held (docs/explanation/cryptography.md section 11). The shard applies the same rule
//! in advance. It checks each period separately, and not whether the same approvers can open the
//! records of several.

use std::collections::BTreeMap;

use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{KeyId, Role, Timestamp};

use super::capsules::{self, SeatedApprover};
use super::holders::is_behind;
use super::periods;
use crate::cases::hold_rows;
use crate::clock_jump;
use crate::compat::{Feature, has_feature};
use crate::keys::certificates::{find_period, member, period};
use crate::keys::erasures::{has_ended, load};
use crate::machine::Machine;
use crate::records::numbers::with_carried;
use crate::state::rows::{PeriodRow, statistics};

/// For each key period that too few approvers can still open in full, by number, the part of a
/// scope that capsules can still open.
pub(crate) type SpentPeriods = BTreeMap<u32, Vec<ScopeLine>>;

/// Finds the home group's spent key periods, whose keys are due and which too few approvers can
/// still open in full. Each comes with the part of `scope` that capsules can still open.
pub(crate) fn find_spent_periods(
    machine: &Machine<'_>,
    scope: &[ScopeLine],
) -> Result<SpentPeriods, StoreError> {
    let store = machine.reader();
    let mut spent = SpentPeriods::new();
    if !has_feature(store, Feature::SpentPeriods)? {
        return Ok(spent);
    }
    let scope = with_carried(store, scope)?;
    for (number, _) in statistics(store)? {
        let period = period(store, number)?;
        if let Some(left) = still_openable(store, number, &period, &scope, machine.stamp)? {
            spent.insert(number, left);
        }
    }
    Ok(spent)
}

/// Returns the key periods from which a partition must select nothing, because the home group lists
/// them in `kids` as no longer decryptable. Only periods whose keys are due are accepted. A
/// partitioned jurisdiction has no capsules that could open some of their records.
pub(crate) fn spent_by_home(
    machine: &Machine<'_>,
    kids: &[KeyId],
) -> Result<SpentPeriods, StoreError> {
    let mut spent = SpentPeriods::new();
    for kid in kids {
        if let Some((number, period)) = find_period(machine.reader(), kid)?
            && machine.stamp >= period.erase_by
        {
            spent.insert(number, Vec::new());
        }
    }
    Ok(spent)
}

/// Returns the key periods that are spent at `now` and may still have records in some group. A
/// request entered now selects none of those records, because too few approvers could open them.
/// The home group's leader passes the list to the other partitions.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn spent_periods(store: &dyn ReadStore, now: Timestamp) -> Result<Vec<KeyId>, StoreError> {
    let mut spent = Vec::new();
    for (number, period) in periods(store)? {
        let is_spent = still_openable(store, number, &period, &[], now)?.is_some();
        if is_spent && !has_ended(store, number)? {
            spent.push(period.kid);
        }
    }
    Ok(spent)
}

/// Returns whether a key period is due and too few approvers can still open it. Approvers would
/// then refuse the records that another partition selected from it.
pub(crate) fn is_spent(
    machine: &Machine<'_>,
    number: u32,
    period: &PeriodRow,
) -> Result<bool, StoreError> {
    let store = machine.reader();
    Ok(has_feature(store, Feature::SpentPeriods)?
        && still_openable(store, number, period, &[], machine.stamp)?.is_some())
}

/// Returns whether a new hold could no longer preserve a period's records. Making capsules needs
/// the period's keys, and too few approvers still have them.
pub(crate) fn is_past_keeping(
    store: &dyn ReadStore,
    number: u32,
    now: Timestamp,
) -> Result<bool, StoreError> {
    if !has_feature(store, Feature::SpentPeriods)? {
        return Ok(false);
    }
    let period = period(store, number)?;
    let row = load(store, number)?;
    let capsules = capsules::load(store, number)?.unwrap_or_default();
    let mut with_keys = seated_approvers(store, &period, now)?;
    with_keys.retain(|approver| !row.intents.contains(approver) && !capsules.had_intent(approver));
    Ok(row.dropped.is_some() || !are_enough(&period, &with_keys))
}

/// Returns the part of a scope that capsules can still open in a key period whose keys are due.
/// Returns `None` if enough approvers can still open the whole period.
fn still_openable(
    store: &dyn ReadStore,
    number: u32,
    period: &PeriodRow,
    scope: &[ScopeLine],
    now: Timestamp,
) -> Result<Option<Vec<ScopeLine>>, StoreError> {
    if now < period.erase_by {
        return Ok(None);
    }

    let row = load(store, number)?;
    if row.dropped.is_some() {
        return Ok(Some(Vec::new()));
    }

    let capsules = capsules::load(store, number)?.unwrap_or_default();
    let is_gone =
        |approver: &SeatedApprover| row.intents.contains(approver) || capsules.had_intent(approver);
    let mut opening = seated_approvers(store, period, now)?;
    let mut with_keys = opening.clone();
    with_keys.retain(|approver| !is_gone(approver));

    // The period also stays readable if all holds and requests that the log lists for it have
    // ended. The next list will include this request, and no approver can announce the destruction
    // of its keys before then.
    let closed = row.closed.as_ref().map(|(_, closed)| closed);
    let may_be_needed = row.closing.is_some()
        || is_behind(store, number)?
        || closed.is_none_or(|closed| closed.others > 0 || !closed.holds.is_empty());
    if may_be_needed && are_enough(period, &with_keys) {
        return Ok(None);
    }

    let deletion_time = clock_jump::deletion_time(store, now)?;

    // An approver without keys can open only the records that it keeps capsules of. It releases
    // either the whole selection or nothing, so the same approvers must have the capsules of every
    // hold.
    let mut left = Vec::new();
    for held in closed.into_iter().flat_map(|closed| &closed.holds) {
        let Some(hold) =
            hold_rows::load(store, held.hold)?.filter(|hold| hold.is_in_force(deletion_time))
        else {
            continue;
        };

        let mut kept = hold.order.scope;
        kept.retain(|line| scope.iter().any(|asked| asked.subject == line.subject));
        let lines = intersection(scope, &with_carried(store, &kept)?);
        let mut able = opening.clone();
        able.retain(|approver| !is_gone(approver) || capsules.has(held.hold, approver));
        if !lines.is_empty() && are_enough(period, &able) {
            left.extend(lines);
            opening = able;
        }
    }

    left.sort();
    left.dedup();
    Ok(Some(left))
}

/// Returns the approvers that occupy the slots of a period's certificate at `now`, skipping vacant
/// slots.
fn seated_approvers(
    store: &dyn ReadStore,
    period: &PeriodRow,
    now: Timestamp,
) -> Result<Vec<SeatedApprover>, StoreError> {
    let mut approvers = Vec::new();
    for role in Role::ALL {
        for slot in period.threshold(role).slots() {
            if let Some(member) = member(store, period.certificate_number, role, slot, now)? {
                approvers.push((role, slot, member.identity));
            }
        }
    }
    Ok(approvers)
}

/// Returns whether these approvers include a quorum of each committee.
fn are_enough(period: &PeriodRow, members: &[SeatedApprover]) -> bool {
    Role::ALL.into_iter().all(|role| {
        let count = members
            .iter()
            .filter(|(seat_role, _, _)| *seat_role == role)
            .count();
        count >= usize::from(period.threshold(role).needed())
    })
}

/// Returns the subjects, kinds and time windows that are in both scopes.
fn intersection(scope: &[ScopeLine], held: &[ScopeLine]) -> Vec<ScopeLine> {
    let mut intersection = Vec::new();
    for line in scope {
        for other in held.iter().filter(|other| other.subject == line.subject) {
            let from = line.from.max(other.from);
            let to = line.to.min(other.to);
            let mut categories = line.categories.clone();
            categories.retain(|category| other.categories.contains(category));

            if from < to && !categories.is_empty() {
                intersection.push(ScopeLine {
                    subject: line.subject,
                    categories,
                    from,
                    to,
                });
            }
        }
    }

    intersection
}

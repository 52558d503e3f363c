//! Which key periods are spent: their keys are due, and too few members still open all of their records. Whoever asks
//! for records now gets of them only what capsules open. A member would refuse the whole request for good, as it does
//! whatever is past its time and the log names nothing for (docs/cryptography.md section 11); this is the same rule,
//! seen from the shard. Each period is looked at by itself: not here, whether the same members open those of several.

use std::collections::BTreeMap;

use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{KeyId, Role, Timestamp};

use super::capsules::{self, Sitting};
use super::holders::is_behind;
use super::{SKIPS_SPENT, has_ended, load, periods};
use crate::holds;
use crate::keys::certificates::{member, period, period_of};
use crate::machine::Machine;
use crate::records::numbers::with_carried;
use crate::state::clock_jump;
use crate::state::rows::{PeriodRow, statistics};
use crate::version::adopted;

/// What is left of a scope in spent periods, by their numbers.
pub(crate) type Spent = BTreeMap<u32, Vec<ScopeLine>>;

/// The spent periods of which the home group has records.
pub(crate) fn spent(machine: &Machine<'_>, scope: &[ScopeLine]) -> Result<Spent, StoreError> {
    let (store, mut spent) = (machine.reader(), Spent::new());
    if adopted(store)? < SKIPS_SPENT {
        return Ok(spent);
    }
    let scope = with_carried(store, scope)?;
    for (number, _) in statistics(store)? {
        let period = period(store, number)?;
        if let Some(left) = still_openable(store, (number, &period), &scope, machine.stamp)? {
            spent.insert(number, left);
        }
    }
    Ok(spent)
}

/// The same in a further partition, which has its home group's word for it. That counts for keys that are due. Nobody
/// keeps capsules where there are several partitions.
pub(crate) fn spent_by_home(machine: &Machine<'_>, kids: &[KeyId]) -> Result<Spent, StoreError> {
    let mut spent = Spent::new();
    for kid in kids {
        if let Some((number, period)) = period_of(machine.reader(), kid)?
            && machine.stamp >= period.erase_by
        {
            spent.insert(number, Vec::new());
        }
    }
    Ok(spent)
}

/// The key periods that are spent at `now`, and of which some group may still have records: a request that is entered then
/// gets none of them, as too few members would open them. A home group's leader tells the other groups.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn spent_in_groups(store: &dyn ReadStore, now: Timestamp) -> Result<Vec<KeyId>, StoreError> {
    let mut spent = Vec::new();
    for (number, period) in periods(store)? {
        let is_spent = still_openable(store, (number, &period), &[], now)?.is_some();
        if is_spent && !has_ended(store, number)? {
            spent.push(period.kid);
        }
    }
    Ok(spent)
}

/// Whether members would refuse by now what another group has found in a period.
pub(crate) fn is_spent(
    machine: &Machine<'_>,
    period: (u32, &PeriodRow),
) -> Result<bool, StoreError> {
    let store = machine.reader();
    Ok(adopted(store)? >= SKIPS_SPENT
        && still_openable(store, period, &[], machine.stamp)?.is_some())
}

/// Whether nobody can keep a period's records for another hold any more: capsules are made with keys, and too few members
/// have any.
pub(crate) fn is_past_keeping(
    store: &dyn ReadStore,
    number: u32,
    now: Timestamp,
) -> Result<bool, StoreError> {
    if adopted(store)? < SKIPS_SPENT {
        return Ok(false);
    }
    let (period, row) = (period(store, number)?, load(store, number)?);
    let capsules = capsules::load(store, number)?.unwrap_or_default();
    let mut with_keys = sitting(store, &period, now)?;
    with_keys.retain(|sits| !row.intents.contains(sits) && !capsules.had_intent(sits));
    Ok(row.dropped.is_some() || !are_enough(&period, &with_keys))
}

/// What of a scope enough members still open in a spent period; `None` for a period that is not spent.
fn still_openable(
    store: &dyn ReadStore,
    (number, period): (u32, &PeriodRow),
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
    let is_gone = |sits: &Sitting| row.intents.contains(sits) || capsules.had_intent(sits);
    let mut opening = sitting(store, period, now)?;
    let mut with_keys = opening.clone();
    with_keys.retain(|sits| !is_gone(sits));
    // Also when all that the last leaf names has ended: the next one names this request, and until then nobody says
    // that its keys go.
    let closed = row.closed.as_ref().map(|(_, closed)| closed);
    let is_named = row.closing.is_some()
        || is_behind(store, number)?
        || closed.is_none_or(|closed| closed.others > 0 || !closed.holds.is_empty());
    if is_named && are_enough(period, &with_keys) {
        return Ok(None);
    }
    let deletion_time = clock_jump::deletion_time(store, now)?;
    // Whoever has no keys opens what it keeps capsules of. A member opens all that is selected or nothing: so the same
    // ones must have those of each hold.
    let mut left = Vec::new();
    for held in closed.into_iter().flat_map(|closed| &closed.holds) {
        let Some(hold) = holds::load(store, held.hold)?.filter(|hold| hold.holds_at(deletion_time))
        else {
            continue;
        };
        let mut kept = hold.order.scope;
        kept.retain(|line| scope.iter().any(|asked| asked.subject == line.subject));
        let lines = intersection(scope, &with_carried(store, &kept)?);
        let mut able = opening.clone();
        able.retain(|sits| !is_gone(sits) || capsules.has(held.hold, sits));
        if !lines.is_empty() && are_enough(period, &able) {
            left.extend(lines);
            opening = able;
        }
    }
    left.sort();
    left.dedup();
    Ok(Some(left))
}

/// Who sits in the slots of a period's certificate: nobody in a vacant one.
fn sitting(
    store: &dyn ReadStore,
    period: &PeriodRow,
    now: Timestamp,
) -> Result<Vec<Sitting>, StoreError> {
    let mut sitting = Vec::new();
    for role in Role::ALL {
        for slot in period.threshold(role).slots() {
            let sits = member(store, period.certificate_number, role, slot, now)?;
            sitting.extend(sits.map(|member| (role, slot, member.identity)));
        }
    }
    Ok(sitting)
}

/// Whether there are t of each role.
fn are_enough(period: &PeriodRow, members: &[Sitting]) -> bool {
    Role::ALL.into_iter().all(|role| {
        let count = members.iter().filter(|(of, _, _)| *of == role).count();
        count >= usize::from(period.threshold(role).needed())
    })
}

/// What lies in both scopes.
fn intersection(scope: &[ScopeLine], held: &[ScopeLine]) -> Vec<ScopeLine> {
    let mut intersection = Vec::new();
    for line in scope {
        for other in held.iter().filter(|other| other.subject == line.subject) {
            let (from, to) = (line.from.max(other.from), line.to.min(other.to));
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

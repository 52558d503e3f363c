//! Keeps invented records from raising the daily budget for the accounts that were there before
//! them.
//!
//! A vault cannot tell invented records from real ones, so they raise a group's budgets after a
//! week. An account's *cohort* is the set of accounts that had arrived by the same day. Each cohort
//! also has the budget that the group's size on that day gives, which no later record can change.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_types::store::StoreError;
use serde::{Deserialize, Serialize};

use crate::compat::Feature;
use crate::daily_budget::today;
use crate::machine::Machine;
use crate::records::removal_budget::Removal;
use crate::state::rows::{Place, SessionRow, read, write};
use crate::state::tables::sessions;

/// An upper bound on the time from a session's opening to its last block.
const LONGEST_SESSION: Duration = Duration::from_hours(2);

/// The removals of one day, counted by the limit of each account's cohort.
#[derive(Default, Serialize, Deserialize)]
struct CohortRow {
    day: u64,
    counts: BTreeMap<u32, u32>,
}

impl CohortRow {
    /// Counts a removal from the cohort with this limit, unless that would exceed the limit of that
    /// cohort or of a larger one, which contains it.
    fn take(&mut self, limit: u32) -> bool {
        self.counts.entry(limit).or_default();
        let mut total = 0_u32;
        let has_room = self.counts.iter().all(|(other, count)| {
            total += count;
            *other < limit || total < *other
        });
        *self.counts.entry(limit).or_default() += u32::from(has_room);
        has_room
    }
}

/// The part of today's budgets that is left for one kind of removal. Removals are planned with
/// [`Self::take`], and are charged only by [`Self::save`].
pub(super) struct Allowance {
    removal: Removal,
    group_limit: u32,
    remaining: u32,
    taken: u32,
    cohorts: CohortRow,
}

impl Allowance {
    pub(super) fn read(machine: &Machine<'_>, removal: Removal) -> Result<Self, StoreError> {
        let (table, key) = removal.row();
        let day = today(machine);
        let row: Option<CohortRow> = read(machine.reader(), table, &cohort_key(key))?;
        Ok(Self {
            removal,
            group_limit: removal.limit(machine)?,
            remaining: removal.remaining(machine)?,
            taken: 0,
            cohorts: row.filter(|row| row.day == day).unwrap_or(CohortRow {
                day,
                counts: BTreeMap::new(),
            }),
        })
    }

    /// Plans a removal from the account whose earliest record is at `earliest`. Returns false if
    /// the budget of the group or of the account's cohort is used up.
    pub(super) fn take(
        &mut self,
        machine: &Machine<'_>,
        earliest: Place,
    ) -> Result<bool, StoreError> {
        let has_room = self.taken < self.remaining
            && self
                .cohort_limit(machine, earliest)?
                .is_none_or(|limit| self.cohorts.take(limit));
        self.taken += u32::from(has_room);
        Ok(has_room)
    }

    /// Charges the planned removals.
    pub(super) fn save(self, machine: &mut Machine<'_>) -> Result<(), StoreError> {
        if self.taken == 0 {
            return Ok(());
        }
        self.removal.charge(machine, self.taken)?;
        if !self.cohorts.counts.is_empty() {
            let (table, key) = self.removal.row();
            write(machine.store, table, &cohort_key(key), &self.cohorts)?;
        }
        Ok(())
    }

    /// Returns the limit of a record's cohort, if it is below that of the group.
    fn cohort_limit(
        &self,
        machine: &Machine<'_>,
        (period, position): Place,
    ) -> Result<Option<u32>, StoreError> {
        if !machine.has(Feature::FirmBudgets)? {
            return Ok(None);
        }

        let key = position.session.to_be_bytes();
        // The sessions of a period whose keys are destroyed may be gone.
        let Some(session) = read::<SessionRow>(machine.reader(), sessions(period), &key)? else {
            return Ok(None);
        };

        let arrived = session.committed_at.plus(LONGEST_SESSION);
        let limit = self.removal.limit_after(machine, arrived)?;
        Ok((limit < self.group_limit).then(|| round_down(limit)))
    }
}

fn cohort_key(budget: &[u8]) -> Vec<u8> {
    [budget, b" by cohort"].concat()
}

/// Keeps the first two digits of a limit, so that the row has at most 90 cohorts for each power of
/// ten.
fn round_down(limit: u32) -> u32 {
    let unit = 10_u32.pow(limit.max(10).ilog10() - 1);
    limit / unit * unit
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cohort_shares_its_limit_with_the_earlier_ones() {
        for (asked, granted) in [
            ([2, 2, 2, 5, 5, 5, 5], "yynyyyn"),
            ([5, 5, 5, 5, 2, 2, 9], "yyyyyny"),
        ] {
            let mut row = CohortRow::default();
            let answers = asked.map(|limit| if row.take(limit) { 'y' } else { 'n' });
            assert_eq!(String::from_iter(answers), granted, "{asked:?}");
        }
        assert_eq!([1000, 1099, 987_654].map(round_down), [1000, 1000, 980_000]);
    }
}

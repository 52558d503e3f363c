//! The daily limits on removing accounts' records (docs/explanation/threat-model.md, "A stolen
//! backend certificate").
//!
//! Each kind of removal may affect about 1% of a group's accounts a day. The group's size is taken
//! from a week earlier, so that a sender cannot raise its limit at once by storing invented
//! records. The `cohorts` module keeps it from ever doing so for the deletion of earlier accounts'
//! records.

use bailiwick_types::Timestamp;
use bailiwick_types::store::{StoreError, Table};
use serde::{Deserialize, Serialize};

use crate::compat::Feature;
use crate::daily_budget::{day_number, remaining, spend_budget, today};
use crate::machine::Machine;
use crate::partitioning::inherited_budget;
use crate::state::rows::{parse, rows_after, write};
use crate::state::tables::{DAILY_SIZES, ENDINGS, ERASED_TODAY};

/// The number of subjects with records that may be erased per day in a small group. Backends and
/// clerks each have this budget, so that a stolen backend certificate cannot block the clerks.
pub const ERASURES_A_DAY: u32 = 1_000;
/// The number of phone numbers that may be ended per day in a small group. An ended number is
/// hidden from orders about later times, so a faulty or compromised backend must not be able to end
/// all numbers at once.
pub const ENDINGS_A_DAY: u32 = 1_000;
/// The number of retracted records that may be deleted per day in a small group. A larger one may
/// delete 1% of its records.
const RETRACTED_A_DAY: u32 = 10_000;
/// A larger group allows one removal per day for this many phone records. This stands for about 1%
/// of its accounts.
const NUMBERS_PER_REMOVAL: u64 = 100;
/// A group with few phone records allows one erasure per day for this many records of any kind.
const RECORDS_PER_ERASURE: u64 = 10_000;
/// The number of days after which new records raise the limits.
const LAG_DAYS: u64 = 7;

/// A way of removing an account's records. Each has its own daily budget.
#[derive(Clone, Copy)]
pub(crate) enum Removal {
    /// A clerk erases a subject.
    Erasure,
    /// A backend reports an account as deleted.
    Deletion,
    /// A backend ends a phone number.
    Ending,
    /// The retention sweep deletes phone numbers that a backend has replaced or ended.
    FormerNumber,
    /// Retracted records are deleted. This budget counts records, and not accounts.
    Retraction,
}

/// The numbers of records in a group.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct SizeRow {
    records: u64,
    phones: u64,
}

impl Removal {
    /// Charges removals from `accounts` accounts to today's budget. Returns false, and charges
    /// nothing, if the budget is too small for them.
    pub(crate) fn charge(
        self,
        machine: &mut Machine<'_>,
        accounts: u32,
    ) -> Result<bool, StoreError> {
        let limit = self.limit(machine)?;
        let (table, key) = self.row();
        spend_budget(machine, table, key, accounts, limit)
    }

    /// Returns the number of accounts for which today's budget is still enough.
    pub(crate) fn remaining(self, machine: &Machine<'_>) -> Result<u32, StoreError> {
        let (table, key) = self.row();
        remaining(machine, table, key, self.limit(machine)?)
    }

    pub(crate) fn row(self) -> (Table, &'static [u8]) {
        match self {
            Self::Erasure => (ERASED_TODAY, b"intake"),
            Self::Deletion => (ERASED_TODAY, b"edge"),
            Self::Ending => (ENDINGS, b""),
            Self::FormerNumber => (ERASED_TODAY, b"replaced"),
            Self::Retraction => (ERASED_TODAY, b"retracted"),
        }
    }

    /// Returns the group's limit for today.
    pub(crate) fn limit(self, machine: &Machine<'_>) -> Result<u32, StoreError> {
        Ok(self
            .limit_for(established_size(machine)?)
            .max(inherited_budget(machine)?))
    }

    /// Returns the limit that the group's size at the end of the day of `time` gives.
    pub(crate) fn limit_after(
        self,
        machine: &Machine<'_>,
        time: Timestamp,
    ) -> Result<u32, StoreError> {
        let day = day_number(time).to_be_bytes();
        let size = match rows_after(machine.reader(), DAILY_SIZES, &day, 1)?.pop() {
            Some((_, value)) => parse(DAILY_SIZES, &value)?,
            None => current_size(machine),
        };
        Ok(self.limit_for(size).max(inherited_budget(machine)?))
    }

    fn limit_for(self, size: SizeRow) -> u32 {
        let by_numbers = size.phones / NUMBERS_PER_REMOVAL;
        let (share, least) = match self {
            Self::Erasure | Self::Deletion => (
                by_numbers.max(size.records / RECORDS_PER_ERASURE),
                ERASURES_A_DAY,
            ),
            Self::Ending | Self::FormerNumber => (by_numbers, ENDINGS_A_DAY),
            Self::Retraction => (size.records / 100, RETRACTED_A_DAY),
        };
        u32::try_from(share).unwrap_or(u32::MAX).max(least)
    }
}

fn current_size(machine: &Machine<'_>) -> SizeRow {
    SizeRow {
        records: machine.state.records,
        phones: machine.state.phones,
    }
}

/// Returns the smallest size that the group had before any day's first block in the last week, or
/// its current size if that is smaller.
fn established_size(machine: &Machine<'_>) -> Result<SizeRow, StoreError> {
    let mut smallest = current_size(machine);
    let before = today(machine).saturating_sub(LAG_DAYS + 1).to_be_bytes();
    for (_, value) in rows_after(
        machine.reader(),
        DAILY_SIZES,
        &before,
        LAG_DAYS as usize + 1,
    )? {
        let size: SizeRow = parse(DAILY_SIZES, &value)?;
        smallest.records = smallest.records.min(size.records);
        smallest.phones = smallest.phones.min(size.phones);
    }
    Ok(smallest)
}

/// Remembers the group's size before the first block of each day is counted. The rows stay,
/// because a phone number in use can have any age.
pub(crate) fn note_size(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let day = today(machine);
    if machine
        .store
        .get(DAILY_SIZES, &day.to_be_bytes())?
        .is_some()
        || !machine.has(Feature::FirmBudgets)?
    {
        return Ok(());
    }
    let size = current_size(machine);
    write(machine.store, DAILY_SIZES, &day.to_be_bytes(), &size)
}

//! Works out which phone number an account had at a given time (docs/explanation/cryptography.md
//! section 15).
//!
//! Each key period has a table of its phone records, so that an account's numbers can be found
//! without reading its IP records. A row has the number's tag, and its end if no later record shows
//! that. The row with the empty key counts the others. If that count is below the period's number
//! of phone records, some were stored before [`Feature::NumberStates`], and the table of subjects
//! is read instead.

pub(crate) mod checks;
mod doubtful_records;
mod earlier_records;
pub(crate) mod ending_counts;
pub(crate) mod endings;
pub(crate) mod examined;
pub(crate) mod expiring;
mod free_rows;
mod history;
mod next_event;
pub(crate) mod reports;
mod retracted_events;
pub(crate) mod spans;
pub(crate) mod traces;
pub(crate) mod unconfirmed;

use bailiwick_envelope::block::BorrowedBlock;
use bailiwick_envelope::extensions::CarryRules;
use bailiwick_envelope::numbers::{NumberEnd, NumberTag};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError, Table};
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use super::retracted::{Retracted, ids_in_effect};
use super::tombstones;
use crate::compat::{Feature, has_feature};
use crate::machine::Machine;
use crate::outcome::INDEX_BITS;
use crate::state::rows::{PeriodStatistics, PlacedRecord, read, statistics, write};
use crate::state::tables::{
    NUMBER_REPORTS, Position, UNCONFIRMED_REPORTS, numbers, subject_key, subjects,
};

use doubtful_records::{CarryRule, SortedRecords};
use history::History;
pub(crate) use history::{EndedBy, NumberRecord};
use reports::LAST_MINUTE;

/// The data that a vault stores about a phone record in addition to its label.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct NumberRow {
    tag: NumberTag,
    /// The minute in which the backend ended the number, or the minute of a later phone record that
    /// has been deleted.
    end: RowEnd,
}

/// The end that is recorded on a phone record. Its first variants are stored like those of
/// [`NumberEnd`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum RowEnd {
    Open,
    At(Minute),
    NotBefore(Minute),
    /// Like `NotBefore`, but the number was still in force at the first instant of this minute.
    During(Minute),
}

impl RowEnd {
    fn stated(self) -> NumberEnd {
        match self {
            Self::Open => NumberEnd::Open,
            Self::At(minute) => NumberEnd::At(minute),
            Self::NotBefore(minute) | Self::During(minute) => NumberEnd::NotBefore(minute),
        }
    }

    fn minute(self) -> Option<Minute> {
        self.stated().minute()
    }

    /// Returns the end, rounded up to a minute.
    fn gone_from(self) -> Option<Minute> {
        match self {
            Self::During(minute) => Some(Minute(minute.0.saturating_add(1))),
            _ => self.minute(),
        }
    }
}

impl NumberRow {
    /// The default for a phone record that was stored without a row.
    const UNKNOWN: Self = Self {
        tag: NumberTag::NONE,
        end: RowEnd::Open,
    };
}

/// A key period that has phone records.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NumberPeriod {
    pub(crate) number: u32,
    first_minute: Minute,
    /// Whether every phone record of the period has a row in the table of numbers.
    is_complete: bool,
}

impl NumberPeriod {
    /// Returns the smallest table that lists all the period's phone records by subject.
    pub(crate) fn table(&self) -> Table {
        if self.is_complete {
            numbers(self.number)
        } else {
            subjects(self.number)
        }
    }
}

/// Returns the key periods that have phone records.
pub(crate) fn number_periods(store: &dyn ReadStore) -> Result<Vec<NumberPeriod>, StoreError> {
    periods_until(store, Minute(u32::MAX))
}

/// Returns the key periods that have phone records, and whose first record is not after `last`.
fn periods_until(store: &dyn ReadStore, last: Minute) -> Result<Vec<NumberPeriod>, StoreError> {
    let period = |(number, statistics): (u32, PeriodStatistics)| {
        Ok(NumberPeriod {
            number,
            first_minute: statistics.first_minute,
            is_complete: row_count(store, number)? == statistics.phones,
        })
    };
    statistics(store)?
        .into_iter()
        .filter(|(_, statistics)| statistics.phones > 0 && statistics.first_minute <= last)
        .map(period)
        .collect()
}

fn row_count(store: &dyn ReadStore, period: u32) -> Result<u64, StoreError> {
    Ok(read(store, numbers(period), &[])?.unwrap_or_default())
}

fn change_row_count(machine: &mut Machine<'_>, period: u32, by: i64) -> Result<(), StoreError> {
    // Write nothing if the count is unchanged, so that replaying the commands of builds without
    // this table gives the same rows.
    if by == 0 {
        return Ok(());
    }
    let count = row_count(machine.reader(), period)?.saturating_add_signed(by);
    write(machine.store, numbers(period), &[], &count)
}

/// Adds a row for each phone record of a block, except for those whose indices are in `dropped`,
/// which is sorted. `tags` has one tag for each record, or is empty.
pub(crate) fn store(
    machine: &mut Machine<'_>,
    period: u32,
    session: u32,
    block: &BorrowedBlock<'_>,
    dropped: &[u16],
    tags: &[NumberTag],
) -> Result<(), StoreError> {
    let is_stored = |index: &u16| {
        dropped
            .binary_search_by_key(index, |known| known & INDEX_BITS)
            .is_err()
    };
    let mut phones = (0..)
        .zip(&block.records)
        .filter(|(index, record)| record.category == Category::Phone && is_stored(index))
        .peekable();
    if phones.peek().is_none() || (tags.is_empty() && !machine.has(Feature::NumberStates)?) {
        return Ok(());
    }

    let is_checked = checks::are_used(machine.reader())?;
    let mut added = 0;
    for (index, record) in phones {
        let position = Position {
            session,
            block: block.manifest.block,
            index,
        };
        let key = subject_key(&record.subject, record.minute, Category::Phone, position);

        let row = NumberRow {
            tag: tags.get(usize::from(index)).copied().unwrap_or_default(),
            end: RowEnd::Open,
        };
        write(machine.store, numbers(period), &key, &row)?;
        if is_checked {
            checks::schedule(machine, record.minute, (period, position))?;
        }

        added += 1;
    }

    change_row_count(machine, period, added)
}

/// Deletes the rows of records that are erased.
pub(crate) fn erase(
    machine: &mut Machine<'_>,
    period: u32,
    gone: &[PlacedRecord],
) -> Result<(), StoreError> {
    endings::pass_on(machine, period, gone)?;
    let retracted = Retracted::read(machine.reader())?;
    let mut removed = 0;
    for (position, record) in gone
        .iter()
        .filter(|(_, candidate)| candidate.category == Category::Phone)
    {
        let key = subject_key(&record.subject, record.minute, Category::Phone, *position);
        if let Some(row) = read::<NumberRow>(machine.reader(), numbers(period), &key)? {
            let subject = &record.subject;
            let minute = record.minute;
            let place = (period, *position);

            // The true record may have the same id, and another number.
            if !retracted.has_record(machine.reader(), subject, Category::Phone, minute, place)? {
                reports::keep_tag(machine, subject, record.record, minute, row.tag)?;
            }

            machine.store.delete(numbers(period), &key)?;
            removed += 1;
        }
    }

    change_row_count(machine, period, -removed)
}

/// Drops the table of a period whose records are gone.
pub(crate) fn forget(machine: &mut Machine<'_>, period: u32) -> Result<(), StoreError> {
    if !machine
        .store
        .scan_prefix(numbers(period), &[], 1)?
        .is_empty()
    {
        machine.store.drop_table(numbers(period))?;
    }
    Ok(())
}

/// Returns all of a subject's phone records in these key periods, oldest first, each with the time
/// during which the account had that number.
pub(crate) fn number_records(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
) -> Result<Vec<NumberRecord>, StoreError> {
    Ok(History::read(store, periods, subject, Minute(u32::MAX))?.number_records())
}

/// Works like [`number_records`], but ignores the endings that arrived after the log time
/// `arrived`.
pub(crate) fn number_records_as_of(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    arrived: Timestamp,
) -> Result<Vec<NumberRecord>, StoreError> {
    Ok(History::read_as_of(store, periods, subject, Minute(u32::MAX), arrived)?.number_records())
}

/// Returns whether a subject has a phone record or a backend's ending that no erasure covers.
pub(crate) fn has_numbers(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
) -> Result<bool, StoreError> {
    let history = History::read(store, periods, subject, Minute(u32::MAX))?;
    let mut endings = reports::read(store, subject, Minute(u32::MAX))?;
    endings.extend(unconfirmed::read(store, subject, Minute(u32::MAX))?);
    let mut times: Vec<_> = endings
        .iter()
        .filter(|ending| ending.is_backends_ending())
        .map(|ending| ending.at)
        .collect();
    times.extend(history.since(Minute(0)).last().map(|last| last.time()));
    if times.is_empty() {
        return Ok(false);
    }
    let erased = tombstones::read(store, subject)?;
    Ok(times.iter().any(|time| !tombstones::covers(erased, *time)))
}

/// Works like [`has_numbers`], but also counts what a retraction hides during its first seven days.
///
/// The edge then keeps an account's events under the pseudonym that has those numbers, and sends
/// its endings there, so an undoing finds one whole history. Later, the result would show whether a
/// hold has kept the numbers.
pub(crate) fn may_have_numbers(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
) -> Result<bool, StoreError> {
    if has_numbers(store, periods, subject)? {
        return Ok(true);
    }
    if ids_in_effect(store)?.is_empty() {
        return Ok(false);
    }

    let gone = Retracted::read_final(store)?;
    let records = History::read_except(store, periods, subject, LAST_MINUTE, &gone)?;
    let mut times: Vec<_> = records.iter().map(|record| record.time()).collect();

    for table in [NUMBER_REPORTS, UNCONFIRMED_REPORTS] {
        let rows = reports::read_rows(store, table, subject, LAST_MINUTE)?;
        for row in reports::without_void(store, rows)? {
            let minute = row.at.minute;
            if row.is_backends_ending()
                && !gone.has_event(store, subject, Category::Phone, minute, row.stored_at)?
            {
                times.push(row.at);
            }
        }
    }

    let erased = tombstones::read(store, subject)?;
    Ok(times.iter().any(|time| !tombstones::covers(erased, *time)))
}

/// Returns the scope with an extra line for each carried phone number. A number is carried into a
/// window if it was confirmed before the window and was still in force at its start.
pub(crate) fn with_carried(
    store: &dyn ReadStore,
    scope: &[ScopeLine],
) -> Result<Vec<ScopeLine>, StoreError> {
    with_carried_under(store, scope, &CarryRules::default())
}

/// Works like [`with_carried`], with the exceptions that a request states.
pub(crate) fn with_carried_under(
    store: &dyn ReadStore,
    scope: &[ScopeLine],
    rules: &CarryRules,
) -> Result<Vec<ScopeLine>, StoreError> {
    add_numbers_in_force(store, scope, rules, History::carried, false)
}

/// Like [`with_carried`], extends a scope to the phone numbers in use at the start of its windows,
/// but also includes numbers that a backend has reported as ended. Holds and open requests keep
/// these, because a backend must not be able to have a preserved number deleted by backdating its
/// end.
pub(crate) fn with_preserved(
    store: &dyn ReadStore,
    scope: &[ScopeLine],
) -> Result<Vec<ScopeLine>, StoreError> {
    let rules = CarryRules::default();
    add_numbers_in_force(store, scope, &rules, History::carried_despite_endings, true)
}

fn add_numbers_in_force(
    store: &dyn ReadStore,
    scope: &[ScopeLine],
    rules: &CarryRules,
    rule: CarryRule,
    keeps_retracted: bool,
) -> Result<Vec<ScopeLine>, StoreError> {
    let mut lines = scope.to_vec();
    let asking = scope
        .iter()
        .filter(|line| line.categories.contains(&Category::Phone) && line.from > Minute(0))
        .filter(|line| !rules.replaced.contains(&line.subject));
    let Some(last) = asking.clone().map(|line| line.from).max() else {
        return Ok(lines);
    };
    if !has_feature(store, Feature::NumberStates)? {
        return Ok(lines);
    }

    let periods = periods_until(store, last)?;
    for line in asking {
        let cutoff = rules.cutoff(&line.subject);
        let mut records = SortedRecords::read(store, &periods, &line.subject, line.from, cutoff)?;
        if keeps_retracted {
            records.add_retracted(&periods, &line.subject, line.from)?;
        }
        let carried = records.carried(rule, line.from)?;
        lines.extend(carried.map(|confirmed| line.carried_from(confirmed)));
    }

    Ok(lines)
}

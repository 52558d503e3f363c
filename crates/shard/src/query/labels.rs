//! On which days there are records of a person, and of which kind. Whoever asks learns no minute, however short the window:
//! days are whole ones (UTC), and their records stand by id.

use std::ops::Bound;

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::evidence::LabelList;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, Row, StoreError};
use bailiwick_types::{Category, Minute, RecordId, SubjectPseudonym};

use super::PAGE;
use crate::records::numbers::with_carried;
use crate::report::tally::has_record;
use crate::state::rows::{corrupt, statistics};
use crate::state::tables::{Position, records, subject_bound, subject_key_parts, subjects};

const DAY_MINUTES: u32 = 24 * 60;
/// Most records that are listed of one day, which is one in three seconds. A page has at most two such days: 1.5 MiB.
const MAX_DAY_RECORDS: usize = 32_768;
/// Least days of a page that is not the last. Callers of earlier releases go on from the last minute that they were shown,
/// and so see its day again: the next one brings them further.
const PAGE_DAYS: usize = 2;

/// The records of a subject on all days that have one of the minutes `from` to `to`, exclusive. Each has the first minute of
/// its day. A page ends with the day that brings it to `limit` records, but has at least two days.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn labels(
    store: &dyn ReadStore,
    subject: SubjectPseudonym,
    from: Minute,
    to: Minute,
    limit: usize,
) -> Result<LabelList, StoreError> {
    let limit = limit.clamp(1, PAGE);
    let (mut labels, mut days) = (Vec::new(), 0);
    if from < to {
        let end = end_of_window(to);
        let search = Search::new(store, subject)?;
        let mut begin = day_of(from);
        while let Some(day) = search.next_day(begin, end)? {
            if labels.len() >= limit && days >= PAGE_DAYS {
                return Ok(LabelList { labels, more: true });
            }
            begin = end_of(day);
            labels.extend(search.day(day, begin)?);
            days += 1;
        }
    }
    let more = false;
    Ok(LabelList { labels, more })
}

/// Which lines of an order have records, by their places: of the kinds that a line names, on any day (UTC) that has one of
/// its minutes. A phone number counts on every day on which it is in force.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn lines_with_records(
    store: &dyn ReadStore,
    lines: &[ScopeLine],
) -> Result<Vec<u32>, StoreError> {
    let (known, mut found) = (known_periods(store)?, Vec::new());
    for (place, line) in (0..).zip(lines).filter(|(_, line)| line.from < line.to) {
        let days = ScopeLine {
            from: day_of(line.from),
            to: end_of_window(line.to),
            ..line.clone()
        };
        'line: for asked in with_carried(store, &[days])? {
            for period in periods_of(&known, asked.from, asked.to) {
                if has_record(store, period, &asked)? {
                    found.push(place);
                    break 'line;
                }
            }
        }
    }
    Ok(found)
}

fn day_of(minute: Minute) -> Minute {
    Minute(minute.0 - minute.0 % DAY_MINUTES)
}

fn end_of(day: Minute) -> Minute {
    Minute(day.0.saturating_add(DAY_MINUTES))
}

/// The end of the last day of which a window that ends before `to` has a minute.
fn end_of_window(to: Minute) -> Minute {
    Minute(to.0.div_ceil(DAY_MINUTES).saturating_mul(DAY_MINUTES))
}

/// A key period with its records' first and last minute.
type KnownPeriod = (u32, Minute, Minute);

fn known_periods(store: &dyn ReadStore) -> Result<Vec<KnownPeriod>, StoreError> {
    Ok(statistics(store)?
        .into_iter()
        .map(|(period, found)| (period, found.first_minute, found.last_minute))
        .collect())
}

/// Periods that may have records of the minutes `from` to `to`, exclusive.
fn periods_of(known: &[KnownPeriod], from: Minute, to: Minute) -> impl Iterator<Item = u32> {
    known
        .iter()
        .filter(move |(_, first, last)| from <= *last && *first < to)
        .map(|(period, ..)| *period)
}

/// A subject's records, in all key periods.
struct Search<'a> {
    store: &'a dyn ReadStore,
    subject: SubjectPseudonym,
    periods: Vec<KnownPeriod>,
}

impl<'a> Search<'a> {
    fn new(store: &'a dyn ReadStore, subject: SubjectPseudonym) -> Result<Self, StoreError> {
        Ok(Self {
            store,
            subject,
            periods: known_periods(store)?,
        })
    }

    /// At most `limit` of the subject's rows of a period and these minutes, the earliest first.
    fn rows(
        &self,
        period: u32,
        (from, to): (Minute, Minute),
        limit: usize,
    ) -> Result<Vec<Row>, StoreError> {
        let [low, high] = [from, to].map(|minute| subject_bound(&self.subject, minute));
        let keys = (Bound::Included(&low[..]), Bound::Excluded(&high[..]));
        self.store.scan(subjects(period), keys, limit)
    }

    /// The first day with records of these minutes.
    fn next_day(&self, from: Minute, to: Minute) -> Result<Option<Minute>, StoreError> {
        let (mut earliest, mut until) = (None, to);
        for (period, first, last) in &self.periods {
            // Periods stand in the order of their time: behind the one that has a record, nearly none has an earlier one.
            if *last < from || until <= from.max(*first) {
                continue;
            }
            for (key, _) in self.rows(*period, (from, until), 1)? {
                let table = subjects(*period);
                let (minute, _) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
                (earliest, until) = (Some(minute), minute);
            }
        }
        Ok(earliest.map(day_of))
    }

    /// The records of one day.
    fn day(
        &self,
        day: Minute,
        end: Minute,
    ) -> Result<Vec<(Category, Minute, RecordId)>, StoreError> {
        let mut found = Vec::new();
        for period in periods_of(&self.periods, day, end) {
            let (table, left) = (subjects(period), MAX_DAY_RECORDS - found.len());
            for (key, _) in self.rows(period, (day, end), left)? {
                let (_, category) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
                let position = Position::of_tail(&key).ok_or_else(|| corrupt(table))?;
                let row = self
                    .store
                    .get(records(period), &position.key())?
                    .ok_or_else(|| corrupt(records(period)))?;
                let record = SealedRecord::from_row(&row).map_err(|_| corrupt(records(period)))?;
                found.push((category, day, record.record));
            }
        }
        found.sort_unstable_by_key(|(_, _, record)| *record);
        Ok(found)
    }
}

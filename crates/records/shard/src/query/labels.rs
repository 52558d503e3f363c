//! Queries for the days on which a subject has records, and for their kinds. The caller never
//! learns a record's minute, however short its window is, because results cover whole days (UTC)
//! and are sorted by record id within a day.

use std::ops::Bound;

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::evidence::LabelList;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, Row, StoreError};
use bailiwick_types::{Category, Minute, RecordId, SubjectPseudonym};

use crate::records::numbers::with_carried;
use crate::records::retracted::Retracted;
use crate::report::tally::has_record;
use crate::state::PAGE;
use crate::state::rows::{corrupt, statistics};
use crate::state::tables::{Position, records, subject_bound, subject_key_parts, subjects};

const DAY_MINUTES: u32 = 24 * 60;
/// The maximum number of records listed for one day, which is about one every three seconds. A page
/// has at most two such days, or 1.5 MiB.
const MAX_DAY_RECORDS: usize = 32_768;
/// The minimum number of days in a page, except for the last page. Clients of earlier releases
/// continue from the last minute that they were shown, and so get that day again. The second day
/// ensures that they make progress.
const PAGE_DAYS: usize = 2;

/// Lists a subject's records on every day that overlaps the minutes from `from` up to but excluding
/// `to`. Each record is shown with the first minute of its day. A page ends with the day on which
/// it reaches `limit` records, but has at least two days.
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
    let mut labels = Vec::new();
    let mut days = 0;
    if from < to {
        let end = end_of_window(to);
        let search = Search::new(store, subject)?;
        let mut begin = start_of_day(from);
        while let Some(day) = search.next_day(begin, end)? {
            if labels.len() >= limit && days >= PAGE_DAYS {
                return Ok(LabelList { labels, more: true });
            }
            begin = end_of_day(day);
            labels.extend(search.records_of_day(day, begin)?);
            days += 1;
        }
    }

    Ok(LabelList {
        labels,
        more: false,
    })
}

/// Returns the indices of the scope's lines that have records. A line names a subject, kinds of
/// records and a time window, and has records if one of those kinds occurs on any day (UTC) that
/// overlaps the window. A phone number counts on every day on which it is in use.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn lines_with_records(
    store: &dyn ReadStore,
    lines: &[ScopeLine],
) -> Result<Vec<u32>, StoreError> {
    let known = known_periods(store)?;
    let mut found = Vec::new();
    for (index, line) in (0..).zip(lines).filter(|(_, line)| line.from < line.to) {
        let days = ScopeLine {
            from: start_of_day(line.from),
            to: end_of_window(line.to),
            ..line.clone()
        };
        'line: for asked in with_carried(store, &[days])? {
            for period in periods_in_range(&known, asked.from, asked.to) {
                if has_record(store, period, &asked)? {
                    found.push(index);
                    break 'line;
                }
            }
        }
    }

    Ok(found)
}

fn start_of_day(minute: Minute) -> Minute {
    Minute(minute.0 - minute.0 % DAY_MINUTES)
}

fn end_of_day(day: Minute) -> Minute {
    Minute(day.0.saturating_add(DAY_MINUTES))
}

/// Rounds a window's exclusive end `to` up to the end of its last day.
fn end_of_window(to: Minute) -> Minute {
    Minute(to.0.div_ceil(DAY_MINUTES).saturating_mul(DAY_MINUTES))
}

/// A key period's number, with the first and last minute of its records.
struct KnownPeriod {
    number: u32,
    first: Minute,
    last: Minute,
}

fn known_periods(store: &dyn ReadStore) -> Result<Vec<KnownPeriod>, StoreError> {
    Ok(statistics(store)?
        .into_iter()
        .map(|(number, found)| KnownPeriod {
            number,
            first: found.first_minute,
            last: found.last_minute,
        })
        .collect())
}

/// Returns the periods that may have records in the minutes from `from` up to but excluding `to`.
fn periods_in_range(known: &[KnownPeriod], from: Minute, to: Minute) -> impl Iterator<Item = u32> {
    known
        .iter()
        .filter(move |period| from <= period.last && period.first < to)
        .map(|period| period.number)
}

/// A reader of one subject's records across all key periods.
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

    /// Reads up to `limit` of the subject's index rows in a period and a range of minutes, earliest
    /// first.
    fn rows(
        &self,
        period: u32,
        from: Minute,
        to: Minute,
        limit: usize,
    ) -> Result<Vec<Row>, StoreError> {
        let [low, high] = [from, to].map(|minute| subject_bound(&self.subject, minute));
        let keys = (Bound::Included(&low[..]), Bound::Excluded(&high[..]));
        self.store.scan(subjects(period), keys, limit)
    }

    /// Returns the first day on which the subject has a record in this range of minutes.
    fn next_day(&self, from: Minute, to: Minute) -> Result<Option<Minute>, StoreError> {
        let mut earliest = None;
        let mut until = to;
        for period in &self.periods {
            // Periods are in chronological order, so once a record is found, this skips nearly all
            // later periods.
            if period.last < from || until <= from.max(period.first) {
                continue;
            }
            for (key, _) in self.rows(period.number, from, until, 1)? {
                let table = subjects(period.number);
                let (minute, _) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
                earliest = Some(minute);
                until = minute;
            }
        }
        Ok(earliest.map(start_of_day))
    }

    /// Returns the subject's records of one day, sorted by id.
    fn records_of_day(
        &self,
        day: Minute,
        end: Minute,
    ) -> Result<Vec<(Category, Minute, RecordId)>, StoreError> {
        let retracted = Retracted::read(self.store)?;
        let mut found = Vec::new();
        for period in periods_in_range(&self.periods, day, end) {
            let table = subjects(period);
            let left = MAX_DAY_RECORDS - found.len();
            for (key, _) in self.rows(period, day, end, left)? {
                let (minute, category) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
                let position = Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?;
                let place = (period, position);
                if retracted.has_record(self.store, &self.subject, category, minute, place)? {
                    continue;
                }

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

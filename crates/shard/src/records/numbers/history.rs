//! The history of one account's phone records in order of time. It shows which number was in force
//! at a given minute, and how long the account had each number.

use std::collections::BTreeMap;

use bailiwick_envelope::numbers::{NumberEnd, NumberSpan};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, SubjectPseudonym};

use super::{NumberPeriod, NumberRow};
use crate::state::rows::{corrupt, parse, read, rows_between};
use crate::state::tables::{Position, numbers, subject_bound, subject_key_parts, subjects};

/// The number of rows read at a time.
const PAGE: usize = 1024;

/// One phone record, which states that the account confirmed a number in this minute.
#[derive(Clone, Copy, Debug)]
pub(super) struct Confirmation {
    pub(super) minute: Minute,
    pub(super) period: u32,
    pub(super) position: Position,
    /// The keyed hash of the record's phone number and the time at which the account stopped using
    /// it, or `None` if an earlier build stored the record without them.
    pub(super) stored: Option<NumberRow>,
}

impl Confirmation {
    pub(super) fn row(&self) -> NumberRow {
        self.stored.unwrap_or(NumberRow::UNKNOWN)
    }
}

/// A phone record's place in its account's history.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NumberRecord {
    pub(crate) minute: Minute,
    pub(crate) period: u32,
    pub(crate) position: Position,
    /// The time during which the account had this record's number.
    pub(crate) span: NumberSpan,
    /// The minute of the next phone record, if this record lies between two records of the same
    /// number. It then adds nothing to the time during which the account is known to have had the
    /// number.
    pub(crate) repeated_at: Option<Minute>,
}

/// The phone records of one account, oldest first.
pub(super) struct History(Vec<Confirmation>);

impl History {
    /// Reads a subject's phone records up to and including the minute `last`.
    pub(super) fn read(
        store: &dyn ReadStore,
        periods: &[NumberPeriod],
        subject: &SubjectPseudonym,
        last: Minute,
    ) -> Result<Self, StoreError> {
        let end = subject_bound(subject, Minute(last.0.saturating_add(1)));
        let mut confirmations = Vec::new();
        for period in periods.iter().filter(|period| period.first_minute <= last) {
            let table = if period.is_complete {
                numbers(period.number)
            } else {
                subjects(period.number)
            };
            let (first, end) = (subject.0.to_vec(), Some(end.to_vec()));
            for row in rows_between(store, table, first, end, PAGE) {
                let (key, value) = row?;
                let (minute, category) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
                if category != Category::Phone {
                    continue;
                }
                confirmations.push(Confirmation {
                    minute,
                    period: period.number,
                    position: Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?,
                    stored: if period.is_complete {
                        Some(parse(table, &value)?)
                    } else {
                        read(store, numbers(period.number), &key)?
                    },
                });
            }
        }
        confirmations.sort_by_key(|confirmation| {
            (
                confirmation.minute,
                confirmation.period,
                confirmation.position,
            )
        });
        Ok(Self(confirmations))
    }

    /// Returns the records of the latest minute before `minute` that has any.
    pub(super) fn last_before(&self, minute: Minute) -> &[Confirmation] {
        let before = &self.0[..self
            .0
            .partition_point(|confirmation| confirmation.minute < minute)];
        before
            .chunk_by(|a, b| a.minute == b.minute)
            .next_back()
            .unwrap_or_default()
    }

    /// Iterates over the phone records in groups, one for each minute in which the account
    /// confirmed a number.
    pub(super) fn minutes(&self) -> impl Iterator<Item = &[Confirmation]> {
        self.0.chunk_by(|a, b| a.minute == b.minute)
    }

    /// Returns the earliest recorded end after the minute in which a number was `confirmed`. The
    /// end may be stored on an earlier record, because a record can arrive after the ending that
    /// follows it.
    pub(super) fn end_after(&self, confirmed: Minute) -> NumberEnd {
        self.0
            .iter()
            .take_while(|confirmation| confirmation.minute <= confirmed)
            .map(|confirmation| confirmation.row().end)
            .filter(|end| end.minute().is_some_and(|end| confirmed < end))
            .min_by_key(|end| end.minute())
            .unwrap_or(NumberEnd::Open)
    }

    /// Returns the minute in which the number in force at `minute` was last confirmed, or `None` if
    /// no number was in force.
    pub(super) fn in_force(&self, minute: Minute) -> Option<Minute> {
        let confirmed = self
            .0
            .iter()
            .rfind(|confirmation| confirmation.minute <= minute)?
            .minute;
        let end = self.end_after(confirmed).minute();
        end.is_none_or(|end| minute < end).then_some(confirmed)
    }

    /// Like [`Self::in_force`], but only a later record ends a number. A backend's ending does not.
    pub(super) fn in_force_despite_endings(&self, minute: Minute) -> Option<Minute> {
        let confirmed = self
            .0
            .iter()
            .rfind(|confirmation| confirmation.minute <= minute)?
            .minute;
        let is_replaced =
            matches!(self.end_after(confirmed), NumberEnd::NotBefore(end) if end <= minute);
        (!is_replaced).then_some(confirmed)
    }

    /// Returns the account's phone records, oldest first, each with the time during which the
    /// account had that number.
    pub(super) fn number_records(&self) -> Vec<NumberRecord> {
        let spans = self.spans();
        let span =
            |confirmation: &Confirmation| spans[&(confirmation.period, confirmation.position)];
        let minutes: Vec<&[Confirmation]> = self.minutes().collect();
        let repeated: BTreeMap<Minute, Minute> = minutes
            .windows(3)
            .filter(|three| {
                let first = &three[0][0];
                three.iter().copied().flatten().all(|confirmation| {
                    confirmation.row().tag.is_same_number(first.row().tag) == Some(true)
                        && span(confirmation) == span(first)
                })
            })
            .map(|three| (three[1][0].minute, three[2][0].minute))
            .collect();
        self.0
            .iter()
            .map(|confirmation| NumberRecord {
                minute: confirmation.minute,
                period: confirmation.period,
                position: confirmation.position,
                span: span(confirmation),
                repeated_at: repeated.get(&confirmation.minute).copied(),
            })
            .collect()
    }

    /// Returns, for each record by key period and position, the time span during which the account
    /// had its number. Consecutive confirmations of the same number share one span.
    pub(super) fn spans(&self) -> BTreeMap<(u32, Position), NumberSpan> {
        let minutes: Vec<&[Confirmation]> = self.minutes().collect();
        // Each run is a span with the records that share it. `open` maps number tags to the runs
        // that last up to the current minute.
        let mut runs: Vec<(NumberSpan, Vec<Confirmation>)> = Vec::new();
        let mut open: BTreeMap<[u8; 4], usize> = BTreeMap::new();
        let mut ends: BTreeMap<Minute, NumberEnd> = BTreeMap::new();
        for (at, records) in minutes.iter().enumerate() {
            let minute = records[0].minute;
            let recorded = records.iter().map(|confirmation| confirmation.row().end);
            ends.extend(recorded.filter_map(|end| Some((end.minute()?, end))));
            ends = ends.split_off(&Minute(minute.0.saturating_add(1)));
            let next = minutes.get(at + 1).copied().unwrap_or_default();
            let recorded = ends
                .first_key_value()
                .filter(|(end, _)| next.first().is_none_or(|next| **end < next.minute));
            let mut reaching = BTreeMap::new();
            for record in *records {
                let tag = record.row().tag;
                let is_tagged = tag.is_same_number(tag).is_some();
                let known = reaching.get(&tag.0).or_else(|| open.get(&tag.0));
                let run = known.copied().filter(|_| is_tagged).unwrap_or_else(|| {
                    runs.push((NumberSpan::new(minute, NumberEnd::Open), Vec::new()));
                    runs.len() - 1
                });
                reaching.insert(tag.0, run);
                runs[run].0.end = recorded.map_or_else(|| end_by(record, next), |(_, end)| *end);
                runs[run].1.push(*record);
            }
            open = if recorded.is_some() {
                BTreeMap::new()
            } else {
                reaching
            };
        }
        runs.iter()
            .flat_map(|(span, records)| {
                records
                    .iter()
                    .map(|confirmation| ((confirmation.period, confirmation.position), *span))
            })
            .collect()
    }
}

/// Returns when an account stopped using a record's phone number, judging by its `next` phone
/// records. The time is exact if they all have different numbers, and otherwise only a lower bound.
fn end_by(record: &Confirmation, next: &[Confirmation]) -> NumberEnd {
    let differs = |confirmation: &Confirmation| {
        confirmation.row().tag.is_same_number(record.row().tag) == Some(false)
    };
    match next.first() {
        None => NumberEnd::Open,
        Some(first) if next.iter().all(differs) => NumberEnd::At(first.minute),
        Some(first) => NumberEnd::NotBefore(first.minute),
    }
}

//! The history of one account's phone records in order of time. It shows which number was in force
//! at a given minute, and how long the account had each number.
//!
//! The history is computed from the stored records and endings whenever it is needed, so it does
//! not depend on the order in which they arrived. A *moment* is a group of records whose order is
//! not known: those of one instant, or those of a minute in which some have no comparable rank.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use bailiwick_envelope::block::BorrowedRecord;
use bailiwick_envelope::ending::Doubt;
use bailiwick_envelope::numbers::{NumberEnd, NumberSpan, NumberTag};
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, RecordId, SubjectPseudonym, Timestamp};

use super::examined::ExaminedSessions;
use super::reports::{self, Cause, Report};
use super::{NumberPeriod, NumberRow, RowEnd};
use crate::compat::{Feature, has_feature};
use crate::records::retracted::Retracted;
use crate::state::rows::{Place, corrupt, parse, read, rows_between};
use crate::state::tables::{
    Position, numbers, records, subject_bound, subject_key_parts, subjects,
};

/// The number of rows read at a time.
const PAGE: usize = 1024;

/// One phone record, which states that the account confirmed a number in this minute.
#[derive(Clone, Copy, Debug)]
pub(super) struct Confirmation {
    pub(super) minute: Minute,
    pub(super) period: u32,
    pub(super) position: Position,
    /// The keyed hash of the record's phone number and the time at which the account stopped using
    /// it, or `None` if the record was stored without them.
    pub(super) stored: Option<NumberRow>,
    rank: Rank,
    /// The key that sorts the records of one minute.
    step: i64,
    /// The earliest end that a stored ending gives this record's number.
    reported: Option<(NumberEnd, EndedBy)>,
    /// The time of the earliest such ending, rounded up to a minute.
    gone_from: Option<Minute>,
    /// The minute of the earliest ending that may or may not concern this record, because their
    /// tags or ranks cannot be compared, or that is not relied on.
    doubted_at: Option<Minute>,
    /// The reason that the ending of `doubted_at` is not relied on, if it is of that kind.
    doubt: Option<Doubt>,
    /// Whether the history is read for a search that has examined this record's token.
    pub(super) is_examined: bool,
}

impl Confirmation {
    pub(super) fn row(&self) -> NumberRow {
        self.stored.unwrap_or(NumberRow::UNKNOWN)
    }

    pub(super) fn place(&self) -> Place {
        (self.period, self.position)
    }

    /// Reads the record's id. A record is missing while it is being deleted.
    pub(super) fn id(&self, store: &dyn ReadStore) -> Result<Option<RecordId>, StoreError> {
        let table = records(self.period);
        let Some(row) = store.get(table, &self.position.key())? else {
            return Ok(None);
        };
        let record = BorrowedRecord::from_row(&row).map_err(|_| corrupt(table))?;
        Ok(Some(record.record))
    }

    pub(super) fn time(&self) -> EventTime {
        EventTime::new(self.minute, self.rank)
    }

    fn is_same_moment(&self, other: &Self) -> bool {
        (self.minute, self.step) == (other.minute, other.step)
    }

    /// Ends the record's number, unless an earlier or more exact end is known. Returns whether that
    /// changed anything.
    fn note_end(&mut self, report: &Report) -> bool {
        let (end, by) = reported_end(report, self);
        let is_better = self
            .reported
            .is_none_or(|(known, _)| precedence(end) < precedence(known));
        if is_better {
            self.reported = Some((end, by));
        }
        let gone_from = report.at.rounded_up();
        let is_earlier = self.gone_from.is_none_or(|known| gone_from < known);
        if is_earlier {
            self.gone_from = Some(gone_from);
        }
        is_better || is_earlier
    }

    /// Notes a doubtful ending unless an earlier one is known. Within a minute, one with a reason
    /// comes first. Returns whether it did.
    fn note_doubt(&mut self, minute: Minute, doubt: Option<Doubt>) -> bool {
        let is_new = self
            .doubted_at
            .is_none_or(|known| (minute, doubt.is_none()) < (known, self.doubt.is_none()));
        if is_new {
            (self.doubted_at, self.doubt) = (Some(minute), doubt);
        }
        is_new
    }
}

/// The event that ended a number.
#[derive(Clone, Copy, Debug)]
pub(crate) enum EndedBy {
    /// The account's next phone record.
    Record(Place),
    /// A number that is not stored under this pseudonym, and was reported at this log time.
    Elsewhere(Timestamp),
    /// An ending or a deletion that arrived at this log time.
    Backend(Timestamp),
}

/// Consecutive confirmations of the same number.
struct Run {
    span: NumberSpan,
    ended_by: Option<EndedBy>,
    /// The span's end, rounded up to a minute.
    gone_from: Option<Minute>,
    records: Vec<Confirmation>,
}

/// A phone record's place in its account's history.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NumberRecord {
    pub(crate) minute: Minute,
    pub(crate) period: u32,
    pub(crate) position: Position,
    /// The time during which the account had this record's number.
    pub(crate) span: NumberSpan,
    /// The event that ended the span, if it is still stored.
    pub(crate) ended_by: Option<EndedBy>,
    /// The minute of the next phone record, if this record lies between two records of the same
    /// number. It then adds nothing to the time during which the account is known to have had the
    /// number.
    pub(crate) repeated_at: Option<Minute>,
}

/// The phone records of one account, oldest first.
pub(super) struct History(Vec<Confirmation>);

impl History {
    /// Reads a subject's phone records and endings up to and including the minute `last`.
    pub(super) fn read(
        store: &dyn ReadStore,
        periods: &[NumberPeriod],
        subject: &SubjectPseudonym,
        last: Minute,
    ) -> Result<Self, StoreError> {
        Self::read_as_of(store, periods, subject, last, Timestamp(u64::MAX))
    }

    /// Works like [`Self::read`], but ignores the endings that arrived after the log time
    /// `arrived`.
    pub(super) fn read_as_of(
        store: &dyn ReadStore,
        periods: &[NumberPeriod],
        subject: &SubjectPseudonym,
        last: Minute,
        arrived: Timestamp,
    ) -> Result<Self, StoreError> {
        let records = Self::read_records(store, periods, subject, last)?;
        if records.is_empty() {
            return Ok(Self(records));
        }
        let mut reports = reports::read(store, subject, last)?;
        reports.retain(|report| report.stored_at <= arrived);
        Self::of(store, records, &reports)
    }

    /// Builds the history in which there are only these records and endings. The records must come
    /// from one call of [`Self::read_records`].
    pub(super) fn of(
        store: &dyn ReadStore,
        mut records: Vec<Confirmation>,
        reports: &[Report],
    ) -> Result<Self, StoreError> {
        records.sort_by_key(|record| (record.minute, record.step, record.place()));
        let mut history = Self(records);
        for report in reports {
            history.apply(store, report)?;
        }
        Ok(history)
    }

    /// Reads a subject's phone records up to and including the minute `last`, oldest first.
    /// Retracted records are left out.
    pub(super) fn read_records(
        store: &dyn ReadStore,
        periods: &[NumberPeriod],
        subject: &SubjectPseudonym,
        last: Minute,
    ) -> Result<Vec<Confirmation>, StoreError> {
        Self::read_except(store, periods, subject, last, &Retracted::read(store)?)
    }

    /// Works like [`Self::read_records`], but leaves out only the records of these retractions.
    pub(super) fn read_except(
        store: &dyn ReadStore,
        periods: &[NumberPeriod],
        subject: &SubjectPseudonym,
        last: Minute,
        retracted: &Retracted,
    ) -> Result<Vec<Confirmation>, StoreError> {
        let end = subject_bound(subject, Minute(last.0.saturating_add(1)));
        let mut confirmations = Vec::new();
        for period in periods.iter().filter(|period| period.first_minute <= last) {
            let table = period.table();
            let first = subject.0.to_vec();
            let end = Some(end.to_vec());
            for row in rows_between(store, table, first, end, PAGE) {
                let (key, value) = row?;
                let (minute, category) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
                let position = Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?;
                let place = (period.number, position);
                if category != Category::Phone
                    || retracted.has_record(store, subject, category, minute, place)?
                {
                    continue;
                }

                let rank = if period.is_complete {
                    Rank::from_bytes(
                        &store
                            .get(subjects(period.number), &key)?
                            .unwrap_or_default(),
                    )
                } else {
                    Rank::from_bytes(&value)
                };

                confirmations.push(Confirmation {
                    rank,
                    step: 0,
                    reported: None,
                    gone_from: None,
                    doubted_at: None,
                    doubt: None,
                    is_examined: false,
                    minute,
                    period: period.number,
                    position,
                    stored: if period.is_complete {
                        Some(parse(table, &value)?)
                    } else {
                        read(store, numbers(period.number), &key)?
                    },
                });
            }
        }

        confirmations.sort_by_key(|confirmation| (confirmation.minute, confirmation.place()));
        for minute in confirmations.chunk_by_mut(|a, b| a.minute == b.minute) {
            sort_by_rank(minute);
        }

        Ok(confirmations)
    }

    /// Applies an ending to the records that were confirmed last before it. Returns whether that
    /// changed anything.
    pub(super) fn apply(
        &mut self,
        store: &dyn ReadStore,
        report: &Report,
    ) -> Result<bool, StoreError> {
        self.apply_with(store, report, None)
    }

    /// Applies an ending that is not relied on. It changes only the result of
    /// [`Self::stated_spans`].
    pub(super) fn apply_doubtful(
        &mut self,
        store: &dyn ReadStore,
        report: &Report,
        doubt: Doubt,
    ) -> Result<bool, StoreError> {
        self.apply_with(store, report, Some(doubt))
    }

    fn apply_with(
        &mut self,
        store: &dyn ReadStore,
        report: &Report,
        doubt: Option<Doubt>,
    ) -> Result<bool, StoreError> {
        let minute = report.at.minute;
        let mut has_changed = self.doubt_later_record(store, report, doubt)?;
        let (named_place, named_tag) = match report.cause {
            Cause::Number(tag) => (None, Some(tag)),
            Cause::Record(_, Some(tag)) if tag != NumberTag::NONE => (None, Some(tag)),
            Cause::Record(id, _) => match self.find_record(store, id, minute)? {
                Some(record) => (Some(record.place()), Some(record.row().tag)),
                None => return Ok(has_changed),
            },
            Cause::AnyNumber
            | Cause::Elsewhere(_)
            | Cause::Relayed(_)
            | Cause::AfterRetracted
            | Cause::Deletion
            | Cause::Refused(_)
            | Cause::DeletedRecord
            | Cause::KeptUntil(..) => (None, None),
            Cause::EarlierRecord(..)
            | Cause::PassedOver(_)
            | Cause::WentOn(..)
            | Cause::Overflow => return Ok(false),
        };

        // A lasting period can have a copy of the named record, which no tag ties to it.
        let mut named_places = Vec::from_iter(named_place);
        if let (Cause::Record(id, _), Some(NumberTag::NONE)) = (report.cause, named_tag)
            && has_feature(store, Feature::UntaggedEndings)?
        {
            for record in self.until(minute) {
                if record.id(store)? == Some(id) {
                    named_places.push(record.place());
                }
            }
        }

        // Whether the ending concerns a record's number, or `None` if that cannot be told.
        let concerns = |record: &Confirmation| match (named_tag, report.cause) {
            (Some(tag), _) if !named_places.contains(&record.place()) => {
                tag.is_same_number(record.row().tag)
            }
            (_, cause @ (Cause::Refused(_) | Cause::KeptUntil(..))) => {
                cause.ends(record.row().tag, record.minute)
            }
            _ => Some(true),
        };

        let is_deletion = report.cause == Cause::Deletion;
        let is_before = |record: &Confirmation| match record.time().compare(report.at) {
            Some(order) => order == Ordering::Less || (is_deletion && order == Ordering::Equal),
            None => is_deletion || (named_tag.is_some() && concerns(record) == Some(true)),
        };
        let last = self.last_where(minute, is_before).copied();
        let first_minute = last.map_or(minute, |last| last.minute);
        let range = self.0.len() - self.since(first_minute).len()..self.until(minute).len();

        for record in &mut self.0[range] {
            let is_last = is_before(record) && last.is_some_and(|last| last.is_same_moment(record));
            let is_unordered = record.time().compare(report.at).is_none();
            has_changed |= match concerns(record) {
                Some(true) if is_last && doubt.is_none() => record.note_end(report),
                Some(true) | None if is_last || is_unordered => record.note_doubt(minute, doubt),
                _ => false,
            };
        }

        Ok(has_changed)
    }

    /// Puts a record in doubt from its own minute on, if the ending names it but is not dated after
    /// it. The sender's clock may be slow or coarse, so the number has probably ended, at an
    /// unknown time.
    fn doubt_later_record(
        &mut self,
        store: &dyn ReadStore,
        report: &Report,
        doubt: Option<Doubt>,
    ) -> Result<bool, StoreError> {
        let Cause::Record(id, tag) = report.cause else {
            return Ok(false);
        };

        let mut has_changed = false;
        for record in &mut self.0 {
            // An ending has a tag only if its record is not from a later minute.
            if record
                .time()
                .compare(report.at)
                .is_some_and(Ordering::is_ge)
                && (tag.is_none() || record.minute == report.at.minute)
                && record.id(store)? == Some(id)
                && has_feature(store, Feature::EarlyEndings)?
            {
                has_changed |= record.note_doubt(record.minute, doubt);
            }
        }

        Ok(has_changed)
    }

    /// Lets each record that a search has examined end the one before it, whatever their tags say.
    pub(super) fn trust_tokens(
        &mut self,
        store: &dyn ReadStore,
        search: &ExaminedSessions,
    ) -> Result<(), StoreError> {
        search.mark(store, &mut self.0)
    }

    /// Forgets the doubtful endings, so that their numbers stay in force.
    pub(super) fn without_doubts(mut self) -> Self {
        for record in &mut self.0 {
            (record.doubted_at, record.doubt) = (None, None);
        }
        self
    }

    /// Returns the records of `minute` and later.
    pub(super) fn since(&self, minute: Minute) -> &[Confirmation] {
        &self.0[self.0.partition_point(|record| record.minute < minute)..]
    }

    /// Returns the records up to and including `minute`.
    fn until(&self, minute: Minute) -> &[Confirmation] {
        &self.0[..self.0.partition_point(|record| record.minute <= minute)]
    }

    fn last_where(
        &self,
        minute: Minute,
        accepts: impl Fn(&Confirmation) -> bool,
    ) -> Option<&Confirmation> {
        self.until(minute).iter().rfind(|record| accepts(record))
    }

    /// Returns the tag of the number that was confirmed last before `at`.
    pub(super) fn tag_before(&self, at: EventTime) -> Option<NumberTag> {
        self.last_where(at.minute, |record| at.is_after(record.time()))
            .map(|record| record.row().tag)
    }

    /// Returns the tag of the record with this id, if there is one up to the minute `last`.
    pub(super) fn tag_of_record(
        &self,
        store: &dyn ReadStore,
        id: RecordId,
        last: Minute,
    ) -> Result<Option<NumberTag>, StoreError> {
        Ok(self
            .find_record(store, id, last)?
            .map(|record| record.row().tag))
    }

    fn find_record(
        &self,
        store: &dyn ReadStore,
        id: RecordId,
        last: Minute,
    ) -> Result<Option<Confirmation>, StoreError> {
        for record in self.until(last).iter().rev() {
            if record.id(store)? == Some(id) {
                return Ok(Some(*record));
            }
        }
        Ok(None)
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

    /// Returns whether an earlier release has ended the number in this minute, and the minute has
    /// no record that another ending could concern.
    pub(super) fn has_old_ending(&self, minute: Minute) -> bool {
        self.until(minute).last().is_some_and(|last| {
            last.rank == Rank::NONE
                && last.minute < minute
                && self.end_after(last.minute) == RowEnd::At(minute)
        })
    }

    /// Iterates over the phone records in groups, one for each minute in which the account
    /// confirmed a number.
    pub(super) fn minutes(&self) -> impl Iterator<Item = &[Confirmation]> {
        self.0.chunk_by(|a, b| a.minute == b.minute)
    }

    fn moments(&self) -> Vec<&[Confirmation]> {
        self.0.chunk_by(Confirmation::is_same_moment).collect()
    }

    /// Returns the earliest end that is recorded on a record, after the minute in which a number
    /// was `confirmed`. The end may be stored on an earlier record, because a record can arrive
    /// after the ending that follows it.
    pub(super) fn end_after(&self, confirmed: Minute) -> RowEnd {
        self.0
            .iter()
            .take_while(|confirmation| confirmation.minute <= confirmed)
            .map(|confirmation| confirmation.row().end)
            .filter(|end| end.minute().is_some_and(|end| confirmed < end))
            .min_by_key(|end| end.gone_from())
            .unwrap_or(RowEnd::Open)
    }

    /// Returns the minute of the last confirmation before the window that begins at `from`, if its
    /// number was still in force at the window's first instant.
    pub(super) fn carried(&self, from: Minute) -> Option<Minute> {
        let last = self.unreplaced(from)?;
        let lasts = |end: Option<Minute>| end.is_none_or(|end| from < end);
        let is_kept = lasts(self.end_after(last[0].minute).gone_from())
            && last.iter().any(|record| lasts(record.gone_from));
        is_kept.then_some(last[0].minute)
    }

    /// Like [`Self::carried`], but only a later record ends a number. An ending does not.
    pub(super) fn carried_despite_endings(&self, from: Minute) -> Option<Minute> {
        let confirmed = self.unreplaced(from)?[0].minute;
        let end = self.end_after(confirmed);
        let is_replaced =
            !matches!(end, RowEnd::At(_)) && end.gone_from().is_some_and(|end| end <= from);
        (!is_replaced).then_some(confirmed)
    }

    /// Returns the last moment before the minute `from`, unless a record of that minute makes it
    /// unnecessary. A record does so if it may be from the first instant, or if it continues the
    /// same number without a break.
    fn unreplaced(&self, from: Minute) -> Option<&[Confirmation]> {
        let last = self
            .last_before(from)
            .chunk_by(Confirmation::is_same_moment)
            .next_back()?;
        let later = self.since(from);
        let first_minute = &later[..later.partition_point(|next| next.minute == from)];

        let continues = |next: &Confirmation| {
            last.iter().all(|record| {
                record.reported.is_none()
                    && record.row().tag.is_same_number(next.row().tag) == Some(true)
            })
        };

        let first_moment = first_minute.chunk_by(Confirmation::is_same_moment).next();
        let is_unnecessary = first_minute
            .iter()
            .any(|next| !next.rank.is_inside_minute())
            || first_moment.is_some_and(|moment| moment.iter().all(continues));
        (!is_unnecessary).then_some(last)
    }

    /// Returns the account's phone records, oldest first, each with the time during which the
    /// account had that number.
    pub(super) fn number_records(&self) -> Vec<NumberRecord> {
        let runs = self.runs();
        let run_of: BTreeMap<Place, &Run> = runs
            .iter()
            .flat_map(|run| run.records.iter().map(move |record| (record.place(), run)))
            .collect();
        let span = |record: &Confirmation| run_of[&record.place()].span;
        let repeated: BTreeMap<(Minute, i64), Minute> = self
            .moments()
            .windows(3)
            .filter(|three| {
                let first = &three[0][0];
                three.iter().copied().flatten().all(|confirmation| {
                    confirmation.row().tag.is_same_number(first.row().tag) == Some(true)
                        && span(confirmation) == span(first)
                })
            })
            .map(|three| ((three[1][0].minute, three[1][0].step), three[2][0].minute))
            .collect();

        self.0
            .iter()
            .map(|record| NumberRecord {
                minute: record.minute,
                period: record.period,
                position: record.position,
                span: span(record),
                ended_by: run_of[&record.place()].ended_by,
                repeated_at: repeated.get(&(record.minute, record.step)).copied(),
            })
            .collect()
    }

    /// Returns, for each record by key period and position, the time span that an answer states for
    /// its number. After a doubtful ending, the number is only known to have lasted until then,
    /// and again from its next confirmation. The reason for the doubt comes with the span.
    /// The end is rounded down to its minute, unless `rounds_up` is set.
    pub(super) fn stated_spans(
        &self,
        rounds_up: bool,
    ) -> BTreeMap<Place, (NumberSpan, Option<Doubt>)> {
        let mut spans = BTreeMap::new();
        for Run {
            mut span,
            gone_from,
            records,
            ..
        } in self.runs()
        {
            if let NumberEnd::At(end) | NumberEnd::NotBefore(end) = &mut span.end
                && rounds_up
            {
                *end = gone_from.unwrap_or(*end);
            }

            let is_unbroken = |record: &Confirmation, next: &Confirmation| {
                record.doubted_at.is_none_or(|minute| next.minute <= minute)
            };
            for part in records.chunk_by(is_unbroken) {
                let (end, doubt) = part
                    .last()
                    .and_then(|last| Some((last.doubted_at?, last.doubt)))
                    .filter(|(minute, _)| {
                        // A lower bound does not say that an end was reported for its minute.
                        span.end == NumberEnd::NotBefore(*minute)
                            || span.end.minute().is_none_or(|end| *minute < end)
                    })
                    .map_or((span.end, None), |(minute, doubt)| {
                        let end = NumberEnd::NotBefore(minute);
                        // An unmatched ending adds nothing to a span that stops there anyway.
                        let unmatched = (end != span.end).then_some(Doubt::Unmatched);
                        (end, doubt.or(unmatched))
                    });
                let stated = (NumberSpan::new(part[0].minute, end), doubt);
                spans.extend(part.iter().map(|record| (record.place(), stated)));
            }
        }

        spans
    }

    fn runs(&self) -> Vec<Run> {
        let moments = self.moments();
        let mut runs: Vec<Run> = Vec::new();

        // The runs that last up to the current moment, by their number tags.
        let mut open: BTreeMap<[u8; 4], usize> = BTreeMap::new();
        let mut ends: BTreeMap<Minute, RowEnd> = BTreeMap::new();
        for (at, records) in moments.iter().enumerate() {
            let minute = records[0].minute;
            let recorded = records.iter().map(|confirmation| confirmation.row().end);
            ends.extend(recorded.filter_map(|end| Some((end.minute()?, end))));
            ends = ends.split_off(&Minute(minute.0.saturating_add(1)));

            let next = moments.get(at + 1).copied().unwrap_or_default();
            let recorded = ends
                .first_key_value()
                .filter(|(end, _)| next.first().is_none_or(|next| **end < next.minute))
                .map(|(_, end)| *end);

            let mut current = BTreeMap::new();
            let mut reaching = BTreeMap::new();
            open.retain(|tag, _| {
                let may_repeat =
                    |record: &Confirmation| record.row().tag.0 == *tag && !record.is_examined;
                records.iter().any(may_repeat)
            });

            for record in *records {
                let tag = record.row().tag;
                let is_tagged = tag.is_same_number(tag).is_some();
                let known = if is_tagged {
                    current.get(&tag.0).or_else(|| open.get(&tag.0)).copied()
                } else {
                    None
                };
                let index = known.unwrap_or_else(|| {
                    runs.push(Run {
                        span: NumberSpan::new(minute, NumberEnd::Open),
                        ended_by: None,
                        gone_from: None,
                        records: Vec::new(),
                    });
                    runs.len() - 1
                });
                current.insert(tag.0, index);

                let reported = record.reported.map(|(end, by)| {
                    // A lower bound becomes exact if another number follows in the same minute.
                    let replaced = end_by(record, next);
                    let is_exact = end.minute().map(NumberEnd::At) == Some(replaced);
                    (if is_exact { replaced } else { end }, Some(by))
                });
                let ending = reported
                    .into_iter()
                    .chain(recorded.map(|end| (end.stated(), None)))
                    .min_by_key(|(end, _)| precedence(*end));
                if ending.is_none() {
                    reaching.insert(tag.0, index);
                }

                let run = &mut runs[index];
                (run.span.end, run.ended_by) = ending.unwrap_or_else(|| {
                    let by = next.first().map(|next| EndedBy::Record(next.place()));
                    (end_by(record, next), by)
                });

                let recorded_minute = recorded.and_then(RowEnd::gone_from);
                let replaced_from = next.first().map(|next| next.time().rounded_up());
                run.gone_from = [record.gone_from, recorded_minute, replaced_from]
                    .into_iter()
                    .flatten()
                    .min();
                run.records.push(*record);
            }

            open = reaching;
        }

        runs
    }
}

/// Sorts the records of one minute by their ranks, if all of those can be compared.
fn sort_by_rank(minute: &mut [Confirmation]) {
    if minute.len() == 1 {
        return;
    }
    let ranks: Vec<Rank> = minute.iter().map(|record| record.rank).collect();
    for (record, step) in minute
        .iter_mut()
        .zip(Rank::sort_keys(&ranks).unwrap_or_default())
    {
        record.step = step;
    }
    minute.sort_by_key(|record| record.step);
}

/// Orders ends by their minute, and puts an exact one before a lower bound.
fn precedence(end: NumberEnd) -> (Option<Minute>, bool) {
    (end.minute(), !matches!(end, NumberEnd::At(_)))
}

/// Returns the end that an ending gives a record's number. If the number under another pseudonym
/// may be the same one, the account may still have it, so the end is only a lower bound.
fn reported_end(report: &Report, record: &Confirmation) -> (NumberEnd, EndedBy) {
    let minute = report.at.minute;
    match report.cause {
        Cause::Elsewhere(tag) | Cause::Relayed(tag)
            if tag.is_same_number(record.row().tag) == Some(true) =>
        {
            (NumberEnd::At(minute), EndedBy::Elsewhere(report.stored_at))
        }
        Cause::Elsewhere(_) | Cause::Relayed(_) | Cause::AfterRetracted => (
            NumberEnd::NotBefore(minute),
            EndedBy::Elsewhere(report.stored_at),
        ),
        // The delay and the budget for deletions have applied to the deleted record already.
        Cause::DeletedRecord => (
            NumberEnd::NotBefore(minute),
            EndedBy::Elsewhere(Timestamp(0)),
        ),
        Cause::Refused(_) => (NumberEnd::At(minute), EndedBy::Elsewhere(report.stored_at)),
        _ => (NumberEnd::At(minute), EndedBy::Backend(report.stored_at)),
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

#[cfg(test)]
mod tests {
    use super::*;

    fn confirmation(minute: u32, number: u8) -> Confirmation {
        Confirmation {
            minute: Minute(minute),
            period: 0,
            position: Position {
                session: minute,
                block: 0,
                index: 0,
            },
            stored: Some(NumberRow {
                tag: NumberTag([1, 0, 0, number]),
                end: RowEnd::Open,
            }),
            rank: Rank::NONE,
            step: 0,
            reported: None,
            gone_from: None,
            doubted_at: None,
            doubt: None,
            is_examined: false,
        }
    }

    #[test]
    fn a_move_does_not_blur_the_end_of_a_number_that_was_replaced_in_the_same_minute() {
        let bound = NumberEnd::NotBefore(Minute(9));
        let exact = NumberEnd::At(Minute(9));
        for (next_minute, next_number, end) in [(9, 2, exact), (9, 1, bound), (10, 2, bound)] {
            let first = Confirmation {
                reported: Some((bound, EndedBy::Elsewhere(Timestamp(0)))),
                ..confirmation(1, 1)
            };
            let history = History(vec![first, confirmation(next_minute, next_number)]);
            assert_eq!(history.number_records()[0].span.end, end);
        }
    }
}

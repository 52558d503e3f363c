//! Lists one subject's records, and works out how long the policy alone keeps each of them. Nothing
//! here reads a hold or a request, so the results cannot reveal one.

use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::schedule::DAY;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use super::numbers::{Clock, record_at};
use super::{NEVER, RECORDS_PER_STEP};
use crate::administration::retention_terms::retention_terms;
use crate::keys::certificates;
use crate::records::{sessions, tombstones};
use crate::rejection::RetentionRejection;
use crate::state::PAGE;
use crate::state::rows::{PlacedRecord, corrupt, rows_between};
use crate::state::tables::{
    Position, records, subject_bound, subject_key, subject_key_parts, subjects,
};

/// A record as the table of subjects lists it. Decisions use only these fields, because reading a
/// million held records would take too long for one command.
#[derive(Clone, Copy, Debug)]
pub(super) struct ListedRecord {
    pub(super) period: u32,
    pub(super) position: Position,
    pub(super) minute: Minute,
    pub(super) category: Category,
    rank: Rank,
}

impl ListedRecord {
    pub(super) fn time(&self) -> EventTime {
        EventTime::new(self.minute, self.rank)
    }

    fn place(&self) -> (u32, Position) {
        (self.period, self.position)
    }

    /// Reads the whole record.
    pub(super) fn read(&self, store: &dyn ReadStore) -> Result<PlacedRecord, StoreError> {
        let record = record_at(store, self.place())?;
        Ok((
            self.position,
            record.ok_or_else(|| corrupt(records(self.period)))?,
        ))
    }
}

/// Iterates over a subject's records in one key period, oldest first, up to and including the
/// minute `last`. It starts after the key `after`, or at the subject's first record if that is
/// empty.
pub(super) fn list_records<'a>(
    store: &'a dyn ReadStore,
    subject: SubjectPseudonym,
    period: u32,
    after: Vec<u8>,
    last: Minute,
) -> impl Iterator<Item = Result<ListedRecord, StoreError>> + 'a {
    let table = subjects(period);
    let from = after.max(subject.0.to_vec());
    let end = subject_bound(&subject, Minute(last.0.saturating_add(1))).to_vec();
    rows_between(store, table, from, Some(end), RECORDS_PER_STEP).map(move |row| {
        let (key, rank) = row?;
        let (minute, category) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
        Ok(ListedRecord {
            period,
            position: Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?,
            minute,
            category,
            rank: Rank::from_bytes(&rank),
        })
    })
}

/// Returns the policy's retention, or `None` if it has none. A partition that has not heard from
/// its home group recently does not know the policy, and gets a rejection.
pub(super) fn known_terms(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Result<Option<RetentionTerms>, RetentionRejection>, StoreError> {
    Ok(match retention_terms(store, now)? {
        Err(RetentionRejection::NoTerms) => Ok(None),
        terms => terms.map(Some),
    })
}

/// The times for which the policy keeps one subject's records.
pub(super) struct Lifetimes {
    terms: Option<RetentionTerms>,
    clock: Clock,
    /// The time up to which the subject's records are marked as erased, if any are.
    pub(super) erased: Option<EventTime>,
}

impl Lifetimes {
    pub(super) fn read(
        store: &dyn ReadStore,
        terms: Option<RetentionTerms>,
        subject: &SubjectPseudonym,
    ) -> Result<Self, StoreError> {
        let clock = terms.map(|terms| Clock::read(store, &terms, subject));
        Ok(Self {
            terms,
            clock: clock.transpose()?.unwrap_or_default(),
            erased: tombstones::read(store, subject)?,
        })
    }

    /// Works like [`Self::read`], but counts the retention of a number from the arrival of its
    /// ending if that is later than the ending's own date.
    pub(super) fn read_by_arrival(
        store: &dyn ReadStore,
        terms: Option<RetentionTerms>,
        subject: &SubjectPseudonym,
        now: Timestamp,
    ) -> Result<Self, StoreError> {
        let clock = terms.map(|terms| {
            Clock::read_as_of(store, &terms, subject, now.minus(DAY * terms.phone.max))
        });
        Ok(Self {
            terms,
            clock: clock.transpose()?.unwrap_or_default(),
            erased: tombstones::read(store, subject)?,
        })
    }

    /// Returns the time until which the law forbids erasing a record. The duty to keep a number has
    /// not even begun while the number is in use.
    pub(super) fn owed_until(&self, record: &ListedRecord) -> Timestamp {
        match self.terms.map(|terms| terms.of(record.category).min) {
            None => Timestamp(0),
            Some(0) => record.minute.start(),
            // Nobody knows when a retracted number ended, so only its retraction deletes it.
            Some(_) if record.category == Category::Phone && self.clock.lacks(record.place()) => {
                NEVER
            }
            Some(days) => self
                .clock
                .start(record.place(), record.minute)
                .map_or(NEVER, |start| start.start().plus(DAY * days)),
        }
    }

    /// Returns the time at which a record is past its retention.
    fn due_at(&self, record: &ListedRecord) -> Timestamp {
        self.terms
            .zip(self.clock.expiry_start(record.place(), record.minute))
            .map_or(NEVER, |(terms, start)| terms.due_at(record.category, start))
    }

    /// Returns whether a record would still be readable at `now` if there were no holds and no
    /// requests.
    pub(super) fn keeps(
        &self,
        store: &dyn ReadStore,
        record: &ListedRecord,
        now: Timestamp,
    ) -> Result<bool, StoreError> {
        let is_erased =
            tombstones::covers(self.erased, record.time()) && self.owed_until(record) <= now;
        Ok(!is_erased
            && now < self.due_at(record)
            && now < certificates::period(store, record.period)?.erase_by)
    }
}

/// Returns the record at a position with its subject, if this partition has it.
pub(super) fn find_listed(
    store: &dyn ReadStore,
    record_position: &RecordPosition,
) -> Result<Option<(SubjectPseudonym, ListedRecord)>, StoreError> {
    let Some((period, session)) = sessions::locate_session(store, &record_position.sid)? else {
        return Ok(None);
    };

    let position = Position {
        session,
        block: record_position.block,
        index: record_position.index,
    };
    let Some(record) = record_at(store, (period, position))? else {
        return Ok(None);
    };

    let key = subject_key(&record.subject, record.minute, record.category, position);
    let listed = ListedRecord {
        rank: Rank::from_bytes(&store.get(subjects(period), &key)?.unwrap_or_default()),
        period,
        position,
        minute: record.minute,
        category: record.category,
    };
    Ok(Some((record.subject, listed)))
}

/// Returns, for each of up to 1,024 records of a request's subjects, whether the policy alone keeps
/// it. A user who asks for their own data must get no other record, because it would reveal a hold
/// or a request. Returns `None` if this partition does not know the policy at present.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn kept_by_policy(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
    positions: &[RecordPosition],
    now: Timestamp,
) -> Result<Option<Vec<bool>>, StoreError> {
    let Ok(terms) = known_terms(store, now)? else {
        return Ok(None);
    };

    let mut lifetimes = Vec::new();
    for line in &request.scope {
        lifetimes.push((line.subject, Lifetimes::read(store, terms, &line.subject)?));
    }

    let is_kept = |position: &RecordPosition| -> Result<bool, StoreError> {
        let Some((owner, listed)) = find_listed(store, position)? else {
            return Ok(false);
        };
        lifetimes
            .iter()
            .find(|(subject, _)| *subject == owner)
            .map_or(Ok(false), |(_, lifetimes)| {
                lifetimes.keeps(store, &listed, now)
            })
    };

    positions
        .iter()
        .take(PAGE)
        .map(is_kept)
        .collect::<Result<_, _>>()
        .map(Some)
}

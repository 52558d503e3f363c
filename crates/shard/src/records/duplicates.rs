//! Finds the records of a block that are already stored.
//!
//! An id is looked up in the block's key period, in the previous period if that has just ended, and
//! in every other period that has records of the same minute. A file that is imported again a month
//! later therefore stores nothing twice. Live traffic belongs to the current period, and costs one
//! lookup per record. A lasting period ignores the ids of ordinary ones, so that a phone number can be
//! saved from their keys' destruction by importing it again.
//!
//! A record with a known id is a duplicate only if its content is the same. The vault compares the
//! keyed tags that edges send with
//! [`CommandBody::AppendRecords`](crate::CommandBody::AppendRecords). For records without a tag, it
//! compares the labels.

use bailiwick_envelope::block::BorrowedRecord;
use bailiwick_types::Minute;
use bailiwick_types::store::{ReadStore, StoreError};

use super::blocks::MINUTE_LEAD;
use crate::keys::certificates::period as period_row;
use crate::machine::Stop;
use crate::rejection::BlockRejection;
use crate::state::rows::{corrupt, statistics};
use crate::state::tables::{Position, record_ids, records};

/// The length of a record's content tag in bytes. A tag of zeros means that there is none.
pub const CONTENT_BYTES: usize = 4;

type Tag = [u8; CONTENT_BYTES];

/// The meaning of an id that is already stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Known {
    /// The id belongs to the same record.
    Same,
    /// The id belongs to a different record.
    Other,
}

/// The periods in which to look up the ids of one block.
pub(crate) struct KnownIds<'a> {
    period: u32,
    before: Option<u32>,
    /// Other periods, each with the first and last minute of its records.
    others: Vec<(u32, Minute, Minute)>,
    /// One content tag for each record of the block, in order. `None` if the edge sends none.
    tags: Option<&'a [u8]>,
}

impl<'a> KnownIds<'a> {
    /// Prepares to look for already stored record ids in a block that came without content tags.
    pub(crate) fn new(period: u32, before: Option<u32>) -> Self {
        Self {
            period,
            before,
            others: Vec::new(),
            tags: None,
        }
    }

    /// Prepares to look for already stored record ids in a block that came with a content tag for
    /// each record.
    pub(crate) fn tagged(
        store: &dyn ReadStore,
        (period, before): (u32, Option<u32>),
        block: &[BorrowedRecord<'_>],
        tags: &'a [u8],
    ) -> Result<Self, Stop> {
        if tags.len() != block.len() * CONTENT_BYTES {
            let reason = "not one tag of a content for each record".to_owned();
            return Err(BlockRejection::Malformed { reason }.into());
        }
        // A record observed after the period began cannot be in an earlier period.
        let row = period_row(store, period)?;
        let begin = row.not_before.plus(MINUTE_LEAD).minute();
        let mut others = Vec::new();
        // Lasting periods overlap after a change of members.
        if row.is_lasting() || block.iter().any(|record| record.minute <= begin) {
            for other in other_periods(store, period, before)? {
                if !row.is_lasting() || period_row(store, other.0)?.is_lasting() {
                    others.push(other);
                }
            }
        }
        Ok(Self {
            period,
            before,
            others,
            tags: Some(tags),
        })
    }

    /// Returns the period in which new records are stored.
    pub(crate) fn period(&self) -> u32 {
        self.period
    }

    /// Looks up a record's id. Returns `None` if the id is new.
    pub(crate) fn find(
        &self,
        store: &dyn ReadStore,
        index: u16,
        record: &BorrowedRecord<'_>,
    ) -> Result<Option<Known>, StoreError> {
        let others = self
            .others
            .iter()
            .filter(|(_, first, last)| (*first..=*last).contains(&record.minute))
            .map(|(period, ..)| *period);
        for period in [self.period].into_iter().chain(self.before).chain(others) {
            if let Some(place) = store.get(record_ids(period), &record.record.0)? {
                return self.compare(store, period, &place, index, record).map(Some);
            }
        }
        Ok(None)
    }

    /// Builds the value stored under a new record's id: its position, followed by its tag if it has
    /// one.
    pub(crate) fn place_of(&self, index: u16, position: Position) -> Vec<u8> {
        let tag = self.tag(index);
        let key = position.key();
        let mut place = Vec::with_capacity(key.len() + CONTENT_BYTES);
        place.extend_from_slice(&key);
        place.extend(tag.into_iter().flatten());
        place
    }

    fn tag(&self, index: u16) -> Option<Tag> {
        let tag = self
            .tags?
            .chunks_exact(CONTENT_BYTES)
            .nth(usize::from(index))?;
        tag.try_into().ok().filter(|tag| *tag != Tag::default())
    }

    fn compare(
        &self,
        store: &dyn ReadStore,
        period: u32,
        place: &[u8],
        index: u16,
        record: &BorrowedRecord<'_>,
    ) -> Result<Known, StoreError> {
        let same = |is_same| if is_same { Known::Same } else { Known::Other };
        // An edge that sends no content tags cannot handle the answer that an id belongs to a
        // different record.
        if self.tags.is_none() {
            return Ok(Known::Same);
        }
        let table = record_ids(period);
        let (position, stored) = place.split_at_checked(8).ok_or_else(|| corrupt(table))?;
        if let (Some(tag), Ok(stored)) = (self.tag(index), Tag::try_from(stored)) {
            return Ok(same(tag == stored));
        }
        let table = records(period);
        let Some(row) = store.get(table, position)? else {
            // The period is being dropped, and its records are deleted before its ids.
            return Ok(Known::Same);
        };
        let stored = BorrowedRecord::from_row(&row).map_err(|_| corrupt(table))?;
        let label = |record: &BorrowedRecord<'_>| (record.subject, record.category, record.minute);
        Ok(same(label(&stored) == label(record)))
    }
}

fn other_periods(
    store: &dyn ReadStore,
    period: u32,
    before: Option<u32>,
) -> Result<Vec<(u32, Minute, Minute)>, StoreError> {
    let mut others = Vec::new();
    for (number, statistics) in statistics(store)? {
        if number != period && Some(number) != before && statistics.records > 0 {
            others.push((number, statistics.first_minute, statistics.last_minute));
        }
    }
    Ok(others)
}

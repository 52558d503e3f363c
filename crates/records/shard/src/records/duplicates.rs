//! Finds the records of a block that are already stored.
//!
//! An id is looked up in the block's key period, in the previous period if that has just ended, and
//! in every other period that has records of the same minute. A file that is imported again a month
//! later therefore stores nothing twice. Live traffic belongs to the current period, and costs one
//! lookup per record. A lasting period ignores the ids of ordinary ones, so that a phone number can
//! be saved from their keys' destruction by importing it again.
//!
//! The id of a retracted record is free, so that the true record can have it.
//!
//! A record with a known id is a duplicate only if it has the same subject, kind and exact time,
//! which the vault sees from the labels and the ranks. Edges up to 1.7.0 can also send keyed tags of
//! the content. If both records have one, the vault compares those instead.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::block::BorrowedRecord;
use bailiwick_envelope::rank::Rank;
use bailiwick_types::Minute;
use bailiwick_types::store::{ReadStore, StoreError};

use super::blocks::MINUTE_LEAD;
use super::retracted::Retracted;
use crate::compat::{Feature, has_feature};
use crate::keys::certificates::period as period_row;
use crate::machine::Stop;
use crate::rejection::BlockRejection;
use crate::state::rows::{corrupt, statistics};
use crate::state::tables::{Position, record_ids, records, subject_key, subjects};

/// The length of a record's content tag in bytes. A tag of zeros means that there is none.
pub const CONTENT_BYTES: usize = 4;
const POSITION_BYTES: usize = 8;

type Tag = [u8; CONTENT_BYTES];

/// The meaning of an id that is already stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StoredId {
    /// The id belongs to the same record.
    Same,
    /// The id belongs to a different record.
    Other,
}

/// The result of looking up a block's ids before any of its records is stored. Records are named by
/// their indexes in the block, and new ones do not appear.
#[derive(Default)]
pub(crate) struct Lookups {
    /// The first period that has a record's id, with the value that is stored under it.
    stored: BTreeMap<u16, (u32, Vec<u8>)>,
    /// The records whose id another record of the block has too.
    repeated: BTreeSet<u16>,
    /// The retractions in effect. They are read only once an id has been found.
    retracted: Retracted,
}

/// The value stored under a record's id: its position, followed by its tag if it has one.
pub(crate) struct IdValue {
    bytes: [u8; POSITION_BYTES + CONTENT_BYTES],
    length: usize,
}

impl IdValue {
    /// Returns the record's key in the table of records.
    pub(crate) fn position(&self) -> &[u8] {
        &self.bytes[..POSITION_BYTES]
    }

    pub(crate) fn as_bytes(&self) -> &[u8] {
        &self.bytes[..self.length]
    }
}

/// A key period, with the first and last minute for which ids are looked up in it.
#[derive(Clone, Copy)]
struct PeriodRange {
    period: u32,
    first: Minute,
    last: Minute,
}

/// The periods in which to look up the ids of one block.
pub(crate) struct KnownIds<'a> {
    period: u32,
    before: Option<u32>,
    /// Other periods, each with the first and last minute of its records.
    others: Vec<PeriodRange>,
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
    pub(crate) fn with_content_tags(
        store: &dyn ReadStore,
        period: u32,
        before: Option<u32>,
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
                if !row.is_lasting() || period_row(store, other.period)?.is_lasting() {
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

    /// Looks up the ids of all records of a block together.
    pub(crate) fn look_up(
        &self,
        store: &dyn ReadStore,
        block: &[BorrowedRecord<'_>],
    ) -> Result<Lookups, StoreError> {
        let record = |index: u16| &block[usize::from(index)];
        let id = |index: &u16| u128::from_be_bytes(record(*index).record.0);

        // A block has at most 4,096 records.
        let mut order: Vec<u16> = (0..block.len() as u16).collect();
        order.sort_unstable_by_key(id);

        let mut lookups = Lookups::default();
        for same in order.chunk_by(|index, next| id(index) == id(next)) {
            if same.len() > 1 {
                lookups.repeated.extend(same);
            }
        }

        let periods = [self.period]
            .into_iter()
            .chain(self.before)
            .map(|period| PeriodRange {
                period,
                first: Minute(0),
                last: Minute(u32::MAX),
            })
            .chain(self.others.iter().copied());
        for PeriodRange {
            period,
            first,
            last,
        } in periods
        {
            let asked: Vec<u16> = order
                .iter()
                .copied()
                .filter(|index| (first..=last).contains(&record(*index).minute))
                .filter(|index| !lookups.stored.contains_key(index))
                .collect();
            let keys: Vec<&[u8]> = asked
                .iter()
                .map(|index| &record(*index).record.0[..])
                .collect();
            let values = store.get_many(record_ids(period), &keys)?;
            if values.iter().any(Option::is_some) {
                lookups.retracted = Retracted::read(store)?;
            }

            for (index, value) in asked.iter().zip(values) {
                if let Some(value) = value
                    && !lookups.retracted.has_id(store, period, &value)?
                {
                    lookups.stored.insert(*index, (period, value));
                }
            }
        }

        Ok(lookups)
    }

    /// Returns the meaning of a record's id, or `None` if the id is new. The block's earlier
    /// records must have been stored.
    pub(crate) fn find(
        &self,
        store: &dyn ReadStore,
        index: u16,
        record: &BorrowedRecord<'_>,
        rank: Rank,
        lookups: &mut Lookups,
    ) -> Result<Option<StoredId>, StoreError> {
        let mut stored = lookups.stored.remove(&index);
        if lookups.repeated.contains(&index)
            && let Some(value) = store.get(record_ids(self.period), &record.record.0)?
            && !lookups.retracted.has_id(store, self.period, &value)?
        {
            stored = Some((self.period, value));
        }
        stored
            .map(|(period, value)| self.compare(store, period, &value, index, record, rank))
            .transpose()
    }

    /// Builds the value stored under a new record's id.
    pub(crate) fn encode_place(&self, position: Position) -> IdValue {
        let tag = self.tag(position.index);
        let mut bytes = [0; POSITION_BYTES + CONTENT_BYTES];
        bytes[..POSITION_BYTES].copy_from_slice(&position.key());
        bytes[POSITION_BYTES..].copy_from_slice(&tag.unwrap_or_default());
        let length = POSITION_BYTES + tag.map_or(0, |tag| tag.len());
        IdValue { bytes, length }
    }

    fn tag(&self, index: u16) -> Option<Tag> {
        let (tags, _) = self.tags?.as_chunks::<CONTENT_BYTES>();
        let tag = *tags.get(usize::from(index))?;
        (tag != Tag::default()).then_some(tag)
    }

    fn compare(
        &self,
        store: &dyn ReadStore,
        period: u32,
        value: &[u8],
        index: u16,
        record: &BorrowedRecord<'_>,
        rank: Rank,
    ) -> Result<StoredId, StoreError> {
        let meaning = |is_same| {
            if is_same {
                StoredId::Same
            } else {
                StoredId::Other
            }
        };

        // An edge that sends no content tags cannot handle the answer that an id belongs to a
        // different record.
        if self.tags.is_none() {
            return Ok(StoredId::Same);
        }

        let table = record_ids(period);
        let (position, stored) = value
            .split_at_checked(POSITION_BYTES)
            .ok_or_else(|| corrupt(table))?;
        if let (Some(tag), Ok(stored)) = (self.tag(index), Tag::try_from(stored)) {
            return Ok(meaning(tag == stored));
        }

        let table = records(period);
        let Some(row) = store.get(table, position)? else {
            // The period is being dropped, and its records are deleted before its ids.
            return Ok(StoredId::Same);
        };

        let stored = BorrowedRecord::from_row(&row).map_err(|_| corrupt(table))?;
        let label = |record: &BorrowedRecord<'_>| (record.subject, record.category, record.minute);
        if label(&stored) != label(record) {
            return Ok(StoredId::Other);
        }

        let position = Position::from_key_tail(position).ok_or_else(|| corrupt(table))?;
        let key = subject_key(&stored.subject, stored.minute, stored.category, position);
        let stored_rank = Rank::from_bytes(&store.get(subjects(period), &key)?.unwrap_or_default());
        let is_other_time = stored_rank.compare(rank).is_some_and(Ordering::is_ne)
            && has_feature(store, Feature::RankedDuplicates)?;
        Ok(meaning(!is_other_time))
    }
}

fn other_periods(
    store: &dyn ReadStore,
    period: u32,
    before: Option<u32>,
) -> Result<Vec<PeriodRange>, StoreError> {
    let mut others = Vec::new();
    for (number, statistics) in statistics(store)? {
        if number != period && Some(number) != before && statistics.records > 0 {
            others.push(PeriodRange {
                period: number,
                first: statistics.first_minute,
                last: statistics.last_minute,
            });
        }
    }
    Ok(others)
}

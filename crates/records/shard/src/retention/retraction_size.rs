//! Counts the records and endings that a retraction covers in one partition. Only reads use this.
//!
//! ```text
//! the accounts' pseudonyms are given   read those accounts' rows              exact
//! otherwise                            read the records of the stored time    exact
//!   too many records                   add up the sizes of their blocks       an upper limit
//!   too many blocks                    add up the sizes of their key periods  an upper limit
//! ```
//! A retraction names its accounts only by hashes, so the pseudonyms must come from its clerk.
//!
//! # Security
//! Clerks and operators see these numbers. A record that stays after its subject's erasure, or
//! after its retraction has become final, would show them a hold, so no count has it.

use std::collections::BTreeSet;

use bailiwick_envelope::block::BorrowedRecord;
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::retraction::{AccountHash, RecordFilter, Retraction};
use bailiwick_envelope::retraction_review::{Amount, RetractionSize};
use bailiwick_types::limits::HEADER_CLOCK_SKEW;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, SubjectPseudonym};

use super::retracted::{is_opened_after, is_over_before};
use super::subject_records::{ListedRecord, list_records};
use crate::keys::certificates;
use crate::keys::erasures::is_dropped;
use crate::records::numbers::ending_counts;
use crate::records::retracted::Retracted;
use crate::records::{late_records, tombstones};
use crate::state::PAGE;
use crate::state::rows::{ManifestRow, SessionRow, corrupt, parse, rows_between, statistics};
use crate::state::tables::{
    self, Position, TOMBSTONES, manifests, records, sessions, subject_bound, subject_key,
};

/// The number of rows that each stage of a count may read, so that a vault answers in time.
pub const COUNTING_EFFORT: usize = 300_000;

/// A key period that may have records of a retraction.
pub(super) struct Candidate {
    pub(super) period: u32,
    /// The number of its records that are of the retraction's kinds, without the late ones.
    records: u64,
}

/// Returns the key periods whose time, dates and kinds fit a filter.
pub(super) fn candidates(
    store: &dyn ReadStore,
    filter: &RecordFilter,
) -> Result<Vec<Candidate>, StoreError> {
    let mut candidates = Vec::new();
    for (period, stored) in statistics(store)? {
        let of_kinds = |all: u64, phones: u64| -> u64 {
            let count = |kind: &Category| match kind {
                Category::Phone => phones,
                Category::Ip => all.saturating_sub(phones),
            };
            filter.kinds.iter().map(count).sum()
        };
        let records = of_kinds(stored.records, stored.phones);
        let has_dates = stored.first_minute < filter.to && filter.from <= stored.last_minute;
        if records == 0 || !has_dates || is_dropped(store, period)? {
            continue;
        }

        let keys = certificates::period(store, period)?;
        let first_session = keys.not_before.minus(HEADER_CLOCK_SKEW);
        if !is_over_before(keys.not_after, filter) && !is_opened_after(first_session, filter) {
            let late = late_records::count(store, period)?;
            let records = records.saturating_sub(of_kinds(late.records, late.phones));
            candidates.push(Candidate { period, records });
        }
    }
    Ok(candidates)
}

/// Iterates over a subject's records in one key period that have a filter's dates, and are dated
/// before the minute `to`. Each comes with whether the filter selects it.
pub(super) fn subjects_records<'a>(
    store: &'a dyn ReadStore,
    filter: &'a RecordFilter,
    subject: SubjectPseudonym,
    period: u32,
    to: Minute,
) -> impl Iterator<Item = Result<(ListedRecord, bool), StoreError>> + 'a {
    let first = subject_bound(&subject, filter.from).to_vec();
    let last = Minute(filter.to.min(to).0.saturating_sub(1));
    let times = Retracted::default();

    list_records(store, subject, period, first, last).map(move |record| {
        let record = record?;
        let is_selected = filter.has_label(record.category, record.minute)
            && times
                .stored_at(store, (period, record.position))?
                .is_some_and(|at| filter.has_storage_time(at));
        Ok((record, is_selected))
    })
}

/// Counts a retraction's records and endings. The result is exact if `subjects` are the pseudonyms
/// of all its accounts. Otherwise each stage reads about `effort` rows at most.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn measure(
    store: &dyn ReadStore,
    retraction: &Retraction,
    subjects: &BTreeSet<SubjectPseudonym>,
    effort: usize,
) -> Result<RetractionSize, StoreError> {
    let hashes: BTreeSet<AccountHash> = subjects.iter().map(AccountHash::of).collect();
    if !hashes.is_empty() && hashes == retraction.accounts {
        return measure_subjects(store, &retraction.filter, subjects);
    }

    let endings = match ending_counts::count_selected(store, &retraction.filter, effort)? {
        Amount::Exactly(0) | Amount::AtMost(0) => Amount::Exactly(0),
        // An ending's row does not show whether it belongs to one of the accounts.
        Amount::Exactly(count) if !retraction.accounts.is_empty() => Amount::AtMost(count),
        endings => endings,
    };
    let records = count_records(store, retraction, effort)?;
    Ok(RetractionSize::new(records, endings))
}

fn measure_subjects(
    store: &dyn ReadStore,
    filter: &RecordFilter,
    subjects: &BTreeSet<SubjectPseudonym>,
) -> Result<RetractionSize, StoreError> {
    let candidates = candidates(store, filter)?;
    let final_retractions = Retracted::read_final(store)?;
    let mut records = 0;
    let mut endings = 0;

    for subject in subjects {
        let erased = tombstones::read(store, subject)?;
        for candidate in &candidates {
            for record in subjects_records(store, filter, *subject, candidate.period, filter.to) {
                let (record, is_selected) = record?;
                if !is_selected || tombstones::covers(erased, record.time()) {
                    continue;
                }

                let place = (candidate.period, record.position);
                let kind = record.category;
                let minute = record.minute;
                let is_final = final_retractions.has_record(store, subject, kind, minute, place)?;
                records += u64::from(!is_final);
            }
        }
        endings += ending_counts::count_of_subject(store, subject, filter)?;
    }

    Ok(RetractionSize::new(
        Amount::Exactly(records),
        Amount::Exactly(endings),
    ))
}

fn count_records(
    store: &dyn ReadStore,
    retraction: &Retraction,
    effort: usize,
) -> Result<Amount, StoreError> {
    let mut counter = RecordCounter {
        store,
        retraction,
        records_left: effort,
        blocks_left: effort,
        final_retractions: Retracted::read_final(store)?,
        has_erasures: !store.scan_prefix(TOMBSTONES, &[], 1)?.is_empty(),
    };

    let mut total = Amount::Exactly(0);
    for candidate in candidates(store, &retraction.filter)? {
        total = total.plus(match counter.count_period(candidate.period)? {
            Amount::Exactly(count) => Amount::Exactly(count),
            Amount::AtMost(count) => Amount::AtMost(count.min(candidate.records)),
            _ => Amount::AtMost(candidate.records),
        });
    }
    Ok(total)
}

/// Counts records block by block, for as long as its effort lasts.
struct RecordCounter<'a> {
    store: &'a dyn ReadStore,
    retraction: &'a Retraction,
    /// The number of records that may still be read.
    records_left: usize,
    /// The number of sessions and manifests that may still be read.
    blocks_left: usize,
    final_retractions: Retracted,
    /// Whether any subject has been erased, so that each record needs a further lookup.
    has_erasures: bool,
}

impl RecordCounter<'_> {
    /// Returns [`Amount::Unknown`] if a period has more sessions and blocks than may be read.
    fn count_period(&mut self, period: u32) -> Result<Amount, StoreError> {
        let filter = &self.retraction.filter;
        let mut total = Amount::Exactly(0);

        for row in rows_between(self.store, sessions(period), Vec::new(), None, PAGE) {
            let (number, row) = row?;
            let session: SessionRow = parse(sessions(period), &row)?;
            if is_opened_after(session.opened_at, filter) {
                break;
            }

            let is_skipped = is_over_before(session.expires_at, filter);
            let blocks = if is_skipped { 0 } else { session.next_block };
            let Some(left) = self.blocks_left.checked_sub(1 + usize::from(blocks)) else {
                return Ok(Amount::Unknown);
            };
            self.blocks_left = left;
            if is_skipped {
                continue;
            }

            // This bound sorts after the key of every block in the session.
            let end = [&number[..], &[u8::MAX; 3]].concat();
            for row in rows_between(self.store, manifests(period), number, Some(end), PAGE) {
                let (key, row) = row?;
                let block: ManifestRow = parse(manifests(period), &row)?;
                if filter.has_storage_time(block.manifest.edge_time) {
                    total = total.plus(self.count_block(period, &key, &block)?);
                }
            }
        }
        Ok(total)
    }

    /// Counts the records of a block that was stored during the retraction's time.
    fn count_block(
        &mut self,
        period: u32,
        key: &[u8],
        block: &ManifestRow,
    ) -> Result<Amount, StoreError> {
        // The number of dropped records would show whether a late one was kept.
        let size = usize::from(block.manifest.count);
        let Some(left) = self.records_left.checked_sub(size) else {
            return Ok(Amount::AtMost(size as u64));
        };
        self.records_left = left;

        let table = records(period);
        let mut covered = 0;
        for (key, row) in self.store.scan_prefix(table, key, size)? {
            let record = BorrowedRecord::from_row(&row).map_err(|_| corrupt(table))?;
            let position = Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?;
            let subject = &record.subject;
            let kind = record.category;
            let minute = record.minute;
            let stored_at = block.manifest.edge_time;
            if !self.retraction.covers(subject, kind, minute, stored_at)
                || self.is_erased(period, position, &record)?
            {
                continue;
            }

            let is_final = self
                .final_retractions
                .has_event(self.store, subject, kind, minute, stored_at)?;
            covered += u64::from(!is_final);
        }
        Ok(Amount::Exactly(covered))
    }

    fn is_erased(
        &self,
        period: u32,
        position: Position,
        record: &BorrowedRecord<'_>,
    ) -> Result<bool, StoreError> {
        if !self.has_erasures {
            return Ok(false);
        }
        let Some(erased) = tombstones::read(self.store, &record.subject)? else {
            return Ok(false);
        };

        let key = subject_key(&record.subject, record.minute, record.category, position);
        let rank = self
            .store
            .get(tables::subjects(period), &key)?
            .unwrap_or_default();
        let time = EventTime::new(record.minute, Rank::from_bytes(&rank));
        Ok(tombstones::covers(Some(erased), time))
    }
}

//! Counts the phone numbers in use that will be lost with the keys of ordinary periods, because no
//! lasting period has them (docs/explanation/cryptography.md section 16).
//!
//! A large period is estimated from its first subjects. Pseudonyms are evenly spread, so these are
//! a random sample.

use std::collections::BTreeSet;

use bailiwick_envelope::numbers::{ExpiringNumbers, NumberEnd};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, SubjectPseudonym};

use super::{NumberPeriod, number_periods, number_records};
use crate::keys::certificates;
use crate::state::rows::{PeriodStatistics, corrupt, read_required, rows_between};
use crate::state::tables::{STATISTICS, numbers, subject_key_parts, subjects};

/// The number of history lookups, one for each sampled record and key period, that a count may
/// take. That is about a second of work.
const LOOKUPS: usize = 200_000;
/// The smallest sample of one period.
const MIN_SAMPLE: usize = 8;
/// The number of rows that are read, at most, to find one period's sample among its IP addresses.
const ROWS_PER_PERIOD: usize = 100_000;
/// The number of rows read at a time.
const PAGE: usize = 1024;

/// Counts, for each ordinary key period, the numbers in use whose latest confirmation is stored
/// there and in no lasting period. Periods without such numbers are left out.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn count(store: &dyn ReadStore) -> Result<Vec<ExpiringNumbers>, StoreError> {
    let all = number_periods(store)?;
    let mut lasting = BTreeSet::new();
    let mut ordinary = Vec::new();
    for period in &all {
        let row = certificates::period(store, period.number)?;
        if row.is_lasting() {
            lasting.insert(period.number);
        } else {
            ordinary.push((period, row.erase_by));
        }
    }

    let size = (LOOKUPS / (all.len() * ordinary.len()).max(1)).max(MIN_SAMPLE);
    let mut counts = Vec::new();
    for (period, lost_at) in ordinary {
        let mut sample = sample_subjects(store, period, size)?;
        let sampled = sample.len() as u64;
        sample.dedup();

        let mut lost: u64 = 0;
        for subject in &sample {
            let history = number_records(store, &all, subject)?;
            let is_lost = history.last().is_some_and(|last| {
                last.period == period.number
                    && last.span.end == NumberEnd::Open
                    && !history.iter().any(|record| {
                        record.minute == last.minute && lasting.contains(&record.period)
                    })
            });
            lost += u64::from(is_lost);
        }

        let statistics: PeriodStatistics =
            read_required(store, STATISTICS, &period.number.to_be_bytes())?;

        // If the sample found no phone record, all of them may be lost.
        let count = (lost * statistics.phones)
            .checked_div(sampled)
            .unwrap_or(statistics.phones);
        if count > 0 {
            counts.push(ExpiringNumbers::new(
                lost_at,
                count,
                sampled < statistics.phones,
            ));
        }
    }

    Ok(counts)
}

/// Returns the subject of each of a period's first `size` phone records.
fn sample_subjects(
    store: &dyn ReadStore,
    period: &NumberPeriod,
    size: usize,
) -> Result<Vec<SubjectPseudonym>, StoreError> {
    let table = if period.is_complete {
        numbers(period.number)
    } else {
        subjects(period.number)
    };

    let mut sample = Vec::new();
    for row in rows_between(store, table, Vec::new(), None, PAGE).take(ROWS_PER_PERIOD) {
        let (key, _) = row?;
        let (_, category) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
        if category == Category::Phone {
            sample.push(SubjectPseudonym(
                *key.first_chunk().ok_or_else(|| corrupt(table))?,
            ));
        }
        if sample.len() == size {
            break;
        }
    }

    Ok(sample)
}

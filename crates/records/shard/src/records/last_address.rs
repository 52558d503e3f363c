//! Finds the minute in which a subject last used an IP address.

use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute};

use super::retracted::Retracted;
use crate::state::PAGE;
use crate::state::rows::{corrupt, rows_between, statistics};
use crate::state::tables::{Position, subject_bound, subject_key_parts, subjects};

/// Returns the last minute of a line's window in which its subject has an IP record.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn last_address(store: &dyn ReadStore, line: &ScopeLine) -> Result<Option<Minute>, StoreError> {
    let retracted = Retracted::read(store)?;
    let mut last = None;

    // A late record can be in any period, but once one is found, this skips nearly all older
    // periods.
    for (period, statistics) in statistics(store)?.into_iter().rev() {
        let from = last.unwrap_or(line.from);
        if statistics.last_minute < from || line.to <= statistics.first_minute.max(from) {
            continue;
        }

        let table = subjects(period);
        let [low, high] =
            [from, line.to].map(|minute| subject_bound(&line.subject, minute).to_vec());
        for row in rows_between(store, table, low, Some(high), PAGE) {
            let (key, _) = row?;
            let (minute, kind) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
            let position = Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?;
            if kind == Category::Ip
                && !retracted.has_record(store, &line.subject, kind, minute, (period, position))?
            {
                last = Some(minute);
            }
        }
    }

    Ok(last)
}

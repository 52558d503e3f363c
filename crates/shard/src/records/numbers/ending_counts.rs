//! Counts the endings that a retraction covers.
//!
//! Endings are stored by subject, so a large group cannot read all of them for a count. It
//! therefore counts them by the hour as they arrive, which gives an upper limit. Those rows name no
//! subject, and stay when the endings are deleted.

use bailiwick_envelope::retraction::RecordFilter;
use bailiwick_envelope::retraction_review::Amount;
use bailiwick_types::store::{ALL_KEYS, ReadStore, StoreError, Table};
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use super::reports::{Cause, LAST_MINUTE, Report, read_rows};
use crate::compat::Feature;
use crate::machine::Machine;
use crate::state::PAGE;
use crate::state::rows::{parse, read, rows_between, write};
use crate::state::tables::{ENDING_COUNTS, NUMBER_REPORTS, UNCONFIRMED_REPORTS};

/// The tables that have endings.
const TABLES: [Table; 2] = [NUMBER_REPORTS, UNCONFIRMED_REPORTS];

/// Returns whether a row can end a number, and a retraction can take it back.
fn is_counted(report: &Report) -> bool {
    report.can_be_retracted()
        && !matches!(
            report.cause,
            Cause::EarlierRecord(..) | Cause::PassedOver(_)
        )
}

fn is_selected(report: &Report, filter: &RecordFilter) -> bool {
    is_counted(report)
        && filter.has_label(Category::Phone, report.at.minute)
        && filter.has_storage_time(report.stored_at)
}

fn hour(at: Timestamp) -> u32 {
    at.minute().0 / 60
}

/// Counts an ending that is about to be stored.
pub(super) fn note(machine: &mut Machine<'_>, report: &Report) -> Result<(), StoreError> {
    if !is_counted(report) || !machine.has(Feature::RetractionSizes)? {
        return Ok(());
    }

    // The counts say nothing about the time of the endings that are stored already.
    if machine.reader().get(ENDING_COUNTS, &[])?.is_none() {
        let mut counted_from = Timestamp(0);
        for table in TABLES {
            if !machine.reader().scan(table, ALL_KEYS, 1)?.is_empty() {
                counted_from = Timestamp(machine.stamp.0.saturating_add(1));
            }
        }
        write(machine.store, ENDING_COUNTS, &[], &counted_from)?;
    }

    let key = hour(report.stored_at).to_be_bytes();
    let count: u64 = read(machine.reader(), ENDING_COUNTS, &key)?.unwrap_or_default();
    write(machine.store, ENDING_COUNTS, &key, &(count + 1))
}

/// Returns the minute of each of a subject's endings that a filter selects.
pub(crate) fn selected_minutes(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    filter: &RecordFilter,
) -> Result<Vec<Minute>, StoreError> {
    let mut minutes = Vec::new();
    for table in TABLES {
        for report in read_rows(store, table, subject, LAST_MINUTE)? {
            if is_selected(&report, filter) {
                minutes.push(report.at.minute);
            }
        }
    }
    Ok(minutes)
}

/// Counts the endings of all subjects that a filter selects. The result is exact if the group has
/// at most `effort` endings.
pub(crate) fn count_selected(
    store: &dyn ReadStore,
    filter: &RecordFilter,
    effort: usize,
) -> Result<Amount, StoreError> {
    if !filter.kinds.contains(&Category::Phone) {
        return Ok(Amount::Exactly(0));
    }

    let mut selected = 0;
    let mut examined = 0;
    for table in TABLES {
        for row in rows_between(store, table, Vec::new(), None, PAGE) {
            if examined == effort {
                return upper_limit(store, filter);
            }
            examined += 1;
            selected += u64::from(is_selected(&parse(table, &row?.1)?, filter));
        }
    }
    Ok(Amount::Exactly(selected))
}

/// Adds up the endings that arrived in the hours of a filter's time of storing.
fn upper_limit(store: &dyn ReadStore, filter: &RecordFilter) -> Result<Amount, StoreError> {
    let counted_from: Option<Timestamp> = read(store, ENDING_COUNTS, &[])?;
    if counted_from.is_none_or(|from| filter.stored_from < from) {
        return Ok(Amount::Unknown);
    }

    let before = hour(filter.stored_from).saturating_sub(1).to_be_bytes();
    let after = (hour(filter.stored_until) + 1).to_be_bytes();
    let hours = rows_between(
        store,
        ENDING_COUNTS,
        before.to_vec(),
        Some(after.to_vec()),
        PAGE,
    );
    let mut arrived = 0;
    for row in hours {
        arrived += parse::<u64>(ENDING_COUNTS, &row?.1)?;
    }
    Ok(Amount::AtMost(arrived))
}

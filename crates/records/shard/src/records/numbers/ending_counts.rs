//! Counts the endings that a retraction covers.
//!
//! Endings are stored by subject, so a large group cannot read all of them for a count. It
//! therefore counts them by the hour as they arrive, which gives an upper limit. Those rows name no
//! subject, and stay when the endings are deleted.
//!
//! # Security
//! An ending that stays or arrives after its subject's erasure would show a hold, so no count has
//! it.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::rank::EventTime;
use bailiwick_envelope::retraction::RecordFilter;
use bailiwick_envelope::retraction_review::Amount;
use bailiwick_types::store::{ALL_KEYS, ReadStore, StoreError, Table};
use bailiwick_types::{Category, SubjectPseudonym, Timestamp};

use super::reports::{Cause, LAST_MINUTE, PREFIX_BYTES, Report, prefix, read_rows};
use crate::compat::Feature;
use crate::machine::Machine;
use crate::records::{purge_queue, tombstones};
use crate::state::PAGE;
use crate::state::rows::{array, parse, read, rows_between, write};
use crate::state::tables::{
    ENDING_COUNTS, NUMBER_REPORTS, PURGES, UNCONFIRMED_QUEUE, UNCONFIRMED_REPORTS,
};

/// The tables that have endings.
const TABLES: [Table; 2] = [NUMBER_REPORTS, UNCONFIRMED_REPORTS];

/// Returns whether a row can end a number, and a retraction can take it back.
fn is_counted(report: &Report) -> bool {
    report.can_be_retracted()
        && !matches!(
            report.cause,
            Cause::EarlierRecord(..) | Cause::PassedOver(_) | Cause::WentOn(..)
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
pub(super) fn note(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    report: &Report,
) -> Result<(), StoreError> {
    if !is_counted(report)
        || !machine.has(Feature::RetractionSizes)?
        || tombstones::covers(tombstones::read(machine.reader(), subject)?, report.at)
    {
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

/// Returns the time of each of a subject's endings that a filter selects.
pub(crate) fn selected_times(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    filter: &RecordFilter,
) -> Result<Vec<EventTime>, StoreError> {
    let mut times = Vec::new();
    for table in TABLES {
        for report in read_rows(store, table, subject, LAST_MINUTE)? {
            if is_selected(&report, filter) {
                times.push(report.at);
            }
        }
    }
    Ok(times)
}

/// Counts those of a subject's endings that a filter selects, and that its erasure does not cover.
pub(crate) fn count_of_subject(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    filter: &RecordFilter,
) -> Result<u64, StoreError> {
    let erased = tombstones::read(store, subject)?;
    let mut times = selected_times(store, subject, filter)?;
    times.retain(|at| !tombstones::covers(erased, *at));
    Ok(times.len() as u64)
}

/// Counts the endings of all subjects that a filter selects. The result is exact if the group has
/// at most `effort` endings, and at most as many unfinished erasures.
pub(crate) fn count_selected(
    store: &dyn ReadStore,
    filter: &RecordFilter,
    effort: usize,
) -> Result<Amount, StoreError> {
    if !filter.kinds.contains(&Category::Phone) {
        return Ok(Amount::Exactly(0));
    }

    let mut by_subject = BTreeMap::<Vec<u8>, u64>::new();
    let mut examined = 0;
    for table in TABLES {
        for row in rows_between(store, table, Vec::new(), None, PAGE) {
            if examined == effort {
                return upper_limit(store, filter);
            }
            examined += 1;

            let (mut key, row) = row?;
            if is_selected(&parse(table, &row)?, filter) {
                key.truncate(PREFIX_BYTES);
                *by_subject.entry(key).or_default() += 1;
            }
        }
    }

    // An ending's key hides its subject. But one that an erasure covers stays only while its
    // subject is in one of two queues.
    let mut queued = BTreeSet::new();
    for (examined, row) in rows_between(store, PURGES, Vec::new(), None, PAGE).enumerate() {
        if examined == effort {
            return upper_limit(store, filter);
        }
        queued.insert(purge_queue::key_parts(&row?.0)?.1);
    }
    for row in rows_between(store, UNCONFIRMED_QUEUE, Vec::new(), None, PAGE) {
        queued.insert(SubjectPseudonym(array(UNCONFIRMED_QUEUE, &row?.1)?));
    }
    for subject in &queued {
        if let Some(count) = by_subject.get_mut(&prefix(subject))
            && tombstones::read(store, subject)?.is_some()
        {
            *count = count_of_subject(store, subject, filter)?;
        }
    }

    Ok(Amount::Exactly(by_subject.values().sum()))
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

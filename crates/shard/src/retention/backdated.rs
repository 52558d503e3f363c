//! Delays the deletion of a phone number that a backdated record has replaced, and keeps it out of
//! requests meanwhile (docs/cryptography.md section 16).
//!
//! A new number ends the previous one at the time that its sender states, and is never refused for
//! that. Without the delay, one faulty import could delete every number before an operator notices.
//! After the delay, such deletions also have a daily budget. The arrival of a record is the log time
//! at which its session was opened, which no edge can backdate.

use std::collections::BTreeSet;

use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::schedule::DAY;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use super::numbers::record_at;
use super::partitioned::retention_terms;
use crate::clock_jump::deletion_time;
use crate::compat::{Feature, has_feature};
use crate::holds::guard::Guard;
use crate::records::numbers::checks::Place;
use crate::records::numbers::{NumberRecord, number_periods, number_records};
use crate::state::rows::{SessionRow, read_required};
use crate::state::tables::sessions;

/// The length of the delay. It is cut to the policy's `max_days`, so that it never postpones the
/// deletion of a number whose end was reported at once.
const DELAY_DAYS: u32 = 7;

/// Returns the minute from which `max_days` counts for the record `phone`, whose number ended in the
/// minute `end`. That is later than `end` if the record itself or its replacement arrived late.
///
/// # Security
/// The record's own arrival counts because a false number between two real ones would otherwise be
/// deleted at once, and would leave the first with an end that has no arrival.
pub(super) fn retention_start(
    store: &dyn ReadStore,
    terms: &RetentionTerms,
    history: &[NumberRecord],
    phone: &NumberRecord,
    end: Minute,
) -> Result<Minute, StoreError> {
    if !has_feature(store, Feature::DelayedNumberDeletion)? {
        return Ok(end);
    }
    let replacement = find_replacement(history, end).unwrap_or(phone);
    let arrived = arrival_time(store, phone)?.max(arrival_time(store, replacement)?);
    let passed = DAY * terms.phone.max.saturating_sub(DELAY_DAYS);
    Ok(end.max(arrived.minus(passed).minute()))
}

/// Returns whether the number of `phone`, which ended in the minute `end`, was replaced by a record
/// that arrived long after its date. Deleting that number counts against a daily budget.
///
/// Records that arrive within a day of each other do not count, so that the budget does not keep the
/// former numbers of an imported history beyond their retention.
pub(super) fn has_backdated_replacement(
    store: &dyn ReadStore,
    history: &[NumberRecord],
    phone: &NumberRecord,
    end: Minute,
) -> Result<bool, StoreError> {
    match find_replacement(history, end) {
        Some(replacement) if has_feature(store, Feature::FirmBudgets)? => {
            let arrived = arrival_time(store, replacement)?;
            Ok(end.end().plus(DAY * DELAY_DAYS) < arrived
                && arrival_time(store, phone)?.plus(DAY) < arrived)
        }
        _ => Ok(false),
    }
}

/// Returns a record of the minute `end`. Only one is read, so that the work stays linear in the
/// history.
fn find_replacement(history: &[NumberRecord], end: Minute) -> Option<&NumberRecord> {
    history
        .get(history.partition_point(|next| next.minute < end))
        .filter(|next| next.minute == end)
}

fn arrival_time(store: &dyn ReadStore, record: &NumberRecord) -> Result<Timestamp, StoreError> {
    let key = record.position.session.to_be_bytes();
    let session: SessionRow = read_required(store, sessions(record.period), &key)?;
    Ok(session.committed_at)
}

/// Returns a subject's phone records that must not be disclosed at the log time `stamp`, because
/// their number ended more than `max_days` ago and no hold or open request keeps them.
pub(crate) fn withheld_numbers(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    stamp: Timestamp,
) -> Result<BTreeSet<Place>, StoreError> {
    let mut places = BTreeSet::new();
    if !has_feature(store, Feature::DelayedNumberDeletion)? {
        return Ok(places);
    }
    let terms = retention_terms(store, stamp)?.ok();
    let Some(terms) = terms.filter(|terms| terms.keeps_numbers_in_use) else {
        return Ok(places);
    };
    let now = deletion_time(store, stamp)?;
    let is_due = |end: Minute| terms.due_at(Category::Phone, end) <= now;
    let mut guard = Guard::new(store, now);
    for phone in number_records(store, &number_periods(store)?, subject)? {
        let place = (phone.period, phone.position);
        if phone.span.end.minute().is_some_and(is_due)
            && let Some(record) = record_at(store, place)?
            && !guard.keeps(&record)?
        {
            places.insert(place);
        }
    }
    Ok(places)
}

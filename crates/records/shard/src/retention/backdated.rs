//! Delays the deletion of a phone number that a backdated record has replaced, and decides whether
//! requests find it meanwhile (docs/explanation/cryptography.md section 16).
//!
//! A new number ends the previous one at the time that its sender states, and is never refused for
//! that. Without the delay, one faulty import could delete every number before an operator notices.
//! After the delay, such deletions also have a daily budget. The arrival of a record is the log
//! time at which its session was opened, which no edge can backdate.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::schedule::DAY;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use super::guard::Guard;
use super::numbers::record_at;
use crate::administration::retention_terms::retention_terms;
use crate::administration::thefts;
use crate::clock_jump::deletion_time;
use crate::compat::{Feature, has_feature};
use crate::records::numbers::{EndedBy, NumberRecord, number_periods, number_records};
use crate::state::rows::{Place, SessionRow, read_required};
use crate::state::tables::sessions;

/// The length of the delay. It is cut to the policy's `max_days`, so that it never postpones the
/// deletion of a number whose end was reported at once.
const DELAY_DAYS: u32 = 7;

/// Returns the minute from which `max_days` counts for the record `phone`, whose number ended in
/// the minute `end`. That is later than `end` if the record itself, its replacement or its ending
/// arrived late.
///
/// # Security
/// The record's own arrival counts because a false number between two real ones would otherwise be
/// deleted at once, and would leave the first with an end that has no arrival.
pub(super) fn retention_start(
    store: &dyn ReadStore,
    terms: &RetentionTerms,
    phone: &NumberRecord,
    end: Minute,
) -> Result<Minute, StoreError> {
    if !has_feature(store, Feature::DelayedNumberDeletion)? {
        return Ok(end);
    }
    let own = arrival_time(store, (phone.period, phone.position))?;
    let arrived = own.max(match phone.ended_by {
        Some(EndedBy::Record(replacement)) => arrival_time(store, replacement)?,
        Some(EndedBy::Elsewhere(arrived) | EndedBy::Backend(arrived)) => arrived,
        None => own,
    });
    let passed = DAY * terms.phone.max.saturating_sub(DELAY_DAYS);
    Ok(end.max(arrived.minus(passed).minute()))
}

/// Returns whether deleting the ended number of `phone` counts against a daily budget. The date
/// that the sender gave for the end makes no difference.
///
/// An end that arrives within a day of its number does not count, so that the budget does not keep
/// the former numbers of an imported history beyond their retention.
pub(super) fn needs_budget(
    store: &dyn ReadStore,
    phone: &NumberRecord,
) -> Result<bool, StoreError> {
    Ok(has_feature(store, Feature::FirmBudgets)? && has_separate_end(store, phone)?)
}

/// Returns whether the end of a number arrived more than a day after its record, and so is not part
/// of an imported history.
fn has_separate_end(store: &dyn ReadStore, phone: &NumberRecord) -> Result<bool, StoreError> {
    let arrived = match phone.ended_by {
        Some(EndedBy::Record(replacement)) => arrival_time(store, replacement)?,
        Some(EndedBy::Elsewhere(arrived) | EndedBy::Backend(arrived)) => arrived,
        None => return Ok(false),
    };
    Ok(arrival_time(store, (phone.period, phone.position))?.plus(DAY) < arrived)
}

fn arrival_time(store: &dyn ReadStore, (period, position): Place) -> Result<Timestamp, StoreError> {
    let key = position.session.to_be_bytes();
    let session: SessionRow = read_required(store, sessions(period), &key)?;
    Ok(session.committed_at)
}

/// Returns, for each record of a subject's history whose number has ended, the minute from which
/// its retention counts. A number that a thief may have replaced stays as long as its replacement.
pub(super) fn trusted_ends(
    store: &dyn ReadStore,
    history: &[NumberRecord],
) -> Result<BTreeMap<Place, Minute>, StoreError> {
    let declared = thefts::declared(store)?;
    let mut ends = BTreeMap::new();
    for phone in history.iter().rev() {
        let end = match phone.ended_by {
            Some(EndedBy::Record(next)) if thefts::is_suspect(store, &declared, next)? => {
                ends.get(&next).copied()
            }
            _ => phone.span.end.minute(),
        };
        ends.extend(end.map(|end| ((phone.period, phone.position), end)));
    }
    Ok(ends)
}

/// Returns a subject's phone records that must not be disclosed at the log time `stamp`, because
/// their number ended more than `max_days` ago and no hold or open request keeps them.
///
/// # Security
/// A number whose end arrived separately is found until its deletion is due. A provider that has
/// read an order could otherwise hide the holder by dating an ending further back than the
/// retention.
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
    let history = number_records(store, &number_periods(store)?, subject)?;
    let ends = trusted_ends(store, &history)?;
    let counts_from_arrival = has_feature(store, Feature::DoubtfulRecords)?;

    // One earlier record counts for its whole span, or a repeated confirmation could hide the
    // holder.
    let mut ended_separately = BTreeSet::new();
    if counts_from_arrival {
        for phone in &history {
            if has_separate_end(store, phone)? {
                ended_separately.insert(phone.span.from);
            }
        }
    }

    for phone in &history {
        let place = (phone.period, phone.position);
        let Some(mut start) = ends.get(&place).copied().filter(|end| is_due(*end)) else {
            continue;
        };
        if ended_separately.contains(&phone.span.from) {
            start = retention_start(store, &terms, phone, start)?;
        }

        if is_due(start)
            && let Some(record) = record_at(store, place)?
            && !guard.keeps(&record)?
        {
            places.insert(place);
        }
    }

    Ok(places)
}

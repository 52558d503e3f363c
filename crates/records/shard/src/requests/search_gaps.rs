//! Finds the gaps of a search, which are the stored records that it could not examine. Reporting
//! them keeps an authority from wrongly concluding that there are no matches.
//!
//! A gap is only as precise as a key period's statistics. It means that some records of that time
//! were not searched, but not necessarily all.

use std::collections::BTreeMap;

use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::search::{GapCause, LATE_HOURS, SearchGap, hour_of};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, RequestId};

use super::searches::windows;
use crate::cases::request_rows::load;
use crate::compat::{Feature, has_feature};
use crate::keys::certificates;
use crate::records::tokens;
use crate::state::rows::{PeriodStatistics, statistics};

/// Returns the time spans with stored records that a search could not examine, ordered by kind of
/// record, cause and time. Returns `None` if the request is unknown or is not a search.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn search_gaps(
    store: &dyn ReadStore,
    id: RequestId,
) -> Result<Option<Vec<SearchGap>>, StoreError> {
    let Some(row) = load(store, &id)?.filter(|row| row.request.purpose == Purpose::Search) else {
        return Ok(None);
    };
    find_gaps(store, &row.request).map(Some)
}

/// Returns whether a request that selects nothing is a search that had to skip stored records. It
/// is then refused for insufficient information, because `no-data` would deny that they exist.
pub(super) fn is_unsearchable(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
) -> Result<bool, StoreError> {
    Ok(request.purpose == Purpose::Search
        && has_feature(store, Feature::UnsearchableRefused)?
        && !find_gaps(store, request)?.is_empty())
}

/// Returns the gaps of a search in this group, which need not be the one that has the request.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn find_gaps(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
) -> Result<Vec<SearchGap>, StoreError> {
    let gaps = gaps_by_period(store, request)?;
    Ok(merge_gaps(gaps.into_values().flatten().collect()))
}

/// Returns the numbers of the key periods in which a search has gaps, in ascending order.
pub(crate) fn skipped_periods(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
) -> Result<Vec<u32>, StoreError> {
    Ok(gaps_by_period(store, request)?.into_keys().collect())
}

fn gaps_by_period(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
) -> Result<BTreeMap<u32, Vec<SearchGap>>, StoreError> {
    let mut gaps = BTreeMap::<_, Vec<_>>::new();
    for (period, stored) in statistics(store)? {
        for category in Category::ALL {
            for (start, end) in windows(&request.scope, category) {
                if let Some(gap) = find_gap(store, request, period, &stored, category, start, end)?
                {
                    gaps.entry(period).or_default().push(gap);
                }
            }
        }
    }
    Ok(gaps)
}

/// Merges the gaps of the same kind and cause, because each key period of each partition has its
/// own, and the letter to the authority should not list hundreds.
pub fn merge_gaps(mut gaps: Vec<SearchGap>) -> Vec<SearchGap> {
    gaps.sort_unstable();
    gaps.dedup_by(|later, earlier| {
        let is_alike = (later.category, later.cause) == (earlier.category, earlier.cause);
        if is_alike {
            earlier.to = earlier.to.max(later.to);
        }
        is_alike
    });
    gaps
}

/// Returns the time span with records that a search could not examine in one key period, for one
/// kind of record and one time window.
fn find_gap(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
    period: u32,
    stored: &PeriodStatistics,
    category: Category,
    window_start: Minute,
    window_end: Minute,
) -> Result<Option<SearchGap>, StoreError> {
    let first = stored.first_minute;
    let end = Minute(stored.last_minute.0.saturating_add(1));

    // A number may still be in use however long ago it was confirmed.
    let (records, from, to) = match category {
        Category::Phone => (stored.phones, first, end.min(window_end)),
        Category::Ip => {
            let addresses = stored.records.saturating_sub(stored.phones);
            (addresses, first.max(window_start), end.min(window_end))
        }
    };
    if records == 0 || from >= to {
        return Ok(None);
    }

    let with_tokens =
        |from, to| tokens::count_between(store, period, tokens::session_bounds(category, from, to));
    let is_out_of_reach = match category {
        Category::Phone => with_tokens(window_start, Minute(u32::MAX))? < records,
        Category::Ip => misses_late_addresses(store, period, window_start, to)?,
    };

    let cause = if certificates::period(store, period)?.erase_by < request.kept_until() {
        GapCause::KeysDue
    } else if with_tokens(Minute(0), Minute(u32::MAX))? < records {
        GapCause::NoTokens
    } else if is_out_of_reach {
        GapCause::OutOfReach
    } else {
        return Ok(None);
    };
    Ok(Some(SearchGap::new(category, cause, from, to)))
}

/// Returns whether a search of the minutes from `from` up to but excluding `to` may miss late
/// addresses in a period that has records of those minutes. A late address is an IP record dated
/// before its session opened.
fn misses_late_addresses(
    store: &dyn ReadStore,
    period: u32,
    from: Minute,
    to: Minute,
) -> Result<bool, StoreError> {
    let listed = |first: Minute, end: Minute| {
        let [start, _] = tokens::late_bounds(first);
        let [end, _] = tokens::late_bounds(end);
        tokens::count_between(store, period, [start, end])
    };
    let reach = Minute(hour_of(from).0.saturating_add(60 * u32::from(LATE_HOURS)));
    if reach < to && listed(reach, to)? > 0 {
        return Ok(true);
    }
    // Without `Feature::LateAddresses`, IP records dated before their session opened were not
    // indexed by their own hour. Records that are older than all sessions may be of that kind.
    let earlier_sessions = tokens::session_bounds(Category::Ip, Minute(0), to);
    Ok(tokens::count_between(store, period, earlier_sessions)? == 0
        && listed(Minute(0), Minute(u32::MAX))? == 0)
}

//! Requests that ended long ago. A follower keeps only their ids, so its state grows with the
//! number of recent requests rather than with the age of the log.
//!
//! ```text
//! the log names a request last
//!   -> 773 days, and up to 28 more   everything that it says of the request is forgotten
//!   -> for ever                      the id stays, and whether the request was answered: 33 bytes
//! ```
//! By then, no vault lets the request be released, and its recipient has had time to fetch the
//! answer. Vaults have deleted it, unless its users have yet to be notified. Later leaves about it
//! are ignored, so logging it again cannot revive it.
//!
//! Forgetting depends only on the leaves and their dates, so members that have folded the same
//! leaves have forgotten the same requests. The one exception is a leaf that was dated ahead, which
//! counts from the time each member folded it.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_types::limits::{CASES_KEPT, DELIVERY_TIME, REQUEST_LIFETIME};
use bailiwick_types::{RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::facts::{SECONDS_PER_DAY, utc_day};

/// How long a request is remembered after the last leaf that names it. This is a whole number of
/// days, so that none of a day's releases is forgotten while a request of that day can still be
/// released.
const REMEMBERED: Duration = REQUEST_LIFETIME
    .saturating_add(DELIVERY_TIME)
    .saturating_add(CASES_KEPT);
/// Forgetting scans all requests, so it is done only once in this many days.
const ROUND_DAYS: u64 = 28;
/// An officer counts as known if one of their answered orders was logged within this time before
/// the new one. Orders are remembered six weeks longer, so an officer who was known when members
/// assessed an emergency is still known when they release it.
pub(crate) const OFFICER_KNOWN: Duration = Duration::from_secs(2 * 365 * SECONDS_PER_DAY);

/// The ids of requests that ended long ago, in ascending order, each with whether it was answered
/// in this log. Cloning takes constant time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndedRequests(Arc<Vec<(RequestId, bool)>>);

impl EndedRequests {
    /// Returns whether the set is empty.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the number of requests in the set.
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns whether the set contains `request`.
    pub fn has(&self, request: RequestId) -> bool {
        self.0.binary_search_by_key(&request, |(id, _)| *id).is_ok()
    }

    /// Iterates over the requests that were answered. Vaults keep some of these for up to ten
    /// years, until their users are notified.
    pub(crate) fn answered_requests(&self) -> impl Iterator<Item = RequestId> {
        self.0
            .iter()
            .filter(|(_, is_answered)| *is_answered)
            .map(|(id, _)| *id)
    }

    /// Adds requests, which must not be in the set yet.
    pub(crate) fn add(&mut self, ended: Vec<(RequestId, bool)>) {
        if !ended.is_empty() {
            let all = Arc::make_mut(&mut self.0);
            all.extend(ended);
            // The stable sort is faster here, because most of the list is already in order.
            all.sort();
        }
    }

    /// Returns the set for the log that continues this one, in which no request has been answered
    /// yet.
    pub(crate) fn for_continued_log(&self) -> Self {
        let ids = self.0.iter().map(|(id, _)| (*id, false));
        Self(Arc::new(ids.collect()))
    }
}

/// Returns the number of the interval that contains `at`, when time is divided into intervals of
/// [`ROUND_DAYS`] days. The follower forgets old requests once in each interval.
fn round_number(at: Timestamp) -> u64 {
    utc_day(at) / ROUND_DAYS
}

/// Returns whether two log times lie in different 28-day intervals, so that the follower must look
/// for old requests to forget.
pub(crate) fn is_next_round(before: Timestamp, now: Timestamp) -> bool {
    round_number(before) < round_number(now)
}

/// Returns whether a request that the log last named at `named_at` is over for good at `now`.
pub(crate) fn is_over_for_good(named_at: Timestamp, now: Timestamp) -> bool {
    let begin = Timestamp::from_seconds(round_number(now) * ROUND_DAYS * SECONDS_PER_DAY);
    named_at < begin.minus(REMEMBERED)
}

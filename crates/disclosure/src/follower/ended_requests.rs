//! Requests that ended long ago. Of these a followed log keeps the ids alone, so that what an approver remembers has the
//! size of what is alive, however old the log is.
//!
//! ```text
//! the log names a request last
//!   -> 773 days, and up to 28 more   everything that it says of the request is forgotten
//!   -> for ever                      the id stays, and whether the request was answered: 33 bytes
//! ```
//! By then no vault lets it be released, its recipient has had the time to fetch the answer, and vaults have deleted it,
//! unless its users are still to be told. Whatever is logged of it later counts for nothing, so that nobody brings it back by
//! logging it again.
//!
//! All of this follows from the leaves and their dates: who has folded the same leaves has forgotten the same. Only where a
//! leaf was dated ahead, which counts from when it is folded, two members may have forgotten different requests.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_types::limits::{CASES_KEPT, DELIVERY_TIME, REQUEST_LIFETIME};
use bailiwick_types::{RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::facts::{SECONDS_PER_DAY, day_of};

/// How long a request is remembered after the log has named it last. These are whole days: no other release of a day is
/// forgotten while a request of that day can still be released.
const REMEMBERED: Duration = REQUEST_LIFETIME
    .saturating_add(DELIVERY_TIME)
    .saturating_add(CASES_KEPT);
/// Who forgets has to look at all requests: that is done once in so many days.
const ROUND_DAYS: u64 = 28;
/// An officer is known by answered orders that were logged at most so long before the next one. These are remembered for
/// six weeks more: an officer whom members knew when they assessed an emergency is still known when they release it.
pub(crate) const OFFICER_KNOWN: Duration = Duration::from_secs(2 * 365 * SECONDS_PER_DAY);

/// The ids of requests that ended long ago, ascending, each with whether it was answered in this very log. A copy costs the
/// same however many there are.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndedRequests(Arc<Vec<(RequestId, bool)>>);

impl EndedRequests {
    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// How many there are.
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether a request is one of them.
    pub fn has(&self, request: RequestId) -> bool {
        self.0.binary_search_by_key(&request, |(id, _)| *id).is_ok()
    }

    /// Those that were answered. Vaults still have some of them: while their users are to be told, for up to ten years.
    pub(crate) fn answered(&self) -> impl Iterator<Item = RequestId> {
        self.0
            .iter()
            .filter(|(_, is_answered)| *is_answered)
            .map(|(id, _)| *id)
    }

    /// Adds requests that are none of them yet.
    pub(crate) fn add(&mut self, ended: Vec<(RequestId, bool)>) {
        if !ended.is_empty() {
            let all = Arc::make_mut(&mut self.0);
            all.extend(ended);
            // Not the unstable sort, which takes no advantage of what is in order.
            all.sort();
        }
    }

    /// The same in the log that goes on from this one, where nothing was answered yet.
    pub(crate) fn continued(&self) -> Self {
        let ids = self.0.iter().map(|(id, _)| (*id, false));
        Self(Arc::new(ids.collect()))
    }
}

/// Which round of [`ROUND_DAYS`] an instant falls into.
fn round(at: Timestamp) -> u64 {
    day_of(at) / ROUND_DAYS
}

/// Whether more requests may be over at a leaf than at the one before, by their log times.
pub(crate) fn is_next_round(before: Timestamp, now: Timestamp) -> bool {
    round(before) < round(now)
}

/// Whether a request that the log named last at one time is over for good at another one, `now`.
pub(crate) fn is_over(named_at: Timestamp, now: Timestamp) -> bool {
    let begin = Timestamp::from_seconds(round(now) * ROUND_DAYS * SECONDS_PER_DAY);
    named_at < begin.minus(REMEMBERED)
}

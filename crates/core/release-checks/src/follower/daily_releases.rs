//! An index of each member's releases by UTC day of log time. Daily budgets are counted from it
//! without scanning the whole log.

use bailiwick_types::RequestId;

use crate::facts::{LoggedRelease, RequestHistory, utc_day};
use crate::follower::shared_map::{SharedMap, get_or_insert_with};
use crate::trust::Seat;

/// A release as the daily budgets count it. Releases are ordered by day and then by log order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct DailyRelease {
    /// The UTC day, in log time, on which the release was logged.
    pub(crate) day: u64,
    /// The index of the release's leaf, or 0 if it was in an earlier log.
    pub(crate) leaf: u64,
    /// The request that was released.
    pub(crate) request: RequestId,
}

impl DailyRelease {
    fn from_release(release: &LoggedRelease) -> Self {
        Self {
            day: utc_day(release.place.logged_at),
            leaf: release.leaf_index(),
            request: release.intent.request,
        }
    }
}

/// A release's contribution to its day's budget.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct BudgetContribution {
    /// The number of its records beyond those in the member's earlier releases of the same request
    /// that day.
    records: u32,
    /// Whether it is the member's first release of the request that day.
    is_first: bool,
}

/// All members' releases.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct DailyReleases {
    all: SharedMap<(Seat, DailyRelease), BudgetContribution>,
}

impl DailyReleases {
    /// Builds the index from the releases of these requests.
    pub(crate) fn from_requests<'a>(requests: impl Iterator<Item = &'a RequestHistory>) -> Self {
        let mut all = Self::default();
        for history in requests {
            let releases = history.releases();
            for (index, release) in releases.iter().enumerate() {
                all.add_release(&releases[..index], release);
            }
        }
        all
    }

    /// Adds a new release. `before` has the earlier releases of the same request.
    pub(crate) fn add_release(&mut self, before: &[LoggedRelease], release: &LoggedRelease) {
        let seat_and_day =
            |release: &LoggedRelease| (release.seat(), utc_day(release.place.logged_at));
        let (seat, day) = seat_and_day(release);
        let earlier_records = before
            .iter()
            .filter(|other| seat_and_day(other) == (seat, day))
            .map(|other| other.intent.count)
            .max();

        // A request's releases in an earlier log share one entry, because they have no leaves in
        // this log.
        let counted = (seat, DailyRelease::from_release(release));
        let added = get_or_insert_with(&mut self.all, counted, BudgetContribution::default);
        added.records += release
            .intent
            .count
            .saturating_sub(earlier_records.unwrap_or(0));
        added.is_first |= earlier_records.is_none();
    }

    /// Forgets all releases of a request.
    pub(crate) fn forget(&mut self, releases: &[LoggedRelease]) {
        for release in releases {
            self.all
                .remove_mut(&(release.seat(), DailyRelease::from_release(release)));
        }
    }

    /// Iterates over a member's releases from `day` on.
    fn releases_since(
        &self,
        seat: Seat,
        day: u64,
    ) -> impl Iterator<Item = (&DailyRelease, &BudgetContribution)> {
        let first = DailyRelease {
            day,
            leaf: 0,
            request: RequestId([0; 32]),
        };
        self.all
            .range((seat, first)..)
            .take_while(move |((release_seat, _), _)| *release_seat == seat)
            .map(|((_, release), added)| (release, added))
    }

    /// Iterates over a member's releases on `day` that were logged before `leaf`.
    fn releases_before_leaf(
        &self,
        seat: Seat,
        day: u64,
        leaf: u64,
    ) -> impl Iterator<Item = (&DailyRelease, &BudgetContribution)> {
        self.releases_since(seat, day)
            .take_while(move |(release, _)| release.day == day && release.leaf < leaf)
    }

    /// Sums the records of a member's releases on `day` before `leaf`, for the requests that
    /// `counts` accepts.
    pub(crate) fn records_before_leaf(
        &self,
        seat: Seat,
        day: u64,
        leaf: u64,
        counts: impl Fn(&RequestId) -> bool,
    ) -> u64 {
        self.releases_before_leaf(seat, day, leaf)
            .filter(|(release, _)| counts(&release.request))
            .map(|(_, added)| u64::from(added.records))
            .sum()
    }

    /// Iterates over the distinct requests that a member released on `day` before `leaf`.
    pub(crate) fn requests_before_leaf(
        &self,
        seat: Seat,
        day: u64,
        leaf: u64,
    ) -> impl Iterator<Item = RequestId> {
        self.releases_before_leaf(seat, day, leaf)
            .filter(|(_, added)| added.is_first)
            .map(|(release, _)| release.request)
    }

    /// Iterates over a member's releases from `day` on, with each request at most once per day.
    pub(crate) fn first_releases_since(
        &self,
        seat: Seat,
        day: u64,
    ) -> impl Iterator<Item = &DailyRelease> {
        self.releases_since(seat, day)
            .filter(|(_, added)| added.is_first)
            .map(|(release, _)| release)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::Signature;
    use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
    use bailiwick_envelope::release::ReleaseIntent;
    use bailiwick_types::{Digest, Role, SelectionId, Slot, Timestamp, codec};

    use super::*;
    use crate::facts::{LogFacts, SECONDS_PER_DAY};

    /// The test's releases, as (day, slot, request, records). On the second day, slot 1 releases
    /// request 3 three times, the last time with more records.
    const RELEASES: [(u64, u8, u8, u32); 7] = [
        (1, 1, 3, 100),
        (2, 1, 3, 10),
        (2, 2, 1, 1000),
        (2, 1, 1, 1),
        (2, 1, 3, 10),
        (2, 1, 3, 15),
        (3, 1, 2, 500),
    ];

    fn request(number: u8) -> RequestId {
        RequestId([number; 32])
    }

    fn seat(slot: u8) -> Seat {
        Seat {
            role: Role::Workflow,
            slot: Slot::new(slot).expect("a slot"),
        }
    }

    /// Returns the facts of a log that contains `RELEASES`.
    fn facts() -> LogFacts {
        let mut facts = LogFacts::default();
        for (index, (day, slot, number, count)) in (1..).zip(RELEASES) {
            let Seat { role, slot } = seat(slot);
            let intent = ReleaseIntent {
                request: request(number),
                selection: SelectionId([1; 32]),
                role,
                slot,
                count,
                recipient: Digest([1; 32]),
                signature: Signature([0; 64]),
            };

            let logged_at = Timestamp::from_seconds(day * SECONDS_PER_DAY + index);
            let content = LeafContent::Release(intent);
            let leaf = OpenedLeaf::new(logged_at, content, &[0; 32], 0);
            facts.fold_leaf(index, &leaf);
        }

        facts
    }

    /// Returns the number of records that slot 1 released on the second day before leaf `before`,
    /// not counting request `except`.
    fn released_records(facts: &LogFacts, except: u8, before: u64) -> u64 {
        let releases = facts.daily_releases();
        releases.records_before_leaf(seat(1), 2, before, |other| *other != request(except))
    }

    #[test]
    fn a_days_releases_are_the_members_own_and_each_request_counts_once() {
        let facts = facts();
        let used = |except, before| released_records(&facts, except, before);
        assert_eq!(used(2, u64::MAX), 16);
        assert_eq!((used(1, u64::MAX), used(3, u64::MAX)), (15, 1));
        assert_eq!((used(2, 4), used(2, 5), used(2, 6)), (10, 11, 11));
        let releases = facts.daily_releases();
        let requests: Vec<_> = releases
            .requests_before_leaf(seat(1), 2, u64::MAX)
            .collect();
        assert_eq!(requests, [request(3), request(1)]);
        let since: Vec<_> = releases
            .first_releases_since(seat(1), 2)
            .map(|release| (release.day, release.leaf))
            .collect();
        assert_eq!(since, [(2, 2), (2, 4), (3, 7)]);
    }

    /// The index by day is not stored, so it must be rebuilt after loading and for a log that
    /// continues this one.
    #[test]
    fn daily_releases_are_rebuilt_after_loading() {
        let facts = facts();
        let bytes = codec::encode_file(&facts).expect("encodes");
        let read: LogFacts = codec::decode_file(&bytes).expect("decodes");
        assert_eq!(read, facts);
        let next = facts.for_continued_log();
        assert_eq!(released_records(&next, 2, 1), 16);
        let bytes = codec::encode_file(&next).expect("encodes");
        assert_eq!(codec::decode_file::<LogFacts>(&bytes).ok(), Some(next));
    }
}

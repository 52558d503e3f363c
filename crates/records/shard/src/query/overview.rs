//! A summary of a shard for operators: its open requests, and how far ahead its keys last. Like
//! [`crate::query`], it only reads one consistent view. Its cost is bounded, so it can run every
//! few seconds.

use std::collections::BTreeMap;

use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RequestState, Role, Threshold, Timestamp};

use crate::period_end;
use crate::requests::OPEN_REQUEST_LIMIT;
use crate::state::rows::{RequestRow, array, read_required};
use crate::state::tables::{OPEN_REQUESTS, REQUESTS};

/// A shard's open requests, and how far ahead its keys last.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ShardOverview {
    /// The number of open requests in each state.
    pub pending: BTreeMap<RequestState, u64>,
    /// Whether a valid certificate covers the present.
    pub covered: bool,
    /// The number of key periods that follow the current one without a gap.
    pub periods_ahead: u64,
    /// The end of the unbroken run of periods from now on, or now itself if no period covers it.
    pub covered_until: Timestamp,
    /// The threshold of each role for records that are sealed now.
    pub thresholds: Option<[(Role, Threshold); 2]>,
}

/// Computes the overview at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn overview(store: &dyn ReadStore, now: Timestamp) -> Result<ShardOverview, StoreError> {
    let mut overview = ShardOverview {
        covered_until: now,
        ..ShardOverview::default()
    };
    for (_, value) in store.scan_prefix(OPEN_REQUESTS, &[], OPEN_REQUEST_LIMIT as usize)? {
        let id: [u8; 32] = array(OPEN_REQUESTS, &value)?;
        let row: RequestRow = read_required(store, REQUESTS, &id)?;
        *overview.pending.entry(row.state_at(now)).or_default() += 1;
    }

    let mut periods = Vec::new();
    for (_, row) in period_end::periods(store)? {
        if row.not_after > now && !row.is_lasting() {
            if row.not_before <= now {
                overview.thresholds = Some(Role::ALL.map(|role| (role, row.threshold(role))));
            }
            periods.push((row.not_before, row.not_after));
        }
    }

    periods.sort_unstable();
    overview.extend_coverage(&periods);
    Ok(overview)
}

impl ShardOverview {
    /// Extends the coverage through `periods`, which are sorted by their start, up to the first
    /// gap.
    fn extend_coverage(&mut self, periods: &[(Timestamp, Timestamp)]) {
        for (begin, end) in periods {
            if *begin > self.covered_until {
                return;
            }
            if *end <= self.covered_until {
                continue;
            }
            if self.covered {
                self.periods_ahead += 1;
            }
            self.covered = true;
            self.covered_until = *end;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn followed(now: u64, periods: &[(u64, u64)]) -> (bool, u64, u64) {
        let mut overview = ShardOverview {
            covered_until: Timestamp(now),
            ..ShardOverview::default()
        };
        let stamps = |(begin, end): &(u64, u64)| (Timestamp(*begin), Timestamp(*end));
        let periods: Vec<_> = periods.iter().map(stamps).collect();
        overview.extend_coverage(&periods);
        let until = overview.covered_until.0;
        (overview.covered, overview.periods_ahead, until)
    }

    #[test]
    fn periods_count_up_to_the_first_gap() {
        let days = [(0, 10), (10, 20), (20, 30), (40, 50)];
        assert_eq!(followed(5, &days), (true, 2, 30));
        assert_eq!(followed(25, &days), (true, 0, 30));
    }

    #[test]
    fn a_gap_at_present_is_not_covered() {
        assert_eq!(followed(5, &[]), (false, 0, 5));
        assert_eq!(followed(5, &[(10, 20), (20, 30)]), (false, 0, 5));
    }

    #[test]
    fn two_certificates_of_the_same_days_count_once() {
        assert_eq!(followed(5, &[(0, 10), (0, 10), (10, 20)]), (true, 1, 20));
    }
}

//! Decides when to purge the Raft log because of its size in bytes. Blocks are large, so a limit on
//! the number of entries alone would keep gigabytes.
//!
//! The log keeps up to `keep_bytes` for a member that is behind. Entries that all members have
//! applied only take up space, and go much sooner.

use std::collections::VecDeque;

/// Samples of a group's log position over time, used to find the index that lies `keep_bytes` back.
pub(crate) struct Retention {
    keep_bytes: u64,
    /// Pairs of an applied index and the total bytes applied up to it, in ascending order.
    samples: VecDeque<(u64, u64)>,
    purge_next: Option<u64>,
}

/// The maximum number of remembered Raft log positions, from which the point to purge up to is
/// chosen. With fewer, slightly more of the log is kept.
const SAMPLES: usize = 256;

impl Retention {
    pub(crate) fn new(keep_bytes: u64) -> Self {
        Self {
            keep_bytes,
            samples: VecDeque::new(),
            purge_next: None,
        }
    }

    /// Records the applied index and byte count. Returns whether to take a snapshot now, and the
    /// index up to which the log may be purged. That index is always covered by the snapshot
    /// requested in the previous call. All members have applied the entries up to `everywhere`.
    pub(crate) fn tick(&mut self, index: u64, bytes: u64, everywhere: u64) -> (bool, Option<u64>) {
        let purge = self.purge_next.take();
        if self
            .samples
            .back()
            .is_none_or(|(_, last)| bytes - last >= self.step())
        {
            self.samples.push_back((index, bytes));
        }

        if self.samples.len() > SAMPLES {
            self.samples.pop_front();
        }

        let mut behind = None;
        while let Some((index, at)) = self.samples.front().copied()
            && (bytes - at > self.keep_bytes || (index <= everywhere && self.samples.len() > 1))
        {
            behind = Some(index);
            self.samples.pop_front();
        }

        self.purge_next = behind.filter(|index| *index > 0);
        (self.purge_next.is_some(), purge)
    }

    /// Defers a purge up to `index` because a member still needs those entries. The next `tick`
    /// returns the index again.
    pub(crate) fn postpone(&mut self, index: u64) {
        self.purge_next = self.purge_next.max(Some(index));
    }

    fn step(&self) -> u64 {
        (self.keep_bytes / 16).max(1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_goes_one_tick_after_its_snapshot_and_not_further_than_asked() {
        let mut retention = Retention::new(100);
        assert_eq!(retention.tick(0, 0, 0), (false, None));
        assert_eq!(retention.tick(5, 90, 0), (false, None));
        assert_eq!(retention.tick(8, 101, 0), (false, None));
        assert_eq!(retention.tick(9, 195, 0), (true, None));
        assert_eq!(retention.tick(9, 195, 0), (false, Some(5)));
        retention.postpone(5);
        assert_eq!(retention.tick(9, 195, 0), (false, Some(5)));
        assert_eq!(retention.tick(9, 195, 0), (false, None));
    }

    #[test]
    fn entries_that_all_members_have_go_before_the_limit_is_reached() {
        let mut retention = Retention::new(1600);
        assert_eq!(retention.tick(10, 0, 10), (false, None));
        assert_eq!(retention.tick(15, 99, 15), (false, None), "too few bytes");
        assert_eq!(retention.tick(20, 100, 9), (false, None), "a member lags");
        assert_eq!(retention.tick(30, 200, 25), (true, None));
        assert_eq!(retention.tick(30, 200, 30), (false, Some(20)));
        assert_eq!(retention.tick(30, 200, 30), (false, None));
    }
}

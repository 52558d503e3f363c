//! Checks this node's clock against the other voters' clocks before it is used for timestamps.
//!
//! The leader stamps every command with its own time. Before its first stamp, and whenever its
//! clock jumps ahead, it asks the group's other voters for their time. If it is ahead of most of
//! them, it uses the time that a majority has reached, and advances that time with its monotonic
//! clock. A single wrong clock therefore neither moves log time ahead nor costs the group its
//! leader.

use std::sync::RwLock;

use bailiwick_locks::{read_lock, write_lock};
use bailiwick_types::Timestamp;
use futures::future::join_all;
use tokio::time::{Duration, Instant};

use crate::host::Host;
use crate::hosted_group::HostedGroup;

/// The clock counts as having jumped if it differs from the expected time by more than this.
/// Followers tolerate twice this difference.
const JUMP: Duration = Duration::from_secs(5);
/// How long to wait before a clock that was found wrong is compared with the others again.
const RECHECK_AFTER: Duration = Duration::from_secs(30);

/// The most recently confirmed time, against which jumps of this node's clock are detected.
#[derive(Default)]
pub(crate) struct ConfirmedClock {
    known: RwLock<Option<ConfirmedTime>>,
    /// Held while the other voters are asked, so that only one proposal asks and the rest wait.
    asking: tokio::sync::Mutex<()>,
}

#[derive(Clone, Copy)]
struct ConfirmedTime {
    time: Timestamp,
    at: Instant,
    /// Whether `time` came from this node's own clock rather than from the other voters.
    is_own: bool,
}

impl ConfirmedClock {
    /// Returns the clock reading `own` if it is plausible, or else the confirmed time plus the time
    /// elapsed since. Returns `None` if the other voters must be asked first.
    fn read(&self, own: Timestamp, at: Instant) -> Option<Timestamp> {
        let known = (*read_lock(&self.known))?;
        let since = at.saturating_duration_since(known.at);
        let expected = known.time.plus(since);
        if expected.since(own) > JUMP {
            // Accept a jump backwards: an earlier time cannot move log time, and the confirmed time
            // may itself have been wrong.
            self.confirm(own, at, true);
        }
        if own.since(expected) > JUMP {
            (!known.is_own && since < RECHECK_AFTER).then_some(expected)
        } else {
            Some(own)
        }
    }

    fn confirm(&self, time: Timestamp, at: Instant, is_own: bool) {
        *write_lock(&self.known) = Some(ConfirmedTime { time, at, is_own });
    }
}

impl Host {
    /// Returns the time with which this node stamps a command for `group`, after asking the other
    /// voters for their clocks if necessary.
    pub(crate) async fn confirmed_now(&self, group: &HostedGroup) -> Timestamp {
        let clock = self.confirmed_clock();
        if let Some(time) = clock.read(self.now(), Instant::now()) {
            return time;
        }

        let _one = clock.asking.lock().await;
        if let Some(time) = clock.read(self.now(), Instant::now()) {
            return time;
        }

        let asked = group
            .voters()
            .into_iter()
            .filter(|voter| *voter != self.node())
            .map(|voter| self.ask_presence(group, voter));
        let others = join_all(asked)
            .await
            .into_iter()
            .flatten()
            .map(|presence| presence.clock)
            .collect();

        let own = self.now();
        let time = majority_time(own, others);
        if time < own {
            tracing::error!(clock = %own, others = %time, "this node's clock is ahead of most others; using their time instead");
        }

        clock.confirm(time, Instant::now(), time == own);
        time
    }
}

/// Returns `own`, unless it is more than `JUMP` ahead of the time that most clocks have reached, in
/// which case it returns that time. Voters that did not answer are ignored, since nothing is
/// committed without a majority anyway.
fn majority_time(own: Timestamp, mut clocks: Vec<Timestamp>) -> Timestamp {
    clocks.push(own);
    clocks.sort_unstable();
    // With two clocks this picks the earlier one, and with three the middle one.
    let middle = clocks[(clocks.len() - 1) / 2];
    if own > middle.plus(JUMP) { middle } else { own }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_counts_that_most_clocks_have_reached() {
        let at = |seconds: u64| Timestamp::from_seconds(1_000_000 + seconds);
        let latest = |own, others: &[u64]| {
            majority_time(at(own), others.iter().map(|other| at(*other)).collect())
        };
        assert_eq!(latest(3600, &[]), at(3600), "nobody to ask");
        assert_eq!(latest(3600, &[0, 2]), at(2));
        assert_eq!(latest(3600, &[3599, 0]), at(3600), "two of three are ahead");
        assert_eq!(latest(3600, &[0]), at(0));
        assert_eq!(latest(3, &[0, 1]), at(3), "small differences are none");
        assert_eq!(
            latest(0, &[3600, 3600]),
            at(0),
            "a right clock is never moved ahead"
        );
    }

    #[test]
    fn after_a_jump_the_time_goes_on_as_before_until_others_are_asked_again() {
        let clock = ConfirmedClock::default();
        let at = |seconds: u64| Timestamp::from_seconds(1_000_000 + seconds);
        let begun = Instant::now();
        let read = |own, after| clock.read(at(own), begun + Duration::from_secs(after));
        assert_eq!(read(0, 0), None);
        clock.confirm(at(0), begun, true);
        assert_eq!(read(11, 10), Some(at(11)));
        assert_eq!(read(3610, 10), None, "a jump");
        clock.confirm(at(0), begun, false);
        assert_eq!(read(3610, 10), Some(at(10)));
        assert_eq!(read(3640, 40), None);
        assert_eq!(read(40, 40), Some(at(40)));
        assert_eq!(read(20, 41), Some(at(20)), "back, at once");
        assert_eq!(read(42, 42), None, "and not ahead again unasked");
    }
}

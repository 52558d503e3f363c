//! Decides how a sweep shares its group with other commands.
//!
//! The group applies commands in order, so a step of the sweep delays the commands behind it. On an
//! idle group, one step follows the other without a pause. While records arrive, the sweep rests
//! between steps for as long as a step took. If so many arrive that one step does not keep up, it
//! proposes several at once.

use std::time::Duration;

use bailiwick_types::limits::BLOCK_RECORDS;

/// The sweep examines this many records for each one that arrives, so that a backlog shrinks.
const LEAD: u64 = 2;
/// The maximum number of steps that are proposed at once. Together they take a fraction of a
/// second.
const MAX_STEPS: u32 = 16;
/// The longest rest. A step that takes longer was mostly waiting for other commands.
const MAX_REST: Duration = Duration::from_millis(10);

/// The rate at which records arrive during a sweep.
#[derive(Default)]
pub(super) struct Pace {
    /// The number of records in the group after the previous steps.
    records: Option<u64>,
    /// The number of records that arrived between the last two calls of [`Pace::note`].
    arrived: u64,
}

impl Pace {
    /// Returns the number of steps to propose at once. Each examines as many records as a full
    /// block has.
    pub(super) fn steps(&self) -> u32 {
        let steps = 1 + LEAD * self.arrived / BLOCK_RECORDS as u64;
        u32::try_from(steps).map_or(MAX_STEPS, |steps| steps.min(MAX_STEPS))
    }

    /// Records that the last steps deleted `deleted` records in the time `took`, and left `records`
    /// in the group. Returns how long to rest.
    pub(super) fn note(&mut self, records: u64, deleted: u64, took: Duration) -> Duration {
        let before = self.records.replace(records);
        self.arrived = before.map_or(0, |before| (records + deleted).saturating_sub(before));
        if self.arrived == 0 {
            Duration::ZERO
        } else {
            took.min(MAX_REST)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TOOK: Duration = Duration::from_millis(4);

    /// Returns the rest and the next number of steps, after `arrived` records came in during a
    /// step.
    fn after(arrived: u64) -> (Duration, u32) {
        let mut pace = Pace::default();
        pace.note(1_000_000, 4096, TOOK);
        let rest = pace.note(1_000_000 - 4096 + arrived, 4096, TOOK);
        (rest, pace.steps())
    }

    #[test]
    fn a_sweep_rests_only_while_records_arrive() {
        assert_eq!(after(0), (Duration::ZERO, 1));
        assert_eq!(after(1), (TOOK, 1));
    }

    #[test]
    fn a_sweep_examines_more_records_than_arrive() {
        for arrived in [2000, 4096, 10_000, 32_000] {
            let (_, steps) = after(arrived);
            assert!(u64::from(steps) * 4096 >= 2 * arrived, "{arrived}");
        }
        assert_eq!(after(1 << 40).1, MAX_STEPS);
    }
}

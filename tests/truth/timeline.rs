//! The stages of one world's run. The cluster's clock jumps to the start of each, so the model
//! knows in advance when everything is stored.

use crate::time::{DAY, HOUR, MINUTE, Time, Window, quarter};

/// The time that any stage may take.
const LONGEST_STAGE: i64 = 30 * MINUTE;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    /// The backend sends most of the past, holds are placed, and later pseudonym keys are made.
    #[default]
    History,
    /// Two days later the backend sends the rest, and some users delete their accounts.
    Present,
    /// Most orders have been issued, and a few are answered. The backend sends some records only
    /// now.
    Late,
    /// In some worlds, days have passed. A thief uses the backend's certificate, and the operators
    /// declare that.
    Theft,
    /// The clerks enter the orders. Some of these were issued after the theft.
    Orders,
}

impl Stage {
    /// Returns when the stage runs, in a world whose present begins at `now`. A session of the edge
    /// lasts an hour, so no session belongs to two stages.
    pub(crate) fn window(self, now: Time, pause: i64) -> Window {
        let from = now
            + match self {
                Self::History => -2 * DAY,
                Self::Present => 0,
                Self::Late => 3 * HOUR,
                Self::Theft => pause + 6 * HOUR,
                Self::Orders => pause + 9 * HOUR,
            };
        Window {
            from,
            to: from + LONGEST_STAGE,
        }
    }
}

/// Returns the days that pass before [`Stage::Theft`], at whose start a mistaken retraction is
/// undone.
pub(crate) fn pause(seed: u64) -> i64 {
    match seed % 5 {
        2 | 3 => 8 * DAY,
        4 => 6 * DAY,
        _ => 0,
    }
}

/// Returns the start of a world's present, at 10:00. The last stage is yesterday, or earlier if the
/// pause would then divide the orders between two reports. All stages are in the real past, and
/// none has a midnight, at which the budgets would begin again.
pub(crate) fn present(real_time: Time, pause: i64) -> Time {
    let mut present = real_time - real_time % DAY - DAY + 10 * HOUR - pause;
    while quarter(present) != quarter(present + pause) {
        present -= DAY;
    }
    present
}

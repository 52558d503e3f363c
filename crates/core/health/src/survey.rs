//! The facts about a jurisdiction that are not in its leader's observation. `bailiwick status` and
//! the leader each collect them.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_envelope::closing::PeriodEnd;
use bailiwick_envelope::theft::{DeclaredTheft, Theft};
use bailiwick_types::Timestamp;

use crate::observation::Committee;
use crate::staffing::Staffing;

/// How long the vaults may take to close a key period that is due. They usually need seconds.
const CLOSING_TIME: Duration = Duration::from_mins(10);

/// The facts that take further calls, a trust file or a bundle. The default has no obstacle.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Survey {
    /// Whether one of the jurisdiction's groups has no leader.
    pub lacks_leader: bool,
    /// Whether the policy accepts only the authorities in an approver's register.
    pub needs_register: bool,
    /// Whether the roster lists a stolen edge that a group has not declared.
    pub has_undeclared_theft: bool,
    /// The earliest time at which keys were due that the vaults have still not closed.
    pub unclosed_since: Option<Timestamp>,
    /// The committees of the newest key certificate, which may differ from those in office.
    pub certified: Vec<Committee>,
    /// The reviewers for each key certificate whose keys still exist, oldest first.
    pub staffing: Vec<Staffing>,
}

impl Survey {
    /// Adds the facts about stored records. `staffing` may name certificates whose keys are gone.
    pub fn add_records(&mut self, periods: &[PeriodEnd], staffing: Vec<Staffing>, now: Timestamp) {
        let kept: BTreeSet<_> = periods
            .iter()
            .filter(|period| keeps_records(period, now))
            .map(|period| period.certificate)
            .collect();

        self.staffing = staffing;
        self.staffing
            .retain(|staff| kept.contains(&staff.certificate));
        self.unclosed_since = unclosed_since(periods, now);
    }
}

/// Returns whether a group has declared the theft of an edge that the provider's roster lists.
pub fn is_declared(listed: &Theft, declared: &[DeclaredTheft]) -> bool {
    declared
        .iter()
        .any(|known| known.theft.covers(&listed.name, None, listed.since))
}

/// Returns the earliest `erase_by` of the key periods that the vaults should have closed by now. A
/// request selects the records of such a period, but approvers release none of that request's
/// records until a closing says that it keeps the keys.
fn unclosed_since(periods: &[PeriodEnd], now: Timestamp) -> Option<Timestamp> {
    periods
        .iter()
        .filter(|period| period.closed.is_none() && period.shredded.is_none())
        .map(|period| period.erase_by)
        .filter(|due| now.since(*due) > CLOSING_TIME)
        .min()
}

/// Returns whether a key period's records must still open, because they have not expired or are
/// held.
fn keeps_records(period: &PeriodEnd, now: Timestamp) -> bool {
    period.shredded.is_none()
        && match &period.closed {
            Some(closed) => !closed.holds.is_empty() || closed.others > 0,
            None => now < period.erase_by,
        }
}

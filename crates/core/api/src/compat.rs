//! Stores facts in released messages that have no field for them, and reads them back.
//!
//! - A request's steps are the sentences in `waits_for`.
//! - A damaged or leaving replica reports that it has applied nothing.
//! - A service's warnings are the lines of `degraded` that begin with [`WARNING`].

use bailiwick_envelope::case::{Correction, PendingStep};

use crate::cluster::{GroupStatus, ReplicaStatus};
use crate::desk::RequestDetail;
#[cfg(feature = "full")]
use crate::desk::TaskKind;
#[cfg(feature = "full")]
use crate::moment::Moment;
use crate::queue::QueueEntry;

/// The start of a line in a service's report that is no fault of that service.
pub const WARNING: &str = "warning: ";
/// The warning of a desk that makes no backup.
pub const NO_DESK_BACKUP: &str = "its cases have no backup";
/// The warning of an approver that knows no authority. It follows a jurisdiction's code and a
/// colon.
pub const EMPTY_REGISTER: &str = "its register has no active authority";

/// The words of a correction that only the provider's own findings can supply.
const FINDINGS: &str = "the clerk to enter the order again with complete findings";

/// Returns the value of a message's field `waits_for` for these steps.
pub fn waits_for(steps: &[PendingStep]) -> Vec<String> {
    steps.iter().map(ToString::to_string).collect()
}

fn steps(waits_for: &[String]) -> Vec<PendingStep> {
    let order = Correction::Order.to_string();
    waits_for
        .iter()
        .filter_map(|line| PendingStep::from_words(&line.replace(FINDINGS, &order)))
        .collect()
}

impl QueueEntry {
    /// Returns the steps that the request is waiting for, as far as this release knows them.
    pub fn steps(&self) -> Vec<PendingStep> {
        steps(&self.waits_for)
    }
}

impl RequestDetail {
    /// Returns the steps that the request is waiting for, as far as this release knows them.
    pub fn steps(&self) -> Vec<PendingStep> {
        steps(&self.waits_for)
    }

    /// Replaces the steps that the request is waiting for.
    pub fn set_steps(&mut self, steps: &[PendingStep]) {
        self.waits_for = waits_for(steps);
    }

    /// Makes `waits_for` ask the clerk for findings, and not the authority for a correction. The
    /// request's [steps](Self::steps) stay the same.
    pub fn ask_for_findings(&mut self) {
        for line in &mut self.waits_for {
            if let Some(PendingStep::Correction(Correction::Order, _)) =
                PendingStep::from_words(line)
            {
                *line = line.replace(&Correction::Order.to_string(), FINDINGS);
            }
        }
    }
}

#[cfg(feature = "full")]
impl TaskKind {
    /// Works like [`Self::for_step`], for one line of a request's `waits_for`.
    pub fn awaited(waits_for: &str) -> Option<(Self, Option<Moment>)> {
        Self::for_step(steps(&[waits_for.to_owned()]).first()?)
    }
}

impl From<ReplicaStatus> for GroupStatus {
    fn from(replica: ReplicaStatus) -> Self {
        Self {
            applied: replica.dependable_entry().unwrap_or(0),
            ..replica.group
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::GroupId;

    use super::*;
    use crate::cluster::ReplicaCondition;

    #[test]
    fn a_wait_for_findings_is_still_a_correction() {
        let by = bailiwick_types::Timestamp(1_800_000_000_000_000);
        let line = format!("{FINDINGS} by {by}");
        assert_eq!(
            steps(&[line]),
            [PendingStep::Correction(Correction::Order, by)]
        );
    }

    #[test]
    fn no_release_counts_on_a_damaged_or_leaving_replica() {
        let group = GroupStatus {
            id: GroupId(1),
            shard: None,
            leader: None,
            term: 2,
            last_log: 9,
            applied: 7,
            voters: Vec::new(),
            records: 0,
            leaves: 0,
            frozen: false,
        };

        for (condition, dependable) in [
            (ReplicaCondition::Sound, Some(7)),
            (ReplicaCondition::Damaged, None),
            (ReplicaCondition::Leaving, None),
        ] {
            let replica = ReplicaStatus::new(group.clone(), condition);
            assert_eq!(replica.dependable_entry(), dependable);
            let released = GroupStatus::from(replica);
            assert_eq!(released.applied, dependable.unwrap_or(0));
        }
    }
}

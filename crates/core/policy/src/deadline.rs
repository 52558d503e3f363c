//! Computes the deadlines of a request. They run from the log time at which it was received. The
//! exception is the enforcing authority's window, which runs from the notification if the provider
//! sends that. [`crate::arrival`] shortens them for an order that arrived earlier.
//!
//! An emergency shortens the deadline for the decision and does not wait for the enforcing
//! authority. It never lowers a quorum.

use std::time::Duration;

use bailiwick_envelope::assessment::CaseTerms;
use bailiwick_types::Timestamp;

use crate::law::{CategoryTerms, Intake};
use crate::vocabulary::Priority;

/// Converts hours to a `Duration`. Parsing a policy limits its periods to ten years.
pub(crate) fn hours(count: u32) -> Duration {
    Duration::from_secs(u64::from(count) * 3600)
}

/// The deadlines of one request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Deadlines {
    /// The time allowed for correcting an incomplete request after it is sent back. It lapses after
    /// that.
    pub correct_within: Duration,
    /// When the decision is due.
    pub decide_by: Timestamp,
    /// How long the request waits for the enforcing authority after that authority is notified.
    pub window: Option<Duration>,
    /// In an emergency, how long the enforcing authority may still object after it is notified.
    pub objection: Option<Duration>,
    /// When an emergency order is recalled if it still has not been validated.
    pub validate_by: Option<Timestamp>,
    /// When the order expires. The request lapses then, unless it has been disclosed.
    pub expires_at: Timestamp,
}

/// The error for an emergency order if the policy allows no emergencies for its category of data.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the policy has no emergency path for this category of data")]
pub struct NoEmergencyError;

impl Deadlines {
    /// Computes the deadlines of a request that was received at `received_at`. `validated` says
    /// whether a competent authority has already issued or validated the order.
    ///
    /// # Errors
    /// Returns [`NoEmergencyError`] for an emergency if `terms` allows none.
    pub fn new(
        intake: &Intake,
        terms: &CategoryTerms,
        priority: Priority,
        validated: bool,
        received_at: Timestamp,
        expires_at: Timestamp,
    ) -> Result<Self, NoEmergencyError> {
        let emergency = priority == Priority::Emergency;
        let due = if emergency {
            terms.emergency_hours.ok_or(NoEmergencyError)?
        } else {
            terms.deadline_hours
        };

        let notify = terms.notify;
        let later = terms
            .validate_within_hours
            .filter(|_| emergency && !validated);

        Ok(Self {
            correct_within: hours(intake.correct_within_hours),
            decide_by: received_at.plus(hours(due)),
            window: notify.filter(|_| !emergency).map(|n| hours(n.window_hours)),
            objection: notify
                .filter(|_| emergency)
                .map(|n| hours(n.objection_hours)),
            validate_by: later.map(|within| received_at.plus(hours(within))),
            expires_at,
        })
    }

    /// Converts the deadlines to the `CaseTerms` that an approver reports to the shard, in seconds
    /// relative to `received_at`. `panel` is the rights panel's quorum in the approver's own
    /// policy.
    pub fn terms(&self, received_at: Timestamp, panel: u8) -> CaseTerms {
        let seconds = |duration: Duration| u32::try_from(duration.as_secs()).unwrap_or(u32::MAX);
        let optional = |duration: Option<Duration>| duration.map_or(0, seconds);
        let after = |at: Timestamp| seconds(at.since(received_at));
        CaseTerms {
            panel,
            decide_within_s: after(self.decide_by),
            correct_within_s: seconds(self.correct_within),
            window_s: optional(self.window),
            objection_s: optional(self.objection),
            validate_within_s: self.validate_by.map_or(0, after),
        }
    }
}

//! Counts a request's deadlines from the arrival of its order.
//!
//! The audit log shows only when a request was entered. Intake states the arrival in the order's
//! encrypted findings, and each approver shortens the terms that it reports to the vaults by the
//! difference.
//!
//! # Security
//! Nobody can verify the arrival, and an earlier one shortens the wait for the enforcing authority.
//! Rule R03 therefore puts it before the reviewers, and the wait lasts at least [`SHORTEST_WAIT`]
//! in log time. An objection still counts for the whole window from the entry, so it refuses the
//! request or recalls its disclosure. No other period of an authority depends on the arrival.

use std::time::Duration;

use bailiwick_envelope::assessment::CaseTerms;
use bailiwick_types::Timestamp;

use crate::case::CaseFacts;
use crate::deadline::hours;
use crate::law::{Notify, PERIOD_HOURS};
use crate::vocabulary::Party;

/// The time after a request's entry for which it waits for the enforcing authority, however early
/// the order arrived. A policy's `window_hours` applies instead if it is shorter.
pub const SHORTEST_WAIT: Duration = Duration::from_hours(24);

/// The time between an order's arrival and the entry of its request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EntryDelay(Duration);

impl EntryDelay {
    /// Computes the delay of a request that was logged at `entered_at`. It is zero if intake states
    /// no arrival. An order cannot arrive before it is issued, or after it is entered.
    pub fn of(case: &CaseFacts, entered_at: Timestamp) -> Self {
        let delay = case.arrived_at.map_or(Duration::ZERO, |arrived_at| {
            entered_at.since(arrived_at.max(case.order.issued_at))
        });
        Self(Duration::from_secs(delay.as_secs()).min(hours(PERIOD_HOURS)))
    }

    /// Returns the arrival that counts for a request that was logged at `entered_at`.
    pub fn arrival(self, entered_at: Timestamp) -> Timestamp {
        entered_at.minus(self.0)
    }

    /// Returns how long a request waits for the enforcing authority. The time runs from the entry
    /// if the issuing authority notifies, and in full from the notification if the provider does.
    pub fn wait(self, notify: Notify) -> Duration {
        let window = hours(notify.window_hours);
        match notify.by {
            Party::Provider => window,
            Party::IssuingAuthority => {
                let whole_minutes = Duration::from_secs(self.0.as_secs() / 60 * 60);
                window
                    .saturating_sub(whole_minutes)
                    .max(SHORTEST_WAIT.min(window))
            }
        }
    }

    /// Shortens `terms`, which count from the request's entry, so that the decision and the wait
    /// for the enforcing authority count from the order's arrival.
    pub fn shorten(self, terms: CaseTerms, notify: Option<Notify>) -> CaseTerms {
        // Every period is at most ten years, which is less than 2^31 seconds.
        let seconds = |duration: Duration| u32::try_from(duration.as_secs()).unwrap_or(u32::MAX);
        let waited_for = notify.filter(|_| terms.window_s > 0);
        let window_s = waited_for.map_or(0, |notify| seconds(self.wait(notify)));

        CaseTerms {
            // The value 0 would mean that there is no deadline.
            decide_within_s: terms.decide_within_s.wrapping_sub(seconds(self.0)).max(1),
            window_s,
            // The vaults reject an objection once both the wait and this period are over.
            objection_s: if window_s < terms.window_s {
                terms.window_s
            } else {
                terms.objection_s
            },
            ..terms
        }
    }
}

/// Returns how long a request was overdue when it was entered, or `None` if it was not.
pub fn overdue_at_entry(terms: &CaseTerms) -> Option<Duration> {
    let seconds = terms.decide_within_s.cast_signed();
    (seconds < 0).then(|| Duration::from_secs(seconds.unsigned_abs().into()))
}

/// Returns by how much the stated arrival shortens the wait for the enforcing authority, if it
/// does.
pub fn wait_shortened_by(terms: &CaseTerms) -> Option<Duration> {
    let seconds = terms.objection_s.saturating_sub(terms.window_s);
    (terms.window_s > 0 && seconds > 0).then(|| Duration::from_secs(seconds.into()))
}

/// Returns whether the wait for the enforcing authority outlasts the deadline only because it may
/// not be shorter than [`SHORTEST_WAIT`]. The late entry is then the cause of the missed deadline.
pub fn is_wait_prolonged(terms: &CaseTerms) -> bool {
    u64::from(terms.window_s) <= SHORTEST_WAIT.as_secs()
        && terms.decide_within_s.cast_signed() < terms.window_s.cast_signed()
}

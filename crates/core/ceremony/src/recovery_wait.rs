//! The wait before a machine consents to a recovery or follows it. Each machine times it on its own
//! clock, from its first sight of the request or of the new key's bundle, and raises an alert
//! meanwhile.

use bailiwick_types::Timestamp;
use serde::{Deserialize, Serialize};

use crate::bundle::Bundle;
use crate::error::CeremonyError;
use crate::roster::organisation_code;
use crate::succession::Terms;
use crate::validity::days;

/// How many days a machine waits, so that people can notice a recovery by an impostor. It leaves
/// three weeks of the lost authority's last [revocation list](crate::LIST_DAYS) for the other
/// steps.
pub const RECOVERY_DAYS: u64 = 7;

/// A machine's own record of when it first saw a recovery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wait {
    pub(crate) since: Timestamp,
    pub(crate) terms: Terms,
}

impl Wait {
    /// Returns whether this record counts for a succession. A record from the future does not,
    /// because a fast clock would otherwise block the recovery.
    pub(crate) fn counts_for(&self, terms: &Terms, now: Timestamp) -> bool {
        self.terms == *terms && self.since <= now
    }

    /// Returns the time from which the machine may consent, and follows the new key.
    pub fn ends(&self) -> Timestamp {
        self.since.plus(days(RECOVERY_DAYS))
    }

    /// Returns a line for the health report of a machine with this accepted bundle. The alert lasts
    /// for as long as the recovery can still take effect, because the wait counts for that long.
    pub fn alert(&self, accepted: &Bundle) -> Option<String> {
        let Terms { from, to, .. } = self.terms;
        let rosters = accepted.rosters().both();
        let roster = rosters
            .into_iter()
            .find(|roster| roster.replaceable_signers().contains(&from))?;
        if roster.signers().contains(&to) {
            return None;
        }

        let objection = roster.objection_to(&self.terms);
        Some(format!(
            "a recovery of {} is under way, and this machine follows the new key {} from {} on{}",
            roster.organisation,
            organisation_code(to),
            self.ends(),
            objection.map_or_else(String::new, |objection| format!("; {objection}"))
        ))
    }
}

impl Bundle {
    /// Checks that a machine has waited for each recovery that this bundle has, and the `accepted`
    /// one lacks. It adds the waits that begin now to `waits`, which the caller must save.
    ///
    /// # Security
    /// Call this only after [`Bundle::check_replaces`] has passed, so that no stranger can start a
    /// wait.
    ///
    /// # Errors
    /// Fails with the time at which the last wait ends.
    pub fn check_waits(
        &self,
        accepted: &Self,
        waits: &mut Vec<Wait>,
        now: Timestamp,
    ) -> Result<(), CeremonyError> {
        let new = self
            .own
            .successions_after(&accepted.own)
            .iter()
            .chain(self.peer.successions_after(&accepted.peer));

        let mut ends = now;
        for terms in new
            .filter(|succession| succession.is_recovery())
            .map(|succession| succession.terms)
        {
            let earliest = waits
                .iter()
                .filter(|wait| wait.counts_for(&terms, now))
                .min_by_key(|wait| wait.since)
                .copied();
            let wait = earliest.unwrap_or(Wait { since: now, terms });
            if earliest.is_none() {
                waits.push(wait);
            }

            ends = ends.max(wait.ends());
        }

        if now < ends {
            return Err(CeremonyError::TooEarly(ends));
        }

        Ok(())
    }
}

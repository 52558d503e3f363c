//! The sealed partials of a release that is on its way to the recipient. A leader may fail and lose
//! the partials, so they may be sent again hours later. They are checked each time just before they
//! are sent.
//!
//! The checks that come before any partial is made are in [`crate::checks`].

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::release::{ReleaseIntent, SealedPartial};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_types::limits::SPOOL_LIFETIME;
use bailiwick_types::{HoldId, KeyId, Timestamp};

use crate::checks::{FrozenRefusal, PolicyPassed, ReleaseLoggedRefusal, check_alive};
use crate::follower::LogFollower;

/// The facts that a release relies on and that can change while its partials wait.
#[derive(Debug)]
pub(crate) struct ReleasePremises {
    pub(crate) request: DisclosureRequest,
    pub(crate) policy: PolicyPassed,
    pub(crate) intent: ReleaseIntent,
    /// The intent's leaf.
    pub(crate) leaf_index: u64,
    /// When the keys of each period involved are due for erasure.
    pub(crate) ends: BTreeMap<KeyId, Timestamp>,
    /// The periods whose keys were used. The other periods' values came from capsules.
    pub(crate) opened: BTreeSet<KeyId>,
    /// The holds whose capsules were used, each with the period of the records.
    pub(crate) capsules: BTreeSet<(HoldId, KeyId)>,
    pub(crate) sealed_at: Timestamp,
}

/// The sealed partials of a release. Only [`SealedRelease::partials`] hands them out.
#[derive(Debug)]
pub struct SealedRelease {
    premises: ReleasePremises,
    partials: Vec<SealedPartial>,
}

impl SealedRelease {
    pub(crate) fn new(premises: ReleasePremises, partials: Vec<SealedPartial>) -> Self {
        Self { premises, partials }
    }

    /// Returns the partials if they may be sent now. The request must be live, the jurisdiction
    /// must not be frozen, and the keys used must not be destroyed. Any holds whose capsules were
    /// used must still be active, and the rules' inputs must be unchanged.
    ///
    /// # Errors
    /// Returns [`ReleaseLoggedRefusal::Outdated`] if everything must be checked again, because the
    /// case, a key or a hold has changed or the partials are older than [`SPOOL_LIFETIME`]. Other
    /// refusals give the reason that the release is forbidden.
    pub fn partials(
        &self,
        follower: &LogFollower,
        now: Timestamp,
    ) -> Result<&[SealedPartial], ReleaseLoggedRefusal> {
        // A follower that is catching up after a fork cannot tell whether the log forbids the
        // release.
        if follower.is_catching_up() {
            return Err(ReleaseLoggedRefusal::Checkpoint);
        }

        let premises = &self.premises;
        let facts = follower.facts();
        let lifecycle = follower.key_lifecycle();
        let history = facts
            .request(premises.intent.request)
            .filter(|history| {
                history.releases().iter().any(|release| {
                    (release.place.index, release.intent) == (premises.leaf_index, premises.intent)
                })
            })
            .ok_or(ReleaseLoggedRefusal::Outdated)?;
        check_alive(&premises.request, history, follower, now)?;

        if let Some(freeze) = facts.freeze() {
            let index = freeze.place.index;
            return Err(FrozenRefusal::Frozen { index }.into());
        }

        let is_destroyed = premises
            .opened
            .iter()
            .any(|kid| lifecycle.erased_at(*kid).is_some());
        let has_ended = premises
            .capsules
            .iter()
            .map(|(hold, _)| *hold)
            .any(|hold| !lifecycle.is_hold_active(hold, now));

        let is_current = !self.is_old(now) && premises.policy.is_current(follower, now);
        if is_destroyed || has_ended || !is_current {
            return Err(ReleaseLoggedRefusal::Outdated);
        }

        let kept_periods = lifecycle.kept_periods(now);
        let is_overdue =
            |(kid, end): (&KeyId, &Timestamp)| *end <= now && !kept_periods.contains(kid);
        if premises.ends.iter().any(is_overdue) {
            Err(ReleaseLoggedRefusal::EraseBy)
        } else {
            Ok(&self.partials)
        }
    }

    /// Returns the number of partials.
    pub(crate) fn partial_count(&self) -> usize {
        self.partials.len()
    }

    /// Returns the intent that was logged before the partials were made.
    pub fn intent(&self) -> &ReleaseIntent {
        &self.premises.intent
    }

    /// Returns whether the partials have expired, because the request has expired or they are older
    /// than a vault would keep them for the recipient.
    pub fn is_over(&self, now: Timestamp) -> bool {
        self.premises.request.not_after <= now || self.is_old(now)
    }

    fn is_old(&self, now: Timestamp) -> bool {
        now.since(self.premises.sealed_at) > SPOOL_LIFETIME
    }

    /// Returns whether a period's keys were used to make the partials.
    pub fn uses_period_key(&self, kid: KeyId) -> bool {
        self.premises.opened.contains(&kid)
    }

    /// Returns whether a hold's capsules for a period were used to make the partials.
    pub fn uses_capsules(&self, hold_and_period: (HoldId, KeyId)) -> bool {
        self.premises.capsules.contains(&hold_and_period)
    }
}

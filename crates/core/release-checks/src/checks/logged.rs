//! Step 9 of a release: the member's release leaf must be under a cosigned checkpoint, and there
//! must still be no recall or freeze. This is the only cosigned checkpoint that a release needs,
//! and it covers every leaf that the earlier checks relied on.

use std::collections::BTreeMap;

use bailiwick_types::{RequestId, Timestamp};

use crate::checks::checkpoint::{CosignedCheckpoint, FoldedCheckpoint};
use crate::checks::freeze::{FrozenRefusal, NotFrozen};
use crate::checks::policy::{
    BudgetInputs, PolicyRefusal, budget_day, check_budget, check_budget_of_day,
};
use crate::checks::request::{RequestRefusal, check_alive};
use crate::facts::{LoggedRelease, utc_day};
use crate::follower::LogFollower;
use crate::release::ApprovableRelease;
use crate::trust::JurisdictionTrust;

/// Proof that the request, its selection, its approvals and then the member's own release are under
/// one cosigned checkpoint, and that nothing since forbids the release. Only
/// [`ReleaseLogged::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct ReleaseLogged {
    request: RequestId,
    leaf_index: u64,
}

/// The reason that a logged release is not carried out.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReleaseLoggedRefusal {
    /// The checkpoint belongs to another log, is smaller than the tree of the earlier checks, or
    /// was cosigned too long ago.
    #[error("the checkpoint belongs to another log, is older than the checks, or is stale")]
    Checkpoint,
    /// The approver checked the request against a state of the audit log that is not in its
    /// follower's history, or that the follower no longer remembers. The request must be checked
    /// again.
    #[error("the checks were made with a log of {size} leaves that this member does not know")]
    OtherHistory {
        /// The size of that tree.
        size: u64,
    },
    /// The log has new facts about the case or an authority since the rules were evaluated, or a
    /// deadline has passed. The checks must be made again.
    #[error("the case has changed since it was checked")]
    Outdated,
    /// The member's intent is not logged between the quorum's completion and the checkpoint.
    #[error("this member's release is not logged between leaf {from} and leaf {to}")]
    NotLogged {
        /// The size of the audit log when the last necessary approval was logged.
        from: u64,
        /// The checkpoint's size.
        to: u64,
    },
    /// The member's slot has logged a release of this request with a different recipient or
    /// selection.
    #[error("leaf {index} releases this request to another recipient or for another selection")]
    OtherRelease {
        /// The other release's leaf.
        index: u64,
    },
    /// The request was recalled, refused or has expired meanwhile.
    #[error("the request was recalled or refused, or has expired")]
    Request(#[from] RequestRefusal),
    /// The jurisdiction was frozen meanwhile.
    #[error("the jurisdiction has been frozen")]
    Frozen(#[from] FrozenRefusal),
    /// The budget was used up meanwhile.
    #[error("the budget has been used up")]
    Budget(#[from] PolicyRefusal),
    /// A key involved has become due for erasure, and no logged hold or request keeps it.
    #[error("one of the keys is due for destruction")]
    EraseBy,
}

impl ReleaseLogged {
    /// Finds the member's release leaf under a cosigned checkpoint, and checks again for everything
    /// that can forbid the release. The follower has recomputed both this tree and that of the
    /// earlier checks, so the one contains the other.
    ///
    /// # Errors
    /// [`ReleaseLoggedRefusal`] names the first check that fails.
    pub fn verify(
        approvable: &ApprovableRelease,
        checkpoint: &CosignedCheckpoint,
        follower: &LogFollower,
        trust: &JurisdictionTrust,
        now: Timestamp,
    ) -> Result<Self, ReleaseLoggedRefusal> {
        let before = approvable.checkpoint();
        let reference = checkpoint.reference();
        if reference.jurisdiction != before.jurisdiction
            || trust.jurisdiction() != before.jurisdiction
            || follower.origin() != trust.origin()
            || reference.size < before.size
            || !checkpoint.is_fresh(now)
        {
            return Err(ReleaseLoggedRefusal::Checkpoint);
        }

        if follower.root_at(before.size) != Some(before.root) {
            let size = before.size;
            return Err(ReleaseLoggedRefusal::OtherHistory { size });
        }

        let from = approvable.quorum().complete_at();
        let to = reference.size;
        let missing = ReleaseLoggedRefusal::NotLogged { from, to };
        let request = approvable.request();
        let history = follower
            .facts()
            .request(request.id())
            .ok_or(missing.clone())?;
        let own_releases: Vec<&LoggedRelease> = history.releases_of(approvable.seat()).collect();

        let intent = approvable.intent();
        if let Some(other) = own_releases.iter().find(|release| {
            release.intent.recipient != intent.recipient
                || release.intent.selection != intent.selection
        }) {
            let index = other.place.index;
            return Err(ReleaseLoggedRefusal::OtherRelease { index });
        }

        let place = own_releases
            .iter()
            .find(|release| {
                let index = release.place.index;
                release.intent == *intent && index >= from && index < to
            })
            .ok_or(missing)?
            .place;
        let leaf_index = place.index;

        check_alive(request.request(), history, follower, now)?;
        NotFrozen::verify(&FoldedCheckpoint::from(checkpoint), follower)?;
        if !approvable.policy().is_current(follower, now) {
            return Err(ReleaseLoggedRefusal::Outdated);
        }

        let quorum = approvable.quorum();
        let spending = BudgetInputs {
            seat: approvable.seat(),
            asker: approvable.policy().asker(),
            before: leaf_index,
            posted: &BTreeMap::new(),
        };
        check_budget(trust, follower, quorum, spending, now)?;

        // A release counts against the budget of the day in its leaf's log time. A dishonest leader
        // could stop log time so that all releases fall on one past day, so check that day's budget
        // too.
        let day = utc_day(place.logged_at);
        if day != budget_day(follower, now) {
            check_budget_of_day(trust, follower, quorum, spending, day)?;
        }

        let kept_periods = follower.key_lifecycle().kept_periods(now);
        if approvable.labels().is_overdue(&kept_periods, now) {
            return Err(ReleaseLoggedRefusal::EraseBy);
        }

        Ok(Self {
            request: request.id(),
            leaf_index,
        })
    }

    /// Returns the request's id.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Returns the index of the member's release leaf.
    pub fn leaf_index(&self) -> u64 {
        self.leaf_index
    }
}

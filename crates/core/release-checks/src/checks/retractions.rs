//! Part of step 6 of a release: decides which records a selection may lack because they were
//! retracted (docs/explanation/cryptography.md section 21).
//!
//! This check trusts no vault. The approver's own trust file names the reviewers, its own copy of
//! the log says when a retraction was in effect, and the edge has signed when a record was stored.

use bailiwick_envelope::label::Label;
use bailiwick_envelope::retraction::{
    Retraction, RetractionAction, RetractionPhase, RetractionState,
};
use bailiwick_types::{Digest, Timestamp};

use crate::follower::LogFollower;
use crate::trust::JurisdictionTrust;

/// The retractions to which a reviewer of each committee has agreed, and those that a reviewer of
/// each has undone. By default there are none.
#[derive(Clone, Debug, Default)]
pub struct SignedRetractions {
    agreed: Vec<Retraction>,
    undone: Vec<Digest>,
}

impl SignedRetractions {
    /// Keeps those of the retractions that a vault has shown whose signatures verify.
    pub fn verify(shown: Vec<RetractionState>, trust: &JurisdictionTrust) -> Self {
        let is_signed = |state: &RetractionState, action| {
            let signers = state.decisions.iter().filter_map(|(decision, _)| {
                let roster = trust.roster();
                let person = roster.reviewer(decision.role, decision.slot, &decision.reviewer)?;
                Some((decision, person.clone()))
            });
            let retraction = &state.retraction;
            retraction.jurisdiction == trust.jurisdiction()
                && retraction.is_signed(action, trust.origin(), signers)
        };

        let mut signed = Self::default();
        for state in shown {
            if is_signed(&state, RetractionAction::Undo) {
                signed.undone.push(state.retraction.id());
            }
            if is_signed(&state, RetractionAction::Agree) {
                signed.agreed.push(state.retraction);
            }
        }
        signed
    }

    /// Iterates over the ids of the agreed retractions.
    pub(crate) fn agreed_ids(&self) -> impl Iterator<Item = Digest> {
        self.agreed.iter().map(Retraction::id)
    }

    /// Returns the ids of the undone retractions.
    pub(crate) fn undone_ids(&self) -> &[Digest] {
        &self.undone
    }

    /// Returns the retractions that were in effect before the leaf `index`, according to the log.
    pub(crate) fn in_effect_at(&self, follower: &LogFollower, index: u64) -> Vec<Retraction> {
        let is_in_effect = |retraction: &&Retraction| {
            let id = retraction.id();
            // Markers are not signed, so a later one must not revive a retraction that has ended.
            let mut phases = follower
                .retraction_markers()
                .iter()
                .filter(|(at, marker)| *at < index && marker.is_of(id))
                .map(|(_, marker)| marker.phase)
                .skip_while(|phase| *phase == RetractionPhase::Waiting)
                .peekable();
            phases.peek().is_some() && phases.all(RetractionPhase::hides_records)
        };
        self.agreed.iter().filter(is_in_effect).cloned().collect()
    }

    /// Returns whether any agreed retraction, in effect or not, covers a record whose block has the
    /// time `stored_at`.
    pub(crate) fn cover(&self, label: &Label, stored_at: Timestamp) -> bool {
        self.agreed
            .iter()
            .any(|known| known.covers(&label.subject, label.category, label.minute, stored_at))
    }
}

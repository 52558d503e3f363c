//! A member's checks on successors (docs/explanation/cryptography.md section 10). A member signs a
//! roster update only if its own trust file has the successor in that slot and lists the
//! predecessor as departed. It re-supplies a successor only after it has known of the change for a
//! day by its own clock.

use std::collections::BTreeMap;

#[cfg(feature = "full")]
use bailiwick_envelope::certificate::MemberSignature;
#[cfg(feature = "full")]
use bailiwick_envelope::offer::ProposedUpdate;
#[cfg(feature = "full")]
use bailiwick_envelope::roster::{Departure, Roster, RosterError};
use bailiwick_envelope::roster::{ROSTER_DELAY, UpdateInForce};
use bailiwick_types::{CertificateId, Digest, Timestamp};
#[cfg(feature = "full")]
use bailiwick_types::{Role, Slot};
use serde::{Deserialize, Serialize};

use crate::facts::LogFacts;
use crate::key_lifecycle::KeyLifecycle;
#[cfg(feature = "full")]
use crate::keys::{KeysError, MemberKeys, check_usable};
#[cfg(feature = "full")]
use crate::trust::JurisdictionTrust;

/// The time at which a member first saw each roster update and each key certificate, by its own
/// clock. The log time is not enough: after a quiet day, a dishonest leader could backdate the leaf
/// and skip the day in which others might notice it.
///
/// The driver persists this whenever it notes something new. A member that loses it waits for
/// another day.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeenUpdates(BTreeMap<Digest, Timestamp>);

impl SeenUpdates {
    /// Records the logged updates that were not seen before, and returns whether there were any.
    pub fn note(&mut self, lifecycle: &KeyLifecycle, now: Timestamp) -> bool {
        let count_before = self.0.len();
        for id in lifecycle.update_ids() {
            self.0.entry(id).or_insert(now);
        }
        self.0.len() > count_before
    }

    /// Returns whether every logged key certificate has been noted.
    pub fn has_all_certificates(&self, facts: &LogFacts) -> bool {
        facts
            .certificates()
            .all(|id| self.0.contains_key(&Digest(id.0)))
    }

    /// Records the key certificates among the first `cosigned` leaves that were not seen before.
    pub fn note_certificates(&mut self, facts: &LogFacts, cosigned: u64, now: Timestamp) {
        let is_cosigned = |id: &CertificateId| {
            facts
                .certificate(*id)
                .is_some_and(|leaf| leaf.index < cosigned)
        };
        for id in facts.certificates().filter(is_cosigned) {
            self.0.entry(Digest(id.0)).or_insert(now);
        }
    }

    /// Returns the time at which the member will have known of a key certificate for
    /// [`ROSTER_DELAY`]. A certificate that was never noted counts as seen `now`.
    pub(crate) fn certificate_counts_from(&self, id: CertificateId, now: Timestamp) -> Timestamp {
        let seen = self.0.get(&Digest(id.0)).copied();
        seen.unwrap_or(now).plus(ROSTER_DELAY)
    }

    /// Returns whether the member has known of an update for [`ROSTER_DELAY`].
    pub fn has_waited(&self, update: &UpdateInForce<'_>, now: Timestamp) -> bool {
        let seen = self.0.get(&update.id());
        seen.is_some_and(|seen| seen.plus(ROSTER_DELAY) <= now)
    }
}

/// The reason that a member does not sign a roster update.
#[cfg(feature = "full")]
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SuccessionRefusal {
    /// The member has no seat.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// A member may not sign a change of its own slot.
    #[error("a member cannot sign a change of its own slot")]
    OwnSlot,
    /// The update does not follow the roster that the member has folded, or its successor is not
    /// allowed in the slot.
    #[error("the change does not fit the roster")]
    Roster(#[from] RosterError),
    /// The member's trust file names a different member for the slot, or the update would leave the
    /// slot vacant.
    #[error("this member's trust file does not name this successor for {role} slot {slot}")]
    Successor {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
    },
    /// The successor did not offer these keys. The proposer may have substituted others.
    #[error("the successor for {role} slot {slot} did not sign the keys in the change")]
    Offer {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
    },
    /// The member's trust file does not list the slot's previous member as departed, or gives a
    /// different reason.
    #[error("this member's trust file does not list the departed member of {role} slot {slot} as {}", departure.as_str())]
    Departure {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
        /// The update's reason.
        departure: Departure,
    },
}

#[cfg(feature = "full")]
impl MemberKeys {
    /// Signs a roster update. The member's trust file must agree on who left, why, and which
    /// successor and reviewers take the slot. The successor must also have signed the keys in the
    /// update.
    ///
    /// # Errors
    /// [`SuccessionRefusal`] names the first thing that differs.
    ///
    /// # Security
    /// t signatures from each role hand a slot to a new member. If members signed without these
    /// checks, the operator could choose that member. By putting its own keys under the successor's
    /// name, it could also obtain every session key that the slot was dealt.
    pub fn sign_update(
        &self,
        roster: &Roster,
        proposed: &ProposedUpdate,
        trust: &JurisdictionTrust,
    ) -> Result<MemberSignature, SuccessionRefusal> {
        let seat = self.seat(trust)?;
        let update = &proposed.signed.update;
        let role = update.role;
        let slot = update.slot;
        if (seat.role, seat.slot) == (role, slot) {
            return Err(SuccessionRefusal::OwnSlot);
        }

        let successor = update.successor.clone();
        let following = roster.propose((role, slot), update.departure, successor)?;
        if following != *update {
            let last = following.number - 1;
            let got = update.number;
            return Err(RosterError::OutOfOrder { last, got }.into());
        }

        let present = trust.roster().committee(role).member(slot);
        let (successor, _) = update
            .successor
            .as_ref()
            .zip(present)
            .filter(|(successor, present)| present.is(successor))
            .ok_or(SuccessionRefusal::Successor { role, slot })?;
        if !proposed.is_offered() {
            return Err(SuccessionRefusal::Offer { role, slot });
        }

        check_usable(role, successor)?;
        let is_listed_as_departed = roster.occupants(role, slot).last().is_some_and(|before| {
            trust.former().iter().any(|former| {
                (former.role, former.slot) == (role, slot)
                    && former.identity == before.identity
                    && former.departure == update.departure
            })
        });
        if !is_listed_as_departed {
            let departure = update.departure;
            return Err(SuccessionRefusal::Departure {
                role,
                slot,
                departure,
            });
        }

        Ok(update.sign(seat.role, seat.slot, self.signing_key()))
    }
}

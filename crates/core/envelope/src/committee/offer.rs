//! Messages that create a certificate or change its roster without a key ceremony: the operator's
//! plan of a committee, each member's offer of new public keys, and a roster update that is
//! collecting signatures.

use bailiwick_types::{Digest, Name, Role, Slot, Threshold, Timestamp};
use serde::{Deserialize, Serialize};

use crate::certificate::Member;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::roster::{ROSTER_DELAY, RosterUpdate, SignedRosterUpdate};
use crate::tags::SignatureTag;
use crate::{canonical_fields, canonical_serde};

/// A committee as an operator plans it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommitteePlan {
    /// The committee's size `n`, and the number `t` of members that must act.
    pub threshold: Threshold,
    /// The members, slots 1 to n in order.
    pub members: Vec<PlannedMember>,
}

/// A member as an operator plans it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlannedMember {
    /// The member's slot.
    pub slot: Slot,
    /// The organisation that runs the member.
    pub organisation: Name,
    /// The member's id.
    pub name: Name,
    /// The member's identity key.
    pub identity: IdentityKey,
}

/// A member's public keys for a draft certificate, signed with its identity key:
/// `Sig(m, "offer", draft, R, member)`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyOffer {
    /// The id of the draft key certificate that the offered keys are for.
    pub draft: Digest,
    /// The member's role.
    pub role: Role,
    /// The member with one new key per period.
    pub member: Member,
    /// The identity's signature.
    pub signature: Signature,
}

impl KeyOffer {
    /// Signs an offer.
    pub fn sign(draft: Digest, role: Role, member: Member, key: &SigningKey) -> Self {
        let mut offer = Self {
            draft,
            role,
            member,
            signature: Signature::MISSING,
        };
        offer.signature = sign(key, SignatureTag::Offer, |e| offer.signed(e));
        offer
    }

    /// Verifies the signature by the identity that the plan names for the slot.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this offer.
    pub fn verify(&self, identity: &IdentityKey) -> Result<(), SignatureError> {
        identity.verify(SignatureTag::Offer, |e| self.signed(e), &self.signature)
    }
}

canonical_fields!(KeyOffer as "offer": draft, role, member | signature);

canonical_serde!(KeyOffer);

/// A roster update that passes from its proposer to the members who sign it, and then to the vault.
/// It carries the successor's own signature over the new keys, so the signers do not have to trust
/// the proposer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProposedUpdate {
    /// The update with its signatures so far.
    pub signed: SignedRosterUpdate,
    /// The signature from the successor's [`KeyOffer`] for this certificate.
    pub offered: Signature,
}

impl ProposedUpdate {
    /// Creates a proposal with no member signatures yet. `offer` is the successor's offer.
    pub fn new(update: RosterUpdate, offer: &KeyOffer) -> Self {
        let signatures = Vec::new();
        Self {
            signed: SignedRosterUpdate { update, signatures },
            offered: offer.signature,
        }
    }

    /// Returns whether the successor really offered the keys in the update, for this slot and
    /// certificate.
    pub fn is_offered(&self) -> bool {
        let update = &self.signed.update;
        update.successor.as_ref().is_some_and(|successor| {
            let offer = KeyOffer {
                draft: Digest(update.certificate.0),
                role: update.role,
                member: successor.clone(),
                signature: self.offered,
            };
            offer.verify(&successor.identity).is_ok()
        })
    }
}

canonical_fields!(ProposedUpdate as "proposal": signed, offered);

/// A roster update as it appears in the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedUpdate {
    /// The update with its signatures.
    pub signed: SignedRosterUpdate,
    /// The log time of the update's leaf.
    pub logged_at: Timestamp,
}

impl LoggedUpdate {
    /// Returns the time at which the update comes into force.
    pub fn in_force_at(&self) -> Timestamp {
        self.logged_at.plus(ROSTER_DELAY)
    }
}

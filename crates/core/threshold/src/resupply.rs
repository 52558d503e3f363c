//! Re-supplies the keys of old sessions to the successor of a slot
//! (docs/explanation/cryptography.md section 10). A holder seals its keys to the successor and
//! signs the message. The successor checks each key against the header's commitments.
//!
//! One message carries the keys of all holder sets that contain both the successor's slot and the
//! holder. Messages from any t other members cover all of the slot's sets. The successor stores the
//! result as an ordinary part, sealed to its own key for the session's period, so that it is
//! destroyed with that period.

use std::collections::BTreeMap;

use bailiwick_envelope::header::{SealedPart, VerifiedHeader};
use bailiwick_envelope::keys::SignatureError;
use bailiwick_envelope::resupply::{Resupply, ResupplyPlace};
use bailiwick_envelope::roster::UpdateInForce;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_types::{Role, SessionId, Slot, SlotMask, Threshold};
use rand_core::CryptoRng;
use subtle::ConstantTimeEq;

use crate::hpke::{self, DecapsulationKey, SealToError};
use crate::keys::{SessionKey, context_hash, decode_sets, encode_sets, holder_sets_with};
use crate::member::{PartError, header_commitment, open_held_keys, part_info};

/// The reason why an approver does not re-supply a session's keys to a successor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ResupplyError {
    /// The session and the roster update belong to different key certificates.
    #[error("the session and the roster update belong to different certificates")]
    OtherCertificate,
    /// This approver may not re-supply the successor. It is not in another slot of the same
    /// committee, a change to its own slot is pending, or the signing key is not its own.
    #[error("slot {0} may not supply this slot's part")]
    NotAHolder(Slot),
    /// This approver cannot decrypt its own part of the session.
    #[error("this member's part of the session is unusable")]
    Part(#[from] PartError),
    /// The successor's certified key is invalid.
    #[error("invalid period key of the successor")]
    Successor(#[from] SealToError),
}

/// Builds the message in which an approver re-supplies one session's keys to the successor of
/// another slot.
///
/// `part` is the holder's own part, either from the header or from its own earlier re-supply.
///
/// # Errors
/// [`ResupplyError`]; nothing was sealed.
///
/// # Security
/// Each key gives its holder set's value for every record of the session. The keys are therefore
/// sealed only to the successor of an update that is in force, which means signed by t members of
/// each role and logged at least a day ago. [`UpdateInForce`] proves this.
pub fn resupply(
    rng: &mut impl CryptoRng,
    update: &UpdateInForce<'_>,
    header: &VerifiedHeader,
    part: &SealedPart,
    key: &DecapsulationKey,
    identity: &SigningKey,
) -> Result<Resupply, ResupplyError> {
    let holder = part.slot;
    let is_holder = update.holder(holder) == Some(IdentityKey::of(identity));
    if part.role != update.role() || holder == update.slot() || !is_holder {
        return Err(ResupplyError::NotAHolder(holder));
    }

    let to = update
        .period_key(&header.body().kid)
        .ok_or(ResupplyError::OtherCertificate)?;
    let held_keys = open_held_keys(header, update.certificate(), part, key)?;
    let shared = held_keys
        .iter()
        .filter(|(set, _, _)| set.contains(update.slot()))
        .map(|(set, key, _)| (*set, &*key.0));
    let plaintext = encode_sets(shared);

    let place = ResupplyPlace {
        sid: header.sid(),
        update: update.id(),
        role: update.role(),
        slot: update.slot(),
        holder,
    };
    let sealed = hpke::seal(rng, to, &place.info(), &plaintext)?;
    Ok(Resupply::sign(place, sealed, identity))
}

/// The reason that a successor rejects a re-supply message. For [`ResupplyRefusal::Signature`] and
/// the variants after it, the named holder is at fault or is being impersonated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ResupplyRefusal {
    /// The re-supply message is about another session, roster update or slot.
    #[error("the message is about another session, update or slot")]
    OtherPlace,
    /// The sender is not another slot of the same role, or a change to its slot is pending.
    #[error("slot {0} may not supply this slot's part")]
    NotAHolder(Slot),
    /// The approver named as the sender did not sign the re-supply message.
    #[error("slot {holder} did not sign the message")]
    Signature {
        /// The slot of the approver that is named as the sender.
        holder: Slot,
        /// The signature's error.
        source: SignatureError,
    },
    /// The message is not sealed to the successor's key of the period.
    #[error("cannot open the message of slot {0}")]
    Sealed(Slot),
    /// The re-supply message does not have exactly the session keys that the sender's slot and the
    /// successor's slot have in common.
    #[error("the message of slot {0} does not contain the sets of both slots")]
    Sets(Slot),
    /// A re-supplied key does not match the commitment in the session header. The signed message
    /// proves that its sender is at fault.
    #[error("slot {holder} sent a key for set {:#b} that is not the session's", holders.0)]
    NotTheCommittedKey {
        /// The slot of the approver that sent the wrong key.
        holder: Slot,
        /// The set of slots that share the session key in question.
        holders: SlotMask,
    },
}

/// The keys of one session that a successor has received so far. They are zeroed on drop.
pub struct ResuppliedKeys<'a> {
    header: &'a VerifiedHeader,
    update: UpdateInForce<'a>,
    threshold: Threshold,
    keys: BTreeMap<SlotMask, SessionKey>,
}

impl<'a> ResuppliedKeys<'a> {
    /// Starts to collect a session's keys. Returns `None` if the session and the roster update
    /// belong to different certificates.
    pub fn new(header: &'a VerifiedHeader, update: UpdateInForce<'a>) -> Option<Self> {
        update.period_key(&header.body().kid)?;
        let threshold = update
            .certificate()
            .body()
            .committee(update.role())
            .threshold;
        Some(Self {
            header,
            update,
            threshold,
            keys: BTreeMap::new(),
        })
    }

    /// Returns the session's id.
    pub fn sid(&self) -> SessionId {
        self.header.sid()
    }

    /// Verifies another approver's re-supply message, and adds its session keys.
    ///
    /// # Errors
    /// Returns [`ResupplyRefusal`], which names the holder if it is at fault. Keys from earlier
    /// messages are kept.
    pub fn add_message(
        &mut self,
        message: &Resupply,
        key: &DecapsulationKey,
    ) -> Result<(), ResupplyRefusal> {
        let place = &message.place;
        let role = self.update.role();
        let slot = self.update.slot();
        let holder = place.holder;
        let expected = ResupplyPlace {
            sid: self.header.sid(),
            update: self.update.id(),
            role,
            slot,
            holder,
        };
        if *place != expected {
            return Err(ResupplyRefusal::OtherPlace);
        }

        let identity = self
            .update
            .holder(holder)
            .filter(|_| holder != slot)
            .ok_or(ResupplyRefusal::NotAHolder(holder))?;
        message
            .verify(&identity)
            .map_err(|source| ResupplyRefusal::Signature { holder, source })?;

        let plaintext = hpke::open(key, &place.info(), &message.sealed)
            .map_err(|_| ResupplyRefusal::Sealed(holder))?;
        let mut sets = self.sets();
        sets.retain(|set| set.contains(holder));

        let keys =
            decode_sets(&plaintext, &sets, SessionKey::new).ok_or(ResupplyRefusal::Sets(holder))?;
        for (holders, key) in &keys {
            if !self.is_committed(role, *holders, key) {
                let holders = *holders;
                return Err(ResupplyRefusal::NotTheCommittedKey { holder, holders });
            }
        }

        self.keys.extend(keys);
        Ok(())
    }

    /// Returns whether `key` matches the session header's commitment to the key that the slots
    /// `holders` share.
    fn is_committed(&self, role: Role, holders: SlotMask, key: &SessionKey) -> bool {
        let body = self.header.body();
        let context = context_hash(&body.kid, &body.nonce, Some((role, holders)));
        header_commitment(body, role, holders)
            .is_some_and(|c| bool::from(key.commitment(&context).ct_eq(c)))
    }

    /// Returns, for each session key that the successor needs, the set of slots that share it, in
    /// ascending order.
    fn sets(&self) -> Vec<SlotMask> {
        holder_sets_with(self.threshold, self.update.slot())
    }

    /// Returns the session keys that the successor has not received yet, each identified by the set
    /// of slots that share it.
    pub fn missing(&self) -> Vec<SlotMask> {
        let mut missing = self.sets();
        missing.retain(|set| !self.keys.contains_key(set));
        missing
    }

    /// Assembles the part that the slot would have been dealt, sealed to the successor's own key
    /// for the period. Store it beside the header, and open it with [`crate::open_sealed_part`].
    ///
    /// # Errors
    /// Returns the holder sets that are still missing, if any.
    ///
    /// # Panics
    /// Panics if the successor's own period key is not a valid X-Wing key, which cannot happen for
    /// a key that it generated.
    pub fn into_part(self, rng: &mut impl CryptoRng) -> Result<SealedPart, Vec<SlotMask>> {
        let missing = self.missing();
        let body = self.header.body();
        let role = self.update.role();
        let slot = self.update.slot();
        let (Some(to), true) = (self.update.period_key(&body.kid), missing.is_empty()) else {
            return Err(missing);
        };
        let plaintext = encode_sets(self.keys.iter().map(|(set, key)| (*set, &*key.0)));
        let info = part_info(&body.hash(), role, slot);
        let sealed = hpke::seal(rng, to, &info, &plaintext).expect("its own key can be sealed to");
        Ok(SealedPart { role, slot, sealed })
    }
}

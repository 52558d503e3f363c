//! Re-supply messages, in which a member (the *holder*) passes its keys of an old session to the
//! successor of another slot (docs/explanation/cryptography.md section 10).
//!
//! ```text
//! message = HPKE(new ek; info = E("resupply", sid, H(update), R, m, h); E((A, kap) for all A with m, h))
//! Sig(h, "resupply", sid, H(update), R, m, h, message)
//! ```
//! `bailiwick-threshold` encrypts and decrypts the message, and checks the keys in it.

use bailiwick_types::{Digest, Role, SessionId, Slot};

use crate::encoding::{Canonical, Encoder};
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::tags::{HpkeTag, SignatureTag};
use crate::{canonical_fields, canonical_serde};

/// Identifies a re-supply message. The message's HPKE context binds all of these fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ResupplyPlace {
    /// The session.
    pub sid: SessionId,
    /// The hash of the roster update that seated the successor.
    pub update: Digest,
    /// The role.
    pub role: Role,
    /// The successor's slot.
    pub slot: Slot,
    /// The slot of the member that sends the keys.
    pub holder: Slot,
}

impl ResupplyPlace {
    /// Returns the HPKE context, `info = E("resupply", sid, H(update), R, m, h)`.
    pub fn info(&self) -> Vec<u8> {
        HpkeTag::Resupply.info(|e| self.encode(e))
    }
}

canonical_fields!(ResupplyPlace as "resupply": sid, update, role, slot, holder);

/// A re-supply message, signed by the holder that sends it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resupply {
    /// The session, update and slots that the message is for.
    pub place: ResupplyPlace,
    /// Encapsulated key and ciphertext.
    pub sealed: Vec<u8>,
    /// The holder's signature.
    pub signature: Signature,
}

impl Resupply {
    /// Signs a sealed message.
    pub fn sign(place: ResupplyPlace, sealed: Vec<u8>, holder: &SigningKey) -> Self {
        let signature = sign(holder, SignatureTag::Resupply, |e| {
            place.encode(e);
            e.bytes(&sealed);
        });
        Self {
            place,
            sealed,
            signature,
        }
    }

    /// Verifies the holder's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this message.
    pub fn verify(&self, holder: &IdentityKey) -> Result<(), SignatureError> {
        let fill = |e: &mut Encoder| {
            self.place.encode(e);
            e.bytes(&self.sealed);
        };
        holder.verify(SignatureTag::Resupply, fill, &self.signature)
    }
}

canonical_fields!(Resupply as "resupply": place, sealed, signature);

canonical_serde!(Resupply);

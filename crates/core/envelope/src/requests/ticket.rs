//! An order's ticket, which has the few facts about the order that a vault may see and is signed by
//! the sending officer (docs/explanation/cryptography.md section 7). This module also has the
//! signature of an authority that validates an order.
//!
//! ```text
//! order      = H("order", salt, the order's JSON exactly as the authority wrote it)
//! signature  = Sig(officer, "order", forum, instrument, authority, officer, order, priority, time)
//! validation = Sig(validator, "validate", authority, order, time)
//! ```
//! The signer chooses the salt, which stays encrypted with the order. An order's text is easy
//! enough to guess that an unsalted hash would tell a vault which account it names.

use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp, worded_enum};
use serde::{Deserialize, Serialize};

use crate::encoding::Encoder;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::tags::{HashTag, SignatureTag, hash};
use crate::{canonical_fields, canonical_serde};

/// The name of a drill's instrument, and of the authority that issues it. A drill is an order about
/// an invented account, which tests the whole path from order to receipt. This name marks it in the
/// audit log and in the quarterly report.
pub const DRILL: &str = "drill";

/// The name of the instrument with which a user asks for their own data (GDPR Article 15). Only the
/// provider's own office may use it, and the quarterly report does not count it as an authority's
/// request.
pub const SUBJECT_ACCESS: &str = "subject-access";

/// Computes an order's salted digest, `H("order", salt, order)`.
pub fn order_digest(order: &[u8], salt: &[u8; 32]) -> Digest {
    hash(HashTag::Order, |e| {
        e.bytes(salt).bytes(order);
    })
}

worded_enum! {
    /// The urgency that an order's sender claims. It shortens deadlines, but never lowers a quorum.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    #[repr(u8)]
    pub enum TicketPriority {
        /// The order is not urgent.
        Routine = 1 => "routine",
        /// The sender asks for the order to be handled first.
        High = 2 => "high",
        /// The order concerns a threat to life.
        Emergency = 3 => "emergency",
    }
}

/// An officer's signature of a ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OfficerSignature {
    /// The officer's key. The register of authorities says whether it really belongs to the
    /// officer.
    pub key: IdentityKey,
    /// The time of signing, by the officer's clock.
    pub signed_at: Timestamp,
    /// The signature, `Sig(officer, "order", ..)`.
    pub signature: Signature,
}

canonical_fields!(OfficerSignature as "ticket": key, signed_at, signature);

/// The facts about an order that are visible without decrypting it. They identify no subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderTicket {
    /// The state that issued the order.
    pub forum: Jurisdiction,
    /// The type of order, by its name in the policy.
    pub instrument: Name,
    /// The issuing authority, as enrolled.
    pub authority: Name,
    /// The officer who sends the order, as enrolled.
    pub officer: Name,
    /// The order's salted digest, `H("order", ..)`.
    pub order: Digest,
    /// The urgency that the sender claims.
    pub priority: TicketPriority,
    /// The officer's signature. Without one, the order needs other evidence that its forum's policy
    /// accepts.
    pub signature: Option<OfficerSignature>,
}

/// The reason that a ticket does not prove its order genuine. The sender is at fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TicketError {
    /// The ticket has no signature.
    #[error("ticket.signature: missing, so the order is unverified")]
    Unsigned,
    /// The signature is not valid for the key that the ticket names.
    #[error("ticket.signature: not of this ticket by the key that it names")]
    Signature(#[from] SignatureError),
}

impl OrderTicket {
    /// Returns whether the order is an authority's, and neither a drill nor a user's request for
    /// their own data.
    pub fn is_of_authority(&self) -> bool {
        ![DRILL, SUBJECT_ACCESS].contains(&self.instrument.as_str())
    }

    /// Signs a ticket on the officer's own device, replacing any existing signature.
    pub fn sign(mut self, key: &SigningKey, signed_at: Timestamp) -> Self {
        let signature = sign(key, SignatureTag::Order, |e| {
            self.encode_fields(e, signed_at)
        });
        self.signature = Some(OfficerSignature {
            key: IdentityKey::of(key),
            signed_at,
            signature,
        });
        self
    }

    /// Returns the earliest time at which the provider can have seen this order, which has the date
    /// `issued_at`. An officer may have signed it later.
    pub fn known_from(&self, issued_at: Timestamp) -> Timestamp {
        let signed = self.signature.as_ref();
        signed.map_or(issued_at, |signed| signed.signed_at.max(issued_at))
    }

    /// Verifies the ticket's signature against the key that it names, and returns the signature.
    ///
    /// # Errors
    /// Returns [`TicketError`] if the ticket is unsigned, or the signature is by another key or for
    /// another ticket.
    pub fn verify(&self) -> Result<&OfficerSignature, TicketError> {
        let signed = self.signature.as_ref().ok_or(TicketError::Unsigned)?;
        let fill = |e: &mut Encoder| self.encode_fields(e, signed.signed_at);
        signed
            .key
            .verify(SignatureTag::Order, fill, &signed.signature)?;
        Ok(signed)
    }

    fn encode_fields(&self, encoder: &mut Encoder, signed_at: Timestamp) {
        self.signed(encoder);
        encoder.u64(signed_at.0);
    }
}

canonical_fields!(OrderTicket as "ticket": forum, instrument, authority, officer, order, priority | signature);

/// The signature of an authority that validated an order which its issuer could not issue alone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderValidation {
    /// The validating authority, as enrolled.
    pub authority: Name,
    /// The order's salted digest, `H("order", ..)`.
    pub order: Digest,
    /// The key of one of that authority's officers. The register of authorities says whose it is.
    pub key: IdentityKey,
    /// The time of signing, by the validator's clock.
    pub signed_at: Timestamp,
    /// The signature, `Sig(validator, "validate", authority, order, time)`.
    pub signature: Signature,
}

impl OrderValidation {
    /// Signs a validation on the validator's own device.
    pub fn sign(authority: Name, order: Digest, signed_at: Timestamp, key: &SigningKey) -> Self {
        let mut validation = Self {
            authority,
            order,
            key: IdentityKey::of(key),
            signed_at,
            signature: Signature::MISSING,
        };
        validation.signature = sign(key, SignatureTag::Validate, |e| validation.signed(e));
        validation
    }

    /// Verifies the signature by the key that the validation names.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign it.
    pub fn verify(&self) -> Result<(), SignatureError> {
        self.key
            .verify(SignatureTag::Validate, |e| self.signed(e), &self.signature)
    }
}

canonical_fields!(OrderValidation as "validation": authority, order, signed_at | key, signature);

canonical_serde!(OrderTicket, OrderValidation);

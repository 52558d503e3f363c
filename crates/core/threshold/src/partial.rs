//! Seals and opens partials (docs/explanation/cryptography.md section 8). A member signs a partial
//! and seals it to the recipient, who decrypts and verifies it.
//!
//! ```text
//! message = HPKE(recipient; info = E("rel", rd, leaf index, kid, R, m, chunk);
//!                plaintext = E(body, Sig(m, "rel", "partial", body)))
//! ```
//! This module computes no values; see [`crate::MemberPart::values`].

use std::fmt;
use std::sync::Arc;

use bailiwick_envelope::release::{PartialBody, PartialPlace, SealedPartial};
use bailiwick_envelope::{
    Canonical, DecodeError, Decoder, EncapsulationKey, Encoder, IdentityKey, Signature, SigningKey,
};
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use crate::hpke::{self, DecapsulationKey, OpenError, SealToError, SenderContext};

/// A partial's body with its member's signature. It can be verified on its own, so it serves as
/// evidence.
#[derive(Clone, PartialEq, Eq)]
pub struct SignedPartial {
    /// The signed body.
    pub body: PartialBody,
    /// `Sig(m, "rel", "partial", body)`.
    pub signature: Signature,
}

impl SignedPartial {
    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`bailiwick_envelope::keys::SignatureError`] when the key did not sign this body.
    pub fn verify(
        &self,
        member: &IdentityKey,
    ) -> Result<(), bailiwick_envelope::keys::SignatureError> {
        self.body.verify(member, &self.signature)
    }
}

impl fmt::Debug for SignedPartial {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let place = &self.body.place;
        write!(
            formatter,
            "SignedPartial({} slot {}, chunk {}, {} records, redacted)",
            place.role,
            place.slot,
            place.chunk,
            self.body.records.len()
        )
    }
}

impl Canonical for SignedPartial {
    fn encode(&self, encoder: &mut Encoder) {
        encoder
            .list(|e| self.body.encode(e))
            .bytes(&self.signature.0);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            body: PartialBody::from_bytes(decoder.bytes("partial.body")?)?,
            signature: Signature(decoder.array("partial.signature")?),
        })
    }
}

/// A partial whose signature and encoding have been verified, and whose signed content names the
/// same request, approver and batch of records as its envelope. Only [`open_partial`] creates this
/// type.
#[derive(Clone, Debug)]
pub struct VerifiedPartial {
    signed: Arc<SignedPartial>,
    member: IdentityKey,
}

impl VerifiedPartial {
    /// Returns the request, the approver and the batch of records that the partial is for.
    pub fn place(&self) -> &PartialPlace {
        &self.signed.body.place
    }

    /// Returns the signed body.
    pub fn body(&self) -> &PartialBody {
        &self.signed.body
    }

    /// Returns the body with its signature, to be kept as evidence.
    pub fn signed(&self) -> &Arc<SignedPartial> {
        &self.signed
    }

    /// Returns the key whose signature was verified.
    pub fn member(&self) -> &IdentityKey {
        &self.member
    }
}

/// A partial that has no shares yet. Its recipient, request, approver and batch of records are
/// fixed, and the slow key encapsulation is already done.
#[derive(Debug)]
pub struct PreparedPartial {
    place: PartialPlace,
    message: SenderContext,
}

impl PreparedPartial {
    /// Prepares a partial for `recipient`. `place` names its request, approver and batch of
    /// records.
    ///
    /// # Errors
    /// [`SealToError`] if the recipient's key is not a valid X-Wing key.
    pub fn new(
        rng: &mut impl CryptoRng,
        recipient: &EncapsulationKey,
        place: PartialPlace,
    ) -> Result<Self, SealToError> {
        let message = SenderContext::new(rng, recipient, &place.info())?;
        Ok(Self { place, message })
    }

    /// Returns the request, the approver and the batch of records that the partial is for.
    pub fn place(&self) -> PartialPlace {
        self.place
    }

    /// Signs the body and seals it.
    ///
    /// # Errors
    /// [`SealToError`] if the body is too long for one HPKE message.
    ///
    /// # Panics
    /// Panics if the body has a different place, because the recipient could not open the result.
    pub fn seal_partial(
        self,
        body: &PartialBody,
        identity: &SigningKey,
    ) -> Result<SealedPartial, SealToError> {
        assert_eq!(body.place, self.place, "a partial stays where it was begun");
        let mut encoder = Encoder::new();
        encoder
            .list(|e| body.encode(e))
            .bytes(&body.sign(identity).0);
        let plaintext = Zeroizing::new(encoder.finish());
        Ok(SealedPartial {
            place: self.place,
            sealed: self.message.seal(&plaintext)?,
        })
    }
}

/// Signs a body and seals it to the recipient.
///
/// # Errors
/// [`SealToError`] if the recipient's key is not a valid X-Wing key.
pub fn seal_partial(
    rng: &mut impl CryptoRng,
    recipient: &EncapsulationKey,
    body: &PartialBody,
    identity: &SigningKey,
) -> Result<SealedPartial, SealToError> {
    PreparedPartial::new(rng, recipient, body.place)?.seal_partial(body, identity)
}

/// The reason that a partial is rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OpenPartialError {
    /// The partial was not encrypted to this key for the request, approver and batch of records
    /// that it names.
    #[error("the partial was not encrypted to this key for the place that it claims")]
    Sealed(#[from] OpenError),
    /// The body is not canonically encoded, which is the member's fault.
    #[error("malformed partial")]
    Malformed(#[from] DecodeError),
    /// The partial's signed content names a different request, approver or batch of records than
    /// its envelope, which is the approver's fault.
    #[error("the signed content belongs to another place than the message")]
    Place,
    /// The named member did not sign the partial.
    #[error("the named member did not sign this partial")]
    Signature(#[from] bailiwick_envelope::keys::SignatureError),
}

/// Decrypts a partial, and verifies that the approver signed it for exactly the request and batch
/// of records that its envelope names.
///
/// # Errors
/// [`OpenPartialError`] names the first check that fails.
pub fn open_partial(
    key: &DecapsulationKey,
    sealed: &SealedPartial,
    member: &IdentityKey,
) -> Result<VerifiedPartial, OpenPartialError> {
    let plaintext = hpke::open(key, &sealed.place.info(), &sealed.sealed)?;
    let signed = SignedPartial::from_bytes(&plaintext)?;
    if signed.body.place != sealed.place {
        return Err(OpenPartialError::Place);
    }
    signed.verify(member)?;
    Ok(VerifiedPartial {
        signed: Arc::new(signed),
        member: *member,
    })
}

//! Public keys and signatures as they appear in signed objects. Signatures are Ed25519 with strict
//! verification.

use std::fmt;
use std::str::FromStr;

use bailiwick_types::Digest;
use bailiwick_types::digest::{ParseHexError, parse_hex};
use ed25519_dalek::Signer;
pub use ed25519_dalek::SigningKey;
use serde::{Deserialize, Serialize};

use crate::canonical_serde;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::signature_check::is_strictly_valid;
use crate::tags::{HashTag, SignatureTag, hash, signature_hash};

/// An Ed25519 public key of a member, reviewer or edge: 32 bytes, hexadecimal in files.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct IdentityKey(pub [u8; 32]);

impl IdentityKey {
    /// Returns the public key of a signing key.
    pub fn of(key: &SigningKey) -> Self {
        Self(key.verifying_key().to_bytes())
    }

    /// Verifies `Sig(sk, tag, ..)` over the fields that `fill` writes. Verification is strict: it
    /// rejects small-order keys and non-canonical scalars.
    ///
    /// # Errors
    /// Returns [`SignatureError`] if the key is not a valid curve point or did not sign these
    /// fields.
    pub fn verify(
        &self,
        tag: SignatureTag,
        fill: impl FnOnce(&mut Encoder),
        signature: &Signature,
    ) -> Result<(), SignatureError> {
        let digest = signature_hash(tag, fill);
        is_strictly_valid(&self.0, &digest.0, &signature.0)
            .then_some(())
            .ok_or(SignatureError { tag })
    }
}

/// Signs the fields that `fill` writes. This is `Sig(sk, T, ..)`: Ed25519 over `H("sig/" + T, ..)`.
pub fn sign(key: &SigningKey, tag: SignatureTag, fill: impl FnOnce(&mut Encoder)) -> Signature {
    Signature(key.sign(&signature_hash(tag, fill).0).to_bytes())
}

/// A signature does not verify with the given key and fields, because of a faulty signer or a
/// forgery.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the {} signature does not verify", tag.as_str())]
pub struct SignatureError {
    /// The kind of signature that failed.
    pub tag: SignatureTag,
}

impl fmt::Display for IdentityKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&Digest(self.0).to_string())
    }
}

bailiwick_types::debug_as!(IdentityKey as key: "IdentityKey({})", Digest(key.0).short());

impl FromStr for IdentityKey {
    type Err = ParseHexError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        parse_hex(text).map(Self)
    }
}

bailiwick_types::as_text!(IdentityKey);

impl Canonical for IdentityKey {
    fn encode(&self, encoder: &mut Encoder) {
        encoder.bytes(&self.0);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        decoder.array("identity_key").map(Self)
    }
}

/// A 64-byte Ed25519 signature.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Signature(pub [u8; 64]);

impl Signature {
    /// A placeholder in an object that has not been signed yet.
    pub const MISSING: Self = Self([0; 64]);
}

bailiwick_types::debug_as!(Signature: "Signature(..)");

impl Canonical for Signature {
    fn encode(&self, encoder: &mut Encoder) {
        encoder.bytes(&self.0);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        decoder.array("signature").map(Self)
    }
}

/// An X-Wing encapsulation key: 1,216 bytes (ML-KEM-768's 1,184 and X25519's 32).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct EncapsulationKey(Vec<u8>);

impl EncapsulationKey {
    /// The length of a key in bytes.
    pub const LENGTH: usize = 1216;

    /// Creates a key from its bytes.
    ///
    /// # Errors
    /// Returns [`DecodeError::Length`] unless there are exactly 1,216 bytes.
    pub fn new(bytes: &[u8]) -> Result<Self, DecodeError> {
        if bytes.len() == Self::LENGTH {
            return Ok(Self(bytes.to_vec()));
        }
        let field = "encapsulation_key";
        let expected = Self::LENGTH;
        Err(DecodeError::Length {
            field,
            expected,
            got: bytes.len(),
        })
    }

    /// Returns the key's 1,216 bytes.
    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    /// Computes `H("recipient", key)`, which identifies a recipient's key in leaves and
    /// certificates.
    pub fn recipient_hash(&self) -> Digest {
        hash(HashTag::RecipientKey, |e| {
            e.bytes(&self.0);
        })
    }
}

bailiwick_types::debug_as!(EncapsulationKey as key: "EncapsulationKey({})", key.recipient_hash().short());

impl Canonical for EncapsulationKey {
    fn encode(&self, encoder: &mut Encoder) {
        encoder.bytes(&self.0);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        Self::new(decoder.bytes("encapsulation_key")?)
    }
}

canonical_serde!(Signature, EncapsulationKey);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_signature_holds_for_its_tag_and_fields_only() {
        let key = SigningKey::from_bytes(&[7; 32]);
        let signature = sign(&key, SignatureTag::Header, |e| {
            e.u8(1);
        });

        let public = IdentityKey::of(&key);
        let check = |tag, value: u8| {
            public.verify(
                tag,
                |e| {
                    e.u8(value);
                },
                &signature,
            )
        };
        assert_eq!(check(SignatureTag::Header, 1), Ok(()));
        assert!(check(SignatureTag::Header, 2).is_err());
        assert!(check(SignatureTag::Manifest, 1).is_err());
    }

    #[test]
    fn the_identity_point_is_no_signer() {
        let mut weak = [0; 32];
        weak[0] = 1;
        let verified = IdentityKey(weak).verify(SignatureTag::Header, |_| {}, &Signature([0; 64]));
        assert!(verified.is_err());
    }
}

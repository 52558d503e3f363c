//! HPKE (RFC 9180) in base mode with X-Wing, HKDF-SHA256 and AES-256-GCM. Only this module and the
//! KEM in `crate::xwing` use the `hpke` crate.
//!
//! ```text
//! sealed = encapsulated key 1,120 | ciphertext | tag 16        aad is empty
//! ```
//! `info` binds a message to its purpose, and is built with [`bailiwick_envelope::HpkeTag`]. X-Wing
//! follows draft-ietf-hpke-pq-03 (KEM id 0x647a).

use std::fmt;
use std::sync::OnceLock;

use ::hpke::aead::{AeadCtxS, AesGcm256};
use ::hpke::kdf::HkdfSha256;
use ::hpke::{Deserializable, Kem, OpModeR, OpModeS, Serializable, setup_sender_with_rng};
use bailiwick_envelope::EncapsulationKey;
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use crate::xwing::XWing;

/// Bytes of an encapsulated key.
pub const ENCAPSULATED: usize = 1120;
/// Bytes that sealing adds: the encapsulated key and the AEAD's tag.
pub const OVERHEAD: usize = ENCAPSULATED + 16;

/// An X-Wing private key as the library parsed it, with its public key.
type ParsedKey = <XWing as Kem>::PrivateKey;

/// An X-Wing private key. It is stored as a 32-byte seed, and expanded on first use.
///
/// # Security
/// The seed and the expanded key are zeroed on drop. The type is not `Clone`, and its `Debug`
/// output is redacted.
pub struct DecapsulationKey {
    seed: Zeroizing<[u8; 32]>,
    /// The key pair expanded from the seed. It is computed on first use, because an approver has
    /// keys for many periods and never uses most of them.
    parsed: OnceLock<ParsedKey>,
}

impl DecapsulationKey {
    /// Length of the seed in bytes.
    pub const LENGTH: usize = 32;

    /// Generates a random key pair.
    pub fn generate(rng: &mut impl CryptoRng) -> (Self, EncapsulationKey) {
        let mut seed = Zeroizing::new([0; 32]);
        rng.fill_bytes(seed.as_mut());
        let key = Self::from_seed(seed);
        let public = key.encapsulation_key();
        (key, public)
    }

    /// Restores a key from the 32-byte seed that [`DecapsulationKey::to_bytes`] returned.
    pub fn from_bytes(seed: &[u8; 32]) -> Self {
        Self::from_seed(Zeroizing::new(*seed))
    }

    /// Returns the 32-byte seed, so that it can be wrapped for storage.
    pub fn to_bytes(&self) -> Zeroizing<[u8; 32]> {
        self.seed.clone()
    }

    /// Returns the public key.
    pub fn encapsulation_key(&self) -> EncapsulationKey {
        let bytes = XWing::sk_to_pk(self.parsed_key()).to_bytes();
        EncapsulationKey::new(&bytes).expect("an X-Wing key has 1,216 bytes")
    }

    fn from_seed(seed: Zeroizing<[u8; 32]>) -> Self {
        let parsed = OnceLock::new();
        Self { seed, parsed }
    }

    fn parsed_key(&self) -> &ParsedKey {
        self.parsed.get_or_init(|| {
            ParsedKey::from_bytes(self.seed.as_ref()).expect("every 32 bytes are a seed")
        })
    }
}

impl fmt::Debug for DecapsulationKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("DecapsulationKey(redacted)")
    }
}

/// The recipient's key is not a valid X-Wing key, and should not have been certified.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the recipient's key is not a valid X-Wing key")]
pub struct SealToError;

/// The message was not sealed to this key with this context. The error deliberately gives no
/// details.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("cannot open the sealed message")]
pub struct OpenError;

/// Checks that messages can be sealed to a key. This is much cheaper than sealing one.
///
/// # Errors
/// [`SealToError`] if the key is not a valid X-Wing key.
pub fn check_recipient(key: &EncapsulationKey) -> Result<(), SealToError> {
    <XWing as Kem>::PublicKey::from_bytes(key.as_bytes())
        .ok()
        .filter(|parsed| parsed.takes_messages())
        .map(drop)
        .ok_or(SealToError)
}

/// An HPKE message that is ready for its plaintext. The key encapsulation, which is most of the
/// work, is already done.
///
/// # Security
/// A context seals only one message: [`SenderContext::seal`] consumes it, and it is not `Clone`.
/// Its key is zeroed on drop.
pub struct SenderContext {
    encapsulated: <XWing as Kem>::EncappedKey,
    context: AeadCtxS<AesGcm256, HkdfSha256, XWing>,
}

impl SenderContext {
    /// Prepares a message to the key `to` with the context `info`.
    ///
    /// # Errors
    /// [`SealToError`] if `to` is not a valid X-Wing key.
    pub fn new(
        rng: &mut impl CryptoRng,
        to: &EncapsulationKey,
        info: &[u8],
    ) -> Result<Self, SealToError> {
        let public = <XWing as Kem>::PublicKey::from_bytes(to.as_bytes());
        let mode = OpModeS::Base;
        let public = public.map_err(|_| SealToError)?;
        let (encapsulated, context) =
            setup_sender_with_rng::<AesGcm256, HkdfSha256, XWing>(&mode, &public, info, rng)
                .map_err(|_| SealToError)?;
        Ok(Self {
            encapsulated,
            context,
        })
    }

    /// Encrypts `plaintext` and returns the complete message.
    ///
    /// # Errors
    /// [`SealToError`] if the plaintext is too long for one message.
    pub fn seal(mut self, plaintext: &[u8]) -> Result<Vec<u8>, SealToError> {
        let ciphertext = self.context.seal(plaintext, &[]).map_err(|_| SealToError)?;
        let mut sealed = Vec::with_capacity(ENCAPSULATED + ciphertext.len());
        sealed.extend_from_slice(&self.encapsulated.to_bytes());
        sealed.extend_from_slice(&ciphertext);
        Ok(sealed)
    }

    /// Works like [`SenderContext::seal`] without a copy. `buffer` has the length of the complete
    /// message, and the plaintext begins after its first [`ENCAPSULATED`] bytes.
    ///
    /// # Errors
    /// [`SealToError`] if the buffer is shorter than [`OVERHEAD`], or too long for one message.
    pub fn seal_in_place(mut self, buffer: &mut [u8]) -> Result<(), SealToError> {
        let length = buffer.len().checked_sub(OVERHEAD).ok_or(SealToError)?;
        let (encapsulated, rest) = buffer.split_at_mut(ENCAPSULATED);
        let (text, tag) = rest.split_at_mut(length);
        let sealed = self.context.seal_inout_detached(text.into(), &[]);
        sealed.map_err(|_| SealToError)?.write_exact(tag);
        self.encapsulated.write_exact(encapsulated);
        Ok(())
    }
}

impl fmt::Debug for SenderContext {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("SenderContext(redacted)")
    }
}

/// Seals a message to the key `to` with the context `info`.
///
/// # Errors
/// [`SealToError`] if `to` is not a valid X-Wing key.
pub fn seal(
    rng: &mut impl CryptoRng,
    to: &EncapsulationKey,
    info: &[u8],
    plaintext: &[u8],
) -> Result<Vec<u8>, SealToError> {
    SenderContext::new(rng, to, info)?.seal(plaintext)
}

/// Opens a message sealed to a key under a context.
///
/// # Errors
/// [`OpenError`], the same for every cause.
pub fn open(
    key: &DecapsulationKey,
    info: &[u8],
    sealed: &[u8],
) -> Result<Zeroizing<Vec<u8>>, OpenError> {
    let (encapsulated, ciphertext) = sealed.split_at_checked(ENCAPSULATED).ok_or(OpenError)?;
    let encapsulated =
        <XWing as Kem>::EncappedKey::from_bytes(encapsulated).map_err(|_| OpenError)?;
    ::hpke::single_shot_open::<AesGcm256, HkdfSha256, XWing>(
        &OpModeR::Base,
        key.parsed_key(),
        &encapsulated,
        info,
        ciphertext,
        &[],
    )
    .map(Zeroizing::new)
    .map_err(|_| OpenError)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A member holds the keys of all its periods, and opens many messages with a few of them.
    #[test]
    fn a_key_is_parsed_once_and_not_before_it_is_used() {
        let key = DecapsulationKey::from_bytes(&[7; 32]);
        assert!(key.parsed.get().is_none());
        let public = key.encapsulation_key();
        let parsed = std::ptr::from_ref(key.parsed_key());
        let _ = open(&key, b"info", &[0; OVERHEAD]);
        assert_eq!(key.encapsulation_key(), public);
        assert!(std::ptr::eq(parsed, key.parsed_key()));
    }
}

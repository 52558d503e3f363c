//! Seals the keys that several machines must share: each jurisdiction's pseudonym key, and the
//! edges' record key.
//!
//! A roster names each key by its digest, and the digest that the organisations compare covers it.
//! Two machines therefore cannot be given different keys for one jurisdiction.

use std::collections::BTreeMap;

use bailiwick_envelope::{HashTag, HpkeTag, hash};
use bailiwick_threshold::{DecapsulationKey, hpke};
use bailiwick_types::{Digest, Name};
use base64::prelude::{BASE64_STANDARD, Engine as _};
#[cfg(feature = "full")]
use rand_core::CryptoRng;
use zeroize::Zeroizing;

#[cfg(feature = "full")]
use crate::card::EncryptionKey;
use crate::error::{CeremonyError, invalid_input_error};

/// Shared keys in the clear, by their digests.
#[derive(Default)]
pub(crate) struct SharedKeys(BTreeMap<Digest, Zeroizing<[u8; 32]>>);

impl SharedKeys {
    /// Adds a key, and returns its digest.
    pub(crate) fn insert(&mut self, key: &[u8; 32]) -> Digest {
        let digest = hash(HashTag::Setup, |e| {
            e.text("shared key").bytes(key);
        });
        self.0.insert(digest, Zeroizing::new(*key));
        digest
    }

    /// Adds a random key, and returns its digest.
    #[cfg(feature = "full")]
    pub(crate) fn generate(&mut self, rng: &mut impl CryptoRng) -> Digest {
        let mut key = Zeroizing::new([0; 32]);
        rng.fill_bytes(key.as_mut());
        self.insert(&key)
    }

    #[cfg(feature = "full")]
    pub(crate) fn extend(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    #[cfg(feature = "full")]
    pub(crate) fn digests(&self) -> Vec<Digest> {
        self.0.keys().copied().collect()
    }

    pub(crate) fn key(&self, digest: &Digest) -> Result<&[u8; 32], CeremonyError> {
        self.0.get(digest).map(|key| &**key).ok_or_else(|| {
            invalid_input_error("a sealed key is not the one that the provider's roster names")
        })
    }

    /// Encrypts the keys with the given digests to one receiver.
    #[cfg(feature = "full")]
    pub(crate) fn seal(
        &self,
        digests: &[Digest],
        receiver: &Name,
        to: &EncryptionKey,
        rng: &mut impl CryptoRng,
    ) -> Result<String, CeremonyError> {
        let mut plaintext = Zeroizing::new(Vec::with_capacity(32 * digests.len()));
        for digest in digests {
            plaintext.extend_from_slice(self.key(digest)?);
        }
        let sealed = hpke::seal(rng, &to.0, &hpke_info(receiver), &plaintext)
            .map_err(invalid_input_error)?;
        Ok(BASE64_STANDARD.encode(sealed))
    }

    pub(crate) fn open(
        sealed: &str,
        receiver: &Name,
        key: &DecapsulationKey,
    ) -> Result<Self, CeremonyError> {
        let sealed = BASE64_STANDARD
            .decode(sealed)
            .map_err(invalid_input_error)?;
        let plaintext = hpke::open(key, &hpke_info(receiver), &sealed).map_err(|_| {
            invalid_input_error(format!("the shared keys are not sealed to {receiver}"))
        })?;
        let mut keys = Self::default();
        for key in plaintext.as_chunks::<32>().0 {
            keys.insert(key);
        }
        Ok(keys)
    }
}

fn hpke_info(receiver: &Name) -> Vec<u8> {
    HpkeTag::Setup.info(|e| {
        e.text(receiver.as_str());
    })
}

//! Reads sealed bundles of the first format, which are encrypted to the members' identity keys.
//! Nothing writes this format any more.
//!
//! ```text
//! content = ephemeral key 32 | count 4 | count x (locator 32 | masked seed 32) | HPKE(seed's key, bundle)
//! ```

use bailiwick_envelope::{HashTag, IdentityKey, SigningKey, hash};
use ed25519_dalek::VerifyingKey;
use zeroize::Zeroizing;

use super::{SealedBundle, damage, split_entries};
use crate::error::{CeremonyError, invalid_input_error};

impl SealedBundle {
    /// Decrypts a bundle of the [first format](Self::has_first_format) with a member's identity
    /// key.
    ///
    /// # Errors
    /// Fails if the bundle is not encrypted to this key, or was changed.
    ///
    /// # Security
    /// This runs X25519 with the identity key, on a point that the sender has chosen. Check the
    /// manifest's signature first, and verify the bundle afterwards.
    pub fn open(&self, identity: &SigningKey) -> Result<String, CeremonyError> {
        let content = self.parts.concat();
        let (sender, rest) = content.split_first_chunk::<32>().ok_or_else(damage)?;
        let (entries, body) = split_entries(rest, 64).ok_or_else(damage)?;
        let point = VerifyingKey::from_bytes(sender)
            .ok()
            .filter(|key| !key.is_weak())
            .ok_or_else(damage)?;
        let shared = point
            .to_montgomery()
            .mul_clamped(identity.to_scalar_bytes());
        let shared = Zeroizing::new(shared.to_bytes());

        let derive = |purpose: &str| {
            let digest = hash(HashTag::Setup, |e| {
                e.text(purpose)
                    .bytes(sender)
                    .bytes(&IdentityKey::of(identity).0)
                    .bytes(&shared[..]);
            });
            Zeroizing::new(digest.0)
        };

        let own_locator = derive("bundle locator");
        let mask = derive("bundle mask");
        let (pairs, _) = entries.as_chunks::<32>().0.as_chunks::<2>();
        let masked = pairs
            .iter()
            .find_map(|[locator, masked]| (*locator == *own_locator).then_some(masked))
            .ok_or_else(|| invalid_input_error("the bundle is not encrypted to this member"))?;
        let seed: Zeroizing<[u8; 32]> =
            Zeroizing::new(std::array::from_fn(|index| masked[index] ^ mask[index]));
        self.decrypt_body(&seed, body)
    }
}

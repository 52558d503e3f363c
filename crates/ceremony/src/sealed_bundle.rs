//! A bundle in the form in which the vaults pass it on: encrypted to its organisation's members, and
//! cut into parts. It follows docs/explanation/cryptography.md section 18.
//!
//! ```text
//! content  = ephemeral key 32 | count 4 | count x (locator 32 | masked seed 32) | HPKE(seed, bundle)
//! parts    = the content, in pieces of PART_BYTES
//! manifest = the version, the digests of the bundle and of each part, and the organisation's signature
//! ```
//!
//! The manifest tells a vault what it may store. A member relies only on the bundle's own signature.

use bailiwick_envelope::{
    Encoder, HashTag, HpkeTag, IdentityKey, Signature, SignatureTag, SigningKey, hash, keys, sha256,
};
use bailiwick_threshold::{DecapsulationKey, hpke};
use bailiwick_types::{Digest, Role};
use ed25519_dalek::VerifyingKey;
use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::bundle::Bundle;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::publishing::BundleVersion;
use crate::roster::Roster;
use crate::signed::DOCUMENT_BYTES;

/// The maximum size of a part in bytes, which is a quarter of a message.
pub const PART_BYTES: usize = 1 << 20;
/// The maximum number of parts. A member takes 64 bytes here and about 4 KB in the bundle, so one
/// further part has room for all of them.
const PARTS: usize = DOCUMENT_BYTES / PART_BYTES + 1;

/// An organisation's signed description of a sealed bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleManifest {
    /// The organisation's committee.
    pub committee: Role,
    /// The bundle's version.
    pub version: BundleVersion,
    /// Whether the bundle turns publishing off.
    pub is_last: bool,
    /// The SHA-256 of the bundle's file.
    pub digest: Digest,
    /// The SHA-256 of each part.
    pub parts: Vec<Digest>,
    signature: Vec<u8>,
}

impl BundleManifest {
    fn encode(&self, encoder: &mut Encoder) {
        encoder
            .text("bundle manifest")
            .u8(self.committee.code())
            .u64(self.version.generation)
            .u64(self.version.version)
            .u8(self.is_last.into())
            .digest(&self.digest)
            .list(|list| {
                for part in &self.parts {
                    list.digest(part);
                }
            });
    }

    /// Returns whether the number of parts is possible for a bundle.
    pub fn is_within_limits(&self) -> bool {
        (1..=PARTS).contains(&self.parts.len())
    }

    /// Returns whether the present key of the roster's organisation has signed this manifest.
    pub fn is_signed_by(&self, roster: &Roster) -> bool {
        let verifies = |bytes| {
            let encode = |encoder: &mut Encoder| self.encode(encoder);
            (roster
                .key
                .verify(SignatureTag::Setup, encode, &Signature(bytes)))
            .is_ok()
        };
        self.committee == roster.committee
            && self.version.generation == roster.bundle_version().generation
            && self.is_within_limits()
            && self.signature.as_slice().try_into().is_ok_and(verifies)
    }

    /// Returns whether `part` is the part with this index.
    pub fn has_part(&self, index: usize, part: &[u8]) -> bool {
        part.len() <= PART_BYTES && self.parts.get(index) == Some(&sha256(part))
    }
}

/// A bundle that only the members of its organisation can read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedBundle {
    /// The description of the parts.
    pub manifest: BundleManifest,
    /// The encrypted content.
    pub parts: Vec<Vec<u8>>,
}

impl SealedBundle {
    /// Encrypts a bundle's file to the members that it lists. `key` is the organisation's key.
    ///
    /// # Errors
    /// Fails if the text is not a bundle of that key.
    pub fn seal(
        text: &str,
        key: &SigningKey,
        rng: &mut impl CryptoRng,
    ) -> Result<Self, CeremonyError> {
        let bundle = Bundle::verify(text, Some(IdentityKey::of(key)))?;
        let (content_key, public) = DecapsulationKey::generate(rng);
        let mut seed = Zeroizing::new([0; 32]);
        rng.fill_bytes(seed.as_mut());
        let ephemeral = SigningKey::from_bytes(&seed);
        let sender = IdentityKey::of(&ephemeral);
        let mut entries = Vec::new();
        for member in bundle.own.members.iter().map(|member| &member.card) {
            let secret = MemberSecret::agree(&ephemeral, member.identity, sender, member.identity)
                .ok_or_else(|| invalid_input_error(format!("invalid key of {}", member.name)))?;
            entries.push([secret.locator, *secret.apply_mask(&content_key.to_bytes())].concat());
        }
        // The order of the roster would show which entry is whose.
        entries.sort();
        let count = u32::try_from(entries.len()).map_err(invalid_input_error)?;
        let ciphertext =
            hpke::seal(rng, &public, &hpke_info(), text.as_bytes()).map_err(invalid_input_error)?;
        let content = [
            &sender.0[..],
            &count.to_be_bytes()[..],
            &entries.concat()[..],
            &ciphertext[..],
        ]
        .concat();
        let parts: Vec<Vec<u8>> = content.chunks(PART_BYTES).map(<[u8]>::to_vec).collect();
        let mut manifest = BundleManifest {
            committee: bundle.own.committee,
            version: bundle.own.bundle_version(),
            is_last: bundle.confirmation_limit().is_none(),
            digest: sha256(text.as_bytes()),
            parts: parts.iter().map(|part| sha256(part)).collect(),
            signature: Vec::new(),
        };
        let signature = keys::sign(key, SignatureTag::Setup, |encoder| manifest.encode(encoder));
        manifest.signature = signature.0.to_vec();
        Ok(Self { manifest, parts })
    }

    /// Returns whether the parts are exactly those of the manifest.
    pub fn is_whole(&self) -> bool {
        self.parts.len() == self.manifest.parts.len()
            && (self.parts.iter().enumerate())
                .all(|(index, part)| self.manifest.has_part(index, part))
    }

    /// Decrypts the bundle's file with a member's identity key.
    ///
    /// # Errors
    /// Fails if the bundle is not encrypted to this key, or was changed.
    ///
    /// # Security
    /// Anyone can encrypt to a member, so the caller must verify the bundle.
    pub fn open(&self, identity: &SigningKey) -> Result<String, CeremonyError> {
        let damaged = || invalid_input_error("the encrypted bundle is damaged");
        let content = self.parts.concat();
        let (sender, entries, ciphertext) = split_content(&content).ok_or_else(damaged)?;
        let secret = MemberSecret::agree(identity, sender, sender, IdentityKey::of(identity))
            .ok_or_else(damaged)?;
        let masked = (entries.as_chunks::<32>().0.as_chunks::<2>().0.iter())
            .find_map(|[locator, masked]| (*locator == secret.locator).then_some(masked))
            .ok_or_else(|| invalid_input_error("the bundle is not encrypted to this member"))?;
        let key = DecapsulationKey::from_bytes(&secret.apply_mask(masked));
        let plaintext = hpke::open(&key, &hpke_info(), ciphertext).map_err(|_| damaged())?;
        require!(
            sha256(&plaintext) == self.manifest.digest,
            "the encrypted bundle is not the one that its manifest names"
        );
        String::from_utf8(plaintext.to_vec()).map_err(|_| damaged())
    }
}

/// Returns the ephemeral key, the members' entries and the ciphertext.
fn split_content(content: &[u8]) -> Option<(IdentityKey, &[u8], &[u8])> {
    let (sender, rest) = content.split_first_chunk()?;
    let (count, rest) = rest.split_first_chunk()?;
    let count = usize::try_from(u32::from_be_bytes(*count)).ok()?;
    let (entries, ciphertext) = rest.split_at_checked(count.checked_mul(64)?)?;
    Some((IdentityKey(*sender), entries, ciphertext))
}

/// The values that the sender of one bundle shares with one member.
struct MemberSecret {
    locator: [u8; 32],
    mask: Zeroizing<[u8; 32]>,
}

impl MemberSecret {
    /// Runs X25519 on the Montgomery forms of two Ed25519 keys, because many members have no other
    /// key. Returns `None` if `other` is not a valid key.
    fn agree(
        own: &SigningKey,
        other: IdentityKey,
        sender: IdentityKey,
        member: IdentityKey,
    ) -> Option<Self> {
        let other = (VerifyingKey::from_bytes(&other.0).ok()).filter(|key| !key.is_weak())?;
        let point = other.to_montgomery().mul_clamped(own.to_scalar_bytes());
        let shared = Zeroizing::new(point.to_bytes());
        let derive = |purpose: &str| {
            let digest = hash(HashTag::Setup, |e| {
                e.text(purpose)
                    .bytes(&sender.0)
                    .bytes(&member.0)
                    .bytes(&shared[..]);
            });
            digest.0
        };
        Some(Self {
            locator: derive("bundle locator"),
            mask: Zeroizing::new(derive("bundle mask")),
        })
    }

    fn apply_mask(&self, seed: &[u8; 32]) -> Zeroizing<[u8; 32]> {
        Zeroizing::new(std::array::from_fn(|index| seed[index] ^ self.mask[index]))
    }
}

/// Shared keys have their receiver's name in this place, and a name has no space.
fn hpke_info() -> Vec<u8> {
    HpkeTag::Setup.info(|e| {
        e.text("sealed bundle");
    })
}

//! A bundle in the form in which the vaults pass it on: encrypted to its organisation's members,
//! and cut into parts. It follows docs/explanation/cryptography.md section 18.
//!
//! ```text
//! content  = MARKER | count 4 | count x HPKE(member's key, seed) | HPKE(seed's key, bundle)
//! parts    = the content, in pieces of PART_BYTES
//! manifest = the version, the digests of the bundle and of each part, and the organisation's signature
//! ```
//!
//! The manifest tells a vault what it may store. A member relies only on the bundle's own
//! signature. If the count is 0, the bundle follows without encryption, and vaults [withhold
//! it](SealedBundle::is_offered_to) from the other organisation.

mod first_format;

use bailiwick_envelope::{
    Encoder, HpkeTag, IdentityKey, Signature, SignatureTag, SigningKey, keys, sha256,
};
use bailiwick_threshold::{DecapsulationKey, hpke};
use bailiwick_types::{Digest, PeerRole, Role};
use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};

use crate::bundle::Bundle;
use crate::card::{Card, Kind};
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::publishing::BundleVersion;
use crate::roster::{ENTRIES, Roster};
use crate::signed::DOCUMENT_BYTES;

/// The maximum size of a part in bytes, which is a quarter of a message.
pub const PART_BYTES: usize = 1 << 20;
/// The start of the content. The first format has a random key in its place.
const MARKER: &[u8] = b"bailiwick sealed bundle format 2";
/// The size of one member's copy of the seed in bytes.
const ENTRY_BYTES: usize = hpke::OVERHEAD + DecapsulationKey::LENGTH;
/// The maximum number of parts.
const PARTS: usize = (DOCUMENT_BYTES + ENTRIES * ENTRY_BYTES) / PART_BYTES + 1;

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
            roster
                .key
                .verify(SignatureTag::Setup, encode, &Signature(bytes))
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
    /// Encrypts a bundle's file to the members that have a [bundle key](Card::bundle_key), unless
    /// it [must stay plain](Roster::publishes_in_plain). `key` is the organisation's key.
    ///
    /// # Errors
    /// Fails if the text is not a bundle of that key.
    pub fn seal(
        text: &str,
        key: &SigningKey,
        rng: &mut impl CryptoRng,
    ) -> Result<Self, CeremonyError> {
        let bundle = Bundle::verify(text, Some(IdentityKey::of(key)))?;
        let content = if bundle.own.publishes_in_plain() {
            [MARKER, &0_u32.to_be_bytes()[..], text.as_bytes()].concat()
        } else {
            encrypt(text, &bundle.own, rng)?
        };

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
            && self
                .parts
                .iter()
                .enumerate()
                .all(|(index, part)| self.manifest.has_part(index, part))
    }

    /// Returns whether this bundle is sealed in the first format, so that only [`Self::open`] reads
    /// it.
    pub fn has_first_format(&self) -> bool {
        !self
            .parts
            .first()
            .is_some_and(|part| part.starts_with(MARKER))
    }

    /// Returns whether the bundle is [not encrypted](Roster::publishes_in_plain).
    pub fn is_plain(&self) -> bool {
        self.parts
            .first()
            .and_then(|part| part.strip_prefix(MARKER))
            .is_some_and(|rest| rest.starts_with(&0_u32.to_be_bytes()))
    }

    /// Returns whether a vault may give the bundle to a caller with this role. A plain one goes to
    /// no role for which counsel can issue certificates, and so not even to the provider's
    /// reviewers.
    pub fn is_offered_to(&self, role: PeerRole) -> bool {
        !(self.is_plain() && matches!(role, PeerRole::ApproverLegalReview | PeerRole::Reviewer))
    }

    /// Decrypts the bundle's file with a member's bundle key.
    ///
    /// # Errors
    /// Fails if the bundle is not encrypted to this key, or was changed.
    ///
    /// # Security
    /// Anyone can encrypt to a member, so the caller must verify the bundle.
    pub fn decrypt(&self, key: Option<&DecapsulationKey>) -> Result<String, CeremonyError> {
        let content = self.parts.concat();
        let entries = content
            .strip_prefix(MARKER)
            .and_then(|rest| split_entries(rest, ENTRY_BYTES));
        let (entries, body) = entries.ok_or_else(damage)?;
        if entries.is_empty() {
            return self.check_text(body);
        }

        let seed = entries
            .chunks(ENTRY_BYTES)
            .find_map(|entry| hpke::open(key?, &hpke_info("bundle seed"), entry).ok())
            .ok_or_else(|| {
                invalid_input_error(
                    "the bundle is not encrypted to this member; if its card is from release 1.1.0 \
                     or earlier, run `bailiwick node renew`",
                )
            })?;
        self.decrypt_body(seed.as_slice().try_into().map_err(|_| damage())?, body)
    }

    fn decrypt_body(&self, seed: &[u8; 32], body: &[u8]) -> Result<String, CeremonyError> {
        let key = DecapsulationKey::from_bytes(seed);
        let plaintext =
            hpke::open(&key, &hpke_info("sealed bundle"), body).map_err(|_| damage())?;
        self.check_text(&plaintext)
    }

    fn check_text(&self, bytes: &[u8]) -> Result<String, CeremonyError> {
        require!(
            sha256(bytes) == self.manifest.digest,
            "the encrypted bundle is not the one that its manifest names"
        );
        String::from_utf8(bytes.to_vec()).map_err(|_| damage())
    }
}

impl Roster {
    /// Iterates over the members that would fetch bundles, but whose cards have no bundle key yet.
    pub fn members_without_bundle_key(&self) -> impl Iterator<Item = &Card> {
        self.members
            .iter()
            .map(|member| &member.card)
            .filter(|card| card.kind.fetches_bundles() && !card.has_only_passkeys())
            .filter(|card| card.bundle_key().is_none())
    }

    /// Returns whether bundles are published without encryption, because a vault could not fetch
    /// them otherwise. Only the provider has vaults, and they read its bundle in any case.
    pub fn publishes_in_plain(&self) -> bool {
        self.members_without_bundle_key()
            .any(|card| card.kind == Kind::Vault)
    }
}

fn encrypt(
    text: &str,
    roster: &Roster,
    rng: &mut impl CryptoRng,
) -> Result<Vec<u8>, CeremonyError> {
    let (content_key, public) = DecapsulationKey::generate(rng);
    let mut entries = Vec::new();
    for key in roster
        .members
        .iter()
        .filter_map(|member| member.card.bundle_key())
    {
        let entry = hpke::seal(
            rng,
            &key.0,
            &hpke_info("bundle seed"),
            &content_key.to_bytes()[..],
        );
        entries.push(entry.map_err(invalid_input_error)?);
    }

    // The order of the roster would show which entry is whose.
    entries.sort();
    let count = u32::try_from(entries.len()).map_err(invalid_input_error)?;
    let body = hpke::seal(rng, &public, &hpke_info("sealed bundle"), text.as_bytes())
        .map_err(invalid_input_error)?;

    Ok([
        MARKER,
        &count.to_be_bytes()[..],
        &entries.concat()[..],
        &body[..],
    ]
    .concat())
}

/// Splits a count and that many entries of `size` bytes from the rest.
fn split_entries(content: &[u8], size: usize) -> Option<(&[u8], &[u8])> {
    let (count, rest) = content.split_first_chunk()?;
    let count = usize::try_from(u32::from_be_bytes(*count))
        .ok()
        .filter(|count| *count <= ENTRIES)?;
    rest.split_at_checked(count * size)
}

fn damage() -> CeremonyError {
    invalid_input_error("the encrypted bundle is damaged")
}

/// Shared keys have their receiver's name in this place, and a name has no space, unlike `purpose`.
fn hpke_info(purpose: &str) -> Vec<u8> {
    HpkeTag::Setup.info(|e| {
        e.text(purpose);
    })
}

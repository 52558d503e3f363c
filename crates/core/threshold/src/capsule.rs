//! Seals and opens capsules (docs/explanation/cryptography.md section 11). A capsule stores an
//! approver's shares of one held record, encrypted under the approver's own key for the hold. The
//! record can then still be disclosed after the keys of its period are destroyed.
//!
//! ```text
//! capsule = AES-256-GCM(key = mac(K_hold, hold, H("hold", hold id, kid, R, m, x)), nonce 0, aad = that H;
//!                       E(A, v) .. for all A with the slot, ascending)
//! ```
//! The zero nonce is safe because each derived key encrypts only one message, which is determined
//! by the key's context. This module does not check whether the approver is authorised. Only
//! `bailiwick-release-checks` calls it, and shares never leave this crate while capsules are made.

use std::fmt;

use aes_gcm::aead::{Aead, Payload};
use aes_gcm::{Aes256Gcm, KeyInit};
use bailiwick_envelope::MacTag;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::header::{SealedPart, VerifiedHeader};
use bailiwick_envelope::hold::{Capsule, CapsulePlace, VerifiedHold};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::release::RecordValues;
use bailiwick_types::{Digest, HoldId, Threshold, Timestamp};
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use crate::hpke::DecapsulationKey;
use crate::keys::{decode_sets, encode_sets, holder_sets_with};
use crate::member::{PartError, open_sealed_part};
use crate::prf::Prf;

/// `K_hold`, an approver's own key for one hold. It is zeroed on drop, and is not `Clone`. When the
/// hold ends, the approver destroys the stored key, which makes all of the hold's capsules
/// unreadable.
pub struct HoldKey(Zeroizing<[u8; 32]>);

impl HoldKey {
    /// The key's length in bytes.
    pub const LENGTH: usize = 32;

    /// Generates a random key.
    pub fn generate(rng: &mut impl CryptoRng) -> Self {
        let mut key = Zeroizing::new([0; 32]);
        rng.fill_bytes(key.as_mut());
        Self(key)
    }

    /// Restores a key from the bytes that [`HoldKey::to_bytes`] returned.
    pub fn from_bytes(bytes: &[u8; 32]) -> Self {
        Self(Zeroizing::new(*bytes))
    }

    /// Returns the key's bytes, so that it can be wrapped for storage.
    pub fn to_bytes(&self) -> Zeroizing<[u8; 32]> {
        self.0.clone()
    }

    /// Returns whether a capsule was made with this key. Its shares are not returned.
    pub fn has_sealed(&self, capsule: &Capsule) -> bool {
        self.decrypt(capsule).is_some()
    }

    fn decrypt(&self, capsule: &Capsule) -> Option<Zeroizing<Vec<u8>>> {
        let hash = capsule.place.hash();
        let payload = Payload {
            msg: &capsule.sealed,
            aad: &hash.0,
        };
        let opened = self.cipher(&hash).decrypt(&[0; 12].into(), payload);
        opened.ok().map(Zeroizing::new)
    }

    /// Returns the cipher for one capsule, keyed with `mac(K_hold, hold, H("hold", ..))`.
    fn cipher(&self, hash: &Digest) -> Aes256Gcm {
        let key = Zeroizing::new(Prf::new(&self.0).mac(MacTag::Hold, &hash.0));
        Aes256Gcm::new((&*key).into())
    }
}

impl fmt::Debug for HoldKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("HoldKey(redacted)")
    }
}

/// The reason why capsules cannot be made or opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CapsuleError {
    /// The hold has ended.
    #[error("hold {0} has ended")]
    Ended(HoldId),
    /// The record at this index belongs to another session, is outside the hold, or has a block
    /// number beyond the session's limit.
    #[error("record {0} does not belong to this session, or is outside the hold")]
    OutOfHold(usize),
    /// The approver's own part of the session cannot be opened.
    #[error("this member's part of the session is unusable")]
    Part(#[from] PartError),
    /// The capsule was not made by this approver for this record, period and hold.
    #[error("the capsule belongs to another hold, period, member or record")]
    Forged,
}

/// Makes a capsule for each held record of one session. `records` has each record's label and the
/// commitment to its plaintext (alpha), sorted by block. `bailiwick-release-checks` must have verified
/// them against the edge's manifests.
///
/// # Errors
/// Returns [`CapsuleError`], in which case no capsule was made.
pub fn seal_capsules(
    hold: &VerifiedHold,
    hold_key: &HoldKey,
    header: &VerifiedHeader,
    certificate: &VerifiedCertificate,
    (part, key): (&SealedPart, &DecapsulationKey),
    records: &[(Label, Digest)],
    now: Timestamp,
) -> Result<Vec<Capsule>, CapsuleError> {
    if !hold.is_live(now) {
        return Err(CapsuleError::Ended(hold.id()));
    }

    for (index, (label, _)) in records.iter().enumerate() {
        let of_session = label.sid == header.sid() && label.block < header.body().max_block;
        if !of_session || !hold.order().may_keep(label) {
            return Err(CapsuleError::OutOfHold(index));
        }
    }

    let mut opened = open_sealed_part(header, certificate, part, key)?;
    let mut capsules = Vec::with_capacity(records.len());
    for (label, alpha) in records {
        let place = CapsulePlace {
            hold: hold.id(),
            kid: header.body().kid,
            role: part.role,
            slot: part.slot,
            x: label.record_input(alpha),
        };

        for values in opened.values(label.block, &[(0, place.x)]) {
            capsules.push(seal(hold_key, place, &values));
        }
    }

    Ok(capsules)
}

fn seal(key: &HoldKey, place: CapsulePlace, values: &RecordValues) -> Capsule {
    let values = values.values.iter().map(|(set, value)| (*set, value));
    let plaintext = encode_sets(values);
    let hash = place.hash();
    let payload = Payload {
        msg: &plaintext,
        aad: &hash.0,
    };
    let sealed = key
        .cipher(&hash)
        .encrypt(&[0; 12].into(), payload)
        .expect("a capsule is far below the cipher's limit");
    Capsule { place, sealed }
}

/// Decrypts the capsule of one record, to release its shares for a request. `place` identifies the
/// capsule that the caller expects. The capsule's own claim is not trusted.
///
/// # Errors
/// Returns [`CapsuleError::Forged`] unless this approver made the capsule with this key for exactly
/// this hold, period, slot and `x`.
///
/// # Security
/// Only the release procedure in `bailiwick-release-checks` may call this, after all checks of
/// docs/explanation/cryptography.md section 8 have passed for a request with its own quorum
/// certificate.
pub fn open_capsule(
    hold_key: &HoldKey,
    place: &CapsulePlace,
    capsule: &Capsule,
    threshold: Threshold,
    index: u32,
) -> Result<RecordValues, CapsuleError> {
    if capsule.place != *place {
        return Err(CapsuleError::Forged);
    }
    let opened = hold_key.decrypt(capsule).ok_or(CapsuleError::Forged)?;
    let sets = holder_sets_with(threshold, place.slot);
    let values = decode_sets(&opened, &sets, |value| value).ok_or(CapsuleError::Forged)?;
    Ok(RecordValues { index, values })
}

//! The objects that a member produces when it releases (docs/explanation/cryptography.md section
//! 8): the intent that it must log first, and the *partial* that carries its values to the
//! recipient.
//!
//! ```text
//! place   = E(rd, leaf index, kid, R, m, chunk)
//! body    = E([place], selection, roster, [(index, v for all A with m)])
//! message = HPKE(recipient; info = E("rel", rd, leaf index, kid, R, m, chunk);
//!                plaintext = E(body, Sig(m, "rel", "partial", body)))
//! ```
//! This module computes no values. Only `bailiwick-release-checks` can have them computed.

use bailiwick_types::limits::PARTIAL_CHUNK_RECORDS;
use bailiwick_types::{Digest, KeyId, RequestId, Role, SelectionId, Slot, SlotMask};
use zeroize::Zeroize;

use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::tags::{HpkeTag, SignatureTag};
use crate::{canonical_fields, canonical_serde};

/// A member's signed intent to release, which it logs before it computes any value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReleaseIntent {
    /// The request.
    pub request: RequestId,
    /// The selection.
    pub selection: SelectionId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The number of records for which the member releases its values.
    pub count: u32,
    /// The hash of the recipient's key, `H("recipient", key)`.
    pub recipient: Digest,
    /// The member's signature, `Sig(m, "rel", ..)`, over the fields above. It ensures that only the
    /// member can log its release.
    pub signature: Signature,
}

impl ReleaseIntent {
    /// Signs an intent.
    pub fn sign(mut unsigned: Self, key: &SigningKey) -> Self {
        unsigned.signature = sign(key, SignatureTag::Release, |e| unsigned.encode_fields(e));
        unsigned
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this intent.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        member.verify(
            SignatureTag::Release,
            |e| self.encode_fields(e),
            &self.signature,
        )
    }

    fn encode_fields(&self, encoder: &mut Encoder) {
        encoder.text("intent");
        self.signed(encoder);
    }
}

canonical_fields!(ReleaseIntent as "release": request, selection, role, slot, count, recipient | signature);

/// One approver's shares of one record's key. There is one share for each session key that the
/// approver has, in ascending order of the set of slots that have that key.
#[derive(Clone, PartialEq, Eq)]
pub struct RecordValues {
    /// The record's place in the selection, from 0.
    pub index: u32,
    /// The approver's shares, each with the set of slots that have the session key behind it, in
    /// ascending order of those sets.
    pub values: Vec<(SlotMask, [u8; 32])>,
}

impl Drop for RecordValues {
    fn drop(&mut self) {
        for (_, value) in &mut self.values {
            value.zeroize();
        }
    }
}

impl Canonical for RecordValues {
    fn encode(&self, encoder: &mut Encoder) {
        encoder.u32(self.index).list(|list| {
            for (holders, value) in &self.values {
                list.u8(holders.0).bytes(value);
            }
        });
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let index = decoder.u32("values.index")?;
        let values = decoder.each("values.list", |list| {
            let holders = SlotMask(list.u8("values.holders")?);
            Ok((holders, list.array("values.value")?))
        })?;
        if values.is_sorted_by(|a, b| a.0 < b.0) {
            Ok(Self { index, values })
        } else {
            Err(DecodeError::value("values", "repeated or out of order"))
        }
    }
}

/// Identifies a partial. The partial's HPKE context binds all of these fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PartialPlace {
    /// The request.
    pub request: RequestId,
    /// The index of the release leaf in the log.
    pub leaf_index: u64,
    /// The key period of its records.
    pub kid: KeyId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The chunk's number within the key period, from 0.
    pub chunk: u32,
}

impl PartialPlace {
    /// Returns the HPKE context, `info = E("rel", rd, leaf index, kid, R, m, chunk)`.
    pub fn info(&self) -> Vec<u8> {
        HpkeTag::Release.info(|e| self.encode(e))
    }
}

canonical_fields!(PartialPlace as "partial": request, leaf_index, kid, role, slot, chunk);

/// A partial: a member's values for up to 1,024 records of one request.
#[derive(Clone, PartialEq, Eq)]
pub struct PartialBody {
    /// The request, member and chunk that this partial is for.
    pub place: PartialPlace,
    /// The selection.
    pub selection: SelectionId,
    /// The version of the key certificate's membership, which is the number of roster updates in
    /// force.
    pub roster: u32,
    /// The approver's shares for each record, in ascending order of the records' indices in the
    /// selection.
    pub records: Vec<RecordValues>,
}

impl PartialBody {
    /// Signs the body as a member: `Sig(m, "rel", "partial", body)`.
    pub fn sign(&self, key: &SigningKey) -> Signature {
        sign(key, SignatureTag::Release, |e| self.encode_fields(e))
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this body.
    pub fn verify(&self, key: &IdentityKey, signature: &Signature) -> Result<(), SignatureError> {
        key.verify(SignatureTag::Release, |e| self.encode_fields(e), signature)
    }

    fn encode_fields(&self, encoder: &mut Encoder) {
        encoder.text("partial");
        self.encode(encoder);
    }
}

canonical_fields!(
    PartialBody as "partial": place, selection, roster, records[PARTIAL_CHUNK_RECORDS];
    "records", "repeated or out of order": |body| body.records.is_sorted_by(|a, b| a.index < b.index)
);

/// A partial sealed to the recipient.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SealedPartial {
    /// The request, member and chunk that this partial is for.
    pub place: PartialPlace,
    /// The HPKE encapsulated key, followed by the ciphertext.
    pub sealed: Vec<u8>,
}

canonical_fields!(SealedPartial as "partial": place, sealed);

canonical_serde!(ReleaseIntent, SealedPartial, PartialPlace);

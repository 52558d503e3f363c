//! A record's label, which is its unencrypted metadata, and the hashes that bind the label to the
//! record's content and key (docs/explanation/cryptography.md section 6).
//!
//! ```text
//! l     = E(sid, b, i, jurisdiction, edge id, record id, pseudonym key version, subject
//!           pseudonym, category, observed minute)
//! alpha = H("alpha", l, rho, pt')         x = H("x", l, alpha)
//! leaf  = H("leaf", i, l, alpha, SHA-256(ct))
//! ```

use bailiwick_types::{
    Category, Digest, Jurisdiction, Minute, Name, RecordId, SessionId, SubjectPseudonym,
};

use crate::encoding::Canonical;
use crate::selection::RecordPosition;
use crate::tags::{HashTag, hash, sha256};
use crate::{canonical_fields, canonical_serde};

/// A record's metadata, which is everything except its plaintext. The record's key is bound to
/// every byte of the label.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The session.
    pub sid: SessionId,
    /// The block's number within the session.
    pub block: u16,
    /// The record's number within the block.
    pub index: u16,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The edge that sealed the record.
    pub edge: Name,
    /// The record's id.
    pub record: RecordId,
    /// The version of the pseudonym key.
    pub pseudonym_version: u16,
    /// The subject.
    pub subject: SubjectPseudonym,
    /// The record's kind: phone number or IP address.
    pub category: Category,
    /// The whole minute of the observation; the exact instant is inside the plaintext.
    pub minute: Minute,
}

impl Label {
    /// Computes `H("lp", l, pt')`, the hash of this label and the padded plaintext. The random
    /// value `rho` in the record's commitment is derived from it.
    pub fn plaintext_hash(&self, padded: &[u8]) -> Digest {
        hash(HashTag::LabelPlaintext, |e| {
            e.list(|e| self.encode(e)).bytes(padded);
        })
    }

    /// Computes the commitment to the plaintext, `alpha = H("alpha", l, rho, pt')`.
    pub fn alpha(&self, rho: &[u8; 32], padded: &[u8]) -> Digest {
        hash(HashTag::Alpha, |e| {
            e.list(|e| self.encode(e)).bytes(rho).bytes(padded);
        })
    }

    /// Returns the record's position, given the partition that its session writes to.
    pub fn position(&self, partition: u16) -> RecordPosition {
        RecordPosition {
            partition,
            sid: self.sid,
            block: self.block,
            index: self.index,
        }
    }

    /// Computes `x = H("x", l, alpha)`, the hash of this label and the commitment to the plaintext.
    /// Approvers compute their shares of the record's key from it.
    pub fn record_input(&self, alpha: &Digest) -> Digest {
        hash(HashTag::RecordInput, |e| {
            e.list(|e| self.encode(e)).digest(alpha);
        })
    }

    /// Computes `H("leaf", i, l, alpha, SHA-256(ct))`, the record's leaf in its batch manifest.
    pub fn manifest_leaf(&self, alpha: &Digest, ciphertext_hash: &Digest) -> Digest {
        hash(HashTag::Leaf, |e| {
            e.u16(self.index)
                .list(|e| self.encode(e))
                .digest(alpha)
                .digest(ciphertext_hash);
        })
    }

    /// Hashes `ciphertext` and calls [`Label::manifest_leaf`].
    pub fn manifest_leaf_of(&self, alpha: &Digest, ciphertext: &[u8]) -> Digest {
        self.manifest_leaf(alpha, &sha256(ciphertext))
    }
}

canonical_fields!(
    Label as "label":
    sid, block, index, jurisdiction, edge, record, pseudonym_version, subject, category, minute
);

canonical_serde!(Label);

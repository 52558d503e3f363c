//! A sealed block: up to 4,096 records under one signed manifest (docs/explanation/cryptography.md
//! section 6). One Raft entry has up to 16 blocks.
//!
//! ```text
//! manifest = E(sid, b, count, root, H("man", previous), edge time)     signed by the edge
//! root     = Merkle root over H("leaf", i, l, alpha, SHA-256(ct))
//!
//! wire     = sid 32 | block u16 | count u16 | root 32 | previous 32 | edge time u64
//!          | signature 64 | pseudonym version u16 | row ..
//! row      = category u8 | record id 16 | subject 16 | minute u32 | alpha 32
//!          | ciphertext 80 (phone) or 96 (ip)
//!            with 128 added to the category: | search token 16
//!            with 192 or 160 added:          | search token 16 | details, with a short or a long account id
//! ```
//! The wire form stores the fields that all records share only once. Labels are rebuilt from it and
//! from the session. Signatures and hashes cover the manifest, not the wire form.

use bailiwick_tlog::{Hash, VerifyError, chunk_roots, empty_root, verify_inclusion};
use bailiwick_types::{
    Category, Digest, Jurisdiction, Minute, Name, RecordId, SessionId, SubjectPseudonym, Timestamp,
};

use crate::details::{AccountPadding, SealedDetails};
use crate::encoding::Canonical;
#[cfg(feature = "full")]
use crate::encoding::DecodeError;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::label::Label;
use crate::search::{SearchToken, TOKEN_BYTES};
use crate::tags::{HashTag, SignatureTag, hash};
use crate::{canonical_fields, canonical_serde};

#[cfg(feature = "full")]
pub use super::borrowed::{BorrowedBlock, BorrowedRecord};
#[cfg(feature = "full")]
pub use super::leaf_hasher::LeafHasher;
#[cfg(feature = "full")]
use super::leaf_hasher::hashed_fields;

/// The number of bytes that sealing adds to a padded plaintext: the random value `rho` and the AEAD
/// tag.
pub const SEAL_OVERHEAD: usize = 32 + 16;
/// The size in bytes of the fields that precede a record's ciphertext in an encoded block.
pub(super) const ROW_HEAD: usize = 1 + 16 + 16 + 4 + 32;
/// The flag that is added to a record's category byte in an encoded block if a search token follows
/// the record's ciphertext.
pub(super) const HAS_TOKEN: u8 = 0x80;
/// The flags of a record whose search token is followed by details with a short account id.
pub(super) const SHORT_DETAILS: u8 = HAS_TOKEN | 0x40;
/// The flags of a record whose search token is followed by details with a long account id.
pub(super) const LONG_DETAILS: u8 = HAS_TOKEN | 0x20;
/// The size in bytes of the fields that precede the records in an encoded block.
#[cfg(feature = "full")]
pub(super) const BLOCK_HEAD: usize = 32 + 2 + 2 + 32 + 32 + 8 + 64 + 2;

/// The data that follows the ciphertext in a row of the wire form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RowSuffix {
    /// The record cannot be searched.
    None,
    /// A search token.
    Token,
    /// A search token and details.
    Details(AccountPadding),
}

impl RowSuffix {
    /// Returns the first byte of a row with this suffix.
    pub fn row_code(self, category: Category) -> u8 {
        let flags = match self {
            Self::None => 0,
            Self::Token => HAS_TOKEN,
            Self::Details(AccountPadding::Short) => SHORT_DETAILS,
            Self::Details(AccountPadding::Long) => LONG_DETAILS,
        };
        category.code() | flags
    }

    /// Returns the length in bytes of a row with this suffix.
    pub fn row_length(self, category: Category) -> usize {
        let suffix = match self {
            Self::None => 0,
            Self::Token => TOKEN_BYTES,
            Self::Details(padding) => padding.suffix_length(category),
        };
        ROW_HEAD + SealedRecord::ciphertext_length(category) + suffix
    }
}

/// A sealed record as it is stored, without the label fields that its whole block shares.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SealedRecord {
    /// The record's id.
    pub record: RecordId,
    /// The subject.
    pub subject: SubjectPseudonym,
    /// The record's kind: phone number or IP address.
    pub category: Category,
    /// The whole minute of the observation.
    pub minute: Minute,
    /// The commitment to the plaintext.
    pub alpha: Digest,
    /// The AES-256-GCM encryption of the random value `rho` and the padded plaintext. If the record
    /// can be found by a search, its search token follows, and then its details if it has any.
    pub ciphertext: Vec<u8>,
}

impl SealedRecord {
    /// Returns the length in bytes of a ciphertext of `category`, without a search token.
    pub fn ciphertext_length(category: Category) -> usize {
        category.padded_length() + SEAL_OVERHEAD
    }

    /// Returns the ciphertext without its search token. This is the part that a recipient decrypts.
    pub fn sealed(&self) -> &[u8] {
        let length = Self::ciphertext_length(self.category);
        self.ciphertext.get(..length).unwrap_or(&self.ciphertext)
    }

    /// Returns the token by which a search finds this record, if it has one.
    pub fn search_token(&self) -> Option<SearchToken> {
        SearchToken::behind(self.category, &self.ciphertext)
    }

    /// Returns the record's encrypted port, second and account id, if it has them.
    pub fn details(&self) -> Option<SealedDetails<'_>> {
        SealedDetails::behind(self.category, &self.ciphertext)
    }

    /// Appends the record to `bytes` as a row of the wire form.
    pub fn write_row(&self, bytes: &mut Vec<u8>) {
        let suffix = match self.details() {
            Some(details) => RowSuffix::Details(details.padding),
            None if self.search_token().is_some() => RowSuffix::Token,
            None => RowSuffix::None,
        };
        bytes.push(suffix.row_code(self.category));
        bytes.extend_from_slice(&self.record.0);
        bytes.extend_from_slice(&self.subject.0);
        bytes.extend_from_slice(&self.minute.0.to_be_bytes());
        bytes.extend_from_slice(&self.alpha.0);
        bytes.extend_from_slice(&self.ciphertext);
    }

    /// Reads one row from the start of `rest`, and advances `rest` past it.
    ///
    /// # Errors
    /// [`DecodeError`] for an unknown category or too few bytes.
    #[cfg(feature = "full")]
    pub fn read_row(rest: &mut &[u8]) -> Result<Self, DecodeError> {
        BorrowedRecord::read_row(rest).map(|record| record.to_sealed())
    }

    /// Decodes a record from exactly one row.
    ///
    /// # Errors
    /// Returns [`DecodeError`] if the row is invalid or has trailing bytes.
    #[cfg(feature = "full")]
    pub fn from_row(row: &[u8]) -> Result<Self, DecodeError> {
        BorrowedRecord::from_row(row).map(|record| record.to_sealed())
    }

    /// Builds the record's label from its block's shared fields and its index in the block.
    pub fn label(&self, place: &BlockPlace, index: u16) -> Label {
        Label {
            sid: place.sid,
            block: place.block,
            index,
            jurisdiction: place.jurisdiction,
            edge: place.edge.clone(),
            record: self.record,
            pseudonym_version: place.pseudonym_version,
            subject: self.subject,
            category: self.category,
            minute: self.minute,
        }
    }
}

/// The label fields that all records in a block share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlockPlace {
    /// The session.
    pub sid: SessionId,
    /// The block's number.
    pub block: u16,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The edge.
    pub edge: Name,
    /// The version of the pseudonym key.
    pub pseudonym_version: u16,
}

/// The summary of a block that its edge signs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BatchManifest {
    /// The session.
    pub sid: SessionId,
    /// The block's number, from 0, without gaps.
    pub block: u16,
    /// The number of records, from 1 to 4,096.
    pub count: u16,
    /// The Merkle root over the records' leaves.
    pub root: Digest,
    /// The [`BatchManifest::hash`] of the previous block, or zeros for block 0.
    pub previous: Digest,
    /// The time at which the edge sealed the block, by its own clock.
    pub edge_time: Timestamp,
}

impl BatchManifest {
    /// Verifies a Merkle proof that the block's record at `index` has this leaf.
    ///
    /// # Errors
    /// [`VerifyError`] when the proof does not lead from the leaf to the manifest's root.
    pub fn includes(&self, index: u16, leaf: &Digest, proof: &[Digest]) -> Result<(), VerifyError> {
        let proof: Vec<Hash> = proof.iter().map(|hash| hash.0).collect();
        let record_index = u64::from(index);
        let count = u64::from(self.count);
        verify_inclusion(&leaf.0, record_index, count, &self.root.0, &proof)
    }

    /// Computes `H("man", manifest)`.
    pub fn hash(&self) -> Digest {
        hash(HashTag::Manifest, |e| self.encode(e))
    }

    /// Signs the manifest.
    pub fn sign(&self, edge: &SigningKey) -> Signature {
        sign(edge, SignatureTag::Manifest, |e| self.encode(e))
    }

    /// Verifies the edge's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this manifest.
    pub fn verify(&self, edge: &IdentityKey, signature: &Signature) -> Result<(), SignatureError> {
        edge.verify(SignatureTag::Manifest, |e| self.encode(e), signature)
    }
}

canonical_fields!(BatchManifest as "manifest": sid, block, count, root, previous, edge_time);

canonical_serde!(BatchManifest);

/// A block on its way from an edge to a shard.
#[cfg(feature = "full")]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SealedBlock {
    /// The manifest.
    pub manifest: BatchManifest,
    /// The edge's signature of the manifest.
    pub signature: Signature,
    /// The version of the pseudonym key under which the subjects were derived.
    pub pseudonym_version: u16,
    /// The records in order.
    pub records: Vec<SealedRecord>,
}

#[cfg(feature = "full")]
impl SealedBlock {
    /// Encodes the block in its wire form.
    pub fn to_wire(&self) -> Vec<u8> {
        let row_length = |record: &SealedRecord| ROW_HEAD + record.ciphertext.len();
        let rows: usize = self.records.iter().map(row_length).sum();
        let mut bytes = Vec::with_capacity(BLOCK_HEAD + rows);
        bytes.extend_from_slice(&self.manifest.sid.0);
        bytes.extend_from_slice(&self.manifest.block.to_be_bytes());
        bytes.extend_from_slice(&self.manifest.count.to_be_bytes());
        bytes.extend_from_slice(&self.manifest.root.0);
        bytes.extend_from_slice(&self.manifest.previous.0);
        bytes.extend_from_slice(&self.manifest.edge_time.0.to_be_bytes());
        bytes.extend_from_slice(&self.signature.0);
        bytes.extend_from_slice(&self.pseudonym_version.to_be_bytes());
        for record in &self.records {
            record.write_row(&mut bytes);
        }
        bytes
    }

    /// Decodes a block from its wire form, which must take up all of `bytes`.
    ///
    /// # Errors
    /// [`DecodeError`] names what is wrong.
    pub fn from_wire(bytes: &[u8]) -> Result<Self, DecodeError> {
        BorrowedBlock::from_wire(bytes).map(|block| block.to_sealed())
    }

    /// Decodes a block that must have no search tokens. A block with tokens gets the same error as
    /// it does from builds that do not support them.
    ///
    /// # Errors
    /// [`DecodeError`] names what is wrong.
    pub fn from_plain_wire(bytes: &[u8]) -> Result<Self, DecodeError> {
        BorrowedBlock::from_plain_wire(bytes).map(|block| block.to_sealed())
    }

    /// Returns the record count that a wire form claims, without validating it. Use it only for
    /// counters.
    pub fn count_of(wire: &[u8]) -> u16 {
        wire.get(34..36)
            .and_then(|bytes| bytes.try_into().ok())
            .map_or(0, u16::from_be_bytes)
    }

    /// Checks the block against its session: number, chain, count, root and signature.
    ///
    /// # Errors
    /// [`BlockError`] names the first check that fails.
    pub fn verify(self, session: &BlockContext<'_>) -> Result<VerifiedBlock, BlockError> {
        let manifest = &self.manifest;
        if manifest.sid != session.sid {
            return Err(BlockError::OtherSession);
        }
        if manifest.block != session.next_block || manifest.block >= session.max_block {
            let expected = session.next_block;
            let got = manifest.block;
            return Err(BlockError::OutOfOrder { expected, got });
        }
        if manifest.previous != session.previous {
            return Err(BlockError::Chain);
        }

        if usize::from(manifest.count) != self.records.len() {
            return Err(BlockError::Count);
        }

        manifest.verify(session.edge_key, &self.signature)?;
        let place = self.place(session.jurisdiction, session.edge);
        if block_root(&place, &self.records) != manifest.root {
            return Err(BlockError::Root);
        }

        Ok(VerifiedBlock { block: self, place })
    }

    /// Returns the fields that this block's labels share, given the session's jurisdiction and
    /// edge.
    pub fn place(&self, jurisdiction: Jurisdiction, edge: &Name) -> BlockPlace {
        BlockPlace {
            sid: self.manifest.sid,
            block: self.manifest.block,
            jurisdiction,
            edge: edge.clone(),
            pseudonym_version: self.pseudonym_version,
        }
    }
}

/// Computes the records' Merkle leaves, in order.
#[cfg(feature = "full")]
pub fn block_leaves(place: &BlockPlace, records: &[SealedRecord]) -> Vec<[u8; 32]> {
    LeafHasher::new(place).leaves(records.len(), |index| hashed_fields(&records[index]))
}

/// Computes the Merkle root over the records' leaves.
#[cfg(feature = "full")]
pub fn block_root(place: &BlockPlace, records: &[SealedRecord]) -> Digest {
    root_of_leaves(&block_leaves(place, records))
}

/// Computes the Merkle root over a block's leaves.
pub fn root_of_leaves(leaves: &[[u8; 32]]) -> Digest {
    Digest(
        chunk_roots(leaves, u32::MAX)
            .pop()
            .unwrap_or_else(empty_root),
    )
}

/// The state of a session that its next block is verified against.
#[cfg(feature = "full")]
#[derive(Clone, Copy, Debug)]
pub struct BlockContext<'a> {
    /// The session.
    pub sid: SessionId,
    /// The number that the next block must have.
    pub next_block: u16,
    /// The session's limit on block numbers, exclusive.
    pub max_block: u16,
    /// The last manifest's hash; zeros before block 0.
    pub previous: Digest,
    /// The session's jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The session's edge.
    pub edge: &'a Name,
    /// The edge's enrolled key.
    pub edge_key: &'a IdentityKey,
}

/// A block that has been verified as the next one in its session. Only [`SealedBlock::verify`]
/// creates this type.
#[cfg(feature = "full")]
#[derive(Clone, Debug)]
pub struct VerifiedBlock {
    block: SealedBlock,
    place: BlockPlace,
}

#[cfg(feature = "full")]
impl VerifiedBlock {
    /// Returns the block.
    pub fn block(&self) -> &SealedBlock {
        &self.block
    }

    /// Returns the fields that the block's labels share.
    pub fn place(&self) -> &BlockPlace {
        &self.place
    }
}

/// The reason that a block is rejected. It indicates a faulty edge or a forgery.
#[cfg(feature = "full")]
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BlockError {
    /// The block belongs to another session.
    #[error("the block belongs to another session")]
    OtherSession,
    /// The block is not the next one in its session, or exceeds the session's limit.
    #[error("block {got} is not the session's next, {expected}")]
    OutOfOrder {
        /// The next block's number.
        expected: u16,
        /// The rejected block's number.
        got: u16,
    },
    /// The manifest does not contain the hash of the previous manifest.
    #[error("the manifest does not follow the session's last one")]
    Chain,
    /// The number of records differs from the manifest's count.
    #[error("the manifest's count is not the number of records")]
    Count,
    /// The records do not match the manifest's Merkle root.
    #[error("the manifest's root is not the records'")]
    Root,
    /// The signature does not verify.
    #[error("the edge did not sign this manifest")]
    Signature(#[from] SignatureError),
}

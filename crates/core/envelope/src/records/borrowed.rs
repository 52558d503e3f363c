//! Decodes a block's wire form without copying its records. [`crate::block`] describes the format.

use bailiwick_types::limits::BLOCK_RECORDS;
use bailiwick_types::{
    Category, Digest, Jurisdiction, Minute, Name, RecordId, SessionId, SubjectPseudonym, Timestamp,
};

use super::block::{
    BLOCK_HEAD, BatchManifest, BlockPlace, HAS_TOKEN, LONG_DETAILS, LeafHasher, ROW_HEAD,
    SHORT_DETAILS, SealedBlock, SealedRecord,
};
use crate::details::{AccountPadding, SealedDetails};
use crate::encoding::DecodeError;
use crate::keys::Signature;
use crate::search::{SearchToken, TOKEN_BYTES};

/// The error for an encoded record whose first byte is not a known category.
const UNKNOWN_CATEGORY: DecodeError = DecodeError::Value {
    field: "row.category",
    reason: "neither phone nor ip",
};

/// A [`SealedBlock`] whose records point into its wire form.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BorrowedBlock<'a> {
    /// The manifest.
    pub manifest: BatchManifest,
    /// The edge's signature of the manifest.
    pub signature: Signature,
    /// The version of the pseudonym key under which the subjects were derived.
    pub pseudonym_version: u16,
    /// The records in order.
    pub records: Vec<BorrowedRecord<'a>>,
}

impl<'a> BorrowedBlock<'a> {
    /// Decodes a block from its wire form, which must take up all of `bytes`.
    ///
    /// # Errors
    /// [`DecodeError`] names what is wrong.
    pub fn from_wire(bytes: &'a [u8]) -> Result<Self, DecodeError> {
        Self::read(bytes, BorrowedRecord::read_row)
    }

    /// Decodes a block that must have no search tokens. A block with tokens gets the same error as
    /// it does from builds that do not support them.
    ///
    /// # Errors
    /// [`DecodeError`] names what is wrong.
    pub fn from_plain_wire(bytes: &'a [u8]) -> Result<Self, DecodeError> {
        Self::read(bytes, |rest| match rest.first() {
            Some(code) if code & HAS_TOKEN != 0 => Err(UNKNOWN_CATEGORY),
            _ => BorrowedRecord::read_row(rest),
        })
    }

    /// Checks that no record has details. A block with details gets the same error as it does from
    /// builds that do not support them.
    ///
    /// # Errors
    /// [`DecodeError`] if a record has details.
    pub fn check_has_no_details(&self) -> Result<(), DecodeError> {
        let has_details = |record: &BorrowedRecord<'_>| {
            SealedDetails::behind(record.category, record.ciphertext).is_some()
        };
        if self.records.iter().any(has_details) {
            Err(UNKNOWN_CATEGORY)
        } else {
            Ok(())
        }
    }

    fn read(
        bytes: &'a [u8],
        read_row: impl Fn(&mut &'a [u8]) -> Result<BorrowedRecord<'a>, DecodeError>,
    ) -> Result<Self, DecodeError> {
        let Some((head, mut rows)) = bytes.split_at_checked(BLOCK_HEAD) else {
            return Err(DecodeError::Truncated { field: "block" });
        };

        let count = u16::from_be_bytes(array_at(head, 34));
        if count == 0 || usize::from(count) > BLOCK_RECORDS {
            return Err(DecodeError::value("block.count", "outside 1 to 4096"));
        }

        let manifest = BatchManifest {
            sid: SessionId(array_at(head, 0)),
            block: u16::from_be_bytes(array_at(head, 32)),
            count,
            root: Digest(array_at(head, 36)),
            previous: Digest(array_at(head, 68)),
            edge_time: Timestamp(u64::from_be_bytes(array_at(head, 100))),
        };

        let mut records = Vec::with_capacity(usize::from(count));
        for _ in 0..count {
            records.push(read_row(&mut rows)?);
        }

        if !rows.is_empty() {
            return Err(DecodeError::Trailing(rows.len()));
        }

        Ok(Self {
            manifest,
            signature: Signature(array_at(head, 108)),
            pseudonym_version: u16::from_be_bytes(array_at(head, 172)),
            records,
        })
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

    /// Computes the records' Merkle leaves, in order.
    pub fn leaves(&self, place: &BlockPlace) -> Vec<[u8; 32]> {
        LeafHasher::new(place).leaves(self.records.len(), |index| self.records[index])
    }

    /// Copies the block.
    pub fn to_sealed(&self) -> SealedBlock {
        SealedBlock {
            manifest: self.manifest.clone(),
            signature: self.signature,
            pseudonym_version: self.pseudonym_version,
            records: self.records.iter().map(BorrowedRecord::to_sealed).collect(),
        }
    }
}

/// A [`SealedRecord`] that points into its row of the wire form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BorrowedRecord<'a> {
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
    /// The ciphertext, followed by the search token and the details if the record has them.
    pub ciphertext: &'a [u8],
    /// The whole row.
    pub row: &'a [u8],
}

impl<'a> BorrowedRecord<'a> {
    /// Reads one row from the start of `rest`, and advances `rest` past it.
    ///
    /// # Errors
    /// [`DecodeError`] for an unknown category or too few bytes.
    #[inline]
    pub fn read_row(rest: &mut &'a [u8]) -> Result<Self, DecodeError> {
        let code = *rest.first().ok_or(DecodeError::Truncated {
            field: "row.category",
        })?;
        let flags = code & (SHORT_DETAILS | LONG_DETAILS);
        let category = Category::from_code(code ^ flags).ok_or(UNKNOWN_CATEGORY)?;
        let suffix = match flags {
            0 => 0,
            HAS_TOKEN => TOKEN_BYTES,
            SHORT_DETAILS => AccountPadding::Short.suffix_length(category),
            LONG_DETAILS => AccountPadding::Long.suffix_length(category),
            _ => return Err(UNKNOWN_CATEGORY),
        };

        let length = ROW_HEAD + SealedRecord::ciphertext_length(category) + suffix;
        let Some((row, tail)) = rest.split_at_checked(length) else {
            return Err(DecodeError::Truncated { field: "row" });
        };
        *rest = tail;

        Ok(Self {
            record: RecordId(array_at(row, 1)),
            subject: SubjectPseudonym(array_at(row, 17)),
            category,
            minute: Minute(u32::from_be_bytes(array_at(row, 33))),
            alpha: Digest(array_at(row, 37)),
            ciphertext: &row[ROW_HEAD..],
            row,
        })
    }

    /// Decodes a record from exactly one row.
    ///
    /// # Errors
    /// Returns [`DecodeError`] if the row is invalid or has trailing bytes.
    pub fn from_row(mut row: &'a [u8]) -> Result<Self, DecodeError> {
        let record = Self::read_row(&mut row)?;
        if row.is_empty() {
            Ok(record)
        } else {
            Err(DecodeError::Trailing(row.len()))
        }
    }

    /// Returns the token by which a search finds this record, if it has one.
    pub fn search_token(&self) -> Option<SearchToken> {
        SearchToken::behind(self.category, self.ciphertext)
    }

    /// Copies the record.
    pub fn to_sealed(&self) -> SealedRecord {
        SealedRecord {
            record: self.record,
            subject: self.subject,
            category: self.category,
            minute: self.minute,
            alpha: self.alpha,
            ciphertext: self.ciphertext.to_vec(),
        }
    }
}

fn array_at<const N: usize>(bytes: &[u8], offset: usize) -> [u8; N] {
    let mut array = [0; N];
    array.copy_from_slice(&bytes[offset..offset + N]);
    array
}

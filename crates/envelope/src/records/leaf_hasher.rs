//! Computes the Merkle leaves of a block's records, as every replica does for every record.
//! [`Label::manifest_leaf`] is the definition, and a test checks that both agree.

use bailiwick_types::{Category, Digest, Minute, RecordId, SubjectPseudonym};

use super::block::{BlockPlace, BorrowedRecord, SealedRecord};
use crate::encoding::Canonical;
use crate::label::Label;
use crate::tags::{HashTag, hash_input, sha256};

/// Computes the leaves of one block without allocating. It encodes the hash's input once, and
/// overwrites the fields that differ between records.
#[derive(Clone, Debug)]
pub struct LeafHasher {
    input: Vec<u8>,
    /// The offset of the label in `input`.
    label_start: usize,
}

impl LeafHasher {
    /// Creates a hasher for the block at `place`.
    pub fn new(place: &BlockPlace) -> Self {
        let zero = Digest([0; 32]);
        let label = Label {
            sid: place.sid,
            block: place.block,
            index: 0,
            jurisdiction: place.jurisdiction,
            edge: place.edge.clone(),
            record: RecordId([0; 16]),
            pseudonym_version: place.pseudonym_version,
            subject: SubjectPseudonym([0; 16]),
            category: Category::Ip,
            minute: Minute(0),
        }
        .to_bytes();
        let input = hash_input(HashTag::Leaf, |e| {
            e.u16(0).bytes(&label).digest(&zero).digest(&zero);
        });
        let label_start = input.len() - 2 * (4 + 32) - label.len();
        Self { input, label_start }
    }

    /// Computes the leaf of the record at `index` in the block.
    pub fn leaf(&mut self, index: u16, record: &BorrowedRecord<'_>) -> [u8; 32] {
        let start = self.label_start;
        let end = self.input.len() - 2 * (4 + 32);
        let mut put = |position: usize, bytes: &[u8]| {
            self.input[position..position + bytes.len()].copy_from_slice(bytes);
        };
        // Every field follows its length of 4 bytes. The index is both before the label, and in it
        // after the session and the block. The label ends with the record's id, the pseudonym
        // version, the subject, the category and the minute.
        put(start - 6, &index.to_be_bytes());
        put(start + 46, &index.to_be_bytes());
        put(end - 55, &record.record.0);
        put(end - 29, &record.subject.0);
        put(end - 9, &[record.category.code()]);
        put(end - 4, &record.minute.0.to_be_bytes());
        put(end + 4, &record.alpha.0);
        put(end + 40, &sha256(record.ciphertext).0);
        sha256(&self.input).0
    }

    /// Computes the leaf of an owned record.
    pub(super) fn hash_sealed_record(&mut self, index: u16, record: &SealedRecord) -> [u8; 32] {
        let record = BorrowedRecord {
            record: record.record,
            subject: record.subject,
            category: record.category,
            minute: record.minute,
            alpha: record.alpha,
            ciphertext: &record.ciphertext,
            // The leaf does not depend on the row's encoding.
            row: &[],
        };
        self.leaf(index, &record)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::SessionId;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn leaves_equal_the_definition(
            edge in "[a-z][a-z0-9-]{0,63}",
            (sid, block, pseudonym_version) in any::<([u8; 32], u16, u16)>(),
            records in any::<[(u16, [u8; 16], [u8; 16], u32, [u8; 32], bool); 2]>(),
        ) {
            let place = BlockPlace {
                sid: SessionId(sid),
                block,
                jurisdiction: "FR".parse().expect("assigned"),
                edge: edge.parse().expect("a name"),
                pseudonym_version,
            };
            let mut hasher = LeafHasher::new(&place);
            for (index, id, subject, minute, alpha, is_phone) in records {
                let category = if is_phone { Category::Phone } else { Category::Ip };
                let record = SealedRecord {
                    record: RecordId(id),
                    subject: SubjectPseudonym(subject),
                    category,
                    minute: Minute(minute),
                    alpha: Digest(alpha),
                    ciphertext: vec![id[0]; SealedRecord::ciphertext_length(category)],
                };
                let label = record.label(&place, index);
                let expected = label.manifest_leaf_of(&record.alpha, &record.ciphertext).0;
                let mut row = Vec::new();
                record.write_row(&mut row);
                let borrowed = BorrowedRecord::from_row(&row).expect("a row");
                prop_assert_eq!(borrowed.row, &row[..]);
                prop_assert_eq!(hasher.leaf(index, &borrowed), expected);
                prop_assert_eq!(hasher.hash_sealed_record(index, &record), expected);
            }
        }
    }
}

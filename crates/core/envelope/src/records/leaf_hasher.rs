//! Computes the Merkle leaves of a block's records, as every replica does for every record.
//! [`Label::manifest_leaf`] is the definition, and a test checks that both agree.

use bailiwick_types::{Category, Digest, Minute, RecordId, SubjectPseudonym};

use super::block::{BlockPlace, BorrowedRecord, SealedRecord};
use crate::encoding::Canonical;
use crate::label::Label;
use crate::tags::{HashTag, hash_input, sha256, sha256_each};

/// The number of records whose ciphertexts are hashed before their leaves.
const AT_ONCE: usize = 64;

/// Computes the leaves of one block. It encodes the hash's input once, and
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
        sha256(self.input(index, record, &sha256(record.ciphertext).0)).0
    }

    /// Computes the leaves of the block's first `count` records, several at once. `record` returns
    /// the record with the given index, and is called twice for each.
    pub fn leaves<'a>(
        &mut self,
        count: usize,
        record: impl Fn(usize) -> BorrowedRecord<'a>,
    ) -> Vec<[u8; 32]> {
        let mut leaves = vec![[0; 32]; count];
        let mut ciphertext_hashes = [[0; 32]; AT_ONCE];
        for (first, leaves) in (0..).step_by(AT_ONCE).zip(leaves.chunks_mut(AT_ONCE)) {
            sha256_each(&mut ciphertext_hashes[..leaves.len()], |offset, message| {
                message.raw(record(first + offset).ciphertext);
            });
            sha256_each(leaves, |offset, message| {
                let index = first + offset;
                // A block has at most 4,096 records.
                message.raw(self.input(index as u16, &record(index), &ciphertext_hashes[offset]));
            });
        }
        leaves
    }

    /// Returns the bytes whose hash is the record's leaf.
    fn input(
        &mut self,
        index: u16,
        record: &BorrowedRecord<'_>,
        ciphertext_hash: &[u8; 32],
    ) -> &[u8] {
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
        put(end + 40, ciphertext_hash);

        &self.input
    }
}

/// Borrows the fields of a record on which its leaf depends. The row stays empty.
pub(super) fn hashed_fields(record: &SealedRecord) -> BorrowedRecord<'_> {
    BorrowedRecord {
        record: record.record,
        subject: record.subject,
        category: record.category,
        minute: record.minute,
        alpha: record.alpha,
        ciphertext: &record.ciphertext,
        row: &[],
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::SessionId;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(48))]

        #[test]
        fn leaves_equal_the_definition(
            edge in "[a-z][a-z0-9-]{0,63}",
            (sid, block, pseudonym_version) in any::<([u8; 32], u16, u16)>(),
            records in proptest::collection::vec(
                any::<(u16, [u8; 16], [u8; 16], u32, [u8; 32], bool)>(),
                1..AT_ONCE + 16,
            ),
        ) {
            let place = BlockPlace {
                sid: SessionId(sid),
                block,
                jurisdiction: "FR".parse().expect("assigned"),
                edge: edge.parse().expect("a name"),
                pseudonym_version,
            };
            let mut hasher = LeafHasher::new(&place);
            let mut block = Vec::new();
            let mut leaves = Vec::new();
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
                let label = record.label(&place, block.len() as u16);
                leaves.push(label.manifest_leaf_of(&record.alpha, &record.ciphertext).0);
                block.push(record);
            }
            prop_assert_eq!(crate::block::block_leaves(&place, &block), leaves);
        }
    }
}

//! The index of a key period, which commits to each subject's records of one kind in the home
//! group. It is built once no more records can be sealed in the period. Its root is logged, so that
//! no later selection can omit one of those records (docs/decisions/0019-index-of-a-period.md).
//!
//! ```text
//! entry  = SHA-256(2 | minute | sid | block | i)
//! owner  = SHA-256(4 | kid | category | pseudonym)
//! list   = SHA-256(3 | the subject's entries by minute and place)
//! bucket = RFC 6962 leaf of (owner, list) of every subject whose pseudonym begins with the same `depth` bits, ascending; of
//!          zeros where there are too many
//! root   = RFC 6962 root over all 2^depth buckets
//! ```
//! An approver that is shown a bucket, and has the pseudonym key, can test whether a given person
//! is in it. It learns the records only of the subject that it asked about.

use bailiwick_tlog::{Hash, VerifyError, leaf_hash, range_root, verify_inclusion};
use bailiwick_types::{Category, Digest, KeyId, Minute, SessionId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use crate::leaf::{LeafContent, OpenedLeaf};
use crate::proposal::RetentionTerms;
use crate::request::ScopeLine;
use crate::tags::{HashTag, IndexTag, hash, sha256};
use crate::{canonical_fields, canonical_serde};

/// The maximum number of pseudonym bits that assign a subject to a bucket in a key period's index
/// of records. It allows a trillion buckets.
pub const DEPTH: u8 = 40;

/// The logged summary of the index of one kind of record in one key period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeriodIndex {
    /// The period.
    pub kid: KeyId,
    /// The kind of the indexed records.
    pub category: Category,
    /// The first minute that the index covers. Older records that were sealed late are not in it.
    pub from: Minute,
    /// The end of the minutes that the index covers, exclusive.
    pub to: Minute,
    /// The first time at which an indexed record may be due for deletion. Selections made from then
    /// on may lack indexed records.
    pub until: Timestamp,
    /// The number of indexed records.
    pub records: u64,
    /// The number of a pseudonym's leading bits that select its bucket, at most [`DEPTH`].
    pub depth: u8,
    /// The Merkle root over all buckets.
    pub root: Digest,
}

impl PeriodIndex {
    /// Returns the number of buckets.
    pub fn buckets(&self) -> u64 {
        1 << self.depth
    }

    /// Returns the number of a subject's bucket.
    pub fn bucket_of(&self, subject: &SubjectPseudonym) -> u64 {
        let (head, _) = subject.0.split_first_chunk::<8>().expect("16 bytes");
        u64::from_be_bytes(*head)
            .checked_shr(64 - u32::from(self.depth))
            .unwrap_or(0)
    }

    /// Returns whether the index covers records that were observed in `minute`.
    pub fn has(&self, minute: Minute) -> bool {
        self.from <= minute && minute < self.to
    }

    /// Returns whether an indexed record may be due for deletion at `now`, under the retention that
    /// applied when the index was made or under the verifier's `terms`.
    pub fn is_due(&self, now: Timestamp, terms: Option<RetentionTerms>) -> bool {
        let due = terms.map(|terms| terms.due_at(self.category, self.from));
        self.until <= now || due.is_some_and(|due| due <= now)
    }

    /// Returns whether a scope line asks for records that this index could list.
    pub fn meets(&self, line: &ScopeLine) -> bool {
        line.categories.contains(&self.category) && line.from < self.to && self.from < line.to
    }

    /// Returns the key that identifies a subject's records in this index.
    pub fn subject(&self, subject: SubjectPseudonym) -> IndexedSubject {
        IndexedSubject {
            kid: self.kid,
            category: self.category,
            subject,
        }
    }
}

canonical_fields!(
    PeriodIndex as "index": kid, category, from, to, until, records, depth, root;
    "depth", "more than 40": |index| index.depth <= DEPTH
);

/// Identifies one subject's records of one kind in one key period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct IndexedSubject {
    /// The period.
    pub kid: KeyId,
    /// The kind of the records.
    pub category: Category,
    /// The subject.
    pub subject: SubjectPseudonym,
}

impl IndexedSubject {
    /// Computes `SHA-256(4 | kid | category | pseudonym)`, which stands for the subject in its
    /// bucket.
    pub fn owner(&self) -> Digest {
        IndexTag::Owner.hash([&self.kid.0[..], &[self.category.code()], &self.subject.0])
    }
}

/// The fields that identify a record in an index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexedRecord {
    /// The minute in which the record was observed.
    pub minute: Minute,
    /// The record's session.
    pub sid: SessionId,
    /// The block's number within the session.
    pub block: u16,
    /// The record's number within the block.
    pub index: u16,
}

impl IndexedRecord {
    /// Computes the record's entry in the index, `SHA-256(2 | minute | sid | block | i)`.
    pub fn entry(&self) -> Digest {
        let minute = self.minute.0.to_be_bytes();
        let block = self.block.to_be_bytes();
        let index = self.index.to_be_bytes();
        IndexTag::Entry.hash([&minute[..], &self.sid.0, &block, &index])
    }
}

/// A subject's entry in a bucket of the index. It has only hashes, and not the pseudonym.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct BucketEntry {
    /// The hash that stands for the subject: [`IndexedSubject::owner`].
    pub owner: Digest,
    /// The hash `SHA-256(3 | ..)` over the entries of the subject's records.
    pub list: Digest,
}

impl BucketEntry {
    /// The placeholder in a key period's index for a bucket (a group of subjects whose pseudonyms
    /// begin alike) that has too many records to be sent to an approver.
    pub const CROWDED: Self = Self {
        owner: Digest([0; 32]),
        list: Digest([0; 32]),
    };

    /// Creates a subject's bucket entry from the entries of its records.
    pub fn new(owner: Digest, entries: &[Digest]) -> Self {
        let mut message = Vec::with_capacity(1 + 32 * entries.len());
        message.push(IndexTag::Listed as u8);
        entries
            .iter()
            .for_each(|entry| message.extend_from_slice(&entry.0));
        let list = sha256(&message);
        Self { owner, list }
    }
}

/// Computes the Merkle leaf of a bucket from its subjects' entries, which must be in ascending
/// order.
pub fn bucket_leaf(bucket: &[BucketEntry]) -> Hash {
    let pairs = bucket
        .iter()
        .flat_map(|entry| [entry.owner.0, entry.list.0]);
    leaf_hash(&pairs.collect::<Vec<_>>().concat())
}

/// An indexed record as a vault shows it to an approver.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ShownRecord {
    /// The record still exists.
    Kept(IndexedRecord),
    /// The vault claims that the record was erased, and shows only the hash that stands for it in
    /// the key period's index.
    Erased(Digest),
}

/// The logged commitment to a set of indexed records that were erased.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tombstones {
    /// The number of erased records.
    pub records: u32,
    /// The Merkle root over `H("tombstone", salt, entry)` of exactly those records.
    pub root: Digest,
}

impl Tombstones {
    /// Computes an erased record's Merkle leaf. Without the salt, it reveals nothing about the
    /// entry.
    pub fn leaf(salt: &Digest, entry: &Digest) -> Hash {
        let tombstone = hash(HashTag::Tombstone, |e| {
            e.digest(salt).digest(entry);
        });
        tombstone.0
    }
}

canonical_fields!(Tombstones as "tombstones": records, root);

/// Proof that some indexed records were erased together, with the log leaf that records the
/// erasure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProvenErasure {
    /// The hashes that stand for the erased records in their key period's index. They must be
    /// consecutive among all records that this erasure covers.
    pub entries: Vec<Digest>,
    /// The position of the first entry among all that this erasure covers.
    pub first: u64,
    /// The salt that hides the entries in the log.
    pub salt: Digest,
    /// The entries' proof under the root of [`Tombstones`], as [`bailiwick_tlog::prove_range`]
    /// makes it.
    pub path: Vec<Digest>,
    /// The index of the leaf in the log.
    pub index: u64,
    /// The log leaf that records the erasure.
    pub leaf: OpenedLeaf,
    /// The leaf's inclusion proof, starting with its sibling.
    pub proof: Vec<Digest>,
}

impl ProvenErasure {
    /// Returns whether the log with this size and root records the erasure of these records.
    pub fn is_logged(&self, (size, root): (u64, &Hash)) -> bool {
        let LeafContent::Tombstones(tombstones) = &self.leaf.content else {
            return false;
        };
        let hashes = |proof: &[Digest]| proof.iter().map(|hash| hash.0).collect::<Vec<Hash>>();
        let entries: Vec<Hash> = self
            .entries
            .iter()
            .map(|entry| Tombstones::leaf(&self.salt, entry))
            .collect();
        let records = u64::from(tombstones.records);
        let path = hashes(&self.path);
        let leaf = leaf_hash(&self.leaf.data());
        range_root(records, self.first, &entries, &path) == Ok(tombstones.root.0)
            && verify_inclusion(&leaf, self.index, size, root, &hashes(&self.proof)).is_ok()
    }
}

/// A vault's answer about one subject in an index, with the proofs for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShownSubject {
    /// The index entries of all subjects whose pseudonyms begin with the same bits as the queried
    /// subject's, ascending. That subject itself is absent if it has no records.
    pub bucket: Vec<BucketEntry>,
    /// The bucket's inclusion proof, starting with its sibling.
    pub proof: Vec<Digest>,
    /// The subject's records, ordered by minute and position.
    pub records: Vec<ShownRecord>,
    /// The proofs for the records that are shown as erased.
    pub erasures: Vec<ProvenErasure>,
}

/// The reason that a vault's answer does not match the logged index.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum IndexError {
    /// The index belongs to another period or kind of record.
    #[error("the index is of another period or kind")]
    OtherIndex,
    /// The bucket is not under the index's root.
    #[error("the bucket is not in the index: {0}")]
    Bucket(#[from] VerifyError),
    /// The records differ from those that the bucket lists for the subject.
    #[error("the records are not those that the index has")]
    Records,
}

impl ShownSubject {
    /// Verifies against the logged root that these are all of a subject's indexed records, and
    /// returns them. Returns an empty list if the bucket has too many records to be shown. This
    /// does not verify that erased records were logged as erased.
    ///
    /// # Errors
    /// Returns [`IndexError`] if the answer does not match the index.
    pub fn verify(
        &self,
        asked: &IndexedSubject,
        index: &PeriodIndex,
    ) -> Result<&[ShownRecord], IndexError> {
        if (asked.kid, asked.category) != (index.kid, index.category) {
            return Err(IndexError::OtherIndex);
        }

        let proof: Vec<Hash> = self.proof.iter().map(|hash| hash.0).collect();
        let at = index.bucket_of(&asked.subject);
        let buckets = index.buckets();
        let leaf = bucket_leaf(&self.bucket);
        verify_inclusion(&leaf, at, buckets, &index.root.0, &proof)?;
        if self.bucket == [BucketEntry::CROWDED] {
            return Ok(&[]);
        }

        let owner = asked.owner();
        let own_entry = self.bucket.iter().find(|entry| entry.owner == owner);
        let entry = |record: &ShownRecord| match record {
            ShownRecord::Kept(record) => record.entry(),
            ShownRecord::Erased(entry) => *entry,
        };
        let entries: Vec<Digest> = self.records.iter().map(entry).collect();

        let is_whole = match own_entry {
            Some(own_entry) => *own_entry == BucketEntry::new(owner, &entries),
            None => entries.is_empty(),
        };

        if is_whole {
            Ok(&self.records)
        } else {
            Err(IndexError::Records)
        }
    }
}

canonical_serde!(PeriodIndex, Tombstones);

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::proposal::KeptDays;
    use crate::schedule::DAY;

    fn index(depth: u8, root: Digest) -> PeriodIndex {
        PeriodIndex {
            kid: KeyId([1; 32]),
            category: Category::Ip,
            from: Minute(10),
            to: Minute(20),
            until: Timestamp(1),
            records: 2,
            depth,
            root,
        }
    }

    const ASKED: IndexedSubject = IndexedSubject {
        kid: KeyId([1; 32]),
        category: Category::Ip,
        subject: SubjectPseudonym([2; 16]),
    };

    fn record(minute: u32) -> IndexedRecord {
        IndexedRecord {
            minute: Minute(minute),
            sid: SessionId([3; 32]),
            block: 4,
            index: 5,
        }
    }

    #[test]
    fn leading_bits_of_a_pseudonym_select_its_bucket() {
        let subject = SubjectPseudonym([0b1010_0110; 16]);
        let bucket = |depth| index(depth, Digest::default()).bucket_of(&subject);
        assert_eq!([0, 1, 3, 8, 12].map(bucket), [0, 1, 5, 0xa6, 0xa6a]);
        assert_eq!(index(0, Digest::default()).buckets(), 1);
    }

    /// Records are deleted under the policy in force, whose retention may be shorter than when the
    /// index was made.
    #[test]
    fn the_shorter_retention_counts() {
        let kept_days = |max| KeptDays { min: 0, max };
        let terms = |ip, phone| RetentionTerms {
            ip: kept_days(ip),
            phone: kept_days(phone),
            keeps_numbers_in_use: false,
        };
        let begin = Minute(10).start();
        let index = PeriodIndex {
            until: begin.plus(DAY * 90),
            ..index(0, Digest::default())
        };
        let is_due = |days, terms| index.is_due(begin.plus(DAY * days), terms);
        assert!(!is_due(89, None) && is_due(90, None));
        assert!(!is_due(29, Some(terms(30, 1))) && is_due(30, Some(terms(30, 1))));
        assert!(is_due(90, Some(terms(365, 365))));
    }

    /// The expected digests were computed with Python's `hashlib`, over the bytes that this
    /// module's documentation specifies.
    #[test]
    fn hashes_are_over_the_bytes_that_are_documented() {
        let entry = record(11).entry();
        let BucketEntry { owner, list } = BucketEntry::new(ASKED.owner(), &[entry, entry]);
        assert_eq!(
            [entry, owner, list].map(|digest| digest.to_string()),
            [
                "4e4edc03a77a9109422220040e9afaf8054fa26dade27ec6232fdf11f8ea1063",
                "04a1ac138d66aa2908bf2b15343d4eb5e63400ec29b383699ec5e54cc4b763c0",
                "0b9e015b4c04dd43718ab3b1553f49c905c3ddd0b71dfbf743f7f48d41557282",
            ]
        );
    }

    /// Any change to a subject's indexed records is detected, including a false claim that the
    /// subject has none.
    #[test]
    fn altered_index_answer_is_refused() {
        let subject = ASKED;
        let records = [record(11), record(12)];
        let own_entry = BucketEntry::new(subject.owner(), &records.map(|record| record.entry()));
        let other = BucketEntry::new(Digest([0; 32]), &[]);
        let bucket = vec![other, own_entry];
        let root = |bucket: &[BucketEntry]| index(0, Digest(bucket_leaf(bucket)));
        let whole = root(&bucket);

        let shown_subject = ShownSubject {
            bucket,
            proof: Vec::new(),
            records: records.map(ShownRecord::Kept).to_vec(),
            erasures: Vec::new(),
        };
        assert_eq!(
            shown_subject.verify(&subject, &whole),
            Ok(&shown_subject.records[..])
        );

        let mut erased = shown_subject.clone();
        erased.records[0] = ShownRecord::Erased(records[0].entry());
        assert_eq!(erased.verify(&subject, &whole), Ok(&erased.records[..]));

        let mut lacking = shown_subject.clone();
        lacking.records.pop();
        assert_eq!(lacking.verify(&subject, &whole), Err(IndexError::Records));

        let mut hidden = shown_subject.clone();
        hidden.bucket.pop();
        hidden.records.clear();

        let refused = hidden.verify(&subject, &whole);
        assert_matches!(refused, Err(IndexError::Bucket(_)));
        let nobody = IndexedSubject {
            subject: SubjectPseudonym([7; 16]),
            ..subject
        };
        assert_eq!(
            shown_subject.verify(&nobody, &whole),
            Err(IndexError::Records)
        );

        let mut nothing = shown_subject.clone();
        nothing.records.clear();
        assert_eq!(nothing.verify(&nobody, &whole), Ok(&[][..]));

        let phones = IndexedSubject {
            category: Category::Phone,
            ..subject
        };
        assert_eq!(
            shown_subject.verify(&phones, &whole),
            Err(IndexError::OtherIndex)
        );

        // A bucket counts as crowded only if the logged index says so, and not on a vault's word.
        let crowded = ShownSubject {
            bucket: vec![BucketEntry::CROWDED],
            ..shown_subject
        };
        assert!(crowded.verify(&subject, &whole).is_err());
        assert_eq!(
            crowded.verify(&subject, &root(&crowded.bucket)),
            Ok(&[][..])
        );
    }
}

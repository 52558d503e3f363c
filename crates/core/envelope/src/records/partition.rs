//! Partitions of a jurisdiction (docs/decisions/0008-partitions.md). This module maps subjects to
//! partitions, and defines the leaf in which the home group records the state of another
//! partition's log.
//!
//! ```text
//! partition = floor(h * N / 2^64), h = the first 8 bytes, big-endian, of H("partition", pseudonym)
//! root leaf = E(partition, size, root, consistency proof from the last root leaf of the partition)
//! ```

use bailiwick_tlog::{Hash, VerifyError, empty_root, verify_consistency};
use bailiwick_types::{Digest, Name, SubjectPseudonym};
use serde::{Deserialize, Serialize};

use crate::keys::IdentityKey;
use crate::request::ScopeLine;
use crate::tags::{HashTag, hash};
use crate::{canonical_fields, canonical_serde};

/// The maximum number of partitions in a jurisdiction, including the home group.
pub const PARTITIONS: u16 = 64;
/// The maximum length of a consistency proof: one hash per level of a tree of 2^64 leaves, plus
/// one.
const PROOF_HASHES: usize = 65;

/// Returns the partition that stores a subject's records, in a jurisdiction that was created with
/// `count` partitions. [`crate::layout::Layout`] also covers partitions that were added later.
pub fn partition_of(subject: &SubjectPseudonym, count: u16) -> u16 {
    if count <= 1 {
        return 0;
    }
    let digest = hash(HashTag::Partition, |e| {
        e.bytes(&subject.0);
    });
    scale(&digest, count)
}

/// Maps a hash evenly to a number below `count`.
pub(super) fn scale(digest: &Digest, count: u16) -> u16 {
    let (head, _) = digest.0.split_first_chunk::<8>().expect("32 bytes");
    // The product is below count * 2^64, so that its upper half is below count.
    ((u128::from(u64::from_be_bytes(*head)) * u128::from(count)) >> 64) as u16
}

/// The state that other partitions copy from their home group: the enrolled services, and whether
/// the jurisdiction is frozen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HomeState {
    /// The size of the home group's log when this state was read.
    pub leaves: u64,
    /// The enrolled edges with their keys.
    pub edges: Vec<(Name, IdentityKey)>,
    /// The enrolled intake services.
    pub intakes: Vec<Name>,
    /// The reason for the freeze and the identity that ordered it, if the jurisdiction is frozen.
    pub frozen: Option<(String, Name)>,
}

/// The scope of a hold or a request, whose records must not be deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptScope {
    /// The hold's or the request's id.
    pub id: Digest,
    /// The subjects, categories and time windows that it covers.
    pub scope: Vec<ScopeLine>,
}

/// The size and root of a partition's log, with a proof that the log extends its previously
/// recorded root.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionRoot {
    /// The partition, from 1.
    pub partition: u16,
    /// The number of leaves in the partition's log.
    pub size: u64,
    /// The Merkle root over those leaves.
    pub root: Digest,
    /// RFC 6962 consistency proof from the size of the last root; empty for the first.
    pub proof: Vec<Digest>,
}

impl PartitionRoot {
    /// Verifies that this tree extends the tree with the size and root in `before`. Pass `None` for
    /// a partition's first root.
    ///
    /// # Errors
    /// Returns [`VerifyError`] if the proof fails or the tree has not grown.
    pub fn follows(&self, before: Option<(u64, Digest)>) -> Result<(), VerifyError> {
        let (old_size, old_root) = match before {
            Some((size, root)) => (size, root.0),
            None => (0, empty_root()),
        };
        let new_size = self.size;
        if new_size <= old_size {
            return Err(VerifyError::OldLarger { old_size, new_size });
        }
        let proof: Vec<Hash> = self.proof.iter().map(|hash| hash.0).collect();
        verify_consistency(old_size, &old_root, new_size, &self.root.0, &proof)
    }
}

canonical_fields!(
    PartitionRoot as "root": partition, size, root, proof;
    "partition", "not 1 to 63": |root| (1..PARTITIONS).contains(&root.partition);
    "proof", "more than 65 hashes": |root| root.proof.len() <= PROOF_HASHES
);
canonical_serde!(PartitionRoot);

#[cfg(test)]
mod tests {
    use bailiwick_tlog::MerkleTree;

    use super::*;
    use crate::Canonical;

    /// A subject must never move to another partition. The expected values were computed with an
    /// independent SHA-256 implementation.
    #[test]
    fn a_subjects_partition_is_fixed() {
        let counting: [u8; 16] = std::array::from_fn(|index| index as u8);
        let vectors = [
            ([0; 16], [0, 0, 1, 3, 28]),
            ([1; 16], [0, 0, 0, 2, 18]),
            (counting, [0, 1, 2, 7, 62]),
            ([255; 16], [0, 0, 0, 0, 7]),
        ];
        for (subject, partitions) in vectors {
            for (count, partition) in [1, 2, 3, 8, 64].into_iter().zip(partitions) {
                let got = partition_of(&SubjectPseudonym(subject), count);
                assert_eq!(got, partition, "{subject:?} of {count}");
            }
        }
    }

    #[test]
    fn every_partition_gets_its_share() {
        let mut shares = [0_u32; 3];
        for number in 0..3000_u32 {
            let mut subject = [0; 16];
            subject[..4].copy_from_slice(&number.to_be_bytes());
            let partition = partition_of(&SubjectPseudonym(subject), 3);
            shares[usize::from(partition)] += 1;
        }
        for share in shares {
            assert!((900..1100).contains(&share), "{shares:?}");
        }
    }

    fn tree(leaves: u8) -> MerkleTree {
        (0..leaves).map(|leaf| [leaf; 32]).collect()
    }

    fn root(size: u8, proof: Vec<Digest>) -> PartitionRoot {
        PartitionRoot {
            partition: 1,
            size: u64::from(size),
            root: Digest(tree(size).root()),
            proof,
        }
    }

    #[test]
    fn a_root_extends_the_one_before_or_is_refused() {
        let first = root(2, Vec::new());
        first.follows(None).expect("the first root");
        let before = Some((2, first.root));

        // The third leaf is the sibling of the first two.
        let third = Digest([2; 32]);
        let second = root(3, vec![third]);
        second.follows(before).expect("one more leaf");

        let refused = |root: &PartitionRoot, why: &str| {
            assert!(root.follows(before).is_err(), "{why}");
        };
        refused(&first, "no larger");
        refused(&root(1, Vec::new()), "smaller");
        refused(&root(3, Vec::new()), "no proof");

        let mut forked = second.clone();
        forked.root.0[0] ^= 1;
        refused(&forked, "another tree");
        assert!(root(2, vec![third]).follows(None).is_err(), "too long");
    }

    #[test]
    fn a_root_leaf_is_canonical() {
        let root = root(3, vec![Digest([2; 32])]);
        assert_eq!(
            PartitionRoot::from_bytes(&root.to_bytes()),
            Ok(root.clone())
        );

        for partition in [0, PARTITIONS] {
            let bad = PartitionRoot {
                partition,
                ..root.clone()
            };
            assert!(PartitionRoot::from_bytes(&bad.to_bytes()).is_err());
        }

        let long = PartitionRoot {
            proof: vec![Digest([2; 32]); PROOF_HASHES + 1],
            ..root
        };
        assert!(PartitionRoot::from_bytes(&long.to_bytes()).is_err());
    }
}

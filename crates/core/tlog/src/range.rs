//! Proofs for a range of consecutive leaves. A proof lists the hashes of the subtrees outside the
//! range, from left to right.
//!
//! Together with the leaves, these hashes give the tree's root as defined in RFC 6962 section 2.1.
//! A reader who has one part of a log can therefore verify all of it at once against a checkpoint.

use crate::hash::{Hash, node_hash};
use crate::log::{MAX_PROOF_HASHES, MAX_TREE_SIZE, split_point};
#[cfg(feature = "full")]
use crate::tiles::subtree_root;
use crate::verify::VerifyError;

/// Builds the proof for `count` leaves from index `first`, given all of the tree's leaf hashes.
///
/// Returns an empty proof if the range is empty or out of bounds.
#[cfg(feature = "full")]
#[must_use]
pub fn prove_range(leaves: &[Hash], first: usize, count: usize) -> Vec<Hash> {
    let mut proof = Vec::new();
    let end = first.saturating_add(count);
    if count > 0 && end <= leaves.len() {
        append_outside_roots(leaves, 0, first, end, &mut proof);
    }
    proof
}

/// Appends to `proof` the roots of the subtrees of `leaves` that lie entirely outside the range
/// from `first` to `end`. `position` is the index of the first of `leaves`.
#[cfg(feature = "full")]
fn append_outside_roots(
    leaves: &[Hash],
    position: usize,
    first: usize,
    end: usize,
    proof: &mut Vec<Hash>,
) {
    if end <= position || position + leaves.len() <= first {
        proof.push(subtree_root(leaves));
    } else if leaves.len() > 1 {
        let (left, right) = leaves.split_at(split_point(leaves.len() as u64) as usize);
        append_outside_roots(left, position, first, end, proof);
        append_outside_roots(right, position + left.len(), first, end, proof);
    }
}

/// Computes the root of a tree of `size` leaves from the range `leaves`, which starts at index
/// `first`, and its proof.
///
/// # Errors
/// Returns [`VerifyError`] if the range is empty or out of bounds, or if the proof has the wrong
/// length.
pub fn range_root(
    size: u64,
    first: u64,
    leaves: &[Hash],
    proof: &[Hash],
) -> Result<Hash, VerifyError> {
    if size > MAX_TREE_SIZE {
        return Err(VerifyError::TooLarge { size });
    }

    let end = first.saturating_add(leaves.len() as u64);
    if leaves.is_empty() || end > size {
        return Err(VerifyError::IndexOutOfRange { index: end, size });
    }

    let hashes = proof.len();
    let wrong_length = VerifyError::Length { hashes };
    if hashes > 2 * MAX_PROOF_HASHES {
        return Err(wrong_length);
    }

    let mut walk = Walk {
        first,
        end,
        leaves: leaves.iter(),
        proof: proof.iter(),
    };
    let root = walk.subtree_hash(0, size).ok_or(wrong_length)?;

    match walk.proof.len() {
        0 => Ok(root),
        _ => Err(wrong_length),
    }
}

struct Walk<'a> {
    first: u64,
    end: u64,
    leaves: std::slice::Iter<'a, Hash>,
    proof: std::slice::Iter<'a, Hash>,
}

impl Walk<'_> {
    /// Computes the hash of the subtree of `size` leaves from index `position`. Returns `None` if
    /// the proof is too short.
    fn subtree_hash(&mut self, position: u64, size: u64) -> Option<Hash> {
        if self.end <= position || position + size <= self.first {
            return self.proof.next().copied();
        }
        if size == 1 {
            return self.leaves.next().copied();
        }
        let left = split_point(size);
        let hash = self.subtree_hash(position, left)?;
        Some(node_hash(
            &hash,
            &self.subtree_hash(position + left, size - left)?,
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::hash::leaf_hash;
    use crate::tree::MerkleTree;

    fn leaves(count: u8) -> Vec<Hash> {
        (0..count).map(|number| leaf_hash(&[number])).collect()
    }

    /// In every small tree, every range with its proof gives the root, and a changed leaf gives a
    /// different root.
    #[test]
    fn every_range_of_small_trees() {
        for size in 1..=17 {
            let all = leaves(size as u8);
            let root = MerkleTree::from_leaves(all.clone()).root();
            for first in 0..size {
                for count in 1..=size - first {
                    let proof = prove_range(&all, first, count);
                    let part = &all[first..first + count];
                    let computed = range_root(size as u64, first as u64, part, &proof);
                    assert_eq!(computed, Ok(root), "{first}, {count} of {size}");

                    let mut other = part.to_vec();
                    other[count / 2] = leaf_hash(b"another");
                    let computed = range_root(size as u64, first as u64, &other, &proof);
                    assert_ne!(computed, Ok(root));
                }
            }
        }
    }

    #[test]
    fn wrong_lengths_are_refused() {
        let all = leaves(9);
        let mut proof = prove_range(&all, 2, 3);
        assert!(range_root(9, 2, &[], &proof).is_err());
        assert!(range_root(9, 7, &all[2..5], &proof).is_err());

        proof.push([0; 32]);
        let longer = range_root(9, 2, &all[2..5], &proof);
        assert_eq!(
            longer,
            Err(VerifyError::Length {
                hashes: proof.len()
            })
        );

        proof.truncate(1);
        let shorter = range_root(9, 2, &all[2..5], &proof);
        assert_eq!(shorter, Err(VerifyError::Length { hashes: 1 }));
        assert!(prove_range(&all, 8, 2).is_empty());
    }
}

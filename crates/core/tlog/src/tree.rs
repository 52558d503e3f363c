//! A small Merkle tree held in memory, for block manifests and selections.
//!
//! It hashes like the log, so its proofs verify with [`crate::verify_inclusion`]. It stores about
//! two hashes per leaf and cannot grow. A growing log uses [`crate::append`] instead.

use std::borrow::Cow;
use std::convert::Infallible;

use crate::hash::{Hash, parents};
use crate::log::{NodeReader, ProofError, prove_inclusion, root};

/// Merkle tree over given leaf hashes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MerkleTree {
    /// The hashes of the complete subtrees, by level. Level 0 holds the leaves, and always exists.
    levels: Vec<Vec<Hash>>,
    root: Hash,
}

impl MerkleTree {
    /// Builds the tree over leaf hashes (not leaf data) in the order given.
    #[must_use]
    pub fn from_leaves(leaves: Vec<Hash>) -> Self {
        let size = leaves.len() as u64;
        let mut levels = vec![leaves];
        while let Some(below) = levels.last().filter(|level| level.len() > 1) {
            levels.push(parents(below));
        }
        let mut tree = Self {
            levels,
            root: [0; 32],
        };
        tree.root = root(&tree, size).expect("every complete subtree was just computed");
        tree
    }

    /// Returns the root hash, which is that of the empty tree if there are no leaves.
    #[must_use]
    pub fn root(&self) -> Hash {
        self.root
    }

    /// Returns the number of leaves.
    #[must_use]
    pub fn len(&self) -> u64 {
        self.levels[0].len() as u64
    }

    /// Returns whether there are no leaves.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.levels[0].is_empty()
    }

    /// Builds the inclusion proof of leaf `index`. The leaf's sibling comes first.
    ///
    /// # Errors
    /// [`ProofError::IndexOutOfRange`] if there is no such leaf.
    pub fn prove(&self, index: u64) -> Result<Vec<Hash>, ProofError<Infallible>> {
        prove_inclusion(self, index, self.len())
    }
}

/// Cuts leaf hashes into chunks of `2^height`, of which the last may be shorter, and computes the
/// root of each chunk. This is faster than building a [`MerkleTree`] for each.
#[must_use]
pub fn chunk_roots(leaves: &[Hash], height: u32) -> Vec<Hash> {
    let mut level = Cow::Borrowed(leaves);
    for _ in 0..height {
        if level.len() < 2 {
            break;
        }
        let mut above = parents(&level);
        // An unpaired last node moves up unchanged.
        above.extend(level.as_chunks::<2>().1);
        level = Cow::Owned(above);
    }
    level.into_owned()
}

/// Builds the tree like [`MerkleTree::from_leaves`].
impl FromIterator<Hash> for MerkleTree {
    fn from_iter<Leaves: IntoIterator<Item = Hash>>(leaves: Leaves) -> Self {
        Self::from_leaves(leaves.into_iter().collect())
    }
}

impl NodeReader for MerkleTree {
    type Error = Infallible;

    fn node(&self, level: u8, index: u64) -> Result<Option<Hash>, Infallible> {
        let nodes = self.levels.get(usize::from(level));
        let index = usize::try_from(index).ok();
        Ok(nodes
            .zip(index)
            .and_then(|(nodes, index)| nodes.get(index))
            .copied())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::hash::{leaf_hash, node_hash};

    /// Computes `MTH` as RFC 6962 section 2.1 defines it.
    fn defined_root(leaves: &[Hash]) -> Hash {
        if let [leaf] = leaves {
            return *leaf;
        }
        let (left, right) = leaves.split_at(leaves.len().next_power_of_two() / 2);
        node_hash(&defined_root(left), &defined_root(right))
    }

    #[test]
    fn roots_equal_the_definition_at_every_size() {
        let all: Vec<Hash> = (0..70).map(|number| leaf_hash(&[number])).collect();
        for size in 1..=all.len() {
            let leaves = &all[..size];
            let tree = MerkleTree::from_leaves(leaves.to_vec());
            assert_eq!(tree.root(), defined_root(leaves), "{size}");
            for height in 0..8 {
                let expected: Vec<Hash> = leaves.chunks(1 << height).map(defined_root).collect();
                assert_eq!(chunk_roots(leaves, height), expected, "{size}, {height}");
            }
        }
    }
}

//! Verifies inclusion and consistency proofs, without any store.
//!
//! Follows RFC 9162 sections 2.1.3.2 and 2.1.4.2, whose trees are those of RFC 6962. The caller
//! must take both the size and the root from one checkpoint that it has verified. A root alone does
//! not determine the size, because proofs in trees of different sizes can have the same shape.

use thiserror::Error;

use crate::hash::{Hash, empty_root, node_hash};
use crate::log::{MAX_PROOF_HASHES, MAX_TREE_SIZE};

/// The reason that a proof does not verify. Either the proof is wrong, or the caller named the
/// wrong leaf or tree.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum VerifyError {
    /// The claimed leaf lies outside the claimed tree.
    #[error("leaf index {index} is outside a tree of {size} leaves")]
    IndexOutOfRange {
        /// The index claimed.
        index: u64,
        /// The claimed number of leaves in the tree.
        size: u64,
    },
    /// The claimed earlier tree is larger than the later one.
    #[error("old size {old_size} is larger than new size {new_size}")]
    OldLarger {
        /// The size claimed to be earlier.
        old_size: u64,
        /// The size claimed to be later.
        new_size: u64,
    },
    /// A size is above [`MAX_TREE_SIZE`].
    #[error("tree size {size} is above the limit of {MAX_TREE_SIZE} leaves")]
    TooLarge {
        /// The size claimed.
        size: u64,
    },
    /// The proof has more or fewer hashes than the sizes call for.
    #[error("a proof of {hashes} hashes has the wrong length for these sizes")]
    Length {
        /// The number of hashes in the proof.
        hashes: usize,
    },
    /// The proof does not lead to the tree's root, or for a consistency proof to the later tree's
    /// root.
    #[error("proof does not lead to the tree's root")]
    RootMismatch,
    /// The proof does not lead to the earlier tree's root.
    #[error("proof does not lead to the earlier tree's root")]
    OldRootMismatch,
}

/// Checks that the leaf hash `leaf` is at `index` in the tree with the given `size` and `root`.
///
/// # Errors
/// Returns a [`VerifyError`] if the proof does not show this.
pub fn verify_inclusion(
    leaf: &Hash,
    index: u64,
    size: u64,
    root: &Hash,
    proof: &[Hash],
) -> Result<(), VerifyError> {
    verify_inclusion_with(leaf, index, size, root, proof.iter(), |_, left, right| {
        node_hash(left, right)
    })
}

/// Verifies many inclusion proofs, with the same results as [`verify_inclusion`].
///
/// The proofs of neighbouring leaves pass through mostly the same nodes. The verifier remembers the
/// last node that it hashed at each step, so that consecutive leaves need about one hash each.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct InclusionVerifier {
    /// For each step of a proof, the last two children that were hashed there, and their parent.
    steps: Vec<([Hash; 2], Hash)>,
}

impl InclusionVerifier {
    /// Checks that the leaf hash `leaf` is at `index` in the tree with the given `size` and `root`.
    /// Calls may be about different trees, and in any order.
    ///
    /// # Errors
    /// Returns a [`VerifyError`] if the proof does not show this.
    pub fn verify<'proof>(
        &mut self,
        leaf: &Hash,
        index: u64,
        size: u64,
        root: &Hash,
        proof: impl ExactSizeIterator<Item = &'proof Hash>,
    ) -> Result<(), VerifyError> {
        verify_inclusion_with(leaf, index, size, root, proof, |step, left, right| {
            self.parent_hash(step, [*left, *right])
        })
    }

    /// Returns the [`node_hash`] of two children. A remembered hash is used only if both are equal
    /// to those that it was computed from.
    fn parent_hash(&mut self, step: usize, children: [Hash; 2]) -> Hash {
        if let Some((cached, parent)) = self.steps.get(step)
            && *cached == children
        {
            return *parent;
        }
        let parent = node_hash(&children[0], &children[1]);
        match self.steps.get_mut(step) {
            Some(cached) => *cached = (children, parent),
            None => self.steps.push((children, parent)),
        }
        parent
    }
}

/// Verifies an inclusion proof. `parent` gets the number of the step, from 0, and two children. It
/// must return their [`node_hash`].
fn verify_inclusion_with<'proof>(
    leaf: &Hash,
    index: u64,
    size: u64,
    root: &Hash,
    proof: impl ExactSizeIterator<Item = &'proof Hash>,
    mut parent: impl FnMut(usize, &Hash, &Hash) -> Hash,
) -> Result<(), VerifyError> {
    check_bounds(size, proof.len())?;
    if index >= size {
        return Err(VerifyError::IndexOutOfRange { index, size });
    }

    let mut position = Position {
        node: index,
        last: size - 1,
    };
    let wrong_length = VerifyError::Length {
        hashes: proof.len(),
    };

    let mut hash = *leaf;
    for (step, sibling) in proof.enumerate() {
        hash = match position.climb().ok_or(wrong_length)? {
            Side::Left => parent(step, sibling, &hash),
            Side::Right => parent(step, &hash, sibling),
        };
    }

    if position.last != 0 {
        return Err(wrong_length);
    }

    if hash == *root {
        Ok(())
    } else {
        Err(VerifyError::RootMismatch)
    }
}

/// Checks that the tree with `new_size` and `new_root` starts with the leaves of the tree with
/// `old_size` and `old_root`. The proof must be empty if the old tree is empty or the sizes are
/// equal.
///
/// # Errors
/// Returns a [`VerifyError`] if the proof does not show this.
pub fn verify_consistency(
    old_size: u64,
    old_root: &Hash,
    new_size: u64,
    new_root: &Hash,
    proof: &[Hash],
) -> Result<(), VerifyError> {
    check_bounds(new_size, proof.len())?;
    if old_size > new_size {
        return Err(VerifyError::OldLarger { old_size, new_size });
    }
    if old_size == 0 || old_size == new_size {
        return verify_without_proof(old_size, old_root, new_size, new_root, proof);
    }

    let wrong_length = VerifyError::Length {
        hashes: proof.len(),
    };

    // RFC 9162: "If first is an exact power of 2, then prepend first_hash to
    // the consistency_path array."
    let (seed, rest) = if old_size.is_power_of_two() {
        (old_root, proof)
    } else {
        proof.split_first().ok_or(wrong_length)?
    };

    let mut position = Position {
        node: old_size - 1,
        last: new_size - 1,
    };

    // Climb to the largest complete subtree that ends the old tree. RFC 9162: "If LSB(fn) is set,
    // then right-shift both fn and sn equally until LSB(fn) is not set."
    position.ascend(position.node.trailing_ones());

    let mut old_hash = *seed;
    let mut new_hash = *seed;
    for sibling in rest {
        match position.climb().ok_or(wrong_length)? {
            Side::Left => {
                old_hash = node_hash(sibling, &old_hash);
                new_hash = node_hash(sibling, &new_hash);
            }
            Side::Right => new_hash = node_hash(&new_hash, sibling),
        }
    }

    if position.last != 0 {
        return Err(wrong_length);
    }
    if old_hash != *old_root {
        return Err(VerifyError::OldRootMismatch);
    }

    if new_hash == *new_root {
        Ok(())
    } else {
        Err(VerifyError::RootMismatch)
    }
}

/// Handles the two cases that need no hashes: an empty old tree, and trees of equal size.
fn verify_without_proof(
    old_size: u64,
    old_root: &Hash,
    new_size: u64,
    new_root: &Hash,
    proof: &[Hash],
) -> Result<(), VerifyError> {
    if !proof.is_empty() {
        return Err(VerifyError::Length {
            hashes: proof.len(),
        });
    }
    if old_size == 0 && *old_root != empty_root() {
        return Err(VerifyError::OldRootMismatch);
    }
    if old_size == new_size && old_root != new_root {
        return Err(VerifyError::RootMismatch);
    }
    Ok(())
}

fn check_bounds(size: u64, hashes: usize) -> Result<(), VerifyError> {
    if size > MAX_TREE_SIZE {
        return Err(VerifyError::TooLarge { size });
    }
    if hashes > MAX_PROOF_HASHES {
        return Err(VerifyError::Length { hashes });
    }
    Ok(())
}

/// The side on which a node's sibling lies.
enum Side {
    Left,
    Right,
}

/// A position on the path to the root: the node's index in its level, and that level's last index.
/// These are `fn` and `sn` in RFC 9162.
struct Position {
    node: u64,
    last: u64,
}

impl Position {
    /// Moves up past the node's next sibling, and returns the side that the sibling was on. Returns
    /// `None` at the root.
    ///
    /// RFC 9162: "If LSB(fn) is set, or if fn is equal to sn [...] if LSB(fn)
    /// is not set, then right-shift both fn and sn equally until either
    /// LSB(fn) is set or fn is 0. [...] Finally, right-shift both fn and sn
    /// one time."
    fn climb(&mut self) -> Option<Side> {
        if self.last == 0 {
            return None;
        }
        let sibling_left = self.node & 1 == 1 || self.node == self.last;
        if sibling_left {
            // `node` is not 0 here: it is odd, or equal to `last`.
            self.ascend(self.node.trailing_zeros());
        }
        self.ascend(1);
        Some(if sibling_left {
            Side::Left
        } else {
            Side::Right
        })
    }

    fn ascend(&mut self, levels: u32) {
        self.node = self.node.checked_shr(levels).unwrap_or(0);
        self.last = self.last.checked_shr(levels).unwrap_or(0);
    }
}

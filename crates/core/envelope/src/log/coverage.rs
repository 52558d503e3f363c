//! The proof that a leaf of the audit log covers a block of records, so that the block existed when
//! that leaf was logged (docs/explanation/cryptography.md section 14).
//!
//! ```text
//! home group        leaf `stored`           has the root of a tree with H("man", manifest) of every block
//! other partition   leaf `partition-root`   has the root of its log, which has a leaf `block` for every block
//! ```

use bailiwick_tlog::{Hash, leaf_hash, verify_inclusion};
use bailiwick_types::Digest;
use serde::{Deserialize, Serialize};

use crate::leaf::{LeafContent, OpenedLeaf};

/// The size and root of a tree that has one partition's blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BlocksRoot {
    /// The number of the tree's leaves.
    pub size: u64,
    /// The Merkle root over them.
    pub root: Digest,
}

impl BlocksRoot {
    /// Returns the root that a leaf of the home group's log states for a partition, if it does.
    pub fn in_leaf(content: &LeafContent, partition: u16) -> Option<Self> {
        let (size, root) = match content {
            LeafContent::Stored { count, digest } if partition == 0 => (*count, *digest),
            LeafContent::PartitionRoot(logged) if logged.partition == partition => {
                (logged.size, logged.root)
            }
            _ => return None,
        };
        Some(Self { size, root })
    }

    /// Returns whether `proof` shows that the tree has the block whose manifest has this hash.
    pub fn covers(&self, manifest: &Digest, proof: &BlockProof) -> bool {
        let leaf = match &proof.leaf {
            None => leaf_hash(&manifest.0),
            Some(leaf)
                if leaf.content
                    == (LeafContent::Block {
                        manifest: *manifest,
                    }) =>
            {
                leaf_hash(&leaf.data())
            }
            Some(_) => return false,
        };
        let path: Vec<Hash> = proof.path.iter().map(|hash| hash.0).collect();
        verify_inclusion(&leaf, proof.index, self.size, &self.root.0, &path).is_ok()
    }
}

/// A block's place under a [`BlocksRoot`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BlockProof {
    /// The index of the block's leaf.
    pub index: u64,
    /// The leaf in the partition's log. In the home group's tree, the manifest's hash is the leaf.
    pub leaf: Option<OpenedLeaf>,
    /// The inclusion proof, starting with the leaf's sibling.
    pub path: Vec<Digest>,
}

impl BlockProof {
    /// Creates a proof.
    pub fn new(index: u64, leaf: Option<OpenedLeaf>, path: Vec<Digest>) -> Self {
        Self { index, leaf, path }
    }
}

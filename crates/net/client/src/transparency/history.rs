//! Checks that all checkpoints seen while reading a log belong to one history. Otherwise a vault
//! could serve some leaves from one side of a fork and the rest from the other, and each leaf would
//! still verify under the checkpoint that came with it.

use std::collections::BTreeMap;

use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_tlog::{Hash, TreeEdge, leaf_hash};

use crate::checkpoint::VerifiedCheckpoint;

/// Two checkpoints of one log contradict each other. The vaults are at fault, and this is an alarm.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the log is forked: the checkpoint of {size} leaves contradicts the others")]
pub struct Forked {
    /// The size of the checkpoint that does not fit.
    pub size: u64,
}

/// The leaves of a log from its first one, and every checkpoint seen.
#[derive(Default)]
pub(crate) struct History {
    leaves: Vec<Hash>,
    roots: BTreeMap<u64, Hash>,
}

impl History {
    /// Records a checkpoint, and fails if another of the same size had a different root.
    pub(crate) fn see(&mut self, checkpoint: &VerifiedCheckpoint) -> Result<(), Forked> {
        let size = checkpoint.size();
        let root = checkpoint.root().0;
        match self.roots.insert(size, root) {
            Some(earlier) if earlier != root => Err(Forked { size }),
            _ => Ok(()),
        }
    }

    /// Returns the number of distinct checkpoints seen.
    pub(crate) fn checkpoints(&self) -> usize {
        self.roots.len()
    }

    /// Appends the next leaf.
    pub(crate) fn push(&mut self, leaf: &OpenedLeaf) {
        self.leaves.push(leaf_hash(&leaf.data()));
    }

    /// Rebuilds the tree and compares it with every recorded checkpoint. All leaves from index 0 to
    /// the largest checkpoint must have been pushed.
    pub(crate) fn check(&self) -> Result<(), Forked> {
        let mut tree = TreeEdge::default();
        let mut leaves = self.leaves.iter();
        for (size, root) in &self.roots {
            let missing = usize::try_from(size - tree.size()).unwrap_or(usize::MAX);
            for leaf in leaves.by_ref().take(missing) {
                tree.push(*leaf);
            }
            if tree.size() != *size || tree.root() != *root {
                return Err(Forked { size: *size });
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_tlog::MerkleTree;

    use super::*;

    #[test]
    fn every_checkpoint_must_be_one_of_the_tree() {
        let leaves: Vec<Hash> = (0..70_u8).map(|number| leaf_hash(&[number])).collect();
        let root = |size: usize| MerkleTree::from_leaves(leaves[..size].to_vec()).root();
        let roots = (0..=leaves.len()).map(|size| (size as u64, root(size)));
        let mut history = History {
            leaves: leaves.clone(),
            roots: roots.collect(),
        };
        assert_eq!(history.check(), Ok(()));
        history.roots.insert(7, root(8));
        assert_eq!(history.check(), Err(Forked { size: 7 }));
        history.roots = [(71, root(70))].into();
        assert_eq!(history.check(), Err(Forked { size: 71 }));
    }
}

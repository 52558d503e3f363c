//! Proof that two checkpoints of one log contradict each other.
//!
//! Checkpoints with the same size and different roots need no further proof. If the sizes differ,
//! the proof gives the larger tree's root at the smaller size, with a consistency proof for it.
//! That root differs from the smaller checkpoint's root.
//!
//! ```text
//! <root of the larger tree at the smaller size, base64>\n
//! <hash of the proof, base64>\n        0 to 64 lines
//! ```
//! The proof does not show that the log signed the checkpoints. Check that with a trust policy.

use base64::prelude::{BASE64_STANDARD, Engine as _};

use crate::checkpoint::parse_hash;
use crate::hash::Hash;
use crate::log::MAX_PROOF_HASHES;
use crate::signed::SignedCheckpoint;
use crate::verify::verify_consistency;

/// Evidence of a fork.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ForkProof {
    /// The root that the larger tree has at the smaller one's size.
    pub prefix: Hash,
    /// The consistency proof from `prefix` to the larger tree.
    pub proof: Vec<Hash>,
}

impl ForkProof {
    /// Returns whether this proves that the two checkpoints, given in either order, cannot belong
    /// to one history.
    #[must_use]
    pub fn holds(&self, one: &SignedCheckpoint, other: &SignedCheckpoint) -> bool {
        let first = one.checkpoint();
        let other = other.checkpoint();
        let (small, large) = if first.size <= other.size {
            (first, other)
        } else {
            (other, first)
        };
        let leads = verify_consistency(
            small.size,
            &self.prefix,
            large.size,
            &large.root,
            &self.proof,
        );
        first.origin == other.origin && small.size > 0 && self.prefix != small.root && leads.is_ok()
    }

    /// Formats the proof as lines of base64.
    #[must_use]
    pub fn to_text(&self) -> String {
        std::iter::once(&self.prefix)
            .chain(&self.proof)
            .map(|hash| BASE64_STANDARD.encode(hash) + "\n")
            .collect()
    }

    /// Parses the text of a proof. Returns `None` if it is malformed.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut hashes = text
            .strip_suffix('\n')?
            .split('\n')
            .map(parse_hash)
            .take(MAX_PROOF_HASHES + 2)
            .collect::<Option<Vec<Hash>>>()?;
        (hashes.len() <= MAX_PROOF_HASHES + 1).then(|| Self {
            prefix: hashes.remove(0),
            proof: hashes,
        })
    }
}

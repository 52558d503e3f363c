//! The second half of step 3 of a release: the jurisdiction must not be frozen. The check uses all
//! folded leaves, even those beyond the checkpoint, so a freeze takes effect as soon as the member
//! sees it.

use crate::checks::checkpoint::{CheckpointReference, FoldedCheckpoint};
use crate::follower::LogFollower;

/// Proof that the jurisdiction is not frozen. Only [`NotFrozen::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct NotFrozen {
    checkpoint: CheckpointReference,
}

/// The reason that the check for a freeze failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FrozenRefusal {
    /// A freeze is in force.
    #[error("the jurisdiction is frozen (leaf {index})")]
    Frozen {
        /// The freeze's leaf.
        index: u64,
    },
    /// The follower has not folded the whole tree of the checkpoint.
    #[error("this member has not followed the log up to the checkpoint yet")]
    Behind,
}

impl NotFrozen {
    /// Checks that no freeze is in force.
    ///
    /// # Errors
    /// [`FrozenRefusal::Frozen`] names the leaf.
    pub fn verify(
        checkpoint: &FoldedCheckpoint,
        follower: &LogFollower,
    ) -> Result<Self, FrozenRefusal> {
        if follower.root_at(checkpoint.size()) != Some(checkpoint.reference().root) {
            return Err(FrozenRefusal::Behind);
        }
        match follower.facts().freeze() {
            Some(freeze) => Err(FrozenRefusal::Frozen {
                index: freeze.place.index,
            }),
            None => Ok(Self {
                checkpoint: checkpoint.reference(),
            }),
        }
    }

    /// Returns the checkpoint under which the check was made.
    pub fn checkpoint(&self) -> CheckpointReference {
        self.checkpoint
    }
}

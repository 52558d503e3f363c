//! The state that a witness keeps for each log. [`crate::submission`] checks new checkpoints
//! against it.

use serde::{Deserialize, Serialize};

use crate::hash::{Hash, empty_root};

/// The last checkpoint of one log that a witness cosigned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WitnessState {
    /// The log's origin, which is its name.
    pub origin: String,
    /// The size of the last cosigned checkpoint, or 0 if there was none.
    pub size: u64,
    /// The Merkle root of the last cosigned checkpoint.
    pub root: Hash,
}

impl WitnessState {
    /// Creates the state for a log that has never been cosigned. The log's first signed checkpoint
    /// is accepted without a proof.
    #[must_use]
    pub fn unseen(origin: &str) -> Self {
        Self {
            origin: origin.to_owned(),
            size: 0,
            root: empty_root(),
        }
    }
}

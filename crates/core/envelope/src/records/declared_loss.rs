//! The operators' statement that a cluster replaces one whose records are lost
//! (docs/operators/lost-quorum.md).

use bailiwick_types::{Name, Timestamp};
use serde::{Deserialize, Serialize};

use crate::loss::Loss;

/// One operator's statement about the records of an earlier cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LossDeclaration {
    /// When that cluster stored its first record, or `None` if no records were lost after all.
    pub since: Option<Timestamp>,
    /// The operator.
    pub by: Name,
    /// The log time of the statement.
    pub at: Timestamp,
}

impl LossDeclaration {
    /// Creates a declaration.
    pub fn new(since: Option<Timestamp>, by: Name, at: Timestamp) -> Self {
        Self { since, by, at }
    }
}

/// The result of the operators' declarations in one jurisdiction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DeclaredLoss {
    /// The loss that letters mention, if any.
    pub in_effect: Option<Loss>,
    /// The latest declarations, the oldest first.
    pub declarations: Vec<LossDeclaration>,
}

impl DeclaredLoss {
    /// Returns the start of the loss that is in effect.
    pub fn since(&self) -> Option<Timestamp> {
        self.in_effect.map(|loss| loss.from)
    }
}

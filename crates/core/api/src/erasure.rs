//! Messages about the end of key periods. Approvers log the destruction of their keys with them,
//! and clients read how far it has progressed.

use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_types::{KeyId, ShardId};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::closing::{ClosedPeriod, PeriodEnd};

/// The arguments of `Procedure::RecordErasure`, by which an approver logs a step in destroying a
/// key period's keys. The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordErasure {
    /// The home shard.
    pub shard: ShardId,
    /// The step that the approver has taken in destroying the period's keys, with its signature.
    pub step: ErasureStep,
}

/// The arguments of `Procedure::ReadErasures`, which returns key periods, oldest first, as an
/// [`ErasurePage`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadErasures {
    /// The home shard.
    pub shard: ShardId,
    /// The cursor from [`ErasurePage::next`], or 0 for the first page.
    pub after: u32,
}

/// A page of key periods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasurePage {
    /// The periods, each with the progress of its erasure.
    pub periods: Vec<PeriodEnd>,
    /// The cursor for the next page, if there is one.
    pub next: Option<u32>,
}

/// The arguments of `Procedure::ConfirmClosing`, which asks a vault for its own view of a key
/// period whose keys are due for destruction. Any vault of the group answers from its own replica,
/// with a [`ClosedPeriod`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfirmClosing {
    /// The home shard.
    pub shard: ShardId,
    /// The key period.
    pub kid: KeyId,
    /// The number of leaves that the node's own log must have before it answers.
    pub size: u64,
}

//! Messages that submit and read roster updates.

use bailiwick_envelope::roster::SignedRosterUpdate;
use bailiwick_types::{ShardId, Timestamp};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::offer::LoggedUpdate;

/// The arguments of `Procedure::ChangeRoster`, which logs a signed roster update. The reply is
/// [`RosterChanged`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeRoster {
    /// The home shard.
    pub shard: ShardId,
    /// The roster update, signed by a quorum of each committee. The approver that is being replaced
    /// does not count.
    pub signed: Box<SignedRosterUpdate>,
}

/// The reply after a roster update has been logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RosterChanged {
    /// The time at which the update comes into force.
    pub takes_effect_at: Timestamp,
}

/// The arguments of `Procedure::ReadRosters`, which returns updates ordered by certificate and
/// number as a [`RosterPage`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadRosters {
    /// The home shard.
    pub shard: ShardId,
    /// From [`RosterPage::next`]; none for the first page.
    pub after: Option<u64>,
}

/// A page of logged updates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RosterPage {
    /// The updates. The caller must verify them.
    pub updates: Vec<LoggedUpdate>,
    /// The cursor for the next page, if there is one.
    pub next: Option<u64>,
}

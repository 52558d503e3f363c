//! The message that downloads a snapshot from any voter.

use bailiwick_types::ShardId;
use serde::{Deserialize, Serialize};

/// The header of the `Procedure::SaveSnapshot` stream. The node replies with the snapshot file's
/// bytes, in order, over several messages. If the stream ends without an error, the file is
/// complete.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SaveSnapshot {
    /// The shard; none for the directory.
    pub shard: Option<ShardId>,
    /// Whether to consult a quorum first, so that the snapshot has every write acknowledged before
    /// the call. Only a leader can do this.
    pub linearizable: bool,
    /// The last cosigned checkpoint that the caller knows, as a signed note. It is stored in the
    /// file, and a node whose log is shorter refuses the call.
    pub checkpoint: Option<String>,
}

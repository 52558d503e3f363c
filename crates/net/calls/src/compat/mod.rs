//! The fallbacks for vaults of earlier releases. `bailiwick_client::compat` has most of them.

pub(crate) mod refusals;

use bailiwick_envelope::layout::LayoutHistory;
use bailiwick_types::ShardId;

use crate::calls;
use crate::cluster::{CallFailure, Cluster, SendError};

/// Returns the reply, or an empty one if a vault is too old to have any such data.
pub fn empty_if_too_old<Reply: Default>(
    result: Result<Reply, SendError>,
) -> Result<Reply, CallFailure> {
    match result {
        Err(SendError::TooOld(_)) => Ok(Reply::default()),
        result => Ok(result?),
    }
}

/// Reads a jurisdiction's layout from one of its groups. If a vault is too old to say, the
/// jurisdiction cannot have grown, and has as many partitions as the directory lists `groups`.
pub async fn read_layout(
    cluster: &Cluster,
    shard: ShardId,
    groups: u16,
) -> Result<LayoutHistory, CallFailure> {
    match cluster.send(shard, calls::READ_LAYOUT, &shard).await {
        Err(SendError::TooOld(_)) => Ok(LayoutHistory::new(groups, Vec::new())),
        history => Ok(history?),
    }
}

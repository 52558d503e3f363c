//! Fallbacks for lookups of waiting requests and of holds.

use bailiwick_api::hold::HoldView;
use bailiwick_api::queue::{OfficePage, OfficeQueue, QUEUE_PAGE, ReviewQueue};
use bailiwick_types::{Jurisdiction, ShardId};
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster, SendError};
use crate::holds::read_holds;

/// Reads a desk's view of one review queue. If a vault is too old for that, builds the view from
/// the first page of the general queue.
pub(crate) async fn read_office_queue(
    cluster: &Cluster,
    message: &OfficeQueue,
) -> Result<OfficePage, CallFailure> {
    let shard = message.shard;
    match cluster.send(shard, calls::OFFICE_QUEUE, message).await {
        Err(SendError::TooOld(_)) => {}
        page => return Ok(page?),
    }

    let message = ReviewQueue {
        shard,
        after: None,
        limit: QUEUE_PAGE,
        seat: None,
    };
    let page = cluster
        .ask_shard(shard, calls::REVIEW_QUEUE, &message)
        .await?;

    Ok(OfficePage {
        waiting: page.entries.iter().map(|entry| entry.id).collect(),
        entries: page.entries,
        more: page.more,
        more_panel: page.more,
    })
}

/// Reads the most urgent of the holds that are active or waiting for agreement. If a vault is too
/// old to select them, reads all holds.
///
/// # Errors
/// [`CallFailure`].
pub fn read_open_holds(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<Vec<HoldView>, CallFailure>> {
    Box::pin(async move {
        let shard = ShardId::home(jurisdiction);
        match cluster.send(shard, calls::READ_OPEN_HOLDS, &shard).await {
            Err(SendError::TooOld(_)) => read_holds(cluster, jurisdiction).await,
            page => Ok(page?.holds),
        }
    })
}

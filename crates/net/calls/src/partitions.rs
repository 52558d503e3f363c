//! Finds the partition that stores a subject's records (docs/decisions/0008-partitions.md).
//!
//! The layout is the word of the home group's leader. A false one cannot misplace a record or
//! shorten a disclosure: a group refuses another group's subjects, and approvers know the layout
//! from the log. It can misdirect a look-up or an erasure (docs/explanation/threat-model.md, "A
//! leader that lies").

use std::time::Duration;

use bailiwick_api::cluster::ClusterDescription;
use bailiwick_envelope::layout::{Layout, LayoutHistory};
use bailiwick_types::{Jurisdiction, ShardId};
use futures::future::BoxFuture;
use tokio::time::Instant;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// How often to ask again when the cluster does not list a jurisdiction yet.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// How long to keep asking for a jurisdiction that no node lists.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);

/// Returns the number of partitions of a jurisdiction, or 0 if the cluster does not have the
/// jurisdiction.
pub fn partitions(description: &ClusterDescription, jurisdiction: Jurisdiction) -> u16 {
    let groups = description
        .groups
        .iter()
        .filter_map(|group| group.shard)
        .filter(|shard| shard.jurisdiction == jurisdiction)
        .count();
    // A jurisdiction has at most 64 groups.
    groups.min(usize::from(u16::MAX)) as u16
}

/// Returns the number of partitions of a jurisdiction. It asks repeatedly, because a node that has
/// just joined does not know the jurisdiction yet. A cached description is used if there is one,
/// so the number can be from before a growth. Use [`layout`] to find records.
///
/// # Errors
/// Returns [`CallFailure`] if no node lists the jurisdiction within 5 seconds.
pub fn count(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<u16, CallFailure>> {
    Box::pin(async move {
        let known = cluster
            .cached_description()
            .map_or(0, |described| partitions(&described, jurisdiction));
        if known > 0 {
            return Ok(known);
        }

        let until = Instant::now() + LOOKUP_TIMEOUT;
        loop {
            match partitions(&cluster.describe().await?, jurisdiction) {
                0 if Instant::now() >= until => {
                    return Err(CallFailure::Deadline {
                        outcome_unknown: false,
                        last: format!("the cluster has no jurisdiction {jurisdiction}"),
                    });
                }
                0 => tokio::time::sleep(POLL_INTERVAL).await,
                count => return Ok(count),
            }
        }
    })
}

/// Reads a jurisdiction's first number of partitions and its growths from the home group.
///
/// # Errors
/// [`CallFailure`].
pub fn history(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<LayoutHistory, CallFailure>> {
    Box::pin(async move {
        // This waits for a jurisdiction that no node lists yet.
        count(cluster, jurisdiction).await?;
        let home = ShardId::home(jurisdiction);
        cluster.ask_shard(home, calls::READ_LAYOUT, &home).await
    })
}

/// Reads a jurisdiction's latest layout from the home group.
///
/// # Errors
/// [`CallFailure`].
pub fn layout(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<Layout, CallFailure>> {
    Box::pin(async move { Ok(history(cluster, jurisdiction).await?.latest()) })
}

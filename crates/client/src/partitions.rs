//! Finds the partition that stores a subject's records (docs/decisions/0008-partitions.md).
//!
//! The number of partitions comes from the directory. A directory that lies about it is detected
//! wherever the number matters. A group refuses records of another group's subjects, approvers know
//! the number from the log, and a recipient would see that its records differ from the logged
//! selection.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bailiwick_api::cluster::ClusterDescription;
use bailiwick_envelope::partition::partition_of;
use bailiwick_types::{Jurisdiction, ShardId, SubjectPseudonym};
use futures::future::BoxFuture;
use tokio::time::Instant;

use crate::cluster::{CallFailure, Cluster};
use crate::sealing::{Sealing, SealingIdentity};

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
/// just joined does not know the jurisdiction yet. The number never changes, so a cached
/// description is used if there is one.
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

/// Returns the shard that stores a subject's records, according to the cluster's description.
///
/// # Errors
/// Returns [`CallFailure`] if no node lists the jurisdiction's groups.
pub fn shard_of<'a>(
    cluster: &'a Cluster,
    jurisdiction: Jurisdiction,
    subject: &'a SubjectPseudonym,
) -> BoxFuture<'a, Result<ShardId, CallFailure>> {
    Box::pin(async move {
        Ok(ShardId {
            jurisdiction,
            partition: partition_of(subject, count(cluster, jurisdiction).await?),
        })
    })
}

/// The sealing lanes for all partitions of one jurisdiction. The lanes start once the cluster has
/// reported the number of partitions.
pub struct CustodySealing {
    jurisdiction: Jurisdiction,
    parts: Arc<OnceLock<Vec<Sealing>>>,
}

impl CustodySealing {
    /// Starts a background task that asks the cluster until it lists the jurisdiction, and then
    /// starts `lanes` lanes for each partition.
    pub fn start(
        cluster: Cluster,
        jurisdiction: Jurisdiction,
        identity: Arc<SealingIdentity>,
        lanes: usize,
    ) -> Self {
        let parts = Arc::new(OnceLock::new());
        let weak = Arc::downgrade(&parts);
        tokio::spawn(async move {
            while let Some(parts) = weak.upgrade() {
                let count = cluster
                    .describe()
                    .await
                    .map_or(0, |described| partitions(&described, jurisdiction));
                if count > 0 {
                    let sealing = |partition| {
                        let shard = ShardId {
                            jurisdiction,
                            partition,
                        };
                        Sealing::start(cluster.clone(), shard, identity.clone(), lanes)
                    };
                    // This cannot fail, because no other task sets the cell.
                    let _ = parts.set((0..count).map(sealing).collect());
                    return;
                }
                drop(parts);
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        });
        Self {
            jurisdiction,
            parts,
        }
    }

    /// Returns the lanes of all partitions. The list is empty until the cluster has described the
    /// jurisdiction.
    fn parts(&self) -> &[Sealing] {
        self.parts.get().map(Vec::as_slice).unwrap_or_default()
    }

    /// Returns the shard for a subject's records. Until the number of partitions is known, this is
    /// the home group, and [`CustodySealing::of`] returns no lanes for any partition.
    pub fn shard_of(&self, subject: &SubjectPseudonym) -> ShardId {
        let count = self.parts().len().max(1);
        ShardId {
            jurisdiction: self.jurisdiction,
            partition: partition_of(subject, count.min(usize::from(u16::MAX)) as u16),
        }
    }

    /// Calls [`Sealing::refresh_certificate`] for every partition.
    pub fn refresh_certificate(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            futures::future::join_all(self.parts().iter().map(Sealing::refresh_certificate)).await;
        })
    }

    /// Returns the lanes of a partition, or `None` until the cluster has described the
    /// jurisdiction.
    pub fn of(&self, partition: u16) -> Option<&Sealing> {
        self.parts().get(usize::from(partition))
    }

    /// Returns whether every partition has a confirmed session.
    pub fn is_ready(&self) -> bool {
        !self.parts().is_empty() && self.parts().iter().all(Sealing::is_ready)
    }

    /// Returns whether any partition's latest answer was that the jurisdiction is frozen.
    pub fn is_frozen(&self) -> bool {
        self.parts().iter().any(Sealing::is_frozen)
    }

    /// Returns the reason that some partition has no session, as given by [`Sealing::fault`].
    pub fn fault(&self) -> Option<String> {
        match self.parts() {
            [] => Some("the edge has not learnt the cluster's groups yet".to_owned()),
            _ if self.is_frozen() => None,
            parts => parts.iter().find_map(Sealing::fault),
        }
    }

    /// Returns how many times a vault acknowledged data that no other voter had, summed over all
    /// partitions.
    pub fn contradictions(&self) -> u64 {
        self.parts().iter().map(Sealing::contradictions).sum()
    }

    /// Returns the longest time that an acknowledged block has been waiting for a second voter to
    /// confirm it, over all partitions.
    pub fn unconfirmed(&self) -> Duration {
        self.parts()
            .iter()
            .map(Sealing::unconfirmed)
            .max()
            .unwrap_or_default()
    }

    /// Returns the number of batches of records that are waiting for a lane to seal them, summed
    /// over all partitions.
    pub fn queued(&self) -> usize {
        self.parts().iter().map(Sealing::queued).sum()
    }
}

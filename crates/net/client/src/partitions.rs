//! Finds the partition that stores a subject's records, and gives an edge the sealing lanes of
//! each.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::layout::{Layout, LayoutHistory};
use bailiwick_envelope::partition::PARTITIONS;
use bailiwick_types::{Category, Jurisdiction, Minute, ShardId, SubjectPseudonym, Timestamp};
use futures::future::{BoxFuture, select_ok};
use tokio::sync::watch;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};
use crate::sealing::{Sealing, SealingIdentity};

pub use bailiwick_calls::partitions::{count, history, layout, partitions};

/// How often to ask again when the cluster does not list a jurisdiction yet.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// How often an edge asks whether a jurisdiction has grown.
const LAYOUT_INTERVAL: Duration = Duration::from_secs(10);

/// The age up to which a layout may decide where a deletion goes.
const LAYOUT_VALID_FOR: Duration = Duration::from_mins(5);

/// A deletion also goes to the partitions that start within this time, because records may be dated
/// ten minutes ahead. Together with [`LAYOUT_VALID_FOR`], it is less than a growth's lead time.
const DELETION_LEAD: Duration = Duration::from_mins(20);

/// Returns the partitions that have a part of a request's selection.
///
/// # Errors
/// [`CallFailure`].
pub fn of_request<'a>(
    cluster: &'a Cluster,
    view: &'a RequestView,
) -> BoxFuture<'a, Result<BTreeSet<u16>, CallFailure>> {
    Box::pin(async move {
        let history = history(cluster, view.request.jurisdiction).await?;
        Ok(history.at_time(view.logged_at).of_request(&view.request))
    })
}

/// Returns a subject's first shard. It has all the subject's records unless the jurisdiction has
/// [grown](layout).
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
            partition: layout(cluster, jurisdiction).await?.of_numbers(subject),
        })
    })
}

/// The sealing lanes for all partitions of one jurisdiction. The lanes start once the cluster has
/// reported the number of partitions.
pub struct CustodySealing {
    jurisdiction: Jurisdiction,
    shared: Arc<PartitionLanes>,
}

/// The state that [`CustodySealing`] shares with its background task.
struct PartitionLanes {
    /// One cell for each possible partition. It is set before `known` names that partition.
    lanes: Vec<OnceLock<Sealing>>,
    /// The layout, and when the home group was asked for it, if it was.
    known: watch::Sender<(LayoutHistory, Option<Timestamp>)>,
}

/// Reads the layout from whichever group answers first, so that an edge can start without the home
/// group.
async fn first_layout(cluster: &Cluster, jurisdiction: Jurisdiction) -> Option<LayoutHistory> {
    match partitions(&cluster.describe().await.ok()?, jurisdiction) {
        0 => None,
        1 => Some(LayoutHistory::new(1, Vec::new())),
        groups => {
            let mut reads = Vec::new();
            for partition in 0..groups {
                let shard = ShardId {
                    jurisdiction,
                    partition,
                };
                reads.push(cluster.ask_shard(shard, calls::READ_LAYOUT, &shard));
            }

            Some(select_ok(reads).await.ok()?.0)
        }
    }
}

/// Keeps the layout up to date and starts each partition's lanes, until their owner is dropped.
async fn follow_layout(
    shared: Weak<PartitionLanes>,
    cluster: Cluster,
    jurisdiction: Jurisdiction,
    start_lanes: impl Fn(ShardId) -> Sealing,
) {
    let mut has_started = false;
    while shared.strong_count() > 0 {
        let asked_at = has_started.then(crate::now);
        let found = if has_started {
            history(&cluster, jurisdiction).await.ok()
        } else {
            first_layout(&cluster, jurisdiction).await
        };

        if let Some((history, shared)) = found.zip(shared.upgrade()) {
            // The lock keeps readers from seeing lanes together with an older layout.
            shared.known.send_modify(|known| {
                for (partition, cell) in (0..history.latest().count()).zip(&shared.lanes) {
                    cell.get_or_init(|| {
                        start_lanes(ShardId {
                            jurisdiction,
                            partition,
                        })
                    });
                }

                *known = (history, asked_at);
            });
            has_started = true;
        }

        tokio::time::sleep(if asked_at.is_some() {
            LAYOUT_INTERVAL
        } else {
            POLL_INTERVAL
        })
        .await;
    }
}

impl CustodySealing {
    /// Starts a background task that asks the cluster until it lists the jurisdiction, and then
    /// starts to seal for each partition, including those that are added later. `lanes` has no
    /// effect.
    pub fn start(
        cluster: Cluster,
        jurisdiction: Jurisdiction,
        identity: Arc<SealingIdentity>,
        lanes: usize,
    ) -> Self {
        let shared = Arc::new(PartitionLanes {
            lanes: (0..PARTITIONS).map(|_| OnceLock::new()).collect(),
            known: watch::Sender::new((LayoutHistory::new(1, Vec::new()), None)),
        });
        let vaults = cluster.clone();
        let start_lanes =
            move |shard| Sealing::start(vaults.clone(), shard, identity.clone(), lanes);
        tokio::spawn(follow_layout(
            Arc::downgrade(&shared),
            cluster,
            jurisdiction,
            start_lanes,
        ));

        Self {
            jurisdiction,
            shared,
        }
    }

    /// Returns the lanes of the partitions that take records now. The list is empty until the
    /// cluster has described the jurisdiction.
    fn parts(&self) -> Vec<&Sealing> {
        let layout = self
            .shared
            .known
            .borrow()
            .0
            .at_minute(crate::now().minute());
        (0..layout.count())
            .filter_map(|partition| self.of(partition))
            .collect()
    }

    /// Returns a subject's first shard, which has its phone numbers and accepts all its records.
    /// Until the number of partitions is known, this is the home group, and [`CustodySealing::of`]
    /// returns no lanes.
    pub fn shard_of(&self, subject: &SubjectPseudonym) -> ShardId {
        self.shard_for(subject, Category::Phone, Minute(0))
    }

    /// Works like [`Self::shard_of`], but spreads addresses over the partitions that were added
    /// later.
    pub fn shard_for(&self, subject: &SubjectPseudonym, kind: Category, minute: Minute) -> ShardId {
        ShardId {
            jurisdiction: self.jurisdiction,
            partition: self.shared.known.borrow().0.route(subject, kind, minute),
        }
    }

    /// Returns the layout whose partitions must hear of an account's deletion now.
    ///
    /// # Errors
    /// [`CallFailure`] if the home group has not answered for five minutes.
    pub fn layout_for_deletion<'a>(
        &'a self,
        cluster: &'a Cluster,
    ) -> BoxFuture<'a, Result<Layout, CallFailure>> {
        Box::pin(async move {
            let now = crate::now();
            let (mut known, asked_at) = self.shared.known.borrow().clone();
            if asked_at.is_none_or(|at| at.plus(LAYOUT_VALID_FOR) < now) {
                known = history(cluster, self.jurisdiction).await?;
            }
            Ok(known.at_minute(now.plus(DELETION_LEAD).minute()))
        })
    }

    /// Calls [`Sealing::refresh_certificate`] for every partition.
    pub fn refresh_certificate(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            futures::future::join_all(
                self.shared
                    .lanes
                    .iter()
                    .filter_map(OnceLock::get)
                    .map(Sealing::refresh_certificate),
            )
            .await;
        })
    }

    /// Returns the lanes of a partition, or `None` until the cluster has described the
    /// jurisdiction.
    pub fn of(&self, partition: u16) -> Option<&Sealing> {
        self.shared.lanes.get(usize::from(partition))?.get()
    }

    /// Returns whether every partition has a confirmed session.
    pub fn is_ready(&self) -> bool {
        !self.parts().is_empty() && self.parts().into_iter().all(Sealing::is_ready)
    }

    /// Returns whether any partition's latest answer was that the jurisdiction is frozen.
    pub fn is_frozen(&self) -> bool {
        self.parts().into_iter().any(Sealing::is_frozen)
    }

    /// Returns the reason that some partition takes no phone numbers, as given by
    /// [`Sealing::number_fault`].
    pub fn number_fault(&self) -> Option<String> {
        self.parts().into_iter().find_map(Sealing::number_fault)
    }

    /// Returns the reason that some partition has no session, as given by [`Sealing::fault`].
    pub fn fault(&self) -> Option<String> {
        match &self.parts()[..] {
            [] => Some("the edge has not learnt the cluster's groups yet".to_owned()),
            _ if self.is_frozen() => None,
            parts => parts.iter().copied().find_map(Sealing::fault),
        }
    }

    /// Returns how many times a vault acknowledged data that no other voter had, summed over all
    /// partitions.
    pub fn contradictions(&self) -> u64 {
        self.parts().into_iter().map(Sealing::contradictions).sum()
    }

    /// Returns the longest time that an acknowledged block has been waiting for a second voter to
    /// confirm it, over all partitions.
    pub fn unconfirmed(&self) -> Duration {
        self.parts()
            .into_iter()
            .map(Sealing::unconfirmed)
            .max()
            .unwrap_or_default()
    }

    /// Returns the number of batches of records that are waiting to be sealed, summed
    /// over all partitions.
    pub fn queued(&self) -> usize {
        self.parts().into_iter().map(Sealing::queued).sum()
    }
}

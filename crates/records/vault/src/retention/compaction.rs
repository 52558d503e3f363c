//! Removes deleted records from the disk. After a deletion, every replica rewrites its Raft log and
//! its store's file without them.
//!
//! The bytes must be gone within 15 minutes. At worst, a deletion just misses one round. That round
//! and the next each wait five minutes for a member that is down or a backup that fails, which
//! leaves four minutes for the two rewrites.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_consensus::ReadError;
use bailiwick_daemon::clock;
use bailiwick_daemon::disk_space::disk_space;
use bailiwick_shard::query;
use bailiwick_types::{GroupId, ShardId};
use tokio::time::Instant;

use crate::Vault;
use crate::queries::read_blocking;

/// How often a replica checks for deleted records.
const CHECK_PERIOD: Duration = Duration::from_secs(20);
/// The minimum time between the starts of two rounds, each of which rewrites the Raft log and the
/// parts of the store that had deleted records.
const COMPACTION_PERIOD: Duration = Duration::from_mins(5);

impl Vault {
    /// Removes deleted records from this replica's Raft log and store file, for as long as the
    /// group runs on this vault.
    pub(crate) async fn compact_deletions(self: Arc<Self>, shard: ShardId, group: GroupId) {
        let Some(mut applied) = self.host.watch_applied(group) else {
            return;
        };

        let mut forgotten: (u64, u64, u64) = (0, 0, 0);
        let mut last: Option<Instant> = None;
        let mut settled = false;
        loop {
            tokio::select! {
                () = tokio::time::sleep(CHECK_PERIOD) => {}
                () = self.stop.cancelled() => return,
            }

            // Only a command can delete records, so skip the check if none was applied.
            if settled && !applied.has_changed().unwrap_or(true) {
                continue;
            }

            applied.borrow_and_update();
            settled = false;
            let store = match self.host.read_local(group) {
                Ok(store) => store,
                // The replica may be rebuilt, and has to erase records again from then on.
                Err(ReadError::Differs(_)) => continue,
                Err(_) => return,
            };

            let now = clock::now();
            let looked = read_blocking(move || {
                let forgotten = query::forgotten(&store)?;
                Ok((query::retention(&store, now)?, forgotten))
            })
            .await;
            let Ok((view, old)) = looked else {
                continue;
            };

            let rested = last.is_none_or(|last| last.elapsed() >= COMPACTION_PERIOD);
            let gone = (view.deleted, view.shredded, old);
            settled = gone == forgotten;
            if gone == forgotten || !rested {
                continue;
            }

            last = Some(Instant::now());
            let free = disk_space(&self.config.data).map_or(0, |disk| disk.free);
            match self.host.forget_applied(group, free).await {
                Ok(whole) => {
                    let records = view.deleted - forgotten.0.min(view.deleted);
                    let left = if whole {
                        "the log and the store"
                    } else {
                        "the log"
                    };
                    tracing::info!(%shard, records, "deleted records are gone from {left}");
                    forgotten = gone;
                }
                Err(error) => {
                    tracing::warn!(%shard, %error, "deleted records are still on this node's disk")
                }
            }
        }
    }
}

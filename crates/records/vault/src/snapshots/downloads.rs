//! Logs who downloads a snapshot, which has every label and request of its group.
//!
//! The download is a look-up in the home group's audit log, and is logged before the snapshot is
//! taken. A replica must also be saved when its group cannot log anything. Only this vault's own
//! log then has the download.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::request::LogLookup;
use bailiwick_api::snapshot::SaveSnapshot;
use bailiwick_client::calls;
use bailiwick_envelope::event::SNAPSHOT_CASE;
use bailiwick_shard::query;
use bailiwick_types::{CommandKey, GroupId, Identity, Name, RejectionCode, ShardId};
use tokio::time::{Instant, sleep};

use crate::queries::read_inline;
use crate::{Vault, lock};

/// How long a leaf also covers the same operator's next downloads of its group from this vault. A
/// retry then changes nothing, and replicas can be saved at one position.
const REPEAT_WINDOW: Duration = Duration::from_mins(1);
/// How long a follower waits for the download's own leaf. A snapshot without that leaf would be
/// behind the cosigned log, and a restore would refuse it.
const CATCH_UP: Duration = Duration::from_secs(2);
const POLL: Duration = Duration::from_millis(20);

/// The times at which this vault had the latest downloads logged, by operator and group.
#[derive(Default)]
pub(super) struct Downloads(Mutex<BTreeMap<(Name, ShardId), Instant>>);

impl Downloads {
    fn is_logged(&self, download: &(Name, ShardId)) -> bool {
        let mut logged = lock(&self.0);
        logged.retain(|_, at| at.elapsed() < REPEAT_WINDOW);
        logged.contains_key(download)
    }
}

impl Vault {
    /// Logs a download, or refuses it.
    pub(super) async fn log_download(
        &self,
        peer: &Identity,
        asked: &SaveSnapshot,
    ) -> Result<(), Refusal> {
        let group = self.group(asked.shard)?;

        let mut in_audit_log = false;
        if let Some(shard) = asked.shard {
            if asked.linearizable {
                self.linearizable_view(shard).await?;
            }

            match self.enter_download(&peer.id, shard, group).await {
                Ok(()) => in_audit_log = true,
                Err(refusal) if may_skip_leaf(asked, &refusal) => {}
                Err(refusal) => return Err(refusal),
            }
        }

        let group = self.group_name(group);
        tracing::info!(by = %peer, group, in_audit_log, "an operator is downloading a snapshot");
        Ok(())
    }

    async fn enter_download(
        &self,
        by: &Name,
        shard: ShardId,
        group: GroupId,
    ) -> Result<(), Refusal> {
        let download = (by.clone(), shard);
        if self.snapshots.downloads.is_logged(&download) {
            return Ok(());
        }

        let own_leaves = || {
            let store = self.host.inspect(group).ok()?;
            read_inline(|| query::log_size(&store)).ok()
        };
        let before = own_leaves();

        let lookup = LogLookup {
            shard: ShardId::home(shard.jurisdiction),
            by: by.clone(),
            key: CommandKey(bailiwick_random::bytes()),
            case: format!("{SNAPSHOT_CASE}{shard}"),
        };
        match self.check_leads(lookup.shard) {
            Ok(_) => self.enter_lookup(lookup, None).await?,
            Err(_) => {
                self.call_group(lookup.shard, calls::LOG_LOOKUP, &lookup)
                    .await?
            }
        };

        let now = Instant::now();
        lock(&self.snapshots.downloads.0).insert(download, now);
        while shard.partition == 0 && own_leaves() == before && now.elapsed() < CATCH_UP {
            sleep(POLL).await;
        }

        Ok(())
    }
}

/// Returns whether a download may go on although its leaf was refused. That is so if the audit log
/// waits for a new origin, or if one vault's replica is wanted and no leader works.
fn may_skip_leaf(asked: &SaveSnapshot, refusal: &Refusal) -> bool {
    match refusal {
        Refusal::Rejected { code, .. } => *code == RejectionCode::ContinuationClosed,
        Refusal::NotLeader { .. } | Refusal::Unavailable | Refusal::Unknown | Refusal::Store => {
            !asked.linearizable
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_replica_without_a_working_leader_is_saved_without_a_leaf() {
        let skips = |linearizable, refusal: Refusal| {
            let asked = SaveSnapshot {
                shard: None,
                linearizable,
                checkpoint: None,
            };
            may_skip_leaf(&asked, &refusal)
        };
        assert!(skips(false, Refusal::Unavailable));
        assert!(!skips(true, Refusal::Unavailable));

        // An operator can cause these two.
        assert!(!skips(false, Refusal::Overloaded));
        let over_budget = bailiwick_shard::Rejection::Lookups {
            by: "olga".parse().expect("a name"),
            limit: 1,
        };
        let over_budget = crate::proposals::shard_rejection(&over_budget);
        assert!(!skips(false, over_budget));
    }
}

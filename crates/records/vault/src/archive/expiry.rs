//! Deletes the files of a backup folder that are too old, or no longer allowed in its region. In a
//! bucket, a lifecycle rule deletes old objects, and vaults delete nothing.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_daemon::clock;
use bailiwick_topology::ClusterView;
use bailiwick_types::{Region, ShardId};

use super::name::{ObjectName, StoredFile};
use super::objects::Uploader;
use super::{DAY_SECONDS, TICK};
use crate::Vault;

/// The time between two searches for expired files.
const PERIOD_SECONDS: u64 = 3600;
/// The time until the next search if the directory or the folder did not answer, or a group is
/// leaving.
const RETRY_SECONDS: u64 = 20;

impl Vault {
    pub(super) async fn expire_backups(&self, uploader: &Uploader) {
        let mut last = 0;
        let mut pause = 0;
        while uploader.section.folder.is_some() {
            let now = clock::now().seconds();
            if now.abs_diff(last) >= pause
                && let Some(view) = self.current_directory().await
            {
                last = now;
                pause = self
                    .delete_expired(uploader, &view, now)
                    .await
                    .unwrap_or_else(|error| {
                        let error = format!("{error:#}");
                        tracing::error!(error, "cannot delete expired backups");
                        RETRY_SECONDS
                    });
            }

            tokio::time::sleep(TICK).await;
        }
    }

    /// Deletes the expired files, and returns the seconds until the next search.
    async fn delete_expired(
        &self,
        uploader: &Uploader,
        view: &ClusterView,
        now: u64,
    ) -> anyhow::Result<u64> {
        let listed = uploader.target.list(&format!("{}/", view.cluster)).await?;

        // The directory's time keeps one vault's wrong clock from emptying a shared folder.
        let confirmed = self
            .host
            .confirmed_time(bailiwick_types::GroupId::DIRECTORY);
        let now = confirmed.await.map_or(0, |time| time.seconds()).min(now);
        let oldest = now.saturating_sub(u64::from(uploader.section.keep_days) * DAY_SECONDS);

        let mut newest_bases = BTreeMap::new();
        for text in listed.iter().filter(|text| text.ends_with(".base")) {
            if let Some(base) = ObjectName::parse(text, &uploader.key) {
                let newest = newest_bases.entry(base.shard).or_insert(base);
                *newest = base.max(*newest);
            }
        }

        // If a group has lost its voters, its expired backup may be the only copy left.
        let mut spared = BTreeSet::new();
        for base in newest_bases.values().filter(|base| base.time < oldest) {
            if let Some(group) = view.groups.iter().find(|group| group.id == base.group)
                && !self.is_safe_elsewhere(group, base.index).await
            {
                spared.insert(base.shard);
            }
        }

        let region = self.backup_region(&uploader.section);
        let forbidden: BTreeSet<ShardId> = listed
            .iter()
            .filter_map(|name| StoredFile::parse(name)?.shard)
            .filter(|shard| is_forbidden(view, *shard, region))
            .collect();

        let mut departed = BTreeSet::new();
        for shard in &forbidden {
            if self.has_left(view, *shard, region).await {
                departed.insert(*shard);
            } else {
                tracing::info!(%shard, %region, "keeping backups until the vaults confirm that their group has left");
            }
        }

        for name in expired(&listed, oldest, &spared, |shard| departed.contains(&shard)) {
            uploader.target.delete(name).await?;
        }

        Ok(if departed == forbidden {
            PERIOD_SECONDS
        } else {
            RETRY_SECONDS
        })
    }
}

fn is_forbidden(view: &ClusterView, shard: ShardId, region: &Region) -> bool {
    let code = shard.jurisdiction;
    view.jurisdiction(code).is_some() && !view.may_hold(code, region)
}

/// Returns the files that are forbidden, and those from before `oldest` whose group is not spared.
/// Bases and increments come before parts, so that an object that is listed stays complete.
pub(super) fn expired<'a>(
    listed: &'a [String],
    oldest: u64,
    spared: &BTreeSet<Option<ShardId>>,
    is_forbidden: impl Fn(ShardId) -> bool,
) -> Vec<&'a String> {
    let is_expired = |file: StoredFile<'_>| {
        file.shard.is_some_and(&is_forbidden) || file.time < oldest && !spared.contains(&file.shard)
    };
    let mut names: Vec<_> = listed
        .iter()
        .filter(|name| StoredFile::parse(name).is_some_and(is_expired))
        .collect();
    names.sort_by_key(|name| name.contains("/parts/"));
    names
}

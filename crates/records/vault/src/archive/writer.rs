//! Writes the increments and bases of the groups that this vault leads.
//!
//! Each group's increments have their own task, and continue while a base is being written. No
//! write to a group ever waits for its backup: if the target is too slow, the write-ahead log stops
//! keeping the entries, and the group starts a new chain.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_api::Refusal;
use bailiwick_consensus::{Agreement, GroupStatus, LogEntries, SavedSnapshot, Space};
use bailiwick_daemon::{clock, files};
use bailiwick_service::config::BackupSection;
use bailiwick_shard::query;
use bailiwick_types::{GroupId, NodeId, Region};
use tokio::task::{AbortHandle, JoinSet};

use super::chain::{Chain, continuable};
use super::increment;
use super::inspection::Depth;
use super::name::{ObjectName, Route, folder_of};
use super::objects::{INCREMENT_PART_BYTES, Uploader};
use super::progress::{Attempts, GroupBackup, shard_of};
use super::{DAY_SECONDS, MAX_LEAD_SECONDS, TICK, WAITING_BYTES, WORK_FOLDER};
use crate::Vault;
use crate::backup::SnapshotHeader;
use crate::backup::verify::verify_rows;
use crate::queries::read_refusal;
use crate::snapshots::file::{FilePieces, PIECE_BYTES};

/// The pause after a failure. For bases it doubles with each failure, up to about 20 minutes.
const RETRY_SECONDS: u64 = 10;
const MAX_DOUBLINGS: u32 = 7;
/// The time until a change of the directory is written. It is short, because a restore ignores the
/// backup of a group that the directory does not list.
const DIRECTORY_SECONDS: u64 = 3;

impl Vault {
    /// Keeps the backups up to date for as long as the vault runs.
    pub(crate) async fn run_backups(self: Arc<Self>) {
        // A restore that was killed leaves decrypted snapshots, which would keep erased records.
        let work = self.config.data.join(WORK_FOLDER);
        if let Err(error) = files::optional(tokio::fs::remove_dir_all(&work).await) {
            tracing::error!(path = %work.display(), %error, "cannot delete the files of a restore");
        }
        let Some(section) = &self.config.backup else {
            return;
        };

        let running = async {
            let uploader = Arc::new(self.open_uploader(section).await);
            let is_common = uploader.key.region().is_none();
            self.backups
                .has_common_key
                .store(is_common, Ordering::Relaxed);
            tokio::join!(
                self.write_increments(&uploader),
                self.write_bases(&uploader),
                self.check_backups(&uploader, Depth::Listing),
                self.check_backups(&uploader, Depth::Reading),
                self.expire_backups(&uploader)
            );
        };
        self.stop.run_until_cancelled(Box::pin(running)).await;
    }

    /// Waits until the region's key can be read. A wrong key is reported, but does not stop the
    /// vault.
    async fn open_uploader(&self, section: &BackupSection) -> Uploader {
        loop {
            let region = self.backup_region(section);
            let section = section.clone();
            let opened = tokio::task::spawn_blocking(move || Uploader::open(section)).await;
            let error = match opened
                .map_err(anyhow::Error::from)
                .and_then(|opened| opened)
                .and_then(|uploader| uploader.check_key(region).map(|()| uploader))
            {
                Ok(uploader) => return uploader,
                Err(error) => Err(error),
            };

            for group in self.note_leaders() {
                self.note_result(&group, |backup| &mut backup.increments, &error);
            }

            tokio::time::sleep(Duration::from_secs(RETRY_SECONDS)).await;
        }
    }

    /// Records which groups this vault leads, and returns them.
    fn note_leaders(&self) -> Vec<GroupStatus> {
        let now = clock::now().seconds();
        let led = self.led_groups();
        for status in self.host.group_status() {
            let leads = led.iter().any(|group| group.id == status.id);
            self.backups.update(status.id, |backup| {
                backup.leading_since = leads.then(|| backup.leading_since.unwrap_or(now));
            });
        }
        led
    }

    fn note_result(
        &self,
        group: &GroupStatus,
        kind: fn(&mut GroupBackup) -> &mut Attempts,
        result: &anyhow::Result<()>,
    ) {
        let error = result.as_ref().err();

        // An election or a group that is still being created is not a failure of the backup.
        let refusal = error.and_then(|error| error.downcast_ref::<Refusal>());
        let is_passing = matches!(
            refusal,
            Some(Refusal::NotLeader { .. } | Refusal::Unavailable)
        );

        let error = error.map(|error| format!("{error:#}"));
        if let Some(error) = error.as_ref().filter(|_| !is_passing) {
            tracing::error!(group = %group.kind, error, "cannot write the backup");
        }

        self.backups.update(group.id, |backup| {
            if is_passing {
                kind(backup).last_time = 0;
                return;
            }
            backup.failures += u64::from(error.is_some());
            kind(backup).note(error);
        });
    }

    async fn write_increments(self: &Arc<Self>, uploader: &Arc<Uploader>) {
        let every = uploader.section.every_seconds;
        let mut tasks = JoinSet::new();
        let mut running: BTreeMap<GroupId, AbortHandle> = BTreeMap::new();
        loop {
            while tasks.try_join_next().is_some() {}
            running.retain(|_, task| !task.is_finished());

            // All groups together stay far below the log's limit, however many there are.
            let share = WAITING_BYTES / 4 / self.backups.group_count().max(1);
            let early_bytes = share.min(INCREMENT_PART_BYTES);
            let now = clock::now().seconds();
            for group in self.note_leaders() {
                let id = group.id;
                let attempts = self.backups.of(id).increments;
                let kept_bytes = self.host.kept_entry_bytes(id);
                let pause = match attempts.error {
                    Some(_) => RETRY_SECONDS,
                    None if kept_bytes >= early_bytes => 0,
                    None if kept_bytes > 0 && id == GroupId::DIRECTORY => DIRECTORY_SECONDS,
                    None => every,
                };

                let is_due = now.abs_diff(attempts.last_time) >= pause.min(every);
                if !is_due || running.contains_key(&id) {
                    continue;
                }

                self.backups
                    .update(id, |backup| backup.increments.last_time = now);
                let vault = self.clone();
                let uploader = uploader.clone();
                let task = tasks.spawn(async move {
                    let result = vault.write_increment(&uploader, &group).await;
                    vault.note_result(&group, |backup| &mut backup.increments, &result);
                });
                running.insert(id, task);
            }

            tokio::time::sleep(TICK).await;
        }
    }

    async fn write_increment(
        &self,
        uploader: &Uploader,
        group: &GroupStatus,
    ) -> anyhow::Result<()> {
        let asked = self.leader_snapshot(shard_of(group));
        let (_, header) = self.describe_group(&asked).await?;
        self.check_backup_region(&uploader.section, &header)?;

        let own = self.backups.of(group.id).chain;

        // Objects from a time when the clocks were ahead would make the backup look current.
        let latest = ObjectName::new(&header, 0, None)?.time + MAX_LEAD_SECONDS;
        let known = match own.filter(|chain| chain.term == header.term && chain.time <= latest) {
            Some(chain) => Some(chain),
            None => self.find_chain(uploader, group, &header, latest).await?,
        };

        let comparison = self.host.replica_comparison(group.id);
        let others = comparison.map(|found| found.others).unwrap_or_default();
        let known = known.filter(|chain| !chain.is_suspect(&others));
        let continued = known.and_then(|chain| {
            let entries = self.host.log_entries(group.id, chain.index, header.index)?;
            Some((chain, Some(entries)))
        });
        let (mut chain, entries) = continued.unwrap_or_else(|| {
            let chain = Chain {
                id: u64::from_be_bytes(bailiwick_random::bytes()),
                term: header.term,
                index: header.index,
                time: 0,
                base_time: None,
                is_inherited: false,
            };
            (chain, None)
        });

        let name = ObjectName::new(&header, chain.id, Some(chain.index))?;
        let bytes = entries.as_ref().map_or(0, LogEntries::unread_bytes);
        let pieces = increment::encode(&header, entries.into_iter().flatten())?;
        uploader.upload(name, bytes as u64, pieces).await?;
        self.host.release_entries(group.id, name.index);

        let lifetime = u64::from(uploader.section.keep_days) * DAY_SECONDS;
        self.backups.update(group.id, |backup| {
            // A base may have been finished, or found damaged, during the upload.
            if let Some(before) = backup.chain.filter(|before| before.is_same(&chain)) {
                chain.base_time = before.base_time;
            }

            (chain.index, chain.time) = (name.index, name.time);
            let has_base = |time: u64| name.time.saturating_sub(time) < lifetime;
            if chain.base_time.is_some_and(has_base) && backup.can_be_checked() {
                backup.reach = name.time;
            }

            backup.chain = Some(chain);
        });

        Ok(())
    }

    /// Returns the region of the backup's target.
    pub(super) fn backup_region<'a>(&'a self, section: &'a BackupSection) -> &'a Region {
        section.region.as_ref().unwrap_or(&self.config.region)
    }

    fn check_backup_region(
        &self,
        section: &BackupSection,
        header: &SnapshotHeader,
    ) -> anyhow::Result<()> {
        let Some(jurisdiction) = header.jurisdiction else {
            return Ok(());
        };
        let region = self.backup_region(section);
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        ensure!(
            view.may_hold(jurisdiction, region) && self.host.admits(header.group, region),
            "{jurisdiction} may not be in region {region}, where this vault's backups are"
        );
        Ok(())
    }

    /// Lists a group's backup up to the time `latest`, and records how far a restore would get.
    /// Returns the chain in the target, if this vault can continue it.
    async fn find_chain(
        &self,
        uploader: &Uploader,
        group: &GroupStatus,
        header: &SnapshotHeader,
        latest: u64,
    ) -> anyhow::Result<Option<Chain>> {
        let folder = folder_of(header.cluster, header.shard());
        let listed = uploader.target.list(&folder).await?;
        let key = uploader.key.clone();
        let id = group.id;
        let host = self.host.clone();
        let term = header.term;
        let members: Vec<NodeId> = group.members.iter().map(|member| member.node).collect();
        let finding = tokio::task::spawn_blocking(move || {
            let objects: Vec<_> = listed
                .iter()
                .filter_map(|text| ObjectName::parse(text, &key))
                .filter(|object| object.group == id && object.time <= latest)
                .collect();
            let route = Route::furthest(&objects, &BTreeMap::new());
            let has_applied = |end: ObjectName| host.keeps_entries_after(id, end.term, end.index);
            let chain = route
                .as_ref()
                .and_then(|route| continuable(route, &objects, &members, has_applied, term));
            (route, chain)
        });

        let (route, chain) = finding.await?;
        self.backups.update(id, |backup| {
            backup.reach = route.map_or(0, |route| route.end().time);
            // Another leader may have replaced the damaged objects. If not, they are found again.
            (backup.chain, backup.damage, backup.wants_base) = (None, None, false);
        });
        Ok(chain)
    }

    async fn write_bases(&self, uploader: &Uploader) {
        loop {
            for group in self.led_groups() {
                let now = clock::now().seconds();
                let backup = self.backups.of(group.id);
                let Some(chain) = backup.chain.filter(|chain| chain.term == group.term) else {
                    continue;
                };

                let period = uploader.section.base_period_seconds(group.store_bytes);
                if is_base_due(&backup, chain, period, now) {
                    let result = self.write_base(uploader, &group, chain.id).await;
                    let ended = clock::now().seconds();
                    self.backups
                        .update(group.id, |backup| backup.bases.last_time = ended);
                    self.note_result(&group, |backup| &mut backup.bases, &result);
                }
            }

            tokio::time::sleep(TICK).await;
        }
    }

    async fn write_base(
        &self,
        uploader: &Uploader,
        group: &GroupStatus,
        chain: u64,
    ) -> anyhow::Result<()> {
        // A group that waits for a new origin has no log, and accepts no record. The backup
        // from which it was restored has all its data, and a repeated restore must find that one.
        if let Some(home) = shard_of(group).filter(|shard| shard.partition == 0)
            && self.query(home, |store| query::log_size(store)).await? == 0
        {
            return Err(Refusal::Unavailable.into());
        }

        let permit = self.snapshots.permits.acquire().await?;
        let asked = self.leader_snapshot(shard_of(group));
        let abandon = self.stop.child_token();
        let _abandon_at_end = abandon.clone().drop_guard();
        let (saved, header, no_room) = self.take_snapshot(asked, abandon).await?;

        // A slow target must not keep an operator from saving a snapshot.
        drop(permit);
        let uploading = Box::pin(self.upload_base(uploader, group, chain, saved, header));

        // An open view keeps the files that merges have replaced, which could fill the disk.
        let until_short = async {
            while self.host.space() == Space::Ample {
                tokio::time::sleep(TICK).await;
            }
        };

        tokio::select! {
            result = uploading => result,
            () = until_short, if no_room.is_some() => {
                bail!("the base was abandoned, because this vault's disk is nearly full")
            }
        }
    }

    async fn upload_base(
        &self,
        uploader: &Uploader,
        group: &GroupStatus,
        chain: u64,
        saved: SavedSnapshot,
        header: SnapshotHeader,
    ) -> anyhow::Result<()> {
        self.check_backup_region(&uploader.section, &header)?;
        let name = ObjectName::new(&header, chain, None)?;
        let bytes = saved.length();
        let verifying = tokio::task::spawn_blocking(move || {
            verify_rows(Path::new(&header.subject()), &header, saved.reader())
                .context("the snapshot does not verify")?;
            FilePieces::new(saved, &header, PIECE_BYTES)
        });
        let pieces = verifying.await??;

        // The replica may have been found damaged, or to differ, while it was being copied.
        drop(self.host.inspect(group.id).map_err(read_refusal)?);
        let serves = self.host.agreement(group.id).is_some_and(Agreement::serves);
        ensure!(serves, "this replica differs from the others");

        uploader.upload(name, bytes, pieces).await?;
        tracing::info!(group = %group.kind, bytes, "a base of the backup was written");
        self.backups.update(group.id, |backup| {
            backup.reach = backup.reach.max(name.time);
            if let Some(own) = backup.chain.as_mut().filter(|own| own.id == chain) {
                own.base_time = Some(name.time);
                (backup.damage, backup.wants_base) = (None, false);
                backup.reach = name.time.max(own.time);
            }
        });

        Ok(())
    }
}

/// Returns whether to write a base now. A base is expensive, so it waits while increments show that
/// the target fails.
pub(super) fn is_base_due(backup: &GroupBackup, chain: Chain, period: u64, now: u64) -> bool {
    let pause = match backup.bases.failures_in_a_row {
        0 => 0,
        failures => RETRY_SECONDS << (failures - 1).min(MAX_DOUBLINGS),
    };
    backup.increments.error.is_none()
        && now.abs_diff(backup.bases.last_time) >= pause
        && (backup.wants_base
            || chain
                .base_time
                .is_none_or(|time| chain.time.abs_diff(time) >= period))
}

//! Writes snapshots on a schedule. Only each group's leader writes them, so that there is one copy
//! per group and not one per voter.

use std::collections::BTreeMap;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use anyhow::Context;
use bailiwick_consensus::{GroupKind, SavedSnapshot};
use bailiwick_daemon::files::sync_folder;
use bailiwick_service::config::SnapshotsSection;
use bailiwick_types::ShardId;

use super::file::{FilePieces, PIECE_BYTES};
use super::folder::{ServedFiles, file_age, finished, newest_files, snapshot_files};
use super::space::{check_room, free_bytes};
use super::temporary::Temporary;
use crate::Vault;
use crate::backup::{SnapshotHeader, verify};
use crate::group_labels::GroupLabels;

/// How often to check for due snapshots. If the configured period is shorter, that is used instead.
const SCHEDULE_PERIOD: Duration = Duration::from_secs(10);

impl Vault {
    /// Writes the due snapshots and deletes the expired ones, for as long as the vault runs.
    pub(crate) async fn run_snapshot_schedule(self: Arc<Self>) {
        let Some(section) = self.config.snapshots.clone() else {
            return;
        };

        let period = Duration::from_secs(section.every_seconds);
        let mut served = ServedFiles::default();
        loop {
            self.delete_abandoned_snapshots(&section).await;
            self.delete_expired_snapshots(&section, &mut served).await;

            // Ignore an unreadable folder here, because the attempt to write reports the error.
            let files = snapshot_files(&section.folder).unwrap_or_default();

            // A file that a wrong clock has dated in the future does not postpone the next
            // snapshot.
            let newest = newest_files(&files);
            self.snapshots.progress.found(&newest);

            for status in self.host.group_status() {
                let shard = match status.kind {
                    GroupKind::Directory => None,
                    GroupKind::Shard(shard) => Some(shard),
                };

                if self.host.is_leader(status.id) && is_due(&newest, shard, period) {
                    let labels = GroupLabels::of(status.id.0, status.kind);
                    self.snapshot_group(&section, &labels, shard).await;
                } else {
                    self.snapshots.progress.not_due(&subject(shard));
                }
            }

            tokio::select! {
                () = tokio::time::sleep(period.min(SCHEDULE_PERIOD)) => {}
                () = self.stop.cancelled() => return,
            }
        }
    }

    async fn snapshot_group(
        &self,
        section: &SnapshotsSection,
        labels: &GroupLabels,
        shard: Option<ShardId>,
    ) {
        let snapshots = &self.snapshots;
        let subject = subject(shard);
        let written = self.write_scheduled(section, shard).await;
        snapshots.progress.attempted(&subject, written.is_ok());

        match written {
            Ok((path, bytes)) => {
                let bytes = i64::try_from(bytes).unwrap_or(i64::MAX);
                snapshots.size.get_or_create(labels).set(bytes);
                tracing::info!(subject, bytes, path = %path.display(), "snapshot written and verified");
            }
            Err(error) => {
                tracing::error!(
                    subject,
                    error = format!("{error:#}"),
                    "scheduled snapshot failed"
                );
            }
        }
    }

    async fn write_scheduled(
        &self,
        section: &SnapshotsSection,
        shard: Option<ShardId>,
    ) -> anyhow::Result<(PathBuf, u64)> {
        let _permit = self.snapshots.permits.acquire().await?;
        let (saved, header) = self.write_snapshot(self.leader_snapshot(shard)).await?;
        let section = section.clone();
        tokio::task::spawn_blocking(move || {
            let (path, bytes) = write_file(&section.folder, saved, &header)?;
            prune(&section, &header.subject(), &path)?;
            Ok((path, bytes))
        })
        .await?
    }
}

/// Returns whether a group needs a new snapshot, because its newest file is old enough, missing or
/// of unknown age. Using the files' dates makes the schedule survive restarts.
fn is_due(newest: &BTreeMap<&str, &PathBuf>, shard: Option<ShardId>, period: Duration) -> bool {
    newest
        .get(subject(shard).as_str())
        .and_then(|path| file_age(path))
        .is_none_or(|age| age >= period)
}

/// Returns a group's name as it appears in file names.
pub(crate) fn subject(shard: Option<ShardId>) -> String {
    match shard {
        None => "directory".to_owned(),
        Some(shard) if shard.partition == 0 => shard.jurisdiction.to_string(),
        Some(shard) => format!("{}-{}", shard.jurisdiction, shard.partition),
    }
}

/// Returns a group's files, oldest first. Files dated in the future count as the oldest, because a
/// wrong clock wrote them.
fn group_files<'a>(files: &'a [PathBuf], subject: &str) -> Vec<&'a PathBuf> {
    let mut found: Vec<_> = finished(files)
        .filter(|(of, _)| *of == subject)
        .map(|(_, path)| path)
        .collect();
    // Compute each key only once, because a key that changed with time during the sort would break
    // the ordering.
    found.sort_by_cached_key(|path| file_age(path).is_some());
    found
}

/// Deletes a group's oldest files beyond the number to keep. It never deletes the file just
/// `written`, whatever its date.
fn prune(section: &SnapshotsSection, subject: &str, written: &Path) -> anyhow::Result<()> {
    let files = snapshot_files(&section.folder)?;
    let kept = group_files(&files, subject);
    let keep = usize::try_from(section.keep).unwrap_or(usize::MAX);
    let surplus = kept.len().saturating_sub(keep);
    for path in kept
        .into_iter()
        .filter(|path| *path != written)
        .take(surplus)
    {
        std::fs::remove_file(path).with_context(|| format!("cannot delete {}", path.display()))?;
    }
    Ok(())
}

/// Writes and syncs a snapshot file, verifies it by reading it back, and only then gives it its
/// final name.
pub(crate) fn write_file(
    folder: &Path,
    saved: SavedSnapshot,
    header: &SnapshotHeader,
) -> anyhow::Result<(PathBuf, u64)> {
    use std::os::unix::fs::OpenOptionsExt;

    std::fs::create_dir_all(folder)
        .with_context(|| format!("cannot create {}", folder.display()))?;

    // The folder may be on the vault's own disk.
    check_room(saved.length(), free_bytes(folder).unwrap_or(u64::MAX))
        .with_context(|| format!("no room in {}", folder.display()))?;

    let path = folder.join(header.file_name());
    let part = path.with_extension("part");
    let _unfinished = Temporary::file(&part);
    let mut file = std::fs::OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(&part)
        .with_context(|| format!("cannot create {}", part.display()))?;

    for piece in FilePieces::new(saved, header, PIECE_BYTES)? {
        file.write_all(&piece?)?;
    }

    // Set the date from this vault's clock, which later measures the age, because a file server's
    // clock may differ. Some file servers do not allow this.
    if let Err(error) = file.set_modified(SystemTime::now()) {
        tracing::debug!(%error, "cannot set a snapshot's date");
    }

    file.sync_all()?;
    verify(&part).context("the written snapshot does not verify")?;
    std::fs::rename(&part, &path)?;
    sync_folder(folder)?;
    Ok((path.clone(), path.metadata()?.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prune_deletes_only_the_oldest_files_of_the_group() {
        let folder = tempfile::tempdir().expect("a folder");
        let section = SnapshotsSection {
            folder: folder.path().to_owned(),
            every_seconds: 60,
            keep: 2,
        };

        for name in [
            "FR-20260101T000000Z-9.bwsave",
            "FR-20260102T000000Z-10.bwsave",
            "FR-20260103T000000Z-11.bwsave",
            "FR-1-20260101T000000Z-9.bwsave",
            "DE-20260101T000000Z-9.bwsave",
            "FR-20260101T000000Z-8.part",
        ] {
            std::fs::write(folder.path().join(name), "").expect("written");
        }

        let written = folder.path().join("FR-20260103T000000Z-11.bwsave");
        prune(&section, "FR", &written).expect("pruned");
        let files = snapshot_files(folder.path()).expect("listed");
        let names = |subject| {
            group_files(&files, subject)
                .iter()
                .filter_map(|path| path.file_name().map(ToOwned::to_owned))
                .collect::<Vec<_>>()
        };
        assert_eq!(
            names("FR"),
            [
                "FR-20260102T000000Z-10.bwsave",
                "FR-20260103T000000Z-11.bwsave"
            ]
        );
        assert_eq!(names("FR-1").len(), 1);
        assert_eq!(names("DE").len(), 1);

        let shard = Some(ShardId::home("FR".parse().expect("a code")));
        let newest = newest_files(&files);
        assert!(!is_due(&newest, shard, Duration::from_mins(1)));
        assert!(is_due(&newest, shard, Duration::ZERO));
        assert!(is_due(&newest, None, Duration::from_mins(1)));

        let unreadable = folder.path().join("FR-20260104T000000Z-12.bwsave");
        let newest = BTreeMap::from([("FR", &unreadable)]);
        assert!(is_due(&newest, shard, Duration::from_mins(1)));
    }

    /// After a clock that was months ahead is corrected, the next snapshot is not postponed, and it
    /// replaces a wrongly dated file.
    #[test]
    fn future_dated_file_does_not_postpone_the_next_snapshot() {
        let folder = tempfile::tempdir().expect("a folder");
        let write = |day: u8, month: u8| {
            let name = format!("FR-2026{month:02}{day:02}T000000Z-9.bwsave");
            let path = folder.path().join(name);
            std::fs::write(&path, "").expect("written");
            path
        };
        let ahead = write(1, 9);
        let file = std::fs::File::options().write(true).open(&ahead);

        let then = SystemTime::now() + Duration::from_hours(90 * 24);
        file.and_then(|file| file.set_modified(then))
            .expect("dated");

        let shard = Some(ShardId::home("FR".parse().expect("a code")));
        let hour = Duration::from_hours(1);
        let files = snapshot_files(folder.path()).expect("listed");
        assert!(is_due(&newest_files(&files), shard, hour));

        let section = SnapshotsSection {
            folder: folder.path().to_owned(),
            every_seconds: 3600,
            keep: 1,
        };

        let right = write(2, 6);
        prune(&section, "FR", &right).expect("pruned");
        let files = snapshot_files(folder.path()).expect("listed");
        assert_eq!(files, [right]);
        assert!(!is_due(&newest_files(&files), shard, hour));

        // The new file is kept even if a file server's clock dates it in the future.
        let next = write(3, 6);
        let file = std::fs::File::options().write(true).open(&next);
        file.and_then(|file| file.set_modified(then))
            .expect("dated");
        prune(&section, "FR", &next).expect("pruned");
        assert_eq!(snapshot_files(folder.path()).expect("listed"), [next]);
    }
}

//! Cleans up and checks the folder of scheduled snapshots, which may hold expired files or files
//! that are not allowed in this region.
//!
//! A group's leader prunes that group's files when it writes a new one. This module handles the
//! files that a vault wrote before it lost the leadership, or before its region was disallowed.
//! File names select the candidates, but each file's header decides.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use bailiwick_api::placement::{FolderReport, Violation};
use bailiwick_daemon::files;
use bailiwick_service::config::SnapshotsSection;
use bailiwick_storage::BackupFile;
use bailiwick_topology::ClusterView;
use bailiwick_types::{NodeId, Region, ShardId};

use super::temporary::Temporary;
use crate::Vault;
use crate::backup::{EXTENSION, SnapshotHeader};

/// The extension of a file that is being written, or was never finished.
const UNFINISHED: &str = "part";
/// The longest delay between finding a snapshot file expired and deleting it. It leaves time to
/// correct a clock that ran ahead.
const PAUSE: Duration = Duration::from_hours(24);
/// How far in the future a file's date may be and still count as now, because clocks are sometimes
/// set back a little.
const CLOCK_SET_BACK_TOLERANCE: Duration = Duration::from_hours(1);
/// The time without a write after which another vault's unfinished file counts as abandoned.
const ABANDONED_AFTER: Duration = Duration::from_hours(6);

/// A snapshot file that should be deleted.
#[derive(Debug)]
struct ExpiredSnapshot {
    path: PathBuf,
    header: SnapshotHeader,
    /// Whether the file's jurisdiction is allowed in this vault's region.
    may_stay: bool,
    /// Whether this is the group's newest file in the folder, and so possibly the last copy of the
    /// group.
    is_last: bool,
    /// Whether the file would have been deleted by now even in an allowed region.
    is_overdue: bool,
}

/// The expired snapshot files, each with the time at which it was first found to be expired.
#[derive(Default)]
pub(super) struct ServedFiles(BTreeMap<PathBuf, Instant>);

impl ServedFiles {
    /// Records the files that are expired now, and returns those that may be deleted: files that
    /// have been expired for `pause`, and files that are not allowed in this region.
    fn deletable_files(
        &mut self,
        mut expired: Vec<ExpiredSnapshot>,
        pause: Duration,
    ) -> Vec<ExpiredSnapshot> {
        self.0
            .retain(|path, _| expired.iter().any(|file| file.path == *path));
        expired.retain(|file| {
            let found = self.0.entry(file.path.clone()).or_insert_with(Instant::now);
            !file.may_stay || found.elapsed() >= pause
        });
        expired
    }
}

/// The directory, node and region against which a vault checks its snapshot folder.
struct FolderRules<'a> {
    view: &'a ClusterView,
    node: NodeId,
    region: &'a Region,
}

/// Lists the snapshot files in a folder, sorted by name. The list is empty if the folder does not
/// exist yet.
pub(super) fn snapshot_files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = files::entries(folder)?;
    let is_ours = |end: &std::ffi::OsStr| end == EXTENSION || end == UNFINISHED;
    paths.retain(|path| path.extension().is_some_and(is_ours));
    paths.sort();
    Ok(paths)
}

/// Returns the group's name from a snapshot's file name, which ends with a time and an index.
/// Outside the home group, that name itself contains a hyphen, as in `FR-1`.
fn group_name_in(path: &Path) -> Option<&str> {
    path.file_stem()?.to_str()?.rsplitn(3, '-').nth(2)
}

/// Returns the finished files, each with its group's name. A group's files are ordered from oldest
/// to newest.
pub(super) fn finished(files: &[PathBuf]) -> impl Iterator<Item = (&str, &PathBuf)> {
    files
        .iter()
        .filter(|path| path.extension().is_some_and(|end| end == EXTENSION))
        .filter_map(|path| Some((group_name_in(path)?, path)))
}

/// Returns the newest file of each group, ignoring files that a wrong clock has dated in the
/// future.
pub(super) fn newest_files(files: &[PathBuf]) -> BTreeMap<&str, &PathBuf> {
    finished(files)
        .filter(|(_, path)| file_age(path).is_some())
        .collect()
}

/// Parses a group's name from a file name into its shard. Returns `None` for the directory.
pub(crate) fn parse_shard(subject: &str) -> Option<ShardId> {
    let (jurisdiction, partition) = subject.split_once('-').unwrap_or((subject, "0"));
    Some(ShardId {
        jurisdiction: jurisdiction.parse().ok()?,
        partition: partition.parse().ok()?,
    })
}

fn read_header(path: &Path) -> Result<SnapshotHeader, String> {
    let header = BackupFile::header_of(path).map_err(|error| error.to_string())?;
    serde_json::from_slice(&header).map_err(|error| error.to_string())
}

/// Returns the time since a file was written. Returns `None` if that is unknown, or if the file's
/// date is well in the future, which means that a clock was or is wrong.
pub(super) fn file_age(path: &Path) -> Option<Duration> {
    let written_at = path.metadata().ok()?.modified().ok()?;
    match written_at.elapsed() {
        Ok(age) => Some(age),
        Err(ahead) => (ahead.duration() <= CLOCK_SET_BACK_TOLERANCE).then_some(Duration::ZERO),
    }
}

/// Returns how long a file is kept if no newer file replaces it.
fn lifetime(section: &SnapshotsSection) -> Duration {
    Duration::from_secs(section.every_seconds).saturating_mul(section.keep)
}

impl FolderRules<'_> {
    fn may_hold(&self, shard: Option<ShardId>) -> bool {
        shard.is_none_or(|shard| self.view.may_hold(shard.jurisdiction, self.region))
    }

    fn has_place(&self, shard: Option<ShardId>) -> bool {
        let placed = |shard| {
            self.view
                .group_of(shard)
                .is_some_and(|group| group.belongs_on(self.node))
        };
        shard.is_none_or(placed)
    }

    /// Returns the unfinished files that nobody is writing, provided that this vault writes none
    /// now. Other vaults may share the folder, so their files count only after [`ABANDONED_AFTER`].
    fn abandoned(&self, folder: &Path) -> io::Result<Vec<PathBuf>> {
        let mut files = snapshot_files(folder)?;
        files.retain(|path| path.extension().is_some_and(|end| end == UNFINISHED));
        files.retain(|path| {
            let is_old = file_age(path).is_some_and(|age| age >= ABANDONED_AFTER);
            let is_group = |name: &str| name == "directory" || parse_shard(name).is_some();
            group_name_in(path).is_some_and(is_group)
                && read_header(path).map_or(is_old, |header| {
                    header.cluster == self.view.cluster && (is_old || header.node == self.node)
                })
        });
        Ok(files)
    }

    /// Returns the files that are no longer allowed in this region, and those older than `age`. The
    /// newest file of a group that is still placed on this vault does not expire. Files of another
    /// cluster are never returned.
    fn expired(&self, folder: &Path, age: Duration) -> io::Result<Vec<ExpiredSnapshot>> {
        let files = snapshot_files(folder)?;
        let mut last: BTreeMap<&str, &PathBuf> = finished(&files).collect();
        last.extend(newest_files(&files));

        let mut expired = Vec::new();
        for path in &files {
            let Some(subject) = group_name_in(path) else {
                continue;
            };

            let shard = parse_shard(subject);
            let may_stay = self.may_hold(shard);
            let is_last = last.get(subject) == Some(&path);
            let is_recent = file_age(path).is_none_or(|so_far| so_far <= age);
            if may_stay && (is_recent || (is_last && self.has_place(shard))) {
                continue;
            }

            if let Ok(header) = read_header(path)
                && header.cluster == self.view.cluster
                && header.shard() == shard
            {
                expired.push(ExpiredSnapshot {
                    path: path.clone(),
                    header,
                    may_stay,
                    is_last: may_stay && is_last,
                    is_overdue: !is_last
                        && file_age(path).is_some_and(|so_far| so_far > age.saturating_add(PAUSE)),
                });
            }
        }

        Ok(expired)
    }
}

/// Adds to `report` the snapshots that are not allowed in this region, and those whose header
/// cannot be read. A file of another cluster is checked against the regions in its own header.
pub(crate) fn check(folder: &Path, view: &ClusterView, region: &Region, report: &mut FolderReport) {
    let violation = |path: &Path, reason| Violation {
        file: path.display().to_string(),
        reason,
    };
    let files = match snapshot_files(folder) {
        Ok(files) => files,
        Err(error) => {
            report.unread.push(violation(folder, error.to_string()));
            return;
        }
    };

    for path in files {
        let header = match read_header(&path) {
            Ok(header) => header,
            Err(reason) => {
                report.unread.push(violation(&path, reason));
                continue;
            }
        };

        let Some(jurisdiction) = header.jurisdiction else {
            continue;
        };

        let may_stay = if header.cluster == view.cluster {
            view.may_hold(jurisdiction, region)
        } else {
            header.allowed_regions.contains(region)
        };

        if !may_stay {
            let reason = format!("a snapshot of {jurisdiction}, which is not allowed in {region}");
            report.violations.push(violation(&path, reason));
        }
    }
}

impl Vault {
    /// Deletes the unfinished files that a crash has left in the folder.
    pub(super) async fn delete_abandoned_snapshots(&self, section: &SnapshotsSection) {
        let Some(view) = self.local_directory() else {
            return;
        };

        let folder = section.folder.clone();
        let node = self.config.node;
        let region = self.config.region.clone();
        let deleting = tokio::task::spawn_blocking(move || {
            let rules = FolderRules {
                view: &view,
                node,
                region: &region,
            };

            // The search for expired files reports an unreadable folder.
            for path in rules.abandoned(&folder).unwrap_or_default() {
                tracing::info!(path = %path.display(), "deleting an unfinished snapshot");
                drop(Temporary::file(&path));
            }
        });
        let _ = deleting.await;
    }

    /// Deletes the files that are expired according to both this vault's replica of the directory
    /// and the directory's leader. The vaults must also confirm that a group has left the region,
    /// unless the file is overdue anyway. A group's newest file never is.
    pub(super) async fn delete_expired_snapshots(
        &self,
        section: &SnapshotsSection,
        served: &mut ServedFiles,
    ) {
        let Some(own) = self.local_directory() else {
            return;
        };

        let expired = self.expired_snapshots(section, own).await;
        let known = served.deletable_files(expired, lifetime(section).min(PAUSE));
        if known.is_empty() {
            return;
        }
        let Some(view) = self.current_directory().await else {
            return;
        };

        let mut expired = self.expired_snapshots(section, view.clone()).await;
        expired.retain(|file| known.iter().any(|known| known.path == file.path));
        let mut staying = BTreeSet::new();
        for ExpiredSnapshot {
            path,
            header,
            may_stay,
            is_last,
            is_overdue,
        } in expired
        {
            // If the group has lost its voters, its last snapshot may be the only copy left.
            if is_last && !self.is_in_use(&view, &header).await {
                continue;
            }

            // Keep the snapshot if the directory no longer lists its group but this vault still has
            // a replica. That replica has not agreed to the group's deletion.
            let is_unlisted = view.groups.iter().all(|group| group.id != header.group);
            if header.jurisdiction.is_some() && is_unlisted && !self.host.is_blank(header.group) {
                continue;
            }

            if let Some(shard) = header.shard()
                && !(may_stay || is_overdue)
                && (staying.contains(&shard)
                    || !self.has_left(&view, shard, &self.config.region).await)
            {
                staying.insert(shard);
                continue;
            }

            match tokio::fs::remove_file(&path).await {
                Ok(()) => tracing::info!(path = %path.display(), "deleted an expired snapshot"),
                Err(error) => {
                    tracing::error!(path = %path.display(), %error, "cannot delete an expired snapshot");
                }
            }
        }
    }

    /// Returns whether the snapshot's group is still running on other vaults, with all the data in
    /// the snapshot.
    async fn is_in_use(&self, view: &ClusterView, header: &SnapshotHeader) -> bool {
        match view.groups.iter().find(|group| group.id == header.group) {
            Some(group) => self.is_safe_elsewhere(group, header.index).await,
            None => false,
        }
    }

    async fn expired_snapshots(
        &self,
        section: &SnapshotsSection,
        view: ClusterView,
    ) -> Vec<ExpiredSnapshot> {
        let age = lifetime(section);
        let folder = section.folder.clone();
        let node = self.config.node;
        let region = self.config.region.clone();
        let looked = tokio::task::spawn_blocking(move || {
            let rules = FolderRules {
                view: &view,
                node,
                region: &region,
            };
            rules.expired(&folder, age)
        })
        .await;

        match looked {
            Ok(Ok(expired)) => expired,
            Ok(Err(error)) => {
                tracing::error!(%error, "cannot read the snapshot folder");
                Vec::new()
            }
            Err(_) => Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::SystemTime;

    use bailiwick_storage::BackupEncoder;
    use bailiwick_topology::{Autopilot, GroupEntry, JurisdictionEntry, JurisdictionState};
    use bailiwick_types::{ClusterId, Digest, GroupId, Jurisdiction, Timestamp};

    use super::*;

    const OURS: ClusterId = ClusterId([1; 16]);
    const DAY: Duration = Duration::from_hours(24);

    fn jurisdiction(text: &str) -> Jurisdiction {
        text.parse().expect("a code")
    }

    fn region(text: &str) -> Region {
        text.parse().expect("a region")
    }

    /// Returns a directory in which France has left the region, Germany is on node 4, and Italy is
    /// on another node of the region.
    fn view() -> ClusterView {
        let places = [("FR", "us", 7), ("DE", "eu", 4), ("IT", "eu", 5)];
        let group = |(at, (text, _, node)): (usize, &(&str, &str, u64))| GroupEntry {
            id: GroupId(at as u32 + 1),
            shard: ShardId::home(jurisdiction(text)),
            voters: vec![NodeId(*node)],
            first_voters: vec![NodeId(*node)],
            members: vec![NodeId(*node)],
            begun: true,
        };

        let rules = |(text, allowed, _): &(&str, &str, u64)| JurisdictionEntry {
            jurisdiction: jurisdiction(text),
            allowed_regions: vec![region(allowed)],
            replicas: 1,
            partitions: 1,
            policy: Digest([0; 32]),
            leaving_regions: Vec::new(),
            state: JurisdictionState::Serving,
            version: 1,
        };

        ClusterView {
            cluster: OURS,
            trust_domain: "bailiwick.example".parse().expect("a name"),
            version: 1,
            nodes: Vec::new(),
            standings: Vec::new(),
            removed: Vec::new(),
            directory_voters: Vec::new(),
            directory_members: Vec::new(),
            jurisdictions: places.iter().map(rules).collect(),
            groups: places.iter().enumerate().map(group).collect(),
            autopilot: Autopilot::default(),
        }
    }

    /// Writes a snapshot that is named after a day in January and was modified `age` days ago.
    /// Returns its file name.
    fn write(folder: &Path, cluster: ClusterId, of: Option<&str>, day: u8, age: u32) -> String {
        let header = SnapshotHeader {
            program: "0".to_owned(),
            cluster,
            trust_domain: "bailiwick.example".parse().expect("a name"),
            group: GroupId(0),
            jurisdiction: of.map(jurisdiction),
            partition: 0,
            allowed_regions: vec![region("eu")],
            node: NodeId(4),
            taken_at: format!("2026-01-{day:02}T00:00:00Z"),
            linearizable: true,
            term: 1,
            index: 1,
            log_time: Timestamp(0),
            records: 0,
            leaves: 0,
            root: Digest([0; 32]),
            checkpoint: None,
        };

        let text = serde_json::to_vec(&header).expect("encodes");
        let (encoder, mut bytes) = BackupEncoder::begin(&text, 0).expect("begins");
        bytes.extend_from_slice(&encoder.finish());

        let name = header.file_name();
        let path = folder.join(&name);
        std::fs::write(&path, bytes).expect("written");

        let file = std::fs::File::options().write(true).open(path);
        let then = SystemTime::now() - DAY * age;
        file.and_then(|file| file.set_modified(then)).expect("aged");
        name
    }

    #[test]
    fn unfinished_files_are_abandoned_unless_another_vault_may_be_writing_them() {
        let folder = tempfile::tempdir().expect("a folder");
        let at = folder.path();
        let cut = |name: String, length: Option<u64>| {
            let part = at.join(&name).with_extension(UNFINISHED);
            std::fs::rename(at.join(name), &part).expect("renamed");
            let file = std::fs::File::options()
                .write(true)
                .open(&part)
                .expect("opened");
            let before = file.metadata().expect("read");

            // Without a given length, the file ends before its digest.
            let length = length.unwrap_or(before.len() - 32);
            file.set_len(length).expect("cut");

            let date = before.modified().expect("a date");
            file.set_modified(date).expect("dated");
            part
        };

        let fresh = cut(write(at, OURS, Some("DE"), 1, 0), None);
        let old = cut(write(at, OURS, Some("DE"), 2, 1), None);
        let old_and_empty = cut(write(at, OURS, None, 3, 1), Some(0));
        cut(write(at, OURS, Some("DE"), 4, 0), Some(0));
        cut(write(at, ClusterId([2; 16]), Some("DE"), 5, 1), None);
        write(at, OURS, Some("DE"), 6, 1);

        let view = view();
        let region = region("eu");
        let abandoned = |node| {
            let rules = FolderRules {
                view: &view,
                node: NodeId(node),
                region: &region,
            };
            rules.abandoned(at).expect("looked through")
        };
        assert_eq!(abandoned(5), [old.clone(), old_and_empty.clone()]);
        assert_eq!(abandoned(4), [fresh, old, old_and_empty]);
    }

    /// A file written while the clock was months ahead does not count as the group's newest. The
    /// newest correctly dated file is kept.
    #[test]
    fn future_dated_file_does_not_count_as_the_newest() {
        let folder = tempfile::tempdir().expect("a folder");
        let at = folder.path();
        write(at, OURS, Some("DE"), 1, 9);

        let ahead = at.join(write(at, OURS, Some("DE"), 2, 0));
        let file = std::fs::File::options().write(true).open(ahead);
        let then = SystemTime::now() + DAY * 90;
        file.and_then(|file| file.set_modified(then))
            .expect("dated");

        let view = view();
        let region = region("eu");
        let rules = FolderRules {
            view: &view,
            node: NodeId(4),
            region: &region,
        };
        let expired = rules.expired(at, DAY).expect("looked through");
        assert!(expired.is_empty(), "{expired:?}");
    }

    #[test]
    fn disallowed_and_old_files_expire_except_the_newest_of_a_local_group() {
        let folder = tempfile::tempdir().expect("a folder");
        let at = folder.path();
        let french = write(at, OURS, Some("FR"), 9, 0);
        write(at, ClusterId([2; 16]), Some("FR"), 8, 9);

        let earlier = write(at, OURS, Some("DE"), 1, 9);
        write(at, OURS, Some("DE"), 2, 8);
        write(at, OURS, None, 1, 9);

        let italian = write(at, OURS, Some("IT"), 1, 9);
        let view = view();
        let region = region("eu");
        let rules = FolderRules {
            view: &view,
            node: NodeId(4),
            region: &region,
        };
        let expired = || rules.expired(at, DAY).expect("looked through");

        let places = |files: Vec<ExpiredSnapshot>| {
            let place = |file: ExpiredSnapshot| (file.path, file.is_last);
            files.into_iter().map(place).collect::<Vec<_>>()
        };
        let expected = [(earlier, false), (french.clone(), false), (italian, true)]
            .map(|(name, last)| (at.join(name), last));
        assert_eq!(places(expired()), expected);

        let overdue: Vec<bool> = expired().iter().map(|file| file.is_overdue).collect();
        assert_eq!(overdue, [true, false, false]);

        // If the clock runs ahead, all files but the newest look expired. The delay leaves time to
        // correct it.
        let mut served = ServedFiles::default();
        let at_once = places(served.deletable_files(expired(), PAUSE));
        assert_eq!(at_once, expected[1..2], "it is not allowed here");
        assert_eq!(
            places(served.deletable_files(expired(), Duration::ZERO)),
            expected
        );

        served.deletable_files(Vec::new(), PAUSE);
        assert!(served.0.is_empty(), "the clock is right again");

        let mut report = FolderReport {
            node: NodeId(4),
            name: "vault-4".parse().expect("a name"),
            region: region.clone(),
            files: 0,
            bytes: 0,
            shards: Vec::new(),
            violations: Vec::new(),
            unread: Vec::new(),
        };

        std::fs::write(at.join("DE-20260103T000000Z-000000000003.part"), "").expect("written");
        check(at, &view, &region, &mut report);
        let named: Vec<_> = report.violations.iter().map(|found| &found.file).collect();
        assert_eq!(named, [&at.join(french).display().to_string()]);
        assert_eq!(report.unread.len(), 1, "{:?}", report.unread);
    }
}

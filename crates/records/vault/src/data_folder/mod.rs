//! Checks a vault's data folder, to prove that it holds no records of a jurisdiction that may not
//! be stored there. The check changes nothing on disk.
//!
//! Every file is accounted for. Segments of the write-ahead log are checked entry by entry, by
//! their content and not only by their group number. Record stores and snapshots are checked by
//! their group's folder, the shard that they name, and the headers of their sessions. A store's
//! segment files must name the group in whose folder they are. An unknown file is reported as a
//! violation.

mod contents;
mod read_only_disk;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bailiwick_api::placement::{FolderReport, Violation};
use bailiwick_consensus::{
    DAMAGE_NOTE, DROPPED_NOTE, FORMER_STORE, INCOMING_PREFIX, JURISDICTION_PREFIX, REGIONS_FILE,
    SPARE_FILE,
};
use bailiwick_daemon::files;
use bailiwick_shard::audit::ShardAudit;
use bailiwick_shard::directory;
use bailiwick_shard::ownership::{foreign_session, holds_session};
use bailiwick_shard::query;
use bailiwick_storage::wal::SET_ASIDE;
use bailiwick_storage::{
    RecordStore, RecordStoreOptions, SnapshotReader, StoreView, inspect_entries, is_segment_of,
    segment_owner,
};
use bailiwick_topology::ClusterView;
use bailiwick_types::store::StoreError;
use bailiwick_types::{GroupId, NodeId, SessionId, ShardId};

use contents::{Contents, violation};
use read_only_disk::ReadOnlyDisk;

/// The maximum depth of subfolders to search. A vault uses three levels.
const DEPTH_LIMIT: usize = 8;
/// The size of the page cache for a store that is being inspected.
const CACHE_BYTES: usize = 8 << 20;
/// The name of a record store that was being rewritten when its vault stopped. The next start
/// deletes it.
const UNFINISHED_STORE: &str = "records.redb.new";
/// The files that a vault keeps at the top of its data folder.
const OWN_FILES: &[&str] = &[
    "note.key",
    "lock",
    "wal.end",
    SPARE_FILE,
    super::backup::abandoned_nodes::ABANDONED,
    crate::DISK_FILE,
    crate::PUBLISHED,
    crate::DAMAGED_PUBLISHED,
    bailiwick_daemon::revocations::KEPT_LISTS,
];

/// Why a data folder could not be checked.
#[derive(Debug, thiserror::Error)]
pub enum PlacementError {
    /// A file cannot be read.
    #[error("cannot read {path}")]
    Read {
        /// The file.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The folder has no write-ahead log segment that names its vault.
    #[error("{0} is not a vault node's data folder: its log does not name a node")]
    NoNode(PathBuf),
    /// The directory does not know the node.
    #[error("{path} belongs to node {node}, which the directory does not list")]
    UnknownNode {
        /// The folder.
        path: PathBuf,
        /// The node that its log names.
        node: NodeId,
    },
    /// Reading a store of a running vault failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// None of the folders has a replica of the directory to check against.
    #[error("none of the folders contains the cluster's directory")]
    NoDirectory,
}

fn unreadable(path: &Path) -> impl FnOnce(io::Error) -> PlacementError {
    let path = path.to_owned();
    move |source| PlacementError::Read { path, source }
}

/// A file that holds data of one group.
struct GroupFile {
    file: String,
    group: GroupId,
    /// The shard that the file itself names.
    shard: Option<ShardId>,
}

/// The shard that a file names as its own, or the error that prevents reading it.
type NamedShard = Result<Option<ShardId>, Box<dyn std::error::Error>>;

/// An inventory of a data folder, which has not been checked against the directory yet.
#[derive(Default)]
pub struct Inspection {
    folder: PathBuf,
    node: Option<NodeId>,
    files: u64,
    bytes: u64,
    group_files: Vec<GroupFile>,
    strange: Vec<Violation>,
    unread: Vec<Violation>,
    directory: Option<ClusterView>,
    contents: Contents,
}

impl Inspection {
    /// Looks up in the stores the sessions whose opening entry is no longer in the write-ahead log.
    /// `holds` must return whether a group's store has a session, and `false` for a group without a
    /// store.
    ///
    /// # Errors
    /// Returns any error from `holds`.
    pub fn settle<E>(
        &mut self,
        mut holds: impl FnMut(GroupId, SessionId) -> Result<bool, E>,
    ) -> Result<(), E> {
        let mut groups: BTreeSet<GroupId> =
            self.group_files.iter().map(|seen| seen.group).collect();
        groups.remove(&GroupId::DIRECTORY);

        for (group, sid) in self.contents.unopened() {
            if holds(group, sid)? {
                self.contents.known(group, sid);
                continue;
            }

            // Find the group that does own the session, so that the report can name it.
            for other in groups.iter().filter(|other| **other != group) {
                if holds(*other, sid)? {
                    self.contents.known(*other, sid);
                }
            }
        }

        Ok(())
    }

    /// Returns the replica of the directory that was found in this folder.
    pub fn directory(&self) -> Option<&ClusterView> {
        self.directory.as_ref()
    }

    /// Returns the vault whose write-ahead log is in this folder.
    pub fn node(&self) -> Option<NodeId> {
        self.node
    }
}

/// Inspects the folders of stopped vaults, and checks each against the newest directory among them.
///
/// # Errors
/// [`PlacementError`], which names the folder or file.
pub fn check_folders(folders: &[PathBuf]) -> Result<Vec<FolderReport>, PlacementError> {
    let mut looked: Vec<Inspection> = folders
        .iter()
        .map(|folder| inspect(folder, true))
        .collect::<Result<_, _>>()?;
    share_sessions(&mut looked);
    let view = looked
        .iter()
        .filter_map(Inspection::directory)
        .max_by_key(|view| view.version)
        .cloned()
        .ok_or(PlacementError::NoDirectory)?;
    looked
        .into_iter()
        .map(|found| judge(found, &view))
        .collect()
}

/// Shares between the inspected data folders which group each session belongs to. If a block was
/// smuggled into the wrong group, the report can then name its true group.
fn share_sessions(looked: &mut [Inspection]) {
    let mut opened = BTreeSet::new();
    let unopened: BTreeSet<_> = looked
        .iter()
        .flat_map(|found| found.contents.unopened())
        .map(|(_, sid)| sid)
        .collect();
    for sid in unopened {
        for found in looked.iter() {
            opened.extend(found.contents.openers(sid).map(|group| (group, sid)));
        }
    }

    for found in looked {
        for (group, sid) in &opened {
            found.contents.known(*group, *sid);
        }
    }
}

/// Makes an inventory of a data folder. The stores are opened only if `stopped` is true, because a
/// running vault checks its open stores itself.
///
/// # Errors
/// [`PlacementError::Read`], which names the file.
pub fn inspect(folder: &Path, stopped: bool) -> Result<Inspection, PlacementError> {
    let mut found = Inspection {
        folder: folder.to_owned(),
        ..Inspection::default()
    };
    let mut files = Vec::new();
    walk(folder, folder, 0, &mut files)?;
    for (name, length) in files {
        found.files += 1;
        found.bytes += length;
        found.file(&name, stopped)?;
    }
    if stopped {
        found.settle_offline();
    }
    Ok(found)
}

fn walk(
    root: &Path,
    folder: &Path,
    depth: usize,
    files: &mut Vec<(String, u64)>,
) -> Result<(), PlacementError> {
    for entry in std::fs::read_dir(folder).map_err(unreadable(folder))? {
        let entry = entry.map_err(unreadable(folder))?;
        let path = entry.path();
        let kind = entry.file_type().map_err(unreadable(&path))?;
        if kind.is_dir() && depth < DEPTH_LIMIT {
            walk(root, &path, depth + 1, files)?;
            continue;
        }

        // A running vault may delete a file while the folder is being listed.
        let Ok(metadata) = entry.metadata() else {
            continue;
        };

        let name = path.strip_prefix(root).unwrap_or(&path);
        files.push((name.display().to_string(), metadata.len()));
    }

    files.sort();
    Ok(())
}

impl Inspection {
    fn file(&mut self, name: &str, stopped: bool) -> Result<(), PlacementError> {
        let parts: Vec<&str> = name.split('/').collect();
        match parts.as_slice() {
            // Allow the `.new` suffix, because a running vault may be rewriting one of these files.
            [own] if OWN_FILES.contains(&own.trim_suffix(".new")) => {}
            ["wal", segment] if segment.ends_with(".wal") || segment.ends_with(SET_ASIDE) => {
                self.segment(name)?
            }
            ["groups", group, file] => match group.parse::<u32>() {
                Ok(group) => self.group_file(name, GroupId(group), file, stopped),
                Err(_) => self.report_violation(name, "it is not in a group's folder"),
            },
            _ => self.report_violation(name, "not a file of a vault node"),
        }
        Ok(())
    }

    fn report_violation(&mut self, file: &str, reason: impl Into<String>) {
        self.strange.push(violation(file, reason));
    }

    fn segment(&mut self, name: &str) -> Result<(), PlacementError> {
        let path = self.folder.join(name);
        let read = files::optional(std::fs::read(&path)).map_err(unreadable(&path))?;

        // A running vault may have deleted the segment since it was listed.
        let Some(bytes) = read else { return Ok(()) };
        let entries = &mut self.contents;
        let looked = inspect_entries(&bytes, |group, record| entries.take(name, group, record));
        let Some(contents) = looked else {
            if !bytes.is_empty() {
                self.report_violation(name, "not a segment of a log");
            }
            return Ok(());
        };

        if *self.node.get_or_insert(contents.node) != contents.node {
            self.report_violation(
                name,
                format!("it belongs to the log of node {}", contents.node),
            );
        }

        if contents.foreign_bytes > 0 {
            let foreign = contents.foreign_bytes;
            let reason = format!(
                "{foreign} bytes do not belong to any record: a write was interrupted, or the \
                 file is damaged"
            );
            self.unread.push(violation(name, reason));
        }

        self.group_files
            .extend(contents.groups.into_keys().map(|group| GroupFile {
                file: name.to_owned(),
                group,
                shard: None,
            }));
        Ok(())
    }

    fn group_file(&mut self, name: &str, group: GroupId, file: &str, stopped: bool) {
        let is_marker = file.starts_with(JURISDICTION_PREFIX)
            && std::fs::metadata(self.folder.join(name)).is_ok_and(|found| found.len() == 0);
        if is_marker || [DAMAGE_NOTE, DROPPED_NOTE, REGIONS_FILE].contains(&file) {
            return;
        }

        let stores = ["records.redb", FORMER_STORE];
        let is_segment = stores.iter().any(|store| is_segment_of(store, file));
        if is_segment || file.starts_with(INCOMING_PREFIX) {
            return self.store_segment(name, group);
        }

        let is_store = stores.contains(&file);
        let is_snapshot = file.contains(".snapshot");
        if !is_store && !is_snapshot && file != UNFINISHED_STORE {
            self.report_violation(name, "not a file of a group");
        }

        let looked = if is_store && stopped {
            self.inspect_store(name, group)
        } else if is_snapshot {
            match self.inspect_snapshot(name) {
                // A snapshot of the directory belongs to no shard.
                Err(_) if group == GroupId::DIRECTORY => Ok(None),
                looked => looked,
            }
        } else if file == UNFINISHED_STORE && stopped {
            Err("an unfinished store".into())
        } else {
            Ok(None)
        };

        let shard = looked.unwrap_or_else(|error| {
            self.unread.push(violation(name, error.to_string()));
            None
        });
        let file = name.to_owned();
        self.group_files.push(GroupFile { file, group, shard });
    }

    fn store_segment(&mut self, name: &str, group: GroupId) {
        match segment_owner(&ReadOnlyDisk::new(self.folder.clone()), name) {
            Ok(Some(owner)) if owner != group.0 => {
                self.report_violation(
                    name,
                    format!("it belongs to the record store of group {owner}"),
                );
            }
            // A running vault may have deleted the file since it was listed.
            Err(error) if self.folder.join(name).exists() => {
                self.unread.push(violation(name, error.to_string()));
            }
            _ => {}
        }

        self.group_files.push(GroupFile {
            file: name.to_owned(),
            group,
            shard: None,
        });
    }

    fn store(&self, name: &str) -> Result<StoreView, StoreError> {
        let disk: Arc<dyn bailiwick_storage::Disk> =
            Arc::new(ReadOnlyDisk::new(self.folder.clone()));
        let options = RecordStoreOptions {
            cache_bytes: CACHE_BYTES,
            ..RecordStoreOptions::default()
        };
        RecordStore::open(&disk, name, &options).map(|store| store.read())
    }

    /// Returns the shard that a record store names, or a different shard if one of its sessions
    /// names that. For the directory's store, it also keeps the directory.
    fn inspect_store(&mut self, name: &str, group: GroupId) -> NamedShard {
        let view = self.store(name)?;
        if group == GroupId::DIRECTORY && !name.ends_with(FORMER_STORE) {
            self.directory = directory::description(&view)?;
        }
        let Some(info) = query::shard_info(&view)? else {
            return Ok(None);
        };
        // A misplaced store may lack its segment files, and must still be reported as misplaced.
        let foreign = foreign_session(&view, info.shard).unwrap_or_else(|error| {
            self.unread.push(violation(name, error.to_string()));
            None
        });
        Ok(Some(foreign.map_or(info.shard, |(_, other)| other)))
    }

    /// Returns the shard that a group's snapshot file names. Fails on a file that is still being
    /// written or received.
    fn inspect_snapshot(&self, name: &str) -> NamedShard {
        let disk = ReadOnlyDisk::new(self.folder.clone());
        let mut audit = ShardAudit::new(0);
        SnapshotReader::open(&disk, name)?.for_each_row(|table, key, value| {
            let taken = audit.take(table, key, value);
            taken.map_err(|error| StoreError(error.to_string()))
        })?;
        Ok(Some(audit.finish()?.shard))
    }

    /// Looks up in a stopped vault's stores the sessions whose opening entry is no longer in the
    /// write-ahead log.
    fn settle_offline(&mut self) {
        let unopened = self.contents.unopened();
        if unopened.is_empty() {
            return;
        }

        let seen = self.group_files.iter().map(|seen| seen.group);
        let groups: BTreeSet<GroupId> = unopened
            .iter()
            .map(|(group, _)| *group)
            .chain(seen)
            .collect();
        let open = |group: GroupId| {
            let name = format!("groups/{group}/records.redb");
            // A store that cannot be opened was already reported when it was inspected.
            Some((group, self.store(&name).ok()?))
        };
        let stores: BTreeMap<GroupId, StoreView> = groups.into_iter().filter_map(open).collect();
        let settled = self.settle(|group, sid| match stores.get(&group) {
            Some(view) => holds_session(view, &sid),
            None => Ok(false),
        });
        if let Err(error) = settled {
            self.unread.push(violation("groups", error.to_string()));
        }
    }
}

/// Checks a folder's inventory against the directory, and reports the files that must not be there.
///
/// # Errors
/// [`PlacementError`] if the folder names no vault, or one that the directory does not list.
pub fn judge(found: Inspection, view: &ClusterView) -> Result<FolderReport, PlacementError> {
    let id = found
        .node
        .ok_or_else(|| PlacementError::NoNode(found.folder.clone()))?;
    let node = view
        .nodes
        .iter()
        .chain(&view.removed)
        .find(|node| node.id == id)
        .ok_or_else(|| PlacementError::UnknownNode {
            path: found.folder.clone(),
            node: id,
        })?;

    let groups: BTreeMap<GroupId, ShardId> = view
        .groups
        .iter()
        .map(|group| (group.id, group.shard))
        .collect();

    let mut shards = BTreeSet::new();
    let mut violations = found.strange;
    let mut unread = found.unread;
    violations.extend(found.contents.misplaced(&groups));
    unread.extend(found.contents.malformed());

    for seen in found.group_files {
        let placed = groups.get(&seen.group).copied();
        shards.extend(placed);
        shards.extend(seen.shard);

        let reason = match (seen.group, placed, seen.shard) {
            (GroupId::DIRECTORY, _, None) => continue,
            (GroupId::DIRECTORY, _, Some(shard)) => {
                format!("a record store of {shard} instead of the directory")
            }
            (group, None, _) => format!("the directory does not list group {group}"),
            (group, Some(placed), Some(shard)) if placed != shard => {
                format!("a record store of {shard} instead of group {group}, {placed}")
            }
            (_, Some(placed), _) if view.may_hold(placed.jurisdiction, &node.region) => continue,
            (group, Some(placed), _) => format!(
                "group {group} is {placed}, and {} is not allowed in {}",
                placed.jurisdiction, node.region
            ),
        };

        let file = seen.file;
        violations.push(Violation { file, reason });
    }

    Ok(FolderReport {
        node: id,
        name: node.name.clone(),
        region: node.region.clone(),
        files: found.files,
        bytes: found.bytes,
        shards: shards.into_iter().collect(),
        violations,
        unread,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unreadable_snapshot_is_reported_unless_it_is_the_directorys() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let names = [GroupId::DIRECTORY.0, 3].map(|group| format!("groups/{group}/9.snapshot"));
        for name in &names {
            let path = folder.path().join(name);
            std::fs::create_dir_all(path.parent().expect("a group's folder"))?;
            std::fs::write(path, "half a snapshot")?;
        }

        let found = inspect(folder.path(), false)?;
        let unread = Vec::from_iter(found.unread.iter().map(|violation| &violation.file));
        assert_eq!(unread, [&names[1]]);
        assert!(found.strange.is_empty());
        Ok(())
    }
}

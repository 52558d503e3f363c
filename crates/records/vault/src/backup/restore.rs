//! Restores snapshot files into the empty data folder of a stopped vault.
//!
//! If *all* vaults were lost, the directory's snapshot is restored first. The cluster keeps its id,
//! but the new vaults get node numbers that were never used, so that an old vault that reappears is
//! not accepted. Every new vault is restored from the same files and list of nodes, and so computes
//! the same placement. If the directory has survived, a vault restores only groups for which the
//! directory lists it as a voter. Either way, a group gets no voter outside its snapshot's regions.
//!
//! A group resumes from its snapshot, and nothing is merged. Writes acknowledged after the snapshot
//! are lost, so an audit log must not come back below its last cosigned size. If no better snapshot
//! exists, the log ends there and continues under a new origin, once both committees have agreed.
//! Every restored shard remembers the loss, so that answers about that time can mention it.

use std::path::{Path, PathBuf};

use bailiwick_consensus::{GroupKind, OfflineError, OfflineNode};
use bailiwick_daemon::data_lock::{DataLock, DataLockError};
use bailiwick_daemon::files;
use bailiwick_envelope::continuation::{Continuation, TreeHead};
use bailiwick_service::config::VaultConfig;
use bailiwick_shard::audit::ShardAudit;
use bailiwick_shard::directory::{self, RelocateError, relocate};
use bailiwick_shard::{query, record_loss};
use bailiwick_topology::ClusterView;
use bailiwick_types::store::StoreError;
use bailiwick_types::{
    ClusterId, Digest, GroupId, Jurisdiction, Name, NodeId, Region, Timestamp, VaultNode,
};

use super::checkpoint::{KnownCheckpoints, LogFault};
use super::header::SnapshotHeader;
use super::new_origin;
use super::verify::{VerifiedSnapshot, VerifyError, verify};

/// The name of a marker file that exists while a restore is in progress. A vault refuses to start
/// while it is there.
const UNFINISHED: &str = "restore.unfinished";

/// The operator's inputs to a restore.
#[derive(Clone, Debug, Default)]
pub struct RestoreOptions {
    /// The snapshot files.
    pub files: Vec<PathBuf>,
    /// The new vaults if all were lost, or `None` if the directory has survived.
    pub nodes: Option<Vec<VaultNode>>,
    /// The known cosigned checkpoints, in addition to those in the snapshot files.
    pub checkpoints: KnownCheckpoints,
    /// Whether to restore a log for which no cosigned checkpoint is known.
    pub without_checkpoint: bool,
    /// The jurisdictions whose logs have lost cosigned leaves, and are to continue under a new
    /// origin.
    pub new_origins: Vec<Jurisdiction>,
    /// The jurisdictions that stayed frozen from before their snapshots on, and so lost nothing.
    pub stayed_frozen: Vec<Jurisdiction>,
}

/// The reason why a restore failed. The data folder is unchanged unless the error says otherwise.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    /// Another process has locked the data folder.
    #[error(transparent)]
    Lock(#[from] DataLockError),
    /// A snapshot file failed verification.
    #[error(transparent)]
    File(#[from] VerifyError),
    /// Two files hold the same group.
    #[error("{} and another file both contain {subject}", path.display())]
    Twice {
        /// The second file.
        path: PathBuf,
        /// The name of the group that both files hold.
        subject: String,
    },
    /// The file is from another cluster.
    #[error("{} is from cluster {found}, but this is cluster {expected}", path.display())]
    OtherCluster {
        /// The file.
        path: PathBuf,
        /// The cluster that the file is from.
        found: ClusterId,
        /// The cluster that is being restored, or whose directory the folder has.
        expected: ClusterId,
    },
    /// The file is from a different trust domain than the one in this vault's configuration.
    #[error("{} is from trust domain {found}, but this node belongs to {expected}", path.display())]
    OtherTrustDomain {
        /// The file.
        path: PathBuf,
        /// The trust domain in the file.
        found: Name,
        /// The trust domain in the configuration.
        expected: Name,
    },
    /// The jurisdiction's data may not be stored in this vault's region.
    #[error(
        "{jurisdiction} may not be in region {region}; it may be in {}",
        list(allowed)
    )]
    ForbiddenRegion {
        /// The jurisdiction.
        jurisdiction: Jurisdiction,
        /// This node's region.
        region: Region,
        /// The regions in which the data may be stored.
        allowed: Vec<Region>,
    },
    /// The audit log would be shorter than its cosigned state, or differ from it.
    #[error("{subject}: {fault}")]
    Log {
        /// The group.
        subject: String,
        /// The fault of the log.
        fault: LogFault,
    },
    /// A new origin was requested for a log that has all its cosigned leaves.
    #[error("{0}: its log is complete, so it keeps its origin")]
    Whole(String),
    /// The operator says that a jurisdiction stayed frozen, but the files do not support that.
    #[error("{subject} may have lost records, because {reason}")]
    NotFrozen {
        /// The group.
        subject: String,
        /// The evidence that is missing.
        reason: &'static str,
    },
    /// All vaults were lost, and either the list of new vaults or the directory's snapshot was not
    /// supplied.
    #[error(
        "the folder is empty and {0} is missing: to restore a whole cluster, give both the list \
         of new nodes and the directory's snapshot"
    )]
    Incomplete(&'static str),
    /// The directory's snapshot or a list of new vaults was supplied, but the folder already has a
    /// directory.
    #[error(
        "the folder already has the cluster's directory: only groups that it lacks can be restored"
    )]
    DirectoryHere,
    /// This vault is not in the list of new vaults.
    #[error("the list of new nodes does not have node {0} with this name, region and address")]
    NotListed(NodeId),
    /// The directory places a group on this vault, but none of the files contains that group.
    #[error("{0} belongs on this node, but none of the files contains it: it would start empty")]
    Missing(String),
    /// The directory does not know the group.
    #[error("{subject}: the directory does not list group {group}")]
    UnknownGroup {
        /// The group's name.
        subject: String,
        /// The group's id.
        group: GroupId,
    },
    /// None of the supplied files belongs on this vault.
    #[error("none of these files belongs on node {0}")]
    NothingHere(NodeId),
    /// The cluster's groups cannot be placed on the new vaults.
    #[error(transparent)]
    Relocate(#[from] RelocateError),
    /// Reading or writing the groups' files in the data folder failed.
    #[error(transparent)]
    Offline(#[from] OfflineError),
    /// The marker of an unfinished restore already exists, or cannot be written or removed.
    #[error("{}", path.display())]
    Mark {
        /// The path of the marker file.
        path: PathBuf,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// The restored audit log does not have the root that the file stated. The folder must be
    /// emptied.
    #[error("the restored log of {0} differs from the one in the file; empty the folder")]
    CameOutOther(String),
}

pub(super) fn list(items: &[impl ToString]) -> String {
    let items: Vec<String> = items.iter().map(ToString::to_string).collect();
    items.join(", ")
}

/// A group that will be restored on this vault.
#[derive(Debug)]
pub struct PlannedGroup {
    /// The group's verified snapshot file.
    pub snapshot: VerifiedSnapshot,
    /// The group's voters after the restore.
    pub voters: Vec<NodeId>,
    /// The group's learners (replicas that do not vote) after the restore. Only the directory has
    /// any.
    pub learners: Vec<NodeId>,
    /// The continuation of the group's audit log under a new origin, if the log has lost cosigned
    /// leaves.
    pub continuation: Option<Continuation>,
    /// The time after which the shard's writes may be lost. It is `None` for the directory, and for
    /// a shard that stayed frozen.
    pub lost_from: Option<Timestamp>,
}

/// A planned restore. The data folder stays locked until this is dropped.
#[derive(Debug)]
pub struct RestorePlan {
    /// The cluster.
    pub cluster: ClusterId,
    /// The groups to restore on this vault, with the directory first.
    pub groups: Vec<PlannedGroup>,
    /// The groups in the files that belong on other vaults, each with those vaults.
    pub elsewhere: Vec<(String, Vec<NodeId>)>,
    /// Warnings for the operator about missing checkpoints, and about files that may not fit
    /// together.
    pub warnings: Vec<String>,
    node: NodeId,
    data: PathBuf,
    nodes: Option<Vec<VaultNode>>,
    regions: Vec<(Jurisdiction, Region)>,
    _lock: DataLock,
}

/// Returns whether a restore into this folder was interrupted, in which case the vault must not
/// start.
pub fn is_unfinished(data: &Path) -> bool {
    data.join(UNFINISHED).exists()
}

/// Verifies all files, and plans a restore into this vault's data folder without changing it.
///
/// After the loss of all vaults, `regions` replace those that the directory's snapshot has for
/// their jurisdictions. Each group's own snapshot must still allow them.
///
/// # Errors
/// [`RestoreError`], which says why the restore is refused.
pub fn plan_restore(
    config: &VaultConfig,
    options: RestoreOptions,
    regions: &[(Jurisdiction, Region)],
) -> Result<RestorePlan, RestoreError> {
    let lock = DataLock::take(&config.data)?;
    let mark = config.data.join(UNFINISHED);
    if mark.exists() {
        let source = std::io::Error::other(
            "a restore was interrupted: empty the data folder and start again",
        );
        return Err(RestoreError::Mark { path: mark, source });
    }

    let snapshots = read_all(config, &options.files)?;
    let here = local_directory(config, &snapshots, options.nodes.is_some())?;
    let whole = here.is_none();

    let view = match here {
        Some(view) => view,
        None => relocate_directory(config, &snapshots, options.nodes.as_ref(), regions)?,
    };

    let mut plan = RestorePlan {
        cluster: view.cluster,
        groups: Vec::new(),
        elsewhere: Vec::new(),
        warnings: Vec::new(),
        node: config.node,
        data: config.data.clone(),
        nodes: options.nodes.clone(),
        regions: regions.to_vec(),
        _lock: lock,
    };

    for snapshot in snapshots {
        plan.place(config, &view, whole, snapshot, &options)?;
    }

    plan.groups
        .sort_by_key(|planned| planned.snapshot.header.group);
    if whole {
        plan.check_complete(&view)?;
    }

    plan.compare_partitions();
    if plan.groups.is_empty() {
        return Err(RestoreError::NothingHere(config.node));
    }

    Ok(plan)
}

fn read_all(
    config: &VaultConfig,
    files: &[PathBuf],
) -> Result<Vec<VerifiedSnapshot>, RestoreError> {
    let mut snapshots: Vec<VerifiedSnapshot> = Vec::new();
    for path in files {
        let snapshot = verify(path)?;
        let header = &snapshot.header;
        if header.trust_domain != config.trust_domain {
            return Err(RestoreError::OtherTrustDomain {
                path: path.clone(),
                found: header.trust_domain.clone(),
                expected: config.trust_domain.clone(),
            });
        }

        if snapshots.iter().any(|other| {
            (other.header.group, other.header.shard()) == (header.group, header.shard())
        }) {
            return Err(RestoreError::Twice {
                path: path.clone(),
                subject: header.subject(),
            });
        }

        snapshots.push(snapshot);
    }

    Ok(snapshots)
}

/// Reads the directory from the data folder, or returns `None` if the folder is empty. Fails if the
/// folder already has one of the groups to restore.
fn local_directory(
    config: &VaultConfig,
    snapshots: &[VerifiedSnapshot],
    all_lost: bool,
) -> Result<Option<ClusterView>, RestoreError> {
    // Opening the folder would write to it, so leave an empty folder unopened.
    if !config.data.join("groups").exists() {
        return Ok(None);
    }

    let node = OfflineNode::open(config.node, config.data.clone())?;
    if !node.holds(GroupId::DIRECTORY)? {
        // Groups without a directory are leftovers of an earlier vault, and must not be
        // overwritten.
        return match node.groups().first() {
            None => Ok(None),
            Some(group) => Err(OfflineError::Exists(*group).into()),
        };
    }

    if all_lost {
        return Err(RestoreError::DirectoryHere);
    }

    let shards = snapshots
        .iter()
        .map(|snapshot| snapshot.header.group)
        .filter(|group| *group != GroupId::DIRECTORY);
    for group in shards {
        if node.holds(group)? {
            return Err(OfflineError::Exists(group).into());
        }
    }

    // Include the Raft log, because a killed vault may have the latest changes only there, and all
    // vaults must compute the same voters.
    let (_, view) = node.survey(GroupId::DIRECTORY, &GroupKind::Directory, |rows| {
        directory::description(rows)
    })?;
    view.ok_or(RestoreError::Relocate(RelocateError::Blank))
        .map(Some)
}

/// Computes the directory as it will be on the new vaults.
fn relocate_directory(
    config: &VaultConfig,
    snapshots: &[VerifiedSnapshot],
    nodes: Option<&Vec<VaultNode>>,
    regions: &[(Jurisdiction, Region)],
) -> Result<ClusterView, RestoreError> {
    let nodes = nodes.ok_or(RestoreError::Incomplete("the list of new nodes"))?;
    let directory = snapshots
        .iter()
        .find(|snapshot| snapshot.directory.is_some())
        .ok_or(RestoreError::Incomplete("the directory's snapshot"))?;
    let mut rows = directory.directory_rows()?;
    let view = relocate(&mut rows, nodes.clone(), regions)?;
    view.node(config.node)
        .filter(|node| {
            let seed = config.seeds.iter().find(|seed| seed.id == config.node);
            node.name == config.name
                && node.region == config.region
                && seed.is_some_and(|seed| seed.address == node.address)
        })
        .ok_or(RestoreError::NotListed(config.node))?;

    Ok(view)
}

impl RestorePlan {
    fn place(
        &mut self,
        config: &VaultConfig,
        view: &ClusterView,
        whole: bool,
        snapshot: VerifiedSnapshot,
        options: &RestoreOptions,
    ) -> Result<(), RestoreError> {
        let header = &snapshot.header;
        if header.cluster != view.cluster {
            return Err(RestoreError::OtherCluster {
                path: snapshot.file.path().to_owned(),
                found: header.cluster,
                expected: view.cluster,
            });
        }

        let Some(shard) = header.shard() else {
            if !whole {
                return Err(RestoreError::DirectoryHere);
            }
            self.place_directory(view, snapshot);
            return Ok(());
        };

        let subject = header.subject();
        check_region(config, view, &snapshot)?;
        let known = view
            .group_of(shard)
            .filter(|group| group.id == header.group);
        let Some(known) = known else {
            let group = header.group;
            return Err(RestoreError::UnknownGroup { subject, group });
        };

        let nodes = known.voters.iter().filter_map(|id| view.node(*id));
        let (voters, abroad) =
            split_voters(nodes, shard.jurisdiction, &header.allowed_regions, whole)?;
        for node in abroad {
            self.warnings.push(format!(
                "{subject} starts without node {}, because its file does not allow the region {}",
                node.id, node.region
            ));
        }

        if !voters.contains(&config.node) {
            self.elsewhere.push((subject, voters));
            return Ok(());
        }

        let continuation = check_log(&snapshot, options)?;
        if let (Some(origin), 0) = (&snapshot.origin, shard.partition) {
            let warning = options
                .checkpoints
                .warn_if_too_few(origin, snapshot.approvers);
            self.warnings.extend(warning);
        }

        let lost_from = if options.stayed_frozen.contains(&shard.jurisdiction) {
            check_stayed_frozen(&snapshot, options)?;
            None
        } else {
            Some(covered_until(header))
        };

        self.groups.push(PlannedGroup {
            continuation,
            lost_from,
            voters,
            learners: Vec::new(),
            snapshot,
        });

        Ok(())
    }

    fn place_directory(&mut self, view: &ClusterView, snapshot: VerifiedSnapshot) {
        self.groups.push(PlannedGroup {
            snapshot,
            voters: view.directory_voters.clone(),
            learners: view.directory_learners(),
            continuation: None,
            lost_from: None,
        });
    }

    /// Warns about each partition whose snapshot is older than its home group's. The home group's
    /// log commits to the other partitions' content, which may then be missing.
    fn compare_partitions(&mut self) {
        let headers = || self.groups.iter().map(|planned| &planned.snapshot.header);
        let mut warnings = Vec::new();
        for further in headers().filter(|header| header.partition > 0) {
            let home = headers()
                .filter(|header| header.partition == 0)
                .find(|home| home.jurisdiction == further.jurisdiction);

            // Both times are RFC 3339 in UTC and whole seconds, so comparing the strings compares
            // the times.
            if home.is_some_and(|home| further.taken_at < home.taken_at) {
                let subject = further.subject();
                warnings.push(format!(
                    "{subject} is older than its home group's file: records that the log refers \
                     to may be missing, and requests for them are then refused; use a newer file \
                     of {subject}"
                ));
            }
        }

        self.warnings.extend(warnings);
    }

    /// Checks that there is a file for every group placed on this vault. A group without one would
    /// start empty, with a new audit log.
    fn check_complete(&self, view: &ClusterView) -> Result<(), RestoreError> {
        for group in &view.groups {
            let here = group.voters.contains(&self.node);
            let is_planned = self
                .groups
                .iter()
                .any(|planned| planned.snapshot.header.group == group.id);
            if here && !is_planned {
                return Err(RestoreError::Missing(group.shard.to_string()));
            }
        }
        Ok(())
    }

    /// Carries out the restore. When this returns, every group is durable and has been checked
    /// against its file.
    ///
    /// # Errors
    /// [`RestoreError`]. The vault then refuses to start, and the folder must be emptied before
    /// another attempt.
    pub fn execute(self) -> Result<(), RestoreError> {
        let mark = self.data.join(UNFINISHED);
        let failed = |source| RestoreError::Mark {
            path: mark.clone(),
            source,
        };
        files::replace(&mark, b"").map_err(failed)?;
        let node = OfflineNode::open(self.node, self.data.clone())?;
        for planned in &self.groups {
            restore_one(&node, planned, self.nodes.as_ref(), &self.regions)?;
        }
        node.close();
        std::fs::remove_file(&mark).map_err(failed)?;
        files::sync_folder(&self.data).map_err(failed)
    }
}

fn restore_one(
    node: &OfflineNode,
    planned: &PlannedGroup,
    nodes: Option<&Vec<VaultNode>>,
    regions: &[(Jurisdiction, Region)],
) -> Result<(), RestoreError> {
    let header = &planned.snapshot.header;
    let snapshot = planned
        .snapshot
        .file
        .snapshot()
        .map_err(VerifyError::from)?;

    let voters = &planned.voters;
    let learners = &planned.learners;
    node.restore(header.group, &snapshot, voters, learners, |rows| {
        if let Some(from) = planned.lost_from {
            record_loss(rows, from)?;
        }
        if let Some(continuation) = &planned.continuation {
            return new_origin::end(rows, continuation);
        }
        let (None, Some(nodes)) = (header.shard(), nodes) else {
            return Ok(());
        };
        relocate(rows, nodes.clone(), regions)
            .map(drop)
            .map_err(|error| StoreError(error.to_string()))
    })?;

    // The directory has no audit log, and a log that was just ended has already been checked.
    if header.shard().is_none() || planned.continuation.is_some() {
        return Ok(());
    }

    // Verification computed the root from the file's leaves. The hashes in the restored store must
    // give the same root.
    let leaves = header.leaves;
    let written = node.read(header.group, |rows| query::log_root(rows, leaves))?;
    if written.map(Digest) == Some(header.root) {
        return Ok(());
    }

    Err(RestoreError::CameOutOther(header.subject()))
}

/// Returns a time up to which a snapshot has every write. The time at which it was taken is not
/// enough, because a vault notes that after writing the file, and may have lagged behind its
/// leader. The log time is the later of the two only if it has jumped ahead.
fn covered_until(header: &SnapshotHeader) -> Timestamp {
    Timestamp::parse_rfc3339(&header.taken_at)
        .map_or(header.log_time, |taken_at| taken_at.min(header.log_time))
}

/// Checks the evidence that a shard stored nothing after its snapshot. Lifting a freeze adds a leaf
/// to the audit log, and [`check_log`] has compared that log with the operator's checkpoint.
fn check_stayed_frozen(
    snapshot: &VerifiedSnapshot,
    options: &RestoreOptions,
) -> Result<(), RestoreError> {
    let header = &snapshot.header;
    let mut audit = ShardAudit::new(0);
    let rows = snapshot.file.snapshot().map_err(VerifyError::from)?;
    rows.for_each_row(|table, key, value| {
        audit
            .take(table, key, value)
            .map_err(|error| StoreError(error.to_string()))
    })
    .map_err(VerifyError::from)?;

    let cosigned = snapshot
        .origin
        .as_ref()
        .and_then(|origin| options.checkpoints.of(origin));
    let reason = if !audit.finish().is_ok_and(|facts| facts.is_frozen) {
        "it was not frozen when its snapshot was taken"
    } else if !header.linearizable {
        "no quorum confirmed that its snapshot was up to date"
    } else if header.partition == 0
        && cosigned.is_none_or(|checkpoint| checkpoint.size != header.leaves)
    {
        "no checkpoint shows that its audit log ends with the snapshot"
    } else {
        return Ok(());
    };

    let subject = header.subject();
    Err(RestoreError::NotFrozen { subject, reason })
}

/// Splits the directory's voters of a group into those in the `allowed` regions and the others. If
/// the `whole` cluster is restored, there must be no others.
fn split_voters<'a>(
    nodes: impl Iterator<Item = &'a VaultNode>,
    jurisdiction: Jurisdiction,
    allowed: &[Region],
    whole: bool,
) -> Result<(Vec<NodeId>, Vec<&'a VaultNode>), RestoreError> {
    let mut voters = Vec::new();
    let mut abroad = Vec::new();
    for node in nodes {
        if allowed.contains(&node.region) {
            voters.push(node.id);
        } else if whole {
            // That vault could be restored neither with this file nor without it.
            return Err(RestoreError::ForbiddenRegion {
                jurisdiction,
                region: node.region.clone(),
                allowed: allowed.to_vec(),
            });
        } else {
            abroad.push(node);
        }
    }

    Ok((voters, abroad))
}

/// Checks that both the directory and the snapshot's header allow this vault's region. Widening the
/// regions later does not override the promise made when the snapshot was taken.
fn check_region(
    config: &VaultConfig,
    view: &ClusterView,
    snapshot: &VerifiedSnapshot,
) -> Result<(), RestoreError> {
    let header = &snapshot.header;
    let Some(jurisdiction) = header.jurisdiction else {
        return Ok(());
    };

    let rules = view
        .jurisdiction(jurisdiction)
        .map_or(&[][..], |entry| &entry.allowed_regions);
    for allowed in [rules, &header.allowed_regions] {
        if !allowed.contains(&config.region) {
            return Err(RestoreError::ForbiddenRegion {
                jurisdiction,
                region: config.region.clone(),
                allowed: allowed.to_vec(),
            });
        }
    }

    Ok(())
}

/// Checks that a snapshot's audit log may be restored. If the log has lost cosigned leaves and the
/// operator asked for a new origin, returns the statement by which the new log continues the old
/// one.
fn check_log(
    snapshot: &VerifiedSnapshot,
    options: &RestoreOptions,
) -> Result<Option<Continuation>, RestoreError> {
    let (header, Some(origin)) = (&snapshot.header, &snapshot.origin) else {
        return Ok(None);
    };

    // Only the home group has the audit log. The other partitions hold only records.
    let Some(jurisdiction) = header.jurisdiction.filter(|_| header.partition == 0) else {
        return Ok(None);
    };

    let anew = options.new_origins.contains(&jurisdiction);
    let mut known = options.checkpoints.clone();
    if let Some(note) = &header.checkpoint {
        // This cannot fail, because the note was parsed when the file was verified.
        let _ = known.add(note);
    }

    let size = known.of(origin).map_or(0, |cosigned| cosigned.size);
    let outside = options.checkpoints.of(origin).is_some();
    let root = snapshot.root_at(size)?;
    let checked = match known.check(origin, header.leaves, root) {
        Ok(()) if !outside => Err(LogFault::Unknown {
            origin: origin.clone(),
        }),
        checked => checked,
    };

    let subject = header.subject();
    match (checked, known.of(origin)) {
        (Err(LogFault::BelowCosigned { .. }), Some(cosigned)) if anew => {
            let kept = TreeHead {
                leaves: header.leaves,
                root: header.root,
            };
            let reason = format!("restored from a snapshot of {}", header.taken_at);
            let continuation = new_origin::continuation(jurisdiction, cosigned, kept, reason);
            Ok(Some(continuation))
        }
        (Ok(()), _) if anew => Err(RestoreError::Whole(subject)),
        (Err(LogFault::Unknown { .. }), _) if options.without_checkpoint && !anew => Ok(None),
        (Err(fault), _) => Err(RestoreError::Log { subject, fault }),
        (Ok(()), _) => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn a_group_is_restored_only_with_voters_of_its_own_regions() -> anyhow::Result<()> {
        let germany: Jurisdiction = "DE".parse()?;
        let eu: Region = "eu".parse()?;
        let us: Region = "us".parse()?;
        let mut nodes = Vec::new();
        for (id, region) in [(1, &eu), (2, &us), (3, &eu)] {
            nodes.push(VaultNode {
                id: NodeId(id),
                name: format!("vault-{id}").parse()?,
                region: region.clone(),
                address: format!("vault-{id}.example:7400"),
            });
        }

        let home = [eu.clone()];

        // If the directory has survived, the group starts without the vault abroad.
        let (voters, abroad) = split_voters(nodes.iter(), germany, &home, false)?;
        assert_eq!(voters, [NodeId(1), NodeId(3)]);
        assert_eq!(abroad, [&nodes[1]]);

        // After the loss of all vaults, the operator must correct the regions first.
        let refused = split_voters(nodes.iter(), germany, &home, true);
        assert_matches!(&refused, Err(RestoreError::ForbiddenRegion { region, .. }) if *region == us);

        let (voters, abroad) = split_voters(nodes.iter(), germany, &[eu, us], true)?;
        assert_eq!((voters.len(), abroad.len()), (3, 0));
        Ok(())
    }
}

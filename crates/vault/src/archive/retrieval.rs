//! Turns a backup into ordinary snapshot files, for a restore or its rehearsal.
//!
//! Every restored vault must arrive at the same files. A damaged or missing object therefore makes
//! the retrieval choose another route, but a target or disk that fails makes it stop.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::{Path, PathBuf};

use anyhow::{Context, bail, ensure};
use bailiwick_consensus::{GroupKind, OfflineNode, Replay, SnapshotPosition};
use bailiwick_service::backup_key::BackupKey;
use bailiwick_service::config::{BackupSection, VaultConfig};
use bailiwick_service::{clock, files};
use bailiwick_shard::directory::{self, ClusterView, GroupEntry, relocate};
use bailiwick_shard::query;
use bailiwick_storage::BackupFile;
use bailiwick_types::{ClusterId, GroupId, NodeId, Region, ShardId, Timestamp, VaultNode};
use futures::future::LocalBoxFuture;

use super::increment::Increment;
use super::name::{ObjectName, Route, StoredFile};
use super::objects::download;
use super::target::Target;
use super::{DAY_SECONDS, MAX_BEHIND_SECONDS, MAX_LEAD_SECONDS};
use crate::backup::{SnapshotHeader, verify};
use crate::snapshots::capture::read_facts;
use crate::snapshots::schedule::{subject, write_file};

/// The folder in which a restore works, inside the vault's data folder.
pub const WORK_FOLDER: &str = "restore.work";
/// The time that a bucket's lifecycle rule may take to delete an expired object.
const LIFECYCLE_DELAY_DAYS: u64 = 2;

/// Where to read a backup.
#[derive(Debug)]
pub struct Source {
    /// The targets, whose objects are used together.
    pub sections: Vec<BackupSection>,
    /// The private key.
    pub key: BackupKey,
    /// The cluster, which is needed only if the targets have several.
    pub cluster: Option<ClusterId>,
    /// The time after which objects are ignored.
    pub until: Option<Timestamp>,
}

/// The groups to retrieve.
#[derive(Clone, Copy, Debug)]
pub enum Scope<'a> {
    /// The directory, and the groups that belong in a region.
    Region(&'a Region),
    /// The directory, and the jurisdictions that one of the new vaults gets after all were lost.
    NewVault(NodeId, &'a [VaultNode]),
    /// The groups that a stopped vault of a living cluster lacks. The caller locks its data folder.
    StoppedVault(&'a VaultConfig),
}

/// The result of reading a backup.
#[derive(Debug, Default)]
pub struct Retrieval {
    /// The snapshot files.
    pub files: Vec<PathBuf>,
    /// The defects of the backup, one line each.
    pub faults: Vec<String>,
    /// Other things that the operator should know, one line each.
    pub notes: Vec<String>,
}

impl Source {
    /// Writes a snapshot file for each group in `scope` to the folder `work`, except for the groups
    /// that are in the `given` files.
    ///
    /// # Errors
    /// Fails if a target or the disk fails, or if the directory is needed and has no usable backup.
    pub fn retrieve<'a>(
        &'a self,
        scope: Scope<'a>,
        given: &'a [PathBuf],
        work: &'a Path,
    ) -> LocalBoxFuture<'a, anyhow::Result<Retrieval>> {
        Box::pin(async move {
            let mut reader = Reader::list(self, work).await?;
            for path in given {
                let header: SnapshotHeader = serde_json::from_slice(&BackupFile::header_of(path)?)
                    .with_context(|| format!("{}: malformed header", path.display()))?;
                reader.found.insert(header.group, (path.clone(), header));
            }
            let (cluster, mut groups) = reader.choose_groups(self.cluster, scope).await?;
            // A home group comes after its partitions, because it must not be ahead of them.
            groups.sort_by_key(|group| std::cmp::Reverse(group.shard.partition));
            for group in groups {
                let mut partitions = reader.partition_sizes(group.shard);
                // The partitions of a living cluster may be running, and ahead of their backups.
                partitions.retain(|_, _| !matches!(scope, Scope::StoppedVault(_)));
                let shard = Some(group.shard);
                reader
                    .retrieve(cluster, group.id, shard, &partitions)
                    .await?;
            }
            Ok(reader.result)
        })
    }
}

/// The reason why a route cannot be followed to its end.
enum Obstacle {
    /// The object is missing, damaged or inconsistent.
    Damaged(ObjectName),
    /// From this index on, the replay does not give the state that the leader had.
    Differs(u64),
    /// From this index on, the home group refers to records that its partitions' backups lack.
    AheadOfPartitions(u64),
}

struct Reader<'a> {
    key: &'a BackupKey,
    work: &'a Path,
    targets: Vec<Target>,
    /// The latest time at which a route may end.
    latest: u64,
    /// The listed objects, each with the numbers of the targets that have it.
    objects: BTreeMap<ObjectName, Vec<usize>>,
    /// The groups that have a snapshot file.
    found: BTreeMap<GroupId, (PathBuf, SnapshotHeader)>,
    result: Retrieval,
}

impl<'a> Reader<'a> {
    async fn list(source: &'a Source, work: &'a Path) -> anyhow::Result<Self> {
        let now = clock::now().seconds();
        let until = source.until.map(Timestamp::seconds);
        let mut reader = Self {
            key: &source.key,
            work,
            latest: until.unwrap_or(now + MAX_LEAD_SECONDS),
            targets: Vec::new(),
            objects: BTreeMap::new(),
            found: BTreeMap::new(),
            result: Retrieval::default(),
        };
        let mut files = 0;
        for (number, section) in source.sections.iter().enumerate() {
            let target = Target::open(section)?;
            let listed = target.list_for_restore().await?;
            reader.targets.push(target);
            let parse = |text: &String| ObjectName::parse(text, source.key.writer());
            for name in listed.iter().filter_map(parse) {
                reader.objects.entry(name).or_default().push(number);
            }
            let days = u64::from(section.keep_days) + LIFECYCLE_DELAY_DAYS;
            let oldest = now.saturating_sub(days * DAY_SECONDS);
            let stored = listed.iter().filter_map(|text| StoredFile::parse(text));
            files += stored.clone().count();
            let is_ahead = |file: &StoredFile<'_>| file.time > now + MAX_LEAD_SECONDS;
            let ahead = stored.clone().filter(is_ahead).count();
            if ahead > 0 && section.folder.is_some() {
                reader.result.faults.push(format!(
                    "{ahead} files are dated in the future, and so expire too late; delete them \
                     once the vaults have written a new base"
                ));
            }
            let outlived = stored.filter(|file| file.time < oldest).count();
            if outlived > 0 {
                reader.result.faults.push(format!(
                    "{outlived} objects have outlived keep_days; delete them, and check a \
                     bucket's lifecycle rule"
                ));
            }
        }
        ensure!(files > 0, "the target has no backup");
        ensure!(
            !reader.objects.is_empty(),
            "the target's backups were made with another key"
        );
        if let Some(until) = source.until {
            reader
                .objects
                .retain(|name, _| name.time <= until.seconds());
            ensure!(
                !reader.objects.is_empty(),
                "the backup begins after {until}"
            );
        }
        Ok(reader)
    }

    fn only_cluster(&self) -> anyhow::Result<ClusterId> {
        let clusters: BTreeSet<_> = self.objects.keys().map(|name| name.cluster).collect();
        let names: Vec<_> = clusters.iter().map(ToString::to_string).collect();
        match clusters.first() {
            Some(cluster) if clusters.len() == 1 => Ok(*cluster),
            _ => bail!(
                "the target has backups of several clusters; give --cluster with one of {}",
                names.join(", ")
            ),
        }
    }

    /// Returns the cluster and its groups in `scope`. Retrieves the directory if that is in scope.
    async fn choose_groups(
        &mut self,
        cluster: Option<ClusterId>,
        scope: Scope<'_>,
    ) -> anyhow::Result<(ClusterId, Vec<GroupEntry>)> {
        let view = match scope {
            Scope::StoppedVault(config) => lacking_groups(config)?,
            Scope::NewVault(node, nodes) => {
                let mut rows = verify(&self.directory(cluster).await?)?.directory_rows()?;
                let mut view = relocate(&mut rows, nodes.to_vec())?;
                let here: BTreeSet<_> = (view.groups.iter())
                    .filter(|group| group.voters.contains(&node))
                    .map(|group| group.shard.jurisdiction)
                    .collect();
                view.groups
                    .retain(|group| here.contains(&group.shard.jurisdiction));
                view
            }
            Scope::Region(region) => {
                let snapshot = verify(&self.directory(cluster).await?)?;
                let mut view = snapshot.directory.context("the directory is empty")?;
                let is_here = |node: &NodeId| view.node(*node).is_some_and(|n| n.region == *region);
                let belongs = |group: &&GroupEntry| {
                    view.may_hold(group.shard.jurisdiction, region)
                        && (group.voters.iter().any(is_here)
                            || self.objects.keys().any(|name| name.group == group.id))
                };
                view.groups = view.groups.iter().filter(belongs).cloned().collect();
                view
            }
        };
        Ok((view.cluster, view.groups))
    }

    async fn directory(&mut self, cluster: Option<ClusterId>) -> anyhow::Result<PathBuf> {
        let group = GroupId::DIRECTORY;
        let given = self.found.get(&group).map(|(_, header)| header.cluster);
        let cluster = cluster.or(given).map_or_else(|| self.only_cluster(), Ok)?;
        self.retrieve(cluster, group, None, &BTreeMap::new())
            .await?;
        let (path, _) = self.found.get(&group).with_context(|| {
            format!(
                "{}; if its leader was in another region, add that region's target with \
                 --also-from",
                self.result.faults.join("; ")
            )
        })?;
        Ok(path.clone())
    }

    /// Returns the log sizes of the other partitions that have a file, if `home` is a home group.
    fn partition_sizes(&self, home: ShardId) -> BTreeMap<u16, u64> {
        self.found
            .values()
            .map(|(_, header)| header)
            .filter(|header| header.jurisdiction == Some(home.jurisdiction))
            .filter(|header| home.partition == 0 && header.partition > 0)
            .map(|header| (header.partition, header.leaves))
            .collect()
    }

    /// Writes the newest state of a group that its sound objects give, unless it has a file.
    async fn retrieve(
        &mut self,
        cluster: ClusterId,
        group: GroupId,
        shard: Option<ShardId>,
        partitions: &BTreeMap<u16, u64>,
    ) -> anyhow::Result<()> {
        if self.found.contains_key(&group) {
            return Ok(());
        }
        let subject = subject(shard);
        let of_cluster = self.objects.keys().filter(|name| name.cluster == cluster);
        let newest = of_cluster.clone().map(|name| name.time).max().unwrap_or(0);
        let mut objects: Vec<_> = of_cluster.filter(|n| n.group == group).copied().collect();
        let mut limits = BTreeMap::new();
        let scratch = self
            .work
            .join(format!("replay-{:08x}", bailiwick_random::number()));
        while let Some(route) = Route::furthest(&objects, &limits) {
            // Such a route would hide everything that was written after the clocks were corrected.
            ensure!(
                route.end().time <= self.latest,
                "{subject}: its backup is dated {}, which is ahead of this machine's clock; \
                 correct that clock, or choose the time to restore with --until",
                Timestamp::from_seconds(route.end().time)
            );
            files::create_private_folder(&scratch)?;
            let outcome = self.follow(&route, &scratch, partitions).await;
            std::fs::remove_dir_all(&scratch)?;
            let Retrieval { faults, notes, .. } = &mut self.result;
            match outcome.with_context(|| subject.clone())? {
                Ok((path, header)) => {
                    if newest.saturating_sub(route.end().time) > MAX_BEHIND_SECONDS {
                        faults.push(format!(
                            "{subject}: its backup ends at {}, but others reach {}",
                            header.taken_at,
                            Timestamp::from_seconds(newest)
                        ));
                    }
                    self.result.files.push(path.clone());
                    self.found.insert(group, (path, header));
                    return Ok(());
                }
                Err(Obstacle::Damaged(name)) => {
                    faults.push(format!("{} is damaged", name.text(self.key.writer())));
                    objects.retain(|object| *object != name);
                }
                Err(Obstacle::Differs(index)) => {
                    faults.push(format!(
                        "{subject}: the replay of {} differs from the leader's state",
                        route.base.text(self.key.writer())
                    ));
                    limits.insert(route.base, index);
                }
                Err(Obstacle::AheadOfPartitions(index)) => {
                    notes.push(format!(
                        "{subject}: its last increments are left out, because they refer to \
                         records that the backups of its partitions lack"
                    ));
                    // An older base would meet the same increment.
                    objects.retain(|object| {
                        object.chain != route.base.chain
                            || object.after.is_none()
                            || object.index < index
                    });
                }
            }
        }
        let fault = format!("{subject} has no usable backup");
        self.result.faults.push(fault);
        Ok(())
    }

    /// Decrypts an object from the first target that has a sound copy, into an output from `create`.
    async fn fetch<W: std::io::Write>(
        &self,
        name: ObjectName,
        create: impl Fn() -> std::io::Result<W>,
    ) -> anyhow::Result<Option<W>> {
        for number in self.objects.get(&name).into_iter().flatten() {
            let mut output = create()?;
            if download(&self.targets[*number], self.key, name, &mut output).await? {
                return Ok(Some(output));
            }
        }
        Ok(None)
    }

    /// Replays a route in the folder `scratch`, and writes the result to a verified snapshot file.
    async fn follow(
        &self,
        route: &Route,
        scratch: &Path,
        partitions: &BTreeMap<u16, u64>,
    ) -> anyhow::Result<Result<(PathBuf, SnapshotHeader), Obstacle>> {
        let path = scratch.join("base");
        let fetched = self.fetch(route.base, || File::create(&path)).await?;
        if fetched.is_none() {
            return Ok(Err(Obstacle::Damaged(route.base)));
        }
        // The vault has verified these very bytes, so a failure here is one of this machine.
        let base = verify(&path)?;
        let kind = route
            .base
            .shard
            .map_or(GroupKind::Directory, GroupKind::Shard);
        let replay = Replay::create(scratch.to_owned(), &kind)?;
        replay.load(&base.file.snapshot()?)?;
        std::fs::remove_file(&path)?;
        let mut header = base.header;
        for name in &route.increments {
            let bytes = self.fetch(*name, || Ok(Vec::new())).await?;
            let Some(increment) = bytes.and_then(|bytes| Increment::decode(bytes.into())) else {
                return Ok(Err(Obstacle::Damaged(*name)));
            };
            replay.apply(&increment.entries)?;
            header = increment.header;
            let view = replay.view();
            let position = SnapshotPosition::of(&view)?;
            let facts = read_facts(&view, header.shard(), 0)?;
            if (position.term, position.index, position.log_time)
                != (header.term, header.index, header.log_time)
                || (facts.records, facts.leaves, facts.root)
                    != (header.records, header.leaves, header.root)
            {
                return Ok(Err(Obstacle::Differs(name.index)));
            }
            let is_ahead = |(partition, size): (&u16, &u64)| {
                partitions.get(partition).is_some_and(|has| has < size)
            };
            if !partitions.is_empty() && query::partition_sizes(&view)?.iter().any(is_ahead) {
                return Ok(Err(Obstacle::AheadOfPartitions(name.index)));
            }
        }
        let saved = replay.save()?;
        let (path, _) = write_file(self.work, saved, &header)?;
        Ok(Ok((path, header)))
    }
}

/// Returns a stopped vault's directory, with only the groups in which it votes and that it lacks.
fn lacking_groups(config: &VaultConfig) -> anyhow::Result<ClusterView> {
    let empty = "the data folder has no directory; after the loss of all vaults, give --nodes";
    // Opening the folder would write to it, so an empty folder stays unopened.
    ensure!(config.data.join("groups").exists(), empty);
    let node = OfflineNode::open(config.node, config.data.clone())?;
    let (_, view) = node.survey(GroupId::DIRECTORY, &GroupKind::Directory, |rows| {
        directory::description(rows)
    })?;
    let mut view = view.context(empty)?;
    for group in std::mem::take(&mut view.groups) {
        if group.voters.contains(&config.node) && !node.holds(group.id)? {
            view.groups.push(group);
        }
    }
    node.close();
    Ok(view)
}

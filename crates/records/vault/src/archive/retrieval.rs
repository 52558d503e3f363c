//! Turns a backup into ordinary snapshot files, for a restore or its rehearsal.
//!
//! Every restored vault must arrive at the same files. A damaged or missing object therefore makes
//! the retrieval choose another route, but a target or disk that fails makes it stop.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_consensus::{GroupKind, OfflineNode, Replay, SnapshotPosition};
use bailiwick_daemon::{clock, files};
use bailiwick_service::backup_key::BackupKey;
use bailiwick_service::config::{BackupSection, VaultConfig};
use bailiwick_shard::directory::{self, relocate};
use bailiwick_shard::query;
use bailiwick_storage::BackupFile;
use bailiwick_topology::{ClusterView, GroupEntry};
use bailiwick_types::{ClusterId, GroupId, NodeId, Region, ShardId, Timestamp, VaultNode};
use bytes::Bytes;
use futures::future::LocalBoxFuture;

use super::catalog::{Catalog, Copies, Location};
use super::name::{ObjectName, Rehearsal, Route};
use super::target::Target;
use super::{MAX_BEHIND_SECONDS, MAX_LEAD_SECONDS};
use crate::backup::{SnapshotHeader, verify};
use crate::snapshots::capture::read_facts;
use crate::snapshots::schedule::{subject, write_file};

/// Where to read a backup.
#[derive(Debug)]
pub struct Source {
    /// The targets. The first is that of the region which is restored.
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
    /// The last object that was used for each group.
    ends: Vec<(ObjectName, Location)>,
}

impl Source {
    /// Adds a region's target, unless that region already has one.
    ///
    /// # Errors
    /// Fails if the target cannot be listed.
    pub fn add_region(&mut self, section: BackupSection) -> LocalBoxFuture<'_, anyhow::Result<()>> {
        Box::pin(async move {
            if self
                .sections
                .iter()
                .all(|known| known.region != section.region)
            {
                Target::open(&section)?.survey().await?;
                self.sections.push(section);
            }
            Ok(())
        })
    }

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
            let mut reader = Reader::open(self, work).await?;
            for path in given {
                let header: SnapshotHeader = serde_json::from_slice(&BackupFile::header_of(path)?)
                    .with_context(|| format!("{}: malformed header", path.display()))?;
                reader.found.insert(header.group, (path.clone(), header));
            }

            let mut view = reader.choose_groups(self.cluster, scope).await?;

            // A home group comes after its partitions, because it must not be ahead of them.
            view.groups
                .sort_by_key(|group| std::cmp::Reverse(group.shard.partition));

            for group in &view.groups {
                let mut partitions = reader.partition_sizes(group.shard);

                // The partitions of a living cluster may be running, and ahead of their backups.
                partitions.retain(|_, _| !matches!(scope, Scope::StoppedVault(_)));
                if !reader.found.contains_key(&group.id) {
                    let copies = reader.allowed_copies(&view, group).await?;
                    reader
                        .retrieve(Some(group.shard), &copies, &partitions)
                        .await?;
                }
            }

            Ok(reader.finish())
        })
    }

    /// Records in the targets that the groups of `retrieval` were restored, so that their leaders
    /// can report it.
    ///
    /// # Errors
    /// Fails if a target refuses the record.
    pub fn record_rehearsal<'a>(
        &'a self,
        retrieval: &'a Retrieval,
    ) -> LocalBoxFuture<'a, anyhow::Result<()>> {
        Box::pin(async move {
            let catalog = Catalog::open(&self.sections, &self.key, self.until)?;
            let now = clock::now().seconds();
            for (end, location) in &retrieval.ends {
                let rehearsal = Rehearsal {
                    passed: now,
                    stored: now,
                    cluster: end.cluster,
                    shard: end.shard,
                };
                let name = rehearsal.text(catalog.key(*location).writer());
                catalog.target(*location).put(&name, Bytes::new()).await?;
            }
            Ok(())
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

/// The result of following a route to its end.
struct ReplayedRoute {
    /// The verified snapshot file.
    path: PathBuf,
    header: SnapshotHeader,
    /// The number of records that the leader stated in the route's last object.
    leaders_count: u64,
}

struct Reader<'a> {
    catalog: Catalog<'a>,
    work: &'a Path,
    /// The latest time at which a route may end.
    latest: u64,
    /// The time of the newest object that may be used.
    newest: u64,
    /// Whether another region may have written the directory.
    has_foreign_directory: bool,
    /// The groups that have a snapshot file.
    found: BTreeMap<GroupId, (PathBuf, SnapshotHeader)>,
    result: Retrieval,
}

impl<'a> Reader<'a> {
    async fn open(source: &'a Source, work: &'a Path) -> anyhow::Result<Self> {
        let now = clock::now().seconds();
        let mut catalog = Catalog::open(&source.sections, &source.key, source.until)?;
        let faults = catalog.survey(now).await?;
        Ok(Self {
            catalog,
            work,
            latest: source
                .until
                .map_or(now + MAX_LEAD_SECONDS, Timestamp::seconds),
            newest: 0,
            has_foreign_directory: false,
            found: BTreeMap::new(),
            result: Retrieval {
                faults,
                ..Retrieval::default()
            },
        })
    }

    /// Returns the directory with only the groups in `scope`, and lists their objects. Retrieves
    /// the directory if that is in scope.
    async fn choose_groups(
        &mut self,
        cluster: Option<ClusterId>,
        scope: Scope<'_>,
    ) -> anyhow::Result<ClusterView> {
        let whole = match scope {
            Scope::StoppedVault(config) => {
                let view = lacking_groups(config)?;
                self.list_directory(view.cluster).await?;
                view
            }
            Scope::NewVault(_, nodes) => {
                let mut rows = verify(&self.directory(cluster).await?)?.directory_rows()?;
                relocate(&mut rows, nodes.to_vec(), &[])?
            }
            Scope::Region(_) => {
                let snapshot = verify(&self.directory(cluster).await?)?;
                snapshot.directory.context("the directory is empty")?
            }
        };

        let mut view = whole.clone();
        view.groups.retain(|group| match scope {
            Scope::StoppedVault(_) => true,
            Scope::NewVault(node, _) => whole.groups.iter().any(|other| {
                other.shard.jurisdiction == group.shard.jurisdiction && other.voters.contains(&node)
            }),
            Scope::Region(region) => whole.may_hold(group.shard.jurisdiction, region),
        });

        for group in &view.groups {
            self.catalog.list(view.cluster, Some(group.shard)).await?;
        }

        self.catalog.check_key_and_time()?;
        if self.has_foreign_directory {
            for shard in self.catalog.omitted_groups(&whole).await? {
                self.result.faults.push(format!(
                    "{} has a current backup in this region, but the directory's backup does not \
                     place it here, and may be forged",
                    subject(Some(shard))
                ));
            }
        }

        if let Scope::Region(region) = scope {
            let is_here = |node: &NodeId| view.node(*node).is_some_and(|n| n.region == *region);
            let belongs = |group: &&GroupEntry| {
                group.voters.iter().any(is_here)
                    || !self
                        .catalog
                        .select(|name, _| name.group == group.id)
                        .is_empty()
            };
            view.groups = view.groups.iter().filter(belongs).cloned().collect();
        }

        Ok(view)
    }

    async fn list_directory(&mut self, cluster: ClusterId) -> anyhow::Result<Copies> {
        self.catalog.list(cluster, None).await?;
        let copies = self.catalog.select(|name, _| {
            (name.cluster, name.group, name.shard) == (cluster, GroupId::DIRECTORY, None)
        });
        self.newest = self.newest.max(newest_time(&copies));
        Ok(copies)
    }

    async fn directory(&mut self, cluster: Option<ClusterId>) -> anyhow::Result<PathBuf> {
        let group = GroupId::DIRECTORY;
        let given = self.found.get(&group).map(|(_, header)| header.cluster);
        let cluster = match cluster.or(given) {
            Some(cluster) => cluster,
            None => self.catalog.only_cluster().await?,
        };

        let copies = self.list_directory(cluster).await?;
        if given.is_none() {
            self.catalog.check_key_and_time()?;
            self.has_foreign_directory = copies
                .values()
                .flatten()
                .any(|at| !self.catalog.is_own(*at));
            self.retrieve(None, &copies, &BTreeMap::new()).await?;
        }

        let (path, _) = self.found.get(&group).with_context(|| {
            format!(
                "{}; if its leader was in another region, add that region's target with \
                 --also-from",
                self.result.faults.join("; ")
            )
        })?;
        Ok(path.clone())
    }

    /// Returns a group's objects in the regions that may hold it.
    async fn allowed_copies(
        &mut self,
        view: &ClusterView,
        group: &GroupEntry,
    ) -> anyhow::Result<Copies> {
        let jurisdiction = group.shard.jurisdiction;
        let shard = Some(group.shard);
        let regions = self
            .catalog
            .regions_of(view, jurisdiction, !self.has_foreign_directory)
            .await?;
        let [allowed, forbidden] = [true, false].map(|is_allowed| {
            self.catalog.select(|name, region| {
                (name.cluster, name.group, name.shard) == (view.cluster, group.id, shard)
                    && regions.contains(region) == is_allowed
            })
        });

        // Older objects are left over from before the jurisdiction moved.
        if newest_time(&forbidden) > newest_time(&allowed)
            && let Some(location) = forbidden.values().flatten().next_back()
        {
            self.result.faults.push(format!(
                "{}: a newer backup from the region {} is ignored, because that region may not hold {jurisdiction}",
                subject(shard),
                self.catalog.region(*location)
            ));
        }

        self.newest = self.newest.max(newest_time(&allowed));
        Ok(allowed)
    }

    /// Returns the result, with a line for each group that ends early or comes from another region.
    fn finish(mut self) -> Retrieval {
        let Retrieval {
            faults,
            notes,
            ends,
            ..
        } = &mut self.result;
        for (end, location) in ends.iter() {
            let subject = subject(end.shard);
            if self.newest.saturating_sub(end.time) > MAX_BEHIND_SECONDS {
                faults.push(format!(
                    "{subject}: its backup ends at {}, but others reach {}",
                    Timestamp::from_seconds(end.time),
                    Timestamp::from_seconds(self.newest)
                ));
            }

            if end.shard.is_some() && !self.catalog.is_own(*location) {
                let region = self.catalog.region(*location);
                notes.push(format!(
                    "{subject}: its backup comes from the region {region}"
                ));
            }
        }

        self.result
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

    /// Writes the newest state of a group that its sound objects give.
    async fn retrieve(
        &mut self,
        shard: Option<ShardId>,
        copies: &Copies,
        partitions: &BTreeMap<u16, u64>,
    ) -> anyhow::Result<()> {
        let subject = subject(shard);
        let mut objects: Vec<_> = copies.keys().copied().collect();

        // A route has only names from `copies`, each of which has a location.
        let location = |name: ObjectName| copies[&name][0];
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
            let outcome = self.follow(&route, copies, &scratch, partitions).await;
            std::fs::remove_dir_all(&scratch)?;

            let text = |name: ObjectName| name.text(self.catalog.key(location(name)).writer());
            let Retrieval { faults, notes, .. } = &mut self.result;
            match outcome.with_context(|| subject.clone())? {
                Ok(ReplayedRoute {
                    path,
                    header,
                    leaders_count,
                }) => {
                    if leaders_count != header.records {
                        notes.push(format!(
                            "{subject}: its backup gives {} records, but its leader had counted {leaders_count}",
                            header.records
                        ));
                    }

                    self.result.ends.push((route.end(), location(route.end())));
                    self.result.files.push(path.clone());
                    self.found.insert(route.base.group, (path, header));
                    return Ok(());
                }
                Err(Obstacle::Damaged(name)) => {
                    faults.push(format!("{} is damaged", text(name)));
                    objects.retain(|object| *object != name);
                }
                Err(Obstacle::Differs(index)) => {
                    faults.push(format!(
                        "{subject}: the replay of {} differs from the leader's state",
                        text(route.base)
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

    /// Replays a route in the folder `scratch`, and writes the result to a verified snapshot file.
    async fn follow(
        &self,
        route: &Route,
        copies: &Copies,
        scratch: &Path,
        partitions: &BTreeMap<u16, u64>,
    ) -> anyhow::Result<Result<ReplayedRoute, Obstacle>> {
        let path = scratch.join("base");
        let fetched = self
            .catalog
            .fetch(route.base, copies, || File::create(&path))
            .await?;
        if fetched.is_none() {
            return Ok(Err(Obstacle::Damaged(route.base)));
        }

        // The vault has verified these very bytes, so a failure here is one of this machine.
        let base = verify(&path)?;
        if !route.base.is_of_group(&base.header) {
            return Ok(Err(Obstacle::Damaged(route.base)));
        }

        let kind = route
            .base
            .shard
            .map_or(GroupKind::Directory, GroupKind::Shard);
        let replay = Replay::create(scratch.to_owned(), &kind)?;
        replay.load(&base.file.snapshot()?)?;
        std::fs::remove_file(&path)?;

        let mut header = base.header;
        let mut records = header.records;
        for name in &route.increments {
            let Some(increment) = self.catalog.fetch_increment(*name, copies).await? else {
                return Ok(Err(Obstacle::Damaged(*name)));
            };
            replay.apply(&increment.entries)?;
            header = increment.header;

            let view = replay.view();
            let position = SnapshotPosition::of(&view)?;
            let facts = read_facts(&view, header.shard(), 0)?;
            if (position.term, position.index, position.log_time)
                != (header.term, header.index, header.log_time)
                || (facts.leaves, facts.root) != (header.leaves, header.root)
            {
                return Ok(Err(Obstacle::Differs(name.index)));
            }
            records = facts.records;

            let is_ahead = |(partition, size): (&u16, &u64)| {
                partitions.get(partition).is_some_and(|has| has < size)
            };
            if !partitions.is_empty() && query::partition_sizes(&view)?.iter().any(is_ahead) {
                return Ok(Err(Obstacle::AheadOfPartitions(name.index)));
            }
        }

        // A counter that differs is no reason to lose intact commands, so it only gets a note.
        let leaders_count = std::mem::replace(&mut header.records, records);
        let saved = replay.save()?;
        let (path, _) = write_file(self.work, saved, &header)?;
        Ok(Ok(ReplayedRoute {
            path,
            header,
            leaders_count,
        }))
    }
}

fn newest_time(copies: &Copies) -> u64 {
    copies.keys().next_back().map_or(0, |name| name.time)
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

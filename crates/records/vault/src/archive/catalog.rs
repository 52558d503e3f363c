//! The objects that a restore may use: it lists the groups that it needs, and takes each only from
//! the regions that may hold it.
//!
//! # Security
//! An object belongs to the region of the target in which it is found, and counts only with that
//! region's key or the key for any region. Every region can write the directory's backup, so a
//! directory from another region must not allow more than a jurisdiction's own backup does.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::ops::Range;

use anyhow::{Context, bail, ensure};
use bailiwick_service::backup_key::BackupKey;
use bailiwick_service::config::BackupSection;
use bailiwick_topology::ClusterView;
use bailiwick_types::{ClusterId, Jurisdiction, Region, ShardId, Timestamp};

use super::increment::Increment;
use super::name::{ObjectName, StoredFile, folder_of};
use super::objects::download;
use super::target::Target;
use super::{DAY_SECONDS, MAX_BEHIND_SECONDS, MAX_LEAD_SECONDS};
use crate::backup::SnapshotHeader;

/// The time that a bucket's lifecycle rule may take to delete an expired object.
const LIFECYCLE_DELAY_DAYS: u64 = 2;

/// Where a copy of an object is, and which key it has.
#[derive(Clone, Copy, Debug)]
pub(super) struct Location {
    place: usize,
    has_region_key: bool,
}

/// Objects, each with the locations of its copies.
pub(super) type Copies = BTreeMap<ObjectName, Vec<Location>>;

/// A region's target.
struct Place<'a> {
    section: &'a BackupSection,
    region: &'a Region,
    target: Target,
    region_key: BackupKey,
}

/// The targets of a restore, and the objects that have been listed in them.
pub(super) struct Catalog<'a> {
    key: &'a BackupKey,
    until: Option<Timestamp>,
    /// The first place is in the region that is being restored.
    places: Vec<Place<'a>>,
    clusters: BTreeSet<ClusterId>,
    /// The groups that have files in any target.
    shards: BTreeSet<(ClusterId, ShardId)>,
    listed: BTreeSet<(usize, ClusterId, Option<ShardId>)>,
    objects: Copies,
    /// Whether a listed file was made with another key.
    has_foreign: bool,
    /// Whether a listed object is dated after `until`.
    has_later: bool,
}

impl<'a> Catalog<'a> {
    /// Prepares the targets without contacting them.
    pub(super) fn open(
        sections: &'a [BackupSection],
        key: &'a BackupKey,
        until: Option<Timestamp>,
    ) -> anyhow::Result<Self> {
        let mut places = Vec::new();
        for section in sections {
            let region = section
                .region
                .as_ref()
                .context("backup.region is missing")?;
            places.push(Place {
                section,
                region,
                target: Target::open(section)?,
                region_key: key.for_region(region),
            });
        }

        Ok(Self {
            key,
            until,
            places,
            clusters: BTreeSet::new(),
            shards: BTreeSet::new(),
            listed: BTreeSet::new(),
            objects: Copies::new(),
            has_foreign: false,
            has_later: false,
        })
    }

    /// Finds the clusters in the targets. Returns a line for each fault of a target's expiry.
    pub(super) async fn survey(&mut self, now: u64) -> anyhow::Result<Vec<String>> {
        let mut faults = Vec::new();
        for Place {
            section, target, ..
        } in &self.places
        {
            let listed = target.survey().await?;
            let files: Vec<_> = listed
                .iter()
                .filter_map(|text| StoredFile::parse(text))
                .collect();
            self.clusters.extend(files.iter().map(|file| file.cluster));
            self.shards.extend(
                files
                    .iter()
                    .filter_map(|file| Some((file.cluster, file.shard?))),
            );

            let ahead = files
                .iter()
                .filter(|file| file.time > now + MAX_LEAD_SECONDS)
                .count();
            if ahead > 0 && section.folder.is_some() {
                faults.push(format!(
                    "{ahead} files are dated in the future, and so expire too late; delete them \
                     once the vaults have written a new base"
                ));
            }

            let days = u64::from(section.keep_days) + LIFECYCLE_DELAY_DAYS;
            let oldest = now.saturating_sub(days * DAY_SECONDS);
            let outlived = files.iter().filter(|file| file.time < oldest).count();
            if outlived > 0 {
                faults.push(format!(
                    "at least {outlived} objects have outlived keep_days; delete them, and check a \
                     bucket's lifecycle rule"
                ));
            }
        }

        ensure!(!self.clusters.is_empty(), "the target has no backup");
        Ok(faults)
    }

    /// Returns the targets' only cluster, or the only one whose directory this key reads.
    pub(super) async fn only_cluster(&mut self) -> anyhow::Result<ClusterId> {
        for cluster in self.clusters.clone() {
            self.list(cluster, None).await?;
        }

        self.check_key_and_time()?;
        let readable: BTreeSet<_> = self.objects.keys().map(|name| name.cluster).collect();
        let clusters = if readable.is_empty() {
            &self.clusters
        } else {
            &readable
        };

        let names: Vec<_> = clusters.iter().map(ToString::to_string).collect();
        match clusters.first() {
            Some(cluster) if clusters.len() == 1 => Ok(*cluster),
            _ => bail!(
                "the target has backups of several clusters; give --cluster with one of {}",
                names.join(", ")
            ),
        }
    }

    /// Lists a group's bases and increments, unless that has been done.
    pub(super) async fn list(
        &mut self,
        cluster: ClusterId,
        shard: Option<ShardId>,
    ) -> anyhow::Result<()> {
        self.list_in(0..self.places.len(), cluster, shard).await
    }

    async fn list_in(
        &mut self,
        places: Range<usize>,
        cluster: ClusterId,
        shard: Option<ShardId>,
    ) -> anyhow::Result<()> {
        for place in places {
            if !self.listed.insert((place, cluster, shard)) {
                continue;
            }

            let listed = self.places[place]
                .target
                .list(&folder_of(cluster, shard))
                .await?;
            for text in listed
                .iter()
                .filter(|text| text.ends_with(".base") || text.ends_with(".increment"))
            {
                let found = [true, false].into_iter().find_map(|has_region_key| {
                    let location = Location {
                        place,
                        has_region_key,
                    };

                    Some((
                        ObjectName::parse(text, self.key(location).writer())?,
                        location,
                    ))
                });

                match found {
                    None => self.has_foreign = true,
                    Some((name, _))
                        if self.until.is_some_and(|until| name.time > until.seconds()) =>
                    {
                        self.has_later = true;
                    }
                    Some((name, location)) => self.objects.entry(name).or_default().push(location),
                }
            }
        }

        Ok(())
    }

    /// Fails if all listed objects were left out because of their key or their time.
    pub(super) fn check_key_and_time(&self) -> anyhow::Result<()> {
        if !self.objects.is_empty() {
            return Ok(());
        }
        if let Some(until) = self.until.filter(|_| self.has_later) {
            bail!("the backup begins after {until}");
        }
        ensure!(
            !self.has_foreign,
            "the target's backups were made with another key, or for another region"
        );
        Ok(())
    }

    /// Returns the listed objects that `is_wanted` accepts with the region of a copy.
    pub(super) fn select(&self, is_wanted: impl Fn(&ObjectName, &Region) -> bool) -> Copies {
        let mut copies = Copies::new();
        for (name, locations) in &self.objects {
            for location in locations
                .iter()
                .filter(|at| is_wanted(name, self.region(**at)))
            {
                copies.entry(*name).or_default().push(*location);
            }
        }
        copies
    }

    /// Returns whether a location is in the region that is being restored.
    pub(super) fn is_own(&self, location: Location) -> bool {
        self.places
            .first()
            .is_some_and(|own| own.region == self.region(location))
    }

    /// Returns the groups that the restored region was backing up to the end, although `view` lacks
    /// them or does not allow them there. The other groups must be listed.
    pub(super) async fn omitted_groups(
        &mut self,
        view: &ClusterView,
    ) -> anyhow::Result<BTreeSet<ShardId>> {
        let Some(own) = self.places.first().map(|own| own.region) else {
            return Ok(BTreeSet::new());
        };

        let is_omitted = |shard: &ShardId| {
            !view.may_hold(shard.jurisdiction, own)
                || view.groups.iter().all(|group| group.shard != *shard)
        };
        for (cluster, shard) in self.shards.clone() {
            if cluster == view.cluster && is_omitted(&shard) {
                self.list_in(0..1, cluster, Some(shard)).await?;
            }
        }

        // With the key for any region, a shared target would make every group look like this
        // region's.
        let is_shared = self
            .objects
            .values()
            .any(|locations| locations.iter().filter(|at| !at.has_region_key).count() > 1);
        let objects =
            self.select(|name, region| name.cluster == view.cluster && region == own && !is_shared);
        let newest = objects.keys().next_back().map_or(0, |name| name.time);

        Ok(objects
            .keys()
            .filter(|name| newest - name.time <= MAX_BEHIND_SECONDS)
            .filter_map(|name| name.shard)
            .filter(is_omitted)
            .collect())
    }

    /// Returns the regions from which a jurisdiction may be restored. Its groups must be listed.
    ///
    /// # Errors
    /// Fails if a directory that is not `trusted` allows a region that the jurisdiction's own
    /// backup does not.
    pub(super) async fn regions_of(
        &self,
        view: &ClusterView,
        jurisdiction: Jurisdiction,
        trusted: bool,
    ) -> anyhow::Result<BTreeSet<Region>> {
        let mut regions: BTreeSet<Region> = self
            .places
            .iter()
            .map(|place| place.region.clone())
            .collect();
        regions.retain(|region| view.may_hold(jurisdiction, region));
        if trusted {
            return Ok(regions);
        }
        let Some(vouched) = self.vouched_regions(view.cluster, jurisdiction).await? else {
            return Ok(regions);
        };

        let entry = view.jurisdiction(jurisdiction);
        let mut allowed = entry.into_iter().flat_map(|entry| &entry.allowed_regions);
        if let Some(added) = allowed.find(|region| !vouched.contains(*region)) {
            bail!(
                "the directory's backup allows {jurisdiction} in the region {added}, but \
                 {jurisdiction}'s own backup does not, so the directory's may be forged; choose an \
                 earlier time with --until, or give a snapshot file of the directory if {added} was \
                 really added"
            );
        }

        Ok(&regions & &vouched)
    }

    /// Returns the region that is being restored, and those that it allows for a jurisdiction,
    /// directly or through one another. Returns `None` if that region has no backup of the
    /// jurisdiction.
    async fn vouched_regions(
        &self,
        cluster: ClusterId,
        jurisdiction: Jurisdiction,
    ) -> anyhow::Result<Option<BTreeSet<Region>>> {
        let mut vouched: BTreeSet<Region> = self
            .places
            .iter()
            .take(1)
            .map(|own| own.region.clone())
            .collect();
        loop {
            let increments = self.select(|name, region| {
                (name.cluster, name.shard.map(|shard| shard.jurisdiction))
                    == (cluster, Some(jurisdiction))
                    && name.after.is_some()
                    && vouched.contains(region)
            });
            let Some(header) = self.newest_header(&increments).await? else {
                return Ok(None);
            };

            let before = vouched.len();
            vouched.extend(header.allowed_regions);
            if vouched.len() == before {
                return Ok(Some(vouched));
            }
        }
    }

    async fn newest_header(&self, increments: &Copies) -> anyhow::Result<Option<SnapshotHeader>> {
        for name in increments.keys().rev() {
            if let Some(increment) = self.fetch_increment(*name, increments).await? {
                return Ok(Some(increment.header));
            }
        }
        Ok(None)
    }

    /// Decrypts the first sound copy of an object, into an output from `create`.
    pub(super) async fn fetch<W: Write>(
        &self,
        name: ObjectName,
        copies: &Copies,
        create: impl Fn() -> io::Result<W>,
    ) -> anyhow::Result<Option<W>> {
        for location in copies.get(&name).into_iter().flatten() {
            let mut output = create()?;
            if download(
                self.target(*location),
                self.key(*location),
                name,
                &mut output,
            )
            .await?
            {
                return Ok(Some(output));
            }
        }
        Ok(None)
    }

    /// Returns an increment, or `None` if it is damaged or belongs to another group than its name
    /// says.
    pub(super) async fn fetch_increment(
        &self,
        name: ObjectName,
        copies: &Copies,
    ) -> anyhow::Result<Option<Increment>> {
        let bytes = self.fetch(name, copies, || Ok(Vec::new())).await?;
        Ok(bytes
            .and_then(|bytes| Increment::decode(bytes.into()))
            .filter(|increment| name.is_of_group(&increment.header)))
    }

    pub(super) fn region(&self, location: Location) -> &Region {
        self.places[location.place].region
    }

    pub(super) fn target(&self, location: Location) -> &Target {
        &self.places[location.place].target
    }

    pub(super) fn key(&self, location: Location) -> &BackupKey {
        if location.has_region_key {
            &self.places[location.place].region_key
        } else {
            self.key
        }
    }
}

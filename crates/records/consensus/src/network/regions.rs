//! Keeps each group's data within the regions that the group itself names. The directory says which
//! nodes there are and where, so a replica goes by their certificates instead.
//!
//! The list comes from the replica's own rows. A copy in the group's folder also protects a replica
//! that is damaged or not open. A new member has no rows yet, so its leader gives it the list
//! before any entry.
//!
//! A list gains only regions within the node's [`Ceiling`], which also limits a group without a
//! list. A lower ceiling takes no region from a list, because that could cut a group off from its
//! majority.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::RwLock;

use bailiwick_locks::{read_lock, write_lock};
use bailiwick_storage::Disk;
use bailiwick_transport::Refusal;
use bailiwick_types::{GroupId, Jurisdiction, NodeId, Region};
use serde::{Deserialize, Serialize};

use crate::error::{AdministerError, HostError};
use crate::group::{GroupKind, GroupSpec, group_directory};
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::network::ceiling::{Ceiling, load_jurisdiction, save_jurisdiction};
use crate::network::wire::{refusal, refuse};
use crate::raft::{decode, encode};
use crate::repair::member_calls::MemberCall;
use crate::storage::group_machine::run_blocking;

/// The name of the file with a group's regions: a `RegionList`, followed by its CRC-32C.
pub const REGIONS_FILE: &str = "regions";
/// The number of bytes of that file that are read. A list of 128 regions has less than 10 kB.
const FILE_BYTES: u64 = 64 << 10;

/// The regions whose vaults may have a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RegionList {
    /// A number that grows with each change, so that a member which replays the log keeps the
    /// newest list.
    revision: u32,
    regions: Vec<Region>,
}

#[derive(Default)]
struct Known {
    list: Option<RegionList>,
    is_unsaved: bool,
    /// The last entry that the replica had applied when its rows were read.
    read_at: Option<u64>,
    jurisdiction: Option<Jurisdiction>,
    /// The regions whose refusal has been logged.
    refused: BTreeSet<Region>,
}

/// What this node knows about the regions of its groups.
#[derive(Default)]
pub(crate) struct GroupRegions {
    groups: RwLock<BTreeMap<GroupId, Known>>,
    /// If both locks are needed, this one is taken second.
    ceiling: RwLock<Option<Ceiling>>,
}

impl GroupRegions {
    /// Returns whether a vault in this region may have the group.
    pub(crate) fn admits(&self, id: GroupId, region: &Region) -> bool {
        let groups = read_lock(&self.groups);
        let known = groups.get(&id);
        match known.and_then(|known| known.list.as_ref()) {
            Some(list) => list.regions.contains(region),
            None if id == GroupId::DIRECTORY => true,
            None => self.may_gain(known.and_then(|known| known.jurisdiction), region),
        }
    }

    fn may_gain(&self, code: Option<Jurisdiction>, region: &Region) -> bool {
        read_lock(&self.ceiling)
            .as_ref()
            .is_none_or(|ceiling| ceiling.regions(code).any(|allowed| allowed == region))
    }

    /// Replaces a group's list, but adds no region above the ceiling.
    fn replace_list(&self, known: &mut Known, mut list: RegionList) {
        list.regions.retain(|region| {
            self.may_gain(known.jurisdiction, region)
                || known.list.iter().any(|own| own.regions.contains(region))
        });
        known.is_unsaved |= known.list.as_ref() != Some(&list);
        known.list = Some(list);
    }

    /// Forgets a group that this node has deleted.
    pub(crate) fn forget(&self, id: GroupId) {
        write_lock(&self.groups).remove(&id);
    }

    fn list(&self, id: GroupId) -> Option<RegionList> {
        read_lock(&self.groups).get(&id)?.list.clone()
    }

    fn update<T>(&self, id: GroupId, change: impl FnOnce(&mut Known) -> T) -> T {
        change(write_lock(&self.groups).entry(id).or_default())
    }
}

impl Host {
    /// Sets the regions that each jurisdiction's groups may gain, besides this node's own. Call it
    /// before any group is opened, and again when the regions change.
    pub fn set_ceiling(&self, roster: BTreeMap<Jurisdiction, Vec<Region>>) {
        let regions = self.links().regions();
        let own = self.options().tls.identity().region;
        *write_lock(&regions.ceiling) = Some(Ceiling { roster, own });
        // The rows may name a region that the earlier ceiling kept out.
        for known in write_lock(&regions.groups).values_mut() {
            known.read_at = None;
        }
    }

    /// Returns the regions that a jurisdiction's groups may gain, or `None` if this node has no
    /// ceiling.
    pub fn ceiling(&self, code: Jurisdiction) -> Option<Vec<Region>> {
        let ceiling = read_lock(&self.links().regions().ceiling);
        Some(ceiling.as_ref()?.regions(Some(code)).cloned().collect())
    }

    /// Notes the jurisdiction of a group that is about to open. Fails if its folder names another.
    pub(crate) async fn check_jurisdiction(&self, spec: &GroupSpec) -> Result<(), HostError> {
        let GroupKind::Shard(shard) = spec.kind else {
            return Ok(());
        };

        let disk = self.options().disk.clone();
        let id = spec.id;
        let code = shard.jurisdiction;
        let saved = run_blocking(move || load_jurisdiction(&*disk, id)).await;
        if let Some(saved) = saved
            .map_err(HostError::storage)?
            .filter(|saved| *saved != code)
        {
            tracing::error!(group = %id, %saved, named = %code, "the directory has changed a group's jurisdiction");
            return Err(HostError::Placement(id));
        }

        self.links()
            .regions()
            .update(id, |known| known.jurisdiction = Some(code));
        Ok(())
    }

    /// Saves the jurisdiction of a group that has started but takes no messages yet, or stops the
    /// group. This cannot precede the start, which recognises a former member by its empty folder.
    pub(crate) async fn bind_jurisdiction(&self, group: &HostedGroup) -> Result<(), HostError> {
        let code = match group.kind {
            GroupKind::Shard(shard) if self.ceiling(shard.jurisdiction).is_some() => {
                shard.jurisdiction
            }
            _ => return Ok(()),
        };
        let disk = self.options().disk.clone();
        let id = group.id;
        let saved = run_blocking(move || save_jurisdiction(&*disk, id, code)).await;
        if saved.is_err() {
            let _ = group.raft.shutdown().await;
        }
        saved.map_err(HostError::storage)
    }

    /// Returns the regions whose vaults may have a group, or `None` if the group has no list yet.
    pub fn regions(&self, id: GroupId) -> Option<Vec<Region>> {
        Some(self.links().regions().list(id)?.regions)
    }

    /// Returns whether a vault in this region may have a group, as far as this node knows.
    pub fn admits(&self, id: GroupId, region: &Region) -> bool {
        self.links().regions().admits(id, region)
    }

    /// Refuses a caller whose certificate names none of the group's regions.
    pub(crate) fn check_region(&self, from: NodeId, id: GroupId) -> Result<(), Refusal> {
        let regions = self.links().regions();
        let is_admitted = match self.links().region_of(from) {
            Some(region) if regions.admits(id, &region) => true,
            Some(region) => {
                if regions.update(id, |known| known.refused.insert(region.clone())) {
                    tracing::warn!(group = %id, %from, %region, "refusing a vault outside the group's regions");
                }
                false
            }
            None => {
                id == GroupId::DIRECTORY
                    || (regions.list(id).is_none() && read_lock(&regions.ceiling).is_none())
            }
        };

        if is_admitted {
            return Ok(());
        }

        let reason = format!("node {from} is outside the group's regions");
        Err(refuse(refusal::MEMBER, reason))
    }

    /// Gives a future member the group's list. Fails unless that node will keep to it.
    pub(crate) async fn introduce(
        &self,
        group: &HostedGroup,
        node: NodeId,
    ) -> Result<(), AdministerError> {
        if let GroupKind::Shard(shard) = group.kind
            && let Some(region) = self.links().region_of(node)
            && !self
                .links()
                .regions()
                .may_gain(Some(shard.jurisdiction), &region)
        {
            let reason = format!("the roster does not allow {shard} in the region {region}");
            return Err(AdministerError::Refused(reason));
        }

        self.refresh_regions(group).await;
        let Some(list) = self.links().regions().list(group.id) else {
            return Ok(());
        };

        let patience = self.timings().election_max;
        let asked = MemberCall::Regions(list).send(self.links(), node, group.target(), patience);
        let reason = match asked.await {
            Ok(true) => return Ok(()),
            Ok(false) => "its replica has been open to another region".to_owned(),
            Err(error) => error.to_string(),
        };
        Err(AdministerError::Refused(format!(
            "node {node} has not accepted the group's regions: {reason}"
        )))
    }

    /// Takes the leader's list if this replica is empty, and returns whether the replica keeps to
    /// that list. A vault from another region may have filled it with rows that allow more.
    pub(crate) async fn accept_regions(&self, group: &HostedGroup, offered: RegionList) -> bool {
        let regions = self.links().regions();
        let is_empty = group.id != GroupId::DIRECTORY && !group.machine.has_applied();
        let keeps_to_it = regions.update(group.id, |known| {
            if is_empty && known.list.is_none() {
                regions.replace_list(known, offered.clone());
            }
            let mut own = known.list.iter().flat_map(|list| &list.regions);
            own.all(|region| offered.regions.contains(region))
        });
        self.save_regions(group.id).await;
        keeps_to_it
    }

    /// Takes the list from a replica's rows, unless a newer one is known. Another vault has given
    /// an empty replica that newer list, so it counts only until the replica has caught up.
    pub(crate) async fn refresh_regions(&self, group: &HostedGroup) {
        let regions = self.links().regions();
        let machine = &group.machine;
        let applied = Some(machine.applied_index());

        // A replica that replays an old membership of its own may not admit the present leader yet.
        let leaders_region = group
            .leader()
            .filter(|_| machine.has_applied_voter(self.node()))
            .and_then(|leader| {
                if leader == self.node() {
                    self.options().tls.identity().region
                } else {
                    self.links().region_of(leader)
                }
            });

        let is_read = read_lock(&regions.groups)
            .get(&group.id)
            .is_some_and(|known| known.read_at == applied);
        if !is_read
            && machine.serves()
            && let Ok(stored) = machine.state_machine().regions(&machine.view())
        {
            regions.update(group.id, |known| {
                let Some((revision, named)) = stored else {
                    known.read_at = applied;
                    return;
                };

                let has_caught_up = leaders_region.is_some_and(|region| named.contains(&region));
                let is_newer = |own: &RegionList| own.revision > revision;
                if has_caught_up || !known.list.as_ref().is_some_and(is_newer) {
                    regions.replace_list(
                        known,
                        RegionList {
                            revision,
                            regions: named,
                        },
                    );
                    known.read_at = applied;
                }
            });
        }

        self.save_regions(group.id).await;
    }

    async fn save_regions(&self, id: GroupId) {
        let regions = self.links().regions();
        let unsaved = read_lock(&regions.groups)
            .get(&id)
            .filter(|known| known.is_unsaved)
            .and_then(|known| known.list.clone());
        let Some(list) = unsaved else { return };
        let disk = self.options().disk.clone();
        let saved = list.clone();
        match run_blocking(move || save(&*disk, id, &saved)).await {
            Ok(()) => regions.update(id, |known| known.is_unsaved = known.list != Some(list)),
            Err(error) => tracing::debug!(group = %id, %error, "the regions are not saved yet"),
        }
    }

    /// Reads the lists of all groups on the disk. Blocks the thread.
    pub(crate) fn load_regions(&self) {
        for id in self.stored_groups().unwrap_or_default() {
            match load(&*self.options().disk, id) {
                Ok(list) => self.links().regions().update(id, |known| known.list = list),
                Err(error) => {
                    tracing::warn!(group = %id, %error, "cannot read a group's file of regions; its rows will replace it")
                }
            }
        }
    }
}

fn path(id: GroupId) -> String {
    format!("{}/{REGIONS_FILE}", group_directory(id))
}

fn save(disk: &dyn Disk, id: GroupId, list: &RegionList) -> io::Result<()> {
    let bytes = encode(list)?;
    let checksum = crc32c::crc32c(&bytes).to_be_bytes();
    let file = disk.create(&path(id))?;
    file.write_pieces_at(0, &[&bytes[..], &checksum[..]])?;
    file.sync_data()?;
    disk.sync_directory(&group_directory(id))
}

fn load(disk: &dyn Disk, id: GroupId) -> io::Result<Option<RegionList>> {
    if !disk.exists(&path(id))? {
        return Ok(None);
    }
    let file = disk.open(&path(id))?;
    let mut bytes = vec![0; file.length()?.min(FILE_BYTES) as usize];
    file.read_at(0, &mut bytes)?;
    match bytes.split_last_chunk::<4>() {
        Some((list, checksum)) if crc32c::crc32c(list).to_be_bytes() == *checksum => {
            decode(list).map(Some)
        }
        _ => Err(io::Error::other("its checksum is wrong")),
    }
}

//! Keeps each group's data within the regions that the group itself names. The directory says which
//! nodes there are and where, so a replica goes by their certificates instead.
//!
//! The list comes from the replica's own rows. A copy in the group's folder also protects a replica that
//! is damaged or not open. A new member has no rows yet, so its leader gives it the list before any entry.
//! A group without a list is not limited.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::RwLock;

use bailiwick_storage::Disk;
use bailiwick_transport::Refusal;
use bailiwick_types::{GroupId, NodeId, Region};
use serde::{Deserialize, Serialize};

use crate::error::AdministerError;
use crate::group::group_directory;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::locks::{read, write};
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
    /// A number that grows with each change, so that a member which replays the log keeps the newest list.
    revision: u32,
    regions: Vec<Region>,
}

#[derive(Default)]
struct Known {
    list: Option<RegionList>,
    is_unsaved: bool,
    /// The last entry that the replica had applied when its rows were read.
    read_at: Option<u64>,
    /// The regions from which the replica took messages while it had no list.
    sources: BTreeSet<Region>,
    /// The regions whose refusal has been logged.
    refused: BTreeSet<Region>,
}

/// What this node knows about the regions of its groups.
#[derive(Default)]
pub(crate) struct GroupRegions(RwLock<BTreeMap<GroupId, Known>>);

impl GroupRegions {
    /// Returns whether a vault in this region may have the group.
    pub(crate) fn admits(&self, id: GroupId, region: &Region) -> bool {
        let groups = read(&self.0);
        let list = groups.get(&id).and_then(|known| known.list.as_ref());
        list.is_none_or(|list| list.regions.contains(region))
    }

    /// Forgets a group that this node has deleted.
    pub(crate) fn forget(&self, id: GroupId) {
        write(&self.0).remove(&id);
    }

    fn list(&self, id: GroupId) -> Option<RegionList> {
        read(&self.0).get(&id)?.list.clone()
    }

    fn update<T>(&self, id: GroupId, change: impl FnOnce(&mut Known) -> T) -> T {
        change(write(&self.0).entry(id).or_default())
    }
}

impl Host {
    /// Returns the regions whose vaults may have a group, or `None` if this node knows of no limit.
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
            None => regions.list(id).is_none(),
        };
        if is_admitted {
            return Ok(());
        }
        let reason = format!("node {from} is outside the group's regions");
        Err(refuse(refusal::MEMBER, reason))
    }

    /// Remembers the region of a caller that may write to a replica which has no list yet.
    pub(crate) fn note_source(&self, from: NodeId, id: GroupId) {
        let regions = self.links().regions();
        let has_list = read(&regions.0)
            .get(&id)
            .is_some_and(|known| known.list.is_some());
        if !has_list && let Some(region) = self.links().region_of(from) {
            regions.update(id, |known| known.sources.insert(region));
        }
    }

    /// Gives a future member the group's list. Fails unless that node will keep to it.
    pub(crate) async fn introduce(
        &self,
        group: &HostedGroup,
        node: NodeId,
    ) -> Result<(), AdministerError> {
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

    /// Takes the leader's list if this replica is empty, and returns whether the replica keeps to that
    /// list. A vault from another region may have filled it with rows that allow more.
    pub(crate) async fn accept_regions(
        &self,
        from: NodeId,
        group: &HostedGroup,
        offered: RegionList,
    ) -> bool {
        self.note_source(from, group.id);
        let is_empty = group.id != GroupId::DIRECTORY && !group.machine.has_applied();
        let keeps_to_it = self.links().regions().update(group.id, |known| {
            if is_empty && known.list.is_none() {
                (known.list, known.is_unsaved) = (Some(offered.clone()), true);
            }
            let own = known.list.iter().flat_map(|list| &list.regions);
            own.chain(&known.sources)
                .all(|region| offered.regions.contains(region))
        });
        self.save_regions(group.id).await;
        keeps_to_it
    }

    /// Takes the list from a replica's rows, unless a newer one is known. Any vault can have given an empty
    /// replica that newer list, so it counts only until the replica has caught up.
    pub(crate) async fn refresh_regions(&self, group: &HostedGroup) {
        let (regions, machine) = (self.links().regions(), &group.machine);
        let applied = Some(machine.applied_index());
        // A replica that replays an old membership of its own may not admit the present leader yet.
        let leaders_region = group
            .leader()
            .filter(|_| machine.has_applied_voter(self.node()))
            .and_then(|leader| self.links().region_of(leader));
        let is_read = read(&regions.0)
            .get(&group.id)
            .is_some_and(|it| it.read_at == applied);
        if !is_read
            && machine.serves()
            && let Ok(stored) = machine.state_machine().regions(&machine.view())
        {
            regions.update(group.id, |known| {
                let Some((revision, regions)) = stored else {
                    known.read_at = applied;
                    return;
                };
                let has_caught_up = leaders_region.is_some_and(|region| regions.contains(&region));
                let list = Some(RegionList { revision, regions });
                let is_newer = |own: &RegionList| own.revision > revision;
                if has_caught_up || !known.list.as_ref().is_some_and(is_newer) {
                    known.is_unsaved |= known.list != list;
                    (known.list, known.read_at) = (list, applied);
                }
            });
        }
        self.save_regions(group.id).await;
    }

    async fn save_regions(&self, id: GroupId) {
        let regions = self.links().regions();
        let unsaved = read(&regions.0)
            .get(&id)
            .filter(|known| known.is_unsaved)
            .and_then(|known| known.list.clone());
        let Some(list) = unsaved else { return };
        let (disk, saved) = (self.options().disk.clone(), list.clone());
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

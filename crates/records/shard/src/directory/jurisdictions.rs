//! Directory commands that create, change, retire and delete jurisdictions while the cluster is
//! running.

use bailiwick_topology::{GroupEntry, JurisdictionEntry, JurisdictionState};
use bailiwick_types::{Digest, GroupId, Jurisdiction, NodeId, Region, ShardId};
use serde::{Deserialize, Serialize};

use super::command::{CreateJurisdiction, DirectoryRejection};
use super::placement::place;
use super::state::DirectoryState;

/// The maximum number of groups in a jurisdiction.
const PARTITION_LIMIT: u16 = 64;
/// The maximum number of voters in a group.
pub(crate) const REPLICA_LIMIT: u8 = 7;
/// The maximum number of regions that a jurisdiction may allow.
pub(crate) const REGION_LIMIT: usize = 64;

/// A change to a jurisdiction's rules. Fields that are `None` stay unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeJurisdiction {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The entry's version as the caller last read it.
    pub expected: u64,
    /// The regions whose nodes may store the jurisdiction's records.
    pub allowed_regions: Option<Vec<Region>>,
    /// The number of voters in each group: an odd number from 1 to 7.
    pub replicas: Option<u8>,
    /// The digest of the policy that the jurisdiction's groups start with.
    pub policy: Option<Digest>,
}

fn check_replicas(replicas: u8) -> Result<(), DirectoryRejection> {
    if replicas.is_multiple_of(2) || replicas > REPLICA_LIMIT {
        return Err(DirectoryRejection::Replicas(replicas));
    }
    Ok(())
}

fn sort_and_check_regions(mut regions: Vec<Region>) -> Result<Vec<Region>, DirectoryRejection> {
    regions.sort();
    regions.dedup();
    let count = regions.len();
    let limit = REGION_LIMIT;
    if count > limit {
        return Err(DirectoryRejection::Regions { count, limit });
    }
    Ok(regions)
}

impl DirectoryState {
    pub(super) fn create(
        &mut self,
        plan: CreateJurisdiction,
    ) -> Result<Vec<(GroupId, ShardId)>, DirectoryRejection> {
        let jurisdiction = plan.jurisdiction;
        if self.view.jurisdiction(jurisdiction).is_some() {
            return Err(DirectoryRejection::JurisdictionExists(jurisdiction));
        }

        check_replicas(plan.replicas)?;
        if !(1..=PARTITION_LIMIT).contains(&plan.partitions) {
            return Err(DirectoryRejection::Partitions(plan.partitions));
        }

        let allowed_regions = sort_and_check_regions(plan.allowed_regions)?;
        let groups = self.place_groups(
            jurisdiction,
            plan.partitions,
            &allowed_regions,
            plan.replicas,
        )?;
        self.view.jurisdictions.push(JurisdictionEntry {
            jurisdiction,
            allowed_regions,
            replicas: plan.replicas,
            partitions: plan.partitions,
            policy: plan.policy,
            leaving_regions: Vec::new(),
            state: JurisdictionState::Serving,
            version: self.view.version + 1,
        });

        let jurisdictions = &mut self.view.jurisdictions;
        jurisdictions.sort_by_key(|entry| entry.jurisdiction);
        Ok(groups)
    }

    pub(super) fn add_groups(
        &mut self,
        jurisdiction: Jurisdiction,
        expected: u64,
        count: u16,
    ) -> Result<(), DirectoryRejection> {
        if !(1..=PARTITION_LIMIT).contains(&count) {
            return Err(DirectoryRejection::Partitions(count));
        }
        let entry = self
            .entry_to_change(jurisdiction, expected, JurisdictionState::Serving)?
            .clone();
        self.place_groups(jurisdiction, count, &entry.allowed_regions, entry.replicas)?;
        Ok(())
    }

    /// Places new groups until a jurisdiction has `count`, and returns them.
    fn place_groups(
        &mut self,
        jurisdiction: Jurisdiction,
        count: u16,
        regions: &[Region],
        replicas: u8,
    ) -> Result<Vec<(GroupId, ShardId)>, DirectoryRejection> {
        let mut groups = Vec::new();
        for partition in self.view.group_count(jurisdiction)..count {
            let voters = place(&self.view, regions, replicas)?;
            let shard = ShardId {
                jurisdiction,
                partition,
            };
            self.last_group.0 += 1;
            let id = self.last_group;
            groups.push((id, shard));
            self.view.groups.push(GroupEntry::new(id, shard, voters));
        }
        Ok(groups)
    }

    /// Returns the entry to change, after checking that it is in state `required` and at the
    /// version `expected`. Also advances the entry's version.
    fn entry_to_change(
        &mut self,
        jurisdiction: Jurisdiction,
        expected: u64,
        required: JurisdictionState,
    ) -> Result<&mut JurisdictionEntry, DirectoryRejection> {
        let entry = self
            .view
            .jurisdictions
            .iter_mut()
            .find(|entry| entry.jurisdiction == jurisdiction)
            .ok_or(DirectoryRejection::UnknownJurisdiction(jurisdiction))?;
        let found = entry.version;
        let state = entry.state;

        if found != expected {
            return Err(DirectoryRejection::Version {
                jurisdiction,
                expected,
                found,
            });
        }

        if state != required {
            let rejection = DirectoryRejection::JurisdictionState {
                jurisdiction,
                state,
            };
            return Err(rejection);
        }

        entry.version = self.view.version + 1;
        Ok(entry)
    }

    pub(super) fn change_jurisdiction(
        &mut self,
        change: ChangeJurisdiction,
    ) -> Result<(), DirectoryRejection> {
        let serving = JurisdictionState::Serving;
        let entry = self.entry_to_change(change.jurisdiction, change.expected, serving)?;
        if let Some(regions) = change.allowed_regions {
            let new = sort_and_check_regions(regions)?;
            let old = std::mem::replace(&mut entry.allowed_regions, new);

            // Replicas in the old regions keep running until they have moved. The directory then
            // drops those regions itself.
            entry.leaving_regions.extend(old);

            let allowed = &entry.allowed_regions;
            entry.leaving_regions.retain(|left| !allowed.contains(left));
            entry.leaving_regions.sort();
            entry.leaving_regions.dedup();
        }

        if let Some(replicas) = change.replicas {
            check_replicas(replicas)?;
            entry.replicas = replicas;
        }
        if let Some(policy) = change.policy {
            entry.policy = policy;
        }

        let regions = entry.allowed_regions.clone();
        let needed = entry.replicas;
        let eligible = self.view.eligible(&regions);
        if eligible < usize::from(needed) {
            return Err(DirectoryRejection::TooFewNodes { eligible, needed });
        }

        Ok(())
    }

    pub(super) fn retire(
        &mut self,
        jurisdiction: Jurisdiction,
        expected: u64,
    ) -> Result<(), DirectoryRejection> {
        let entry = self.entry_to_change(jurisdiction, expected, JurisdictionState::Serving)?;
        entry.state = JurisdictionState::Retired;
        Ok(())
    }

    pub(super) fn delete(
        &mut self,
        jurisdiction: Jurisdiction,
        expected: u64,
    ) -> Result<(), DirectoryRejection> {
        let entry = self.entry_to_change(jurisdiction, expected, JurisdictionState::Retired)?;
        entry.state = JurisdictionState::Deleted;
        entry.leaving_regions.clear();
        let groups = &mut self.view.groups;
        groups.retain(|group| group.shard.jurisdiction != jurisdiction);
        Ok(())
    }

    pub(super) fn replace_voter(
        &mut self,
        id: GroupId,
        remove: NodeId,
        add: NodeId,
    ) -> Result<(), DirectoryRejection> {
        let region = match self.view.node(add) {
            Some(node) => node.region.clone(),
            None => return Err(DirectoryRejection::UnknownNode(add)),
        };

        if !self.view.standing(add).is_sound() {
            return Err(DirectoryRejection::Voters(id));
        }

        if id != GroupId::DIRECTORY {
            let jurisdiction = self.group_mut(id)?.shard.jurisdiction;
            let Some(rules) = self.view.jurisdiction(jurisdiction) else {
                return Err(DirectoryRejection::UnknownGroup(id));
            };
            if !rules.allowed_regions.contains(&region) {
                return Err(DirectoryRejection::RegionNotAllowed { node: add, region });
            }
        }

        let voters = match id {
            GroupId::DIRECTORY => &mut self.view.directory_voters,
            id => &mut self.group_mut(id)?.voters,
        };
        if !voters.contains(&remove) || voters.contains(&add) {
            return Err(DirectoryRejection::Voters(id));
        }

        voters.retain(|voter| *voter != remove);
        voters.push(add);
        voters.sort();
        Ok(())
    }

    pub(super) fn group_members(
        &mut self,
        id: GroupId,
        mut members: Vec<NodeId>,
    ) -> Result<(), DirectoryRejection> {
        members.sort();
        members.dedup();
        if id == GroupId::DIRECTORY {
            self.view.directory_members = members;
            return Ok(());
        }
        let group = self.group_mut(id)?;
        group.members = members;
        group.begun = true;
        Ok(())
    }

    fn group_mut(&mut self, id: GroupId) -> Result<&mut GroupEntry, DirectoryRejection> {
        self.view
            .groups
            .iter_mut()
            .find(|group| group.id == id)
            .ok_or(DirectoryRejection::UnknownGroup(id))
    }
}

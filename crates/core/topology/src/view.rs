//! The directory's view of a cluster, with its entries for groups and jurisdictions.

use std::fmt;

use bailiwick_types::{
    ClusterId, Digest, GroupId, Jurisdiction, Name, NodeId, Region, ShardId, VaultNode,
};
use serde::{Deserialize, Serialize};

use crate::nodes::{Autopilot, NodeStanding};
use crate::placement::desired_voters;

/// The cluster as the directory knows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterView {
    /// The cluster's id.
    pub cluster: ClusterId,
    /// The trust domain that all TLS identities in the cluster share.
    pub trust_domain: Name,
    /// The directory's version, which grows by one with every change.
    pub version: u64,
    /// The nodes, by id.
    pub nodes: Vec<VaultNode>,
    /// The status of each node, by id.
    pub standings: Vec<NodeStanding>,
    /// The nodes that were removed, by id. Their ids and names cannot be reused.
    pub removed: Vec<VaultNode>,
    /// The directory's desired voters, by id: 1, 3 or 5. All other nodes are its learners.
    pub directory_voters: Vec<NodeId>,
    /// The directory's actual voters, as last reported.
    pub directory_members: Vec<NodeId>,
    /// The jurisdictions, in order.
    pub jurisdictions: Vec<JurisdictionEntry>,
    /// The groups, by id, without the directory.
    pub groups: Vec<GroupEntry>,
    /// The settings by which the cluster judges its nodes' health.
    pub autopilot: Autopilot,
}

impl ClusterView {
    /// Returns the number of a jurisdiction's groups, including those that were added later.
    pub fn group_count(&self, jurisdiction: Jurisdiction) -> u16 {
        let shards = self.groups.iter().map(|group| group.shard);
        // A jurisdiction has at most 64 groups.
        shards
            .filter(|shard| shard.jurisdiction == jurisdiction)
            .count() as u16
    }

    /// Returns the node with this id.
    pub fn node(&self, id: NodeId) -> Option<&VaultNode> {
        self.nodes.iter().find(|node| node.id == id)
    }

    /// Returns a jurisdiction's entry.
    pub fn jurisdiction(&self, jurisdiction: Jurisdiction) -> Option<&JurisdictionEntry> {
        self.jurisdictions
            .iter()
            .find(|entry| entry.jurisdiction == jurisdiction)
    }

    /// Returns the group of a shard.
    pub fn group_of(&self, shard: ShardId) -> Option<&GroupEntry> {
        self.groups.iter().find(|group| group.shard == shard)
    }

    /// Returns the nodes that replicate the directory without a vote.
    pub fn directory_learners(&self) -> Vec<NodeId> {
        self.nodes
            .iter()
            .map(|node| node.id)
            .filter(|node| !self.directory_voters.contains(node))
            .collect()
    }

    /// Returns a node's status, or that of a new node if none is recorded.
    pub fn standing(&self, node: NodeId) -> NodeStanding {
        self.standings
            .iter()
            .find(|standing| standing.node == node)
            .copied()
            .unwrap_or(NodeStanding::new(node))
    }

    /// Returns whether a node keeps its groups. A draining node does not, and a lost node does only
    /// if the autopilot's cleanup is off.
    pub(crate) fn keeps_groups(&self, node: NodeId) -> bool {
        let standing = self.standing(node);
        let is_cleared = standing.lost_since.is_some() && self.autopilot.cleanup_dead_servers;
        !standing.draining && !is_cleared
    }

    /// Counts the nodes in these regions that can take replicas, because they are neither being
    /// drained nor lost.
    pub fn eligible(&self, regions: &[Region]) -> usize {
        self.nodes
            .iter()
            .filter(|node| regions.contains(&node.region) && self.standing(node.id).is_sound())
            .count()
    }

    /// Returns whether nodes in `region` may store a jurisdiction's records, either because the
    /// region is allowed or because replicas are still moving out of it.
    pub fn may_hold(&self, jurisdiction: Jurisdiction, region: &Region) -> bool {
        self.jurisdiction(jurisdiction).is_some_and(|entry| {
            entry.state != JurisdictionState::Deleted
                && (entry.allowed_regions.contains(region)
                    || entry.leaving_regions.contains(region))
        })
    }

    /// Returns the shards whose replicas would stay on `node` if it were drained, because no other
    /// node may take them.
    pub fn stays_when_drained(&self, node: NodeId) -> Vec<ShardId> {
        let mut view = self.clone();
        let standing = NodeStanding {
            draining: true,
            ..view.standing(node)
        };
        view.standings.retain(|standing| standing.node != node);
        view.standings.push(standing);

        let stays = |group: &&GroupEntry| {
            let Some(entry) = view.jurisdiction(group.shard.jurisdiction) else {
                return false;
            };
            let allowed = &entry.allowed_regions;
            group.voters.contains(&node)
                && desired_voters(&view, &group.voters, allowed, entry.replicas).contains(&node)
        };

        self.groups
            .iter()
            .filter(stays)
            .map(|group| group.shard)
            .collect()
    }

    /// Returns whether a group can never start, because the node that should create it was lost
    /// before the group had a leader. A majority of its first voters must still be present. If the
    /// group had been created, those voters would have it and would have elected a leader.
    pub fn is_stuck(&self, group: &GroupEntry) -> bool {
        let lost = |node: &NodeId| self.standing(*node).lost_since.is_some();
        let maker = group.id.maker(&group.first_voters);
        let voters = &group.first_voters;
        let here = voters.iter().filter(|node| !lost(node)).count();
        let majority = 2 * here > voters.len();
        !group.begun
            && group.members.is_empty()
            && majority
            && maker.is_some_and(|node| lost(&node))
    }

    /// Counts the groups in which a node is a desired voter, excluding the directory.
    pub fn load(&self, node: NodeId) -> usize {
        self.groups
            .iter()
            .filter(|group| group.voters.contains(&node))
            .count()
    }
}

/// A Raft group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupEntry {
    /// The group's number, from 1. Numbers are never reused.
    pub id: GroupId,
    /// The shard that the group replicates.
    pub shard: ShardId,
    /// The desired voters, by id. The group's own Raft log has the actual ones.
    pub voters: Vec<NodeId>,
    /// The initial voters, one of which creates the group exactly once: see [`GroupId::maker`].
    pub first_voters: Vec<NodeId>,
    /// The actual members including learners, as last reported. Empty before the first report.
    pub members: Vec<NodeId>,
    /// Whether the group has ever had a leader. After that, no node may create it again.
    pub begun: bool,
}

impl GroupEntry {
    /// Creates the entry of a group that has not started yet.
    pub fn new(id: GroupId, shard: ShardId, voters: Vec<NodeId>) -> Self {
        Self {
            id,
            shard,
            first_voters: voters.clone(),
            voters,
            members: Vec::new(),
            begun: false,
        }
    }

    /// Returns whether a node must host the group, because it is a desired voter, is still a
    /// member, or is an initial voter of a group that has not started.
    pub fn belongs_on(&self, node: NodeId) -> bool {
        let begins = !self.begun && self.first_voters.contains(&node);
        begins || self.voters.contains(&node) || self.members.contains(&node)
    }
}

/// A jurisdiction's entry in the directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JurisdictionEntry {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The regions whose nodes may store the jurisdiction's records, ascending.
    pub allowed_regions: Vec<Region>,
    /// The number of voters in each group.
    pub replicas: u8,
    /// The number of groups with which it was created. [`ClusterView::group_count`] includes later
    /// ones.
    pub partitions: u16,
    /// The digest of the policy that the jurisdiction's groups start with.
    pub policy: Digest,
    /// Regions that are no longer allowed but still have replicas that are being moved out.
    pub leaving_regions: Vec<Region>,
    /// The jurisdiction's state.
    pub state: JurisdictionState,
    /// The directory's version when this entry last changed. A change must name this version.
    pub version: u64,
}

/// The stage of a jurisdiction's life.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum JurisdictionState {
    /// The jurisdiction accepts records and requests.
    Serving,
    /// The jurisdiction accepts no new records or requests, but its data can be read.
    Retired,
    /// The jurisdiction's groups are gone, and its code cannot be used again.
    Deleted,
}

impl fmt::Display for JurisdictionState {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Serving => "serving",
            Self::Retired => "retired",
            Self::Deleted => "deleted",
        })
    }
}

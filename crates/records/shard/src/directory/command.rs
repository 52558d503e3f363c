//! The commands, outcomes and rejections of the directory, the Raft group that lists a cluster's
//! vaults, jurisdictions and groups.

use bailiwick_topology::{Autopilot, DiskId, JurisdictionState};
use bailiwick_types::codec::{self, CodecError};
use bailiwick_types::{
    ClusterId, CommandKey, Digest, GroupId, Jurisdiction, Name, NodeId, Region, ShardId, Timestamp,
    VaultNode,
};
use serde::{Deserialize, Serialize};

use super::jurisdictions::ChangeJurisdiction;
use super::state::REMOVED_LIMIT;
use crate::command_version::CommandVersion;
use crate::compat::Feature;
use crate::rejection::reasons;

/// A command for the directory, encoded with [`bailiwick_types::codec`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DirectoryCommand {
    /// The idempotency key. A retry with the same key gets the outcome of the first success.
    pub key: CommandKey,
    /// The name of the authenticated caller.
    pub by: Name,
    /// The operation to perform.
    pub body: DirectoryCommandBody,
}

impl DirectoryCommand {
    /// Encodes the command.
    ///
    /// # Errors
    /// [`CodecError`] if the encoding is longer than the codec's limit.
    pub fn to_bytes(&self) -> Result<Vec<u8>, CodecError> {
        codec::encode(self)
    }
}

/// The operation that a command performs on the directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DirectoryCommandBody {
    /// Creates the cluster.
    Initialise {
        /// The id of the new cluster.
        cluster: ClusterId,
        /// The trust domain that all TLS identities in the cluster share.
        trust_domain: Name,
        /// The cluster's first nodes.
        nodes: Vec<VaultNode>,
    },
    /// Adds a node. Its id must be higher than every id that was ever used.
    AddNode {
        /// The new node.
        node: VaultNode,
    },
    /// Changes a node's network address.
    ChangeAddress {
        /// The node's id.
        node: NodeId,
        /// The new address, as `host:port`.
        address: String,
    },
    /// Permanently removes a node that no group uses.
    RemoveNode {
        /// The node's id.
        node: NodeId,
    },
    /// Creates a jurisdiction and places its groups on nodes.
    CreateJurisdiction(CreateJurisdiction),
    /// Replaces one of a group's desired voters with a node in a region that the jurisdiction
    /// allows.
    ReplaceVoter {
        /// The group's number, where 0 is the directory.
        group: GroupId,
        /// The voter to remove.
        remove: NodeId,
        /// The node to add as a voter.
        add: NodeId,
    },
    /// Registers the disk with which a node starts. The first disk is binding, because a node whose
    /// disk was wiped has forgotten its Raft votes and must rejoin under a new id.
    BeginNode {
        /// The node's id.
        node: NodeId,
        /// The random id that the node generated when its disk was blank.
        disk: DiskId,
    },
    /// Starts or stops draining a node. Groups are moved off a draining node.
    DrainNode {
        /// The node's id.
        node: NodeId,
        /// True to start draining, or false to allow groups on the node again.
        draining: bool,
    },
    /// Records that the directory's leader has lost or regained contact with a node.
    NodeContact {
        /// The node's id.
        node: NodeId,
        /// The time of the last contact, if the node has been silent long enough to count as lost.
        /// `None` if it is back.
        lost_since: Option<Timestamp>,
    },
    /// Reports the actual members of a group, according to its leader's committed Raft log.
    GroupMembers {
        /// The group's number, where 0 is the directory.
        group: GroupId,
        /// The group's voters and learners. For the directory it lists only the voters, because all
        /// other nodes are its learners.
        members: Vec<NodeId>,
    },
    /// Changes a jurisdiction's allowed regions, number of replicas or initial policy.
    ChangeJurisdiction(ChangeJurisdiction),
    /// Stops a jurisdiction from accepting records and requests. Its existing data stays in place.
    RetireJurisdiction {
        /// The jurisdiction to retire.
        jurisdiction: Jurisdiction,
        /// The version of the jurisdiction's entry as the caller last read it.
        expected: u64,
    },
    /// Deletes a retired jurisdiction's groups, with all their data, from all nodes. Its code can
    /// never be used again.
    DeleteJurisdiction {
        /// The jurisdiction to delete.
        jurisdiction: Jurisdiction,
        /// The version of the jurisdiction's entry as the caller last read it.
        expected: u64,
    },
    /// Changes the settings by which the cluster judges its nodes' health.
    ConfigureAutopilot(Autopilot),
    /// Reports the newest command version that a node supports. A node may be downgraded as long as
    /// its older build supports the version in force.
    NodeCommands {
        /// The node's id.
        node: NodeId,
        /// The newest command version that the node can apply.
        newest: CommandVersion,
    },
    /// Places a new group again, under a new number and with new initial voters. This is needed if
    /// the node that should create the group was lost before the group had a leader.
    PlaceAnew {
        /// The group that could not start.
        group: GroupId,
    },
    /// Creates groups until a jurisdiction has `count`. They stay unused until its home group
    /// grows.
    AddGroups {
        /// The jurisdiction.
        jurisdiction: Jurisdiction,
        /// The version of the jurisdiction's entry as the caller last read it.
        expected: u64,
        /// The number of groups afterwards.
        count: u16,
    },
}

/// The settings of a new jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CreateJurisdiction {
    /// The jurisdiction's code.
    pub jurisdiction: Jurisdiction,
    /// The regions whose nodes may store the jurisdiction's records. An empty list allows none.
    pub allowed_regions: Vec<Region>,
    /// The number of voters in each group: an odd number from 1 to 7.
    pub replicas: u8,
    /// The number of groups over which subjects are spread by hash, from 1 to 64.
    pub partitions: u16,
    /// The digest of the jurisdiction's policy.
    pub policy: Digest,
}

/// The result of applying a command to the directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DirectoryOutcome {
    /// The command succeeded.
    Accepted {
        /// The directory's version afterwards.
        version: u64,
    },
    /// A jurisdiction was created.
    Created {
        /// The directory's version afterwards.
        version: u64,
        /// The jurisdiction's new groups, ordered by partition.
        groups: Vec<(GroupId, ShardId)>,
    },
    /// The command was rejected for this reason, and changed nothing.
    Rejected(DirectoryRejection),
}

impl DirectoryOutcome {
    /// Encodes the outcome.
    pub fn to_bytes(&self) -> Vec<u8> {
        codec::encode(self).expect("an outcome is under 64 KiB, far below the codec's limit")
    }

    /// Decodes an outcome.
    ///
    /// # Errors
    /// [`CodecError`] if the bytes are not a valid outcome.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, CodecError> {
        codec::decode(bytes)
    }
}

reasons! {
    /// The reason that a directory command is rejected. These are mistakes by the operator, not
    /// failures of the system.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum DirectoryRejection {
        /// The bytes do not decode as a command.
        #[error("malformed command")]
        Malformed => Directory,
        /// The cluster has not been initialised yet.
        #[error("the cluster is not initialised")]
        NotInitialised => NoCluster,
        /// The cluster has already been initialised.
        #[error("the cluster is initialised already, as {0}")]
        AlreadyInitialised(ClusterId) => Directory,
        /// The idempotency key was already used for a different command.
        #[error("the command's key was already used for another command")]
        KeyReused => Directory,
        /// The cluster would have no nodes, too many nodes, or too many removed nodes.
        #[error("{}", node_count_text(*limit))]
        NodeCount { limit: usize } => Directory,
        /// The node's id is 0, is listed twice, or was used before.
        #[error("node id {0} is 0 or was used before")]
        NodeId(NodeId) => Directory,
        /// The name or address belongs to another node, or the address is empty or too long.
        #[error("node {0}: its name or address is taken, or is malformed")]
        NodeTaken(NodeId) => Directory,
        /// No node has this id.
        #[error("node {0} does not exist")]
        UnknownNode(NodeId) => UnknownNode,
        /// The node still has groups.
        #[error("node {0} still has groups")]
        NodeInUse(NodeId) => NodeInUse,
        /// The jurisdiction exists, or was deleted and never comes back.
        #[error("jurisdiction {0} exists already, or has existed: its code cannot be used again")]
        JurisdictionExists(Jurisdiction) => Directory,
        /// No jurisdiction has this code.
        #[error("jurisdiction {0} does not exist")]
        UnknownJurisdiction(Jurisdiction) => UnknownJurisdiction,
        /// The jurisdiction's entry has changed since the caller read it.
        #[error(
            "{jurisdiction} is at version {found}, not {expected}: somebody else changed it; \
             check it, then try again"
        )]
        Version { jurisdiction: Jurisdiction, expected: u64, found: u64 } => Version,
        /// The change is not possible in the jurisdiction's current state.
        #[error("jurisdiction {jurisdiction} is {state}")]
        JurisdictionState { jurisdiction: Jurisdiction, state: JurisdictionState } => Directory,
        /// A jurisdiction names too many regions.
        #[error("{count} regions: a jurisdiction allows at most {limit}")]
        Regions { count: usize, limit: usize } => Directory,
        /// The node first started with a different disk, so it has forgotten its Raft votes.
        #[error(
            "node {0} started with another disk: replace a node whose disk was wiped with one \
             that has a new id"
        )]
        OtherDisk(NodeId) => OtherDisk,
        /// Without this node a group would lack voters.
        #[error(
            "without node {node}, only {eligible} nodes are left for {jurisdiction}, but {needed} \
             are needed"
        )]
        NodeNeeded { node: NodeId, jurisdiction: Jurisdiction, eligible: usize, needed: u8 } => NodeNeeded,
        /// An autopilot setting is out of range.
        #[error("{field}: {reason}")]
        Autopilot { field: String, reason: String } => Directory,
        /// The number of replicas is not an odd number from 1 to 7.
        #[error("{0} replicas: a group must have an odd number of voters, 1 to 7")]
        Replicas(u8) => Directory,
        /// The number of partitions is not between 1 and 64.
        #[error("{0} partitions: a jurisdiction must have 1 to 64")]
        Partitions(u16) => Directory,
        /// The allowed regions have too few nodes.
        #[error("{eligible} nodes are in the allowed regions, but {needed} are needed")]
        TooFewNodes { eligible: usize, needed: u8 } => TooFewNodes,
        /// No group has this number.
        #[error("group {0} does not exist")]
        UnknownGroup(GroupId) => Directory,
        /// The node to remove is not a voter, or the node to add already is one.
        #[error("group {0}: the node to remove is not a voter, or the one to add is one already")]
        Voters(GroupId) => Directory,
        /// The node to add is in a region that the jurisdiction does not allow.
        #[error("node {node} is in {region}, which the jurisdiction does not allow")]
        RegionNotAllowed { node: NodeId, region: Region } => RegionNotAllowed,
        /// The node's build is too old for the commands that may be in the Raft logs.
        #[error(
            "node {node} supports commands up to version {newest}, but version {in_force} is in \
             force: start a newer build there"
        )]
        TooOld { node: NodeId, newest: CommandVersion, in_force: CommandVersion } => TooOld,
        /// The group does not need to be placed again, because it has started or can still start.
        #[error("group {0} has already been created, or the node that should create it is not lost")]
        GroupStands(GroupId) => Directory,
    }
}

/// Returns the message of [`DirectoryRejection::NodeCount`]. The limit on removed nodes has no
/// variant of its own, because replicas of all builds must produce the same outcome.
fn node_count_text(limit: usize) -> String {
    match limit {
        REMOVED_LIMIT => format!(
            "the cluster has removed {limit} nodes and cannot remove more: drain the node and leave it listed"
        ),
        _ => format!("a cluster has 1 to {limit} nodes"),
    }
}

impl DirectoryCommandBody {
    /// Returns the version that introduced this command. The match lists every variant, so that a
    /// new one does not compile until it has a version.
    pub fn version(&self) -> CommandVersion {
        match self {
            Self::Initialise { .. }
            | Self::AddNode { .. }
            | Self::ChangeAddress { .. }
            | Self::RemoveNode { .. }
            | Self::CreateJurisdiction(_)
            | Self::ReplaceVoter { .. }
            | Self::BeginNode { .. }
            | Self::DrainNode { .. }
            | Self::NodeContact { .. }
            | Self::GroupMembers { .. }
            | Self::ChangeJurisdiction(_)
            | Self::RetireJurisdiction { .. }
            | Self::DeleteJurisdiction { .. }
            | Self::ConfigureAutopilot(_)
            | Self::NodeCommands { .. } => Feature::Basics.version(),
            Self::AddGroups { .. } => Feature::Growth.version(),
            Self::PlaceAnew { .. } => Feature::NewPlacements.version(),
        }
    }
}

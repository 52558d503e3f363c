//! The cluster: its nodes, groups and jurisdictions; administration; a node's status.

pub use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::proposal::PolicyStatement;
/// Its name for users of this library.
pub use bailiwick_types::VaultNode as NodeDescription;
use bailiwick_types::{
    ClusterId, CommandKey, Digest, GroupId, Jurisdiction, Name, NodeId, Region, ShardId, Timestamp,
    VaultNode,
};
use serde::{Deserialize, Serialize};

/// What any node answers to whoever looks for a leader (`Operation::Directory`, empty request).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterDescription {
    /// The cluster, once it is initialised.
    pub cluster: Option<ClusterId>,
    /// Grows with every change of the directory.
    pub version: u64,
    /// The node that answered.
    pub answered_by: NodeId,
    /// The nodes.
    pub nodes: Vec<VaultNode>,
    /// The groups.
    pub groups: Vec<GroupDescription>,
}

impl ClusterDescription {
    /// The group of a shard, or that of the directory for `None`.
    pub fn group(&self, shard: impl Into<Option<ShardId>>) -> Option<&GroupDescription> {
        let shard = shard.into();
        self.groups.iter().find(|group| group.shard == shard)
    }

    /// A node by its id.
    pub fn node(&self, id: NodeId) -> Option<&VaultNode> {
        self.nodes.iter().find(|node| node.id == id)
    }

    /// All jurisdictions, in the order of their home groups.
    pub fn jurisdictions(&self) -> Vec<Jurisdiction> {
        self.groups
            .iter()
            .filter_map(|group| group.shard)
            .filter(|shard| shard.partition == 0)
            .map(|shard| shard.jurisdiction)
            .collect()
    }
}

/// One Raft group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupDescription {
    /// Its number; 0 is the directory.
    pub id: GroupId,
    /// The shard; none for the directory.
    pub shard: Option<ShardId>,
    /// Its voters.
    pub voters: Vec<NodeId>,
    /// The leader, as far as the answering node knows.
    pub leader: Option<NodeId>,
}

/// `Operation::AdministerCluster`: initialise a blank cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Initialise {
    /// Drawn by the operator's command, so that a retry is the same command.
    pub cluster: ClusterId,
    /// Its nodes.
    pub nodes: Vec<VaultNode>,
}

/// `Operation::CreateJurisdiction`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CreateJurisdiction {
    /// Makes a retry the same command.
    pub key: CommandKey,
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// Regions whose nodes may hold its records; empty allows none.
    pub allowed_regions: Vec<Region>,
    /// Voters of each of its groups.
    pub replicas: u8,
    /// Groups by subject hash; 1 for most.
    pub partitions: u16,
    /// Digest of its policy.
    pub policy: Digest,
}

/// `Operation::Enrol`: who may act in a jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Enrol {
    /// Makes a retry the same command.
    pub key: CommandKey,
    /// The shard.
    pub shard: ShardId,
    /// Who.
    pub who: Enrolment,
}

/// `Operation::Revoke`: the enrolment of this identity ends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revoke {
    /// Makes a retry the same command.
    pub key: CommandKey,
    /// The shard.
    pub shard: ShardId,
    /// Which kind of identity.
    pub kind: EnrolmentKind,
    /// Its id.
    pub name: Name,
}

/// The kind of an enrolment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum EnrolmentKind {
    /// An edge.
    Edge,
    /// An intake service.
    Intake,
    /// A recipient.
    Recipient,
    /// A person of the rights panel.
    Panel,
}

/// `Operation::ChangePolicy`: a cluster's first policy. Once keys are certified, two persons change it:
/// [`crate::register::ProposeChange`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangePolicy {
    /// Makes a retry the same command.
    pub key: CommandKey,
    /// The shard.
    pub shard: ShardId,
    /// The policy that new requests must pin, with what the shard applies of it.
    pub policy: PolicyStatement,
}

/// What `Operation::Status` answers (empty request).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStatus {
    /// The node.
    pub node: NodeId,
    /// Its id, as in its certificate name.
    pub name: Name,
    /// Where it stands.
    pub region: Region,
    /// The program's version.
    pub version: String,
    /// When its process started.
    pub started_at: Timestamp,
    /// Its groups.
    pub groups: Vec<GroupStatus>,
}

/// One group on one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupStatus {
    /// The group.
    pub id: GroupId,
    /// The shard; none for the directory.
    pub shard: Option<ShardId>,
    /// The leader that this node follows or is.
    pub leader: Option<NodeId>,
    /// The term.
    pub term: u64,
    /// Index of the last entry in this node's log.
    pub last_log: u64,
    /// Index up to which this node applied.
    pub applied: u64,
    /// The voters.
    pub voters: Vec<NodeId>,
    /// Records in the shard, as applied here.
    pub records: u64,
    /// Leaves in its log, as applied here.
    pub leaves: u64,
    /// Whether releases are frozen.
    pub frozen: bool,
}

/// `Operation::ReportCommands`: the caller applies commands up to this version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeCommands {
    /// The caller's number.
    pub node: NodeId,
    /// The newest version that it applies.
    pub newest: u16,
}

/// What `Operation::ReadVersions` answers (empty request).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionsInForce {
    /// The newest version of commands that is proposed: the lowest that all nodes apply.
    pub commands: u16,
    /// The newest version that each node applies; none before it has said so.
    pub nodes: Vec<(Name, Option<u16>)>,
}

/// The answer to a command that needs no other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Accepted;

//! Messages that describe and administer the cluster: its nodes, Raft groups and jurisdictions, and
//! the status of each node.

pub use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::proposal::PolicyStatement;
use bailiwick_types::{
    ClusterId, CommandKey, Digest, GroupId, Jurisdiction, Name, NodeId, Region, ShardId, Timestamp,
    VaultNode,
};
use serde::{Deserialize, Serialize};

/// The reply to `Procedure::Directory`, which takes no arguments. Any node answers it, and clients
/// use it to find a group's leader.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterDescription {
    /// The cluster's id, or `None` until the cluster is initialised.
    pub cluster: Option<ClusterId>,
    /// The directory's version, which increases with every change to the directory.
    pub version: u64,
    /// The node that answered.
    pub answered_by: NodeId,
    /// The cluster's vault nodes.
    pub nodes: Vec<VaultNode>,
    /// The cluster's Raft groups.
    pub groups: Vec<GroupDescription>,
}

impl ClusterDescription {
    /// Returns the Raft group of a shard, or the directory's group for `None`.
    pub fn group(&self, shard: impl Into<Option<ShardId>>) -> Option<&GroupDescription> {
        let shard = shard.into();
        self.groups.iter().find(|group| group.shard == shard)
    }

    /// Returns the node with this id.
    pub fn node(&self, id: NodeId) -> Option<&VaultNode> {
        self.nodes.iter().find(|node| node.id == id)
    }

    /// Returns all jurisdictions, in the order of their home groups.
    pub fn jurisdictions(&self) -> Vec<Jurisdiction> {
        self.groups
            .iter()
            .filter_map(|group| group.shard)
            .filter(|shard| shard.partition == 0)
            .map(|shard| shard.jurisdiction)
            .collect()
    }
}

/// The description of one Raft group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupDescription {
    /// The group's number. The directory is group 0.
    pub id: GroupId,
    /// The shard that the group replicates, or `None` for the directory.
    pub shard: Option<ShardId>,
    /// The nodes that vote in the group.
    pub voters: Vec<NodeId>,
    /// The leader, as far as the answering node knows.
    pub leader: Option<NodeId>,
}

/// The arguments of `Procedure::AdministerCluster`, which initialises a blank cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Initialise {
    /// The new cluster's id. The operator's client generates it, so that a retry is recognised as
    /// the same command.
    pub cluster: ClusterId,
    /// The cluster's initial nodes.
    pub nodes: Vec<VaultNode>,
}

/// The arguments of `Procedure::CreateJurisdiction`, which adds a jurisdiction to the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CreateJurisdiction {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The regions whose nodes may store the jurisdiction's records. An empty list allows no
    /// region.
    pub allowed_regions: Vec<Region>,
    /// The number of voters in each of the jurisdiction's groups.
    pub replicas: u8,
    /// The number of groups over which records are spread by their subject's pseudonym. Most
    /// jurisdictions need only one.
    pub partitions: u16,
    /// The digest of the jurisdiction's policy.
    pub policy: Digest,
}

/// The arguments of `Procedure::Enrol`, which allows a service or a person to act in a
/// jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Enrol {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The shard.
    pub shard: ShardId,
    /// The service or person to enrol.
    pub who: Enrolment,
}

/// The arguments of `Procedure::Revoke`, which ends the enrolment of a service or a person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revoke {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The shard.
    pub shard: ShardId,
    /// The kind of enrolment to end.
    pub kind: EnrolmentKind,
    /// The name of the enrolled service or person.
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
    /// A member of the rights panel.
    Panel,
}

/// The arguments of `Procedure::ChangePolicy`, which sets a jurisdiction's first policy. Once the
/// jurisdiction has a key certificate, a change needs two people and uses
/// [`crate::register::ProposeChange`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangePolicy {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The shard.
    pub shard: ShardId,
    /// The policy that new requests must refer to, with those of its rules that the vaults enforce
    /// themselves.
    pub policy: PolicyStatement,
}

/// The reply to `Procedure::Status`, which takes no arguments.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStatus {
    /// The node.
    pub node: NodeId,
    /// The node's id, as it appears in the name of its certificate.
    pub name: Name,
    /// The node's region.
    pub region: Region,
    /// The program's version.
    pub version: String,
    /// The time at which the node's process started.
    pub started_at: Timestamp,
    /// The status of each group that the node hosts.
    pub groups: Vec<GroupStatus>,
}

/// The status of one group's replica on one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupStatus {
    /// The group.
    pub id: GroupId,
    /// The shard that the group replicates, or `None` for the directory.
    pub shard: Option<ShardId>,
    /// The group's leader as this node sees it, which may be the node itself.
    pub leader: Option<NodeId>,
    /// The current Raft term.
    pub term: u64,
    /// The index of the last entry in this node's Raft log.
    pub last_log: u64,
    /// The index of the last Raft entry that this node has applied. In a [`NodeStatus`], it is 0
    /// if the replica is damaged or leaving; [`ReplicaStatus`] says so in a field of its own.
    pub applied: u64,
    /// The nodes that vote in the group.
    pub voters: Vec<NodeId>,
    /// The number of records in this node's replica.
    pub records: u64,
    /// The number of audit log leaves in this node's replica.
    pub leaves: u64,
    /// Whether releases are frozen.
    pub frozen: bool,
}

/// The status of one group's replica on one node, with its condition. It succeeds [`GroupStatus`],
/// which is released and so cannot get further fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReplicaStatus {
    /// The replica's figures.
    pub group: GroupStatus,
    /// Whether other vaults can count on the replica.
    pub condition: ReplicaCondition,
}

impl ReplicaStatus {
    /// Combines a replica's figures with its condition.
    pub fn new(group: GroupStatus, condition: ReplicaCondition) -> Self {
        Self { group, condition }
    }

    /// Returns the index of the last Raft entry that the replica has applied and will keep, or
    /// `None` if no vault may count on the replica.
    pub fn dependable_entry(&self) -> Option<u64> {
        (self.condition == ReplicaCondition::Sound).then_some(self.group.applied)
    }
}

/// Whether other vaults can count on a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ReplicaCondition {
    /// The replica has no known damage, and stays on its vault.
    Sound,
    /// The replica's files are damaged.
    Damaged,
    /// The vault is about to delete the replica. Two vaults must not each delete theirs because the
    /// other still has one.
    Leaving,
}

/// A group whose leader refuses new records, because the disks are nearly full or its replica does
/// not serve.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RefusingGroup {
    /// The group's shard.
    pub shard: ShardId,
    /// Whether it refuses orders too.
    pub refuses_orders: bool,
}

impl RefusingGroup {
    /// Describes a group that refuses new records.
    pub fn new(shard: ShardId, refuses_orders: bool) -> Self {
        Self {
            shard,
            refuses_orders,
        }
    }
}

/// The arguments of `Procedure::ReportCommands`, by which a node reports the newest command version
/// that it can apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeCommands {
    /// The id of the reporting node.
    pub node: NodeId,
    /// The newest command version that the node can apply.
    pub newest: u16,
}

/// The reply to `Procedure::ReadVersions`, which takes no arguments.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionsInForce {
    /// The newest command version that leaders may propose. It is the highest version that every
    /// node can apply.
    pub commands: u16,
    /// The newest command version that each node can apply, or `None` if the node has not reported
    /// it yet.
    pub nodes: Vec<(Name, Option<u16>)>,
}

/// The reply to a command that succeeded and has no data to return.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Accepted;

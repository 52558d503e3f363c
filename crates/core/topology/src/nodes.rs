//! A node's status in the directory: its disk, and whether it is draining or lost. This module also
//! has the autopilot settings by which the cluster judges its nodes.

use std::time::Duration;

use bailiwick_types::{Digest, NodeId, Timestamp};
use serde::{Deserialize, Serialize};

/// The 32 random bytes that a node generated when its disk was blank. They distinguish a restart
/// from a wiped disk.
pub type DiskId = Digest;

/// A node's status in the directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStanding {
    /// The node.
    pub node: NodeId,
    /// The disk that the node first started with, or `None` if it has not started yet.
    pub disk: Option<DiskId>,
    /// Whether the node's groups are being moved to other nodes.
    pub draining: bool,
    /// The time of the last contact with the node, if it has been silent long enough to count as
    /// lost.
    pub lost_since: Option<Timestamp>,
}

impl NodeStanding {
    /// Creates the status of a new node.
    pub fn new(node: NodeId) -> Self {
        Self {
            node,
            disk: None,
            draining: false,
            lost_since: None,
        }
    }

    /// Returns whether groups may be placed on the node, which means that it is neither draining
    /// nor lost.
    pub fn is_sound(&self) -> bool {
        !self.draining && self.lost_since.is_none()
    }
}

/// The settings by which the cluster judges its nodes' health. The names, and the defaults for
/// contact, logs and stabilisation, follow Vault's autopilot. The five minutes until a node counts
/// as lost follow CockroachDB.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Autopilot {
    /// Whether a lost node's replicas are automatically replaced on other nodes.
    pub cleanup_dead_servers: bool,
    /// The silence, in milliseconds, after which a node counts as lost.
    pub dead_server_last_contact_threshold_ms: u64,
    /// The silence, in milliseconds, after which a node counts as unhealthy.
    pub last_contact_threshold_ms: u64,
    /// The number of entries by which a learner may trail and still count as caught up.
    pub max_trailing_logs: u64,
    /// How long a learner must keep up before it becomes a voter, in milliseconds.
    pub server_stabilization_time_ms: u64,
}

impl Default for Autopilot {
    fn default() -> Self {
        Self {
            cleanup_dead_servers: true,
            dead_server_last_contact_threshold_ms: 5 * 60 * 1000,
            last_contact_threshold_ms: 10_000,
            max_trailing_logs: 1000,
            server_stabilization_time_ms: 10_000,
        }
    }
}

impl Autopilot {
    /// Returns how long a node may be silent before it counts as lost.
    pub fn dead_after(&self) -> Duration {
        Duration::from_millis(self.dead_server_last_contact_threshold_ms)
    }

    /// Returns how long a node may be silent and still count as healthy.
    pub fn last_contact(&self) -> Duration {
        Duration::from_millis(self.last_contact_threshold_ms)
    }

    /// Returns how long a learner must keep up before it becomes a voter.
    pub fn stabilization(&self) -> Duration {
        Duration::from_millis(self.server_stabilization_time_ms)
    }
}
